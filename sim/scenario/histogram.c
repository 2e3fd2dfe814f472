#include "sim/scenario/histogram.h"

#include <inttypes.h>
#include <string.h>

#include "sim/base/input.h"
#include "sim/base/map.h"
#include "sim/base/quantity.h"
#include "sim/scenario/measurement.h"

enum { FILE_SIZE_MAX = 16 << 20, BUCKETS_MAX = 1000 };

/* ---- choosing the histogram ---- */

/* Decides whether to use the file's only histogram when the etcd histogram `wanted` is missing.
 * Another etcd histogram is never accepted. Another system's histogram is accepted if its name
 * suggests the same subject, disk or network. */
static bool can_substitute(const struct bucket_sample *sample, const char *wanted)
{
    static const char *const of_disks[] = {"sync", "disk", "wal", "write", "append", "flush", NULL};
    static const char *const of_networks[] = {"rtt", "round_trip", "ping", "network", "peer", NULL};
    bool disk = strcmp(wanted, HISTOGRAM_FSYNC) == 0;
    if (!*sample->name)
        return !(disk && sample->to_peer);
    if (strncmp(sample->name, "etcd_", strlen("etcd_")) == 0)
        return false;
    for (const char *const *word = disk ? of_disks : of_networks; *word; word++)
        if (strstr(sample->name, *word))
            return true;
    return false;
}

/* Appends the distinct histogram names to `list`, and returns how many there are. */
static size_t list_histogram_names(const struct bucket_samples *samples, struct text *list)
{
    struct map seen = {0};
    for (size_t i = 0; i < samples->count; i++) {
        const char *name = samples->items[i].name;
        if (*map_put(&seen, name_hash(name), 0, i) == i)
            text_add(list, "%s%s", i ? ", " : "", *name ? name : "an unnamed histogram");
    }
    size_t count = seen.count;
    map_close(&seen);
    return count;
}

static void refuse_mismatched_histogram(const char *file, const struct bucket_sample *only,
                                        const struct histogram_name *name, struct error *error)
{
    if (*only->name)
        refuse(error, "%.120s: no histogram %s found, only %.100s%s", file,
               text_shown(name->text).text, only->name,
               name->allows_substitute ? "; to use it, write [FILE, NAME]" : "");
    else if (name->allows_substitute)
        refuse(error,
               "%.200s: expected disk latencies, but the label To shows that these are round-trip "
               "times",
               file);
    else
        refuse(
            error,
            "%.120s: the histogram has no name, because increase(), rate() and sum() drop it; use "
            "the raw /metrics output, or set the scenario's fsync or rtt to {\"histogram\": FILE}",
            file);
}

/* Returns the name of the histogram to use, as a borrowed pointer. Returns NULL and sets `error` if
 * none fits. */
static const char *choose_histogram(const char *file, const struct bucket_samples *samples,
                                    const struct histogram_name *name, struct error *error)
{
    for (size_t i = 0; name->text && i < samples->count; i++)
        if (strcmp(samples->items[i].name, name->text) == 0)
            return name->text;
    struct text known = {0};
    size_t names = list_histogram_names(samples, &known);
    const char *chosen = NULL;
    if (names == 0)
        refuse(error,
               "%.200s: no histogram found; expected lines such as NAME_bucket{le=\"0.001\"} 812",
               file);
    else if (names > 1 && name->text && !name->allows_substitute)
        refuse(error, "%.200s: no histogram %s found; the file has %.200s", file,
               text_shown(name->text).text, text_of(&known));
    else if (names > 1)
        refuse(error, "%.100s has %zu histograms; write [FILE, NAME], where NAME is one of %.250s",
               file, names, text_of(&known));
    else if (!name->text || (name->allows_substitute && can_substitute(samples->items, name->text)))
        chosen = samples->items->name;
    else
        refuse_mismatched_histogram(file, samples->items, name, error);
    text_close(&known);
    return chosen;
}

/* ---- reading its buckets ---- */

struct bucket {               /* bound_ns is first, for compare_numbers */
    uint64_t bound_ns, count; /* `count` is cumulative, in units of 1 / BUCKET_COUNT_ONE */
    size_t series;            /* number of series that have this bound */
};

struct histogram {
    const char *file, *name;
    struct bucket buckets[BUCKETS_MAX];
    size_t count;
    struct map by_bound; /* bound -> index in `buckets` */
    struct map seen;     /* the (series, bound) pairs read so far */
};

