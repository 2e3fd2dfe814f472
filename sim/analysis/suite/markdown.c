/* The summary that CI shows beside a change: GitHub's Markdown, with what a person's text may hold
 * made harmless. */
#include <stdlib.h>

#include "sim/analysis/suite/page.h"
#include "sim/analysis/suite/words.h"
#include "sim/base/markdown.h"
#include "sim/show/document.h"
#include "sim/show/notes.h"

/* CI pages take 1 MiB a step. */
enum { DETAILS_SIZE_MAX = 900 << 10, RESULTS_SIZE_MAX = 300 << 10 };
/* The results of more scenarios would push the details of failures off the screen. */
enum { UNFOLDED_MAX = 12 };

static void add_row(const struct suite *suite, const struct suite_case *one, struct doc *doc)
{
    doc_row(doc, suite_name(one));
    text_add(doc_cell(doc, suite_what(one)), "%s", suite_loses(one) ? ", data lost" : "");
    text_add(doc_cell(doc, ""), "%d", suite_kind_status(one->kind));
    suite_seeds(one, doc_cell(doc, ""));
    suite_harms(one, doc_cell(doc, ""));
    suite_replay(suite, one, doc_cell(doc, ""));
}

/* The cases from that kind to that one. */
static void add_table(const struct suite *suite, enum suite_kind first, enum suite_kind last,
                      struct doc *doc)
{
    static const struct doc_column columns[] = {{.title = "scenario"},
                                                {.title = "what"},
                                                {.title = "exit"},
                                                {.title = "seeds"},
                                                {.title = "harms"},
                                                {"replay", .code = true},
                                                {0}};
    uint32_t *order = suite_gravest_first(suite);
    doc_table(doc, columns);
    for (uint32_t i = 0; i < suite->count; i++) {
        const struct suite_case *one = &suite->cases[order[i]];
        if (one->kind >= first && one->kind <= last)
            add_row(suite, one, doc);
    }
    free(order);
}

static void add_misnamed(const struct suite *suite, struct doc *doc)
{
    static const struct doc_column columns[] = {{.title = "skipped"}, {0}};
    doc_table(doc, columns);
    for (uint32_t i = 0; i < suite->count; i++)
        if (suite->cases[i].misnamed && suite->cases[i].kind == SUITE_SKIPPED)
            doc_row(doc, suite->cases[i].refusal);
}

static void add_expected(const struct suite *suite, struct doc *doc)
{
    uint32_t count = suite_count(suite, SUITE_AS_EXPECTED);
    if (count == 0)
        return;
    doc_print(doc, "\n<details><summary>%u fail%s as expected</summary>\n", count,
              count == 1 ? "s" : "");
    add_table(suite, SUITE_AS_EXPECTED, SUITE_AS_EXPECTED, doc);
    doc_print(doc, "\n</details>\n");
}

static void add_details(const struct suite *suite, const struct suite_case *one, struct text *text)
{
    struct text detail = {0};
    suite_detail(suite, one, &detail);
    text_add(text, "\n<details><summary>");
    markdown_lines(text, suite_name(one));
    text_add(text, ": %s</summary>\n\n<pre>\n", suite_what(one));
    markdown_lines(text, text_of(&detail));
    text_add(text, "</pre>\n\n</details>\n");
    text_close(&detail);
}

/* Most serious first, so that a page that is cut off loses only the minor failures. */
static void add_all_details(const struct suite *suite, struct text *text)
{
    uint32_t *order = suite_gravest_first(suite);
    for (uint32_t i = 0; i < suite->count && text->count < DETAILS_SIZE_MAX; i++)
        if (suite_kind_fails(suite->cases[order[i]].kind) || suite->cases[order[i]].veto.count)
            add_details(suite, &suite->cases[order[i]], text);
    free(order);
    if (text->count >= DETAILS_SIZE_MAX)
        text_add(text, "\nThere is more, but a page of CI is full: see the log.\n");
}

