#include "sim/observe/judge/contract.h"

static bool is_due(const struct controller_view *view, uint32_t partition)
{
    const struct metadata_partition *is = &view->intended.partitions[partition];
    const struct view_isr_request *latest = view->partitions[partition].requests;
    return latest->isr && latest->broker == is->leader &&
           latest->partition_epoch == is->partition_epoch &&
           !(latest->isr & ~view_healthy_replicas(view, partition));
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    const struct controller_view *view = view_of(cluster, record);
    const struct elector_input *input = own_elector_of(cluster)->input;
    for (uint32_t i = 0; i < view->applied->layout->partition_count; i++) {
        const struct metadata_partition *is = &view->intended.partitions[i];
        bool asks = input->kind == ELECTOR_ALTER_ISR && input->partition == i;
        const struct duty *duty = duty_overdue(
            state, cluster, record, (struct demand){i, is_due(view, i), asks, is->partition_epoch});
        if (duty && asks)
            duty_break(cluster, &invariant_isr_request_granted, duty,
                       "the leader of %s requests to %s its ISR of %u (min_insync is %u), but no "
                       "change in partition epoch "
                       "%u was proposed",
                       contract_partition(cluster, i).text,
                       input->isr == is->isr   ? "confirm"
                       : input->isr & ~is->isr ? "expand"
                                               : "shrink",
                       metadata_count(is->isr),
                       metadata_topic(view->applied->layout, i)->min_insync, is->partition_epoch);
    }
}

const struct invariant invariant_isr_request_granted = {
    .name = "isr-request-granted",
    .help = "a leader's current request for an ISR of unfenced brokers is granted",
    CONTRACT_RULE,
    .kinds = KINDS(RECORD_ELECTOR_ANSWERED),
    .observe = observe,
    .state_size = sizeof(struct duties),
    .open = duties_open,
    .close = duties_close,
};
