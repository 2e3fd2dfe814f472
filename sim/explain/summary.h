/* Writes the headline and the summary at the top of an explanation. */
#ifndef SIM_EXPLAIN_SUMMARY_H
#define SIM_EXPLAIN_SUMMARY_H

#include "sim/explain/story.h"

/* The quantities that a headline reports, and that advice tries to reduce. */
enum gauge {
    GAUGE_NOTHING,
    GAUGE_COUNT,      /* the count of the most serious harm, such as the number of lost records */
    GAUGE_LENGTH,     /* the length of that harm, even if it is within the limit */
    GAUGE_LEADERLESS, /* time without a working leader */
    GAUGE_PARTITION,  /* the longest time that a partition had no working leader */
    GAUGE_WAIT,       /* the longest wait of a client or a partition */
    GAUGE_TERMS,      /* unnecessary terms: those not needed to replace a lost leader */
    GAUGE_CATCH_UP,   /* the longest time in which a follower needed snapshots */
    GAUGE_LIMIT       /* the measure of an objective or check that the run missed */
};

/* Returns the quantity that the explanation reports if the run has no harm. */
enum gauge harmless_gauge(const struct explain *explain);
/* Returns one line that names the run's most serious harm, or else its most notable event. */
const char *headline_text(const struct explain *explain);
/* Returns a summary of the run in a few sentences. */
const char *summary_text(const struct explain *explain);
/* Returns a sentence if the explanation's subject is not what decided the verdict. */
const char *other_subject_text(const struct explain *explain);
/* Returns a sentence if the run is undecided because it hit a limit on events or simulated time. */
const char *stopped_early_text(const struct explain *explain);

#endif
