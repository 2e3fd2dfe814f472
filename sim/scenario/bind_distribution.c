#include <string.h>

#include "sim/scenario/bind.h"
#include "sim/scenario/histogram.h"
#include "sim/scenario/measurement.h"
#include "sim/scenario/samples.h"

enum { PARTS_MAX = 1000 };

#define EXAMPLE "; example: {\"uniform\": [\"1ms\", \"5ms\"]} or {\"normal\": [\"5ms\", \"1ms\"]}"

/* What a distribution is given by, after its name. */
enum shape { ONE_TIME, TWO_TIMES, TIME_AND_NUMBER, PARTS, SAMPLES, BUCKETS };

static const struct {
    const char *name;
    enum shape shape;
    const char *expected;
} laws[] = {
    [DISTRIBUTION_CONSTANT] = {"constant", ONE_TIME, ""},
    [DISTRIBUTION_UNIFORM] = {"uniform", TWO_TIMES, "[min, max], such as [\"1ms\", \"5ms\"]"},
    [DISTRIBUTION_NORMAL] = {"normal", TWO_TIMES, "[mean, sd], such as [\"5ms\", \"1ms\"]"},
    [DISTRIBUTION_LOGNORMAL] = {"lognormal", TIME_AND_NUMBER,
                                "[median, sigma], such as [\"5ms\", 0.5]"},
    [DISTRIBUTION_EXPONENTIAL] = {"exponential", ONE_TIME, ""},
    [DISTRIBUTION_PARETO] = {"pareto", TIME_AND_NUMBER, "[min, shape], such as [\"1ms\", 1.5]"},
    [DISTRIBUTION_MIXTURE] = {"mixture", PARTS, "[weight, distribution], such as [0.9, \"1ms\"]"},
    [DISTRIBUTION_EMPIRICAL] = {"empirical", SAMPLES, ""},
    [DISTRIBUTION_HISTOGRAM] = {"histogram", BUCKETS,
                                "{bound: count}, such as {\"1ms\": 90, \"2ms\": 100}"},
};

/* Reads without preparing, so that a round trip can be halved before. */
static bool read_law(struct reader *reader, const cJSON *value, struct distribution *law);

static bool read_pair(struct reader *reader, const cJSON *value, struct distribution *law)
{
    if (!cJSON_IsArray(value) || cJSON_GetArraySize(value) != 2)
        return refuse_got(reader, value, laws[law->kind].expected);
    const cJSON *second = value->child->next;
    bool ok = bind_duration(reader, value->child, &law->a);
    return should_continue(reader, ok) &&
           (laws[law->kind].shape == TWO_TIMES ? bind_duration : bind_factor)(reader, second,
                                                                              &law->b) &&
           ok;
}

static bool read_parts(struct reader *reader, const cJSON *value, struct distribution *law)
{
    uint32_t count, part = 0;
    if (!bind_list(reader, value, PARTS_MAX, &count))
        return false;
    law->parts = allocate(count, sizeof *law->parts);
    law->upto = allocate(count, sizeof *law->upto);
    law->count = count;
    for (const cJSON *pair = value->child; pair; pair = pair->next, part++) {
        if (!cJSON_IsArray(pair) || cJSON_GetArraySize(pair) != 2)
            return refuse_got(reader, pair, laws[law->kind].expected);
        if (!bind_factor(reader, pair->child, &law->upto[part]) ||
            !read_law(reader, pair->child->next, &law->parts[part]))
            return false;
    }
    return true;
}

/* Samples spread evenly over a bucket; those of the last, "+Inf", count as its lower bound. So does
 * Prometheus's histogram_quantile. */
static bool read_buckets(struct reader *reader, const cJSON *value, struct distribution *law)
{
    uint64_t low_ns = 0, high_ns, before = 0, upto;
    if (!cJSON_IsObject(value) || !value->child || cJSON_GetArraySize(value) > PARTS_MAX)
        return refuse_got(reader, value, laws[law->kind].expected);
    law->parts = allocate((size_t)cJSON_GetArraySize(value), sizeof *law->parts);
    law->upto = allocate((size_t)cJSON_GetArraySize(value), sizeof *law->upto);
    for (const cJSON *bucket = value->child; bucket; bucket = bucket->next) {
        if (!parse_bucket_bound(bucket->string, &high_ns) || (high_ns == UINT64_MAX && low_ns == 0))
            return refuse_key(
                reader, bucket,
                "expected a bucket bound such as \"1ms\" or \"0.001\" (seconds), got %s",
                text_shown(bucket->string).text);
        if (bucket != value->child && high_ns <= low_ns)
            return refuse_key(reader, bucket, "bucket bounds must be in increasing order");
        if (!json_number(bucket) || !parse_bucket_count(json_number(bucket), &upto))
            return refuse_got(reader, bucket, "a sample count");
        if (upto < before)
            return refuse_value(reader, bucket,
                                "bucket counts are cumulative, so this count must be at least %llu",
                                (unsigned long long)(before / BUCKET_COUNT_ONE));
        if (upto > before) {
            law->parts[law->count] = high_ns == UINT64_MAX
                                         ? (struct distribution){.a = low_ns}
                                         : (struct distribution){.kind = DISTRIBUTION_UNIFORM,
                                                                 .a = low_ns,
                                                                 .b = high_ns};
            law->upto[law->count++] = upto - before;
        }
        low_ns = high_ns;
        before = upto;
    }
    return law->count > 0 || refuse_value(reader, value, "expected a count above 0");
}

