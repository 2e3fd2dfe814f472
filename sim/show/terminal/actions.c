/* Lists the scenario's actions as they happened, with the nodes that each one hit. */
#include "sim/base/hint.h"
#include "sim/observe/judge/promise.h"
#include "sim/show/terminal/page.h"

enum { BRIEF_ROWS_MAX = 6, ROWS_MAX = 40, WORDS_COLUMN = 13 };

static bool has_leader_but_not_all(const struct scenario *scenario, const struct deed *deed,
                                   const struct raft_set *nodes)
{
    return raft_set_has(nodes, deed->leader) && raft_set_count(nodes) < scenario->node_count;
}

/* Returns true if the action sets the leader apart from most or all other nodes. */
static bool names_leader(const struct scenario *scenario, const struct deed *deed)
{
    for (uint32_t i = 0; i < deed->side_count; i++)
        if (raft_set_has(&deed->sides[i], deed->leader))
            return 2 * raft_set_count(&deed->sides[i]) <= scenario->node_count;
    if (raft_set_count(&deed->hit))
        return has_leader_but_not_all(scenario, deed, &deed->hit);
    return has_leader_but_not_all(scenario, deed, &deed->from) ||
           has_leader_but_not_all(scenario, deed, &deed->to);
}

/* Returns the role that the action's node had, or names the leader among several nodes. */
static const char *role_text(const struct page *page, const struct deed *deed)
{
    const struct scenario *scenario = page->scenario;
    const struct targets *aim = scenario->items[deed->item].subject;
    const struct target *only = aim && aim->count == 1 ? &aim->items[0] : NULL;
    const char *leader = scenario->elector ? "the active controller" : "the leader";
    uint32_t count = raft_set_count(&deed->hit);
    if (count == 1 && only && only->kind == TARGET_PARTITION_LEADER)
        return str(" (the leader of %s)", partition_name(scenario, only->partition));
    if (count == 1 && only && target_draws_replica(only->kind))
        return str(" (a follower of %s%s)", partition_name(scenario, only->partition),
                   IF(raft_set_has(&deed->hit, deed->leader), ", and %s", leader));
    if (count == 1 && raft_set_has(&deed->hit, deed->leader))
        return str(" (%s)", leader);
    if (count == 1 && only && only->kind == TARGET_FOLLOWER)
        return scenario->elector ? " (a follower of the active controller)" : " (a follower)";
    return IF(names_leader(scenario, deed), " (%s is %s)", scenario->nodes[deed->leader].name,
              leader);
}

static void add_row(const struct page *page, const struct deed *deed)
{
    bool idle = action_changed(page->report->run->cluster, deed) == CHANGED_NOTHING;
    const char *words = JOIN("", deed_text(page, deed), role_text(page, deed),
                             IF(deed_is_lasting(deed), ", %s", deed_end_text(page, deed)),
                             IF(idle, "; changed nothing"));
    DOC_SAY(page->doc, words, .indent = WORDS_COLUMN,
            .label = str("%*s", WORDS_COLUMN - 2, short_whole_ms(deed->began_ns).text));
}

void page_actions(const struct page *page)
{
    const struct cluster_state *cluster = page->report->run->cluster;
    uint32_t most = page->report->brief ? BRIEF_ROWS_MAX : ROWS_MAX;
    uint32_t shown = cluster->deed_count > most + 1 ? most : cluster->deed_count;
    if (!shown)
        return;
    DOC_SECTION(page->doc, "ACTIONS");
    for (uint32_t i = 0; i < shown; i++)
        add_row(page, &cluster->deeds[i]);
    if (shown < cluster->deed_count)
        doc_print(page->doc, "%*s.. %s more%s\n", WORDS_COLUMN, "",
                  str_count(cluster->deed_count - shown),
                  TERMINAL_HINT("; --format json lists all"));
}
