#include "sim/analysis/live/figures.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/observe/measure/partition_episode.h"

/* The cold start of a real cluster is not timed, so terms count once a leader has worked. */
static uint64_t count_terms(const struct run *run, bool only_won)
{
    const struct episode *episodes;
    const struct term_begun *terms;
    measures_episodes(run->measures, &episodes);
    uint32_t all = measures_terms(run->measures, &terms);
    uint64_t count = 0;
    for (uint32_t i = 0; i < all; i++)
        count += (episodes[0].outcome == OUTCOME_OPEN || terms[i].at_ns > episodes[0].end_ns) &&
                 (terms[i].leader || !only_won);
    return count;
}

static uint64_t elections(const struct run *run)
{
    return count_terms(run, true);
}

static uint64_t terms(const struct run *run)
{
    return count_terms(run, false);
}

const struct figure *figure_at(size_t index)
{
    static const struct figure figures[] = {
        {"failover.elected_ms", "until elected", FIGURE_WHOLE, false, NULL},
        {"failover.detect_ms", "detect", FIGURE_PHASE, false, NULL},
        {"failover.prevote_ms", "prevote", FIGURE_PHASE, false, NULL},
        {"failover.vote_ms", "vote", FIGURE_PHASE, false, NULL},
        {"failover.commit_ms", "then commit", FIGURE_TIME, true, NULL},
        {"failover.split_votes", "split votes", FIGURE_COUNT, false, NULL},
        {"partition.total_ms", "new partition leader", FIGURE_WHOLE, false, NULL},
        {"partition.detect_ms", "detect", FIGURE_PHASE, false, NULL},
        {"partition.elect_ms", "elect", FIGURE_PHASE, false, NULL},
        {"elections", "elections a run", FIGURE_COUNT, false, elections},
        {"terms", "terms a run", FIGURE_COUNT, false, terms},
        {"outage.total_ms", "outages of a run", FIGURE_TIME, false, NULL},
        {"client.outage_ms", "client's longest wait", FIGURE_TIME, false, NULL},
        {"produce.stall_ms", "producer's stall", FIGURE_TIME, false, NULL},
        {"snapshots.delivery_ms", "snapshot restored", FIGURE_TIME, false, NULL},
        {"snapshots.sent", "snapshots a run", FIGURE_COUNT, false, NULL},
    };
    _Static_assert(countof(figures) == FIGURES, "FIGURES counts the rows");
    must(index < FIGURES);
    return &figures[index];
}

/* ---- samples: for each figure a count, and so many numbers ---- */

static void pack_samples(const struct figure *figure, struct samples samples, struct bytes *packed)
{
    /* A phase or count of an outage that did not end is not known to be long. */
    uint64_t count = (uint64_t)samples.count + (figure->kind == FIGURE_WHOLE ? samples.unended : 0);
    bytes_add(packed, &count, sizeof count);
    for (uint64_t i = 0; i < count; i++)
        bytes_add(packed, &(double){i < samples.count ? samples.items[i] : INFINITY},
                  sizeof(double));
}

/* Partitions that lose a broker together are not independent, so they give one sample: that of the
 * slowest. A controlled shutdown moves them one after the other, within a second. */
static void pack_partitions(const struct run *run, const struct figure *figure,
                            const struct metric_ref *ref, struct bytes *packed)
{
    const struct partition_episode *episodes, *first = NULL;
    uint32_t all = measures_partitions(run->measures, &episodes), count = 0;
    double *longest = allocate(all + 1u, sizeof *longest);
    for (const struct partition_episode *episode = episodes; all-- > 0; episode++) {
        bool unended;
        struct value value = partition_value(ref, episode, &unended);
        if (!partition_counts(ref, episode) ||
            !(value.known || (unended && figure->kind == FIGURE_WHOLE)))
            continue;
        if (!first || episode->lost != first->lost ||
            episode->begin_ns > first->begin_ns + NS_PER_S) {
            first = episode;
            count++;
        }
        longest[count - 1] = fmax(longest[count - 1], value.known ? value.number : INFINITY);
    }
    pack_samples(figure, (struct samples){.count = count, .items = longest}, packed);
    free(longest);
}

