/* The boundary between the simulator and any Raft implementation (a backend).
 *
 * A backend is a pure state machine: an input and the present time go in, and what the node
 * wants done comes out. It reads no clock, draws no chance and performs no I/O. */
#ifndef RAFT_RAFT_H
#define RAFT_RAFT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "raft/must.h"

enum { RAFT_NODES_MAX = 1000, RAFT_VOTERS_MAX = 99, RAFT_NONE = 0 };

/* A set of node ids, 1 .. RAFT_NODES_MAX. All bits 0 is the empty set. */
struct raft_set {
    uint64_t bits[RAFT_NODES_MAX / 64 + 1];
};

static inline bool raft_set_has(const struct raft_set *set, uint32_t id)
{
    return set->bits[id / 64] >> (id % 64) & 1;
}

static inline void raft_set_add(struct raft_set *set, uint32_t id)
{
    set->bits[id / 64] |= UINT64_C(1) << (id % 64);
}

static inline void raft_set_remove(struct raft_set *set, uint32_t id)
{
    set->bits[id / 64] &= ~(UINT64_C(1) << (id % 64));
}

/* Are all its ids below 64, as in most clusters? Compilers test the other words at once. */
static inline bool raft_set_is_small(const struct raft_set *set)
{
    uint64_t others = 0;
#pragma GCC unroll 16 /* every check of a quorum comes here */
    for (size_t i = 1; i < sizeof set->bits / sizeof *set->bits; i++)
        others |= set->bits[i];
    return others == 0;
}

/* How many ids the set holds. */
uint32_t raft_set_count(const struct raft_set *set);

/* The least id in the words after `word`, or RAFT_NONE. */
uint32_t raft_set_after(const struct raft_set *set, size_t word);

/* The least id greater than `id`, or RAFT_NONE: for (id = raft_set_next(s, 0); id; ...). */
static inline uint32_t raft_set_next(const struct raft_set *set, uint32_t id)
{
    size_t word = ++id / 64;
    must(word < sizeof set->bits / sizeof *set->bits);
    uint64_t bits = set->bits[word] & (UINT64_MAX << (id % 64));
    return bits ? (uint32_t)(word * 64 + (uint32_t)__builtin_ctzll(bits))
                : raft_set_after(set, word);
}

#define RAFT_ROLES(X)                                                                              \
    X(FOLLOWER, "follower")                                                                        \
    X(PRE_CANDIDATE, "precandidate")                                                               \
    X(CANDIDATE, "candidate")                                                                      \
    X(LEADER, "leader")

enum raft_role {
#define X(id, name) RAFT_##id,
    RAFT_ROLES(X)
#undef X
};

/* Every kind of message a scenario may name: X(id, name, receiver, proof). The receiver is a node's
 * BACKEND, or its BROKER (sim/cluster/brokers/). A message may prove that the LEADER is alive,
 * which restarts a follower's timer, or that a FOLLOWER has heard its leader. */
