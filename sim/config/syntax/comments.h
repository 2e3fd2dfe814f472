/* Finds the comments of a text whose syntax is not known yet, or that embeds other files.
 *
 * The parsers skip comments by the exact rules of their syntax. Everything else that looks at a
 * file's text must look at it without its comments. */
#ifndef SIM_CONFIG_SYNTAX_COMMENTS_H
#define SIM_CONFIG_SYNTAX_COMMENTS_H

#include "sim/config/syntax/outline.h"

/* Returns a copy, in the current string scope, in which each comment is replaced by blanks. Lines
 * and offsets stay the same. `name` names the file or key, or is NULL. */
const char *without_comments(const char *name, const char *text);
/* Likewise, but the outline owns the copy. */
struct excerpt excerpt_without_comments(struct outline *outline, const char *name,
                                        struct excerpt text);

#endif
