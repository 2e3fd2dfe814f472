#include "sim/study/change/comparison.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

/* ---- what is asked ---- */

/* "failover[crash].detect_ms" of "failover[crash].total_ms" */
static const char *name_beside(const char *metric, const char *other)
{
    return str("%.*s.%s", (int)(strrchr(metric, '.') - metric), metric, other);
}

static bool has_phases(const struct metric_ref *ref)
{
    return ref->metric->kind == METRIC_EPISODE && strcmp(ref->metric->name, "total_ms") == 0;
}

static bool any_side_has_topics(const struct runs *runs)
{
    for (const struct side *side = runs->sides; side < runs->sides + runs->side_count; side++)
        if (side->plan && side->plan->layout.partition_count)
            return true;
    return false;
}

uint32_t compare_ask(struct runs *runs, const char *metric)
{
    uint32_t position = runs_ask(runs, metric);
    const struct metric_ref *ref = &runs->metrics[position].ref;
    runs_ask(runs, "leaders.disrupted");
    runs_ask(runs, "outage.total_ms");
    if (ref->metric->kind == METRIC_EPISODE)
        runs_ask(runs, name_beside(metric, "terms"));
    for (uint32_t i = 0; has_phases(ref) && i < PHASE_COUNT; i++)
        runs_ask(runs, name_beside(metric, str("%s_ms", phase_name(i))));
    runs_ask(runs, "elections.unnecessary");
    if (any_side_has_topics(runs))
        runs_ask(runs, "partition.spurious");
    return position;
}

/* Where a metric of the same episodes is, or UINT32_MAX. */
static uint32_t find_beside(const struct runs *runs, uint32_t metric, const char *other)
{
    for (uint32_t i = 0; i < runs->metric_count; i++)
        if (runs->metrics[i].group == runs->metrics[metric].group &&
            strcmp(runs->metrics[i].ref.metric->name, other) == 0)
            return i;
    return UINT32_MAX;
}

/* ---- pairs ---- */

/* Two times that never ended cannot be compared: both get the smaller lower bound. If the runs'
 * longest waits that did end differ, those are compared instead. */
static double value_at(const struct comparison *c, int which, uint32_t metric, uint64_t seed,
                       uint32_t row)
{
    const struct runs *runs = c->runs;
    if (c->of_common_clients && metric == c->metric)
        return runs->sides[c->sides[which]].facts[seed - runs->first].common_failed_share;
    const struct metric_ref *ref = &runs->metrics[metric].ref;
    double value = runs_value(runs, c->sides[which], metric, seed, row);
    const struct run_account *own = &runs->sides[c->sides[which]].facts[seed - runs->first].account;
    const struct run_account *other =
        &runs->sides[c->sides[!which]].facts[seed - runs->first].account;
    uint32_t unended = unended_in_both(own, other);
    unended &= unended ? harms_that_lengthen(ref->metric) : 0;
    if (!unended || isnan(value))
        return value;
    float least = (float)value_ms(LONG_WAIT_NS).number; /* shorter waits are not listed */
    float ended = fmaxf(own->amounts[HARM_client_outage].size, least);
    if (harms_have(unended, HARM_clients_unserved) &&
        ended != fmaxf(other->amounts[HARM_client_outage].size, least))
        return ended;
    return fmin(value, runs_value(runs, c->sides[!which], metric, seed, row));
}

static void add_values(struct comparison *c, int which, uint64_t seed)
{
    struct sample *sample = &c->samples[which];
    uint32_t rows = runs_rows(c->runs, c->sides[which], c->metric, seed);
    sample->items =
        make_room(sample->items, &sample->room, sample->count + rows, sizeof *sample->items);
    for (uint32_t row = 0; row < rows; row++) {
        double value = value_at(c, which, c->metric, seed, row);
        if (isnan(value))
            continue;
        sample->items[sample->count++] =
            (struct measured){value, (uint32_t)(seed - c->runs->first)};
        c->unended[which] += isinf(value) != 0;
    }
}

