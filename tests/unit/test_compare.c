#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/study/change/change.h"
#include "sim/study/change/ranking.h"
#include "tests/unit/unit.h"

/* ---- intervals of changes ---- */

/* Uniform in (0, 1). */
static double uniform(uint64_t set, uint64_t purpose, uint64_t n)
{
    return ((double)(chance_draw(chance_draw(set, purpose), n) >> 11) + 0.5) * 0x1p-53;
}

/* A is uniform on [0, 1000]; B is A in most clusters, and in every tenth one 200 less. */
static void draw_pair(uint64_t set, uint32_t cluster, double pair[2])
{
    pair[0] = 1000 * uniform(set, 1, cluster);
    pair[1] = pair[0] + 10 * uniform(set, 3, cluster);
    if (uniform(set, 2, cluster) < 0.1)
        pair[1] -= 200;
}

static void open_samples(struct sample samples[2], uint64_t set, uint32_t clusters)
{
    for (int which = 0; which < 2; which++)
        samples[which] = (struct sample){.items = allocate(clusters, sizeof(struct measured)),
                                         .count = clusters};
    for (uint32_t cluster = 0; cluster < clusters; cluster++) {
        double pair[2];
        draw_pair(set, cluster, pair);
        for (int which = 0; which < 2; which++)
            samples[which].items[cluster] = (struct measured){pair[which], cluster};
    }
    sample_sort(&samples[0]);
    sample_sort(&samples[1]);
}

static void close_samples(struct sample samples[2])
{
    free(samples[0].items);
    free(samples[1].items);
}

TEST(an_interval_of_a_change_holds_it_in_95_of_100_samples)
{
    enum { SETS = 150, CLUSTERS = 400, MANY = 400000 };
    struct quantile_gap gaps[] = {{.share = 50, .of = 100}, {.share = 90, .of = 100}};
    struct sample samples[2];
    double truth[countof(gaps)];
    int missed[countof(gaps)] = {0}, missed_apart = 0;
    open_samples(samples, 12345, MANY);
    for (size_t i = 0; i < countof(gaps); i++)
        truth[i] = sample_quantile(&samples[1], gaps[i].share, 100) -
                   sample_quantile(&samples[0], gaps[i].share, 100);
    close_samples(samples);
    for (uint64_t set = 0; set < SETS; set++) {
        open_samples(samples, set, CLUSTERS);
        bootstrap_gaps(samples, CLUSTERS, gaps, countof(gaps), NULL);
        for (size_t i = 0; i < countof(gaps); i++) {
            ck_assert(gaps[i].bounded);
            missed[i] += truth[i] < gaps[i].paired.low || truth[i] > gaps[i].paired.high;
            ck_assert(gaps[i].strict.low <= gaps[i].paired.low);
            ck_assert(gaps[i].strict.high >= gaps[i].paired.high);
        }
        missed_apart += truth[0] < gaps[0].apart.low || truth[0] > gaps[0].apart.high;
        close_samples(samples);
    }
    /* 5 % of 150 is 7.5; 15 or more would be a chance of 1 in 100. */
    ck_assert_int_lt(missed[0], 15);
    ck_assert_int_lt(missed[1], 15);
    ck_assert_int_lt(missed_apart, 8);
}

TEST(kept_draws_change_no_interval)
{
    enum { CLUSTERS = 100 };
    struct memo memo = {0};
    struct sample samples[2];
    open_samples(samples, 7, CLUSTERS);
    for (int round = 0; round < 5; round++) {
        struct quantile_gap gaps[] = {{.share = 50, .of = 100}, {.share = 50, .of = 100}};
        if (round == 2) /* only the first sample is still known */
            for (uint32_t i = 0; i < CLUSTERS; i++)
                samples[1].items[i].value *= 2;
        if (round == 3)
            gaps[0].share = gaps[1].share = 90;
        if (round == 4) /* the same values, paired differently */
            for (uint32_t i = 0; i < CLUSTERS; i++)
                samples[1].items[i].cluster = (samples[1].items[i].cluster + 1) % CLUSTERS;
        bootstrap_gaps(samples, CLUSTERS, &gaps[0], 1, NULL);
        bootstrap_gaps(samples, CLUSTERS, &gaps[1], 1, &memo);
        ck_assert(gaps[0].bounded && gaps[1].bounded);
        ck_assert_mem_eq(&gaps[0].paired, &gaps[1].paired, sizeof gaps[0].paired);
        ck_assert_mem_eq(&gaps[0].apart, &gaps[1].apart, sizeof gaps[0].apart);
    }
    ck_assert_uint_eq(memo.offsets.count, 6);
    memo_close(&memo);
    close_samples(samples);
}

