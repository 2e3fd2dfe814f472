/* The walk through a file's outline that notes each place where a setting is named, and what it
 * stands under. It parses the texts in the outline again: commands, and files within the file. */
#ifndef SIM_CONFIG_LOOKUP_WALK_H
#define SIM_CONFIG_LOOKUP_WALK_H

#include "sim/config/lookup/owners.h"
#include "sim/config/lookup/shape_keys.h"

/* A setting that is looked for. */
struct wanted {
    const char *name; /* as the system spells it */
    bool is_switch;
    /* In the system's own file. NULL: the program's section, and `name`. */
    const char *section, *key;
};

static inline const char *section_of(const struct program *program, const struct wanted *wanted)
{
    return wanted->section ? wanted->section : program->section;
}

enum form {
    FORM_KEY,      /* name: value */
    FORM_FLAG,     /* --name value */
    FORM_VARIABLE, /* NAME=value */
    FORM_PAIR,     /* name=value as an argument; {name: .., value: ..} */
    FORM_TEXT      /* anywhere else */
};

/* Values of mention.setting that are no index of a wanted one. */
enum { WANTED_MAX = 60, MENTION_CONFIG_FILE = WANTED_MAX, MENTION_ROLE, MENTION_UNKNOWN };

struct mention {
    size_t setting;
    enum form form;
    const char *word;          /* the name as it is written */
    size_t prefix;             /* how much of it stands before the setting's name */
    const char *value;         /* NULL: none was read */
    const struct entry *items; /* the first, if the value is a list or a map */
    uint32_t line, owner;
    bool in_own_file; /* which the system reads itself */
    bool misplaced;   /* there, but not in the section from which the system reads it */
};

/* A mention of a key that states the cluster's shape. */
struct clue {
    const struct shape_key *key;
    struct mention mention;
    bool is_ignored; /* by the system, or it belongs to another program */
};

struct outline_walk {
    struct outline *outline;
    struct program_table programs;
    const struct program *program; /* NULL: a library */
    const struct wanted *wanted;
    size_t wanted_count;
    const struct shape_key *const *shape_keys;
    size_t shape_key_count;
    /* Results; the caller frees the arrays. */
    struct clue *clues;
    size_t clue_count, clue_room;
    struct owners owners;
    struct mention *mentions;
    size_t mention_count, mention_room;
    bool any_content;  /* the file has a key, a flag or a command of the system */
    bool any_own_file; /* of a node */
    size_t work;       /* entries and characters visited, which aliases multiply */
};

/* False: aliases make the file too large or too deep. */
bool walk_file(struct outline_walk *walk, const struct entry *documents, enum syntax syntax);

#endif
