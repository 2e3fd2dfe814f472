#include "sim/scenario/deployed.h"

#include <stdlib.h>
#include <string.h>

#include "raft/defaults.h"
#include "sim/base/hint.h"
#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/config/lookup/gather.h"
#include "sim/config/lookup/lookup.h"
#include "sim/config/lookup/used_files.h"
#include "sim/config/lookup/words.h"
#include "sim/scenario/bind.h"
#include "sim/scenario/deployed_shape.h"
#include "sim/scenario/deployed_version.h"
#include "sim/scenario/group_size.h"
#include "sim/scenario/groups.h"
#include "sim/scenario/system_rows.h"
#include "sim/scenario/system_tools.h"
#include "sim/scenario/versions.h"

/* Describes a broker setting that raftsim simulates. If the file sets two settings that map to the
 * same scenario key, the later one in this table wins. */
static const struct broker_setting {
    const char *systems, *name;
    const char *part, *key; /* the scenario's section and key that receive the value */
    /* How the setting's value becomes the value of `key`. VALUE_IS_ONE gives true if the number is
     * 1. VALUE_NEVER is for a boolean that enables a periodic task, such as
     * auto.leader.rebalance.enable: false sets the task's interval to "0s" (never), and true
     * changes nothing. */
    enum { VALUE_MS, VALUE_SECONDS, VALUE_COUNT, VALUE_SWITCH, VALUE_IS_ONE, VALUE_NEVER } kind;
    bool of_topic_only; /* valid only in a topic's configuration */
    bool of_offsets;    /* applies only to the offsets topic */
} broker_settings[] = {
#define BROKER_SETTING(whose, ...) {.systems = whose, .name = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

/* The keys of configuration files that give a cluster's size, such as its number of voters. */
static const struct shape_key shape_keys[] = {
#define SHAPE(whose, ...) {.systems = whose, .name = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

static const struct danger dangers[] = {
#define DANGER(whose, ...) {.systems = whose, .name = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

/* Identifies the row of systems/systems.def that defines one of the settings that raftsim looks for
 * in the user's configuration file. */
struct setting_definition {
    const char *name;                    /* spelled as in systems.def */
    const struct broker_setting *broker; /* the BROKER_SETTING row, or NULL for a SETTING row */
    size_t position;                     /* index of the SETTING row */
};

/* Holds the value that the configuration file gives for one setting. */
struct hit {
    const struct found_setting *finding; /* the first occurrence, or NULL */
    double number;
};

/* Holds a topic of the scenario, and the file's settings for that topic only. */
struct topic {
    cJSON *object;
    const char *name;
    struct hit hits[countof(broker_settings)];
};

/* Holds the state for applying a real system's settings to a scenario. The settings come from the
 * user's configuration file or from --set. */
struct deployment {
    struct json *json;
    cJSON *raft, *settings; /* cluster.raft and cluster.raft.settings */
    /* How many JSON values the scenario had before the settings file was read. A value with a
     * higher or equal index (`valueint`) was added from that file. */
    size_t original_value_count;
    struct json_mark mark; /* source position for new values: the "settings" key or a --set */
    struct lookup lookup;
    const char *const *more_files;
    struct wanted wanted[WANTED_MAX];
    const struct shape_key *shape_keys[countof(shape_keys)];
    /* If true, the file's numbers of nodes, zones and replicas are only reported. The caller
     * decides the cluster's size. */
    bool caller_sizes_cluster;
    struct setting_definition definitions[WANTED_MAX];
    struct hit hits[WANTED_MAX];
    struct system_value values[SYSTEM_SETTINGS_MAX];
    uint32_t lines[SYSTEM_SETTINGS_MAX];
    struct topic *topics;
    size_t topic_count;
    cJSON *offsets;      /* the offsets topic, or NULL if there is no consumer */
    bool beats_scenario; /* the file that is being applied was named by a flag */
    struct filed_clients clients;
    struct client_reading reading;
    struct image_choice image;
    const char *unknown;     /* the facts that the scenario must give; "" or NULL if none */
    struct paths overridden; /* keys of the scenario that win over the file */
};

/* ---- names to search for ---- */

/* Adds a name to look for in the settings file. An earlier entry is replaced if its name is the
 * same, apart from the server's environment variable prefix (ETCD_ for etcd). For example,
 * election-timeout replaces Kubespray's etcd_election_timeout. */
static void add_wanted_name(struct deployment *deployment, struct wanted wanted,
                            struct setting_definition definition)
{
    struct lookup *lookup = &deployment->lookup;
    const char *prefixes = lookup->program ? lookup->program->variables : NULL;
    for (size_t i = 0, prefix; i < lookup->wanted_count; i++) {
        const char *name = deployment->wanted[i].name;
        if (ends_in_name(name, strlen(name), wanted.name, &prefix) &&
            (!prefix || is_among(prefixes, name, prefix))) {
            deployment->wanted[i] = wanted;
            return;
        }
    }
    must(lookup->wanted_count < WANTED_MAX);
    deployment->wanted[lookup->wanted_count] = wanted;
    deployment->definitions[lookup->wanted_count++] = definition;
}

/* Returns the name without a flag's leading dashes or a prefix such as "--etcd-arg=". */
static const char *strip_flag_prefix(const char *name)
{
    const char *argument = strchr(name, '=');
    return argument ? argument + 1 : name + strspn(name, "-");
}

/* Looks for a broker setting. The offsets topic's settings apply only if the scenario has a
 * consumer. If the cluster's size is still to be chosen, as in `raftsim new`, only that topic's
 * replication factor matters, because it affects the number of brokers. */
static void add_wanted_broker_setting(struct deployment *deployment,
                                      const struct broker_setting *setting, bool has_topics)
{
    struct wanted wanted = {.name = setting->name};
    bool lacks_consumer = setting->of_offsets && !deployment->offsets;
    if (!has_topics)
        wanted.why_unused = "the scenario has no topics";
    else if (lacks_consumer && !deployment->caller_sizes_cluster)
        wanted.why_unused = "the scenario has no consumer";
    else if (lacks_consumer && strcmp(setting->key, "replication_factor") != 0)
        return;
    add_wanted_name(deployment, wanted,
                    (struct setting_definition){.name = setting->name, .broker = setting});
}

/* Lists the preset's settings and cluster size keys to look for in a configuration file. If the
 * scenario has topics, also lists them. Adds the offsets topic to the
 * scenario if a consumer needs it. */
static void list_settings_to_search(struct deployment *deployment)
{
    struct lookup *lookup = &deployment->lookup;
    lookup->wanted = deployment->wanted;
    lookup->programs = system_programs();
    lookup->program = system_program(lookup->preset);
    lookup->shape_keys = deployment->shape_keys;
    list_image_rules(lookup);
    for (size_t i = 0; lookup->program && i < countof(shape_keys); i++)
        if (preset_has_row(shape_keys[i].systems, lookup->preset, INHERITS_SETTINGS))
            deployment->shape_keys[lookup->shape_key_count++] = &shape_keys[i];
    for (size_t i = 0; i < countof(dangers); i++)
        if (preset_has_row(dangers[i].systems, lookup->preset, INHERITS_SETTINGS) ||
            (lookup->program && strcmp(dangers[i].systems, ANY_PROGRAM) == 0)) {
            must(lookup->danger_count < DANGERS_MAX);
            lookup->dangers[lookup->danger_count++] = &dangers[i];
        }
    for (size_t i = 0; i < system_setting_count(); i++) {
        const char *name = system_setting_name(lookup->preset, i);
        if (!name)
            continue;
        add_wanted_name(deployment,
                        (struct wanted){strip_flag_prefix(name), system_setting_is_switch(i),
                                        setting_at(i)->section, .key = setting_at(i)->key},
                        (struct setting_definition){.name = name, .position = i});
    }
    cJSON *topics = json_member(deployment->json->root, "topics");
    deployment->offsets = topics ? offsets_topic_find_or_add(deployment->json) : NULL;
    for (size_t i = 0; i < countof(broker_settings); i++)
        if (preset_has_row(broker_settings[i].systems, lookup->preset, INHERITS_SETTINGS))
            add_wanted_broker_setting(deployment, &broker_settings[i], topics != NULL);
    if (!topics)
        return;
    /* Skip malformed topics here; they are refused later, when the scenario is validated. */
    deployment->topics = allocate((size_t)cJSON_GetArraySize(topics) + 1, sizeof(struct topic));
    for (cJSON *topic = cJSON_IsArray(topics) ? topics->child : NULL; topic; topic = topic->next)
        if (cJSON_IsString(json_member(topic, "name")))
            deployment->topics[deployment->topic_count++] =
                (struct topic){.object = topic, .name = json_member(topic, "name")->valuestring};
}

/* ---- values ---- */

/* Parses a value of `broker`, or if that is NULL, of the setting at `position`. */
static bool parse_value(const struct broker_setting *broker, size_t position, const char *text,
                        struct system_value *value)
{
    enum { DIGITS_MAX = 19 }; /* digits of the largest Java long */
    if (!broker)
        return system_value_parse(position, text, value);
    value->number = is_one_of("true", text);
    if (broker->kind == VALUE_SWITCH || broker->kind == VALUE_NEVER)
        return is_one_of("true false", text);
    value->number = (double)strtoull(text, NULL, 10);
    return !text[strspn(text, "0123456789")] && strlen(text) <= DIGITS_MAX && value->number >= 1;
}

/* Returns where to store a setting found in the file: cluster-wide, or with its topic. If the
 * setting does not apply to this scenario, notes it as unused and returns NULL. */
static struct hit *slot_for_found_setting(struct deployment *deployment,
                                          const struct found_setting *finding)
{
    const struct setting_definition *definition = &deployment->definitions[finding->setting];
    if (!finding->topic && !(definition->broker && definition->broker->of_topic_only))
        return &deployment->hits[finding->setting];
    bool fits = finding->topic && definition->broker && !definition->broker->of_offsets &&
                strcmp(definition->broker->part, "topics") == 0;
    for (size_t i = 0; fits && i < deployment->topic_count; i++)
        if (strcmp(deployment->topics[i].name, finding->topic) == 0)
            return &deployment->topics[i].hits[definition->broker - broker_settings];
    /* The standard faults take this value from the declared topics. */
    if (fits && deployment->caller_sizes_cluster && deployment->lookup.shape.topic_count &&
        strcmp(definition->name, "min.insync.replicas") == 0)
        return NULL;
    lookup_add_unused(&deployment->lookup, definition->name, finding->line,
                      finding->topic ? str("belongs to topic %s", finding->topic)
                                     : "applies only to topics");
    return NULL;
}

/* Parses and stores the value of a setting found in the file, unless the setting does not apply.
 * Returns false, with an error, if the value is invalid or contradicts an earlier line. */
static bool store_found_value(struct deployment *deployment, const struct found_setting *finding,
                              struct error *error)
{
    const struct setting_definition *definition = &deployment->definitions[finding->setting];
    const struct outline *outline = &deployment->lookup.outline;
    struct hit *hit = slot_for_found_setting(deployment, finding);
    struct system_value value = {0};
    if (!hit)
        return true;
    if (!parse_value(definition->broker, definition->position, finding->value, &value))
        return refuse(error, "%s: invalid value for %s: %s", outline_place(outline, finding->line),
                      definition->name, value_shown(finding->value));
    if (hit->finding)
        return hit->number == value.number ||
               refuse(error, "%s: %s is %.40s here, but %.40s on %s",
                      outline_place(outline, finding->line), definition->name, finding->value,
                      hit->finding->value, outline_line(outline, hit->finding->line));
    *hit = (struct hit){finding, value.number};
    if (finding->converted)
        value.given = GIVEN;
    if (!definition->broker) {
        deployment->values[definition->position] = value;
        deployment->lines[definition->position] = finding->line;
    }
    return true;
}

/* Two presets may have different rows for one setting, so its line and value identify it. */
static bool check_settings_survive(const struct deployment *deployment,
                                   const struct deployed_file *before, struct error *error)
{
    const struct lookup *lookup = &deployment->lookup;
    for (size_t i = 0; i < system_setting_count(); i++) {
        bool survives = !before->values[i].given;
        for (size_t k = 0; !survives && k < system_setting_count(); k++)
            survives = deployment->lines[k] == before->lines[i] &&
                       deployment->values[k].number == before->values[i].number;
        if (!survives)
            return refuse(error, "%s: %s has no setting %s",
                          outline_place(&lookup->outline, before->lines[i]), lookup->preset,
                          setting_at(i)->name);
    }
    return true;
}

/* Computes the options from the file's values. Returns false if the system would not start with
 * them. */
static bool compute_options(const struct deployment *deployment, struct system_setup *setup,
                            struct error *error)
{
    const struct lookup *lookup = &deployment->lookup;
    struct error why;
    if (system_resolve_settings(lookup->preset, deployment->values, setup, &why))
        return true;
    for (size_t i = 0; i < lookup->wanted_count; i++)
        if (deployment->hits[i].finding && !deployment->definitions[i].broker &&
            deployment->definitions[i].position == setup->blamed)
            return refuse(error, "%s: %s",
                          outline_place(&lookup->outline, deployment->hits[i].finding->line),
                          why.text);
    return refuse(error, "%.200s: %s", lookup->file, why.text);
}

/* ---- the scenario ---- */

/* Sets a scenario key to a value from the settings file, unless a value of higher priority exists.
 * From highest to lowest, the priorities are: --set, a file given with --settings, the scenario's
 * own value, a file named in the scenario. --settings beats the scenario because the scenario's
 * value would otherwise hide a difference between two files that are compared. Errors in the new
 * value are reported at the "settings" key. */
static void set_key_unless_overridden(struct deployment *deployment, cJSON *object, const char *key,
                                      const char *value)
{
    struct json *json = deployment->json, text;
    const cJSON *own = json_member(object, key);
    if (own && (size_t)own->valueint < deployment->original_value_count &&
        (is_from_flag(deployment->json, own) || !deployment->beats_scenario)) {
        shape_add_overridden(&deployment->lookup.shape, key, value, 0);
        if (!paths_contain(&deployment->overridden, key))
            paths_add(&deployment->overridden, key);
        return;
    }
    shape_add_applied(&deployment->lookup.shape, key, value);
    struct error ignored;
    must(json_open(&text, "", value, strlen(value), &ignored));
    struct json_mark mark = deployment->mark;
    mark.parent = (uint32_t)object->valueint;
    cJSON_DeleteItemFromObjectCaseSensitive(object, key);
    must(cJSON_AddItemToObject(object, key, text.root));
    json_adopt(json, text.root, &mark);
    text.root = NULL;
    json_close(&text);
}

/* Sets one Raft option. A dotted key such as "snapshot.keep" is merged into the nested object. */
static void set_option(struct deployment *deployment, const struct option_text *option)
{
    const char *dot = strchr(option->key, '.');
    cJSON *object = deployment->raft;
    if (dot) {
        const char *name = str("%.*s", (int)(dot - option->key), option->key);
        if (!json_member(object, name))
            set_key_unless_overridden(deployment, object, name, "{}");
        object = json_member(object, name);
    }
    if (cJSON_IsObject(object))
        set_key_unless_overridden(deployment, object, dot ? dot + 1 : option->key,
                                  option->value.text);
}

/* Converts a broker setting's `number` to a duration, count or boolean. A switch for a periodic
 * task gives "0s" if off, and nothing if on. */
static const char *broker_number_as_json(const struct broker_setting *setting, double number)
{
    if (setting->kind == VALUE_MS || setting->kind == VALUE_SECONDS)
        return str("\"%.0f%s\"", number, setting->kind == VALUE_MS ? "ms" : "s");
    if (setting->kind == VALUE_COUNT)
        return str("%.0f", number);
    if (setting->kind == VALUE_NEVER)
        return IF(number == 0, "\"0s\"");
    return number == 1 ? "true" : "false";
}

/* Sets the broker setting's scenario key in `object`, unless that is overridden. */
static void write_broker_setting_as_key(struct deployment *deployment, cJSON *object,
                                        const struct broker_setting *setting, double number)
{
    const char *value = broker_number_as_json(setting, number);
    if (*value && cJSON_IsObject(object))
        set_key_unless_overridden(deployment, object, setting->key, value);
}

/* Applies a broker setting to the elector, or to each topic. */
static void apply_broker_setting(struct deployment *deployment,
                                 const struct broker_setting *setting, double number)
{
    cJSON *root = deployment->json->root;
    if (!json_member(root, setting->part))
        set_key_unless_overridden(deployment, root, setting->part, "{}");
    write_broker_setting_as_key(deployment, json_member(root, setting->part), setting, number);
    for (size_t t = 0; strcmp(setting->part, "topics") == 0 && t < deployment->topic_count; t++)
        if (!setting->of_offsets || deployment->topics[t].object == deployment->offsets)
            write_broker_setting_as_key(deployment, deployment->topics[t].object, setting, number);
}

/* Applies all broker settings. Per-topic settings come last, so that they override the rest. */
static void apply_broker_settings(struct deployment *deployment)
{
    for (size_t i = 0; i < deployment->lookup.wanted_count; i++)
        if (deployment->definitions[i].broker && deployment->hits[i].finding)
            apply_broker_setting(deployment, deployment->definitions[i].broker,
                                 deployment->hits[i].number);
    for (size_t t = 0; t < deployment->topic_count; t++)
        for (size_t i = 0; i < countof(broker_settings); i++)
            if (deployment->topics[t].hits[i].finding)
                write_broker_setting_as_key(deployment, deployment->topics[t].object,
                                            &broker_settings[i],
                                            deployment->topics[t].hits[i].number);
}

static void write_client_keys(void *context, cJSON *operation, const struct filed_client *filed)
{
    struct deployment *deployment = context;
    deployment->beats_scenario = filed->is_from_flag;
    for (uint32_t i = 0; i < filed->key_count; i++)
        set_key_unless_overridden(deployment, operation, filed->keys[i].key, filed->keys[i].json);
}

/* Reads the clients' files, and applies them unless the caller does. The first `named` files are
 * those of "settings". The others are of replaced settings, and count only for the kinds of client
 * that have no file yet. */
static bool apply_client_files(struct deployment *deployment, const struct gathered_files *files,
                               size_t named, struct error *error)
{
    struct filed_clients *clients = &deployment->clients;
    const cJSON *root = deployment->json->root;
    deployment->reading = (struct client_reading){
        root, .takes_any_client = deployment->caller_sizes_cluster && json_member(root, "clients"),
        .names_files =
            files->count + files->client_count > 1 || path_is_folder(deployment->lookup.file),
        .clients = clients, .shape = &deployment->lookup.shape};
    uint32_t missing = FOR_BOTH, seen = 0;
    for (size_t i = 0; i < files->client_count; i++) {
        deployment->reading.several |= seen & files->clients[i].clients;
        seen |= files->clients[i].clients;
    }
    for (size_t i = 0; i < files->client_count; i++) {
        uint32_t first = clients->count;
        if (!filed_clients_add(&deployment->reading, &files->clients[i],
                               i < named ? FOR_BOTH : missing, error))
            return false;
        missing &= i < named ? ~files->clients[i].clients : missing;
        for (; i < named && first < clients->count; first++)
            clients->items[first].is_from_flag =
                is_from_flag(deployment->json, deployment->settings);
    }
    if (!deployment->caller_sizes_cluster)
        filed_clients_apply(deployment->json, clients, write_client_keys, deployment);
    return true;
}

/* ---- what was read ---- */

enum { SKIPPED_SHOWN = 30 };

#define NOTHING_READ "default timers; nothing was read from it"

static const char *describe_found_setting(const struct lookup *lookup, const char *name,
                                          const struct found_setting *finding)
{
    if (!finding)
        return "";
    const char *owner = finding->topic
                            ? str(": for topic %s", str_escaped(finding->topic))
                            : IF(finding->program, ": given to %s", str_escaped(finding->program));
    return str("%s = %s (%s%s)", name, finding->value,
               outline_line(&lookup->outline, finding->line), owner);
}

/* A distribution's file is accepted once the user gives a size, unless a setting in it is ignored.
 */
static bool lacks_only_size(const struct lookup *lookup)
{
    return lookup->relevance == FILE_OF_DISTRIBUTION && !lookup->unused_count;
}

static const char *describe_shape(const struct cluster_shape *shape)
{
    struct text text = {0};
    shape_describe_sizes(shape, &text);
    shape_describe_topics_and_pods(shape, &text);
    return str_take(&text);
}

/* Returns a summary of the settings found, or "" if the file is not recognised as the system's, and
 * has no comment saying that it uses the defaults. */
static const char *summarise_found_settings(const struct deployment *deployment)
{
    const struct lookup *lookup = &deployment->lookup;
    struct strs found = {0};
    for (size_t i = 0; i < lookup->wanted_count; i++)
        strs_add(&found, describe_found_setting(lookup, deployment->definitions[i].name,
                                                deployment->hits[i].finding));
    for (size_t t = 0; t < deployment->topic_count; t++)
        for (size_t i = 0; i < countof(broker_settings); i++)
            strs_add(&found, describe_found_setting(lookup, broker_settings[i].name,
                                                    deployment->topics[t].hits[i].finding));
    if (!found.count && lookup->defaults_line)
        strs_add(&found, str("the defaults of %s (%s)", lookup->preset,
                             outline_line(&lookup->outline, lookup->defaults_line)));
    bool is_recognised =
        lookup->relevance >= (lookup->has_typo ? FILE_OF_SYSTEM : FILE_PLAUSIBLE) ||
        (lacks_only_size(lookup) &&
         json_member(json_member(deployment->json->root, "cluster"), "nodes"));
    for (size_t part = 0; part < SHAPE_PARTS; part++)
        is_recognised |= lookup->shape.facts[part].state != SHAPE_NOT_STATED;
    if (!found.count && !is_recognised && !lookup->shape.groups.count &&
        !*deployment->image.version)
        return "";
    if (!found.count)
        return *describe_shape(&lookup->shape) || *deployment->image.version ? "default timers"
                                                                             : NOTHING_READ;
    return strs_join(found, ", ");
}

/* Returns how well the files fit another preset, or 0 if they are not surely its system's. */
static size_t rate_files_for_preset(const struct deployment *deployment, const char *preset,
                                    struct gathered_files *files)
{
    struct json empty = {0};
    struct deployment *other = allocate(1, sizeof *other);
    struct lookup *lookup = &other->lookup;
    other->json = &empty;
    lookup->file = deployment->lookup.file;
    lookup->preset = preset;
    list_settings_to_search(other);
    struct error ignored;
    lookup_find_settings(lookup, files->items, files->count, &ignored);
    size_t fit = 1 + lookup->found_count + lookup->unused_count;
    for (size_t part = 0; part < SHAPE_PARTS; part++)
        fit += lookup->shape.facts[part].state != SHAPE_NOT_STATED;
    fit = lookup->relevance == FILE_OF_SYSTEM ? fit + lookup->found_count : 0;
    lookup_close(lookup);
    deallocate(other);
    return fit;
}

/* Returns a remark that names the system to which the files belong instead, or "". Of systems that
 * fit equally, the first is named: etcd, not k3s. */
static const char *name_other_system(const struct deployment *deployment,
                                     struct gathered_files *files)
{
    const struct lookup *lookup = &deployment->lookup;
    const char *remark = "";
    /* A misplaced setting, or a distribution's file, has better advice. */
    size_t best = lookup->unused_count || lookup->relevance == FILE_OF_DISTRIBUTION ? SIZE_MAX : 0;
    for (size_t i = 0; best < SIZE_MAX && i < lookup->programs.count; i++) {
        const struct program *row = &lookup->programs.rows[i];
        const char *name = str("%.*s", (int)strcspn(row->systems, " "), row->systems);
        const struct preset *preset = preset_find(name);
        size_t fit = preset && row != lookup->program
                         ? rate_files_for_preset(deployment, preset->name, files)
                         : 0;
        if (fit > best)
            remark =
                str("this looks like a file for %s; %s", row->title ? row->title : name,
                    TERMINAL_HINT_OR(str("use the preset %s", name), "choose it under System"));
        best = max_u64(best, fit);
    }
    return remark;
}

/* Returns what was found, what is overridden or unused and, if nothing was found, what was
 * sought. */
static const char *summarise_file(const struct deployment *deployment, const char *settings,
                                  const char *other_system, bool with_facts)
{
    const struct lookup *lookup = &deployment->lookup;
    const char *found = JOIN(
        "; ",
        str("%s%s", settings, IF(with_facts && *settings, "%s", describe_shape(&lookup->shape))),
        strs_join(deployment->reading.found, "; "));
    const char *unused =
        JOIN(", ", text_of(&lookup->unused), strs_join(deployment->reading.unused, ", "));
    struct strs sought = {0},
                overridden = strs_of((const char *const *)deployment->overridden.items,
                                     deployment->overridden.count);
    for (size_t i = 0; !*found && !*other_system && i < lookup->wanted_count; i++)
        strs_add(&sought, deployment->definitions[i].name);
    const char *nothing =
        str("no setting of %s found%s (if it runs on defaults, %sadd the comment \"" DEFAULTS_MARK
            "\")",
            lookup->preset,
            IF(!lookup->wanted_count,
               ", because the system has no configurable settings that raftsim simulates"),
            IF(lacks_only_size(lookup), "give --nodes, or "));
    if (*other_system)
        nothing = str("no setting of %s found: %s", lookup->preset, other_system);
    return JOIN("; ", *found ? found : nothing,
                IF(deployment->overridden.count, "overridden by the scenario: %s",
                   strs_join(overridden, ", ")),
                IF(*unused, "not used: %s", unused), with_facts ? deployment->image.words : "",
                IF(sought.count, "raftsim looks for %s", strs_join(sought, ", ")));
}

/* Lists the servers' files, in the order of merging, and then the clients' files. */
static void sort_files_by_use(struct deployment *deployment, struct strs *read,
                              struct strs *passed_over)
{
    const struct lookup *lookup = &deployment->lookup;
    const struct outline *outline = &lookup->outline;
    const struct client_reading *clients = &deployment->reading;
    mark_file_used(lookup->used_files, outline, lookup->defaults_line);
    for (size_t i = 0; i < lookup->found_count; i++)
        if (deployment->hits[lookup->found[i].setting].finding || lookup->found[i].topic)
            mark_file_used(lookup->used_files, outline, lookup->found[i].line);
    struct strs others = {0};
    for (size_t i = 0; i < outline->source_count; i++)
        strs_add(lookup->used_files[i] ? read : &others, str_escaped(outline->sources[i].name));
    for (size_t i = 0; i < clients->read.count; i++)
        strs_add_once(read, clients->read.items[i]);
    for (size_t i = 0; i < clients->passed_over.count; i++)
        strs_add_once(&others, clients->passed_over.items[i]);
    /* One manifest may hold the files of servers and of clients. */
    for (size_t i = 0; i < others.count; i++) {
        bool is_read = false;
        for (size_t k = 0; k < read->count; k++)
            is_read |= strcmp(read->items[k], others.items[i]) == 0;
        strs_add(passed_over, is_read ? "" : others.items[i]);
    }
}

static const char *list_files(struct strs names)
{
    enum { SHOWN = 6 };
    return names.count > SHOWN ? strs_and(strs_first(names, SHOWN)) : strs_join(names, ", ");
}

/* Returns which files were read, what they say, and which files gave nothing. */
static const char *describe_files(struct deployment *deployment, const char *summary,
                                  const struct gathered_files *files, struct deployed_file *found)
{
    const char *given = str_escaped(deployment->lookup.file);
    struct strs read = {0}, passed_over = {0}, skipped = {0};
    sort_files_by_use(deployment, &read, &passed_over);
    found->is_unused =
        !read.count || (starts_with(summary, NOTHING_READ) && !deployment->reading.read.count);
    if (path_is_folder(deployment->lookup.file))
        given = str("%s%s", given, IF(read.count, " (read %s)", list_files(read)));
    else
        given = list_files(read.count ? read : passed_over);
    for (size_t i = 0; i < files->skipped_count; i++)
        strs_add(&skipped, str_escaped(files->skipped[i].name));
    return JOIN(
        "; ", str("%s: %s", given, summary),
        IF(read.count && passed_over.count, "nothing was used from %s", list_files(passed_over)),
        IF(skipped.count, "skipped %s", strs_and(strs_first(skipped, SKIPPED_SHOWN))));
}

static bool apply_server_files(struct deployment *deployment, struct gathered_files *files,
                               struct deployed_file *found, struct error *error)
{
    struct lookup *lookup = &deployment->lookup;
    struct system_setup setup;
    lookup->records_guards = true;
    bool ok = lookup_find_settings(lookup, files->items, files->count, error);
    record_skipped_files(files, &lookup->shape);
    for (size_t i = 0; ok && i < lookup->found_count; i++)
        ok = store_found_value(deployment, &lookup->found[i], error);
    if (ok && found && found->before_upgrade)
        ok = check_settings_survive(deployment, found->before_upgrade, error);
    if (!ok || !compute_options(deployment, &setup, error) ||
        !group_size_apply(deployment->json, deployment->mark, &lookup->shape,
                          found ? &found->group_size_key : NULL, error))
        return false;
    remove_timers_of_later_versions(deployment->raft, &setup);
    for (uint32_t i = 0; i < setup.count; i++)
        set_option(deployment, &setup.texts[i]);
    apply_broker_settings(deployment);
    if (!deployment->caller_sizes_cluster)
        deployment->unknown =
            apply_topology_to_scenario(deployment->json, deployment->mark, &lookup->shape);
    return true;
}

/* A client's file says nothing about the servers, so they keep the scenario's own files. */
static bool gather_replaced_files(struct deployment *deployment, struct gathered_files *files,
                                  const cJSON *replaced, struct error *error)
{
    char *path = path_given(deployment->json, replaced);
    bool ok = gather_files(files, &deployment->lookup, path, error);
    deployment->beats_scenario = is_from_flag(deployment->json, replaced);
    deallocate(path);
    return ok;
}

/* Lets the servers' image select the preset, and then searches for that preset's settings. */
static bool select_model(struct deployment *deployment, const struct gathered_files *files,
                         struct error *error)
{
    struct lookup *lookup = &deployment->lookup;
    const struct image_choice *image = &deployment->image;
    if (!apply_image_version(deployment->json, lookup, files, &deployment->image, error))
        return false;
    const char *selected = preset_named_in(deployment->raft)->name;
    if (strcmp(selected, lookup->preset) != 0) {
        const char *file = lookup->file;
        memset(lookup, 0, sizeof *lookup);
        lookup->file = file;
        lookup->preset = selected;
        deallocate(deployment->topics);
        deployment->topic_count = 0;
        list_settings_to_search(deployment);
    }
    if (image->is_overridden)
        shape_add_overridden(&lookup->shape, "image", image->version, 0);
    else if (*image->version)
        shape_add_applied(&lookup->shape, "image", image->version);
    return true;
}

/* Reads the real system's configuration file, applies its settings to the scenario, and summarises
 * them in `found` (which may be NULL). A file without any known setting is refused, unless the
 * command line names it. */
static bool read_settings_file(struct deployment *deployment, struct deployed_file *found,
                               struct error *error)
{
    struct lookup *lookup = &deployment->lookup;
    struct str_scope scope = str_scope_begin();
    const char *summary = "", *without_facts = "";
    struct gathered_files files = {.takes_clients = preset_find(lookup->preset)->elector ||
                                                    json_member(deployment->json->root, "topics")};
    bool any = false;
    deployment->beats_scenario = is_from_flag(deployment->json, deployment->settings);
    list_settings_to_search(deployment);
    bool ok = gather_files(&files, lookup, lookup->file, error);
    for (const char *const *more = deployment->more_files; ok && more && *more; more++)
        ok = gather_files(&files, lookup, *more, error);
    size_t named_clients = files.client_count;
    if (ok && !files.count && found && found->replaced)
        ok = gather_replaced_files(deployment, &files, found->replaced, error);
    deployment->image = (struct image_choice){"", "", false};
    if (ok && files.count && !(found && found->before_upgrade))
        ok = select_model(deployment, &files, error);
    if (ok && files.count)
        ok = apply_server_files(deployment, &files, found, error);
    else if (ok)
        ok = group_size_apply(deployment->json, deployment->mark, NULL,
                              found ? &found->group_size_key : NULL, error);
    ok = ok && apply_client_files(deployment, &files, named_clients, error);
    if (ok) {
        const char *settings = summarise_found_settings(deployment);
        any = *settings || deployment->reading.found.count;
        const char *other = any || !files.count ? "" : name_other_system(deployment, &files);
        summary = summarise_file(deployment, settings, other, true);
        without_facts = summarise_file(deployment, settings, other, false);
        /* Refuse a file without any known setting, unless the command line names the file. Such a
         * file is normal when CI compares two versions: a pull request may add the first setting or
         * remove the last. */
        if (!any && !is_from_flag(deployment->json, deployment->settings))
            ok = refuse(error, "%.200s: %s", lookup->file, summary);
    }
    if (ok && found) {
        found->is_empty = !any;
        found->clients = deployment->clients;
        sentence_copy(found->image, deployment->image.words);
        found->shape = lookup->shape;
        found->shape.is_foreign = !any;
        memcpy(found->values, deployment->values, sizeof found->values);
        memcpy(found->lines, deployment->lines, sizeof found->lines);
        if (!files.count)
            record_skipped_files(&files, &found->shape);
        found->has_version = *deployment->image.version;
        text_add(&found->summary, "%s", describe_files(deployment, summary, &files, found));
        text_add(&found->settings, "%s", describe_files(deployment, without_facts, &files, found));
        if (deployment->unknown && *deployment->unknown)
            text_add(&found->unknown, "%s", deployment->unknown);
    }
    str_scope_end(scope);
    gathered_files_close(&files);
    return ok;
}

/* Returns the name of the scenario's preset, or NULL if it has none or an unknown one. */
static const char *preset_of(const struct json *json)
{
    const struct preset *preset =
        preset_named_in(json_member(json_member(json->root, "cluster"), "raft"));
    return preset ? preset->name : NULL;
}

bool check_preset_is_known(struct json *json, struct error *error)
{
    const cJSON *raft = json_member(json_member(json->root, "cluster"), "raft");
    const cJSON *preset = json_member(raft, "preset");
    return !preset || (cJSON_IsString(preset) && preset_find(preset->valuestring)) ||
           refuse_preset(&(struct reader){.json = json, .error = error}, preset);
}

void deployed_file_close(struct deployed_file *found)
{
    text_close(&found->summary);
    text_close(&found->settings);
    text_close(&found->unknown);
}

bool settings_file_apply(struct json *json, struct deployed_file *found, struct error *error)
{
    return settings_file_apply_and_extract(json, NULL, NULL, found, error);
}

bool settings_file_apply_and_extract(struct json *json, const char *const *more_files,
                                     struct system_value values[SYSTEM_SETTINGS_MAX],
                                     struct deployed_file *found, struct error *error)
{
    cJSON *raft = json_member(json_member(json->root, "cluster"), "raft");
    cJSON *settings = json_member(raft, "settings");
    struct reader reader = {.json = json, .error = error};
    if (!settings)
        return group_size_apply(json, (struct json_mark){0}, NULL,
                                found ? &found->group_size_key : NULL, error);
    if (cJSON_IsObject(settings))
        return refuse_value(&reader, settings, "expected a path, got an object%s",
                            settings_block_hint(settings));
    if (!cJSON_IsString(settings))
        return refuse_got(&reader, settings, "the path of the system's configuration file");
    if (!preset_of(json))
        return check_preset_is_known(json, error) &&
               refuse_value(
                   &reader, settings,
                   "\"settings\" requires a \"preset\", which says what system the file is for");
    char *path = path_given(json, settings);
    struct deployment *deployment = allocate(1, sizeof *deployment);
    *deployment = (struct deployment){.json = json,
                                      .raft = raft,
                                      .settings = settings,
                                      .more_files = more_files,
                                      .caller_sizes_cluster = values != NULL,
                                      .original_value_count = json->mark_count,
                                      .mark = json->marks[settings->valueint],
                                      .lookup = {.file = path, .preset = preset_of(json)}};
    bool ok = read_settings_file(deployment, found, error);
    if (ok)
        cJSON_DeleteItemFromObjectCaseSensitive(raft, "settings");
    if (values)
        memcpy(values, deployment->values, sizeof deployment->values);
    lookup_close(&deployment->lookup);
    deallocate(deployment->topics);
    paths_close(&deployment->overridden);
    deallocate(deployment);
    deallocate(path);
    return ok;
}

/* ---- --set NAME=VALUE ---- */

/* Holds one parsed --set argument, NAME=VALUE, or the same from a member of cluster.raft. */
struct assignment {
    const char *argument, *value;
    const cJSON *member;   /* NULL for --set */
    struct json_mark mark; /* for the values that it adds */
    char name[100];
    bool bare;       /* the name was written without "cluster.raft." */
    size_t position; /* index of the preset's setting with this name, or system_setting_count() */
    const struct broker_setting *broker; /* the broker setting with this name, or NULL */
};

/* Returns true if `name` is the setting's exact name or its environment variable. Other spellings
 * are not accepted, because they may be a mistyped option or another system's setting. For example,
 * etcd's election-timeout is not hashicorp's ElectionTimeout. */
static bool names_setting_exactly(const char *preset, size_t position, const char *name)
{
    const char *own = system_setting_name(preset, position);
    if (own && strcmp(strip_flag_prefix(own), strip_flag_prefix(name)) == 0)
        return true;
    return !name[strspn(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_")] &&
           system_setting_matches(preset, position, name, strlen(name));
}

/* Returns the position of the setting that a single "election_timeout" stands for, or
 * system_setting_count(). The system must have one election timeout, which is a time. */
static size_t find_only_election_timeout(const char *preset)
{
    const struct setting *setting = recommended_setting_for(preset, ELECTION);
    const struct setting *other = recommended_setting_for(preset, MINIMUM | MAXIMUM | CANDIDATE);
    return setting && setting_is_time(setting) && has_word(setting->name, "election") &&
                   (!other || other == setting)
               ? setting_position(setting)
               : system_setting_count();
}

/* Splits a --set argument into NAME and VALUE, and looks NAME up among the preset's system and
 * broker settings. The result's value is NULL if the argument is not of the form NAME=VALUE. */
static struct assignment parse_assignment(const char *preset, const char *argument)
{
    static const char path[] = "cluster.raft.";
    struct assignment assignment = {.argument = argument, .position = system_setting_count()};
    argument += starts_with(argument, "$.") ? 2 : 0;
    assignment.bare = !starts_with(argument, path);
    argument += assignment.bare ? 0 : strlen(path);
    size_t size = strcspn(argument, "=[");
    if (argument[size] != '=' || size >= sizeof assignment.name)
        return assignment;
    memcpy(assignment.name, argument, size);
    assignment.value = argument + size + 1;
    double number;
    bool is_time;
    if (preset && strcmp(assignment.name, "election_timeout") == 0 &&
        measure_parse(assignment.value, &number, &is_time))
        assignment.position = find_only_election_timeout(preset);
    /* In cluster.raft, raftsim's own key, such as pre_vote, wins over a setting of that name. */
    if (!preset || (!assignment.bare && option_find(assignment.name)))
        return assignment;
    for (size_t i = system_setting_count(); i-- > 0;)
        if (names_setting_exactly(preset, i, assignment.name))
            assignment.position = i;
    for (size_t i = 0; i < countof(broker_settings); i++)
        if (preset_has_row(broker_settings[i].systems, preset, INHERITS_SETTINGS) &&
            strcmp(broker_settings[i].name, assignment.name) == 0)
            assignment.broker = &broker_settings[i];
    return assignment;
}

bool assigns_system_setting(const struct json *json, const char *argument)
{
    struct assignment assignment = parse_assignment(preset_of(json), argument);
    if (assignment.broker || assignment.position < system_setting_count())
        return true;
    /* Accept another system's setting too, so that apply_system_setting_overrides can refuse it and
     * list the valid names. */
    for (size_t i = 0;
         assignment.bare && !option_find(assignment.name) && i < system_setting_count(); i++)
        if (strcmp(setting_at(i)->name, assignment.name) == 0)
            return true;
    return false;
}

const char *scalar_text(const cJSON *value)
{
    if (cJSON_IsBool(value))
        return cJSON_IsTrue(value) ? "true" : "false";
    return cJSON_IsString(value) ? value->valuestring : json_number(value);
}

static struct assignment parse_member(const struct json *json, const cJSON *member)
{
    const struct shown shown = json_shown(member);
    const char *value = scalar_text(member) ? scalar_text(member) : shown.text;
    struct assignment assignment =
        parse_assignment(preset_of(json), str("cluster.raft.%s=%s", member->string, value));
    assignment.member = member;
    assignment.mark = json->marks[member->valueint];
    return assignment;
}

bool is_system_setting_member(const struct json *json, const cJSON *member)
{
    struct assignment assignment = parse_member(json, member);
    return assignment.broker || assignment.position < system_setting_count();
}

uint32_t options_of_member(const struct json *json, const cJSON *member)
{
    size_t position = parse_member(json, member).position;
    return position < system_setting_count() ? setting_at(position)->controls : 0;
}

const char *tick_setting_name(const struct json *json)
{
    const struct setting *setting = recommended_setting_for(preset_of(json), HEARTBEAT);
    if (!setting || !(setting->controls & TICK) || !setting_is_time(setting))
        return NULL;
    const char *passed_on = strchr(setting->name, '='); /* as in --etcd-arg=heartbeat-interval */
    return passed_on ? passed_on + 1 : setting->name;
}

/* Like parse_assignment, but a time for cluster.raft.heartbeat stands for the system's tick. */
static struct assignment parse_override(const struct json *json, const char *argument)
{
    struct assignment assignment = parse_assignment(preset_of(json), argument);
    double number;
    bool is_time = false;
    if (preset_of(json) && !assignment.bare && strcmp(assignment.name, "heartbeat") == 0 &&
        measure_parse(assignment.value, &number, &is_time) && is_time && tick_setting_name(json))
        assignment.position = setting_position(recommended_setting_for(preset_of(json), HEARTBEAT));
    return assignment;
}

bool assigns_tick_as_heartbeat(const struct json *json, const char *argument)
{
    const struct assignment assignment = parse_override(json, argument);
    return strcmp(assignment.name, "heartbeat") == 0 &&
           assignment.position < system_setting_count();
}

static bool refuse_assignment(const struct deployment *deployment,
                              const struct assignment *assignment, const char *why,
                              struct error *error)
{
    if (!assignment->member)
        return refuse(error, "--set %.200s: %s", assignment->argument, why);
    return refuse_value(&(struct reader){.json = deployment->json, .error = error},
                        assignment->member, "%s", why);
}

static bool refuse_unknown_setting(const struct deployment *deployment,
                                   const struct assignment *assignment, struct error *error)
{
    const struct lookup *lookup = &deployment->lookup;
    struct strs names = {0};
    for (size_t i = 0; i < lookup->wanted_count; i++)
        strs_add(&names, deployment->wanted[i].name);
    if (names.count)
        return refuse(error, "--set %.100s: %s has no such setting; its settings are %s",
                      assignment->argument, lookup->preset, strs_join(names, ", "));
    return refuse(error,
                  "--set %.100s: the scenario's preset has no such setting; set an option of "
                  "cluster.raft" TERMINAL_HINT(" (see raftsim list options)"),
                  assignment->argument);
}

/* Parses and stores a --set value, replacing any earlier value of the setting or its aliases. A
 * broker setting is written to the scenario at once. Returns false for an unknown setting, an
 * invalid value, or a broker setting that the scenario cannot use. */
static bool store_assignment(struct deployment *deployment, const struct assignment *assignment,
                             struct error *error)
{
    const char *preset = deployment->lookup.preset;
    struct system_value value = {0};
    if (!assignment->broker && assignment->position == system_setting_count())
        return refuse_unknown_setting(deployment, assignment, error);
    if (!parse_value(assignment->broker, assignment->position, assignment->value, &value))
        return refuse_assignment(
            deployment, assignment,
            str("invalid value for %s: %s", assignment->name, text_shown(assignment->value).text),
            error);
    if (assignment->broker && !deployment->topics)
        return refuse_assignment(deployment, assignment,
                                 "this is a broker setting, but the scenario has no \"topics\"",
                                 error);
    if (assignment->broker && assignment->broker->of_offsets && !deployment->offsets)
        return refuse_assignment(
            deployment, assignment,
            "this setting affects only consumers, but no client has \"consume\"", error);
    if (assignment->broker) {
        apply_broker_setting(deployment, assignment->broker, value.number);
        return true;
    }
    const struct setting *primary = resolve_setting_alias(setting_at(assignment->position), preset);
    for (size_t i = 0; i < system_setting_count(); i++)
        if (deployment->values[i].given && resolve_setting_alias(setting_at(i), preset) == primary)
            deployment->values[i].given = NOT_GIVEN;
    /* Accept a unit in --set even if the real system's configuration file would not. */
    value.given = value.given == GIVEN_WITH_UNIT ? GIVEN : value.given;
    deployment->values[assignment->position] = value;
    return true;
}

static bool have_same_timers(const struct raft_options *a, const struct raft_options *b)
{
    struct option_text left[TIMER_OPTIONS_MAX], right[TIMER_OPTIONS_MAX];
    uint32_t count = timer_options(a, left);
    bool same = count == timer_options(b, right);
    for (uint32_t i = 0; same && i < count; i++)
        same = strcmp(left[i].key, right[i].key) == 0 &&
               strcmp(left[i].value.text, right[i].value.text) == 0;
    return same;
}

/* Converts the scenario's current timers to values of the real system's settings, so that
 * overriding one setting leaves the other timers unchanged. Returns false if the system's settings
 * cannot express these timers. */
static bool derive_settings_from_timers(struct deployment *deployment,
                                        const struct assignment *assignment, struct error *error)
{
    const char *preset = deployment->lookup.preset;
    struct reader reader = {.json = deployment->json, .error = error};
    struct option_changes changes = {0};
    struct node_options options = {.burst = false};
    struct raft_options again;
    struct error ignored;
    const cJSON *interval = json_member(deployment->raft, "uncapped_heartbeat");
    uint64_t uncapped = 0;
    bool ok = bind_changes(&reader, deployment->raft, raft_fields, &changes) &&
              (!interval || bind_duration(&reader, interval, &uncapped)) &&
              bind_applied(&reader, deployment->raft, &changes, &options);
    options_close(&changes);
    if (!ok)
        return false;
    if (options.raft.heartbeat == longest_heartbeat(&options.raft))
        options.raft.heartbeat = max_u64(options.raft.heartbeat, uncapped);
    options_to_setting_values(preset, &options, deployment->values);
    limit_heartbeat(&options.raft);
    system_options(preset, deployment->values, &again, &ignored);
    return have_same_timers(&options.raft, &again) ||
           refuse_assignment(deployment, assignment,
                             str("the timers in cluster.raft cannot be expressed as %s settings; "
                                 "change those options directly, or remove them",
                                 preset),
                             error);
}

/* Removes the timer options from cluster.raft, before the caller writes the new timers `wanted`.
 * The new timers never include "timeout_grain" (the rounding of timeouts), so that key is kept. It
 * is removed only if the new timers count ticks, where it is invalid. */
static void remove_timer_options(cJSON *raft, const struct raft_options *wanted)
{
    cJSON_DeleteItemFromObjectCaseSensitive(raft, "uncapped_heartbeat");
    for (size_t i = 0; i < option_count(); i++) {
        const char *key = option_at(i)->name;
        if (option_is_timer(key) && (wanted->tick_ns || strcmp(key, "timeout_grain") != 0))
            cJSON_DeleteItemFromObjectCaseSensitive(raft, key);
    }
}

/* Returns the latest assignment from `first` to `last` of the setting at `position`, or else
 * `last`. */
static const struct assignment *blamed_assignment(const struct assignment *first,
                                                  const struct assignment *last, size_t position)
{
    for (ptrdiff_t i = last - first; position < system_setting_count() && i >= 0; i--)
        if (first[i].position == position)
            return &first[i];
    return last;
}

/* Converts the system's settings, as assigned from `first` to `last`, to Raft options, and writes
 * those into cluster.raft. Writes the timer options only if `timers` is true. */
static bool write_options_to_scenario(struct deployment *deployment, const struct assignment *first,
                                      const struct assignment *last, bool timers,
                                      struct error *error)
{
    struct system_setup setup;
    struct option_text unused[TIMER_OPTIONS_MAX];
    struct error why;
    if (!system_resolve_settings(deployment->lookup.preset, deployment->values, &setup, &why))
        return refuse_assignment(deployment, blamed_assignment(first, last, setup.blamed), why.text,
                                 error);
    uint32_t skipped = timers ? 0 : timer_options(&setup.options.raft, unused);
    /* As in a file, a duration that only has to fit the timers is checked, and changes no run. */
    if (skipped == setup.count && !(setting_at(last->position)->controls & COMPANIONS))
        return refuse_assignment(deployment, last,
                                 "this setting has no equivalent in the simulation; set an option "
                                 "of cluster.raft" TERMINAL_HINT(" (see raftsim list options)"),
                                 error);
    if (timers) {
        remove_timer_options(deployment->raft, &setup.options.raft);
        remove_timers_of_later_versions(deployment->raft, &setup);
    }
    deployment->original_value_count = 0;
    for (uint32_t i = skipped; i < setup.count; i++)
        set_option(deployment, &setup.texts[i]);
    return true;
}

static void assume_value(struct deployment *deployment, uint32_t option_bit, double number)
{
    const struct setting *setting = recommended_setting_for(deployment->lookup.preset, option_bit);
    if (setting_accepts(setting, number))
        deployment->values[setting_position(setting)] = (struct system_value){GIVEN, number};
}

/* Vault's settings for dead servers act together. Restores their values from cluster.raft, and the
 * delay also from the `count` earlier overrides, because no option holds it while removal is off.
 */
static bool recall_dead_server_settings(struct deployment *deployment,
                                        const struct assignment *earlier, size_t count,
                                        struct error *error)
{
    const char *preset = deployment->lookup.preset;
    const struct setting *delay = recommended_setting_for(preset, DEAD_AFTER);
    if (!delay)
        return true;
    struct reader reader = {.json = deployment->json, .error = error};
    const cJSON *after = json_member(deployment->raft, "remove_dead_after");
    const char *minimum = json_number(json_member(deployment->raft, "min_voters"));
    uint64_t after_ns = 0;
    if (after && !bind_duration(&reader, after, &after_ns))
        return false;
    assume_value(deployment, REMOVES_DEAD, after_ns > 0);
    assume_value(deployment, DEAD_AFTER, (double)after_ns / NS_PER_MS);
    assume_value(deployment, MIN_VOTERS, minimum ? strtod(minimum, NULL) : 0);
    for (size_t i = 0; i < count; i++)
        if (earlier[i].position == setting_position(delay) &&
            !store_assignment(deployment, &earlier[i], error))
            return false;
    return true;
}

/* Assignments that are applied together. */
struct assignments {
    struct assignment *items;
    size_t count;
    size_t own_count; /* a broker setting replaces none of so many first values of the scenario */
};

/* Applies one of two groups of assignments. If `timers` is true, applies those of timers and of
 * durations that the system checks against timers, such as TiKV's read lease. These are validated
 * together. If `timers` is false, applies all others, one at a time. */
static bool apply_group(struct deployment *deployment, const struct assignments *all, bool timers,
                        struct error *error)
{
    const struct assignment *last = NULL;
    uint32_t overridden_bits = 0;
    for (const struct assignment *one = all->items; one < all->items + all->count; one++) {
        const struct setting *setting =
            one->position < system_setting_count() ? setting_at(one->position) : NULL;
        if (timers != (setting && setting->controls & (TIMERS | COMPANIONS)))
            continue;
        deployment->mark = one->mark;
        deployment->original_value_count = all->own_count;
        /* Choose the values that this override is applied on top of. The first timer override
         * starts from the scenario's current timers. A non-timer override starts from the system's
         * defaults. So does a profile (a named set of all timers). */
        if (!timers || setting->unit == UNIT_OF_PROFILE)
            memset(deployment->values, 0, sizeof deployment->values);
        else if (!overridden_bits && !derive_settings_from_timers(deployment, one, error))
            return false;
        if (setting && setting->controls & (REMOVES_DEAD | DEAD_AFTER) &&
            !recall_dead_server_settings(deployment, all->items, (size_t)(one - all->items), error))
            return false;
        if (!store_assignment(deployment, one, error) ||
            (!timers && setting && !write_options_to_scenario(deployment, one, one, false, error)))
            return false;
        overridden_bits |= timers ? setting->controls : 0;
        last = one;
    }
    return !overridden_bits || write_options_to_scenario(deployment, all->items, last,
                                                         (overridden_bits & TIMERS) != 0, error);
}

/* Frees the assignments. */
static bool apply_assignments(struct json *json, struct assignments all, struct error *error)
{
    struct deployment *deployment = allocate(1, sizeof *deployment);
    deployment->json = json;
    deployment->raft = json_member(json_member(json->root, "cluster"), "raft");
    deployment->lookup.preset = preset_of(json);
    if (deployment->lookup.preset)
        list_settings_to_search(deployment);
    bool ok =
        apply_group(deployment, &all, true, error) && apply_group(deployment, &all, false, error);
    paths_close(&deployment->overridden);
    deallocate(deployment->topics);
    deallocate(deployment);
    deallocate(all.items);
    return ok;
}

/* Returns true if the settings file gives a value to the assignment's setting. */
static bool is_given_in_file(const struct deployed_file *filed, const struct assignment *assignment,
                             const char *preset)
{
    if (assignment->broker) {
        for (uint32_t i = 0; i < filed->shape.applied_count; i++)
            if (strcmp(filed->shape.applied[i].key, assignment->broker->key) == 0)
                return true;
        return false;
    }
    if (assignment->position == system_setting_count())
        return false;
    const struct setting *own = resolve_setting_alias(setting_at(assignment->position), preset);
    for (size_t i = 0; i < system_setting_count(); i++)
        if (filed->values[i].given && resolve_setting_alias(setting_at(i), preset) == own)
            return true;
    return false;
}

bool apply_system_setting_overrides(struct json *json, const uint32_t *positions, uint32_t count,
                                    struct deployed_file *filed, struct error *error)
{
    struct assignments all = {allocate(count, sizeof *all.items), count, .own_count = 0};
    struct strs hidden = {0};
    for (uint32_t i = 0; i < count; i++) {
        all.items[i] = parse_override(json, json->settings[positions[i]]);
        all.items[i].mark.setting = positions[i] + 1;
        if (filed && filed->summary.count &&
            is_given_in_file(filed, &all.items[i], preset_of(json)))
            strs_add_once(&hidden, all.items[i].name);
    }
    if (hidden.count)
        text_add(&filed->summary, "; --set overrides %s", strs_and(hidden));
    return apply_assignments(json, all, error);
}

/* Lets a comparison see a change to a value of the file that the assignment hides. */
static void record_hidden_value(struct deployed_file *filed, const struct assignment *assignment,
                                const char *preset)
{
    const char *hidden = NULL;
    if (assignment->broker) {
        for (uint32_t i = 0; i < filed->shape.applied_count; i++)
            if (strcmp(filed->shape.applied[i].key, assignment->broker->key) == 0)
                shape_add_unread(&filed->shape, CAUSE_OVERRIDDEN, hidden = assignment->name,
                                 filed->shape.applied[i].hash);
    } else {
        const struct setting *own = resolve_setting_alias(setting_at(assignment->position), preset);
        for (size_t i = 0; i < system_setting_count(); i++)
            if (filed->values[i].given && resolve_setting_alias(setting_at(i), preset) == own)
                shape_add_overridden(&filed->shape, hidden = own->name,
                                     str("%.10g", filed->values[i].number), 0);
    }
    if (hidden)
        text_add(&filed->summary, "; the scenario overrides %s", hidden);
}

bool apply_system_setting_members(struct json *json, const cJSON *members, size_t own_count,
                                  struct deployed_file *filed, struct error *error)
{
    struct assignments all = {allocate((size_t)cJSON_GetArraySize(members), sizeof *all.items),
                              .own_count = own_count};
    for (const cJSON *member = members->child; member; member = member->next) {
        all.items[all.count] = parse_member(json, member);
        if (filed)
            record_hidden_value(filed, &all.items[all.count], preset_of(json));
        all.count++;
    }
    return apply_assignments(json, all, error);
}

bool is_size_setting(const char *preset, const char *name)
{
    for (const struct shape_key *key = shape_keys; key < shape_keys + countof(shape_keys); key++)
        if (key->kind == CLUE_EXPECTED && strcmp(key->name, name) == 0 && preset &&
            preset_find(preset) &&
            preset_has_row(key->systems, preset_find(preset)->name, INHERITS_SETTINGS))
            return true;
    return false;
}

static const struct broker_setting *find_broker_setting(const char *name)
{
    for (size_t i = 0; i < countof(broker_settings); i++)
        if (strcmp(broker_settings[i].name, name) == 0)
            return &broker_settings[i];
    return NULL;
}

const char *broker_setting_key(const char *name, const char *part)
{
    const struct broker_setting *setting = find_broker_setting(name);
    return setting && !setting->of_offsets && strcmp(setting->part, part) == 0 ? setting->key
                                                                               : NULL;
}

const char *broker_value_as_json(const char *name, const char *text)
{
    const struct broker_setting *setting = find_broker_setting(name);
    struct system_value value;
    return parse_value(setting, 0, text, &value) ? broker_number_as_json(setting, value.number)
                                                 : NULL;
}

bool check_settings_file_not_empty(const struct scenario *scenario, struct error *error)
{
    return !scenario->deployed_is_empty || refuse(error, "%s", scenario->deployed);
}

void scenario_ignore_unknown_facts(struct scenario *scenario)
{
    deallocate(scenario->unknown_facts);
    scenario->unknown_facts = NULL;
}

const char *broker_setting_for_key(const char *path, const char *value)
{
    const char *dot = strrchr(path, '.');
    bool never = value && strcmp(value, "\"0s\"") == 0;
    for (size_t i = 0; dot && i < countof(broker_settings); i++) {
        const struct broker_setting *setting = &broker_settings[i];
        if (starts_with(path, setting->part) && strcmp(dot + 1, setting->key) == 0 &&
            never == (setting->kind == VALUE_NEVER))
            return setting->name;
    }
    return NULL;
}

const char *broker_setting_advice(const char *name)
{
    for (size_t i = 0; i < countof(broker_settings); i++) {
        const struct broker_setting *setting = &broker_settings[i];
        if (strcmp(setting->name, name) != 0)
            continue;
        if (strcmp(setting->part, "topics") == 0)
            return str("set \"%s\" in %s", setting->key,
                       setting->of_offsets ? "a topic named __consumer_offsets" : "the topic");
        return str("write \"%s\": {\"%s\": TIME} at the top level%s", setting->part, setting->key,
                   IF(setting->kind == VALUE_NEVER, " (\"0s\" disables it)"));
    }
    return "";
}

const char *settings_block_hint(const cJSON *block)
{
    struct strs hints = {0};
    for (const cJSON *inner = block->child; inner && inner->string; inner = inner->next) {
        const char *advice = broker_setting_advice(inner->string);
        strs_add(&hints, IF(*advice, "; for %s, %s", inner->string, advice));
    }
    return str("%s" TERMINAL_HINT("; cluster.raft.settings takes the path of a configuration file"),
               hints.count ? strs_join(hints, "")
                           : "; options belong in cluster.raft, elector or topics");
}
