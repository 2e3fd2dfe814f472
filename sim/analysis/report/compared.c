/* The runs of other stores beside those of this one. */
#include <stdlib.h>

#include "sim/analysis/report/parts.h"

static uint64_t unsafe_runs(const struct source *source)
{
    struct text range = {0};
    sqlite3_stmt *row = store_prepare(source->store, "SELECT count(*) FROM run %s AND NOT safe",
                                      range_where(&source->range, &range));
    uint64_t count = store_step(source->store, row) ? (uint64_t)sqlite3_column_int64(row, 0) : 0;
    sqlite3_finalize(row);
    text_close(&range);
    return count;
}

static void add_source(const struct study *study, const struct source *source, struct doc *doc)
{
    enum { TOLD = 3 }; /* p50, p90, p99 */
    struct drawn_samples samples = source_samples(source, study->compared.text);
    uint64_t unsafe = unsafe_runs(source);
    struct text *name = doc_row(doc, text_of(&source->name));
    if (unsafe)
        text_add(name, ": SAFETY BROKEN in %s runs", short_count(unsafe).text);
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
    free(samples.items);
}

void part_compared(const struct leaf *leaf, struct doc *doc)
{
    const struct study *study = leaf->study;
    if (!study->compared.text[0])
        return;
    static const struct doc_column columns[] = {{.title = "ms"},
                                                {"n", .right = true},
                                                {"p50", .right = true},
                                                {"p90", .right = true},
                                                {"p99", .right = true},
                                                {.title = "what it sets otherwise"},
                                                {0}};
    text_add(doc_table(doc, columns), "Compared: %s", study->compared_words);
    add_source(study, &study->own, doc);
    for (uint32_t i = 0; i < study->other_count; i++)
        add_source(study, &study->others[i], doc);
}
