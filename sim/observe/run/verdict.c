#include "sim/observe/run/verdict.h"

#include <stdio.h>
#include <string.h>

#include "sim/base/text.h"
#include "sim/observe/measure/metric.h"

static const char broken[] = "broken:";

const char *verdict_name(enum verdict verdict)
{
#define X(id, name, status) name,
    static const char *const names[] = {VERDICTS(X)};
#undef X
    return names[verdict];
}

int verdict_status(enum verdict verdict)
{
#define X(id, name, status) status,
    static const int statuses[] = {VERDICTS(X)};
#undef X
    return statuses[verdict];
}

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

static enum unit unit_of(const struct metric *metric, const char *statistic)
{
    return statistic && strcmp(statistic, "count") == 0 ? UNIT_COUNT : metric->unit;
}

void value_text(char *text, size_t size, const struct metric *metric, const char *statistic,
                struct value value)
{
    if (!value.known)
        snprintf(text, size, "null");
    else if (unit_of(metric, statistic) == UNIT_MS)
        snprintf(text, size, "%s ms", short_number(value.number, 1).text);
    else
        snprintf(text, size, "%s", short_number(value.number, 6).text);
}

struct episodes_metric episodes_metric(const char *metric)
{
    struct episodes_metric total;
    snprintf(total.name, sizeof total.name, "%.*s.total_ms", (int)strcspn(metric, "."), metric);
    return total;
}

void missing_text(char *text, size_t size, const struct metric_ref *ref, uint64_t episodes,
                  bool unended)
{
    bool failover = ref->metric->kind != METRIC_RUN && !ref->startup;
    snprintf(text, size, "%s",
             unended                     ? "it did not end"
             : failover && episodes == 0 ? "no failover happened"
                                         : "it did not happen");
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
    return metric_resolve(expectation->metric, ref, NULL);
}

