/* The standard faults of a Kafka cluster. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/starter/parts.h"
#include "sim/base/quantity.h"
#include "sim/scenario/bind.h"

#define REQUEST_NS (30 * NS_PER_S) /* request.timeout.ms of Kafka's producer */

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
        if (strcmp(member->string, "replication_factor") == 0 ||
            strcmp(member->string, "min_insync_replicas") == 0)
            continue; /* struct starter has these */
        char *value = json_text(member);
        text_add(text, ", \"%s\": %s", member->string, value);
        free(value);
    }
}

struct kafka_times {
    struct elector_options sessions;
    uint64_t up_ns, begin_ns; /* when the producer and the fault begin */
    uint64_t failover_ns, with_controller_ns;
    uint64_t silent_ns, calm_ns; /* the producer's wait with and without a silent broker */
    uint64_t rejoin_ns;
};

static struct kafka_times times_of(const struct starter_plan *plan)
{
    struct kafka_times at = {.sessions = sessions_of(plan->given)};
    uint64_t trips_ns = 5 * plan->given->zones.longest_ns;
    at.up_ns = whole_seconds(5 * plan->timing.slowest_ns);
    at.begin_ns = at.up_ns + at.sessions.heartbeat_ns;
    at.failover_ns = whole_seconds(at.sessions.timeout_ns + at.sessions.heartbeat_ns + trips_ns);
    /* A new active controller begins the session of every broker anew. */
    at.with_controller_ns = at.failover_ns + 5 * plan->timing.slowest_ns;
    /* The producer leaves a silent broker only when its request times out. It may then try the
     * same broker once more, before new metadata has arrived. */
    at.silent_ns = max_u64(REQUEST_NS, at.with_controller_ns) + REQUEST_NS + trips_ns + NS_PER_S;
    at.calm_ns = at.sessions.timeout_ns + trips_ns;
    at.rejoin_ns = whole_seconds(4 * at.sessions.heartbeat_ns + 2 * trips_ns);
    return at;
}

/* Adds the topic and its producer, and opens the timeline. */
static struct kafka_times begin_timeline(struct starter_plan *plan)
{
    const struct starter *given = plan->given;
    struct text *text = &plan->keys;
    struct kafka_times at = times_of(plan);
    text_add(text,
             "  \"topics\": [{\"name\": \"orders\", \"partitions\": %" PRIu64 ", "
             "\"replication_factor\": %" PRIu64 ", \"min_insync_replicas\": %" PRIu64,
             given->brokers, given->replicas, given->min_isr);
    add_keys(text, given->topic ? given->topic->child->next : NULL); /* after its name */
    text_add(text, "}],\n  \"elector\": {\"rules\": \"kraft\"");
    add_keys(text, given->elector ? given->elector->child : NULL);
    text_add(text,
             "},\n"
             "  \"clients\": [{\"produce\": {\"topic\": \"orders\", \"every\": \"50ms\", "
             "\"acks\": \"all\", \"from\": \"%s\"}}],\n"
             "  \"timeline\": [\n",
             duration_write(at.up_ns).text);
    return at;
}

/* The fault begins at any instant between two heartbeats of a broker. */
static struct kafka_times begin_fault(struct starter_plan *plan)
{
    struct kafka_times at = begin_timeline(plan);
    plan_begin_item(&plan->keys, NULL, at.begin_ns, at.sessions.heartbeat_ns);
    return at;
}

/* The fault outlasts the expected wait, so that its end does not shorten the stall. Brokers then
 * have time to join the ISR again. */
static void end_fault(struct starter_plan *plan, uint64_t failover_ns, uint64_t wait_ns)
{
    struct kafka_times at = times_of(plan);
    uint64_t for_ns = whole_seconds(wait_ns + at.sessions.timeout_ns);
    text_add(&plan->keys, ", \"for\": \"%s\"}\n  ],\n", duration_write(for_ns).text);
    plan->limits = (struct starter_limits){failover_ns, wait_ns};
    plan->seeds = failover_ns ? SEEDS_WITH_FAILOVER : SEEDS_WITHOUT_FAILOVER;
    plan->end_ns = at.begin_ns + for_ns + 3 * at.rejoin_ns;
}

#define BROKER "\"partition-leader:orders/0\""

/* A crash resets the producer's connection, so the producer follows the failover at once. */
static void plan_crash(struct starter_plan *plan)
{
    struct kafka_times at = begin_fault(plan);
    uint64_t for_ns = at.failover_ns + NS_PER_S;
    text_add(&plan->description, "a broker that leads a partition crashes at a random instant");
    text_add(&plan->keys, "\"do\": \"crash\", \"node\": " BROKER ", \"for\": \"%s\"}\n  ],\n",
             duration_write(for_ns).text);
    plan->limits = (struct starter_limits){for_ns, at.failover_ns + 3 * NS_PER_S};
    plan->end_ns = at.begin_ns + for_ns + at.rejoin_ns;
}

static void plan_partition(struct starter_plan *plan)
{
    struct kafka_times at = begin_fault(plan);
    text_add(&plan->description, "a broker that leads a partition is cut off from all other nodes");
    text_add(&plan->keys, "\"do\": \"partition\", \"sides\": [[" BROKER "], [\"others\"]]");
    end_fault(plan, at.failover_ns + NS_PER_S, at.silent_ns);
}

static void plan_loss(struct starter_plan *plan)
{
    struct kafka_times at = begin_fault(plan);
    text_add(&plan->description, "all links lose 5 %% of their packets for a while");
    text_add(&plan->keys, "\"do\": \"loss\", \"probability\": 0.05");
    end_fault(plan, 0, at.calm_ns);
}

static void plan_slow_disk(struct starter_plan *plan)
{
    struct kafka_times at = begin_fault(plan);
    text_add(&plan->description, "each sync of the active controller takes 200 ms for a while");
    text_add(&plan->keys, "\"do\": \"disk-slow\", \"node\": \"leader\", \"fsync\": \"200ms\"");
    end_fault(plan, 0, at.calm_ns);
}

static void plan_zone(struct starter_plan *plan)
{
    struct kafka_times at = begin_fault(plan);
    const char *zone = plan->given->zones.names[plan->row->zone];
    text_add(&plan->description, "zone %s loses power", zone);
    text_add(&plan->keys, "\"do\": \"crash\", \"node\": \"zone:%s\", \"power\": true", zone);
    end_fault(plan, at.with_controller_ns, at.silent_ns);
}

static void plan_rolling_restart(struct starter_plan *plan)
{
    struct kafka_times at = begin_timeline(plan);
    text_add(&plan->description, "each node in turn is stopped and started again");
    plan->end_ns = plan_restarts(&plan->keys, plan->given, at.begin_ns,
                                 RESTART_NS + at.sessions.timeout_ns + at.rejoin_ns);
    text_add(&plan->keys, "\n  ],\n");
    plan->limits.wait_ns = at.calm_ns;
    plan->seeds = SEEDS_WITHOUT_FAILOVER;
}

const struct starter_fault kafka_faults[] = {
    {"crash", "broker crashes", .plan = plan_crash},
    {"partition", "broker is cut off", .plan = plan_partition},
    {"loss", "5 % packet loss", .plan = plan_loss},
    {"slow-disk", "controller's slow disk", .plan = plan_slow_disk},
    {"zone", .plan = plan_zone},
    {"zone", "fails", plan_zone, .per_zone = true},
    {"rolling-restart", "rolling restart", .plan = plan_rolling_restart},
    {0},
};
