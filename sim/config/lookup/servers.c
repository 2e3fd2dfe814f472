/* Counts the servers that a file deploys: Compose services, Kubernetes workloads, and the replicas
 * of charts and operators. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/map.h"
#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/config/lookup/clues.h"
#include "sim/config/lookup/rabbitmq.h"
#include "sim/config/lookup/words.h"

#define HELM_KEYS "spec values valuesObject valuesContent helm source sources"

static const struct config_scope *parent_of(const struct outline_walk *walk,
                                            const struct config_scope *scope)
{
    return &walk->scopes.items[scope->parent];
}

/* Returns what a name or path refers to: the simulated system, a related tool, another system, or
 * none of them. `word` may be NULL. */
static enum name_kind classify_name_or_path(const struct outline_walk *walk, const char *word)
{
    return word ? classify_program_path(walk->programs, walk->program, word) : NAME_UNKNOWN;
}

static struct occurrence occurrence_from_entry(const struct entry *member)
{
    return (struct occurrence){.word = member->key,
                               .line = member->line,
                               .value = member->kind == ENTRY_TEXT ? member->value.text : NULL,
                               .items = member->first};
}

static struct shape_count count_of_entry(const struct entry *member, uint32_t value)
{
    const struct occurrence occurrence = occurrence_from_entry(member);
    return count_with_source(&occurrence, value);
}

/* ---- paths ---- */

/* Returns true if the top level of these Helm values configures an application other than the
 * simulated system. A top-level image decides that. Without an image, a key such as "etcd:" shows
 * that the system is only a subchart of another application. */
bool is_other_chart(const struct outline_walk *walk, const struct entry *values)
{
    const struct entry *image = entry_member(values, "image");
    const char *name = *word_of(image) ? word_of(image) : entry_text(image, "repository name");
    if (name)
        return classify_name_or_path(walk, name) != NAME_OF_SYSTEM;
    /* "kraft" names the system, but is a section of Kafka's own chart. */
    for (const struct entry *member = values ? values->first : NULL; member; member = member->next)
        if (is_one_of(walk->program->words, member->key) &&
            !is_one_of(walk->program->keys, member->key))
            return true;
    return false;
}

const char *section_path(const struct outline_walk *walk, const struct config_scope *scope,
                         bool is_named)
{
    const char *key = scope->entry ? scope->entry->key : NULL;
    if (scope == walk->scopes.items)
        return "";
    if (scope->kind == SCOPE_OBJECT) {
        const char *kind = entry_text(scope->entry, "kind");
        bool is_ours = has_word(scope->name, walk->program->words) &&
                       !has_word(scope->name, TOOL_WORDS) &&
                       !is_companion_tool_name(walk->program, scope->name);
        if (is_one_of(HELM_KINDS, kind))
            return is_named || is_ours ? "" : NULL;
        return str("/%.60s", kind);
    }
    bool is_system = key && has_word(key, walk->program->words) &&
                     classify_name_or_path(walk, key) == NAME_OF_SYSTEM &&
                     !has_word(key, "controller agent");
    if (scope->kind == SCOPE_TOPIC || scope->kind == SCOPE_COMMAND ||
        (is_system && is_one_of("false", entry_text(scope->entry, "enabled"))) ||
        (!scope->parent && !is_named && is_other_chart(walk, scope->entry)))
        return NULL;
    const char *path = section_path(walk, parent_of(walk, scope), is_named || is_system);
    return path && key && !is_system && !is_one_of(HELM_KEYS, key) ? str("%.200s/%.60s", path, key)
                                                                   : path;
}

bool is_key_in_effect(const struct outline_walk *walk, const struct clue *clue)
{
    const struct config_scope *scope = &walk->scopes.items[clue->occurrence.scope];
    struct str_scope strings = str_scope_begin();
    const char *path = clue->occurrence.form == FORM_KEY ? section_path(walk, scope, false) : NULL;
    /* Paths ignore case, but a chart's section "statefulset" is not a workload. */
    bool fits = path && is_one_of(clue->key->paths, *path ? path : "/") &&
                strcmp(path, "/StatefulSet") != 0;
    str_scope_end(strings);
    return fits && (clue->key->needs || !is_one_of("false", entry_text(scope->entry, "enabled")));
}

/* ---- adding up server counts ---- */

/* Adds `count` to `sum`. If either is unreadable, so is the sum. Later counts then change only its
 * hash, so that a comparison of two files still notices them. */
static void add_count_or_mark_unreadable(struct shape_count *sum, struct shape_count count)
{
    enum { SUM_MAX = 1000000 };
    if (sum->state == SHAPE_UNREADABLE)
        sum->hash += count.hash + count.value;
    else if (!sum->state || count.state == SHAPE_UNREADABLE)
        *sum = count;
    else
        sum->value = (uint32_t)min_u64(sum->value + count.value, SUM_MAX);
}

