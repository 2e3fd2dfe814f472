/* Describes the configuration keys that give a cluster's size and layout, such as etcd's
 * initial-cluster. */
#ifndef SIM_CONFIG_LOOKUP_SHAPE_KEYS_H
#define SIM_CONFIG_LOOKUP_SHAPE_KEYS_H

#include "sim/config/lookup/shape.h"

enum clue_kind {
    CLUE_MEMBERS,  /* a list of all voters */
    CLUE_EXPECTED, /* the initial number of voters; more may join */
    CLUE_JOIN,     /* the addresses of some voters */
    CLUE_FOUNDS,   /* this server starts a cluster that others may join */
    CLUE_NUMBER,   /* the number that shape_key.part names */
    CLUE_REPLICAS, /* how many servers a chart or an operator starts */
    CLUE_ROLES,
    CLUE_SERVER, /* only a server has this key, unless its value is false */
    CLUE_ZONE,
    CLUE_CLUSTER, /* a name that all servers of one cluster share */
    /* A key that makes the voters uncountable, for the reason in `note`. If `needs` is set, only a
     * section whose first key differs from `needs` has that effect, such as a Vault `storage` other
     * than "raft". */
    CLUE_DOUBT
};

enum { SERVER_VOTES = 1, SERVER_IS_BROKER = 2, SERVER_IS_BOTH = 3 };

struct shape_key {
    const char *systems, *name;
    enum clue_kind kind;
    /* The paths under which the key takes effect, such as "/server/ha", or "/Kafka" for a resource
     * of that kind. A path omits "spec", "values" and the system's name. If NULL, the key takes
     * effect wherever the system's settings do. */
    const char *paths;
    const char *within; /* a section of the system's own that holds the key, or NULL */
    /* For CLUE_MEMBERS, a caveat shown if the list has fewer than three members. For CLUE_ZONE, the
     * reason why the value is not the name of a zone. */
    const char *note;
    /* For CLUE_NUMBER only: */
    enum shape_part part;
    uint32_t by_default;
    /* For CLUE_REPLICAS only: */
    unsigned roles; /* SERVER_* bits; 0 means SERVER_VOTES */
    /* A sibling section that must be enabled. With "", only the key's own section must be
     * enabled. */
    const char *needs;
    bool is_fallback; /* used only if no other key counts servers with these roles */
};

#endif
