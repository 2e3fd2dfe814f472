#include "sim/cluster/brokers/state.h"
#include "sim/cluster/faults.h"
#include "sim/observe/harms/harm.h"
#include "sim/observe/metrics/items.h"

/* These operator requests are retried until they succeed or their "for" time is over. */
#define REPEATED_REQUESTS (EFFECTS_ON_MEMBERS | EFFECT(REASSIGNS))
#define LEAST_RETRY_TIME_NS (60 * NS_PER_S)
#define RESTART_MAX_NS (600 * NS_PER_S)

/* Returns true if the scenario expects an exact number of completed actions of this kind, such as
 * membership changes. With "members.changed": "== 0", for example, the change is meant to be
 * refused. Leaving it unfinished is then not a harm. */
static bool has_exact_count_check(const struct scenario *scenario, const struct action *action)
{
    static const struct {
        uint64_t effects;
        const char *metric;
    } counts[] = {{EFFECTS_ON_MEMBERS, "members.changed"},
                  {EFFECT(TRANSFERS), "transfers.begun"},
                  {EFFECT(TRANSFERS), "transfers.done"},
                  {EFFECT(ELECTS), "partition.elections"}};
    for (size_t i = 0; i < countof(counts); i++) {
        const struct expectation *check = action_does(action, counts[i].effects)
                                              ? expectation_find(scenario, counts[i].metric)
                                              : NULL;
        if (check && check->bounds[0].op == BOUND_EQ)
            return true;
    }
    return false;
}

/* Returns true if a Kafka broker that this action stopped still waits for permission to exit. */
static bool is_shutdown_pending(const struct cluster_state *cluster, const struct deed *operation)
{
    if (!cluster->brokers || !action_does(operation->action, EFFECT(SHUTS_DOWN)))
        return false;
    for (uint32_t id = 0; (id = raft_set_next(&operation->hit, id));) {
        const struct broker *broker = &cluster->brokers->items[id];
        if (cluster->nodes[id]->running && broker->stops && !broker->closes &&
            broker->lifecycle.stop_ns == operation->began_ns)
            return true;
    }
    return false;
}

#define STARTS_PROCESS (EFFECTS_ENDING_PROCESS | EFFECT(ADDS_MEMBER))

/* Returns a node that this action restarted or added, and that is still starting, or 0. */
static uint32_t node_still_starting(const struct cluster_state *cluster,
                                    const struct deed *operation)
{
    if (operation->running || !action_does(operation->action, STARTS_PROCESS))
        return 0;
    for (uint32_t id = 0; (id = raft_set_next(&operation->hit, id));) {
        bool is_starting = cluster->nodes[id]->ready_ns > cluster->now_ns;
        for (uint32_t i = operation->number + 1; is_starting && i < cluster->deed_count; i++)
            is_starting = !action_does(cluster->deeds[i].action, STARTS_PROCESS) ||
                          !raft_set_has(&cluster->deeds[i].hit, id);
        if (is_starting)
            return id;
    }
    return 0;
}

/* Returns true if an operator action is still in progress or gave up. Optional and random actions
 * do not count, nor do those for which the scenario expects an exact number of completions. */
static bool is_action_unfinished(const struct harm_view *view, const struct deed *operation)
{
    const struct scenario *scenario = view->cluster->scenario;
    const struct action_outcomes *all = measures_state(view->measures, &family_items);
    const struct item *entry = &scenario->items[operation->item];
    if (entry->optional || entry->chaos)
        return false;
    if (node_still_starting(view->cluster, operation))
        return true;
    if (!action_does(operation->action,
                     REPEATED_REQUESTS | EFFECT(TRANSFERS) | EFFECT(ELECTS) | EFFECT(SHUTS_DOWN)))
        return false;
    if (is_shutdown_pending(view->cluster, operation))
        return true;
    if (!action_does(operation->action, REPEATED_REQUESTS))
        return all->items[operation->item].unfinished > 0 &&
               !has_exact_count_check(scenario, operation->action);
    return (operation->running ||
            fault_end_ns(operation) == all->items[operation->item].deadline_ns) &&
           !has_exact_count_check(scenario, operation->action);
}

/* Returns how long the operator action may take, or 0 if it has already failed. A transfer or
 * election gets the time of an ordinary failover. A membership change or reassignment that is still
 * being retried may go on for at least as long again as the run has lasted. Copying a log may take
 * as long as writing the log did. */
