#include "sim/study/change/harms.h"

#include <math.h>
#include <stdlib.h>

#include "sim/observe/harms/churn.h"
#include "sim/observe/measure/service.h"
#include "sim/show/json/tree.h"
#include "sim/show/light.h"
#include "sim/show/run_judgement.h"
#include "sim/stored/baseline/contents.h"
#include "sim/study/batch/checks.h"
#include "sim/study/change/criteria.h"
#include "sim/study/sides/clients.h"

/* Significance levels of the sign test. If A (the original scenario) and B (the changed one) use
 * the same seeds, B is rated WORSE when it is worse on 10 seeds and better on none, and UNSURE when
 * it is worse on 7. If they use different seeds, the level allows at most 1 false positive in
 * 100,000 comparisons, over all harms together. */
#define TAIL_SAME_SEEDS 1e-3
#define TAIL_DOUBT 1e-2
#define TAIL_OTHER_SEEDS (1e-5 / (HARM_ROWS + 1))
/* Amounts of harm that differ by less than this fraction count as equal, whatever the tolerance. */
#define AMOUNT_TOLERANCE .05

enum { NEITHER = 2 }; /* neither side; 0 is A and 1 is B */

/* ---- one seed ---- */

/* The runs of A (the original scenario) and B (the changed one) on one seed. */
struct pair {
    /* scenarios[0] is NULL if A's results were loaded from a baseline file. */
    const struct scenario *scenarios[2];
    const struct run_account *accounts[2];
    bool undecided[2];
    bool stopped_early[2]; /* undecided and ended before its duration */
    double tolerance;
    bool saved_amounts; /* that file is of the same scenario, so its amounts are comparable */
    bool same_timeouts;
    bool stops_waiting; /* only B uses acks=0, so its shorter waits are no gain */
    /* Matches B's checks (its "expect" entries) with A's. Entry i is the bit that stands for B's
     * check i in the set of A's failed checks, run_account.missed. It is 0 if A lacks the check. */
    uint64_t partners[MISSED_BITS];
    uint32_t *clients; /* for each client of A, the index of the matching client of B */
};

static bool exceeds_by_fraction(float amount, float other, double tolerance)
{
    return (double)amount > (double)other + tolerance * fabs((double)other);
}

/* Returns by how much B's amount exceeds A's, or 0 if they differ by at most this fraction. */
static float rise_beyond(float before, float after, double fraction)
{
    return exceeds_by_fraction(after, before, fraction) ||
                   exceeds_by_fraction(before, after, fraction)
               ? after - before
               : 0;
}

/* Returns which run has more of a harm, by over this fraction: 0, 1 or NEITHER. Of its metric and
 * its size, one is the longest outage and the other the total. The larger change decides. */
static int run_with_more(const struct pair *pair, enum harm_id id, double fraction)
{
    const struct harm_amount *a = &pair->accounts[0]->amounts[id],
                             *b = &pair->accounts[1]->amounts[id];
    float rise = rise_beyond(a->metric, b->metric, fraction);
    if (a->size > 0 && b->size > 0)
        rise += rise_beyond(a->size, b->size, fraction);
    return rise > 0 ? 1 : rise < 0 ? 0 : NEITHER;
}

/* Returns which run is worse when only one run reports the harm: 0 for the original scenario, 1 for
 * the changed one, or NEITHER. `has` is the index of the run that reports the harm. That run is
 * worse, unless the harm is an excess of something normal (HARM_EXCESS). The threshold of such a
 * harm depends on the timeouts, so the sizes decide: a longer timeout may hide a longer outage. */
