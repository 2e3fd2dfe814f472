#include "sim/show/times.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/quantity.h"

/* The minimum number of samples for estimating the spread. */
enum { SPREAD_SAMPLES_MIN = 5 };
/* The shortest time that log timestamps can resolve. */
#define LEAST_NS (10 * NS_PER_US)

struct key {
    const char *name, *words;
    /* A second argument for --set, or NULL. It makes the simulation match how the time was
     * measured. For example, the step time then applies only to steps of elections. */
    const char *extra_setting;
    enum process_time time, fallback;
    double averaged; /* each sample is a mean of this many timings, so it varies less */
};

static const struct key keys[] = {
    {"step", "election step", "cluster.step_in=elections", TIME_STEP, TIME_STEP, 2},
    {"startup", "start", "cluster.warm_start=true", TIME_RESTART, TIME_FIRST_START, 1},
    {"shutdown", "exit after SIGTERM", NULL, TIME_SHUTDOWN, TIME_SHUTDOWN, 1},
};

struct estimate {
    uint32_t count;
    uint64_t median_ns;
    char setting[80]; /* the argument for --set, such as "cluster.step=..." */
};

/* Returns the samples' count and median, and a setting that simulates them: a lognormal
 * distribution, or a constant if the spread is unknown or tiny. The distribution is fitted to the
 * median and the quartiles, because a single stall of the machine does not distort those. */
static struct estimate estimate_timing_setting(const struct process_times *times,
                                               const struct key *key)
{
    /* The quartiles of a normal distribution are 1.349 standard deviations (sigmas) apart. */
    const double quartile_gap_in_sigmas = 1.349, sigma_max = 1;
    struct time_samples samples = times->of[times->of[key->time].count ? key->time : key->fallback];
    struct estimate estimate = {.count = samples.count};
    if (samples.count == 0)
        return estimate;
    stable_sort(samples.ns, samples.count, sizeof *samples.ns, compare_numbers);
    uint32_t last = samples.count - 1;
    uint64_t median_ns = (samples.ns[last / 2] + samples.ns[samples.count / 2]) / 2;
    estimate.median_ns = median_ns < LEAST_NS ? 0 : round_near(median_ns, 2);
    double low = (double)max_u64(samples.ns[last / 4], LEAST_NS);
    double high = (double)max_u64(samples.ns[last - last / 4], LEAST_NS);
    double sigma = fmin(log(high / low) / quartile_gap_in_sigmas * sqrt(key->averaged), sigma_max);
    struct short_text median = duration_write(estimate.median_ns);
    if (samples.count < SPREAD_SAMPLES_MIN || !estimate.median_ns || sigma < 0.01)
        snprintf(estimate.setting, sizeof estimate.setting, "cluster.%s=%.16s", key->name,
                 median.text);
    else
        snprintf(estimate.setting, sizeof estimate.setting,
                 "cluster.%s={\"lognormal\":[\"%.12s\",%.2f]}", key->name, median.text, sigma);
    return estimate;
}

void times_print(const struct process_times *times, struct doc *doc)
{
    struct text words = {0}, flags = {0};
    for (const struct key *key = keys; key < keys + countof(keys); key++) {
        struct estimate estimate = estimate_timing_setting(times, key);
        if (estimate.count == 0)
            continue;
        text_add(&words, "%s%s %s (n = %u)", words.count ? ", " : "", key->words,
                 short_span(estimate.median_ns).text, estimate.count);
        text_add(&flags, "%s--set ", flags.count ? " " : "");
        text_shell(&flags, estimate.setting);
        if (key->extra_setting)
            text_add(&flags, " --set %s", key->extra_setting);
    }
    if (words.count) {
        text_add(doc_paragraph(doc, "", 0), "Median process timings on this machine: %s.",
                 text_of(&words));
        text_add(doc_command(doc, "as flags", 11), "%s", text_of(&flags));
    }
    text_close(&words);
    text_close(&flags);
}

void times_add_json(const struct process_times *times, cJSON *object)
{
    cJSON *all = cJSON_AddObjectToObject(object, "times"), *set = cJSON_CreateArray();
    for (const struct key *key = keys; key < keys + countof(keys); key++) {
        struct estimate estimate = estimate_timing_setting(times, key);
        if (estimate.count == 0) {
            cJSON_AddNullToObject(all, key->name);
            continue;
        }
        cJSON *one = cJSON_AddObjectToObject(all, key->name);
        cJSON_AddNumberToObject(one, "count", estimate.count);
        cJSON_AddNumberToObject(one, "p50_ms", (double)estimate.median_ns / (double)NS_PER_MS);
        cJSON_AddItemToArray(set, cJSON_CreateString(estimate.setting));
        if (key->extra_setting)
            cJSON_AddItemToArray(set, cJSON_CreateString(key->extra_setting));
    }
    cJSON_AddItemToObject(all, "set", set);
}
