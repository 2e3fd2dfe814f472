#include "sim/observe/judge/liveness.h"

#include <string.h>

#include "raft/defaults.h"
#include "sim/base/str.h"
#include "sim/cluster/brokers/state.h"
#include "sim/cluster/faults.h"
#include "sim/scenario/round_trip.h"

/* How many of the largest election timeouts nobody may serve while progress is owed. A term fails
 * by a split vote with some probability p; so many in a row must be out of the question. When
 * messages and writes take less than a quarter of the timeouts' spread, p is below .2, and .2^15
 * is 3e-11; nearer to the spread it is below .5, and .5^40 is 1e-12. */
enum { PATIENCE = 15, LONG_PATIENCE = 40 };
enum { DRIFT_PPM_MAX = 100000 };
/* Up to this share of lost packets, 1 %, a leader is still required; it may only take longer. */
#define SMALL_LOSS (UINT64_MAX / 100 + 1024)

static const uint8_t *const liveness_kinds =
    KINDS(RECORD_STARTED, RECORD_CRASHED, RECORD_PAUSED, RECORD_RESUMED, RECORD_LINKS,
          RECORD_ACTION_BEGIN, RECORD_ACTION_END, RECORD_SERVING, RECORD_MEMBERS);

/* ---- is a voter well? ---- */

static bool touched(const struct cluster_state *cluster, const uint32_t *deeds, uint32_t count,
                    uint32_t id)
{
    for (uint32_t i = 0; i < count; i++)
        if (raft_set_has(&cluster->deeds[deeds[i]].nodes, id))
            return true;
    return false;
}

static bool is_well(const struct cluster_state *cluster, uint32_t id)
{
    const struct node_state *node = cluster->nodes[id];
    const struct disk *disk = &node->disk;
    int64_t ppm = node->clock.ppm;
    return node_runs(cluster, id) && disk->stalls == 0 && disk->full == 0 && disk->lies == 0 &&
           node->clock.stands_until_ns <= cluster->now_ns && ppm <= DRIFT_PPM_MAX &&
           ppm >= -DRIFT_PPM_MAX &&
           !touched(cluster, cluster->writers, cluster->writer_count, id) &&
           !touched(cluster, cluster->steppers, cluster->stepper_count, id);
}

/* The share of packets that a deed loses, of 2^64; UINT64_MAX: it disturbs in another way. */
static uint64_t loss_by(const struct deed *deed)
{
    return deed->action->effects == EFFECT(LOSES_PACKETS) && deed->action->link_effect
               ? deed->action->link_effect(deed->params).loss
               : UINT64_MAX;
}

/* The same of a link, with all its faults; at most their sum. */
static uint64_t loss_on(const struct cluster_state *cluster, uint32_t from, uint32_t to)
{
    const struct scenario *scenario = cluster->scenario;
    uint64_t loss =
        scenario->classes[scenario->link_classes[(size_t)from * cluster->stride + to]].loss;
    for (uint32_t i = 0; i < cluster->sender_count; i++) {
        const struct deed *deed = &cluster->deeds[cluster->senders[i]];
        if (deed_covers(deed, from, to))
            loss += min_u64(loss_by(deed), UINT64_MAX - loss);
    }
    return loss;
}

static bool is_disturbed(const struct cluster_state *cluster, uint32_t from, uint32_t to)
{
    return loss_on(cluster, from, to) > SMALL_LOSS;
}

/* ---- the core: a quorum that nothing stands in the way of ---- */

static void well_around(const struct cluster_state *cluster, uint32_t id, struct raft_set *core)
{
    *core = (struct raft_set){{0}};
    for (uint32_t other = 1; other <= cluster->node_count; other++)
        if (is_voter(cluster, other) && is_well(cluster, other) &&
            linked_both_ways(cluster, id, other))
            raft_set_add(core, other);
}

static bool all_linked(const struct cluster_state *cluster, const struct raft_set *core)
{
    for (uint32_t a = raft_set_next(core, 0); a; a = raft_set_next(core, a))
        for (uint32_t b = raft_set_next(core, a); b; b = raft_set_next(core, b))
            if (!linked_both_ways(cluster, a, b) || is_disturbed(cluster, a, b) ||
                is_disturbed(cluster, b, a))
                return false;
    return true;
}

