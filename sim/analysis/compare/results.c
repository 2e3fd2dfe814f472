/* Prints the convergence, term churn and failover of A (the original scenario) and B (the changed
 * one) in one table. */
#include <string.h>

#include "sim/analysis/compare/figures.h"
#include "sim/base/paths.h"

/* ---- one column each for A and B ---- */

struct side_by_side {
    struct doc *doc;
    const struct results *sides[2];
    /* The heading of the current group of rows, such as "Failover". It is emptied once the group's
     * first row has printed it. */
    const char *name;
};

/* Starts a row labelled `what`, with the group's heading if it is the group's first row. Returns
 * the label's cell, so that the caller can extend it. */
static struct text *begin_row(struct side_by_side *table, const char *what)
{
    doc_row(table->doc, table->name);
    table->name = "";
    return doc_cell(table->doc, what);
}

static void append_time_to_list(struct result_time time, struct text *text)
{
    const char *least = time.known && time.at_least ? ">=" : "";
    time.at_least = time.until_repaired = false;
    text_add(text, "%s%s%s", text->count ? ", " : "", least, result_time_text(time).text);
}

/* Adds a cell with p50, p99 and maximum, or "none" if `times` is NULL or empty. */
static void add_times_cell(const struct result_times *times, struct doc *doc)
{
    if (!times || !times->count) {
        doc_cell(doc, "none");
        return;
    }
    struct text *text = doc_cell(doc, "");
    append_time_to_list(times->p50, text);
    append_time_to_list(times->p99, text);
    append_time_to_list(times->longest, text);
}

static struct short_text mean_per_run_text(const struct results *results, struct result_count count)
{
    double mean = (double)count.total / (double)results->runs;
    return mean > 0 && mean < .005 ? (struct short_text){"<0.01"}
                                   : short_number(mean, mean < 10 ? 2 : 1);
}

static const struct leader_results *leader_results_of(const struct side_by_side *table, int side,
                                                      bool partitions)
{
    return partitions ? &table->sides[side]->partitions : &table->sides[side]->raft;
}

static bool has_topics(const struct side_by_side *table)
{
    return table->sides[0]->topics || table->sides[1]->topics;
}

/* Returns the label that distinguishes table rows about partition leaders from those about the
 * Raft leader. */
static const char *leader_kind_label(const struct side_by_side *table, bool partitions)
{
    return partitions ? "partitions" : table->sides[0]->controller ? "controller" : "Raft";
}

/* Adds the convergence times of the partition leaders or of the Raft leader, for their slowest
 * cause. Further rows count how often the same leader resumed and how often there was no
 * convergence, if either happened. */
static void add_convergence_rows(struct side_by_side *table, bool partitions)
{
    const struct leader_results *sides[2] = {leader_results_of(table, 0, partitions),
                                             leader_results_of(table, 1, partitions)};
    bool both_cold = table->sides[0]->only_cold_starts && table->sides[1]->only_cold_starts;
    begin_row(table, has_topics(table) ? leader_kind_label(table, partitions)
                     : both_cold       ? "cold start"
                                       : "after leader loss");
    for (int side = 0; side < 2; side++) {
        bool unlike = !partitions && !both_cold && table->sides[side]->only_cold_starts;
        bool by_cause = sides[side]->cause_count && (partitions || !both_cold);
        add_times_cell(unlike     ? &(struct result_times){0}
                       : by_cause ? &sides[side]->failover->convergence
                                  : &sides[side]->convergence,
                       table->doc);
    }
    if (!partitions && table->sides[0]->resumed + table->sides[1]->resumed) {
        begin_row(table, "same leader resumed");
        for (int side = 0; side < 2; side++)
            doc_cell(table->doc, short_counted(table->sides[side]->resumed, "time").text);
    }
    if (sides[0]->unconverged + sides[1]->unconverged == 0)
        return;
    begin_row(table, "did not converge");
    for (int side = 0; side < 2; side++)
        doc_cell(table->doc, short_count(sides[side]->unconverged).text);
}

/* Adds a row with the percentage of elections that were won in their first term. */
static void add_first_term_row(struct side_by_side *table)
{
    begin_row(table, table->sides[0]->epochs ? "won in first epoch" : "won in first term");
    for (int side = 0; side < 2; side++) {
        uint64_t won = table->sides[side]->first_terms.elections;
        uint64_t first = table->sides[side]->first_terms.won;
        double percent = won ? 100 * (double)first / (double)won : 0;
        struct text *text = doc_cell(table->doc, won ? "" : "none");
        if (won)
            text_add(text, "%s %%",
                     percent > 99.9 && first < won ? ">99.9" : short_number(percent, 1).text);
    }
}

static void add_churn_rows(struct side_by_side *table)
{
    bool topics = has_topics(table);
    begin_row(table, table->sides[0]->epochs ? "epochs per run" : "terms per run");
    for (int side = 0; side < 2; side++) {
        const struct results *results = table->sides[side];
        text_add(doc_cell(table->doc, mean_per_run_text(results, results->terms).text),
                 " (%s failed)", mean_per_run_text(results, results->failed_terms).text);
    }
    begin_row(table, "leader changes/run");
    for (int side = 0; side < 2; side++)
        text_add(
            doc_cell(table->doc, ""), "%s%s",
            mean_per_run_text(table->sides[side], leader_results_of(table, side, topics)->changes)
                .text,
            topics ? " (partitions)" : "");
}

