#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/witness.h"

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    const struct history_fault *fault = &witness_of(cluster)->last;
    const struct call *call = witness_call(cluster, record);
    const struct client_plan *plan = witness_plan(cluster, call);
    if (fault->stale && plan->read.consistency == CONSISTENCY_LINEARIZABLE)
        cluster_break(
            cluster, invariant_read_never_stale.name, record->peer, 0,
            "%s answered client %u with %u command%s; %u had been shown before the read was sent",
            node_name(cluster, record->peer), call->client, fault->shown,
            fault->shown == 1 ? "" : "s", fault->wanted);
}

const struct invariant invariant_read_never_stale = {
    .name = "read-never-stale",
    .help =
        "a linearizable read includes everything that any client had seen before the read was sent",
    .source = "Raft thesis, section 6.4",
    .of_reads = true,
    .needs = KNOWS_ANSWERS,
    .kinds = KINDS(RECORD_ANSWERED),
    .observe = observe,
};
