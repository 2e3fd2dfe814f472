/* The summary that CI shows beside a change: GitHub's Markdown, with what a person's text may hold
 * made harmless. */
#include "sim/base/markdown.h"
#include "sim/analysis/suite/page.h"
#include "sim/analysis/suite/words.h"
#include "sim/show/document.h"

/* CI pages take 1 MiB a step. */
enum { DETAILS_SIZE_MAX = 900 << 10 };

static void add_row(const struct suite *suite, const struct suite_case *one, struct doc *doc)
{
    doc_row(doc, suite_name(one));
    text_add(doc_cell(doc, suite_kind_name(one->kind)), "%s",
             suite_loses(one) ? ", data lost" : "");
    text_add(doc_cell(doc, ""), "%d", suite_kind_status(one->kind));
    suite_seeds(one, doc_cell(doc, ""));
    suite_replay(suite, one, doc_cell(doc, ""));
}

static void add_details(const struct suite_case *one, struct text *text)
{
    struct text detail = {0};
    suite_detail(one, &detail);
    text_add(text, "\n<details><summary>");
    markdown_lines(text, suite_name(one));
    text_add(text, ": %s</summary>\n\n<pre>\n", suite_kind_name(one->kind));
    markdown_lines(text, text_of(&detail));
    text_add(text, "</pre>\n\n</details>\n");
    text_close(&detail);
}

/* Most serious first, so that a page that is cut off loses only the minor failures. */
static void add_all_details(const struct suite *suite, struct text *text)
{
    for (int rank = 0; rank < suite_rank_of(SUITE_PASSED); rank++)
        for (uint32_t i = 0; i < suite->count && text->count < DETAILS_SIZE_MAX; i++)
            if (suite_rank(&suite->cases[i]) == rank)
                add_details(&suite->cases[i], text);
    if (text->count >= DETAILS_SIZE_MAX)
        text_add(text, "\nThere is more, but a page of CI is full: see the log.\n");
}

/* Also of what passed: a scenario may expect an outage, or not say how long it may last. */
static void add_outages(const struct suite *suite, struct doc *doc)
{
    static const struct doc_column columns[] = {{.title = "scenario"}, {.title = "outages"}, {0}};
    bool any = false;
    doc_table(doc, columns);
    for (uint32_t i = 0; i < suite->count; i++) {
        const struct suite_case *one = &suite->cases[i];
        if (!one->over || !one->outages)
            continue;
        if (!any)
            doc_print(doc, "\n<details><summary>Outages</summary>\n");
        any = true;
        doc_row(doc, suite_name(one));
        doc_cell(doc, one->outages);
    }
    if (any)
        doc_print(doc, "\n</details>\n");
}

void suite_markdown(const struct suite *suite, const struct suite_end *end, FILE *out)
{
    static const struct doc_column columns[] = {{.title = "scenario"},   {.title = "what"},
                                                {.title = "exit"},       {.title = "seeds"},
                                                {"again", .code = true}, {0}};
    struct doc doc = {.format = DOC_MARKDOWN};
    uint32_t wrong = suite_failed(suite), not_run = suite_count(suite, SUITE_NOT_RUN);
    uint32_t baselines = 0;
    if (wrong)
        doc_print(&doc, "## raftsim: %s%u of %u scenarios failed\n",
                  suite_count(suite, SUITE_SAFETY) ? "SAFETY BROKEN; " : "", wrong, suite->count);
    else
        doc_print(&doc, "## raftsim: %u of %u scenarios passed\n", suite_count(suite, SUITE_PASSED),
                  suite->count);
    doc_print(&doc, "\n%s runs in %s s, raftsim %s.", short_count(suite->ended).text,
              short_number(end->elapsed_s, 1).text, RAFTSIM_VERSION);
    if (not_run)
        doc_print(&doc, " It was ended early: %u scenarios were not run to their end.", not_run);
    if (suite_count(suite, SUITE_SKIPPED))
        doc_print(&doc, " Skipped, for the library lacks what they need: %u.",
                  suite_count(suite, SUITE_SKIPPED));
    for (uint32_t i = 0; i < suite->count; i++)
        baselines += suite->cases[i].has_baseline;
    if (baselines)
        doc_print(&doc, " Baselines checked: %u.", baselines);
    doc_print(&doc, "\n");
    doc_table(&doc, columns);
    for (int rank = 0; rank < suite_rank_of(SUITE_PASSED); rank++)
        for (uint32_t i = 0; i < suite->count; i++)
            if (suite_rank(&suite->cases[i]) == rank)
                add_row(suite, &suite->cases[i], &doc);
    add_outages(suite, &doc);
    add_all_details(suite, doc_text(&doc));
    doc_write(&doc, out);
}
