#include "sim/observe/run/account.h"

#include <string.h>

#include "sim/observe/harms/outages.h"
#include "sim/observe/run/expectation.h"

/* ---- which harms the scenario expects ---- */

static bool is_upper_bound(const struct bound *bound)
{
    return bound->op == BOUND_LE || bound->op == BOUND_LT;
}

static bool is_expectation_metric_in(const char *list, const struct expectation *expectation)
{
    return metric_list_contains(list, expectation->metric) ||
           metric_list_contains(list, expectation->text);
}

bool bound_limits_harm_time(enum harm_id id, const struct expectation *expectation,
                            const struct bound *bound)
{
    const struct harm *harm = harm_at(id);
    return harm->kind == HARM_STATE && bound->time && is_upper_bound(bound) &&
           is_expectation_metric_in(harm->counts_in, expectation);
}

/* Returns true if more simulated time could increase the expectation's metric. A metric of one
 * failover phase cannot grow once that phase has ended, even if the failover has not. */
static bool can_metric_still_grow(const struct run *run, const struct expectation *expectation)
{
    struct metric_ref ref;
    const char *statistic;
    bool known = expectation_resolve(expectation, &ref, &statistic);
    must(known);
    return ref.metric->kind == METRIC_RUN ||
           measure_samples(run->measures, &ref, expectation->window).unended > 0;
}

bool objective_counts_stuck_leaders(const struct metric_ref *ref)
{
    /* The metric must measure a partition's whole failover time, and must not be limited to one
     * cause. */
    if (ref->metric->kind == METRIC_PARTITION)
        return !ref->one_cause &&
               metric_list_contains("failover_ms total_ms acked_ms", ref->metric->name);
    return metric_list_contains("failover_ms", ref->metric->name);
}

/* Returns true if `bound` of the objective limits how long a partition's leader may be stuck. */
static bool bound_limits_stuck_time(const struct expectation *objective, const struct bound *bound)
{
    struct metric_ref ref;
    const char *statistic;
    return bound->time && is_upper_bound(bound) &&
           expectation_resolve(objective, &ref, &statistic) && objective_counts_stuck_leaders(&ref);
}

uint64_t longest_allowed_harm_duration_ns(const struct run *run, enum harm_id id)
{
    const struct scenario *scenario = run->scenario;
    const struct expectations *const lists[] = {&scenario->expect, &scenario->sweep_expect,
                                                &scenario->objectives};
    double largest_ms = 0;
    for (size_t list = 0; list < countof(lists); list++)
        for (uint32_t i = 0; i < lists[list]->count; i++) {
            const struct expectation *expectation = &lists[list]->items[i];
            bool counts_stuck = id == HARM_partitions_down && lists[list] == &scenario->objectives;
            for (uint32_t b = 0; b < expectation->bound_count; b++) {
                const struct bound *bound = &expectation->bounds[b];
                if (bound->number > largest_ms &&
                    ((bound_limits_harm_time(id, expectation, bound) &&
                      can_metric_still_grow(run, expectation)) ||
                     (counts_stuck && bound_limits_stuck_time(expectation, bound))))
                    largest_ms = bound->number;
            }
        }
    return largest_ms * NS_PER_MS < (double)NS_MAX ? (uint64_t)(largest_ms * NS_PER_MS) : NS_MAX;
}

/* Returns true if the expectation checks the metric that measures this harm directly, such as
 * data.lost for data-lost. */
static bool is_on_harm_metric(enum harm_id id, const struct expectation *expectation)
{
    return strcmp(harm_at(id)->metric, expectation->text) == 0;
}

/* Returns the size of the harm in the unit of `bound`: its length in ms if the bound is a time, and
 * otherwise its count. */
static double harm_size_in_unit_of(const struct harm_sign *result, const struct bound *bound)
{
    return bound->time ? (double)result->length_ns / (double)NS_PER_MS : (double)result->count;
}

/* Returns true if the expectation matches `pattern`, which has the form "KEY=PREFIX". For example,
 * "safety=broken:" matches an expectation with the key "safety" whose value starts with
 * "broken:". */
static bool matches_key_and_value_prefix(const char *pattern, const struct expectation *expectation)
{
    size_t key = strlen(expectation->metric);
    if (!pattern || strncmp(pattern, expectation->metric, key) != 0 || pattern[key] != '=')
        return false;
    const char *value = &pattern[key + 1];
    return strncmp(value, expectation->word, strlen(value)) == 0;
}

/* Returns true if an expectation's lower bound is too high for a healthy cluster to meet, unlike
 * "leaders.count": ">= 1", for example. The first case that applies decides:
 * - True if the bound is on the harm's own metric, and either the harm is a HARM_STATE or the bound
 *   is a fraction between 0 and 1.
 * - False if the expectation also limits the harm's duration, and so expects the harm to end.
 * - Otherwise true if the bound is at least the length or count at which the harm begins. */
