/* Describes what happened to the partitions of Kafka topics: outages, slow replicas and lost
 * records. */
#ifndef SIM_EXPLAIN_PARTITIONS_H
#define SIM_EXPLAIN_PARTITIONS_H

#include "sim/explain/story.h"
#include "sim/observe/measure/partition_log.h"
#include "sim/observe/measure/partition_outage.h"

/* The label of a timeline's row is its time, or else its kind: "lost", "ISR", "session", "ended" or
 * "event". */
enum row_labels { LABEL_WITH_TIME, LABEL_WITH_KIND };

/* Returns a clause such as "orders/3 had no leader for 7.96 s". `told` must have an outage. */
const char *story_title(const struct explain *explain, const struct told_partition *told);
/* Dates the part and its outage, and sums up the other partitions and the clients' waits. */
const char *story_summary(const struct explain *explain, const struct told_partition *told);
/* Gives the number of spurious partition elections, if the run has term churn. */
const char *spurious_elections_summary(const struct explain *explain);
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
struct outage_sections describe_partition_outages(const struct explain *explain,
                                                  enum row_labels labels);
/* An open failover counts up to the end of the run. */
uint64_t failover_length_ns(const struct run *run, const struct partition_episode *failover);
/* Returns true if the worst partition outage lasted longer than `least_ns`. */
bool has_partition_outage_over(const struct explain *explain, uint64_t least_ns);
/* Formats a range of lengths, as in "8.7 s to 8.9 s", or one length if both print alike. */
const char *span_range_text(struct interval range);
/* Returns the group of a FLOW_CONSUMER. */
const char *consumer_group_name(const struct explain *explain, struct flow_id consumer);
/* Returns a sentence if the partition stayed leaderless to the end because there was no controller
 * to elect a leader. */
const char *no_controller_text(const struct explain *explain,
                               const struct partition_episode *failover);
/* For a change that elects a leader, returns true if a reassignment ended with it. The new leader
 * may then join the ISR in the same change. */
static inline bool completes_reassignment(const struct isr_change *change)
{
    return change->reason == METADATA_REASSIGNED || change->reason == METADATA_ISR_EXPAND;
}
/* Returns the brokers at the given positions (a bit mask) in the partition's replica list. */
struct raft_set replicas_of(const struct explain *explain, uint32_t partition, uint16_t positions);
/* Chooses between two names for a setting: `kafka` if the scenario elects partition leaders as
 * KRaft does, and otherwise `own`, the name in scenario files. */
const char *setting_name(const struct explain *explain, const char *kafka, const char *own);
/* Returns the broker that delayed records most, if it was much slower than all others, or else 0
 * (slow_replica.c). */
uint32_t slow_replica(const struct explain *explain);
/* Describes which replica is slow, and what would help. */
struct lines slow_replica_lines(const struct explain *explain);
/* Says how many acknowledged records were lost, and why. Returns "" if none were. */
const char *records_lost_summary(const struct explain *explain);
/* Lists the losses of acknowledged records, with their reasons (records_lost.c). */
struct lines lost_records_lines(const struct explain *explain);

#endif
