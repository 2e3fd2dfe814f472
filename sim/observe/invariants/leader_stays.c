#include "sim/observe/judge/contract.h"

/* Reports a change that takes a partition's leadership from a healthy broker, unless a rebalance or
 * an operator's request for the preferred replica justifies the change. */
static void check_healthy_leader_not_replaced(void *state, const struct cluster_state *cluster,
                                              const struct record *record)
{
    (void)state;
    const struct proposed_change change = proposed_change_of(cluster, record);
    const struct controller_view *view = change.view;
    uint32_t old = change.before->leader;
    bool is_requested = view_is_permit_valid(view, view->partitions[change.partition].preferred);
    if (!old || old == change.after->leader || !view_is_unfenced(view, old) ||
        view_allows_fencing(view, old) || (change.leader && view->options->rebalance_ns) ||
        (is_requested && change.leader == metadata_at(0)))
        return;
    cluster_break(cluster, invariant_leader_stays.name, record->node, old,
                  "%s lost the leadership of %s although it was healthy, and %s",
                  broker_name_with_id(cluster, old),
                  partition_name_with_id(cluster, change.partition),
                  !change.leader ? "no other broker got it"
                  : is_requested ? "the new leader is not the preferred replica"
                                 : "neither \"rebalance\" nor an operator asked for that");
}

const struct invariant invariant_leader_stays = {
    .name = "leader-stays",
    .help = "a healthy leader is replaced only to rebalance, or by the preferred replica at an "
            "operator's request",
    CONTRACT_RULE,
    .kinds = KINDS(RECORD_ELECTOR_CHANGE),
    .observe = check_healthy_leader_not_replaced,
};
