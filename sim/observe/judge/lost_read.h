/* Remembers the first read that a user's library left unanswered, and what its node did next, so
 * that a failed check on "read.unknown" can show an example. */
#ifndef SIM_OBSERVE_JUDGE_LOST_READ_H
#define SIM_OBSERVE_JUDGE_LOST_READ_H

#include "sim/cluster/stream.h"

enum { LOST_READ_MESSAGES = 8 };

/* How far a read had come when its client gave up. */
enum read_stage {
    READ_NOT_RECEIVED,
    READ_NODE_STOPPED,
    READ_NOT_ANSWERED,
    READ_NOT_APPLIED, /* the library gave it an index that the node had not applied */
    READ_ANSWER_LATE
};

struct lost_read {
    uint64_t id; /* of the call; 0 if no read was lost */
    uint64_t sent_ns, given_up_ns;
    uint64_t index, applied; /* for READ_NOT_APPLIED */
    uint64_t overtaken_ns;   /* when the node first answered a later read, or 0 */
    uint32_t node;
    enum read_stage stage;
    /* The first messages that the node sent or received once it had the read. */
    struct record messages[LOST_READ_MESSAGES];
    uint32_t message_count;
    bool was_watched; /* false if too many reads were open: the messages are then unknown */
};

/* Initialise it with {0}. */
struct lost_reads {
    struct lost_read *open, *first; /* `first` is indexed like expectation.window */
    size_t open_count, open_room, first_count, first_room;
};

/* Forgets the run before. Subscribes only if a library runs, and a check counts lost reads. */
void lost_reads_open(struct lost_reads *reads, const struct cluster_state *cluster);
void lost_reads_close(struct lost_reads *reads);

/* Returns the first of the lost reads that the check counts, or NULL. */
const struct lost_read *lost_reads_find(const struct lost_reads *reads,
                                        const struct expectation *check);

#endif
