/* Recognises the error messages of Go, Java and the operating system. */
#ifndef SIM_LOGS_REASON_H
#define SIM_LOGS_REASON_H

#include "sim/logs/log.h"

/* Classifies text that is known to be an error. Returns REASON_OTHER if no phrase matches. */
enum reason reason_of_error(const char *error);
/* Classifies any log line, ignoring the phrases that also occur in harmless lines. */
enum reason reason_of_error_in_line(const char *line);
/* Returns true if the reason points to a particular cause, such as DNS or TLS. Returns false for
 * symptoms that any crash produces, such as a refused connection. */
bool reason_is_specific(enum reason reason);
/* Iterates over the error phrases that reveal a particular cause, such as "no such host", and that
 * harmless lines do not contain. Start with `*position` at 0. Returns NULL at the end. */
const char *reason_next_error_phrase(size_t *position);

/* Phrases that suggest a campaign or a lost leadership, in any wording. NULL ends the list. */
extern const char *const election_phrases[];

#endif
