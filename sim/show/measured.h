/* The leader changes of runs beside those of a real cluster (the scenario's "measured"), and what
 * follows from the two rates. */
#ifndef SIM_SHOW_MEASURED_H
#define SIM_SHOW_MEASURED_H

#include "sim/base/sampling.h"
#include "sim/show/document.h"

/* Elections after the first, also those that the old leader won: etcd counts them so. */
struct change_rate {
    struct run_hits changes; /* a real cluster is one run */
    uint64_t over_ms;        /* 0: unknown */
};

struct change_rates {
    bool given;      /* the scenario has "measured" */
    bool has_faults; /* so its changes do not come from disks and network alone */
    bool leaderless; /* the runs had no leader for most of their time */
    struct change_rate measured, simulated;
};

/* The rate and its 95 % interval, a day; 0 if the time is unknown. */
double rate_per_day(struct change_rate rate);
struct confidence rate_bounds(struct change_rate rate);

/* "similar", "fewer", "more", "too-few", "time-unknown" or "no-leader" */
const char *rates_verdict(const struct change_rates *rates);
/* Adds that verdict in sentences, with what to do next. */
void rates_text(const struct change_rates *rates, struct text *text);
/* Both rates and the sentences, from `column` on; nothing unless they are given. */
void rates_lines(const struct change_rates *rates, size_t column, struct doc *doc);

#endif