TEST(too_few_samples_have_no_interval)
{
    static const struct {
        uint32_t clusters;
        uint64_t share;
        bool bounded;
    } cases[] = {{19, 50, false}, {20, 50, true},   {35, 90, false},
                 {36, 90, true},  {367, 99, false}, {368, 99, true}};
    for (size_t i = 0; i < countof(cases); i++) {
        struct quantile_gap gap = {.share = cases[i].share, .of = 100};
        struct sample samples[2];
        open_samples(samples, i, cases[i].clusters);
        bootstrap_gaps(samples, cases[i].clusters, &gap, 1, NULL);
        ck_assert_msg(gap.bounded == cases[i].bounded, "case %zu", i);
        close_samples(samples);
    }
}

TEST(what_has_no_end_in_the_interval_has_no_interval)
{
    struct quantile_gap gaps[] = {{.share = 50, .of = 100}, {.share = 90, .of = 100}};
    struct sample samples[2];
    open_samples(samples, 5, 200);
    for (int which = 0; which < 2; which++)
        for (uint32_t i = 170; i < 200; i++)
            samples[which].items[i].value = INFINITY;
    bootstrap_gaps(samples, 200, gaps, 2, NULL);
    ck_assert(gaps[0].bounded);
    ck_assert(!gaps[1].bounded);
    close_samples(samples);
}

/* ---- runs made by hand ---- */

enum { ROWS_MAX = 3 };

/* One seed: the totals of its episodes under A and B, 0 ends; terms of each, 0 meaning 1. */
struct seed_values {
    double a[ROWS_MAX], b[ROWS_MAX];
    int a_terms, b_terms;
    bool a_broken, b_broken;
};

static void put(struct runs *runs, uint32_t side, uint64_t seed, const double *totals, int terms)
{
    for (uint32_t metric = 0; metric < runs->metric_count; metric++) {
        struct values_by_seed *values = &runs->sides[side].values[metric];
        const char *name = runs->metrics[metric].ref.metric->name;
        bool of_run = runs->metrics[metric].group != 0; /* nobody was disrupted */
        size_t at = values->starts[seed];
        for (int row = 0; row < ROWS_MAX && (of_run ? row == 0 : totals[row] != 0); row++, at++)
            if (strcmp(name, "terms") == 0)
                values->items[at] = isfinite(totals[row]) ? (terms ? terms : 1) : totals[row];
            else if (metric == 0 || strcmp(name, "detect_ms") == 0)
                values->items[at] = totals[row];
        values->starts[seed + 1] = at;
    }
}

/* Values of seed n are seeds[n % count], plus n % 97 so that they differ. */
static struct runs *make(const struct seed_values *seeds, size_t count, uint64_t all)
{
    struct runs *runs = runs_new(0, all - 1);
    compare_ask(runs, "failover[crash].total_ms");
    runs_add_side(runs, NULL);
    runs_add_side(runs, NULL);
    runs_prepare(runs);
    runs->done = all;
    for (uint32_t side = 0; side < 2; side++) {
        for (uint32_t metric = 0; metric < runs->metric_count; metric++)
            runs->sides[side].values[metric] = (struct values_by_seed){
                allocate(all * ROWS_MAX, sizeof(double)), allocate(all + 1, sizeof(size_t))};
        for (uint64_t seed = 0; seed < all; seed++) {
            const struct seed_values *one = &seeds[seed % count];
            double totals[ROWS_MAX];
            for (int row = 0; row < ROWS_MAX; row++) {
                double total = side ? one->b[row] : one->a[row];
                totals[row] = total == 0 ? 0 : total + (double)(seed % 97);
            }
            runs->sides[side].facts[seed] =
                (struct run_facts){.done = true,
                                   .broken = side ? one->b_broken : one->a_broken,
                                   .leaderless = isinf(totals[0]) != 0,
                                   .simulated_ns = 3600 * NS_PER_S};
            put(runs, side, seed, totals, side ? one->b_terms : one->a_terms);
        }
    }
    return runs;
}

