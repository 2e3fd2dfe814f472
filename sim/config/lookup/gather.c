#include "sim/config/lookup/gather.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/input.h"
#include "sim/base/map.h"
#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/config/lookup/lookup.h"

enum { FILE_MAX = 1 << 20, SEARCHED_MAX = 32 << 20 };

#define CONFIG_ENDINGS "yaml yml json hcl properties toml xml conf cfg env service"
/* Documents, samples, backups and source code may quote settings, but no server reads them. */
#define DOCUMENT_ENDINGS "md mdx rst adoc html log diff lock"
#define SKIPPED_ENDINGS                                                                            \
    "example sample disabled rpmnew rpmsave dpkg-old dpkg-dist go java py rb rs ts c h"
#define BACKUP_WORDS "back backup bak bk bkp copy old orig original save swp tmp"
#define DOCUMENT_NAMES "readme changelog license notes"

/* These subfolders describe other clusters than the deployed one. */
#define SKIPPED_FOLDERS "ci docs example examples test testdata tests node_modules"

/* ---- listing ---- */

enum { FOLDER_NEW, FOLDER_OPEN, FOLDER_LISTED };

/* Lists the files at or below `path`, following links. `folders` has the state of each inode. */
static bool list_files(struct paths *files, const char *path, struct map *folders,
                       struct error *error)
{
    struct stat status;
    bool exists = stat(path, &status) == 0;
    uint64_t state = exists ? *map_put(folders, status.st_dev, status.st_ino, FOLDER_NEW) : 0;
    if (exists ? state == FOLDER_OPEN : errno == ELOOP)
        return refuse(error, "%.300s: the symbolic links form a loop", path);
    if (!exists || S_ISREG(status.st_mode))
        paths_add(files, path);
    if (!exists || !S_ISDIR(status.st_mode) || state == FOLDER_LISTED)
        return true;
    struct paths entries = {0};
    *map_put(folders, status.st_dev, status.st_ino, 0) = FOLDER_OPEN;
    bool ok = paths_add_entries(&entries, path, error);
    const char *hidden = str("%s%s.bootstrap.yaml", path, IF(!ends_with(path, "/"), "/"));
    if (path_is_regular(hidden)) /* Redpanda's file for the settings of the whole cluster */
        paths_add(&entries, hidden);
    for (size_t i = 0; ok && i < entries.count; i++)
        if (is_one_of(SKIPPED_FOLDERS, path_basename(entries.items[i])))
            paths_add(files, entries.items[i]);
        else
            ok = list_files(files, entries.items[i], folders, error);
    *map_put(folders, status.st_dev, status.st_ino, 0) = FOLDER_LISTED;
    paths_close(&entries);
    return ok;
}

/* ---- which files belong to the system ---- */

static bool has_ending(const char *path, const char *endings)
{
    const char *dot = strrchr(path_basename(path), '.');
    return dot && is_one_of(endings, dot + 1);
}

/* Recognises endings such as ".bk", ".conf-old" and ".20240131". */
static bool is_backup(const char *path)
{
    const char *dot = strrchr(path_basename(path), '.');
    return ends_with(path, "~") || (dot && (has_word(dot + 1, BACKUP_WORDS) ||
                                            strspn(dot + 1, "0123456789-") >= strlen("YYMMDD")));
}

static bool is_named_as_override(const char *name)
{
    return has_word(name, "override overrides overlay overlays patch patches");
}

/* Returns true if the innermost part of the path that names any system names only another one. The
 * configuration files of Consul, Nomad and Vault share many keys. */
static bool is_named_after_other_system(const struct lookup *lookup, const char *name)
{
    bool is_other = false;
    for (size_t size; lookup->program && *name; name += size + (name[size] == '/')) {
        size = strcspn(name, "/");
        const char *part = str("%.*s", (int)size, name);
        for (size_t i = 0; i < lookup->programs.count; i++)
            if (has_word(part, lookup->programs.rows[i].words))
                is_other = !has_word(part, lookup->program->words);
    }
    return is_other;
}

