#include "sim/explain/snapshots.h"

#include "sim/explain/explain.h"
#include "sim/show/amounts.h"

enum { TRANSFERS_SHOWN = 4 };

static const struct catch_ups *catch_ups_of(const struct explain *explain)
{
    return measures_catch_ups(explain->run->measures);
}

/* ---- heartbeats that share the bandwidth with a snapshot ---- */

static uint64_t min_nonzero(uint64_t a, uint64_t b)
{
    return a && b ? min_u64(a, b) : a + b;
}

/* Returns the tightest bandwidth limit, in bits per second, that applies both to the snapshot and
 * to the leader's messages to `node`. Returns 0 if no limit applies to both. */
static uint64_t shared_bandwidth(const struct scenario *scenario,
                                 const struct snapshot_transfer *snapshot_transfer, uint32_t node)
{
    size_t link =
        (size_t)snapshot_transfer->from * (scenario->node_count + 1) + snapshot_transfer->to;
    uint64_t sender = scenario->nodes[snapshot_transfer->from].bandwidth;
    uint64_t rest = min_nonzero(scenario->classes[scenario->link_classes[link]].bandwidth,
                                scenario->nodes[snapshot_transfer->to].bandwidth);
    return node == snapshot_transfer->to ? min_nonzero(sender, rest) : sender;
}

static uint64_t transfer_duration_ns(const struct snapshot_transfer *snapshot_transfer,
                                     uint64_t bandwidth)
{
    return (uint64_t)((double)snapshot_transfer->bytes * 8 / (double)bandwidth * (double)NS_PER_S);
}

const struct snapshot_transfer *snapshot_beside_late_heartbeat(const struct explain *explain,
                                                               uint32_t outage_index)
{
    if (explain->page.episodes[outage_index].cause != CAUSE_UNPLANNED)
        return NULL;
    const struct catch_ups *all = catch_ups_of(explain);
    const struct record *heartbeat = &explain->watch->lost_leaders[outage_index].heartbeat;
    for (size_t i = all->snapshot_transfer_count; i-- > 0;) {
        const struct snapshot_transfer *transfer = &all->snapshot_transfers[i];
        if (transfer->from == heartbeat->node && transfer->sent_ns <= heartbeat->at_ns &&
            heartbeat->at_ns <= transfer->end_ns &&
            shared_bandwidth(explain->page.scenario, transfer, heartbeat->peer))
            return transfer;
    }
    return NULL;
}

const char *late_heartbeat_text(const struct explain *explain, uint32_t outage_index)
{
    const struct snapshot_transfer *transfer =
        snapshot_beside_late_heartbeat(explain, outage_index);
    if (!transfer)
        return "";
    const struct record *heartbeat = &explain->watch->lost_leaders[outage_index].heartbeat;
    uint64_t bandwidth = shared_bandwidth(explain->page.scenario, transfer, heartbeat->peer);
    return str(
        "A message that %s sent to %s at %s had not arrived by %s. It shared the bandwidth with a "
        "%s snapshot for %s, which was sent at %s and needs all of it for %s.",
        name_of(explain, heartbeat->node), name_of(explain, heartbeat->peer),
        str_at(heartbeat->at_ns), str_at(explain->page.episodes[outage_index].noticed_ns),
        format_byte_size(transfer->bytes), name_of(explain, transfer->to),
        str_at(transfer->sent_ns), str_span(transfer_duration_ns(transfer, bandwidth)));
}

/* ---- snapshots that are out of date ---- */

const struct catch_up *worst_failing_catch_up(const struct run *run)
{
    const struct catch_up *worst = find_worst_catch_up(measures_catch_ups(run->measures));
    return worst && (worst->end == CATCH_UP_OPEN || worst->outdated) ? worst : NULL;
}

/* Returns true if the snapshot was sent to the lagging follower while it was catching up. */
static bool belongs_to_catch_up(const struct snapshot_transfer *snapshot_transfer,
                                const struct catch_up *one)
{
    return snapshot_transfer->to == one->node && snapshot_transfer->sent_ns >= one->begin_ns &&
           snapshot_transfer->sent_ns <= one->end_ns;
}

