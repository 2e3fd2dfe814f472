/* The list of the files that raftsim wrote into an output folder, with a hash of each.
 *
 * The list is the text file FOLDER/.raftsim-files: a header line, then one "HASH NAME" per line. A
 * name has two lines while its file is being replaced. */
#ifndef SIM_SHOW_FOLDER_MANIFEST_H
#define SIM_SHOW_FOLDER_MANIFEST_H

#include "sim/base/base.h"

#define MANIFEST_NAME ".raftsim-files"

/* {0} is the empty list. Names are relative to the folder. */
struct manifest {
    struct manifest_entry {
        char *name;
        uint64_t hash;
    } * items;
    size_t count, room;
};

/* Reads the entries whose files still exist. A folder without a manifest has no entries. Returns
 * false if .raftsim-files exists but is unreadable or is not a manifest. */
bool manifest_read(struct manifest *manifest, const char *folder);
bool manifest_write(const struct manifest *manifest, const char *path, struct error *error);
void manifest_close(struct manifest *manifest);

void manifest_add(struct manifest *manifest, const char *name, uint64_t hash);
void manifest_remove(struct manifest *manifest, const char *name);
bool manifest_has_name(const struct manifest *manifest, const char *name);
bool manifest_has(const struct manifest *manifest, const char *name, uint64_t hash);

/* Hashes the file's content. Returns false for a symbolic link, and for anything else that is not a
 * readable regular file. */
bool manifest_hash_file(const char *path, uint64_t *hash);

#endif
