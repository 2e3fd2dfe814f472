/* A broker's part in agreeing about partitions: its elector and what it decides, the metadata that
 * Raft applies. */
#include <string.h>

#include "sim/cluster/brokers/controller_channel.h"
#include "sim/cluster/brokers/own_elector.h"
#include "sim/cluster/user_log.h"
#include "sim/cluster/world/clock.h"
#include "sim/cluster/world/node.h"

/* ---- its elector ---- */

static void say_note(struct world *world, const struct node *node, const struct elector_note *note)
{
    if (note->kind == ELECTOR_NOTE_OLD_SESSION) {
        world_emit(world, (struct record){.kind = RECORD_REGISTRATION_REFUSED,
                                          .node = node->state.id,
                                          .peer = note->broker});
        return;
    }
    world_emit(world, (struct record){.kind = RECORD_ELECTOR_NOTE,
                                      .node = node->state.id,
                                      .peer = note->broker,
                                      .index = note->partition,
                                      .value = note->reason,
                                      .detail = (uint8_t)note->kind});
}

static void say_decided(struct world *world, const struct node *node,
                        const struct metadata_command *command, uint64_t id)
{
    struct record record = {.kind = RECORD_PARTITION_DECIDED,
                            .node = node->state.id,
                            .value = id - COMMAND_FIRST + 1,
                            .detail = (uint8_t)command->reason};
    if (command->kind == METADATA_LEADER) {
        record.index = command->partition;
        record.peer = command->leader;
        world_emit(world, record);
    }
    for (uint32_t i = 0; i < command->change_count; i++) {
        if (!command->changes[i].sets_leader)
            continue;
        record.index = command->changes[i].partition;
        record.peer = command->changes[i].leader;
        world_emit(world, record);
    }
}

/* The command gets its number for good; Raft is given it as soon as this event is over. */
static void decide(struct world *world, struct node *node, const struct metadata_command *command)
{
    struct brokers *brokers = world->state.brokers;
    brokers->commands = make_room(brokers->commands, &brokers->command_room,
                                  brokers->command_count + 1, sizeof *brokers->commands);
    brokers->commands[brokers->command_count] = *command;
    uint64_t id = COMMAND_FIRST + brokers->command_count++;
    struct broker *broker = broker_of(world, node->state.id);
    if (!scenario_has_own_controller(world->state.scenario))
        say_decided(world, node, command, id);
    if (broker->dropped_index)
        return;
    size_t at = broker->decided_first + broker->decided_count++;
    broker->decided =
        make_room(broker->decided, &broker->decided_room, at + 1, sizeof *broker->decided);
    broker->decided[at] = broker->last_decided = id;
    broker_timer(world, node, BROKER_PROPOSE, max_u64(world->state.now_ns, broker->proposes_ns), 0);
}

static void arm_elector(struct world *world, struct node *node, uint64_t deadline_own_ns)
{
    struct broker *broker = broker_of(world, node->state.id);
    if (broker->deadline_own_ns == deadline_own_ns && deadline_own_ns != UINT64_MAX)
        return;
    broker->deadline_own_ns = deadline_own_ns;
    /* A timer that is still overdue keeps its place in the inbox of a resumed controller. */
    if (deadline_own_ns != UINT64_MAX && node->inbox_first < node->inbox_count &&
        deadline_own_ns <= clock_own(world, node) && controller_waiting_timer(world, node))
        return;
    broker->timer++;
    if (deadline_own_ns != UINT64_MAX)
        broker_timer(world, node, BROKER_ELECTOR, clock_when(world, node, deadline_own_ns),
                     broker->timer);
}

void broker_tell(struct world *world, struct node *node, struct elector_input input)
{
    struct brokers *brokers = world->state.brokers;
    struct elector_output *output = &brokers->output;
    elector_output_clear(output);
    input.now_ns = clock_own(world, node);
    brokers->rules->step(brokers->items[node->state.id].elector, &input, output);
    for (size_t at = 0; at < output->log_size; at += strlen(output->log + at) + 1)
        cluster_log(&world->state, node->state.id, output->log + at);
    if (output->failure)
        IN_OWN_SCOPE(cluster_user_code_failed(&world->state, node->state.id,
                                              str("%s's", node_name(&world->state, node->state.id)),
                                              str("elector %s", output->failure)));
    if (brokers->own)
        own_elector_answered(world, node, &input, output);
    for (uint32_t i = 0; i < output->note_count; i++)
        say_note(world, node, &output->notes[i]);
    for (uint32_t i = 0; i < output->command_count; i++)
        decide(world, node, &output->commands[i]);
    arm_elector(world, node, output->deadline_ns);
}

