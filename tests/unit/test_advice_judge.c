/* Tests how a fix is rated, ranked and grouped, from invented scores of its reruns. */
#include <string.h>

#include "sim/explain/advice/advice.h"
#include "tests/unit/unit.h"

/* A row leaves out the members that it does not need. */
#pragma GCC diagnostic ignored "-Wmissing-field-initializers"

#define LONG HARM_BIT(long_outage)
#define CHURN HARM_BIT(term_churn)
#define LOSS HARM_BIT(data_lost)
#define UNSAFE HARM_BIT(safety)
#define UNSERVED HARM_BIT(clients_unserved)
#define WAITED HARM_BIT(client_outage)

/* clang-format off */
#define OUTAGE {HARM_long_outage, GAUGE_LEADERLESS}
#define PARTITION_OUTAGE {HARM_long_outage, GAUGE_PARTITION}
#define HARMLESS {HARM_COUNT, GAUGE_LEADERLESS}
#define LIMIT {HARM_COUNT, GAUGE_LIMIT}
#define COUNT_OF(harm) {HARM_##harm, GAUGE_COUNT}
/* clang-format on */

/* clang-format off */
/* A run's score: the amount to reduce, then other members. An ordinary failover takes 2000. */
#define RUN(...) {.decided = true, .failover_ns = 2000, .amount = __VA_ARGS__}
#define MEETS(...) RUN(__VA_ARGS__, .reading.meets = true)
#define NO_RESULT {.decided = false}
/* clang-format on */

