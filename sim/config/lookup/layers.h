/* Parses the files of one cluster, and merges those that override each other, as the server, Helm,
 * Compose or Kustomize would. */
#ifndef SIM_CONFIG_LOOKUP_LAYERS_H
#define SIM_CONFIG_LOOKUP_LAYERS_H

#include "sim/config/lookup/names.h"

struct layer {
    struct entry *document;
    enum syntax syntax;
    uint64_t kind; /* only documents of one kind are merged; 0 if this one never is */
};

/* The documents that remain after merging. The caller frees `items`. */
struct layers {
    struct layer *items;
    size_t count, room;
};

/* Parses outline->sources. Fails if a file has a syntax error, or if two files of equal rank
 * disagree. `program` may be NULL. */
bool layers_parse(struct layers *layers, struct outline *outline, const struct program *program,
                  struct error *error);
/* Returns the key that tells a server's configuration file from those of the others, or NULL. */
const struct entry *server_identity(const struct program *program, const struct layer *layer);

#endif
