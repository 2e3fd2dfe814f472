/* Recognises the error messages of Go, Java and the operating system. */
#ifndef SIM_LOGS_REASON_H
#define SIM_LOGS_REASON_H

#include "sim/logs/log.h"

/* Classifies text that is known to be an error. Returns REASON_OTHER if no phrase matches. */
enum reason reason_of_error(const char *error);
/* Classifies any log line, ignoring the phrases that also occur in harmless lines. */
enum reason reason_of_line(const char *line);
/* Returns false for the reasons that any crash produces, such as a refused connection. */
bool reason_is_specific(enum reason reason);
/* Iterates over the phrases by which reason_of_line finds specific reasons. Start with a position
 * of 0; returns NULL at the end. */
const char *reason_next_phrase(size_t *position);

#endif
