/* Replicates partitions by follower fetches, for brokers that have leader epochs (KIP-227,
 * KIP-595). A broker keeps one fetch in flight to each broker that it follows. A fetch reports only
 * the offsets that changed since the previous one. The leader answers as soon as it has records, or
 * after 500 ms at the latest. */
#include <string.h>

#include "sim/cluster/brokers/data_disk.h"
#include "sim/cluster/brokers/parts.h"
#include "sim/cluster/world/net.h"
#include "sim/cluster/world/transport.h"

#define WAIT_MAX_NS MS_TO_NS(DEFAULT_REPLICA_FETCH_WAIT_MS)
#define BACKOFF_NS MS_TO_NS(DEFAULT_REPLICA_FETCH_BACKOFF_MS)
#define LOST_NS NS_PER_S /* without `tcp`, an unanswered fetch is resent after this */
/* The maximum number of records per partition in one reply. records_bytes applies the limit on
 * their size (replica.fetch.max.bytes). */
enum { RECORDS_MAX = 65536 };

/* The header of a fetch or of its reply. It is followed by `count` partitions. In a fetch, each is
 * a `struct fetch_offset`. In a reply, each is a `struct fetched` with its records. */
struct fetch_head {
    uint64_t number, incarnation;
    uint32_t count;
    bool unregistered; /* the follower has no broker epoch yet */
};

struct fetch_offset {
    uint32_t partition, leader_epoch;
    uint64_t end;
    uint32_t last_epoch; /* leader epoch of the record before `end` */
    uint32_t position;   /* the follower's position in the replica list */
};

enum fetched_kind {
    FETCHED_RECORDS,
    FETCHED_DIVERGED,   /* the logs diverge; the leader's records of `epoch` end at `offset` */
    FETCHED_NOT_LEADER, /* the broker does not lead the partition in the requested epoch */
};

struct fetched {
    uint32_t partition, leader_epoch;
    uint32_t kind, count;
    uint64_t offset, high_watermark;
    uint32_t epoch;
    uint32_t position; /* the follower's position in the replica list */
};

/* ---- messages ---- */

/* A fetch or fetch reply that is being built. */
struct draft {
    struct packet *packet;
    size_t size;      /* bytes of the body written so far */
    uint64_t payload; /* total size of the included records */
    uint32_t count;   /* number of partitions included */
};

static inline struct draft begin_message(struct world *world, uint64_t number, uint64_t incarnation)
{
    struct packet *packet = packet_blank(world, sizeof(struct fetch_head));
    *(struct fetch_head *)(void *)packet->body =
        (struct fetch_head){.number = number, .incarnation = incarnation};
    return (struct draft){.packet = packet, .size = sizeof(struct fetch_head)};
}

__attribute__((noinline)) static struct packet *
grow_packet(struct world *world, struct packet *packet, size_t written, size_t size)
{
    struct packet *larger = packet_blank(world, size);
    memcpy(larger->body, packet->body, written);
    packet_free(world, packet);
    return larger;
}

/* Extends the message by `size` bytes for one more partition, and returns a pointer to the new
 * bytes. `size` must be a multiple of 8. */
static inline void *extend_message(struct world *world, struct draft *draft, size_t size)
{
    size_t at = draft->size;
    draft->size += size;
    draft->count++;
    if (draft->size > packet_room(0) && draft->size > packet_room(draft->packet->size_class))
        draft->packet = grow_packet(world, draft->packet, at, draft->size);
    return draft->packet->body + at;
}

static inline void send_message(struct world *world, struct node *node, uint32_t to,
                                enum raft_message_kind kind, struct draft draft)
{
    struct packet *packet = draft.packet;
    ((struct fetch_head *)(void *)packet->body)->count = draft.count;
    packet->label = broker_label(node, to, kind, (uint32_t)draft.size);
    packet->label.entry_count = draft.count;
    packet->label.bytes += (uint32_t)min_u64(draft.payload, INT32_MAX);
    net_post(world, packet);
}

/* ---- a follower ---- */

static struct fetcher *fetcher_of(struct world *world, const struct node *node, uint32_t leader)
{
    return &broker_of(world, node->state.id)->fetchers[leader];
}

