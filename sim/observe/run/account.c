#include "sim/observe/run/account.h"

#include <string.h>

#include "sim/observe/harms/outages.h"
#include "sim/observe/run/expectation.h"

/* ---- which harms the scenario expects ---- */

static bool is_upper_bound(const struct bound *bound)
{
    return bound->op == BOUND_LE || bound->op == BOUND_LT;
}

static bool lists_metric_of(const char *list, const struct expectation *expectation)
{
    return metric_list_contains(list, expectation->metric) ||
           metric_list_contains(list, expectation->text);
}

bool bound_limits_harm_time(enum harm_id id, const struct expectation *expectation,
                            const struct bound *bound)
{
    const struct harm *harm = harm_at(id);
    return harm->kind == HARM_STATE && bound->time && is_upper_bound(bound) &&
           lists_metric_of(harm->counts_in, expectation);
}

/* Returns true if more time could increase the metric. A phase may have ended although its episode
 * has not. */
static bool may_grow(const struct run *run, const struct expectation *expectation)
{
    struct metric_ref ref;
    const char *statistic;
    bool known = expectation_resolve(expectation, &ref, &statistic);
    must(known);
    return ref.metric->kind == METRIC_RUN ||
           measure_samples(run->measures, &ref, expectation->window).unended > 0;
}

uint64_t account_largest_bound_ns(const struct run *run, enum harm_id id)
{
    const struct scenario *scenario = run->scenario;
    const struct expectations *const lists[] = {&scenario->expect, &scenario->sweep_expect,
                                                &scenario->objectives};
    double largest_ms = 0;
    for (size_t list = 0; list < countof(lists); list++)
        for (uint32_t i = 0; i < lists[list]->count; i++) {
            const struct expectation *expectation = &lists[list]->items[i];
            for (uint32_t b = 0; b < expectation->bound_count; b++)
                if (bound_limits_harm_time(id, expectation, &expectation->bounds[b]) &&
                    expectation->bounds[b].number > largest_ms && may_grow(run, expectation))
                    largest_ms = expectation->bounds[b].number;
        }
    return largest_ms * NS_PER_MS < (double)NS_MAX ? (uint64_t)(largest_ms * NS_PER_MS) : NS_MAX;
}

/* Returns true if the expectation is on the harm's own metric, which covers all of the harm. */
static bool is_own_metric(enum harm_id id, const struct expectation *expectation)
{
    return strcmp(harm_at(id)->metric, expectation->text) == 0;
}

/* Returns how much the harm adds to the bounded metric: its length in ms, or its count. */
static double harm_contribution(const struct harm_sign *sign, const struct bound *bound)
{
    return bound->time ? (double)sign->length_ns / (double)NS_PER_MS : (double)sign->count;
}

static bool word_matches(const char *word, const struct expectation *expectation)
{
    size_t key = strlen(expectation->metric);
    if (!word || strncmp(word, expectation->metric, key) != 0 || word[key] != '=')
        return false;
    const char *value = &word[key + 1];
    return strncmp(value, expectation->word, strlen(value)) == 0;
}

/* Returns true if the lower bound really requires the harm. A bound that a healthy cluster meets
 * too, such as "leaders.count": ">= 1", does not. Nor does a range require a state to persist at
 * the end, because its upper bound says that the state ends. */
static bool bound_exceeds_normal(enum harm_id id, const struct harm_sign *sign,
                                 const struct expectation_result *finding)
{
    const struct expectation *expectation = finding->expectation;
    bool is_share =
        !finding->bound->time && finding->bound->number > 0 && finding->bound->number < 1;
    if ((harm_at(id)->kind == HARM_STATE || is_share) && is_own_metric(id, expectation))
        return true;
    for (uint32_t i = 0; i < expectation->bound_count; i++)
        if (bound_limits_harm_time(id, expectation, &expectation->bounds[i]))
            return false;
    return finding->bound->number >=
           (finding->bound->time ? value_ms(sign->limit_ns).number : (double)sign->limit_count);
}

