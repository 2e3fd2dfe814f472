#include "sim/study/sweep/page.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/scenario/settings.h"
#include "sim/show/default_limit.h"
#include "sim/show/notes.h"
#include "sim/show/system.h"
#include "sim/show/terminal/page.h"
#include "sim/show/transport.h"

/* Where the text begins after a label. */
enum { NOTES_COLUMN = 11, TERMS_COLUMN = 21 };

const char *sweep_command(const struct sweep_report *report, const char *command)
{
    return settings_command(report->settings, report->program, command, report->file);
}

const char *sweep_seed_command(const struct sweep_report *report, const char *command,
                               uint64_t seed)
{
    if (!replays_can_offer(report->replays, seed))
        return NULL;
    return str("%s --seed %" PRIu64, sweep_command(report, command), seed);
}

/* ---- the verdict ---- */

void sweep_harm_commands(const struct sweep_report *report, struct doc *doc)
{
    const struct harm_runs *news = report->sweep->news;
    size_t widest = 0;
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        widest = max_u64(widest, news[id].runs ? strlen(harm_at(id)->name) : 0);
    for (uint32_t left = sweep_primary_harms(report->sweep); left;) {
        enum harm_id id = harms_pop_most_serious(&left, report->sweep->outweighed);
        DOC_COMMAND(doc, sweep_seed_command(report, "run", news[id].worst.seed),
                    .label = str("  %s", harm_at(id)->name), .indent = widest + 4);
    }
}

static void print_counts(const struct sweep *sweep, struct doc *doc)
{
    uint64_t harmed = 0, lost = sweep->harms[HARM_data_lost].runs;
    for (size_t i = 0; i < sweep->group_count; i++)
        if (sweep->groups[i].verdict == VERDICT_EXPECTATION && sweep->groups[i].harm < HARM_COUNT)
            harmed += sweep->groups[i].runs;
    uint64_t failed = sweep->verdicts[VERDICT_EXPECTATION] - harmed;
    for (enum verdict verdict = 0; verdict < VERDICT_COUNT; verdict++)
        failed += sweep->missed_objective[verdict];
    bool missed = objectives_find(&sweep->objectives, OBJECTIVE_MISSED) != NULL;
    /* Only a user's elector fails liveness when a partition gets no leader. */
    const struct elector_rules *elector = sweep->scenario->elector;
    bool only_raft_is_live =
        elector && !elector->build && sweep->live && sweep->harms[HARM_long_outage].runs;
    struct strs counts = STRS(
        str_counted(sweep->runs, "run"),
        /* A sweep does not count the runs that break an accepted rule. */
        str("%s safe%s", str_count(sweep->runs - sweep->unsafe - sweep->verdicts[VERDICT_DIED]),
            IF(sweep->scenario->accept.count, " except for accepted rules")),
        str("%s %slive", str_count(sweep->live), IF(only_raft_is_live, "with Raft ")),
        IF(lost, "%s %s", str_count(lost),
           lost_writes_are_all_offline(sweep->lost) ? "left data offline" : "lost data"),
        str("%s undecided", str_count(sweep->verdicts[VERDICT_UNDECIDED])),
        /* Runs may miss an objective only together. */
        IF(failed || !missed, "%s failed a check%s", str_count(failed),
           IF(missed, " or objective")),
        IF(harmed, "%s had an unexpected harm", str_count(harmed)));
    doc_print(doc, "\n");
    for (size_t i = 0; i < counts.count; i++)
        doc_item(doc, 0, i ? 3 : 0, counts.items[i]);
    doc_print(doc, "\n");
    DOC_SAY(doc, sweep_describe_liveness_checks(sweep));
}

/* ---- what the three main results omit ---- */

static const char *time_text(struct estimate ms)
{
    return result_time_text((struct result_time){ms.at.known, ms.at_least, .ms = ms.at.number});
}

/* Returns the distribution, such as "p50 8.21 s, p99 9.3 s, longest 9.4 s". */
static const char *distribution_text(const struct summary *summary)
{
    return str("p50 %s, p99 %s, longest %s", time_text(summary->quantiles[0]),
               time_text(summary->quantiles[2]), time_text(sweep_max(summary)));
}

