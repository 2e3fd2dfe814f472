/* Reads the cluster of a scenario, so that the standard faults can be added to it. Every valid
 * scenario has one. struct cluster_spec holds the facts that the faults are planned from, and
 * struct spec_source the scenario's own nodes and keys, which each fault's scenario keeps. */
#ifndef SIM_STUDY_STARTER_DESCRIBED_H
#define SIM_STUDY_STARTER_DESCRIBED_H

#include "sim/scenario/scenario.h"
#include "sim/study/starter/starter.h"

struct listed_node {
    const char *name;
    uint64_t zone; /* an index into spec_source.zones, or NO_ZONE */
};
#define NO_ZONE UINT64_MAX

struct node_list {
    struct listed_node *items;
    size_t count;
};

struct spec_source {
    /* The scenario's keys about its cluster, without the lists of members. "clients" has each
     * distinct client once, without its schedule. */
    cJSON *keys;
    struct node_list voters, brokers, learners; /* the groups of zone_of_node */
    struct strs zones;    /* of which the cluster_spec has the first ZONES_MAX */
    const cJSON *offsets; /* the offsets topic in `keys`, or NULL if the scenario has none */
    uint32_t offsets_min_isr;
    const char *file, *name; /* unescaped */
    const char *disk;        /* in words */
    const char *carried;     /* the keys that no property of the description shows */
    const char *omitted;     /* what belongs to the scenario's own story, and is not used */
};

/* Must not be moved or outlive the scope of its strings. */
struct described_cluster {
    struct cluster_spec spec;
    struct spec_source source;
    struct cluster_shape *shape;
};

/* ---- from_scenario.c ---- */

/* `shape` is what the scenario's settings files state, or NULL. The caller closes `cluster`. */
void describe_cluster(struct described_cluster *cluster, const struct scenario *scenario,
                      const struct cluster_shape *shape);
void described_cluster_close(struct described_cluster *cluster);

/* ---- source.c ---- */

/* Fills all but the lists of nodes. `unused` are the nodes that are left out. */
void spec_source_read(struct spec_source *source, const struct scenario *scenario,
                      const struct raft_set *unused);
/* Returns true if the texts of two scenarios have the same cluster and clients' settings. */
bool scenarios_have_same_cluster(const char *one, const char *other);

/* The changes of a command line, such as --set, by what they concern. */
struct cluster_changes {
    struct settings of_cluster; /* these apply to the scenario before it is described */
    struct settings of_faults;  /* objectives, --strict, limits and the user's code */
};
/* `changes` may be NULL. */
struct cluster_changes split_cluster_changes(const struct settings *changes);

/* The top-level keys that describe the machines. */
#define HARDWARE_KEYS STRS("network", "disk", "clock", "invented_delays")
/* Returns the keys of these in which the scenarios of two clusters differ. */
struct strs list_changed_hardware(const struct cluster_spec *a, const struct cluster_spec *b);

#endif
