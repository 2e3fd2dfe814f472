/* Parses the files of one cluster, and merges those that override each other, as the server, Helm,
 * Compose or Kustomize would. */
#ifndef SIM_CONFIG_LOOKUP_LAYERS_H
#define SIM_CONFIG_LOOKUP_LAYERS_H

#include "sim/base/map.h"
#include "sim/config/lookup/names.h"

struct layer {
    struct entry *document;
    enum syntax syntax;
    uint64_t kind; /* only documents of one kind are merged; 0 if this one never is */
};

/* The documents that remain after merging. */
struct layers {
    struct layer *items;
    size_t count, room;
    struct layer *shared; /* configuration files without an identity, which apply to every server */
    size_t shared_count, shared_room;
    struct entry *replaced;  /* a map of the values that later files replaced */
    struct map repositories; /* the index of each OCIRepository, by the hash of its name */
};

/* Parses outline->sources. Fails if a file has a syntax error, or if two files of equal rank
 * disagree. `program` may be NULL. */
bool layers_parse(struct layers *layers, struct outline *outline, const struct program *program,
                  struct error *error);
void layers_close(struct layers *layers);
bool is_kustomization(const char *path);
/* Returns the key that says which server a configuration file is for, or NULL. */
const struct entry *server_identity(const struct program *program, const struct layer *layer);

#endif
