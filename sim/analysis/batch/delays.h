/* Finds the link, disk and step delays and the chaos faults that can be long enough to cause an
 * election. tilt.h samples them more often. */
#ifndef SIM_ANALYSIS_BATCH_DELAYS_H
#define SIM_ANALYSIS_BATCH_DELAYS_H

#include "sim/analysis/batch/quiet.h"
#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

/* A very long stall is not simulated in full: it is cut off after DELAY_TIMEOUTS_MAX. The election
 * rate measured after STEADY_TIMEOUTS is assumed to continue for the rest of the stall. Both
 * constants are multiples of the longest election timeout. */
enum { STEADY_TIMEOUTS = 3, DELAY_TIMEOUTS_MAX = 4 };

/* The timers that a delay must outlast to cause an election, combined over all voters. */
struct margins {
    uint64_t least_ns, longest_ns, heartbeat_ns, answer_ns;
    /* The longest extra delay that causes no election. It is the shortest timeout, minus a
     * heartbeat interval, a typical reply time, and rare delays such as those of snapshots. */
    uint64_t slack_ns;
    bool spare_link; /* a single silent link cannot cause an election */
};

/* The 64-bit random values in [from, from + width), which all give delays of similar length. */
struct delay_range {
    uint64_t from, width;
};

enum delay_role {
    DELAY_PER_EVENT, /* drawn for each message, sync or step */
    DELAY_LENGTH,    /* the duration ("for") of a chaos fault */
    DELAY_GAP        /* the interval ("every") of a chaos fault; the next source is its duration */
};

struct delay_source {
    enum delay_role role;
    struct distribution *distribution; /* points into the scenario */
    const struct item *item;           /* the fault that causes the delay, or NULL */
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
    /* True if a rare delay is over a quarter of the slack. Such a delay is not simulated. It is
     * subtracted from margins.slack_ns, or reported in `unseen` if it is over 3/4 of the slack. */
    bool assumes;
    bool long_steps;    /* a fault makes steps take over half of the slack */
    const char *unseen; /* a cause of elections that sampling cannot find, or NULL */
};

/* Finds the sources of long delays in the crash-free scenario `quiet`. If `of_elector` is true,
 * the timeout that deposes partition leaders is considered as well as Raft's timeouts. */
void delays_find(struct delays *delays, struct scenario *quiet, bool of_elector);
void delays_close(struct delays *delays);
/* Returns how long a fault that lasts `length_ns` can stop messages from reaching a node. */
uint64_t item_silence_ns(const struct delays *delays, const struct scenario *quiet,
                         const struct item *item, uint64_t length_ns);
/* Appends a description of the source, such as "slow syncs" or "slow messages from n1 to n2". */
void delay_source_text(const struct scenario *quiet, const struct delay_source *source,
                       struct text *text);

/* Returns how long the slowest voter waits for replies from a quorum: a median round trip plus a
 * median disk write. */
uint64_t answer_ns(const struct scenario *scenario);

#endif
