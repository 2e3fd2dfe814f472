/* Parses the XML that ClickHouse and Hadoop use for settings, with expat. An element becomes a map
 * of its children, or else its text. Attributes stay unparsed. */
#include <expat.h>
#include <string.h>

#include "sim/base/escape.h"
#include "sim/base/paths.h"
#include "sim/config/syntax/syntax.h"

/* Expat 2.9 has deprecated the functions that older versions have instead of these. */
#if XML_MAJOR_VERSION == 2 && XML_MINOR_VERSION < 9
#define XML_GetCurrentByteIndex64 XML_GetCurrentByteIndex
#define XML_GetCurrentByteCount64 XML_GetCurrentByteCount
#endif

/* A part of a file may have several top elements, so it is parsed inside one more. */
#define WRAPPER_START "<fragment>"
#define WRAPPER_END "</fragment>"

struct element {
    struct entry *entry;
    struct excerpt_builder text;
    size_t at; /* the start tag's offset in the source */
};

struct reader {
    const struct parse *parse;
    XML_Parser expat;
    size_t skipped; /* the size of the preamble, which expat does not get */
    bool is_wrapped, is_too_deep;
    size_t depth;
    struct element open[OUTLINE_DEPTH_MAX];
};

/* Returns expat's position as an offset in the source. */
static size_t current_offset(const struct reader *reader)
{
    int64_t index = XML_GetCurrentByteIndex64(reader->expat) -
                    (reader->is_wrapped ? (int64_t)strlen(WRAPPER_START) : 0);
    return min_u64(reader->skipped + (index < 0 ? 0 : (size_t)index), reader->parse->source.size);
}

static void add_chars(struct excerpt_builder *draft, const char *text, size_t size, uint32_t line)
{
    for (size_t i = 0; i < size; i++)
        excerpt_add_char(draft, text[i], line);
}

/* Finishes an element. Its text becomes its value if it has no children, and otherwise stays
 * unparsed. An empty element has no value: an attribute such as from_env may give it one. */
static void close_element(struct outline *outline, struct element *element)
{
    struct entry *entry = element->entry;
    struct excerpt text = excerpt_finish(&element->text, outline, entry->line);
    text = excerpt_trimmed(outline, text, 0, text.size);
    if (entry->first || !entry->key || !text.size) {
        outline_add_unparsed(outline, entry, text);
    } else {
        entry->kind = ENTRY_TEXT;
        entry->value = text;
    }
}

static void on_start_tag(void *context, const char *name, const char **attributes)
{
    struct reader *reader = context;
    struct outline *outline = reader->parse->outline;
    struct excerpt source = reader->parse->source;
    if (reader->is_wrapped && XML_GetCurrentByteIndex64(reader->expat) == 0)
        return;
    if (reader->depth + 1 == countof(reader->open)) {
        reader->is_too_deep = true;
        XML_StopParser(reader->expat, XML_FALSE);
        return;
    }
    size_t at = current_offset(reader);
    struct entry *parent = reader->open[reader->depth].entry;
    if (*attributes && source.text[at] == '<') { /* otherwise the tag is in an entity */
        size_t end = at + (size_t)XML_GetCurrentByteCount64(reader->expat) - 1;
        outline_add_unparsed(outline, parent,
                             excerpt_trimmed(outline, source, at + 1 + strlen(name), end));
    }
    struct excerpt_builder key = {0};
    add_chars(&key, name, strlen(name), source.lines[at]);
    struct entry *entry = outline_add(outline, parent, ENTRY_MAP, source.lines[at]);
    entry->key = excerpt_finish(&key, outline, entry->line).text;
    reader->open[++reader->depth] = (struct element){.entry = entry, .at = at};
}

static void on_end_tag(void *context, const char *name)
{
    struct reader *reader = context;
    (void)name;
    if (reader->depth && !reader->is_too_deep)
        close_element(reader->parse->outline, &reader->open[reader->depth--]);
}

/* expat calls this at least once for each line. */
static void on_text(void *context, const char *text, int size)
{
    struct reader *reader = context;
    add_chars(&reader->open[reader->depth].text, text, (size_t)size,
              reader->parse->source.lines[current_offset(reader)]);
}

/* Returns the size of the template expression or the ${VARIABLE} at the start of `text`, or 0. */
static size_t expression_size(const char *text)
{
    size_t size = strcspn(text, " \t\n<>/=\"'");
    return starts_with(text, TEMPLATE_EXPRESSION) || starts_with(text, "${") ? size : 0;
}

/* A template may compute a tag's name, as in <{{ cluster }}>, or its attributes. Such a name
 * becomes underscores, and such attributes become blanks, so that all offsets stay the same. */
