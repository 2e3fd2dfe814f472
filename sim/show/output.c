#define _XOPEN_SOURCE 700 /* for realpath; NOLINT */
#include "sim/show/output.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/file.h"
#include "sim/base/input.h"
#include "sim/base/paths.h"
#include "sim/base/scan.h"
#include "sim/scenario/settings.h"

#define ROW(name) &output_##name,
static const struct output *const outputs[] = {
#include "sim/show/outputs.def"
};
#undef ROW

const struct output *output_find(const char *name)
{
    for (size_t i = 0; i < countof(outputs); i++)
        if (strcmp(outputs[i]->name, name) == 0)
            return outputs[i];
    return NULL;
}

const char *report_command(const struct report *report, const char *command)
{
    return settings_command(report->settings, report->program, command,
                            report->run->scenario->file);
}

const char *report_replay(const struct report *report)
{
    return str("%s --seed %" PRIu64 "%s", report_command(report, report->live ? "live" : "run"),
               report->run->seed, report->flags);
}

static const char *find_golden(const struct scenario *scenario)
{
    const char *here = str("tests/golden/%s.txt", str_file_name(scenario->given_name));
    char folder[PATH_MAX];
    bool has_folder = !input_is_descriptor(scenario->file) && realpath(scenario->file, folder);
    for (char *slash; has_folder && (slash = strrchr(folder, '/'));) {
        *slash = '\0';
        const char *path = str("%s/%s", folder, here);
        if (file_mode(path))
            return path_is_same(path, here) ? here : path;
    }
    return file_mode(here) ? here : NULL;
}

struct golden golden_read(const struct scenario *scenario, const struct settings *settings)
{
    struct golden golden = {.path = settings_change_runs(settings) ? NULL : find_golden(scenario)};
    if (!golden.path)
        return golden;
    struct text text = {0};
    struct error error;
    bool is_text = input_read(golden.path, INT_MAX, &text, &error);
    golden.text = str("%s", text_of(&text));
    text_close(&text);
    const char *name = str_escaped(golden.path), *conflict = strstr(golden.text, "<<<<<<<");
    uint64_t seed;
    int version;
    if (!is_text)
        golden.refusal = str("%s", error.text);
    else if (conflict)
        golden.refusal = str("%s:%u:1: this golden has conflict markers", name,
                             scan_spot(golden.text, (size_t)(conflict - golden.text)).line);
    else if (sscanf(golden.text, "seed %" SCNu64 " trace %" SCNx64 " hash %d", &seed,
                    &golden.trace_hash, &version) != 3)
        golden.refusal = str("%s:1:1: this golden %s; save it again with run --format golden", name,
                             *golden.text ? "has no trace hash" : "is empty");
    else if (version != TRACE_HASH_VERSION || seed != scenario->seed)
        golden.warning =
            str("%s was not compared, because it is of another %s; save it again", name,
                version != TRACE_HASH_VERSION ? "version of the trace hash" : "seed");
    else
        golden.applies = true;
    return golden;
}
