/* Prints the line of causes and the table of reruns, for a terminal, for a page, and as JSON. */
#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#include "sim/base/object.h"
#include "sim/base/quantity.h"
#include "sim/explain/advice/advice.h"
#include "sim/explain/cause.h"
#include "sim/explain/trials/leave_out.h"
#include "sim/scenario/file_edits.h"
#include "sim/scenario/system_settings.h"
#include "sim/show/tally.h"
#include "sim/study/needless/shorter.h"

/* Returns all --set values of the row's command. */
static struct strs sets_of(const struct advice *advice, const struct row *row)
{
    return variant_command_sets(advice->staging.sets, &row->fix.variant, &advice->scenario);
}

static const char *command_text(const struct explain *explain, struct strs sets)
{
    return JOIN(" ", page_seed_command(&explain->page, "run"), set_flags_text(sets));
}

/* ---- sentences ---- */

/* Returns the line of causes, or "". */
static const char *causes_text(const struct advice *advice)
{
    struct strs causes = {0}, enough = {0};
    bool lesser_is_enough = false, needs_others = false;
    if (!advice->before)
        return "";
    for (size_t i = 0; i < advice->rows.count; i++) {
        const struct row *row = advice->rows.items[i];
        if (row->is_cause)
            strs_add_once(&causes, row->fix.condition);
        if (row->is_enough_alone)
            strs_add(&enough, row->is_cause ? NULL : row->fix.condition);
        needs_others |= row->is_cause && row->is_harmless_alone;
        lesser_is_enough |= row->is_enough_alone && row->is_cause;
    }
    if (!causes.count && goal_is_harmless(&advice->trials.goal))
        return "";
    const char *label = advice->trials.is_rare ? "Likely cause" : "Cause";
    const char *named =
        IF(causes.count, "%s%s: %s.", label, IF(causes.count > 1, "s"), strs_join(causes, "; "));
    if (enough.count)
        return SENTENCES(named, str("%s %s %senough alone%s.", str_capital(strs_and(enough)),
                                    enough.count > 1 ? "are" : "is", IF(enough.count > 1, "each "),
                                    IF(lesser_is_enough, ", too")));
    if (needs_others && causes.count == 1)
        return SENTENCES(named, "It needs one of the other faults too.");
    if (advice->needs_no_fault)
        return SENTENCES(named, "The problem also occurs without the faults.");
    return causes.count ? named
                        : IF(advice->scenario.item_count, "The reruns show no single cause.");
}

/* Says what the cells hold. The seeds are written as --seeds takes them. */
static const char *cells_text(const struct advice *advice)
{
    uint64_t first = (advice->trials.seed + 1) & WHOLE_MAX, count = advice->before->tried - 1;
    if (count < 2)
        return str("this seed%s", IF(count, "/seed %" PRIu64, first));
    uint64_t last = (first + count - 1) & WHOLE_MAX; /* the largest seed is followed by 0 */
    return str("this seed/median of seeds %" PRIu64 "..%s%" PRIu64, first,
               IF(last < first, "%" PRIu64 " and 0..", (uint64_t)WHOLE_MAX), last);
}

/* Says how many other seeds have the problem, and whether the rows rest on few runs. */
static const char *seeds_text(const struct advice *advice)
{
    uint32_t seeds = advice->before->tried - 1, with = count_other_problems(advice->before);
    bool has_problem = !goal_is_harmless(&advice->trials.goal);
    return SENTENCES(IF(has_problem && with < seeds, "%s of %s %s the problem.", str_count(with),
                        str_counted(seeds, "other seed"), with == 1 ? "has" : "have"),
                     IF(has_problem && advice->trials.is_rare, "The rows rest on only %s.",
                        str_counted(with + 1, "run")),
                     IF(advice->staging.sets.count, "The reruns end after %s.",
                        str_duration(advice->scenario.duration_ns)));
}

