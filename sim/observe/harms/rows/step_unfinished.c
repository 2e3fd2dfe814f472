#include "sim/cluster/faults.h"
#include "sim/observe/harms/harm.h"
#include "sim/observe/metrics/items.h"

/* These operator requests are retried until they succeed or their "for" time is over. */
#define REPEATED_REQUESTS (EFFECTS_ON_MEMBERS | EFFECT(REASSIGNS))
#define LEAST_EXTRA_NS (60 * NS_PER_S)

/* Returns true if the scenario expects an exact number of these operator actions to complete. An
 * expectation such as "members.changed": "== 0" means that the action should be refused, so the
 * unfinished action is not reported as a harm. */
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

static bool is_action_unfinished(const struct harm_view *view, const struct deed *deed)
{
    const struct scenario *scenario = view->cluster->scenario;
    const struct item_outcomes *all = measures_state(view->measures, &family_items);
    const struct item *item = &scenario->items[deed->item];
    if (item->optional || item->chaos)
        return false;
    if (!action_does(deed->action, REPEATED_REQUESTS))
        return all->items[deed->item].unfinished > 0 &&
               !has_exact_count_check(scenario, deed->action);
    return (deed->running || fault_end_ns(deed) == all->items[deed->item].deadline_ns) &&
           !has_exact_count_check(scenario, deed->action);
}

/* Returns how long the operator action may take, or 0 if it has already failed. A transfer or
 * election gets the time of an ordinary failover. An action that is still being retried gets extra
 * time of at least the run's length so far, because copying a log may take as long as writing the
 * log did. */
static uint64_t action_time_limit_ns(const struct harm_view *view, const struct deed *deed)
{
    uint64_t now_ns = view->cluster->now_ns;
    uint64_t failover_ns = harm_failover_ns(view, view->cluster->brokers != NULL);
    if (action_does(deed->action, EFFECT(TRANSFERS) | EFFECT(ELECTS)))
        return failover_ns;
    if (!deed->running || !action_does(deed->action, REPEATED_REQUESTS))
        return 0;
    return now_ns - deed->began_ns + max_u64(max_u64(now_ns, LEAST_EXTRA_NS), 3 * failover_ns);
}

/* Counts the unfinished operator actions. The result's `subject` is the first action that has
 * failed or, if none has, the first that is still in progress. */
static struct harm_sign detect_unfinished_actions(const struct harm_view *view)
{
    const struct cluster_state *cluster = view->cluster;
    struct harm_sign sign = {0};
    for (uint32_t i = 0; i < cluster->deed_count; i++) {
        const struct deed *deed = &cluster->deeds[i];
        if (!action_does(deed->action, REPEATED_REQUESTS | EFFECT(TRANSFERS) | EFFECT(ELECTS) |
                                           EFFECT(SHUTS_DOWN)) ||
            !is_action_unfinished(view, deed))
            continue;
        uint64_t length_ns = cluster->now_ns - deed->began_ns,
                 limit = action_time_limit_ns(view, deed);
        if (sign.count++ == 0 || (length_ns > limit && sign.length_ns <= sign.limit_ns))
            sign = (struct harm_sign){
                .count = sign.count, .length_ns = length_ns, .subject = i, .limit_ns = limit};
    }
    /* Set ordinary_ns to a nonzero value, which marks this harm as unable to recur. Otherwise, if
     * the run gets extra time, a later unfinished action would count as a continuation of this
     * action. */
    sign.ordinary_ns = 1;
    return sign;
}

static void describe_unfinished_actions(const struct harm_view *view, const struct harm_sign *sign,
                                        struct text *text)
{
    const struct deed *deed = &view->cluster->deeds[sign->subject];
    text_add(text, "the %s at %s ", deed->action->name, short_at(deed->began_ns).text);
    if (action_does(deed->action, EFFECT(SHUTS_DOWN)))
        text_add(text, "timed out before %s had handed over leadership",
                 node_name(view->cluster, raft_set_next(&deed->hit, 0)));
    else if (action_does(deed->action, REPEATED_REQUESTS) && !deed->running)
        text_add(text, "was abandoned after %s", short_span(deed->ended_ns - deed->began_ns).text);
    else
        text_add(text, "remained unfinished for %s", short_span(sign->length_ns).text);
    if (sign->count > 1)
        text_add(text, ", and %s did not finish either",
                 short_counted(sign->count - 1, "other step").text);
}

const struct harm harm_step_unfinished = {
    .name = "step-unfinished",
    .title = "an operator's step never completed",
    .predicate = "had an operator action that never completed",
    .help = "a reassignment, membership change, leadership transfer or requested election in the "
            "timeline never completed, or a stopped node exited before handing over leadership",
    .metric = "steps.unfinished",
    .kind = HARM_STATE,
    .admitted_by = {.high = "steps.unfinished transfers.aborted"},
    .find = detect_unfinished_actions,
    .text = describe_unfinished_actions,
};
