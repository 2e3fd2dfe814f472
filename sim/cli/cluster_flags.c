#include "sim/cli/cluster_flags.h"

#include <inttypes.h>
#include <string.h>

#include "sim/scenario/bind.h"
#include "sim/scenario/histogram.h"
#include "sim/scenario/settings.h"

enum { NODES_MAX = RAFT_VOTERS_MAX, BROKERS_MAX = 100 };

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

/* Returns the file given with --settings, or NULL. */
const char *settings_flag_file(const struct settings_flag *flag)
{
    return *flag->deployed_item ? flag->deployed_item + strlen(SETTING_DEPLOYED) : NULL;
}

/* Returns false and sets `error` if a flag such as --nodes was given without --preset. */
bool cluster_flags_require_preset(const struct cluster_flags *flags, struct error *error)
{
    const char *flag = flags->nodes      ? "nodes"
                       : flags->brokers  ? "brokers"
                       : flags->replicas ? "replicas"
                       : flags->zones    ? "zones"
                       : flags->rtt      ? "rtt"
                       : flags->metrics  ? "metrics"
                                         : NULL;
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

/* Moves the simulated system's own flags, such as etcd's --election-timeout, from argv into
 * `flags`. Fails if such a flag has an invalid value. */
bool cluster_flags_extract_system_flags(struct cluster_flags *flags, int *argc, char **argv,
                                        struct error *error)
{
    const char *word = find_preset_argument(*argc, argv);
    const struct preset *system = word ? preset_find(word) : flags->preset;
    if (!system)
        return true;
    const char *preset = system->name;
    int left = 1;
    for (int i = 1; i < *argc; i++) {
        size_t position = setting_index_for_flag(preset, argv[i]);
        if (position == system_setting_count()) {
            argv[left++] = argv[i];
            continue;
        }
        const char *equals = strchr(argv[i], '='), *name = argv[i];
        bool bare = system_setting_is_switch(position) && (i + 1 == *argc || *argv[i + 1] == '-');
        const char *value = equals ? equals + 1 : bare ? "true" : i + 1 < *argc ? argv[++i] : "";
        if (!system_value_parse(position, value, &(struct system_value){0}))
            return refuse(error, "%.60s: expected a valid value for %s, got '%.60s'", name,
                          system_setting_name(preset, position), value);
        flags->own[position] = value;
    }
    *argc = left;
    argv[left] = NULL;
    return true;
}

/* ---- the cluster ---- */

/* Returns an origin that says that a value came from this command-line flag. */
static struct starter_origin flag_origin(const char *flag)
{
    return (struct starter_origin){STARTER_FROM_FLAG, .source = flag};
}

/* Returns an origin that says that a value came from this file. `line` may be 0. */
static struct starter_origin file_origin(const char *file, uint32_t line)
{
    return (struct starter_origin){STARTER_FROM_FILE, file, .line = line};
}

static bool is_kafka(const struct starter *starter)
{
    return preset_is_of("kraft", starter->preset->name);
}

/* Reads the user's settings file, and copies its settings to the entries of `values` that are still
 * unset. The settings reader needs a scenario, so this function builds a minimal one. For Kafka,
 * that scenario has one topic named "*". No per-topic setting matches that name, so the topic gets
 * only the broker-wide settings. */
static bool read_settings_file(struct described_cluster *cluster, const char *file,
                               bool may_be_empty, struct system_value *values, struct error *error)
{
    struct starter *starter = &cluster->starter;
    cJSON *root = cJSON_Parse(is_kafka(starter) ? "{\"topics\": [{\"name\": \"*\"}]}" : "{}");
    cJSON *raft = cJSON_AddObjectToObject(cJSON_AddObjectToObject(root, "cluster"), "raft");
    cJSON_AddStringToObject(raft, "preset", starter->preset->name);
    cJSON_AddStringToObject(raft, "settings", file);
    /* The settings reader accepts a file without any known setting only if the file was named on
     * the command line. So if `may_be_empty` is set, mark the file as coming from a flag. */
    static const char *const flag[] = {DEPLOYED_KEY};
    cluster->deployed = (struct json){.file = "new", .root = root, .settings = flag};
    json_adopt(&cluster->deployed, root, &(struct json_mark){.setting = may_be_empty});
    if (!settings_file_apply_and_extract(&cluster->deployed, values, &cluster->found, error))
        return false;
    starter->topic = cJSON_GetArrayItem(json_member(root, "topics"), 0);
    starter->elector = json_member(root, "elector");
    starter->settings_summary = text_of(&cluster->found.summary);
    return true;
}

/* Computes the Raft options from the settings file and from flags such as --election-timeout. The
 * flags win. */
static bool resolve_settings(struct described_cluster *cluster, const struct cluster_flags *flags,
                             const char *file, struct error *error)
{
    struct starter *starter = &cluster->starter;
    struct starter_origin *origin = &starter->origins[STARTER_TIMERS];
    struct system_value values[SYSTEM_SETTINGS_MAX] = {0};
    if (file && !read_settings_file(cluster, file, flags->has_two_files, values, error))
        return false;
    for (size_t i = 0; i < system_setting_count(); i++) {
        if (flags->own[i]) {
            must(system_value_parse(i, flags->own[i], &values[i]));
            *origin = flag_origin("flags");
        } else if (values[i].given && system_setting_is_timer(i) &&
                   origin->kind == STARTER_ASSUMED) {
            *origin = file_origin(file, 0);
        }
    }
    starter->setup.options = preset_options(starter->preset);
    return (!file && origin->kind == STARTER_ASSUMED) ||
           system_resolve_settings(starter->preset->name, values, &starter->setup, error);
}

/* Returns a count, such as the number of voters, from the settings file, or `assumed` if the file
 * does not state it. Also stores the count's origin. */
static uint64_t count_from_file_or_default(struct described_cluster *cluster,
                                           enum starter_property property, enum shape_part part,
                                           uint64_t assumed)
{
    const struct shape_fact *stated = &cluster->found.shape.facts[part];
    struct starter_origin *origin = &cluster->starter.origins[property];
    if (shape_is_known(stated)) {
        *origin = file_origin(cluster->starter.file, stated->line);
        return stated->value;
    }
    if (stated->state != SHAPE_NOT_STATED)
        origin->unclear = stated;
    return stated->state == SHAPE_AT_LEAST ? max_u64(stated->value, assumed) : assumed;
}

static bool check_count_in_range(const struct starter_origin *origin, uint64_t count, uint64_t most,
                                 const char *what, struct error *error)
{
    if (count >= 1 && count <= most)
        return true;
    struct text place = {0};
    starter_add_origin(&place, origin);
    refuse(error, "%.300s: expected at %s %" PRIu64 "%s, got %" PRIu64, text_of(&place),
           count ? "most" : "least", count ? most : 1, what, count);
    text_close(&place);
    return false;
}

static bool choose_voter_count(struct described_cluster *cluster, const struct cluster_flags *flags,
                               struct error *error)
{
    struct starter *starter = &cluster->starter;
    struct starter_origin *origin = &starter->origins[STARTER_VOTERS];
    starter->nodes = count_from_file_or_default(cluster, STARTER_VOTERS, SHAPE_VOTERS,
                                                flags->to_edit && !is_kafka(starter) ? 5 : 3);
    if (flags->nodes) {
        starter->nodes = flags->nodes;
        *origin = flag_origin("--nodes");
    }
    return check_count_in_range(origin, starter->nodes, NODES_MAX, flags->nodes ? "" : " voters",
                                error);
}

static bool choose_replication_factors(struct described_cluster *cluster,
                                       const struct cluster_flags *flags, struct error *error)
{
    struct starter *starter = &cluster->starter;
    uint64_t brokers = starter->brokers, usual = min_u64(brokers, 3);
    starter->replicas =
        count_from_file_or_default(cluster, STARTER_REPLICAS, SHAPE_REPLICAS, usual);
    starter->offsets_replicas = count_from_file_or_default(cluster, STARTER_OFFSETS_REPLICAS,
                                                           SHAPE_OFFSETS_REPLICAS, usual);
    if (flags->to_edit) {
        starter->replicas = min_u64(starter->replicas, brokers);
        starter->offsets_replicas = min_u64(starter->offsets_replicas, brokers);
    }
    if (flags->replicas) {
        starter->replicas = flags->replicas;
        starter->origins[STARTER_REPLICAS] = flag_origin("--replicas");
    }
    starter->min_isr = count_from_file_or_default(
        cluster, STARTER_MIN_ISR, SHAPE_MIN_ISR,
        min_u64(starter->replicas, starter->offsets_replicas) > 2 ? 2 : 1);
    return check_count_in_range(&starter->origins[STARTER_REPLICAS], starter->replicas, brokers,
                                " (the number of brokers) as replication factor", error) &&
           check_count_in_range(
               &starter->origins[STARTER_OFFSETS_REPLICAS], starter->offsets_replicas, brokers,
               " (the number of brokers) as offsets.topic.replication.factor", error);
}

static bool choose_broker_and_replica_counts(struct described_cluster *cluster,
                                             const struct cluster_flags *flags, struct error *error)
{
    struct starter *starter = &cluster->starter;
    struct starter_origin *origin = &starter->origins[STARTER_BROKERS];
    const struct shape_fact *facts = cluster->found.shape.facts;
    if (!is_kafka(starter))
        return (!flags->brokers && !flags->replicas) ||
               refuse(error, "%s; add --preset kraft",
                      flags->brokers ? "--brokers: only Kafka has brokers"
                                     : "--replicas: only Kafka has topics");
    if (flags->brokers == 1 || flags->brokers > BROKERS_MAX)
        return refuse(error, "--brokers: expected 2 to %d, got %" PRIu64, BROKERS_MAX,
                      flags->brokers);
    starter->combined = shape_is_known(&facts[SHAPE_COMBINED]) && facts[SHAPE_COMBINED].value;
    uint64_t needed = max_u64(flags->replicas ? flags->replicas : facts[SHAPE_REPLICAS].value,
                              facts[SHAPE_OFFSETS_REPLICAS].value);
    uint64_t assumed =
        max_u64(min_u64(needed, BROKERS_MAX), starter->combined ? starter->nodes : 3);
    starter->brokers = count_from_file_or_default(cluster, STARTER_BROKERS, SHAPE_BROKERS, assumed);
    if (flags->brokers) {
        starter->brokers = flags->brokers;
        *origin = flag_origin("--brokers");
    }
    return check_count_in_range(origin, starter->brokers, BROKERS_MAX, " brokers", error) &&
           choose_replication_factors(cluster, flags, error);
}

static bool resolve_zones(struct described_cluster *cluster, const struct cluster_flags *flags,
                          struct error *error)
{
    struct starter *starter = &cluster->starter;
    uint64_t most = min_u64(max_u64(starter->nodes, starter->brokers), ZONES_MAX);
    if (!flags->zones) {
        uint64_t count = count_from_file_or_default(cluster, STARTER_ZONES, SHAPE_ZONES,
                                                    flags->needs_zones ? 3 : 0);
        zones_set_count(&starter->zones, min_u64(count, most));
        return true;
    }
    starter->origins[STARTER_ZONES] = flag_origin("--zones");
    return zones_read(&starter->zones, flags->zones, error) &&
           (starter->zones.count <= most ||
            refuse(error, "--zones: %" PRIu64 " zones need at least as many --nodes, got %" PRIu64,
                   starter->zones.count, starter->nodes));
}

/* Takes the round-trip times from --rtt or --metrics, and the fsync times from --metrics. */
static bool resolve_latencies(struct described_cluster *cluster, const struct cluster_flags *flags,
                              struct error *error)
{
    static const struct histogram_name rtt = {HISTOGRAM_RTT, false};
    static const struct histogram_name fsync = {HISTOGRAM_FSYNC, false};
    struct starter *starter = &cluster->starter;
    if (flags->metrics && flags->rtt)
        return refuse(error, "expected --rtt or --metrics, got both");
    if (flags->rtt && !zones_read_rtts(&starter->zones, flags->rtt, error))
        return false;
    if (starter->zones.longest_ns)
        starter->origins[STARTER_RTT] = flag_origin("--rtt");
    else
        starter->zones.shortest_ns = starter->zones.longest_ns = STARTER_RTT_NS;
    if (!flags->metrics)
        return true;
    if (!histogram_read(flags->metrics, &rtt, &cluster->rtt, error) ||
        !histogram_read(flags->metrics, &fsync, &cluster->fsync, error))
        return false;
    starter->rtt = text_of(&cluster->rtt);
    starter->fsync = text_of(&cluster->fsync);
    starter->origins[STARTER_RTT] = starter->origins[STARTER_DISK] = file_origin(flags->metrics, 0);
    return true;
}

static void append_flag_if_given(struct text *text, const char *name, const char *value)
{
    if (!value)
        return;
    text_add(text, " --%s ", name);
    text_shell(text, value);
}

/* Builds the command-line flags that reproduce this cluster. Includes --nodes even if the number
 * was only a default, because `raftsim new` has a different default. */
static void build_reproducing_flags(struct described_cluster *cluster,
                                    const struct cluster_flags *flags, const char *file)
{
    const struct starter *starter = &cluster->starter;
    struct text *text = &cluster->flags;
    append_flag_if_given(text, "preset", starter->preset->name);
    append_flag_if_given(text, "settings", file);
    if (flags->nodes ||
        (!starter->brokers && starter->origins[STARTER_VOTERS].kind == STARTER_ASSUMED))
        text_add(text, " --nodes %" PRIu64, starter->nodes);
    if (flags->brokers)
        text_add(text, " --brokers %" PRIu64, flags->brokers);
    if (flags->replicas)
        text_add(text, " --replicas %" PRIu64, flags->replicas);
    append_flag_if_given(text, "zones", flags->zones);
    append_flag_if_given(text, "rtt", flags->rtt);
    append_flag_if_given(text, "metrics", flags->metrics);
    for (size_t i = 0; i < system_setting_count(); i++)
        append_flag_if_given(text, system_setting_name(starter->preset->name, i), flags->own[i]);
}

/* Copies the --objective flags among the scenario overrides, `changes`, into the cluster's
 * description. */
static bool resolve_objectives(struct described_cluster *cluster, const struct settings *changes,
                               struct error *error)
{
    struct settings objectives = {.items = cluster->objective_items};
    for (uint32_t i = 0; changes && i < changes->count && objectives.count < OBJECTIVES_MAX; i++)
        if (starts_with(changes->items[i], SETTING_OBJECTIVE))
            cluster->objective_items[objectives.count++] = changes->items[i];
    must(json_open(&cluster->objectives, "new", "{}", 2, error));
    if (!settings_apply(&cluster->objectives, &objectives, error))
        return false;
    cluster->starter.objectives = json_member(cluster->objectives.root, "objectives");
    settings_add_flags(&objectives, &cluster->flags);
    return true;
}

/* Works out the cluster's size, settings and latencies from the flags and the settings file. */
bool cluster_resolve_from_flags(struct described_cluster *cluster,
                                const struct cluster_flags *flags, const char *file,
                                const struct settings *changes, struct error *error)
{
    *cluster = (struct described_cluster){.starter = {flags->preset, .file = file}};
    struct starter *starter = &cluster->starter;
    if (!resolve_settings(cluster, flags, file, error) ||
        !choose_voter_count(cluster, flags, error) ||
        !choose_broker_and_replica_counts(cluster, flags, error) ||
        !resolve_zones(cluster, flags, error) || !resolve_latencies(cluster, flags, error))
        return false;
    build_reproducing_flags(cluster, flags, file);
    bool ok = resolve_objectives(cluster, changes, error);
    starter->flags = text_of(&cluster->flags);
    return ok;
}

/* Frees the memory that cluster_resolve_from_flags allocated for `cluster`. */
void described_cluster_close(struct described_cluster *cluster)
{
    json_close(&cluster->deployed);
    json_close(&cluster->objectives);
    text_close(&cluster->found.summary);
    text_close(&cluster->rtt);
    text_close(&cluster->fsync);
    text_close(&cluster->flags);
}