TEST(episodes_are_pairs_by_their_order_within_a_seed)
{
    static const struct seed_values seeds[] = {
        {.a = {100, 200}, .b = {110, 180}, .b_terms = 2}, /* changes by +10 and -20 */
        {.a = {100}, .b = {100, 300}},                    /* one has no partner */
        {.a = {100}, .b = {(double)INFINITY}},
    };
    struct comparison c;
    struct runs *runs = make(seeds, countof(seeds), 3);
    compare_sides(&c, runs, 0, (const uint32_t[2]){0, 1}, (struct tolerance){0});
    ck_assert_uint_eq(c.seeds, 3);
    ck_assert_uint_eq(c.pairs, 4);
    ck_assert_uint_eq(c.unpaired, 1);
    ck_assert_uint_eq(c.unended[0], 0);
    ck_assert_uint_eq(c.unended[1], 1);
    ck_assert_uint_eq(c.all.pairs, 3); /* those that ended under both */
    ck_assert_double_eq_tol(c.all.sum, -10, 1e-9);
    ck_assert_double_eq_tol(c.all.phases[PHASE_DETECT], -10, 1e-9);
    ck_assert_double_eq_tol(c.lost.sum, 10, 1e-9);
    ck_assert_double_eq_tol(c.gained.sum, -20, 1e-9);
    ck_assert(!c.changes[CHANGE_MEAN].b.known); /* an unended one has no mean */
    ck_assert_double_eq_tol(c.changes[CHANGE_SEED].gap.number, 0, 1e-9); /* of -5, 0, never */
    ck_assert_uint_eq(c.rates[RATE_TERMS].sides[1].hits, 2);
    ck_assert_uint_eq(c.rates[RATE_TERMS].sides[1].count, 4);
    ck_assert_uint_eq(c.rates[RATE_TERMS].only[1], 1); /* both are of one seed */
    ck_assert_uint_eq(c.rates[RATE_UNENDED].sides[1].hits, 1);
    ck_assert_uint_eq(c.fell.seed, 0);
    ck_assert_uint_eq(c.rose.seed, 2);
    compare_close(&c);
    runs_free(runs);
}

