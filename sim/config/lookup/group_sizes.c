#include "sim/config/lookup/group_sizes.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/escape.h"
#include "sim/base/map.h"
#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/config/lookup/group_commands.h"
#include "sim/config/lookup/typos.h"
#include "sim/config/lookup/words.h"

enum { SMALLEST_REDUNDANT_GROUP = 3 };

/* ---- settings of all groups ---- */

static bool is_setting_in_effect(const struct outline_walk *walk, const struct shape_key *key,
                                 uint32_t scope)
{
    return !key->is_of_one_group && is_scope_active(&walk->scopes, scope) &&
           !(key->is_common_name && (scopes_is_switched_off(&walk->scopes, scope) ||
                                     scopes_find_enclosing(&walk->scopes, scope, SCOPE_TOPIC)));
}

/* Returns true for a flag or variable of a container that runs something else. A container of any
 * name may run the system, unless the file has the system elsewhere. */
static bool is_for_other_container(const struct outline_walk *walk, const struct clue *clue)
{
    const struct occurrence *key = &clue->occurrence;
    const struct config_scope *container =
        scopes_find_enclosing(&walk->scopes, key->scope, SCOPE_PROGRAM);
    if (!container || (key->form != FORM_FLAG && key->form != FORM_VARIABLE) ||
        container->holds_ours || container->server == SERVER ||
        (clue->key->within && has_word(container->name, clue->key->within)))
        return false;
    const struct config_scope *outer = &walk->scopes.items[container->parent];
    while (!outer->holds_ours && outer != walk->scopes.items)
        outer = &walk->scopes.items[outer->parent];
    /* A section or object that is named after the system may start it from any image. */
    return outer->holds_ours && (outer->has_our_program || outer == walk->scopes.items);
}

bool sets_group_size(const struct outline_walk *walk, const struct clue *clue)
{
    const struct occurrence *key = &clue->occurrence;
    const struct config_scope *scope = &walk->scopes.items[key->scope];
    if (!is_setting_in_effect(walk, clue->key, key->scope) || is_for_other_container(walk, clue))
        return false;
    if (scope->kind == SCOPE_COMMAND && has_word(scope->name, "grep awk jq bench perf sample"))
        return false;
    /* YugabyteDB ignores the replication factor of a keyspace, which also has a class. */
    if (entry_member(scope->entry, "class minReplicas"))
        return false;
    if (!is_one_of(clue->key->name, key->word + key->prefix))
        return !key->prefix && clue->key->within && is_one_of(clue->key->within, scope->name);
    return !key->prefix || key->word[key->prefix - 1] == '.' || starts_with(key->word, "FLAGS_");
}

static void find_groups(const struct outline_walk *walk, struct declared_groups *groups)
{
    for (const struct clue *clue = walk->clues; clue < walk->clues + walk->clue_count; clue++)
        if (clue->key->kind == CLUE_GROUP && !clue->is_ignored)
            declared_groups_add(groups, declare_group(walk, NULL, NULL, clue->occurrence, 0));
    find_declared_groups(walk, groups);
    read_group_commands(walk, groups);
    for (size_t i = 0; i < walk->occurrence_count; i++) {
        const struct occurrence *name = &walk->occurrences[i];
        const struct entry *section = walk->scopes.items[name->scope].entry;
        for (size_t k = 0; name->form == FORM_KEY && k < walk->shape_key_count; k++) {
            const struct shape_key *key = walk->shape_keys[k];
            if (key->is_of_one_group && is_typo_of(name->word, key->name) &&
                is_scope_active(&walk->scopes, name->scope) &&
                entry_member(section, "subjects mirror x-queue-type"))
                note_size_typo(groups, name->word, key->name, name->line);
        }
    }
}

bool counts_one_zone(const struct outline_walk *walk, const struct clue *clue)
{
    const struct config_scope *scopes = walk->scopes.items;
    const struct entry *values = scopes[scopes[clue->occurrence.scope].parent].entry;
    return is_one_of("true", entry_text(values, "isMultiAz"));
}

