#include "sim/config/lookup/subjects.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/config/lookup/clues.h"
#include "sim/config/lookup/words.h"

#define VOLUME_KEYS                                                                                \
    "persistence persistentVolume dataStorage storage fileStore fileStorage pvc volumeSpec"
#define UPDATES "Recreate / RollingUpdate * / OnDelete"
#define WRITE_CONCERNS "0 / 1 / majority *"
#define SERVER_LISTS                                                                               \
    "~brokers ~controllers ~controlplane ~controlplanes ~hosts ~ips ~masters ~members ~nodes "     \
    "~peers ~planes ~routes ~seeds ~servers ~voters for_each"
/* The names of what runs or is stored beside the servers. */
#define OTHER_PARTS                                                                                \
    TOOL_WORDS " agents audit auth autoscaling backups bootstrap cache catalog cert certs "        \
               "console cron csi dns external ingress job jobs log logging logs metrics mongos "   \
               "monitor monitoring plugins probe provisioning recovery resolver resources secret " \
               "sidecars snapshot snapshots telemetry test tests tiered tls tmp tolerations "      \
               "webhook workers"

/* ---- whose key it is ---- */

/* Returns NULL for an item of a list, an object or a command: their names are values. */
static const char *key_of_scope(const struct config_scope *scope)
{
    if (scope->entry)
        return scope->entry->key;
    return scope->kind == SCOPE_SECTION || scope->kind == SCOPE_PROSE ? scope->name : NULL;
}

const char *path_of_scope(const struct outline_walk *walk, uint32_t index)
{
    const char *path = "";
    for (; index && strlen(path) < KEY_PATH_MAX; index = walk->scopes.items[index].parent)
        path = JOIN(".", key_of_scope(&walk->scopes.items[index]), path);
    return path;
}

/* Returns the innermost section that has one of these keys, or 0. */
static uint32_t find_section(const struct outline_walk *walk, uint32_t index, const char *keys)
{
    while (index && !is_one_of(keys, key_of_scope(&walk->scopes.items[index])))
        index = walk->scopes.items[index].parent;
    return index;
}

/* A server's setting may move to another section or file. A key of a deployment may not. */
static bool is_setting(enum gate_subject subject)
{
    return subject >= GATE_IDENTITY;
}

static bool is_other_part(const struct outline_walk *walk, const struct config_scope *scope)
{
    const char *kind = entry_text(scope->entry, "kind");
    const char *name = scope->kind == SCOPE_OBJECT
                           ? entry_text(entry_member(scope->entry, "metadata"), "name")
                           : scope->name;
    if (scope->is_disabled || scope->name_kind == NAME_OF_OTHER_SYSTEM)
        return true;
    if (scope->kind == SCOPE_PROSE)
        return !is_one_of("nodeSelector", name);
    if (is_one_of(HELM_KINDS, kind))
        return !walk->program || (!scope->holds_ours && !section_path(walk, scope, false));
    if (scope->entry && is_one_of("persistence", walk->scopes.items[scope->parent].name))
        return !has_word(name, "data single multiple") && scope->name_kind != NAME_OF_SYSTEM;
    if (scope->kind == SCOPE_PROGRAM || is_one_of("Deployment StatefulSet DaemonSet", kind) ||
        is_one_of("group", walk->scopes.items[scope->parent].name))
        return !scope->holds_ours || has_word(name, TOOL_WORDS " console express");
    if (scope->kind == SCOPE_OBJECT)
        return has_word(kind, "backup certificate ingress job monitor route service user");
    return has_word(name, OTHER_PARTS) && !(is_one_of("job", name) && scope->holds_ours);
}

static bool describes_servers(const struct outline_walk *walk, uint32_t index)
{
    const struct config_scope *scopes = walk->scopes.items;
    while (index && !scopes[index].server && !is_other_part(walk, &scopes[index]))
        index = scopes[index].parent;
    return !index || scopes[index].server > NO_SERVER;
}

bool describes_pods(const struct outline_walk *walk, uint32_t index)
{
    if (!walk->program || !describes_servers(walk, index))
        return false;
    /* The top level of another application's chart describes that application. */
    const struct config_scope *object = scopes_find_enclosing(&walk->scopes, index, SCOPE_OBJECT);
    return section_path(walk, &walk->scopes.items[index], false) ||
           (object && is_one_of(walk->program->words,
                                entry_text(entry_member(object->entry, "metadata"), "name")));
}

