/* Measures state machine stalls that affect clients. A stall on a follower without client requests
 * is harmless: that is how operators defragment etcd. */

#include "sim/cluster/faults.h"
#include "sim/observe/judge/health.h"
#include "sim/observe/measure/metric.h"
#include "sim/observe/metrics/waits.h"

enum row { STALL, ROWS };

static const struct metric metrics[] = {
    [STALL] = {"apply.stall_ms",
               "longest state machine stall on a node that was leader or had a pending client "
               "request; null if the scenario has no apply-stall fault",
               UNIT_MS, METRIC_RUN, WORSE_HIGHER},
};

struct node_stall {
    uint64_t since_ns; /* when the stall began to affect clients, or NS_MAX */
    bool has_request;  /* the node has a request that must wait until the stall ends */
};

struct stalls {
    const struct scenario *scenario; /* NULL if the scenario stalls no state machine */
    struct node_stall *nodes;        /* indexed by node */
    size_t node_room;
    /* The longest stall: [0] in the whole run, [1 + i] in the scenario's time window i. */
    uint64_t *longest_ns;
    size_t longest_room;
    struct apply_stalls ended;
};

/* Adds a stall to the summary: remembers it if it is the longest so far. A stall of more than
 * LONG_WAIT_NS also adds to the count and total time of long stalls. */
static void add_stall(struct apply_stalls *all, uint32_t node, uint64_t from_ns, uint64_t to_ns)
{
    if (to_ns - from_ns > LONG_WAIT_NS) {
        all->long_count++;
        all->long_ns =
            max_u64(all->long_ns + to_ns - max_u64(from_ns, all->long_end_ns), to_ns - from_ns);
        all->long_end_ns = to_ns;
    }
    if (to_ns - from_ns > all->length_ns) {
        all->node = node;
        all->from_ns = from_ns;
        all->length_ns = to_ns - from_ns;
    }
}

/* Stops timing the stall of the node's state machine, if any, and updates the longest stall of the
 * run and of each time window. */
static void end_stall(struct stalls *stalls, uint32_t node, uint64_t now_ns)
{
    uint64_t since_ns = stalls->nodes[node].since_ns;
    stalls->nodes[node] = (struct node_stall){.since_ns = NS_MAX};
    if (since_ns == NS_MAX)
        return;
    add_stall(&stalls->ended, node, since_ns, now_ns);
    stalls->longest_ns[0] = stalls->ended.length_ns;
    for (uint32_t i = 0; i < stalls->scenario->window_count; i++) {
        const struct window *window = &stalls->scenario->windows[i];
        uint64_t from_ns = max_u64(since_ns, window->from_ns);
        uint64_t to_ns = max_u64(min_u64(now_ns, window->to_ns), from_ns);
        stalls->longest_ns[i + 1] = max_u64(stalls->longest_ns[i + 1], to_ns - from_ns);
    }
}

/* Starts or ends timing a stall of the node's state machine. A stall is timed only while the node
 * is the working leader or has a client's request. `got_request` is true if a request just
 * arrived. */
static void update_apply_stall_of_node(struct stalls *stalls, const struct cluster_state *cluster,
                                       uint32_t node, bool got_request)
{
    const struct fault_query stall = {
        .running = true, .node = node, .effects = EFFECT(STALLS_APPLY)};
    struct node_stall *node_stall = &stalls->nodes[node];
    node_stall->has_request |= got_request;
    if ((node_stall->has_request || health_of(cluster)->serving == node) &&
        cluster->nodes[node]->running && fault_find(cluster, stall))
        node_stall->since_ns = min_u64(node_stall->since_ns, cluster->now_ns);
    else
        end_stall(stalls, node, cluster->now_ns);
}

/* Tracks the periods in which a stalled state machine affects clients. A client's command counts
 * only after the node has accepted it, because a refused command does not wait. */
static void track_apply_stalls(void *state, const struct cluster_state *cluster,
                               const struct record *record)
{
    if (record->kind == RECORD_PROPOSED || record->kind == RECORD_CALLED) {
        uint32_t node = record->kind == RECORD_PROPOSED ? record->node : record->peer;
        bool asks =
            record->index && (record->kind == RECORD_PROPOSED || record->detail == CALL_READ);
        if (asks && cluster->nodes[node]->apply_stalls)
            update_apply_stall_of_node(state, cluster, node, true);
        return;
    }
    for (uint32_t node = 1; node <= cluster->node_count; node++)
        update_apply_stall_of_node(state, cluster, node, false);
}

static void start_measuring_apply_stalls(void *state, const struct cluster_state *cluster)
{
    struct stalls *stalls = state;
    const struct scenario *scenario = cluster->scenario;
    stalls->scenario = scenario->stalls_apply ? scenario : NULL;
    if (!stalls->scenario)
        return;
    stalls->nodes = make_room(stalls->nodes, &stalls->node_room, cluster->node_count + 1U,
                              sizeof *stalls->nodes);
    stalls->longest_ns = zeroed_room(stalls->longest_ns, &stalls->longest_room,
                                     scenario->window_count + 1U, sizeof *stalls->longest_ns);
    for (uint32_t node = 0; node <= cluster->node_count; node++)
        stalls->nodes[node] = (struct node_stall){.since_ns = NS_MAX};
    stalls->ended = (struct apply_stalls){0};
    cluster_subscribe(cluster,
                      KINDS(RECORD_PROPOSED, RECORD_CALLED, RECORD_SERVING, RECORD_CRASHED,
                            RECORD_ACTION_BEGIN, RECORD_ACTION_END),
                      (struct subscription){.observe = track_apply_stalls, .state = stalls});
}

static void end_ongoing_stalls(void *state, const struct cluster_state *cluster)
{
    struct stalls *stalls = state;
    for (uint32_t node = 1; stalls->scenario && node <= cluster->node_count; node++)
        end_stall(stalls, node, cluster->now_ns);
}

struct apply_stalls apply_stalls_of(const struct measures *measures,
                                    const struct cluster_state *cluster)
{
    const struct stalls *stalls = measures_state(measures, &family_apply_stalls);
    struct apply_stalls all = stalls->ended;
    for (uint32_t node = 1; node <= cluster->node_count; node++)
        if (stalls->nodes[node].since_ns != NS_MAX)
            add_stall(&all, node, stalls->nodes[node].since_ns, cluster->now_ns);
    return all;
}

static struct value apply_stall_metric_value(const void *state, const struct measures *measures,
                                             uint32_t row, const struct period *period)
{
    const struct stalls *stalls = state;
    (void)measures;
    (void)row;
    return stalls->scenario ? value_ms(stalls->longest_ns[period->window]) : (struct value){0};
}

static void close_apply_stalls(void *state)
{
    struct stalls *stalls = state;
    deallocate(stalls->nodes);
    deallocate(stalls->longest_ns);
}

const struct family family_apply_stalls = {
    .metrics = metrics,
    .count = ROWS,
    .of_calls = true,
    .state_size = sizeof(struct stalls),
    .open = start_measuring_apply_stalls,
    .finish = end_ongoing_stalls,
    .value = apply_stall_metric_value,
    .close = close_apply_stalls,
};