static bool mentions_system(const struct lookup *lookup, const char *text, bool by_name)
{
    for (size_t size, prefix; *text; text += size ? size : 1) {
        size = name_size(text);
        for (size_t i = 0; size && i < lookup->wanted_count; i++)
            if (ends_in_name(text, size, lookup->wanted[i].name, &prefix))
                return true;
        if (size && by_name && lookup->program &&
            (is_among(lookup->program->words, text, size) ||
             is_among(lookup->program->marks, text, size) ||
             is_among(lookup->program->keys, text, size)))
            return true;
    }
    return false;
}

/* Returns true if the text has a key of this kind, other than one that much software has. */
static bool mentions_size(const struct lookup *lookup, const char *text, enum clue_kind kind)
{
    for (size_t size, prefix; *text; text += size ? size : 1) {
        size = name_size(text);
        for (size_t i = 0; size && i < lookup->shape_key_count; i++) {
            const struct shape_key *key = lookup->shape_keys[i];
            bool is_common = kind == CLUE_GROUP && (key->is_common_name || key->paths);
            if (key->kind == kind && !is_common && ends_in_name(text, size, key->name, &prefix))
                return true;
        }
    }
    return false;
}

/* Returns true if the name or the text of a file that cannot be parsed suggests a server's file. */
static bool may_be_servers_file(const struct lookup *lookup, const struct source_file *file)
{
    const struct program *program = lookup->program;
    /* Whatever its ending, a script or a file with a merge conflict may have been meant to parse.
     */
    bool is_broken = has_ending(file->path, "sh bash nomad") ||
                     starts_with(file->written, "#!/bin/") || starts_with(file->text, "<<<<<<< ") ||
                     strstr(file->text, "\n<<<<<<< ");
    bool is_config = is_broken || has_ending(file->path, CONFIG_ENDINGS);
    if (mentions_system(lookup, file->text, is_config) ||
        (is_config && mentions_size(lookup, file->text, CLUE_GROUP)) ||
        (is_broken && (mentions_size(lookup, file->text, CLUE_MEMBERS) ||
                       mentions_size(lookup, file->text, CLUE_EXPECTED))))
        return true;
    return is_config && program &&
           (has_word(file->name, program->words) ||
            has_word(path_basename(file->path), "server broker controller values") ||
            (program->syntax != SYNTAX_YAML && syntax_of(file->path, "") == program->syntax));
}

struct examined_file {
    enum file_relevance relevance;
    struct shape_count voters, acks;
    uint64_t facts; /* a hash of its sizes, lost disks and shared failures; 0 if it has none */
};

/* Returns what the file is on its own. Sets `error` if it is FILE_UNPARSED. */
static struct examined_file examine_file(const struct lookup *inputs, struct source_file *file,
                                         struct error *error)
{
    struct lookup *lookup = allocate(1, sizeof *lookup);
    *lookup = *inputs;
    lookup->file = file->path;
    lookup_find_settings(lookup, file, 1, error);
    const struct cluster_shape *shape = &lookup->shape;
    struct examined_file result = {lookup->relevance, shape->facts[SHAPE_VOTERS], shape->acks, 0};
    for (size_t role = 0; role < SHAPE_ROLES; role++) {
        result.facts = result.facts * 31 + shape->facts[role].hash;
        result.facts = result.facts * 31 + shape->lose_disks[role].value;
        result.facts = result.facts * 31 + (shape->together[role].value > 1);
    }
    lookup_close(lookup);
    free(lookup);
    return result;
}

/* Returns true for a kustomization that changes objects, or for a JSON patch. */
static bool has_patches(const struct source_file *file)
{
    if (is_kustomization(file->path))
        return strstr(file->text, "replicas") || strstr(file->text, "patches") ||
               strstr(file->text, "images:");
    return has_ending(file->path, "yaml yml json") && strstr(file->text, "/spec/") &&
           (strstr(file->text, "op:") || strstr(file->text, "\"op\""));
}

static bool is_manifest(const struct source_file *file)
{
    return strstr(file->text, "apiVersion") || strstr(str("\n%s", file->text), "\nkind:");
}

static bool may_be_values(const struct source_file *file)
{
    return has_ending(file->path, "yaml yml") && !is_manifest(file) && !has_patches(file);
}

