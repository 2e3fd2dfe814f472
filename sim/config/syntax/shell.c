/* Parses a shell script into a list of commands, each a list of words, as a POSIX shell would.
 * Nothing is expanded. A here-document becomes one word of its command, and any output to a file or
 * a pipe becomes the word ">". */
#include <string.h>

#include "sim/config/syntax/syntax.h"

#define BLANKS " \t\n"
#define OPERATORS ";&|()<>"

/* Copies $(..) or ${..} as it is, so that its blanks and operators stay within the word. */
static size_t copy_expansion(struct excerpt_builder *word, struct excerpt source, size_t at)
{
    char open = source.text[at + 1], close = open == '(' ? ')' : '}';
    size_t end = at + 2;
    for (size_t depth = 1; depth && end < source.size; end++)
        depth += (size_t)(source.text[end] == open) - (size_t)(source.text[end] == close);
    excerpt_add_range(word, source, at, end);
    return end;
}

/* Reads the word at *at, up to the first unquoted character that is in `ends`. */
static struct excerpt read_word(struct outline *outline, struct excerpt source, size_t *at,
                                const char *ends)
{
    const char *text = source.text;
    struct excerpt_builder word = {0};
    size_t i = *at;
    for (char quote = 0; text[i] && (quote || !strchr(ends, text[i]));) {
        if (quote ? text[i] == quote : text[i] == '"' || text[i] == '\'') {
            quote = quote ? 0 : text[i];
            i++;
        } else if (quote != '\'' && text[i] == '$' && (text[i + 1] == '(' || text[i + 1] == '{')) {
            i = copy_expansion(&word, source, i);
        } else if (quote != '\'' && text[i] == '\\' && text[i + 1] &&
                   (!quote || strchr("$`\"\\\n", text[i + 1]))) {
            if (text[i + 1] != '\n')
                excerpt_add_range(&word, source, i + 1, i + 2);
            i += 2;
        } else {
            excerpt_add_range(&word, source, i, i + 1);
            i++;
        }
    }
    *at = i;
    return excerpt_finish(&word, outline, source.lines[i]);
}

void split_words(struct outline *outline, struct excerpt line, struct entry *list)
{
    for (size_t at = 0; line.text[at += strspn(line.text + at, BLANKS)];)
        outline_add_text(outline, list, read_word(outline, line, &at, BLANKS));
}

struct excerpt here_document(const struct parse *parse, size_t *at, const char *delimiter)
{
    struct excerpt source = parse->source;
    struct excerpt_builder body = {0};
    size_t size = strlen(delimiter);
    while (source.text[*at]) {
        size_t begin = *at + 1, first = begin + strspn(source.text + begin, " \t");
        *at = first + strcspn(source.text + first, "\n");
        if (*at - first == size && memcmp(source.text + first, delimiter, size) == 0)
            break;
        excerpt_add_range(&body, source, begin, *at);
        excerpt_add_char(&body, '\n', source.lines[*at]);
    }
    return excerpt_finish(&body, parse->outline, source.lines[*at]);
}

struct shell {
    const struct parse *parse;
    size_t at;
    struct entry *script, *command; /* `command` is NULL between commands */
    struct entry *delimiter;        /* the delimiter of a pending here-document, or NULL */
    bool in_array;                  /* inside NAME=( .. ), whose lines are one command */
};

/* Appends the word to the current command, and begins a command if there is none. */
static struct entry *add_word(struct shell *shell, struct excerpt word)
{
    struct outline *outline = shell->parse->outline;
    if (!shell->command)
        shell->command = outline_add(outline, shell->script, ENTRY_LIST, word.lines[0]);
    return outline_add_text(outline, shell->command, word);
}

static struct entry *read_argument(struct shell *shell)
{
    const struct parse *parse = shell->parse;
    return add_word(shell, read_word(parse->outline, parse->source, &shell->at, BLANKS OPERATORS));
}

/* Returns true at the '[' of a Dockerfile's exec form, such as CMD ["etcd", "--name", "a"]. */
static bool at_exec_form(const struct shell *shell)
{
    const struct entry *command = shell->command;
    return shell->parse->source.text[shell->at] == '[' && command &&
           command->first == command->last &&
           is_one_of("CMD ENTRYPOINT", command->first->value.text);
}

static void read_exec_form(struct shell *shell)
{
    const struct parse *parse = shell->parse;
    const char *text = parse->source.text;
    for (;;) {
        shell->at += strspn(text + shell->at, " \t[,]");
        if (text[shell->at] == '\\' && text[shell->at + 1] == '\n')
            shell->at += 2;
        else if (text[shell->at] == '"')
            add_word(shell, read_word(parse->outline, parse->source, &shell->at, BLANKS ",]"));
        else
            return;
    }
}

/* Reads a shell operator. "<<" announces a here-document, and '>' or a pipe adds the word ">".
 * Operators other than redirections and an array's '(' end the command. */
static void read_operator(struct shell *shell)
{
    const char *text = shell->parse->source.text + shell->at;
    if (strncmp(text, "<<", 2) == 0 && text[2] != '<') {
        shell->at += 2 + strspn(text + 2, "- \t");
        shell->delimiter = read_argument(shell);
        return;
    }
    if (*text == '>' || (*text == '|' && text[1] != '|'))
        add_word(shell, (struct excerpt){">", shell->parse->source.lines + shell->at, 1});
    if (*text == '<' || *text == '>') {
        shell->at += strspn(text, "<>&");
        return;
    }
    shell->in_array = *text == '(' && shell->at && text[-1] == '=';
    shell->at += *text == '|' && text[1] == '|' ? 2 : 1;
    shell->command = shell->in_array ? shell->command : NULL;
}

bool parse_shell(const struct parse *parse)
{
    const char *text = parse->source.text;
    struct shell shell = {.parse = parse};
    shell.script =
        outline_add(parse->outline, parse->documents, ENTRY_LIST, parse->source.lines[0]);
    for (bool fresh = true; text[shell.at += strspn(text + shell.at, " \t")];) {
        char first = text[shell.at];
        if (first == '\n' && shell.in_array) {
            shell.at++;
        } else if (first == '\n') {
            if (shell.delimiter)
                shell.delimiter->value =
                    here_document(parse, &shell.at, shell.delimiter->value.text);
            else
                shell.at++;
            shell.command = shell.delimiter = NULL;
        } else if (first == '\\' && text[shell.at + 1] == '\n') {
            shell.at += 2;
        } else if (first == '#' || (first == ';' && fresh) || /* systemd's and SQL's too */
                   (!shell.command && strncmp(text + shell.at, "-- ", 3) == 0)) {
            shell.at += strcspn(text + shell.at, "\n");
        } else if (strchr(OPERATORS, first)) {
            read_operator(&shell);
        } else if (at_exec_form(&shell)) {
            read_exec_form(&shell);
        } else {
            read_argument(&shell);
        }
        fresh = first == '\n';
    }
    return true;
}
