/* Checks a shell script by the grammar of bash, as `bash -n` does. Within arithmetic and [[ .. ]],
 * it checks only quotes and brackets. */
#include <ctype.h>

#include "sim/base/paths.h"
#include "sim/base/str.h"
#include "sim/config/syntax/check.h"

#define WORD_ENDS " \t\n;&|()<>"

enum { PENDING_MAX = 16 }; /* bash has the same limit */

struct script {
    struct cursor cursor;
    /* The here-documents that begin on the next line. */
    struct {
        const char *delimiter;
        bool strips_tabs;
    } pending[PENDING_MAX];
    size_t pending_count;
    unsigned substitutions; /* the number of open $( */
    bool has_patterns;      /* the script enables patterns such as @(a|b) */
};

static bool check_list(struct script *script);

static void fail_unexpected(struct cursor *cursor)
{
    const char *at = cursor->at;
    size_t size = is_any_of(WORD_ENDS, *at) ? 1 : min_u64(strcspn(at, WORD_ENDS), 40);
    /* Any other word may be a password. */
    bool is_syntax = size == 1 || is_among("then elif else fi do done esac in", at, size);
    const char *word = is_syntax ? str_escaped(str("\"%.*s\"", (int)size, at)) : "word";
    cursor_fail(cursor, at,
                strchr("\n", *at) ? "the line ends too early" : str("unexpected %s", word));
}

/* ---- space and keywords ---- */

static void skip_blanks(struct cursor *cursor)
{
    do
        cursor->at += strspn(cursor->at, " \t");
    while (cursor_take(cursor, "\\\n"));
    if (*cursor->at == '#')
        cursor->at += strcspn(cursor->at, "\n");
}

/* The end of the script also ends a here-document: bash only warns. */
static void skip_here_documents(struct script *script)
{
    struct cursor *cursor = &script->cursor;
    for (size_t i = 0; i < script->pending_count; i++)
        for (bool is_last = false; *cursor->at && !is_last;) {
            cursor->at += script->pending[i].strips_tabs ? strspn(cursor->at, "\t") : 0;
            bool has_delimiter = cursor_take(cursor, script->pending[i].delimiter);
            if (has_delimiter && script->substitutions && *cursor->at == ')')
                break;
            is_last = has_delimiter && *cursor->at == '\n';
            cursor->at += strcspn(cursor->at, "\n");
            cursor_take(cursor, "\n");
        }
    script->pending_count = 0;
}

static void skip_lines(struct script *script)
{
    struct cursor *cursor = &script->cursor;
    for (skip_blanks(cursor); cursor_take(cursor, "\n"); skip_blanks(cursor))
        skip_here_documents(script);
}

static bool at_keyword(const struct cursor *cursor, const char *keyword)
{
    return starts_with(cursor->at, keyword) && strchr(WORD_ENDS, cursor->at[strlen(keyword)]);
}

static bool take_keyword(struct cursor *cursor, const char *keyword)
{
    skip_blanks(cursor);
    return at_keyword(cursor, keyword) && cursor_take(cursor, keyword);
}

/* Takes the keyword or ")" that continues the construct at `opening`, or fails. */
static void expect(struct cursor *cursor, const char *keyword, const char *opening)
{
    if (*keyword == ')' ? cursor_take(cursor, keyword) : take_keyword(cursor, keyword))
        return;
    if (*cursor->at)
        fail_unexpected(cursor);
    else
        cursor_fail(cursor, opening, str("the \"%s\" that belongs to this is missing", keyword));
}

/* ---- words ---- */

static void take_word_part(struct script *script, bool in_quotes);

/* Takes the rest of a quotation in which nothing nests. */
static void take_plain_quotation(struct cursor *cursor, const char *opening, bool has_escapes)
{
    for (; *cursor->at && *cursor->at != *opening; cursor->at++)
        cursor->at += has_escapes && *cursor->at == '\\' && cursor->at[1];
    if (*cursor->at)
        cursor->at++;
    else
        cursor_fail_unclosed(cursor, opening, 1);
}

