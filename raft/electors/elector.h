/* The boundary between the simulator and partition leader electors: who leads each partition.
 *
 * An elector runs beside the Raft node of every broker. It is a pure state machine: heartbeats,
 * applied metadata, changes of the Raft leader and the time go in, and commands for the Raft log
 * come out. It reads no clock, performs no I/O, and draws only from the seed in its config. */
#ifndef RAFT_ELECTORS_ELECTOR_H
#define RAFT_ELECTORS_ELECTOR_H

#include "raft/defaults.h"
#include "raft/electors/metadata.h"

/* What shows an elector that a broker is alive. */
enum elector_liveness {
    ELECTOR_BY_PRODUCE,   /* a produce that the broker serves, at the elector beside it */
    ELECTOR_BY_STREAM,    /* followers watch the replication streams */
    ELECTOR_BY_HEARTBEAT, /* heartbeats to the controller, the Raft leader */
};

enum elector_gate { ELECTOR_WHO_LEADS, ELECTOR_WHO_KNOWS_A_LEADER };

/* The controller's rules that only some releases of Kafka have. */
enum kafka_rule {
    /* A fenced broker's heartbeats keep its session alive too, so the session outlives a
     * controlled shutdown (BrokerHeartbeatTracker). */
    KAFKA_FENCED_KEEPS_SESSION = 1 << 0,
    /* A new controller also starts sessions for fenced brokers (ClusterControlManager.activate). */
    KAFKA_FAILOVER_RENEWS_FENCED = 1 << 1,
    /* A reassignment completes only when all target replicas are in sync, not just the added ones
     * (PartitionReassignmentReplicas.maybeCompleteReassignment). */
    KAFKA_MOVE_NEEDS_FULL_ISR = 1 << 2,
    /* The timers for preferred and unclean elections start only when a partition needs one
     * (QuorumController.maybeScheduleNextBalancePartitionLeaders). */
    KAFKA_TIMERS_ON_DEMAND = 1 << 3,
    /* A broker's registration repeats the elections of the partitions whose ISR it is in, even
     * without ELR (ReplicationControlManager.handleBrokerShutdown). */
    KAFKA_REGISTRATION_ELECTS = 1 << 4,
};

/* Settings of a rule set, from the preset and the scenario's `elector`. Times in ns. */
struct elector_options {
    uint64_t check_ns;     /* between two rounds of checks; 0: no rounds */
    uint64_t timeout_ns;   /* silence after which a partition, stream or broker counts as lost */
    uint64_t heartbeat_ns; /* between two heartbeats of a broker, or of a stream; 0: none */
    uint64_t lag_ns; /* a follower behind for so long leaves the ISR; 0: the ISR never changes */
    uint64_t rebalance_ns;    /* between two looks for preferred leaders; 0: never */
    uint64_t retry_ns;        /* what was not taken is proposed again after so long; 0: never */
    uint64_t registration_ns; /* see broker_registration_ns; 0: Kafka's default */
    bool elr;                 /* eligible leader replicas (KIP-966) */
    bool at_start;       /* proposes new partitions when it starts, leader or not (Chronik I4) */
    uint8_t kafka_rules; /* bits of enum kafka_rule */
};

/* Returns how soon a starting broker must register, or else it exits. */
static inline uint64_t broker_registration_ns(const struct elector_options *options)
{
    return options->registration_ns ? options->registration_ns
                                    : DEFAULT_REGISTRATION_MS * UINT64_C(1000000);
}

struct elector_rules;

struct elector_config {
    const struct elector_rules *rules;
    struct elector_options options;
    uint32_t id;                     /* of the node */
    const struct metadata *metadata; /* as this node has applied it; a loan until close */
    uint64_t seed; /* the key for chance_draw, where an order or a phase is arbitrary in Kafka */
    /* The first controller stands for one that has been active for an unknown time, so its checks
     * for expired sessions get a random phase. */
    bool has_unknown_uptime;
    /* Where a broker's log of a partition ends now. Only users' electors ask. */
    uint64_t (*log_end)(const void *host, uint32_t broker, uint32_t partition);
    const void *host;
};

#define ELECTOR_INPUTS(X)                                                                          \
    X(START)                                                                                       \
    X(TIMEOUT)   /* the deadline has come */                                                       \
    X(ROLE)      /* leads, leader, term: what Raft says of this node */                            \
    X(APPLIED)   /* the metadata has changed */                                                    \
    X(PRODUCED)  /* partition, broker: a produce was served here */                                \
    X(STREAM)    /* broker, partition (or ELECTOR_ALL: a stream's heartbeat): frame received */    \
    X(HEARTBEAT) /* broker, incarnation, applied, stops: a broker is there, or wants to leave */   \
    X(ALTER_ISR) /* broker, partition, leader_epoch, partition_epoch, isr: its leader asks */      \
    X(DROPPED)   /* command: Raft did not take it */                                               \
    X(ELECT)     /* partition, prefers, unclean: an operator requests an election */               \
    X(REASSIGN)  /* partition, reassignment: an operator moves its replicas */

enum elector_input_kind {
#define X(id) ELECTOR_##id,
    ELECTOR_INPUTS(X)
#undef X
};

#define ELECTOR_ALL UINT32_MAX

