#include "sim/scenario/leader_changes.h"

#include <stdio.h>
#include <string.h>

#include "sim/base/map.h"
#include "sim/base/quantity.h"
#include "sim/logs/stamp.h"
#include "sim/scenario/histogram.h"

/* If a scrape has no timestamp, the time of Go's last garbage collection is used instead. That
 * estimate can be two minutes early, so it is used only if the uptime is at least this long. */
#define COLLECTED_MIN_NS (600 * NS_PER_S)
/* Compare two scrapes only if they are at least this far apart; closer ones may come from different
 * members. */
#define SCRAPES_MIN_NS (60 * NS_PER_S)

enum etcd_metric { CHANGES, SYNCS, STARTED, COLLECTED, DATE, METRIC_COUNT };

static const struct {
    const char *name;
    uint64_t unit;
} etcd_metrics[METRIC_COUNT] = {
    [CHANGES] = {"etcd_server_leader_changes_seen_total", 1},
    [SYNCS] = {HISTOGRAM_FSYNC, 1},
    [STARTED] = {"process_start_time_seconds", NS_PER_S},
    [COLLECTED] = {"go_memstats_last_gc_time_seconds", NS_PER_S},
    [DATE] = {SAMPLE_DATE, NS_PER_S},
};

/* Holds what one member reported at one time. A missing value is 0. */
struct scrape {
    uint64_t series, at_ns;
    uint64_t values[METRIC_COUNT];
};

/* Groups the samples of a file by scrape. A file may hold several /metrics pages in a row, so the
 * n-th sample of each metric and series is assigned to the n-th scrape. */
struct scrapes {
    struct scrape *items;
    size_t count, room;
    struct map seen;      /* (series, metric) -> samples seen so far */
    struct map positions; /* (series, scrape number) -> index in `items` */
};

/* Parses a decimal number and multiplies it by `unit`. Returns 0 for invalid text. */
static uint64_t parse_scaled(const char *text, uint64_t unit)
{
    const char *end;
    struct decimal number;
    uint64_t units;
    return decimal_parse(text, &end, &number) && decimal_units(&number, unit, &units) ? units : 0;
}

/* Parses an HTTP date such as "Sat, 26 Dec 2026 12:50:40 GMT". Returns 0 for invalid text. */
static uint64_t http_date_ns(const char *text)
{
    static const char months[] = "JanFebMarAprMayJunJulAugSepOctNovDec";
    char day[3], month[4], year[5], time[9], iso[48];
    struct stamp stamp;
    if (sscanf(text, "%*s %2s %3s %4s %8s", day, month, year, time) != 4 || !strstr(months, month))
        return 0;
    snprintf(iso, sizeof iso, "%s-%02d-%s %s", year, (int)(strstr(months, month) - months) / 3 + 1,
             day, time);
    return stamp_parse_user_time(iso, &stamp) ? stamp.at_ns : 0;
}

/* Stores the sample in its scrape, which is created if needed. Ignores metrics that are not in
 * `etcd_metrics`, and histogram buckets other than "+Inf". */
static void add_sample_to_scrape(struct scrapes *scrapes, const struct bucket_sample *sample)
{
    enum etcd_metric metric = 0;
    while (metric < METRIC_COUNT && strcmp(sample->name, etcd_metrics[metric].name) != 0)
        metric++;
    if (metric == METRIC_COUNT || (sample->bound && strcmp(sample->bound, "+Inf") != 0))
        return;
    uint64_t n = (*map_put(&scrapes->seen, sample->series, metric, 0))++;
    size_t i = *map_put(&scrapes->positions, sample->series, n, scrapes->count);
    if (i == scrapes->count) {
        scrapes->items = make_room(scrapes->items, &scrapes->room, i + 1, sizeof *scrapes->items);
        scrapes->items[scrapes->count++] = (struct scrape){.series = sample->series};
    }
    scrapes->items[i].values[metric] = metric == DATE
                                           ? http_date_ns(sample->count)
                                           : parse_scaled(sample->count, etcd_metrics[metric].unit);
    if (metric == CHANGES)
        scrapes->items[i].at_ns = sample->at_ns;
}

