/* Decides what the sentence about a comparison names, so that its chart can mark the same. */
#ifndef SIM_STUDY_CHANGE_NAMED_H
#define SIM_STUDY_CHANGE_NAMED_H

#include "sim/study/change/comparison.h"

enum sentence_subject {
    ABOUT_FAILED_REQUESTS,
    ABOUT_OUTAGES,
    ABOUT_NO_LEADER,
    ABOUT_NO_CHANGE, /* or none that is significant */
    ABOUT_CHANGES
};
enum sentence_subject compare_sentence_subject(const struct comparison *comparison);

struct named_changes {
    const struct change *items[CHANGES];
    size_t count;
};
/* For ABOUT_CHANGES: returns the statistics with this rating, in the order of the sentence. */
struct named_changes compare_named_changes(const struct comparison *comparison, enum rating rating);
/* For ABOUT_NO_CHANGE: returns the statistic whose two values the sentence gives. */
const struct change *compare_named_without_change(const struct comparison *comparison);
/* Returns the first percentile that the sentence names, preferring one that became worse. Returns
 * CHANGES if it names none. */
int compare_named_percentile(const struct comparison *comparison);

#endif
