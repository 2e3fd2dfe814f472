/* Proposes fixes that change Raft's timers. */
#include <string.h>

#include "sim/explain/advice/fix.h"
#include "sim/scenario/bind.h"
#include "sim/scenario/system_settings.h"

#define TOO_SHORT "a slow disk or network is more likely to depose a healthy leader"
#define TOO_LONG "a leader crash takes longer to detect"

/* Adds a cluster.raft override for each timer whose value in `wanted` differs from `present`. */
static void override_changed_timers(struct trial_variant *variant,
                                    const struct raft_options *present,
                                    const struct raft_options *wanted)
{
    struct option_text old_timers[TIMER_OPTIONS_MAX], new_timers[TIMER_OPTIONS_MAX];
    uint32_t before = timer_options(present, old_timers), count = timer_options(wanted, new_timers);
    for (uint32_t i = 0; i < count; i++) {
        const char *value = new_timers[i].value.text;
        bool quoted = *value == '"', same = false;
        for (uint32_t k = 0; k < before; k++)
            same |= strcmp(old_timers[k].key, new_timers[i].key) == 0 &&
                    strcmp(old_timers[k].value.text, value) == 0;
        if (!same)
            variant_add_override(variant, "cluster.raft.%s=%.*s", new_timers[i].key,
                                 (int)strlen(value) - 2 * quoted, value + quoted);
    }
}

void scale_timeouts(struct trial_variant *variant, const struct scenario *scenario, uint64_t by,
                    uint64_t of)
{
    const struct raft_options *present = &typical_node(scenario)->options;
    struct raft_options wanted = *present;
    if (!system_scale_election_timeouts(scenario->preset, &wanted, by, of) ||
        min_election_timeout_ns(&wanted) < NS_PER_MS)
        return;
    if (wanted.heartbeat * 2 > wanted.election_min)
        wanted.heartbeat = wanted.election_min > 5 ? wanted.election_min / 5 : 1;
    override_changed_timers(variant, present, &wanted);
}

/* Proposes to undo all timers. A timeout of less than three times the default is no mistake, so
 * undoing it counts as shortening it. */
static void propose_default_timeouts(struct fixes *fixes)
{
    static const struct fix_kind longer = {EFFORT_DEFAULTS, TIMERS,
                                           "Go back to the system's default timeouts",
                                           "timeouts below the system's default", TOO_LONG};
    static const struct fix_kind shorter = {EFFORT_DEFAULTS, TIMERS,
                                            "Go back to the system's default timeouts",
                                            "timeouts far above the system's default", TOO_SHORT};
    if (system_allows_any_option(fixes->scenario->preset))
        return;
    const struct raft_options preset = preset_options(preset_find(fixes->scenario->preset)).raft;
    uint64_t default_ns = min_election_timeout_ns(&preset),
             own_ns = min_election_timeout_ns(fixes->options);
    struct fix *fix = fix_add(fixes, default_ns >= own_ns ? &longer : &shorter);
    remove_timers(fixes, fix, OF_CLUSTER);
    if (default_ns <= own_ns && own_ns < 3 * default_ns) {
        fix->effort = default_ns < own_ns ? EFFORT_SHORTER : EFFORT_DEFAULTS;
        fix->condition = NULL;
    }
}

/* ---- longer timeouts ---- */

/* Returns the longest processing step, disk write or added message delay that this fault causes.
 * Samples the action's callbacks instead of reading its parameters, so that it works however the
 * fault is written. */
static uint64_t longest_delay_caused_by(const struct scenario *scenario, const struct deed *fault)
{
    enum { SAMPLES = 200 };
    const struct action *action = fault->action;
    const struct distribution *delay =
        action->link_effect ? action->link_effect(fault->params).delay : NULL;
    uint64_t longest_ns = delay ? distribution_high(delay) : 0;
    uint64_t step_ns = distribution_high(&scenario->step_time),
             fsync_ns = distribution_high(&scenario->fsync);
    uint32_t node = raft_set_next(&fault->hit, 0);
    for (uint64_t i = 0; action->on_step && i < SAMPLES; i++)
        longest_ns = max_u64(longest_ns, action->on_step(fault, node, i, step_ns));
    for (uint64_t i = 0; action->on_write && i < SAMPLES; i++)
        longest_ns = max_u64(longest_ns, action->on_write(fault, node, i, fsync_ns));
    return longest_ns;
}