bool system_has_key_of_kind(const struct outline_walk *walk, enum clue_kind kind)
{
    for (size_t i = 0; i < walk->shape_key_count; i++)
        if (walk->shape_keys[i]->kind == kind)
            return true;
    return false;
}

/* Adds `count` to the brokers, the voters or both, as `roles` says, and records whether controllers
 * are also brokers. If `roles` is 0 (unknown), both sums become unreadable. */
static void add_servers(const struct outline_walk *walk, struct server_count *servers,
                        struct shape_count count, unsigned roles)
{
    for (unsigned role = 0; role < SHAPE_ROLES; role++)
        if (count.state == SHAPE_STATED && !count.value && (!roles || roles >> role & 1))
            servers->zeros[role] = count;
    if (!count.value && count.state != SHAPE_UNREADABLE)
        return;
    if (!roles) {
        count = mark_value_unreadable(count, "counts servers whose roles are not in this file");
        roles = SERVER_IS_BOTH;
    }
    if (roles & SERVER_IS_BROKER)
        add_count_or_mark_unreadable(&servers->brokers, count);
    if (roles & SERVER_VOTES)
        add_count_or_mark_unreadable(&servers->voters, count);
    if (!(roles & SERVER_VOTES) || !count.value || !system_has_key_of_kind(walk, CLUE_ROLES))
        return;
    count.value = roles == SERVER_IS_BOTH;
    if (!servers->combined.state)
        servers->combined = count;
    else if (servers->combined.value != count.value)
        servers->combined =
            mark_value_unreadable(count, "mixes combined and dedicated controllers");
}

static void add_group(struct server_count *servers, struct server_group group)
{
    enum { GROUPS_MAX = 256 }; /* more servers than raftsim can simulate */
    group.size = group.size ? group.size : SHAPE_ALL;
    servers->groups =
        make_room(servers->groups, &servers->group_room, servers->group_count + 1, sizeof group);
    if (servers->group_count < GROUPS_MAX)
        servers->groups[servers->group_count++] = group;
}

/* ---- charts and operators ---- */

static unsigned roles_of_section(const struct shape_key *key, const struct entry *section)
{
    const struct entry *listed = entry_member(section, "roles");
    if (!key->roles || is_one_of("true", entry_text(section, "controllerOnly")))
        return SERVER_VOTES;
    return listed ? kafka_roles_in_setting(&(struct occurrence){.items = listed->first})
                  : key->roles;
}

/* Returns the key by which an operator's resource, which may be NULL, replaces its own number of
 * replicas; or NULL. */
static const struct entry *overriding_replicas(const struct entry *object)
{
    const struct entry *replicas = entry_member(rabbitmq_override(object), "replicas");
    return *word_of(replicas) && !is_one_of("null ~", word_of(replicas)) ? replicas : NULL;
}

/* Adds a group if the section is one in which a chart or an operator describes servers. */
static void add_group_of_section(const struct outline_walk *walk, const struct entry *section,
                                 const struct entry *object, const char *path,
                                 struct server_count *servers)
{
    /* The resource itself and its section "rabbitmq" have the same path as its spec. */
    if (is_rabbitmq_cluster(object) && section != entry_member(object, "spec"))
        return;
    for (size_t k = 0; k < walk->shape_key_count; k++) {
        const struct shape_key *key = walk->shape_keys[k];
        if (key->kind != CLUE_REPLICAS || !is_one_of(key->paths, path))
            continue;
        const struct entry *override = overriding_replicas(object);
        const char *replicas = override ? word_of(override) : entry_text(section, key->name);
        struct server_group group = {
            .section = section, .object = object, .roles = roles_of_section(key, section)};
        group.size =
            parse_setting_as_count(walk, &(struct occurrence){.word = key->name, .value = replicas})
                .value;
        if (key->is_fallback && key->roles) {
            group.has_pools = servers->combined.state != SHAPE_NOT_STATED;
            group.roles = servers->voters.state && !group.has_pools ? key->roles : SERVER_IS_BOTH;
        } else if (replicas ? is_one_of("0", replicas) : group.roles == SERVER_IS_BROKER) {
            return;
        }
        if (!key->roles)
            group.size = servers->voters.value;
        add_group(servers, group);
        return;
    }
}

