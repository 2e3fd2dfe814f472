#include "sim/diagnose/infer/end_state.h"

int reason_specificity(enum reason reason)
{
    switch ((int)reason) {
    case REASON_OTHER:
        return 0;
    case REASON_GONE:
        return 1;
    case REASON_FAILED:
    case REASON_SILENT:
    case REASON_TIMEOUT:
        return 2;
    case REASON_REFUSED:
    case REASON_NO_ROUTE:
    case REASON_ERROR:
        return 3;
    default:
        return SPECIFICITY_CONFIG_ERROR;
    }
}

bool reason_is_error_reply_from_peer(enum reason reason)
{
    /* REASON_REFUSED does not count: "connection refused" means that nobody listens on the port. */
    return reason == REASON_CLUSTER || reason == REASON_STRANGER || reason == REASON_FORBIDDEN ||
           reason == REASON_ERROR;
}

bool shows_member_exists(enum reason reason)
{
    return reason == REASON_ERROR ||
           (reason_specificity(reason) == SPECIFICITY_CONFIG_ERROR && reason != REASON_NAME);
}

bool is_link_broken(const struct end *end, uint64_t node, uint64_t peer)
{
    for (size_t i = 0; i < end->link_count; i++)
        if (end->links[i].node == node && end->links[i].peer == peer)
            return true;
    return false;
}

struct member_state *member_state_of(const struct end *end, const struct logs *logs, uint64_t id)
{
    const struct member *member = logs_member(logs, id);
    return member ? &end->member_states[member - logs->members] : NULL;
}

uint64_t last_line_ns(const struct end *end, const struct logs *logs, uint64_t id)
{
    return min_u64(last_logged_ns(logs, id), end->at_ns);
}

uint64_t last_unread_ns(const struct logs *logs, const struct line_writer *writer)
{
    for (size_t i = 0; writer->last_ns && i < logs->source_count; i++)
        if (logs->sources[i].node == writer->node)
            return writer->last_ns - (uint64_t)logs->sources[i].ahead_ns;
    return writer->last_ns;
}
