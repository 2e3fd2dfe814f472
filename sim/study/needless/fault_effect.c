#include "sim/study/needless/fault_effect.h"

#include "sim/base/statistics.h"
#include "sim/cluster/faults.h"
#include "sim/observe/run/run.h"

/* ---- from the action's hooks ---- */

bool fault_has_effect(const struct item *fault, uint64_t effects)
{
    const struct action *action = fault->action;
    const struct link_effect link =
        action->link_effect ? action->link_effect(fault->params) : (struct link_effect){0};
    if (fault->skip)
        return false;
    if (action_does(action, EFFECT(PARTITIONS)) || (link.loss == UINT64_MAX && !link.choosy))
        return (effects & EFFECT(CUTS_LINKS)) != 0;
    return action_does(action, effects);
}

/* Returns how long a node takes to process an input under the fault, if it normally takes
 * `step_ns`. */
static uint64_t processing_time_with_fault(const struct item *fault, uint64_t draw,
                                           uint64_t step_ns)
{
    const struct deed occurrence = {.action = fault->action, .params = fault->params};
    return fault->action->on_step ? fault->action->on_step(&occurrence, 1, draw, step_ns) : step_ns;
}

/* Returns the delay in ns that the fault adds to a message of this kind. `draw` selects the random
 * outcome. */
static uint64_t message_delay_with_fault(const struct item *fault, uint64_t draw,
                                         enum raft_message_kind kind)
{
    const struct deed occurrence = {.action = fault->action, .params = fault->params};
    struct fate fate = {.copies = 1, .number = draw};
    fault->action->on_send(
        &occurrence, &(struct raft_message){.kind = (uint8_t)kind, .from = 1, .to = 2}, &fate);
    return fate.delay_ns;
}

uint64_t fault_added_delay_ns(const struct scenario *scenario, const struct item *fault)
{
    enum { DRAWS = 400 };
    bool delays = fault_has_effect(fault, EFFECT(DELAYS) | EFFECT(REORDERS));
    uint64_t step_ns = distribution_median(&scenario->step_time), most_ns = 0;
    for (enum raft_message_kind kind = 0; kind < (delays ? RAFT_MSG_KINDS : 1); kind++) {
        double added[DRAWS];
        for (uint64_t i = 0; i < DRAWS; i++)
            added[i] =
                (double)(delays ? message_delay_with_fault(fault, i, kind)
                                : max_u64(processing_time_with_fault(fault, i, step_ns), step_ns) -
                                      step_ns);
        statistics_sort(added, DRAWS);
        most_ns = max_u64(most_ns, (uint64_t)added[DRAWS * 99 / 100]);
    }
    return most_ns;
}

uint64_t fault_processing_time_factor(const struct item *fault)
{
    uint64_t growth_ns = processing_time_with_fault(fault, 0, 2 * NS_PER_MS) -
                         processing_time_with_fault(fault, 0, NS_PER_MS);
    return (growth_ns + NS_PER_MS - 1) / NS_PER_MS;
}

/* ---- from a run ---- */

/* Simulates the scenario with seed 1, up to its duration or an event limit. The caller frees the
 * run. */
static struct run *run_once(const struct scenario *scenario)
{
    enum { EVENTS_MAX = 2000000 };
    struct run *run = run_new();
    run_execute(run, scenario, 1,
                &(struct run_options){.event_limit = EVENTS_MAX, .stops_at_duration = true});
    return run;
}

/* Simulates one run, and returns true if the fault is not active at its end, or never began. */
static bool is_healed_by_end_of_run(const struct scenario *scenario, const struct item *fault)
{
    struct run *run = run_once(scenario);
    const struct deed *occurrence = fault_find(
        run->cluster, (struct fault_query){.item = 1 + (uint32_t)(fault - scenario->items)});
    bool healed = !occurrence || !occurrence->running;
    run_free(run);
    return healed;
}

bool fault_never_ends(const struct scenario *scenario, const struct item *fault)
{
    uint64_t length_ns = distribution_min(&fault->length);
    bool outlasts_run =
        scenario->duration_ns && (length_ns >= scenario->duration_ns ||
                                  distribution_min(&fault->at) + length_ns > scenario->duration_ns);
    if (fault->chaos || (fault->for_given && !outlasts_run))
        return false;
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if (action_repairs(scenario->items[i].action, fault->action))
            return !is_healed_by_end_of_run(scenario, fault);
    return true;
}

static bool is_link_open(const struct cluster_state *cluster, uint32_t from, uint32_t to)
{
    return from == to || !cluster->cuts[from * cluster->stride + to];
}

bool ends_partly_connected(const struct scenario *scenario)
{
    struct run *run = run_once(scenario);
    bool partly = false;
    for (uint32_t a = 1; a <= scenario->node_count; a++)
        for (uint32_t b = 1; b <= scenario->node_count; b++)
            for (uint32_t c = 1; c <= scenario->node_count && is_link_open(run->cluster, a, b); c++)
                partly |= is_link_open(run->cluster, a, c) != is_link_open(run->cluster, b, c);
    run_free(run);
    return partly;
}

double distribution_mean_ns(const struct distribution *distribution)
{
    /* Average evenly spaced quantiles. Add 1 ns, so that the result is never 0. */
    enum { POINTS = 256 };
    double sum = 0;
    for (uint64_t i = 0; i < POINTS; i++)
        sum += (double)distribution_sample(distribution, (2 * i + 1) * (UINT64_MAX / 2 / POINTS));
    return sum / POINTS + 1;
}
