/* What a setting stands under: sections, documents, containers, commands, nodes and topics. They
 * decide whether it is the system's, and whether all of its nodes have it.
 *
 * A name alone proves little: the system may be built into a program of any name. So a program or a
 * section is another's only if the file has the system elsewhere, or if it is named after another
 * system. */
#ifndef SIM_CONFIG_LOOKUP_OWNERS_H
#define SIM_CONFIG_LOOKUP_OWNERS_H

#include "sim/config/lookup/names.h"

enum owner_kind {
    OWNER_SECTION,
    OWNER_OBJECT,  /* of Kubernetes */
    OWNER_NODE,    /* one of several hosts, or the own file of one */
    OWNER_PROGRAM, /* a container, a service or a unit */
    OWNER_COMMAND,
    OWNER_TOPIC,
    OWNER_BROKER, /* a command that changes one broker alone */
    OWNER_PROSE   /* descriptions and labels, which set nothing */
};

struct owner {
    enum owner_kind kind;
    enum kinship kinship;
    uint32_t parent, line;
    const char *name;          /* NULL: it has none */
    const struct entry *entry; /* its map, or NULL */
    const char *uses;          /* the ConfigMap or Secret that it refers to, or NULL */
    uint64_t image;            /* of a container: a hash of its name, or 0 */
    uint64_t peers; /* nodes are compared where this and the sum of their roles are the same */
    uint64_t role;
    uint64_t settings; /* a bit for each that is in force here */
    bool assumed;      /* to be the system's, though it has another name */
    bool has_prefixed; /* a key directly within is a setting with the system's name as its prefix */
    /* Set by owners_finish: */
    bool holds_ours;       /* it, or something within, is named after the system */
    bool has_our_program;  /* within it */
    bool has_our_children; /* directly within it: such a section, or a setting */
};

/* Owner 0 is the file. A parent comes before its children. */
struct owners {
    struct owner *items;
    size_t count, room;
};

uint32_t owners_add(struct owners *owners, struct owner owner);
/* Call it once all owners are added, and before the functions below. */
void owners_finish(struct owners *owners);

/* For a file in which no program is named after the system: takes the containers that have been
 * marked `assumed` for the system's, and the others of the same images. */
void owners_assume(struct owners *owners);

/* The owner because of which a setting under `index` is not the system's, or NULL. `prefixed`: the
 * setting's own name says that it is, which outweighs sections. */
const struct owner *owners_other(const struct owners *owners, uint32_t index, bool prefixed);
/* The nearest owner of this kind from `index` upwards, or NULL. */
struct owner *owners_nearest(const struct owners *owners, uint32_t index, enum owner_kind kind);

/* Notes settings that are in force under `index`, and a role. */
void owners_mark(struct owners *owners, uint32_t index, uint64_t settings, uint64_t role);

struct owner_difference {
    const struct owner *with, *without;
    size_t setting; /* its bit */
};
/* Is there a setting that one node has and another node of the same role has not? */
bool owners_differ(const struct owners *owners, struct owner_difference *difference);

#endif
