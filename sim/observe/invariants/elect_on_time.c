#include "sim/observe/judge/contract.h"

/* Returns the replicas that may become the partition's leader, as a bit mask. Returns 0 if the
 * partition keeps its leader or no replica is eligible. */
static uint16_t electable_replicas(const struct controller_view *view, uint32_t partition)
{
    const struct metadata_partition *is = &view->intended.partitions[partition];
    if (is->leader && !view_is_stream_silent(view, is->leader))
        return 0;
    uint16_t healthy = view_healthy_replicas(view, partition);
    if (!is->assigned || healthy & is->isr)
        return is->assigned ? healthy & is->isr : healthy;
    bool waits_for_isr = is->isr & view_unfenced_replicas(view, partition);
    return metadata_topic(view->applied->layout, partition)->unclean && !waits_for_isr ? healthy
                                                                                       : 0;
}

/* Keeps a deadline for each partition that needs a leader and has an electable replica, and
 * reports the deadlines that the controller missed. */
static void check_election_deadlines(void *state, const struct cluster_state *cluster,
                                     const struct record *record)
{
    const struct controller_view *view = view_of(cluster, record);
    for (uint32_t i = 0; i < view->applied->layout->partition_count; i++) {
        const struct metadata_partition *is = &view->intended.partitions[i];
        uint16_t candidates = electable_replicas(view, i);
        const struct deadline *deadline = deadline_update_and_get_overdue(
            state, cluster, record,
            (struct deadline_update){i, candidates != 0, .starts = true, .stamp = is->leader});
        if (deadline)
            deadline_report_missed(
                cluster, &invariant_elect_on_time, deadline,
                "%s %s, although its replica %s is %s%s", partition_name_with_id(cluster, i),
                is->leader     ? "kept a leader that was silent for the timeout"
                : is->assigned ? "got no leader"
                               : "was not created",
                first_replica_name_with_id(cluster, i, candidates),
                view_has_sessions(view) ? "unfenced" : "alive",
                !is->assigned          ? ""
                : candidates & is->isr ? " and in the ISR"
                                       : " and the topic allows unclean elections");
    }
}

const struct invariant invariant_elect_on_time = {
    .name = "elect-on-time",
    .help = "a partition is created, and gets a leader, as soon as an unfenced replica may lead it",
    CONTRACT_RULE,
    .kinds = KINDS(RECORD_ELECTOR_ANSWERED),
    .observe = check_election_deadlines,
    WITH_DEADLINES,
};