static inline void include_in_next_fetch(struct fetcher *fetcher, struct replica *replica)
{
    if (replica->to_report)
        return;
    replica->to_report = true;
    replica_list_add(&fetcher->to_report, replica);
}

/* Sends the next fetch to `leader`. Partitions that are backing off after an error are left out. */
static void send_fetch(struct world *world, struct node *node, uint32_t leader,
                       struct fetcher *fetcher)
{
    size_t kept = 0;
    if (!fetcher->waiting)
        fetcher->first_number = fetcher->number + 1;
    fetcher->waiting = fetcher->following > 0;
    if (!fetcher->waiting)
        return;
    struct draft draft = begin_message(world, ++fetcher->number, node->state.incarnation);
    for (size_t i = 0; i < fetcher->to_report.count; i++) {
        struct replica *replica = fetcher->to_report.items[i];
        if (replica->source != leader || !replica->to_report)
            continue;
        if (replica->retry_ns > world->state.now_ns) {
            fetcher->to_report.items[kept++] = replica;
            continue;
        }
        replica->to_report = false;
        struct fetch_offset *offset = extend_message(world, &draft, sizeof *offset);
        *offset = (struct fetch_offset){.partition = replica->partition,
                                        .leader_epoch = replica->epoch,
                                        .end = replica->end,
                                        .last_epoch = replica_epoch_before(replica, replica->end),
                                        .position = replica->position};
    }
    fetcher->to_report.count = kept;
    fetcher->resend_ns =
        world->state.now_ns +
        (world->state.tcp ? common_channels[CHANNEL_OF_FETCHES].timeout_ns + BACKOFF_NS : LOST_NS);
    ((struct fetch_head *)(void *)draft.packet->body)->unregistered =
        world->state.brokers->is_kafka &&
        !broker_of(world, node->state.id)->lifecycle.is_registered;
    send_message(world, node, leader, RAFT_MSG_FETCH, draft);
}

void fetch_update_source(struct world *world, struct node *node, struct replica *replica, bool anew)
{
    const struct metadata_partition *known =
        partition_known(world, node->state.id, replica->partition);
    struct broker *broker = broker_of(world, node->state.id);
    bool follows = (broker->stops ? known->isr : known->replicas) & metadata_at(replica->position);
    uint16_t source = !follows || known->leader == node->state.id ? RAFT_NONE : known->leader;
    if (replica->source == source && !anew)
        return;
    if (replica->source)
        fetcher_of(world, node, replica->source)->following--;
    replica->source = source;
    replica->to_report = false;
    replica->retry_ns = 0;
    broker->sources_changed = true;
    if (!source)
        return;
    struct fetcher *fetcher = fetcher_of(world, node, source);
    fetcher->following++;
    replica_list_add(&fetcher->followed, replica);
    include_in_next_fetch(fetcher, replica);
}

void fetch_update_fetchers(struct world *world, struct node *node)
{
    struct broker *broker = broker_of(world, node->state.id);
    for (uint32_t id = 1; broker->sources_changed && id <= world->state.node_count; id++) {
        struct fetcher *fetcher = &broker->fetchers[id];
        if (!fetcher->waiting) {
            send_fetch(world, node, id, fetcher);
        } else if (fetcher->following == 0 && fetcher->resend_ns != NS_MAX) {
            /* shutdownIdleFetcherThreads; a fetcher that writes to the disk finishes first. */
            fetcher->waiting = false;
            if (world->state.tcp)
                transport_hang_up(world, node->state.id, id, RAFT_MSG_FETCH, false);
        }
    }
    broker->sources_changed = false;
}

/* Sends a full fetch with all offsets, because the leader may have lost its session state. */
static void send_full_fetch(struct world *world, struct node *node, uint32_t leader)
{
    struct fetcher *fetcher = fetcher_of(world, node, leader);
    size_t kept = 0;
    for (size_t i = 0; i < fetcher->followed.count; i++) {
        struct replica *replica = fetcher->followed.items[i];
        replica->to_report = replica->to_report && replica->source != leader;
    }
    fetcher->to_report.count = 0;
    for (size_t i = 0; i < fetcher->followed.count; i++) {
        struct replica *replica = fetcher->followed.items[i];
        if (replica->source != leader || replica->to_report)
            continue;
        include_in_next_fetch(fetcher, replica);
        fetcher->followed.items[kept++] = replica;
    }
    fetcher->followed.count = kept;
    send_fetch(world, node, leader, fetcher);
}

