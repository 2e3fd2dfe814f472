/* Decides whether a wait or a request needed the repair of a fault with "until_repaired". It did
 * if, just before the repair, no node that the client may ask could have served it, or if it had
 * already exceeded its limit. Its length alone excuses nothing.
 *
 * "Did a client wait for the repair?" is decided only here, and checked by
 * tests/cli/clients-excused.sh. */
#ifndef SIM_OBSERVE_MEASURE_WAIT_REPAIR_H
#define SIM_OBSERVE_MEASURE_WAIT_REPAIR_H

#include "sim/cluster/brokers/state.h"
#include "sim/observe/measure/service.h"

/* Starts to note, in service->repairs, who cannot be served just before each repair. */
void service_watch_repairs(struct service *service);
void service_forget_repairs(struct service *service);

/* Returns the time of the last repair that the wait needed, or 0. */
uint64_t repair_of_wait_ns(const struct service *service, const struct service_wait *wait);
/* These return true if a call or record that succeeds now needed a repair. It counts as failed,
 * because its success depends on the fault's arbitrary length. */
bool call_waited_for_repair(const struct service *service, const struct call *call);
bool record_waited_for_repair(const struct service *service, const struct produced *record);

static inline bool call_needed_repair(const struct service *service, const struct call *call)
{
    return service->last_repair_ns > 0 && call_waited_for_repair(service, call);
}

static inline bool record_needed_repair(const struct service *service,
                                        const struct produced *record)
{
    return service->last_repair_ns > 0 && record_waited_for_repair(service, record);
}

#endif
