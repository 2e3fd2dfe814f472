/* Cures: changes to a scenario that may lower its harm. Each file that makes them reads the state
 * of the cluster and its tables, never names or the order of items. Whether a cure works is left to
 * its runs. */
#ifndef SIM_ANALYSIS_EXPLAIN_ADVICE_CURE_H
#define SIM_ANALYSIS_EXPLAIN_ADVICE_CURE_H

#include <stdio.h>

#include "sim/analysis/explain/trials/trial.h"
#include "sim/base/json.h"
#include "sim/cluster/faults.h"

/* The order of practicality: of cures that leave the same harm, the earlier one is advised first.
 */
enum effort {
    EFFORT_REPAIR,   /* a defect of the program around Raft */
    EFFORT_DISKS,    /* before all settings, which only hide a bad disk */
    EFFORT_SETTING,  /* one that guards against the fault, or that was wrong */
    EFFORT_STEP,     /* an operator does the same in another way */
    EFFORT_VERSION,  /* an upgrade */
    EFFORT_DEFAULTS, /* the system's own timers */
    EFFORT_MACHINES, /* processors and clocks */
    EFFORT_NUMBER,   /* a limit of clients, brokers or snapshots */
    EFFORT_SHAPE,    /* where voters and replicas are */
    EFFORT_NETWORK,  /* often beyond the user's reach */
    EFFORT_LONGER,   /* timeouts that hide a fault, and slow down every failover */
    EFFORT_RESCUE,   /* an operator acts during the incident */
    EFFORT_SERVERS,  /* more of them, or elsewhere */
    EFFORT_SHORTER,  /* timeouts: they shorten the outage, and its cause stays */
    EFFORT_RISKY     /* gives up a protection, so it comes last whatever it gains */
};

enum cure_trait {
    /* Timing cures neither a broken safety rule nor lost data, so only these are tried there: */
    KEEPS_SAFE = 1 << 0,
    KEEPS_DATA = 1 << 1,
    MOVES_LEADER = 1 << 2, /* it may cost a failover, on purpose */
    NEEDS_DELAYS = 1 << 3, /* it shortens a wait, which does well on any placeholder delays */
    MENDS = 1 << 4,        /* it takes faults away, rather than lets the cluster bear them */
    TIMERS = 1 << 5,       /* it changes when elections begin, so it may win one run by luck */
    /* No timeout ends a stall of a state machine, so only these and MENDS are tried there: */
    AVOIDS_STALLS = 1 << 6
};

/* What the forms of a cure share. Only the best form is advised. */
struct cure_kind {
    enum effort effort;
    uint32_t traits;
    const char *does;      /* an instruction, and why it works */
    const char *condition; /* the standing condition that it ends; NULL: none */
    const char *price;     /* NULL: nothing to speak of */
};

enum { CURE_TEXT = 280 };

/* How much of the aim's harm is left. */
enum level { LEVEL_GONE, LEVEL_LOWER, LEVEL_SAME };

struct judgement {
    enum level level;
    enum harm_id left;  /* the most serious harm that most runs still have; HARM_COUNT: none */
    enum harm_id added; /* the most serious one that more runs have than before */
    bool single_voter;  /* the cluster comes to have one voter */
    bool other_faults;  /* a fault did not fire on this seed, so the runs cannot be compared */
    /* Of the other seeds that had the harm, with or without the cure: */
    uint32_t seeds, better;
    uint64_t median, median_before;
    uint64_t changes, changes_before; /* of leader, in all trials */
};

