/* Judges the checks in sweep.expect. Their values can differ from the sweep's summaries, which know
 * no windows and no requests. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/study/sweep/parts.h"

/* ---- values ---- */

/* Appends the sample values collected in `pool` to `items`, which must have room for them. Returns
 * the new count. */
static size_t append_pool_values(double *items, size_t count, const struct totals *totals,
                                 const struct reported *pool)
{
    spool_read(&pool->values, &totals->file, items + count);
    return count + spool_count(&pool->values);
}

/* Copies the samples to `items`, leaving out the values in `replaced`. Returns the number
 * copied. */
static size_t copy_unreplaced_samples(double *items, const struct samples *samples,
                                      const struct totals *totals, const struct reported *replaced)
{
    double *gone = allocate(spool_count(&replaced->values) + 1, sizeof *gone);
    size_t gone_count = append_pool_values(gone, 0, totals, replaced), next = 0, count = 0;
    if (gone_count > 1)
        statistics_sort(gone, gone_count);
    for (uint32_t i = 0; i < samples->count; i++) {
        while (next < gone_count && gone[next] < samples->items[i])
            next++;
        if (next < gone_count && gone[next] <= samples->items[i])
            next++;
        else
            items[count++] = samples->items[i];
    }
    free(gone);
    return count;
}

/* Returns true if any run reported a value for this check, to add to the metric's stored samples or
 * to replace one of them. */
static bool has_added_or_replaced_samples(const struct asked_pools *corrections)
{
    for (enum expectation_sample_kind kind = 0; kind < SAMPLE_KIND_COUNT; kind++)
        if (spool_count(&corrections->kinds[kind].values) + corrections->kinds[kind].unended > 0)
            return true;
    return false;
}

/* Computes the statistic, such as p99, for one check in sweep.expect. `samples` are the metric's
 * pooled values. `corrections` lists values to leave out and values to add, such as a lower bound
 * in place of an exact value. */
static struct answer compute_checked_statistic(const struct totals *totals,
                                               const struct asked_pools *corrections,
                                               const struct samples *samples, const char *statistic)
{
    if (corrections->is_unknown)
        return (struct answer){.is_unknown = true};
    if (corrections->requests.total) {
        /* One fault delays many requests, so only runs count as independent samples. */
        const struct samples requests = samples_of_requests(&corrections->requests);
        return (struct answer){.got = sample_statistic(&requests, statistic),
                               .unended = requests.unended > 0,
                               .samples = min_u64(totals->sweep.runs, corrections->requests.total)};
    }
    if (!has_added_or_replaced_samples(corrections))
        return (struct answer){.got = sample_statistic(samples, statistic),
                               .samples = (uint64_t)samples->count + samples->unended};
    const struct reported *added = &corrections->kinds[SAMPLE_MEASURED],
                          *open = &corrections->kinds[SAMPLE_AT_LEAST];
    const struct reported *replaced = &corrections->kinds[SAMPLE_REPLACED];
    uint64_t unended =
        samples->unended - min_u64(samples->unended, replaced->unended) + added->unended;
    size_t room =
        samples->count + spool_count(&added->values) + spool_count(&open->values) + unended + 1;
    double *least = allocate(2 * room, sizeof *least), *most = least + room;
    size_t ended = append_pool_values(
        least, copy_unreplaced_samples(least, samples, totals, replaced), totals, added);
    size_t count = append_pool_values(least, ended, totals, open);
    for (uint64_t i = 0; i < unended; i++)
        least[count++] = INFINITY;
    for (size_t i = 0; i < count; i++)
        most[i] = i < ended ? least[i] : (double)INFINITY;
    struct statistic_range range = statistic_range(least, most, count, statistic, NULL);
    free(least);
    return (struct answer){.got = range.least,
                           .at_least = range.can_grow,
                           .at_most = corrections->must_end ? range.most : range.least,
                           .unended = added->unended > 0,
                           .samples = count};
}

/* A window has only the samples that runs report for it, and so has a metric without a summary. */
static struct answer compute_answer(const struct sweep *sweep, const struct totals *totals,
                                    uint32_t number, const char *statistic)
{
    const struct expectation *check = &sweep->scenario->sweep_expect.items[number];
    const struct summary *summary =
        check->window ? NULL : sweep_find(sweep, statistic ? check->metric : check->text);
    struct pooled pooled = {0};
    struct samples samples = {0};
    if (summary) {
        pooled = pool_samples(sweep->pool, &summary->ref);
        samples = samples_to_summarise(&pooled, &summary->ref);
    }
    struct answer answer =
        compute_checked_statistic(totals, &totals->asked[number], &samples, statistic);
    if (summary && summary->independent < summary->count + summary->unended)
        answer.samples = summary->independent;
    free(pooled.items);
    return answer;
}

/* ---- verdicts ---- */