/* Returns true if a file that does not name the system may still add to the system's files. */
static bool is_supplement(const struct lookup *lookup, const struct source_file *file,
                          enum file_relevance relevance)
{
    const struct program *program = lookup->program;
    if (!program || relevance == FILE_OF_OTHERS || relevance == FILE_UNPARSED)
        return false;
    if (has_patches(file) || relevance == FILE_OF_DISTRIBUTION)
        return true;
    /* A budget may select the servers, unless its file has pods of other software. */
    if (is_manifest(file))
        return relevance == FILE_PLAUSIBLE || strstr(file->text, "kind: OCIRepository") ||
               (strstr(file->text, "PodDisruptionBudget") && !strstr(file->text, "containers"));
    if (strchr(file->name, '/') && !has_word(file->name, program->words) &&
        !is_named_as_override(file->name))
        return false;
    return relevance == FILE_PLAUSIBLE || has_word(file->name, "values") ||
           is_named_as_override(file->name) ||
           (program->syntax == SYNTAX_HCL && has_ending(file->path, "hcl"));
}

/* ---- the order ---- */

enum rank { RANK_BASE, RANK_PLAIN, RANK_OVERRIDE, RANKS };

/* Servers read their own files in lexical order. Deployment tools are given an order, which in a
 * folder only the names can show. */
static enum rank rank_of_file(const char *name)
{
    const char *base = path_basename(name);
    if (!has_ending(name, "yaml yml") || isdigit((unsigned char)*base))
        return RANK_PLAIN;
    if (is_named_as_override(name))
        return RANK_OVERRIDE;
    return is_among("values compose docker-compose", base, (size_t)(strrchr(base, '.') - base)) ||
                   has_word(name, "base common")
               ? RANK_BASE
               : RANK_PLAIN;
}

static const char *keep_copy(struct gathered_files *files, const char *string)
{
    paths_add(&files->strings, string);
    return files->strings.items[files->strings.count - 1];
}

static void add_file(struct gathered_files *files, struct source_file file)
{
    size_t name = (size_t)(file.name - file.path);
    file.path = keep_copy(files, file.path);
    file.name = file.path + name;
    file.text = keep_copy(files, file.text);
    file.written = keep_copy(files, file.written);
    files->items = make_room(files->items, &files->room, files->count + 1, sizeof file);
    files->items[files->count++] = file;
}

static void add_client(struct gathered_files *files, struct client_file client)
{
    files->clients = str_scope_grow(files->clients, files->client_count, sizeof client);
    files->clients[files->client_count++] = client;
}

/* Adds the producers and consumers that a file configures. Returns true if it is only theirs. */
static bool add_client_file(struct gathered_files *files, const struct lookup *lookup,
                            struct source_file file)
{
    struct client_file client;
    if (!files->takes_clients)
        return false;
    if (client_file_read(&client, lookup, file)) {
        add_client(files, client);
        return true;
    }
    const struct held_clients held = find_held_client_files(lookup, file);
    for (size_t i = 0; i < held.count; i++)
        add_client(files, held.items[i]);
    return held.is_all;
}

static void skip_file(struct gathered_files *files, const struct source_file *file, uint64_t facts)
{
    files->skipped = make_room(files->skipped, &files->skipped_room, files->skipped_count + 1,
                               sizeof *files->skipped);
    bool is_compared = file->written && (facts || has_ending(file->path, CONFIG_ENDINGS));
    files->skipped[files->skipped_count++] = (struct skipped_file){
        keep_copy(files, file->name), is_compared ? name_hash(file->written) : 0, facts};
}

static void add_acks(struct shape_count *acks, struct shape_count more)
{
    more.hash += acks->hash;
    *acks = more.state ? more : *acks;
}

