#include "sim/analysis/live/page.h"

#include <inttypes.h>
#include <math.h>

#include "sim/show/notes.h"
#include "sim/show/objectives.h"
#include "sim/show/terminal/outcome.h"
#include "sim/show/terminal/page.h"
#include "sim/show/times.h"

static struct short_text format_metric_value(const struct live_metric *metric, double number)
{
    if (isinf(number))
        return (struct short_text){"unfinished"};
    if (metric->kind == LIVE_METRIC_COUNTER)
        return short_number(number, number < 10 ? 2 : 1);
    return result_time_text((struct result_time){.known = true, .ms = number});
}

static struct metric_estimate
mean_if_counter_else_quantile(const struct live_metric *metric,
                              const struct metric_sample_list *samples, uint64_t percent)
{
    return metric->kind == LIVE_METRIC_COUNTER ? mean_with_confidence(samples)
                                               : quantile_with_confidence(samples, percent);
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

static void describe_differing_statistic(const struct live_metric *metric,
                                         const struct distance *distance, struct text *text)
{
    if (distance->percent == 0 || distance->percent == 50)
        text_add(text, distance->percent ? "the median" : "the mean");
    else
        text_add(text, "the p%" PRIu64, distance->percent);
    text_add(text, " is %s in real runs, against %s in the simulation",
             format_metric_value(metric, distance->real).text,
             format_metric_value(metric, distance->simulated).text);
    add_relative_difference(distance, text);
}

/* Appends how many real and how many simulated samples of metric `at` are outliers. */
static void describe_tail_difference(const struct live_study *study, size_t at, struct text *text)
{
    const struct live_metric *metric = live_metric_at(at);
    const struct distance *distance = &study->distances[at];
    text_add(text, "%s of %s real samples ", short_count(distance->tail.real).text,
             short_count(study->real[at].count).text);
    if (isinf(distance->tail.from))
        text_add(text, "did not end");
    else
        text_add(text, "%s %s or more", distance->tail.real == 1 ? "is" : "are",
                 format_metric_value(metric, distance->tail.from).text);
    text_add(text, ", compared with %s of %s simulated samples",
             short_count(distance->tail.simulated).text,
             short_count(study->simulated[at].count).text);
}

/* Appends how the metric behind the verdict differs, and which failover phase differs most. */
static void describe_main_difference(const struct live_study *study, struct text *text)
{
    const struct live_metric *metric = live_metric_at(study->culprit);
    const struct distance *distance = &study->distances[study->culprit];
    text_add(text, "the real runs differ%s in %s: ", study->slight ? " slightly" : "",
             metric->words);
    if (distance->tail.found && (!distance->shifted || fabs(distance->share) < SLIGHT_SHARE))
        describe_tail_difference(study, study->culprit, text);
    else
        describe_differing_statistic(metric, distance, text);
    if (study->slight)
        text_add(text, "; no figure differs by %.0f %% or more", 100 * SLIGHT_SHARE);
    if (study->phase < LIVE_METRICS)
        text_add(text, "; the \"%s\" phase differs most", live_metric_at(study->phase)->words);
}

/* Appends why the verdict is undecided: the machine's timing noise can explain a difference, or
 * could hide one. Also appends what the user can do. */
static void describe_noise_verdict(const struct live_study *study, struct text *text)
{
    const struct distance *distance = &study->distances[study->culprit];
    text_add(text, "on this machine, noise %s difference in %s. ",
             distance->shifted || distance->tail.found ? "can explain the" : "could hide a",
             live_metric_at(study->culprit)->words);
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
    for (size_t i = 0; i < LIVE_METRICS; i++) {
        const struct live_metric *metric = live_metric_at(i);
        double resolution = study->distances[i].resolution;
        if (!live_study_is_metric_judged(study, i) || isinf(resolution) ||
            (metric->kind != LIVE_METRIC_FAILOVER &&
             i != live_metric_index_by_name("client.outage_ms")))
            continue;
        text_add(text, "%s %s in %s",
                 any ? " or" : "these runs could have detected a difference of",
                 format_metric_value(metric, resolution).text, metric->words);
        any = true;
    }
    if (!any)
        text_add(text, "no figure differs, but no failover or client wait could be measured");
}

void live_study_describe_verdict(const struct live_study *study, struct text *text)
{
    switch (study->agreement) {
    case AGREEMENT_UNSAFE:
        text_add(text, "a safety rule was violated in %s of the real runs, first at %s",
                 short_count(study->verdicts[VERDICT_SAFETY]).text, text_of(&study->unsafe));
        break;
    case AGREEMENT_LATE:
        text_add(text,
                 "the machine was too busy in %s of %s runs, so their timings are unreliable. Use "
                 "a quieter machine or "
                 "lower --jobs",
                 short_count(study->spoiled).text, short_count(study->done).text);
        break;
    case AGREEMENT_OBJECTIVE:
        text_add(text, "in the real runs, ");
        text_add(text, "%s", objective_reason_text(deciding_objective(&study->all.objectives)));
        break;
    case AGREEMENT_HARM:
        text_add(text, "%s", sweep_harms_text(&study->all));
        break;
    case AGREEMENT_OUTCOME:
    case AGREEMENT_OTHER_FAULTS:
        text_add(text, "no simulated seed shares the outcome of %zu of %s", study->unshared_count,
                 short_counted(study->outcome_count, "real run").text);
        if (study->agreement == AGREEMENT_OTHER_FAULTS)
            text_add(text,
                     ", but fewer than %d seeds drew the same faults, which is too few to tell",
                     OUTCOME_SEEDS_MIN);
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
        describe_noise_verdict(study, text);
        break;
    case AGREEMENT_AGREES:
        text_add(text, "the real runs agree with the simulation; ");
        add_detectable_difference(study, text);
        break;
    }
}

struct judgement live_study_judgement(const struct live_study *study)
{
    int status = live_verdict_exit_status(study->agreement);
    struct judgement judgement = {.word =
                                      judgement_word_for(status, sweep_light(&study->all, status))};
    if (judgement.word == JUDGED_WARN) {
        text_add(&judgement.reason, "%s", sweep_describe_pass_warning(&study->all));
        text_add(&judgement.reason, "; ");
    }
    live_study_describe_verdict(study, &judgement.reason);
    return judgement;
}

/* ---- the table ---- */

static void add_metric_row(const struct live_study *study, size_t at, struct doc *doc)
{
    const struct live_metric *metric = live_metric_at(at);
    const struct distance *distance = &study->distances[at];
    text_add(doc_row(doc, ""), "%s%s", metric->kind == LIVE_METRIC_PHASE ? "  " : "",
             metric->words);
    doc_cell(doc, short_count(study->real[at].count).text);
    doc_cell(doc, format_metric_value(
                      metric, mean_if_counter_else_quantile(metric, &study->real[at], 50).value)
                      .text);
    doc_cell(doc,
             format_metric_value(
                 metric, mean_if_counter_else_quantile(metric, &study->simulated[at], 50).value)
                 .text);
    if (!metric->criterion)
        return;
    doc_cell(doc, metric->kind == LIVE_METRIC_COUNTER
                      ? ""
                      : format_metric_value(metric, distance->noise).text);
    doc_cell(doc, live_study_metric_verdict(study, at));
    doc_paint(doc, distance->differs ? PAINT_BAD : distance->noisy ? PAINT_WARN : PAINT_NONE);
}

/* Adds a table of the real and simulated value of each judged metric. A failover's phases are
 * listed only if the failover differs. Adds nothing if scheduling delays spoiled every real run. */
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
    for (size_t i = 0; i < LIVE_METRICS; i++) {
        bool phase = live_metric_at(i)->kind == LIVE_METRIC_PHASE;
        whole_differs = phase ? whole_differs : study->distances[i].differs;
        if (phase ? whole_differs && live_study_can_compare_metric(study, i)
                  : live_study_is_metric_judged(study, i))
            add_metric_row(study, i, doc);
    }
    text_add(doc_paragraph(doc, "", 0),
             "Times are medians, and counts are means. The cold start is not compared.");
    doc_print(doc, "\n");
}

