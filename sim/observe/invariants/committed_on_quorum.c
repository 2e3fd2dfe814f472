#include "sim/observe/judge/chain.h"
#include "sim/observe/judge/health.h"
#include "sim/observe/judge/observer.h"

static void observe(void *state, struct world *world, const struct record *record)
{
    (void)state;
    const struct chains *chains = chains_of(world);
    if (chains->fresh_from > chains->committed_last)
        return;
    const struct raft_members *members = health_members(world, record->node);
    struct raft_set holders = {{0}};
    for (uint32_t id = 1; id <= world->node_count; id++)
        if (disk_holds(world, id, record->index, chains->committed[record->index].term))
            raft_set_add(&holders, id);
    if (members_quorum(members, &holders))
        return;
    world_break(world, invariant_committed_on_quorum.name, record->node, 0,
                "%s committed entry %llu in term %llu; only %u disks hold it",
                world_name(world, record->node), (unsigned long long)record->index,
                (unsigned long long)record->term, raft_set_count(&holders));
}

const struct invariant invariant_committed_on_quorum = {
    .name = "committed-on-quorum",
    .help = "what is committed is on the disks of a quorum",
    .source = "Raft paper, section 5.4; etcd's QuorumLogInv",
    .kinds = KINDS(RECORD_COMMITTED),
    .observe = observe,
};
