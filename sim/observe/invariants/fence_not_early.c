#include "sim/observe/judge/contract.h"

/* Reports a command that fences a broker whose session has not expired, and which has neither
 * stopped nor restarted. */
static void check_fencing_not_early(void *state, const struct cluster_state *cluster,
                                    const struct record *record)
{
    (void)state;
    const struct controller_view *view = view_of(cluster, record);
    const struct metadata_command *command = own_elector_of(cluster)->source.command;
    if (command->kind != METADATA_FENCE || !view_is_unfenced(view, command->broker) ||
        view_allows_fencing(view, command->broker))
        return;
    bool was_heard = view_session_of(view, command->broker).renewed_ns > view->elected_ns;
    cluster_break(cluster, invariant_fence_not_early.name, record->node, command->broker,
                  "%s was fenced only %s after %s, although the timeout is %s and it had neither "
                  "stopped nor restarted",
                  broker_name_with_id(cluster, command->broker),
                  short_span(view_longest_silence_ns(view, command->broker)).text,
                  was_heard ? "its last heartbeat"
                            : "this controller's election, which starts a new session",
                  short_duration(view->options->timeout_ns).text);
}

const struct invariant invariant_fence_not_early = {
    .name = "fence-not-early",
    .help =
        "a broker is fenced only if its session has expired, it is stopping, or it has restarted",
    SESSION_RULE,
    .kinds = KINDS(RECORD_ELECTOR_COMMAND),
    .observe = check_fencing_not_early,
};
