#include "sim/cluster/world/tcp.h"

#include <string.h>

#include "sim/cluster/retransmission.h"

/* These are Linux's defaults. Each comment gives the name in include/net/tcp.h or sysctl
 * net.ipv4. */
#define SYN_TIMEOUT_NS NS_PER_S      /* TCP_TIMEOUT_INIT */
#define PROBE_MIN_NS (2 * NS_PER_MS) /* TCP_TIMEOUT_MIN_US */
#define JIFFY_NS (4 * NS_PER_MS)     /* CONFIG_HZ = 250: timeouts are rounded up to it */
enum {
    SYN_LINEAR = 4,                           /* tcp_syn_linear_timeouts */
    SYN_RETRIES = 6,                          /* tcp_syn_retries */
    RETRIES = 15,                             /* tcp_retries2 */
    WINDOW_MAX = (4 << 20) / TCP_PAYLOAD_MAX, /* tcp_wmem */
};

static void init_connection_end(struct tcp *tcp, enum tcp_state state)
{
    must(tcp->state == TCP_CLOSED);
    *tcp = (struct tcp){.state = state,
                        .uptime_ns = tcp->uptime_ns,
                        .window = TCP_WINDOW_FIRST,
                        .threshold = WINDOW_MAX,
                        .margin_ns = RTO_MIN_NS,
                        .timeout_ns = NS_MAX,
                        .probe_ns = NS_MAX,
                        .ack_ns = NS_MAX};
}

void tcp_dial(struct tcp *tcp, uint64_t now_ns)
{
    init_connection_end(tcp, TCP_DIALING);
    tcp->timeout_ns = now_ns;
}

void tcp_listen(struct tcp *tcp)
{
    init_connection_end(tcp, TCP_LISTENING);
}

void tcp_establish(struct tcp *tcp, uint64_t rtt_ns)
{
    init_connection_end(tcp, TCP_OPEN);
    tcp->rtt_ns = rtt_ns;
}

void tcp_close(struct tcp *tcp)
{
    deallocate(tcp->segments);
    deallocate(tcp->ahead);
    *tcp = (struct tcp){.received = tcp->received, .written = tcp->written};
}

/* ---- timers ---- */

/* Updates the round-trip estimate like Linux's tcp_rtt_estimator (RFC 6298, section 2). A shorter
 * sample hardly raises the deviation. The retransmission timeout is the estimate plus margin_ns,
 * which is Linux's version of the RFC's 4 * RTTVAR. That margin rises at once, but each round trip
 * removes only a quarter of its excess. */
static void update_rtt_estimate(struct tcp *tcp, uint64_t sample_ns)
{
    bool shorter = sample_ns < tcp->rtt_ns;
    uint64_t error_ns = shorter ? tcp->rtt_ns - sample_ns : sample_ns - tcp->rtt_ns;
    uint64_t weight = shorter && error_ns > tcp->deviation_ns ? 32 : 4;
    tcp->deviation_ns += error_ns / weight - tcp->deviation_ns / weight;
    tcp->rtt_ns += sample_ns / 8 - tcp->rtt_ns / 8;
    tcp->timeouts = 0;
    uint64_t wanted_ns = max_u64(RTO_MIN_NS, 4 * tcp->deviation_ns);
    tcp->margin_ns = max_u64(tcp->margin_ns, wanted_ns);
    if (tcp->acked > tcp->margin_end) {
        tcp->margin_ns -= (tcp->margin_ns - wanted_ns) / 4;
        tcp->margin_end = tcp->sent;
    }
}

static uint64_t round_up_to_jiffies(uint64_t ns)
{
    return (ns + JIFFY_NS - 1) / JIFFY_NS * JIFFY_NS;
}

/* Returns the time at which a timer set now for `wait_ns` really fires. Each level of Linux's timer
 * wheel has 64 slots, eight times as wide as those of the level below. A timer fires when its slot
 * has passed (calc_wheel_index in kernel/time/timer.c). So short timers are up to 4 ms late, timers
 * of 252 ms or more up to 32 ms, and timers of 2 s or more up to 256 ms. */
