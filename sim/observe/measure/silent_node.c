#include "sim/observe/measure/silent_node.h"

#include <stdio.h>

#include "sim/base/str.h"
#include "sim/cluster/faults.h"
#include "sim/cluster/stream.h"

/* The actions that Raft requires of a node. They are in election order, so that a cause is reported
 * before its effects. */
enum required_action {
    PREVOTE,
    PREVOTE_REPLY,
    VOTE,
    VOTE_REPLY,
    LEAD,
    APPEND_REPLY,
    BEAT_REPLY,
    TIMER,
    REQUIRED_ACTIONS
};

#define BIT RAFT_MSG_BIT
/* The bit for a message whose kind the user's library does not state. The library sends it as
 * RAFTSIM_OTHER_MESSAGE, which raftsim sees as RAFT_MSG_PROPOSE because the two have the same
 * number. Such a message could be of any kind, so it satisfies every rule below. */
#define UNLABELLED BIT(PROPOSE)

static const struct rule {
    /* Parts of the report "n3 <did> 9 <unit>s and sent no <message>". */
    const char *did, *unit, *message;
    uint64_t done_by; /* sending any message of these kinds satisfies the rule */
    uint64_t least;   /* the minimum number of occasions before a node is reported */
} rules[REQUIRED_ACTIONS] = {
    [PREVOTE] = {"began", "pre-vote", "pre-vote request", BIT(PREVOTE) | BIT(VOTE), 1},
    /* Report a missing reply only after 3 requests, because a library may refuse a pre-vote by not
     * answering. */
    [PREVOTE_REPLY] = {"was asked for", "pre-vote", "reply", BIT(PREVOTE_REPLY), 3},
    [VOTE] = {"campaigned", "time", "vote request", BIT(VOTE), 1},
    [VOTE_REPLY] = {"granted", "vote", "reply", BIT(VOTE_REPLY), 1},
    [LEAD] = {"won", "election", "append or heartbeat", RAFT_MSGS_OF_LEADER, 1},
    [APPEND_REPLY] = {"received", "append", "reply", BIT(APPEND_REPLY), 3},
    [BEAT_REPLY] = {"received", "heartbeat", "reply", RAFT_MSGS_OF_FOLLOWER, 3},
    [TIMER] = {.done_by = BIT(PREVOTE) | BIT(VOTE) | RAFT_MSGS_OF_LEADER, .least = 1},
};

/* Report a node that does not campaign within this many of its longest election timeouts. */
enum { TIMEOUTS_MISSED = 3 };

/* The state of one watched node. Waits are measured in idle time, which advances only while the
 * node is running and has no write pending. Slow disks, pauses and crashes therefore add nothing to
 * a wait. */
struct watched_node {
    bool runs, paused, campaigned;
    /* At some point the node processed its inputs slowly, or the scenario planted a bug in the
     * server around its Raft library. Either could explain a missing message. */
    bool hindered;
    uint64_t timeout_ns;      /* its longest election timeout */
    uint64_t issued, durable; /* sequence numbers of its latest issued and durable writes */
    uint64_t idle_ns, at_ns;  /* total idle time as of at_ns */
    uint64_t started_ns;      /* when the node last started */
    uint64_t sent;            /* bit mask of the message kinds that it has sent */
    bool follows;             /* it has heard from a leader since its last start or election */
    uint64_t heard_ns, heard_idle_ns; /* time and idle time of that leader's latest message */
    struct occasions {
        uint64_t count;
        bool waits; /* a wait is open; it began at idle time `from_ns` */
        uint64_t from_ns, longest_ns;
    } actions[REQUIRED_ACTIONS];
};

struct silence_watch {
    /* The number of watched nodes. It is 0 if no node runs a user's Raft library, or if messages
     * cannot be observed. */
    uint32_t count;
    struct watched_node *nodes;
    size_t room;
    /* The run's first campaign that came before the node's minimum election timeout. */
    struct early_campaign {
        uint32_t node; /* the node, or 0 if there was no such campaign */
        uint64_t after_ns, election_min_ns;
    } early;
};

/* Adds the time since the last update to the node's idle time, if the node is running, is not
 * paused and has no write pending. */
