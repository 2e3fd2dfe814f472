/* Chooses the quantity by which a run without a harm is judged. */
#ifndef SIM_EXPLAIN_SUMMARY_H
#define SIM_EXPLAIN_SUMMARY_H

#include "sim/explain/words.h"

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

#endif