void fetch_on_disconnect(struct world *world, struct node *node, uint32_t leader)
{
    struct fetcher *fetcher = fetcher_of(world, node, leader);
    if (fetcher->resend_ns != NS_MAX)
        fetcher->resend_ns = world->state.now_ns + BACKOFF_NS;
}

void fetch_resend_lost(struct world *world, struct node *node)
{
    for (uint32_t id = 1; id <= world->state.node_count; id++) {
        const struct fetcher *fetcher = fetcher_of(world, node, id);
        if (!fetcher->waiting || world->state.now_ns < fetcher->resend_ns)
            continue;
        /* Without `tcp`, a resend stands for a retransmission. A paused leader needs none, because
         * its machine still receives. */
        if (world->state.tcp)
            transport_hang_up(world, node->state.id, id, RAFT_MSG_FETCH, true);
        if (world->state.tcp || world->nodes[id].state.holds == 0)
            send_full_fetch(world, node, id);
    }
    broker_timer(world, node, BROKER_FETCH, world->state.now_ns + WAIT_MAX_NS,
                 node->state.incarnation);
}

/* Appends the fetched records to the follower's log, syncs it if the topic flushes every write, and
 * advances the follower's high watermark. */
static void append_fetched_records(struct world *world, struct replica *replica,
                                   const struct fetched *fetched)
{
    const struct replica_record *records = (const void *)(fetched + 1);
    if (fetched->count > 0)
        page_cache_prepare_append(replica, world->state.now_ns);
    for (uint32_t i = 0; i < fetched->count; i++)
        replica_append(replica, records[i].record, records[i].epoch);
    page_cache_flush(world, replica, fetched->partition);
    uint64_t readable =
        fetched->high_watermark < replica->end ? fetched->high_watermark : replica->end;
    if (readable > replica->high_watermark)
        replica->high_watermark = readable;
}

/* Truncates a diverged log to the end of the last epoch that both logs share (KIP-101, KIP-279). */
static void truncate_diverged_log(struct world *world, struct node *node,
                                  const struct fetched *fetched)
{
    const struct replica *replica =
        broker_replica(&world->state, node->state.id, fetched->partition);
    uint64_t end = replica_epoch_end(replica, fetched->epoch);
    end = min_u64(end, fetched->offset);
    if (end < replica->end)
        replica_truncate(world, node, fetched->partition, end);
}

/* Applies one partition's part of a reply. Returns true if the next fetch must report that
 * partition's offset. */
static bool apply_partition_reply(struct world *world, struct node *node, struct replica *replica,
                                  const struct fetched *fetched)
{
    if (fetched->kind == FETCHED_NOT_LEADER)
        replica->retry_ns = world->state.now_ns + BACKOFF_NS;
    else if (fetched->kind == FETCHED_DIVERGED)
        truncate_diverged_log(world, node, fetched);
    else if (fetched->offset == replica->end)
        append_fetched_records(world, replica, fetched);
    return fetched->kind != FETCHED_RECORDS || fetched->count > 0;
}

void fetch_apply_reply(struct world *world, struct node *node, const struct packet *packet)
{
    const struct fetch_head *head = (const void *)packet->body;
    const unsigned char *at = (const void *)(head + 1);
    uint32_t leader = packet->label.from;
    struct fetcher *fetcher = fetcher_of(world, node, leader);
    for (uint32_t left = head->count; left > 0; left--) {
        const struct fetched *fetched = (const void *)at;
        struct replica *replica =
            replica_at(world->state.brokers, fetched->partition, fetched->position);
        if (replica->source == leader && replica->epoch == fetched->leader_epoch &&
            apply_partition_reply(world, node, replica, fetched))
            include_in_next_fetch(fetcher, replica);
        at += sizeof *fetched + fetched->count * sizeof(struct replica_record);
    }
    fetcher->waiting = false;
    /* The replies to later resends will be ignored, although the leader counts them as sent. */
    if (head->number == fetcher->number)
        send_fetch(world, node, leader, fetcher);
    else
        send_full_fetch(world, node, leader);
}

/* ---- a leader ---- */