static uint64_t timer_expiry_ns(const struct tcp *tcp, uint64_t now_ns, uint64_t wait_ns)
{
    uint64_t slot_ns = JIFFY_NS;
    wait_ns = round_up_to_jiffies(wait_ns);
    while (wait_ns >= 63 * slot_ns)
        slot_ns *= 8;
    return now_ns + wait_ns + slot_ns - (tcp->uptime_ns + now_ns + wait_ns) % slot_ns;
}

uint64_t tcp_rto_ns(const struct tcp *tcp)
{
    uint64_t first_ns = min_u64(round_up_to_jiffies(tcp->rtt_ns + tcp->margin_ns), RTO_MAX_NS);
    return min_u64(first_ns << tcp->timeouts, RTO_MAX_NS);
}

static void restart_retransmission_timer(struct tcp *tcp, uint64_t now_ns)
{
    tcp->timeout_ns =
        tcp->acked < tcp->sent ? timer_expiry_ns(tcp, now_ns, tcp_rto_ns(tcp)) : NS_MAX;
    tcp->probe_ns = NS_MAX;
}

/* Returns the remaining retransmission timeout, counted from the oldest packet
 * (tcp_rto_delta_us). */
static uint64_t rto_left_ns(const struct tcp *tcp, uint64_t now_ns)
{
    return max_u64(tcp->segments[tcp->first].sent_ns + tcp_rto_ns(tcp), now_ns) - now_ns;
}

/* Schedules a tail loss probe (RFC 8985, section 7.2; tcp_schedule_loss_probe). With only one
 * packet in flight the probe comes later, because that packet's acknowledgement may be delayed. The
 * probe replaces the retransmission timeout, because the two share one timer. */
static void schedule_probe(struct tcp *tcp, uint64_t now_ns, bool advanced)
{
    size_t out = tcp->end - tcp->first;
    uint64_t wait_ns = 2 * tcp->rtt_ns + (out == 1 ? RTO_MIN_NS : PROBE_MIN_NS);
    if (out == 0 || tcp_is_recovering(tcp))
        return;
    uint64_t left_ns = advanced ? tcp_rto_ns(tcp) : rto_left_ns(tcp, now_ns);
    tcp->probe_ns = timer_expiry_ns(tcp, now_ns, left_ns ? min_u64(wait_ns, left_ns) : wait_ns);
    tcp->timeout_ns = NS_MAX;
}

void tcp_add_rtt_samples(struct tcp *tcp, uint64_t count, uint64_t rtt_ns)
{
    if (tcp->rtt_ns == rtt_ns && tcp->deviation_ns == 0)
        return;
    for (uint64_t i = 0; i < min_u64(count, TCP_SAMPLES_REMEMBERED); i++) {
        tcp->margin_end = 0;
        update_rtt_estimate(tcp, rtt_ns);
    }
}

void tcp_skip_acknowledgements(struct tcp *tcp)
{
    tcp->acked = tcp->sent;
    tcp->first = tcp->end;
    memset(tcp->counts, 0, sizeof tcp->counts);
    tcp->timeout_ns = tcp->probe_ns = tcp->ack_ns = NS_MAX;
}

/* ---- losses and the window ---- */

static void set_segment_state(struct tcp *tcp, struct tcp_segment *segment, unsigned state)
{
    tcp->counts[segment->state]--;
    tcp->counts[state]++;
    segment->state = state;
}

/* Starts loss recovery, and cuts the congestion window. Further losses during the same recovery do
 * not cut it again. */
static void begin_recovery(struct tcp *tcp)
{
    if (tcp_is_recovering(tcp))
        return;
    tcp->window = tcp->threshold = cubic_cut(&tcp->cubic, tcp->window);
    tcp->recover = tcp->sent;
    tcp->send_now = tcp->fast_recovery = true;
}

void tcp_restart_window(struct tcp *tcp, uint32_t window)
{
    if (window >= tcp->window)
        return;
    tcp->threshold = (uint32_t)max_u64(tcp->threshold, tcp->window * 3 / 4);
    tcp->window = window;
}

