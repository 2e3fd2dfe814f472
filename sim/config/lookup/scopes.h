/* A scope is a part of a deployment file that encloses settings: a section, document, container,
 * command, node or topic. The scopes around a setting decide whether the setting belongs to the
 * simulated system (etcd, for example), and whether all nodes have it.
 *
 * An unknown name does not prove that a program or section is other software, because a program of
 * any name may embed etcd. It counts as other software only if etcd appears elsewhere in the file,
 * or if it is named after another known system. */
#ifndef SIM_CONFIG_LOOKUP_SCOPES_H
#define SIM_CONFIG_LOOKUP_SCOPES_H

#include "sim/config/lookup/names.h"

enum config_scope_kind {
    SCOPE_SECTION,
    SCOPE_OBJECT,  /* a Kubernetes object */
    SCOPE_NODE,    /* one of several hosts, or a node's own configuration file */
    SCOPE_PROGRAM, /* a container, a service or a unit */
    SCOPE_COMMAND,
    SCOPE_TOPIC,
    SCOPE_BROKER, /* a command that changes one broker alone */
    SCOPE_PROSE   /* descriptions and labels, which set nothing */
};

enum server_verdict { SERVER_NOT_RATED, NO_SERVER, MAYBE_SERVER, SERVER };

struct config_scope {
    enum config_scope_kind kind;
    enum name_kind name_kind;
    uint32_t parent, line;
    const char *name;          /* NULL if unnamed */
    const struct entry *entry; /* the scope's map in the parsed file, or NULL */
    const char *uses;          /* the ConfigMap or Secret that it refers to, or NULL */
    uint64_t image;            /* a hash of the container's image name, or 0 */
    /* An opaque ID shared by nodes of one kind, such as the items of one "hosts" list, or
     * containers that run the same command. Nodes with equal `node_group` and equal `role` must
     * have the same settings. */
    uint64_t node_group;
    uint64_t role;      /* a hash of the node's role, such as the value of Kafka's process.roles */
    uint64_t settings;  /* one bit for each setting that takes effect here */
    bool is_disabled;   /* has "enabled: false" */
    bool assumed;       /* assumed to run the simulated system, although it has another name */
    bool has_our_image; /* this container, or one inside the scope, has the system's image */
    bool has_prefixed;  /* a direct child is a setting prefixed with the system's name */
    /* Set by mark_server_containers, for containers and the objects that belong to them. */
    enum server_verdict server;
    /* Set by scopes_mark_system_parts: */
    bool holds_ours;       /* this scope, or one inside it, is named after the system */
    bool has_our_program;  /* this scope contains one of the system's programs */
    bool has_our_children; /* a direct child is a section or setting of the system */
};

/* All sections, containers and other scopes that enclose settings in one file. items[0] is the
 * whole file. A parent comes before its children. */
struct config_scopes {
    struct config_scope *items;
    size_t count, room;
    bool has_server; /* a container is a server, or may be one */
};

uint32_t scopes_add(struct config_scopes *scopes, struct config_scope scope);
/* Marks each scope that contains a program or section named after the simulated system. Call it
 * after the last scopes_add and before the functions below. */
void scopes_mark_system_parts(struct config_scopes *scopes);

/* Treats each container whose `assumed` flag is set as a server of the simulated system, despite
 * its name. Does the same for all containers that share an image with such a container. Use it if
 * no program in the file is named after the system. */
void scopes_treat_assumed_as_system(struct config_scopes *scopes);

/* Decides whether a setting in scope `index` is meant for the simulated system. Returns NULL if so.
 * Otherwise returns the enclosing scope that rules it out: another program, another program's
 * section, or a description. `prefixed` says that the setting has the system's prefix, such as
 * ETCD_; enclosing sections then do not matter. */
const struct config_scope *scopes_find_other_software(const struct config_scopes *scopes,
                                                      uint32_t index, bool prefixed);
/* Returns true if a section around scope `index` has "enabled: false", or is another system's. */
bool scopes_is_switched_off(const struct config_scopes *scopes, uint32_t index);
/* Returns the innermost scope of this kind that is or encloses scope `index`, or NULL. */
struct config_scope *scopes_find_enclosing(const struct config_scopes *scopes, uint32_t index,
                                           enum config_scope_kind kind);

/* Records which settings a node has (one bit each) and a hash of its role, so that nodes can be
 * checked for differences later. They are stored in the server program or node that encloses scope
 * `index`, or else in the scope of the whole file. */
void scopes_record_node_settings(struct config_scopes *scopes, uint32_t index,
                                 uint64_t setting_bits, uint64_t role_hash);

struct node_difference {
    const struct config_scope *with, *without;
    size_t setting; /* the setting's bit number */
};
/* Returns true, and fills `difference`, if one node has a setting that another node of the same
 * role lacks. */
bool scopes_find_node_difference(const struct config_scopes *scopes,
                                 struct node_difference *difference);

#endif
