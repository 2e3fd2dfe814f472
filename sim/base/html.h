/* HTML from words that anybody may have written: all of them are escaped. */
#ifndef SIM_BASE_HTML_H
#define SIM_BASE_HTML_H

#include "sim/base/text.h"

void html_words(struct text *html, const char *words);
/* The same for <pre>: newlines stay. */
void html_lines(struct text *html, const char *lines);
/* An element: "td", or with attributes: "td class=wide". */
void html_element(struct text *html, const char *tag, const char *words);

#endif