/* Updates the congestion window after `packets` were acknowledged. During loss recovery, the sender
 * may send about as many packets as were acknowledged (RFC 6937). Otherwise the window grows, but
 * only if it was full (RFC 7661). */
static void adjust_window(struct tcp *tcp, uint64_t now_ns, uint32_t packets, bool advances)
{
    if (tcp->fast_recovery) {
        uint32_t allowed = tcp->counts[SEGMENT_IN_FLIGHT] + packets + advances;
        tcp->fast_recovery = tcp_is_recovering(tcp);
        tcp->window = tcp->fast_recovery && allowed < tcp->threshold ? allowed : tcp->threshold;
    } else if (tcp->window_was_full && tcp->window < tcp->threshold) {
        tcp->window = (uint32_t)min_u64(tcp->window + packets, tcp->threshold);
    } else if (tcp->window_was_full && !tcp_is_recovering(tcp) && tcp->window < WINDOW_MAX) {
        uint32_t grown = cubic_grow(&tcp->cubic, tcp->window, packets, now_ns, tcp->rtt_ns);
        tcp->window = (uint32_t)min_u64(grown, WINDOW_MAX);
    }
}

/* Marks each packet in flight as lost if it was sent before transmission number `arrived`, which is
 * known to have arrived (RFC 8985, section 6.2). */
static void detect_losses(struct tcp *tcp, uint64_t arrived)
{
    for (size_t i = tcp->first; i < tcp->end; i++) {
        struct tcp_segment *segment = &tcp->segments[i];
        if (segment->number >= arrived && !segment->resent)
            return;
        if (segment->number < arrived && segment->state == SEGMENT_IN_FLIGHT) {
            set_segment_state(tcp, segment, SEGMENT_LOST);
            begin_recovery(tcp);
        }
    }
}

/* Marks the packets in flight as lost, shrinks the window to one packet and doubles the timeout
 * (RFC 6298, section 5). Closes this end after more than RETRIES timeouts. */
static void on_retransmission_timeout(struct tcp *tcp, uint64_t now_ns)
{
    if (++tcp->timeouts > RETRIES) {
        tcp_close(tcp);
        return;
    }
    if (!tcp_is_recovering(tcp))
        tcp->undo = (struct tcp_undo){now_ns, tcp->window, tcp->threshold};
    detect_losses(tcp, UINT64_MAX);
    tcp->recover = tcp->sent;
    tcp->window = 1;
    tcp->cubic = (struct cubic){0}; /* the old plateau no longer applies (RFC 9438, 4.8) */
    tcp->fast_recovery = false;
    restart_retransmission_timer(tcp, now_ns);
}

/* Sends a tail loss probe: new data if there is any, else the last packet again (RFC 8985, section
 * 7.3; tcp_send_loss_probe). During another probe or loss recovery, it only rearms the
 * retransmission timeout. */
static void on_probe_timer(struct tcp *tcp, uint64_t now_ns)
{
    if (tcp->acked < tcp->probe_end || tcp_is_recovering(tcp)) {
        tcp->timeout_ns = timer_expiry_ns(tcp, now_ns, max_u64(rto_left_ns(tcp, now_ns), 1));
        tcp->probe_ns = NS_MAX;
        return;
    }
    restart_retransmission_timer(tcp, now_ns);
    if (tcp->sent == tcp->written)
        set_segment_state(tcp, &tcp->segments[tcp->end - 1], SEGMENT_LOST);
    tcp->probe_end = min_u64(tcp->written, tcp->sent + TCP_PAYLOAD_MAX);
    tcp->send_now = true;
}

/* ---- receiving ---- */

static bool is_range_acknowledged(const struct tcp_packet *packet, struct tcp_range data)
{
    for (size_t i = 0; i < TCP_SACKS_MAX; i++)
        if (packet->sacks[i].from <= data.from && data.to <= packet->sacks[i].to)
            return true;
    return data.to <= packet->ack;
}

/* Judges a timeout by the first new acknowledgement. If that echoes a timestamp from before the
 * retransmission, the original packet was only late. Nothing then counts as lost, and the window is
 * restored (tcp_try_undo_loss). */
