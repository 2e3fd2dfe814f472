/* An outline is a settings file as a tree of maps, lists and strings, whatever its syntax.
 *
 * Each character of a string keeps its line number in the file. So a string can be parsed again (a
 * script in a YAML scalar, for example), and error messages still name the right line. */
#ifndef SIM_CONFIG_SYNTAX_OUTLINE_H
#define SIM_CONFIG_SYNTAX_OUTLINE_H

#include "sim/base/text.h"

enum { OUTLINE_DEPTH_MAX = 100, OUTLINE_ENTRIES_MAX = 2000000 };

/* A borrowed, zero-terminated string. `lines` has each character's line number (size + 1 items). */
struct excerpt {
    const char *text;
    const uint32_t *lines;
    size_t size;
};

/* A string under construction, with a line number for each character. {0} is an empty one. */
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
    bool is_quoted;  /* in YAML or JSON, a string even if it has only digits */
    uint32_t line;   /* the line of the key, if there is one */
    const char *key; /* NULL unless the entry is a member of a map */
    struct excerpt value;
    struct entry *first, *last, *next;
};

/* One of an outline's files. Line numbers run on from one file to the next, so that one number
 * identifies both the file and the line. */
struct source_file {
    const char *path;
    const char *name; /* the end of `path`: the part below the folder that the user gave */
    const char *text; /* without comments, if `written` is set */
    size_t rank;      /* a file overrides files of lower rank */
    uint64_t folder;  /* a hash of the subfolder in `name`, or 0 */
    uint32_t lines_before;
    const char *written; /* the text with its comments, which only the parsers read */
};

/* Owns the entries and strings of a cluster's files. */
struct outline {
    const char *file; /* the path of the file that is being parsed */
    const struct source_file *sources;
    size_t source_count;
    void **blocks;
    size_t block_count, block_room, entry_count;
    /* For each line number, true if the line is inside a block such as {{ if }} or {{ range }} of a
     * template, and so may not take effect. */
    bool *conditional;
};

/* Borrows at least one source, and numbers their lines. */
void outline_open(struct outline *outline, struct source_file *sources, size_t count);
const struct source_file *outline_source(const struct outline *outline, uint32_t line);
/* Returns true unless the user gave exactly one file. */
bool outline_names_files(const struct outline *outline);

/* Returns "PATH:7", escaped. */
const char *outline_place(const struct outline *outline, uint32_t line);
/* Returns the rest of a file, from the start of this line. */
const char *outline_text_from(const struct outline *outline, uint32_t line);
/* Returns "PATH:7:12" for the first occurrence of `word` from this line on, after skipping `skip`
 * of them. Returns "PATH:7" if the file spells the word differently. */
const char *outline_place_of_word(const struct outline *outline, uint32_t line, const char *word,
                                  unsigned skip);
/* Returns "line 7" if the user gave one file, or else "NAME:7", escaped. */
const char *outline_line(const struct outline *outline, uint32_t line);

void outline_close(struct outline *outline);
/* Returns zeroed memory that lives as long as the outline. */
void *outline_allocate(struct outline *outline, size_t count, size_t size);

/* Adds an entry as the last child of `parent`, which may be NULL. */
struct entry *outline_add(struct outline *outline, struct entry *parent, enum entry_kind kind,
                          uint32_t line);
struct entry *outline_add_copy(struct outline *outline, struct entry *parent,
                               const struct entry *original);
struct entry *outline_add_text(struct outline *outline, struct entry *parent, struct excerpt value);
void outline_add_unparsed(struct outline *outline, struct entry *parent, struct excerpt text);

/* Returns the first member whose key is in the space-separated list `keys`, ignoring case, or NULL.
 * `map` may be NULL. */
const struct entry *entry_member(const struct entry *map, const char *keys);
/* Returns the text of the first member whose key is in `keys`, or NULL if there is no such member
 * or it is not text. */
const char *entry_text(const struct entry *map, const char *keys);
uint32_t entry_last_line(const struct entry *entry);

void excerpt_add_char(struct excerpt_builder *draft, char character, uint32_t line);
/* Adds the characters [begin, end) of an excerpt. */
void excerpt_add_range(struct excerpt_builder *draft, struct excerpt from, size_t begin,
                       size_t end);
/* Returns the built string, which the outline then owns, and empties the builder. `line` is the
 * line number to use if the string is empty. */
struct excerpt excerpt_finish(struct excerpt_builder *draft, struct outline *outline,
                              uint32_t line);

/* Returns a whole file's text as an excerpt, without copying it. */
struct excerpt excerpt_of_source(struct outline *outline, const struct source_file *source);
struct excerpt excerpt_from(struct excerpt excerpt, size_t begin);
/* Returns a copy of [begin, end) without the white space around it. */
struct excerpt excerpt_trimmed(struct outline *outline, struct excerpt from, size_t begin,
                               size_t end);

/* Returns true if `word` is in the space-separated list `words`, ignoring case. `words` may be
 * NULL. */
bool is_among(const char *words, const char *word, size_t size);
bool is_one_of(const char *words, const char *word);
/* Returns the number of leading characters that can be part of a setting's name. */
size_t name_size(const char *text);
/* Returns true if the word has upper-case letters and no lower-case ones, like an environment
 * variable. */
bool is_upper_case(const char *word, size_t size);

#endif
