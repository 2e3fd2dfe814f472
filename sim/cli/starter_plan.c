#include "sim/cli/starter_plan.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/quantity.h"
#include "sim/scenario/bind.h"

/* Between two writes of the client, unless metrics say how often the real log was synced. */
#define EVERY_NS (100 * NS_PER_MS)
#define RESTART_NS (3 * NS_PER_S)  /* from SIGTERM to the next start */
#define REQUEST_NS (30 * NS_PER_S) /* request.timeout.ms of Kafka's producer */

const char *starter_fault_name(enum starter_fault fault)
{
    static const char *const names[STARTER_FAULTS] = {
        [STARTER_CRASH] = "crash", [STARTER_PARTITION] = "partition",
        [STARTER_LOSS] = "loss",   [STARTER_SLOW_DISK] = "slow-disk",
        [STARTER_ZONE] = "zone",   [STARTER_ROLLING_RESTART] = "rolling-restart",
    };
    return names[fault];
}

/* ---- times that suit the preset ---- */

struct timing {
    uint64_t heartbeat_ns;
    uint64_t phase_ns;   /* how late in it the crash comes decides how long the election takes: the
                            time between heartbeats, or a timeout that heartbeats do not restart */
    uint64_t slowest_ns; /* the greatest timeout of followers and candidates */
    uint64_t first_ns;   /* the greatest first timeout of a node that starts again */
};

static struct timing timing_of(const struct node_options *options)
{
    /* etcd skips all but two ticks of its shortest timeout, and takes up to one more to connect. */
    enum { TICKS_LEFT = 3 };
    const struct raft_options *raft = &options->raft;
    uint64_t unit = timer_unit_ns(raft);
    uint64_t slowest = max_u64(raft->candidate_max, raft->election_max);
    bool restarts = raft->election_timer == RAFT_TIMER_RESTART;
    bool skips = options->host.skip_first_ticks && raft->election_min > TICKS_LEFT;
    return (struct timing){.heartbeat_ns = raft->heartbeat * unit,
                           .phase_ns = (restarts ? raft->heartbeat : raft->election_max) * unit,
                           .slowest_ns = slowest * unit,
                           .first_ns =
                               (slowest - (skips ? raft->election_min - TICKS_LEFT : 0)) * unit};
}

static uint64_t whole_seconds(uint64_t ns)
{
    return (ns + NS_PER_S - 1) / NS_PER_S * NS_PER_S;
}

/* ---- parts of every plan ---- */

uint64_t starter_zone_voters(const struct starter *given)
{
    return given->zones.count ? (given->nodes + given->zones.count - 1) / given->zones.count : 0;
}

/* The leader's zone fails, so that each run has a failover. But Kafka has leaders in every zone,
 * and a zone that the quorum depends on must not be spared by chance. */
static const char *failing_zone(const struct starter *given)
{
    bool fixed = given->brokers || 2 * starter_zone_voters(given) >= given->nodes;
    return fixed ? given->zones.names[0] : "leader";
}

/* The longest times that a starter accepts until its user edits them. */
struct limits {
    uint64_t failover_ns; /* 0: the fault should cause no failover, so only the wait is limited */
    uint64_t wait_ns;
};

static uint64_t raft_failover_limit_ns(const struct timing *timing)
{
    return 5 * timing->slowest_ns;
}

/* The objectives have no percentile, so a sweep of any size decides them. No time is bounded in
 * "expect", because that would allow a fault that the cluster does not survive. */
static void add_objectives(struct text *text, const struct starter *given, struct limits limits)
{
    bool short_runs = !given->brokers && given->fault == STARTER_CRASH;
    bool fails_over =
        limits.failover_ns && given->fault != STARTER_LOSS && given->fault != STARTER_SLOW_DISK;
    int enough = fails_over ? 400 : 200; /* a p99 of failovers needs 368 samples */
    text_add(text, "  \"objectives\": {\n");
    if (limits.failover_ns)
        text_add(text, "    \"failover_ms\": \"<= %s\",\n",
                 duration_write(whole_seconds(limits.failover_ns)).text);
    text_add(text,
             "    \"client.wait_ms\": \"<= %s\"\n  },\n"
             "  \"expect\": {\"safety\": \"holds\", \"liveness\": \"holds\"%s},\n"
             "  \"sweep\": {\"seeds\": \"1..%d\"}",
             duration_write(whole_seconds(limits.wait_ns)).text,
             given->brokers ? ", \"produce.lost\": \"== 0\"" : "", short_runs ? 1000 : enough);
}

