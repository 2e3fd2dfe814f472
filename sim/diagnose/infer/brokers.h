/* Reconstructs from the logs the history of Kafka's brokers and the last state of its
 * partitions.
 *
 * At level INFO, the active controller logs which broker it fences, but only the replicas log
 * the new partition leaders. The given logs may therefore lack either the fencings or the new
 * leaders. */
#ifndef SIM_DIAGNOSE_INFER_BROKERS_H
#define SIM_DIAGNOSE_INFER_BROKERS_H

#include "sim/diagnose/infer/incident.h"
#include "sim/logs/kafka_line.h"

/* The reasons why a broker lost its partitions, as X(id, name, sentence). The sentence has no
 * subject, because the broker is named before it. */
#define HANDOVER_CAUSES(X)                                                                         \
    X(EXIT, "exit", "crashed or was killed")                                                       \
    X(GONE, "exit",                                                                                \
      "stopped logging and accepting connections, so it probably crashed or was killed")           \
    X(STOP, "stop", "was shut down")                                                               \
    X(ISOLATE, "isolate", "was running but could not reach the active controller")                 \
    X(PAUSE, "pause", "logged no failed heartbeat, so it was probably paused or overloaded")       \
    X(DISK, "disk", "lost a log directory to a disk error")                                        \
    X(REQUEST, "request", "asked to be fenced")                                                    \
    X(MOVE, "move", "was not fenced, so this was a preferred election or a reassignment")          \
    X(RESTARTED, NULL, "was restarted after a crash, a hang or a network fault")                   \
    X(SURVIVED, NULL, "came back without a restart, so it was paused or cut off")                  \
    X(SILENT, NULL, "stopped logging, so it crashed, hung or was killed")                          \
    X(UNKNOWN, NULL, NULL)

#define X(id, name, sentence) HANDOVER_##id,
enum handover_cause { HANDOVER_CAUSES(X) };
#undef X

/* A broker that became the leader of partitions that another broker lost, and how many. */
struct successor {
    int32_t broker; /* or KAFKA_NOBODY */
    size_t count;
};

/* One loss of partitions by a broker: it was fenced or began to shut down, or other brokers became
 * the leaders of its partitions. */
struct handover {
    int32_t broker; /* KAFKA_NOBODY if the partitions had no leader */
    /* The controller's line that fences the broker or begins its shutdown. If there is none, the
     * first line that shows a new leader for one of the broker's partitions. */
    const struct fact *at;
    const struct fact *sign; /* the line that shows the cause, or NULL */
    /* The line that fenced the broker after a controlled shutdown, or NULL. */
    const struct fact *exit;
    const struct fact *back; /* the line that unfenced the broker, or NULL */
    /* The latest line that shows a new leader for one of the broker's partitions, or NULL. */
    const struct fact *last;
    enum handover_cause cause;
    bool fenced, timed_out, registered;
    int32_t changed; /* number of partitions whose leader or ISR changed, or KAFKA_NOT_LOGGED */
    /* `led` counts the partitions that the logs show the broker losing. `unclean` counts those
     * of them that were lost in unclean elections. */
    size_t led, unclean;
    const char *example; /* the name of one of the lost partitions */
    struct successor *successors;
    size_t successor_count, successor_room;
    size_t next; /* 1 + index of the broker's next fencing, or 0 if there is none */
};

/* The health states of a partition as X(id, name), worst first. */
#define HEALTHS(X)                                                                                 \
    X(LEADERLESS, "no-leader")                                                                     \
    X(UNDER_MIN_ISR, "under-min-isr")                                                              \
    X(UNDER_REPLICATED, "under-replicated")                                                        \
    X(UNKNOWN, "unknown")                                                                          \
    X(HEALTHY, "well")

#define X(id, name) HEALTH_##id,
enum logged_health { HEALTHS(X) HEALTH_COUNT };
#undef X

struct logged_partition {
    char *name;
    uint64_t topic, topic_id; /* hashes of the topic's name and id */
    /* The first log line that has this partition's highest partition epoch. */
    const struct fact *at;
    int32_t leader, leader_epoch, partition_epoch, min_isr;
    struct kafka_brokers isr, replicas;
    /* 1 + an index into logged_brokers.handovers, or 0: the occasion on which this partition last
     * changed its leader. Used only while the logs are read, to count an unclean election there.
     * Several lines may report that election, so the first one resets this field to 0. */
    size_t moved;
    /* If false, `replicas` holds only the replicas that log lines happen to name. */
    bool has_replicas;
    bool under_min_isr;
    /* True if a replica's log or a controller's DEBUG log gives this partition's state. Such a log
     * also shows later changes of the ISR. */
    bool is_tracked_by_logs;
    enum logged_health health; /* HEALTH_COUNT if it does not exist at the end */
};

struct logged_brokers {
    const struct incident *incident;
    struct handover *handovers; /* sorted by time, within --since and --until */
    size_t handover_count, handover_room;
    struct logged_partition *partitions; /* sorted by name once all lines are read */
    size_t partition_count, partition_room;
    size_t healths[HEALTH_COUNT + 1];
    bool has_decisions; /* the logs contain decisions of the last active controller */
};

/* Converts a broker id to a member id. Member ids start at 1, whereas broker ids start at 0. */
static inline uint64_t member_of_broker(int32_t broker)
{
    return (uint64_t)broker + 1;
}

/* Reads the lines about brokers and partitions, or returns NULL if there are none. Call it after
 * the incident's leaderships are known. */
struct logged_brokers *brokers_open(const struct incident *incident);
void brokers_close(struct logged_brokers *brokers);

/* Returns the controller that was active at that time, or 0. */
uint64_t active_controller(const struct incident *incident, uint64_t at_ns);

#endif
