/* Which scenarios a suite has. */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/analysis/batch/batch.h"
#include "sim/analysis/suite/suite.h"
#include "sim/scenario/find.h"

static bool is_there(const struct suite *suite, const char *path)
{
    for (uint32_t i = 0; i < suite->count; i++)
        if (strcmp(suite->cases[i].scenario.file, path) == 0)
            return true;
    return false;
}

/* What a run of it may cost, in arbitrary units: nodes and brokers for a time. */
static uint64_t weigh(const struct scenario *scenario)
{
    uint64_t ms = scenario->duration_given ? scenario->duration_ns / NS_PER_MS : 3600000;
    return 1 + ms * scenario->node_count * (scenario->layout.partition_count ? 2 : 1);
}

static void add_file(struct suite *suite, const char *path, bool may_skip)
{
    enum { SEEDS_DEFAULT = 1000 };
    struct error error;
    if (is_there(suite, path))
        return;
    suite->cases = make_room(suite->cases, &suite->room, suite->count + 1, sizeof *suite->cases);
    struct suite_case *one = &suite->cases[suite->count++];
    *one = (struct suite_case){.kind = SUITE_NOT_RUN};
    struct scenario *scenario = &one->scenario;
    if (!variant_read(scenario, path, NULL, suite->settings, &error)) {
        bool skips = may_skip && scenario->unsupported[0];
        one->refusal = copy_text(skips ? scenario->unsupported : error.text);
        one->kind = skips ? SUITE_SKIPPED : SUITE_REFUSED;
        one->over = true;
        scenario_close(scenario);
        scenario->file = copy_text(path);
        return;
    }
    if (suite->runs > 0) {
        scenario->seeds_given = true;
        scenario->sweep_first = 1;
        scenario->sweep_last = suite->runs;
    }
    if (suite->quick)
        one->seeds = 0;
    else if (scenario->seeds_given)
        one->seeds = scenario->sweep_last - scenario->sweep_first + 1;
    else if (scenario->sweep_expect.count > 0)
        one->seeds = SEEDS_DEFAULT;
    one->weight = weigh(scenario);
}

static bool add_paths(struct paths *files, const char *name, bool *folder, struct error *error)
{
    struct stat status;
    size_t before = files->count;
    char *path = NULL;
    bool read = scenario_find(name, &path, error);
    *folder = read && stat(path, &status) == 0 && S_ISDIR(status.st_mode);
    if (*folder)
        read = paths_below(files, path, ".json", error) &&
               (files->count > before ||
                refuse(error, "%.300s: no scenario (*.json) in this folder", name));
    else if (read)
        paths_add(files, path);
    free(path);
    return read;
}

bool suite_files_add(struct paths *files, const char *name, struct error *error)
{
    bool folder;
    return add_paths(files, name, &folder, error);
}

bool suite_add(struct suite *suite, const char *path, struct error *error)
{
    struct paths files = {0};
    bool folder, read = add_paths(&files, path, &folder, error);
    for (size_t i = 0; read && i < files.count; i++)
        add_file(suite, files.items[i], folder);
    paths_close(&files);
    return read;
}
