#include "sim/observe/run/sequel.h"

#include "sim/cluster/faults.h"
#include "sim/observe/run/account.h"
#include "sim/observe/run/steps.h"

/* Says how long to continue a run past its end to see how an outage ends. */
struct continuation_plan {
    uint32_t bounded;  /* bit mask of the ongoing harms whose duration the scenario limits */
    uint64_t limit_ns; /* the time at which to stop waiting for the harms to end */
};

/* Returns true if the simulation should continue past the run's end to see this condition end. The
 * first case that applies decides:
 * - If the scenario limits its duration, as with "leaderless_ms": "<= 10s", wait until it ends.
 * - If a user's elector has left a partition without a leader, wait until liveness is violated.
 * - If the scenario expects the harm, do not wait.
 * - If the Raft leader is missing, wait until liveness is violated.
 * - Otherwise wait until the condition has lasted long enough to be a harm. */
static bool should_continue_for_harm(const struct run *run, const struct continuation_plan *plan,
                                     enum harm_id id)
{
    const struct account *account = &run->account;
    const struct harm_sign *result = &account->signs[id];
    uint64_t length_ns = result->length_ns + account->lasted_on_ns[id];
    if (harms_have(plan->bounded, id))
        return true;
    bool judged = run->liveness.absent || (account->ran_on_ns && run->sequel->liveness.absent);
    if (id == HARM_partitions_down && run->scenario->elector->build && !judged)
        return true;
    return !harms_have(account->expected, id) &&
           (length_ns <= result->limit_ns || (id == HARM_no_leader && !judged));
}

/* Returns true if the simulation should continue for any condition in the bit mask `states`. */
static bool should_continue_for_any_harm(const struct run *run,
                                         const struct continuation_plan *plan, uint32_t states)
{
    for (; states; states &= states - 1)
        if (should_continue_for_harm(run, plan, harms_first_in_table(states)))
            return true;
    return false;
}

/* Returns a bit mask of the ongoing conditions, such as no-leader, that are not too short to
 * matter. A client that merely has a request in flight, for example, is left out. */
static uint32_t unusually_long_conditions(const struct account *account)
{
    uint32_t states = 0;
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        if (harms_have(account->open, id) &&
            account->signs[id].length_ns >= account->signs[id].ordinary_ns)
            states |= 1U << id;
    return states;
}

/* Decides how long the simulation may continue past the run's end. It may run until all temporary
 * faults have ended, and then for the time within which liveness requires a leader. If an ongoing
 * harm has a longer time limit, that limit is used instead. */
static struct continuation_plan plan_continuation(const struct run *run)
{
    const struct cluster_state *cluster = run->cluster;
    const struct fault_query running = {.running = true};
    struct continuation_plan plan = {0};
    uint64_t from_ns = cluster->now_ns, wait_ns = liveness_longest_ns(run->scenario);
    for (uint32_t left = run->account.open; left; left &= left - 1) {
        enum harm_id id = harms_first_in_table(left);
        uint64_t bound_ns = longest_allowed_harm_duration_ns(run, id);
        plan.bounded |= bound_ns ? 1U << id : 0;
        wait_ns = max_u64(wait_ns, max_u64(bound_ns, run->account.signs[id].limit_ns) + NS_PER_S);
    }
    if (harms_have(run->account.open, HARM_partitions_down) && run->scenario->elector->build)
        wait_ns = max_u64(wait_ns, 2 * partition_election_limit_ns(run->scenario));
    for (const struct deed *fault = NULL; (fault = fault_next(cluster, &running, fault));)
        if (fault_end_ns(fault) < NS_MAX)
            from_ns = max_u64(from_ns, fault_end_ns(fault));
    plan.limit_ns = from_ns + min_u64(wait_ns, CONTINUATION_MAX_NS);
    return plan;
}

/* Returns true if a quick return of this condition counts as part of the same outage. An example is
 * a new leader that is lost again at once. */
static bool is_recurrence_the_same_outage(const struct account *account, enum harm_id id)
{
    return harms_have(account->open_at_end, id) && account->signs[id].ordinary_ns == 0;
}

/* Allows the harm clients-unserved more time, while the simulation continues past the run's end.
 * Several clients may be waiting, each with its own deadline, and the harm's limit_ns reflects the
 * earliest. Once that client has been served in time, the next client's deadline applies instead.
 * `later` is the harm as detected now. */
static void extend_unserved_limit(struct account *account, const struct harm_sign *later)
{
    struct harm_sign *result = &account->signs[HARM_clients_unserved];
    if (later->length_ns < account->ran_on_ns || later->length_ns > later->limit_ns ||
        result->length_ns + account->lasted_on_ns[HARM_clients_unserved] > result->limit_ns)
        return;
    uint64_t left_ns = later->limit_ns - later->length_ns;
    result->limit_ns = max_u64(result->limit_ns, result->length_ns + account->ran_on_ns + left_ns);
}

/* Called while the simulation continues past the run's end. Checks which of the conditions found at
 * that end, such as a missing leader, are still going on. If a new leader is lost again at once,
 * the same outage continues. A client's next wait, however, is a new wait. */
