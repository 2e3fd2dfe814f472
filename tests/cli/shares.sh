# Shares have few digits, but enough to show on which side of their limit they lie.
. tests/cli/lib/claims.sh

plan outage '{"duration": "9s", "cluster": {"nodes": 3, "raft": {"preset": "etcd-3.6"}},
    "timeline": [{"at": "4s", "do": "crash", "node": "leader"}],
    "expect": {"availability": ">= 99%", "leaderless_share": "<= 0.01"}}'
expect "a run misses two checks on shares" 1 "$program" run "$folder/outage.json"
holds "  a limit in percent gets a percentage of three digits" says_like 'availability >= 99% [0-9]{2}(\.[0-9])? %'
holds "  a fraction gets a fraction of three digits" says_like 'leaderless_share <= 0.01 0\.[0-9]{1,3} '
expect "a sweep misses an objective on a share" 1 "$program" sweep "$folder/outage.json" --runs 5 \
    --set 'expect={}' --objective 'availability>=99%'
holds "  with three digits too" says_like 'the worst had [0-9]{2}(\.[0-9])? %'
rounded=$("$program" run "$folder/outage.json" --format json | jq '.metrics.availability * 1000 | round / 1000')
expect "a share misses a limit that it rounds to" 1 "$program" run "$folder/outage.json" --set "expect={\"availability\": \"== $rounded\"}"
holds "  and gets more digits" says_like "availability == $rounded 0\.[0-9]{4}"
