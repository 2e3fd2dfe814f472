/* One end of a TCP connection as Linux runs it: a pure state machine that counts bytes.
 *
 * Written bytes, packets and the time go in; packets and a deadline come out. It has the handshake,
 * selective and delayed acknowledgements, retransmission with back-off (RFC 6298), loss detection
 * and the tail loss probe (RFC 8985), a congestion window (RFC 5681, cubic.h) and the detection of
 * needless timeouts (RFC 3522). Nagle's algorithm is off, and the receiver's buffer never fills. */
#ifndef SIM_CLUSTER_WORLD_TCP_H
#define SIM_CLUSTER_WORLD_TCP_H

#include "sim/cluster/world/cubic.h"

/* These sizes are for a 1500-byte Ethernet packet with TCP timestamps. */
enum { TCP_PAYLOAD_MAX = 1448, TCP_HEADER_BYTES = 52, TCP_SACKS_MAX = 3 };
/* Older round trips have less than 0.2 % of their weight left in the estimate. */
enum { TCP_SAMPLES_REMEMBERED = 48 };
enum { TCP_WINDOW_FIRST = 10 };                /* Linux: TCP_INIT_CWND */
#define TCP_ACK_DELAY_NS (40 * NS_PER_MS)      /* Linux: TCP_DELACK_MIN */
#define TCP_MEAN_ACK_DELAY_NS (42 * NS_PER_MS) /* the kernel's timers fire up to 4 ms late */

/* Bytes of the stream: [from, to). */
struct tcp_range {
    uint64_t from, to;
};

enum tcp_packet_kind { TCP_DATA, TCP_SYN, TCP_SYN_ACK, TCP_RESET };

struct tcp_packet {
    enum tcp_packet_kind kind;
    struct tcp_range data;                 /* empty in a pure acknowledgement */
    uint64_t ack;                          /* all bytes before this one were received */
    struct tcp_range sacks[TCP_SACKS_MAX]; /* further ranges that were received */
    uint64_t sent_ns, echo_ns;             /* the timestamps of RFC 7323 */
};

enum tcp_state { TCP_CLOSED, TCP_LISTENING, TCP_DIALING, TCP_ACCEPTING, TCP_OPEN };

/* Bytes that were sent in one packet and that no cumulative acknowledgement covers yet. */
struct tcp_segment {
    struct tcp_range data;
    /* When this segment was last sent, and the value of the counter tcp.transmissions at that
     * time. */
    uint64_t sent_ns, number;
    enum { SEGMENT_IN_FLIGHT, SEGMENT_LOST, SEGMENT_SACKED, SEGMENT_STATES } state;
    bool resent;
};

/* One end of a connection. A zeroed value is closed. */
struct tcp {
    enum tcp_state state;
    uint64_t uptime_ns; /* machine uptime at time 0; aligns the kernel's timer wheel */

    /* Sending: acked <= sent <= written. */
    uint64_t acked, sent, written;
    struct tcp_segment *segments; /* [first, end) hold the bytes from acked to sent */
    size_t first, end, room;
    uint64_t transmissions;
    uint64_t sent_ns;   /* when data was last sent */
    uint64_t resent_ns; /* time of the last retransmission, or 0 */
    uint32_t counts[SEGMENT_STATES];
    uint32_t window, threshold; /* congestion window and end of slow start, in packets */
    struct cubic cubic;
    bool fast_recovery; /* the current recovery has had no timeout */
    bool window_was_full;
    bool send_now;      /* one packet may leave although the window is full */
    uint64_t probe_end; /* a tail loss probe is out until `acked` reaches this */
    uint64_t recover;   /* loss recovery lasts until `acked` reaches this */
    /* The state before the timeout that began the current recovery, in case that was needless. */
    struct tcp_undo {
        uint64_t timeout_ns; /* 0 if there is nothing to undo */
        uint32_t window, threshold;
    } undo;

