#include "sim/observe/run/complete.h"

#include "sim/cluster/faults.h"
#include "sim/observe/measure/partition_episode.h"
#include "sim/observe/run/sequel.h"
#include "sim/observe/run/steps.h"

/* The elections that began before the original run ended, including those at startup. Only these
 * are awaited when the simulation is continued. A partition's failover may be noticed only later,
 * when the controller replaces a leader that was cut off before the end. */
struct begun_elections {
    uint64_t end_ns;           /* of the original run */
    uint32_t raft, partitions; /* the elections that the original run noticed */
    uint32_t expected;  /* the continued run will notice at least this many partition elections */
    uint32_t converged; /* awaited partition elections below this index have converged */
    uint32_t recovered; /* partitions below this number are not down since the original run */
};

/* Counts the elections of a finished run. If it was already continued to see a wait end, that
 * continuation may have shown more partition failovers that began before the end. */
static struct begun_elections count_begun_elections(const struct run *run)
{
    const struct episode *elections;
    const struct partition_episode *partitions;
    struct begun_elections begun = {.end_ns = measures_end_ns(run->measures),
                                    .raft = measures_episodes(run->measures, &elections),
                                    .partitions = measures_partitions(run->measures, &partitions)};
    uint32_t count =
        run->account.ran_on_ns ? measures_partitions(run->sequel->measures, &partitions) : 0;
    for (uint32_t i = begun.partitions; i < count; i++)
        if (partitions[i].begin_ns < begun.end_ns)
            begun.expected = i + 1;
    return begun;
}

/* Returns true if a partition that was down when the original run ended is still down. */
static bool is_partition_still_down(struct begun_elections *begun, const struct run *continued)
{
    const struct partition_episodes *all = measures_state(continued->measures, &family_partitions);
    for (; begun->recovered < all->partition_count; begun->recovered++) {
        const struct partition_gap *gap = partition_open_gap(all, begun->recovered);
        if (gap && gap->from_ns < begun->end_ns)
            return true;
    }
    return false;
}

/* Returns true if a Raft or partition failover that belongs to the original run is still unfinished
 * in `continued`. Advances the positions in `begun` past the finished ones. */
static bool has_unfinished_failover(struct begun_elections *begun, const struct run *continued)
{
    if (measures_awaits_leader(continued->measures, begun->raft))
        return true;
    if (!begun->partitions)
        return false;
    const struct partition_episode *partitions;
    uint32_t count = measures_partitions(continued->measures, &partitions);
    for (; begun->converged < count; begun->converged++) {
        const struct partition_episode *one = &partitions[begun->converged];
        if (partition_is_unconverged(one) &&
            (begun->converged < begun->partitions || one->begin_ns < begun->end_ns))
            return true;
    }
    return count < begun->expected || is_partition_still_down(begun, continued);
}

/* Returns the time at which to stop waiting for unfinished failovers. It is the sum of:
 * - the time of the last fault or failover;
 * - the time allowed for an ordinary failover: a few election timeouts, plus the time to expire a
 *   broker's session if there are partitions;
 * - if there is no leader, the time within which liveness requires one.
 * The result is never before the scenario's `duration`, even if `until` ended the run earlier. */
static uint64_t completion_limit_ns(const struct begun_elections *begun,
                                    const struct run *continued)
{
    const struct scenario *scenario = continued->scenario;
    const struct harm_view view = harm_view_of(continued->cluster, continued->measures);
    const struct episode *elections;
    const struct partition_episode *partitions;
    uint32_t count = measures_episodes(continued->measures, &elections);
    const struct episode *last = &elections[min_u64(count, begun->raft) - 1];
    bool open = last->outcome == OUTCOME_OPEN;
    uint64_t from_ns = open ? last->begin_ns : last->end_ns;
    if (begun->partitions &&
        measures_partitions(continued->measures, &partitions) >= begun->partitions)
        from_ns = max_u64(from_ns, partitions[begun->partitions - 1].begin_ns);
    const struct fault_query any = {0};
    for (const struct deed *fault = NULL; (fault = fault_next(continued->cluster, &any, fault));)
        from_ns =
            max_u64(from_ns, fault_end_ns(fault) < NS_MAX ? fault_end_ns(fault) : fault->began_ns);
    uint64_t wait_ns = ordinary_failover_max_ns(&view, begun->partitions > 0) +
                       (open ? liveness_longest_ns(scenario) : 0);
    return max_u64(from_ns + min_u64(wait_ns, CONTINUATION_MAX_NS),
                   scenario->duration_given ? scenario->duration_ns : 0);
}