static void add_groups_of_charts(const struct outline_walk *walk, struct server_count *servers)
{
    for (size_t i = 1; i < walk->scopes.count; i++) {
        const struct config_scope *scope = &walk->scopes.items[i];
        const struct config_scope *object =
            scopes_find_enclosing(&walk->scopes, (uint32_t)i, SCOPE_OBJECT);
        if (!scope->entry || (object && object->server))
            continue; /* a workload's containers form the groups */
        struct str_scope strings = str_scope_begin();
        const char *path = section_path(walk, scope, false);
        /* NATS's chart describes its pods apart from their number. */
        const struct entry *pod =
            entry_member(entry_member(entry_member(scope->entry, "podTemplate"), "merge"), "spec");
        if (path && pod && !*path)
            add_group(servers, (struct server_group){.section = pod,
                                                     .roles = SERVER_VOTES,
                                                     .size = servers->voters.value});
        if (path && !scope->is_disabled)
            add_group_of_section(walk, scope->entry, object ? object->entry : NULL,
                                 *path ? path : "/", servers);
        str_scope_end(strings);
    }
}

const struct entry *find_standalone_mode(const struct entry *server)
{
    const struct entry *ha = entry_member(server, "ha");
    if (is_enabled(ha) || is_enabled(entry_member(server, "dev")))
        return NULL;
    return ha ? ha : entry_member(server, "standalone dataStorage");
}

/* Counts one server if a chart's clustering is off, or Vault's is in dev or standalone mode. In HA
 * mode, the values.yaml of Vault's chart defaults to three. */
static void count_servers_of_chart_mode(const struct outline_walk *walk,
                                        struct server_count *servers)
{
    for (size_t i = 0; i < walk->clue_count; i++) {
        const struct clue *clue = &walk->clues[i];
        if (!clue->is_ignored && clue->key->kind == CLUE_CLUSTERED && !servers->voters.state &&
            is_one_of("false", clue->occurrence.value))
            servers->voters = count_with_source(&clue->occurrence, 1);
        if (clue->is_ignored || clue->key->kind != CLUE_HA_CHART)
            continue;
        const struct entry *server =
            entry_member(walk->scopes.items[clue->occurrence.scope].entry, "server");
        const struct entry *ha = entry_member(server, "ha"), *mode = entry_member(server, "dev");
        if (!is_enabled(mode))
            mode = find_standalone_mode(server);
        const struct entry *choice = entry_member(mode ? mode : ha, "enabled");
        if (choice && walk->outline->conditional[choice->line])
            servers->voters =
                mark_value_unreadable(count_of_entry(choice, 0), "depends on a template");
        else if (mode)
            servers->voters = count_of_entry(mode, 1);
        else if (ha && !servers->voters.state && !entry_member(ha, "replicas"))
            servers->voters = (struct shape_count){SHAPE_DEFAULT, 3, .key = "server.ha.replicas"};
    }
}

/* Adds the servers that a Helm chart or an operator starts for a key such as "replicaCount: 3".
 * `is_repeated` says that the same key appeared earlier in the file. */
static void add_servers_from_replica_count(const struct outline_walk *walk, const struct clue *clue,
                                           bool is_repeated, struct server_count *servers)
{
    const struct shape_key *key = clue->key;
    const struct entry *section = walk->scopes.items[clue->occurrence.scope].entry;
    const struct entry *listed = key->roles ? entry_member(section, "roles") : NULL;
    const struct config_scope *object =
        scopes_find_enclosing(&walk->scopes, clue->occurrence.scope, SCOPE_OBJECT);
    const struct entry *override = overriding_replicas(object ? object->entry : NULL);
    const struct occurrence replicas =
        override ? occurrence_from_entry(override) : clue->occurrence;
    struct shape_count count = parse_setting_as_count(walk, &replicas);
    if (is_repeated && !listed)
        count = mark_value_unreadable(count_with_source(&clue->occurrence, 0),
                                      "belongs to a second cluster");
    if (key->needs && !is_enabled(section))
        count = count_with_source(&clue->occurrence, 1);
    add_servers(walk, servers, count, roles_of_section(key, section));
}

/* Adds the servers of each resource that omits the key, if its operator has a default. */
static void add_servers_by_default(const struct outline_walk *walk, const struct shape_key *key,
                                   struct server_count *servers)
{
    for (size_t i = 0; key->if_omitted && i < walk->scopes.count; i++) {
        const struct config_scope *scope = &walk->scopes.items[i];
        const struct entry *kind =
            scope->kind == SCOPE_OBJECT ? entry_member(scope->entry, "kind") : NULL;
        if (!kind || !is_one_of(key->paths, str("/%.60s", word_of(kind))) ||
            entry_member(entry_member(scope->entry, "spec"), key->name))
            continue;
        struct shape_count count = {.state = SHAPE_DEFAULT, .value = key->if_omitted};
        snprintf(count.key, sizeof count.key, "%s", key->name);
        const struct entry *override = overriding_replicas(scope->entry);
        if (override) {
            const struct occurrence replicas = occurrence_from_entry(override);
            count = parse_setting_as_count(walk, &replicas);
        }
        if (servers->voters.state)
            count = mark_value_unreadable(count_of_entry(kind, 0), "begins a second cluster");
        add_servers(walk, servers, count, SERVER_VOTES);
    }
}

