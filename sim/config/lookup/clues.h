/* Derives a cluster's shape (its numbers of voters, brokers, zones and replicas) from a settings
 * file. A clue is a key that reveals part of the shape, such as a list of members. walk.c finds the
 * clues, servers.c counts the servers that the file deploys, and clues.c combines both. */
#ifndef SIM_CONFIG_LOOKUP_CLUES_H
#define SIM_CONFIG_LOOKUP_CLUES_H

#include "sim/config/lookup/walk.h"

#define TOOL_WORDS                                                                                 \
    "backup box cli client clients consumer create defrag exporter gateway init injector "         \
    "operator producer proxy setup sidecar tools topics transit ui unseal unsealer worker"

/* Servers that share the description of their pods. */
struct server_group {
    const struct entry *section; /* a workload, a service, or a section of a chart or resource */
    const struct config_scope *container; /* NULL for a chart or an operator's resource */
    unsigned roles;
    uint32_t size;              /* SHAPE_ALL if unknown */
    bool has_pools;             /* other groups describe the storage of these servers */
    const struct entry *object; /* the enclosing Kubernetes object, or NULL */
};

/* The servers that a file deploys. */
struct server_count {
    struct shape_count voters, brokers, combined;
    struct shape_count zeros[SHAPE_ROLES]; /* a key that asks for no servers of the role */
    bool may_be_one_host;        /* the file may start only this host's share of a larger cluster */
    bool counts_files;           /* each server was counted by its configuration file */
    struct server_group *groups; /* the caller frees them */
    size_t group_count, group_room;
};

/* How surely a file belongs to the simulated system, in ascending order. */
enum file_relevance {
    FILE_UNPARSED,
    FILE_OF_OTHERS, /* a client's configuration, or the values of another chart */
    FILE_UNKNOWN,
    FILE_OF_DISTRIBUTION, /* configures a tool that may install the system */
    FILE_PLAUSIBLE,       /* has keys that other software has too, such as replicaCount */
    FILE_OF_SYSTEM
};
enum file_relevance rate_file_relevance(const struct outline_walk *walk);
bool is_other_chart(const struct outline_walk *walk, const struct entry *values);
bool system_has_key_of_kind(const struct outline_walk *walk, enum clue_kind kind);
/* Returns false if the number of servers does not give the number of voters, as in a system with
 * many Raft groups. */
bool can_count_voters(const struct outline_walk *walk);
/* Fails if the files configure servers that do not use Raft. */
bool check_servers_use_raft(const struct outline_walk *walk, bool has_defaults_mark,
                            struct error *error);
/* Fills in shape->topics. Fails if there are too many kinds of topic. */
bool read_declared_topics(const struct outline_walk *walk, struct cluster_shape *shape,
                          struct error *error);
/* Fills in shape->roles and walk->has_members. Call it once the voters are counted: a script may
 * add some. Fails if a member's key for a role is misspelled, or if MongoDB would refuse the
 * members. */
bool read_voter_roles(struct outline_walk *walk, struct cluster_shape *shape, struct error *error);
/* Returns true if a member's key with this value gives it a role, as "priority" 0 does. */
bool is_role_setting(const struct voter_roles *roles, const char *key, const char *value);
/* Returns true if this item of a member list is a member, and has a vote. */
bool is_listed_voter(const struct entry *entry);
/* Fills in shape->lose_disks and shape->together. */
void read_pod_failures(const struct outline_walk *walk, const struct server_count *servers,
                       struct cluster_shape *shape);
/* Records the patches, references and overridden values that may matter but are not applied. A size
 * that a patch changes becomes unreadable. */
void record_unread_inputs(const struct outline_walk *walk, const struct server_count *servers,
                          struct cluster_shape *shape);

/* Decides which containers are servers. Sizes, settings and disks all follow this decision. */
void mark_server_containers(struct outline_walk *walk);
/* Corrects those verdicts for NATS in Compose, where only a server with JetStream votes. */
void mark_servers_without_jetstream(struct outline_walk *walk);
struct container_rating {
    enum server_verdict verdict;
    bool has_server_settings; /* such as a list of members */
    bool runs_server;         /* by its image and command */
};
/* Rates the containers of services, workloads and Pods, even where they give no size. The result is
 * indexed like walk->scopes, and the caller frees it. */
struct container_rating *rate_containers(const struct outline_walk *walk);
/* Returns the section's path, such as "/server/ha", or "" for the top level. Returns NULL if the
 * section is disabled or belongs to other software. Callers pass false for `is_named`. */
const char *section_path(const struct outline_walk *walk, const struct config_scope *scope,
                         bool is_named);

/* Returns the key in the `server` section of Vault's chart which shows that the chart runs in
 * standalone mode, or NULL. */
const struct entry *find_standalone_mode(const struct entry *server);

struct server_count count_deployed_servers(const struct outline_walk *walk);
/* Counts the commands that start servers. There is no state unless they show one whole cluster. */
struct shape_count count_started_servers(const struct outline_walk *walk);
/* Fills in the cluster's numbers of voters, brokers, zones and replicas from the keys that `walk`
 * found. In a server's whole configuration, omitted keys have their defaults. Fails as
 * read_voter_roles does, but fills in the shape even then. */
bool derive_cluster_shape(struct outline_walk *walk, struct cluster_shape *shape,
                          struct error *error);
/* Returns `named` marked as unreadable, because the files deploy another number of servers. */
struct shape_count contradiction_with_servers(const struct outline_walk *walk,
                                              struct shape_count named,
                                              struct shape_count deployed);

/* Returns true if the key appears under one of the paths where it takes effect, such as
 * "/server/ha", and its section is not disabled. For a key that has `needs`, the key's own section
 * may be disabled. */
bool is_key_in_effect(const struct outline_walk *walk, const struct clue *clue);
/* Returns the Kafka roles (controller, broker) that the setting names, as SERVER_* bits. Returns 0
 * if its value names no role or contains a variable. */
unsigned kafka_roles_in_setting(const struct occurrence *occurrence);
struct shape_count count_with_source(const struct occurrence *occurrence, uint32_t value);
struct shape_count parse_setting_as_count(const struct outline_walk *walk,
                                          const struct occurrence *occurrence);
struct shape_count mark_value_unreadable(struct shape_count count, const char *why);

#endif
