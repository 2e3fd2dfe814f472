/* The syntaxes in which systems are configured and deployed: a parser each, and which one a text is
 * written in.
 *
 * A parser drops comments and punctuation and nothing else: text that it does not understand stays
 * in the outline as ENTRY_UNPARSED, so that no name in it is lost. Each takes time in proportion to
 * the size of its text. */
#ifndef SIM_CONFIG_SYNTAX_SYNTAX_H
#define SIM_CONFIG_SYNTAX_SYNTAX_H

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

/* One text that is parsed. */
struct parse {
    struct outline *outline;
    struct excerpt source;
    struct entry *documents; /* a list, to which the parser adds */
    struct error *error;
};

/* By the ending of a file's name (or NULL), and else by the first line that tells. */
enum syntax syntax_of(const char *name, const char *text);

/* Fills parse->documents, and returns the syntax that the text turned out to have. SYNTAX_UNKNOWN:
 * parse->error names the line that breaks it. */
enum syntax syntax_parse(struct parse *parse, enum syntax syntax);
/* The same for the whole file of the outline, which may be a template. */
enum syntax syntax_parse_file(struct parse *parse);

/* What an expression of a template becomes in the outline begins so. */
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

/* Adds the words of a line to `list`: quotes and backslashes count, comments and operators not. */
void split_words(struct outline *outline, struct excerpt line, struct entry *list);
/* The text of a here-document that begins at *at, which moves to the end of the closing line. */
struct excerpt here_document(const struct parse *parse, size_t *at, const char *delimiter);
/* Replaces parse->source by the text around the actions of a Go or Jinja template. False: it has
 * none. */
bool strip_template(struct parse *parse);

/* "FILE:LINE: why", for the character `at` of the source. Returns false. */
bool refuse_syntax(const struct parse *parse, size_t at, const char *why);

#endif
