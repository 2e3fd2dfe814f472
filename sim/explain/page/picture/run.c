/* Runs a scenario while recording what its HTML page shows, and writes the page. */
#include "sim/explain/page/picture/run.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/terminal.h"
#include "sim/explain/page/picture/parts.h"
#include "sim/show/output_name.h"

/* The observers that record what the HTML page shows. */
struct picture_observers {
    struct strip *strip;
    struct recording *recording;
    struct states *states;
};

static bool write_html_page(const struct page_source *source, struct states *states,
                            const struct picture_origin *origin, const char *path,
                            struct error *error)
{
    const struct scenario *scenario = source->report->run->scenario;
    struct picture_page page = {.name = scenario->name,
                                .description = scenario->description,
                                .facts = page_data_json(source),
                                .count = source->recording->count};
    if (origin->path)
        ADD_KEYS(page.facts,
                 KEY("linkedFrom", OBJECT(KEY("path", origin->path), KEY("title", origin->title),
                                          KEY("remark", origin->remark))));
    if (origin->word)
        ADD_KEYS(page.facts, KEY("linkedResult", OBJECT(KEY("word", origin->word),
                                                        KEY("light", light_name(origin->light)),
                                                        KEY("text", origin->result))));
    struct picture_record *records = build_page_events(source, page.facts);
    page.records = records;
    attach_states_to_page(states, &page);
    bool ok = picture_write_page(&page, path, error);
    free(records);
    cJSON_Delete(page.facts);
    return ok;
}

static void attach_page_observers(void *context, const struct cluster_state *cluster)
{
    struct picture_observers *observers = context;
    strip_open(observers->strip, cluster);
    recording_open(observers->recording, cluster);
    observers->states = states_open(observers->recording, cluster);
}

/* Shows the progress towards `end_ns`, unless that is 0. */
static void record_run(struct watch *watch, struct states *states, const struct run *run,
                       uint64_t end_ns)
{
    enum { STEPS_PER_LOOK = 1 << 14 };
    struct progress progress = progress_begin("simulated seconds recorded for the page");
    uint64_t steps = 0;
    for (bool goes_on = true; goes_on; states_update(states, run->cluster)) {
        goes_on = watch_step(watch);
        if (end_ns && ++steps % STEPS_PER_LOOK == 0 && !progress_has_just_begun(&progress))
            progress_show(&progress, run->cluster->now_ns / NS_PER_S, end_ns / NS_PER_S);
    }
    progress_end(&progress);
}

static bool run_and_write_page(const struct picture_plan *picture, struct text *name,
                               struct error *error)
{
    struct run *run = run_new();
    struct recording recording = {.run = run};
    struct picture_observers observers = {strip_new(), &recording, NULL};
    struct request_columns requests = {0};
    struct run_options options = {.subscribe = attach_page_observers,
                                  .context = &observers,
                                  .requests = request_columns_watcher(&requests)};
    struct record evidence[EVIDENCE_MAX];
    struct report report = {.run = run,
                            .strip = observers.strip,
                            .program = picture->program,
                            .settings = picture->settings,
                            .flags = ""};
    struct watch *watch = watch_begin(run, picture->scenario, picture->seed, &options);
    record_run(watch, observers.states, run, picture->progress_end_ns);
    request_columns_finish(&requests, run->simulated_ns);
    const struct judge *judge = &run->cluster->stream->judge;
    recording_finish(&recording, evidence,
                     judge->broken ? evidence_find(watch->evidence, judge, evidence) : 0);
    struct explain explain = explain_of(&report, watch, NULL);
    reload_outages_and_campaigns(&explain);
    text_file_name(name, picture->name);
    text_add(name, "-seed%" PRIu64 ".html", picture->seed);
    struct str_scope scope = str_scope_begin();
    const char *path = str("%s/%s", picture->folder, text_of(name));
    bool ok = write_html_page(
        &(struct page_source){&report, &explain, &recording, &requests, run_focus(run)},
        observers.states, &picture->origin, path, error);
    str_scope_end(scope);
    states_free(observers.states);
    request_columns_close(&requests);
    recording_close(&recording);
    strip_free(observers.strip);
    watch_free(watch);
    run_free(run);
    return ok;
}

bool picture_write(const struct picture_plan *picture, struct text *name, struct error *error)
{
    if (!picture->origin.path)
        return run_and_write_page(picture, name, error);
    /* A linked page is shared with its folder, so its commands hide the user's folders. */
    struct picture_plan shown = *picture;
    struct scenario *scenario = allocate(1, sizeof *scenario);
    *scenario = *picture->scenario;
    scenario->file = copy_text(shown_path(scenario->file));
    shown.scenario = scenario;
    shown.program = shown_path(picture->program);
    bool ok = run_and_write_page(&shown, name, error);
    free(scenario->file);
    free(scenario);
    return ok;
}
