/* Describes one election campaign: the timeout that started it, its votes and its result. */
#ifndef SIM_EXPLAIN_CAMPAIGN_H
#define SIM_EXPLAIN_CAMPAIGN_H

#include "sim/explain/words.h"

/* The possible outcomes of a vote request, as X(id, name in JSON, phrase about the requests, phrase
 * about the voters). A '~' in a phrase is replaced by "was" or "were". */
#define ANSWERS(X)                                                                                 \
    X(GRANTED, "granted", "~ granted", "")                                                         \
    X(LATE, "granted too late", "~ granted too late", "granted the vote too late")                 \
    X(VOTED, "refused: voted already", "failed because the recipient had already voted",           \
      "had already voted")                                                                         \
    X(LEADER, "refused: follows another leader of the term",                                       \
      "failed because the recipient already had a leader", "~ already following the leader")       \
    X(LOG, "refused: the candidate's log is older", "~ rejected by a node with a newer log",       \
      "had a newer log")                                                                           \
    X(LEASE, "ignored: in lease, a leader was heard lately",                                       \
      "failed because the recipient had recently heard from a leader",                             \
      "had recently heard from the leader")                                                        \
    X(PRIORITY, "refused: priority", "~ rejected by a node with a higher priority",                \
      "had a higher priority")                                                                     \
    X(STALE, "ignored: in a higher term", "failed because the recipient was in a higher term",     \
      "had already entered a higher term")                                                         \
    X(REFUSED, "refused", "~ rejected with no reason given", "rejected the request")               \
    X(ASKED_LATE, "arrived too late", "arrived too late", "got the request too late")              \
    X(DOWN, "lost: voter down", "went to a node that was down", "~ down and missed the request")   \
    X(CUT, "lost: link down", "~ lost on a broken link",                                           \
      "could not be reached because the link was down")                                            \
    X(CHANCE, "lost on the way", "~ lost in transit",                                              \
      "never got the request, which was lost in transit")                                          \
    X(PLAN, "dropped by the scenario", "~ dropped by the scenario",                                \
      "never got the request because the scenario dropped it")                                     \
    X(NO_TRANSPORT, "never sent: no transport", "~ never sent because there is no transport",      \
      "never got the request because the sender has no transport")                                 \
    X(DISCARDED, "thrown away by the host", "~ discarded by the application",                      \
      "never got the request because the application discarded it")                                \
    X(CONNECTION, "lost: no connection", "~ lost because there was no connection",                 \
      "never got the request")                                                                     \
    X(UNSENT, "dropped by the sender", "~ dropped by the sender",                                  \
      "never got the request because the sender dropped it")                                       \
    X(REPLY_LOST, "granted, but the answer was lost", "~ granted but the reply was lost",          \
      "granted the vote, but the reply was lost")                                                  \
    X(HELD, "voter stood still", "went to an unresponsive node", "~ unresponsive")                 \
    X(DISK, "answer waited for a disk", "~ waiting for the voter's disk",                          \
      "had not yet written the vote to disk")                                                      \
    X(UNANSWERED, "arrived, but no answer was sent", "arrived but got no reply",                   \
      "got the request but did not reply")                                                         \
    X(TRAVELS, "still on the way", "~ still unanswered", "had not answered yet")                   \
    X(UNASKED, "never asked", "~ never sent", "~ never asked")

enum request_outcome {
#define X(id, name, counted, words) ANSWER_##id,
    ANSWERS(X)
#undef X
        ANSWER_COUNT
};

/* Counts vote requests by their outcome (enum request_outcome), and in total. */
struct answers {
    uint64_t count[ANSWER_COUNT], all;
};

enum request_outcome vote_request_outcome(const struct campaign *campaign,
                                          const struct watched_vote *ballot);
const char *answer_name(enum request_outcome answer);
/* Returns the voters whose votes counted for the campaign, including the candidate. */
struct raft_set votes_of(const struct explain *explain, uint32_t campaign);
/* Adds the outcomes of the campaign's vote requests to the counts in `answers`. */
void answers_add(const struct explain *explain, uint32_t campaign, struct answers *answers);
/* Returns a sentence that says how many vote requests had each outcome, such as "Of the 87
 * requests, 83 were lost on a broken link, and 4 were granted." */
const char *answers_text(const struct explain *explain, const struct answers *answers);

/* Returns the campaign that started the term, or NULL. */
const struct campaign *first_campaign_of_term(const struct explain *explain, uint64_t term);
/* Returns a clause that says why a campaign or term failed, such as "the vote was split". */
const char *failure_words(enum failure failure);
/* Returns true if the scenario or a leadership transfer started the campaign, not a timeout. */
bool is_forced(const struct campaign *campaign);
/* Says which timeout expired. Returns "" if something else started the campaign. */
const char *timeout_text(const struct explain *explain, uint32_t campaign);
/* Describes the votes that a campaign got and missed, and how it ended. */
const char *campaign_text(const struct explain *explain, uint32_t campaign);

#endif
