#include "sim/logs/document.h"

#include <stdlib.h>
#include <string.h>

#include "sim/logs/record.h"

enum { TEXT_SIZE = 1 << 18, DEPTH_MAX = 32, COLUMNS_MAX = 256, HEADER_MAX = 8192 };

/* An object or array that has not ended yet. */
struct opened {
    size_t begin; /* its offset in document.text */
    uint64_t number;
    bool had_records;
};

struct document {
    enum document_kind kind;
    void (*take)(void *, struct log_entry *);
    void *context;
    uint64_t number; /* the current line number */
    struct log_entry entry;
    bool quoted, escaped;
    /* The text being parsed. For JSON, it holds the unfinished objects and arrays, minus white
     * space and the records already delivered. For CSV, it holds one cell. */
    char text[TEXT_SIZE];
    size_t size, string_size;

    struct opened opened[DEPTH_MAX];
    size_t depth;

    char separator; /* 0 until the header shows it */
    bool has_header;
    size_t column;
    struct field_use uses[COLUMNS_MAX];
    bool has_labels[COLUMNS_MAX]; /* the column holds labels as JSON */
    struct record_fields row;
};

/* Empties the entry for a record that begins at line `number`. */
static void clear_entry(struct log_entry *entry, uint64_t number)
{
    entry->origin.label[0] = entry->origin.unit[0] = entry->line[0] = '\0';
    entry->received = (struct stamp){0};
    entry->number = number;
}

/* Appends a byte to the buffered text, unless that is full. A zero byte becomes a space. */
static void add_byte(struct document *document, char c)
{
    if (document->size + 1 < TEXT_SIZE)
        document->text[document->size++] = c ? c : ' ';
}

/* ---- JSON ---- */

/* Passes a JSON value to the callback if it is a log record, and returns whether it was. For Loki,
 * also reads the labels from the enclosing object: {"stream": {"pod": "etcd-0"}, "values": [RECORD,
 * ..]}. */
static bool deliver_if_record(struct document *document, const struct opened *value)
{
    struct log_entry *entry = &document->entry;
    char *json = document->text + value->begin;
    clear_entry(entry, value->number);
    if (record_read(json, entry) == LOG_RECORD_NONE)
        return false;
    if (*json == '[' && document->depth >= 2 && value->begin - value[-2].begin < LINE_SIZE) {
        struct record_fields labels = {.entry = entry,
                                       .ranks = {[FIELD_LINE] = 1, [FIELD_TIME] = 1}};
        *json = '\0';
        record_add_json(&labels, document->text + value[-2].begin);
    }
    document->take(document->context, entry);
    return true;
}

/* Handles the end of a JSON object or array. If the value is a log record, delivers it and frees
 * its part of the buffer. */
static void close_object_or_array(struct document *document)
{
    if (--document->depth >= DEPTH_MAX)
        return;
    struct opened *value = &document->opened[document->depth];
    bool is_top = document->depth == 0;
    document->text[document->size] = '\0';
    if (!value->had_records && (is_top || document->text[value[-1].begin] == '['))
        value->had_records = deliver_if_record(document, value);
    if (value->had_records && !is_top)
        value[-1].had_records = true;
    if (value->had_records || is_top || document->size + 1 == TEXT_SIZE)
        document->size = value->begin - (value->begin && document->text[value->begin - 1] == ',');
}

static void parse_json_string_byte(struct document *document, char c)
{
    bool ends = c == '"' && !document->escaped;
    /* Keep only the beginning of a long string, without splitting an escape. */
    if (ends || document->string_size < LINE_SIZE) {
        add_byte(document, c);
        document->string_size += c != '\\' || document->escaped;
    }
    document->escaped = c == '\\' && !document->escaped;
    document->quoted = !ends;
}

static void parse_json_byte(struct document *document, char c)
{
    bool opens = c == '{' || c == '[';
    if (document->quoted && c == '\n') { /* a newline in a string is invalid: start over */
        document_restart(document, document->number);
    } else if (document->quoted) {
        parse_json_string_byte(document, c);
    } else if ((unsigned char)c > ' ' && (opens || document->depth)) {
        if (opens && document->depth++ < DEPTH_MAX)
            document->opened[document->depth - 1] =
                (struct opened){document->size, document->number, false};
        add_byte(document, c);
        document->quoted = c == '"';
        document->string_size = 0;
        if (c == '}' || c == ']')
            close_object_or_array(document);
    }
}

/* ---- CSV, by RFC 4180 ---- */

/* Handles a finished CSV cell: in the header it sets the column's meaning, and later it adds a
 * field to the current row. */
