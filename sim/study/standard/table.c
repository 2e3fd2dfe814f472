/* Prints the table of standard faults, for `test --preset` and `compare --preset`. */
#include <math.h>

#include "sim/scenario/behaviour.h"
#include "sim/study/standard/parts.h"
#include "sim/study/starter/client.h"

const char *why_durability_is_unknown(const struct standard_row *row)
{
    return scenario_depends_on(&row->scenario, BEHAVIOUR_DURABILITY)
               ? scenario_why_unknown(&row->scenario, BEHAVIOUR_DURABILITY)
               : NULL;
}

enum data_fate fate_of_data(const struct standard_row *row)
{
    if (row->outcome.sweep.harms[HARM_data_lost].unexpected)
        return DATA_LOST;
    /* A run stops at a violation of safety, before the damage shows. */
    return why_durability_is_unknown(row) || !row->outcome.complete ||
                   row->outcome.sweep.harms[HARM_safety].unexpected
               ? DATA_UNKNOWN
               : DATA_KEPT;
}

struct grid fault_table(const struct standard *standard, const struct doc *doc)
{
    /* At the usual width, only convergence gives way to cells that say "until repaired". */
    bool narrow = doc_is_narrow(doc);
    return (struct grid){.columns = {{.title = "fault"},
                                     {.title = "verdict"},
                                     {"failover", .right = true, .optional = narrow},
                                     {"converge", .right = true, .optional = true},
                                     {standard->cluster->brokers ? "new\nepochs" : "new\nterms",
                                      .right = true, .optional = narrow},
                                     {"max wait", .right = true},
                                     {"failed", .right = true, .optional = narrow},
                                     {"data", .right = true}}};
}

static const char *time_words(struct table_statistic time)
{
    return time.until_repaired ? UNTIL_REPAIRED_TEXT : table_format_statistic(time, true);
}

static struct table_statistic shown_wait(const struct standard_row *row)
{
    struct result_time wait = shows_wait_after_repair(row)
                                  ? row->outcome.recoveries.longest
                                  : row->outcome.sweep.results.waits.longest;
    return (struct table_statistic){
        wait.known, wait.at_least || preset_why_waits_unknown(row->scenario.preset), wait.ms,
        .until_repaired = wait.until_repaired && !shows_wait_after_repair(row)};
}

struct row_figures figures_of_row(const struct standard *standard, const struct standard_row *row)
{
    static const char *const fates[] = {
        [DATA_UNKNOWN] = "", [DATA_KEPT] = "kept", [DATA_LOST] = "LOST"};
    bool is_offline =
        fate_of_data(row) == DATA_LOST && lost_writes_are_all_offline(row->outcome.sweep.lost);
    const struct result_time share = row->outcome.failed_shares.longest;
    struct row_figures figures = {.wait = shown_wait(row),
                                  .failed_share = {share.known, share.ms},
                                  .data = is_offline ? "OFFLINE" : fates[fate_of_data(row)]};
    if (row->fault.exceeds_redundancy)
        return figures;
    const struct table_row *line = &standard->table.rows[row - standard->rows];
    figures.failover = table_shown_figures(line, QUANTITY_FAILOVER)[STATISTIC_TYPICAL];
    figures.convergence = table_shown_figures(line, QUANTITY_CONVERGENCE)[STATISTIC_TYPICAL];
    return figures;
}

const char *failed_share_words(struct value share)
{
    double percent = 100 * share.number;
    if (!share.known || percent <= 0)
        return share.known ? "0" : "-";
    return percent < 1 ? "<1 %" : str("%.0f %%", round(percent));
}

const char *describe_row_result(const struct standard *standard, const struct standard_row *row)
{
    if (row->verdict != STANDARD_SURVIVED && !shows_wait_after_repair(row))
        return row->reason;
    const struct row_figures figures = figures_of_row(standard, row);
    const char *wait = time_words(figures.wait);
    return SENTENCES(row->reason,
                     IF(row->verdict == STANDARD_SURVIVED, "The cluster %s.",
                        row->fault.exceeds_redundancy && !is_plain_pass(row)
                            ? "recovered from this fault, which exceeds its redundancy"
                            : "survived"),
                     shows_wait_after_repair(row)
                         ? str("Clients were served again %s after the repair.", wait)
                         : IF(figures.wait.known, "The longest wait was %s.", wait),
                     IF(figures.failed_share.known && figures.failed_share.number > 0,
                        "In the worst run, %s of the requests failed.",
                        failed_share_words(figures.failed_share)),
                     IF(row->fault.missing, "The settings have no %s.", row->fault.missing->name));
}

struct grid_cell *fault_table_add_row(struct grid *grid, const struct standard *standard,
                                      const struct standard_row *row)
{
    enum { VERDICT = 1, WAIT = 5, FAILED = 6 };
    const struct row_figures figures = figures_of_row(standard, row);
    struct value terms = row->outcome.new_terms;
    struct grid_cell *cells = GRID_ROW(
        grid, row->fault.title, standard_row_label(row), time_words(figures.failover),
        time_words(figures.convergence),
        terms.known ? str_number(terms.number, terms.number < 1 ? 2 : terms.number < 10) : "-",
        str("%s%s", time_words(figures.wait), IF(shows_wait_after_repair(row), "*")),
        failed_share_words(figures.failed_share), *figures.data ? figures.data : "-");
    cells[VERDICT].paint = light_paint(standard->table.rows[row - standard->rows].light);
    cells[VERDICT].link = row->page;
    cells[WAIT].link = row->wait_page;
    cells[FAILED].link = row->failed_page;
    return cells;
}

static const char *unknown_data_legend(const struct standard *standard)
{
    for (const struct standard_row *row = standard->rows; row < standard->end; row++) {
        if (!is_tested(row) || fate_of_data(row) != DATA_UNKNOWN)
            continue;
        const char *why = why_durability_is_unknown(row);
        return str("Under data, \"-\" means unknown: %s.", why ? why : "a run stopped early");
    }
    return "";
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
    const struct cluster_spec *cluster = standard->cluster;
    const char *legend = SENTENCES(
        str("A fault lasts %s, a restart %s, and a slow sync " STANDARD_SLOW_SYNC_MS " ms.",
            str_span(STANDARD_FAULT_NS), str_span(STANDARD_RESTART_NS)),
        str("Elections are medians of %s%s, and new %s are a mean per run.",
            IF(least < most, "%s to ", str_count(least)), str_counted(most, "run"),
            cluster->brokers ? "controller and partition epochs" : "terms"),
        "The wait and the failed requests are from the worst run.", unknown_data_legend(standard),
        IF(standard->rows->scenario.client_count &&
               client_routing_of(standard->rows->scenario.clients) == ROUTING_ROTATE,
           "The client keeps asking a faulty node, so some requests fail."),
        IF(any_exceeds, "*After the repair. A WARN is expected; only data and recovery count."));
    DOC_SAY(doc, legend, .gap = true);
}

void standard_faults_print_table(const struct standard *standard, struct doc *doc)
{
    struct grid grid = fault_table(standard, doc);
    for (const struct standard_row *row = standard->rows; row < standard->end; row++)
        if (is_tested(row))
            fault_table_add_row(&grid, standard, row);
    doc_grid(doc, &grid);
    fault_table_legend(standard, doc);
}
