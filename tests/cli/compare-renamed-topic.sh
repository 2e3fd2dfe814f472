# Tests that the list of changes compares each topic with its former self.
. tests/cli/lib/claims.sh

topic() { echo "{\"name\": \"$1\", \"partitions\": 1, \"replication_factor\": 3${2:+, \"min_insync_replicas\": $2}}"; }
# Compares two lists of topics. Arguments: the old topics, the new ones.
compare_topics()
{
    plan old "{\"duration\": \"3s\", \"cluster\": {\"nodes\": 3, \"raft\": {\"preset\": \"kraft-4.3\"}}, \"topics\": [$1]}"
    "$program" compare "$folder/old.json" --set "topics=[$2]" --runs 2 >"$folder/out"
}

compare_topics "$(topic a 2), $(topic b 2)" "$(topic a 2), $(topic c 2), $(topic d 1)"
tells "a topic that is renamed beside a new one has only a new name" "topics[1].name: b → c" "topics[2]: not set →"
holds "  and keeps its settings" lacks "2 → 1"
compare_topics "$(topic a 2), $(topic b 1)" "$(topic b 1), $(topic a 2), $(topic c 1)"
holds "topics that swap places keep their names and settings" lacks -E "name: . →|[12] → [12]"
compare_topics "$(topic a 2), $(topic b)" "$(topic b 2), $(topic a 2)"
tells "a moved topic's old value is its own default" "min.insync.replicas of topics[0]: 1 → 2"
