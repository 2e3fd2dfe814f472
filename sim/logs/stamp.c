#include "sim/logs/stamp.h"

#include <stdio.h>
#include <string.h>

enum { BEGINNING = 90, DAYS_TO_1970 = 719468, DAYS_IN_ERA = 146097 };

/* Returns the days since 1970 in the Gregorian calendar. Years begin in March here, so that the
 * leap day comes last. */
static uint64_t days_since_1970(uint64_t year, uint32_t month, uint32_t day)
{
    year -= month <= 2;
    uint64_t era = year / 400, of_era = year % 400;
    uint64_t of_year = (153 * ((month + 9) % 12) + 2) / 5 + day - 1;
    return era * DAYS_IN_ERA + of_era * 365 + of_era / 4 - of_era / 100 + of_year - DAYS_TO_1970;
}

struct date date_of(uint64_t at_ns)
{
    uint64_t days = at_ns / NS_PER_S / 86400 + DAYS_TO_1970;
    uint64_t era = days / DAYS_IN_ERA, of_era = days % DAYS_IN_ERA;
    uint64_t year = (of_era - of_era / 1460 + of_era / 36524 - of_era / 146096) / 365;
    uint64_t of_year = of_era - (365 * year + year / 4 - year / 100);
    uint64_t month = (5 * of_year + 2) / 153;
    struct date date = {.day = (uint32_t)(of_year - (153 * month + 2) / 5 + 1),
                        .month = (uint32_t)(month < 10 ? month + 3 : month - 9)};
    date.year = year + era * 400 + (date.month <= 2);
    return date;
}

/* Reads exactly `count` digits and advances past them. */
static bool read_digits(const char **at, size_t count, uint32_t *number)
{
    *number = 0;
    for (size_t i = 0; i < count; i++) {
        if ((*at)[i] < '0' || (*at)[i] > '9')
            return false;
        *number = *number * 10 + (uint32_t)((*at)[i] - '0');
    }
    *at += count;
    return true;
}

/* Skips the next character if it is in `characters`, and returns whether it did. */
static bool skip_one_of(const char **at, const char *characters)
{
    if (!**at || !strchr(characters, **at))
        return false;
    (*at)++;
    return true;
}

/* Adds a fraction such as ".123456" or ",123" to the stamp, and sets its resolution. */
static void read_fraction(const char **at, struct stamp *stamp)
{
    uint64_t unit_ns = NS_PER_S;
    stamp->grain_ns = NS_PER_S;
    if ((**at != '.' && **at != ',') || (*at)[1] < '0' || (*at)[1] > '9')
        return;
    for ((*at)++; **at >= '0' && **at <= '9'; (*at)++) {
        unit_ns /= 10;
        stamp->at_ns += (uint64_t)(**at - '0') * unit_ns;
    }
    stamp->grain_ns = unit_ns ? unit_ns : 1;
}

/* Reads an optional zone such as "Z", "+08:00" or " -0530", and converts the stamp to UTC. */
static void read_zone(const char **at, struct stamp *stamp)
{
    const char *zone = *at + (**at == ' ');
    stamp->has_zone = skip_one_of(at, "Z");
    stamp->east_ns = 0;
    uint32_t hours, minutes;
    bool east = *zone == '+';
    if (*zone != '+' && *zone != '-')
        return;
    zone++;
    if (!read_digits(&zone, 2, &hours))
        return;
    zone += *zone == ':';
    if (!read_digits(&zone, 2, &minutes) || (*zone >= '0' && *zone <= '9'))
        return;
    uint64_t ahead_ns = (hours * UINT64_C(60) + minutes) * 60 * NS_PER_S;
    if (east && stamp->at_ns >= ahead_ns)
        stamp->at_ns -= ahead_ns;
    else if (!east)
        stamp->at_ns += ahead_ns;
    stamp->east_ns = east ? (int64_t)ahead_ns : -(int64_t)ahead_ns;
    stamp->has_zone = true;
    *at = zone;
}

