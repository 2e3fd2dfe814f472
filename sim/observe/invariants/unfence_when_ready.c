#include <inttypes.h>

#include "sim/observe/judge/contract.h"

/* Appends why the broker may not be unfenced. The caller has established that it may not. */
static void append_why_not_ready(const struct controller_view *view, uint32_t broker,
                                 struct text *text)
{
    const struct metadata_broker *registered = &view->applied->brokers[broker];
    struct view_session session = view_session_of(view, broker);
    if (!registered->epoch || registered->incarnation != view->intended.brokers[broker].incarnation)
        text_add(text, "its registration had not been applied");
    else if (!session.incarnation)
        text_add(text,
                 "this node had no heartbeat from incarnation %" PRIu64 ", the registered one",
                 registered->incarnation);
    else if (session.applied < registered->epoch)
        text_add(text, "it had applied only index %" PRIu64 ", and its epoch is %" PRIu64,
                 session.applied, registered->epoch);
    else if (session.stops)
        text_add(text, "its last heartbeat had \"stops\" set");
    else
        text_add(text, "the last heartbeat of its registered incarnation was %s old",
                 short_span(view->now_ns - session.heard_ns).text);
}

static void check_unfenced_broker_is_ready(void *state, const struct cluster_state *cluster,
                                           const struct record *record)
{
    (void)state;
    const struct controller_view *view = view_of(cluster, record);
    const struct metadata_command *command = own_elector_of(cluster)->source.command;
    if (command->kind != METADATA_UNFENCE || view_is_unfenced(view, command->broker) ||
        view_allows_unfencing(view, command->broker))
        return;
    struct text reason = {0};
    append_why_not_ready(view, command->broker, &reason);
    cluster_break(cluster, invariant_unfence_when_ready.name, record->node, command->broker,
                  "%s was unfenced although %s", broker_name_with_id(cluster, command->broker),
                  text_of(&reason));
    text_close(&reason);
}

const struct invariant invariant_unfence_when_ready = {
    .name = "unfence-when-ready",
    .help = "a broker is unfenced only if its registered incarnation is alive, has caught up and "
            "is not stopping",
    SESSION_RULE,
    .kinds = KINDS(RECORD_ELECTOR_COMMAND),
    .observe = check_unfenced_broker_is_ready,
};
