#include "sim/study/change/criteria.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/observe/measure/service.h"
#include "sim/show/objectives.h"
#include "sim/show/tally.h"
#include "sim/study/sides/clients.h"

static const struct criterion table[] = {
#define CRITERION(name, words, ...) {.metric = name, .title = words, __VA_ARGS__},
#include "sim/study/change/criteria.def"
#undef CRITERION
};
_Static_assert(countof(table) < CRITERIA_MAX, "the table and a named metric fit");

/* ---- causes ---- */

static struct cause_weight weigh_cause(const struct side *side, const char *metric, uint32_t cause)
{
    struct metric_ref ref = metric_named(metric);
    ref.one_cause = true;
    ref.cause = cause;
    return pool_weigh(side->measured, &ref);
}

/* Returns the slowest cause by this metric among those that occur in at least one run of eight. */
static uint32_t slowest_usual_cause(const struct side *side, const char *metric, bool must_end)
{
    enum { ONE_IN = 8 };
    uint32_t slowest = CAUSE_START;
    uint64_t most_us = 0;
    for (uint32_t cause = CAUSE_START + 1; cause < CAUSES_MAX; cause++) {
        struct cause_weight weight = weigh_cause(side, metric, cause);
        if (weight.runs && weight.runs * ONE_IN >= side->measured->runs &&
            (!must_end || 2 * weight.unended < weight.outages) &&
            (!slowest || weight.slowness_us > most_us)) {
            slowest = cause;
            most_us = weight.slowness_us;
        }
    }
    return slowest;
}

static uint32_t leading_cause(const struct side *side, const char *of_elections, const char *of_all)
{
    uint32_t cause = slowest_usual_cause(side, of_elections, true);
    return cause ? cause : slowest_usual_cause(side, of_all, false);
}

struct leading_causes leading_causes_of(const struct side *side)
{
    return (struct leading_causes){
        leading_cause(side, "failover.total_ms", "failover.outage_ms"),
        leading_cause(side, "partition.convergence_ms", "partition.failover_ms")};
}

/* Returns true if two of the sides that ran, or the only one, have enough runs with a value for
 * intervals. Outages that resumed need a criterion of their own only if there are any. */
static bool can_compare_cause(const struct criterion *row, const struct runs *runs, uint32_t cause)
{
    uint32_t ran = 0, enough = 0;
    bool is_needed = !row->secondary;
    for (const struct side *side = runs->sides; side < runs->sides + runs->side_count; side++) {
        if (!side->plan)
            continue;
        struct cause_weight weight = weigh_cause(side, row->metric, cause);
        ran++;
        enough += weight.runs >= min_u64(BOOTSTRAP_CLUSTERS_LEAST, runs->done / 2 + 1);
        is_needed =
            is_needed || weight.outages > weigh_cause(side, "failover.total_ms", cause).outages;
    }
    return is_needed && enough >= min_u64(ran, 2);
}

const char *metric_name_for_cause(const char *metric, uint32_t cause)
{
    const char *dot = strchr(metric, '.');
    if (starts_with(metric, "partition"))
        return str("partition[%s]%s", partition_cause_name((enum partition_cause)cause), dot);
    return cause == CAUSE_START ? str("startup%s", dot)
                                : str("failover[%s]%s", cause_name((enum cause)cause), dot);
}

/* ---- which rows apply ---- */

static bool all_have_topics(const struct runs *runs)
{
    for (uint32_t side = 0; side < runs->side_count; side++)
        if (runs->sides[side].plan && runs->sides[side].plan->layout.partition_count == 0)
            return false;
    return true;
}

bool sums_are_comparable(const char *metric, const struct scenario *before,
                         const struct scenario *after)
{
    return !is_sum_over_partitions(metric) ||
           (data_partition_count(before) == data_partition_count(after) &&
            before->node_count >= after->node_count);
}

static bool can_requests_time_out(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (scenario->clients[i].kind == CLIENT_PRODUCES ||
            client_needs_replies(&scenario->clients[i]))
            return true;
    return false;
}

/* Returns true if the clients of both scenarios are alike enough to compare this metric. It is
 * enough that one client waits for acknowledgements in both scenarios, even if other clients
 * switch to acks=0. */
