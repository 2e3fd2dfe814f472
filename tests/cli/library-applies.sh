# Tests a user's library that reports its applied entries, voters and log lines to raftsim. Correct reports must pass. A
# wrong report must fail the run, and raftsim's output must say what was wrong.
. tests/cli/lib/libraries.sh

# Prints a sed script that makes the minimal library report each entry as applied once it is committed.
# Arguments: C code to put before the report of entry i (such as an "if"), the value to report (optional).
sed_script_to_report_applied()
{
    printf '%s\n' 's/1 << RAFTSIM_SNAPSHOTS,/1 << RAFTSIM_SNAPSHOTS | 1 << RAFTSIM_APPLY,/' \
        "s/^    if \\(index > node->state.commit\\)/    for (uint64_t i = (node->state.commit > node->base ? node->state.commit : node->base) + 1; i <= index; i++) {\\
        uint64_t value = 0;\\
        if (at(node, i)->kind == RAFTSIM_COMMAND) memcpy(\\&value, \\&at(node, i)->data, 8);\\
        $1 node->host->apply(node->sim, i, ${2:-value});\\
    }\\n&/"
}
# Runs a scenario on a library. Arguments: scenario name, library name, flags.
run_on_library() { "$program" run "$folder/$1.json" --backend "$folder/lib$2.so" "${@:3}"; }
plan restart '{"duration": "3s", "cluster": {"nodes": 3}, "clients": [{"propose": {"every": "100ms"}}],
 "timeline": [{"at": "1ms", "do": "campaign", "node": "n1"}, {"at": "1s", "do": "crash", "node": "n2", "for": "500ms"}]}'

build_library whole "$(sed_script_to_report_applied '')"
expect "a state machine that applies every entry passes storms with snapshots" 0 "$program" test library \
    --backend "$folder/libwhole.so" --runs 1 --jobs 1
build_library commands "$(sed_script_to_report_applied 'if (value)')"
expect "  and so does one that reports only commands" 0 run_on_library restart commands --set cluster.raft.snapshot.every=2

check_bug_breaks_rule "an entry is skipped" applied-in-order "$(sed_script_to_report_applied 'if (i != 5 || node->start.id != 3)')" "$folder/restart.json"
expect "  and the run fails" 3 run_on_library restart bug
tells "  with the node and the entry" "n3 skipped entry 5:"
build_library forgetful "$(sed_script_to_report_applied 'if (value \&\& node->start.entry_count < i)')"
expect "entries must be applied again after a restart" 3 run_on_library restart forgetful
tells "  from the first command on" "n2 skipped entry 2 after its restart"
build_library idle "$(sed_script_to_report_applied 'if (0)')"
expect "a state machine that never applies does not pass" 3 run_on_library restart idle
build_library twice "$(sed_script_to_report_applied 'for (int k = 0; k <= (i == 4); k++)')"
expect "an entry must not be applied twice" 3 run_on_library restart twice
tells "  and is named" "n1 repeated entry 4"
build_library garbled "$(sed_script_to_report_applied '' 'value + (i == 3)')"
expect "the command must be that of the log" 3 run_on_library restart garbled
tells "  and its entry is named" "as entry 3, but its log has"
build_library beyond "$(sed_script_to_report_applied 'node->host->apply(node->sim, UINT64_MAX, 0);')"
expect "the entry must be in the log" 3 run_on_library restart beyond
tells "  which is said" "which is not in its log"
build_library undeclared "$(sed_script_to_report_applied '' | tail -n +2)"
expect "apply without its bit is a failure of the library" 3 run_on_library restart undeclared
tells "  which names the field" 'does not list in `takes`'
build_library back 's/^    \*state = .*/&\n    if (state->applied > 4) state->applied = 0;/'
expect "an applied index must not go back, also without apply" 3 run_on_library restart back
tells "  and both are named" "the applied index of n1 went back from 4 to 0 without a restart"

# ---- voters ----

build_library fixed 's/^    \*state = .*/&\n    static const uint32_t first[] = {1, 2, 3};\n    state->voters = first;\n    state->voter_count = 3;/'
expect "the voters of the log pass" 0 run_on_library restart fixed
plan grows '{"duration": "2s", "cluster": {"nodes": 4, "voters": 3}, "timeline": [{"at": "1s", "do": "add-node", "node": "n4"}]}'
expect "a membership change that is not applied breaks a rule" 3 run_on_library grows fixed
tells "  which names the member" members-as-logged "does not count n4 as a voter"

# ---- log lines ----

