/* Parses files whose records are not lines: CSV, and JSON of any layout. Both are read
 * incrementally, so a file may be one line of any length. */
#ifndef SIM_LOGS_DOCUMENT_H
#define SIM_LOGS_DOCUMENT_H

#include "sim/logs/entry.h"

enum document_kind { DOCUMENT_NONE, DOCUMENT_JSON, DOCUMENT_CSV };

/* Detects a file's kind from its first bytes. JSON with one object per line is DOCUMENT_NONE. */
enum document_kind document_kind(const char *bytes, size_t size);

/* An incremental parser for one CSV or JSON file. */
struct document;
/* Creates a parser that calls `take` with the log line in each CSV row or JSON record. That line
 * may still have a prefix that a log collector, such as Docker, added. */
struct document *document_new(enum document_kind kind, void (*take)(void *, struct log_entry *),
                              void *context);
/* Resets the parser, and sets the current line number. */
void document_restart(struct document *document, uint64_t number);
void document_parse_bytes(struct document *document, const char *bytes, size_t size);
/* Returns true if the input so far ends inside a JSON object or array. */
bool document_is_inside_json(const struct document *document);
/* Delivers a last CSV row that lacks a newline, and frees the document. */
void document_end(struct document *document);

#endif
