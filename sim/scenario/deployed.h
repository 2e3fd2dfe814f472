/* Raft settings taken from the file with which a real system is deployed.
 *
 * "raft": {"preset": "etcd-3.5", "settings": "deploy/etcd.yaml"} looks for the names that the users
 * of the preset's system set (systems/systems.def). sim/config/syntax parses the
 * file, sim/config/lookup finds the values that are in force, and this module puts them into the
 * scenario. */
#ifndef SIM_SCENARIO_DEPLOYED_H
#define SIM_SCENARIO_DEPLOYED_H

#include "sim/base/json.h"
#include "sim/config/lookup/shape.h"
#include "sim/scenario/system_settings.h"

/* How the change begins that --settings FILE makes. */
#define SETTING_DEPLOYED DEPLOYED_KEY "="
#define DEPLOYED_KEY "cluster.raft.settings"

struct deployed_file {
    struct text summary; /* "etcd.yaml: election-timeout = 5000 (line 3)" */
    bool is_empty;       /* it has no known setting; only the command line may name such a file */
    struct cluster_shape shape;
};

/* Replaces cluster.raft.settings by the raft options that it stands for, so that the scenario's
 * text says all. `found` (or NULL) gets what was read. False: `error` says what is wrong there. */
bool deployed_read(struct json *json, struct deployed_file *found, struct error *error);
/* The same. `values` (or NULL) gets the file's value of each setting that it does not have yet. */
bool deployed_read_values(struct json *json, struct system_value values[SYSTEM_SETTINGS_MAX],
                          struct deployed_file *found, struct error *error);

/* Reads only the shape that a file states, without a scenario. */
bool deployed_read_shape(const char *preset, const char *file, struct cluster_shape *shape,
                         struct error *error);

/* Is the change NAME=VALUE or cluster.raft.NAME=VALUE, where NAME is a system's own name of a
 * setting and no raft option? */
bool deployed_is_named(const struct json *json, const char *item);
/* Makes such changes, which have these positions in json->settings. The system's other settings
 * keep the values that the scenario gives them. False: `error` says which is refused, and why. */
bool deployed_set(struct json *json, const uint32_t *positions, uint32_t count,
                  struct error *error);

struct scenario;
/* False: its settings file has no known setting, so a gate would test only the defaults. */
bool deployed_check_found(const struct scenario *scenario, struct error *error);

/* Refuses an unknown preset, without which a system's settings cannot be interpreted. */
bool deployed_check_preset(const struct json *json, struct error *error);

#endif