#define RAFT_MESSAGES(X)                                                                           \
    X(APPEND, "append", BACKEND, LEADER)                                                           \
    X(APPEND_REPLY, "append_reply", BACKEND, FOLLOWER)                                             \
    X(HEARTBEAT, "heartbeat", BACKEND, LEADER)                                                     \
    X(HEARTBEAT_REPLY, "heartbeat_reply", BACKEND, FOLLOWER)                                       \
    X(VOTE, "vote", BACKEND, NOTHING)                                                              \
    X(VOTE_REPLY, "vote_reply", BACKEND, NOTHING)                                                  \
    X(PREVOTE, "prevote", BACKEND, NOTHING)                                                        \
    X(PREVOTE_REPLY, "prevote_reply", BACKEND, NOTHING)                                            \
    X(SNAPSHOT, "snapshot", BACKEND, LEADER)                                                       \
    X(SNAPSHOT_REPLY, "snapshot_reply", BACKEND, FOLLOWER)                                         \
    X(TIMEOUT_NOW, "timeout_now", BACKEND, NOTHING)                                                \
    X(PROPOSE, "propose", BACKEND, NOTHING)                                                        \
    X(READ_INDEX, "read_index", BACKEND, NOTHING)                                                  \
    X(REPLICATE, "replicate", BROKER, NOTHING)                                                     \
    X(REPLICATE_REPLY, "replicate_reply", BROKER, NOTHING)                                         \
    X(PRODUCE, "produce", BROKER, NOTHING)                                                         \
    X(PRODUCE_REPLY, "produce_reply", BROKER, NOTHING)                                             \
    X(BROKER_HEARTBEAT, "broker_heartbeat", BROKER, NOTHING)                                       \
    X(READ_INDEX_REPLY, "read_index_reply", BACKEND, NOTHING)                                      \
    X(CALL, "call", BACKEND, NOTHING)                                                              \
    X(CALL_REPLY, "call_reply", BACKEND, NOTHING)                                                  \
    X(FETCH, "fetch", BROKER, NOTHING)                                                             \
    X(FETCH_REPLY, "fetch_reply", BROKER, NOTHING)                                                 \
    X(ALTER_PARTITION, "alter_partition", BROKER, NOTHING)                                         \
    X(ALTER_PARTITION_REPLY, "alter_partition_reply", BROKER, NOTHING)                             \
    X(METADATA_FETCH, "metadata_fetch", BACKEND, FOLLOWER)                                         \
    X(METADATA_FETCH_REPLY, "metadata_fetch_reply", BACKEND, LEADER)                               \
    X(BEGIN_EPOCH, "begin_epoch", BACKEND, NOTHING)                                                \
    X(BEGIN_EPOCH_REPLY, "begin_epoch_reply", BACKEND, NOTHING)                                    \
    X(END_EPOCH, "end_epoch", BACKEND, NOTHING)                                                    \
    X(END_EPOCH_REPLY, "end_epoch_reply", BACKEND, NOTHING)                                        \
    X(METADATA, "metadata", BROKER, NOTHING)                                                       \
    X(METADATA_REPLY, "metadata_reply", BROKER, NOTHING)                                           \
    X(CONSUME, "consume", BROKER, NOTHING)                                                         \
    X(CONSUME_REPLY, "consume_reply", BROKER, NOTHING)                                             \
    X(GROUP, "group", BROKER, NOTHING)                                                             \
    X(GROUP_REPLY, "group_reply", BROKER, NOTHING)                                                 \
    X(BROKER_HEARTBEAT_REPLY, "broker_heartbeat_reply", BROKER, NOTHING)                           \
    X(BROKER_VERSIONS, "broker_versions", BROKER, NOTHING)                                         \
    X(BROKER_VERSIONS_REPLY, "broker_versions_reply", BROKER, NOTHING)

enum raft_message_kind {
#define X(id, name, receiver, proof) RAFT_MSG_##id,
    RAFT_MESSAGES(X)
#undef X
        RAFT_MSG_KINDS
};

_Static_assert(RAFT_MSG_KINDS <= 64, "a set of message kinds is a uint64_t");
#define RAFT_MSG_BIT(id) (UINT64_C(1) << RAFT_MSG_##id)

/* The messages on a broker's connection for heartbeats. */
#define RAFT_MSGS_OF_SESSION (RAFT_MSG_BIT(BROKER_HEARTBEAT) | RAFT_MSG_BIT(BROKER_VERSIONS))
#define RAFT_MSGS_TO_SESSION                                                                       \
    (RAFT_MSG_BIT(BROKER_HEARTBEAT_REPLY) | RAFT_MSG_BIT(BROKER_VERSIONS_REPLY))

/* The messages between clients and nodes. */
#define RAFT_MSGS_OF_CLIENT                                                                        \
    (RAFT_MSG_BIT(CALL) | RAFT_MSG_BIT(PRODUCE) | RAFT_MSG_BIT(METADATA) | RAFT_MSG_BIT(CONSUME) | \
     RAFT_MSG_BIT(GROUP))
#define RAFT_MSGS_TO_CLIENT                                                                        \
    (RAFT_MSG_BIT(CALL_REPLY) | RAFT_MSG_BIT(PRODUCE_REPLY) | RAFT_MSG_BIT(METADATA_REPLY) |       \
     RAFT_MSG_BIT(CONSUME_REPLY) | RAFT_MSG_BIT(GROUP_REPLY))

