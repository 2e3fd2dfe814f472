#include <inttypes.h>

#include "sim/observe/judge/contract.h"

/* Returns true if the controller must now unfence the broker: its registered incarnation is alive,
 * is not stopping, and has applied its own registration. */
static bool is_unfence_due(const struct controller_view *view, uint32_t broker)
{
    const struct metadata_broker *registered = &view->applied->brokers[broker];
    const struct elector_input *heartbeat = &view->brokers[broker].heartbeat;
    return registered->fenced && view->intended.brokers[broker].fenced &&
           is_broker_alive_and_not_stopping(view, broker) &&
           heartbeat->incarnation == registered->incarnation &&
           heartbeat->applied >= registered->epoch;
}

/* Starts a deadline at a heartbeat from a broker that is due to be unfenced. Reports a violation if
 * it is still fenced at a heartbeat after the deadline. */
static void check_unfencing_deadlines(void *state, const struct cluster_state *cluster,
                                      const struct record *record)
{
    const struct controller_view *view = view_of(cluster, record);
    for (uint32_t id = 1; id <= view->applied->layout->broker_count; id++) {
        bool is_heartbeat = is_handling_heartbeat_from(cluster, id);
        const struct deadline *deadline = deadline_update_and_get_overdue(
            state, cluster, record,
            (struct deadline_update){id, is_unfence_due(view, id), .starts = is_heartbeat});
        if (deadline && is_heartbeat)
            deadline_report_missed(
                cluster, &invariant_unfence_on_time, deadline,
                "%s is alive and has applied its epoch %" PRIu64 ", but was not unfenced",
                broker_name_with_id(cluster, id), view->applied->brokers[id].epoch);
    }
}

const struct invariant invariant_unfence_on_time = {
    .name = "unfence-on-time",
    .help = "a registered broker is unfenced once it has applied its own registration",
    SESSION_RULE,
    .kinds = KINDS(RECORD_ELECTOR_ANSWERED),
    .observe = check_unfencing_deadlines,
    WITH_DEADLINES,
};
