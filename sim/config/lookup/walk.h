/* Walks a parsed settings file and collects each occurrence of a setting, with the sections,
 * containers and commands that enclose it. Strings that hold commands or embedded files are parsed
 * and walked too. */
#ifndef SIM_CONFIG_LOOKUP_WALK_H
#define SIM_CONFIG_LOOKUP_WALK_H

#include "sim/config/lookup/layers.h"
#include "sim/config/lookup/scopes.h"
#include "sim/config/lookup/shape_keys.h"

#define HELM_KINDS "HelmRelease HelmChart Application"

/* A setting that is looked for. */
struct wanted {
    const char *name; /* as the system spells it */
    bool is_switch;
    /* The setting's section and key in the system's own configuration file. A NULL `section` means
     * the program's usual section, and a NULL `key` means `name`. */
    const char *section, *key;
    const char *why_unused; /* set if the scenario has nothing that the setting applies to */
};

/* Returns the section of the program's own configuration file in which the setting belongs. */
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

/* occurrence.setting is an index into the wanted settings if it is below WANTED_MAX. Otherwise it
 * is one of these OCCURRENCE_ values. */
enum { WANTED_MAX = 60, OCCURRENCE_CONFIG_FILE = WANTED_MAX, OCCURRENCE_ROLE, OCCURRENCE_UNKNOWN };

/* One place in the file where a setting's name appears. */
struct occurrence {
    size_t setting;
    enum form form;
    const char *word;          /* the name as it is written */
    size_t prefix;             /* the length of the prefix before the setting's name */
    const char *value;         /* NULL if no value was read */
    const struct entry *items; /* the first item, if the value is a list or a map */
    uint32_t line, scope;
    bool in_own_file; /* in a configuration file that the system reads itself */
    bool is_quoted;
    bool misplaced;    /* in that file, but in the wrong section */
    bool in_value;     /* found inside another key's value, so it may be part of a secret */
    bool may_be_value; /* as in "-pPASSWORD" or "-p PASS=WORD", so it is never printed */
};

/* An occurrence of a key that gives the cluster's numbers of servers, zones or replicas. */
struct clue {
    const struct shape_key *key;
    struct occurrence occurrence;
    bool is_ignored; /* the system ignores it, or it belongs to another program */
};

/* A list that may be the words of a command. */
struct word_list {
    const struct entry *words;
    uint32_t scope;
};

struct outline_walk {
    struct outline *outline;
    struct layers layers;
    bool has_members; /* the files list MongoDB's members, change them, or may give one a role */
    struct program_table programs;
    const struct program *program; /* NULL for a Raft library, such as raft-rs */
    const struct wanted *wanted;
    const struct danger *const *dangers;
    size_t wanted_count, danger_count;
    const struct shape_key *const *shape_keys;
    size_t shape_key_count;
    /* Results; the caller frees the arrays. */
    struct clue *clues;
    size_t clue_count, clue_room;
    struct word_list *lists;
    size_t list_count, list_room;
    struct config_scopes scopes;
    struct occurrence *occurrences;
    size_t occurrence_count, occurrence_room;
    bool any_content; /* the file has a key, a flag or a command of the system */
    /* The input is a server's native configuration, such as server.properties, or embeds one, as a
     * ConfigMap may. */
    bool any_own_file;
    size_t work; /* counts visited entries and characters, to limit alias expansion */
};

/* Returns the image of a container, a Compose service or a Nomad task, or NULL. */
static inline const struct entry *image_of_container(const struct entry *map)
{
    return entry_member(entry_member(map, "driver") ? entry_member(map, "config") : map, "image");
}

/* Collects every occurrence of a setting in the parsed file into `walk`. Returns false if aliases
 * make the file too large or too deep. */
bool walk_file(struct outline_walk *walk);

#endif
