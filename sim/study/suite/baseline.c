/* Checks one scenario of a test suite against the baseline file next to it. */
#include <inttypes.h>
#include <stdlib.h>

#include "sim/study/baseline/baseline.h"
#include "sim/study/batch/batch.h"
#include "sim/study/suite/charts.h"
#include "sim/study/suite/faults.h"
#include "sim/study/suite/parts.h"
#include "sim/study/sweep/page.h"

/* Finds the seeds that both the sweep and the baseline check need, so that they run only once. */
static void find_shared_seeds(struct suite_case *one)
{
    const struct runs *runs = one->baseline->runs;
    if (!one->seeds)
        return;
    uint64_t first = max_u64(runs->first, suite_seed_of(one, one->first_job + 1));
    uint64_t last = min_u64(runs->last, suite_seed_of(one, one->first_job + one->seeds));
    one->first_shared = first;
    one->shared = first <= last ? last - first + 1 : 0;
}

static void add_refusal(struct suite_case *one, enum suite_kind kind, const char *sentence)
{
    suite_add_failure(one, kind, SUITE_OF_BASELINE, sentence)->detail =
        copy_text(str("    %s\n", sentence));
}

void suite_baseline_open(struct suite *suite, struct suite_case *one)
{
    /* The check ignores --strict: that flag would make the scenario differ from the saved one, and
     * turn old harms into new failures. */
    struct error error;
    if (suite->quick || one->swarm || !baseline_exists(one->scenario.file))
        return;
    one->has_baseline = true;
    one->baseline = allocate(1, sizeof *one->baseline);
    one->gated = allocate(1, sizeof *one->gated);
    one->baseline->now = one->gated;
    one->baseline->settings = &suite->lenient;
    one->baseline->may_add_seeds = !suite->runs;
    one->baseline->stall_ns = suite->stall_ns;
    one->baseline->exercised = &suite->exercised;
    if (variant_read(one->gated, one->scenario.file, NULL, &suite->lenient, &error) &&
        baseline_check_open(one->baseline, &error)) {
        runs_prepare(one->baseline->runs);
        find_shared_seeds(one);
        return;
    }
    add_refusal(one, SUITE_REFUSED, error.text);
    suite_baseline_close(one);
}

void suite_baseline_close(struct suite_case *one)
{
    if (!one->baseline)
        return;
    baseline_check_close(one->baseline);
    free(one->baseline);
    one->baseline = NULL;
}

/* Returns the seed that best shows the regression, or UINT64_MAX if no run became worse. */
static uint64_t worst_seed(const struct baseline_check *check)
{
    const struct harm_comparison *harms = &check->change.harms;
    if (check->verdict <= VERDICT_LIVENESS)
        return check->failed_seed;
    if (harms->verdict == RATING_WORSE || harms->verdict == RATING_UNSURE)
        return harms->rows[harms_headline_row(harms)].seed;
    const struct comparison *deciding = check->change.deciding;
    return deciding->worse == WORSE_LOWER ? deciding->fell.seed : deciding->rose.seed;
}

/* Sets one->change to a one-word rating against the baseline. Unless the runs are identical or
 * unsafe, also describes what changed in one->change_words. */
static void describe_change_from_baseline(struct suite_case *one)
{
    const struct baseline_check *check = one->baseline;
    const struct change_verdict *change = &check->change;
    bool identical = check->same_runs && check->verdict == VERDICT_PASS;
    bool is_open = check->verdict == VERDICT_UNDECIDED && change->rating != RATING_MIXED;
    one->change = identical ? "identical" : rating_name(is_open ? RATING_UNSURE : change->rating);
    if (identical || change->rating == RATING_UNSAFE)
        return;
    const struct harm_comparison *harms = &change->harms;
    const struct side_name name = baseline_side_name(check, check->before);
    const char *before = name.phrase;
    one->compared_with = name.label;
    const char *words = change->reason ? describe_change_reason(change, before).reason
                        : harms->verdict != RATING_SAME
                            ? harm_change_text(harms, harms_headline_row(harms), before)
                            : compare_text(change->deciding);
    if (is_open && change_has_risk(change))
        words = JOIN("; ", describe_untested_settings(&change->unexercised),
                     text_of(&change->unguarded));
    bool gone = harms->gone && check->verdict == VERDICT_PASS;
    one->change_words =
        copy_text(JOIN("; ", words, IF(gone, "a symptom that the scenario checks for is gone")));
}

/* Prints a failed run that the baseline check found, with its seed and a replay command.
 * The scenario's own sweep may not include that seed. */
