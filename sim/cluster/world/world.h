/* Everything that is simulated, and the loop that moves it forward. */
#ifndef SIM_CLUSTER_WORLD_WORLD_H
#define SIM_CLUSTER_WORLD_WORLD_H

#include "raft/membership.h"
#include "sim/base/base.h"
#include "sim/base/rng.h"
#include "sim/cluster/world/queue.h"
#include "sim/record.h"
#include "sim/scenario/scenario.h"
#include "sim/unanswered.h"

struct holdup {
    uint8_t reason; /* enum stall_reason */
    uint8_t losses; /* of packets in a row */
};

/* Instead of an id: the block is a packet of TCP, and its body a struct wire. */
#define PACKET_OF_TCP UINT64_MAX

/* A message on its way: one flat block, owned by its event. */
struct packet {
    struct packet *next; /* in a pool, on a write that it waits for, or held back by a deed */
    uint64_t id;         /* of the message; until it is sent: when its host may send it */
    uint8_t size_class;
    /* Only over TCP: */
    struct holdup stall;
    bool first_packet_lost; /* drawn while its route was calm */
    uint32_t exits;         /* of its receiver: a later process does not get it */
    uint64_t connection;    /* 0: its route was calm, and the next three are not set */
    uint64_t sent_ns, bytes;
    uint64_t stream_end; /* it has arrived when the connection's bytes have, up to here */
    struct raft_message label;
    _Alignas(8) unsigned char body[];
};

/* What a leader with `peer_backoff` knows of a peer that it could not reach. */
struct retry {
    uint64_t term; /* of its office */
    uint32_t failures;
    uint64_t until_ns; /* it sends nothing to the peer before */
};

/* A write that its node has issued and that is not yet durable. */
struct pending {
    struct raft_write write; /* entries: a copy, in `entries` */
    struct raft_entry *entries;
    size_t entry_room;
    uint64_t number; /* of the node's writes */
    bool done;       /* durable; its node, held, has not heard of it yet */
    struct packet *waiting, **waiting_end;
};

struct disk {
    struct raft_durable durable; /* what a crash leaves; entries in `log` */
    struct raft_entry *log;
    size_t log_room;
    struct pending *queue; /* ring: oldest first, at [head .. head + count) & (room - 1) */
    size_t room, head, count;
    struct pending *lied; /* said to be durable, and not: oldest first */
    size_t lied_count, lied_room;
    uint64_t writes;             /* issued ever */
    uint64_t batch;              /* writes of the sync in progress, from the oldest; 0: idle */
    uint64_t sync;               /* which sync is in progress: the number of its event */
    bool overdue;                /* its time has come, but the disk is stalled */
    uint64_t durable_ticket;     /* all writes up to it are (said to be) durable */
    uint32_t stalls, full, lies; /* deeds under way; they count, so that they may overlap */
    uint32_t blocks;             /* deeds under way that make writes hold the node */
    uint32_t unblocks;           /* deeds under way that make writes not hold it */
    bool lose, tear;             /* at its next crash */
    bool holds_node;             /* its node waits for a write in progress */
    uint64_t began_ns, due_ns;   /* of the sync in progress */
    bool watched;                /* an EVENT_HANGS will look at it */
    bool hung;                   /* it outlasts the shortest election timeout */
    bool full_down;              /* its node is down because a write failed */
    bool wiped;                  /* since its node last started */
};

/* The node's own clock: own = base_own + (now - base_ns) * (1 + ppm / 10^6). */
struct clock {
    uint64_t base_ns, base_own_ns;
    int64_t ppm;
    uint64_t highest_own_ns; /* a clock set back stands still until it has caught up */
    uint64_t skipped_ns;     /* of missed ticks: the machine's clock is ahead by it */
};

