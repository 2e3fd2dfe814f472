#include "sim/ownership/manifest.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "sim/base/file.h"
#include "sim/base/paths.h"
#include "sim/base/text.h"

#define HEADER "# raftsim-files/1: raftsim wrote these files, and may replace them if unchanged."

static bool read_list(struct manifest *manifest, const char *folder, const char *name)
{
    const struct joined_path path = path_join(folder, name);
    if (!file_mode(path.text))
        return true;
    manifest->file = name;
    char *text = S_ISREG(file_mode(path.text)) ? file_text(path.text) : NULL, *rest = NULL;
    bool is_list = text && starts_with(text, HEADER);
    for (char *line = is_list ? strtok_r(text, "\r\n", &rest) : NULL; line;
         line = strtok_r(NULL, "\r\n", &rest)) {
        char *end;
        uint64_t hash = strtoull(line, &end, 16);
        if (*end == ' ' && file_mode(path_join(folder, end + 1).text))
            manifest_add(manifest, end + 1, hash);
    }
    free(text);
    return is_list;
}

bool manifest_read(struct manifest *manifest, const char *folder)
{
    *manifest = (struct manifest){0};
    return read_list(manifest, folder, HIDDEN_MANIFEST_NAME) &&
           read_list(manifest, folder, MANIFEST_NAME);
}

bool manifest_write(const struct manifest *manifest, const char *path, struct error *error)
{
    struct file_out file;
    if (!file_out_open(&file, path, error))
        return false;
    fputs(HEADER "\n", file.stream);
    for (size_t i = 0; i < manifest->count; i++)
        fprintf(file.stream, "%016" PRIx64 " %s\n", manifest->items[i].hash,
                manifest->items[i].name);
    return file_out_keep(&file, error);
}

void manifest_close(struct manifest *manifest)
{
    for (size_t i = 0; i < manifest->count; i++)
        free(manifest->items[i].name);
    free(manifest->items);
    *manifest = (struct manifest){0};
}

void manifest_add(struct manifest *manifest, const char *name, uint64_t hash)
{
    must(!strpbrk(name, "\r\n"));
    manifest->items =
        make_room(manifest->items, &manifest->room, manifest->count + 1, sizeof *manifest->items);
    manifest->items[manifest->count++] = (struct manifest_entry){copy_text(name), hash};
}

void manifest_remove(struct manifest *manifest, const char *name)
{
    size_t kept = 0;
    for (size_t i = 0; i < manifest->count; i++)
        if (strcmp(manifest->items[i].name, name) == 0)
            free(manifest->items[i].name);
        else
            manifest->items[kept++] = manifest->items[i];
    manifest->count = kept;
}

bool manifest_has_name(const struct manifest *manifest, const char *name)
{
    for (size_t i = 0; i < manifest->count; i++)
        if (strcmp(manifest->items[i].name, name) == 0)
            return true;
    return false;
}

bool manifest_has(const struct manifest *manifest, const char *name, uint64_t hash)
{
    for (size_t i = 0; i < manifest->count; i++)
        if (manifest->items[i].hash == hash && strcmp(manifest->items[i].name, name) == 0)
            return true;
    return false;
}

/* The ways to end each line before it is hashed. Version 0.6.0 hashed the bytes as it wrote them,
 * which the rows after the first restore. */
static const struct line_end {
    const char *removed, *added;
} line_ends[] = {{" \t\r\n", "\n"}, {"", ""}, {"\r\n", "\n"}, {"\r\n", "\r\n"}};

static bool hash_lines(const char *path, struct line_end end, uint64_t *hash)
{
    enum { BLOCK = 1 << 16 }; /* The hash depends on this size. */
    FILE *file = S_ISREG(file_mode(path)) ? fopen(path, "rb") : NULL;
    if (!file)
        return false;
    struct text pending = {0};
    char *line = NULL;
    size_t room = 0;
    *hash = 0;
    for (ssize_t size; (size = getline(&line, &room, file)) > 0;) {
        bool is_ended = line[size - 1] == '\n';
        while (size && line[size - 1] && strchr(end.removed, line[size - 1]))
            size--;
        text_bytes(&pending, line, (size_t)size);
        text_bytes(&pending, end.added, is_ended ? strlen(end.added) : 0);
        size_t done = 0;
        for (; pending.count - done >= BLOCK; done += BLOCK)
            *hash = XXH64(pending.data + done, BLOCK, *hash);
        pending.count -= done;
        if (done)
            memmove(pending.data, pending.data + done, pending.count);
    }
    if (pending.count)
        *hash = XXH64(pending.data, pending.count, *hash);
    bool whole = feof(file) && !ferror(file);
    fclose(file);
    free(line);
    text_close(&pending);
    return whole;
}

bool manifest_hash_file(const char *path, uint64_t *hash)
{
    return hash_lines(path, line_ends[0], hash);
}

bool manifest_matches_file(const struct manifest *manifest, const char *folder, const char *name)
{
    uint64_t hash;
    for (size_t i = 0; i < countof(line_ends) && manifest_has_name(manifest, name); i++)
        if (hash_lines(path_join(folder, name).text, line_ends[i], &hash) &&
            manifest_has(manifest, name, hash))
            return true;
    return false;
}
