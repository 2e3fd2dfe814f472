/* Checks one scenario of a test suite against the baseline file next to it. */
#include <inttypes.h>

#include "sim/study/suite/faults.h"
#include "sim/study/suite/parts.h"
#include "sim/study/suite/report.h"
#include "sim/study/sweep/page.h"

static void add_refusal(struct suite_case *one, enum suite_kind kind, const char *sentence)
{
    suite_add_failure(one, (struct suite_failure){kind, SUITE_OF_BASELINE, sentence,
                                                  .detail = str("    %s\n", sentence),
                                                  .seed = UINT64_MAX});
}

void suite_baseline_open(struct suite *suite, struct suite_case *one)
{
    struct baseline_check *check = &one->baseline;
    struct error error;
    one->has_baseline = !suite->quick && !one->swarm && baseline_exists(one->scenario.file);
    if (!one->has_baseline)
        return;
    /* The check ignores --strict: that flag would make the scenario differ from the saved one, and
     * turn old harms into new failures. */
    *check = (struct baseline_check){&one->gated,
                                     &suite->lenient,
                                     .may_add_seeds = !suite->runs,
                                     .jobs = suite->workers,
                                     .stall_ns = suite->stall_ns,
                                     .exercised = &suite->exercised};
    if (!variant_read(&one->gated, one->scenario.file, NULL, &suite->lenient, &error) ||
        !baseline_check_open(check, &error)) {
        add_refusal(one, SUITE_REFUSED, error.text);
        baseline_check_close(check);
        return;
    }
    runs_prepare(check->runs);
    /* The seeds that both the sweep and the check need run only once. */
    uint64_t first = max_u64(check->runs->first, suite_first_seed(one));
    uint64_t last = min_u64(check->runs->last, suite_first_seed(one) + one->seeds - 1);
    one->first_shared = first;
    one->shared = one->seeds && first <= last ? last - first + 1 : 0;
}

void suite_baseline_judge(const struct suite *suite, struct suite_case *one)
{
    struct baseline_check *check = &one->baseline;
    /* The check is incomplete if a worker died, which is already recorded as a failure. */
    if (!check->runs || !runs_are_complete(check->runs)) {
        baseline_check_close(check);
        return;
    }
    runs_finish(check->runs);
    baseline_check_judge(check, suite->tolerance);
    one->cluster_may_differ = one->gated.is_real_system && baseline_cluster_may_differ(check);
}

/* ---- a check that did not pass ---- */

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

const char *suite_save_command(const struct suite *suite, const struct suite_case *one)
{
    return str("%s%s", suite_command(suite, one, "baseline save"),
               baseline_save_flags(&one->baseline));
}

/* Returns the lines below the verdict, with commands to run next. */
static const char *describe_failure(const struct suite *suite, const struct suite_case *one,
                                    const struct judgement *verdict)
{
    const struct baseline_check *check = &one->baseline;
    const struct stability *stability = &check->change.stability[1];
    if (stability_verdict(stability) <= VERDICT_SAFETY) /* no seed of the scenario shows it */
        return str("    %s\n", stability->failure.why);
    if (check->verdict <= VERDICT_LIVENESS) /* the scenario's own sweep may lack that seed */
        return suite_again_text(str("%s at seed %" PRIu64 " of the baseline",
                                    sweep_failure_words(check->verdict), check->failed_seed),
                                JOIN(" ", suite_seed_command(suite, one, check->failed_seed),
                                     IF(check->verdict == VERDICT_NONDETERMINISTIC, "--verify")));
    struct doc doc = {.columns = COLUMNS_USUAL};
    baseline_write_changes(check, verdict, &doc);
    suite_command_line("again", suite_command(suite, one, "baseline check"), &doc);
    suite_command_line("accept", suite_save_command(suite, one), &doc);
    return str_take(doc_text(&doc));
}

static void add_failure(const struct suite *suite, struct suite_case *one)
{
    const struct baseline_check *check = &one->baseline;
    const struct judgement verdict = judge_change_from_baseline(check);
    struct subject subject = verdict.subject;
    if (subject.kind == SUBJECT_METRIC) /* its name must outlive the scope */
        subject.measure = metric_named(subject.measure).metric->name;
    suite_add_failure(
        one, (struct suite_failure){check->verdict == VERDICT_EXPECTATION
                                        ? SUITE_WORSE
                                        : suite_kind_of(check->verdict),
                                    SUITE_OF_BASELINE, check->why ? check->why : "", verdict.reason,
                                    subject, .detail = describe_failure(suite, one, &verdict),
                                    .seed = worst_seed(check), .runs = check->runs->done});
}

/* ---- the change in words ---- */

static bool is_identical(const struct baseline_check *check)
{
    return check->same_runs && check->verdict == VERDICT_PASS;
}

static bool is_open(const struct baseline_check *check)
{
    return check->verdict == VERDICT_UNDECIDED && check->change.rating != RATING_MIXED;
}

const char *suite_change_word(const struct suite_case *one)
{
    const struct baseline_check *check = &one->baseline;
    if (fails_standard_faults(one))
        return rating_name(one->kind == SUITE_UNDECIDED ? RATING_UNSURE : RATING_WORSE);
    if (!one->is_compared)
        return "";
    return is_identical(check) ? "identical"
                               : rating_name(is_open(check) ? RATING_UNSURE : check->change.rating);
}

/* Returns "" if the runs are identical or unsafe. */
static const char *describe_change(const struct baseline_check *check)
{
    const struct change_verdict *change = &check->change;
    const struct harm_comparison *harms = &change->harms;
    if (is_identical(check) || change->rating == RATING_UNSAFE)
        return "";
    if (is_open(check) && change_has_risk(change))
        return JOIN("; ", describe_untested_settings(&change->unexercised),
                    text_of(&change->unguarded));
    const char *before = baseline_side_name(check, check->before).phrase;
    const char *words = change->reason ? describe_change_reason(change, before).reason
                        : harms->verdict != RATING_SAME
                            ? harm_change_text(harms, harms_headline_row(harms), before)
                            : compare_text(change->deciding);
    return JOIN("; ", words,
                IF(harms->gone && check->verdict == VERDICT_PASS,
                   "a symptom that the scenario checks for is gone"));
}

bool suite_case_improved(const struct suite_case *one)
{
    const struct baseline_check *check = &one->baseline;
    bool is_refuted = one->cluster_change && one->cluster_change->result == CLUSTER_WORSE;
    return one->is_compared && check->change.rating == RATING_BETTER && !is_identical(check) &&
           !is_open(check) && !is_refuted;
}

/* ---- the end of the check ---- */

void suite_baseline_finish(const struct suite *suite, struct suite_case *one)
{
    struct baseline_check *check = &one->baseline;
    if (!check->runs)
        return;
    baseline_check_retry_undecided(check);
    suite_added_seeds_finish(suite, one);
    one->is_compared = !baseline_is_outdated(check);
    if (one->is_compared) {
        one->change_words = suite_keep(one, describe_change(check));
        one->has_gain = baseline_has_gain_to_keep(check);
    }
    if (!one->is_compared) {
        add_refusal(one, SUITE_OUTDATED, baseline_outdated_text(check));
    } else if (check->verdict != VERDICT_PASS) {
        add_failure(suite, one);
        return; /* the page charts its runs */
    }
    /* Otherwise the suite would hold the results of every seed of every scenario until its end. */
    runs_free(check->runs);
    check->runs = NULL;
}
