/* Tests the TCP model without a cluster: two endpoints, joined by a link that the test controls. */
#include <stdlib.h>
#include <string.h>

#include "raft/chance.h"
#include "sim/base/file.h"
#include "sim/base/text.h"
#include "sim/cluster/world/tcp.h"
#include "tests/unit/unit.h"

#define RTT_NS (50 * NS_PER_US)

struct pair {
    struct tcp ends[2];
    uint64_t now_ns;
    uint64_t loss_percent[2]; /* packet loss in percent, indexed by the sending end */
    uint64_t seed, draws;
    struct text sent_ms; /* the times at which end 0 sent a packet */
};

static struct pair established_pair(void)
{
    struct pair pair = {0};
    tcp_establish(&pair.ends[0], RTT_NS);
    tcp_establish(&pair.ends[1], RTT_NS);
    return pair;
}

static void close_pair(struct pair *pair)
{
    tcp_close(&pair->ends[0]);
    tcp_close(&pair->ends[1]);
    text_close(&pair->sent_ms);
}

static uint64_t random_below(struct pair *pair, uint64_t below)
{
    return chance_draw(pair->seed, pair->draws++) % below;
}

/* Sends the next packet of end `from` to the other end, unless the link loses it, and advances the
 * clock by half a round trip. Returns false if there is nothing to send. */
static bool transmit_next_packet(struct pair *pair, int from)
{
    struct tcp_packet packet;
    if (!tcp_output(&pair->ends[from], pair->now_ns, &packet))
        return false;
    if (from == 0 && pair->sent_ms.count < 200)
        text_add(&pair->sent_ms, "%u ", (unsigned)(pair->now_ns / NS_PER_MS));
    pair->now_ns += RTT_NS / 2;
    if (random_below(pair, 100) >= pair->loss_percent[from])
        tcp_receive(&pair->ends[!from], pair->now_ns, &packet);
    return true;
}

/* Exchanges packets between the two ends, and advances the clock until it reaches at least `ms`. */
static void run_until_ms(struct pair *pair, uint64_t ms)
{
    while (pair->now_ns < ms * NS_PER_MS) {
        if (transmit_next_packet(pair, 1) || transmit_next_packet(pair, 0))
            continue;
        uint64_t next_ns =
            min_u64(tcp_deadline_ns(&pair->ends[0]), tcp_deadline_ns(&pair->ends[1]));
        must(next_ns > pair->now_ns);
        pair->now_ns = min_u64(next_ns, ms * NS_PER_MS);
    }
}

TEST(bytes_written_during_the_handshake_arrive_after_it)
{
    struct pair pair = {0};
    tcp_dial(&pair.ends[0], 0);
    tcp_listen(&pair.ends[1]);
    tcp_write(&pair.ends[0], 5000);
    run_until_ms(&pair, 1);
    ck_assert_uint_eq(pair.ends[1].received, 5000);
    ck_assert_uint_eq(tcp_deadline_ns(&pair.ends[0]), NS_MAX);
    close_pair(&pair);
}

TEST(a_dial_repeats_each_second_then_backs_off_and_gives_up)
{
    struct pair pair = {.loss_percent = {100}};
    tcp_dial(&pair.ends[0], 0);
    run_until_ms(&pair, 136000);
    ck_assert_str_eq(text_of(&pair.sent_ms),
                     "0 1024 2048 3072 4096 5120 7136 11264 19456 35584 69632 ");
    ck_assert_int_eq(pair.ends[0].state, TCP_CLOSED);
    close_pair(&pair);
}

/* The loop index _i selects the end whose packets are lost. */
TEST_EACH(the_timeout_doubles_whether_the_packet_or_its_acknowledgement_is_lost, 0, 2)
{
    struct pair pair = established_pair();
    pair.loss_percent[_i] = 100;
    tcp_write(&pair.ends[0], 64);
    run_until_ms(&pair, 7000);
    ck_assert_str_eq(text_of(&pair.sent_ms), "0 208 416 832 1664 3328 6656 ");
    run_until_ms(&pair, 900000);
    ck_assert_int_eq(pair.ends[0].state, TCP_OPEN);
    run_until_ms(&pair, 990000);
    ck_assert_int_eq(pair.ends[0].state, TCP_CLOSED);
    close_pair(&pair);
}

