#include "sim/show/folder/manifest.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "sim/base/file.h"
#include "sim/base/paths.h"

#define HEADER "# raftsim-files/1: raftsim wrote these files, and may replace them if unchanged."

bool manifest_read(struct manifest *manifest, const char *folder)
{
    const struct joined_path path = path_join(folder, MANIFEST_NAME);
    *manifest = (struct manifest){0};
    if (!file_mode(path.text))
        return true;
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

bool manifest_hash_file(const char *path, uint64_t *hash)
{
    enum { BLOCK = 1 << 16 }; /* The hash depends on this size. */
    FILE *file = S_ISREG(file_mode(path)) ? fopen(path, "rb") : NULL;
    if (!file)
        return false;
    char block[BLOCK];
    *hash = 0;
    for (size_t size; (size = fread(block, 1, sizeof block, file)) > 0;)
        *hash = XXH64(block, size, *hash);
    bool whole = !ferror(file);
    fclose(file);
    return whole;
}
