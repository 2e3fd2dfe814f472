#include "sim/study/needless/shorter.h"

#include "sim/base/json.h"
#include "sim/base/quantity.h"
#include "sim/observe/harms/churn.h"
#include "sim/observe/run/run.h"
#include "sim/scenario/preset.h"
#include "sim/study/batch/batch.h"
#include "sim/study/needless/loss.h"
#include "sim/study/needless/needless.h"
#include "sim/study/needless/quiet.h"
#include "sim/study/needless/silence.h"

/* ---- delays that were not measured ---- */

bool has_template_network(const struct scenario *scenario)
{
    const struct link_class *link = &scenario->classes[0];
    uint64_t sigma = 0, loss = 0;
    return factor_parse("0.2", &sigma) && probability_parse("0.001", &loss) &&
           link->latency.kind == DISTRIBUTION_LOGNORMAL && link->latency.b == sigma &&
           link->loss == loss;
}

/* Returns true if the scenario has the jitter, loss and disk times that `raftsim new` writes when
 * it has no metrics. */
static bool has_template_delays(const struct scenario *scenario)
{
    const struct distribution *fsync = &scenario->fsync;
    return has_template_network(scenario) && fsync->kind == DISTRIBUTION_UNIFORM &&
           fsync->a == NS_PER_MS && fsync->b == 4 * NS_PER_MS;
}

static bool specifies_network_latency(const struct scenario *scenario)
{
    struct json json = scenario_json(scenario);
    const cJSON *network = json_member(json.root, "network");
    bool stated = json_member(network, "latency") || json_member(network, "rtt") ||
                  json_member(network, "links");
    json_close(&json);
    return stated;
}

bool delays_are_placeholders(const struct scenario *scenario)
{
    return scenario->invented_delays || has_template_delays(scenario) ||
           !specifies_network_latency(scenario);
}

const char *placeholders_text(const struct scenario *scenario)
{
    if (!delays_are_placeholders(scenario))
        return "The network's jitter and loss in this scenario are placeholders. Replace them with "
               "measured values (network.latency and network.loss).";
    bool invented = scenario->invented_delays;
    return str("The delays in this scenario are %s. Replace them with measured round trips and "
               "disk times%s.",
               invented ? "invented" : "placeholders",
               IF(invented, ", and remove \"invented_delays\""));
}

/* ---- the timeouts that get shorter ---- */

struct reduced_timeout {
    uint64_t timeout_ns; /* the new minimum timeout, or 0 if no timeout gets shorter */
    uint64_t heartbeat_ns;
    uint64_t old_ns, old_longest_ns; /* the old range of the timeout */
    uint64_t old_heartbeat_ns;
    bool of_elector;
};

/* Returns the longest heartbeat delay that the shortened timeout tolerates. */
static uint64_t tolerated_delay_ns(const struct reduced_timeout *reduced)
{
    return reduced->timeout_ns - min_u64(reduced->heartbeat_ns, reduced->timeout_ns / 2);
}

/* Keeps in `*tightest` the shortened timeout that tolerates the least heartbeat delay. `reduced` is
 * the next candidate, and is ignored if it did not get shorter. On a tie, the timeout that used to
 * be longer wins. */
static void keep_tighter_reduction(struct reduced_timeout *tightest, struct reduced_timeout reduced)
{
    uint64_t ns = tolerated_delay_ns(&reduced), least_ns = tolerated_delay_ns(tightest);
    if (reduced.timeout_ns && reduced.timeout_ns < reduced.old_ns &&
        (!tightest->timeout_ns || ns < least_ns ||
         (ns == least_ns && reduced.old_longest_ns > tightest->old_longest_ns)))
        *tightest = reduced;
}

/* Among the timeouts that the change shortens, returns the one that tolerates the least heartbeat
 * delay. */
