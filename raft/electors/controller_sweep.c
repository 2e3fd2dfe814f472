/* What concerns many partitions: ReplicationControlManager of Kafka. */
#include "raft/electors/controller.h"

/* Unclean elections have a command of their own, so that they can be seen. */
struct sweep {
    struct controller *controller;
    enum metadata_reason reason;
    struct draft clean, unclean;
};

static void flush(struct sweep *sweep, struct draft *draft, enum metadata_reason reason)
{
    if (draft->count)
        controller_propose(sweep->controller,
                           (struct metadata_command){.kind = METADATA_CHANGE, .reason = reason},
                           draft);
}

static void add(struct sweep *sweep, const struct choice *choice)
{
    controller_add(choice->unclean ? &sweep->unclean : &sweep->clean, choice->change);
    if (!choice->change.leader && choice->change.sets_leader)
        controller_note(sweep->controller, (struct elector_note){.kind = ELECTOR_NOTE_NO_CANDIDATE,
                                                                 .reason = sweep->reason,
                                                                 .partition = choice->partition});
}

static void flush_unclean(struct sweep *sweep)
{
    flush(sweep, &sweep->unclean,
          sweep->reason == METADATA_MANUAL ? METADATA_FORCED : METADATA_UNCLEAN);
}

/* For commands that may be split. */
static void add_and_flush(struct sweep *sweep, const struct choice *choice)
{
    add(sweep, choice);
    if (sweep->clean.count == CONTROLLER_CHANGES_MAX)
        flush(sweep, &sweep->clean, sweep->reason);
    if (sweep->unclean.count == CONTROLLER_CHANGES_MAX)
        flush_unclean(sweep);
}

static void flush_all(struct sweep *sweep)
{
    flush(sweep, &sweep->clean, sweep->reason);
    flush_unclean(sweep);
}

void controller_leave(struct controller *controller, struct metadata_command command, bool lost)
{
    const struct metadata *ahead = &controller->ahead;
    struct sweep sweep = {.controller = controller, .reason = command.reason};
    controller->live[command.broker] = false;
    bool any_assigned = controller->unassigned < ahead->layout->partition_count;
    for (uint32_t i = 0; any_assigned && i < ahead->layout->partition_count; i++) {
        const struct metadata_partition *is = &ahead->partitions[i];
        uint16_t bit = metadata_bit(ahead->layout, i, command.broker);
        if (!is->assigned || !((is->isr | (lost ? is->elr : 0)) & bit))
            continue;
        struct choice choice = {
            .partition = i, .isr = (uint16_t)(is->isr & ~bit), .lost = lost ? bit : 0};
        if (controller_choose(controller, &choice))
            add(&sweep, &choice);
    }
    if (command.kind == METADATA_FENCE)
        controller_propose(controller, command, &sweep.clean);
    flush_all(&sweep);
}

/* handleBrokerUnfenced: the broker joins no ISR and takes nothing back. */
void controller_return(struct controller *controller, uint32_t broker)
{
    const struct metadata *ahead = &controller->ahead;
    struct sweep sweep = {.controller = controller, .reason = METADATA_UNFENCED};
    controller->live[broker] = true;
    for (uint32_t i = 0; controller->leaderless && i < ahead->layout->partition_count; i++) {
        const struct metadata_partition *is = &ahead->partitions[i];
        struct choice choice = {.partition = i, .isr = is->isr};
        if (is->assigned && !is->leader && controller_choose(controller, &choice))
            add(&sweep, &choice);
    }
    controller_propose(controller,
                       (struct metadata_command){
                           .kind = METADATA_UNFENCE, .reason = METADATA_UNFENCED, .broker = broker},
                       &sweep.clean);
    flush_all(&sweep);
    controller_begin(controller);
}

void controller_mend(struct controller *controller)
{
    const struct metadata *ahead = &controller->ahead;
    struct sweep sweep = {.controller = controller, .reason = METADATA_FENCED};
    for (uint32_t i = 0; i < ahead->layout->partition_count; i++) {
        const struct metadata_partition *is = &ahead->partitions[i];
        uint16_t isr = is->isr & controller_live(controller, i);
        if (!is->assigned || (is->leader && isr == is->isr))
            continue;
        /* A reassignment can add live replicas to a leaderless partition. Kafka leaves their
         * unclean election to the periodic check. */
        struct choice choice = {
            .partition = i, .isr = isr, .defers_unclean = !is->leader && is->adding};
        if (controller_choose(controller, &choice))
            add_and_flush(&sweep, &choice);
    }
    flush_all(&sweep);
}