static int worse_run_if_only_one_has_harm(const struct pair *pair, enum harm_id id, int has)
{
    enum harm_kind kind = harm_at(id)->kind;
    const struct harm_amount *own = &pair->accounts[has]->amounts[id];
    const struct harm_amount *other = &pair->accounts[!has]->amounts[id];
    if (kind != HARM_EXCESS || !pair->scenarios[0])
        return has;
    if (exceeds_by_fraction(own->metric, other->metric, pair->tolerance) ||
        exceeds_by_fraction(own->size, other->size, pair->tolerance))
        return has;
    return exceeds_by_fraction(other->metric, own->metric, pair->tolerance) ||
                   exceeds_by_fraction(other->size, own->size, pair->tolerance)
               ? !has
               : NEITHER;
}

/* Returns which run has more of a harm that both runs have: 0 for the original scenario, 1 for the
 * changed one, or NEITHER. Harms that are an excess of something normal (HARM_EXCESS), such as a
 * long outage, vary with the timeouts. Except for dropped records, they are compared only if both
 * scenarios have the same timeouts. */
static int worse_run_if_both_have_harm(const struct pair *pair, enum harm_id id)
{
    bool by_timeouts = harm_at(id)->kind == HARM_EXCESS && id != HARM_records_dropped;
    if (!pair->scenarios[0])
        return pair->saved_amounts ? run_with_more(pair, id, pair->tolerance) : NEITHER;
    if ((by_timeouts && !pair->same_timeouts) ||
        !sums_are_comparable(harm_at(id)->metric, pair->scenarios[0], pair->scenarios[1]))
        return NEITHER;
    return run_with_more(pair, id, pair->tolerance);
}

/* Returns true if harm `id` may only reflect how long the runs waited for the `unended` harms. */
static bool grows_while_waiting(enum harm_id id, uint32_t unended)
{
    const uint32_t outages =
        HARM_BIT(no_leader) | HARM_BIT(partitions_down) | HARM_BIT(clients_unserved);
    if (!(unended & outages))
        return id == HARM_apply_stalled && harms_have(unended, HARM_followers_behind);
    return harm_at(id)->kind == HARM_EXCESS || id == HARM_replica_out_of_sync ||
           (id == HARM_no_leader && harms_have(unended, id));
}

/* Returns which run has more of a harm in the outages that did end, if these alone exceed the
 * limit. */
static int worse_run_in_ended_outages(const struct pair *pair, enum harm_id id)
{
    for (int side = 0; side < 2; side++) {
        const struct harm_amount *own = &pair->accounts[side]->amounts[id];
        if (harms_have(pair->accounts[side]->harms, id) && own->size > own->limit &&
            exceeds_by_fraction(own->size, pair->accounts[!side]->amounts[id].size,
                                pair->tolerance))
            return side;
    }
    return NEITHER;
}

/* Returns true if this side's run has new churn of the Raft leader, or new or more churn of a
 * partition's. The limit on elections does not depend on timeouts, and a shorter outage does not
 * make up for exceeding it. But a run that alone stopped working cannot show its churn. */
static bool has_more_leader_churn(const struct pair *pair, int side)
{
    const uint32_t stopped = HARM_BIT(safety) | HARM_BIT(no_leader) | HARM_BIT(partitions_down);
    const struct run_account *own = pair->accounts[side], *other = pair->accounts[!side];
    if (other->harms & ~own->harms & stopped)
        return false;
    bool is_new = harms_have(own->harms & ~other->harms, HARM_term_churn);
    return (is_new && own->raft_elections >= UNPLANNED_LIMIT &&
            own->raft_elections > other->raft_elections) ||
           exceeds_by_fraction((float)own->partition_churn, (float)other->partition_churn,
                               pair->tolerance);
}

/* Returns which run has more term churn, given the run that is worse by Raft's terms alone. */
static int worse_run_in_churn(const struct pair *pair, int by_terms)
{
    if (has_more_leader_churn(pair, 1))
        return 1;
    /* Fewer partition elections do not make up for more of Raft's churn. */
    bool raft_is_worse = by_terms == 1 && harms_have(pair->accounts[1]->harms, HARM_term_churn);
    return !raft_is_worse && has_more_leader_churn(pair, 0) ? 0 : by_terms;
}

