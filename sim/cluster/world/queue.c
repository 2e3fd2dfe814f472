#include "sim/cluster/world/queue.h"

#include "sim/base/base.h"

enum { ARITY = 4, WORD_BITS = 64, WORDS = QUEUE_BUCKETS / WORD_BITS };
#define SLOT_MASK ((UINT64_C(1) << QUEUE_SLOT_BITS) - 1)
#define ORDERS_MAX (UINT64_C(1) << (64 - QUEUE_SLOT_BITS))

static void sift_up(struct queue_key *heap, size_t hole, struct queue_key key)
{
    while (hole > 0) {
        size_t parent = (hole - 1) / ARITY;
        if (!queue_before(&key, &heap[parent]))
            break;
        heap[hole] = heap[parent];
        hole = parent;
    }
    heap[hole] = key;
}

static inline struct queue_key *earlier(struct queue_key *a, struct queue_key *b)
{
    return queue_before(b, a) ? b : a;
}

static inline struct queue_key *least_child(struct queue_key *children, size_t count)
{
    if (count >= ARITY)
        return earlier(earlier(children, children + 1), earlier(children + 2, children + 3));
    struct queue_key *least = children;
    while (--count > 0)
        least = earlier(least, children + count);
    return least;
}

static void sift_down(struct queue_key *heap, size_t count, struct queue_key key)
{
    size_t hole = 0;
    for (size_t first = 1; first < count; first = hole * ARITY + 1) {
        const struct queue_key *child = least_child(heap + first, count - first);
        if (!queue_before(child, &key))
            break;
        heap[hole] = *child;
        hole = (size_t)(child - heap);
    }
    heap[hole] = key;
}

uint32_t queue_new_slot(struct queue *queue)
{
    size_t slot = queue->slots_used + 1;
    must(slot <= SLOT_MASK);
    queue->slots = make_room(queue->slots, &queue->slot_room, slot + 1, sizeof *queue->slots);
    queue->slots[slot].next = 0;
    if (queue->slots_used == QUEUE_FULL && queue->event_limit)
        *queue->event_limit = 0;
    queue->slots_used = slot;
    return (uint32_t)slot;
}

/* Earliest first is already a heap. */
static void become_heap(struct queue *queue)
{
    for (size_t i = 0, j = queue->count; i + 1 < j--; i++) {
        struct queue_key key = queue->keys[i];
        queue->keys[i] = queue->keys[j];
        queue->keys[j] = key;
    }
    queue->is_heap = true;
    queue->list_room = 0;
}

static size_t list_room(const struct queue *queue)
{
    return queue->room < QUEUE_LIST_MAX ? queue->room : QUEUE_LIST_MAX;
}

static void become_list(struct queue *queue)
{
    for (size_t i = 1; i < queue->count; i++)
        queue_list_insert(queue->keys, i, queue->keys[i]);
    queue->is_heap = false;
    queue->far_ns = 0;
    queue->list_room = list_room(queue);
}

/* A pop leaves the root open: most events schedule another, which then needs one sift, not two. */
static void heap_insert(struct queue *queue, struct queue_key key)
{
    if (!queue->open_root) {
        sift_up(queue->keys, queue->count++, key);
        return;
    }
    queue->open_root = false;
    sift_down(queue->keys, queue->count, key);
}

static void close_root(struct queue *queue)
{
    queue->open_root = false;
    queue->count--;
    if (queue->count > 0)
        sift_down(queue->keys, queue->count, queue->keys[queue->count]);
    if (queue->count <= QUEUE_HEAP_MIN)
        become_list(queue);
}

static inline uint64_t bucket_of(const struct queue *queue, uint64_t at_ns)
{
    return at_ns >> (QUEUE_BUCKET_BITS + queue->widening);
}

/* False: it is not near, or its bucket holds so many before it that the heap costs less. The ring
 * ends a word early, so that the word of the present has no bits of the ring's end. */
