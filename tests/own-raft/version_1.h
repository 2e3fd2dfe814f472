/* A copy of version 1 of raftsim_node.h, to test that libraries built with it still run.
 *
 * Runs your own Raft in raftsim, as a shared library:
 *
 *   cc -shared -fPIC -o libmine.so mine.c
 *   raftsim run scenario.json --backend ./libmine.so
 *
 * The library exports `raftsim_library`. raftsim calls it from one thread, one call at a time; all
 * nodes of a cluster live in one process. A node changes only while it is called. Time, randomness,
 * disk and network come from raftsim: a library that starts threads, reads a clock or shares state
 * between nodes gives different runs for the same seed, which `raftsim run --verify` detects.
 *
 * A pointer that is passed, either way, is valid until the call returns.
 *
 * Structs grow only at their end, and numbers keep their meaning, so raftsim runs libraries built
 * with this header or an older one. */
#ifndef TESTS_OWN_RAFT_VERSION_1_H
#define TESTS_OWN_RAFT_VERSION_1_H

#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

#define RAFTSIM_NODE_VERSION 1

enum raftsim_role { RAFTSIM_FOLLOWER, RAFTSIM_PRECANDIDATE, RAFTSIM_CANDIDATE, RAFTSIM_LEADER };

/* The kinds of message. raftsim's safety checks read the fields `kind`, `term`, `index` and
 * `reject` of replies, so set them accurately. */
enum raftsim_message_kind {
    RAFTSIM_APPEND,       /* `index` is Raft's prevLogIndex */
    RAFTSIM_APPEND_REPLY, /* the log is stored up to `index`, unless `reject` is set */
    RAFTSIM_HEARTBEAT,
    RAFTSIM_HEARTBEAT_REPLY,
    RAFTSIM_VOTE,       /* `index` is the candidate's last log index */
    RAFTSIM_VOTE_REPLY, /* `reject` is set if the vote is not granted */
    RAFTSIM_PREVOTE,
    RAFTSIM_PREVOTE_REPLY,
    RAFTSIM_SNAPSHOT,
    RAFTSIM_SNAPSHOT_REPLY,
    RAFTSIM_TIMEOUT_NOW, /* a leadership transfer: campaign at once */
    RAFTSIM_OTHER_MESSAGE
};

struct raftsim_message {
    uint32_t kind;   /* enum raftsim_message_kind */
    uint32_t peer;   /* the receiver when sending, the sender when receiving */
    uint32_t reject; /* 1 if this reply rejects the request */
    /* If 1, the message is sent only when all earlier appends are durable. Whatever this value, a
     * message waits until earlier `save` calls are durable. */
    uint32_t after_append;
    uint64_t term, index;
    uint32_t entry_count; /* number of log entries in the body; only for display */
    uint32_t size;        /* bytes of body */
    const void *body;     /* the library's own encoding; raftsim copies it to the receiver */
};

enum raftsim_entry_kind {
    RAFTSIM_COMMAND, /* the entry's `data` holds the 8 bytes of the proposed value */
    RAFTSIM_EMPTY,   /* what a new leader appends; the entry's `data` is ignored */
    RAFTSIM_OWN      /* any other entry; equal bytes are equal entries */
};

/* A log entry. This struct is used in arrays, so later versions cannot add fields to it. */
struct raftsim_entry {
    uint64_t term;
    uint32_t kind; /* enum raftsim_entry_kind */
    uint32_t size; /* bytes of data */
    const void *data;
};

/* The functions that a node may call while raftsim is calling it. Each takes the `sim` pointer that
 * `open` received. */
struct raftsim_host {
    /* Writes term and vote (0: none). raftsim delays later messages until the write is durable. */
    void (*save)(void *sim, uint64_t term, uint32_t vote);
    /* Replaces the log from index `from` on with `count` entries. The node receives RAFTSIM_STORED
     * when they are durable. */
    void (*append)(void *sim, uint64_t from, const struct raftsim_entry *entries, uint32_t count);
    void (*send)(void *sim, const struct raftsim_message *message);
    /* Requests a RAFTSIM_TIME input at `at_ns` on the node's clock, and cancels any earlier
     * request. UINT64_MAX means never. */
    void (*wake)(void *sim, uint64_t at_ns);
    /* Returns a random number from `low` to `high`, both included. */
    uint64_t (*random_between)(void *sim, uint64_t low, uint64_t high);
    /* Reports a fatal error of the node. The run ends, and raftsim prints `why`. */
    void (*fail)(void *sim, const char *why);
};

/* The initial state of a node: the contents of its disk, and the scenario's settings. */
struct raftsim_start {
    uint32_t id;   /* from 1 */
    uint32_t vote; /* 0: none */
    uint64_t term;
    const struct raftsim_entry *entries; /* index 1 first */
    uint64_t entry_count;
    const uint32_t *voters;
    uint32_t voter_count;
    uint32_t pre_vote, check_quorum; /* 1 if the scenario enables the option */
    uint64_t now_ns;
    uint64_t election_min_ns, election_max_ns; /* range of the random election timeout */
    uint64_t heartbeat_ns;
    uint64_t tick_ns;       /* 0: the scenario's timers have no ticks */
    uint64_t tick_phase_ns; /* ticks fall at tick_phase_ns + n * tick_ns of the node's clock */
};

/* The kinds of input to `step`. Ignore unknown kinds: later versions of raftsim may have more. */
enum raftsim_input_kind {
    RAFTSIM_TIME,     /* the timer that the node set with raftsim_host.wake has expired */
    RAFTSIM_RECEIVE,  /* the input's `message` has arrived from another node */
    RAFTSIM_STORED,   /* the log is durable up to the index in the input's `value` */
    RAFTSIM_PROPOSE,  /* a client proposes the command in the input's `value` */
    RAFTSIM_CAMPAIGN, /* an operator requests an election */
    RAFTSIM_TRANSFER  /* transfer leadership to the node in the input's `value` */
};

struct raftsim_input {
    uint32_t kind; /* enum raftsim_input_kind */
    uint64_t now_ns, value;
    const struct raftsim_message *message;
};

/* The state that a node reports. raftsim zeroes it before it calls `state`. */
struct raftsim_state {
    uint32_t role;         /* enum raftsim_role */
    uint32_t vote, leader; /* node ids; 0 if there is no vote or no known leader */
    uint32_t refused;      /* 1 if the node refused the last request */
    uint64_t term;
    /* The commit index. A library that hides its commit index may report the last entry that it has
     * passed to the state machine. */
    uint64_t commit;
    uint64_t applied; /* the index of the last applied entry */
    /* The length of the node's current election timeout. If 0, raftsim uses the length of the last
     * timer that the node set with raftsim_host.wake. */
    uint64_t timeout_ns;
};

struct raftsim_library {
    uint32_t version; /* RAFTSIM_NODE_VERSION */
    /* A bit set (1 << kind) of the optional inputs that the library supports: RAFTSIM_CAMPAIGN and
     * RAFTSIM_TRANSFER. raftsim refuses a scenario that needs an unsupported one. */
    uint32_t takes;
    const char *name;
    /* Starts a node's process. Returns the node, never NULL. */
    void *(*open)(const struct raftsim_host *host, void *sim, const struct raftsim_start *start);
    void (*step)(void *node, const struct raftsim_input *input);
    void (*state)(const void *node, struct raftsim_state *state);
    /* Frees the memory of a node whose process was killed. Must not call `host`. */
    void (*crash)(void *node);
};

#if defined __GNUC__
__attribute__((visibility("default")))
#endif
extern const struct raftsim_library raftsim_library;

#ifdef __cplusplus
}
#endif

#endif
