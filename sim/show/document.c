#include "sim/show/document.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/html.h"
#include "sim/base/markdown.h"

struct doc doc_terminal(void)
{
    return (struct doc){.columns = terminal_columns()};
}

bool doc_is_narrow(const struct doc *doc)
{
    return doc->format == DOC_TEXT && doc->columns < COLUMNS_USUAL;
}

const char *doc_colour(const struct doc *doc, enum paint paint)
{
    static const char *const escapes[] = {
        [PAINT_NONE] = "\033[0m",    [PAINT_GOOD] = "\033[1;32m", [PAINT_BAD] = "\033[1;31m",
        [PAINT_WARN] = "\033[1;33m", [PAINT_TITLE] = "\033[1m",   [PAINT_DIM] = "\033[2m",
    };
    return doc->colour ? escapes[paint] : "";
}

size_t doc_cursor(const struct doc *doc)
{
    const char *all = text_of(&doc->text), *line = all + doc->text.count;
    while (line > all && line[-1] != '\n')
        line--;
    size_t width = text_width(line);
    for (; doc->colour && (line = strstr(line, "\033[")); line++)
        width -= strlen("\033[m") + strspn(line + 2, "0123456789;");
    return width;
}

/* Pads the line with spaces up to `column`. If the line is already that long, only makes sure
 * that it ends with a space. */
static void pad_to_column(struct doc *doc, size_t column)
{
    size_t at = doc_cursor(doc);
    size_t least = at > 0 && doc->text.data[doc->text.count - 1] != ' ';
    text_add(&doc->text, "%*s", (int)(column > at ? column - at : least), "");
}

static void add_coloured_text(struct doc *doc, enum paint paint, const char *words)
{
    text_add(&doc->text, "%s%s%s", paint ? doc_colour(doc, paint) : "", words,
             paint ? doc_colour(doc, PAINT_NONE) : "");
}

static void finish_paragraph_or_cell(struct doc *doc)
{
    if (doc->piece.lay_out)
        doc->piece.lay_out(doc);
    text_close(&doc->piece.label);
    text_close(&doc->piece.words);
    text_close(&doc->piece.interval);
    text_close(&doc->piece.link);
    doc->piece = (struct doc_piece){0};
}

void doc_paint(struct doc *doc, enum paint paint)
{
    doc->piece.paint = paint;
}

/* ---- JSON ---- */

static cJSON *append(cJSON *list, cJSON *item)
{
    must(cJSON_AddItemToArray(list, item));
    return item;
}

static cJSON *last_of(const cJSON *list)
{
    return cJSON_GetArrayItem(list, cJSON_GetArraySize(list) - 1);
}

/* Skips what only separates a text from the previous one in a terminal. */
static const char *skip_separators(const struct text *text)
{
    return text_of(text) + strspn(text_of(text), " ,\n");
}

static void add_unless_empty(cJSON *object, const char *name, const struct text *text)
{
    if (*skip_separators(text))
        cJSON_AddStringToObject(object, name, skip_separators(text));
}

static void add_words_and_paint(cJSON *object, const struct doc_piece *piece)
{
    add_unless_empty(object, "text", &piece->words);
    if (piece->paint)
        cJSON_AddStringToObject(object, "paint", paint_name(piece->paint));
}

static void begin_section(struct doc *doc, const struct text *title)
{
    cJSON *section = append(doc->sections, cJSON_CreateObject());
    add_unless_empty(section, "title", title);
    cJSON_AddArrayToObject(section, "items");
}

cJSON *doc_json_add_item(struct doc *doc)
{
    return append(cJSON_GetObjectItem(last_of(doc->sections), "items"), cJSON_CreateObject());
}

struct doc doc_json(cJSON *object)
{
    struct doc doc = {.format = DOC_JSON,
                      .columns = COLUMNS_USUAL,
                      .sections = cJSON_AddArrayToObject(object, "page")};
    begin_section(&doc, &(struct text){0});
    return doc;
}

/* Turns each complete line that was printed directly into a paragraph. An incomplete line stays,
 * and becomes the label of the next paragraph. */