static const struct row {
    const char *claim;
    struct goal goal;
    const char *result;
    struct {
        uint32_t count;
        struct score without, with;
    } runs[3];
    uint32_t traits;
    bool only_mitigates, forces_leader, lengthens_timeout;
} rows[] = {
    {"a third remains", OUTAGE, "gone", {{8, RUN(100), RUN(33)}}},
    {"more than a third remains", OUTAGE, "lower", {{8, RUN(100), RUN(34)}}},
    {"85 % remains", OUTAGE, "lower", {{8, RUN(100), RUN(85)}}},
    {"86 % remains", OUTAGE, "same", {{8, RUN(100), RUN(86)}}},
    {"nothing to reduce", COUNT_OF(data_lost), "same", {{8, RUN(0), RUN(0)}}},
    {"a longer timeout moves the fault into the cold start",
     OUTAGE,
     "same, other roles",
     {{8, RUN(9), RUN(0, .early_faults = 1)}},
     TIMERS},
    {"only timers can do that", OUTAGE, "gone", {{8, RUN(9), RUN(0, .early_faults = 1)}}},
    {"impatient clients do not shorten a failover",
     {HARM_COUNT, GAUGE_LIMIT, .limit.of_failovers = true},
     "same",
     {{8, RUN(9), MEETS(0)}},
     HURRIES_CLIENTS},
    {"but they may shorten a wait", LIMIT, "gone", {{8, RUN(9), MEETS(0)}}, HURRIES_CLIENTS},
    {"a longer run only dilutes a share",
     LIMIT,
     "same",
     {{8, RUN(25, .duration_ns = 9, .failures_in_share = 100),
       MEETS(5, .duration_ns = 40, .failures_in_share = 91)}}},
    {"unless a tenth fewer requests fail",
     LIMIT,
     "gone",
     {{8, RUN(25, .duration_ns = 9, .failures_in_share = 100),
       MEETS(5, .duration_ns = 40, .failures_in_share = 90)}}},
    {"in a run of the same length, the share decides",
     LIMIT,
     "gone",
     {{8, RUN(25, .duration_ns = 9, .failures_in_share = 100),
       MEETS(5, .duration_ns = 9, .failures_in_share = 100)}}},
    {"a stop only restarts the measurement of a failover",
     {HARM_COUNT, GAUGE_LIMIT, .limit.of_failovers = true},
     "same",
     {{8, RUN(9, .wait_ns = 400), RUN(0, .reading.meets = true, .wait_ns = 400)}},
     LOSES_SERVER},
    {"unless clients wait less",
     {HARM_COUNT, GAUGE_LIMIT, .limit.of_failovers = true},
     "gone",
     {{8, RUN(9, .wait_ns = 400), RUN(0, .reading.meets = true, .wait_ns = 200)}},
     LOSES_SERVER},
    {"a mitigation is no cure", OUTAGE, "lower", {{8, RUN(100), RUN(0)}}, .only_mitigates = true},
    {"nor does it help by itself",
     OUTAGE,
     "same",
     {{8, RUN(100), RUN(100)}},
     .only_mitigates = true},
    {"better in 9 runs, worse in 4",
     OUTAGE,
     "lower",
     {{9, RUN(100), RUN(50)}, {4, RUN(100), RUN(101)}}},
    {"better in 8 runs, worse in 4",
     OUTAGE,
     "same",
     {{8, RUN(100), RUN(50)}, {4, RUN(100), RUN(101)}}},
    {"equal runs are not worse",
     OUTAGE,
     "lower",
     {{8, RUN(100), RUN(50)}, {4, RUN(100), RUN(100)}}},
    {"nor better",
     OUTAGE,
     "same",
     {{2, RUN(100), RUN(0)}, {1, RUN(1), RUN(2)}, {5, RUN(1), RUN(1)}}},
    {"3 of 4 runs become ordinary",
     OUTAGE,
     "gone",
     {{6, RUN(100), RUN(50, .ordinary = true)}, {2, RUN(100), RUN(50)}}},
    {"fewer become ordinary",
     OUTAGE,
     "lower",
     {{5, RUN(100), RUN(50, .ordinary = true)}, {3, RUN(100), RUN(50)}}},
    {"half were ordinary before",
     OUTAGE,
     "lower",
     {{4, RUN(100), RUN(50, .ordinary = true)},
      {4, RUN(100, .ordinary = true), RUN(50, .ordinary = true)}}},

    {"a small gain that meets a limit", LIMIT, "gone", {{8, RUN(100), MEETS(99)}}},
    {"a large gain that misses it", LIMIT, "lower", {{8, RUN(100), RUN(10)}}},
    {"only half of the other runs meet it",
     LIMIT,
     "lower",
     {{5, RUN(100), MEETS(50)}, {4, RUN(100), RUN(60)}}},
    {"only the other runs gain", LIMIT, "same", {{1, RUN(100), RUN(100)}, {7, RUN(100), MEETS(9)}}},
    {"only the explained run gets a new harm",
     LIMIT,
     "gone, adds term-churn",
     {{1, RUN(100), MEETS(9, .harms = CHURN)}, {19, RUN(100), MEETS(9)}}},

    {"half as many leader changes",
     HARMLESS,
     "lower",
     {{8, RUN(100, .changes = 2), RUN(100, .changes = 1)}}},
    {"a smaller drop", HARMLESS, "same", {{8, RUN(100, .changes = 3), RUN(100, .changes = 2)}}},
    {"few changes to begin with", HARMLESS, "same", {{8, RUN(100, .changes = 1), RUN(100)}}},
    {"fewer but longer changes", HARMLESS, "same", {{8, RUN(100, .changes = 2), RUN(101)}}},
    {"fewer changes do not excuse a harm", OUTAGE, "same", {{8, RUN(100, .changes = 2), RUN(100)}}},

    {"10 % of the loss remains", COUNT_OF(data_lost), "gone", {{8, RUN(100), RUN(10)}}},
    {"11 % of the loss remains", COUNT_OF(data_lost), "lower", {{8, RUN(100), RUN(11)}}},
    {"70 % of the loss remains", COUNT_OF(data_lost), "lower", {{8, RUN(100), RUN(70)}}},
    {"71 % of the loss remains", COUNT_OF(data_lost), "same", {{8, RUN(100), RUN(71)}}},
    {"no violation remains", COUNT_OF(safety), "gone", {{20, RUN(1, .harms = UNSAFE), RUN(0)}}},
    {"one violation remains",
     COUNT_OF(safety),
     "same",
     {{19, RUN(1, .harms = UNSAFE), RUN(0)},
      {1, RUN(1, .harms = UNSAFE), RUN(1, .harms = UNSAFE)}}},
    {"the same records are lost without a violation",
     COUNT_OF(safety),
     "same",
     {{8, RUN(1, .harms = UNSAFE, .lost = 100), RUN(0, .lost = 71)}}},
    {"far fewer are lost",
     COUNT_OF(safety),
     "gone",
     {{8, RUN(1, .harms = UNSAFE, .lost = 100), RUN(0, .lost = 70)}}},
    {"a leader at the end may be luck",
     COUNT_OF(no_leader),
     "same",
     {{8, RUN(1, .leaderless_ns = 100), RUN(0, .leaderless_ns = 86)}}},
    {"less time without one is not",
     COUNT_OF(no_leader),
     "gone",
     {{8, RUN(1, .leaderless_ns = 100), RUN(0, .leaderless_ns = 85)}}},
    {"nor is a shorter wait",
     COUNT_OF(no_leader),
     "gone",
     {{8, RUN(1, .wait_ns = 100), RUN(0, .wait_ns = 85)}}},
    {"the wait hardly falls",
     COUNT_OF(no_leader),
     "same",
     {{8, RUN(1, .wait_ns = 100), RUN(0, .wait_ns = 86)}}},
    {"most runs become ordinary",
     COUNT_OF(no_leader),
     "gone",
     {{5, RUN(1), RUN(0, .ordinary = true)}, {3, RUN(1), RUN(0)}}},
    {"half become ordinary",
     COUNT_OF(no_leader),
     "same",
     {{4, RUN(1), RUN(0, .ordinary = true)}, {4, RUN(1), RUN(0)}}},
    {"all clients are served again", COUNT_OF(clients_unserved), "gone", {{8, RUN(2), RUN(0)}}},
    {"some wait as long as before", COUNT_OF(clients_unserved), "same", {{8, RUN(2), RUN(1)}}},
    {"all partitions have a leader again",
     COUNT_OF(partitions_down),
     "gone",
     {{8, RUN(2), RUN(0)}}},
    {"some are down for as long as before",
     COUNT_OF(partitions_down),
     "same",
     {{8, RUN(2), RUN(1)}}},
    {"timers only move a lasting outage",
     COUNT_OF(no_leader),
     "same, leaves term-churn",
     {{8, RUN(2, .harms = CHURN, .wait_ns = 9), RUN(1, .harms = CHURN)}},
     TIMERS},
    {"another fix reduces it",
     COUNT_OF(no_leader),
     "lower, leaves term-churn",
     {{8, RUN(2, .harms = CHURN, .wait_ns = 9), RUN(1, .harms = CHURN)}}},
    {"timers that leave no harm",
     COUNT_OF(no_leader),
     "lower",
     {{8, RUN(2, .wait_ns = 9), RUN(1)}},
     TIMERS},
    {"timers that end it",
     COUNT_OF(no_leader),
     "gone, leaves term-churn",
     {{8, RUN(2, .harms = CHURN, .wait_ns = 9), RUN(0, .harms = CHURN)}},
     TIMERS},
    {"timers shorten an outage that ends",
     OUTAGE,
     "lower, leaves long-outage",
     {{8, RUN(2, .harms = LONG), RUN(1, .harms = LONG)}},
     TIMERS},
    {"a partition's gain reaches clients",
     PARTITION_OUTAGE,
     "lower",
     {{8, RUN(100, .wait_ns = 100), RUN(50, .wait_ns = 85)}}},
    {"it does not",
     PARTITION_OUTAGE,
     "same",
     {{8, RUN(100, .wait_ns = 100), RUN(50, .wait_ns = 86)}}},
    {"a complete gain need not",
     PARTITION_OUTAGE,
     "gone",
     {{8, RUN(100, .wait_ns = 100, .unwritable_ns = 100),
       RUN(0, .wait_ns = 100, .unwritable_ns = 85)}}},
    {"unless the partition refuses writes for as long",
     PARTITION_OUTAGE,
     "same",
     {{8, RUN(100, .wait_ns = 100, .unwritable_ns = 100),
       RUN(0, .wait_ns = 100, .unwritable_ns = 86)}}},
    {"or a longer timeout only keeps an unreachable leader",
     PARTITION_OUTAGE,
     "same",
     {{8, RUN(100, .wait_ns = 100, .unwritable_ns = 100),
       RUN(0, .wait_ns = 100, .unwritable_ns = 85)}},
     .lengthens_timeout = true},
    {"a fault is a cause even if writes are refused for as long",
     PARTITION_OUTAGE,
     "gone",
     {{8, RUN(100, .wait_ns = 100, .unwritable_ns = 100),
       RUN(0, .wait_ns = 100, .unwritable_ns = 100)}},
     REMOVES_FAULTS},
    {"a Raft leader that serves nobody sooner is no gain",
     OUTAGE,
     "same",
     {{8, RUN(100, .wait_ns = 100), RUN(50, .wait_ns = 86)}}},
    {"one that does is", OUTAGE, "lower", {{8, RUN(100, .wait_ns = 100), RUN(50, .wait_ns = 85)}}},
    {"so is one outage fewer, without its fault",
     OUTAGE,
     "lower",
     {{8, RUN(100, .wait_ns = 100), RUN(50, .wait_ns = 100)}},
     REMOVES_FAULTS},
    {"clients need not wait for a controller",
     {HARM_long_outage, GAUGE_LEADERLESS, .of_partitions = true},
     "lower",
     {{8, RUN(100, .wait_ns = 100), RUN(50, .wait_ns = 100)}}},
    {"a wait that is no harm is compared with the longest wait",
     {HARM_client_outage, GAUGE_LENGTH},
     "lower",
     {{8, RUN(35, .harms = HARM_BIT(client_outage), .wait_ns = 41), RUN(31, .wait_ns = 31)}}},

    {"a little more time without a leader",
     OUTAGE,
     "gone",
     {{8, RUN(9, .leaderless_ns = 400), RUN(0, .leaderless_ns = 600)}}},
    {"more than that",
     OUTAGE,
     "same",
     {{8, RUN(9, .leaderless_ns = 400), RUN(0, .leaderless_ns = 601)}}},
    {"a little more waiting",
     OUTAGE,
     "gone",
     {{8, RUN(9, .wait_ns = 400), RUN(0, .wait_ns = 1000)}}},
    {"more waiting than that",
     OUTAGE,
     "same",
     {{8, RUN(9, .wait_ns = 400), RUN(0, .wait_ns = 1001)}}},
    {"moving the leader may cost a failover",
     OUTAGE,
     "gone",
     {{8, RUN(9), RUN(0, .leaderless_ns = 2000, .wait_ns = 2000)}},
     MOVES_LEADER},
    {"but no more", OUTAGE, "same", {{8, RUN(9), RUN(0, .leaderless_ns = 2001)}}, MOVES_LEADER},
    {"a partition's gain may not cost the controller's time",
     PARTITION_OUTAGE,
     "same",
     {{8, RUN(9, .wait_ns = 9, .leaderless_ns = 400), RUN(0, .leaderless_ns = 601)}}},
    {"saving data may cost any time",
     COUNT_OF(data_lost),
     "gone",
     {{8, RUN(9), RUN(0, .wait_ns = 99999)}}},

    {"most runs keep two harms",
     OUTAGE,
     "gone, leaves long-outage",
     {{5, RUN(9, .harms = LONG | CHURN), RUN(0, .harms = LONG | CHURN)},
      {3, RUN(9, .harms = LONG), RUN(0)}}},
    {"half of the runs keep one",
     OUTAGE,
     "gone",
     {{4, RUN(9, .harms = LONG), RUN(0, .harms = LONG)}, {4, RUN(9, .harms = LONG), RUN(0)}}},
    {"one run loses data",
     OUTAGE,
     "gone, adds data-lost",
     {{7, RUN(9, .harms = LONG), RUN(0)},
      {1, RUN(9, .harms = LONG), RUN(0, .harms = LOSS | CHURN)}}},
    {"a violation hid the harm",
     COUNT_OF(safety),
     "gone, leaves term-churn",
     {{8, RUN(1, .harms = UNSAFE), RUN(0, .harms = CHURN)}}},
    {"an endless wait becomes an outage",
     COUNT_OF(clients_unserved),
     "gone, leaves client-outage",
     {{8, RUN(1, .harms = UNSERVED), RUN(0, .harms = HARM_BIT(client_outage))}}},
    {"an outage is new after other harms",
     COUNT_OF(data_lost),
     "gone, leaves client-outage, adds client-outage",
     {{8, RUN(1, .harms = LOSS), RUN(0, .harms = HARM_BIT(client_outage))}}},
    {"a wait that a long outage hid is not new",
     OUTAGE,
     "gone, leaves client-outage",
     {{8, RUN(9, .harms = LONG, .wait_ns = 400), RUN(0, .harms = WAITED, .wait_ns = 400)}}},
    {"a longer wait is",
     OUTAGE,
     "gone, leaves client-outage, adds client-outage",
     {{8, RUN(9, .harms = LONG, .wait_ns = 400), RUN(0, .harms = WAITED, .wait_ns = 450)}}},
    {"nor is a wait that a lost quorum hid, although chance made it a little longer",
     OUTAGE,
     "gone, leaves client-outage",
     {{8, RUN(9, .harms = HARM_BIT(not_survived), .wait_ns = 400),
       RUN(0, .harms = WAITED, .wait_ns = 401)}}},
    {"the harm moves to most sound runs",
     OUTAGE,
     "gone, adds long-outage",
     {{8, RUN(9, .harms = LONG), RUN(0)}, {2, RUN(0), RUN(0, .harms = LONG)}, {1, RUN(0), RUN(0)}}},
    {"to half of them",
     OUTAGE,
     "gone",
     {{8, RUN(9, .harms = LONG), RUN(0)}, {2, RUN(0), RUN(0, .harms = LONG)}, {2, RUN(0), RUN(0)}}},
    {"to a single one",
     OUTAGE,
     "gone",
     {{8, RUN(9, .harms = LONG), RUN(0)}, {1, RUN(0), RUN(0, .harms = LONG)}}},
    {"one voter is left",
     OUTAGE,
     "gone, single voter",
     {{8, RUN(9, .seen.fewest_voters = 2), RUN(0, .seen.fewest_voters = 1)}}},
    {"two voters are left",
     OUTAGE,
     "gone",
     {{8, RUN(9, .seen.fewest_voters = 3), RUN(0, .seen.fewest_voters = 2)}}},
    {"there was only one",
     OUTAGE,
     "gone",
     {{8, RUN(9, .seen.fewest_voters = 1), RUN(0, .seen.fewest_voters = 1)}}},

    {"half of the runs remain", OUTAGE, "gone", {{4, RUN(9), RUN(0)}, {4, RUN(9), NO_RESULT}}},
    {"fewer remain", OUTAGE, "same", {{4, RUN(9), RUN(0)}, {5, NO_RESULT, RUN(0)}}},
    {"the explained run has no result",
     OUTAGE,
     "gone, other faults",
     {{1, RUN(9), NO_RESULT}, {7, RUN(9), RUN(0)}}},
    {"a fault finds no target",
     OUTAGE,
     "same, other faults",
     {{8, RUN(9, .seen.fired = 1), RUN(0, .seen.skipped = 1)}}},
    {"it found none before either",
     OUTAGE,
     "gone",
     {{8, RUN(9, .seen.skipped = 1), RUN(0, .seen.skipped = 1)}}},
    {"the fix replaces a fault", OUTAGE, "gone", {{8, RUN(9, .seen.fired = 1), RUN(0)}}},
    {"the fix removes the fault",
     OUTAGE,
     "gone",
     {{8, RUN(9, .seen.fired = 1), RUN(0, .seen.skipped = 1)}},
     REMOVES_FAULTS},
    {"a violation always counts",
     OUTAGE,
     "gone, adds safety",
     {{7, RUN(9), RUN(0)},
      {1, RUN(9, .seen.fired = 1), RUN(0, .harms = UNSAFE, .seen.skipped = 1)}}},
    {"the fault misses the leader",
     OUTAGE,
     "same, other roles",
     {{8, RUN(9, .seen.on_leader = 1), RUN(0)}}},
    {"in half of the runs",
     OUTAGE,
     "gone",
     {{4, RUN(9), RUN(0)}, {4, RUN(9, .seen.on_leader = 1), RUN(0)}}},
    {"in most of the runs",
     OUTAGE,
     "same",
     {{4, RUN(9), RUN(0)}, {5, RUN(9, .seen.on_leader = 1), RUN(0)}}},
    {"on purpose", OUTAGE, "gone", {{8, RUN(9, .seen.on_leader = 1), RUN(0)}}, MOVES_LEADER},
    {"because it is removed",
     OUTAGE,
     "gone",
     {{8, RUN(9, .seen.on_leader = 1), RUN(0)}},
     REMOVES_FAULTS},
    {"a later fault misses by chance",
     OUTAGE,
     "gone",
     {{8, RUN(9, .seen.on_leader = 2), RUN(0, .seen.on_leader = 1)}}},
    {"or because of the timers",
     OUTAGE,
     "same, other roles",
     {{8, RUN(9, .seen.on_leader = 2), RUN(0, .seen.on_leader = 1)}},
     TIMERS},
    {"a run with a random leader has no amount",
     OUTAGE,
     "gone",
     {{4, RUN(9), RUN(0)}, {1, RUN(9), RUN(99)}, {3, RUN(9), RUN(0)}},
     .forces_leader = true},
    {"unless all leaders are random",
     OUTAGE,
     "same",
     {{4, RUN(9), RUN(0)}, {1, RUN(9), RUN(99)}, {3, RUN(9), RUN(0)}}},
};