/* Returns which run did worse on the checks that both scenarios have: 0 for the original scenario,
 * 1 for the changed one, or NEITHER. A check counts against a run only if its value is worse than
 * allowed in that run and not in the other. */
static int worse_run_in_checks(const struct pair *pair)
{
    const struct run_account *first = pair->accounts[0];
    const struct run_account *second = pair->accounts[1];
    bool alone[2] = {false, false};
    if (!pair->scenarios[0]) {
        alone[0] = first->missed && !second->missed;
        alone[1] = !first->missed && second->missed & second->too_bad;
    }
    for (uint32_t i = 0; (first->missed | second->missed) && i < MISSED_BITS; i++) {
        const uint64_t bits[2] = {pair->partners[i], UINT64_C(1) << i};
        bool bad = (second->too_bad & bits[1]) != 0;
        if (bits[0] && bad != ((first->too_bad & bits[0]) != 0))
            alone[bad] |= (pair->accounts[bad]->missed & bits[bad]) != 0;
    }
    return alone[0] == alone[1] ? NEITHER : alone[1];
}

/* Counts one seed: which scenarios have the harm, and which is `worse` (0, 1 or NEITHER). Keeps as
 * the example the first seed on which the changed scenario is worse, or else the first on which it
 * has the harm. */
static void tally_harm(struct harm_change *row, const bool has[2], int worse, uint64_t seed)
{
    if ((worse == 1 && !row->against[1]) || (has[1] && !row->runs[1] && !row->against[1]))
        row->seed = seed;
    row->runs[0] += has[0];
    row->runs[1] += has[1];
    if (worse != NEITHER)
        row->against[worse]++;
}

/* Returns true if some producer's acknowledgements risk more data in scenario `side` (0 or 1) than
 * in the other scenario, as with acks=1 instead of acks=all. */
static bool has_producer_with_riskier_acks(const struct pair *pair, int side)
{
    const struct run_account *own = pair->accounts[side], *other = pair->accounts[!side];
    for (uint32_t i = 0; i < pair->scenarios[0]->client_count; i++) {
        const uint32_t slots[2] = {i % RISK_SLOTS, pair->clients[i] % RISK_SLOTS};
        if (pair->clients[i] != NO_PARTNER &&
            own->ack_risks[slots[side]] > other->ack_risks[slots[!side]])
            return true;
    }
    return own->ack_risk > other->ack_risk;
}

/* Counts which scenario, if any, has riskier acknowledgements on this seed, such as acks=1 instead
 * of acks=all. Producers are compared one by one, because stronger acknowledgements for one do not
 * protect the records of another. */
static void tally_ack_strength(struct harm_comparison *comparison, const struct pair *pair,
                               uint64_t seed)
{
    bool has[2];
    int worse = NEITHER;
    for (int side = 0; side < 2; side++) {
        uint32_t risk = pair->accounts[side]->ack_risk;
        has[side] = risk > 0;
        if (risk > comparison->ack_risk[side])
            comparison->ack_risk[side] = risk;
        if (has_producer_with_riskier_acks(pair, side))
            worse = side;
    }
    tally_harm(&comparison->acks, has, worse, seed);
}

static void tally_lost_writes(struct harm_comparison *comparison, const struct pair *pair)
{
    for (int side = 0; side < 2; side++) {
        const struct lost_writes own = pair->accounts[side]->lost,
                                 other = pair->accounts[!side]->lost;
        lost_writes_add(&comparison->lost[side], own);
        comparison->keeps_offline[side] +=
            own.destroyed < other.destroyed && own.offline > other.offline;
    }
}

/* Adds one seed's runs of both scenarios to the counts for each harm. A serious harm can hide a
 * lesser one: a cluster that broke safety has stopped, for example. So if a run avoids a serious
 * harm of the other run, or has less than half as much of that harm, its lesser harms do not count
 * against it. */
