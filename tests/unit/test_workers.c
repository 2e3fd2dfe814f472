#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/workers.h"
#include "tests/unit/unit.h"

enum { JOBS = 500 };

struct book {
    uint32_t taken[JOBS], lost[JOBS];
    uint64_t sum;
    uint64_t deadly; /* the job at which a worker dies; JOBS: none */
    uint64_t enough, idle_ticks;
    int release[2]; /* a pipe on which a job waits */
    char why[48];
};

static void square(void *context, void *state, uint64_t job, struct bytes *result)
{
    struct book *book = context;
    uint64_t value = job * job;
    (void)state;
    if (job == book->deadly)
        raise(SIGKILL);
    for (uint64_t i = 0; i <= job % 50; i++) /* results of every length */
        bytes_add(result, &value, sizeof value);
}

static void take(void *context, uint64_t job, const struct bytes *result)
{
    struct book *book = context;
    uint64_t value;
    ck_assert_uint_eq(result->size, (job % 50 + 1) * sizeof value);
    memcpy(&value, result->data + job % 50 * sizeof value, sizeof value);
    ck_assert_uint_eq(value, job * job);
    book->taken[job]++;
    book->sum++;
}

static void lose(void *context, uint64_t job, const char *why)
{
    struct book *book = context;
    book->lost[job]++;
    snprintf(book->why, sizeof book->why, "%s", why);
}

static enum workers_stop tick(void *context)
{
    struct book *book = context;
    return book->sum >= book->enough ? WORKERS_ENOUGH : WORKERS_GO_ON;
}

static uint64_t run(struct book *book, uint32_t count)
{
    return workers_run(&(struct workers){.count = count,
                                         .jobs = JOBS,
                                         .context = book,
                                         .work = square,
                                         .take = take,
                                         .lost = lose,
                                         .tick = book->enough ? tick : NULL});
}

TEST(every_job_is_done_once_however_many_workers_there_are)
{
    for (uint32_t count = 0; count <= 7; count++) {
        struct book book = {.deadly = JOBS};
        ck_assert_uint_eq(run(&book, count), JOBS);
        for (int job = 0; job < JOBS; job++)
            ck_assert_uint_eq(book.taken[job], 1);
    }
}

TEST(a_worker_that_dies_costs_only_the_job_that_it_died_at)
{
    for (uint64_t deadly = 0; deadly < JOBS; deadly += 83) {
        struct book book = {.deadly = deadly};
        ck_assert_uint_eq(run(&book, 2), JOBS);
        for (uint64_t job = 0; job < JOBS; job++) {
            ck_assert_uint_eq(book.taken[job], job != deadly);
            ck_assert_uint_eq(book.lost[job], job == deadly);
        }
        ck_assert_str_eq(book.why, "signal 9");
    }
}

/* Jobs that take time, so that the first tick comes before the last job. */
static void dawdle(void *context, void *state, uint64_t job, struct bytes *result)
{
    poll(NULL, 0, 2);
    square(context, state, job, result);
}

TEST(who_has_enough_gets_the_first_jobs_without_gaps)
{
    struct book book = {.deadly = JOBS, .enough = 1};
    uint64_t done = workers_run(&(struct workers){.count = 2,
                                                  .jobs = JOBS,
                                                  .context = &book,
                                                  .work = dawdle,
                                                  .take = take,
                                                  .lost = lose,
                                                  .tick = tick});
    ck_assert_uint_lt(done, JOBS);
    ck_assert_uint_gt(done, 0);
    for (uint64_t job = 0; job < JOBS; job++)
        ck_assert_uint_eq(book.taken[job], job < done);
}

/* The first job's worker dies, the second is under way when there is enough. */
static void die_or_wait(void *context, void *state, uint64_t job, struct bytes *result)
{
    const struct book *book = context;
    if (job != book->deadly)
        poll(&(struct pollfd){.fd = book->release[0], .events = POLLIN}, 1, -1);
    square(context, state, job, result);
}

static enum workers_stop stop_after_the_death(void *context)
{
    struct book *book = context;
    if (!book->lost[0])
        return WORKERS_GO_ON;
    ck_assert_int_eq(write(book->release[1], "", 1), 1);
    book->idle_ticks += book->taken[1];
    return WORKERS_ENOUGH;
}

TEST(who_has_enough_does_not_wait_for_the_dead)
{
    struct book book = {.deadly = 0};
    ck_assert_int_eq(pipe(book.release), 0);
    uint64_t done = workers_run(&(struct workers){.count = 2,
                                                  .jobs = 2,
                                                  .context = &book,
                                                  .work = die_or_wait,
                                                  .take = take,
                                                  .lost = lose,
                                                  .tick = stop_after_the_death});
    ck_assert_uint_eq(done, 2);
    ck_assert_uint_le(book.idle_ticks, 1);
    close(book.release[0]);
    close(book.release[1]);
}
