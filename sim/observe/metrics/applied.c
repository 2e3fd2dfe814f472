#include "sim/observe/measure/metric.h"

enum row { APPLIED, DISCARDED, ROWS };

static const struct metric metrics[] = {
    [APPLIED] =
        {"entries.applied",
         "entries applied, summed over all nodes; entries reapplied after a restart count again",
         UNIT_COUNT, METRIC_RUN, WORSE_LOWER},
    [DISCARDED] =
        {"entries.discarded",
         "committed entries that were discarded instead of applied, summed over all nodes",
         UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
};

struct applied {
    struct tally tally;
};

static void open(void *state, const struct cluster_state *cluster)
{
    (void)cluster;
    tally_open(&((struct applied *)state)->tally, ROWS);
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    enum row row = record->kind == RECORD_APPLIED ? APPLIED : DISCARDED;
    (void)cluster;
    ((struct applied *)state)->tally.now[row] += record->index - record->value;
}

static void mark(void *state, const struct cluster_state *cluster, uint32_t mark)
{
    (void)cluster;
    tally_mark(&((struct applied *)state)->tally, mark);
}

static struct value value(const void *state, const struct measures *measures, uint32_t row,
                          const struct period *period)
{
    (void)measures;
    return tally_value(&((const struct applied *)state)->tally, row, period);
}

static void close(void *state)
{
    tally_close(&((struct applied *)state)->tally);
}

const struct family family_applied = {
    .metrics = metrics,
    .count = ROWS,
    .kinds = KINDS(RECORD_APPLIED, RECORD_APPLY_DISCARDED),
    .needs = KNOWS_LOGS,
    .rows_at_duration = ALL_ROWS,
    .state_size = sizeof(struct applied),
    .open = open,
    .observe = observe,
    .mark = mark,
    .value = value,
    .close = close,
};
