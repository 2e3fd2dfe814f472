/* What the parts of a broker tell each other: its elector, its replicas, their replication, and
 * the clients that produce. */
#ifndef SIM_CLUSTER_BROKERS_PARTS_H
#define SIM_CLUSTER_BROKERS_PARTS_H

#include "sim/cluster/brokers/state.h"
#include "sim/cluster/world/broker_hooks.h"

/* Which timer of a broker an EVENT_BROKER is (event.input). */
enum broker_timer {
    BROKER_ELECTOR, /* its elector's deadline */
    BROKER_BEAT,  /* a heartbeat without a reply; number: the incarnation, or 0 for an extra one */
    BROKER_SWEEP, /* Chronik's waiting writes may have timed out */
    BROKER_PROPOSE, /* the oldest command that its elector decided on; at the same instant */
    BROKER_FETCH,   /* fetches that were not answered are sent again */
    BROKER_PARKED,  /* a parked fetch has waited long enough; number: the follower. Node 0: that of
                       the first in brokers.parked */
    BROKER_LAG,     /* followers that lag leave the ISR */
    BROKER_WRITTEN, /* the data disk has done a write; number: which */
    BROKER_CHANNEL, /* a channel to the controller has work; number: enum controller_api */
    BROKER_REGISTRATION, /* the broker must be registered by now */
    BROKER_OVERDUE, /* like BROKER_ELECTOR, but also runs all further deadlines that have passed */
};

/* What has become of a client's request (event.input of EVENT_PRODUCE and EVENT_METADATA). */
enum produce_answer {
    ANSWER_REQUEST,    /* no answer yet: it reaches the broker */
    ANSWER_ACKED,      /* the record is stored; the metadata has come */
    ANSWER_NOT_LEADER, /* the broker names the leader that it knows */
    ANSWER_REFUSED,    /* any other error, such as a missing earlier record */
    ANSWER_TOO_FEW,    /* too few replicas are in sync */
    ANSWER_TIMED_OUT,  /* the followers did not fetch the record in time */
    ANSWER_NOTHING,    /* the connection broke */
    ANSWER_LOST,       /* without tcp: it is time to send again what a link has lost */
    ANSWER_DUE,        /* a back-off or a timeout of the client may have ended */
    ANSWER_CLOSED,     /* no request was in flight, and the broker's process has exited */
};

/* The size of *count records from an offset on. Lowers *count to what one message carries. */
uint64_t records_bytes(const struct world *world, const struct replica *replica, uint64_t offset,
                       uint64_t *count);

/* A broker's message, without what only its kind has. */
static inline struct raft_message broker_label(const struct node *node, uint32_t to,
                                               enum raft_message_kind kind, uint32_t body_size)
{
    enum { HEADER_BYTES = 60 };
    return (struct raft_message){.kind = (uint8_t)kind,
                                 .from = node->state.id,
                                 .to = to,
                                 .bytes = HEADER_BYTES + body_size,
                                 .body_size = body_size};
}

static inline void replica_list_add(struct replica_list *list, struct replica *replica)
{
    list->items = make_room(list->items, &list->room, list->count + 1, sizeof(struct replica *));
    list->items[list->count++] = replica;
}

static inline struct broker *broker_of(const struct world *world, uint32_t id)
{
    return &world->state.brokers->items[id];
}

static inline const struct metadata_partition *partition_known(const struct world *world,
                                                               uint32_t broker, uint32_t partition)
{
    return &world->state.brokers->items[broker].metadata.partitions[partition];
}

/* Returns true if the broker is registered and unfenced in the metadata of `knower`. */
static inline bool broker_active(const struct world *world, uint32_t knower, uint32_t broker)
{
    const struct metadata_broker *known = &broker_of(world, knower)->metadata.brokers[broker];
    return known->epoch > 0 && !known->fenced;
}

/* The same, for one incarnation of the broker. */
static inline bool broker_active_as(const struct world *world, uint32_t knower, uint32_t broker,
                                    uint64_t incarnation)
{
    return broker_active(world, knower, broker) &&
           (incarnation == ANY_INCARNATION ||
            broker_of(world, knower)->metadata.brokers[broker].incarnation == incarnation);
}

/* The same, for the node's own process. */
static inline bool broker_takes_part(const struct world *world, const struct node *node)
{
    return broker_active_as(world, node->state.id, node->state.id, node->state.incarnation);
}

/* Returns false for a node that is only a controller. */
static inline bool is_broker(const struct world *world, const struct node *node)
{
    return raft_set_has(&world->state.scenario->brokers, node->state.id);
}

