/* Looks up a real system's programs, operator commands, log formats and recovery advice
 * (systems/systems.def). */
#ifndef SIM_SCENARIO_SYSTEM_TOOLS_H
#define SIM_SCENARIO_SYSTEM_TOOLS_H

#include "sim/config/lookup/names.h"

struct program_table system_programs(void);
/* Returns how to recognise the system's server in a user's deployment files, such as by its program
 * and image names. Returns NULL for a library, since any program may embed it and prefix its
 * settings in any way. */
const struct program *system_program(const char *preset);

/* A command is NULL if the system has none, or raftsim does not know it. */
struct system_commands {
    const char *systems;
    const char *hand_over; /* transfers leadership away from a server */
    const char *remove;    /* removes a voter; this needs a quorum */
    const char *leave;     /* a running server leaves the cluster; default: `remove` */
    const char *health;    /* shows whether all servers are back and caught up */
    bool defragments;      /* operators defragment its database, which stalls the state machine */
};
/* Returns the system's operator commands; missing ones come from the system that it is built on.
 * `preset` may be NULL. */
struct system_commands system_commands(const char *preset);

/* Maps a log format and program that sim/logs recognised to the system that wrote the logs. */
struct system_logs {
    const char *system;           /* NULL if raftsim has no commands for the program */
    const char *format, *program; /* the names of a log_format and of one of its programs */
    const char *preset;           /* used if the logs do not state their version */
    bool lacks_flags; /* advice must not name the log_format's flags: this program lacks them */
};
/* Returns the description of the system that writes logs of this format and program. An unknown
 * program is treated as generic Raft: the preset "paper", after the Raft paper, which has no
 * recovery advice. */
const struct system_logs *system_logs(const char *format, const char *program);

/* Identifies a piece of system-specific text in recovery advice. In these texts, commands are in
 * backquotes and placeholders are in capitals. */
enum how {
    /* These texts are phrases that go inside a sentence. */
    HOW_PEERS,      /* where the members' addresses are set */
    HOW_LISTEN,     /* where a member's own port is set */
    HOW_DATA,       /* where the data directory is set */
    HOW_TLS,        /* where certificates are set */
    HOW_CERTIFIED,  /* what a certificate must name */
    HOW_FORCE_NAME, /* the usual name of the HOW_FORCE procedure */
    /* These texts are whole sentences that tell the operator what to do. */
    HOW_STATUS,    /* how to find the leader */
    HOW_MOVED,     /* how to recover after addresses changed */
    HOW_LOGIN,     /* how to fix credentials or a shared key */
    HOW_IDS,       /* how to compare cluster IDs */
    HOW_LISTS,     /* how to compare member lists, and add a member without data loss */
    HOW_REMOVE,    /* how to remove a voter, if system_commands.remove is not enough */
    HOW_REPLACE,   /* how to bring back one member with an empty data directory */
    HOW_BOOTSTRAP, /* how to bootstrap the cluster again with empty data directories */
    HOW_FORCE,     /* how to recover without a majority, with all steps */
    HOW_RESTORE,   /* how to restore from a backup */
    HOW_COUNT
};

/* Holds the texts of one system's recovery advice; it is a REMEDIES row of systems/systems.def. */
struct system_remedies {
    const char *systems;
    const char *source; /* the manual, code or test that the advice is based on */
    unsigned before[2]; /* applies only before this major and minor version; {0} means always */
    const char *says[HOW_COUNT];
};
/* Returns the recovery advice on topic `how` for this system and version, or NULL. The first
 * matching REMEDIES row wins. A system with its own REMEDIES rows inherits none from the system
 * that it is built on. `preset` may be NULL, and `version` may be "". */
const char *system_remedy(const char *preset, const char *version, enum how how);

#endif