static bool bound_exceeds_normal(enum harm_id id, const struct harm_sign *result,
                                 const struct expectation_result *finding)
{
    const struct expectation *expectation = finding->expectation;
    bool is_share =
        !finding->bound->time && finding->bound->number > 0 && finding->bound->number < 1;
    if ((harm_at(id)->kind == HARM_STATE || is_share) && is_on_harm_metric(id, expectation))
        return true;
    for (uint32_t i = 0; i < expectation->bound_count; i++)
        if (bound_limits_harm_time(id, expectation, &expectation->bounds[i]))
            return false;
    return finding->bound->number >=
           (finding->bound->time ? value_ms(result->limit_ns).number : (double)result->limit_count);
}

/* Returns true if the expectation asks for harm `id`, because only a run with that harm could meet
 * it. For example, "leaders.count": "== 0" asks for no-leader. The run must have met the
 * expectation. */
static bool expectation_requires_harm(const struct run *run, enum harm_id id,
                                      const struct expectation_result *finding)
{
    const struct implicit_expectations *by = &harm_at(id)->expected_through;
    const struct expectation *expectation = finding->expectation;
    const struct bound *bound = finding->bound;
    if (!bound)
        return matches_key_and_value_prefix(by->word, expectation);
    bool ends_earlier =
        expectation->window > 0 && run->scenario->windows[expectation->window - 1].to_ns <
                                       run->simulated_ns - run->account.signs[id].length_ns;
    if (harm_at(id)->kind == HARM_STATE && ends_earlier)
        return false;
    if (bound->op == BOUND_NULL)
        return is_expectation_metric_in(by->null, expectation) && finding->unended;
    if (is_expectation_metric_in(by->zero, expectation) && !bound_holds(bound, value_of(1)) &&
        !(finding->got.number > 0))
        return true;
    if (is_expectation_metric_in(by->low, expectation) && !bound_holds(bound, value_of(1)))
        return true;
    double without = finding->got.number - harm_size_in_unit_of(&run->account.signs[id], bound);
    return is_expectation_metric_in(by->high, expectation) && !is_upper_bound(bound) &&
           !bound_holds(bound, value_of(without > 0 ? without : 0)) &&
           bound_exceeds_normal(id, &run->account.signs[id], finding);
}

/* Returns true if an upper bound that the run met allows harm `id`. For example, "leaderless_ms":
 * "<= 10s" allows an outage of 8 s. The metric must really include that outage, so its value must
 * be at least 8 s. Metrics time the same outage slightly differently, so 4 s (half) is enough, as
 * long as the full 8 s would also fit within the bound. */
static bool expectation_tolerates_harm(const struct run *run, enum harm_id id,
                                       const struct expectation_result *finding)
{
    const double rounding_ms = 1e-3;
    struct harm_sign whole = run->account.signs[id];
    whole.length_ns += run->account.lasted_on_ns[id];
    if (!finding->bound || !is_upper_bound(finding->bound) || finding->at_least ||
        harms_have(run->account.open, id) ||
        !(is_expectation_metric_in(harm_at(id)->counts_in, finding->expectation) ||
          is_expectation_metric_in(harm_at(id)->expected_through.limit, finding->expectation)))
        return false;
    double share = harm_size_in_unit_of(&whole, finding->bound),
           seen = finding->got.number + rounding_ms;
    return (!finding->bound->time && is_on_harm_metric(id, finding->expectation)) ||
           seen >= share || (finding->bound->number >= share && seen >= share / 2);
}

/* Returns a bit mask of the harms that the scenario names as expected, plus the outage harms that
 * those imply. */
static uint32_t harms_expected_by_name(const struct scenario *scenario)
{
    uint32_t named = 0;
    for (uint32_t i = 0; i < scenario->expected_harms.count; i++)
        named |= harms_read(scenario->expected_harms.items[i].name);
    /* Expecting not-survived also allows the two long-outage harms: with shorter timeouts, the same
     * outage would count as long. */
    if (harms_have(named, HARM_not_survived))
        named |= HARM_BIT(long_outage) | HARM_BIT(client_outage);
    return named | (harms_implied(named) & OUTAGE_DETAILS);
}

/* Returns the subset of `harms` that the scenario expects, including those that an expected harm
 * implies. */
static uint32_t expected_harms_among(const struct run *run, uint32_t harms)
{
    uint32_t expected = harms & harms_expected_by_name(run->scenario);
    for (uint32_t left = harms; left; left &= left - 1) {
        enum harm_id id = harms_first_in_table(left);
        for (uint32_t i = 0; i < run->finding_count; i++) {
            const struct expectation_result *finding = &run->findings[i];
            if (finding->held && (expectation_requires_harm(run, id, finding) ||
                                  expectation_tolerates_harm(run, id, finding)))
                expected |= 1U << id;
        }
    }
    return (expected | harms_implied(expected)) & harms;
}

