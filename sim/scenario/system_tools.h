/* What the operators of a real system deploy, type and read (systems/systems.def). */
#ifndef SIM_SCENARIO_SYSTEM_TOOLS_H
#define SIM_SCENARIO_SYSTEM_TOOLS_H

#include "sim/config/lookup/names.h"

struct program_table system_programs(void);
/* NULL: the preset is of a library, which any program may hold under any prefix. */
const struct program *system_program(const char *preset);

/* NULL: the system has no such command, or raftsim knows none. */
struct system_commands {
    const char *systems;
    const char *hand_over; /* moves the leadership away from a server */
    const char *remove;    /* removes a voter; this needs a quorum */
    const char *leave;     /* a running server leaves the cluster; default: `remove` */
    bool defragments;      /* operators defragment its database, which stalls the state machine */
};
/* Each command is the system's own, or else that of its base. `preset` may be NULL. */
struct system_commands system_commands(const char *preset);

/* Which system wrote the logs that sim/logs has recognised. */
struct system_logs {
    const char *system;           /* NULL: raftsim has no commands for the program */
    const char *format, *program; /* the names of a log_format and of one of its programs */
    const char *preset;           /* for logs that do not say their version */
    bool lacks_flags;             /* the flags that the log_format names are not this program's */
};
/* A program without a row gets the Raft paper, which has no remedies of its own. */
const struct system_logs *system_logs(const char *format, const char *program);

/* A system's words in the ladder of remedies. Commands stand in backquotes, and what the operator
 * fills in is in capitals. */
enum how {
    /* Parts of sentences. */
    HOW_PEERS,      /* where the members' addresses are set */
    HOW_LISTEN,     /* where a member's own port is set */
    HOW_DATA,       /* where the data directory is set */
    HOW_TLS,        /* where certificates are set */
    HOW_CERTIFIED,  /* what a certificate must name */
    HOW_FORCE_NAME, /* what operators call HOW_FORCE */
    /* Sentences: how to .. */
    HOW_STATUS,  /* see the leader */
    HOW_MOVED,   /* go on after a change of addresses */
    HOW_LOGIN,   /* mend credentials or a shared key */
    HOW_IDS,     /* compare cluster ids */
    HOW_LISTS,   /* compare the lists of members, and add one without loss */
    HOW_REMOVE,  /* remove a voter, if `remove` of the commands is not all that it takes */
    HOW_REPLACE, /* bring back one member with an empty data directory */
    HOW_ANEW,    /* found the cluster again with empty data directories */
    HOW_FORCE,   /* go on without a majority, to the last step */
    HOW_RESTORE, /* start from a backup */
    HOW_COUNT
};

struct system_remedies {
    const char *systems;
    const char *source; /* against which the row was checked */
    unsigned before[2]; /* only for versions before this major and minor; {0}: for all */
    const char *says[HOW_COUNT];
};
/* From the first row that has these words and fits the version. A system with rows of its own
 * inherits none. NULL: there are none. `preset` may be NULL, `version` "". */
const char *system_remedy(const char *preset, const char *version, enum how how);

#endif
