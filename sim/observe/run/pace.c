#include "sim/observe/run/pace.h"

#include <stdio.h>

#include "sim/base/hint.h"
#include "sim/base/text.h"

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

void pace_describe_stop_reason(const struct pace *pace, uint64_t now_ns, char *text, size_t size)
{
    static const char advice[] =
        "set \"max_events\"" TERMINAL_HINT(" or --max-events") " to allow more";
    if (pace->kind == PACE_QUEUE_FULL)
        snprintf(text, size, "a message storm at %s overflowed the event queue",
                 short_at(now_ns).text);
    else if (pace->kind == PACE_STORM)
        snprintf(text, size, "a message storm at %s exceeded the limit of %s pending events; %s",
                 short_at(now_ns).text, short_count(PACE_WAITING_MAX).text, advice);
    else
        snprintf(text, size,
                 "the limit of %s events was reached at %s, within %s of simulated time; %s",
                 short_count(PACE_EVENTS).text, short_at(now_ns).text,
                 short_span(now_ns - pace->since_ns).text, advice);
}
