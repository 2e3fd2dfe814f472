/* Describes a wait for a healthy cluster that never ended. Two harms report it: step-unfinished and
 * fault-not-fired. */
#include "sim/observe/harms/fault_name.h"
#include "sim/observe/harms/harm.h"

bool roll_blocked_itself(const struct cluster_state *cluster)
{
    return cluster->health_wait.is_overdue && cluster->health_wait.obstacle.is_own;
}

static const char *obstacle_text(const struct cluster_state *cluster,
                                 struct health_obstacle obstacle)
{
    static const char *const predicates[] = {
        [HEALTH_DOWN] = "was down",
        [HEALTH_STARTING] = "was still starting",
        [HEALTH_STOPPING] = "was still shutting down",
        [HEALTH_BLOCKED] = "was paused or blocked",
        [HEALTH_CUT_OFF] = "was cut off from the leader",
        [HEALTH_NO_VOTE] = "had not regained its vote",
        [HEALTH_NOT_FOLLOWING] = "did not follow the leader",
        [HEALTH_BEHIND] = "had not caught up",
        [HEALTH_FENCED] = "was fenced",
        [HEALTH_OUT_OF_ISR] = "was missing from an ISR",
        [HEALTH_RESTARTED] = "kept restarting",
    };
    const char *leader = cluster->brokers ? "controller" : "leader";
    if (obstacle.kind == HEALTH_ELECTION)
        return str("the %s kept changing", leader);
    if (!obstacle.node)
        return str("there was no %s", leader);
    return str("%s %s", node_name(cluster, obstacle.node), predicates[obstacle.kind]);
}

const char *stopped_roll_text(const struct cluster_state *cluster)
{
    const struct health_wait *wait = &cluster->health_wait;
    const struct item *item = &cluster->scenario->items[wait->item - 1];
    const struct deed *turn = wait->after ? &cluster->deeds[wait->after - 1] : NULL;
    if (wait->is_healthy && turn && turn->running &&
        action_does(turn->action, EFFECTS_ON_MEMBERS | EFFECT(REASSIGNS)))
        return str("the %s in %s waited for the %s in %s, which never completed",
                   item->action->name, entry_path(item), turn->action->name,
                   entry_path(&cluster->scenario->items[turn->item]));
    const char *why = obstacle_text(cluster, wait->obstacle);
    bool is_same_roll = turn && (turn->item + 1 == wait->item || wait->obstacle.is_own ||
                                 (!item->turns && turn->action == item->action));
    uint32_t zone = is_same_roll && item->turns && raft_set_count(&turn->hit) > 1
                        ? cluster->scenario->nodes[raft_set_next(&turn->hit, 0)].zone
                        : 0;
    if (zone)
        return str("the roll stopped after zone %s, because %s",
                   cluster->scenario->zones[zone - 1].name, why);
    if (is_same_roll && raft_set_next(&turn->hit, 0))
        return str("the roll stopped after %s, because %s",
                   node_name(cluster, raft_set_next(&turn->hit, 0)), why);
    if (turn && turn->item + 1 == wait->item)
        return str("the roll in %s stopped, because %s", entry_path(item), why);
    return str("the %s in %s never began, because %s", item->turns ? "roll" : item->action->name,
               entry_path(item), why);
}