/* Takes the rest of "..", ${..}, (..) or [..]. Only the last two nest without a "$". */
static void take_enclosed(struct script *script, const char *opening, const char *closing,
                          bool in_quotes)
{
    struct cursor *cursor = &script->cursor;
    cursor_descend(cursor);
    while (*cursor->at && *cursor->at != *closing) {
        const char *at = cursor->at;
        bool is_apostrophe = *at == '\'' && (*opening == '"' ||
                                             (in_quotes && at[1 + strcspn(at + 1, "'\n")] != '\''));
        if (is_apostrophe)
            cursor->at++;
        else if (*at == *opening && is_any_of("([", *at))
            take_enclosed(script, cursor->at++, closing, in_quotes);
        else
            take_word_part(script, *opening == '"');
    }
    if (!cursor_take(cursor, closing))
        cursor_fail_unclosed(cursor, opening, *opening == '$' ? 2 : 1);
    cursor->depth--;
}

/* Takes the rest of $(..), <(..) or >(..). */
static void take_substitution(struct script *script, const char *opening)
{
    struct cursor *cursor = &script->cursor;
    if (*cursor->at == '(') { /* arithmetic */
        take_enclosed(script, opening + 1, ")", false);
        return;
    }
    struct script inner = {.cursor = *cursor,
                           .substitutions = script->substitutions + 1,
                           .has_patterns = script->has_patterns};
    check_list(&inner);
    expect(&inner.cursor, ")", opening);
    *cursor = inner.cursor;
}

/* Takes one character, or a whole quotation or expansion. */
static void take_word_part(struct script *script, bool in_quotes)
{
    struct cursor *cursor = &script->cursor;
    const char *at = cursor->at;
    if (cursor_take(cursor, "$("))
        take_substitution(script, at);
    else if (cursor_take(cursor, "${"))
        take_enclosed(script, at, "}", in_quotes);
    else if (!in_quotes && cursor_take(cursor, "$'"))
        take_plain_quotation(cursor, at + 1, true);
    else if (cursor_take(cursor, "'") || cursor_take(cursor, "`"))
        take_plain_quotation(cursor, at, *at == '`');
    else if (cursor_take(cursor, "\""))
        take_enclosed(script, at, "\"", true);
    else if (!cursor_take(cursor, "$$"))
        cursor->at += 1 + (*at == '\\' && at[1]);
}

static bool take_word(struct script *script)
{
    struct cursor *cursor = &script->cursor;
    skip_blanks(cursor);
    for (const char *begin = cursor->at;;) {
        const char *at = cursor->at;
        if (cursor_take(cursor, "<(") || cursor_take(cursor, ">("))
            take_substitution(script, at);
        else if (*at == '(' && script->has_patterns && at > begin && is_any_of("?*+@!", at[-1]))
            take_enclosed(script, cursor->at++, ")", false);
        else if (strchr(WORD_ENDS, *at))
            return at > begin;
        else
            take_word_part(script, false);
    }
}

static void expect_word(struct script *script)
{
    if (!take_word(script))
        fail_unexpected(&script->cursor);
}

/* ---- simple commands ---- */

static void announce_here_document(struct script *script)
{
    struct cursor *cursor = &script->cursor;
    bool strips_tabs = cursor_take(cursor, "-");
    skip_blanks(cursor);
    const char *begin = cursor->at;
    expect_word(script);
    if (script->pending_count == PENDING_MAX) {
        cursor_fail(cursor, begin, "this line has too many here-documents");
        return;
    }
    struct text delimiter = {0};
    for (const char *at = begin; at < cursor->at; at++)
        if (!is_any_of("\"'\\", *at))
            text_bytes(&delimiter, at, 1);
    script->pending[script->pending_count].delimiter = str_take(&delimiter);
    script->pending[script->pending_count++].strips_tabs = strips_tabs;
}

