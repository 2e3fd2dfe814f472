/* Sends a live node's reports (see report.h) to raftsim. Sending blocks while raftsim is behind,
 * and the node exits if raftsim is gone. */
#ifndef SIM_LIVE_MEMBER_REPORTER_H
#define SIM_LIVE_MEMBER_REPORTER_H

#include "sim/live/member/report.h"

struct reporter {
    const void *core;          /* the node's Raft instance, created by raft_core.open */
    struct raft_view reported; /* the Raft state that was last sent to raftsim */
    struct member_report report;
};

/* Initialises the reporter, and sends the whole log and the Raft state. Call this before the Raft
 * instance `core` handles its first input. */
void reporter_init_and_send_state(struct reporter *reporter, const void *core);
/* Sends what Raft's handling of the last input changed, if anything. */
void reporter_send_step(struct reporter *reporter, const struct raft_output *output);
void reporter_send_event(struct reporter *reporter, struct record record);

#endif
