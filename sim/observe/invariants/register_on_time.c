#include <inttypes.h>

#include "sim/observe/judge/contract.h"

/* Returns true if the controller must now register the broker's new incarnation. As in Kafka, it
 * may refuse until the old incarnation's session has expired. */
static bool is_registration_due(const struct controller_view *view, uint32_t broker)
{
    const struct metadata_broker *known = &view->intended.brokers[broker];
    uint64_t heard_ns = max_u64(view_session_of(view, broker).heard_ns, view->sessions_ns);
    return is_broker_alive_and_not_stopping(view, broker) &&
           view->brokers[broker].newest > known->incarnation &&
           (!known->epoch ||
            (known->fenced && view->now_ns > heard_ns + view->options->timeout_ns));
}

/* Starts a deadline at a heartbeat from a broker that is due to be registered. Reports a violation
 * if it is still unregistered at a heartbeat after the deadline. */
static void check_registration_deadlines(void *state, const struct cluster_state *cluster,
                                         const struct record *record)
{
    const struct controller_view *view = view_of(cluster, record);
    for (uint32_t id = 1; id <= view->applied->layout->broker_count; id++) {
        bool is_heartbeat = is_handling_heartbeat_from(cluster, id);
        const struct deadline *deadline = deadline_update_and_get_overdue(
            state, cluster, record,
            (struct deadline_update){id, is_registration_due(view, id), .starts = is_heartbeat});
        if (deadline && is_heartbeat)
            deadline_report_missed(cluster, &invariant_register_on_time, deadline,
                                   "%s sends heartbeats with incarnation %" PRIu64
                                   ", but was not registered",
                                   broker_name_with_id(cluster, id), view->brokers[id].newest);
    }
}

const struct invariant invariant_register_on_time = {
    .name = "register-on-time",
    .help = "a new incarnation is registered once the session of the old one has ended",
    SESSION_RULE,
    .kinds = KINDS(RECORD_ELECTOR_ANSWERED),
    .observe = check_registration_deadlines,
    WITH_DEADLINES,
};
