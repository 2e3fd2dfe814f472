# The two examples in each command's -h run as written, in a folder that has the files they name.
. tests/cli/lib/claims.sh

mkdir "$folder/bin" "$folder/logs"
ln -s "$(realpath "$program")" "$folder/bin/raftsim"
cp -R scenarios "$folder"
tar -xf tests/logs/etcd.tar.xz -C "$folder/logs" --strip-components 2 history/etcd-3.6-1/n{1..5}.log
PATH=$folder/bin:$PATH
cd "$folder" || exit 1
# The examples take their cost from this file, so CI shrinks the starter: 3 nodes, fewer requests and fewer seeds.
raftsim new | jq "$(few_or_all '.cluster.nodes = 3 | .clients[0].propose.every = "1s" | .sweep.seeds = "1..40"' .)" >mine.json
for shard in 1 2; do
    raftsim sweep mine.json --runs "$(few_or_all 40 400)" --shard "$shard/2" --store "$shard.db" >/dev/null
done

for command in $(raftsim --help | sed -nE 's/^  ([a-z]+)  .*/\1/p'); do
    raftsim "$command" -h | sed -n '/^example: /,/^$/p' | cut -c 10- | grep . >examples
    # shellcheck disable=SC2162 # without -r, read joins continued lines
    while read example; do
        every_nth_row 3 || continue
        if [ "$command" = live ]; then # it needs real servers and runs in real time
            expect "the flags are valid in: $example" 0 sh -c "$example --help" </dev/null
        else
            expect "this runs: $example" 0 sh -c "$example" </dev/null
        fi
    done <examples
done
