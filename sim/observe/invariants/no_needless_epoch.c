#include "sim/observe/judge/contract.h"

static bool has_same_leader_and_isr(const struct metadata_partition *a,
                                    const struct metadata_partition *b)
{
    return a->assigned == b->assigned && a->leader == b->leader && a->isr == b->isr;
}

static bool was_requested(const struct proposed_change *change)
{
    const struct view_partition *requests = &change->view->partitions[change->partition];
    return was_isr_change_requested(change, 0, 0) ||
           view_is_permit_valid(change->view, requests->preferred) ||
           view_is_permit_valid(change->view, requests->unclean);
}

/* Reports an unrequested leader epoch that changes nothing. Repeating a change that is not applied
 * yet is a retry, and is allowed. */
static void check_epoch_is_needed(void *state, const struct cluster_state *cluster,
                                  const struct record *record)
{
    (void)state;
    const struct proposed_change change = proposed_change_of(cluster, record);
    const struct metadata_partition *applied = &change.view->applied->partitions[change.partition];
    if (change.after->leader_epoch == change.before->leader_epoch ||
        !has_same_leader_and_isr(change.before, change.after) ||
        !has_same_leader_and_isr(applied, change.after) || was_requested(&change))
        return;
    cluster_break(cluster, invariant_no_needless_epoch.name, record->node, record->peer,
                  "%s got a new leader epoch that nobody had requested, although it kept its ISR "
                  "and still had %s as its leader",
                  partition_name_with_id(cluster, change.partition),
                  record->peer ? broker_name_with_id(cluster, record->peer) : "no broker");
}

const struct invariant invariant_no_needless_epoch = {
    .name = "no-needless-epoch",
    .help = "a new leader epoch changes the leader or the ISR, or answers a request",
    CONTRACT_RULE,
    .kinds = KINDS(RECORD_ELECTOR_CHANGE),
    .observe = check_epoch_is_needed,
};
