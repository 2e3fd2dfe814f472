#include "sim/observe/measure/produce_waits.h"

#include <stdlib.h>
#include <string.h>

#include "sim/cluster/brokers/state.h"

static void keep_longest(uint64_t *longest_ns, uint64_t from_ns, uint64_t to_ns)
{
    if (to_ns > from_ns && to_ns - from_ns > *longest_ns)
        *longest_ns = to_ns - from_ns;
}

/* The wait that the partition's first acknowledgement ends is that for its first leader. */
static void end_stall(struct produce_waits *waits, struct stalled *stalled, uint64_t now_ns)
{
    uint64_t from_ns = stalled->since_ns;
    stalled->since_ns = now_ns;
    if (now_ns - from_ns > stalled->longest.to_ns - stalled->longest.from_ns)
        stalled->longest = (struct stall){.from_ns = from_ns, .to_ns = now_ns};
    if (now_ns - from_ns >= STALL_MIN_NS) {
        waits->long_waits = make_room(waits->long_waits, &waits->long_room, waits->long_count + 1,
                                      sizeof *waits->long_waits);
        waits->long_waits[waits->long_count++] =
            (struct stall){.from_ns = from_ns, .to_ns = now_ns};
    }
    keep_longest(&waits->longest_ns[0], from_ns, now_ns);
    for (uint32_t i = 0; i < waits->scenario->window_count; i++) {
        const struct window *window = &waits->scenario->windows[i];
        keep_longest(&waits->longest_ns[i + 1],
                     from_ns > window->from_ns ? from_ns : window->from_ns,
                     now_ns < window->to_ns ? now_ns : window->to_ns);
    }
}

static void begin_wait(struct produce_waits *waits, const struct produced *produced)
{
    struct stalled *stalled = &waits->partitions[produced->partition];
    if (produced->acks == ACKS_NONE)
        return;
    waits->any = true;
    if (stalled->waiting++ == 0)
        stalled->since_ns = produced->first_ns;
}

static void end_wait(struct produce_waits *waits, const struct cluster_state *cluster,
                     uint64_t sent_ns)
{
    uint64_t now_ns = cluster->now_ns;
    if (sent_ns >= cluster->end_ns) /* the last instant is outside the run, as of a window */
        return;
    latencies_add(&waits->latencies[0], now_ns - sent_ns);
    for (uint32_t i = 0; i < waits->scenario->window_count; i++) {
        const struct window *window = &waits->scenario->windows[i];
        if (sent_ns >= window->from_ns && sent_ns < window->to_ns)
            latencies_add(&waits->latencies[i + 1], now_ns - sent_ns);
    }
}

/* Not inlined, which keeps produce_waits_observe short. */
__attribute__((noinline)) static void on_outcome(struct produce_waits *waits,
                                                 const struct cluster_state *cluster,
                                                 const struct record *record)
{
    struct stalled *stalled = &waits->partitions[record->index];
    bool acked = record->kind == RECORD_ACKED;
    end_wait(waits, cluster, produced_at(brokers_of(cluster), record->value)->first_ns);
    stalled->waiting--;
    if (acked && !stalled->acked)
        stalled->since_ns = cluster->now_ns;
    else if (acked || !stalled->waiting)
        end_stall(waits, stalled, cluster->now_ns);
    stalled->acked |= acked;
}

void produce_waits_observe(void *state, const struct cluster_state *cluster,
                           const struct record *record)
{
    struct produce_waits *waits = state;
    if (record->kind != RECORD_PRODUCED) {
        on_outcome(waits, cluster, record);
        return;
    }
    prefetch(&waits->partitions[partition_later(&cluster->scenario->layout, record->index, 4)]);
    begin_wait(waits, produced_at(brokers_of(cluster), record->value));
}

void produce_waits_finish(void *state, const struct cluster_state *cluster)
{
    struct produce_waits *waits = state;
    uint64_t pending = 0;
    for (uint32_t partition = 0; partition < waits->partition_count; partition++) {
        struct stalled *stalled = &waits->partitions[partition];
        if (!stalled->waiting)
            continue;
        pending += stalled->waiting;
        uint64_t since_ns = stalled->since_ns;
        end_stall(waits, stalled, cluster->now_ns);
        stalled->since_ns = since_ns; /* it still waits */
        stalled->longest.open = stalled->longest.to_ns == cluster->now_ns;
    }
    for (uint64_t number = brokers_of(cluster)->records.count; pending > 0; number--) {
        const struct produced *produced = produced_at(brokers_of(cluster), number);
        if (produced->acks == ACKS_NONE || produced->outcome != PRODUCE_PENDING)
            continue;
        pending--;
        if (produced->first_ns < cluster->now_ns)
            end_wait(waits, cluster, produced->first_ns);
    }
}

void produce_waits_open(void *state, const struct cluster_state *cluster)
{
    struct produce_waits *waits = state;
    const struct scenario *scenario = cluster->scenario;
    waits->scenario = scenario;
    waits->partition_count = scenario->layout.partition_count;
    waits->partitions = make_room(waits->partitions, &waits->partition_room, waits->partition_count,
                                  sizeof *waits->partitions);
    waits->longest_ns = make_room(waits->longest_ns, &waits->longest_room,
                                  scenario->window_count + 1u, sizeof *waits->longest_ns);
    for (uint32_t i = 0; i < waits->partition_count; i++)
        waits->partitions[i] = (struct stalled){0};
    size_t before = waits->latency_room;
    waits->latencies = make_room(waits->latencies, &waits->latency_room,
                                 scenario->window_count + 1u, sizeof *waits->latencies);
    memset(waits->latencies + before, 0, (waits->latency_room - before) * sizeof *waits->latencies);
    for (uint32_t i = 0; i <= scenario->window_count; i++) {
        waits->longest_ns[i] = 0;
        latencies_clear(&waits->latencies[i]);
    }
    waits->long_count = 0;
    waits->any = false;
}

void produce_waits_close(void *state)
{
    struct produce_waits *waits = state;
    for (size_t i = 0; i < waits->latency_room; i++)
        latencies_close(&waits->latencies[i]);
    free(waits->latencies);
    free(waits->partitions);
    free(waits->longest_ns);
    free(waits->long_waits);
    *waits = (struct produce_waits){0};
}