/* Adds a remedy or a cost, unless an earlier row has it. */
static void add_once(struct strs *sentences, struct strs *said, const char *sentence)
{
    if (!strs_contain(*said, sentence))
        strs_add(sentences, sentence);
    strs_add(said, sentence);
}

/* Returns true if the row ends this seed's problem, although its first cell does not show that. */
static bool has_unseen_gain(const struct advice *advice, const struct row *row)
{
    const struct goal *goal = &advice->trials.goal;
    const struct score *after = row->fix.variant.scores;
    return goal->measure.is_masked && !harms_have(after->harms, goal->harm) &&
           !has_problem(after) &&
           !falls_by_a_tenth(goal->size, amount_of(goal, after, FIGURE_MEASURE));
}

/* Returns what follows the row's own text: its remedy or its notes. */
static const char *notes_text(const struct explain *explain, const struct advice *advice,
                              const struct row *row, struct strs *said)
{
    bool brief = is_brief(explain);
    struct strs sentences = {0};
    if (row->kind == ROW_AS_WRITTEN)
        strs_add(&sentences, seeds_text(advice));
    else if (has_unseen_gain(advice, row))
        strs_add(&sentences, str("Ends the harm, but does not cut the %s.",
                                 measure_title(&advice->trials.goal.measure, &advice->scenario)));
    if (row->remedy && (row->is_cause || row->is_enough_alone) &&
        !(brief && row->is_remedy_obvious))
        add_once(&sentences, said, str("Remedy: %s.", str_lower_initial(row->remedy)));
    if (!brief && row->kind == ROW_WITHOUT && !row->is_cause && !row->is_enough_alone &&
        !goal_is_harmless(&advice->trials.goal))
        strs_add(&sentences, "No clear cause.");
    if (!brief && row->kind == ROW_CHANGE && *fix_reason(&row->fix))
        strs_add(&sentences, str("%s.", fix_reason(&row->fix)));
    for (enum note_kind kind = 0; kind < NOTE_KIND_COUNT; kind++)
        for (const struct note *note = row->notes; note < row->notes + row->note_count; note++)
            if (note->kind == kind && !(brief && note->is_minor))
                add_once(&sentences, kind == NOTE_COST ? said : &(struct strs){0},
                         SENTENCES(note->text, brief ? NULL : note->detail));
    return strs_join(sentences, " ");
}

/* Compares the run's rate of leader changes with the rate measured on the real cluster. The run
 * explains the real changes only if the rates are similar. */
static void compare_with_real_cluster(const struct run *run, struct lines *lines)
{
    const struct scenario *scenario = run->scenario;
    if (!scenario->measured.leader_changes)
        return;
    const struct change_rates rates = results_of_run(run).rates;
    uint64_t over_ns = scenario->measured.over_ns;
    lines_add(lines, "measured",
              str("The real cluster had %s%s, and this run had %s in %s. %s",
                  str_counted(scenario->measured.leader_changes, "leader change"),
                  IF(over_ns, " in %s", str_duration(over_ns)),
                  str_count(rates.simulated.changes.hits), str_duration(run->duration_ns),
                  rates_text(&rates)));
}

/* Says what the table lacks. */
static void add_gaps(const struct explain *explain, const struct advice *advice,
                     struct lines *lines)
{
    const char *preset = advice->scenario.preset;
    if (advice->rows.items[advice->rows.count - 1]->kind != ROW_CHANGE && !advice->untried)
        lines_add(lines, "none",
                  SENTENCES("No change that raftsim tried clearly helps.",
                            IF(!system_has_settings(preset),
                               "%s has no configurable Raft settings.", preset)));
    if (advice->unhelpful.count && !is_brief(explain))
        lines_add(lines, "no help",
                  str("Tried without a clear gain: %s.", strs_join(advice->unhelpful, "; ")));
    if (advice->untried) {
        lines_add(lines, "not tried",
                  str("raftsim skipped %s because the run is long.",
                      str_counted(advice->untried, "rerun")));
        lines_add_hint(lines, "Raise --runs to try more.");
    }
}

