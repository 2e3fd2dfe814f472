/* Declares the tables of standard faults, and the helpers that plan them. */
#ifndef SIM_STUDY_STARTER_PARTS_H
#define SIM_STUDY_STARTER_PARTS_H

#include <string.h>

#include "sim/base/quantity.h"
#include "sim/study/starter/described.h"

/* The schedule of a standard fault. Clients start after the warm-up. The fault begins at a random
 * instant soon after, because the phase of the timers affects an election. */
#define WARM_UP_NS (30 * NS_PER_S)
#define FAULT_FIRST_NS NS_PER_S
#define FAULT_LAST_NS (5 * NS_PER_S)
#define AFTER_REPAIR_NS (15 * NS_PER_S)
#define STEP_NS (30 * NS_PER_S) /* between the steps of maintenance */
#define WRITE_INTERVAL_NS (100 * NS_PER_MS)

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

/* What one fault adds to the cluster's scenario. The fields after `warm_ns` begin with the values
 * of the usual fault, and the fault's `plan` function changes them. */
struct fault_plan {
    const struct cluster_spec *given;
    const struct cluster_fault *row;
    struct scenario_timing timing;
    uint64_t warm_ns; /* the end of the warm-up, which only a very slow cold start prolongs */

    const char *description;
    struct strs timeline, clients; /* JSON objects; without clients, the usual ones are added */
    uint64_t clients_from_ns;
    const char *consumer_at; /* the quoted name of the consumer's node, or NULL */
    const char *measured;    /* the value of that key, or NULL */
    struct suggested_limits limits;
    bool has_spare; /* a Raft cluster gets one more node, which is down until it is added */
    bool churns;    /* term churn is certain, because the system lacks pre-vote */
    /* 1 + the partition of the offsets topic that the consumer's group uses. If 0, it uses one that
     * the first broker leads. */
    uint32_t group_partition;
    uint64_t end_ns, seeds;
};

/* A fault that stops something can hold up the cluster until it is repaired. One that only slows
 * things down cannot, so an outage that happens to span its end is an ordinary one. */
enum fault_force { FAULT_STOPS, FAULT_SLOWS };

/* The JSON members of a timeline entry. If its target depends on the cluster, `target` returns it,
 * and `rest` follows it. */
struct fault_action {
    const char *members;
    const char *(*target)(struct fault_plan *plan);
    const char *rest;
    enum fault_force force;
};
#define DO(action) "\"do\": \"" action "\", \"node\": "
#define DO_TO(action, node) DO(action) "\"" node "\""
#define POWER_LOSS ", \"power\": true"
#define OPTIONAL ", \"optional\": true"
#define PACKET_LOSS "\"do\": \"loss\", \"probability\": 0.05"
#define SLOW_SYNCS DO_TO("disk-slow", "leader") ", \"fsync\": \"" STANDARD_SLOW_SYNC_MS "ms\""

