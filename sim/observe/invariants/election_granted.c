#include "sim/observe/judge/contract.h"

/* Returns true if a requested election could succeed. If the partition has a leader, only a
 * preferred election is possible. If it has no leader, only an unclean election is possible. */
static bool is_election_possible(const struct controller_view *view, uint32_t partition)
{
    const struct metadata_partition *is = &view->intended.partitions[partition];
    if (!is->leader)
        return is->assigned && view_healthy_replicas(view, partition);
    return is->leader != metadata_replica(view->applied->layout, partition, 0) &&
           is->isr & metadata_at(0) && view_healthy_replicas(view, partition) & metadata_at(0);
}

/* Checks that a requested election happens in time. The check of a request is dropped if the
 * partition's leader or ISR changes, or is about to change. */
static void check_requested_elections(void *state, const struct cluster_state *cluster,
                                      const struct record *record)
{
    const struct controller_view *view = view_of(cluster, record);
    const struct elector_input *input = own_elector_of(cluster)->input;
    for (uint32_t i = 0; i < view->applied->layout->partition_count; i++) {
        const struct metadata_partition *is = &view->intended.partitions[i];
        const struct metadata_partition *applied = &view->applied->partitions[i];
        bool asks = input->kind == ELECTOR_ELECT && input->partition == i &&
                    (is->leader ? input->prefers : input->unclean) &&
                    is->leader == applied->leader && is->isr == applied->isr;
        const struct deadline *deadline = deadline_update_and_get_overdue(
            state, cluster, record,
            (struct deadline_update){i, is_election_possible(view, i), asks,
                                     (uint32_t)is->leader << 16U | is->isr});
        if (deadline)
            deadline_report_missed(
                cluster, &invariant_election_granted, deadline,
                "an operator requested %s election for %s, but %s was not elected",
                is->leader ? "a preferred" : "an unclean", partition_name_with_id(cluster, i),
                first_replica_name_with_id(cluster, i, view_healthy_replicas(view, i)));
    }
}

const struct invariant invariant_election_granted = {
    .name = "election-granted",
    .help = "an operator's request for an election is granted if that is possible",
    SESSION_RULE,
    .kinds = KINDS(RECORD_ELECTOR_ANSWERED),
    .observe = check_requested_elections,
    WITH_DEADLINES,
};
