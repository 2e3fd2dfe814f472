/* The plan, what it is compared with, and how to make the page again. */
#include <inttypes.h>

#include "sim/analysis/report/parts.h"
#include "sim/scenario/settings.h"
#include "sim/show/system.h"
#include "sim/show/terminal/page.h"
#include "sim/show/transport.h"

static void add_setting(void *doc, const char *path, const char *value)
{
    doc_row(doc, path);
    doc_cell(doc, value);
}

/* In small print, to leave room for the first chart. */
void part_cluster(const struct report_page *report_page, struct doc *doc)
{
    struct text words = {0};
    text_add(&words, "%s", settings_words(&report_page->study->own.scenario));
    doc_print(doc, "<p class=\"lead\" style=\"font-size: .82rem\">");
    html_add_escaped(doc_text(doc), text_of(&words));
    doc_print(doc, "</p>\n");
    text_close(&words);
}

void part_plan(const struct report_page *report_page, struct doc *doc)
{
    static const struct doc_column columns[] = {{.title = "key"}, {.title = "value"}, {0}};
    text_add(doc_paragraph(doc, "", 0), "%s", settings_words(&report_page->study->own.scenario));
    text_add(doc_paragraph(doc, "", 0), "%s",
             early_stop_warning(&report_page->study->own.scenario));
    text_add(doc_paragraph(doc, "", 0), "%s",
             system_start_warning(&report_page->study->own.scenario));
    text_add(doc_paragraph(doc, "", 0), "%s",
             transport_warning(&report_page->study->own.scenario, "--set"));
    doc_print(doc,
              "<details class=\"settings\">\n<summary>All settings of the scenario</summary>\n");
    doc_table(doc, columns);
    plan_settings(&report_page->study->own.scenario, add_setting, doc);
    doc_print(doc, "</details>");
}

/* ---- again ---- */

void part_again(const struct report_page *report_page, struct doc *doc)
{
    const struct study *study = report_page->study;
    doc_print(doc,
              "<p>The same scenario and seeds give the same runs and the same page on every "
              "machine. The combined hash of all runs is <code>%016" PRIx64
              "</code> (raftsim %s).</p>\n",
              study->sweep.hash, RAFTSIM_VERSION);
    struct text *again = doc_command(doc, "", 0);
    text_add(again, "%s", sweep_command(&study->report, "report"));
    text_add(again, "%s", study->again);
    for (uint32_t i = 0; i < study->other_count; i++) {
        const struct source *other = &study->others[i];
        doc_print(doc, "<p>This command produced the runs used for comparison:</p>\n");
        struct text *command = doc_command(doc, "", 0);
        text_add(command, "%s",
                 settings_command(&other->plan.settings, study->report.program, "sweep",
                                  other->scenario.file));
        text_add(command, " --seeds %" PRIu64 "..%" PRIu64 " --store ", other->range.first,
                 other->range.last);
        text_shell(command, other->path);
    }
    doc_print(doc, "<p>This page's folder also has the charts as image files, with their data and "
                   "gnuplot scripts.</p>");
}