/* Begins an item of the timeline at a random instant in [first_ns, first_ns + spread_ns]. The time
 * counts from `when`, or for NULL from the start. */
static void add_begin(struct text *text, const char *when, uint64_t first_ns, uint64_t spread_ns)
{
    if (when)
        text_add(text, "    {\"when\": {%s}, \"after\": ", when);
    else
        text_add(text, "    {\"at\": ");
    text_add(text, "{\"uniform\": [\"%s\", \"%s\"]},%s", duration_write(first_ns).text,
             duration_write(first_ns + spread_ns).text, when ? "\n     " : " ");
}

/* A hashicorp/raft leader's reply can wait for many syncs, and must still come within the client's
 * timeout. */
static uint64_t slow_sync_ns(const struct starter *given)
{
    return (given->setup.options.host.applies_between_writes ? 40 : 200) * NS_PER_MS;
}

/* Writes the fault's action and closes the item that add_begin opened. `node` is the target of a
 * crash or a partition. */
static void add_fault(struct text *text, const struct starter *given, const char *node,
                      uint64_t for_ns)
{
    if (given->fault == STARTER_PARTITION)
        text_add(text, "\"do\": \"partition\", \"sides\": [[\"%s\"], [\"others\"]]", node);
    else if (given->fault == STARTER_LOSS)
        text_add(text, "\"do\": \"loss\", \"probability\": 0.05");
    else if (given->fault == STARTER_SLOW_DISK)
        text_add(text, "\"do\": \"disk-slow\", \"node\": \"leader\", \"fsync\": \"%s\"",
                 duration_write(slow_sync_ns(given)).text);
    else if (given->fault == STARTER_ZONE) /* a machine without power resets no connection */
        text_add(text, "\"do\": \"crash\", \"node\": \"zone:%s\", \"power\": true",
                 failing_zone(given));
    else
        text_add(text, "\"do\": \"crash\", \"node\": \"%s\"", node);
    text_add(text, ", \"for\": \"%s\"}", duration_write(for_ns).text);
}

/* Stops the brokers and then the voters, one at a time. Returns when the last turn is over. */
static uint64_t add_restarts(struct text *text, const struct starter *given, uint64_t at_ns,
                             uint64_t turn_ns)
{
    char voter = given->brokers ? 'c' : 'n';
    for (uint64_t i = 0; i < given->brokers + given->nodes; i++, at_ns += turn_ns) {
        bool broker = i < given->brokers;
        text_add(text,
                 "%s    {\"at\": \"%s\", \"do\": \"stop\", \"node\": \"%c%" PRIu64
                 "\", \"for\": \"%s\"}",
                 i ? ",\n" : "", duration_write(at_ns).text, broker ? 'b' : voter,
                 1 + (broker ? i : i - given->brokers), duration_write(RESTART_NS).text);
    }
    return at_ns;
}

static void describe(struct text *text, const struct starter *given)
{
    const char *node = given->brokers ? "a broker that leads a partition" : "the leader";
    if (given->changes.count)
        text_add(text, "no faults: do the measured disks and network cause the leader changes?");
    else if (given->fault == STARTER_PARTITION)
        text_add(text, "%s is cut off from all other nodes", node);
    else if (given->fault == STARTER_LOSS)
        text_add(text, "all links lose 5 %% of their packets for a while");
    else if (given->fault == STARTER_SLOW_DISK)
        text_add(text, "each sync of the %s takes %s for a while",
                 given->brokers ? "active controller" : "leader",
                 short_duration(slow_sync_ns(given)).text);
    else if (given->fault == STARTER_ZONE && failing_zone(given) == given->zones.names[0])
        text_add(text, "zone %s loses power", given->zones.names[0]);
    else if (given->fault == STARTER_ZONE)
        text_add(text, "the leader's zone loses power");
    else if (given->fault == STARTER_ROLLING_RESTART)
        text_add(text, "each node in turn is stopped and started again");
    else
        text_add(text, "%s crashes at a random instant", node);
}

/* ---- Raft ---- */

