#include "sim/observe/measure/silent_node.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/cluster/faults.h"
#include "sim/cluster/stream.h"

/* In the order of an election, so that a cause is named before its effects. */
enum duty {
    PREVOTE,
    PREVOTE_REPLY,
    VOTE,
    VOTE_REPLY,
    LEAD,
    APPEND_REPLY,
    BEAT_REPLY,
    TIMER,
    DUTIES
};

#define BIT RAFT_MSG_BIT
/* RAFTSIM_OTHER_MESSAGE, the last kind that a library has. It may stand for any other. */
#define UNLABELLED BIT(PROPOSE)

static const struct rule {
    const char *did, *unit, *message; /* "n3 DID 9 UNITs and sent no MESSAGE" */
    uint64_t done_by;                 /* one message of these kinds in the run clears the node */
    uint64_t least;                   /* fewer occasions prove nothing */
} rules[DUTIES] = {
    [PREVOTE] = {"began", "pre-vote", "pre-vote request", BIT(PREVOTE) | BIT(VOTE), 1},
    /* A library may refuse a pre-vote by not answering. */
    [PREVOTE_REPLY] = {"was asked for", "pre-vote", "reply", BIT(PREVOTE_REPLY), 3},
    [VOTE] = {"campaigned", "time", "vote request", BIT(VOTE), 1},
    [VOTE_REPLY] = {"granted", "vote", "reply", BIT(VOTE_REPLY), 1},
    [LEAD] = {"won", "election", "append or heartbeat", RAFT_MSGS_OF_LEADER, 1},
    [APPEND_REPLY] = {"received", "append", "reply", BIT(APPEND_REPLY), 3},
    [BEAT_REPLY] = {"received", "heartbeat", "reply", RAFT_MSGS_OF_FOLLOWER, 3},
    [TIMER] = {.done_by = BIT(PREVOTE) | BIT(VOTE) | RAFT_MSGS_OF_LEADER, .least = 1},
};

/* How many of its longest election timeouts a node may let pass without a campaign. */
enum { TIMEOUTS_MISSED = 3 };

/* Waits are measured in idle time, which passes only while the node runs and has no write pending.
 * So no disk, pause or crash explains a wait. */
struct watched {
    bool runs, paused, campaigned;
    bool hindered;            /* at some time its steps were slow, or its host had a fault */
    uint64_t timeout_ns;      /* its longest election timeout */
    uint64_t issued, durable; /* the numbers of its latest writes */
    uint64_t idle_ns, at_ns;  /* its idle time up to that instant */
    uint64_t started_ns;      /* its latest start */
    uint64_t sent;            /* kinds of message, a bit each */
    struct occasions {
        uint64_t count;
        bool waits; /* since `from_ns` of idle time */
        uint64_t from_ns, longest_ns;
    } duties[DUTIES];
};

struct silence_watch {
    uint32_t count; /* 0: this run has no library */
    struct watched *nodes;
    size_t room;
    struct early_campaign {
        uint32_t node; /* 0: there was none */
        uint64_t after_ns, election_min_ns;
    } early; /* the first of the run */
};

static void pass_time(struct watched *node, uint64_t now_ns)
{
    if (node->runs && !node->paused && node->durable >= node->issued)
        node->idle_ns += now_ns - node->at_ns;
    node->at_ns = now_ns;
}

static void begin_wait(struct watched *node, enum duty duty)
{
    struct occasions *one = &node->duties[duty];
    one->count++;
    one->from_ns = one->waits ? one->from_ns : node->idle_ns;
    one->waits = true;
}

static void end_wait(struct watched *node, enum duty duty)
{
    struct occasions *one = &node->duties[duty];
    if (one->waits)
        one->longest_ns = max_u64(one->longest_ns, node->idle_ns - one->from_ns);
    one->waits = false;
}

/* A node may delay its campaign once members change: its own view of them is not known. */
static void restart_timer(struct watched *node, const struct node_state *state)
{
    end_wait(node, TIMER);
    if (node->runs && !state->view->configured && members_vote(state->view->members, state->id))
        begin_wait(node, TIMER);
}

