/* Gathers the files of one cluster from the files and folders that the user names. */
#ifndef SIM_CONFIG_LOOKUP_GATHER_H
#define SIM_CONFIG_LOOKUP_GATHER_H

#include "sim/base/paths.h"
#include "sim/config/lookup/client_files.h"

/* A file or subfolder that may hold configuration, but is not taken for the system's. */
struct skipped_file {
    const char *name;
    uint64_t hash;  /* 0 if a comparison does not name the file when it changes */
    uint64_t facts; /* a hash of what it says about the servers if it may apply to them, or 0 */
};

/* Owns the paths and texts of the files, which are in the order of merging. {0} is empty. */
struct gathered_files {
    struct source_file *items;
    size_t count, room;
    struct paths strings;
    struct skipped_file *skipped;
    size_t skipped_count, skipped_room;
    struct shape_count acks;     /* a producer's acks in a skipped file */
    bool takes_clients;          /* an input: the system has producers and consumers */
    struct client_file *clients; /* these belong to the current string scope */
    size_t client_count;
    bool has_workload; /* a file has the servers' StatefulSet, with its size */
    bool has_values;   /* a file of values is surely the system's */
};

/* Adds a file, or the files below a folder that belong to the system of `lookup`. Only the inputs
 * of `lookup` may be set. Fails if a file of the system cannot be read, or if there is none. */
bool gather_files(struct gathered_files *files, const struct lookup *lookup, const char *path,
                  struct error *error);
/* Lets a comparison name the skipped files that changed. */
void record_skipped_files(const struct gathered_files *files, struct cluster_shape *shape);
void gathered_files_close(struct gathered_files *files);

#endif
