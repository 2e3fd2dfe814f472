/* Which timers are tried, and how they are written as options. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/scenario/bind.h"
#include "sim/scenario/system_settings.h"
#include "sim/study/needless/loss.h"
#include "sim/study/tune/tune.h"

/* The search goes from the time of an answer to so many answers, stalls or present timeouts. While
 * none of them will do, it goes so many times as far, up to the system's limit or an hour. */
enum { ANSWERS = 20, STALLS = 4, PRESENTS = 2, FURTHER = 3 };
/* It goes less far from a timeout that nearly meets the limit on needless elections. */
enum { NEARLY = 2 };
#define LONGEST_NS (3600 * NS_PER_S)
/* Heartbeats within the least timeout, where no more are lost than usual. */
enum { BEATS_LEAST = 5, BEATS_MOST = 10 };
/* Fewer ticks to draw from would let timeouts run out together. */
enum { TICKS_LEAST = 10 };
enum { DOUBLINGS_MAX = 3 };
/* Of times that a person is to copy. */
enum { DIGITS = 4, TICK_DIGITS = 2 };

/* ---- timers ---- */

static uint64_t scale(uint64_t number, uint64_t by, uint64_t of)
{
    return (uint64_t)((double)number * (double)by / (double)of + 0.5);
}

static uint64_t scale_ns(uint64_t ns, uint64_t by, uint64_t of)
{
    return ns ? round_near(scale(ns, by, of), DIGITS) : 0;
}

/* Heartbeats keep their number of ticks; the tick is what changes. */
static void set_ticks(struct raft_options *timers, uint64_t timeout_ns, uint64_t times)
{
    const struct raft_options was = *timers;
    uint64_t ticks = BEATS_LEAST * was.heartbeat;
    ticks = ticks < TICKS_LEAST ? TICKS_LEAST : ticks;
    ticks = times * (ticks < was.election_base ? was.election_base : ticks);
    timers->tick_ns = round_near(timeout_ns / ticks, TICK_DIGITS);
    timers->election_base = ticks;
    timers->election_min = scale(was.election_min, ticks, was.election_base);
    timers->election_max = scale(was.election_max + 1, ticks, was.election_base) - 1;
    timers->candidate_min = scale(was.candidate_min, ticks, was.election_base);
    timers->candidate_max = scale(was.candidate_max, ticks, was.election_base);
    timers->quorum_timeout = scale(was.quorum_timeout, ticks, was.election_base);
}

static void set_range(struct raft_options *timers, uint64_t timeout_ns, uint64_t times)
{
    const struct raft_options was = *timers;
    uint64_t beats = was.election_min / was.heartbeat;
    beats = beats < BEATS_LEAST ? BEATS_LEAST : beats > BEATS_MOST ? BEATS_MOST : beats;
    timers->election_base = timers->election_min = timeout_ns;
    timers->election_max = scale_ns(was.election_max, timeout_ns, was.election_min);
    timers->candidate_min = scale_ns(was.candidate_min, timeout_ns, was.election_min);
    timers->candidate_max = scale_ns(was.candidate_max, timeout_ns, was.election_min);
    timers->quorum_timeout = scale_ns(was.quorum_timeout, timeout_ns, was.election_min);
    timers->heartbeat = round_near(timeout_ns / (beats * times), DIGITS);
}

static struct raft_options with_timeout(const struct scenario *scenario,
                                        const struct raft_options *options, uint64_t timeout_ns,
                                        uint64_t times)
{
    struct raft_options timers = *options;
    if (timers.tick_ns)
        set_ticks(&timers, timeout_ns, times);
    else
        set_range(&timers, timeout_ns, times);
    if (!should_scale_lease_with_timeout(scenario->preset, options))
        timers.quorum_timeout =
            scale(options->quorum_timeout, timer_unit_ns(options), timer_unit_ns(&timers));
    return timers;
}

static bool is_refused(const char *preset, const struct raft_options *timers)
{
    return system_start_verdict(preset, &(struct node_options){.raft = *timers}, NULL, NULL) ==
           SYSTEM_REFUSES;
}

/* `options` with the timers of the preset, if these count in the same way. */
static struct raft_options with_preset_timers(const char *preset, struct raft_options options)
{
    const struct raft_options own = preset_options(preset_find(preset)).raft;
    if (!own.tick_ns != !options.tick_ns)
        return options;
    options.tick_ns = own.tick_ns;
    options.election_base = own.election_base;
    options.election_min = own.election_min;
    options.election_max = own.election_max;
    options.candidate_min = own.candidate_min;
    options.candidate_max = own.candidate_max;
    options.heartbeat = own.heartbeat;
    options.quorum_timeout = own.quorum_timeout;
    return options;
}