static const struct result_times *failover_times_for_cause(const struct leader_results *leaders,
                                                           const char *cause)
{
    for (uint32_t i = 0; i < leaders->cause_count; i++)
        if (strcmp(leaders->failover[i].words.text, cause) == 0)
            return &leaders->failover[i].times;
    return NULL;
}

/* Adds a row for each cause of failover in the original scenario, and then for each cause that only
 * the changed one has. */
static void add_failover_rows(struct side_by_side *table, bool partitions)
{
    const struct leader_results *sides[2] = {leader_results_of(table, 0, partitions),
                                             leader_results_of(table, 1, partitions)};
    for (int owner = 0; owner < 2; owner++)
        for (uint32_t i = 0; i < sides[owner]->cause_count; i++) {
            const char *cause = sides[owner]->failover[i].words.text;
            if (owner == 1 && failover_times_for_cause(sides[0], cause))
                continue;
            struct text *what = begin_row(table, "");
            if (has_topics(table))
                text_add(what, "%s, ", leader_kind_label(table, partitions));
            text_add(what, "%s", cause);
            for (int side = 0; side < 2; side++)
                add_times_cell(failover_times_for_cause(sides[side], cause), table->doc);
        }
}

/* Adds a row for the harm or metric that the report's opening verdict names. An objective gets no
 * row, because the report lists objectives above this table. */
static void add_headline_row(const struct compare_report *report, struct doc *doc)
{
    struct result_summary lead = summarise_main_result(report);
    if (lead.kind == SUMMARY_OF_OBJECTIVE || strcmp(lead.texts[0].text, lead.texts[1].text) == 0)
        return;
    result_summary_capitalise_title(&lead);
    for (enum result_kind kind = 0; kind < RESULT_KINDS; kind++)
        if (starts_with(lead.title, result_name(kind)))
            return; /* the table has a row of this name */
    doc_row(doc, lead.title);
    doc_cell(doc, "");
    doc_cell(doc, lead.texts[0].text);
    doc_cell(doc, lead.texts[1].text);
}

/* Prints the table of convergence, term churn, failover and client waits, with one column each for
 * A and B. */
static void print_side_by_side(const struct compare_report *report, struct doc *doc)
{
    const struct runs *runs = report->runs;
    static const struct doc_column columns[] = {{"", .at = 0},
                                                {"times: p50, p99, max", .at = 12},
                                                {"A", .at = 33},
                                                {"B", .at = 57, .breaks = true},
                                                {0}};
    struct side_by_side table = {doc, {&runs->sides[0].results, &runs->sides[1].results}, ""};
    doc_table(doc, columns);
    if (doc->format == DOC_TEXT)
        add_headline_row(report, doc);
    table.name = result_name(RESULT_CONVERGENCE);
    if (has_topics(&table))
        add_convergence_rows(&table, true);
    add_convergence_rows(&table, false);
    add_first_term_row(&table);
    table.name = result_name(RESULT_CHURN);
    add_churn_rows(&table);
    table.name = result_name(RESULT_FAILOVER);
    add_failover_rows(&table, true);
    add_failover_rows(&table, false);
    if (*table.name) {
        begin_row(&table, "no leader was lost");
        add_times_cell(NULL, doc);
        add_times_cell(NULL, doc);
    }
    if (table.sides[0]->waits.count + table.sides[1]->waits.count == 0)
        return;
    begin_row(&table, table.sides[0]->producers && table.sides[1]->producers ? "producers waited"
                                                                             : "clients waited");
    for (int side = 0; side < 2; side++)
        add_times_cell(&table.sides[side]->waits, doc);
    if (table.sides[0]->failed_share.number + table.sides[1]->failed_share.number == 0)
        return;
    begin_row(&table, "requests failed");
    for (int side = 0; side < 2; side++)
        doc_cell(doc, result_share_text(table.sides[side]->failed_share).text);
}

/* ---- a narrow terminal: one row each for A and B ---- */

static void print_row_per_scenario(const struct compare_report *report, struct doc *doc)
{
    static const struct doc_column columns[] = {{"", .at = 3, .right = true},
                                                {"Convergence p50", .at = 5},
                                                {"Term churn per run", .at = 22},
                                                {"Failover p50", .at = 44},
                                                {0}};
    doc_table(doc, columns);
    for (uint32_t side = 0; side < report->runs->side_count; side++) {
        doc_row(doc, side_name(report, side).text);
        for (enum result_kind kind = 0; kind < RESULT_KINDS; kind++)
            doc_cell(doc, results_main_value(&report->runs->sides[side].results, kind).text);
    }
}

void compare_print_results(const struct compare_report *report, struct doc *doc)
{
    must(report->runs->with_results);
    if (!report->runs->done)
        return;
    if (doc_is_narrow(doc))
        print_row_per_scenario(report, doc);
    else
        print_side_by_side(report, doc);
}
