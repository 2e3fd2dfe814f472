#include "sim/config/lookup/layers.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/config/lookup/words.h"

struct merger {
    struct outline *outline;
    bool is_own;         /* a server's configuration: later files win, and lists are joined */
    bool is_by_name;     /* the items of lists such as "containers" are merged by their names */
    const char *section; /* the name of the map that is being merged, or NULL */
    struct entry *replaced;
    struct error *error;
};

/* Returns the key that identifies a server inside the section of Vault, Redpanda or Keeper. */
static const struct entry *find_nested_identity(const struct entry *document)
{
    const struct entry *section = entry_member(document, "storage redpanda clickhouse yandex");
    const struct entry *id =
        entry_member(entry_member(section, "raft keeper_server"), "node_id server_id");
    id = id ? id : entry_member(section, "node_id");
    return id ? id : entry_member(entry_member(section, "advertised_rpc_api"), "address");
}

static bool is_own_configuration(const struct program *program, const struct layer *layer)
{
    if (!program || entry_member(layer->document, "kind job resource variable"))
        return false;
    if (program->syntax == SYNTAX_YAML)
        return entry_member(layer->document, program->marks) != NULL;
    return layer->syntax == program->syntax ||
           entry_member(entry_member(layer->document, program->words),
                        "data_directory seed_servers node_id") ||
           (layer->syntax == SYNTAX_JSON && program->syntax == SYNTAX_HCL);
}

const struct entry *server_identity(const struct program *program, const struct layer *layer)
{
    const struct entry *document = layer->document;
    if (!is_own_configuration(program, layer))
        return NULL;
    const struct entry *id = find_nested_identity(document);
    id = id ? id : entry_member(document, "node.id broker.id node_name server_name name");
    id = id ? id : entry_member(document, "advertise_addr cluster_addr");
    const struct entry *bind = entry_member(document, "bind_addr");
    bool fits_any_host =
        is_one_of("0.0.0.0 :: [::]", word_of(bind)) || strpbrk(word_of(bind), "${");
    return id || fits_any_host ? id : bind;
}

bool is_kustomization(const char *path)
{
    return is_one_of("kustomization.yaml kustomization.yml", path_basename(path));
}

static uint64_t kind_of_layer(const struct program *program, const struct layer *layer)
{
    enum { NEVER_MERGED, OWN, COMPOSE, VALUES };
    const struct entry *document = layer->document;
    const char *kind = entry_text(document, "kind");
    const char *name = entry_text(entry_member(document, "metadata"), "name");
    if (document->kind != ENTRY_MAP)
        return NEVER_MERGED;
    /* Each file of NATS's streams or RabbitMQ's definitions declares further Raft groups. */
    if (!kind && layer->syntax == SYNTAX_JSON &&
        (entry_member(document, "subjects mirror num_replicas queues") ||
         entry_member(entry_member(document, "config"), "num_replicas")))
        return NEVER_MERGED;
    if (kind) /* Each host has its own static Pod of the same name. */
        return name && !is_one_of("Pod", kind) ? name_hash(kind) * 31 + name_hash(name)
                                               : NEVER_MERGED;
    if (is_own_configuration(program, layer)) /* Kafka reads exactly one properties file. */
        return layer->syntax == SYNTAX_PROPERTIES ? NEVER_MERGED : OWN;
    if (layer->syntax != SYNTAX_YAML && layer->syntax != SYNTAX_JSON)
        return NEVER_MERGED;
    return entry_member(document, "services") ? COMPOSE : VALUES;
}

/* Returns a hash of what identifies a map's member or a list's item, or 0 if nothing does. */
static uint64_t name_of_child(const struct entry *child)
{
    const char *name = child->key ? child->key : entry_text(child, "mountPath");
    name = name ? name : entry_text(child, "name");
    if (name)
        return name_hash(name);
    const char *word = word_of(child);
    return is_assignment(word) ? name_hash(str("%.*s", (int)strcspn(word, "=") + 1, word)) : 0;
}

static bool merge_entry(const struct merger *merger, struct entry *into, const struct entry *from);

/* Copies the children of `into` before changing them, because a YAML alias may share them. */
static bool merge_children(const struct merger *merger, struct entry *into,
                           const struct entry *from)
{
    size_t count = 0;
    for (const struct entry *child = from->first; child; child = child->next)
        count++;
    const struct entry **later = outline_allocate(merger->outline, count + 1, sizeof(void *));
    struct map positions = {0};
    count = 0;
    for (const struct entry *child = from->first; child; child = child->next) {
        if (name_of_child(child))
            map_put(&positions, name_of_child(child), 0, count);
        later[count++] = child;
    }
    const struct entry *child = into->first;
    into->first = into->last = NULL;
    bool ok = true;
    for (; ok && child; child = child->next) {
        const uint64_t *position = map_find(&positions, name_of_child(child), 0);
        const struct entry *override = position ? later[*position] : NULL;
        if (position)
            later[*position] = NULL;
        if (is_one_of("null ~", word_of(override)))
            continue;
        struct entry *copy = outline_add_copy(merger->outline, into, child);
        ok = !override || merge_entry(merger, copy, override);
    }
    for (size_t i = 0; i < count; i++)
        if (later[i])
            outline_add_copy(merger->outline, into, later[i]);
    map_close(&positions);
    return ok;
}

