/* Settings that may help against snapshots that are too slow. */
#include <inttypes.h>

#include "sim/analysis/explain/ideas.h"
#include "sim/analysis/explain/snapshots.h"
#include "sim/base/quantity.h"

static const struct catch_ups *all_of(const struct usual *usual)
{
    return measures_catch_ups(usual->explain->run->measures);
}

/* Entries that the log must bridge: twice those written while the slowest snapshot was on its way,
 * as a number that an operator would type. 0: no snapshot was out of date. */
static uint64_t entries_to_bridge(const struct usual *usual)
{
    const struct catch_up *one = troubled_catch_up(usual->explain->run);
    const struct shipment *outdated = one ? most_outdated(all_of(usual), one) : NULL;
    return outdated
               ? round_near(2 * max_u64(outdated->written, outdated->outdated_by - outdated->index),
                            2)
               : 0;
}

bool idea_keep_more(const struct usual *usual, struct advice *advice)
{
    uint64_t keep = entries_to_bridge(usual) * (usual->turn ? 5 : 1);
    idea_set(advice, "cluster.raft.snapshot.keep=%" PRIu64, keep);
    return keep > usual_node(usual->scenario)->host.snapshot.keep;
}

bool idea_compact_less(const struct usual *usual, struct advice *advice)
{
    uint64_t every = 5 * entries_to_bridge(usual);
    idea_set(advice, "cluster.raft.snapshot.every=%" PRIu64, every);
    return every > usual_node(usual->scenario)->host.snapshot.every;
}

bool idea_smaller_snapshots(const struct usual *usual, struct advice *advice)
{
    const struct snapshot_options *snapshot = &usual_node(usual->scenario)->host.snapshot;
    uint64_t share = usual->turn ? 100 : 10;
    if (snapshot->bytes >= 1000 * share)
        idea_set(advice, "cluster.raft.snapshot.size=%" PRIu64 "kB",
                 snapshot->bytes / share / 1000);
    if (snapshot->restore_ns)
        idea_set(advice, "cluster.raft.snapshot.restore=%s",
                 duration_write(snapshot->restore_ns / share).text);
    return advice->set_count > 0 && all_of(usual)->count > 0;
}
