#include "sim/show/action_notes.h"

#include "sim/cluster/faults.h"
#include "sim/cluster/sets.h"
#include "sim/observe/metrics/items.h"
#include "sim/show/notes.h"

enum { PRINTED_MAX = 3 };

/* Returns true for a target such as "leader", which means another node once the cluster reacts. */
static bool is_role(const struct targets *targets)
{
    enum target_kind kind = targets && targets->count ? targets->items[0].kind : TARGET_ALL;
    return kind != TARGET_NODES && kind != TARGET_ALL && kind != TARGET_SAME_AS &&
           kind != TARGET_EACH;
}

static bool hits_same_node(const struct deed *one, const struct deed *other)
{
    struct raft_set both = one->hit;
    set_intersect(&both, &other->hit);
    return !set_empty(&both);
}

/* Returns true if the repair was probably meant to end this earlier fault, which is still active.
 */
static bool was_meant_for(const struct scenario *scenario, const struct deed *repair,
                          const struct deed *fault)
{
    const struct item *entry = &scenario->items[fault->item];
    if (entry->chaos || entry->for_given || !action_is_lasting_fault(fault->action))
        return false;
    if (repair->no_effect == NO_EFFECT_NO_REPAIR)
        return true;
    const struct targets *aim = scenario->items[repair->item].subject;
    if (action_repairs(repair->action, fault->action))
        return targets_are_named(entry->subject) ? is_role(aim) : is_role(aim) || !repair->repaired;
    return action_restarts(repair->action) && action_does(fault->action, EFFECT(PAUSES)) &&
           hits_same_node(repair, fault);
}

static const struct deed *find_fault_left_behind(const struct cluster_state *cluster,
                                                 const struct deed *repair)
{
    const struct fault_query active = {.running = true};
    if (!repair->action->repairs || cluster->scenario->items[repair->item].chaos)
        return NULL;
    for (const struct deed *fault = repair; (fault = fault_previous(cluster, &active, fault));)
        if (was_meant_for(cluster->scenario, repair, fault))
            return fault;
    return NULL;
}

/* Returns an action that ends the fault: one that is made for it, or else "heal". */
static const struct action *repair_for(const struct action *fault)
{
    const struct action *best = NULL;
    for (size_t i = 0; i < action_count(); i++)
        if (action_repairs(action_at(i), fault) && (!best || action_heals_all(best)))
            best = action_at(i);
    must(best != NULL);
    return best;
}

static void add_advice(const struct cluster_state *cluster, const struct deed *repair,
                       const struct deed *fault, struct text *text)
{
    const struct action *cure = repair_for(fault->action);
    uint32_t node = raft_set_count(&fault->hit) == 1 ? raft_set_next(&fault->hit, 0) : 0;
    if (is_role(cluster->scenario->items[repair->item].subject))
        text_add(text, " It hit %s, because a role means the node that has it at that time.",
                 node_name(cluster, raft_set_next(&repair->hit, 0)));
    text_add(text, " The %s%s%s at %s never ended: give it a \"for\", or use \"%s\"",
             fault->action->name, node ? " of " : "", node ? node_name(cluster, node) : "",
             short_at(fault->began_ns).text, cure->name);
    if (!node || action_heals_all(cure))
        text_add(text, action_does(cure, EFFECT(HEALS)) ? " without \"node\"." : " on its nodes.");
    else if (targets_are_named(cluster->scenario->items[fault->item].subject))
        text_add(text, " on %s.", node_name(cluster, node));
    else
        text_add(text, " on \"same-as:ID\", where ID is the fault's \"id\".");
}

/* Returns true if the action chose a follower on which the same action was already active. */
static bool chose_same_follower(const struct cluster_state *cluster, const struct deed *deed)
{
    const struct targets *aim = cluster->scenario->items[deed->item].subject;
    const struct fault_query earlier = {.during = timespan_at(deed->began_ns),
                                        .node = raft_set_next(&deed->hit, 0),
                                        .effects = deed->action->effects};
    return aim && aim->count == 1 && aim->items[0].kind == TARGET_FOLLOWER &&
           fault_previous(cluster, &earlier, deed);
}

/* Writes the note on the scenario's action at `index`. Returns its name, or NULL if it has none. */
static const char *write_note(const struct run *run, uint32_t index, struct text *text)
{
    const struct action_outcomes *outcomes = measures_state(run->measures, &family_items);
    const struct item *entry = &run->scenario->items[index];
    if (!outcomes->items[index].first || entry->optional)
        return NULL;
    const struct deed *deed = &run->cluster->deeds[outcomes->items[index].first - 1];
    const struct deed *left = find_fault_left_behind(run->cluster, deed);
    enum item_effect effect = judge_item_effect(outcomes, run->cluster, index);
    bool idle = effect == ITEM_NEEDS_NOTE;
    text_clear(text);
    if (effect == ITEM_NOT_TESTED && chose_same_follower(run->cluster, deed)) {
        text_add(text,
                 "\"follower\" in %s chose %s again. To hit two followers, use one action with "
                 "\"node\": [\"follower\", \"follower\"].",
                 entry->place.path, node_name(run->cluster, raft_set_next(&deed->hit, 0)));
        return "same-follower";
    }
    if (!idle && !left)
        return NULL;
    text_add(text, "The %s in %s ", entry->action->name, entry->place.path);
    if (idle)
        text_add(text, "changed nothing%s, because %s.", entry->chaos ? " in this run" : "",
                 no_effect_info(deed->no_effect)->words);
    else
        text_add(text, "left a fault in place.");
    if (left)
        add_advice(run->cluster, deed, left, text);
    return idle ? "changed-nothing" : "fault-left-in-place";
}

void action_notes_print(const struct run *run, struct doc *doc)
{
    struct text text = {0};
    uint32_t count = 0, most = doc->format == DOC_JSON ? UINT32_MAX : PRINTED_MAX;
    for (uint32_t i = 0; i < run->scenario->item_count; i++) {
        if (!write_note(run, i, &text) || count++ >= most)
            continue;
        text_add(doc_paragraph(doc, "", 4), "Note: %s", text_of(&text));
        doc_paint(doc, PAINT_WARN);
    }
    if (count > most)
        text_add(doc_paragraph(doc, "", 4), "--format json has %s on actions.",
                 short_counted(count - most, "more note").text);
    text_close(&text);
}

void action_notes_add_json(cJSON *object, const struct run *run)
{
    struct text text = {0};
    for (uint32_t i = 0; i < run->scenario->item_count; i++) {
        const char *name = write_note(run, i, &text);
        if (name)
            note_add_json(object, name, text_of(&text));
    }
    text_close(&text);
}
