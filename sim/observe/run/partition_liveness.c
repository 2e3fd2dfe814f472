#include "sim/observe/run/partition_liveness.h"

#include "sim/base/str.h"
#include "sim/cluster/brokers/own_elector.h"
#include "sim/cluster/brokers/state.h"
#include "sim/cluster/faults.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/partition_episode.h"

uint64_t partition_election_limit_ns(const struct scenario *scenario)
{
    /* In the worst case, two sessions must expire in turn: the old leader's, then the old session
     * of a restarted replica. That replica then needs three heartbeats: to register, to catch up
     * and to be unfenced. */
    enum { SESSIONS = 2, HEARTBEATS = 3, RAFT_TIMEOUTS = 2 };
    const struct elector_options *options = &scenario->elector_options;
    const struct raft_options *raft = &scenario->nodes[1].options;
    return SESSIONS * (options->timeout_ns + options->check_ns) +
           HEARTBEATS * options->heartbeat_ns +
           RAFT_TIMEOUTS * raft_longest_timeout(raft) * timer_unit_ns(raft) +
           scenario->connections.recovery_ns;
}

/* Remembers the partition's latest non-empty set of replicas that may lead: its ISR and ELR. */
static void track_eligible_replicas(void *state, const struct cluster_state *cluster,
                                    const struct record *record)
{
    const struct metadata_partition *is =
        &cluster->brokers->items[record->node].metadata.partitions[record->index];
    if (is->isr | is->elr)
        ((struct partition_liveness *)state)->eligible[record->index] = is->isr | is->elr;
}

/* Prepares the check for a new run: sets the time of the first check, and starts tracking which
 * replicas may lead each partition. */
void partition_liveness_open(struct partition_liveness *state, const struct cluster_state *cluster)
{
    const struct scenario *scenario = cluster->scenario;
    const struct elector_options *options = &scenario->elector_options;
    size_t count = scenario->layout.partition_count;
    state->due_ns = NS_MAX;
    state->stuck[0] = '\0';
    state->missed_failover = false;
    if (!count || !cluster_knows(cluster, KNOWS_REPLICAS))
        return;
    /* Skip the check if heartbeats are too rare for any broker to keep its session. */
    if (scenario->elector->liveness == ELECTOR_BY_HEARTBEAT &&
        (!options->heartbeat_ns || options->heartbeat_ns >= options->timeout_ns))
        return;
    state->due_ns = partition_election_limit_ns(scenario);
    state->eligible = zeroed_room(state->eligible, &state->room, count, sizeof *state->eligible);
    cluster_subscribe(cluster, KINDS(RECORD_PARTITION_CHANGED),
                      (struct subscription){.observe = track_eligible_replicas, .state = state});
}

void partition_liveness_close(struct partition_liveness *state)
{
    deallocate(state->eligible);
}

/* ---- one partition ---- */

/* Returns true if the broker is running and its link to the controller is up. */
static bool reaches_controller(const struct cluster_state *cluster, uint32_t broker,
                               uint32_t controller)
{
    return broker_runs(cluster, broker) && link_up(cluster, broker, controller);
}

static bool is_broker_healthy(const struct cluster_state *cluster, uint32_t id, uint32_t controller)
{
    const struct broker *broker = &cluster->brokers->items[id];
    return liveness_can_talk(cluster, id, controller) && !broker->silenced && !broker->stops &&
           !cluster->nodes[id]->apply_stalls && !has_lost_disk(cluster, id) &&
           cluster->nodes[id]->term == cluster->nodes[controller]->term;
}

/* Returns a healthy replica that may lead, or 0. Any replica may lead a new partition. */
static uint32_t healthy_replica(const struct partition_liveness *state,
                                const struct cluster_state *cluster, uint32_t partition)
{
    const struct metadata_layout *layout = cluster->brokers->layout;
    uint16_t set = state->eligible[partition];
    set = set ? set : metadata_all(layout, partition);
    for (uint32_t i = 0; i < layout->stride; i++) {
        uint32_t id = metadata_replica(layout, partition, i);
        if (set & metadata_at(i) && is_broker_healthy(cluster, id, health_of(cluster)->serving))
            return id;
    }
    return 0;
}

