/* What a backend may lack beside inputs: bits of raft_backend.lacks after theirs. */
#ifndef SIM_BACKENDS_ABILITY_H
#define SIM_BACKENDS_ABILITY_H

enum ability {
    ABILITY_JOINT_CHANGES = 20, /* several members in one change */
    /* It follows the raft options of that name. */
    ABILITY_PRE_VOTE,
    ABILITY_CHECK_QUORUM,
    ABILITY_STEP_DOWN_ON_REMOVAL,
    ABILITY_APPEND_LIMITS,       /* it follows "max_entries" and "max_inflight" */
    ABILITY_INPUT_WHILE_WRITING, /* it takes inputs before its last write is durable */
    ABILITY_SNAPSHOTS, /* it compacts its log by "every" and "keep" of the option "snapshot" */
    ABILITY_DISORDER,  /* it copes with messages that overtake each other or arrive twice */
    ABILITY_LATE_APPLY /* its host decides when committed entries are applied */
};

#endif
