#include "sim/scenario/append_limit.h"

#include "sim/scenario/preset.h"

uint64_t append_entries_max(const struct scenario *scenario)
{
    const struct connection_style *style = scenario->connections.style;
    if (!style || !style->appends_like || !scenario->command_bytes_max)
        return 0;
    const struct raft_append_limit *limit = &preset_appends_of(style->appends_like)->limit;
    return limit->bytes ? max_u64(limit->bytes / scenario->command_bytes_max, 1) : limit->entries;
}

void append_limit_apply_connections(struct scenario *scenario)
{
    uint64_t entries = append_entries_max(scenario);
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (!scenario->nodes[id].options.entries_max)
            scenario->nodes[id].options.entries_max = entries;
}

struct raft_append_limit append_limit_of_node(const struct scenario *scenario,
                                              const struct raft_options *options,
                                              const struct host_options *host)
{
    bool applies = scenario->command_bytes_max && !options->entries_max;
    return applies ? host->append_limit : (struct raft_append_limit){0};
}
