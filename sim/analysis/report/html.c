#include "sim/analysis/report/html.h"

#include <string.h>

/* Within a tag, an id follows any of these. */
static size_t before_id(const char *at)
{
    static const char *const marks[] = {" id='", " id=\"", "href='#", "url(#"};
    for (size_t i = 0; i < countof(marks); i++)
        if (strncmp(at, marks[i], strlen(marks[i])) == 0)
            return strlen(marks[i]);
    return 0;
}

/* gnuplot writes a title of its own, which browsers show beside the pointer. */
void html_svg(struct text *html, const char *svg, const char *prefix, const char *alt)
{
    const char *head = strstr(svg, "<svg"), *body = head ? strstr(head, "<g ") : NULL;
    bool tag = false;
    if (!body)
        return;
    text_bytes(html, head, (size_t)(strchr(head, '>') - head));
    text_add(html, " role=\"img\" aria-label=\"");
    html_words(html, alt);
    text_add(html, "\">\n");
    for (const char *at = body; *at;) {
        size_t size = tag ? before_id(at) : 0;
        tag = *at == '<' || (tag && *at != '>');
        text_bytes(html, at, size ? size : 1);
        at += size ? size : 1;
        if (size)
            text_add(html, "%s-", prefix);
    }
}
