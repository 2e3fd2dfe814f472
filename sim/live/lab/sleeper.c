#include "sim/live/lab/linux.h"

#include "sim/live/lab/sleeper.h"

#ifdef LAB_LINUX
#include <stdatomic.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <time.h>

#include "sim/base/statistics.h"
#include "sim/base/stopwatch.h"
#include "sim/live/lab/isolate.h"

enum { SLEEP_NS = 5000000, FIRST_BOUND_NS = 1000, BUCKETS = 320, STALLS = 4096 };

/* This struct is shared with the sleeping process. */
struct sleeper {
    pid_t process;
    _Atomic uint64_t max_ns;
    _Atomic uint32_t wakes[BUCKETS]; /* a histogram of lateness, from 1 us to 4 minutes */
    struct interval stalls[STALLS];  /* a ring buffer */
    _Atomic uint64_t stalls_added, stalls_taken;
};

static uint64_t next_bucket_bound(uint64_t bound_ns)
{
    return bound_ns + bound_ns / 16;
}

static _Noreturn void run_sleeper(struct sleeper *sleeper)
{
    prctl(PR_SET_TIMERSLACK, 1UL);
    uint64_t woke_ns = wall_ns(), stalled_ns = 0;
    for (;;) {
        uint64_t due_ns = woke_ns + SLEEP_NS;
        nanosleep(&(struct timespec){.tv_nsec = SLEEP_NS}, NULL);
        woke_ns = max_u64(wall_ns(), due_ns);
        uint64_t late_ns = woke_ns - due_ns;
        if (late_ns >= LAB_STALL_NS && !stalled_ns)
            stalled_ns = due_ns;
        /* Store the stall. If the ring buffer is full, the stall stays open and grows until there
         * is room. */
        if (stalled_ns && sleeper->stalls_added - sleeper->stalls_taken < STALLS) {
            sleeper->stalls[sleeper->stalls_added % STALLS] =
                (struct interval){stalled_ns, woke_ns};
            sleeper->stalls_added++;
            stalled_ns = 0;
        }
        size_t bucket = 0;
        for (uint64_t bound_ns = FIRST_BOUND_NS; bound_ns < late_ns && bucket < BUCKETS - 1;
             bucket++)
            bound_ns = next_bucket_bound(bound_ns);
        if (late_ns > sleeper->max_ns)
            sleeper->max_ns = late_ns;
        sleeper->wakes[bucket]++;
    }
}

struct sleeper *sleeper_open(struct error *error)
{
    struct sleeper *sleeper = isolate_shared_memory(sizeof *sleeper);
    pid_t process = isolate_fork(NULL, 0, error);
    if (process == 0)
        run_sleeper(sleeper);
    sleeper->process = process;
    if (process > 0)
        return sleeper;
    sleeper_close(sleeper);
    return NULL;
}

struct lateness sleeper_read_lateness(struct sleeper *sleeper)
{
    struct lateness lateness = {0};
    uint32_t wakes[BUCKETS];
    for (size_t i = 0; i < BUCKETS; i++) {
        wakes[i] = atomic_exchange(&sleeper->wakes[i], 0);
        lateness.wakes += wakes[i];
    }
    lateness.max_ns = atomic_exchange(&sleeper->max_ns, 0);
    uint64_t rank = quantile_rank(lateness.wakes, 99, 100), bound_ns = FIRST_BOUND_NS;
    for (size_t i = 0; i < BUCKETS && rank > wakes[i]; i++) {
        rank -= wakes[i];
        bound_ns = next_bucket_bound(bound_ns);
    }
    lateness.p99_ns = min_u64(bound_ns, lateness.max_ns);
    return lateness;
}

bool sleeper_next_stall(struct sleeper *sleeper, struct interval *stall)
{
    if (sleeper->stalls_taken == sleeper->stalls_added)
        return false;
    *stall = sleeper->stalls[sleeper->stalls_taken % STALLS];
    sleeper->stalls_taken++;
    return true;
}

void sleeper_close(struct sleeper *sleeper)
{
    if (!sleeper)
        return;
    isolate_kill(sleeper->process);
    munmap(sleeper, sizeof *sleeper);
}
#endif
