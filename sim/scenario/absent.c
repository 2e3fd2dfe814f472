#include "sim/scenario/absent.h"

static bool may_start(const struct item *item, uint32_t id)
{
    if (action_does(item->action, EFFECT(ADDS_MEMBER)))
        return true;
    if (!item->subject || !action_does(item->action, EFFECT(HEALS) | EFFECT(KILLS)))
        return false;
    for (uint32_t i = 0; i < item->subject->count; i++) {
        const struct target *target = &item->subject->items[i];
        if (raft_set_has(&target->nodes, id) ||
            (target->kind != TARGET_NODES && action_does(item->action, EFFECT(HEALS))))
            return true;
    }
    return false;
}

bool node_is_absent(const struct scenario *scenario, uint32_t id)
{
    if (scenario->nodes[id].start != NODE_NEVER || raft_set_has(&scenario->members.voters, id) ||
        raft_set_has(&scenario->members.learners, id))
        return false;
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if (may_start(&scenario->items[i], id))
            return false;
    return true;
}

uint64_t longest_campaign_wait_ns(const struct scenario *scenario)
{
    uint64_t longest_ns = 0;
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct raft_options *options = &scenario->nodes[id].options;
        if (!node_is_absent(scenario, id))
            longest_ns = max_u64(longest_ns, raft_longest_wait(options) * timer_unit_ns(options));
    }
    return longest_ns;
}