static void add_or_skip_file(struct gathered_files *files, const struct lookup *lookup,
                             struct source_file file, const struct examined_file *examined)
{
    enum file_relevance relevance = examined->relevance;
    if (relevance == FILE_OF_SYSTEM) {
        files->has_values |= may_be_values(&file);
        files->has_workload |= examined->voters.value && strstr(file.text, "kind: StatefulSet");
    }
    /* "server = false" beside the servers' files may be a client's file, or may override them. */
    bool may_stop_servers = examined->voters.is_contradiction && !file.folder &&
                            !has_word(file.name, "client clients agent worker");
    if (relevance == FILE_OF_SYSTEM || is_supplement(lookup, &file, relevance)) {
        add_file(files, file);
        return;
    }
    add_acks(&files->acks, examined->acks);
    if (*file.text || has_ending(file.path, CONFIG_ENDINGS))
        skip_file(files, &file,
                  relevance == FILE_PLAUSIBLE || may_stop_servers ? examined->facts : 0);
}

/* Reads a file of a folder, and adds it if it belongs to the system. */
static bool add_file_if_relevant(struct gathered_files *files, const struct lookup *lookup,
                                 struct source_file file, struct error *error)
{
    size_t suffix = ends_with(file.path, ".gz") ? strlen(".gz") : 0;
    const char *unpacked = str("%.*s", (int)(strlen(file.path) - suffix), file.path);
    if (has_ending(unpacked, DOCUMENT_ENDINGS) ||
        (!has_ending(file.path, CONFIG_ENDINGS) &&
         has_word(path_basename(file.path), DOCUMENT_NAMES)))
        return true;
    if (has_ending(unpacked, SKIPPED_ENDINGS) || is_backup(unpacked) ||
        is_one_of(SKIPPED_FOLDERS, path_basename(file.path))) {
        skip_file(files, &file, 0);
        return true;
    }
    struct text text = {0};
    bool is_text = input_read(file.path, FILE_MAX, &text, error);
    struct error ignored;
    if (!is_text && !text.count && has_ending(file.path, CONFIG_ENDINGS))
        /* A file that is too large to parse can still be searched for the system's names. */
        input_read(file.path, SEARCHED_MAX, &text, &ignored);
    file.written = text_of(&text);
    file.text = without_comments(unpacked, file.written);
    if (is_text && add_client_file(files, lookup, file)) {
        text_close(&text);
        return true;
    }
    for (const char *at = file.name; at < path_basename(file.name); at++)
        file.folder = file.folder * 131 + (unsigned char)*at;
    struct examined_file examined = {.relevance = FILE_UNPARSED};
    if (has_ending(file.path, "hcl json") && is_named_after_other_system(lookup, file.name))
        examined.relevance = FILE_OF_OTHERS;
    else if (is_text)
        examined = examine_file(lookup, &file, error);
    add_or_skip_file(files, lookup, file, &examined);
    bool is_unseen = !is_text && !text.count && has_ending(file.path, "yaml yml");
    bool ok =
        examined.relevance != FILE_UNPARSED || !(is_unseen || may_be_servers_file(lookup, &file));
    text_close(&text);
    return ok;
}

/* Adds the hidden files, such as .env, that a Compose file names and that lie beside it. */
static bool add_hidden_env_files(struct gathered_files *files, const struct lookup *lookup,
                                 struct source_file user, struct error *error)
{
    const char *at = strstr(user.text, "env_file");
    for (; at && (at = strstr(at, ".env")); at++) {
        const char *path = str("%.*s%.*s", (int)(path_basename(user.path) - user.path), user.path,
                               (int)name_size(at), at);
        if (name_size(at - 1) || !path_is_regular(path) || paths_contain(&files->strings, path))
            continue;
        struct source_file file = {.path = keep_copy(files, path), .rank = files->count};
        file.name = file.path + (user.name - user.path);
        if (!add_file_if_relevant(files, lookup, file, error))
            return false;
    }
    return true;
}

static bool has_file_name(const char *text, const char *name)
{
    while (*text) {
        if (starts_with(text, name) && !name_size(text + strlen(name)))
            return true;
        text += max_u64(name_size(text), 1);
    }
    return false;
}

