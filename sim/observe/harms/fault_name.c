#include "sim/observe/harms/fault_name.h"

#include <string.h>

#include "sim/base/paths.h"
#include "sim/observe/judge/promise.h"

const char *node_names_text(const struct scenario *scenario, const struct raft_set *set)
{
    enum { NAMED_MAX = 6 };
    struct strs names = {0};
    if (raft_set_count(set) > NAMED_MAX)
        return str("%u nodes", raft_set_count(set));
    for (uint32_t id = 0; (id = raft_set_next(set, id));)
        strs_add(&names, scenario->nodes[id].name);
    return strs_and(names);
}

bool action_cuts_power(const struct action *action, const void *params)
{
    const struct field *power = field_find(action->fields, "power");
    return action_crashes(action) && power && *((const bool *)params + power->offset);
}

struct fault_name {
    uint64_t effects;
    const char *article, *noun;
    /* the preposition before the names of the affected nodes, such as "on"; NULL for a fault on
     * links */
    const char *before_nodes;
};

/* Returns the words that name a fault, such as "a crash". Except for network partitions and power
 * losses, uses the first table entry for which the fault has every listed effect. */
static struct fault_name fault_name_of(const struct deed *fault)
{
    static const struct fault_name names[] = {
        {EFFECT(ERASES_DISK) | EFFECT(KEEPS_DOWN), "a ", "machine failure with disk loss", "on"},
        {EFFECT(ERASES_DISK), "a ", "disk wipe", "on"},
        {EFFECT(CHANGES_ADDRESS), "an ", "address change", "of"},
        {EFFECT(SHUTS_DOWN), "a ", "shutdown", "of"},
        {EFFECT(KEEPS_DOWN), "a ", "crash", "of"},
        {EFFECT(KILLS), "a ", "restart", "of"},
        {EFFECT(PAUSES), "a ", "process pause", "on"},
        {EFFECT(SLOWS_STEPS), "", "slow processing", "on"},
        {EFFECT(STALLS_APPLY), "a ", "state machine stall", "on"},
        {EFFECT(HANGS_WRITES), "a ", "disk stall", "on"},
        {EFFECT(SLOWS_WRITES), "a ", "disk slowdown", "on"},
        {EFFECT(FAILS_WRITES), "a ", "full disk", "on"},
        {EFFECT(DAMAGES_PENDING), "", "damage to unsynced writes", "on"},
        {EFFECT(FAKES_DURABILITY), "an ", "unreliable fsync", "on"},
        {EFFECT(PARTITIONS), "", "network isolation", "of"},
        {EFFECT(CUTS_LINKS), "a ", "link failure", NULL},
        {EFFECT(FLAPS_LINKS), "an ", "intermittent link failure", "on"},
        {EFFECT(LOSES_PACKETS), "", "packet loss", NULL},
        {EFFECT(DROPS_MESSAGES), "", "message loss", NULL},
        {EFFECT(DELAYS), "", "added latency", NULL},
        {EFFECT(REORDERS), "", "message reordering", NULL},
        {EFFECT(HOLDS_MESSAGES), "", "stalled traffic", NULL},
        {EFFECT(DUPLICATES), "", "message duplication", NULL},
        {EFFECT(BLOCKS_DIALS), "a ", "failure of new connections", NULL},
        {EFFECT(RESETS), "a ", "connection reset", NULL},
        {EFFECT(CHANGES_CLOCK), "", "clock skew", "on"},
        {EFFECT(FORCES_CAMPAIGN), "a ", "forced campaign", "by"},
        {EFFECT(SETS_TIMEOUT), "a ", "timeout override", "on"},
        {EFFECT(PROPOSES), "a ", "proposal", "to"},
        {EFFECT(TRANSFERS), "a ", "leadership transfer", "to"},
        {EFFECT(ADDS_MEMBER) | EFFECT(REMOVES_MEMBER), "a ", "replacement", "of"},
        {EFFECT(ADDS_MEMBER), "a ", "membership change", "for"},
        {EFFECT(REMOVES_MEMBER), "a ", "removal", "of"},
        {EFFECT(HEALS), "a ", "repair", "of"},
        {EFFECT(SILENCES_BROKER), "a ", "loss of broker heartbeats", "from"},
        {EFFECT(STOPS_PRODUCERS), "a ", "pause in writes", "to"},
        {EFFECT(ELECTS), "a ", "manual election", "for"},
        {EFFECT(REASSIGNS), "a ", "reassignment", "of"},
    };
    if (fault->side_count)
        return (struct fault_name){
            0, "a ", fault->both ? "network partition" : "one-way network partition", NULL};
    if (action_cuts_power(fault->action, fault->params))
        return (struct fault_name){0, "a ", "power loss", "on"};
    for (size_t i = 0; i < countof(names); i++)
        if ((fault->action->effects & names[i].effects) == names[i].effects)
            return names[i];
    return (struct fault_name){0, "a ", fault->action->name, "on"};
}