logs='s/^    node->state.refused = 0;/&\n    node->host->log(node->sim, "<b>\\"term\\" \\033[31m\\\\ \\377\\n");/'
shown='<b>"term" \u001b[31m\ \udcff'
# Prints the trace hash of restart.json. Arguments: library name.
trace_hash_with_library() { run_on_library restart "$1" --format json | jq -e .trace_hash; }
build_library talks "$(sed_script_to_report_applied '')
$logs"
holds "log lines change no trace hash" test "$(trace_hash_with_library talks)" = "$(trace_hash_with_library whole || echo none)"
expect "a run that passes" 0 run_on_library restart talks -v --verify
holds "  shows no line" lacks '<b>'
expect "a trace" 0 run_on_library restart talks --format trace
holds "  has each line as JSON" jq -es --arg shown "$shown" 'any(.record == "user_log" and .text == $shown)' "$folder/out"
build_library failing "$(sed_script_to_report_applied 'if (i != 5 || node->start.id != 3)')
$logs"
expect "a run that fails" 3 run_on_library restart failing -v
holds "  shows the lines of its node with their times, as text" says_like 'Last log lines: ([0-9. ]+ s n3: <b>[^:]*){5}again'
tells "  with control characters escaped" "$shown"
expect "test" 3 "$program" test "$folder/restart.json" --backend "$folder/libfailing.so"
tells "  shows them too" "n3: $shown"
expect "explain" 0 "$program" explain "$folder/restart.json" --backend "$folder/libfailing.so"
holds "  shows five, and none of its trials" test "$(cat "$folder/out" "$folder/err" | grep -c '<b>')" -eq 5
"$program" plot "$folder/restart.json" --backend "$folder/libfailing.so" --out "$folder/pictures" >"$folder/out"
holds "the picture has the lines, as data and never as markup" python3 - "$folder/pictures" "n3 logs: $shown" <<'END'
import base64, json, pathlib, re, sys, zlib
page = next(pathlib.Path(sys.argv[1]).glob("*.html")).read_text()
packed = re.search(r'id="data">(.*?)</script>', page, re.S).group(1)
facts = json.loads(zlib.decompress(base64.b64decode(packed)).partition(b"\n")[0])
sys.exit(sys.argv[2] not in facts["sentences"] or '<b>"term"' in page)
END
build_library dies 's/^    node->state.refused = 0;/&\n    node->host->log(node->sim, "last words");\n    node->host->fail(node->sim, "no");/'
expect "a library that fails" 3 run_on_library restart dies
tells "  has the lines of that call shown" "n1: last words"

# ---- programs ----

# Writes NAME.py, a copy of minimal.py that reports its applied entries.
# Arguments: name, Python code that may change `reply` before it is printed.
write_python_raft()
{
    sed "s/\"name\": \"minimal.py\"/&, \"takes\": [\"apply\"]/; /^    print(json.dumps/i\\
    if question[\"call\"] != \"hello\":\\
        node = nodes[question[\"node\"]]\\
        reply[\"apply\"] = [[i + 1, node.log[i][1]] for i in range(getattr(node, \"done\", 0), node.commit)]\\
        node.done = node.commit\\
        $2" $example/minimal.py >"$folder/$1.py"
    chmod +x "$folder/$1.py"
}
plan plain '{"duration": "2s", "cluster": {"nodes": 3}, "clients": [{"propose": {"every": "100ms"}}],
 "timeline": [{"at": "1s", "do": "crash", "node": "follower", "for": "300ms"}]}'
# Writes an edited copy of the Python Raft example, minimal.py, and runs plain.json on that copy.
# Arguments: Python code that may change `reply`.
run_edited_python_raft() { write_python_raft one "$1" && "$program" run "$folder/plain.json" --backend "$folder/one.py"; }
expect "a program may report what it applies, and its voters" 0 run_edited_python_raft 'reply["voters"] = [1, 2, 3]'
expect "a program that skips an entry fails" 3 run_edited_python_raft \
    'reply["apply"] = [one for one in reply["apply"] if one[0] != 3]; reply["log"] = ["caf\\u00e9\\tnoir"]'
tells "  with the entry and its lines" "skipped entry 3" café
expect "a program's applied index must not go back" 3 run_edited_python_raft 'reply["applied"] = node.commit % 4'
tells "  which is said" "went back from 3 to 0"
expect "  but may be below the default of an earlier answer" 0 run_edited_python_raft \
    'reply |= {"applied": max(node.commit - 1, 0)} if question["call"] == "time" else {}'
expect "a program without voters fails" 3 run_edited_python_raft 'reply["voters"] = []'
tells "  by the members' rule" members-as-logged
expect "a log that is no list of strings is the program's failure" 3 run_edited_python_raft 'reply["log"] = [7]'
tells "  which is said" 'answered with "log": expected a string, got 7'
