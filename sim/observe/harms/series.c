#include "sim/observe/harms/series.h"

/* A series of outages is a harm if its total downtime exceeds a tenth of the elapsed time plus an
 * allowance. The allowance is the smaller of:
 * - two ordinary failovers;
 * - three times the series' mean outage, because a rolling restart of three nodes can cause three
 *   outages. This cap keeps long election timeouts from inflating the allowance. A series of more
 *   than five outages is no rolling restart, and gets only the minimum below. */
enum { TOLERATED_ONE_IN = 10, TOLERATED_FAILOVERS = 2, TOLERATED_OUTAGES = 3, ROLLED_NODES = 5 };
/* The cap on the allowance is never lower than this, because a few brief outages may fall close
 * together by chance. */
#define TOLERATED_BURST_NS (10 * NS_PER_S)

bool outage_series_add(struct outage_series *series, struct interval outage, uint64_t limit_ns)
{
    /* The series starts afresh if its earlier outages took at most a tenth of the time since it
     * began. */
    if (series->total_ns <= (outage.from_ns - series->from_ns) / TOLERATED_ONE_IN)
        *series = (struct outage_series){.from_ns = outage.from_ns};
    series->total_ns += outage.to_ns - outage.from_ns;
    series->limit_ns = max_u64(series->limit_ns, limit_ns);
    series->count++;
    uint64_t measured_ns =
        series->count > ROLLED_NODES ? 0 : TOLERATED_OUTAGES * (series->total_ns / series->count);
    uint64_t excess_ns =
        min_u64(TOLERATED_FAILOVERS * series->limit_ns, max_u64(measured_ns, TOLERATED_BURST_NS));
    return series->total_ns > (outage.to_ns - series->from_ns) / TOLERATED_ONE_IN + excess_ns;
}
