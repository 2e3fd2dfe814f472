/* The plan, what it is compared with, and how to make the page again. */
#include <inttypes.h>

#include "sim/scenario/settings.h"
#include "sim/show/system.h"
#include "sim/show/terminal/page.h"
#include "sim/show/transport.h"
#include "sim/study/report/parts.h"

void part_plan(const struct report_page *report_page, struct doc *doc)
{
    const struct scenario *scenario = &report_page->study->own.scenario;
    const struct grid settings = plan_settings(scenario);
    DOC_SAY(doc, early_stop_warning(scenario));
    DOC_SAY(doc, system_start_warning(scenario));
    DOC_SAY(doc, slow_reconnect_warning(scenario, "--set"));
    doc_print(doc,
              "<details class=\"settings\">\n<summary>All settings of the scenario</summary>\n");
    doc_grid(doc, &settings);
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
    DOC_COMMAND(doc, str("%s%s", sweep_command(&study->report, "report"), study->again));
    for (uint32_t i = 0; i < study->other_count; i++) {
        const struct source *other = &study->others[i];
        doc_print(doc, "<p>This command produced the runs used for comparison:</p>\n");
        const char *sweep = settings_command(&other->plan.settings, study->report.program, "sweep",
                                             other->scenario.file);
        DOC_COMMAND(doc, str("%s --seeds %" PRIu64 "..%" PRIu64 " --store %s", sweep,
                             other->range.first, other->range.last, str_shell(other->path)));
    }
    doc_print(doc, "<p>This page's folder also has the charts as image files, with their data and "
                   "gnuplot scripts.</p>");
}
