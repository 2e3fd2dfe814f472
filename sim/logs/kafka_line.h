/* Parses the lines that Kafka 3.9 and 4 log about brokers and partitions. Both `raftsim live` and
 * `raftsim diagnose` use it. */
#ifndef SIM_LOGS_KAFKA_LINE_H
#define SIM_LOGS_KAFKA_LINE_H

#include "sim/logs/log.h"

/* Returns the text after the first occurrence of `label`. Returns NULL if there is none, or if
 * `text` is NULL. */
const char *kafka_text_after(const char *text, const char *label);
/* Reads the number after the first `label`. Returns false if it is missing or negative. */
bool kafka_number_after(const char *text, const char *label, uint64_t *number);

/* The order matters: callers test for a group of events by its first and last value. */
enum kafka_event {
    KAFKA_NOTHING,
    /* The active controller logs this group of events when it decides on a change. */
    KAFKA_SESSION_ENDED,
    KAFKA_SHUTDOWN_GRANTED,
    KAFKA_EXIT_GRANTED,    /* after a controlled shutdown has moved its partitions */
    KAFKA_FENCING_GRANTED, /* the broker asked for it */
    KAFKA_UNFENCING_GRANTED,
    KAFKA_REGISTERED_AGAIN, /* by a new process */
    KAFKA_PARTITIONS_CHANGE,
    /* Each controller logs this group when it applies a metadata record, and again when it replays
     * the record after a start. */
    KAFKA_FENCED,
    KAFKA_UNFENCED,
    KAFKA_SHUTTING_DOWN,
    KAFKA_PARTITION_CREATED,
    KAFKA_PARTITION_CHANGED, /* at level DEBUG, unless the election was unclean */
    KAFKA_TOPIC_REMOVED,
    /* A broker logs this group about itself. */
    KAFKA_STARTS,
    KAFKA_STOPS,
    KAFKA_HEARTBEAT_FAILED,
    KAFKA_DISK_FAILED,
    KAFKA_OPENS, /* opens a partition; logged once per process */
    KAFKA_LEADS,
    KAFKA_FOLLOWS,
    KAFKA_KEEPS_ROLE, /* the partition changed within a leader epoch */
    KAFKA_ISR_UPDATED,
    /* Changes of min.insync.replicas, logged by controllers and brokers. A line without a topic
     * name sets the default. `number` is 0 if the setting was removed. */
    KAFKA_MIN_ISR,
    KAFKA_STATIC_MIN_ISR,
};

/* KAFKA_NOT_LOGGED marks a value that the line omits. Kafka itself writes -1 for "no broker". */
enum { KAFKA_NOT_LOGGED = -2, KAFKA_NOBODY = -1, KAFKA_REPLICAS_MAX = 12 };

struct kafka_brokers {
    int32_t ids[KAFKA_REPLICAS_MAX];
    int32_t count; /* or KAFKA_NOT_LOGGED */
};

struct kafka_line {
    enum kafka_event event;
    const char *name; /* in the line: the partition, such as "orders-0", or the topic */
    size_t name_size, topic_size;
    uint64_t topic_id; /* a hash of the topic's id, or 0 if the line has none */
    int32_t broker, leader, old_leader, leader_epoch, partition_epoch;
    /* For KAFKA_PARTITIONS_CHANGE, the number of changed partitions. For KAFKA_MIN_ISR and
     * KAFKA_STATIC_MIN_ISR, the value of min.insync.replicas. */
    int32_t number;
    struct kafka_brokers isr, replicas;
    bool unclean, under_min_isr;
};

/* Parses a line about a broker, topic or partition. The caller must first strip a prefix such as
 * "[Broker id=1] ". The result is empty for an unknown or NULL message. */
struct kafka_line kafka_line_read(const char *message);

/* Replaces the stored text of a line about a partition or a topic by a compact encoding of its
 * values. Returns false for any other line. There may be too many such lines (hundreds of
 * thousands) to store them whole, and the reader's usual truncation would cut off the values after
 * a long topic name. */
bool kafka_compact_stored_line(struct fact *fact);
/* Parses a stored log line, compacted or not. The event is KAFKA_NOTHING unless the line is a
 * FACT_KAFKA. */
struct kafka_line kafka_line_from_stored(const struct fact *fact);

#endif
