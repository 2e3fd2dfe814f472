/* Finds the streams, queues and topics that the files declare, each of which is a Raft group. */
#ifndef SIM_CONFIG_LOOKUP_DECLARED_GROUPS_H
#define SIM_CONFIG_LOOKUP_DECLARED_GROUPS_H

#include "sim/config/lookup/clues.h"

struct declared_group {
    const char *name; /* such as "stream orders", unescaped; "" for a setting of all groups */
    struct shape_count size; /* has no state if the group gets the cluster's default */
    uint32_t line;
    bool is_consumer;   /* it takes no writes, so it is compared but never simulated */
    bool keeps_default; /* other groups exist, and have the default size */
};

struct declared_groups {
    struct declared_group *items; /* the caller frees them */
    size_t count, room;
    struct occurrence typo; /* a misspelled key for a size; its `value` is the right spelling */
};

void declared_groups_add(struct declared_groups *groups, struct declared_group group);
void find_declared_groups(const struct outline_walk *walk, struct declared_groups *groups);
/* `noun` is NULL for a setting of all groups. `key` has no word if the declaration at its line
 * omits the size. The size is then `if_omitted`, unless that is 0. */
struct declared_group declare_group(const struct outline_walk *walk, const char *noun,
                                    const char *name, struct occurrence key, uint32_t if_omitted);
/* Returns true, and records it, if the word misspells the key. */
bool note_size_typo(struct declared_groups *groups, const char *word, const char *key,
                    uint32_t line);
/* Returns false inside a description or a disabled section. */
bool is_scope_active(const struct config_scopes *scopes, uint32_t index);

#endif
