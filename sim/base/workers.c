#include "sim/base/workers.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/file.h"
#include "sim/base/interrupt.h"
#include "sim/base/stopwatch.h"
#include "sim/base/system.h"

enum {
    AHEAD_MAX = 256,     /* jobs that a worker may be given before it answers */
    FLUSH_SIZE = 1 << 16 /* a worker answers when so much is ready, or when it has no more to do */
};
enum { OUT_OF_MEMORY = 71 }; /* a worker's exit status */
#define TICK_NS (100 * NS_PER_MS)
/* How long running jobs may take after a stop. In ticks, so that a pause of the whole machine does
 * not use it up. */
enum { GRACE_TICKS = 10 };

/* Before each result. */
struct frame {
    uint64_t job, size;
};

struct worker {
    pid_t pid;    /* 0: none */
    int to, from; /* pipes, seen from the parent */
    uint64_t given[AHEAD_MAX];
    uint32_t count; /* given and not answered, the oldest first */
    uint32_t ahead;
    bool fresh; /* it has done nothing yet */
    bool alone; /* what it was given is done alone: no more until then */
    uint64_t asked_ns;
    struct bytes inbox; /* the beginning of a result */
};

struct crew {
    const struct workers *plan;
    struct worker *workers;
    uint32_t count;
    uint64_t next, ended;
    bool out_of_memory; /* one job alone needs more than there is: so will the others */
    bool mourned;       /* some job's worker died, and said why */
    uint64_t *again; /* jobs whose worker died with others under way: done once more, each alone */
    size_t again_count, again_room;
    uint64_t tick_ns;
    bool stopped;
    uint32_t ticks_since_stop;
};

/* ---- in a worker ---- */

/* Without its parent a worker has nobody to work for. */
static void send_all(int to, struct bytes *out)
{
    if (!write_all(to, out->data, out->size))
        _exit(1);
    out->size = 0;
}

/* Jobs that were read and are still to be done: many come at a time. */
struct orders {
    int from;
    size_t next, count;
    uint64_t jobs[AHEAD_MAX];
};

static bool more_waits(const struct orders *orders)
{
    struct pollfd ready = {.fd = orders->from, .events = POLLIN};
    return orders->next < orders->count || (poll(&ready, 1, 0) == 1 && ready.revents & POLLIN);
}

static bool receive_job(struct orders *orders, uint64_t *job)
{
    while (orders->next == orders->count) {
        ssize_t got = read(orders->from, orders->jobs, sizeof orders->jobs);
        if (got == 0 || (got < 0 && errno != EINTR))
            return false;
        orders->next = 0;
        orders->count = got > 0 ? (size_t)got / sizeof *orders->jobs : 0;
    }
    *job = orders->jobs[orders->next++];
    return true;
}

static void do_jobs(const struct workers *plan, int from, int to)
{
    void *state = plan->open ? plan->open(plan->context) : NULL;
    struct bytes out = {0};
    struct orders orders = {.from = from};
    uint64_t job;
    while (receive_job(&orders, &job)) {
        if (out.size > 0 && plan->apart && plan->apart(plan->context, job))
            send_all(to, &out);
        size_t at = out.size;
        bytes_add(&out, &(struct frame){.job = job}, sizeof(struct frame));
        struct str_scope scope = str_scope_begin();
        plan->work(plan->context, state, job, &out);
        str_scope_end(scope);
        struct frame frame = {job, out.size - at - sizeof frame};
        memcpy(out.data + at, &frame, sizeof frame);
        if (out.size >= FLUSH_SIZE || !more_waits(&orders))
            send_all(to, &out);
    }
    if (plan->close)
        plan->close();
    _exit(0);
}

/* The parent prints the message, once for all workers. */
static void exit_out_of_memory(int number)
{
    (void)number;
    _Exit(OUT_OF_MEMORY);
}

/* ---- in the parent ---- */

/* A new worker must not hold the pipes of the others open: they would outlive the parent. */
static void be_worker(struct crew *crew, int from, int to)
{
    for (uint32_t i = 0; i < crew->count; i++)
        if (crew->workers[i].pid) {
            close(crew->workers[i].to);
            close(crew->workers[i].from);
        }
    if (crew->mourned && !freopen("/dev/null", "w", stderr)) /* thousands may die alike */
        _exit(1);
    signal(SIGINT, SIG_IGN); /* Ctrl-C and timeout(1) reach the whole group; the parent decides */
    signal(SIGTERM, SIG_IGN);
    signal(SIGNAL_OUT_OF_MEMORY, exit_out_of_memory);
    do_jobs(crew->plan, from, to);
}

