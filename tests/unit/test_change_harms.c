/* The rules of "Comparing harms" in reports/methods.md. */
#include "sim/base/json.h"
#include "tests/unit/made_runs.h"
#include "tests/unit/unit.h"

#define LONGER_TIMEOUT "cluster.raft.election_timeout=['2s', '4s']"
#define CHECKS "expect={'leaders.count': '<= 3', 'term.last': '<= 5'}"
#define NO_ACKS "clients[0].produce.acks=0"
enum {
    UNSERVED = HARM_BIT(clients_unserved),
    WAITED = HARM_BIT(client_outage),
    BEHIND = HARM_BIT(followers_behind),
    STALLED = HARM_BIT(apply_stalled),
    OUT_OF_SYNC = HARM_BIT(replica_out_of_sync)
};

/* ---- which side is worse on one seed ---- */

enum worse_side { NEITHER, A, B };

/* clang-format off */
static const struct seed_row {
    const char *name;
    uint32_t harm;
    enum worse_side worse;
    struct made_run a, b;
    struct made_sides sides;
    double tolerance;
    bool one_way; /* otherwise, swapping the sides must swap the answer */
} seed_rows[] = {
    {"only B has the harm", HARM_data_lost, B, .b.harms = LOST},
    {"both have as much", HARM_data_lost, NEITHER, {.harms = LOST}, .b = {.harms = LOST}},
    {"5 % more", HARM_data_lost, NEITHER,
     .a = {.harms = LOST, .amount = 100}, .b = {.harms = LOST, .amount = 105}},
    {"6 % more", HARM_data_lost, B,
     .a = {.harms = LOST, .amount = 100}, .b = {.harms = LOST, .amount = 106}},
    {"6 % more, within --tolerance", HARM_data_lost, NEITHER, .tolerance = .1,
     .a = {.harms = LOST, .amount = 100}, .b = {.harms = LOST, .amount = 106}},
    {"the total rises by more than the longest falls", HARM_long_outage, B,
     .a = {.harms = OUTAGE, .amount = 200, .size = 200},
     .b = {.harms = OUTAGE, .amount = 100, .size = 400}},
    {"a total that one side lacks", HARM_long_outage, NEITHER,
     .a = {.harms = OUTAGE, .amount = 100}, .b = {.harms = OUTAGE, .amount = 100, .size = 400}},
    {"a longer outage under another timeout", HARM_long_outage, NEITHER, .sides.b = LONGER_TIMEOUT,
     .a = {.harms = OUTAGE, .amount = 100}, .b = {.harms = OUTAGE, .amount = 200}},
    {"more lost data under another timeout", HARM_data_lost, B, .sides.b = LONGER_TIMEOUT,
     .a = {.harms = LOST, .amount = 100}, .b = {.harms = LOST, .amount = 200}},
    {"more dropped records under another timeout", HARM_records_dropped, B,
     .sides.b = LONGER_TIMEOUT,
     .a = {.harms = DROPPED, .amount = 100}, .b = {.harms = DROPPED, .amount = 200}},
    {"an equal outage exceeds only B's limit", HARM_long_outage, NEITHER,
     .a = {.amount = 100}, .b = {.harms = OUTAGE, .amount = 100}},
    {"a longer one does", HARM_long_outage, B,
     .a = {.amount = 100}, .b = {.harms = OUTAGE, .amount = 106}},
    {"a larger total does", HARM_long_outage, B,
     .a = {.size = 100}, .b = {.harms = OUTAGE, .size = 106}},
    {"B's limit hides a longer outage", HARM_long_outage, B,
     .a = {.harms = OUTAGE, .amount = 100}, .b = {.amount = 106}},
    {"B's limit hides a larger total", HARM_long_outage, B,
     .a = {.harms = OUTAGE, .size = 100}, .b = {.size = 106}},

    {"B avoids a more serious harm", HARM_no_leader, NEITHER,
     .a.harms = LOST, .b.harms = NO_LEADER},
    {"B avoids a less serious harm", HARM_data_lost, B, .a.harms = NO_LEADER, .b.harms = LOST},
    {"B has under half of a more serious harm", HARM_no_leader, NEITHER,
     .a = {.harms = LOST, .amount = 201}, .b = {.harms = LOST | NO_LEADER, .amount = 100}},
    {"B has half of it", HARM_no_leader, B,
     .a = {.harms = LOST, .amount = 200}, .b = {.harms = LOST | NO_LEADER, .amount = 100}},
    {"B drops records instead of losing data", HARM_records_dropped, B,
     .a.harms = LOST, .b = {.harms = DROPPED, .amount = 1}},
    {"B drops records where A broke safety", HARM_records_dropped, NEITHER,
     .a.harms = UNSAFE, .b = {.harms = DROPPED, .amount = 1}},
    {"A stopped too early to compare", HARM_data_lost, NEITHER,
     .a.stops_early = true, .b.harms = LOST},
    {"A is undecided, but ran to its end", HARM_data_lost, B, .a.undecided = true, .b.harms = LOST},
    {"B had the harm before it stopped", HARM_data_lost, B,
     .b = {.harms = LOST, .stops_early = true}},

    {"B waited longer for a leader that never came", HARM_no_leader, NEITHER,
     .a = {.harms = NO_LEADER, .unended = NO_LEADER, .amount = 100},
     .b = {.harms = NO_LEADER, .unended = NO_LEADER, .amount = 200}},
    {"B's ended outages are longer, and above the limit", HARM_long_outage, B,
     .a = {.harms = OUTAGE, .unended = UNSERVED, .size = 100, .limit = 199},
     .b = {.harms = OUTAGE, .unended = UNSERVED, .size = 200, .limit = 199}},
    {"they are at the limit", HARM_long_outage, NEITHER,
     .a = {.harms = OUTAGE, .unended = UNSERVED, .size = 100, .limit = 200},
     .b = {.harms = OUTAGE, .unended = UNSERVED, .size = 200, .limit = 200}},
    {"they are equal", HARM_long_outage, NEITHER,
     .a = {.harms = OUTAGE, .unended = UNSERVED, .size = 200},
     .b = {.harms = OUTAGE, .unended = UNSERVED, .size = 200}},
    {"lost data does not grow by waiting", HARM_data_lost, B,
     .a.unended = NO_LEADER, .b = {.harms = LOST, .unended = NO_LEADER}},
    {"a replica's lag does", HARM_replica_out_of_sync, NEITHER,
     .a.unended = NO_LEADER, .b = {.harms = OUT_OF_SYNC, .unended = NO_LEADER}},
    {"so does a stall behind a lagging follower", HARM_apply_stalled, NEITHER,
     .a.unended = BEHIND, .b = {.harms = STALLED, .unended = BEHIND, .amount = 1}},
    {"any other stall counts", HARM_apply_stalled, B, .b = {.harms = STALLED, .amount = 1}},

    {"four unplanned elections", HARM_term_churn, B, .b = {.harms = CHURN, .unplanned = 4}},
    {"four under a lasting fault", HARM_term_churn, B, .b = {.harms = CHURN, .unexcused = 4}},
    {"three", HARM_term_churn, NEITHER, .b = {.harms = CHURN, .unplanned = 3}},
    {"four on both sides", HARM_term_churn, NEITHER,
     .a.unplanned = 4, .b = {.harms = CHURN, .unplanned = 4}},
    {"four, where A lost its leader for good", HARM_term_churn, NEITHER,
     .a.harms = NO_LEADER, .b = {.harms = CHURN, .unplanned = 4}},
    {"more partition churn under another timeout", HARM_term_churn, B, .sides.b = LONGER_TIMEOUT,
     .a = {.harms = CHURN, .partition_churn = 4}, .b = {.harms = CHURN, .partition_churn = 5}},
    {"less partition churn, but more terms", HARM_term_churn, B, .one_way = true,
     .a = {.harms = CHURN, .amount = 10, .partition_churn = 5},
     .b = {.harms = CHURN, .amount = 20, .partition_churn = 4}},

    {"acks=0 ends the wait", HARM_client_outage, NEITHER, .one_way = true,
     .a = {.harms = WAITED, .amount = 1}, .sides = {.kafka = true, .b = NO_ACKS}},
    {"acks=0 ends the lack of service", HARM_clients_unserved, NEITHER, .one_way = true,
     .a.harms = UNSERVED, .sides = {.kafka = true, .b = NO_ACKS}},
    {"both have acks=0", HARM_clients_unserved, A,
     .a.harms = UNSERVED, .sides = {.kafka = true, .a = NO_ACKS, .b = NO_ACKS}},
    {"acks=0 is unserved", HARM_clients_unserved, B,
     .b.harms = UNSERVED, .sides = {.kafka = true, .b = NO_ACKS}},

    {"B fails a check", ROW_MISSED, B, .b.missed = 2, .sides = {.a = CHECKS, .b = CHECKS}},
    {"both fail it", ROW_MISSED, NEITHER,
     .a.missed = 2, .b.missed = 2, .sides = {.a = CHECKS, .b = CHECKS}},
    {"each fails another", ROW_MISSED, NEITHER,
     .a.missed = 1, .b.missed = 2, .sides = {.a = CHECKS, .b = CHECKS}},
    {"B fails it with a better value", ROW_MISSED, NEITHER,
     .b.gone = 1, .sides = {.a = CHECKS, .b = CHECKS}},
    {"A lacks the check", ROW_MISSED, NEITHER, .b.missed = 1, .sides.b = CHECKS},

    {"B fails a check that the baseline passed", ROW_MISSED, B,
     .b.missed = 1, .sides = {.saved = true, .a = CHECKS, .b = CHECKS}},
    {"the baseline failed one too", ROW_MISSED, NEITHER,
     .a.missed = 1, .b.missed = 1, .sides = {.saved = true, .a = CHECKS, .b = CHECKS}},
    {"an outage that the baseline lacks", HARM_long_outage, B,
     .b.harms = OUTAGE, .sides.saved = true},
    {"more than the baseline's amount", HARM_data_lost, B,
     .sides = {.saved = true, .amounts = true},
     .a = {.harms = LOST, .amount = 100}, .b = {.harms = LOST, .amount = 106}},
    {"the baseline has no amounts", HARM_data_lost, NEITHER, .sides.saved = true,
     .a = {.harms = LOST}, .b = {.harms = LOST, .amount = 106}},
};
/* clang-format on */

