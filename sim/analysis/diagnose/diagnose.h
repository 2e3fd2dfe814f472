/* Why the members of a real cluster elected a new leader, found out from their logs. */
#ifndef SIM_ANALYSIS_DIAGNOSE_DIAGNOSE_H
#define SIM_ANALYSIS_DIAGNOSE_DIAGNOSE_H

#include <stdio.h>

#include "sim/analysis/diagnose/infer/infer.h"

struct diagnosis {
    const struct incident *incident;
    size_t columns; /* of the page */
    bool colour;
    FILE *out;
    bool verbose;
};

/* A cause that unread errors contradict is no longer sure. */
void diagnose_lower(struct incident *incident);

/* Finds the advice for each cause, and simulates its settings on at most so many seeds. */
void diagnose_advise(struct incident *incident, uint32_t seeds);

/* The answer, the remedies and the warnings. Verbose: also all evidence, tables and a timeline. */
void diagnose_page(const struct diagnosis *diagnosis);
/* The same facts for programs: raftsim-diagnose/1. */
void diagnose_json(const struct diagnosis *diagnosis);
/* Of logs that allow no diagnosis: the errors and warnings that no rule reads. */
void diagnose_unread_page(const struct logs *logs, FILE *out);
void diagnose_unread_json(const struct logs *logs, FILE *out);

/* The text of a scenario that behaves like the logged cluster; `told` says how alike it is. False:
 * `error` says why not. */
bool replay_text(const struct incident *incident, struct text *text, struct text *told,
                 struct error *error);
#define REPLAY_NAME "logged" /* of that scenario */

/* A page for browsers; `command` is what made it. False: `error` says why there is none. */
bool diagnose_picture(const struct incident *incident, const char *command, const char *path,
                      struct error *error);

/* Is a cause open, or does no line show a leader at the end? */
bool diagnosis_is_open(const struct incident *incident);

#endif
