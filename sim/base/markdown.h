/* Escapes users' text for GitHub and GitLab Markdown, so that it is not read as markup. */
#ifndef SIM_BASE_MARKDOWN_H
#define SIM_BASE_MARKDOWN_H

#include "sim/base/str.h"

/* Appends text to a line or table cell, replacing Markdown's special characters with HTML
 * entities. */
void markdown_escape_inline(struct text *text, const char *words);
const char *str_markdown(const char *words);
/* Appends escaped text for a <pre> element, keeping its newlines. */
void markdown_escape_pre(struct text *text, const char *lines);

#endif
