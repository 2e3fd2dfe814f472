/* Declares the helpers that the files of this folder share. */
#ifndef SIM_ANALYSIS_STANDARD_PARTS_H
#define SIM_ANALYSIS_STANDARD_PARTS_H

#include "sim/analysis/standard/standard.h"
#include "sim/show/gnuplot/draw.h"

/* Returns the case's harms, except those that only mean that the scenario tested nothing. */
static inline uint32_t standard_harms(const struct suite_case *one)
{
    return one->harms & ~HARMS_OF_SCENARIO;
}

/* Returns true if all runs of the case have finished, which an interrupt may prevent. */
static inline bool standard_is_complete(const struct suite_case *one)
{
    return one->over && one->ended == one->jobs;
}

static inline struct table_figure standard_longest_wait(const struct suite_case *one)
{
    struct result_time wait = one->results.waits.longest;
    return (struct table_figure){wait.known && standard_is_complete(one), wait.at_least,
                                 .value = wait.ms};
}

/* ---- judge.c ---- */

/* Returns true if the case has harms that do not fail it outright. If a default cluster has them
 * too, they count only as a weakness of the system. */
bool standard_may_be_weakness(const struct suite_case *one);
/* These are the results of the same fault on reference clusters. Each is NULL if it was not run. */
struct standard_references {
    const struct suite_case *usual;  /* with default settings and enough voters and replicas */
    const struct suite_case *larger; /* with the user's settings, but enough voters and replicas */
};
/* Decides whether the cluster survived this fault, and sets row->verdict and row->one->kind. */
void standard_judge(struct standard_row *row, struct standard_references references);

/* ---- reason.c ---- */

/* Fills in why a fault got its verdict, and a seed that shows it. May run that seed again. */
void standard_find_reason(struct standard_row *row);
/* If the cluster failed under any fault, adds a sentence for each flaw in its configuration,
 * such as having only two voters. */
void standard_describe_flaws(const struct standard *standard, struct text *text);

/* ---- charts.c ---- */

void standard_declare_charts(struct out_folder *folder);
/* Draws the charts into the folder, and adds them to the page. */
enum drawn standard_draw_charts(const struct standard *standard, const char *folder,
                                struct doc *page, struct error *error);

#endif
