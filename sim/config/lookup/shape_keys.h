/* The keys with which a system's files state the cluster's shape. */
#ifndef SIM_CONFIG_LOOKUP_SHAPE_KEYS_H
#define SIM_CONFIG_LOOKUP_SHAPE_KEYS_H

#include "sim/config/lookup/shape.h"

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
    const char *within; /* a section of the system's own that holds the key, or NULL */
    /* CLUE_MEMBERS: shown if the list has fewer than three members. CLUE_ZONE: why the value is
     * not the name of a zone. */
    const char *note;
    /* CLUE_NUMBER: */
    enum shape_part part;
    uint32_t by_default;
    /* CLUE_REPLICAS: */
    unsigned roles;    /* 0: the servers vote */
    const char *needs; /* the section beside the key that must be enabled; "": its own section */
    bool is_fallback;  /* any other count of these roles replaces it */
};

#endif
