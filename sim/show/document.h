/* Lays out paragraphs, commands and tables for the terminal, Markdown, HTML or JSON.
 *
 * doc_paragraph, doc_command, doc_row and doc_cell open a "piece": a paragraph, command or table
 * cell. The caller appends plain text to the piece. The next call on the document wraps, pads,
 * colours and escapes the piece, and invalidates the pointer. */
#ifndef SIM_SHOW_DOCUMENT_H
#define SIM_SHOW_DOCUMENT_H

#include <cjson/cJSON.h>
#include <stdio.h>

#include "sim/base/str.h"
#include "sim/base/terminal.h"

enum doc_format { DOC_TEXT, DOC_MARKDOWN, DOC_HTML, DOC_JSON };
enum paint { PAINT_NONE, PAINT_GOOD, PAINT_WARN, PAINT_BAD, PAINT_TITLE, PAINT_DIM };
enum { DOC_COLUMNS_MAX = 15, DOC_HIDDEN = -1 };

/* A table column. The positions `at` and `narrow` apply only to plain-text output. In that output,
 * a cell is shifted right if it would overlap the previous cell, and left if it would run off the
 * page. */
struct doc_column {
    const char *title; /* a NULL title ends the array of columns */
    int at;            /* where its cells begin, or end if they are aligned right */
    int narrow;        /* replaces `at` in a narrow terminal; DOC_HIDDEN omits the column there */
    bool right;
    bool heading; /* the title names the whole table, and stands at the margin */
    bool breaks;  /* a cell that would overlap goes on the next line */
    bool code;    /* Markdown: the cells are commands */
};

/* Callers set the first four fields; the others begin as zero. */
struct doc {
    enum doc_format format;
    size_t columns;
    bool colour;
    bool epochs;      /* the campaign table prints "epoch" instead of "term" */
    struct text text; /* laid out, not yet written */
    cJSON *sections;  /* DOC_JSON writes here instead */
    /* The paragraph, command or table cell that the caller is filling in. */
    struct doc_piece {
        /* writes the piece to `text`; NULL if there is no piece */
        void (*lay_out)(struct doc *doc);
        struct text label, words, interval, link;
        size_t column;
        enum paint paint;
        bool command;
    } piece;
    struct doc_table {
        struct doc_column columns[DOC_COLUMNS_MAX];
        struct text caption, intervals;
        cJSON *rows; /* DOC_JSON only */
        size_t column_count;
        size_t cells; /* number of cells written in the current row */
        bool has_head, numbers, open;
    } table;
};

/* Returns an empty text document, without colour, as wide as stdout's terminal. */
struct doc doc_terminal(void);
/* Returns an empty document that fills the member "page" of `object`; end it with doc_close. The
 * member is a list of sections {title, items}. A heading or a paragraph with PAINT_TITLE begins a
 * section. An item is a paragraph {label, text, paint}, or a table {caption, rows} whose first row
 * has the titles and whose cells are {text, below, paint}. Shell commands are left out. */
struct doc doc_json(cJSON *object);
/* Appends an item for the caller to fill. Call doc_text first, to finish the open piece. */
cJSON *doc_json_add_item(struct doc *doc);
/* Returns true for a text document of fewer than 80 columns. */
bool doc_is_narrow(const struct doc *doc);
/* Writes and frees what the document holds. More may be added afterwards. */
void doc_write(struct doc *doc, FILE *out);
/* Returns the document's content as a string, which the caller frees, and empties the document. */
char *doc_take(struct doc *doc);
/* Finishes the open piece and frees the document. */
void doc_close(struct doc *doc);

/* Finishes the current paragraph or table, and returns the output so far. Text that is added to
 * it directly, or with doc_print, is neither wrapped nor escaped. */
struct text *doc_text(struct doc *doc);
void doc_print(struct doc *doc, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Returns the width of the last line of the output, not counting colour codes. */
size_t doc_cursor(const struct doc *doc);
/* Returns the escape sequence of a colour, or "" if the document has no colour. */
const char *doc_colour(const struct doc *doc, enum paint paint);
/* Adds an empty line and a bold title (text and JSON). The caller continues or ends the line. */
void doc_heading(struct doc *doc, const char *title);
/* Adds `words`, `gap` spaces after the previous text. If they do not fit on the line, they go to
 * `column` of the next line. JSON separates them with a comma instead. */
void doc_item(struct doc *doc, size_t column, size_t gap, const char *words);

/* Returns the words in that colour, if the document has colour. */
const char *doc_painted(const struct doc *doc, enum paint paint, const char *words);
/* Return a paint's name in JSON, and its CSS class; NULL if it has none. */
const char *paint_name(enum paint paint);
const char *paint_class(enum paint paint);
/* Returns the words without what only separates them from others in a terminal; NULL if empty. */
cJSON *doc_json_words(const char *words);

struct paragraph {
    const char *words; /* if NULL or empty, nothing is printed, not even the label */
    const char *label; /* stands in a terminal's margin; HTML and Markdown omit it */
    size_t indent;     /* where the words begin in a terminal, unless the label is longer */
    enum paint paint;
    bool gap;     /* a terminal gets an empty line first */
    bool command; /* a shell command, whose long lines are continued with backslashes */
};
void doc_add_paragraph(struct doc *doc, struct paragraph paragraph);
/* DOC_SAY(doc, words, .label = "HARM", .indent = 8) */
#define DOC_SAY(doc, ...) doc_add_paragraph(doc, (struct paragraph){.words = __VA_ARGS__})
#define DOC_COMMAND(doc, ...) DOC_SAY(doc, __VA_ARGS__, .command = true)

struct heading {
    const char *title;
    const char *note;   /* continues the title's line, as in ", times in ms" */
    const char *anchor; /* for HTML */
};
void doc_add_heading(struct doc *doc, struct heading heading);
#define DOC_SECTION(doc, ...) doc_add_heading(doc, (struct heading){.title = __VA_ARGS__})

/* Opens a paragraph. DOC_TEXT prints the label, then the paragraph wrapped from `column` on; HTML
 * and Markdown omit the label. An empty paragraph prints nothing, not even its label. */
struct text *doc_paragraph(struct doc *doc, const char *label, size_t column);
/* Opens a paragraph for a shell command, whose long lines are continued with backslashes. */
struct text *doc_command(struct doc *doc, const char *label, size_t column);
/* Colours the current paragraph or cell. In HTML, PAINT_TITLE on a row's first cell marks a row of
 * totals. */
void doc_paint(struct doc *doc, enum paint paint);

/* Begins a table, and returns its caption for the caller to fill in before the next table.
 * Nothing is printed until the first row. The columns are copied. In DOC_TEXT, paragraphs may come
 * between the rows. */
struct text *doc_table(struct doc *doc, const struct doc_column *columns);
/* doc_row opens the first cell of a new row, and doc_cell opens each further cell. */
struct text *doc_row(struct doc *doc, const char *words);
struct text *doc_cell(struct doc *doc, const char *words);
/* Shows a confidence interval below the current cell. A narrow terminal omits the interval. */
void doc_interval(struct doc *doc, const char *low, const char *high);

/* Shows arbitrary text below the current cell, where a confidence interval would go. */
void doc_add_text_below_cell(struct doc *doc, const char *words);
/* Makes the current cell a link to this address (HTML only). */
void doc_link(struct doc *doc, const char *address);

/* Adds the label and a command, continued with backslashes if it is wider than `columns`. */
void add_command(struct text *text, const char *label, const char *command, size_t columns);

#endif
