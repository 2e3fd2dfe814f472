/* An owner is something that encloses a setting: a section, document, container, command, node or
 * topic. The owners decide whether a setting belongs to the system, and whether all nodes have it.
 *
 * A name alone proves little, because the system may be embedded in a program of any name. So a
 * program or section counts as foreign only if the system appears elsewhere in the file, or if it
 * is named after another system. */
#ifndef SIM_CONFIG_LOOKUP_OWNERS_H
#define SIM_CONFIG_LOOKUP_OWNERS_H

#include "sim/config/lookup/names.h"

enum owner_kind {
    OWNER_SECTION,
    OWNER_OBJECT,  /* a Kubernetes object */
    OWNER_NODE,    /* one of several hosts, or a node's own configuration file */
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
    const char *name;          /* NULL if unnamed */
    const struct entry *entry; /* the owner's map in the parsed file, or NULL */
    const char *uses;          /* the ConfigMap or Secret that it refers to, or NULL */
    uint64_t image;            /* a hash of the container's image name, or 0 */
    /* Identifies a group of comparable nodes. Nodes with equal `peers` and equal `role` must have
     * the same settings. */
    uint64_t peers;
    uint64_t role;
    uint64_t settings; /* one bit for each setting that takes effect here */
    bool assumed;      /* assumed to run the system, although it has another name */
    bool has_prefixed; /* a direct child is a setting prefixed with the system's name */
    /* Set by owners_finish: */
    bool holds_ours;       /* this owner, or one inside it, is named after the system */
    bool has_our_program;  /* this owner contains one of the system's programs */
    bool has_our_children; /* a direct child is a section or setting of the system */
};

/* Owner 0 is the file. A parent comes before its children. */
struct owners {
    struct owner *items;
    size_t count, room;
};

uint32_t owners_add(struct owners *owners, struct owner owner);
/* Computes the derived fields. Call it after the last owners_add and before the functions below. */
void owners_finish(struct owners *owners);

/* Treats the containers marked `assumed`, and all others with the same images, as the system's. Use
 * it for a file in which no program is named after the system. */
void owners_claim_assumed(struct owners *owners);

/* Returns the enclosing section or program that shows that a setting in owner `index` belongs to
 * other software, or NULL if it belongs to the simulated system. Pass `prefixed` if the setting's
 * name has the system's prefix: enclosing sections are then ignored. */
const struct owner *owners_find_foreign(const struct owners *owners, uint32_t index, bool prefixed);
/* Returns the nearest owner of this kind from `index` upwards, or NULL. */
struct owner *owners_nearest(const struct owners *owners, uint32_t index, enum owner_kind kind);

/* Adds the `settings` bits and the `role` hash to the program or node that encloses owner
 * `index`. */
void owners_add_settings(struct owners *owners, uint32_t index, uint64_t settings, uint64_t role);

struct owner_difference {
    const struct owner *with, *without;
    size_t setting; /* the setting's bit number */
};
/* Returns true, and fills `difference`, if one node has a setting that another node of the same
 * role lacks. */
bool owners_find_node_difference(const struct owners *owners, struct owner_difference *difference);

#endif
