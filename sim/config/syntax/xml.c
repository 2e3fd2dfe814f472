/* Parses the XML that ClickHouse and Hadoop use for settings. An element becomes a map of its
 * children, or else its text. Attributes stay unparsed. */
#include <string.h>

#include "sim/config/syntax/syntax.h"

struct element {
    struct entry *entry;
    struct excerpt_builder text;
};

/* Moves *at past the next `mark`. Returns false if there is none. */
static bool skip_past(const char *text, size_t *at, const char *mark)
{
    size_t size = strlen(mark);
    for (size_t i = *at; text[i]; i++)
        if (strncmp(text + i, mark, size) == 0) {
            *at = i + size;
            return true;
        }
    return false;
}

/* Finishes an element at its end tag. Its text becomes its value if it has no children, and
 * otherwise stays unparsed. */
static void close_element(struct outline *outline, struct element *element)
{
    struct entry *entry = element->entry;
    struct excerpt text = excerpt_finish(&element->text, outline, entry->line);
    text = excerpt_trimmed(outline, text, 0, text.size);
    if (entry->first || !entry->key) {
        outline_add_unparsed(outline, entry, text);
    } else {
        entry->kind = ENTRY_TEXT;
        entry->value = text;
    }
}

/* Starts an element for the tag at [begin, end), which excludes the angle brackets. */
static struct element open_element(const struct parse *parse, struct entry *parent, size_t begin,
                                   size_t end)
{
    struct outline *outline = parse->outline;
    size_t name_end = begin + strcspn(parse->source.text + begin, " \t\n/>");
    outline_add_unparsed(outline, parent, excerpt_trimmed(outline, parse->source, name_end, end));
    struct entry *entry = outline_add(outline, parent, ENTRY_MAP, parse->source.lines[begin]);
    entry->key = excerpt_trimmed(outline, parse->source, begin, name_end).text;
    return (struct element){.entry = entry};
}

bool parse_xml(const struct parse *parse)
{
    const char *text = parse->source.text;
    struct element open[OUTLINE_DEPTH_MAX] = {
        {.entry =
             outline_add(parse->outline, parse->documents, ENTRY_MAP, parse->source.lines[0])}};
    size_t depth = 0;
    bool ok = true;
    for (size_t at = 0; ok && text[at];) {
        size_t tag = at + strcspn(text + at, "<");
        excerpt_add_range(&open[depth].text, parse->source, at, tag);
        at = tag;
        if (!text[tag])
            break;
        bool comment = strncmp(text + tag, "<!--", strlen("<!--")) == 0;
        bool data = strncmp(text + tag, "<![CDATA[", strlen("<![CDATA[")) == 0;
        if (!skip_past(text, &at, comment ? "-->" : data ? "]]>" : ">")) {
            ok = refuse_syntax(parse, tag, "invalid XML: this tag or comment is not closed");
        } else if (data) {
            excerpt_add_range(&open[depth].text, parse->source, tag + strlen("<![CDATA["),
                              at - strlen("]]>"));
        } else if (text[tag + 1] == '/') {
            if (depth)
                close_element(parse->outline, &open[depth--]);
        } else if (depth + 1 == countof(open)) {
            ok = refuse_syntax(parse, tag, "the file is nested too deeply");
        } else if (text[tag + 1] != '!' && text[tag + 1] != '?') {
            open[depth + 1] = open_element(parse, open[depth].entry, tag + 1, at - 1);
            depth += text[at - 2] != '/';
        }
    }
    if (ok && depth)
        ok = refuse_syntax(parse, parse->source.size, "invalid XML: an element is not closed");
    for (size_t i = depth + 1; i-- > 0;)
        close_element(parse->outline, &open[i]);
    return ok;
}
