#include "sim/observe/timeline/outcome.h"

#include "sim/cluster/brokers/state.h"
#include "sim/observe/run/run.h"

/* No further seed is simulated after this many events, which take about a minute. */
enum { EVENTS_MAX = 300000000 };

struct acknowledgement {
    uint64_t record, at_ns;
};

struct outcome_tracker {
    struct outcome_period state; /* open once the partition has had a leader */
    struct outcome_period gap;   /* open from a record's start to the next acknowledgement */
    uint64_t pending;
    struct acknowledgement *acks;
    size_t ack_count, ack_room;
};

void outcome_add(struct run_outcome *outcome, struct outcome_period period)
{
    outcome->items = make_room(outcome->items, &outcome->room, outcome->count + 1, sizeof period);
    outcome->items[outcome->count++] = period;
}

/* Adds the tracker's period, if it has begun and is long enough, and starts the next one. */
static void end_period(struct run_outcome *outcome, struct outcome_period *period, uint64_t now_ns,
                       bool run_ends)
{
    struct outcome_period ended = *period;
    ended.to_ns = now_ns;
    ended.open = run_ends;
    uint64_t length_ns = now_ns - period->from_ns;
    bool long_enough =
        period->kind == PERIOD_GAP ? length_ns >= OUTCOME_BRIEF_NS : length_ns > 0 || run_ends;
    if (period->open && long_enough)
        outcome_add(outcome, ended);
    period->from_ns = now_ns;
}

static void observe_state(void *state, const struct cluster_state *cluster,
                          const struct record *record)
{
    struct run_outcome *outcome = state;
    struct outcome_tracker *tracker = &outcome->trackers[record->index];
    const struct metadata_partition *is =
        &cluster->brokers->items[record->node].metadata.partitions[record->index];
    uint32_t isr = 0;
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (is->isr & metadata_bit(cluster->brokers->layout, (uint32_t)record->index, id))
            isr |= 1u << (id - 1);
    /* A real partition has a leader before time 0, so the simulated cold start is left out. */
    if (!tracker->state.open)
        tracker->gap.from_ns = record->at_ns;
    else if (is->leader != tracker->state.leader || isr != tracker->state.brokers)
        end_period(outcome, &tracker->state, record->at_ns, false);
    tracker->state.leader = is->leader;
    tracker->state.brokers = isr;
    tracker->state.open |= is->leader != 0;
}

static void observe_write(void *state, const struct cluster_state *cluster,
                          const struct record *record)
{
    struct run_outcome *outcome = state;
    struct outcome_tracker *tracker = &outcome->trackers[record->index];
    if (produced_at(cluster->brokers, record->value)->acks == ACKS_NONE)
        return;
    if (record->kind == RECORD_PRODUCED) {
        tracker->pending++;
        tracker->gap.from_ns = tracker->gap.open ? tracker->gap.from_ns : record->at_ns;
        tracker->gap.open = true;
        return;
    }
    tracker->pending--;
    if (record->kind != RECORD_ACKED)
        return;
    end_period(outcome, &tracker->gap, record->at_ns, false);
    tracker->gap.open = tracker->pending > 0;
    tracker->acks =
        make_room(tracker->acks, &tracker->ack_room, tracker->ack_count + 1, sizeof *tracker->acks);
    tracker->acks[tracker->ack_count++] = (struct acknowledgement){record->value, record->at_ns};
}

void outcome_subscribe(void *outcome, const struct cluster_state *cluster)
{
    uint32_t count = cluster->scenario->layout.partition_count;
    must(count > 0 && cluster->node_count <= 32);
    struct outcome_tracker *trackers = allocate(count, sizeof *trackers);
    for (uint32_t i = 0; i < count; i++)
        trackers[i] = (struct outcome_tracker){.state = {.kind = PERIOD_STATE, .partition = i},
                                               .gap = {.kind = PERIOD_GAP, .partition = i}};
    *(struct run_outcome *)outcome = (struct run_outcome){.trackers = trackers};
    cluster_subscribe(cluster, KINDS(RECORD_PARTITION_CHANGED),
                      (struct subscription){.observe = observe_state, .state = outcome});
    cluster_subscribe(cluster, KINDS(RECORD_PRODUCED, RECORD_ACKED, RECORD_PRODUCE_GIVEN_UP),
                      (struct subscription){.observe = observe_write, .state = outcome});
}

