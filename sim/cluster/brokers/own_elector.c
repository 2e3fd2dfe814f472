#include "sim/cluster/brokers/own_elector.h"

#include <string.h>

#include "sim/cluster/brokers/parts.h"

/* Allocates the state that tracks a user-supplied elector, with one view for each node. */
struct own_elector *own_elector_new(uint32_t node_count)
{
    struct own_elector *own = allocate(1, sizeof *own);
    own->views = allocate(node_count + 1, sizeof *own->views);
    own->node_count = node_count;
    return own;
}

/* Clears what the previous run stored about each command: the call to the elector that produced the
 * command, which failure reports quote, and the inferred reasons for its partition changes. */
void own_elector_forget_run(struct own_elector *own)
{
    own->origin_count = own->reason_count = 0;
    text_clear(&own->calls);
}

void own_elector_free(struct own_elector *own)
{
    for (uint32_t id = 1; id <= own->node_count; id++)
        view_close(&own->views[id]);
    deallocate(own->views);
    deallocate(own->origins);
    deallocate(own->reasons);
    text_close(&own->calls);
    deallocate(own);
}

/* ---- quoting the elector in failure reports ---- */

/* If the first violation has just occurred, saves this elector call and answer for the failure
 * report. */
static void save_call_if_first_violation(const struct world *world, bool was_broken,
                                         const struct exchange_source *source)
{
    if (!was_broken && world->state.stream->judge.broken)
        world->state.stream->blamed = exchange_describe(&world->state, source);
}

void own_elector_quote_if_violated(const struct world *world, bool was_broken, uint64_t id,
                                   uint32_t partition)
{
    const struct brokers *brokers = world->state.brokers;
    const struct command_origin *origin = &brokers->own->origins[id - COMMAND_FIRST];
    if (partition == ELECTOR_ALL && origin->void_change.exists)
        partition = origin->void_change.partition;
    save_call_if_first_violation(
        world, was_broken,
        &(struct exchange_source){origin->at_ns, origin->node,
                                  brokers->own->calls.data + origin->call,
                                  .command = &brokers->commands[id - COMMAND_FIRST],
                                  .partition = partition, .void_change = origin->void_change});
}

/* Emits the trace event so that the safety rules check it. If that causes the run's first
 * violation, the failure report quotes the call that the elector has just answered. A rule that
 * reports a missed deadline may instead have chosen the call at which that deadline began. */
static void emit_to_rules(struct world *world, struct record record)
{
    const struct exchange_source *source = &world->state.brokers->own->source;
    bool was_broken = world->state.stream->judge.broken;
    record.node = source->node;
    world_emit(world, record);
    save_call_if_first_violation(world, was_broken || world->state.stream->blamed.node, source);
}

/* ---- reasons: inferred here, so that an elector cannot justify its own commands ---- */

static enum metadata_reason infer_command_reason(const struct controller_view *view,
                                                 const struct metadata_command *command)
{
    if (command->kind == METADATA_FENCE)
        return view_session_of(view, command->broker).stops ? METADATA_SHUTDOWN : METADATA_FENCED;
    return command->kind == METADATA_REGISTER  ? METADATA_REGISTERED
           : command->kind == METADATA_UNFENCE ? METADATA_UNFENCED
                                               : METADATA_ISR_KEPT;
}

/* Infers why the elector changes this partition. The metadata in `view` must already include the
 * command's fencing, unfencing or registration of a broker, but not yet `change`. */
static enum metadata_reason infer_change_reason(const struct controller_view *view,
                                                const struct metadata_command *command,
                                                const struct metadata_change *change)
{
    const struct metadata_layout *layout = view->applied->layout;
    const struct metadata_partition *is = &view->intended.partitions[change->partition];
    const struct view_partition *requests = &view->partitions[change->partition];
    if (!is->assigned)
        return METADATA_INITIAL;
    if (change->leader && !(metadata_bit(layout, change->partition, change->leader) & is->isr)) {
        if (metadata_topic(layout, change->partition)->unclean)
            return METADATA_UNCLEAN;
        if (view_is_permit_valid(view, requests->unclean))
            return METADATA_FORCED;
    }
    bool affects_broker =
        command->kind != METADATA_CHANGE &&
        metadata_bit(layout, change->partition, command->broker) & (is->isr | change->isr);
    if (affects_broker)
        return infer_command_reason(view, command);
    if (change->leader == is->leader)
        return change->isr & ~is->isr   ? METADATA_ISR_EXPAND
               : change->isr == is->isr ? METADATA_ISR_KEPT
                                        : METADATA_ISR_SHRINK;
    if (!is->leader)
        return METADATA_NO_LEADER;
    if (!view_is_unfenced(view, is->leader) || view_allows_fencing(view, is->leader))
        return view_session_of(view, is->leader).stops ? METADATA_SHUTDOWN : METADATA_FENCED;
    if (view_is_permit_valid(view, requests->preferred))
        return METADATA_MANUAL;
    return view->options->rebalance_ns ? METADATA_PREFERRED : METADATA_TIMEOUT;
}

/* Infers why an elector without sessions writes a field of the partition. */
static enum metadata_reason infer_write_reason(const struct controller_view *view,
                                               const struct elector_input *input,
                                               uint32_t partition)
{
    if (input->kind == ELECTOR_ELECT)
        return input->unclean ? METADATA_FORCED : METADATA_MANUAL;
    if (!view->applied->partitions[partition].leader)
        return METADATA_INITIAL;
    return view->liveness == ELECTOR_BY_STREAM ? METADATA_STREAM : METADATA_TIMEOUT;
}

