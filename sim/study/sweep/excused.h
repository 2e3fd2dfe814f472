/* Counts the runs whose clients suffered only because they kept asking a faulty node. */
#ifndef SIM_STUDY_SWEEP_EXCUSED_H
#define SIM_STUDY_SWEEP_EXCUSED_H

#include <stdint.h>

struct excused_runs {
    uint64_t count;
    uint64_t unserved; /* those in which such a client was never served again */
};

/* Adds a run, given its account.excused. */
void excused_runs_add(struct excused_runs *runs, uint32_t harms);
/* Returns the words that complete "3 runs ...", for the most serious of these runs. */
const char *excused_runs_predicate(struct excused_runs runs);
/* Returns a clause such as "3 of 40 runs had ...", or "" if there are no such runs. */
const char *excused_runs_text(struct excused_runs runs, uint64_t total);

#endif