static inline bool insert_near(struct queue *queue, struct queue_key key, struct queue_slot *slot)
{
    enum { STEPS_MAX = 8 };
    uint64_t bucket = bucket_of(queue, key.at_ns);
    if (bucket - queue->bucket >= QUEUE_BUCKETS - WORD_BITS)
        return false;
    uint32_t *place = &queue->near[bucket % QUEUE_BUCKETS], steps = 0;
    for (; *place && queue_before(&queue->slots[*place].key, &key); steps++) {
        if (steps == STEPS_MAX)
            return false;
        place = &queue->slots[*place].next;
    }
    slot->key.at_ns = key.at_ns;
    slot->next = *place;
    slot->key.order_slot = key.order_slot;
    *place = (uint32_t)(key.order_slot & SLOT_MASK);
    queue->filled[bucket / WORD_BITS % WORDS] |= UINT64_C(1) << bucket % WORD_BITS;
    queue->near_count++;
    return true;
}

/* Not inlined, which keeps queue_insert short. */
__attribute__((noinline)) static void insert_far(struct queue *queue, struct queue_key key)
{
    queue->keys = make_room(queue->keys, &queue->room, queue->count + 1, sizeof *queue->keys);
    if (!queue->is_heap && queue->count == QUEUE_LIST_MAX)
        become_heap(queue);
    if (queue->is_heap) {
        queue->far_ns = min_u64(queue->far_ns, key.at_ns);
        heap_insert(queue, key);
        return;
    }
    queue->list_room = list_room(queue);
    queue_list_insert(queue->keys, queue->count++, key);
}

void queue_insert(struct queue *queue, struct queue_key key, struct queue_slot *slot)
{
    must(queue->orders < ORDERS_MAX);
    if (!queue->is_heap || !insert_near(queue, key, slot))
        insert_far(queue, key);
}

/* The bucket of the first near event; there must be one. */
static inline size_t first_near(const struct queue *queue)
{
    size_t word = (size_t)(queue->bucket / WORD_BITS % WORDS);
    while (!queue->filled[word])
        word = (word + 1) % WORDS;
    return word * WORD_BITS + (size_t)__builtin_ctzll(queue->filled[word]);
}

static inline const struct queue_slot *first_of(const struct queue *queue, size_t bucket)
{
    return &queue->slots[queue->near[bucket]];
}

static inline struct queue_key take_near(struct queue *queue, size_t bucket)
{
    const struct queue_slot *slot = first_of(queue, bucket);
    queue->near[bucket] = slot->next;
    if (!slot->next)
        queue->filled[bucket / WORD_BITS] ^= UINT64_C(1) << bucket % WORD_BITS;
    queue->near_count--;
    return slot->key;
}

/* The earlier of the first near event and the first of all others. */
__attribute__((noinline)) static bool take_earlier(struct queue *queue, struct queue_key *key)
{
    if (queue->open_root)
        close_root(queue);
    size_t bucket = queue->near_count > 0 ? first_near(queue) : 0;
    const struct queue_key *far =
        queue->count > 0 ? &queue->keys[queue->is_heap ? 0 : queue->count - 1] : NULL;
    if (queue->is_heap)
        queue->far_ns = far ? far->at_ns : UINT64_MAX;
    if (queue->near_count > 0 && (!far || queue_before(&first_of(queue, bucket)->key, far))) {
        *key = take_near(queue, bucket);
    } else if (far) {
        *key = *far;
        queue->open_root = queue->is_heap;
        queue->count -= !queue->is_heap;
    } else {
        return false;
    }
    if (bucket_of(queue, key->at_ns) > queue->bucket) /* never back: the ring would be torn */
        queue->bucket = bucket_of(queue, key->at_ns);
    return true;
}

