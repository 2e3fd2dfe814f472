#include <ctype.h>
#include <string.h>

#include "sim/observe/judge/health.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/catch_up.h"
#include "sim/observe/measure/outage.h"
#include "sim/observe/measure/partition_outage.h"
#include "sim/observe/measure/service.h"
#include "sim/show/action_notes.h"
#include "sim/show/default_limit.h"
#include "sim/show/notes.h"
#include "sim/show/tally.h"
#include "sim/show/terminal/page.h"

const char *verdict_headline(const struct run *run)
{
    static const char *const words[VERDICT_COUNT] = {
        [VERDICT_NONDETERMINISTIC] = "TWO RUNS FROM ONE SEED",
        [VERDICT_LIVENESS] = "LIVENESS ABSENT",
        [VERDICT_EXPECTATION] = "EXPECTATION MISSED",
        [VERDICT_UNDECIDED] = "UNDECIDED",
        [VERDICT_PASS] = "PASS",
    };
    enum verdict verdict = run_verdict_with_objectives(run);
    struct objective_answers answers = run_objectives(run);
    if (verdict == VERDICT_EXPECTATION && objectives_find(&answers, OBJECTIVE_MISSED))
        return "OBJECTIVE MISSED";
    return run->verdict == VERDICT_SAFETY
               ? rule_headline(run->scenario, run->cluster->stream->judge.rule)
               : words[verdict];
}

/* "orders/4 had no leader for 7.95 s", of the worst loss. */
static void add_loss(const struct run *run, const struct partition_outage *loss, struct text *text)
{
    bool late = partition_failover_exceeds_outage(loss) && !loss->open;
    text_add(text, "%s%s %s %s", text->count ? ", " : "",
             partition_name(run->scenario, loss->partition).text,
             late         ? "had a new leader after"
             : loss->open ? "had no leader for at least"
                          : "had no leader for",
             short_span(late ? loss->to_ns - loss->from_ns : loss->length_ns).text);
}

/* The worst loss of a leader, unless a harm has told of it, and the longest wait of a producer. */
static void add_partitions(const struct run *run, bool loss_is_told, struct text *text)
{
    struct partition_outage outages[PARTITION_OUTAGES_MAX];
    uint32_t count = run_partition_outages(run, outages), at = 0;
    struct stall longest = {0};
    uint32_t worst = 0;
    uint64_t wait_ns = 0;
    while (at < count &&
           !(outages[at].episode &&
             (outages[at].length_ns || partition_failover_exceeds_outage(&outages[at]))))
        at++;
    if (at < count && !loss_is_told)
        add_loss(run, &outages[at], text);
    for (uint32_t i = 0; i < run->scenario->layout.partition_count; i++) {
        struct stall stall = partition_longest_wait(run->measures, i);
        if (stall.to_ns - stall.from_ns > wait_ns) {
            wait_ns = stall.to_ns - stall.from_ns;
            longest = stall;
            worst = i;
        }
    }
    uint64_t gap_ns = (uint64_t)(run_metric(run, "partition.longest_outage_ms") * NS_PER_MS);
    const char *comma = text->count ? ", " : "";
    bool together = wait_ns && at < count && longest.from_ns <= outages[at].to_ns &&
                    longest.to_ns >= outages[at].from_ns;
    const char *least = wait_ns && longest.open ? "at least " : "";
    if (harms_have(run->account.harms, *least ? HARM_clients_unserved : HARM_client_outage))
        return;
    if (wait_ns >= LONG_WAIT_NS && together)
        text_add(text, ", the producer waited %s%s", least, short_span(wait_ns).text);
    else if (wait_ns >= LONG_WAIT_NS)
        text_add(text, "%swrites to %s stalled for %s%s", comma,
                 partition_name(run->scenario, worst).text, least, short_span(wait_ns).text);
    else if (at == count && gap_ns >= LONG_WAIT_NS)
        text_add(text, "%sa partition could not acknowledge writes for %s", comma,
                 short_span(gap_ns).text);
}

/* Consumers are named only if they waited clearly longer than producers. */
static void add_consumers(const struct run *run, struct text *text)
{
    double wait_ms = run_metric(run, "consume.stall_ms");
    if (!(run->account.harms & (HARM_BIT(clients_unserved) | HARM_BIT(client_outage))) &&
        wait_ms >= run_metric(run, "produce.stall_ms") + value_ms(LONG_WAIT_NS).number)
        text_add(text, "%sa consumer waited %s%s", text->count ? ", " : "",
                 run_metric(run, "consume.stopped_groups") > 0 ? "at least " : "",
                 short_span_ms(wait_ms).text);
}