static void move_lines_to_json(struct doc *doc)
{
    struct text line = {0};
    for (const char *at = text_of(&doc->text); *at; at++) {
        if (*at != '\n') {
            text_bytes(&line, at, 1);
            continue;
        }
        if (*skip_separators(&line))
            add_unless_empty(doc_json_add_item(doc), "text", &line);
        text_clear(&line);
    }
    text_close(&doc->text);
    doc->text = line;
}

static void write_json_paragraph(struct doc *doc)
{
    const struct doc_piece *piece = &doc->piece;
    if (piece->paint == PAINT_TITLE) {
        begin_section(doc, &piece->words);
    } else if (piece->words.count && !piece->command) {
        cJSON *item = doc_json_add_item(doc);
        text_add(&doc->text, "%s", text_of(&piece->label));
        if (text_of(&doc->text)[strspn(text_of(&doc->text), "\n")]) /* a blank label indents */
            cJSON_AddStringToObject(item, "label", skip_separators(&doc->text));
        text_clear(&doc->text);
        add_words_and_paint(item, piece);
    }
}

static void write_json_cell(struct doc *doc, const struct doc_column *column)
{
    struct doc_table *table = &doc->table;
    bool is_title = column->heading && !table->has_head;
    if (is_title)
        begin_section(doc, &doc->piece.words);
    if (!table->rows) {
        cJSON *item = doc_json_add_item(doc);
        add_unless_empty(item, "caption", &table->caption);
        table->rows = cJSON_AddArrayToObject(item, "rows");
    }
    if (column == table->columns)
        append(table->rows, cJSON_CreateArray());
    cJSON *cell = append(last_of(table->rows), cJSON_CreateObject());
    if (!is_title)
        add_words_and_paint(cell, &doc->piece);
    add_unless_empty(cell, "below", &doc->piece.interval);
}

/* ---- tables ---- */

static size_t right_aligned_start(size_t end, const struct text *words)
{
    size_t width = text_width(text_of(words));
    return end > width ? end - width : 0;
}

/* Writes the current cell at its column's position in terminal text, unless the column is hidden.
 * The cell's confidence interval is saved for a line below the row. */
static void write_text_cell(struct doc *doc, const struct doc_column *column)
{
    const struct doc_piece *cell = &doc->piece;
    int at = doc_is_narrow(doc) && column->narrow ? column->narrow : column->at;
    if (at == DOC_HIDDEN || !cell->words.count)
        return;
    if (column->heading && !doc->table.has_head) {
        add_coloured_text(doc, PAINT_TITLE, column->title);
        return;
    }
    size_t begin = column->right ? right_aligned_start((size_t)at, &cell->words) : (size_t)at;
    size_t latest = right_aligned_start(doc->columns, &cell->words);
    if (column->breaks && doc_cursor(doc) >= min_u64(begin, latest))
        text_add(&doc->text, "\n");
    pad_to_column(doc, begin < latest ? begin : latest);
    add_coloured_text(doc, cell->paint, text_of(&cell->words));
    if (cell->interval.count && !doc_is_narrow(doc)) {
        text_column(&doc->table.intervals,
                    column->right ? right_aligned_start(doc_cursor(doc), &cell->interval) : begin,
                    1);
        text_add(&doc->table.intervals, "%s", text_of(&cell->interval));
    }
}

static void write_markdown_cell(struct doc *doc, const struct doc_column *column)
{
    const char *words = text_of(&doc->piece.words);
    bool code = column->code && doc->table.has_head && *words;
    text_add(&doc->text, "| %s", code ? "<code>" : "");
    if (words[strspn(words, "0123456789+-., []")])
        markdown_escape_inline(&doc->text, words);
    else /* numbers cannot form a Markdown link, so their brackets need no escaping */
        text_add(&doc->text, "%s", words);
    text_add(&doc->text, "%s %s", code ? "</code>" : "", text_of(&doc->piece.interval));
}

