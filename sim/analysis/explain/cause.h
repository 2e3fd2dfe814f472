/* Why a leader was lost, a rule broken or a commit slow. */
#ifndef SIM_ANALYSIS_EXPLAIN_CAUSE_H
#define SIM_ANALYSIS_EXPLAIN_CAUSE_H

#include "sim/analysis/explain/words.h"

/* ---- what took a leader away (cause.c) ---- */

/* "n1 crashed": the cause of an episode, with the write, the follower or the transfer target. */
void cause_text(const struct explain *explain, uint32_t episode, struct text *text);
/* Several disks that were wiped in the episode, as a sentence; else nothing. */
void wiped_text(const struct explain *explain, uint32_t episode, struct text *text);
/* Did the heartbeats of a leader that did not work keep its followers from campaigning? */
bool is_still_heard(const struct explain *explain, uint32_t episode);
/* The campaign that began the term to which the leader was lost; NO_CAMPAIGN: no term took it. */
uint32_t deposing_campaign(const struct explain *explain, uint32_t episode);
/* Which node deposed a leader that worked, and why that node campaigned. */
void challenger_text(const struct explain *explain, uint32_t episode, struct text *text);
/* Why a leadership transfer failed, and how many commands were dropped. */
void transferee_text(const struct explain *explain, uint32_t episode, struct text *text);
/* What is wrong with the program around a node's Raft; nothing if it is sound. */
void host_text(const struct explain *explain, uint32_t node, struct text *text);
/* The deed behind an episode; NULL: none. */
const struct deed *deed_behind(const struct explain *explain, const struct episode *episode);
/* That deed as a sentence; nothing if there is none. */
void behind_text(const struct explain *explain, const struct episode *episode, struct text *text);
/* The most frequent cause of all episodes. */
void causes_text(const struct explain *explain, struct text *text);

/* ---- latency that was expected to be shorter (latency.c) ---- */

/* The first such expectation, if no other kind was missed: its position in the run's findings; else
 * UINT32_MAX. */
uint32_t latency_missed(const struct run *run);
/* Where the time goes: how far the leader is from the clients and from a quorum. */
void latency_text(const struct explain *explain, uint32_t finding, struct text *text);

/* ---- too few voters (quorum.c) ---- */

/* The time without a quorum that explains an episode best; NULL: none does. */
const struct no_quorum *quorum_missing(const struct explain *explain, uint32_t episode);
/* The one that lasts as far as the run has come; NULL: a quorum is connected. */
const struct no_quorum *quorum_missing_now(const struct explain *explain);
/* Were enough of the agreed voters connected, who still counted by other members? */
bool quorum_is_unsettled(const struct no_quorum *missing);
/* For how much of an episode no quorum was connected. */
uint64_t quorum_missing_ns(const struct explain *explain, uint32_t episode);
/* "Only n3 could respond. A quorum needs 2 of the voters (n1 and n3)." And what kept the
 * others; and when, if not in all of the episode (or NO_EPISODE). */
void quorum_text(const struct explain *explain, const struct no_quorum *missing, uint32_t episode,
                 struct text *text);
/* The run's longest disk write, if writes kept a voter from taking part; else 0. */
uint64_t quorum_slowest_write_ns(const struct explain *explain, const struct no_quorum *missing);

/* ---- lost memory (memory.c) ---- */

/* The loss that let a leader be elected that should not have been. */
struct forgotten {
    const struct memory_loss *loss;
    uint32_t leader;
    uint64_t entry; /* committed, and missing in the leader's log; 0: a vote was forgotten */
    uint64_t term;  /* of the leader */
};

/* Did such a loss break the rule? */
bool memory_find(const struct explain *explain, struct forgotten *forgotten);
/* Warns of a voter that forgot entries without breaking a rule. Returns false if none did. */
bool memory_risk_line(const struct explain *explain, struct lines *lines);
void memory_text(const struct explain *explain, const struct forgotten *forgotten,
                 struct text *text);

#endif
