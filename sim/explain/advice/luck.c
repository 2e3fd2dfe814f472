/* Keeps a change of the cluster's layout from helping by luck. */
#include "sim/explain/advice/advice.h"

/* The faults of a large cluster are aimed at no more than this many nodes in all. */
enum { AIMS_MAX = 16 };

static bool is_cause(const struct advice *advice, const struct item *entry)
{
    for (size_t i = 0; i < advice->rows.count; i++)
        if (advice->rows.items[i]->entry == entry)
            return advice->rows.items[i]->is_cause || advice->rows.items[i]->is_enough_alone;
    return false;
}

/* Returns the one node that the entry hit, or 0 if it cannot be aimed at another. A repair by
 * another entry may name the same node, and so would miss. */
static uint32_t movable_target(const struct run *run, uint32_t item)
{
    const struct item *entry = &run->scenario->items[item];
    const struct deed *fault =
        fault_next(run->cluster, &(struct fault_query){.item = item + 1}, NULL);
    bool can_move = fault && item_param(entry, "node", FIELD_TARGETS) && entry->turns <= 1 &&
                    raft_set_count(&fault->hit) == 1 &&
                    (entry->for_given || fault_end_ns(fault) == NS_MAX);
    return can_move ? raft_set_next(&fault->hit, 0) : 0;
}

/* Nodes are equivalent if both are brokers, or both are voters and no brokers. */
static bool are_equivalent(const struct scenario *before, uint32_t old,
                           const struct scenario *after, uint32_t id)
{
    if (raft_set_has(&before->brokers, old))
        return raft_set_has(&after->brokers, id);
    return raft_set_has(&before->members.voters, old) && raft_set_has(&after->members.voters, id) &&
           !raft_set_has(&after->brokers, id);
}

bool aim_faults_at_worst_node(struct advice *advice, const struct run *run, struct row *row)
{
    const struct goal *goal = &advice->trials.goal;
    const struct scenario *scenario = &advice->scenario;
    struct trial_variant worst = row->fix.variant;
    struct scenario changed = {0};
    const char *name = NULL;
    uint32_t aims = 0;
    bool moves_roles = row->fix.changes_layout && apply_variant(&worst, scenario, &changed);
    for (uint32_t item = 0; moves_roles && item < timeline_count(scenario); item++) {
        uint32_t old = is_cause(advice, &scenario->items[item]) ? movable_target(run, item) : 0;
        for (uint32_t id = 1; old && id <= changed.node_count && aims < AIMS_MAX; id++) {
            struct trial_variant aimed = {0};
            if (!are_equivalent(scenario, old, &changed, id))
                continue;
            variant_append_changes(&aimed, &row->fix.variant);
            variant_add_override(&aimed, "timeline[%u].node=\"%s\"", item, changed.nodes[id].name);
            trials_run(&advice->trials, &aimed, 1);
            aims++;
            /* Unless it is aimed at a broker, a fault on a follower must not hit the leader. */
            uint64_t other_role =
                aimed.scores->seen.on_leader & ~advice->before->scores->seen.on_leader;
            if (aimed.scores->decided && !dodged_faults(row->fix.variant.scores, aimed.scores) &&
                (raft_set_has(&scenario->brokers, old) || !(other_role & entry_bit(item))) &&
                4 * amount_of(goal, worst.scores, FIGURE_MEASURE) <
                    3 * amount_of(goal, aimed.scores, FIGURE_MEASURE)) {
                worst = aimed;
                name = str("%s", changed.nodes[id].name);
            }
        }
    }
    scenario_close(&changed);
    if (!name)
        return false;
    row->fix.variant = worst;
    trials_run(&advice->trials, &row->fix.variant, advice->before->tried);
    row->text = str("%s, with a fault moved to %s, where it is worst", row->text, name);
    return true;
}