/* Returns the remarks below the table. */
static struct lines remarks(const struct explain *explain, const struct advice *advice)
{
    struct lines lines = {0};
    warn_of_lost_entries(explain, &lines);
    compare_with_real_cluster(explain->run, &lines);
    if (advice->buggy)
        lines_add(&lines, "the code",
                  str("Fix %s first. raftsim tried no other settings, because they would only hide "
                      "the bug.",
                      advice->buggy));
    if (advice->buggy || !advice->before)
        return lines;
    /* Even a long run can miss a delay that occurs once per week. */
    const char *why =
        goal_is_harmless(&advice->trials.goal) ? why_too_many_needless(&advice->scenario) : NULL;
    if (why)
        lines_add(&lines, "risk",
                  str("Rare delays can depose a healthy leader. %s Remove these delays, for "
                      "example with a dedicated disk, and do not shorten any timeout.",
                      why));
    add_gaps(explain, advice, &lines);
    return lines;
}

/* ---- cells ---- */

static const char *figure_text(const struct goal *goal, const struct score *score,
                               enum figure figure)
{
    /* The length of a wait that never ends would only say how long the run waited. */
    if (is_unended(score, figure))
        return "no end";
    bool is_exact = figure == FIGURE_MEASURE && (goal->harm == HARM_safety || goal->measure.check);
    return str("%s%s", IF(broke_safety_rule(score) && !is_exact, ">="),
               figure == FIGURE_MEASURE ? reading_text(&goal->measure, &score->reading)
               : figure == FIGURE_WAIT  ? str_span(score->figures[figure])
                                        : str_count(score->figures[figure]));
}

/* Returns this seed's figure and the median, as in "54.4/54 s". */
static const char *cell_text(const struct advice *advice, const struct row *row, enum figure figure)
{
    const struct goal *goal = &advice->trials.goal;
    const struct score *median = median_run(goal, &row->fix.variant, figure);
    const char *here = figure_text(goal, row->fix.variant.scores, figure);
    if (!median)
        return here;
    const char *there = figure_text(goal, median, figure);
    const char *unit = strrchr(here, ' '), *other_unit = strrchr(there, ' ');
    if (unit && other_unit && strcmp(unit, other_unit) == 0 && isdigit((unsigned char)unit[-1]))
        here = str("%.*s", (int)(unit - here), here);
    return str("%s/%s", here, there);
}

/* The printed rows and columns. A column is left out if it is all zero, or repeats the first. */
struct table {
    struct table_row {
        const struct row *row;
        const char *notes;
    } * rows;
    size_t row_count, column_count;
    enum figure columns[COLUMN_COUNT];
    const char *titles[COLUMN_COUNT];
    size_t widths[COLUMN_COUNT]; /* of the cells */
};

static struct table table_of(const struct explain *explain, const struct advice *advice)
{
    static const char *const titles[COLUMN_COUNT] = {NULL, "longest wait", "failed", "lost"};
    const struct goal *goal = &advice->trials.goal;
    struct table table = {0};
    struct strs said = {0};
    for (size_t i = 0; i < advice->rows.count; i++) {
        const struct row *row = advice->rows.items[i];
        if (!row->is_shown && is_brief(explain))
            continue;
        table.rows = str_scope_grow(table.rows, table.row_count, sizeof *table.rows);
        table.rows[table.row_count++] =
            (struct table_row){row, notes_text(explain, advice, row, &said)};
    }
    for (enum figure figure = 0; figure < COLUMN_COUNT; figure++) {
        bool differs = false, has_figure = false;
        size_t width = 0;
        for (size_t i = 0; i < table.row_count; i++) {
            const struct row *row = table.rows[i].row;
            const char *cell = cell_text(advice, row, figure);
            differs |= strcmp(cell, cell_text(advice, row, FIGURE_MEASURE)) != 0;
            const struct score *median = median_run(goal, &row->fix.variant, figure);
            has_figure |=
                row->fix.variant.scores->figures[figure] || (median && median->figures[figure]);
            width = max_u64(width, text_width(cell));
        }
        if (figure != FIGURE_MEASURE && !(differs && has_figure))
            continue;
        table.columns[table.column_count] = figure;
        table.widths[table.column_count] = width;
        table.titles[table.column_count++] = titles[figure];
    }
    table.titles[0] = measure_title(&goal->measure, &advice->scenario);
    return table;
}

