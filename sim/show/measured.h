/* Compares the rate of leader changes in simulated runs with that of a real cluster, and explains
 * the result. The scenario gives the real rate under its key "measured". */
#ifndef SIM_SHOW_MEASURED_H
#define SIM_SHOW_MEASURED_H

#include "sim/base/sampling.h"
#include "sim/show/document.h"

/* A rate of leader changes. As in etcd, every election after the first counts, even if the old
 * leader won it. */
struct change_rate {
    /* the leader changes, counted per run; a real cluster counts as one run */
    struct run_hits changes;
    uint64_t over_ms; /* the observation period; 0 if unknown */
};

struct change_rates {
    bool given;      /* the scenario gives a real cluster's rate, under its key "measured" */
    bool has_faults; /* the scenario has faults besides its disk and network delays */
    bool leaderless; /* the runs had no leader for most of their time */
    struct change_rate measured, simulated;
};

/* These return the rate per day and its 95 % interval, or 0 if the period is unknown. */
double rate_per_day(struct change_rate rate);
struct confidence rate_bounds(struct change_rate rate);

/* Returns how the simulated rate compares with the measured one: "similar", "fewer", "more",
 * "too-few", "time-unknown" or "no-leader". */
const char *rates_verdict(const struct change_rates *rates);
/* Returns sentences that explain the verdict and say what to do next. */
const char *rates_text(const struct change_rates *rates);
/* Prints both rates and the explanation, indented to `column`. Prints nothing unless the scenario
 * has the key "measured". */
void rates_print(const struct change_rates *rates, size_t column, struct doc *doc);

#endif