/* Returns true if the finding, which was met, could be met only with the harm. */
static bool finding_requires_harm(const struct run *run, enum harm_id id,
                                  const struct expectation_result *finding)
{
    const struct admissions *by = &harm_at(id)->admitted_by;
    const struct expectation *expectation = finding->expectation;
    const struct bound *bound = finding->bound;
    if (!bound)
        return word_matches(by->word, expectation);
    bool ends_earlier =
        expectation->window > 0 && run->scenario->windows[expectation->window - 1].to_ns <
                                       run->simulated_ns - run->account.signs[id].length_ns;
    if (harm_at(id)->kind == HARM_STATE && ends_earlier)
        return false;
    if (bound->op == BOUND_NULL)
        return lists_metric_of(by->null, expectation) && finding->unended;
    if (lists_metric_of(by->zero, expectation) && !bound_holds(bound, value_of(1)) &&
        !(finding->got.number > 0))
        return true;
    if (lists_metric_of(by->low, expectation) && !bound_holds(bound, value_of(1)))
        return true;
    double without = finding->got.number - harm_contribution(&run->account.signs[id], bound);
    return lists_metric_of(by->high, expectation) && !is_upper_bound(bound) &&
           !bound_holds(bound, value_of(without > 0 ? without : 0)) &&
           bound_exceeds_normal(id, &run->account.signs[id], finding);
}

/* Returns true if the finding, which was met, is an upper bound that measured the whole harm. Two
 * metrics of one outage differ slightly, so if the bound exceeds the harm, half of it is enough. */
static bool finding_tolerates_harm(const struct run *run, enum harm_id id,
                                   const struct expectation_result *finding)
{
    const double rounding_ms = 1e-3;
    struct harm_sign whole = run->account.signs[id];
    whole.length_ns += run->account.lasted_on_ns[id];
    if (!finding->bound || !is_upper_bound(finding->bound) || finding->at_least ||
        harms_have(run->account.open, id) ||
        !(lists_metric_of(harm_at(id)->counts_in, finding->expectation) ||
          lists_metric_of(harm_at(id)->admitted_by.limit, finding->expectation)))
        return false;
    double share = harm_contribution(&whole, finding->bound),
           seen = finding->got.number + rounding_ms;
    return (!finding->bound->time && is_own_metric(id, finding->expectation)) || seen >= share ||
           (finding->bound->number >= share && seen >= share / 2);
}

static uint32_t named_harms(const struct scenario *scenario)
{
    uint32_t named = 0;
    for (uint32_t i = 0; i < scenario->expected_harms.count; i++)
        named |= harms_read(scenario->expected_harms.items[i].name);
    /* With shorter timeouts, the same outage also counts as long. */
    if (harms_have(named, HARM_not_survived))
        named |= HARM_BIT(long_outage) | HARM_BIT(client_outage);
    return named | (harms_implied(named) & OUTAGE_DETAILS);
}

/* Returns the subset of `harms` that the scenario expects, including those that an expected harm
 * implies. */
static uint32_t expected_harms_among(const struct run *run, uint32_t harms)
{
    uint32_t expected = harms & named_harms(run->scenario);
    for (uint32_t left = harms; left; left &= left - 1) {
        enum harm_id id = harms_first_in_table(left);
        for (uint32_t i = 0; i < run->finding_count; i++) {
            const struct expectation_result *finding = &run->findings[i];
            if (finding->held && (finding_requires_harm(run, id, finding) ||
                                  finding_tolerates_harm(run, id, finding)))
                expected |= 1U << id;
        }
    }
    return (expected | harms_implied(expected)) & harms;
}

/* ---- which harms the run has ---- */