/* ---- the terminal ---- */

enum { TEXT_INDENT = 2, NOTE_INDENT = 4, GAP = 2, TABLE_WIDTH_MAX = 80 };

/* Returns a line's cells, right-aligned. The first title may reach into the space for labels. */
static const char *aligned_cells(const struct table *table, const char *const *cells)
{
    const char *line = "";
    for (size_t i = 0; i < table->column_count; i++) {
        size_t width = max_u64(table->widths[i], i ? text_width(table->titles[i]) : 0);
        line = str("%s%*s%*s", line, GAP, "", (int)width, cells[i]);
    }
    return line;
}

/* Returns the length of the most whole words that fit in `room` columns, but at least one word. */
static size_t fitting_length(const char *words, size_t room)
{
    size_t end = strcspn(words, " ");
    for (size_t at = end + 1; words[at - 1] && at <= room; at++)
        if (!words[at] || words[at] == ' ')
            end = at;
    return end;
}

/* Prints the words, and the cells at the end of their last line, so that no figure interrupts a
 * sentence. */
static void print_with_cells(struct doc *doc, const char *words, const char *cells)
{
    size_t page = min_u64(doc->columns, TABLE_WIDTH_MAX);
    size_t start = page - min_u64(page, text_width(cells));
    size_t room = start - min_u64(start, TEXT_INDENT);
    while (strlen(words) > room && strchr(words, ' ')) {
        const char *bracket = strstr(words, " (");
        size_t end = fitting_length(words, room), most = page - TEXT_INDENT;
        if (bracket && (size_t)(bracket - words) <= most && strlen(bracket + 1) <= room)
            end = (size_t)(bracket - words);
        else if (strlen(words + end + 1) > room)
            end = fitting_length(words, min_u64(most, strlen(words) - 1));
        doc_print(doc, "%.*s\n%*s", (int)end, words, TEXT_INDENT, "");
        words += end + 1;
    }
    doc_print(doc, "%s", words);
    doc_print(doc, "%*s%s\n", (int)(start - min_u64(start, doc_cursor(doc))), "", cells);
}

static void print_row(const struct explain *explain, const struct advice *advice,
                      const struct table *table, size_t index)
{
    const struct row *row = table->rows[index].row;
    struct doc *doc = explain->page.doc;
    const char *cells[COLUMN_COUNT], *notes = table->rows[index].notes;
    /* The first row has the command, and the others the flags to add to it. */
    const char *flags = row->kind == ROW_AS_WRITTEN
                            ? command_text(explain, sets_of(advice, row))
                            : set_flags_text(variant_command_sets(
                                  (struct strs){0}, &row->fix.variant, &advice->scenario));
    for (size_t i = 0; i < table->column_count; i++)
        cells[i] = cell_text(advice, row, table->columns[i]);
    doc_print(doc, "- ");
    print_with_cells(doc, row->text, aligned_cells(table, cells));
    /* The flags share a line with the notes if both fit. */
    if (NOTE_INDENT + text_width(notes) + GAP + text_width(flags) <= doc->columns) {
        doc_print(doc, "%*s%s\n", NOTE_INDENT, "",
                  JOIN("  ", notes, doc_painted(doc, PAINT_DIM, flags)));
    } else {
        DOC_SAY(doc, notes, .indent = NOTE_INDENT);
        DOC_COMMAND(doc, flags, .indent = NOTE_INDENT, .paint = PAINT_DIM);
    }
}