/* The results here are "seeds, better, median without, median with". */
static const struct row figures[] = {
    {"the explained run is left out",
     HARMLESS,
     "0 0 0 0",
     {{1, RUN(9, .leaderless_ns = 9), RUN(0)}}},
    {"so are runs without the problem",
     COUNT_OF(data_lost),
     "2 2 9 1",
     {{3, RUN(9), RUN(1)}, {5, RUN(0), RUN(0)}}},
    {"but not if the fix causes it",
     COUNT_OF(data_lost),
     "3 0 0 4",
     {{1, RUN(9), RUN(1)}, {3, RUN(0), RUN(4)}}},
    {"the lower median",
     COUNT_OF(data_lost),
     "4 2 5 0",
     {{3, RUN(9), RUN(0)}, {2, RUN(5), RUN(5)}}},
    {"an endless outage shows its time",
     COUNT_OF(no_leader),
     "2 2 70 3",
     {{3, RUN(1, .leaderless_ns = 70), RUN(0, .leaderless_ns = 3)}}},
    {"every fourth leader is random",
     COUNT_OF(data_lost),
     "6 6 9 0",
     {{9, RUN(9), RUN(0)}},
     .forces_leader = true},
};

/* The first run of a row is the explained one, which the sign test leaves out. */
static const struct row evidences[] = {
    {"six wins of six", COUNT_OF(data_lost), "confirmed", {{7, RUN(9), RUN(0)}}},
    {"five of five", COUNT_OF(data_lost), "too few", {{6, RUN(9), RUN(0)}, {50, RUN(0), RUN(0)}}},
    {"five of six", COUNT_OF(data_lost), "chance", {{6, RUN(9), RUN(0)}, {1, RUN(9), RUN(9)}}},
    {"the harm only moves to other seeds",
     COUNT_OF(data_lost),
     "chance",
     {{13, RUN(1), RUN(0)}, {7, RUN(0), RUN(1)}}},
    {"15 wins and 5 losses",
     HARMLESS,
     "confirmed",
     {{16, RUN(90), RUN(50)}, {5, RUN(50), RUN(90)}}},
    {"14 wins and 6 losses", HARMLESS, "chance", {{15, RUN(90), RUN(50)}, {6, RUN(50), RUN(90)}}},
    {"a tenth is a win", HARMLESS, "confirmed", {{9, RUN(100), RUN(90)}}},
    {"less is a tie", HARMLESS, "chance", {{9, RUN(100), RUN(91)}}},
    {"fewer changes break it", HARMLESS, "confirmed", {{9, RUN(100, .changes = 2), RUN(100)}}},
    {"noise in runs without the harm is left out",
     OUTAGE,
     "confirmed",
     {{7, RUN(900, .harms = LONG), RUN(5)}, {9, RUN(5), RUN(9)}}},
};

