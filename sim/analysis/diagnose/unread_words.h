/* Reports the log lines that no rule recognized: the errors and warnings among them, how they
 * affect the answer, and the counts of all lines. */
#ifndef SIM_ANALYSIS_DIAGNOSE_UNREAD_WORDS_H
#define SIM_ANALYSIS_DIAGNOSE_UNREAD_WORDS_H

#include "sim/analysis/diagnose/parts.h"

enum { UNREAD_LISTED = 100 }; /* JSON output lists at most this many groups of lines */

/* Returns a group of unrecognized errors that contradicts the diagnosed problem at the end of the
 * logs, or NULL. */
const struct unread *unread_contradicting_end(const struct incident *incident);
/* Returns true if a cause is unproven or the end state is unexplained. The page then shows the
 * unrecognized errors before the causes. */
bool is_diagnosis_uncertain(const struct incident *incident);
/* Appends the answer with its caveats about unrecognized lines and mixed-up members. */
void answer_with_caveats_text(const struct incident *incident, struct text *text);
/* Appends a warning if lines with different prefixes were attributed to one member. */
void mixed_members_text(const struct logs *logs, struct text *text);
/* Selects which unrecognized lines are quoted; the rest are only counted. Each level includes those
 * before it. */
enum quoting { QUOTE_CRITICAL, QUOTE_SERIOUS, QUOTE_UNUSUAL, QUOTE_ROUTINE };
void print_unrecognized_lines(struct doc *doc, const struct logs *logs, enum quoting quoting);
/* Prints a summary of all recognized warnings, including those that the diagnosis does not use. */
void print_known_warnings(struct doc *doc, const struct incident *incident);
/* Appends a sentence about the most important known failure reason in the unrecognized lines, if
 * any. If there is a leader, only warnings and errors count. */
void unread_reason_text(const struct logs *logs, bool has_leader, struct text *text);
/* Prints how many lines were not read, and why. It prints nothing if all were read. */
void print_line_counts(struct doc *doc, const struct logs *logs);
/* Appends a sentence that counts the skipped log lines by kind. Kinds that cannot matter, or that
 * have their own section, are left out. */
void skipped_lines_text(const struct logs *logs, struct text *text);

#endif
