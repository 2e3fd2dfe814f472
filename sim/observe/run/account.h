/* Decides which harms a run had, and which of them the scenario expects. The result is
 * run->account. All commands must use it rather than judge harms themselves. */
#ifndef SIM_OBSERVE_RUN_ACCOUNT_H
#define SIM_OBSERVE_RUN_ACCOUNT_H

#include "sim/observe/run/state.h"

#include "sim/observe/measure/partition_outage.h"

/* Detects the harms at the end of the run. If a harmful condition is still going on, also works out
 * which harms the scenario expects, to decide whether the run needs extra time. */
void account_detect_harms(struct run *run);
/* Decides finally which harms the run had and which were expected. Call it after any extra time has
 * run and the expectations have their final results. */
void account_finalize_harms(struct run *run);

/* Returns true if `bound` is an upper bound on a time metric that keeps growing while harm `id`
 * persists. */
bool bound_limits_harm_time(enum harm_id id, const struct expectation *expectation,
                            const struct bound *bound);
/* Returns the largest upper bound, in ns, that the scenario sets on a time which grows while this
 * harm persists. Expectations, sweep expectations and objectives all count. Returns 0 if there is
 * no such bound. */
uint64_t account_largest_bound_ns(const struct run *run, enum harm_id id);

/* Returns the harms that the scenario does not expect. They fail a strict run. */
static inline uint32_t account_unexpected(const struct account *account)
{
    return account->harms & ~account->expected;
}

/* Returns the run's most serious harm, or HARM_COUNT if it has none. */
static inline enum harm_id account_most_serious(const struct account *account)
{
    return harms_most_serious(account->harms, account->outweighed);
}

/* Returns the harmful conditions (HARM_STATE) that were still going on at the end of the run. A
 * wait short enough to be a request in flight does not count. */
uint32_t account_ongoing_conditions(const struct account *account);

/* Lists the worst partition outages, starting with those that caused the most serious harm. */
uint32_t run_partition_outages(const struct run *run,
                               struct partition_outage outages[PARTITION_OUTAGES_MAX]);

/* Appends a sentence that quotes the scenario's time limit which allowed this harm, because the
 * scenario's author may not have meant to allow the harm. Appends nothing if the scenario expects
 * the harm by name, or does not have exactly one such limit. */
void account_limit_text(const struct scenario *scenario, enum harm_id id, struct text *text);
/* Appends the description of one harm, which the run must have. */
void account_harm_text(const struct run *run, enum harm_id id, struct text *text);
/* Appends the descriptions of all harms, most serious first, omitting those that another implies.
 * Returns the set that it described. */
uint32_t account_text(const struct run *run, struct text *text);

#endif
