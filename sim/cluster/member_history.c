#include "sim/cluster/member_history.h"

#include "sim/cluster/sets.h"

void cluster_change_members(struct cluster_state *cluster, const struct raft_members *members)
{
    cluster->past_members =
        make_room(cluster->past_members, &cluster->past_member_room, cluster->past_member_count + 1,
                  sizeof *cluster->past_members);
    cluster->past_members[cluster->past_member_count++] =
        (struct past_members){cluster->now_ns, cluster->members};
    cluster->members = *members;
}

static const struct raft_members *members_at_time(const struct cluster_state *cluster,
                                                  uint64_t at_ns)
{
    const struct raft_members *members = &cluster->members;
    for (size_t i = cluster->past_member_count;
         i-- > 0 && cluster->past_members[i].until_ns > at_ns;)
        members = &cluster->past_members[i].members;
    return members;
}

static void add_voters(struct raft_set *voters, const struct raft_members *members)
{
    set_add_all(voters, &members->voters);
    set_add_all(voters, &members->outgoing);
}

struct raft_set voters_during(const struct cluster_state *cluster, struct interval time)
{
    struct raft_set voters = {{0}};
    add_voters(&voters, members_at_time(cluster, time.to_ns));
    for (size_t i = cluster->past_member_count;
         i-- > 0 && cluster->past_members[i].until_ns > time.from_ns;)
        if (cluster->past_members[i].until_ns <= time.to_ns)
            add_voters(&voters, &cluster->past_members[i].members);
    return voters;
}
