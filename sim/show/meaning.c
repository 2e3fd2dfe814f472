#include "sim/show/meaning.h"

#include <string.h>

#include "sim/observe/measure/metric.h"

const char *check_meaning(const struct expectation *check)
{
    if (expectation_is_strict(check))
        return "no unexpected harm, such as a long outage or lost data";
    if (strcmp(check->text, "safety") == 0)
        return "the safety rules, such as one leader per term and no loss of a committed entry";
    if (strcmp(check->text, "liveness") == 0)
        return "a leader is elected whenever a healthy majority is connected";
    struct metric_ref ref;
    const char *statistic;
    if (!check->metric || !expectation_resolve(check, &ref, &statistic))
        return "";
    if (ref.startup) /* the help describes a failover */
        return "measured on the first election";
    return str("%.*s", (int)strcspn(ref.metric->help, ";"), ref.metric->help);
}