static void undo_timeout_if_needless(struct tcp *tcp, uint64_t echo_ns)
{
    if (echo_ns < tcp->undo.timeout_ns) {
        for (size_t i = tcp->first; i < tcp->end; i++)
            if (tcp->segments[i].state == SEGMENT_LOST)
                set_segment_state(tcp, &tcp->segments[i], SEGMENT_IN_FLIGHT);
        tcp->window = tcp->undo.window;
        tcp->threshold = tcp->undo.threshold;
        tcp->recover = tcp->acked;
    }
    tcp->undo.timeout_ns = 0;
}

/* Marks the acknowledged segments, detects lost ones, and updates the round-trip estimate, the
 * congestion window and the timers. */
static void receive_ack(struct tcp *tcp, uint64_t now_ns, const struct tcp_packet *packet)
{
    uint64_t highest = packet->ack, arrived = 0, oldest_ns = NS_MAX;
    uint32_t packets = 0;
    bool any_resent = false, advances = packet->ack > tcp->acked;
    for (size_t i = 0; i < TCP_SACKS_MAX; i++)
        highest = max_u64(highest, packet->sacks[i].to);
    for (size_t i = tcp->first; i < tcp->end && tcp->segments[i].data.to <= highest; i++) {
        struct tcp_segment *segment = &tcp->segments[i];
        if (segment->state == SEGMENT_SACKED || !is_range_acknowledged(packet, segment->data))
            continue;
        set_segment_state(tcp, segment, SEGMENT_SACKED);
        packets++;
        any_resent |= segment->resent;
        oldest_ns = min_u64(oldest_ns, segment->sent_ns);
        /* If the echoed timestamp predates the retransmission, only the original has arrived, so do
         * not count the retransmission. */
        if (!segment->resent || !advances || packet->echo_ns >= segment->sent_ns)
            arrived = max_u64(arrived, segment->number);
    }
    for (; tcp->first < tcp->end && tcp->segments[tcp->first].data.to <= packet->ack; tcp->first++)
        tcp->counts[SEGMENT_SACKED]--;
    tcp->acked = max_u64(tcp->acked, packet->ack);
    /* Sample the round-trip time. As in Linux, the sample includes any delay due to a lost ACK. */
    if (packets > 0 && !any_resent)
        update_rtt_estimate(tcp, now_ns - oldest_ns);
    else if (advances)
        update_rtt_estimate(tcp, now_ns - packet->echo_ns);
    if (advances)
        undo_timeout_if_needless(tcp, packet->echo_ns);
    detect_losses(tcp, arrived);
    if (packets > 0)
        adjust_window(tcp, now_ns, packets, advances);
    if (advances) {
        restart_retransmission_timer(tcp, now_ns);
        schedule_probe(tcp, now_ns, true);
    }
}

/* Adds a received byte range, and merges it with all ranges that it overlaps or touches. */
static void add_received_range(struct tcp *tcp, struct tcp_range data)
{
    size_t kept = 0;
    for (size_t i = 0; i < tcp->ahead_count; i++) {
        struct tcp_range other = tcp->ahead[i];
        if (other.to < data.from || data.to < other.from)
            tcp->ahead[kept++] = other;
        else
            data = (struct tcp_range){min_u64(data.from, other.from), max_u64(data.to, other.to)};
    }
    tcp->ahead_count = kept;
    if (data.from <= tcp->received) {
        tcp->received = max_u64(tcp->received, data.to);
        return;
    }
    tcp->ahead = make_room(tcp->ahead, &tcp->ahead_room, kept + 1, sizeof *tcp->ahead);
    tcp->ahead[tcp->ahead_count++] = data;
}

/* Receives data. An out-of-order packet, a duplicate and every second packet are acknowledged at
 * once; other acknowledgements may be delayed (RFC 5681, section 4.2). */
