/* What exploring found: files that reproduce it, a page, and JSON. */
#ifndef SIM_SEARCH_EXPLORE_PAGE_H
#define SIM_SEARCH_EXPLORE_PAGE_H

#include <stdio.h>

#include "sim/search/explore/explore.h"
#include "sim/show/folder/writer.h"

struct explore_report {
    const struct explore *explore;
    const char *program;             /* as it was called */
    const char *file;                /* the user's plan, or NULL */
    const struct scenario *scenario; /* what `file` reads as, or NULL */
    const char *flags;               /* of the search, as a shell takes them: " --hosts --set .." */
    const char *backends;      /* of these, what a scenario needs that was found: " --backend .." */
    const char *searched;      /* "drawn schedules of faults", "63 steps of an election .." */
    struct out_folder *folder; /* where files are written, if it has a path */
    const char **paths;        /* of them, one for each discovery; NULL without a folder */
    double elapsed_s;
    uint64_t spent_budget_ns; /* the budget, if it ended the search; else 0 */
    int signal;               /* that ended it, or 0 */
    int status;
};

/* Writes a scenario for each discovery, and its path into `paths`. Names
 * are known only after the search, so one that is taken by a file of the user's gets a number. */
bool explore_write(const struct explore *explore, struct out_folder *folder, const char **paths,
                   struct error *error);
void explore_page(const struct explore_report *report, FILE *out);
void explore_json(const struct explore_report *report, FILE *out);

#endif
