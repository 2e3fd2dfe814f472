/* Who asked for votes, why, and how it ended: campaigns, and the terms that they began. */
#ifndef SIM_OBSERVE_MEASURE_CAMPAIGN_H
#define SIM_OBSERVE_MEASURE_CAMPAIGN_H

#include "sim/base/map.h"
#include "sim/observe/measure/measure.h"

/* What is known of a node that may campaign. */
struct caller {
    uint32_t open;        /* 1 + position of its campaign under way; 0: none */
    uint64_t rejoined_ns; /* when it last started again, resumed, or could reach a quorum again */
    uint64_t elected_ns;  /* when it last became leader */
    enum trigger trigger; /* of its last campaign */
    bool failed;          /* its last campaign failed, and it has followed nobody since */
    bool rejoined, cut, paused; /* paused: while its campaign was under way */
    bool refused;               /* its campaign under way has an entry in `refusals` */
    uint64_t first_request;     /* message number of that campaign's first request, or UINT64_MAX */
    struct hindrance silence;   /* why it first campaigned after it had last followed a leader */
};

/* The voters whose votes a campaign will not get, by reason. FAILURE_UNREACHABLE holds those whose
 * request or reply was lost, and a leader whose vote the others could have done without. */
struct refusals {
    struct raft_set by[FAILURE_COUNT];
};

/* {0} is empty. */
struct campaigns {
    struct campaign *items;
    struct term_begun *terms;
    struct caller *callers;    /* [1 .. node_count] */
    struct refusals *refusals; /* [1 .. node_count]: meaningless unless the caller is `refused` */
    uint32_t count, term_count;
    size_t room, term_room, caller_room, refusal_room;
    const struct cluster_state *cluster;
    struct map by_term;   /* unpacked term -> position in terms */
    bool led;             /* somebody was elected in this run */
    uint64_t patience_ns; /* twice the largest election timeout: how long a deed is felt */
};

void campaigns_open(struct campaigns *campaigns, const struct cluster_state *cluster);
extern const uint8_t *const campaigns_kinds;
void campaigns_observe(void *campaigns, const struct cluster_state *cluster,
                       const struct record *record);
void campaigns_close(struct campaigns *campaigns);

/* Returns a term as the nodes' library counts it; see RAFTSIM_PACKED_TERMS. */
uint64_t unpacked_term(const struct cluster_state *cluster, uint64_t term);
/* The term's entry, or NULL. */
struct term_begun *campaigns_term(const struct campaigns *campaigns, uint64_t term);
/* VOTED, where it is not seen whether a vote arrived: it counts when it is cast. */
void campaigns_observe_voter(void *state, const struct cluster_state *cluster,
                             const struct record *record);

#endif