static bool all_there(const struct controller *controller, const struct metadata_topic *topic)
{
    const struct metadata *ahead = &controller->ahead;
    for (uint32_t i = topic->first; i < topic->first + topic->count; i++)
        if (!ahead->partitions[i].assigned &&
            controller_live(controller, i) != metadata_all(ahead->layout, i))
            return false;
    return true;
}

static void begin_topic(struct controller *controller, const struct metadata_topic *topic)
{
    const struct metadata *ahead = &controller->ahead;
    struct sweep sweep = {.controller = controller, .reason = METADATA_INITIAL};
    for (uint32_t i = topic->first; i < topic->first + topic->count; i++) {
        uint16_t live = controller_live(controller, i);
        if (ahead->partitions[i].assigned || !live)
            continue;
        struct choice choice = {.partition = i};
        choice.change = (struct metadata_change){
            .partition = i,
            .leader = (uint16_t)metadata_first(ahead->layout, i, 0, live),
            .isr = live,
            .sets_leader = true,
        };
        add_and_flush(&sweep, &choice);
    }
    flush_all(&sweep);
}

void controller_begin(struct controller *controller)
{
    const struct metadata_layout *layout = controller->ahead.layout;
    for (uint32_t i = 0; controller->unassigned && i < layout->topic_count; i++)
        if (controller->late || all_there(controller, &layout->topics[i]))
            begin_topic(controller, &layout->topics[i]);
}

void controller_prefer(struct controller *controller)
{
    const struct metadata *ahead = &controller->ahead;
    struct sweep sweep = {.controller = controller, .reason = METADATA_PREFERRED};
    controller->prefer_due_ns = CONTROLLER_NEVER;
    for (uint32_t i = 0; i < ahead->layout->partition_count; i++) {
        const struct metadata_partition *is = &ahead->partitions[i];
        struct choice choice = {
            .partition = i, .isr = is->isr, .prefers = true, .defers_unclean = true};
        if (!controller_is_imbalanced(controller, i, is) || !controller_choose(controller, &choice))
            continue;
        if (sweep.clean.count == CONTROLLER_CHANGES_MAX) {
            controller->prefer_due_ns = controller->input->now_ns + CONTROLLER_AGAIN_NS;
            break;
        }
        add(&sweep, &choice);
    }
    controller->preferring = sweep.clean.count > 0;
    flush_all(&sweep);
}

void controller_elect_unclean(struct controller *controller)
{
    const struct metadata *ahead = &controller->ahead;
    struct sweep sweep = {.controller = controller, .reason = METADATA_UNCLEAN};
    controller->unclean_due_ns = CONTROLLER_NEVER;
    for (uint32_t i = 0; controller->leaderless && i < ahead->layout->partition_count; i++) {
        const struct metadata_partition *is = &ahead->partitions[i];
        struct choice choice = {.partition = i, .isr = is->isr};
        if (is->assigned && !is->leader && metadata_topic(ahead->layout, i)->unclean &&
            controller_choose(controller, &choice))
            add_and_flush(&sweep, &choice);
    }
    flush_all(&sweep);
}

void controller_elect(struct controller *controller)
{
    const struct elector_input *input = controller->input;
    const struct metadata_partition *is = &controller->ahead.partitions[input->partition];
    struct sweep sweep = {.controller = controller, .reason = METADATA_MANUAL};
    struct choice choice = {.partition = input->partition,
                            .isr = is->isr,
                            .prefers = input->prefers,
                            .forced = input->unclean && !is->leader,
                            .defers_unclean = true};
    if (is->leader &&
        !(input->prefers && controller_is_imbalanced(controller, input->partition, is)))
        return; /* ELECTION_NOT_NEEDED */
    if (is->assigned && controller_choose(controller, &choice))
        add(&sweep, &choice);
    else if (!is->leader)
        controller_note(controller, (struct elector_note){.kind = ELECTOR_NOTE_NO_CANDIDATE,
                                                          .reason = METADATA_MANUAL,
                                                          .partition = input->partition});
    flush_all(&sweep);
}

/* An operator's tool repeats what was not answered: what is under way already stays so. */
void controller_reassign(struct controller *controller)
{
    const struct elector_input *input = controller->input;
    const struct metadata_partition *is = &controller->ahead.partitions[input->partition];
    struct sweep sweep = {.controller = controller, .reason = METADATA_REASSIGNED};
    struct choice choice = {.partition = input->partition,
                            .isr = is->isr,
                            .reassignment = input->reassignment,
                            .defers_unclean = true};
    if (!is->assigned || is->reassignment == input->reassignment)
        return;
    bool changes = controller_choose(controller, &choice);
    must(changes);
    add(&sweep, &choice);
    flush_all(&sweep);
}