/* Returns the step that the controller failed to take, according to its metadata. */
static const char *why_leaderless(const struct cluster_state *cluster, uint32_t partition,
                                  uint32_t replica)
{
    uint32_t controller = health_of(cluster)->serving;
    const struct metadata *metadata = &cluster->brokers->items[controller].metadata;
    const struct metadata_partition *is = &metadata->partitions[partition];
    const struct metadata_broker *known = &metadata->brokers[replica];
    const char *name = node_name(cluster, replica), *leader = node_name(cluster, is->leader);
    bool sessions = cluster->brokers->rules->liveness == ELECTOR_BY_HEARTBEAT;
    if (is->leader && !reaches_controller(cluster, is->leader, controller))
        return str("the controller did not %s %s, which was %s",
                   sessions && !metadata->brokers[is->leader].fenced ? "fence" : "replace", leader,
                   broker_runs(cluster, is->leader) ? "cut off" : "down");
    if (sessions && (!known->epoch || known->incarnation != cluster->nodes[replica]->incarnation))
        return str("%s was not registered%s", name, known->epoch ? " after its restart" : "");
    if (sessions && known->fenced)
        return str("%s was not unfenced", name);
    if (!is->assigned)
        return "the partition was never created";
    if (is->leader && sessions && !metadata->brokers[is->leader].fenced &&
        metadata->brokers[is->leader].incarnation == cluster->nodes[is->leader]->incarnation)
        return str("%s stayed the leader, but could not acknowledge writes", leader);
    if (is->leader)
        return str("the old leader %s was fenced, or had not registered since its restart", leader);
    if (is->has_isr && !(is->isr | is->elr))
        return "the ISR was emptied";
    return str("%s was not elected", name);
}

/* Returns true if the controller recently heard from a dead replica. Delayed heartbeats keep the
 * replica's session alive, and a user's elector may wait for that session to expire. */
static bool dead_replica_has_session(const struct cluster_state *cluster, uint32_t partition)
{
    const struct brokers *brokers = cluster->brokers;
    if (!scenario_has_own_controller(cluster->scenario))
        return false;
    const struct controller_view *view = &brokers->own->views[health_of(cluster)->serving];
    for (uint32_t i = 0; i < metadata_topic(brokers->layout, partition)->replication_factor; i++) {
        uint32_t id = metadata_replica(brokers->layout, partition, i);
        struct view_session session = view_session_of(view, id);
        bool is_dead =
            !broker_runs(cluster, id) || cluster->nodes[id]->incarnation != session.incarnation;
        if (is_dead && view->now_ns - session.heard_ns < 2 * brokers->options.timeout_ns)
            return true;
    }
    return false;
}

/* Returns true if a user's elector must keep the leader because it still sends heartbeats, as it
 * does even while its disk hangs. */
static bool contract_keeps_leader(const struct cluster_state *cluster, uint32_t partition)
{
    uint32_t leader = newest_partitions(cluster)[partition].leader;
    return cluster->brokers->own && leader && broker_replica(cluster, leader, partition)->leads &&
           reaches_controller(cluster, leader, health_of(cluster)->serving);
}

/* Returns true if the partition should have a leader but has none. A leader that still reaches the
 * controller need not be replaced, even if it is faulty. */
static bool is_partition_stuck(const struct partition_liveness *state,
                               const struct cluster_state *cluster, uint32_t partition)
{
    uint32_t leader = partition_leader(cluster, partition);
    if (leader && reaches_controller(cluster, leader, health_of(cluster)->serving))
        return false;
    return healthy_replica(state, cluster, partition) &&
           !dead_replica_has_session(cluster, partition) &&
           !contract_keeps_leader(cluster, partition);
}

