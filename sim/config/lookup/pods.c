/* Reads what can happen to the servers' pods: whether a replaced pod keeps its disk, how many pods
 * can go down together, and what keeps them apart. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/map.h"
#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/config/lookup/clues.h"
#include "sim/config/lookup/dangers.h"
#include "sim/config/lookup/rabbitmq.h"
#include "sim/config/lookup/subjects.h"
#include "sim/config/lookup/words.h"

#define HOST_LABEL "kubernetes.io/hostname"
#define REQUIRED "requiredDuringSchedulingIgnoredDuringExecution"
#define CONFIG_WORDS "certs conf config hcl json properties ro secrets sh sock tls yaml yml"
#define BUDGET_KEYS "pdb podDisruptionBudget disruptionBudget"

enum { SMALLEST_REDUNDANT_SIZE = 3 };

static const struct entry *pod_template(const struct server_group *group)
{
    if (is_one_of("Pod", entry_text(group->section, "kind")))
        return group->section;
    return entry_member(entry_member(group->section, "spec"), "template");
}

/* Raises the facts of the given roles to `value`. `source` is the evidence, and may be NULL. */
static void raise_facts(struct shape_count facts[SHAPE_ROLES], unsigned roles,
                        const struct entry *source, uint64_t value)
{
    for (unsigned role = 0; source && role < SHAPE_ROLES; role++)
        if (roles >> role & 1 && value > facts[role].value)
            facts[role] =
                count_with_source(&(struct occurrence){.word = source->key, .line = source->line},
                                  (uint32_t)min_u64(value, SHAPE_ALL));
}

static void record_guard(struct cluster_shape *shape, enum gate_subject subject, const char *name,
                         int32_t strength)
{
    struct guard guard = {
        .subject = subject, .id = (uint32_t)name_hash(name), .strength = strength};
    guard_set_path(&guard, name);
    shape_add_guard(shape, guard);
}

/* Records a name that may come or go, but must not give way to another one for the same thing. */
static void record_name(struct cluster_shape *shape, const char *thing, const char *name,
                        const char *shown)
{
    struct guard guard = {GATE_DATA, GUARD_NAME, .family = guard_hash(thing), .strength = !!name};
    guard.id = guard.family << 16 ^ guard_hash(JOIN("", name));
    guard_set_path(&guard, shown);
    shape_add_guard(shape, guard);
}

/* Records where data is kept, for the DANGER row `name`. */
static void record_location(struct cluster_shape *shape, const char *name, const char *value,
                            size_t size)
{
    for (uint32_t i = 0; i < shape->danger_count; i++)
        if (strcmp(shape->dangers[i].danger->name, name) == 0 &&
            shape->dangers[i].danger->when == DANGER_CHANGED)
            danger_add_value(&shape->dangers[i], value, size);
}

/* ---- disks ---- */

/* Returns true if the name or the path of a mount suggests that it holds the system's data. */
static bool looks_like_data(const char *system_words, const char *name, const char *path)
{
    return has_word(name, "data datadir") || has_word(path, "data") ||
           (path && (starts_with(path, "/var/lib/") || starts_with(path, "/bitnami/")) &&
            is_one_of(system_words, path_basename(path)));
}

/* Returns true if a chart's values add a persistent volume of their own for the data. */
static bool has_own_data_volume(const struct outline_walk *walk, const struct entry *section)
{
    for (const struct entry *own = first_in(section, "volumes extraVolumes"); own;
         own = own->next) {
        const char *name = entry_text(own, "name");
        const struct entry *mount = first_in(section, "volumeMounts extraVolumeMounts");
        while (mount && !is_one_of(name, entry_text(mount, "name")))
            mount = mount->next;
        if (entry_member(own, "persistentVolumeClaim hostPath nfs") &&
            looks_like_data(walk->program->words, name, entry_text(mount, "mountPath")))
            return true;
    }
    return false;
}

/* Returns the key by which a chart or an operator's resource gives up persistence, or NULL. */
static const struct entry *ephemeral_storage_of_chart(const struct entry *section)
{
    const struct entry *persistence =
        entry_member(section, "persistence persistentVolume dataStorage");
    const struct entry *storage = entry_member(section, "storage");
    if (is_one_of("false", entry_text(persistence, "enabled")))
        return persistence;
    for (const struct entry *disk = first_in(storage, "volumes"); disk; disk = disk->next)
        if (is_one_of("ephemeral", entry_text(disk, "type")))
            return storage;
    return is_one_of("ephemeral", entry_text(storage, "type")) ? storage
                                                               : entry_member(storage, "emptyDir");
}

