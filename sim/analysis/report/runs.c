/* Pages of the runs that a reader of the report will want to see. */
#include <inttypes.h>

#include "sim/analysis/explain/page/picture/run.h"
#include "sim/analysis/report/parts.h"
#include "sim/base/file.h"

static const struct run_page *find_page(const struct run_pages *pages, uint64_t seed)
{
    for (uint32_t i = 0; i < pages->count; i++)
        if (pages->items[i].seed == seed)
            return &pages->items[i];
    return NULL;
}

static bool write_run(struct run_pages *pages, const struct study *study, uint64_t seed,
                      struct error *error)
{
    if (pages->count == RUN_PAGES_MAX || find_page(pages, seed))
        return true;
    struct run_page *page = &pages->items[pages->count++];
    struct text folder = {0};
    text_add(&folder, "%s/runs", study->folder);
    struct picture_plan plan = {.scenario = &study->own.scenario,
                                .seed = seed,
                                .program = study->report.program,
                                .settings = study->report.settings,
                                .folder = text_of(&folder)};
    page->seed = seed;
    bool ok = directories_make(plan.folder, error) && picture_write(&plan, &page->name, error);
    text_close(&folder);
    return ok;
}

bool run_pages_write(struct run_pages *pages, const struct study *study, struct error *error)
{
    const struct sweep *sweep = &study->sweep;
    bool ok = true;
    for (enum harm_id id = 0; id < HARM_COUNT && ok; id++)
        if (sweep->news[id].runs)
            ok = write_run(pages, study, sweep->news[id].seed, error);
    for (size_t i = 0; i < sweep->group_count && ok; i++)
        if (sweep->groups[i].verdict != VERDICT_DIED) /* raftsim would crash again */
            ok = write_run(pages, study, sweep->groups[i].seed, error);
    for (uint32_t i = 0; i < sweep->worst_count && ok; i++)
        ok = write_run(pages, study, sweep->worst[i].seed, error);
    return ok;
}

void run_pages_close(struct run_pages *pages)
{
    for (uint32_t i = 0; i < pages->count; i++)
        text_close(&pages->items[i].name);
}

void add_seed(const struct leaf *leaf, uint64_t seed, struct doc *doc)
{
    const struct run_page *page = find_page(leaf->runs, seed);
    if (page)
        doc_print(doc, "<a href=\"runs/%s\">seed %" PRIu64 "</a>", text_of(&page->name), seed);
    else
        doc_print(doc, "seed %" PRIu64, seed);
}
