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

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    enum row row = record->kind == RECORD_APPLIED ? APPLIED : DISCARDED;
    (void)cluster;
    ((struct tally *)state)->now[row] += record->index - record->value;
}

const struct family family_applied = {
    .metrics = metrics,
    .count = ROWS,
    .kinds = KINDS(RECORD_APPLIED, RECORD_APPLY_DISCARDED),
    .needs = KNOWS_LOGS,
    .rows_at_duration = ALL_ROWS,
    .state_size = sizeof(struct tally),
    .tally_width = ROWS,
    .observe = observe,
    .value = tally_family_value,
};