/* Returns a stuck partition that has lacked a working leader since `before_ns`, or UINT32_MAX. */
static uint32_t find_stuck_partition(const struct partition_liveness *state,
                                     const struct cluster_state *cluster,
                                     const struct measures *measures, uint64_t before_ns)
{
    const struct partition_gap *gaps;
    const struct partition_episode *elections;
    for (size_t i = 0, count = measures_partition_gaps(measures, &gaps); i < count; i++)
        if (gaps[i].to_ns == NS_MAX && !gaps[i].waits && gaps[i].from_ns <= before_ns &&
            is_partition_stuck(state, cluster, gaps[i].partition))
            return gaps[i].partition;
    for (uint32_t i = 0, count = measures_partitions(measures, &elections); i < count; i++)
        if (elections[i].cause == PARTITION_LOST_START && elections[i].outcome == PARTITION_OPEN &&
            is_partition_stuck(state, cluster, elections[i].partition))
            return elections[i].partition;
    return UINT32_MAX;
}

/* Returns true if a partition is stuck since `before_ns`, and its old leader cannot reach the
 * controller. An elector may overlook a leader whose disk hangs, but not one that is gone. */
static bool has_missed_failover(const struct partition_liveness *state,
                                const struct cluster_state *cluster,
                                const struct measures *measures, uint64_t before_ns)
{
    const struct partition_episode *all;
    for (uint32_t i = 0, count = measures_partitions(measures, &all); i < count; i++)
        if (all[i].outcome == PARTITION_OPEN && all[i].lost && all[i].begin_ns <= before_ns &&
            !reaches_controller(cluster, all[i].lost, health_of(cluster)->serving) &&
            is_partition_stuck(state, cluster, all[i].partition))
            return true;
    return false;
}

void partition_liveness_check(struct partition_liveness *state, struct liveness *liveness,
                              const struct cluster_state *cluster, const struct measures *measures)
{
    /* Wait until the cluster has been unchanged for partition_election_limit_ns, so that the
     * conditions seen now have held for that whole time. */
    enum { CHECKS_PER_WAIT = 4 }; /* checks per election time limit */
    const struct health *health = health_of(cluster);
    uint64_t election_limit_ns = partition_election_limit_ns(cluster->scenario), until_ns;
    uint64_t quiet_ns = max_u64(liveness->quiet_since_ns, health->serving_since_ns);
    state->due_ns = max_u64(quiet_ns + election_limit_ns,
                            cluster->now_ns + election_limit_ns / CHECKS_PER_WAIT);
    if (cluster->now_ns < quiet_ns + election_limit_ns) {
        state->due_ns = quiet_ns + election_limit_ns;
        return;
    }
    if (!health->serving)
        return;
    uint64_t before_ns = cluster->now_ns - election_limit_ns;
    uint32_t stuck = find_stuck_partition(state, cluster, measures, before_ns);
    /* liveness_needs returns a reason if Raft cannot be expected to make progress now. The
     * controller may then be unable to commit, so do not report the partition. */
    if (stuck == UINT32_MAX || liveness_needs(liveness, cluster, &until_ns))
        return;
    uint32_t replica = healthy_replica(state, cluster, stuck);
    sentence_copy(
        state->stuck,
        str("%s should have had a leader by %s, because %s was in sync and healthy. However, %s",
            partition_name(cluster->scenario, stuck), str_at(cluster->now_ns),
            node_name(cluster, replica), why_leaderless(cluster, stuck, replica)));
    state->missed_failover = has_missed_failover(state, cluster, measures, before_ns);
    state->due_ns = NS_MAX;
    if (cluster->brokers->rules->build && !liveness->absent) {
        liveness->absent = true;
        liveness->partition = state->stuck;
    }
}