static bool states_data_directory(const struct outline_walk *walk, const struct clue *clue)
{
    return !clue->is_ignored && clue->key->kind == CLUE_DATA && clue->occurrence.value &&
           (!clue->key->within ||
            is_one_of(clue->key->within, walk->scopes.items[clue->occurrence.scope].name));
}

/* Replaces a value such as "$DIR" or "${DIR:-/srv}" by the variable's only value or its default. */
static const char *expand_variable(const struct outline_walk *walk, const char *value)
{
    if (*value != '$')
        return value;
    const char *name = value + 1 + (value[1] == '{'), *end = name + strcspn(name, ":}/");
    const char *rest = value[1] == '{' && strchr(end, '}') ? strchr(end, '}') + 1 : end;
    const char *found = NULL;
    for (size_t i = 0; i < walk->occurrence_count; i++) {
        const struct occurrence *other = &walk->occurrences[i];
        if (other->value == value || !is_among(other->word, name, (size_t)(end - name)))
            continue;
        if (!other->value || (found && strcmp(found, other->value) != 0))
            return value;
        found = other->value;
    }
    if (!found && !starts_with(end, ":-"))
        return value;
    found = found ? found : value;
    if (starts_with(found, "${") && strstr(found, ":-"))
        found = strstr(found, ":-") + 2;
    return str("%.*s%s", (int)strcspn(found, "}"), found, rest);
}

/* Returns the data directory that the container or the shared files state. It has no word if they
 * state none, and no value unless they agree on an absolute path. */
static struct occurrence data_directory(const struct outline_walk *walk,
                                        const struct config_scope *container)
{
    struct occurrence found = {0};
    bool agree = true;
    for (size_t i = 0; i < walk->clue_count; i++) {
        const struct occurrence *key = &walk->clues[i].occurrence;
        if (!states_data_directory(walk, &walk->clues[i]))
            continue;
        const struct config_scope *owner =
            scopes_find_enclosing(&walk->scopes, key->scope, SCOPE_PROGRAM);
        bool was_literal = found.value && *found.value == '/';
        if ((owner && owner != container) || (!owner && was_literal && *key->value != '/'))
            continue;
        agree = owner || (agree && (!was_literal || strcmp(found.value, key->value) == 0));
        found = *key;
        if (owner)
            break;
    }
    const char *path = found.value && agree ? expand_variable(walk, found.value) : "";
    found.value = *path == '/' ? path : NULL;
    return found;
}

static void record_directories(struct cluster_shape *shape, const char *list)
{
    for (; *(list += strspn(list, ", ")); list += strcspn(list, ","))
        record_location(shape, "data-directory", list, strcspn(list, ","));
}

/* Records the data directories if no mount holds them. On a host, one below /tmp does not last. */
static void read_data_directories(const struct outline_walk *walk,
                                  const struct server_count *servers, struct cluster_shape *shape)
{
    for (size_t i = 0; i < walk->clue_count; i++) {
        const struct occurrence *key = &walk->clues[i].occurrence;
        if (!states_data_directory(walk, &walk->clues[i]))
            continue;
        bool is_on_host = (key->in_own_file || !servers->group_count) &&
                          !scopes_find_enclosing(&walk->scopes, key->scope, SCOPE_OBJECT);
        record_directories(shape, key->value);
        if (walk->scopes.has_server || !is_on_host || !starts_with(key->value, "/tmp/"))
            continue;
        shape->lose_disks[SHAPE_VOTERS] = count_with_source(key, 1);
        if (system_has_key_of_kind(walk, CLUE_ROLES))
            shape->lose_disks[SHAPE_BROKERS] = count_with_source(key, 1);
    }
}

/* The search for the mount that holds a server's data. */
struct data_mount {
    const char *directory; /* NULL if unknown; the mount's name or path must then show it */
    const char *system_words;
    size_t fit;
    const struct entry *item;      /* the best mount */
    bool may_last;                 /* some lasting mount is not just for configuration */
    bool has_variable;             /* a path depends on a variable, so it may fit too */
    const struct entry *ephemeral; /* the key that makes the best mount ephemeral, or NULL */
};

