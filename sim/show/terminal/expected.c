#include <string.h>

#include "sim/show/terminal/page.h"

struct grid_cell *finding_cells(const struct expectation_result *finding, struct grid *grid)
{
    const char *word = finding->held ? "PASS" : finding->unchecked ? "?" : "FAIL";
    const char *wanted = finding->bound ? finding->bound->text : finding->expectation->word;
    struct grid_cell *cells =
        GRID_ROW(grid, word, finding->expectation->text, wanted, finding->got_text);
    cells[0].paint = finding->held ? PAINT_GOOD : finding->unchecked ? PAINT_WARN : PAINT_BAD;
    return &cells[3];
}

static void finding_row(const struct page *page, const struct expectation_result *finding,
                        struct grid *grid)
{
    struct grid_cell *got = finding_cells(finding, grid);
    bool safety = !finding->bound && strcmp(finding->expectation->text, "safety") == 0;
    if (!safety || strcmp(finding->got_text, "holds") != 0 || doc_is_narrow(page->doc))
        return;
    const struct cluster_state *cluster = page->report->run->cluster;
    size_t rules = invariants_judging(page->scenario), checked = invariants_checking(cluster);
    got->words = cluster->stream->accepted_count
                     ? "holds (but see ACCEPTED)"
                     : str("holds (%s%zu rules)", IF(checked < rules, "%zu of ", checked), rules);
}

/* Failed checks stand first: the reader looks for them. */
void page_expected(const struct page *page)
{
    const struct run *run = page->report->run;
    struct grid grid = {
        .indent = 2,
        .headed = true,
        .columns = {{.title = "CHECKS"}, {.title = ""}, {.title = "wanted"}, {.title = "got"}}};
    for (int held = 0; held < (page->report->brief ? 1 : 2); held++)
        for (uint32_t i = 0; i < run->finding_count; i++)
            if (run->findings[i].held == (held == 1))
                finding_row(page, &run->findings[i], &grid);
    doc_grid(page->doc, &grid);
    if (grid.count)
        suggest_objectives_if_no_failover(run->findings, run->finding_count, page->doc);
}
