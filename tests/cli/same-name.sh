# Scenario files that have the same "name" stay apart in test results and in output files.
. tests/cli/lib/claims.sh
program=$(realpath "$program")
mkdir -p "$folder"/project/{a,b,x/y,x.y}
cd "$folder/project" || exit 1
named() { echo '{"name": "'"$2"'", "duration": "3s", "cluster": {"nodes": '"${3:-3}"'}}' >"$1.json"; } # file, name, nodes
named a/n3 twin
named a/n5 twin 5
named a/only only
named b/n3 twin
named x/y/deep deep
named x.y/deep deep

expect "scenarios with one name are tested" 0 "$program" test a b x x.y -v --junit j.xml --summary s.md
holds "JUnit adds the file only where class and name are not unique" diff - <(grep -o 'classname="[^"]*" name="[^"]*"' j.xml) <<'CASES'
classname="a" name="twin (a/n3.json)"
classname="a" name="twin (a/n5.json)"
classname="a" name="only"
classname="b" name="twin"
classname="x.y" name="deep (x/y/deep.json)"
classname="x.y" name="deep (x.y/deep.json)"
CASES
tells "terminal rows name the file of each" "twin (a/n3.json)" "twin (a/n5.json)" "twin (b/n3.json)"
holds "but not that of a unique name" lacks "only ("
holds "Markdown rows name it too" test "$(grep -o 'twin ([ab]/n[35].json)' s.md | sort -u | wc -l)" = 3