static void start(struct crew *crew, struct worker *worker)
{
    int down[2], up[2];
    bool piped = pipe(down) == 0 && pipe(up) == 0;
    must(piped);
    fflush(NULL);
    worker->pid = fork();
    must(worker->pid >= 0);
    if (worker->pid == 0) {
        close(down[1]);
        close(up[0]);
        be_worker(crew, down[0], up[1]);
    }
    close(down[0]);
    close(up[1]);
    worker->to = down[1];
    worker->from = up[0];
    worker->count = 0;
    worker->ahead = 1;
    worker->fresh = true;
    worker->inbox.size = 0;
}

/* Hands over what was given from `first` on, in one write: a pipe keeps so little together. */
static void hand_over(struct worker *worker, uint32_t first)
{
    if (worker->count == first)
        return;
    ssize_t sent =
        write(worker->to, worker->given + first, (worker->count - first) * sizeof *worker->given);
    (void)sent; /* to a dead worker: its end is seen when its results are read */
    worker->asked_ns = wall_ns();
}

/* Jobs that are done again are done alone, so that the next death names its job. */
static void give_more(struct crew *crew, struct worker *worker)
{
    const struct workers *plan = crew->plan;
    while (plan->skips && crew->next < plan->jobs && plan->skips(plan->context, crew->next)) {
        crew->next++;
        crew->ended++;
    }
    if (crew->again_count == 0 && crew->next == plan->jobs)
        return;
    if (!worker->pid)
        start(crew, worker);
    worker->alone = worker->alone && worker->count > 0;
    if (worker->alone || worker->count > worker->ahead / 2)
        return;
    uint32_t first = worker->count;
    if (crew->again_count > 0) {
        worker->alone = first == 0;
        if (worker->alone)
            worker->given[worker->count++] = crew->again[--crew->again_count];
    } else {
        while (worker->count < worker->ahead && crew->next < crew->plan->jobs)
            worker->given[worker->count++] = crew->next++;
    }
    hand_over(worker, first);
}

static void take_frame(struct crew *crew, struct worker *worker, const struct frame *frame,
                       unsigned char *data)
{
    must(worker->count > 0 && worker->given[0] == frame->job);
    struct bytes result = {.data = data, .size = (size_t)frame->size};
    struct str_scope scope = str_scope_begin();
    crew->plan->take(crew->plan->context, frame->job, &result);
    str_scope_end(scope);
    worker->fresh = false;
    memmove(worker->given, worker->given + 1, --worker->count * sizeof *worker->given);
    crew->ended++;
}

static void take_frames(struct crew *crew, struct worker *worker)
{
    struct bytes *inbox = &worker->inbox;
    struct frame frame;
    size_t at = 0;
    while (inbox->size - at >= sizeof frame) {
        memcpy(&frame, inbox->data + at, sizeof frame);
        if (inbox->size - at - sizeof frame < frame.size)
            break;
        take_frame(crew, worker, &frame, inbox->data + at + sizeof frame);
        at += sizeof frame + (size_t)frame.size;
    }
    memmove(inbox->data, inbox->data + at, inbox->size - at);
    inbox->size -= at;
}

/* Earlier jobs may have done the harm, so a job is lost only when a fresh worker dies of it. */
static void bury(struct crew *crew, struct worker *worker)
{
    int status = 0;
    char why[48];
    while (waitpid(worker->pid, &status, 0) < 0 && errno == EINTR)
        continue;
    close(worker->to);
    close(worker->from);
    worker->pid = 0;
    if (WIFSIGNALED(status))
        snprintf(why, sizeof why, "signal %d", WTERMSIG(status));
    else
        snprintf(why, sizeof why, "exit status %d", WEXITSTATUS(status));
    int exited = WIFEXITED(status) ? WEXITSTATUS(status) : 0;
    if (worker->count == 1 && worker->fresh && exited == OUT_OF_MEMORY) {
        crew->out_of_memory = true;
    } else if (worker->count == 1 && worker->fresh && exited != WORKER_AGAIN) {
        crew->mourned = true;
        crew->plan->lost(crew->plan->context, worker->given[0], why);
        crew->ended++;
        worker->count = 0;
    }
    for (uint32_t i = worker->count; i-- > 0;) {
        crew->again =
            make_room(crew->again, &crew->again_room, crew->again_count + 1, sizeof *crew->again);
        crew->again[crew->again_count++] = worker->given[i];
    }
    worker->count = 0;
}

