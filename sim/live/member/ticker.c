#include "sim/live/member/ticker.h"

static uint64_t count_ticks_up_to(const struct ticker *ticker, uint64_t at_ns)
{
    return (at_ns - ticker->phase_ns) / ticker->tick_ns;
}

uint64_t ticker_update_and_read(struct ticker *ticker, uint64_t machine_ns)
{
    if (ticker->tick_ns) {
        uint64_t elapsed = count_ticks_up_to(ticker, machine_ns - ticker->behind_ns) -
                           count_ticks_up_to(ticker, ticker->now_ns);
        if (elapsed > 1)
            ticker->behind_ns += (elapsed - 1) * ticker->tick_ns;
    }
    ticker->now_ns = machine_ns - ticker->behind_ns;
    return ticker->now_ns;
}

uint64_t ticker_next_wake_ns(const struct ticker *ticker, uint64_t deadline_ns)
{
    if (ticker->tick_ns) {
        uint64_t ticks = count_ticks_up_to(ticker, ticker->now_ns) + 1;
        deadline_ns = min_u64(deadline_ns, ticker->phase_ns + ticks * ticker->tick_ns);
    }
    if (deadline_ns == UINT64_MAX)
        return UINT64_MAX;
    return max_u64(deadline_ns, ticker->now_ns) + ticker->behind_ns;
}

void ticker_advance(struct ticker *ticker, uint64_t by_ns)
{
    ticker->now_ns += by_ns;
    ticker->behind_ns -= by_ns;
}