struct node {
    struct raft_backend backend; /* a copy: those of a scenario end with it */
    void *raft;
    const struct raft_view *view;
    /* As last seen, so that a change becomes a record. */
    uint64_t term, commit, applied;
    uint64_t configured;
    uint32_t vote, lead, transferee;
    enum raft_role role;
    uint32_t id;
    bool running;                /* started and not crashed; it may still be held */
    uint32_t downs;              /* reasons to be down: it starts when the last one ends */
    bool added;                  /* whoever added it to the cluster has ended the first of them */
    bool member;                 /* by the latest change that it knows to be committed */
    bool exited;                 /* it was removed: the first of them, until it is added again */
    bool panicked;               /* it ended itself: the first of them, until it is taken down */
    uint32_t holds;              /* reasons to stand still: pauses, and a disk that blocks it */
    bool held;                   /* last said to be held: see node_runs */
    uint64_t held_since_ns;      /* when that began: before it was said, if a write or step holds */
    bool awaits_start;           /* started while it was held: it has not stepped yet */
    uint64_t started_ns;         /* the last time */
    bool starting;               /* its process is there, and its raft does not run yet */
    uint32_t processes;          /* begun so far, if that takes time */
    uint32_t stops;              /* reasons to be down as soon as it has handed over */
    uint64_t stops_by_ns;        /* it stops then in any case */
    bool hands_over;             /* it has begun to transfer its leadership before it stops */
    uint32_t incarnation;        /* starts so far */
    uint32_t exits;              /* processes that have ended; counted over TCP */
    uint32_t unpowered;          /* reasons why its machine has no power */
    uint64_t held_own_ns;        /* its own clock when it was held */
    bool timed;                  /* a timer is wanted */
    uint64_t deadline_ns;        /* when, by the time that its Raft sees */
    bool armed_any;              /* an entry of this node is in the queue and is the live one */
    struct moment wanted, armed; /* when the timer is due; which queue entry is the live one */
    uint64_t busy_until_ns, steps; /* slow nodes */
    uint64_t busy_since_ns;        /* without a break */
    uint64_t step_from_ns;  /* steps longer than the shortest election timeout: since when, */
    uint64_t step_until_ns; /* and until when, they hold the node; 0: none did */
    uint64_t chance_key;
    uint64_t tick_phase_ns; /* on its own clock */
    struct clock clock;
    uint64_t raft_ahead_ns;  /* of its own clock: ticks that its host skipped, less those that it
                                missed; modulo 2^64 */
    bool blocked;            /* its host's loop waits for the disk: no ticks, nothing is sent */
    uint64_t blocked_own_ns; /* its own clock when that began */
    uint64_t apply_later;    /* it applies up to here when its loop goes on */
    struct disk disk;
    struct raft_options options; /* now in force */
    bool burst;
    struct host_options host;            /* now in force */
    struct packet *queued, **queued_end; /* what its host is about to send, in order */
    uint64_t sender_free_ns; /* shared_send_queue: when its sender is done with a peer */
    struct event *inbox;     /* what arrived while it was held, in order: from inbox_first on */
    size_t inbox_first, inbox_count, inbox_room;
    uint64_t releases; /* the last of them goes through the inbox */
};

/* An item of the plan that took effect. */
struct deed {
    uint32_t number; /* in the world's table */
    uint32_t item;   /* position in the scenario's items */
    const struct action *action;
    const void *params;        /* item->params, const */
    uint64_t key;              /* of its chance */
    uint64_t began_ns, end_ns; /* end_ns: NS_MAX: not planned */
    uint64_t ended_ns;         /* when it really ended; 0: not yet */
    bool running;              /* begun and not ended */
    struct raft_set nodes;     /* what it holds: nodes, */
    struct raft_set from, to;  /* or links from .. to .. (and back, if both) */
    bool both;
    bool resets;            /* links that it cuts answer each packet with a reset */
    struct raft_set healed; /* links with both ends in here are no longer its business */
    uint32_t side_count;    /* partition */
    struct raft_set *sides; /* memory kept for the next run */
    uint32_t side_room;
    uint32_t *partitions; /* whose produces it stops, or leaders it elects; memory kept as sides' */
    size_t partition_count, partition_room;
    uint64_t turns;                  /* how often its links were cut or mended; odd: cut now */
    struct packet *held, **held_end; /* hold: messages kept back */
};

struct client {
    uint64_t key, ticks;
    uint64_t turns;    /* how often it turned to another node, for want of an answer */
    uint32_t believed; /* whom it thinks is the leader, or whom it asks; 0: nobody */
};

