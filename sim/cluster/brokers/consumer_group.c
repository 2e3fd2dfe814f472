/* A consumer finds its coordinator, joins its group, and sends heartbeats and commits
 * (AbstractCoordinator and ConsumerCoordinator of Kafka's clients). */
#include "sim/cluster/brokers/consumer.h"

#define HEARTBEAT_NS (3 * NS_PER_S) /* heartbeat.interval.ms */
#define COMMIT_NS (5 * NS_PER_S)    /* auto.commit.interval.ms */

static void emit_coordinator_change(struct world *world, const struct consumer *consumer,
                                    enum coordinator_news news)
{
    const struct group_member *member = &consumer->member;
    world_emit(world,
               (struct record){.kind = RECORD_COORDINATOR,
                               .detail = (uint8_t)news,
                               .peer = member->coordinator ? member->coordinator : member->lost,
                               .index = consumer->client.number});
}

/* Sends FindCoordinator to the least loaded broker, unless one is in flight. During a back-off, or
 * if no broker can be asked, schedules a later poll instead. */
static void send_find_coordinator_if_due(struct world *world, struct consumer *consumer)
{
    struct consumer_request *find = &consumer->member.find;
    if (find->to || !consumer_due_or_schedule(world, consumer, find->retry_ns))
        return;
    uint32_t broker = least_loaded_broker(world, &consumer->client);
    if (broker)
        request_send(world, consumer, find, API_FIND_COORDINATOR, broker);
    else
        consumer_due_or_schedule(world, consumer, world->state.now_ns + RETRY_BACKOFF_NS);
}

/* Sends the next join, sync, heartbeat or commit. Only one is in flight at a time, because the
 * coordinator would handle them one by one anyway. */
static void send_group_request(struct world *world, struct consumer *consumer)
{
    struct group_member *member = &consumer->member;
    enum consumer_api api = member->next_step;
    if (!member_has_joined(member) ||
        consumer_due_or_schedule(world, consumer, member->heartbeat_ns)) {
        member->heartbeat_ns = world->state.now_ns + HEARTBEAT_NS;
    } else if (consumer_due_or_schedule(world, consumer, member->commit_ns)) {
        member->commit_ns = world->state.now_ns + COMMIT_NS;
        api = API_COMMIT;
    } else {
        return;
    }
    request_send(world, consumer, &member->request, api, member->coordinator);
}

void member_poll(struct world *world, struct consumer *consumer)
{
    const struct group_member *member = &consumer->member;
    if (!member->coordinator)
        send_find_coordinator_if_due(world, consumer);
    else if (!member->request.to)
        send_group_request(world, consumer);
    bool blocked = !member_has_joined(member) || (!member->coordinator && consumer->invalid > 0);
    if (blocked != consumer->blocked)
        emit_coordinator_change(world, consumer,
                                blocked ? COORDINATOR_BLOCKS : COORDINATOR_UNBLOCKS);
    consumer->blocked = blocked;
}

void member_on_coordinator_found(struct world *world, struct consumer *consumer)
{
    /* The back-off between lookups does not grow, because Kafka resets the back-off at each
     * poll. */
    struct group_member *member = &consumer->member;
    uint64_t now_ns = world->state.now_ns;
    if (!member->named)
        request_metadata_refresh(world, &consumer->client);
    if (!member->named || (member->named == member->lost && now_ns < member->redial_ns)) {
        member->find.retry_ns = now_ns + client_backoff_ns(&consumer->client, RETRY_BACKOFF_NS, 1);
        return;
    }
    member->coordinator = member->named;
    member->heartbeat_ns = now_ns;
    member->session_ends_ns = now_ns + SESSION_NS;
    if (member->named != member->lost)
        member->failed_dials = 0;
    member->dial_ns = client_dial_timeout_ns(&consumer->client, member->failed_dials);
    emit_coordinator_change(world, consumer, COORDINATOR_FOUND);
}

static void forget_coordinator_and_back_off(struct world *world, struct consumer *consumer)
{
    struct group_member *member = &consumer->member;
    uint64_t now_ns = world->state.now_ns;
    bool again = member->lost == member->coordinator && !member->connected;
    member->failures = again ? member->failures + 1 : 1;
    member->failed_dials = member->dial_ns == NS_MAX ? 0 : member->failed_dials + 1;
    member->redial_ns =
        now_ns + client_backoff_ns(&consumer->client, RECONNECT_BACKOFF_NS, member->failures);
    member->lost = member->coordinator;
    member->coordinator = RAFT_NONE;
    member->connected = false;
    if (member->request.api == API_COMMIT)
        member->commit_ns = now_ns + RETRY_BACKOFF_NS;
    if (member->request.api == API_SYNC)
        member->next_step = API_JOIN;
    emit_coordinator_change(world, consumer, COORDINATOR_LOST);
}

void member_on_reply(struct world *world, struct consumer *consumer, enum produce_answer answer)
{
    /* A consumer that must rejoin keeps its offsets, whereas a real consumer would rewind to its
     * committed offsets. The rewind is left out because it would delay no new record: a single
     * fetch would return both the old and the new records. */
    struct group_member *member = &consumer->member;
    if (answer == ANSWER_ACKED && member->request.api != API_COMMIT)
        member->session_ends_ns = world->state.now_ns + SESSION_NS;
    if (answer == ANSWER_NOTHING)
        request_metadata_refresh(world, &consumer->client);
    if (answer == ANSWER_NOTHING || answer == ANSWER_NOT_LEADER) {
        forget_coordinator_and_back_off(world, consumer);
    } else if (answer == ANSWER_REFUSED) {
        member->next_step = API_JOIN;
    } else if (member->request.api == API_JOIN) {
        member->next_step = API_SYNC;
    } else if (member->request.api == API_SYNC) {
        member->next_step = API_HEARTBEAT;
        member->commit_ns = world->state.now_ns + COMMIT_NS;
    }
}