static struct reduced_timeout tightest_reduced_timeout(const struct scenario *before,
                                                       const struct scenario *after)
{
    struct reduced_timeout reduced = {0};
    for (uint32_t id = 1; id <= before->node_count; id++) {
        uint32_t same = scenario_node(after, before->nodes[id].name);
        if (!same)
            continue;
        const struct raft_options *from = &before->nodes[id].options,
                                  *to = &after->nodes[same].options;
        const uint64_t timers[][3] = {
            {to->election_min, from->election_min, from->election_max},
            {to->candidate_min, from->candidate_min, from->candidate_max},
            {to->quorum_timeout, from->quorum_timeout, from->quorum_timeout}};
        for (size_t i = 0; i < countof(timers); i++)
            keep_tighter_reduction(
                &reduced,
                (struct reduced_timeout){.timeout_ns = timers[i][0] * timer_unit_ns(to),
                                         .old_ns = timers[i][1] * timer_unit_ns(from),
                                         .old_longest_ns = timers[i][2] * timer_unit_ns(from),
                                         .old_heartbeat_ns = from->heartbeat * timer_unit_ns(from),
                                         .heartbeat_ns = to->heartbeat * timer_unit_ns(to)});
    }
    if (before->elector && before->elector == after->elector)
        keep_tighter_reduction(
            &reduced,
            (struct reduced_timeout){.timeout_ns = after->elector_options.timeout_ns,
                                     .old_ns = before->elector_options.timeout_ns,
                                     .old_longest_ns = before->elector_options.timeout_ns,
                                     .old_heartbeat_ns = before->elector_options.heartbeat_ns,
                                     .of_elector = true,
                                     .heartbeat_ns = after->elector_options.heartbeat_ns});
    return reduced;
}

/* Returns true if the change shortens the timeout after which a silent broker loses its
 * partitions. */
static bool shortens_elector_timeout(const struct scenario *before, const struct scenario *after)
{
    return after->elector && after->elector_options.timeout_ns < before->elector_options.timeout_ns;
}

bool shortens_timeouts(const struct scenario *before, const struct scenario *after)
{
    return tightest_reduced_timeout(before, after).timeout_ns > 0;
}

/* ---- the system's recommended minimum ---- */

const char *why_below_recommended(const struct scenario *scenario, uint64_t timeout_ns)
{
    const struct raft_set *voters = &scenario->members.voters;
    uint32_t trips = preset_least_round_trips(scenario->preset), ends[2] = {0};
    uint64_t slowest_ns = 0;
    for (uint32_t a = 0; trips && (a = raft_set_next(voters, a));)
        for (uint32_t b = a; (b = raft_set_next(voters, b));)
            if (round_trip_ns(scenario, a, b) > slowest_ns) {
                slowest_ns = round_trip_ns(scenario, a, b);
                ends[0] = a;
                ends[1] = b;
            }
    /* A round trip is a sum of median latencies, which are not exact to the nanosecond. */
    slowest_ns = round_near(slowest_ns, 3);
    if (!trips || timeout_ns / trips >= slowest_ns)
        return NULL;
    return str("A timeout of %s is too short: %s recommends at least %u round trips, and a round "
               "trip between %s and %s takes %s.",
               str_duration(timeout_ns), preset_floor_source(scenario->preset), trips,
               scenario->nodes[ends[0]].name, scenario->nodes[ends[1]].name, str_span(slowest_ns));
}

/* ---- faults of the timeline ---- */

/* Tests whether a fault delays heartbeats for longer than the shortened timeout tolerates.
 * Delays that outlast even the old timeout are ignored, because they cause an election anyway. */
static const char *why_fault_outlasts(const struct scenario *before,
                                      const struct reduced_timeout *reduced)
{
    const struct fault_silence found = silence_find(
        before, (struct silence_query){reduced->of_elector, reduced->old_heartbeat_ns,
                                       tolerated_delay_ns(reduced),
                                       reduced->old_longest_ns + reduced->old_heartbeat_ns});
    if (!found.fault)
        return NULL;
    return str("A timeout of %s would be too short, because the scenario's %s\"%s\" fault "
               "delayed heartbeats by %s.",
               str_duration(reduced->timeout_ns), found.fault->chaos ? "recurring " : "",
               found.fault->action->name, str_span(found.delay_ns));
}

/* ---- needless elections ---- */

/* Estimates the rate of needless elections with a fixed seed, so that all commands get the same
 * answer. */
static struct needless estimate_needless_elections(const struct scenario *scenario, bool of_elector)
{
    return needless_estimate(&(struct needless_request){
        scenario, of_elector, needless_limit(scenario), .events = NEEDLESS_EVENTS, .seed = 1});
}

static const char *rejected_timeout_text(uint64_t timeout_ns, const struct needless *needless)
{
    return str("A timeout of %s %s", str_duration(timeout_ns), needless_text(needless, true));
}

