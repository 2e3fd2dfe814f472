#include "sim/live/compare/page.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/show/grid.h"
#include "sim/show/notes.h"
#include "sim/show/objectives.h"
#include "sim/show/terminal/outcome.h"
#include "sim/show/terminal/page.h"
#include "sim/show/times.h"

static const char *format_metric_value(const struct live_metric *metric, double number)
{
    if (isinf(number))
        return "unfinished";
    if (metric->kind == LIVE_METRIC_COUNTER)
        return str_number(number, number < 10 ? 2 : 1);
    return result_time_text((struct result_time){.known = true, .ms = number});
}

static const char *format_mean_or_median(const struct live_metric *metric,
                                         const struct metric_sample_list *samples)
{
    return format_metric_value(metric, metric->kind == LIVE_METRIC_COUNTER
                                           ? mean_with_confidence(samples).value
                                           : quantile_with_confidence(samples, 50).value);
}

/* ---- the verdict ---- */

/* Returns the relative difference, such as " (4 % more)" or " (2.3 times as much)". Returns "" if
 * it is infinite, as for a comparison with 0 or an unfinished outage. */
static const char *relative_difference(const struct distance *distance)
{
    double share = distance->share, percent = 100 * fabs(share);
    if (isinf(share))
        return "";
    if (share >= 1)
        return str(" (%s times as much)", str_number(share + 1, share < 9));
    return str(" (%s %% %s)", str_number(percent, percent < 1), share < 0 ? "less" : "more");
}

static const char *describe_differing_statistic(const struct live_metric *metric,
                                                const struct distance *distance)
{
    const char *quantile = distance->percent == 50 ? "median" : str("p%" PRIu64, distance->percent);
    return str("the %s is %s in real runs, against %s in the simulation%s",
               distance->percent ? quantile : "mean", format_metric_value(metric, distance->real),
               format_metric_value(metric, distance->simulated), relative_difference(distance));
}

/* Returns how many real and how many simulated samples of metric `at` are outliers. */
static const char *describe_tail_difference(const struct live_study *study, size_t at)
{
    const struct live_metric *metric = live_metric_at(at);
    const struct distance *distance = &study->distances[at];
    const char *what = isinf(distance->tail.from)
                           ? "did not end"
                           : str("%s %s or more", distance->tail.real == 1 ? "is" : "are",
                                 format_metric_value(metric, distance->tail.from));
    return str("%s of %s real samples %s, compared with %s of %s simulated samples",
               str_count(distance->tail.real), str_count(study->real[at].count), what,
               str_count(distance->tail.simulated), str_count(study->simulated[at].count));
}

/* Returns a clause that says that users would not notice the difference, or "" if they might. */
static const char *describe_unchanged_service(const struct live_study *study)
{
    struct strs agreeing = {0};
    for (size_t i = 0; i < LIVE_METRICS; i++) {
        if (!live_metric_at(i)->felt || !live_study_is_metric_judged(study, i))
            continue;
        if (strcmp(live_study_metric_verdict(study, i), "agrees") != 0)
            return "";
        strs_add(&agreeing, live_metric_at(i)->words);
    }
    return IF(agreeing.count, "; no difference was found in %s", strs_join(agreeing, " or "));
}

/* Returns how the metric behind the verdict differs, and which failover phase differs most. */
static const char *describe_main_difference(const struct live_study *study)
{
    const struct live_metric *metric = live_metric_at(study->culprit);
    const struct distance *distance = &study->distances[study->culprit];
    return str("the real runs differ%s in %s: %s%s%s%s", IF(study->slight, " slightly"),
               metric->words,
               distance->by_tail ? describe_tail_difference(study, study->culprit)
                                 : describe_differing_statistic(metric, distance),
               IF(study->slight, "; no figure differs by %.0f %% or more", 100 * SLIGHT_SHARE),
               IF(study->phase < LIVE_METRICS, "; the \"%s\" phase differs most",
                  live_metric_at(study->phase)->words),
               describe_unchanged_service(study));
}

/* Returns why the verdict is undecided: the machine's timing noise can explain a difference, or
 * could hide one. Also returns what the user can do. */
static const char *describe_noise_verdict(const struct live_study *study)
{
    const struct distance *distance = &study->distances[study->culprit];
    bool waits_when_calm =
        study->calm_noise_ms > value_ms(study->lateness.max_ns).number + study->slack_ms;
    const char *advice =
        waits_when_calm
            ? "Real clients wait longer even without faults, so either the machine is "
              "busy or the simulation is missing a delay"
            : str("Use a quieter machine%s", study->most_at_once > 1 ? " or lower --jobs" : "");
    return str("on this machine, noise %s difference in %s. %s",
               distance->shifted || distance->tail.found ? "can explain the" : "could hide a",
               live_metric_at(study->culprit)->words, advice);
}

/* Returns the smallest difference in failover time and client wait that these runs could have
 * detected. */