static void consider_mount(struct data_mount *best, const struct entry *item, const char *path,
                           const char *name, const struct entry *ephemeral)
{
    if (!path)
        return;
    best->has_variable |= strchr(path, '$') != NULL;
    best->may_last |= *path && !ephemeral && !has_word(path_basename(path), CONFIG_WORDS);
    size_t size = strcspn(path, ":"), fit = 0;
    size -= size && path[size - 1] == '/';
    bool is_log_folder =
        !ephemeral && is_one_of("raft member server jetstream", path_basename(path));
    if (!best->directory)
        fit = looks_like_data(best->system_words, name, path);
    else if ((strncmp(best->directory, path, size) == 0 && strchr("/,", best->directory[size])) ||
             (is_log_folder && starts_with(path, best->directory)))
        fit = size;
    if (fit > best->fit || (fit == best->fit && !ephemeral)) {
        best->fit = fit;
        best->item = item;
        best->ephemeral = ephemeral;
    }
}

/* Returns the pod's volume of this name, or NULL if there is none or a claim template replaces it.
 */
static const struct entry *find_volume(const struct server_group *group, const char *name)
{
    const struct entry *item =
        first_in(entry_member(group->section, "spec"), "volumeClaimTemplates");
    for (; item; item = item->next)
        if (is_one_of(name, entry_text(entry_member(item, "metadata"), "name")))
            return NULL;
    item = first_in(entry_member(pod_template(group), "spec"), "volumes");
    while (item && !is_one_of(name, entry_text(item, "name")))
        item = item->next;
    return item;
}

/* Returns the colon in Compose's "SOURCE:/TARGET", or NULL. The source may have colons too. */
static const char *colon_before_target(const char *volume)
{
    const char *last = NULL;
    for (const char *at = volume; (at = strstr(at, ":/")); at++)
        last = at;
    return last;
}

static size_t source_size(const char *volume)
{
    const char *colon = colon_before_target(volume);
    return colon ? (size_t)(colon - volume) : strlen(volume);
}

/* Returns where a Compose volume is mounted, perhaps followed by ":OPTIONS", or NULL. */
static const char *target_of_volume(const struct entry *item)
{
    const char *colon = colon_before_target(word_of(item));
    return colon ? colon + 1 : item->first ? entry_text(item, "target") : word_of(item);
}

static struct data_mount find_data_mount(const struct outline_walk *walk,
                                         const struct server_group *group, const char *directory)
{
    const struct entry *container = group->container->entry;
    const struct entry *tmpfs = entry_member(container, "tmpfs");
    struct data_mount best = {.directory = directory, .system_words = walk->program->words};
    for (const struct entry *item = first_in(container, "volumeMounts"); item; item = item->next) {
        const char *name = entry_text(item, "name");
        consider_mount(&best, item, entry_text(item, "mountPath"), name,
                       entry_member(find_volume(group, name), "emptyDir ephemeral"));
    }
    for (const struct entry *item = first_in(container, "volumes"); item; item = item->next) {
        const char *colon = colon_before_target(word_of(item));
        const struct entry *type = entry_member(item, "type");
        bool is_named = colon && strchr(word_of(item), '/') > colon;
        consider_mount(&best, item, target_of_volume(item), is_named ? word_of(item) : NULL,
                       is_one_of("tmpfs", word_of(type)) ? type : NULL);
    }
    consider_mount(&best, tmpfs, word_of(tmpfs), NULL, tmpfs);
    for (const struct entry *item = first_in(container, "tmpfs"); item; item = item->next)
        consider_mount(&best, item, word_of(item), NULL, tmpfs);
    return best;
}

/* Returns the name of the claim, host path or Compose volume behind a mount, or NULL. */
static const char *lasting_source(const struct server_group *group, const struct entry *mount)
{
    if (!group->object)
        return strchr(word_of(mount), ':') ? word_of(mount) : entry_text(mount, "source");
    const char *name = entry_text(mount, "name");
    const struct entry *item = find_volume(group, name);
    if (item)
        return entry_text(entry_member(item, "persistentVolumeClaim hostPath nfs"),
                          "claimName path");
    return first_in(entry_member(group->section, "spec"), "volumeClaimTemplates") ? name : NULL;
}

/* Returns false for a patch, or for a service that may get volumes from another one. */
static bool lists_all_mounts(const struct server_group *group)
{
    if (group->object)
        return entry_member(entry_member(group->section, "spec"),
                            "selector volumeClaimTemplates") != NULL;
    return !entry_member(group->section, "extends volumes_from");
}

/* Returns true if all servers that name this mount's source get the same disk. A claim template
 * gives each pod its own, and host paths and Swarm's volumes exist once per host. */
static bool is_one_disk(const struct server_group *group, const struct entry *mount)
{
    if (!group->object)
        return !entry_member(entry_member(group->section, "deploy"), "placement mode replicas") &&
               !entry_member(group->section, "profiles") && !entry_member(mount, "volume");
    return !entry_member(mount, "subPathExpr") &&
           entry_member(find_volume(group, entry_text(mount, "name")), "persistentVolumeClaim");
}

