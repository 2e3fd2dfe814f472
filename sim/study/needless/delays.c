#include "sim/study/needless/delays.h"

#include <math.h>
#include <stdlib.h>

#include "raft/defaults.h"
#include "sim/study/needless/fault_effect.h"
#include "sim/study/needless/loss.h"
#include "sim/study/needless/quiet.h"

/* Importance sampling draws rare, long delays more often than they really occur. It ignores a range
 * of delays whose real probability is below 10^-15. */
#define MIN_RANGE_WIDTH (UINT64_MAX / 1000000000000000)
/* TCP's first retransmission takes about this long. Later ones back off exponentially. */
#define RESEND_NS (250 * NS_PER_MS)

/* ---- timers ---- */

uint64_t answer_ns(const struct scenario *scenario)
{
    const struct raft_set *voters = &scenario->members.voters;
    uint64_t longest = 0;
    for (uint32_t id = 0; (id = raft_set_next(voters, id));)
        longest = max_u64(longest, quorum_trip_ns(scenario, voters, id));
    return longest + distribution_median(&scenario->fsync);
}

static bool can_syncs_block_heartbeats(const struct scenario *scenario)
{
    for (uint32_t id = 0; (id = raft_set_next(&scenario->members.voters, id));)
        if (sync_blocks_of(scenario, &scenario->nodes[id].host) != SYNC_BLOCKS_WRITES)
            return true;
    return false;
}

/* Returns the longest delay that a snapshot adds to a sync. */
static uint64_t snapshot_delay_ns(const struct scenario *scenario)
{
    uint64_t most_ns = 0;
    for (uint32_t id = 1; can_syncs_block_heartbeats(scenario) && id <= scenario->node_count;
         id++) {
        const struct snapshot_options *own = &scenario->nodes[id].host.snapshot;
        most_ns = max_u64(most_ns, min_u64(own->sync_ns, max_u64(own->make_ns, own->restore_ns)));
    }
    return most_ns;
}

/* Returns the time to send a few of the largest commands to all other voters over the slowest
 * link. */
static uint64_t large_command_queueing_ns(const struct scenario *scenario)
{
    enum { IN_A_ROW = 4 };
    uint64_t least = UINT64_MAX;
    for (uint32_t i = 0; i < scenario->class_count; i++)
        /* 0 (unlimited) wraps to the maximum. */
        least = min_u64(least, scenario->classes[i].bandwidth - 1);
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        least = min_u64(least, scenario->nodes[id].bandwidth - 1);
    double bits = 8.0 * IN_A_ROW * (double)scenario->command_bytes_max *
                  (raft_set_count(&scenario->members.voters) - 1);
    return (uint64_t)fmin(bits * NS_PER_S / ((double)least + 1), (double)NS_MAX);
}

/* Returns the total delay that overlapping faults can add to a message, or to a node's processing
 * of an input. `slack_ns` is the extra delay that the election timeout can absorb. A fault that
 * adds over half of it counts with one instance fewer, because importance sampling simulates that
 * instance. */
static uint64_t overlapping_delay_ns(const struct scenario *crash_free, uint64_t slack_ns)
{
    double sum = 0;
    for (uint32_t i = 0; i < crash_free->item_count; i++) {
        const struct item *fault = &crash_free->items[i];
        uint64_t ns = fault_added_delay_ns(crash_free, fault);
        sum += (double)ns * (fault_max_overlaps(fault) - (ns > slack_ns / 2));
    }
    return (uint64_t)fmin(sum, (double)NS_MAX);
}

/* Accounts for a delay of `ns` that is too rare to occur in short runs, by treating it as always
 * present: subtracts it from the slack, the extra delay that the election timeout can absorb. */
static void subtract_from_slack(struct delays *delays, uint64_t ns, const char *what)
{
    delays->has_unsimulated_delay |= ns > delays->margins.slack_ns / 4;
    /* A delay that takes most of the slack is not subtracted. Its description, `what`, is reported
     * as a cause of elections that the estimate misses. */
    if (ns > delays->margins.slack_ns / 4 * 3)
        delays->missed_cause = what;
    else
        delays->margins.slack_ns -= ns;
}

/* Updates the extremes in `margins` with one more timer. Its timeout ranges from `least_ns` to
 * `longest_ns`, and a heartbeat resets it every `heartbeat_ns`. */
