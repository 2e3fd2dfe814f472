/* One end of a TCP connection as Linux runs it: a pure state machine that counts bytes.
 *
 * Written bytes, packets and the time go in; packets and a deadline come out. It has the handshake,
 * selective and delayed acknowledgements, retransmission with back-off (RFC 6298), loss detection
 * and the tail loss probe (RFC 8985), and a congestion window (RFC 5681). Nagle's algorithm is off,
 * and the receiver's buffer never fills. */
#ifndef SIM_CLUSTER_WORLD_TCP_H
#define SIM_CLUSTER_WORLD_TCP_H

#include "sim/base/base.h"

/* Of an Ethernet packet of 1500 bytes, with timestamps. */
enum { TCP_PAYLOAD_MAX = 1448, TCP_HEADER_BYTES = 52, TCP_SACKS_MAX = 3 };
enum { TCP_WINDOW_FIRST = 10 };           /* TCP_INIT_CWND */
#define TCP_ACK_DELAY_NS (40 * NS_PER_MS) /* TCP_DELACK_MIN */

/* Bytes of the stream: [from, to). */
struct tcp_range {
    uint64_t from, to;
};

enum tcp_packet_kind { TCP_DATA, TCP_SYN, TCP_SYN_ACK, TCP_RESET };

struct tcp_packet {
    enum tcp_packet_kind kind;
    struct tcp_range data;                 /* empty: only an acknowledgement */
    uint64_t ack;                          /* its sender has received all bytes before this one, */
    struct tcp_range sacks[TCP_SACKS_MAX]; /* and these */
    uint64_t sent_ns, echo_ns;             /* the timestamps of RFC 7323 */
};

enum tcp_state { TCP_CLOSED, TCP_LISTENING, TCP_DIALING, TCP_ACCEPTING, TCP_OPEN };

/* Bytes that left in one packet and are not acknowledged in order yet. */
struct tcp_segment {
    struct tcp_range data;
    uint64_t sent_ns, number; /* of its last transmission */
    enum { SEGMENT_IN_FLIGHT, SEGMENT_LOST, SEGMENT_SACKED, SEGMENT_STATES } state;
    bool resent;
};

/* {0} is closed. */
struct tcp {
    enum tcp_state state;
    uint64_t uptime_ns; /* of its machine at time 0, which sets the phase of its timers */

    /* Sending: acked <= sent <= written. */
    uint64_t acked, sent, written;
    struct tcp_segment *segments; /* [first, end) hold the bytes from acked to sent */
    size_t first, end, room;
    uint64_t transmissions;
    uint64_t resent_ns; /* the last retransmission; 0: none */
    uint32_t counts[SEGMENT_STATES];
    uint32_t window, threshold; /* congestion window and end of slow start, in packets */
    uint32_t credit;            /* packets acknowledged since the window last grew */
    bool window_was_full;
    bool send_now;      /* one packet may leave although the window is full */
    uint64_t probe_end; /* a tail loss probe is out until `acked` reaches this */
    uint64_t recover;   /* a loss is being repaired until `acked` reaches this */
    bool fast_recovery; /* and no timeout has happened since */

    /* The retransmission timer. */
    uint64_t rtt_ns, deviation_ns; /* smoothed */
    uint64_t margin_ns;            /* the timeout is the round trip and this */
    uint64_t margin_end;           /* it may fall again once `acked` has passed this */
    uint32_t timeouts;             /* since the last measured round trip */
    uint64_t timeout_ns, probe_ns; /* deadlines, one at a time; NS_MAX: none */

    /* Receiving. */
    uint64_t received;       /* in order: the program can read up to here */
    struct tcp_range *ahead; /* out of order, the latest last; no two touch */
    size_t ahead_count, ahead_room;
    uint64_t echo_ns;
    uint64_t ack_ns;      /* when an acknowledgement must leave; NS_MAX: none is owed */
    uint64_t reply_by_ns; /* data that leaves before this is a reply */
    bool replies;         /* so acknowledgements wait for the next reply */
};

/* Each of the three begins with a closed end. */
void tcp_dial(struct tcp *tcp, uint64_t now_ns);
void tcp_listen(struct tcp *tcp);
/* An end of a connection that has been open and healthy for some time. */
void tcp_establish(struct tcp *tcp, uint64_t rtt_ns);
/* Drops what was not acknowledged and frees its memory. `received` stays. */
void tcp_close(struct tcp *tcp);

/* For a connection whose packets are not simulated for a while. All that it sent has arrived, and
 * counts as acknowledged from now on; */
void tcp_skip_acknowledgements(struct tcp *tcp);
/* and later: it has sent so many packets meanwhile, and each was acknowledged after this time. */
void tcp_skip_round_trips(struct tcp *tcp, uint64_t count, uint64_t rtt_ns);

static inline bool tcp_is_recovering(const struct tcp *tcp)
{
    return tcp->acked < tcp->recover;
}

/* Bytes may be written before the handshake has ended. */
static inline void tcp_write(struct tcp *tcp, uint64_t bytes)
{
    tcp->written += bytes;
}

void tcp_receive(struct tcp *tcp, uint64_t now_ns, const struct tcp_packet *packet);
/* The next packet to send now; false: none. Call it until then after each other call, and at the
 * deadline. The end closes when it has retransmitted too often. */
bool tcp_output(struct tcp *tcp, uint64_t now_ns, struct tcp_packet *packet);

/* NS_MAX: it waits for nothing. */
static inline uint64_t tcp_deadline_ns(const struct tcp *tcp)
{
    if (tcp->state == TCP_CLOSED)
        return NS_MAX;
    return min_u64(tcp->ack_ns, min_u64(tcp->timeout_ns, tcp->probe_ns));
}

/* False: tcp_output has nothing to do before the deadline. */
static inline bool tcp_has_unsent(const struct tcp *tcp)
{
    return tcp->state == TCP_OPEN && (tcp->sent < tcp->written || tcp->counts[SEGMENT_LOST] > 0);
}

#endif