/* A change of members counts for whoever has heard of it, agreed on or not: it may need voters that
 * are not well. */
static bool is_quorum_to_all(const struct cluster_state *cluster, const struct raft_set *core)
{
    for (uint32_t id = raft_set_next(core, 0); id; id = raft_set_next(core, id))
        if (!members_can_serve(cluster->scenario, health_members(cluster, id), core))
            return false;
    return true;
}

/* Pre-vote and check-quorum together promise progress whoever reaches in: a plan may ask for it. */
static bool bears_outsiders(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->expect.count; i++) {
        const struct expectation *expectation = &scenario->expect.items[i];
        if (expectation->word && strcmp(expectation->metric, "liveness") == 0)
            return strchr(expectation->word, ':') != NULL;
    }
    return false;
}

/* May it lead or campaign? Also who has been removed and does not know it, or knows it before that
 * is committed (thesis sections 4.2.2, 4.2.3). */
static bool takes_part(const struct cluster_state *cluster, uint32_t id)
{
    return is_voter(cluster, id) || members_vote(health_members(cluster, id), id);
}

/* Who runs outside the core and can be heard in it may depose leaders for ever, as plain Raft
 * allows (Howard and Abraham): then nobody owes progress. A node that is down or paused cannot. */
static bool is_alone(const struct cluster_state *cluster, const struct raft_set *core)
{
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        if (raft_set_has(core, id) || !node_runs(cluster, id) || !takes_part(cluster, id))
            continue;
        for (uint32_t in = raft_set_next(core, 0); in; in = raft_set_next(core, in))
            if (link_up(cluster, id, in) || link_up(cluster, in, id))
                return false;
    }
    return true;
}

/* Both extensions bear an outsider that keeps up with them. One of whose messages some are lost or
 * late may be granted votes again and again and never win: each grant sets back the core's timers.
 * Those who are heard in the core join `all`, for their timeouts count too. */
static bool bears_them(const struct cluster_state *cluster, const struct raft_set *core,
                       struct raft_set *all)
{
    *all = *core;
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        if (raft_set_has(core, id) || !node_runs(cluster, id) || !takes_part(cluster, id))
            continue;
        for (uint32_t in = raft_set_next(core, 0); in; in = raft_set_next(core, in)) {
            if (!link_up(cluster, id, in))
                continue;
            if (!is_well(cluster, id) || is_disturbed(cluster, id, in) ||
                is_disturbed(cluster, in, id) || bandwidth_is_limited(cluster, id, in))
                return false;
            raft_set_add(all, id);
        }
    }
    return true;
}

/* ---- times ---- */

struct timing {
    uint64_t least_ns, greatest_ns, spread_ns; /* of the core's election timeouts */
    uint64_t trip_ns;                          /* a round trip and a write, at the longest */
};

static void widen_by(struct timing *timing, uint64_t low_ns, uint64_t high_ns)
{
    timing->least_ns = min_u64(timing->least_ns, low_ns);
    timing->spread_ns = min_u64(timing->spread_ns, high_ns - low_ns);
}

/* Followers and candidates may draw from other ranges, and a tie is broken by that of candidates.
 */
static void widen(struct timing *timing, const struct raft_options *options, bool fetches)
{
    uint64_t unit_ns = timer_unit_ns(options);
    uint64_t greatest_ns = raft_longest_timeout(options) * unit_ns;
    if (fetches) { /* the fetch timeout has no spread, and a lost request is waited for */
        timing->least_ns = min_u64(timing->least_ns, options->election_min);
        greatest_ns = max_u64(greatest_ns, KRAFT_REQUEST_NS);
    } else {
        widen_by(timing, options->election_min * unit_ns, options->election_max * unit_ns);
    }
    if (options->candidate_max)
        widen_by(timing, options->candidate_min * unit_ns, options->candidate_max * unit_ns);
    timing->greatest_ns = max_u64(timing->greatest_ns, greatest_ns);
}

