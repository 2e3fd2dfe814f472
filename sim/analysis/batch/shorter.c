#include "sim/analysis/batch/shorter.h"

#include <string.h>

#include "sim/analysis/batch/quiet.h"
#include "sim/analysis/batch/silence.h"
#include "sim/analysis/batch/tails.h"
#include "sim/base/json.h"
#include "sim/base/quantity.h"
#include "sim/observe/measure/partition_episode.h"
#include "sim/observe/run/run.h"
#include "sim/scenario/preset.h"

/* ---- placeholders ---- */

/* The jitter and the disk that `raftsim new` writes where it has no metrics. */
static bool has_starter_delays(const struct scenario *scenario)
{
    const struct distribution *latency = &scenario->classes[0].latency, *fsync = &scenario->fsync;
    uint64_t sigma = 0, loss = 0;
    return factor_parse("0.2", &sigma) && probability_parse("0.001", &loss) &&
           latency->kind == DISTRIBUTION_LOGNORMAL && latency->b == sigma &&
           scenario->classes[0].loss == loss && fsync->kind == DISTRIBUTION_UNIFORM &&
           fsync->a == NS_PER_MS && fsync->b == 4 * NS_PER_MS;
}

static bool states_latency(const struct scenario *scenario)
{
    struct json json;
    struct error error;
    bool ok = json_open(&json, scenario->file, scenario->text, strlen(scenario->text), &error);
    must(ok);
    const cJSON *network = json_member(json.root, "network");
    bool stated = json_member(network, "latency") || json_member(network, "rtt") ||
                  json_member(network, "links");
    json_close(&json);
    return stated;
}

bool delays_are_placeholders(const struct scenario *scenario)
{
    return scenario->invented_delays || has_starter_delays(scenario) || !states_latency(scenario);
}

void placeholders_text(const struct scenario *scenario, struct text *text)
{
    bool invented = scenario->invented_delays;
    text_add(text,
             "The delays of this scenario are %s: put measured round trips and disk times into "
             "it%s.",
             invented ? "invented" : "placeholders",
             invented ? ", and remove \"invented_delays\"" : "");
}

/* ---- the timeouts that get shorter ---- */

static void keep_shortest(struct cut *shortest, struct cut cut)
{
    uint64_t ns = cut_silence_ns(&cut), least_ns = cut_silence_ns(shortest);
    if (cut.timeout_ns && cut.timeout_ns < cut.was_ns &&
        (!shortest->timeout_ns || ns < least_ns ||
         (ns == least_ns && cut.was_longest_ns > shortest->was_longest_ns)))
        *shortest = cut;
}

static struct cut shortest_cut(const struct scenario *was, const struct scenario *is)
{
    struct cut cut = {0};
    for (uint32_t id = 1; id <= was->node_count; id++) {
        uint32_t same = scenario_node(is, was->nodes[id].name);
        if (!same)
            continue;
        const struct raft_options *from = &was->nodes[id].options, *to = &is->nodes[same].options;
        const uint64_t timers[][3] = {
            {to->election_min, from->election_min, from->election_max},
            {to->candidate_min, from->candidate_min, from->candidate_max},
            {to->quorum_timeout, from->quorum_timeout, from->quorum_timeout}};
        for (size_t i = 0; i < countof(timers); i++)
            keep_shortest(&cut, (struct cut){.timeout_ns = timers[i][0] * timer_unit_ns(to),
                                             .was_ns = timers[i][1] * timer_unit_ns(from),
                                             .was_longest_ns = timers[i][2] * timer_unit_ns(from),
                                             .heartbeat_ns = to->heartbeat * timer_unit_ns(to)});
    }
    if (was->elector && was->elector == is->elector)
        keep_shortest(&cut, (struct cut){.timeout_ns = is->elector_options.timeout_ns,
                                         .was_ns = was->elector_options.timeout_ns,
                                         .was_longest_ns = was->elector_options.timeout_ns,
                                         .heartbeat_ns = is->elector_options.heartbeat_ns});
    return cut;
}

bool shortens_timeouts(const struct scenario *was, const struct scenario *is)
{
    return shortest_cut(was, is).timeout_ns > 0;
}

/* ---- the system's floor ---- */

bool timeout_is_below_floor(const struct scenario *scenario, uint64_t timeout_ns, struct text *why)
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
    slowest_ns = round_near(slowest_ns, 3); /* a median is not exact to the nanosecond */
    if (!trips || timeout_ns / trips >= slowest_ns)
        return false;
    if (why)
        text_add(why,
                 "The link between %s and %s forbids a timeout of %s: %s asks for at least %u "
                 "round trips, and one takes %s there.",
                 scenario->nodes[ends[0]].name, scenario->nodes[ends[1]].name,
                 short_duration(timeout_ns).text, scenario->preset, trips,
                 short_duration(slowest_ns).text);
    return true;
}

double needless_a_day(const struct scenario *scenario, const struct raft_options *timers)
{
    return unplanned_calculated(scenario, timers) + stalls_a_day(scenario, timers);
}