bool parse_bucket_bound(const char *text, uint64_t *ns)
{
    const char *end;
    struct decimal seconds;
    *ns = UINT64_MAX;
    return strcmp(text, "+Inf") == 0 || duration_parse(text, ns) ||
           (decimal_parse(text, &end, &seconds) && !*end && decimal_units(&seconds, NS_PER_S, ns) &&
            *ns <= NS_MAX);
}

/* Parses a count, which may have a fraction, into units of 1 / BUCKET_COUNT_ONE. */
bool parse_bucket_count(const char *text, uint64_t *count)
{
    const char *end;
    struct decimal number;
    return decimal_parse(text, &end, &number) && decimal_units(&number, BUCKET_COUNT_ONE, count);
}

/* Adds a Prometheus sample's count to the bucket with the same upper bound. If a series has a
 * metric name, it may repeat, once per cluster member, and the counts are summed. A series without
 * a name is the result of a Prometheus query such as rate(). One query returns each series once, so
 * a repeat means that the file mixes two queries, and is refused. */
static bool add_to_bucket(struct histogram *histogram, const struct bucket_sample *sample,
                          struct error *error)
{
    const char *file = histogram->file;
    uint64_t bound_ns, count;
    if (!parse_bucket_bound(sample->bound, &bound_ns) || !parse_bucket_count(sample->count, &count))
        return refuse(error, "%.200s: expected a sample count for %.100s{le=\"%.40s\"}", file,
                      sample->name, sample->bound);
    if (!*sample->name && (*map_put(&histogram->seen, sample->series, bound_ns, 0))++)
        return refuse(error, "%.200s: a series appears twice; save only one query per file", file);
    size_t i = *map_put(&histogram->by_bound, bound_ns, 0, histogram->count);
    if (i == BUCKETS_MAX)
        return refuse(error, "%.200s: expected at most %d buckets", file, BUCKETS_MAX);
    struct bucket *bucket = &histogram->buckets[i];
    histogram->count += i == histogram->count;
    bucket->bound_ns = bound_ns;
    bucket->count += count;
    bucket->series++;
    return bucket->count <= INT64_MAX || refuse(error, "%.200s: the counts are too large", file);
}

/* Checks that the buckets are complete and cumulative. They must already be sorted by bound. */
static bool check_buckets(const struct histogram *histogram, struct error *error)
{
    const char *file = histogram->file;
    const struct bucket *last = &histogram->buckets[histogram->count - 1];
    for (const struct bucket *bucket = histogram->buckets; bucket < last; bucket++)
        if (bucket->series != last->series)
            return refuse(error,
                          "%.200s: only some series have a bucket at %s, so they cannot be added "
                          "up; save one complete query per file",
                          file, duration_write(min_u64(bucket->bound_ns, NS_MAX)).text);
    if (last->count == 0)
        return refuse(error, "%.200s: the histogram %.100s has no samples", file, histogram->name);
    if (last->bound_ns != UINT64_MAX)
        return refuse(error, "%.200s: the bucket le=\"+Inf\" is missing; the file may be truncated",
                      file);
    for (const struct bucket *bucket = histogram->buckets; bucket < last; bucket++)
        if (bucket[1].count < bucket->count / 2)
            return refuse(error,
                          "%.200s: bucket counts must be cumulative, but they decrease after %s",
                          file, duration_write(bucket->bound_ns).text);
    return true;
}

/* Writes the buckets as a JSON object. If a cumulative count is slightly below the previous one, as
 * can happen with rates and sums, the larger count is kept, as in Prometheus. Counts are rounded to
 * whole numbers if there are at least 1,000 samples. */
static void write_buckets(const struct bucket *buckets, size_t count, struct text *text)
{
    enum { MANY = 1000 };
    uint64_t most = 0, whole = BUCKET_COUNT_ONE;
    bool many = buckets[count - 1].count >= MANY * whole;
    text_add(text, "{");
    for (size_t i = 0; i < count; i++) {
        most = buckets[i].count > most ? buckets[i].count : most;
        text_add(text, "%s\"%s\": %" PRIu64, i ? ", " : "",
                 buckets[i].bound_ns == UINT64_MAX ? "+Inf"
                                                   : duration_write(buckets[i].bound_ns).text,
                 (most + (many ? whole / 2 : 0)) / whole);
        if (!many && most % whole)
            text_add(text, ".%06" PRIu64, most % whole);
    }
    text_add(text, "}");
}

