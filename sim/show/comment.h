/* Builds the parts that all pull request comments share. A comment shows the head and one
 * table, and collapses the rest. */
#ifndef SIM_SHOW_COMMENT_H
#define SIM_SHOW_COMMENT_H

#include "sim/show/document.h"

void pr_comment_add_title(struct doc *doc, const char *title);
/* Adds a bullet list, unless it is empty. Items after the tenth are collapsed. */
void pr_comment_add_list(struct doc *doc, const char *title, struct strs lines);
/* Everything between these two calls goes into a collapsed <details> section. */
void pr_comment_begin_collapsed(struct doc *doc, const char *title);
void pr_comment_end_collapsed(struct doc *doc);

#endif