static void print_table(const struct explain *explain, const struct advice *advice,
                        const struct table *table)
{
    struct doc *doc = explain->page.doc;
    const char *titles = aligned_cells(table, table->titles);
    size_t page = min_u64(doc->columns, TABLE_WIDTH_MAX);
    size_t room = page - min_u64(page, strlen("RERUNS ()") + text_width(titles));
    const char *cells = cells_text(advice);
    doc_print(doc, "%s (%s)%s", doc_painted(doc, PAINT_TITLE, "RERUNS"), cells,
              IF(strlen(cells) > room, "\n"));
    print_with_cells(doc, "", titles);
    for (size_t i = 0; i < table->row_count; i++)
        print_row(explain, advice, table, i);
}

/* ---- a page, such as the playground's ---- */

static cJSON *page_row(const struct explain *explain, const struct advice *advice,
                       const struct table *table, size_t index)
{
    const struct row *row = table->rows[index].row;
    const struct strs sets = sets_of(advice, row);
    const struct settings settings = {(uint32_t)sets.count, sets.items};
    bool can_apply =
        row->kind == ROW_CHANGE || (row->remedy && (row->is_cause || row->is_enough_alone));
    cJSON *edits = !can_apply || explain->page.report->settings->count
                       ? NULL
                       : settings_as_edits(explain->page.scenario->file, &settings);
    cJSON *cells = cJSON_CreateArray();
    ADD_ITEM(cells,
             OBJECT(KEY("text", row->text), KEY("below", doc_json_words(table->rows[index].notes)),
                    KEY_IF(edits, "edits", edits)));
    for (size_t i = 0; i < table->column_count; i++)
        ADD_ITEM(cells, OBJECT(KEY("text", cell_text(advice, row, table->columns[i]))));
    return cells;
}

static void add_page_table(const struct explain *explain, const struct advice *advice,
                           const struct table *table)
{
    struct doc *doc = explain->page.doc;
    cJSON *rows = cJSON_CreateArray(), *titles = cJSON_CreateArray();
    ADD_ITEM(titles, OBJECT(KEY("text", cells_text(advice))));
    for (size_t i = 0; i < table->column_count; i++)
        ADD_ITEM(titles, OBJECT(KEY("text", table->titles[i])));
    ADD_ITEM(rows, titles);
    for (size_t i = 0; i < table->row_count; i++)
        ADD_ITEM(rows, page_row(explain, advice, table, i));
    ADD_KEYS(doc_json_add_item(doc), KEY("rows", rows));
}

void print_reruns(const struct explain *explain, const struct advice *advice)
{
    struct doc *doc = explain->page.doc;
    const struct table table = advice->before ? table_of(explain, advice) : (struct table){0};
    const struct lines lines = remarks(explain, advice);
    bool is_obvious = is_brief(explain) && goal_is_harmless(&advice->trials.goal);
    const char *causes = is_obvious ? "" : causes_text(advice);
    if (!*causes && table.row_count < 2 && !lines.count)
        return;
    if (doc->format == DOC_JSON)
        DOC_SECTION(doc, "RERUNS");
    else
        doc_print(doc, "\n");
    DOC_SAY(doc, causes);
    if (table.row_count > 1)
        (doc->format == DOC_JSON ? add_page_table : print_table)(explain, advice, &table);
    lines_print(&explain->page, lines);
}

/* ---- JSON ---- */

static const char *const figure_keys[COLUMN_COUNT] = {"measure", "wait_ms", "failed", "lost"};

static cJSON *tree_of_figure(const struct goal *goal, const struct score *score, enum figure figure)
{
    const struct value *value = &score->reading.value;
    if (figure == FIGURE_MEASURE)
        return value->known || !(goal->measure.check || is_unended(score, figure))
                   ? tree_of_number(value->number)
                   : cJSON_CreateNull();
    return figure == FIGURE_WAIT ? tree_of_ms(score->figures[figure])
                                 : tree_of_count(score->figures[figure]);
}