static void count_harms_of_seed(struct harm_comparison *comparison, const struct pair *pair,
                                uint32_t known, uint64_t seed)
{
    const struct run_account *first = pair->accounts[0];
    const struct run_account *second = pair->accounts[1];
    bool excused[NEITHER + 1] = {false};
    int undecided = pair->undecided[0] == pair->undecided[1] ? NEITHER : pair->undecided[1];
    tally_harm(&comparison->undecided, pair->undecided, undecided, seed);
    comparison->outweighed |= first->outweighed | second->outweighed;
    for (uint32_t left = (first->harms | second->harms) & known; left;) {
        enum harm_id id = harms_pop_most_serious(&left, first->outweighed | second->outweighed);
        const bool has[2] = {harms_have(first->harms, id), harms_have(second->harms, id)};
        int worse = has[0] && has[1] ? worse_run_if_both_have_harm(pair, id)
                                     : worse_run_if_only_one_has_harm(pair, id, has[1]);
        if (grows_while_waiting(id, unended_in_both(first, second)))
            worse = worse_run_in_ended_outages(pair, id);
        if (worse == 0 && pair->stops_waiting &&
            (id == HARM_client_outage || id == HARM_clients_unserved))
            worse = NEITHER;
        /* Do not count a lesser harm against a run that avoided a more serious one. Dropped Kafka
         * records still count, unless a run broke safety: dropping records is how a producer avoids
         * a long wait. */
        if (excused[worse] &&
            (id != HARM_records_dropped || harms_have(first->harms | second->harms, HARM_safety)))
            worse = NEITHER;
        if (id == HARM_term_churn)
            worse = worse_run_in_churn(pair, worse);
        if (worse != NEITHER && undecided == !worse && pair->stopped_early[undecided]) {
            /* The run that looks better stopped early, and might have had the harm too. */
            comparison->rows[id].unseen += worse == 1;
            worse = NEITHER;
        }
        if (worse != NEITHER && has[worse] && (!has[!worse] || run_with_more(pair, id, 1) == worse))
            excused[!worse] = true;
        tally_harm(&comparison->rows[id], has, worse, seed);
        comparison->rows[id].unexpected += harms_have(second->harms & ~second->expected, id);
    }
    comparison->harms[0] |= first->harms & known;
    comparison->harms[1] |= second->harms & known;
    if (!(known >> ROW_MISSED & 1))
        return;
    tally_harm(&comparison->rows[ROW_MISSED],
               (const bool[2]){first->missed != first->gone, second->missed != second->gone},
               worse_run_in_checks(pair), seed);
    uint64_t gone = 0;
    for (uint64_t left = pair->undecided[1] ? 0 : second->gone; left; left &= left - 1)
        if (pair->partners[__builtin_ctzll(left)] & ~first->gone)
            gone |= left & -left;
    comparison->gone |= gone;
    comparison->gone_runs += gone != 0;
}

/* ---- all seeds ---- */

/* Fills pair->partners, which maps each check of the changed scenario to the identical checks of
 * the original. */
static void pair_identical_checks(struct pair *pair)
{
    const struct expectations *first = &pair->scenarios[0]->expect;
    const struct expectations *second = &pair->scenarios[1]->expect;
    for (uint32_t i = 0; i < second->count; i++)
        for (uint32_t j = 0; j < first->count; j++)
            if (same_expectation(&second->items[i], &first->items[j]))
                pair->partners[missed_bit(i)] |= UINT64_C(1) << missed_bit(j);
}

/* Rates the change in one harm with a sign test: without a real change, each scenario would be
 * worse on equally many seeds. Weak evidence of a rise, such as a new harm in a single run,
 * normally gives UNSURE. For an excess of something normal (HARM_EXCESS) it gives SAME, because any
 * cluster has such a harm now and then by chance. */
