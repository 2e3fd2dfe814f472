#include "sim/config/lookup/images.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/str.h"
#include "sim/config/lookup/clues.h"
#include "sim/config/lookup/words.h"

/* The sections in which charts and operators name the servers' image. */
#define SERVER_PATHS                                                                               \
    "/ /broker /cluster /container /controller /server /statefulset /CrdbCluster /Etcd "           \
    "/EtcdCluster /Kafka /KafkaCluster /KRaftController /Simple /Vault"
#define JOB_WORDS "job migrate migration provision provisioning restore snapshot test wait"
#define IDLE_COMMANDS "curl sleep tail wget"

/* Only the images of the highest rank count. */
enum rank {
    RANK_NONE,
    RANK_DOUBTFUL, /* a container that may be a server */
    RANK_GLOBAL,   /* a chart's default for all of its pods */
    RANK_SERVER
};

/* An image, or a version without one. The strings belong to the current string scope. */
struct reference {
    const char *repository;        /* NULL if a chart or an operator chooses it */
    const char *tag;               /* "" if there is none */
    const char *key;               /* the key of a version without an image, or NULL */
    const struct image_rule *rule; /* of that key */
    uint32_t line;
};

struct search {
    const struct outline_walk *walk;
    struct server_images *images;
    enum rank rank;
};

static struct reference parse_reference(const char *image, uint32_t line)
{
    const char *name = str("%.*s", (int)strcspn(image, "@"), image);
    const char *colon = strchr(path_basename(name), ':');
    return (struct reference){colon ? str("%.*s", (int)(colon - name), name) : name,
                              colon ? colon + 1 : "", .line = line};
}

static const struct image_rule *rule_of(const struct search *search, struct reference reference)
{
    const struct server_images *images = search->images;
    if (!reference.repository)
        return reference.rule ? reference.rule : images->rules[0];
    for (size_t i = 0; i < images->rule_count; i++)
        if (image_rule_has_repository(images->rules[i], reference.repository))
            return images->rules[i];
    return NULL;
}

static struct server_image read_reference(const struct search *search, struct reference reference)
{
    const struct image_rule *rule = rule_of(search, reference);
    struct server_image image = {.line = reference.line};
    image.has_version =
        rule && !search->walk->outline->conditional[reference.line] &&
        image_rule_read_tag(rule, reference.repository, reference.tag, &image.version);
    if (reference.repository)
        snprintf(image.text, sizeof image.text, "image %s",
                 JOIN(":", reference.repository, reference.tag));
    else
        snprintf(image.text, sizeof image.text, "%s %s",
                 reference.key ? reference.key : "image tag", reference.tag);
    return image;
}

static bool have_same_version(const struct server_image *a, const struct server_image *b)
{
    if (!a->has_version || !b->has_version)
        return a->has_version == b->has_version;
    return !version_precedes(a->version, b->version) && !version_precedes(b->version, a->version);
}

static void add_image(struct search *search, struct reference reference, enum rank rank)
{
    struct server_images *images = search->images;
    if (rank < search->rank)
        return;
    if (rank > search->rank) {
        images->count = 0;
        search->rank = rank;
    }
    const struct server_image image = read_reference(search, reference);
    for (size_t i = 0; i < images->count; i++)
        if (have_same_version(&images->items[i], &image))
            return;
    if (images->count < SERVER_IMAGES_MAX)
        images->items[images->count++] = image;
}

/* ---- Kustomize ---- */

/* Adds the images with this repository that the patches in a document name. `work` limits aliases.
 */
// NOLINTNEXTLINE(misc-no-recursion): the parser limits the depth to OUTLINE_DEPTH_MAX
static bool add_images_of_patch(struct search *search, const struct entry *entry,
                                const char *repository, enum rank rank, unsigned *work)
{
    enum { WORK_MAX = 10000 };
    bool found = false;
    const char *text = word_of(entry), *wanted = str("%s:", repository);
    for (const char *at = text; (at = strstr(at, wanted)); at++) {
        if (at > text && !strchr(" \"'", at[-1]))
            continue;
        const char *image = str("%.*s", (int)strcspn(at, " \n\"',}"), at);
        add_image(search, parse_reference(image, entry->value.lines[at - text]), rank);
        found = true;
    }
    for (const struct entry *child = entry->first; child && ++*work < WORK_MAX; child = child->next)
        found |= add_images_of_patch(search, child, repository, rank, work);
    return found;
}

