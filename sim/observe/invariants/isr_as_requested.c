#include "sim/observe/judge/contract.h"

/* Checks that a new partition's ISR contains every healthy replica, and no fenced or unregistered
 * one. */
static void check_initial_isr(const struct cluster_state *cluster, const struct record *record,
                              const struct proposed_change *change)
{
    uint16_t fenced =
        change->after->isr & (uint16_t)~view_unfenced_replicas(change->view, change->partition);
    uint16_t missing =
        view_healthy_replicas(change->view, change->partition) & (uint16_t)~change->after->isr;
    if (fenced || missing)
        cluster_break(
            cluster, invariant_isr_as_requested.name, record->node, 0,
            "%s was created %s %s in its ISR, although that replica is %s",
            partition_name_with_id(cluster, change->partition), fenced ? "with" : "without",
            first_replica_name_with_id(cluster, change->partition, fenced ? fenced : missing),
            fenced ? "fenced or not registered" : "unfenced");
}

/* Reports a replica that joins the ISR, or a healthy one that is removed, without a request from
 * the partition's leader. */
static void check_isr_change(const struct cluster_state *cluster, const struct record *record,
                             const struct proposed_change *change)
{
    uint16_t before = change->before->isr;
    uint16_t after = change->after->isr;
    /* Ignore the leader joining the ISR: the rule elect-from-isr checks that. */
    uint16_t added = after & (uint16_t) ~(before | change->leader);
    uint16_t removed =
        before & (uint16_t)~after & view_healthy_replicas(change->view, change->partition);
    if ((added || removed) && !was_isr_change_requested(change, added, removed))
        cluster_break(
            cluster, invariant_isr_as_requested.name, record->node, 0,
            "%s %s the ISR of %s, although its leader had not requested that in the "
            "current partition epoch, %u",
            first_replica_name_with_id(cluster, change->partition, added ? added : removed),
            added ? "joined" : "was removed from",
            partition_name_with_id(cluster, change->partition), change->before->partition_epoch);
}

/* Checks that the ISR in a proposed change is not empty, and is a valid first ISR or a permitted
 * change of the old one. */
static void check_proposed_isr(void *state, const struct cluster_state *cluster,
                               const struct record *record)
{
    (void)state;
    const struct proposed_change change = proposed_change_of(cluster, record);
    if (!change.after->isr)
        cluster_break(
            cluster, invariant_isr_as_requested.name, record->node, 0,
            "the ISR of %s was emptied, although its last member must stay even when it is fenced",
            partition_name_with_id(cluster, change.partition));
    else if (change.before->assigned)
        check_isr_change(cluster, record, &change);
    else
        check_initial_isr(cluster, record, &change);
}

const struct invariant invariant_isr_as_requested = {
    .name = "isr-as-requested",
    .help = "an ISR starts with the unfenced replicas, is never empty, and changes only by "
            "fencing, an unclean election or its leader's current request",
    SESSION_RULE,
    .kinds = KINDS(RECORD_ELECTOR_CHANGE),
    .observe = check_proposed_isr,
};
