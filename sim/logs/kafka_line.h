/* What a line of Kafka 3.9 or 4 says of brokers and partitions, for live runs and for diagnoses. */
#ifndef SIM_LOGS_KAFKA_LINE_H
#define SIM_LOGS_KAFKA_LINE_H

#include "sim/logs/log.h"

/* What follows the first `label`, or NULL. Here and below, `text` may be NULL. */
const char *kafka_after(const char *text, const char *label);
/* The number that follows the first `label`. False: there is none, or it is negative. */
bool kafka_number(const char *text, const char *label, uint64_t *number);

/* Readers test for a group by its first and its last event. */
enum kafka_event {
    KAFKA_NOTHING,
    /* Logged by the active controller when it decides. */
    KAFKA_SESSION_ENDED,
    KAFKA_SHUTDOWN_GRANTED,
    KAFKA_EXIT_GRANTED,    /* after a controlled shutdown has moved its partitions */
    KAFKA_FENCING_GRANTED, /* the broker asked for it */
    KAFKA_UNFENCING_GRANTED,
    KAFKA_REGISTERED_AGAIN, /* by a new process */
    KAFKA_PARTITIONS_CHANGE,
    /* Logged by each controller when it applies a record, and again after each start. */
    KAFKA_FENCED,
    KAFKA_UNFENCED,
    KAFKA_SHUTTING_DOWN,
    KAFKA_PARTITION_CREATED,
    KAFKA_PARTITION_CHANGED, /* at level DEBUG, unless the election was unclean */
    KAFKA_TOPIC_REMOVED,
    /* Logged by a broker about itself. */
    KAFKA_STARTS,
    KAFKA_STOPS,
    KAFKA_HEARTBEAT_FAILED,
    KAFKA_DISK_FAILED,
    KAFKA_OPENS, /* a partition, once in each process */
    KAFKA_LEADS,
    KAFKA_FOLLOWS,
    KAFKA_KEEPS_ROLE, /* the partition changed within a leader epoch */
    KAFKA_ISR_UPDATED,
    /* Logged by both. Without a name it is the default; `number` 0: the setting was removed. */
    KAFKA_MIN_ISR,
    KAFKA_STATIC_MIN_ISR,
};

/* A line need not have every value, and -1 is Kafka's word for no broker. */
enum { KAFKA_UNSAID = -2, KAFKA_NOBODY = -1, KAFKA_REPLICAS_MAX = 12 };

struct kafka_brokers {
    int32_t ids[KAFKA_REPLICAS_MAX];
    int32_t count; /* or KAFKA_UNSAID */
};

struct kafka_line {
    enum kafka_event event;
    const char *name; /* in the line: the partition, such as "orders-0", or the topic */
    size_t name_size, topic_size;
    uint64_t topic_id; /* a hash of it; 0: unsaid */
    int32_t broker, leader, old_leader, leader_epoch, partition_epoch;
    int32_t number; /* of partitions that change, or of replicas that must be in sync */
    struct kafka_brokers isr, replicas;
    bool unclean, under_min_isr;
};

/* `message` is what follows the logger's prefix, such as "[Broker id=1] ". */
struct kafka_line kafka_line_read(const char *message);

/* Replaces the text of a fact about a partition or a topic by a short one with its values. Such
 * lines come by the hundred thousand, and their values stand behind a name that may be long. False:
 * the fact is about something else. */
bool kafka_fact_pack(struct fact *fact);
/* What a fact of any kind says of brokers and partitions, packed or not. */
struct kafka_line kafka_fact_read(const struct fact *fact);

#endif