/* Zeroes the metrics that appear on only some of the file's /metrics pages, because it is unknown
 * which scrape they belong to. A scrape without a timestamp gets its page's date. */
static void normalise_scrape(struct scrapes *scrapes, struct scrape *scrape)
{
    uint64_t pages = *map_put(&scrapes->seen, scrape->series, CHANGES, 0);
    for (enum etcd_metric metric = 0; metric < METRIC_COUNT; metric++)
        if (*map_put(&scrapes->seen, scrape->series, metric, 0) != pages)
            scrape->values[metric] = 0;
    if (!scrape->at_ns)
        scrape->at_ns = scrape->values[DATE];
}

static uint64_t increase_or_zero(uint64_t from, uint64_t to)
{
    return to > from ? to - from : 0;
}

/* Returns the leader changes since the etcd process started. Subtracts one, because etcd counts its
 * first leader as a change. */
static struct leader_changes changes_since_start(const struct scrape *scrape)
{
    const uint64_t *values = scrape->values;
    uint64_t up_ns =
        increase_or_zero(values[STARTED], scrape->at_ns ? scrape->at_ns : values[COLLECTED]);
    bool known = values[STARTED] && up_ns >= (scrape->at_ns ? NS_PER_S : COLLECTED_MIN_NS);
    return (struct leader_changes){increase_or_zero(1, values[CHANGES]), known ? up_ns : 0,
                                   values[SYNCS]};
}

/* Returns the leader changes up to the scrape `last`. Normally counts from the process's start.
 * Counts from the scrape `first` only if the uptime is unknown and the scrapes are comparable: both
 * are dated, they are far enough apart, and no restart reset a counter. */
static struct leader_changes changes_between(const struct scrape *first, const struct scrape *last)
{
    struct leader_changes all = changes_since_start(last);
    uint64_t over_ns = increase_or_zero(first->at_ns, last->at_ns);
    if (all.over_ns || !first->at_ns || over_ns < SCRAPES_MIN_NS ||
        last->values[CHANGES] < first->values[CHANGES] ||
        last->values[SYNCS] < first->values[SYNCS])
        return all;
    return (struct leader_changes){all.count - changes_since_start(first).count, over_ns,
                                   last->values[SYNCS] - first->values[SYNCS]};
}

/* Returns true if `a` is the better observation. A nonzero count over a known period ranks first;
 * ties go to the larger count, then to the longer period. */
static bool is_more_informative(const struct leader_changes *a, const struct leader_changes *b)
{
    bool a_has_rate = a->count && a->over_ns, b_has_rate = b->count && b->over_ns;
    if (a_has_rate != b_has_rate)
        return a_has_rate;
    return a->count != b->count ? a->count > b->count : a->over_ns > b->over_ns;
}

bool leader_changes_read(const char *file, struct leader_changes *changes, struct error *error)
{
    struct bucket_samples samples = {0};
    struct scrapes scrapes = {0};
    bool ok = metrics_read(file, &samples, error);
    for (size_t i = 0; ok && i < samples.count; i++)
        add_sample_to_scrape(&scrapes, &samples.items[i]);
    for (size_t i = 0; ok && i < samples.plain_count; i++)
        add_sample_to_scrape(&scrapes, &samples.plain[i]);
    *changes = (struct leader_changes){0};
    for (size_t i = 0; i < scrapes.count; i++) {
        struct scrape *scrape = &scrapes.items[i];
        normalise_scrape(&scrapes, scrape);
        size_t first = *map_put(&scrapes.positions, scrape->series, 0, i);
        struct leader_changes one = changes_between(&scrapes.items[first], scrape);
        if (is_more_informative(&one, changes))
            *changes = one;
    }
    changes->over_ns = min_u64(changes->over_ns, NS_MAX) / NS_PER_S * NS_PER_S;
    changes->count = min_u64(changes->count, UINT32_MAX);
    deallocate(scrapes.items);
    map_close(&scrapes.seen);
    map_close(&scrapes.positions);
    buckets_close(&samples);
    return ok;
}