static bool clients_are_comparable(const struct criterion *row, const struct scenario *one,
                                   const struct scenario *other)
{
    /* Do not compare if only one scenario has consumers: a consumer always waits longer than its
     * producer, which would look like a regression. */
    if (row->counts_consumers && !one->consumer_count != !other->consumer_count)
        return false;
    /* Without deadlines, an outage that only delays commands fails fewer than a quick failover. */
    if (row->of_failures && !(can_requests_time_out(one) && can_requests_time_out(other)))
        return false;
    bool same_waits = any_sends_without_acks(one) == any_sends_without_acks(other);
    bool same_partitions = true;
    uint32_t *partners = match_clients_across_scenarios(one, other);
    for (uint32_t i = 0; i < one->client_count; i++) {
        if (partners[i] == NO_PARTNER || one->clients[i].kind == CLIENT_CONSUMES)
            continue;
        const struct client_plan *first = &one->clients[i], *second = &other->clients[partners[i]];
        same_waits |= !sends_without_acks(first) && !sends_without_acks(second);
        if (first->kind == CLIENT_PRODUCES)
            same_partitions &=
                one->topics[first->topic].count == other->topics[second->topic].count;
    }
    free(partners);
    return (same_waits || !row->needs_acks) && (same_partitions || !row->needs_same_partitions);
}

/* Returns true if every scenario's partitions and clients are enough like those of the last
 * scenario to compare this metric. */
static bool is_criterion_comparable(const struct criterion *row, const struct runs *runs)
{
    const struct side *last = &runs->sides[runs->side_count - 1];
    for (const struct side *side = runs->sides; side < last; side++)
        if (side->plan && (!sums_are_comparable(row->metric, side->plan, last->plan) ||
                           !clients_are_comparable(row, side->plan, last->plan)))
            return false;
    return true;
}

static uint32_t leading_cause_for(const struct criterion *row, struct leading_causes leading)
{
    return row->episodes == OUTAGES_OF_PARTITIONS ? leading.partitions : leading.raft;
}

static bool is_primary(const struct criterion *row, const struct runs *runs,
                       struct leading_causes leading)
{
    bool has_cause = leading_cause_for(row, leading) != CAUSE_START;
    return !row->secondary && (!row->of_topics || all_have_topics(runs)) &&
           (row->episodes == OUTAGES_NONE || has_cause != (row->episodes == OUTAGES_OF_START));
}

/* Returns the position of the row's metric in runs->metrics. */
static uint32_t ask_for(const struct criterion *row, struct runs *runs, uint32_t cause)
{
    bool has_causes = row->episodes != OUTAGES_NONE;
    return compare_ask(runs, has_causes ? metric_name_for_cause(row->metric, cause) : row->metric);
}

static void add_criterion(struct criteria *criteria, struct runs *runs,
                          struct chosen_criterion chosen)
{
    must(criteria->count < CRITERIA_MAX);
    criteria->items[criteria->count++] = chosen;
    if (chosen.listed)
        runs->metrics[chosen.metric].compared =
            runs->metrics[chosen.metric].ref.metric->kind != METRIC_RUN;
}

void criteria_add_named(struct criteria *criteria, struct runs *runs, const char *metric)
{
    add_criterion(criteria, runs,
                  (struct chosen_criterion){.metric = compare_ask(runs, metric), .listed = 1});
}

static void add_secondary(struct criteria *criteria, struct runs *runs, const struct criterion *row,
                          uint32_t leading)
{
    for (uint32_t cause = 0; cause < CAUSES_MAX; cause++) {
        bool applies = row->episodes == OUTAGES_NONE
                           ? row->secondary && !cause && is_criterion_comparable(row, runs)
                           : cause && (row->secondary || cause != leading) &&
                                 can_compare_cause(row, runs, cause);
        if (applies)
            add_criterion(
                criteria, runs,
                (struct chosen_criterion){row, ask_for(row, runs, cause), .secondary = true});
    }
}

void criteria_add_defaults(struct criteria *criteria, struct runs *runs,
                           struct leading_causes leading)
{
    const struct criterion *end = table + countof(table);
    bool any_listed = false;
    /* The order of the requests determines the order of the CSV columns. */
    for (uint32_t place = 1; place <= CRITERIA_LISTED_MAX; place++)
        for (const struct criterion *row = table; row < end; row++)
            if (row->listed == place && is_primary(row, runs, leading))
                ask_for(row, runs, leading_cause_for(row, leading));
    for (const struct criterion *row = table; row < end; row++) {
        if (!is_primary(row, runs, leading))
            continue;
        uint32_t metric = ask_for(row, runs, leading_cause_for(row, leading));
        if (!is_criterion_comparable(row, runs))
            continue;
        bool shown = row->episodes == OUTAGES_NONE
                         ? runs_largest(runs, row->metric) > row->usual_ms
                         : row->episodes != OUTAGES_OF_START || !any_listed;
        add_criterion(criteria, runs,
                      (struct chosen_criterion){row, metric, .listed = shown ? row->listed : 0});
        any_listed |= shown && row->listed;
    }
    criteria->primary_metrics = runs->metric_count;
    for (const struct criterion *row = table; row < end; row++)
        if (row->episodes != OUTAGES_OF_START)
            add_secondary(criteria, runs, row, leading_cause_for(row, leading));
}

