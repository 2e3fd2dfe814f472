/* One run of a scenario on real processes, with all who watch it. */
#ifndef SIM_ANALYSIS_LIVE_TRIAL_H
#define SIM_ANALYSIS_LIVE_TRIAL_H

#include "sim/analysis/live/keep.h"
#include "sim/live/driver/live.h"
#include "sim/observe/judge/evidence.h"
#include "sim/observe/run/run.h"
#include "sim/observe/timeline/strip.h"

enum live_end { LIVE_RAN, LIVE_FAILED, LIVE_INTERRUPTED, LIVE_NOT_KEPT, LIVE_CRASHED };

struct live_trial {
    /* Set by the caller; all else begins as zero. */
    struct live_plan plan;
    const struct scenario *scenario;
    uint64_t seed;
    const char *folder; /* to keep its logs in; or NULL */
    /* Results. */
    struct run *run;
    struct strip *strip;
    struct evidence *evidence;
    const struct live_facts *facts;
    struct text trouble; /* lines that say why it did not end with LIVE_RAN */
    struct live *live;
    struct keep keep;
};

/* Once in a process, which is in namespaces of its own from then on. */
enum live_end live_trial_run(struct live_trial *trial);
void live_trial_close(struct live_trial *trial);

#endif
