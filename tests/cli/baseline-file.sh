# Tests that a baseline is readable JSON, survives what repositories do to text, and names real damage.
. tests/cli/lib/claims.sh
cp scenarios/split-vote.json tests/released/1.1.0/power-11.* "$folder"
program=$(realpath "$program")
cd "$folder" || exit

save() { "$program" baseline save --jobs 1 "$@"; }
check() { "$program" baseline check --jobs 1 "$@"; }

save split-vote.json >/dev/null
holds "the baseline of split-vote is at most twice its size in format 2" test "$(wc -c <split-vote.baseline)" -le 18490

# Sorting would reorder the zones and overrides, and formatters respell the numbers and escapes.
plan mine '{"name": "mine", "description": "café \"a/b\"\t<x>", "seed": 9007199254740991, "duration": "20s",
  "cluster": {"nodes": 3, "zones": {"z": ["n1"], "m": ["n2"], "a": ["n3"]}, "raft": {"preset": "etcd-3.6"},
              "overrides": {"zone:z": {"election_ticks": 12}, "n1": {"election_ticks": 14}}},
  "network": {"loss": 0.0010}, "expected_harms": ["not-survived", "long-outage"],
  "timeline": [{"at": "6s", "do": "crash", "node": ["leader", "follower"], "for": "10s"}]}'
expect "a baseline is saved" 0 save mine.json --runs 6
cp mine.baseline saved
holds "it begins with the seeds, the figures and the harms" jq -e '
    keys_unsorted[:6] == ["format", "raftsim", "seeds", "results", "harms", "scenario"] and .seeds == "1..6" and
    (.results["failover[crash].total_ms"] | .p50 > 10000 and .p99 >= .p50) and .harms["not-survived"] == 6' saved
holds "it shows the scenario" jq -e --slurpfile plan mine.json '.scenario == $plan[0]' saved
holds "it records the defaults apart from that" jq -e '.defaults | has("network.transport")' saved
holds "whitespace hooks find nothing to change" test "$(grep -c '[[:space:]]$' saved)" = 0 -a -z "$(tail -c 1 saved)"

# Arguments: what happened to the file, and a command that does it to its input.
survives()
{
    "${@:2}" <saved >mine.baseline
    expect "a baseline survives $1" 0 check mine.json --format json
    holds "  with the same runs" json_has '.checks[0].same_runs'
    expect "  and still stops a regression" 1 check mine.json --set disk.fsync=400ms
    expect "  and can be saved again" 0 save mine.json --runs 6
    holds "  as it was" cmp saved mine.baseline
}
with_byte_order_mark() { printf '\357\273\277' && cat; }
survives "CRLF" sed 's/$/\r/'
survives "a byte order mark" with_byte_order_mark
survives "empty lines at its end" sed '$s/$/\n\n/'
survives "the loss of its last line break" head -c -1
survives "jq -S" jq -S .
survives "jq -c" jq -c .
survives "Python's formatter" python3 -m json.tool --sort-keys

# Arguments: claim, words of the message, and a command that damages its input.
names_damage()
{
    "${@:3}" <saved >mine.baseline
    refused "$1" "$2" baseline check mine.json
}
names_damage "an edited figure is refused" 'mine.baseline:5:3: the baseline is damaged: "results" does not match' \
    jq '.results["failover[crash].total_ms"].p99 = 1'
names_damage "so is a removed harm" '"harms" does not match' jq '.harms = {}'
names_damage "so are edited seeds" '"seeds" does not match' jq '.seeds = "2..7"'
names_damage "so is an edited scenario" '"scenario" does not match' jq '.scenario.cluster.nodes = 5'
names_damage "so are damaged values" '"values" cannot be unpacked' jq '.values |= .[:40] + "AAAA" + .[44:]'
names_damage "a missing key is named" '"defaults" is missing' jq 'del(.defaults)'
names_damage "invalid JSON is located" "mine.baseline:4:3: the baseline is damaged: invalid JSON" sed '3s/,$//'
expect "  and the file can be saved again" 0 save mine.json --runs 6
names_damage "a merge conflict is named" "mine.baseline:4:1: the baseline has a merge conflict" \
    sed '4s/.*/<<<<<<< HEAD\n&\n=======\n&\n>>>>>>> topic/'
expect "  and saving again resolves it" 0 save mine.json --runs 6
names_damage "a newer format asks for an upgrade" "has format 99" jq '.format = "raftsim-baseline/99"'

printf '%s\n' 'version https://git-lfs.github.com/spec/v1' 'oid sha256:4d7a2146' 'size 2913' >mine.baseline
refused "a Git LFS pointer is named" "is a Git LFS pointer" baseline check mine.json
refused "  and is not replaced" "is a Git LFS pointer" baseline save mine.json --runs 2
jq '{notes: "keep", old: .}' saved >mine.baseline
refused "the user's file that holds a baseline is not replaced" "is not a baseline" baseline save mine.json --runs 2
check split-vote.json --format json >mine.baseline
refused "nor is the JSON output of a check" "is not a baseline" baseline save mine.json --runs 2

cp power-11.baseline binary
echo >>power-11.baseline
expect "a binary baseline opens after end-of-file-fixer" 0 check power-11.json
{ printf '\357\273\277' && LC_ALL=C sed 's/$/\r/' binary | head -c -1; } >power-11.baseline
expect "  and with CRLF and a byte order mark" 0 check power-11.json
head -c -9 binary >power-11.baseline
refused "  but not without some of its bytes" "its binary data was changed" baseline check power-11.json
expect "saving replaces it" 0 save power-11.json
holds "  with JSON" jq -e '.format == "raftsim-baseline/5"' power-11.baseline
