#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/witness.h"

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    const struct history_fault *fault = &witness_of(cluster)->last;
    const struct call *call = witness_call(cluster, record);
    const struct client_plan *plan = witness_plan(cluster, call);
    if (fault->forgot_own && plan->read.consistency != CONSISTENCY_EVENTUAL)
        cluster_break(cluster, invariant_read_your_writes.name, record->peer, 0,
                      "%s answered client %u with %u command%s, without its own that was "
                      "acknowledged at place %u",
                      node_name(cluster, record->peer), call->client, fault->shown,
                      fault->shown == 1 ? "" : "s",
                      history_call_at(&witness_of(cluster)->history, record->value)->own_written);
}

const struct invariant invariant_read_your_writes = {
    .name = "read-your-writes",
    .help = "a read includes all of the client's own previously acknowledged commands, unless it "
            "asks for eventual consistency",
    .source = "Terry et al. 1994, Session guarantees",
    .of_reads = true,
    .needs = KNOWS_ANSWERS,
    .kinds = KINDS(RECORD_ANSWERED),
    .observe = observe,
};
