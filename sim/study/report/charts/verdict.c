/* Charts the metric of the objective, check or harm that decided a bad verdict, with its limits. If
 * the runs have no samples of such a metric, a bar shows the figure that the verdict gives. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/statistics.h"
#include "sim/observe/harms/churn.h"
#include "sim/observe/harms/outages.h"
#include "sim/show/objectives.h"
#include "sim/study/compare/limit_charts.h"
#include "sim/study/report/chart.h"

struct charted {
    const char *title;                /* NULL: there is nothing to chart */
    const char *metric;               /* of a harm */
    const struct expectation *limits; /* or the check or objective */
    const struct objective_answer *objective;
    struct value value;     /* the figure that the verdict gives */
    const char *value_text; /* NULL: `value` is a number of runs */
};

/* The harm's own metric is Raft's, which says nothing about a partition or a client. */
static const char *metric_of_harm(enum harm_id id, const struct harm_sign *sign)
{
    struct flow_id who;
    if (is_partition_churn(id, sign) || (id == HARM_long_outage && sign->subject))
        return harm_at(id)->partition_metric;
    if (id == HARM_not_survived && find_flow_not_survived(sign, &who))
        return who.kind == FLOW_PARTITION ? harm_at(id)->partition_metric : RESULTS_WAIT;
    return harm_at(id)->metric;
}

/* A stored run does not say whose harm it had, but the worst one was run again. */
static struct charted charted_for_harm(const struct study *study, enum harm_id id)
{
    const struct harm_runs *runs = &study->sweep.harms[id];
    struct charted subject = {str_capital(harm_at(id)->title), harm_at(id)->metric,
                              .value = value_of((double)runs->runs)};
    uint32_t of_anyone =
        HARM_BIT(not_survived) |
        (study->sweep.results.topics ? HARM_BIT(term_churn) | HARM_BIT(long_outage) : 0);
    if (!harms_have(of_anyone, id))
        return subject;
    const struct account *account = &study->worst->account;
    subject.metric = metric_of_harm(id, &account->signs[id]);
    if (!harms_have(account->harms, id)) /* another version stored it */
        return (struct charted){subject.title, .value = subject.value};
    if (starts_with(subject.metric, "partition."))
        subject.title = str("%s: partitions", subject.title);
    else if (id == HARM_term_churn)
        subject.title = str("%s%s", subject.title, chart_raft_suffix(study));
    return subject;
}

static struct charted find_subject(const struct study *study)
{
    const struct sweep *sweep = &study->sweep;
    const struct sweep_grounds grounds = sweep_grounds(&study->sweep);
    const struct objective_answer *objective = grounds.objective;
    const struct expectation_result *check = grounds.check;
    if (grounds.harm < HARM_COUNT)
        return charted_for_harm(study, grounds.harm);
    if (objective)
        return (struct charted){str("Objective: %s", objective_name_text(objective)),
                                .limits = objective->objective, objective, objective->value,
                                objective->value_text};
    if (check)
        return (struct charted){str("Check: %s", check->expectation->text),
                                .limits = check->expectation, .value = check->got, check->got_text};
    if (grounds.group)
        return (struct charted){str_capital(sweep_group_failure(sweep, grounds.group)),
                                .limits = sweep_group_check(sweep, grounds.group),
                                .value = value_of((double)grounds.group->runs)};
    return (struct charted){sweep->excused ? "Clients kept asking a faulty node" : NULL,
                            RESULTS_WAIT, .value = value_of((double)sweep->excused)};
}

static bool is_in_distribution_chart(const struct study *study, const struct expectation *objective)
{
    struct latency latency = chart_latency(study);
    free(latency.samples.items);
    return latency.samples.count && !objective->window &&
           is_on_scale_of_samples(objective->statistic) &&
           strcmp(latency.metric, objective->metric) == 0;
}

static void add_limits(const struct charted *subject, const char *statistic,
                       struct diagram *diagram)
{
    for (uint32_t i = 0; subject->limits && i < subject->limits->bound_count; i++) {
        const struct bound *limit = &subject->limits->bounds[i];
        bool decided = subject->objective && subject->objective->limit == limit;
        chart_limit(diagram, statistic, limit,
                    decided ? objective_state_name(subject->objective->state) : "", BLACK);
        diagram->x.to = fmax(diagram->x.to, limit->number);
    }
}

/* Times that never ended are drawn as long as they had lasted. */
static struct drawn_samples pooled_points(const struct study *study, const struct metric_ref *ref,
                                          size_t *unended)
{
    struct pooled pooled = pool_samples(study->sweep.pool, ref);
    struct drawn_samples samples = {.items = pooled.items, .all = pooled.all};
    for (size_t i = 0; i < pooled.all; i++)
        if (isfinite(pooled.items[i]))
            samples.items[samples.count++] = pooled.items[i];
    if (samples.count > 1)
        statistics_sort(samples.items, samples.count);
    *unended = pooled.all - pooled.ended;
    return samples;
}

