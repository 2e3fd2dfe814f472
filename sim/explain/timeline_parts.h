/* Declares what the files of a timeline share. timeline.c chooses the period, and calls the rest.
 */
#ifndef SIM_EXPLAIN_TIMELINE_PARTS_H
#define SIM_EXPLAIN_TIMELINE_PARTS_H

#include "sim/base/interval.h"
#include "sim/explain/partitions.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/service.h"

#define NO_TIMELINE_PARTITION UINT32_MAX

struct timeline_event {
    uint64_t at_ns;   /* first, for compare_numbers */
    const char *text; /* the last full stop may be missing; NULL once the event has been folded */
    /* A clause without figures, such as "n1 stalled". Events with the same clause are folded. If it
     * is NULL, only equal texts are folded. */
    const char *repeat;
    uint64_t length_ns; /* what a folded row adds up, or 0 */
    uint32_t count;     /* how many events it stands for, once others are folded into it */
    bool begins_row;    /* it shares no row with the events before it */
    bool of_client;     /* it is about requests, or a wait of a client or a partition */
    bool essential;     /* it is neither folded nor left out */
    bool notable;       /* it may be folded, but is not left out */
};

struct timeline {
    const struct explain *explain;
    struct run_part part;          /* what the timeline is about */
    struct interval period;        /* includes the part */
    uint32_t partition;            /* an index, or NO_TIMELINE_PARTITION */
    uint32_t outage;               /* the Raft outage that overlaps the part most, or NO_EPISODE */
    struct raft_set replicas;      /* at any time of the run */
    struct timeline_event *events; /* belongs to the string scope */
    size_t count;
    bool is_about_terms; /* the verdict counts terms or failed elections */
    bool named_session_timeout;
    bool has_row_for_wait; /* the row of a success states the length of the part */
    bool omits_fault;      /* a fault that may matter to the verdict has no row */
};

static inline bool timeline_covers(const struct timeline *timeline, uint64_t at_ns)
{
    return at_ns >= timeline->period.from_ns && at_ns <= timeline->period.to_ns;
}

/* Iterates over the kept events of these kinds in the period. */
static inline const struct record *timeline_next_event(const struct timeline *timeline,
                                                       const uint8_t *kinds,
                                                       const struct record *previous)
{
    return next_event(&timeline->explain->watch->events, kinds, timeline->period, previous);
}

static inline bool overlaps_period(struct interval period, uint64_t from_ns, uint64_t to_ns)
{
    return from_ns < period.to_ns && to_ns > period.from_ns;
}

static inline const struct isr_change *timeline_state_at(const struct timeline *timeline,
                                                         uint64_t at_ns)
{
    return isr_at(timeline->explain->watch->brokers.isr, timeline->partition, at_ns);
}

static inline const struct isr_change *timeline_previous_state(const struct timeline *timeline,
                                                               const struct isr_change *change)
{
    return isr_previous_change(timeline->explain->watch->brokers.isr, change);
}

static inline const char *timeline_replica_names(const struct timeline *timeline,
                                                 uint16_t positions)
{
    const struct raft_set nodes = replicas_of(timeline->explain, timeline->partition, positions);
    return names_text(timeline->explain, &nodes);
}

/* ---- timeline_rows.c ---- */

/* Events of one instant keep the order in which they are added. Ignores an empty text. */
void timeline_add_event(struct timeline *timeline, struct timeline_event event);
void timeline_add(struct timeline *timeline, uint64_t at_ns, const char *text);
void timeline_add_notable(struct timeline *timeline, uint64_t at_ns, const char *text);
/* Adds an essential event. */
void timeline_require(struct timeline *timeline, uint64_t at_ns, const char *text);
/* Makes one row per millisecond with events, and one per campaign. */
struct lines timeline_rows(struct timeline *timeline);

/* ---- timeline_cluster.c ---- */

void timeline_add_faults(struct timeline *timeline);
void timeline_add_controller_outages(struct timeline *timeline);
void timeline_add_processes(struct timeline *timeline);
void timeline_add_broker_events(struct timeline *timeline);

/* ---- timeline_raft.c ---- */

/* Adds the leaders, campaigns, quorums, members, snapshots and connections. */
void timeline_add_raft_events(struct timeline *timeline);

/* ---- timeline_figures.c ---- */

/* Returns true if the timeline's part is the wait that ended with this silence. */
bool timeline_is_about_wait(const struct timeline *timeline, const struct service_wait *silence);
/* Returns true if the part is one slow request, whose row already tells the silence's wait. */
bool timeline_tells_as_request(const struct timeline *timeline, const struct service_wait *silence);
/* Returns words such as ", after a wait of 2 s" for the success that ended the silence, or "".
 * A wait that began before an earlier success is dated, because that success may have a row. */
const char *wait_clause(const struct service_wait *silence);
/* Adds the waits and the failed or slow requests of Raft's clients. */
void timeline_add_raft_clients(struct timeline *timeline);
/* Adds the part's own figure, unless it is a Raft outage, and the harms that have no event. */
void timeline_add_figures(struct timeline *timeline);

/* ---- timeline_partition.c ---- */

void timeline_add_partition_changes(struct timeline *timeline);
/* For a consumer's wait, adds when a replaced leader stepped down, if that took long. Until
 * then, that broker answers fetches as the leader. */
void timeline_add_lingering_leaders(struct timeline *timeline);
/* Puts the state before the period in front of the first event at which it held. */
void timeline_prepend_first_state(struct timeline *timeline);
void timeline_add_late_writes(struct timeline *timeline);
void timeline_add_lost_records(struct timeline *timeline);
/* Widens the period to the last late write. A loss that grew after it began ends when the old
 * leader's log is truncated. */
void timeline_include_late_writes(struct timeline *timeline);

/* ---- timeline_waits.c ---- */

/* A producer's retries split one wait into many, which are joined here. */
void timeline_add_stuck_records(struct timeline *timeline);
/* For a consumer's wait, adds its fetches from the partition's leaders that were slow. */
void timeline_add_slow_fetches(struct timeline *timeline);
void timeline_add_waits_for_old_controller(struct timeline *timeline);
void timeline_add_coordinator_waits(struct timeline *timeline);
void timeline_add_slow_replica(struct timeline *timeline);
/* Adds the successes that ended the producer's waits, and a consumer's if it ends the period. */
void timeline_add_ends_of_waits(struct timeline *timeline);

#endif
