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

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    uint64_t *now = ((struct tally *)state)->now;
    (void)cluster;
    if (record->kind == RECORD_PROPOSED)
        now[PROPOSALS]++;
    else if (record->index > now[COMMITS])
        now[COMMITS] = record->index;
}

static void mark(void *state, const struct cluster_state *cluster, uint32_t mark)
{
    (void)mark;
    struct tally *tally = state;
    tally->now[EVENTS] = cluster->events;
}

static const uint32_t row_needs[ROWS] = {[EVENTS] = KNOWS_EVENTS, [COMMITS] = KNOWS_LOGS};

const struct family family_work = {
    .metrics = metrics,
    .count = ROWS,
    .row_needs = row_needs,
    .kinds = KINDS(RECORD_PROPOSED, RECORD_COMMITTED),
    .rows_at_duration = ALL_ROWS,
    .state_size = sizeof(struct tally),
    .tally_width = ROWS,
    .observe = observe,
    .mark = mark,
    .value = tally_family_value,
};
