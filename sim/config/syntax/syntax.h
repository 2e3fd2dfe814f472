/* Detects the syntax of a configuration or deployment file, and parses it into an outline: a tree
 * of maps, lists and strings with line numbers.
 *
 * A parser drops only comments and punctuation. Text that it does not understand stays in the
 * outline as ENTRY_UNPARSED, so that no name in it is lost. Each parser runs in linear time.
 * A file that its own program could not parse is refused first (strict.c). */
#ifndef SIM_CONFIG_SYNTAX_SYNTAX_H
#define SIM_CONFIG_SYNTAX_SYNTAX_H

#include "sim/config/syntax/comments.h"
#include "sim/config/syntax/outline.h"

enum syntax {
    SYNTAX_UNKNOWN,
    SYNTAX_YAML,
    SYNTAX_JSON,
    SYNTAX_PROPERTIES,
    SYNTAX_SHELL, /* also files of variables or of flags, and Dockerfiles */
    SYNTAX_UNIT,
    SYNTAX_HCL, /* also other text with braces and assignments, such as a script for mongosh */
    SYNTAX_TOML,
    SYNTAX_XML
};

enum json_reader {
    JSON_STRICT,
    JSON_BY_HCL,  /* allows trailing commas; the first character, not the ending, selects HCL */
    JSON_BY_YAML, /* allows all of YAML */
    JSON_TOLERANT /* JavaScript, or NATS's own format */
};

/* How the simulated server reads its own files. */
struct server_formats {
    enum syntax syntax;
    enum json_reader json;
};

/* The input and output of one parser run. */
struct parse {
    struct outline *outline;
    struct excerpt source;
    struct entry *documents; /* a list, to which the parser adds */
    unsigned indentation;    /* the columns that the file has before each line of the source */
    struct error *error;
};

/* Guesses the syntax from the extension of `name`, which may be NULL, or else from the first
 * distinctive line. */
enum syntax syntax_of(const char *name, const char *text);

/* Parses the source into parse->documents, and returns its syntax: SYNTAX_JSON becomes YAML or HCL
 * if the text only resembles JSON. On failure, returns SYNTAX_UNKNOWN and names the bad line in
 * parse->error. */
enum syntax syntax_parse(struct parse *parse, enum syntax syntax);
/* Guesses the syntax of a whole file, checks it, strips any template directives and parses it.
 * Returns the syntax, or SYNTAX_UNKNOWN with parse->error set. */
enum syntax syntax_parse_file(struct parse *parse, struct server_formats server);

/* Fails if the program that reads the text would refuse its syntax. `name` is that of the file, or
 * of the key that holds the text. */
bool syntax_check(const struct parse *parse, const char *name, enum syntax syntax,
                  struct server_formats server);
bool check_conflict_markers(const struct parse *parse);
/* Returns true if a tool renders the file before its program reads it. */
bool is_template(const char *name, const char *text);

/* In the outline, a template expression is replaced by a word that begins with this marker. */
#define TEMPLATE_EXPRESSION "$template~"

/* ---- the parsers ---- */

bool parse_yaml(const struct parse *parse);
bool parse_json(const struct parse *parse);
bool parse_properties(const struct parse *parse);
bool parse_shell(const struct parse *parse);
bool parse_unit(const struct parse *parse);
bool parse_hcl(const struct parse *parse);
bool parse_toml(const struct parse *parse);
bool parse_xml(const struct parse *parse);

bool is_json(const struct parse *parse);
/* Returns the source without what HCL's reader of JSON skips: trailing commas, and comments after
 * the last brace. */
struct excerpt json_as_hcl_reads_it(const struct parse *parse);

/* Adds the words of a line to `list`. Handles quotes and backslashes, but not comments or
 * operators. */
void split_words(struct outline *outline, struct excerpt line, struct entry *list);
/* Returns the here-document that begins after the newline at *at, and moves *at to the end of its
 * closing line. */
struct excerpt here_document(const struct parse *parse, size_t *at, const char *delimiter);
/* Removes template directives, such as {{ .. }}, from parse->source, and marks the
 * lines inside branches as conditional. Returns false if there are no directives. */
bool strip_template(struct parse *parse);

/* Sets the error to "FILE:LINE:COLUMN: why", for the source's character `at`. Returns
 * false. */
bool refuse_syntax(const struct parse *parse, size_t at, const char *why);

#endif
