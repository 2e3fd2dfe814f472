/* The runs of other stores beside those of this one. */
#include <string.h>

#include "sim/show/tally.h"
#include "sim/study/report/parts.h"

static void add_source(const struct study *study, const struct source *source,
                       const struct doc *doc, struct grid *grid)
{
    enum { TOLD = 2 }; /* p50, p90 */
    const struct sweep *sweep = source == &study->own ? &study->sweep : &source->sweep;
    const struct summary *summary = sweep_find(sweep, study->compared);
    must(summary != NULL);
    const char *failure =
        sweep_only_library_failed(sweep) ? "your code failed" : sweep_failure_words(VERDICT_SAFETY);
    const char *unsafe = IF(sweep->unsafe, "%s in %s", failure, str_counted(sweep->unsafe, "run"));
    GRID_ROW(grid, JOIN(": ", source->name, unsafe), str_count(summary->count + summary->unended));
    for (size_t i = 0; i < TOLD; i++)
        grid_add_cell(grid, sweep_grid_cell(sweep_quantile(summary, i), doc));
    const struct results *results = &sweep->results;
    grid_add_cell(grid, sweep_grid_cell(sweep_max(summary), doc));
    GRID_CELL(grid, results_main_failover(results)
                        ? result_time_text(results_longest_failover(results))
                        : "none");
    bool is_alike = study_shares_definitions(study, sweep);
    GRID_CELL(grid, is_alike ? result_time_text(results->waits.longest) : "not comparable");
    GRID_CELL(grid, source == &study->own
                        ? "this scenario"
                        : plan_difference(&study->own.scenario, &source->scenario));
    bool harmless = !sweep_harms(sweep) && !sweep->harms_unknown;
    GRID_CELL(
        grid,
        str("%s%s", harmless ? "none" : sweep_harms_text(sweep),
            IF(!is_alike && sweep->scenario->client_count, " (by the rules of another version)")),
        .paint = harmless ? PAINT_GOOD : PAINT_WARN);
}

void part_compared(const struct report_page *report_page, struct doc *doc)
{
    const struct study *study = report_page->study;
    if (!study->compared)
        return;
    bool is_by_wait = strcmp(study->compared, RESULTS_WAIT) == 0;
    struct grid grid = {.caption = str("Compared: %s", study->compared_words),
                        .columns = {{.title = ""},
                                    {"n", .right = true},
                                    {"p50 (ms)", .right = true},
                                    {"p90 (ms)", .right = true},
                                    {"max (ms)", .right = true},
                                    {"longest failover", .right = true},
                                    {"longest wait", .right = true,
                                     .hidden = is_by_wait || !study->sweep.results.waits.count},
                                    {.title = "settings that differ"},
                                    {.title = "harms"}}};
    add_source(study, &study->own, doc, &grid);
    for (uint32_t i = 0; i < study->other_count; i++)
        add_source(study, &study->others[i], doc, &grid);
    DOC_SECTION(doc, "Compared with other runs", .anchor = "compared");
    doc_grid(doc, &grid);
    add_pictures(report_page, PLACE_COMPARED, doc);
}