static struct fix_result judge_row(const struct row *row)
{
    static struct score without[TRIALS_MAX], with[TRIALS_MAX];
    uint32_t count = 0;
    for (size_t i = 0; i < countof(row->runs); i++)
        for (uint32_t k = 0; k < row->runs[i].count; k++) {
            without[count] = row->runs[i].without;
            with[count++] = row->runs[i].with;
        }
    return judge_fix(
        &(struct trials){.goal = row->goal, .first_leader = row->forces_leader},
        &(struct trial_variant){.scores = without, .tried = count},
        &(struct fix){.variant = {.scores = with, .tried = count},
                      .effort = row->lengthens_timeout ? EFFORT_LONGER : EFFORT_SETTING,
                      .traits = row->traits,
                      .only_mitigates = row->only_mitigates});
}

TEST_EACH(a_fix_is_rated_by_what_it_leaves_and_adds_in_comparable_runs, 0, countof(rows))
{
    static const char *const levels[] = {"gone", "lower", "same"};
    const struct fix_result got = judge_row(&rows[_i]);
    const char *text = JOIN(
        ", ", levels[got.level], IF(got.left != HARM_COUNT, "leaves %s", harm_at(got.left)->name),
        IF(got.added != HARM_COUNT, "adds %s", harm_at(got.added)->name),
        IF(got.single_voter, "single voter"), IF(got.other_faults, "other faults"),
        IF(got.other_roles, "other roles"));
    ck_assert_msg(strcmp(text, rows[_i].result) == 0, "%s: got %s", rows[_i].claim, text);
}
END_TEST