/* Appends sentences on the real runs: their verdicts, concurrency and scheduling delays, the harms
 * that could not be checked, and the settings that were overridden. */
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
    text_add(text, "%s", describe_scheduling_delays(&study->lateness));
    text_add(text, ". Steal time was %.0f %%.", 100 * study->steal_share);
    if (study->spoiled && study->spoiled < study->done)
        text_add(text, " The results exclude %s with even longer scheduling delays.",
                 short_counted(study->spoiled, "run").text);
    text_add(text, "%s", describe_unchecked_harms(study->unchecked_harms));
    text_add(text, "%s", describe_live_overrides(&study->plan.changes));
    text_add(text, "%s", describe_overridden_defaults(study->plan.server, study->scenario));
}

/* Prints the verdict's caveats. Also reports the harms of the real runs, such as
 * a long outage, because the real and the simulated cluster can agree and both be broken. */
static void add_caveats(const struct live_study *study, struct doc *doc)
{
    enum light light = sweep_light(&study->all, live_verdict_exit_status(study->agreement));
    if (light == LIGHT_RED && study->agreement != AGREEMENT_HARM)
        text_add(doc_paragraph(doc, "harms in the real runs: ", 0), "%s",
                 sweep_harms_text(&study->all));
    if (study->unexpected_runs > 0)
        text_add(
            doc_paragraph(doc, "", 0),
            "In %s of %s real runs a process refused a request or exited unexpectedly, which the "
            "results may not show. To list these events, do a single run with --seed %" PRIu64 ".",
            short_count(study->unexpected_runs).text, short_count(study->done).text,
            study->unexpected_seed);
    if (study->unseen_stalls > 0)
        text_add(doc_paragraph(doc, "", 0),
                 "Outages and failovers are not compared. In %.0f %% of the simulated runs the "
                 "outage begins with a stalled leader, which %s does not log%s.",
                 100 * study->unseen_stalls, study->plan.server->system->name,
                 study->plan.server->system->has_topics ? "" : ". Add a client that writes often");
}