static void add_outages(const struct run *run, struct text *text)
{
    const struct harm_view view = harm_view_of(run->cluster, run->measures);
    struct text leaderless = {0};
    uint32_t told = account_text(run, text);
    bool long_outage = harms_have(told, HARM_long_outage);
    bool of_partition = long_outage && run->account.signs[HARM_long_outage].subject;
    if (run->scenario->elector)
        add_partitions(run, of_partition || harms_have(told, HARM_partitions_down), text);
    if (run->scenario->consumer_count)
        add_consumers(run, text);
    if (!harms_have(told, HARM_no_leader) && (!long_outage || of_partition))
        harm_leaderless_text(&view, &leaderless);
    if (leaderless.count)
        text_add(text, "%s%s (including startup)", text->count ? ", " : "", text_of(&leaderless));
    text_close(&leaderless);
}

/* Adds the answers that need a look, or the others. */
static void add_objectives(const struct objective_answers *answers, bool urgent, struct text *text)
{
    for (uint32_t i = 0; i < answers->count; i++) {
        const struct objective_answer *answer = &answers->items[i];
        if (urgent != (answer->beyond || objective_result_colour(answer) == PAINT_WARN))
            continue;
        text_add(text, "%s", text->count ? "; " : "");
        describe_objective_value(answer, text);
    }
}

void run_outages_text(const struct run *run, struct text *text)
{
    struct objective_answers answers = run_objectives(run);
    struct text outages = {0};
    add_outages(run, &outages);
    add_objectives(&answers, true, text);
    if (!run->account.harms)
        add_objectives(&answers, false, text);
    text_add(text, "%s%s", text->count && outages.count ? "; " : "", text_of(&outages));
    if (run->account.harms)
        add_objectives(&answers, false, text);
    text_close(&outages);
}

/* "safe, live, 4 of 4 checks passed" */
static void add_checks(const struct run *run, struct text *text)
{
    size_t rules = invariants_judging(run->scenario), checked = invariants_checking(run->cluster);
    bool broken = run->cluster->stream->judge.broken;
    const struct expectation_result *strict = NULL;
    uint32_t passed = 0;
    if (!broken && run->cluster->stream->accepted_count)
        text_add(text, "safe except for accepted rules, ");
    else if (!broken && checked < rules)
        text_add(text, "safe (%zu of %zu rules could be checked), ", checked, rules);
    else if (!broken || judge_library_failed(&run->cluster->stream->judge))
        text_add(text, "safe, ");
    else
        text_add(text, "not safe, ");
    if (run->liveness_absent)
        text_add(text, "not live, ");
    else if (run->liveness_holds)
        text_add(text,
                 run_stuck_partition(run) || harms_have(run->account.harms, HARM_partitions_down)
                     ? "Raft is live, "
                     : "live, ");
    for (uint32_t i = 0; i < run->finding_count; i++) {
        passed += run->findings[i].held;
        if (expectation_is_strict(run->findings[i].expectation))
            strict = &run->findings[i];
    }
    /* Who asked for a strict run wrote no check, so its failure is told and not counted. */
    bool told = strict && (!strict->held || run->finding_count == 1);
    uint32_t checks = run->finding_count - told;
    if (checks)
        text_add(text, "%u of %s passed", passed, short_counted(checks, "check").text);
    if (told && strict->held)
        text_add(text, "%sno unexpected harm", checks ? ", " : "");
    else if (told)
        text_add(text, "%sstrict mode fails on any unexpected harm", checks ? ", " : "");
    else if (!checks)
        text_add(text, "no other checks");
}

/* A sentence on why the run is not called live; nothing if it is. */
static void add_liveness(const struct run *run, struct text *text)
{
    const struct liveness_message words = run_liveness_reason(run);
    const char *stuck = run_stuck_partition(run), *reason = words.text;
    if (run->liveness_holds && stuck)
        text_add(text, "%s.", stuck);
    else if (run->liveness_absent && stuck && strncmp(reason, stuck, strlen(stuck)) == 0)
        text_add(text, "%s.", reason); /* it begins with a partition's name */
    else if (run->liveness_absent)
        text_add(text, "%c%s.", toupper((unsigned char)*reason), reason + 1);
    else if (!run->liveness_holds && run->cluster->stream->judge.broken &&
             run->cluster->stream->stopped)
        text_add(text, "The run stopped there, so liveness was not checked.");
    else if (!run->liveness_holds)
        text_add(text, "Liveness was not checked at the end, because %s.", reason);
}

