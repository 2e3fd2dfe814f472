/* The state that the observers of one run derive from its trace events and share with each
 * other. */
#ifndef SIM_OBSERVE_JUDGE_OBSERVERS_H
#define SIM_OBSERVE_JUDGE_OBSERVERS_H

#include "sim/cluster/stream.h"

struct observers {
    struct health *health;   /* health.h: the working leader, and which nodes are connected */
    struct chains *chains;   /* chain.h: hashes of the logs' contents */
    struct witness *witness; /* witness.h: the replies that clients received */
};

#endif
