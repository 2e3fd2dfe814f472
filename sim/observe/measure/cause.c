#include "sim/observe/measure/cause.h"

#include "sim/cluster/faults.h"
#include "sim/observe/measure/campaign.h"

/* Who is asked about: the leader, and one other node or none. */
struct pair {
    uint32_t leader, other;
};

/* Was the deed in effect on the node in that time? */
static bool hit(const struct cluster_state *cluster, const struct deed *deed,
                struct timespan during, uint32_t node)
{
    return node &&
           fault_matches(cluster, deed, &(struct fault_query){.during = during, .node = node});
}

static bool on_links(const struct cluster_state *cluster, const struct deed *deed,
                     struct timespan during, const struct pair *pair)
{
    if (!pair->other)
        return raft_set_has(&deed->from, pair->leader) || raft_set_has(&deed->to, pair->leader);
    return fault_matches(
        cluster, deed,
        &(struct fault_query){
            .during = during, .from = pair->leader, .to = pair->other, .both = true});
}

/* Does the deed bear on them, by its kind of cause? */
static bool bears(const struct cluster_state *cluster, const struct deed *deed,
                  struct timespan during, const struct pair *pair)
{
    bool leader = hit(cluster, deed, during, pair->leader);
    switch (deed->action->cause) {
    case CAUSE_CRASH:
    case CAUSE_PAUSE:
    case CAUSE_DISK:
    case CAUSE_REMOVAL:
        return leader;
    case CAUSE_CLOCK:
        return leader || hit(cluster, deed, during, pair->other);
    case CAUSE_PARTITION:
    case CAUSE_ISOLATE:
        return on_links(cluster, deed, during, pair);
    case CAUSE_LINK:
        return leader || hit(cluster, deed, during, pair->other) ||
               on_links(cluster, deed, during, pair);
    case CAUSE_START:
    case CAUSE_TRANSFER:
    case CAUSE_UNPLANNED:
    case CAUSE_QUORUM:
    case CAUSE_COUNT:
        break;
    }
    return false;
}

/* The last deed with one of these causes that bears on them and lasted into the outage. */
static struct loss last_deed(const struct cluster_state *cluster, uint32_t wanted,
                             const struct pair *pair)
{
    const struct fault_query query = {.during =
                                          timespan_since(health_of(cluster)->serving_since_ns),
                                      .kinds = raft_peer_message_mask(),
                                      .causes = wanted};
    for (const struct deed *deed = NULL; (deed = fault_previous(cluster, &query, deed));)
        if (bears(cluster, deed, query.during, pair))
            return (struct loss){.cause = deed->action->cause, .item = deed->item + 1};
    return (struct loss){.cause = CAUSE_UNPLANNED};
}

/* Is it a follower that the action cut off, and not the leader? */
static bool isolates_follower(const struct cluster_state *cluster, const struct loss *loss,
                              uint32_t leader, uint32_t id)
{
    if (loss->cause != CAUSE_ISOLATE)
        return false;
    const struct deed *deed =
        fault_find(cluster, (struct fault_query){.running = true, .node = id, .item = loss->item});
    return deed && !raft_set_has(&deed->hit, leader);
}

/* Why a voter does not help the leader any more: it is down, held or its disk hangs, or they are
 * apart. */
static struct loss cause_of_absence(const struct cluster_state *cluster, uint32_t leader,
                                    uint32_t id)
{
    struct pair alone = {.leader = id}, apart = {.leader = leader, .other = id};
    const uint32_t stops = CAUSE_BIT(CRASH) | CAUSE_BIT(PAUSE) | CAUSE_BIT(DISK);
    if (node_runs(cluster, id) && !cluster->nodes[id]->disk.hung) {
        const uint32_t parts = CAUSE_BIT(ISOLATE) | CAUSE_BIT(PARTITION) | CAUSE_BIT(LINK);
        struct loss loss = last_deed(cluster, parts, &apart);
        if (isolates_follower(cluster, &loss, leader, id))
            loss = (struct loss){.cause = CAUSE_QUORUM, .item = loss.item, .node = id};
        return loss;
    }
    struct loss loss = last_deed(cluster, stops, &alone);
    loss.cause = id == leader ? CAUSE_DISK : CAUSE_QUORUM;
    loss.node = id == leader ? 0 : id;
    return loss;
}

/* The change of members that was applied now, if it began after the fault: without it the leader
 * would still have a quorum. Else the fault. */
