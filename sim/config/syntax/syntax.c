#include "sim/config/syntax/syntax.h"

#include <ctype.h>
#include <string.h>

#include "sim/base/paths.h"

static const struct {
    const char *endings;
    bool (*parse)(const struct parse *parse);
} syntaxes[] = {
    [SYNTAX_YAML] = {"yaml yml", parse_yaml},
    [SYNTAX_JSON] = {"json", parse_json},
    [SYNTAX_PROPERTIES] = {"properties", parse_properties},
    [SYNTAX_SHELL] = {"sh bash env sql", parse_shell},
    [SYNTAX_UNIT] = {"service container", parse_unit},
    [SYNTAX_HCL] = {"hcl tf tfvars nomad js", parse_hcl},
    [SYNTAX_TOML] = {"toml", parse_toml},
    [SYNTAX_XML] = {"xml", parse_xml},
};

bool refuse_syntax(const struct parse *parse, size_t at, const char *why)
{
    unsigned column = 1 + parse->indentation;
    for (size_t i = at; i && parse->source.text[i - 1] != '\n'; i--)
        column += ((unsigned char)parse->source.text[i - 1] & 0xc0) != 0x80; /* UTF-8 */
    return refuse(parse->error, "%s:%u: %s", outline_place(parse->outline, parse->source.lines[at]),
                  column, why);
}

/* ---- detecting the syntax ---- */

/* Guesses the syntax from a line that begins with '[': a header, a shell test or a JSON list. */
static enum syntax syntax_of_header(const char *line)
{
    size_t size = name_size(line + 1);
    if (is_among("Unit Service Install Container", line + 1, size) &&
        isupper((unsigned char)line[1]))
        return SYNTAX_UNIT;
    if (line[1] == ' ' && line[2] != '"' && line[2] != '{')
        return SYNTAX_SHELL;
    return isalpha((unsigned char)line[1 + (line[1] == '[')]) && line[1 + size] != ','
               ? SYNTAX_TOML
               : SYNTAX_JSON;
}

/* Guesses the syntax from a line that begins with a name. If several syntaxes fit, sets `likely`
 * and returns SYNTAX_UNKNOWN. */
static enum syntax syntax_of_assignment(const char *line, enum syntax *likely)
{
    size_t quote = *line == '"' || *line == '\'', size = name_size(line + quote);
    const char *end = line + quote + size + (quote && line[quote + size] == *line);
    const char *sign = end + strspn(end, " \t"), *stop = line + strcspn(line, "\n");
    const char *value = sign + strspn(sign, "= \t");
    bool dotted = isalpha((unsigned char)*line) && memchr(line, '.', size) &&
                  !starts_with(end - min_u64(size, 3), ".sh");
    if (*sign == ':' && strchr(" \t\n", sign[1]))
        return SYNTAX_YAML;
    if (*end == '=' && (starts_with(line, "Exec") || starts_with(line, "Environment")))
        return SYNTAX_UNIT;
    if (*line == '-' || (*end == '=' && is_upper_case(line, size)))
        return SYNTAX_SHELL;
    if (*sign == '{' || (*end == '(' && end[1] != ')') || (*sign == '=' && *value == '{') ||
        (*sign == '"' && memchr(sign, '{', (size_t)(stop - sign)) &&
         !memchr(sign, '$', (size_t)(stop - sign))))
        return SYNTAX_HCL;
    if (dotted && *value != '"' && *value != '-' && stop[-1] != ';')
        return SYNTAX_PROPERTIES;
    if (*sign != '=')
        return *likely ? *likely : SYNTAX_SHELL;
    if (!*likely)
        *likely = sign > end ? SYNTAX_HCL : SYNTAX_SHELL;
    return SYNTAX_UNKNOWN;
}

/* Guesses the syntax from one line, or returns SYNTAX_UNKNOWN. An ambiguous line may set
 * `likely`. */
