/* Prints the table of reruns: the scenario as written, without each fault that matters, and with
 * each change that the advice shows. Every row has the same measures, so none can be left out. */
#include <string.h>

#include "sim/explain/advice/advice.h"
#include "sim/scenario/epochs.h"
#include "sim/show/grid.h"

enum table_column { LABEL, SUBJECT, OTHER_SEEDS, WAIT, FAILED, LOST, COLUMNS };

struct table {
    const struct explain *explain;
    const struct advice *advice;
    struct grid grid;
    bool has_figure[COLUMNS]; /* some cell is neither zero nor a dash */
    uint32_t most_seeds;      /* the first row has its median from the fix with this many seeds */
    /* the labels of the rows whose run on this seed is unlike the others */
    struct strs skip_fault, miss_leader, hide_outage;
};

/* ---- cells ---- */

static const char *figure_text(const struct goal *goal, const struct reading *reading,
                               uint64_t amount)
{
    if (goal->gauge == GAUGE_LIMIT)
        return reading_text(&goal->limit, reading);
    return amount_is_time(goal) ? str_span(amount) : str_count(amount);
}

static const char *at_least(bool is_lower_bound, const char *figure)
{
    return JOIN(" ", IF(is_lower_bound, "at least"), figure);
}

static const char *lost_text(const struct score *score)
{
    uint64_t offline = score->lost - score->destroyed;
    return JOIN(" ", str_count(score->lost),
                IF(offline, "(%s offline)", score->destroyed ? str_count(offline) : "all"));
}

static bool stopped_early(const struct score *score)
{
    return broke_safety_rule(score) || !score->decided;
}

static const char *subject_text(const struct goal *goal, const struct score *score)
{
    if (goal->gauge == GAUGE_LIMIT)
        return reading_text(&goal->limit, &score->reading);
    if (goal->harm == HARM_data_lost)
        return at_least(stopped_early(score), lost_text(score));
    bool never_ended = amount_is_time(goal) && goal->harm != HARM_COUNT &&
                       harm_at(goal->harm)->kind == HARM_STATE &&
                       harms_have(score->harms, goal->harm);
    /* All rows are measured like a run without the harm, so that they can be compared. */
    const struct score alike = comparable_baseline(goal, score, &(struct score){0});
    return at_least(never_ended || (stopped_early(score) && goal->harm != HARM_safety),
                    figure_text(goal, NULL, problem_size_to_show(goal, &alike)));
}

/* ---- rows ---- */

static void add_row(struct table *table, const char *label, const struct score *score)
{
    const struct goal *goal = &table->advice->trials.goal;
    bool stopped = stopped_early(score);
    GRID_ROW(&table->grid, label, subject_text(goal, score), "-",
             at_least(stopped || ends_without_service(score), str_span(score->client_wait_ns)),
             at_least(stopped, str_count(score->failed)), at_least(stopped, lost_text(score)));
    table->has_figure[WAIT] |= score->client_wait_ns > 0;
    table->has_figure[FAILED] |= score->failed > 0;
    table->has_figure[LOST] |= score->lost > 0;
    if (score->lacks_target)
        strs_add(&table->skip_fault, label);
    if (score->hides_outage && amount_is_time(goal) && goal->gauge != GAUGE_LIMIT)
        strs_add(&table->hide_outage, label);
}

/* Returns true if the fix changes nothing but to remove this timeline entry's fault. */
static bool only_removes(const struct advice *advice, const struct fix *fix, uint32_t item)
{
    const char *path = timeline_entry_path(&advice->scenario, &advice->scenario.items[item]);
    const char *sets = strs_join(fix->variant.sets, " ");
    return strcmp(sets, str("%s=null", path)) == 0 || strcmp(sets, str("%s.for=0s", path)) == 0;
}

static const struct fix *find_removal(const struct advice *advice, const struct fixes *fixes,
                                      uint32_t item)
{
    for (size_t i = 0; i < fixes->count; i++)
        if (only_removes(advice, &fixes->items[i], item))
            return &fixes->items[i];
    return NULL;
}

/* Names a timeline entry by the first of these that no other entry has: line, action and path. */
static const char *without_label(const struct table *table, uint32_t item)
{
    const struct scenario *scenario = table->explain->run->scenario;
    const struct item *entry = &scenario->items[item];
    uint32_t same_line = 0, same_action = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        same_line += scenario->items[i].place.line == entry->place.line;
        same_action += scenario->items[i].action == entry->action;
    }
    return str("without %s", same_line == 1     ? entry_place(table->explain, item)
                             : same_action == 1 ? entry->action->name
                                                : timeline_entry_path(scenario, entry));
}

/* Adds a row for each fault that the cause names, unless a listed fix will have that row. */
static void add_rows_without_faults(struct table *table, const struct listed_fixes *listed)
{
    const struct advice *advice = table->advice;
    for (uint32_t item = 0; item < advice->scenario.item_count; item++) {
        const struct fix *prevention = find_removal(advice, &advice->preventions, item);
        const struct score *score = prevention ? prevention->variant.scores : NULL;
        for (size_t i = 0; !score && i < advice->removal_count; i++)
            if (advice->removals[i].variant.without == item + 1)
                score = advice->removals[i].variant.scores;
        if (score && !find_removal(advice, &listed->numbered, item) &&
            !find_removal(advice, &listed->trade_offs, item))
            add_row(table, without_label(table, item), score);
    }
}

