/* Folds similar rows into one, which has the worst cell of each design. A fault keeps its own row
 * if folding would hide that a design does not survive it. */
#include <math.h>
#include <string.h>

#include "sim/observe/measure/metric.h"
#include "sim/study/designs/parts.h"

enum group { GROUP_OWN_ROW, GROUP_LEADER, GROUP_CUTS, GROUP_OTHERS, GROUP_HIDDEN };

const struct design_row *crash_row(const struct design_comparison *all)
{
    return all->row_count && strcmp(all->rows->name, "crash") == 0 ? all->rows : NULL;
}

static bool all_cells_are(const struct design_comparison *all, const struct design_row *row,
                          enum cell_state state)
{
    for (size_t i = 0; i < all->count; i++)
        if (row->cells[i].state != state && row->cells[i].state != CELL_ABSENT)
            return false;
    return true;
}

static bool is_like_a_crash(const struct design_comparison *all, const struct design_row *row)
{
    const struct design_row *crash = crash_row(all);
    for (size_t i = 0; i < all->count; i++) {
        const struct design_cell *cell = &row->cells[i];
        if ((cell->state > CELL_SERVES || cell->worst.lacks_controller) &&
            !(crash && crash->cells[i].state >= cell->state &&
              (crash->cells[i].state > CELL_SERVES || crash->cells[i].worst.lacks_controller)))
            return false;
    }
    return true;
}

bool is_always_down(const struct design_comparison *all, const struct design_row *row)
{
    for (size_t i = 0; i < all->count; i++)
        if (row->cells[i].state != CELL_DOWN || row->cells[i].bad_runs < row->cells[i].runs)
            return false;
    return true;
}

static enum group group_of(const struct design_comparison *all, const struct design_row *row)
{
    if (row->kind == FAULT_BETWEEN_SITES)
        return GROUP_CUTS;
    if (row->kind != FAULT_STANDARD || all->row_count == 1)
        return GROUP_OWN_ROW;
    for (size_t i = 0; row->exceeds_redundancy && i < all->count; i++)
        if (row->cells[i].state == CELL_LOSES_DATA ||
            cell_objective_state(&row->cells[i]) != OBJECTIVE_MET)
            return GROUP_OWN_ROW;
    if (row->exceeds_redundancy || all_cells_are(all, row, CELL_ABSENT))
        return GROUP_HIDDEN;
    if (is_like_a_crash(all, row))
        return metric_list_contains("crash power pause partition one-way", row->name)
                   ? GROUP_LEADER
                   : GROUP_OTHERS;
    return all_cells_are(all, row, CELL_UNKNOWN) ? GROUP_HIDDEN : GROUP_OWN_ROW;
}

bool is_worse_cell(const struct design_cell *one, const struct design_cell *other)
{
    if (one->state != other->state)
        return one->state > other->state;
    if (one->sites_down != other->sites_down)
        return one->sites_down > other->sites_down;
    if (one->worst.lacks_controller != other->worst.lacks_controller)
        return one->worst.lacks_controller;
    return one->state == CELL_SERVES ? one->wait_ms > other->wait_ms
                                     : one->bad_runs > other->bad_runs;
}

static struct design_row *add_folded_row(struct design_comparison *all,
                                         const struct design_row *row)
{
    all->folded = str_scope_grow(all->folded, all->folded_count, sizeof *all->folded);
    all->folded[all->folded_count] = *row;
    return &all->folded[all->folded_count++];
}

/* Either may be NULL. An unknown value that misses its limit is the worst. */
static const struct objective_answer *worse_answer(const struct objective_answer *one,
                                                   const struct objective_answer *other)
{
    if (!one || !other)
        return one ? one : other;
    if (one->state != other->state)
        return one->state > other->state ? one : other;
    if (!one->value.known || !other->value.known)
        return one->value.known == (one->state == OBJECTIVE_MET) ? one : other;
    return (one->value.number > other->value.number) == is_upper_bound(one->limit) ? one : other;
}

