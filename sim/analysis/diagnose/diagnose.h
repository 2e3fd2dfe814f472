/* Explains from a real cluster's logs why it elected a new leader, as text, JSON, HTML or a
 * scenario. Build the incident with incident_open first. */
#ifndef SIM_ANALYSIS_DIAGNOSE_DIAGNOSE_H
#define SIM_ANALYSIS_DIAGNOSE_DIAGNOSE_H

#include <stdio.h>

#include "sim/analysis/diagnose/infer/infer.h"

struct diagnosis {
    const struct incident *incident;
    size_t columns; /* the width of the page */
    bool colour;
    FILE *out;
    bool verbose;
};

/* Marks an outage's cause as unproven if unrecognized errors in the logs contradict it. */
void diagnose_downgrade_contradicted(struct incident *incident);

/* Stores advice for each outage cause in the incident. Before a setting is recommended, it is
 * tested in a simulation of up to `seeds` seeds. */
void diagnose_advise(struct incident *incident, uint32_t seeds);

/* Prints the answer, the remedies and the warnings. In verbose mode it adds all evidence, the
 * tables and a timeline. */
void diagnose_page(const struct diagnosis *diagnosis);
/* Prints the diagnosis as JSON with the schema raftsim-diagnose/1. */
void diagnose_json(const struct diagnosis *diagnosis);
/* These print only the unrecognized errors and warnings, for logs that allow no diagnosis. */
void diagnose_unread_page(const struct logs *logs, FILE *out);
void diagnose_unread_json(const struct logs *logs, FILE *out);

/* Writes to `text` a scenario that behaves like the logged cluster, and to `match_summary` how well
 * it matches. Returns false and sets `error` on failure. */
bool replay_text(const struct incident *incident, struct text *text, struct text *match_summary,
                 struct error *error);
#define REPLAY_NAME "logged" /* the name of that scenario */

/* Writes the diagnosis as an HTML page that shows `command` as its origin. Returns false and sets
 * `error` on failure. */
bool diagnose_picture(const struct incident *incident, const char *command, const char *path,
                      struct error *error);

/* Returns true if an outage's cause or a partition's state is unknown, or no line shows a leader at
 * the end. */
bool diagnosis_is_inconclusive(const struct incident *incident);

#endif
