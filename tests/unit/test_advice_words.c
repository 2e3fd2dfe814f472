/* Tests the sentences of the cause and the advice, and the table of reruns, on invented results. */
#include <stdlib.h>
#include <string.h>

#include "tests/unit/advised.h"
#include "tests/unit/unit.h"

/* A row leaves out the members that it does not need. */
#pragma GCC diagnostic ignored "-Wmissing-field-initializers"

/* clang-format off */
#define S NS_PER_S
/* The scores of three reruns that agree. */
#define SCORES(...)                                                                                \
    .tried = 3, .scores = (struct score[])                                                         \
    {                                                                                              \
        {.decided = true, __VA_ARGS__}, {.decided = true, __VA_ARGS__},                            \
        {                                                                                          \
            .decided = true, __VA_ARGS__                                                           \
        }                                                                                          \
    }
#define RUNS(...) {SCORES(__VA_ARGS__)}
#define OUTAGE_OF(seconds, ...)                                                                    \
    RUNS(.amount = (seconds)*S, .leaderless_ns = (seconds)*S, __VA_ARGS__)
#define GOAL(harm, gauge)                                                                          \
    .trials = {.goal = {HARM_##harm, GAUGE_##gauge}, .count = 9, .moved_ns = S}
#define OUTAGE                                                                                     \
    GOAL(long_outage, LEADERLESS), .before = OUTAGE_OF(20, .client_wait_ns = 30 * S, .changes = 2)
#define LOSS GOAL(data_lost, COUNT), .before = RUNS(.amount = 184, .lost = 184, .destroyed = 184)
#define UNSAFE                                                                                     \
    GOAL(safety, COUNT),                                                                           \
        .before = RUNS(.amount = 1, .harms = HARM_BIT(safety), .client_wait_ns = 30 * S)
#define ENDLESS GOAL(no_leader, COUNT), .before = OUTAGE_OF(20, .harms = HARM_BIT(no_leader))
#define ORDINARY(lost)                                                                             \
    GOAL(COUNT, LEADERLESS), .before = OUTAGE_OF(20, .losses = (lost)), .is_ordinary_failover = true
#define CAUSES(...)                                                                                \
    .necessary = {(const char *[]){__VA_ARGS__}, countof(((const char *[]){__VA_ARGS__}))}
#define ONE(text) {(const char *[]){text}, 1}
/* clang-format on */

static const struct fix_kind a = {.does = "Do A: it works", .price = "money"}, b = {.does = "Do B"};
/* clang-format off */
#define FIX(which, how_hard, ...) {.kind = &(which), .effort = EFFORT_##how_hard, __VA_ARGS__}
#define RATED(level, left, added, ...)                                                             \
    .judgement = {LEVEL_##level, HARM_##left, HARM_##added, __VA_ARGS__}
#define ON(count, improved)                                                                        \
    .seeds = (count), .harmed = (count), .pairs = (count), .better = (improved),                \
    .wins = (improved), .median_before = 21 * S, .median = 3 * S
#define SHORTER .variant = OUTAGE_OF(2, .client_wait_ns = 4 * S, .changes = 1)
#define CURES RATED(GONE, COUNT, COUNT, ON(8, 8))
#define HELPS .helps = true, CURES, SHORTER
#define HELPS_BY(override) .helps = true, CURES, .variant = {ONE(override), SCORES(.amount = 0)}
#define USELESS RATED(SAME, COUNT, COUNT, ON(8, 0)), SHORTER
/* clang-format on */

static const struct {
    struct advice advice;
    const char *says;
} causes[] = {
    {{OUTAGE, CAUSES("x")}, "Cause: x. ... !client ... !Even without"},
    {{OUTAGE, CAUSES("x", "y")}, "Cause: a combination of x and y."},
    {{OUTAGE, CAUSES("x"), .partly_known = true}, "Likely cause"},
    {{OUTAGE, .partly_known = true}, "too long"},
    {{OUTAGE, .needs_faults = true}, "Cause: the faults. ... !combination"},
    {{OUTAGE, .needs_faults = true, .needs_several = true}, "several faults. None of them"},
    {{OUTAGE, .needs_faults = true, .sufficient = ONE("x")}, "Cause: x. That fault alone"},
    {{OUTAGE, .needs_faults = true, CAUSES("the faults", "y"), .sufficient = ONE("x")},
     "Cause: y, together with x. ... !the faults ... !combination"},
    {{OUTAGE, CAUSES("x"), .sufficient = {(const char *[]){"y", "z"}, 2}},
     "Cause: x, together with y. Without the latter, z would have had a similar effect."},
    {{OUTAGE, CAUSES("x"), .needs_several = true}, "x, together with several other faults."},
    {{OUTAGE, .needs_no_fault = true}, "also occurs without them"},
    {{OUTAGE}, "could not trace"},
    {{OUTAGE, CAUSES("x"), .subject = ADVISED_CLIENT_ADDED}, "added a client ... Cause: x."},
    {{ORDINARY(1), .subject = ADVISED_FAULT_FREE}, "Even without faults ... !could not trace"},
    {{ORDINARY(1), .subject = ADVISED_BEGINNING}, "!."},
    {{ORDINARY(1), CAUSES("x")}, "!."},
    {{CAUSES("x")}, "!."},
};

enum { BRIEF, FULL };
static const struct {
    const char *claim;
    int detail;
    struct advice advice;
    const char *says;
    struct fix fixes[2];
} rows[] = {
    {"one fix",
     BRIEF,
     {OUTAGE},
     "Survive it next time: [1] Do A. [command] RERUNS|time without a leader|other seeds|longest "
     "wait;"
     "as written|20 s|21 s|30 s;with fix 1|2 s|3 s|4 s; ... !Cost ... !still ... !only ... !no "
     "change ... !End it now ... !objectives ... !not tried ... !seeds have",
     {FIX(a, SETTING, HELPS)}},
    {"in full",
     FULL,
     {OUTAGE},
     "[1] Do A. It works. Cost: money. [command] ... with fix 1|2 s|3 s|4 s; ... !tune ... !did "
     "not help ... !remains ... !update ... !trade-off",
     {FIX(a, SETTING, HELPS)}},
    {"headings come in their order",
     BRIEF,
     {OUTAGE},
     "End it now: [1] Do B ... Remove the cause: [2] Do A ... [command] ... !. [command] "
     "[group]",
     {FIX(a, DISKS, HELPS, .traits = REMOVES_FAULTS), FIX(b, RESCUE, HELPS, .ends_now = true)}},
    {"the heading of the best fix is first",
     BRIEF,
     {OUTAGE},
     "Survive it next time: [1] Do A ... End it now: [2] Do B",
     {FIX(a, SETTING, HELPS), FIX(b, RESCUE, HELPS, .ends_now = true)}},
    {"a column that is all zero or repeats the subject is left out",
     BRIEF,
     {LOSS},
     "RERUNS|lost acknowledged writes;as written|184;with fix 1|0;",
     {FIX(a, SETTING, .helps = true, RATED(GONE, COUNT, COUNT, .seeds = 8, .median_before = 184),
          .variant = RUNS(.amount = 0))}},
    {"requests that fail only with the fix are counted",
     BRIEF,
     {OUTAGE},
     "requests;as written|20 s|21 s|30 s|0;with fix 1|2 s|3 s|0 ms|3;",
     {FIX(a, SETTING, .helps = true, CURES, .variant = OUTAGE_OF(2, .failed = 3))}},
    {"a gain that only other runs show",
     BRIEF,
     {OUTAGE},
     "with fix 1|20 s|3 s|30 s;",
     {FIX(a, SETTING, .helps = true, CURES, .variant = OUTAGE_OF(20, .client_wait_ns = 30 * S))}},
    {"a row that was not confirmed has a dash",
     BRIEF,
     {OUTAGE},
     "with fix 1|2 s|3 s|4 s;with trade-off|2 s|-|4 s;",
     {FIX(a, SETTING, HELPS), FIX(b, SETTING, CURES, SHORTER, .undoes_cause = true)}},
    {"the first row has the median of the fix with most seeds",
     BRIEF,
     {OUTAGE},
     "as written|20 s|21 s|",
     {FIX(a, SETTING, HELPS), FIX(b, SETTING, .helps = true, SHORTER,
                                  RATED(GONE, COUNT, COUNT, .seeds = 2, .median_before = 9 * S))}},
    {"a fault that matters has a row",
     BRIEF,
     {OUTAGE,
      .removals =
          (struct cause_removal[]){{.variant = {.without = 2, SCORES(.client_wait_ns = S)}}},
      .removal_count = 1},
     "without crash|0 ms|-|1 s;with fix 1|",
     {FIX(a, SETTING, HELPS)}},
    {"which a fix that only removes it shares",
     BRIEF,
     {OUTAGE,
      .removals =
          (struct cause_removal[]){{.variant = {.without = 2, SCORES(.client_wait_ns = S)}}},
      .removal_count = 1},
     "without crash (fix 1)|0 ms|3 s| ... !without crash| ... !with fix",
     {FIX(a, DISKS, HELPS_BY("timeline[1]=null"))}},
    {"a rerun that goes on where `run` stops says so",
     BRIEF,
     {OUTAGE},
     "With fix 1, a fault finds no target",
     {FIX(a, SETTING, .helps = true, CURES, .variant = RUNS(.lacks_target = true))}},
    {"so do rows with an added client",
     BRIEF,
     {OUTAGE, .subject = ADVISED_CLIENT_ADDED},
     "with a client|20 s ... All rows have a client that raftsim added ... !as written",
     {FIX(a, SETTING, HELPS)}},
    {"and other seeds with one",
     BRIEF,
     {GOAL(long_outage, LEADERLESS),
      .before = {.tried = 2, .scores = (struct score[]){{.decided = true}, {.clients = 1}}}},
     "The other seeds have a client that raftsim added",
     {FIX(a, SETTING, HELPS)}},
    {"a wait that doubles in a routine",
     BRIEF,
     {OUTAGE},
     "[1] Do A ... In a single crash, clients then wait 5 s instead of 2 s. ... !rolling",
     {FIX(a, SETTING, HELPS, .routines = {{0, S / 100, S}, {0, 2 * S, 5 * S}})}},
    {"a harm in a routine is always shown",
     BRIEF,
     {OUTAGE},
     "[trade-off] ... Do B ... did not survive the fault in a rolling restart ... 13 s instead of "
     "1 s",
     {FIX(a, SETTING, HELPS),
      FIX(b, SETTING, CURES, SHORTER, .routines = {{HARM_BIT(not_survived), S, 13 * S}})}},
    {"so is the undoing of a cause",
     BRIEF,
     {OUTAGE},
     "[trade-off] ... Do B ... more frequent: the cluster had term churn. [command]",
     {FIX(a, SETTING, HELPS),
      FIX(b, SETTING, RATED(GONE, COUNT, term_churn, ON(8, 8)), SHORTER, .undoes_cause = true)}},
    {"one heading for two",
     FULL,
     {OUTAGE},
     "[1] Do A ... [command] [2] Do B ... [command]",
     {FIX(a, SETTING, HELPS), FIX(b, SETTING, HELPS)}},
    {"nothing is said of settings if only a removal helps",
     BRIEF,
     {OUTAGE},
     "[1] Do A ... !setting ... !no change",
     {FIX(a, DISKS, HELPS, .traits = REMOVES_FAULTS)}},
    {"the command is for a fix that does not raise the wait",
     BRIEF,
     {OUTAGE},
     "[1] Do A. [2] Do B. [command] ... with fix 1|2 s|3 s|40 s;",
     {FIX(a, SETTING, .helps = true, CURES, .variant = OUTAGE_OF(2, .client_wait_ns = 40 * S)),
      FIX(b, SETTING, .helps = true, CURES, .variant = OUTAGE_OF(2, .client_wait_ns = 30 * S))}},
    {"a setting that risks data shows its cost",
     BRIEF,
     {OUTAGE},
     "Cost: money.",
     {FIX(a, SETTING, HELPS, .traits = RISKS_DATA)}},
    {"a shorter timeout is not both advised and not advised",
     FULL,
     {OUTAGE, .why_not_shorter = "x"},
     "[1] Do A ... the other server timeouts ... !Shorter server",
     {FIX(a, SHORTER, HELPS)}},
    {"a trade-off is not repeated in a pair",
     BRIEF,
     {LOSS},
     "[trade-off] Do A ... !Do both",
     {FIX(a, SETTING, RATED(GONE, COUNT, term_churn, ON(8, 8)), SHORTER, .undoes_cause = true),
      FIX(b, SETTING, RATED(GONE, COUNT, term_churn, ON(8, 8)), SHORTER, .second = &a,
          .both_instructions = "Do both")}},
    {"a risky fix shows its cost", BRIEF, {OUTAGE}, "Cost: money.", {FIX(a, RISKY, HELPS)}},
    {"a timer can be tuned",
     FULL,
     {OUTAGE},
     "raftsim tune",
     {FIX(a, LONGER, HELPS, .traits = TUNABLE)}},
    {"the system's own setting",
     BRIEF,
     {OUTAGE},
     "Do A (etcd-3.5: x = 1)",
     {FIX(a, SETTING, HELPS, .own = "x = 1")}},
    {"another version",
     BRIEF,
     {OUTAGE},
     "Do A (2.0 or later)",
     {FIX(a, VERSION, HELPS, .own = "2.0 or later", .names_version = true)}},
    {"a short override", BRIEF, {OUTAGE}, "Do A (x=1)", {FIX(a, SETTING, HELPS_BY("x=1"))}},
    {"no override of the timeline",
     BRIEF,
     {OUTAGE},
     "Do A. ",
     {FIX(a, STEP, HELPS_BY("timeline[0].at=1s"))}},
    {"nor of a removal",
     BRIEF,
     {OUTAGE},
     "Do A. ",
     {FIX(a, DISKS, HELPS_BY("x=1"), .traits = REMOVES_FAULTS)}},
    {"what remains",
     BRIEF,
     {OUTAGE, .objective_seeds = 7},
     "still misses p99 ... breaks the check c ... !remains ... ![checked]",
     {FIX(a, SETTING, .helps = true, RATED(GONE, term_churn, COUNT, ON(8, 8)), SHORTER,
          .still_misses = ONE("p99"), .breaks = ONE("c"))}},
    {"what remains, in full",
     FULL,
     {OUTAGE, .objective_seeds = 7},
     "remains in most runs: the cluster had term churn ... still misses p99 ... breaks the check c "
     "... checked on 7 seeds",
     {FIX(a, SETTING, .helps = true, RATED(GONE, term_churn, COUNT, ON(8, 8)), SHORTER,
          .still_misses = ONE("p99"), .breaks = ONE("c"))}},
    {"one other seed",
     FULL,
     {OUTAGE},
     "rests on only 2 runs",
     {FIX(a, SETTING, .helps = true, RATED(GONE, COUNT, COUNT, ON(1, 1)), SHORTER)}},
    {"no other seed",
     BRIEF,
     {OUTAGE},
     "rests on only 1 run ... !other seeds",
     {FIX(a, SETTING, .helps = true, RATED(GONE, COUNT, COUNT, ON(0, 0)), SHORTER)}},
    {"this run does not count",
     FULL,
     {OUTAGE},
     "with fix 1|2 s|3 s|4 s;With fix 1, a fault misses the leader",
     {FIX(a, SETTING, .helps = true, RATED(GONE, COUNT, COUNT, ON(8, 8), .other_roles = true),
          SHORTER)}},
    {"a check that now fails",
     FULL,
     {OUTAGE},
     "update the scenario's checks",
     {FIX(a, SETTING, .helps = true, CURES, .variant = OUTAGE_OF(2, .missed = true))}},
    {"an endless outage has a lower bound",
     FULL,
     {ENDLESS},
     "as written|at least 20 s| ... with fix 1|2 s|",
     {FIX(a, SETTING, HELPS)}},
    {"an outage that ended has an exact length, although it was too long",
     FULL,
     {GOAL(long_outage, LEADERLESS), .before = OUTAGE_OF(20, .harms = HARM_BIT(long_outage))},
     "as written|20 s| ... !at least",
     {FIX(a, SETTING, HELPS)}},
    {"an endless wait has a lower bound",
     FULL,
     {GOAL(data_lost, COUNT),
      .before = RUNS(.amount = 1, .client_wait_ns = 30 * S, .harms = HARM_BIT(clients_unserved))},
     "|at least 30 s;with fix 1| ... |4 s;",
     {FIX(a, SETTING, HELPS)}},
    {"an earlier outage hides the gain",
     FULL,
     {ENDLESS},
     "as written|at least 20 s| ... with fix 1|20 s|",
     {FIX(a, SETTING, .helps = true, CURES, .variant = OUTAGE_OF(20, .terms = 0))}},
    {"a run that a violation stopped has lower bounds",
     FULL,
     {UNSAFE},
     "broken rules|longest wait|failed requests;as written|1|at least 30 s|at least 0;with fix "
     "1|0|4 s|2;",
     {FIX(a, SETTING, .helps = true, RATED(GONE, COUNT, COUNT, .seeds = 2, .median_before = 1),
          .variant = RUNS(.client_wait_ns = 4 * S, .failed = 2))}},
    {"a step lowers the risk in most runs",
     FULL,
     {UNSAFE},
     "[less risk] ... 5 of 8 ... ![none]",
     {FIX(a, RESCUE, RATED(SAME, COUNT, COUNT, ON(8, 5)), SHORTER)}},
    {"in half of them",
     FULL,
     {UNSAFE},
     "[none] ... ![less risk] ... !did not help",
     {FIX(a, RESCUE, RATED(SAME, COUNT, COUNT, ON(8, 4)), SHORTER)}},
    {"a setting must prevent all",
     FULL,
     {UNSAFE},
     "![less risk]",
     {FIX(a, SETTING, RATED(SAME, COUNT, COUNT, ON(8, 7)), SHORTER)}},

    {"nothing helps",
     FULL,
     {OUTAGE},
     "no change to advise ... These changes did not help: do A; do B. ... !RERUNS ... "
     "!trade-off ... !no configurable",
     {FIX(a, SETTING, USELESS), FIX(b, SETTING, USELESS)}},
    {"that is not said if changes were skipped",
     BRIEF,
     {OUTAGE, .untried = 1},
     "skipped 1 change ... !no change",
     {FIX(a, SETTING, USELESS)}},
    {"nor if faults were",
     BRIEF,
     {OUTAGE, .partly_known = true},
     "!no change",
     {FIX(a, SETTING, USELESS)}},
    {"nor of an ordinary failover",
     BRIEF,
     {ORDINARY(1), .untried = 1},
     "no harm ... !no change",
     {FIX(a, SETTING, USELESS)}},
    {"lost writes that are intact are counted apart",
     BRIEF,
     {.trials.goal = {HARM_data_lost, GAUGE_COUNT},
      .before = RUNS(.amount = 60, .lost = 60, .destroyed = 20)},
     "as written|60 (40 offline)|",
     {FIX(a, SETTING, .helps = true, CURES, .variant = RUNS(.amount = 0))}},
    {"only -v lists what was tried",
     BRIEF,
     {OUTAGE},
     "no change ... !did not help",
     {FIX(a, SETTING, USELESS)}},
    {"a repair within seconds is no trade-off",
     BRIEF,
     {OUTAGE},
     "!trade-off",
     {FIX(a, RESCUE, CURES, SHORTER, .traits = HINDSIGHT, .misses = "p99")}},
    {"a setting that only shortens the wait",
     BRIEF,
     {OUTAGE},
     "with x = 1|2 s|4 s; ... !Do A",
     {FIX(a, SETTING, USELESS, .is_setting = true, .own = "x = 1")}},
    {"but not if it does so only on this seed",
     BRIEF,
     {OUTAGE},
     "!RERUNS",
     {FIX(a, SETTING, RATED(SAME, COUNT, COUNT, ON(1, 0)), .is_setting = true,
          .variant = {.tried = 2,
                      .scores = (struct score[]){{.decided = true}, {.client_wait_ns = 30 * S}}})}},
    {"but not if the fault then misses the leader",
     BRIEF,
     {OUTAGE},
     "no change ... !RERUNS",
     {FIX(a, SETTING, RATED(SAME, COUNT, COUNT, .other_roles = true), SHORTER,
          .is_setting = true)}},
    {"but not one that is paired with removing the fault",
     BRIEF,
     {OUTAGE},
     "no change ... !RERUNS",
     {FIX(a, SETTING, USELESS, .is_setting = true, .traits = REMOVES_FAULTS, .second = &b)}},
    {"a change with which this run meets its limit did help",
     FULL,
     {.trials.goal = {HARM_COUNT, GAUGE_LIMIT, .limit.is_clients_wait = true},
      .before = RUNS(.amount = 9)},
     "This change did not help: do B.",
     {FIX(a, SETTING, RATED(SAME, COUNT, COUNT, ON(8, 8)), .variant = RUNS(.reading.meets = true)),
      FIX(b, SETTING, USELESS)}},
    {"a kind is named once",
     FULL,
     {OUTAGE},
     "This change did not help: do A.",
     {FIX(a, SETTING, USELESS), FIX(a, SETTING, USELESS)}},
    {"a pair is not named",
     FULL,
     {OUTAGE},
     "!did not help",
     {FIX(a, SETTING, USELESS, .second = &b)}},
    {"nor is a fix that was not comparable",
     FULL,
     {OUTAGE},
     "!did not help",
     {FIX(a, SETTING, RATED(SAME, COUNT, COUNT, .other_faults = true), SHORTER)}},
    {"beside a fix, only -v names the others",
     BRIEF,
     {OUTAGE},
     "!do B ... !Do B",
     {FIX(a, SETTING, HELPS), FIX(b, SETTING, USELESS, .misses = "p99")}},
    {"worse across seeds",
     BRIEF,
     {OUTAGE},
     "[trade-off] Do A ... worse: slower. ... !did not help",
     {FIX(a, SETTING, USELESS, .loss = "slower")}},
    {"a fatal zone",
     BRIEF,
     {OUTAGE},
     "not survive the loss of zone a",
     {FIX(a, SHAPE, CURES, SHORTER, .fatal_zone = "zone a")}},
    {"a single voter",
     BRIEF,
     {OUTAGE},
     "single voter",
     {FIX(a, STEP, RATED(GONE, COUNT, COUNT, .single_voter = true), SHORTER)}},
    {"a lesser harm",
     BRIEF,
     {OUTAGE},
     "more frequent: the cluster had term churn",
     {FIX(a, STEP, RATED(GONE, COUNT, term_churn, ON(8, 8)), SHORTER)}},
    {"a worse harm is no trade-off",
     BRIEF,
     {OUTAGE},
     "!trade-off",
     {FIX(a, STEP, RATED(GONE, COUNT, data_lost, ON(8, 8)), SHORTER)}},
    {"nor is a partial gain",
     BRIEF,
     {OUTAGE},
     "!trade-off",
     {FIX(a, STEP, RATED(LOWER, COUNT, term_churn, ON(8, 8)), SHORTER)}},
    {"nor a gain that a free fix matches",
     FULL,
     {OUTAGE},
     "!trade-off",
     {FIX(a, STEP, HELPS), FIX(b, SETTING, RATED(GONE, COUNT, term_churn, ON(8, 8)), SHORTER)}},
    {"an easier way to save data is always shown",
     BRIEF,
     {LOSS},
     "[trade-off] Do B",
     {FIX(a, SHAPE, HELPS),
      FIX(b, SETTING, RATED(GONE, COUNT, clients_unserved, ON(8, 8)), SHORTER)}},
    {"a longer timeout only prevents elections",
     BRIEF,
     {OUTAGE},
     "clients wait for the old leader",
     {FIX(a, LONGER, RATED(SAME, COUNT, COUNT, ON(8, 0)), .lengthens = true,
          .variant = OUTAGE_OF(20, .changes = 0))}},
    {"it does not even do that",
     FULL,
     {OUTAGE},
     "did not help ... !trade-off",
     {FIX(a, LONGER, USELESS, .lengthens = true)}},
    {"a missed objective",
     BRIEF,
     {OUTAGE},
     "misses the objective p99 ... ![none]",
     {FIX(a, SETTING, CURES, SHORTER, .misses = "p99")}},
    {"a missed check",
     BRIEF,
     {OUTAGE},
     "misses the check c",
     {FIX(a, SETTING, CURES, SHORTER, .misses = "c", .misses_check = true)}},

    {"an ordinary failover",
     BRIEF,
     {ORDINARY(1)},
     "no harm. ... no change to advise ... raftsim tune ... ![none] ... !did not help ... !Correct",
     {FIX(a, SETTING, USELESS)}},
    {"two of them, with a fix",
     BRIEF,
     {ORDINARY(2)},
     "lost its leader 2 times ... smaller still ... Do A ... !tune",
     {FIX(a, SETTING, HELPS)}},
    {"nothing was run", BRIEF, {.subject = ADVISED_ORIGINAL}, "!["},
    {"the user's code has a bug",
     BRIEF,
     {OUTAGE, .buggy = "the elector"},
     "Fix the elector first ... ![none]"},
    {"a long run",
     BRIEF,
     {OUTAGE, .subject = ADVISED_BEGINNING, .untried = 2},
     "the first 30 s ... skipped 2 changes ... --runs ... !fault-free"},
    {"a run without faults",
     BRIEF,
     {OUTAGE, .subject = ADVISED_FAULT_FREE},
     "2 times in 30 s ... fault-free run ... !the first"},
    {"a veto, in brief",
     BRIEF,
     {OUTAGE, .why_not_shorter = "Spikes."},
     "!not advised",
     {FIX(a, SETTING, HELPS)}},
    {"a veto, in full",
     FULL,
     {OUTAGE, .why_not_shorter = "Spikes."},
     "not advised. Spikes.",
     {FIX(a, SETTING, HELPS)}},
};

#define FAILOVER                                                                                   \
    PRESET("etcd-3.5", "")                                                                         \
    ", 'clients': [{'propose': {'every': '1s'}}]" THEN(AT("5s", "crash", "n1"))

TEST_EACH(the_cause_says_no_more_than_the_reruns_showed, 0, countof(causes))
{
    struct advised *it = advised_run(FAILOVER);
    struct advice advice = causes[_i].advice;
    advice.scenario = it->scenario;
    assert_says("the cause", cause_paragraph(&it->explain, &advice), causes[_i].says);
    advised_free(it);
}
END_TEST

TEST(json_keeps_the_cause_of_an_ordinary_failover)
{
    struct advised *it = advised_run(FAILOVER);
    const struct advice advice = {ORDINARY(1), CAUSES("x")};
    ck_assert_str_eq(necessary_causes_text(&advice), "Cause: x.");
    advised_free(it);
}
END_TEST

/* Returns the table on one line, with "|" for each gap between its cells and ";" after each row. */
static const char *with_bars(const char *table)
{
    const char *line = "";
    for (const char *at = table + strspn(table, " \n"); *at;) {
        size_t gap = strspn(at, " \n");
        bool ends_row = memchr(at, '\n', gap);
        line = str("%s%c", line, ends_row ? ';' : gap > 1 ? '|' : *at);
        at += max_u64(gap, 1);
    }
    return line;
}

TEST_EACH(the_advice_gives_each_fix_its_figures_and_drawbacks, 0, countof(rows))
{
    struct advised *it = advised_run(FAILOVER);
    struct advice advice = rows[_i].advice;
    advice.scenario = it->scenario;
    it->options.verbose = rows[_i].detail == FULL;
    for (size_t i = 0; i < countof(rows->fixes) && rows[_i].fixes[i].kind; i++) {
        struct fix *fix = fix_add(&advice.fixes, rows[_i].fixes[i].kind);
        *fix = rows[_i].fixes[i];
        fix->does = fix->kind->does;
        fix->works |= fix->helps;
        fix->own = fix->own ? fix->own : "";
    }
    struct listed_fixes listed = {0};
    struct doc doc = {.columns = 80};
    it->explain.page.doc = &doc;
    const char *prose = advised_text(advice_lines(&it->explain, &advice, &listed));
    print_reruns(&it->explain, &advice, &listed);
    char *table = doc_take(&doc);
    assert_says(rows[_i].claim, JOIN(" ", prose, with_bars(table)), rows[_i].says);
    free(table);
    doc_close(&doc);
    advised_free(it);
}
END_TEST
