/* Executes real runs in parallel, each in its own process, as many at once as the machine can
 * handle. */
#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/file.h"
#include "sim/base/interrupt.h"
#include "sim/base/stopwatch.h"
#include "sim/base/system.h"
#include "sim/base/terminal.h"
#include "sim/live/compare/concurrency_limit.h"
#include "sim/live/compare/study.h"
#include "sim/show/tally.h"
#include "sim/study/change/criteria.h"

/* The machine's load is measured for this long before another run may start. */
#define LOAD_INTERVAL_NS (400 * NS_PER_MS)
/* Servers that start slowly, such as Kafka, run in batches: all clusters of a batch start up before
 * any begins its scenario. The scenarios then begin this far apart, so that their faults do not
 * coincide. */
#define STAGGER_NS NS_PER_S
/* A batch takes new clusters for at most this long. Meanwhile the clusters that are already up wait
 * for their scenario to begin. If they waited longer, their servers would start periodic background
 * tasks, which could affect the measurements. */
#define GATHER_NS (120 * NS_PER_S)

/* The header of a child process's result. The child sends the parent, in this order: one byte to
 * announce that its cluster has started up, this header, a text, the run's serialised metrics
 * (`row_size` bytes), the periods of its outcome, and its samples. */
struct run_summary {
    enum live_end end;
    enum verdict verdict;
    struct lateness lateness;
    bool spoiled; /* the machine's scheduling delays were too long to trust the run's times */
    bool has_unexpected_event; /* a server refused an operator's request, or exited by itself */
    struct process_times times;
    uint32_t unchecked_harms;
    size_t text_size; /* the text is an error message, or the rule that was broken */
    size_t row_size, period_count;
};

struct child {
    pid_t pid;
    int socket;
    uint64_t seed, number; /* runs are numbered as they begin */
    bool warm, released;   /* its cluster has started up; it may begin its scenario */
    struct bytes sent;
};

struct real_runs {
    struct live_study *study;
    struct totals *totals;
    struct pool *counted; /* excludes runs with too long scheduling delays */
    struct child *children;
    struct pollfd *polled;
    uint32_t count;
    struct concurrency_limit pace;
    uint64_t *seeds; /* indexed by run number: the requested seeds, then those to repeat */
    uint64_t seed_count, load_read_ns;
    /* Until gathers_until_ns, the current batch of runs takes new clusters. released_ns is when a
     * cluster was last allowed to begin its scenario, or was last seen still starting up. */
    uint64_t gathers_until_ns, released_ns;
    struct system_load load;
    struct unpacking unpacking;
    enum live_end end;
};

/* ---- in the child ---- */

/* Serialises one real run's result for the parent process; see struct run_summary. */
static void serialise_run_result(const struct live_study *study, struct live_trial *trial,
                                 enum live_end end, struct bytes *packed)
{
    struct run_summary outcome = {.end = end};
    struct bytes row = {0};
    if (end == LIVE_RAN) {
        const struct judge *judge = &trial->run->cluster->stream->judge;
        outcome.verdict = trial->run->verdict;
        outcome.lateness = trial->facts->lateness;
        outcome.times = trial->facts->times;
        outcome.spoiled = trial->facts->spoiled;
        for (size_t i = 0; i < trial->facts->unexpected_count; i++)
            outcome.has_unexpected_event |= !trial->facts->unexpected_events[i].peer;
        outcome.unchecked_harms = outcome_unchecked_harms(&trial->outcome, trial->run->cluster);
        columns_pack(&study->columns, trial->run, &row);
        if (outcome.verdict == VERDICT_SAFETY)
            text_add(&trial->trouble, "%s: %s", judge->rule, judge->detail);
    }
    outcome.text_size = trial->trouble.count;
    outcome.row_size = row.size;
    outcome.period_count = trial->outcome.real.count;
    bytes_add(packed, &outcome, sizeof outcome);
    bytes_add(packed, text_of(&trial->trouble), outcome.text_size);
    if (end != LIVE_RAN)
        return;
    bytes_add(packed, row.data, row.size);
    for (size_t i = 0; i < outcome.period_count; i++)
        bytes_add(packed, &trial->outcome.real.items[i], sizeof(struct outcome_period));
    live_metrics_serialise_samples(trial->run, &trial->facts->stalls, packed);
    free(row.data);
}

