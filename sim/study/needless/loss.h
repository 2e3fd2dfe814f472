/* Calculates an upper bound on how often a series of lost packets deposes a healthy leader. A
 * formula is used because importance sampling (biased_simulator.h) makes only long delays more
 * frequent, not lost packets. On an unordered link, a message that arrives too late counts as lost.
 */
#ifndef SIM_STUDY_NEEDLESS_LOSS_H
#define SIM_STUDY_NEEDLESS_LOSS_H

#include "sim/scenario/scenario.h"

/* The network path that heartbeats take from a leader to one follower. */
struct heartbeat_path {
    const struct distribution *latency;
    bool ordered;
    double lost;          /* probability that a packet is lost */
    double unanswered;    /* probability that a packet or its reply is lost */
    double longest_ns;    /* latencies above this are ignored; importance sampling covers them */
    double resend_ns;     /* the first retransmission timeout; 0 if nothing is resent */
    double repair_ns;     /* time until a lost heartbeat is first resent; at most resend_ns */
    bool backs_off;       /* the wait doubles after each retransmission, as in TCP */
    double extra_fetches; /* KRaft: the fetches that writes cause, per heartbeat interval */
};

/* Returns how many times per day a follower's election timer expires on this path. */
double timeouts_per_day(const struct heartbeat_path *path, const struct raft_options *timers);

/* Returns an upper bound on the elections per day that packet loss causes, for the leader with the
 * worst links. An election follows if a follower misses heartbeats or, with check-quorum, if the
 * leader misses replies. If voters refuse pre-votes while they have a leader, half of them must
 * miss heartbeats at the same time. */
double loss_bound_per_day(const struct scenario *scenario, const struct raft_options *timers);
/* Like loss_bound_per_day, but allows for voters with different timers. Tries each voter's timeouts
 * with the longest heartbeat interval of any voter, and returns the highest bound. */
double worst_loss_bound_per_day(const struct scenario *scenario);
/* Returns true if importance sampling treats this packet loss as able to block all messages, like a
 * cut. That holds if it drops at least a quarter of the packets, and for KRaft without TCP, where
 * one lost fetch stalls a follower. */
bool loss_can_silence_link(const struct scenario *scenario, const struct item *fault);

/* Returns true if a voter that has a leader refuses pre-votes, so that one bad link cannot depose
 * the leader. */
bool refuses_pre_votes(const struct raft_options *options);
/* Returns the p99 one-way latency of the slowest link between voters. */
uint64_t slowest_link_p99_ns(const struct scenario *scenario);

#endif
