/* Runs a scenario and writes an HTML page that visualizes the run. */
#ifndef SIM_EXPLAIN_PAGE_PICTURE_RUN_H
#define SIM_EXPLAIN_PAGE_PICTURE_RUN_H

#include "sim/base/text.h"
#include "sim/scenario/scenario.h"
#include "sim/show/light.h"

/* The page that links to a picture, and to which the picture links back. */
struct picture_origin {
    const char *path; /* relative to the picture; NULL if there is no such page */
    const char *title, *remark;
    /* If `word` is set, that page's result leads the picture in place of the run's verdict. */
    const char *word, *result;
    enum light light;
};

struct picture_plan {
    const struct scenario *scenario;
    uint64_t seed;
    const char *program;             /* the program name as invoked, for the page's commands */
    const struct settings *settings; /* the --set changes, for the page's commands */
    const char *folder;              /* the output folder, which must exist */
    const char *name;                /* the NAME in NAME-seedN.html */
    struct picture_origin origin;
    uint64_t
        progress_end_ns; /* if not 0, the known end of the run: a long run shows its progress */
};

/* Runs the scenario and writes NAME-seedN.html into the folder. `name` gets the file's name, which
 * is safe in paths, links and shells. Returns false and sets `error` on failure. */
bool picture_write(const struct picture_plan *picture, struct text *name, struct error *error);

#endif
