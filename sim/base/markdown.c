#include "sim/base/markdown.h"

#include <string.h>

void markdown_escape_pre(struct text *text, const char *words)
{
    struct text safe = {0};
    text_escape_lines(&safe, words);
    for (words = text_of(&safe); *words; words++) {
        if (*words == '&')
            text_add(text, "&amp;");
        else if (*words == '<')
            text_add(text, "&lt;");
        else if (*words == '>')
            text_add(text, "&gt;");
        else
            text_bytes(text, words, 1);
    }
    text_close(&safe);
}

void markdown_escape_inline(struct text *text, const char *words)
{
    struct text safe = {0};
    text_escape(&safe, words);
    for (words = text_of(&safe); *words; words++)
        if (strchr("|*_`[]\\~#&<>!", *words))
            text_add(text, "&#%d;", *words);
        else
            text_bytes(text, words, 1);
    text_close(&safe);
}

const char *str_markdown(const char *words)
{
    struct text text = {0};
    markdown_escape_inline(&text, words);
    return str_take(&text);
}
