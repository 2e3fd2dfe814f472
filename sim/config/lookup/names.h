/* The names in a deployment: which are those of the system's programs, and which are those of its
 * settings, as people write them. */
#ifndef SIM_CONFIG_LOOKUP_NAMES_H
#define SIM_CONFIG_LOOKUP_NAMES_H

#include "sim/config/syntax/syntax.h"

/* What the programs of a system are called in a deployment, and how they read their settings.
 * Lists are words that blanks separate. */
struct program {
    const char *systems;    /* whose programs they are; only the caller reads it */
    const char *words;      /* of which its programs, images and prefixes are made */
    const char *images;     /* its images that have other names */
    const char *companions; /* tools deployed beside it, whose settings have the same names */
    const char *variables;  /* the only prefixes with which it reads variables; NULL: any */
    bool exact_flags; /* it does not start with a flag that is misspelled or also a variable */
    const char *config_flag; /* beside this flag it reads its own file and nothing else */
    const char *role;        /* the setting by which its nodes differ in what they need */
    enum syntax syntax;      /* of its own file, where it ignores other spellings */
    const char *section;     /* where the settings stand there; "": at the top; NULL: anywhere */
    const char *marks;       /* keys that only the own file of a node has */
};

/* The programs of all systems. A name from another row marks what belongs to that system. */
struct program_table {
    const struct program *rows;
    size_t count;
};

/* What a name says about whose the things under it are. */
enum kinship {
    KIN_NONE,    /* "worker" */
    KIN_NEUTRAL, /* "extraArgs" */
    KIN_NEAR,    /* "etcdctl", "etcd-backup" */
    KIN_OURS,    /* "etcd", "etcd-2", "ETCD_OPTS" */
    KIN_FOREIGN  /* of another row */
};

/* `program` NULL: a library, for which all names are neutral. */
enum kinship kinship_of(struct program_table programs, const struct program *program,
                        const char *name, size_t size);
/* The same for "/usr/bin/etcd" and "quay.io/coreos/etcd:v3.5". */
enum kinship kinship_of_path(struct program_table programs, const struct program *program,
                             const char *path);

/* Is a word of the name, which may be NULL, one of `words`? */
bool has_word(const char *name, const char *words);
/* Is a word of the name one of the program's companions, as in "cruiseControlConfig"? */
bool names_companion(const struct program *program, const char *name);

/* Does the word end in the name, if only letters and digits count, and case does not? So
 * electionTimeout and ETCD_ELECTION_TIMEOUT end in election-timeout. `prefix`: the size of what
 * stands before it, which ends where a word does. */
bool ends_in_name(const char *word, size_t size, const char *name, size_t *prefix);
/* Is the text the name as a variable of the environment has it: ELECTION_TIMEOUT? */
bool is_variable_of(const char *text, const char *name);

#endif
