/* Formats times with their dates, for logs that span several days. */
#ifndef SIM_ANALYSIS_DIAGNOSE_DATES_H
#define SIM_ANALYSIS_DIAGNOSE_DATES_H

#include "sim/analysis/diagnose/parts.h"

bool spans_days(const struct logs *logs);
/* Returns the date, such as "2026-03-04", that matches the rounded time from clock_text. */
struct short_text date_text(struct instant at);
/* Returns the time of day, preceded by the date if the logs span several days. */
struct short_text time_text(const struct logs *logs, struct instant at);
/* Returns the dates that the logs cover, such as "2026-03-02" or "2026-03-02 to 2026-03-08". */
struct short_text date_range_text(const struct logs *logs);
/* Appends --since and --until as they were parsed, such as " from 2026-03-04 02:10:00 until
 * ...". */
void since_until_text(const struct logs *logs, struct text *text);
/* Sets `day` to the date of `at`. Returns true if a table needs a date line before this row: the
 * logs span several days and the date has changed. */
bool update_day_heading(const struct logs *logs, struct instant at, struct short_text *day);

#endif
