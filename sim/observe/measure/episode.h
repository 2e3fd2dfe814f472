/* Times without a serving leader: what took it away, how the next was found, and how long each
 * part took. */
#ifndef SIM_OBSERVE_MEASURE_EPISODE_H
#define SIM_OBSERVE_MEASURE_EPISODE_H

#include "sim/observe/measure/campaign.h"

/* {0} is empty. */
struct episodes {
    struct campaigns *campaigns;
    const struct service *service;
    struct episode *items;
    uint32_t count;
    size_t room;
    bool open;              /* the last one has not ended */
    struct episode resumed; /* the last one that a leader ended by resuming, as it was before */
    struct episode resumed_before; /* `resumed` as it was when the last one began */
    struct episode elected;        /* the open one when a leader was last elected in it */
    /* How long the open one had a quorum before it last lost it: in all, from a first campaign on,
     * and from a first candidacy on. */
    uint64_t connected_ns, campaigned_ns, voted_ns;
    uint64_t changed_ns;   /* when a node last crashed, or links or members changed */
    uint32_t serving;      /* who serves; 0: nobody */
    uint64_t *served_term; /* [1 .. node_count]: the last term in which the node served */
    size_t served_room;
    uint32_t announcing; /* a new leader whom not all follow yet; 0: none */
    uint64_t announcing_term;
    uint64_t announced_ns; /* when all did; UINT64_MAX: not yet */
    uint32_t announced_in; /* 1 + position of the episode that it ended; 0: not yet ended */
};

void episodes_open(struct episodes *episodes, struct campaigns *campaigns,
                   const struct service *service, const struct cluster_state *cluster);
extern const uint8_t *const episodes_kinds;
void episodes_observe(void *episodes, const struct cluster_state *cluster,
                      const struct record *record);
void episodes_finish(struct episodes *episodes);
void episodes_close(struct episodes *episodes);

#endif