static bool take_redirection(struct script *script)
{
    static const char *const operators[] = {"<<<", "<<", "&>>", "&>", ">>", ">&",
                                            ">|",  "<&", "<>",  "<",  ">"};
    struct cursor *cursor = &script->cursor;
    skip_blanks(cursor);
    const char *at = cursor->at;
    bool has_variable = *at == '{' && at[1 + name_size(at + 1)] == '}';
    at += has_variable ? name_size(at + 1) + 2 : strspn(at, DECIMAL_DIGITS);
    if (!*at || at[1] == '(')
        return false;
    for (size_t i = 0; i < countof(operators); i++) {
        if (!starts_with(at, operators[i]))
            continue;
        cursor->at = at + strlen(operators[i]);
        if (strcmp(operators[i], "<<") == 0)
            announce_here_document(script);
        else
            expect_word(script);
        return true;
    }
    return false;
}

static void check_array(struct script *script)
{
    const char *opening = script->cursor.at++;
    do
        skip_lines(script);
    while (take_word(script));
    expect(&script->cursor, ")", opening);
}

static bool take_compound_command(struct script *script);

static void check_function_body(struct script *script)
{
    skip_lines(script);
    if (!take_compound_command(script))
        fail_unexpected(&script->cursor);
}

/* Takes the "()" after the name of a function. */
static bool take_empty_parentheses(struct cursor *cursor)
{
    skip_blanks(cursor);
    if (*cursor->at != '(')
        return false;
    const char *end = cursor->at + 1 + strspn(cursor->at + 1, " \t");
    if (*end == ')')
        cursor->at = end + 1;
    return *end == ')';
}

static void check_simple_command(struct script *script)
{
    struct cursor *cursor = &script->cursor;
    size_t count = 0;
    for (; take_redirection(script) || take_word(script); count++)
        if (*cursor->at == '(' && cursor->at[-1] == '=')
            check_array(script);
    if (!count)
        fail_unexpected(cursor);
    else if (count == 1 && take_empty_parentheses(cursor))
        check_function_body(script);
}

/* ---- compound commands ---- */

/* Checks a list that must have a command. */
static void check_body(struct script *script)
{
    if (!check_list(script) && *script->cursor.at)
        fail_unexpected(&script->cursor);
}

static void check_body_until(struct script *script, const char *keyword, const char *opening)
{
    check_body(script);
    expect(&script->cursor, keyword, opening);
}

static void check_if(struct script *script, const char *opening)
{
    struct cursor *cursor = &script->cursor;
    do {
        check_body_until(script, "then", opening);
        check_body(script);
    } while (take_keyword(cursor, "elif"));
    if (take_keyword(cursor, "else"))
        check_body(script);
    expect(cursor, "fi", opening);
}

static void check_for(struct script *script, const char *opening)
{
    struct cursor *cursor = &script->cursor;
    skip_blanks(cursor);
    if (starts_with(cursor->at, "(("))
        take_enclosed(script, cursor->at++, ")", false);
    else
        expect_word(script);
    skip_lines(script);
    for (bool has_words = take_keyword(cursor, "in"); has_words;)
        has_words = take_word(script);
    cursor_take(cursor, ";");
    skip_lines(script);
    bool has_braces = take_keyword(cursor, "{");
    if (!has_braces)
        expect(cursor, "do", opening);
    check_body_until(script, has_braces ? "}" : "done", opening);
}

static void check_case(struct script *script, const char *opening)
{
    struct cursor *cursor = &script->cursor;
    expect_word(script);
    skip_lines(script);
    expect(cursor, "in", opening);
    do {
        skip_lines(script);
        if (!*cursor->at || at_keyword(cursor, "esac"))
            break;
        cursor_take(cursor, "(");
        do {
            expect_word(script);
            skip_blanks(cursor);
        } while (cursor_take(cursor, "|"));
        expect(cursor, ")", opening);
        check_list(script);
    } while (cursor_take(cursor, ";;&") || cursor_take(cursor, ";;") || cursor_take(cursor, ";&"));
    expect(cursor, "esac", opening);
}

/* Checks the rest of [[ .. ]]. A regular expression in parentheses may contain any sign. */
static void check_condition(struct script *script, const char *opening)
{
    struct cursor *cursor = &script->cursor;
    for (skip_lines(script); !take_keyword(cursor, "]]"); skip_lines(script)) {
        if (strchr(";)", *cursor->at) || at_keyword(cursor, "[[")) {
            cursor_fail_unclosed(cursor, opening, 2);
            return;
        }
        while (!strchr(" \t\n;)", *cursor->at) && !at_keyword(cursor, "]]"))
            if (*cursor->at == '(')
                take_enclosed(script, cursor->at++, ")", false);
            else if (is_any_of("&|<>", *cursor->at))
                cursor->at++;
            else
                take_word(script);
    }
}

