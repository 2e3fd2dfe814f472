#include "sim/cli/cluster_flags.h"

#include <string.h>

#include "sim/base/paths.h"
#include "sim/scenario/group_size.h"

/* Parses --preset NAME into a pointer to that preset. */
bool take_preset(void *field, const char *argument, struct error *error)
{
    struct suggestion suggestion = {.word = argument};
    preset_suggest(&suggestion);
    *(const struct preset **)field = preset_find(argument);
    return preset_find(argument) ||
           refuse(error, "expected a preset (see raftsim list presets), got '%.60s'%s", argument,
                  suggest_hint(&suggestion).text);
}

static bool take_counts(uint64_t *total, struct zone_counts *counts, const char *argument,
                        struct error *error)
{
    *counts = (struct zone_counts){0};
    return strpbrk(argument, "+,") ? zone_counts_read(counts, total, argument, error)
                                   : take_count(total, argument, error);
}

bool take_node_counts(void *field, const char *argument, struct error *error)
{
    struct cluster_flags *flags = field;
    return take_counts(&flags->nodes, &flags->nodes_per_zone, argument, error);
}

bool take_broker_counts(void *field, const char *argument, struct error *error)
{
    struct cluster_flags *flags = field;
    return take_counts(&flags->brokers, &flags->brokers_per_zone, argument, error);
}

const char *settings_flag_file(const struct settings_flag *flag)
{
    return *flag->deployed_item ? flag->deployed_item + strlen(SETTING_DEPLOYED) : NULL;
}

bool check_cluster_flags_have_preset(const struct cluster_flags *flags, struct error *error)
{
    const char *flag = flags->nodes               ? "nodes"
                       : flags->arbiters          ? "arbiters"
                       : flags->brokers           ? "brokers"
                       : flags->replicas          ? "replicas"
                       : flags->min_isr           ? "min-isr"
                       : flags->storage           ? "storage"
                       : flags->together          ? "together"
                       : flags->zones             ? "zones"
                       : flags->rtt               ? "rtt"
                       : flags->metrics           ? "metrics"
                       : flags->client            ? "client"
                       : flags->client_timeout_ns ? "client-timeout"
                                                  : NULL;
    if (!flags->preset && flags->more_files && *flags->more_files)
        return refuse(error, "--settings: expected one file or folder; several need --preset");
    return flags->preset || !flag ||
           refuse(error, "--%s needs --preset; to change a scenario, use --set", flag);
}

/* ---- the system's own flags: --election-timeout 5000, --raft-multiplier=1 ---- */

/* Returns the value of --preset, or NULL. This runs before the other flags are parsed. */
static const char *find_preset_argument(int argc, char **argv)
{
    const char *word = NULL;
    for (int i = 1; i < argc; i++)
        if (strncmp(argv[i], "--preset=", strlen("--preset=")) == 0)
            word = strchr(argv[i], '=') + 1;
        else if (strcmp(argv[i], "--preset") == 0 && i + 1 < argc)
            word = argv[i + 1];
    return word;
}

/* Returns the index of the setting that a flag such as --election-timeout names in the preset's
 * system, or system_setting_count() if `word` is no such flag. */
static size_t setting_index_for_flag(const char *preset, const char *word)
{
    const char *name = word + strspn(word, "-");
    size_t position = 0;
    while (position < system_setting_count() &&
           (*word != '-' || !system_setting_matches(preset, position, name, strcspn(name, "="))))
        position++;
    return position;
}

bool cluster_flags_extract_system_flags(struct cluster_flags *flags, int *argc, char **argv,
                                        struct error *error)
{
    const char *word = find_preset_argument(*argc, argv);
    const struct preset *system = word ? preset_find(word) : flags->preset;
    if (!system)
        return true;
    flags->alias = preset_alias_find(word);
    const char *preset = system->name;
    int left = 1;
    for (int i = 1; i < *argc; i++) {
        size_t position = setting_index_for_flag(preset, argv[i]);
        const char *size_key =
            starts_with(argv[i], "--") ? group_size_key_in(preset, argv[i] + 2) : NULL;
        if (position == system_setting_count() && !size_key) {
            argv[left++] = argv[i];
            continue;
        }
        const char *equals = strchr(argv[i], '='), *name = argv[i];
        bool bare = !size_key && system_setting_is_switch(position) &&
                    (i + 1 == *argc || *argv[i + 1] == '-');
        const char *value = equals ? equals + 1 : bare ? "true" : i + 1 < *argc ? argv[++i] : "";
        if (size_key) {
            flags->group_size = (struct given_size){size_key, group_size_parse(value)};
            if (flags->group_size.value)
                continue;
            return refuse(error, "--%s: expected a number of replicas from 1 to %d, got '%.60s'",
                          size_key, RAFT_VOTERS_MAX, value);
        }
        if (!system_value_parse(position, value, &(struct system_value){0}))
            return refuse(error, "%.60s: expected a valid value for %s, got '%.60s'", name,
                          system_setting_name(preset, position), value);
        flags->own[position] = value;
    }
    *argc = left;
    argv[left] = NULL;
    return true;
}
