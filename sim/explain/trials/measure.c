#include "sim/explain/trials/measure.h"

#include <math.h>
#include <string.h>

#include "sim/cluster/faults.h"
#include "sim/observe/harms/churn.h"
#include "sim/observe/measure/outage.h"
#include "sim/observe/run/expectation.h"
#include "sim/observe/run/run.h"
#include "sim/observe/run/verdict.h"
#include "sim/show/objectives.h"

/* A shorter outage is not worth a rerun. */
#define NOTICEABLE_MS 50

#define HARMS_OF_OUTAGES                                                                           \
    (HARM_BIT(no_leader) | HARM_BIT(partitions_down) | HARM_BIT(clients_unserved) |                \
     HARM_BIT(long_outage) | HARM_BIT(client_outage) | HARM_BIT(not_survived))

/* ---- choosing ---- */

static bool is_share(const struct metric *metric)
{
    return metric_list_contains(
        "client.failed_share request.failed_share availability leaderless_share", metric->name);
}

struct rerun_measure measure_of_metric(const char *name)
{
    const struct metric_ref ref = metric_named(name);
    return (struct rerun_measure){name, ref, .is_time = ref.metric->unit == UNIT_MS,
                                  .is_share = is_share(ref.metric)};
}

static struct rerun_measure measure_of_limit(const struct run *run, const struct subject *subject)
{
    enum { ENDLESS_TIMES = 4 }; /* so that any value that ends is a clear gain */
    const struct bound *bound = subject->limit;
    const struct objective_answers answers = run_objectives(run);
    double most = bound->time ? value_ms(run->simulated_ns).number : 1;
    struct rerun_measure measure = {
        subject->check->text,
        .check = subject->check,
        .bound = bound,
        .is_objective = subject->kind == SUBJECT_OBJECTIVE,
        .is_too_low = bound->op == BOUND_GE || bound->op == BOUND_GT ||
                      (subject->value.known && subject->value.number < bound->number),
        .endless = ENDLESS_TIMES * fmax(most, fmax(subject->value.number, bound->number))};
    if (!expectation_resolve(subject->check, &measure.ref, &measure.statistic))
        return (struct rerun_measure){0};
    measure.is_time = unit_of_statistic(measure.ref.metric, measure.statistic) == UNIT_MS;
    measure.is_share = !subject->check->window && is_share(measure.ref.metric);
    while ((measure.is_objective ? answers.items[measure.position].limit
                                 : run->findings[measure.position].bound) != bound)
        measure.position++;
    return measure;
}

/* Returns the first time that agrees with an outage of this length, or else the first that is long
 * enough to include it. A controller's or partition's outage is not measured by its clients, who
 * may ride it out or wait far longer. */
static const char *metric_of_outage(const struct run *run, enum part_kind part, uint64_t length_ns)
{
    enum { WAIT, WAITS, PARTITION, LEADER };
    static const char *const times[] = {[WAIT] = "client.wait_ms",
                                        [WAITS] = "client.unserved_ms",
                                        [PARTITION] = "partition.longest_outage_ms",
                                        [LEADER] = "outage.total_ms",
                                        "outage.longest_ms",
                                        "failover_ms",
                                        "leaderless_ms",
                                        "client.cold_start_wait_ms"};
    size_t first = !measures_of_topics(run->measures) ? WAIT
                   : part == PART_LEADER              ? LEADER
                   : part == PART_PARTITION           ? PARTITION
                                                      : WAIT;
    const char *chosen = NULL;
    double length_ms = value_ms(length_ns).number;
    for (size_t i = first; i < countof(times); i++) {
        if (fabs(run_metric(run, times[i]) - length_ms) <= length_ms / 10)
            return times[i];
        if (!chosen && run_metric(run, times[i]) >= length_ms)
            chosen = times[i];
    }
    return chosen ? chosen : times[first];
}

static struct rerun_measure measure_of_harm(const struct run *run, enum part_kind part,
                                            enum harm_id harm)
{
    const struct harm_sign *sign = &run->account.signs[harm];
    const char *name =
        is_partition_churn(harm, sign) ? harm_at(harm)->partition_metric : harm_at(harm)->metric;
    if (harms_have(HARMS_OF_OUTAGES, harm))
        name = metric_of_outage(run, part, sign->length_ns);
    if (harm == HARM_followers_behind && run_metric(run, "snapshots.catch_up_ms") > 0)
        return measure_of_metric("snapshots.catch_up_ms");
    struct rerun_measure measure = measure_of_metric(name);
    /* A backlog's length is its slowest request, so a slower one is no part of it. */
    double slack = harm == HARM_backlog ? 1.1 : 1.5;
    measure.is_masked = measure.is_time && sign->length_ns &&
                        run_metric(run, name) > slack * value_ms(sign->length_ns).number;
    return measure;
}

/* Returns false if the verdict of this passing run names an objective on something else. */
static bool verdict_names_failover(const struct run *run)
{
    const struct objective_answers answers = run_objectives(run);
    struct metric_ref ref;
    const char *statistic;
    return !objectives_find(&answers, OBJECTIVE_MET) ||
           (expectation_resolve(deciding_objective(&answers)->objective, &ref, &statistic) &&
            metric_is_of_failovers(&ref));
}