static void advance_idle_time(struct watched_node *node, uint64_t now_ns)
{
    if (node->runs && !node->paused && node->durable >= node->issued)
        node->idle_ns += now_ns - node->at_ns;
    node->at_ns = now_ns;
}

/* Counts one more occasion on which Raft requires this action of the node, and starts timing the
 * wait for it unless a wait is already open. */
static void begin_wait_for_action(struct watched_node *node, enum required_action action)
{
    struct occasions *one = &node->actions[action];
    one->count++;
    one->from_ns = one->waits ? one->from_ns : node->idle_ns;
    one->waits = true;
}

static void end_wait_for_action(struct watched_node *node, enum required_action action)
{
    struct occasions *one = &node->actions[action];
    if (one->waits)
        one->longest_ns = max_u64(one->longest_ns, node->idle_ns - one->from_ns);
    one->waits = false;
}

/* Restarts the timer within which this voter must campaign if it hears from no leader. After a
 * membership change the timer stays off, because it is unknown whether the node considers itself a
 * voter. */
static void restart_wait_for_campaign(struct watched_node *node, const struct node_state *state)
{
    end_wait_for_action(node, TIMER);
    if (node->runs && !state->view->configured && members_vote(state->view->members, state->id))
        begin_wait_for_action(node, TIMER);
}

/* Starts the wait for a reply to an append or heartbeat, or to a pre-vote if the node knows no
 * leader. A leader's message or a vote or pre-vote request also restarts the wait for a campaign.
 * Messages of older terms are ignored. */
static void on_delivery(struct watched_node *node, const struct node_state *state,
                        const struct record *record)
{
    if (record->term < state->term)
        return;
    if ((BIT(APPEND) | BIT(HEARTBEAT)) >> record->message & 1) {
        node->follows = true;
        node->heard_ns = record->at_ns;
        node->heard_idle_ns = node->idle_ns;
    } else if (record->term > state->term) {
        node->follows = false;
    }
    if (record->message == RAFT_MSG_APPEND)
        begin_wait_for_action(node, APPEND_REPLY);
    else if (record->message == RAFT_MSG_HEARTBEAT)
        begin_wait_for_action(node, BEAT_REPLY);
    else if (record->message == RAFT_MSG_PREVOTE && !state->view->lead)
        begin_wait_for_action(node, PREVOTE_REPLY);
    if ((RAFT_MSGS_OF_LEADER | BIT(VOTE) | BIT(PREVOTE)) >> record->message & 1)
        restart_wait_for_campaign(node, state);
}

/* Returns true if the node's configuration has more than one voter. */
static bool has_peers(const struct node_state *state)
{
    return raft_set_count(&state->view->members->voters) > 1;
}

/* Remembers the first campaign that came before the node's minimum election timeout. The time
 * counts from the node's start, because a library need not reset its timer at any other point.
 * A declared timeout may include a leader's lease, as openraft's does, so it counts from the
 * leader's last message, provided that the node had time to process that message. */
static void check_early_campaign(struct silence_watch *watch, const struct node_state *state,
                                 const struct record *record)
{
    enum { FAST_PPM = 50000 }; /* a clock 5 % fast stays within the 10 % tolerance below */
    uint64_t least_ns = state->options.election_min * timer_unit_ns(&state->options);
    const struct watched_node *node = &watch->nodes[state->id];
    uint64_t declared_beat_ns = state->backend.declared.heartbeat_ns;
    if (declared_beat_ns &&
        (!node->follows || node->idle_ns - node->heard_idle_ns < declared_beat_ns))
        return;
    uint64_t after_ns = record->at_ns - (declared_beat_ns ? node->heard_ns : node->started_ns);
    if (!watch->early.node && state->backend.context && has_peers(state) &&
        record->detail == RAFT_NOTE_CAMPAIGN_TIMEOUT && !state->host.skip_first_ticks &&
        state->clock.ppm < FAST_PPM && after_ns + state->options.tick_ns < least_ns / 10 * 9)
        watch->early = (struct early_campaign){state->id, after_ns, least_ns};
}

/* Notes when Raft requires a node to act, such as to reply to an append, and which kinds of message
 * the node sends. */
