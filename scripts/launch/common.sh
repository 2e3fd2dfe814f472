# For the launchers in this folder: FILE SEEDS SHARDS DIR [raftsim sweep's other flags]
# Each shard is `raftsim sweep FILE --seeds SEEDS --shard I/SHARDS --store DIR/I.db`; what was done
# is not done again, so that calling a launcher twice finishes what was interrupted.
: "${RAFTSIM:=build/raftsim}"
if [ $# -lt 4 ]; then
    echo "usage: $0 FILE SEEDS SHARDS DIR [FLAGS of raftsim sweep]" >&2
    exit 2
fi
file=$1 seeds=$2 shards=$3 dir=$4
shift 4
mkdir -p "$dir" || exit 74
dir=$(cd "$dir" && pwd)
export RAFTSIM
steps=$(cd "$(dirname "$0")" && pwd)
shard=$steps/shard merge=$steps/merge
for number in $(seq "$shards"); do
    [ -s "$dir/$number.db" ] || continue
    echo "note: the shards reuse their stored runs, and run only a few of them again;" >&2
    echo "      after a change to your code, use a new folder" >&2
    break
done
