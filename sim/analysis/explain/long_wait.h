/* A client that waited long although the cluster had a working leader. */
#ifndef SIM_ANALYSIS_EXPLAIN_LONG_WAIT_H
#define SIM_ANALYSIS_EXPLAIN_LONG_WAIT_H

#include "sim/observe/measure/service.h"
#include "sim/observe/run/state.h"

/* The longest wait for a command or a read that times without a leader do not explain, and that the
 * harm clients-unserved does not cover; NULL: none. Producers' waits are those of partitions. */
const struct service_wait *run_long_wait(const struct run *run);
/* "the client was not served for 2 min" */
void long_wait_text(const struct run *run, const struct service_wait *wait, struct text *text);

#endif
