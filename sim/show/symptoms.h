/* Lists what went wrong in a run, and when, as labelled shapes for its pictures. */
#ifndef SIM_SHOW_SYMPTOMS_H
#define SIM_SHOW_SYMPTOMS_H

#include "sim/observe/run/state.h"

/* A picture has at most one row for each kind. */
enum symptom_kind {
    SYMPTOM_COLD_START,
    SYMPTOM_LEADER,
    SYMPTOM_PARTITION,
    SYMPTOM_WRITES,
    SYMPTOM_CLIENT,
    SYMPTOM_CONSUMER,
    SYMPTOM_FAILURE, /* a period in which a client's requests kept failing */
    SYMPTOM_LOSS,    /* from when the oldest lost record was sent until the last went missing */
    SYMPTOM_TERM,
    SYMPTOM_ELECTION, /* of a partition's leader */
    SYMPTOM_KINDS
};
#define SYMPTOMS_OF(kind) (1U << SYMPTOM_##kind)

struct symptom {
    enum symptom_kind kind;
    uint32_t partition;      /* 1 + the partition, or 0 */
    uint64_t from_ns, to_ns; /* equal for a term or an election */
    uint64_t count;          /* lost records, failed requests, or else merged symptoms */
    const char *words;
    bool open;    /* it never ended */
    bool routine; /* it does not justify a row by itself */
};

/* Sorted by kind, then by start. The caller frees `items`. */
struct symptoms {
    struct symptom *items;
    size_t count, room;
};

/* Lists all symptoms. Waits that are no outages are omitted, unless the set `wanted` has waits. */
struct symptoms symptoms_of_run(const struct run *run, uint32_t wanted);
/* Merges the symptoms of a kind that overlap, and outages at most `gap_ns` apart, which would look
 * like one. Omits the kinds that have only routine symptoms, unless they are in the set `wanted`.
 */
struct symptoms symptoms_to_draw(const struct run *run, uint32_t wanted, uint64_t gap_ns);
const char *symptom_row_name(enum symptom_kind kind);
/* Describes several symptoms of one kind: "208 acknowledged records lost". */
const char *symptom_count_text(const struct run *run, enum symptom_kind kind, uint64_t count);

#endif