static void pack_metric(const struct run *run, const struct figure *figure, struct bytes *packed)
{
    struct metric_ref ref;
    bool known = metric_resolve(figure->name, &ref, NULL);
    must(known);
    if (ref.metric->kind == METRIC_PARTITION)
        pack_partitions(run, figure, &ref, packed);
    else
        pack_samples(figure, measure_samples(run->measures, &ref, 0), packed);
}

void figures_pack(const struct run *run, struct bytes *packed)
{
    for (size_t i = 0; i < FIGURES; i++) {
        const struct figure *figure = figure_at(i);
        if (!figure->count) {
            pack_metric(run, figure, packed);
            continue;
        }
        bytes_add(packed, &(uint64_t){1}, sizeof(uint64_t));
        bytes_add(packed, &(double){(double)figure->count(run)}, sizeof(double));
    }
}

void figures_unpack(const unsigned char *packed, struct figure_samples *samples)
{
    for (struct figure_samples *to = samples; to < samples + FIGURES; to++) {
        uint64_t count;
        memcpy(&count, packed, sizeof count);
        to->items = make_room(to->items, &to->room, to->count + (size_t)count + 1, sizeof(double));
        memcpy(to->items + to->count, packed + sizeof count, (size_t)count * sizeof(double));
        to->count += (size_t)count;
        packed += sizeof count + count * sizeof(double);
    }
}

/* ---- statistics ---- */

struct figure_value figure_quantile(const struct figure_samples *samples, uint64_t percent)
{
    struct figure_value quantile = {samples->items[quantile_rank(samples->count, percent, 100) - 1],
                                    {NAN, NAN}};
    uint64_t low, high;
    if (quantile_interval(samples->count, percent, 100, &low, &high))
        quantile.interval = (struct confidence){samples->items[low - 1], samples->items[high - 1]};
    return quantile;
}

struct figure_value figure_mean(const struct figure_samples *samples)
{
    double count = (double)samples->count, sum = 0, squares = 0;
    for (size_t i = 0; i < samples->count; i++)
        sum += samples->items[i];
    struct figure_value mean = {sum / count, {NAN, NAN}};
    for (size_t i = 0; i < samples->count; i++)
        squares += (samples->items[i] - mean.value) * (samples->items[i] - mean.value);
    if (!(squares > 0)) /* equal samples show no spread, but rule none out */
        return mean;
    double half = student_t(samples->count - 1) * sqrt(squares / (count - 1) / count);
    mean.interval = (struct confidence){fmax(mean.value - half, 0), mean.value + half};
    return mean;
}

/* How far the curve of `a` rises above that of `b`, if `b` is moved to the left by the slack. */
static double lead_of(const struct figure_samples *a, const struct figure_samples *b, double slack)
{
    double most = 0;
    for (size_t i = 0, below = 0; i < a->count; i++) {
        while (below < b->count && b->items[below] <= a->items[i] + slack)
            below++;
        most = fmax(most, (double)(i + 1) / (double)a->count - (double)below / (double)b->count);
    }
    return most;
}

struct distance figure_distance(const struct figure_samples *a, const struct figure_samples *b,
                                double slack)
{
    const double one_percent = 1.6276; /* sqrt(-ln(0.01 / 2) / 2) */
    double critical = one_percent * sqrt(1 / (double)a->count + 1 / (double)b->count);
    return (struct distance){.ks = fmax(lead_of(a, b, 0), lead_of(b, a, 0)),
                             .critical = critical,
                             .differs =
                                 fmax(lead_of(a, b, slack), lead_of(b, a, slack)) > critical};
}