struct start_gate {
    int socket;
    bool announced;
};

/* Returns true once the parent allows this run to begin. The first call tells the parent that the
 * cluster has started up. */
static bool poll_start_permission(void *context)
{
    struct start_gate *gate = context;
    char byte = 0;
    gate->announced = gate->announced || write(gate->socket, &byte, 1) == 1;
    return poll(&(struct pollfd){.fd = gate->socket, .events = POLLIN}, 1, 0) > 0 &&
           read(gate->socket, &byte, 1) >= 0;
}

/* Runs one seed on real servers in a forked child, writes the result to `out`, and exits. */
static _Noreturn void run_child(const struct live_study *study, uint64_t seed, uint64_t number,
                                int out)
{
    struct bytes packed = {0};
    system_die_with_parent();
    const char *repeat = IF(number >= study->runs, "-repeat-%" PRIu64, number - study->runs + 1);
    const char *folder =
        study->folder ? str("%s/seed-%" PRIu64 "%s", study->folder, seed, repeat) : NULL;
    struct live_trial trial = {
        .plan = study->plan, .scenario = study->scenario, .seed = seed, .folder = folder};
    struct start_gate gate = {.socket = out};
    trial.plan.may_begin = study->plan.server->system->starts_slowly ? poll_start_permission : NULL;
    trial.plan.gate = &gate;
    enum live_end end = live_trial_run(&trial);
    if (!gate.announced)
        bytes_add(&packed, "", 1);
    serialise_run_result(study, &trial, end, &packed);
    _exit(write_all(out, packed.data, packed.size) ? 0 : 1);
}

/* ---- in the parent ---- */

/* Records `end` as the reason for stopping, and sends SIGTERM to each child. Does nothing if the
 * runs are already being stopped. */
static void stop_all_runs(struct real_runs *real, enum live_end end)
{
    if (real->end != LIVE_RAN)
        return;
    real->end = end;
    for (uint32_t i = 0; i < real->count; i++)
        kill(real->children[i].pid, SIGTERM);
}

/* Forks a child that runs the next seed. If that fails, stores an error and stops all runs. */
static void fork_next_run(struct real_runs *real)
{
    struct live_study *study = real->study;
    uint64_t seed = real->seeds[real->pace.begun];
    int ends[2] = {-1, -1};
    fflush(NULL);
    pid_t pid = socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0 ? fork() : -1;
    if (pid == 0)
        run_child(study, seed, real->pace.begun, ends[1]);
    if (pid < 0) {
        text_add(&study->trouble, "cannot start another run: %s; try a lower --jobs\n",
                 strerror(errno));
        stop_all_runs(real, LIVE_FAILED);
        close(ends[0]);
    } else {
        real->children[real->count++] = (struct child){
            .pid = pid, .socket = ends[0], .seed = seed, .number = real->pace.begun++};
    }
    close(ends[1]);
    if (real->count > study->most_at_once)
        study->most_at_once = real->count;
}

/* Returns true if another run may start now. That is always so if no run is active. Otherwise the
 * answer depends on the machine's load, which is read at most once per LOAD_INTERVAL_NS; between
 * two readings, the answer is false. */
static bool can_start_run(struct real_runs *real)
{
    if (real->count > 0 && wall_ns() < real->load_read_ns + LOAD_INTERVAL_NS)
        return false;
    struct system_load before = real->load;
    real->load = system_load();
    real->load_read_ns = wall_ns();
    return real->count == 0 ||
           concurrency_limit_allows_run(&real->pace, real->count, before, real->load);
}

/* For servers that start slowly, runs are grouped into batches. This starts the batch's next
 * cluster, or lets a waiting cluster begin its scenario. No scenario begins until all clusters of
 * the batch have started up. */
static void advance_batch(struct real_runs *real)
{
    struct child *next = NULL;
    uint32_t cold = 0;
    for (uint32_t i = real->count; i-- > 0;) {
        cold += !real->children[i].warm;
        next = real->children[i].released ? next : &real->children[i];
    }
    if (real->count == 0)
        real->gathers_until_ns = wall_ns() + GATHER_NS;
    else if (wall_ns() < real->load_read_ns + LOAD_INTERVAL_NS)
        return;
    if (wall_ns() < real->gathers_until_ns && real->pace.begun < real->seed_count &&
        can_start_run(real)) {
        fork_next_run(real);
    } else if (cold > 0) {
        real->released_ns = wall_ns(); /* wait until all clusters have started up */
    } else if (next && wall_ns() >= real->released_ns + STAGGER_NS) {
        send(next->socket, "", 1, MSG_NOSIGNAL);
        next->released = true;
        real->released_ns = wall_ns();
        real->gathers_until_ns = 0;
    }
}