static const struct raft_options *first_voter_timers(const struct scenario *scenario)
{
    return &scenario->nodes[raft_set_next(&scenario->members.voters, 0)].options;
}

/* Returns the first voter's election timeout, before randomisation. */
static uint64_t first_voter_timeout_ns(const struct scenario *scenario)
{
    const struct raft_options *timers = first_voter_timers(scenario);
    return timers->election_base * timer_unit_ns(timers);
}

uint64_t tolerated_pause_ns(const struct scenario *scenario, const struct raft_options *timers)
{
    uint64_t unit_ns = timer_unit_ns(timers);
    uint64_t least_ns = timer_least_ns(timers, timers->election_min);
    if (timers->quorum_timeout)
        least_ns = min_u64(least_ns, timer_least_ns(timers, timers->quorum_timeout));
    return least_ns -
           min_u64(least_ns, timers->heartbeat * unit_ns + slowest_link_p99_ns(scenario));
}

bool tightens_timers(const struct scenario *before, const struct scenario *after)
{
    return shortens_timeouts(before, after) ||
           tolerated_pause_ns(after, first_voter_timers(after)) <
               tolerated_pause_ns(after, first_voter_timers(before));
}

const char *why_timers_are_tight(const struct scenario *scenario, const struct scenario *relaxed)
{
    const char *why = why_below_recommended(scenario, first_voter_timeout_ns(scenario));
    if (why)
        return why;
    const struct needless found = estimate_needless_elections(scenario, false);
    enum needless_verdict verdict = needless_verdict(&found, needless_limit(scenario));
    if (verdict == NEEDLESS_TOO_MANY ||
        (verdict == NEEDLESS_CANNOT_TELL && relaxed != scenario && timeouts_suffice(relaxed)))
        return rejected_timeout_text(first_voter_timeout_ns(scenario), &found);
    uint64_t relaxed_ns = tolerated_pause_ns(relaxed, first_voter_timers(relaxed));
    if (tolerated_pause_ns(scenario, first_voter_timers(scenario)) >= USUAL_PAUSE_NS ||
        relaxed_ns < USUAL_PAUSE_NS || relaxed_ns >= 2 * USUAL_PAUSE_NS)
        return NULL;
    return str("A pause of %s can depose the leader.", str_duration(USUAL_PAUSE_NS));
}

/* Estimates the rate of needless elections like estimate_needless_elections, but with more runs,
 * for a narrower confidence interval. */
static struct needless estimate_elections_precisely(const struct scenario *scenario,
                                                    bool of_elector)
{
    enum { PRECISE_HITS = 200 };
    return needless_estimate(&(struct needless_request){
        scenario, of_elector, needless_limit(scenario), PRECISE_HITS, .events = NEEDLESS_EVENTS,
        .seed = 1, .counts_loss_elections = true});
}

/* Returns true if the whole confidence interval of `more` is above both that of `less` and
 * `limit`. */
static bool is_significantly_higher(const struct needless *less, const struct needless *more,
                                    double limit)
{
    return more->bounds.low > limit && more->bounds.low > less->bounds.high;
}

/* Returns true if the two estimates should be repeated more precisely: `more` looks higher than
 * `less`, but not yet significantly. */
static bool needs_more_precision(const struct needless *less, const struct needless *more,
                                 double limit)
{
    if (is_significantly_higher(less, more, limit))
        return false;
    if (more->loss_bound > limit && more->loss_bound > 2 * less->loss_bound)
        return true;
    return more->bounds.low > limit && less->method == NEEDLESS_SAMPLED &&
           more->bounds.high > 1.25 * less->bounds.high;
}

/* Returns true if the change may depose healthy leaders more often. Returns false if the delays of
 * `after` were not measured. */
static bool may_add_needless_elections(const struct scenario *before, const struct scenario *after)
{
    return !delays_are_placeholders(after) &&
           (tightens_timers(before, after) || needless_elections_may_differ(before, after));
}

