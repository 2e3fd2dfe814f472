/* Reads Raft settings from a real system's configuration file.
 *
 * "raft": {"preset": "etcd-3.5", "settings": "deploy/etcd.yaml"} searches the file for the settings
 * of the preset's system (systems/systems.def). sim/config/syntax parses the file,
 * sim/config/lookup finds the effective values, and this module puts them into the scenario. */
#ifndef SIM_SCENARIO_DEPLOYED_H
#define SIM_SCENARIO_DEPLOYED_H

#include "sim/base/json.h"
#include "sim/config/lookup/shape.h"
#include "sim/scenario/filed_clients.h"
#include "sim/scenario/system_settings.h"

/* The flag --settings FILE is stored like the override --set cluster.raft.settings=FILE. This is
 * the text before FILE. */
#define SETTING_DEPLOYED DEPLOYED_KEY "="
#define DEPLOYED_KEY "cluster.raft.settings"

struct deployed_file {
    struct text summary;  /* such as "etcd.yaml: election-timeout = 5000 (line 3)" */
    struct text settings; /* the same without the cluster's facts */
    struct text unknown;  /* the facts that the scenario must give, and how; see deployed_shape.h */
    char image[SENTENCE_SIZE]; /* the part of the summary about the servers' image, or empty */
    bool has_version;
    /* The file is not the system's. This is allowed only if the command line names the file. */
    bool is_empty;
    bool is_unused; /* no file gave anything to the simulation */
    struct filed_clients clients;
    struct cluster_shape shape;
    const char *group_size_key; /* see group_size_apply; set even without a file */
    struct system_value values[SYSTEM_SETTINGS_MAX];
    uint32_t lines[SYSTEM_SETTINGS_MAX]; /* of the values that are given */
    /* An input, or NULL: the same file as it was read for the preset before an upgrade. The file is
     * refused if one of those settings is no longer found. */
    const struct deployed_file *before_upgrade;
    /* An input, or NULL: the scenario's own "settings", which a flag has replaced. They still apply
     * if the flag names only clients' files. */
    const cJSON *replaced;
};

void deployed_file_close(struct deployed_file *found);

/* Replaces cluster.raft.settings, the path of a real system's configuration file, with the Raft
 * options that the file sets, so that the scenario is self-contained. Does nothing if the scenario
 * names no file. Stores what was read in `found`, unless that is NULL. Returns false and sets
 * `error` if the file is invalid. */
bool settings_file_apply(struct json *json, struct deployed_file *found, struct error *error);
/* Replaces cluster.raft.settings with the Raft options that the file sets. Also copies the file's
 * values to `values`, which may be NULL. `more_files` is
 * NULL, or a NULL-terminated list of paths that override the first. */
bool settings_file_apply_and_extract(struct json *json, const char *const *more_files,
                                     struct system_value values[SYSTEM_SETTINGS_MAX],
                                     struct deployed_file *found, struct error *error);

/* Returns true if a --set argument is NAME=VALUE or cluster.raft.NAME=VALUE, where NAME is a real
 * system's setting (election-timeout) rather than one of raftsim's options (election_ticks). */
bool assigns_system_setting(const struct json *json, const char *argument);
/* Applies --set overrides that name a real system's settings, such as election-timeout=2000.
 * `positions` are their indexes in json->settings. All other settings keep the scenario's values.
 * The summary of `filed`, which may be NULL, names the file's settings that are overridden.
 * Returns false and sets `error` if an override is refused. */
bool apply_system_setting_overrides(struct json *json, const uint32_t *positions, uint32_t count,
                                    struct deployed_file *filed, struct error *error);

/* Returns a string, number or boolean as --set would give it, and NULL for any other value. */
const char *scalar_text(const cJSON *value);
/* Returns true if this member of cluster.raft is a setting of the preset's system. */
bool is_system_setting_member(const struct json *json, const cJSON *member);
/* Returns the options (enum option_bit) that such a member controls; 0 for a broker setting. */
uint32_t options_of_member(const struct json *json, const cJSON *member);
/* Returns the setting that is both the heartbeat interval and the tick of the preset's system, such
 * as etcd's heartbeat-interval, or NULL. The scenario must have a preset. */
const char *tick_setting_name(const struct json *json);
/* Returns true if the --set argument gives cluster.raft.heartbeat a time, and the system has such a
 * setting. apply_system_setting_overrides takes the argument for that setting. */
bool assigns_tick_as_heartbeat(const struct json *json, const char *argument);
/* Applies such members, which were moved to `members`, as --set does. But a broker setting does not
 * replace any of the scenario's first `own_count` values. `filed`, which may be NULL, is the file
 * that the members override. */
bool apply_system_setting_members(struct json *json, const cJSON *members, size_t own_count,
                                  struct deployed_file *filed, struct error *error);
/* Returns true if the preset's system has a setting of this name whose value is the number of
 * voters, such as bootstrap_expect. `preset` may be NULL. */
bool is_size_setting(const char *preset, const char *name);
/* Returns the key that a broker setting has in a topic ("topics") or in "elector", or NULL. */
const char *broker_setting_key(const char *name, const char *part);
/* Returns that key's value in JSON, "" if the value needs no key, or NULL if it is invalid. */
const char *broker_value_as_json(const char *name, const char *text);

struct scenario;
/* Fails if the scenario's settings file has no known setting, because a CI check would then test
 * only the defaults. */
bool check_settings_file_not_empty(const struct scenario *scenario, struct error *error);

/* For commands that judge only a change. They compare the unknown facts of the two sides. */
void scenario_ignore_unknown_facts(struct scenario *scenario);

/* Fails if the scenario names an unknown preset. A real system's settings can be interpreted only
 * if the preset says which system they are for. */
bool check_preset_is_known(struct json *json, struct error *error);

/* Returns the Kafka setting that gives a key, such as "elector.timeout", this JSON value; or NULL.
 * `value` may be NULL. */
const char *broker_setting_for_key(const char *path, const char *value);

/* Says which scenario key to set for this Kafka broker setting. Returns "" for any other name. */
const char *broker_setting_advice(const char *name);

/* Returns a hint that says where a misplaced "settings", and each setting in it, belongs. */
const char *settings_block_hint(const cJSON *block);

#endif
