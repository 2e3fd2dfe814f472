/* The values that one key takes in a parameter study: --matrix PATH=VALUES. */
#ifndef SIM_ANALYSIS_COMPARE_PARAMETER_H
#define SIM_ANALYSIS_COMPARE_PARAMETER_H

#include "sim/analysis/batch/batch.h"

struct parameter {
    char *path;
    struct text title;         /* for people: "disk-slow fsync" */
    char *settings[SIDES_MAX]; /* "PATH=VALUE" */
    uint32_t count;
    bool of_files; /* the values are scenarios, and set no key */
    bool in_ms;    /* all values are plain numbers that mean milliseconds */
};

/* Reads "PATH=V1,V2". A value may be a range: FROM..TO, FROM..TO:STEP or FROM..TO:xFACTOR. The
 * caller closes it, also after a refusal. */
bool parameter_read(struct parameter *parameter, const char *text, struct error *error);
/* Adds a value, if there is room. */
bool parameter_add(struct parameter *parameter, const char *value, size_t size);
const char *parameter_value(const struct parameter *parameter, uint32_t index);
void parameter_close(struct parameter *parameter);

/* A value as a number: a time in ms, a number of percent, or a plain one. Only ranges have sizes
 * and bandwidths. */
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
struct amount amount_read(const char *text, size_t size);

/* ---- parameter_names.c ---- */

void parameter_set_title(struct parameter *parameter, const struct scenario *scenario);
bool parameter_is_switch(const char *value);
/* Adds a value for a column that has the title: "on", "150ms-155ms". The text is not escaped. */
void parameter_plain_value(const char *value, struct text *text);
/* Adds a value for a sentence or a key: "pre-vote on", "5 nodes", "1000 ms". */
void parameter_label(const struct parameter *parameter, const char *value, struct text *text);
/* Do its labels show which parameter they belong to? */
bool parameter_labels_name_it(const struct parameter *parameter);

#endif