/* Returns true if a failover of the original run is still unfinished in `continued`, which
 * simulates past that run's end, and the time limit has not been reached. */
static bool should_keep_awaiting_failover(struct begun_elections *begun,
                                          const struct run *continued)
{
    return has_unfinished_failover(begun, continued) &&
           continued->cluster->now_ns < completion_limit_ns(begun, continued);
}

/* Runs until the unfinished failovers have ended or the time limit is reached. New faults extend
 * the limit, so it is recalculated whenever it is reached. */
static void run_until_complete(struct begun_elections *begun, struct run *continued,
                               uint64_t until_ns)
{
    while (run_step(continued) && has_unfinished_failover(begun, continued))
        if (continued->cluster->now_ns >= until_ns &&
            continued->cluster->now_ns >= (until_ns = completion_limit_ns(begun, continued)))
            return;
}

/* Returns true if the failovers can be finished by resuming this run, which `until` must have
 * stopped. Otherwise the seed is replayed in a second run. A replay is also needed if:
 * - a sweep will read this run's harms or time windows later, so its state must not change;
 * - the run has topics, whose logs are closed at its end;
 * - the run uses a user's library, which may first have to be tried in a forked process in case it
 *   crashes (sim/backends/guard.h). */
static bool can_resume(const struct run *run)
{
    const struct scenario *scenario = run->scenario;
    bool read_later =
        scenario->sweep_expect.count && (run->account.harms || scenario->window_count);
    return run->end == RUN_UNTIL && !read_later && !scenario->layout.partition_count &&
           !scenario->nodes[1].backend.build;
}

/* Finishes the failovers that were in progress at the end of the run, and updates their metrics.
 * Returns false if it did not update them. With `in_place`, this run may be resumed instead of
 * replayed. */
static bool finish_ongoing_failovers(struct run *run, bool in_place)
{
    bool live = run->sequel_options.driver != NULL;
    if (run->completed)
        return false;
    run->completed = true;
    if ((run->end != RUN_UNTIL && (run->end != RUN_DURATION || live)) ||
        run->account.expected & (HARM_BIT(no_leader) | HARM_BIT(partitions_down)))
        return false;
    struct begun_elections begun = count_begun_elections(run);
    if (!has_unfinished_failover(&begun, run))
        return false;
    uint64_t until_ns = completion_limit_ns(&begun, run);
    if (until_ns <= run->simulated_ns)
        return false;
    measures_begin_completion(run->measures);
    const struct run_options options = sequel_options(run, until_ns);
    struct begun_elections begun_copy = begun;
    struct run *continued = run;
    if (live) {
        continued = NULL;
    } else if (run->account.ran_on_ns && !should_keep_awaiting_failover(&begun_copy, run->sequel)) {
        continued = run->sequel;
    } else if (in_place && can_resume(run)) {
        run_resume(run, &options);
        run_until_complete(&begun, run, until_ns);
        run->end = RUN_UNTIL;
    } else {
        continued = run->replay = run->replay ? run->replay : run_new();
        run_prepare(continued, run->scenario, run->seed, &options);
        if (!run->cluster->popped || run_events(continued, run->cluster->popped - 1))
            run_until_complete(&begun, continued, until_ns);
        run_finish(continued);
    }
    measures_complete(run->measures, continued ? continued->measures : NULL);
    return true;
}

bool run_complete(struct run *run)
{
    return finish_ongoing_failovers(run, false);
}

void run_complete_in_place(struct run *run)
{
    finish_ongoing_failovers(run, true);
}