static const char *detectable_difference(const struct live_study *study)
{
    struct strs limits = {0};
    for (size_t i = 0; i < LIVE_METRICS; i++) {
        const struct live_metric *metric = live_metric_at(i);
        double resolution = study->distances[i].resolution;
        if (!live_study_is_metric_judged(study, i) || isinf(resolution) ||
            (metric->kind != LIVE_METRIC_FAILOVER &&
             i != live_metric_index_by_name("client.outage_ms")))
            continue;
        strs_add(&limits, str("%s in %s", format_metric_value(metric, resolution), metric->words));
    }
    if (!limits.count)
        return "no figure differs, but no failover or client wait could be measured";
    return str("these runs could have detected a difference of %s", strs_join(limits, " or "));
}

const char *live_study_describe_verdict(const struct live_study *study)
{
    switch (study->agreement) {
    case AGREEMENT_UNSAFE:
        return str("a safety rule was violated in %s of the real runs, first at %s",
                   str_count(study->verdicts[VERDICT_SAFETY]), text_of(&study->unsafe));
    case AGREEMENT_LATE:
        return str(
            "the machine was too busy in %s of %s runs, so their timings are unreliable. Use "
            "a quieter machine or lower --jobs",
            str_count(study->spoiled), str_count(study->done));
    case AGREEMENT_OBJECTIVE:
        return str("in the real runs, %s",
                   objective_reason_text(deciding_objective(&study->all.objectives)));
    case AGREEMENT_HARM:
        return sweep_harms_text(&study->all);
    case AGREEMENT_OUTCOME:
    case AGREEMENT_OTHER_FAULTS:
        return str("no simulated seed shares the outcome of %zu of %s%s", study->unshared_count,
                   str_counted(study->outcome_count, "real run"),
                   IF(study->agreement == AGREEMENT_OTHER_FAULTS,
                      ", but fewer than %d seeds drew the same faults, which is too few to tell",
                      OUTCOME_SEEDS_MIN));
    case AGREEMENT_DIFFERS:
        return describe_main_difference(study);
    case AGREEMENT_TOO_FEW:
        return str("nothing differs so far, but a verdict needs %d completed failovers (or runs "
                   "without a failover) and has only %" PRIu64,
                   SAMPLES_ENOUGH, live_study_sample_count(study));
    case AGREEMENT_NOISY:
        return describe_noise_verdict(study);
    case AGREEMENT_AGREES:
        break;
    }
    return str("the real runs agree with the simulation; %s", detectable_difference(study));
}

struct judgement live_study_judgement(const struct live_study *study)
{
    int status = live_verdict_exit_status(study->agreement);
    enum judgement_word word = judgement_word_for(status, sweep_light(&study->all, status));
    const char *warning = IF(word == JUDGED_WARN, "%s; ", sweep_warning(&study->all).reason);
    struct subject subject = {0};
    if (study->agreement == AGREEMENT_OBJECTIVE)
        subject = subject_of_objective(NULL, deciding_objective(&study->all.objectives));
    else if (word == JUDGED_WARN || study->agreement == AGREEMENT_HARM)
        subject = sweep_warning(&study->all).subject;
    return judgement_about(subject, word, str("%s%s", warning, live_study_describe_verdict(study)));
}

/* ---- the table ---- */

static void add_metric_row(const struct live_study *study, size_t at, struct grid *grid)
{
    const struct live_metric *metric = live_metric_at(at);
    const struct distance *distance = &study->distances[at];
    GRID_ROW(grid, str("%s%s", metric->kind == LIVE_METRIC_PHASE ? "  " : "", metric->words),
             str_count(study->real[at].count), format_mean_or_median(metric, &study->real[at]),
             format_mean_or_median(metric, &study->simulated[at]));
    if (!metric->criterion)
        return;
    GRID_CELL(grid, metric->kind == LIVE_METRIC_COUNTER
                        ? ""
                        : format_metric_value(metric, distance->noise));
    GRID_CELL(grid, live_study_metric_verdict(study, at),
              .paint = distance->differs ? PAINT_BAD
                       : distance->noisy ? PAINT_WARN
                                         : PAINT_NONE);
}

/* Adds a table of the real and simulated value of each judged metric. A failover's phases are
 * listed only if the failover differs. Adds nothing if scheduling delays spoiled every real run. */
static void add_comparison_table(const struct live_study *study, struct doc *doc)
{
    struct grid grid = {.columns = {{.title = ""},
                                    {"samples", .right = true, .optional = true},
                                    {"real", .right = true},
                                    {"simulated", .right = true},
                                    {"noise", .right = true, .optional = true},
                                    {.title = ""}}};
    if (study->spoiled == study->done)
        return;
    doc_print(doc, "\n");
    bool whole_differs = false;
    for (size_t i = 0; i < LIVE_METRICS; i++) {
        bool phase = live_metric_at(i)->kind == LIVE_METRIC_PHASE;
        whole_differs = phase ? whole_differs : study->distances[i].differs;
        if (phase ? whole_differs && live_study_can_compare_metric(study, i)
                  : live_study_is_metric_judged(study, i))
            add_metric_row(study, i, &grid);
    }
    doc_grid(doc, &grid);
    DOC_SAY(doc, "Times are medians, and counts are means. The cold start is not compared.");
    doc_print(doc, "\n");
}

