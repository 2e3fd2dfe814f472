#include "sim/observe/harms/series.h"

#include "sim/cluster/faults.h"
#include "sim/cluster/sets.h"

/* A period's downtime budget is a tenth of its length, plus an allowance for outages that fall
 * close together by chance. It takes four outages to exceed it. */
enum { BUDGET_ONE_IN = 10, ALLOWANCE_TIMEOUTS = 10, OUTAGES_MIN = 4 };
#define ALLOWANCE_MAX_NS (10 * NS_PER_S)
/* A clean handover must not count as one of the four. */
#define HANDOVER_NS (100 * NS_PER_MS)

/* Counts the clean stops of different nodes. In a rolling restart, each may cause an outage. */
static uint64_t count_rolling_stops(const struct cluster_state *cluster, struct timespan during)
{
    const struct fault_query stops = {.during = during, .effects = EFFECT(SHUTS_DOWN)};
    struct raft_set stopped = {{0}};
    for (const struct deed *stop = NULL; (stop = fault_next(cluster, &stops, stop));)
        if (!set_empty(&stop->hit))
            raft_set_add(&stopped, raft_set_next(&stop->hit, 0));
    return raft_set_count(&stopped);
}

bool outage_series_add(struct outage_series *series, const struct harm_view *view,
                       struct interval outage)
{
    /* Like every share of time, this one leaves out the extra time. */
    if (outage.to_ns - outage.from_ns < HANDOVER_NS ||
        outage.from_ns > measures_duration_ns(view->measures))
        return false;
    if (series->total_ns <= (outage.from_ns - series->from_ns) / BUDGET_ONE_IN)
        *series = (struct outage_series){.from_ns = outage.from_ns};
    series->total_ns += outage.to_ns - outage.from_ns;
    series->count++;
    uint64_t budget_ns = (outage.to_ns - series->from_ns) / BUDGET_ONE_IN +
                         min_u64(ALLOWANCE_TIMEOUTS * view->timeout_ns, ALLOWANCE_MAX_NS);
    return series->count >= OUTAGES_MIN && series->total_ns > budget_ns &&
           (series->count > view->cluster->node_count ||
            series->count >
                count_rolling_stops(view->cluster, timespan(series->from_ns, outage.to_ns)));
}
