#include "sim/base/html.h"

#include <string.h>

void html_add_escaped(struct text *html, const char *words)
{
    static const struct {
        char letter;
        const char *name;
    } letters[] = {{'&', "&amp;"}, {'<', "&lt;"}, {'>', "&gt;"}, {'"', "&quot;"}, {'\'', "&#39;"}};
    struct text safe = {0};
    text_escape_lines(&safe, words);
    words = text_of(&safe);
    while (*words) {
        size_t plain = strcspn(words, "&<>\"'");
        text_bytes(html, words, plain);
        words += plain;
        for (size_t i = 0; i < countof(letters) && *words; i++)
            if (*words == letters[i].letter) {
                text_add(html, "%s", letters[i].name);
                words++;
                break;
            }
    }
    text_close(&safe);
}

void html_element(struct text *html, const char *tag, const char *words)
{
    text_add(html, "<%s>", tag);
    html_add_escaped(html, words);
    text_add(html, "</%.*s>", (int)strcspn(tag, " "), tag);
}

void html_lines(struct text *html, const char *lines)
{
    struct text line = {0};
    while (*lines) {
        text_clear(&line);
        text_bytes(&line, lines, strcspn(lines, "\n"));
        html_add_escaped(html, text_of(&line));
        text_add(html, "\n");
        lines += line.count + (lines[line.count] == '\n');
    }
    text_close(&line);
}

const char *str_html(const char *words)
{
    struct text text = {0};
    html_add_escaped(&text, words);
    return str_take(&text);
}

const char *html_link(const char *address, const char *words)
{
    return address && *address ? str("<a href=\"%s\">%s</a>", str_html(address), str_html(words))
                               : str_html(words);
}
