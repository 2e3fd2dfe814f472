/* Scattered schedules of faults; random_scenario.h has the other kind. As in swarm testing, each
 * seed omits some kinds of fault and uses others often. After the faults, at least a quorum is
 * healed and must elect a leader. The other nodes stay broken.
 *
 * A schedule is a plan in the user's own format. It depends on the seed and on `struct swarm`. */
#ifndef SIM_SEARCH_SCHEDULE_SCHEDULE_H
#define SIM_SEARCH_SCHEDULE_SCHEDULE_H

#include <cjson/cJSON.h>

#include "sim/scenario/scenario.h"

struct swarm {
    const char *file;  /* a loan: what messages call a schedule, and where samples are found */
    const cJSON *base; /* a loan: the cluster; NULL: drawn too */
    bool hosts;        /* also hosts, disks and options that break what Raft relies on */
    /* Of drawn clusters, as backend_find knows it: they get only options, clients and faults that
     * it takes. NULL: either built-in core. A loan. */
    const char *backend;
    const char
        *core; /* of storms without a `backend`: the one for the given preset; NULL: either */
    const struct settings *settings; /* a loan: applied to the drawn clusters of storms; or NULL */
    bool elector;                    /* all storms test a partition elector */
};

/* The swarm of drawn clusters that these settings ask for: of a library, a built-in core or an
 * elector. */
struct swarm swarm_of_settings(const char *file, const struct settings *settings);

/* The scattered schedule of that seed. The caller owns it, as of the others. */
cJSON *swarm_draw(const struct swarm *swarm, uint64_t seed);
/* A schedule like this one, but for a few drawn changes. cluster: what the schedule reads as. */
cJSON *swarm_change(const struct swarm *swarm, const cJSON *schedule,
                    const struct scenario *cluster, uint64_t seed);
/* A plan's cluster, network, disks, clocks, topics and clients: what happens there is left out. */
cJSON *swarm_base(const cJSON *plan);
/* Refuses a base that does not fit the shortest schedule, such as one whose client starts later. */
bool swarm_check_base(const struct swarm *swarm, struct error *error);
/* Gives each item the id that it has by its position. An id keys the item's chance, which then
 * stays the same when items before it are left out. */
void schedule_write_ids(cJSON *plan);
/* Reads a schedule, which must be readable. The caller closes the scenario. */
void swarm_read(const char *file, const cJSON *schedule, struct scenario *scenario);

/* The greatest election timeout of its nodes, backoff not counted: schedules are drawn by it. */
uint64_t swarm_timeout_ns(const struct scenario *cluster);
/* The longest latency of any link. */
uint64_t swarm_latency_ns(const struct scenario *cluster);
/* Ends the safety phase: what is drawn begins before. NULL: the schedule has no such item. */
cJSON *swarm_heal(const cJSON *schedule);

#endif
