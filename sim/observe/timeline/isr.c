#include "sim/observe/timeline/isr.h"

#include "sim/cluster/brokers/state.h"
#include "sim/observe/harms/outages.h"

struct latest {
    uint32_t change;      /* 1 + the index of the partition's latest change; 0: none */
    uint32_t epoch;       /* the latest epoch in which a broker took over */
    uint16_t last_leader; /* the broker that took over in that epoch */
};

struct isr_history {
    struct isr_change *changes;
    struct latest *partitions;
    size_t count, room, partition_room;
    uint32_t partition_count;
};

struct isr_history *isr_history_new(void)
{
    return allocate(1, sizeof(struct isr_history));
}

void isr_history_free(struct isr_history *history)
{
    if (!history)
        return;
    deallocate(history->changes);
    deallocate(history->partitions);
    deallocate(history);
}

/* Returns the partition's change at `now_ns`, and creates it if needed. All updates at one instant
 * share one change. */
static struct isr_change *get_or_add_change_at(struct isr_history *history, uint32_t partition,
                                               uint64_t now_ns)
{
    struct latest *latest = &history->partitions[partition];
    struct isr_change change = {.at_ns = now_ns, .partition = partition, .before = latest->change};
    if (latest->change) {
        struct isr_change *last = &history->changes[latest->change - 1];
        if (last->at_ns == now_ns)
            return last;
        change = *last;
        change.at_ns = now_ns;
        change.before = latest->change;
        change.metadata = false;
        change.took_over = 0;
    }
    history->changes =
        make_room(history->changes, &history->room, history->count + 1, sizeof *history->changes);
    history->changes[history->count++] = change;
    latest->change = (uint32_t)history->count;
    return &history->changes[history->count - 1];
}

static void copy_partition_metadata(struct isr_change *change, const struct cluster_state *cluster,
                                    const struct record *record)
{
    const struct metadata_partition *is =
        &brokers_of(cluster)->items[record->node].metadata.partitions[change->partition];
    change->isr =
        is->has_isr ? is->isr : metadata_all(brokers_of(cluster)->layout, change->partition);
    change->elr = is->elr;
    change->replicas = is->replicas;
    change->factor = (uint8_t)metadata_factor(is);
    change->agreed = is->leader;
    change->reason = record->detail;
    change->metadata = true;
}

/* Sets change->leader to the broker that actually leads the partition, which may differ from the
 * one that the metadata names. That is the broker that took over in the latest epoch, or 0 if it is
 * not running or no longer leads. */
static void refresh_acting_leader(struct isr_history *history, const struct cluster_state *cluster,
                                  struct isr_change *change)
{
    uint16_t last_leader = history->partitions[change->partition].last_leader;
    bool leads =
        change->leading & metadata_bit(brokers_of(cluster)->layout, change->partition, last_leader);
    change->leader = leads && node_runs(cluster, last_leader) ? last_leader : 0;
}

/* Records that a broker began or ceased to lead a partition, and updates the acting leader. */
static void observe_leadership(struct isr_history *history, const struct cluster_state *cluster,
                               const struct record *record)
{
    uint32_t partition = (uint32_t)record->index;
    struct latest *latest = &history->partitions[partition];
    struct isr_change *change = get_or_add_change_at(history, partition, cluster->now_ns);
    uint16_t bit = metadata_bit(brokers_of(cluster)->layout, partition, record->node);
    if (record->kind == RECORD_PARTITION_LEFT) {
        change->leading &= (uint16_t)~bit;
    } else {
        change->leading |= bit;
        change->took_over |= bit;
        if (record->term >= latest->epoch) {
            latest->epoch = (uint32_t)record->term;
            latest->last_leader = (uint16_t)record->node;
        }
    }
    refresh_acting_leader(history, cluster, change);
}

/* Handles the pause or resumption of a broker. While the broker is paused, the partitions that it
 * leads count as having no leader. */
static void observe_pause_or_resume(struct isr_history *history,
                                    const struct cluster_state *cluster, uint32_t node)
{
    for (uint32_t i = 0; i < history->partition_count; i++)
        if (history->partitions[i].last_leader == node)
            refresh_acting_leader(history, cluster,
                                  get_or_add_change_at(history, i, cluster->now_ns));
}

static void track_isr_changes(void *state, const struct cluster_state *cluster,
                              const struct record *record)
{
    struct isr_history *history = state;
    if (record->kind == RECORD_PARTITION_CHANGED)
        copy_partition_metadata(
            get_or_add_change_at(history, (uint32_t)record->index, cluster->now_ns), cluster,
            record);
    else if (record->kind == RECORD_PARTITION_LED || record->kind == RECORD_PARTITION_LEFT)
        observe_leadership(history, cluster, record);
    else
        observe_pause_or_resume(history, cluster, record->node);
}

void isr_history_open(struct isr_history *history, const struct cluster_state *cluster)
{
    uint32_t partitions = cluster->scenario->layout.partition_count;
    history->count = 0;
    history->partition_count = partitions;
    if (partitions == 0)
        return;
    history->partitions = zeroed_room(history->partitions, &history->partition_room, partitions,
                                      sizeof *history->partitions);
    cluster_subscribe(cluster,
                      KINDS(RECORD_PARTITION_CHANGED, RECORD_PARTITION_LED, RECORD_PARTITION_LEFT,
                            RECORD_PAUSED, RECORD_RESUMED),
                      (struct subscription){.observe = track_isr_changes, .state = history});
}