/* Adds what the "images" of a kustomization make of the reference. Returns false if nothing. */
static bool add_transformed_images(struct search *search, const struct entry *kustomization,
                                   struct reference old, enum rank rank)
{
    const struct entry *list = entry_member(kustomization, "images");
    bool found = false;
    for (const struct entry *item = list ? list->first : NULL; item; item = item->next) {
        const char *name = entry_text(item, "name"), *new_name = entry_text(item, "newName");
        const struct entry *tag = entry_member(item, "newTag");
        if (!name || !is_one_of(old.repository, parse_reference(name, 0).repository))
            continue;
        struct reference new = {new_name ? new_name : old.repository, old.tag, .line = item->line};
        if (tag || entry_member(item, "digest")) {
            new.tag = word_of(tag);
            new.line = tag ? tag->line : item->line;
        }
        add_image(search, new, rank);
        found = true;
    }
    return found;
}

/* Adds the image that is deployed in the end. Kustomize applies "images" after its patches. */
static void add_deployed_image(struct search *search, struct reference reference, enum rank rank)
{
    const struct layers *layers = &search->walk->layers;
    bool is_replaced = false;
    for (size_t i = 0; reference.repository && i < layers->count; i++) {
        const struct entry *document = layers->items[i].document;
        if (is_kustomization(outline_source(search->walk->outline, document->line)->path))
            is_replaced |= add_transformed_images(search, document, reference, rank);
    }
    for (size_t i = 0; reference.repository && !is_replaced && i < layers->count; i++) {
        const struct entry *document = layers->items[i].document;
        const struct entry *patches = entry_member(document->first, "op")
                                          ? document
                                          : entry_member(document, "patches patchesJson6902");
        unsigned work = 0;
        is_replaced =
            patches && add_images_of_patch(search, patches, reference.repository, rank, &work);
    }
    if (!is_replaced)
        add_image(search, reference, rank);
}

/* ---- containers ---- */

static bool is_name_of_tool(const struct outline_walk *walk, const char *name)
{
    return has_word(name, TOOL_WORDS " " JOB_WORDS) || is_companion_tool_name(walk->program, name);
}

/* Returns true if the command, which may be NULL, runs a client of the system or only waits. */
static bool runs_tool(const struct outline_walk *walk, const char *command)
{
    command = command ? command + strspn(command, " [\"'") : "";
    const char *program = path_basename(str("%.*s", (int)strcspn(command, " \n\"',"), command));
    return is_one_of(IDLE_COMMANDS, program) ||
           classify_program_path(walk->programs, walk->program, program) == NAME_OF_TOOL ||
           has_word(program, TOOL_WORDS);
}

/* Returns 0 if the container is no server, or else more the surer it is one. */
static unsigned score_container(const struct outline_walk *walk, const struct config_scope *scope,
                                struct container_rating rating)
{
    const struct entry *command = entry_member(scope->entry, "entrypoint command");
    bool is_tool = (!rating.runs_server && is_name_of_tool(walk, scope->name)) ||
                   runs_tool(walk, word_of(command && command->first ? command->first : command));
    if (rating.verdict < MAYBE_SERVER || (is_tool && !rating.has_server_settings))
        return 0;
    bool is_named = classify_program_path(walk->programs, walk->program,
                                          scope->name ? scope->name : "") == NAME_OF_SYSTEM;
    /* Each sign outweighs all later ones. */
    const bool signs[] = {rating.verdict == SERVER, rating.has_server_settings, !is_tool, is_named};
    unsigned score = 1;
    for (size_t i = 0; i < countof(signs); i++)
        score = 2 * score + signs[i];
    return score;
}

static void add_container(struct search *search, const struct config_scope *scope,
                          enum server_verdict verdict)
{
    const struct entry *image = image_of_container(scope->entry);
    enum rank rank = verdict == SERVER ? RANK_SERVER : RANK_DOUBTFUL;
    /* With "build", the image is only the name of the result. */
    if (image && *word_of(image) && !entry_member(scope->entry, "build"))
        add_deployed_image(search, parse_reference(word_of(image), image->line), rank);
}