/* Returns the longest time that a node was temporarily silent because of a write, a pause or its
 * links. */
static uint64_t longest_silence_ns(const struct fixes *fixes)
{
    const uint64_t silent = EFFECT(PAUSES) | EFFECT(HOLDS_MESSAGES) | EFFECT(HANGS_WRITES);
    const struct fault_query lasting = {.lasting = true};
    uint64_t longest_ns = distribution_high(&fixes->scenario->fsync);
    for (const struct deed *fault = NULL;
         (fault = fault_next(fixes->run->cluster, &lasting, fault));) {
        if (action_does(fault->action, silent) && fault_end_ns(fault) < NS_MAX)
            longest_ns = max_u64(longest_ns, fault_end_ns(fault) - fault->began_ns);
        uint64_t length_ns =
            min_u64(fault_end_ns(fault), fixes->run->simulated_ns) - fault->began_ns;
        /* for a flapping link, count one up/down cycle as the longest silence */
        if (fault->turns > 2)
            longest_ns = max_u64(longest_ns, length_ns / (fault->turns / 2));
        longest_ns = max_u64(longest_ns, longest_delay_caused_by(fixes->scenario, fault));
    }
    return longest_ns;
}

/* Returns the broadcast time: a round trip on the slowest link, including permanent added delays,
 * plus the disk syncs for a vote. */
static uint64_t broadcast_time_ns(const struct fixes *fixes)
{
    const struct fault_query delays = {.effects = EFFECT(DELAYS), .running = true};
    uint64_t link_ns = 0, added_ns = 0;
    for (uint32_t i = 0; i < fixes->scenario->class_count; i++)
        link_ns = max_u64(link_ns, distribution_high(&fixes->scenario->classes[i].latency));
    for (const struct deed *fault = NULL;
         (fault = fault_next(fixes->run->cluster, &delays, fault));)
        added_ns = max_u64(added_ns, longest_delay_caused_by(fixes->scenario, fault));
    uint64_t syncs = syncs_of_votes(&typical_node(fixes->scenario)->host);
    return 2 * (link_ns + added_ns) +
           syncs * min_u64(distribution_high(&fixes->scenario->fsync), NS_MAX / syncs);
}

/* Proposes up to four longer election timeouts, shortest first:
 * - 2 times the current timeout;
 * - 5 times the current timeout;
 * - twice the broadcast time (a vote's round trip), as a bare minimum: the Raft paper, section 5.6,
 *   asks for a timeout far above the broadcast time;
 * - a timeout that outlasts the longest silence of any node.
 * The last two are scaled so that the check-quorum timeout is long enough too. */
static void propose_longer_timeouts(struct fixes *fixes)
{
    static const struct fix_kind long_enough = {
        EFFORT_SETTING, TIMERS,
        "Lengthen the election timeout: the current timeout is too short for this network and disk "
        "latency",
        "an overly short election timeout", TOO_LONG};
    static const struct fix_kind longer = {
        EFFORT_LONGER, TIMERS,
        "Lengthen the election timeout: late heartbeats then do not trigger an election",
        .price = TOO_LONG};
    enum { FACTOR_MAX = 10000 };
    uint64_t least_ns = min_election_timeout_ns(fixes->options);
    uint64_t quorum_ns = fixes->options->quorum_timeout * timer_unit_ns(fixes->options);
    uint64_t unit_ns = quorum_ns && quorum_ns < least_ns ? quorum_ns : least_ns;
    uint64_t factors[] = {2, 5, (2 * broadcast_time_ns(fixes) + unit_ns - 1) / unit_ns,
                          (longest_silence_ns(fixes) + least_ns + unit_ns - 1) / unit_ns};
    const struct fix_kind *kind = factors[2] > 1 ? &long_enough : &longer;
    stable_sort(factors, countof(factors), sizeof *factors, compare_numbers);
    for (size_t i = 0; i < countof(factors); i++)
        if (factors[i] > 1 && factors[i] < FACTOR_MAX)
            scale_timeouts(&fix_add(fixes, kind)->variant, fixes->scenario, factors[i], 1);
}

