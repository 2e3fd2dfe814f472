/* How a process ended, in words. Metrics and JSON count every end of a process as the cause
 * "crash"; text says which it was. */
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
    const char *name; /* "restart" */
    const char *cell; /* in a table of elections, before a node's name: "restart of" */
    const char *word; /* at most 7 letters, for the table of partitions */
    const char *past, *present;
};

const struct ending_words *ending_words(enum ending ending);
/* What the deed does to a process that it ends. NULL, or one that ends none: ENDING_EXIT. */
enum ending ending_by(const struct deed *deed);
/* The deed that ended the node's process at that time; NULL: none did. */
const struct deed *deed_ending(const struct cluster_state *cluster, uint32_t node, uint64_t at_ns);
/* Of an episode whose cause is "crash". */
enum ending ending_of_leader(const struct scenario *scenario, const struct episode *episode);
enum ending ending_of_broker(const struct cluster_state *cluster,
                             const struct partition_episode *episode);
/* Sets of endings have a bit for each. Many runs keep only the cause "crash", so their endings are
 * those that the scenario's items can give a leader, or the leader of a partition. */
uint32_t endings_planned(const struct scenario *scenario, bool of_partitions);
/* "stop", "crash or wipe" */
struct short_text endings_name(uint32_t endings);
/* "was shut down", "crashed or was wiped" */
void endings_text(uint32_t endings, struct text *text);
/* Those of the run's episodes whose cause is "crash". */
uint32_t leader_endings(const struct run *run);
/* What to call all the run's episodes of partitions whose cause is "crash". */
struct short_text broker_endings_name(const struct run *run);
/* "its leader's broker was wiped": why a partition lost its leader. */
void partition_loss_text(const struct cluster_state *cluster,
                         const struct partition_episode *episode, struct text *text);

#endif
