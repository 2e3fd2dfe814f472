/* Counts the servers that a file deploys: Compose services, Kubernetes workloads, and the replicas
 * of charts and operators. */
#include <stdlib.h>
#include <string.h>

#include "sim/config/lookup/clues.h"
#include "sim/config/lookup/words.h"

#define HELM_KINDS "HelmRelease HelmChart Application"
#define HELM_KEYS "spec values valuesObject valuesContent helm source sources"
#define TOOL_WORDS                                                                                 \
    "backup cli client clients consumer create defrag exporter gateway init injector operator "    \
    "producer proxy setup sidecar tools topics transit ui unseal unsealer worker"

static const struct owner *parent_of(const struct outline_walk *walk, const struct owner *owner)
{
    return &walk->owners.items[owner->parent];
}

/* Returns how closely a name or path is related to the simulated system. `word` may be NULL. */
static enum kinship kinship_of_word(const struct outline_walk *walk, const char *word)
{
    return word ? kinship_of_path(walk->programs, walk->program, word) : KIN_NONE;
}

static struct mention mention_from_entry(const struct entry *member)
{
    return (struct mention){.word = member->key,
                            .line = member->line,
                            .value = member->kind == ENTRY_TEXT ? member->value.text : NULL,
                            .items = member->first};
}

/* ---- paths ---- */

/* Returns true if these Helm values are for another application. If the values name a top-level
 * image, that image decides. Without such an image, returns true if the simulated system appears as
 * a subchart. */
static bool is_other_chart(const struct outline_walk *walk, const struct entry *values)
{
    const struct entry *image = entry_member(values, "image");
    const char *name = *word_of(image) ? word_of(image) : entry_text(image, "repository name");
    if (name)
        return kinship_of_word(walk, name) != KIN_OURS;
    return entry_member(values, walk->program->words) != NULL;
}

/* Appends the section's path, such as "/server/ha", to `path`. Returns false if the section is
 * disabled or belongs to other software. */
static bool build_section_path(const struct outline_walk *walk, const struct owner *owner,
                               bool is_named, struct text *path)
{
    const char *key = owner->entry ? owner->entry->key : NULL;
    if (owner == walk->owners.items)
        return true;
    if (owner->kind == OWNER_OBJECT) {
        const char *kind = entry_text(owner->entry, "kind");
        if (is_one_of(HELM_KINDS, kind))
            return is_named || has_word(owner->name, walk->program->words);
        text_add(path, "/%.60s", kind);
        return true;
    }
    bool is_system = key && has_word(key, walk->program->words) &&
                     kinship_of_word(walk, key) == KIN_OURS && !has_word(key, "controller agent");
    if (owner->kind == OWNER_TOPIC || owner->kind == OWNER_COMMAND ||
        (is_system && is_one_of("false", entry_text(owner->entry, "enabled"))) ||
        (!owner->parent && !is_named && is_other_chart(walk, owner->entry)) ||
        !build_section_path(walk, parent_of(walk, owner), is_named || is_system, path))
        return false;
    if (key && !is_system && !is_one_of(HELM_KEYS, key))
        text_add(path, "/%.60s", key);
    return true;
}

bool is_key_at_valid_path(const struct outline_walk *walk, const struct clue *clue)
{
    struct text path = {0};
    const struct owner *owner = &walk->owners.items[clue->mention.owner];
    bool fits = clue->mention.form == FORM_KEY && build_section_path(walk, owner, false, &path) &&
                is_one_of(clue->key->paths, path.count ? text_of(&path) : "/");
    text_close(&path);
    return fits && (clue->key->needs || !is_one_of("false", entry_text(owner->entry, "enabled")));
}

/* ---- adding up server counts ---- */

static void add_to_sum(struct shape_fact *sum, struct shape_fact count)
{
    enum { SUM_MAX = 1000000 };
    if (sum->state == SHAPE_UNREADABLE)
        sum->hash += count.hash + count.value;
    else if (!sum->state || count.state == SHAPE_UNREADABLE)
        *sum = count;
    else
        sum->value = (uint32_t)min_u64(sum->value + count.value, SUM_MAX);
}

static bool system_has_key_of_kind(const struct outline_walk *walk, enum clue_kind kind)
{
    for (size_t i = 0; i < walk->shape_key_count; i++)
        if (walk->shape_keys[i]->kind == kind)
            return true;
    return false;
}

static void add_servers(const struct outline_walk *walk, struct server_count *servers,
                        struct shape_fact count, unsigned roles)
{
    if (!count.value && count.state != SHAPE_UNREADABLE)
        return;
    if (!roles) {
        count = mark_value_unreadable(count, "counts servers whose roles are not in this file");
        roles = SERVER_IS_BOTH;
    }
    if (roles & SERVER_IS_BROKER)
        add_to_sum(&servers->brokers, count);
    if (roles & SERVER_VOTES)
        add_to_sum(&servers->voters, count);
    if (!(roles & SERVER_VOTES) || !count.value || !system_has_key_of_kind(walk, CLUE_ROLES))
        return;
    count.value = roles == SERVER_IS_BOTH;
    if (!servers->combined.state)
        servers->combined = count;
    else if (servers->combined.value != count.value)
        servers->combined =
            mark_value_unreadable(count, "mixes combined and dedicated controllers");
}

