# A library's mistake ends its run with a message, and does not exhaust the machine. All runs have 1 GB at most.
. tests/cli/lib/libraries.sh
if at_full_speed; then # the sanitizers reserve more
    ulimit -S -v 1000000
fi
too_much='sent too much: more than 512 MB of messages are undelivered, and its'

# Builds libNAME.so, whose leader does something after each proposal. Arguments: name, C statements.
after_proposal() { build_library "$1" "s/^    propose\(node, command\);/& $2/"; }
# Prints C that sends a number of 1 MB messages. No peer reads them, because all take 10 s. Arguments: count.
sends_megabytes()
{
    echo "static char big[1 << 20]; for (int i = 0; i < $1; i++) send(node, (struct raftsim_message){.kind = RAFTSIM_SNAPSHOT_REPLY, .peer = node->start.id % 3 + 1}, (void *)big, sizeof big);"
}
plan slow '{"duration": "2s", "cluster": {"nodes": 3}, "clients": [{"propose": {"every": "10ms"}}],
    "timeline": [{"at": "1s", "do": "pause", "node": "followers"}]}'
slow=$folder/slow.json

after_proposal flood "if (node->last > 75) { $(sends_megabytes 8) }"
expect "undelivered messages of over 512 MB end the run" 3 "$program" run "$slow" --backend "$folder/libflood.so"
holds "  and the sender and the kind are named" says_like "the library failed at 1\.[67][0-9]* s: n. $too_much snapshot_reply messages take the most"

beyond_sample || exit 0

after_proposal empty 'for (int i = 0; i < 20000000; i++) send(node, (struct raftsim_message){.kind = RAFTSIM_HEARTBEAT, .peer = node->start.id % 3 + 1}, NULL, 0);'
expect "so does a loop that sends empty messages" 3 "$program" run "$slow" --backend "$folder/libempty.so"
tells "  within one step" 'sent more than 64 MB in one step'

after_proposal answers 'for (int i = 0; i < 100000000; i++) node->host->answer_read(node->sim, 1, 1);'
expect "so does a loop that answers a read" 3 "$program" run "$slow" --backend "$folder/libanswers.so"
tells "  with its own message" 'answered over 4 million reads in one step'
after_proposal appends 'static struct raftsim_entry same[1000]; for (int i = 0; i < 1000; i++) same[i] = (struct raftsim_entry){.term = 1, .kind = RAFTSIM_EMPTY}; for (int i = 0; i < 100000; i++) node->host->append(node->sim, node->last + 1 + i * 1000ul, same, 1000);'
expect "so does a loop that appends" 3 "$program" run "$slow" --backend "$folder/libappends.so"
tells "  with its own message" 'has over 8 million entries in writes that are not durable'

# Builds libNAME.so, whose nodes do something in place of each step. Arguments: name, C statements.
instead_of_step() { build_library "$1" "s/^    node->now_ns = input->now_ns;/& $2 return;/"; }
plan alone '{"duration": "2s", "cluster": {"nodes": 1}, "disk": {"fsync": "100ms"}}'
instead_of_step rewrites 'static struct raftsim_entry same[1000000]; for (int i = 0; i < 1000000; i++) same[i].kind = RAFTSIM_EMPTY, same[i].term = 1; node->state.term = 1; node->host->save(node->sim, 1, 0); if (++node->last <= 10) node->host->append(node->sim, 1, same, 1000000);'
"$program" run "$folder/alone.json" --backend "$folder/librewrites.so" >"$folder/out"
holds "entries that have become durable no longer count" lacks 'the library failed'
build_library restores 's/^        (node->host->restore\(node->sim\);)/for (int i = 0; i < 3000000; i++) \1/
    s/^    show_progress\(node\);/& take_snapshot(node);/
    s/1 << RAFTSIM_SNAPSHOTS/& | 1 << RAFTSIM_APPLY/
    s/^        (node->state.commit = node->state.applied = index;)/while (node->state.commit < index) node->state.applied = ++node->state.commit, node->state.commit > node->base ? node->host->apply(node->sim, node->state.commit, 0) : (void)0;/'
plan behind '{"duration": "3s", "cluster": {"nodes": 3, "raft": {"preset": "paper", "snapshot": {"every": 1, "keep": 0}}},
    "timeline": [{"at": "1ms", "do": "crash", "node": "n3"}, {"at": "2s", "do": "restart", "node": "n3"}]}'
