#include "sim/analysis/sweep/page.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/terminal.h"
#include "sim/scenario/settings.h"
#include "sim/show/json/tree.h"
#include "sim/show/terminal/page.h"

void sweep_command(const struct sweep_report *report, const char *command, struct text *text)
{
    settings_add_command(report->settings, report->program, command, report->file, text);
}

static void print_wrapped(FILE *out, const char *label, const char *words)
{
    struct text text = {0};
    size_t column = text_width(label);
    text_add(&text, "%s", label);
    text_wrap(&text, column, terminal_columns(), words);
    fputs(text_of(&text), out);
    text_close(&text);
}

static void print_command(FILE *out, const char *label, const struct sweep_report *report,
                          const char *command, const char *rest)
{
    struct text words = {0}, text = {0};
    sweep_command(report, command, &words);
    text_add(&words, "%s", rest);
    add_command(&text, label, text_of(&words), terminal_columns());
    fputs(text_of(&text), out);
    text_close(&words);
    text_close(&text);
}

/* ---- what it is about ---- */

void sweep_incomplete_text(const struct sweep *sweep, struct text *text)
{
    uint64_t all = range_count(&sweep->range);
    if (sweep->runs < all)
        text_add(text, "%s of %s runs", short_count(sweep->runs).text, short_count(all).text);
}

static void print_incomplete(const struct sweep_report *report, FILE *out)
{
    struct text text = {0};
    sweep_incomplete_text(report->sweep, &text);
    if (text.count)
        fprintf(out, "INCOMPLETE: %s%s%s\n", text_of(&text), report->ended ? ", " : "",
                report->ended ? report->ended : "");
    text_close(&text);
}

static void print_head(const struct sweep *sweep, FILE *out)
{
    const struct scenario *scenario = sweep->scenario;
    struct text text = {0};
    text_add(&text, "%s%s%s", scenario->name, scenario->description[0] ? ": " : "",
             scenario->description);
    print_wrapped(out, "", text_of(&text));
    text_clear(&text);
    settings_words(scenario, &text);
    text_add(&text, "; seeds %" PRIu64 "..%" PRIu64, sweep->range.first, sweep->range.last);
    if (sweep->range.shards > 1)
        text_add(&text, ", shard %" PRIu64 " of %" PRIu64, sweep->range.shard + 1,
                 sweep->range.shards);
    text_add(&text, "; times in ms, [..] = 95 %% interval");
    print_wrapped(out, "", text_of(&text));
    text_close(&text);
}

static void print_counts(const struct sweep_report *report, FILE *out)
{
    const struct sweep *sweep = report->sweep;
    uint64_t died = sweep->verdicts[VERDICT_DIED];
    uint32_t missed = 0;
    fprintf(out, "\n%s run%s   %s safe   %s live   %s undecided   %s missed",
            short_count(sweep->runs).text, sweep->runs == 1 ? "" : "s",
            short_count(sweep->runs - sweep->unsafe - died).text, short_count(sweep->live).text,
            short_count(sweep->verdicts[VERDICT_UNDECIDED]).text,
            short_count(sweep->verdicts[VERDICT_EXPECTATION]).text);
    for (uint32_t i = 0; i < report->finding_count; i++)
        missed += !report->findings[i].held;
    if (sweep->verdicts[VERDICT_SAFETY])
        fprintf(out, "\nSAFETY BROKEN in %s; rules and seeds are at the end",
                short_count(sweep->verdicts[VERDICT_SAFETY]).text);
    if (missed)
        fprintf(out, "\n%u expectation%s of all runs MISSED", missed, missed == 1 ? "" : "s");
    if (died)
        fprintf(out, "\nraftsim itself DIED in %s", short_count(died).text);
    fputc('\n', out);
}

static void print_outages(const struct sweep *sweep, FILE *out)
{
    struct text text = {0};
    sweep_outages_text(sweep, &text);
    print_wrapped(out, "OUTAGES   ", text_of(&text));
    text_close(&text);
}

/* ---- terms ---- */

