#include "sim/config/lookup/group_sizes.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/escape.h"
#include "sim/base/map.h"
#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/config/lookup/declared_groups.h"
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

static bool is_sql_comment(const struct outline_walk *walk, uint32_t line)
{
    for (size_t i = 0; i < walk->list_count; i++) {
        const struct entry *first = walk->lists[i].words->first;
        if (is_one_of("--", word_of(first)) && first->line == line)
            return true;
    }
    return false;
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
    if (!is_setting_in_effect(walk, clue->key, key->scope) || is_for_other_container(walk, clue) ||
        (key->form == FORM_PAIR && is_sql_comment(walk, key->line)))
        return false;
    /* YugabyteDB ignores the replication factor of a keyspace, which also has a class. */
    if (entry_member(scope->entry, "class minReplicas"))
        return false;
    if (!is_one_of(clue->key->name, key->word + key->prefix))
        return !key->prefix && clue->key->within && is_one_of(clue->key->within, scope->name);
    return !key->prefix || key->word[key->prefix - 1] == '.' || starts_with(key->word, "FLAGS_");
}

/* Finds "config set NAME 3", and "NAME = 3" in SQL. The walk records neither. */
static void find_setting_in_words(const struct outline_walk *walk, const struct shape_key *key,
                                  const struct entry *words, struct declared_groups *groups)
{
    const char *before = "";
    if (is_one_of("--", word_of(words->first))) /* a comment in SQL */
        return;
    for (const struct entry *item = words->first; item; before = word_of(item), item = item->next) {
        bool has_sign = is_one_of("=", word_of(item->next));
        if (!is_one_of(key->name, word_of(item)) || !(has_sign || is_one_of("set", before)))
            continue;
        const char *value = word_of(has_sign ? item->next->next : item->next);
        const struct occurrence found = {.word = key->name,
                                         .value = str("%.*s", (int)strcspn(value, ",;"), value),
                                         .line = item->line};
        declared_groups_add(groups,
                            (struct declared_group){"", .size = parse_group_size(walk, &found)});
    }
}

static void find_settings(const struct outline_walk *walk, struct declared_groups *groups)
{
    for (size_t i = 0; i < walk->clue_count; i++) {
        struct occurrence key = walk->clues[i].occurrence;
        if (walk->clues[i].key->kind != CLUE_GROUP || walk->clues[i].is_ignored)
            continue;
        if (key.value && key.form == FORM_PAIR) /* SQL goes on after a comma. */
            key.value = str("%.*s", (int)strcspn(key.value, ",;"), key.value);
        declared_groups_add(groups,
                            (struct declared_group){"", .size = parse_group_size(walk, &key)});
    }
    for (size_t k = 0; k < walk->shape_key_count; k++)
        for (size_t i = 0; walk->shape_keys[k]->kind == CLUE_GROUP && i < walk->list_count; i++)
            if (!walk->shape_keys[k]->paths &&
                is_setting_in_effect(walk, walk->shape_keys[k], walk->lists[i].scope))
                find_setting_in_words(walk, walk->shape_keys[k], walk->lists[i].words, groups);
}

/* Returns the word that misspells the key where find_setting_in_words would read it, or NULL. */
static const struct entry *find_typo_in_words(const struct shape_key *key,
                                              const struct entry *words)
{
    const char *before = "";
    if (is_one_of("--", word_of(words->first)))
        return NULL;
    for (const struct entry *item = words->first; item; before = word_of(item), item = item->next)
        if ((is_one_of("=", word_of(item->next)) || is_one_of("set", before)) &&
            is_typo_of(word_of(item), key->name))
            return item;
    return NULL;
}

static bool check_group_key_spelling(const struct outline_walk *walk, const struct shape_key *key,
                                     struct error *error)
{
    for (const struct word_list *list = walk->lists; list < walk->lists + walk->list_count;
         list++) {
        const struct entry *typo = find_typo_in_words(key, list->words);
        if (typo && is_setting_in_effect(walk, key, list->scope))
            return refuse_typo(walk,
                               &(struct occurrence){.word = word_of(typo), .line = typo->line},
                               key->name, error);
    }
    for (size_t i = 0; key->is_of_one_group && i < walk->occurrence_count; i++) {
        const struct occurrence *name = &walk->occurrences[i];
        const struct entry *stream = walk->scopes.items[name->scope].entry;
        if (name->form == FORM_KEY && is_typo_of(name->word, key->name) &&
            entry_member(stream, "subjects mirror x-queue-type") &&
            is_scope_active(&walk->scopes, name->scope))
            return refuse_typo(walk, name, key->name, error);
    }
    return true;
}