/* The rule that is broken when an implementation cannot go on (RAFT_FAILED): no invariant judges
 * it, the node's output says so. */
#define LIBRARY_FAILED "library-failed"

/* The verdict of an invariant. The first ends the run, unless the scenario continues after it. */
struct judge {
    bool broken;
    const char *rule;
    uint64_t at_ns;
    struct raft_set nodes;
    char detail[240];
};

enum { DAMAGE_MAX = 8 }; /* rules broken in one run, after the first */

/* Who wants to see records. */
struct subscription {
    void (*observe)(void *state, struct world *world, const struct record *record);
    void *state;
    uint64_t messages; /* of sent, delivered, lost, duplicated: only these kinds of message, a bit
                          each; 0: all */
};
enum { SUBSCRIPTIONS_MAX = 64 };

/* Records of messages, the first kinds, have an audience for each kind of message. */
enum {
    MESSAGE_RECORDS = RECORD_DUPLICATED + 1,
    AUDIENCES = MESSAGE_RECORDS * (RAFT_MSG_KINDS - 1) + RECORD_KINDS
};
static inline size_t audience_of(uint8_t kind, uint8_t message)
{
    return kind < MESSAGE_RECORDS ? (size_t)kind * RAFT_MSG_KINDS + message
                                  : (size_t)MESSAGE_RECORDS * (RAFT_MSG_KINDS - 1) + kind;
}

enum run_end {
    RUN_GOES_ON,
    RUN_DURATION,
    RUN_UNTIL,
    RUN_BROKEN,
    RUN_NOTHING_LEFT,
    RUN_LIMIT,
    RUN_MISSED_TARGET
};

/* See sim/cluster/world/bandwidth.h. */
struct bandwidth {
    uint64_t *idle_ns; /* when a link's queue is empty; to 0, from 0: those of a node's own */
    size_t idle_room;
    uint32_t *command_bytes; /* by id */
    size_t command_count, command_room;
};

struct world {
    const struct scenario *scenario;
    const struct raft_backend *forced_backend; /* instead of the scenario's; NULL: the scenario's */
    const struct scenario *yardstick; /* outages are what they would be with its election timeouts,
                                         if these are shorter; NULL: none */
    uint64_t seed;
    uint64_t now_ns;
    uint64_t events;              /* that stepped a node or changed the world */
    uint64_t popped, event_limit; /* events taken from the queue, and how many may be */
    uint64_t time_limit_ns;       /* for a plan without a duration */
    uint64_t
        shortest_timeout_ns; /* of all nodes' election timeouts: a longer write or step holds */
    uint64_t end_ns;
    bool stopped; /* a rule is broken, `until` is met or a target was missed: no more events */
    bool ended;
    struct queue queue;
    struct node *nodes; /* [1 .. node_count] */
    uint32_t node_count, node_room;
    struct raft_output output;
    struct trace_hash hash;
    struct judge judge;
    /* Network. Tables are [from * stride + to]. */
    uint32_t stride;
    size_t link_room;
    uint16_t *cuts;         /* deeds that lose all on the link; up at 0 */
    uint16_t *resets;       /* those of them that answer with a reset */
    uint32_t *link_sent;    /* [(from * stride + to) * RAFT_MSG_KINDS + kind] */
    uint64_t *link_last_ns; /* fifo links: last planned arrival */
    struct retry *retries;  /* leaders that wait before they try a dead peer again */
    size_t retry_room;
    bool any_retries;        /* some node has the option */
    bool tcp, any_bandwidth; /* as in the scenario: each message asks */
    struct route *routes;    /* sim/cluster/world/route.h */
    size_t route_count, route_room;
    struct bandwidth bandwidth;
    uint64_t message_ids;
    /* How many records of messages: [message * MESSAGE_RECORDS + kind of record]. */
    uint64_t fates[RAFT_MSG_KINDS * MESSAGE_RECORDS];
    uint64_t latency_base, loss_base, duplicate_base; /* rng_base of this run */
    bool costly_steps;                                /* the plan gives each step a time */
    struct packet *pool[32];                          /* free blocks by size class */
    /* Plan. */
    struct deed *deeds; /* all that began; a number never changes */
    uint32_t deed_count, deed_room;
    uint32_t *senders, *writers, *steppers; /* running deeds with on_send, on_write, on_step */
    uint32_t sender_count, writer_count, stepper_count, active_room;
    uint32_t *item_turns;                 /* chaos: how often each item came up */
    uint32_t *item_seen;                  /* `when`: records counted so far; the last is `until` */
    uint8_t when_kinds[RECORD_KINDS + 1]; /* record kinds that some `when` waits for */
    bool until_met;
    uint32_t missed_item; /* 1 + the item that hit nothing and had to; 0: none */
    struct client *clients;
    uint32_t client_room;
    uint64_t commands;           /* ids of proposals given out */
    struct raft_members members; /* as of the latest committed change; at first the plan's */
    uint64_t members_from;       /* its index; 0: of the plan */
    struct subscription subscriptions[SUBSCRIPTIONS_MAX];
    uint32_t subscription_count;
    uint64_t audience[AUDIENCES]; /* see audience_of: which subscriptions, a bit each */
    void *health;                 /* sim/observe/judge/health.h: who serves, who reaches whom */
    void *chains;                 /* sim/observe/judge/chain.h: what the logs hold, by hash */
    const struct broker_hooks *broker_hooks;
    struct brokers *brokers; /* sim/cluster/brokers/broker.h; NULL: the plan has no topics */
    struct calls *calls;     /* sim/cluster/world/call.h; NULL: no client of the plan reads */
    void *witness;           /* sim/observe/judge/witness.h: what clients were answered */
    struct judge damage[DAMAGE_MAX]; /* other rules that broke after `judge`, in that order */
    uint32_t damage_count;
    struct unanswered unanswered; /* for sim/observe/judge/stall.h */
};

