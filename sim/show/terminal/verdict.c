#include <string.h>

#include "sim/observe/judge/health.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/catch_up.h"
#include "sim/observe/measure/partition_outage.h"
#include "sim/observe/measure/produce_waits.h"
#include "sim/show/terminal/page.h"

/* No rule is broken: the library that is tested cannot go on. */
static bool library_failed(const struct run *run)
{
    return run->cluster->stream->judge.broken &&
           strcmp(run->cluster->stream->judge.rule, LIBRARY_FAILED) == 0;
}

const char *verdict_headline(const struct run *run)
{
    static const char *const words[VERDICT_COUNT] = {
        [VERDICT_NONDETERMINISTIC] = "TWO RUNS FROM ONE SEED",
        [VERDICT_SAFETY] = "SAFETY BROKEN",
        [VERDICT_LIVENESS] = "LIVENESS ABSENT",
        [VERDICT_EXPECTATION] = "EXPECTATION MISSED",
        [VERDICT_UNDECIDED] = "UNDECIDED",
        [VERDICT_PASS] = "PASS",
    };
    return run->verdict == VERDICT_SAFETY && library_failed(run) ? "LIBRARY FAILED"
                                                                 : words[run->verdict];
}

/* Three digits are enough of a time that is read at a glance. */
static uint64_t tidy_ns(uint64_t ns)
{
    uint64_t unit = ns >= 100 * NS_PER_S ? NS_PER_S : ns >= NS_PER_S ? 10 * NS_PER_MS : NS_PER_MS;
    return (ns + unit / 2) / unit * unit;
}

static void add_expectations(const struct run *run, struct text *text)
{
    uint32_t held = 0;
    for (uint32_t i = 0; i < run->finding_count; i++)
        held += run->findings[i].held;
    if (run->finding_count)
        text_add(text, ", %u of %u expectation%s held", held, run->finding_count,
                 run->finding_count == 1 ? "" : "s");
    else
        text_add(text, ", nothing else expected");
}

/* Longer than any ordinary election, or never ended: a pass should not hide it. */
static bool is_long_outage(const struct page *page)
{
    uint64_t timeout_ns = longest_timeout_ns(page->report->run->scenario);
    for (uint32_t i = 0; i < page->episode_count; i++) {
        const struct episode *episode = &page->episodes[i];
        bool open = episode->outcome == OUTCOME_OPEN;
        uint64_t end_ns = open ? page->report->run->simulated_ns : episode->end_ns;
        if (end_ns - episode->begin_ns > (open ? 1 : 3) * timeout_ns)
            return true;
    }
    return false;
}

/* "orders/4 without a leader for 7.95 s", of the worst loss. */
static void add_loss(const struct run *run, const struct partition_outage *loss, struct text *text)
{
    bool late = partition_outage_is_late(loss) && !loss->open;
    text_add(text, "%s%s %s %s", text->count ? ", " : "",
             partition_name(run->scenario, loss->partition).text,
             late ? "had a new leader after" : "without a leader for",
             short_duration(tidy_ns(late ? loss->to_ns - loss->from_ns : loss->length_ns)).text);
}

/* Lost records, the worst loss of a leader, and the longest wait of a producer. */
static void add_partitions(const struct run *run, struct text *text)
{
    struct partition_outage outages[PARTITION_OUTAGES_MAX];
    uint32_t count = measures_partition_outages(run->measures, outages), at = 0;
    const struct stalled *stalled;
    uint32_t partitions = measures_stalls(run->measures, &stalled), worst = 0;
    uint64_t lost = (uint64_t)run_metric(run, "produce.lost"), wait_ns = 0;
    if (lost)
        text_add(text, "%s%s acknowledged record%s lost", text->count ? ", " : "",
                 short_count(lost).text, lost == 1 ? "" : "s");
    while (at < count && !(outages[at].episode &&
                           (outages[at].length_ns || partition_outage_is_late(&outages[at]))))
        at++;
    if (at < count)
        add_loss(run, &outages[at], text);
    for (uint32_t i = 0; i < partitions; i++)
        if (stalled[i].longest.to_ns - stalled[i].longest.from_ns > wait_ns) {
            wait_ns = stalled[i].longest.to_ns - stalled[i].longest.from_ns;
            worst = i;
        }
    uint64_t gap_ns = (uint64_t)(run_metric(run, "partition.longest_outage_ms") * NS_PER_MS);
    const char *comma = text->count ? ", " : "";
    bool together = wait_ns && at < count && stalled[worst].longest.from_ns <= outages[at].to_ns &&
                    stalled[worst].longest.to_ns >= outages[at].from_ns;
    if (wait_ns >= STALL_MIN_NS && together)
        text_add(text, ", the producer waited %s", short_duration(tidy_ns(wait_ns)).text);
    else if (wait_ns >= STALL_MIN_NS)
        text_add(text, "%s%s without an acknowledgement for %s", comma,
                 partition_name(run->scenario, worst).text, short_duration(tidy_ns(wait_ns)).text);
    else if (at == count && gap_ns >= STALL_MIN_NS)
        text_add(text, "%sa partition could not acknowledge for %s", comma,
                 short_duration(tidy_ns(gap_ns)).text);
}