static enum rating sign_test_verdict(const struct harm_change *change, uint32_t row,
                                     bool same_seeds, uint32_t look)
{
    const uint64_t *against = change->against;
    double tail = same_seeds ? tail_at_look(TAIL_SAME_SEEDS, look) : TAIL_OTHER_SEEDS;
    if (sign_test_rejects(against[0], against[1], tail))
        return RATING_WORSE;
    if (sign_test_rejects(against[1], against[0], tail))
        return RATING_BETTER;
    if (!same_seeds || (row != ROW_MISSED && harm_at(row)->kind == HARM_EXCESS))
        return RATING_SAME;
    bool is_new = change->runs[0] == 0 && against[1] > 0;
    return is_new || sign_test_rejects(against[0], against[1], TAIL_DOUBT) ? RATING_UNSURE
                                                                           : RATING_SAME;
}

/* Rates one harm, allowing for the seeds on which the original scenario stopped too early to
 * compare. It rates the harm a second time, assuming that the changed scenario was worse on those
 * seeds. If that second rating is WORSE or UNSURE, the result is at best UNSURE. */
static enum rating rate_allowing_for_early_stops(const struct harm_change *change, uint32_t row,
                                                 bool same_seeds, uint32_t look)
{
    struct harm_change at_worst = *change;
    at_worst.against[1] += change->unseen;
    enum rating rating = sign_test_verdict(change, row, same_seeds, look);
    bool may_be_worse = rating_rank(sign_test_verdict(&at_worst, row, same_seeds, look)) <=
                        rating_rank(RATING_UNSURE);
    return may_be_worse ? rating_worst(rating, RATING_UNSURE) : rating;
}

struct harm_comparison harms_compare(const struct runs *runs, uint32_t before, uint32_t after,
                                     double tolerance)
{
    const struct side *first = &runs->sides[before];
    const struct side *second = &runs->sides[after];
    struct harm_comparison comparison = {.runs = runs, .sides = {before, after}};
    struct pair pair = {.scenarios = {first->plan, second->plan},
                        .tolerance = fmax(tolerance, AMOUNT_TOLERANCE),
                        .saved_amounts = first->compares_amounts};
    must(second->plan != NULL);
    if (first->plan) {
        pair.same_timeouts = longest_timeout_ns(first->plan) == longest_timeout_ns(second->plan);
        pair.stops_waiting =
            any_sends_without_acks(second->plan) && !any_sends_without_acks(first->plan);
        pair_identical_checks(&pair);
        pair.clients = match_clients_across_scenarios(first->plan, second->plan);
    }
    for (uint64_t job = 0; job < runs_reached(runs); job++) {
        if (!runs_has(runs, runs->first + job))
            continue;
        pair.accounts[0] = &first->facts[job].account;
        pair.accounts[1] = &second->facts[job].account;
        pair.undecided[0] = first->facts[job].verdict == VERDICT_UNDECIDED;
        pair.undecided[1] = second->facts[job].verdict == VERDICT_UNDECIDED;
        pair.stopped_early[0] = side_stopped_early(first, job);
        pair.stopped_early[1] = side_stopped_early(second, job);
        count_harms_of_seed(&comparison, &pair, ~first->lacks, runs->first + second->shift + job);
        if (first->plan)
            tally_ack_strength(&comparison, &pair, runs->first + second->shift + job);
        tally_lost_writes(&comparison, &pair);
        comparison.seeds++;
    }
    free(pair.clients);
    for (uint32_t row = 0; row < HARM_ROWS; row++) {
        struct harm_change *change = &comparison.rows[row];
        change->rating =
            rate_allowing_for_early_stops(change, row, first->shift == second->shift, runs->look);
        comparison.verdict = rating_worst(comparison.verdict, change->rating);
    }
    comparison.acks.rating = sign_test_verdict(&comparison.acks, HARM_data_lost,
                                               first->shift == second->shift, runs->look);
    if (first->plan &&
        sign_test_rejects(comparison.undecided.against[0], comparison.undecided.against[1],
                          first->shift == second->shift ? TAIL_SAME_SEEDS : TAIL_OTHER_SEEDS))
        comparison.undecided.rating = RATING_UNSURE;
    return comparison;
}

