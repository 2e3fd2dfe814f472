# Tests that output about KRaft says "epoch" instead of "term", but leaves the user's own names and text unchanged.
. tests/cli/lib/claims.sh

plan a '{"name": "short term outage", "description": "a term of ours", "duration": "40s",
  "cluster": {"nodes": ["term", "b", "c"], "raft": {"preset": "kraft-4.3"}},
  "topics": [{"name": "terms", "partitions": 1, "min_insync_replicas": 3}],
  "clients": [{"produce": {"topic": "terms", "every": "500ms"}}],
  "timeline": [{"at": "10s", "do": "crash", "node": "leader"}]}'
sed 's/term/germ/g' "$folder/a.json" >"$folder/b.json"
# Counts the word "epoch" in a command's output. Arguments: scenario name, raftsim's arguments.
count_word_epoch() { "$program" "${@:2}" "$folder/$1.json" | grep -oi epoch | wc -l; }
# Succeeds if a command does not turn "term" into "epoch" in the user's own names. Those names contain "term" in a.json
# but not in b.json, so both outputs must have "epoch" equally often, and at least once.
keeps_term_in_user_names() { [ "$(count_word_epoch a "$@")" -eq "$(count_word_epoch b "$@")" ] && [ "$(count_word_epoch a "$@")" -gt 0 ]; }

holds "run keeps the names" keeps_term_in_user_names run -v
holds "explain keeps them" keeps_term_in_user_names explain -v
"$program" run -v "$folder/a.json" >"$folder/out"
tells "the title and the description stay" "short term outage" "a term of ours"
"$program" explain -v "$folder/b.json" >"$folder/out"
holds "raftsim's own sentences have no terms" lacks -E '\bterms?\b'
