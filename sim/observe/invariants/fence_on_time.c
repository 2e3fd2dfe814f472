#include "sim/observe/judge/contract.h"

/* Checks that the controller fences a broker soon after its session expires, or after it asks to
 * shut down. For a shutdown, the deadline starts with the heartbeat that carries the request. */
static void check_fencing_deadlines(void *state, const struct cluster_state *cluster,
                                    const struct record *record)
{
    const struct controller_view *view = view_of(cluster, record);
    for (uint32_t id = 1; id <= view->applied->layout->broker_count; id++) {
        struct view_session session = view_session_of(view, id);
        uint64_t silence_ns = view_shortest_silence_ns(view, id);
        bool expired = silence_ns > view->options->timeout_ns;
        const struct deadline *deadline = deadline_update_and_get_overdue(
            state, cluster, record,
            (struct deadline_update){id, view_is_unfenced(view, id) && (expired || session.stops),
                                     .starts = expired || is_handling_heartbeat_from(cluster, id)});
        if (deadline && expired)
            deadline_report_missed(
                cluster, &invariant_fence_on_time, deadline,
                "%s was not fenced, although its registered incarnation sent no heartbeat "
                "for %s and the timeout is %s",
                broker_name_with_id(cluster, id), short_span(silence_ns).text,
                short_duration(view->options->timeout_ns).text);
        else if (deadline && is_handling_heartbeat_from(cluster, id))
            deadline_report_missed(cluster, &invariant_fence_on_time, deadline,
                                   "%s was not fenced, although its heartbeats have \"stops\" set",
                                   broker_name_with_id(cluster, id));
    }
}

const struct invariant invariant_fence_on_time = {
    .name = "fence-on-time",
    .help = "a broker is fenced once its session has expired or it asks to stop",
    SESSION_RULE,
    .kinds = KINDS(RECORD_ELECTOR_ANSWERED),
    .observe = check_fencing_deadlines,
    WITH_DEADLINES,
};
