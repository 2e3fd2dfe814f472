#include "sim/analysis/suite/page.h"

#include <inttypes.h>
#include <string.h>

#include "sim/analysis/suite/parts.h"
#include "sim/analysis/suite/words.h"
#include "sim/scenario/settings.h"
#include "sim/show/document.h"

void suite_page_verdict(const struct overview *overview, FILE *out)
{
    const struct suite_case *deciding = suite_deciding_case(overview->suite);
    struct doc doc = doc_terminal();
    judgement_print(&overview->judgement, &doc);
    if (deciding && !deciding->refusal && overview->suite->count > 1)
        suite_add_replay_command(overview->suite, deciding, suite_command_line("again", &doc));
    doc_write(&doc, out);
}

static void print_skipped(const struct suite_case *one, struct doc *doc)
{
    struct text *text = doc_paragraph(doc, "skipped", strlen("skipped  "));
    text_escape(text, path_basename(one->scenario.file));
    text_add(text, ": %s", one->refusal);
}

/* The verdict of a suite with one case already is that case's verdict. */
static void print_case(const struct suite *suite, const struct suite_case *one, struct doc *doc)
{
    struct judgement judgement = suite_case_judgement(suite, one);
    if (suite->count > 1)
        judgement_print(&judgement, doc);
    suite_detail(suite, one, doc_text(doc));
    judgement_close(&judgement);
}

static bool needs_look(const struct suite *suite, const struct suite_case *one)
{
    if (one->kind == SUITE_SKIPPED)
        return !one->deselected && !settings_have_backend(suite->settings);
    return one->kind < SUITE_AS_EXPECTED || suite_scenario_with_notes(one) || one->objectives.count;
}

void suite_page_cases(const struct overview *overview, bool verbose, FILE *out)
{
    const struct suite *suite = overview->suite;
    struct doc doc = doc_terminal();
    enum suite_kind previous = SUITE_NOT_RUN;
    for (uint32_t i = 0; i < suite->count; i++) {
        const struct suite_case *one = &suite->cases[overview->order[i]];
        if (one->kind == SUITE_NOT_RUN || !(verbose || needs_look(suite, one)))
            continue;
        if (suite->count > 1 && (one->kind < SUITE_PASSED || one->kind != previous))
            doc_print(&doc, "\n");
        previous = one->kind;
        if (one->kind == SUITE_SKIPPED)
            print_skipped(one, &doc);
        else
            print_case(suite, one, &doc);
    }
    doc_write(&doc, out);
}

static void print_losses(const struct suite *suite, FILE *out)
{
    struct doc doc = doc_terminal();
    struct text *names = NULL;
    for (uint32_t i = 0; i < suite->count; i++) {
        const struct suite_case *one = &suite->cases[i];
        if (!suite_case_lost_data(one) && !harms_have(one->unexpected, HARM_data_lost))
            continue;
        if (names)
            text_add(names, ", ");
        else
            names = doc_paragraph(&doc, "Data was lost in", 17);
        text_escape(names, suite_name(one));
    }
    doc_write(&doc, out);
}

static void print_untested(const struct suite *suite, FILE *out)
{
    struct doc doc = doc_terminal();
    struct text *text = doc_paragraph(&doc, "", 0);
    suite_describe_ignored(suite, "", text);
    text_add(text, "%s", suite_describe_scope(suite, text->count ? " " : ""));
    doc_write(&doc, out);
}

static void print_accepted(const struct suite *suite, FILE *out)
{
    struct doc doc = doc_terminal();
    for (size_t i = 0; i < suite->accepted_count; i++) {
        const struct suite_accepted *known = &suite->accepted[i];
        const struct suite_case *one = &suite->cases[suite_case_of(suite, known->job)];
        text_add(doc_paragraph(&doc, "ACCEPTED", 11), "%s was violated in %s", known->rule,
                 short_counted(known->runs, "run").text);
        suite_seed_line(suite, one, suite_seed_of(one, known->job), "again", &doc);
    }
    doc_write(&doc, out);
}

static void print_harms(const struct suite *suite, FILE *out)
{
    static const struct doc_column columns[] = {
        {"unexpected harm", .at = 2}, {"scenarios", .at = 35, .right = true}, {0}};
    struct doc doc = doc_terminal();
    bool any = false;
    doc_table(&doc, columns);
    for (enum harm_id id = 0; suite->count > 1 && id < HARM_COUNT; id++) {
        if (suite_count_harm(suite, id) == 0)
            continue;
        if (!any)
            doc_print(&doc, "\n");
        any = true;
        doc_row(&doc, harm_at(id)->name);
        text_add(doc_cell(&doc, ""), "%u", suite_count_harm(suite, id));
    }
    doc_write(&doc, out);
}

static const struct suite_case *slowest(const struct suite *suite)
{
    const struct suite_case *found = NULL;
    for (uint32_t i = 0; i < suite->count; i++)
        if (suite->cases[i].over && (!found || suite->cases[i].work_ns > found->work_ns))
            found = &suite->cases[i];
    return found;
}

void suite_page_end(const struct suite *suite, const struct suite_end *end, FILE *out)
{
    const struct suite_case *slow = slowest(suite);
    struct text text = {0};
    uint32_t not_run = suite_count(suite, SUITE_NOT_RUN);
    print_harms(suite, out);
    fputc('\n', out);
    print_losses(suite, out);
    print_accepted(suite, out);
    print_untested(suite, out);
    struct doc limits = doc_terminal();
    if (end->verbose)
        suite_default_limits(suite, &limits);
    doc_write(&limits, out);
    text_add(&text, "%s, %s, raftsim %s%s\n", short_counted(suite->count, "scenario").text,
             short_counted(end->workers, "worker").text, RAFTSIM_VERSION,
             end->verbose || suite->count == 1 ? "" : " (-v lists all)");
    text_add(&text, "%s in %s", short_counted(suite->ended, "run").text,
             short_span((uint64_t)(end->elapsed_s * 1e9)).text);
    if (suite->count > 1 && slow && slow->work_ns > 0) {
        text_add(&text, " (slowest scenario: ");
        text_escape(&text, suite_name(slow));
        text_add(&text, ")");
    }
    text_add(&text, "\n");
    for (size_t i = 0; i < countof(end->files); i++)
        if (end->files[i]) {
            text_escape(&text, end->files[i]);
            text_add(&text, " written\n");
        }
    fputs(text_of(&text), out);
    if (not_run > 0)
        fprintf(out, "%s: %u of %u scenarios did not finish\n",
                end->signal ? "interrupted" : "stopped", not_run, suite->count);
    else if (end->signal)
        fputs("interrupted: further runs may show other failures\n", out);
    fprintf(out, "%u passed, %u failed", suite_count_passed(suite), suite_count_failed(suite));
    if (suite_count(suite, SUITE_SKIPPED))
        fprintf(out, ", %u skipped", suite_count(suite, SUITE_SKIPPED));
    fputc('\n', out);
    text_close(&text);
}
