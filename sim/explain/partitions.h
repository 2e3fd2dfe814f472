/* Helpers for the text about the partitions of Kafka topics. */
#ifndef SIM_EXPLAIN_PARTITIONS_H
#define SIM_EXPLAIN_PARTITIONS_H

#include "sim/explain/words.h"
#include "sim/observe/measure/outage.h"
#include "sim/observe/measure/partition_log.h"
#include "sim/observe/measure/partition_outage.h"

/* An open failover counts up to the end of the run. */
uint64_t failover_length_ns(const struct run *run, const struct partition_episode *failover);
static inline struct run_part part_of_partition_outage(const struct partition_outage *outage)
{
    return (struct run_part){outage->episode ? PART_PARTITION : PART_NONE,
                             {outage->from_ns, outage->to_ns},
                             0,
                             outage->partition + 1};
}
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
/* Returns true if a fault is keeping the broker's heartbeats from the controller now. */
bool heartbeats_are_blocked(const struct explain *explain, uint32_t broker);
/* Returns the recorded reason for a loss: a wiped disk, a lost page cache, an unclean election, or
 * else the acks=1 of the lost records. Returns "" without one. */
const char *loss_reason_text(const struct explain *explain, const struct records_lost *lost);
/* Lists the losses of acknowledged records, with their reasons (records_lost.c). */
struct lines lost_records_lines(const struct explain *explain);

#endif