/* Writes the current cell with its link and interval. The first cell also opens the row's <tr>. */
static void write_html_cell(struct doc *doc, const struct doc_column *column)
{
    const struct doc_piece *cell = &doc->piece;
    bool first = column == doc->table.columns;
    const char *tag = !doc->table.has_head        ? "th scope=\"col\""
                      : cell->paint == PAINT_GOOD ? "td class=\"held\""
                      : cell->paint == PAINT_WARN ? "td class=\"warned\""
                      : cell->paint == PAINT_BAD  ? "td class=\"missed\""
                      : first                     ? "th scope=\"row\""
                                                  : "td";
    bool among_numbers = doc->table.numbers && !first && !column->right && !cell->paint;
    if (first)
        text_add(&doc->text, "<tr%s>", cell->paint == PAINT_TITLE ? " class=\"total\"" : "");
    text_add(&doc->text, "<%s%s>", tag, among_numbers ? " class=\"words\"" : "");
    if (cell->link.count) {
        text_add(&doc->text, "<a href=\"");
        html_add_escaped(&doc->text, text_of(&cell->link));
        text_add(&doc->text, "\">");
    }
    html_add_escaped(&doc->text, text_of(&cell->words));
    text_add(&doc->text, "%s", cell->link.count ? "</a>" : "");
    if (cell->interval.count)
        html_element(&doc->text, "small", text_of(&cell->interval));
    text_add(&doc->text, "</%.2s>", tag);
}

/* For each output format: the function that writes a cell, and the markup around rows, captions,
 * paragraphs and commands. */
static const struct markup {
    void (*cell)(struct doc *doc, const struct doc_column *column);
    void (*escape)(struct text *text, const char *words);
    const char *row_end, *caption[2], *paragraph[2], *command[2];
} markups[] = {
    [DOC_TEXT] = {write_text_cell, text_escape, "\n", .caption = {"\n", "\n"}},
    [DOC_MARKDOWN] = {write_markdown_cell, markdown_escape_inline, "|\n",
                      .caption = {"\n**", "**\n"}, .paragraph = {"\n", "\n"},
                      .command = {"<code>", "</code>\n"}},
    [DOC_HTML] = {write_html_cell, html_add_escaped, "</tr>\n",
                  .caption = {"<caption>", "</caption>\n"}, .paragraph = {"<p>", "</p>\n"},
                  .command = {"<pre><code>", "</code></pre>\n"}},
    [DOC_JSON] = {write_json_cell, .row_end = ""},
};

static void add_escaped_between_tags(struct doc *doc, const char *const marks[2],
                                     const struct text *words)
{
    if (!words->count)
        return;
    text_add(&doc->text, "%s", marks[0]);
    markups[doc->format].escape(&doc->text, text_of(words));
    text_add(&doc->text, "%s", marks[1]);
}

static void write_cell_in_next_column(struct doc *doc)
{
    must(doc->table.cells < doc->table.column_count);
    markups[doc->format].cell(doc, &doc->table.columns[doc->table.cells++]);
}

/* Finishes the pending cell or paragraph. If a table row is open, ends it, and writes the line of
 * confidence intervals below it, if any. */
static void end_row(struct doc *doc)
{
    finish_paragraph_or_cell(doc);
    if (doc->table.cells)
        text_add(&doc->text, "%s", markups[doc->format].row_end);
    if (doc->table.intervals.count)
        text_add(&doc->text, "%s\n", text_of(&doc->table.intervals));
    text_close(&doc->table.intervals);
    doc->table.cells = 0;
}

static void write_table_opening_and_header(struct doc *doc)
{
    struct doc_table *table = &doc->table;
    bool html = doc->format == DOC_HTML, markdown = doc->format == DOC_MARKDOWN;
    if (html)
        text_add(&doc->text, "<div class=\"scroll\"><table%s>\n",
                 table->numbers ? " class=\"numbers\"" : "");
    if (doc->format != DOC_JSON)
        add_escaped_between_tags(doc, markups[doc->format].caption, &table->caption);
    text_add(&doc->text, "%s", html ? "<thead>" : markdown ? "\n" : "");
    for (size_t i = 0; i < table->column_count; i++)
        doc_cell(doc, table->columns[i].title);
    end_row(doc);
    for (size_t i = 0; markdown && i < table->column_count; i++)
        text_add(&doc->text, "|---");
    text_add(&doc->text, "%s", html ? "</thead><tbody>\n" : markdown ? "|\n" : "");
    table->has_head = table->open = true;
}

