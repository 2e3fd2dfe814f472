#include "sim/analysis/explain/words.h"

#include <string.h>

#include "sim/observe/judge/promise.h"
#include "sim/show/ending.h"
#include "sim/show/terminal/page.h"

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

/* Lists the nodes' names, as in "n1, n2 and n3". For many nodes, gives only their number. */
void names_text(const struct explain *explain, const struct raft_set *set, struct text *text)
{
    enum { NAMED_MAX = 6 };
    uint32_t count = raft_set_count(set), at = 0;
    if (count > NAMED_MAX) {
        text_add(text, "%u nodes", count);
        return;
    }
    for (uint32_t id = raft_set_next(set, 0); id; id = raft_set_next(set, id), at++)
        text_add(text, "%s%s",
                 at == 0           ? ""
                 : at + 1 == count ? " and "
                                   : ", ",
                 name_of(explain, id));
}

void scenario_line_text(const struct explain *explain, uint32_t item, struct text *text)
{
    if (!item)
        return;
    const struct place *place = &explain->page.scenario->items[item - 1].place;
    if (place->line)
        text_add(text, " (line %u)", place->line);
    else
        text_add(text, " (%s)", place->path);
}

struct short_text format_count_of_others(uint64_t count, const char *noun)
{
    struct short_text result;
    snprintf(result.text, sizeof result.text, "%.18s other %.12s%s", short_count(count).text, noun,
             count == 1 ? "" : "s");
    return result;
}

void drop_trailing_char(struct text *text, char last)
{
    if (text->count && text->data[text->count - 1] == last)
        text->data[--text->count] = '\0';
}

/* ---- faults ---- */

struct fault_name {
    uint64_t effects;
    const char *article, *noun;
    const char *before_nodes; /* NULL: the fault is on links */
};

/* Names a fault by its effects. The first matching entry of the table wins; an entry matches if the
 * fault has all its effects. */
static struct fault_name fault_name_of(const struct deed *deed)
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
    if (deed->side_count)
        return (struct fault_name){
            0, "a ", deed->both ? "network partition" : "one-way network partition", NULL};
    if (process_ending_of_fault(deed) == ENDING_POWER)
        return (struct fault_name){0, "a ", "power loss", "on"};
    for (size_t i = 0; i < countof(names); i++)
        if ((deed->action->effects & names[i].effects) == names[i].effects)
            return names[i];
    return (struct fault_name){0, "a ", deed->action->name, "on"};
}

const char *fault_noun(const struct deed *deed)
{
    return fault_name_of(deed).noun;
}

static bool is_all_nodes(const struct explain *explain, const struct raft_set *nodes)
{
    return raft_set_count(nodes) > 1 && raft_set_count(nodes) == explain->page.scenario->node_count;
}

static void nodes_text(const struct explain *explain, const char *before,
                       const struct raft_set *nodes, struct text *text)
{
    text_add(text, " %s ", before);
    if (is_all_nodes(explain, nodes))
        text_add(text, "all nodes");
    else
        names_text(explain, nodes, text);
}

static void partition_groups_text(const struct explain *explain, const struct deed *deed,
                                  struct text *text)
{
    const struct raft_set *sides = deed->sides;
    if (deed->side_count != 2) {
        text_add(text, " into %s", short_counted(deed->side_count, "group").text);
        return;
    }
    if (!deed->both) {
        nodes_text(explain, "from", &sides[0], text);
        nodes_text(explain, "to", &sides[1], text);
        return;
    }
    uint32_t first = raft_set_count(&sides[0]), second = raft_set_count(&sides[1]);
    bool swaps = second < first;
    nodes_text(explain, "that cut off", &sides[swaps], text);
    if (first + second < explain->page.scenario->node_count)
        nodes_text(explain, "from", &sides[!swaps], text);
}

const char *dial_failure_phrase(const struct deed *deed)
{
    static const struct {
        const char *by, *words;
    } obstacles[] = {{"firewall", "a firewall dropped the packets"},
                     {"port", "the port refused the connection"},
                     {"name", "the name did not resolve"},
                     {"certificate", "the certificate was rejected"},
                     {"cluster-id", "the cluster id was rejected"},
                     {"version", "the protocol version was rejected"}};
    if (action_does(deed->action, EFFECT(CHANGES_ADDRESS)))
        return "the old address was still being used";
    if (!dial_obstacle(deed))
        return "new connections failed";
    for (size_t i = 0; i < countof(obstacles); i++)
        if (strcmp(obstacles[i].by, dial_obstacle(deed)) == 0)
            return obstacles[i].words;
    return dial_obstacle(deed);
}