struct guard guard_in_scope(const struct outline_walk *walk, uint32_t index,
                            enum gate_subject subject, const char *key)
{
    /* Values may move into a HelmRelease, and one way to spread pods may replace another. */
    static const char *const transparent =
        "spec values valuesObject valuesContent helm source sources affinity podAntiAffinity "
        "podAffinityTerm topologySpreadConstraints override statefulSet template";
    struct guard guard = {.subject = subject};
    guard_set_path(&guard, key);
    for (; index && !is_setting(subject); index = walk->scopes.items[index].parent) {
        const struct config_scope *scope = &walk->scopes.items[index];
        const char *name = subject == GATE_MEMBERS && scope->kind == SCOPE_SECTION
                               ? scope->name
                               : key_of_scope(scope);
        if (name && scope->kind != SCOPE_PROGRAM && !is_one_of(transparent, name) &&
            !has_word(name, "scheduling") && !strchr(name, '/'))
            guard.id = guard.id * 31 + (uint32_t)name_hash(name);
    }
    return guard;
}

/* ---- how safe a value is ---- */

/* A key with its value, which is "none" if it is null and "true" if it is a section. */
struct rated_key {
    const struct occurrence *key;
    const struct entry *section;
    const struct entry *node_terms; /* the alternatives of the enclosing node affinity, or NULL */
    const char *value;
    uint32_t servers;
    const char *variant; /* set by a rating: keys are compared only if their variants are equal */
};

/* Returns the key's number, also from ${NAME:-3}, or the length of its list. A map or a string is a
 * list only if `is_list`. Ansible's inventory has a line per host, or ranges like n[1:3]. */
static int32_t size_of_value(const struct occurrence *key, bool is_list)
{
    const char *at = key->value ? key->value : "";
    char *end;
    uint64_t size = strtoull(strstr(at, ":-") ? strstr(at, ":-") + 2 : at, &end, 10), host_line = 0;
    if (!strchr("}", *end))
        for (size = 0; is_list && *(at += strspn(at, ", \n")); at += strcspn(at, ", \n"))
            size++;
    for (const struct entry *item = key->items; item; item = item->next) {
        const char *range = item->key ? item->key + strcspn(item->key, "[") : word_of(item->first);
        uint64_t first = strtoull(range + (*range == '['), &end, 10);
        if (*end == ':' && (item->key || item->line == host_line))
            size += strtoull(end + 1, NULL, 10) - first;
        if (item->line != host_line)
            size += item->key ? is_list : !is_flag(word_of(item)) && !is_assignment(word_of(item));
        host_line = item->kind == ENTRY_UNPARSED ? item->line : host_line;
    }
    return (int32_t)min_u64(size, VOTER_ROLES_MAX);
}

static int32_t rate_length(struct rated_key *rated)
{
    return size_of_value(rated->key, false);
}

/* Returns the entry of `names` that the word ends in, or NULL. An entry that is marked with ~ may
 * be any part of the word. */
static const char *find_name(const char *names, const char *word, bool is_whole)
{
    for (size_t size, prefix; *names; names += size + (names[size] == ' ')) {
        char name[40] = "";
        size = strcspn(names, " ");
        memcpy(name, names, size);
        if (*name == '~' ? has_word(word, name + 1)
                         : ends_in_name(word, strlen(word), name, &prefix) && !(is_whole && prefix))
            return str("%s", name + (*name == '~'));
    }
    return NULL;
}

static int32_t rate_count(struct rated_key *rated)
{
    return size_of_value(rated->key, find_name(SERVER_LISTS, rated->key->word, false) != NULL);
}

static int32_t rate_role(struct rated_key *rated)
{
    rated->variant = rated->key->items ? word_of(rated->key->items) : rated->value;
    return !is_one_of("false worker agent", rated->variant);
}

/* Fewer than three copies may be less than the default. Three or more may be more. */
static int32_t rate_copies(struct rated_key *rated)
{
    int32_t copies = size_of_value(rated->key, false);
    if (is_one_of("-1 none empty true", rated->value))
        return 0;
    if (copies || is_one_of("0", rated->value))
        return copies > 2 ? copies - 2 : copies - 3;
    rated->variant = rated->value;
    return -1;
}

/* It is a hazard if more than one server may be down. For Swarm and Nomad, 0 means all. */
static int32_t rate_outage(struct rated_key *rated)
{
    char *end;
    int64_t servers = rated->servers,
            down = (int64_t)min_u64(strtoull(rated->value, &end, 10), 100);
    if (end == rated->value)
        return 0;
    down = *end == '%' ? (down * servers + 99) / 100 : down;
    if (has_word(rated->key->word, "min"))
        down = servers - down;
    else if (!down && !has_word(rated->key->word, "unavailable"))
        down = servers;
    return down > 1 ? (int32_t)(1 - down) : 0;
}

