#include "sim/analysis/live/page.h"

#include <inttypes.h>
#include <math.h>

#include "sim/show/notes.h"
#include "sim/show/objectives.h"
#include "sim/show/terminal/page.h"
#include "sim/show/times.h"

static struct short_text format_metric_value(const struct figure *figure, double number)
{
    if (isinf(number))
        return (struct short_text){"unfinished"};
    if (figure->kind == FIGURE_COUNT)
        return short_number(number, number < 10 ? 2 : 1);
    return result_time_text((struct result_time){.known = true, .ms = number});
}

static struct figure_value quantile_or_mean(const struct figure *figure,
                                            const struct figure_samples *samples, uint64_t percent)
{
    return figure->kind == FIGURE_COUNT ? figure_mean(samples) : figure_quantile(samples, percent);
}

/* ---- the verdict ---- */

/* Appends the relative difference, such as " (4 % more)" or " (2.3 times as much)". Appends nothing
 * if it is infinite, as for a comparison with 0 or an unfinished outage. */
static void add_relative_difference(const struct distance *distance, struct text *text)
{
    double share = distance->share, percent = 100 * fabs(share);
    struct short_text number = short_number(percent, percent < 1);
    if (isinf(share))
        return;
    if (share >= 1)
        text_add(text, " (%s times as much)", short_number(share + 1, share < 9).text);
    else
        text_add(text, " (%s %% %s)", number.text, share < 0 ? "less" : "more");
}

static void describe_differing_statistic(const struct figure *figure,
                                         const struct distance *distance, struct text *text)
{
    if (distance->percent == 0 || distance->percent == 50)
        text_add(text, distance->percent ? "the median" : "the mean");
    else
        text_add(text, "the p%" PRIu64, distance->percent);
    text_add(text, " is %s in real runs, against %s in the simulation",
             format_metric_value(figure, distance->real).text,
             format_metric_value(figure, distance->simulated).text);
    add_relative_difference(distance, text);
}

static void describe_tail_difference(const struct live_study *study, size_t at, struct text *text)
{
    const struct figure *figure = figure_at(at);
    const struct distance *distance = &study->distances[at];
    text_add(text, "%s of %s real samples ", short_count(distance->tail.real).text,
             short_count(study->real[at].count).text);
    if (isinf(distance->tail.from))
        text_add(text, "did not end");
    else
        text_add(text, "%s %s or more", distance->tail.real == 1 ? "is" : "are",
                 format_metric_value(figure, distance->tail.from).text);
    text_add(text, ", compared with %s of %s simulated samples",
             short_count(distance->tail.simulated).text,
             short_count(study->simulated[at].count).text);
}

static void describe_main_difference(const struct live_study *study, struct text *text)
{
    const struct figure *figure = figure_at(study->culprit);
    const struct distance *distance = &study->distances[study->culprit];
    text_add(text, "in %s: ", figure->words);
    if (distance->tail.found && (!distance->shifted || fabs(distance->share) < SLIGHT_SHARE))
        describe_tail_difference(study, study->culprit, text);
    else
        describe_differing_statistic(figure, distance, text);
    if (study->slight)
        text_add(text, "; no figure differs by %.0f %% or more", 100 * SLIGHT_SHARE);
    if (study->phase < FIGURES)
        text_add(text, "; the \"%s\" phase differs most", figure_at(study->phase)->words);
}

static void add_noise_reason(const struct live_study *study, struct text *text)
{
    const struct distance *distance = &study->distances[study->culprit];
    text_add(text, "on this machine: noise %s difference in %s. ",
             distance->shifted || distance->tail.found ? "can explain the" : "could hide a",
             figure_at(study->culprit)->words);
    if (study->calm_noise_ms > value_ms(study->lateness.max_ns).number + study->slack_ms)
        text_add(text, "Real clients wait longer even without faults, so either the machine is "
                       "busy or the simulation is missing a delay");
    else
        text_add(text, "Use a quieter machine%s",
                 study->most_at_once > 1 ? " or lower --jobs" : "");
}

/* Appends the smallest difference in failover time and client wait that these runs could have
 * detected. */