/* With a timeout the client waits for its answers, like a real client and the one in `live`. */
static void add_client(struct text *text, const struct node_options *options, uint64_t every_ns)
{
    text_add(text, "  \"clients\": [{\"propose\": {\"every\": \"%s\"}, \"timeout\": \"%s\"}],\n",
             duration_write(every_ns).text,
             duration_write(client_timeout_ns(&options->host, &options->raft)).text);
}

#define SERVING "\"record\": \"serving\""

/* The run is as short as its question allows. The leader crashes soon after it first works, and
 * returns once its successor works: the third "serving" record, as the second tells of the loss.
 * The run goes on for the old leader's first timeout, after which it could disturb the new one.
 * Only a run that does not recover lasts for its duration, which is long enough to judge liveness.
 */
static uint64_t add_crash(struct text *text, const struct starter *given, const struct timing *at)
{
    add_begin(text, SERVING, 3 * at->heartbeat_ns, at->phase_ns);
    add_fault(text, given, "leader", whole_seconds(3 * at->slowest_ns));
    text_add(text,
             ",\n    {\"id\": \"return after the failover\", \"do\": \"heal\",\n"
             "     \"when\": {" SERVING ", \"count\": 3}, \"after\": \"%s\"}\n"
             "  ],\n"
             "  \"until\": {\"recovered\": \"%s\"},\n",
             duration_write(at->heartbeat_ns).text, duration_write(at->first_ns).text);
    const struct node_options *options = &given->setup.options;
    uint64_t failover_ns = raft_failover_limit_ns(at);
    uint64_t retry_ns = 3 * at->slowest_ns + client_timeout_ns(&options->host, &options->raft);
    add_objectives(text, given, (struct limits){failover_ns, max_u64(failover_ns, retry_ns)});
    return whole_seconds(15 * at->slowest_ns);
}

/* A fault that resets no connection. The client may wait out its timeout at each silent node, and
 * the fault outlasts that and the slowest failover that is expected: its end cuts neither short. */
static uint64_t add_lasting_fault(struct text *text, const struct starter *given,
                                  const struct timing *at)
{
    const struct node_options *options = &given->setup.options;
    bool zone = given->fault == STARTER_ZONE;
    uint64_t silent = zone ? starter_zone_voters(given) : 1;
    uint64_t failover_ns = raft_failover_limit_ns(at);
    uint64_t wait_ns = failover_ns + silent * client_timeout_ns(&options->host, &options->raft);
    uint64_t for_ns = whole_seconds(wait_ns + at->slowest_ns) + NS_PER_S;
    add_begin(text, SERVING, 2 * at->slowest_ns, at->phase_ns);
    add_fault(text, given, "leader", for_ns);
    /* TCP doubles its wait, so a connection can stay silent for as long again. */
    text_add(text, "\n  ],\n  \"until\": {\"recovered\": \"%s\"},\n", duration_write(for_ns).text);
    /* Without pre-vote, a node that hears no leader begins a term with each timeout. */
    if ((zone || given->fault == STARTER_PARTITION) && !options->raft.pre_vote)
        text_add(text, "  \"expected_harms\": [\"term-churn\"],\n");
    add_objectives(text, given, (struct limits){failover_ns, wait_ns});
    return 2 * for_ns + whole_seconds(25 * at->slowest_ns);
}

/* Each node has time to start and to catch up, and the cluster to elect, before the next stops. */
static uint64_t add_rolling_restart(struct text *text, const struct starter *given,
                                    const struct timing *at)
{
    const struct node_options *options = &given->setup.options;
    uint64_t failover_ns = raft_failover_limit_ns(at);
    uint64_t end_ns = add_restarts(text, given, whole_seconds(3 * at->slowest_ns),
                                   2 * RESTART_NS + whole_seconds(3 * at->slowest_ns));
    text_add(text, "\n  ],\n");
    uint64_t wait_ns = failover_ns + client_timeout_ns(&options->host, &options->raft);
    add_objectives(text, given, (struct limits){failover_ns, wait_ns});
    return end_ns;
}

static uint64_t add_raft_plan(struct text *text, const struct starter *given,
                              const struct timing *timing)
{
    add_client(text, &given->setup.options, EVERY_NS);
    text_add(text, "  \"timeline\": [\n");
    if (given->fault == STARTER_CRASH)
        return add_crash(text, given, timing);
    if (given->fault == STARTER_ROLLING_RESTART)
        return add_rolling_restart(text, given, timing);
    return add_lasting_fault(text, given, timing);
}

