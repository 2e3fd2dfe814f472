/* Reports the log lines that raftsim does not recognise: the errors and warnings among them, and
 * whether they cast doubt on the diagnosis. Also reports the counts of all lines. */
#ifndef SIM_DIAGNOSE_UNREAD_WORDS_H
#define SIM_DIAGNOSE_UNREAD_WORDS_H

#include "sim/diagnose/parts.h"

enum { JSON_GROUPS_MAX = 100 }; /* JSON lists at most this many groups of similar lines */

/* Returns a group of unrecognised errors that casts doubt on the cluster's diagnosed final state,
 * or NULL. For example, certificate errors contradict the finding that a peer is unreachable. */
const struct unrecognised *find_errors_against_final_state(const struct incident *incident);
/* Returns true if an outage's cause is unproven or the cluster's final state is unexplained. The
 * text output then shows the unrecognised errors before the causes. */
bool is_diagnosis_uncertain(const struct incident *incident);
/* Returns the summary of the diagnosis, with warnings about anything that could make it wrong:
 * unrecognised errors, or lines of several members that were taken for those of one. */
const char *summary_with_caveats(const struct incident *incident);
/* Returns a warning if lines with different prefixes were attributed to one member. The prefixes
 * may be the names of different members. */
const char *mixed_members_warning(const struct logs *logs);
/* Selects which unrecognised lines are quoted; the rest are only counted. Each level includes those
 * before it. */
enum quoting { QUOTE_CRITICAL, QUOTE_SERIOUS, QUOTE_UNUSUAL, QUOTE_ROUTINE };
void print_unrecognised_lines(struct doc *doc, const struct logs *logs, enum quoting quoting);
/* Prints a summary of all recognised warnings, including those that the diagnosis does not use. */
void print_known_warnings(struct doc *doc, const struct incident *incident);
/* Returns a sentence about the most important error phrase, such as "no such host", that occurs in
 * otherwise unrecognised lines, if any does. If there is a leader, INFO lines are ignored. */
const char *report_unrecognised_failure(const struct logs *logs, bool has_leader);
/* Prints a table that counts the log lines by kind, unless all lines were recognised and used. */
void print_line_counts(struct doc *doc, const struct logs *logs);
/* Returns a sentence that counts the skipped log lines by kind. Kinds that cannot matter, or that
 * have their own section, are left out. */
const char *skipped_line_counts(const struct logs *logs);

#endif
