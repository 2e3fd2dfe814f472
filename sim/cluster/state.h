/* All that observers may read of a cluster. Its driver keeps it current: the simulated world, or
 * real processes. Observers get it as a constant, and speak only through its stream (stream.h). */
#ifndef SIM_CLUSTER_STATE_H
#define SIM_CLUSTER_STATE_H

#include "raft/membership.h"
#include "sim/cluster/disk.h"
#include "sim/scenario/scenario.h"

/* What a driver can see beyond terms, roles and its own faults. A rule that needs more is not
 * checked, and such a metric is null. */
enum knowledge {
    KNOWS_GRANTS = 1 << 0,   /* which votes and pre-votes reached a candidate */
    KNOWS_MESSAGES = 1 << 1, /* every message */
    KNOWS_LOGS = 1 << 2,     /* the entries of each Raft log, and which are committed and applied */
    KNOWS_DISKS = 1 << 3,    /* what is durable */
    KNOWS_REPLICAS = 1 << 4, /* the logs of partitions, and each broker's metadata */
    KNOWS_START = 1 << 5,    /* how long the first election took */
    KNOWS_EVENTS = 1 << 6,   /* the events of a simulation, and so the hash that repeats it */
    KNOWS_ANSWERS = 1 << 7,  /* which commands a node had applied when it answered a client */
    KNOWS_SNAPSHOTS = 1 << 8, /* which were sent, and which restored */
    KNOWS_ALL = (1 << 9) - 1
};

/* The node's own clock: own = base_own + (now - base_ns) * (1 + ppm / 10^6). */
struct clock {
    uint64_t base_ns, base_own_ns;
    int64_t ppm;
    uint64_t highest_own_ns;  /* a clock set back stands still until it has caught up */
    uint64_t stands_until_ns; /* when it has caught up, or will; 0: it was never set back */
    uint64_t skipped_ns;      /* of missed ticks: the machine's clock is ahead by it */
};

/* Why a node is to be removed from the cluster, or last was. */
enum departure {
    DEPARTURE_OPERATOR,
    DEPARTURE_LEAVES, /* it asked for that when it got SIGTERM */
    DEPARTURE_DEAD    /* the leader's autopilot found it dead */
};

struct node_state {
    uint32_t id;
    bool running;           /* started and not crashed; it may still be held */
    bool held;              /* last said to be held: see node_runs */
    bool hands_over;        /* it has begun to transfer its leadership before it stops */
    bool leaves;            /* it waits for its removal from the cluster before it stops */
    uint8_t departure;      /* enum departure */
    uint32_t incarnation;   /* starts so far */
    uint64_t held_since_ns; /* before it was said, if a write or step holds it */
    const struct raft_view *view;
    /* As the records have told them so far: */
    enum raft_role role;
    uint64_t term, applied;
    struct raft_options options; /* now in force */
    struct host_options host;    /* now in force */
    /* KNOWS_LOGS: see node_entry. */
    struct raft_backend backend; /* a copy: those of a scenario end with it */
    void *raft;
    struct raft_ledger *ledger; /* the cluster's */
    /* What keeps it from working. A real process shows none of this but its pauses. */
    uint32_t holds;        /* reasons to stand still: pauses, and a disk that blocks it */
    uint32_t apply_stalls; /* reasons why its state machine stands still, while its Raft goes on */
    bool blocked;          /* its host's loop waits for the disk: no ticks, nothing is sent */
    bool applies_late;     /* a slow disk can delay its state machine: see world/database.h */
    struct packet *queued; /* what its host is about to send, in order */
    uint64_t busy_since_ns, busy_until_ns; /* of a slow node, without a break */
    uint64_t overloaded_until_ns; /* the end of its last long queue of steps; 0: it had none */
    uint64_t step_from_ns;        /* steps longer than the shortest election timeout: since when, */
    uint64_t step_until_ns;       /* and until when, they hold the node; 0: none did */
    struct clock clock;
    struct disk disk; /* KNOWS_DISKS */
};

/* etcd's FAQ calls a disk fast enough if a database commit, which is two syncs, takes less than
 * 25 ms. Such commits are simulated as instant, so a run with fast disks needs no events for them.
 */
#define FAST_COMMIT_NS (25 * NS_PER_MS)

static inline bool syncs_may_be_slow(const struct scenario *scenario)
{
    return scenario->delays_writes || distribution_high(&scenario->fsync) > FAST_COMMIT_NS / 2;
}

/* An item of the plan that took effect. */
struct deed {
    uint32_t number; /* in the world's table */
    uint32_t item;   /* position in the scenario's items */
    const struct action *action;
    const void *params; /* item->params, const */
    uint64_t key;       /* of its chance */
    uint64_t began_ns;
    uint64_t planned_end_ns;  /* NS_MAX: none. A heal may end it earlier: ask faults.h */
    uint64_t ended_ns;        /* only once it does not run; began_ns if it has no duration */
    bool running;             /* begun and not ended */
    struct raft_set hit;      /* the nodes that it began with; never changes */
    struct raft_set nodes;    /* those that it holds now: a heal takes nodes away */
    struct raft_set from, to; /* its links: from .. to .. (and back, if both) */
    bool both;
    bool resets;            /* links that it cuts answer each packet with a reset */
    bool withholds;         /* its links deliver no append, or no answer to one */
    struct raft_set healed; /* links with both ends in here are no longer its business */
    uint32_t side_count;    /* partition */
    struct raft_set *sides; /* memory kept for the next run */
    uint32_t side_room;
    uint32_t *partitions; /* whose produces it stops, or leaders it elects; memory kept as sides' */
    size_t partition_count, partition_room;
    uint64_t turns;                  /* how often its links were cut or mended; odd: cut now */
    struct packet *held, **held_end; /* hold: messages kept back */
};