static void add_detectable_difference(const struct live_study *study, struct text *text)
{
    bool any = false;
    for (size_t i = 0; i < FIGURES; i++) {
        const struct figure *figure = figure_at(i);
        double resolution = study->distances[i].resolution;
        if (!live_study_judges_figure(study, i) || isinf(resolution) ||
            (figure->kind != FIGURE_WHOLE && i != figure_index_by_name("client.outage_ms")))
            continue;
        text_add(text, "%s %s in %s",
                 any ? " or" : "these runs could have detected a difference of",
                 format_metric_value(figure, resolution).text, figure->words);
        any = true;
    }
    if (!any)
        text_add(text, "no figure differs, but no failover or client wait could be measured");
}

/* Appends the reason for the verdict, such as which metric differs and by how much. */
void live_study_reason(const struct live_study *study, struct text *text)
{
    switch (study->agreement) {
    case AGREEMENT_UNSAFE:
        text_add(text, "in %s of the real runs, first at %s",
                 short_count(study->verdicts[VERDICT_SAFETY]).text, text_of(&study->unsafe));
        break;
    case AGREEMENT_LATE:
        text_add(text,
                 "in %s of %s runs, so their timings are unreliable. Use a quieter machine or "
                 "lower --jobs",
                 short_count(study->spoiled).text, short_count(study->done).text);
        break;
    case AGREEMENT_OBJECTIVE:
        text_add(text, "in the real runs");
        break;
    case AGREEMENT_HARM:
        sweep_harms_text(&study->all, text);
        break;
    case AGREEMENT_DIFFERS:
        describe_main_difference(study, text);
        break;
    case AGREEMENT_TOO_FEW:
        text_add(text,
                 "nothing differs so far, but a verdict needs %d completed failovers (or runs "
                 "without a failover) and has only %" PRIu64,
                 SAMPLES_ENOUGH, live_study_sample_count(study));
        break;
    case AGREEMENT_NOISY:
        add_noise_reason(study, text);
        break;
    case AGREEMENT_AGREES:
        add_detectable_difference(study, text);
        break;
    }
}

/* ---- the table ---- */

static void add_metric_row(const struct live_study *study, size_t at, struct doc *doc)
{
    const struct figure *figure = figure_at(at);
    const struct distance *distance = &study->distances[at];
    text_add(doc_row(doc, ""), "%s%s", figure->kind == FIGURE_PHASE ? "  " : "", figure->words);
    doc_cell(doc, short_count(study->real[at].count).text);
    doc_cell(
        doc,
        format_metric_value(figure, quantile_or_mean(figure, &study->real[at], 50).value).text);
    doc_cell(doc,
             format_metric_value(figure, quantile_or_mean(figure, &study->simulated[at], 50).value)
                 .text);
    if (!figure->criterion)
        return;
    doc_cell(doc,
             figure->kind == FIGURE_COUNT ? "" : format_metric_value(figure, distance->noise).text);
    doc_cell(doc, live_study_figure_verdict(study, at));
    doc_paint(doc, distance->differs ? PAINT_BAD : distance->noisy ? PAINT_WARN : PAINT_NONE);
}

static void add_comparison_table(const struct live_study *study, struct doc *doc)
{
    static const struct doc_column columns[] = {
        {"", .at = 0},
        {"samples", .at = 30, .narrow = DOC_HIDDEN, .right = true},
        {"real", .at = 42, .narrow = 32, .right = true},
        {"simulated", .at = 54, .narrow = 43, .right = true},
        {"noise", .at = 64, .narrow = DOC_HIDDEN, .right = true},
        {"", .at = 67, .narrow = 45},
        {0}};
    if (study->spoiled == study->done)
        return;
    doc_print(doc, "\n");
    doc_table(doc, columns);
    bool whole_differs = false;
    for (size_t i = 0; i < FIGURES; i++) {
        bool phase = figure_at(i)->kind == FIGURE_PHASE;
        whole_differs = phase ? whole_differs : study->distances[i].differs;
        if (phase ? whole_differs && live_study_has_figure(study, i)
                  : live_study_judges_figure(study, i))
            add_metric_row(study, i, doc);
    }
    text_add(doc_paragraph(doc, "", 0),
             "Times are medians, and counts are means. The cold start is not compared.");
    doc_print(doc, "\n");
}

