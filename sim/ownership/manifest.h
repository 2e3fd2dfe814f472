/* The list of the files that raftsim wrote into an output folder, with a hash of each.
 *
 * The list is a text file in that folder: a header line, then one "HASH NAME" per line. A name has
 * two lines while its file is being replaced. */
#ifndef SIM_OWNERSHIP_MANIFEST_H
#define SIM_OWNERSHIP_MANIFEST_H

#include "sim/base/base.h"

/* The name is visible, because copies and CI artifacts often drop hidden files. */
#define MANIFEST_NAME "raftsim-files.txt"
/* Version 0.6.0 used this name. So does a folder that only gets scenarios, where a shell pattern
 * must match nothing else. */
#define HIDDEN_MANIFEST_NAME ".raftsim-files"

/* {0} is the empty list. Names are relative to the folder. */
struct manifest {
    struct manifest_entry {
        char *name;
        uint64_t hash;
    } * items;
    size_t count, room;
    const char *file; /* the name of the list that was read last, or NULL */
};

/* Reads the entries whose files still exist. A folder without a manifest has no entries. Returns
 * false if `manifest->file` exists but is unreadable or is not a manifest. */
bool manifest_read(struct manifest *manifest, const char *folder);
bool manifest_write(const struct manifest *manifest, const char *path, struct error *error);
void manifest_close(struct manifest *manifest);

void manifest_add(struct manifest *manifest, const char *name, uint64_t hash);
void manifest_remove(struct manifest *manifest, const char *name);
bool manifest_has_name(const struct manifest *manifest, const char *name);
bool manifest_has(const struct manifest *manifest, const char *name, uint64_t hash);
/* Returns true if the folder's file is listed, and has not been edited since. */
bool manifest_matches_file(const struct manifest *manifest, const char *folder, const char *name);

/* Hashes the file's content without the white space at the ends of lines, which git and its hooks
 * may change. Returns false for a symbolic link, and for anything else that is not a readable
 * regular file. */
bool manifest_hash_file(const char *path, uint64_t *hash);

#endif
