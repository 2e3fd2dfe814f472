#include "sim/study/site/site.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/file.h"
#include "sim/base/interrupt.h"
#include "sim/show/plot/plot.h"
#include "sim/study/batch/batch.h"

static bool is_open(const struct site *site)
{
    return site->drawn != DRAWN_FAILED && !interrupt_signal();
}

static bool note(struct site *site, bool written)
{
    site->drawn = written ? site->drawn : DRAWN_FAILED;
    return written;
}

bool site_write(struct site *site, site_filler *fill, const void *of)
{
    site->page.format = DOC_HTML;
    site->folder = interrupt_signal() ? NULL : out_folder_begin(site->output, &site->error);
    if (note(site, site->folder))
        fill(of, site);
    doc_close(&site->page);
    bool whole = out_folder_uninterrupted(site->output, &site->error) && is_open(site);
    return note(site, out_folder_end(site->output, whole, &site->error));
}

void site_add_chart(struct site *site, struct diagram *diagram, const char *name,
                    const char *caption)
{
    /* A chart's file may be shown without its page. */
    text_add(&diagram->note, "%ssimulated", IF(diagram->note.count, "; "));
    if (diagram->count && is_open(site))
        site->drawn = max_u64(site->drawn, diagram_draw(diagram, site->folder, name, &site->error));
    if (diagram->count && caption)
        site_add_figure(site, name, text_of(&diagram->title), caption);
    diagram_close(diagram);
}

void site_add_figure(struct site *site, const char *name, const char *alt, const char *caption)
{
    web_figure(&site->page, &(struct web_figure){site->folder, name, alt, caption});
}

void site_add_timeline(struct site *site, const char *name, const struct scenario *scenario,
                       uint64_t seed, const char *settings)
{
    if (!is_open(site))
        return;
    struct run *run = run_new();
    struct strip *strip = strip_new();
    struct request_columns requests = {0};
    run_execute(run, scenario, seed,
                &(struct run_options){.subscribe = strip_open,
                                      .context = strip,
                                      .requests = request_columns_watcher(&requests)});
    request_columns_finish(&requests, run->simulated_ns);
    const struct report report = {.run = run, .strip = strip, .brief = true};
    site->drawn =
        max_u64(site->drawn, plot_draw(&report, &requests, site->folder, name, &site->error));
    const char *which = JOIN(" ", "A run", settings);
    site_add_figure(site, name,
                    str("%s, seed %" PRIu64 ": the roles of the nodes over time", which, seed),
                    str("%s that shows what the verdict is about.", which));
    request_columns_close(&requests);
    strip_free(strip);
    run_free(run);
}

const char *site_add_run(struct site *site, struct picture_plan run)
{
    struct text file = {0};
    run.folder = str("%s/runs", site->folder);
    run.origin.path = "../index.html";
    struct str_scope scope = str_scope_begin();
    bool written = is_open(site) && note(site, directories_make(run.folder, &site->error) &&
                                                   picture_write(&run, &file, &site->error));
    str_scope_end(scope);
    const char *name = str_take(&file);
    return written ? str("runs/%s", name) : NULL;
}

const char *site_add_generated_run(struct site *site, struct picture_plan run, const char *text,
                                   const char *title)
{
    struct scenario scenario = {0};
    /* The scenario is parsed under its saved path, so that the run's commands name that file. */
    const char *saved = str("%s/runs/%s.json", site->output->path, run.name);
    if (is_open(site))
        note(site, variant_read(&scenario, saved, text, run.settings, &site->error));
    if (title) {
        free(scenario.name);
        scenario.name = copy_text(str_escaped(title));
    }
    run.scenario = &scenario;
    const char *link = site_add_run(site, run);
    if (link)
        note(site, file_write(str("%s/runs/%s.json", site->folder, run.name), text, &site->error));
    scenario_close(&scenario);
    return link;
}

void site_add_results(struct site *site, csv_writer *write_csv, const void *of, cJSON *json)
{
    if (!is_open(site))
        cJSON_Delete(json);
    else
        note(site, json ? web_write_results(site->folder, write_csv, of, json, &site->error)
                        : web_write_csv(site->folder, write_csv, of, &site->error));
}

void site_add_index(struct site *site, const char *kind, const char *title, const char *description)
{
    const struct web_page page = {str("%s/index.html", site->folder), kind, title, description};
    if (is_open(site))
        note(site, web_write(&page, &site->page, &site->error));
}
