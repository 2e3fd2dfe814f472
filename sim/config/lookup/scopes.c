#include "sim/config/lookup/scopes.h"

#include <string.h>

#include "sim/base/map.h"
#include "sim/base/quantity.h"

uint32_t scopes_add(struct config_scopes *scopes, struct config_scope scope)
{
    scopes->items = make_room(scopes->items, &scopes->room, scopes->count + 1, sizeof scope);
    scopes->items[scopes->count] = scope;
    return (uint32_t)scopes->count++;
}

/* Returns NULL for the root scope, which is the whole file. */
static struct config_scope *parent_of(const struct config_scopes *scopes,
                                      const struct config_scope *scope)
{
    return scope == scopes->items ? NULL : &scopes->items[scope->parent];
}

static bool is_program_or_command(const struct config_scope *scope)
{
    return scope->kind == SCOPE_PROGRAM || scope->kind == SCOPE_COMMAND;
}

/* Returns true if the scope is a container or command that runs the simulated system. */
static bool is_our_program(const struct config_scope *scope)
{
    return is_program_or_command(scope) && scope->name_kind == NAME_OF_SYSTEM;
}

struct config_scope *scopes_find_enclosing(const struct config_scopes *scopes, uint32_t index,
                                           enum config_scope_kind kind)
{
    struct config_scope *scope = &scopes->items[index];
    while (scope && scope->kind != kind)
        scope = parent_of(scopes, scope);
    return scope;
}

/* Marks a ConfigMap or Secret as belonging to the simulated system if that system's Pod,
 * StatefulSet or other object refers to it. Its own name does not matter. */
static void mark_referenced_config_maps(struct config_scopes *scopes)
{
    struct map used = {0};
    for (uint32_t i = 0; i < scopes->count; i++) {
        const char *name = scopes->items[i].uses;
        const struct config_scope *object =
            name ? scopes_find_enclosing(scopes, i, SCOPE_OBJECT) : NULL;
        if (object && object->holds_ours)
            map_put(&used, name_hash(name), 0, 0);
    }
    for (struct config_scope *scope = scopes->items; scope < scopes->items + scopes->count; scope++)
        if (scope->kind == SCOPE_OBJECT && scope->name &&
            map_find(&used, name_hash(scope->name), 0)) {
            scope->holds_ours = true;
            if (scope->name_kind == NAME_OF_OTHER_SYSTEM)
                scope->name_kind = NAME_UNKNOWN;
        }
    map_close(&used);
}

void scopes_mark_system_parts(struct config_scopes *scopes)
{
    for (size_t i = scopes->count; i-- > 1;) {
        struct config_scope *scope = &scopes->items[i], *parent = &scopes->items[scope->parent];
        scope->holds_ours |= scope->name_kind == NAME_OF_SYSTEM;
        parent->holds_ours |= scope->holds_ours;
        parent->has_our_image |= scope->has_our_image;
        parent->has_our_program |= scope->has_our_program || is_our_program(scope);
        parent->has_our_children |=
            scope->kind == SCOPE_OBJECT ? scope->holds_ours : scope->name_kind == NAME_OF_SYSTEM;
    }
    mark_referenced_config_maps(scopes);
}

void scopes_treat_assumed_as_system(struct config_scopes *scopes)
{
    struct map images = {0};
    struct config_scope *end = scopes->items + scopes->count;
    for (const struct config_scope *scope = scopes->items; scope < end; scope++)
        if (scope->assumed && scope->image)
            map_put(&images, scope->image, 0, 0);
    for (struct config_scope *scope = scopes->items; scope < end; scope++)
        if (scope->assumed || map_find(&images, scope->image, 0)) {
            scope->assumed = true;
            scope->name_kind = NAME_OF_SYSTEM;
        }
    map_close(&images);
    scopes_mark_system_parts(scopes);
}

/* ---- which program a setting belongs to ---- */

/* Returns true if this container or command runs something other than the simulated system. Inside
 * the system's container, any script is assumed to pass its arguments on to the system, but a tool
 * such as etcdctl counts as another program. */
static bool is_other_program(const struct config_scopes *scopes, const struct config_scope *scope)
{
    if (scope->server == SERVER || scope->name_kind == NAME_OF_SYSTEM || scope->has_our_program)
        return false;
    if (scope->name_kind == NAME_OF_OTHER_SYSTEM)
        return true;
    for (const struct config_scope *outer = scope; (outer = parent_of(scopes, outer));) {
        if (outer->has_our_program)
            return true;
        if (is_our_program(outer))
            return scope->name_kind == NAME_OF_TOOL && !outer->assumed &&
                   !(scope->name && strstr(scope->name, ".sh"));
    }
    return false;
}

/* Returns true if the section configures software other than the simulated system. Either it is
 * named after another system, or it has an unknown name, contains nothing named after the simulated
 * system, and stands beside that system's sections or settings. */
