#include "sim/observe/judge/contract.h"

/* Returns why an unclean election is forbidden, or NULL if it is allowed. */
static const char *why_unclean_forbidden(const struct proposed_change *change)
{
    const struct controller_view *view = change->view;
    if (change->before->isr & view_healthy_replicas(view, change->partition))
        return "the ISR had an unfenced member";
    if (metadata_topic(view->applied->layout, change->partition)->unclean ||
        view_is_permit_valid(view, view->partitions[change->partition].unclean))
        return NULL;
    return "neither the topic nor a recent request of an operator allows an unclean election";
}

/* Checks that a proposed leader is in the new ISR, and that it was in the old ISR unless an unclean
 * election is allowed. */
static void check_leader_comes_from_isr(void *state, const struct cluster_state *cluster,
                                        const struct record *record)
{
    (void)state;
    const struct proposed_change change = proposed_change_of(cluster, record);
    bool is_unclean = change.before->assigned && !(change.leader & change.before->isr);
    bool stays = change.after->leader == change.before->leader &&
                 change.leader & view_healthy_replicas(change.view, change.partition);
    /* If the leader is unchanged, the rule isr-as-requested checks the ISR. */
    if (!change.leader || stays)
        return;
    if (!(change.leader & change.after->isr))
        cluster_break(cluster, invariant_elect_from_isr.name, record->node, record->peer,
                      "%s leads %s, but is missing from the new ISR",
                      broker_name_with_id(cluster, record->peer),
                      partition_name_with_id(cluster, change.partition));
    else if (is_unclean && why_unclean_forbidden(&change))
        cluster_break(cluster, invariant_elect_from_isr.name, record->node, record->peer,
                      "%s was elected for %s from outside the ISR, although %s",
                      broker_name_with_id(cluster, record->peer),
                      partition_name_with_id(cluster, change.partition),
                      why_unclean_forbidden(&change));
}

const struct invariant invariant_elect_from_isr = {
    .name = "elect-from-isr",
    .help = "a new leader comes from the ISR, unless no member is unfenced and the topic or an "
            "operator allows an unclean election",
    SESSION_RULE,
    .kinds = KINDS(RECORD_ELECTOR_CHANGE),
    .observe = check_leader_comes_from_isr,
};