static void on_delivery(struct watched *node, const struct node_state *state,
                        const struct record *record)
{
    if (record->term < state->term)
        return;
    if (record->message == RAFT_MSG_APPEND)
        begin_wait(node, APPEND_REPLY);
    else if (record->message == RAFT_MSG_HEARTBEAT)
        begin_wait(node, BEAT_REPLY);
    else if (record->message == RAFT_MSG_PREVOTE && !state->view->lead)
        begin_wait(node, PREVOTE_REPLY);
    if ((RAFT_MSGS_OF_LEADER | BIT(VOTE) | BIT(PREVOTE)) >> record->message & 1)
        restart_timer(node, state);
}

static bool has_peers(const struct node_state *state)
{
    return raft_set_count(&state->view->members->voters) > 1;
}

/* Measured from the node's start, because a library need not reset its timer at any other time. */
static void check_early(struct silence_watch *watch, const struct node_state *state,
                        const struct record *record)
{
    enum { FAST_PPM = 50000 }; /* within the 10 % that are tolerated below */
    uint64_t least_ns = state->options.election_min * timer_unit_ns(&state->options);
    uint64_t after_ns = record->at_ns - watch->nodes[state->id].started_ns;
    if (!watch->early.node && state->backend.context && has_peers(state) &&
        record->detail == RAFT_NOTE_CAMPAIGN_TIMEOUT && !state->host.skip_first_ticks &&
        state->clock.ppm < FAST_PPM && after_ns + state->options.tick_ns < least_ns / 10 * 9)
        watch->early = (struct early_campaign){state->id, after_ns, least_ns};
}

static void observe(void *context, const struct cluster_state *cluster, const struct record *record)
{
    struct silence_watch *watch = context;
    if (!record->node || record->node > watch->count) /* a client */
        return;
    struct watched *node = &watch->nodes[record->node];
    const struct node_state *state = cluster->nodes[record->node];
    pass_time(node, record->at_ns);
    node->hindered |= state->host.faults || state->overloaded_until_ns || state->step_until_ns;
    switch (record->kind) {
    case RECORD_SENT:
    case RECORD_LOST: /* also those that the host or the transport never sent */
        node->sent |= UINT64_C(1) << record->message;
        break;
    case RECORD_DELIVERED:
        on_delivery(node, state, record);
        break;
    case RECORD_CAMPAIGN:
        node->campaigned = true;
        check_early(watch, state, record);
        if (has_peers(state))
            begin_wait(node, record->prevote ? PREVOTE : VOTE);
        break;
    case RECORD_BECAME_LEADER:
        if (has_peers(state))
            begin_wait(node, LEAD);
        break;
    case RECORD_VOTED:
        if (record->peer && record->peer != record->node)
            begin_wait(node, VOTE_REPLY);
        break;
    case RECORD_BECAME_FOLLOWER: /* it may drop what it had not sent yet */
        end_wait(node, PREVOTE);
        end_wait(node, VOTE);
        end_wait(node, LEAD);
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
        for (enum duty duty = 0; duty < DUTIES; duty++)
            end_wait(node, duty);
        node->runs = record->kind == RECORD_STARTED;
        node->started_ns = record->at_ns;
        node->paused = state->held;
        node->issued = node->durable = 0;
        node->timeout_ns = max_u64(node->timeout_ns, raft_longest_wait(&state->options) *
                                                         timer_unit_ns(&state->options));
        restart_timer(node, state);
        break;
    default: /* a new term, or other members */
        end_wait(node, VOTE_REPLY);
        restart_timer(node, state);
    }
}

void silent_node_open(struct silence_watch **kept, const struct cluster_state *cluster)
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
    watch->nodes = make_room(watch->nodes, &watch->room, watch->count + 1, sizeof *watch->nodes);
    memset(watch->nodes, 0, (watch->count + 1) * sizeof *watch->nodes);
    cluster_subscribe(cluster,
                      KINDS(RECORD_SENT, RECORD_LOST, RECORD_DELIVERED, RECORD_CAMPAIGN,
                            RECORD_BECAME_LEADER, RECORD_VOTED, RECORD_BECAME_FOLLOWER,
                            RECORD_WRITE, RECORD_DURABLE, RECORD_PAUSED, RECORD_RESUMED,
                            RECORD_STARTED, RECORD_CRASHED, RECORD_TERM, RECORD_MEMBERS),
                      (struct subscription){.observe = observe, .state = watch});
}

