#include "sim/base/html.h"

#include <string.h>

#include "sim/base/file.h"
#include "sim/base/paths.h"

const char *str_with_entities(const char *words, const char *special)
{
    static const char *const entities[] = {
        ['&'] = "&amp;", ['<'] = "&lt;", ['>'] = "&gt;", ['"'] = "&quot;", ['\''] = "&#39;"};
    struct text safe = {0}, html = {0};
    text_escape_lines(&safe, words);
    for (words = text_of(&safe); *words; words++)
        if (strchr(special, *words))
            text_add(&html, "%s", entities[(unsigned char)*words]);
        else
            text_bytes(&html, words, 1);
    text_close(&safe);
    return str_take(&html);
}

void html_element(struct text *html, const char *tag, const char *words)
{
    text_add(html, "<%s>%s</%.*s>", tag, str_html(words), (int)strcspn(tag, " "), tag);
}

void html_lines(struct text *html, const char *lines)
{
    text_add(html, "%s%s", str_html(lines), IF(*lines && lines[strlen(lines) - 1] != '\n', "\n"));
}

const char *str_html(const char *words)
{
    return str_with_entities(words, "&<>\"'");
}

const char *html_link(const char *address, const char *words)
{
    return address && *address ? str("<a href=\"%s\">%s</a>", str_html(address), str_html(words))
                               : str_html(words);
}

bool html_write_page(const char *path, const char *template, const struct placeholder *values,
                     struct error *error)
{
    struct file_out file = {0};
    if (!file_out_open(&file, path, error))
        return false;
    for (const char *mark; (mark = strstr(template, "{{")); template = strstr(mark, "}}") + 2) {
        fwrite(template, 1, (size_t)(mark - template), file.stream);
        for (const struct placeholder *one = values; one->mark; one++)
            if (one->html && starts_with(mark, one->mark))
                fputs(one->html, file.stream);
    }
    fputs(template, file.stream);
    return file_out_keep(&file, error);
}
