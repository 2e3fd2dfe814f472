/* Describes one election campaign: the timeout that started it, its votes and its result. */
#ifndef SIM_EXPLAIN_CAMPAIGN_H
#define SIM_EXPLAIN_CAMPAIGN_H

#include "sim/explain/words.h"

/* The possible outcomes of a vote request, as X(id, name in JSON, phrase about the voters).
 * A '~' in a phrase is replaced by "was" or "were". */
#define ANSWERS(X)                                                                                 \
    X(GRANTED, "granted", "")                                                                      \
    X(LATE, "granted too late", "granted the vote too late")                                       \
    X(VOTED, "refused: voted already", "had already voted")                                        \
    X(LEADER, "refused: follows another leader of the term", "~ already following the leader")     \
    X(LOG, "refused: the candidate's log is older", "had a newer log")                             \
    X(LEASE, "ignored: in lease, a leader was heard lately", "~ still following the leader")       \
    X(PRIORITY, "refused: priority", "had a higher priority")                                      \
    X(STALE, "ignored: in a higher term", "had already entered a higher term")                     \
    X(REFUSED, "refused", "rejected the request")                                                  \
    X(ASKED_LATE, "arrived too late", "got the request too late")                                  \
    X(DOWN, "lost: voter down", "~ down")                                                          \
    X(CUT, "lost: link down", "could not be reached because the link was down")                    \
    X(CHANCE, "lost on the way", "never got the request, which was lost in transit")               \
    X(PLAN, "dropped by the scenario", "never got the request because the scenario dropped it")    \
    X(NO_TRANSPORT, "never sent: no transport",                                                    \
      "never got the request because the sender has no transport")                                 \
    X(DISCARDED, "thrown away by the host",                                                        \
      "never got the request because the application discarded it")                                \
    X(CONNECTION, "lost: no connection", "never got the request")                                  \
    X(UNSENT, "dropped by the sender", "never got the request because the sender dropped it")      \
    X(REPLY_LOST, "granted, but the answer was lost", "granted the vote, but the reply was lost")  \
    X(HELD, "voter stood still", "~ unresponsive")                                                 \
    X(DISK, "answer waited for a disk", "had not yet written the vote to disk")                    \
    X(UNANSWERED, "arrived, but no answer was sent", "got the request but did not reply")          \
    X(TRAVELS, "still on the way", "had not answered yet")                                         \
    X(UNASKED, "never asked", "~ never asked")

enum request_outcome {
#define X(id, name, words) ANSWER_##id,
    ANSWERS(X)
#undef X
};

enum request_outcome vote_request_outcome(const struct explain *explain,
                                          const struct watched_vote *ballot);
const char *answer_name(enum request_outcome answer);
/* Returns the voters whose votes counted for the campaign, including the candidate. */
struct raft_set votes_of(const struct explain *explain, uint32_t campaign);
/* Says why each of the other voters' votes is missing, such as "n2 had a newer log." */
const char *refusals_text(const struct explain *explain, uint32_t campaign);

/* Returns the campaign that started the term, or NULL. */
const struct campaign *first_campaign_of_term(const struct explain *explain, uint64_t term);
/* Returns the last election that the node won up to that time, or NULL. */
const struct campaign *last_election_won(const struct explain *explain, uint32_t node,
                                         uint64_t at_ns);
/* Returns a clause that says why a campaign or term failed, such as "the vote was split". */
const char *failure_words(enum failure failure);
/* Returns true if the scenario or a leadership transfer started the campaign, not a timeout. */
bool is_forced(const struct campaign *campaign);
/* Says which timeout expired. Returns "" if something else started the campaign. */
const char *timeout_text(const struct explain *explain, uint32_t campaign);
/* Describes the votes that a campaign got and missed, and how it ended. */
const char *campaign_text(const struct explain *explain, uint32_t campaign);

#endif