static void print_terms_per_failover(const struct sweep *sweep, FILE *out)
{
    enum { SHOWN = 5 };
    struct text text = {0}, range = {0};
    uint64_t more = 0, shown = 0;
    int most = 0;
    sqlite3_stmt *row = store_prepare(
        sweep->store,
        "SELECT terms, count(*) FROM episode %s AND number > 0 AND outcome = 'elected' "
        "GROUP BY terms ORDER BY terms",
        range_where(&sweep->range, &range));
    while (store_step(sweep->store, row)) {
        uint64_t count = (uint64_t)sqlite3_column_int64(row, 1);
        most = sqlite3_column_int(row, 0);
        if (shown++ < SHOWN)
            text_add(&text, "%s%d: %s", text.count ? ", " : "", most, short_count(count).text);
        else
            more += count;
    }
    sqlite3_finalize(row);
    if (more)
        text_add(&text, ", more: %s (at most %d)", short_count(more).text, most);
    if (text.count)
        print_wrapped(out, "TERMS PER FAILOVER   ", text_of(&text));
    text_close(&text);
    text_close(&range);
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
    const struct summary *summary = metrics[failure] ? sweep_find(sweep, metrics[failure]) : NULL;
    return summary && summary->mean.known
               ? (uint64_t)(summary->mean.number * (double)summary->count + 0.5)
               : 0;
}

static void print_failed_terms(const struct sweep *sweep, FILE *out)
{
    struct text text = {0};
    for (enum failure failure = 0; failure < FAILURE_COUNT; failure++) {
        uint64_t count = sweep_failed_terms(sweep, failure);
        if (count)
            text_add(&text, "%s%s %s", text.count ? ", " : "", failure_name(failure),
                     short_count(count).text);
    }
    print_wrapped(out, "WHY A TERM FAILED    ", text.count ? text_of(&text) : "none did");
    text_close(&text);
}

/* Also when none was seen: that is what a long quiet sweep is for. */
void sweep_unplanned(const struct sweep *sweep, struct text *text)
{
    double days = sweep->simulated_ms / 86400e3;
    text_add(text, "%s in %s h of simulated time", short_count(sweep->unplanned).text,
             short_number(days * 24, 1).text);
    if (days > 0 && sweep->unplanned == 0) {
        text_add(text, " (below %s a day, 95 %%)", sweep_rate(count_below(0) / days).text);
    } else if (days > 0) {
        struct confidence interval = count_interval(sweep->unplanned);
        text_add(text, ": %s a day", sweep_rate((double)sweep->unplanned / days).text);
        text_add(text, " [%s,", sweep_rate(interval.low / days).text);
        text_add(text, " %s]", sweep_rate(interval.high / days).text);
    }
}

static void print_unplanned(const struct sweep *sweep, FILE *out)
{
    struct text text = {0};
    sweep_unplanned(sweep, &text);
    print_wrapped(out, "UNPLANNED ELECTIONS  ", text_of(&text));
    text_close(&text);
}

/* ---- what was expected ---- */

/* The column of what was wanted; what was got follows 15 columns later, or as far as there is room.
 */
static size_t wanted_column(void)
{
    return terminal_columns() < COLUMNS_USUAL ? 40 : 46;
}

/* "MISSED" is wider than "held": a wide key moves the rest to a line of its own. */
static void print_finding(const struct finding *finding, FILE *out)
{
    enum { KEY = 10, GOT = 61 };
    const size_t wanted = wanted_column();
    struct text text = {0};
    text_add(&text, "  %s", finding->held ? "held" : "MISSED");
    text_column(&text, KEY, 1);
    text_add(&text, "%s", finding->expectation->text);
    if (text_width(text_of(&text)) >= wanted)
        text_add(&text, "\n");
    text_column(&text, wanted, 1);
    text_add(&text, "%s", finding->bound ? finding->bound->text : finding->expectation->word);
    size_t got = text_width(finding->got_text);
    text_column(&text, GOT + got <= terminal_columns() ? GOT : terminal_columns() - got, 1);
    text_add(&text, "%s", finding->got_text);
    fprintf(out, "%s\n", text_of(&text));
    text_close(&text);
}

static void print_expected(const struct sweep_report *report, FILE *out)
{
    if (report->finding_count == 0)
        return;
    size_t wanted = wanted_column();
    fprintf(out, "\n%-*s%-*s%s\n", (int)wanted, "EXPECTED of all runs", wanted < 46 ? 11 : 15,
            "wanted", "got");
    for (int held = 0; held < 2; held++)
        for (uint32_t i = 0; i < report->finding_count; i++)
            if (report->findings[i].held == (held == 1))
                print_finding(&report->findings[i], out);
}

