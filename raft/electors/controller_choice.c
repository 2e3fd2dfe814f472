/* Chooses a partition's leader and in-sync replicas (ISR), like Kafka's PartitionChangeBuilder. */
#include "raft/electors/controller.h"

uint16_t controller_live(const struct controller *controller, uint32_t partition)
{
    const struct metadata_layout *layout = controller->ahead.layout;
    uint16_t replicas = controller->ahead.partitions[partition].replicas;
    uint16_t live = 0;
    for (uint16_t left = replicas ? replicas : metadata_all(layout, partition); left;
         left &= (uint16_t)(left - 1)) {
        uint32_t position = (uint32_t)__builtin_ctz(left);
        if (controller->live[metadata_replica(layout, partition, position)])
            live |= metadata_at(position);
    }
    return live;
}

/* The replicas of a partition after a change. */
struct assignment {
    uint16_t replicas, adding;
    uint32_t reassignment; /* the reassignment whose replica order ranks the leader candidates */
    bool complete;         /* this change completes the reassignment */
};

/* Returns true if a reassignment can complete: every added replica must be in sync. If the number
 * of replicas shrinks, or before Kafka 4.3, all remaining ones must be in sync (Kafka's
 * PartitionReassignmentReplicas.maybeCompleteReassignment). */
static bool can_complete_reassignment(const struct controller *controller,
                                      const struct assignment *is, uint16_t target, uint16_t isr)
{
    uint16_t removing = is->replicas & (uint16_t)~target, kept = isr & target;
    if (!(is->adding | removing) || !kept || is->adding & ~kept)
        return false;
    bool shrinks = metadata_count(is->adding) < metadata_count(removing);
    return kept == target ||
           !(shrinks || controller_follows(controller, KAFKA_MOVE_NEEDS_FULL_ISR));
}

/* Returns the partition's replicas after this change, which may start or finish a reassignment. */
static struct assignment next_assignment(const struct controller *controller,
                                         const struct choice *choice)
{
    const struct metadata_layout *layout = controller->ahead.layout;
    const struct metadata_partition *is = &controller->ahead.partitions[choice->partition];
    struct assignment to = {is->replicas, is->adding, is->reassignment, false};
    if (choice->reassignment)
        to.reassignment = choice->reassignment;
    if (!to.reassignment)
        return to;
    uint16_t target = metadata_target(layout, choice->partition, to.reassignment);
    if (choice->reassignment) {
        to.adding = target & (uint16_t)~is->replicas;
        to.replicas |= target;
    }
    to.complete = can_complete_reassignment(controller, &to, target, choice->isr);
    if (to.complete) {
        to.replicas = target;
        to.adding = 0;
    }
    return to;
}

/* Returns the ISR size below which a partition keeps eligible leader replicas. Kafka caps
 * min.insync.replicas at the replicas of the topic's first partition (getTopicEffectiveMinIsr). */
static uint32_t effective_min_isr(const struct metadata *ahead, uint32_t partition)
{
    const struct metadata_topic *topic = metadata_topic(ahead->layout, partition);
    uint16_t replicas = ahead->partitions[topic->first].replicas;
    return metadata_min_insync(ahead->layout, partition,
                               replicas ? metadata_count(replicas) : topic->replication_factor);
}

/* Returns the eligible leader replicas (ELR) that the partition will have with this ISR. */
static uint16_t next_elr(const struct controller *controller, const struct choice *choice,
                         const struct assignment *to, uint16_t isr)
{
    const struct metadata_partition *is = &controller->ahead.partitions[choice->partition];
    uint32_t enough = effective_min_isr(&controller->ahead, choice->partition);
    if (!controller->config.options.elr || metadata_count(isr) >= enough)
        return 0;
    return (uint16_t)((is->elr | is->isr) & to->replicas & ~isr & ~choice->lost);
}

/* Picks a leader from the `valid` replicas, or returns 0. Like Kafka, it searches in the order of
 * the replica list, not of the ISR. */
static uint32_t pick_clean_leader(const struct controller *controller, const struct choice *choice,
                                  const struct assignment *to, uint16_t valid)
{
    const struct metadata_layout *layout = controller->ahead.layout;
    uint32_t partition = choice->partition, leader = controller->ahead.partitions[partition].leader;
    uint32_t preferred = metadata_first(layout, partition, to->reassignment, to->replicas);
    if (choice->prefers && (metadata_bit(layout, partition, preferred) & valid))
        return preferred;
    if (leader && (metadata_bit(layout, partition, leader) & valid))
        return leader;
    return metadata_first(layout, partition, to->reassignment, valid);
}

/* Picks a leader when no in-sync or eligible replica is alive, or returns 0. If eligible leader
 * replicas (ELR) are enabled and both the ISR and the ELR are empty, it picks the last leader, if
 * alive (Kafka's canElectLastKnownLeader). Otherwise it picks the first live replica, provided that
 * unclean elections are allowed. */
static uint32_t pick_unclean_leader(const struct controller *controller,
                                    const struct choice *choice, const struct assignment *to,
                                    uint16_t live, uint16_t eligible)
{
    const struct metadata_layout *layout = controller->ahead.layout;
    uint32_t last = controller->ahead.partitions[choice->partition].last_leader;
    if (controller->config.options.elr && !eligible && last && (live & metadata_at(last - 1)))
        return metadata_replica(layout, choice->partition, last - 1);
    bool deferred = choice->defers_unclean && controller->config.rules->unclean_check_ns;
    if (choice->forced || (metadata_topic(layout, choice->partition)->unclean && !deferred))
        return metadata_first(layout, choice->partition, to->reassignment, live);
    return 0;
}

/* Returns true if `change` would alter the partition's current state, `is`. */
static bool changes_partition(const struct metadata_partition *is,
                              const struct metadata_change *change)
{
    return change->sets_leader || change->reassignment || change->reassigned ||
           change->isr != is->isr || change->elr != is->elr || change->recovering != is->recovering;
}

bool controller_choose(const struct controller *controller, struct choice *choice)
{
    const struct metadata_layout *layout = controller->ahead.layout;
    const struct metadata_partition *is = &controller->ahead.partitions[choice->partition];
    struct assignment to = next_assignment(controller, choice);
    uint16_t live = controller_live(controller, choice->partition) & to.replicas;
    uint16_t isr = choice->isr & to.replicas;
    uint16_t elr = next_elr(controller, choice, &to, isr);
    uint32_t leader = pick_clean_leader(controller, choice, &to, live & (isr ? isr : elr));
    if (!leader) {
        leader = pick_unclean_leader(controller, choice, &to, live, isr | elr);
        choice->unclean = leader != 0;
    }
    if (choice->unclean) {
        isr = metadata_bit(layout, choice->partition, leader);
        elr = 0;
    } else if (leader && !isr) {
        isr = metadata_bit(layout, choice->partition, leader);
        elr = (uint16_t)(elr & ~isr);
    } else if (!isr && !controller->config.options.elr) {
        isr = is->isr; /* without ELR, keep the last ISR so that a leader can return */
    }
    choice->change = (struct metadata_change){
        .partition = choice->partition,
        .expected_epoch = is->partition_epoch,
        .leader = (uint16_t)leader,
        .isr = isr,
        .elr = elr,
        .reassignment = choice->reassignment,
        .reassigned = to.complete,
        .sets_leader = leader != is->leader || (is->replicas & ~to.replicas),
        .recovering = is->recovering || choice->unclean,
    };
    return changes_partition(is, &choice->change);
}