struct text *doc_table(struct doc *doc, const struct doc_column *columns)
{
    doc_text(doc);
    text_close(&doc->table.caption);
    doc->table = (struct doc_table){.cells = 0};
    for (size_t i = 0; columns[i].title; i++) {
        must(i < DOC_COLUMNS_MAX);
        doc->table.columns[doc->table.column_count++] = columns[i];
        doc->table.numbers |= columns[i].right;
    }
    return &doc->table.caption;
}

struct text *doc_row(struct doc *doc, const char *words)
{
    end_row(doc);
    if (!doc->table.has_head)
        write_table_opening_and_header(doc);
    return doc_cell(doc, words);
}

/* Adds a cell with `words` to the current row. Returns the cell's text for appending. */
struct text *doc_cell(struct doc *doc, const char *words)
{
    finish_paragraph_or_cell(doc);
    doc->piece.lay_out = write_cell_in_next_column;
    text_add(&doc->piece.words, "%s", words);
    return &doc->piece.words;
}

void doc_interval(struct doc *doc, const char *low, const char *high)
{
    text_add(&doc->piece.interval, doc->format == DOC_HTML ? "%s to %s" : "[%s, %s]", low, high);
}

void doc_add_text_below_cell(struct doc *doc, const char *words)
{
    text_add(&doc->piece.interval, "%s", words);
}

void doc_link(struct doc *doc, const char *address)
{
    text_add(&doc->piece.link, "%s", address);
}

/* ---- paragraphs and commands ---- */

/* Returns where to break a command to fit `columns`: before the last flag that fits, else before
 * the last word that fits, else before the next word. Never breaks inside quotes. Returns 0 if
 * there is no such place. */
static size_t find_line_break(const char *command, size_t columns)
{
    size_t word = 0, flag = 0;
    bool quoted = false;
    for (size_t i = 0; command[i] && (i + 2 <= columns || !word); i++) {
        if (command[i] == '\\' && !quoted && command[i + 1])
            i++; /* an escaped quote does not open a string */
        else if (command[i] == '\'')
            quoted = !quoted;
        if (command[i] != ' ' || quoted)
            continue;
        word = i + 1;
        if (command[word] == '-' && command[word + 1] == '-')
            flag = word;
    }
    return flag ? flag : word;
}

void add_command(struct text *text, const char *label, const char *command, size_t columns)
{
    size_t left = text_width(label), here;
    size_t room = columns > left ? columns - left : 0;
    text_add(text, "%s", label);
    while (text_width(command) > room && (here = find_line_break(command, room)) != 0) {
        text_bytes(text, command, here);
        text_add(text, "\\\n%*s", (int)left, "");
        command += here;
    }
    text_add(text, "%s\n", command);
}

/* Writes the pending paragraph or command: labelled and wrapped for a terminal, or else escaped and
 * enclosed in markup. */
static void lay_out_paragraph(struct doc *doc)
{
    const struct doc_piece *piece = &doc->piece;
    const struct markup *markup = &markups[doc->format];
    if (doc->format == DOC_JSON) {
        write_json_paragraph(doc);
        return;
    }
    if (doc->format != DOC_TEXT || !piece->words.count) {
        add_escaped_between_tags(doc, piece->command ? markup->command : markup->paragraph,
                                 &piece->words);
        return;
    }
    struct text margin = {0}, lines = {0};
    text_add(&doc->text, "%s", text_of(&piece->label));
    pad_to_column(doc, piece->column);
    text_column(&margin, doc_cursor(doc), 0);
    if (piece->command)
        add_command(&lines, text_of(&margin), text_of(&piece->words), doc->columns);
    else
        text_wrap(&lines, margin.count, doc->columns, text_of(&piece->words));
    /* Strip the last newline and add it back below, so that the colour is reset before it. */
    lines.data[--lines.count] = '\0';
    add_coloured_text(doc, piece->paint, lines.data + margin.count);
    text_add(&doc->text, "\n");
    text_close(&margin);
    text_close(&lines);
}

