/* Numbers the nodes that run user code, across all clusters of a process. */
#ifndef SIM_BACKENDS_NUMBERS_H
#define SIM_BACKENDS_NUMBERS_H

#include "sim/base/base.h"

/* Tracks the numbers that identify nodes in calls to a program. {0} means that none is in use. */
struct node_numbers {
    bool *taken;
    size_t count, room;
};

/* Allocates the lowest free number. A user's program keeps its state per node number, so a new node
 * that reuses a number replaces the state of an old node. That bounds the program's memory. */
size_t node_number_allocate(struct node_numbers *numbers);

#endif