/* Records where on the volume `source` the data is, which stays the same if the mount moves with
 * it. `users` counts the servers in each place. Servers that share one have no copies of their own.
 */
static void read_place_on_volume(const struct server_group *group, const struct data_mount *mount,
                                 const char *source, struct map *users, struct cluster_shape *shape)
{
    const char *folder = entry_text(mount->item, "subPath subPathExpr");
    const char *rest =
        mount->directory ? mount->directory + strnlen(mount->directory, mount->fit) : "";
    const char *place = str(".%s%s%s", folder ? "/" : "", folder ? folder : "", rest);
    if (mount->directory)
        record_directories(shape, place);
    place = str("%s:%.*s", place, (int)source_size(source), source);
    if (is_one_disk(group, mount->item) && !strchr(place, '$') && group->size != SHAPE_ALL &&
        (*map_put(users, name_hash(place), 0, 0) += group->size) > 1) {
        struct shape_count count =
            count_with_source(&(struct occurrence){.word = "volume", .line = mount->item->line}, 0);
        count.is_contradiction = mount->directory != NULL;
        shape->facts[SHAPE_VOTERS] =
            mark_value_unreadable(count, str("%s several servers the same data directory",
                                             mount->directory ? "gives" : "may give"));
    }
}

/* Records a volume's identity. Generated claims are also named after `owner`, which may be NULL. */
static void record_volume(struct cluster_shape *shape, const char *source,
                          const struct entry *owner)
{
    size_t first = strcspn(source, "/");
    if (is_among("$PWD ${PWD}", source, first))
        source = str(".%s", source + first);
    const char *name =
        str("%s:%.*s", word_of(entry_member(entry_member(owner, "metadata"), "name")),
            (int)source_size(source), source);
    record_location(shape, "data-volume", name, strlen(name));
}

/* Compose's top-level "volumes" may say which of Docker's volumes a source stands for. */
static void read_volume_definition(const struct outline_walk *walk, const char *source,
                                   struct cluster_shape *shape)
{
    const char *key = str("%.*s", (int)source_size(source), source), *name = "";
    for (size_t i = 0; i < walk->layers.count; i++) {
        const struct entry *volume =
            entry_member(entry_member(walk->layers.items[i].document, "volumes"), key);
        const struct entry *external = entry_member(volume, "external");
        const char *own = entry_text(external && external->first ? external : volume, "name");
        name = own ? own : is_one_of("true", word_of(external)) ? key : name;
    }
    record_name(shape, key, name, "the name of a data volume");
}

/* Returns true if the group's data directory is known to be on a lasting volume. */
static bool read_disks(const struct outline_walk *walk, const struct server_group *group,
                       struct map *users, struct cluster_shape *shape)
{
    if (is_rabbitmq_cluster(group->object)) {
        const struct entry *ephemeral = rabbitmq_ephemeral_storage(group->object);
        raise_facts(shape->lose_disks, group->roles, ephemeral, 1);
        if (!ephemeral)
            record_volume(shape, rabbitmq_data_volume(group->object), group->object);
        return false;
    }
    if (!group->container) {
        if (is_one_of("KafkaNodePool", entry_text(group->object, "kind")))
            record_volume(shape, "data", group->object);
        if (!group->has_pools && !has_own_data_volume(walk, group->section))
            raise_facts(shape->lose_disks, group->roles, ephemeral_storage_of_chart(group->section),
                        1);
        return false;
    }
    struct occurrence directory = data_directory(walk, group->container);
    struct data_mount mount = find_data_mount(walk, group, directory.value);
    if (!mount.fit) {
        bool is_known = directory.value && !strchr(directory.value, '$');
        struct entry evidence = {.key = is_known ? directory.word : "no data volume",
                                 .line = is_known ? directory.line : group->container->line};
        if ((is_known || !mount.may_last) && !mount.has_variable && lists_all_mounts(group))
            raise_facts(shape->lose_disks, group->roles, &evidence, 1);
        return false;
    }
    for (struct danger_state *one = shape->dangers; one < shape->dangers + shape->danger_count;
         one++)
        one->count +=
            one->danger->when == DANGER_REMOVED && is_one_of("data-volume", one->danger->name);
    raise_facts(shape->lose_disks, group->roles, mount.ephemeral, 1);
    const char *source = mount.ephemeral ? NULL : lasting_source(group, mount.item);
    if (!source)
        return false;
    bool is_template = group->object && !find_volume(group, entry_text(mount.item, "name"));
    record_volume(shape, source, is_template ? group->object : NULL);
    if (!group->object)
        read_volume_definition(walk, source, shape);
    if (!directory.value) /* The server may not follow a mount that moves. */
        record_name(shape, str("mount of %.*s", (int)source_size(source), source),
                    group->object ? entry_text(mount.item, "mountPath") : NULL,
                    "the path of a data volume");
    if (directory.value || !directory.word)
        read_place_on_volume(group, &mount, source, users, shape);
    /* Without the directory, it remains an assumption that the data is on this volume. */
    for (unsigned role = 0; directory.value && role < SHAPE_ROLES; role++)
        if (group->roles >> role & 1 && !shape->lose_disks[role].state)
            shape->lose_disks[role] = count_with_source(
                &(struct occurrence){.word = "volume", .line = mount.item->line}, 0);
    return directory.value != NULL;
}

