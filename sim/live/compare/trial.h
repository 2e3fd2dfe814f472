/* Runs a scenario once on real server processes, and collects the results. */
#ifndef SIM_LIVE_COMPARE_TRIAL_H
#define SIM_LIVE_COMPARE_TRIAL_H

#include "sim/live/compare/kept_files.h"
#include "sim/live/driver/live.h"
#include "sim/observe/judge/evidence.h"
#include "sim/observe/run/run.h"
#include "sim/observe/timeline/outcome.h"
#include "sim/observe/timeline/strip.h"

enum live_end { LIVE_RAN, LIVE_FAILED, LIVE_INTERRUPTED, LIVE_NOT_KEPT, LIVE_CRASHED };

struct live_trial {
    /* The caller sets these fields, and zeroes all others. */
    struct live_plan plan;
    const struct scenario *scenario;
    uint64_t seed;
    const char *folder; /* the folder to save the logs in, or NULL */
    /* live_trial_run fills in the results. */
    struct run *run;
    struct strip *strip;
    struct evidence *evidence;
    struct outcome_comparison outcome; /* only its real side, which is empty without topics */
    const struct live_facts *facts;
    struct text trouble; /* the error message if the run did not end with LIVE_RAN */
    struct live *live;
    struct kept_files kept_files;
};

/* Runs the scenario once on real processes. Call it only once per process, because it moves the
 * process into new Linux namespaces. */
enum live_end live_trial_run(struct live_trial *trial);
/* The last step of live_trial_run: judges the run, including its outcome's lost records. */
void live_trial_judge(struct live_trial *trial);
/* Call it after outcomes_compare. If no seed shares the outcome, a run that passed gets a warning
 * in its `why`, and no longer passes in strict mode. */
void live_trial_judge_comparison(struct live_trial *trial);
void live_trial_close(struct live_trial *trial);

#endif