TEST(without_acknowledgements_no_new_data_is_sent_after_the_first_timeout)
{
    struct pair pair = established_pair();
    pair.loss_percent[1] = 100;
    for (uint64_t ms = 100; ms <= 2000; ms += 100) {
        tcp_write(&pair.ends[0], 1);
        run_until_ms(&pair, ms);
    }
    ck_assert_uint_eq(pair.ends[1].received, 3);
    pair.loss_percent[1] = 0;
    run_until_ms(&pair, 3000);
    ck_assert_uint_eq(pair.ends[1].received, 3);
    run_until_ms(&pair, 3200);
    ck_assert_uint_eq(pair.ends[1].received, 20);
    close_pair(&pair);
}

/* The loop index _i is 1 if the original packet was only late, and 0 if it was lost. */
TEST_EACH(the_window_is_restored_only_after_a_needless_timeout, 0, 2)
{
    struct pair pair = established_pair();
    struct tcp_packet original;
    tcp_write(&pair.ends[0], 64);
    ck_assert(tcp_output(&pair.ends[0], 0, &original));
    pair.loss_percent[0] = 100;
    run_until_ms(&pair, 500);
    ck_assert_uint_eq(pair.ends[0].window, 1);
    pair.loss_percent[0] = 0;
    if (_i)
        tcp_receive(&pair.ends[1], pair.now_ns, &original);
    run_until_ms(&pair, 1000);
    ck_assert_uint_eq(pair.ends[0].acked, 64);
    ck_assert_int_eq(pair.ends[0].window >= TCP_WINDOW_FIRST, _i);
    close_pair(&pair);
}

/* Returns the window `ms` after a loss at `window`, if the sender keeps the window full. */
static uint32_t window_after_loss(uint32_t window, uint64_t rtt_ms, uint64_t ms)
{
    struct cubic cubic = {0};
    uint64_t rtt_ns = rtt_ms * NS_PER_MS;
    window = cubic_cut(&cubic, window);
    for (uint64_t now_ns = 0; now_ns < ms * NS_PER_MS; now_ns += rtt_ns / window)
        window = cubic_grow(&cubic, window, 1, now_ns, rtt_ns);
    return window;
}

TEST(on_a_short_path_the_window_grows_by_about_half_a_packet_per_round_trip)
{
    ck_assert_double_eq_tol(window_after_loss(100, 1, 100), 70 + 0.53 * 100, 2);
}

TEST(after_an_idle_time_slow_start_may_regain_three_quarters_of_the_window)
{
    struct tcp tcp = {.window = 400, .threshold = 20};
    tcp_restart_window(&tcp, tcp_window_after_idle(tcp.window, 500, 200));
    ck_assert_uint_eq(tcp.window, 100);
    ck_assert_uint_eq(tcp.threshold, 300);
}

/* By RFC 9438, the curve climbs 400 packets in 10 s, and 50 in the 5 s next to its plateau. */
TEST(on_a_long_path_the_window_follows_a_cubic_curve)
{
    ck_assert_double_eq_tol(window_after_loss(1333, 100, 5000), 1333 - 50, 5);
    ck_assert_double_eq_tol(window_after_loss(1333, 100, 10000), 1333, 5);
    ck_assert_double_eq_tol(window_after_loss(1333, 100, 15000), 1333 + 50, 5);
}

TEST(a_lost_packet_blocks_the_next_and_is_resent_when_the_next_is_acknowledged)
{
    struct pair pair = established_pair();
    pair.loss_percent[0] = 100;
    tcp_write(&pair.ends[0], 10);
    run_until_ms(&pair, 50);
    pair.loss_percent[0] = 0;
    tcp_write(&pair.ends[0], 10);
    ck_assert(transmit_next_packet(&pair, 0));
    ck_assert_uint_eq(pair.ends[1].received, 0);
    run_until_ms(&pair, 51);
    ck_assert_uint_eq(pair.ends[1].received, 20);
    close_pair(&pair);
}

