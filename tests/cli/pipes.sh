# Tests that a scenario and the files that it names can be pipes, although commands read them several times.
. tests/cli/lib/claims.sh
program=$(realpath "$program")
cd "$folder" || exit
plan crash '{"name": "crash", "duration": "6s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.5"}},
"timeline": [{"at": "3s", "do": "crash", "node": "leader"}]}'
echo 'election-timeout: 700' >etcd.yaml
printf 'rtt_seconds_bucket{le="%s"} %s\n' 0.01 0 0.02 90 0.04 100 +Inf 100 >metrics.txt

# Prints all numbers in the JSON on stdin, except wall-clock timings.
print_json_numbers() { jq -c '[paths(numbers) as $at | select($at | tostring | test("wall|elapsed|per_s") | not) | getpath($at)]'; }
# Succeeds if raftsim prints the same numbers for a file and for a pipe with its contents.
# Arguments: file, raftsim's arguments with @ in place of the file.
same_from_pipe()
{
    local file=$1 wanted
    shift
    wanted=$("$program" "${@//@/$file}" --format json | print_json_numbers)
    [ -n "$wanted" ] &&
        diff <(echo "$wanted") <("$program" "${@//@//dev/fd/7}" --format json 7< <(cat "$file") | print_json_numbers)
}
while read -r -a words; do
    holds "${words[0]} reads a scenario from a pipe" same_from_pipe crash.json "${words[@]}" @
    holds "  and a settings file" same_from_pipe etcd.yaml "${words[@]}" crash.json --settings @
done <<'COMMANDS'
run
explain
sweep --runs 2
test --runs 2
compare --runs 2 --matrix cluster.nodes=3,5
shrink --set expect.term.last=<1 --out min.json
COMMANDS
holds "both sides of a comparison get a histogram from one pipe" \
    same_from_pipe metrics.txt compare crash.json --runs 2 --both network.rtt.histogram=@ --set cluster.nodes=5
{ echo '# joined' | gzip && gzip <etcd.yaml; } >etcd.gz
holds "a pipe may be compressed" same_from_pipe etcd.gz compare crash.json --runs 2 --matrix cluster.nodes=3,5 --settings @
jq '.cluster.raft.settings = "etcd.yaml"' crash.json >deployed.json
holds "paths in a piped scenario are relative to the current folder" same_from_pipe deployed.json run @
expect "a study reads two pipes for each of its rows" 0 \
    "$program" report <(cat crash.json) --settings <(cat etcd.yaml) --matrix cluster.nodes=3,5 --runs 2 --out study

mkfifo named
# Copies a file into the named pipe, in the background.
feed_named_pipe() { timeout 100 cp "$1" named & }
feed_named_pipe crash.json
expect "a named pipe is opened only once" 0 timeout 100 "$program" compare named --set cluster.nodes=5 --runs 2
feed_named_pipe etcd.yaml
"$program" sweep crash.json --settings named --runs 2 --store runs.db >/dev/null
expect "the report of a store does not wait for the pipe that its sweep read" 0 \
    timeout 100 "$program" report runs.db --out page