bool check_group_keys_spelling(const struct outline_walk *walk, struct error *error)
{
    for (size_t i = 0; walk->program && i < walk->shape_key_count; i++) {
        const struct shape_key *key = walk->shape_keys[i];
        if (key->kind == CLUE_GROUP && !key->paths && !check_group_key_spelling(walk, key, error))
            return false;
    }
    return true;
}

bool counts_one_zone(const struct outline_walk *walk, const struct clue *clue)
{
    const struct config_scope *scopes = walk->scopes.items;
    const struct entry *values = scopes[scopes[clue->occurrence.scope].parent].entry;
    return is_one_of("true", entry_text(values, "isMultiAz"));
}

bool may_count_servers(const struct outline_walk *walk, const struct occurrence *key)
{
    size_t prefix;
    for (size_t i = 0; i < walk->shape_key_count; i++)
        if (walk->shape_keys[i]->kind == CLUE_GROUP &&
            ends_in_name(key->word, strlen(key->word), walk->shape_keys[i]->name, &prefix))
            return false;
    const struct entry *section = walk->scopes.items[key->scope].entry;
    return has_word(key->word, "hosts image instances nodes replicas routes seeds servers") &&
           key->form == FORM_KEY && !entry_member(section, "subjects bucket");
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

/* Returns the size of a group that states none. It has no state if that is unknown. */
static struct shape_count find_default_size(const struct shape_key *key,
                                            const struct declared_groups *settings,
                                            const struct shape_count *servers)
{
    struct shape_count size = {0};
    for (size_t i = 0; i < settings->count; i++) {
        const struct shape_count *one = &settings->items[i].size;
        if (one->state && (!size.state || one->value < size.value))
            size = *one;
    }
    if (size.state || !key->by_default ||
        !(key->is_set_on_servers || shape_count_is_known(servers)))
        return size;
    size = count_with_source(&(struct occurrence){.word = key->name},
                             key->if_omitted ? key->if_omitted : key->by_default);
    size.state = SHAPE_DEFAULT;
    return size;
}

/* Returns the size of a declared group that states none. */
static struct shape_count inherit_size(const struct shape_key *key,
                                       const struct declared_group *group, struct shape_count usual)
{
    if (usual.state || !group->line)
        return usual;
    return mark_value_unreadable(
        count_with_source(&(struct occurrence){.word = group->name, .line = group->line}, 0),
        str("depends on %s, which these files do not set", key->name));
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
        groups->count += size->state != SHAPE_DEFAULT || *group->name;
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
                                        struct shape_count smallest, struct outliers outliers)
{
    struct shape_count voters = servers;
    if (servers.is_contradiction)
        return servers;
    if (shape_count_is_known(&servers) && smallest.state == SHAPE_DEFAULT)
        voters.value = (uint32_t)min_u64(servers.value, smallest.value);
    else if (smallest.state == SHAPE_STATED &&
             (!servers.state || smallest.value <= servers.value ||
              (!servers.value && smallest.value < SMALLEST_REDUNDANT_GROUP)))
        voters = smallest;
    /* A group that one crash stops is a surer result than a doubt about another group. */
    if (voters.value && voters.value < SMALLEST_REDUNDANT_GROUP)
        return voters;
    if (key->needs_servers && servers.value && outliers.largest.value > servers.value) {
        outliers.largest.is_contradiction = true;
        return mark_value_unreadable(outliers.largest,
                                     str("asks for %u replicas, but there are only %u servers",
                                         outliers.largest.value, servers.value));
    }
    outliers.unreadable.hash += servers.state == SHAPE_UNREADABLE ? servers.hash : 0;
    return outliers.unreadable.state ? outliers.unreadable : voters;
}

void derive_group_size(const struct outline_walk *walk, struct cluster_shape *shape)
{
    const struct shape_key *key = find_main_key(walk);
    if (!key)
        return;
    struct shape_groups *groups = &shape->groups;
    struct shape_count deployed = shape->facts[SHAPE_VOTERS];
    struct declared_groups all = {0};
    find_settings(walk, &all);
    const struct shape_count usual = find_default_size(key, &all, &deployed);
    find_declared_groups(walk, &all);
    if (!all.count)
        declared_groups_add(&all, (struct declared_group){.name = ""});
    for (size_t i = 0; i < all.count; i++)
        if (!all.items[i].size.state && !all.items[i].is_consumer)
            all.items[i].size = inherit_size(key, &all.items[i], usual);
    const struct outliers outliers = find_smallest(&all, deployed.value, groups);
    free(all.items);
    if (!deployed.state && groups->smallest.state == SHAPE_STATED)
        deployed = count_too_few_pods(walk, groups->smallest.value);
    groups->by_default = key->by_default;
    if (groups->smallest.state)
        groups->servers = deployed;
    shape->facts[SHAPE_VOTERS] = choose_voters(key, deployed, groups->smallest, outliers);
}