static struct fetch_session *session_of(const struct world *world, const struct node *node,
                                        uint32_t follower)
{
    return &broker_of(world, node->state.id)->sessions[follower];
}

/* Returns true if the follower's running process has fetched the partition in this leader epoch. */
static inline bool is_in_session(const struct fetch_session *session,
                                 const struct follower *follower)
{
    return follower->known && follower->incarnation == session->incarnation;
}

/* Returns the session of the follower at this position, or NULL if it lacks the partition. */
static inline struct fetch_session *session_with(const struct world *world, const struct node *node,
                                                 const struct replica *replica, uint32_t position)
{
    struct fetch_session *session = session_of(
        world, node, metadata_replica(world->state.brokers->layout, replica->partition, position));
    return is_in_session(session, &replica->leadership->followers[position]) ? session : NULL;
}

/* Updates the leader's state for a follower after a fetch, like Kafka's
 * Replica.updateFetchStateOrThrow. A follower at the leader's log end is caught up now. Otherwise,
 * if the follower has everything that the leader had at the previous fetch, it counts as caught up
 * at the time of that previous fetch. */
static void update_fetch_state(struct follower *follower, uint64_t end, uint64_t at_ns,
                               uint64_t leader_end)
{
    if (end >= leader_end)
        follower->caught_up_ns = at_ns;
    else if (follower->known && end >= follower->fetched_end &&
             follower->fetched_ns > follower->caught_up_ns)
        follower->caught_up_ns = follower->fetched_ns;
    follower->end = end;
    follower->known = true;
    follower->fetched_ns = at_ns;
    follower->fetched_end = leader_end;
}

/* Applies the session's latest fetch to a partition that it did not list. The leader's log must be
 * unchanged since that fetch. */
static inline void credit_last_fetch(const struct fetch_session *session, struct news news)
{
    if (news.follower->fetched_ns != session->received_ns)
        update_fetch_state(news.follower, news.follower->end, session->received_ns,
                           news.replica->end);
}

void fetch_credit_followers(struct world *world, struct node *node, const struct replica *replica)
{
    for (uint32_t i = 0; i < world->state.brokers->layout->stride; i++) {
        const struct fetch_session *session = session_with(world, node, replica, i);
        if (session)
            credit_last_fetch(session, (struct news){replica, &replica->leadership->followers[i]});
    }
}

static inline void list_if_outside_isr(struct fetch_session *session, struct news news)
{
    if (news.replica->leadership->isr & metadata_at(news.follower->position) ||
        news.follower->is_candidate)
        return;
    news.follower->is_candidate = true;
    session->candidates = make_room(session->candidates, &session->candidate_room,
                                    session->candidate_count + 1, sizeof news);
    session->candidates[session->candidate_count++] = news;
}

void fetch_list_candidates(struct world *world, struct node *node, const struct replica *replica)
{
    for (uint32_t i = 0; i < world->state.brokers->layout->stride; i++) {
        struct fetch_session *session = session_with(world, node, replica, i);
        if (session)
            list_if_outside_isr(session,
                                (struct news){replica, &replica->leadership->followers[i]});
    }
}

/* Empties the list. A partition whose ISR the follower cannot join yet is listed again when the
 * follower reports a new offset, or the partition's pending change ends. */
static void admit_candidates(struct world *world, struct node *node, struct fetch_session *session)
{
    for (size_t i = 0; i < session->candidate_count; i++) {
        struct news news = session->candidates[i];
        news.follower->is_candidate = false;
        if (news.replica->leads && is_in_session(session, news.follower))
            in_sync_maybe_expand(world, node, news.replica, news.follower->position);
    }
    session->candidate_count = 0;
}

/* Lists the partition, once, for the next reply to the follower. If it has new `records`, marks
 * that reply as due. */
static inline void queue_partition_for_reply(struct fetch_session *session, struct news news,
                                             bool records)
{
    session->due |= records;
    if (news.follower->news)
        return;
    news.follower->news = true;
    session->news =
        make_room(session->news, &session->news_room, session->news_count + 1, sizeof news);
    session->news[session->news_count++] = news;
}

/* Adds a queued partition's new records and high watermark to the reply, and updates the follower's
 * fetch state if this fetch omitted the partition. Skips a partition that is no longer led or
 * queued. */
