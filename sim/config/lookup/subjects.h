/* Finds the keys that belong to a subject of the gate, and records each as a guard (see shape.h).
 */
#ifndef SIM_CONFIG_LOOKUP_SUBJECTS_H
#define SIM_CONFIG_LOOKUP_SUBJECTS_H

#include "sim/base/map.h"
#include "sim/config/lookup/walk.h"

/* The guard that counts the servers of a system in which they do not give the voters. */
#define UNCOUNTED_SERVERS "the number of servers"

/* Returns the first item of the map's member that has one of these keys, or NULL. */
static inline const struct entry *first_in(const struct entry *map, const char *keys)
{
    const struct entry *member = entry_member(map, keys);
    return member ? member->first : NULL;
}

/* Returns the keys that lead to scope `index`, such as "spec.template.spec". */
const char *path_of_scope(const struct outline_walk *walk, uint32_t index);
/* Returns false for the pods and volumes of other programs, such as an exporter or a UI. */
bool describes_pods(const struct outline_walk *walk, uint32_t index);
/* Returns a guard for a key in scope `index`. Its ID depends on the sections around it, but
 * only `key` is printed, because the name of a section may be a secret. */
struct guard guard_in_scope(const struct outline_walk *walk, uint32_t index,
                            enum gate_subject subject, const char *key);
/* Returns true if a key of this name has a subject wherever it stands. */
bool has_subject(const char *key);
/* Records the key's guards, if it has a subject. Call it only for keys that are not simulated.
 * `owners` remembers which scopes describe the servers; the caller closes it. */
void record_guards(const struct outline_walk *walk, const struct occurrence *key,
                   struct map *owners, struct cluster_shape *shape);
/* Records a value that must not come, go or change. */
void record_fixed_value(struct cluster_shape *shape, struct guard guard, const char *value);
/* Records each member of the lists, of which the simulation uses only the length. */
void record_member_lists(const struct outline_walk *walk, struct cluster_shape *shape);

#endif
