/* Those who watch a run: invariants judge it, metrics measure it, outputs write it. */
#ifndef SIM_OBSERVE_JUDGE_OBSERVER_H
#define SIM_OBSERVE_JUDGE_OBSERVER_H

#include "sim/cluster/stream.h"

/* One invariant: a row and a file in sim/invariants/. */
struct invariant {
    const char *name;   /* the rule, as verdicts name it: "one-vote-per-term" */
    const char *help;   /* the claim, one sentence */
    const char *source; /* where the rule is stated: "Raft paper, figure 3" */
    bool of_topics;     /* a plan without topics is not judged by it, and pays nothing for it */
    bool of_reads;      /* the same of a plan in which no client reads */
    /* The same of a plan without a library. A library need not show what such a rule judges, as its
     * next and match indexes, so the rule is never counted as checked. */
    bool of_libraries;
    bool of_electors; /* the same of a plan without a user's elector */
    bool of_sessions; /* the same of a plan without a user's elector that has broker sessions */
    uint32_t needs;   /* enum knowledge: a driver that lacks any of it leaves the rule unchecked */
    const uint8_t *kinds; /* records that it wants to see */
    uint64_t messages;    /* and of which messages, a bit each; 0: of all */
    size_t state_size;
    /* If set, the state is an array of this many rows, each of state_size bytes. */
    size_t (*rows)(const struct cluster_state *cluster);
    /* Without `open`, the state is zeroed for each run. With it, the state is a single row that is
     * zero at first, and later holds what the last run left in it. */
    void (*open)(void *state, const struct cluster_state *cluster);
    void (*observe)(void *state, const struct cluster_state *cluster, const struct record *record);
    void (*close)(void *state); /* frees what the state owns */
};

#define ROW(name) extern const struct invariant invariant_##name;
#include "sim/observe/judge/invariants.def"
#undef ROW

/* The `rows` of a state that is indexed by node id. */
static inline size_t row_per_node(const struct cluster_state *cluster)
{
    return cluster->node_count + 1U;
}

static inline size_t row_per_replica(const struct cluster_state *cluster)
{
    return (size_t)cluster->scenario->layout.partition_count * cluster->scenario->layout.stride;
}

size_t invariant_count(void);
const struct invariant *invariant_at(size_t index);
/* Does it judge this plan? */
bool invariant_judges(const struct invariant *invariant, const struct scenario *scenario);
/* How many judge this plan; NULL: one without topics and reads. */
size_t invariants_judging(const struct scenario *scenario);
/* Does it judge the scenario, and can the driver see what it needs? */
bool invariant_checks(const struct invariant *invariant, const struct cluster_state *cluster);
size_t invariants_checking(const struct cluster_state *cluster);
/* NULL: no invariant has that name. */
const struct invariant *invariant_find(const char *name);

#endif