static void mask_expressions_in_tags(char *text)
{
    bool in_tag = false;
    char quote = 0;
    for (char *at = text; *at; at++) {
        size_t size = in_tag && !quote ? expression_size(at) : 0;
        if (starts_with(at, "<!--") && !(at = strstr(at, "-->")))
            return;
        if (size)
            memset(at, strchr(" \t\n", at[-1]) && at[size] != '=' ? ' ' : '_', size);
        else if (quote)
            quote = (char)(*at == quote ? 0 : quote);
        else if (in_tag && strchr("\"'", *at))
            quote = *at;
        else if (strchr("<>", *at))
            in_tag = *at == '<' && at[1] != '!';
    }
}

/* Returns what expat is to parse. Invalid UTF-8 becomes '_', because the file may declare Latin-1,
 * and no setting needs such a character. */
static struct text document_of(const struct reader *reader)
{
    struct text document = {0};
    text_add(&document, "%s", reader->is_wrapped ? WRAPPER_START : "");
    for (const char *at = reader->parse->source.text + reader->skipped; *at;) {
        uint32_t code;
        size_t size = utf8_decode(at, &code);
        text_bytes(&document, size == 1 && code >= 0x80 ? "_" : at, size);
        at += size;
    }
    text_add(&document, "%s", reader->is_wrapped ? WRAPPER_END : "");
    mask_expressions_in_tags(document.data);
    return document;
}

static bool refuse_xml(const struct reader *reader)
{
    const struct parse *parse = reader->parse;
    const struct element *last = &reader->open[reader->depth];
    enum XML_Error code = XML_GetErrorCode(reader->expat);
    size_t at = current_offset(reader);
    struct error why;
    if (reader->is_too_deep)
        return refuse_syntax(parse, last->at, "the file is nested too deeply");
    /* The start tag may be part of a password, so its name is not printed. */
    if (reader->depth && at == parse->source.size)
        return refuse_syntax(parse, last->at, "invalid XML: this element is not closed");
    if (reader->depth && code == XML_ERROR_TAG_MISMATCH)
        refuse(&why, "invalid XML: this end tag does not match its start tag (%s)",
               outline_line(parse->outline, last->entry->line));
    else
        refuse(&why, "invalid XML: %s", XML_ErrorString(code));
    return refuse_syntax(parse, at, why.text);
}

/* Returns the size of the blanks that begin the source. In a template, comments before the
 * declaration count too, such as "<!-- {{ ansible_managed }} -->" or Jinja's "#jinja2:" line. */
static size_t preamble_size(const struct parse *parse)
{
    static const char blanks[] = " \t\n";
    const char *text = parse->source.text, *first = text + strspn(text, blanks), *at = first;
    while (*at == '#' || (starts_with(at, "<!--") && strstr(at, "-->"))) {
        at = *at == '#' ? at + strcspn(at, "\n") : strstr(at, "-->") + strlen("-->");
        at += strspn(at, blanks);
    }
    bool is_of_template = strstr(text, TEMPLATE_EXPRESSION) || starts_with(first, "#jinja2:") ||
                          memchr(first, '{', (size_t)(at - first)) ||
                          is_template(parse->outline->file, text);
    return (size_t)((is_of_template && starts_with(at, "<?xml") ? at : first) - text);
}

bool parse_xml(const struct parse *parse)
{
    const char *text = parse->source.text;
    /* The text is already UTF-8, whatever its declaration says. */
    struct reader reader = {
        .parse = parse, .expat = XML_ParserCreate("UTF-8"), .skipped = preamble_size(parse)};
    must(reader.expat != NULL);
    reader.is_wrapped = !starts_with(text + reader.skipped, "<?xml") &&
                        !strstr(without_comments(NULL, text), "<!DOCTYPE");
    reader.open[0].entry =
        outline_add(parse->outline, parse->documents, ENTRY_MAP, parse->source.lines[0]);
    XML_SetUserData(reader.expat, &reader);
    XML_SetElementHandler(reader.expat, on_start_tag, on_end_tag);
    XML_SetCharacterDataHandler(reader.expat, on_text);
    struct text document = document_of(&reader);
    bool ok = XML_Parse(reader.expat, text_of(&document), (int)document.count, XML_TRUE) ==
                  XML_STATUS_OK ||
              refuse_xml(&reader);
    for (size_t i = reader.depth + 1; i-- > 0;)
        close_element(parse->outline, &reader.open[i]);
    text_close(&document);
    XML_ParserFree(reader.expat);
    return ok;
}
