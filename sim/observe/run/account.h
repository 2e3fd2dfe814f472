/* The one account of a run's harm: which rows of the table apply, and which of those the scenario
 * expects. Every command reads it, and judges by no list of its own. */
#ifndef SIM_OBSERVE_RUN_ACCOUNT_H
#define SIM_OBSERVE_RUN_ACCOUNT_H

#include "sim/observe/run/state.h"

#include "sim/observe/measure/partition_outage.h"

/* Looks for all harms at the run's end, and which of them the findings so far admit. */
void account_open(struct run *run);
/* Decides, with what running on has shown and with the final findings. */
void account_close(struct run *run);

/* Does more time add to the value that this expectation bounds from above, while the state lasts?
 */
bool account_bounds(enum harm_id id, const struct expectation *expectation,
                    const struct bound *bound);
/* The same for any expectation of the scenario or of its sweep: the largest such bound in ns, or 0.
 */
uint64_t account_largest_bound_ns(const struct run *run, enum harm_id id);

/* The harms that the scenario does not expect: they fail a strict run. */
static inline uint32_t account_unexpected(const struct account *account)
{
    return account->harms & ~account->expected;
}

/* HARM_COUNT: the run has none. */
static inline enum harm_id account_most_serious(const struct account *account)
{
    return harms_most_serious(account->harms, account->outweighed);
}

/* The states that lasted at the run's duration, other than a request in flight. */
uint32_t account_open_states(const struct account *account);

/* The worst outages of partitions, beginning with those behind the most serious harm. */
uint32_t run_partition_outages(const struct run *run,
                               struct partition_outage outages[PARTITION_OUTAGES_MAX]);

/* A time limit makes a shorter harm expected, which its author may not have meant. Adds a sentence
 * with that limit, if there is just one and the scenario does not list the harm by name. */
void account_limit_text(const struct scenario *scenario, enum harm_id id, struct text *text);
/* Adds the phrase of one harm that the run has. */
void account_harm_text(const struct run *run, enum harm_id id, struct text *text);
/* Adds those of all, the most serious first, without those that follow from another. Returns the
 * harms that it has told. */
uint32_t account_text(const struct run *run, struct text *text);

#endif
