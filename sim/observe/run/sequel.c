#include "sim/observe/run/sequel.h"

#include "sim/cluster/faults.h"
#include "sim/observe/run/account.h"
#include "sim/observe/run/steps.h"

struct sequel_plan {
    uint32_t bounded;  /* the ongoing harms on which an expectation sets a time limit */
    uint64_t limit_ns; /* the time at which the extended rerun gives up */
};

/* Returns true if the extended rerun should keep waiting for this harmful condition to end. If an
 * expectation limits the condition's time, wait until it ends. If a leader is missing, wait until
 * liveness can be judged. Otherwise wait until the condition has lasted long enough to be a
 * harm. */
static bool should_await_end_of_harm(const struct run *run, const struct sequel_plan *plan,
                                     enum harm_id id)
{
    const struct account *account = &run->account;
    const struct harm_sign *sign = &account->signs[id];
    uint64_t length_ns = sign->length_ns + account->lasted_on_ns[id];
    if (harms_have(plan->bounded, id))
        return true;
    bool judged = run->liveness.absent || (account->ran_on_ns && run->sequel->liveness.absent);
    if (id == HARM_partitions_down && run->scenario->elector->build && !judged)
        return true;
    return !harms_have(account->expected, id) &&
           (length_ns <= sign->limit_ns || (id == HARM_no_leader && !judged));
}

static bool should_await_end_of_any_harm(const struct run *run, const struct sequel_plan *plan,
                                         uint32_t states)
{
    for (; states; states &= states - 1)
        if (should_await_end_of_harm(run, plan, harms_first_in_table(states)))
            return true;
    return false;
}

/* Returns the ongoing harmful conditions that have lasted longer than a request in flight. */
static uint32_t unusually_long_conditions(const struct account *account)
{
    uint32_t states = 0;
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        if (harms_have(account->open, id) &&
            account->signs[id].length_ns >= account->signs[id].ordinary_ns)
            states |= 1U << id;
    return states;
}

/* Decides how long the extended rerun may last. It runs until all temporary faults have ended. It
 * then continues for the liveness deadline, or for the longest time limit on an ongoing harm if
 * that is longer. */
static struct sequel_plan plan_extra_time(const struct run *run)
{
    const struct cluster_state *cluster = run->cluster;
    const struct fault_query running = {.running = true};
    struct sequel_plan plan = {0};
    uint64_t from_ns = cluster->now_ns, wait_ns = liveness_longest_ns(run->scenario);
    for (uint32_t left = run->account.open; left; left &= left - 1) {
        enum harm_id id = harms_first_in_table(left);
        uint64_t bound_ns = account_largest_bound_ns(run, id);
        plan.bounded |= bound_ns ? 1U << id : 0;
        wait_ns = max_u64(wait_ns, max_u64(bound_ns, run->account.signs[id].limit_ns) + NS_PER_S);
    }
    if (harms_have(run->account.open, HARM_partitions_down) && run->scenario->elector->build)
        wait_ns = max_u64(wait_ns, 2 * partition_election_limit_ns(run->scenario));
    for (const struct deed *deed = NULL; (deed = fault_next(cluster, &running, deed));)
        if (fault_end_ns(deed) < NS_MAX)
            from_ns = max_u64(from_ns, fault_end_ns(deed));
    plan.limit_ns = from_ns + min_u64(wait_ns, SEQUEL_MAX_NS);
    return plan;
}

/* Returns true if this harmful condition still counts as the same outage when it ends and soon
 * returns. */
static bool may_recur(const struct account *account, enum harm_id id)
{
    return harms_have(account->open_at_end, id) && account->signs[id].ordinary_ns == 0;
}

/* Raises limit_ns of the harm clients-unserved during the extra time. The harm covers several
 * client waits, each with its own deadline, and limit_ns reflects the earliest deadline. If the
 * wait with that deadline has ended in time, limit_ns moves to the next deadline. `later` is the
 * harm as detected now. */
static void extend_unserved_limit(struct account *account, const struct harm_sign *later)
{
    struct harm_sign *sign = &account->signs[HARM_clients_unserved];
    if (later->length_ns < account->ran_on_ns || later->length_ns > later->limit_ns ||
        sign->length_ns + account->lasted_on_ns[HARM_clients_unserved] > sign->limit_ns)
        return;
    uint64_t left_ns = later->limit_ns - later->length_ns;
    sign->limit_ns = max_u64(sign->limit_ns, sign->length_ns + account->ran_on_ns + left_ns);
}

/* Updates which of the harmful conditions at the run's end are still going on. If a new leader is
 * lost again at once, the same outage continues. A client's next wait, however, is a new wait. */
static void update_ongoing_conditions(struct run *run, const struct harm_view *view)
{
    struct account *account = &run->account;
    uint64_t after_ns = account->ran_on_ns = view->cluster->now_ns - run->simulated_ns;
    account->open = 0;
    for (uint32_t left = account->open_at_end; left; left &= left - 1) {
        enum harm_id id = harms_first_in_table(left);
        struct harm_sign sign = harm_detect(id, view);
        bool is_back = may_recur(account, id) && sign.ordinary_ns == 0;
        if (!sign.count || (sign.length_ns < after_ns && !is_back))
            continue;
        if (id == HARM_clients_unserved)
            extend_unserved_limit(account, &sign);
        account->open |= 1U << id;
        account->lasted_on_ns[id] = after_ns;
    }
}

