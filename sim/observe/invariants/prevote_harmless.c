#include "sim/observe/judge/observer.h"

struct asked {
    uint32_t node;  /* whose step a pre-vote request began; 0: none */
    uint64_t event; /* which event that is */
    uint64_t term;  /* that the request asks about */
};

struct watch {
    struct asked asked;
    struct raft_set led; /* the nodes of KRaft that have led the epoch they are in */
};

/* A node whose own timeout fell due at that instant campaigns first: that is not the request's
 * doing. The timeout of a resigned KRaft leader begins the next epoch, without a campaign.
 * A node may take over an earlier term, in which the sender is already: KRaft's do. */
static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct watch *watch = state;
    struct asked *asked = &watch->asked;
    if (record->kind == RECORD_BECAME_LEADER) {
        if (cluster->nodes[record->node]->backend.fetches)
            raft_set_add(&watch->led, record->node);
    } else if (record->kind == RECORD_TERM && raft_set_has(&watch->led, record->node))
        raft_set_remove(&watch->led, record->node);
    else if (record->kind == RECORD_DELIVERED)
        *asked = (struct asked){record->node, cluster->popped, record->term};
    else if (record->kind == RECORD_CAMPAIGN)
        asked->node = 0;
    else if (record->node == asked->node && cluster->popped == asked->event &&
             (record->kind == RECORD_VOTED || record->term >= asked->term))
        cluster_break(cluster, invariant_prevote_harmless.name, record->node, 0,
                      "a pre-vote request changed the term or the vote of %s, in term %llu",
                      node_name(cluster, record->node), (unsigned long long)record->term);
}

const struct invariant invariant_prevote_harmless = {
    .name = "prevote-harmless",
    .help = "a pre-vote request never makes the receiver vote or enter the proposed term",
    .source = "Ongaro's thesis, section 9.6",
    .needs = KNOWS_EVENTS,
    .kinds =
        KINDS(RECORD_DELIVERED, RECORD_CAMPAIGN, RECORD_TERM, RECORD_VOTED, RECORD_BECAME_LEADER),
    .messages = RAFT_MSG_BIT(PREVOTE),
    .state_size = sizeof(struct watch),
    .observe = observe,
};