/* Returns sentences on the real runs: their verdicts, concurrency and scheduling delays, the harms
 * that could not be checked, and the settings that were overridden. */
static const char *describe_real_runs(const struct live_study *study)
{
    static const char *const words[VERDICT_COUNT] = {
        [VERDICT_SAFETY] = "broke a safety rule",
        [VERDICT_LIVENESS] = "elected no leader despite having a quorum",
        [VERDICT_EXPECTATION] = "failed a check",
        [VERDICT_UNDECIDED] = "ended undecided",
        [VERDICT_PASS] = "passed"};
    struct strs counts = {0};
    for (enum verdict verdict = VERDICT_PASS; verdict >= VERDICT_SAFETY; verdict--)
        if (study->verdicts[verdict])
            strs_add(&counts, str("%s %s", str_count(study->verdicts[verdict]), words[verdict]));
    const char *concurrency = study->most_at_once > 1
                                  ? str("Up to %u ran in parallel", study->most_at_once)
                                  : "They ran one at a time";
    return str("Of the real runs, %s. %s; %s. Steal time was %.0f %%.%s%s%s%s",
               strs_join(counts, ", "), concurrency, describe_scheduling_delays(&study->lateness),
               100 * study->steal_share,
               IF(study->spoiled && study->spoiled < study->done,
                  " The results exclude %s with even longer scheduling delays.",
                  str_counted(study->spoiled, "run")),
               describe_unchecked_harms(study->unchecked_harms),
               describe_live_overrides(&study->plan.changes),
               describe_overridden_defaults(study->plan.server, study->scenario));
}

/* Prints the verdict's caveats. Also reports the harms of the real runs, such as
 * a long outage, because the real and the simulated cluster can agree and both be broken. */
static void add_caveats(const struct live_study *study, struct doc *doc)
{
    enum light light = sweep_light(&study->all, live_verdict_exit_status(study->agreement));
    if (light == LIGHT_RED && study->agreement != AGREEMENT_HARM)
        DOC_SAY(doc, sweep_harms_text(&study->all), .label = "harms in the real runs: ");
    DOC_SAY(
        doc,
        IF(study->unexpected_runs > 0,
           "In %s of %s real runs a process refused a request or exited unexpectedly, which the "
           "results may not show. To list these events, do a single run with --seed %" PRIu64 ".",
           str_count(study->unexpected_runs), str_count(study->done), study->unexpected_seed));
    DOC_SAY(doc,
            IF(study->unseen_stalls > 0,
               "Outages and failovers are not compared. In %.0f %% of the simulated runs the "
               "outage begins with a stalled leader, which %s does not log%s.",
               100 * study->unseen_stalls, study->plan.server->system->name,
               study->plan.server->system->has_topics ? "" : ". Add a client that writes often"));
}

static const char *describe_shares(const struct live_study *study)
{
    uint64_t fewest = UINT64_MAX, most = 0;
    for (size_t i = 0; i < study->outcome_count; i++) {
        fewest = min_u64(fewest, study->outcomes[i].sharing);
        most = max_u64(most, study->outcomes[i].sharing);
    }
    return str("Each real outcome occurs in %s%s of %s simulated seeds.", str_count(fewest),
               IF(most > fewest, " to %s", str_count(most)), str_count(study->outcomes->seeds));
}

void live_study_write_report(const struct live_study *study, struct doc *doc)
{
    struct head head = {.judgement = live_study_judgement(study), .faults_of = study->scenario};
    head.ran =
        str("%s: %s%s real run%s of %s, compared with %s simulated runs", study->scenario->name,
            str_count(study->done), IF(study->done < study->runs, " of %s", str_count(study->runs)),
            IF(study->runs != 1, "s"), describe_server(study->plan.server),
            str_count(study->simulated_runs));
    objective_rows_add(&head.objectives, &study->all.objectives, NULL);
    head_print(&head, doc);
    DOC_SAY(doc, settings_words(study->scenario));
    add_caveats(study, doc);
    notes_print(study->scenario, NULL, doc);
    if (study->unshared) {
        DOC_SAY(doc, str("Below is the real run of seed %" PRIu64 ". %s",
                         study->unshared->real_seed, outcome_describe(study->unshared)));
        outcome_print(study->unshared, study->scenario, doc);
    } else if (study->outcome_count) {
        DOC_SAY(doc, describe_shares(study));
    }
    add_comparison_table(study, doc);
    DOC_SAY(doc, describe_real_runs(study));
    times_print(&study->times, doc);
}
