/* What the readers and the writer of baseline files share. */
#ifndef SIM_STORED_BASELINE_PARTS_H
#define SIM_STORED_BASELINE_PARTS_H

#include "sim/base/bytes.h"
#include "sim/stored/baseline/contents.h"

/* The number rises when a stored value or its meaning changes. Each earlier number needs a
 * migration. */
#define FORMAT_PREFIX "raftsim-baseline/"
enum { FORMAT_TODAY = 5 };

enum { STORED_OUTCOMES_MAX = 48 };

/* How a file numbers the outcomes of its runs. */
struct outcome_bits {
    uint32_t outcomes[STORED_OUTCOMES_MAX]; /* OUTCOME_COUNT: this version does not know it */
    uint32_t count;
    bool with_amounts;
};

/* A file that is being read. */
struct baseline_source {
    const char *path;
    struct text bytes; /* without a byte order mark */
    unsigned long format;
    struct error *error;
};

/* ---- fields.c ---- */

/* Returns false, and says what is damaged and how to repair it. */
bool refuse_damaged(const struct baseline_source *source, const char *place, const char *cause);
/* Each of the next two returns the key that is missing or invalid, or NULL. This one reads
 * "raftsim", "trace_hash", "guards", and the digest under `digest_key`. */
const char *read_origin(struct baseline *baseline, const cJSON *object, const char *digest_key);
/* Reads "seeds", "gated", "kept" and "harms", which describe the packed runs. */
const char *read_layout(struct baseline *baseline, struct outcome_bits *bits, const cJSON *object);
/* Returns the object that read_layout reads. */
cJSON *layout_to_json(const struct baseline *baseline);
/* Reads a size in bytes, and returns false if it is invalid or too large. */
bool read_size(const cJSON *value, size_t *size);

/* ---- packing.c ---- */

void pack_runs(struct bytes *bytes, const struct baseline *baseline);
/* Returns false unless the bytes are exactly the runs of the baseline's layout. */
bool unpack_runs(struct baseline *baseline, const struct outcome_bits *bits, struct bytes bytes);
/* The caller frees both results. */
struct bytes compress_bytes(struct bytes plain);
/* Returns no data unless the stream is intact and holds `size` bytes. */
struct bytes uncompress_bytes(struct bytes packed, size_t size);

/* ---- a reader for each kind of file ---- */

bool read_json_baseline(struct baseline *baseline, const struct baseline_source *source);
/* Reads format 1 or 2, and migrates it. */
bool read_binary_baseline(struct baseline *baseline, struct baseline_source *source,
                          unsigned long format);

#endif
