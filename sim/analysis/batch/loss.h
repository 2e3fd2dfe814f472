/* An upper bound on the needless elections that chains of lost packets cause, calculated from the
 * links. Sampling (tilt.h) cannot find such chains. On a link without order, a message that comes
 * too late counts as lost. */
#ifndef SIM_ANALYSIS_BATCH_LOSS_H
#define SIM_ANALYSIS_BATCH_LOSS_H

#include "sim/scenario/scenario.h"

/* From a leader to one follower. */
struct heartbeat_path {
    const struct distribution *latency;
    bool ordered;
    double lost;       /* probability that a packet is lost, */
    double unanswered; /* or its answer */
    double longest_ns; /* longer latencies are left to sampling */
    double resend_ns;  /* TCP's first retransmission timeout; 0: nothing is sent again */
    double repair_ns;  /* until a lost heartbeat is first sent again; at most resend_ns */
};

/* How often per day a follower's timer runs out on such a path. */
double timeouts_a_day(const struct heartbeat_path *path, const struct raft_options *timers);

/* Elections per day of the leader whose links are worst: followers hear too little of it, or with
 * check-quorum it hears too little of them. Where voters that hear a leader refuse pre-votes, half
 * of them must be without it at once. */
double loss_bound_a_day(const struct scenario *scenario, const struct raft_options *timers);
/* The same under the timers of each voter, whichever gives most. */
double loss_bound_of_voters(const struct scenario *scenario);
/* The bound counts an item's loss as if all links always had it. A heavy loss is a fault like a
 * pause instead, unless it can outlast the timeout. */
bool loss_is_heavy(const struct item *item);

/* Does a voter that hears its leader refuse pre-votes? Then one bad link costs no leader. */
bool refuses_pre_votes(const struct raft_options *options);
/* The latency that 99 of 100 messages keep below on the slowest link between voters. */
uint64_t slow_message_ns(const struct scenario *scenario);

#endif