bool timeouts_are_too_short(const struct scenario *scenario, struct text *why)
{
    const struct raft_options *timers =
        &scenario->nodes[raft_set_next(&scenario->members.voters, 0)].options;
    uint64_t timeout_ns = timers->election_base * timer_unit_ns(timers);
    if (timeout_is_below_floor(scenario, timeout_ns, why))
        return true;
    if (needless_a_day(scenario, timers) <= NEEDLESS_A_DAY)
        return false;
    text_add(why,
             "By calculation, a timeout of %s causes more than one needless election a month here.",
             short_duration(timeout_ns).text);
    return true;
}

/* ---- a long run ---- */

/* A first run finds out what a simulated second costs. The two that count last so many times as
 * long, unless that takes too many events. */
enum { PILOT_EVENTS = 30000, PILOTS = 10, LONG_EVENTS = 400000, LONG_SEED = 1 };

struct day {
    uint64_t simulated_ns;
    uint64_t elections; /* of the cluster's leader and of partitions, after the first */
    uint32_t harms;
    double amounts[HARM_COUNT];
};

static void count_elections(const struct run *run, struct day *day)
{
    const struct episode *episodes;
    const struct partition_gap *gaps;
    uint32_t count = measures_episodes(run->measures, &episodes);
    for (uint32_t i = 1; i < count; i++)
        day->elections += episodes[i].outcome != OUTCOME_RESUMED;
    if (run->cluster->brokers)
        day->elections += measures_partition_gaps(run->measures, &gaps);
}

static struct day run_day(const struct scenario *scenario, const struct quiet_plan *plan,
                          uint64_t events)
{
    struct scenario quiet;
    struct day day = {0};
    if (quiet_read(scenario, plan, &quiet)) {
        struct run *run = run_new();
        run_execute(run, &quiet, LONG_SEED,
                    &(struct run_options){.event_limit = events, .stops_at_duration = true});
        day.simulated_ns = run->simulated_ns;
        day.harms = run->account.harms & ~HARM_BIT(fault_not_fired);
        for (enum harm_id id = 0; id < HARM_COUNT; id++)
            day.amounts[id] = run_metric(run, harm_at(id)->metric);
        count_elections(run, &day);
        run_free(run);
    }
    scenario_close(&quiet);
    return day;
}

/* The limit of an excess comes from the timeouts, so it is new only if there is also more of it. */
static enum harm_id added_harm(const struct day *before, const struct day *after)
{
    for (uint32_t left = after->harms & ~before->harms; left; left &= left - 1) {
        enum harm_id id = harms_gravest(left);
        if (harm_at(id)->kind != HARM_EXCESS || after->amounts[id] > before->amounts[id])
            return id;
    }
    return HARM_COUNT;
}

static bool fails_long_run(const struct scenario *was, const struct scenario *is, struct text *why)
{
    struct quiet_plan plan = {.duration_ns = 86400 * NS_PER_S,
                              .standing = true,
                              .topics = is->elector && is->elector_options.timeout_ns <
                                                           was->elector_options.timeout_ns};
    uint64_t pilot_ns = run_day(is, &plan, PILOT_EVENTS).simulated_ns;
    if (pilot_ns < plan.duration_ns / PILOTS)
        plan.duration_ns = round_down(pilot_ns * PILOTS + 1, 2);
    const struct day after = run_day(is, &plan, LONG_EVENTS);
    if (!after.elections && !after.harms)
        return false;
    plan.duration_ns = min_u64(plan.duration_ns, after.simulated_ns + 1);
    const struct day before = run_day(was, &plan, LONG_EVENTS);
    enum harm_id harm = added_harm(&before, &after);
    if (harm == HARM_COUNT && after.elections <= before.elections)
        return false;
    if (!why)
        return true;
    text_add(
        why,
        "The scenario's network, disks and hosts forbid a timeout of %s: %s without a crash had ",
        short_duration(shortest_cut(was, is).timeout_ns).text, harm_time(plan.duration_ns).text);
    if (after.elections > before.elections)
        text_add(why, "%s unnecessary election%s instead of %s.", short_count(after.elections).text,
                 after.elections == 1 ? "" : "s", short_count(before.elections).text);
    else
        text_add(why, "a new harm, %s.", harm_at(harm)->title);
    return true;
}

/* ---- the veto ---- */

bool shorter_is_ruled_out(const struct scenario *was, const struct scenario *is, struct text *why)
{
    const struct cut cut = shortest_cut(was, is);
    if (!cut.timeout_ns)
        return false;
    if (!delays_are_placeholders(was))
        return timeout_is_below_floor(is, cut.timeout_ns, why) || tails_forbid(is, &cut, why);
    if (why)
        placeholders_text(was, why);
    return true;
}

bool shorter_is_vetoed(const struct scenario *was, const struct scenario *is, struct text *why)
{
    return shorter_is_ruled_out(was, is, why) ||
           (shortens_timeouts(was, is) && fails_long_run(was, is, why));
}
