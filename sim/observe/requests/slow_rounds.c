#include "sim/observe/requests/slow_rounds.h"

static void extend(struct slow_period *period, struct slow_period later)
{
    period->time.from_ns = period->requests ? period->time.from_ns : later.time.from_ns;
    period->time.to_ns = later.time.to_ns;
    period->slowest_ns = max_u64(period->slowest_ns, later.slowest_ns);
    period->requests += later.requests;
}

struct slow_period slow_rounds_end_round(struct slow_rounds *rounds)
{
    struct slow_period ended = {0};
    if (rounds->round.requests > rounds->fast) {
        extend(&rounds->period, rounds->round);
        rounds->period.rounds++;
    } else {
        ended = rounds->period;
        rounds->period = (struct slow_period){0};
    }
    rounds->round = (struct slow_period){0};
    rounds->fast = 0;
    return ended;
}

void slow_rounds_add(struct slow_rounds *rounds, struct interval request)
{
    extend(&rounds->round, (struct slow_period){.time = {request.to_ns, request.to_ns},
                                                .slowest_ns = interval_length_ns(request),
                                                .requests = 1});
}