/* ---- tolerances ---- */

static double shortest_timeout_ms(const struct runs *runs)
{
    uint64_t shortest_ns = NS_MAX;
    for (uint32_t side = 0; side < runs->side_count; side++)
        if (runs->sides[side].plan)
            shortest_ns = min_u64(shortest_ns, shortest_election_ns(runs->sides[side].plan));
    return value_ms(shortest_ns).number;
}

/* Returns the smallest change in cold-start time that matters: a tenth of the election timeout.
 * That tolerates a round of pre-votes but still detects a longer timeout. If the scenario has other
 * results, such as failovers, it returns infinity so that cold starts are ignored. */
static double cold_start_threshold_ms(const struct criteria *criteria, const struct runs *runs)
{
    const struct chosen_criterion *start = &criteria->items[criteria->count - 1];
    while (start->secondary)
        start--;
    must(start->row->episodes == OUTAGES_OF_START);
    return start->listed ? shortest_timeout_ms(runs) / 10 : (double)INFINITY;
}

static double longest_failover_ms(const struct criteria *criteria, const struct runs *runs,
                                  uint32_t side)
{
    double longest = 0;
    for (uint32_t i = 0; i < criteria->count; i++) {
        const struct criterion *row = criteria->items[i].row;
        uint32_t metric = criteria->items[i].metric;
        if (!row || !row->listed || row->episodes == OUTAGES_NONE ||
            row->episodes == OUTAGES_OF_START)
            continue;
        for (uint64_t seed = runs->first; seed < runs->first + runs_reached(runs); seed++)
            for (uint32_t at = 0; at < runs_rows(runs, side, metric, seed); at++)
                longest = fmax(longest, runs_value(runs, side, metric, seed, at));
    }
    return longest;
}

double criteria_sampling_error_ms(const struct criteria *criteria, const struct runs *runs,
                                  const uint32_t sides[2])
{
    if (!runs->sides[sides[0]].plan)
        return 0;
    uint64_t before_ns = clients_interval_ns(runs->sides[sides[0]].plan);
    uint64_t after_ns = clients_interval_ns(runs->sides[sides[1]].plan);
    if (after_ns >= before_ns || before_ns == NS_MAX)
        return 0;
    return fmin(2 * value_ms(before_ns - after_ns).number,
                longest_failover_ms(criteria, runs, sides[0]));
}

struct tolerance criteria_tolerance(const struct criteria *criteria,
                                    const struct chosen_criterion *chosen, const struct runs *runs,
                                    double share)
{
    const struct criterion *row = chosen->row;
    struct tolerance tolerance = {.share = share,
                                  .least_share = MIN_RELATIVE_CHANGE,
                                  .rivals = criteria->count - 1,
                                  .secondary = chosen->secondary};
    if (!row)
        return tolerance;
    const struct scenario *scenario = runs->sides[runs->side_count - 1].plan;
    bool of_controller = row->episodes == OUTAGES_OF_FAILOVER && row->with_churn &&
                         scenario->elector && scenario->elector->controller;
    tolerance.title = of_controller ? "controller failover" : row->title;
    tolerance.is_main_result = row->episodes == OUTAGES_OF_FAILOVER && !row->secondary &&
                               !chosen->secondary && !of_controller;
    if (chosen->secondary && row->episodes != OUTAGES_NONE)
        tolerance.title = runs->metrics[chosen->metric].name;
    /* Ignore outages that differ by under 10 ms, or by under 1 % of the election timeout if that
     * is less. */
    tolerance.least_outage_ms = fmin(10, shortest_timeout_ms(runs) / 100);
    tolerance.least_ms = fmax(row->least_ms, tolerance.least_outage_ms);
    if (chosen->secondary) /* such as a planned transfer that takes a round trip more */
        tolerance.least_ms = fmax(tolerance.least_ms, fmin(100, shortest_timeout_ms(runs) / 10));
    if (is_sum_over_partitions(row->metric))
        tolerance.least_ms *= data_partition_count(scenario);
    tolerance.of_failover = row->listed && row->episodes != OUTAGES_NONE;
    tolerance.of_cold_start = row->episodes == OUTAGES_OF_START;
    tolerance.of_failures = row->of_failures;
    tolerance.without_churn = !row->with_churn || chosen->secondary;
    if (tolerance.of_cold_start)
        tolerance.least_ms = fmax(row->least_ms, cold_start_threshold_ms(criteria, runs));
    return tolerance;
}

double smallest_relevant_change_ms(const char *metric, double usual_ms, double share)
{
    size_t at = 0;
    while (at < countof(table) && strcmp(table[at].metric, metric) != 0)
        at++;
    must(at < countof(table));
    return fmax(table[at].least_ms, fmax(share, MIN_RELATIVE_CHANGE) * usual_ms);
}
