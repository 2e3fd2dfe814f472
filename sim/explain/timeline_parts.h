/* Declares what the files of a timeline share. timeline.c chooses the period, and calls the rest.
 */
#ifndef SIM_EXPLAIN_TIMELINE_PARTS_H
#define SIM_EXPLAIN_TIMELINE_PARTS_H

#include "sim/base/interval.h"
#include "sim/explain/partitions.h"
#include "sim/observe/judge/promise.h"

#define NO_TIMELINE_PARTITION UINT32_MAX

struct timeline_event {
    uint64_t at_ns;
    const char *text; /* one sentence without its full stop; NULL once it has been folded */
    const char *kind; /* see enum row_labels */
    uint32_t fault;   /* numbers the fault that begins or ends here; 0: none */
    bool ends_fault;
    bool essential; /* shown even in the middle of a long timeline */
};

struct timeline {
    const struct explain *explain;
    uint32_t partition;
    uint32_t client;          /* whose wait the timeline shows, or 0 */
    struct raft_set replicas; /* at any time of the run */
    struct interval period;
    uint64_t outage_end_ns;
    enum row_labels labels;
    struct timeline_event *events; /* belongs to the string scope */
    size_t count;
    bool named_session_timeout;
    struct {
        uint64_t length_ns;
        const char *words;
    } old_leader_wait; /* the longest of its rows on a producer that waited for a replaced leader */
};

static inline bool timeline_covers(const struct timeline *timeline, uint64_t at_ns)
{
    return at_ns >= timeline->period.from_ns && at_ns <= timeline->period.to_ns;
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
void timeline_add_of_kind(struct timeline *timeline, const char *kind, uint64_t at_ns,
                          const char *text);
void timeline_add(struct timeline *timeline, uint64_t at_ns, const char *text);
/* Makes one row per millisecond with events. */
struct lines timeline_rows(struct timeline *timeline);

/* ---- timeline_cluster.c ---- */

void timeline_add_faults(struct timeline *timeline);
const char *timeline_faults_text(const struct timeline *timeline);
void timeline_add_controller_outages(struct timeline *timeline);
void timeline_add_delayed_message(struct timeline *timeline, const struct message_wait *delay,
                                  uint64_t at_ns);
void timeline_add_broker_events(struct timeline *timeline);

/* ---- timeline_partition.c ---- */

void timeline_add_partition_changes(struct timeline *timeline);
/* For a consumer's wait, adds when a replaced leader stepped down, if that took long. Until
 * then, that broker answers fetches as the leader. */
void timeline_add_lingering_leaders(struct timeline *timeline);
/* Puts the state before the period in front of the first event at which it held. */
void timeline_prepend_first_state(struct timeline *timeline);
/* Adds the decisions that an elector could not carry out. An election without a candidate shows as
 * a change of the partition instead. */
void timeline_add_failed_decisions(struct timeline *timeline);
void timeline_add_late_writes(struct timeline *timeline);
void timeline_add_lost_records(struct timeline *timeline);
/* Widens the period to the last late write. A loss that grew after it began ends when the old
 * leader's log is truncated. */
void timeline_include_late_writes(struct timeline *timeline);

/* ---- timeline_waits.c ---- */

/* A producer's retries split one wait into many, which are joined here. */
void timeline_add_stuck_records(struct timeline *timeline);
/* See partition_queue_text. */
const char *timeline_queue_text(const struct timeline *timeline);
/* For a consumer's wait, adds its fetches from the partition's leaders that were slow. */
void timeline_add_slow_fetches(struct timeline *timeline);
void timeline_add_waits_for_old_controller(struct timeline *timeline);
void timeline_add_coordinator_waits(struct timeline *timeline);
/* Adds the successes that ended the producer's waits, and a consumer's if it ends the period. */
void timeline_add_ends_of_waits(struct timeline *timeline);

#endif
