# Tests the laws about outages on a few random scenarios. tests/drawn/outage_laws.py states each law in full.
. tests/cli/lib/claims.sh

# Succeeds if a law holds, and its situations occur. Arguments: law, number of seeds.
law_holds() { python3 -B tests/drawn/outage_laws.py "$program" "$folder" 1 "$2" "$1"; }

# Succeeds if the law "trace" holds on each given seed. One seed cannot cover all situations, so the status is ignored.
agrees_on() {
    local seed output
    for seed; do
        output=$(python3 -B tests/drawn/outage_laws.py "$program" "$folder" "$seed" "$seed" trace)
        [[ $output == *"'failed seeds': 0"* ]] || return 1
    done
}

holds "a name has the same value in objectives, checks, JSON, CSV, stores and charts" law_holds one-value 30
if at_full_speed; then
    holds "neither a shorter duration nor a later fault turns a missed limit into met" law_holds stays-missed 40
    holds "a shorter fault adds no harm, unless an outage got longer or is new" law_holds shorter-fault 140
    holds "the leaders' outages agree with those recomputed from the trace" law_holds trace 60
    holds "a deposed partition leader that is elected again has had an outage" agrees_on 548 970 1422 1580
    holds "an isolated partition leader has one outage, even if its followers stop" agrees_on 216 718 888 1178 1266 1360
fi