/* From timers that no settings of the system express, only a refusal rules others out. */
static bool is_possible(const char *preset, const struct raft_options *from,
                        const struct raft_options *to)
{
    const struct raft_options own = with_preset_timers(preset, *from);
    return system_can_change_raft_options(preset, &own, from)
               ? system_can_change_raft_options(preset, from, to)
               : !is_refused(preset, to);
}

/* Timers that the users of the preset's system can set, as near to the timeout as they come. False:
 * none. */
static bool set_timeout(const struct scenario *scenario, const struct raft_options *options,
                        uint64_t timeout_ns, uint64_t times, struct raft_options *timers)
{
    const char *preset = scenario->preset;
    *timers = with_timeout(scenario, options, timeout_ns, times);
    if (system_allows_any_option(preset) ||
        (timers->tick_ns && system_can_change_raft_options(preset, options, timers)))
        return heartbeats_keep_leader(timers);
    uint64_t heartbeat = timers->heartbeat;
    *timers = *options;
    if (!system_scale_election_timeouts(preset, timers, timeout_ns, least_timeout_ns(options)))
        return false;
    if (!timers->tick_ns)
        system_set_heartbeat(preset, timers, heartbeat);
    return timers->heartbeat * 2 <= timers->election_min && heartbeats_keep_leader(timers) &&
           is_possible(preset, options, timers);
}

/* Heartbeats come often enough for the lost ones, where that helps. */
static bool find_timers(const struct scenario *scenario, const struct raft_options *options,
                        uint64_t timeout_ns, const struct demands *demands,
                        struct raft_options *timers)
{
    for (uint64_t times = 1; times <= 1u << DOUBLINGS_MAX; times *= 2)
        if (set_timeout(scenario, options, timeout_ns, times, timers) &&
            loss_bound_per_day(scenario, timers) <= demands->a_day)
            return true;
    return set_timeout(scenario, options, timeout_ns, 1, timers);
}

/* Timeouts drawn from a narrow range run out together. A plan's own is widened to twice the least;
 * one that a system has built in stays. */
static void widen(const struct scenario *scenario, struct raft_options *options)
{
    const struct preset *preset = scenario->preset ? preset_find(scenario->preset) : NULL;
    if (options->tick_ns || options->candidate_max ||
        options->election_max >= options->election_min + options->election_min / 2)
        return;
    if (preset) {
        const struct raft_options was = preset_options(preset).raft;
        if (was.election_max * options->election_min == options->election_max * was.election_min)
            return;
    }
    options->election_max = 2 * options->election_min;
}

/* The next of 10, 15, 20, 30, 40, 50, 70, 100 .. after `ns`. */
static uint64_t next_round(uint64_t ns)
{
    static const uint64_t steps[] = {10, 15, 20, 30, 40, 50, 70, 100};
    uint64_t unit = 1;
    while (steps[countof(steps) - 1] * unit <= ns)
        unit *= 10;
    size_t i = 0;
    while (steps[i] * unit <= ns)
        i++;
    return steps[i] * unit;
}

static bool same_timers(const struct raft_options *a, const struct raft_options *b)
{
    return a->tick_ns == b->tick_ns && a->election_base == b->election_base &&
           a->election_min == b->election_min && a->election_max == b->election_max &&
           a->heartbeat == b->heartbeat && heartbeats_keep_leader(a) == heartbeats_keep_leader(b);
}

/* The timers that are scaled: the present ones, unless the system refuses them or they keep no
 * leader. */
static struct raft_options shape_of(const struct scenario *scenario)
{
    const struct raft_options *present = &scenario->nodes[1].options;
    struct raft_options shape = *present;
    if (!system_allows_any_option(scenario->preset) &&
        (is_refused(scenario->preset, &shape) || !heartbeats_keep_leader(&shape)))
        shape = with_preset_timers(scenario->preset, shape);
    /* A candidate without a lease would inherit the scenario's, however short. */
    if (present->quorum_timeout && shape.quorum_timeout <= shape.heartbeat)
        shape.quorum_timeout = shape.election_base;
    widen(scenario, &shape);
    return shape;
}