    /* The retransmission timer. */
    uint64_t rtt_ns, deviation_ns; /* smoothed round-trip time and its deviation */
    uint64_t margin_ns;            /* the timeout is rtt_ns plus this margin */
    uint64_t margin_end;           /* the margin may shrink again once `acked` has passed this */
    uint32_t timeouts;             /* timeouts since the last measured round trip */
    uint64_t timeout_ns, probe_ns; /* deadlines, or NS_MAX; at most one is set */

    /* Receiving. */
    uint64_t received;       /* bytes received in order, which the program can read */
    struct tcp_range *ahead; /* ranges received out of order, latest last; no two touch */
    size_t ahead_count, ahead_room;
    uint64_t echo_ns;
    uint64_t ack_ns;      /* when an acknowledgement must be sent, or NS_MAX */
    uint64_t reply_by_ns; /* data sent before this time counts as a reply */
    bool replies;         /* this end usually replies, so ACKs wait to ride on a reply */
};

/* tcp_dial, tcp_listen and tcp_establish each require `tcp` to be in the state TCP_CLOSED. */
void tcp_dial(struct tcp *tcp, uint64_t now_ns);
void tcp_listen(struct tcp *tcp);
/* Opens this end of the connection without a handshake, as if it had been open and healthy for some
 * time. */
void tcp_establish(struct tcp *tcp, uint64_t rtt_ns);
/* Closes this end of the connection, drops unacknowledged data and frees its memory. `received` is
 * kept. */
void tcp_close(struct tcp *tcp);

/* Marks all sent bytes as acknowledged. Call it when they have arrived and the connection's packets
 * are no longer simulated. */
void tcp_skip_acknowledgements(struct tcp *tcp);
/* Updates the round-trip estimate when packet simulation resumes, as if `count` packets had each
 * been acknowledged after `rtt_ns`. */
void tcp_add_rtt_samples(struct tcp *tcp, uint64_t count, uint64_t rtt_ns);

/* Returns the retransmission timeout, doubled for each consecutive timeout. */
uint64_t tcp_rto_ns(const struct tcp *tcp);

/* Returns what is left of a congestion window after an idle time. Each retransmission timeout
 * without data halves it, down to the first window (Linux: tcp_cwnd_restart). */
static inline uint32_t tcp_window_after_idle(uint32_t window, uint64_t idle_ns, uint64_t rto_ns)
{
    for (; window > TCP_WINDOW_FIRST && idle_ns > rto_ns; idle_ns -= rto_ns)
        window = (uint32_t)max_u64(window / 2, TCP_WINDOW_FIRST);
    return window;
}

/* Lowers the window to such a value. Slow start can then regain three quarters of the old one. */
void tcp_restart_window(struct tcp *tcp, uint32_t window);

static inline bool tcp_is_recovering(const struct tcp *tcp)
{
    return tcp->acked < tcp->recover;
}

/* Queues bytes for sending, which is allowed even before the handshake has ended. */
static inline void tcp_write(struct tcp *tcp, uint64_t bytes)
{
    tcp->written += bytes;
}

void tcp_receive(struct tcp *tcp, uint64_t now_ns, const struct tcp_packet *packet);
/* Fills in the next packet to send now, or returns false if there is none. Call it in a loop after
 * any other tcp_ function, and at tcp_deadline_ns. It closes this end after too many
 * retransmissions. */
bool tcp_output(struct tcp *tcp, uint64_t now_ns, struct tcp_packet *packet);

/* Returns when tcp_output must next be called, or NS_MAX if no timer is set. */
static inline uint64_t tcp_deadline_ns(const struct tcp *tcp)
{
    if (tcp->state == TCP_CLOSED)
        return NS_MAX;
    return min_u64(tcp->ack_ns, min_u64(tcp->timeout_ns, tcp->probe_ns));
}

/* Returns true if new or lost data waits to be sent. Otherwise tcp_output has nothing to do before
 * the deadline. */
static inline bool tcp_has_unsent(const struct tcp *tcp)
{
    return tcp->state == TCP_OPEN && (tcp->sent < tcp->written || tcp->counts[SEGMENT_LOST] > 0);
}

#endif
