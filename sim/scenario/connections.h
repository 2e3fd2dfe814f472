/* Describes how a system uses TCP: which messages share a connection, which side dials, and when it
 * times out. */
#ifndef SIM_SCENARIO_CONNECTIONS_H
#define SIM_SCENARIO_CONNECTIONS_H

#include "raft/raft.h"

enum channel_mode {
    /* Uses one connection, dialed for the first message. It times out when messages wait and no
     * byte gets through. */
    CHANNEL_PLAIN,
    /* Uses one connection, which the receiver always keeps open. It times out when nothing arrives,
     * so the sender writes keep-alives. While it is down, the next channel is used. */
    CHANNEL_STREAM,
    /* Each request has a connection to itself until it is answered or times out. */
    CHANNEL_CALLS,
};

/* A channel carries some kinds of message from one node to another, and the replies back. */
struct channel_rule {
    const char *name;   /* NULL ends a list of channels */
    const char *source; /* the real system's values, and where they are documented */
    /* These are sets of RAFT_MSG_BIT. A message uses the first channel that lists its kind. */
    uint64_t requests, replies;
    enum channel_mode mode;
    bool receiver_dials;
    bool pooled;     /* shares idle connections with the other pooled channels */
    bool of_leader;  /* restarts in each term, and batches all waiting messages in one call */
    bool pipelined;  /* keeps its connection for the term; a second call may follow the first */
    bool of_session; /* its timeout is capped at that of a broker heartbeat */
    /* A new connection needs a second round trip before its first request, and the dialer closes
     * one on which a request stays unanswered for `timeout_ns`. */
    bool negotiates;
    uint32_t calls; /* limit on concurrent calls, or 0 for none */
    uint32_t queue; /* limit on waiting messages, or 0 for QUEUE_DEFAULT */
    uint64_t dial_ns, timeout_ns, keepalive_ns;
    /* A call with a snapshot gets one `timeout_ns` for each `timeout_bytes` bytes. With 0 it gets
     * only one. */
    uint64_t timeout_bytes;
    uint64_t retry_min_ns, retry_max_ns; /* backoff after a failure; doubles with each failure */
    /* The leader sends a heartbeat 1 to 2 times `beat_ns` after the previous one ended. */
    uint64_t beat_ns;
    /* These percentages of the minimum election timeout are added to the times above when a
     * scenario is read. */
    uint64_t dial_percent, retry_max_percent, beat_percent;
};

enum { QUEUE_DEFAULT = 4096, POOL_MAX = 3 };
enum {
    COMMON_CHANNELS = 4,
    STYLE_CHANNELS_MAX = 4,
    CHANNELS_MAX = COMMON_CHANNELS + STYLE_CHANNELS_MAX
};
_Static_assert(CHANNELS_MAX <= 8, "a set of channels is a uint8_t");

/* Clients and brokers use these channels, whichever Raft implementation runs. */
extern const struct channel_rule common_channels[COMMON_CHANNELS];

/* Holds a CONNECTIONS row of systems/systems.def. Its last channel must accept ALL_KINDS. */
struct connection_style {
    const char *systems; /* the systems that use this style by default; may be "" */
    const char *name, *help;
    /* If only some versions of a system use this style, these name the versions and their presets,
     * and reports warn about it. Otherwise they are NULL. */
    const char *versions, *versions_of;
    uint64_t append_bytes, append_entries; /* limits per append message, or 0 for none */
    struct channel_rule channels[STYLE_CHANNELS_MAX + 1];
};

size_t connection_style_count(void);
const struct connection_style *connection_style_at(size_t index);
/* Returns the style of a preset's system, or the plain style for NULL and for systems without a
 * row. */
const struct connection_style *connection_style_of(const char *preset);

/* Holds the channels of one scenario: first the common channels, then those of its style. */
struct connections {
    const struct connection_style *style;
    bool given;                   /* the scenario has "connections" */
    uint64_t dial_ns, timeout_ns; /* the scenario's overrides, or 0 to use the style's */
    bool dial_ahead;
    uint32_t count;
    struct channel_rule channels[CHANNELS_MAX];
    uint8_t channel_of[RAFT_MSG_KINDS];
    uint64_t replies; /* kinds that go back on the connection of their request */
    /* These kinds may have to wait even on an idle connection: calls and large messages. */
    uint64_t may_wait;
    uint8_t streams, beating, kept_open; /* sets of channels, one bit per channel */
    uint64_t recovery_ns; /* Raft's messages flow again at most this long after a fault */
};

#endif
