#include "sim/show/meaning.h"

#include <string.h>

#include "sim/observe/harms/harm.h"
#include "sim/observe/judge/observer.h"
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

const char *subject_meaning(const struct subject *subject, const struct scenario *scenario)
{
    const struct invariant *rule = subject->rule ? invariant_find(subject->rule) : NULL;
    if (rule)
        return str("the rule %s: %s", rule->name, rule->help);
    if (harms_have(subject->harms, HARM_term_churn))
        return "term churn: 4 unnecessary elections within an hour, or 10 terms within 30 "
               "election timeouts";
    return IF(subject->harms & (HARM_BIT(long_outage) | HARM_BIT(client_outage)),
              "a long time: longer than an ordinary failover%s (up to %s with these timeouts), or "
              "four or more shorter outages that take over a tenth of the time",
              IF(scenario->layout.partition_count, " of a partition"),
              str_span(scenario_ordinary_failover_max_ns(scenario)));
}