TEST_EACH(medians_are_over_the_other_seeds_that_show_the_problem, 0, countof(figures))
{
    const struct fix_result got = judge_row(&figures[_i]);
    const char *text = JOIN(" ", str_count(got.seeds), str_count(got.better),
                            str_count(got.median_before), str_count(got.median));
    ck_assert_msg(strcmp(text, figures[_i].result) == 0, "%s: got %s", figures[_i].claim, text);
}
END_TEST

TEST_EACH(a_sign_test_tells_a_gain_from_chance_if_enough_seeds_have_the_harm, 0, countof(evidences))
{
    static const char *const names[] = {"too few", "chance", "confirmed"};
    const struct fix_result got = judge_row(&evidences[_i]);
    const char *name = names[evidence_of(&got)];
    ck_assert_msg(strcmp(name, evidences[_i].result) == 0, "%s: got %s", evidences[_i].claim, name);
}
END_TEST

TEST(a_routine_gains_a_harm_that_most_runs_have_with_the_fix_and_none_without)
{
    const struct score calm[] = {
        {.fault_waits_ns = {1}}, {.fault_waits_ns = {9}}, {.fault_waits_ns = {2}}};
    const struct score once[] = {{.harms = LOSS}, {0}, {0}};
    const struct score twice[] = {{.harms = LOSS}, {0}, {.harms = LOSS}};
    ck_assert_uint_eq(compare_routine_runs(calm, twice, 3).harms, LOSS);
    ck_assert_uint_eq(compare_routine_runs(calm, once, 3).harms, 0);
    ck_assert_uint_eq(compare_routine_runs(once, twice, 3).harms, 0);
    ck_assert_uint_eq(compare_routine_runs(calm, calm, 3).wait_before_ns, 2);
}
END_TEST