static void update_timeout_extremes(struct margins *margins, uint64_t least_ns, uint64_t longest_ns,
                                    uint64_t heartbeat_ns)
{
    margins->least_ns = min_u64(margins->least_ns, least_ns);
    margins->longest_ns = max_u64(margins->longest_ns, longest_ns);
    margins->slack_ns = min_u64(margins->slack_ns, least_ns - min_u64(least_ns, heartbeat_ns));
    margins->heartbeat_ns = max_u64(margins->heartbeat_ns, heartbeat_ns);
}

/* Fills in delays->margins: the range of the voters' timeouts, and how much extra delay they can
 * absorb without an election. If `of_elector` is true, includes the timeout that deposes partition
 * leaders. */
static void compute_tolerated_delay(struct delays *delays, const struct scenario *crash_free,
                                    bool of_elector)
{
    struct margins *margins = &delays->margins;
    *margins = (struct margins){.least_ns = NS_MAX,
                                .slack_ns = NS_MAX,
                                .spare_link =
                                    !of_elector && raft_set_count(&crash_free->members.voters) > 2};
    for (uint32_t id = 0; (id = raft_set_next(&crash_free->members.voters, id));) {
        const struct raft_options *own = &crash_free->nodes[id].options;
        uint64_t unit_ns = timer_unit_ns(own), beat_ns = own->heartbeat * unit_ns;
        uint64_t longest_ns = max_u64(own->election_max, own->candidate_max) * unit_ns;
        update_timeout_extremes(margins, timer_least_ns(own, own->election_min), longest_ns,
                                beat_ns);
        margins->spare_link &= refuses_pre_votes(own);
        if (own->quorum_timeout)
            update_timeout_extremes(margins, own->quorum_timeout * unit_ns,
                                    own->quorum_timeout * unit_ns, beat_ns);
    }
    const struct elector_options *elector = &crash_free->elector_options;
    if (of_elector)
        update_timeout_extremes(margins, elector->timeout_ns,
                                elector->timeout_ns + elector->check_ns, elector->heartbeat_ns);
    margins->answer_ns = answer_ns(crash_free);
    margins->slack_ns -= min_u64(margins->slack_ns, margins->answer_ns);
    if (!margins->slack_ns)
        delays->obstacle = "a heartbeat interval and a round trip use up the whole timeout";
    subtract_from_slack(delays, overlapping_delay_ns(crash_free, margins->slack_ns),
                        "chaos faults can overlap and add up to the timeout");
    subtract_from_slack(delays, large_command_queueing_ns(crash_free),
                        "heartbeats can wait too long behind large commands");
    subtract_from_slack(delays, snapshot_delay_ns(crash_free),
                        "a sync during a snapshot can outlast the timeout");
}

/* ---- ranges of random values that give long delays ---- */

/* Returns the first random value in `within` that gives a delay of at least `ns`, or the end of the
 * range. Delays must ascend within the range. */
static uint64_t first_draw_with_delay(const struct distribution *distribution,
                                      struct delay_range within, uint64_t ns)
{
    uint64_t low = within.from, high = within.from + within.width;
    while (low < high) {
        uint64_t middle = low + (high - low) / 2;
        if (distribution_sample(distribution, middle) >= ns)
            high = middle;
        else
            low = middle + 1;
    }
    return low;
}

/* `cut` is the range of random values that give very long delays. A run truncates all these delays
 * to the same length, so only their mean real length matters. Adds to the two sums in `source` that
 * give this mean. No delay counts as longer than a month. */
static void add_truncated_lengths(struct delay_source *source, struct delay_range cut)
{
    for (uint64_t left = cut.width; left > 0;) {
        uint64_t step = left / 8 + 1, middle = cut.from + cut.width - left + step / 2;
        uint64_t ns = distribution_sample(source->distribution, middle);
        source->cut_share += (double)step;
        source->cut_ns += (double)step * (double)min_u64(ns, DAYS_A_MONTH * DAY_NS);
        left -= step;
    }
}

/* Splits the long delays of a distribution into ranges, so that the delays within one range are
 * similar, and adds the ranges to `delays`. Ranges that are too improbable are left out. Returns
 * the approximate length of the longest delay in the added ranges. */