static uint64_t longest_latency_ns(const struct cluster_state *cluster, const struct raft_set *core)
{
    const struct scenario *scenario = cluster->scenario;
    const struct link_class *last = NULL;
    uint64_t longest_ns = 0;
    for (uint32_t a = raft_set_next(core, 0); a; a = raft_set_next(core, a))
        for (uint32_t b = raft_set_next(core, 0); b; b = raft_set_next(core, b)) {
            size_t link = (size_t)a * cluster->stride + b;
            const struct link_class *class = &scenario->classes[scenario->link_classes[link]];
            if (a == b || class == last)
                continue;
            last = class;
            longest_ns = max_u64(longest_ns, distribution_high(&class->latency));
        }
    return longest_ns;
}

/* Of the links among these nodes, in bits a second; 0: none has a limit. */
static uint64_t least_bandwidth_among(const struct cluster_state *cluster,
                                      const struct raft_set *core)
{
    const struct scenario *scenario = cluster->scenario;
    uint64_t least = UINT64_MAX;
    for (uint32_t a = raft_set_next(core, 0); a && scenario->any_bandwidth;
         a = raft_set_next(core, a))
        for (uint32_t b = raft_set_next(core, 0); b; b = raft_set_next(core, b)) {
            size_t link = (size_t)a * cluster->stride + b;
            uint64_t limit = a == b ? scenario->nodes[a].bandwidth
                                    : scenario->classes[scenario->link_classes[link]].bandwidth;
            least = limit ? min_u64(least, limit) : least;
        }
    return least == UINT64_MAX ? 0 : least;
}

/* How long a message may queue. Bandwidth is ample if this is short although the leader sends every
 * node all that clients have ever written, a snapshot, and the small messages of a whole timeout.
 */
static uint64_t queueing_ns(const struct cluster_state *cluster, const struct raft_set *core)
{
    enum { MESSAGE_BYTES = 256, SMALL_MESSAGES = 50 };
    uint64_t bits_per_s = least_bandwidth_among(cluster, core), snapshot = 0;
    if (!bits_per_s)
        return 0;
    for (uint32_t id = raft_set_next(core, 0); id; id = raft_set_next(core, id))
        if (cluster->nodes[id]->view && cluster->nodes[id]->view->first > 1)
            snapshot = max_u64(snapshot, snapshot_bytes(cluster->nodes[id]));
    uint64_t written = cluster->commands + (cluster->brokers ? cluster->brokers->records.count : 0);
    double bytes =
        (double)written * (double)(cluster->scenario->command_bytes_max + MESSAGE_BYTES) +
        (double)snapshot + SMALL_MESSAGES * MESSAGE_BYTES;
    double ns = bytes * 8 * cluster->node_count * (double)NS_PER_S / (double)bits_per_s;
    return ns < (double)NS_MAX ? (uint64_t)ns : NS_MAX;
}

static struct timing measure(const struct cluster_state *cluster, const struct raft_set *core)
{
    struct timing timing = {.least_ns = NS_MAX, .spread_ns = NS_MAX};
    uint64_t sync_ns = distribution_high(&cluster->scenario->fsync) + cluster->snapshot_sync_ns;
    uint64_t syncs = 1;
    for (uint32_t id = raft_set_next(core, 0); id; id = raft_set_next(core, id)) {
        widen(&timing, &cluster->nodes[id]->options, scenario_is_kraft(cluster->scenario));
        syncs = max_u64(syncs, syncs_of_votes(&cluster->nodes[id]->host));
    }
    timing.trip_ns =
        2 * longest_latency_ns(cluster, core) + syncs * min_u64(sync_ns, NS_MAX / syncs) +
        2 * distribution_high(&cluster->scenario->step_time) +
        2 * distribution_high(&cluster->scenario->election_step) + queueing_ns(cluster, core);
    return timing;
}

/* ---- who can win ---- */

static bool is_newer(const struct cluster_state *cluster, uint32_t id, uint32_t than)
{
    const struct node_state *one = cluster->nodes[id], *other = cluster->nodes[than];
    uint64_t term = node_entry(one, one->view->last).term;
    uint64_t than_term = node_entry(other, other->view->last).term;
    return term > than_term || (term == than_term && one->view->last > other->view->last);
}

