/* The scenarios that are run: the user's own with other timers, and one experiment in it. */
#include <inttypes.h>

#include "sim/base/str.h"
#include "sim/study/batch/batch.h"
#include "sim/study/needless/quiet.h"
#include "sim/study/tune/tune.h"

/* The crash is at a random instant of a heartbeat interval, soon after the first leader serves. */
static const char *crash_setting(const struct raft_options *timers)
{
    uint64_t heartbeat_ns = timers->heartbeat * timer_unit_ns(timers);
    return str("timeline=[{\"id\": \"tune\", \"when\": {\"record\": \"serving\"}, "
               "\"after\": {\"uniform\": [\"%" PRIu64 "ns\", \"%" PRIu64 "ns\"]}, "
               "\"do\": \"crash\", \"node\": \"leader\", \"optional\": true}]",
               3 * heartbeat_ns, 4 * heartbeat_ns);
}

bool experiment_plan(const struct scenario *scenario, const struct candidate *candidate,
                     enum experiment experiment, uint64_t duration_ns, struct scenario *plan)
{
    const char *items[TIMER_OPTIONS_MAX + 1];
    struct option_text options[TIMER_OPTIONS_MAX];
    struct error error;
    uint32_t count = candidate->present ? 0 : timer_options(&candidate->timers, options);
    for (uint32_t i = 0; i < count; i++)
        items[i] = str("cluster.raft.%s=%s", options[i].key, options[i].value.text);
    if (experiment == CRASH_OF_LEADER)
        items[count++] = crash_setting(&candidate->timers);
    const struct quiet_plan quiet = {.duration_ns = duration_ns, .changes = {count, items}};
    bool ok = experiment == WHOLE_SCENARIO
                  ? variant_read(plan, scenario->file, scenario->text, &quiet.changes, &error)
                  : crash_free_scenario_read(scenario, &quiet, plan);
    /* Not by the key "until", which is refused with topics: tune measures the Raft leader alone. */
    plan->until_failover |= experiment == CRASH_OF_LEADER;
    return ok;
}