const struct isr_change *isr_at(const struct isr_history *history, uint32_t partition,
                                uint64_t at_ns)
{
    uint32_t change = history->partitions[partition].change;
    while (change && history->changes[change - 1].at_ns > at_ns)
        change = history->changes[change - 1].before;
    return change ? &history->changes[change - 1] : NULL;
}

const struct isr_change *isr_previous_change(const struct isr_history *history,
                                             const struct isr_change *change)
{
    return change->before ? &history->changes[change->before - 1] : NULL;
}

/* ---- gauges ---- */

/* Returns the gauge's label. */
const char *isr_gauge_words(enum isr_gauge gauge)
{
    static const char *const words[] = {
#define X(id, words) words,
        ISR_GAUGES(X)
#undef X
    };
    return words[gauge];
}

/* Returns whether `change` leaves the partition under min ISR, and under-replicated. The result has
 * one bit per enum isr_gauge. */
static uint32_t partition_conditions(const struct isr_change *change,
                                     const struct metadata_layout *layout)
{
    uint32_t in_sync = metadata_count(change->isr);
    uint32_t least = metadata_min_insync(layout, change->partition, change->factor);
    return (uint32_t)(in_sync < least) << GAUGE_UNDER_MIN_ISR | (uint32_t)(in_sync < change->factor)
                                                                    << GAUGE_UNDER_REPLICATED;
}

/* An increment or decrement of one gauge. */
struct step {
    uint64_t at_ns; /* first, for compare_numbers */
    uint32_t gauge;
    bool up;
};

struct steps {
    struct step *items;
    size_t count, room;
};

static void add_step(struct steps *steps, struct step step)
{
    steps->items = make_room(steps->items, &steps->room, steps->count + 1, sizeof *steps->items);
    steps->items[steps->count++] = step;
}

/* Adds the increments and decrements of the gauges that depend on a partition's ISR. */
static void add_isr_gauge_steps(struct steps *steps, const struct isr_history *history,
                                const struct scenario *scenario)
{
    uint32_t *gauges = allocate(history->partition_count + 1u, sizeof *gauges);
    bool *begun = allocate(history->partition_count + 1u, sizeof *begun);
    for (size_t i = 0; i < history->count; i++) {
        const struct isr_change *change = &history->changes[i];
        begun[change->partition] |= change->leader != 0;
        if (!begun[change->partition] || is_offsets_partition(scenario, change->partition))
            continue;
        uint32_t is = partition_conditions(change, &scenario->layout);
        for (uint32_t gauge = 0; gauge < ISR_GAUGE_COUNT; gauge++)
            if ((is ^ gauges[change->partition]) >> gauge & 1)
                add_step(steps, (struct step){change->at_ns, gauge, is >> gauge & 1});
        gauges[change->partition] = is;
    }
    deallocate(gauges);
    deallocate(begun);
}

/* A leader that is handing over still works, so the gauge counts only from when it stopped. */
static void add_leader_gauge_steps(struct steps *steps, const struct measures *measures)
{
    const struct harm_view view = harm_view_of(measures_cluster(measures), measures);
    for (struct outage one = {0}; outage_next(measures, OUTAGES_OF(PARTITION), &one);) {
        const struct interval down = one.cold_start ? (struct interval){one.from_ns, one.to_ns}
                                                    : outage_downtime(&view, &one);
        if (down.from_ns == down.to_ns)
            continue;
        add_step(steps, (struct step){down.from_ns, GAUGE_NO_LEADER, true});
        if (one.ending != ENDED_NEVER)
            add_step(steps, (struct step){down.to_ns, GAUGE_NO_LEADER, false});
    }
}

/* Adds the increments and decrements of the "cannot commit writes" gauge. */
static void add_outage_gauge_steps(struct steps *steps, const struct measures *measures)
{
    for (struct outage one = {0}; outage_next(measures, OUTAGES_OF(WRITES), &one);) {
        add_step(steps, (struct step){one.from_ns, GAUGE_NO_ACKS, true});
        if (one.ending != ENDED_NEVER)
            add_step(steps, (struct step){one.to_ns, GAUGE_NO_ACKS, false});
    }
}

size_t isr_readings(const struct isr_history *history, const struct scenario *scenario,
                    const struct measures *measures, struct isr_reading **readings)
{
    struct steps steps = {0};
    add_isr_gauge_steps(&steps, history, scenario);
    add_leader_gauge_steps(&steps, measures);
    add_outage_gauge_steps(&steps, measures);
    stable_sort(steps.items, steps.count, sizeof *steps.items, compare_numbers);
    struct isr_reading *items = allocate(steps.count + 1, sizeof *items);
    size_t last = 0;
    for (size_t i = 0; i < steps.count; i++) {
        const struct step *step = &steps.items[i];
        if (step->at_ns > items[last].at_ns) {
            items[last + 1] = items[last];
            items[++last].at_ns = step->at_ns;
        }
        items[last].counts[step->gauge] += step->up ? 1 : UINT32_MAX;
    }
    deallocate(steps.items);
    *readings = items;
    return last + 1;
}
