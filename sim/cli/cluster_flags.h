/* Defines the flags that describe a cluster without a scenario, for `new`, `test` and `compare`. */
#ifndef SIM_CLI_CLUSTER_FLAGS_H
#define SIM_CLI_CLUSTER_FLAGS_H

#include "sim/cli/shared_flags.h"
#include "sim/scenario/deployed.h"
#include "sim/study/starter/described.h"

/* A field is 0 or NULL if its flag was not given. */
struct cluster_flags {
    const struct preset *preset;
    const struct preset_alias *alias; /* by which --preset named it */
    uint64_t nodes, brokers, replicas, min_isr, together;
    struct zone_counts nodes_per_zone, brokers_per_zone; /* `nodes` and `brokers` are their sums */
    const char *const *more_files;  /* the arguments of --settings after the first, then NULL */
    const struct settings *changes; /* --set, of which only the model's keys are used; or NULL */
    const char *arbiters, *storage, *zones, *rtt, *metrics, *client;
    uint64_t client_timeout_ns;
    const char *own[SYSTEM_SETTINGS_MAX]; /* values of flags such as --election-timeout */
    struct given_size {
        const char *key;
        uint64_t value;
    } group_size; /* from a flag such as --max-replicas */
    /* True for `raftsim new`, which writes a scenario for the user to edit. A Raft cluster then
     * defaults to five voters instead of three. */
    bool to_edit;
    bool needs_zones; /* assume three zones unless a flag or the file gives a number */
    /* True when two settings files are compared. A file without any known setting is then accepted,
     * because the change under test may add the first setting or remove the last. */
    bool has_two_files;
};

struct settings;
/* Returns the size of a Raft group that --set or the system's own flag gives; it is 0 if none does.
 * There must be a preset. `changes` may be NULL. */
struct given_size find_given_size(const struct cluster_flags *flags,
                                  const struct settings *changes);

bool take_preset(void *field, const char *argument, struct error *error);
/* `field` is the whole struct cluster_flags. */
bool take_node_counts(void *field, const char *argument, struct error *error);
bool take_broker_counts(void *field, const char *argument, struct error *error);

/* Defines one flag. `at` is the offset of struct cluster_flags within the command's flags. */
#define CLUSTER_ROW(name, argument, help, take, at)                                                \
    FLAG_ROW(#name, argument, help, take, (at) + offsetof(struct cluster_flags, name),             \
             REPEAT_REPLACES)
#define FLAG_PRESET(at, help) CLUSTER_ROW(preset, "NAME", help, take_preset, at)
#define FLAGS_CLUSTER(at)                                                                          \
    FLAG_ROW("nodes", "N", "voters or controllers: a number, or one per zone (2+2+1)",             \
             take_node_counts, at, REPEAT_REPLACES),                                               \
        CLUSTER_ROW(arbiters, "N", "how many of the voters store no data, as in MongoDB",          \
                    take_text, at),                                                                \
        FLAG_ROW("brokers", "N",                                                                   \
                 "number of brokers, or one per zone; Chronik has topics only with this flag",     \
                 take_broker_counts, at, REPEAT_REPLACES),                                         \
        CLUSTER_ROW(replicas, "N", "replication factor of the topics", take_count, at),            \
        FLAG_ROW("min-isr", "N", "min.insync.replicas of the topics", take_count,                  \
                 (at) + offsetof(struct cluster_flags, min_isr), REPEAT_REPLACES),                 \
        CLUSTER_ROW(                                                                               \
            zones, "N|NAMES",                                                                      \
            "spread the nodes over N zones, or over named ones such as us-east,eu-west,ap-south",  \
            take_text, at),                                                                        \
        CLUSTER_ROW(storage, "KIND",                                                               \
                    "persistent (default), or ephemeral: a replaced pod loses its disk",           \
                    take_text, at),                                                                \
        CLUSTER_ROW(together, "N",                                                                 \
                    "how many nodes share a host, or may be evicted at once; default: 1",          \
                    take_count, at),                                                               \
        CLUSTER_ROW(rtt, "TIMES",                                                                  \
                    "median round-trip time between nodes or zones; default: 2ms. To give one "    \
                    "per pair of zones, list them in the order a-b, a-c, b-c, or name them, as "   \
                    "in a:b=30ms,b:c=100ms,a:c=70ms",                                              \
                    take_text, at),                                                                \
        CLUSTER_ROW(client, "KIND",                                                                \
                    "how the client chooses a node: rotate (through all), one (only the first) "   \
                    "or leader; default: usual, as the system's own client does, or leader for "   \
                    "your own library",                                                            \
                    take_text, at),                                                                \
        FLAG_ROW("client-timeout", "TIME",                                                         \
                 "the deadline of the client's requests; default: 5s, or 60s for Vault",           \
                 take_duration, (at) + offsetof(struct cluster_flags, client_timeout_ns),          \
                 REPEAT_REPLACES)
