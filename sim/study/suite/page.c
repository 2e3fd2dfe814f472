/* Prints a suite's results for the terminal. */
#include <string.h>

#include "sim/scenario/settings.h"
#include "sim/show/grid.h"
#include "sim/study/suite/cause.h"
#include "sim/study/suite/faults.h"
#include "sim/study/suite/parts.h"
#include "sim/study/suite/report.h"
#include "sim/study/suite/swarm.h"

enum { PAGE_LINES = 80, LOSSES_NAMED = 3 };

static bool needs_look(const struct suite *suite, const struct suite_case *one)
{
    if (one->kind == SUITE_SKIPPED)
        return one->unsuited || (!one->deselected && !settings_have_backend(suite->settings));
    /* The end of the page names the skipped checks, once for all scenarios. */
    bool warns = one->kind < SUITE_AS_EXPECTED && one->kind != SUITE_PARTLY_CHECKED;
    return warns || suite_scenario_with_notes(one) || one->objectives.count ||
           suite_case_improved(one);
}

/* Beside blocks, a scenario that only has a warning would bury the causes. */
static void print_cases(const struct suite *suite, struct suite_blocks blocks, bool verbose,
                        struct doc *doc)
{
    enum suite_kind previous = SUITE_NOT_RUN;
    for (uint32_t i = 0; i < suite->count; i++) {
        const struct suite_case *one = suite->sorted[i];
        bool is_in_blocks = !one->refusal && suite_blocks_cover(blocks, one);
        if (one->kind == SUITE_NOT_RUN || !(verbose || (needs_look(suite, one) && !is_in_blocks)))
            continue;
        if (suite->count > 1 && (one->kind < SUITE_PASSED || one->kind != previous))
            doc_print(doc, "\n");
        previous = one->kind;
        if (one->kind == SUITE_SKIPPED) {
            DOC_SAY(doc,
                    str("%s: %s", str_escaped(path_basename(one->scenario.file)), one->refusal),
                    .label = "skipped", .indent = strlen("skipped  "));
            continue;
        }
        const struct head head = suite_case_head(suite, one, doc->format);
        if (suite->count > 1) /* otherwise it is the suite's head */
            head_print(&head, doc);
        doc_print(doc, "%s", suite_case_body(suite, one));
    }
}

static void print_losses(const struct suite *suite, bool brief, struct doc *doc)
{
    struct strs lost = {0}, offline = {0};
    for (const struct suite_case *one = suite->cases; one < suite->cases + suite->count; one++)
        if (suite_case_lost_data(one))
            strs_add(&lost, str_escaped(suite_name(one)));
        else if (harms_have(one->unexpected, HARM_data_lost))
            strs_add(lost_writes_are_all_offline(one->lost) ? &offline : &lost,
                     str_escaped(suite_name(one)));
    DOC_SAY(doc, strs_join(brief ? strs_first(lost, LOSSES_NAMED) : lost, ", "),
            .label = "Data was lost in", .indent = 17);
    DOC_SAY(doc, strs_join(brief ? strs_first(offline, LOSSES_NAMED) : offline, ", "),
            .label = "Data was left offline in", .indent = 25);
}

/* A brief page names only the accepted causes that did not occur. */
static void print_accepted(const struct suite *suite, bool brief, struct doc *doc)
{
    for (size_t i = 0; !brief && i < suite->acceptance_count; i++) {
        const struct suite_accepted *known = &suite->acceptances[i];
        if (!known->runs)
            continue;
        const struct suite_case *one = suite_case_of(suite, known->job);
        DOC_SAY(doc, suite_describe_acceptance(known), .label = "ACCEPTED", .indent = 11);
        DOC_SAY(doc, suite_warn_of_wide_acceptance(known->argument), .indent = 11);
        suite_command_line("again", suite_seed_command(suite, one, suite_seed_of(one, known->job)),
                           doc);
    }
    DOC_SAY(doc, suite_describe_unused_acceptances(suite));
}

