#include "sim/analysis/suite/page.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#include "sim/analysis/suite/parts.h"
#include "sim/analysis/suite/words.h"
#include "sim/scenario/settings.h"
#include "sim/show/document.h"

enum { KIND_COLUMN = 37, SEEDS_COLUMN = 58, NARROWER = 15 };

static bool is_narrow(void)
{
    return terminal_columns() < COLUMNS_USUAL;
}

void suite_page_head(const struct suite *suite, uint32_t workers, bool all, FILE *out)
{
    fprintf(out, "%s scenario%s, %u worker%s, raftsim %s%s\n", short_count(suite->count).text,
            suite->count == 1 ? "" : "s", workers, workers == 1 ? "" : "s", RAFTSIM_VERSION,
            all           ? ""
            : is_narrow() ? "\n(-v also lists what passed)"
                          : "        (-v also lists what passed)");
}

/* "SAFETY BROKEN", "PASS, but"; nothing for a green case. */
static void add_headline(struct text *text, const struct suite_case *one)
{
    if (one->kind >= SUITE_AMBER && one->kind < SUITE_AS_EXPECTED)
        text_add(text, "PASS, but");
    else if (one->kind == SUITE_AS_EXPECTED)
        text_add(text, "%s", suite_outcome_name(one));
    else if (one->kind != SUITE_PASSED)
        for (const char *at = suite_outcome_name(one); *at; at++)
            text_add(text, "%c", toupper((unsigned char)*at));
}

static void print_skipped(const struct suite_case *one, uint32_t number, FILE *out)
{
    struct doc doc = doc_terminal();
    const char *slash = strrchr(one->scenario.file, '/');
    const char *name = slash ? slash + 1 : one->scenario.file;
    struct text *text = doc_paragraph(&doc, "", 0);
    text_add(text, "skipped %u - ", number + 1);
    text_escape(text, name);
    text_add(doc_paragraph(&doc, "", 4), "%s", one->refusal);
    doc_write(&doc, out);
}

void suite_page_case(const struct suite *suite, uint32_t number, FILE *out)
{
    const struct suite_case *one = &suite->cases[number];
    if (one->kind == SUITE_SKIPPED) {
        print_skipped(one, number, out);
        return;
    }
    struct text text = {0};
    bool green = one->kind == SUITE_PASSED;
    size_t narrower = is_narrow() ? NARROWER : 0;
    text_add(&text, "%s %u - ", suite_kind_passes(one->kind) ? "ok" : "not ok", number + 1);
    text_escape(&text, suite_name(one));
    text_column(&text, KIND_COLUMN - narrower, 2);
    add_headline(&text, one);
    if (!one->refusal) {
        text_column(&text, SEEDS_COLUMN - narrower, green ? 0 : 2);
        suite_describe_seeds(one, &text);
    }
    if (green)
        text_add(&text, ", %s", short_span(one->work_ns).text);
    text_add(&text, "\n");
    if (!green || suite_scenario_with_notes(one) || one->objectives.count)
        suite_detail(suite, one, &text);
    fprintf(out, "%s%s", green ? "" : "\n", text_of(&text));
    text_close(&text);
}

static void print_kind(const struct suite *suite, enum suite_kind kind, int status, struct doc *doc)
{
    uint32_t count = suite_count(suite, kind);
    if (!count && kind != SUITE_PASSED)
        return;
    doc_row(doc, suite_kind_name(kind));
    text_add(doc_cell(doc, ""), "%u", count);
    text_add(doc_cell(doc, ""), "%d", status);
    if (kind == suite_most_serious(suite) && kind != SUITE_PASSED)
        doc_cell(doc, doc_is_narrow(doc) ? "<- most serious" : "<- the most serious");
    else if (kind == SUITE_AS_EXPECTED)
        doc_cell(doc, "counts as passed");
    else if (kind == SUITE_SKIPPED && settings_have_backend(suite->settings))
        doc_cell(doc, "-v says why");
}

/* The harms of a library's scenarios are caused by their faults, so they get no row. */
static void print_library_passed(const struct suite *suite, struct doc *doc)
{
    uint32_t expected = suite_count(suite, SUITE_AS_EXPECTED);
    doc_row(doc, suite_kind_name(SUITE_PASSED));
    text_add(doc_cell(doc, ""), "%u", suite_count(suite, SUITE_PASSED) + expected);
    doc_cell(doc, "0");
    if (expected)
        text_add(doc_cell(doc, ""), "%u with expected harm", expected);
}

static void print_kinds(const struct suite *suite, const struct suite_end *end, FILE *out)
{
    struct doc doc = doc_terminal();
    static const struct doc_column columns[] = {{"result", .at = 2},
                                                {"scenarios", .at = 35, .right = true},
                                                {"exit", .at = 42, .right = true},
                                                {"", .at = 45},
                                                {0}};
    doc_print(&doc, "\n");
    doc_table(&doc, columns);
    bool of_library = settings_have_backend(suite->settings);
    if (of_library)
        print_library_passed(suite, &doc);
    else
        print_kind(suite, SUITE_PASSED, 0, &doc);
    for (enum suite_kind kind = of_library ? SUITE_AS_EXPECTED : SUITE_PASSED; kind-- > 0;)
        print_kind(suite, kind, suite_kind_status(kind), &doc);
    print_kind(suite, SUITE_SKIPPED, 0, &doc);
    print_kind(suite, SUITE_NOT_RUN, end->signal ? 128 + end->signal : 74, &doc);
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
            names = doc_paragraph(&doc, "DATA LOST in", 13);
        text_escape(names, suite_name(one));
    }
    doc_write(&doc, out);
}

static void print_untested(const struct suite *suite, FILE *out)
{
    struct doc doc = doc_terminal();
    struct text *text = doc_paragraph(&doc, "", 0);
    suite_describe_ignored(suite, "", text);
    suite_describe_scope(suite, text->count ? " " : "", text);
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

/* Cases are listed in the order of their files, so the gravest harm may be far up. */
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

static void print_library_verdict(const struct suite *suite, FILE *out)
{
    for (uint32_t i = 0; i < suite->count; i++)
        if (suite->cases[i].deselected)
            return;
    if (settings_have_backend(suite->settings) && !suite_count_failed(suite) &&
        !suite->accepted_count && !suite_count(suite, SUITE_NOT_RUN))
        fprintf(out, "Your library passed every scenario%s.\n",
                suite_count(suite, SUITE_SKIPPED) ? " that it supports" : "");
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
    print_kinds(suite, end, out);
    print_losses(suite, out);
    print_accepted(suite, out);
    print_untested(suite, out);
    struct doc limits = doc_terminal();
    suite_default_limits(suite, &limits);
    doc_write(&limits, out);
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
    else
        print_library_verdict(suite, out);
    fprintf(out, "%u passed, %u failed", suite_count_passed(suite), suite_count_failed(suite));
    if (suite_count(suite, SUITE_SKIPPED))
        fprintf(out, ", %u skipped", suite_count(suite, SUITE_SKIPPED));
    fputc('\n', out);
    text_close(&text);
}