/* Can it be elected by those of the core whose logs are no newer? */
static bool can_win(const struct cluster_state *cluster, const struct raft_set *core, uint32_t id)
{
    struct raft_set for_it = {{0}};
    for (uint32_t voter = raft_set_next(core, 0); voter; voter = raft_set_next(core, voter))
        if (!is_newer(cluster, voter, id))
            raft_set_add(&for_it, voter);
    return members_quorum(&cluster->members, &for_it);
}

/* Of a node that never leads. An arbiter has no log to offer. */
static enum raft_fallback fallback_of(const struct cluster_state *cluster, uint32_t id)
{
    return node_is_arbiter(cluster->scenario, id) ? RAFT_FALLBACK_WAIT
                                                  : cluster->nodes[id]->options.fallback;
}

/* When one in n of the core can win, a term fails with a probability of 1 - (1 - p) / n at most: 2n
 * times as many terms in a row are as improbable as where all can. */
static uint64_t times_as_patient(const struct cluster_state *cluster, const struct raft_set *core)
{
    uint32_t all = 0, some = 0;
    for (uint32_t id = raft_set_next(core, 0); id; id = raft_set_next(core, id)) {
        bool campaigns = node_may_lead(cluster->scenario, id) ||
                         fallback_of(cluster, id) == RAFT_FALLBACK_STAND_IN;
        all += campaigns;
        some += campaigns && can_win(cluster, core, id);
    }
    return some > 0 && some < all ? (2 * all + some - 1) / some : 1;
}

/* Returns true if each node of the core that could win never leads, and has no fallback. */
static bool is_deadlocked(const struct cluster_state *cluster, const struct raft_set *core)
{
    for (uint32_t id = 0; (id = raft_set_next(core, id));)
        if ((node_may_lead(cluster->scenario, id) ||
             fallback_of(cluster, id) != RAFT_FALLBACK_WAIT) &&
            can_win(cluster, core, id))
            return false;
    return true;
}

/* Returns how long stand-ins may add to an outage: the first handover may fail. */
static uint64_t stand_in_waits_ns(const struct scenario *scenario)
{
    uint64_t longest_ns = 0;
    for (uint32_t id = 0; (id = raft_set_next(&scenario->restrictions.never_lead, id));) {
        const struct raft_options *options = &scenario->nodes[id].options;
        if (options->fallback == RAFT_FALLBACK_STAND_IN && !node_is_arbiter(scenario, id))
            longest_ns = max_u64(longest_ns, RAFT_STAND_IN_HEARTBEATS * options->heartbeat *
                                                 timer_unit_ns(options));
    }
    return 2 * longest_ns;
}

/* ---- small loss ---- */

static uint64_t greatest_loss(const struct cluster_state *cluster, const struct raft_set *core)
{
    uint64_t loss = 0;
    for (uint32_t a = raft_set_next(core, 0); a; a = raft_set_next(core, a))
        for (uint32_t b = raft_set_next(core, 0); b; b = raft_set_next(core, b))
            loss = a == b ? loss : max_u64(loss, loss_on(cluster, a, b));
    return loss;
}

/* The wait for a leader where packets are lost with that share; 0: too many terms would fail. A
 * term needs three round trips to each other node of a quorum: pre-vote, vote and first entry. The
 * wait grows by a tenth, and by twice the share of terms that loss spoils. TCP may also resend one
 * packet so often that it happens once in 2^32 times, and doubles its pause each time. Shares are
 * of 2^64. */
static uint64_t wait_with_loss_ns(const struct cluster_state *cluster, uint64_t wait_ns,
                                  uint64_t loss)
{
    enum { MESSAGES_A_VOTER = 6, SLOWER_MAX = 4 };
    uint64_t arrive = UINT64_MAX, resending_ns = 0;
    if (!loss)
        return wait_ns;
    for (uint32_t i = 0; i < MESSAGES_A_VOTER * (raft_set_count(&cluster->members.voters) / 2); i++)
        arrive = chance_high(arrive, UINT64_MAX - loss);
    if (arrive < UINT64_MAX / SLOWER_MAX)
        return 0;
    for (uint64_t share = loss; cluster->tcp && share >> 32; share = chance_high(share, loss))
        resending_ns = 2 * resending_ns + NS_PER_S;
    uint64_t percent = UINT64_MAX / (arrive / 100);
    return wait_ns / 100 * (2 * percent - 90) + resending_ns;
}

