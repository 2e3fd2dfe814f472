/* The places in a file that say something about the cluster's shape. The walk finds them by a table
 * of keys, servers.c counts the servers that the file deploys, and clues.c derives the shape. */
#ifndef SIM_CONFIG_LOOKUP_CLUES_H
#define SIM_CONFIG_LOOKUP_CLUES_H

#include "sim/config/lookup/shape.h"
#include "sim/config/lookup/walk.h"

enum clue_kind {
    CLUE_MEMBERS,  /* a list of all voters */
    CLUE_EXPECTED, /* how many voters found the cluster; more may join */
    CLUE_JOIN,     /* the addresses of some voters */
    CLUE_FOUNDS,   /* this server starts a cluster that others may join */
    CLUE_NUMBER,   /* the value of `part` */
    CLUE_REPLICAS, /* how many servers a chart or an operator starts */
    CLUE_ROLES,
    CLUE_SERVER, /* only a server has this key, unless its value is false */
    CLUE_ZONE,
    CLUE_CLUSTER, /* a name that all servers of one cluster share */
    CLUE_DOUBT    /* the voters cannot be counted (`note` says why), unless it contains `needs` */
};

enum { SERVER_VOTES = 1, SERVER_IS_BROKER = 2, SERVER_IS_BOTH = 3 };

struct shape_key {
    const char *systems, *name;
    enum clue_kind kind;
    /* The paths under which the key counts, such as "/server/ha", or "/Kafka" for a resource of
     * that kind. A path omits "spec", "values" and the system's name. NULL: wherever settings
     * count. */
    const char *paths;
    const char *note; /* CLUE_MEMBERS: shown if the list has fewer than three members */
    /* CLUE_NUMBER: */
    enum shape_part part;
    uint32_t by_default;
    /* CLUE_REPLICAS: */
    unsigned roles;    /* 0: the servers vote */
    const char *needs; /* the section beside the key that must be enabled; "": its own section */
    bool is_fallback;  /* any other count of these roles replaces it */
};

struct clue {
    const struct shape_key *key;
    struct mention mention;
    bool is_ignored; /* by the system, or it belongs to another program */
};

/* The servers that a file deploys. */
struct server_count {
    struct shape_fact voters, brokers, combined;
    bool may_be_one_host; /* the file may start only this host's share of a larger cluster */
};

struct server_count servers_count(const struct outline_walk *walk);
/* `is_whole`: the file is a server's whole configuration, so omitted keys have their defaults. */
void clues_to_shape(const struct outline_walk *walk, bool is_whole, struct cluster_shape *shape);

/* Is the clue under one of its key's paths, and in no section that is disabled? */
bool clue_is_in_place(const struct outline_walk *walk, const struct clue *clue);
/* Returns 0 if the value names no role, as a variable does. */
unsigned mention_roles(const struct mention *mention);
struct shape_fact mention_fact(const struct mention *mention, uint32_t value);
struct shape_fact mention_number(const struct outline_walk *walk, const struct mention *mention);
__attribute__((format(printf, 2, 3))) struct shape_fact fact_unreadable(struct shape_fact fact,
                                                                        const char *format, ...);

#endif