/* ---- charts and operators ---- */

static bool is_enabled(const struct entry *section)
{
    return is_one_of("true", entry_text(section, "enabled"));
}

static void add_servers_from_replica_key(const struct outline_walk *walk, const struct clue *clue,
                                         bool is_repeated, struct server_count *servers)
{
    const struct shape_key *key = clue->key;
    const struct entry *section = walk->owners.items[clue->mention.owner].entry;
    const struct entry *listed = key->roles ? entry_member(section, "roles") : NULL;
    struct shape_fact count = number_from_mention(walk, &clue->mention);
    unsigned roles = key->roles ? key->roles : SERVER_VOTES;
    if (listed)
        roles = roles_from_mention(&(struct mention){.items = listed->first});
    else if (is_repeated)
        count = mark_value_unreadable(value_from_mention(&clue->mention, 0),
                                      "belongs to a second cluster");
    if (is_one_of("true", entry_text(section, "controllerOnly")))
        roles = SERVER_VOTES;
    if (count.state && key->needs && !is_enabled(section))
        count = mark_value_unreadable(count, "is in a section that is not enabled");
    else if (count.state && key->needs && *key->needs &&
             !is_enabled(entry_member(section, key->needs)))
        count = mark_value_unreadable(count, "counts voters only if %s is enabled", key->needs);
    add_servers(walk, servers, count, roles);
}

static void count_servers_from_replica_keys(const struct outline_walk *walk,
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
                add_servers_from_replica_key(walk, &walk->clues[i], seen++ > 0, servers);
        has_pools |= !key->is_fallback && servers->brokers.state;
    }
    /* If the file gives no controllers, the broker count is only a lower bound: the controllers may
     * be brokers too. */
    if (has_pools && !servers->voters.state && servers->brokers.state == SHAPE_STATED)
        servers->brokers.state = SHAPE_AT_LEAST;
}

/* Marks the server counts as unreadable if the file has two cluster resources, such as two of kind
 * Kafka. Node pools of different clusters must not be added up. */
static void discard_counts_if_two_clusters(const struct outline_walk *walk,
                                           struct server_count *servers)
{
    for (size_t i = 0, seen = 0; i < walk->owners.count; i++) {
        const struct owner *owner = &walk->owners.items[i];
        const struct entry *kind =
            owner->kind == OWNER_OBJECT ? entry_member(owner->entry, "kind") : NULL;
        if (!kind || !is_one_of(walk->program->words, word_of(kind)) || !seen++)
            continue;
        struct mention mention = mention_from_entry(kind);
        add_servers(
            walk, servers,
            mark_value_unreadable(value_from_mention(&mention, 0), "begins a second cluster"),
            servers->brokers.state ? SERVER_IS_BOTH : SERVER_VOTES);
    }
}

/* ---- containers ---- */

/* The kind of server or client that a container's settings indicate. */
struct container {
    bool is_server, is_client, states_roles;
    unsigned roles;
};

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

enum verdict { NO_SERVER, MAYBE_SERVER, SERVER };

/* Decides whether a container is a server. The image is not enough, because clients and one-off
 * jobs often use it too. */
static enum verdict classify_container(const struct outline_walk *walk, const struct owner *owner,
                                       const char *name, const struct container *settings)
{
    const struct entry *entry = owner->entry;
    enum kinship by_name = kinship_of_word(walk, name);
    bool is_plain = by_name == KIN_OURS || by_name == KIN_NEUTRAL;
    bool is_tool = has_word(name, TOOL_WORDS) || is_companion_tool_name(walk->program, name);
    if (settings->is_client || command_has_word(entry, "grpc-proxy gateway"))
        return NO_SERVER;
    if (settings->is_server)
        return is_tool ? MAYBE_SERVER : SERVER;
    if ((owner->kinship != KIN_OURS && !owner->has_our_program) || is_tool ||
        has_word(name, "agent"))
        return NO_SERVER;
    if (is_one_of("server", walk->program->role)) {
        if (command_has_word(entry, "server -dev") || (is_plain && has_word(name, "server")))
            return SERVER;
        return entry_member(entry, "volumes volumeMounts env_file build extends") ||
                       !command_has_word(entry, "agent")
                   ? MAYBE_SERVER
                   : NO_SERVER;
    }
    if (is_plain)
        return SERVER;
    return owner->has_our_program || command_has_word(entry, "server start") ||
                   !entry_member(entry, "command entrypoint args")
               ? MAYBE_SERVER
               : NO_SERVER;
}