static void add_mark(struct diagram *diagram, const struct drawn_samples *samples, const char *name,
                     uint64_t percent)
{
    double value = percent ? sample_at(samples, percent) : samples->items[0];
    if (isfinite(value))
        diagram_mark(
            diagram, (double[]){value, (double)percent}, VERMILION,
            str("%s %s", name, diagram->x.time ? str_span_ms(value) : str_number(value, 4)));
}

/* Returns false if the subject has no metric whose samples can be drawn against its limits. */
static bool find_metric(const struct charted *subject, struct metric_ref *ref,
                        const char **statistic)
{
    const struct expectation *limits = subject->limits;
    if (!limits)
        return subject->metric && metric_resolve(subject->metric, ref, NULL);
    if (limits->word || !expectation_resolve(limits, ref, statistic) ||
        !is_on_scale_of_samples(*statistic))
        return false;
    return subject->objective ? subject->objective->has_seed
                              : !limits->window && ref->metric->kind != METRIC_REQUEST;
}

static void add_curve(const struct study *study, const struct charted *subject,
                      struct diagram *diagram)
{
    struct metric_ref ref;
    const char *statistic = NULL;
    size_t unended = 0;
    if (!find_metric(subject, &ref, &statistic))
        return;
    const struct metric *metric = ref.metric;
    struct drawn_samples samples = subject->objective ? objective_points(study, subject->objective)
                                                      : pooled_points(study, &ref, &unended);
    if (samples.count) {
        const char *name = str("%.*s", (int)strcspn(metric->help, ".;"), metric->help);
        series_percentiles(diagram_add(diagram, SERIES_LINE, VERMILION, name), &samples);
        text_add(&diagram->title, "%s",
                 metric->kind == METRIC_EPISODE || starts_with(metric->name, "outage.")
                     ? chart_raft_suffix(study)
                     : "");
        text_add(&diagram->note, "%s", IF(unended, ", %s unfinished", str_count(unended)));
        diagram->x = (struct axis){
            .label = str("%s%s", metric->name, IF(metric->kind == METRIC_RUN, " per run")),
            .time = metric->unit == UNIT_MS,
            .whole = metric->unit == UNIT_COUNT,
            .to = samples.items[samples.count - 1]};
        diagram->y = (struct axis){.label = "percentile (%)", .to = 103};
        bool lower = metric->worse == WORSE_LOWER;
        if (!subject->value_text || !chart_mark_percentile(diagram, statistic, subject->value,
                                                           subject->value_text, VERMILION))
            add_mark(diagram, &samples, unended ? "p50 at least" : "p50", 50);
        add_mark(diagram, &samples, str("%s%s", lower ? "min" : "max", IF(unended, " at least")),
                 lower ? 0 : 100);
        add_limits(subject, statistic, diagram);
    }
    free(samples.items);
}

static void add_bar(const struct study *study, const struct charted *subject,
                    struct diagram *diagram)
{
    enum { HEIGHT = 90 };
    const char *words = subject->value_text;
    diagram->height = HEIGHT;
    diagram->y = (struct axis){.label = "", .lanes = true, .from = 99, .to = 100};
    if (words) {
        diagram->x = (struct axis){.label = "value", .time = subject->limits->bounds[0].time};
        add_limits(subject, NULL, diagram);
    } else {
        diagram->x = (struct axis){.label = "runs", .whole = true, .to = (double)study->sweep.runs};
        words = sweep_runs_text(&study->sweep, (uint64_t)subject->value.number);
    }
    bar_add(diagram, diagram->y.to, subject->value, VERMILION, words);
}

static void fill_verdict_chart(const struct study *study, struct diagram *diagram)
{
    const struct charted subject = find_subject(study);
    if (!subject.title || (subject.objective && is_in_distribution_chart(study, subject.limits)))
        return;
    text_add(&diagram->title, "%s", subject.title);
    chart_note(study, diagram);
    add_curve(study, &subject, diagram);
    if (!diagram->count)
        add_bar(study, &subject, diagram);
    diagram->x.to = diagram->x.to > 0 ? diagram->x.to * 1.06 : 1;
}

const struct chart chart_verdict = {
    .name = "verdict",
    .caption = "The result that decided the verdict. A time that never ended is a lower bound.",
    .place = PLACE_LEAD,
    .answers = ANSWERS_WHAT,
    .fill = fill_verdict_chart,
};