static bool is_section_of_other_software(const struct config_scopes *scopes,
                                         const struct config_scope *scope)
{
    return scope->name_kind == NAME_OF_OTHER_SYSTEM ||
           (scope->name_kind == NAME_UNKNOWN && !scope->holds_ours &&
            scopes->items[scope->parent].has_our_children);
}

bool scopes_is_switched_off(const struct config_scopes *scopes, uint32_t index)
{
    const struct config_scope *scope = &scopes->items[index];
    while (scope && !scope->is_disabled && scope->name_kind != NAME_OF_OTHER_SYSTEM)
        scope = parent_of(scopes, scope);
    return scope != NULL;
}

/* Returns the enclosing container or object that runs beside the servers, or NULL. Any client may
 * configure a topic. */
static const struct config_scope *find_non_server(const struct config_scopes *scopes,
                                                  uint32_t index)
{
    const struct config_scope *scope = scopes->has_server ? &scopes->items[index] : NULL;
    while (scope && !scope->server && scope->kind != SCOPE_TOPIC)
        scope = parent_of(scopes, scope);
    return scope && scope->server == NO_SERVER ? scope : NULL;
}

/* The system's image supplies the program, so a container's arguments may begin with its verb. */
static bool is_our_subcommand(const struct config_scopes *scopes, const struct config_scope *scope)
{
    const struct config_scope *container =
        scopes_find_enclosing(scopes, scope->parent, SCOPE_PROGRAM);
    return scope->kind == SCOPE_COMMAND && is_one_of("agent server start", scope->name) &&
           container && container->has_our_image;
}

const struct config_scope *scopes_find_other_software(const struct config_scopes *scopes,
                                                      uint32_t index, bool prefixed)
{
    const struct config_scope *section = NULL;
    /* True once the setting's prefix or an inner scope has shown which software the setting is for.
     * The names of sections further out are then not checked. */
    bool ignore_outer_sections = prefixed;
    for (const struct config_scope *scope = &scopes->items[index]; scope && !is_our_program(scope);
         scope = parent_of(scopes, scope)) {
        if (scope->kind == SCOPE_PROSE ||
            (is_program_or_command(scope) && is_other_program(scopes, scope) &&
             !is_our_subcommand(scopes, scope)))
            return scope;
        if (scope->kind == SCOPE_TOPIC)
            break;
        if (!ignore_outer_sections && !is_program_or_command(scope) &&
            is_section_of_other_software(scopes, scope))
            section = scope;
        ignore_outer_sections = ignore_outer_sections || section || scope->kind == SCOPE_PROGRAM ||
                                scope->name_kind == NAME_OF_SYSTEM;
    }
    return section ? section : find_non_server(scopes, index);
}

/* ---- settings per node ---- */

void scopes_record_node_settings(struct config_scopes *scopes, uint32_t index,
                                 uint64_t setting_bits, uint64_t role_hash)
{
    bool in_program = false, anywhere = false;
    for (struct config_scope *scope = &scopes->items[index]; scope;
         scope = parent_of(scopes, scope)) {
        bool program = !in_program && is_program_or_command(scope) &&
                       (is_our_program(scope) || scope->has_our_program);
        if (program || scope->kind == SCOPE_NODE || (!anywhere && scope == scopes->items)) {
            scope->settings |= setting_bits;
            scope->role ^= anywhere ? 0 : role_hash;
            anywhere = true;
        }
        in_program = in_program || program;
    }
}

bool scopes_find_node_difference(const struct config_scopes *scopes,
                                 struct node_difference *difference)
{
    /* Compare each node with the first node that has the same `node_group` and role. `first` maps
     * that pair to the first node, and `settings` maps it to the settings of that node. */
    struct map first = {0}, settings = {0};
    uint64_t unequal = 0;
    for (uint32_t i = 1; i < scopes->count && !unequal; i++) {
        const struct config_scope *node = &scopes->items[i];
        if ((node->kind != SCOPE_NODE && (!is_our_program(node) || node->has_our_program)) ||
            scopes_find_other_software(scopes, i, false))
            continue;
        uint64_t has = node->settings, role = node->role;
        for (const struct config_scope *outer = node; (outer = parent_of(scopes, outer));) {
            has |= outer->kind == SCOPE_NODE ? 0 : outer->settings;
            role += outer->role;
        }
        const struct config_scope *peer =
            &scopes->items[*map_put(&first, node->node_group, role, i)];
        unequal = has ^ *map_put(&settings, node->node_group, role, has);
        size_t bit = 0;
        while (unequal && !(unequal >> bit & 1))
            bit++;
        *difference = has >> bit & 1 ? (struct node_difference){node, peer, bit}
                                     : (struct node_difference){peer, node, bit};
    }
    map_close(&first);
    map_close(&settings);
    return unequal != 0;
}
