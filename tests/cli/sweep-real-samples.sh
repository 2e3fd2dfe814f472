# Tests the presets against recorded faults of real systems (reports/figures.md), and that this comparison can fail.
. tests/cli/lib/claims.sh

if at_full_speed; then
    expect "the presets agree with their real systems, but for the known differences, and the report is current" 0 \
        scripts/measure/presets "$program"
fi

# Compares a preset that has one wrong setting. Arguments: preset, PATH=VALUE.
compare_changed()
{
    printf '#!/bin/bash\n[ "$1" != sweep ] || set -- "$@" --set %q\nexec %q "$@"\n' "$2" "$program" >"$folder/changed"
    chmod +x "$folder/changed"
    scripts/measure/presets "$folder/changed" "$1"
}
expect "timeouts that are a quarter too short fail" 1 \
    compare_changed ozone-om 'cluster.raft.election_timeout=["3750ms","7800ms"]'
holds "  in the median" complained "leader lost: median differs; the real value is higher"

expect "a missing handover fails" 1 compare_changed mongodb cluster.raft.stop_hands_over=false
holds "  as such" complained "leader stopped: handover differs; the real value is higher"
holds "  and so does a known difference that has changed its direction" \
    complained "leader stopped: median differs; the real value is lower"

expect "a known difference that is gone fails" 1 compare_changed mongodb network.latency=30ms
holds "  and is named" complained "leader stopped: median no longer differs"