static uint64_t add_long_delay_ranges(struct delays *delays, struct delay_source *source,
                                      const struct distribution *part, struct delay_range within)
{
    uint64_t longest_ns = 0;
    if (part->kind == DISTRIBUTION_MIXTURE) {
        for (size_t i = 0; i < part->count; i++) {
            uint64_t before = i ? chance_high(part->upto[i - 1], within.width) : 0;
            struct delay_range own = {within.from + before,
                                      chance_high(part->upto[i], within.width) - before};
            longest_ns =
                max_u64(longest_ns, add_long_delay_ranges(delays, source, &part->parts[i], own));
        }
        return longest_ns;
    }
    uint64_t cut_ns = DELAY_TIMEOUTS_MAX * delays->margins.longest_ns;
    uint64_t excess_ns = source->long_ns - source->usual_ns, end = within.from + within.width;
    for (uint64_t from = first_draw_with_delay(source->distribution, within, source->long_ns);
         from < end;) {
        uint64_t cut = first_draw_with_delay(source->distribution, within, cut_ns + 1);
        excess_ns += excess_ns / 2 + 1;
        uint64_t to = from >= cut
                          ? end
                          : min_u64(cut, first_draw_with_delay(source->distribution, within,
                                                               source->usual_ns + excess_ns));
        if (from >= cut)
            add_truncated_lengths(source, (struct delay_range){from, end - from});
        if (to - from >= MIN_RANGE_WIDTH) {
            delays->ranges = make_room(delays->ranges, &delays->range_room, delays->range_count + 1,
                                       sizeof *delays->ranges);
            delays->ranges[delays->range_count++] = (struct delay_range){from, to - from};
            longest_ns = distribution_sample(source->distribution, to - MIN_RANGE_WIDTH / 2);
        }
        from = to;
    }
    return longest_ns;
}

/* ---- distributions that are sources of long delays ---- */

/* Appends a delay distribution to the list. It owns the ranges added since its `first_range`. */
static void append_source(struct delays *delays, struct delay_source source)
{
    source.range_count = delays->range_count - source.first_range;
    delays->sources = make_room(delays->sources, &delays->source_room, delays->source_count + 1,
                                sizeof *delays->sources);
    delays->sources[delays->source_count++] = source;
}

/* Registers a distribution for importance sampling, which will draw its long delays more often.
 * `slack_ns` is the extra delay that the election timeout can absorb. A delay counts as long if it
 * exceeds the usual delay by a quarter of `slack_ns`. */
static void add_source_if_long(struct delays *delays, struct delay_source source, uint64_t slack_ns)
{
    source.usual_ns = source.fault ? 0 : distribution_median(source.distribution);
    source.long_ns = source.usual_ns + slack_ns / 4 + 1;
    source.first_range = delays->range_count;
    uint64_t longest_ns = add_long_delay_ranges(delays, &source, source.distribution,
                                                (struct delay_range){0, UINT64_MAX});
    /* Skip a distribution whose delays never use up half of the slack. A fault's duration is never
     * skipped. */
    if (source.role == DELAY_LENGTH || longest_ns > source.usual_ns + slack_ns / 2)
        append_source(delays, source);
    else
        delays->range_count = source.first_range;
}

/* Registers the time between a recurring fault's occurrences for importance sampling, which
 * shortens that time to make two occurrences overlap. The times that give an overlap are known only
 * during the run, so an empty placeholder is stored as their range. */
static void register_fault_interval(struct delays *delays, struct item *fault)
{
    delays->ranges = make_room(delays->ranges, &delays->range_room, delays->range_count + 1,
                               sizeof *delays->ranges);
    delays->ranges[delays->range_count] = (struct delay_range){0};
    append_source(delays, (struct delay_source){DELAY_GAP, &fault->every, fault,
                                                .first_range = delays->range_count++});
}

/* Returns true if importance sampling can ignore a recurring fault, because only an unlikely chain
 * of overlapping instances could cause an election. A fault that slows a node's processing is never
 * negligible, because the node's inputs can queue up. */