bool is_harm_made_worse(const struct harm_change *change, enum harm_id id, uint64_t seeds)
{
    enum { MANY_RUNS = 10 };
    uint64_t before = change->runs[0];
    uint64_t chance =
        before ? 1 + before / 4 : harm_at(id)->kind == HARM_EXCESS && seeds >= MANY_RUNS;
    if (change->rating == RATING_WORSE || change->rating == RATING_UNSURE)
        return change->runs[1] > (change->rating == RATING_WORSE ? 0 : before);
    return change->against[1] > change->against[0] + (id == HARM_safety ? 0 : chance);
}

uint32_t harms_added(const struct harm_comparison *comparison)
{
    uint32_t added = 0;
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        added |= (uint32_t)is_harm_made_worse(&comparison->rows[id], id, comparison->seeds) << id;
    return added;
}

bool keeps_data_offline(const struct harm_comparison *comparison, int side)
{
    const uint64_t *seeds = comparison->keeps_offline;
    return seeds[side] && (!comparison->lost[side].destroyed ||
                           sign_test_rejects(seeds[!side], seeds[side], TAIL_DOUBT));
}

/* ---- in words ---- */

struct subject harm_row_subject(uint32_t row)
{
    if (row >= ROW_MISSED)
        return (struct subject){.kind = row == ROW_MISSED ? SUBJECT_FAILED_CHECKS : SUBJECT_NONE};
    return subject_of_harm(NULL, row);
}

const char *harm_row_name(uint32_t row)
{
    return outcome_name(row);
}

const char *harm_row_title(uint32_t row)
{
    return row == ROW_MISSED ? "checks failed" : harm_at(row)->title;
}

bool has_harm_after_change(const struct harm_comparison *comparison)
{
    return comparison->harms[1] || comparison->rows[ROW_MISSED].runs[1];
}

uint32_t harms_row_by_seriousness(const struct harm_comparison *comparison, uint32_t place)
{
    uint32_t rows = (1U << HARM_ROWS) - 1;
    while (place-- > 0)
        harms_pop_most_serious(&rows, comparison->outweighed);
    return harms_pop_most_serious(&rows, comparison->outweighed);
}

bool harms_are_more_frequent(const struct harm_comparison *comparison)
{
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        if (sign_test_rejects(comparison->rows[id].runs[0], comparison->rows[id].runs[1],
                              TAIL_SAME_SEEDS))
            return true;
    return false;
}

uint32_t harms_headline_row(const struct harm_comparison *comparison)
{
    for (uint32_t place = 0; place < HARM_ROWS; place++) {
        uint32_t row = harms_row_by_seriousness(comparison, place);
        if (comparison->verdict == RATING_SAME
                ? comparison->rows[row].runs[1] > 0
                : comparison->rows[row].rating == comparison->verdict)
            return row;
    }
    return HARM_ROWS;
}

/* Returns the names of some of the changed scenario's checks. `checks` has one bit per check. */
static const char *check_names(const struct harm_comparison *comparison, uint64_t checks)
{
    const struct scenario *scenario = comparison->runs->sides[comparison->sides[1]].plan;
    struct strs names = {0};
    for (; checks; checks &= checks - 1)
        strs_add(&names, check_with_limits_text(&scenario->expect.items[__builtin_ctzll(checks)]));
    return strs_join(names, ", ");
}

/* Returns the names of the checks that the changed scenario fails in the run that the report gives
 * as an example. */
static const char *failed_check_names(const struct harm_comparison *comparison)
{
    const struct side *side = &comparison->runs->sides[comparison->sides[1]];
    uint64_t job = comparison->rows[ROW_MISSED].seed - side->shift - comparison->runs->first;
    const struct run_account *account = &side->facts[job].account;
    return check_names(comparison, account->missed & ~account->gone);
}

