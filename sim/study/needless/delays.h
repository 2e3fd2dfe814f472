/* Finds the network, disk and processing delays, and the recurring random ("chaos") faults, that
 * can be long enough to cause an election. Importance sampling (biased_simulator.h) then draws them
 * more often than they really occur. */
#ifndef SIM_STUDY_NEEDLESS_DELAYS_H
#define SIM_STUDY_NEEDLESS_DELAYS_H

#include "sim/base/text.h"
#include "sim/scenario/scenario.h"
#include "sim/study/needless/quiet.h"

/* A very long stall is simulated for only DELAY_TIMEOUTS_MAX election timeouts. The election rate
 * that is measured after the first STEADY_TIMEOUTS timeouts is assumed to continue for the rest of
 * the stall. Both constants are multiples of the longest election timeout. */
enum { STEADY_TIMEOUTS = 3, DELAY_TIMEOUTS_MAX = 4 };

/* The timers that a delay must outlast to cause an election, combined over all voters. */
struct margins {
    /* The shortest and the longest timeout, the longest heartbeat interval, and the typical time
     * until a quorum replies. */
    uint64_t least_ns, longest_ns, heartbeat_ns, answer_ns;
    /* The slack: the longest extra delay that causes no election. It is the shortest timeout, minus
     * a heartbeat interval, a typical reply time, and rare delays such as those of snapshots. */
    uint64_t slack_ns;
    bool spare_link; /* a single silent link cannot cause an election */
};

/* The 64-bit random values in [from, from + width), which all give delays of similar length. */
struct delay_range {
    uint64_t from, width;
};

enum delay_role {
    DELAY_PER_EVENT, /* drawn for each message, disk sync or input that a node processes */
    DELAY_LENGTH,    /* the duration ("for") of a recurring fault */
    DELAY_GAP /* the interval ("every") of a recurring fault; the next source is its duration */
};

/* A distribution in the scenario from which long delays can be drawn. */
struct delay_source {
    enum delay_role role;
    struct distribution *distribution; /* points into the scenario */
    const struct item *fault;          /* the fault that causes the delay, or NULL */
    uint64_t usual_ns, long_ns;        /* delays of long_ns or more count as long */
    uint64_t silence_max_ns;           /* the longest time that one delay can hold up heartbeats */
    bool of_link;
    /* For delays too long to simulate in full: their total probability, and the sum of their
     * lengths weighted by probability. */
    double cut_share, cut_ns;
    uint32_t first_range, range_count;
};

struct delays {
    struct margins margins;
    struct delay_source *sources;
    struct delay_range *ranges;
    uint32_t source_count, range_count;
    size_t source_room, range_room;
    const char *obstacle; /* why the delays cannot be sampled, or NULL */
    /* True if a delay that is too rare to simulate, such as a snapshot's, is over a quarter of the
     * extra delay that the timeout can absorb (margins.slack_ns). */
    bool has_unsimulated_delay;
    /* True if a fault slows a node's processing of one input by over half of the extra delay that
     * the timeout can absorb. */
    bool has_slow_processing;
    const char *missed_cause; /* a cause of elections that sampling cannot find, or NULL */
};

/* Fills `delays` with the distributions whose delays can be long enough to cause an election.
 * `crash_free` is a scenario from crash_free_scenario_read. If `of_elector` is true, the timeout
 * that deposes partition leaders is considered as well as Raft's timeouts. */
void delays_find(struct delays *delays, struct scenario *crash_free, bool of_elector);
void delays_close(struct delays *delays);
/* Returns how long a fault that lasts `length_ns` can stop messages from reaching a node. */
uint64_t fault_blocks_messages_ns(const struct delays *delays, const struct scenario *crash_free,
                                  const struct item *fault, uint64_t length_ns);
/* Returns a description of the source, such as "slow syncs" or "slow messages from n1 to n2". */
const char *describe_delay_source(const struct scenario *crash_free,
                                  const struct delay_source *source);

/* Returns how long the slowest voter waits for replies from a quorum: a median round trip plus a
 * median disk write. */
uint64_t answer_ns(const struct scenario *scenario);

#endif