static void receive_data(struct tcp *tcp, uint64_t now_ns, const struct tcp_packet *packet)
{
    bool expected = packet->data.from == tcp->received && tcp->ahead_count == 0;
    /* Choose the timestamp to echo. Like Linux, use a duplicate packet's timestamp only if that
     * packet ends at the last byte received. */
    if (packet->data.from <= tcp->received && tcp->received <= packet->data.to)
        tcp->echo_ns = max_u64(tcp->echo_ns, packet->sent_ns);
    add_received_range(tcp, packet->data);
    tcp->reply_by_ns = now_ns + TCP_ACK_DELAY_NS;
    bool delays = expected && tcp->replies && tcp->ack_ns == NS_MAX;
    tcp->ack_ns = delays ? timer_expiry_ns(tcp, now_ns, TCP_ACK_DELAY_NS) : now_ns;
}

static void end_handshake(struct tcp *tcp, uint64_t rtt_ns)
{
    tcp->state = TCP_OPEN;
    tcp->rtt_ns = rtt_ns;
    tcp->deviation_ns = rtt_ns / 2;
    tcp->margin_ns = max_u64(RTO_MIN_NS, 2 * rtt_ns);
    tcp->timeouts = 0;
    tcp->timeout_ns = NS_MAX;
}

void tcp_receive(struct tcp *tcp, uint64_t now_ns, const struct tcp_packet *packet)
{
    if (tcp->state == TCP_CLOSED)
        return;
    switch (packet->kind) {
    case TCP_RESET:
        tcp_close(tcp);
        break;
    case TCP_SYN:
        if (tcp->state == TCP_OPEN)
            break;
        tcp->state = TCP_ACCEPTING;
        tcp->echo_ns = packet->sent_ns;
        tcp->timeout_ns = now_ns;
        /* output_handshake increments `timeouts` for every SYN-ACK that it sends. Undo that in
         * advance: this SYN-ACK answers a repeated SYN, and no timeout has occurred. */
        tcp->timeouts -= tcp->timeouts > 0;
        break;
    case TCP_SYN_ACK:
        if (tcp->state == TCP_DIALING)
            end_handshake(tcp, now_ns - packet->echo_ns);
        tcp->echo_ns = max_u64(tcp->echo_ns, packet->sent_ns);
        tcp->ack_ns = now_ns;
        break;
    case TCP_DATA:
        if (tcp->state == TCP_ACCEPTING)
            end_handshake(tcp, now_ns - packet->echo_ns);
        receive_ack(tcp, now_ns, packet);
        if (packet->data.to > packet->data.from)
            receive_data(tcp, now_ns, packet);
        break;
    }
}

/* ---- sending ---- */

/* Outputs a SYN or SYN-ACK if one is due. SYNs are sent after 0, 1, 2, 3, 4, 5, 7, 11 .. s, and
 * SYN-ACKs after 0, 1, 3, 7 .. s. */
static bool output_handshake(struct tcp *tcp, uint64_t now_ns, struct tcp_packet *packet)
{
    uint32_t linear = tcp->state == TCP_DIALING ? SYN_LINEAR : 0;
    uint32_t doublings = tcp->timeouts > linear ? tcp->timeouts - linear : 0;
    if (now_ns < tcp_deadline_ns(tcp))
        return false;
    if (doublings > SYN_RETRIES) {
        tcp_close(tcp);
        return false;
    }
    tcp->timeouts++;
    tcp->timeout_ns = timer_expiry_ns(tcp, now_ns, SYN_TIMEOUT_NS << doublings);
    *packet = (struct tcp_packet){.kind = tcp->state == TCP_DIALING ? TCP_SYN : TCP_SYN_ACK,
                                  .sent_ns = now_ns,
                                  .echo_ns = tcp->echo_ns};
    return true;
}

/* Resends the oldest lost segment, merged with the small ones after it (tcp_retrans_collapse). */
static struct tcp_segment *resend_lost_segment(struct tcp *tcp, uint64_t now_ns)
{
    size_t at = tcp->first;
    while (tcp->segments[at].state != SEGMENT_LOST)
        at++;
    struct tcp_segment *segment = &tcp->segments[at], *next = segment + 1;
    while (at + 1 < tcp->end && next->state != SEGMENT_SACKED &&
           next->data.to - segment->data.from <= TCP_PAYLOAD_MAX) {
        segment->data.to = next->data.to;
        tcp->counts[next->state]--;
        tcp->end--;
        memmove(next, next + 1, (tcp->end - at - 1) * sizeof *next);
    }
    set_segment_state(tcp, segment, SEGMENT_IN_FLIGHT);
    segment->resent = true;
    tcp->resent_ns = now_ns;
    if (at == tcp->first)
        restart_retransmission_timer(tcp, now_ns);
    return segment;
}