/* Unended under both is no change. */
static double change_of(double a, double b)
{
    return isinf(a) && isinf(b) ? 0 : b - a;
}

static void note_extreme(struct extreme *extreme, const struct extreme *one)
{
    if (extreme->seed == UINT64_MAX ||
        fabs(change_of(one->a, one->b)) > fabs(change_of(extreme->a, extreme->b)))
        *extreme = *one;
}

static void move(struct movers *movers, const struct comparison *c, uint64_t seed, uint32_t row)
{
    movers->pairs++;
    movers->sum += value_at(c, 1, c->metric, seed, row) - value_at(c, 0, c->metric, seed, row);
    for (uint32_t i = 0; c->has_phases && i < PHASE_COUNT; i++)
        movers->phases[i] +=
            value_at(c, 1, c->phases[i], seed, row) - value_at(c, 0, c->phases[i], seed, row);
    if (c->has_terms)
        movers->terms += value_at(c, 1, c->terms, seed, row) - value_at(c, 0, c->terms, seed, row);
}

enum phase most_moved_phase(const struct movers *movers)
{
    enum phase most = 0;
    for (enum phase phase = 1; phase < PHASE_COUNT; phase++)
        if (movers->phases[phase] * movers->sum > movers->phases[most] * movers->sum)
            most = phase;
    return most;
}

static void note_pair(struct comparison *c, uint64_t seed, uint32_t row, double gap)
{
    struct extreme one = {seed, value_at(c, 0, c->metric, seed, row),
                          value_at(c, 1, c->metric, seed, row)};
    if (gap != 0)
        note_extreme(gap < 0 ? &c->fell : &c->rose, &one);
    if (isinf(one.a) || isinf(one.b))
        return;
    move(&c->all, c, seed, row);
    if (gap != 0)
        move((gap > 0) == (c->worse == WORSE_LOWER) ? &c->gained : &c->lost, c, seed, row);
}

/* Episodes are pairs by their order within the seed. The mean change of these; NaN: no pair. */
static double pair_up(struct comparison *c, uint64_t seed)
{
    uint32_t a_rows = runs_rows(c->runs, c->sides[0], c->metric, seed);
    uint32_t b_rows = runs_rows(c->runs, c->sides[1], c->metric, seed);
    uint32_t rows = a_rows < b_rows ? a_rows : b_rows, pairs = 0;
    double sum = 0;
    c->unpaired += a_rows + b_rows - 2 * rows;
    for (uint32_t row = 0; row < rows; row++) {
        double a = value_at(c, 0, c->metric, seed, row), b = value_at(c, 1, c->metric, seed, row);
        if (isnan(a) || isnan(b)) {
            c->unpaired += isnan(a) && isnan(b) ? 0 : 1;
            continue;
        }
        sum += change_of(a, b);
        pairs++;
        note_pair(c, seed, row, change_of(a, b));
    }
    c->pairs += pairs;
    return pairs ? sum / pairs : (double)NAN;
}

static void count_rate(struct rate *rate, const uint64_t hits[2], const uint64_t count[2])
{
    for (int which = 0; which < 2; which++) {
        run_hits_add(&rate->sides[which], hits[which], count[which]);
        rate->only[which] += hits[which] * count[!which] > hits[!which] * count[which];
    }
}

static void count_run(struct rate *rate, bool a, bool b)
{
    count_rate(rate, (const uint64_t[]){a, b}, (const uint64_t[]){1, 1});
}

/* A side may lack the metric: it has no topics, or is a baseline that does not keep it. */
static void count_if_measured(struct comparison *c, enum rate_row row, uint32_t metric,
                              uint64_t seed)
{
    if (c->until_failover || metric == UINT32_MAX)
        return;
    double a = value_at(c, 0, metric, seed, 0), b = value_at(c, 1, metric, seed, 0);
    if (!isnan(a) && !isnan(b))
        count_run(&c->rates[row], a > 0, b > 0);
}

