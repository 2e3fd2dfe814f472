/* Adds up the time for which faults hold up one node. The clock runs at full speed while a fault
 * stops the node. During a message, write or step that a fault only prolongs, it runs at the share
 * that the fault added. A request reads the clock when it begins and ends to wait for the node. */
#ifndef SIM_CLUSTER_FAULT_CLOCK_H
#define SIM_CLUSTER_FAULT_CLOCK_H

#include "sim/base/base.h"

/* What a node waits for. A zeroed value is nothing. */
struct node_wait {
    uint32_t fault;    /* 1 + the number of the fault, or 0 if the wait is not due to one */
    uint64_t until_ns; /* NS_MAX if the fault stops the node; the lengths are then unused */
    uint64_t length_ns, added_ns; /* the fault added `added_ns` of `length_ns` */
};

struct past_wait {
    uint32_t fault;
    uint64_t added_ns, to_ns;
};

/* A zeroed value is a clock that has never run. */
struct fault_clock {
    struct node_wait wait;
    uint64_t since_ns, total_ns; /* when `wait` began, and the clock's reading then */
    struct past_wait *longest;   /* the earlier waits that no later one exceeded, oldest first */
    size_t count, room;
};

void fault_clock_reset(struct fault_clock *clock);
void fault_clock_close(struct fault_clock *clock);
/* Replaces the node's present wait. */
void fault_clock_set(struct fault_clock *clock, uint64_t now_ns, struct node_wait wait);
/* Returns the fault that added most to one wait since `from_ns`, as in node_wait. */
uint32_t fault_clock_main_fault(const struct fault_clock *clock, uint64_t from_ns, uint64_t now_ns);

/* Slow path of fault_clock_read_ns. */
uint64_t running_fault_clock_ns(const struct fault_clock *clock, uint64_t now_ns);

static inline uint64_t fault_clock_read_ns(const struct fault_clock *clock, uint64_t now_ns)
{
    return clock->wait.fault ? running_fault_clock_ns(clock, now_ns) : clock->total_ns;
}

#endif
