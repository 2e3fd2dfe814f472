/* Chooses what `explain` is about. The story, the cause and the fixes all read this one choice. */
#ifndef SIM_EXPLAIN_SUBJECT_H
#define SIM_EXPLAIN_SUBJECT_H

#include "sim/explain/words.h"
#include "sim/show/subject.h"

/* Returns the subject of the run's verdict, with these exceptions:
 * - A broken rule or lost data is the subject whatever decided the verdict.
 * - So is an objective whose limit this run exceeds, even if only a sweep can judge it.
 * - An objective or check is the subject only if its value misses a limit on the bad side.
 *   Otherwise the most serious harm takes its place, if there is one.
 * The run must have been judged. */
struct subject subject_to_explain(const struct run *run);
/* The same, except that the text beside a picture has the picture's subject. */
struct subject subject_of_text(const struct explain *explain);

#endif
