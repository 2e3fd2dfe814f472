#include <inttypes.h>

#include "sim/analysis/starter/parts.h"
#include "sim/base/quantity.h"
#include "sim/scenario/bind.h"

static struct starter_timing timing_of(const struct node_options *options)
{
    /* etcd skips all but two ticks of its shortest timeout, and takes up to one more to connect. */
    enum { TICKS_LEFT = 3 };
    const struct raft_options *raft = &options->raft;
    uint64_t unit = timer_unit_ns(raft);
    uint64_t slowest = max_u64(raft->candidate_max, raft->election_max);
    bool restarts = raft->election_timer == RAFT_TIMER_RESTART;
    bool skips = options->host.skip_first_ticks && raft->election_min > TICKS_LEFT;
    return (struct starter_timing){
        .heartbeat_ns = raft->heartbeat * unit,
        .phase_ns = (restarts ? raft->heartbeat : raft->election_max) * unit,
        .slowest_ns = slowest * unit,
        .first_ns = (slowest - (skips ? raft->election_min - TICKS_LEFT : 0)) * unit};
}

void plan_begin_item(struct text *text, const char *when, uint64_t first_ns, uint64_t spread_ns)
{
    if (when)
        text_add(text, "    {\"when\": {%s}, \"after\": ", when);
    else
        text_add(text, "    {\"at\": ");
    text_add(text, "{\"uniform\": [\"%s\", \"%s\"]},%s", duration_write(first_ns).text,
             duration_write(first_ns + spread_ns).text, when ? "\n     " : " ");
}

uint64_t plan_restarts(struct text *text, const struct starter *given, uint64_t at_ns,
                       uint64_t turn_ns)
{
    char voter = given->brokers ? 'c' : 'n';
    for (uint64_t i = 0; i < given->brokers + given->nodes; i++, at_ns += turn_ns) {
        bool broker = i < given->brokers;
        text_add(text,
                 "%s    {\"at\": \"%s\", \"do\": \"stop\", \"node\": \"%c%" PRIu64
                 "\", \"for\": \"%s\"}",
                 i ? ",\n" : "", duration_write(at_ns).text, broker ? 'b' : voter,
                 1 + (broker ? i : i - given->brokers), duration_write(RESTART_NS).text);
    }
    return at_ns;
}

struct starter_plan starter_plan_of(const struct starter *given, const struct starter_row *row)
{
    struct starter_plan plan = {given, row, timing_of(&given->setup.options),
                                .seeds = SEEDS_WITH_FAILOVER};
    if (given->changes.count)
        plan_long_run(&plan);
    else
        row->fault->plan(&plan);
    return plan;
}

void starter_plan_close(struct starter_plan *plan)
{
    text_close(&plan->description);
    text_close(&plan->keys);
}