TEST_EACH(a_new_harm_in_either_routine_counts_against_a_fix, 0, ROUTINE_COUNT)
{
    struct fix fix = {0};
    ck_assert(!adds_harm_to_routine(&fix));
    fix.routines[_i].harms = LONG;
    ck_assert(adds_harm_to_routine(&fix));
}
END_TEST

static const struct fix_kind any_kind = {.does = ""};
/* clang-format off */
#define FIX(how_hard, ...) {.effort = EFFORT_##how_hard, __VA_ARGS__}
#define RATED(level, left) .helps = true, .judgement = {LEVEL_##level, HARM_##left}
/* clang-format on */

TEST(confirmed_fixes_come_first_and_risky_ones_last_then_objectives_gain_and_effort_decide)
{
    static const struct fix ranked[] = {
        FIX(SETTING, RATED(GONE, COUNT)),
        FIX(SETTING, RATED(GONE, COUNT), .second = &any_kind),
        FIX(SERVERS, RATED(GONE, COUNT)),
        FIX(SETTING, RATED(GONE, term_churn)),
        FIX(REPAIR, RATED(GONE, no_leader)),
        FIX(REPAIR, RATED(LOWER, COUNT)),
        FIX(REPAIR, RATED(GONE, COUNT), .still_misses.count = 1),
        FIX(RISKY, RATED(GONE, COUNT)),
        FIX(REPAIR, .judgement = {LEVEL_GONE, HARM_COUNT}),
    };
    for (size_t a = 0; a < countof(ranked); a++)
        for (size_t b = 0; b < countof(ranked); b++) {
            int order = compare_fixes_by_rank(&ranked[a], &ranked[b]);
            ck_assert_msg((order < 0) == (a < b) && (order > 0) == (a > b), "%zu and %zu", a, b);
        }
}
END_TEST

