/* Decides which harms a run had, and which of them the scenario expects. The result is stored in
 * run->account, the run's summary of harms. All commands must use that summary rather than judge
 * harms themselves. */
#ifndef SIM_OBSERVE_RUN_ACCOUNT_H
#define SIM_OBSERVE_RUN_ACCOUNT_H

#include "sim/observe/run/state.h"

#include "sim/observe/measure/partition_outage.h"

/* Detects the harms at the end of the run. If one is still going on, such as a missing leader, the
 * run may later be continued to see how it ends. An expected harm often needs no such continuation,
 * so the function then also works out which harms the scenario expects. */
void account_detect_harms(struct run *run);
/* Decides finally which harms the run had and which were expected. Call it after any continuation
 * of the run past its end, once the expectations have their final results. */
void account_finalize_harms(struct run *run);

/* Returns true if `bound` is an upper bound on a time metric that grows for as long as harm `id`
 * lasts, such as leaderless_ms for no-leader. */
bool bound_limits_harm_time(enum harm_id id, const struct expectation *expectation,
                            const struct bound *bound);
/* Returns true if an objective on this metric also counts the time for which a partition's leader
 * was stuck as a failover time. A stuck leader cannot acknowledge writes but is not replaced, for
 * example because its disk hangs. */
bool objective_counts_stuck_leaders(const struct metric_ref *ref);
/* Returns the longest duration that the scenario allows for this harm, in ns. That is the largest
 * upper bound on a time metric that the harm increases. Expectations, sweep expectations and
 * objectives all count. Returns 0 if there is no such bound. */
uint64_t longest_allowed_harm_duration_ns(const struct run *run, enum harm_id id);

/* Returns the set of the run's harms that the scenario does not expect. With "strict" set, any such
 * harm fails the run. */
static inline uint32_t account_unexpected(const struct account *account)
{
    return account->harms & ~account->expected;
}

/* Returns the run's most serious harm, or HARM_COUNT if it has none. */
static inline enum harm_id account_most_serious(const struct account *account)
{
    return harms_most_serious(account->harms, account->outweighed);
}

/* Returns a bit mask of the HARM_STATE conditions, such as no-leader, that were still going on at
 * the end of the run. They need not have lasted long enough to be harms. A condition of normal
 * length is left out, such as a client that merely has a request in flight. */
uint32_t account_ongoing_conditions(const struct account *account);

/* Lists the worst partition outages, starting with those that caused the most serious harm, and
 * returns their number. */
uint32_t run_partition_outages(const struct run *run,
                               struct partition_outage outages[PARTITION_OUTAGES_MAX]);

/* A limit such as "leaderless_ms": "<= 10s" makes an outage within that limit count as expected.
 * The scenario's author may not have meant that, so this appends a sentence that quotes the limit.
 * Appends nothing if the scenario expects the harm by name, or does not have exactly one such
 * limit. */
void account_limit_text(const struct scenario *scenario, enum harm_id id, struct text *text);
/* Appends the description of one harm, which the run must have. */
void account_harm_text(const struct run *run, enum harm_id id, struct text *text);
/* Appends the descriptions of all harms, most serious first, omitting those that another implies.
 * Returns the set that it described. */
uint32_t account_text(const struct run *run, struct text *text);

#endif