/* ---- all of them ---- */

static bool read_shape(struct reader *reader, const cJSON *value, struct distribution *law)
{
    switch (laws[law->kind].shape) {
    case ONE_TIME:
        return bind_duration(reader, value, &law->a);
    case TWO_TIMES:
    case TIME_AND_NUMBER:
        return read_pair(reader, value, law);
    case PARTS:
        return read_parts(reader, value, law);
    case SAMPLES:
        return bind_samples(reader, value, law);
    case BUCKETS:
        return read_buckets(reader, value, law);
    }
    must(laws[law->kind].shape <= BUCKETS);
    return false;
}

static bool read_constant(struct reader *reader, const cJSON *value, struct distribution *law)
{
    if (means_duration(value))
        return bind_duration(reader, value, &law->a);
    return refuse_got(reader, value, field_kind_info(FIELD_DISTRIBUTION)->expected);
}

static bool read_law(struct reader *reader, const cJSON *value, struct distribution *law)
{
    must(law->parts == NULL && law->samples == NULL);
    if (!cJSON_IsObject(value))
        return read_constant(reader, value, law);
    const cJSON *file = json_member(value, "empirical");
    if (cJSON_IsString(file)) { /* it may have a column and a unit beside it */
        law->kind = DISTRIBUTION_EMPIRICAL;
        return bind_samples(reader, file, law);
    }
    if (!value->child || value->child->next)
        return refuse_value(reader, value,
                            "expected an object with exactly one distribution, got %s" EXAMPLE,
                            json_shown(value).text);
    struct suggestion suggestion = {.word = value->child->string};
    for (size_t i = 0; i < countof(laws); i++) {
        if (strcmp(laws[i].name, suggestion.word) == 0) {
            law->kind = (enum distribution_kind)i;
            return read_shape(reader, value->child, law);
        }
    }
    for (size_t i = 0; i < countof(laws); i++)
        suggest_try(&suggestion, laws[i].name);
    return refuse_key(reader, value->child, "unknown distribution %s%s",
                      text_shown(suggestion.word).text,
                      suggest_nearest(&suggestion) ? suggest_hint(&suggestion).text : EXAMPLE);
}

static void count_buckets(const struct distribution *law, struct measurement *one)
{
    const struct distribution *last = &law->parts[law->count - 1];
    bool whole = true;
    for (size_t i = 0; i < law->count; i++) {
        whole &= law->upto[i] % BUCKET_COUNT_ONE == 0;
        one->count += law->upto[i] / BUCKET_COUNT_ONE;
    }
    one->count = whole ? one->count : 0;
    one->open_ended = last->kind == DISTRIBUTION_CONSTANT;
    one->longest_ns = max_u64(last->a, last->b);
}

/* Lists the samples and histograms in a distribution that was read from `value`, and is not yet
 * halved or prepared. */
static void list_measured(const struct reader *reader, const char *what, const cJSON *value,
                          const struct distribution *law)
{
    enum shape shape = laws[law->kind].shape;
    const struct distribution *part = law->parts;
    struct measurement one = {0};
    if (shape == BUCKETS)
        count_buckets(law, &one);
    for (; shape == SAMPLES && one.count < law->count; one.count++)
        one.longest_ns = max_u64(one.longest_ns, law->samples[one.count]);
    if (reader->scenario && (shape == SAMPLES || shape == BUCKETS))
        measurement_add(reader->scenario, what, value->child, one);
    for (const cJSON *pair = shape == PARTS ? value->child->child : NULL; pair; pair = pair->next)
        list_measured(reader, what, pair->child->next, part++);
}

static bool read_whole(struct reader *reader, const cJSON *value, struct distribution *law)
{
    if (!read_law(reader, value, law))
        return false;
    list_measured(reader, value->string, value, law);
    return true;
}

static bool prepare(struct reader *reader, const cJSON *value, struct distribution *law)
{
    struct error error;
    return distribution_prepare(law, &error) || refuse_value(reader, value, "%s", error.text);
}

bool bind_distribution(struct reader *reader, const cJSON *value, struct distribution *member)
{
    return read_whole(reader, value, member) && prepare(reader, value, member);
}

/* Half of every time. Samples were measured, so half a nanosecond is dropped; what was chosen
 * must be even. */
static bool halve(struct distribution *law)
{
    enum shape shape = laws[law->kind].shape;
    if (law->a % 2 || (shape == TWO_TIMES && law->b % 2))
        return false;
    law->a /= 2;
    law->b = shape == TWO_TIMES ? law->b / 2 : law->b;
    for (size_t i = 0; law->samples && i < law->count; i++)
        law->samples[i] /= 2;
    for (size_t i = 0; law->parts && i < law->count; i++)
        if (!halve(&law->parts[i]))
            return false;
    return true;
}

bool bind_rtt(struct reader *reader, const cJSON *value, struct distribution *member)
{
    if (!read_whole(reader, value, member))
        return false;
    if (!halve(member))
        return refuse_value(reader, value,
                            "the round-trip time must be an even number of nanoseconds");
    return prepare(reader, value, member);
}