static void print_failed_run(const struct suite *suite, const struct suite_case *one,
                             struct doc *doc)
{
    uint64_t seed = worst_seed(one->baseline);
    doc_print(doc, "    %s at seed %" PRIu64 " of the baseline\n",
              sweep_failure_words(one->baseline->verdict), seed);
    const char *verify = IF(one->baseline->verdict == VERDICT_NONDETERMINISTIC, "--verify");
    suite_command_line("again", JOIN(" ", suite_seed_command(suite, one, seed), verify), doc);
}

static const char *save_command(const struct suite *suite, const struct suite_case *one)
{
    return str("%s%s", suite_command(suite, one, "baseline save"),
               baseline_save_flags(one->baseline));
}

/* Returns the details of a failed baseline check, with commands to run next. The caller frees
 * it. */
static char *describe_failure(const struct suite *suite, const struct suite_case *one)
{
    enum verdict verdict = one->baseline->verdict;
    const struct stability *stability = &one->baseline->change.stability[1];
    if (stability_verdict(stability) <= VERDICT_SAFETY) /* no seed of the scenario shows it */
        return copy_text(str("    %s\n", stability->failure.why));
    struct doc doc = {.columns = COLUMNS_USUAL};
    if (verdict <= VERDICT_LIVENESS) {
        print_failed_run(suite, one, &doc);
    } else {
        const struct judgement told = judge_change_from_baseline(one->baseline);
        baseline_write_changes(one->baseline, &told, &doc);
        suite_command_line("again", suite_command(suite, one, "baseline check"), &doc);
        suite_command_line("accept", save_command(suite, one), &doc);
    }
    return doc_take(&doc);
}

/* Returns a short name for the failure: why the check is undecided, or else what became worse. */
static const char *failure_key(const struct baseline_check *check)
{
    if (check->why)
        return check->why;
    return check->verdict == VERDICT_EXPECTATION ? baseline_worst_regression_text(check) : "";
}

static char *copy_unless_empty(const char *words)
{
    return words && *words ? copy_text(words) : NULL;
}

bool suite_baseline_try_judge(const struct suite *suite, struct suite_case *one)
{
    struct baseline_check *check = one->baseline;
    /* The check is incomplete if a worker died, which is already recorded as a failure. */
    if (!check || !runs_are_complete(check->runs)) {
        suite_baseline_close(one);
        return true;
    }
    runs_finish(check->runs);
    baseline_check_judge(check, suite->tolerance);
    suite_faults_note(one);
    if (one->saved_cluster)
        one->accept_command = copy_text(save_command(suite, one));
    return !check->change.unexercised.count;
}

void suite_baseline_finish(const struct suite *suite, struct suite_case *one)
{
    struct baseline_check *check = one->baseline;
    if (!check)
        return;
    baseline_check_retry_undecided(check);
    suite_added_seeds_finish(suite, one);
    if (baseline_is_outdated(check)) {
        add_refusal(one, SUITE_OUTDATED, baseline_outdated_text(check));
        suite_baseline_close(one);
        return;
    }
    describe_change_from_baseline(one);
    one->veto = copy_unless_empty(baseline_veto_text(check));
    one->unguarded = copy_unless_empty(baseline_unguarded_text(check));
    one->defaults_reason =
        copy_unless_empty(JOIN("; ", baseline_defaults_reason(check),
                               IF(check->lacks_stability, BASELINE_LACKS_STABILITY)));
    one->changed_defaults = baseline_defaults_to_json(check);
    one->upgrade = copy_unless_empty(text_of(&check->upgrade));
    if (baseline_has_gain_to_keep(check))
        one->save_command = copy_text(save_command(suite, one));
    if (check->verdict != VERDICT_PASS) {
        enum suite_kind kind =
            check->verdict == VERDICT_EXPECTATION ? SUITE_WORSE : suite_kind_of(check->verdict);
        struct suite_failure *failure =
            suite_add_failure(one, kind, SUITE_OF_BASELINE, failure_key(check));
        failure->detail = describe_failure(suite, one);
        const struct judgement judgement = judge_change_from_baseline(check);
        failure->reason = copy_unless_empty(judgement.reason);
        failure->subject = judgement.subject;
        if (judgement.subject.kind == SUBJECT_METRIC) /* its name must outlive the runs */
            failure->subject.measure = metric_named(judgement.subject.measure).metric->name;
        failure->runs = check->runs->done;
        failure->seed = worst_seed(check);
        if (check->change.deciding && check->change.rating != RATING_SAME)
            one->charts = suite_charts_new(one);
    }
    suite_baseline_close(one);
}
