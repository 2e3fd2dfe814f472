/* Derives a cluster's shape (its numbers of voters, brokers, zones and replicas) from a settings
 * file. A clue is a key that reveals part of the shape, such as a list of members. walk.c finds the
 * clues, servers.c counts the servers that the file deploys, and clues.c combines both. */
#ifndef SIM_CONFIG_LOOKUP_CLUES_H
#define SIM_CONFIG_LOOKUP_CLUES_H

#include "sim/config/lookup/walk.h"

/* The servers that a file deploys. */
struct server_count {
    struct shape_fact voters, brokers, combined;
    bool may_be_one_host; /* the file may start only this host's share of a larger cluster */
};

struct server_count count_deployed_servers(const struct outline_walk *walk);
/* Fills in the cluster's numbers of voters, brokers, zones and replicas from the keys that `walk`
 * found. If `is_whole` is true, the file is a server's whole configuration, so omitted keys have
 * their defaults. */
void derive_cluster_shape(const struct outline_walk *walk, bool is_whole,
                          struct cluster_shape *shape);

/* Returns true if the key appears under one of the paths where it takes effect, and its section is
 * not disabled. */
bool is_key_at_valid_path(const struct outline_walk *walk, const struct clue *clue);
/* Returns the SERVER_* bits for the roles in the value, or 0 if it names none (a variable, for
 * example). */
unsigned roles_from_mention(const struct mention *mention);
struct shape_fact value_from_mention(const struct mention *mention, uint32_t value);
struct shape_fact number_from_mention(const struct outline_walk *walk,
                                      const struct mention *mention);
__attribute__((format(printf, 2, 3))) struct shape_fact
mark_value_unreadable(struct shape_fact fact, const char *format, ...);

#endif
