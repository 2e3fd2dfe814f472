/* The runs of other stores beside those of this one. */
#include <stdlib.h>

#include "sim/analysis/report/parts.h"

static void add_source(const struct study *study, const struct source *source, struct doc *doc)
{
    enum { TOLD = 3 }; /* p50, p90, p99 */
    struct drawn_samples samples = source_samples(source, study->compared.text);
    struct sweep other = {0};
    const struct sweep *sweep = source == &study->own ? &study->sweep : &other;
    if (sweep == &other) /* report_write finds a store that has failed */
        sweep_read(&other, &source->columns, source->store, &source->range);
    struct text *name = doc_row(doc, text_of(&source->name));
    if (sweep->unsafe)
        text_add(name, ": SAFETY BROKEN in %s", short_counted(sweep->unsafe, "run").text);
    doc_cell(doc, short_count(samples.all).text);
    struct samples all = {.count = (uint32_t)samples.count,
                          .unended = (uint32_t)(samples.all - samples.count),
                          .items = samples.items};
    for (size_t i = 0; i < TOLD; i++) {
        struct estimate estimate = estimate_of(&all, i);
        estimate.bounded &= study_group(study, false) != NULL;
        sweep_cell(estimate, doc);
    }
    if (source == &study->own)
        doc_cell(doc, "this scenario");
    else
        plan_difference(&study->own.scenario, &source->scenario, doc_cell(doc, ""));
    bool harmless = !sweep_harms(sweep) && !sweep->harms_unknown;
    sweep_harms_text(sweep, doc_cell(doc, harmless ? "none" : ""));
    doc_paint(doc, harmless ? PAINT_GOOD : PAINT_WARN);
    sweep_close(&other);
    free(samples.items);
}

void part_compared(const struct leaf *leaf, struct doc *doc)
{
    const struct study *study = leaf->study;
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
    add_pictures(leaf, PLACE_COMPARED, doc);
}