/* ---- servers that do not give the voters, and so have no group ---- */

static void read_data_mounts(const struct outline_walk *walk, const struct entry *service,
                             struct cluster_shape *shape)
{
    for (const struct entry *item = first_in(service, "volumes"); item; item = item->next) {
        const char *source = lasting_source(&(struct server_group){0}, item);
        const char *target = JOIN("", target_of_volume(item));
        target = str("%.*s", (int)strcspn(target, ":"), target);
        if (!source || has_word(path_basename(target), CONFIG_WORDS " backup logs") ||
            !looks_like_data(walk->program->words, NULL, target))
            continue;
        record_guard(shape, GATE_DATA, "a data volume", 1);
        record_name(shape, "mount", str("%.*s:%s", (int)source_size(source), source, target),
                    "a data volume");
        read_volume_definition(walk, source, shape);
    }
}

/* Returns true if a command in the container starts a server. Shells have the same image. */
static bool starts_server(const struct config_scopes *scopes, uint32_t container)
{
    for (uint32_t i = container + 1; i < scopes->count && scopes->items[i].parent >= container; i++)
        if (scopes->items[i].kind == SCOPE_COMMAND &&
            has_word(scopes->items[i].name, "keeper master mongod server tserver yugabyted"))
            return true;
    return false;
}

static void read_uncounted_servers(const struct outline_walk *walk,
                                   const struct server_count *servers, struct cluster_shape *shape)
{
    struct container_rating *ratings = rate_containers(walk);
    int32_t count = 0;
    for (size_t i = 0; i < servers->group_count; i++)
        count += (int32_t)min_u64(servers->groups[i].size, SMALLEST_REDUNDANT_SIZE);
    for (uint32_t i = 0; i < walk->scopes.count; i++) {
        const struct config_scope *scope = &walk->scopes.items[i];
        if (ratings[i].verdict < MAYBE_SERVER || scope->server || !scope->has_our_image ||
            has_word(scope->name, "mongos router") ||
            (ratings[i].verdict == MAYBE_SERVER && !starts_server(&walk->scopes, i)))
            continue;
        count++;
        read_data_mounts(walk, scope->entry, shape);
    }
    record_guard(shape, GATE_MEMBERS, UNCOUNTED_SERVERS, count);
    free(ratings);
}

/* ---- hosts ---- */

/* Returns the section that has the keys of the group's pods, such as their affinity. */
static const struct entry *pod_spec(const struct server_group *group)
{
    const struct entry *pod = group->container
                                  ? entry_member(pod_template(group), "spec")
                                  : entry_member(entry_member(group->section, "template"), "pod");
    return pod ? pod : group->section;
}

/* Returns the key that pins the pods to named hosts, or NULL. Sets `host` to the first one, and
 * `count` to their number. `pod` may be NULL. */
static const struct entry *find_pin(const struct entry *pod, const char **host, uint32_t *count)
{
    *count = 1;
    const struct entry *name = entry_member(pod, "nodeName");
    const struct entry *selector = entry_member(pod, "nodeSelector");
    const struct entry *affinity = entry_member(entry_member(pod, "affinity"), "nodeAffinity");
    *host = word_of(name);
    if (**host && !is_one_of("null ~", *host))
        return name;
    /* HashiCorp's charts take the selector as a string. */
    *host = selector && selector->first ? entry_text(selector, HOST_LABEL)
                                        : strstr(word_of(selector), HOST_LABEL);
    if (*host)
        return selector;
    const struct entry *term = first_in(entry_member(affinity, REQUIRED), "nodeSelectorTerms");
    const struct entry *rule = term && !term->next ? first_in(term, "matchExpressions") : NULL;
    for (; rule; rule = rule->next) {
        const struct entry *value = first_in(rule, "values");
        *host = word_of(value);
        for (*count = 0; value; value = value->next)
            ++*count;
        if (is_one_of(HOST_LABEL, entry_text(rule, "key")) &&
            is_one_of("In", entry_text(rule, "operator")) && *count)
            return affinity;
    }
    return NULL;
}

