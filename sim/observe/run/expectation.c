#include "sim/observe/run/expectation.h"

#include <stdio.h>
#include <string.h>

#include "sim/base/hint.h"
#include "sim/base/paths.h"
#include "sim/base/share.h"
#include "sim/base/statistics.h"
#include "sim/base/str.h"
#include "sim/observe/harms/harm.h"
#include "sim/observe/judge/observer.h"

bool bound_holds(const struct bound *bound, struct value value)
{
    if (!value.known)
        return bound->op == BOUND_NULL;
    switch (bound->op) {
    case BOUND_LE:
        return value.number <= bound->number;
    case BOUND_LT:
        return value.number < bound->number;
    case BOUND_GE:
        return value.number >= bound->number;
    case BOUND_GT:
        return value.number > bound->number;
    case BOUND_EQ:
        return !(value.number < bound->number) && !(value.number > bound->number);
    case BOUND_NE:
        return value.number < bound->number || value.number > bound->number;
    case BOUND_NULL:
        return false;
    }
    return false;
}

bool miss_is_final(const struct expectation *expectation, const struct bound *bound,
                   struct value value)
{
    struct metric_ref ref;
    const char *statistic;
    if (!value.known || value.number < bound->number || bound->op == BOUND_NE ||
        bound->op == BOUND_GT || !expectation_resolve(expectation, &ref, &statistic))
        return false;
    if (ref.metric->kind != METRIC_RUN)
        return !statistic || strcmp(statistic, "max") == 0 || strcmp(statistic, "first") == 0 ||
               strcmp(statistic, "count") == 0;
    /* A harm's metric can fall again, so its miss is not final. For example, clients.unserved
     * returns to 0 once the clients are served. */
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        if (strcmp(harm_at(id)->metric, ref.metric->name) == 0)
            return false;
    return ref.metric->unit == UNIT_COUNT;
}

enum unit unit_of_statistic(const struct metric *metric, const char *statistic)
{
    return statistic && strcmp(statistic, "count") == 0 ? UNIT_COUNT : metric->unit;
}

struct short_text value_text(const struct metric *metric, const char *statistic, struct value value,
                             const struct bound *limit)
{
    enum unit unit = unit_of_statistic(metric, statistic);
    enum share_notation notation = limit->share ? SHARE_AS_PERCENT : SHARE_AS_FRACTION;
    if (!value.known)
        return (struct short_text){"null"};
    if (unit == UNIT_FRACTION)
        return short_share(value.number, notation, limit->number);
    if (unit != UNIT_MS)
        return short_number(value.number, 6);
    struct short_text time;
    snprintf(time.text, sizeof time.text, "%.30s ms", short_number(value.number, 1).text);
    return time;
}

struct episodes_metric episodes_metric(const char *metric)
{
    struct episodes_metric total;
    snprintf(total.name, sizeof total.name, "%.*s.total_ms", (int)strcspn(metric, "."), metric);
    return total;
}

const char *null_reason_text(const struct metric_ref *ref, uint64_t elections, bool unended)
{
    if (ref->metric->kind == METRIC_REQUEST)
        return unended ? "requests failed" : "no client got a reply";
    if (unended)
        return "it did not end";
    bool failover = ref->metric->kind != METRIC_RUN && !ref->startup;
    return failover && elections == 0 ? "no failover happened" : "it did not happen";
}

bool lacks_only_failover(const struct bound *bound, const struct metric_ref *ref, bool unended)
{
    return is_upper_bound(bound) && !unended && !ref->startup && metric_is_of_failovers(ref);
}

/* ---- what is expected ---- */

bool expectation_resolve(const struct expectation *expectation, struct metric_ref *ref,
                         const char **statistic)
{
    char whole[128];
    *statistic = NULL;
    if (!expectation->statistic)
        return metric_resolve(expectation->metric, ref, NULL);
    snprintf(whole, sizeof whole, "%s.%s", expectation->metric, expectation->statistic);
    if (metric_resolve(whole, ref, NULL))
        return true;
    *statistic = expectation->statistic;
    bool known = metric_resolve(expectation->metric, ref, NULL);
    ref->is_counted = strcmp(*statistic, "count") == 0;
    return known;
}

bool expectation_is_measured(const struct scenario *scenario, const struct expectation *expectation,
                             const struct metric_ref *ref)
{
    return metric_is_measured(ref->metric, scenario) &&
           !(scenario->until_failover && expectation->window > 0);
}

const char *why_window_has_no_value(const struct expectation *expectation,
                                    const struct metric_ref *ref)
{
    return expectation->window && !metric_has_windows(ref) ? "this metric has no windows" : NULL;
}

