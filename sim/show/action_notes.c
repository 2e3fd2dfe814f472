#include "sim/show/action_notes.h"

#include "sim/cluster/faults.h"
#include "sim/cluster/sets.h"
#include "sim/observe/harms/fault_name.h"
#include "sim/observe/metrics/items.h"
#include "sim/show/notes.h"

enum { PRINTED_MAX = 3 };

/* Returns true for a target such as "leader", which means another node once the cluster reacts. */
static bool is_role(const struct targets *targets)
{
    enum target_kind kind = targets && targets->count ? targets->items[0].kind : TARGET_ALL;
    return kind != TARGET_NODES && kind != TARGET_ALL && kind != TARGET_SAME_AS &&
           !target_takes_turns(kind);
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

static const char *where_to_repair(const struct cluster_state *cluster, const struct deed *fault,
                                   const struct action *cure, uint32_t node)
{
    if (!node || action_heals_all(cure))
        return action_does(cure, EFFECT(HEALS)) ? "without \"node\"" : "on its nodes";
    if (targets_are_named(cluster->scenario->items[fault->item].subject))
        return str("on %s", node_name(cluster, node));
    return "on \"same-as:ID\", where ID is the fault's \"id\"";
}

static const char *advice(const struct cluster_state *cluster, const struct deed *repair,
                          const struct deed *fault)
{
    const struct action *cure = repair_for(fault->action);
    uint32_t node = raft_set_count(&fault->hit) == 1 ? raft_set_next(&fault->hit, 0) : 0;
    return SENTENCES(IF(is_role(cluster->scenario->items[repair->item].subject),
                        "It hit %s, because a role means the node that has it at that time.",
                        node_name(cluster, raft_set_next(&repair->hit, 0))),
                     str("The %s%s at %s never ended: give it a \"for\", or use \"%s\" %s.",
                         fault->action->name, IF(node, " of %s", node_name(cluster, node)),
                         str_at(fault->began_ns), cure->name,
                         where_to_repair(cluster, fault, cure, node)));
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

/* The text is empty if there is nothing to note. */
struct action_note {
    const char *name, *text;
};

/* Returns the note on the scenario's action at `index`. */
static struct action_note note_on(const struct run *run, uint32_t index)
{
    const struct action_outcomes *outcomes = measures_state(run->measures, &family_items);
    const struct item *entry = &run->scenario->items[index];
    if (!outcomes->items[index].first || entry->optional)
        return (struct action_note){"", ""};
    const struct deed *deed = &run->cluster->deeds[outcomes->items[index].first - 1];
    const struct deed *left = find_fault_left_behind(run->cluster, deed);
    enum item_effect effect = judge_item_effect(outcomes, run->cluster, index);
    const char *path = entry_path(entry);
    const char *action = entry->chaos
                             ? str("random %s", entry->action->name)
                             : str("%s at %s", entry->action->name, str_span(deed->began_ns));
    const char *remedy = IF(left, " %s", advice(run->cluster, deed, left));
    if (effect == ITEM_NOT_TESTED && chose_same_follower(run->cluster, deed))
        return (struct action_note){
            "same-follower", str("\"follower\" in %s chose %s again. To hit two followers, use one "
                                 "action with \"node\": [\"follower\", \"follower\"].",
                                 path, node_name(run->cluster, raft_set_next(&deed->hit, 0)))};
    if (effect == ITEM_NEEDS_NOTE)
        return (struct action_note){"changed-nothing",
                                    str("The %s changed nothing%s, because %s.%s", action,
                                        IF(entry->chaos, " in this run"),
                                        no_effect_info(deed->no_effect)->words, remedy)};
    return (struct action_note){"fault-left-in-place",
                                IF(left, "The %s left a fault in place.%s", action, remedy)};
}

void action_notes_print(const struct run *run, struct doc *doc)
{
    uint32_t count = 0, most = doc->format == DOC_JSON ? UINT32_MAX : PRINTED_MAX;
    for (uint32_t i = 0; i < run->scenario->item_count; i++) {
        const char *text = note_on(run, i).text;
        if (*text && count++ < most)
            DOC_SAY(doc, str("Note: %s", text), .indent = 4, .paint = PAINT_WARN);
    }
    if (count > most)
        DOC_SAY(doc,
                str("--format json has %s on actions.", str_counted(count - most, "more note")),
                .indent = 4);
}

void action_notes_add_json(cJSON *object, const struct run *run)
{
    for (uint32_t i = 0; i < run->scenario->item_count; i++) {
        struct action_note note = note_on(run, i);
        note_add_json(object, note.name, note.text);
    }
}
