#include "sim/show/times.h"

#include <math.h>

#include "sim/base/object.h"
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
    const char *setting; /* the argument for --set, such as "cluster.step=..." */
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
        estimate.setting = str("cluster.%s=%s", key->name, median.text);
    else
        estimate.setting =
            str("cluster.%s={\"lognormal\":[\"%s\",%.2f]}", key->name, median.text, sigma);
    return estimate;
}

void times_print(const struct process_times *times, struct doc *doc)
{
    struct strs medians = {0}, settings = {0};
    for (const struct key *key = keys; key < keys + countof(keys); key++) {
        struct estimate estimate = estimate_timing_setting(times, key);
        if (estimate.count == 0)
            continue;
        strs_add(&medians,
                 str("%s %s (n = %u)", key->words, str_span(estimate.median_ns), estimate.count));
        strs_add(&settings, str_shell(estimate.setting));
        strs_add(&settings, key->extra_setting);
    }
    if (!medians.count)
        return;
    DOC_SAY(doc, str("Median process timings on this machine: %s.", strs_join(medians, ", ")));
    DOC_COMMAND(doc, str("--set %s", strs_join(settings, " --set ")), .label = "as flags",
                .indent = 11);
}

void times_add_json(const struct process_times *times, cJSON *object)
{
    cJSON *all = cJSON_AddObjectToObject(object, "times");
    struct strs settings = {0};
    for (const struct key *key = keys; key < keys + countof(keys); key++) {
        struct estimate estimate = estimate_timing_setting(times, key);
        double median_ms = (double)estimate.median_ns / (double)NS_PER_MS;
        ADD_KEYS(all, KEY_OR_NULL(estimate.count, key->name,
                                  OBJECT(KEY("count", cJSON_CreateNumber(estimate.count)),
                                         KEY("p50_ms", cJSON_CreateNumber(median_ms)))));
        strs_add(&settings, estimate.setting);
        strs_add(&settings, estimate.count ? key->extra_setting : NULL);
    }
    ADD_KEYS(all, KEY("set", settings));
}