struct cluster_state {
    const struct scenario *scenario;
    const struct scenario *yardstick; /* outages are what they would be with its election timeouts,
                                         if these are shorter; NULL: none */
    uint64_t now_ns, end_ns;
    uint64_t
        shortest_timeout_ns; /* of all nodes' election timeouts: a longer write or step holds */
    uint32_t knows;          /* enum knowledge */
    uint32_t node_count;
    const struct node_state **nodes; /* [1 .. node_count]; [0] never runs */
    struct raft_members members;     /* as of the latest committed change; at first the plan's */
    uint64_t members_from;           /* its index; 0: of the plan */
    struct raft_ledger *ledger; /* applied entries: at least those that some log has given up */
    /* Links: [from * stride + to]. */
    uint32_t stride;
    uint32_t *cuts; /* deeds that lose all on the link; up at 0 */
    bool tcp;       /* as in the scenario */
    /* The scenario's items. */
    struct deed *deeds; /* all that began; a number never changes */
    uint32_t deed_count;
    uint32_t *senders, *writers, *steppers; /* running deeds with on_send, on_write, on_step */
    uint32_t sender_count, writer_count, stepper_count;
    uint64_t snapshot_sync_ns; /* the most that a snapshot has added to a sync of the log so far */
    uint32_t missed_item;      /* 1 + the item that hit nothing and had to; 0: none */
    /* Clients. */
    uint64_t commands;       /* ids of proposals given out */
    struct calls *calls;     /* sim/cluster/calls.h; NULL: no client waits for answers */
    struct brokers *brokers; /* sim/cluster/brokers/state.h; NULL: the plan has no topics */
    /* Work. */
    uint64_t events;              /* that stepped a node or changed the world */
    uint64_t popped, event_limit; /* steps of the driver, and how many it may take */
    /* The two that observers change. */
    struct stream *stream;
    struct observers *observers; /* sim/observe/judge/observers.h */
};

/* Ids of Raft entries that carry metadata, apart from those of clients' commands. */
#define COMMAND_FIRST (UINT64_C(1) << 56)

static inline bool cluster_knows(const struct cluster_state *cluster, uint32_t needs)
{
    return (cluster->knows & needs) == needs;
}

/* Started, not crashed, not held. A pause holds a node from its beginning. A disk write or a step
 * that the node waits for holds it only once it outlasts the shortest election timeout: a shorter
 * one is latency. */
static inline bool node_runs(const struct cluster_state *cluster, uint32_t id)
{
    return cluster->nodes[id]->running && !cluster->nodes[id]->held;
}

/* The entry at an index of the node's log, or of the snapshot before it. Index 0 has term 0. */
static inline struct raft_entry node_entry(const struct node_state *node, uint64_t index)
{
    if (index < node->view->first && index > 0)
        return ledger_entry(node->ledger, index);
    return node->backend.entry(node->raft, index);
}

/* What the node's snapshots take on the network. A user's library gives the size of its own. */
static inline uint64_t snapshot_bytes(const struct node_state *node)
{
    return node->backend.lacks >> RAFT_COMPACT & 1 ? 0 : node->host.snapshot.bytes;
}

static inline bool host_has(const struct node_state *node, enum host_fault fault)
{
    return node->host.faults >> fault & 1;
}

/* Its name in the plan; "nobody" for 0. */
const char *node_name(const struct cluster_state *cluster, uint32_t id);
/* Up: no deed loses everything on it, nor, over TCP, on the way back, which the acknowledgements
 * take. A node always reaches itself. */
bool link_up(const struct cluster_state *cluster, uint32_t from, uint32_t to);
bool bandwidth_is_limited(const struct cluster_state *cluster, uint32_t from, uint32_t to);
/* The running leader of the highest term; 0: none. */
uint32_t cluster_leader(const struct cluster_state *cluster);
/* Does it vote, by the latest change that is committed? */
bool is_voter(const struct cluster_state *cluster, uint32_t id);

/* The records with which the members that are agreed on may have changed. */
#define MEMBERS_RECORDS (KINDS(RECORD_COMMITTED, RECORD_MEMBERS))
/* Are others agreed on than at *seen, which then is moved on? It is an index of the log, at first
 * 0. Those of a joint configuration are on their way, and count once it has ended. */
bool members_changed(const struct cluster_state *cluster, uint64_t *seen);

/* Did the deed cover this link when it began? */
bool deed_aimed_at(const struct deed *deed, uint32_t from, uint32_t to);
/* Does it still, or has a heal freed the link? For the past, ask faults.h. */
bool deed_covers(const struct deed *deed, uint32_t from, uint32_t to);
/* The nodes `to` for which the deed covers the link from .. to. */
struct raft_set deed_peers(const struct deed *deed, uint32_t from);

#endif
