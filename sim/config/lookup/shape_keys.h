/* Describes the configuration keys that give a cluster's numbers of servers, zones and replicas,
 * such as etcd's initial-cluster. */
#ifndef SIM_CONFIG_LOOKUP_SHAPE_KEYS_H
#define SIM_CONFIG_LOOKUP_SHAPE_KEYS_H

#include "sim/config/lookup/shape.h"

enum clue_kind {
    CLUE_MEMBERS,  /* a list of all voters */
    CLUE_EXPECTED, /* the initial number of voters; more may join */
    CLUE_JOIN,     /* the addresses of some voters */
    CLUE_FOUNDS,   /* this server starts a cluster that others may join */
    CLUE_REJOINS,  /* if it is "existing", the other voters need not be listed */
    CLUE_NUMBER,   /* a plain number, such as the replication factor; see shape_key.part */
    CLUE_REPLICAS, /* how many servers a chart or an operator starts */
    CLUE_GROUP,    /* the voters of each Raft group, in a system that has many */
    CLUE_ROLES,
    CLUE_SERVER, /* only a server has this key, unless its value is false */
    CLUE_ZONE,
    CLUE_CLUSTER,   /* a name that all servers of one cluster share */
    CLUE_DATA,      /* the data directory */
    CLUE_PERSISTS,  /* if it is false, a chart keeps the servers' data on an emptyDir */
    CLUE_CLUSTERED, /* if it is false, a chart starts one server */
    CLUE_USES_RAFT, /* if it is false, the servers do not use Raft; `note` says why */
    CLUE_HA_CHART,  /* the "server" section of Vault's chart, which selects one of several modes */

    /* A key that shows that the server does not use Raft, such as zookeeper.connect. `note` gives
     * the reason. If `needs` is set, the key has this effect only if it selects something else:
     * with `needs` = "raft", Vault's `storage "consul"` does, but `storage "raft"` does not. */
    CLUE_NO_RAFT
};

enum { SERVER_VOTES = 1, SERVER_IS_BROKER = 2, SERVER_IS_BOTH = 3 };

struct shape_key {
    const char *systems, *name;
    enum clue_kind kind;
    /* The paths under which the key takes effect, such as "/server/ha", or "/Kafka" for a resource
     * of that kind. A path omits "spec", "values" and the system's name. If NULL, the key takes
     * effect wherever the system's settings do. */
    const char *paths;
    /* A subsection that may hold the key, such as Vault's "retry_join", or NULL. Naming it here
     * keeps it from being taken for another program's section. Used only if `paths` is NULL. */
    const char *within;
    /* For CLUE_MEMBERS, a caveat shown if the list has fewer than three members. For CLUE_ZONE, the
     * reason why the value is not the name of a zone. */
    const char *note;
    /* For CLUE_NUMBER; CLUE_GROUP has a default too: */
    enum shape_part part; /* what the key counts, such as SHAPE_REPLICAS */
    uint32_t by_default;  /* the system's default, or 0 if raftsim assumes none */
    /* For CLUE_REPLICAS only: */
    unsigned roles; /* SERVER_* bits; 0 means SERVER_VOTES */
    /* For CLUE_REPLICAS, "" if there is only one server unless the section has "enabled: true".
     * For its meaning with CLUE_NO_RAFT, see above. */
    const char *needs;
    uint32_t if_omitted; /* the servers of a resource that lacks the key, or 0 if unknown */
    bool is_fallback;    /* used only if no other key counts servers with these roles */
    /* For CLUE_GROUP only: */
    bool stays_odd;       /* see shape_groups */
    bool needs_servers;   /* the system refuses a group with more voters than it has servers */
    bool is_common_name;  /* other software has a key of this name */
    bool is_of_one_group; /* the key belongs to the declaration of a stream, a queue or a zone */
};

#endif
