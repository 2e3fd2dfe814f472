/* Parses and names the values of one parameter of a study, given as --matrix PATH=VALUES. */
#ifndef SIM_STUDY_COMPARE_PARAMETER_H
#define SIM_STUDY_COMPARE_PARAMETER_H

#include "sim/study/batch/batch.h"

struct parameter {
    const char *path;
    const char *title;               /* readable name, such as "disk-slow fsync" */
    const char *settings[SIDES_MAX]; /* one "PATH=VALUE" per value */
    uint32_t count;
    bool of_files; /* the values are scenario files, not settings */
    bool in_ms;    /* all values are plain numbers that mean milliseconds */
};

/* Parses "PATH=V1,V2". A value may be a range: FROM..TO, FROM..TO:STEP or FROM..TO:xFACTOR. The
 * strings belong to the scope of str.h. */
bool parameter_read(struct parameter *parameter, const char *text, struct error *error);
/* Adds a value. Returns false if there is no room. */
bool parameter_add_value(struct parameter *parameter, const char *value);
const char *parameter_value(const struct parameter *parameter, uint32_t index);

/* A value parsed as a number with a unit. Times are in ms. parameter_amount parses times,
 * percentages and plain numbers. Sizes and bandwidths are recognised only within a --matrix range,
 * such as 1KiB..8KiB. */
struct amount {
    enum {
        AMOUNT_NONE,
        AMOUNT_PLAIN,
        AMOUNT_PERCENT,
        AMOUNT_TIME,
        AMOUNT_SIZE,
        AMOUNT_BANDWIDTH
    } unit;
    double number;
};
struct amount parameter_amount(const struct parameter *parameter, uint32_t index);

void parameter_set_title(struct parameter *parameter, const struct scenario *scenario);
bool parameter_is_boolean(const char *value);
/* Returns a value without its parameter's name, such as "on" or "150ms-155ms", for a table column.
 * The text is not escaped. */
const char *parameter_plain_value_text(const char *value);
/* Returns a value as a label for a sentence or a legend, such as "pre-vote on", "5 nodes" or "1000
 * ms". */
const char *parameter_label_text(const struct parameter *parameter, const char *value);
/* Like parameter_label_text, but always says what was set: "election-timeout = 1000 ms". */
const char *parameter_setting_text(const struct parameter *parameter, const char *value);
/* Returns true if the labels already identify the parameter, as "5 nodes" does. */
bool is_parameter_named_in_labels(const struct parameter *parameter);

#endif
