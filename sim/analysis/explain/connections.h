/* What TCP connections did to messages, in words. Without them, nothing is found or added. */
#ifndef SIM_ANALYSIS_EXPLAIN_CONNECTIONS_H
#define SIM_ANALYSIS_EXPLAIN_CONNECTIONS_H

#include "sim/analysis/explain/words.h"

/* Why the node of a campaign had not heard from its leader; NULL: not for a connection. */
const struct message_wait *wait_before(const struct explain *explain, uint32_t campaign);
/* The same for the answer of one voter. */
const struct message_wait *wait_of_ballot(const struct explain *explain, uint32_t campaign,
                                          const struct watched_vote *ballot);
void ballot_wait_text(const struct explain *explain, uint32_t campaign,
                      const struct watched_vote *ballot, struct text *text);

/* NULL if a network partition was in the message's way until then: that needs no explanation. */
const struct message_wait *unless_partitioned(const struct explain *explain,
                                              const struct message_wait *wait, uint64_t until_ns);

/* "waited 1.5 s behind a packet that was lost three times" */
void wait_predicate(const struct explain *explain, const struct message_wait *wait,
                    struct text *text);
/* The whole sentence, after those that the text has; nothing for NULL. */
void wait_text(const struct explain *explain, const struct message_wait *wait, struct text *text);

/* The dials that failed in an episode, else the wait that explains most of it. */
void connections_gist(const struct explain *explain, uint32_t episode, struct text *text);
/* What kept the lost leader of an episode from its followers, and the new one from committing. */
void lost_leader_waits(const struct explain *explain, uint32_t episode, struct lines *lines);
void new_leader_waits(const struct explain *explain, uint32_t episode, struct lines *lines);
/* The messages that are held up at this instant, and the dials that failed so far. */
void waiting_lines(const struct explain *explain, struct lines *lines);
/* The dials and connections that failed in the run, and the longest wait. */
void connection_lines(const struct explain *explain, struct lines *lines);

#endif