static bool have_same_words(const struct entry *a, const struct entry *b)
{
    bool same = strcmp(word_of(a), word_of(b)) == 0;
    for (a = a->first, b = b->first; same && a && b; a = a->next, b = b->next)
        same =
            strcmp(word_of(a), word_of(b)) == 0 && strcmp(word_of(a->last), word_of(b->last)) == 0;
    return same && !a && !b;
}

static bool merge_entry(const struct merger *merger, struct entry *into, const struct entry *from)
{
    const struct outline *outline = merger->outline;
    if (outline->entry_count > OUTLINE_ENTRIES_MAX)
        return refuse(merger->error, "%s: the file has too many aliases",
                      outline_place(outline, from->line));
    bool joins =
        merger->is_own ||
        (merger->is_by_name &&
         is_one_of("containers initContainers env environment volumes volumeMounts", from->key));
    struct merger inner = *merger;
    inner.section = from->key ? from->key : entry_text(from, "name");
    if (into->kind == from->kind &&
        (from->kind == ENTRY_MAP || (from->kind == ENTRY_LIST && joins)))
        return merge_children(&inner, into, from);
    if (!merger->is_own && !have_same_words(into, from) &&
        outline_source(outline, into->line)->rank == outline_source(outline, from->line)->rank)
        return refuse(merger->error,
                      "%s: %.60s differs from %s, and neither file overrides the other; give only "
                      "the files of one cluster, or number them in order",
                      outline_place(outline, from->line), from->key ? from->key : "this value",
                      outline_line(outline, into->line));
    struct entry *old = outline_add_copy(merger->outline, merger->replaced, into);
    if (is_one_of("enabled type value", old->key)) /* Only the section says what these mean. */
        old->key = merger->section;
    *into = *from;
    into->next = NULL;
    return true;
}

/* Puts the shared files that were read so far beneath the file of a further server. */
static bool inherit_shared_files(const struct layers *layers, struct layer *layer,
                                 const struct merger *merger)
{
    const struct entry *own = layer->document;
    layer->document = outline_add(merger->outline, NULL, ENTRY_MAP, own->line);
    for (size_t i = 0; i < layers->shared_count; i++)
        if (layers->shared[i].kind == layer->kind &&
            !merge_entry(merger, layer->document, layers->shared[i].document))
            return false;
    return merge_entry(merger, layer->document, own);
}

/* Merges the layer into each layer before index `earlier` that it overrides, or appends it. */
static bool add_layer(struct layers *layers, size_t earlier, struct layer layer,
                      const struct program *program, struct merger merger)
{
    const struct entry *id = server_identity(program, &layer);
    if (!is_kustomization(merger.outline->file))
        layer.kind = kind_of_layer(program, &layer);
    merger.is_own = is_own_configuration(program, &layer);
    merger.is_by_name = entry_member(layer.document, "services") ||
                        is_one_of("StatefulSet Deployment", entry_text(layer.document, "kind"));
    if (layer.kind && merger.is_own)
        layer.kind += outline_source(merger.outline, layer.document->line)->folder;
    bool is_merged = false;
    for (size_t i = 0; layer.kind && i < earlier; i++) {
        if (layers->items[i].kind != layer.kind)
            continue;
        const struct entry *other = server_identity(program, &layers->items[i]);
        if (id && other && is_one_of(id->key, other->key) && !have_same_words(id, other))
            continue;
        if (!merge_entry(&merger, layers->items[i].document, layer.document))
            return false;
        is_merged = true;
    }
    if (layer.kind && merger.is_own && !id) {
        layers->shared =
            make_room(layers->shared, &layers->shared_room, layers->shared_count + 1, sizeof layer);
        layers->shared[layers->shared_count++] = (struct layer){
            outline_add_copy(merger.outline, NULL, layer.document), layer.syntax, layer.kind};
    }
    if (layer.kind && id && !is_merged && !inherit_shared_files(layers, &layer, &merger))
        return false;
    layers->items = make_room(layers->items, &layers->room, layers->count + 1, sizeof layer);
    if (!is_merged)
        layers->items[layers->count++] = layer;
    return true;
}

bool layers_parse(struct layers *layers, struct outline *outline, const struct program *program,
                  struct error *error)
{
    layers->replaced = outline_add(outline, NULL, ENTRY_MAP, 0);
    for (size_t i = 0; i < outline->source_count; i++) {
        outline->file = outline->sources[i].path;
        struct parse parse = {.outline = outline,
                              .source = excerpt_of_source(outline, &outline->sources[i]),
                              .error = error};
        enum syntax syntax = syntax_parse_file(&parse, formats_of(program));
        if (!syntax)
            return false;
        size_t earlier = layers->count;
        for (struct entry *document = parse.documents->first; document; document = document->next)
            if (!add_layer(layers, earlier, (struct layer){document, syntax, 0}, program,
                           (struct merger){
                               .outline = outline, .replaced = layers->replaced, .error = error}))
                return false;
    }
    for (size_t i = 0; i < layers->count; i++) {
        const struct entry *object = layers->items[i].document;
        const char *name = entry_text(entry_member(object, "metadata"), "name");
        if (name && is_one_of("OCIRepository", entry_text(object, "kind")))
            map_put(&layers->repositories, name_hash(name), 0, i);
    }
    return true;
}

void layers_close(struct layers *layers)
{
    map_close(&layers->repositories);
    free(layers->items);
    free(layers->shared);
}
