/* Prints the results of A (the original scenario) and B (the changed one) in one table. */
#include <string.h>

#include "sim/base/share.h"
#include "sim/show/clients.h"
#include "sim/study/compare/cards.h"
#include "sim/study/compare/figures.h"

/* ---- one column each for A and B ---- */

struct side_by_side {
    struct grid grid;
    const struct results *sides[2];
    /* The heading of the current group of rows, such as "Failover". It is emptied once the group's
     * first row has printed it. */
    const char *name;
    bool has_p99; /* there are enough runs for one */
};

/* Adds a row labelled `what`, with the group's heading if it is the group's first row. */
static void add_row(struct side_by_side *table, const char *what, const char *a, const char *b)
{
    GRID_ROW(&table->grid, table->name, what, a, b);
    table->name = "";
}

/* Returns p50, p99 and maximum, or "none" if `times` is NULL or empty. */
static const char *times_text(const struct result_times *times, bool has_p99)
{
    return times && times->count ? result_times_cell(times, has_p99) : "none";
}

static const char *mean_per_run_text(const struct results *results, struct result_count count)
{
    double mean = (double)count.total / (double)results->runs;
    return mean > 0 && mean < .005 ? "<0.01" : str_number(mean, mean < 10 ? 2 : 1);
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
 * cause if it led to an election. Further rows count how often the same leader resumed and how
 * often there was no convergence, if either happened. */
static void add_convergence_rows(struct side_by_side *table, bool partitions)
{
    const struct leader_results *sides[2] = {leader_results_of(table, 0, partitions),
                                             leader_results_of(table, 1, partitions)};
    bool both_cold = table->sides[0]->only_cold_starts && table->sides[1]->only_cold_starts;
    const char *when = both_cold ? "cold start" : "after leader loss", *times[2];
    for (int side = 0; side < 2; side++) {
        bool unlike = !partitions && !both_cold && table->sides[side]->only_cold_starts;
        bool by_cause = sides[side]->cause_count && sides[side]->failover->convergence.count &&
                        (partitions || !both_cold);
        times[side] = times_text(unlike     ? NULL
                                 : by_cause ? &sides[side]->failover->convergence
                                            : &sides[side]->convergence,
                                 table->has_p99);
    }
    bool names_leader = has_topics(table) && (partitions || !both_cold);
    add_row(table, names_leader ? leader_kind_label(table, partitions) : when, times[0], times[1]);
    if (!partitions && table->sides[0]->resumed + table->sides[1]->resumed)
        add_row(table, "same leader resumed", str_counted(table->sides[0]->resumed, "time"),
                str_counted(table->sides[1]->resumed, "time"));
    if (sides[0]->unconverged + sides[1]->unconverged)
        add_row(table, "did not converge", str_count(sides[0]->unconverged),
                str_count(sides[1]->unconverged));
}

/* Returns the percentage of elections that were won in their first term. Cold starts are not
 * set beside the other side's failovers. */
static const char *first_term_text(const struct results *results, const struct results *other)
{
    uint64_t won = results->first_terms.elections, first = results->first_terms.won;
    if (!won || (results->only_cold_starts && !other->only_cold_starts))
        return "none";
    return str_percent((double)first / (double)won);
}

static const char *terms_text(const struct results *results)
{
    return str("%s (%s failed)", mean_per_run_text(results, results->terms),
               mean_per_run_text(results, results->failed_terms));
}

static const char *leader_changes_text(const struct results *results, bool partitions)
{
    return partitions
               ? str("%s (partitions)", mean_per_run_text(results, results->partitions.changes))
               : mean_per_run_text(results, results->raft.changes);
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
            const char *kind = has_topics(table) ? leader_kind_label(table, partitions) : "";
            add_row(table, JOIN(", ", kind, cause),
                    times_text(failover_times_for_cause(sides[0], cause), table->has_p99),
                    times_text(failover_times_for_cause(sides[1], cause), table->has_p99));
        }
}

static void add_client_rows(struct side_by_side *table)
{
    struct client_row a[CLIENT_ROWS], b[CLIENT_ROWS];
    clients_rows(table->sides[0], table->has_p99, a);
    clients_rows(table->sides[1], table->has_p99, b);
    table->name = RESULT_CLIENTS_NAME;
    for (size_t i = 0; i < CLIENT_ROWS; i++)
        if (*a[i].value || *b[i].value)
            add_row(table, (table->sides[0]->producers ? b : a)[i].name,
                    *a[i].value ? a[i].value : "-", *b[i].value ? b[i].value : "-");
}

/* Adds a row for the harm or metric that the report's opening verdict names. An objective gets no
 * row, because the report lists objectives above this table. */
static void add_headline_row(const struct compare_report *report, struct grid *grid)
{
    struct result_summary lead = summarise_main_result(report);
    if (lead.kind == SUMMARY_OF_OBJECTIVE || lead.is_main_result ||
        strcmp(lead.texts[0], lead.texts[1]) == 0)
        return;
    GRID_ROW(grid, result_summary_heading(&lead), "", lead.texts[0], lead.texts[1]);
}

/* Prints the table of convergence, term churn, failover and client waits, with one column each for
 * A and B. */
static void print_side_by_side(const struct compare_report *report, struct doc *doc)
{
    const struct results *a = &report->runs->sides[0].sweep.results,
                         *b = &report->runs->sides[1].sweep.results;
    bool has_p99 = report->runs->done >= 100;
    struct side_by_side table = {
        .grid.columns = {{.title = ""},
                         {.title = has_p99 ? "times: p50, p99, max" : "times: p50, max"},
                         {.title = "A"},
                         {.title = "B"}},
        .sides = {a, b},
        .has_p99 = has_p99};
    bool topics = has_topics(&table);
    if (doc->format == DOC_TEXT)
        add_headline_row(report, &table.grid);
    table.name = result_name(RESULT_CONVERGENCE);
    if (topics)
        add_convergence_rows(&table, true);
    add_convergence_rows(&table, false);
    add_row(&table, a->epochs ? "won in first epoch" : "won in first term", first_term_text(a, b),
            first_term_text(b, a));
    table.name = result_name(RESULT_CHURN);
    add_row(&table, a->epochs ? "epochs per run" : "terms per run", terms_text(a), terms_text(b));
    add_row(&table, "leader changes/run", leader_changes_text(a, topics),
            leader_changes_text(b, topics));
    table.name = result_name(RESULT_FAILOVER);
    add_failover_rows(&table, true);
    add_failover_rows(&table, false);
    if (*table.name)
        add_row(&table, "no serving leader lost", "none", "none");
    add_client_rows(&table);
    doc_grid(doc, &table.grid);
}

/* ---- a narrow terminal: one row each for A and B ---- */

static void print_row_per_scenario(const struct compare_report *report, struct doc *doc)
{
    struct grid grid = {.indent = 2,
                        .columns = {{.title = ""},
                                    {.title = "Convergence p50"},
                                    {.title = "Term churn per run"},
                                    {.title = "Failover p50"}}};
    for (uint32_t side = 0; side < report->runs->side_count; side++) {
        GRID_ROW(&grid, side_id(report, side));
        for (enum result_kind kind = 0; kind < RESULT_KINDS; kind++)
            GRID_CELL(&grid, result_on_card(&report->runs->sides[side].sweep.results,
                                            &report->runs->sides[!side].sweep.results, kind)
                                 .value);
    }
    doc_grid(doc, &grid);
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