static int32_t count_values(const struct entry *rule)
{
    int32_t count =
        size_of_value(&(struct occurrence){.items = first_in(rule, "values value")}, false);
    return count + !count;
}

static bool names_place(const char *label)
{
    return has_word(label, "datacenter hostname unique zone") || strstr(label, "node.id");
}

/* It is a hazard if a rule allows fewer than three hosts or zones. */
static int32_t rate_pin(struct rated_key *rated)
{
    enum { ONE_PLACE = -10, TWO_PLACES = -1 };
    for (const struct entry *item = rated->key->items; item; item = item->next)
        if (names_place(word_of(item)) && strstr(word_of(item), "=="))
            rated->variant = word_of(item);
    if (!entry_member(rated->section, "values value") || !names_place(rated->value) ||
        has_word(entry_text(rated->section, "operator type"), "not soft distinct regexp any") ||
        is_one_of("!=", entry_text(rated->section, "operator")))
        return -(rated->variant != NULL);
    int32_t count = 0;
    for (const struct entry *term = rated->node_terms; term && count < 3; term = term->next)
        for (const struct entry *rule = first_in(term, "matchExpressions"); rule; rule = rule->next)
            count += is_one_of(rated->value, entry_text(rule, "key")) ? count_values(rule) : 0;
    count = count ? count : count_values(rated->section);
    return count == 1 ? ONE_PLACE : count == 2 ? TWO_PLACES : 0;
}

static int32_t rate_data_mounts(struct rated_key *rated)
{
    for (const struct entry *item = rated->key->items; item; item = item->next)
        if (has_word(word_of(item), "data"))
            rated->variant = word_of(item);
    return rated->variant != NULL;
}

static int32_t rate_store(struct rated_key *rated)
{
    return -has_word(rated->value, "mem");
}

static int32_t rate_empty_volume(struct rated_key *rated)
{
    return -has_word(entry_text(rated->section, "name"), "data datadir");
}

/* ---- the table ---- */

struct key_rule {
    enum gate_subject subject;
    const char *names;  /* see find_name */
    const char *within; /* if set, one of these sections encloses the key, which has no prefix */
    /* The known values, from the least safe to the safest. "*" is the value of an omitted key. */
    const char *order;
    /* What any other value must not do. */
    enum {
        FIX,     /* come, go or change */
        KEEP,    /* go or change */
        AVOID,   /* come or change */
        REPLACE, /* change */
        EXIST,   /* go */
        IGNORE
    } otherwise;
    uint8_t kind;                             /* enum guard_kind */
    bool of_clients;                          /* counts in any program */
    int32_t (*rate)(struct rated_key *rated); /* gives the strength, in place of `order` */
};

static const struct key_rule rules[] = {
#include "sim/config/lookup/subjects.def"
};

/* Returns the value's step in `order`, or -1. */
static int32_t step_of(const char *order, const char *value)
{
    for (int32_t step = 0; order; step++) {
        const char *end = strstr(order, " / ");
        if (is_one_of(str("%.*s", end ? (int)(end - order) : (int)strlen(order), order), value))
            return *value ? step : -1;
        order = end ? end + 3 : NULL;
    }
    return -1;
}

static const char *value_of(const struct occurrence *key)
{
    const char *value = key->value;
    for (const struct entry *item = key->items; item; item = item->next)
        if (is_one_of("enabled create", item->key))
            value = word_of(item);
    if (!value)
        return key->items || key->form == FORM_FLAG ? "true" : "empty";
    return !*value || is_one_of("null ~", value) ? "none" : value;
}

/* A hazard stops the gate when it comes, and a protection when it goes. */
static void record_hazard(struct cluster_shape *shape, struct guard guard, const char *value)
{
    guard.id = ~(guard.id + guard_hash(value));
    guard.strength = -1;
    shape_add_guard(shape, guard);
}

static void record_protection(struct cluster_shape *shape, struct guard guard, const char *value)
{
    guard.id += value ? guard_hash(value) : 0;
    guard.strength = 1;
    shape_add_guard(shape, guard);
}

void record_fixed_value(struct cluster_shape *shape, struct guard guard, const char *value)
{
    record_protection(shape, guard, value);
    record_hazard(shape, guard, value);
}