void account_open(struct run *run)
{
    struct account *account = &run->account;
    const struct harm_view view = harm_view_of(run->cluster, run->measures);
    /* A run that was stopped early, for example by a limit, has no final state to judge. */
    bool has_end =
        run->end == RUN_DURATION || run->end == RUN_UNTIL || run->end == RUN_NOTHING_LEFT;
    account->harms = account->open = account->expected = account->from_sequel = 0;
    account->ran_on_ns = 0;
    for (enum harm_id id = 0; id < HARM_COUNT; id++) {
        bool is_state = harm_at(id)->kind == HARM_STATE;
        account->signs[id] = is_state && !has_end ? (struct harm_sign){0} : harm_detect(id, &view);
        account->lasted_on_ns[id] = 0;
        if (account->signs[id].count)
            *(is_state ? &account->open : &account->harms) |= 1U << id;
    }
    account->open_at_end = account->open;
    if (account->open)
        account->expected = expected_harms_among(run, account->harms | account->open);
}

/* Returns true if a state that was open at the end of the run is a harm, which it is if it lasted
 * too long. If its length is unknown it is a harm too, unless the scenario's "until" ended the run
 * and the cluster could still recover. */
static bool state_is_harm(const struct run *run, enum harm_id id)
{
    const struct account *account = &run->account;
    const struct harm_sign *sign = &account->signs[id];
    uint64_t length_ns = sign->length_ns + account->lasted_on_ns[id];
    bool in_doubt = harms_have(account->open, id) && (run->end != RUN_UNTIL || sign->stuck);
    return length_ns > sign->limit_ns || (in_doubt && length_ns >= sign->ordinary_ns);
}

/* Returns true if this objective replaces the harm's time limit. Its metric must have measured at
 * least half of the harm's time, unless it limits client waits and the whole harm fits within
 * it. */
static bool objective_covers(const struct run *run, enum harm_id id,
                             const struct expectation *objective)
{
    const struct account *account = &run->account;
    bool on_waits = lists_metric_of(CLIENT_WAITS, objective);
    uint64_t length_ns = account->signs[id].length_ns;
    struct metric_ref ref;
    const char *statistic;
    if (objective->window || !(on_waits || lists_metric_of(harm_at(id)->counts_in, objective)) ||
        !expectation_resolve(objective, &ref, &statistic))
        return false;
    const struct samples samples = measure_samples(run->measures, &ref, 0);
    bool seen = samples.unended ||
                sample_statistic(&samples, NULL).number >= value_ms(length_ns / 2).number;
    struct value whole = value_ms(length_ns + account->lasted_on_ns[id]);
    for (const struct bound *limit = objective->bounds;
         limit < objective->bounds + objective->bound_count; limit++)
        if (limit->time && is_upper_bound(limit) &&
            (seen || (on_waits && bound_holds(limit, whole))))
            return true;
    return false;
}

/* Removes the harms that an objective covers. Once the wait has ended, these harms only say that it
 * exceeded a limit derived from the timeouts. The user's objective replaces that limit, whether or
 * not it is met. */
static void defer_to_objectives(struct run *run)
{
    const uint32_t timed = HARM_BIT(no_leader) | HARM_BIT(partitions_down) |
                           HARM_BIT(clients_unserved) | HARM_BIT(long_outage) |
                           HARM_BIT(client_outage) | HARM_BIT(backlog);
    const struct expectations *objectives = &run->scenario->objectives;
    struct account *account = &run->account;
    if (!objectives->count || account->harms & account->open & timed)
        return;
    for (uint32_t left = account->harms & timed; left; left &= left - 1)
        for (uint32_t i = 0; i < objectives->count; i++)
            if (objective_covers(run, harms_first_in_table(left), &objectives->items[i]))
                account->harms &= ~(1U << harms_first_in_table(left));
}

void account_close(struct run *run)
{
    struct account *account = &run->account;
    for (uint32_t left = account->open_at_end; left; left &= left - 1)
        if (state_is_harm(run, harms_first_in_table(left)))
            account->harms |= 1U << harms_first_in_table(left);
    defer_to_objectives(run);
    /* The sequel showed that the wait was long, so it is no longer ranked by time. */
    if (account->lasted_on_ns[HARM_clients_unserved])
        account->signs[HARM_clients_unserved].cost_ns = 0;
    account->outweighed = account->harms ? harms_outweighed(account->harms, account->signs) : 0;
    account->expected = account->harms ? expected_harms_among(run, account->harms) : 0;
}

