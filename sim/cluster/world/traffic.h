/* Follows the messages that a connection carries on the fast path (route.h), where no packets are
 * simulated. It keeps what TCP needs in order to take over again: the order of arrivals, the last
 * unacknowledged packet, the delayed acknowledgements that lengthen the retransmission timeout, and
 * the pauses that shrink the congestion window. */
#ifndef SIM_CLUSTER_WORLD_TRAFFIC_H
#define SIM_CLUSTER_WORLD_TRAFFIC_H

#include "sim/base/distribution.h"
#include "sim/cluster/world/connection.h"

/* What one end of the connection has sent on the fast path, or left unacknowledged before. */
struct traffic_end {
    uint64_t count;               /* writes at different instants */
    uint64_t sent_ns, arrives_ns; /* of the last write */
    uint64_t bytes;               /* written at sent_ns */
    /* When the other end acknowledges the last write, unless a message carries that acknowledgement
     * earlier. It is 0 once the write counts as acknowledged. */
    uint64_t ack_ns;
    uint32_t ack_delay_ns;  /* what delayed acknowledgements add to the smoothed round trip */
    bool replies;           /* as in struct tcp */
    bool ack_was_simulated; /* the acknowledgement left before the fast path began */
    /* The congestion window as of window_ns, or 0 for a new connection. It shrinks in pauses that
     * exceed rto_ns. */
    uint32_t window;
    uint64_t window_ns, rto_ns;
};

/* A zeroed value describes a new connection. */
struct traffic {
    struct traffic_end ends[2];
};

/* The round trips that TCP would have measured on the fast path. */
struct round_trips {
    uint64_t median_ns;
    /* The latency in each direction. Both are NULL if the median can stand for every round trip. */
    const struct distribution *latencies[2];
};

/* Starts to follow a connection whose data has all arrived. */
void traffic_take_over(struct traffic *traffic, const struct connection *connection);
/* Brings both ends of the connection to the state in which the traffic would have left them.
 * `key` seeds the draws of round trips. */
void traffic_hand_back(struct traffic *traffic, struct connection *connection, uint64_t now_ns,
                       const struct round_trips *trips, uint64_t key);

/* Returns how many more packets `end` needs for a message. Messages that are written at the same
 * instant share packets, so the result can be 0. */
static inline uint64_t traffic_packets_for(const struct traffic_end *end, uint64_t now_ns,
                                           uint64_t bytes)
{
    if (end->sent_ns != now_ns && bytes <= TCP_PAYLOAD_MAX)
        return 1;
    uint64_t before = (end->sent_ns == now_ns ? end->bytes : 0) + TCP_PAYLOAD_MAX - 1;
    return (before + bytes) / TCP_PAYLOAD_MAX - before / TCP_PAYLOAD_MAX;
}

/* Returns the congestion window for a write at `now_ns`. */
static inline uint32_t traffic_window(const struct traffic_end *end, uint64_t now_ns)
{
    return end->window ? tcp_window_after_idle(end->window, now_ns - end->window_ns, end->rto_ns)
                       : TCP_WINDOW_FIRST;
}

/* Returns true if the other end has acknowledged the last write of `end` with a packet of its own,
 * at end->ack_ns. Its next message cannot overtake that packet. */
static inline bool traffic_has_bare_ack(const struct traffic_end *end, uint64_t now_ns)
{
    return end->ack_ns && end->ack_ns <= now_ns;
}

/* Loses that packet. The message that the other end sends now acknowledges instead, unless `end`
 * has already retransmitted. */
void traffic_lose_bare_ack(struct traffic_end *end, uint64_t now_ns);

/* Notes that `peer` acknowledges the last write of `end` at `at_ns`, or when its timer fires. */
static inline void traffic_acknowledge(struct traffic_end *end, struct traffic_end *peer,
                                       uint64_t at_ns)
{
    uint32_t delay_ns = (uint32_t)(min_u64(at_ns, end->ack_ns) - end->arrives_ns);
    end->ack_delay_ns += delay_ns / 8 - end->ack_delay_ns / 8;
    end->ack_ns = 0;
    end->ack_was_simulated = false;
    if (delay_ns >= TCP_ACK_DELAY_NS)
        peer->replies = false;
}

/* Follows the acknowledgements of a write that arrives at `arrives_ns`.
 * Returns the write's ack_ns. It follows receive_data in tcp.c. */
static inline uint64_t traffic_plan_ack(struct traffic_end *end, struct traffic_end *peer,
                                        uint64_t now_ns, uint64_t arrives_ns)
{
    if (peer->ack_ns && peer->arrives_ns <= now_ns) {
        traffic_acknowledge(peer, end, now_ns);
        end->replies |= now_ns < peer->arrives_ns + TCP_ACK_DELAY_NS;
    }
    if (end->ack_ns && end->sent_ns != now_ns) {
        bool is_second_packet = arrives_ns < end->ack_ns;
        traffic_acknowledge(end, peer, arrives_ns);
        if (is_second_packet)
            return 0;
    }
    return arrives_ns + (peer->replies ? TCP_MEAN_ACK_DELAY_NS : 0);
}

/* Records a message that `end` sends now. Returns when it arrives: at `arrives_ns`, but never
 * before the previous one. */
static inline uint64_t traffic_write(struct traffic_end *end, struct traffic_end *peer,
                                     uint64_t now_ns, uint64_t bytes, uint64_t arrives_ns)
{
    arrives_ns = max_u64(arrives_ns, end->arrives_ns);
    bool never_delays =
        !peer->ack_ns && !peer->replies && !end->ack_delay_ns && !end->ack_was_simulated;
    end->ack_ns = never_delays ? arrives_ns : traffic_plan_ack(end, peer, now_ns, arrives_ns);
    end->arrives_ns = arrives_ns;
    if (end->window > TCP_WINDOW_FIRST) {
        end->window = traffic_window(end, now_ns);
        end->window_ns = now_ns;
    }
    if (end->sent_ns == now_ns) {
        end->bytes += bytes;
    } else {
        end->count++;
        end->sent_ns = now_ns;
        end->bytes = bytes;
    }
    return arrives_ns;
}

#endif