static const char *describe_lost_records(const struct sweep *sweep)
{
    const struct summary *lost = sweep_find(sweep, "produce.lost");
    if (!lost || !(lost->max.number > 0))
        return "";
    return str("%s, up to %s per run", str_counted(summary_total(lost), "acknowledged record"),
               str_count((uint64_t)lost->max.number));
}

static const char *describe_snapshot_catch_up(const struct sweep *sweep)
{
    const struct summary *sent = sweep_find(sweep, "snapshots.sent");
    const struct summary *behind = sweep_find(sweep, "snapshots.behind");
    const struct summary *time = sweep_find(sweep, "snapshots.catch_up_ms");
    if (!sent || !behind || !time || !(sent->max.number > 0))
        return "";
    uint64_t followers = summary_total(behind);
    return SENTENCES(IF(followers, "%s had NOT CAUGHT UP when %s ended.",
                        str_counted(followers, "follower"),
                        followers == 1 ? "its run" : "their runs"),
                     str("Leaders sent %s per run on average. Longest catch-up per run: %s",
                         str_number(sent->mean.number, 1), distribution_text(time)));
}

/* A partition can also be unable to commit while it has a leader. */
static const char *describe_partition_outages(const struct sweep *sweep, bool verbose)
{
    const struct summary *outage = sweep_find(sweep, "partition.longest_outage_ms");
    const struct leader_results *leaders = &sweep->results.partitions;
    return IF(sweep->partition_outages &&
                  (verbose || !leaders->cause_count || outage->max_at_least ||
                   outage->max.number > 1.1 * leaders->failover[0].times.longest.ms),
              "A partition could not commit writes in %s of %s. Longest outage per run: %s",
              str_count(sweep->partition_outages), str_counted(sweep->runs, "run"),
              distribution_text(outage));
}

struct outage_notes sweep_outage_notes(const struct sweep *sweep, bool verbose)
{
    return (struct outage_notes){describe_lost_records(sweep), describe_snapshot_catch_up(sweep),
                                 describe_partition_outages(sweep, verbose)};
}

/* ---- terms ---- */

/* Counts the failovers that elected a leader, by the terms that they took. */
static const char *describe_terms_per_failover(const struct pool *pool)
{
    enum { SHOWN = 5 };
    const struct metric_ref ref = metric_named("failover.terms");
    double *terms = pool_values(pool, &ref), *outcomes = pool_field(pool, &ref, POOL_OUTCOME);
    size_t count = 0, next = 0;
    for (size_t i = 0, rows = pool_rows(pool, &ref); i < rows; i++)
        if (outcomes[i] == OUTCOME_ELECTED)
            terms[count++] = terms[i] > 0 && terms[i] < UINT32_MAX ? floor(terms[i]) : 0;
    statistics_sort(terms, count);
    struct strs counts = {0};
    while (next < count && counts.count < SHOWN) {
        size_t first = next;
        while (next < count && terms[next] == terms[first])
            next++;
        strs_add(&counts, str("%s took %s", str_count(next - first),
                              str_counted((uint64_t)terms[first], "term")));
    }
    strs_add(&counts, IF(next < count, "%s took more (up to %.0f)", str_count(count - next),
                         terms[count - 1]));
    free(terms);
    free(outcomes);
    return strs_join(counts, ", ");
}

uint64_t sweep_failed_terms(const struct sweep *sweep, enum failure failure)
{
    static const char *const metrics[FAILURE_COUNT] = {
        [FAILURE_SPLIT] = "split_votes",
        [FAILURE_LEASE] = "terms.failed.lease",
        [FAILURE_LOG] = "terms.failed.log",
        [FAILURE_UNREACHABLE] = "terms.failed.unreachable",
        [FAILURE_OVERTAKEN] = "terms.failed.overtaken",
        [FAILURE_STOPPED] = "terms.failed.stopped",
        [FAILURE_PRIORITY] = "terms.failed.priority"};
    return metrics[failure] ? summary_total(sweep_find(sweep, metrics[failure])) : 0;
}