const char *fault_article(const struct deed *fault)
{
    return fault_name_of(fault).article;
}

const char *fault_noun(const struct deed *fault)
{
    return fault_name_of(fault).noun;
}

const char *only_fault_noun(const struct scenario *scenario)
{
    const struct item *only = NULL;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *item = &scenario->items[i];
        if (action_does(item->action, EFFECT(HEALS) | EFFECT(PROPOSES)))
            continue;
        if (only || item->chaos)
            return NULL;
        only = item;
    }
    if (!only)
        return NULL;
    const struct sides *sides = item_param(only, "sides", FIELD_SIDES);
    return fault_noun(&(struct deed){.action = only->action,
                                     .params = only->params,
                                     .side_count = sides ? sides->count : 0,
                                     .both = true});
}

/* Returns true if the set holds every node of the cluster, and there are at least two. */
static bool is_all_nodes(const struct scenario *scenario, const struct raft_set *nodes)
{
    return raft_set_count(nodes) > 1 && raft_set_count(nodes) == scenario->node_count;
}

/* Returns the nodes' names, or "all nodes". */
static const char *names_or_all(const struct scenario *scenario, const struct raft_set *nodes)
{
    return is_all_nodes(scenario, nodes) ? "all nodes" : node_names_text(scenario, nodes);
}

/* Returns the groups of nodes that a network partition separates, as in "that cut off n1". */
static const char *network_partition_groups_text(const struct scenario *scenario,
                                                 const struct deed *fault)
{
    const struct raft_set *sides = fault->sides;
    if (fault->side_count != 2)
        return str("into %s", str_counted(fault->side_count, "group"));
    if (!fault->both)
        return str("from %s to %s", names_or_all(scenario, &sides[0]),
                   names_or_all(scenario, &sides[1]));
    uint32_t first = raft_set_count(&sides[0]), second = raft_set_count(&sides[1]);
    bool swaps = second < first;
    return str("that cut off %s%s", names_or_all(scenario, &sides[swaps]),
               IF(first + second < scenario->node_count, " from %s",
                  names_or_all(scenario, &sides[!swaps])));
}

const char *fault_targets_text(const struct scenario *scenario, const struct deed *fault)
{
    const struct fault_name name = fault_name_of(fault);
    if (fault->side_count)
        return network_partition_groups_text(scenario, fault);
    if (raft_set_count(&fault->hit))
        return str("%s %s", name.before_nodes ? name.before_nodes : "to and from",
                   names_or_all(scenario, &fault->hit));
    if (name.before_nodes && fault->partition_count) {
        uint32_t first = fault->partitions[0];
        return str("%s %s", name.before_nodes,
                   fault->partition_count == 1
                       ? partition_name(scenario, first)
                       : scenario->topic_names[scenario->layout.topic_of[first]]);
    }
    if (is_all_nodes(scenario, &fault->from) && is_all_nodes(scenario, &fault->to))
        return "between all nodes";
    const char *from = names_or_all(scenario, &fault->from),
               *to = names_or_all(scenario, &fault->to);
    if (!*from)
        return "";
    if (fault->both && raft_set_count(&fault->from) + raft_set_count(&fault->to) == 2)
        return str("between %s and %s", from, to);
    return str("from %s to %s%s", from, to, IF(fault->both, " in both directions"));
}

const char *entry_path(const struct item *entry)
{
    const char *path = entry->place.path;
    return starts_with(path, "$.") ? path + strlen("$.") : path;
}