static void update_ongoing_conditions(struct run *run, const struct harm_view *view)
{
    struct account *account = &run->account;
    uint64_t after_ns = account->ran_on_ns = view->cluster->now_ns - run->simulated_ns;
    account->open = 0;
    for (uint32_t left = account->open_at_end; left; left &= left - 1) {
        enum harm_id id = harms_first_in_table(left);
        struct harm_sign result = harm_detect(id, view);
        bool is_back = is_recurrence_the_same_outage(account, id) && result.ordinary_ns == 0;
        if (!result.count || (result.length_ns < after_ns && !is_back))
            continue;
        if (id == HARM_clients_unserved)
            extend_unserved_limit(account, &result);
        account->open |= 1U << id;
        account->lasted_on_ns[id] = after_ns;
    }
}

/* Returns a bit mask of the conditions, such as no-leader, that are still going on. It includes
 * those that ended within the last election timeout, if their return would count as the same
 * outage. */
static uint32_t ongoing_or_recent_conditions(const struct account *account, uint64_t timeout_ns)
{
    uint32_t states = account->open;
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        if (is_recurrence_the_same_outage(account, id) &&
            account->lasted_on_ns[id] + timeout_ns > account->ran_on_ns)
            states |= 1U << id;
    return states;
}

/* Returns the time at which to stop simulating past the run's end. That is the planned limit,
 * raised in two cases. Without a leader, liveness may allow more time than was estimated, as on
 * lossy links or when few nodes can win an election. And waiting clients get their full time
 * limit. */
static uint64_t continuation_limit_ns(const struct run *run, const struct continuation_plan *plan)
{
    const struct run *continued = run->sequel;
    uint64_t limit_ns = plan->limit_ns, judged_ns = 0;
    if (harms_have(run->account.open, HARM_no_leader) && continued->cluster->now_ns >= limit_ns &&
        !continued->liveness.absent &&
        !liveness_needs(&continued->liveness, continued->cluster, &judged_ns))
        limit_ns = max_u64(limit_ns, judged_ns + NS_PER_S);
    if (harms_have(run->account.open, HARM_clients_unserved))
        limit_ns = max_u64(
            limit_ns, run->simulated_ns +
                          min_u64(run->account.signs[HARM_clients_unserved].limit_ns + NS_PER_S,
                                  CONTINUATION_MAX_NS));
    return limit_ns;
}

/* Simulates past the run's end, in small steps. Stops when no ongoing condition, such as a missing
 * leader, is worth waiting for any longer, or when the time limit is reached. */
static void simulate_past_run_end(struct run *run, const struct continuation_plan *plan)
{
    struct run *continued = run->sequel;
    struct account *account = &run->account;
    const struct harm_view view = harm_view_of(continued->cluster, continued->measures);
    uint64_t at_ns = run->simulated_ns;
    bool goes_on = true;
    while (goes_on) {
        at_ns += max_u64(view.timeout_ns / 20 + 1, (at_ns - run->simulated_ns) / 50);
        goes_on = run_until(continued, at_ns);
        if (continued->cluster->now_ns <= run->simulated_ns)
            return; /* The rerun stopped before it reached the end of the original run. */
        update_ongoing_conditions(run, &view);
        goes_on = goes_on &&
                  should_continue_for_any_harm(
                      run, plan, ongoing_or_recent_conditions(account, view.timeout_ns)) &&
                  at_ns < continuation_limit_ns(run, plan);
    }
}

/* Checks for harm `id` again after simulating past the run's end, and adds or removes it. Some
 * harms appear only after the run's end, such as the loss of records that the next leader lacks. */
static void recheck_harm_after_run_end(struct run *run, enum harm_id id)
{
    struct account *account = &run->account;
    const struct harm_view view = harm_view_of(run->sequel->cluster, run->sequel->measures);
    struct harm_sign result = harm_detect(id, &view);
    if (!result.count) {
        /* for example, the nodes with the only copy of data came back */
        account->harms &= ~(1U << id);
    } else if (!harms_have(account->harms, id)) {
        account->harms |= 1U << id;
        account->from_sequel |= 1U << id;
        account->signs[id] = result;
    }
}

struct run_options sequel_options(const struct run *run, uint64_t limit_ns)
{
    struct run_options options = run->sequel_options;
    uint64_t events = run->cluster->popped + CONTINUATION_EVENTS_MAX;
    options.run_on_ns = CONTINUATION_MAX_NS;
    options.rehearsal_end_ns = limit_ns;
    options.event_limit = options.event_limit ? min_u64(options.event_limit, events) : events;
    return options;
}

bool rerun_with_extra_time(struct run *run)
{
    struct account *account = &run->account;
    /* Normally only a run that reached its duration is continued. A run that the scenario's `until`
     * condition stopped is continued too if there are objectives, which need each wait's full
     * length. */
    bool for_objective =
        run->end == RUN_UNTIL && run->scenario->objectives.count && !run->scenario->until_failover;
    if (!account->open || (run->end != RUN_DURATION && !for_objective) || !run->may_run_on ||
        harms_have(account->expected, HARM_no_leader))
        return false;
    if (!unusually_long_conditions(account))
        return false;
    const struct continuation_plan plan = plan_continuation(run);
    if (!should_continue_for_any_harm(run, &plan, unusually_long_conditions(account)) ||
        (for_objective && !plan.bounded))
        return false;
    const struct run_options options = sequel_options(run, plan.limit_ns);
    if (!run->sequel)
        run->sequel = run_new();
    run_prepare(run->sequel, run->scenario, run->seed, &options);
    simulate_past_run_end(run, &plan);
    run_finish(run->sequel);
    if (!account->ran_on_ns)
        return false;
    recheck_harm_after_run_end(run, HARM_data_lost);
    recheck_harm_after_run_end(run, HARM_not_survived);
    return true;
}