/* Returns true if another container of the same pod is more surely the server. */
static bool is_sidecar(const struct outline_walk *walk, const struct container_rating *ratings,
                       uint32_t index)
{
    const struct config_scope *scopes = walk->scopes.items, *list = &scopes[scopes[index].parent];
    unsigned score = score_container(walk, &scopes[index], ratings[index]);
    for (uint32_t i = scopes[index].parent + 1;
         is_one_of("containers", list->name) && i < walk->scopes.count &&
         scopes[i].parent >= scopes[index].parent;
         i++)
        if (scopes[i].parent == scopes[index].parent &&
            score_container(walk, &scopes[i], ratings[i]) > score)
            return true;
    return false;
}

static void add_containers(struct search *search)
{
    const struct outline_walk *walk = search->walk;
    struct container_rating *ratings = rate_containers(walk);
    for (uint32_t i = 1; i < walk->scopes.count; i++) {
        struct str_scope strings = str_scope_begin();
        const struct config_scope *scope = &walk->scopes.items[i];
        if (ratings[i].verdict && score_container(walk, scope, ratings[i]) &&
            !is_sidecar(walk, ratings, i))
            add_container(search, scope, ratings[i].verdict);
        str_scope_end(strings);
    }
    free(ratings);
}

/* ---- charts and operators ---- */

/* Returns the image of a section, from one string or from its parts. `line` is 0 if it has none. */
static struct reference image_of_section(const struct entry *section)
{
    const struct entry *image = entry_member(section, "image clusterImage");
    const struct entry *name =
        image && image->first ? entry_member(image, "repository name application") : image;
    const struct entry *tag = entry_member(image, "tag");
    tag = tag ? tag : entry_member(section, "imageTag");
    struct reference reference = {.tag = ""};
    if (name && *word_of(name) && !is_one_of("null ~", word_of(name)))
        reference = parse_reference(word_of(name), name->line);
    if (tag && *word_of(tag)) {
        reference.tag = word_of(tag);
        reference.line = tag->line;
    }
    if (*word_of(entry_member(image, "digest")))
        reference.tag = ""; /* the digest replaces the tag */
    return reference;
}

/* Returns the version that a section gives without an image. `line` is 0 if it gives none. */
static struct reference version_of_section(const struct search *search, const struct entry *section,
                                           const char *path)
{
    for (size_t i = 0; i < search->images->rule_count; i++) {
        const struct image_rule *rule = search->images->rules[i];
        const struct entry *key = entry_member(section, rule->keys);
        if (key && *word_of(key) && is_one_of(rule->paths, path))
            return (struct reference){NULL, word_of(key), key->key, rule, key->line};
    }
    return (struct reference){.tag = ""};
}

static void add_section(struct search *search, const struct entry *section, const char *path)
{
    bool is_global = strcmp(path, "/global") == 0;
    struct reference image = {.tag = ""}, version = version_of_section(search, section, path);
    if (is_global || is_one_of(SERVER_PATHS, path))
        image = image_of_section(section);
    if (version.line && !(image.line && read_reference(search, image).has_version))
        add_image(search, version, RANK_SERVER);
    else if (image.line)
        add_deployed_image(search, image, is_global ? RANK_GLOBAL : RANK_SERVER);
}

/* Returns true for an item of a list, such as "sidecars", or for a text that holds one. The path of
 * a section leaves out the keys of both. */
static bool is_in_other_list(const struct outline_walk *walk, uint32_t index)
{
    const struct config_scope *scopes = walk->scopes.items;
    for (; index && scopes[index].kind != SCOPE_OBJECT; index = scopes[index].parent)
        if (!scopes[index].entry &&
            !is_one_of("etcdClusters sources values valuesContent", scopes[index].name))
            return true;
    return false;
}

