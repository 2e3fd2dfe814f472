/* Builds the sections about Raft that the terminal page, the JSON output and the picture share. */
#ifndef SIM_ANALYSIS_EXPLAIN_SECTIONS_H
#define SIM_ANALYSIS_EXPLAIN_SECTIONS_H

#include "sim/analysis/explain/words.h"
#include "sim/analysis/remedy/ladder.h"

void episode_lines(const struct explain *explain, uint32_t episode, struct lines *lines);
/* Prints the campaigns that decided an episode, one per row. */
void campaign_table(const struct explain *explain, uint32_t episode);
/* Adds a line that says how the episode ended, or that the run ended first. */
void ended_line(const struct explain *explain, uint32_t at, struct lines *lines);
/* Describes the campaigns that took place while a leader was working. */
void idle_campaign_lines(const struct explain *explain, struct lines *lines);
/* Lists the steps that an operator can take to recover from a lasting quorum loss, or from
 * partitions that have no replica left to lead them (trouble.c). */
void recovery_ladder(const struct explain *explain, struct ladder *ladder);
const char *recovery_title(const struct explain *explain);
/* Lists the records that broke the safety rule, and the records that led to them. */
void violation_lines(const struct explain *explain, struct lines *lines);
/* Describes one record of a causal chain in a sentence. */
void record_sentence_text(const struct explain *explain, const struct record *record,
                          struct text *text);
/* Describes the current state of each node, and why there is no working leader. */
void state_lines(const struct explain *explain, struct lines *lines);
/* Describes the next campaign and the next working leader. Call it after the run, with the lines
 * from state_lines; it may correct the first of them. */
void next_lines(const struct explain *explain, struct lines *lines);

#endif
