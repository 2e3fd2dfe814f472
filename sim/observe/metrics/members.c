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
    members->seen = 0;
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct members *members = state;
    (void)record;
    members->tally.now[CHANGED] += members_changed(cluster, &members->seen);
}

_Static_assert(offsetof(struct members, tally) == 0, "see tally_width");

const struct family family_members = {
    .metrics = metrics,
    .count = ROWS,
    .kinds = MEMBERS_RECORDS,
    .state_size = sizeof(struct members),
    .tally_width = ROWS,
    .open = open,
    .observe = observe,
    .value = tally_family_value,
};