/* Returns true if the machine delayed this run enough for a client to notice. Use the answer only
 * to lower the number of concurrent runs. Never use it to exclude a run, because client waits are
 * among the results being measured. */
static bool was_run_disturbed_by_load(const struct live_study *study,
                                      const struct run_summary *outcome, size_t calm_before)
{
    /* Ignore client waits here: a JVM answers its first requests slowly, however few runs are
     * concurrent. */
    if (study->plan.server->system->starts_slowly)
        return outcome->spoiled;
    size_t calm = live_metric_index_by_name("calm_wait_ms");
    double noise_ms = value_ms(outcome->lateness.max_ns).number;
    if (study->real[calm].count > calm_before && study->simulated[calm].count)
        noise_ms = fmax(noise_ms, study->real[calm].items[calm_before] -
                                      quantile_with_confidence(&study->simulated[calm], 99).value);
    return outcome->spoiled || noise_ms > smallest_relevant_change_ms("client.wait_ms", 0, 0);
}

static void add_outcome(struct live_study *study, uint64_t seed, const void *periods, size_t count)
{
    struct run_outcome real = {allocate(count, sizeof *real.items), count, count, NULL};
    memcpy(real.items, periods, count * sizeof *real.items);
    study->outcomes = make_room(study->outcomes, &study->outcome_room, study->outcome_count + 1,
                                sizeof *study->outcomes);
    study->outcomes[study->outcome_count++] =
        (struct outcome_comparison){.real = real, .real_seed = seed};
}

/* Adds a real run's results to the study. If the machine's scheduling delays were too long,
 * discards the run's samples and queues its seed again, up to the repeat limit. Also adjusts the
 * limit on concurrent runs. */
static void add_finished_run(struct real_runs *real, const struct child *child,
                             const struct run_summary *outcome)
{
    struct live_study *study = real->study;
    struct lateness *worst = &study->lateness;
    bool none_counts = study->spoiled == study->done;
    size_t calm_before = study->real[live_metric_index_by_name("calm_wait_ms")].count;
    size_t row_at = sizeof *outcome + outcome->text_size, periods_at = row_at + outcome->row_size;
    size_t samples_at = periods_at + outcome->period_count * sizeof(struct outcome_period);
    const struct bytes packed = {.data = child->sent.data + row_at, .size = outcome->row_size};
    const struct bytes samples = {.data = child->sent.data + samples_at,
                                  .size = child->sent.size - samples_at};
    const struct result *run = unpack_run(&real->unpacking, &study->columns, &packed);
    totals_add(real->totals, run);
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
        if (study->spoiled++ < live_study_max_repeats(study))
            real->seeds[real->seed_count++] = child->seed;
    } else {
        pool_add(real->counted, run);
        times_merge(&study->times, &outcome->times);
        live_metrics_deserialise_samples(&samples, study->real);
        if (outcome->period_count)
            add_outcome(study, child->seed, child->sent.data + periods_at, outcome->period_count);
    }
    concurrency_limit_update(&real->pace, child->number, real->count + 1,
                             was_run_disturbed_by_load(study, outcome, calm_before));
}

/* Adds an exited child's result to the study. Stops all runs if the child failed. */
static void collect_child_result(struct real_runs *real, const struct child *child, int status)
{
    struct live_study *study = real->study;
    struct run_summary outcome;
    if (status != 0) {
        if (real->end == LIVE_RAN && !interrupt_signal())
            text_add(&study->trouble, "raftsim crashed on seed %" PRIu64 "\n", child->seed);
        stop_all_runs(real, interrupt_signal() ? LIVE_INTERRUPTED : LIVE_CRASHED);
        return;
    }
    memcpy(&outcome, child->sent.data, sizeof outcome);
    unsigned char *text = child->sent.data + sizeof outcome;
    struct text *message = outcome.end == LIVE_RAN ? &study->unsafe : &study->trouble;
    if (outcome.text_size && !message->count && outcome.end != LIVE_INTERRUPTED)
        text_add(message, "seed %" PRIu64 ": %.*s", child->seed, (int)outcome.text_size,
                 (const char *)text);
    if (outcome.has_unexpected_event &&
        (study->unexpected_runs++ == 0 || child->seed < study->unexpected_seed))
        study->unexpected_seed = child->seed;
    if (outcome.end == LIVE_RAN)
        add_finished_run(real, child, &outcome);
    else
        stop_all_runs(real, outcome.end);
}