static enum syntax syntax_of_line(const char *line, enum syntax *likely)
{
    if (starts_with(line, "#!/"))
        return SYNTAX_SHELL;
    if (strchr("#;\n", *line))
        return SYNTAX_UNKNOWN;
    if (starts_with(line, "---") || starts_with(line, "%YAML") ||
        (*line == '-' && strchr(" \n", line[1])))
        return SYNTAX_YAML;
    if (starts_with(line, "//") || starts_with(line, "/*"))
        return SYNTAX_HCL;
    switch (*line) {
    case '!':
        return SYNTAX_PROPERTIES;
    case '<':
        return SYNTAX_XML;
    case '{':
        return SYNTAX_JSON;
    case '[':
        return syntax_of_header(line);
    default:
        return syntax_of_assignment(line, likely);
    }
}

/* Java's properties may have "a.b: value" lines too. Returns true if the first key has a dot, and
 * a later line could not be YAML. */
static bool resembles_yaml_but_is_properties(const char *text)
{
    bool is_first = true;
    for (; *(text += strspn(text, "\n")); text += strcspn(text, "\n")) {
        if (*text == '#')
            continue;
        const char *end = text + name_size(text), *sign = end + strspn(end, " \t");
        if (is_first && !memchr(text, '.', (size_t)(end - text)))
            return false;
        is_first = false;
        if (*text == '!' ||
            (isalpha((unsigned char)*text) && !(*sign == ':' && strchr(" \t\n", sign[1]))) ||
            starts_with(text + strcspn(text, "\\\n"), "\\\n"))
            return true;
    }
    return false;
}

enum syntax syntax_of(const char *name, const char *text)
{
    const char *dot = name ? strrchr(name, '.') : NULL;
    for (enum syntax syntax = SYNTAX_YAML; dot && syntax < countof(syntaxes); syntax++)
        if (is_one_of(syntaxes[syntax].endings, dot + 1))
            return syntax;
    const char *code = without_comments(name, text);
    /* NATS's .conf files have "key: value" lines, as YAML does, but blocks in braces. */
    if (dot && is_one_of("conf", dot + 1) && strstr(code, "\n}") &&
        syntax_of(NULL, text) == SYNTAX_YAML)
        return SYNTAX_HCL;
    /* The output of `kafka-topics --describe` resembles YAML, but is lines of words. */
    const char *first = code + strspn(code, " \t\n");
    if (starts_with(first, "Topic:") && strstr(first, "PartitionCount:"))
        return SYNTAX_SHELL;
    enum syntax syntax = SYNTAX_UNKNOWN, likely = SYNTAX_UNKNOWN;
    for (const char *at = text; !syntax && *(at += strspn(at, " \t\n")); at += strcspn(at, "\n"))
        syntax = syntax_of_line(at, &likely);
    if (syntax == SYNTAX_YAML && resembles_yaml_but_is_properties(text))
        return SYNTAX_PROPERTIES;
    return syntax ? syntax : likely ? likely : SYNTAX_SHELL;
}

/* ---- parsing ---- */

/* Text in braces or brackets that is not JSON is YAML, unless it has JavaScript's comments, which
 * YAML would read as keys. */
static enum syntax syntax_of_braces(const struct parse *parse)
{
    const char *text = parse->source.text;
    if (is_json(parse))
        return SYNTAX_JSON;
    return strstr(text, " //") || strstr(text, "\n//") || strstr(text, "/*") ? SYNTAX_HCL
                                                                             : SYNTAX_YAML;
}

enum syntax syntax_parse(struct parse *parse, enum syntax syntax)
{
    syntax = syntax == SYNTAX_JSON ? syntax_of_braces(parse) : syntax;
    parse->documents = outline_add(parse->outline, NULL, ENTRY_LIST, parse->source.lines[0]);
    return syntaxes[syntax].parse(parse) ? syntax : SYNTAX_UNKNOWN;
}

