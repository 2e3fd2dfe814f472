/* The list of a run's outages. The trackers in this folder detect them, each for one subject; this
 * list decides which of their entries are outages, and when each began and ended. Its rows are made
 * on demand, so it costs no memory and can be read in the middle of a run. */
#ifndef SIM_OBSERVE_MEASURE_OUTAGE_H
#define SIM_OBSERVE_MEASURE_OUTAGE_H

#include "sim/observe/measure/partition_episode.h"
#include "sim/observe/measure/service.h"

enum outage_subject {
    OUTAGE_OF_LEADER,      /* there was no working Raft leader */
    OUTAGE_OF_PARTITION,   /* a partition's leader was lost, stuck or being replaced */
    OUTAGE_OF_WRITES,      /* a partition lacked the leader or the followers to acknowledge */
    OUTAGE_OF_COORDINATOR, /* the same for a partition of the offsets topic */
    OUTAGE_OF_CLIENT,      /* one of service->waits; listed when it or the run ends */
    OUTAGE_SUBJECTS
};

/* Sets of subjects. */
#define OUTAGES_OF(subject) (1U << OUTAGE_OF_##subject)
#define OUTAGES_OF_LEADERS (OUTAGES_OF(LEADER) | OUTAGES_OF(PARTITION))
#define OUTAGES_OF_ALL ((1U << OUTAGE_SUBJECTS) - 1)
/* An idle partition of the offsets topic may wait for a follower without delaying anyone. */
#define OUTAGES_OF_SERVICE (OUTAGES_OF_ALL & ~OUTAGES_OF(COORDINATOR))
/* With OUTAGES_OF(CLIENT), this adds service->unlisted, after the other rows. */
#define WAITS_OF_PRODUCERS (1U << OUTAGE_SUBJECTS)
/* With this, the times of a client's row include its pause, and so end with the success. */
#define WAITS_WITH_PAUSES (2U << OUTAGE_SUBJECTS)

enum outage_ending { ENDED_NEVER, ENDED_REPLACED, ENDED_RESUMED };

struct outage {
    enum outage_subject subject;
    enum outage_ending ending;
    uint64_t from_ns, to_ns; /* to_ns is the present time if it has not ended */
    struct flow_id who;      /* the partition or client; unused for the Raft leader */
    /* The subject had never worked. A partition's cold start is listed only if it did not end. */
    bool cold_start;
    union {                                       /* the tracker's entry, which has the details */
        const struct episode *election;           /* LEADER */
        const struct partition_episode *failover; /* PARTITION */
        const struct partition_gap *gap;          /* WRITES and COORDINATOR: the last gap */
        const struct service_wait *wait;          /* CLIENT */
    };
    size_t next; /* where outage_next continues among the subject's entries */
};

/* Advances `outage` to the next row of one of these subjects, or returns false. Start with {0}.
 * Rows come subject by subject, and in the order of time for each leader, partition or client. */
bool outage_next(const struct measures *measures, uint32_t subjects, struct outage *outage);
/* Returns the time of the repair that the outage lasted until (repair.h, wait_repair.h), or 0. */
uint64_t outage_repaired_ns(const struct measures *measures, const struct outage *outage);
/* Returns the nodes whose faults concern the outage (concern.h). */
struct raft_set nodes_behind_outage(const struct measures *measures, const struct outage *outage);
/* Like outage_next, but skips the outages that did not last until a repair. */
bool outage_next_until_repaired(const struct measures *measures, uint32_t subjects,
                                struct outage *outage);
/* Returns the name of the cause. Returns NULL for a client, whose requests do not reveal it. */
const char *outage_cause_name(const struct outage *outage);

/* For a partition, returns until when its leader was stuck without being replaced, or else from_ns.
 */
uint64_t outage_stuck_until_ns(const struct outage *outage);

/* Returns the outage as a part of the run. */
struct run_part outage_part(const struct measures *measures, const struct outage *outage);
/* Returns what lies within `time` of a part. The result is PART_NONE if nothing does. */
struct run_part part_within(struct run_part part, struct interval time);
/* Returns the longest part within `time` of any outage of these subjects. A leader's cold start
 * counts only if it never ended. `who` limits the search to one client or partition, and may be
 * NULL. */
struct run_part longest_outage_part(const struct measures *measures, uint32_t subjects,
                                    const struct flow_id *who, struct interval time);

/* The periods without a working Raft leader. */
struct leaderless {
    uint32_t count;
    uint64_t total_ns;
    struct run_part longest;
};
/* Sums what lies within `time` of them. With `skips_start`, the cold start counts only if it never
 * ended. */
struct leaderless leaderless_within(const struct measures *measures, struct interval time,
                                    bool skips_start);

/* Returns true for the subjects whose outages are gaps: a partition could not acknowledge. */
static inline bool is_outage_of_acks(enum outage_subject subject)
{
    return subject == OUTAGE_OF_WRITES || subject == OUTAGE_OF_COORDINATOR;
}

static inline uint64_t outage_length_ns(const struct outage *outage)
{
    return outage->to_ns - outage->from_ns;
}

#endif