/* Reads from the child at index `at`, whose first byte announces that its cluster is up. At the end
 * of its output, reaps the child, removes it from the pool and collects its result. */
static void read_from_child_or_reap_it(struct real_runs *real, uint32_t at)
{
    unsigned char bytes[4096];
    struct child child = real->children[at];
    ssize_t count = read(child.socket, bytes, child.warm ? sizeof bytes : 1);
    int status = 0;
    real->children[at].warm |= count > 0;
    if (count > 0 && child.warm)
        bytes_add(&real->children[at].sent, bytes, (size_t)count);
    if (count > 0 || (count < 0 && errno == EINTR))
        return;
    close(child.socket);
    while (waitpid(child.pid, &status, 0) < 0 && errno == EINTR)
        ;
    real->children[at] = real->children[--real->count];
    collect_child_result(real, &child, status);
    free(child.sent.data);
}

/* Waits up to 100 ms for output, and reads from each child that has some or has exited. */
static void poll_and_read_children(struct real_runs *real)
{
    for (uint32_t i = 0; i < real->count; i++)
        real->polled[i] = (struct pollfd){.fd = real->children[i].socket, .events = POLLIN};
    if (poll(real->polled, real->count, 100) <= 0)
        return;
    for (uint32_t i = real->count; i-- > 0;)
        if (real->polled[i].revents)
            read_from_child_or_reap_it(real, i);
}

/* Runs all seeds on real servers, as many at once as the machine can handle. Stores their samples,
 * harms and objectives in `study`. */
enum live_end live_study_run_real(struct live_study *study)
{
    struct progress progress = progress_begin("real runs");
    struct seed_range range = {study->first_seed, study->first_seed + study->runs - 1, 0, 1};
    columns_open(&study->columns, study->scenario);
    struct real_runs real = {
        .study = study,
        .counted = pool_new(&study->columns),
        .totals = totals_new(&study->columns, &range),
        .children = allocate(study->jobs, sizeof *real.children),
        .polled = allocate(study->jobs, sizeof *real.polled),
        .pace = concurrency_limit_initial(study->jobs, system_processors()),
        .seeds =
            allocate((size_t)(study->runs + live_study_max_repeats(study)), sizeof *real.seeds)};
    for (; real.seed_count < study->runs; real.seed_count++)
        real.seeds[real.seed_count] = study->first_seed + real.seed_count;
    struct system_load first = system_load();
    real.counted->of_servers = !server_reports_steps(study->plan.server);
    while (real.count > 0 || (real.end == LIVE_RAN && real.pace.begun < real.seed_count)) {
        if (interrupt_signal())
            stop_all_runs(&real, LIVE_INTERRUPTED);
        if (real.end == LIVE_RAN && study->plan.server->system->starts_slowly)
            advance_batch(&real);
        else if (real.end == LIVE_RAN && real.pace.begun < real.seed_count && can_start_run(&real))
            fork_next_run(&real);
        progress_show(&progress, study->done, real.seed_count);
        poll_and_read_children(&real);
    }
    progress_end(&progress);
    struct system_load last = system_load();
    study->steal_share = (double)(last.steal_ticks - first.steal_ticks) /
                         (double)max_u64(last.ticks - first.ticks, 1);
    totals_finish(real.totals, &study->all);
    study->all.objectives = objectives_judge(&real.counted->objectives);
    study->results = results_of_pool(real.counted, NULL);
    pool_free(real.counted);
    unpack_close(&real.unpacking);
    /* Omit the comparison with the rate of leader changes that the scenario gives under "measured".
     * That comparison is only for simulated runs. */
    study->results.rates.given = false;
    free(real.children);
    free(real.polled);
    free(real.seeds);
    return real.end;
}