static void track_actions_required_by_raft(void *context, const struct cluster_state *cluster,
                                           const struct record *record)
{
    struct silence_watch *watch = context;
    if (!record->node || record->node > watch->count) /* ignore clients */
        return;
    struct watched_node *node = &watch->nodes[record->node];
    const struct node_state *state = cluster->nodes[record->node];
    advance_idle_time(node, record->at_ns);
    node->hindered |=
        host_queues_messages(&state->host) || state->overloaded_until_ns || state->step_until_ns;
    switch (record->kind) {
    case RECORD_SENT:
    case RECORD_LOST: /* includes messages that the host or transport dropped */
        node->sent |= UINT64_C(1) << record->message;
        break;
    case RECORD_DELIVERED:
        on_delivery(node, state, record);
        break;
    case RECORD_CAMPAIGN:
        node->campaigned = true;
        check_early_campaign(watch, state, record);
        node->follows = false;
        if (has_peers(state))
            begin_wait_for_action(node, record->prevote ? PREVOTE : VOTE);
        break;
    case RECORD_BECAME_LEADER:
        if (has_peers(state))
            begin_wait_for_action(node, LEAD);
        break;
    case RECORD_VOTED:
        if (record->peer && record->peer != record->node)
            begin_wait_for_action(node, VOTE_REPLY);
        break;
    case RECORD_BECAME_FOLLOWER: /* a node that steps down may drop unsent requests */
        end_wait_for_action(node, PREVOTE);
        end_wait_for_action(node, VOTE);
        end_wait_for_action(node, LEAD);
        break;
    case RECORD_WRITE:
    case RECORD_DURABLE:
        *(record->kind == RECORD_WRITE ? &node->issued : &node->durable) = record->value + 1;
        break;
    case RECORD_PAUSED:
    case RECORD_RESUMED:
        node->paused = record->kind == RECORD_PAUSED;
        break;
    case RECORD_STARTED:
    case RECORD_CRASHED:
        for (enum required_action action = 0; action < REQUIRED_ACTIONS; action++)
            end_wait_for_action(node, action);
        node->runs = record->kind == RECORD_STARTED;
        node->started_ns = record->at_ns;
        node->follows = false;
        node->paused = state->held;
        node->issued = node->durable = 0;
        node->timeout_ns = max_u64(node->timeout_ns, raft_longest_wait(&state->options) *
                                                         timer_unit_ns(&state->options));
        restart_wait_for_campaign(node, state);
        break;
    default: /* RECORD_TERM or RECORD_MEMBERS */
        end_wait_for_action(node, VOTE_REPLY);
        restart_wait_for_campaign(node, state);
    }
}

void silence_watch_open(struct silence_watch **kept, const struct cluster_state *cluster)
{
    uint32_t id = cluster->node_count;
    while (id && !cluster->scenario->nodes[id].backend.context)
        id--;
    if (*kept)
        (*kept)->count = (*kept)->early.node = 0;
    if (!id || !cluster_knows(cluster, KNOWS_MESSAGES))
        return;
    struct silence_watch *watch = *kept = *kept ? *kept : allocate(1, sizeof *watch);
    watch->count = cluster->node_count;
    watch->nodes = zeroed_room(watch->nodes, &watch->room, watch->count + 1, sizeof *watch->nodes);
    cluster_subscribe(
        cluster,
        KINDS(RECORD_SENT, RECORD_LOST, RECORD_DELIVERED, RECORD_CAMPAIGN, RECORD_BECAME_LEADER,
              RECORD_VOTED, RECORD_BECAME_FOLLOWER, RECORD_WRITE, RECORD_DURABLE, RECORD_PAUSED,
              RECORD_RESUMED, RECORD_STARTED, RECORD_CRASHED, RECORD_TERM, RECORD_MEMBERS),
        (struct subscription){.observe = track_actions_required_by_raft, .state = watch});
}

void silence_watch_free(struct silence_watch *watch)
{
    if (watch)
        deallocate(watch->nodes);
    deallocate(watch);
}

/* ---- judging ---- */

