# Tests that raftsim's explanations describe what really happened, not a setting, an intention or a later event.
. tests/cli/lib/claims.sh

plan wiped '{"duration": "40s", "cluster": {"nodes": 3, "raft": {"preset": "paper"}},
    "timeline": [{"at": "5s", "do": "destroy", "node": "followers", "for": "5s"},
                 {"at": "5s", "do": "crash", "node": "leader"}]}'
for more in name=wiped continue_after=until-loss; do
    expect "wiped voters vote again in an old term ($more)" 0 "$program" explain -v "$folder/wiped.json" --set $more
    holds "  the evidence is about the node that broke the rule" \
        says_like '(n[0-9]) voted in term 1 for [^.]*\. \1 had voted in term 1'
    holds "  a vote is not called an election" lacks "It then became the leader"
    holds "  and the rule breaks at that vote" said 'votes for .* <- broken here'
done

plan blocked '{"duration": "30s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.4"}},
    "clients": [{"propose": {"every": "200ms"}}],
    "timeline": [{"at": "5s", "do": "disk-stall", "node": ["n1", "n2", "n3"], "for": "9s"}]}'
expect "all disks stall" 0 "$program" explain -v "$folder/blocked.json"
holds "nodes that are up and blocked could not respond" says_like "[Nn]o voter could respond"
holds "nobody is said to have campaigned" lacks "asked for"
holds "  so votes are not blamed" lacks -E '\b[Vv]otes\b'

plan alone '{"duration": "30s", "cluster": {"nodes": 3, "raft": {"preset": "hashicorp-1.6"}},
    "timeline": [{"at": "5s", "do": "crash", "node": "followers", "for": "15s"}]}'
expect "one voter campaigns alone" 0 "$program" run "$folder/alone.json"
tells "the first term is counted from the return of the quorum" "won in one term that had a quorum"
