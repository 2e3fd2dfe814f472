/* Decides when a partition's leader asks to add a follower to the ISR or to remove one, and builds
 * its AlterPartition requests. A partition has at most one pending change. */
#include "sim/cluster/brokers/controller_channel.h"

/* ---- the rules ---- */

/* A follower lags if it lacks records, and was last caught up more than replica.lag.time.max.ms ago
 * (ReplicaState.isCaughtUp). Until its first fetch it counts as lacking records. */
static bool lags(const struct world *world, const struct replica *replica, uint32_t position)
{
    const struct follower *follower = &replica->leadership->followers[position];
    return (!follower->incarnation || follower->end < replica->end) &&
           (follower->caught_up_ns == 0 ||
            world->state.now_ns - follower->caught_up_ns > world->state.brokers->options.lag_ns);
}

static uint32_t broker_at(const struct world *world, const struct replica *replica,
                          uint32_t position)
{
    return metadata_replica(world->state.brokers->layout, replica->partition, position);
}

/* Partition.isReplicaIsrEligible: the follower's fetch matches an unfenced registration. */
static bool is_eligible(const struct world *world, const struct replica *replica, uint32_t position)
{
    uint32_t id = broker_at(world, replica, position);
    uint32_t incarnation = replica->leadership->followers[position].incarnation;
    const struct fetch_session *session = &broker_of(world, replica->leader)->sessions[id];
    return incarnation && incarnation == session->incarnation &&
           broker_active_as(world, replica->leader, id, session->registered_as);
}

bool in_sync_awaits(const struct world *world, const struct replica *replica, uint32_t position)
{
    return !lags(world, replica, position) && is_eligible(world, replica, position);
}

static void ask_for_isr(struct world *world, struct node *node, struct leadership *leadership,
                        uint16_t isr)
{
    leadership->wanted_isr = isr;
    leadership->asked_isr |= isr;
    channel_request_at(world, node, API_ALTER_PARTITION, world->state.now_ns);
}

void in_sync_maybe_expand(struct world *world, struct node *node, const struct replica *replica,
                          uint32_t position)
{
    struct leadership *leadership = replica->leadership;
    const struct follower *follower = &leadership->followers[position];
    if (world->state.brokers->options.lag_ns == 0 || leadership->asked_isr ||
        leadership->isr & metadata_at(position) || !is_eligible(world, replica, position) ||
        follower->end < max_u64(leadership->start, replica->high_watermark))
        return;
    leadership->joiner_incarnation = broker_of(world, node->state.id)
                                         ->sessions[broker_at(world, replica, position)]
                                         .registered_as;
    ask_for_isr(world, node, leadership, leadership->isr | metadata_at(position));
}

static void maybe_shrink(struct world *world, struct node *node, const struct replica *replica)
{
    struct leadership *leadership = replica->leadership;
    uint16_t isr = leadership->isr;
    for (uint32_t set = isr & ~(1u << replica->position); set; set &= set - 1) {
        uint32_t position = (uint32_t)__builtin_ctz(set);
        if (lags(world, replica, position))
            isr &= (uint16_t)~metadata_at(position);
    }
    if (isr != leadership->isr && !leadership->asked_isr)
        ask_for_isr(world, node, leadership, isr);
}

/* ReplicaManager checks twice per replica.lag.time.max.ms, so a lost follower leaves the ISR after
 * 1 to 1.5 times that limit. */
static uint64_t check_interval_ns(const struct world *world)
{
    return (world->state.brokers->options.lag_ns + 1) / 2;
}

static void schedule_check(struct world *world, struct node *node, uint64_t wait_ns)
{
    uint64_t at_ns = broker_of(world, node->state.id)->lag_check_ns = world->state.now_ns + wait_ns;
    broker_timer(world, node, BROKER_LAG, at_ns, node->state.incarnation);
}

static uint64_t draw(const struct world *world, const struct node *node, uint64_t number)
{
    return chance_draw(rng_key(world->seed, RNG_LAG_PHASE, node->state.id, 0), number);
}

