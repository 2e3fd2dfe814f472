/* Writes the report's section on individual runs: the timelines of selected runs, and the scatter
 * plot of all runs. */
#include <inttypes.h>
#include <stdlib.h>

#include "sim/study/report/parts.h"

void add_seed(const struct report_page *report_page, uint64_t seed, struct doc *doc)
{
    const char *words = str("seed %" PRIu64, seed);
    for (uint32_t i = 0; i < report_page->study->kept_count; i++)
        if (report_page->study->kept[i] == seed)
            words = html_link(report_page->run_files[i], words);
    doc_print(doc, "%s", words);
}

/* ---- the scatter plot ---- */

/* Appends the JSON that sim/show/pages/report/page.js needs to locate the dots. */
static void add_scatter_json(const struct scatter *scatter, struct text *html)
{
    text_add(html, "{\"x\":[%.17g,%.17g],\"y\":[%.7g,%.7g],\"log\":%d,\"runs\":[", scatter->x.from,
             scatter->x.to, scatter->y.from, scatter->y.to, scatter->y.log);
    for (size_t i = 0; i < scatter->count; i++)
        text_add(html, "%s[\"%" PRIu64 "\",%.7g]", i ? "," : "", scatter->dots[i].seed,
                 scatter->dots[i].ms);
    text_add(html, "]}");
}

/* Adds the clickable scatter plot of all runs, and a command that plots a seed. Leaves two <div>
 * elements open for the caller to close. */
static void add_run_picker(const struct report_page *report_page, const struct scatter *scatter,
                           struct doc *doc)
{
    doc_print(doc, "<div class=\"scatter\" data-chart='");
    add_scatter_json(scatter, doc_text(doc));
    doc_print(doc, "'>\n");
    add_figures(report_page, PLACE_SCATTER);
    doc_print(doc, "<div class=\"cursor\" hidden></div>\n<div>\n"
                   "<p role=\"status\">This command plots any seed:</p>\n");
    DOC_COMMAND(doc, sweep_seed_command(&report_page->study->report, "plot",
                                        report_page->study->worst_seed));
}

static void add_outage_length(const struct worst *worst, struct doc *doc)
{
    doc_print(doc, ": %s %s",
              result_time_text((struct result_time){true, worst->open, .ms = worst->ms}),
              worst->of_partition ? str("of partition outage or %s wait",
                                        worst->with_consumers ? "client" : "producer")
                                  : "without a working leader");
}

static void list_timelines(const struct report_page *report_page, struct doc *doc)
{
    const struct study *study = report_page->study;
    doc_print(doc, "<h3>Runs with a timeline</h3>\n<ul>\n");
    for (uint32_t i = 0; i < study->kept_count; i++) {
        doc_print(doc, "<li>");
        add_seed(report_page, study->kept[i], doc);
        for (uint32_t k = 0; k < study->sweep.worst_count; k++)
            if (study->sweep.worst[k].seed == study->kept[i])
                add_outage_length(&study->sweep.worst[k], doc);
        doc_print(doc, "%s",
                  IF(study->kept[i] == study->worst_seed, " (the %s)", study->worst_name));
        doc_print(doc, "</li>\n");
    }
    doc_print(doc, "</ul>\n");
}

/* Writes the report's section on individual runs: the scatter plot, links to the runs that have a
 * timeline, and a command that explains the worst run. */
void part_runs(const struct report_page *report_page, struct doc *doc)
{
    const struct study *study = report_page->study;
    struct scatter scatter = load_scatter_plot_dots(study);
    bool drawn = report_page->drawn && scatter.count && !scatter.sentence;
    bool has_picker = drawn && replays_can_offer_any(study->report.replays);
    if (has_picker)
        add_run_picker(report_page, &scatter, doc);
    else if (drawn)
        add_figures(report_page, PLACE_SCATTER);
    DOC_SAY(doc, scatter.sentence);
    if (study->kept_count)
        list_timelines(report_page, doc);
    const char *command = sweep_seed_command(&study->report, "explain", study->worst_seed);
    DOC_SAY(doc, IF(command, "This command explains the %s:", study->worst_name));
    DOC_COMMAND(doc, command);
    DOC_SAY(doc, replays_describe_refusals(study->report.replays));
    doc_print(doc, "%s", has_picker ? "</div>\n</div>\n" : "");
    add_pictures(report_page, PLACE_WORST, doc);
    free(scatter.dots);
}