/* Proposes a wider range of election timeouts, because followers that time out within one broadcast
 * time of each other split the vote. */
static void propose_wider_timeout_range(struct fixes *fixes)
{
    static const struct fix_kind random_enough = {
        EFFORT_SETTING, TIMERS,
        "Randomize election timeouts over a wider range: the current range is so narrow that votes "
        "split",
        "election timeouts that are too similar", "some elections begin later"};
    static const struct fix_kind wider = {
        EFFORT_LONGER, TIMERS,
        "Randomize election timeouts over a wider range: split votes then become less likely",
        .price = "some elections begin later"};
    struct raft_options wanted = *fixes->options;
    uint64_t width = wanted.election_max - wanted.election_min;
    bool alike = width < wanted.election_min / 4 &&
                 width * timer_unit_ns(&wanted) < broadcast_time_ns(fixes);
    wanted.election_max = wanted.election_min + 3 * max_u64(width, wanted.election_min / 4);
    override_changed_timers(&fix_add(fixes, alike ? &random_enough : &wider)->variant,
                            fixes->options, &wanted);
}

/* Proposes five heartbeats per election timeout or lease, whichever is shorter. */
static void propose_timely_heartbeats(struct fixes *fixes)
{
    static const struct fix_kind timely = {
        EFFORT_NUMBER, TIMERS,
        "Send heartbeats before the timeouts expire: an idle leader then stays the leader",
        .price = "more messages"};
    struct raft_options wanted = *fixes->options;
    uint64_t lease = wanted.quorum_timeout ? wanted.quorum_timeout : UINT64_MAX;
    wanted.heartbeat = max_u64(min_u64(wanted.election_base, lease) / 5, 1);
    if (!wanted.tick_ns && !system_allows_any_option(fixes->scenario->preset))
        system_set_heartbeat(fixes->scenario->preset, &wanted, wanted.heartbeat);
    override_changed_timers(&fix_add(fixes, &timely)->variant, fixes->options, &wanted);
}

/* Divides the tick, and multiplies the timeouts' tick counts to keep their length. */
static void divide_tick(struct raft_options *options, uint64_t by)
{
    options->tick_ns /= by;
    options->election_base *= by;
    options->election_min *= by;
    options->election_max = by * (options->election_max + 1) - 1;
    options->candidate_min *= by;
    options->candidate_max *= by;
    options->quorum_timeout *= by;
}

static bool had_split_vote(const struct run *run)
{
    const struct term_begun *terms;
    for (uint32_t i = measures_terms(run->measures, &terms); i-- > 0;)
        if (terms[i].failure == FAILURE_SPLIT)
            return true;
    return false;
}

/* A timeout is a whole number of ticks, so nodes that tick in step often choose the same one. The
 * heartbeat interval stays if the system allows that; etcd sends a heartbeat on every tick. */
static void propose_finer_tick(struct fixes *fixes)
{
    enum { PARTS = 5 };
    static const struct fix_kind finer = {
        EFFORT_NUMBER, TIMERS,
        "Use a finer tick for the same election timeout: nodes then rarely time out together and "
        "split the vote",
        "a coarse tick",
        "five times as many ticks, and as many heartbeats if every tick sends one"};
    if (fixes->options->tick_ns < PARTS * NS_PER_MS || !had_split_vote(fixes->run))
        return;
    struct raft_options wanted = *fixes->options;
    divide_tick(&wanted, PARTS);
    wanted.heartbeat *= PARTS;
    override_changed_timers(&fix_add(fixes, &finer)->variant, fixes->options, &wanted);
    wanted.heartbeat /= PARTS;
    if (!system_allows_any_option(fixes->scenario->preset))
        override_changed_timers(&fix_add(fixes, &finer)->variant, fixes->options, &wanted);
}

