/* Appends untrusted text to an HTML page. Every function escapes the text. */
#ifndef SIM_BASE_HTML_H
#define SIM_BASE_HTML_H

#include "sim/base/str.h"

const char *str_html(const char *words);
/* Returns the words as a link, or plain if the address is NULL or empty. */
const char *html_link(const char *address, const char *words);
void html_add_escaped(struct text *html, const char *words);
/* Appends escaped text for a <pre> element, keeping its newlines. */
void html_lines(struct text *html, const char *lines);
/* Appends an element that contains `words`, escaped. `tag` may include attributes, as in "td
 * class=wide". */
void html_element(struct text *html, const char *tag, const char *words);

#endif
