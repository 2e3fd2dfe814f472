#include "sim/analysis/batch/delays.h"

#include <math.h>
#include <stdlib.h>

#include "sim/analysis/batch/fault_effect.h"
#include "sim/analysis/batch/loss.h"
#include "sim/analysis/batch/quiet.h"

/* A range of delay lengths is not oversampled if its probability is below 10^-15. */
#define MIN_RANGE_WIDTH (UINT64_MAX / 1000000000000000)
/* TCP's first retransmission takes about this long. Later ones back off exponentially. */
#define RESEND_NS (250 * NS_PER_MS)

/* ---- timers ---- */

/* Returns how long the slowest voter typically waits for replies from a quorum. */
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

/* Returns the total delay that overlapping faults can add to a message or step. If a fault's delay
 * is over half of `slack_ns`, one instance of that fault is not counted, because the sampled runs
 * simulate it. */
static uint64_t overlapping_delay_ns(const struct scenario *quiet, uint64_t slack_ns)
{
    double sum = 0;
    for (uint32_t i = 0; i < quiet->item_count; i++) {
        const struct item *item = &quiet->items[i];
        uint64_t ns = item_added_ns(quiet, item);
        sum += (double)ns * (item_max_overlaps(item) - (ns > slack_ns / 2));
    }
    return (uint64_t)fmin(sum, (double)NS_MAX);
}

/* Subtracts `ns` from the slack, the extra delay that the timeout can absorb. This accounts for
 * a delay that is too rare to occur in short runs, by treating the delay as always present. If
 * `ns` is over 3/4 of the slack, nothing is subtracted. Instead, `what` is stored as a cause of
 * elections that sampling misses. */
static void subtract_from_slack(struct delays *delays, uint64_t ns, const char *what)
{
    delays->assumes |= ns > delays->margins.slack_ns / 4;
    if (ns > delays->margins.slack_ns / 4 * 3)
        delays->unseen = what;
    else
        delays->margins.slack_ns -= ns;
}

static void include_timer_in_margins(struct margins *margins, uint64_t least_ns,
                                     uint64_t longest_ns, uint64_t heartbeat_ns)
{
    margins->least_ns = min_u64(margins->least_ns, least_ns);
    margins->longest_ns = max_u64(margins->longest_ns, longest_ns);
    margins->slack_ns = min_u64(margins->slack_ns, least_ns - min_u64(least_ns, heartbeat_ns));
    margins->heartbeat_ns = max_u64(margins->heartbeat_ns, heartbeat_ns);
}

static void find_timeout_margins(struct delays *delays, const struct scenario *quiet,
                                 bool of_elector)
{
    struct margins *margins = &delays->margins;
    *margins =
        (struct margins){.least_ns = NS_MAX,
                         .slack_ns = NS_MAX,
                         .spare_link = !of_elector && raft_set_count(&quiet->members.voters) > 2};
    for (uint32_t id = 0; (id = raft_set_next(&quiet->members.voters, id));) {
        const struct raft_options *own = &quiet->nodes[id].options;
        uint64_t unit_ns = timer_unit_ns(own), beat_ns = own->heartbeat * unit_ns;
        uint64_t longest_ns = max_u64(own->election_max, own->candidate_max) * unit_ns;
        include_timer_in_margins(margins, timer_least_ns(own, own->election_min), longest_ns,
                                 beat_ns);
        margins->spare_link &= refuses_pre_votes(own);
        if (own->check_quorum && own->quorum_timeout)
            include_timer_in_margins(margins, own->quorum_timeout * unit_ns,
                                     own->quorum_timeout * unit_ns, beat_ns);
    }
    const struct elector_options *elector = &quiet->elector_options;
    if (of_elector)
        include_timer_in_margins(margins, elector->timeout_ns,
                                 elector->timeout_ns + elector->check_ns, elector->heartbeat_ns);
    margins->answer_ns = answer_ns(quiet);
    margins->slack_ns -= min_u64(margins->slack_ns, margins->answer_ns);
    if (!margins->slack_ns)
        delays->obstacle = "a heartbeat interval and a round trip use up the whole timeout";
    subtract_from_slack(delays, overlapping_delay_ns(quiet, margins->slack_ns),
                        "chaos faults can overlap and add up to the timeout");
    subtract_from_slack(delays, large_command_queueing_ns(quiet),
                        "heartbeats can wait too long behind large commands");
    subtract_from_slack(delays, snapshot_delay_ns(quiet),
                        "a sync during a snapshot can outlast the timeout");
}

/* ---- ranges of draws ---- */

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

/* Adds up the probability and the lengths of the delays that are too long to simulate in full.
 * All these delays are cut off at the same length and so give the same run. Only their mean
 * length matters. Each length is capped at a month. */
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