static void add_run_summary(const struct live_study *study, struct text *text)
{
    static const char *const words[VERDICT_COUNT] = {
        [VERDICT_SAFETY] = "broke a safety rule",
        [VERDICT_LIVENESS] = "elected no leader despite having a quorum",
        [VERDICT_EXPECTATION] = "failed a check",
        [VERDICT_UNDECIDED] = "ended undecided",
        [VERDICT_PASS] = "passed"};
    const char *gap = "Of the real runs, ";
    for (enum verdict verdict = VERDICT_PASS; verdict >= VERDICT_SAFETY; verdict--)
        if (study->verdicts[verdict]) {
            text_add(text, "%s%s %s", gap, short_count(study->verdicts[verdict]).text,
                     words[verdict]);
            gap = ", ";
        }
    if (study->most_at_once > 1)
        text_add(text, ". Up to %u ran in parallel; ", study->most_at_once);
    else
        text_add(text, ". They ran one at a time; ");
    describe_scheduling_delays(&study->lateness, text);
    text_add(text, ". Steal time was %.0f %%.", 100 * study->steal_share);
    if (study->spoiled && study->spoiled < study->done)
        text_add(text, " The results exclude %s with even longer scheduling delays.",
                 short_counted(study->spoiled, "run").text);
    describe_unchecked_harms(study->unchecked_harms, text);
    describe_live_overrides(&study->plan.changes, text);
}

/* Prints the verdict. Also prints any harm seen in the real runs, because the real and the
 * simulated cluster can agree and both be broken. */
static void add_verdict(const struct live_study *study, struct doc *doc)
{
    enum light light = sweep_light(&study->all, agreement_status(study->agreement));
    doc_print(doc, "\n%s%s%s%s", doc_colour(doc, light_paint(light)),
              agreement_headline(study->agreement), study->slight ? " SLIGHTLY" : "",
              doc_colour(doc, PAINT_NONE));
    if (light == LIGHT_AMBER)
        sweep_amber_text(&study->all, doc_paragraph(doc, sweep_amber_separator(&study->all), 0));
    live_study_reason(
        study, doc_paragraph(doc, light == LIGHT_AMBER ? "" : "   ", light == LIGHT_AMBER ? 4 : 0));
    if (light == LIGHT_RED && study->agreement != AGREEMENT_HARM)
        sweep_harms_text(&study->all, doc_paragraph(doc, "harms in the real runs: ", 0));
    if (study->incidents > 0)
        text_add(
            doc_paragraph(doc, "", 0),
            "In %s of %s real runs a process refused a request or exited unexpectedly, which the "
            "results may not show. To list these events, do a single run with --seed %" PRIu64 ".",
            short_count(study->incidents).text, short_count(study->done).text,
            study->incident_seed);
    if (study->unseen_stalls > 0)
        text_add(doc_paragraph(doc, "", 0),
                 "Outages and failovers are not compared. In %.0f %% of the simulated runs the "
                 "outage begins with a stalled leader, which %s does not log%s.",
                 100 * study->unseen_stalls, study->plan.server->system->name,
                 study->plan.server->system->has_topics ? "" : ". Add a client that writes often");
}

/* Writes the text report that compares the real runs with the simulated ones. */
void live_study_page(const struct live_study *study, struct doc *doc)
{
    struct text *text = doc_paragraph(doc, "", 0);
    text_add(text, "%s: %s", study->scenario->name, short_count(study->done).text);
    if (study->done < study->runs)
        text_add(text, " of %s", short_count(study->runs).text);
    text_add(text, " real run%s of ", study->runs == 1 ? "" : "s");
    describe_server(study->plan.server, text);
    text_add(text, ", compared with %s simulated runs", short_count(study->simulated_runs).text);
    settings_words(study->scenario, doc_paragraph(doc, "", 0));
    add_verdict(study, doc);
    objectives_write(&study->all.objectives, NULL, doc);
    notes_print(study->scenario, NULL, doc);
    add_comparison_table(study, doc);
    add_run_summary(study, doc_paragraph(doc, "", 0));
    times_print(&study->times, doc);
}