static void assert_worse_side(const struct seed_row *row, bool swapped)
{
    struct made_group groups[MADE_GROUPS] = {
        {1, swapped ? row->b : row->a, swapped ? row->a : row->b}};
    struct made_sides sides = row->sides;
    sides.seeds = 1;
    sides.a = swapped ? row->sides.b : row->sides.a;
    sides.b = swapped ? row->sides.a : row->sides.b;
    struct made_runs *made = made_runs_new(groups, sides, NULL);
    const struct harm_change got = harms_compare(made->runs, 0, 1, row->tolerance).rows[row->harm];
    ck_assert_msg(got.against[swapped] == (row->worse == A) &&
                      got.against[!swapped] == (row->worse == B),
                  "%s%s: first side worse %d, second %d", row->name, swapped ? ", swapped" : "",
                  (int)got.against[0], (int)got.against[1]);
    made_runs_free(made);
}

TEST_EACH(a_side_is_worse_on_a_seed_if_it_has_more_of_a_harm, 0, countof(seed_rows))
{
    assert_worse_side(&seed_rows[_i], false);
    if (!seed_rows[_i].one_way)
        assert_worse_side(&seed_rows[_i], true);
}

/* ---- all seeds ---- */

/* A sign test gives p = 0.00098 for 10 seeds to none, 0.0078 for 7, and 0.016 for 6. */
/* clang-format off */
static const struct {
    const char *name;
    struct made_group groups[MADE_GROUPS];
    enum rating rating;
    const char *says; /* about the harm that is reported first; "": there is none */
    const char *json;
    struct made_sides sides;
} ratings[] = {
    {"no harm", {{0}}, RATING_SAME, .says = ""},
    {"a new harm in one run", {{4, .a.terms = 1}, {1, .b.harms = LOST}}, RATING_UNSURE,
     .says = "1 of 40 runs lost acknowledged data, compared with none under A",
     .json = "\"verdict\":\"unsure\",\"a_runs\":0,\"b_runs\":1,\"a_worse\":0,\"b_worse\":1,"
             "\"seed\":5"},
    {"in 9", {{9, .b.harms = LOST}}, .rating = RATING_UNSURE},
    {"in 10", {{10, .b.harms = LOST}}, RATING_WORSE, .json = "\"b_worse\":10,\"seed\":1}"},
    {"in all", {{40, .b = {.harms = LOST, .expected = LOST}}}, RATING_WORSE,
     .says = "all 40 runs lost acknowledged data (expected), compared with none"},
    {"gone from 9", {{9, .a.harms = LOST}}, RATING_SAME, .says = ""},
    {"gone from 10", {{10, .a.harms = LOST}}, RATING_BETTER,
     .says = "10 of 40 runs under A lost acknowledged data, and none did after the change",
     .json = "\"a_runs\":10,\"b_runs\":0,\"a_worse\":10,\"b_worse\":0}"},
    {"gone from most", {{39, .a.harms = LOST}, {1, {.harms = LOST}, {.harms = LOST}}},
     RATING_BETTER, .says = "1 of 40 runs lost acknowledged data, compared with all 40 under A",
     .json = "\"seed\":40"},
    {"an old harm in as many runs", {{3, {.harms = LOST}, {.harms = LOST}}}, RATING_SAME,
     .says = "3 of 40 runs lost acknowledged data, as did 3 under A", .json = "\"seed\":1}"},
    {"in 6 more", {{1, {.harms = LOST}, {.harms = LOST}}, {6, .b.harms = LOST}}, RATING_SAME,
     .json = "\"b_worse\":6,\"seed\":2}"},
    {"in 7 more", {{1, {.harms = LOST}, {.harms = LOST}}, {7, .b.harms = LOST}},
     .rating = RATING_UNSURE},
    {"larger in 10", {{10, {.harms = LOST, .amount = 1}, {.harms = LOST, .amount = 2}}},
     RATING_WORSE, .says = "as did 10 under A, but 10 runs got worse (see --metric data.lost)"},
    {"smaller in 10", {{10, {.harms = LOST, .amount = 2}, {.harms = LOST, .amount = 1}}},
     RATING_BETTER, .says = "but 10 runs got better"},
    {"more partition churn",
     {{10, {.harms = CHURN, .partition_churn = 4}, {.harms = CHURN, .partition_churn = 8}}},
     RATING_WORSE, .says = "(see --metric partition.spurious)"},
    {"a long outage in 9", {{9, .b = {.harms = OUTAGE, .amount = 1}}}, .rating = RATING_SAME},
    {"in 10", {{10, .b = {.harms = OUTAGE, .amount = 1}}}, .rating = RATING_WORSE},
    {"the worse of two harms comes first", {{10, .a.harms = LOST}, {10, .b.harms = NO_LEADER}},
     RATING_WORSE, .says = "10 of 40 runs ended without a working leader"},
    {"A stopped before it could show the harm", {{10, .a.stops_early = true, .b.harms = LOST}},
     .rating = RATING_UNSURE},
    {"B stopped before it could", {{10, .a.harms = LOST, .b.stops_early = true}},
     .rating = RATING_SAME},
    {"21 runs on other seeds", {{21, .b.harms = LOST}}, RATING_SAME, .sides.other_seeds = true},
    {"22 runs on other seeds", {{22, .b.harms = LOST}}, RATING_WORSE, .sides.other_seeds = true,
     .json = "\"seed\":1001"},
    {"a check fails in one run", {{1, .b.missed = 2}}, RATING_UNSURE,
     .says = "1 of 40 runs failed a check (term.last", .sides = {.a = CHECKS, .b = CHECKS}},
};
/* clang-format on */

