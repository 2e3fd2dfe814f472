/* How often followers hear nothing of a healthy leader for longer than their timeout, calculated
 * from the latency and loss of links. Runs show what happens daily; this shows what happens once in
 * years. It knows nothing of disks, hosts and load. */
#ifndef SIM_ANALYSIS_BATCH_SILENCE_H
#define SIM_ANALYSIS_BATCH_SILENCE_H

#include "sim/scenario/scenario.h"

/* From a leader to one follower. */
struct heartbeat_path {
    const struct link_class *link;
    double unanswered; /* probability that a packet or its answer is lost */
    double resend_ns;  /* TCP's first retransmission timeout; 0: nothing is sent again */
    double repair_ns;  /* until a lost heartbeat is first sent again; at most resend_ns */
};

/* The share of the heartbeats received after which the next is received later than `length_ns`. */
double silence_share(const struct heartbeat_path *path, double heartbeat_ns, double length_ns);

/* How often a day a follower's timer runs out on such a path. */
double timeouts_a_day(const struct heartbeat_path *path, const struct raft_options *timers);

/* Elections a day that nobody planned, of the leader whose links are worst: followers hear too
 * little of it, or with check-quorum it hears too little of them. Where voters that hear a leader
 * refuse pre-votes, half of them must be without it at once. */
double unplanned_calculated(const struct scenario *scenario, const struct raft_options *timers);

/* The latency that 99 of 100 messages keep below on the slowest link between voters. */
uint64_t slow_message_ns(const struct scenario *scenario);
/* The longest time for which a leader may stand still, so that such a message after it still comes
 * before any follower gives up; 0: none. */
uint64_t patience_ns(const struct scenario *scenario, const struct raft_options *timers);

#endif
