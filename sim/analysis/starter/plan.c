#include "sim/analysis/starter/parts.h"
#include "sim/base/quantity.h"
#include "sim/scenario/bind.h"

/* Returns the duration that the user's settings give for the elector option `key`, such as
 * "timeout", or else `default_ns`. */
static uint64_t elector_option_ns(const struct cluster_spec *given, const char *key,
                                  uint64_t default_ns)
{
    const char *time = cJSON_GetStringValue(json_member(given->elector, key));
    uint64_t ns;
    return time && duration_parse(time, &ns) ? ns : default_ns;
}

static void raise_to_at_least(uint64_t *value, uint64_t least)
{
    *value = max_u64(*value, least);
}

/* Raises each value of `timing` to at least what this cluster needs. */
static void extend_timing_for_cluster(struct scenario_timing *timing,
                                      const struct cluster_spec *given)
{
    const struct node_options *options = &given->setup.options;
    const struct elector_options *kafka = &elector_kraft.options;
    /* After a restart, etcd shortens its first election timeout: it skips all but two ticks of the
     * minimum timeout. Connecting takes up to one more tick. */
    enum { TICKS_LEFT = 3 };
    const struct raft_options *raft = &options->raft;
    uint64_t unit = timer_unit_ns(raft);
    uint64_t slowest = max_u64(raft->candidate_max, raft->election_max);
    bool restarts = raft->election_timer == RAFT_TIMER_RESTART;
    bool skips = options->host.skip_first_ticks && raft->election_min > TICKS_LEFT;
    raise_to_at_least(&timing->heartbeat_ns, raft->heartbeat * unit);
    raise_to_at_least(&timing->phase_ns, (restarts ? raft->heartbeat : raft->election_max) * unit);
    raise_to_at_least(&timing->slowest_ns, slowest * unit);
    raise_to_at_least(&timing->first_ns,
                      (slowest - (skips ? raft->election_min - TICKS_LEFT : 0)) * unit);
    raise_to_at_least(&timing->request_ns, client_timeout_ns(&options->host, raft));
    raise_to_at_least(&timing->session_ns, elector_option_ns(given, "timeout", kafka->timeout_ns));
    raise_to_at_least(&timing->broker_heartbeat_ns,
                      elector_option_ns(given, "heartbeat", kafka->heartbeat_ns));
    raise_to_at_least(&timing->voters, given->nodes);
}

void plan_begin_timeline_entry(struct text *text, const char *when, uint64_t first_ns,
                               uint64_t spread_ns)
{
    if (when)
        text_add(text, "    {\"when\": {%s}, \"after\": ", when);
    else
        text_add(text, "    {\"at\": ");
    text_add(text, "{\"uniform\": [\"%s\", \"%s\"]},%s", duration_write(first_ns).text,
             duration_write(first_ns + spread_ns).text, when ? "\n     " : " ");
}

/* Works out the timeline, duration and seeds of one standard fault on this cluster. If the cluster
 * has measured leader changes, plans a long run without faults instead. */
struct fault_plan plan_standard_fault(const struct cluster_spec *given,
                                      const struct cluster_fault *row)
{
    struct fault_plan plan = {given, row, .seeds = SEEDS_WITH_FAILOVER};
    extend_timing_for_cluster(&plan.timing, given);
    if (given->other)
        extend_timing_for_cluster(&plan.timing, given->other);
    if (given->changes.count)
        plan_long_run(&plan);
    else
        row->fault->plan(&plan);
    return plan;
}

void fault_plan_close(struct fault_plan *plan)
{
    text_close(&plan->description);
    text_close(&plan->keys);
}