static struct loss cause_of_change(const struct cluster_state *cluster, struct loss fault)
{
    if (health_of(cluster)->members_ns != cluster->now_ns)
        return fault;
    const struct deed *change =
        fault_find(cluster, (struct fault_query){.effects = EFFECTS_ON_MEMBERS});
    const struct deed *blamed =
        fault.item ? fault_find(cluster, (struct fault_query){.item = fault.item}) : NULL;
    if (!change || (blamed && blamed->number >= change->number))
        return fault;
    return (struct loss){
        .cause = CAUSE_QUORUM, .item = change->item + 1, .node = raft_set_next(&change->hit, 0)};
}

/* The leader runs, but too few voters exchange messages with it and store what it sends: what took
 * away the one that left last. If that same action stops the leader too, as when all machines lose
 * power and the followers' come first, the leader's own stop is the cause. */
static struct loss cause_of_quorum(const struct cluster_state *cluster, uint32_t leader)
{
    struct raft_set helpers = health_helpers(cluster, leader);
    const struct raft_members *members = health_members(cluster, leader);
    const uint64_t *gone_ns = health_of(cluster)->gone_ns;
    struct loss found = {.cause = CAUSE_UNPLANNED};
    uint64_t latest_ns = 0;
    for (uint32_t id = raft_set_next(&members->voters, 0); id;
         id = raft_set_next(&members->voters, id)) {
        if (raft_set_has(&helpers, id))
            continue;
        struct loss loss = cause_of_absence(cluster, leader, id);
        bool later =
            gone_ns[id] > latest_ns || (gone_ns[id] == latest_ns && loss.item >= found.item);
        if (loss.cause != CAUSE_UNPLANNED && later) {
            found = loss;
            latest_ns = gone_ns[id];
        }
    }
    struct pair alone = {.leader = leader};
    struct loss own =
        last_deed(cluster, CAUSE_BIT(CRASH) | CAUSE_BIT(PAUSE) | CAUSE_BIT(DISK), &alone);
    if (own.cause != CAUSE_UNPLANNED && own.item == found.item)
        return own;
    return cause_of_change(cluster, found);
}

uint32_t cause_rival(const struct cluster_state *cluster, uint32_t leader, uint64_t term)
{
    uint32_t found = 0;
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        if (id == leader || !node_runs(cluster, id) ||
            (!link_up(cluster, id, leader) && !link_up(cluster, leader, id)))
            continue;
        const struct raft_view *view = cluster->nodes[id]->view;
        if (view->term > term || (found && view->term == term && view->vote == id)) {
            found = id;
            term = view->term;
        }
    }
    return found;
}

static struct loss forced_by_plan(const struct cluster_state *cluster, struct loss loss)
{
    const struct health *health = health_of(cluster);
    uint64_t at_ns = health->rival ? health->rival_since_ns : cluster->now_ns;
    const struct fault_query query = {.during = timespan_at(at_ns), .node = loss.node};
    for (const struct deed *deed = NULL;
         loss.node && (deed = fault_previous(cluster, &query, deed));)
        if (deed->began_ns == at_ns)
            loss.item = deed->item + 1;
    return loss;
}

static struct loss cause_of_clock(const struct cluster_state *cluster,
                                  const struct campaigns *campaigns, const struct pair *pair)
{
    uint32_t node = campaigns_clock(campaigns, cluster, pair->leader) ? pair->leader : pair->other;
    if (!node || !campaigns_clock(campaigns, cluster, node))
        return (struct loss){.cause = CAUSE_UNPLANNED};
    uint32_t deed = campaigns->callers[node].deed - 1;
    return (struct loss){.cause = CAUSE_CLOCK, .item = cluster->deeds[deed].item + 1};
}

static bool campaigns_by(const struct campaigns *campaigns, uint32_t node, enum trigger trigger)
{
    uint32_t open = campaigns->callers[node].open;
    return open && campaigns->items[open - 1].trigger == trigger;
}

/* A pause, a disk write or a step holds the leader, whether or not the scenario slowed it. */
static struct loss cause_of_hold(const struct cluster_state *cluster, uint32_t leader)
{
    struct pair alone = {.leader = leader};
    const struct node_state *node = cluster->nodes[leader];
    struct loss loss = last_deed(cluster, CAUSE_BIT(PAUSE), &alone);
    bool waits = node->disk.holds_node || node->blocked;
    bool paused = loss.cause != CAUSE_UNPLANNED;
    bool by_disk = node->disk.hung ? waits || !node->held || !paused : waits && !paused;
    if (by_disk)
        loss = last_deed(cluster, CAUSE_BIT(DISK), &alone);
    if (loss.cause == CAUSE_UNPLANNED)
        loss.cause = by_disk ? CAUSE_DISK : CAUSE_PAUSE;
    return loss;
}

