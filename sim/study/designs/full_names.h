/* Names designs by all that differs between them. A finding about "4 brokers" would otherwise blame
 * the brokers for what a lower min ISR did. */
#ifndef SIM_STUDY_DESIGNS_FULL_NAMES_H
#define SIM_STUDY_DESIGNS_FULL_NAMES_H

#include "sim/study/designs/designs.h"

/* Returns a shallow copy whose designs and verdict have names such as "4 brokers (RF 2, min ISR
 * 1)". The caller must not close it. */
struct design_comparison designs_with_full_names(const struct design_comparison *all);

#endif
