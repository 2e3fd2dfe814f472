#include "sim/cluster/world/queue.h"

#include <stdlib.h>

#include "raft/chance.h"
#include "sim/base/base.h"
#include "tests/unit/unit.h"

/* What a queue must do, done the slow way: the earliest of a plain list. */
struct model {
    struct moment moments[4096];
    uint64_t numbers[4096];
    size_t count;
};

static uint64_t model_pop(struct model *model)
{
    size_t least = 0;
    for (size_t i = 1; i < model->count; i++) {
        const struct moment *a = &model->moments[i], *b = &model->moments[least];
        if (a->at_ns < b->at_ns || (a->at_ns == b->at_ns && a->order < b->order))
            least = i;
    }
    uint64_t number = model->numbers[least];
    model->count--;
    model->moments[least] = model->moments[model->count];
    model->numbers[least] = model->numbers[model->count];
    return number;
}

static void push_both(struct queue *queue, struct model *model, uint64_t at_ns, uint64_t number)
{
    model->moments[model->count] = queue_push(queue, at_ns, (struct event){.number = number});
    model->numbers[model->count++] = number;
}

static void pop_both(struct queue *queue, struct model *model)
{
    struct moment moment;
    struct event event;
    uint64_t wanted = model_pop(model);
    bool looks = wanted % 2; /* a look closes the heap's root, so both ways are tried */
    uint64_t next_ns = looks ? queue_next_ns(queue) : 0;
    assert_quietly(!looks || queue_peek(queue)->number == wanted);
    assert_quietly(queue_pop(queue, &moment, &event));
    assert_quietly(event.number == wanted && (!looks || next_ns == moment.at_ns));
}

static const struct {
    size_t most;   /* pending at once: below and above where a list becomes a heap */
    uint64_t span; /* of times; small: many ties */
} mixes[] = {{3, 4}, {20, 1000}, {40, 3}, {60, 1 << 30}, {2000, 50}, {2000, 1 << 30}};

TEST_EACH(any_mix_of_times_pops_in_order, 0, countof(mixes))
{
    struct queue queue = {0};
    struct model *model = allocate(1, sizeof *model);
    uint64_t key = (uint64_t)_i;
    for (uint64_t n = 0; n < 40000; n++) {
        uint64_t bits = chance_draw(key, n);
        bool grow = (n / (4 * mixes[_i].most)) % 2 == 0 ? bits % 4 != 0 : bits % 4 == 0;
        if (model->count < mixes[_i].most && (grow || model->count == 0))
            push_both(&queue, model, bits / 4 % mixes[_i].span, n);
        else if (model->count > 0)
            pop_both(&queue, model);
    }
    while (model->count > 0)
        pop_both(&queue, model);
    ck_assert(!queue_pop(&queue, &(struct moment){0}, &(struct event){0}));
    queue_close(&queue);
    free(model);
}

/* As in a run: each event schedules later ones, some for the ring and some for the heap. */
TEST_EACH(near_and_far_events_pop_in_order_as_time_passes, 0, 4)
{
    struct queue queue = {0};
    struct model *model = allocate(1, sizeof *model);
    uint64_t now_ns = 0;
    for (uint64_t n = 0; n < 40000; n++) {
        uint64_t bits = chance_draw((uint64_t)_i, n);
        bool grow = n / 1000 % 2 == 0 ? bits % 8 < 5 : bits % 8 < 3;
        if (grow || model->count == 0) {
            push_both(&queue, model, now_ns + (bits >> 40 << bits / 8 % 8 >> _i * 2), n);
        } else {
            now_ns = n % 64 == 0 ? queue_next_ns(&queue) : now_ns;
            pop_both(&queue, model);
        }
        assert_quietly(queue_waiting(&queue) == model->count);
    }
    queue_close(&queue);
    free(model);
}

TEST(an_order_taken_early_is_kept_at_one_instant)
{
    struct queue queue = {0};
    struct moment moment;
    struct event event;
    struct moment early = {7, queue_order(&queue)};
    queue_push(&queue, 7, (struct event){.number = 2});
    queue_push_at(&queue, early, (struct event){.number = 1});
    ck_assert(queue_pop(&queue, &moment, &event));
    ck_assert_uint_eq(event.number, 1);
    ck_assert(queue_pop(&queue, &moment, &event));
    ck_assert_uint_eq(event.number, 2);
    queue_close(&queue);
}

static void count(void *context, struct event *event)
{
    *(uint64_t *)context += event->number;
}

TEST(clearing_hands_over_each_event_once_and_begins_orders_anew)
{
    struct queue queue = {0};
    uint64_t sum = 0;
    for (uint64_t n = 1; n <= 100; n++)
        queue_push(&queue, n, (struct event){.number = n});
    ck_assert(queue_pop(&queue, &(struct moment){0}, &(struct event){0}));
    queue_clear(&queue, count, &sum);
    ck_assert_uint_eq(sum, 5050 - 1);
    ck_assert_uint_eq(queue_push(&queue, 5, (struct event){0}).order, 0);
    queue_close(&queue);
}

static bool is_odd(const struct event *event, uint32_t one)
{
    return event->number % 2 == one;
}

/* As a list, and as a heap with what is near in a ring. */
static const uint64_t lengths[] = {10, 200};

TEST_EACH(what_is_brought_forward_happens_next_in_its_order, 0, countof(lengths))
{
    struct queue queue = {0};
    struct moment moment;
    struct event event;
    uint64_t count = lengths[_i], ns = 1000000;
    for (uint64_t n = 0; n < count; n++)
        queue_push(&queue, n * ns, (struct event){.number = n});
    ck_assert(queue_pop(&queue, &moment, &event));
    queue_bring_forward(&queue, ns, is_odd, 1);
    for (uint64_t i = 1; i < count; i++) {
        uint64_t n = i <= count / 2 ? 2 * i - 1 : 2 * (i - count / 2);
        ck_assert(queue_pop(&queue, &moment, &event));
        ck_assert_uint_eq(event.number, n);
        ck_assert_uint_eq(moment.at_ns, n % 2 ? ns : n * ns);
    }
    ck_assert(!queue_pop(&queue, &moment, &event));
    queue_close(&queue);
}
