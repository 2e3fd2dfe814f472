#include "sim/observe/measure/coordinator_wait.h"

#include "sim/cluster/stream.h"

/* Adds a wait, and merges it with the previous wait if they are less than a second apart. A
 * coordinator that cannot write still answers heartbeats between failed commits, which would
 * otherwise split one outage into many waits. */
static void add_or_merge_wait(struct intervals *all, struct interval wait)
{
    if (all->count && wait.from_ns - all->items[all->count - 1].to_ns < NS_PER_S)
        wait.from_ns = all->items[--all->count].from_ns;
    all->items = make_room(all->items, &all->room, all->count + 1, sizeof *all->items);
    all->items[all->count++] = wait;
}

/* Ends the consumer's current wait for its coordinator, and updates the longest wait. */
void end_coordinator_wait(struct coordinator_wait *wait, uint64_t at_ns)
{
    if (wait->since_ns < at_ns && at_ns - wait->since_ns > interval_length_ns(wait->longest))
        wait->longest = (struct interval){wait->since_ns, at_ns};
    wait->since_ns = NS_MAX;
}

/* Starts a consumer's wait at a request to its group coordinator. Ends the wait when a successful
 * reply arrives and the coordinator has been found. Waits of a second or more are also listed. */
static void track_coordinator_wait(void *state, const struct cluster_state *cluster,
                                   const struct record *record)
{
    struct coordinator_wait *wait = (struct coordinator_wait *)state + (record->index - 1);
    if (record->kind == RECORD_COORDINATOR) {
        if (record->detail == COORDINATOR_FOUND || record->detail == COORDINATOR_LOST)
            wait->found = record->detail == COORDINATOR_FOUND;
        if (record->detail == COORDINATOR_BLOCKS || record->detail == COORDINATOR_UNBLOCKS)
            wait->blocks = record->detail == COORDINATOR_BLOCKS;
    } else if (record->message == RAFT_MSG_GROUP) {
        wait->since_ns = min_u64(wait->since_ns, cluster->now_ns);
    } else if (record->kind == RECORD_DELIVERED && wait->found && !record->reject) {
        if (wait->since_ns != NS_MAX && cluster->now_ns - wait->since_ns >= NS_PER_S)
            add_or_merge_wait(&wait->answered, (struct interval){wait->since_ns, cluster->now_ns});
        end_coordinator_wait(wait, cluster->now_ns);
    }
}

struct coordinator_wait *coordinator_waits_open(const struct cluster_state *cluster)
{
    struct coordinator_wait *waits = allocate(cluster->scenario->client_count, sizeof *waits);
    for (uint32_t i = 0; i < cluster->scenario->client_count; i++)
        waits[i].since_ns = NS_MAX;
    cluster_subscribe(
        cluster, KINDS(RECORD_COORDINATOR, RECORD_SENT, RECORD_DELIVERED),
        (struct subscription){.observe = track_coordinator_wait,
                              .state = waits,
                              .messages = RAFT_MSG_BIT(GROUP) | RAFT_MSG_BIT(GROUP_REPLY)});
    return waits;
}
