/* Lists the scenario's actions as they happened, with the nodes that each one hit. */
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

/* Adds the role that the action's node had, or names the leader among several nodes. */
static void add_role(const struct page *page, const struct deed *deed, struct text *text)
{
    const struct scenario *scenario = page->scenario;
    const struct targets *aim = scenario->items[deed->item].subject;
    const struct target *only = aim && aim->count == 1 ? &aim->items[0] : NULL;
    const char *leader = scenario->elector ? "the active controller" : "the leader";
    uint32_t count = raft_set_count(&deed->hit);
    if (count == 1 && only && only->kind == TARGET_PARTITION_LEADER)
        text_add(text, " (the leader of %s)", partition_name(scenario, only->partition).text);
    else if (count == 1 && raft_set_has(&deed->hit, deed->leader))
        text_add(text, " (%s)", leader);
    else if (count == 1 && only && only->kind == TARGET_FOLLOWER)
        text_add(text, " (a follower)");
    else if (names_leader(scenario, deed))
        text_add(text, " (%s is %s)", page_node(page, deed->leader).text, leader);
}

static void add_row(const struct page *page, const struct deed *deed)
{
    const struct cluster_state *cluster = page->report->run->cluster;
    struct text label = {0};
    text_add(&label, "%*s", WORDS_COLUMN - 2, short_whole_ms(deed->began_ns).text);
    struct text *text = doc_paragraph(page->doc, text_of(&label), WORDS_COLUMN);
    text_close(&label);
    text_add(text, "%s", deed_text(page, deed));
    add_role(page, deed, text);
    if (deed_is_lasting(deed)) {
        text_add(text, ", ");
        deed_end_text(page, deed, text);
    }
    if (action_changed(cluster, deed) == CHANGED_NOTHING)
        text_add(text, "; changed nothing");
}

void page_actions(const struct page *page)
{
    const struct cluster_state *cluster = page->report->run->cluster;
    uint32_t most = page->report->brief ? BRIEF_ROWS_MAX : ROWS_MAX;
    uint32_t shown = cluster->deed_count > most + 1 ? most : cluster->deed_count;
    if (!shown)
        return;
    doc_heading(page->doc, "ACTIONS");
    doc_print(page->doc, "\n");
    for (uint32_t i = 0; i < shown; i++)
        add_row(page, &cluster->deeds[i]);
    if (shown < cluster->deed_count)
        doc_print(page->doc, "%*s.. %s more%s\n", WORDS_COLUMN, "",
                  short_count(cluster->deed_count - shown).text,
                  page->doc->format == DOC_TEXT ? "; --format json lists all" : "");
}
