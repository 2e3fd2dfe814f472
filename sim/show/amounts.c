#include "sim/show/amounts.h"

#include <string.h>

#include "sim/base/quantity.h"
#include "sim/base/str.h"

const char *rounded_time(uint64_t ns)
{
    return str_duration(round_near(ns, 4));
}

const char *time_range_text(uint64_t low_ns, uint64_t high_ns)
{
    const char *low = rounded_time(low_ns), *high = rounded_time(high_ns), *unit = strchr(low, ' ');
    if (low_ns == high_ns)
        return high;
    bool one_unit = low_ns == 0 || strcmp(unit, strchr(high, ' ')) == 0;
    return one_unit ? str("%.*s-%s", (int)(unit - low), low, high) : str("%s-%s", low, high);
}

static bool is_range(const struct distribution *distribution)
{
    return distribution->kind == DISTRIBUTION_CONSTANT ||
           distribution->kind == DISTRIBUTION_UNIFORM;
}

const char *distribution_words(const struct distribution *distribution)
{
    static const char *const names[] = {
#define X(id, name, help) name,
        DISTRIBUTIONS(X)
#undef X
    };
    if (is_range(distribution))
        return time_range_text(distribution_min(distribution), distribution_high(distribution));
    return str("%s, median %s", names[distribution->kind],
               rounded_time(distribution_median(distribution)));
}

const char *round_trip_text(const struct distribution *latency)
{
    if (is_range(latency))
        return time_range_text(2 * distribution_min(latency), 2 * distribution_high(latency));
    return str("about %s", rounded_time(2 * distribution_median(latency)));
}

const char *distribution_brief(const struct distribution *distribution)
{
    if (is_range(distribution))
        return distribution_words(distribution);
    if (distribution->kind == DISTRIBUTION_EXPONENTIAL)
        return str("%s on average", rounded_time(distribution->a));
    return str("%s with a tail to %s", str_span(distribution_median(distribution)),
               str_span(distribution_high(distribution)));
}

const char *probability_text(uint64_t share)
{
    double percent = probability_number(share) * 100;
    return str("%s %%", str_number(percent, percent < 0.01 ? 9 : 3));
}

const char *format_byte_size(uint64_t bytes)
{
    static const char *const units[] = {"B", "kB", "MB", "GB"};
    double size = (double)bytes;
    size_t unit = 0;
    for (; size >= 999.5 && unit + 1 < countof(units); unit++)
        size /= 1000;
    return str("%.3g %s", size, units[unit]);
}
