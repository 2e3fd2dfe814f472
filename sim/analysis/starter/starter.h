/* Generates a scenario for each standard fault, for a cluster that flags and a settings file
 * describe. `new` prints one of these scenarios; `test --preset` and `compare --preset` run all of
 * them. */
#ifndef SIM_ANALYSIS_STARTER_STARTER_H
#define SIM_ANALYSIS_STARTER_STARTER_H

#include "sim/analysis/starter/zones.h"
#include "sim/base/json.h"
#include "sim/config/lookup/shape.h"
#include "sim/scenario/leader_changes.h"
#include "sim/scenario/system_settings.h"

/* ---- the cluster (cluster.c) ---- */

enum starter_property {
    STARTER_VOTERS,
    STARTER_BROKERS,
    STARTER_REPLICAS,
    STARTER_MIN_ISR,
    STARTER_OFFSETS_REPLICAS,
    STARTER_ZONES,
    STARTER_RTT,
    STARTER_DISK,
    STARTER_TIMERS,
    STARTER_PROPERTIES
};

struct starter_origin {
    enum { STARTER_ASSUMED, STARTER_FROM_FLAG, STARTER_FROM_FILE } kind;
    const char *source; /* the flag or the unescaped path; NULL if assumed */
    uint32_t line;      /* 0 if the value has no single line */
    /* Set if the value is assumed because the settings file gave only a bound or an unreadable
     * value. Otherwise NULL. */
    const struct shape_fact *unclear;
};

#define STARTER_RTT_NS (2 * NS_PER_MS)

/* Describes the cluster for which scenarios are generated. The struct owns no memory, so it can
 * be copied. */
struct starter {
    const struct preset *preset;
    uint64_t nodes, brokers; /* brokers: 0 unless the preset is Kafka's */
    bool combined;           /* the first brokers are also the controllers */
    uint64_t replicas, min_isr, offsets_replicas;
    struct zones zones;
    const char *rtt, *fsync;      /* histogram buckets from --metrics, or NULL */
    struct system_setup setup;    /* the preset's options, with the user's settings */
    const cJSON *topic, *elector; /* Kafka: the keys that --settings gives them, or NULL */
    const cJSON *objectives;      /* from --objective, or NULL */
    struct starter_origin origins[STARTER_PROPERTIES];
    const char *file;             /* the argument of --settings, or NULL */
    const char *settings_summary; /* what was read from --settings, escaped; or NULL */
    const char *flags;            /* the quoted flags with which `new` describes this cluster */
    /* The cluster that this one is compared with, or NULL. Faults are timed to suit both
     * clusters. */
    const struct starter *other;

    /* Only `new` sets these. */
    bool follows;     /* the scenario refers to `file` instead of copying its values */
    const char *name; /* if NULL, it is named after preset and fault */
    /* Leader changes measured on a real cluster. If there are any, the scenario is a long run
     * without faults. */
    struct leader_changes changes;
};

struct starter_fact {
    enum starter_property property;
    const char *name; /* for example "voters" */
    char value[200];  /* for example "3" */
    struct starter_origin origin;
};
/* Lists the cluster's properties, such as voters and zones, with their values and origins.
 * Returns their number. */
size_t starter_list_properties(const struct starter *given,
                               struct starter_fact facts[STARTER_PROPERTIES]);
/* Adds where a value came from, such as "etcd.yaml:3", "--nodes" or "assumed". If the settings
 * file gave an unusable value, also adds why. */
void starter_add_origin(struct text *text, const struct starter_origin *origin);

/* Returns a cluster of the same system with default settings, the default network, and enough
 * voters, brokers and replicas. Every fault that applies to `given` applies to the result too. The
 * result has no objectives and no flags. */
struct starter starter_reference_cluster(const struct starter *given);
/* Returns true if the cluster has fewer than three voters, brokers or replicas, or too few
 * voters to survive the loss of one of three or more zones. */
bool starter_lacks_redundancy(const struct starter *given);
/* Returns `given` with the numbers of voters, brokers and replicas that `shape` has. */
struct starter starter_with_sizes_of(const struct starter *given, const struct starter *shape);
/* Returns the number of voters in a zone. The first zone is the largest. */
uint64_t starter_zone_voters(const struct starter *given, uint64_t zone);

/* ---- the standard faults (rows.c) ---- */

struct starter_row {
    char name[48];       /* the argument for --fault, such as "crash" or "zone:eu" */
    char title[64];      /* for example "leader crashes" */
    const char *why_not; /* why the row cannot be tested on this cluster; NULL if it can */
    const struct starter_fault *fault;
    uint64_t zone; /* for a fault with one row per zone */
};

enum { STARTER_ROWS_MAX = 24 + ZONES_MAX };
/* Lists the standard faults, including those that cannot be tested on this cluster. Returns
 * their number. */
size_t starter_list_faults(const struct starter *given, struct starter_row rows[STARTER_ROWS_MAX]);
/* Finds the fault that --fault names. Fails if it is unknown or cannot be tested on this
 * cluster. */
bool starter_find_fault(const struct starter *given, const char *name, struct starter_row *row,
                        struct error *error);
/* Returns the default number of seeds per fault, for commands that run all standard faults. */
uint64_t starter_seeds_per_fault(const struct starter *given);
/* Adds "PROGRAM new --preset ... --fault NAME", quoted for a shell. */
void starter_add_command(struct text *text, const char *program, const struct starter *given,
                         const struct starter_row *row);

/* ---- the scenario of one fault (write.c) ---- */

enum starter_use {
    STARTER_TO_TEST, /* has only the user's objectives, and excuses no harm */
    STARTER_TO_EDIT, /* suggests objectives if the user gave none, and names the schema */
};
/* Adds the scenario's text. Returns false if the cluster's values make no valid scenario. */
bool starter_write(struct text *text, const struct starter *given, const struct starter_row *row,
                   enum starter_use use, struct error *error);
/* Returns the suggested objective for failovers, or 0 if there is none. */
uint64_t starter_failover_limit_ns(const struct starter *given, const struct starter_row *row);

#endif
