#include "sim/analysis/change/criteria.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/change/clients.h"
#include "sim/observe/measure/service.h"
#include "sim/show/tally.h"

static const struct criterion table[] = {
#define CRITERION(name, words, ...) {.metric = name, .title = words, __VA_ARGS__},
#include "sim/analysis/change/criteria.def"
#undef CRITERION
};
_Static_assert(countof(table) < CRITERIA_MAX, "the table and a named metric fit");

#define COLD_START "startup.total_ms"

/* ---- the most common cause of failover ---- */

/* Returns the cause of the most elections, because the criteria time elections. For partitions, a
 * fault comes before any move of a healthy leader. Among equals, the slowest comes first. */
static const char *cause_to_compare(const struct leader_results *leaders, bool of_partitions)
{
    const struct result_cause *best = leaders->failover;
    bool best_is_fault = false;
    for (const struct result_cause *one = best; one < leaders->failover + leaders->cause_count;
         one++) {
        bool is_fault = of_partitions && one->convergence.count &&
                        partition_cause_is_fault((enum partition_cause)one->id);
        if (is_fault != best_is_fault ? is_fault
                                      : one->convergence.count > best->convergence.count) {
            best = one;
            best_is_fault = is_fault;
        }
    }
    return best->name;
}

/* Does a few runs to find the most common cause of leader loss, and returns the names of the
 * metrics that measure such failovers. */
struct typical_failover_metrics typical_failover_metrics_find(const struct scenario *scenario,
                                                              uint64_t seed)
{
    enum { TRIES = 8 };
    struct columns columns;
    columns_open(&columns, scenario);
    struct pool *pool = pool_new(&columns);
    struct run *run = run_new();
    for (uint64_t i = 0; i < TRIES; i++) {
        run_execute(run, scenario, seed + i, NULL);
        pool_add_run(pool, run);
    }
    run_free(run);
    const struct results results = results_of_pool(pool, NULL);
    pool_free(pool);
    columns_close(&columns);
    struct typical_failover_metrics usual = {0};
    if (results.raft.cause_count)
        text_add(&usual.raft, "failover[%s].total_ms", cause_to_compare(&results.raft, false));
    else
        text_add(&usual.raft, COLD_START);
    if (results.partitions.cause_count)
        text_add(&usual.partitions, "partition[%s].total_ms",
                 cause_to_compare(&results.partitions, true));
    return usual;
}

void typical_failover_metrics_close(struct typical_failover_metrics *usual)
{
    text_close(&usual->raft);
    text_close(&usual->partitions);
}

/* ---- before the runs ---- */

static void add_criterion(struct criteria *criteria, const struct criterion *row, uint32_t metric)
{
    must(criteria->count < CRITERIA_MAX);
    criteria->items[criteria->count++] = (struct chosen_criterion){.row = row, .metric = metric};
}

void criteria_add_named(struct criteria *criteria, struct runs *runs, const char *metric)
{
    add_criterion(criteria, NULL, compare_ask(runs, metric));
}

/* Returns true if the trial runs lost no leader, so that startup is measured instead of
 * failover. */
static bool is_cold_start(const struct typical_failover_metrics *usual)
{
    return strcmp(text_of(&usual->raft), COLD_START) == 0;
}

static bool all_have_topics(const struct runs *runs)
{
    for (uint32_t side = 0; side < runs->side_count; side++)
        if (runs->sides[side].plan && runs->sides[side].plan->layout.partition_count == 0)
            return false;
    return true;
}

static bool is_sum_over_partitions(const char *metric)
{
    return metric_list_contains(
        "partition.unavailable_ms partition.leaderless partition.under_replicated_ms "
        "partition.under_min_isr_ms",
        metric);
}