static uint64_t action_time_limit_ns(const struct harm_view *view, const struct deed *operation)
{
    uint64_t duration_ns = measures_duration_ns(view->measures);
    uint64_t failover_ns = ordinary_failover_max_ns(view, view->cluster->brokers != NULL);
    if (node_still_starting(view->cluster, operation))
        return operation->ended_ns - operation->began_ns + RESTART_MAX_NS;
    if (action_does(operation->action, EFFECT(TRANSFERS) | EFFECT(ELECTS)))
        return failover_ns;
    if (is_shutdown_pending(view->cluster, operation))
        return max_u64(LEAST_RETRY_TIME_NS, failover_ns);
    if (!operation->running || !action_does(operation->action, REPEATED_REQUESTS))
        return 0;
    return duration_ns - operation->began_ns +
           max_u64(max_u64(duration_ns, LEAST_RETRY_TIME_NS), 3 * failover_ns);
}

/* Counts the unfinished operator actions. The result's `subject` is the first action that has
 * failed or, if none has, the first that is still in progress. */
static struct harm_sign detect_unfinished_actions(const struct harm_view *view)
{
    const struct cluster_state *cluster = view->cluster;
    struct harm_sign result = {0};
    for (uint32_t i = 0; i < cluster->deed_count; i++) {
        const struct deed *operation = &cluster->deeds[i];
        if (!is_action_unfinished(view, operation))
            continue;
        uint64_t length_ns = cluster->now_ns - operation->began_ns,
                 limit = action_time_limit_ns(view, operation);
        if (result.count++ == 0 || (length_ns > limit && result.length_ns <= result.limit_ns))
            result = (struct harm_sign){
                .count = result.count, .length_ns = length_ns, .subject = i, .limit_ns = limit};
    }
    if (roll_blocked_itself(cluster)) {
        const struct deed *turn = &cluster->deeds[cluster->health_wait.after - 1];
        result = (struct harm_sign){.count = result.count + !is_action_unfinished(view, turn),
                                    .length_ns = cluster->now_ns - turn->began_ns,
                                    .subject = turn->number};
    }
    result.permanent = result.length_ns > result.limit_ns;
    return result;
}

static const char *describe_unfinished_actions(const struct harm_view *view,
                                               const struct harm_sign *result)
{
    const struct deed *operation = &view->cluster->deeds[result->subject];
    const char *step = str("the %s at %s", operation->action->name, str_at(operation->began_ns));
    const char *others = IF(result->count > 1, ", and %s did not finish either",
                            str_counted(result->count - 1, "other step"));
    if (roll_blocked_itself(view->cluster))
        return str("%s%s", stopped_roll_text(view->cluster), others);
    uint32_t starting = node_still_starting(view->cluster, operation);
    if (starting)
        return str("%s was still starting %s after %s had ended%s",
                   node_name(view->cluster, starting),
                   str_span(view->cluster->now_ns - operation->ended_ns), step, others);
    if (action_does(operation->action, EFFECT(SHUTS_DOWN)) &&
        !is_shutdown_pending(view->cluster, operation))
        return str("%s timed out before %s had handed over leadership%s", step,
                   node_name(view->cluster, raft_set_next(&operation->hit, 0)), others);
    if (action_does(operation->action, REPEATED_REQUESTS) && !operation->running)
        return str("%s was abandoned after %s%s", step,
                   str_span(operation->ended_ns - operation->began_ns), others);
    return str("%s remained unfinished for %s%s", step, str_span(result->length_ns), others);
}

const struct harm harm_step_unfinished = {
    .name = "step-unfinished",
    .title = "an operator's step never completed",
    .predicate = "had an operator action that never completed",
    .help = "a reassignment, membership change, leadership transfer, shutdown or requested "
            "election in the "
            "timeline never completed, a stopped node exited before handing over leadership, a "
            "restarted or added node was still starting after 10 minutes, or a "
            "node that a roll took down never recovered",
    .metric = "steps.unfinished",
    .kind = HARM_STATE,
    .expected_through = {.high = "steps.unfinished transfers.aborted"},
    .find = detect_unfinished_actions,
    .text = describe_unfinished_actions,
};