/* ---- the smallest group ---- */

/* Returns the system's first row of kind CLUE_GROUP, which describes the default, or NULL. */
static const struct shape_key *find_main_key(const struct outline_walk *walk)
{
    for (size_t i = 0; i < walk->shape_key_count; i++)
        if (walk->shape_keys[i]->kind == CLUE_GROUP)
            return walk->shape_keys[i];
    return NULL;
}

/* Returns Redpanda's default, or 0 if other files decide it. Its chart and its operator raise the
 * default to three, given three servers. A server's own file leaves it at one. */
static uint32_t find_default_of_redpanda(const struct outline_walk *walk, uint32_t servers)
{
    bool has_chart = false, has_file = false;
    for (const struct config_scope *scope = walk->scopes.items;
         scope < walk->scopes.items + walk->scopes.count; scope++) {
        has_chart |= entry_member(scope->entry, "statefulset clusterSpec chartRef") != NULL;
        has_file |= entry_member(scope->entry, "data_directory seed_servers") != NULL;
    }
    if (has_chart)
        return servers && servers < SMALLEST_REDUNDANT_GROUP ? 1 : SMALLEST_REDUNDANT_GROUP;
    return has_file;
}

/* Returns the size of a group that states none. */
static struct shape_count find_default_size(const struct outline_walk *walk,
                                            const struct declared_groups *all, uint32_t servers)
{
    const struct shape_key *key = find_main_key(walk);
    struct shape_count size = {0};
    for (size_t i = 0; i < all->count; i++) {
        const struct shape_count *one = &all->items[i].size;
        if (!*all->items[i].name && one->state && (!size.state || one->value < size.value))
            size = *one;
    }
    if (size.state)
        return size;
    size = count_with_source(&(struct occurrence){.word = key->name},
                             is_one_of(walk->program->words, "redpanda")
                                 ? find_default_of_redpanda(walk, servers)
                                 : key->by_default);
    size.state = SHAPE_DEFAULT;
    return size.value
               ? size
               : mark_value_unreadable(
                     size, str("the files do not set %s, and a %s has one replica by default",
                               key->name, key->is_of_one_group ? "stream" : "topic"));
}

/* Gives the default size to the groups that state none, and to those that the files leave out. */
static void apply_default_size(struct declared_groups *all, struct shape_count usual)
{
    bool has_default = true;
    for (size_t i = 0; i < all->count; i++) {
        struct declared_group *group = &all->items[i];
        has_default &= *group->name && (group->keeps_default || group->is_consumer);
        if (group->size.state || group->is_consumer)
            continue;
        group->size = usual;
        if (usual.state == SHAPE_UNREADABLE && !usual.line && *group->name)
            group->size = mark_value_unreadable(
                count_with_source(&(struct occurrence){.word = group->name, .line = group->line},
                                  0),
                str("depends on %s, which these files do not set", usual.key));
    }
    if (has_default)
        declared_groups_add(all, (struct declared_group){"", .size = usual});
}

/* Records a group for comparisons. `seen` numbers the groups that share a name. */
static void record_group(struct shape_groups *groups, const struct declared_group *group,
                         uint32_t servers, struct map *seen)
{
    if (!group->size.value || groups->named_count == NAMED_GROUPS_MAX)
        return;
    const char *name = *group->name ? group->name : group->size.key;
    struct named_group *named = &groups->named[groups->named_count++];
    named->hash = (uint32_t)(name_hash(name) + (*map_put(seen, name_hash(name), 0, 0))++);
    named->size = (uint32_t)min_u64(group->size.value, servers ? servers : UINT32_MAX);
    escape_into(named->name, sizeof named->name, name);
}

/* The sizes that keep the smallest group from simply giving the voters. */
struct outliers {
    struct shape_count largest, unreadable;
};