/* Its host gives Raft no proposal but at the leader: Raft itself would forward it. */
void broker_propose(struct world *world, struct node *node, uint64_t id)
{
    const struct metadata_command *command = &world->state.brokers->commands[id - COMMAND_FIRST];
    if (node->state.role != RAFT_LEADER) {
        broker_dropped(world, node, id);
        return;
    }
    world_emit(world, (struct record){.kind = RECORD_METADATA_PROPOSED,
                                      .node = node->state.id,
                                      .term = node->state.term,
                                      .index = id - COMMAND_FIRST + 1,
                                      .value = command->change_count,
                                      .detail = (uint8_t)command->reason});
    node_step(world, node, &(struct raft_input){.kind = RAFT_PROPOSE, .value = id});
}

/* On `dropped`, a user's elector discards its pending proposals, so that call waits until all
 * earlier commands are applied. Retries are delayed, or they could loop at one instant. */
static void tell_dropped_when_due(struct world *world, struct node *node)
{
    const uint64_t retry_ns = 10 * NS_PER_MS;
    struct broker *broker = broker_of(world, node->state.id);
    if (node->state.role == RAFT_LEADER && broker->metadata.applied < broker->dropped_index)
        return;
    broker->dropped_index = 0;
    broker->proposes_ns = world->state.now_ns + retry_ns;
    broker_tell(world, node, (struct elector_input){.kind = ELECTOR_DROPPED});
}

/* A controller's later commands build on the one that was dropped, so they are dropped with it. */
void broker_dropped(struct world *world, struct node *node, uint64_t command)
{
    struct broker *broker = broker_of(world, node->state.id);
    if (!is_metadata_command(command))
        return;
    controller_reject_requests(world, node);
    if (world->state.brokers->own) {
        broker->decided_count = 0;
        broker->dropped_index = node->state.view->last;
        tell_dropped_when_due(world, node);
        return;
    }
    broker_tell(world, node, (struct elector_input){.kind = ELECTOR_DROPPED, .command = command});
    while (world->state.brokers->rules->epochs && broker->decided_count > 0)
        broker_tell(
            world, node,
            (struct elector_input){
                .kind = ELECTOR_DROPPED,
                .command = broker->decided[broker->decided_first + --broker->decided_count]});
}

void broker_role(struct world *world, struct node *node)
{
    struct broker *broker = broker_of(world, node->state.id);
    bool leads = node->state.role == RAFT_LEADER;
    uint32_t leader = leads ? node->state.id : node->lead;
    if (broker->role_leads == leads && broker->role_leader == leader &&
        broker->role_term == node->state.term)
        return;
    bool another = leader && leader != broker->role_leader;
    broker->role_leads = leads;
    broker->role_leader = leader;
    broker->role_term = node->state.term;
    broker->role_index = leads ? node->state.view->last : 0;
    controller_reject_requests(world, node);
    if (world->state.brokers->own) /* it discards its pending proposals now */
        broker->decided_count = broker->dropped_index = 0;
    broker_tell(world, node,
                (struct elector_input){.kind = ELECTOR_ROLE,
                                       .leads = leads,
                                       .leader = leader,
                                       .term = node->state.term,
                                       .applied = broker->role_index});
    channels_on_new_leader(world, node);
    if (another && world->state.brokers->rules->liveness == ELECTOR_BY_HEARTBEAT &&
        !world->state.brokers->is_kafka)
        lifecycle_beat_now(world, node);
}

/* ---- metadata ---- */

struct application {
    struct world *world;
    struct node *node;
    bool first; /* no node has applied this entry before */
    enum metadata_reason reason;
    struct metadata_outcome *outcome; /* that is being written down; or NULL */
    uint64_t id;                      /* of the command */
    uint32_t position;                /* among its changes, for a user's elector */
};

/* A broker that applies metadata. */
struct holder {
    const struct brokers *brokers;
    const uint8_t *positions;
    struct replica_list *touched;
};