static void end_cell(struct document *document)
{
    size_t column = document->column++;
    char *cell = document->text;
    cell[document->size] = '\0';
    document->size = 0;
    if (column >= COLUMNS_MAX)
        return;
    if (!document->has_header) {
        document->uses[column] = field_use_by_name(cell);
        document->has_labels[column] = strcmp(cell, "labels") == 0;
    } else if (document->has_labels[column]) {
        record_add_json(&document->row, cell);
    } else {
        record_add_field(&document->row, document->uses[column], cell);
    }
}

/* Handles a finished CSV row: delivers it if it holds a log line, notes whether it was the header,
 * and starts the next row. */
static void end_row(struct document *document)
{
    end_cell(document);
    if (document->row.ranks[FIELD_LINE])
        document->take(document->context, &document->entry);
    /* The header is the first row that names a column for the log line; "sep=," may precede it. */
    for (size_t i = 0; i < document->column && i < COLUMNS_MAX; i++)
        document->has_header |= document->uses[i].role == FIELD_LINE;
    document->column = 0;
    document->row = (struct record_fields){.entry = &document->entry};
    clear_entry(&document->entry, document->number + 1);
}

static void parse_csv_byte(struct document *document, char c)
{
    bool after_quote = document->escaped;
    document->escaped = c == '"' && document->quoted;
    if (!document->separator && !document->quoted && (c == ',' || c == ';' || c == '\t'))
        document->separator = c;
    if (c == '"' && (document->quoted || after_quote || document->size == 0)) {
        document->quoted = !document->quoted;
        if (after_quote)
            add_byte(document, c);
    } else if (!document->quoted && c == '\n') {
        end_row(document);
    } else if (!document->quoted && c && c == document->separator) {
        end_cell(document);
    } else if (c != '\r' && (document->has_header || c != '\\')) {
        /* Drop backslashes in the header: Kibana escapes dots, as in "host\.name". */
        add_byte(document, c);
    }
}

/* ---- detecting and parsing either format ---- */

/* Returns true if the text is a CSV header: only column names, one of which is a known name for the
 * message column, such as "log". A single name with a dot does not count: "etcd.log" alone is a
 * file name that was pasted above a plain log. */
static bool is_csv_header(const char *at, const char *end)
{
    bool has_line = false;
    for (size_t column = 0; at < end; column++) {
        char name[ORIGIN_SIZE];
        size_t size = 0;
        for (; at < end && *at != ',' && *at != ';' && *at != '\t'; at++) {
            if (size + 1 == sizeof name || *at == ':' || *at == '{')
                return false;
            if (*at != '"' && *at != '\r' && *at != '\\')
                name[size++] = *at;
        }
        at += at < end;
        name[size] = '\0';
        struct field_use use = field_use_by_name(name);
        has_line |= use.role == FIELD_LINE && !strpbrk(name, column || at < end ? "/ " : "/ .");
    }
    return has_line;
}

static const char *skip_space(const char *at, const char *end)
{
    while (at < end && (unsigned char)*at <= ' ')
        at++;
    return at;
}

enum document_kind document_kind(const char *bytes, size_t size)
{
    const char *end = bytes + size, *first = skip_space(bytes, end);
    if (end - first < 2)
        return DOCUMENT_NONE;
    const char *second = skip_space(first + 1, end);
    const char *newline = memchr(first, '\n', (size_t)(end - first));
    if (*first == '[' && second < end && (*second == '{' || *second == '['))
        return DOCUMENT_JSON;
    if (*first == '{') {
        const char *last = newline ? newline - 1 - (newline[-1] == '\r') : NULL;
        bool goes_on = !last || *last == '{' || *last == '[' || *last == ',';
        return goes_on ? DOCUMENT_JSON : DOCUMENT_NONE;
    }
    if (newline && newline - first > 4 && memcmp(first, "sep=", 4) == 0) {
        first = newline + 1;
        newline = memchr(first, '\n', (size_t)(end - first));
    }
    return newline && newline - first < HEADER_MAX && is_csv_header(first, newline) ? DOCUMENT_CSV
                                                                                    : DOCUMENT_NONE;
}

struct document *document_new(enum document_kind kind, void (*take)(void *, struct log_entry *),
                              void *context)
{
    struct document *document = allocate(1, sizeof *document);
    document->kind = kind;
    document->take = take;
    document->context = context;
    document->row.entry = &document->entry;
    document->number = 1;
    return document;
}

void document_restart(struct document *document, uint64_t number)
{
    document->number = number;
    document->depth = document->size = 0;
    document->quoted = document->escaped = false;
}

void document_parse_bytes(struct document *document, const char *bytes, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (document->kind == DOCUMENT_JSON)
            parse_json_byte(document, bytes[i]);
        else
            parse_csv_byte(document, bytes[i]);
        document->number += bytes[i] == '\n';
    }
}

bool document_is_inside_json(const struct document *document)
{
    return document->depth > 0;
}

void document_end(struct document *document)
{
    if (document->kind == DOCUMENT_CSV)
        end_row(document);
    free(document);
}