void fault_phrase_text(const struct explain *explain, const struct deed *deed, struct text *text)
{
    const struct scenario *scenario = explain->page.scenario;
    const struct fault_name name = fault_name_of(deed);
    text_add(text, "the %s", name.noun);
    if (deed->side_count) {
        partition_groups_text(explain, deed, text);
    } else if (raft_set_count(&deed->hit)) {
        nodes_text(explain, name.before_nodes ? name.before_nodes : "to and from", &deed->hit,
                   text);
    } else if (name.before_nodes && deed->partition_count) {
        uint32_t first = deed->partitions[0];
        text_add(text, " %s %s", name.before_nodes,
                 deed->partition_count == 1
                     ? partition_name(scenario, first).text
                     : scenario->topic_names[scenario->layout.topic_of[first]]);
    } else if (is_all_nodes(explain, &deed->from) && is_all_nodes(explain, &deed->to)) {
        text_add(text, " between all nodes");
    } else if (raft_set_count(&deed->from)) {
        bool is_pair = deed->both && raft_set_count(&deed->from) + raft_set_count(&deed->to) == 2;
        nodes_text(explain, is_pair ? "between" : "from", &deed->from, text);
        nodes_text(explain, is_pair ? "and" : "to", &deed->to, text);
        text_add(text, "%s", deed->both && !is_pair ? " in both directions" : "");
    }
    if (is_brief(explain) && action_does(deed->action, EFFECT(BLOCKS_DIALS)) && dial_obstacle(deed))
        text_add(text, " because %s", dial_failure_phrase(deed));
    scenario_line_text(explain, deed->item + 1, text);
    if (explain->named)
        map_put(explain->named, deed->began_ns, deed->item + 1, 1);
}

void fault_with_times_text(const struct explain *explain, const struct deed *deed,
                           const struct fault_query *query, struct text *text)
{
    bool lasts = deed_is_lasting(deed);
    fault_phrase_text(explain, deed, text);
    drop_trailing_char(text, ')');
    text_add(text, ", %s %s", lasts ? "from" : "at", short_at(deed->began_ns).text);
    uint64_t end_ns = lasts ? fault_end_for_ns(explain->cluster, deed, query) : NS_MAX;
    if (end_ns < NS_MAX)
        text_add(text, " to %s", short_at(end_ns).text);
    uint64_t partly_ns = lasts ? fault_partly_healed_ns(explain->cluster, deed) : NS_MAX;
    if (partly_ns < end_ns)
        text_add(text, ", partly healed at %s", short_at(partly_ns).text);
    text_add(text, ")");
}

/* Returns true if the page has already named this fault and should not repeat it. With -v and
 * several faults in the run, always returns false, so that each outage names its own fault. */
bool is_fault_already_named(const struct explain *explain, const struct deed *deed)
{
    return explain->named && (is_brief(explain) || explain->cluster->deed_count == 1) &&
           map_find(explain->named, deed->began_ns, deed->item + 1);
}

void likely_cause_text(const struct explain *explain, const struct deed *deed,
                       const struct fault_query *query, struct text *text)
{
    if (is_fault_already_named(explain, deed))
        return;
    text_add(text, " The likely cause was ");
    if (query)
        fault_with_times_text(explain, deed, query, text);
    else
        fault_phrase_text(explain, deed, text);
    text_add(text, ".");
}

void because_of_fault_text(const struct explain *explain, const struct deed *deed,
                           struct text *text)
{
    if (!deed || (is_brief(explain) && is_fault_already_named(explain, deed)))
        return;
    text_add(text, " because of %s%s", fault_name_of(deed).article, fault_noun(deed));
    scenario_line_text(explain, deed->item + 1, text);
}

void cite_fault_line(const struct explain *explain, const struct deed *deed, struct text *text)
{
    drop_trailing_char(text, '.');
    scenario_line_text(explain, deed->item + 1, text);
    text_add(text, ".");
}

/* Returns the fault that was in effect longest in the query's period, or NULL if none lasted
 * `least_ns`. */
const struct deed *longest_fault(const struct explain *explain, struct fault_query query,
                                 uint64_t least_ns)
{
    const struct cluster_state *cluster = explain->cluster;
    const struct deed *found = NULL;
    for (const struct deed *deed = NULL; (deed = fault_next(cluster, &query, deed));) {
        uint64_t begin_ns = max_u64(deed->began_ns, query.during.from_ns);
        uint64_t end_ns = min_u64(fault_end_for_ns(cluster, deed, &query), query.during.to_ns);
        if (end_ns < begin_ns + least_ns)
            continue;
        found = deed;
        least_ns = end_ns - begin_ns;
    }
    return found;
}

bool is_permanently_down(const struct explain *explain, uint32_t node)
{
    const struct fault_query down = {
        .running = true, .node = node, .effects = EFFECT(KEEPS_DOWN) | EFFECT(FAILS_WRITES)};
    for (const struct deed *deed = NULL; (deed = fault_next(explain->cluster, &down, deed));)
        if (fault_end_ns(deed) == NS_MAX)
            return !explain->cluster->nodes[node]->running;
    return false;
}

uint64_t outage_duration_ns(const struct run *run, const struct episode *episode)
{
    bool open = episode->outcome == OUTCOME_OPEN;
    return (open ? run->simulated_ns : episode->end_ns) - episode->begin_ns;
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