TEST_EACH(a_sign_test_over_the_seeds_rates_a_harm, 0, countof(ratings))
{
    const char *name = ratings[_i].name;
    struct made_runs *made = made_runs_new(ratings[_i].groups, ratings[_i].sides, NULL);
    const struct harm_comparison harms = harms_compare(made->runs, 0, 1, 0);
    uint32_t row = harms_headline_row(&harms);
    ck_assert_msg(harms.verdict == ratings[_i].rating, "%s: %s", name, rating_name(harms.verdict));
    assert_contains(name, row == HARM_ROWS ? "" : harm_change_text(&harms, row, "under A"),
                    ratings[_i].says);
    if (ratings[_i].json) {
        cJSON *tree = harm_change_to_json(&harms, row);
        char *json = cJSON_PrintUnformatted(tree);
        assert_contains(name, json, ratings[_i].json);
        cJSON_free(json);
        cJSON_Delete(tree);
    }
    made_runs_free(made);
}

/* clang-format off */
static const struct {
    struct made_group groups[MADE_GROUPS];
    const char *says;
} symptoms[] = {
    {{{3, .b.gone = 2}}, "(term.last <= 5) is gone in 3 of 40 runs"},
    {{{3, .a.gone = 2, .b.gone = 2}}, ""},
    {{{3, .b = {.gone = 2, .undecided = true}}}, ""},
    {{{3, .b.missed = 2}}, ""},
};
/* clang-format on */

