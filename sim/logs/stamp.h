/* Parses the timestamps of log lines, in all supported forms. */
#ifndef SIM_LOGS_STAMP_H
#define SIM_LOGS_STAMP_H

#include "sim/base/base.h"

struct stamp {
    uint64_t at_ns;    /* since 1970; without a zone in the line, as if it were UTC */
    uint64_t grain_ns; /* the resolution: the true time is before at_ns + grain_ns */
    bool has_year, has_zone;
    int64_t east_ns; /* how far the line's zone is ahead of UTC */
};

/* Infers the time zone of lines that lack one, in a log where other lines have one. The result is
 * either the zone of those other lines or UTC, whichever puts neighbouring lines closer in time. */
struct local_zone {
    struct stamp last;
    int64_t east_ns;
    uint64_t gap_ns; /* the time between the two lines that decided the zone */
    bool is_known;
};
void local_zone_infer(struct local_zone *zone, const struct stamp *stamp);

/* A calendar date. A timestamp without a year is assumed to lie in the 12 months before a reference
 * date, which the functions below call `latest`. */
struct date {
    uint64_t year;
    uint32_t month, day;
};
struct date date_of(uint64_t at_ns);

/* Finds a line's timestamp, and returns false if it has none. For JSON, this is the "ts",
 * "@timestamp" or "time" field. For text, it is the most precise timestamp near the start. A syslog
 * time has no year, and takes it from `latest`, the latest date that the log can have. */
bool stamp_find(const char *line, const struct date *latest, struct stamp *stamp);
/* Parses a timestamp or Unix time that begins exactly at `*at`, and advances past it. `latest` is
 * used as in stamp_find. */
bool stamp_read(const char **at, const struct date *latest, struct stamp *stamp);
/* Parses the time field of a JSON or CSV record: a date, or seconds, ms, us or ns since 1970. */
bool stamp_parse_field(const char *value, struct stamp *stamp);
/* Parses a time such as "2026-03-04", "2026-03-04 02:10", "02:10:30.5" or "02:10". Without a date,
 * `has_year` is false and `at_ns` counts from midnight. Returns false if the text is not a time. */
bool stamp_parse_user_time(const char *words, struct stamp *stamp);

#endif
