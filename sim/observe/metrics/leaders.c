#include "sim/observe/measure/metric.h"

enum row { COUNT, DISRUPTED, UNPLANNED, RESUMED, TWO_LEADERS, ROWS };

static const struct metric metrics[] = {
    [COUNT] = {"leaders.count", "elections won", UNIT_COUNT, METRIC_RUN, WORSE_NEITHER},
    [DISRUPTED] = {"leaders.disrupted",
                   "leaders that were deposed although they were running and could reach a quorum",
                   UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [UNPLANNED] = {"elections.unplanned",
                   "elections that were not caused by a fault or operation in the scenario",
                   UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [RESUMED] = {"leaders.resumed", "leaders that resumed work without an election", UNIT_COUNT,
                 METRIC_RUN, WORSE_NEITHER},
    [TWO_LEADERS] = {"two_leaders_ms", "time during which two running nodes both acted as leader",
                     UNIT_MS, METRIC_RUN, WORSE_HIGHER},
};

struct leaders {
    struct tally tally;      /* by row: COUNT, DISRUPTED */
    struct raft_set leaders; /* running nodes in the role of leader */
    struct intervals two;
    uint32_t effective;
    bool by_transfer; /* the effective leader hands its leadership over */
};

static void open(void *state, const struct cluster_state *cluster)
{
    struct leaders *leaders = state;
    (void)cluster;
    intervals_clear(&leaders->two);
    leaders->leaders = (struct raft_set){{0}};
    leaders->effective = 0;
    leaders->by_transfer = false;
}

/* It runs and has its quorum, so that only a higher term or its own step can have ended it. */
static bool was_deposed(const struct leaders *leaders, const struct cluster_state *cluster)
{
    uint32_t leader = leaders->effective;
    return leader && !leaders->by_transfer && node_runs(cluster, leader) &&
           health_has_quorum(cluster, leader);
}

static void change_effective(struct leaders *leaders, const struct cluster_state *cluster,
                             const struct record *record)
{
    if (was_deposed(leaders, cluster))
        leaders->tally.now[DISRUPTED]++;
    leaders->effective = record->node;
    leaders->by_transfer = false;
}

static void review(struct leaders *leaders, const struct cluster_state *cluster,
                   const struct record *record)
{
    const struct node_state *node = cluster->nodes[record->node];
    raft_set_remove(&leaders->leaders, record->node);
    if (node_runs(cluster, record->node) && node->view->role == RAFT_LEADER)
        raft_set_add(&leaders->leaders, record->node);
    uint32_t first = raft_set_next(&leaders->leaders, 0);
    bool two = first && raft_set_next(&leaders->leaders, first);
    intervals_set(&leaders->two, two, record->at_ns);
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct leaders *leaders = state;
    if (record->kind == RECORD_EFFECTIVE) {
        change_effective(leaders, cluster, record);
        return;
    }
    if (record->kind == RECORD_CAMPAIGN) {
        leaders->by_transfer |= record->detail == RAFT_NOTE_CAMPAIGN_TRANSFER;
        return;
    }
    leaders->tally.now[COUNT] += record->kind == RECORD_BECAME_LEADER;
    review(leaders, cluster, record);
}

static uint32_t count_episodes(const struct measures *measures, const struct period *period,
                               bool resumed)
{
    const struct episode *episodes;
    uint32_t all = measures_episodes(measures, &episodes), count = 0;
    for (uint32_t i = 0; i < all; i++) {
        if (period->window > 0 && !period_has(period, episodes[i].begin_ns))
            continue;
        count +=
            resumed ? episodes[i].outcome == OUTCOME_RESUMED : is_unplanned_election(&episodes[i]);
    }
    return count;
}

static struct value value(const void *state, const struct measures *measures, uint32_t row,
                          const struct period *period)
{
    const struct leaders *leaders = state;
    if (row == TWO_LEADERS)
        return value_ms(intervals_sum(&leaders->two, period->from_ns, period->to_ns));
    if (row == UNPLANNED || row == RESUMED)
        return value_of(count_episodes(measures, period, row == RESUMED));
    return tally_value(&leaders->tally, row, period);
}

static void close(void *state)
{
    struct leaders *leaders = state;
    intervals_close(&leaders->two);
}

_Static_assert(offsetof(struct leaders, tally) == 0, "see tally_width");

const struct family family_leaders = {
    .metrics = metrics,
    .count = ROWS,
    .kinds = KINDS(RECORD_EFFECTIVE, RECORD_CAMPAIGN, RECORD_BECAME_LEADER, RECORD_BECAME_FOLLOWER,
                   RECORD_CRASHED, RECORD_PAUSED, RECORD_RESUMED),
    .state_size = sizeof(struct leaders),
    .tally_width = DISRUPTED + 1,
    .open = open,
    .observe = observe,
    .value = value,
    .close = close,
};
