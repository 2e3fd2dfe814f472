/* Proposes fixes for snapshots that are too slow. */
#include "sim/explain/snapshots.h"

#include <inttypes.h>

#include "sim/base/quantity.h"
#include "sim/explain/advice/fix.h"

/* Returns how many entries the log should keep: twice as many as were written during the slowest
 * snapshot transfer, rounded. Returns 0 if no snapshot was out of date. */
static uint64_t entries_to_keep(const struct run *run)
{
    const struct catch_up *one = worst_failing_catch_up(run);
    const struct snapshot_transfer *late =
        one ? most_outdated_snapshot(measures_catch_ups(run->measures), one) : NULL;
    return late ? round_near(2 * max_u64(late->written, late->outdated_by - late->index), 2) : 0;
}

/* Proposes a dedicated log disk, keeping more log entries, rarer compaction and smaller
 * snapshots. */
void propose_snapshot_fixes(struct fixes *fixes)
{
    static const struct fix_kind apart = {
        EFFORT_DISKS, REMOVES_FAULTS,
        "Give the Raft log its own disk: snapshots then no longer delay log syncs",
        "snapshots that delay log syncs", "a second disk in every server"};
    static const struct fix_kind keep = {
        EFFORT_SETTING, 0,
        "Keep more log entries after a snapshot: a follower that has restored the snapshot can "
        "then catch up from the log",
        "a log that is compacted before a follower has restored the snapshot",
        "a longer log on every server"};
    static const struct fix_kind seldom = {
        EFFORT_LONGER, 0,
        "Compact the log less often: compaction then rarely happens during a snapshot transfer",
        .price = "a longer log and slower restarts"};
    static const struct fix_kind smaller = {EFFORT_NETWORK, REMOVES_FAULTS, "", "slow snapshots",
                                            "data must be deleted or moved to another cluster"};
    const struct snapshot_options *snapshot = &typical_node(fixes->scenario)->host.snapshot;
    uint64_t entries = entries_to_keep(fixes->run);
    struct fix *own_disk = fix_add(fixes, &apart);
    for (size_t i = 0; i < fixes->object_count; i++)
        if (json_member(fixes->objects[i].json, "delays_syncs"))
            fix_set(own_disk, "%s.delays_syncs=0s", fixes->objects[i].path);
    for (uint64_t more = entries; more && more <= 5 * entries; more *= 5)
        if (more > snapshot->keep)
            fix_set(fix_add(fixes, &keep), "cluster.raft.snapshot.keep=%" PRIu64, more);
    if (5 * entries > snapshot->every)
        fix_set(fix_add(fixes, &seldom), "cluster.raft.snapshot.every=%" PRIu64, 5 * entries);
    for (uint64_t share = 10; share <= 100; share *= 10) {
        struct fix *fix = fix_add(fixes, &smaller);
        fix->does = str(
            "Store less data, by a factor of %" PRIu64 ": smaller snapshots take less time", share);
        if (snapshot->bytes >= 1000 * share)
            fix_set(fix, "cluster.raft.snapshot.size=%" PRIu64 "kB",
                    snapshot->bytes / share / 1000);
        if (snapshot->restore_ns)
            fix_set(fix, "cluster.raft.snapshot.restore=%s",
                    duration_write(snapshot->restore_ns / share).text);
        if (snapshot->make_ns)
            fix_set(fix, "cluster.raft.snapshot.make=%s",
                    duration_write(snapshot->make_ns / share).text);
    }
}
