#include "sim/analysis/diagnose/dates.h"

#include <stdio.h>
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

struct short_text date_text(struct time_range at)
{
    struct short_text text;
    bool may_round_up = strncmp(clock_text(at).text, "00:00:00", 8) == 0;
    struct date day = date_of(at.low_ns + (at.high_ns - at.low_ns) / 2 + may_round_up * NS_PER_S);
    snprintf(text.text, sizeof text.text, "%04u-%02u-%02u", (unsigned)day.year, day.month, day.day);
    return text;
}

struct short_text time_text(const struct logs *logs, struct time_range at)
{
    struct short_text text = clock_text(at);
    if (spans_days(logs))
        snprintf(text.text, sizeof text.text, "%.10s %.12s", date_text(at).text,
                 clock_text(at).text);
    return text;
}

static struct time_range whole_second_containing(uint64_t at_ns)
{
    at_ns -= at_ns % NS_PER_S;
    return (struct time_range){at_ns, at_ns + NS_PER_S - 1};
}

struct short_text date_range_text(const struct logs *logs)
{
    struct time_range span = logged_time_span(logs);
    struct short_text first = date_text(whole_second_containing(span.low_ns)), both;
    snprintf(both.text, sizeof both.text, "%.10s to %.10s", first.text,
             date_text(whole_second_containing(span.high_ns)).text);
    return spans_days(logs) ? both : first;
}

const char *since_and_until_flags(const struct logs *logs)
{
    struct text *text = &(struct text){0};
    struct time_range since = whole_second_containing(logs->since.at_ns),
                      until = whole_second_containing(logs->until.at_ns);
    if (logs->since.grain_ns)
        text_add(text, " from %s %s", date_text(since).text, clock_text(since).text);
    if (logs->until.grain_ns)
        text_add(text, " until %s %s", date_text(until).text, clock_text(until).text);
    return str_take(text);
}

bool update_day_heading(const struct logs *logs, struct time_range at, struct short_text *day)
{
    struct short_text before = *day;
    *day = date_text(at);
    return at.low_ns && spans_days(logs) && strcmp(before.text, day->text) != 0;
}