static void count_rates(struct comparison *c, uint64_t seed, uint64_t simulated_ns[2])
{
    const struct side *first = &c->runs->sides[c->sides[0]], *second = &c->runs->sides[c->sides[1]];
    uint64_t job = seed - c->runs->first;
    const struct run_facts *a = &first->facts[job], *b = &second->facts[job];
    for (int which = 0; which < 2; which++) {
        run_hits_add(&c->unplanned[which], (which ? b : a)->unplanned, 1);
        simulated_ns[which] += (which ? b : a)->simulated_ns;
    }
    if (!c->until_failover)
        count_run(&c->rates[RATE_DISRUPTED], value_at(c, 0, c->disrupted, seed, 0) > 0,
                  value_at(c, 1, c->disrupted, seed, 0) > 0);
    count_if_measured(c, RATE_SPURIOUS, c->spurious, seed);
    count_if_measured(c, RATE_UNNECESSARY, c->unnecessary, seed);
    count_run(&c->rates[RATE_BROKEN], a->broken, b->broken);
    /* An outage that a limit cut short might have ended. */
    bool is_known = !side_stopped_early(first, job) && !side_stopped_early(second, job);
    count_run(&c->rates[RATE_UNENDED], is_known && a->leaderless, is_known && b->leaderless);
    count_run(&c->rates[RATE_RISING], a->failed_terms >= RISING_TERMS,
              b->failed_terms >= RISING_TERMS);
    uint64_t several[2] = {0}, elected[2] = {0};
    for (int which = 0; c->has_terms && which < 2; which++)
        for (uint32_t row = 0; row < runs_rows(c->runs, c->sides[which], c->terms, seed); row++) {
            double terms = value_at(c, which, c->terms, seed, row);
            elected[which] += isfinite(terms) != 0;
            several[which] += isfinite(terms) && terms > 1;
        }
    count_rate(&c->rates[RATE_TERMS], several, elected);
}

/* ---- all of it ---- */

static void find_metrics(struct comparison *c)
{
    const struct metric_ref *ref = &c->runs->metrics[c->metric].ref;
    c->worse = ref->metric->worse;
    c->has_phases = has_phases(ref);
    c->has_terms = ref->metric->kind == METRIC_EPISODE;
    c->terms = find_beside(c->runs, c->metric, "terms");
    struct str_scope scope = str_scope_begin(); /* a study compares every pair of its rows */
    for (uint32_t i = 0; i < PHASE_COUNT; i++)
        c->phases[i] = find_beside(c->runs, c->metric, str("%s_ms", phase_name(i)));
    str_scope_end(scope);
    c->outages = c->spurious = c->unnecessary = UINT32_MAX;
    for (uint32_t i = 0; i < c->runs->metric_count; i++) {
        if (strcmp(c->runs->metrics[i].name, "leaders.disrupted") == 0)
            c->disrupted = i;
        else if (strcmp(c->runs->metrics[i].name, "partition.spurious") == 0)
            c->spurious = i;
        else if (strcmp(c->runs->metrics[i].name, "elections.unnecessary") == 0)
            c->unnecessary = i;
        else if (strcmp(c->runs->metrics[i].name, "outage.total_ms") == 0)
            c->outages = i;
    }
}

