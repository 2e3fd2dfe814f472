/* Says which faults have no result, and why. */
#include <string.h>

#include "sim/study/designs/parts.h"

static bool has_result(const struct design_cell *cell)
{
    return cell->state != CELL_UNKNOWN && cell->state != CELL_ABSENT;
}

static const char *describe_site_gaps(const struct design_comparison *all)
{
    struct strs without_any = {0}, sentences = {0};
    for (size_t i = 0; i < all->count; i++) {
        const char *name = str_escaped(all->designs[i].name);
        struct strs titles = {0};
        bool has_any = false;
        for (const struct design_row *row = all->rows; row < rows_end(all); row++) {
            if (row->kind != FAULT_OF_SITE)
                continue;
            has_any |= has_result(&row->cells[i]);
            strs_add(&titles, IF(row->cells[i].state == CELL_UNKNOWN, "\"%s\"", row->title));
        }
        if (titles.count && has_any)
            strs_add(&sentences, str("%s has no result for %s.", name, strs_or(titles)));
        else if (titles.count)
            strs_add(&without_any, name);
    }
    return SENTENCES(IF(without_any.count, "It is unknown whether %s survives the loss of a site.",
                        strs_or(without_any)),
                     strs_join(sentences, " "));
}

const char *designs_describe_coverage(const struct design_comparison *all)
{
    size_t for_some = 0, for_none = 0;
    for (const struct design_row *row = all->rows; row < rows_end(all); row++) {
        bool has_any = false, lacks_any = false;
        for (const struct design_cell *cell = row->cells; cell < row->cells + all->count; cell++) {
            has_any |= has_result(cell);
            lacks_any |= cell->state == CELL_UNKNOWN;
        }
        for_some += lacks_any && has_any;
        for_none += !has_any;
    }
    if (!for_some && !for_none)
        return "";
    return SENTENCES(str("There are results for %zu of %s%s.", all->row_count - for_none,
                         str_counted(all->row_count, "fault"),
                         IF(for_some, ", and for %zu of these only with some designs", for_some)),
                     describe_site_gaps(all));
}

/* The folded rows come first, so that the usual table numbers its marks from the top. */
static struct strs list_reasons(const struct design_comparison *all, bool only_folded)
{
    struct strs reasons = {0};
    for (size_t at = 0; at < all->folded_count + (only_folded ? 0 : all->row_count); at++) {
        const struct design_row *row =
            at < all->folded_count ? &all->folded[at] : &all->rows[at - all->folded_count];
        for (const struct design_cell *cell = row->cells; cell < row->cells + all->count; cell++)
            strs_add_once(&reasons, cell->state == CELL_UNKNOWN ? cell->note : "");
    }
    return reasons;
}

const char *gap_mark(const struct design_comparison *all, const char *note)
{
    const struct strs reasons = list_reasons(all, false);
    for (size_t i = 0; reasons.count > 1 && i < reasons.count; i++)
        if (strcmp(reasons.items[i], note) == 0)
            return str("? [%zu]", i + 1);
    return "?";
}

void print_gaps(const struct design_comparison *all, struct doc *doc)
{
    const struct strs reasons = list_reasons(all, false);
    size_t marked = list_reasons(all, true).count;
    for (size_t i = 0; i < reasons.count; i++) {
        struct strs titles = {0};
        for (const struct design_row *row = all->rows; row < rows_end(all); row++)
            for (const struct design_cell *cell = row->cells; cell < row->cells + all->count;
                 cell++)
                if (cell->state == CELL_UNKNOWN && strcmp(cell->note, reasons.items[i]) == 0)
                    strs_add_once(&titles, str("\"%s\"", row->title));
        DOC_SAY(doc, JOIN(" ", doc->verbose || i < marked ? gap_mark(all, reasons.items[i]) : "",
                          reasons.items[i], str("This applies to %s.", strs_and(titles))));
    }
}
