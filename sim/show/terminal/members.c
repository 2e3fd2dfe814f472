#include "raft/membership.h"
#include "sim/cluster/faults.h"
#include "sim/show/terminal/page.h"

enum { ROWS_MAX = 8, AT_COLUMN = 8 };

/* What one change was for one node, or NULL. */
static const char *fate_of(const struct raft_members *before, const struct members_change *change,
                           uint32_t id)
{
    const struct raft_members *after = &change->members;
    bool was = members_have(before, id), voted = members_vote(before, id);
    if (!members_have(after, id))
        return !was                              ? NULL
               : raft_set_has(&change->dead, id) ? "was removed as dead by the leader's autopilot"
               : raft_set_has(&change->left, id) ? "left the cluster"
                                                 : "was removed by an operator";
    if (members_vote(after, id))
        return voted ? NULL : was ? "became a voter" : "joined as a voter";
    return voted ? "became a non-voter" : was ? NULL : "joined as a non-voter";
}

static void change_row(const struct page *page, const struct raft_members *before,
                       const struct members_change *change)
{
    struct strs fates = {0};
    for (uint32_t id = 1; id <= page->scenario->node_count; id++) {
        const char *fate = fate_of(before, change, id);
        strs_add(&fates, IF(fate, "%s %s", page->scenario->nodes[id].name, fate));
    }
    page_event(page, change->at_ns,
               fates.count ? strs_join(fates, "; ") : "no member was added or removed");
}

/* What was asked for and has not come to be by the end of the run. */
static void open_row(const struct page *page, const struct deed *deed)
{
    const struct cluster_state *cluster = page->report->run->cluster;
    struct raft_set left = cluster->members.voters;
    for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id))
        raft_set_remove(&left, id);
    bool removes_last = !action_does(deed->action, EFFECT(ADDS_MEMBER)) && !raft_set_next(&left, 0);
    const char *fate = removes_last ? "refused because the last voter cannot be removed"
                                    : "not committed by the end of the run";
    page_event(page, deed->began_ns, str("\"%s\" was %s", deed_text(page, deed), fate));
}

void page_members(const struct page *page)
{
    const struct members_change *changes;
    size_t count = strip_members(page->report->strip, &changes);
    if (!count && !scenario_has_action_with_effect(page->scenario, EFFECTS_ON_MEMBERS))
        return;
    DOC_SECTION(page->doc, "MEMBERS", .note = IF(!count, "   no change was committed"));
    for (size_t i = 0; i < count && i < ROWS_MAX; i++)
        change_row(page, i ? &changes[i - 1].members : &page->scenario->members, &changes[i]);
    if (count > ROWS_MAX)
        doc_print(page->doc, "%*s.. %s more\n", AT_COLUMN, "", str_count(count - ROWS_MAX));
    const struct cluster_state *cluster = page->report->run->cluster;
    const struct fault_query open = {.running = true, .effects = EFFECTS_ON_MEMBERS};
    const struct deed *deed = NULL;
    for (uint32_t rows = 0; rows < ROWS_MAX && (deed = fault_next(cluster, &open, deed)); rows++)
        open_row(page, deed);
}
