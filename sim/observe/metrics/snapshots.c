#include "sim/observe/measure/catch_up.h"
#include "sim/observe/measure/metric.h"

enum row { SENT, OUTDATED, DELIVERY, CATCH_UP, BEHIND, ROWS };

static const struct metric metrics[] = {
    [SENT] = {"snapshots.sent", "snapshots that leaders began to send to running followers",
              UNIT_COUNT, METRIC_RUN, WORSE_NEITHER},
    [OUTDATED] = {"snapshots.outdated",
                  "snapshots that were out of date when restored, because the leader had already "
                  "compacted the next entries",
                  UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [DELIVERY] = {"snapshots.delivery_ms",
                  "longest time from sending a follower its first snapshot until it restored one "
                  "or the run ended",
                  UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [CATCH_UP] = {"snapshots.catch_up_ms",
                  "longest time from sending a follower its first snapshot until it caught up or "
                  "the run ended",
                  UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [BEHIND] = {"snapshots.behind",
                "followers that were sent a snapshot and had not caught up by the end", UNIT_COUNT,
                METRIC_RUN, WORSE_HIGHER},
};

static const uint32_t row_needs[ROWS] = {
    [OUTDATED] = KNOWS_LOGS, [CATCH_UP] = KNOWS_LOGS, [BEHIND] = KNOWS_LOGS};

static void reset_snapshot_metrics(void *state, const struct cluster_state *cluster)
{
    (void)cluster;
    catch_ups_reset(state);
}

/* Counts the snapshots sent in the period: all if `row` is SENT, and otherwise the outdated
 * ones. */
static struct value count_snapshots(const struct catch_ups *all, uint32_t row,
                                    const struct period *period)
{
    uint32_t count = 0;
    for (size_t i = 0; i < all->snapshot_transfer_count; i++)
        count += period_has_episode(period, all->snapshot_transfers[i].sent_ns) &&
                 (row == SENT || all->snapshot_transfers[i].outdated_by);
    return value_of(count);
}

/* Counts the followers that were still catching up from a snapshot at the end of the period. */
static struct value count_followers_behind(const struct catch_ups *all, const struct period *period)
{
    uint32_t count = 0;
    for (size_t i = 0; i < all->count; i++) {
        const struct catch_up *one = &all->items[i];
        count += one->begin_ns <= period->to_ns &&
                 (one->end == CATCH_UP_OPEN || one->end_ns > period->to_ns);
    }
    return value_of(count);
}

/* Returns the length of the longest catch-up that began in the period, or of the rest of one that
 * was open at its start. If `row` is DELIVERY, a catch-up counts only until the follower first
 * restored a snapshot. */
static struct value longest_catch_up(const struct catch_ups *all, uint32_t row,
                                     const struct period *period)
{
    uint64_t longest_ns = 0;
    for (size_t i = 0; i < all->count; i++) {
        const struct catch_up *one = &all->items[i];
        uint64_t end_ns = row == DELIVERY ? min_u64(one->restored_ns, one->end_ns) : one->end_ns;
        if (period_has_episode(period, one->begin_ns) ||
            period_begins_during(period, one->begin_ns, end_ns))
            longest_ns = max_u64(longest_ns, end_ns - max_u64(one->begin_ns, period->from_ns));
    }
    return value_ms(longest_ns);
}

static struct value snapshot_metric_value(const void *state, const struct measures *measures,
                                          uint32_t row, const struct period *period)
{
    (void)measures;
    if (row == SENT || row == OUTDATED)
        return count_snapshots(state, row, period);
    return row == BEHIND ? count_followers_behind(state, period)
                         : longest_catch_up(state, row, period);
}

const struct family family_snapshots = {
    .metrics = metrics,
    .count = ROWS,
    .needs = KNOWS_SNAPSHOTS,
    .row_needs = row_needs,
    .kinds = KINDS(RECORD_SNAPSHOT_SENT),
    .rows_at_end = 1U << BEHIND,
    .state_size = sizeof(struct catch_ups),
    .open = reset_snapshot_metrics,
    .observe = catch_ups_observe_sent,
    .finish = catch_ups_finish,
    .value = snapshot_metric_value,
    .close = catch_ups_close,
};
