#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/witness.h"

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    const struct history_fault *fault = &witness_of(cluster)->last;
    const struct call *call = witness_call(cluster, record);
    const struct client_plan *plan = witness_plan(cluster, call);
    if (fault->went_back && plan->read.consistency != CONSISTENCY_EVENTUAL)
        cluster_break(cluster, invariant_read_never_back.name, record->peer, 0,
                      "%s answered client %u with %u command%s, which had read %u before",
                      node_name(cluster, record->peer), call->client, fault->shown,
                      fault->shown == 1 ? "" : "s",
                      history_call_at(&witness_of(cluster)->history, record->value)->own_read);
}

const struct invariant invariant_read_never_back = {
    .name = "read-never-back",
    .help = "a read never returns older state than the same client's earlier reads, unless it asks "
            "for eventual consistency",
    .source = "Terry et al. 1994, Session guarantees: monotonic reads",
    .of_reads = true,
    .needs = KNOWS_ANSWERS,
    .kinds = KINDS(RECORD_ANSWERED),
    .observe = observe,
};