enum metadata_reason own_elector_get_change_reason(const struct own_elector *own, uint64_t id,
                                                   uint32_t position)
{
    return own->reasons[own->origins[id - COMMAND_FIRST].reasons + position];
}

/* ---- an answer ---- */

/* Stores the reason for one partition change, and passes the change to the safety rules. Reports an
 * election if the leader changes or the partition is first assigned. A new epoch alone is not an
 * election. */
static void record_and_check_change(struct world *world, const struct metadata_command *command,
                                    const struct metadata_change *change)
{
    struct own_elector *own = world->state.brokers->own;
    struct controller_view *view = &own->views[own->source.node];
    enum metadata_reason reason = infer_change_reason(view, command, change);
    own->reasons = make_room(own->reasons, &own->reason_room, own->reason_count + 1, 1);
    own->reasons[own->reason_count++] = (uint8_t)reason;
    own->before = view->intended.partitions[change->partition];
    own->source.partition = change->partition;
    struct void_change *first_void = &own->origins[own->origin_count - 1].void_change;
    if (change->expected_epoch != own->before.partition_epoch && !first_void->exists)
        *first_void = (struct void_change){true, change->partition, own->before.partition_epoch};
    if (view->active && view_apply_change(view, change))
        emit_to_rules(world, (struct record){.kind = RECORD_ELECTOR_CHANGE,
                                             .peer = change->leader,
                                             .index = change->partition});
    if (change->leader != own->before.leader || !own->before.assigned)
        world_emit(world, (struct record){.kind = RECORD_PARTITION_DECIDED,
                                          .node = own->source.node,
                                          .peer = change->leader,
                                          .index = change->partition,
                                          .value = own->origin_count,
                                          .detail = (uint8_t)reason});
}

/* Passes a command of an elector without sessions to the safety rules, as a partition change. */
static void check_write(struct world *world, const struct metadata_command *command)
{
    struct own_elector *own = world->state.brokers->own;
    struct controller_view *view = &own->views[own->source.node];
    const struct metadata_partition *is = &view->intended.partitions[command->partition];
    own->before = *is;
    view_apply_write(view, command);
    emit_to_rules(world, (struct record){.kind = RECORD_ELECTOR_CHANGE,
                                         .peer = is->leader,
                                         .index = command->partition});
}

/* Stores a command's origin and inferred reason, passes the command and its changes to the safety
 * rules, and applies them to an active controller's view. `call` is the call's offset in
 * own->calls. */
static void record_and_check_command(struct world *world, struct metadata_command *command,
                                     size_t call)
{
    struct own_elector *own = world->state.brokers->own;
    struct controller_view *view = &own->views[own->source.node];
    size_t reasons = own->reason_count;
    own->origins =
        make_room(own->origins, &own->origin_room, own->origin_count + 1, sizeof *own->origins);
    own->origins[own->origin_count++] =
        (struct command_origin){own->source.at_ns, own->source.node, call, .reasons = reasons};
    own->source.command = command;
    own->source.partition = ELECTOR_ALL;
    command->reason = view_has_sessions(view)
                          ? infer_command_reason(view, command)
                          : infer_write_reason(view, own->input, command->partition);
    emit_to_rules(world, (struct record){.kind = view->leads ? RECORD_ELECTOR_COMMAND
                                                             : RECORD_ELECTOR_REFUSED,
                                         .peer = command->broker,
                                         .value = own->origin_count});
    if (view->active) {
        view->in_flight = COMMAND_FIRST + own->origin_count - 1;
        if (view_has_sessions(view))
            view_apply_broker_state(view, command);
        else
            check_write(world, command);
    }
    for (uint32_t i = 0; i < command->change_count; i++)
        record_and_check_change(world, command, &command->changes[i]);
    if (command->kind == METADATA_CHANGE && command->change_count)
        command->reason = own->reasons[reasons];
}

void own_elector_answered(struct world *world, struct node *node, const struct elector_input *input,
                          struct elector_output *output)
{
    struct brokers *brokers = world->state.brokers;
    struct own_elector *own = brokers->own;
    struct controller_view *view = &own->views[node->state.id];
    size_t call = own->calls.count;
    must(own->origin_count == brokers->command_count);
    if (input->kind == ELECTOR_START)
        view_reset(view, &brokers->items[node->state.id].metadata, &brokers->options,
                   brokers->rules->liveness, node->state.id);
    if (!output->answer) /* the elector's program has failed */
        return;
    view_receive(view, input);
    view->wake_ns = output->deadline_ns;
    own->input = input;
    own->source =
        (struct exchange_source){world->state.now_ns, node->state.id, output->call,
                                 .answer = output->answer, .answer_size = output->answer_size};
    if (output->command_count)
        text_bytes(&own->calls, output->call, strlen(output->call) + 1);
    for (uint32_t i = 0; i < output->command_count; i++)
        record_and_check_command(world, &output->commands[i], call);
    own->source.command = NULL;
    for (size_t i = brokers->command_count;
         i < own->origin_count && !own->source.void_change.exists; i++)
        own->source.void_change = own->origins[i].void_change;
    if (view->active)
        emit_to_rules(world, (struct record){.kind = RECORD_ELECTOR_ANSWERED});
}