enum needless_trend compare_needless_elections(const struct scenario *before,
                                               const struct scenario *after, bool seeks_fall,
                                               struct needless rates[2])
{
    bool rise = may_add_needless_elections(before, after),
         fall = seeks_fall && may_add_needless_elections(after, before);
    if (!rise && !fall)
        return NEEDLESS_STEADY;
    bool of_elector = shortens_elector_timeout(before, after) ||
                      (fall && shortens_elector_timeout(after, before));
    const struct scenario *const plans[2] = {before, after};
    const double limits[2] = {needless_limit(before), needless_limit(after)};
    rates[rise] = estimate_needless_elections(plans[rise], of_elector);
    if (rise != fall && rates[rise].bounds.high <= limits[rise])
        return NEEDLESS_STEADY;
    rates[!rise] = estimate_needless_elections(plans[!rise], of_elector);
    if ((rise && needs_more_precision(&rates[0], &rates[1], limits[1])) ||
        (fall && needs_more_precision(&rates[1], &rates[0], limits[0])))
        for (size_t side = 0; side < 2; side++)
            if (rates[side].bounds.high > limits[side])
                rates[side] = estimate_elections_precisely(plans[side], of_elector);
    if (rise && is_significantly_higher(&rates[0], &rates[1], limits[1]))
        return NEEDLESS_RISE;
    if (rise && rates[0].bounds.high <= limits[1] && rates[1].loss_bound > limits[1] &&
        !delays_are_placeholders(before))
        return NEEDLESS_MAY_RISE;
    return fall && is_significantly_higher(&rates[1], &rates[0], limits[0]) ? NEEDLESS_FALL
                                                                            : NEEDLESS_STEADY;
}

bool timeouts_suffice(const struct scenario *scenario)
{
    if (why_below_recommended(scenario, first_voter_timeout_ns(scenario)))
        return false;
    const struct needless found = estimate_needless_elections(scenario, false);
    return (needless_is_measured(&found) ? found.rate : found.bounds.high) <=
           needless_limit(scenario);
}

/* Builds `variant`, a copy of `scenario` with these Raft timers. Returns false if it is invalid. */
static bool copy_scenario_with_timers(struct scenario *variant, const struct scenario *scenario,
                                      const struct raft_options *timers)
{
    struct option_text options[TIMER_OPTIONS_MAX];
    const char *items[TIMER_OPTIONS_MAX];
    struct error error;
    uint32_t count = timer_options(timers, options);
    for (uint32_t i = 0; i < count; i++)
        items[i] = str("cluster.raft.%s=%s", options[i].key, options[i].value.text);
    return variant_read(variant, scenario->file, scenario->text, &(struct settings){count, items},
                        &error);
}

bool copy_scenario_with_timers_of(struct scenario *variant, const struct scenario *scenario,
                                  const struct scenario *source)
{
    return copy_scenario_with_timers(variant, scenario, first_voter_timers(source));
}

/* A timeout is excessive if one that is this many times shorter would suffice. */
enum { EXCESS_FACTOR = 3 };

bool timeouts_are_excessive(const struct scenario *before, const struct scenario *after)
{
    if (first_voter_timeout_ns(after) / EXCESS_FACTOR <= first_voter_timeout_ns(before))
        return false;
    struct raft_options timers = *first_voter_timers(after);
    uint64_t *times[] = {&timers.tick_ns,       &timers.heartbeat,     &timers.election_base,
                         &timers.election_min,  &timers.election_max,  &timers.candidate_min,
                         &timers.candidate_max, &timers.quorum_timeout};
    for (size_t i = timers.tick_ns ? 1 : countof(times); i-- > 0;)
        *times[i] /= EXCESS_FACTOR;
    struct scenario shorter;
    bool excessive =
        !copy_scenario_with_timers(&shorter, after, &timers) || timeouts_suffice(&shorter);
    scenario_close(&shorter);
    return excessive;
}

const char *why_too_many_needless(const struct scenario *scenario)
{
    const struct needless found = estimate_needless_elections(scenario, false);
    bool too_many = found.bounds.low > needless_limit(scenario);
    return too_many ? rejected_timeout_text(first_voter_timeout_ns(scenario), &found) : NULL;
}

/* ---- a long run ---- */

/* To look for new harms, the scenario is run without crashes, both before and after the change. A
 * short pilot run of PILOT_EVENTS events comes first. The two long runs simulate PILOTS times as
 * much time as the pilot did, but at most a day, and stop after LONG_EVENTS events. */
enum { PILOT_EVENTS = 30000, PILOTS = 10, LONG_EVENTS = 400000, LONG_SEED = 1 };

struct long_run {
    uint64_t simulated_ns;
    uint32_t harms;
    double amounts[HARM_COUNT];
};

