/* What the members' logs have shown so far, for systems whose lines are a format of
 * sim/logs. Many lines lack a term or a name that earlier lines have, often another
 * member's: a node logs a campaign before it asks for votes, and a victory before it leads.
 *
 * `struct logged` is the deployment's state. */
#ifndef SIM_LIVE_SERVERS_LOGGED_H
#define SIM_LIVE_SERVERS_LOGGED_H

#include "sim/live/servers/system.h"
#include "sim/logs/match.h"

struct logged_member {
    uint64_t name;     /* its id in the logs; 0: not seen yet */
    uint64_t term;     /* the highest that its present process has shown */
    uint64_t own_term; /* the highest of its own campaigns; `term` may come from a peer's line */
    uint64_t campaign_term; /* that its latest campaign was for; 0: none yet */
    uint64_t won_term;      /* the latest that it has led in */
    uint64_t vote_term;     /* the latest in which it is known to have voted, */
    uint32_t vote;          /* for this node */
    uint32_t unreached;     /* bit `id - 1`: its latest campaign could not reach that node */
    enum raft_role role;
    bool prevote;    /* its latest campaign is a pre-vote */
    bool hands_over; /* it has begun a transfer, and its successor is not known yet */
    bool timed_out;  /* its timer has ended, and its campaign is still to be logged */
    bool started;    /* its present process has told STARTED */
};

struct logged {
    struct matcher *matcher;
    struct logged_member members[LAB_HOSTS_MAX + 1];
};

struct logged_member *logged_member(const struct deployment *deployment, uint32_t id);

/* Forgets what only held for the member's last process, and starts a Go program. */
bool logged_start(struct deployment *deployment, uint32_t id, struct lab_process process,
                  struct error *error);

/* Calls `take` for each text of the format that the line has at its first known place. */
struct log_reader {
    const struct log_format *format;
    void (*take)(struct deployment *deployment, uint32_t id, const struct match *match);
};
void logged_read(struct deployment *deployment, uint32_t id, const char *line,
                 const struct log_reader *reader);

/* Remembers the record and tells it. A member tells nothing before STARTED. */
void logged_tell(struct deployment *deployment, struct record record);

/* Tells that `id` refused the latest campaign of `candidate`, if that is of the kind `prevote`. */
void logged_refusal(struct deployment *deployment, uint32_t id, uint32_t candidate, bool prevote,
                    enum raft_note_kind why);
/* Tells that `id` got an answer to its campaign from `voter`. `fact` is a GRANT or a REFUSAL. */
void logged_answer(struct deployment *deployment, uint32_t id, uint32_t voter,
                   const struct fact *fact);

void logged_close(struct deployment *deployment);

#endif
