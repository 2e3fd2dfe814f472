/* Describes how TCP connections delayed or lost messages. If the scenario does not simulate TCP,
 * these functions find nothing and add no text. */
#ifndef SIM_EXPLAIN_CONNECTIONS_H
#define SIM_EXPLAIN_CONNECTIONS_H

#include "sim/explain/words.h"

/* Returns the delayed message that explains why the candidate had not heard from its leader, or
 * NULL if no connection was to blame. */
const struct message_wait *delay_causing_campaign(const struct explain *explain, uint32_t campaign);
/* Returns the delayed request or reply that explains a missing vote, or NULL. */
const struct message_wait *delay_blocking_vote(const struct explain *explain,
                                               const struct watched_vote *ballot);
/* Returns a sentence about the message delay, if any, that kept this voter's vote from arriving. */
const char *delayed_vote_text(const struct explain *explain, const struct watched_vote *ballot);

/* Returns a verb phrase that says what happened to the message, such as "was held up for 1.5 s". */
const char *delay_phrase_text(const struct explain *explain, const struct message_wait *wait);
/* Returns a full sentence about the delayed message. Returns "" if `wait` is NULL. */
const char *delayed_message_text(const struct explain *explain, const struct message_wait *wait);

enum { WAITS_SHOWN = 4 };
/* Delayed or lost messages between a leader and its voters, at most one per voter. */
struct found_delays {
    const struct message_wait *items[WAITS_SHOWN];
    uint32_t count;
};
/* Returns the old leader's delayed or lost messages at the start of the outage. */
struct found_delays delays_of_lost_leader(const struct explain *explain, uint32_t outage_index);
/* Returns the messages that slowed the new leader's first commit at the end of the outage. */
struct found_delays delays_of_new_leader(const struct explain *explain, uint32_t outage_index);

/* Returns a clause such as "n1 could not dial n2 (bad certificate)" for a RECORD_DISCONNECTED. */
const char *disconnect_text(const struct explain *explain, const struct record *disconnect);
/* Lists the messages that are currently delayed. */
void add_current_delay_lines(const struct explain *explain, struct lines *lines);

#endif
