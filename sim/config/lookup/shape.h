/* A cluster's shape is its numbers of voters, brokers, zones and replicas, as a settings file
 * states them. A shape owns no memory, and {0} is an empty one. */
#ifndef SIM_CONFIG_LOOKUP_SHAPE_H
#define SIM_CONFIG_LOOKUP_SHAPE_H

#include "sim/base/text.h"

enum shape_part {
    SHAPE_VOTERS,   /* for Kafka, the controllers */
    SHAPE_BROKERS,  /* including those that are also controllers */
    SHAPE_COMBINED, /* 1: the controllers are also brokers; 0: they are separate */
    SHAPE_ZONES,    /* zones or racks */
    SHAPE_REPLICAS,
    SHAPE_MIN_ISR,
    SHAPE_OFFSETS_REPLICAS,
    SHAPE_PARTS
};

enum shape_state {
    SHAPE_NOT_STATED,
    SHAPE_STATED,
    /* The system's default applies, because the file holds all of a server's settings and omits the
     * key. `line` is 0. */
    SHAPE_DEFAULT,
    SHAPE_AT_LEAST,  /* the value is only a lower bound, as a list of addresses to join is */
    SHAPE_UNREADABLE /* a template, a variable or a contradiction; there is no value */
};

/* One number of a cluster's shape, such as its voters, with the key and line that it comes from. */
struct shape_count {
    enum shape_state state;
    uint32_t value; /* may be more than raftsim can simulate */
    uint32_t line;
    char key[64];
    /* Why the value is unreadable, such as "depends on a variable". Messages print this after the
     * key. For a readable value, this holds a caveat or is empty. */
    char why[120];
    uint64_t hash;      /* a hash of the value's text */
    bool is_overridden; /* the scenario uses `simulated` instead of `value` */
    uint32_t simulated;
};

enum { UNSIMULATED_MAX = 64 };

struct unsimulated_setting {
    char key[80], value[80]; /* long ones are shortened */
    uint32_t line;
    bool is_accepted;
    uint32_t count;        /* how often the file sets the key */
    uint64_t hash;         /* the sum of the hashes of those values */
    bool is_replica_count; /* the key gives a number of replicas */
    /* A file may set such a key several times, such as once per topic, so two files are compared by
     * totals. `replica_total` adds up the values. `missing_replicas` adds up how far each value is
     * below three, which raftsim takes as the safe number of replicas. */
    uint64_t replica_total, missing_replicas;
};

struct cluster_shape {
    char file[256];
    uint64_t digest; /* a hash of the file's text */
    struct shape_count facts[SHAPE_PARTS];
    /* Settings that seem to affect elections or replication, but are not simulated. */
    struct unsimulated_setting unsimulated[UNSIMULATED_MAX];
    uint32_t unsimulated_count;
};

/* Returns true if the exact count (of voters, for example) is known, from the file or by
 * default. */
static inline bool shape_count_is_known(const struct shape_count *count)
{
    return count->state == SHAPE_STATED || count->state == SHAPE_DEFAULT;
}

/* Appends the numbers of voters, brokers, zones and replicas with their sources, as in "; 3 voters
 * (initial-cluster, line 4)". Leaves out min.insync.replicas and offsets.topic.replication.factor,
 * because they are listed as settings. */
void shape_describe_sizes(const struct cluster_shape *shape, struct text *text);
/* Records a setting that is not simulated. `value` may be NULL. */
void shape_add_unsimulated(struct cluster_shape *shape, const char *key, const char *value,
                           uint32_t line);

enum shape_comparison {
    SHAPE_ANY_DIFFERENCE,
    /* Leaves out safe changes: a new "at least N" servers with N above both the old count and 2, a
     * higher replica count in a setting that is not simulated, and min.isr raised to 2 while no
     * such replica count is below three. */
    SHAPE_RISKS_ONLY,
    SHAPE_OTHER_DIFFERENCES /* the differences that are no risks */
};
/* Appends the differences between two files that the simulation does not reflect, as in
 * "replica.fetch.wait.max.ms (500 to 900) on line 7". Returns their number. */
uint32_t shape_add_differences(const struct cluster_shape *a, const struct cluster_shape *b,
                               enum shape_comparison comparison, struct text *text);
/* Makes a change to the dangerous setting `name` count as an other difference. Call it on the
 * changed shape, or on both. Fails if the name is unknown. */
bool shape_accept_change(struct cluster_shape *shape, const char *name, struct error *error);

#endif