/* Adds the servers that Helm values and operator resources ask for. A fallback key counts only if
 * no earlier key gave that number. */
static void sum_chart_and_operator_replicas(const struct outline_walk *walk,
                                            struct server_count *servers)
{
    bool has_pools = false;
    for (size_t k = 0; k < walk->shape_key_count; k++) {
        const struct shape_key *key = walk->shape_keys[k];
        if (key->kind != CLUE_REPLICAS ||
            (key->is_fallback && (key->roles ? servers->brokers : servers->voters).state))
            continue;
        for (size_t i = 0, seen = 0; i < walk->clue_count; i++)
            if (walk->clues[i].key == key && !walk->clues[i].is_ignored)
                add_servers_from_replica_count(walk, &walk->clues[i], seen++ > 0, servers);
        add_servers_by_default(walk, key, servers);
        has_pools |= !key->is_fallback && servers->brokers.state;
    }
    /* The file counts brokers but no controllers, so the controllers must be defined elsewhere.
     * They may also act as brokers, which makes the broker count only a lower bound. */
    if (has_pools && !servers->voters.state && servers->brokers.state == SHAPE_STATED)
        servers->brokers.state = SHAPE_AT_LEAST;
}

/* Marks the server counts as unreadable if the file has two cluster resources, such as two of kind
 * Kafka. Node pools of different clusters must not be added up. */
static void discard_counts_if_two_clusters(const struct outline_walk *walk,
                                           struct server_count *servers)
{
    for (size_t i = 0, seen = 0; i < walk->scopes.count; i++) {
        const struct config_scope *scope = &walk->scopes.items[i];
        const struct entry *kind =
            scope->kind == SCOPE_OBJECT ? entry_member(scope->entry, "kind") : NULL;
        if (!kind || !is_one_of(walk->program->words, word_of(kind)) || !seen++)
            continue;
        add_servers(walk, servers,
                    mark_value_unreadable(count_of_entry(kind, 0), "begins a second cluster"),
                    servers->brokers.state ? SERVER_IS_BOTH : SERVER_VOTES);
    }
}

/* ---- containers ---- */

/* The kind of server or client that a container's settings indicate. */
struct container {
    bool is_server, is_client, states_roles;
    unsigned roles;
};

/* Returns true if the container's command, entrypoint or args contain one of the space-separated
 * `words`. */
static bool command_has_word(const struct entry *container, const char *words)
{
    for (const struct entry *member = container->first; member; member = member->next) {
        if (!is_one_of("command entrypoint args", member->key))
            continue;
        for (const struct entry *item = member->first; item; item = item->next)
            if (is_one_of(words, word_of(item)))
                return true;
        for (const char *at = word_of(member); *(at += strspn(at, " \n")); at += strcspn(at, " \n"))
            if (is_among(words, at, strcspn(at, " \n")))
                return true;
    }
    return false;
}

/* Returns true if an agent may get settings from a file. A mount for its data or logs has none,
 * unless a flag such as -config-dir points there. */
static bool may_mount_settings(const struct outline_walk *walk, const struct config_scope *scope)
{
    const struct entry *mounts = entry_member(scope->entry, "volumes volumeMounts");
    if (!mounts)
        return false;
    for (const struct entry *item = mounts->first; item; item = item->next) {
        const char *target = entry_text(item, "target mountPath");
        const char *colon = strstr(word_of(item), ":/");
        target = target ? target : colon ? colon : word_of(item);
        if (!has_word(target, "data log logs localtime") || has_word(target, "conf config"))
            return true;
    }
    for (size_t i = 0; i < walk->occurrence_count; i++) {
        const struct occurrence *key = &walk->occurrences[i];
        if (key->form == FORM_FLAG && has_word(key->word, "config") &&
            scopes_find_enclosing(&walk->scopes, key->scope, SCOPE_PROGRAM) == scope)
            return true;
    }
    return entry_member(scope->entry, "configs") != NULL;
}

/* Returns true if the container has the system's image, and no command of its own, or one that
 * starts the server. */