static void print_harms(const struct suite *suite, struct doc *doc)
{
    struct grid grid = {.indent = 2,
                        .columns = {{.title = "unexpected harm"}, {"scenarios", .right = true}}};
    for (enum harm_id id = 0; suite->count > 1 && id < HARM_COUNT; id++)
        if (suite_count_harm(suite, id))
            GRID_ROW(&grid, harm_at(id)->name, str_count(suite_count_harm(suite, id)));
    doc_print(doc, "%s", grid.count ? "\n" : "");
    doc_grid(doc, &grid);
}

static void print_effort(const struct suite *suite, const struct suite_end *end, struct doc *doc)
{
    const struct suite_case *slow = NULL;
    for (const struct suite_case *one = suite->cases; one < suite->cases + suite->count; one++)
        if (one->over && !one->unsuited && one->work_ns > (slow ? slow->work_ns : 0))
            slow = one;
    doc_print(doc, "%s, %s, raftsim " RAFTSIM_VERSION "%s\n", str_counted(suite->count, "scenario"),
              str_counted(suite->workers, "worker"),
              IF(!end->verbose && suite->count != 1, " (-v lists all)"));
    doc_print(
        doc, "%s in %s%s\n", str_counted(suite->ended, "run"),
        str_span((uint64_t)(end->elapsed_s * 1e9)),
        IF(slow && suite->count > 1, " (slowest scenario: %s)", str_escaped(suite_name(slow))));
}

static void print_end(const struct suite *suite, const struct suite_end *end, struct doc *doc)
{
    uint32_t not_run = suite_count(suite, SUITE_NOT_RUN),
             skipped = suite_count(suite, SUITE_SKIPPED);
    bool brief = !end->verbose && suite_blocks_of(suite).count > 1;
    if (!brief)
        print_harms(suite, doc);
    doc_print(doc, "\n");
    if (suite->count > 1)
        print_losses(suite, brief, doc);
    print_accepted(suite, brief, doc);
    DOC_SAY(doc, SENTENCES(suite_describe_ignored(suite), suite_describe_scope(suite)));
    if (end->verbose)
        suite_default_limits(suite, doc);
    print_effort(suite, end, doc);
    for (size_t i = 0; i < end->files.count; i++)
        doc_print(doc, "%s written\n", str_escaped(end->files.items[i]));
    if (not_run > 0)
        doc_print(doc, "%s: %u of %u scenarios did not finish\n",
                  end->signal ? "interrupted" : "stopped", not_run, suite->count);
    else if (end->signal)
        doc_print(doc, "interrupted: further runs may show other failures\n");
    doc_print(doc, "%u passed, %u failed%s\n", suite_count_passed(suite), suite_count_failed(suite),
              IF(skipped, ", %u skipped", skipped));
}

/* Returns how many lines the page has left for its blocks. */
static size_t lines_for_blocks(const struct overview *overview, struct suite_blocks blocks,
                               const struct suite_end *end)
{
    struct doc rest = doc_terminal();
    if (end->verbose || blocks.count < 2)
        return SIZE_MAX;
    const struct head head = suite_head(overview->suite, overview->judgement, DOC_TEXT);
    head_print(&head, &rest);
    print_cases(overview->suite, blocks, false, &rest);
    print_end(overview->suite, end, &rest);
    return PAGE_LINES - min_u64(count_lines(str_take(doc_text(&rest))), PAGE_LINES);
}

void suite_print(const struct overview *overview, const struct suite_end *end, FILE *out)
{
    const struct suite *suite = overview->suite;
    const struct suite_blocks blocks = suite_blocks_of(suite);
    const struct head head = suite_head(suite, overview->judgement, DOC_TEXT);
    struct doc doc = doc_terminal();
    doc.colour = end->colour;
    head_print(&head, &doc);
    if (end->as_table) {
        table_print(&overview->table, 0, overview->table.count, &doc);
        table_legend(&overview->table, &doc);
    } else {
        suite_print_blocks(suite, blocks, lines_for_blocks(overview, blocks, end), &doc);
        print_cases(suite, blocks, end->verbose, &doc);
        if (end->verbose)
            suite_faults_print_tables(suite, &doc);
        doc_write(&doc, out);
        if (!suite->quick && !end->signal && suite_folder_for_user_code(suite->settings) &&
            (end->verbose || blocks.count < 2))
            suite_print_shrunk_failure(suite, out);
    }
    print_end(suite, end, &doc);
    doc_write(&doc, out);
}