/* Keeps them ascending; the new one comes before those of the same timeout. */
static void insert(struct candidate *candidates, uint32_t count, const struct candidate *one)
{
    uint64_t ns = least_timeout_ns(&one->timers);
    for (; count > 0 && least_timeout_ns(&candidates[count - 1].timers) >= ns; count--)
        candidates[count] = candidates[count - 1];
    candidates[count] = *one;
}

/* Adds the timers nearest to round timeouts in (range[0], range[1]], and leaves one place free. */
static uint32_t add_between(const struct scenario *scenario, const struct demands *demands,
                            const uint64_t range[2], struct candidate *candidates, uint32_t count)
{
    const struct raft_options shape = shape_of(scenario), *present = &scenario->nodes[1].options;
    bool refused = is_refused(scenario->preset, present);
    for (uint64_t ns = next_round(range[0]); count + 1 < CANDIDATES_MAX && ns <= range[1];
         ns = next_round(ns)) {
        struct raft_options timers;
        bool is_new = find_timers(scenario, &shape, ns, demands, &timers) &&
                      least_timeout_ns(&timers) > range[0] &&
                      (refused || !same_timers(&timers, present));
        for (uint32_t i = 0; is_new && i < count; i++)
            is_new = least_timeout_ns(&timers) != least_timeout_ns(&candidates[i].timers);
        if (is_new)
            insert(candidates, count++, &(struct candidate){.timers = timers});
    }
    return count;
}

uint32_t candidates_list(const struct scenario *scenario, const struct demands *demands,
                         struct candidate candidates[CANDIDATES_MAX])
{
    const struct raft_options *present = &scenario->nodes[1].options;
    const struct raft_options shape = shape_of(scenario);
    uint64_t answer = answer_ns(scenario);
    uint64_t now_ns = max_u64(least_timeout_ns(present), least_timeout_ns(&shape));
    uint64_t stall = demands->stall_ns + slowest_link_p99_ns(scenario);
    const uint64_t range[] = {
        max_u64(answer, NS_PER_MS),
        max_u64(max_u64(answer * ANSWERS, now_ns * PRESENTS), stall * STALLS)};
    uint32_t count = add_between(scenario, demands, range, candidates, 0);
    insert(candidates, count,
           &(struct candidate){.timers = *present,
                               .present = true,
                               .refused = is_refused(scenario->preset, present)});
    return count + 1;
}

uint32_t candidates_extend(const struct scenario *scenario, const struct demands *demands,
                           struct candidate candidates[CANDIDATES_MAX], uint32_t count)
{
    const struct needless *last = &candidates[count - 1].needless;
    bool nearly =
        needless_is_measured(last) && last->rate > 0 && last->rate < FURTHER * demands->a_day;
    uint64_t longest_ns = least_timeout_ns(&candidates[count - 1].timers);
    const uint64_t range[] = {longest_ns,
                              min_u64(longest_ns * (nearly ? NEARLY : FURTHER), LONGEST_NS)};
    return add_between(scenario, demands, range, candidates, count);
}

bool is_system_limit(const struct scenario *scenario, const struct raft_options *timers,
                     bool longer)
{
    const struct raft_options shape = shape_of(scenario);
    uint64_t own_ns = least_timeout_ns(timers);
    for (uint64_t ns = next_round(longer ? own_ns : max_u64(own_ns / 10, NS_PER_MS));
         ns < (longer ? 10 * own_ns : own_ns); ns = next_round(ns)) {
        struct raft_options other;
        if (set_timeout(scenario, &shape, ns, 1, &other) &&
            (longer ? least_timeout_ns(&other) > own_ns : least_timeout_ns(&other) < own_ns))
            return false;
    }
    return !system_allows_any_option(scenario->preset);
}

/* ---- as flags ---- */

const char *timer_flags(const struct raft_options *timers)
{
    struct strs flags = {0};
    struct option_text options[TIMER_OPTIONS_MAX];
    uint32_t count = timer_options(timers, options);
    for (uint32_t i = 0; i < count; i++) {
        const char *value = options[i].value.text;
        size_t size = strlen(value);
        bool quoted = *value == '"';
        const char *setting =
            str("cluster.raft.%s=%.*s", options[i].key, (int)(size - 2 * quoted), value + quoted);
        strs_add(&flags, str("--set %s", str_shell(setting)));
    }
    return strs_join(flags, " ");
}
