/* The transport of a scenario in words. */
#ifndef SIM_SHOW_TRANSPORT_H
#define SIM_SHOW_TRANSPORT_H

#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

/* ", tcp (connections like etcd), bandwidth 10 Mbit/s": the parts that the scenario sets. */
void transport_words(const struct scenario *scenario, struct text *text);
/* Of the slowest link or interface, in bits a second; 0: no limit. */
uint64_t least_bandwidth(const struct scenario *scenario);
/* One line if the scenario models a real system, chooses no transport, and has a fault that acts
 * differently on TCP, or if some versions of the system would fare worse; else nothing. `flag` is
 * the command's flag that changes a key: "--set". */
void transport_caveat(const struct scenario *scenario, const char *flag, struct text *text);
/* The system_caveat, and a sentence if the scenario has a KRaft preset but cannot run KRaft's
 * quorum. */
void protocol_caveat(const struct scenario *scenario, struct text *text);
/* That the runs stop at their failover, and what is therefore not measured; or nothing. */
void until_caveat(const struct scenario *scenario, struct text *text);

#endif