/* The scenario asked for it, or sent the leader SIGTERM, which then hands over first. */
static struct loss cause_of_transfer(const struct cluster_state *cluster, uint32_t leader)
{
    const struct fault_query stop = {
        .running = true, .node = leader, .effects = EFFECT(SHUTS_DOWN)};
    const struct deed *asked =
        fault_find(cluster, (struct fault_query){.effects = EFFECT(TRANSFERS)});
    const struct deed *stopped =
        cluster->nodes[leader]->hands_over ? fault_find(cluster, stop) : NULL;
    const struct deed *last =
        !asked || (stopped && stopped->number > asked->number) ? stopped : asked;
    return (struct loss){.cause = CAUSE_TRANSFER, .item = last ? last->item + 1 : 0};
}

/* It runs and could go on, but a higher term, or too few answers in time, ended it. A fault of
 * links is the cause only if the leader went without a quorum, not if it only made one follower
 * campaign. */
static struct loss cause_of_challenge(const struct cluster_state *cluster,
                                      const struct campaigns *campaigns, const struct pair *pair,
                                      const struct episode *before)
{
    if (campaigns_by(campaigns, pair->other, TRIGGER_TRANSFER))
        return (struct loss){.cause = CAUSE_TRANSFER};
    if (health_silent_since_ns(cluster, pair->leader) != NS_MAX)
        return cause_of_hold(cluster, pair->leader);
    struct loss unplanned = {.cause = CAUSE_UNPLANNED, .node = pair->other};
    if (campaigns_by(campaigns, pair->other, TRIGGER_FORCED) && !health_of(cluster)->stalled)
        return forced_by_plan(cluster, unplanned);
    struct pair alone = {pair->leader, 0};
    uint32_t own = CAUSE_BIT(DISK) | CAUSE_BIT(PAUSE) | CAUSE_BIT(REMOVAL);
    struct loss loss = last_deed(cluster, own, &alone);
    if (loss.cause == CAUSE_UNPLANNED)
        loss = cause_of_clock(cluster, campaigns, pair);
    if (loss.cause == CAUSE_UNPLANNED && (!pair->other || health_of(cluster)->stalled))
        loss = last_deed(cluster, CAUSE_BIT(LINK), pair);
    if (loss.cause != CAUSE_UNPLANNED)
        return loss;
    if (before && before->lost == pair->leader && before->outcome == OUTCOME_RESUMED &&
        before->end_ns + campaigns->patience_ns >= health_of(cluster)->serving_since_ns)
        return (struct loss){.cause = before->cause, .item = before->item, .node = before->by};
    return forced_by_plan(cluster, unplanned);
}

static struct loss cause_of_crash(const struct cluster_state *cluster, uint32_t leader)
{
    struct pair alone = {.leader = leader};
    uint32_t stops = CAUSE_BIT(CRASH) | CAUSE_BIT(PAUSE) | CAUSE_BIT(DISK);
    struct loss loss = last_deed(cluster, stops, &alone);
    /* A pause or a slow disk that hits a node while it shuts down is not what ends it. */
    struct loss end = last_deed(cluster, CAUSE_BIT(CRASH), &alone);
    if (end.item &&
        !action_does(cluster->scenario->items[loss.item - 1].action, EFFECTS_ENDING_PROCESS))
        return end;
    /* A shutdown can take so long that the node was elected again after its stop had ended. */
    const struct fault_query shutdown = {.node = leader, .effects = EFFECT(SHUTS_DOWN)};
    if (loss.cause == CAUSE_UNPLANNED && cluster->nodes[leader]->returns)
        loss.item = fault_find(cluster, shutdown)->item + 1;
    if (loss.cause == CAUSE_UNPLANNED)
        loss.cause = CAUSE_CRASH;
    return loss;
}

/* ---- stalls ---- */

