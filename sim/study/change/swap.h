/* Has anything changed? If not, it is chance alone which side of a comparison each seed's two runs
 * stand on, as if a coin had been tossed for every seed; what holds more on one side than such
 * coins would ever bring about has changed.
 *
 * This is exact, whatever the distribution and however few the seeds; and it needs no resampling.
 */
#ifndef SIM_STUDY_CHANGE_SWAP_H
#define SIM_STUDY_CHANGE_SWAP_H

#include "sim/study/change/bootstrap.h"

/* How rarely coins may be taken for a change: in a share `tail` of all cases on either side. A sum
 * that coins give signs is more than `errors` standard errors above 0 no more often: 3.18 times as
 * often as a normal law, at most (Bentkus and Dzindzalieva 2015). */
struct rarity {
    double tail, errors;
};

/* Which way samples[1] has moved against samples[0]: above (1), below (-1), or not for sure (0).
 * The samples are ascending, their clusters numbered from 0. */
int swap_quantile(const struct sample samples[2], uint32_t clusters,
                  const struct quantile *quantile, const struct rarity *rarity);
/* The same of the mean. All values are finite. */
int swap_mean(const struct sample samples[2], uint32_t clusters, const struct rarity *rarity);

#endif
