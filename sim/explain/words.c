#include "sim/explain/words.h"

#include <string.h>

#include "sim/observe/judge/promise.h"
#include "sim/scenario/epochs.h"
#include "sim/show/ending.h"
#include "sim/show/terminal/page.h"

/* Returns the node's name, or "nobody" for node 0. */
const char *name_of(const struct explain *explain, uint32_t node)
{
    return node ? explain->page.scenario->nodes[node].name : "nobody";
}

const char *leader_heartbeat_noun(const struct explain *explain)
{
    return scenario_is_kraft(explain->page.scenario) ? "fetch replies" : "heartbeats";
}

const char *timeout_name(const struct campaign_start *start)
{
    return start->fetch_timeout ? "fetch timeout" : "election timeout";
}

const char *names_text(const struct explain *explain, const struct raft_set *set)
{
    enum { NAMED_MAX = 6 };
    struct strs names = {0};
    if (raft_set_count(set) > NAMED_MAX)
        return str("%u nodes", raft_set_count(set));
    for (uint32_t id = 0; (id = raft_set_next(set, id));)
        strs_add(&names, name_of(explain, id));
    return strs_and(names);
}

const char *entry_place(const struct explain *explain, uint32_t entry_index)
{
    const struct place *place = &explain->page.scenario->items[entry_index].place;
    return place->line ? str("line %u", place->line) : place->path;
}

const char *scenario_line_text(const struct explain *explain, const struct deed *fault)
{
    return IF(fault, " (%s)", entry_place(explain, fault->item));
}

const char *format_count_of_others(uint64_t count, const char *noun)
{
    return str_counted(count, str("other %s", noun));
}

const char *partition_name_of(const struct explain *explain, uint32_t partition)
{
    return partition_name(explain->page.scenario, partition);
}

const char *translated(const struct explain *explain, const char *format, ...)
{
    struct text text = {0};
    va_list arguments;
    va_start(arguments, format);
    text_add_list(&text, translated_phrase(explain, format), arguments);
    va_end(arguments);
    return str_take(&text);
}

const char *translated_phrase(const struct explain *explain, const char *phrase)
{
    return str("%s", translate_raft_terms(explain->page.scenario, phrase).text);
}

/* ---- faults ---- */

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
    if (how_fault_ends_process(fault) == ENDING_POWER)
        return (struct fault_name){0, "a ", "power loss", "on"};
    for (size_t i = 0; i < countof(names); i++)
        if ((fault->action->effects & names[i].effects) == names[i].effects)
            return names[i];
    return (struct fault_name){0, "a ", fault->action->name, "on"};
}

const char *fault_noun(const struct deed *fault)
{
    return fault_name_of(fault).noun;
}

/* Returns true if the set holds every node of the cluster, and there are at least two. */
static bool is_all_nodes(const struct explain *explain, const struct raft_set *nodes)
{
    return raft_set_count(nodes) > 1 && raft_set_count(nodes) == explain->page.scenario->node_count;
}

/* Returns the nodes' names, or "all nodes". */
static const char *names_or_all(const struct explain *explain, const struct raft_set *nodes)
{
    return is_all_nodes(explain, nodes) ? "all nodes" : names_text(explain, nodes);
}

/* Returns the groups of nodes that a network partition separates, as in "that cut off n1". */
static const char *network_partition_groups_text(const struct explain *explain,
                                                 const struct deed *fault)
{
    const struct raft_set *sides = fault->sides;
    if (fault->side_count != 2)
        return str("into %s", str_counted(fault->side_count, "group"));
    if (!fault->both)
        return str("from %s to %s", names_or_all(explain, &sides[0]),
                   names_or_all(explain, &sides[1]));
    uint32_t first = raft_set_count(&sides[0]), second = raft_set_count(&sides[1]);
    bool swaps = second < first;
    return str("that cut off %s%s", names_or_all(explain, &sides[swaps]),
               IF(first + second < explain->page.scenario->node_count, " from %s",
                  names_or_all(explain, &sides[!swaps])));
}

const char *dial_failure_phrase(const struct deed *fault)
{
    static const struct {
        const char *by, *words;
    } obstacles[] = {{"firewall", "a firewall dropped the packets"},
                     {"port", "the port refused the connection"},
                     {"name", "the name did not resolve"},
                     {"certificate", "the certificate was rejected"},
                     {"cluster-id", "the cluster id was rejected"},
                     {"version", "the protocol version was rejected"}};
    if (action_does(fault->action, EFFECT(CHANGES_ADDRESS)))
        return "the old address was still being used";
    if (!dial_obstacle(fault))
        return "new connections failed";
    for (size_t i = 0; i < countof(obstacles); i++)
        if (strcmp(obstacles[i].by, dial_obstacle(fault)) == 0)
            return obstacles[i].words;
    return dial_obstacle(fault);
}

