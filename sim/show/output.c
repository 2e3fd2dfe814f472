#include "sim/show/output.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/file.h"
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

char *golden_path(const struct scenario *scenario)
{
    return copy_text(str("tests/golden/%s.txt", str_file_name(scenario->given_name)));
}

enum golden golden_compare(const struct report *report, uint64_t *accepted)
{
    char *path = golden_path(report->run->scenario);
    char *text = file_text(path);
    uint64_t seed = 0;
    int version = 0;
    bool read = text && sscanf(text, "seed %" SCNu64 " trace %" SCNx64 " hash %d", &seed, accepted,
                               &version) == 3;
    free(text);
    free(path);
    if (!read || seed != report->run->seed || version != TRACE_HASH_VERSION ||
        settings_change_runs(report->settings))
        return GOLDEN_NONE;
    return *accepted == report->run->trace_hash ? GOLDEN_SAME : GOLDEN_DIFFERS;
}
