/* Escapes untrusted text for HTML and XML, and fills the templates of pages. */
#ifndef SIM_BASE_HTML_H
#define SIM_BASE_HTML_H

#include "sim/base/str.h"

/* Escapes control characters, and writes the `special` ones, some of &<>"', as entities. */
const char *str_with_entities(const char *words, const char *special);
const char *str_html(const char *words);
/* Returns the words as a link, or plain if the address is NULL or empty. */
const char *html_link(const char *address, const char *words);
/* Appends escaped text for a <pre> element, keeping its newlines. */
void html_lines(struct text *html, const char *lines);
/* Appends an element that contains `words`, escaped. `tag` may include attributes, as in "td
 * class=wide". */
void html_element(struct text *html, const char *tag, const char *words);

struct placeholder {
    const char *mark; /* such as "{{name}}"; NULL ends the list */
    const char *html; /* is inserted without escaping; may be NULL */
};
bool html_write_page(const char *path, const char *template, const struct placeholder *values,
                     struct error *error);

#endif
