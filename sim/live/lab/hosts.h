/* The data types of a lab, the private network in which real servers run: its options, links,
 * processes and events. */
#ifndef SIM_LIVE_LAB_HOSTS_H
#define SIM_LIVE_LAB_HOSTS_H

#include "sim/base/base.h"
#include "sim/base/distribution.h"
#include "sim/base/str.h"
#include "sim/base/text.h"

enum { LAB_HOSTS_MAX = 32, LINK_DELAYS_MAX = 4, LAB_MESSAGE_MAX = 65536 };

struct lab_plan {
    uint64_t seed;    /* the random seed for the delays */
    const char *data; /* a folder on a real disk for the hosts' files; NULL keeps them in memory */
    uint32_t host_count; /* hosts are 1 .. host_count */
    bool delays;         /* some link will have a delay or a limited bandwidth */
    bool holds_syncs;    /* each fsync and fdatasync waits for lab_resume_fsync */
    /* The size of the send queue on a link with limited bandwidth. Packets that find the queue full
     * are dropped. */
    uint64_t buffer_bytes;
};

enum link_block { LINK_PASSES, LINK_DROPS, LINK_RESETS };

/* What happens to the packets from one host to another. A zeroed struct lets them pass at once. */
struct lab_link {
    /* Each packet is delayed by the sum of one sample from each distribution; NULL ends the list.
     * The distributions must exist from before lab_open until lab_close. */
    const struct distribution *delays[LINK_DELAYS_MAX];
    uint64_t bandwidth;      /* bits per second, or 0 for no limit; needs lab_plan.delays */
    uint64_t loss;           /* the loss rate, as a fraction of 2^64 */
    enum link_block packets; /* applies to all packets */
    enum link_block dials;   /* applies to the packets that open a connection */
};

/* What a host runs: either a program (`argv`), or a `function` that runs in a fork of the caller
 * and returns the exit status. Standard input, output and error are one socket that preserves
 * message boundaries, so a read into too small a buffer loses the rest of the message. */
struct lab_process {
    struct strs argv;
    char *const *environment; /* NAME=VALUE entries; only PATH and HOME are set besides these */
    int (*function)(void *context, uint32_t host);
    void *context;
};

enum lab_event_kind { LAB_TIME, LAB_OUTPUT, LAB_SYNC, LAB_EXIT, LAB_INTERRUPT };

struct lab_event {
    uint64_t at_ns;    /* monotonic time; for output, when it was written, not when it was read */
    const void *bytes; /* the data of one write, 8-byte aligned; valid until the next event */
    size_t size;       /* a write of more than LAB_MESSAGE_MAX comes in pieces */
    uint64_t sync;     /* for LAB_SYNC: the id of the intercepted fsync call */
    enum lab_event_kind kind;
    uint32_t host;
    int status; /* for LAB_EXIT: the status from waitpid */
};

/* A scheduling delay of at least this length counts as a stall of the machine. Shorter delays are
 * normal. */
#define LAB_STALL_NS (5 * NS_PER_MS)

/* The machine's scheduling delays, measured as how late a test process woke from short sleeps. */
struct lateness {
    uint64_t wakes, p99_ns, max_ns;
};

#endif
