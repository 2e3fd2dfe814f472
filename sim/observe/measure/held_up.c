#include "sim/observe/measure/held_up.h"

struct hindrance what_held_up_node(const struct cluster_state *cluster,
                                   const struct hindrance_query *query, uint32_t node)
{
    return longer_hindrance(longest_hindrance(cluster, query, HINDRANCE_NODE, node),
                            longest_hindrance(cluster, query, HINDRANCE_DISK, node));
}

static struct hindrance what_held_up_peer(const struct cluster_state *cluster,
                                          const struct hindrance_query *query, uint32_t peer)
{
    return longer_hindrance(what_held_up_node(cluster, query, peer),
                            longest_hindrance(cluster, query, HINDRANCE_LINK, peer));
}

/* Inserts a hindrance into `count` sorted ones, of which the shortest comes first. */
static void insert_sorted(struct hindrance *sorted, uint32_t count, struct hindrance hindrance)
{
    for (; count > 0 && hindrance_is_longer(&sorted[count - 1], &hindrance); count--)
        sorted[count] = sorted[count - 1];
    sorted[count] = hindrance;
}

struct hindrance what_held_up_quorum(const struct cluster_state *cluster,
                                     const struct hindrance_query *query, struct raft_set followers,
                                     uint32_t needed)
{
    struct hindrance *voters = allocate(raft_set_count(&followers) + 1U, sizeof *voters);
    struct hindrance_query of_leader = *query;
    uint32_t count = 0;
    for (uint32_t id = 0; (id = raft_set_next(&followers, id));)
        insert_sorted(voters, count++, what_held_up_peer(cluster, query, id));
    /* A leader that writes in parallel with its followers can commit without its own disk. */
    if (query->commits && !cluster->nodes[query->leader]->options.leader_writes_first) {
        insert_sorted(voters, count++,
                      longest_hindrance(cluster, query, HINDRANCE_DISK, query->leader));
        of_leader.commits = false;
        needed++;
    }
    struct hindrance longest = what_held_up_node(cluster, &of_leader, query->leader);
    if (count > 0 && needed > 0)
        longest = longer_hindrance(longest, voters[min_u64(needed, count) - 1]);
    deallocate(voters);
    return longest;
}

struct hindrance what_caused_timeout(const struct cluster_state *cluster,
                                     const struct hindrance_query *query, uint32_t watcher)
{
    const struct hindrance of_clocks =
        longer_hindrance(longest_hindrance(cluster, query, HINDRANCE_SLOW_CLOCK, query->leader),
                         longest_hindrance(cluster, query, HINDRANCE_FAST_CLOCK, watcher));
    return longer_hindrance(longer_hindrance(what_held_up_node(cluster, query, query->leader),
                                             what_held_up_peer(cluster, query, watcher)),
                            of_clocks);
}