struct cure {
    const struct cure_kind *kind, *second; /* `second`: of a pair; else NULL */
    struct trial_variant variant;
    char does[2 * CURE_TEXT], condition[CURE_TEXT];
    char own[CURE_TEXT]; /* the change in the words of the preset's system; "": there are none */
    enum effort effort;
    uint32_t traits;
    bool names_version; /* `own` is another version, not a setting of this one */
    bool by_command;    /* an operator transfers leadership; no setting does */
    bool softens; /* at best: it wishes an accident away, or is a timer that hides or shortens it */
    bool shortens; /* a timeout after which a leader counts as lost */
    bool lengthens;
    bool is_setting;      /* it changes the configuration, and gives up no protection */
    bool outnumbers;      /* it adds copies beyond three, which a wider fault would take down too */
    bool prevents_loss;   /* it turns off the setting that allowed the loss of data */
    bool helps;           /* it is advised */
    char loss[CURE_TEXT]; /* why the judge of a change calls it worse; "": it does not */
    char misses[CURE_TEXT]; /* the objective that it misses, with value and limit; "": none */
    struct judgement judgement;
};

/* The cures of one scenario. */
struct cures {
    const struct scenario *scenario;
    const struct raft_options *options; /* of most nodes */
    const cJSON *tree;
    const struct run *run; /* of that scenario */
    const struct aim *aim;
    struct cure *items;
    size_t count, room;
};

/* ---- cure.c ---- */

/* Lists all that the system's users could do, by their effort. `run` is a loan until return. */
void cures_list(struct cures *cures, const struct run *run, const struct aim *aim);
void cures_close(struct cures *cures);
/* A new cure, good until the next. One that gets no change is dropped. */
struct cure *cure_add(struct cures *cures, const struct cure_kind *kind);
/* Adds PATH=VALUE; replaces a text. */
#define cure_set(cure, ...) variant_set(&(cure)->variant, __VA_ARGS__)
#define cure_say(cure, member, ...) snprintf((cure)->member, sizeof(cure)->member, __VA_ARGS__)
/* What follows the colon of `does`, as a sentence of its own; nothing at the end of the text. */
void cure_reason_text(const char *colon, struct text *text);
/* `second` was listed for the scenario with `first`. */
void cure_pair(struct cures *pairs, const struct cure *first, const struct cure *second);

/* A node with the timers of most nodes: those that cluster.raft sets. */
const struct node_plan *usual_node(const struct scenario *scenario);
/* The preset whose commands and versions apply; NULL: none, or a library of the user's runs. */
const char *system_of(const struct scenario *scenario);
/* "timeline[2]", and what stands there. */
struct short_text item_path(const struct scenario *scenario, const struct item *item);
const cJSON *item_tree(const struct cures *cures, const struct item *item);
/* A name as a step of a PATH: .n1, or ["eu.a"]. */
struct short_text path_key(const char *name);
/* The nodes that the deed's action hit at that instant, in however many items. */
struct raft_set hit_together(const struct cures *cures, const struct deed *deed);
/* Returns the node whose links are exactly those that the deed cut, in both directions; or 0. A
 * partition, a cut and a total loss can all isolate a node. */
uint32_t isolated_node(const struct cures *cures, const struct deed *deed);
/* Sets PATH to a list of these nodes' names. */
void cure_set_nodes(struct cure *cure, const char *path, const struct scenario *scenario,
                    const struct raft_set *nodes);

static inline uint64_t least_election_ns(const struct raft_options *options)
{
    return options->election_min * timer_unit_ns(options);
}

/* After so long a cluster has got over a change: it has a leader, which all nodes follow. */
static inline uint64_t settling_ns(const struct scenario *scenario)
{
    return 2 * longest_timeout_ns(scenario);
}

/* ---- the files that make cures ---- */

void cures_of_switches(struct cures *cures);
void cures_of_timers(struct cures *cures);
void cures_of_snapshots(struct cures *cures);
void cures_of_topics(struct cures *cures);
void cures_of_clients(struct cures *cures);
void cures_of_members(struct cures *cures);
void cures_of_steps(struct cures *cures);
void cures_of_faults(struct cures *cures);

/* Makes the election timeouts by / of as long, or as near as the system allows (timers.c). */
void scale_timeouts(struct trial_variant *variant, const struct scenario *scenario, uint64_t by,
                    uint64_t of);
/* Adds brokers that do not vote; false: they would escape a fault only by name (members.c). */
bool add_brokers(const struct cures *cures, struct cure *cure, uint32_t count);

#endif