/* Returns true for a manifest beside a list of resources, if no kustomization names it. */
static bool is_unlisted(const struct source_file *file, const struct paths *paths)
{
    if (!strstr(file->text, "kind:") || is_kustomization(file->path))
        return false;
    const char *name = path_basename(file->path);
    bool has_list = false, is_listed = false;
    for (size_t i = 0; !is_listed && i < paths->count; i++) {
        const char *path = paths->items[i];
        struct text text = {0};
        struct error ignored;
        if (is_kustomization(path) && input_read(path, FILE_MAX, &text, &ignored)) {
            size_t folder = (size_t)(path_basename(path) - path);
            const char *lines = str("\n%s", without_comments(path, text_of(&text)));
            is_listed = has_file_name(lines, name);
            has_list |= strncmp(path, file->path, folder) == 0 && file->path + folder == name &&
                        (strstr(lines, "\nresources:") || strstr(lines, "\nbases:"));
        }
        text_close(&text);
    }
    return has_list && !is_listed;
}

/* Skips unlisted manifests. If a manifest deploys the servers, also skips values that do not name
 * the system. */
static void skip_unused_files(struct gathered_files *files, const struct lookup *lookup,
                              const struct paths *paths, size_t first)
{
    bool is_deployed = files->has_workload && !files->has_values;
    size_t kept = first;
    for (size_t i = 0; is_deployed && i < files->skipped_count; i++)
        files->skipped[i].facts = 0;
    for (size_t i = first; i < files->count; i++) {
        const struct source_file *file = &files->items[i];
        if (is_unlisted(file, paths) ||
            (is_deployed && may_be_values(file) && !mentions_system(lookup, file->text, true)))
            skip_file(files, file, 0);
        else
            files->items[kept++] = *file;
    }
    files->count = kept;
}

static bool gather_folder(struct gathered_files *files, const struct lookup *lookup,
                          const char *folder, struct error *error)
{
    struct paths paths = {0};
    struct map folders = {0};
    size_t before = files->count, clients_before = files->client_count, prefix = strlen(folder);
    while (prefix && folder[prefix - 1] == '/')
        prefix--;
    bool ok = list_files(&paths, folder, &folders, error);
    for (enum rank rank = RANK_BASE; rank < RANKS; rank++)
        for (size_t i = 0, first = files->count; ok && i < paths.count; i++) {
            struct source_file file = {.path = paths.items[i]};
            file.name = file.path + prefix + (file.path[prefix] == '/');
            file.rank = isdigit((unsigned char)*path_basename(file.path)) ? files->count : first;
            if (rank_of_file(file.name) == rank)
                ok = add_file_if_relevant(files, lookup, file, error);
        }
    for (size_t i = before; ok && i < files->count; i++)
        ok = add_hidden_env_files(files, lookup, files->items[i], error);
    skip_unused_files(files, lookup, &paths, before);
    map_close(&folders);
    paths_close(&paths);
    return ok && (files->count > before || files->client_count > clients_before ||
                  refuse(error, "%.300s: no file in this folder configures a server of %s", folder,
                         lookup->preset));
}

bool gather_files(struct gathered_files *files, const struct lookup *lookup, const char *path,
                  struct error *error)
{
    if (path_is_folder(path))
        return gather_folder(files, lookup, path, error);
    struct text text = {0};
    bool ok = input_read(path, FILE_MAX, &text, error);
    struct source_file file = {path, path, without_comments(path, text_of(&text)),
                               .rank = files->count, .written = text_of(&text)};
    if (ok && !add_client_file(files, lookup, file))
        add_file(files, file);
    /* Beside a client's file, messages must name even the only file of the servers. */
    if (files->client_count && files->count && files->items->name == files->items->path)
        files->items->name = keep_copy(files, files->items->path);
    text_close(&text);
    return ok;
}

void record_skipped_files(const struct gathered_files *files, struct cluster_shape *shape)
{
    add_acks(&shape->acks, files->acks);
    for (size_t i = 0; i < files->skipped_count; i++) {
        const struct skipped_file *file = &files->skipped[i];
        if (!file->hash)
            continue;
        shape->digest += file->hash;
        shape_add_other_key(shape, str("%.44s (not read)", file->name), NAMED_ALWAYS, file->hash);
        if (file->facts)
            shape_add_unread(shape, CAUSE_UNREAD, file->name, file->facts);
    }
}

void gathered_files_close(struct gathered_files *files)
{
    paths_close(&files->strings);
    free(files->items);
    free(files->skipped);
}
