#include "sim/diagnose/dates.h"

#include <string.h>

#define DAY_NS (86400 * NS_PER_S)

static void widen_span(struct time_range *span, uint64_t first_ns, uint64_t last_ns)
{
    span->low_ns = min_u64(span->low_ns, first_ns);
    span->high_ns = max_u64(span->high_ns, last_ns);
}

/* Returns the period that the logs cover, corrected for clock skew. */
static struct time_range logged_time_span(const struct logs *logs)
{
    struct time_range span = {UINT64_MAX, 0};
    for (size_t i = 0; i < logs->source_count; i++) {
        const struct log_source *source = &logs->sources[i];
        uint64_t ahead_ns = (uint64_t)source->ahead_ns;
        if (source->first_ns <= source->last_ns)
            widen_span(&span, source->first_ns - ahead_ns, source->last_ns - ahead_ns);
    }
    for (size_t i = 0; !logs->count && i < logs->unrecognised_count; i++)
        if (logs->unrecognised[i].first.grain_ns)
            widen_span(&span, logs->unrecognised[i].first.at_ns, logs->unrecognised[i].last_ns);
    return span;
}

/* Returns true if the logs cover more than one calendar day. */
bool spans_days(const struct logs *logs)
{
    struct time_range span = logged_time_span(logs);
    return span.low_ns / DAY_NS < span.high_ns / DAY_NS;
}

/* Returns the date of `at`, such as "2026-03-04". A time just before midnight may be printed as
 * 00:00:00 after rounding; the date is then that of the next day. */
static const char *date_text(struct time_range at)
{
    bool may_round_up = strncmp(clock_text(at), "00:00:00", 8) == 0;
    struct date day = date_of(at.low_ns + (at.high_ns - at.low_ns) / 2 + may_round_up * NS_PER_S);
    return str("%04u-%02u-%02u", (unsigned)day.year, day.month, day.day);
}

const char *time_text(const struct logs *logs, struct time_range at)
{
    return JOIN(" ", spans_days(logs) ? date_text(at) : "", clock_text(at));
}

const char *timestamp_text(uint64_t at_ns)
{
    const struct time_range at = {at_ns, at_ns};
    return str("%sT%sZ", date_text(at), clock_text(at));
}

static struct time_range whole_second_containing(uint64_t at_ns)
{
    at_ns -= at_ns % NS_PER_S;
    return (struct time_range){at_ns, at_ns + NS_PER_S - 1};
}

const char *date_range_text(const struct logs *logs)
{
    struct time_range span = logged_time_span(logs);
    return str("%s%s", date_text(whole_second_containing(span.low_ns)),
               IF(spans_days(logs), " to %s", date_text(whole_second_containing(span.high_ns))));
}

const char *since_and_until_flags(const struct logs *logs)
{
    struct time_range since = whole_second_containing(logs->since.at_ns),
                      until = whole_second_containing(logs->until.at_ns);
    return str("%s%s", IF(logs->since.grain_ns, " from %s %s", date_text(since), clock_text(since)),
               IF(logs->until.grain_ns, " until %s %s", date_text(until), clock_text(until)));
}

bool update_day_heading(const struct logs *logs, struct time_range at, const char **day)
{
    struct str_scope scope = str_scope_begin();
    bool is_same = strcmp(*day, date_text(at)) == 0;
    str_scope_end(scope);
    if (is_same)
        return false;
    *day = date_text(at);
    return at.low_ns && spans_days(logs);
}