/* Proposes to send heartbeats twice as often. If the interval is already one tick, halves the tick
 * instead, and doubles the timeouts' tick counts to keep their length. */
static void propose_faster_heartbeats(struct fixes *fixes)
{
    static const struct fix_kind more = {
        EFFORT_LONGER, TIMERS,
        "Send heartbeats twice as often: a lost heartbeat then does not trigger an election",
        .price = "twice as many messages"};
    struct raft_options wanted = *fixes->options;
    if (wanted.heartbeat * timer_unit_ns(&wanted) < 2 * NS_PER_MS)
        return;
    if (wanted.tick_ns && wanted.heartbeat == 1)
        divide_tick(&wanted, 2);
    else
        wanted.heartbeat /= 2;
    override_changed_timers(&fix_add(fixes, &more)->variant, fixes->options, &wanted);
}

/* ---- the same timers on all nodes ---- */

/* Proposes to give all nodes the timers of `wanted`, also after restarts. `shortens` marks the fix
 * as one that shortens some node's timeout. */
static void propose_same_timers_everywhere(struct fixes *fixes, const struct raft_options *wanted,
                                           bool shortens)
{
    static const struct fix_kind equal = {EFFORT_SETTING, TIMERS,
                                          "Give every server the same timers",
                                          .condition = "timers that differ between servers"};
    const struct scenario *scenario = fixes->scenario;
    struct fix *fix = fix_add(fixes, &equal);
    struct scenario alike = {0};
    remove_timers(fixes, fix, OF_NODE);
    if (fix->variant.sets.count && apply_variant(&fix->variant, scenario, &alike))
        override_changed_timers(&fix->variant, &typical_node(&alike)->options, wanted);
    scenario_close(&alike);
    fix->shortens = shortens;
    fix->own = system_describe_raft_changes(scenario->preset, NULL, wanted);
}

/* Returns the options with the longest election timeout that any node had at the start or end of
 * the run. */
static const struct raft_options *options_with_longest_timeout(const struct fixes *fixes)
{
    const struct raft_options *slowest = fixes->options;
    for (uint32_t id = 1; id <= fixes->scenario->node_count; id++) {
        const struct raft_options *both[] = {&fixes->scenario->nodes[id].options,
                                             &fixes->run->cluster->nodes[id]->options};
        for (size_t i = 0; i < countof(both); i++)
            if (min_election_timeout_ns(both[i]) > min_election_timeout_ns(slowest))
                slowest = both[i];
    }
    return slowest;
}

void propose_timer_fixes(struct fixes *fixes)
{
    static const struct fix_kind shorter = {
        EFFORT_SHORTER, TIMERS,
        "Halve the election timeout: followers then detect a failed leader sooner",
        .price = TOO_SHORT};
    const struct raft_options *slowest = options_with_longest_timeout(fixes);
    propose_same_timers_everywhere(fixes, slowest, false);
    if (slowest != fixes->options)
        propose_same_timers_everywhere(fixes, fixes->options, true);
    propose_default_timeouts(fixes);
    if (!scenario_is_kraft(fixes->scenario))
        propose_wider_timeout_range(fixes);
    propose_finer_tick(fixes);
    if (heartbeats_keep_leader(fixes->options))
        propose_longer_timeouts(fixes);
    else
        propose_timely_heartbeats(fixes);
    if (!scenario_is_kraft(fixes->scenario))
        propose_faster_heartbeats(fixes);
    scale_timeouts(&fix_add(fixes, &shorter)->variant, fixes->scenario, 1, 2);
    /* Half is not enough for a time that is over twice its limit. */
    const struct goal *goal = fixes->goal;
    if (goal->measure.check && goal->measure.is_time &&
        (double)goal->size > 2 * goal->measure.bound->number * NS_PER_MS) {
        struct fix *quarter = fix_add(fixes, &shorter);
        quarter->does =
            "Shorten the election timeout: followers then detect a failed leader sooner";
        scale_timeouts(&quarter->variant, fixes->scenario, 1, 4);
    }
}