expect "a loop that restores a snapshot ends the run" 3 "$program" run "$folder/behind.json" --backend "$folder/librestores.so"
tells "  with its own message" 'restored far more snapshots in one step than it received'

for transport in messages tcp; do
    flooded=("$slow" --set "network.transport=$transport" --backend "$folder/libflood.so")
    for command in "3 run --verify" "3 sweep --runs 2 --jobs 1" "3 test --runs 1 --jobs 1" "0 explain"; do
        read -ra words <<<"$command"
        expect "${words[1]} ends a flood over $transport" "${words[0]}" "$program" "${words[@]:1}" "${flooded[@]}"
        tells "  with the message" "$too_much snapshot_reply messages"
    done
done
tells "  and explain tries no other settings" 'Fix your library first'
after_proposal heavy "if (node->last > 75) { $(sends_megabytes 4) }"
expect "400 MB are allowed, also in two runs side by side" 0 "$program" run --verify "$slow" --backend "$folder/libheavy.so" --set 'expected_harms=["no-leader", "not-survived"]'
after_proposal uneven "static int steps; if (node->last > 75) { $(sends_megabytes 2) } if (node->last > 140 \&\& ++steps == 3) broadcast_append(node);"
expect "such runs are still compared" 5 "$program" run --verify "$slow" --backend "$folder/libuneven.so"

sed 's/^        self.append_to_close_peers()/&\n        if len(self.log) > 75: self.send(self.id % 3 + 1, "heartbeat", body="x" * (8 << 20))/' \
    $example/minimal.py >"$folder/flood.py"
chmod +x "$folder/flood.py"
expect "a program has the same limit" 3 "$program" run "$slow" --backend "$folder/flood.py"
tells "  and the same message" "$too_much heartbeat messages"

# ---- the examples ----

build_library minimal ''
build_library eager 's/^    append_to_close_peers\(node\);/    broadcast_append(node);/' # as in 1.1.0
partitions=scenarios/incidents/i31-leaders-never-move.json
expect "a library that resends its backlog with each proposal runs a long log" 0 \
    "$program" run scenarios/random-long-log.json --backend "$folder/libeager.so"
expect "  but not the proposals for 3,000 partitions" 3 "$program" run $partitions --backend "$folder/libeager.so"
tells "  and is told why" "n2 $too_much append messages take the most (does it resend all unacknowledged entries?)"

fits_in_memory() # scenario
{
    "$program" run "$1" --backend "$folder/libminimal.so" >"$folder/out" 2>"$folder/err"
    [ $? -lt 70 ] && ! said 'the library failed'
}
while read -r file; do
    holds "the example runs $file, or refuses it" fits_in_memory "$file"
done < <(find scenarios -name '*.json' | sort)

ulimit -S -v hard # Go reserves more, and the limit on entries is 1 GB
instead_of_step data 'static char data[64 << 20]; memcpy(data, \&node->now_ns, 8); node->host->append(node->sim, ++node->last, \&(struct raftsim_entry){.term = 1, .kind = RAFTSIM_OWN, .size = sizeof data, .data = data}, 1);'
expect "endless large entries end the run" 3 "$program" run "$folder/alone.json" --set disk.fsync=1ms --backend "$folder/libdata.so"
tells "  with their own message" 'appended entries with more than 1 GB of data'

plan backlog '{"duration": "3s", "cluster": {"nodes": 3, "raft": {"preset": "paper"}}, "clients": [{"propose": {"every": "2ms"}}],
    "timeline": [{"at": "1s", "do": "crash", "node": "followers"}]}'
examples=("$folder/libminimal.so" "$example/minimal.py")
if command -v go >/dev/null; then
    GOCACHE=${GOCACHE:-$folder/go} go build -o "$folder/minimal-go" $example/minimal-go/main.go
    examples+=("$folder/minimal-go")
fi
for backend in "${examples[@]}"; do
    "$program" run "$folder/backlog.json" --backend "$backend" --trace "$folder/trace.jsonl" >"$folder/out" 2>"$folder/err"
    holds "${backend##*/} sends only heartbeats to peers that are far behind" jq -se \
        '[.[] | select(.record == "sent" and .at_ns > 2e9)] | length | . > 0 and . < 100' "$folder/trace.jsonl"
    rm "$folder/trace.jsonl"
done
