#include "sim/config/syntax/outline.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "sim/base/scan.h"
#include "sim/base/str.h"

/* ---- memory ---- */

static void *take_ownership_of_block(struct outline *outline, void *block)
{
    outline->blocks = make_room(outline->blocks, &outline->block_room, outline->block_count + 1,
                                sizeof *outline->blocks);
    outline->blocks[outline->block_count++] = block;
    return block;
}

void *outline_allocate(struct outline *outline, size_t count, size_t size)
{
    return take_ownership_of_block(outline, allocate(count, size));
}

/* Frees all entries and strings of the parsed file. */
void outline_close(struct outline *outline)
{
    for (size_t i = 0; i < outline->block_count; i++)
        free(outline->blocks[i]);
    free(outline->blocks);
    *outline = (struct outline){0};
}

/* ---- files and lines ---- */

void outline_open(struct outline *outline, struct source_file *sources, size_t count)
{
    uint32_t lines = 0;
    for (size_t i = 0; i < count; i++) {
        sources[i].lines_before = lines++;
        sources[i].written = sources[i].written ? sources[i].written : sources[i].text;
        for (const char *at = sources[i].text; *at; at++)
            lines += *at == '\n';
    }
    *outline = (struct outline){.sources = sources, .source_count = count};
    outline->conditional = outline_allocate(outline, lines + 2, sizeof *outline->conditional);
}

const struct source_file *outline_source(const struct outline *outline, uint32_t line)
{
    size_t i = outline->source_count - 1;
    while (i && outline->sources[i].lines_before >= line)
        i--;
    return &outline->sources[i];
}

bool outline_names_files(const struct outline *outline)
{
    return outline->source_count > 1 || outline->sources->name != outline->sources->path;
}

const char *outline_place(const struct outline *outline, uint32_t line)
{
    const struct source_file *source = outline_source(outline, line);
    return str("%.200s:%u", str_escaped(source->path), line - source->lines_before);
}

const char *outline_text_from(const struct outline *outline, uint32_t line)
{
    const struct source_file *source = outline_source(outline, line);
    const char *text = source->written;
    for (uint32_t at = source->lines_before + 1; at < line && *text; text++)
        at += *text == '\n';
    return text;
}

const char *outline_place_of_word(const struct outline *outline, uint32_t line, const char *word,
                                  unsigned skip)
{
    const char *text = outline_text_from(outline, line);
    for (const char *at = text; *word && (at = strstr(at, word)); at++) {
        if (name_size(at + strlen(word)) || skip--)
            continue;
        struct spot spot = scan_spot(text, (size_t)(at - text));
        return str("%s:%u", outline_place(outline, line + spot.line - 1), spot.column);
    }
    return outline_place(outline, line);
}

const char *outline_line(const struct outline *outline, uint32_t line)
{
    const struct source_file *source = outline_source(outline, line);
    return outline_names_files(outline)
               ? str("%.200s:%u", str_escaped(source->name), line - source->lines_before)
               : str("line %u", line);
}

/* ---- entries ---- */

struct entry *outline_add(struct outline *outline, struct entry *parent, enum entry_kind kind,
                          uint32_t line)
{
    struct entry *entry = outline_allocate(outline, 1, sizeof *entry);
    *entry = (struct entry){.kind = kind, .line = line, .value = {"", &entry->line, 0}};
    outline->entry_count++;
    if (parent) {
        *(parent->last ? &parent->last->next : &parent->first) = entry;
        parent->last = entry;
    }
    return entry;
}

struct entry *outline_add_copy(struct outline *outline, struct entry *parent,
                               const struct entry *original)
{
    struct entry *copy = outline_add(outline, parent, original->kind, original->line);
    *copy = *original;
    copy->next = NULL;
    return copy;
}

struct entry *outline_add_text(struct outline *outline, struct entry *parent, struct excerpt value)
{
    struct entry *entry = outline_add(outline, parent, ENTRY_TEXT, value.lines[0]);
    entry->value = value;
    return entry;
}

void outline_add_unparsed(struct outline *outline, struct entry *parent, struct excerpt text)
{
    if (text.size)
        outline_add_text(outline, parent, text)->kind = ENTRY_UNPARSED;
}

