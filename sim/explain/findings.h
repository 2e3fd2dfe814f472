/* Writes the sentences that stand between an explanation's verdict and its timeline. */
#ifndef SIM_EXPLAIN_FINDINGS_H
#define SIM_EXPLAIN_FINDINGS_H

#include "sim/explain/words.h"

/* Returns a sentence if the run is undecided because it hit a limit on events or simulated time. */
const char *stopped_early_text(const struct explain *explain);
/* Returns what matters to the verdict but is no event: what a broken rule means, the application's
 * simulated bugs, or a leader's distances. Most runs have none. */
const char *findings_text(const struct explain *explain);

#endif