/* Bitnami's and HashiCorp's charts keep their pods apart unless the values give an affinity. */
static bool replaces_anti_affinity(const struct entry *section)
{
    const struct entry *own = entry_member(section, "affinity");
    if (own && is_one_of("server", section->key))
        return !entry_member(entry_member(own, "podAntiAffinity"), REQUIRED) &&
               !(strstr(word_of(own), "podAntiAffinity") && strstr(word_of(own), REQUIRED));
    return own && own->first && !entry_member(own, "podAntiAffinity") &&
           entry_member(section, "podAntiAffinityPreset");
}

/* ---- disruption budgets ---- */

/* Returns how many of `pods` the budget allows to be evicted, and sets `source` to the key that
 * says so. Kubernetes rounds percentages up. */
static uint64_t allowed_evictions(const struct entry *budget, uint64_t pods,
                                  const struct entry **source)
{
    static const char *const keys[] = {"maxUnavailable", "minAvailable"};
    if (is_one_of("false", entry_text(budget, "enabled create")))
        return 0;
    for (size_t is_minimum = 0; is_minimum < countof(keys); is_minimum++) {
        char *end;
        *source = entry_member(budget, keys[is_minimum]);
        const char *text = word_of(*source);
        uint64_t number = min_u64(strtoull(text, &end, 10), SHAPE_ALL);
        if (end == text || (pods >= SHAPE_ALL && (is_minimum || *end)))
            continue;
        number = min_u64(*end == '%' ? (number * pods + 99) / 100 : number, pods);
        return is_minimum ? pods - number : number;
    }
    return 0;
}

/* Returns true if Strimzi gives this label to the pods of a Kafka or KafkaNodePool resource. */
static bool has_strimzi_label(const struct entry *object, const struct entry *label)
{
    const struct entry *metadata = entry_member(object, "metadata");
    const char *name = entry_text(metadata, "name"), *value = word_of(label);
    const char *cluster = entry_text(entry_member(metadata, "labels"), "strimzi.io/cluster");
    cluster = cluster ? cluster : name;
    if (is_one_of("strimzi.io/cluster app.kubernetes.io/instance", label->key))
        return is_one_of(cluster, value);
    if (is_one_of("strimzi.io/name", label->key))
        return cluster && starts_with(value, cluster) &&
               is_one_of("-kafka", value + strlen(cluster));
    if (is_one_of("strimzi.io/pool-name", label->key))
        return is_one_of(name, value);
    return is_one_of("strimzi.io/kind strimzi.io/component-type app.kubernetes.io/name",
                     label->key) &&
           is_one_of("kafka", value);
}

static const struct entry *pod_labels(const struct server_group *group)
{
    return entry_member(entry_member(pod_template(group), "metadata"), "labels");
}

/* Returns the value of a label of the group's pods, or NULL. */
static const char *pod_label(const struct server_group *group, const char *key)
{
    return is_rabbitmq_cluster(group->object) ? rabbitmq_pod_label(group->object, key)
                                              : entry_text(pod_labels(group), key);
}

static bool selects(const struct entry *selector, const struct server_group *group)
{
    bool is_strimzi =
        !group->has_pools && is_one_of("Kafka KafkaNodePool", entry_text(group->object, "kind"));
    for (const struct entry *label = first_in(selector, "matchLabels"); label; label = label->next)
        if (!is_one_of(word_of(label), pod_label(group, label->key)) &&
            !(is_strimzi && has_strimzi_label(group->object, label)))
            return false;
    for (const struct entry *rule = first_in(selector, "matchExpressions"); rule;
         rule = rule->next) {
        const char *label = pod_label(group, entry_text(rule, "key"));
        const struct entry *value = first_in(rule, "values");
        bool found = label && !value;
        for (; value; value = value->next)
            found |= is_one_of(word_of(value), label);
        if (found != is_one_of("In Exists", entry_text(rule, "operator")))
            return false;
    }
    return selector && (pod_labels(group) || is_strimzi || is_rabbitmq_cluster(group->object));
}