/* `stored` has a flag for each record number; those of this partition are still false. */
static void add_losses(struct run_outcome *outcome, const struct cluster_state *cluster,
                       uint32_t partition, bool *stored)
{
    const struct outcome_tracker *tracker = &outcome->trackers[partition];
    struct outcome_period lost = {.kind = PERIOD_LOST, .partition = partition};
    uint32_t leader = partition_leader(cluster, partition);
    if (!leader || leader != tracker->state.leader) {
        lost.kind = PERIOD_UNCHECKED;
        lost.from_ns = lost.to_ns = cluster->now_ns;
        outcome_add(outcome, lost);
        return;
    }
    const struct replica *replica = broker_replica(cluster, leader, partition);
    for (uint64_t offset = 0; offset < replica->end; offset++)
        stored[replica_record_at(replica, offset)->record] = true;
    for (size_t i = 0; i < tracker->ack_count; i++)
        if (!stored[tracker->acks[i].record]) {
            lost.to_ns = tracker->acks[i].at_ns;
            lost.from_ns = lost.records++ ? lost.from_ns : lost.to_ns;
        }
    if (lost.records)
        outcome_add(outcome, lost);
}

static void add_fault(struct run_outcome *outcome, const struct scenario *scenario,
                      const struct deed *fault)
{
    struct outcome_period period = {fault->began_ns, fault->began_ns, .partition = UINT32_MAX,
                                    .kind = PERIOD_FAULT};
    for (uint32_t id = 0; (id = raft_set_next(&scenario->brokers, id));)
        if (raft_set_has(raft_set_count(&fault->hit) ? &fault->hit : &fault->from, id))
            period.brokers |= 1u << (id - 1);
    outcome_add(outcome, period);
}

static int compare_periods(const void *one, const void *other)
{
    const struct outcome_period *a = one, *b = other;
    if (a->partition != b->partition)
        return a->partition < b->partition ? -1 : 1;
    return (int)a->kind - (int)b->kind;
}

void outcome_finish(struct run_outcome *outcome, const struct cluster_state *cluster)
{
    bool *stored = allocate((size_t)cluster->brokers->records.count + 1, sizeof *stored);
    for (uint32_t i = 0; i < cluster->scenario->layout.partition_count; i++) {
        struct outcome_tracker *tracker = &outcome->trackers[i];
        tracker->state.open = true;
        end_period(outcome, &tracker->state, cluster->now_ns, true);
        end_period(outcome, &tracker->gap, cluster->now_ns, true);
        if (tracker->ack_count)
            add_losses(outcome, cluster, i, stored);
        deallocate(tracker->acks);
    }
    for (uint32_t i = 0; i < cluster->deed_count; i++)
        add_fault(outcome, cluster->scenario, &cluster->deeds[i]);
    stable_sort(outcome->items, outcome->count, sizeof *outcome->items, compare_periods);
    deallocate(stored);
    deallocate(outcome->trackers);
    outcome->trackers = NULL;
}

uint32_t outcome_unchecked_harms(const struct outcome_comparison *comparison,
                                 const struct cluster_state *cluster)
{
    bool losses_checked = comparison && comparison->real.count;
    for (size_t i = 0; losses_checked && i < comparison->real.count; i++)
        losses_checked = comparison->real.items[i].kind != PERIOD_UNCHECKED;
    return harms_not_checked(cluster) & ~(losses_checked ? HARM_BIT(data_lost) : 0);
}

static void outcome_close(struct run_outcome *outcome)
{
    must(!outcome->trackers);
    deallocate(outcome->items);
    *outcome = (struct run_outcome){0};
}

/* ---- comparing ---- */

static bool needs_match(const struct outcome_period *period)
{
    uint64_t length_ns = period->to_ns - period->from_ns;
    if (period->kind == PERIOD_GAP || period->open)
        return length_ns > OUTCOME_MARGIN_NS;
    return period->kind == PERIOD_STATE ? length_ns >= OUTCOME_BRIEF_NS
                                        : period->kind != PERIOD_UNCHECKED;
}