static const struct {
    struct fix fix;
    enum fix_group group;
} groups[] = {
    {FIX(RESCUE, .ends_now = true), GROUP_END_NOW},
    {FIX(RESCUE, .ends_now = false), GROUP_SURVIVE},
    {FIX(SETTING, .traits = KEEPS_DATA), GROUP_SURVIVE},
    {FIX(RISKY, .traits = 0), GROUP_SURVIVE},
    {FIX(SETTING, .traits = REMOVES_FAULTS), GROUP_REMOVE_CAUSE},
    {FIX(REPAIR, .traits = 0), GROUP_REMOVE_CAUSE},
};

TEST_EACH(a_fix_is_listed_under_the_heading_of_what_it_does, 0, countof(groups))
{
    ck_assert_int_eq(fix_group_of(&groups[_i].fix), groups[_i].group);
}
END_TEST

TEST_EACH(a_pair_has_the_traits_and_costs_of_both_and_moves_the_leader_last, 0, 2)
{
    static const struct fix_kind step = {EFFORT_STEP, MOVES_LEADER, "Move it: why", NULL, "time"},
                                 number = {EFFORT_NUMBER, TIMERS, "Set it", "a limit", NULL};
    struct fixes singles = {0}, pairs = {0};
    fix_set(fix_add(&singles, &step), "a=1");
    struct fix *setting = fix_add(&singles, &number);
    fix_set(setting, "b=2");
    setting->own = "b = 2";
    setting->shortens = setting->lengthens = setting->is_setting = setting->only_mitigates = true;
    fix_add_pair(&pairs, &singles.items[_i], &singles.items[1 - _i]);
    const struct fix *pair = pairs.items;
    ck_assert_str_eq(pair->both_instructions, "Set it (b = 2), and move it");
    ck_assert_str_eq(fix_instruction(pair), "Set it (b = 2). In addition, move it. Why");
    ck_assert_str_eq(strs_join(pair->variant.sets, " "), _i ? "b=2 a=1" : "a=1 b=2");
    ck_assert_str_eq(fix_price(pair), "time");
    ck_assert_str_eq(pair->condition, "a limit");
    ck_assert(pair->effort == EFFORT_NUMBER && pair->traits == (MOVES_LEADER | TIMERS));
    ck_assert(pair->shortens && pair->lengthens && pair->is_setting && pair->only_mitigates);
}
END_TEST