static bool runs_server(const struct outline_walk *walk, const struct config_scope *container)
{
    const struct entry *command = entry_member(container->entry, "entrypoint");
    command = command ? command : entry_member(container->entry, "command args");
    const char *first = word_of(command && command->first ? command->first : command);
    const char *verbs = is_one_of("server", walk->program->role) ? "agent server" : "server start";
    bool runs = !command || is_flag(first) || is_among(verbs, first, name_size(first));
    for (size_t i = 0; container->has_our_image && !runs && i < walk->list_count; i++) {
        const struct word_list *list = &walk->lists[i];
        const struct config_scope *scope = &walk->scopes.items[list->scope];
        if (scope->kind != SCOPE_COMMAND || scope->name_kind != NAME_OF_SYSTEM ||
            scopes_find_enclosing(&walk->scopes, list->scope, SCOPE_PROGRAM) != container)
            continue;
        const struct entry *program = program_word(walk->programs, walk->program, list->words);
        const char *next = word_of(program ? program->next : NULL);
        runs = has_word(scope->name, "server") || is_one_of(verbs, next) ||
               (is_one_of("etcd rqlited", scope->name) && !scope->node_group);
    }
    return runs && container->has_our_image;
}

/* Decides whether a container is a server. Its name counts only if its image, command and settings
 * do not decide, because clients and one-off jobs often use the servers' image too. */
static enum server_verdict classify_container(const struct outline_walk *walk,
                                              const struct config_scope *scope,
                                              const struct config_scope *workload,
                                              const struct container *settings)
{
    const struct entry *entry = scope->entry;
    const char *kind = entry_text(workload->entry, "kind");
    bool stateful = is_one_of("StatefulSet", kind);
    const char *name = stateful ? scope->name : workload->name;
    /* A StatefulSet's first container, or else its name, settles a doubt. */
    bool is_main = scope->has_our_image && scope == parent_of(walk, scope) + 1;
    enum server_verdict likely = stateful && (is_main || workload->name_kind == NAME_OF_SYSTEM ||
                                              has_word(workload->name, "server"))
                                     ? SERVER
                                     : MAYBE_SERVER;
    enum name_kind by_name = classify_name_or_path(walk, name);
    bool is_plain = by_name == NAME_OF_SYSTEM || by_name == NAME_GENERIC;
    bool is_tool = has_word(name, TOOL_WORDS) || is_companion_tool_name(walk->program, name);
    if (settings->is_client || command_has_word(entry, "grpc-proxy gateway"))
        return NO_SERVER;
    /* The roles may be in a file that is not given, and one Vault may only unseal the others. */
    bool may_be_helper =
        (walk->program->role && (is_tool || is_one_of("server", walk->program->role))) ||
        (has_word(name, "transit unseal unsealer") && !stateful);
    if (runs_server(walk, scope) && (settings->is_server || !may_be_helper))
        return SERVER;
    if (settings->is_server)
        return is_tool ? likely : SERVER;
    /* If some container has the system's image, one with another image is no server, even if it is
     * named after the system, as a load balancer may be. */
    bool has_other_image = walk->scopes.items->has_our_image && scope->image &&
                           !scope->has_our_image && !entry_member(entry, "build");
    if (((scope->name_kind != NAME_OF_SYSTEM || has_other_image) && !scope->has_our_program) ||
        is_tool || has_word(name, "agent"))
        return NO_SERVER;
    if (is_one_of("server", walk->program->role)) {
        if (is_one_of("DaemonSet", kind) && !has_word(name, "server"))
            return NO_SERVER;
        if (command_has_word(entry, "server -dev") || (is_plain && has_word(name, "server")))
            return SERVER;
        return entry_member(entry, "env_file build extends") || may_mount_settings(walk, scope) ||
                       !command_has_word(entry, "agent")
                   ? likely
                   : NO_SERVER;
    }
    /* Flags without a program go to the image's entry point, which is the server. */
    const struct entry *command = entry_member(entry, "entrypoint command args");
    bool has_flags = is_flag(word_of(command && command->first ? command->first : command));
    if (is_plain || (has_flags && !scope->assumed && !entry_member(entry, "entrypoint")))
        return SERVER;
    return scope->has_our_program || scope->assumed || command_has_word(entry, "server start") ||
                   !entry_member(entry, "command entrypoint args")
               ? likely
               : NO_SERVER;
}

/* Returns what each container's settings say about its role, as an array indexed like walk->scopes.
 * Index 0 is for settings outside containers, as in a ConfigMap. The caller frees the array. */
