/* Says which faults have no result, and why. */
#ifndef SIM_STUDY_DESIGNS_GAPS_H
#define SIM_STUDY_DESIGNS_GAPS_H

#include "sim/study/designs/designs.h"

/* Returns sentences on how many faults have a result, or "" if all have. */
const char *designs_describe_coverage(const struct design_comparison *all);
/* Returns the reasons for the unknown cells of these rows, each once. */
struct strs list_gap_reasons(const struct design_comparison *all, const struct design_row *rows,
                             size_t count);
/* Returns "?", with the reason's number if there are several; or "" if it is not listed. */
const char *gap_mark(struct strs reasons, const char *reason);
/* Returns a sentence that lists the faults that have no result for this reason. */
const char *describe_faults_of_gap(const struct design_comparison *all, const char *reason);

#endif
