/* Describes what happened to the partitions of Kafka topics: outages, slow replicas and lost
 * records. */
#ifndef SIM_ANALYSIS_EXPLAIN_PARTITIONS_H
#define SIM_ANALYSIS_EXPLAIN_PARTITIONS_H

#include "sim/analysis/explain/words.h"
#include "sim/observe/measure/partition_outage.h"

/* Adds a sentence on how often and how long partitions had no leader, if any lost its leader.
 * `described_count` is the number of leader losses that the text already describes, or UINT32_MAX
 * if the text is empty. */
void partitions_summary(const struct explain *explain, uint32_t described_count, struct text *text);
/* Names the brokers that exited because they could not register, if any did. */
void exited_brokers_summary(const struct explain *explain, struct text *text);
/* Adds lines on the partition leader elections that the worst outages do not already cover. */
void partition_lines(const struct explain *explain, struct lines *lines);
enum { PARTITION_OUTAGES_SHOWN = 3 };
/* Calls `tell` with a title and description for each of the worst partition outages. The callback
 * may free or empty `lines`. Any lines that remain are freed after it returns. */
void describe_partition_outages(const struct explain *explain,
                                void (*tell)(void *context, const char *title, struct lines *lines),
                                void *context);
/* Lists the few events that determined the length of an outage. */
void add_partition_timeline_lines(const struct explain *explain,
                                  const struct partition_outage *outage, struct lines *lines);
/* Returns true if the worst partition outage lasted longer than `least_ns`. In that case, also adds
 * a headline for the outage, unless `text` is NULL. */
bool partition_headline(const struct explain *explain, uint64_t least_ns, struct text *text);
/* Describes the worst outage and its cause in a sentence or two. Returns how many partitions lost
 * their leader in it, or UINT32_MAX if no outage took longer than `least_ns`. */
uint32_t partition_outage_summary(const struct explain *explain, uint64_t least_ns,
                                  struct text *text);
/* Appends a sentence and returns true if the partition stayed leaderless to the end because there
 * was no controller to elect a leader. In all other cases, appends nothing and returns false. */
bool no_controller_text(const struct explain *explain, const struct partition_episode *failover,
                        struct text *text);
/* Returns the brokers at the given positions (a bit mask) in the partition's replica list. */
struct raft_set replicas_of(const struct explain *explain, uint32_t partition, uint16_t positions);
/* Chooses between two names for a setting: `kafka` if the scenario elects partition leaders as
 * KRaft does, and otherwise `own`, the name in scenario files. */
const char *setting_name(const struct explain *explain, const char *kafka, const char *own);
/* Returns the broker that delayed records most, if it was much slower than all others, or else 0
 * (slow_replica.c). */
uint32_t slow_replica(const struct explain *explain);
/* Describes which replica is slow, why, and what would help. */
void add_slow_replica_lines(const struct explain *explain, struct lines *lines);
/* Returns the number of acknowledged records that were lost. Also explains the loss unless `text`
 * is NULL. */
uint64_t records_lost_summary(const struct explain *explain, struct text *text);
/* Lists the losses of acknowledged records, with their reasons (records_lost.c). */
void add_lost_records_lines(const struct explain *explain, struct lines *lines);

#endif