struct fault_definition {
    const char *name;  /* NULL ends the table */
    const char *title; /* NULL if only `raftsim new` offers this fault */
    const char *description;
    /* It lasts STANDARD_FAULT_NS. A fault with any other timeline leaves that to `plan`. */
    struct fault_action action;
    void (*plan)(struct fault_plan *plan); /* optional */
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

/* Fills `rows` with the table's faults for this cluster, and returns their number. `untitled_too`
 * includes the faults that only `raftsim new` offers. */
size_t list_faults_of_table(const struct cluster_spec *given, const struct fault_definition *table,
                            bool untitled_too, struct cluster_fault *rows);
struct fault_plan plan_standard_fault(const struct cluster_spec *given,
                                      const struct cluster_fault *row);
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

/* Returns each member of the object, which may be NULL, as `"key": value`. */
struct strs list_members(const cJSON *object, struct strs except);

static inline const char *time_key(const char *key, uint64_t ns)
{
    return str("\"%s\": \"%s\"", key, duration_write(ns).text);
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

/* ---- timelines (plan.c) ---- */

/* These add an entry with the given JSON members: at a fixed time, at a random one in [first_ns,
 * first_ns + spread_ns], and at the time of a standard fault. */
void plan_step(struct fault_plan *plan, uint64_t at_ns, const char *members);
void plan_step_between(struct fault_plan *plan, uint64_t first_ns, uint64_t spread_ns,
                       const char *members);
void plan_fault(struct fault_plan *plan, const char *members);
/* Returns the members with those that give the entry its length. */
const char *lasting(const char *members, uint64_t for_ns, enum fault_force force);
/* Adds a standard fault that stops something for STANDARD_FAULT_NS. */
void plan_outage(struct fault_plan *plan, const char *members);
/* Sets the duration for faults that take `faults_ns` in all. */
void plan_length(struct fault_plan *plan, uint64_t faults_ns);

const char *quoted_node(const struct cluster_spec *given, enum spec_property group, uint64_t id);
/* Returns the id of the zone's first voter that may lead, or else of its first voter, or 0. */
uint64_t first_possible_leader(const struct cluster_spec *given, uint64_t zone);
void start_with_leader(struct fault_plan *plan, uint64_t voter);
/* Moves the leader to one of these nodes, if there are any, before the clients start. */
void move_leader_to(struct fault_plan *plan, const char *nodes);
/* Returns the JSON targets for the leader and for `count` - 1 other voters, at most once per plan.
 */
struct strs choose_voters(struct fault_plan *plan, uint64_t count);
const char *a_follower(struct fault_plan *plan);
/* Returns the JSON target for the row's zone. */
const char *the_zone(struct fault_plan *plan);

/* Plans a crash of the leader and `count` - 1 other voters. */
void plan_crash_of_voters(struct fault_plan *plan, uint64_t count);
void plan_voters_together(struct fault_plan *plan);
/* Plans the only standard fault that waits for a healthy cluster: others must overlap their steps.
 * `stops_service` says that the cluster cannot spare a node. */
void plan_restarts_in_turn(struct fault_plan *plan, uint64_t nodes, bool stops_service);
void plan_full_restart(struct fault_plan *plan);
/* The new pods are not simulated: with empty disks, they form another cluster or none. */
void plan_deleted_pods(struct fault_plan *plan);

bool voters_fail_together(const struct cluster_spec *given);
bool pods_lose_disks(const struct cluster_spec *given);
const char *skip_reason_if_single_node(const struct cluster_spec *given);

/* ---- replicas (kafka_faults.c) ---- */

const char *a_following_broker(struct fault_plan *plan);
void plan_two_replicas(struct fault_plan *plan);
const char *skip_reason_if_single_replica(const struct cluster_spec *given);

/* ---- topics and clients (workload.c) ---- */

enum topic_position { ORDERS_POSITION, OFFSETS_POSITION };

struct placed_partition {
    uint32_t partition, replica_count;
    uint16_t replicas[RAFT_NODES_MAX]; /* ids among the brokers; the first leads */
};
/* Returns the topic's first partition that the first broker leads. The first broker is the one that
 * leads the first partition of the clients' topic. */
struct placed_partition find_partition_of_first_broker(const struct cluster_spec *given,
                                                       enum topic_position topic);
/* Returns the partition of the offsets topic that has the most replicas in this zone. */
uint32_t find_offsets_partition_most_in(const struct cluster_spec *given, uint64_t zone);
/* Returns the declared topic that suffers most from the row's lost site or two lost replicas, or
 * NULL if none suffers more than a topic with the cluster's own replicas and min ISR. */
const struct spec_topic *find_weakest_topic(const struct cluster_spec *given,
                                            const struct cluster_fault *row);
/* Returns EXAMPLE_TOPIC, unless the files declare a topic of that name with other values. */
const char *name_of_topic(const struct cluster_spec *given);
/* Returns the keys that a file gives this client, each as `, "key": value`. `part` is "produce" or
 * "consume". */
const char *keys_of_filed_client(const struct cluster_spec *given, const char *part,
                                 uint32_t index);
/* These return JSON objects. The plan of the topics may lack a row. */
struct strs list_topics(const struct fault_plan *plan);
struct strs list_clients(const struct fault_plan *plan);
/* Returns the value of the key "elector", or NULL if the scenario needs none. */
const char *elector_json(const struct cluster_spec *given);

/* ---- placement.c ---- */

bool voter_may_lead(const struct cluster_spec *given, uint64_t id);
/* Unlike the spec's zones, these include the ones that are too many to be tested. */
struct strs list_all_zones(const struct cluster_spec *given);

#endif
