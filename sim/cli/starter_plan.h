/* What happens in a starter scenario, for how long, and what is expected of it. */
#ifndef SIM_CLI_STARTER_PLAN_H
#define SIM_CLI_STARTER_PLAN_H

#include "sim/base/json.h"
#include "sim/cli/zones.h"
#include "sim/scenario/leader_changes.h"
#include "sim/scenario/system_settings.h"

enum starter_fault {
    STARTER_CRASH,
    STARTER_PARTITION,
    STARTER_LOSS,
    STARTER_SLOW_DISK,
    STARTER_ZONE,
    STARTER_ROLLING_RESTART,
    STARTER_FAULTS
};
/* As --fault takes it. */
const char *starter_fault_name(enum starter_fault fault);

/* What the user asked for. */
struct starter {
    const struct preset *preset;
    enum starter_fault fault;
    uint64_t nodes, brokers; /* brokers: 0 unless the preset is Kafka's */
    struct zones zones;
    const char *name;              /* NULL: after preset and fault */
    const char *metrics;           /* the file; NULL: none */
    struct text rtt, fsync;        /* buckets from `metrics` */
    struct leader_changes changes; /* from `metrics`; with any, the scenario is a long run */
    struct system_setup setup;     /* the preset's options, with the system's own flags */
    const cJSON *topic, *elector;  /* Kafka: the keys that --settings gives them, or NULL */
};

/* The caller closes the texts. */
struct starter_plan {
    struct text description;
    uint64_t end_ns;
    struct text keys; /* of the scenario, from the clients to "sweep", without a last newline */
};

/* The number of voters in the first zone, which is the largest; 0 without zones. */
uint64_t starter_zone_voters(const struct starter *given);
/* Returns the starter's objective for failovers, or 0 if it has none. */
uint64_t starter_failover_limit_ns(const struct starter *given);
struct starter_plan starter_plan_of(const struct starter *given);

#endif
