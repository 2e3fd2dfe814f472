/* Which replicas are in sync, as a partition's leader sees it, and what it asks the controller. */
#include "sim/cluster/brokers/parts.h"

/* One ask is under way at a time; without an answer it is repeated after this. */
#define AGAIN_NS (500 * NS_PER_MS)

/* Asks the controller for another ISR; asked again by each sweep until the partition changes. */
static void ask(struct world *world, struct node *node, uint32_t partition, uint16_t isr)
{
    struct replica *replica = broker_replica(&world->state, node->state.id, partition);
    replica->leadership->asked_isr |= isr;
    replica->leadership->asked_ns = world->state.now_ns;
    struct broker_body body = {.partition = partition,
                               .partition_epoch = replica->leadership->partition_epoch,
                               .isr = isr};
    broker_beat(world, node, &body, replica->epoch);
    replicate_list(world, node, partition);
}

/* Is it registered as the process that fetched last, and not fenced (isReplicaIsrEligible)? */
static bool is_eligible(const struct world *world, const struct node *node, uint32_t broker)
{
    return broker_active(world, node->state.id, broker) &&
           broker_of(world, node->state.id)->metadata.brokers[broker].incarnation ==
               fetch_incarnation(world, node, broker);
}

static bool lags(const struct world *world, const struct replica *replica, uint32_t position)
{
    const struct follower *follower = &replica->leadership->followers[position];
    return follower->end < replica->end &&
           (follower->caught_up_ns == 0 ||
            world->state.now_ns - follower->caught_up_ns > world->state.brokers->options.lag_ns);
}

bool in_sync_joins(const struct world *world, const struct node *node, uint32_t partition,
                   uint32_t position)
{
    const struct replica *replica = broker_replica(&world->state, node->state.id, partition);
    return replica->leadership->followers[position].known && !lags(world, replica, position) &&
           is_eligible(world, node,
                       metadata_replica(world->state.brokers->layout, partition, position));
}

/* A follower joins when it holds all that is acknowledged and all that the leader had when its
 * epoch began (Partition.isFollowerInSync). */
static uint16_t wanted_isr(const struct world *world, const struct node *node, uint32_t partition,
                           bool shrinks)
{
    const struct metadata_layout *layout = world->state.brokers->layout;
    const struct replica *replica = broker_replica(&world->state, node->state.id, partition);
    const struct leadership *leadership = replica->leadership;
    uint16_t isr = leadership->isr, own = metadata_at(replica->position);
    uint64_t needed =
        leadership->start > replica->high_watermark ? leadership->start : replica->high_watermark;
    for (uint16_t set =
             partition_known(world, node->state.id, partition)->replicas & (uint16_t)~own;
         set; set &= (uint16_t)(set - 1)) {
        uint32_t position = (uint32_t)__builtin_ctz(set);
        const struct follower *follower = &leadership->followers[position];
        if (isr & metadata_at(position))
            isr &=
                (uint16_t) ~(shrinks && lags(world, replica, position) ? metadata_at(position) : 0);
        else if (follower->known && follower->end >= needed &&
                 is_eligible(world, node, metadata_replica(layout, partition, position)))
            isr |= metadata_at(position);
    }
    return isr;
}

/* A pending ask binds what may be acknowledged until the partition has changed; to be rid of one
 * that can no longer be granted, the present ISR is asked for, which voids it. */
void in_sync_look(struct world *world, struct node *node, uint32_t partition, bool shrinks)
{
    if (world->state.brokers->options.lag_ns == 0)
        return;
    const struct leadership *leadership =
        broker_replica(&world->state, node->state.id, partition)->leadership;
    if (leadership->asked_isr && world->state.now_ns - leadership->asked_ns < AGAIN_NS)
        return;
    uint16_t wanted = wanted_isr(world, node, partition, shrinks || leadership->asked_isr);
    if (wanted != leadership->isr || leadership->asked_isr)
        ask(world, node, partition, wanted);
}

/* ReplicaManager looks at each half of replica.lag.time.max.ms, so a follower that is gone leaves
 * the ISR after one to one and a half of it. */
void in_sync_lag(struct world *world, struct node *node)
{
    const struct replica_list *held = &broker_of(world, node->state.id)->held;
    for (size_t i = 0; i < held->count; i++) {
        if (held->items[i]->leads)
            in_sync_look(world, node, held->items[i]->partition, true);
    }
    broker_timer(world, node, BROKER_LAG,
                 world->state.now_ns + world->state.brokers->options.lag_ns / 2,
                 node->state.incarnation);
}

void in_sync_answered(struct world *world, struct node *node, const struct packet *packet)
{
    const struct broker_body *body = (const void *)packet->body;
    const struct replica *replica = broker_replica(&world->state, node->state.id, body->partition);
    if (replica->leads && replica->epoch == packet->label.term)
        replica_set_isr(world, node, body->partition, body->isr, body->partition_epoch);
}
