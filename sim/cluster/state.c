#include "sim/cluster/state.h"

#include "sim/cluster/sets.h"

const char *node_name(const struct cluster_state *cluster, uint32_t id)
{
    return id ? cluster->scenario->nodes[id].name : "nobody";
}

bool link_up(const struct cluster_state *cluster, uint32_t from, uint32_t to)
{
    return from == to ||
           (cluster->cuts[(size_t)from * cluster->stride + to] == 0 &&
            (!cluster->tcp || cluster->cuts[(size_t)to * cluster->stride + from] == 0));
}

bool bandwidth_is_limited(const struct cluster_state *cluster, uint32_t from, uint32_t to)
{
    const struct scenario *scenario = cluster->scenario;
    return scenario->nodes[from].bandwidth || scenario->nodes[to].bandwidth ||
           scenario->classes[scenario->link_classes[(size_t)from * cluster->stride + to]].bandwidth;
}

uint32_t cluster_leader(const struct cluster_state *cluster)
{
    uint32_t leader = RAFT_NONE;
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (cluster->nodes[id]->role == RAFT_LEADER && node_runs(cluster, id) &&
            (!leader || cluster->nodes[id]->term > cluster->nodes[leader]->term))
            leader = id;
    return leader;
}

bool is_voter(const struct cluster_state *cluster, uint32_t id)
{
    return members_vote(&cluster->members, id);
}

/* Returns true if the committed membership has changed since log index `*seen`, and updates
 * `*seen`. Returns false during a joint configuration. */
bool members_changed(const struct cluster_state *cluster, uint64_t *seen)
{
    if (cluster->members_from == *seen || members_joint(&cluster->members))
        return false;
    *seen = cluster->members_from;
    return true;
}

/* Returns the nodes that a network partition separates from `from`. Groups may overlap: a link is
 * cut if both its nodes are in some group, but no group contains both. */
static struct raft_set nodes_across_partition(const struct deed *deed, uint32_t from)
{
    struct raft_set far = {0}, near = {0};
    for (uint32_t i = 0; i < deed->side_count; i++) {
        if (raft_set_has(&deed->sides[i], from))
            set_add_all(&near, &deed->sides[i]);
        if (i > 0 || deed->both)
            set_add_all(&far, &deed->sides[i]);
    }
    if (set_empty(&near) || (!deed->both && !raft_set_has(&deed->sides[0], from)))
        return (struct raft_set){0};
    set_remove_all(&far, &near);
    return far;
}

/* Returns the nodes whose link from `from` the fault still affects. */
struct raft_set deed_peers(const struct deed *deed, uint32_t from)
{
    struct raft_set peers = {0};
    if (deed->side_count > 0)
        peers = nodes_across_partition(deed, from);
    if (raft_set_has(&deed->from, from))
        set_add_all(&peers, &deed->to);
    if (deed->both && raft_set_has(&deed->to, from))
        set_add_all(&peers, &deed->from);
    if (raft_set_has(&deed->healed, from))
        set_remove_all(&peers, &deed->healed);
    raft_set_remove(&peers, from);
    return peers;
}

/* Returns true if the fault hit this link, and the link has not been healed since. */
bool deed_covers(const struct deed *deed, uint32_t from, uint32_t to)
{
    return !(raft_set_has(&deed->healed, from) && raft_set_has(&deed->healed, to)) &&
           fault_targeted_link(deed, from, to);
}

bool fault_targeted_link(const struct deed *deed, uint32_t from, uint32_t to)
{
    if (from == to)
        return false;
    if (raft_set_has(&deed->from, from) && raft_set_has(&deed->to, to))
        return true;
    if (deed->both && raft_set_has(&deed->to, from) && raft_set_has(&deed->from, to))
        return true;
    if (deed->side_count == 0)
        return false;
    struct raft_set far = nodes_across_partition(deed, from);
    return raft_set_has(&far, to);
}