/* Plans a timer of a broker. */
static inline void broker_timer(struct world *world, const struct node *node,
                                enum broker_timer timer, uint64_t at_ns, uint64_t number)
{
    queue_push(&world->queue, at_ns,
               (struct event){.kind = EVENT_BROKER,
                              .input = (uint8_t)timer,
                              .node = node->state.id,
                              .number = number});
}

/* ---- sim/cluster/brokers/controller.c ---- */

/* Steps the node's elector; its commands are proposed after this event, at the same instant. */
void broker_tell(struct world *world, struct node *node, struct elector_input input);

/* BROKER_PROPOSE. */
void broker_propose(struct world *world, struct node *node, uint64_t id);

/* ---- sim/cluster/brokers/controller_resume.c ---- */

/* Returns the event of a Kafka controller's current timer if it waits in the inbox, or NULL. */
struct event *controller_waiting_timer(const struct world *world, struct node *node);
/* Puts the events that waited for a paused Kafka controller in the order in which it runs them. */
void controller_order_inbox(struct world *world, struct node *node);

/* ---- sim/cluster/brokers/lifecycle.c ---- */

void lifecycle_start(struct world *world, struct node *node);
/* Sends an extra heartbeat after this event. */
void lifecycle_beat_now(struct world *world, struct node *node);
/* These handle BROKER_BEAT and BROKER_REGISTRATION. */
void lifecycle_on_beat(struct world *world, struct node *node, uint64_t number);
void lifecycle_exit_if_unregistered(struct world *world, struct node *node);
/* The hooks `leaves` and `stays`. */
bool lifecycle_shut_down(struct world *world, struct node *node);
void lifecycle_cancel_shutdown(struct world *world, struct node *node);

/* ---- sim/cluster/brokers/in_sync.c ---- */

/* Schedules the first check for lagging followers, at a random phase. */
void in_sync_start(struct world *world, struct node *node);
/* Handles BROKER_LAG: asks to remove the followers that lag. */
void in_sync_check_lag(struct world *world, struct node *node);
/* Asks to add the follower if it has reached both the high watermark and the start of the leader's
 * epoch (Partition.maybeExpandIsr). Call it only while handling that follower's fetch. */
void in_sync_maybe_expand(struct world *world, struct node *node, const struct replica *replica,
                          uint32_t position);
/* Returns true if the high watermark waits for this follower even outside the ISR, because it is
 * eligible and does not lag. */
bool in_sync_awaits(const struct world *world, const struct replica *replica, uint32_t position);

/* ---- sim/cluster/brokers/replica.c ---- */

/* Stores a record that arrived after later ones, in the gap that they left at `offset`. */
void replica_fill_gap(struct replica *replica, uint64_t offset, struct replica_record late);
void replica_reset(struct replica *replica);
/* Appends a record; an epoch never falls along a log of a broker that fences. */
void replica_append(struct replica *replica, uint32_t record, uint32_t epoch);
void replica_truncate(struct world *world, struct node *node, uint32_t partition, uint64_t end);
/* The end of what the log holds of epochs up to this one. */
uint64_t replica_epoch_end(const struct replica *replica, uint32_t epoch);
/* The epoch of the record before `offset`; 0 at the log's beginning. */
static inline uint32_t replica_epoch_before(const struct replica *replica, uint64_t offset)
{
    return offset > 0 ? replica_record_at(replica, offset - 1)->epoch : 0;
}
/* Brings the replica to what its broker knows of the partition: leads, follows, or neither. */
void replica_follow_metadata(struct world *world, struct node *node, struct replica *replica);
/* The ISR as of this partition epoch, be it from the metadata or from the controller's answer. What
 * was asked for before is void. */
void replica_set_isr(struct world *world, struct node *node, uint32_t partition, uint16_t isr,
                     uint32_t partition_epoch);
void replica_resign(struct world *world, struct node *node, uint32_t partition);
/* Moves a leader's high watermark as far as its replicas allow, and answers who waited for it. */
void replica_advance(struct world *world, struct node *node, struct replica *replica);
/* A client's record: stored, refused, or left to wait. Call fetch_wake after the last one. */
void replica_produce(struct world *world, struct node *node, uint32_t record);
/* Appends and replicates a record that no client produced. Returns the log's new end, or 0 if too
 * few replicas are in sync. */
uint64_t replica_write_empty(struct world *world, struct node *node, struct replica *replica);
/* Chronik: what has waited for followers too long is answered as if all were well. */
void replica_expire(struct world *world, struct node *node, uint32_t partition);

/* ---- sim/cluster/brokers/fetch.c: followers that know leader epochs fetch ---- */

/* Makes the replica fetch from the leader that its metadata names. Stops fetching if this broker is
 * the leader, no longer holds the partition, or is shutting down and has left the ISR. `anew` is
 * for a new epoch: it restarts fetching even if the leader is unchanged. */