static bool is_fault_negligible(const struct delays *delays, const struct scenario *crash_free,
                                const struct item *fault)
{
    enum { CHAIN = 8 };
    uint64_t slack_ns = delays->margins.slack_ns;
    uint64_t high_ns = min_u64(distribution_high(&fault->length), NS_MAX / 4);
    uint64_t silence_ns = fault_blocks_messages_ns(delays, crash_free, fault, high_ns);
    if (action_does(fault->action, EFFECT(SLOWS_STEPS)))
        return false;
    return silence_ns == 0 ||
           (silence_ns < slack_ns / CHAIN &&
            distribution_median(&fault->every) > 3 * silence_ns / 2 &&
            distribution_share_above(&fault->length, max_u64(high_ns, slack_ns / CHAIN / 2)) <
                MIN_RANGE_WIDTH);
}

static bool is_constant(const struct distribution *distribution)
{
    return distribution_share_above(distribution, distribution_min(distribution)) == 0;
}

/* Registers a fault's distributions for importance sampling: the delays that it adds and, for a
 * recurring fault, its interval and duration. A constant addition to a node's processing time is
 * skipped, because fault_blocks_messages_ns accounts for it. */
static void add_sources_of_fault(struct delays *delays, const struct scenario *crash_free,
                                 struct item *fault)
{
    uint64_t slack_ns = delays->margins.slack_ns;
    uint32_t sources = delays->source_count;
    bool by_chance = false;
    delays->has_slow_processing |=
        fault->action->on_step && fault_added_delay_ns(crash_free, fault) > slack_ns / 2;
    for (const struct field *field = fault->action->fields; field->name; field++) {
        void *param = (char *)fault->params + field->offset;
        if (field->kind == FIELD_PROBABILITY)
            by_chance |= *(uint64_t *)param > 0 && *(uint64_t *)param < UINT64_MAX;
        if (field->kind == FIELD_DISTRIBUTION && !(fault->action->on_step && is_constant(param)))
            add_source_if_long(
                delays,
                (struct delay_source){DELAY_PER_EVENT, param, fault, .silence_max_ns = NS_MAX},
                slack_ns);
    }
    if (sources < delays->source_count && by_chance)
        delays->missed_cause = "a long delay applies to only a random share of messages";
    if (fault_has_effect(fault, EFFECT(FLAPS_LINKS)))
        delays->obstacle = "sampling does not cover flapping links";
    if (fault->chaos && fault->action->ends_by && !fault->for_given)
        delays->obstacle = "some chaos faults never end";
    if (!fault->chaos ||
        (sources == delays->source_count && is_fault_negligible(delays, crash_free, fault)))
        return;
    register_fault_interval(delays, fault);
    add_source_if_long(delays, (struct delay_source){DELAY_LENGTH, &fault->length, .fault = fault},
                       slack_ns);
}

/* Returns the largest factor by which any fault multiplies a node's processing time, rounded up. */
static uint64_t largest_processing_time_factor(const struct scenario *crash_free)
{
    uint64_t most = 1;
    for (uint32_t i = 0; i < crash_free->item_count; i++)
        most = max_u64(most, fault_processing_time_factor(&crash_free->items[i]));
    return most;
}

/* Returns true if any link or any fault of the scenario loses packets. */
static bool loses_packets(const struct scenario *crash_free)
{
    for (uint32_t i = 0; i < crash_free->class_count; i++)
        if (crash_free->classes[i].loss)
            return true;
    for (uint32_t i = 0; i < crash_free->item_count; i++)
        if (fault_has_effect(&crash_free->items[i], EFFECT(LOSES_PACKETS)))
            return true;
    return false;
}

/* Sets delays->missed_cause for two causes of elections that importance sampling cannot find:
 * delays beyond the last bucket of a histogram, and lost broker heartbeats. */
static void note_cause_that_sampling_misses(struct delays *delays,
                                            const struct scenario *crash_free, bool of_elector)
{
    for (size_t i = 0; i < crash_free->measurement_count; i++)
        if (crash_free->measurements[i].open_ended)
            delays->missed_cause = "a histogram has samples above its last bucket";
    if (of_elector && loses_packets(crash_free))
        delays->missed_cause = "the estimate does not cover lost broker heartbeats";
}