/* Returns what the fault hit, as in "of n1" or "between n1 and n2". */
static const char *fault_targets_text(const struct explain *explain, const struct deed *fault)
{
    const struct scenario *scenario = explain->page.scenario;
    const struct fault_name name = fault_name_of(fault);
    if (fault->side_count)
        return network_partition_groups_text(explain, fault);
    if (raft_set_count(&fault->hit))
        return str("%s %s", name.before_nodes ? name.before_nodes : "to and from",
                   names_or_all(explain, &fault->hit));
    if (name.before_nodes && fault->partition_count) {
        uint32_t first = fault->partitions[0];
        return str("%s %s", name.before_nodes,
                   fault->partition_count == 1
                       ? partition_name_of(explain, first)
                       : scenario->topic_names[scenario->layout.topic_of[first]]);
    }
    if (is_all_nodes(explain, &fault->from) && is_all_nodes(explain, &fault->to))
        return "between all nodes";
    const char *from = names_or_all(explain, &fault->from), *to = names_or_all(explain, &fault->to);
    if (!*from)
        return "";
    if (fault->both && raft_set_count(&fault->from) + raft_set_count(&fault->to) == 2)
        return str("between %s and %s", from, to);
    return str("from %s to %s%s", from, to, IF(fault->both, " in both directions"));
}

const char *fault_with_note_text(const struct explain *explain, const struct deed *fault,
                                 const char *note)
{
    bool names_obstacle = is_brief(explain) && action_does(fault->action, EFFECT(BLOCKS_DIALS)) &&
                          dial_obstacle(fault);
    if (explain->named)
        map_put(explain->named, fault->began_ns, fault->item + 1, 1);
    return JOIN(" ", "the", fault_noun(fault), fault_targets_text(explain, fault),
                IF(names_obstacle, "because %s", dial_failure_phrase(fault)),
                str("(%s%s)", entry_place(explain, fault->item), note));
}

const char *fault_phrase_text(const struct explain *explain, const struct deed *fault)
{
    return fault_with_note_text(explain, fault, "");
}

const char *fault_with_times_text(const struct explain *explain, const struct deed *fault,
                                  const struct fault_query *query)
{
    bool lasts = deed_is_lasting(fault);
    uint64_t end_ns = lasts ? fault_end_for_ns(explain->cluster, fault, query) : NS_MAX;
    uint64_t partly_ns = lasts ? fault_partly_healed_ns(explain->cluster, fault) : NS_MAX;
    const char *times = str(", %s %s%s%s", lasts ? "from" : "at", str_at(fault->began_ns),
                            IF(end_ns < NS_MAX, " to %s", str_at(end_ns)),
                            IF(partly_ns < end_ns, ", partly healed at %s", str_at(partly_ns)));
    return fault_with_note_text(explain, fault, times);
}

const struct deed *fault_causing_outage(const struct explain *explain, const struct episode *outage)
{
    return outage->fault ? &explain->cluster->deeds[outage->fault - 1] : NULL;
}

bool is_fault_already_named(const struct explain *explain, const struct deed *fault)
{
    return explain->named && map_find(explain->named, fault->began_ns, fault->item + 1);
}

const char *because_of_fault_text(const struct explain *explain, const struct deed *fault)
{
    if (!fault || (is_brief(explain) && is_fault_already_named(explain, fault)))
        return "";
    return str(" because of %s%s%s", fault_name_of(fault).article, fault_noun(fault),
               scenario_line_text(explain, fault));
}

bool is_permanently_down(const struct explain *explain, uint32_t node)
{
    const struct fault_query down = {
        .running = true, .node = node, .effects = EFFECT(KEEPS_DOWN) | EFFECT(FAILS_WRITES)};
    for (const struct deed *fault = NULL; (fault = fault_next(explain->cluster, &down, fault));)
        if (fault_end_ns(fault) == NS_MAX)
            return !explain->cluster->nodes[node]->running;
    return false;
}

uint64_t outage_duration_ns(const struct run *run, const struct episode *outage)
{
    bool open = outage->outcome == OUTCOME_OPEN;
    return (open ? run->simulated_ns : outage->end_ns) - outage->begin_ns;
}

/* Creates the context for explaining the report's run. */
struct explain explain_of(const struct report *report, const struct watch *watch,
                          const struct explain_options *options)
{
    struct explain explain = {
        .run = report->run, .cluster = report->run->cluster, .watch = watch, .options = options};
    explain.page = (struct page){
        .report = report, .scenario = report->run->scenario, .name_width = PAGE_NAME_WIDTH_MAX};
    return explain;
}

void reload_outages_and_campaigns(struct explain *explain)
{
    struct page *page = &explain->page;
    page->episode_count = measures_episodes(page->report->run->measures, &page->episodes);
    page->campaign_count = measures_campaigns(page->report->run->measures, &page->campaigns);
}
