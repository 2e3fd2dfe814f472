#include "sim/analysis/standard/standard.h"

const char *standard_verdict_name(enum standard_verdict verdict)
{
    static const char *const names[STANDARD_VERDICTS] = {"failed", "undecided", "weakness",
                                                         "survived", "not tested"};
    return names[verdict];
}

uint32_t count_faults_with_verdict(const struct standard *standard, enum standard_verdict verdict)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < standard->count; i++)
        count += standard->rows[i].verdict == verdict;
    return count;
}

/* Returns the traffic-light colour of the verdict over all standard faults. */
enum light standard_faults_traffic_light(const struct standard *standard)
{
    bool cautioned = false;
    for (uint32_t i = 0; i < standard->suite->count; i++)
        cautioned |= objectives_find_caution(&standard->suite->cases[i].objectives) ||
                     objectives_are_too_close(&standard->suite->cases[i].objectives);
    return light_of(!count_faults_with_verdict(standard, STANDARD_FAILED) &&
                        !count_faults_with_verdict(standard, STANDARD_UNDECIDED),
                    cautioned || count_faults_with_verdict(standard, STANDARD_WEAKNESS));
}
