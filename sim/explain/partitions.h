/* Describes what happened to the partitions of Kafka topics: outages, slow replicas and lost
 * records. */
#ifndef SIM_EXPLAIN_PARTITIONS_H
#define SIM_EXPLAIN_PARTITIONS_H

#include "sim/explain/words.h"
#include "sim/observe/measure/partition_outage.h"

/* Returns a sentence on how often and how long partitions had no leader, if any lost its leader.
 * `described_count` is the number of leader losses that the text already describes, or UINT32_MAX
 * if the text is empty. */
const char *partitions_summary(const struct explain *explain, uint32_t described_count);
/* Names the brokers that exited because they could not register, if any did. */
const char *exited_brokers_summary(const struct explain *explain);
/* Returns lines on the partition leader elections that the worst outages do not already cover. */
struct lines partition_lines(const struct explain *explain);
enum { PARTITION_OUTAGES_SHOWN = 3 };
/* The worst partition outages. Only the first PARTITION_OUTAGES_SHOWN are described. */
struct outage_sections {
    uint32_t count, described;
    struct partition_outage outages[PARTITION_OUTAGES_MAX];
    const char *titles[PARTITION_OUTAGES_SHOWN];
    struct lines lines[PARTITION_OUTAGES_SHOWN];
};
struct outage_sections describe_partition_outages(const struct explain *explain);
/* An open failover counts up to the end of the run. */
uint64_t failover_length_ns(const struct run *run, const struct partition_episode *failover);
/* Lists the few events that determined the length of an outage. */
struct lines partition_timeline_lines(const struct explain *explain,
                                      const struct partition_outage *outage);
/* Returns true if the worst partition outage lasted longer than `least_ns`, and then stores it in
 * `worst`, unless that is NULL. */
bool find_worst_partition_outage(const struct explain *explain, uint64_t least_ns,
                                 struct partition_outage *worst);
/* Returns a title such as "orders/3 had no leader for 7.96 s". */
const char *partition_outage_title(const struct explain *explain,
                                   const struct partition_outage *outage);
/* Describes the outage and its cause in a sentence or two. */
const char *partition_outage_summary(const struct explain *explain,
                                     const struct partition_outage *outage);
/* Returns a sentence if the partition stayed leaderless to the end because there was no controller
 * to elect a leader. */
const char *no_controller_text(const struct explain *explain,
                               const struct partition_episode *failover);
/* Returns the brokers at the given positions (a bit mask) in the partition's replica list. */
struct raft_set replicas_of(const struct explain *explain, uint32_t partition, uint16_t positions);
/* Chooses between two names for a setting: `kafka` if the scenario elects partition leaders as
 * KRaft does, and otherwise `own`, the name in scenario files. */
const char *setting_name(const struct explain *explain, const char *kafka, const char *own);
/* Returns the broker that delayed records most, if it was much slower than all others, or else 0
 * (slow_replica.c). */
uint32_t slow_replica(const struct explain *explain);
/* Describes which replica is slow, why, and what would help. */
struct lines slow_replica_lines(const struct explain *explain);
/* Says how many acknowledged records were lost, and why. Returns "" if none were. */
const char *records_lost_summary(const struct explain *explain);
uint64_t count_lost_records(const struct explain *explain);
/* Lists the losses of acknowledged records, with their reasons (records_lost.c). */
struct lines lost_records_lines(const struct explain *explain);

#endif
