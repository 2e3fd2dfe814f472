/* Declares the tables of standard faults, and the helpers for building their scenarios
 * (plan.c). */
#ifndef SIM_STUDY_STARTER_PARTS_H
#define SIM_STUDY_STARTER_PARTS_H

#include <string.h>

#include "sim/study/starter/starter.h"

/* The schedule of a standard fault. Clients start after the warm-up. The fault begins at a random
 * instant soon after, because the phase of the timers affects an election. */
#define WARM_UP_NS (30 * NS_PER_S)
#define FAULT_FIRST_NS NS_PER_S
#define FAULT_LAST_NS (5 * NS_PER_S)
#define AFTER_REPAIR_NS (15 * NS_PER_S)
#define STEP_NS (30 * NS_PER_S) /* between the steps of maintenance */

/* The seeds of a scenario's sweep. A 95 % confidence interval for the p99 of failovers needs 368.
 */
enum { SEEDS_WITH_FAILOVER = 400, SEEDS_WITHOUT_FAILOVER = 100 };

/* The times that follow from a cluster's settings. They give the suggested objectives and the
 * schedule of a brief crash. */
struct scenario_timing {
    uint64_t heartbeat_ns;
    /* The width of the window in which the fault begins at random. The window covers one cycle of
     * the followers' election timers, because their phase affects the election. A cycle is one
     * heartbeat interval if heartbeats restart the timers, and otherwise one election timeout. */
    uint64_t phase_ns;
    uint64_t slowest_ns; /* the longest timeout of followers and candidates */
    /* In practically every run, the first leader is elected within `elected_ns`, and a failed
     * leader is replaced within `failover_ns`. Both are round numbers. */
    uint64_t elected_ns, failover_ns;
    uint64_t session_ns, broker_heartbeat_ns;
};

/* These limits are suggested as a generated scenario's objectives. 0 means no limit. */
struct suggested_limits {
    uint64_t failover_ns, wait_ns;
};

/* The parts of a scenario that is being generated. Each fault's `plan` function fills in the
 * fields after `warm_ns`. */
struct fault_plan {
    const struct cluster_spec *given;
    const struct cluster_fault *row;
    struct scenario_timing timing;
    uint64_t warm_ns; /* the end of the warm-up, which only a very slow cold start prolongs */

    struct text description;
    struct text keys; /* the scenario's clients, timeline and so on; each ends with ",\n" */
    struct suggested_limits limits;
    bool has_spare; /* a Raft cluster gets one more node, which is down until it is added */
    bool churns;    /* term churn is certain, because the system lacks pre-vote */
    /* 1 + the partition of the offsets topic that the consumer's group uses. If 0, it uses one that
     * the first broker leads. */
    uint32_t group_partition;
    uint64_t end_ns, seeds;
};

struct fault_definition {
    const char *name;  /* NULL ends the table */
    const char *title; /* NULL if only `raftsim new` offers this fault */
    void (*plan)(struct fault_plan *plan);
    /* Returns why the fault cannot be tested on this cluster, or NULL. Optional. */
    const char *(*why_not)(const struct cluster_spec *given);
    /* If true, the fault is tested once for each zone. Each test is named "NAME:ZONE", and has the
     * title "zone ZONE TITLE". */
    bool per_zone;
    /* Likewise for each kind of declared topic, with the name "NAME:RF-ISR". */
    bool per_topic;
    /* If set, the fault is listed only for a cluster for which this returns true. */
    bool (*is_called_for)(const struct cluster_spec *given);
    const char *variant_of; /* this and the next are as in struct cluster_fault */
    enum spec_property called_for_by;
    enum {
        STOPS_NO_VOTER,
        STOPS_BROKER,
        STOPS_VOTER,
        STOPS_TWO_VOTERS,
        STOPS_TOGETHER,
        STOPS_ZONE,
        STOPS_ALL
    } stops;
    bool exceeds_redundancy, lacks_consumer; /* as in struct cluster_fault */
    enum fault_kind kind;
    bool quiet; /* no failover time is to be measured, so fewer seeds suffice */
};
extern const struct fault_definition raft_faults[], kafka_faults[];
extern const struct fault_definition raft_brief_crash, kafka_brief_crash;

struct fault_plan plan_standard_fault(const struct cluster_spec *given,
                                      const struct cluster_fault *row);
void fault_plan_close(struct fault_plan *plan);
uint32_t harms_expected_in_plan(const struct fault_plan *plan, enum scenario_use use);
/* Plans a run without faults, to check whether the simulated cluster changes leader as often as a
 * real cluster did. */
void plan_long_run(struct fault_plan *plan);

/* Returns true if the value must be written into the scenario. Returns false if the scenario
 * will read it from the settings file. */
