#include "sim/explain/trials/limit.h"

#include <math.h>
#include <string.h>

#include "sim/observe/run/expectation.h"

static uint32_t position_of(const struct run *run, const struct subject *subject)
{
    const struct objective_answers answers = run_objectives(run);
    bool is_objective = subject->kind == SUBJECT_OBJECTIVE;
    uint32_t count = is_objective ? answers.count : run->finding_count, at = 0;
    while (at < count &&
           (is_objective ? answers.items[at].limit : run->findings[at].bound) != subject->limit)
        at++;
    must(at < count);
    return at;
}

struct missed_limit missed_limit_of(const struct run *run, const struct subject *subject)
{
    enum { ENDLESS_TIMES = 4 }; /* so that any value that ends is a clear gain */
    const struct bound *bound = subject->limit;
    struct metric_ref ref;
    const char *statistic;
    if (!bound || !expectation_resolve(subject->check, &ref, &statistic))
        return (struct missed_limit){0};
    double most = bound->time ? value_ms(run->simulated_ns).number : 1;
    return (struct missed_limit){
        subject->check,
        bound,
        .is_objective = subject->kind == SUBJECT_OBJECTIVE,
        .position = position_of(run, subject),
        .is_too_low = bound->op == BOUND_GE || bound->op == BOUND_GT ||
                      (subject->value.known && subject->value.number < bound->number),
        .is_time = unit_of_statistic(ref.metric, statistic) == UNIT_MS,
        .of_failovers = metric_is_of_failovers(&ref),
        .is_clients_wait =
            !subject->check->window && strcmp(ref.metric->name, "client.wait_ms") == 0,
        .is_share = !subject->check->window &&
                    metric_list_contains(
                        "client.failed_share request.failed_share availability leaderless_share",
                        ref.metric->name),
        .endless = ENDLESS_TIMES * fmax(most, fmax(subject->value.number, bound->number))};
}

struct reading read_limited_measure(const struct run *run, const struct missed_limit *limit)
{
    struct reading reading;
    bool never_ended;
    if (limit->is_objective) {
        const struct objective_answer answer = run_objectives(run).items[limit->position];
        reading = (struct reading){answer.value, .at_least = answer.at_least};
        never_ended = answer.beyond;
    } else {
        must(limit->position < run->finding_count);
        const struct expectation_result *finding = &run->findings[limit->position];
        reading = (struct reading){finding->got, .at_least = finding->at_least};
        never_ended = finding->unended || (limit->of_failovers && !finding->nothing_happened);
    }
    reading.is_measured = reading.value.known || never_ended || limit->of_failovers;
    reading.meets = reading.value.known ? bound_holds(limit->bound, reading.value) &&
                                              (limit->is_too_low || !reading.at_least)
                                        : reading.is_measured && !never_ended;
    return reading;
}

uint64_t reading_amount(const struct missed_limit *limit, const struct reading *reading)
{
    double amount = reading->value.number;
    if (!reading->value.known)
        amount = reading->meets ? 0 : limit->endless;
    else if (limit->is_too_low)
        amount = limit->bound->number - amount;
    else if (reading->at_least)
        amount = limit->endless;
    /* A value that only just misses a strict limit must still be worse than one that meets it. */
    return max_u64((uint64_t)(fmax(amount, 0) * (double)NS_PER_MS), !reading->meets);
}

static const char *amount_text(const struct missed_limit *limit, struct value value)
{
    struct metric_ref ref;
    const char *statistic;
    bool known = expectation_resolve(limit->check, &ref, &statistic);
    must(known);
    return str("%s", value_text(ref.metric, statistic, value, limit->bound).text);
}

const char *reading_text(const struct missed_limit *limit, const struct reading *reading)
{
    double number = reading->value.number;
    if (!reading->value.known)
        return reading->meets ? "none" : "unbounded";
    bool rounds_to_limit = limit->is_time && !reading->meets && number > limit->bound->number &&
                           strcmp(str_span_ms(number), str_span_ms(limit->bound->number)) == 0;
    return str("%s%s", reading->at_least ? "at least " : IF(rounds_to_limit, "just over "),
               limit->is_time ? str_span_ms(number) : amount_text(limit, reading->value));
}