const struct entry *entry_member(const struct entry *map, const char *keys)
{
    for (const struct entry *member = map ? map->first : NULL; member; member = member->next)
        if (is_one_of(keys, member->key))
            return member;
    return NULL;
}

const char *entry_text(const struct entry *map, const char *keys)
{
    const struct entry *member = entry_member(map, keys);
    return member && member->kind == ENTRY_TEXT ? member->value.text : NULL;
}

uint32_t entry_last_line(const struct entry *entry)
{
    while (entry->last)
        entry = entry->last;
    return entry->value.lines[entry->value.size];
}

/* ---- texts ---- */

void excerpt_add_char(struct excerpt_builder *draft, char character, uint32_t line)
{
    size_t at = draft->text.count;
    draft->lines = make_room(draft->lines, &draft->room, at + 1, sizeof *draft->lines);
    draft->lines[at] = line;
    text_bytes(&draft->text, &character, 1);
}

void excerpt_add_range(struct excerpt_builder *draft, struct excerpt from, size_t begin, size_t end)
{
    for (size_t i = begin; i < end; i++)
        excerpt_add_char(draft, from.text[i], from.lines[i]);
}

struct excerpt excerpt_finish(struct excerpt_builder *draft, struct outline *outline, uint32_t line)
{
    size_t size = draft->text.count;
    uint32_t *lines = outline_allocate(outline, 1, (size + 1) * (sizeof *lines + 1));
    char *text = (char *)(lines + size + 1);
    memcpy(text, text_of(&draft->text), size);
    if (size)
        memcpy(lines, draft->lines, size * sizeof *lines);
    lines[size] = size ? lines[size - 1] : line;
    text_close(&draft->text);
    free(draft->lines);
    *draft = (struct excerpt_builder){0};
    return (struct excerpt){text, lines, size};
}

struct excerpt excerpt_of_source(struct outline *outline, const struct source_file *source)
{
    const char *text = source->written ? source->written : source->text;
    size_t size = strlen(text);
    uint32_t *lines = outline_allocate(outline, size + 1, sizeof *lines);
    lines[0] = source->lines_before + 1;
    for (size_t i = 0; i < size; i++)
        lines[i + 1] = lines[i] + (text[i] == '\n');
    return (struct excerpt){text, lines, size};
}

/* Returns the part of `excerpt` from offset `begin` to its end, without copying it. */
struct excerpt excerpt_from(struct excerpt excerpt, size_t begin)
{
    must(begin <= excerpt.size);
    return (struct excerpt){excerpt.text + begin, excerpt.lines + begin, excerpt.size - begin};
}

struct excerpt excerpt_trimmed(struct outline *outline, struct excerpt from, size_t begin,
                               size_t end)
{
    struct excerpt_builder draft = {0};
    while (begin < end && isspace((unsigned char)from.text[begin]))
        begin++;
    while (begin < end && isspace((unsigned char)from.text[end - 1]))
        end--;
    excerpt_add_range(&draft, from, begin, end);
    return excerpt_finish(&draft, outline, from.lines[begin]);
}

/* ---- words ---- */

bool is_among(const char *words, const char *word, size_t size)
{
    while (words && *words) {
        size_t length = 0;
        while (words[length] && words[length] != ' ')
            length++;
        if (length == size && strncasecmp(words, word, size) == 0)
            return true;
        words += length + (words[length] == ' ');
    }
    return false;
}

/* Returns true if `word`, which may be NULL, is in the space-separated list `words`, ignoring
 * case. */
bool is_one_of(const char *words, const char *word)
{
    return word && is_among(words, word, strlen(word));
}

size_t name_size(const char *text)
{
    size_t size = 0;
    while (isalnum((unsigned char)text[size]) || (text[size] && strchr("_-.", text[size])))
        size++;
    return size;
}

bool is_upper_case(const char *word, size_t size)
{
    bool any = false;
    for (size_t i = 0; i < size; i++) {
        if (islower((unsigned char)word[i]))
            return false;
        any = any || isupper((unsigned char)word[i]);
    }
    return any;
}
