/* Rule sets `kraft` and `fixed`: the Raft leader is the controller. Brokers tell it that they are
 * there; it fences those that fall silent, chooses leaders, and says which ISR changes hold.
 *
 * As in Kafka's QuorumController it decides on the state that its own proposals will lead to,
 * `ahead`, not on what is committed: while it leads, they commit in their order or not at all. */
#ifndef RAFT_ELECTORS_CONTROLLER_H
#define RAFT_ELECTORS_CONTROLLER_H

#include "raft/electors/elector.h"
#include "raft/electors/silence.h"

#define CONTROLLER_NEVER UINT64_MAX
/* A periodic task that may have more to do runs again after so long (PeriodicTask). */
#define CONTROLLER_AGAIN_NS UINT64_C(10000000)

/* ReplicationControlManager's MAX_ELECTIONS_PER_IMBALANCE; also of any command without a broker. */
enum { CONTROLLER_CHANGES_MAX = 1000 };

/* The last heartbeat of a broker. */
struct greeting {
    uint64_t incarnation, applied, heard_ns;
    bool heard; /* by this node, since it leads */
    bool stops; /* it was told to stop: it is not let in again */
    bool clean; /* its process before this one closed its logs */
    bool lost;  /* its fencing has to be proposed again */
};

struct controller {
    struct elector_config config;
    const struct elector_input *input; /* of the step under way */
    struct elector_output *output;
    uint64_t term;           /* this node's Raft term */
    bool leads;              /* this node is the Raft leader ... */
    uint64_t from_index;     /* ... and in office once this is applied */
    bool active;             /* it is in office: all below is meant */
    struct metadata ahead;   /* with all its own proposals applied */
    uint64_t commands;       /* metadata->commands as last looked at */
    uint64_t outstanding;    /* own proposals that are not applied */
    bool registering;        /* a registration was proposed: its index is not known yet */
    bool preferring;         /* preferred leaders were proposed */
    bool late;               /* new partitions wait for no broker any more */
    bool stuck;              /* a proposal was not taken: no more until `ahead` is made anew */
    uint64_t retry_due_ns;   /* stuck: not before then */
    uint64_t new_due_ns;     /* new partitions wait for all their brokers until then */
    uint64_t check_due_ns;   /* stale brokers are looked for then, and each check_ns after */
    uint64_t prefer_due_ns;  /* the next look for preferred leaders */
    uint64_t unclean_due_ns; /* the next check for unclean elections */
    uint32_t unassigned;     /* partitions of `ahead` without replicas */
    uint32_t leaderless;     /* and those assigned that nobody leads */
    uint32_t imbalanced;    /* and those without their preferred leader, if a timer depends on it */
    struct silence contact; /* the brokers that have a session, in list 0 */
    struct greeting *greetings; /* [broker] */
    size_t greeting_room;
    bool *live; /* [broker]: registered and not fenced, in `ahead` */
    size_t live_room;
    uint32_t *order; /* all brokers, in the order in which they are handled when due together */
    size_t order_room;
};

static inline bool controller_follows(const struct controller *controller, enum kafka_rule rule)
{
    return controller->config.options.kafka_rules & rule;
}

/* Returns true if a partition in the state `is` has another leader than its preferred, or none. */
static inline bool controller_is_imbalanced(const struct controller *controller, uint32_t partition,
                                            const struct metadata_partition *is)
{
    return is->leader !=
           metadata_first(controller->ahead.layout, partition, is->reassignment, is->replicas);
}

/* Changes on their way into commands. */
struct draft {
    struct metadata_change *changes;
    uint32_t count;
    size_t room;
};

/* ---- controller.c: the office ---- */

void controller_add(struct draft *draft, struct metadata_change change);
/* Proposes a command with these changes, and empties the draft. */
void controller_propose(struct controller *controller, struct metadata_command command,
                        struct draft *draft);
void controller_note(struct controller *controller, struct elector_note note);

/* ---- controller_choice.c: who leads ---- */

/* A question: what becomes of a partition? */
struct choice {
    uint32_t partition;
    uint16_t isr;  /* wanted */
    uint16_t lost; /* these members' data cannot be relied on: they leave the ELR too */
    bool prefers;  /* the first replica leads if it may */
    bool forced;   /* an operator accepts a leader that is not in sync, whatever the topic says */
    /* An unclean election that the topic allows waits for the periodic check. */
    bool defers_unclean;
    uint8_t reassignment;          /* an operator moves the replicas; 0: no */
    struct metadata_change change; /* the answer */
    bool unclean;                  /* nobody in sync was left */
};

/* Returns the partition's live replicas as a bit mask. Bit i is set if the broker of the i-th
 * replica is registered and not fenced. For a new partition, considers its initial replicas. */
uint16_t controller_live(const struct controller *controller, uint32_t partition);
/* Computes the partition's next leader, ISR and ELR into choice->change. Returns false if nothing
 * changes. Removing a replica starts a new leader epoch, even if the leader stays. */
bool controller_choose(const struct controller *controller, struct choice *choice);

/* ---- controller_sweep.c: over many partitions ---- */

/* A broker leaves every ISR (`command`: its FENCE; lost: and every ELR, its data being doubtful).
 * It does not live any more. */
void controller_leave(struct controller *controller, struct metadata_command command, bool lost);
/* A broker lives again: partitions without leader get one, new ones may begin. */
void controller_return(struct controller *controller, uint32_t broker);
/* Whatever does not fit who lives is mended. */
void controller_mend(struct controller *controller);
/* New partitions whose brokers are there get their first leader and ISR. */
void controller_begin(struct controller *controller);
/* Partitions go back to the first of their replicas, as far as one run goes. */
void controller_prefer(struct controller *controller);
/* The periodic check: elects leaders for leaderless partitions that allow unclean elections. */
void controller_elect_unclean(struct controller *controller);
/* An operator requests an election (kafka-leader-election.sh). */
void controller_elect(struct controller *controller);
/* An operator moves the replicas of a partition (kafka-reassign-partitions.sh). */
void controller_reassign(struct controller *controller);

/* ---- controller_session.c: who is there ---- */

/* Keeps it, for when this node is in office; at most the last of each broker. */
void controller_greet(struct controller *controller, uint32_t broker);
void controller_on_heartbeat(struct controller *controller, uint32_t broker);
/* Whether this controller has heard of the broker within the session timeout. */
bool controller_heard(const struct controller *controller, uint32_t broker);
/* The last heartbeats are answered as if they had just come. */
void controller_hear_again(struct controller *controller);
/* Starts a full session for each unfenced broker that has none, and optionally for fenced ones. */
void controller_open_sessions(struct controller *controller, bool also_fenced);
/* When the controller will find the oldest session ended; CONTROLLER_NEVER: there is none. */
uint64_t controller_fence_due(const struct controller *controller);
/* Removes one expired session and fences its broker, if that is due. */
void controller_expire(struct controller *controller);
void controller_fence(struct controller *controller, uint32_t broker, enum metadata_reason reason);

/* ---- controller_isr.c ---- */

void controller_on_alter_isr(struct controller *controller);

#endif