/* Groups the long delays of a distribution into ranges of similar length, and adds these to
 * `delays`. Ranges that are too improbable are left out. Returns about the longest delay added. */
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

/* ---- sources ---- */

static void append_source(struct delays *delays, struct delay_source source)
{
    source.range_count = delays->range_count - source.first_range;
    delays->sources = make_room(delays->sources, &delays->source_room, delays->source_count + 1,
                                sizeof *delays->sources);
    delays->sources[delays->source_count++] = source;
}

/* Registers a delay distribution for oversampling. A delay counts as long if it exceeds the usual
 * delay by a quarter of `slack_ns`. The distribution is skipped if it never exceeds the usual delay
 * by half of `slack_ns`, unless it gives a fault's duration. */
static void add_source_if_long(struct delays *delays, struct delay_source source, uint64_t slack_ns)
{
    source.usual_ns = source.item ? 0 : distribution_median(source.distribution);
    source.long_ns = source.usual_ns + slack_ns / 4 + 1;
    source.first_range = delays->range_count;
    uint64_t longest_ns = add_long_delay_ranges(delays, &source, source.distribution,
                                                (struct delay_range){0, UINT64_MAX});
    if (source.role == DELAY_LENGTH || longest_ns > source.usual_ns + slack_ns / 2)
        append_source(delays, source);
    else
        delays->range_count = source.first_range;
}

/* Registers the interval between a recurring fault's occurrences for oversampling, so that two
 * occurrences can be made to overlap. Which intervals overlap is only known during the run, so an
 * empty range is stored here. */
static void add_fault_interval_source(struct delays *delays, struct item *item)
{
    delays->ranges = make_room(delays->ranges, &delays->range_room, delays->range_count + 1,
                               sizeof *delays->ranges);
    delays->ranges[delays->range_count] = (struct delay_range){0};
    append_source(delays, (struct delay_source){DELAY_GAP, &item->every, item,
                                                .first_range = delays->range_count++});
}

/* Returns true if a recurring fault need not be sampled: only a long chain of overlapping
 * instances could cause an election, and such a chain is unlikely. Slow steps may queue up, so they
 * are never negligible. */
static bool is_fault_negligible(const struct delays *delays, const struct scenario *quiet,
                                const struct item *item)
{
    enum { CHAIN = 8 };
    uint64_t slack_ns = delays->margins.slack_ns;
    uint64_t high_ns = min_u64(distribution_high(&item->length), NS_MAX / 4);
    uint64_t silence_ns = item_silence_ns(delays, quiet, item, high_ns);
    if (action_does(item->action, EFFECT(SLOWS_STEPS)))
        return false;
    return silence_ns == 0 ||
           (silence_ns < slack_ns / CHAIN &&
            distribution_median(&item->every) > 3 * silence_ns / 2 &&
            distribution_share_above(&item->length, max_u64(high_ns, slack_ns / CHAIN / 2)) <
                MIN_RANGE_WIDTH);
}

static bool is_constant(const struct distribution *distribution)
{
    return distribution_share_above(distribution, distribution_min(distribution)) == 0;
}

/* Adds a fault's delays, and for a recurring fault its interval and duration, as sources to
 * sample. A constant time per step is skipped, because item_silence_ns covers it. */
static void add_sources_of_fault(struct delays *delays, const struct scenario *quiet,
                                 struct item *item)
{
    uint64_t slack_ns = delays->margins.slack_ns;
    uint32_t sources = delays->source_count;
    bool by_chance = false;
    delays->long_steps |= item->action->on_step && item_added_ns(quiet, item) > slack_ns / 2;
    for (const struct field *field = item->action->fields; field->name; field++) {
        void *param = (char *)item->params + field->offset;
        if (field->kind == FIELD_PROBABILITY)
            by_chance |= *(uint64_t *)param > 0 && *(uint64_t *)param < UINT64_MAX;
        if (field->kind == FIELD_DISTRIBUTION && !(item->action->on_step && is_constant(param)))
            add_source_if_long(
                delays,
                (struct delay_source){DELAY_PER_EVENT, param, item, .silence_max_ns = NS_MAX},
                slack_ns);
    }
    if (sources < delays->source_count && by_chance)
        delays->unseen = "a long delay applies to only a random share of messages";
    if (item_does(item, EFFECT(FLAPS_LINKS)))
        delays->obstacle = "sampling does not cover flapping links";
    if (item->chaos && item->action->ends_by && !item->for_given)
        delays->obstacle = "some chaos faults never end";
    if (!item->chaos ||
        (sources == delays->source_count && is_fault_negligible(delays, quiet, item)))
        return;
    add_fault_interval_source(delays, item);
    add_source_if_long(delays, (struct delay_source){DELAY_LENGTH, &item->length, .item = item},
                       slack_ns);
}