const char *sweep_failed_terms_text(const struct sweep *sweep)
{
    struct strs counts = {0};
    for (enum failure failure = 0; failure < FAILURE_COUNT; failure++) {
        uint64_t count = sweep_failed_terms(sweep, failure);
        strs_add(&counts, IF(count, "%s (%s)", failure_name(failure), str_count(count)));
    }
    return counts.count ? strs_join(counts, ", ") : "none";
}

/* A rate may be of any size, so its digits are grouped. */
static const char *rate_text(double rate)
{
    return rate < 100 ? str_number(rate, 1) : str_count((uint64_t)(rate + 0.5));
}

/* Also when none was seen: that is what a long quiet sweep is for. */
const char *sweep_unplanned(const struct sweep *sweep)
{
    if (sweep->scenario->until_failover)
        return "not measured, because each run stopped after its failover";
    double days = sweep->simulated_ms / 86400e3;
    const char *seen = str(
        "%s in %s of simulated time%s", str_count(sweep->unplanned.hits),
        str_span_ms(sweep->simulated_ms),
        IF(sweep->scenario->waits_for_health && sweep->scenario->duration_given, " without waits"));
    if (days <= 0)
        return seen;
    if (sweep->unplanned.hits == 0)
        return str("%s (below %s per day, with 95 %% confidence)", seen,
                   rate_text(count_below(0) / days));
    struct confidence interval = hit_total_interval(&sweep->unplanned);
    return str("%s, or %s per day [%s, %s]", seen, rate_text((double)sweep->unplanned.hits / days),
               rate_text(interval.low / days), rate_text(interval.high / days));
}

/* ---- what was expected ---- */

void sweep_expected(const struct sweep_report *report, struct doc *doc)
{
    const struct sweep *sweep = report->sweep;
    bool with_passed = report->verbose || doc->format != DOC_TEXT;
    struct grid grid = {
        .indent = 2,
        .headed = true,
        .columns = {
            {.title = "SWEEP CHECKS"}, {.title = ""}, {.title = "wanted"}, {.title = "got"}}};
    for (int held = 0; held <= with_passed; held++)
        for (uint32_t i = 0; i < sweep->finding_count; i++)
            if (sweep->findings[i].held == (held == 1))
                finding_cells(&sweep->findings[i], &grid);
    doc_grid(doc, &grid);
    if (grid.count)
        suggest_objectives_if_no_failover(sweep->findings, sweep->finding_count, doc);
}

const char *sweep_group_text(const struct failure_group *group)
{
    if (group->harm < HARM_COUNT)
        return str(
            ": %s%s", harm_at(group->harm)->title,
            IF(!harm_at(group->harm)->always_fails, " (an unexpected harm fails a strict run)"));
    return IF(group->rule, ": %s", group->rule);
}

const char *sweep_group_title(const struct failure_group *group)
{
    /* The totals count these runs under their harm, and not as failed checks. */
    if (group->verdict == VERDICT_EXPECTATION && group->harm < HARM_COUNT)
        return str("Failed in %s%s", str_counted(group->runs, "run"), sweep_group_text(group));
    const char *failure =
        group_is_of_own_code(group) ? "your code failed" : sweep_failure_words(group->verdict);
    bool begins_with_name = group->verdict == VERDICT_UNDECIDED || group->verdict == VERDICT_DIED;
    return str("%s in %s%s%s", begins_with_name ? failure : str_capital(failure),
               str_counted(group->runs, "run"), IF(group->rule, " (%s)", group->rule),
               group->harm < HARM_COUNT ? sweep_group_text(group) : "");
}