/* Runs a crash-free copy of the scenario for at most `events` events, and returns its simulated
 * time and harms. Returns {0} if the copy is invalid. */
static struct long_run run_without_crashes(const struct scenario *scenario,
                                           const struct quiet_plan *plan, uint64_t events)
{
    struct scenario crash_free;
    struct long_run outcome = {0};
    if (crash_free_scenario_read(scenario, plan, &crash_free)) {
        struct run *run = run_new();
        run_execute(run, &crash_free, LONG_SEED,
                    &(struct run_options){.event_limit = events, .stops_at_duration = true});
        outcome.simulated_ns = run->simulated_ns;
        outcome.harms = run->account.harms & ~HARMS_OF_SCENARIO;
        for (enum harm_id id = 0; id < HARM_COUNT; id++)
            outcome.amounts[id] = run_metric(run, harm_at(id)->metric);
        const struct harm_sign *churn = &run->account.signs[HARM_term_churn];
        if (is_partition_churn(HARM_term_churn, churn))
            outcome.amounts[HARM_term_churn] += (double)churn->count;
        run_free(run);
    }
    scenario_close(&crash_free);
    return outcome;
}

/* Returns the most serious harm that only `new_run` has, or HARM_COUNT. A harm of kind HARM_EXCESS
 * (too much of something normal) counts only if its amount has grown, because a shorter timeout
 * also lowers the threshold for reporting it. */
static enum harm_id added_harm(const struct long_run *old_run, const struct long_run *new_run)
{
    for (uint32_t left = new_run->harms & ~old_run->harms; left; left &= left - 1) {
        enum harm_id id = harms_first_in_table(left);
        if (harm_at(id)->kind != HARM_EXCESS || new_run->amounts[id] > old_run->amounts[id])
            return id;
    }
    return HARM_COUNT;
}

/* Runs both scenarios without crashes for up to a simulated day, to find a harm of `after` only. */
static const char *why_long_run_fails(const struct scenario *before, const struct scenario *after)
{
    struct quiet_plan plan = {
        .duration_ns = DAY_NS, .standing = true, .topics = shortens_elector_timeout(before, after)};
    uint64_t pilot_ns = run_without_crashes(after, &plan, PILOT_EVENTS).simulated_ns;
    if (pilot_ns < plan.duration_ns / PILOTS)
        plan.duration_ns = round_down(pilot_ns * PILOTS + 1, 2);
    const struct long_run new_run = run_without_crashes(after, &plan, LONG_EVENTS);
    if (!new_run.harms)
        return NULL;
    plan.duration_ns = min_u64(plan.duration_ns, new_run.simulated_ns + 1);
    const struct long_run old_run = run_without_crashes(before, &plan, LONG_EVENTS);
    enum harm_id harm = added_harm(&old_run, &new_run);
    if (harm == HARM_COUNT)
        return NULL;
    return str("With a timeout of %s, a crash-free run of %s showed a new harm: %s.",
               str_duration(tightest_reduced_timeout(before, after).timeout_ns),
               str_span(plan.duration_ns), harm_at(harm)->title);
}

/* ---- rejecting a risky shorter timeout ---- */

const char *why_quick_checks_fail(const struct scenario *before, const struct scenario *after)
{
    const struct reduced_timeout reduced = tightest_reduced_timeout(before, after);
    if (!reduced.timeout_ns)
        return NULL;
    if (delays_are_placeholders(before))
        return placeholders_text(before);
    const char *why = why_below_recommended(after, reduced.timeout_ns);
    return why ? why : why_fault_outlasts(before, &reduced);
}

const char *why_shorter_is_ruled_out(const struct scenario *before, const struct scenario *after)
{
    const char *why = why_quick_checks_fail(before, after);
    if (why || !shortens_timeouts(before, after))
        return why;
    const struct needless found =
        estimate_needless_elections(after, shortens_elector_timeout(before, after));
    return found.bounds.high > needless_limit(after)
               ? rejected_timeout_text(tightest_reduced_timeout(before, after).timeout_ns, &found)
               : NULL;
}

const char *why_shorter_is_vetoed(const struct scenario *before, const struct scenario *after)
{
    const char *why = why_shorter_is_ruled_out(before, after);
    return why || !shortens_timeouts(before, after) ? why : why_long_run_fails(before, after);
}