static bool check_units(const struct scenario *scenario, const struct expectation *expectation,
                        enum unit unit, struct error *error)
{
    bool time = unit == UNIT_MS;
    for (uint32_t i = 0; i < expectation->bound_count; i++) {
        const struct bound *bound = &expectation->bounds[i];
        if (bound->share && unit != UNIT_FRACTION)
            return refuse_at(error, scenario, &expectation->place,
                             "%s is no fraction: expected a bound such as \"<= %s\", got \"%s\"",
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

static bool check_metric(const struct scenario *scenario, const struct expectation *expectation,
                         struct error *error)
{
    struct metric_ref ref;
    struct suggestion nearest;
    const char *statistic;
    if (!expectation_resolve(expectation, &ref, &statistic)) {
        metric_resolve(expectation->metric, &ref, &nearest);
        return refuse_at(error, scenario, &expectation->place, "no metric is called \"%s\"%s",
                         expectation->metric, suggest_hint(&nearest).text);
    }
    if (statistic && !statistic_known(statistic))
        return refuse_at(error, scenario, &expectation->place,
                         "no statistic is called \"%s\": expected min, max, mean, count, first, "
                         "last, p1, p5, p10, p25, p50, p75, p90, p95, p99 or p999",
                         statistic);
    if (!metric_is_measured(ref.metric, scenario) ||
        (scenario->until_failover && expectation->window > 0))
        return refuse_at(
            error, scenario, &expectation->place,
            "a run that stops at its failover cannot check this; remove it, or all with the change "
            "'%sexpect={}'",
            strncmp(expectation->place.path, "$.sweep", strlen("$.sweep")) == 0 ? "sweep." : "");
    return check_units(scenario, expectation, unit_of(ref.metric, statistic), error);
}

static bool check_rule(const struct scenario *scenario, const struct place *place, const char *rule,
                       struct error *error)
{
    struct suggestion nearest = {.word = rule};
    for (size_t i = 0; i < invariant_count(); i++) {
        if (strcmp(invariant_at(i)->name, rule) == 0)
            return true;
        suggest_try(&nearest, invariant_at(i)->name);
    }
    if (strstr(place->path, "continue_after"))
        suggest_try(&nearest, UNTIL_LOSS);
    return refuse_at(error, scenario, place, "no rule is called \"%s\"%s", rule,
                     suggest_hint(&nearest).text);
}

static bool check_word(const struct scenario *scenario, const struct expectation *expectation,
                       struct error *error)
{
    const char *word = expectation->word;
    bool safety = strcmp(expectation->metric, "safety") == 0;
    if (!safety || strcmp(word, "holds") == 0) /* reading has refused all other words */
        return true;
    if (strncmp(word, broken, strlen(broken)) != 0)
        return refuse_at(error, scenario, &expectation->place,
                         "expected \"holds\" or \"broken:RULE\", got \"%s\"", word);
    const char *rule = word + strlen(broken);
    return strcmp(rule, LIBRARY_FAILED) == 0 ||
           check_rule(scenario, &expectation->place, rule, error);
}

static bool check_all(const struct scenario *scenario, const struct expectations *expectations,
                      struct error *error)
{
    for (uint32_t i = 0; i < expectations->count; i++) {
        const struct expectation *expectation = &expectations->items[i];
        if (!(expectation->word ? check_word : check_metric)(scenario, expectation, error))
            return false;
    }
    return true;
}

static bool is_of_one_run(const struct expectation *expectation)
{
    struct metric_ref ref;
    const char *statistic;
    return !expectation->word && expectation_resolve(expectation, &ref, &statistic) && statistic &&
           (strcmp(statistic, "first") == 0 || strcmp(statistic, "last") == 0);
}

/* What one run breaks, and must break, another may not: that is expected of each. Runs have no
 * order, so nothing is the first of them. */
static bool check_sweep(const struct scenario *scenario, struct error *error)
{
    for (uint32_t i = 0; i < scenario->sweep_expect.count; i++) {
        const struct expectation *expectation = &scenario->sweep_expect.items[i];
        if (is_of_one_run(expectation))
            return refuse_at(error, scenario, &expectation->place,
                             "expected a statistic of all runs, such as min, max, mean or p99; the "
                             "first and the last stand in \"expect\"");
        if (strcmp(expectation->text, "linearizable") == 0)
            return refuse_at(error, scenario, &expectation->place,
                             "expected it of each run, in \"expect\"");
        if (expectation->word && strcmp(expectation->word, "holds") != 0)
            return refuse_at(error, scenario, &expectation->place,
                             "expected \"holds\" of a sweep, got \"%s\"; what each run must break "
                             "stands in \"expect\"",
                             expectation->word);
    }
    return true;
}

bool expectations_check(const struct scenario *scenario, struct error *error)
{
    for (uint32_t i = 0; i < scenario->continue_count; i++) {
        const struct rule_name *rule = &scenario->continue_after[i];
        if (strcmp(rule->name, UNTIL_LOSS) != 0 &&
            !check_rule(scenario, &rule->place, rule->name, error))
            return false;
    }
    return check_all(scenario, &scenario->expect, error) &&
           check_all(scenario, &scenario->sweep_expect, error) && check_sweep(scenario, error);
}

/* ---- what came of it ---- */

static struct finding *add_finding(struct run *run, const struct expectation *expectation)
{
    run->findings = make_room(run->findings, &run->finding_room, (size_t)run->finding_count + 1,
                              sizeof *run->findings);
    struct finding *finding = &run->findings[run->finding_count++];
    *finding = (struct finding){.expectation = expectation};
    return finding;
}

static void leave_unchecked(struct finding *finding)
{
    finding->unchecked = true;
    snprintf(finding->got_text, sizeof finding->got_text, "not checked");
}

static void judge_word(struct run *run, const struct expectation *expectation)
{
    const struct judge *judge = &run->cluster->stream->judge;
    struct finding *finding = add_finding(run, expectation);
    bool safety = strcmp(expectation->metric, "safety") == 0;
    const char *wanted = strncmp(expectation->word, broken, strlen(broken)) == 0
                             ? expectation->word + strlen(broken)
                             : NULL;
    const struct invariant *rule = safety && wanted ? invariant_find(wanted) : NULL;
    bool linearizable = strcmp(expectation->metric, "linearizable") == 0;
    if (!cluster_knows(run->cluster, linearizable ? KNOWS_ANSWERS : rule ? rule->needs : 0)) {
        leave_unchecked(finding);
        return;
    }
    if (safety) {
        const struct judge *named = wanted ? stream_find_break(run->cluster->stream, wanted) : NULL;
        finding->held = wanted ? named != NULL : !judge->broken;
        judge = named ? named : judge;
        snprintf(finding->got_text, sizeof finding->got_text, "%s%s",
                 judge->broken ? broken : "holds", judge->broken ? judge->rule : "");
        return;
    }
    if (linearizable) {
        finding->held = strcmp(expectation->word, run->linearizable) == 0;
        snprintf(finding->got_text, sizeof finding->got_text, "%s", run->linearizable);
        return;
    }
    finding->held = run->liveness_absent == (strncmp(expectation->word, "absent", 6) == 0);
    bool owed = run->liveness_absent || run->liveness_holds;
    snprintf(finding->got_text, sizeof finding->got_text, "%s",
             run->liveness_absent ? "absent"
             : owed               ? "holds"
                                  : "not required");
}

/* Names are looked up once a plan, not once a run. */
static void find_asked(struct run *run)
{
    const struct scenario *scenario = run->scenario;
    const struct expectations *expect = &scenario->expect;
    if (run->asked && run->asked_by == scenario->digest)
        return;
    run->asked = make_room(run->asked, &run->asked_room, expect->count + 1u, sizeof *run->asked);
    run->asked_by = scenario->digest;
    for (uint32_t i = 0; i < expect->count; i++) {
        const char *statistic;
        bool known = expect->items[i].word ||
                     expectation_resolve(&expect->items[i], &run->asked[i].ref, &statistic);
        must(known);
        run->asked[i].whole = !expect->items[i].word && !statistic;
    }
}

static void explain_missing(struct run *run, const struct asked *asked, bool unended,
                            struct finding *finding)
{
    struct metric_ref total;
    struct samples episodes = {0};
    const struct expectation *expectation = finding->expectation;
    if (metric_resolve(episodes_metric(expectation->metric).name, &total, NULL))
        episodes = measure_samples(run->measures, &total, expectation->window);
    missing_text(finding->got_text, sizeof finding->got_text, &asked->ref,
                 episodes.count + episodes.unended, unended);
}

static void judge_bounds(struct run *run, const struct expectation *expectation)
{
    const struct asked *asked = &run->asked[expectation - run->scenario->expect.items];
    const char *statistic = asked->whole ? NULL : expectation->statistic;
    struct samples samples = measure_samples(run->measures, &asked->ref, expectation->window);
    struct value value = sample_statistic(&samples, statistic);
    for (uint32_t i = 0; i < expectation->bound_count; i++) {
        struct finding *finding = add_finding(run, expectation);
        finding->bound = &expectation->bounds[i];
        if (!measure_is_seen(run->measures, &asked->ref)) {
            leave_unchecked(finding);
            continue;
        }
        finding->got = value;
        finding->held = bound_holds(finding->bound, value);
        if (value.known)
            value_text(finding->got_text, sizeof finding->got_text, asked->ref.metric, statistic,
                       value);
        else
            explain_missing(run, asked, samples.unended > 0, finding);
    }
}

static void judge_expectations(struct run *run)
{
    const struct expectations *expect = &run->scenario->expect;
    run->finding_count = run->missed_count = 0;
    find_asked(run);
    for (uint32_t i = 0; i < expect->count; i++)
        (expect->items[i].word ? judge_word : judge_bounds)(run, &expect->items[i]);
    for (uint32_t i = 0; i < run->finding_count; i++)
        run->missed_count += !run->findings[i].held && !run->findings[i].unchecked;
}

/* A known failure that is expected, and that came, is none. */
static bool is_expected(const struct run *run, const char *metric)
{
    for (uint32_t i = 0; i < run->finding_count; i++) {
        const struct finding *finding = &run->findings[i];
        if (finding->held && finding->expectation->word &&
            strcmp(finding->expectation->metric, metric) == 0)
            return true;
    }
    return false;
}

/* ---- no leader in the whole run ---- */

/* Does the expectation hold only where nobody leads: leaders.count == 0, or a start that never
 * ended? */
static bool expects_no_leader(const struct finding *finding)
{
    const struct expectation *expectation = finding->expectation;
    if (!finding->held || expectation->window > 0)
        return false;
    if (expectation->word)
        return strcmp(expectation->metric, "liveness") == 0
                   ? strncmp(expectation->word, "absent", 6) == 0
                   : strncmp(expectation->word, broken, strlen(broken)) == 0;
    const struct bound *bound = finding->bound;
    bool zero = finding->got.known && !(finding->got.number > 0) &&
                (bound->op == BOUND_EQ || bound->op == BOUND_LE || bound->op == BOUND_LT);
    return (strncmp(expectation->metric, "startup.", 8) == 0 && bound->op == BOUND_NULL) ||
           (zero && (strcmp(expectation->text, "leaders.count") == 0 ||
                     strcmp(expectation->text, "availability") == 0));
}

/* Such a run shows nothing of elections, unless its scenario says that there is none. */
static bool nobody_led(struct run *run)
{
    const struct term_begun *terms;
    uint32_t count = measures_terms(run->measures, &terms);
    uint64_t until_ns;
    for (uint32_t i = 0; i < count; i++)
        if (terms[i].leader)
            return false;
    for (uint32_t i = 0; i < run->finding_count; i++)
        if (expects_no_leader(&run->findings[i]))
            return false;
    const char *why = liveness_needs(&run->liveness, run->cluster, &until_ns);
    struct short_text whole = short_duration(run->simulated_ns);
    if (why)
        snprintf(run->why, sizeof run->why,
                 "no leader was elected in %s; a longer run would not help: %s", whole.text, why);
    else
        snprintf(run->why, sizeof run->why,
                 "no leader was elected in %s; a run of %s or more can judge whether one should "
                 "have been",
                 whole.text, short_duration((until_ns / NS_PER_S + 1) * NS_PER_S).text);
    return true;
}

static bool has_unchecked(struct run *run)
{
    for (uint32_t i = 0; i < run->finding_count; i++)
        if (run->findings[i].unchecked) {
            snprintf(run->why, sizeof run->why,
                     "%.120s was not checked: these processes do not show it",
                     run->findings[i].expectation->text);
            return true;
        }
    return false;
}

static bool is_undecided(struct run *run)
{
    const struct cluster_state *cluster = run->cluster;
    if (run->end == RUN_MISSED_TARGET) {
        const struct item *item = &run->scenario->items[cluster->missed_item - 1];
        snprintf(run->why, sizeof run->why, "%s, %s at %s, hit nothing", item->place.path,
                 item->action->name, short_at(cluster->now_ns).text);
        return true;
    }
    if (run->end != RUN_LIMIT)
        return has_unchecked(run) || (run->end == RUN_DURATION && nobody_led(run));
    if (run->pace.kind != PACE_GOOD)
        pace_text(&run->pace, cluster->now_ns, run->why, sizeof run->why);
    else if (cluster->popped >= cluster->event_limit)
        snprintf(run->why, sizeof run->why,
                 "the limit of %s events was reached at %s; --max-events sets it",
                 short_count(cluster->event_limit).text, short_at(cluster->now_ns).text);
    else
        snprintf(run->why, sizeof run->why,
                 "the scenario has no duration, and the limit of %s simulated was reached",
                 short_duration(cluster->end_ns).text);
    return true;
}

void verdict_find(struct run *run)
{
    judge_expectations(run);
    bool undecided = is_undecided(run);
    if (run->cluster->stream->judge.broken && !is_expected(run, "safety"))
        run->verdict = VERDICT_SAFETY;
    else if (run->liveness_absent && !is_expected(run, "liveness"))
        run->verdict = VERDICT_LIVENESS;
    else if (run->end == RUN_MISSED_TARGET ||
             strcmp(run->linearizable, "unknown") ==
                 0) /* what did not happen was not put to the test */
        run->verdict = VERDICT_UNDECIDED;
    else if (run->missed_count > 0)
        run->verdict = VERDICT_EXPECTATION;
    else
        run->verdict = undecided ? VERDICT_UNDECIDED : VERDICT_PASS;
}