static void fold_into(const struct design_comparison *all, struct design_row *folded,
                      const struct design_row *row)
{
    if (folded->fault_count++ == 1)
        strs_add(&folded->members, folded->title);
    strs_add(&folded->members, row->title);
    for (size_t i = 0; i < all->count; i++) {
        struct design_cell *cell = &folded->cells[i];
        /* Each cut may stop another site, so the cell can name none. */
        bool has_two_outages =
            cell->state == CELL_SITES_DOWN && row->cells[i].state == CELL_SITES_DOWN;
        const struct design_cell before = *cell, *added = &row->cells[i];
        if (is_worse_cell(added, cell))
            *cell = *added;
        if (cell->state == CELL_SERVES)
            cell->failed_share = fmax(before.failed_share, added->failed_share);
        for (size_t k = 0; k < all->objectives.count; k++)
            cell->objectives[k] = worse_answer(before.objectives[k], added->objectives[k]);
        if (has_two_outages)
            cell->words = str("%s DOWN", str_counted(cell->sites_down, "site"));
    }
}

/* Otherwise one failure would seem to cost more than two, which are plain crashes. */
static void note_slowest_way(struct design_comparison *all, const struct design_row *folded)
{
    const struct design_row *crash = crash_row(all);
    struct strs slowest = {0}, waits = {0};
    for (size_t i = 0; crash && i < all->count; i++) {
        const struct design_cell *cell = &folded->cells[i];
        if (cell->wait_ms > 2 * crash->cells[i].wait_ms)
            strs_add_once(&slowest, str("\"%s\"", cell->tested->fault.title));
        strs_add_once(&waits, crash->cells[i].words);
    }
    strs_add(&all->notes,
             IF(slowest.count, "The first row shows its slowest way, %s. A plain crash takes %s.",
                strs_or(slowest), strs_or(waits)));
}

static void add_group(struct design_comparison *all, enum group group)
{
    struct design_row *folded = NULL;
    for (const struct design_row *row = all->rows; row < rows_end(all); row++)
        if (group_of(all, row) == group && folded)
            fold_into(all, folded, row);
        else if (group_of(all, row) == group)
            folded = add_folded_row(all, row);
    if (!folded || folded->fault_count == 1)
        return;
    if (group == GROUP_LEADER) {
        folded->name = "leader";
        folded->title =
            str("%s fails (%zu ways)", all->designs->cluster->brokers ? "a broker" : "the leader",
                folded->fault_count);
        note_slowest_way(all, folded);
    } else if (group == GROUP_CUTS) {
        folded->name = "cuts";
        folded->title = "two sites are cut apart";
    } else {
        folded->name = "others";
        folded->title = str("the worst of %zu %sfaults", folded->fault_count,
                            IF(all->folded_count > 1, "other "));
    }
}

static void add_own_rows(struct design_comparison *all, bool of_standard_faults)
{
    for (const struct design_row *row = all->rows; row < rows_end(all); row++)
        if (group_of(all, row) == GROUP_OWN_ROW &&
            (row->kind == FAULT_STANDARD) == of_standard_faults)
            add_folded_row(all, row);
}

static void note_hidden_rows(struct design_comparison *all)
{
    struct strs down = {0};
    const char *restart = NULL;
    for (const struct design_row *row = all->rows; row < rows_end(all); row++) {
        if (group_of(all, row) != GROUP_HIDDEN)
            continue;
        if (is_always_down(all, row))
            strs_add(&down, str("\"%s\"", row->title));
        if (is_always_down(all, row) && strcmp(row->name, "full-restart") == 0)
            restart = row->title;
    }
    strs_add(&all->notes, IF(down.count, "Every design is down under %s.", strs_and(down)));
    strs_add(&all->notes, IF(restart,
                             "No cluster can write while all its nodes are down, so \"%s\" only "
                             "tests for lost data.",
                             restart));
}

void fold_design_rows(struct design_comparison *all)
{
    add_group(all, GROUP_LEADER);
    add_own_rows(all, false);
    add_group(all, GROUP_CUTS);
    add_own_rows(all, true);
    add_group(all, GROUP_OTHERS);
    note_hidden_rows(all);
}