enum awaited cause_awaited(const struct cluster_state *cluster)
{
    const struct health *health = health_of(cluster);
    const struct stall_watch *stall = &health->stall;
    if (!health->stalled)
        return AWAITED_NOTHING;
    if (stall->deferred > stall->commit)
        return AWAITED_APPLY;
    uint64_t since_ns = stall_unanswered_ns(stall, cluster, health_members(cluster, stall->leader));
    bool silent = since_ns <= health->serving_since_ns + healthy_reply_wait_ns(stall, 1);
    return silent ? AWAITED_ANSWERS : AWAITED_COMMIT;
}

/* The voters that may have held the leader up: not those that it did without before `from_ns`, nor
 * those that answer when answers are what it lacks. */
static struct raft_set suspects_of_stall(const struct cluster_state *cluster, uint32_t leader,
                                         uint64_t from_ns)
{
    const struct stall_watch *stall = &health_of(cluster)->stall;
    uint64_t to_ns = cause_awaited(cluster) == AWAITED_ANSWERS ? cluster->now_ns - stall->usual_ns
                                                               : ALL_ANSWERED;
    struct raft_set suspects = {{0}};
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (id != leader && members_vote(health_members(cluster, leader), id) &&
            cluster->stream->unanswered.since_ns[id] >= from_ns &&
            cluster->stream->unanswered.since_ns[id] <= to_ns)
            raft_set_add(&suspects, id);
    return suspects;
}

/* The loss, if the deed hit the leader, a suspect or a link between them; else its item is 0. */
static struct loss blame(const struct cluster_state *cluster, const struct deed *deed,
                         struct timespan during, uint32_t leader, const struct raft_set *suspects)
{
    const uint32_t stops =
        CAUSE_BIT(CRASH) | CAUSE_BIT(PAUSE) | CAUSE_BIT(DISK) | CAUSE_BIT(ISOLATE);
    struct loss loss = {.cause = deed->action->cause, .item = deed->item + 1};
    bool of_nodes = stops >> loss.cause & 1;
    if (of_nodes && hit(cluster, deed, during, leader))
        return loss;
    for (uint32_t id = raft_set_next(suspects, 0); id; id = raft_set_next(suspects, id)) {
        if (of_nodes && hit(cluster, deed, during, id))
            return (struct loss){.cause = CAUSE_QUORUM, .item = loss.item, .node = id};
        if (loss.cause != CAUSE_START &&
            on_links(cluster, deed, during, &(struct pair){leader, id}))
            return loss;
    }
    return (struct loss){.cause = CAUSE_UNPLANNED};
}

/* The last fault on the way to a quorum when the wait began. It may have ended long before the
 * stall was noticed. */
static struct loss cause_of_stall(const struct cluster_state *cluster, uint32_t leader)
{
    const struct health *health = health_of(cluster);
    uint64_t begin_ns = health->serving_since_ns,
             round_ns = healthy_reply_wait_ns(&health->stall, 1);
    uint64_t from_ns = begin_ns > round_ns ? begin_ns - round_ns : 0;
    struct raft_set suspects = suspects_of_stall(cluster, leader, from_ns);
    struct loss loss = {.cause = CAUSE_UNPLANNED};
    const struct fault_query query = {.during =
                                          timespan(from_ns, begin_ns + health->stall.usual_ns)};
    for (const struct deed *deed = NULL;
         !loss.item && (deed = fault_previous(cluster, &query, deed));)
        loss = blame(cluster, deed, query.during, leader, &suspects);
    return loss;
}

struct loss cause_find(const struct cluster_state *cluster, const struct campaigns *campaigns,
                       uint32_t leader, uint64_t term, const struct episode *before)
{
    const struct node_state *node = cluster->nodes[leader];
    const struct health *health = health_of(cluster);
    struct loss loss = {.cause = CAUSE_UNPLANNED};
    if (health->stalled)
        loss = cause_of_stall(cluster, leader);
    if (loss.cause != CAUSE_UNPLANNED)
        return loss;
    if (!node->running || node->leaves)
        return cause_of_crash(cluster, leader);
    if (node->held || (node->disk.hung && node->options.leader_writes_first))
        return cause_of_hold(cluster, leader);
    if (node->view->transferee)
        return health_silent_since_ns(cluster, leader) == NS_MAX
                   ? cause_of_transfer(cluster, leader)
                   : cause_of_hold(cluster, leader);
    if (!health_commits(cluster, leader))
        loss = cause_of_quorum(cluster, leader);
    if (loss.cause != CAUSE_UNPLANNED)
        return loss;
    struct pair pair = {leader, cause_rival(cluster, leader, term)};
    return cause_of_challenge(cluster, campaigns, &pair, before);
}