/* Records a value that the row cannot rate. */
static void record_other_value(const struct key_rule *rule, const char *value, struct guard guard,
                               struct cluster_shape *shape)
{
    if (rule->otherwise == REPLACE)
        guard.kind = GUARD_NAME;
    else if (is_setting(guard.subject))
        guard.kind = GUARD_SHARED;
    if (rule->otherwise != AVOID)
        record_protection(shape, guard, rule->otherwise == EXIST ? NULL : value);
    if (rule->otherwise == AVOID || rule->otherwise == FIX)
        record_hazard(shape, guard, value);
}

/* Returns false if the row ignores the key's value. */
static bool apply_rule(const struct key_rule *rule, struct rated_key rated, struct guard guard,
                       struct cluster_shape *shape)
{
    int32_t step = step_of(rule->order, rated.value);
    if (rule->rate || step >= 0) {
        guard.strength = rule->rate ? rule->rate(&rated) : step - step_of(rule->order, "*");
        guard.id += rated.variant ? guard_hash(rated.variant) : 0;
        shape_add_guard(shape, guard);
        return true;
    }
    if (rule->otherwise != IGNORE && !is_one_of("none empty", rated.value))
        record_other_value(rule, rated.value, guard, shape);
    return rule->otherwise != IGNORE;
}

/* No server may lose a key of its identity. One outside the containers may serve them all. */
static void count_identity(const struct outline_walk *walk, const struct occurrence *key,
                           struct guard guard, struct cluster_shape *shape)
{
    enum { ALL_SERVERS = 1000 };
    guard.strength =
        scopes_find_enclosing(&walk->scopes, key->scope, SCOPE_PROGRAM) ? 1 : ALL_SERVERS;
    if (!is_one_of("none empty", value_of(key)))
        shape_add_guard(shape, guard);
}

/* Returns true if the key is simulated or compared as a fact of the cluster. */
static bool is_read_as_fact(const struct outline_walk *walk, const struct cluster_shape *shape,
                            const struct occurrence *key)
{
    for (size_t role = 0; role < SHAPE_ROLES; role++)
        if (shape->together[role].value > 1 && shape->together[role].line == key->line &&
            strcmp(shape->together[role].key, key->word) == 0)
            return true;
    for (const struct clue *clue = walk->clues; clue && clue < walk->clues + walk->clue_count;
         clue++)
        if (clue->occurrence.word == key->word && !clue->is_ignored &&
            clue->key->kind != CLUE_JOIN && clue->key->kind != CLUE_SERVER)
            return true;
    return false;
}

static bool is_scope_of_servers(const struct outline_walk *walk, uint32_t index, bool is_of_pods)
{
    if (scopes_find_enclosing(&walk->scopes, index, SCOPE_TOPIC) ||
        is_one_of("configMap secret", entry_text(walk->scopes.items[index].entry, "type")) ||
        find_section(walk, index, "preferredDuringSchedulingIgnoredDuringExecution"))
        return false;
    return is_of_pods ? describes_pods(walk, index) : describes_servers(walk, index);
}

static bool is_key_of_subject(const struct outline_walk *walk, const struct occurrence *key,
                              const struct key_rule *rule, struct map *owners)
{
    const struct config_scope *scope = &walk->scopes.items[key->scope];
    if (rule->kind == GUARD_SIZE && scope->kind == SCOPE_COMMAND &&
        scope->name_kind >= NAME_OF_TOOL)
        return false; /* The system's own tools give the replicas of a Raft group. */
    if (has_word(key->word, "acks") && strtoll(value_of(key), NULL, 10) > 1)
        return false; /* a limit, such as MAX_PENDING_ACKS */
    if (rule->of_clients)
        return scope->kind != SCOPE_PROSE && !scopes_is_switched_off(&walk->scopes, key->scope);
    if (is_companion_tool_name(walk->program, key->word) ||
        (!is_setting(rule->subject) && has_word(key->word, OTHER_PARTS)) ||
        (rule->subject == GATE_IDENTITY && key->items && key->items->key))
        return false;
    bool is_of_pods = rule->subject != GATE_MEMBERS && !is_setting(rule->subject) &&
                      !key->in_own_file && key->form == FORM_KEY;
    if (!map_find(owners, key->scope + 1, is_of_pods))
        map_put(owners, key->scope + 1, is_of_pods,
                is_scope_of_servers(walk, key->scope, is_of_pods));
    return *map_find(owners, key->scope + 1, is_of_pods);
}

