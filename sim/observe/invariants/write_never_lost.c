#include "sim/observe/judge/observer.h"
#include "sim/observe/judge/witness.h"

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    (void)state;
    const struct history_fault *fault = &witness_of(cluster)->last;
    const struct call *call = witness_call(cluster, record);
    if (fault->lost)
        cluster_break(
            cluster, invariant_write_never_lost.name, record->peer, 0,
            "%s answered client %u with %u command%s, and command %llu is not among them, which "
            "was acknowledged",
            node_name(cluster, record->peer), call->client, fault->shown,
            fault->shown == 1 ? "" : "s", (unsigned long long)fault->lost);
}

const struct invariant invariant_write_never_lost = {
    .name = "write-never-lost",
    .help = "a later read includes an acknowledged command if it covers that command's position in "
            "the log",
    .source = "Raft paper, section 8",
    .of_reads = true,
    .needs = KNOWS_ANSWERS,
    .kinds = KINDS(RECORD_ANSWERED),
    .observe = observe,
};
