#include "sim/observe/run/pace.h"

#include "sim/base/hint.h"
#include "sim/base/str.h"

bool pace_is_acceptable(struct pace *pace, struct pace_point point)
{
    uint64_t moved_ns = point.now_ns - pace->since_ns;
    if (point.waiting > PACE_WAITING_MAX)
        pace->kind = PACE_STORM;
    else if (point.events - pace->since_events < PACE_EVENTS)
        return true;
    else if (moved_ns < min_u64(PACE_LEAST_NS, point.end_ns - point.now_ns))
        pace->kind = PACE_STUCK;
    else
        *pace = (struct pace){.since_events = point.events, .since_ns = point.now_ns};
    return pace->kind == PACE_GOOD;
}

const char *pace_describe_stop_reason(const struct pace *pace, uint64_t now_ns)
{
    static const char advice[] =
        "set \"max_events\"" TERMINAL_HINT(" or --max-events") " to allow more";
    if (pace->kind == PACE_QUEUE_FULL)
        return str("a message storm at %s overflowed the event queue", str_at(now_ns));
    if (pace->kind == PACE_STORM)
        return str("a message storm at %s exceeded the limit of %s pending events; %s",
                   str_at(now_ns), str_count(PACE_WAITING_MAX), advice);
    return str("the limit of %s events was reached at %s, within %s of simulated time; %s",
               str_count(PACE_EVENTS), str_at(now_ns), str_span(now_ns - pace->since_ns), advice);
}
