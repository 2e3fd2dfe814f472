/* What the observers of one run derive from its records, and share. */
#ifndef SIM_OBSERVE_JUDGE_OBSERVERS_H
#define SIM_OBSERVE_JUDGE_OBSERVERS_H

#include "sim/cluster/stream.h"

struct observers {
    struct health *health;   /* health.h: who serves, who reaches whom */
    struct chains *chains;   /* chain.h: what the logs hold, by hash */
    struct witness *witness; /* witness.h: what clients were answered */
};

#endif
