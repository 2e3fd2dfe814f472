/* Judges a change under one fault of many, as `compare --preset` does. These are all the exceptions
 * that such a gate makes to judge_change. */
#ifndef SIM_STUDY_CHANGE_FAULTS_H
#define SIM_STUDY_CHANGE_FAULTS_H

#include "sim/study/change/change.h"

struct fault_rating {
    enum rating rating;
    enum verdict gate;
    bool has_times;  /* its times are results, and do not follow from the fault's length */
    bool by_verdict; /* the rating comes from each side's own verdict, not from their difference */
    bool outweighed; /* B may be slower, but that ranks below what it gains */
};

/* Like change_needs_seeds, but an open comparison counts only if B looks worse. */
bool fault_needs_seeds(const struct change_request *request);
/* Rates the difference in harms and times. If A stays down for as long as the fault lasts, only new
 * harms and failed requests count. */
struct fault_rating rate_fault_runs(const struct change_verdict *change, bool a_stays_down,
                                    bool enough_seeds);
/* Weighs the verdicts that `test` gives each side. A fault that B newly fails is worse, whatever
 * its times. */
void weigh_fault_verdicts(struct fault_rating *fault, enum verdict before, enum verdict after,
                          bool repaired);
/* Passes a fault under which B is only slower, unless longer timeouts are the cause. Call it if B
 * has a gain that ranks above times, and passes `test` under this fault. */
void outweigh_slower_fault(struct fault_rating *fault, const struct change_verdict *change,
                           const struct runs *runs, bool accepts_harms);
/* Returns the rating that a fault contributes to the whole. */
enum rating counted_rating(const struct fault_rating *fault);

struct data_protection {
    bool raises_min_isr; /* and leaves a spare replica */
    bool elects_cleanly;
    bool accepts_registration; /* brokers try longer to register, or the user accepts the change */
};
/* Removes the untested changes that only protect data. No fault shows their benefit while another
 * setting still loses it, or if nothing was lost before. */
void accept_protection_of_data(struct differences *untested, struct data_protection protection);

#endif
