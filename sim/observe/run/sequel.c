#include "sim/observe/run/sequel.h"

#include "sim/cluster/faults.h"
#include "sim/observe/run/account.h"
#include "sim/observe/run/steps.h"

struct question {
    uint32_t bounded;  /* open states that an expectation bounds */
    uint64_t limit_ns; /* up to when to wait for an answer */
};

/* Is it worth waiting longer for the end of this state? A leader is waited for until liveness can
 * be judged, a bounded time for its true length, anything else until it is long. */
static bool is_awaited(const struct run *run, const struct question *question, enum harm_id id)
{
    const struct account *account = &run->account;
    const struct harm_sign *sign = &account->signs[id];
    uint64_t length_ns = sign->length_ns + account->lasted_on_ns[id];
    if (harms_have(question->bounded, id))
        return true;
    bool judged = run->liveness.absent || (account->ran_on_ns && run->sequel->liveness.absent);
    if (id == HARM_partitions_down && run->scenario->elector->build && !judged)
        return true;
    return !harms_have(account->expected, id) &&
           (length_ns <= sign->limit_ns || (id == HARM_no_leader && !judged));
}

static bool awaits_any(const struct run *run, const struct question *question, uint32_t states)
{
    for (; states; states &= states - 1)
        if (is_awaited(run, question, harms_first_in_table(states)))
            return true;
    return false;
}

/* The open states that are more than a request in flight. */
static uint32_t unusual(const struct account *account)
{
    uint32_t states = 0;
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        if (harms_have(account->open, id) &&
            account->signs[id].length_ns >= account->signs[id].ordinary_ns)
            states |= 1U << id;
    return states;
}

/* Faults that are planned to end are waited for; then comes the longest wait for a leader that
 * liveness allows, or the largest bound. */
static struct question question_of(const struct run *run)
{
    const struct cluster_state *cluster = run->cluster;
    const struct fault_query running = {.running = true};
    struct question question = {0};
    uint64_t from_ns = cluster->now_ns, wait_ns = liveness_longest_ns(run->scenario);
    for (uint32_t left = run->account.open; left; left &= left - 1) {
        enum harm_id id = harms_first_in_table(left);
        uint64_t bound_ns = account_largest_bound_ns(run, id);
        question.bounded |= bound_ns ? 1U << id : 0;
        wait_ns = max_u64(wait_ns, max_u64(bound_ns, run->account.signs[id].limit_ns) + NS_PER_S);
    }
    if (harms_have(run->account.open, HARM_partitions_down) && run->scenario->elector->build)
        wait_ns = max_u64(wait_ns, 2 * partition_patience_ns(run->scenario));
    for (const struct deed *deed = NULL; (deed = fault_next(cluster, &running, deed));)
        if (fault_end_ns(deed) < NS_MAX)
            from_ns = max_u64(from_ns, fault_end_ns(deed));
    question.limit_ns = from_ns + min_u64(wait_ns, SEQUEL_MAX_NS);
    return question;
}

static bool may_come_back(const struct account *account, enum harm_id id)
{
    return harms_have(account->open_at_end, id) && account->signs[id].ordinary_ns == 0;
}

/* Several waits make up clients-unserved, each with its own limit. If the most urgent one has ended
 * in time, the limit of those that remain applies. */
static void renew_limit(struct account *account, const struct harm_sign *later)
{
    struct harm_sign *sign = &account->signs[HARM_clients_unserved];
    if (later->length_ns < account->ran_on_ns || later->length_ns > later->limit_ns ||
        sign->length_ns + account->lasted_on_ns[HARM_clients_unserved] > sign->limit_ns)
        return;
    uint64_t left_ns = later->limit_ns - later->length_ns;
    sign->limit_ns = max_u64(sign->limit_ns, sign->length_ns + account->ran_on_ns + left_ns);
}

/* Notes which of the states that were open at the run's end still are. A leader that is lost again
 * at once has not ended its outage; but a client's next wait is another one. */
static void look(struct run *run, const struct harm_view *view)
{
    struct account *account = &run->account;
    uint64_t after_ns = account->ran_on_ns = view->cluster->now_ns - run->simulated_ns;
    account->open = 0;
    for (uint32_t left = account->open_at_end; left; left &= left - 1) {
        enum harm_id id = harms_first_in_table(left);
        struct harm_sign sign = harm_look(id, view);
        bool is_back = may_come_back(account, id) && sign.ordinary_ns == 0;
        if (!sign.count || (sign.length_ns < after_ns && !is_back))
            continue;
        if (id == HARM_clients_unserved)
            renew_limit(account, &sign);
        account->open |= 1U << id;
        account->lasted_on_ns[id] = after_ns;
    }
}

/* Those that are open, or ended less than an election timeout ago and so may come back. */
static uint32_t unsettled(const struct account *account, uint64_t timeout_ns)
{
    uint32_t states = account->open;
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        if (may_come_back(account, id) &&
            account->lasted_on_ns[id] + timeout_ns > account->ran_on_ns)
            states |= 1U << id;
    return states;
}

/* Liveness may need longer than was foreseen: on lossy links, or where few nodes can win. */
static uint64_t limit_now_ns(const struct run *run, const struct question *question)
{
    const struct run *sequel = run->sequel;
    uint64_t limit_ns = question->limit_ns, judged_ns = 0;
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

static void run_on(struct run *run, const struct question *question)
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
            return; /* out of events before the run's own end */
        look(run, &view);
        goes_on = goes_on && awaits_any(run, question, unsettled(account, view.timeout_ns)) &&
                  at_ns < limit_now_ns(run, question);
    }
}

/* What had not happened by the run's end may follow from it, as records that a new leader lacks. */
static void take_harm(struct run *run, enum harm_id id)
{
    struct account *account = &run->account;
    const struct harm_view view = harm_view_of(run->sequel->cluster, run->sequel->measures);
    struct harm_sign sign = harm_look(id, &view);
    if (!sign.count) {
        account->harms &= ~(1U << id); /* the nodes that held lost data came back */
    } else if (!harms_have(account->harms, id)) {
        account->harms |= 1U << id;
        account->from_sequel |= 1U << id;
        account->signs[id] = sign;
    }
}

struct run_options sequel_options(const struct run *run, uint64_t limit_ns)
{
    struct run_options options = run->sequel_options;
    uint64_t events = run->cluster->popped + SEQUEL_EVENTS_MAX;
    options.run_on_ns = SEQUEL_MAX_NS;
    options.rehearse_ns = limit_ns;
    options.event_limit = options.event_limit ? min_u64(options.event_limit, events) : events;
    return options;
}

bool sequel_run(struct run *run)
{
    struct account *account = &run->account;
    /* An objective needs the full length of a wait that `until` cut off. */
    bool for_objective =
        run->end == RUN_UNTIL && run->scenario->objectives.count && !run->scenario->until_failover;
    if (!account->open || (run->end != RUN_DURATION && !for_objective) || !run->may_run_on ||
        harms_have(account->expected, HARM_no_leader))
        return false;
    if (!unusual(account))
        return false;
    const struct question question = question_of(run);
    if (!awaits_any(run, &question, unusual(account)) || (for_objective && !question.bounded))
        return false;
    const struct run_options options = sequel_options(run, question.limit_ns);
    if (!run->sequel)
        run->sequel = run_new();
    run_prepare(run->sequel, run->scenario, run->seed, &options);
    run_on(run, &question);
    run_finish(run->sequel);
    if (!account->ran_on_ns)
        return false;
    take_harm(run, HARM_data_lost);
    take_harm(run, HARM_not_survived);
    return true;
}
