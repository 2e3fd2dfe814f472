#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/witness.h"

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    const struct history_fault *fault = &witness_of(cluster)->last;
    const struct call *call = witness_call(cluster, record);
    if (fault->disagrees)
        cluster_break(
            cluster, invariant_reads_agree.name, record->peer, 0,
            "%s answered client %u with %u command%s, in another order than an earlier answer: "
            "they part at %u",
            node_name(cluster, record->peer), call->client, fault->shown,
            fault->shown == 1 ? "" : "s", fault->wanted);
}

const struct invariant invariant_reads_agree = {
    .name = "reads-agree",
    .help = "all responses show commands in the same order: given any two, one is a prefix of the "
            "other",
    .source = "Raft paper, section 5.4.3: state machine safety",
    .of_reads = true,
    .needs = KNOWS_ANSWERS,
    .kinds = KINDS(RECORD_ANSWERED),
    .observe = observe,
};