static bool validate_bound_units(const struct scenario *scenario,
                                 const struct expectation *expectation, enum unit unit,
                                 struct error *error)
{
    bool time = unit == UNIT_MS;
    for (uint32_t i = 0; i < expectation->bound_count; i++) {
        const struct bound *bound = &expectation->bounds[i];
        if (bound->share && unit != UNIT_FRACTION)
            return refuse_at(error, scenario, &expectation->place,
                             "%s is not a fraction: expected a bound such as \"<= %s\", got \"%s\"",
                             expectation->text, time ? "500ms" : "3", bound->text);
        if (bound->time == time || (bound->number <= 0 && bound->number >= 0))
            continue;
        return refuse_at(error, scenario, &expectation->place,
                         time ? "%s is a time: expected a bound with a unit, such as \"<= 500ms\", "
                                "got \"%s\""
                              : "%s has no unit: expected a bound such as \"<= 3\", got \"%s\"",
                         expectation->text, bound->text);
    }
    return true;
}

/* Returns true for an objective such as "availability.p99 >= 99%". It seems to mean "in 99 % of
 * runs". But higher availability is better, so p99 would judge only the best runs. */
static bool judges_only_best_runs(const struct expectation *objective, const struct metric *metric,
                                  const char *statistic)
{
    uint64_t share, of;
    return metric->worse == WORSE_LOWER && statistic && percentile_parse(statistic, &share, &of) &&
           2 * share > of && objective->bound_count == 1 &&
           (objective->bounds->op == BOUND_GE || objective->bounds->op == BOUND_GT);
}

/* Refuses an unknown CAUSE in a metric name "failover[CAUSE]...". The cause is checked by itself to
 * get a better "did you mean": the whole name "failover[kill].total_ms" is closer in spelling to
 * many other metrics than to "failover[crash].total_ms". */
static bool validate_failover_cause_name(const struct scenario *scenario,
                                         const struct expectation *expectation, struct error *error)
{
    static const char prefix[] = "failover[";
    char cause[SUGGEST_MAX];
    struct suggestion nearest = {.word = cause};
    if (!starts_with(expectation->metric, prefix))
        return true;
    const char *rest = expectation->metric + strlen(prefix);
    snprintf(cause, sizeof cause, "%.*s", (int)strcspn(rest, "]"), rest);
    for (enum cause id = 0; id < CAUSE_COUNT; id++) {
        if (strcmp(cause_name(id), cause) == 0)
            return true;
        suggest_try(&nearest, cause_name(id));
    }
    return refuse_at(error, scenario, &expectation->place,
                     "unknown cause \"%s\"" TERMINAL_HINT(" (see raftsim list causes)") "%s", cause,
                     suggest_nearest(&nearest) ? suggest_hint(&nearest).text
                                               : "; for all causes, write failover.total_ms");
}

static bool is_latency_percentile(const struct expectation *expectation)
{
    uint64_t share, of;
    return strstr(expectation->metric, "latency") &&
           (strstr(expectation->metric, "p9") ||
            (expectation->statistic && percentile_parse(expectation->statistic, &share, &of)));
}

static struct hint hint_for_unknown_metric(const struct expectation *expectation,
                                           const struct suggestion *nearest)
{
    struct metric_ref ref;
    if (!suggest_is_spelling(nearest) && is_latency_percentile(expectation))
        return (struct hint){"; for tail latency, use request.latency_ms.p99"};
    if (!suggest_nearest(nearest))
        return (struct hint){"; common ones are failover_ms, leader_changes, terms.begun, "
                             "availability, data.lost and client.wait_ms"};
    return metric_resolve(suggest_nearest(nearest), &ref, NULL)
               ? suggest_hint_with_help(nearest, ref.metric->help)
               : suggest_hint(nearest);
}

/* Returns false, with an error, if the metric or statistic is unknown, or a bound has the wrong
 * unit. Also refuses an objective that judges only the best runs, and an expectation that the runs
 * stop too early to measure. */