static void doubt(struct expectation_result *finding)
{
    finding->held = false;
    finding->unchecked = finding->in_doubt = true;
}

/* "safety": "holds" and "liveness": "holds", of all runs. */
static void find_word(struct sweep *sweep, const struct expectation *check)
{
    struct expectation_result *finding = &sweep->findings[sweep->finding_count++];
    finding->expectation = check;
    bool safety = strcmp(check->metric, "safety") == 0;
    uint64_t runs = sweep->verdicts[safety ? VERDICT_SAFETY : VERDICT_LIVENESS];
    const char *got = "holds";
    finding->held = runs == 0;
    if (runs > 0) {
        got = safety ? "broken" : "absent";
    } else if (!safety && sweep->runs > 0 && sweep->liveness_in_doubt == sweep->runs) {
        got = "could not be judged";
        doubt(finding);
    } else if (!safety && sweep->judged == 0) {
        got = "not required";
    }
    snprintf(finding->got_text, sizeof finding->got_text, "%s", got);
}

/* How many runs a check of a percentile needs, if the sweep has fewer; else 0. */
static uint64_t runs_needed(const struct sweep *sweep, const struct answer *answer,
                            const char *statistic)
{
    uint64_t share = 0, of = 0;
    if (!statistic || !answer->got.known || !percentile_parse(statistic, &share, &of))
        return 0;
    uint64_t samples = quantile_samples_needed(share, of);
    if (answer->samples >= samples)
        return 0;
    return (samples * sweep->runs + answer->samples - 1) / answer->samples;
}

static void find_bounds(struct sweep *sweep, const struct totals *totals, uint32_t number)
{
    const struct expectation *expectation = &sweep->scenario->sweep_expect.items[number];
    const struct answer *answer = &sweep->answers[number];
    struct metric_ref ref;
    const char *statistic;
    bool known = expectation_resolve(expectation, &ref, &statistic);
    must(known);
    sweep->answers[number] = compute_answer(sweep, totals, number, statistic);
    const struct summary *total = sweep_find(sweep, episodes_metric(expectation->metric).name);
    uint64_t needed = runs_needed(sweep, answer, statistic);
    bool unended = answer->unended || (total && total->unended > 0);
    for (uint32_t i = 0; i < expectation->bound_count; i++) {
        const struct bound *bound = &expectation->bounds[i];
        char got[32];
        if (answer->got.known)
            snprintf(got, sizeof got, "%.31s",
                     value_text(ref.metric, statistic, answer->got, bound).text);
        else
            snprintf(got, sizeof got, "%s",
                     null_reason_text(&ref, total ? total->count + total->unended : 0, unended));
        struct expectation_result *finding = &sweep->findings[sweep->finding_count++];
        *finding = (struct expectation_result){.expectation = expectation,
                                               .bound = bound,
                                               .got = answer->got,
                                               .held = bound_holds(bound, answer->got),
                                               .unended = unended,
                                               .at_least = answer->at_least};
        finding->why_in_doubt = answer->is_unknown ? "the results file lacks this metric"
                                                   : why_window_has_no_value(expectation, &ref);
        if (finding->why_in_doubt) {
            snprintf(finding->got_text, sizeof finding->got_text, "not measured");
            doubt(finding);
            continue;
        }
        finding->nothing_happened = !answer->got.known && lacks_only_failover(bound, &ref, unended);
        snprintf(finding->got_text, sizeof finding->got_text, "%s%s",
                 answer->at_least ? "at least " : "", got);
        if (finding->held && answer->at_least && (bound->op == BOUND_LE || bound->op == BOUND_LT) &&
            !bound_holds(bound, answer->at_most))
            doubt(finding);
        if (finding->held && (finding->why_in_doubt = why_wait_leaves_undecided(
                                  &sweep->pool->objectives.waits, sweep->scenario, finding))) {
            doubt(finding);
        } else if (finding->held && needed) {
            snprintf(finding->got_text, sizeof finding->got_text, "- (needs %.20s runs)",
                     str_count(needed));
            finding->runs_needed = needed;
            doubt(finding);
        } else if (!finding->held && sweep->cut_off &&
                   !miss_is_final(expectation, bound, answer->got)) {
            snprintf(finding->got_text, sizeof finding->got_text, "runs were cut off");
            doubt(finding);
        }
    }
}

void sweep_judge_checks(struct sweep *sweep, const struct totals *totals)
{
    const struct expectations *checks = &sweep->scenario->sweep_expect;
    sweep->answers = allocate(checks->count, sizeof *sweep->answers);
    sweep->findings =
        allocate(checks->count * countof(checks->items->bounds), sizeof *sweep->findings);
    for (uint32_t i = 0; i < checks->count; i++)
        if (checks->items[i].word)
            find_word(sweep, &checks->items[i]);
        else
            find_bounds(sweep, totals, i);
}