static void add_sections(struct search *search)
{
    const struct outline_walk *walk = search->walk;
    for (uint32_t i = 1; i < walk->scopes.count; i++) {
        const struct config_scope *scope = &walk->scopes.items[i];
        if (!scope->entry || scope->is_disabled || scope->kind == SCOPE_PROSE ||
            is_in_other_list(walk, i))
            continue;
        struct str_scope strings = str_scope_begin();
        const char *path = section_path(walk, scope, false);
        if (path)
            add_section(search, scope->entry, *path ? path : "/");
        str_scope_end(strings);
    }
}

/* ---- Dockerfiles ---- */

/* Returns the image that the file's last stage builds on. `line` is 0 if there is none, or if the
 * stage's ENTRYPOINT or CMD runs a tool. */
static struct reference base_of_dockerfile(const struct outline_walk *walk,
                                           const struct source_file *file)
{
    struct reference base = {.tag = ""};
    for (size_t i = walk->list_count; i-- > 0 && !*base.tag;) {
        const struct entry *words = walk->lists[i].words, *operand = words->first;
        const char *instruction = word_of(operand);
        if (!*instruction || outline_source(walk->outline, words->line) != file)
            continue;
        do
            operand = operand->next;
        while (is_flag(word_of(operand)));
        if (!base.line && is_one_of("CMD ENTRYPOINT", instruction) &&
            runs_tool(walk, word_of(operand)))
            break;
        if (is_one_of("FROM", instruction) &&
            (!base.line || is_one_of(base.repository, word_of(words->last))))
            base = parse_reference(word_of(operand), words->line);
    }
    return base;
}

static void add_dockerfile(struct search *search, const struct source_file *file)
{
    if (!has_word(path_basename(file->path), "dockerfile containerfile") ||
        is_name_of_tool(search->walk,
                        file->name == file->path ? path_basename(file->path) : file->name))
        return;
    struct reference base = base_of_dockerfile(search->walk, file);
    if (!base.line || !rule_of(search, base))
        return;
    if (!search->images->is_from_dockerfile)
        search->images->count = 0;
    search->images->is_from_dockerfile = true;
    add_image(search, base, RANK_SERVER);
}

/* ---- scripts and units ---- */

/* Adds the image of a command such as "docker run", if that starts a server. */
static void add_image_of_command(struct search *search, const struct entry *words)
{
    const char *before = "";
    bool is_run = false, has_engine = false;
    bool is_client = is_one_of("server", search->walk->program->role) &&
                     !flag_value(words, "server -server --server");
    for (const struct entry *item = words->first; item && !is_client; item = item->next) {
        const char *word = word_of(item);
        const struct reference image =
            is_run ? parse_reference(word, item->line) : (struct reference){.tag = ""};
        if (*image.tag && !strchr(word, '=') && rule_of(search, image) &&
            !is_one_of("--add-host --link -v --volume", before)) {
            if (!runs_tool(search->walk, word_of(item->next)))
                add_image(search, image, RANK_DOUBTFUL);
            return;
        }
        is_run |= has_engine && is_one_of("run create", word);
        has_engine |= is_one_of("docker podman nerdctl", path_basename(word));
        before = word;
    }
}

static bool has_any_version(const struct server_images *images)
{
    return images->count > 1 || (images->count && images->items->has_version);
}

void find_server_images(const struct outline_walk *walk, struct server_images *images)
{
    if (!walk->program || !images->rule_count)
        return;
    struct search search = {walk, images, RANK_NONE};
    add_containers(&search);
    add_sections(&search);
    for (size_t i = 0, known = images->count; !known && i < walk->list_count; i++)
        add_image_of_command(&search, walk->lists[i].words);
    /* Beside servers whose version is known, a Dockerfile builds something else. */
    bool needs_dockerfile = search.rank < RANK_GLOBAL || !has_any_version(images);
    for (size_t i = 0; needs_dockerfile && i < walk->outline->source_count; i++) {
        struct str_scope strings = str_scope_begin();
        add_dockerfile(&search, &walk->outline->sources[i]);
        str_scope_end(strings);
    }
}

bool is_source_of_version(const struct server_images *images, const struct occurrence *key)
{
    for (size_t i = 0; key->value && *key->value && i < images->count; i++)
        if (images->items[i].has_version && ends_with(images->items[i].text, key->value) &&
            (key->line == images->items[i].line || is_one_of("image", key->word)))
            return true;
    return false;
}