/* Records the next unsent bytes as a segment in flight, and sets the timers for it. The caller
 * builds the packet. */
static struct tcp_segment *send_new_segment(struct tcp *tcp, uint64_t now_ns)
{
    size_t out = tcp->end - tcp->first;
    if (tcp->first > out) {
        memcpy(tcp->segments, tcp->segments + tcp->first, out * sizeof *tcp->segments);
        tcp->first = 0;
        tcp->end = out;
    }
    tcp->segments = make_room(tcp->segments, &tcp->room, tcp->end + 1, sizeof *tcp->segments);
    struct tcp_segment *segment = &tcp->segments[tcp->end++];
    *segment = (struct tcp_segment){
        .data = {tcp->sent, min_u64(tcp->written, tcp->sent + TCP_PAYLOAD_MAX)}, .sent_ns = now_ns};
    tcp->counts[SEGMENT_IN_FLIGHT]++;
    tcp->sent = segment->data.to;
    tcp->replies |= now_ns < tcp->reply_by_ns;
    if (out == 0) {
        uint64_t idle_ns = max_u64(now_ns, tcp->sent_ns) - tcp->sent_ns;
        tcp_restart_window(tcp, tcp_window_after_idle(tcp->window, idle_ns, tcp_rto_ns(tcp)));
        tcp->window_was_full = false;
        restart_retransmission_timer(tcp, now_ns);
    }
    if (!tcp->send_now)
        schedule_probe(tcp, now_ns, false);
    return segment;
}

/* Sends the next segment, lost ones first, and returns its bytes. The range is empty if nothing may
 * be sent. */
static struct tcp_range send_next_segment(struct tcp *tcp, uint64_t now_ns)
{
    bool any_lost = tcp->counts[SEGMENT_LOST] > 0;
    bool any_new = tcp->sent < tcp->written && tcp->end - tcp->first < WINDOW_MAX;
    bool has_room = tcp->counts[SEGMENT_IN_FLIGHT] < tcp->window || tcp->send_now;
    if (!has_room || !(any_lost || any_new))
        return (struct tcp_range){0};
    struct tcp_segment *segment =
        any_lost ? resend_lost_segment(tcp, now_ns) : send_new_segment(tcp, now_ns);
    segment->sent_ns = tcp->sent_ns = now_ns;
    segment->number = ++tcp->transmissions;
    tcp->window_was_full |= tcp->counts[SEGMENT_IN_FLIGHT] >= tcp->window;
    tcp->send_now = false;
    return segment->data;
}

bool tcp_output(struct tcp *tcp, uint64_t now_ns, struct tcp_packet *packet)
{
    if (tcp->state != TCP_OPEN)
        return output_handshake(tcp, now_ns, packet);
    if (tcp->probe_ns <= now_ns)
        on_probe_timer(tcp, now_ns);
    else if (tcp->timeout_ns <= now_ns)
        on_retransmission_timeout(tcp, now_ns);
    if (tcp->state == TCP_CLOSED)
        return false;
    struct tcp_range data = send_next_segment(tcp, now_ns);
    if (data.to == 0 && now_ns < tcp->ack_ns)
        return false;
    if (data.to == 0 && now_ns >= tcp->reply_by_ns)
        tcp->replies = false;
    tcp->ack_ns = NS_MAX;
    *packet = (struct tcp_packet){
        .data = data, .ack = tcp->received, .sent_ns = now_ns, .echo_ns = tcp->echo_ns};
    for (size_t i = 0; i < TCP_SACKS_MAX && i < tcp->ahead_count; i++)
        packet->sacks[i] = tcp->ahead[tcp->ahead_count - 1 - i];
    return true;
}