static inline struct holder holder_of(const struct world *world, uint32_t id)
{
    struct broker *broker = broker_of(world, id);
    return (struct holder){world->state.brokers, broker->positions, &broker->touched};
}

static inline void touch(void *context, uint32_t partition)
{
    const struct holder *holder = context;
    if (!holder->positions[partition])
        return;
    replica_list_add(holder->touched,
                     replica_at(holder->brokers, partition, holder->positions[partition] - 1u));
}

/* Each change of a user's elector has its own reason. Changes are applied in order. */
static void take_own_reason(struct application *application, uint32_t partition,
                            const struct metadata_partition *before)
{
    const struct brokers *brokers = application->world->state.brokers;
    const struct metadata_change *changes =
        brokers->commands[application->id - COMMAND_FIRST].changes;
    while (changes[application->position].partition != partition ||
           changes[application->position].expected_epoch != before->partition_epoch)
        application->position++;
    application->reason =
        own_elector_get_change_reason(brokers->own, application->id, application->position++);
}

static void note_change(void *context, uint32_t partition, const struct metadata_partition *before)
{
    struct application *application = context;
    struct world *world = application->world;
    uint32_t id = application->node->state.id;
    const struct metadata_partition *now = partition_known(world, id, partition);
    bool was_broken = world->state.stream->judge.broken;
    if (world->state.brokers->own && world->state.brokers->rules->epochs)
        take_own_reason(application, partition, before);
    if (application->first)
        world_emit(world, (struct record){.kind = RECORD_PARTITION_CHANGED,
                                          .node = id,
                                          .peer = now->leader,
                                          .term = now->leader_epoch,
                                          .index = partition,
                                          .value = now->partition_epoch,
                                          .detail = (uint8_t)application->reason});
    if (world->state.brokers->own)
        own_elector_quote_if_violated(world, was_broken, application->id, partition);
    if (application->outcome)
        application->outcome->written[application->outcome->count++] =
            (struct metadata_written){partition, *now};
    struct holder holder = holder_of(world, id);
    touch(&holder, partition);
}

static void say_fence(struct world *world, const struct node *node,
                      const struct metadata_command *command)
{
    enum record_kind kind =
        command->kind == METADATA_FENCE ? RECORD_BROKER_FENCED : RECORD_BROKER_UNFENCED;
    if (command->kind == METADATA_FENCE || command->kind == METADATA_UNFENCE)
        world_emit(world, (struct record){.kind = (uint8_t)kind,
                                          .node = node->state.id,
                                          .peer = command->broker});
}

static struct metadata_command *command_of(const struct brokers *brokers, uint64_t id)
{
    return is_metadata_command(id) ? &brokers->commands[id - COMMAND_FIRST] : NULL;
}

/* The first node to apply a command works out its changes and keeps the outcome for the others.
 * Not inlined, which keeps apply_entry short. */
__attribute__((noinline)) static void work_out(struct world *world, struct node *node,
                                               struct logged_command entry,
                                               struct metadata_command *command)
{
    struct brokers *brokers = world->state.brokers;
    struct metadata *metadata = &broker_of(world, node->state.id)->metadata;
    struct application application = {world, node, entry.index > brokers->applied,
                                      command ? command->reason : METADATA_INITIAL, .id = entry.id};
    if (brokers->own && brokers->own->views[node->state.id].in_flight == entry.id)
        brokers->own->views[node->state.id].has_landed = true;
    if (application.first)
        brokers->applied = entry.index;
    if (application.first && is_metadata_command(entry.id)) {
        brokers->logged = make_room(brokers->logged, &brokers->logged_room,
                                    brokers->logged_count + 1, sizeof *brokers->logged);
        brokers->logged[brokers->logged_count++] = entry;
    }
    if (command && application.first)
        say_fence(world, node, command);
    if (command && command->change_count > 0 && !command->outcome) {
        application.outcome = command->outcome = allocate(
            1, sizeof *command->outcome + command->change_count * sizeof(struct metadata_written));
        application.outcome->from = metadata->digest;
    }
    metadata_apply(metadata, command, entry.index, note_change, &application);
    if (application.outcome)
        application.outcome->to = metadata->digest;
}

