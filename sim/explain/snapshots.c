#include "sim/explain/snapshots.h"

#include "sim/show/amounts.h"
#include "sim/show/transport.h"

/* ---- heartbeats that share the bandwidth with a snapshot ---- */

/* Returns the tightest bandwidth limit, in bits per second, that applies both to the snapshot and
 * to the leader's messages to `node`. Returns 0 if no limit applies to both. */
static uint64_t shared_bandwidth(const struct scenario *scenario,
                                 const struct snapshot_transfer *transfer, uint32_t node)
{
    size_t link = (size_t)transfer->from * (scenario->node_count + 1) + transfer->to;
    uint64_t sender = scenario->nodes[transfer->from].bandwidth;
    uint64_t rest = min_nonzero(scenario->classes[scenario->link_classes[link]].bandwidth,
                                scenario->nodes[transfer->to].bandwidth);
    return node == transfer->to ? min_nonzero(sender, rest) : sender;
}

static uint64_t transfer_duration_ns(const struct snapshot_transfer *transfer, uint64_t bandwidth)
{
    return (uint64_t)((double)transfer->bytes * 8 / (double)bandwidth * (double)NS_PER_S);
}

/* Returns a snapshot that shared a limited bandwidth with a heartbeat that had not arrived when the
 * leader was lost, or NULL. */
static const struct snapshot_transfer *snapshot_beside_late_heartbeat(const struct explain *explain,
                                                                      uint32_t outage_index)
{
    if (explain->page.episodes[outage_index].cause != CAUSE_UNPLANNED)
        return NULL;
    const struct catch_ups *all = measures_catch_ups(explain->run->measures);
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

const struct snapshot_transfer *most_outdated_snapshot(const struct catch_ups *all,
                                                       const struct catch_up *one)
{
    const struct snapshot_transfer *most = NULL;
    for (size_t i = 0; i < all->snapshot_transfer_count; i++) {
        const struct snapshot_transfer *transfer = &all->snapshot_transfers[i];
        if (transfer->to == one->node && transfer->sent_ns >= one->begin_ns &&
            transfer->sent_ns <= one->end_ns && transfer->outdated_by &&
            (!most || transfer->written > most->written))
            most = transfer;
    }
    return most;
}
