/* Prints the table of standard faults, for `test --preset` and `compare --preset`. */
#include <math.h>

#include "sim/analysis/standard/parts.h"
#include "sim/analysis/standard/print.h"
#include "sim/analysis/starter/client.h"
#include "sim/scenario/behaviour.h"

enum data_fate fate_of_data(const struct standard_row *row)
{
    if (row->outcome.sweep.harms[HARM_data_lost].unexpected)
        return DATA_LOST;
    bool unknown = scenario_depends_on(&row->scenario, BEHAVIOUR_DURABILITY) &&
                   scenario_why_unknown(&row->scenario, BEHAVIOUR_DURABILITY);
    /* A run stops at a violation of safety, before the damage shows. */
    return unknown || !row->outcome.complete || row->outcome.sweep.harms[HARM_safety].unexpected
               ? DATA_UNKNOWN
               : DATA_KEPT;
}

static bool has_wide_cells(const struct standard *standard)
{
    for (const struct standard_row *row = standard->rows; row < standard->end; row++)
        if (waited_for_repair(&row->outcome) && !row->fault.exceeds_redundancy)
            return true;
    return false;
}

/* A terminal has no room for convergence beside cells that say "until repaired". */
static const struct doc_column usual_columns[] = {{.title = "fault"},
                                                  {"verdict", 24, 23, .breaks = true},
                                                  {"failover", 42, 42, .right = true},
                                                  {"converge", 52, DOC_HIDDEN, .right = true},
                                                  {"churn", 58, DOC_HIDDEN, .right = true},
                                                  {"max wait", 67, 52, .right = true},
                                                  {"failed", 75, DOC_HIDDEN, .right = true},
                                                  {"data", 80, 58, .right = true},
                                                  {0}};
static const struct doc_column wide_columns[] = {{.title = "fault"},
                                                 {"verdict", 23, 23, .breaks = true},
                                                 {"failover", 47, DOC_HIDDEN, .right = true},
                                                 {"churn", 53, DOC_HIDDEN, .right = true},
                                                 {"max wait", 68, 50, .right = true},
                                                 {"failed", 75, DOC_HIDDEN, .right = true},
                                                 {"data", 80, 58, .right = true},
                                                 {0}};

struct fault_table fault_table_begin(const struct standard *standard, const struct standard *other,
                                     struct doc *doc)
{
    bool wide = doc->format == DOC_TEXT && (has_wide_cells(standard) || has_wide_cells(other));
    doc_table(doc, wide ? wide_columns : usual_columns);
    return (struct fault_table){doc, !wide};
}

static void add_time_cell(struct table_statistic time, struct doc *doc)
{
    doc_cell(doc,
             time.until_repaired ? UNTIL_REPAIRED_TEXT : table_format_statistic(time, true).text);
}

static void add_wait_cell(const struct standard_row *row, struct doc *doc)
{
    struct result_time wait = row->outcome.sweep.results.waits.longest;
    bool after_repair = row->fault.exceeds_redundancy && wait.until_repaired;
    if (after_repair)
        wait = row->outcome.recoveries.longest;
    struct table_statistic time = {wait.known,
                                   wait.at_least || preset_why_waits_unknown(row->scenario.preset),
                                   wait.ms, .until_repaired = wait.until_repaired};
    if (after_repair)
        text_add(doc_cell(doc, ""), "%s*", table_format_statistic(time, true).text);
    else
        add_time_cell(time, doc);
}

static void add_share_cell(struct result_time share, struct doc *doc)
{
    double percent = 100 * share.ms;
    if (!share.known || percent <= 0)
        doc_cell(doc, share.known ? "0" : "-");
    else if (percent < 1)
        doc_cell(doc, "<1 %");
    else
        text_add(doc_cell(doc, ""), "%.0f %%", round(percent));
}

void fault_table_add_cells(struct fault_table table, const struct standard *standard,
                           const struct standard_row *row)
{
    static const char *const fates[] = {
        [DATA_UNKNOWN] = "-", [DATA_KEPT] = "kept", [DATA_LOST] = "LOST"};
    static const struct table_row unjudged;
    struct doc *doc = table.doc;
    const struct table_row *line = &standard->table.rows[row - standard->rows];
    const struct table_row *times = row->fault.exceeds_redundancy ? &unjudged : line;
    struct value churn = row->outcome.new_terms;
    doc_cell(doc, standard_row_label(row));
    doc_paint(doc, light_paint(line->light));
    doc_link(doc, text_of(&line->link));
    add_time_cell(table_shown_figures(times, QUANTITY_FAILOVER)[STATISTIC_TYPICAL], doc);
    if (table.has_convergence)
        add_time_cell(table_shown_figures(times, QUANTITY_CONVERGENCE)[STATISTIC_TYPICAL], doc);
    doc_cell(doc, churn.known
                      ? short_number(churn.number, churn.number < 1 ? 2 : churn.number < 10).text
                      : "-");
    add_wait_cell(row, doc);
    add_share_cell(row->fault.exceeds_redundancy ? (struct result_time){0}
                                                 : row->outcome.failed_shares.longest,
                   doc);
    doc_cell(doc, fates[fate_of_data(row)]);
}

void fault_table_legend(const struct standard *standard, struct doc *doc)
{
    uint64_t least = UINT64_MAX, most = 0;
    bool any_exceeds = false;
    for (const struct standard_row *row = standard->rows; row < standard->end; row++) {
        least = is_tested(row) ? min_u64(least, row->outcome.sweep.runs) : least;
        most = max_u64(most, row->outcome.sweep.runs);
        any_exceeds |= is_tested(row) && row->fault.exceeds_redundancy;
    }
    struct text *text = doc_paragraph(doc, "\n", 0);
    text_add(text, "A fault lasts %s, a restart %s, and a slow sync " STANDARD_SLOW_SYNC_MS " ms. ",
             short_span(STANDARD_FAULT_NS).text, short_span(STANDARD_RESTART_NS).text);
    text_add(text, "Elections are medians of ");
    if (least < most)
        text_add(text, "%s to ", short_count(least).text);
    text_add(text,
             "%s, and churn is the new %s per run. The wait and the failed requests are from the "
             "worst run.",
             short_counted(most, "run").text,
             standard->cluster->brokers ? "leader epochs" : "terms");
    if (!standard->cluster->brokers && client_routing_of(standard->cluster) == ROUTING_ROTATE)
        text_add(text, " Requests to the faulty node are expected to fail.");
    if (any_exceeds)
        text_add(text, " *After the repair; only lost data and the recovery are judged.");
}

void standard_faults_print_table(const struct standard *standard, struct doc *doc)
{
    const struct fault_table table = fault_table_begin(standard, standard, doc);
    for (const struct standard_row *row = standard->rows; row < standard->end; row++)
        if (is_tested(row)) {
            doc_row(doc, row->fault.title);
            fault_table_add_cells(table, standard, row);
        }
    fault_table_legend(standard, doc);
}
