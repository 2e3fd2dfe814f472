/* Strips Go (Helm) and Jinja (Ansible) templates without evaluating them. Comments and control
 * actions are dropped, and an expression becomes one word. Lines in a branch are marked, since only
 * the rendered file shows whether they take effect. */
#include <string.h>

#include "sim/config/syntax/syntax.h"

struct stripper {
    const struct parse *parse;
    struct excerpt_builder text; /* the text without the actions */
    bool *conditional;
    uint32_t depth; /* the number of open branches */
    /* How many of the open branches wrap the whole file, like Helm's "if enabled": 0 or 1. Only
     * lines at a greater `depth` are marked as conditional. */
    uint32_t wrapper_depth;
    size_t ends[3]; /* search positions for the next "}}", "%}" and "#}" */
    bool any_text, line_has_text;
};

/* Returns the end of the template action ({{ }}, {% %} or {# #}) that begins at `at`, or 0 if none
 * begins there. Only an action at the start of a line may span lines, so that braces in a comment
 * cannot hide what follows. */
static size_t template_action_end(struct stripper *stripper, size_t at)
{
    static const char opening[] = "{%#", closing[] = "}%#";
    struct excerpt source = stripper->parse->source;
    const char *text = source.text;
    const char *second = text[at] == '{' && text[at + 1] ? strchr(opening, text[at + 1]) : NULL;
    if (!second || (at && text[at - 1] == '$'))
        return 0;
    size_t kind = (size_t)(second - opening), *end = &stripper->ends[kind];
    *end = max_u64(*end, at + 2);
    while (text[*end] && (text[*end] != closing[kind] || text[*end + 1] != '}'))
        ++*end;
    bool spans = source.lines[*end] != source.lines[at];
    return text[*end] && !(spans && stripper->line_has_text) ? *end + 2 : 0;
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

/* Drops a template comment or a control action such as "if", and tracks the open branches. Any
 * other action is an expression, which replace_template_expression handles. */
static void strip_template_action(struct stripper *stripper, size_t begin, size_t end)
{
    const char *action = stripper->parse->source.text + begin;
    const char *word = action + 2 + strspn(action + 2, "-+ \t\n");
    size_t size = strspn(word, "abcdefghijklmnopqrstuvwxyz_");
    if (action[1] == '#' || strncmp(word, "/*", 2) == 0)
        return;
    if (is_among("if range with for define block macro", word, size)) {
        if (!stripper->depth++ && !stripper->any_text)
            stripper->wrapper_depth = 1;
    } else if (is_among("end endif endwith endfor endblock endmacro", word, size)) {
        stripper->depth -= stripper->depth > 0;
        if (!stripper->depth)
            stripper->wrapper_depth = 0;
    } else if (is_among("else elif", word, size)) {
        if (stripper->depth == 1)
            stripper->wrapper_depth = 0;
    } else {
        replace_template_expression(stripper, begin, end);
    }
}

bool strip_template(struct parse *parse)
{
    struct excerpt source = parse->source;
    struct stripper stripper = {.parse = parse};
    stripper.conditional = parse->outline->conditional;
    bool any = false, comment = false;
    for (size_t at = 0; at < source.size;) {
        size_t end = template_action_end(&stripper, at);
        if (end) {
            strip_template_action(&stripper, at, end);
            any = true;
            at = end;
            continue;
        }
        char character = source.text[at];
        if (character == '\n') {
            stripper.line_has_text = comment = false;
        } else if (character != ' ' && character != '\t' && !comment) {
            comment = character == '#' && !stripper.line_has_text;
            stripper.any_text = stripper.any_text || !comment;
            stripper.line_has_text = true;
            stripper.conditional[source.lines[at]] |= stripper.depth > stripper.wrapper_depth;
        }
        excerpt_add_char(&stripper.text, character, source.lines[at++]);
    }
    parse->source = excerpt_finish(&stripper.text, parse->outline, source.lines[0]);
    return any;
}