/* Whoever answers fast is given more at a time, so that pipes cost nothing beside the work. */
static void hear(struct crew *crew, struct worker *worker)
{
    unsigned char buffer[FLUSH_SIZE];
    ssize_t got = read(worker->from, buffer, sizeof buffer);
    if (got < 0 && errno == EINTR)
        return;
    if (got <= 0) {
        bury(crew, worker);
        return;
    }
    bytes_add(&worker->inbox, buffer, (size_t)got);
    take_frames(crew, worker);
    bool fast = wall_ns() - worker->asked_ns < 20 * NS_PER_MS;
    if (fast && worker->ahead < AHEAD_MAX)
        worker->ahead *= 2;
    else if (!fast && worker->ahead > 1)
        worker->ahead /= 2;
}

static void listen_to_all(struct crew *crew)
{
    struct pollfd *ready = allocate(crew->count, sizeof *ready);
    for (uint32_t i = 0; i < crew->count; i++)
        ready[i] = (struct pollfd){crew->workers[i].pid ? crew->workers[i].from : -1, POLLIN, 0};
    int any = poll(ready, crew->count, (int)(TICK_NS / NS_PER_MS));
    for (uint32_t i = 0; any > 0 && i < crew->count; i++)
        if (ready[i].revents)
            hear(crew, &crew->workers[i]);
    deallocate(ready);
}

static void look_around(struct crew *crew)
{
    uint64_t now_ns = wall_ns();
    if (now_ns - crew->tick_ns >= TICK_NS) {
        crew->tick_ns = now_ns;
        crew->ticks_since_stop += crew->stopped;
        struct str_scope scope = str_scope_begin();
        if (crew->plan->tick && crew->plan->tick(crew->plan->context) == WORKERS_ENOUGH)
            crew->stopped = true;
        str_scope_end(scope);
    }
    if (interrupt_signal())
        crew->stopped = true;
}

static bool goes_on(const struct crew *crew)
{
    bool under_way = false;
    for (uint32_t i = 0; i < crew->count; i++)
        under_way = under_way || crew->workers[i].count > 0;
    if (crew->stopped)
        return under_way && crew->ticks_since_stop < GRACE_TICKS;
    return crew->ended < crew->plan->jobs;
}

static void dismiss(struct crew *crew)
{
    for (uint32_t i = 0; i < crew->count; i++) {
        struct worker *worker = &crew->workers[i];
        if (worker->pid) {
            close(worker->to);
            close(worker->from);
            if (worker->count > 0)
                kill(worker->pid, SIGKILL);
            while (waitpid(worker->pid, NULL, 0) < 0 && errno == EINTR)
                continue;
        }
        deallocate(worker->inbox.data);
    }
    deallocate(crew->workers);
    deallocate(crew->again);
}

uint64_t workers_run(const struct workers *plan)
{
    struct sigaction ignored = {.sa_handler = SIG_IGN}, before;
    struct crew crew = {.plan = plan, .count = plan->count ? plan->count : system_processors()};
    if (crew.count > plan->jobs)
        crew.count = plan->jobs > 0 ? (uint32_t)plan->jobs : 1;
    crew.workers = allocate(crew.count, sizeof *crew.workers);
    crew.tick_ns = wall_ns();
    sigaction(SIGPIPE, &ignored,
              &before); /* in workers too: a user's program may close its input */
    while (goes_on(&crew) && !crew.out_of_memory) {
        for (uint32_t i = 0; i < crew.count && !crew.stopped; i++)
            give_more(&crew, &crew.workers[i]);
        listen_to_all(&crew);
        look_around(&crew);
    }
    dismiss(&crew);
    if (crew.out_of_memory) {
        raise(SIGNAL_OUT_OF_MEMORY);
        _Exit(MUST_STATUS);
    }
    sigaction(SIGPIPE, &before, NULL);
    return crew.ended;
}
