/* The runs of other stores beside those of this one. */
#include "sim/analysis/report/parts.h"

static void add_source(const struct study *study, const struct source *source, struct doc *doc)
{
    enum { TOLD = 3 }; /* p50, p90, p99 */
    const struct sweep *sweep = source == &study->own ? &study->sweep : &source->sweep;
    const struct summary *summary = sweep_find(sweep, study->compared.text);
    must(summary != NULL);
    struct text *name = doc_row(doc, text_of(&source->name));
    if (sweep->unsafe)
        text_add(name, ": %s in %s",
                 sweep_only_library_failed(sweep) ? "your code failed"
                                                  : "a safety rule was violated",
                 short_counted(sweep->unsafe, "run").text);
    doc_cell(doc, short_count(summary->count + summary->unended).text);
    for (size_t i = 0; i < TOLD; i++)
        sweep_cell(sweep_quantile(summary, i), doc);
    if (source == &study->own)
        doc_cell(doc, "this scenario");
    else
        doc_cell(doc, plan_difference(&study->own.scenario, &source->scenario));
    bool harmless = !sweep_harms(sweep) && !sweep->harms_unknown;
    text_add(doc_cell(doc, harmless ? "none" : ""), "%s", sweep_harms_text(sweep));
    doc_paint(doc, harmless ? PAINT_GOOD : PAINT_WARN);
}

void part_compared(const struct report_page *report_page, struct doc *doc)
{
    const struct study *study = report_page->study;
    if (!study->compared.text[0])
        return;
    static const struct doc_column columns[] = {
        {.title = "ms"},        {"n", .right = true},
        {"p50", .right = true}, {"p90", .right = true},
        {"p99", .right = true}, {.title = "settings that differ"},
        {.title = "harms"},     {0}};
    web_section(doc, "compared", "Compared with other runs");
    text_add(doc_table(doc, columns), "Compared: %s", study->compared_words);
    add_source(study, &study->own, doc);
    for (uint32_t i = 0; i < study->other_count; i++)
        add_source(study, &study->others[i], doc);
    add_pictures(report_page, PLACE_COMPARED, doc);
}