/* Returns true if the scenario may explain why the node acted late or early. Either its clock is
 * more than 10 % slow, or a fault slowed the node, changed its clock or election timeout, or
 * stalled its state machine. */
static bool was_node_timing_disturbed(const struct cluster_state *cluster, uint32_t id)
{
    enum { SLOW_PPM = -100000 };
    const struct fault_query query = {.node = id,
                                      .effects = EFFECT(SLOWS_STEPS) | EFFECT(CHANGES_CLOCK) |
                                                 EFFECT(SETS_TIMEOUT) | EFFECT(STALLS_APPLY)};
    return cluster->nodes[id]->clock.ppm < SLOW_PPM || fault_find(cluster, query);
}

/* Returns how long the node, while idle, failed to take a required action such as replying to an
 * append. Returns 0 if the delay was too short or has another explanation than a bug. */
static uint64_t overdue_ns(struct watched_node node, const struct cluster_state *cluster,
                           uint32_t id, enum required_action action)
{
    const struct node_state *state = cluster->nodes[id];
    uint64_t allowed_ns = cluster->shortest_timeout_ns / 2;
    if (node.actions[action].count < rules[action].least ||
        node.sent & (rules[action].done_by | UNLABELLED) || node.hindered ||
        (action == TIMER && node.campaigned) || !state->backend.context)
        return 0;
    if (action == TIMER)
        allowed_ns = node.timeout_ns * TIMEOUTS_MISSED * max_u64(1, state->host.restart_factor);
    advance_idle_time(&node, cluster->now_ns);
    end_wait_for_action(&node, action);
    uint64_t waited_ns = node.actions[action].longest_ns;
    return waited_ns > allowed_ns && !was_node_timing_disturbed(cluster, id) ? waited_ns : 0;
}

static const char *describe_missing_action(const struct watched_node *node,
                                           const struct cluster_state *cluster, uint32_t id,
                                           enum required_action action)
{
    const struct rule *rule = &rules[action];
    if (action == TIMER)
        return str(
            "%s did not hear from a leader for %s but never campaigned, although its election "
            "timeout is at most %s.",
            node_name(cluster, id), short_span(overdue_ns(*node, cluster, id, action)).text,
            short_duration(node->timeout_ns).text);
    return str("%s %s %s and sent no %s.", node_name(cluster, id), rule->did,
               short_counted(node->actions[action].count, rule->unit).text,
               node->sent & (UNLABELLED - 1) ? rule->message : "message");
}

struct silent_node silent_node_find(const struct silence_watch *watch,
                                    const struct cluster_state *cluster)
{
    struct silent_node silence = {.text = ""};
    for (enum required_action action = 0; watch && action < REQUIRED_ACTIONS && !*silence.text;
         action++) {
        uint32_t worst = 0, count = 0;
        for (uint32_t id = 1; id <= watch->count; id++) {
            if (!overdue_ns(watch->nodes[id], cluster, id, action))
                continue;
            if (!count++ ||
                watch->nodes[id].actions[action].count > watch->nodes[worst].actions[action].count)
                worst = id;
        }
        if (!count)
            continue;
        snprintf(silence.text, sizeof silence.text, "%s%s Check that your code %s.",
                 describe_missing_action(&watch->nodes[worst], cluster, worst, action),
                 IF(count > 1, " The same goes for %s.", str_counted(count - 1, "other node")),
                 action == TIMER ? "runs its timers" : "sends these messages");
    }
    if (*silence.text || !watch || !watch->early.node ||
        was_node_timing_disturbed(cluster, watch->early.node))
        return silence;
    silence.early = true;
    bool declares = cluster->nodes[watch->early.node]->backend.declared.heartbeat_ns > 0;
    const char *advice =
        declares ? "Check that your code uses the timeouts that it declares."
                 : "If your code has its own timeouts, set the same ones in cluster.raft.";
    snprintf(silence.text, sizeof silence.text,
             "Note: %.40s campaigned %.20s after %s, but election_min is %.20s. %s",
             node_name(cluster, watch->early.node), short_span(watch->early.after_ns).text,
             declares ? "it heard from a leader" : "it started",
             short_duration(watch->early.election_min_ns).text, advice);
    return silence;
}