/* ---- life of a run ---- */

/* A world of its own, empty. It keeps its memory from run to run. */
struct world *world_new(const struct broker_hooks *hooks);
/* Prepares a run: all before time 0. Observers subscribe between this and the first step. */
void world_open(struct world *world, const struct scenario *scenario, uint64_t seed);
/* Schedules the start of the plan: call once, after the observers have subscribed. */
void world_begin(struct world *world);
/* The next event happens. Anything but RUN_GOES_ON: the run is over, nothing happened. */
enum run_end world_step(struct world *world);
void world_free(struct world *world);

/* ---- records ---- */

/* Observers are called in the order in which they subscribed. `kinds`: see KINDS; NULL: none. */
void world_subscribe(struct world *world, const uint8_t *kinds, struct subscription subscription);
void world_notify(struct world *world, const struct record *record);
/* Something has happened now. All its observers have seen it when this returns. Always
 * inline: of a record that nobody wants, as most messages' are, only the words of its hash are
 * made. */
__attribute__((always_inline)) static inline void world_emit(struct world *world,
                                                             struct record record)
{
    record.at_ns = world->now_ns;
    if (trace_hashes[record.kind])
        trace_hash_add(&world->hash, &record);
    if (record.kind < MESSAGE_RECORDS) /* counted here, for most messages have no observer */
        world->fates[record.message * MESSAGE_RECORDS + record.kind]++;
    unanswered_add(&world->unanswered, &record);
    if (world->audience[audience_of(record.kind, record.message)] != 0) {
        struct record kept = record; /* a copy: else the record itself would have to be in memory */
        world_notify(world, &kept);
    }
}
/* An invariant is broken: the run ends after this event, unless the scenario continues after that
 * rule. `a` and `b` are ids of nodes, 0 = none. */
void world_break(struct world *world, const char *rule, uint32_t a, uint32_t b, const char *format,
                 ...) __attribute__((format(printf, 5, 6)));
/* An EVENT_ALARM at that time, so that an observer's deadline ends a silence. */
void world_alarm(struct world *world, uint64_t at_ns);

/* ---- what is so ---- */

/* Started, not crashed, not held. A pause holds a node from its beginning. A disk write or a step
 * that the node waits for holds it only once it outlasts the shortest election timeout: a shorter
 * one is latency. */
