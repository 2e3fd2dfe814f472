#include "sim/observe/judge/contract.h"

/* Only a heartbeat shows that a broker stops, so only a heartbeat opens that duty. */
static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    const struct controller_view *view = view_of(cluster, record);
    for (uint32_t id = 1; id <= view->applied->layout->broker_count; id++) {
        struct view_session session = view_session_of(view, id);
        uint64_t silence_ns = view_shortest_silence_ns(view, id);
        bool expired = silence_ns > view->options->timeout_ns;
        const struct duty *duty = duty_overdue(
            state, cluster, record,
            (struct demand){id, view_is_unfenced(view, id) && (expired || session.stops),
                            .starts = expired || contract_hears(cluster, id)});
        if (duty && expired)
            duty_break(cluster, &invariant_fence_on_time, duty,
                       "%s was not fenced, although its registered incarnation sent no heartbeat "
                       "for %s and the timeout is %s",
                       contract_broker(cluster, id).text, short_span(silence_ns).text,
                       short_duration(view->options->timeout_ns).text);
        else if (duty && contract_hears(cluster, id))
            duty_break(cluster, &invariant_fence_on_time, duty,
                       "%s was not fenced, although its heartbeats have \"stops\" set",
                       contract_broker(cluster, id).text);
    }
}

const struct invariant invariant_fence_on_time = {
    .name = "fence-on-time",
    .help = "a broker is fenced once its session has expired or it asks to stop",
    CONTRACT_RULE,
    .kinds = KINDS(RECORD_ELECTOR_ANSWERED),
    .observe = observe,
    .state_size = sizeof(struct duties),
    .open = duties_open,
    .close = duties_close,
};