/* A leader does not copy an outcome, because a user's elector must learn that its command has been
 * applied. */
static inline void apply_entry(struct world *world, struct node *node, struct logged_command entry,
                               bool discarded)
{
    const struct brokers *brokers = world->state.brokers;
    struct broker *broker = broker_of(world, node->state.id);
    struct holder holder = holder_of(world, node->state.id);
    struct metadata_command *command = discarded ? NULL : command_of(brokers, entry.id);
    bool repeated = command && entry.index <= brokers->applied && node->state.role != RAFT_LEADER &&
                    metadata_repeat(&broker->metadata, command, entry.index, touch, &holder);
    if (!repeated)
        work_out(world, node, entry, command);
    if (is_metadata_command(entry.id))
        broker->last_applied = entry.id;
}

/* Loads the snapshot that stands for the entries up to `last`, which some node has applied. */
static void restore_snapshot(struct world *world, struct node *node, uint64_t from, uint64_t last)
{
    const struct brokers *brokers = world->state.brokers;
    struct metadata *metadata = &broker_of(world, node->state.id)->metadata;
    size_t i = brokers->logged_count;
    while (i > 0 && brokers->logged[i - 1].index > from)
        i--;
    for (; i < brokers->logged_count && brokers->logged[i].index <= last; i++)
        apply_entry(world, node, brokers->logged[i], false);
    if (metadata->applied < last)
        metadata_apply(metadata, NULL, last, NULL, NULL);
}

/* A broker that is registered as it now runs, or fenced, leads what it may and nothing else. */
static void see_own_state(struct world *world, struct node *node)
{
    const struct replica_list *held = &broker_of(world, node->state.id)->held;
    for (size_t i = 0; i < held->count; i++)
        if (partition_known(world, node->state.id, held->items[i]->partition)->assigned)
            replica_follow_metadata(world, node, held->items[i]);
}

/* A fenced broker must have left its ISRs by now, so a rule that breaks blames the last fence. */
static void say_applied(struct world *world, const struct node *node, uint64_t from, uint64_t to)
{
    const struct brokers *brokers = world->state.brokers;
    bool was_broken = world->state.stream->judge.broken;
    world_emit(world, (struct record){
                          .kind = RECORD_METADATA_APPLIED, .node = node->state.id, .index = to});
    if (!brokers->own || was_broken || !world->state.stream->judge.broken)
        return;
    for (size_t i = brokers->logged_count; i-- > 0 && brokers->logged[i].index > from;)
        if (command_of(brokers, brokers->logged[i].id)->kind == METADATA_FENCE) {
            own_elector_quote_if_violated(world, was_broken, brokers->logged[i].id, ELECTOR_ALL);
            return;
        }
}

/* What a broker does follows from the state at the end of what is applied at once: a broker that
 * reads its log again after a restart does not live through old epochs. */
void broker_apply(struct world *world, struct node *node, uint64_t from, uint64_t to,
                  bool discarded)
{
    struct broker *broker = broker_of(world, node->state.id);
    struct metadata_broker before = broker->metadata.brokers[node->state.id];
    uint64_t compacted = min_u64(node->state.view->first - 1, to);
    broker->touched.count = 0;
    if (from < compacted)
        restore_snapshot(world, node, from, compacted);
    for (uint64_t index = max_u64(from, compacted) + 1; index <= to; index++) {
        struct logged_command entry = {index, node_entry(&node->state, index).id};
        apply_entry(world, node, entry, discarded);
    }
    say_applied(world, node, from, to);
    const struct metadata_broker *now = &broker->metadata.brokers[node->state.id];
    broker->knows_any |= broker->touched.count > 0;
    if (broker->knows_any && (now->epoch != before.epoch || now->fenced != before.fenced))
        see_own_state(world, node);
    else
        for (size_t i = 0; i < broker->touched.count; i++)
            replica_follow_metadata(world, node, broker->touched.items[i]);
    fetch_update_fetchers(world, node);
    if (now->epoch != before.epoch && now->incarnation == node->state.incarnation)
        lifecycle_beat_now(world, node);
    broker_tell(world, node, (struct elector_input){.kind = ELECTOR_APPLIED});
    if (broker->dropped_index)
        tell_dropped_when_due(world, node);
    controller_send_replies(world, node);
}
