/* What the cluster has agreed about its partitions: the state machine that every node applies from
 * the committed entries of Raft. Pure: a command goes in, the state changes, nothing else does.
 *
 * Partitions are numbered from 0 over all topics; brokers are node ids from 1. A set of a
 * partition's replicas is bits of positions in the list of all brokers that may ever hold it. */
#ifndef RAFT_ELECTORS_METADATA_H
#define RAFT_ELECTORS_METADATA_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { METADATA_REPLICAS_MAX = 15, METADATA_REASSIGNMENTS_MAX = 31 };

struct metadata_topic {
    uint32_t first, count; /* its partitions */
    uint32_t replication_factor, min_insync;
    bool unclean; /* a replica out of sync may lead rather than none */
    bool flushes; /* each record is on disk before it is acknowledged (flush.messages=1) */
};

/* What is given and never changes: shared by all nodes. */
struct metadata_layout {
    uint32_t topic_count, partition_count, broker_count;
    uint32_t stride; /* the most brokers that a partition has positions for */
    const struct metadata_topic *topics;
    const uint16_t *topic_of; /* [partition] */
    /* [partition * stride + position]: the first replicas in order of preference, then the brokers
     * that reassignments add; 0: no more */
    const uint16_t *replicas;
    /* [((number - 1) * partition_count + partition) * METADATA_REPLICAS_MAX + i]: where the i-th
     * replica of the partition is once reassignment `number` is complete, as a position from 1;
     * 0: no more. NULL: there are no reassignments. */
    const uint8_t *targets;
};

/* One partition, as agreed. Epochs count up from 0; a leader epoch has one leader. */
struct metadata_partition {
    uint32_t leader_epoch, partition_epoch;
    uint16_t leader;     /* broker; 0: none */
    uint16_t isr, elr;   /* bits of positions: in-sync and eligible leader replicas (KIP-966) */
    uint16_t replicas;   /* bits of positions; 0: not assigned yet */
    uint16_t adding;     /* those of them that a reassignment in progress adds */
    uint8_t last_leader; /* while nobody leads: the position, from 1, of who led last; else 0 */
    uint8_t reassignment : 5; /* the latest one, in progress or complete; 0: none yet */
    bool assigned : 1;        /* its replicas are known */
    bool has_isr : 1;         /* its ISR was written: Chronik's may be unknown still */
    bool recovering : 1; /* its leader was elected uncleanly and has not yet said it recovered */
};

struct metadata_broker {
    uint64_t epoch;       /* index of the entry that registered it; 0: not registered */
    uint64_t incarnation; /* which start of the process registered */
    bool fenced;
};

/* Why a command is proposed: for people and measures. X(id, name) */
#define METADATA_REASONS(X)                                                                        \
    X(INITIAL, "initial")        /* the partition is new */                                        \
    X(NO_LEADER, "no leader")    /* its metadata has none */                                       \
    X(NO_RECORD, "no record")    /* nothing was heard of it since the elector took over */         \
    X(TIMEOUT, "heartbeat late") /* no produce was heard of for too long */                        \
    X(STREAM, "stream silent")   /* its replication stream was silent for too long */              \
    X(FENCED, "session lost")    /* its leader's broker session ended */                           \
    X(UNFENCED, "broker back")   /* a broker that may lead it came back */                         \
    X(PREFERRED, "preferred")    /* back to the first of its replicas */                           \
    X(UNCLEAN, "unclean")        /* nobody in sync is left */                                      \
    X(MANUAL, "manual")          /* an operator requests an election */                            \
    X(REGISTERED, "registered")  /* a broker registers */                                          \
    X(ISR_SHRINK, "isr shrinks") /* a follower lags */                                             \
    X(ISR_EXPAND, "isr expands") /* a follower has caught up */                                    \
    X(ISR_KEPT, "isr kept")      /* written to void what was asked for before */                   \
    X(FORCED, "forced")          /* an operator requests an unclean election */                    \
    X(SHUTDOWN, "broker stops")  /* its leader's broker asked to leave */                          \
    X(REASSIGNED, "reassigned")  /* its replicas move to other brokers, or have moved */

enum metadata_reason {
#define X(id, name) METADATA_##id,
    METADATA_REASONS(X)
#undef X
        METADATA_REASON_COUNT
};

const char *metadata_reason_name(enum metadata_reason reason);
/* May the new leader lack records that were committed? */
static inline bool metadata_reason_unclean(enum metadata_reason reason)
{
    return reason == METADATA_UNCLEAN || reason == METADATA_FORCED;
}

/* A new state of one partition. Applied only while its partition epoch is still `expected_epoch`:
 * what was decided about an older state is void (Kafka: INVALID_UPDATE_VERSION). */
struct metadata_change {
    uint32_t partition, expected_epoch;
    uint16_t leader, isr, elr;
    uint8_t reassignment; /* begins; 0: none does */
    bool reassigned : 1;  /* the one in progress, or that begins, is complete */
    bool sets_leader : 1; /* the leader epoch rises, even if the leader stays */
    bool recovering : 1;
};

enum metadata_command_kind {
    METADATA_CHANGE,   /* the changes, all or each that is still about the state it expects */
    METADATA_REGISTER, /* broker, incarnation: registered anew and fenced */
    METADATA_FENCE,    /* broker, and the changes that this brings */
    METADATA_UNFENCE,  /* broker, and the changes that this brings */
    /* Chronik's: plain writes, nothing is compared (its raft_metadata.rs of v2.2.0). */
    METADATA_ASSIGN, /* partition: its replicas are known */
    METADATA_LEADER, /* partition, leader */
    METADATA_ISR,    /* partition, isr */
};