bool has_subject(const char *key)
{
    for (const struct key_rule *rule = rules; rule < rules + countof(rules); rule++)
        if (!rule->within && rule->otherwise != IGNORE && rule->kind != GUARD_COUNT &&
            find_name(rule->names, key, false))
            return true;
    return false;
}

static struct rated_key key_to_rate(const struct outline_walk *walk, const struct occurrence *key,
                                    uint32_t servers)
{
    uint32_t required =
        find_section(walk, key->scope, "requiredDuringSchedulingIgnoredDuringExecution");
    return (struct rated_key){
        .key = key,
        .section = walk->scopes.items[key->scope].entry,
        .node_terms =
            required ? first_in(walk->scopes.items[required].entry, "nodeSelectorTerms") : NULL,
        .value = value_of(key),
        .servers = servers ? servers : 3};
}

static void record_key(const struct outline_walk *walk, const struct occurrence *key,
                       struct map *owners, struct cluster_shape *shape)
{
    bool is_inventory = walk->program && is_one_of(walk->program->words, key->word) && key->items;
    const char *nested = JOIN(".", key_of_scope(&walk->scopes.items[key->scope]), key->word);
    for (const struct key_rule *rule = rules; rule < rules + countof(rules); rule++) {
        const char *name = find_name(rule->names, key->word, rule->within != NULL);
        /* The rest of a word inside another value may be part of a secret. */
        const char *shown = key->in_value || key->may_be_value ? name : key->word;
        if (!name && !rule->rate && !strchr(rule->names, '~'))
            shown = name = find_name(rule->names, nested, true);
        name = is_inventory && rule->rate == rate_count ? key->word : name;
        uint32_t within = name && rule->within ? find_section(walk, key->scope, rule->within) : 0;
        if (!name || (rule->within && !within) || !is_key_of_subject(walk, key, rule, owners) ||
            is_read_as_fact(walk, shape, key))
            continue;
        shown = JOIN(".", within ? key_of_scope(&walk->scopes.items[within]) : NULL, shown);
        struct guard guard = guard_in_scope(walk, key->scope, rule->subject, shown);
        bool may_move = rule->kind == GUARD_SHARED || rule->rate == rate_role;
        guard.id =
            (may_move ? 0 : guard.id * 31) + (uint32_t)name_hash(rule->rate ? key->word : name);
        guard.family = guard.id;
        guard.kind = rule->kind;
        if (rule->subject == GATE_IDENTITY)
            count_identity(walk, key, guard, shape);
        if (apply_rule(rule, key_to_rate(walk, key, shape_servers(shape)->value), guard, shape))
            return;
    }
}

void record_guards(const struct outline_walk *walk, const struct occurrence *key,
                   struct map *owners, struct cluster_shape *shape)
{
    record_key(walk, key, owners, shape);
    /* A value may hold further keys: Erlang's {key, value}, or the options of MongoDB's URL. */
    char name[64], value[64];
    struct occurrence inner = {.form = FORM_PAIR,
                               .value = value,
                               .line = key->line,
                               .scope = key->scope,
                               .in_value = true};
    const char *at = key->value ? key->value : "";
    bool is_url = strstr(at, "mongodb://") || strstr(at, "mongodb+srv://");
    if (!is_url && *at != '[')
        return;
    for (; (at = strpbrk(at, is_url ? "?&" : "{")); at++) {
        const char *rest = str("%.200s", at + 1);
        int found = is_url ? sscanf(rest, "%63[a-z]=%63[^&\"' }]", name, value)
                           : sscanf(rest, " %63[a-z_] , %63[a-z_0-9]", name, value);
        if (found != 2 || (is_url && !is_one_of("w journal", name)))
            continue;
        inner.word = is_one_of("w", name) ? "writeConcern" : name;
        record_key(walk, &inner, owners, shape);
    }
}

void record_member_lists(const struct outline_walk *walk, struct cluster_shape *shape)
{
    for (size_t i = 0; i < walk->clue_count; i++) {
        const struct clue *clue = &walk->clues[i];
        const char *at = clue->occurrence.value;
        if (clue->is_ignored || clue->key->kind != CLUE_MEMBERS || !at)
            continue;
        struct guard guard = {GATE_IDENTITY, GUARD_NAME, .strength = 1};
        guard_set_path(&guard, clue->key->name);
        for (size_t size; *(at += strspn(at, ", \n")) && shape->guard_count < GUARDS_MAX;
             at += size) {
            size = strcspn(at, ", \n");
            guard.id = guard_hash(str("%.*s", (int)size, at));
            shape_add_guard(shape, guard);
        }
    }
}
