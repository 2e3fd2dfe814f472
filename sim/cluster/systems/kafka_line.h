/* Finds values in a line of Kafka's log. Each function takes NULL for `text`, and finds nothing. */
#ifndef SIM_CLUSTER_SYSTEMS_KAFKA_LINE_H
#define SIM_CLUSTER_SYSTEMS_KAFKA_LINE_H

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "sim/cluster/systems/system.h"

/* What follows the first `label`, or NULL. */
static inline const char *kafka_after(const char *text, const char *label)
{
    const char *at = text ? strstr(text, label) : NULL;
    return at ? at + strlen(label) : NULL;
}

/* The number that follows the first `label`. False: there is none, or it is negative. */
static inline bool kafka_number(const char *text, const char *label, uint64_t *number)
{
    const char *at = kafka_after(text, label);
    if (!at || !isdigit((unsigned char)*at))
        return false;
    *number = strtoull(at, NULL, 10);
    return true;
}

/* The node whose id follows the first `label`, or 0. */
static inline uint32_t kafka_node(const struct deployment *deployment, const char *text,
                                  const char *label)
{
    uint64_t id;
    return kafka_number(text, label, &id) && id <= deployment->scenario->node_count ? (uint32_t)id
                                                                                    : RAFT_NONE;
}

#endif