/* ---- measured leader changes ---- */

/* A run without faults, to compare its leader changes with the measured ones. */
struct long_run {
    uint64_t every_ns, end_ns, seeds;
};

/* Each sync can be a slow one, so the client writes as often as the real log was synced. The run
 * lasts for CHANGES changes at the measured rate, unless that takes more than EVENTS events, which
 * are about a second of work. The sweep makes up for a run that is too short. */
static struct long_run long_run_of(const struct starter *given, const struct timing *timing)
{
    enum { CHANGES = 30, EVENTS = 3000000, SEEDS_MIN = 10, SEEDS_MAX = 100 };
    enum { HEARTBEAT_EVENTS = 2, WRITE_EVENTS = 5 }; /* for each node */
    const uint64_t minute_ns = 60 * NS_PER_S;
    const struct leader_changes *changes = &given->changes;
    uint64_t every_ns = EVERY_NS, wanted_ns = 60 * minute_ns;
    if (changes->over_ns && changes->syncs)
        every_ns = round_near(max_u64(changes->over_ns / changes->syncs, NS_PER_MS), 2);
    if (changes->over_ns)
        wanted_ns = min_u64(changes->over_ns / changes->count, NS_MAX / CHANGES) * CHANGES;
    every_ns = min_u64(every_ns, minute_ns);
    double events_a_ns =
        HEARTBEAT_EVENTS / (double)timing->heartbeat_ns + WRITE_EVENTS / (double)every_ns;
    uint64_t most_ns = (uint64_t)(EVENTS / (events_a_ns * (double)given->nodes));
    uint64_t end_ns = min_u64(max_u64(wanted_ns, 10 * minute_ns), most_ns);
    end_ns = whole_seconds(max_u64(end_ns, 15 * timing->slowest_ns));
    if (end_ns > minute_ns)
        end_ns = round_down(end_ns / minute_ns, 2) * minute_ns;
    return (struct long_run){every_ns, end_ns,
                             min_u64(max_u64(wanted_ns / end_ns, SEEDS_MIN), SEEDS_MAX)};
}

static uint64_t add_long_plan(struct text *text, const struct starter *given,
                              const struct timing *timing)
{
    const struct leader_changes *changes = &given->changes;
    struct long_run run = long_run_of(given, timing);
    add_client(text, &given->setup.options, run.every_ns);
    text_add(text, "  \"measured\": {\"leader_changes\": %" PRIu64, changes->count);
    if (changes->over_ns)
        text_add(text, ", \"over\": \"%s\"", duration_write(changes->over_ns).text);
    text_add(text,
             "},\n"
             "  \"expect\": {\"safety\": \"holds\"},\n"
             "  \"sweep\": {\"seeds\": \"1..%" PRIu64 "\"}",
             run.seeds);
    return run.end_ns;
}

/* ---- Kafka ---- */

/* The brokers' sessions: Kafka's defaults, or as --settings has them. */
static struct elector_options sessions_of(const struct starter *given)
{
    struct elector_options options = elector_kraft.options;
    const char *timeout = cJSON_GetStringValue(json_member(given->elector, "timeout"));
    const char *heartbeat = cJSON_GetStringValue(json_member(given->elector, "heartbeat"));
    uint64_t ns;
    if (timeout && duration_parse(timeout, &ns))
        options.timeout_ns = ns;
    if (heartbeat && duration_parse(heartbeat, &ns))
        options.heartbeat_ns = ns;
    return options;
}

/* Adds this member of an object and those after it. */
static void add_keys(struct text *text, const cJSON *member)
{
    for (; member; member = member->next) {
        char *value = json_text(member);
        text_add(text, ", \"%s\": %s", member->string, value);
        free(value);
    }
}

