/* A partition's leader asks for another ISR: validateAlterPartitionData of Kafka. */
#include "raft/electors/controller.h"

/* Returns true if the request names a broker's process that is not the registered one (KIP-903).
 * A broker that has restarted since the leader saw it catch up may have lost those records. */
static bool names_stale_process(const struct metadata *ahead, const struct elector_input *input)
{
    if (!input->isr_incarnations)
        return false;
    for (uint16_t left = input->isr; left; left &= (uint16_t)(left - 1)) {
        uint32_t position = (uint32_t)__builtin_ctz(left);
        uint32_t broker = metadata_replica(ahead->layout, input->partition, position);
        uint32_t named = input->isr_incarnations[position];
        if (named && named != ahead->brokers[broker].incarnation)
            return true;
    }
    return false;
}

static bool is_valid(const struct controller *controller, const struct elector_input *input)
{
    const struct metadata *ahead = &controller->ahead;
    const struct metadata_partition *is = &ahead->partitions[input->partition];
    uint16_t asker = metadata_bit(ahead->layout, input->partition, input->broker);
    if (controller->stuck || is->leader != input->broker)
        return false;
    if (is->leader_epoch != input->leader_epoch || is->partition_epoch != input->partition_epoch)
        return false;
    return (input->isr & asker) && !(input->isr & ~controller_live(controller, input->partition)) &&
           !names_stale_process(ahead, input);
}

/* Whoever asks has recovered; neither growing nor shrinking starts a leader epoch (3.6-IV0). An ask
 * for the present ISR is written too: it voids those sent before, which may still be on their way.
 */
void controller_on_alter_isr(struct controller *controller)
{
    const struct elector_input *input = controller->input;
    const struct metadata_partition *is =
        &controller->config.metadata->partitions[input->partition];
    bool valid = controller->active && is_valid(controller, input);
    if (valid)
        is = &controller->ahead.partitions[input->partition];
    enum metadata_reason reason = input->isr & ~is->isr ? METADATA_ISR_EXPAND : METADATA_ISR_SHRINK;
    if (valid && is->isr == input->isr && !is->recovering)
        reason = METADATA_ISR_KEPT;
    if (!valid) {
        controller_note(controller, (struct elector_note){.kind = ELECTOR_NOTE_ISR_REFUSED,
                                                          .reason = reason,
                                                          .partition = input->partition,
                                                          .broker = input->broker});
        return;
    }
    struct draft draft = {0};
    struct choice choice = {.partition = input->partition, .isr = input->isr};
    controller_choose(controller, &choice);
    choice.change.recovering = false;
    if (choice.change.reassigned)
        reason = METADATA_REASSIGNED;
    controller_add(&draft, choice.change);
    controller_propose(
        controller, (struct metadata_command){.kind = METADATA_CHANGE, .reason = reason}, &draft);
}
