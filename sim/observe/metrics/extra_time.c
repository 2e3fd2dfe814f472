/* The length of a run's extra time; see sim/observe/run/settle.h. */
#include "sim/observe/measure/metric.h"

static const struct metric metrics[] = {
    {"ran_on_ms", "extra time simulated after the duration, until the cluster had settled", UNIT_MS,
     METRIC_RUN, WORSE_NEITHER},
};

static struct value extra_time(const void *state, const struct measures *measures, uint32_t row,
                               const struct period *period)
{
    (void)state, (void)row;
    return value_ms(period->to_ns - measures_duration_ns(measures));
}

const struct family family_extra_time = {
    .metrics = metrics, .count = 1, .rows_without_windows = ALL_ROWS, .value = extra_time};
