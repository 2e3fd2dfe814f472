#include <string.h>

#include "sim/observe/measure/metric.h"

/* What becomes of a message, in the order of its record's kinds. */
#define FATES(X)                                                                                   \
    X(SENT, "sent", "that were sent")                                                              \
    X(DELIVERED, "delivered", "that were received")                                                \
    X(LOST, "lost", "that the network lost")                                                       \
    X(DUPLICATED, "duplicated", "that were duplicated")

enum fate_row {
#define X(id, name, help) FATE_##id,
    FATES(X)
#undef X
        FATE_COUNT
};

_Static_assert((int)RECORD_SENT == FATE_SENT && (int)RECORD_DELIVERED == FATE_DELIVERED &&
                   (int)RECORD_LOST == FATE_LOST && (int)RECORD_DUPLICATED == FATE_DUPLICATED &&
                   (int)MESSAGE_RECORDS == FATE_COUNT,
               "rows follow records");

/* Row: (1 + kind) * FATE_COUNT + fate; those of all kinds come first. */
static const struct metric metrics[] = {
#define FATE_METRIC(name, fate, help)                                                              \
    {"messages." name fate, "messages " help, UNIT_COUNT, METRIC_RUN, WORSE_NEITHER},
#define X(id, fate, help) FATE_METRIC("", fate, help)
    FATES(X)
#undef X
#define X(id, name, receiver, proof)                                                               \
    FATE_METRIC(name ".", "sent", "of this kind that were sent")                                   \
    FATE_METRIC(name ".", "delivered", "of this kind that were received")                          \
    FATE_METRIC(name ".", "lost", "of this kind that were lost")                                   \
    FATE_METRIC(name ".", "duplicated", "of this kind that were duplicated")
        RAFT_MESSAGES(X)
#undef X
#undef FATE_METRIC
};

static void mark(void *state, const struct cluster_state *cluster, uint32_t mark)
{
    (void)mark;
    struct tally *tally = state;
    const uint64_t *fates = cluster->stream->fates;
    uint64_t all[FATE_COUNT] = {0};
    for (size_t kind = 0; kind < RAFT_MSG_KINDS; kind++)
        for (size_t fate = 0; fate < FATE_COUNT; fate++)
            all[fate] += fates[kind * FATE_COUNT + fate];
    memcpy(tally->now, all, sizeof all);
    memcpy(tally->now + FATE_COUNT, fates, sizeof cluster->stream->fates);
}

const struct family family_messages = {
    .metrics = metrics,
    .count = countof(metrics),
    .needs = KNOWS_MESSAGES,
    .rows_at_duration = ALL_ROWS,
    .state_size = sizeof(struct tally),
    .tally_width = countof(metrics),
    .mark = mark,
    .value = tally_family_value,
};