bool sums_are_comparable(const char *metric, const struct scenario *before,
                         const struct scenario *after)
{
    return !is_sum_over_partitions(metric) ||
           (data_partition_count(before) == data_partition_count(after) &&
            before->node_count >= after->node_count);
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

/* Appends the criterion's metric name, narrowed to the most common cause of failover:
 * "partition.convergence_ms" may become "partition[crash].convergence_ms". Appends nothing if the
 * criterion does not apply. */
static void append_metric_name_for_cause(const struct criterion *row,
                                         const struct typical_failover_metrics *usual,
                                         struct text *name)
{
    if (row->episodes == OUTAGES_NONE) {
        text_add(name, "%s", row->metric);
        return;
    }
    bool of_partitions = row->episodes == OUTAGES_OF_PARTITIONS;
    if (of_partitions ? !usual->partitions.count
                      : is_cold_start(usual) != (row->episodes == OUTAGES_OF_START))
        return;
    const char *total = text_of(of_partitions ? &usual->partitions : &usual->raft);
    text_add(name, "%.*s%s", (int)(strrchr(total, '.') - total), total, strrchr(row->metric, '.'));
}

/* Adds the criterion's metric to those that the runs will measure. Stores the metric's index in
 * runs->metrics in `*metric`. Returns false if the criterion does not apply. */
static bool request_metric(const struct criterion *row, struct runs *runs,
                           const struct typical_failover_metrics *usual, uint32_t *metric)
{
    struct text name = {0};
    append_metric_name_for_cause(row, usual, &name);
    bool applies = name.count && (!row->of_topics || all_have_topics(runs));
    if (applies)
        *metric = compare_ask(runs, text_of(&name));
    text_close(&name);
    return applies;
}

void criteria_add_defaults_for_cause(struct criteria *criteria, struct runs *runs,
                                     const struct typical_failover_metrics *usual)
{
    const struct criterion *end = table + countof(table);
    uint32_t metric = 0;
    /* The order of the requests determines the order of the CSV columns. */
    for (uint32_t place = 1; place <= CRITERIA_LISTED_MAX; place++)
        for (const struct criterion *row = table; row < end; row++)
            if (row->listed == place)
                request_metric(row, runs, usual, &metric);
    for (const struct criterion *row = table; row < end; row++)
        if (request_metric(row, runs, usual, &metric) && is_criterion_comparable(row, runs))
            add_criterion(criteria, row, metric);
}

void criteria_add_defaults(struct criteria *criteria, struct runs *runs)
{
    struct typical_failover_metrics usual =
        typical_failover_metrics_find(runs->sides[0].plan, runs->first);
    criteria_add_defaults_for_cause(criteria, runs, &usual);
    typical_failover_metrics_close(&usual);
}

/* ---- after the runs ---- */

void criteria_choose_printed(struct criteria *criteria, struct runs *runs)
{
    bool any = false;
    for (uint32_t i = 0; i < criteria->count; i++) {
        struct chosen_criterion *chosen = &criteria->items[i];
        const struct criterion *row = chosen->row;
        if (!row)
            chosen->listed = 1;
        else if (row->episodes == OUTAGES_OF_START)
            chosen->listed = any ? 0 : row->listed;
        else if (row->episodes != OUTAGES_NONE || runs_largest(runs, row->metric) > row->usual_ms)
            chosen->listed = row->listed;
        any = any || (row && chosen->listed);
        if (chosen->listed)
            runs_note_compared(runs, chosen->metric);
    }
}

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
        for (uint64_t seed = runs->first; seed <= runs->last; seed++)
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
    struct tolerance tolerance = {.share = share, .least_share = MIN_RELATIVE_CHANGE};
    if (!row)
        return tolerance;
    const struct scenario *scenario = runs->sides[runs->side_count - 1].plan;
    bool of_controller = row->episodes == OUTAGES_OF_FAILOVER && row->with_churn &&
                         scenario->elector && scenario->elector->controller;
    tolerance.title = of_controller ? "controller failover" : row->title;
    /* Ignore outages that differ by under 10 ms, or by under 1 % of the election timeout if that
     * is less. */
    tolerance.least_outage_ms = fmin(10, shortest_timeout_ms(runs) / 100);
    tolerance.least_ms = fmax(row->least_ms, tolerance.least_outage_ms);
    if (is_sum_over_partitions(row->metric))
        tolerance.least_ms *= data_partition_count(scenario);
    tolerance.of_cold_start = row->episodes == OUTAGES_OF_START;
    tolerance.without_churn = !row->with_churn;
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
