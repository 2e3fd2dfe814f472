#include "sim/observe/measure/metric.h"

enum row { EVENTS, PROPOSALS, COMMITS, ROWS };

static const struct metric metrics[] = {
    [EVENTS] = {"events", "simulation events that ran a node or changed the cluster", UNIT_COUNT,
                METRIC_RUN, WORSE_NEITHER},
    [PROPOSALS] = {"proposals", "client commands that reached a node", UNIT_COUNT, METRIC_RUN,
                   WORSE_NEITHER},
    [COMMITS] = {"entries.committed",
                 "entries committed, including the entry that each new leader appends", UNIT_COUNT,
                 METRIC_RUN, WORSE_LOWER},
};

struct work {
    struct tally tally;
};

static void open(void *state, const struct cluster_state *cluster)
{
    (void)cluster;
    tally_open(&((struct work *)state)->tally, ROWS);
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    uint64_t *now = ((struct work *)state)->tally.now;
    (void)cluster;
    if (record->kind == RECORD_PROPOSED)
        now[PROPOSALS]++;
    else if (record->index > now[COMMITS])
        now[COMMITS] = record->index;
}

static void mark(void *state, const struct cluster_state *cluster, uint32_t mark)
{
    struct work *work = state;
    work->tally.now[EVENTS] = cluster->events;
    tally_mark(&work->tally, mark);
}

static struct value value(const void *state, const struct measures *measures, uint32_t row,
                          const struct period *period)
{
    (void)measures;
    return tally_value(&((const struct work *)state)->tally, row, period);
}

static void close(void *state)
{
    tally_close(&((struct work *)state)->tally);
}

static const uint32_t row_needs[ROWS] = {[EVENTS] = KNOWS_EVENTS, [COMMITS] = KNOWS_LOGS};

const struct family family_work = {
    .metrics = metrics,
    .count = ROWS,
    .row_needs = row_needs,
    .kinds = KINDS(RECORD_PROPOSED, RECORD_COMMITTED),
    .rows_at_duration = ALL_ROWS,
    .state_size = sizeof(struct work),
    .open = open,
    .observe = observe,
    .mark = mark,
    .value = value,
    .close = close,
};
