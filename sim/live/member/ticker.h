/* The Raft clock: the time that a node's Raft code sees. Real Raft libraries count ticks, and Go's
 * time.Ticker buffers only one. So a paused process loses all but one of the ticks that it missed.
 * This clock imitates that by falling behind the machine's clock. */
#ifndef SIM_LIVE_MEMBER_TICKER_H
#define SIM_LIVE_MEMBER_TICKER_H

#include "sim/base/base.h"

struct ticker {
    uint64_t tick_ns;   /* the tick interval; if 0, no time is ever lost */
    uint64_t phase_ns;  /* ticks fall at phase_ns + k * tick_ns on the Raft clock */
    uint64_t now_ns;    /* the Raft clock's time at its last update; at least phase_ns */
    uint64_t behind_ns; /* the machine's time minus the Raft clock's, modulo 2^64 */
};

/* Advances the Raft clock to the machine's time `machine_ns`, and returns the Raft clock's new
 * time. If several ticks have passed since the last call, only one counts. */
uint64_t ticker_update_and_read(struct ticker *ticker, uint64_t machine_ns);
/* Returns the machine's time at which to call ticker_update_and_read next: when the Raft clock
 * reaches `deadline_ns`, or at an earlier tick that would otherwise be lost. Returns UINT64_MAX if
 * there is neither. */
uint64_t ticker_next_wake_ns(const struct ticker *ticker, uint64_t deadline_ns);
/* Makes the Raft clock jump forward by `by_ns`. */
void ticker_advance(struct ticker *ticker, uint64_t by_ns);

#endif