TEST(an_end_that_replies_delays_its_acknowledgements)
{
    struct pair pair = established_pair();
    for (uint64_t turn = 0; turn < 3; turn++) {
        tcp_write(&pair.ends[turn % 2], 10);
        run_until_ms(&pair, turn + 1);
    }
    run_until_ms(&pair, 41);
    ck_assert_uint_eq(pair.ends[0].acked, 10);
    run_until_ms(&pair, 45);
    ck_assert_uint_eq(pair.ends[0].acked, 20);
    close_pair(&pair);
}

TEST(every_byte_arrives_once_however_packets_are_lost_repeated_and_reordered)
{
    for (uint64_t seed = 1; seed <= 100; seed++) {
        struct pair pair = established_pair();
        struct tcp_packet wire[2][8] = {0};
        bool in_order = true;
        pair.seed = seed;
        for (int step = 0; step < 1000; step++) {
            uint64_t from = random_below(&pair, 2);
            struct tcp *sender = &pair.ends[from], *receiver = &pair.ends[!from];
            pair.now_ns += random_below(&pair, 20 * NS_PER_MS);
            if (random_below(&pair, 8) == 0)
                tcp_write(sender, random_below(&pair, seed % 2 ? 100 : 9000));
            while (tcp_output(sender, pair.now_ns, &wire[from][random_below(&pair, 8)]))
                continue;
            tcp_receive(receiver, pair.now_ns, &wire[from][random_below(&pair, 8)]);
            in_order &= sender->acked <= receiver->received && receiver->received <= sender->sent;
        }
        run_until_ms(&pair, 300000);
        ck_assert(in_order);
        for (int from = 0; from < 2; from++) {
            ck_assert_uint_eq(pair.ends[!from].received, pair.ends[from].written);
            ck_assert_uint_eq(tcp_deadline_ns(&pair.ends[from]), NS_MAX);
        }
        close_pair(&pair);
    }
}

/* Returns the percentage of messages that take longer than `late_ms` to arrive. Like
 * scripts/measure/measure-tcp, it sends 200 messages per connection, one every 100 ms. */
static double percent_of_late_messages(uint64_t loss_percent, uint64_t late_ms)
{
    enum { CONNECTIONS = 300, MESSAGES = 200 };
    uint64_t late = 0;
    for (uint64_t seed = 0; seed < CONNECTIONS; seed++) {
        struct pair pair = established_pair();
        pair.seed = seed;
        pair.loss_percent[0] = pair.loss_percent[1] = loss_percent;
        for (uint64_t ms = 0, due = 0; due < MESSAGES; ms += 50) {
            run_until_ms(&pair, ms);
            if (ms == due * 100 + late_ms)
                late += pair.ends[1].received < ++due * 64;
            if (ms % 100 == 0 && ms / 100 < MESSAGES)
                tcp_write(&pair.ends[0], 64);
        }
        close_pair(&pair);
    }
    return 100.0 * (double)late / CONNECTIONS / MESSAGES;
}

TEST(message_delays_under_loss_match_measurements_of_linux_tcp)
{
    char *table = file_text("reports/data/network/linux-tcp.csv");
    uint32_t rows = 0;
    ck_assert_ptr_nonnull(table);
    for (char *at = strchr(table, '\n'); at[1]; rows++) {
        uint64_t loss = strtoull(at + 1, &at, 10), late_ms = strtoull(at + 1, &at, 10);
        double real = strtod(at + 1, &at);
        ck_assert_double_eq_tol(percent_of_late_messages(loss, late_ms), real,
                                loss <= 10 ? 1.5 : 7);
    }
    ck_assert_uint_eq(rows, 20);
    free(table);
}