bool node_runs(const struct world *world, uint32_t id);
/* Up: no deed loses everything on it, nor, over TCP, on the way back, which the acknowledgements
 * take. A node always reaches itself. */
bool link_up(const struct world *world, uint32_t from, uint32_t to);
/* The running leader of the highest term; 0: none. */
uint32_t world_leader(const struct world *world);
/* Does it vote, by the latest change that is committed? */
bool is_voter(const struct world *world, uint32_t id);
/* The entry at an index of the node's log, as raft_backend.entry has it. */
static inline struct raft_entry node_entry(const struct node *node, uint64_t index)
{
    return node->backend.entry(node->raft, index);
}
/* Its name in the plan; "nobody" for 0. */
const char *world_name(const struct world *world, uint32_t id);

/* ---- what actions do (sim/cluster/world/process.c, node.c, net.c, disk.c, clock.c) ---- */

/* Counted: a node is down while anything keeps it down. First reason: a crash. */
void node_take_down(struct world *world, uint32_t id);
/* Its process ends itself, and stays down until somebody restarts it. */
void node_panic(struct world *world, uint32_t id);
/* It was removed from the cluster, and exits until it is added again. */
void node_exit(struct world *world, uint32_t id);
void node_let_up(struct world *world, uint32_t id);
/* The same, but a leader whose host does so hands its leadership over first. */
void node_shut_down(struct world *world, uint32_t id);
/* Undoes that: the node, if it is down, comes back with these options changed. */
void node_start_up(struct world *world, uint32_t id, const struct option_changes *changes);
/* Counted: a held node keeps its memory; what arrives waits in its inbox. */
void node_hold(struct world *world, uint32_t id);
void node_release(struct world *world, uint32_t id);
/* The node is no longer slow, unless another action slows it: what waits for earlier steps happens
 * now. */
void node_speed_up(struct world *world, uint32_t id);
/* It comes back with these options changed; NULL: with those that it had. */
void node_change(struct world *world, uint32_t id, const struct option_changes *changes);
/* Forgets all that its disk holds; the node must be down. */
void node_wipe(struct world *world, uint32_t id);
/* An input from the plan: CAMPAIGN, SET_TIMEOUT, TRANSFER ... A node that is down ignores it. */
void node_input(struct world *world, uint32_t id, struct raft_input input);
/* Proposes a new command at a node, as client 0. */
void node_propose(struct world *world, uint32_t id, uint64_t bytes);

/* Counted, directed. Emit a `links` record once after a batch of changes. */
void link_cut(struct world *world, uint32_t from, uint32_t to, bool resets);
void link_mend(struct world *world, uint32_t from, uint32_t to, bool resets);
/* Sends on a message that was held back. Takes the packet. */
void net_release(struct world *world, struct packet *packet);

/* After a change of stalls, full, lies, blocks: what can go on goes on. */
void disk_changed(struct world *world, uint32_t id);
/* Lies end: what was said to be durable becomes so. */
void disk_settle(struct world *world, uint32_t id);

void clock_jump(struct world *world, uint32_t id, int64_t by_ns);
void clock_drift(struct world *world, uint32_t id, int64_t ppm);
/* After a change of its clock: the timer is set anew. */
void node_rearm(struct world *world, uint32_t id);

/* ---- deeds (sim/cluster/world/plan.c) ---- */

/* The nodes that targets mean now, drawn by the deed's own chance. `others`: nodes that
 * TARGET_OTHERS leaves out. False: some target fits nobody. */
bool targets_resolve(struct world *world, struct deed *deed, const struct targets *targets,
                     const struct raft_set *others, struct raft_set *nodes);
/* Does the deed cover this link? */
bool deed_covers(const struct deed *deed, uint32_t from, uint32_t to);
/* Draw n for this deed and a link (or node) of it. */
uint64_t deed_draw(const struct deed *deed, uint64_t a, uint64_t b, uint64_t n);
/* Ends a running deed now. */
void deed_end(struct world *world, uint32_t number);
/* Wakes the deed (action->wake) at that time, while it runs. */
void deed_wake_at(struct world *world, struct deed *deed, uint64_t at_ns);

#endif
