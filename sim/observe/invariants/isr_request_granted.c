#include "sim/observe/judge/contract.h"

/* Returns true if the controller must grant the latest ISR request. That request must come from the
 * current leader, in the current partition epoch, and name only healthy replicas. */
static bool is_isr_change_due(const struct controller_view *view, uint32_t partition)
{
    const struct metadata_partition *is = &view->intended.partitions[partition];
    const struct view_isr_request *latest = view->partitions[partition].requests;
    return latest->isr && latest->broker == is->leader &&
           latest->partition_epoch == is->partition_epoch &&
           !(latest->isr & ~view_healthy_replicas(view, partition));
}

/* Reports a violation if the controller answers a valid ISR request with a change that keeps the
 * old ISR. Such a change raises the partition epoch and so cancels the request's deadline, which
 * would hide the violation. */
static void check_change_updates_isr(const struct cluster_state *cluster,
                                     const struct record *record)
{
    const struct proposed_change change = proposed_change_of(cluster, record);
    const struct own_elector *own = own_elector_of(cluster);
    const struct elector_input *input = own->input;
    const struct view_isr_request *requests = change.view->partitions[change.partition].requests;
    if (input->kind != ELECTOR_ALTER_ISR || input->partition != change.partition ||
        input->broker != change.before->leader ||
        input->partition_epoch != change.before->partition_epoch ||
        input->isr & ~view_healthy_replicas(change.view, change.partition) ||
        change.after->leader != change.before->leader || change.after->isr != change.before->isr)
        return;
    for (const struct view_isr_request *one = requests; one < requests + VIEW_ISR_REQUESTS; one++)
        if (one->partition_epoch == input->partition_epoch && one->isr == change.after->isr)
            return;
    cluster_break(cluster, invariant_isr_request_granted.name, record->node, 0,
                  "the leader of %s requested another ISR, but the change keeps the old one",
                  partition_name_with_id(cluster, change.partition));
}

/* Starts a deadline when a leader makes a valid ISR request. Reports a violation if a request
 * arrives after the deadline, with the change still due. */
static void check_isr_request_deadlines(void *state, const struct cluster_state *cluster,
                                        const struct record *record)
{
    const struct controller_view *view = view_of(cluster, record);
    const struct elector_input *input = own_elector_of(cluster)->input;
    for (uint32_t i = 0; i < view->applied->layout->partition_count; i++) {
        const struct metadata_partition *is = &view->intended.partitions[i];
        bool asks = input->kind == ELECTOR_ALTER_ISR && input->partition == i;
        const struct deadline *deadline = deadline_update_and_get_overdue(
            state, cluster, record,
            (struct deadline_update){i, is_isr_change_due(view, i), asks, is->partition_epoch});
        if (deadline && asks)
            deadline_report_missed(
                cluster, &invariant_isr_request_granted, deadline,
                "the leader of %s requests to %s its ISR of %u (min_insync is %u), but no "
                "change in partition epoch "
                "%u was proposed",
                partition_name_with_id(cluster, i),
                input->isr == is->isr   ? "confirm"
                : input->isr & ~is->isr ? "expand"
                                        : "shrink",
                metadata_count(is->isr), metadata_topic(view->applied->layout, i)->min_insync,
                is->partition_epoch);
    }
}

static void check_isr_requests_granted(void *state, const struct cluster_state *cluster,
                                       const struct record *record)
{
    if (record->kind == RECORD_ELECTOR_CHANGE)
        check_change_updates_isr(cluster, record);
    else
        check_isr_request_deadlines(state, cluster, record);
}

const struct invariant invariant_isr_request_granted = {
    .name = "isr-request-granted",
    .help = "a leader's current request for an ISR of unfenced brokers is granted",
    SESSION_RULE,
    .kinds = KINDS(RECORD_ELECTOR_ANSWERED, RECORD_ELECTOR_CHANGE),
    .observe = check_isr_requests_granted,
    WITH_DEADLINES,
};