/* Returns NULL if nothing is worth reducing. */
static const char *metric_of_passing_run(const struct run *run)
{
    const struct episode *start;
    uint32_t outage_count = measures_episodes(run->measures, &start);
    const struct fault_query later = {.during = timespan(start->end_ns, NS_MAX)};
    uint64_t longest_ns = 0;
    for (struct outage one = {0}; outage_next(run->measures, OUTAGES_OF_SERVICE, &one);)
        longest_ns = max_u64(longest_ns, one.cold_start ? 0 : outage_length_ns(&one));
    if (start->outcome == OUTCOME_OPEN)
        return NULL;
    if (verdict_names_failover(run) && run_metric(run, "failover_ms") >= NOTICEABLE_MS)
        return "failover_ms";
    if (longest_ns >= NOTICEABLE_MS * NS_PER_MS)
        return metric_of_outage(run, PART_NONE, longest_ns);
    if (run_metric(run, "client.failed_share") > 0)
        return "client.failed_share";
    /* Each outage needs one term. The others count unless the cold start needed even more. */
    if (run_metric(run, "elections.unplanned") > 0 ||
        run_metric(run, "terms.begun") + 1 >= 2 * start->terms + outage_count)
        return "terms.begun";
    /* The cold start is of interest only if nothing else happened. */
    bool is_calm = outage_count == 1 && !fault_find(run->cluster, later);
    return is_calm && start->terms > 1 ? "leaderless_ms" : NULL;
}

struct rerun_measure choose_measure(const struct run *run, const struct subject *subject,
                                    enum harm_id harm)
{
    const struct rerun_measure limit =
        subject->limit ? measure_of_limit(run, subject) : (struct rerun_measure){0};
    if (limit.name)
        return limit;
    if (harm != HARM_COUNT)
        return measure_of_harm(run, subject->part.kind, harm);
    /* A check that fails because the run went better than expected needs no fix. */
    const char *name = run->verdict == VERDICT_EXPECTATION ? NULL : metric_of_passing_run(run);
    return name ? measure_of_metric(name) : (struct rerun_measure){0};
}

const char *measure_title(const struct rerun_measure *measure, const struct scenario *scenario)
{
    const char *leader =
        scenario->elector && scenario->elector->controller ? "controller" : "leader";
    const char *const titles[][2] = {
        {"client.wait_ms", "longest wait"},
        {"client.cold_start_wait_ms", "first wait"},
        {"client.unserved_ms", "total wait"},
        {"client.slowest_ms", "slowest request"},
        {"client.failed_share", "failed share"},
        {"failover_ms", "longest failover"},
        {"outage.total_ms", str("time without a %s", leader)},
        {"leaderless_ms", str("time without a %s", leader)},
        {"outage.longest_ms", str("longest time without a %s", leader)},
        {"partition.longest_outage_ms", "longest partition outage"},
        {"apply.stall_ms", "longest stall"},
        {"terms.begun", scenario_is_kraft(scenario) ? "epochs" : "terms"},
        {"rules.broken", "broken rules"},
        {"data.lost", "lost"}};
    for (size_t i = 0; i < countof(titles); i++)
        if (strcmp(measure->name, titles[i][0]) == 0)
            return titles[i][1];
    return str_escaped(measure->name);
}

/* ---- reading ---- */

struct reading read_measure(const struct run *run, const struct rerun_measure *measure)
{
    struct reading reading;
    bool never_ended, of_failovers = metric_is_of_failovers(&measure->ref);
    if (!measure->check) {
        const struct value value = measure_value(run->measures, &measure->ref, 0);
        never_ended = of_failovers && run->account.open && !value.known;
        return (struct reading){
            value, run_has_lower_bound(run, &(struct expectation){.window = 0}, &measure->ref),
            .meets = !never_ended, .is_measured = true};
    }
    if (measure->is_objective) {
        const struct objective_answer answer = run_objectives(run).items[measure->position];
        reading = (struct reading){answer.value, .at_least = answer.at_least};
        never_ended = answer.beyond;
    } else {
        must(measure->position < run->finding_count);
        const struct expectation_result *finding = &run->findings[measure->position];
        reading = (struct reading){finding->got, .at_least = finding->at_least};
        never_ended = finding->unended || (of_failovers && !finding->nothing_happened);
    }
    /* A run without a failover has no value, and meets a limit on failovers. */
    reading.is_measured = reading.value.known || never_ended || of_failovers;
    reading.meets = reading.value.known ? bound_holds(measure->bound, reading.value) &&
                                              (measure->is_too_low || !reading.at_least)
                                        : reading.is_measured && !never_ended;
    return reading;
}

uint64_t reading_amount(const struct rerun_measure *measure, const struct reading *reading)
{
    double amount = reading->value.number;
    if (!reading->value.known)
        amount = reading->meets ? 0 : measure->endless;
    else if (measure->is_too_low)
        amount = measure->bound->number - amount;
    else if (reading->at_least && measure->check)
        amount = measure->endless;
    /* A value that only just misses a strict limit must still be worse than one that meets it. */
    return max_u64((uint64_t)(fmax(amount, 0) * (double)NS_PER_MS), !reading->meets);
}

const char *reading_text(const struct rerun_measure *measure, const struct reading *reading)
{
    const struct bound *bound = measure->bound;
    double number = reading->value.number;
    if (!reading->value.known)
        return reading->meets ? "none" : "unbounded";
    if (!bound && !measure->is_time)
        return measure->is_share ? str("%s %%", str_number(100 * number, 1))
                                 : str_count((uint64_t)number);
    if (!measure->is_time)
        return str("%s%s", IF(reading->at_least, "at least "),
                   value_text(measure->ref.metric, measure->statistic, reading->value, bound).text);
    bool rounds_to_limit = bound && !reading->meets && number > bound->number &&
                           strcmp(str_span_ms(number), str_span_ms(bound->number)) == 0;
    return str("%s%s", reading->at_least ? "at least " : IF(rounds_to_limit, "just over "),
               str_span_ms(number));
}