const struct snapshot_transfer *most_outdated_snapshot(const struct catch_ups *all,
                                                       const struct catch_up *one)
{
    const struct snapshot_transfer *most = NULL;
    for (size_t i = 0; i < all->snapshot_transfer_count; i++) {
        const struct snapshot_transfer *snapshot_transfer = &all->snapshot_transfers[i];
        if (belongs_to_catch_up(snapshot_transfer, one) && snapshot_transfer->outdated_by &&
            (!most || snapshot_transfer->written > most->written))
            most = snapshot_transfer;
    }
    return most;
}

/* Returns a sentence on what kept the follower from catching up. */
static const char *catch_up_obstacle_text(const struct explain *explain, const struct catch_up *one)
{
    const struct snapshot_transfer *outdated = most_outdated_snapshot(catch_ups_of(explain), one);
    if (outdated)
        return str("%s %s already out of date when restored. During one transfer (%s), %s entries "
                   "were written, but %s keeps only %s when it compacts its log.",
                   str_counted(one->outdated, "snapshot"), one->outdated == 1 ? "was" : "were",
                   str_span(outdated->end_ns - outdated->sent_ns), str_count(outdated->written),
                   name_of(explain, outdated->from),
                   str_count(explain->cluster->nodes[outdated->from]->host.snapshot.keep));
    if (one->restored_ns == NS_MAX)
        return "No snapshot was restored before the run ended.";
    return str("It restored a snapshot at %s, but is still %s entries behind.",
               str_at(one->restored_ns), str_count(one->lag));
}

const char *catch_up_summary(const struct explain *explain)
{
    const struct catch_up *one = worst_failing_catch_up(explain->run);
    return IF(one, "%s. %s", catch_up_text(explain->cluster, one),
              catch_up_obstacle_text(explain, one));
}

/* ---- the explanation's section on snapshots ---- */

static const char *describe_snapshot_transfer(const struct explain *explain,
                                              const struct snapshot_transfer *transfer)
{
    return SENTENCES(
        str("At %s %s began to send %s a snapshot up to index %s.", str_at(transfer->sent_ns),
            name_of(explain, transfer->from), name_of(explain, transfer->to),
            str_count(transfer->index)),
        transfer->end_ns == NS_MAX
            ? "The snapshot had not been restored when the run ended."
            : str("The %s %s later.",
                  transfer->restored ? "snapshot was restored" : "transfer was abandoned",
                  str_span(transfer->end_ns - transfer->sent_ns)),
        IF(transfer->outdated_by,
           "By then the leader's log started at index %s, so another snapshot was needed.",
           str_count(transfer->outdated_by)));
}

struct lines snapshot_lines(const struct explain *explain)
{
    struct lines lines = {0};
    const struct catch_ups *all = catch_ups_of(explain);
    const struct catch_up *one = find_worst_catch_up(all);
    uint32_t starved = 0;
    if (!one)
        return lines;
    for (size_t i = 0; i < all->snapshot_transfer_count && lines.count < TRANSFERS_SHOWN; i++)
        if (belongs_to_catch_up(&all->snapshot_transfers[i], one))
            lines_add(&lines, "snapshot",
                      describe_snapshot_transfer(explain, &all->snapshot_transfers[i]));
    lines_add(&lines, "result",
              SENTENCES(str("%s.", catch_up_text(explain->cluster, one)),
                        IF(one->end == CATCH_UP_OPEN && is_voter(explain->cluster, one->node),
                           "Until it catches up, the cluster tolerates one failure fewer."),
                        IF(all->count > 1,
                           "This was the worst of %s cases in which a follower needed a snapshot.",
                           str_count(all->count))));
    for (uint32_t i = 1; i < explain->page.episode_count; i++)
        starved += snapshot_beside_late_heartbeat(explain, i) != NULL;
    if (starved)
        lines_add(&lines, "leaders",
                  str("The leader was lost %s while its %s shared the bandwidth with a snapshot.",
                      str_times(starved), leader_heartbeat_noun(explain)));
    return lines;
}
