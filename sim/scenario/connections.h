/* How a system uses TCP: which messages share a connection, who dials, and when it gives up. */
#ifndef SIM_SCENARIO_CONNECTIONS_H
#define SIM_SCENARIO_CONNECTIONS_H

#include "raft/raft.h"

enum channel_mode {
    /* One connection, dialed for the first message. It times out when messages wait and no byte
     * gets through. */
    CHANNEL_PLAIN,
    /* One connection, always kept open by the receiver. It times out when nothing arrives; the
     * sender writes keep-alives. Without it, the next channel is used. */
    CHANNEL_STREAM,
    /* Each request has a connection to itself until it is answered or times out. */
    CHANNEL_CALLS,
};

/* A channel carries some kinds of message from one node to another, and the replies back. */
struct channel_rule {
    const char *name;           /* NULL ends a list */
    const char *source;         /* its numbers, and where they were read */
    uint64_t requests, replies; /* RAFT_MSG_BIT; a kind takes the first channel that has it */
    enum channel_mode mode;
    bool receiver_dials;
    bool pooled;     /* shares idle connections with the other pooled channels */
    bool of_leader;  /* starts anew in each term, and sends all that waits in one call */
    bool pipelined;  /* keeps its connection for the term; a second call may follow the first */
    bool of_session; /* times out with a broker's heartbeat */
    /* A new connection needs a second round trip before its first request, and the dialer closes
     * one on which a request stays unanswered for `timeout_ns`. */
    bool negotiates;
    uint32_t calls; /* at one time; 0: no limit */
    uint32_t queue; /* messages that may wait; 0: QUEUE_DEFAULT */
    uint64_t dial_ns, timeout_ns, keepalive_ns;
    uint64_t timeout_bytes; /* a call with a snapshot has `timeout_ns` for each so many; 0: once */
    uint64_t retry_min_ns, retry_max_ns; /* wait after a failure; doubles with each further one */
    uint64_t beat_ns; /* the leader sends a heartbeat here 1 to 2 times this after the last ended */
    /* Shares of the least election timeout, added to the times above when a scenario is read. */
    uint64_t dial_percent, retry_max_percent, beat_percent;
};

enum { QUEUE_DEFAULT = 4096, POOL_MAX = 3 };
enum {
    COMMON_CHANNELS = 4,
    STYLE_CHANNELS_MAX = 4,
    CHANNELS_MAX = COMMON_CHANNELS + STYLE_CHANNELS_MAX
};
_Static_assert(CHANNELS_MAX <= 8, "a set of channels is a uint8_t");

/* Those of clients and brokers, whichever Raft runs. */
extern const struct channel_rule common_channels[COMMON_CHANNELS];

/* A row CONNECTIONS of systems/systems.def. Its last channel must take ALL_KINDS. */
struct connection_style {
    const char *systems; /* whose default it is; may be "" */
    const char *name, *help;
    /* Or only these versions of those systems connect so, and pages warn of it; else NULL. */
    const char *versions, *versions_of;
    uint64_t append_bytes, append_entries; /* limits of one append; 0: none */
    struct channel_rule channels[STYLE_CHANNELS_MAX + 1];
};

size_t connection_style_count(void);
const struct connection_style *connection_style_at(size_t index);
/* The style of a preset's system; the plain one for NULL and for systems without a row. */
const struct connection_style *connection_style_of(const char *preset);

/* The channels of one scenario: those of clients and brokers, then those of its style. */
struct connections {
    const struct connection_style *style;
    bool given;                   /* the scenario has "connections" */
    uint64_t dial_ns, timeout_ns; /* as the scenario gives them; 0: the style's */
    bool dial_ahead;
    uint32_t count;
    struct channel_rule channels[CHANNELS_MAX];
    uint8_t channel_of[RAFT_MSG_KINDS];
    uint64_t replies;  /* kinds that go back on the connection of their request */
    uint64_t may_wait; /* kinds that an idle connection may not send at once: calls, large ones */
    uint8_t streams, beating, kept_open; /* channels, a bit each */
    uint64_t recovery_ns; /* Raft's messages flow again at most this long after a fault */
};

#endif
