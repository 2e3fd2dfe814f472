/* Finds the link, disk and step delays and the chaos faults that can be long enough to cause an
 * election. tilt.h samples them more often. */
#ifndef SIM_ANALYSIS_BATCH_DELAYS_H
#define SIM_ANALYSIS_BATCH_DELAYS_H

#include "sim/analysis/batch/quiet.h"
#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

/* In multiples of the longest election timeout: a stall is steady after 3 and truncated at 4.
 * Elections in between are extrapolated to its full length. */
enum { STEADY_TIMEOUTS = 3, DELAY_TIMEOUTS_MAX = 4 };

/* The timers that a delay must outlast, over all voters. */
struct margins {
    uint64_t least_ns, longest_ns, heartbeat_ns, answer_ns;
    /* What is left of least_ns after a heartbeat interval, a usual answer and the delays that
     * short runs do not have. Delays that add up to less cause no election. */
    uint64_t slack_ns;
    bool spare_link; /* one silent link causes no election either */
};

/* Draws [from, from + width) of 64 bits give delays of about the same length. */
struct delay_range {
    uint64_t from, width;
};

enum delay_role {
    DELAY_DRAWN,  /* for each message, sync or step */
    DELAY_LENGTH, /* the "for" of an item of chaos */
    DELAY_GAP     /* its "every"; the next source is its length */
};

struct delay_source {
    enum delay_role role;
    struct distribution *distribution; /* in the scenario */
    const struct item *item;           /* or NULL */
    uint64_t usual_ns, long_ns;        /* a delay of at least long_ns is a long one */
    uint64_t silence_max_ns;           /* for so long at most, heartbeats wait for one delay */
    bool of_link;
    /* The share of delays that are cut, and the sum of their lengths, each times its share. */
    double cut_share, cut_ns;
    uint32_t first_range, range_count;
};

struct delays {
    struct margins margins;
    struct delay_source *sources;
    struct delay_range *ranges;
    uint32_t source_count, range_count;
    size_t source_room, range_room;
    const char *obstacle; /* why they cannot be sampled; NULL: they can */
    bool assumes;         /* a delay that no run has takes over a quarter of the slack */
    bool long_steps;      /* a fault makes steps take over half of the slack */
    const char *unseen;   /* what may cause elections that sampling does not find; or NULL */
};

/* `of_elector`: the timeout of partition leaders counts too. */
void delays_find(struct delays *delays, struct scenario *quiet, bool of_elector);
void delays_close(struct delays *delays);
/* For how long a fault of this length can keep a node from hearing another. */
uint64_t item_silence_ns(const struct delays *delays, const struct scenario *quiet,
                         const struct item *item, uint64_t length_ns);
/* Adds "slow syncs", or "slow messages from n1 to n2". */
void delay_source_text(const struct scenario *quiet, const struct delay_source *source,
                       struct text *text);

/* How long a node waits for the answers of a quorum: a round trip and a write, medians; of the
 * voter that waits longest. */
uint64_t answer_ns(const struct scenario *scenario);

#endif
