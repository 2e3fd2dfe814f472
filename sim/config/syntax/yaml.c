/* Parses YAML with libyaml into an outline: a tree of maps, lists and strings with line numbers.
 * Supports multiple documents, anchors, aliases and merge keys. */
#include <ctype.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <yaml.h>

#include "sim/base/map.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/config/syntax/syntax.h"

enum { DIGITS_SIZE = 72 };

struct loader {
    const struct parse *parse;
    yaml_parser_t parser;
    yaml_event_t event;     /* the current event */
    size_t line, offset;    /* a line of the source, from 0, and where it begins */
    size_t column, reached; /* a column of that line, and its byte offset */
    struct map anchors;     /* hash of a name -> index of `anchored` */
    const struct entry **anchored;
    size_t anchored_count, anchored_room;
};

/* Returns the byte offset of a libyaml mark. Marks come in order, so the search only moves
 * forward. */
static size_t byte_offset_of(struct loader *loader, yaml_mark_t mark)
{
    const char *text = loader->parse->source.text;
    for (; loader->line < mark.line; loader->line++) {
        loader->offset += strcspn(text + loader->offset, "\n");
        loader->offset += text[loader->offset] == '\n';
        loader->reached = loader->offset;
        loader->column = 0;
    }
    for (; loader->column < mark.column && text[loader->reached]; loader->column++)
        do
            loader->reached++;
        while (((unsigned char)text[loader->reached] & 0xc0) == 0x80);
    return loader->reached;
}

static bool refuse_at_current_event(struct loader *loader, const char *why)
{
    return refuse_syntax(loader->parse, byte_offset_of(loader, loader->event.start_mark), why);
}

/* Advances to libyaml's next event. Returns false, with an error, if the YAML is invalid. */
static bool next_event(struct loader *loader)
{
    const yaml_parser_t *parser = &loader->parser;
    yaml_event_delete(&loader->event);
    if (yaml_parser_parse(&loader->parser, &loader->event))
        return true;
    const char *why = str("invalid YAML: %s", parser->problem ? parser->problem : "out of memory");
    return refuse_syntax(loader->parse,
                         parser->error == YAML_READER_ERROR
                             ? min_u64(parser->problem_offset, loader->parse->source.size)
                             : byte_offset_of(loader, parser->problem_mark),
                         why);
}

/* Converts a YAML integer such as 2_000, 0x7d0, 0o3720, 0b11 or +2000 to decimal digits. Returns
 * false if the scalar is not an integer. */
static bool normalize_integer(const yaml_event_t *event, char digits[static DIGITS_SIZE])
{
    const char *at = (const char *)event->data.scalar.value;
    char *end;
    size_t size = 0;
    if (!event->data.scalar.plain_implicit || event->data.scalar.tag)
        return false;
    at += *at == '+';
    int base = *at != '0' ? 10 : at[1] == 'x' ? 16 : at[1] == 'o' ? 8 : at[1] == 'b' ? 2 : 0;
    if (!base || !isdigit((unsigned char)*at))
        return false;
    for (at += base == 10 ? 0 : 2; *at && size + 1 < DIGITS_SIZE; at++)
        if (*at != '_')
            digits[size++] = *at;
    digits[size] = '\0';
    unsigned long long number = strtoull(digits, &end, base);
    if (*at || *end || !isxdigit((unsigned char)*digits) || number == ULLONG_MAX)
        return false;
    snprintf(digits, DIGITS_SIZE, "%llu", number);
    return true;
}

/* Returns the current scalar with line numbers. Folding and escapes alter the text, so each visible
 * character gets the line of its next occurrence in the source. */
static struct excerpt current_scalar_with_lines(struct loader *loader)
{
    const yaml_event_t *event = &loader->event;
    struct excerpt source = loader->parse->source;
    struct excerpt_builder draft = {0};
    size_t at = byte_offset_of(loader, event->start_mark),
           end = byte_offset_of(loader, event->end_mark);
    uint32_t line = source.lines[at];
    char digits[DIGITS_SIZE];
    if (normalize_integer(event, digits)) {
        for (const char *digit = digits; *digit; digit++)
            excerpt_add_char(&draft, *digit, line);
        return excerpt_finish(&draft, loader->parse->outline, line);
    }
    if (event->data.scalar.style == YAML_LITERAL_SCALAR_STYLE ||
        event->data.scalar.style == YAML_FOLDED_SCALAR_STYLE)
        at += strcspn(source.text + at, "\n");
    for (size_t i = 0; i < event->data.scalar.length; i++) {
        char character = (char)event->data.scalar.value[i];
        if (isgraph((unsigned char)character)) {
            while (at < end && source.text[at] != character)
                at++;
            line = at < end ? source.lines[at++] : line;
        }
        excerpt_add_char(&draft, character ? character : ' ', line);
    }
    return excerpt_finish(&draft, loader->parse->outline, line);
}

/* Copies to `map` the members of `from` whose keys are not in `keys` yet, and adds those keys to
 * `keys`. */
static void merge_members(struct outline *outline, struct entry *map, const struct entry *from,
                          struct map *keys)
{
    for (const struct entry *member = from->first; member; member = member->next) {
        size_t known = keys->count;
        map_put(keys, member->key ? name_hash(member->key) : 0, 0, 0);
        if (keys->count > known || !member->key)
            outline_add_copy(outline, map, member);
        else /* a duplicate still counts towards OUTLINE_ENTRIES_MAX, which bounds the work */
            outline->entry_count++;
    }
}