TEST_EACH(a_symptom_is_gone_only_if_the_change_removed_it, 0, countof(symptoms))
{
    struct made_runs *made =
        made_runs_new(symptoms[_i].groups, (struct made_sides){.a = CHECKS, .b = CHECKS}, NULL);
    const struct harm_comparison harms = harms_compare(made->runs, 0, 1, 0);
    assert_contains("symptom", describe_vanished_symptom(&harms), symptoms[_i].says);
    made_runs_free(made);
}

/* clang-format off */
static const struct {
    uint64_t seeds;
    struct harm_change change;
    enum harm_id id;
    bool added;
} additions[] = {
    {9, {.runs = {0, 1}, .against = {0, 1}}, HARM_long_outage, true},
    {10, {.runs = {0, 1}, .against = {0, 1}}, HARM_long_outage, false},
    {10, {.runs = {0, 2}, .against = {0, 2}}, HARM_long_outage, true},
    {40, {.runs = {8, 11}, .against = {0, 3}}, HARM_data_lost, false},
    {40, {.runs = {8, 12}, .against = {0, 4}}, HARM_data_lost, true},
    {40, {.runs = {8, 8}, .against = {1, 1}}, HARM_safety, false},
    {40, {.runs = {20, 20}, .rating = RATING_WORSE}, HARM_data_lost, true},
    {40, {.runs = {20, 0}, .rating = RATING_WORSE}, HARM_long_outage, false},
    {40, {.runs = {8, 8}, .against = {0, 8}, .rating = RATING_UNSURE}, HARM_data_lost, false},
    {40, {.runs = {8, 9}, .rating = RATING_UNSURE}, HARM_data_lost, true},
};
/* clang-format on */

TEST_EACH(a_harm_is_added_only_beyond_what_chance_explains, 0, countof(additions))
{
    struct harm_comparison harms = {.seeds = additions[_i].seeds};
    harms.rows[additions[_i].id] = additions[_i].change;
    ck_assert_uint_eq(harms_added(&harms), (uint32_t)additions[_i].added << additions[_i].id);
}
