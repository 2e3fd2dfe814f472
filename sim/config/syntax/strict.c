/* Decides how strictly a text is checked: as strictly as the program that reads it. Templates, and
 * languages that only resemble a server's own syntax, are not checked. */
#include <ctype.h>

#include "sim/base/paths.h"
#include "sim/config/syntax/check.h"

static const char *ending_of(const char *name)
{
    const char *dot = strrchr(path_basename(name), '.');
    return dot ? dot + 1 : "";
}

static const char *next_line(const char *line)
{
    line += strcspn(line, "\n");
    return line + (*line == '\n');
}

/* ---- conflict markers ---- */

bool check_conflict_markers(const struct parse *parse)
{
    enum { MARKER_SIZE = 7 };
    const char *text = without_comments(NULL, parse->source.text), *before = text;
    for (const char *line = text; *line; before = line, line = next_line(line)) {
        if (!is_any_of("<|=>", *line) || strspn(line, (char[]){*line, '\0'}) != MARKER_SIZE)
            continue;
        bool underlines_title =
            line - before == MARKER_SIZE + 1 && name_size(before) == MARKER_SIZE;
        if (*line == '=' ? strchr("\n", line[MARKER_SIZE]) && !underlines_title
                         : strchr(" \n", line[MARKER_SIZE]) != NULL)
            return refuse_syntax(parse, (size_t)(line - text),
                                 "this is a merge conflict marker; resolve the conflict");
    }
    return true;
}

/* ---- languages that resemble each other ---- */

/* Returns true if a line begins with one of `words`, followed by a blank and one of `signs`. */
static bool has_top_level(const char *text, const char *words, const char *signs)
{
    for (const char *line = text; *line; line = next_line(line)) {
        const char *end = line + name_size(line);
        if (is_among(words, line, (size_t)(end - line)) &&
            is_any_of(signs, end[strspn(end, " \t")]))
            return true;
    }
    return false;
}

static bool check_blocks(const struct parse *parse, const char *name, struct server_formats server)
{
    const char *text = without_comments(name, parse->source.text), *ending = ending_of(name);
    if (is_one_of("js tf tfvars ini", ending))
        return true;
    if (has_top_level(text, "job", "\"") && strstr(text, "task"))
        return check_nomad_job(parse);
    /* Terraform, Terragrunt, Packer, Waypoint and Docker Bake use HCL 2. */
    if (server.syntax != SYNTAX_HCL ||
        has_top_level(text,
                      "app build data dependency include locals module output packer provider "
                      "resource source target terraform variable",
                      "\"{") ||
        has_top_level(text, "inputs", "="))
        return true;
    /* Without an ending, a Vagrantfile or a Makefile looks like HCL too. */
    bool is_servers = is_one_of("hcl json", ending) ||
                      has_top_level(text,
                                    "api_addr autopilot bind_addr bootstrap_expect cluster_addr "
                                    "data_dir datacenter listener performance raft_multiplier "
                                    "retry_join server storage",
                                    "=\"{");
    return !is_servers || ends_with(name, "file") || check_hcl(parse);
}

/* INI has the same headers as TOML, and Ansible's inventories often have no ending. */
static bool is_toml(const char *name, const char *text, struct server_formats server)
{
    if (is_one_of("toml", ending_of(name)))
        return true;
    return server.syntax == SYNTAX_TOML && !is_one_of("ini cfg", ending_of(name)) &&
           !is_one_of("hosts inventory", path_basename(name)) && !strstr(text, ":vars]") &&
           !strstr(text, "_servers]") && !strstr(text, "ansible_");
}

/* Files of variables or of flags, and Dockerfiles, have neither "#!" nor a command at the top. */
static bool is_script(const char *name, const char *text)
{
    if (starts_with(text, "#!")) {
        for (const char *at = text; !strchr("\n", *at); at++)
            if (is_any_of("/ ", *at) && is_among("sh bash dash ash", at + 1, name_size(at + 1)))
                return true;
        return false;
    }
    if (*ending_of(name))
        return is_one_of("sh bash", ending_of(name));
    text = without_comments(name, text);
    text += strspn(text, " \n");
    const char *flag = strstr(text, " -");
    return (islower((unsigned char)*text) || is_any_of("./", *text)) && flag &&
           flag < next_line(text) && !memchr(text, '=', (size_t)(flag - text));
}

bool syntax_check(const struct parse *parse, const char *name, enum syntax syntax,
                  struct server_formats server)
{
    const char *text = parse->source.text;
    switch (syntax) {
    case SYNTAX_JSON:
        return server.json == JSON_BY_YAML || server.json == JSON_TOLERANT ||
               (server.syntax != SYNTAX_HCL && !is_one_of("json", ending_of(name))) ||
               check_json(parse, server.json);
    case SYNTAX_HCL:
        return check_blocks(parse, name, server);
    case SYNTAX_TOML:
        return !is_toml(name, without_comments(name, text), server) || check_toml(parse);
    case SYNTAX_SHELL:
        return !is_script(name, text) || check_shell(parse);
    case SYNTAX_YAML: /* The parsers of these two are strict themselves. */
    case SYNTAX_XML:
    case SYNTAX_PROPERTIES:
    case SYNTAX_UNIT:
    case SYNTAX_UNKNOWN:
        break;
    }
    return true;
}
