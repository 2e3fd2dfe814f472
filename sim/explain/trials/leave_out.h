/* Leaves faults out of a scenario, and lets a run go on past faults that find no target. Both are
 * plain --set values, so that `raftsim run` repeats any rerun exactly. */
#ifndef SIM_EXPLAIN_TRIALS_LEAVE_OUT_H
#define SIM_EXPLAIN_TRIALS_LEAVE_OUT_H

#include "sim/explain/trials/trial.h"

/* Adds a change such as "timeline[2].skip=true". No other entry changes its index, its time or its
 * random choices. */
void variant_leave_out(struct trial_variant *variant, const struct scenario *scenario,
                       const struct item *entry);
/* Returns `first`, and then the --set values that repeat the variant's trials: its own, and
 * "optional" for each entry that found no target on some seed. */
struct strs variant_command_sets(struct strs first, const struct trial_variant *variant,
                                 const struct scenario *scenario);
/* Returns the --set values that let this seed's run go on past entries that find no target. Returns
 * none if no fault precedes the first such entry, because the scenario then tests nothing. */
struct strs sets_to_pass_missing_targets(const struct scenario *scenario, uint64_t seed);

#endif