/* Reads a time of day such as "20:24:08.077001+08:00". `days` is the date, in days since 1970. */
static bool read_time_of_day(const char **at, uint64_t days, struct stamp *stamp)
{
    uint32_t hour, minute, second;
    if (!read_digits(at, 2, &hour) || !skip_one_of(at, ":") || !read_digits(at, 2, &minute) ||
        !skip_one_of(at, ":") || !read_digits(at, 2, &second) || hour > 23 || minute > 59 ||
        second > 60)
        return false;
    stamp->at_ns = (((days * 24 + hour) * 60 + minute) * 60 + second) * NS_PER_S;
    read_fraction(at, stamp);
    read_zone(at, stamp);
    return true;
}

/* Reads a date and time such as "2026-12-17T20:24:08" or "2026/12/17 20:24:08". */
static bool read_date_time(const char **at, struct stamp *stamp)
{
    uint32_t year, month, day;
    if (!read_digits(at, 4, &year) || !skip_one_of(at, "-/") || !read_digits(at, 2, &month) ||
        !skip_one_of(at, "-/") || !read_digits(at, 2, &day) || !skip_one_of(at, "T ") ||
        year < 1970 || year > 2500 || month < 1 || month > 12 || day < 1 || day > 31)
        return false;
    stamp->has_year = true;
    return read_time_of_day(at, days_since_1970(year, month, day), stamp);
}

/* Returns the number of the month at `at` (11 for "Nov "), or 0. */
static uint32_t month_at(const char *at)
{
    static const char months[] = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec ";
    for (size_t i = 0; i < 12; i++)
        if (*at == months[4 * i] && strncmp(at, months + 4 * i, 4) == 0)
            return (uint32_t)i + 1;
    return 0;
}

/* Reads a syslog time such as "Nov 01 09:39:33.055". The day may be padded with a space. */
static bool read_syslog_time(const char **at, const struct date *latest, struct stamp *stamp)
{
    uint32_t month = month_at(*at), day;
    if (!month || !(*at)[4])
        return false;
    *at += 4;
    bool one_digit = **at == ' ' || (*at)[1] == ' ';
    *at += **at == ' ';
    if (!read_digits(at, one_digit ? 1 : 2, &day) || !skip_one_of(at, " ") || day < 1 || day > 31)
        return false;
    /* A date after `latest` belongs to the previous year. Allow one extra day, because an eastern
     * time zone may be a day ahead. */
    bool later = days_since_1970(latest->year, month, day) >
                 days_since_1970(latest->year, latest->month, latest->day) + 1;
    stamp->has_year = false;
    return read_time_of_day(at, days_since_1970(latest->year - later, month, day), stamp);
}

/* Reads a Unix time: seconds with an optional fraction, or milli-, micro- or nanoseconds. */
static bool read_unix_time(const char **at, struct stamp *stamp)
{
    size_t digits = strspn(*at, "0123456789");
    uint64_t count = 0, unit_ns = NS_PER_S;
    if (digits < 10 || digits > 19 || digits % 3 != 1 || **at < '1' || **at > '3')
        return false;
    for (size_t i = 0; i < digits; i++) {
        count = count * 10 + (uint64_t)(*(*at)++ - '0');
        unit_ns /= i < 10 ? 1 : 10;
    }
    *stamp = (struct stamp){count * unit_ns, unit_ns, true, true, 0};
    if (digits == 10)
        read_fraction(at, stamp);
    return true;
}

/* Reads the value after a JSON key, as in "ts":1639772648.123 or "ts":"2026-..". */
static bool read_json_time(const char *at, struct stamp *stamp)
{
    at += *at == ' ';
    at += *at == '"';
    const char *again = at;
    return read_date_time(&at, stamp) || read_unix_time(&again, stamp);
}

bool stamp_read(const char **at, const struct date *latest, struct stamp *stamp)
{
    const char *dated = *at, *count = *at, *syslog = *at;
    const char *end = read_date_time(&dated, stamp)              ? dated
                      : read_unix_time(&count, stamp)            ? count
                      : read_syslog_time(&syslog, latest, stamp) ? syslog
                                                                 : NULL;
    *at = end ? end : *at;
    return end != NULL;
}

