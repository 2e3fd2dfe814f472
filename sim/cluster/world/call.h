/* Calls: commands and reads whose clients wait for an answer, and what nodes have applied to answer
 * them with. Only a plan in which some client reads or listens has them; others pay a test for
 * NULL.
 */
#ifndef SIM_CLUSTER_WORLD_CALL_H
#define SIM_CLUSTER_WORLD_CALL_H

#include "sim/cluster/world/prefix.h"
#include "sim/cluster/world/world.h"

/* What happens to a call (event.input of EVENT_CALL). */
enum call_event {
    CALL_NEXT,    /* a client's next read is due; number: the client */
    CALL_ARRIVES, /* a read reaches its node */
    CALL_ENDS,    /* an answer reaches the client */
    CALL_FAILS,   /* the connection that was to carry it has closed */
    CALL_LATE,    /* a look at what has not been answered in time; number: the client */
    CALL_OVERDUE, /* its node has worked on it for as long as it may */
    CALL_LED,     /* a node knows a leader for commands that wait for one; number: incarnation */
};

struct call {
    uint64_t index;             /* a read: the node answers when it has applied so much */
    uint64_t expires_ns;        /* unknown, if it has not been answered by then */
    uint32_t client;            /* number; 0: the plan's own `propose` */
    uint32_t to;                /* whom it was sent to */
    uint32_t sequence;          /* among its client's of its kind, from 0 */
    uint32_t node, incarnation; /* who took it; 0: nobody yet */
    uint32_t prefix;            /* what that node had applied when it answered */
    uint32_t hint;              /* whom it believed to lead then */
    uint32_t key;               /* the register that it is about */
    uint8_t kind;               /* enum call_kind */
    uint8_t outcome;            /* enum call_outcome, as its client knows it */
    uint8_t answer;             /* the same, as its node has answered; CALL_OPEN: not yet */
};

/* A client's side. Calls end in the order in which they expire, so those open are a queue. */
struct caller {
    uint64_t keys[2]; /* of the chance of its commands, of its reads: enum call_kind */
    uint32_t counts[2];
    uint64_t *open; /* ids, [first .. count), some of which have ended */
    size_t first, count, room;
    bool watching; /* a look at the first is planned */
};

/* A node's state machine, reads that wait for it, and commands that wait for a leader. */
struct machine {
    uint32_t prefix; /* what it holds */
    uint64_t *waiting, *leaderless;
    size_t count, room;
    size_t leaderless_count, leaderless_room;
};

struct calls {
    struct prefixes prefixes;
    struct call *items; /* [id - 1]; ids are those of commands, reads take theirs from the same */
    size_t room;
    uint64_t arriving;        /* the command that its node is being told of; 0: none */
    struct caller *callers;   /* [client] */
    struct machine *machines; /* [node] */
    uint32_t caller_room, machine_room;
};

/* Forgets the last run; makes what the plan needs, or nothing. */
void calls_open(struct world *world);
/* Schedules each client's first read. */
void calls_begin(struct world *world);
void calls_free(struct world *world);

/* ---- each of these only if world->calls ---- */

/* A client (0: the plan) sends a command to a node. */
void call_command(struct world *world, uint64_t id, uint32_t client, uint32_t to);
/* What the node's host does with a command of a client that listens before raft hears of it. True:
 * it is refused, or waits for a leader. */
bool call_intercepted(struct world *world, struct node *node, uint64_t id);
/* It is being told to the node: what the node drops now it never took. Then it has been. */
void call_reach(struct world *world, const struct node *node, uint64_t id);
void call_reached(struct world *world);
/* Raft at the node did not take a command. */
void call_dropped(struct world *world, struct node *node, uint64_t id);
/* It reached a machine on which no node runs, which says so to a client that listens. */
void call_turned_away(struct world *world, const struct node *node, uint64_t id);
/* The node stops: clients that listen notice that their connections are closed. */
void call_stop(struct world *world, const struct node *node);
/* The node starts from its disk: it has applied nothing. */
void call_start(struct world *world, const struct node *node);
/* Raft's reads of the node's last step. */
void call_reads(struct world *world, struct node *node);
/* Raft applied the entries after `from` up to `to`. */
void call_apply(struct world *world, struct node *node, uint64_t from, uint64_t to);
/* EVENT_CALL. */
void call_event(struct world *world, struct event *event);

static inline struct call *call_at(const struct world *world, uint64_t id)
{
    return &world->calls->items[id - 1];
}

/* What is in the call's register in what it was answered with: the last command of that key; 0:
 * none. */
uint64_t call_value(const struct world *world, const struct call *call);

#endif
