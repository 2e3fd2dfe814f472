/* The table of harms: what can go wrong in a run, how to find it, and how to say it. Definitions
 * for users: docs/measures.md. */
#ifndef SIM_OBSERVE_HARMS_HARM_H
#define SIM_OBSERVE_HARMS_HARM_H

#include "sim/base/text.h"
#include "sim/observe/measure/measure.h"

/* Positions in the table. A set of harms has a bit for each, in the order of the table. */
enum harm_id {
#define ROW(name) HARM_##name,
#include "sim/observe/harms/harms.def"
#undef ROW
    HARM_COUNT
};
#define HARM_BIT(name) (1U << HARM_##name)
#define HARMS_ALL ((1U << HARM_COUNT) - 1)
/* These say that the scenario did not test something, not that the cluster did badly. */
#define HARMS_OF_SCENARIO (HARM_BIT(fault_not_fired) | HARM_BIT(wrong_model))

enum harm_kind {
    HARM_EVENT, /* it has happened, and more time would not undo it */
    HARM_STATE, /* it lasts when the run ends, and more time might end it */
    HARM_EXCESS /* faults cause some of it: it is a harm above a limit */
};

/* A run at the instant at which it is looked at. */
struct harm_view {
    const struct cluster_state *cluster;
    const struct measures *measures;
    uint64_t timeout_ns; /* the longest election timeout of the median voter */
};

struct harm_view harm_view_of(const struct cluster_state *cluster, const struct measures *measures);

/* What a row has found. */
struct harm_sign {
    uint64_t count;     /* of rules, records, partitions, clients, terms ..; 0: nothing was found */
    uint64_t length_ns; /* of a time: how long it has lasted */
    uint32_t subject;   /* the row's own: the node, partition or client to name */
    uint64_t cost_ns;   /* all its times together, if it is weighed by them: see harms_outweighed */
    /* Of a state or an excess: */
    uint64_t limit_ns;    /* beyond this length it is a harm even if it ends later */
    uint64_t limit_count; /* the least count that is a harm, if a smaller one is normal */
    /* Of a state: */
    uint64_t ordinary_ns; /* up to this length it is a request in flight, and no sign of anything */
    bool stuck;           /* the cluster cannot end it by itself */
};

/* Which expectations admit a harm, if they hold. Each member lists metrics, with blanks between; a
 * name that ends in * stands for all that begin so. */
struct admissions {
    const char *word;  /* "liveness=absent": the key, and how its value begins */
    const char *zero;  /* the bound allows only 0 */
    const char *null;  /* "== null" */
    const char *low;   /* a share with an upper bound below 1 */
    const char *high;  /* a lower bound beyond the limit, which the run meets only with the harm */
    const char *limit; /* an upper bound, as on the metrics of `counts_in` */
};

struct harm {
    const char *name;      /* in scenarios, JSON and stores: "no-leader" */
    const char *title;     /* "no working leader at the end" */
    const char *predicate; /* after "3 runs": "ended without a working leader" */
    const char *help;      /* its definition, with its limit */
    const char *metric;    /* how much of it a run had; the metric says which way is worse */
    enum harm_kind kind;
    bool shares_metric;     /* of a state: runs without it add to its metric too */
    bool of_topics;         /* a scenario without topics cannot have it */
    uint32_t needs;         /* enum knowledge: without it, the harm is not looked for */
    uint32_t needs_for_all; /* the same: without it, only some cases of the harm are found */
    uint32_t implies;       /* lesser harms that follow from it, and so are no news beside it */
    /* Metrics that it adds to, listed as in struct admissions. An upper bound on one of them that
     * holds admits the harm; while a state lasts, their values are only lower bounds. */
    const char *counts_in;
    struct admissions admitted_by;
    /* Also called in the middle of a run. */
    struct harm_sign (*find)(const struct harm_view *view);
    /* Adds a clause: "there was no working leader for the last 55 s of 60 s". */
    void (*text)(const struct harm_view *view, const struct harm_sign *sign, struct text *text);
};

const struct harm *harm_at(enum harm_id id);
/* Its predicate. `failed`: the scenario, if its runs were unsafe only because the user's code
 * failed; else NULL. */
const char *harm_predicate(enum harm_id id, const struct scenario *failed);
/* HARM_COUNT: there is none of that name. */
enum harm_id harm_find(const char *name);
/* What its row finds, or nothing if the driver cannot see it. */
struct harm_sign harm_look(enum harm_id id, const struct harm_view *view);
/* The harms that this driver could miss, so that finding none proves nothing. */
uint32_t harms_not_checked(const struct cluster_state *cluster);
/* Is the metric's name in such a list? */
bool harm_lists(const char *list, const char *metric);

/* ---- sets of harms ---- */

static inline bool harms_have(uint32_t harms, enum harm_id id)
{
    return harms >> id & 1;
}

/* The first in the table; HARM_COUNT: the set is empty. To rank harms, use harms_most_serious. */
static inline enum harm_id harms_first_in_table(uint32_t harms)
{
    return harms ? (enum harm_id)__builtin_ctz(harms) : HARM_COUNT;
}

/* The harms that a long outage comes before, against the order of the table: the first one that
 * cost less time than the outage, and all between the two. Many runs have the union of their sets.
 * `signs` has one for each harm. */
uint32_t harms_outweighed(uint32_t harms, const struct harm_sign *signs);
/* HARM_COUNT: the set is empty. */
enum harm_id harms_most_serious(uint32_t harms, uint32_t outweighed);
/* Removes the most serious harm from the set, which must not be empty, and returns it. */
enum harm_id harms_take(uint32_t *harms, uint32_t outweighed);
/* All that follow from one of these. */
uint32_t harms_implied(uint32_t harms);
/* The states during which this time of a whole run grows; none for any other metric. */
uint32_t harms_that_lengthen(const struct metric *metric);
/* Their names, with blanks between, as files keep a set; and back. Unknown names are skipped. */
void harms_write(uint32_t harms, uint32_t outweighed, struct text *text);
uint32_t harms_read(const char *names);
/* What harms_write was given as `outweighed`: it writes the most serious first. */
uint32_t harms_read_outweighed(const char *names);

/* ---- for the rows ---- */

/* What clients also get while an outage is a harm. */
#define CLIENT_TROUBLE (HARM_BIT(requests_failed) | HARM_BIT(backlog) | OUTAGE_DETAILS)
/* What a scenario allows by naming any outage, even if this run's outage is too short for it. */
#define OUTAGE_DETAILS (HARM_BIT(not_survived) | HARM_BIT(records_dropped))

/* An ordinary failover, with a split vote or two, takes at most so many election timeouts. */
enum { ORDINARY_FAILOVER_TIMEOUTS = 3 };
/* That time; with topics, also the time until a controller ends a broker's session. */
uint64_t harm_failover_ns(const struct harm_view *view, bool of_partition);
/* Returns the same limit before any run. With topics, the limit is for a partition. */
uint64_t scenario_failover_ns(const struct scenario *scenario);
/* "leader", or "controller" where partitions have leaders of their own. */
const char *harm_office(const struct harm_view *view);
/* All episodes together. */
uint64_t harm_leaderless_ns(const struct harm_view *view);
/* "there was no working leader for 420 ms of 4 s": that time; nothing if it is 0. */
void harm_leaderless_text(const struct harm_view *view, struct text *text);

#endif