void verdict_text(const struct run *run, struct text *text)
{
    struct objective_answers answers = run_objectives(run);
    const char *caution =
        run_verdict_colour(run) == LIGHT_AMBER ? objectives_amber_reason(&answers) : NULL;
    struct text outages = {0};
    add_outages(run, &outages);
    if (caution)
        text_add(text, "%s; ", caution);
    text_add(text, "%s%s", text_of(&outages), outages.count ? "; " : "");
    text_close(&outages);
    add_checks(run, text);
    text_add(text, "%s", !run->liveness_holds || run_stuck_partition(run) ? ". " : "");
    add_liveness(run, text);
}

const char *verdict_joint(const struct run *run)
{
    struct objective_answers answers = run_objectives(run);
    return run_verdict_colour(run) != LIGHT_AMBER
               ? ""
               : separator_before_harms(account_unexpected(&run->account) ||
                                        objectives_amber_reason(&answers));
}

/* The first line has the most serious harm, or else the checks. Everything else gets a line of its
 * own. The harms of an amber run have its colour. */
static void print_headline(const struct page *page)
{
    const struct run *run = page->report->run;
    const struct account *account = &run->account;
    struct doc *doc = page->doc;
    bool amber = run_verdict_colour(run) == LIGHT_AMBER;
    uint32_t harms = account->harms & ~harms_implied(account->harms);
    if (!amber)
        doc_print(doc, "%s%s%s", doc_colour(doc, light_paint(run_verdict_colour(run))),
                  verdict_headline(run), doc_colour(doc, PAINT_NONE));
    struct text *text = doc_paragraph(doc, amber ? "" : "   ", 0);
    if (amber)
        text_add(text, "%s%s", verdict_headline(run), verdict_joint(run));
    struct objective_answers answers = run_objectives(run);
    const char *caution = amber ? objectives_amber_reason(&answers) : NULL;
    if (caution) {
        text_add(text, "%s.", caution);
        doc_paint(doc, PAINT_WARN);
        text = doc_paragraph(doc, harms ? "" : "Result: ", 0);
    }
    for (uint32_t left = harms; left;) {
        bool first = left == harms && !caution;
        enum harm_id id = harms_pop_most_serious(&left, account->outweighed);
        text_add(text, "%s",
                 first ? "" : further_harm_prefix(amber && !account_unexpected(account)));
        account_harm_text(run, id, text);
        text_add(text, ".");
        if (harms_have(account->expected, id))
            account_limit_text(run->scenario, id, text);
        if (amber)
            doc_paint(doc, PAINT_WARN);
        text = doc_paragraph(doc, "", 0);
    }
    if (harms) {
        add_liveness(run, text);
        text = doc_paragraph(doc, "Result: ", 0);
    }
    add_checks(run, text);
    if (page->report->verified && run->verdict != VERDICT_NONDETERMINISTIC)
        text_add(text, ", two runs were identical");
    if (!harms)
        add_liveness(run, doc_paragraph(doc, "", 0));
}

void page_verdict(const struct page *page)
{
    const struct run *run = page->report->run;
    struct results results = results_of_run(run);
    print_headline(page);
    bool explained = run->verdict == VERDICT_UNDECIDED || run->verdict == VERDICT_NONDETERMINISTIC;
    if (explained)
        text_add(doc_paragraph(page->doc, "", 4), "%s", run->why);
    struct objective_answers answers = run_objectives(run);
    objectives_write(&answers, NULL, page->doc);
    print_node_behaviour_warning(silent_node_find(run->silence, run->cluster), page->doc);
    for (uint32_t i = 0; i < run->cluster->stream->accepted_count; i++) {
        const struct judge *known = &run->cluster->stream->accepted[i];
        text_add(doc_paragraph(page->doc, "ACCEPTED", 10), "%s was violated at %s: %s", known->rule,
                 short_at(known->at_ns).text, known->sentence);
    }
    notes_print(run->scenario, NULL, page->doc);
    action_notes_print(run, page->doc);
    print_default_limit_if_green(run->scenario, &results, run_verdict_colour(run), page->doc);
    doc_print(page->doc, "\n");
    results_print(&results, page->doc);
    bool outlasted = false;
    for (struct outage one = {0}; outage_next(run->measures, OUTAGES_OF_ALL, &one);)
        outlasted |= one.to_ns > run->duration_ns;
    if (outlasted && run->planned_end == RUN_DURATION)
        text_add(doc_paragraph(page->doc, "\n", 0),
                 "The run continued for %s after its duration, because of an outage.",
                 short_span(run_extra_time_ns(run)).text);
}
