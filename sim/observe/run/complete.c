#include "sim/observe/run/complete.h"

#include "sim/cluster/faults.h"
#include "sim/observe/measure/partition_episode.h"
#include "sim/observe/run/sequel.h"
#include "sim/observe/run/steps.h"

/* The numbers of Raft elections (`episodes`) and partition elections that began before the run
 * ended. Both include the elections at startup. */
struct cut_off {
    uint32_t episodes, partitions;
    uint32_t converged; /* partition elections below this index have converged */
};

static bool has_unfinished_failover(struct cut_off *cut, const struct run *later)
{
    if (measures_awaits_leader(later->measures, cut->episodes))
        return true;
    const struct partition_episode *partitions;
    uint32_t count = cut->partitions ? measures_partitions(later->measures, &partitions) : 0;
    for (; cut->converged < cut->partitions && cut->converged < count; cut->converged++)
        if (partition_is_unconverged(&partitions[cut->converged]))
            return true;
    return false;
}

/* Returns the time at which to stop waiting for unfinished failovers. The wait starts at the last
 * fault or failover, and lasts as long as an ordinary failover. If there is no leader, the liveness
 * deadline is added. The result is never before the scenario's `duration`, even if `until` stopped
 * the run earlier. */
static uint64_t completion_limit_ns(const struct cut_off *cut, const struct run *later)
{
    const struct scenario *scenario = later->scenario;
    const struct harm_view view = harm_view_of(later->cluster, later->measures);
    const struct episode *episodes;
    const struct partition_episode *partitions;
    uint32_t count = measures_episodes(later->measures, &episodes);
    const struct episode *last = &episodes[min_u64(count, cut->episodes) - 1];
    bool open = last->outcome == OUTCOME_OPEN;
    uint64_t from_ns = open ? last->begin_ns : last->end_ns;
    if (cut->partitions && measures_partitions(later->measures, &partitions) >= cut->partitions)
        from_ns = max_u64(from_ns, partitions[cut->partitions - 1].begin_ns);
    const struct fault_query any = {0};
    for (const struct deed *deed = NULL; (deed = fault_next(later->cluster, &any, deed));)
        from_ns =
            max_u64(from_ns, fault_end_ns(deed) < NS_MAX ? fault_end_ns(deed) : deed->began_ns);
    uint64_t wait_ns =
        harm_failover_ns(&view, cut->partitions > 0) + (open ? liveness_longest_ns(scenario) : 0);
    return max_u64(from_ns + min_u64(wait_ns, SEQUEL_MAX_NS),
                   scenario->duration_given ? scenario->duration_ns : 0);
}

static bool needs_more_time(struct cut_off *cut, const struct run *later)
{
    return has_unfinished_failover(cut, later) &&
           later->cluster->now_ns < completion_limit_ns(cut, later);
}

/* Runs until the unfinished failovers have ended or the time limit is reached. New faults extend
 * the limit, so it is recalculated whenever it is reached. */
static void run_until_complete(struct cut_off *cut, struct run *later, uint64_t until_ns)
{
    while (run_step(later) && has_unfinished_failover(cut, later))
        if (later->cluster->now_ns >= until_ns &&
            later->cluster->now_ns >= (until_ns = completion_limit_ns(cut, later)))
            return;
}

/* Returns true if the run itself can continue instead of being replayed. A replay is needed in
 * three cases: a sweep will read the run's windows or harms later; the run has topics, whose logs
 * are closed at its end; or it uses a user's library, which needs a trial run first
 * (sim/backends/guard.h). */
static bool can_resume(const struct run *run)
{
    const struct scenario *scenario = run->scenario;
    bool read_later =
        scenario->sweep_expect.count && (run->account.harms || scenario->window_count);
    return run->end == RUN_UNTIL && !read_later && !scenario->layout.partition_count &&
           !scenario->nodes[1].backend.build;
}

static bool finish_cut_off_failovers(struct run *run, bool in_place)
{
    const struct episode *episodes;
    const struct partition_episode *partitions;
    bool live = run->sequel_options.driver != NULL;
    if (run->completed)
        return false;
    run->completed = true;
    if ((run->end != RUN_UNTIL && (run->end != RUN_DURATION || live)) ||
        run->account.expected & (HARM_BIT(no_leader) | HARM_BIT(partitions_down)))
        return false;
    struct cut_off cut = {measures_episodes(run->measures, &episodes),
                          measures_partitions(run->measures, &partitions), 0};
    if (!has_unfinished_failover(&cut, run))
        return false;
    uint64_t until_ns = completion_limit_ns(&cut, run);
    if (until_ns <= run->simulated_ns)
        return false;
    measures_begin_completion(run->measures);
    const struct run_options options = sequel_options(run, until_ns);
    struct cut_off in_sequel = cut;
    struct run *later = run;
    if (live) {
        later = NULL;
    } else if (run->account.ran_on_ns && !needs_more_time(&in_sequel, run->sequel)) {
        later = run->sequel;
    } else if (in_place && can_resume(run)) {
        run_resume(run, &options);
        run_until_complete(&cut, run, until_ns);
        run->end = RUN_UNTIL;
    } else {
        later = run->replay = run->replay ? run->replay : run_new();
        run_prepare(later, run->scenario, run->seed, &options);
        if (!run->cluster->popped || run_events(later, run->cluster->popped - 1))
            run_until_complete(&cut, later, until_ns);
        run_finish(later);
    }
    measures_complete(run->measures, later ? later->measures : NULL);
    return true;
}

/* Simulates past the run's end to finish the failovers that were cut off. Returns false if there
 * were none, if this run gets no extra time for them, or if it was already completed. */
bool run_complete(struct run *run)
{
    return finish_cut_off_failovers(run, false);
}

/* Finishes any cut-off failover, if possible by resuming this run instead of replaying its seed. */
void run_complete_in_place(struct run *run)
{
    finish_cut_off_failovers(run, true);
}
