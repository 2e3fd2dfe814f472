/* What a finished run has to say, and the table of forms in which it can be said. */
#ifndef SIM_SHOW_OUTPUT_H
#define SIM_SHOW_OUTPUT_H

#include <stdio.h>

#include "sim/base/str.h"
#include "sim/observe/run/run.h"
#include "sim/observe/timeline/strip.h"

struct evidence;
struct outcome_comparison;
struct live_facts; /* sim/live/driver/facts.h */
struct recording;  /* sim/observe/timeline/recording.h */

struct report {
    const struct run *run;
    const struct strip *strip;
    const struct evidence *evidence;
    /* NULL unless the run was live and had topics. */
    const struct outcome_comparison *outcome;
    const struct recording *recording; /* for an output that needs it */
    const struct live_facts *live;     /* NULL: the run was simulated */
    const struct settings *simulated;  /* live: the changes that simulate the same */
    const char *program;               /* as it was called */
    const struct settings *settings;   /* changes made by --set */
    const char *flags;                 /* others that the replay needs: " --max-events 5"; or "" */
    uint32_t columns;                  /* of a page */
    bool colour;
    bool brief;          /* of a page: only what fits a screen */
    bool only_elections; /* of a page: no verdict, settings or commands */
    bool verified;       /* run twice, and it was the same run */
};

/* A row of sim/show/outputs.def: --format NAME. It writes each record when it happens, or the whole
 * when the run is over; what it does not do is NULL. */
struct output {
    const char *name;
    const char *help;
    bool needs_recording;
    void (*record)(const struct cluster_state *cluster, const struct record *record, FILE *out);
    void (*write)(const struct report *report, FILE *out);
};

#define ROW(name) extern const struct output output_##name;
#include "sim/show/outputs.def"
#undef ROW

/* The output of that name, or NULL. */
const struct output *output_find(const char *name);

/* Returns "PROGRAM COMMAND FILE", then the changes made by --set: what every replay begins with. */
const char *report_command(const struct report *report, const char *command);
/* Returns the whole command that gives this run again; of a live run, one like it. */
const char *report_replay(const struct report *report);

/* The accepted run of a scenario's own seed: tests/golden/NAME.txt, in the scenario's folder or the
 * nearest above it, or else in the current folder. */
struct golden {
    const char *path, *text;
    const char *refusal, *warning; /* why it is unreadable, or else does not apply; or NULL */
    bool applies;
    uint64_t trace_hash;
};
/* Returns {0} if there is no such file, or if the settings change the runs. */
struct golden golden_read(const struct scenario *scenario, const struct settings *settings);

#endif
