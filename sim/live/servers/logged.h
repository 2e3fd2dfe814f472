/* Remembers what the members' logs have shown so far, for systems whose log format is defined in
 * sim/logs. Many lines lack a term or a node name, which must then come from an earlier line, often
 * another member's. That line always exists, because a node logs a campaign before it asks for
 * votes, and a victory before it leads.
 *
 * The deployment's state must begin with a `struct logged`. */
#ifndef SIM_LIVE_SERVERS_LOGGED_H
#define SIM_LIVE_SERVERS_LOGGED_H

#include "sim/live/servers/system.h"
#include "sim/logs/match.h"

struct logged_member {
    uint64_t name; /* its id in the logs; 0 if not seen yet */
    uint64_t term; /* the highest term seen for its current process */
    /* The highest term in the campaign lines of this member's own log. `term`, in contrast, may be
     * inferred from a peer's log. */
    uint64_t own_term;
    uint64_t campaign_term; /* the term that its latest campaign was for, or 0 */
    uint64_t won_term;      /* the latest term in which it was the leader */
    uint64_t vote_term;     /* the latest term in which it is known to have voted */
    uint32_t vote;          /* the node that it voted for in `vote_term` */
    uint32_t unreached; /* bit `id - 1` is set if its latest campaign could not reach that node */
    enum raft_role role;
    bool prevote;    /* its latest campaign is a pre-vote */
    bool hands_over; /* it has begun a transfer, and its successor is not known yet */
    bool timed_out;  /* its election timer has expired, and its campaign is not logged yet */
    bool started;    /* RECORD_STARTED was emitted for its current process */
};

struct logged {
    struct matcher *matcher;
    struct logged_member members[LAB_HOSTS_MAX + 1];
};

struct logged_member *logged_member(const struct deployment *deployment, uint32_t id);

/* Clears the state of the member's previous process, and starts `process`, which is a Go
 * program. */
bool start_logged_member(struct deployment *deployment, uint32_t id, struct lab_process process,
                         struct error *error);

typedef void match_handler(struct deployment *deployment, uint32_t id, const struct match *match);
/* Finds the first place in the line where a pattern of the format matches, and calls `handle` for
 * each match there. */
void match_member_log_line(struct deployment *deployment, uint32_t id, const char *line,
                           const struct log_format *format, match_handler *handle);

/* Updates the member's state from the trace event, and passes the event to deployment->emit. Events
 * before the member's RECORD_STARTED are dropped. */
void emit_logged_event(struct deployment *deployment, struct record record);

/* Emits an event: node `id` refused its vote to the latest campaign of `candidate`. `prevote` is
 * true if a pre-vote was refused. Emits nothing if the refusal is of a pre-vote and that campaign
 * is a real election, or the other way round. */
void emit_logged_refusal(struct deployment *deployment, uint32_t id, uint32_t candidate,
                         bool prevote, enum raft_note_kind why);
/* Emits an event: candidate `id` received a vote or pre-vote reply from `voter`. `parsed` is the
 * parsed log line, of kind FACT_GRANT or FACT_REFUSAL. */
void emit_logged_vote_reply(struct deployment *deployment, uint32_t id, uint32_t voter,
                            const struct fact *parsed);

void logged_close(struct deployment *deployment);

#endif