void silent_node_free(struct silence_watch *watch)
{
    if (watch)
        free(watch->nodes);
    free(watch);
}

/* ---- judging ---- */

static bool timers_were_changed(const struct cluster_state *cluster, uint32_t id)
{
    enum { SLOW_PPM = -100000 };
    const struct fault_query query = {.node = id,
                                      .effects = EFFECT(SLOWS_STEPS) | EFFECT(CHANGES_CLOCK) |
                                                 EFFECT(SETS_TIMEOUT) | EFFECT(STALLS_APPLY)};
    return cluster->nodes[id]->clock.ppm < SLOW_PPM || fault_find(cluster, query);
}

/* How long the node neglected the duty, in idle time; 0 if that proves nothing. */
static uint64_t neglected_ns(struct watched node, const struct cluster_state *cluster, uint32_t id,
                             enum duty duty)
{
    const struct node_state *state = cluster->nodes[id];
    uint64_t allowed_ns = cluster->shortest_timeout_ns / 2;
    if (node.duties[duty].count < rules[duty].least ||
        node.sent & (rules[duty].done_by | UNLABELLED) || node.hindered ||
        (duty == TIMER && node.campaigned) || !state->backend.context)
        return 0;
    if (duty == TIMER)
        allowed_ns = node.timeout_ns * TIMEOUTS_MISSED * max_u64(1, state->host.restart_factor);
    pass_time(&node, cluster->now_ns);
    end_wait(&node, duty);
    uint64_t waited_ns = node.duties[duty].longest_ns;
    return waited_ns > allowed_ns && !timers_were_changed(cluster, id) ? waited_ns : 0;
}

static void describe(const struct watched *node, const struct cluster_state *cluster, uint32_t id,
                     enum duty duty, struct text *text)
{
    const struct rule *rule = &rules[duty];
    if (duty == TIMER)
        text_add(text,
                 "%s did not hear from a leader for %s but never campaigned, although its election "
                 "timeout is at most %s.",
                 node_name(cluster, id), short_span(neglected_ns(*node, cluster, id, duty)).text,
                 short_duration(node->timeout_ns).text);
    else
        text_add(text, "%s %s %s and sent no %s.", node_name(cluster, id), rule->did,
                 short_counted(node->duties[duty].count, rule->unit).text,
                 node->sent & (UNLABELLED - 1) ? rule->message : "message");
}

struct silent_node silent_node_find(const struct silence_watch *watch,
                                    const struct cluster_state *cluster)
{
    struct silent_node silence = {.text = ""};
    for (enum duty duty = 0; watch && duty < DUTIES && !*silence.text; duty++) {
        uint32_t worst = 0, count = 0;
        for (uint32_t id = 1; id <= watch->count; id++) {
            if (!neglected_ns(watch->nodes[id], cluster, id, duty))
                continue;
            if (!count++ ||
                watch->nodes[id].duties[duty].count > watch->nodes[worst].duties[duty].count)
                worst = id;
        }
        if (!count)
            continue;
        struct text text = {0};
        describe(&watch->nodes[worst], cluster, worst, duty, &text);
        if (count > 1)
            text_add(&text, " The same goes for %s.", short_counted(count - 1, "other node").text);
        snprintf(silence.text, sizeof silence.text, "%s Check that your code %s.", text_of(&text),
                 duty == TIMER ? "runs its timers" : "sends these messages");
        text_close(&text);
    }
    if (*silence.text || !watch || !watch->early.node ||
        timers_were_changed(cluster, watch->early.node))
        return silence;
    silence.early = true;
    snprintf(silence.text, sizeof silence.text,
             "Note: %.40s campaigned %.20s after it started, but election_min is %.20s. If your "
             "code has its own timeouts, set the same ones in cluster.raft.",
             node_name(cluster, watch->early.node), short_span(watch->early.after_ns).text,
             short_duration(watch->early.election_min_ns).text);
    return silence;
}
