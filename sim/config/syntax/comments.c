#include "sim/config/syntax/comments.h"

#include <ctype.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/str.h"

struct scan {
    const char *at;
    char before, last; /* the previous character, and the line's last visible one or 0 */
    bool is_sql, is_javascript, is_hcl;
    const char *block_ends[2]; /* the next end of a C comment and of an XML comment */
};

/* Remembers where the mark is, so that many comments that are not closed take linear time. */
static size_t size_up_to(const char *at, const char *mark, const char **end)
{
    while (*end < at + 2 || (**end && !starts_with(*end, mark)))
        *end = *end < at + 2 ? at + 2 : *end + 1;
    return **end ? (size_t)(*end - at) + strlen(mark) : 0;
}

/* Returns the size of the comment that begins here, or 0. */
static size_t comment_size(struct scan *scan)
{
    const char *at = scan->at;
    bool is_apart = strchr(" \t\n", scan->before) != NULL;
    bool follows_code = is_apart || strchr(";,", scan->before);
    if (starts_with(at, "<!--"))
        return size_up_to(at, "-->", &scan->block_ends[1]);
    /* HCL's here-documents hold paths and URLs, and JavaScript's patterns hold slashes. */
    bool is_sure = scan->is_javascript ? !strchr(":\\", scan->before)
                                       : scan->is_hcl && strchr("]{,=", scan->last);
    /* Elsewhere these characters may be a pattern of paths. */
    if (starts_with(at, "/*") &&
        (is_sure || (follows_code && (strchr(" *", at[2]) || isalpha((unsigned char)at[2]) ||
                                      (!scan->last && !strchr(")|./", at[2]))))))
        return size_up_to(at, "*/", &scan->block_ends[0]);
    bool ends_line =
        (is_apart && *at == '#') || ((follows_code || is_sure) && starts_with(at, "//")) ||
        (!scan->last && strchr(";!", *at)) ||
        (scan->is_sql ? starts_with(at, "--") : strchr(";", scan->last) && starts_with(at, "-- "));
    return ends_line ? strcspn(at, "\n") : 0;
}

/* Returns the size of the string that begins here, which ends with its line at the latest, or 1. */
static size_t token_size(const struct scan *scan)
{
    const char *at = scan->at;
    size_t size = 1;
    if (!strchr(scan->is_javascript ? "\"'`" : "\"'", *at) ||
        isalnum((unsigned char)scan->before) || scan->before == '\\')
        return 1;
    while (!strchr("\n", at[size]) && at[size] != *at)
        size += *at == '"' && at[size] == '\\' && at[size + 1] ? 2 : 1;
    return at[size] == *at ? size + 1 : 1;
}

const char *without_comments(const char *name, const char *text)
{
    struct text code = {0};
    const char *ending = name && strchr(name, '.') ? strrchr(name, '.') : "";
    struct scan scan = {text,
                        '\n',
                        .is_sql = is_one_of(".sql", ending),
                        .is_javascript = is_one_of(".js", ending),
                        .is_hcl = is_one_of(".hcl .tf .tfvars .nomad", ending),
                        {text, text}};
    while (*scan.at) {
        size_t comment = comment_size(&scan), size = comment ? comment : token_size(&scan);
        for (; size; size--, scan.at++) {
            scan.before = (char)(comment && *scan.at != '\n' ? ' ' : *scan.at);
            text_bytes(&code, &scan.before, 1);
            if (!strchr(" \t", scan.before))
                scan.last = (char)(scan.before == '\n' ? 0 : scan.before);
        }
    }
    return str_take(&code);
}

struct excerpt excerpt_without_comments(struct outline *outline, const char *name,
                                        struct excerpt text)
{
    text.text = memcpy(outline_allocate(outline, text.size + 1, 1),
                       without_comments(name, text.text), text.size);
    return text;
}
