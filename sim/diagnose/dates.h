/* Formats times with their dates, for logs that span several days. */
#ifndef SIM_DIAGNOSE_DATES_H
#define SIM_DIAGNOSE_DATES_H

#include "sim/diagnose/parts.h"

bool spans_days(const struct logs *logs);
/* Returns the time of day, preceded by the date if the logs span several days. */
const char *time_text(const struct logs *logs, struct time_range at);
/* Returns the time in ISO 8601, such as "2026-12-17T20:24:07.076Z". */
const char *timestamp_text(uint64_t at_ns);
/* Returns the dates that the logs cover, such as "2026-03-02" or "2026-03-02 to 2026-03-08". */
const char *date_range_text(const struct logs *logs);
/* Returns --since and --until as they were parsed, such as " from 2026-03-04 02:10:00 until
 * ...". */
const char *since_and_until_flags(const struct logs *logs);
/* Sets `day` to the date of `at`. Returns true if a table needs a date line before this row: the
 * logs span several days and the date has changed. */
bool update_day_heading(const struct logs *logs, struct time_range at, const char **day);

#endif