/* ---- owed? ---- */

/* A node must not campaign while a committed membership change is unapplied. */
static bool any_stalls(const struct cluster_state *cluster, const struct raft_set *core)
{
    for (uint32_t id = 0; (id = raft_set_next(core, id));)
        if (fault_find(cluster, (struct fault_query){
                                    .running = true, .node = id, .effects = EFFECT(STALLS_APPLY)}))
            return true;
    return false;
}

/* A KRaft leader that has logged its own removal is an observer, and never campaigns. If it loses
 * office before that is committed, the voters that lack the entry may still need its vote. */
static bool only_observers_can_win(const struct cluster_state *cluster, const struct raft_set *core)
{
    for (uint32_t id = 0; (id = raft_set_next(core, id));) {
        bool removed_itself = cluster->nodes[id]->view->configured > cluster->members_from &&
                              !members_vote(health_members(cluster, id), id);
        if (!removed_itself && can_win(cluster, core, id))
            return false;
    }
    return scenario_is_kraft(cluster->scenario);
}

/* A node with an empty disk counts by the members that the cluster began with. */
static bool any_forgot_members(const struct cluster_state *cluster, const struct raft_set *core)
{
    for (uint32_t id = 0; (id = raft_set_next(core, id));)
        if (cluster_knows(cluster, KNOWS_DISKS) && has_lost_disk(cluster, id) &&
            !members_quorum(health_members(cluster, id), core))
            return true;
    return false;
}

/* A connection whose round trip outlasts its own timeouts may never carry an answer. */
static bool outlasts_connections(const struct cluster_state *cluster, const struct raft_set *core)
{
    const struct connections *connections = &cluster->scenario->connections;
    for (uint32_t i = COMMON_CHANNELS; cluster->tcp && i < connections->count; i++) {
        const struct channel_rule *rule = &connections->channels[i];
        uint64_t limit_ns = min_u64(rule->dial_ns, rule->timeout_ns);
        if (limit_ns && 2 * longest_latency_ns(cluster, core) >= limit_ns)
            return true;
    }
    return false;
}

/* Why one of these nodes has had a long queue of steps within that time; NULL: none has. */
static const char *overload(const struct cluster_state *cluster, const struct raft_set *nodes,
                            uint64_t within_ns)
{
    const char *why = NULL;
    for (uint32_t id = 0; (id = raft_set_next(nodes, id));) {
        const struct node_state *node = cluster->nodes[id];
        if (!node->overloaded_until_ns || node->overloaded_until_ns + within_ns <= cluster->now_ns)
            continue;
        if (node->role == RAFT_LEADER)
            return "the leader cannot keep up with its load (see cluster.step)";
        why = "a voter cannot keep up with its load (see cluster.step)";
    }
    return why;
}

bool liveness_can_talk(const struct cluster_state *cluster, uint32_t id, uint32_t other)
{
    struct raft_set both = {{0}};
    raft_set_add(&both, id);
    raft_set_add(&both, other);
    if (!is_well(cluster, id))
        return false;
    struct timing timing = measure(cluster, &both);
    return all_linked(cluster, &both) && timing.trip_ns < timing.least_ns &&
           !overload(cluster, &both, timing.greatest_ns);
}

/* Returns how long sleeps after failed locks may add to an outage: a leader that wakes hands over,
 * and its successor may just have begun another sleep. */
static uint64_t lock_sleeps_ns(const struct scenario *scenario)
{
    uint64_t longest_ns = 0;
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        longest_ns = max_u64(longest_ns, scenario->nodes[id].host.lock_retry_ns);
    return 2 * longest_ns;
}

/* Returns how much longer than `recovery_ns` a connection to a node's old address may last. No
 * retransmission is ever answered there, so only the connection's timeout ends it. */
