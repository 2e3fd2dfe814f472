/* A settings file as a tree of keys, lists and texts, whatever its syntax.
 *
 * Each character of a text keeps its line in the file. So a text can be parsed again, as the script
 * in a YAML scalar is, and a message still names the right line. */
#ifndef SIM_CONFIG_SYNTAX_OUTLINE_H
#define SIM_CONFIG_SYNTAX_OUTLINE_H

#include "sim/base/text.h"

enum { OUTLINE_DEPTH_MAX = 100, OUTLINE_ENTRIES_MAX = 2000000 };

/* A loan of text that ends with a zero. `lines` has size + 1 items. */
struct excerpt {
    const char *text;
    const uint32_t *lines;
    size_t size;
};

/* An excerpt while it is written; {0} is empty. */
struct excerpt_builder {
    struct text text;
    uint32_t *lines;
    size_t room;
};

enum entry_kind {
    ENTRY_MAP,
    ENTRY_LIST, /* also the words of a command */
    ENTRY_TEXT,
    ENTRY_UNPARSED /* text that is neither a comment, nor a key, nor a value */
};

/* Several entries may share their children, as YAML's aliases do. */
struct entry {
    enum entry_kind kind;
    uint32_t line;   /* of the key, if there is one */
    const char *key; /* NULL: the entry is no member of a map */
    struct excerpt value;
    struct entry *first, *last, *next;
};

/* Owns the entries and texts of one file. Begin with {.file = its name}. */
struct outline {
    const char *file;
    void **blocks;
    size_t block_count, block_room, entry_count;
    const bool *conditional; /* by line: it is in a branch of a template; NULL: no template */
};

void outline_close(struct outline *outline);
/* Zeroed memory that lives as long as the outline. */
void *outline_allocate(struct outline *outline, size_t count, size_t size);

/* Adds an entry as the last child of `parent`, which may be NULL. */
struct entry *outline_add(struct outline *outline, struct entry *parent, enum entry_kind kind,
                          uint32_t line);
struct entry *outline_add_text(struct outline *outline, struct entry *parent, struct excerpt value);
void outline_add_unparsed(struct outline *outline, struct entry *parent, struct excerpt text);

/* The first member with one of these keys (see is_among), or NULL. `map` may be NULL. */
const struct entry *entry_member(const struct entry *map, const char *keys);
/* Its text; NULL: there is no such member, or it is no text. */
const char *entry_text(const struct entry *map, const char *keys);

void draft_add(struct excerpt_builder *draft, char character, uint32_t line);
/* Adds the characters [begin, end) of an excerpt. */
void draft_copy(struct excerpt_builder *draft, struct excerpt from, size_t begin, size_t end);
/* Gives the text to the outline and leaves the draft empty. `line` is that of an empty text. */
struct excerpt draft_finish(struct excerpt_builder *draft, struct outline *outline, uint32_t line);

/* A whole file, which begins in line 1. */
struct excerpt excerpt_of_file(struct outline *outline, const char *text);
struct excerpt excerpt_from(struct excerpt excerpt, size_t begin);
/* A copy of [begin, end) without the white space around it. */
struct excerpt excerpt_trimmed(struct outline *outline, struct excerpt from, size_t begin,
                               size_t end);

/* Is the word one of `words`, which blanks separate? Case does not matter. NULL has no words. */
bool is_among(const char *words, const char *word, size_t size);
bool is_one_of(const char *words, const char *word);
/* How many characters from here on can be part of a setting's name. */
size_t name_size(const char *text);
/* Has the word a capital and no small letter, as variables of the environment do? */
bool is_capitals(const char *word, size_t size);

#endif
