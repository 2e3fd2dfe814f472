/* Real runs side by side, each in a process of its own, as many as the machine keeps up with. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/analysis/live/study.h"
#include "sim/analysis/store/results.h"
#include "sim/base/interrupt.h"
#include "sim/base/stopwatch.h"
#include "sim/base/system.h"
#include "sim/base/terminal.h"

/* A further run begins only if half of the processors' time was idle for this long. */
#define LOOK_NS (400 * NS_PER_MS)
#define MEMORY_RESERVE (UINT64_C(1) << 30)

/* What a run sends back. Its text follows, then its row as a sweep has it, then its samples. */
struct run_summary {
    enum live_end end;
    enum verdict verdict;
    struct lateness lateness;
    bool spoiled;
    bool has_incident; /* a process refused a request of the operator, or exited by itself */
    struct process_times times;
    uint32_t unchecked_harms;
    size_t text_size; /* the trouble, or the rule that was broken */
    size_t row_size;
};

struct child {
    pid_t pid;
    int pipe;
    uint64_t seed;
    struct bytes sent;
};

struct pool {
    struct live_study *study;
    struct totals *totals;
    struct packed_results results; /* of the runs that are not spoiled */
    struct child *children;
    struct pollfd *polled;
    uint32_t count, limit;
    uint64_t begun, looked_ns;
    struct system_load load;
    enum live_end end;
};

/* ---- in the child ---- */

static void pack(const struct live_study *study, struct live_trial *trial, enum live_end end,
                 struct bytes *packed)
{
    struct run_summary outcome = {.end = end};
    struct bytes row = {0};
    if (end == LIVE_RAN) {
        const struct judge *judge = &trial->run->cluster->stream->judge;
        outcome.verdict = trial->run->verdict;
        outcome.lateness = trial->facts->lateness;
        outcome.times = trial->facts->times;
        outcome.spoiled = trial->facts->spoiled;
        for (size_t i = 0; i < trial->facts->incident_count; i++)
            outcome.has_incident |= !trial->facts->incidents[i].peer;
        outcome.unchecked_harms = harms_not_checked(trial->run->cluster);
        columns_pack(&study->columns, trial->run, &row);
        if (outcome.verdict == VERDICT_SAFETY)
            text_add(&trial->trouble, "%s: %s", judge->rule, judge->detail);
    }
    outcome.text_size = trial->trouble.count;
    outcome.row_size = row.size;
    bytes_add(packed, &outcome, sizeof outcome);
    bytes_add(packed, text_of(&trial->trouble), outcome.text_size);
    if (end != LIVE_RAN)
        return;
    bytes_add(packed, row.data, row.size);
    figures_pack(trial->run, packed);
    free(row.data);
}

static _Noreturn void run_child(const struct live_study *study, uint64_t seed, int out)
{
    struct text folder = {0};
    struct bytes packed = {0};
    system_die_with_parent();
    if (study->folder)
        text_add(&folder, "%s/seed-%" PRIu64, study->folder, seed);
    struct live_trial trial = {
        .plan = study->plan, .scenario = study->scenario, .seed = seed, .folder = folder.data};
    pack(study, &trial, live_trial_run(&trial), &packed);
    for (size_t at = 0; at < packed.size;) {
        ssize_t count = write(out, packed.data + at, packed.size - at);
        if (count < 0 && errno != EINTR)
            _exit(1);
        at += count > 0 ? (size_t)count : 0;
    }
    _exit(0);
}

/* ---- in the parent ---- */

static void stop_all(struct pool *pool, enum live_end end)
{
    if (pool->end != LIVE_RAN)
        return;
    pool->end = end;
    for (uint32_t i = 0; i < pool->count; i++)
        kill(pool->children[i].pid, SIGTERM);
}

static void begin_run(struct pool *pool)
{
    struct live_study *study = pool->study;
    uint64_t seed = study->first_seed + pool->begun;
    int ends[2] = {-1, -1};
    fflush(NULL);
    pid_t pid = pipe(ends) == 0 ? fork() : -1;
    if (pid == 0)
        run_child(study, seed, ends[1]);
    if (pid < 0) {
        text_add(&study->trouble, "cannot start another run: %s; try a lower --jobs\n",
                 strerror(errno));
        stop_all(pool, LIVE_FAILED);
        close(ends[0]);
    } else {
        pool->children[pool->count++] = (struct child){.pid = pid, .pipe = ends[0], .seed = seed};
        pool->begun++;
    }
    close(ends[1]);
    if (pool->count > study->most_at_once)
        study->most_at_once = pool->count;
}

static bool has_room(struct pool *pool)
{
    if (pool->count > 0 && wall_ns() < pool->looked_ns + LOOK_NS)
        return false;
    struct system_load before = pool->load;
    pool->load = system_load();
    pool->looked_ns = wall_ns();
    return pool->count == 0 ||
           (pool->count < pool->limit && pool->load.free_bytes > MEMORY_RESERVE &&
            2 * (pool->load.idle_ticks - before.idle_ticks) > pool->load.ticks - before.ticks);
}