static void add_partition_to_reply(struct world *world, struct draft *draft,
                                   const struct fetch_session *session, struct news news)
{
    const struct replica *replica = news.replica;
    struct follower *follower = news.follower;
    bool is_queued = follower->news;
    follower->news = false;
    if (!replica->leads || !is_queued || !is_in_session(session, follower))
        return;
    uint32_t position = follower->position;
    credit_last_fetch(session, news);
    uint64_t count = min_u64(replica->end - follower->end, RECORDS_MAX);
    if (count > 0)
        draft->payload += records_bytes(world, replica, follower->end, &count);
    struct fetched *fetched =
        extend_message(world, draft, sizeof *fetched + count * sizeof(struct replica_record));
    *fetched = (struct fetched){.partition = replica->partition,
                                .leader_epoch = replica->epoch,
                                .kind = FETCHED_RECORDS,
                                .count = (uint32_t)count,
                                .offset = follower->end,
                                .high_watermark = replica->high_watermark,
                                .position = position};
    struct replica_record *records = (void *)(fetched + 1);
    for (uint64_t i = 0; i < count; i++)
        records[i] = *replica_record_at(replica, follower->end + i);
}

/* Answers the follower's fetch. `rejections` is a reply that already holds per-partition errors, or
 * NULL. */
static void send_fetch_reply(struct world *world, struct node *node, uint32_t follower,
                             struct fetch_session *session, const struct draft *rejections)
{
    struct draft draft =
        rejections ? *rejections : begin_message(world, session->number, session->incarnation);
    for (size_t i = 0, end = session->news_count; i < end; i++)
        add_partition_to_reply(world, &draft, session, session->news[i]);
    session->news_count = 0;
    session->due = session->parked = false;
    send_message(world, node, follower, RAFT_MSG_FETCH_REPLY, draft);
}

/* Returns true if this fetch is still parked: it waits for records at the leader. New records, a
 * later fetch or the leader's exit end the wait. */
static bool is_parked(const struct world *world, const struct parked_fetch *parked)
{
    const struct fetch_session *session =
        &broker_of(world, parked->leader)->sessions[parked->follower];
    return session->parked && session->received_ns + WAIT_MAX_NS == parked->due.at_ns;
}

static inline struct parked_fetch *parked_fetch_at(const struct parked_fetches *all, size_t number)
{
    return &all->items[number & (all->room - 1)];
}

/* Drops the fetches that no longer wait from the front of the ring, and schedules the timeout of
 * the first one that still does. */
static void schedule_next_fetch_expiry(struct world *world)
{
    struct parked_fetches *all = &world->state.brokers->parked;
    size_t first = all->first;
    while (first < all->end && !is_parked(world, parked_fetch_at(all, first)))
        first++;
    all->first = first;
    all->planned = first < all->end;
    if (all->planned)
        queue_push_at(&world->queue, parked_fetch_at(all, first)->due,
                      (struct event){.kind = EVENT_BROKER, .input = BROKER_PARKED});
}

__attribute__((noinline)) static void grow_parked_fetch_ring(struct parked_fetches *all)
{
    struct parked_fetches old = *all;
    all->room = max_u64(old.room * 2, 16);
    all->items = allocate(all->room, sizeof *all->items);
    for (size_t number = old.first; number < old.end; number++)
        *parked_fetch_at(all, number) = *parked_fetch_at(&old, number);
    deallocate(old.items);
}

/* Holds a fetch at the leader until records arrive or WAIT_MAX_NS has passed. */
static void park_fetch(struct world *world, struct node *node, uint32_t follower)
{
    struct parked_fetches *all = &world->state.brokers->parked;
    if (all->end - all->first == all->room)
        grow_parked_fetch_ring(all);
    *parked_fetch_at(all, all->end++) =
        (struct parked_fetch){{world->state.now_ns + WAIT_MAX_NS, queue_order(&world->queue)},
                              (uint16_t)node->state.id,
                              (uint16_t)follower};
    if (!all->planned)
        schedule_next_fetch_expiry(world);
}

void fetch_take_parked(struct world *world, struct event *event)
{
    struct parked_fetches *all = &world->state.brokers->parked;
    const struct parked_fetch *first = parked_fetch_at(all, all->first++);
    event->node = first->leader;
    event->number = first->follower;
    schedule_next_fetch_expiry(world);
}

