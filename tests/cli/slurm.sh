# Tests scripts/launch/slurm with a mock sbatch, which requires --account and runs each job immediately.
. tests/cli/lib/claims.sh

mkdir "$folder/bin"
cat >"$folder/bin/sbatch" <<'MOCK'
#!/usr/bin/env bash
job=merge account=
for word; do
    case $word in
    --array=*) job=array tasks=${word##*-} ;;
    --output=*) output=${word#*=} ;;
    --account=*) account=yes ;;
    esac
done
if [ -z "$account" ] || [ "$MOCK" = "refuse-$job" ]; then
    echo "sbatch: error: Batch job submission failed" >&2
    exit 1
fi
echo 41
if [ $job = array ]; then
    for task in $(seq "$tasks"); do SLURM_ARRAY_TASK_ID=$task sh -c "${!#}" >/dev/null 2>&1; done
elif [ "$MOCK" = fail-shard ]; then
    exit 1
else
    sh -c "${!#}" >"$output" 2>&1
fi
MOCK
chmod +x "$folder/bin/sbatch"
plan small '{"duration": "3s", "cluster": {"nodes": 3}}'
# Launches a sweep of two shards. Arguments: the mock's behaviour (accept, refuse-merge or fail-shard).
launch_sweep()
{
    MOCK=$1 PATH=$folder/bin:$PATH SBATCH_FLAGS="--account=lab --time=5" \
        scripts/launch/slurm "$folder/small.json" 1..6 2 "$folder/shards"
}

expect "the merge job gets SBATCH_FLAGS too" 0 launch_sweep accept
tells "and prints the result of all shards" "6 runs"
expect "a refused merge job fails the script" 1 launch_sweep refuse-merge
holds "which names the refusal and the submitted array" complained "refused the merge job.* job 41"
holds "and blames no shard" test "$(grep -c "shard failed" "$folder/err")" = 0
holds "and does not print an earlier result" test ! -s "$folder/out"
expect "a failed shard fails the script" 1 launch_sweep fail-shard
holds "which says so" complained "a shard failed"

# The merge step, which all launchers share, needs the user's code too.
"${CC:-cc}" -shared -fPIC -o "$folder/lib mine.so" examples/own-raft/minimal.c
# Arguments: scenario, a new folder, flags.
launch_own_code()
{
    MOCK=accept PATH=$folder/bin:$PATH SBATCH_FLAGS=--account=lab scripts/launch/slurm "$1" 1..2 2 "$folder/$2" "${@:3}"
}
expect "a user's library reaches the merge" 0 launch_own_code "$folder/small.json" "own raft" --strict \
    --backend "$folder/lib mine.so" --set seed=3
tells "which has all runs" "2 runs"
expect "also as --back=FILE" 0 launch_own_code "$folder/small.json" short "--back=$folder/lib mine.so"
expect "and so does a user's elector" 0 launch_own_code scenarios/elector/elector-broker-stays-down.json elector \
    --elector examples/own-elector/elector.py
rm "$folder/shards/2.db"
expect "the merge step notices a missing file" 2 scripts/launch/merge 2 "$folder/shards"
