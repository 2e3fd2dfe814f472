#include "sim/base/markdown.h"

#include <string.h>

#include "sim/base/html.h"

void markdown_escape_pre(struct text *text, const char *words)
{
    text_add(text, "%s", str_with_entities(words, "&<>"));
}

const char *str_markdown(const char *words)
{
    struct text text = {0};
    for (words = str_escaped(words); *words; words++)
        text_add(&text, strchr("|*_`[]\\~#&<>!", *words) ? "&#%d;" : "%c", *words);
    return str_take(&text);
}
