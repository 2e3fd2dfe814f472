/* Records of log stores and collectors, as JSON or as a row of CSV: which field is the program's
 * line, which its time, and which its origin. */
#ifndef SIM_LOGS_RECORD_H
#define SIM_LOGS_RECORD_H

#include "sim/logs/entry.h"

enum field_role { FIELD_NONE, FIELD_LINE, FIELD_TIME, FIELD_LABEL, FIELD_UNIT, FIELD_ROLES };

/* Of several fields with one role, the one with the least rank counts. */
struct field_use {
    enum field_role role;
    size_t rank;
};
/* `name` has the keys of nested objects joined by dots. Its case does not matter. */
struct field_use field_use(const char *name);

/* A record while its fields are taken; begin with {entry}. */
struct record_fields {
    struct log_entry *entry;
    size_t ranks[FIELD_ROLES]; /* of the fields taken so far; 0: none */
};
void record_take(struct record_fields *record, struct field_use use, const char *value);
/* Takes the fields of a JSON object, such as Loki's labels. */
void record_take_json(struct record_fields *record, const char *json);

enum log_record_kind {
    LOG_RECORD_NONE,
    LOG_RECORD_PROGRAM,  /* the object, or one within it, is the program's line */
    LOG_RECORD_ENVELOPE, /* a field holds a line, which may be in another envelope */
};
/* Fills the entry from a JSON record. `json` must not be the entry's line. */
enum log_record_kind record_read(const char *json, struct log_entry *entry);

#endif