/* Most often the first near event is due before far_ns, and the heap need not be looked at. */
static inline bool take_of_many(struct queue *queue, struct queue_key *key)
{
    if (queue->near_count == 0)
        return take_earlier(queue, key);
    size_t bucket = first_near(queue);
    if (first_of(queue, bucket)->key.at_ns >= queue->far_ns)
        return take_earlier(queue, key);
    *key = take_near(queue, bucket);
    queue->bucket = bucket_of(queue, key->at_ns);
    return true;
}

/* Inlined even where it is called twice: the loop of events, which calls queue_pop, costs 3 % more
 * with a call here. */
__attribute__((always_inline)) static inline bool take(struct queue *queue, struct moment *moment,
                                                       struct event *event)
{
    struct queue_key key;
    if (queue->is_heap || queue->near_count > 0) {
        if (!take_of_many(queue, &key))
            return false;
    } else {
        if (queue->count == 0)
            return false;
        key = queue->keys[--queue->count];
    }
    uint32_t slot = (uint32_t)(key.order_slot & SLOT_MASK);
    *moment = (struct moment){key.at_ns, key.order_slot >> QUEUE_SLOT_BITS};
    *event = queue->slots[slot].event;
    queue->slots[slot].next = queue->first_free;
    queue->first_free = slot;
    return true;
}

bool queue_pop(struct queue *queue, struct moment *moment, struct event *event)
{
    return take(queue, moment, event);
}

void queue_discard_first(struct queue *queue)
{
    take(queue, &(struct moment){0}, &(struct event){0});
}

static const struct queue_key *first_key(struct queue *queue)
{
    if (queue->open_root)
        close_root(queue);
    const struct queue_key *near =
        queue->near_count > 0 ? &first_of(queue, first_near(queue))->key : NULL;
    if (queue->count == 0)
        return near;
    const struct queue_key *far = &queue->keys[queue->is_heap ? 0 : queue->count - 1];
    return near && queue_before(near, far) ? near : far;
}

uint64_t queue_next_ns(struct queue *queue)
{
    const struct queue_key *key = first_key(queue);
    return key ? key->at_ns : UINT64_MAX;
}

const struct event *queue_peek(struct queue *queue)
{
    const struct queue_key *key = first_key(queue);
    return key ? &queue->slots[key->order_slot & SLOT_MASK].event : NULL;
}

void queue_bring_forward(struct queue *queue, uint64_t at_ns,
                         bool (*which)(const struct event *event, uint32_t node), uint32_t node)
{
    struct moment *moments = allocate(queue->slots_used + 1, sizeof *moments);
    struct event *events = allocate(queue->slots_used + 1, sizeof *events);
    size_t count = 0;
    while (take(queue, &moments[count], &events[count]))
        count++;
    queue->bucket = bucket_of(queue, at_ns); /* the ring is empty, so it may go back */
    for (size_t i = 0; i < count; i++) {
        if (moments[i].at_ns > at_ns && which(&events[i], node))
            moments[i] = (struct moment){at_ns, queue_order(queue)};
        queue_push_at(queue, moments[i], events[i]);
    }
    deallocate(moments);
    deallocate(events);
}

void queue_clear(struct queue *queue, void (*drop)(void *context, struct event *event),
                 void *context)
{
    for (size_t i = queue->open_root ? 1 : 0; i < queue->count; i++)
        drop(context, &queue->slots[queue->keys[i].order_slot & SLOT_MASK].event);
    while (queue->near_count > 0) {
        struct queue_key key = take_near(queue, first_near(queue));
        drop(context, &queue->slots[key.order_slot & SLOT_MASK].event);
    }
    queue->bucket = queue->far_ns = 0;
    queue->count = queue->slots_used = queue->first_free = 0;
    queue->is_heap = queue->open_root = false;
    queue->list_room = list_room(queue);
    queue->orders = 0;
}

void queue_close(struct queue *queue)
{
    deallocate(queue->keys);
    deallocate(queue->slots);
    *queue = (struct queue){0};
}