/* Sums and validates the buckets of the histogram `name`, and appends them to `written` as JSON. */
static bool read_buckets(const char *file, const struct bucket_samples *samples, const char *name,
                         struct text *written, struct error *error)
{
    struct histogram histogram = {.file = file, .name = name};
    bool ok = !*name || strstr(name, "_seconds") ||
              refuse(error, "%.200s: expected a histogram in seconds, got %.100s", file, name);
    for (size_t i = 0; ok && i < samples->count; i++)
        if (strcmp(samples->items[i].name, name) == 0)
            ok = add_to_bucket(&histogram, &samples->items[i], error);
    stable_sort(histogram.buckets, histogram.count, sizeof *histogram.buckets, compare_numbers);
    ok = ok && check_buckets(&histogram, error);
    if (ok)
        write_buckets(histogram.buckets, histogram.count, written);
    map_close(&histogram.by_bound);
    map_close(&histogram.seen);
    return ok;
}

bool metrics_read(const char *file, struct bucket_samples *samples, struct error *error)
{
    struct text text = {0};
    bool ok = input_read(file, FILE_SIZE_MAX, &text, error) &&
              buckets_parse(file, text_of(&text), samples, error);
    text_close(&text);
    return ok;
}

bool histogram_read(const char *file, const struct histogram_name *name, struct text *buckets,
                    struct error *error)
{
    struct bucket_samples samples = {0};
    bool ok = metrics_read(file, &samples, error);
    const char *chosen = ok ? choose_histogram(file, &samples, name, error) : NULL;
    ok = chosen && read_buckets(file, &samples, chosen, buckets, error);
    buckets_close(&samples);
    return ok;
}

/* ---- the scenario ---- */

/* Replaces "metrics.txt" or ["metrics.txt", "NAME"] with the file's buckets. `key`, such as
 * "fsync", selects the default histogram. */
static bool embed_histogram(struct json *json, cJSON *distribution, const char *key,
                            struct error *error)
{
    const struct reader reader = {.json = json, .error = error};
    cJSON *value = json_member(distribution, "histogram");
    must(value != NULL);
    const cJSON *file = cJSON_IsArray(value) ? value->child : value;
    const cJSON *metric = cJSON_IsArray(value) && file ? file->next : NULL;
    struct histogram_name name = {.allows_substitute = true};
    if (!cJSON_IsString(file) || (metric && (!cJSON_IsString(metric) || metric->next)))
        return refuse_got(&reader, value, "a file with metrics, or [file, metric]");
    if (metric)
        name = (struct histogram_name){.text = metric->valuestring};
    else if (key && strcmp(key, "fsync") == 0)
        name.text = HISTOGRAM_FSYNC;
    else if (key && strcmp(key, "rtt") == 0)
        name.text = HISTOGRAM_RTT;
    struct text buckets = {0};
    struct json inner = {0};
    struct error why;
    char *path = path_given(json, file);
    bool ok =
        histogram_read(path, &name, &buckets, &why) || refuse_value(&reader, value, "%s", why.text);
    if (ok) {
        bool written = json_open(&inner, "", text_of(&buckets), buckets.count, &why);
        must(written);
        struct json_mark mark = json->marks[value->valueint];
        measurement_attach_source(inner.root, cJSON_GetStringValue(file), "", "");
        cJSON_ReplaceItemInObjectCaseSensitive(distribution, "histogram", inner.root);
        json_adopt(json, inner.root, &mark);
        inner.root = NULL;
    }
    json_close(&inner);
    text_close(&buckets);
    deallocate(path);
    return ok;
}

/* Replaces each histogram's file name inside the JSON `value` with the buckets from that file. */
static bool embed_histograms_below(struct json *json, cJSON *value, const char *key,
                                   struct error *error)
{
    const cJSON *source = cJSON_IsObject(value) ? json_member(value, "histogram") : NULL;
    if (source && !source->next && source == value->child && !cJSON_IsObject(source))
        return embed_histogram(json, value, key, error);
    for (cJSON *child = value->child; child; child = child->next)
        if (!embed_histograms_below(json, child, child->string ? child->string : key, error))
            return false;
    return true;
}

bool histograms_embed(struct json *json, struct error *error)
{
    return embed_histograms_below(json, json->root, NULL, error);
}
