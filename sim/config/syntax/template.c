/* Strips the templates of Go (Helm), Jinja (Ansible), Terraform and ERB without evaluating them.
 * Their comments and control actions are dropped, and an expression becomes one word. Lines in a
 * branch or loop are marked, since only the rendered file shows how often they take effect. */
#include <string.h>

#include "sim/base/paths.h"
#include "sim/config/syntax/syntax.h"

#define TEMPLATE_ENDINGS "ctmpl epp erb gotmpl in j2 jinja jinja2 template tftpl tmpl tpl"

static const struct {
    const char *open, *close;
} delimiters[] = {{"{{", "}}"}, {"{%", "%}"}, {"{#", "#}"}, {"<%", "%>"}, {"%{", "}"}};

enum action { ACTION_EXPRESSION, ACTION_COMMENT, ACTION_IF, ACTION_LOOP, ACTION_ELSE, ACTION_END };

/* `at` is the opening delimiter, and `end` is after the closing one. */
static enum action classify_action(const char *at, const char *end)
{
    const char *word = at + 2 + strspn(at + 2, "-+~ \t\n"), *last = end - 1;
    size_t size = strspn(word, "abcdefghijklmnopqrstuvwxyz_");
    while (last > word && strchr("%>- ", *last))
        last--;
    if (at[1] == '#' || starts_with(at, "<%#") || starts_with(word, "/*"))
        return ACTION_COMMENT;
    if (is_among("if unless case with define block macro", word, size))
        return ACTION_IF;
    if (is_among("else elif elsif when", word, size) ||
        (*at == '<' && *word == '}' && *last == '{'))
        return ACTION_ELSE;
    if (is_among("end endif endwith endfor endblock endmacro", word, size) ||
        (*at == '<' && *word == '}'))
        return ACTION_END;
    bool opens_ruby_block = *at == '<' && (strchr("|{", *last) || starts_with(last - 2, " do"));
    return opens_ruby_block || is_among("range for while", word, size) ? ACTION_LOOP
                                                                       : ACTION_EXPRESSION;
}

bool is_template(const char *name, const char *text)
{
    const char *code = without_comments(name, text), *dot = strrchr(path_basename(name), '.');
    bool has_format = false;
    for (const char *at = code; *at; at++) {
        has_format = *at != '\n' &&
                     (has_format || starts_with(at, "--format") || starts_with(at, " inspect "));
        /* HashiCorp's servers evaluate {{ GetPrivateIP }}, and Docker evaluates --format. */
        if (starts_with(at, "{{") && !has_format &&
            !starts_with(at + 2 + strspn(at + 2, "- "), "Get"))
            return true;
        if (starts_with(at, "{%") || starts_with(at, "<%") || starts_with(at, "%{ ") ||
            starts_with(at, "%{~") || (starts_with(at, "{#") && (at == code || at[-1] != '$')))
            return true;
    }
    return dot && is_one_of(TEMPLATE_ENDINGS, dot + 1);
}

struct stripper {
    const struct parse *parse;
    struct excerpt_builder text; /* the text without the actions */
    const char *code;            /* the source without its comments, where no action begins */
    uint32_t depth;              /* the number of open branches */
    /* How many of the open branches wrap the whole file, like Helm's "if enabled": 0 or 1. Only
     * lines at a greater `depth` are marked as conditional. */
    uint32_t wrapper_depth;
    size_t ends[countof(delimiters)]; /* search positions for the next closing delimiters */
    bool any_text, line_has_text;
};

/* Returns the end of the template action that begins at `at`, or 0 if none begins there. Only an
 * action at the start of a line may span lines, so that braces in a string cannot hide what
 * follows. */
static size_t template_action_end(struct stripper *stripper, size_t at)
{
    struct excerpt source = stripper->parse->source;
    const char *text = source.text;
    size_t kind = 0;
    while (kind < countof(delimiters) && !starts_with(stripper->code + at, delimiters[kind].open))
        kind++;
    if (kind == countof(delimiters) || (at && text[at - 1] == '$'))
        return 0;
    size_t *close = &stripper->ends[kind];
    *close = max_u64(*close, at + 2);
    while (text[*close] && !starts_with(text + *close, delimiters[kind].close))
        ++*close;
    if (!text[*close] || (source.lines[*close] != source.lines[at] && stripper->line_has_text))
        return 0;
    size_t end = *close + strlen(delimiters[kind].close);
    /* Terraform's expressions have a dollar sign: this is a format of curl or Hiera. */
    return text[at] == '%' && classify_action(text + at, text + end) == ACTION_EXPRESSION ? 0 : end;
}

/* Replaces an expression such as {{ .Values.x }} with one word that begins with
 * TEMPLATE_EXPRESSION. An expression alone on its line is kept as unparsed text instead. */
static void replace_template_expression(struct stripper *stripper, size_t begin, size_t end)
{
    const struct parse *parse = stripper->parse;
    struct excerpt source = parse->source;
    if (!stripper->line_has_text &&
        strchr("\n", source.text[end + strspn(source.text + end, " ")])) {
        outline_add_unparsed(parse->outline, parse->documents,
                             excerpt_trimmed(parse->outline, source, begin, end));
        parse->outline->conditional[source.lines[begin]] = true;
        return;
    }
    for (const char *mark = TEMPLATE_EXPRESSION; *mark; mark++)
        excerpt_add_char(&stripper->text, *mark, source.lines[begin]);
    for (size_t i = begin + 2; i < end - 2; i++) {
        size_t size = min_u64(name_size(source.text + i), end - 2 - i);
        excerpt_add_range(&stripper->text, source, i, i + size);
        excerpt_add_char(&stripper->text, '~', source.lines[begin]);
        i += size;
    }
    stripper->line_has_text = true;
}

static void strip_template_action(struct stripper *stripper, size_t begin, size_t end)
{
    const char *text = stripper->parse->source.text;
    enum action action = classify_action(text + begin, text + end);
    if (action == ACTION_IF && !stripper->depth && !stripper->any_text)
        stripper->wrapper_depth = 1;
    if ((action == ACTION_ELSE || action == ACTION_END) && stripper->depth == 1)
        stripper->wrapper_depth = 0;
    stripper->depth += action == ACTION_IF || action == ACTION_LOOP;
    stripper->depth -= action == ACTION_END && stripper->depth;
    if (action == ACTION_EXPRESSION)
        replace_template_expression(stripper, begin, end);
}

bool strip_template(struct parse *parse)
{
    struct excerpt source = parse->source;
    struct stripper stripper = {parse, .code = without_comments(parse->outline->file, source.text)};
    bool any = false;
    for (size_t at = 0; at < source.size;) {
        size_t end = template_action_end(&stripper, at);
        if (end) {
            strip_template_action(&stripper, at, end);
            any = true;
            at = end;
            continue;
        }
        char character = source.text[at];
        if (!strchr(" \t", character))
            stripper.line_has_text = character != '\n';
        if (!strchr(" \t\n", stripper.code[at])) {
            stripper.any_text = true;
            parse->outline->conditional[source.lines[at]] |=
                stripper.depth > stripper.wrapper_depth;
        }
        excerpt_add_char(&stripper.text, character, source.lines[at++]);
    }
    parse->source = excerpt_finish(&stripper.text, parse->outline, source.lines[0]);
    return any;
}
