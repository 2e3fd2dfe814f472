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
    const char *force;     /* keeps the voters that are left although they are no quorum */
};
/* Each command is the system's own, or else that of its base. `preset` may be NULL. */
struct system_commands system_commands(const char *preset);

/* Which system wrote the logs that sim/logs has recognised. */
struct system_logs {
    const char *system;
    const char *format, *program; /* the names of a log_format and of one of its programs */
    const char *preset;           /* for logs that do not say their version */
};
/* A program without a row gets the Raft paper, which has no remedies of its own. */
const struct system_logs *system_logs(const char *format, const char *program);

/* The system's words in the advice of `diagnose`. NULL: the advice is in general words. */
struct system_remedies {
    const char *systems;
    const char *peers;       /* where the members' addresses are set */
    const char *listen;      /* where a member's own port is set */
    const char *tls;         /* where certificates are set */
    const char *login;       /* what to do when credentials or a shared key are refused */
    const char *cluster;     /* what to do when cluster ids differ */
    const char *stranger;    /* what to do when a member is not in another's list */
    const char *replace;     /* how a member whose data is damaged comes back */
    const char *status;      /* the command that shows the leader */
    const char *last_resort; /* what to do without a quorum that can come back */
};
struct system_remedies system_remedies(const char *system);

#endif