static bool take_compound_command(struct script *script)
{
    struct cursor *cursor = &script->cursor;
    const char *opening = cursor->at;
    if (starts_with(opening, "((")) {
        take_enclosed(script, cursor->at++, ")", false);
    } else if (cursor_take(cursor, "(")) {
        check_body_until(script, ")", opening);
    } else if (take_keyword(cursor, "{")) {
        check_body_until(script, "}", opening);
    } else if (take_keyword(cursor, "[[")) {
        check_condition(script, opening);
    } else if (take_keyword(cursor, "if")) {
        check_if(script, opening);
    } else if (take_keyword(cursor, "for") || take_keyword(cursor, "select")) {
        check_for(script, opening);
    } else if (take_keyword(cursor, "while") || take_keyword(cursor, "until")) {
        check_body_until(script, "do", opening);
        check_body_until(script, "done", opening);
    } else if (take_keyword(cursor, "case")) {
        check_case(script, opening);
    } else {
        return false;
    }
    while (take_redirection(script))
        continue;
    return true;
}

/* ---- lists of commands ---- */

static bool at_end_of_list(const struct cursor *cursor)
{
    static const char *const keywords[] = {"then", "elif", "else", "fi", "do",
                                           "done", "esac", "in",   "}",  "]]"};
    for (size_t i = 0; i < countof(keywords); i++)
        if (at_keyword(cursor, keywords[i]))
            return true;
    return strchr(");", *cursor->at) != NULL;
}

/* Skips the name in "coproc NAME { .. }". */
static void skip_coprocess_name(struct cursor *cursor)
{
    skip_blanks(cursor);
    const char *end = cursor->at + name_size(cursor->at);
    if (is_any_of("{(", end[strspn(end, " \t")]))
        cursor->at = end;
}

static void check_command(struct script *script)
{
    struct cursor *cursor = &script->cursor;
    bool has_prefix = false;
    while (take_keyword(cursor, "!") || take_keyword(cursor, "time") ||
           (has_prefix && take_keyword(cursor, "-p")))
        has_prefix = true;
    if (has_prefix && strchr(";\n", *cursor->at))
        return;
    if (take_keyword(cursor, "coproc"))
        skip_coprocess_name(cursor);
    if (take_keyword(cursor, "function")) {
        expect_word(script);
        take_empty_parentheses(cursor);
        check_function_body(script);
    } else if (at_end_of_list(cursor)) {
        fail_unexpected(cursor);
    } else if (!take_compound_command(script)) {
        check_simple_command(script);
    }
}

/* Checks commands up to a keyword or sign that ends the list. Returns false if there is none. */
static bool check_list(struct script *script)
{
    struct cursor *cursor = &script->cursor;
    cursor_descend(cursor);
    skip_lines(script);
    bool any = !at_end_of_list(cursor);
    for (bool has_more = any; has_more;) {
        check_command(script);
        skip_blanks(cursor);
        bool is_joined = cursor_take(cursor, "&&") || cursor_take(cursor, "||") ||
                         cursor_take(cursor, "|&") || cursor_take(cursor, "|");
        bool ends_case = starts_with(cursor->at, ";;") || starts_with(cursor->at, ";&");
        if (!is_joined && (ends_case || !is_any_of(";&\n", *cursor->at)))
            break;
        cursor->at += !is_joined && *cursor->at != '\n';
        skip_lines(script);
        has_more = is_joined || !at_end_of_list(cursor);
    }
    cursor->depth--;
    return any;
}

bool check_shell(const struct parse *parse)
{
    struct script script = {.cursor = cursor_open(parse, "shell script"),
                            .has_patterns = strstr(parse->source.text, "extglob") != NULL};
    check_list(&script);
    if (*script.cursor.at)
        fail_unexpected(&script.cursor);
    return !script.cursor.failed;
}