static struct container *settings_of_containers(const struct outline_walk *walk)
{
    struct container *all = allocate(walk->scopes.count, sizeof *all);
    for (const struct clue *clue = walk->clues; clue && clue < walk->clues + walk->clue_count;
         clue++) {
        const struct config_scope *scope =
            scopes_find_enclosing(&walk->scopes, clue->occurrence.scope, SCOPE_PROGRAM);
        struct container *one = &all[scope ? scope - walk->scopes.items : 0];
        enum clue_kind kind = clue->key->kind;
        if (clue->is_ignored)
            continue;
        one->is_client |= kind == CLUE_SERVER && is_one_of("false", clue->occurrence.value);
        one->is_server |= kind == CLUE_SERVER || kind == CLUE_MEMBERS || kind == CLUE_EXPECTED ||
                          kind == CLUE_ROLES;
        if (kind != CLUE_ROLES && kind != CLUE_NO_RAFT)
            continue;
        /* A broker that uses ZooKeeper has no other role. */
        unsigned roles =
            kind == CLUE_ROLES ? kafka_roles_in_setting(&clue->occurrence) : SERVER_IS_BROKER;
        one->roles = one->states_roles && one->roles != roles ? 0 : roles;
        one->states_roles = true;
    }
    return all;
}

/* Returns the Compose service or the workload that starts a container, or NULL. A Pod is neither,
 * because its file does not say how many hosts run it. */
static const struct config_scope *workload_of(const struct outline_walk *walk, uint32_t index)
{
    const struct config_scope *scope = &walk->scopes.items[index];
    if (scope->kind != SCOPE_PROGRAM)
        return NULL;
    const struct config_scope *list = parent_of(walk, scope);
    const struct config_scope *object = scopes_find_enclosing(&walk->scopes, index, SCOPE_OBJECT);
    if (!object)
        return is_one_of("services", list->name) && !parent_of(walk, list)->parent &&
                       entry_member(scope->entry, "image build extends") &&
                       !entry_member(parent_of(walk, list)->entry, "nodes")
                   ? scope
                   : NULL;
    return is_one_of("containers", list->name) &&
                   is_one_of("StatefulSet Deployment DaemonSet", entry_text(object->entry, "kind"))
               ? object
               : NULL;
}

/* Gives each ConfigMap or Secret the highest verdict of the workloads that use it. */
static void mark_used_objects(struct config_scopes *scopes)
{
    struct map verdicts = {0};
    for (uint32_t i = 0; i < scopes->count; i++) {
        const char *name = scopes->items[i].uses;
        const struct config_scope *user =
            name ? scopes_find_enclosing(scopes, i, SCOPE_OBJECT) : NULL;
        if (!user)
            continue;
        uint64_t *verdict = map_put(&verdicts, name_hash(name), 0, 0);
        *verdict = max_u64(*verdict, user->server);
    }
    for (struct config_scope *scope = scopes->items; scope < scopes->items + scopes->count; scope++)
        if (scope->name && is_one_of("ConfigMap Secret", entry_text(scope->entry, "kind")))
            scope->server =
                (enum server_verdict)(*map_put(&verdicts, name_hash(scope->name), 0, 0));
    map_close(&verdicts);
}

bool can_count_voters(const struct outline_walk *walk)
{
    return system_has_key_of_kind(walk, CLUE_REPLICAS) || system_has_key_of_kind(walk, CLUE_SERVER);
}

void mark_server_containers(struct outline_walk *walk)
{
    if (!walk->program)
        return;
    struct container *all = settings_of_containers(walk);
    struct config_scope *scopes = walk->scopes.items;
    for (uint32_t i = 1; i < walk->scopes.count; i++) {
        const struct config_scope *workload = workload_of(walk, i);
        if (!workload)
            continue;
        enum server_verdict verdict = classify_container(walk, &scopes[i], workload, &all[i]);
        /* Such systems have stateless parts with the servers' image, and clients that configure the
         * cluster. So only the servers of StatefulSets are told apart. */
        if (!can_count_voters(walk) &&
            (verdict == NO_SERVER ||
             !is_one_of("StatefulSet", entry_text(workload->entry, "kind"))))
            continue;
        scopes[i].server = verdict;
        if (verdict > workload->server)
            scopes[workload - scopes].server = verdict;
        walk->scopes.has_server |= verdict != NO_SERVER;
    }
    free(all);
    mark_servers_without_jetstream(walk);
    mark_used_objects(&walk->scopes);
}

struct container_rating *rate_containers(const struct outline_walk *walk)
{
    struct container *all = settings_of_containers(walk);
    struct container_rating *ratings = allocate(walk->scopes.count, sizeof *ratings);
    for (uint32_t i = 1; i < walk->scopes.count; i++) {
        const struct config_scope *scope = &walk->scopes.items[i], *owner = workload_of(walk, i);
        const struct config_scope *object = scopes_find_enclosing(&walk->scopes, i, SCOPE_OBJECT);
        if (object && is_one_of("Pod", entry_text(object->entry, "kind")) &&
            scope->kind == SCOPE_PROGRAM && is_one_of("containers", parent_of(walk, scope)->name))
            owner = object;
        if (scope->kind == SCOPE_PROGRAM && scope->has_our_image &&
            is_one_of("task", parent_of(walk, scope)->name))
            owner = scope;
        if (owner)
            ratings[i] = (struct container_rating){classify_container(walk, scope, owner, &all[i]),
                                                   all[i].is_server, runs_server(walk, scope)};
    }
    free(all);
    return ratings;
}

