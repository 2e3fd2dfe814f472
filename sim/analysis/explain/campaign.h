/* One campaign in words: its timeout, its votes and its end. */
#ifndef SIM_ANALYSIS_EXPLAIN_CAMPAIGN_H
#define SIM_ANALYSIS_EXPLAIN_CAMPAIGN_H

#include "sim/analysis/explain/words.h"

/* X(id, words of a count, words of one or more voters) */
#define ANSWERS(X)                                                                                 \
    X(GRANTED, "granted", "")                                                                      \
    X(LATE, "granted too late", "granted it too late")                                             \
    X(VOTED, "refused: voted already", "had voted")                                                \
    X(LEADER, "refused: follows another leader of the term", "followed a leader of this term")     \
    X(LOG, "refused: the candidate's log is older", "had a newer log")                             \
    X(LEASE, "ignored: in lease, a leader was heard lately", "still heard a leader")               \
    X(PRIORITY, "refused: priority", "had a higher priority")                                      \
    X(STALE, "ignored: in a higher term", "had already entered a higher term")                     \
    X(REFUSED, "refused", "refused it")                                                            \
    X(ASKED_LATE, "arrived too late", "got the request too late")                                  \
    X(DOWN, "lost: voter down", "did not run")                                                     \
    X(CUT, "lost: link down", "could not be reached: link down")                                   \
    X(CHANCE, "lost on the way", "never got the request: lost on the way")                         \
    X(PLAN, "dropped by the scenario", "never got the request: the scenario dropped it")           \
    X(NO_TRANSPORT, "never sent: no transport", "never got the request: the host sends nothing")   \
    X(DISCARDED, "thrown away by the host", "never got the request: the host threw it away")       \
    X(CONNECTION, "lost: no connection", "never got the request")                                  \
    X(UNSENT, "dropped by the sender", "never got the request: the sender dropped it")             \
    X(REPLY_LOST, "granted, but the answer was lost", "granted it, but the answer got lost")       \
    X(HELD, "voter stood still", "hung")                                                           \
    X(DISK, "answer waited for a disk", "had not written its vote yet")                            \
    X(UNANSWERED, "arrived, but no answer was sent", "got the request, but sent no answer")        \
    X(TRAVELS, "still on the way", "had not answered yet")                                         \
    X(UNASKED, "never asked", "never got a request")

enum answer {
#define X(id, counted, words) ANSWER_##id,
    ANSWERS(X)
#undef X
        ANSWER_COUNT
};

struct answers {
    uint64_t count[ANSWER_COUNT], all;
};

enum answer answer_of(const struct campaign *campaign, const struct ballot *ballot);
const char *answer_counted(enum answer answer);
/* The votes that counted for a campaign, its own included. */
struct raft_set votes_of(const struct explain *explain, uint32_t campaign);
/* Counts what a campaign's voters said. */
void answers_add(const struct explain *explain, uint32_t campaign, struct answers *answers);
/* "83 lost: link down, 4 refused: voted already" */
void answers_text(const struct answers *answers, struct text *text);

/* The campaign that began a term; NULL: none. */
const struct campaign *first_of_term(const struct explain *explain, uint64_t term);
/* When the leader that was elected in an episode first committed; 0: not known. */
uint64_t first_commit_ns(const struct explain *explain, const struct episode *episode);
/* Why a campaign or term failed, as a clause: "the vote was split". */
const char *failure_words(enum failure failure);
/* Did the scenario or a leadership transfer begin it, and no timeout? */
bool is_forced(const struct campaign *campaign);
/* Which timeout ran out, and since when the leader was not heard. */
void timeout_text(const struct explain *explain, uint32_t campaign, struct text *text);
/* The second part of that: since when its timer had run, and why longer or shorter than drawn. */
void waited_text(const struct explain *explain, uint32_t campaign, struct text *text);
/* Did a timeout begin the campaign, as long after the timer's restart as was drawn? */
bool timer_ran_as_drawn(const struct explain *explain, uint32_t campaign);
/* The first of the campaigns that one timeout led to, such as the pre-vote before a vote. */
uint32_t campaign_timed_out(const struct explain *explain, uint32_t campaign);
/* Why KRaft's votes split in an episode. False: they did not, or not by the fetch timeout. */
bool split_text(const struct explain *explain, uint32_t at, struct text *text);
/* The votes that a campaign got and missed, and its end. */
void campaign_text(const struct explain *explain, uint32_t campaign, struct text *text);
/* The fault of links that lay between a campaign's node and its leader, as a sentence. */
void between_text(const struct explain *explain, uint32_t campaign, struct text *text);

#endif
