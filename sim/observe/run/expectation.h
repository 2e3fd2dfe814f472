/* What a scenario's expectations mean, apart from any run. */
#ifndef SIM_OBSERVE_RUN_EXPECTATION_H
#define SIM_OBSERVE_RUN_EXPECTATION_H

#include "sim/observe/measure/metric.h"

/* How an expected break of a safety rule begins. */
#define BROKEN "broken:"

/* Are the metrics, statistics and rules that the plan expects known, and do the units fit? Call
 * once after reading, even if that failed: these errors are added to the scenario's. */
bool expectations_check(struct scenario *scenario, struct error *error);
/* Refuses an objective that runs which stop at their failover cannot measure. */
bool objectives_check_measured(const struct scenario *scenario, struct error *error);
/* What an expectation is about; `statistic` may become NULL: "term.last" is a metric's name. */
bool expectation_resolve(const struct expectation *expectation, struct metric_ref *ref,
                         const char **statistic);
/* False: the scenario's runs stop at their failover, which is too early for it. */
bool expectation_is_measured(const struct scenario *scenario, const struct expectation *expectation,
                             const struct metric_ref *ref);
/* What did not happen (null) is missed, but for "== null". */
bool bound_holds(const struct bound *bound, struct value value);
/* The value of a run that was cut off misses the bound. Would it still, had the run gone on? Only
 * if it is too high and can only grow. */
bool miss_is_final(const struct expectation *expectation, const struct bound *bound,
                   struct value value);
/* "326.4 ms", "3", "0.998", "null". */
void value_text(char *text, size_t size, const struct metric *metric, const char *statistic,
                struct value value);
/* Why an expected value is null, for a person: "no failover happened". `episodes`: how many samples
 * the metric has that episodes_metric names; `unended`: some of them have not ended. */
void missing_text(char *text, size_t size, const struct metric_ref *ref, uint64_t episodes,
                  bool unended);
/* A value is null. Does it miss the bound only because there was no failover to measure? */
bool lacks_only_failover(const struct bound *bound, const struct metric_ref *ref, bool unended);
/* What counts the episodes that a metric is about: "failover[crash].total_ms". */
struct episodes_metric {
    char name[64];
};
struct episodes_metric episodes_metric(const char *metric);

#endif