void fetch_answer_if_expired(struct world *world, struct node *node, uint32_t follower)
{
    struct fetch_session *session = session_of(world, node, follower);
    if (session->parked && session->received_ns + WAIT_MAX_NS <= world->state.now_ns)
        send_fetch_reply(world, node, follower, session, NULL);
}

void fetch_queue_for_followers(struct world *world, struct node *node,
                               const struct replica *replica, bool records)
{
    const struct metadata_layout *layout = world->state.brokers->layout;
    const uint16_t *ids = layout->replicas + (size_t)replica->partition * layout->stride;
    struct fetch_session *sessions = broker_of(world, node->state.id)->sessions;
    uint32_t replicas = partition_known(world, node->state.id, replica->partition)->replicas;
    for (uint32_t set = replicas & ~(1u << replica->position); set; set &= set - 1) {
        uint32_t position = (uint32_t)__builtin_ctz(set);
        struct follower *follower = &replica->leadership->followers[position];
        struct fetch_session *session = &sessions[ids[position]];
        if (!is_in_session(session, follower))
            continue;
        if (records && session->parked && !session->due)
            world->state.brokers->woken[world->state.brokers->woken_count++] = ids[position];
        queue_partition_for_reply(session, (struct news){replica, follower}, records);
    }
}

void fetch_wake(struct world *world, struct node *node)
{
    struct brokers *brokers = world->state.brokers;
    for (uint32_t i = 0; i < brokers->woken_count; i++) {
        struct fetch_session *session = session_of(world, node, brokers->woken[i]);
        if (session->parked)
            send_fetch_reply(world, node, brokers->woken[i], session, NULL);
    }
    brokers->woken_count = 0;
}

/* Returns true if both logs end at the same offset and in the same epoch, which is the usual
 * case. */
static inline bool log_ends_match(const struct replica *replica, const struct fetch_offset *asked)
{
    return asked->end == replica->end &&
           replica_epoch_before(replica, asked->end) == asked->last_epoch;
}

/* Returns true if the replica leads in the requested epoch and has this follower in its replica
 * list. A follower that a reassignment adds may start fetching before the leader learns of the
 * reassignment. */
static inline bool is_leader_for_fetch(const struct world *world, const struct node *node,
                                       const struct replica *replica,
                                       const struct fetch_offset *asked)
{
    return replica->leads && replica->epoch == asked->leader_epoch &&
           partition_known(world, node->state.id, asked->partition)->replicas &
               metadata_at(asked->position);
}

/* If the fetch of this partition is invalid, adds a not-leader or diverged-log error to
 * `rejections` and returns true. `led` is the leader's replica, or NULL if this broker is not the
 * follower's leader. Not inlined, to keep fetch_serve short. */
__attribute__((noinline)) static bool reject_if_invalid(struct world *world,
                                                        const struct fetch_session *session,
                                                        const struct replica *led,
                                                        const struct fetch_offset *asked,
                                                        struct draft *rejections)
{
    struct fetched fetched = {.partition = asked->partition,
                              .leader_epoch = asked->leader_epoch,
                              .kind = led ? FETCHED_DIVERGED : FETCHED_NOT_LEADER,
                              .position = asked->position};
    if (led) {
        fetched.offset = replica_epoch_end(led, asked->last_epoch);
        fetched.epoch = replica_epoch_before(led, fetched.offset);
        if (fetched.epoch == asked->last_epoch && fetched.offset >= asked->end)
            return false;
    }
    if (!rejections->packet)
        *rejections = begin_message(world, session->number, session->incarnation);
    *(struct fetched *)extend_message(world, rejections, sizeof fetched) = fetched;
    return true;
}

/* Rejects an invalid fetch offset. Otherwise records the follower's progress, queues the records
 * that it lacks, advances the high watermark, and lists the follower if it is outside the ISR. */
