#include <inttypes.h>

#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/outage.h"
#include "sim/observe/measure/partition_outage.h"
#include "sim/observe/run/waiting.h"
#include "sim/show/action_notes.h"
#include "sim/show/clients.h"
#include "sim/show/default_limit.h"
#include "sim/show/notes.h"
#include "sim/show/run_judgement.h"
#include "sim/show/tally.h"
#include "sim/show/terminal/page.h"

/* Returns why the run is not called live, unless that is the verdict's reason. */
static const char *liveness_caveat(const struct run *run)
{
    const char *reason = run_liveness_reason(run);
    if (run->verdict == VERDICT_LIVENESS)
        return "";
    if (run->liveness_holds && run_stuck_partition(run))
        return run_stuck_partition(run);
    if (run->liveness_absent)
        return str("liveness was violated: %s", reason);
    if (!run->liveness_holds && run->cluster->stream->judge.broken && run->cluster->stream->stopped)
        return "the run stopped at the violation, so liveness was not checked";
    /* The verdict on a run without any leader says why none was required. */
    return IF(!run->liveness_holds && !run_is_undecided_without_leader(run),
              "liveness was not checked at the end, because %s", reason);
}

struct head run_head(const struct report *report)
{
    const struct run *run = report->run;
    const struct account *account = &run->account;
    const struct objective_answers answers = run_objectives(run);
    struct head head = {.judgement = run_judgement(run),
                        .ran =
                            str("%s%s, seed %" PRIu64 ", %s", scenario_title(run->scenario),
                                IF(report->live, ", live"), run->seed, str_span(run->duration_ns)),
                        .faults_of = run->scenario};
    head.findings = run_further_harms(run);
    for (uint32_t left = account->harms & ~harms_implied(account->harms) & account->expected;
         left;) {
        const char *limit =
            account_limit_text(run->scenario, harms_pop_most_serious(&left, account->outweighed));
        findings_add_caveat(&head.findings, limit + (*limit == ' '));
    }
    findings_add_caveat(&head.findings, liveness_caveat(run));
    if (run->verdict_of_checks == VERDICT_UNDECIDED && head.judgement.word != JUDGED_UNDECIDED)
        findings_add_caveat(&head.findings, run->why);
    if (answers.count) {
        const struct results results = results_of_run(run);
        findings_add_caveat(&head.findings, clients_slow_request_text(&results, &answers));
    }
    objective_rows_add(&head.objectives, &answers, NULL);
    return head;
}

/* Returns a flag that adds a client, if the verdict is undecided for lack of one. Otherwise "". */
static const char *missing_client_flag(const struct scenario *scenario,
                                       const struct judgement *judgement)
{
    const struct subject *subject = &judgement->subject;
    if (judgement->word != JUDGED_UNDECIDED || subject->kind != SUBJECT_OBJECTIVE ||
        scenario->client_count ||
        !metric_list_contains("client.* command.* produce.* request.*", subject->check->metric))
        return "";
    const char *client =
        scenario->layout.partition_count
            ? str("{\"produce\":{\"topic\":\"%s\",\"every\":\"100ms\"}}", scenario->topic_names[0])
            : "{\"propose\":{\"every\":\"100ms\"},\"timeout\":\"1s\"}";
    return str("--set %s", str_shell(str("clients=[%s]", client)));
}

static void print_headline(const struct page *page)
{
    const struct run *run = page->report->run;
    struct head head = run_head(page->report);
    bool passed = head.judgement.word == JUDGED_PASS;
    if (run->cluster->deed_count || !run->scenario->item_count)
        head.faults_of = NULL; /* the section ACTIONS has them */
    head.command = page->report->brief && !passed ? page_seed_command(page, "explain") : NULL;
    const char *client = missing_client_flag(run->scenario, &head.judgement);
    if (*client) {
        head.command = JOIN(" ", page_seed_command(page, "run"), client);
        head.command_label = "try";
    }
    head_print(&head, page->doc);
    if (!page->report->brief && !passed)
        DOC_SAY(page->doc, run_checks_text(run), .label = "Result: ");
    if (page->report->verified && run->verdict != VERDICT_NONDETERMINISTIC)
        doc_print(page->doc, "The two runs were identical.\n");
}

