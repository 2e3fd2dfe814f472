/* Records the inputs that may configure the servers but that raftsim does not apply, so that a
 * change to them never passes silently. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/config/lookup/clues.h"
#include "sim/config/lookup/subjects.h"
#include "sim/config/lookup/words.h"

static const char *name_of_object(const struct entry *object)
{
    return entry_text(entry_member(object, "metadata"), "name");
}

/* Returns the file with the same base name as `path`, or NULL. */
static const struct source_file *find_file(const struct outline *outline, const char *path)
{
    for (size_t i = 0; path && i < outline->source_count; i++)
        if (strcmp(path_basename(outline->sources[i].path), path_basename(path)) == 0)
            return &outline->sources[i];
    return NULL;
}

/* ---- Kustomize ---- */

static void mark_size_as_patched(const struct server_group *group, struct occurrence patch,
                                 struct cluster_shape *shape)
{
    for (unsigned role = 0; role < SHAPE_ROLES; role++) {
        struct shape_count *size = &shape->facts[role], count = count_with_source(&patch, 0);
        count.hash += size->hash + size->value;
        if (group->roles >> role & 1 && !size->is_contradiction)
            *size = mark_value_unreadable(count, "is applied only by kustomize build");
    }
}

static bool may_patch(const struct entry *target, const char *patch, const struct entry *object)
{
    const char *kind = entry_text(object, "kind"), *name = name_of_object(object);
    if (!kind || !name)
        return false;
    if (!target)
        return strstr(patch, kind) && strstr(patch, name);
    const char *wanted_kind = entry_text(target, "kind"), *pattern = entry_text(target, "name");
    return (!wanted_kind || is_one_of(kind, wanted_kind)) &&
           (!pattern || pattern[name_size(pattern)] || is_one_of(name, pattern));
}

/* Returns the text of a patch, unless it is a file that is merged as an object or was not read. */
static const char *unapplied_patch(const struct outline *outline, const struct entry *item)
{
    const struct source_file *file = find_file(outline, entry_text(item, "path"));
    if (file)
        return strstr(file->text, "apiVersion") ? NULL : file->text;
    return strchr(word_of(item), '\n') ? word_of(item) : entry_text(item, "patch");
}

/* The keys of a workload that change no result, and the keys that lead to them. */
#define INERT_KEYS                                                                                 \
    "annotations image imagePullPolicy imagePullSecrets livenessProbe ports priorityClassName "    \
    "readinessProbe resources securityContext serviceAccountName startupProbe tolerations"
#define OUTER_KEYS "containers initContainers kafka metadata spec template"

static bool is_inert_path(const char *path)
{
    for (size_t size; *(path += strspn(path, "/0123456789")); path += size) {
        size = strcspn(path, "/");
        if (!is_among(OUTER_KEYS, path, size))
            return is_among(INERT_KEYS, path, size);
    }
    return false;
}

/* Returns true if a JSON patch or a merge patch changes only inert keys. `work` limits aliases. */
static bool is_inert(const struct entry *patch, unsigned *work)
{
    enum { WORK_MAX = 1000 };
    if (entry_member(patch, "op") && entry_text(patch, "path"))
        return !entry_member(patch, "from") && is_inert_path(entry_text(patch, "path"));
    if (is_one_of(INERT_KEYS " apiVersion kind name namespace", patch->key))
        return true;
    bool inert = patch->first && (!patch->key || is_one_of(OUTER_KEYS, patch->key));
    for (const struct entry *child = patch->first; inert && child; child = child->next)
        inert = ++*work < WORK_MAX && is_inert(child, work);
    return inert;
}

static bool is_inert_patch(struct outline *outline, const char *text)
{
    struct error ignored;
    struct parse parse = {.outline = outline,
                          .source = excerpt_of_source(outline, &(struct source_file){.text = text}),
                          .error = &ignored};
    unsigned work = 0;
    return syntax_parse(&parse, SYNTAX_YAML) && is_inert(parse.documents, &work);
}

static void record_kustomization(struct outline *outline, const struct entry *document,
                                 const struct server_group *group, struct cluster_shape *shape)
{
    for (const struct entry *list = document->first; list; list = list->next)
        for (const struct entry *item = list->first; item; item = item->next) {
            struct occurrence source = {
                .word = list->key, .line = item->line, .value = entry_text(item, "count")};
            if (is_one_of("replicas", list->key) && source.value &&
                is_one_of(name_of_object(group->object), entry_text(item, "name")) &&
                strtoul(source.value, NULL, 10) != group->size)
                mark_size_as_patched(group, source, shape);
            source.value = unapplied_patch(outline, item);
            if (!is_one_of("patches patchesJson6902 patchesStrategicMerge", list->key) ||
                !source.value ||
                !may_patch(entry_member(item, "target"), source.value, group->object) ||
                is_inert_patch(outline, source.value))
                continue;
            if (strstr(source.value, "replicas"))
                mark_size_as_patched(group, source, shape);
            else
                shape_add_unread(shape, CAUSE_UNREAD, UNREAD_PATCH, name_hash(source.value));
        }
}

/* ---- variables from elsewhere ---- */

