/* A clue is a key in a settings file that shows the cluster's shape, such as a list of members.
 * walk.c finds the clues, servers.c counts the servers that the file deploys, and clues.c derives
 * the shape from both. */
#ifndef SIM_CONFIG_LOOKUP_CLUES_H
#define SIM_CONFIG_LOOKUP_CLUES_H

#include "sim/config/lookup/walk.h"

/* The servers that a file deploys. */
struct server_count {
    struct shape_fact voters, brokers, combined;
    bool may_be_one_host; /* the file may start only this host's share of a larger cluster */
};

struct server_count servers_count(const struct outline_walk *walk);
/* Fills `shape` from the clues. If `is_whole` is true, the file is a server's whole configuration,
 * so omitted keys have their defaults. */
void clues_to_shape(const struct outline_walk *walk, bool is_whole, struct cluster_shape *shape);

/* Returns true if the clue is under one of its key's paths and not in a disabled section. */
bool clue_is_in_place(const struct outline_walk *walk, const struct clue *clue);
/* Returns the SERVER_* bits for the roles in the value, or 0 if it names none (a variable, for
 * example). */
unsigned mention_roles(const struct mention *mention);
struct shape_fact mention_fact(const struct mention *mention, uint32_t value);
struct shape_fact mention_number(const struct outline_walk *walk, const struct mention *mention);
__attribute__((format(printf, 2, 3))) struct shape_fact fact_unreadable(struct shape_fact fact,
                                                                        const char *format, ...);

#endif