static void describe_shares(const struct live_study *study, struct text *text)
{
    uint64_t fewest = UINT64_MAX, most = 0;
    for (size_t i = 0; i < study->outcome_count; i++) {
        fewest = min_u64(fewest, study->outcomes[i].sharing);
        most = max_u64(most, study->outcomes[i].sharing);
    }
    text_add(text, "Each real outcome occurs in %s", short_count(fewest).text);
    if (most > fewest)
        text_add(text, " to %s", short_count(most).text);
    text_add(text, " of %s simulated seeds.", short_count(study->outcomes->seeds).text);
}

void live_study_write_report(const struct live_study *study, struct doc *doc)
{
    struct judgement judgement = live_study_judgement(study);
    judgement_print(&judgement, doc);
    judgement_close(&judgement);
    struct text *text = doc_paragraph(doc, "", 0);
    text_add(text, "%s: %s", study->scenario->name, short_count(study->done).text);
    if (study->done < study->runs)
        text_add(text, " of %s", short_count(study->runs).text);
    text_add(text, " real run%s of ", study->runs == 1 ? "" : "s");
    text_add(text, "%s", describe_server(study->plan.server));
    text_add(text, ", compared with %s simulated runs", short_count(study->simulated_runs).text);
    text_add(doc_paragraph(doc, "", 0), "%s", settings_words(study->scenario));
    add_caveats(study, doc);
    objectives_write(&study->all.objectives, NULL, doc);
    notes_print(study->scenario, NULL, doc);
    if (study->unshared) {
        text = doc_paragraph(doc, "", 0);
        text_add(text, "Below is the real run of seed %" PRIu64 ". ", study->unshared->real_seed);
        text_add(text, "%s", outcome_describe(study->unshared));
        outcome_print(study->unshared, study->scenario, doc);
    } else if (study->outcome_count) {
        describe_shares(study, doc_paragraph(doc, "", 0));
    }
    add_comparison_table(study, doc);
    add_run_summary(study, doc_paragraph(doc, "", 0));
    times_print(&study->times, doc);
}