/* 400 seeds: of ten, so many are `other`, the rest `one`. */
static const struct {
    const char *name;
    struct seed_values one, other;
    int others;
    enum rating verdict;
    const char *sentence; /* its beginning */
} verdicts[] = {
    {"nothing changes",
     {.a = {500}, .b = {500}},
     {.a = {0}},
     0,
     RATING_SAME,
     "No change: every seed gives the same failover under A and B"},
    {"all are faster",
     {.a = {500}, .b = {480}},
     {.a = {0}},
     0,
     RATING_BETTER,
     "Better: failover p99 falls from 595 ms to 575 ms, and the median falls from 546 ms to "
     "526 ms."},
    {"all are slower",
     {.a = {500}, .b = {501}},
     {.a = {0}},
     0,
     RATING_WORSE,
     "Worse: failover p99 rises from 595 ms to 596 ms, and the median rises from 546 ms to "
     "547 ms."},
    {"the slow are faster, the usual slower",
     {.a = {500}, .b = {510}},
     {.a = {3000}, .b = {1000}},
     2,
     RATING_MIXED,
     "Mixed: failover p99 falls from 3.09 s to 1.09 s"},
    {"half change a little either way",
     {.a = {500}, .b = {510}},
     {.a = {510}, .b = {500}},
     5,
     RATING_SAME,
     "No change: median failover is about"},
    {"half change much either way, which may hide a change of the median",
     {.a = {500}, .b = {700}},
     {.a = {700}, .b = {500}},
     5,
     RATING_UNSURE,
     "Undecided: median failover is about"},
    {"safety weighs more than time",
     {.a = {500}, .b = {100}},
     {.a = {500}, .b = {100}, .b_broken = true},
     1,
     RATING_WORSE,
     "Worse: B violates a safety rule in 40 of 400 runs (0 under A)."},
    {"an unsafe setting is not better for being faster, nor for breaking less often",
     {.a = {500}, .b = {100}, .a_broken = true},
     {.a = {500}, .b = {100}, .a_broken = true, .b_broken = true},
     1,
     RATING_UNSAFE,
     "Undecided: B violates a safety rule in 40 of 400 runs (400 under A). Timings are not "
     "compared."},
    {"who is never elected weighs more than who is fast",
     {.a = {500}, .b = {100}},
     {.a = {500}, .b = {(double)INFINITY}},
     1,
     RATING_WORSE,
     "Worse: no leader is elected in 40 of 400 runs (0 under A)."},
};

TEST_EACH(a_verdict_is_what_an_operator_would_say, 0, countof(verdicts))
{
    struct comparison c;
    struct seed_values seeds[10];
    for (int i = 0; i < 10; i++)
        seeds[i] = i < verdicts[_i].others ? verdicts[_i].other : verdicts[_i].one;
    struct runs *runs = make(seeds, countof(seeds), 400);
    compare_sides(&c, runs, 0, (const uint32_t[2]){0, 1}, (struct tolerance){.title = "failover"});
    const char *sentence = change_sentence(
        &(struct change_verdict){.rating = c.verdict, .of_criteria = c.verdict, .deciding = &c},
        &c);
    ck_assert_msg(c.verdict == verdicts[_i].verdict, "%s: %s", verdicts[_i].name, sentence);
    ck_assert_msg(strncmp(sentence, verdicts[_i].sentence, strlen(verdicts[_i].sentence)) == 0,
                  "%s: %s", verdicts[_i].name, sentence);
    compare_close(&c);
    runs_free(runs);
}

/* In a few of 400 seeds, a fast failover takes 100 ms longer. No percentile moves. */
TEST(a_rise_of_the_mean_that_may_be_chance_neither_passes_nor_fails)
{
    enum { SEEDS = 400 };
    static const struct {
        int slower;
        enum rating verdict;
    } rows[] = {{4, RATING_SAME}, {9, RATING_UNSURE}, {20, RATING_WORSE}};
    for (size_t row = 0; row < countof(rows); row++) {
        struct comparison c;
        struct seed_values seeds[SEEDS];
        for (int i = 0; i < SEEDS; i++)
            seeds[i] = i < rows[row].slower ? (struct seed_values){.a = {100}, .b = {200}}
                                            : (struct seed_values){.a = {500}, .b = {500}};
        struct runs *runs = make(seeds, SEEDS, SEEDS);
        compare_sides(&c, runs, 0, (const uint32_t[2]){0, 1}, (struct tolerance){0});
        ck_assert_msg(c.verdict == rows[row].verdict, "%d slower seeds: verdict %d",
                      rows[row].slower, c.verdict);
        ck_assert(c.verdict != RATING_UNSURE || c.seeds_needed > SEEDS);
        compare_close(&c);
        runs_free(runs);
    }
}