/* Returns a hash of the labels that a selector names, in whatever form and order. */
static uint32_t hash_of_labels(const struct entry *entry, unsigned depth)
{
    uint32_t hash =
        is_one_of("In", word_of(entry)) || entry->first ? 0 : guard_hash(word_of(entry));
    if (entry->key && !entry->first && !is_one_of("key operator", entry->key))
        hash += guard_hash(entry->key);
    for (const struct entry *child = entry->first; child && depth; child = child->next)
        hash += hash_of_labels(child, depth - 1);
    return hash;
}

/* Returns a hash of the pods that a term applies to. Labels that are known to select the servers
 * are left out, so that they may change. Without a selector, a term applies to no pod. */
static uint32_t hash_of_selection(const struct entry *term, const struct server_count *servers)
{
    const struct entry *selector = entry_member(term, "labelSelector");
    uint32_t hash = selector ? hash_of_labels(selector, 4) : 2;
    for (size_t i = 0; i < servers->group_count; i++)
        hash = selects(selector, &servers->groups[i]) ? 0 : hash;
    for (const struct entry *key = term->first; key; key = key->next)
        if (key->first &&
            is_one_of("namespaces namespaceSelector matchLabelKeys mismatchLabelKeys", key->key))
            hash += guard_hash(key->key) + hash_of_labels(key, 4);
    return hash;
}

/* Records a term of an affinity or a spread constraint. A required anti-affinity is the strongest,
 * then a constraint that must be met, and then the preferences. */
static void read_spreading_term(const struct outline_walk *walk, uint32_t index,
                                const struct server_count *servers, struct cluster_shape *shape)
{
    enum { PREFERRED = 1000, ENFORCED = 3000, EXCLUSIVE = 9000, WEIGHT_MAX = 100 };
    const struct config_scope *scope = &walk->scopes.items[index];
    const struct entry *term = scope->entry, *outer = walk->scopes.items[scope->parent].entry;
    const char *topology = entry_text(term, "topologyKey"), *skew = entry_text(term, "maxSkew");
    topology = topology || !skew ? topology : term->key;
    if (!topology || !*topology || !describes_pods(walk, index))
        return;
    bool is_soft = is_one_of("ScheduleAnyway", entry_text(term, "whenUnsatisfiable"));
    const struct config_scope *object = scopes_find_enclosing(&walk->scopes, index, SCOPE_OBJECT);
    if (is_soft && has_word(topology, "zone") && object && is_rabbitmq_cluster(object->entry))
        return; /* the operator's default */
    const char *weight = entry_text(outer, "weight");
    bool attracts = strstr(path_of_scope(walk, index), "podAffinity.");
    const char *shown = str("a %s %s", is_soft || weight ? "preferred" : "required",
                            skew       ? "spread"
                            : attracts ? "affinity"
                                       : "anti-affinity");
    struct guard guard =
        guard_in_scope(walk, index, GATE_PLACEMENT, is_one_of("rack", term->key) ? "rack" : shown);
    guard.strength = skew     ? (is_soft ? PREFERRED : ENFORCED) + WEIGHT_MAX + 1
                     : weight ? PREFERRED
                              : EXCLUSIVE;
    int32_t number =
        (int32_t)min_u64(strtoull(skew ? skew : JOIN("", weight), NULL, 10), WEIGHT_MAX);
    guard.strength += skew ? -number : number;
    guard.strength *= attracts ? -1 : 1;
    guard.id +=
        (uint32_t)name_hash(path_basename(topology)) + hash_of_selection(term, servers) + attracts;
    shape_add_guard(shape, guard);
}

/* Claims are named after their owner, so a renamed or moved owner gets new ones. */
static void read_owner_of_claims(const struct outline_walk *walk, uint32_t index,
                                 struct cluster_shape *shape)
{
    const struct config_scope *scope = &walk->scopes.items[index];
    const struct entry *metadata = entry_member(scope->entry, "metadata");
    const struct entry *spec = entry_member(scope->entry, "spec");
    const char *kind = entry_text(scope->entry, "kind");
    bool has_servers =
        entry_member(spec, "clusterSpec kafka members nodes pd replicas replsets size") &&
        !has_word(kind, "consumer daemon deployment stream topic value");
    if (!(has_servers || is_one_of("RabbitmqCluster StatefulSet " HELM_KINDS, kind)) ||
        !describes_pods(walk, index))
        return;
    const struct entry *helm = entry_member(entry_member(spec, "source"), "helm");
    const char *name = entry_text(helm ? helm : spec, "releaseName");
    const char *space = entry_text(spec, "targetNamespace");
    space = space ? space : entry_text(entry_member(spec, "destination"), "namespace");
    record_name(shape, "name", name ? name : entry_text(metadata, "name"),
                str("the %s's name", kind));
    record_name(shape, "namespace", space ? space : entry_text(metadata, "namespace"),
                str("the %s's namespace", kind));
    record_name(shape, "service", entry_text(spec, "serviceName"), "serviceName");
    record_name(shape, "cluster",
                entry_text(entry_member(metadata, "labels"), "strimzi.io/cluster"),
                "strimzi.io/cluster");
}

