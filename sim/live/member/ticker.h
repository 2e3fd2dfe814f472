/* The time that a node's core sees. Real Raft libraries count ticks, and a ticker keeps only one
 * for a reader that is late (Go's time.Ticker): a process that was stopped loses the others. */
#ifndef SIM_LIVE_MEMBER_TICKER_H
#define SIM_LIVE_MEMBER_TICKER_H

#include "sim/base/base.h"

struct ticker {
    uint64_t tick_ns;   /* 0: no time is ever lost */
    uint64_t phase_ns;  /* ticks fall at phase + k * tick of the core's time */
    uint64_t now_ns;    /* the core's time at the last reading; at least phase_ns */
    uint64_t behind_ns; /* the machine's time minus the core's, modulo 2^64 */
};

/* The core's time when the machine's clock shows `machine_ns`. */
uint64_t ticker_read(struct ticker *ticker, uint64_t machine_ns);
/* The machine's time of the next reading: at the core's deadline, or at an earlier tick, which
 * would otherwise be lost. UINT64_MAX: never. */
uint64_t ticker_next(const struct ticker *ticker, uint64_t deadline_ns);
/* The core's time jumps ahead. */
void ticker_advance(struct ticker *ticker, uint64_t by_ns);

#endif
