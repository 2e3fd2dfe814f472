#include <string.h>

#include "sim/observe/measure/metric.h"

/* What becomes of a message, in the order of its record's kinds. */
#define FATES(X)                                                                                   \
    X(SENT, "sent", "that left their node")                                                        \
    X(DELIVERED, "delivered", "that were received")                                                \
    X(LOST, "lost", "that will not arrive")                                                        \
    X(DUPLICATED, "duplicated", "that arrive twice")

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
    {"messages." name fate, "messages " help, UNIT_COUNT, METRIC_RUN},
#define X(id, fate, help) FATE_METRIC("", fate, help)
    FATES(X)
#undef X
#define X(id, name, receiver, proof)                                                               \
    FATE_METRIC(name ".", "sent", "of this kind that left their node")                             \
    FATE_METRIC(name ".", "delivered", "of this kind that were received")                          \
    FATE_METRIC(name ".", "lost", "of this kind that will not arrive")                             \
    FATE_METRIC(name ".", "duplicated", "of this kind that arrive twice")
        RAFT_MESSAGES(X)
#undef X
#undef FATE_METRIC
};

enum { WIDTH = (int)RAFT_MSG_KINDS * FATE_COUNT };

struct messages {
    struct tally tally;
};

static void open(void *state, const struct cluster_state *cluster)
{
    (void)cluster;
    tally_open(&((struct messages *)state)->tally, WIDTH);
}

static void mark(void *state, const struct cluster_state *cluster, uint32_t mark)
{
    struct tally *tally = &((struct messages *)state)->tally;
    memcpy(tally->now, cluster->stream->fates, sizeof cluster->stream->fates);
    tally_mark(tally, mark);
}

static struct value value(const void *state, const struct measures *measures, uint32_t row,
                          const struct period *period)
{
    const struct tally *tally = &((const struct messages *)state)->tally;
    if (row >= FATE_COUNT)
        return tally_value(tally, measures, row - FATE_COUNT, period);
    return tally_sum(tally, measures, row, FATE_COUNT, period);
}

static void close(void *state)
{
    tally_close(&((struct messages *)state)->tally);
}

const struct family family_messages = {
    .metrics = metrics,
    .count = countof(metrics),
    .needs = KNOWS_MESSAGES,
    .state_size = sizeof(struct messages),
    .open = open,
    .mark = mark,
    .value = value,
    .close = close,
};