struct elector_input {
    enum elector_input_kind kind;
    uint64_t now_ns; /* the node's own clock; never goes back */
    bool leads;      /* ROLE: this node is the Raft leader */
    uint32_t leader; /* ROLE: whom it knows as leader; 0: nobody */
    uint64_t term;   /* ROLE */
    uint32_t broker, partition;
    uint64_t incarnation;
    uint64_t
        applied; /* HEARTBEAT: index up to which the broker has applied. ROLE, if it leads: of
                    its last entry on taking office; applied here, nothing older is under way */
    uint32_t leader_epoch, partition_epoch;
    uint16_t isr;
    /* ALTER_ISR: for each position in `isr`, the incarnation of that broker that the leader means
     * (KIP-903). 0 or NULL: unknown, like Kafka's broker epoch -1. Valid only during the step. */
    const uint32_t *isr_incarnations;
    bool stops;   /* HEARTBEAT: the broker was told to stop, and asks to be fenced first */
    bool clean;   /* HEARTBEAT: the broker's process before this one closed its logs */
    bool prefers; /* ELECT: the preferred replica leads if it may */
    bool unclean; /* ELECT: if nobody leads, any live replica does */
    uint8_t reassignment;
    uint64_t command; /* DROPPED: as numbered by the host when it was proposed */
};

/* What a person should know of a decision that came to nothing. */
#define ELECTOR_NOTES(X)                                                                           \
    X(REFUSED, "not the raft leader")  /* it decided, and may not propose */                       \
    X(NOT_PROPOSED, "not proposed")    /* it decided, and proposes nothing (chronik-head) */       \
    X(NO_CANDIDATE, "nobody may lead") /* no replica qualifies */                                  \
    X(ISR_REFUSED, "isr refused")      /* an ALTER_ISR that is void or names a fenced broker */    \
    X(OLD_SESSION, "old session")      /* `broker` may not register yet; concerns no partition */

enum elector_note_kind {
#define X(id, name) ELECTOR_NOTE_##id,
    ELECTOR_NOTES(X)
#undef X
        ELECTOR_NOTE_KINDS
};

const char *elector_note_name(enum elector_note_kind kind);

struct elector_note {
    enum elector_note_kind kind;
    enum metadata_reason reason;
    uint32_t partition, broker; /* broker: whom it would have chosen; 0: nobody */
};

/* What a step wants done: commands proposed to Raft in this order, notes said, the timer set. The
 * simulator owns it and reuses it; a step begins with it empty. */
struct elector_output {
    struct metadata_command *commands; /* the host takes over the changes of each */
    struct elector_note *notes;
    size_t command_room, note_room;
    uint32_t command_count, note_count;
    uint64_t deadline_ns; /* TIMEOUT is due then, by the node's own clock; UINT64_MAX: never */
    /* Of a user's elector, or NULL; loans until its next step. */
    const char *failure; /* what it did instead of answering */
    const char *call;    /* as it was sent */
    const char *answer;  /* as it was received, without a NUL */
    size_t answer_size;
    const char *log; /* lines for people, each ended by a NUL */
    size_t log_size;
};

struct metadata_command *elector_output_command(struct elector_output *output,
                                                enum metadata_command_kind kind,
                                                enum metadata_reason reason);
void elector_output_note(struct elector_output *output, struct elector_note note);
static inline void elector_output_clear(struct elector_output *output)
{
    output->command_count = output->note_count = 0;
    output->deadline_ns = UINT64_MAX;
    output->failure = output->answer = NULL;
    output->log_size = 0;
}

void elector_output_close(struct elector_output *output);

/* One rule set: a row of raft/electors/electors.def. */
struct elector_rules {
    const char *name, *help, *source;
    uint64_t build; /* of a user's program: a hash of its file; else 0 */
    enum elector_liveness liveness;
    enum elector_gate gate;
    struct elector_options options; /* its own settings */
    /* The time between checks for leaderless partitions whose topic allows unclean elections.
     * 0: no check is needed, because every change of a partition tries such an election. */
    uint64_t unclean_check_ns;
    /* Brokers that are due together are handled in random order, not by id. */
    bool shuffles_brokers;
    bool epochs;         /* brokers fence by leader epoch, truncate by it, and wait for the ISR */
    bool local_fallback; /* a broker that knows no leader of a partition serves it itself */
    bool prefers_leader; /* a new partition is led by the Raft leader, if that is a replica */
    bool proposes;       /* false: decides, says so, and proposes nothing (chronik-head) */
    bool takes_over;     /* a broker that starts anew ends its old session at once */
    bool controller;     /* the Raft leader alone decides, and Kafka calls it the controller */
    bool racks;          /* replicas are spread over racks, the zones of a scenario */
    bool ignores_operators; /* it takes no ELECT */
    bool isr_order; /* the first of the ISR's live members leads, else of the replicas' order */
    /* Opens one node's elector at its start; `memory` is NULL or an instance to be reused whole. */
    void *(*open)(void *memory, const struct elector_config *config);
    void (*step)(void *self, const struct elector_input *input, struct elector_output *output);
    void (*close)(void *self);
};

#define ROW(name) extern const struct elector_rules elector_##name;
#include "raft/electors/electors.def"
#undef ROW

size_t elector_count(void);
const struct elector_rules *elector_at(size_t index);
/* The rule set of that name, or NULL. */
const struct elector_rules *elector_find(const char *name);

#endif
