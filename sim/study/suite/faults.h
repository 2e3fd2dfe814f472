/* The standard faults as a part of `test`. A scenario's own faults cannot show all that a new
 * setting breaks. So if a cluster has changed since its baseline, the saved and the current cluster
 * are compared under the standard faults, once for all scenarios that have these two. */
#ifndef SIM_STUDY_SUITE_FAULTS_H
#define SIM_STUDY_SUITE_FAULTS_H

#include "sim/study/baseline/cluster.h"
#include "sim/study/standard/compare.h"
#include "sim/study/suite/cases.h"

/* The argument of --skip that leaves these comparisons out. */
#define STANDARD_FAULTS_NAME "standard-faults"

enum cluster_result { CLUSTER_WORSE, CLUSTER_UNDECIDED, CLUSTER_NO_WORSE, CLUSTER_UNCHANGED };

/* One change of a cluster. Its strings belong to the scope of suite_run. */
struct cluster_change {
    struct cluster_change *next;
    const char *identity; /* equal for scenarios with the same old and new cluster */
    struct strs scenarios;
    const struct suite_case *first; /* whose cluster ran */
    enum cluster_result result;
    const char *reason; /* whole sentences */
    struct described_cluster sides[2];
    struct fault_comparison *comparison; /* NULL if the faults could not run */
};

/* Runs the comparisons, and adds a failure to each case whose cluster became worse. Call it
 * before the waiting baseline checks end, because its runs exercise the changed settings too. */
void suite_faults_run(struct suite *suite);
void suite_faults_close(struct suite *suite);

/* Returns true if the case's most serious failure is under the standard faults. */
static inline bool fails_standard_faults(const struct suite_case *one)
{
    return one->failure_count && one->failures->source == SUITE_OF_FAULTS;
}

static inline bool suite_case_has_open_cluster(const struct suite_case *one)
{
    return one->cluster_change && one->cluster_change->result == CLUSTER_UNDECIDED;
}

/* Returns a clause on the result, for the verdict of a case. */
const char *cluster_change_text(const struct cluster_change *change);
/* Returns the lines below a case's verdict. */
const char *cluster_change_detail(const struct suite *suite, const struct suite_case *one);
/* Returns a sentence for each comparison, and for those that were skipped. */
const char *suite_faults_describe(const struct suite *suite);
/* Prints the table of each comparison. */
void suite_faults_print_tables(const struct suite *suite, struct doc *doc);
/* Returns a list that the caller owns, or NULL if nothing was compared. */
struct cJSON *suite_faults_to_json(const struct suite *suite);

#endif
