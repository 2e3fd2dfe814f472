# What raftsim shows of a library's bug: the lost read, the voters that lack an entry, and each stack trace once.
. tests/cli/lib/libraries.sh

# ---- lost reads ----

build_library minimal ''
build_library newest 's/^        node->host->answer_read\(.*//
    s/^    node->read_count -= done;/    if (done) node->host->answer_read(node->sim, node->reads[done - 1].id, node->reads[done - 1].index);\n&/'
newest=$folder/libnewest.so
reads=scenarios/library/reads-at-once.json
shows_lost_read()
{
    says_like 'first lost read was sent to (n[1-3]) at [0-9. ]+ s, and its client gave up at [0-9. ]+ s\. \1 neither answered nor refused it, but answered a later read' &&
        says_like 'messages of (n[1-3]) after the read arrived: [0-9. ]+ s \1 sends append to'
}
expect "the example answers concurrent reads" 0 "$program" test $reads --runs 4 --backend "$folder/libminimal.so"
expect "a leader that answers only the newest of several reads fails" 1 "$program" test $reads --runs 4 --backend "$newest"
holds "  and test shows the read and its node's messages" shows_lost_read
expect "so does run" 1 "$program" run $reads --backend "$newest"
holds "  with the same words" shows_lost_read
holds "  within 80 columns" fits
plan late "$(jq '.windows = {late: ["3s", "8s"]} | .expect = {"read.unknown@late": "== 0"}' $reads)"
"$program" run "$folder/late.json" --backend "$newest" >"$folder/out"
tells "a check on a window shows a read of that window" 'its client gave up at 3.'
"$program" run $reads --backend "$folder/libminimal.so" --set 'timeline=[{"at": "2.5s", "do": "crash", "node": "all"}]' >"$folder/out"
holds "a read that a crash lost is not blamed on the library" says_like 'It had not arrived by then|stopped before it answered'
build_library ahead 's/\(struct read\)\{id, node->state.commit,/(struct read){id, node->state.commit + 100000,/'
"$program" run $reads --backend "$folder/libahead.so" >"$folder/out"
holds "a read that waits for its index says so" says_like 'gave it index 10[0-9]{4}, but had applied only'
if beyond_sample; then
    expect "the suite for libraries finds the bug" 1 "$program" test library --runs 4 --backend "$newest"
    holds "  and its block shows the read" shows_lost_read
    "$program" explain $reads --backend "$newest" >"$folder/out"
    holds "so does explain" shows_lost_read
    holds "  which does not blame the clients' timeout" lacks 'short request timeout'
fi

# ---- committed-on-quorum ----

# The leader counts its own entry before the write, and tells only its followers. Learners log ten lines per step.
build_library lone 's/^static void propose\(/static void maybe_commit(struct node *node);\n&/
    s/^    append\(node, node->last \+ 1, &entry, 1\);/& node->match[node->start.id] = node->last; maybe_commit(node);/
    s/^    \*state = .*/& const struct node *node = self; if (state->role == RAFTSIM_LEADER \&\& state->commit > node->stored) state->commit = state->applied = node->stored;/
    s/^    show_progress\(node\);/& for (int i = leads ? 9 : 0; i < 10; i++) node->host->log(node->sim, leads ? "leading" : "learning");/'
plan lone '{"duration": "2s", "cluster": {"nodes": 2, "learners": 1}, "disk": {"fsync": "20ms"},
    "clients": [{"propose": {"every": "500ms"}}]}'
expect "a sole voter that sends its commit index before its write fails" 3 "$program" run "$folder/lone.json" --backend "$folder/liblone.so"
tells "  and is named as the voter and as the sender" 'rule committed-on-quorum, nodes n1 n2' \
    'but the only voter, n1, lacks it on disk; n1 sends n2 its commit index'
tells "  with its disk as evidence" "n1's log is durable up to index"
tells "  and the log lines of both nodes" 'n1: leading' 'n2: learning'
sed 's/^    node->state.leader = leader;//' "$folder/lone.c" >"$folder/unnamed.c"
"${CC:-cc}" -shared -fPIC -I$example -o "$folder/libunnamed.so" "$folder/unnamed.c"
"$program" run "$folder/lone.json" --backend "$folder/libunnamed.so" >"$folder/out"
tells "  also if followers do not report their leader" 'n1 sends n2 its commit index'
build_library hasty 's/!has_quorum\(node, node->match, index\)/0/'
plan five '{"duration": "1s", "cluster": {"nodes": 5}, "network": {"latency": "10ms"}}'
"$program" run "$folder/five.json" --backend "$folder/libhasty.so" >"$folder/out"
holds "a leader's early commit lists the voters that lack the entry" says_like 'but 4 of 5 voters lack it on disk: n., n., n. and n.'
holds "  and no sender" lacks 'its commit index'

# ---- stack traces ----

# Writes failing.py, which fails at its first timer. Argument: the Python statement that fails.
failing_program()
{
    sed -e 's/^import json/import json, os/' \
        -e "s|^    def on_time.*|&\n        print('debug', self.now, file=sys.stderr)\n        $1|" $example/minimal.py >"$folder/failing.py"
    chmod +x "$folder/failing.py"
    "$program" sweep "$folder/five.json" --runs 4 --jobs 2 --backend "$folder/failing.py" >"$folder/out" 2>"$folder/err"
}
lines_with() { test "$(grep -c -- "$1" "$folder/err")" "${@:2}"; } # pattern, comparison
failing_program 'raise ValueError(f"at {self.now} in {object()}")'
holds "a traceback of several seeds and workers is printed once" lines_with '^Traceback' -eq 1
holds "  with its count and its error" complained '^raftsim: a stack trace occurred [4-9] times, and was printed once: ValueError: at'
holds "  but all other output is kept" lines_with '^debug' -ge 4
failing_program 'os.write(2, b"panic: bad\\n\\ngoroutine %d [running]:\\nmain.f(0x%x?)\\n\\t/a/b.go:%d +0x1d\\n" % (os.getpid(), id(self), 7 + (self.id > 2))); os._exit(2)'
holds "Go's traces differ by their line numbers, not by addresses or goroutines" \
    test "$(grep -o 'b\.go:[0-9]*' "$folder/err" | sort | paste -s)" = $'b.go:7\tb.go:8'
if beyond_sample; then
    failing_program 'exec("try: {}[0]\\nexcept KeyError: raise ValueError()")'
    holds "a chained exception is one trace" lines_with '^Traceback' -eq 2
    failing_program 'print("Traceback (most recent call last):\\nharmless", file=sys.stderr); return'
    holds "a trace of a program that goes on is never dropped" \
        test "$(grep -c '^harmless' "$folder/err")" -eq "$(grep -c '^debug' "$folder/err")"
fi