/* Returns the largest factor by which any item multiplies the step time, rounded up. */
static uint64_t largest_step_factor(const struct scenario *quiet)
{
    uint64_t most = 1;
    for (uint32_t i = 0; i < quiet->item_count; i++)
        most = max_u64(most, item_step_factor(&quiet->items[i]));
    return most;
}

static bool loses_packets(const struct scenario *quiet)
{
    for (uint32_t i = 0; i < quiet->class_count; i++)
        if (quiet->classes[i].loss)
            return true;
    for (uint32_t i = 0; i < quiet->item_count; i++)
        if (item_does(&quiet->items[i], EFFECT(LOSES_PACKETS)))
            return true;
    return false;
}

static void find_unsampled_causes(struct delays *delays, const struct scenario *quiet,
                                  bool of_elector)
{
    for (size_t i = 0; i < quiet->measurement_count; i++)
        if (quiet->measurements[i].open_ended)
            delays->unseen = "a histogram has samples above its last bucket";
    if (of_elector && loses_packets(quiet))
        delays->unseen = "the estimate does not cover lost broker heartbeats";
}

/* Finds the delays and faults in the scenario that can be long enough to cause an election. */
void delays_find(struct delays *delays, struct scenario *quiet, bool of_elector)
{
    *delays = (struct delays){0};
    find_timeout_margins(delays, quiet, of_elector);
    if (delays->obstacle)
        return;
    find_unsampled_causes(delays, quiet, of_elector);
    uint64_t slack_ns = delays->margins.slack_ns;
    for (uint32_t i = 0; i < quiet->class_count; i++) {
        /* On an unordered link, the next heartbeat overtakes a late heartbeat, so the follower's
         * wait is limited. KRaft has no such limit, because its followers wait for the reply to
         * their fetch. */
        bool overtaken = !quiet->classes[i].fifo && !quiet->tcp && !scenario_is_kraft(quiet);
        add_source_if_long(delays,
                           (struct delay_source){
                               .distribution = &quiet->classes[i].latency,
                               .of_link = true,
                               .silence_max_ns = overtaken ? delays->margins.heartbeat_ns : NS_MAX},
                           slack_ns);
    }
    add_source_if_long(
        delays,
        (struct delay_source){.distribution = &quiet->fsync,
                              .silence_max_ns = can_syncs_block_heartbeats(quiet) ? NS_MAX : 0},
        slack_ns);
    add_source_if_long(
        delays, (struct delay_source){.distribution = &quiet->step_time, .silence_max_ns = NS_MAX},
        slack_ns / largest_step_factor(quiet));
    for (uint32_t i = 0; i < quiet->item_count; i++)
        add_sources_of_fault(delays, quiet, &quiet->items[i]);
}

void delays_close(struct delays *delays)
{
    free(delays->sources);
    free(delays->ranges);
}

/* Returns how long a fault that lasts `length_ns` can stop messages from reaching a node. */
uint64_t item_silence_ns(const struct delays *delays, const struct scenario *quiet,
                         const struct item *item, uint64_t length_ns)
{
    const struct action *action = item->action;
    if (action_does(action, EFFECT(PAUSES) | EFFECT(HANGS_WRITES) | EFFECT(HOLDS_MESSAGES)))
        return length_ns;
    if (action->on_step && delays->long_steps)
        return length_ns + delays->margins.slack_ns / 2;
    if (loss_is_heavy(item) || item_does(item, EFFECT(CUTS_LINKS) | EFFECT(DROPS_MESSAGES)))
        return quiet->tcp ? 2 * length_ns + RESEND_NS : length_ns;
    /* The silence from these faults is unknown, so assume the worst. */
    if (action_does(action, EFFECT(CHANGES_CLOCK) | EFFECT(RESETS)))
        return delays->margins.longest_ns;
    return 0; /* any delay from this fault is sampled as a separate source */
}

static void describe_slow_link(const struct scenario *quiet, const struct distribution *latency,
                               struct text *text)
{
    uint32_t stride = quiet->node_count + 1;
    text_add(text, "slow messages");
    for (uint32_t from = 1; latency != &quiet->classes[0].latency && from < stride; from++)
        for (uint32_t to = 1; to < stride; to++)
            if (from != to &&
                latency == &quiet->classes[quiet->link_classes[from * stride + to]].latency) {
                text_add(text, " from %s to %s", quiet->nodes[from].name, quiet->nodes[to].name);
                return;
            }
}

void delay_source_text(const struct scenario *quiet, const struct delay_source *source,
                       struct text *text)
{
    if (source->item)
        text_add(text, "the scenario's %s\"%s\" fault", source->item->chaos ? "recurring " : "",
                 source->item->action->name);
    else if (source->distribution == &quiet->fsync)
        text_add(text, "slow syncs");
    else if (source->distribution == &quiet->step_time)
        text_add(text, "slow processing");
    else
        describe_slow_link(quiet, source->distribution, text);
}