static void serve_one_partition_of_fetch(struct world *world, struct node *node,
                                         struct fetch_session *session,
                                         const struct fetch_offset *asked, struct draft *rejections)
{
    struct replica *replica = broker_replica(&world->state, node->state.id, asked->partition);
    uint32_t position = asked->position;
    bool leads = is_leader_for_fetch(world, node, replica, asked);
    if ((!leads || (asked->end > 0 && !log_ends_match(replica, asked))) &&
        reject_if_invalid(world, session, leads ? replica : NULL, asked, rejections))
        return;
    struct follower *follower = &replica->leadership->followers[position];
    follower->incarnation = (uint32_t)session->incarnation;
    update_fetch_state(follower, asked->end, world->state.now_ns, replica->end);
    if (asked->end < replica->end)
        queue_partition_for_reply(session, (struct news){replica, follower}, true);
    replica_advance(world, node, replica);
    list_if_outside_isr(session, (struct news){replica, follower});
}

/* A restarted follower opens a new session, but the last fetch of its old one still counts. */
static void credit_all_followers(struct world *world, struct node *node)
{
    const struct replica_list *held = &broker_of(world, node->state.id)->held;
    for (size_t i = 0; i < held->count; i++)
        if (held->items[i]->leads)
            fetch_credit_followers(world, node, held->items[i]);
}

void fetch_serve(struct world *world, struct node *node, const struct packet *packet)
{
    const struct fetch_head *head = (const void *)packet->body;
    const struct fetch_offset *asked = (const void *)(head + 1);
    uint32_t from = packet->label.from;
    struct draft rejections = {0};
    struct fetch_session *session = session_of(world, node, from);
    if (head->number <= session->number)
        return;
    if (head->incarnation != session->incarnation && session->incarnation)
        credit_all_followers(world, node);
    session->number = head->number;
    session->incarnation = head->incarnation;
    session->registered_as = head->unregistered ? ANY_INCARNATION : (uint32_t)head->incarnation;
    session->received_ns = world->state.now_ns;
    session->parked = false;
    for (uint32_t i = 0; i < head->count; i++)
        serve_one_partition_of_fetch(world, node, session, &asked[i], &rejections);
    if (session->candidate_count > 0 &&
        broker_active_as(world, node->state.id, from, session->registered_as))
        admit_candidates(world, node, session);
    session->parked = !rejections.packet && !session->due;
    if (session->parked)
        park_fetch(world, node, from);
    else
        send_fetch_reply(world, node, from, session, rejections.packet ? &rejections : NULL);
}

/* Handles a fetch reply, and ignores late or duplicate ones. While the reply waits for the disk,
 * the fetch is not resent. */
void fetch_answered(struct world *world, struct node *node, const struct packet *packet)
{
    const struct fetch_head *head = (const void *)packet->body;
    struct fetcher *fetcher = fetcher_of(world, node, packet->label.from);
    if (!fetcher->waiting || fetcher->resend_ns == NS_MAX || head->number < fetcher->first_number ||
        head->incarnation != node->state.incarnation)
        return;
    if (packet->label.entry_count == 0 || !data_disk_try_defer_write(world, node, 0, packet))
        fetch_apply_reply(world, node, packet);
    else if (node->state.running)
        fetcher->resend_ns = NS_MAX;
}

/* ---- reset and release ---- */

void fetch_clear_state(struct brokers *brokers, uint32_t id)
{
    struct broker *broker = &brokers->items[id];
    for (uint32_t other = 1; other <= brokers->broker_room; other++) {
        struct fetcher *fetcher = &broker->fetchers[other];
        struct fetch_session *session = &broker->sessions[other];
        fetcher->waiting = false;
        fetcher->following = 0;
        fetcher->followed.count = fetcher->to_report.count = 0;
        *session = (struct fetch_session){.news = session->news,
                                          .news_room = session->news_room,
                                          .candidates = session->candidates,
                                          .candidate_room = session->candidate_room};
    }
}

void fetch_reset_sequence_numbers(struct brokers *brokers, uint32_t id)
{
    for (uint32_t other = 1; other <= brokers->broker_room; other++)
        brokers->items[id].fetchers[other].number = 0;
}

void fetch_free(struct brokers *brokers, uint32_t id)
{
    struct broker *broker = &brokers->items[id];
    for (uint32_t other = 1; other <= brokers->broker_room; other++) {
        deallocate(broker->fetchers[other].followed.items);
        deallocate(broker->fetchers[other].to_report.items);
        deallocate(broker->sessions[other].news);
        deallocate(broker->sessions[other].candidates);
    }
}