/* Returns the Kafka roles in the ConfigMaps that a workload uses, or `otherwise`. */
static unsigned roles_in_used_objects(const struct outline_walk *walk,
                                      const struct config_scope *workload, unsigned otherwise)
{
    const struct config_scopes *scopes = &walk->scopes;
    for (uint32_t i = (uint32_t)(workload - scopes->items);
         i < scopes->count && scopes_find_enclosing(scopes, i, SCOPE_OBJECT) == workload; i++)
        for (size_t k = 0; scopes->items[i].uses && k < walk->clue_count; k++) {
            const struct clue *clue = &walk->clues[k];
            if (clue->is_ignored || clue->key->kind != CLUE_ROLES)
                continue;
            const struct config_scope *object =
                scopes_find_enclosing(scopes, clue->occurrence.scope, SCOPE_OBJECT);
            if (object && is_one_of(scopes->items[i].uses, object->name))
                return kafka_roles_in_setting(&clue->occurrence);
        }
    return otherwise;
}

/* Returns the replicas of a Compose service or Kubernetes workload, by default 1. The count is
 * unreadable if it depends on how the file is started, and not stated if the workload is a
 * patch. */
static struct shape_count replica_count_of(const struct outline_walk *walk,
                                           const struct config_scope *workload)
{
    const struct entry *spec = entry_member(workload->entry, "spec deploy");
    const struct entry *replicas = entry_member(spec, "replicas");
    bool is_service = workload->kind == SCOPE_PROGRAM;
    struct occurrence occurrence = {.word = is_service ? "services"
                                                       : entry_text(workload->entry, "kind"),
                                    .line = workload->line,
                                    .value = "1"};
    replicas = replicas ? replicas : entry_member(workload->entry, "scale");
    if (replicas)
        occurrence = occurrence_from_entry(replicas);
    if (is_one_of("global", entry_text(spec, "mode")) || entry_member(workload->entry, "profiles"))
        return mark_value_unreadable(count_with_source(&occurrence, 0),
                                     "depends on how the file is started");
    /* Report no count for a workload that has neither replicas nor a selector. Such a workload is a
     * patch, and another file gives its replicas. */
    if (!replicas && !is_service && !entry_member(spec, "selector"))
        return (struct shape_count){0};
    return parse_setting_as_count(walk, &occurrence);
}

/* A Pod does not give the number of servers, but it does describe their disks. */
static void add_group_if_pod(const struct outline_walk *walk, uint32_t container, unsigned roles,
                             struct server_count *servers)
{
    const struct config_scope *pod = scopes_find_enclosing(&walk->scopes, container, SCOPE_OBJECT);
    if (pod && is_one_of("Pod", entry_text(pod->entry, "kind")))
        add_group(servers, (struct server_group){pod->entry, &walk->scopes.items[container],
                                                 roles ? roles : SERVER_VOTES, .size = 1,
                                                 .object = pod->entry});
}

/* Adds the replicas of each Compose service or Kubernetes workload that runs a server. A doubtful
 * server or a possible second cluster makes the count unreadable. Also sets `may_be_one_host`. */
static void count_servers_from_containers(const struct outline_walk *walk,
                                          struct server_count *servers)
{
    struct container *all = settings_of_containers(walk);
    const struct config_scope *counted = NULL;
    bool only_services = true;
    for (uint32_t i = 1; i < walk->scopes.count; i++) {
        const struct config_scope *workload = workload_of(walk, i);
        if (!workload && all[i].is_server && !all[i].is_client)
            add_group_if_pod(walk, i, all[i].roles, servers);
        if (!workload || workload == counted)
            continue;
        const struct config_scope *scope = &walk->scopes.items[i];
        bool stateful = is_one_of("StatefulSet", entry_text(workload->entry, "kind"));
        if (scope->server < MAYBE_SERVER || scope->server < workload->server ||
            is_one_of("DaemonSet", entry_text(workload->entry, "kind")))
            continue;
        struct shape_count count = replica_count_of(walk, workload);
        if (count.value && scope->server == MAYBE_SERVER)
            count = mark_value_unreadable(count, "includes a container that may not be a server");
        unsigned roles = SERVER_VOTES;
        if (system_has_key_of_kind(walk, CLUE_ROLES))
            roles = all[i].states_roles ? all[i].roles
                                        : roles_in_used_objects(walk, workload, all->roles);
        if (count.value || count.state != SHAPE_STATED)
            add_group(servers,
                      (struct server_group){workload->entry, scope, roles ? roles : SERVER_IS_BOTH,
                                            .size = count.value,
                                            .object = workload == scope ? NULL : workload->entry});
        if (roles & SERVER_VOTES && count.value > 1 && servers->voters.value > 1)
            count = mark_value_unreadable(count, "may belong to a second cluster");
        add_servers(walk, servers, count, roles);
        only_services &= !stateful;
        counted = workload;
    }
    servers->may_be_one_host =
        counted && only_services && servers->voters.value <= 1 && servers->brokers.value <= 1;
    free(all);
}