static inline bool must_inline_value(const struct cluster_spec *given, enum spec_property property)
{
    const struct spec_origin *origin = &given->origins[property];
    return !given->follows || origin->kind != SPEC_FROM_FILE || !origin->line;
}

/* Rounds up to a whole number of seconds. The result is in ns. */
static inline uint64_t round_up_to_seconds(uint64_t ns)
{
    return (ns + NS_PER_S - 1) / NS_PER_S * NS_PER_S;
}

/* Rounds up to whole seconds, and above 10 s to a multiple of 5 s. */
static inline uint64_t round_up_to_plain_time(uint64_t ns)
{
    uint64_t step_ns = ns > 10 * NS_PER_S ? 5 * NS_PER_S : NS_PER_S;
    return (ns + step_ns - 1) / step_ns * step_ns;
}

/* Begins a timeline entry at a random instant in [first_ns, first_ns + spread_ns]. */
void plan_begin_timeline_entry(struct text *text, uint64_t first_ns, uint64_t spread_ns);
/* Begins the entry of a standard fault. */
void plan_begin_standard_entry(struct fault_plan *plan);
void add_client_and_begin_timeline(struct fault_plan *plan);
void add_workload_and_open_timeline(struct fault_plan *plan, uint64_t from_ns,
                                    const char *consumer_keys);
/* Returns EXAMPLE_TOPIC, unless the files declare a topic of that name with other values. */
const char *name_of_topic(const struct cluster_spec *given);
void add_orders_topic_and_elector(struct fault_plan *plan);
/* Returns the keys that the user's files give the producer, each as `, "key": value`. */
const char *keys_of_first_producer(const struct cluster_spec *given);
/* Returns the partition of the offsets topic that has the most replicas in this zone. */
uint32_t find_offsets_partition_most_in(const struct cluster_spec *given, uint64_t zone);
/* Returns the declared topic that suffers most from the row's lost site or two lost replicas, or
 * NULL if none suffers more than a topic with the cluster's own replicas and min ISR. */
const struct spec_topic *find_weakest_topic(const struct cluster_spec *given,
                                            const struct cluster_fault *row);
void plan_follower_power_loss(struct fault_plan *plan);
const char *skip_reason_if_single_replica(const struct cluster_spec *given);
void plan_two_replicas(struct fault_plan *plan);
/* Returns the id of the zone's first voter that may lead, or else of its first voter. */
uint64_t first_possible_leader(const struct cluster_spec *given, uint64_t zone);
/* Writes the cluster's usual clients, and begins a standard entry. */
void begin_fault_plan(struct fault_plan *plan);

/* A fault that stops something can hold up the cluster until it is repaired. One that only slows
 * things down cannot, so an outage that happens to span its end is an ordinary one. */
enum fault_force { FAULT_SLOWS, FAULT_STOPS };
/* Completes an entry with its length. */
void plan_end_timeline_entry(struct fault_plan *plan, uint64_t for_ns, enum fault_force force);
/* Closes the timeline of standard faults that take `faults_ns` in all, and sets the duration. */
void plan_end_timeline(struct fault_plan *plan, uint64_t faults_ns);
/* Plans the only standard fault that waits for a healthy cluster: others must overlap their steps.
 * `stops_service` says that the cluster cannot spare a node. */
void plan_restarts_in_turn(struct fault_plan *plan, uint64_t nodes, bool stops_service);
/* `nodes` is the JSON target for those whose disks go with their pods. The new pods are not
 * simulated: with empty disks, they form another cluster or none. */
void plan_deleted_pods(struct fault_plan *plan, const char *nodes);

const char *quoted_voter(const struct cluster_spec *given, uint64_t id);
/* Returns a timeline entry that moves the leader to one of these nodes before the clients start, or
 * "" if there is nothing to move. */
const char *transfer_entry(const struct fault_plan *plan, const char *nodes);
void move_leader_to(struct fault_plan *plan, const char *nodes);
/* Writes the clients and opens the timeline. After it, target_for_voter returns the JSON target for
 * the leader at place 1, and for other voters at the following places. */
void begin_fault_of_voters(struct fault_plan *plan);
const char *target_for_voter(const struct cluster_spec *given, uint64_t place);
/* Plans a crash of the leader and `count` - 1 other voters. */
void plan_crash_of_voters(struct fault_plan *plan, uint64_t count);

bool voters_fail_together(const struct cluster_spec *given);
bool pods_lose_disks(const struct cluster_spec *given);

/* Plans one temporary fault. `action` holds the JSON members of its timeline entry. */
void plan_fault(struct fault_plan *plan, enum fault_force force, const char *description,
                const char *action);
void finish_fault_plan(struct fault_plan *plan, enum fault_force force);
void plan_full_restart(struct fault_plan *plan);
void plan_voters_together(struct fault_plan *plan);
const char *skip_reason_if_single_node(const struct cluster_spec *given);

#endif