/* Reads a time in Kibana's format, such as "May 12, 2026 @ 07:40:00.000". */
static bool read_kibana_time(const char *at, struct stamp *stamp)
{
    uint32_t month = month_at(at), day, year;
    if (!month)
        return false;
    at += 4;
    if (!*at || !read_digits(&at, at[1] == ',' ? 1 : 2, &day) || !skip_one_of(&at, ",") ||
        !skip_one_of(&at, " ") || !read_digits(&at, 4, &year) || strncmp(at, " @ ", 3) != 0 ||
        year < 1970 || year > 2500 || day < 1 || day > 31)
        return false;
    at += 3;
    stamp->has_year = true;
    return read_time_of_day(&at, days_since_1970(year, month, day), stamp);
}

bool stamp_parse_field(const char *value, struct stamp *stamp)
{
    struct stamp found;
    if (!read_json_time(value, &found) && !read_kibana_time(value, &found))
        return false;
    *stamp = found;
    return true;
}

/* Parses the time that follows `key` in the line. Returns false if the key or the time is
 * missing. */
static bool find_json_time(const char *line, const char *key, struct stamp *stamp)
{
    const char *found = strstr(line, key);
    return found && read_json_time(found + strlen(key), stamp);
}

bool stamp_find(const char *line, const struct date *latest, struct stamp *stamp)
{
    bool found = false;
    if (find_json_time(line, "\"ts\":", stamp) || find_json_time(line, "\"@timestamp\":", stamp))
        return true;
    for (const char *at = line; *at && at < line + BEGINNING;) {
        struct stamp here;
        const char *end = at;
        bool is_one = (*at >= '0' && *at <= '9') ? read_date_time(&end, &here)
                      : *at >= 'A' && *at <= 'S' ? read_syslog_time(&end, latest, &here)
                                                 : false;
        /* Prefer the later of equally precise timestamps: collectors put theirs before the
         * program's own. */
        if (is_one && (!found || here.grain_ns <= stamp->grain_ns)) {
            *stamp = here;
            found = true;
        }
        at = is_one ? end : at + 1;
    }
    return found || find_json_time(line, "\"time\":", stamp);
}

bool stamp_parse_user_time(const char *words, struct stamp *stamp)
{
    char whole[60];
    const char *colon = strchr(words, ':'), *at = whole;
    if (strlen(words) > sizeof whole - 10)
        return false;
    /* Fill in zeros if the seconds or the whole time of day are missing. */
    int size = (int)(colon ? (size_t)(colon + 1 - words) + strspn(colon + 1, "0123456789")
                           : strlen(words));
    const char *missing = !colon ? " 00:00:00" : words[size] == ':' ? "" : ":00";
    snprintf(whole, sizeof whole, "%.*s%s%s", size, words, missing, words + size);
    *stamp = (struct stamp){0};
    bool dated = !colon || colon - words > 2;
    return (dated ? read_date_time(&at, stamp) : read_time_of_day(&at, 0, stamp)) && !*at;
}

static uint64_t absolute_difference(uint64_t a, uint64_t b)
{
    return max_u64(a, b) - min_u64(a, b);
}

/* Infers the time zone of timestamps that lack one, from neighbouring lines that have one. */
void local_zone_infer(struct local_zone *zone, const struct stamp *stamp)
{
    const struct stamp before = zone->last;
    zone->last = *stamp;
    if (!before.grain_ns || before.has_zone == stamp->has_zone)
        return;
    const struct stamp *zoned = stamp->has_zone ? stamp : &before,
                       *bare = stamp->has_zone ? &before : stamp;
    uint64_t if_utc_ns = absolute_difference(bare->at_ns, zoned->at_ns);
    uint64_t if_local_ns =
        absolute_difference(bare->at_ns, zoned->at_ns + (uint64_t)zoned->east_ns);
    uint64_t gap_ns = min_u64(if_utc_ns, if_local_ns);
    /* Replace a known zone only if these two lines are close in time. The zone can change within a
     * log, because of daylight saving time. */
    if (zone->is_known && gap_ns > max_u64(zone->gap_ns, 60 * NS_PER_S))
        return;
    *zone = (struct local_zone){*stamp, if_local_ns < if_utc_ns ? zoned->east_ns : 0, gap_ns, true};
}
