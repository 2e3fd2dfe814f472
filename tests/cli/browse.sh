# Tests that a user can find and understand scenarios and actions with `raftsim list` alone.
. tests/cli/lib/claims.sh

count=$(find scenarios -name '*.json' | wc -l)
expect "scenarios are listed" 0 "$program" list scenarios
holds "one a line" test "$(wc -l <"$folder/out")" -eq "$count"
holds "within 80 columns" fits
holds "each with words of its description" test "$(awk 'NF > 3' "$folder/out" | wc -l)" -eq "$count"
holds "a scenario before its variants" test "$(grep -m 1 -o '^  bridge[a-z-]*' "$folder/out")" = "  bridge"
cp "$folder/out" "$folder/all"
# Succeeds if `list scenarios` printed every scenario that the index in scenarios/README.md names.
readme_scenarios_all_exist()
{
    local name
    for name in $(awk -F '|' 'NF > 3 && $2 !~ /`/ { print $(NF - 1) }' scenarios/README.md | grep -o '`[^`]*`' | tr -d '`'); do
        grep -qE "^  ([a-z]+/)?$name " "$folder/all" || { echo "no scenario $name"; return 1; }
    done
}
holds "each scenario that the index names exists" readme_scenarios_all_exist
"$program" list scenarios --format json >"$folder/out"
holds "no description cites a file or an incident's number, or leans on another one" \
    test -z "$(grep '"help"' "$folder/out" | grep -E '\.(md|rs)\b|\bI[0-9]+\b|"(The same|The twin|As) ')"

expect "words are searched for" 0 "$program" list scenarios KAFKA zone
tells "in any case and order, and a match has its whole description" kraft-zone-lost "One of three Kafka zones" "sends no connection reset."
holds "only scenarios with all the words match" test "$(grep -c '^  [a-z]' "$folder/out")" -eq 1
expect "a word is searched for in descriptions" 0 "$program" list scenarios churn
holds "and finds scenarios that lack it in their names" said '^  half-link$'
expect "a word that is also a name" 0 "$program" list scenarios transfer
holds "shows that scenario first" test "$(head -n 1 "$folder/out")" = "  transfer"
tells "with its file, and then the other matches" "file: scenarios/transfer.json" read-lease-transfer
for phrase in "split brain" Split-Brain kubernetes k8s "leader changes" "quorum loss"; do
    expect "$phrase is found" 0 "$program" list scenarios "$phrase"
done
expect "a phrase is searched for" 0 "$program" list scenarios no leader
holds "and only scenarios that have it match" test "$(grep -c '^  [a-z]' "$folder/out")" -eq \
    "$(grep -rliE '"description".*\bno leader' scenarios | wc -l)"
expect "words that are no phrase" 0 "$program" list scenarios zone kafka
tells "are each searched for" kraft-zone-lost
refused "a word that nothing has" "no scenarios match 'brigde'; did you mean \"bridge\"?" list scenarios brigde

mkdir -p "$folder/own/scenarios"
long=$(printf 'wörd %.0s' {1..40})
plan own/scenarios/long "{\"description\": \"$long\", \"cluster\": {\"nodes\": 3}}"
plan own/scenarios/lines '{"description": "one\ntwo \u001b[2J", "cluster": {"nodes": 3}}'
plan own/scenarios/broken '{'
expect "a user's own scenarios are listed" 0 env -C "$folder/own" "$(realpath "$program")" list scenarios
holds "one a line, also a broken one" test "$(wc -l <"$folder/out")" -eq 3
holds "a long description is cut between words" said ' wörd\.\.\.$'
holds "and no description moves the cursor" test -z "$(tr -dc '\033' <"$folder/out")"

expect "actions are listed" 0 "$program" list actions
tells "with their parameters and an example" 'parameters: sides (required), one_way, reset, for {"at": "5s", "do": "partition", "sides": [['
holds "each action's example is accepted as an item of a timeline" python3 - "$program" "$folder" <<'END_PYTHON'
import json, subprocess, sys
program, folder = sys.argv[1:]
for action in json.loads(subprocess.check_output([program, "list", "actions", "--format", "json"])):
    example = action["example"]
    plan = {"duration": "20s", "cluster": {"nodes": 5, "raft": {"preset": "etcd-3.5"}},
            "network": {"transport": "tcp"}, "timeline": [example]}
    if action["name"] in ("add-node", "replace-node"):
        plan["cluster"].update(voters=4)
    if "topic" in example or action["name"] in ("produce-stop", "heartbeat-stop"):
        plan["topics"] = [{"name": "orders", "partitions": 3}]
    json.dump(plan, open(f"{folder}/example.json", "w"))
    run = subprocess.run([program, "run", f"{folder}/example.json"], capture_output=True, text=True)
    if run.returncode not in (0, 1, 3, 4, 6):
        sys.exit(f"{action['name']}: {run.stderr}")
END_PYTHON
