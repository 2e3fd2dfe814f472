/* The picture of one simulated run. */
#ifndef SIM_ANALYSIS_EXPLAIN_PAGE_PICTURE_RUN_H
#define SIM_ANALYSIS_EXPLAIN_PAGE_PICTURE_RUN_H

#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

struct picture_plan {
    const struct scenario *scenario;
    uint64_t seed;
    const char *program;             /* as it was called, */
    const struct settings *settings; /* and the changes made by --set: for the page's commands */
    const char *folder;              /* it exists */
    const char *name;                /* the NAME of the page's file */
};

/* Runs the scenario and writes NAME-seedN.html into the folder. `name` gets the file's name, which
 * is safe in paths, links and shells. False: `error` says why there is no page. */
bool picture_write(const struct picture_plan *picture, struct text *name, struct error *error);

#endif
