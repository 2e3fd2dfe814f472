# Tests that a preset's label follows from its measurements (sim/scenario/systems/measured.def).
. tests/cli/lib/claims.sh

expect "list prints all presets" 0 "$program" list presets --format json
preset_has() { json_has "any(.[]; .name == \$name and ($2))" --arg name "$1"; } # name, jq condition

holds "a preset that met its product and its library is measured, and names both versions" preset_has rabbitmq \
    '(.measured_against | test("RabbitMQ 4.2.5: .*; ra 2.2.0 \\(")) and (has("measured_on_stand_in") | not)'
holds "one that met only libraries is measured on a stand-in" preset_has keeper \
    '.measured_on_stand_in and (.evidence | contains("against ClickHouse/NuRaft b053451 (its Raft library)"))'
holds "a preset does not inherit the measurement of the one whose name it extends" preset_has nomad-1.8 \
    '.measured_on_stand_in and (.measured_against | contains("Nomad") | not)'
holds "the origin of a fork is a stand-in" preset_has cowsql .measured_on_stand_in
for preset in kubespray openshift-slower; do
    holds "$preset is measured on an etcd with its timeouts" preset_has $preset .measured_on_stand_in
done
holds "pd is not measured, because no etcd ran with its timeouts" preset_has pd 'has("measured_against") | not'
holds "one without a measurement has neither field" preset_has logcabin \
    '(has("measured_against") or has("measured_on_stand_in") | not) and (.evidence | contains("only read from source"))'
holds "each Kafka preset was measured on its own release" json_has 'map(select(.name | startswith("kraft-"))) |
    length > 0 and all(.name[6:] as $version | (.measured_against | startswith("Kafka \($version).")) and
        (has("measured_on_stand_in") | not))'