/* A follower that has not caught up when the run ends; NULL: there is none. */
static const struct catch_up *left_behind(const struct run *run)
{
    const struct catch_up *worst = catch_ups_worst(measures_catch_ups(run->measures));
    return worst && worst->end == CATCH_UP_OPEN ? worst : NULL;
}

void run_outages_text(const struct run *run, struct text *text)
{
    struct metric_ref leaderless;
    const struct episode *episodes;
    uint32_t count = measures_episodes(run->measures, &episodes);
    bool known = metric_resolve("leaderless_ms", &leaderless, NULL);
    must(known && count > 0);
    uint64_t all_ns = run->simulated_ns;
    struct value without = measure_value(run->measures, &leaderless, 0);
    uint64_t without_ns = (uint64_t)(without.number * (double)NS_PER_MS + 0.5);
    bool open = episodes[count - 1].outcome == OUTCOME_OPEN;
    bool controller = run->scenario->elector && run->scenario->elector->controller;
    const char *office = controller ? "controller" : "leader";
    if (left_behind(run))
        catch_up_text(run, left_behind(run), text);
    if (run->scenario->elector)
        add_partitions(run, text);
    if (without_ns == 0)
        return;
    if (text->count)
        text_add(text, ", ");
    if (without_ns == all_ns) {
        text_add(text, "no working %s in all %s", office, short_duration(tidy_ns(all_ns)).text);
        return;
    }
    text_add(text, "no working %s for %s%s of", office, open ? "at least " : "",
             short_duration(tidy_ns(without_ns)).text);
    text_add(text, " %s", short_duration(tidy_ns(all_ns)).text);
}

void verdict_text(const struct run *run, struct text *text)
{
    run_outages_text(run, text);
    text_add(text, "%ssafety %s", text->count ? ", " : "",
             run->cluster->stream->judge.broken && !library_failed(run) ? "broken" : "held");
    if (run->cluster->stream->judge.broken && !library_failed(run) && run->verdict == VERDICT_PASS)
        text_add(text, " as expected");
    if (library_failed(run) && run->verdict == VERDICT_PASS)
        text_add(text, ", the library failed as expected");
    size_t rules = invariants_judging(run->scenario), checked = invariants_checking(run->cluster);
    if (checked < rules && !run->cluster->stream->judge.broken)
        text_add(text, " in the %zu of %zu rules that could be checked", checked, rules);
    text_add(text, ", liveness %s", run->liveness_holds ? "held" : run_liveness(run).text);
    add_expectations(run, text);
}

void page_verdict(const struct page *page)
{
    const struct run *run = page->report->run;
    bool passed = run->verdict == VERDICT_PASS;
    doc_print(page->doc, "\n%s%s%s", doc_colour(page->doc, passed ? PAINT_GOOD : PAINT_BAD),
              verdict_headline(run), doc_colour(page->doc, PAINT_NONE));
    bool harmed = is_long_outage(page) || left_behind(run);
    struct text *text = doc_paragraph(page->doc, passed && harmed ? ", but " : "   ", 0);
    verdict_text(run, text);
    if (page->report->verified && run->verdict != VERDICT_NONDETERMINISTIC)
        text_add(text, ", run twice alike");
    bool explained = run->verdict == VERDICT_UNDECIDED || run->verdict == VERDICT_NONDETERMINISTIC;
    if (explained)
        text_add(doc_paragraph(page->doc, "", 4), "%s", run->why);
}
