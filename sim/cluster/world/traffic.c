#include "sim/cluster/world/traffic.h"

#include "sim/cluster/retransmission.h"

void traffic_take_over(struct traffic *traffic, const struct connection *connection)
{
    for (enum end_name name = SENDER; name <= RECEIVER; name++) {
        const struct connection_end *end = &connection->ends[name];
        struct traffic_end *followed = &traffic->ends[name];
        *followed = (struct traffic_end){.arrives_ns = end->arrives_ns,
                                         .replies = end->tcp.replies,
                                         .window = end->tcp.window,
                                         .window_ns = end->tcp.sent_ns,
                                         .rto_ns = tcp_rto_ns(&end->tcp)};
        if (end->tcp.acked == end->tcp.sent)
            continue;
        uint64_t ack_ns = connection->ends[!name].tcp.ack_ns;
        followed->count = 1;
        followed->sent_ns = end->tcp.segments[end->tcp.end - 1].sent_ns;
        followed->ack_was_simulated = ack_ns == NS_MAX;
        followed->ack_ns = max_u64(end->arrives_ns, followed->ack_was_simulated ? 0 : ack_ns);
    }
}

void traffic_lose_bare_ack(struct traffic_end *end, uint64_t now_ns)
{
    if (now_ns < end->arrives_ns + RTO_MIN_NS)
        end->ack_ns = now_ns;
}

/* Recreates the packet of the last write, so that a loss or a fault can still affect its
 * acknowledgement. */
static void recreate_last_packet(const struct traffic_end *end, struct tcp *tcp, struct tcp *peer)
{
    struct tcp_packet packet;
    tcp_write(tcp, 1);
    if (tcp_output(tcp, end->sent_ns, &packet))
        tcp_receive(peer, end->arrives_ns, &packet);
}

/* Adds the round trips of `count` writes to TCP's estimate, which decides when it retransmits. */
static void add_round_trips(struct tcp *tcp, uint64_t count, const struct round_trips *trips,
                            uint64_t key)
{
    if (!trips->latencies[SENDER]) {
        tcp_add_rtt_samples(tcp, count, trips->median_ns);
        return;
    }
    for (uint64_t i = 0; i < min_u64(count, TCP_SAMPLES_REMEMBERED); i++) {
        uint64_t there_ns = distribution_sample(trips->latencies[SENDER], chance_draw(key, 2 * i));
        uint64_t back_ns =
            distribution_sample(trips->latencies[RECEIVER], chance_draw(key, 2 * i + 1));
        tcp_add_rtt_samples(tcp, 1, min_u64(there_ns + back_ns, RTO_MAX_NS));
    }
}

void traffic_hand_back(struct traffic *traffic, struct connection *connection, uint64_t now_ns,
                       const struct round_trips *trips, uint64_t key)
{
    for (enum end_name name = SENDER; name <= RECEIVER; name++) {
        struct traffic_end *end = &traffic->ends[name];
        if (traffic_has_bare_ack(end, now_ns))
            traffic_acknowledge(end, &traffic->ends[!name], now_ns);
    }
    for (enum end_name name = SENDER; name <= RECEIVER; name++) {
        const struct traffic_end *end = &traffic->ends[name];
        struct connection_end *real = &connection->ends[name];
        real->arrives_ns = max_u64(real->arrives_ns, end->arrives_ns);
        real->tcp.replies = end->replies;
        real->tcp.sent_ns = max_u64(real->tcp.sent_ns, end->sent_ns);
        tcp_restart_window(&real->tcp, (uint32_t)max_u64(end->window, TCP_WINDOW_FIRST));
        add_round_trips(&real->tcp, end->count - (end->ack_ns != 0), trips, chance_draw(key, name));
        real->tcp.rtt_ns += end->ack_delay_ns;
    }
    for (enum end_name name = SENDER; name <= RECEIVER; name++)
        if (traffic->ends[name].ack_ns)
            recreate_last_packet(&traffic->ends[name], &connection->ends[name].tcp,
                                 &connection->ends[!name].tcp);
}
