#include "sim/observe/judge/contract.h"

static void check_leader_epoch_bumped(void *state, const struct cluster_state *cluster,
                                      const struct record *record)
{
    (void)state;
    const struct proposed_change change = proposed_change_of(cluster, record);
    if (change.before->assigned && change.after->leader != change.before->leader &&
        change.after->leader_epoch == change.before->leader_epoch)
        cluster_break(cluster, invariant_new_leader_epoch.name, record->node, 0,
                      "the leader of %s changed from %u to %u without \"new_leader_epoch\"",
                      partition_name_with_id(cluster, change.partition), change.before->leader,
                      change.after->leader);
}

const struct invariant invariant_new_leader_epoch = {
    .name = "new-leader-epoch",
    .help = "the leader epoch rises whenever the leader changes",
    SESSION_RULE,
    .kinds = KINDS(RECORD_ELECTOR_CHANGE),
    .observe = check_leader_epoch_bumped,
};