static void take_run(struct pool *pool, const struct run_summary *outcome, unsigned char *row)
{
    struct live_study *study = pool->study;
    struct lateness *worst = &study->lateness;
    bool none_counts = study->spoiled == study->done;
    const struct bytes packed = {.data = row, .size = outcome->row_size};
    totals_add(pool->totals, &packed);
    study->unchecked_harms |= outcome->unchecked_harms;
    study->done++;
    study->verdicts[outcome->verdict]++;
    if (none_counts && !outcome->spoiled)
        *worst = outcome->lateness;
    if (none_counts || !outcome->spoiled) {
        worst->max_ns = max_u64(worst->max_ns, outcome->lateness.max_ns);
        worst->p99_ns = max_u64(worst->p99_ns, outcome->lateness.p99_ns);
    }
    if (outcome->spoiled) {
        study->spoiled++;
        pool->limit -= pool->limit > 1;
    } else {
        packed_results_add(&pool->results, &packed);
        times_merge(&study->times, &outcome->times);
        figures_unpack(row + outcome->row_size, study->real);
    }
}

static void take(struct pool *pool, const struct child *child, int status)
{
    struct live_study *study = pool->study;
    struct run_summary outcome;
    if (status != 0) {
        if (pool->end == LIVE_RAN && !interrupt_signal())
            text_add(&study->trouble, "raftsim crashed on seed %" PRIu64 "\n", child->seed);
        stop_all(pool, interrupt_signal() ? LIVE_INTERRUPTED : LIVE_CRASHED);
        return;
    }
    memcpy(&outcome, child->sent.data, sizeof outcome);
    unsigned char *text = child->sent.data + sizeof outcome;
    struct text *said = outcome.end == LIVE_RAN ? &study->unsafe : &study->trouble;
    if (outcome.text_size && !said->count && outcome.end != LIVE_INTERRUPTED)
        text_add(said, "seed %" PRIu64 ": %.*s", child->seed, (int)outcome.text_size,
                 (const char *)text);
    if (outcome.has_incident && (study->incidents++ == 0 || child->seed < study->incident_seed))
        study->incident_seed = child->seed;
    if (outcome.end == LIVE_RAN)
        take_run(pool, &outcome, text + outcome.text_size);
    else
        stop_all(pool, outcome.end);
}

static void read_child(struct pool *pool, uint32_t at)
{
    unsigned char bytes[4096];
    struct child child = pool->children[at];
    ssize_t count = read(child.pipe, bytes, sizeof bytes);
    int status = 0;
    if (count > 0)
        bytes_add(&pool->children[at].sent, bytes, (size_t)count);
    if (count > 0 || (count < 0 && errno == EINTR))
        return;
    close(child.pipe);
    while (waitpid(child.pid, &status, 0) < 0 && errno == EINTR)
        ;
    pool->children[at] = pool->children[--pool->count];
    take(pool, &child, status);
    free(child.sent.data);
}

static void wait_for_children(struct pool *pool)
{
    for (uint32_t i = 0; i < pool->count; i++)
        pool->polled[i] = (struct pollfd){.fd = pool->children[i].pipe, .events = POLLIN};
    if (poll(pool->polled, pool->count, 100) <= 0)
        return;
    for (uint32_t i = pool->count; i-- > 0;)
        if (pool->polled[i].revents)
            read_child(pool, i);
}

enum live_end live_study_run_real(struct live_study *study)
{
    struct progress progress = progress_begin("real runs");
    struct seed_range range = {study->first_seed, study->first_seed + study->runs - 1, 0, 1};
    columns_open(&study->columns, study->scenario);
    struct pool pool = {.study = study,
                        .totals = totals_new(&study->columns, &range),
                        .children = allocate(study->jobs, sizeof *pool.children),
                        .polled = allocate(study->jobs, sizeof *pool.polled),
                        .limit = study->jobs};
    packed_results_open(&pool.results, &study->columns);
    pool.results.of_servers = !server_reports_steps(study->plan.server);
    while (pool.count > 0 || (pool.end == LIVE_RAN && pool.begun < study->runs)) {
        if (interrupt_signal())
            stop_all(&pool, LIVE_INTERRUPTED);
        if (pool.end == LIVE_RAN && pool.begun < study->runs && has_room(&pool))
            begin_run(&pool);
        progress_show(&progress, study->done, study->runs);
        wait_for_children(&pool);
    }
    progress_end(&progress);
    totals_finish(pool.totals, &study->all);
    study->results = packed_results_finish(&pool.results);
    study->results.rates.given = false; /* they are about a simulation */
    free(pool.children);
    free(pool.polled);
    return pool.end;
}
