/* Sends a live node's reports (see report.h) to raftsim. Sending blocks while raftsim is behind,
 * and the node exits if raftsim is gone. */
#ifndef SIM_LIVE_MEMBER_REPORTER_H
#define SIM_LIVE_MEMBER_REPORTER_H

#include "sim/live/member/report.h"

struct reporter {
    const void *core;          /* an instance of raft_core */
    struct raft_view reported; /* the last view that was reported */
    struct member_report report;
};

/* Reports the whole log and the view of a core that has not stepped yet. */
void reporter_open(struct reporter *reporter, const void *core);
/* Reports what the core's last step changed, if anything. */
void reporter_send_step(struct reporter *reporter, const struct raft_output *output);
void reporter_send_event(struct reporter *reporter, struct record record);

#endif
