/* Optional features of a Raft backend. Each value is a bit number in the mask raft_backend.lacks.
 * The lower bits of that mask mark the input kinds that the backend does not support. */
#ifndef SIM_BACKENDS_ABILITY_H
#define SIM_BACKENDS_ABILITY_H

enum ability {
    ABILITY_JOINT_CHANGES = 20, /* several members in one change */
    /* Each of the next three is the Raft option of the same name. */
    ABILITY_PRE_VOTE,
    ABILITY_CHECK_QUORUM,
    ABILITY_STEP_DOWN_ON_REMOVAL,
    ABILITY_APPEND_LIMITS,       /* supports "max_entries" and "max_inflight" */
    ABILITY_INPUT_WHILE_WRITING, /* accepts inputs before its last write is durable */
    ABILITY_SNAPSHOTS,           /* compacts its log as snapshot.every and snapshot.keep say */
    ABILITY_DISORDER,            /* tolerates reordered and duplicated messages */
    ABILITY_PLAIN_TERMS,         /* reports its terms as they are; see RAFTSIM_PACKED_TERMS */
    ABILITY_LATE_APPLY,          /* the simulator can delay applying committed entries */
    ABILITY_LEARNERS,
    ABILITY_SINGLE_NODE /* runs a cluster that has one voter */
};

#endif