enum raft_receiver { RAFT_TO_BACKEND, RAFT_TO_BROKER };
enum raft_proof { RAFT_PROVES_NOTHING, RAFT_PROVES_LEADER, RAFT_PROVES_FOLLOWER };

/* The columns of the table as sets of kinds. */
#define RAFT_IF_TO_BROKER(id, name, receiver, proof)                                               \
    | (RAFT_TO_##receiver == RAFT_TO_BROKER ? UINT64_C(1) << RAFT_MSG_##id : 0)
#define RAFT_IF_OF_LEADER(id, name, receiver, proof)                                               \
    | (RAFT_PROVES_##proof == RAFT_PROVES_LEADER ? UINT64_C(1) << RAFT_MSG_##id : 0)
#define RAFT_IF_OF_FOLLOWER(id, name, receiver, proof)                                             \
    | (RAFT_PROVES_##proof == RAFT_PROVES_FOLLOWER ? UINT64_C(1) << RAFT_MSG_##id : 0)
#define RAFT_MSGS_TO_BROKER (0 RAFT_MESSAGES(RAFT_IF_TO_BROKER))
#define RAFT_MSGS_OF_LEADER (0 RAFT_MESSAGES(RAFT_IF_OF_LEADER))
#define RAFT_MSGS_OF_FOLLOWER (0 RAFT_MESSAGES(RAFT_IF_OF_FOLLOWER))

/* Unless it rejects, the sender's disk holds its log up to the message's index. */
static inline bool raft_message_acknowledges(uint8_t kind)
{
    return kind == RAFT_MSG_APPEND_REPLY || kind == RAFT_MSG_METADATA_FETCH;
}

/* Is it a kind of the brokers', which no backend reads? */
static inline bool raft_message_of_brokers(uint8_t kind)
{
    return RAFT_MSGS_TO_BROKER >> kind & 1;
}

/* Who takes part. In a joint configuration `outgoing` are the voters before the change: a majority
 * of both halves decides. */
struct raft_members {
    struct raft_set voters, outgoing, learners;
    struct raft_set
        learners_next; /* of `outgoing`: learners once the joint configuration is left */
    bool auto_leave;   /* it is left as soon as it is applied */
};

/* Voters with fewer duties than the others. These are fixed for the whole run. */
struct raft_restrictions {
    struct raft_set never_lead; /* includes the arbiters */
    struct raft_set arbiters;   /* they store only a term and a vote; includes the delayed ones */
    struct raft_set delayed;    /* they store no entry in time, but count as voters with a log */
};

const char *raft_role_name(enum raft_role role);
const char *raft_message_name(enum raft_message_kind kind);

/* One log entry. id 0 is the empty entry that a new leader appends. Ids below RAFT_OWN are commands
 * of the host. Those from there on are a backend's own entries: the host carries and compares them,
 * and applies nothing. With the highest bit set they change the members (raft/membership.h). */
struct raft_entry {
    uint64_t term;
    uint64_t id;
};

#define RAFT_OWN (UINT64_C(1) << 62)

static inline bool raft_is_change(uint64_t id)
{
    return id >> 63;
}

/* What the simulator understands of a message. The body (entries, hints, a foreign library's own
 * bytes) follows it as `body_size` bytes that only the backend reads. */
struct raft_message {
    uint8_t kind;  /* enum raft_message_kind */
    bool reject;   /* replies: not granted, not appended */
    bool transfer; /* vote requests: forced by a leadership transfer, the lease is void */
    uint32_t from, to;
    uint32_t entry_count;
    uint32_t bytes;     /* size on the wire */
    uint32_t body_size; /* bytes of body */
    size_t body;        /* where the body begins in raft_output.bodies; the sender's step only */
    uint64_t term;
    uint64_t index;    /* vote, prevote: last index; append: previous index; append_reply: the index
                          acknowledged, or rejected; heartbeat: the round that reads wait for, and
                          its reply the same; read_index_reply: what must be applied before;
                          metadata_fetch: last index; its reply: previous index */
    uint64_t log_term; /* term at `index`; append_reply with reject: the hint's term */
    uint64_t commit;
    uint64_t wait; /* leaves when the write of this ticket is durable; 0: at once */
};

/* Stands for the log up to `index`, and for what the applied entries came to: that is the host's.
 */
struct raft_snapshot {
    uint64_t index, term;
    struct raft_members members;
};

/* What must reach the disk. Tickets count up from 1; a later write is durable no earlier. */
struct raft_write {
    uint64_t ticket;
    uint64_t term;
    uint64_t commit;
    uint32_t vote;
    uint32_t entry_count;
    uint64_t from; /* the log is cut before this index, then extended; 0: untouched */
    const struct raft_entry *entries;     /* a loan until the next step */
    uint64_t last_index, last_term;       /* of the log once this is durable */
    const struct raft_snapshot *snapshot; /* replaces the log; a loan as entries are; or NULL */
};

struct raft_ledger; /* raft/ledger.h */

/* What survives a crash. The simulator owns it. */
struct raft_durable {
    uint64_t term;
    uint64_t commit;
    uint32_t vote;
    bool used;              /* a node has started from this disk since it was new or wiped */
    uint64_t ticket;        /* of the last durable write since that node's latest start, or 0 */
    uint64_t first;         /* of the log, at least 1; a snapshot stands for all before */
    uint64_t previous_term; /* term at first - 1 (0 at the log's beginning) */
    uint64_t count;
    const struct raft_entry *entries; /* a loan for the length of open() */
    uint64_t unchanged; /* an instance that is reused ended with the same entries up to here */
    uint64_t shared;    /* so many of the `count` entries are in the ledger; entries[0] is the next.
                           Always 0 for a backend without `share` */
    struct raft_ledger *ledger;
};

enum raft_flavor { RAFT_ETCD, RAFT_RAFT_RS, RAFT_PAPER };

/* The ordinary Raft of raft/core.h, or KRaft as one of these versions of Kafka has it. KRaft takes
 * election_min as its fetch timeout, the candidates' range as its election timeout, and `heartbeat`
 * as the interval of its idle records. */
enum raft_protocol {
    RAFT_ORDINARY,
    RAFT_KRAFT_3_9,
    RAFT_KRAFT_4_0,
    RAFT_KRAFT_4_1,
    RAFT_KRAFT_4_3
};

/* How reads are answered (thesis section 6.4). LEASE: while the leader may believe that it leads,
 * and like INDEX when not. LOCAL: by any node, from what it has applied. */
enum raft_read_way { RAFT_READ_INDEX, RAFT_READ_LEASE, RAFT_READ_LOCAL };

/* How a follower's election timer notices a silent leader. RESTART: each message of the leader
 * restarts it (the paper, etcd). POLL: it runs on, and when it ends the follower campaigns if the
 * leader was silent for the least election timeout (hashicorp/raft, JRaft, Redpanda). POLL_WHOLE:
 * the same, but silent for the whole timeout that ends (Ratis). */
enum raft_election_timer { RAFT_TIMER_RESTART, RAFT_TIMER_POLL, RAFT_TIMER_POLL_WHOLE };

/* What a voter that never leads does when the others cannot win, because its log is newer than
 * theirs. WAIT: nothing, so plain Raft deadlocks. CATCH_UP: it sends its log to each candidate that
 * it refuses (MongoDB). STAND_IN: it campaigns after RAFT_STAND_IN_HEARTBEATS without a leader, and
 * leads only to hand over (NuRaft). */
enum raft_fallback { RAFT_FALLBACK_WAIT, RAFT_FALLBACK_CATCH_UP, RAFT_FALLBACK_STAND_IN };
enum { RAFT_STAND_IN_HEARTBEATS = 20 };

/* A timeout is drawn from [min, max], both included. A max of 0 means that the range is not set. */
struct raft_range {
    uint64_t min, max;
};

/* The protocol's settings. Times are in units: ticks when tick_ns > 0, else nanoseconds. */
struct raft_options {
    enum raft_flavor flavor;
    enum raft_protocol protocol;
    uint64_t tick_ns;                    /* 0: timers are ranges in time, unit 1 ns */
    uint64_t election_min, election_max; /* a timeout is drawn from [min, max], both included */
    uint64_t election_base; /* length of leases, quorum checks and transfers (etcd's E) */
    uint64_t heartbeat;     /* between two heartbeats of a leader; below election_base */
    uint64_t candidate_min, candidate_max; /* the same for (pre-)candidates; 0, 0: as followers */
    uint32_t backoff; /* a candidate's range doubles at most so often; 0: never */
    enum raft_election_timer election_timer;
    uint64_t grain; /* timeouts are rounded to multiples of it; 0: not */
    bool pre_vote, check_quorum;
    uint64_t quorum_timeout;   /* a leader steps down once no quorum has answered it for so long,
                                  whatever check_quorum says; 0: never. Above `heartbeat` */
    bool async_storage;        /* etcd: only replies wait for the disk */
    bool self_vote_durable;    /* own vote counts when durable (etcd raft 3.6), or at once */
    bool leader_writes_first;  /* a leader sends entries once it has written them itself */
    bool candidates_refuse;    /* also the newer term that ends the candidacy; Raft would vote */
    bool pre_vote_ignores_log; /* a pre-vote is granted to an older log too (NuRaft) */
    bool term_restarts_timer;  /* paper: any newer term restarts a follower's timer (NuRaft) */
    bool stale_log_waits;      /* see raft_stale_log_wait */
    bool step_down_on_removal;
    bool step_down_given;   /* false: the flavor may have another default; see raft_steps_down */
    bool unchecked_changes; /* etcd: a leader takes any change of members, also a second one */
    enum raft_read_way read;
    enum raft_fallback fallback;
    uint64_t read_lease_ns; /* LEASE: so long after the beginning of a round that a quorum answered
                               (TiKV); 0: as long as check-quorum lets it lead (etcd) */
    bool sticky;            /* refuses votes within election_base of a leader's message,
                               whatever check_quorum says */
    bool refuse_until_timeout; /* a voter that refuses candidates for its leader's sake does so
                                  until its own timeout has run out, not for election_base */
    bool votes_for_own_leader; /* that refusal spares the leader itself, if it campaigns again */
    bool separate_heartbeats;  /* paper: heartbeats beside the appends, answered without a write */
    int64_t priority;          /* raft-rs */
    uint64_t inflight_max;     /* appends unacknowledged to one follower; 0: no limit */
    uint64_t entries_max;      /* entries in one append; 0: no limit */
    uint64_t inflight_entries_max; /* entries unacknowledged to one follower; 0: no limit */

    struct raft_range vote_timeout_ns;      /* see raft_vote_timeout */
    struct raft_range newer_log_timeout_ns; /* see raft_newer_log_timeout */
};

/* Does a leader step down when it is removed or demoted? The paper's does so by default. */
static inline bool raft_steps_down(const struct raft_options *options)
{
    return options->step_down_on_removal ||
           (options->flavor == RAFT_PAPER && !options->step_down_given);
}

/* What timers count: a tick, or without ticks a nanosecond. */
static inline uint64_t timer_unit_ns(const struct raft_options *options)
{
    return options->tick_ns ? options->tick_ns : 1;
}

/* The least time that a timer lasts. One of n ticks begins within a tick, so it may last n - 1. */
static inline uint64_t timer_least_ns(const struct raft_options *options, uint64_t timeout)
{
    return timeout * timer_unit_ns(options) - options->tick_ns;
}

/* The longest time from a leader's last message to a follower's campaign, in units. A polled timer
 * may end just before the silence is long enough; then a second timeout passes. */
static inline uint64_t raft_longest_wait(const struct raft_options *options)
{
    uint64_t missed[] = {[RAFT_TIMER_RESTART] = 0,
                         [RAFT_TIMER_POLL] = options->election_base,
                         [RAFT_TIMER_POLL_WHOLE] = options->election_max};
    return options->election_max + missed[options->election_timer];
}

/* A candidate draws its timeout from [*low, *low + result], in units. The range doubles with each
 * attempt after the first, at most `backoff` times. */
uint64_t raft_candidate_span(const struct raft_options *options, uint32_t attempts, uint64_t *low);
/* With separate_heartbeats, returns the time from an append to the next empty one, in units.
 * hashicorp/raft draws it from CommitTimeout to twice that (replication.go), so `heartbeat` is the
 * mean. */
uint64_t raft_append_wait(const struct raft_options *options, uint64_t random_bits);
/* How much longer a candidate waits once a voter with a newer log has refused it, in units. This is
 * openraft's smaller_log_timeout, and 0 without stale_log_waits. */
uint64_t raft_stale_log_wait(const struct raft_options *options);
/* How long a candidate waits for votes, in units, if that differs from its wait for pre-votes. A
 * `retry` follows a vote that timed out: it skips the pre-vote, and may wait longer by the shortest
 * timeout of a pre-candidate. These are the short and medium timers of RabbitMQ's library, ra. */
struct raft_range raft_vote_timeout(const struct raft_options *options, bool retry);
/* The timeout of a follower that refuses a vote because its own log is newer, in units (NATS). */
struct raft_range raft_newer_log_timeout(const struct raft_options *options);
/* The longest that a follower or candidate may wait for an election, in units: the greatest of
 * raft_longest_wait and all the timeouts above. */
uint64_t raft_longest_timeout(const struct raft_options *options);

/* The most that one append carries; 0: no limit. `bytes` counts only commands, and an append has at
 * least one entry however large it is. */
struct raft_append_limit {
    uint64_t bytes, entries;
};

/* Entries hold only the ids of commands, so the host supplies their sizes. */
struct raft_sizes {
    uint64_t (*bytes_of)(const void *host, uint64_t id); /* 0 for an entry without a size */
    const void *host;
};

struct raft_config {
    uint32_t id;
    uint32_t nodes;         /* ids 1 .. nodes exist, whether or not they take part */
    void *context;          /* of its raft_backend */
    uint64_t tick_phase_ns; /* the node's ticks fall at phase + k * tick_ns of its own clock */
    struct raft_options options;
    /* Who takes part as of the entry before the log's first; a loan for the length of open(). */
    const struct raft_members *members;
    /* NULL: no voter has any. A loan for the life of the node; only the built-in core reads it. */
    const struct raft_restrictions *restrictions;
    /* The node left the cluster by the change at this index, which its own log may lack. It must
     * not campaign by older members. 0: it never left. */
    uint64_t removed_at;
    struct raft_ledger *ledger; /* the cluster's; NULL: no node is asked to `share` */
    /* For a backend that `fetches`: the size of the host's snapshots, and how many entries up to
     * one's index it keeps when it compacts. */
    uint64_t snapshot_bytes, snapshot_keep;
    uint64_t step_spread_ns; /* also for it: how much steps vary, if only elections take time */
    uint64_t snapshot_every; /* for a library, which makes its own snapshots; 0: not set */
    struct raft_append_limit append_limit; /* for a node without options.entries_max */
    struct raft_sizes sizes;               /* required if append_limit has bytes */
    bool joins_as_learner;                 /* or did so, whatever its role is now */
};

#define RAFT_INPUTS(X)                                                                             \
    X(START)                                                                                       \
    X(TIMEOUT)                                                                                     \
    X(RECEIVE)                                                                                     \
    X(PERSISTED)                                                                                   \
    X(APPLIED)                                                                                     \
    X(PROPOSE)                                                                                     \
    X(READ)                                                                                        \
    X(CAMPAIGN)                                                                                    \
    X(SET_TIMEOUT)                                                                                 \
    X(TRANSFER)                                                                                    \
    X(FORGET_LEADER)                                                                               \
    X(UNREACHABLE)                                                                                 \
    X(CONFIGURE)                                                                                   \
    X(SNAPSHOT_ARRIVED)                                                                            \
    X(SNAPSHOT_LOST)                                                                               \
    X(COMPACT)

enum raft_input_kind {
#define X(id) RAFT_##id,
    RAFT_INPUTS(X)
#undef X
};

struct raft_input {
    enum raft_input_kind kind;
    uint32_t node;       /* TRANSFER: the target; UNREACHABLE, SNAPSHOT_*: the peer */
    uint64_t now_ns;     /* the node's own clock; never goes back */
    uint64_t behind_ns;  /* now_ns + behind_ns is the machine's clock, which runs on while the
                            process is paused and misses ticks; modulo 2^64 */
    uint64_t chance_key; /* the node's stream: a timeout is draw(draw(key, term), n) */
    uint64_t value;      /* APPLIED: index; PROPOSE: command id; READ: its id; SET_TIMEOUT: units;
                            CONFIGURE: index of a change that is being applied, for hosts that apply
                            entries one by one; APPLIED does it for the others. COMPACT: the log up
                            to this entry of it is forgotten, for the host has a snapshot. */
    const struct raft_message *message; /* RECEIVE */
    const void *body;                   /* RECEIVE: message->body_size bytes, 8-byte aligned */
    const struct raft_write *write;     /* PERSISTED: as it was given out (entries excepted) */
};

/* Notes are for people and measurements: nothing may depend on them. */
#define RAFT_NOTES(X)                                                                              \
    X(CAMPAIGN_TIMEOUT, "timeout")         /* a campaign began, and why (this, if that is not      \
                                              known); term: it runs for */                         \
    X(CAMPAIGN_FORCED, "forced")           /* CAMPAIGN input */                                    \
    X(CAMPAIGN_TRANSFER, "transfer")       /* TIMEOUT_NOW received */                              \
    X(CAMPAIGN_PREVOTE_WON, "prevote won") /* pre-candidate becomes candidate */                   \
    X(REFUSED_VOTED, "voted already")      /* peer: who asked */                                   \
    X(REFUSED_LEADER, "knows a leader")    /* same term, no vote cast, but has a leader */         \
    X(REFUSED_LOG, "log older")                                                                    \
    X(REFUSED_LEASE, "leader lease")                                                               \
    X(REFUSED_PRIORITY, "priority")                                                                \
    X(REFUSED_STALE, "term older")                                                                 \
    X(QUORUM_LOST, "quorum lost") /* a leader steps down: check-quorum */                          \
    X(TRANSFER_ABORTED, "transfer aborted")                                                        \
    X(PROPOSAL_DROPPED, "proposal dropped")     /* value: the command's id */                      \
    X(PROPOSAL_FORWARDED, "proposal forwarded") /* value: the command's id; peer: the leader */    \
    X(INPUT_REFUSED, "input refused") /* TRANSFER, CAMPAIGN, FORGET_LEADER had no effect */

enum raft_note_kind {
#define X(id, name) RAFT_NOTE_##id,
    RAFT_NOTES(X)
#undef X
        RAFT_NOTE_KINDS
};

const char *raft_note_name(enum raft_note_kind kind);

struct raft_note {
    uint8_t kind; /* enum raft_note_kind */
    bool prevote; /* campaigns and refusals: of a pre-vote */
    uint32_t peer;
    uint64_t term;
    uint64_t value;
};

/* A read asked of this node: to be answered as soon as all up to `index` is applied, or dropped. */
struct raft_read {
    uint64_t id, index;
    bool dropped;
};

/* What becomes of the node after a step. PANICKED: the process ends itself, a follower because
 * its disk has lost entries that it acknowledged, a leader of raft-rs because it was removed; of
 * the output only the notes count. FAILED: the implementation did what no Raft may do, such as a
 * commit beyond its log, and cannot go on: the run ends. */
enum raft_end { RAFT_GOES_ON, RAFT_PANICKED, RAFT_FAILED };

/* What a step wants done, in this order: notes said, the write issued, messages sent, entries
 * applied, reads answered, the timer set. The simulator owns it and reuses it; a step begins with
 * it empty. */
struct raft_output {
    struct raft_message *messages;
    unsigned char *bodies;
    struct raft_note *notes;
    struct raft_read *reads;
    size_t message_room, body_room, note_room, read_room;
    uint32_t message_count, note_count, read_count;
    size_t body_count; /* bytes, a multiple of 8 */
    bool has_write;
    struct raft_write write;
    uint64_t apply_to;    /* committed entries up to here may be applied; 0: none new */
    uint64_t deadline_ns; /* TIMEOUT is due then, by the node's own clock; UINT64_MAX: never */
    enum raft_end end;
    char failure[200];        /* FAILED: what it did, for a person */
    uint8_t own_from, own_to; /* the part of `failure` that the library wrote itself, or 0 and 0 */
    uint8_t output_from;      /* where `failure` goes on to quote its last output, or 0 */
};

/* Appends a message with `body_size` bytes of body, zeroed (rounded up to 8). The pointer is good
 * until the next call; body: output->bodies + message->body. */
struct raft_message *raft_output_message(struct raft_output *output, uint32_t body_size);
/* Room for `count` more messages: so many may then be written in place, without bodies. */
void raft_output_reserve(struct raft_output *output, uint32_t count);
void raft_output_note(struct raft_output *output, struct raft_note note);
void raft_output_read(struct raft_output *output, struct raft_read read);
static inline void raft_output_clear(struct raft_output *output)
{
    output->message_count = output->note_count = output->read_count = 0;
    output->body_count = 0;
    output->has_write = false;
    output->end = RAFT_GOES_ON;
    output->apply_to = 0;
    output->deadline_ns = UINT64_MAX;
}

void raft_output_close(struct raft_output *output);

/* A leader's next and match index for a follower, after a step that changed either. */
struct raft_progress {
    uint32_t follower;
    uint64_t next, match;
    uint64_t match_before; /* 0 if the leader has just begun to track the follower */
};

/* What a user's library reported in a step. The host passes it on as a record. */
struct raft_report {
    uint8_t kind; /* the host's enum record_kind */
    uint32_t peer;
    uint64_t index, value; /* a logged line: value is where it begins in raft_view.lines */
};

/* What everyone may look at. The backend keeps it current; the pointer is good until close. */
struct raft_view {
    enum raft_role role;
    uint32_t vote, lead;
    uint64_t term, commit, applied;
    uint64_t first, last;  /* indexes of the log; last = first - 1 when it is empty */
    uint64_t changed_from; /* least index that the last step cut or wrote; 0: none */
    uint64_t timeout;      /* the election timeout now drawn, in units */
    uint64_t configured;   /* index of the entry that `members` come from; 0: those of open() */
    uint32_t
        transferee; /* of a leader; of one that has resigned on TRANSFER, its first successor */
    uint32_t progress_count, report_count;
    bool atomic_writes; /* a crash cannot tear the writes of this node */
    const struct raft_members *members;
    const struct raft_progress *progress; /* of the last step; a backend need not show any */
    const struct raft_report *reports;    /* the same */
    const char *lines;
};

struct raft_backend {
    const char *name;
    const char *help;
    void *context;  /* for `open`: what tells this backend from others with the same functions */
    uint64_t build; /* hash of the file that it was loaded from; 0: it is part of raftsim */
    /* Inputs without effect on its nodes, 1 << enum raft_input_kind each; CONFIGURE: changes of
     * members. A scenario that needs one is refused. */
    uint32_t lacks;
    /* Followers fetch the log, as in KRaft. Such a node gets UNREACHABLE when a connection fails,
     * and takes a TRANSFER to RAFT_NONE as the order to resign. */
    bool fetches;
    bool needs_join_role; /* a node is restarted if its raft_config.joins_as_learner changes */
    /* The longest round trip, with one disk sync, that a user's library supports. 0: any. */
    uint64_t round_trip_max_ns;
    /* Timers that are fixed in a user's library. All 0: its nodes follow their options. */
    struct raft_timeouts {
        uint64_t election_min_ns, election_max_ns, heartbeat_ns;
    } declared;
    /* Opens a node at rest; `memory` is NULL or an instance to be reused whole. Never NULL. */
    void *(*open)(void *memory, const struct raft_config *config,
                  const struct raft_durable *durable);
    void (*step)(void *self, const struct raft_input *input, struct raft_output *output);
    const struct raft_view *(*view)(const void *self);
    /* view->first <= index <= view->last; index first - 1 gives the term before the log, id 0. */
    struct raft_entry (*entry)(const void *self, uint64_t index);
    /* When the election timer of a node that does not lead is due, by its own clock; UINT64_MAX: it
     * does not run. NULL: the backend does not tell it from its other deadlines. */
    uint64_t (*election_due)(const void *self);
    /* The backend may drop its copies of the entries up to `index`, and read them from the
     * ledger. Its log stays the same. NULL: it keeps them. */
    void (*share)(void *self, struct raft_ledger *ledger, uint64_t index);
    /* The node's process has ended, so what it had in memory is lost. View and entries stay as they
     * were until it is opened again. NULL: the backend need not know. */
    void (*crash)(void *self);
    void (*close)(void *self);
};

/* The built-in core (raft/core.c). */
extern const struct raft_backend raft_core;
/* KRaft's quorum (raft/kraft/). */
extern const struct raft_backend raft_kraft;

#endif
