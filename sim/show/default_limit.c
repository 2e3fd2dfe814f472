#include "sim/show/default_limit.h"

#include <math.h>

#include "sim/base/hint.h"
#include "sim/base/quantity.h"
#include "sim/observe/harms/harm.h"
#include "sim/observe/run/account.h"
#include "sim/observe/run/expectation.h"
#include "sim/scenario/behaviour.h"

/* Returns true if the objective replaces the default time limit for failovers. Returns false for an
 * objective that covers only the startup, a time window or a single cause, because other failovers
 * still use the default. */
static bool replaces_default_limit(const struct expectation *objective)
{
    struct metric_ref ref;
    const char *statistic;
    if (objective->window || !expectation_resolve(objective, &ref, &statistic) || ref.startup ||
        ref.one_cause)
        return false;
    for (uint32_t i = 0; i < objective->bound_count; i++)
        if (bound_limits_harm_time(HARM_no_leader, objective, &objective->bounds[i]) ||
            bound_limits_harm_time(HARM_partitions_down, objective, &objective->bounds[i]) ||
            bound_limits_harm_time(HARM_clients_unserved, objective, &objective->bounds[i]))
            return true;
    return false;
}

void default_limits_add(struct default_limits *limits, const struct scenario *scenario,
                        const struct results *results)
{
    for (uint32_t i = 0; i < scenario->objectives.count; i++)
        if (replaces_default_limit(&scenario->objectives.items[i]))
            return;
    uint64_t limit_ns = scenario_ordinary_failover_max_ns(scenario);
    limits->least_ns = limits->most_ns ? min_u64(limits->least_ns, limit_ns) : limit_ns;
    limits->most_ns = max_u64(limits->most_ns, limit_ns);
    limits->lacks_waits |= !results->waits.count || results->waits.unended ||
                           preset_why_waits_unknown(scenario->preset);
    limits->wait_ms = fmax(limits->wait_ms, results->waits.longest.ms);
    limits->failover_ms = fmax(limits->failover_ms, results_longest_failover(results).ms);
}

void default_limits_print(struct default_limits limits, struct doc *doc)
{
    if (!limits.most_ns)
        return;
    double longest_ms = limits.lacks_waits ? limits.failover_ms : limits.wait_ms;
    struct short_text suggested = duration_write(max_u64(
        round_down(limits.least_ns, 1), round_up((uint64_t)ceil(longest_ms * NS_PER_MS), 1)));
    const char *metric = limits.lacks_waits ? "failover_ms" : "client.wait_ms";
    const char *objective =
        str(TERMINAL_HINT_OR("--objective '%s<=%s'", "\"objectives\": {\"%s\": \"<= %s\"}"), metric,
            suggested.text);
    DOC_SAY(doc, str("Limit: %s%s per failover; set yours with%s", str_span(limits.least_ns),
                     IF(limits.most_ns > limits.least_ns, " to %s", str_span(limits.most_ns)),
                     IF(!limits.more_flags, " %s.", objective)));
    DOC_COMMAND(doc, IF(limits.more_flags, "%s%s", objective, limits.more_flags), .indent = 4);
}

void print_default_limit_if_green(const struct scenario *scenario, const struct results *results,
                                  enum light light, struct doc *doc)
{
    struct default_limits limits = {0};
    if (light == LIGHT_GREEN)
        default_limits_add(&limits, scenario, results);
    default_limits_print(limits, doc);
}