static bool validate_metric_expectation(const struct scenario *scenario,
                                        const struct expectation *expectation, bool is_objective,
                                        struct error *error)
{
    struct metric_ref ref;
    struct suggestion nearest;
    const char *statistic;
    if (!expectation_resolve(expectation, &ref, &statistic)) {
        if (!validate_failover_cause_name(scenario, expectation, error))
            return false;
        /* Suggest a known metric with a similar name. Try with the statistic appended too, because
         * it may be part of a metric's name, as in "leaders.count". A misspelling beats a guess. */
        const char *name = expectation->metric;
        metric_resolve(name, &ref, &nearest);
        if (is_objective)
            suggest_try(&nearest, NEEDLESS_OBJECTIVE);
        if (statistic && !nearest.is_synonym && !suggest_is_spelling(&nearest)) {
            struct suggestion whole = {.word = str("%s.%s", name, statistic)};
            metric_resolve(whole.word, &ref, &whole);
            if (!suggest_nearest(&nearest) || suggest_is_spelling(&whole)) {
                name = whole.word;
                nearest = whole;
            }
        }
        return refuse_at(error, scenario, &expectation->place,
                         "unknown metric \"%s\"" TERMINAL_HINT(" (see raftsim list metrics)") "%s",
                         name, hint_for_unknown_metric(expectation, &nearest).text);
    }
    if (statistic && !statistic_known(statistic))
        return refuse_at(error, scenario, &expectation->place,
                         "unknown statistic \"%s\": expected min, max, mean, count, first, last, "
                         "or a percentile such as p50, p99 or p999",
                         statistic);
    if (ref.metric->kind == METRIC_REQUEST && statistic &&
        metric_list_contains("first last", statistic))
        return refuse_at(error, scenario, &expectation->place,
                         "requests have no \"%s\": use min, max, mean, count or a percentile",
                         statistic);
    if (is_objective && judges_only_best_runs(expectation, ref.metric, statistic))
        return refuse_at(
            error, scenario, &expectation->place,
            "%s of %s judges only the best runs; use min, or a low percentile such as p1",
            statistic, expectation->metric);
    if (!is_objective && !expectation_is_measured(scenario, expectation, &ref))
        return refuse_at(
            error, scenario, &expectation->place,
            "a run that stops at its failover cannot check this expectation; remove it, or remove "
            "all expectations by setting '%sexpect={}'",
            strncmp(expectation->place.path, "$.sweep", strlen("$.sweep")) == 0 ? "sweep." : "");
    return validate_bound_units(scenario, expectation, unit_of_statistic(ref.metric, statistic),
                                error);
}

static bool validate_rule_name(const struct scenario *scenario, const struct place *place,
                               const char *rule, struct error *error)
{
    struct suggestion nearest = {.word = rule};
    for (size_t i = 0; i < invariant_count(); i++) {
        if (strcmp(invariant_at(i)->name, rule) == 0)
            return true;
        suggest_try(&nearest, invariant_at(i)->name);
    }
    if (strstr(place->path, "continue_after"))
        suggest_try(&nearest, UNTIL_LOSS);
    return refuse_at(error, scenario, place, "unknown rule \"%s\"%s", rule,
                     suggest_hint(&nearest).text);
}

/* Returns false, with an error, unless an expectation on "safety" is "holds" or "broken:RULE" with
 * a known rule. Expectations with other keys pass. */
static bool validate_safety_expectation(const struct scenario *scenario,
                                        const struct expectation *expectation, struct error *error)
{
    const char *word = expectation->word;
    bool safety = strcmp(expectation->metric, "safety") == 0;
    /* Only "safety" values other than "holds" need a check; the parser has validated the rest. */
    if (!safety || strcmp(word, "holds") == 0)
        return true;
    if (strncmp(word, BROKEN, strlen(BROKEN)) != 0)
        return refuse_at(error, scenario, &expectation->place,
                         "expected \"holds\" or \"broken:RULE\", got \"%s\"", word);
    const char *rule = word + strlen(BROKEN);
    return strcmp(rule, LIBRARY_FAILED) == 0 ||
           validate_rule_name(scenario, &expectation->place, rule, error);
}

static bool uses_first_or_last(const struct expectation *expectation)
{
    struct metric_ref ref;
    const char *statistic;
    return !expectation->word && expectation_resolve(expectation, &ref, &statistic) && statistic &&
           (strcmp(statistic, "first") == 0 || strcmp(statistic, "last") == 0);
}

/* Refuses, in a sweep expectation or objective, what makes sense only for a single run. That is:
 * expecting a violation ("broken:RULE"), checking linearizability, and the statistics "first" and
 * "last", because the runs of a sweep have no order. */
static bool validate_for_sweep(const struct scenario *scenario,
                               const struct expectation *expectation, struct error *error)
{
    if (uses_first_or_last(expectation))
        return refuse_at(error, scenario, &expectation->place,
                         "expected a statistic of all runs, such as min, max, mean or p99; "
                         "\"first\" and \"last\" belong in the top-level \"expect\"");
    if (strcmp(expectation->text, "linearizable") == 0)
        return refuse_at(error, scenario, &expectation->place,
                         "linearizability is checked per run; move it to the top-level \"expect\"");
    if (expectation->word && strcmp(expectation->word, "holds") != 0)
        return refuse_at(error, scenario, &expectation->place,
                         "a sweep can only expect \"holds\", got \"%s\"; put a violation that "
                         "every run must have in the top-level \"expect\"",
                         expectation->word);
    return true;
}