TEST(pairs_find_what_samples_of_their_own_would_not)
{
    static const struct seed_values seeds[] = {{.a = {500}, .b = {501}}};
    struct comparison c;
    struct runs *runs = make(seeds, 1, 400);
    compare_sides(&c, runs, 0, (const uint32_t[2]){0, 1}, (struct tolerance){0});
    const struct change *median = &c.changes[CHANGE_P50], *mean = &c.changes[CHANGE_MEAN];
    ck_assert_double_eq_tol(median->paired.low, 1, 1e-9);
    ck_assert_double_eq_tol(median->paired.high, 1, 1e-9);
    ck_assert_double_lt(median->apart.low, -2);
    ck_assert_double_gt(median->apart.high, 4);
    ck_assert_double_gt(mean->paired.low, 0.999);
    ck_assert_double_lt(mean->apart.low, -2);
    compare_close(&c);
    runs_free(runs);
}

/* ---- several criteria ---- */

#define GAIN(ms)                                                                                   \
    {                                                                                              \
        RATING_BETTER, .gain_ms = (ms)                                                             \
    }
#define LOSS(ms)                                                                                   \
    {                                                                                              \
        RATING_WORSE, .loss_ms = (ms)                                                              \
    }
#define DOUBT(ms)                                                                                  \
    {                                                                                              \
        RATING_UNSURE, .loss_ms = (ms)                                                             \
    }
static const struct {
    const char *name;
    struct criterion_change moves[3]; /* the rest are SAME */
    struct ranked wanted;
} rankings[] = {
    {"nothing changes", {{.rating = RATING_SAME}}, {RATING_SAME, NO_METRIC_INDEX, NO_METRIC_INDEX}},
    {"the least criterion alone decides", {[2] = LOSS(100)}, {RATING_WORSE, 2, NO_METRIC_INDEX}},
    {"the first change decides", {GAIN(100), GAIN(9000)}, {RATING_BETTER, 0, NO_METRIC_INDEX}},
    {"a small loss is the price", {GAIN(23000), LOSS(26)}, {RATING_BETTER, 0, 1}},
    {"a loss of like size is mixed", {GAIN(400), LOSS(20), LOSS(100)}, {RATING_MIXED, 0, 2}},
    {"so is a much larger loss", {GAIN(100), LOSS(20000)}, {RATING_MIXED, 0, 1}},
    {"a mixed criterion has a loss",
     {GAIN(400), {RATING_MIXED, 300, 200, false}},
     {RATING_MIXED, 0, 1}},
    {"doubt alone is no pass", {[1] = DOUBT(50)}, {RATING_UNSURE, 1, NO_METRIC_INDEX}},
    {"a gain is undecided beside what seems a larger loss",
     {DOUBT(300), GAIN(200)},
     {RATING_UNSURE, 0, NO_METRIC_INDEX}},
    {"but not a smaller one", {DOUBT(100), GAIN(200)}, {RATING_BETTER, 1, NO_METRIC_INDEX}},
    {"and a loss beside what seems a larger gain",
     {{RATING_UNSURE, .gain_ms = 300}, LOSS(200)},
     {RATING_UNSURE, 0, NO_METRIC_INDEX}},
    {"doubt does not excuse a loss", {DOUBT(300), LOSS(200)}, {RATING_WORSE, 1, NO_METRIC_INDEX}},
    {"no gain makes up for a named metric",
     {GAIN(9000), {RATING_WORSE, .loss_ms = 1, .named = true}},
     {RATING_WORSE, 1, NO_METRIC_INDEX}},
    {"nor does its gain soften a loss",
     {{RATING_BETTER, .gain_ms = 2, .named = true}, LOSS(2400)},
     {RATING_WORSE, 1, NO_METRIC_INDEX}},
    {"unsafe runs have no better times",
     {GAIN(9000), {.rating = RATING_UNSAFE}},
     {RATING_UNSAFE, 1, NO_METRIC_INDEX}},
};

TEST_EACH(the_first_criterion_that_changed_decides, 0, countof(rankings))
{
    struct ranked got = combine_metric_ratings(rankings[_i].moves, 3);
    const struct ranked *wanted = &rankings[_i].wanted;
    ck_assert_msg(got.rating == wanted->rating && got.deciding == wanted->deciding &&
                      got.against == wanted->against,
                  "%s: %s by %d against %d", rankings[_i].name, rating_name(got.rating),
                  got.deciding, got.against);
}

