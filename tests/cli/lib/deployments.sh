# Provides functions that write small settings files and run `compare --preset` on two of them. Sourcing this file
# changes the working directory to the test's temporary folder.
. tests/cli/lib/claims.sh
program=$(realpath "$program")
cd "$folder" || exit 1

# Writes the etcd settings file NAME.yaml. Arguments: name, voter count, extra lines.
write_etcd_settings()
{
    printf '%s\n' 'name: m1' "initial-cluster: $(seq -s, "$2" | sed 's|[0-9]|m&=http://m&:2380|g')" "${@:3}" >"$1.yaml"
}
# Writes the Kafka settings file NAME.properties.
# Arguments: name, replication factor, min ISR, replication factor of the offsets topic, extra lines.
write_kafka_settings()
{
    printf '%s\n' process.roles=broker node.id=4 controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093 \
        "default.replication.factor=$2" "min.insync.replicas=$3" "offsets.topic.replication.factor=$4" "${@:5}" >"$1.properties"
}
# Compares two etcd settings files with `compare --preset`. Arguments: their names without ".yaml", flags.
compare_etcd_settings() { "$program" compare --preset etcd-3.6 --settings "$1.yaml" --settings "$2.yaml" "${@:3}"; }
# Compares two Kafka settings files with `compare --preset`. Arguments: their names without ".properties", flags.
compare_kafka_settings() { "$program" compare --preset kraft --settings "$1.properties" --settings "$2.properties" "${@:3}"; }
# Asserts a Python condition on the last JSON output of `compare --preset`. The variable `d` holds the whole output, and
# `rows` maps each fault's name to its results.
assert_comparison_json()
{
    python3 -c "import json; d = json.load(open('out')); rows = {row['fault']: row for row in d['faults']}; assert $1"
}
# Checks the summary of what `new` reads. Arguments: claim, preset, file or folder, part of the summary, flags.
reads()
{
    "$program" new --preset "$2" --settings "$3" "${@:5}" >out 2>err
    holds "$1" complained "$4"
}
