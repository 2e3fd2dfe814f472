/* Judges the facts of a standstill by Raft's rules, and names the kind of end state. end_state.h
 * prints the same findings, so a kind never rests on anything that the reader is not shown. */
#ifndef SIM_EXPLAIN_END_KIND_H
#define SIM_EXPLAIN_END_KIND_H

#include "sim/explain/standstill.h"

/* Lists the kinds as id, name and title. The first that applies is the kind. The states of the
 * whole cluster come before the mistakes in a round, which a library may also make harmlessly. */
#define END_KINDS(X)                                                                               \
    X(NO_QUORUM, "no-quorum", "no quorum was running and connected")                               \
    X(NO_COMMIT, "no-commit", "a leader was in office, but could not commit")                      \
    X(IDLE_LEADER, "idle-leader", "a leader had committed its whole log, but did not work")        \
    X(DEPOSED, "deposed", "elections were won, but no leader lasted")                              \
    X(NO_CAMPAIGN, "no-campaign", "the node with the newest log did not campaign")                 \
    X(NO_REQUEST, "no-request", "a candidate did not ask a voter")                                 \
    X(WRONG_REQUEST, "wrong-request", "a candidate sent a wrong term or index")                    \
    X(QUORUM_IGNORED, "quorum-ignored", "a candidate ignored a quorum of votes")                   \
    X(TERM_IGNORED, "term-ignored", "a higher term was not adopted")                               \
    X(OLD_LEADER, "old-leader", "a voter still followed a silent leader")                          \
    X(OLD_VOTE, "old-vote", "a voter kept its vote from an earlier term")                          \
    X(VOTE_REFUSED, "vote-refused", "a vote was refused without grounds")                          \
    X(NO_REPLY, "no-reply", "a request for a vote was not answered")                               \
    X(TERM_HIDDEN, "term-hidden", "a refusal did not carry the voter's term")                      \
    X(SLOW_DISK, "slow-disk", "votes waited for a disk")                                           \
    X(SPLIT_VOTE, "split-vote", "the votes were split")                                            \
    X(OTHER, "other", "the nodes' state shows no known pattern")

#define X(id, name, title) END_##id,
enum end_kind { END_KINDS(X) END_KIND_COUNT };
#undef X

const char *end_kind_name(enum end_kind kind);
const char *end_kind_title(enum end_kind kind);

/* The kind depends on the rounds of this many candidates, so every end state describes them. */
enum { END_KIND_CANDIDATES = 2 };

/* Returns true if Raft's liveness was violated, or if a user's library ended the run without a
 * working leader although a quorum was connected. */
bool run_failed_to_elect(const struct run *run);
/* Returns the kind of end state of a run that lacked a leader. */
enum end_kind end_kind_of(const struct standstill *standstill);

/* ---- nodes ---- */

/* Returns a positive number if the node's log is newer than the given one, and 0 if equal. */
int compare_logs(const struct node_facts *node, uint64_t last, uint64_t last_term);
/* Counts the candidates that come before this one: those that reach a quorum first, then newer
 * logs, then lower ids. */
uint32_t candidate_rank(const struct standstill *standstill, uint32_t id);
/* Returns true if the node has no part in elections, by its own members and by the cluster's. */
bool node_is_bystander(const struct standstill *standstill, uint32_t id);
/* Returns true if the node has had no reason to restart its timer for two election timeouts. */
bool campaign_is_overdue(const struct standstill *standstill, uint32_t id);
/* Returns true if a wait for a disk is long enough to matter to an election. */
bool disk_wait_matters(const struct standstill *standstill, uint64_t wait_ns);

/* ---- rounds ---- */

/* Returns the latest round whose requests have had time to be answered. Returns NULL if there is
 * none, or if the candidate won it. */
const struct vote_round *failed_round(const struct standstill *standstill, uint32_t id);
bool round_ignored_quorum(const struct vote_round *round);

/* What Raft's rules say about one request and its reply. */
struct request_findings {
    /* The candidate's mistakes. */
    bool not_asked, wrong_term, wrong_index, term_not_adopted;
    /* Grounds for not granting the vote. */
    bool is_ahead, has_voted, has_newer_log, has_leader;
    /* The voter's mistakes. */
    bool groundless, vote_is_old, stays_in_old_term, hides_term, grants_other_term;
    bool waits_for_disk; /* the request or the reply, when recording ended */
};
struct request_findings judge_request(const struct standstill *standstill, uint32_t candidate,
                                      const struct vote_round *round, uint32_t id);

#endif
