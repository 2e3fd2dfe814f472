# Tests how TCP connections are described by the commands `explain`, `run` and `list`, and in Perfetto traces.
. tests/cli/lib/claims.sh

# Succeeds if the first ten lines of output match a pattern. Joins them first, because raftsim wraps sentences.
first_lines_match() { head -n 12 "$folder/out" | tr -s ' \n' ' ' | grep -qE -- "$1"; }
# Succeeds if a Python condition is true. In the condition, the variable `it` holds the last JSON output.
json_satisfies() { python3 -c "import json, sys; it = json.load(open('$folder/out')); sys.exit(not ($1))"; }
# Writes the scenario it.json. Arguments: preset, network keys, timeline entries.
write_scenario()
{
    plan it '{"duration": "14s", "cluster": {"nodes": 3, "raft": {"preset": "'"$1"'"}},
        "network": {'"$2"' "latency": "1ms"}, "timeline": ['"$3"']}'
}
# Runs a raftsim command on it.json and saves its output. Arguments: command, flags.
run_on_scenario() { "$program" "$1" "$folder/it.json" "${@:2}" >"$folder/out" 2>"$folder/err"; }
tcp='"transport": "tcp",'
out_of_leader='{"at": "5s", "do": "cut", "from": "leader", "to": "others", "for": "3s"}'
into_leader='{"at": "5s", "do": "cut", "from": "others", "to": "leader", "for": "3s"}'

# ---- why messages waited ----

cp tests/cli/schedules/vote-request-held-up.json "$folder/it.json"
run_on_scenario explain -v --runs 1
tells "a campaign is not explained by a request of an earlier term" \
    "never got the request. Messages from n3 to n1 had been held up since 6.463 s because a TCP packet was lost"

"$program" explain scenarios/kraft-stretch-cluster.json --seed 4 --runs 1 >"$folder/out"
tells "a producer that asks a dead broker for the leader waits for a second timeout" \
    "50.100 s The producer asked e2 for the leader, and got no reply within 30 s (request.timeout.ms)."

write_scenario etcd "$tcp" "$out_of_leader"
run_on_scenario explain -v
holds "the first lines name the lost packet that held up the heartbeat" \
    first_lines_match 'The heartbeat that n. sent to n. at 5\.0.. s was held up for 3\.[0-9]+ s because a TCP packet was lost 4 times'
holds "the explanation fits 80 columns" fits <(grep -vF "$folder" "$folder/out")
run_on_scenario explain --at 6s
holds "--at says what is held up at that instant" says_like 'held up The heartbeat .* was held up for at least 9.. ms because a TCP packet was lost'
run_on_scenario explain --format json
holds "JSON has the wait of a campaign as fields" \
    json_satisfies '[(c["held_up"]["why"], c["held_up"]["end"]) for c in it["episodes"][1]["campaigns"][:1]] == [("packet lost", "arrived")]'
run_on_scenario run --format perfetto
holds "Perfetto shows a wait as a slice" \
    json_satisfies 'any("heartbeat from" in e["name"] and e.get("dur", 0) > 3e6 for e in it["traceEvents"])'

write_scenario etcd "$tcp" "$into_leader"
run_on_scenario explain -v
holds "a one-way cut stops heartbeats by their acknowledgements" says_like 'The heartbeat that .* acknowledgements were lost'
holds "the replies that the leader lacked are told" says_like 'The heartbeat reply that'

write_scenario etcd "$tcp"' "bandwidth": "1Mbit/s",' '{"at": "5s", "do": "propose", "node": "leader", "size": "400kB"}'
run_on_scenario explain --at 8s
"$program" new --preset kubeadm --zones us,eu,ap --rtt 70ms,190ms,120ms --fault zone >"$folder/zone.json"
"$program" explain -v "$folder/zone.json" --runs 1 >"$folder/zone.txt"
holds "packets for a node without power are not blamed on the network alone" \
    grep -q 'TCP packet was lost [0-9]* times (n3 was down when it was sent)' <(tr -s ' \n' ' ' <"$folder/zone.txt")
holds "a large command waits for bandwidth" says_like 'The append that .* because of limited bandwidth\.'
run_on_scenario run -v
holds "run names the connections and the bandwidth" says_like 'tcp \(connections like etcd\), bandwidth 1 Mbit/s'
run_on_scenario run --format json
holds "so does its JSON" \
    json_satisfies 'it["network"] == {"transport": "tcp", "connections": "etcd", "least_bits_per_second": 1e6}'

write_scenario kraft "$tcp" "$into_leader"
run_on_scenario explain -v
holds "KRaft's follower waits for its own fetch" says_like 'The metadata fetch that n. sent to n. at .* The metadata fetch never arrived \(read timeout\)'

write_scenario paper "$tcp"' "connections": {"like": "kafka"},' "$into_leader"
run_on_scenario explain -v
holds "a message that a cut loses in the end never arrived" says_like 'acknowledgements were lost\. The [a-z ]+ never arrived'

write_scenario nomad "$tcp" '{"at": "4s", "do": "block-dial"}, {"at": "5s", "do": "reset-connection"}'
run_on_scenario explain --at 5.3s
holds "--at does not call a leader working whose outage has begun" says_like 'summary n. is the leader, but has waited for answers'