static struct outliers find_smallest(const struct declared_groups *all, uint32_t servers,
                                     struct shape_groups *groups)
{
    struct outliers outliers = {0};
    struct map seen = {0};
    for (size_t i = 0; i < all->count; i++) {
        const struct declared_group *group = &all->items[i];
        const struct shape_count *size = &group->size;
        record_group(groups, group, servers, &seen);
        if (group->is_consumer || !size->state)
            continue;
        groups->count += size->line || *group->name;
        if (size->state == SHAPE_UNREADABLE) {
            uint64_t hash = outliers.unreadable.hash + size->hash;
            if (!outliers.unreadable.is_contradiction)
                outliers.unreadable = *size;
            outliers.unreadable.hash = hash;
            continue;
        }
        if (size->state == SHAPE_STATED && size->value > outliers.largest.value)
            outliers.largest = *size;
        if (!groups->smallest.state || size->value < groups->smallest.value) {
            groups->smallest = *size;
            escape_into(groups->name, sizeof groups->name, group->name);
        }
    }
    map_close(&seen);
    return outliers;
}

/* Returns the pods of the only StatefulSet if they are fewer than `size`. Otherwise there is no
 * state: other servers may run elsewhere, but the simulation must not rely on them. */
static struct shape_count count_too_few_pods(const struct outline_walk *walk, uint32_t size)
{
    struct server_count servers = count_deployed_servers(walk);
    const struct server_group *pods = servers.groups;
    struct shape_count count = {0};
    if (servers.group_count == 1 && pods->container && pods->size < size &&
        is_one_of("StatefulSet", entry_text(pods->object, "kind")))
        count = count_with_source(
            &(struct occurrence){.word = "StatefulSet", .line = pods->section->line}, pods->size);
    free(servers.groups);
    return count;
}

static struct shape_count choose_voters(const struct shape_key *key, struct shape_count servers,
                                        struct cluster_shape *shape, struct outliers outliers)
{
    const struct shape_count smallest = shape->groups.smallest;
    struct shape_count voters = servers;
    if (servers.is_contradiction)
        return servers;
    if (shape_count_is_known(&servers))
        voters.value = (uint32_t)shape_voters_among(shape, servers.value);
    if (smallest.state == SHAPE_STATED
            ? !servers.state || smallest.value <= servers.value ||
                  (!servers.value && smallest.value < SMALLEST_REDUNDANT_GROUP)
            : smallest.value == 1)
        voters = smallest;
    /* A group that one crash stops is a surer result than a doubt about another group. */
    if (shape_count_is_known(&voters) && voters.value < SMALLEST_REDUNDANT_GROUP &&
        (smallest.state || !outliers.unreadable.is_contradiction))
        return voters;
    if (key->needs_servers && servers.value && outliers.largest.value > servers.value) {
        outliers.largest.is_contradiction = true;
        outliers.unreadable = mark_value_unreadable(
            outliers.largest, str("asks for %u replicas, but there are only %u servers",
                                  outliers.largest.value, servers.value));
    }
    shape->groups.unknown = outliers.unreadable;
    outliers.unreadable.hash += servers.state == SHAPE_UNREADABLE ? servers.hash : 0;
    return outliers.unreadable.line ? outliers.unreadable : voters;
}

bool derive_group_size(const struct outline_walk *walk, struct cluster_shape *shape,
                       struct error *error)
{
    const struct shape_key *key = find_main_key(walk);
    if (!key)
        return true;
    struct shape_groups *groups = &shape->groups;
    struct shape_count deployed = shape->facts[SHAPE_VOTERS];
    struct declared_groups all = {0};
    find_groups(walk, &all);
    apply_default_size(&all, find_default_size(walk, &all, deployed.value));
    const struct outliers outliers = find_smallest(&all, deployed.value, groups);
    free(all.items);
    if (!deployed.state)
        deployed = count_too_few_pods(walk, groups->smallest.value);
    groups->by_default = key->by_default;
    groups->stays_odd = key->stays_odd;
    if (groups->smallest.state)
        groups->servers = deployed;
    shape->facts[SHAPE_VOTERS] = choose_voters(key, deployed, shape, outliers);
    return !all.typo.word || refuse_typo(walk, &all.typo, all.typo.value, error);
}