/* Fills a comparison that so far has only its runs, sides, metric and tolerance. */
static void collect_pairs(struct comparison *c)
{
    const struct runs *runs = c->runs;
    const struct side *a = &runs->sides[c->sides[0]], *b = &runs->sides[c->sides[1]];
    c->fell.seed = c->rose.seed = UINT64_MAX;
    c->until_failover = b->plan && b->plan->until_failover;
    c->of_common_clients = c->tolerance.of_failures && a->common_flows && b->common_flows;
    find_metrics(c);
    c->seed_gaps = allocate((size_t)runs_reached(runs) + 1, sizeof *c->seed_gaps);
    uint64_t simulated_ns[2] = {0};
    for (uint64_t seed = runs->first; seed < runs->first + runs_reached(runs); seed++) {
        if (!runs_has(runs, seed))
            continue;
        c->seeds++;
        add_values(c, 0, seed);
        add_values(c, 1, seed);
        count_rates(c, seed, simulated_ns);
        double gap = pair_up(c, seed);
        if (!isnan(gap))
            c->seed_gaps[c->seed_gap_count++] = gap;
    }
    for (int which = 0; which < 2; which++)
        c->simulated_days[which] = (double)simulated_ns[which] / (24.0 * 3600 * (double)NS_PER_S);
    sample_sort(&c->samples[0]);
    sample_sort(&c->samples[1]);
    compare_rates(c);
}

void compare_pairs(struct comparison *c, const struct runs *runs, uint32_t metric, uint32_t a,
                   uint32_t b)
{
    *c = (struct comparison){.runs = runs, .sides = {a, b}, .metric = metric};
    collect_pairs(c);
}

void compare_sides(struct comparison *c, const struct runs *runs, uint32_t metric,
                   const uint32_t sides[2], struct tolerance tolerance)
{
    *c = (struct comparison){
        .runs = runs, .sides = {sides[0], sides[1]}, .metric = metric, .tolerance = tolerance};
    collect_pairs(c);
    compare_changes(c);
}

bool compare_outages(struct comparison *outages, const struct comparison *comparison)
{
    const struct scenario *first = comparison->runs->sides[comparison->sides[0]].plan;
    const struct scenario *second = comparison->runs->sides[comparison->sides[1]].plan;
    if (comparison->outages == UINT32_MAX || comparison->outages == comparison->metric ||
        (first && second && first->duration_ns != second->duration_ns))
        return false;
    compare_pairs(outages, comparison->runs, comparison->outages, comparison->sides[0],
                  comparison->sides[1]);
    outages->tolerance = (struct tolerance){.share = comparison->tolerance.share,
                                            .least_share = comparison->tolerance.least_share,
                                            .rivals = comparison->tolerance.rivals};
    double episodes = (double)min_u64(comparison->samples[0].count, comparison->samples[1].count);
    outages->tolerance.least_ms = comparison->tolerance.least_outage_ms *
                                  fmax(1, episodes / (double)max_u64(comparison->seeds, 1));
    if (outages->pairs > 0)
        return true;
    compare_close(outages);
    return false;
}

bool compare_has_changed(const struct comparison *c)
{
    return c->unpaired || c->fell.seed != UINT64_MAX || c->rose.seed != UINT64_MAX;
}

void compare_close(struct comparison *c)
{
    free(c->samples[0].items);
    free(c->samples[1].items);
    free(c->seed_gaps);
    *c = (struct comparison){0};
}

const char *rating_name(enum rating rating)
{
    static const char *const names[] = {"same",   "better", "worse",  "mixed",
                                        "unsafe", "unsure", "differs"};
    return names[rating];
}

int rating_rank(enum rating rating)
{
    static const int ranks[] = {
        [RATING_WORSE] = 0,  [RATING_MIXED] = 1,   [RATING_UNSURE] = 2, [RATING_UNSAFE] = 3,
        [RATING_BETTER] = 4, [RATING_DIFFERS] = 5, [RATING_SAME] = 6};
    return ranks[rating];
}

enum rating rating_worst(enum rating one, enum rating other)
{
    return rating_rank(one) < rating_rank(other) ? one : other;
}

enum rating rating_of_move(const struct comparison *c, bool rises)
{
    if (c->worse == WORSE_NEITHER)
        return RATING_DIFFERS;
    return rises == (c->worse == WORSE_HIGHER) ? RATING_WORSE : RATING_BETTER;
}
