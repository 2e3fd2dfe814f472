/* Pictures within a page. */
#ifndef SIM_ANALYSIS_REPORT_HTML_H
#define SIM_ANALYSIS_REPORT_HTML_H

#include "sim/base/html.h"

/* A picture of gnuplot's, inline. Its ids get the prefix, so that a page may have several; `alt`
 * says what it shows to who does not see it. */
void html_svg(struct text *html, const char *svg, const char *prefix, const char *alt);

#endif
