#include "sim/live/lab/linux.h"

#include "sim/live/lab/delay_monitor.h"

#ifdef LAB_LINUX
#include <stdatomic.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <time.h>

#include "sim/base/statistics.h"
#include "sim/base/stopwatch.h"
#include "sim/live/lab/isolate.h"

enum { SLEEP_NS = 5000000, FIRST_BOUND_NS = 1000, BUCKETS = 320, STALLS = 4096 };

/* The measurements of a process that sleeps in a loop and records how late it wakes. This struct is
 * in memory shared with that process. */
struct delay_monitor {
    pid_t process;
    _Atomic uint64_t max_ns;
    _Atomic uint32_t wakes[BUCKETS]; /* a histogram of wake-up delays, from 1 us to 4 minutes */
    struct interval stalls[STALLS];  /* a ring buffer */
    _Atomic uint64_t stalls_added, stalls_taken;
};

static uint64_t next_bucket_bound(uint64_t bound_ns)
{
    return bound_ns + bound_ns / 16;
}

/* Sleeps for SLEEP_NS again and again, and records how late each wake-up is. A delay of at least
 * LAB_STALL_NS is also stored as a stall of the machine. */
static _Noreturn void measure_wake_up_delays_forever(struct delay_monitor *delay_monitor)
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
        if (stalled_ns && delay_monitor->stalls_added - delay_monitor->stalls_taken < STALLS) {
            delay_monitor->stalls[delay_monitor->stalls_added % STALLS] =
                (struct interval){stalled_ns, woke_ns};
            delay_monitor->stalls_added++;
            stalled_ns = 0;
        }
        size_t bucket = 0;
        for (uint64_t bound_ns = FIRST_BOUND_NS; bound_ns < late_ns && bucket < BUCKETS - 1;
             bucket++)
            bound_ns = next_bucket_bound(bound_ns);
        if (late_ns > delay_monitor->max_ns)
            delay_monitor->max_ns = late_ns;
        delay_monitor->wakes[bucket]++;
    }
}

/* Forks the process that measures the machine's scheduling delays, or returns NULL. */
struct delay_monitor *delay_monitor_open(struct error *error)
{
    struct delay_monitor *delay_monitor = allocate_shared_memory(sizeof *delay_monitor);
    pid_t process = isolate_fork(NULL, 0, error);
    if (process == 0)
        measure_wake_up_delays_forever(delay_monitor);
    delay_monitor->process = process;
    if (process > 0)
        return delay_monitor;
    delay_monitor_close(delay_monitor);
    return NULL;
}

struct lateness delay_monitor_read_and_reset(struct delay_monitor *delay_monitor)
{
    struct lateness lateness = {0};
    uint32_t wakes[BUCKETS];
    for (size_t i = 0; i < BUCKETS; i++) {
        wakes[i] = atomic_exchange(&delay_monitor->wakes[i], 0);
        lateness.wakes += wakes[i];
    }
    lateness.max_ns = atomic_exchange(&delay_monitor->max_ns, 0);
    uint64_t rank = quantile_rank(lateness.wakes, 99, 100), bound_ns = FIRST_BOUND_NS;
    for (size_t i = 0; i < BUCKETS && rank > wakes[i]; i++) {
        rank -= wakes[i];
        bound_ns = next_bucket_bound(bound_ns);
    }
    lateness.p99_ns = min_u64(bound_ns, lateness.max_ns);
    return lateness;
}

bool delay_monitor_pop_stall(struct delay_monitor *delay_monitor, struct interval *stall)
{
    if (delay_monitor->stalls_taken == delay_monitor->stalls_added)
        return false;
    *stall = delay_monitor->stalls[delay_monitor->stalls_taken % STALLS];
    delay_monitor->stalls_taken++;
    return true;
}

void delay_monitor_close(struct delay_monitor *delay_monitor)
{
    if (!delay_monitor)
        return;
    isolate_kill(delay_monitor->process);
    munmap(delay_monitor, sizeof *delay_monitor);
}
#endif
