/* When a change of a leader is known everywhere; the words for what took leaders away. */

#include "sim/cluster/brokers/state.h"
#include "sim/observe/judge/health.h"
#include "sim/observe/measure/partition_episode.h"

const char *partition_cause_name(enum partition_cause cause)
{
#define X(id, name, words, help) name,
    static const char *const names[] = {LOSSES_OF_PARTITIONS(X)};
#undef X
    return names[cause];
}

const char *partition_cause_words(enum partition_cause cause)
{
#define X(id, name, words, help) words,
    static const char *const all[] = {LOSSES_OF_PARTITIONS(X)};
#undef X
    return all[cause];
}

const char *partition_cause_help(enum partition_cause cause)
{
#define X(id, name, words, help) help,
    static const char *const all[] = {LOSSES_OF_PARTITIONS(X)};
#undef X
    return all[cause];
}

/* ---- published: every running broker that the Raft leader can reach has applied it ---- */

/* Without a working leader nobody is excused. `serving` learns of a fault only after us. */
static bool is_cut_off(const struct cluster_state *cluster, uint32_t id)
{
    uint32_t leader = health_of(cluster)->serving;
    return leader && !link_up(cluster, leader, id) && health_reaches_quorum(cluster, leader);
}

static bool lags(const struct cluster_state *cluster, uint32_t id, uint64_t index)
{
    return id && node_runs(cluster, id) && cluster->nodes[id]->applied < index &&
           !is_cut_off(cluster, id);
}

static uint32_t find_lagging(const struct cluster_state *cluster, uint64_t index)
{
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (lags(cluster, id, index))
            return id;
    return RAFT_NONE;
}

/* One broker that lags is enough to know that nothing in the queue is published. */
void partition_publish_review(struct partition_episodes *episodes,
                              const struct cluster_state *cluster)
{
    uint64_t published = 0; /* no broker lags behind this index */
    while (episodes->queue_count > 0) {
        const struct unpublished *first = &episodes->queue[episodes->queue_first];
        if (lags(cluster, episodes->witness, first->index))
            return;
        episodes->witness =
            first->index > published ? find_lagging(cluster, first->index) : RAFT_NONE;
        if (episodes->witness)
            return;
        published = first->index;
        episodes->items[first->episode].published_ns = cluster->now_ns;
        episodes->queue_first++;
        episodes->queue_count--;
    }
    episodes->queue_first = 0;
}

void partition_publish(struct partition_episodes *episodes, const struct cluster_state *cluster,
                       uint32_t episode)
{
    size_t at = episodes->queue_first + episodes->queue_count++;
    episodes->queue =
        make_room(episodes->queue, &episodes->queue_room, at + 1, sizeof *episodes->queue);
    episodes->queue[at] = (struct unpublished){brokers_of(cluster)->applied, episode};
}
