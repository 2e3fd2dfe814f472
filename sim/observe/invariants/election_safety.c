#include "sim/base/map.h"
#include "sim/observe/judge/observer.h"

struct leaders {
    struct map of; /* term -> leader, for ever: two of one term need not lead at the same time */
    struct map
        alone; /* node -> the term that it leads as the only voter, its vote not on disk yet */
};

static void open(void *state, const struct cluster_state *cluster)
{
    struct leaders *leaders = state;
    (void)cluster;
    map_clear(&leaders->of);
    map_clear(&leaders->alone);
}

static void count(struct leaders *leaders, const struct cluster_state *cluster,
                  const struct record *record)
{
    uint64_t first = *map_put(&leaders->of, record->term, 0, record->node);
    if (first != record->node)
        cluster_break(cluster, invariant_election_safety.name, (uint32_t)first, record->node,
                      "%s and %s were both elected in term %llu",
                      node_name(cluster, (uint32_t)first), node_name(cluster, record->node),
                      (unsigned long long)record->term);
}

/* The only voter leads at once; all that it says waits for its vote to be durable, and a crash
 * before that undoes the election without anybody having seen it. */
static bool is_alone(const struct cluster_state *cluster, const struct record *record)
{
    const struct raft_members *members = cluster->nodes[record->node]->view->members;
    return cluster->nodes[record->node]->disk.durable.term < record->term &&
           raft_set_count(&members->voters) == 1 && !members_joint(members);
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct leaders *leaders = state;
    if (record->kind == RECORD_BECAME_LEADER && !is_alone(cluster, record)) {
        count(leaders, cluster, record);
    } else if (record->kind == RECORD_BECAME_LEADER) {
        *map_put(&leaders->alone, record->node, 0, 0) = record->term;
    } else if (record->peer == record->node) {
        const uint64_t *term = map_find(&leaders->alone, record->node, 0);
        if (term && *term == record->term)
            count(leaders, cluster, record);
    }
}

static void close(void *state)
{
    struct leaders *leaders = state;
    map_close(&leaders->alone);
    map_close(&leaders->of);
}

const struct invariant invariant_election_safety = {
    .name = "election-safety",
    .help = "at most one leader is elected in a term",
    .source = "Raft paper, figure 3: Election Safety",
    .kinds = KINDS(RECORD_BECAME_LEADER, RECORD_DURABLE),
    .state_size = sizeof(struct leaders),
    .open = open,
    .observe = observe,
    .close = close,
};