const char *describe_vanished_symptom(const struct harm_comparison *comparison)
{
    return IF(comparison->gone, "The symptom that the scenario checks for (%s) is gone in %s.",
              check_names(comparison, comparison->gone & -comparison->gone),
              format_runs_out_of_total(comparison->gone_runs, comparison->seeds));
}

/* Returns the metric that shows the harm in the run that the report gives as an example. */
static const char *metric_showing_harm(const struct harm_comparison *comparison, enum harm_id id)
{
    const struct side *side = &comparison->runs->sides[comparison->sides[1]];
    const struct harm_change *change = &comparison->rows[id];
    uint64_t job = change->seed - side->shift - comparison->runs->first;
    return id == HARM_term_churn && change->runs[1] && side->facts[job].account.partition_churn
               ? "partition.spurious"
               : harm_at(id)->metric;
}

/* Returns a clause such as "but 12 runs got worse" if the counts alone do not explain the rating.
 */
static const char *amounts_text(const struct harm_comparison *comparison, uint32_t row)
{
    const struct harm_change *change = &comparison->rows[row];
    int worse = change->rating != RATING_BETTER;
    if (change->rating == RATING_SAME ||
        change->runs[worse] >= change->runs[!worse] + change->against[worse] / 2 + 1)
        return "";
    return str("but %s got %s%s", str_counted(change->against[worse], "run"),
               worse ? "worse" : "better",
               IF(row != ROW_MISSED, " (see --metric %s)", metric_showing_harm(comparison, row)));
}

/* Completes "3 runs ..." for one side, 0 or 1. */
static const char *predicate_of(const struct harm_comparison *comparison, uint32_t row, int side)
{
    return row == ROW_MISSED ? "failed a check"
                             : harm_phrase_with_split(row, runs_failed_library(comparison->runs),
                                                      comparison->lost[side]);
}

const char *harm_change_text(const struct harm_comparison *comparison, uint32_t row,
                             const char *before)
{
    const struct harm_change *change = &comparison->rows[row];
    uint64_t a = change->runs[0], b = change->runs[1], seeds = comparison->seeds;
    /* Avoid the double negative "no run ended without a leader". */
    if (change->rating == RATING_BETTER && a && !b)
        return str("%s %s %s, and none did after the change", format_runs_out_of_total(a, seeds),
                   before, predicate_of(comparison, row, 0));
    const char *remark = row == ROW_MISSED ? IF(b, " (%s)", failed_check_names(comparison))
                                           : IF(b && !change->unexpected, " (expected)");
    const struct lost_writes *lost = comparison->lost;
    bool is_loss = row == HARM_data_lost;
    bool is_alike =
        !is_loss || lost_writes_are_all_offline(lost[0]) == lost_writes_are_all_offline(lost[1]);
    return JOIN(", ",
                str("%s %s%s", format_runs_out_of_total(b, seeds), predicate_of(comparison, row, 1),
                    remark),
                str("%s %s%s %s%s", a && a == b && is_alike ? "as did" : "compared with",
                    IF(a == seeds && a > 1, "all "), a ? str_count(a) : "none", before,
                    is_loss ? lost_writes_note(lost[0]) : ""),
                amounts_text(comparison, row));
}

cJSON *harm_change_to_json(const struct harm_comparison *comparison, uint32_t row)
{
    const struct harm_change *change = &comparison->rows[row];
    cJSON *object = row == ROW_MISSED ? cJSON_CreateObject()
                                      : tree_of_harm(row, change->runs[1] && !change->unexpected);
    return ADD_KEYS(object, KEY("verdict", rating_name(change->rating)),
                    KEY("a_runs", change->runs[0]), KEY("b_runs", change->runs[1]),
                    KEY("a_worse", change->against[0]), KEY("b_worse", change->against[1]),
                    KEY_IF(change->runs[1] || change->against[1], "seed", change->seed));
}
