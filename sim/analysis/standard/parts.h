/* Declares the helpers that the files of this folder share. */
#ifndef SIM_ANALYSIS_STANDARD_PARTS_H
#define SIM_ANALYSIS_STANDARD_PARTS_H

#include "sim/analysis/standard/standard.h"
#include "sim/show/gnuplot/draw.h"

/* Returns the harms in the runs of one fault. Leaves out the harms that blame the scenario instead
 * of the cluster, such as a fault that never fired. */
static inline uint32_t harms_of_cluster(const struct suite_case *test_case)
{
    return test_case->harms & ~HARMS_OF_SCENARIO;
}

/* Returns true if all runs of the fault have finished, which an interrupt may prevent. */
static inline bool has_finished_all_runs(const struct suite_case *test_case)
{
    return test_case->over && test_case->ended == test_case->jobs;
}

static inline struct table_statistic longest_client_wait(const struct suite_case *test_case)
{
    struct result_time wait = test_case->results.waits.longest;
    return (struct table_statistic){wait.known && has_finished_all_runs(test_case), wait.at_least,
                                    .value = wait.ms};
}

/* ---- judge.c ---- */

/* Returns true if the fault's runs have harms, but nothing that always fails, such as data loss. If
 * a cluster with default settings has the same harms, the verdict is "weakness", not "failed". */
bool may_be_system_weakness(const struct suite_case *test_case);
/* These are the results of the same fault on reference clusters. Each is NULL if it was not run. */
struct reference_results {
    const struct suite_case *usual;  /* with default settings and enough voters and replicas */
    const struct suite_case *larger; /* with the user's settings, but enough voters and replicas */
};
/* Decides whether the cluster survived this fault. Sets row->verdict and row->test_case->kind. */
void judge_standard_fault(struct standard_row *row, struct reference_results references);

/* ---- reason.c ---- */

/* Fills in why a fault got its verdict, and a seed that shows it. May run that seed again. */
void find_reason_for_verdict(struct standard_row *row);
/* If the cluster failed under any fault, adds a sentence for each flaw in its configuration,
 * such as having only two voters. */
void describe_cluster_flaws(const struct standard *standard, struct text *text);

/* ---- charts.c ---- */

void declare_fault_chart_files(struct out_folder *folder);
/* Draws the charts into the folder, and adds them to the page. */
enum drawn draw_fault_charts(const struct standard *standard, const char *folder, struct doc *page,
                             struct error *error);

#endif
