/* Describes how a node's process ended. Metrics and JSON count every end of a process as the cause
 * "crash"; text output names the specific kind. */
#ifndef SIM_SHOW_ENDING_H
#define SIM_SHOW_ENDING_H

#include "sim/observe/measure/partition_episode.h"
#include "sim/observe/run/state.h"

/* The ways in which a node's process can end. */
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
    /* precedes a node's name in the printed table of elections, such as "restart of" */
    const char *cell;
    const char *word;           /* at most 7 letters, for the table of partitions */
    const char *past, *present; /* verbs, such as "was restarted" and "is restarted" */
    const char *plural;         /* `past` for several nodes, or NULL if it is the same */
};

const struct ending_words *ending_words(enum ending ending);
/* Returns how the fault or operator action ends a process. Returns ENDING_EXIT if `fault` is NULL
 * or ends no process. */
enum ending how_fault_ends_process(const struct deed *fault);
/* Returns the fault or operator action that ended the node's process at that time, or NULL. */
const struct deed *fault_that_ended_process(const struct cluster_state *cluster, uint32_t node,
                                            uint64_t at_ns);
/* For an outage whose cause is "crash", these return how the leader's process actually ended. */
enum ending how_leader_process_ended(const struct scenario *scenario, const struct episode *outage);
enum ending how_broker_process_ended(const struct cluster_state *cluster,
                                     const struct partition_episode *outage);
/* Returns a bit set of the ways in which the scenario's actions can end the Raft leader's
 * process, or a partition leader's. Sweeps need this because their results record only the cause
 * "crash". */
uint32_t ways_leader_process_can_end(const struct scenario *scenario, bool of_partitions);
/* Returns a label such as "stop" or "crash or wipe". `endings` is a bit set of the ways in which
 * processes ended. */
struct short_text process_end_label(uint32_t endings);
/* Returns a phrase such as "crashed or was wiped". `endings` is a bit set of the ways in
 * which processes ended. */
const char *describe_how_processes_ended(uint32_t endings);
/* Returns a bit set of the ways in which Raft leaders' processes ended during the run. */
uint32_t ways_leader_processes_ended(const struct run *run);
/* Returns how the processes of the run's partition leaders ended, such as "crash or wipe". */
struct short_text broker_process_end_label(const struct run *run);
/* Returns the reason why a partition lost its leader, such as "its leader's broker was wiped". */
const char *partition_loss_text(const struct cluster_state *cluster,
                                const struct partition_episode *outage);

#endif
