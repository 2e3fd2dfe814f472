/* Tests what long runs depend on: packed data reads back unchanged, memory use stays flat, and a
 * run is stopped only if it makes no progress. */
#include <stdlib.h>
#ifdef __GLIBC__
#include <malloc.h>
#endif

#include "raft/chance.h"
#include "sim/base/packed.h"
#include "sim/cluster/brokers/state.h"
#include "tests/unit/stage.h"
#include "tests/unit/unit.h"

struct row {
    uint64_t counting;
    uint32_t periodic, random;
};

static const struct row_type row_type = {.size = sizeof(struct row)};

/* Applies the same random changes to both arrays. Most steps append an element, about 1 % overwrite
 * an old element, and one step truncates the array. */
TEST_EACH(a_packed_array_holds_the_same_rows_as_a_plain_array, 0, 4)
{
    enum { STEPS = 30000 };
    struct arena arena = {0};
    struct packed array = _i % 2 ? packed_in_arena(&arena, &row_type) : (struct packed){0};
    struct row *plain = allocate(STEPS, sizeof *plain);
    for (uint32_t step = 0; step < STEPS; step++) {
        uint64_t bits = chance_draw((uint64_t)_i, step), old = (bits >> 20) % (array.count + 1);
        struct row row = {UINT64_C(0xfffff000) + step, step % 6,
                          (uint32_t)(bits >> (_i * 15 + 16))};
        if (step == STEPS / 2)
            packed_truncate(&array, &row_type, old);
        else if (bits % 100 == 0 && old < array.count)
            *(struct row *)packed_at(&array, &row_type, old) = plain[old] = row;
        else {
            plain[array.count] = row;
            *(struct row *)packed_add(&array, &row_type) = row;
        }
    }
    ck_assert_uint_gt(array.first, 0);
    for (uint64_t i = 0; i < array.count; i++)
        assert_quietly(memcmp(packed_at(&array, &row_type, i), &plain[i], sizeof *plain) == 0);
    packed_close(&array);
    arena_close(&arena);
    free(plain);
}

/* The allocations range from 0 bytes to more than a huge page. Each is filled with its own index,
 * so that an overlap is detected. */
TEST(arena_allocations_are_zeroed_and_do_not_overlap)
{
    enum { THINGS = 46 };
    struct arena arena = {0};
    unsigned char *things[THINGS];
    size_t sizes[THINGS];
    for (int i = 0; i < THINGS; i++) {
        sizes[i] = i % 2 ? (size_t)1 << i / 2 : (size_t)i;
        things[i] = arena_alloc(&arena, sizes[i], 1);
        ck_assert(things[i] && (uintptr_t)things[i] % 8 == 0);
        for (size_t at = 0; at < sizes[i]; at += 1 + at / 64)
            assert_quietly(things[i][at] == 0);
        memset(things[i], i, sizes[i]);
    }
    for (int i = 1; i < THINGS; i++)
        ck_assert(things[i][0] == i && things[i][sizes[i] - 1] == i);
    arena_close(&arena);
}

TEST(an_array_that_grows_in_an_arena_keeps_its_items)
{
    struct arena arena = {0};
    uint32_t *items = NULL;
    size_t room = 0;
    for (uint32_t i = 0; i < 5000; i++) {
        items = arena_make_room(&arena, items, &room, i + 1, sizeof *items);
        items[i] = i;
    }
    for (uint32_t i = 0; i < 5000; i++)
        assert_quietly(items[i] == i);
    arena_close(&arena);
}

#define KAFKA                                                                                      \
    "'cluster': {'nodes': 3, 'raft': {'preset': 'kraft-4.0'}}, 'elector': {'rules': 'kraft'}, "    \
    "'topics': [{'name': 'a', 'partitions': 2, 'min_insync_replicas': 2}], "                       \
    "'clients': [{'produce': {'topic': 'a', 'every': '1ms', 'acks': 'all', 'from': '5s'}}]"