/* Returns the syntax in which the server reads a file that is, by its name or text, in `syntax`. */
static enum syntax syntax_for_server(const struct parse *parse, enum syntax syntax,
                                     struct server_formats server)
{
    const char *text = parse->source.text, *first = text + strspn(text, " \t\n");
    bool is_named = ends_with(parse->outline->file, ".json");
    if (server.syntax == SYNTAX_HCL && syntax == SYNTAX_HCL && *first == '{')
        return SYNTAX_JSON;
    if (syntax != SYNTAX_JSON || is_json(parse))
        return syntax;
    if (server.json == JSON_BY_HCL && is_named && *first != '{')
        return SYNTAX_HCL;
    /* A chart's values may be YAML in braces, whose keys need no quotes. */
    const char *key = first + strspn(first, "{[ \t\n");
    bool has_plain_key = isalpha((unsigned char)*key) && key[name_size(key)] == ':';
    return server.json == JSON_BY_YAML ||
                   (server.syntax == SYNTAX_HCL && !is_named && has_plain_key)
               ? SYNTAX_YAML
               : SYNTAX_JSON;
}

/* Replaces the parse error if the file is a program in a language such as Nix or Jsonnet. The
 * original error would mislead, because it is about a syntax that the file only resembles. */
static void explain_unsupported_language(const struct parse *parse)
{
    static const struct {
        const char *endings, *name;
    } languages[] = {{"nix", "Nix"},     {"jsonnet libsonnet", "Jsonnet"},
                     {"cue", "CUE"},     {"dhall", "Dhall"},
                     {"pkl", "Pkl"},     {"pp", "Puppet"},
                     {"py", "Python"},   {"rb", "Ruby"},
                     {"bicep", "Bicep"}, {"ts", "TypeScript"}};
    const char *dot = strrchr(parse->outline->file, '.');
    const char *name = strstr(parse->source.text, "... }:") ? "Nix" : NULL;
    for (size_t i = 0; dot && i < countof(languages); i++)
        name = is_one_of(languages[i].endings, dot + 1) ? languages[i].name : name;
    if (name)
        refuse(
            parse->error,
            "%.200s: raftsim cannot read %s; use the generated configuration file or systemd unit",
            parse->outline->file, name);
}

enum syntax syntax_parse_file(struct parse *parse, struct server_formats server)
{
    const char *name = parse->outline->file;
    const struct parse written = *parse;
    if (!check_conflict_markers(parse))
        return SYNTAX_UNKNOWN;
    struct entry *actions = outline_add(parse->outline, NULL, ENTRY_LIST, 1);
    parse->documents = actions;
    bool has_actions = strip_template(parse);
    if (ends_with(name, ".sql")) /* The shell's parser splits it into words. */
        parse->source = excerpt_without_comments(parse->outline, name, parse->source);
    enum syntax syntax = syntax_of(name, parse->source.text);
    if (syntax == SYNTAX_HCL && server.syntax == SYNTAX_HCL && ends_with(name, ".hcl"))
        server.json = JSON_BY_HCL; /* Consul gives such a file to HCL too. */
    syntax = syntax_for_server(parse, syntax, server);
    if (syntax == SYNTAX_JSON && server.json == JSON_BY_HCL)
        parse->source = json_as_hcl_reads_it(parse);
    bool is_valid =
        is_template(name, written.source.text) || syntax_check(&written, name, syntax, server);
    syntax = is_valid ? syntax_parse(parse, syntax) : SYNTAX_UNKNOWN;
    /* A stripped template has all its branches, so it need not be valid in any syntax. Its words
     * can still be read with the shell parser. */
    if (!syntax && is_valid && has_actions)
        syntax = syntax_parse(parse, SYNTAX_SHELL);
    if (!syntax)
        explain_unsupported_language(parse);
    for (const struct entry *action = actions->first; action; action = action->next)
        outline_add_unparsed(parse->outline, parse->documents, action->value);
    return syntax;
}