static bool may_share_namespace(const struct entry *object, const struct entry *other)
{
    const char *own = entry_text(entry_member(object, "metadata"), "namespace");
    const char *others = entry_text(entry_member(other, "metadata"), "namespace");
    return !own || !others || strcmp(own, others) == 0;
}

static void read_budget_object(const struct outline_walk *walk, uint32_t index,
                               const struct server_count *servers, struct cluster_shape *shape)
{
    const struct entry *budget = entry_member(walk->scopes.items[index].entry, "spec");
    const struct entry *selector = entry_member(budget, "selector"), *source = NULL;
    uint64_t pods = 0, by_role[SHAPE_ROLES] = {0};
    for (size_t i = 0; i < servers->group_count; i++) {
        const struct server_group *group = &servers->groups[i];
        if (!selects(selector, group) ||
            !may_share_namespace(walk->scopes.items[index].entry, group->object))
            continue;
        /* Other operators create a budget of their own. */
        if (group->container || is_rabbitmq_cluster(group->object))
            record_guard(shape, GATE_DISRUPTIONS, "PodDisruptionBudget", 1);
        pods += group->size;
        for (unsigned role = 0; role < SHAPE_ROLES; role++)
            by_role[role] += group->roles >> role & 1 ? group->size : 0;
    }
    if (!pods && selector && !walk->scopes.has_server && describes_pods(walk, index))
        shape_add_guard(shape, (struct guard){GATE_DISRUPTIONS, .id = hash_of_labels(selector, 4),
                                              .strength = 1, .path = "PodDisruptionBudget"});
    uint64_t allowed = allowed_evictions(budget, pods, &source);
    for (unsigned role = 0; role < SHAPE_ROLES; role++)
        raise_facts(shape->together, 1U << role, source, min_u64(allowed, by_role[role]));
}

void read_pod_failures(const struct outline_walk *walk, const struct server_count *servers,
                       struct cluster_shape *shape)
{
    struct map on_host = {0}, disk_users = {0};
    bool is_mounted = false;
    for (size_t i = 0; i < servers->group_count; i++) {
        const struct server_group *group = &servers->groups[i];
        is_mounted |= read_disks(walk, group, &disk_users, shape);
        const char *host;
        uint32_t hosts;
        const struct entry *source = find_pin(rabbitmq_pod_override(group->object), &host, &hosts);
        source = source ? source : find_pin(pod_spec(group), &host, &hosts);
        for (unsigned role = SERVER_VOTES; source && role <= SERVER_IS_BROKER; role++)
            if (group->roles & role && hosts == 1)
                raise_facts(shape->together, role, source,
                            *map_put(&on_host, name_hash(host), role, 0) += group->size);
        if (hosts > 1 && group->size != SHAPE_ALL) /* The fullest host has at least its share. */
            raise_facts(shape->together, group->roles, source, (group->size + hosts - 1) / hosts);
        const struct entry *budget = entry_member(group->section, BUDGET_KEYS);
        if (!budget)
            budget = entry_member(entry_member(group->section, "template"), BUDGET_KEYS);
        uint64_t allowed = allowed_evictions(budget, group->size, &source);
        raise_facts(shape->together, group->roles, source, allowed);
    }
    map_close(&on_host);
    map_close(&disk_users);
    if (walk->program && !can_count_voters(walk))
        read_uncounted_servers(walk, servers, shape);
    if (!is_mounted)
        read_data_directories(walk, servers, shape);
    for (uint32_t i = 0; i < walk->scopes.count; i++) {
        struct str_scope strings = str_scope_begin();
        const struct entry *entry = walk->scopes.items[i].entry;
        if (is_one_of("PodDisruptionBudget", entry_text(entry, "kind")))
            read_budget_object(walk, i, servers, shape);
        if (rabbitmq_disables_spread(entry) ||
            (replaces_anti_affinity(entry) && describes_pods(walk, i)))
            record_guard(shape, GATE_PLACEMENT, "the default anti-affinity", -1);
        read_spreading_term(walk, i, servers, shape);
        if (walk->scopes.items[i].kind == SCOPE_OBJECT)
            read_owner_of_claims(walk, i, shape);
        str_scope_end(strings);
    }
}