uint32_t run_partition_outages(const struct run *run,
                               struct partition_outage outages[PARTITION_OUTAGES_MAX])
{
    enum harm_id harm = account_most_serious(&run->account);
    return measures_partition_outages(
        run->measures, harm == HARM_partitions_down || harm == HARM_clients_unserved, outages);
}

/* ---- text ---- */

/* Describes another wait if the longest one at the run's end ended in time and that other one
 * became the harm. Returns true if it added text. */
static bool add_later_wait(const struct run *run, struct text *text)
{
    const enum harm_id id = HARM_clients_unserved;
    const struct account *account = &run->account;
    if (!account->lasted_on_ns[id] || !harms_have(account->open, id) ||
        account->signs[id].length_ns > account->signs[id].limit_ns)
        return false;
    const struct harm_view view = harm_view_of(run->sequel->cluster, run->sequel->measures);
    const struct harm_sign later = harm_detect(id, &view);
    if (later.length_ns < account->lasted_on_ns[id] || later.subject == account->signs[id].subject)
        return false;
    harm_at(id)->text(&view, &later, text);
    text_add(text, ", including %s after the run ended",
             short_span(account->lasted_on_ns[id]).text);
    return true;
}

void account_harm_text(const struct run *run, enum harm_id id, struct text *text)
{
    const struct account *account = &run->account;
    const struct run *seen_in = harms_have(account->from_sequel, id) ? run->sequel : run;
    const struct harm_view view = harm_view_of(seen_in->cluster, seen_in->measures);
    must(harms_have(account->harms, id));
    if (id == HARM_clients_unserved && add_later_wait(run, text))
        return;
    harm_at(id)->text(&view, &account->signs[id], text);
    if (seen_in != run)
        text_add(text, " after the run ended");
    else if (account->lasted_on_ns[id] && harms_have(account->open, id))
        text_add(text, " (and for at least %s after the run ended)",
                 short_span(account->lasted_on_ns[id]).text);
    else if (account->lasted_on_ns[id])
        text_add(text, " (and for about %s after the run ended)",
                 short_span(account->lasted_on_ns[id]).text);
}

/* Returns true for a time limit on the whole run that covers the harm. A limit on one kind of
 * episode, or on a window, may be unrelated to the harm. */
static bool limits_whole_run(const struct expectation *check, enum harm_id id)
{
    struct metric_ref ref;
    const char *statistic = NULL;
    return check->bound_count == 1 && is_upper_bound(check->bounds) && check->bounds->time &&
           !check->window && lists_metric_of(harm_at(id)->counts_in, check) &&
           expectation_resolve(check, &ref, &statistic) && ref.metric->kind == METRIC_RUN;
}

void account_limit_text(const struct scenario *scenario, enum harm_id id, struct text *text)
{
    const struct expectation *limit = NULL;
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->expect.count; i++)
        if (limits_whole_run(&scenario->expect.items[i], id) && count++ == 0)
            limit = &scenario->expect.items[i];
    if (count == 1 && !harms_have(named_harms(scenario), id))
        text_add(text, " The scenario's limit is %s %s.", limit->text, limit->bounds->text);
}

uint32_t account_text(const struct run *run, struct text *text)
{
    uint32_t described = run->account.harms & ~harms_implied(run->account.harms);
    const char *gap = "";
    for (uint32_t left = described; left; gap = "; ") {
        text_add(text, "%s", gap);
        account_harm_text(run, harms_pop_most_serious(&left, run->account.outweighed), text);
    }
    return described;
}

uint32_t account_open_states(const struct account *account)
{
    uint32_t states = 0;
    for (uint32_t left = account->open_at_end; left; left &= left - 1) {
        const struct harm_sign *sign = &account->signs[harms_first_in_table(left)];
        if (sign->length_ns > 0 && sign->length_ns >= sign->ordinary_ns)
            states |= 1U << harms_first_in_table(left);
    }
    return states;
}