static void print_failures(const struct sweep_report *report, struct doc *doc)
{
    const struct failure_group *deciding = sweep_grounds(report->sweep).group;
    if (report->sweep->group_count && doc->format == DOC_JSON)
        DOC_SECTION(doc, "RUNS THAT DID NOT PASS");
    for (size_t i = 0; i < report->sweep->group_count; i++) {
        const struct failure_group *group = &report->sweep->groups[i];
        if (group == deciding && group->verdict == VERDICT_UNDECIDED && doc->format == DOC_TEXT)
            continue; /* the head says it all */
        DOC_SAY(doc,
                str("%s%s", sweep_group_title(group),
                    IF(group->harm == HARM_COUNT, ": %s", group->detail)),
                .gap = i == 0 || report->verbose);
        last_output_print(group->last_output.text, doc);
        DOC_COMMAND(doc, sweep_seed_command(report, "run", group->seed), .indent = 2);
        if (group != deciding &&
            (group->verdict == VERDICT_SAFETY || group->verdict == VERDICT_LIVENESS))
            DOC_COMMAND(doc, sweep_seed_command(report, "explain", group->seed), .indent = 2);
        if (report->verbose && group->verdict != VERDICT_DIED)
            DOC_COMMAND(doc, sweep_seed_command(report, "plot", group->seed), .indent = 2);
    }
}

void sweep_print_later_rules(const struct sweep_report *report, struct doc *doc)
{
    for (size_t i = 0; i < report->sweep->later_count; i++) {
        const struct later_rule *later = &report->sweep->later[i];
        DOC_SAY(doc,
                str("%s also broke %s after the first violation.", str_counted(later->runs, "run"),
                    later->rule),
                .gap = true);
        const char *shrink = sweep_seed_command(report, "shrink", later->seed);
        DOC_COMMAND(doc, IF(shrink, "%s --rule %s --out min.json", shrink, str_shell(later->rule)),
                    .indent = 2);
    }
}

const char *sweep_worst_text(const struct worst *worst)
{
    const char *time = str("%s%s", IF(worst->open, "at least "), str_span_ms(worst->ms));
    if (worst->of_partition)
        return str("%s of partition outage or %s wait", time,
                   worst->with_consumers ? "client" : "producer");
    return worst->open ? time : str("%s, %s", time, str_counted(worst->terms, "term"));
}

static void print_worst(const struct sweep_report *report, struct doc *doc)
{
    const struct sweep *sweep = report->sweep;
    const struct objective_answer *missed = objectives_find(&sweep->objectives, OBJECTIVE_MISSED);
    if (missed && missed->has_seed) {
        doc_print(doc, "\nWORST   seed %" PRIu64 "  for %s\n", missed->seed,
                  missed->objective->metric);
        DOC_COMMAND(doc, sweep_seed_command(report, "run", missed->seed), .indent = 8);
        return;
    }
    if (sweep->worst_count == 0 || (!report->verbose && sweep->group_count))
        return;
    for (uint32_t i = 0; i < (report->verbose ? sweep->worst_count : 1); i++) {
        const struct worst *worst = &sweep->worst[i];
        bool below = doc_is_narrow(doc) || worst->of_partition;
        const char *before = i == 0 ? "\nWORST   " : below ? "\n        " : "     ";
        doc_print(doc, "%sseed %" PRIu64 "  %s", before, worst->seed, sweep_worst_text(worst));
    }
    doc_print(doc, "\n");
    if (report->verbose || !sweep_harms(sweep))
        DOC_COMMAND(doc, sweep_seed_command(report, "run", sweep->worst[0].seed), .indent = 8);
    if (report->verbose)
        DOC_COMMAND(doc, sweep_seed_command(report, "plot", sweep->worst[0].seed), .indent = 8);
}

static void print_foot(const struct sweep_report *report, struct doc *doc)
{
    double seconds = report->elapsed_s;
    doc_print(
        doc, "\ntrace %016" PRIx64 " (same for any --jobs, --shard)%s%s s%s\n", report->sweep->hash,
        doc_is_narrow(doc) ? "\n" : "  ", str_number(seconds, 2),
        IF(seconds > 0, ", %s runs/s", str_count((uint64_t)((double)report->made / seconds))));
}