/* Returns the harmful conditions that are still going on, or that ended within the last election
 * timeout and may recur. */
static uint32_t ongoing_or_recent_conditions(const struct account *account, uint64_t timeout_ns)
{
    uint32_t states = account->open;
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        if (may_recur(account, id) && account->lasted_on_ns[id] + timeout_ns > account->ran_on_ns)
            states |= 1U << id;
    return states;
}

/* Returns the extended rerun's current time limit. The planned limit is raised if judging liveness
 * takes longer than estimated, as on lossy links or when few nodes can win an election. */
static uint64_t current_rerun_limit_ns(const struct run *run, const struct sequel_plan *plan)
{
    const struct run *sequel = run->sequel;
    uint64_t limit_ns = plan->limit_ns, judged_ns = 0;
    if (harms_have(run->account.open, HARM_no_leader) && sequel->cluster->now_ns >= limit_ns &&
        !sequel->liveness.absent && !liveness_needs(&sequel->liveness, sequel->cluster, &judged_ns))
        limit_ns = max_u64(limit_ns, judged_ns + NS_PER_S);
    if (harms_have(run->account.open, HARM_clients_unserved))
        limit_ns = max_u64(
            limit_ns, run->simulated_ns +
                          min_u64(run->account.signs[HARM_clients_unserved].limit_ns + NS_PER_S,
                                  SEQUEL_MAX_NS));
    return limit_ns;
}

/* Steps the extended rerun until the ongoing harms are decided or its time limit is reached. */
static void run_extra_time(struct run *run, const struct sequel_plan *plan)
{
    struct run *sequel = run->sequel;
    struct account *account = &run->account;
    const struct harm_view view = harm_view_of(sequel->cluster, sequel->measures);
    uint64_t at_ns = run->simulated_ns;
    bool goes_on = true;
    while (goes_on) {
        at_ns += max_u64(view.timeout_ns / 20 + 1, (at_ns - run->simulated_ns) / 50);
        goes_on = run_until(sequel, at_ns);
        if (sequel->cluster->now_ns <= run->simulated_ns)
            return; /* The rerun stopped before it reached the end of the original run. */
        update_ongoing_conditions(run, &view);
        goes_on = goes_on &&
                  should_await_end_of_any_harm(
                      run, plan, ongoing_or_recent_conditions(account, view.timeout_ns)) &&
                  at_ns < current_rerun_limit_ns(run, plan);
    }
}

/* Adds or removes a harm according to the extended rerun. Some harms appear only after the run's
 * end, such as the loss of records that the next leader lacks. */
static void update_harm_after_extra_time(struct run *run, enum harm_id id)
{
    struct account *account = &run->account;
    const struct harm_view view = harm_view_of(run->sequel->cluster, run->sequel->measures);
    struct harm_sign sign = harm_detect(id, &view);
    if (!sign.count) {
        account->harms &= ~(1U << id); /* the nodes that held lost data came back */
    } else if (!harms_have(account->harms, id)) {
        account->harms |= 1U << id;
        account->from_sequel |= 1U << id;
        account->signs[id] = sign;
    }
}

/* Returns the options for rerunning the seed past the run's end. */
struct run_options sequel_options(const struct run *run, uint64_t limit_ns)
{
    struct run_options options = run->sequel_options;
    uint64_t events = run->cluster->popped + SEQUEL_EVENTS_MAX;
    options.run_on_ns = SEQUEL_MAX_NS;
    options.rehearse_ns = limit_ns;
    options.event_limit = options.event_limit ? min_u64(options.event_limit, events) : events;
    return options;
}

bool rerun_with_extra_time(struct run *run)
{
    struct account *account = &run->account;
    /* Also extend a run that `until` stopped if it has objectives: they need each wait's full
     * length. */
    bool for_objective =
        run->end == RUN_UNTIL && run->scenario->objectives.count && !run->scenario->until_failover;
    if (!account->open || (run->end != RUN_DURATION && !for_objective) || !run->may_run_on ||
        harms_have(account->expected, HARM_no_leader))
        return false;
    if (!unusually_long_conditions(account))
        return false;
    const struct sequel_plan plan = plan_extra_time(run);
    if (!should_await_end_of_any_harm(run, &plan, unusually_long_conditions(account)) ||
        (for_objective && !plan.bounded))
        return false;
    const struct run_options options = sequel_options(run, plan.limit_ns);
    if (!run->sequel)
        run->sequel = run_new();
    run_prepare(run->sequel, run->scenario, run->seed, &options);
    run_extra_time(run, &plan);
    run_finish(run->sequel);
    if (!account->ran_on_ns)
        return false;
    update_harm_after_extra_time(run, HARM_data_lost);
    update_harm_after_extra_time(run, HARM_not_survived);
    return true;
}