/* Returns the row's figures on this seed, or else their medians. */
static cJSON *tree_of_figures(const struct advice *advice, const struct row *row, bool medians)
{
    const struct goal *goal = &advice->trials.goal;
    const struct score *here = row->fix.variant.scores;
    struct strs unended = {0};
    if (medians && !median_run(goal, &row->fix.variant, FIGURE_MEASURE))
        return cJSON_CreateNull();
    cJSON *tree = cJSON_CreateObject();
    for (enum figure figure = 0; figure < COLUMN_COUNT; figure++) {
        const struct score *score = medians ? median_run(goal, &row->fix.variant, figure) : here;
        ADD_KEYS(tree, KEY(figure_keys[figure], tree_of_figure(goal, score, figure)));
        if (is_unended(score, figure))
            strs_add(&unended, figure_keys[figure]);
    }
    return ADD_KEYS(tree, KEY("unended", unended),
                    KEY_IF(!medians, "failed_at_start", here->failed_at_start),
                    KEY_IF(!medians, "stopped_early", broke_safety_rule(here)));
}

static cJSON *tree_of_row(const struct explain *explain, const struct advice *advice,
                          const struct row *row)
{
    static const char *const kinds[] = {"as-written", "without", "change"};
    static const char *const note_kinds[NOTE_KIND_COUNT] = {"risk",   "hides",   "adds",    "worse",
                                                            "misses", "remains", "routine", "late",
                                                            "faults", "seed",    "cost"};
    const struct strs sets = sets_of(advice, row);
    cJSON *notes = cJSON_CreateArray();
    for (const struct note *note = row->notes; note < row->notes + row->note_count; note++)
        ADD_ITEM(notes, OBJECT(KEY("kind", note_kinds[note->kind]),
                               KEY("text", SENTENCES(note->text, note->detail))));
    return OBJECT(
        KEY("kind", kinds[row->kind]), KEY("text", row->text),
        KEY("entry", row->entry ? timeline_entry_path(&advice->scenario, row->entry) : NULL),
        KEY("set", sets), KEY("command", command_text(explain, sets)),
        KEY("own_names", *row->fix.own ? row->fix.own : NULL),
        KEY("is_pair", (bool)(row->fix.second != NULL)), KEY("remedy", row->remedy),
        KEY("cause", row->is_cause || row->is_enough_alone ? row->fix.condition : NULL),
        KEY("is_cause", row->is_cause), KEY("enough_alone", row->is_enough_alone),
        KEY("removes_problem", removes_problem(advice, row)), KEY("shown", row->is_shown),
        KEY("notes", notes), KEY("this_seed", tree_of_figures(advice, row, false)),
        KEY("median", tree_of_figures(advice, row, true)));
}

static cJSON *tree_of_reruns(const struct explain *explain, const struct advice *advice)
{
    const struct goal *goal = &advice->trials.goal;
    cJSON *rows = cJSON_CreateArray();
    for (size_t i = 0; i < advice->rows.count; i++)
        ADD_ITEM(rows, tree_of_row(explain, advice, advice->rows.items[i]));
    return OBJECT(KEY("measure", measure_title(&goal->measure, &advice->scenario)),
                  KEY("metric", goal->measure.name), KEY("is_time", goal->measure.is_time),
                  KEY("seeds", advice->before->tried - 1),
                  KEY("seeds_with_problem", count_other_problems(advice->before)),
                  KEY("untried", advice->untried), KEY("rows", rows));
}

void add_reruns_json(const struct explain *explain, const struct advice *advice, cJSON *tree)
{
    const char *causes = causes_text(advice);
    ADD_KEYS(tree, KEY("cause", *causes ? causes : NULL),
             KEY("reruns", advice->before ? tree_of_reruns(explain, advice) : cJSON_CreateNull()),
             KEY("advice_words", lines_to_json(remarks(explain, advice))));
}
