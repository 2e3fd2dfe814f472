#include "sim/config/lookup/owners.h"

#include <string.h>

#include "sim/base/map.h"
#include "sim/base/quantity.h"

uint32_t owners_add(struct owners *owners, struct owner owner)
{
    owners->items = make_room(owners->items, &owners->room, owners->count + 1, sizeof owner);
    owners->items[owners->count] = owner;
    return (uint32_t)owners->count++;
}

/* Returns NULL for the root owner, which is the file. */
static struct owner *parent_of(const struct owners *owners, const struct owner *owner)
{
    return owner == owners->items ? NULL : &owners->items[owner->parent];
}

static bool is_program_or_command(const struct owner *owner)
{
    return owner->kind == OWNER_PROGRAM || owner->kind == OWNER_COMMAND;
}

static bool is_our_program(const struct owner *owner)
{
    return is_program_or_command(owner) && owner->kinship == KIN_OURS;
}

/* Returns the innermost scope of this kind that is or encloses scope `index`, or NULL. */
struct owner *owners_nearest(const struct owners *owners, uint32_t index, enum owner_kind kind)
{
    struct owner *owner = &owners->items[index];
    while (owner && owner->kind != kind)
        owner = parent_of(owners, owner);
    return owner;
}

/* Treats a ConfigMap or Secret of any name as the system's if one of the system's Kubernetes
 * objects refers to it. */
static void claim_referenced_config_maps(struct owners *owners)
{
    struct map used = {0};
    for (uint32_t i = 0; i < owners->count; i++) {
        const char *name = owners->items[i].uses;
        const struct owner *object = name ? owners_nearest(owners, i, OWNER_OBJECT) : NULL;
        if (object && object->holds_ours)
            map_put(&used, name_hash(name), 0, 0);
    }
    for (struct owner *owner = owners->items; owner < owners->items + owners->count; owner++)
        if (owner->kind == OWNER_OBJECT && owner->name &&
            map_find(&used, name_hash(owner->name), 0))
            owner->holds_ours = true;
    map_close(&used);
}

/* Marks each scope that contains a program, section or setting of the simulated system. Call it
 * after the last owners_add. */
void owners_finish(struct owners *owners)
{
    for (size_t i = owners->count; i-- > 1;) {
        struct owner *owner = &owners->items[i], *parent = &owners->items[owner->parent];
        owner->holds_ours |= owner->kinship == KIN_OURS;
        parent->holds_ours |= owner->holds_ours;
        parent->has_our_program |= owner->has_our_program || is_our_program(owner);
        parent->has_our_children |=
            owner->kind == OWNER_OBJECT ? owner->holds_ours : owner->kinship == KIN_OURS;
    }
    claim_referenced_config_maps(owners);
}

/* Treats the containers marked `assumed`, and all others with the same images, as running the
 * simulated system. */
void owners_claim_assumed(struct owners *owners)
{
    struct map images = {0};
    struct owner *end = owners->items + owners->count;
    for (const struct owner *owner = owners->items; owner < end; owner++)
        if (owner->assumed && owner->image)
            map_put(&images, owner->image, 0, 0);
    for (struct owner *owner = owners->items; owner < end; owner++)
        if (owner->assumed || map_find(&images, owner->image, 0)) {
            owner->assumed = true;
            owner->kinship = KIN_OURS;
        }
    map_close(&images);
    owners_finish(owners);
}

/* ---- who owns a setting ---- */

/* Returns true if this container or command runs something other than the simulated system. Inside
 * the system's container, any script is assumed to pass its arguments on to the system, but a tool
 * such as etcdctl counts as another program. */
static bool is_other_program(const struct owners *owners, const struct owner *owner)
{
    if (owner->kinship == KIN_OURS || owner->has_our_program)
        return false;
    if (owner->kinship == KIN_FOREIGN)
        return true;
    for (const struct owner *outer = owner; (outer = parent_of(owners, outer));) {
        if (outer->has_our_program)
            return true;
        if (is_our_program(outer))
            return owner->kinship == KIN_NEAR && !outer->assumed &&
                   !(owner->name && strstr(owner->name, ".sh"));
    }
    return false;
}

static bool is_other_section(const struct owners *owners, const struct owner *owner)
{
    return owner->kinship == KIN_FOREIGN || (owner->kinship == KIN_NONE && !owner->holds_ours &&
                                             owners->items[owner->parent].has_our_children);
}

/* Returns the enclosing section or program that shows that a setting in scope `index` belongs to
 * other software, or NULL. */
const struct owner *owners_find_foreign(const struct owners *owners, uint32_t index, bool prefixed)
{
    const struct owner *section = NULL;
    bool settled = prefixed; /* sections further out no longer count */
    for (const struct owner *owner = &owners->items[index]; owner && !is_our_program(owner);
         owner = parent_of(owners, owner)) {
        if (owner->kind == OWNER_PROSE ||
            (is_program_or_command(owner) && is_other_program(owners, owner)))
            return owner;
        if (owner->kind == OWNER_TOPIC)
            break;
        if (!settled && !is_program_or_command(owner) && is_other_section(owners, owner))
            section = owner;
        settled = settled || section || owner->kind == OWNER_PROGRAM || owner->kinship == KIN_OURS;
    }
    return section;
}

/* ---- settings per node ---- */

/* Adds the `settings` bits and the `role` hash to the program or node that encloses scope
 * `index`. */
void owners_add_settings(struct owners *owners, uint32_t index, uint64_t settings, uint64_t role)
{
    bool in_program = false, anywhere = false;
    for (struct owner *owner = &owners->items[index]; owner; owner = parent_of(owners, owner)) {
        bool program = !in_program && is_program_or_command(owner) &&
                       (is_our_program(owner) || owner->has_our_program);
        if (program || owner->kind == OWNER_NODE || (!anywhere && owner == owners->items)) {
            owner->settings |= settings;
            owner->role ^= anywhere ? 0 : role;
            anywhere = true;
        }
        in_program = in_program || program;
    }
}

/* Returns true, and fills `difference`, if one node has a setting that another node of the same
 * role lacks. */
bool owners_find_node_difference(const struct owners *owners, struct owner_difference *difference)
{
    /* Group the nodes by (peers, role). For each group, `first` holds its first node and `settings`
     * holds that node's settings, with which the others are compared. */
    struct map first = {0}, settings = {0};
    uint64_t unequal = 0;
    for (uint32_t i = 1; i < owners->count && !unequal; i++) {
        const struct owner *node = &owners->items[i];
        if ((node->kind != OWNER_NODE && (!is_our_program(node) || node->has_our_program)) ||
            owners_find_foreign(owners, i, false))
            continue;
        uint64_t has = node->settings, role = node->role;
        for (const struct owner *outer = node; (outer = parent_of(owners, outer));) {
            has |= outer->kind == OWNER_NODE ? 0 : outer->settings;
            role += outer->role;
        }
        const struct owner *peer = &owners->items[*map_put(&first, node->peers, role, i)];
        unequal = has ^ *map_put(&settings, node->peers, role, has);
        size_t bit = 0;
        while (unequal && !(unequal >> bit & 1))
            bit++;
        *difference = has >> bit & 1 ? (struct owner_difference){node, peer, bit}
                                     : (struct owner_difference){peer, node, bit};
    }
    map_close(&first);
    map_close(&settings);
    return unequal != 0;
}
