/* Extracts the program's line, its time, and its pod, host or program from the JSON or CSV records
 * of log stores and collectors. */
#ifndef SIM_LOGS_RECORD_H
#define SIM_LOGS_RECORD_H

#include "sim/logs/entry.h"

enum field_role { FIELD_NONE, FIELD_LINE, FIELD_TIME, FIELD_LABEL, FIELD_UNIT, FIELD_ROLES };

/* What a JSON field or CSV column provides. If several have the same role, the one with the lowest
 * rank is used. */
struct field_use {
    enum field_role role;
    size_t rank;
};
/* Returns a field's role and rank by its name, ignoring case. Nested keys are joined by dots. Of
 * several fields with one role, the one with the lowest rank is used. */
struct field_use field_use_by_name(const char *name);

/* A JSON or CSV record that is being read. Initialise it with only `entry` set. */
struct record_fields {
    struct log_entry *entry;
    size_t ranks[FIELD_ROLES]; /* the rank of the best field so far for each role, or 0 */
};
void record_add_field(struct record_fields *record, struct field_use use, const char *value);
/* Adds the fields of a JSON object, such as Loki's labels, to the record. */
void record_add_json(struct record_fields *record, const char *json);

enum log_record_kind {
    LOG_RECORD_NONE,
    LOG_RECORD_PROGRAM,  /* the object, or one within it, is the program's line */
    LOG_RECORD_ENVELOPE, /* a field holds the line, which may be wrapped again */
};
/* Extracts the log line, its time and its origin from a JSON record into `entry`. `json` must not
 * point into entry->line. Returns whether the line is the record's message field (ENVELOPE), a
 * whole JSON object that the program logged (PROGRAM), or missing (NONE). */
enum log_record_kind record_read(const char *json, struct log_entry *entry);

#endif
