/* Stores a run's trace events (struct record) for diagrams, and links each to its cause. In a long
 * run, routine traffic is kept only around the longest outages. */
#ifndef SIM_OBSERVE_TIMELINE_RECORDING_H
#define SIM_OBSERVE_TIMELINE_RECORDING_H

#include "sim/base/interval.h"
#include "sim/base/map.h"
#include "sim/observe/run/run.h"

enum recorded_flag {
    RECORDED_REJECT = 1,
    RECORDED_PREVOTE = 2,
    /* a message that diagrams draw as an arrow: it is about an election, or it changed its
     * receiver's state */
    RECORDED_ARROW = 4,
    RECORDED_EVIDENCE = 8,   /* part of the evidence for the violated safety rule */
    RECORDED_OWN_WRITE = 16, /* a delivery or send that replicates or acknowledges an own_write */
};

/* A stored trace event. Its causes are given as 1 + the index of an earlier trace event, or 0 if
 * the cause is not stored. */
struct recorded_event {
    struct record record;
    uint64_t event; /* the same for all trace events of one simulation event or node step */
    uint64_t entry; /* the last entry that a delivery added to its receiver's log, or 0 */
    /* The main and the secondary cause. For a lost message, these are the send and the fault. */
    uint32_t cause, besides;
    uint8_t flags; /* enum recorded_flag */
    bool dropped;  /* marked for removal */
};

/* The last log entry that a "propose" action added to a node's log. */
struct own_write {
    uint64_t at_ns, index, term;
    uint64_t committed_ns; /* when that node committed it in the same term, or NS_MAX */
    uint32_t node;
    struct raft_set unanswered; /* followers that have received it, but have not replied yet */
};

enum { EXCERPTS_MAX = 50 };

struct excerpts {
    struct interval items[EXCERPTS_MAX];
    uint32_t count, most;
};

struct recording {
    const struct run *run;
    struct recorded_event *recorded_events;
    size_t count, room;
    /* When `count` reaches this value, older routine traffic, such as heartbeats and data messages,
     * is dropped. */
    size_t full;
    uint64_t seen; /* trace events observed, including dropped ones */
    uint64_t popped, event;
    uint64_t whole_from_ns;   /* routine traffic before this time has been dropped */
    struct excerpts excerpts; /* periods whose routine traffic is kept anyway */
    struct own_write *writes;
    size_t write_count, write_room;
    size_t input;    /* 1 + the index of the latest delivery or proposal, or 0 */
    struct map sent; /* scratch map for recording_link_event_causes, kept to reuse its memory */
};

/* Subscribes to the cluster. The signature matches run_options.subscribe. */
void recording_open(void *recording, const struct cluster_state *cluster);
/* Call this after the run. It flags the trace events in `evidence`, which prove a safety violation.
 * It drops events that do not fit on the HTML page, and links each remaining event to its cause. */
void recording_finish(struct recording *recording, const struct record *evidence, size_t count);
/* Returns true if the recording still has all routine traffic (heartbeats and data) at some
 * instant of the period. */
bool recording_is_complete_within(const struct recording *recording, struct interval period);
void recording_close(struct recording *recording);
/* Sets the main and secondary cause (`cause` and `besides`) of every stored trace event. */
void recording_link_event_causes(struct recording *recording);

#endif