void delays_find(struct delays *delays, struct scenario *crash_free, bool of_elector)
{
    *delays = (struct delays){0};
    compute_tolerated_delay(delays, crash_free, of_elector);
    if (delays->obstacle)
        return;
    note_cause_that_sampling_misses(delays, crash_free, of_elector);
    uint64_t slack_ns = delays->margins.slack_ns;
    for (uint32_t i = 0; i < crash_free->class_count; i++) {
        /* On an unordered link, the next heartbeat overtakes a late heartbeat, so the follower's
         * wait is limited. KRaft has no such limit, because its followers wait for the reply to
         * their fetch. */
        bool overtaken =
            !crash_free->classes[i].fifo && !crash_free->tcp && !scenario_is_kraft(crash_free);
        add_source_if_long(delays,
                           (struct delay_source){
                               .distribution = &crash_free->classes[i].latency,
                               .of_link = true,
                               .silence_max_ns = overtaken ? delays->margins.heartbeat_ns : NS_MAX},
                           slack_ns);
    }
    add_source_if_long(delays,
                       (struct delay_source){
                           .distribution = &crash_free->fsync,
                           .silence_max_ns = can_syncs_block_heartbeats(crash_free) ? NS_MAX : 0},
                       slack_ns);
    add_source_if_long(
        delays,
        (struct delay_source){.distribution = &crash_free->step_time, .silence_max_ns = NS_MAX},
        slack_ns / largest_processing_time_factor(crash_free));
    for (uint32_t i = 0; i < crash_free->item_count; i++)
        add_sources_of_fault(delays, crash_free, &crash_free->items[i]);
}

void delays_close(struct delays *delays)
{
    free(delays->sources);
    free(delays->ranges);
}

/* Returns how long a node may hear nothing if its link is cut for `length_ns`. TCP must retransmit
 * what was lost. Without TCP, a KRaft follower repeats a lost fetch after the request timeout. */
static uint64_t silence_after_cut_ns(const struct scenario *crash_free, uint64_t length_ns)
{
    if (crash_free->tcp)
        return 2 * length_ns + RESEND_NS;
    return scenario_is_kraft(crash_free) ? length_ns + KRAFT_REQUEST_NS : length_ns;
}

uint64_t fault_blocks_messages_ns(const struct delays *delays, const struct scenario *crash_free,
                                  const struct item *fault, uint64_t length_ns)
{
    const struct action *action = fault->action;
    if (action_does(action, EFFECT(PAUSES) | EFFECT(HANGS_WRITES) | EFFECT(HOLDS_MESSAGES)))
        return length_ns;
    if (action->on_step && delays->has_slow_processing)
        return length_ns + delays->margins.slack_ns / 2;
    if (loss_can_silence_link(crash_free, fault) ||
        fault_has_effect(fault, EFFECT(CUTS_LINKS) | EFFECT(DROPS_MESSAGES)))
        return silence_after_cut_ns(crash_free, length_ns);
    /* The silence from these faults is unknown, so assume the worst. */
    if (action_does(action, EFFECT(CHANGES_CLOCK) | EFFECT(RESETS)))
        return delays->margins.longest_ns;
    /* Other faults do not block messages outright. If such a fault adds long delays,
     * add_sources_of_fault registers their distribution for importance sampling. */
    return 0;
}

/* Returns "slow messages". Unless `latency` is that of the default link class, also names the first
 * link that has it. */
static const char *describe_slow_link(const struct scenario *crash_free,
                                      const struct distribution *latency)
{
    uint32_t stride = crash_free->node_count + 1;
    for (uint32_t from = 1; latency != &crash_free->classes[0].latency && from < stride; from++)
        for (uint32_t to = 1; to < stride; to++)
            if (from != to &&
                latency ==
                    &crash_free->classes[crash_free->link_classes[from * stride + to]].latency)
                return str("slow messages from %s to %s", crash_free->nodes[from].name,
                           crash_free->nodes[to].name);
    return "slow messages";
}

const char *describe_delay_source(const struct scenario *crash_free,
                                  const struct delay_source *source)
{
    if (source->fault)
        return str("the scenario's %s\"%s\" fault", IF(source->fault->chaos, "recurring "),
                   source->fault->action->name);
    if (source->distribution == &crash_free->fsync)
        return "slow syncs";
    if (source->distribution == &crash_free->step_time)
        return "slow processing";
    return describe_slow_link(crash_free, source->distribution);
}