static void print_details(const struct sweep *sweep, struct doc *doc)
{
    doc_print(doc, "\n");
    DOC_SAY(doc, sweep->scenario->description);
    DOC_SAY(doc, str("%s. Tables show times in ms, with 95 %% intervals in brackets.",
                     settings_words(sweep->scenario)));
    sweep_tables(sweep, doc);
    doc_print(doc, "\n");
    DOC_SAY(doc, describe_terms_per_failover(sweep->pool), .label = "TERMS PER FAILOVER",
            .indent = TERMS_COLUMN);
    DOC_SAY(doc, sweep_failed_terms_text(sweep), .label = "FAILED TERMS", .indent = TERMS_COLUMN);
}

static void print_findings(const struct sweep_report *report, struct doc *doc)
{
    const struct sweep *sweep = report->sweep;
    uint32_t passed = 0;
    for (uint32_t i = 0; i < sweep->finding_count; i++)
        passed += sweep->findings[i].held;
    sweep_print_head(report, doc);
    notes_print(sweep->scenario, NULL, doc);
    if (report->verbose)
        print_default_limit_if_green(sweep->scenario, &sweep->results,
                                     sweep_light(sweep, sweep_status(sweep)), doc);
    if (sweep->results.runs)
        doc_print(doc, "\n");
    if (report->verbose)
        results_print(&sweep->results, doc);
    else
        print_results_briefly(sweep->results, sweep_harms(sweep), doc);
    print_counts(sweep, doc);
    if (passed && !report->verbose)
        doc_print(doc, "%u of %u sweep checks passed.\n", passed, sweep->finding_count);
    if (report->verbose || !sweep->group_count)
        sweep_harm_commands(report, doc);
    const struct outage_notes notes = sweep_outage_notes(sweep, report->verbose);
    DOC_SAY(doc, notes.lost, .label = "LOST", .indent = NOTES_COLUMN);
    DOC_SAY(doc, notes.snapshots, .label = "SNAPSHOTS", .indent = NOTES_COLUMN);
    DOC_SAY(doc, notes.partitions, .label = "OUTAGES", .indent = NOTES_COLUMN);
    DOC_SAY(doc, early_stop_warning(sweep->scenario));
    DOC_SAY(doc, system_start_warning(sweep->scenario));
    print_slow_reconnect_warning(sweep->scenario, "", 0, doc);
    if (report->verbose)
        print_details(sweep, doc);
    else
        DOC_SAY(doc, settings_caveat(sweep->scenario));
    if (report->verbose || sweep->unplanned.hits || !results_main_failover(&sweep->results))
        DOC_SAY(doc, sweep_unplanned(sweep), .label = "UNPLANNED ELECTIONS",
                .indent = TERMS_COLUMN);
    if (!report->verbose)
        sweep_main_table(sweep, doc);
    sweep_expected(report, doc);
    print_failures(report, doc);
    sweep_print_later_rules(report, doc);
}

/* The tables that -v adds to the text are left out: "metrics" has their numbers. */
cJSON *sweep_to_json(const void *of)
{
    struct sweep_report report = *(const struct sweep_report *)of;
    cJSON *tree = sweep_tree(&report);
    if (!report.verbose)
        return tree;
    struct doc doc = doc_json(tree);
    report.verbose = false;
    print_findings(&report, &doc);
    doc_close(&doc);
    return tree;
}

void sweep_print_text(const void *of, struct doc *doc)
{
    const struct sweep_report *report = of;
    print_findings(report, doc);
    print_worst(report, doc);
    DOC_SAY(doc, replays_describe_refusals(report->replays));
    if (report->verbose)
        print_foot(report, doc);
    else
        doc_print(doc, "Add -v for the settings, all tables and histograms.\n");
}

/* Rows cannot say that some are missing or reused, or why the exit status is not 0, so stderr does.
 */
void sweep_print_csv(const void *of, FILE *out)
{
    const struct sweep_report *report = of;
    struct doc doc = doc_terminal();
    if (sweep_status(report->sweep) != verdict_status(VERDICT_PASS) || report->reused ||
        report->sweep->objectives.count || report->sweep->runs < range_count(&report->sweep->range))
        sweep_print_head(report, &doc);
    notes_print(report->sweep->scenario, NULL, &doc);
    doc_write(&doc, stderr);
    sweep_write_csv(report->sweep->pool->columns, report->store, &report->sweep->range, out);
}
