#include "sim/observe/measure/metric.h"

enum row { CHANGED, ROWS };

static const struct metric metrics[] = {
    [CHANGED] =
        {"members.changed",
         "committed membership changes; a change by joint consensus counts when it completes",
         UNIT_COUNT, METRIC_RUN, WORSE_NEITHER},
};

struct members {
    struct tally tally;
    uint64_t seen; /* as members_changed has it */
};

static void open(void *state, const struct cluster_state *cluster)
{
    struct members *members = state;
    (void)cluster;
    tally_open(&members->tally, ROWS);
    members->seen = 0;
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct members *members = state;
    (void)record;
    members->tally.now[CHANGED] += members_changed(cluster, &members->seen);
}

static void mark(void *state, const struct cluster_state *cluster, uint32_t mark)
{
    (void)cluster;
    tally_mark(&((struct members *)state)->tally, mark);
}

static struct value value(const void *state, const struct measures *measures, uint32_t row,
                          const struct period *period)
{
    (void)measures;
    return tally_value(&((const struct members *)state)->tally, row, period);
}

static void close(void *state)
{
    tally_close(&((struct members *)state)->tally);
}

const struct family family_members = {
    .metrics = metrics,
    .count = ROWS,
    .kinds = MEMBERS_RECORDS,
    .state_size = sizeof(struct members),
    .open = open,
    .observe = observe,
    .mark = mark,
    .value = value,
    .close = close,
};