static uint64_t old_address_ns(const struct scenario *scenario)
{
    const struct connections *all = &scenario->connections;
    uint64_t longest_ns = 0;
    for (uint32_t i = COMMON_CHANNELS; scenario->tcp && i < all->count; i++)
        if (all->channels[i].timeout_ns > all->recovery_ns && all->channels[i].timeout_ns < NS_MAX)
            longest_ns = max_u64(longest_ns, all->channels[i].timeout_ns);
    return longest_ns && scenario_has_action_with_effect(scenario, EFFECT(CHANGES_ADDRESS))
               ? longest_ns
               : 0;
}

/* Returns why links and disks are too slow to require a leader, or NULL. `timing` is of `all`: the
 * core, and the nodes that can reach it. */
static const char *timing_objection(const struct cluster_state *cluster,
                                    const struct raft_set *core, const struct raft_set *all,
                                    struct timing timing)
{
    if (round_trip_is_unsupported(cluster->scenario))
        return ROUND_TRIP_UNSUPPORTED;
    if (timing.trip_ns >= timing.least_ns || timing.trip_ns >= timing.spread_ns)
        return queueing_ns(cluster, all) * 2 > timing.trip_ns
                   ? "links among the voters have too little bandwidth for worst-case traffic"
                   : "the election timeouts are too short or too similar for this network and disk "
                     "latency";
    return outlasts_connections(cluster, core)
               ? "a round trip takes as long as the connection timeout"
               : NULL;
}

const char *liveness_timing_obstacle(const struct cluster_state *cluster)
{
    const struct raft_set *voters = &cluster->scenario->members.voters;
    return timing_objection(cluster, voters, voters, measure(cluster, voters));
}

/* Why progress is not owed, or NULL: then within_ns says how long it may take. */
static const char *objection(const struct cluster_state *cluster, uint64_t *within_ns)
{
    struct raft_set core = {{0}}, all;
    const struct raft_members *members = &cluster->members;
    uint32_t id = 1;
    bool has_quorum = false;
    for (; id <= cluster->node_count; id++) {
        if (!is_voter(cluster, id) || !is_well(cluster, id))
            continue;
        well_around(cluster, id, &core);
        if (members_can_serve(cluster->scenario, members, &core))
            break;
        has_quorum |= members_quorum(members, &core);
    }
    if (id > cluster->node_count)
        return has_quorum ? "the healthy voters could not serve in their roles"
                          : "no healthy quorum is connected";
    if (cluster->members_from && any_forgot_members(cluster, &core))
        return "a voter has lost its disk, so its configuration still lists removed members";
    if (!is_quorum_to_all(cluster, &core))
        return "a membership change needs voters that are down, faulty, cut off or removed";
    if (only_observers_can_win(cluster, &core))
        return "the only voter that could win has logged its own removal, and does not campaign";
    if (cluster->scenario->has_restrictions && is_deadlocked(cluster, &core))
        return "only a voter that never leads has the newest log";
    if (cluster->scenario->stalls_apply && any_stalls(cluster, &core))
        return "a voter's state machine is stalled";
    if (!all_linked(cluster, &core))
        return cluster->tcp || cluster->scenario->any_bandwidth
                   ? "links among the voters are down, lossy, slow or unable to connect"
                   : "links among the voters are down, lossy or delayed";
    if (!bears_outsiders(cluster->scenario) && !is_alone(cluster, &core))
        return "a faulty voter can still disrupt the healthy ones";
    if (!bears_them(cluster, &core, &all))
        return "some messages from a faulty voter to the healthy ones are lost or late";
    struct timing timing = measure(cluster, &all);
    const char *too_slow = timing_objection(cluster, &core, &all, timing);
    if (too_slow)
        return too_slow;
    uint64_t patience = timing.trip_ns * 4 <= timing.spread_ns ? PATIENCE : LONG_PATIENCE;
    uint64_t wait_ns =
        wait_with_loss_ns(cluster, patience * times_as_patient(cluster, &core) * timing.greatest_ns,
                          greatest_loss(cluster, &all));
    if (!wait_ns)
        return "packet loss is too high for this many voters";
    *within_ns = wait_ns + cluster->scenario->connections.recovery_ns +
                 lock_sleeps_ns(cluster->scenario) + old_address_ns(cluster->scenario) +
                 stand_in_waits_ns(cluster->scenario);
    return overload(cluster, &all, *within_ns);
}

