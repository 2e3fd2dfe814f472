#include "sim/show/plot/led.h"

#include <stdlib.h>

/* A broker gains or loses the leadership of one partition. */
struct move {
    uint64_t at_ns;
    uint32_t broker;
    bool gains;
};
struct moves {
    struct move *items;
    size_t count, room;
};

/* Appends a gain or loss of leadership, unless its broker is 0, which stands for no leader. */
static void add_move(struct moves *moves, struct move move)
{
    if (!move.broker)
        return;
    moves->items = make_room(moves->items, &moves->room, moves->count + 1, sizeof *moves->items);
    moves->items[moves->count++] = move;
}

/* Orders moves by time. At one instant gains come first, so that no count falls below zero. */
static int compare_moves(const void *a, const void *b)
{
    const struct move *x = a, *y = b;
    return x->at_ns == y->at_ns ? y->gains - x->gains : x->at_ns < y->at_ns ? -1 : 1;
}

/* Returns each broker's gains and losses of partition leadership, sorted by time. Partitions of
 * the offsets topic are left out. */
static struct moves collect_leadership_moves(const struct run *run,
                                             const struct isr_history *history)
{
    struct moves moves = {.count = 0};
    for (uint32_t partition = 0; partition < run->scenario->layout.partition_count; partition++) {
        if (is_offsets_partition(run->scenario, partition))
            continue;
        const struct isr_change *change = isr_at(history, partition, run->simulated_ns), *before;
        for (; change; change = before) {
            before = isr_previous_change(history, change);
            uint32_t old = before ? before->leader : 0;
            if (old == change->leader)
                continue;
            add_move(&moves, (struct move){change->at_ns, old, false});
            add_move(&moves, (struct move){change->at_ns, change->leader, true});
        }
    }
    stable_sort(moves.items, moves.count, sizeof *moves.items, compare_moves);
    return moves;
}

/* Chooses the brokers to show: at most `lanes_max`, those with the most leadership changes. */
static void choose_busiest_brokers(struct led *led, const struct moves *moves, uint32_t nodes,
                                   uint32_t lanes_max)
{
    size_t *changes = allocate(nodes + 1, sizeof *changes);
    for (size_t i = 0; i < moves->count; i++) {
        must(moves->items[i].broker <= nodes);
        changes[moves->items[i].broker]++;
    }
    for (uint32_t node = 1; node <= nodes; node++) {
        uint32_t busier = 0;
        for (uint32_t other = 1; other <= nodes; other++)
            busier +=
                changes[other] > changes[node] || (changes[other] == changes[node] && other < node);
        if (changes[node] && busier < lanes_max)
            led->brokers[led->lane_count++] = node;
        else
            led->omitted += changes[node] > 0;
    }
    free(changes);
}

/* Appends a period in which a broker led a fixed number of partitions, unless that number or the
 * length is zero. Also marks it if it is wide enough for a label, and updates the highest count. */
static void add_leadership_period(struct led *led, struct led_stretch stretch, uint64_t run_ns)
{
    enum { LABELS = 9 }; /* how many labels fit across the chart when it is viewed on a phone */
    if (!stretch.partitions || stretch.to_ns <= stretch.from_ns)
        return;
    stretch.labelled = stretch.to_ns - stretch.from_ns >= run_ns / LABELS;
    led->stretches = make_room(led->stretches, &led->room, led->count + 1, sizeof *led->stretches);
    led->stretches[led->count++] = stretch;
    led->most = stretch.partitions > led->most ? stretch.partitions : led->most;
}

struct led compute_led_partitions(const struct run *run, const struct strip *strip,
                                  uint32_t lanes_max)
{
    struct led led = {.count = 0};
    struct moves moves = collect_leadership_moves(run, strip_isr(strip));
    must(lanes_max <= LED_LANES_MAX);
    choose_busiest_brokers(&led, &moves, run->scenario->node_count, lanes_max);
    for (uint32_t lane = 0; lane < led.lane_count; lane++) {
        struct led_stretch open = {.lane = lane};
        for (size_t i = 0; i < moves.count; i++) {
            const struct move *move = &moves.items[i];
            if (move->broker != led.brokers[lane])
                continue;
            open.to_ns = move->at_ns;
            add_leadership_period(&led, open, run->simulated_ns);
            must(move->gains || open.partitions > 0);
            open.from_ns = move->at_ns;
            open.partitions = move->gains ? open.partitions + 1 : open.partitions - 1;
        }
        open.to_ns = run->simulated_ns;
        add_leadership_period(&led, open, run->simulated_ns);
    }
    free(moves.items);
    return led;
}

double led_bar_height(const struct led *led, const struct led_stretch *stretch)
{
    return .85 * stretch->partitions / led->most;
}

double led_count_height(const struct led *led, const struct led_stretch *stretch)
{
    const double count = .5; /* the height of the digits, with some space around them */
    double bar = led_bar_height(led, stretch);
    return bar >= count ? bar / 2 : bar + count * .54;
}

void free_led_partitions(struct led *led)
{
    free(led->stretches);
}
