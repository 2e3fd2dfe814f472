/* Tests the stream of trace events with unusually many observers and safety violations. */
#include <stdio.h>
#include <stdlib.h>

#include "sim/cluster/stream.h"
#include "tests/unit/unit.h"

enum { OBSERVERS = 3 * GROUP_SIZE + 5, RULES = 40 };

struct calls_seen {
    uint32_t count, order[OBSERVERS];
};

struct listener {
    uint32_t number;
    struct calls_seen *seen;
};

/* Appends the number of the listener in `state` to the list of observers that were called. */
static void record_observer_call(void *state, const struct cluster_state *cluster,
                                 const struct record *record)
{
    const struct listener *listener = state;
    (void)cluster, (void)record;
    listener->seen->order[listener->seen->count++] = listener->number;
}

/* Emits a trace event, and checks which observers receive it, and in which order. `range` gives the
 * expected observers as {start, stride, limit}: {1, 2, 6} means observers 1, 3 and 5. */
static void expect_observers_called(const struct cluster_state *cluster, struct calls_seen *seen,
                                    struct record record, const uint32_t range[3])
{
    uint32_t count = 0;
    seen->count = 0;
    stream_emit(cluster->stream, cluster, record);
    for (uint32_t i = range[0]; i < range[2]; i += range[1])
        assert_quietly(count < seen->count && seen->order[count++] == i);
    assert_quietly(seen->count == count);
}

/* The same stream is reused for every number of observers, just as a sweep reuses one stream for
 * all its runs. */
TEST(any_number_of_observers_get_their_own_records_in_the_order_of_subscription)
{
    struct stream *stream = allocate(1, sizeof *stream);
    struct cluster_state cluster = {.stream = stream};
    struct listener listeners[OBSERVERS];
    struct calls_seen seen = {0};
    for (uint32_t count = OBSERVERS; count > 0; count--) {
        stream_open(stream);
        for (uint32_t i = 0; i < count; i++) {
            const uint8_t *kinds = i + 1 == count ? KINDS(RECORD_TERM, RECORD_LOST, RECORD_LINKS)
                                                  : KINDS(RECORD_TERM, RECORD_LOST);
            listeners[i] = (struct listener){i, &seen};
            cluster_subscribe(
                &cluster, kinds,
                (struct subscription){record_observer_call, &listeners[i],
                                      i % 2 ? RAFT_MSG_BIT(VOTE) : RAFT_MSG_BIT(APPEND)});
        }
        expect_observers_called(&cluster, &seen, (struct record){.kind = RECORD_TERM},
                                (uint32_t[]){0, 1, count});
        expect_observers_called(&cluster, &seen,
                                (struct record){.kind = RECORD_LOST, .message = RAFT_MSG_VOTE},
                                (uint32_t[]){1, 2, count});
        expect_observers_called(&cluster, &seen, (struct record){.kind = RECORD_LINKS},
                                (uint32_t[]){count - 1, 1, count});
        expect_observers_called(&cluster, &seen, (struct record){.kind = RECORD_END},
                                (uint32_t[]){0, 1, 0});
    }
    stream_free(stream);
    free(stream);
}

TEST(a_run_continues_after_any_number_of_broken_rules)
{
    struct stream *stream = allocate(1, sizeof *stream);
    struct node_plan nodes[2] = {0};
    struct scenario scenario = {.nodes = nodes, .continue_after.count = 1};
    struct cluster_state cluster = {.stream = stream, .scenario = &scenario};
    char until_loss[] = UNTIL_LOSS, rules[RULES][16];
    scenario.continue_after.items = allocate(1, sizeof *scenario.continue_after.items);
    scenario.continue_after.items[0].name = until_loss;
    stream_open(stream);
    for (uint32_t i = 0; i < RULES; i++) {
        snprintf(rules[i], sizeof rules[i], "rule-%u", i);
        cluster.now_ns = i;
        cluster_break(&cluster, rules[i], 0, 0, "broken");
    }
    ck_assert(!stream->stopped);
    for (uint32_t i = 0; i < RULES; i++)
        assert_quietly(stream_find_violation(stream, rules[i])->at_ns == i);
    stream_free(stream);
    free(stream);
    free(scenario.continue_after.items);
}
