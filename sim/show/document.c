#include "sim/show/document.h"

#include <string.h>

#include "sim/base/html.h"
#include "sim/base/markdown.h"
#include "sim/base/object.h"

struct doc doc_terminal(void)
{
    return (struct doc){.columns = terminal_columns()};
}

bool doc_is_narrow(const struct doc *doc)
{
    return doc->format == DOC_TEXT && doc->columns < COLUMNS_USUAL;
}

static const struct {
    const char *escape, *name, *css_class;
} paints[] = {
    [PAINT_NONE] = {"\033[0m", NULL, NULL},          [PAINT_GOOD] = {"\033[1;32m", "good", "held"},
    [PAINT_WARN] = {"\033[1;33m", "warn", "warned"}, [PAINT_BAD] = {"\033[1;31m", "bad", "missed"},
    [PAINT_TITLE] = {"\033[1m", "total", NULL},      [PAINT_DIM] = {"\033[2m", "dim", NULL},
};

const char *paint_name(enum paint paint)
{
    return paints[paint].name;
}

const char *paint_class(enum paint paint)
{
    return paints[paint].css_class;
}

const char *doc_colour(const struct doc *doc, enum paint paint)
{
    return doc->colour ? paints[paint].escape : "";
}

const char *doc_painted(const struct doc *doc, enum paint paint, const char *words)
{
    return paint && doc->colour
               ? str("%s%s%s", doc_colour(doc, paint), words, doc_colour(doc, PAINT_NONE))
               : words;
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

/* ---- JSON ---- */

cJSON *doc_json_words(const char *words)
{
    words += strspn(words, " ,\n");
    return *words ? cJSON_CreateString(words) : NULL;
}

static cJSON *add_to_last_section(struct doc *doc, cJSON *item)
{
    cJSON *section = cJSON_GetArrayItem(doc->sections, cJSON_GetArraySize(doc->sections) - 1);
    ADD_ITEM(cJSON_GetObjectItem(section, "items"), item);
    return item;
}

/* Turns each complete line that was printed directly into a paragraph. An incomplete line stays,
 * and becomes the label of the next paragraph. */
static void move_lines_to_json(struct doc *doc)
{
    const char *line = str_take(&doc->text);
    for (const char *end; (end = strchr(line, '\n')); line = end + 1) {
        cJSON *words = doc_json_words(str("%.*s", (int)(end - line), line));
        if (words)
            add_to_last_section(doc, OBJECT(KEY("text", words)));
    }
    text_add(&doc->text, "%s", line);
}

static void begin_section(struct doc *doc, const char *title)
{
    move_lines_to_json(doc);
    ADD_ITEM(doc->sections,
             OBJECT(KEY("title", doc_json_words(title)), KEY("items", cJSON_CreateArray())));
}

cJSON *doc_json_add_item(struct doc *doc)
{
    move_lines_to_json(doc);
    return add_to_last_section(doc, cJSON_CreateObject());
}

struct doc doc_json(cJSON *object)
{
    struct doc doc = {.format = DOC_JSON,
                      .columns = COLUMNS_USUAL,
                      .sections = cJSON_AddArrayToObject(object, "page")};
    begin_section(&doc, "");
    return doc;
}

static void write_json_paragraph(struct doc *doc, const struct paragraph *paragraph)
{
    if (paragraph->paint == PAINT_TITLE) {
        begin_section(doc, paragraph->words);
    } else if (!paragraph->command) {
        cJSON *item = doc_json_add_item(doc);
        const char *label = JOIN("", str_take(&doc->text), paragraph->label);
        bool has_label = label[strspn(label, "\n")]; /* a blank label indents */
        ADD_KEYS(item, KEY_IF(has_label, "label", label + strspn(label, " ,\n")),
                 KEY("text", doc_json_words(paragraph->words)),
                 KEY_IF(paragraph->paint, "paint", paint_name(paragraph->paint)));
    }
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

static void write_text_paragraph(struct doc *doc, const struct paragraph *paragraph)
{
    doc_print(doc, "%s%s", paragraph->gap ? "\n" : "", paragraph->label ? paragraph->label : "");
    pad_to_column(doc, paragraph->indent);
    size_t margin = doc_cursor(doc);
    struct text lines = {0};
    if (paragraph->command)
        add_command(&lines, str("%*s", (int)margin, ""), paragraph->words, doc->columns);
    else
        text_wrap(&lines, margin, doc->columns, paragraph->words);
    /* Strip the last newline and add it back below, so that the colour is reset before it. */
    lines.data[--lines.count] = '\0';
    doc_print(doc, "%s\n", doc_painted(doc, paragraph->paint, str_take(&lines) + margin));
}

void doc_add_paragraph(struct doc *doc, struct paragraph paragraph)
{
    if (!paragraph.words || !*paragraph.words)
        return;
    struct str_scope scope = str_scope_begin();
    switch (doc->format) {
    case DOC_TEXT:
        write_text_paragraph(doc, &paragraph);
        break;
    case DOC_MARKDOWN:
        doc_print(doc, paragraph.command ? "<code>%s</code>\n" : "\n%s\n",
                  str_markdown(paragraph.words));
        break;
    case DOC_HTML:
        doc_print(doc, paragraph.command ? "<pre><code>%s</code></pre>\n" : "<p>%s</p>\n",
                  str_html(paragraph.words));
        break;
    case DOC_JSON:
        write_json_paragraph(doc, &paragraph);
        break;
    }
    str_scope_end(scope);
}

void doc_add_heading(struct doc *doc, struct heading heading)
{
    const char *note = heading.note ? heading.note : "";
    if (doc->format == DOC_HTML) {
        doc_print(doc, "<h2%s>%s%s</h2>\n", IF(heading.anchor, " id=\"%s\"", heading.anchor),
                  str_html(heading.title), str_html(note));
    } else if (doc->format == DOC_MARKDOWN) {
        doc_print(doc, "\n### %s%s\n", str_markdown(heading.title), str_markdown(note));
    } else if (doc->format == DOC_JSON) {
        doc_print(doc, "\n");
        begin_section(doc, heading.title);
        DOC_SAY(doc, note);
    } else {
        doc_print(doc, "\n%s%s\n", doc_painted(doc, PAINT_TITLE, heading.title), note);
    }
}

/* ---- the whole document ---- */

struct text *doc_text(struct doc *doc)
{
    return &doc->text;
}

void doc_print(struct doc *doc, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    text_add_list(doc_text(doc), format, arguments);
    va_end(arguments);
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
    if (doc->format == DOC_JSON)
        move_lines_to_json(doc);
    text_close(&doc->text);
}

char *doc_take(struct doc *doc)
{
    char *all = copy_text(text_of(doc_text(doc)));
    doc_close(doc);
    return all;
}

void doc_write(struct doc *doc, FILE *out)
{
    fputs(text_of(&doc->text), out);
    doc_close(doc);
}
