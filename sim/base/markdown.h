/* Escapes users' text for GitHub and GitLab Markdown, so that it is not read as markup. */
#ifndef SIM_BASE_MARKDOWN_H
#define SIM_BASE_MARKDOWN_H

#include "sim/base/str.h"

/* Returns text for a line or table cell, with Markdown's special characters as HTML entities. */
const char *str_markdown(const char *words);
/* Appends escaped text for a <pre> element, keeping its newlines. */
void markdown_escape_pre(struct text *text, const char *lines);

#endif
