/* Tests the ticker, the clock of a live node, which drops missed ticks as Go's time.Ticker does. */
#include "sim/live/member/ticker.h"
#include "tests/unit/unit.h"

/* This ticker ticks at 130, 230, ... ns on the Raft core's clock, which is 5000 ns behind the
 * machine's. */
static const struct ticker start = {
    .tick_ns = 100, .phase_ns = 30, .now_ns = 100, .behind_ns = 5000};

TEST(a_reader_that_wakes_for_each_tick_loses_no_time)
{
    struct ticker ticker = start;
    for (uint64_t tick_ns = 130; tick_ns < 1000; tick_ns += 100) {
        ck_assert_uint_eq(ticker_next_wake_ns(&ticker, UINT64_MAX), 5000 + tick_ns);
        ck_assert_uint_eq(ticker_update_and_read(&ticker, 5000 + tick_ns + 99), tick_ns + 99);
    }
}

TEST(a_late_reader_gets_one_tick_and_keeps_its_phase)
{
    struct ticker ticker = start;
    ck_assert_uint_eq(ticker_update_and_read(&ticker, 9050), 150);
    ck_assert_uint_eq(ticker_next_wake_ns(&ticker, 1030), 9130);
    ck_assert_uint_eq(ticker_update_and_read(&ticker, 9130), 230);
}

TEST(without_ticks_no_time_is_lost_and_only_deadlines_wake_the_reader)
{
    struct ticker ticker = {.now_ns = 100, .behind_ns = 5000};
    ck_assert_uint_eq(ticker_next_wake_ns(&ticker, UINT64_MAX), UINT64_MAX);
    ck_assert_uint_eq(ticker_next_wake_ns(&ticker, 777), 5777);
    ck_assert_uint_eq(ticker_update_and_read(&ticker, 9050), 4050);
}

TEST(advancing_the_ticker_explicitly_loses_no_ticks)
{
    struct ticker ticker = start;
    ticker_advance(&ticker, 8000);
    ck_assert_uint_eq(ticker_next_wake_ns(&ticker, 1030), 5100);
    ck_assert_uint_eq(ticker_update_and_read(&ticker, 5110), 8110);
}