/* ---- harms that advice adds ---- */

static const struct {
    const char *name;
    uint64_t seeds;
    struct harm_change change;
    enum harm_id id;
    bool added;
} additions[] = {
    {"lost data in one run", 20, {.runs = {0, 1}, .against = {0, 1}}, HARM_data_lost, true},
    {"churn in one run of many", 20, {.runs = {0, 1}, .against = {0, 1}}, HARM_term_churn, false},
    {"churn in one run of few", 3, {.runs = {0, 1}, .against = {0, 1}}, HARM_term_churn, true},
    {"one more of eight", 20, {.runs = {8, 9}, .against = {2, 3}}, HARM_data_lost, false},
    {"one more unsafe run", 20, {.runs = {8, 9}, .against = {2, 3}}, HARM_safety, true},
    {"twice as many", 20, {.runs = {8, 16}, .against = {0, 8}}, HARM_data_lost, true},
};

TEST_EACH(advice_adds_a_harm_that_is_new_or_clearly_more_frequent, 0, countof(additions))
{
    ck_assert_msg(is_harm_made_worse(&additions[_i].change, additions[_i].id,
                                     additions[_i].seeds) == additions[_i].added,
                  "%s", additions[_i].name);
}

/* ---- real runs ---- */

static const char plan_text[] =
    "{\"duration\": \"4s\", \"cluster\": {\"nodes\": 3}, \"timeline\": [{\"at\": \"2s\", \"do\": "
    "\"crash\", \"node\": \"leader\"}]}";

static uint64_t hash_of_runs(const char *text, struct memo *shared)
{
    struct scenario plan;
    struct error error;
    ck_assert(scenario_parse(&plan, "plan", text, strlen(text), &error));
    struct runs *runs = runs_new(1, 3);
    runs->shared = shared;
    runs_add_side(runs, &plan);
    runs_execute(runs, 1, "seeds");
    uint64_t hash = runs->sides[0].sweep.hash;
    runs_free(runs);
    scenario_close(&plan);
    return hash;
}

TEST(a_kept_run_stands_in_only_for_its_own_scenario)
{
    const char *const texts[] = {plan_text, "{\"duration\": \"3s\", \"cluster\": {\"nodes\": 5}}",
                                 plan_text};
    struct memo shared = {0};
    for (size_t i = 0; i < countof(texts); i++)
        ck_assert_uint_eq(hash_of_runs(texts[i], &shared), hash_of_runs(texts[i], NULL));
    ck_assert_uint_eq(shared.offsets.count, 6);
    memo_close(&shared);
}

TEST(runs_are_the_same_however_many_workers_there_are)
{
    enum { SEEDS = 40 };
    struct scenario plan;
    struct error error;
    uint64_t hash = 0;
    double sum = 0;
    ck_assert(scenario_parse(&plan, "plan", plan_text, sizeof plan_text - 1, &error));
    for (uint32_t jobs = 1; jobs <= 3; jobs++) {
        double here = 0;
        struct runs *runs = runs_new(5, 5 + SEEDS - 1);
        runs_add_side(runs, &plan);
        uint32_t metric = runs_ask(runs, "failover[crash].total_ms");
        uint32_t terms = runs_ask(runs, "term.last");
        runs_execute(runs, jobs, "seeds");
        ck_assert_uint_eq(runs->done, SEEDS);
        for (uint64_t seed = 5; seed < 5 + SEEDS; seed++) {
            ck_assert(runs_has(runs, seed));
            ck_assert_uint_eq(runs_rows(runs, 0, metric, seed), 1);
            ck_assert(runs_value(runs, 0, terms, seed, 0) >= 2);
            here += runs_value(runs, 0, metric, seed, 0) * (double)seed;
        }
        if (jobs == 1) {
            hash = runs->sides[0].sweep.hash;
            sum = here;
        }
        ck_assert_uint_eq(runs->sides[0].sweep.hash, hash);
        ck_assert(here == sum);
        runs_free(runs);
    }
    scenario_close(&plan);
}