static struct limits kafka_limits_of(const struct starter *given, const struct timing *timing)
{
    const struct elector_options sessions = sessions_of(given), *kafka = &sessions;
    uint64_t trips_ns = 5 * given->zones.longest_ns;
    uint64_t failover_ns = whole_seconds(kafka->timeout_ns + kafka->heartbeat_ns + trips_ns);
    /* A new active controller begins the session of every broker anew. */
    uint64_t with_controller_ns = failover_ns + 5 * timing->slowest_ns;
    /* The producer leaves a silent broker only when its request times out. It may then try the
     * same broker once more, before new metadata has arrived. */
    uint64_t silent_ns = max_u64(REQUEST_NS, with_controller_ns) + REQUEST_NS + trips_ns + NS_PER_S;
    if (given->fault == STARTER_CRASH)
        return (struct limits){failover_ns + NS_PER_S, failover_ns + 3 * NS_PER_S};
    if (given->fault == STARTER_PARTITION)
        return (struct limits){failover_ns + NS_PER_S, silent_ns};
    if (given->fault == STARTER_ZONE)
        return (struct limits){with_controller_ns, silent_ns};
    /* No broker should lose its session. */
    return (struct limits){.wait_ns = kafka->timeout_ns + trips_ns};
}

/* The producer begins when the cluster is up. The fault begins at any instant between two
 * heartbeats of a broker. It outlasts what is expected of the failover, so that its end does not
 * shorten the stall, and brokers have time to join the ISR again. */
static uint64_t add_kafka_plan(struct text *text, const struct starter *given,
                               const struct timing *timing)
{
    const struct elector_options sessions = sessions_of(given), *kafka = &sessions;
    struct limits limits = kafka_limits_of(given, timing);
    uint64_t replicas = min_u64(given->brokers, 3), up_ns = whole_seconds(5 * timing->slowest_ns);
    uint64_t begin_ns = up_ns + kafka->heartbeat_ns, end_ns;
    uint64_t rejoin_ns = whole_seconds(4 * kafka->heartbeat_ns + 10 * given->zones.longest_ns);
    text_add(text,
             "  \"topics\": [{\"name\": \"orders\", \"partitions\": %" PRIu64 ", "
             "\"replication_factor\": %" PRIu64,
             given->brokers, replicas);
    if (!json_member(given->topic, "min_insync_replicas"))
        text_add(text, ", \"min_insync_replicas\": %" PRIu64, replicas - 1);
    add_keys(text, given->topic ? given->topic->child->next : NULL); /* after its name */
    text_add(text, "}],\n  \"elector\": {\"rules\": \"kraft\"");
    add_keys(text, given->elector ? given->elector->child : NULL);
    text_add(text,
             "},\n"
             "  \"clients\": [{\"produce\": {\"topic\": \"orders\", \"every\": \"50ms\", "
             "\"acks\": \"all\", \"from\": \"%s\"}}],\n"
             "  \"timeline\": [\n",
             duration_write(up_ns).text);
    if (given->fault == STARTER_ROLLING_RESTART) {
        end_ns = add_restarts(text, given, begin_ns, RESTART_NS + kafka->timeout_ns + rejoin_ns);
    } else {
        /* After a crash, which resets its connection, the producer follows the failover at once. */
        uint64_t for_ns = whole_seconds(limits.failover_ns);
        if (given->fault != STARTER_CRASH)
            for_ns = whole_seconds(limits.wait_ns + kafka->timeout_ns);
        add_begin(text, NULL, begin_ns, kafka->heartbeat_ns);
        add_fault(text, given, "partition-leader:orders/0", for_ns);
        end_ns = begin_ns + for_ns + rejoin_ns * (given->fault == STARTER_CRASH ? 1 : 3);
    }
    text_add(text, "\n  ],\n");
    add_objectives(text, given, limits);
    return end_ns;
}

uint64_t starter_failover_limit_ns(const struct starter *given)
{
    struct timing timing = timing_of(&given->setup.options);
    if (given->brokers)
        return whole_seconds(kafka_limits_of(given, &timing).failover_ns);
    return given->changes.count ? 0 : whole_seconds(raft_failover_limit_ns(&timing));
}

struct starter_plan starter_plan_of(const struct starter *given)
{
    struct timing timing = timing_of(&given->setup.options);
    struct starter_plan plan = {.end_ns = 0};
    describe(&plan.description, given);
    if (given->brokers)
        plan.end_ns = add_kafka_plan(&plan.keys, given, &timing);
    else if (given->changes.count)
        plan.end_ns = add_long_plan(&plan.keys, given, &timing);
    else
        plan.end_ns = add_raft_plan(&plan.keys, given, &timing);
    return plan;
}