bool objectives_check_measurable(const struct scenario *scenario, struct error *error)
{
    for (uint32_t i = 0; i < scenario->objectives.count; i++) {
        const struct expectation *objective = &scenario->objectives.items[i];
        struct metric_ref ref;
        const char *statistic;
        if (expectation_resolve(objective, &ref, &statistic) &&
            !expectation_is_measured(scenario, objective, &ref))
            return refuse_at(error, scenario, &objective->place,
                             "a run that stops at its failover cannot measure this objective");
    }
    return true;
}

static bool validate_harm_name(const struct scenario *scenario, const struct given_name *harm,
                               struct error *error)
{
    struct suggestion nearest = {.word = harm->name};
    if (harm_find(harm->name) < HARM_COUNT)
        return true;
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        suggest_try(&nearest, harm_at(id)->name);
    return refuse_at(error, scenario, &harm->place, "unknown harm \"%s\"%s", harm->name,
                     suggest_hint(&nearest).text);
}

/* Returns false, with an error, if `given` is not a valid name for its list. The list of expected
 * harms takes harm names, and the other lists take the names of safety rules. */
static bool validate_harm_or_rule_name(const struct scenario *scenario,
                                       const struct given_names *list,
                                       const struct given_name *given, struct error *error)
{
    if (list == &scenario->expected_harms)
        return validate_harm_name(scenario, given, error);
    if (list == &scenario->continue_after && strcmp(given->name, UNTIL_LOSS) == 0)
        return true;
    if (list == &scenario->accept && strcmp(given->name, LIBRARY_FAILED) == 0)
        return refuse_at(error, scenario, &given->place,
                         "cannot accept %s, because a run cannot continue after it", given->name);
    return validate_rule_name(scenario, &given->place, given->name, error);
}

static bool validate_expectation(const struct scenario *scenario, const struct expectations *list,
                                 const struct expectation *expectation, struct error *error)
{
    bool is_objective = list == &scenario->objectives;
    bool ok = expectation->word
                  ? validate_safety_expectation(scenario, expectation, error)
                  : (is_objective && objective_is_needless(expectation)) ||
                        validate_metric_expectation(scenario, expectation, is_objective, error);
    return ok && (list == &scenario->expect || validate_for_sweep(scenario, expectation, error));
}

bool expectations_check(struct scenario *scenario, struct error *error)
{
    const struct given_names *names[] = {&scenario->expected_harms, &scenario->continue_after,
                                         &scenario->accept};
    const struct expectations *lists[] = {&scenario->objectives, &scenario->expect,
                                          &scenario->sweep_expect};
    struct error_list *errors = &scenario->errors;
    struct error one;
    for (size_t k = 0; k < countof(names); k++)
        for (uint32_t i = 0; i < names[k]->count && !error_list_is_full(errors); i++)
            if (!validate_harm_or_rule_name(scenario, names[k], &names[k]->items[i], &one))
                error_list_add(errors, &names[k]->items[i].place, &one, error);
    for (size_t k = 0; k < countof(lists); k++)
        for (uint32_t i = 0; i < lists[k]->count && !error_list_is_full(errors); i++)
            if (!validate_expectation(scenario, lists[k], &lists[k]->items[i], &one))
                error_list_add(errors, &lists[k]->items[i].place, &one, error);
    return errors->count == 0;
}

static bool check_shares_in(const struct scenario *scenario, const struct expectations *list,
                            struct error *error)
{
    for (uint32_t i = 0; i < list->count; i++) {
        const struct expectation *one = &list->items[i];
        struct metric_ref ref;
        const char *statistic;
        if (one->word || !expectation_resolve(one, &ref, &statistic) ||
            unit_of_statistic(ref.metric, statistic) != UNIT_FRACTION)
            continue;
        for (const struct bound *bound = one->bounds; bound < one->bounds + one->bound_count;
             bound++)
            if (bound->number > 1 || bound->number < 0)
                return refuse_at(
                    error, scenario, &one->place,
                    "%s is a fraction from 0 to 1: expected a bound such as \"<= 5%%\", got \"%s\"",
                    one->text, bound->text);
    }
    return true;
}

bool expectations_check_shares(const struct scenario *scenario, struct error *error)
{
    return check_shares_in(scenario, &scenario->objectives, error) &&
           check_shares_in(scenario, &scenario->expect, error) &&
           check_shares_in(scenario, &scenario->sweep_expect, error);
}