#define FLAG_CLUSTER_METRICS(at)                                                                   \
    CLUSTER_ROW(metrics, "FILE",                                                                   \
                "take round trips and disk times from etcd's /metrics, saved as FILE", take_text,  \
                at)

/* Moves the flags that are specific to the preset's system, such as --election-timeout, from argv
 * into `flags`. Fails if one has an invalid value. Call this before flags_read. Does nothing if
 * neither --preset nor flags->preset names a preset. */
bool cluster_flags_extract_system_flags(struct cluster_flags *flags, int *argc, char **argv,
                                        struct error *error);
/* Returns false and sets `error` if a flag such as --nodes was given without --preset. */
bool check_cluster_flags_have_preset(const struct cluster_flags *flags, struct error *error);

/* Holds the cluster that the flags and the settings file describe, for generating scenarios. */
struct resolved_cluster {
    /* The description: sizes, settings and latencies. It points into the fields below. */
    struct cluster_spec cluster_spec;
    struct deployed_file found; /* what was read from the settings file */
    struct system_setup filed;  /* in a comparison: without flags such as --election-timeout */
    const struct cluster_shape *other; /* in a comparison: what the other side's file states */
    bool beside_library;               /* in a comparison: B runs a user's library */
    bool is_borrowed[SPEC_PROPERTIES]; /* assumed to equal the other side's */
    bool is_replaced[SHAPE_PARTS];     /* a flag replaces the files' count */
    bool has_given_model;              /* --set chooses the preset or the version */
    struct json deployed, objectives;
    struct strs models; /* the arguments of --set that override the image */
    /* Only cluster_resolve_from_scenario fills these. */
    struct described_cluster described;
    struct settings other_changes; /* for standard_request.settings: objectives, code, --strict */
};

/* Works out the cluster's size and settings from the flags and a settings file; flags override the
 * file. Only the --objective entries of `changes` are used. `file` and `changes` may be NULL, and
 * must outlive `cluster`. The caller must close `cluster`, even after a failure. */
bool cluster_resolve_from_flags(struct resolved_cluster *cluster, const struct cluster_flags *flags,
                                const char *file, const struct settings *changes,
                                struct error *error);
/* The two steps of cluster_resolve_from_flags. A comparison sets `other` between them. */
bool cluster_read_settings(struct resolved_cluster *cluster, const struct cluster_flags *flags,
                           const char *file, struct error *error);
bool cluster_resolve_facts(struct resolved_cluster *cluster, const struct cluster_flags *flags,
                           const struct settings *changes, struct error *error);
/* Call this between the two steps too. An unknown patch must not make two compared clusters differ,
 * so a cluster that has one keeps its preset and takes a version that matches the other's. */
void cluster_match_unknown_patch(struct resolved_cluster *cluster,
                                 const struct resolved_cluster *other);
/* Takes the cluster of a scenario, after `changes`, which may be NULL. `cluster` must not be moved.
 * The caller closes it, even after a failure. */
bool cluster_resolve_from_scenario(struct resolved_cluster *cluster, const char *file,
                                   const struct settings *changes, struct error *error);
/* The same, but `changes` may also edit the scenario's own faults. With `as_saved`, takes the
 * cluster that the scenario's baseline was saved with. */
bool cluster_read_scenario(struct resolved_cluster *cluster, const char *file, bool as_saved,
                           const struct settings *changes, struct error *error);
/* The last step of resolving a scenario's cluster: takes the objectives and the user's library. */
bool cluster_resolve_request(struct resolved_cluster *cluster, const struct settings *changes,
                             struct error *error);
/* Takes --client and --client-timeout. */
bool cluster_resolve_client(struct cluster_spec *cluster_spec, const struct cluster_flags *flags,
                            struct error *error);
void resolved_cluster_close(struct resolved_cluster *cluster);
/* Returns true if the argument of --set chooses the preset or the version. */
bool setting_chooses_model(const char *item);
/* Returns the file given with --settings, or NULL. */
const char *settings_flag_file(const struct settings_flag *flag);

#endif
