/* Describes how TCP connections delayed or lost messages. If the scenario does not simulate TCP,
 * these functions find nothing and add no text. */
#ifndef SIM_EXPLAIN_CONNECTIONS_H
#define SIM_EXPLAIN_CONNECTIONS_H

#include "sim/explain/words.h"

/* Returns the delayed message that explains why the candidate had not heard from its leader, or
 * NULL if no connection was to blame. */
const struct message_wait *delay_causing_campaign(const struct explain *explain, uint32_t campaign);
/* Returns the delayed request or reply that explains a missing vote, or NULL. */
const struct message_wait *delay_blocking_vote(const struct explain *explain, uint32_t campaign,
                                               const struct watched_vote *ballot);
/* Returns a sentence about the message delay, if any, that kept this voter's vote from arriving. */
const char *delayed_vote_text(const struct explain *explain, uint32_t campaign,
                              const struct watched_vote *ballot);

/* Filters out a message delay that needs no explanation: returns NULL if a network partition
 * blocked the message until `until_ns`, and `wait` otherwise. */
const struct message_wait *ignore_delay_if_partitioned(const struct explain *explain,
                                                       const struct message_wait *wait,
                                                       uint64_t until_ns);

/* Returns a verb phrase that says what happened to the message, such as "was held up for 1.5 s". */
const char *delay_phrase_text(const struct explain *explain, const struct message_wait *wait);
/* Returns a full sentence about the delayed message. Returns "" if `wait` is NULL. */
const char *delayed_message_text(const struct explain *explain, const struct message_wait *wait);
/* The same without the full stop. */
const char *delayed_message_clause(const struct explain *explain, const struct message_wait *wait);

/* Explains how TCP affected the outage: describes the failed connection attempts, or else the
 * delayed message that cost a healthy leader its leadership, or else one that the new leader waited
 * for. */
const char *connections_summary(const struct explain *explain, uint32_t outage_index);
/* Adds lines on the delayed messages between the old leader and the voters at the start of the
 * outage, at most one per voter. */
void add_old_leader_delay_lines(const struct explain *explain, uint32_t outage_index,
                                struct lines *lines);
/* Adds lines on the delayed messages that slowed the new leader's first commit, at most one per
 * voter. */
void add_new_leader_delay_lines(const struct explain *explain, uint32_t outage_index,
                                struct lines *lines);
/* Lists the messages that are currently delayed, and the dials that have failed so far. */
void add_current_delay_lines(const struct explain *explain, struct lines *lines);
/* Lists the dials and connections that failed during the run, and the longest message delay. */
struct lines connection_lines(const struct explain *explain);

#endif
