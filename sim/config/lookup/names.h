/* Classifies the names in a deployment file: recognises a system's programs, and its settings in
 * their various spellings. */
#ifndef SIM_CONFIG_LOOKUP_NAMES_H
#define SIM_CONFIG_LOOKUP_NAMES_H

#include "sim/config/syntax/syntax.h"

/* Describes how a system's programs are named in a deployment and how they read their settings.
 * Each list is a string of space-separated words. */
struct program {
    const char *systems;    /* the systems that this row is for; only the caller reads it */
    const char *words;      /* the words in the names of its programs, images and prefixes */
    const char *images;     /* its images that have other names */
    const char *companions; /* tools deployed beside it, whose settings have the same names */
    const char *variables;  /* the variable prefixes that it reads; NULL for any */
    /* The program refuses to start if a flag is misspelled or is also set as a variable. */
    bool exact_flags;
    const char *config_flag; /* with this flag, it reads only its configuration file */
    const char *role;        /* the setting that gives a node its role */
    enum syntax syntax;      /* the syntax of its own configuration file */
    /* The section of that file that holds the settings: "" for the top level, NULL for any. */
    const char *section;
    const char *marks; /* keys that identify a node's own configuration file */
};

/* The programs of all supported systems. Systems other than the simulated one are included so that
 * their settings can be recognised as foreign. */
struct program_table {
    const struct program *rows;
    size_t count;
};

/* How closely a name is related to the system. The examples are for etcd. */
enum kinship {
    KIN_NONE,    /* "worker" */
    KIN_NEUTRAL, /* "extraArgs" */
    KIN_NEAR,    /* "etcdctl", "etcd-backup" */
    KIN_OURS,    /* "etcd", "etcd-2", "ETCD_OPTS" */
    KIN_FOREIGN  /* the name of another system */
};

/* Returns how closely a name is related to the system that `program` describes. If `program` is
 * NULL (a library), all names are neutral. */
enum kinship kinship_of(struct program_table programs, const struct program *program,
                        const char *name, size_t size);
/* Returns how closely a path or image, such as "/usr/bin/etcd" or "quay.io/coreos/etcd:v3.5", is
 * related to the system. Only its last component counts. */
enum kinship kinship_of_path(struct program_table programs, const struct program *program,
                             const char *path);

/* Returns true if any word of `name` is one of `words`. `name` may be NULL. */
bool has_word(const char *name, const char *words);
/* Returns true if the name refers to one of the program's companion tools, as "cruiseControlConfig"
 * does. */
bool is_companion_tool_name(const struct program *program, const char *name);

/* Returns true if `word` ends in `name` at a word boundary, ignoring case and separators. For
 * example, electionTimeout and ETCD_ELECTION_TIMEOUT end in election-timeout. Sets `prefix` to the
 * length of the part before the name. */
bool ends_in_name(const char *word, size_t size, const char *name, size_t *prefix);
/* Returns true if `text` is `name` spelled as an environment variable, such as ELECTION_TIMEOUT. */
bool is_variable_of(const char *text, const char *name);

#endif