TEST(a_wiped_broker_fetches_packed_records_from_the_beginning)
{
    struct stage stage;
    stage_open(&stage, "'duration': '35s', " KAFKA
                       ", 'timeline': [{'at': '18s', 'do': 'crash', 'node': 'n2', 'for': '2s'}, "
                       "{'at': '19s', 'do': 'wipe', 'node': 'n2'}]");
    stage_run(&stage);
    ck_assert_str_eq(stage_rule(&stage), "holds");
    const struct replica *kept = broker_replica(stage.run->cluster, 1, 0);
    const struct replica *wiped = broker_replica(stage.run->cluster, 2, 0);
    ck_assert_uint_gt(wiped->log.first, 0);
    uint64_t chain = 0;
    for (uint64_t offset = 0; offset < min_u64(kept->end, wiped->end); offset++) {
        chain = chain_extend(chain, replica_record_at(kept, offset)->record);
        assert_quietly(replica_record_at(wiped, offset)->chain == chain);
    }
    ck_assert(run_metric(stage.run, "produce.lost") == 0);
    stage_close(&stage);
}

#if defined __GLIBC__ && !defined __SANITIZE_ADDRESS__
static size_t heap_bytes_in_use(void)
{
    struct mallinfo2 heap = mallinfo2();
    return heap.uordblks + heap.hblkhd;
}

/* Measures heap growth in the second half of a run, which has about 30,000 client requests. The
 * heap may grow by at most `bytes_per_request` for each request. raftsim compresses what it stores
 * about old requests; otherwise a request would take 100 to 360 bytes. With mixed reads and writes,
 * a request needs 4 bytes. A Kafka record needs up to 16 extra bytes for its latency, because the
 * first million latencies are stored individually. */
TEST_EACH(memory_use_stays_flat_under_load, 0, 3)
{
    static const struct {
        const char *plan;
        size_t bytes_per_request;
    } loads[] = {
        {"'duration': '60s', 'cluster': {'nodes': 3}, 'clients': [{'propose': {'every': '1ms'}}]",
         2},
        {"'duration': '60s', 'cluster': {'nodes': 3}, 'clients': [{'propose': {'every': '2ms'}, "
         "'read': {'every': '2ms'}}]",
         5},
        {"'duration': '60s', " KAFKA, 2 + 16},
    };
    struct stage stage;
    stage_open(&stage, loads[_i].plan);
    run_prepare(stage.run, &stage.scenario, 1, NULL);
    while (stage.run->cluster->now_ns < 30 * NS_PER_S)
        assert_quietly(run_step(stage.run));
    size_t halfway = heap_bytes_in_use();
    while (stage.run->cluster->now_ns < 59 * NS_PER_S)
        assert_quietly(run_step(stage.run));
    ck_assert_uint_le(heap_bytes_in_use(), halfway + 30000 * loads[_i].bytes_per_request);
    while (run_step(stage.run))
        continue;
    run_judge(stage.run);
    ck_assert_int_eq(stage.run->verdict, VERDICT_PASS);
    stage_close(&stage);
}
#endif

#define HOUR_NS (3600 * NS_PER_S)

TEST(a_run_is_stopped_for_lack_of_progress_and_not_for_its_length)
{
    struct pace pace = {0};
    for (uint64_t i = 1; i <= 100; i++)
        ck_assert(pace_is_acceptable(&pace,
                                     (struct pace_point){i * PACE_EVENTS, 9, i * HOUR_NS, NS_MAX}));
    struct pace_point stuck = {101 * PACE_EVENTS, 9, 100 * HOUR_NS + NS_PER_S, NS_MAX};
    struct pace near_the_end = pace;
    ck_assert(!pace_is_acceptable(&pace, stuck) && pace.kind == PACE_STUCK);
    stuck.end_ns = stuck.now_ns + NS_PER_MS;
    ck_assert(pace_is_acceptable(&near_the_end, stuck));
    pace = (struct pace){0};
    ck_assert(
        !pace_is_acceptable(&pace, (struct pace_point){9, PACE_WAITING_MAX + 1, HOUR_NS, NS_MAX}));
    ck_assert_int_eq(pace.kind, PACE_STORM);
}
