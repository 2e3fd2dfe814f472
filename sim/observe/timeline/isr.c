#include "sim/observe/timeline/isr.h"

#include <stdlib.h>

#include "sim/cluster/brokers/state.h"

struct latest {
    uint32_t change; /* 1 + position of the partition's latest; 0: none */
    uint32_t epoch;  /* the latest in which a broker took over */
    uint16_t taker;  /* that broker */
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
    free(history->changes);
    free(history->partitions);
    free(history);
}

/* What happens to a partition at one instant is one change. */
static struct isr_change *change_now(struct isr_history *history, uint32_t partition,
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
    }
    history->changes =
        make_room(history->changes, &history->room, history->count + 1, sizeof *history->changes);
    history->changes[history->count++] = change;
    latest->change = (uint32_t)history->count;
    return &history->changes[history->count - 1];
}

static void agreed(struct isr_change *change, const struct cluster_state *cluster,
                   const struct record *record)
{
    const struct metadata_partition *is =
        &brokers_of(cluster)->items[record->node].metadata.partitions[change->partition];
    change->isr =
        is->has_isr ? is->isr : metadata_all(brokers_of(cluster)->layout, change->partition);
    change->elr = is->elr;
    change->agreed = is->leader;
    change->reason = record->detail;
    change->metadata = true;
}

static void set_leader(struct isr_history *history, const struct cluster_state *cluster,
                       struct isr_change *change)
{
    uint16_t taker = history->partitions[change->partition].taker;
    bool leads =
        change->leading & metadata_bit(brokers_of(cluster)->layout, change->partition, taker);
    change->leader = leads && node_runs(cluster, taker) ? taker : 0;
}

static void led_or_left(struct isr_history *history, const struct cluster_state *cluster,
                        const struct record *record)
{
    uint32_t partition = (uint32_t)record->index;
    struct latest *latest = &history->partitions[partition];
    struct isr_change *change = change_now(history, partition, cluster->now_ns);
    uint16_t bit = metadata_bit(brokers_of(cluster)->layout, partition, record->node);
    if (record->kind == RECORD_PARTITION_LEFT) {
        change->leading &= (uint16_t)~bit;
    } else {
        change->leading |= bit;
        if (record->term >= latest->epoch) {
            latest->epoch = (uint32_t)record->term;
            latest->taker = (uint16_t)record->node;
        }
    }
    set_leader(history, cluster, change);
}

/* A broker is blocked, or goes on: so do the partitions that it leads. */
static void paused_or_resumed(struct isr_history *history, const struct cluster_state *cluster,
                              uint32_t node)
{
    for (uint32_t i = 0; i < history->partition_count; i++)
        if (history->partitions[i].taker == node)
            set_leader(history, cluster, change_now(history, i, cluster->now_ns));
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct isr_history *history = state;
    if (record->kind == RECORD_PARTITION_CHANGED)
        agreed(change_now(history, (uint32_t)record->index, cluster->now_ns), cluster, record);
    else if (record->kind == RECORD_PARTITION_LED || record->kind == RECORD_PARTITION_LEFT)
        led_or_left(history, cluster, record);
    else
        paused_or_resumed(history, cluster, record->node);
}

void isr_history_open(struct isr_history *history, const struct cluster_state *cluster)
{
    uint32_t partitions = cluster->scenario->layout.partition_count;
    history->count = 0;
    history->partition_count = partitions;
    if (partitions == 0)
        return;
    history->partitions = make_room(history->partitions, &history->partition_room, partitions,
                                    sizeof *history->partitions);
    for (uint32_t i = 0; i < partitions; i++)
        history->partitions[i] = (struct latest){0};
    cluster_subscribe(cluster,
                      KINDS(RECORD_PARTITION_CHANGED, RECORD_PARTITION_LED, RECORD_PARTITION_LEFT,
                            RECORD_PAUSED, RECORD_RESUMED),
                      (struct subscription){.observe = observe, .state = history});
}

const struct isr_change *isr_at(const struct isr_history *history, uint32_t partition,
                                uint64_t at_ns)
{
    uint32_t change = history->partitions[partition].change;
    while (change && history->changes[change - 1].at_ns > at_ns)
        change = history->changes[change - 1].before;
    return change ? &history->changes[change - 1] : NULL;
}

const struct isr_change *isr_before(const struct isr_history *history,
                                    const struct isr_change *change)
{
    return change->before ? &history->changes[change->before - 1] : NULL;
}

/* ---- gauges ---- */

const char *isr_gauge_words(enum isr_gauge gauge)
{
    static const char *const words[] = {
#define X(id, words) words,
        ISR_GAUGES(X)
#undef X
    };
    return words[gauge];
}

/* A bit for each gauge that counts the partition. */
static uint32_t gauges_of(const struct isr_change *change, const struct metadata_topic *topic)
{
    uint32_t in_sync = metadata_count(change->isr);
    return (uint32_t)(change->leader == 0) << GAUGE_NO_LEADER |
           (uint32_t)(in_sync < topic->min_insync) << GAUGE_UNDER_MIN_ISR |
           (uint32_t)(in_sync < topic->replication_factor) << GAUGE_UNDER_REPLICATED;
}

size_t isr_readings(const struct isr_history *history, const struct metadata_layout *layout,
                    struct isr_reading **readings)
{
    uint32_t *gauges = allocate(history->partition_count + 1u, sizeof *gauges);
    bool *begun = allocate(history->partition_count + 1u, sizeof *begun);
    struct isr_reading *items = NULL, now = {0};
    size_t count = 0, room = 0;
    for (size_t i = 0; i < history->count; i++) {
        const struct isr_change *change = &history->changes[i];
        uint32_t was = gauges[change->partition];
        begun[change->partition] |= change->leader != 0;
        uint32_t is = begun[change->partition]
                          ? gauges_of(change, metadata_topic(layout, change->partition))
                          : 0;
        gauges[change->partition] = is;
        for (uint32_t gauge = 0; gauge < ISR_GAUGE_COUNT; gauge++)
            now.counts[gauge] += (is >> gauge & 1) - (was >> gauge & 1);
        now.at_ns = change->at_ns;
        if (is == was && count > 0)
            continue;
        if (count == 0 || items[count - 1].at_ns < now.at_ns)
            items = make_room(items, &room, ++count, sizeof *items);
        items[count - 1] = now;
    }
    free(gauges);
    free(begun);
    *readings = items;
    return count;
}
