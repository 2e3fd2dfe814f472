/* Sequences of commands, as state machines hold them: each sequence is a number, kept once for all
 * who hold it, so that two are compared by their numbers and cost what is new in them. */
#ifndef SIM_CLUSTER_PREFIX_H
#define SIM_CLUSTER_PREFIX_H

#include "sim/base/map.h"
#include "sim/base/packed.h"

/* 0: nothing yet. */
struct prefix {
    uint64_t command; /* the last of it */
    uint32_t parent;  /* the same without it */
    uint32_t length;
};

static const struct row_type prefix_type = {.size = sizeof(struct prefix)};

/* {0} is empty. */
struct prefixes {
    struct packed items;  /* [number - 1] */
    struct packed firsts; /* [command]: the first that ended with it */
    struct map strays;    /* (command, 0) -> the same, of a command far beyond all others */
    struct map extension; /* (number, command) -> the number of both */
};

/* Forgets all and keeps the memory. */
void prefixes_clear(struct prefixes *prefixes);
void prefixes_close(struct prefixes *prefixes);
/* The sequence with a command behind it. A command that is in it already changes nothing: one that
 * the network doubled takes effect once (Raft paper, section 8). */
uint32_t prefix_extend(struct prefixes *prefixes, uint32_t prefix, uint64_t command);
/* Its part that ends with the command; 0: the command is not in it. */
uint32_t prefix_until(const struct prefixes *prefixes, uint32_t prefix, uint64_t command);
/* The first `length` commands of it. It costs what it cuts off. */
uint32_t prefix_cut(const struct prefixes *prefixes, uint32_t prefix, uint32_t length);

/* Not of the empty one. */
static inline struct prefix prefix_at(const struct prefixes *prefixes, uint32_t prefix)
{
    return *(const struct prefix *)packed_at(&prefixes->items, &prefix_type, prefix - 1);
}

static inline uint32_t prefix_length(const struct prefixes *prefixes, uint32_t prefix)
{
    return prefix ? prefix_at(prefixes, prefix).length : 0;
}

#endif
