/* Chooses what an explanation tells: the part of the run that its subject comes from. If the
 * subject has no part, that is the part of the most serious harm, or else the longest outage or
 * wait. The summary, the sections below it and the JSON all read this one choice. */
#ifndef SIM_EXPLAIN_STORY_H
#define SIM_EXPLAIN_STORY_H

#include "sim/explain/words.h"
#include "sim/observe/measure/outage.h"

/* The partition that gets a timeline. */
struct told_partition {
    bool found;
    uint32_t index;
    struct interval time; /* includes `part` and `outage` */
    struct run_part part; /* PART_NONE if the story has only the partition's outage */
    bool has_outage;
    struct outage outage; /* the one that the part is, or else that overlaps it most */
};

enum story_kind {
    STORY_OF_LEADER,    /* an outage of the Raft leader, or a period that concerns no client */
    STORY_OF_CLIENT,    /* a client of Raft */
    STORY_OF_PARTITION, /* a partition, with its producers and consumers */
    STORY_OF_CATCH_UP,  /* a follower that needed snapshots */
    STORY_OF_RULE       /* a broken rule, unless a partition's lost records broke it */
};

struct story {
    enum story_kind kind;
    struct interval time; /* the period that the story covers */
    struct run_part part; /* PART_NONE if the story is about the longest outage */
    uint32_t election;    /* the Raft outage that overlaps the part most, or else the longest */
    /* In a story of another kind, the partition with the longest outage. */
    struct told_partition partition;
};

/* The run must have been judged. */
struct story story_of(const struct explain *explain);

/* Returns the index of the longest Raft outage. The cold start counts only if there is no other. */
uint32_t longest_election(const struct explain *explain);
/* Returns the partition with the longest failover or wait. */
struct told_partition longest_partition_outage(const struct explain *explain);
/* Returns true if a follower needed snapshots for longer than the cluster was leaderless, and the
 * snapshots caused no leader loss. */
bool catch_up_outweighs_outages(const struct explain *explain);
/* Returns the part of the run that client.wait_ms measures. */
struct run_part longest_client_wait(const struct run *run);

/* Advances to the next outage of a partition's leader, writes, producers or consumers. */
bool next_outage_of_topics(const struct explain *explain, struct outage *row);
/* Returns true for a producer's wait, or for blocked writes where no producer measured them. */
bool is_write_stall(const struct explain *explain, const struct outage *row);
/* Returns true if the run has Kafka topics, and the Raft leader acts as their controller. Returns
 * false for a system that elects partition leaders without a controller. */
bool has_controller(const struct run *run);
/* Returns the time without a working Raft leader after the cold start. */
uint64_t leaderless_total_ns(const struct explain *explain);
/* The same, but 0 for a controller. Its loss harms no client, because partitions keep their
 * leaders. */
uint64_t raft_harm_ns(const struct explain *explain);

#endif