/* Counts the servers by their configuration files, if there are several. */
static void count_servers_from_files(const struct outline_walk *walk, struct server_count *servers)
{
    struct server_count files = *servers;
    struct map seen = {0};
    files.voters = files.brokers = files.combined = (struct shape_count){0};
    files.counts_files = true;
    for (size_t i = 0; i < walk->layers.count; i++) {
        const struct entry *id = server_identity(walk->program, &walk->layers.items[i]);
        const struct entry *role =
            entry_member(walk->layers.items[i].document, walk->program->role);
        if (!id || (walk->program->role && (!role || is_one_of("false", word_of(role)))))
            continue;
        if (*map_put(&seen, name_hash(word_of(id)), 0, i) != i)
            continue;
        add_servers(walk, &files, count_of_entry(id, 1),
                    system_has_key_of_kind(walk, CLUE_ROLES)
                        ? kafka_roles_in_setting(&(struct occurrence){.value = word_of(role)})
                        : SERVER_VOTES);
    }
    if (seen.count > 1)
        *servers = files;
    map_close(&seen);
}

static struct shape_count as_contradiction(struct shape_count count, const char *why)
{
    count.is_contradiction = true;
    return mark_value_unreadable(count, why);
}

/* Marks the voters as a contradiction if two of Kafka's files have the same node ID. */
static void mark_repeated_ids(const struct outline_walk *walk, struct server_count *servers)
{
    struct map seen = {0};
    for (size_t i = 0; i < walk->layers.count; i++) {
        const struct entry *id = server_identity(walk->program, &walk->layers.items[i]);
        if (!id || !is_one_of("node.id", id->key) || strchr(word_of(id), '$') ||
            *map_put(&seen, name_hash(word_of(id)), 0, i) == i)
            continue;
        servers->voters = as_contradiction(count_of_entry(id, 0), "is the same in two files");
    }
    map_close(&seen);
}

/* Marks a size as a contradiction if the files say that no such server runs. */
static void mark_missing_servers(const struct outline_walk *walk, struct server_count *servers)
{
    /* Controllers that the files do not count may be brokers too. */
    if (!servers->brokers.state && servers->zeros[SHAPE_BROKERS].state && servers->voters.state)
        servers->brokers = as_contradiction(servers->zeros[SHAPE_BROKERS], "starts no broker");
    if (!servers->voters.state && servers->zeros[SHAPE_VOTERS].state)
        servers->voters = as_contradiction(servers->zeros[SHAPE_VOTERS], "starts no server");
    if (walk->layers.count != 1 || !is_one_of("server", walk->program->role))
        return;
    const struct entry *role = entry_member(walk->layers.items->document, "server");
    if (role && is_one_of("false", role->first ? entry_text(role, "enabled") : word_of(role)))
        servers->voters = as_contradiction(count_of_entry(role, 0), "is turned off");
}

/* Counts voters and brokers from the replica keys of charts and operators, or else from the file's
 * containers. */
struct server_count count_deployed_servers(const struct outline_walk *walk)
{
    struct server_count servers = {0};
    if (!can_count_voters(walk)) {
        count_servers_from_containers(walk, &servers);
        servers.voters = (struct shape_count){0};
        if (walk->program && system_has_key_of_kind(walk, CLUE_GROUP))
            count_servers_from_files(walk, &servers);
        return servers;
    }
    sum_chart_and_operator_replicas(walk, &servers);
    count_servers_of_chart_mode(walk, &servers);
    add_groups_of_charts(walk, &servers);
    if (!servers.voters.state && !servers.brokers.state)
        count_servers_from_containers(walk, &servers);
    if (!servers.voters.value && !servers.brokers.value)
        count_servers_from_files(walk, &servers);
    mark_repeated_ids(walk, &servers);
    mark_missing_servers(walk, &servers);
    discard_counts_if_two_clusters(walk, &servers);
    return servers;
}
