#include "sim/study/suite/swarm.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/backends/library.h"
#include "sim/base/file.h"
#include "sim/base/json.h"
#include "sim/base/object.h"
#include "sim/search/schedule/random_scenario.h"
#include "sim/show/folder/writer.h"
#include "sim/show/json/tree.h"
#include "sim/study/batch/batch.h"

enum {
    /* The default numbers of random scenarios. */
    LIBRARY_SCENARIOS = 6000,
    PROGRAM_SCENARIOS = 2000, /* a call to an external program is about 50 times slower */
    /* Tests of a partition elector get few scenarios, because each needs a full-length run. */
    ELECTOR_SCENARIOS = 100
};

/* Returns the library that --backend FILE gives to all nodes, or NULL. */
static const struct raft_backend *suite_user_library(const struct settings *settings)
{
    const char *name = swarm_of_settings(SUITE_SWARM, settings).backend;
    return name ? library_find(name) : NULL;
}

/* Returns the keys of a JSON object as in "nodes: 3, raft: {preset: paper}". */
static const char *keys_text(const cJSON *object)
{
    struct text text = {0};
    char *json = cJSON_PrintUnformatted(object);
    for (const char *at = json + 1; at[1]; at++) {
        text_bytes(&text, at, *at != '"');
        text_bytes(&text, " ", *at == ',' || *at == ':');
    }
    free(json);
    return str_take(&text);
}

/* Describes the cluster, and each restart that changes a node's options. */
static void add_description(cJSON *plan, uint64_t seed)
{
    struct strs parts =
        STRS(str("Schedule %" PRIu64 ": %s", seed, keys_text(json_member(plan, "cluster"))));
    const cJSON *timeline = json_member(plan, "timeline");
    for (const cJSON *item = timeline ? timeline->child : NULL; item; item = item->next) {
        const cJSON *options = json_member(item, "set");
        if (!options)
            continue;
        strs_add(&parts, str("at %s, %s restarts with %s", json_member(item, "at")->valuestring,
                             json_member(item, "node")->valuestring, keys_text(options)));
    }
    ADD_KEYS(plan, KEY("description", strs_join(parts, "; ")));
}

/* Returns the JSON of this seed's random scenario, or NULL. A `brief` scenario ends soon after its
 * faults. */
static const char *generate_scenario_text(const struct settings *settings, uint64_t seed,
                                          bool brief, struct error *error)
{
    struct text text = {0};
    const struct swarm swarm = swarm_of_settings(SUITE_SWARM, settings);
    cJSON *plan = random_scenario_generate(&swarm, seed, brief, error);
    if (!plan)
        return NULL;
    if (suite_user_library(settings)) /* --backend already names the library */
        cJSON_DeleteItemFromObjectCaseSensitive(json_member(plan, "cluster"), "backend");
    add_description(plan, seed);
    tree_write_plan(plan, &text);
    cJSON_Delete(plan);
    return str("%s\n", str_take(&text));
}

const char *suite_folder_for_user_code(const struct settings *settings)
{
    if (swarm_of_settings(SUITE_SWARM, settings).elector)
        return "/scenarios/elector/";
    return suite_user_library(settings) ? "/scenarios/library/" : NULL;
}

uint64_t suite_random_scenario_count(const struct settings *settings)
{
    const struct raft_backend *library = suite_user_library(settings);
    if (swarm_of_settings(SUITE_SWARM, settings).elector)
        return ELECTOR_SCENARIOS;
    return !library || library_shares_process(library) ? LIBRARY_SCENARIOS : PROGRAM_SCENARIOS;
}

const char *suite_random_scenario_file(uint64_t seed)
{
    return str(SUITE_SWARM "-%" PRIu64 ".json", seed);
}

bool suite_generate_random_scenario(const struct settings *settings, uint64_t seed, bool brief,
                                    struct scenario *scenario, struct error *error)
{
    const char *text = generate_scenario_text(settings, seed, brief, error);
    *scenario = (struct scenario){0};
    return text && variant_read(scenario, suite_random_scenario_file(seed), text, settings, error);
}

bool suite_save_random_scenario(const struct settings *settings, uint64_t seed, struct error *error)
{
    const char *text = generate_scenario_text(settings, seed, false, error);
    struct file_out file = {0};
    struct out_folder folder = {.path = "."};
    const char *stage = text ? out_folder_begin(&folder, error) : NULL;
    bool opened =
        stage &&
        file_out_open(&file, path_join(stage, suite_random_scenario_file(seed)).text, error);
    if (opened)
        fputs(text, file.stream);
    bool written = out_folder_end(&folder, opened && file_out_keep(&file, error), error);
    out_folder_close(&folder);
    return written;
}