struct metadata_command {
    enum metadata_command_kind kind;
    enum metadata_reason reason;
    uint32_t broker;
    uint32_t partition;
    uint16_t leader, isr;
    uint64_t incarnation;
    uint32_t change_count;
    struct metadata_change *changes;  /* owned by the command's owner */
    struct metadata_outcome *outcome; /* the same, if it keeps one for metadata_repeat; or NULL */
};

struct metadata {
    const struct metadata_layout *layout;
    struct metadata_partition *partitions; /* [partition_count] */
    struct metadata_broker *brokers;       /* [1 .. broker_count] */
    uint64_t applied;                      /* index of the last entry, a command or not */
    uint64_t commands;                     /* how many of the applied entries were commands */
    uint64_t digest; /* of partitions and brokers; equal states have equal digests, in whatever
                        order made */
    size_t partition_room, broker_room;
};

/* Empties it, for this layout (a loan until close). {0} or what an earlier run left is taken. */
void metadata_open(struct metadata *metadata, const struct metadata_layout *layout);
void metadata_close(struct metadata *metadata);
/* `to` becomes equal to `from`; it was opened for the same layout. */
void metadata_copy(struct metadata *to, const struct metadata *from);
/* Only the registration of one broker. */
void metadata_copy_broker(struct metadata *to, const struct metadata *from, uint32_t broker);

/* Applies the command at this index of the log; NULL: an entry that is none. Returns how many
 * partitions it changed: `changed` (NULL: not wanted) is called for each.
 *
 * The first change (or METADATA_ASSIGN) of a partition makes it assigned with the epochs it has: 0.
 * Every later write counts its partition epoch; its leader epoch is counted by a change that sets
 * the leader, be it to the same or to none, and by each METADATA_LEADER. */
uint32_t metadata_apply(struct metadata *metadata, const struct metadata_command *command,
                        uint64_t index,
                        void (*changed)(void *context, uint32_t partition,
                                        const struct metadata_partition *before),
                        void *context);

/* A partition as a command left it. */
struct metadata_written {
    uint32_t partition;
    struct metadata_partition is;
};

/* What a command with changes made of a state. */
struct metadata_outcome {
    uint64_t from, to; /* digests */
    uint32_t count;
    struct metadata_written written[];
};

/* As metadata_apply, but copies the outcome that the command had in an equal state. False: it has
 * none, or that of another state, and nothing was done. Calls `changed` for each partition written.
 */
bool metadata_repeat(struct metadata *metadata, const struct metadata_command *command,
                     uint64_t index, void (*changed)(void *context, uint32_t partition),
                     void *context);

/* ---- of one partition ---- */

static inline const struct metadata_topic *metadata_topic(const struct metadata_layout *layout,
                                                          uint32_t partition)
{
    return &layout->topics[layout->topic_of[partition]];
}

/* The broker at a position. */
static inline uint32_t metadata_replica(const struct metadata_layout *layout, uint32_t partition,
                                        uint32_t position)
{
    return layout->replicas[(size_t)partition * layout->stride + position];
}

/* The bit of a position. */
static inline uint16_t metadata_at(uint32_t position)
{
    return (uint16_t)(1u << position);
}

/* The bit of a broker; 0: it never holds the partition. */
static inline uint16_t metadata_bit(const struct metadata_layout *layout, uint32_t partition,
                                    uint32_t broker)
{
    const uint16_t *replicas = layout->replicas + (size_t)partition * layout->stride;
    for (uint32_t i = 0; i < layout->stride && replicas[i]; i++)
        if (replicas[i] == broker)
            return metadata_at(i);
    return 0;
}

/* The replicas that it begins with. */
uint16_t metadata_all(const struct metadata_layout *layout, uint32_t partition);
/* Its replicas once this reassignment, counted from 1, is complete. */
uint16_t metadata_target(const struct metadata_layout *layout, uint32_t partition,
                         uint32_t reassignment);
/* The broker in the set that is preferred as leader after this reassignment (0: before any);
 * 0: the set is empty. Replicas that the reassignment removes rank last, by broker id. */
uint32_t metadata_first(const struct metadata_layout *layout, uint32_t partition,
                        uint32_t reassignment, uint16_t set);

static inline uint32_t metadata_count(uint16_t set)
{
    /* __builtin_popcount is a call on x86-64, and most sets have only the first four positions. */
    static const uint8_t of_four[16] = {0, 1, 1, 2, 1, 2, 2, 3, 1, 2, 2, 3, 2, 3, 3, 4};
    uint32_t count = of_four[set % 16];
    for (uint32_t left = set / 16u; left; left /= 16)
        count += of_four[left % 16];
    return count;
}

/* Its replicas without those that a reassignment still adds: they count as missing only once it is
 * complete (OngoingReassignmentState). */
static inline uint32_t metadata_factor(const struct metadata_partition *is)
{
    return metadata_count(is->replicas & (uint16_t)~is->adding);
}

/* How many must be in sync for acks=all: min.insync.replicas, or all of fewer replicas. */
static inline uint32_t metadata_min_insync(const struct metadata_layout *layout, uint32_t partition,
                                           uint32_t replicas)
{
    uint32_t least = metadata_topic(layout, partition)->min_insync;
    return least < replicas ? least : replicas;
}

#endif