static uint64_t patience_ns(const struct cluster_state *cluster)
{
    struct timing timing = {.least_ns = NS_MAX, .spread_ns = NS_MAX};
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (is_voter(cluster, id))
            widen(&timing, &cluster->nodes[id]->options, scenario_is_kraft(cluster->scenario));
    return PATIENCE * timing.greatest_ns;
}

uint64_t liveness_longest_ns(const struct scenario *scenario)
{
    struct timing timing = {.least_ns = NS_MAX, .spread_ns = NS_MAX};
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        widen(&timing, &scenario->nodes[id].options, scenario_is_kraft(scenario));
    uint64_t rounds = UINT64_C(2) * PATIENCE * (raft_set_count(&scenario->members.voters) / 2 + 1);
    return (rounds > LONG_PATIENCE ? rounds : LONG_PATIENCE) * timing.greatest_ns +
           scenario->connections.recovery_ns + lock_sleeps_ns(scenario) + old_address_ns(scenario) +
           stand_in_waits_ns(scenario);
}

static void look_again_at(const struct cluster_state *cluster, uint64_t at_ns)
{
    struct health *health = cluster->observers->health;
    health->due_ns = at_ns;
    cluster_check_deadlines_by(cluster, at_ns);
    cluster_schedule_wakeup(cluster, at_ns);
}

static bool is_of_fault(const struct cluster_state *cluster, const struct record *record)
{
    if (record->kind == RECORD_ACTION_BEGIN || record->kind == RECORD_ACTION_END)
        return cluster->deeds[record->value].action->cause != CAUSE_START;
    return record->kind != RECORD_MEMBERS;
}

/* A change starts the wait anew. It is looked into only when the wait is over, for until then
 * nothing has changed: so a run that is well pays nothing for this. */
static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct liveness *liveness = state;
    struct health *health = cluster->observers->health;
    if (record->kind != RECORD_SERVING) {
        liveness->quiet_since_ns = cluster->now_ns;
        if (is_of_fault(cluster, record))
            liveness->fault_ns = cluster->now_ns;
    } else if (record->node && liveness->absent && liveness->absent_until_ns == NS_MAX) {
        liveness->absent_until_ns = cluster->now_ns;
    }
    if (!health->serving && health->due_ns == NS_MAX && !liveness->absent)
        look_again_at(cluster, cluster->now_ns + patience_ns(cluster));
}

void liveness_open(struct liveness *liveness, const struct cluster_state *cluster)
{
    *liveness = (struct liveness){0};
    cluster_subscribe(cluster, liveness_kinds,
                      (struct subscription){.observe = observe, .state = liveness});
}

/* A leader with a quorum of followers in its term gets things done, though a voter that it can
 * reach is in a later term and keeps it to itself: for all else it is not effective then. */
static bool is_led(const struct cluster_state *cluster)
{
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        struct raft_set led = {{0}};
        const struct node_state *leader = cluster->nodes[id];
        if (leader->role != RAFT_LEADER || !node_runs(cluster, id))
            continue;
        for (uint32_t other = 1; other <= cluster->node_count; other++)
            if (node_runs(cluster, other) && linked_both_ways(cluster, id, other) &&
                cluster->nodes[other]->term == leader->term)
                raft_set_add(&led, other);
        if (members_quorum(&cluster->members, &led))
            return true;
    }
    return false;
}

/* The effective leader, if it has appended no entry of its term: it can commit nothing. */
static uint32_t idle_leader(const struct cluster_state *cluster)
{
    const struct node_state *node = cluster->nodes[health_of(cluster)->effective];
    bool idle = node->running && node->backend.build &&
                node_entry(node, node->view->last).term < node->term;
    return idle ? node->id : 0;
}