write_scenario etcd "$tcp" '{"at": "5s", "do": "crash", "node": "leader"}'
run_on_scenario explain -v
holds "a crash is not blamed on connections" lacks -E 'waited|held up'

# ---- connection attempts ----

for pair in etcd:certificate nomad:firewall kraft:name paper:port; do
    write_scenario "${pair%:*}" "$tcp" '{"at": "0s", "do": "block-dial", "by": "'"${pair#*:}"'"}'
    run_on_scenario explain -v
    holds "$pair: the timeline says that nobody can dial" says_like "new connections between all nodes because (a|the) ${pair#*:}"
done
holds "a vote that found no connection is not counted as granted" lacks 'granted'
run_on_scenario run -v
holds "a fault of dials is shown as lasting" says_like 'block-dial all > all by port \(to the end\)'
holds "plain connections are called generic" says_like 'generic connections, not based on a real system'

write_scenario nomad "$tcp" '{"at": "5s", "do": "new-address", "node": "all", "for": "4s"}'
run_on_scenario explain -v
holds "dials to an old address are told" says_like 'the old address was still being used'
holds "a new address is not called a crash" first_lines_match 'restarted with a new address'

write_scenario paper "$tcp" '{"at": "5s", "do": "reset-connection"}'
run_on_scenario explain -v
holds "a reset is told" says_like '5\.000 s .* lost a connection to n. \(connection reset\)'
holds "and the back-off after it" says_like 'the next connection attempt was not yet due'

plan it '{"duration": "20s", "network": {"transport": "tcp"}, "elector": {"rules": "kraft"},
    "cluster": {"nodes": ["b1", "b2", "c1"], "brokers": ["b1", "b2"], "raft": {"preset": "kraft"}},
    "topics": [{"name": "t", "partitions": 2, "replication_factor": 2}],
    "clients": [{"produce": {"topic": "t", "every": "200ms", "acks": "all", "from": "5s"}}],
    "timeline": [{"at": "7s", "do": "block-dial", "from": "b1", "by": "certificate"},
                 {"at": "8s", "do": "reset-connection", "from": "b1"}]}'
run_on_scenario explain -v
holds "a fenced broker's heartbeat is told" says_like 'handshake for heartbeats that b1 sent to c1 was lost at [0-9.]* s\. b1 could not dial c1'
run_on_scenario explain --format json
holds "so is the fetch that records waited for" says_like 'The fetch that b1 sent to b2'

# ---- a note on the network ----

write_scenario etcd '"links": [{"from": "n1", "to": "n2", "latency": "5ms"}],' "$into_leader"
# Succeeds if the file has the note exactly once.
has_note_once() { [ "$(tr -s ' \n' ' ' <"$1" | grep -o "applies in one direction only" | wc -l)" = 1 ]; }
for command in run "run -v" explain "explain -v" "sweep --runs 2" "sweep --runs 2 -v" "test --runs 2" \
    "tune --seeds 1..2 --budget 1s" "tune --needless --budget 10ms" \
    "compare --runs 2 --set cluster.nodes=5" "compare --runs 2 --matrix cluster.nodes=3,5,7" \
    "plot --out $folder/plot.svg" "baseline save --runs 30" "baseline check" "explore --runs 2" "report --runs 2 --out $folder/report"; do
    read -ra words <<<"$command"
    "$program" "${words[@]}" "$folder/it.json" >"$folder/out" 2>&1
    holds "${command%% --out*} says once that a link has one direction" has_note_once "$folder/out"
done
holds "so does the report's page" has_note_once "$folder/report/index.html"
run_on_scenario test --runs 2 --summary "$folder/summary.md" --junit "$folder/junit.xml"
holds "and the summary of test" has_note_once "$folder/summary.md"
holds "and its JUnit file" has_note_once "$folder/junit.xml"
run_on_scenario run --format json
holds "JSON has it as a note" json_has '[.notes[].name] == ["one-way-link"]'
write_scenario etcd '"links": [{"from": "n1", "to": "n2", "latency": "5ms"}],' ''
rm -f "$folder"/it.baseline*
expect "the note fails no strict test" 0 "$program" test "$folder/it.json" --runs 2 --strict
holds "  although it is printed" has_note_once "$folder/out"

# ---- list ----

"$program" list presets nomad >"$folder/out"
holds "a preset lists its channels with their sources" says_like 'replication: the pool has 3.*nomad/server.go'
"$program" list presets keeper >"$folder/out"
holds "a preset without known connections says so" says_like 'a generic model, not based on a real system'
"$program" list connections common >"$folder/out"
holds "the channels of brokers are listed" says_like 'broker heartbeats: half of broker.session.timeout.ms'

# Counts the output lines that warn about etcd versions without a read timeout. Arguments: preset, flags.
count_timeout_warnings() { "$program" run -v scenarios/figures/packet-loss.json --set "cluster.raft.preset=$1" "${@:2}" | grep -c cluster.raft.version=X.Y.Z; }
holds "run -v warns of the versions of etcd that lack the read timeout" [ "$(count_timeout_warnings etcd-3.6)" = 1 ]
holds "but not for etcd 3.4, which has it" [ "$(count_timeout_warnings etcd-3.4)" = 0 ]
holds "nor if the scenario says how nodes connect" [ "$(count_timeout_warnings etcd-3.6 --set network.connections.like=etcd)" = 0 ]