void results_print(const struct results *results, struct doc *doc)
{
    if (!results->runs)
        return;
    for (enum result_kind kind = 0; kind < RESULT_KINDS; kind++)
        result_print(result_name(kind), result_lines(results, kind), doc);
    result_print(RESULT_CLIENTS_NAME, clients_lines(results), doc);
    rates_print(&results->rates, RESULT_COLUMN, doc);
}

static void print_results(const struct results *results, struct doc *doc)
{
    if (doc->format != DOC_JSON || !results->runs) {
        results_print(results, doc);
        return;
    }
    if (results->runs > 1)
        results_add_boxes_json(results, doc_json_add_item(doc));
    DOC_SECTION(doc, "RESULTS");
    for (enum result_kind kind = 0; kind < RESULT_KINDS; kind++)
        DOC_SAY(doc, results_text(results, kind), .label = result_name(kind));
    DOC_SAY(doc, clients_text(results), .label = RESULT_CLIENTS_NAME);
    rates_print(&results->rates, 0, doc);
}

void print_results_briefly(struct results results, bool has_harm, struct doc *doc)
{
    if (!has_harm || results.cold_starts.longest.ms <= results_longest_failover(&results).ms)
        results.cold_starts = (struct result_times){0};
    print_results(&results, doc);
}

/* A partition's failover counts from the fault, even if its leader kept working until it was
 * replaced. Says so for the longest such failover. */
static void print_writes_during_failover(const struct page *page)
{
    const struct measures *measures = page->report->run->measures;
    const struct partition_episode *all, *longest = NULL;
    for (uint32_t i = 0, count = measures_partitions(measures, &all); i < count; i++)
        if (all[i].outcome == PARTITION_ELECTED &&
            (!longest || all[i].end_ns - all[i].begin_ns > longest->end_ns - longest->begin_ns) &&
            partition_writes_went_on_ns(measures, &all[i]))
            longest = &all[i];
    if (longest)
        DOC_SAY(page->doc,
                str("Writes to %s went on for %s of its %s failover, because the old leader %s "
                    "still accepted them.",
                    partition_name(page->scenario, longest->partition),
                    str_span(partition_writes_went_on_ns(measures, longest)),
                    str_span(longest->end_ns - longest->begin_ns),
                    page_node(page, longest->lost).text),
                .gap = true);
}

static void print_health_wait(const struct page *page)
{
    uint64_t added_ns = page->report->run->cluster->health_wait.added_ns;
    if (added_ns)
        DOC_SAY(page->doc,
                str("Waiting for a healthy cluster lengthened the run by %s. Events in that time "
                    "count, but shares and rates are still based on the planned duration.",
                    str_span(added_ns)),
                .gap = true);
    const struct wait_effects effects = wait_effects_of(page->report->run);
    for (enum client_role role = 0; role < CLIENT_ROLES; role++)
        if (effects.stopped_ns[role]) {
            DOC_SAY(page->doc, str("A client stopped at %s, before a delayed action was over, so "
                                   "its results may leave out an outage.",
                                   str_at(effects.stopped_ns[role])));
            return;
        }
}

void page_verdict(const struct page *page)
{
    const struct run *run = page->report->run;
    struct results results = results_of_run(run);
    print_headline(page);
    print_node_behaviour_warning(silent_node_find(run->silence, run->cluster), page->doc);
    for (uint32_t i = 0; i < run->cluster->stream->accepted_count; i++) {
        const struct judge *known = &run->cluster->stream->accepted[i];
        DOC_SAY(
            page->doc,
            str("%s was violated at %s: %s", known->rule, str_at(known->at_ns), known->sentence),
            .label = "ACCEPTED", .indent = 10);
    }
    notes_print(run->scenario, NULL, page->doc);
    action_notes_print(run, page->doc);
    if (!page->report->brief)
        print_default_limit_if_green(run->scenario, &results, run_verdict_colour(run), page->doc);
    doc_print(page->doc, "\n");
    if (page->report->brief)
        print_results_briefly(results, run->account.harms, page->doc);
    else
        print_results(&results, page->doc);
    print_writes_during_failover(page);
    print_health_wait(page);
    bool outlasted = false;
    for (struct outage one = {0}; outage_next(run->measures, OUTAGES_OF_ALL, &one);)
        outlasted |= one.to_ns > run->duration_ns;
    if (outlasted && run->planned_end == RUN_DURATION)
        DOC_SAY(page->doc,
                str("The run continued for %s after its duration, because of an outage.",
                    str_span(run_extra_time_ns(run))),
                .gap = true);
}