void in_sync_start(struct world *world, struct node *node)
{
    uint64_t interval_ns = check_interval_ns(world);
    if (interval_ns > 0)
        schedule_check(world, node,
                       chance_between(draw(world, node, node->state.incarnation), 1, interval_ns));
}

void in_sync_check_lag(struct world *world, struct node *node)
{
    const struct broker *broker = broker_of(world, node->state.id);
    /* The check has its own thread. After a pause, the requests that waited may overtake it. */
    if (world->state.now_ns > broker->lag_check_ns && draw(world, node, world->state.now_ns) & 1) {
        schedule_check(world, node, 0);
        return;
    }
    for (size_t i = 0; i < broker->held.count; i++)
        if (broker->held.items[i]->leads)
            maybe_shrink(world, node, broker->held.items[i]);
    schedule_check(world, node, check_interval_ns(world));
}

/* ---- requests ---- */

/* Gives up adding a follower. A late copy of the request could still be granted, so the leader asks
 * for its present ISR, whose new partition epoch makes such copies stale. */
static void withdraw_joiner(struct leadership *leadership)
{
    leadership->wanted_isr &= leadership->isr;
}

static struct isr_proposal pending_change(const struct world *world, const struct replica *replica)
{
    struct leadership *leadership = replica->leadership;
    struct isr_proposal change = {.partition = replica->partition,
                                  .leader_epoch = replica->epoch,
                                  .partition_epoch = leadership->partition_epoch};
    uint16_t joins = leadership->wanted_isr & (uint16_t)~leadership->isr;
    if (joins) {
        change.joiner = (uint8_t)__builtin_ctz(joins);
        uint32_t id = broker_at(world, replica, change.joiner);
        if (broker_active_as(world, replica->leader, id, leadership->joiner_incarnation))
            change.joiner_incarnation = leadership->joiner_incarnation;
        else
            withdraw_joiner(leadership);
    }
    change.isr = leadership->wanted_isr;
    return change;
}

static bool has_pending_change(const struct replica *replica)
{
    return replica->leads && replica->leadership->wanted_isr;
}

struct packet *alter_partition_build(struct world *world, struct node *node)
{
    const struct replica_list *held = &broker_of(world, node->state.id)->held;
    uint32_t count = 0;
    for (size_t i = 0; i < held->count; i++)
        count += has_pending_change(held->items[i]);
    if (count == 0)
        return NULL;
    struct packet *packet = controller_request_new(world, node, API_ALTER_PARTITION, count);
    struct isr_proposal *change = ((struct controller_message *)(void *)packet->body)->changes;
    for (size_t i = 0; i < held->count; i++)
        if (has_pending_change(held->items[i]))
            *change++ = pending_change(world, held->items[i]);
    return packet;
}

/* Partition.handleAlterPartitionUpdate and handleAlterPartitionError. */
static void apply_result(struct world *world, struct node *node, const struct isr_proposal *change)
{
    const struct replica *replica =
        broker_replica(&world->state, node->state.id, change->partition);
    struct leadership *leadership = replica->leadership;
    if (!replica->leads || leadership->partition_epoch != change->partition_epoch)
        return;
    if (change->result == ISR_GRANTED) {
        replica_set_isr(world, node, change->partition, change->isr, change->granted_epoch);
    } else if (change->result == ISR_STALE) {
        leadership->wanted_isr = 0; /* the change stays pending until the metadata log ends it */
    } else if (change->result == ISR_INELIGIBLE && change->isr & ~leadership->isr) {
        withdraw_joiner(leadership);
        channel_request_at(world, node, API_ALTER_PARTITION, world->state.now_ns);
    } else {
        channel_request_at(world, node, API_ALTER_PARTITION,
                           world->state.now_ns + CONTROLLER_RESEND_NS);
    }
}

void alter_partition_complete(struct world *world, struct node *node,
                              const struct controller_message *reply)
{
    if (!reply)
        channel_request_at(world, node, API_ALTER_PARTITION, world->state.now_ns);
    for (uint32_t i = 0; reply && i < reply->change_count; i++)
        apply_result(world, node, &reply->changes[i]);
}