/* A clock that was set back and catches up is a change like the end of a fault, and so is the end
 * of a long queue of steps. Neither has a record, so *next_ns says when to look again. */
static void note_silent_changes(struct liveness *liveness, const struct cluster_state *cluster,
                                uint64_t *next_ns)
{
    *next_ns = NS_MAX;
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        uint64_t until_ns = cluster->nodes[id]->clock.stands_until_ns;
        if (until_ns > cluster->now_ns)
            *next_ns = min_u64(*next_ns, until_ns);
        else if (until_ns > liveness->quiet_since_ns)
            liveness->quiet_since_ns = liveness->fault_ns = until_ns;
        until_ns = min_u64(cluster->nodes[id]->overloaded_until_ns, cluster->now_ns);
        if (until_ns)
            *next_ns = min_u64(*next_ns, cluster->now_ns + patience_ns(cluster));
        liveness->quiet_since_ns = max_u64(liveness->quiet_since_ns, until_ns);
    }
}

void liveness_due(struct liveness *liveness, const struct cluster_state *cluster)
{
    struct health *health = cluster->observers->health;
    uint64_t within_ns = patience_ns(cluster), next_ns;
    note_silent_changes(liveness, cluster, &next_ns);
    uint64_t since_ns = max_u64(liveness->quiet_since_ns, health->serving_since_ns);
    health->due_ns = NS_MAX;
    if (health->serving || liveness->absent)
        return;
    if (cluster->now_ns >= since_ns + within_ns && objection(cluster, &within_ns)) {
        if (next_ns < NS_MAX)
            look_again_at(cluster, next_ns);
        return;
    }
    bool led = bears_outsiders(cluster->scenario) && is_led(cluster);
    if (led || cluster->now_ns < since_ns + within_ns) {
        look_again_at(cluster, led ? cluster->now_ns + within_ns : since_ns + within_ns);
        return;
    }
    liveness->absent = true;
    liveness->idle_leader = idle_leader(cluster);
    liveness->absent_from_ns = since_ns;
    liveness->absent_until_ns = NS_MAX;
}

bool liveness_holds(const struct liveness *liveness, const struct cluster_state *cluster)
{
    return !liveness->absent &&
           (health_of(cluster)->serving || (bears_outsiders(cluster->scenario) && is_led(cluster)));
}

/* What began the wait for a leader that the end of the run cut short. */
static const char *wait_began(const struct liveness *liveness, const struct cluster_state *cluster,
                              uint64_t within_ns)
{
    if (liveness->fault_ns + within_ns > cluster->now_ns)
        return "the start or the last fault";
    if (liveness->quiet_since_ns + within_ns > cluster->now_ns)
        return "the last action or membership change";
    return "the last leader stopped working";
}

static const char *judgement_text(const struct liveness *liveness,
                                  const struct cluster_state *cluster)
{
    uint64_t within_ns = 0;
    if (liveness->partition)
        return liveness->partition;
    if (liveness->absent)
        return str("a healthy quorum%s was connected but had no working leader from %s to %s",
                   IF(bears_outsiders(cluster->scenario), " (not necessarily all voters)"),
                   str_at(liveness->absent_from_ns),
                   str_at(min_u64(liveness->absent_until_ns, cluster->now_ns)));
    const char *why = objection(cluster, &within_ns);
    return why ? why
               : str("the run ends less than %s after %s", str_span(within_ns),
                     wait_began(liveness, cluster, within_ns));
}

const char *liveness_reason(const struct liveness *liveness, const struct cluster_state *cluster)
{
    uint32_t idle = liveness->absent ? liveness->idle_leader : idle_leader(cluster);
    return JOIN("; ", judgement_text(liveness, cluster),
                IF(idle, "%s was elected but appended no empty entry, so it could commit nothing",
                   node_name(cluster, idle)));
}

const char *liveness_needs(const struct liveness *liveness, const struct cluster_state *cluster,
                           uint64_t *until_ns)
{
    uint64_t within_ns = 0;
    const char *why = objection(cluster, &within_ns);
    *until_ns = max_u64(liveness->quiet_since_ns, health_of(cluster)->serving_since_ns) + within_ns;
    return why;
}
