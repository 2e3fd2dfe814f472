/* Writes the headline and the summary at the top of an explanation. */
#ifndef SIM_EXPLAIN_SUMMARY_H
#define SIM_EXPLAIN_SUMMARY_H

#include "sim/explain/story.h"

/* Returns one line that names the run's most serious harm, or else its most notable event. */
const char *headline_text(const struct explain *explain);
/* Returns a summary of the run in a few sentences. */
const char *summary_text(const struct explain *explain);
/* Returns a sentence if the explanation's subject is not what decided the verdict. */
const char *other_subject_text(const struct explain *explain);
/* Returns a sentence if the run is undecided because it hit a limit on events or simulated time. */
const char *stopped_early_text(const struct explain *explain);

#endif
