/* Reads the fencing of brokers and the leaders of partitions from the logs of all Kafka nodes.
 *
 * The active controller first logs a change that it has decided on, and then the change's offset in
 * the metadata log. The change takes effect when any controller logs that this offset is committed.
 * So a change that is lost with its controller is never recorded, and a replayed change is recorded
 * only once. */
#ifndef SIM_LIVE_SERVERS_KAFKA_PARTITIONS_H
#define SIM_LIVE_SERVERS_KAFKA_PARTITIONS_H

#include "sim/live/servers/system.h"

struct kafka_changes {
    struct kafka_change *items;
    size_t count, room;
};

/* What a controller's log has shown so far. An operation is one event that the controller handles,
 * such as fencing a broker; it yields a batch of metadata changes. */
struct kafka_controller {
    uint64_t epoch;                  /* the epoch in which it is active; 0 for a standby */
    struct kafka_changes operation;  /* the changes of the operation that it is carrying out */
    const struct kafka_cause *cause; /* the cause of that operation, or NULL if not known yet */
};

/* The state of the log reader. It starts zeroed. */
struct kafka_partitions {
    struct kafka_controller controllers[LAB_HOSTS_MAX + 1];
    struct kafka_changes uncommitted; /* changes that await their commit, oldest first */
    struct kafka_partition *items;    /* one element per partition */
    uint64_t operations;              /* counts the operations that changed something */
    /* The broker has started, but the controller has not accepted it yet. It replays the metadata
     * meanwhile, and logs the leaderships of its previous process, which it does not serve. */
    bool unregistered[LAB_HOSTS_MAX + 1];
};

void kafka_partitions_read_log_line(struct kafka_partitions *partitions,
                                    const struct deployment *deployment, uint32_t id,
                                    const char *line);
void kafka_partitions_close(struct kafka_partitions *partitions);

#endif