static void print_failures(const struct sweep_report *report, FILE *out)
{
    for (size_t i = 0; i < report->sweep->group_count; i++) {
        const struct failure_group *group = &report->sweep->groups[i];
        struct text text = {0}, rest = {0};
        text_add(&text, "%s in %s run%s: %s%s%s", store_verdict(group->verdict),
                 short_count(group->runs).text, group->runs == 1 ? "" : "s",
                 group->rule ? group->rule : "", group->rule ? ": " : "", group->detail);
        fputc('\n', out);
        print_wrapped(out, "", text_of(&text));
        text_add(&rest, " --seed %" PRIu64, group->seed);
        print_command(out, "  ", report, "run", text_of(&rest));
        if (group->verdict == VERDICT_SAFETY || group->verdict == VERDICT_LIVENESS)
            print_command(out, "  ", report, "explain", text_of(&rest));
        if (group->verdict != VERDICT_DIED)
            print_command(out, "  ", report, "plot", text_of(&rest));
        text_close(&text);
        text_close(&rest);
    }
}

void sweep_worst_text(const struct worst *worst, struct text *text)
{
    text_add(text, "%s%s ms", worst->open ? "at least " : "", sweep_number(worst->ms).text);
    if (!worst->open)
        text_add(text, ", %u term%s", worst->terms, worst->terms == 1 ? "" : "s");
}

static void print_worst(const struct sweep_report *report, FILE *out)
{
    const struct sweep *sweep = report->sweep;
    struct text text = {0}, rest = {0};
    if (sweep->worst_count == 0)
        return;
    for (uint32_t i = 0; i < sweep->worst_count; i++) {
        const struct worst *worst = &sweep->worst[i];
        if (i)
            text_add(&text, terminal_columns() < COLUMNS_USUAL ? "\n        " : "     ");
        text_add(&text, "seed %" PRIu64 "  ", worst->seed);
        sweep_worst_text(worst, &text);
    }
    fprintf(out, "\nWORST   %s\n", text_of(&text));
    text_add(&rest, " --seed %" PRIu64, sweep->worst[0].seed);
    print_command(out, "        ", report, "run", text_of(&rest));
    print_command(out, "        ", report, "plot", text_of(&rest));
    text_close(&text);
    text_close(&rest);
}

static void print_foot(const struct sweep_report *report, FILE *out)
{
    struct text left = {0};
    text_add(&left, "trace %016" PRIx64 " (same for any --jobs, --shard)", report->sweep->hash);
    if (terminal_columns() < COLUMNS_USUAL)
        text_add(&left, "\n");
    else
        text_column(&left, 54, 2);
    text_add(&left, "%s s", short_number(report->elapsed_s, 2).text);
    if (report->elapsed_s > 0)
        text_add(&left, ", %s runs/s",
                 short_count((uint64_t)((double)report->made / report->elapsed_s)).text);
    fprintf(out, "\n%s\n", text_of(&left));
    text_close(&left);
}

static void print_page(const struct sweep_report *report, FILE *out)
{
    const struct sweep *sweep = report->sweep;
    print_incomplete(report, out);
    print_head(sweep, out);
    print_counts(report, out);
    print_outages(sweep, out);
    sweep_tables(report, out);
    fputc('\n', out);
    print_terms_per_failover(sweep, out);
    print_failed_terms(sweep, out);
    print_unplanned(sweep, out);
    print_expected(report, out);
    print_failures(report, out);
    print_worst(report, out);
    print_foot(report, out);
}

int sweep_print(struct sweep_output *output)
{
    struct sweep_report *report = &output->report;
    const struct expectations *expect = &output->columns->scenario->sweep_expect;
    struct sweep sweep;
    struct finding *findings = allocate(expect->count * 4 + 1, sizeof *findings);
    int status = -1;
    if (sweep_read(&sweep, output->columns, output->store, &output->range)) {
        report->sweep = &sweep;
        output->runs = sweep.runs;
        report->findings = findings;
        report->finding_count = sweep_findings(&sweep, findings);
        if (output->json) {
            cJSON *tree = sweep_tree(report);
            tree_print(tree, stdout);
            cJSON_Delete(tree);
        } else {
            print_page(report, stdout);
        }
        status = sweep_status(&sweep, findings, report->finding_count);
    }
    free(findings);
    sweep_close(&sweep);
    return status;
}
