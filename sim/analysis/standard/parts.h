/* What the files of this folder share. */
#ifndef SIM_ANALYSIS_STANDARD_PARTS_H
#define SIM_ANALYSIS_STANDARD_PARTS_H

#include "sim/analysis/standard/standard.h"

/* The harms of the cluster, without those that only say that nothing was tested. */
static inline uint32_t standard_harms(const struct suite_case *one)
{
    return one->harms & ~HARMS_OF_SCENARIO;
}

/* False after an interrupt. */
static inline bool standard_is_complete(const struct suite_case *one)
{
    return one->over && one->ended == one->jobs;
}

/* ---- judge.c ---- */

/* Settles the objectives whose metric a fault causes rarely or never. */
void standard_settle_objectives(struct suite *suite);
/* Would the case pass if the reference cluster had its harms too? */
bool standard_may_be_weakness(const struct suite_case *one);
/* Sets the row's verdict, and its case's kind. `reference` is NULL if none was run. */
void standard_judge(struct standard_row *row, const struct suite_case *reference);

/* ---- reason.c ---- */

/* Sets the reason, cause and seed of a judged row. This may run that seed again. */
void standard_find_reason(struct standard_row *row);
/* If a row failed, adds a sentence for each flaw of the cluster, such as having two voters. */
void standard_flaws(const struct standard *standard, struct text *text);

#endif