static bool is_within_margin(uint64_t a_ns, uint64_t b_ns)
{
    return max_u64(a_ns, b_ns) - min_u64(a_ns, b_ns) <= OUTCOME_MARGIN_NS;
}

static uint64_t mark_unmatched(struct run_outcome *outcome, const struct run_outcome *other)
{
    uint64_t count = 0;
    for (size_t i = 0, first = 0; i < outcome->count; i++) {
        struct outcome_period *a = &outcome->items[i];
        a->unmatched = needs_match(a);
        while (first < other->count && compare_periods(&other->items[first], a) < 0)
            first++;
        for (size_t k = first; k < other->count && !compare_periods(&other->items[k], a); k++) {
            const struct outcome_period *b = &other->items[k];
            if (a->leader == b->leader && a->brokers == b->brokers &&
                is_within_margin(a->from_ns, b->from_ns) && is_within_margin(a->to_ns, b->to_ns))
                a->unmatched = false;
        }
        count += a->unmatched && a->kind != PERIOD_FAULT;
    }
    return count;
}

/* Marks the periods that have no match in the other outcome, and returns their number without the
 * faults. The outcomes are the same if that is 0. */
static uint64_t outcome_distance(struct run_outcome *one, struct run_outcome *other)
{
    return mark_unmatched(one, other) + mark_unmatched(other, one);
}

struct outcome_totals {
    uint32_t leaderless, stalled, lossy, other_faults;
};

static struct outcome_totals totals_of(const struct run_outcome *outcome)
{
    struct outcome_totals totals = {0};
    for (size_t i = 0; i < outcome->count; i++) {
        const struct outcome_period *period = &outcome->items[i];
        totals.leaderless += period->kind == PERIOD_STATE && period->open && !period->leader;
        totals.stalled += period->kind == PERIOD_GAP && period->open && needs_match(period);
        totals.lossy += period->kind == PERIOD_LOST;
        totals.other_faults += period->kind == PERIOD_FAULT && period->unmatched;
    }
    return totals;
}

void outcome_compare_seed(struct outcome_comparison *comparison, struct run_outcome *simulated,
                          uint64_t seed)
{
    uint64_t distance = outcome_distance(&comparison->real, simulated);
    struct outcome_totals real = totals_of(&comparison->real), own = totals_of(simulated);
    bool same_faults = !real.other_faults && !own.other_faults;
    /* A seed with the same faults is nearer than any seed with other faults. */
    bool nearer = same_faults == (comparison->same_faults > 0) ? distance < comparison->distance
                                                               : same_faults;
    comparison->sharing += same_faults && distance == 0;
    comparison->same_faults += same_faults;
    comparison->better +=
        own.leaderless < real.leaderless || own.stalled < real.stalled || own.lossy < real.lossy;
    if (comparison->seeds++ == 0 || nearer) {
        comparison->nearest_seed = seed;
        comparison->nearest.count = 0;
        for (size_t i = 0; i < simulated->count; i++)
            outcome_add(&comparison->nearest, simulated->items[i]);
    }
    comparison->distance = outcome_distance(&comparison->real, &comparison->nearest);
}

void outcomes_compare(struct outcome_comparison *comparisons, size_t count,
                      const struct scenario *scenario, uint64_t seeds)
{
    if (count == 0)
        return;
    struct run *run = run_new();
    for (uint64_t seed = comparisons->seeds + 1, events = 0; seed <= seeds && events < EVENTS_MAX;
         seed++) {
        struct run_outcome simulated = {0};
        run_execute(run, scenario, seed,
                    &(struct run_options){.stops_at_duration = true,
                                          .subscribe = outcome_subscribe,
                                          .context = &simulated});
        outcome_finish(&simulated, run->cluster);
        for (size_t i = 0; i < count; i++)
            outcome_compare_seed(&comparisons[i], &simulated, seed);
        outcome_close(&simulated);
        events += run->events;
    }
    run_free(run);
}

void outcome_comparison_close(struct outcome_comparison *comparison)
{
    outcome_close(&comparison->real);
    outcome_close(&comparison->nearest);
}
