#include "sim/show/default_limit.h"

#include "sim/base/quantity.h"
#include "sim/observe/harms/harm.h"
#include "sim/observe/run/account.h"
#include "sim/observe/run/expectation.h"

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

void default_limits_add(struct default_limits *limits, const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->objectives.count; i++)
        if (replaces_default_limit(&scenario->objectives.items[i]))
            return;
    uint64_t limit_ns = scenario_ordinary_failover_max_ns(scenario);
    limits->least_ns = limits->most_ns ? min_u64(limits->least_ns, limit_ns) : limit_ns;
    limits->most_ns = max_u64(limits->most_ns, limit_ns);
    limits->lacks_clients |= !scenario->client_count;
}

void default_limits_print(struct default_limits limits, struct doc *doc)
{
    if (!limits.most_ns)
        return;
    struct text *text = doc_paragraph(doc, "", 0);
    text_add(text, "Limit: %s", short_span(limits.least_ns).text);
    if (limits.most_ns > limits.least_ns)
        text_add(text, " to %s", short_span(limits.most_ns).text);
    text_add(
        text, " per failover; set yours with --objective '%s<=%s'.",
        limits.lacks_clients ? "failover_ms" : "client.wait_ms",
        duration_write(limits.suggested_ns ? limits.suggested_ns : round_down(limits.least_ns, 1))
            .text);
}

void print_default_limit_if_green(const struct scenario *scenario, enum light light,
                                  struct doc *doc)
{
    struct default_limits limits = {0};
    if (light == LIGHT_GREEN)
        default_limits_add(&limits, scenario);
    default_limits_print(limits, doc);
}
