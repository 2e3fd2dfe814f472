/* Describes how a node's process ended. Metrics and JSON count every end of a process as the cause
 * "crash"; text output names the specific kind. */
#ifndef SIM_SHOW_ENDING_H
#define SIM_SHOW_ENDING_H

#include "sim/observe/measure/partition_episode.h"
#include "sim/observe/run/state.h"

enum ending {
    ENDING_CRASH,
    ENDING_POWER,
    ENDING_STOP,
    ENDING_RESTART,
    ENDING_WIPE,
    ENDING_DESTROY,
    ENDING_ADDRESS,
    ENDING_DISK,
    ENDING_EXIT, /* no action ended it: it panicked, or exited after its removal */
    ENDING_COUNT
};

struct ending_words {
    const char *name; /* a noun, such as "restart" */
    const char *cell; /* precedes a node's name in ELECTIONS, such as "restart of" */
    const char *word; /* at most 7 letters, for the table of partitions */
    const char *past, *present;
};

const struct ending_words *ending_words(enum ending ending);
/* Returns how the deed ends a process, or ENDING_EXIT if the deed is NULL or ends no process. */
enum ending ending_by(const struct deed *deed);
/* Returns the deed that ended the node's process at that time, or NULL. */
const struct deed *deed_ending(const struct cluster_state *cluster, uint32_t node, uint64_t at_ns);
/* These return how the leader's process ended, for an episode whose cause is "crash". */
enum ending ending_of_leader(const struct scenario *scenario, const struct episode *episode);
enum ending ending_of_broker(const struct cluster_state *cluster,
                             const struct partition_episode *episode);
/* Returns the endings that the scenario's items can cause for the Raft leader, or for a partition
 * leader, as a bit set. Used for results of many runs, which keep only the cause "crash". */
uint32_t endings_planned(const struct scenario *scenario, bool of_partitions);
/* Returns a name for a set of endings, such as "stop" or "crash or wipe". */
struct short_text endings_name(uint32_t endings);
/* Adds a set of endings as verbs, such as "was shut down" or "crashed or was wiped". */
void endings_text(uint32_t endings, struct text *text);
/* Returns the set of endings of the run's episodes whose cause is "crash". */
uint32_t leader_endings(const struct run *run);
/* Returns one name for the endings of all the run's partition episodes whose cause is "crash". */
struct short_text broker_endings_name(const struct run *run);
/* Adds the reason why a partition lost its leader, such as "its leader's broker was wiped". */
void partition_loss_text(const struct cluster_state *cluster,
                         const struct partition_episode *episode, struct text *text);

#endif