void fetch_update_source(struct world *world, struct node *node, struct replica *replica,
                         bool anew);
/* Starts fetching from new leaders, and abandons the fetches to brokers that lead none of this
 * broker's partitions any more. Call it after fetch_update_source. */
void fetch_update_fetchers(struct world *world, struct node *node);
/* A fetch counts for every partition of its session, even those that it does not list. This
 * function catches up on that bookkeeping; call it before the leader appends a record. */
void fetch_credit_followers(struct world *world, struct node *node, const struct replica *replica);
/* Makes the next fetch of each follower outside the ISR check whether that follower may join. */
void fetch_list_candidates(struct world *world, struct node *node, const struct replica *replica);
/* Queues the partition for the next fetch reply to each follower. Set `records` if the partition
 * has new records; fetch_wake then answers the waiting fetches. */
void fetch_queue_for_followers(struct world *world, struct node *node,
                               const struct replica *replica, bool records);
/* The broker has stored a whole request: it answers the parked fetches that now have records. */
void fetch_wake(struct world *world, struct node *node);
/* These handle the arrival of a fetch at the leader, and of its answer at the follower. The leader
 * answers at once, or holds the fetch until there are records. */
void fetch_serve(struct world *world, struct node *node, const struct packet *packet);
void fetch_answered(struct world *world, struct node *node, const struct packet *packet);
/* Applies a fetch reply to the follower's replicas, and sends the next fetch. */
void fetch_apply_reply(struct world *world, struct node *node, const struct packet *packet);
/* Makes the fetch in flight to this leader fail, so that it is resent after a back-off. */
void fetch_on_disconnect(struct world *world, struct node *node, uint32_t leader);
/* Handles BROKER_FETCH: resends the fetches that seem lost, and schedules the next such check. */
void fetch_resend_lost(struct world *world, struct node *node);
/* Handles a BROKER_PARKED event that has no node. Dequeues the oldest waiting fetch, which is due,
 * and puts its leader and follower into `event`. Then schedules the next fetch's timeout. */
void fetch_take_parked(struct world *world, struct event *event);
/* Handles BROKER_PARKED: answers the follower's waiting fetch if its maximum wait is over. */
void fetch_answer_if_expired(struct world *world, struct node *node, uint32_t follower);
/* Clears the broker's fetch state, both as a follower and as a leader. Call it when the broker
 * stops. */
void fetch_clear_state(struct brokers *brokers, uint32_t id);
/* Resets the sequence numbers of the broker's fetches to 0 for a new run. */
void fetch_reset_sequence_numbers(struct brokers *brokers, uint32_t id);
void fetch_free(struct brokers *brokers, uint32_t id);

/* ---- sim/cluster/brokers/replicate.c: Chronik's leaders push ---- */

/* Sends each follower what it lacks. */
void replicate(struct world *world, struct node *node, uint32_t partition);
void replicate_receive(struct world *world, struct node *node, const struct packet *packet);
/* BROKER_SWEEP. */
void replicate_sweep(struct world *world, struct node *node);

/* ---- sim/cluster/brokers/producer.c ---- */

/* Produces the client's next record, for the next partition in round-robin order. */
void producer_tick(struct world *world, uint32_t number);
/* Starts the broker's timeout for the request of this record, which it has just appended. */
void producer_await_replication(struct world *world, const struct produced *produced,
                                uint32_t broker);
/* Handles EVENT_PRODUCE: a producer's timer, or the arrival or loss of one of its requests or
 * answers. */
void producer_event(struct world *world, struct event *event);
/* Sets the broker's result for one record, and answers the request once all its records have a
 * result. The client receives the answer later. With acks=0 there is no answer, and a refusal
 * closes the connection. */
void producer_answer(struct world *world, uint32_t record, uint32_t broker,
                     enum produce_answer answer);
/* The broker's process has ended: its machine resets the connections that await an answer. */
void producers_reset(struct world *world, uint32_t broker);
void producers_open(struct world *world);

/* ---- sim/cluster/brokers/prefetch.c ---- */

/* Loads the state of this partition and the next few into the CPU caches. Call it when a record is
 * produced to this partition. */
void prefetch_partitions(const struct world *world, uint32_t partition);

/* ---- hooks of the world: see sim/cluster/world/broker_hooks.h ---- */

void broker_apply(struct world *world, struct node *node, uint64_t from, uint64_t to,
                  bool discarded);
void broker_receive(struct world *world, struct node *node, const struct packet *packet);
void broker_role(struct world *world, struct node *node);
void broker_dropped(struct world *world, struct node *node, uint64_t command);

#endif