/* Returns what each container's settings say about its role, as an array indexed like walk->owners.
 * Index 0 is for settings outside containers, as in a ConfigMap. The caller frees the array. */
static struct container *settings_of_containers(const struct outline_walk *walk)
{
    struct container *all = allocate(walk->owners.count, sizeof *all);
    for (const struct clue *clue = walk->clues; clue && clue < walk->clues + walk->clue_count;
         clue++) {
        const struct owner *owner =
            owners_nearest(&walk->owners, clue->mention.owner, OWNER_PROGRAM);
        struct container *one = &all[owner ? owner - walk->owners.items : 0];
        enum clue_kind kind = clue->key->kind;
        if (clue->is_ignored)
            continue;
        one->is_client |= kind == CLUE_SERVER && is_one_of("false", clue->mention.value);
        one->is_server |= kind == CLUE_SERVER || kind == CLUE_MEMBERS || kind == CLUE_EXPECTED ||
                          kind == CLUE_ROLES;
        if (kind != CLUE_ROLES && kind != CLUE_DOUBT)
            continue;
        /* A broker that uses ZooKeeper has no other role. */
        unsigned roles = kind == CLUE_ROLES ? roles_from_mention(&clue->mention) : SERVER_IS_BROKER;
        one->roles = one->states_roles && one->roles != roles ? 0 : roles;
        one->states_roles = true;
    }
    return all;
}

/* Returns the Compose service or the workload that starts a container, or NULL. A Pod is neither,
 * because its file does not say how many hosts run it. */
static const struct owner *workload_of(const struct outline_walk *walk, uint32_t index)
{
    const struct owner *owner = &walk->owners.items[index];
    if (owner->kind != OWNER_PROGRAM)
        return NULL;
    const struct owner *list = parent_of(walk, owner);
    const struct owner *object = owners_nearest(&walk->owners, index, OWNER_OBJECT);
    if (!object)
        return is_one_of("services", list->name) && !parent_of(walk, list)->parent &&
                       entry_member(owner->entry, "image build extends") &&
                       !entry_member(parent_of(walk, list)->entry, "nodes")
                   ? owner
                   : NULL;
    return is_one_of("containers", list->name) &&
                   is_one_of("StatefulSet Deployment", entry_text(object->entry, "kind"))
               ? object
               : NULL;
}

static struct shape_fact replica_count_of(const struct outline_walk *walk,
                                          const struct owner *workload)
{
    const struct entry *spec = entry_member(workload->entry, "spec deploy");
    const struct entry *replicas = entry_member(spec, "replicas");
    bool is_service = workload->kind == OWNER_PROGRAM;
    struct mention mention = {.word = is_service ? "services" : entry_text(workload->entry, "kind"),
                              .line = workload->line,
                              .value = "1"};
    replicas = replicas ? replicas : entry_member(workload->entry, "scale");
    if (replicas)
        mention = mention_from_entry(replicas);
    if (is_one_of("global", entry_text(spec, "mode")) || entry_member(workload->entry, "profiles"))
        return mark_value_unreadable(value_from_mention(&mention, 0),
                                     "depends on how the file is started");
    /* Report no count for a workload that has neither replicas nor a selector. Such a workload is a
     * patch, and another file gives its replicas. */
    if (!replicas && !is_service && !entry_member(spec, "selector"))
        return (struct shape_fact){0};
    return number_from_mention(walk, &mention);
}

static void count_servers_from_containers(const struct outline_walk *walk,
                                          struct server_count *servers)
{
    struct container *all = settings_of_containers(walk);
    const struct owner *counted = NULL;
    bool only_services = true;
    for (uint32_t i = 1; i < walk->owners.count; i++) {
        const struct owner *workload = workload_of(walk, i);
        if (!workload || workload == counted)
            continue;
        const struct owner *owner = &walk->owners.items[i];
        bool stateful = is_one_of("StatefulSet", entry_text(workload->entry, "kind"));
        enum verdict verdict =
            classify_container(walk, owner, stateful ? owner->name : workload->name, &all[i]);
        if (verdict == NO_SERVER)
            continue;
        struct shape_fact count = replica_count_of(walk, workload);
        if (count.value && verdict == MAYBE_SERVER && !(stateful && workload->kinship == KIN_OURS))
            count = mark_value_unreadable(count, "includes a container that may not be a server");
        unsigned roles = system_has_key_of_kind(walk, CLUE_ROLES)
                             ? all[all[i].states_roles ? i : 0].roles
                             : SERVER_VOTES;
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

struct server_count count_deployed_servers(const struct outline_walk *walk)
{
    struct server_count servers = {0};
    if (!system_has_key_of_kind(walk, CLUE_REPLICAS) && !system_has_key_of_kind(walk, CLUE_SERVER))
        return servers;
    count_servers_from_replica_keys(walk, &servers);
    if (!servers.voters.state && !servers.brokers.state)
        count_servers_from_containers(walk, &servers);
    discard_counts_if_two_clusters(walk, &servers);
    return servers;
}