static void add_row_with_fix(struct table *table, const char *name, const struct fix *fix)
{
    const struct advice *advice = table->advice;
    const struct goal *goal = &advice->trials.goal;
    const struct fix_result *result = &fix->judgement;
    const char *label = str("with %s", name);
    for (uint32_t item = 0; item < advice->scenario.item_count; item++)
        if (only_removes(advice, fix, item))
            label = str("%s (%s)", without_label(table, item), name);
    add_row(table, label, fix->variant.scores);
    if (result->other_roles)
        strs_add(&table->miss_leader, label);
    if (!fix->works || !result->seeds)
        return;
    struct grid_row *rows = table->grid.rows;
    rows[table->grid.count - 1].cells[OTHER_SEEDS].words =
        figure_text(goal, &result->median_reading, result->median);
    if (result->seeds > table->most_seeds)
        rows[0].cells[OTHER_SEEDS].words =
            figure_text(goal, &result->median_reading_before, result->median_before);
    table->most_seeds = (uint32_t)max_u64(table->most_seeds, result->seeds);
    table->has_figure[OTHER_SEEDS] = true;
}

/* ---- the table ---- */

/* Returns true if each figure in the column is the same as the subject's beside it. */
static bool repeats_subject(const struct grid *grid, enum table_column column)
{
    for (const struct grid_row *row = grid->rows; row < grid->rows + grid->count; row++)
        if (strcmp(row->cells[column].words, "-") != 0 &&
            strcmp(row->cells[column].words, row->cells[SUBJECT].words) != 0)
            return false;
    return true;
}

static void note_rows(struct table *table, struct strs labels, const char *remark)
{
    grid_note(&table->grid, LABEL,
              IF(labels.count, "%s, %s.", str_capital(strs_and(labels)), remark));
}

static void add_notes(struct table *table)
{
    const struct advice *advice = table->advice;
    const struct trial_variant *before = &advice->before;
    note_rows(table, table->skip_fault, "a fault finds no target, which would stop a normal run");
    note_rows(table, table->miss_leader, "a fault misses the leader, so only other seeds count");
    note_rows(table, table->hide_outage, "outages are judged by the old timeout");
    if (advice->subject == ADVISED_CLIENT_ADDED)
        grid_note(&table->grid, LABEL, "All rows have a client that raftsim added.");
    else if (!table->grid.columns[OTHER_SEEDS].hidden &&
             before->scores[before->tried - 1].clients > before->scores->clients)
        grid_note(&table->grid, LABEL, "The other seeds have a client that raftsim added.");
}

void print_reruns(const struct explain *explain, const struct advice *advice,
                  const struct listed_fixes *listed)
{
    static const char *const first_labels[] = {[ADVISED_ORIGINAL] = "as written",
                                               [ADVISED_BEGINNING] = "its beginning",
                                               [ADVISED_CLIENT_ADDED] = "with a client",
                                               [ADVISED_FAULT_FREE] = "without faults"};
    const struct goal *goal = &advice->trials.goal;
    const struct fixes *trade_offs = &listed->trade_offs;
    const struct fix *shorter = listed->shorter_wait;
    if (!advice->before.tried || !advice->before.scores->decided)
        return;
    const char *subject = goal_quantity_name(goal);
    if (goal->gauge != GAUGE_LIMIT) /* a metric keeps its name */
        subject = str("%s", translate_raft_terms(&advice->scenario, subject).text);
    struct table table = {
        explain, advice,
        .grid = {
            .indent = 2,
            .headed = true,
            .wraps_titles = true,
            .columns = {{.title = "RERUNS"},
                        {subject, .right = true},
                        {"other seeds", .right = true},
                        {"longest wait", .right = true},
                        {"failed requests", .right = true},
                        {goal->of_partitions ? "lost records" : "lost writes", .right = true}}}};
    add_row(&table, first_labels[advice->subject], advice->before.scores);
    if (!advice->is_ordinary_failover || !is_brief(explain))
        add_rows_without_faults(&table, listed);
    for (size_t i = 0; i < listed->numbered.count; i++)
        add_row_with_fix(&table, str("fix %zu", i + 1), &listed->numbered.items[i]);
    for (size_t i = 0; i < trade_offs->count; i++)
        add_row_with_fix(&table, trade_offs->count > 1 ? str("trade-off %zu", i + 1) : "trade-off",
                         &trade_offs->items[i]);
    if (shorter)
        add_row_with_fix(
            &table, *shorter->own ? shorter->own : strs_join(shorter->variant.sets, " "), shorter);
    if (table.grid.count == 1)
        return;
    for (enum table_column column = OTHER_SEEDS; column < COLUMNS; column++)
        table.grid.columns[column].hidden =
            !table.has_figure[column] || repeats_subject(&table.grid, column);
    add_notes(&table);
    doc_grid(explain->page.doc, &table.grid);
}