struct text *doc_paragraph(struct doc *doc, const char *label, size_t column)
{
    doc_text(doc);
    doc->piece = (struct doc_piece){.lay_out = lay_out_paragraph, .column = column};
    text_add(&doc->piece.label, "%s", label);
    return &doc->piece.words;
}

struct text *doc_command(struct doc *doc, const char *label, size_t column)
{
    struct text *words = doc_paragraph(doc, label, column);
    doc->piece.command = true;
    return words;
}

const char *doc_painted(const struct doc *doc, enum paint paint, const char *words)
{
    return paint && doc->colour
               ? str("%s%s%s", doc_colour(doc, paint), words, doc_colour(doc, PAINT_NONE))
               : words;
}

static const struct {
    const char *name, *css_class;
} paints[] = {[PAINT_GOOD] = {"good", "held"},
              [PAINT_WARN] = {"warn", "warned"},
              [PAINT_BAD] = {"bad", "missed"},
              [PAINT_TITLE] = {"total", NULL},
              [PAINT_DIM] = {"dim", NULL}};

const char *paint_name(enum paint paint)
{
    return paints[paint].name;
}

const char *paint_class(enum paint paint)
{
    return paints[paint].css_class;
}

cJSON *doc_json_words(const char *words)
{
    words += strspn(words, " ,\n");
    return *words ? cJSON_CreateString(words) : NULL;
}

void doc_add_paragraph(struct doc *doc, struct paragraph paragraph)
{
    if (!paragraph.words || !*paragraph.words)
        return;
    text_add(doc_paragraph(doc, paragraph.gap ? "\n" : "", paragraph.indent), "%s",
             paragraph.words);
    text_add(&doc->piece.label, "%s", paragraph.label ? paragraph.label : "");
    doc->piece.paint = paragraph.paint;
    doc->piece.command = paragraph.command;
    doc_text(doc);
}

void doc_add_heading(struct doc *doc, struct heading heading)
{
    const char *note = heading.note ? heading.note : "";
    if (doc->format == DOC_HTML) {
        doc_print(doc, "<h2%s>%s%s</h2>\n", IF(heading.anchor, " id=\"%s\"", heading.anchor),
                  str_html(heading.title), str_html(note));
    } else if (doc->format == DOC_MARKDOWN) {
        doc_print(doc, "\n### %s%s\n", str_markdown(heading.title), str_markdown(note));
    } else {
        doc_heading(doc, heading.title);
        doc_print(doc, "%s\n", note);
        doc_text(doc);
    }
}

/* ---- the whole document ---- */

struct text *doc_text(struct doc *doc)
{
    end_row(doc);
    if (doc->table.open && doc->format == DOC_HTML)
        text_add(&doc->text, "</tbody></table></div>\n");
    doc->table.open = false;
    if (doc->format == DOC_JSON)
        move_lines_to_json(doc);
    return &doc->text;
}

void doc_print(struct doc *doc, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    text_add_list(doc_text(doc), format, arguments);
    va_end(arguments);
}

void doc_heading(struct doc *doc, const char *title)
{
    doc_print(doc, "\n");
    if (doc->format == DOC_JSON) {
        text_add(doc_paragraph(doc, "", 0), "%s", title);
        doc_paint(doc, PAINT_TITLE);
    } else {
        add_coloured_text(doc, PAINT_TITLE, title);
    }
}

void doc_item(struct doc *doc, size_t column, size_t gap, const char *words)
{
    struct text *text = doc_text(doc);
    if (doc->format == DOC_JSON) {
        text_add(text, ", %s", words);
        return;
    }
    if (doc_cursor(doc) + gap + text_width(words) > doc->columns)
        text_add(text, "\n");
    pad_to_column(doc, doc_cursor(doc) < column ? column : doc_cursor(doc) + gap);
    text_add(text, "%s", words);
}

void doc_close(struct doc *doc)
{
    text_close(doc_text(doc));
    text_close(&doc->table.caption);
}

char *doc_take(struct doc *doc)
{
    char *all = copy_text(text_of(doc_text(doc)));
    doc_close(doc);
    return all;
}

void doc_write(struct doc *doc, FILE *out)
{
    char *all = doc_take(doc);
    fputs(all, out);
    free(all);
}