/* Applies "<<: *a" or "<<: [*a, *b]". The map's own keys win, then those merged first. */
static void apply_merge_keys(struct outline *outline, struct entry *map, const struct entry *merges)
{
    struct map keys = {0};
    for (const struct entry *member = map->first; member; member = member->next)
        map_put(&keys, member->key ? name_hash(member->key) : 0, 0, 0);
    for (const struct entry *value = merges->first; value; value = value->next) {
        const struct entry *from = value->kind == ENTRY_LIST ? value->first : value;
        for (; from && outline->entry_count++ <= OUTLINE_ENTRIES_MAX;
             from = from == value ? NULL : from->next)
            if (from->first)
                merge_members(outline, map, from, &keys);
            else
                outline_add_unparsed(outline, map, from->value);
    }
    map_close(&keys);
}

static bool load_entry(struct loader *loader, struct entry *parent, unsigned depth);

/* Loads a YAML mapping's members up to its end, and then applies its "<<" merge keys. */
static bool load_members(struct loader *loader, struct entry *map, unsigned depth)
{
    struct outline *outline = loader->parse->outline;
    struct entry merges = {0};
    while (next_event(loader)) {
        struct entry keys = {0};
        if (loader->event.type == YAML_MAPPING_END_EVENT) {
            if (merges.first)
                apply_merge_keys(outline, map, &merges);
            return true;
        }
        if (!load_entry(loader, &keys, depth) || !next_event(loader))
            return false;
        const struct entry *key = keys.first;
        struct entry *parent = strcmp(key->value.text, "<<") == 0 ? &merges : map;
        if (key->kind != ENTRY_TEXT)
            outline_add_copy(outline, map, key);
        if (!load_entry(loader, parent, depth))
            return false;
        parent->last->key = key->value.text;
        parent->last->line = key->line;
    }
    return false;
}

static bool load_items(struct loader *loader, struct entry *list, unsigned depth)
{
    while (next_event(loader)) {
        if (loader->event.type == YAML_SEQUENCE_END_EVENT)
            return true;
        if (!load_entry(loader, list, depth))
            return false;
    }
    return false;
}

static bool load_alias(struct loader *loader, struct entry *parent)
{
    const char *name = (const char *)loader->event.data.alias.anchor;
    const uint64_t *index = map_find(&loader->anchors, name_hash(name), 0);
    if (!index)
        return refuse_at_current_event(loader, "invalid YAML: this alias has no anchor before it");
    outline_add_copy(loader->parse->outline, parent, loader->anchored[*index]);
    parent->last->key = NULL;
    return true;
}

/* Returns true for a "!" at the start of a line. YAML reads it as a tag, but it is meant as a
 * comment in a properties file. */
static bool is_properties_file_comment(struct loader *loader)
{
    const char *tag = (const char *)loader->event.data.scalar.tag;
    if (!tag || strcmp(tag, "!") != 0)
        return false;
    size_t at = byte_offset_of(loader, loader->event.start_mark);
    return loader->offset + strspn(loader->parse->source.text + loader->offset, " \t") == at;
}

/* Loads the YAML node that begins with the current event into `parent`. An anchor is registered
 * only after its node is complete, so aliases cannot form cycles. */
static bool load_entry(struct loader *loader, struct entry *parent, unsigned depth)
{
    const yaml_event_t *event = &loader->event;
    struct outline *outline = loader->parse->outline;
    if (depth > OUTLINE_DEPTH_MAX || outline->entry_count > OUTLINE_ENTRIES_MAX)
        return refuse_at_current_event(loader,
                                       "the file is nested too deeply, or has too many aliases");
    if (event->type == YAML_ALIAS_EVENT)
        return load_alias(loader, parent);
    bool scalar = event->type == YAML_SCALAR_EVENT, map = event->type == YAML_MAPPING_START_EVENT;
    const yaml_char_t *anchor = scalar ? event->data.scalar.anchor
                                : map  ? event->data.mapping_start.anchor
                                       : event->data.sequence_start.anchor;
    uint64_t name = anchor ? name_hash((const char *)anchor) : 0;
    if (scalar && is_properties_file_comment(loader))
        return refuse_at_current_event(loader, "YAML comments begin with #, not with !");
    uint32_t line = loader->parse->source.lines[byte_offset_of(loader, event->start_mark)];
    struct entry *entry = scalar
                              ? outline_add_text(outline, parent, current_scalar_with_lines(loader))
                              : outline_add(outline, parent, map ? ENTRY_MAP : ENTRY_LIST, line);
    entry->is_quoted = scalar && event->data.scalar.style != YAML_PLAIN_SCALAR_STYLE;
    if (!scalar && !(map ? load_members : load_items)(loader, entry, depth + 1))
        return false;
    if (name) {
        loader->anchored = make_room(loader->anchored, &loader->anchored_room,
                                     loader->anchored_count + 1, sizeof *loader->anchored);
        *map_put(&loader->anchors, name, 0, 0) = loader->anchored_count;
        loader->anchored[loader->anchored_count++] = entry;
    }
    return true;
}

bool parse_yaml(const struct parse *parse)
{
    struct loader loader = {.parse = parse};
    bool ok = yaml_parser_initialize(&loader.parser);
    must(ok);
    yaml_parser_set_input_string(&loader.parser, (const unsigned char *)parse->source.text,
                                 parse->source.size);
    while (ok && loader.event.type != YAML_STREAM_END_EVENT) {
        ok = next_event(&loader);
        if (ok && loader.event.type == YAML_DOCUMENT_START_EVENT)
            ok = next_event(&loader) && load_entry(&loader, parse->documents, 0);
    }
    yaml_event_delete(&loader.event);
    yaml_parser_delete(&loader.parser);
    map_close(&loader.anchors);
    free(loader.anchored);
    return ok;
}