/* Also of what passed: a scenario may expect an outage, or not say how long it may last. */
static void add_results(const struct suite *suite, struct doc *doc)
{
    const struct doc_column columns[] = {{.title = "scenario"},
                                         {.title = result_name(RESULT_CONVERGENCE)},
                                         {.title = result_name(RESULT_CHURN)},
                                         {.title = result_name(RESULT_FAILOVER)},
                                         {0}};
    bool folded = suite->count > UNFOLDED_MAX;
    uint32_t *order = suite_gravest_first(suite), left_out = 0;
    if (folded)
        doc_print(doc, "\n<details><summary>Convergence, Term churn and Failover</summary>\n");
    size_t size_max = doc_text(doc)->count + RESULTS_SIZE_MAX;
    doc_table(doc, columns);
    for (uint32_t i = 0; i < suite->count; i++) {
        const struct suite_case *one = &suite->cases[order[i]];
        if (!one->over || !one->results[0])
            continue;
        if (doc->text.count >= size_max) {
            left_out++;
            continue;
        }
        doc_row(doc, suite_name(one));
        for (enum result_kind kind = 0; kind < RESULT_KINDS; kind++)
            doc_cell(doc, one->results[kind]);
    }
    if (left_out)
        doc_print(doc, "\nThe page has no room for the results of %u more.\n", left_out);
    if (folded)
        doc_print(doc, "\n</details>\n");
    free(order);
}

static void add_title(const struct suite *suite, struct doc *doc)
{
    uint32_t failed = suite_failed(suite), amber = suite_count(suite, SUITE_AMBER);
    uint32_t expected = suite_count(suite, SUITE_AS_EXPECTED),
             vetoed = suite_count(suite, SUITE_VETOED);
    bool any = false;
    doc_print(doc, "## raftsim: %s%u of %u scenarios %s",
              suite_count(suite, SUITE_SAFETY)    ? "SAFETY BROKEN; "
              : suite_count(suite, SUITE_LIBRARY) ? "LIBRARY FAILED; "
                                                  : "",
              failed ? failed : suite_passed(suite), suite->count, failed ? "failed" : "passed");
    if (amber)
        doc_print(doc, failed ? ", and %u more %s a harm" : ", but %u %s a harm", amber,
                  amber == 1 ? "has" : "have");
    else if (expected && !failed)
        doc_print(doc, ", but %u fail%s as expected", expected, expected == 1 ? "s" : "");
    if (vetoed)
        doc_print(doc, "; a shorter timeout is not advised in %u", vetoed);
    doc_print(doc, "\n");
    for (enum harm_id id = 0; id < HARM_COUNT; id++) {
        uint32_t count = suite_count_harm(suite, id);
        if (count == 0)
            continue;
        doc_print(doc, "%s- %s: %u scenario%s\n", any ? "" : "\n", harm_at(id)->title, count,
                  count == 1 ? "" : "s");
        any = true;
    }
}

void suite_markdown(const struct suite *suite, const struct suite_end *end, FILE *out)
{
    struct doc doc = {.format = DOC_MARKDOWN};
    uint32_t not_run = suite_count(suite, SUITE_NOT_RUN);
    uint32_t baselines = 0, unsupported = 0;
    add_title(suite, &doc);
    doc_print(&doc, "\n%s in %s s, raftsim %s.", short_counted(suite->ended, "run").text,
              short_number(end->elapsed_s, 1).text, RAFTSIM_VERSION);
    if (not_run)
        doc_print(&doc, " Stopped early: %s %s not run to the end.",
                  short_counted(not_run, "scenario").text, not_run == 1 ? "was" : "were");
    for (uint32_t i = 0; i < suite->count; i++) {
        baselines += suite->cases[i].has_baseline;
        unsupported += suite->cases[i].kind == SUITE_SKIPPED && !suite->cases[i].misnamed;
    }
    if (unsupported)
        doc_print(&doc, " Skipped, because the library lacks what they need: %u.", unsupported);
    suite_ignored(suite, " ", doc_text(&doc));
    suite_unchecked(suite, " ", doc_text(&doc));
    if (baselines)
        doc_print(&doc, " Baselines checked: %u.", baselines);
    doc_print(&doc, "\n");
    for (uint32_t i = 0; i < suite->count; i++)
        notes_print(suite_noted(&suite->cases[i]), suite_name(&suite->cases[i]), &doc);
    add_misnamed(suite, &doc);
    add_table(suite, SUITE_REFUSED, SUITE_VETOED, &doc);
    add_results(suite, &doc);
    add_expected(suite, &doc);
    add_all_details(suite, doc_text(&doc));
    doc_write(&doc, out);
}