static bool has_variables_named(const struct outline_walk *walk, const char *name)
{
    for (size_t i = 0; i < walk->scopes.count; i++) {
        const struct entry *object = walk->scopes.items[i].entry;
        if (is_one_of("ConfigMap Secret", entry_text(object, "kind")) &&
            is_one_of(name, name_of_object(object)))
            return true;
    }
    return find_file(walk->outline, name) != NULL;
}

static void record_unseen_variables(const struct outline_walk *walk, const struct entry *container,
                                    struct cluster_shape *shape)
{
    const struct entry *list = entry_member(container, "envFrom env_file");
    if (!list)
        return;
    for (const struct entry *item = list->first ? list->first : list; item;
         item = item == list ? NULL : item->next) {
        const struct entry *reference = entry_member(item, "configMapRef secretRef");
        const char *name =
            *word_of(item) ? word_of(item) : entry_text(reference ? reference : item, "name path");
        if (name && !has_variables_named(walk, name))
            shape_add_unread(shape, CAUSE_UNREAD,
                             str("%.10s %.60s", list->key, without_login(name)), 0);
    }
}

/* ---- values that a later file replaces ---- */

/* These keys hold further settings, or describe disks and placement. */
#define DEPLOYMENT_KEYS                                                                            \
    "affinity args command config dataStorage entrypoint extraArgs extraConfig extraEnvVars "      \
    "persistence persistentVolume topologySpreadConstraints"

static bool can_change_verdict(const struct outline_walk *walk, const struct cluster_shape *shape,
                               const char *key)
{
    size_t prefix;
    if (is_one_of(DEPLOYMENT_KEYS, key) || has_subject(key))
        return true;
    for (uint32_t i = 0; i < shape->danger_count; i++)
        if (ends_in_name(key, strlen(key), shape->dangers[i].danger->name, &prefix))
            return true;
    for (size_t i = 0; i < walk->wanted_count; i++)
        if (ends_in_name(key, strlen(key), walk->wanted[i].name, &prefix))
            return true;
    for (size_t i = 0; i < walk->shape_key_count; i++) {
        enum clue_kind kind = walk->shape_keys[i]->kind;
        if ((kind == CLUE_REPLICAS || kind == CLUE_NUMBER || kind == CLUE_EXPECTED ||
             kind == CLUE_GROUP) &&
            is_one_of(walk->shape_keys[i]->name, key))
            return true;
    }
    return false;
}

static void record_replaced_values(const struct outline_walk *walk, struct cluster_shape *shape)
{
    for (const struct entry *old = walk->layers.replaced->first; old; old = old->next) {
        const struct source_file *file = outline_source(walk->outline, old->line);
        const char *key = old->key ? old->key : "a value";
        uint64_t hash = name_hash(word_of(old));
        for (const struct entry *item = old->first; item; item = item->next)
            hash += name_hash(word_of(item)) + name_hash(word_of(item->last));
        const char *label = str("%.40s in %.35s", key, path_basename(file->name));
        /* In a folder, only the names suggest that the files belong together. */
        if (file->name != file->path && can_change_verdict(walk, shape, key))
            shape_add_unread(shape, CAUSE_MASKED, label, hash);
        else
            shape_add_other_key(shape, label,
                                *word_of(old) || old->first ? NAMED_IF_BOTH : NAMED_NEVER, hash);
    }
}

/* ---- what a HelmRelease does beside its values ---- */

static void record_release_inputs(const struct outline_walk *walk, const struct entry *spec,
                                  struct cluster_shape *shape)
{
    for (const struct entry *item = first_in(spec, "valuesFrom"); item; item = item->next) {
        const char *name = entry_text(item, "name"), *target = entry_text(item, "targetPath");
        if (!target || can_change_verdict(walk, shape, strrchr(str(".%s", target), '.') + 1))
            record_fixed_value(shape, (struct guard){GATE_MEMBERS, .path = "valuesFrom"},
                               JOIN(" ", name, entry_text(item, "valuesKey"), target));
    }
    for (const struct entry *step = first_in(spec, "postRenderers"); step; step = step->next)
        for (const struct entry *item = first_in(entry_member(step, "kustomize"), "patches"); item;
             item = item->next) {
            const char *kind = entry_text(entry_member(item, "target"), "kind");
            const char *patch = entry_text(item, "patch");
            if (patch && !is_one_of("Deployment Ingress Job Service ServiceMonitor", kind) &&
                !is_inert_patch(walk->outline, patch))
                record_fixed_value(shape, (struct guard){GATE_MEMBERS, .path = "postRenderers"},
                                   patch);
        }
}

void record_unread_inputs(const struct outline_walk *walk, const struct server_count *servers,
                          struct cluster_shape *shape)
{
    record_replaced_values(walk, shape);
    for (uint32_t i = 0; i < walk->scopes.count; i++) {
        const struct entry *object = walk->scopes.items[i].entry;
        if (is_one_of("HelmRelease", entry_text(object, "kind")) && describes_pods(walk, i))
            record_release_inputs(walk, entry_member(object, "spec"), shape);
    }
    for (size_t i = 0; i < servers->group_count; i++) {
        const struct server_group *group = &servers->groups[i];
        if (group->container)
            record_unseen_variables(walk, group->container->entry, shape);
        for (size_t k = 0; k < walk->layers.count; k++) {
            const struct entry *document = walk->layers.items[k].document;
            if (is_kustomization(outline_source(walk->outline, document->line)->path))
                record_kustomization(walk->outline, document, group, shape);
        }
    }
}
