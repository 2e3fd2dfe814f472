#include "sim/study/designs/pictures.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/file.h"
#include "sim/base/interrupt.h"
#include "sim/explain/page/picture/run.h"
#include "sim/study/batch/batch.h"
#include "sim/study/designs/print.h"

/* One cell of the table that the page shows. */
struct shown_cell {
    const struct design_row *row;
    size_t design;
};

void cell_pictures_declare_files(struct out_folder *folder)
{
    out_folder_declare(folder, "runs/design[1-9]-*.json");
    out_folder_declare(folder, "runs/design[1-9]-*-seed[0-9]*.html");
}

static const char *describe_cell(const struct design_cell *cell)
{
    const char *runs = str_counted(cell->runs, "run");
    const char *extent = cell->runs == 1 ? "" : str(", in %" PRIu64 " of %s", cell->bad_runs, runs);
    if (cell->state == CELL_LOSES_DATA)
        return str("%s%s.",
                   cell->is_unsafe ? "A safety rule of Raft was violated"
                                   : "Acknowledged writes were lost",
                   extent);
    if (cell->state == CELL_DOWN)
        return str("%s until the repair%s.",
                   cell->only_consumers ? "Consumer groups stopped" : "Writes stopped", extent);
    if (cell->state == CELL_SITES_DOWN)
        return str("The clients of %s could not write until the repair%s.",
                   str_counted(cell->sites_down, "site"), extent);
    return SENTENCES(str("is the median of the clients' wait in %s. Here they waited up to %s.",
                         runs, str_span_ms(cell->worst_wait_ms)),
                     cell->note);
}

static struct picture_origin origin_of(const struct cell_pictures *pictures,
                                       const struct design_row *row, const struct design_cell *cell)
{
    const enum light lights[] = {
        [PAINT_NONE] = LIGHT_GREEN, [PAINT_WARN] = LIGHT_AMBER, [PAINT_BAD] = LIGHT_RED};
    return (struct picture_origin){
        .path = "../index.html",
        .title = pictures->title,
        .remark = str("The worst run%s.", IF(row->fault_count > 1,
                                             " of the worst fault in the row \"%s\"", row->title)),
        .word = cell->words,
        .result = describe_cell(cell),
        .light = lights[paint_of_cell(cell)]};
}

/* The table passes and fails no run, so a picture does not call a harm a failure. */
static struct settings overrides_for_picture(const struct design_cell *cell)
{
    struct strs items = strs_of(cell->changes->items, cell->changes->count);
    strs_add(&items, "strict=false");
    return (struct settings){(uint32_t)items.count, items.items};
}

static void rename_scenario(struct scenario *scenario, const char *name)
{
    free(scenario->name);
    scenario->name = copy_text(str_escaped(name));
}

static bool write_scenario(const char *text, const char *path, struct error *error)
{
    struct file_out file = {0};
    if (!file_out_open(&file, path, error))
        return false;
    fputs(text, file.stream);
    return file_out_keep(&file, error);
}

/* The scenario is parsed again under its saved path, so that the picture's commands name that
 * file. Files are named by the design's position, because names may differ only in punctuation. */
static bool write_picture(struct cell_pictures *pictures, struct shown_cell shown, const char *runs,
                          struct error *error)
{
    const struct design *design = &pictures->all->designs[shown.design];
    const struct design_cell *cell = &shown.row->cells[shown.design];
    const char *name = str("design%zu-%s", shown.design + 1, str_file_name(shown.row->name));
    const char *saved = str("%s/runs/%s.json", pictures->final_folder, name);
    const struct settings changes = overrides_for_picture(cell);
    struct scenario scenario = {0};
    struct text file = {0};
    const struct picture_plan plan = {.scenario = &scenario,
                                      .seed = cell->worst_seed,
                                      .program = pictures->all->request.program,
                                      .settings = &changes,
                                      .folder = runs,
                                      .name = name,
                                      .origin = origin_of(pictures, shown.row, cell)};
    bool ok = write_scenario(cell->scenario_text, str("%s/%s.json", runs, name), error) &&
              variant_read(&scenario, saved, cell->scenario_text, &changes, error);
    if (ok) {
        rename_scenario(&scenario, str("%s: %s", design->name, cell->fault_title));
        ok = picture_write(&plan, &file, error);
    }
    if (ok) {
        pictures->items = str_scope_grow(pictures->items, pictures->count, sizeof *pictures->items);
        pictures->items[pictures->count++] =
            (struct cell_picture){cell, str("runs/%s", text_of(&file))};
    }
    scenario_close(&scenario);
    text_close(&file);
    return ok;
}

bool cell_pictures_write(struct cell_pictures *pictures, const char *folder, struct error *error)
{
    const struct design_comparison *all = pictures->all;
    const struct design_row *rows = pictures->verbose ? all->rows : all->folded;
    size_t count = pictures->verbose ? all->row_count : all->folded_count;
    const char *runs = str("%s/runs", folder);
    bool ok = directories_make(runs, error);
    for (const struct design_row *row = rows; row < rows + count; row++)
        for (size_t i = 0; ok && i < all->count && !interrupt_signal(); i++)
            /* The run of an unknown cell may be one that crashes raftsim. */
            if (row->cells[i].state != CELL_ABSENT && row->cells[i].state != CELL_UNKNOWN)
                ok = write_picture(pictures, (struct shown_cell){row, i}, runs, error);
    return ok;
}

const char *cell_picture_link(const struct design_cell *cell, const void *pictures)
{
    const struct cell_pictures *written = pictures;
    for (size_t i = 0; i < written->count; i++)
        if (written->items[i].cell == cell)
            return written->items[i].address;
    return NULL;
}