/* ---- which harms the run has ---- */

void account_detect_harms(struct run *run)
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

/* Returns true if a condition that was still going on at the end of the run, such as a missing
 * leader, counts as a harm. It counts in two cases:
 * - It lasted longer than its kind of harm allows (limit_ns).
 * - It was never seen to end, and is not so short as to be normal (ordinary_ns). This case does not
 *   apply if the scenario's "until" stopped the run while the cluster could still recover. */
static bool is_ongoing_condition_a_harm(const struct run *run, enum harm_id id)
{
    const struct account *account = &run->account;
    const struct harm_sign *result = &account->signs[id];
    uint64_t length_ns = result->length_ns + account->lasted_on_ns[id];
    bool in_doubt = harms_have(account->open, id) && (run->end != RUN_UNTIL || result->stuck);
    return length_ns > result->limit_ns || (in_doubt && length_ns >= result->ordinary_ns);
}

/* Returns true if the user's objective, instead of raftsim's built-in time limit, decides whether
 * this outage was too long. The objective must set an upper bound on a time metric. The metric's
 * value must also be at least half of the outage's length, or still be growing; otherwise the
 * metric has missed this outage. An objective on client waits also qualifies if the whole outage
 * fits within the objective's bound. */
static bool objective_replaces_harm_limit(const struct run *run, enum harm_id id,
                                          const struct expectation *objective)
{
    const struct account *account = &run->account;
    bool on_waits = is_expectation_metric_in(CLIENT_WAITS, objective);
    uint64_t length_ns = account->signs[id].length_ns;
    struct metric_ref ref;
    const char *statistic;
    if (objective->window ||
        !(on_waits || is_expectation_metric_in(harm_at(id)->counts_in, objective)) ||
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

/* Drops 'took too long' harms for which the user set an objective. Those harms use a default limit
 * derived from the timeouts, and the objective replaces it, whether or not it is met. Does nothing
 * while such an outage is still going on. */
static void drop_harms_covered_by_objectives(struct run *run)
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
            if (objective_replaces_harm_limit(run, harms_first_in_table(left),
                                              &objectives->items[i]))
                account->harms &= ~(1U << harms_first_in_table(left));
}

void account_finalize_harms(struct run *run)
{
    struct account *account = &run->account;
    for (uint32_t left = account->open_at_end; left; left &= left - 1)
        if (is_ongoing_condition_a_harm(run, harms_first_in_table(left)))
            account->harms |= 1U << harms_first_in_table(left);
    drop_harms_covered_by_objectives(run);
    /* If clients went on waiting after the end of the run, clients-unserved stays more serious than
     * long-outage, however long the outage was. A cost_ns of 0 turns off the comparison of their
     * lengths. */
    if (account->lasted_on_ns[HARM_clients_unserved])
        account->signs[HARM_clients_unserved].cost_ns = 0;
    account->outweighed =
        account->harms ? harms_ranked_below_long_outage(account->harms, account->signs) : 0;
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

/* Describes a client wait that became too long only when the simulation was continued past the end
 * of the run, and returns true. Appends nothing and returns false if there is no such wait. The
 * same goes if the harm found at the end of the run already names that client. */
static bool describe_wait_after_run_end(const struct run *run, struct text *text)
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
    if (id == HARM_clients_unserved && describe_wait_after_run_end(run, text))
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

/* Returns true if the expectation is an upper bound on a time that the harm increases, measured
 * over the whole run. A bound on one kind of failover, or on only a time window of the run, may be
 * unrelated to the harm. */
static bool is_whole_run_bound_on_harm_time(const struct expectation *check, enum harm_id id)
{
    struct metric_ref ref;
    const char *statistic = NULL;
    return check->bound_count == 1 && is_upper_bound(check->bounds) && check->bounds->time &&
           !check->window && is_expectation_metric_in(harm_at(id)->counts_in, check) &&
           expectation_resolve(check, &ref, &statistic) && ref.metric->kind == METRIC_RUN;
}

void account_limit_text(const struct scenario *scenario, enum harm_id id, struct text *text)
{
    const struct expectation *limit = NULL;
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->expect.count; i++)
        if (is_whole_run_bound_on_harm_time(&scenario->expect.items[i], id) && count++ == 0)
            limit = &scenario->expect.items[i];
    if (count == 1 && !harms_have(harms_expected_by_name(scenario), id))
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

uint32_t account_ongoing_conditions(const struct account *account)
{
    uint32_t states = 0;
    for (uint32_t left = account->open_at_end; left; left &= left - 1) {
        const struct harm_sign *result = &account->signs[harms_first_in_table(left)];
        if (result->length_ns > 0 && result->length_ns >= result->ordinary_ns)
            states |= 1U << harms_first_in_table(left);
    }
    return states;
}
