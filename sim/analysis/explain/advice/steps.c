/* Proposes fixes that change an operator's procedure, and names the real system's commands for
 * them. */
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/explain/advice/fix.h"
#include "sim/base/quantity.h"
#include "sim/scenario/system_settings.h"
#include "sim/scenario/system_tools.h"
#include "sim/show/ending.h"

#define EFFECTS_OF_STEPS                                                                           \
    (EFFECT(SHUTS_DOWN) | EFFECTS_ON_MEMBERS | EFFECT(TRANSFERS) | EFFECT(REASSIGNS))

static const struct item *item_of(const struct fixes *fixes, const struct deed *deed)
{
    return &fixes->scenario->items[deed->item];
}

static struct short_text path_of(const struct fixes *fixes, const struct deed *deed)
{
    return item_path(fixes->scenario, item_of(fixes, deed));
}

/* Returns the next timeline deed with one of these effects (0 for any), skipping chaos and setup
 * actions. */
static const struct deed *next_deed(const struct fixes *fixes, uint64_t effects,
                                    const struct deed *deed)
{
    do
        deed = fault_next(fixes->run->cluster, &(struct fault_query){.effects = effects}, deed);
    while (deed && (item_of(fixes, deed)->chaos || is_setup_item(item_of(fixes, deed))));
    return deed;
}

static bool is_permanent_stop(const struct deed *deed)
{
    return action_does(deed->action, EFFECT(KEEPS_DOWN)) && fault_end_ns(deed) == NS_MAX;
}

static struct system_commands commands_of(const struct fixes *fixes)
{
    return system_commands(system_of(fixes->scenario));
}

static void set_command(struct fix *fix, const char *command)
{
    fix_format(fix, own, "%s", command ? command : "");
}

/* ---- new items ---- */

/* Appends a timeline item at `at_ns`. `more` holds its other keys as JSON text. */
static void append_item(const struct fixes *fixes, struct fix *fix, uint64_t at_ns,
                        const char *more)
{
    uint32_t position = timeline_count(fixes->scenario);
    for (size_t i = 0; i < fix->variant.count; i++)
        position += strstr(fix->variant.sets[i], "]={") != NULL;
    fix_set(fix, "timeline[%u]={\"at\": \"%s\", %s}", position,
            duration_write(round_up(at_ns, 4)).text, more);
}

static void append_action(const struct fixes *fixes, struct fix *fix, uint64_t at_ns,
                          const char *action, uint32_t node)
{
    struct text more = {0};
    text_add(&more, "\"do\": \"%s\", \"node\": \"%s\"", action, fixes->scenario->nodes[node].name);
    append_item(fixes, fix, at_ns, text_of(&more));
    text_close(&more);
}

/* Makes the deed's item name the nodes that it hit. A related new item names a node, so both must
 * hit the same node on every seed. */
static void pin_targets(const struct fixes *fixes, struct fix *fix, const struct deed *deed)
{
    const struct targets *targets = item_of(fixes, deed)->subject;
    struct text path = {0};
    text_add(&path, "%s.node", path_of(fixes, deed).text);
    if (raft_set_count(&deed->hit) && targets && targets->count &&
        targets->items[0].kind != TARGET_NODES)
        fix_set_nodes(fix, text_of(&path), fixes->scenario, &deed->hit);
    text_close(&path);
}

/* ---- which faults were planned operations ---- */

/* Returns the deed's duration. For a random duration it returns the minimum, so that items with the
 * same distribution compare as equal. */
static uint64_t deed_duration_ns(const struct fixes *fixes, const struct deed *deed)
{
    const struct distribution *length = &item_of(fixes, deed)->length;
    return length->kind == DISTRIBUTION_CONSTANT ? fault_end_ns(deed) - deed->began_ns
                                                 : distribution_min(length);
}

/* Returns true if the deed looks like part of a rolling restart: several servers are killed one by
 * one, each for the same time. */
static bool is_rolling_restart(const struct fixes *fixes, const struct deed *deed)
{
    struct raft_set killed = {0};
    for (const struct deed *other = NULL; (other = next_deed(fixes, EFFECT(KILLS), other));) {
        const struct raft_set hit = nodes_hit_together(fixes, other);
        if (raft_set_count(&hit) == 1 && !is_permanent_stop(other) &&
            deed_duration_ns(fixes, other) == deed_duration_ns(fixes, deed) &&
            ending_by(other) != ENDING_POWER)
            raft_set_add(&killed, raft_set_next(&hit, 0));
    }
    return raft_set_count(&deed->hit) == 1 && raft_set_has(&killed, raft_set_next(&deed->hit, 0)) &&
           raft_set_count(&killed) > 1 &&
           raft_set_count(&killed) * 2 > raft_set_count(&fixes->scenario->members.voters);
}

/* Returns true if a permanent crash looks like a planned retirement. It does if other servers
 * joined before it, or if it hits a group that an accident would not: all voters while others stand
 * by, or some nodes of every zone. */
static bool is_retirement(const struct fixes *fixes, const struct deed *deed)
{
    const struct scenario *scenario = fixes->scenario;
    const struct deed *joined = next_deed(fixes, EFFECT(ADDS_MEMBER), NULL);
    const struct raft_set hit = nodes_hit_together(fixes, deed);
    struct raft_set zones = {0};
    uint32_t voters = 0;
    for (uint32_t id = 0; (id = raft_set_next(&hit, id));) {
        voters += raft_set_has(&scenario->members.voters, id);
        if (scenario->nodes[id].zone)
            raft_set_add(&zones, scenario->nodes[id].zone);
    }
    return (joined && joined->began_ns < deed->began_ns) ||
           (scenario->node_count >= 2 * raft_set_count(&hit) && raft_set_count(&hit) > 1 &&
            (voters == raft_set_count(&scenario->members.voters) ||
             (scenario->zone_count > 1 && raft_set_count(&zones) == scenario->zone_count)));
}

static bool may_be_accident(const struct fixes *fixes, const struct deed *deed)
{
    return !item_of(fixes, deed)->planned_given && action_crashes(deed->action);
}

static bool is_planned(const struct fixes *fixes, const struct deed *deed)
{
    const struct item *item = item_of(fixes, deed);
    if (may_be_accident(fixes, deed))
        return is_permanent_stop(deed) ? is_retirement(fixes, deed)
                                       : is_rolling_restart(fixes, deed);
    if (item->planned_given)
        return item->planned;
    return action_does(deed->action, EFFECTS_OF_STEPS) || action_restarts(deed->action);
}

/* Prefixes the advice with "If the downtime was planned" when the crash may have been an
 * accident. */
static void qualify_if_accident(const struct fixes *fixes, struct fix *fix, const struct deed *deed)
{
    const char *does = fix->kind->does;
    if (!may_be_accident(fixes, deed))
        return;
    fix_format(fix, does, "If the downtime was planned, %c%s", *does - 'A' + 'a', does + 1);
    *fix->condition = '\0';
}

/* ---- planned stops ---- */

/* Proposes a graceful shutdown for planned stops. With `transfers`, an operator's leadership
 * transfer before each stop is simulated as a transfer on SIGTERM. Brokers hand over their
 * partitions on SIGTERM anyway. */
static void add_hand_over(struct fixes *fixes, bool transfers)
{
    static const struct fix_kind kinds[] = {
        {EFFORT_STEP, KEEPS_DATA | MOVES_LEADER,
         "Stop servers with SIGTERM and allow a grace period: a leader then transfers leadership "
         "before it exits",
         .condition = "servers being killed without a graceful shutdown"},
        {EFFORT_STEP, MOVES_LEADER,
         .does = "Transfer leadership before you stop a leader: the followers then do not have to "
                 "wait for a timeout"}};
    struct fix *fix = fix_add(fixes, &kinds[transfers]);
    bool any = false;
    for (const struct deed *deed = NULL; (deed = next_deed(fixes, EFFECTS_ENDING_PROCESS, deed));) {
        bool kills = action_crashes(deed->action) || action_restarts(deed->action);
        const struct short_text path = path_of(fixes, deed);
        if (!is_planned(fixes, deed) || !(kills || action_does(deed->action, EFFECT(SHUTS_DOWN))))
            continue;
        any = true;
        qualify_if_accident(fixes, fix, deed);
        if (kills)
            fix_set(fix, "%s.do=stop", path.text);
        if (json_member(item_tree(fixes, item_of(fixes, deed)), "power"))
            fix_set(fix, "%s.power=null", path.text);
        if (action_restarts(deed->action)) /* allow enough downtime for the transfer */
            fix_set(fix, "%s.for=%s", path.text,
                    duration_write(round_up(least_election_ns(fixes->options) / 2, 1)).text);
    }
    if (any && transfers)
        fix_set(fix, "cluster.raft.stop_hands_over=true");
    fix->by_command = transfers && commands_of(fixes).hand_over;
    set_command(fix, transfers ? commands_of(fixes).hand_over : NULL);
}

/* ---- one step at a time ---- */

struct turns {
    struct fix *fix;
    uint64_t wait_ns; /* the pause after each step */
    bool retires;     /* servers that stop permanently leave the cluster first */
    bool moved;       /* their replicas have been moved */
    uint64_t free_ns, late_ns;
};

static void move_replicas(const struct fixes *fixes, struct turns *turns)
{
    const struct scenario *scenario = fixes->scenario;
    struct raft_set staying = scenario->brokers;
    struct text list = {0}, more = {0};
    for (const struct deed *deed = NULL; (deed = next_deed(fixes, EFFECT(KEEPS_DOWN), deed));)
        for (uint32_t id = 0; is_permanent_stop(deed) && (id = raft_set_next(&deed->hit, id));)
            raft_set_remove(&staying, id);
    for (uint32_t id = 0; (id = raft_set_next(&staying, id));)
        text_add(&list, "%s\"%s\"", list.count ? ", " : "", scenario->nodes[id].name);
    for (uint32_t i = 0; i < scenario->layout.topic_count; i++, text_clear(&more)) {
        text_add(&more, "\"do\": \"reassign\", \"topic\": \"%s\", \"to\": [%s]",
                 scenario->topic_names[i], text_of(&list));
        append_item(fixes, turns->fix, turns->free_ns, text_of(&more));
    }
    text_close(&list);
    text_close(&more);
    turns->moved = true;
    turns->free_ns += 2 * turns->wait_ns;
    fix_format(turns->fix, own, "kafka-reassign-partitions.sh");
}

static void remove_before_stop(const struct fixes *fixes, struct turns *turns, uint32_t id)
{
    const struct scenario *scenario = fixes->scenario;
    if (scenario->elector && raft_set_has(&scenario->brokers, id) && !turns->moved)
        move_replicas(fixes, turns);
    if (!is_voter(fixes->run->cluster, id))
        return;
    append_action(fixes, turns->fix, turns->free_ns, "remove-node", id);
    turns->free_ns += turns->wait_ns;
}

/* Moves the deed's item to `at_ns`. If a heal ended the fault, the item gets an explicit duration,
 * because the heal does not move. */
static void postpone(const struct fixes *fixes, struct fix *fix, const struct deed *deed,
                     uint64_t at_ns)
{
    const struct short_text path = path_of(fixes, deed);
    fix_set(fix, "%s.at=%s", path.text, duration_write(round_up(at_ns, 4)).text);
    if (action_is_lasting_fault(deed->action) && !item_of(fixes, deed)->for_given &&
        fault_end_ns(deed) < NS_MAX)
        fix_set(fix, "%s.for=%s", path.text, duration_write(deed_duration_ns(fixes, deed)).text);
}

/* Schedules the deed's step for node `id` at the next free time. The original item keeps the first
 * node, and each further node gets a copy of the item. */
static void schedule_step(const struct fixes *fixes, struct turns *turns, const struct deed *deed,
                          uint32_t id)
{
    const struct short_text path = path_of(fixes, deed);
    if (id == 0 || id == raft_set_next(&deed->hit, 0)) {
        if (turns->free_ns > deed->began_ns)
            postpone(fixes, turns->fix, deed, turns->free_ns);
        if (id && (raft_set_count(&deed->hit) > 1 || turns->retires))
            fix_set(turns->fix, "%s.node=%s", path.text, fixes->scenario->nodes[id].name);
        return;
    }
    cJSON *copy = cJSON_Duplicate(item_tree(fixes, item_of(fixes, deed)), true);
    cJSON_DeleteItemFromObjectCaseSensitive(copy, "at");
    cJSON_DeleteItemFromObjectCaseSensitive(copy, "id");
    cJSON_ReplaceItemInObjectCaseSensitive(copy, "node",
                                           cJSON_CreateString(fixes->scenario->nodes[id].name));
    char *text = json_text(copy);
    text[strlen(text) - 1] = '\0';
    append_item(fixes, turns->fix, turns->free_ns, text + 1);
    free(text);
    cJSON_Delete(copy);
}

/* Returns the only node that the deed hit, or the single node at one end of its links, or 0. */
static uint32_t faulty_node(const struct deed *deed)
{
    for (uint32_t side = 0; deed->side_count == 2 && side < 2; side++)
        if (raft_set_count(&deed->sides[side]) == 1)
            return raft_set_next(&deed->sides[side], 0);
    const struct raft_set *nodes = raft_set_count(&deed->hit) == 1    ? &deed->hit
                                   : raft_set_count(&deed->from) == 1 ? &deed->from
                                                                      : &deed->to;
    return raft_set_count(nodes) == 1 ? raft_set_next(nodes, 0) : 0;
}

/* Moves a node's temporary faults along with its restart if they begin during it or just after it,
 * because the restart caused them. Returns how long the step lasts including these faults. */
static uint64_t move_related_faults(const struct fixes *fixes, const struct turns *turns,
                                    const struct deed *step, uint32_t id)
{
    uint64_t back_ns = fault_end_ns(step), end_ns = back_ns,
             delay_ns = turns->free_ns - step->began_ns;
    for (const struct deed *deed = NULL; (deed = next_deed(fixes, 0, deed));) {
        bool hits = faulty_node(deed) == id ||
                    (raft_set_count(&deed->to) == 1 && raft_set_has(&deed->to, id));
        if (!hits || deed->began_ns < step->began_ns ||
            deed->began_ns > back_ns + settling_ns(fixes->scenario) ||
            fault_end_ns(deed) == NS_MAX || !action_is_lasting_fault(deed->action) ||
            is_planned(fixes, deed))
            continue;
        if (delay_ns && item_of(fixes, deed)->at_given)
            postpone(fixes, turns->fix, deed, deed->began_ns + delay_ns);
        end_ns = max_u64(end_ns, fault_end_ns(deed));
    }
    return end_ns - step->began_ns;
}

/* Lengthens the interval of an item with an "each:" target. All its turns share one interval, so
 * only its first deed is handled. */
static void lengthen_turn_interval(const struct fixes *fixes, struct turns *turns,
                                   const struct deed *deed)
{
    const struct item *item = item_of(fixes, deed);
    const struct fault_query query = {.item = deed->item + 1};
    if (fault_previous(fixes->run->cluster, &query, deed) || fault_end_ns(deed) == NS_MAX)
        return;
    uint64_t step_ns = deed_duration_ns(fixes, deed) + distribution_high(&fixes->scenario->startup);
    uint64_t old_ns = distribution_min(&item->every);
    uint64_t every_ns = max_u64(old_ns, round_up(step_ns + turns->wait_ns, 2));
    uint64_t first_ns = max_u64(item->at_given ? turns->free_ns : 0, deed->began_ns);
    qualify_if_accident(fixes, turns->fix, deed);
    if (first_ns > deed->began_ns)
        postpone(fixes, turns->fix, deed, first_ns);
    if (every_ns > old_ns)
        fix_set(turns->fix, "%s.every=%s", path_of(fixes, deed).text,
                duration_write(every_ns).text);
    turns->free_ns = first_ns + item->turns * every_ns;
    turns->late_ns =
        max_u64(turns->late_ns, turns->free_ns - deed->began_ns - item->turns * old_ns);
}

static void add_spaced_steps(struct fixes *fixes, const struct fix_kind *kind, struct turns turns)
{
    const struct scenario *scenario = fixes->scenario;
    bool any_retired = false;
    turns.fix = fix_add(fixes, kind);
    if (turns.retires)
        set_command(turns.fix, commands_of(fixes).leave);
    for (const struct deed *deed = NULL; (deed = next_deed(fixes, 0, deed));) {
        const struct item *item = item_of(fixes, deed);
        if (!is_planned(fixes, deed))
            continue;
        if (item->turns)
            lengthen_turn_interval(fixes, &turns, deed);
        if (item->turns || !item->at_given)
            continue;
        bool each = action_does(deed->action, EFFECTS_ENDING_PROCESS | EFFECT(PAUSES));
        uint32_t id = each ? raft_set_next(&deed->hit, 0) : 0;
        qualify_if_accident(fixes, turns.fix, deed);
        do {
            turns.free_ns = max_u64(turns.free_ns, deed->began_ns);
            if (turns.retires && is_permanent_stop(deed))
                remove_before_stop(fixes, &turns, id);
            schedule_step(fixes, &turns, deed, id);
            turns.late_ns = max_u64(turns.late_ns, turns.free_ns - deed->began_ns);
            if (id && fault_end_ns(deed) < NS_MAX)
                turns.free_ns += move_related_faults(fixes, &turns, deed, id);
            turns.free_ns += distribution_high(&scenario->startup) + turns.wait_ns;
        } while (id && (id = raft_set_next(&deed->hit, id)));
        any_retired |= is_permanent_stop(deed);
    }
    if (!turns.late_ns || (turns.retires && !any_retired))
        variant_close(&turns.fix->variant);
    else
        fix_set(turns.fix, "duration=%s",
                duration_write(round_up(scenario->duration_ns + turns.late_ns, 2)).text);
}

static void add_one_at_a_time(struct fixes *fixes)
{
    static const struct fix_kind in_turn = {EFFORT_STEP, KEEPS_SAFE | KEEPS_DATA | MOVES_LEADER,
                                            "Take one step at a time: wait until each server is "
                                            "back, reachable and caught up before you continue",
                                            "too little time between steps",
                                            "the procedure takes longer"};
    static const struct fix_kind retired = {
        EFFORT_STEP, KEEPS_DATA | MOVES_LEADER,
        "Retire servers one at a time, and remove each from the cluster first: a removed server no "
        "longer counts towards the quorum",
        .condition = "servers that are retired while they are still members"};
    static const struct fix_kind emptied = {
        EFFORT_STEP, KEEPS_DATA | MOVES_LEADER,
        "Move the replicas off brokers before you retire them, and take down one broker or zone at "
        "a time",
        .condition = "brokers that are retired while they still have replicas"};
    const struct scenario *scenario = fixes->scenario;
    for (uint64_t times = 1; times <= 6; times += 5) {
        uint64_t wait_ns = times * settling_ns(scenario);

        add_spaced_steps(fixes, scenario->elector ? &emptied : &retired,
                         (struct turns){.wait_ns = wait_ns, .retires = true});
        add_spaced_steps(fixes, &in_turn, (struct turns){.wait_ns = wait_ns});
    }
}

/* ---- membership changes ---- */

/* Proposes to add new servers as learners. An unreachable voter counts towards the quorum size, but
 * a learner does not. */
static void add_join_as_learner(struct fixes *fixes)
{
    static const struct fix_kind learner = {
        EFFORT_STEP, 0,
        "Add a new server as a learner, and promote it when it has caught up: a learner does not "
        "count towards the quorum",
        .condition = "a new server that joins directly as a voter"};
    struct fix *fix = fix_add(fixes, &learner);
    for (const struct deed *deed = NULL; (deed = next_deed(fixes, EFFECT(ADDS_MEMBER), deed));)
        if (field_find(deed->action->fields, "as") &&
            is_voter(fixes->run->cluster, raft_set_next(&deed->hit, 0)))
            fix_set(fix, "%s.as=learner", path_of(fixes, deed).text);
}

/* Returns the deed that keeps the voter down or cut off at the end of the run, or NULL. */
static const struct deed *fault_keeping_away(const struct fixes *fixes, uint32_t voter)
{
    const struct fault_query running = {.running = true},
                             of_voter = {.running = true, .node = voter};
    for (const struct deed *deed = NULL;
         (deed = fault_next(fixes->run->cluster, &running, deed));) {
        bool removes =
            action_does(deed->action, EFFECT(KEEPS_DOWN)) || deed->action->cause == CAUSE_ISOLATE;
        if (!item_of(fixes, deed)->chaos &&
            (removes ? fault_matches(fixes->run->cluster, deed, &of_voter)
                     : isolated_node(fixes, deed) == voter))
            return deed;
    }
    return NULL;
}

/* Returns when an operator could have reacted to an event at `at_ns`, before the next action.
 * Returns 0 if no action follows late enough to leave time for that. */
static uint64_t reaction_time_ns(const struct fixes *fixes, uint64_t at_ns)
{
    const struct deed *next = NULL;
    while ((next = next_deed(fixes, 0, next)) &&
           next->began_ns < at_ns + 2 * least_election_ns(fixes->options))
        continue;
    return next ? at_ns + min_u64((next->began_ns - at_ns) / 2, settling_ns(fixes->scenario)) : 0;
}

static void add_removals(struct fixes *fixes)
{
    static const struct fix_kind removed = {EFFORT_STEP, KEEPS_DATA,
                                            "Remove each voter that is permanently down: a "
                                            "removed voter no longer counts towards the quorum",
                                            .condition = "dead servers that are still voters"};
    static const struct fix_kind instead = {
        EFFORT_STEP, KEEPS_DATA, .does = "Remove the dead voter instead of a running one"};
    const struct scenario *scenario = fixes->scenario;
    const struct cluster_state *cluster = fixes->run->cluster;
    fix_add(fixes, &instead);
    struct fix *fix = fix_add(fixes, &removed);
    const struct deed *removal = NULL;
    set_command(fix, commands_of(fixes).remove);
    for (uint32_t id = 0; (id = raft_set_next(&cluster->members.voters, id));) {
        const struct deed *deed = fault_keeping_away(fixes, id);
        uint64_t at_ns = reaction_time_ns(fixes, deed ? deed->began_ns : 0);
        if (!at_ns || (!deed && cluster->nodes[id]->incarnation > 0))
            continue;
        if (deed)
            pin_targets(fixes, fix, deed);
        append_action(fixes, fix, at_ns, "remove-node", id);
        while ((removal = next_deed(fixes, EFFECT(REMOVES_MEMBER), removal)) &&
               (removal->began_ns < at_ns ||
                fault_keeping_away(fixes, raft_set_next(&removal->hit, 0))))
            continue;
        if (removal)
            fix_set(fix - 1, "%s.node=%s", path_of(fixes, removal).text, scenario->nodes[id].name);
    }
}

/* Proposes that a server with an empty disk rejoins as a new member, because it has lost its votes
 * and acknowledged entries. */
static void add_rejoin(struct fixes *fixes)
{
    static const struct fix_kind anew = {
        EFFORT_STEP, KEEPS_SAFE | KEEPS_DATA | MOVES_LEADER,
        "Remove a member before it starts with an empty disk, then add it back as a new member",
        .condition = "a member that votes again after it has lost its disk"};
    struct fix *fix = fix_add(fixes, &anew);
    set_command(fix, commands_of(fixes).remove);
    for (const struct deed *deed = NULL; (deed = next_deed(fixes, EFFECT(ERASES_DISK), deed));) {
        uint32_t id = raft_set_next(&deed->hit, 0);
        uint64_t lead_ns = min_u64(settling_ns(fixes->scenario), deed->began_ns / 4);
        if (raft_set_count(&deed->hit) != 1 || !raft_set_has(&fixes->scenario->members.voters, id))
            continue;
        uint64_t back_ns = fault_end_ns(deed); /* a lost machine may be replaced much later */
        if (back_ns == NS_MAX)
            continue;
        pin_targets(fixes, fix, deed);
        append_action(fixes, fix, back_ns - lead_ns, "remove-node", id);
        append_action(fixes, fix, back_ns + lead_ns, "add-node", id);
    }
}

/* Proposes to start the servers with data first. Otherwise the empty voters can elect one of
 * themselves. */
static void add_start_with_data_first(struct fixes *fixes)
{
    static const struct fix_kind ordered = {
        EFFORT_RESCUE, KEEPS_SAFE | KEEPS_DATA,
        "Start the servers that still have their data before the empty ones: a server that has the "
        "log can then win the election",
        .price = "a longer outage. Empty voters can still outvote the others, so back up the data "
                 "first"};
    const struct scenario *scenario = fixes->scenario;
    struct fix *fix = fix_add(fixes, &ordered);
    uint64_t late_ns = 0;
    for (const struct deed *empty = NULL; (empty = next_deed(fixes, EFFECT(ERASES_DISK), empty));) {
        uint64_t back_ns = fault_end_ns(empty), start_ns = 0;
        for (const struct deed *down = NULL; (down = next_deed(fixes, EFFECT(KEEPS_DOWN), down));)
            if (!action_destroys(down->action) && !is_permanent_stop(down) &&
                down->began_ns <= back_ns && back_ns <= fault_end_ns(down))
                start_ns = max_u64(start_ns, fault_end_ns(down) + settling_ns(scenario));
        if (!start_ns)
            continue;
        fix_set(fix, "%s.for=%s", path_of(fixes, empty).text,
                duration_write(round_up(start_ns - empty->began_ns, 3)).text);
        late_ns = max_u64(late_ns, start_ns - back_ns);
    }
    if (late_ns)
        fix_set(fix, "duration=%s",
                duration_write(round_up(scenario->duration_ns + late_ns, 2)).text);
}

/* ---- transfers ---- */

/* Proposes a leadership transfer shortly before the leader is removed. */
static void add_transfer_first(struct fixes *fixes)
{
    static const struct fix_kind first = {
        EFFORT_STEP, MOVES_LEADER, .does = "Transfer leadership before you remove the leader"};
    const struct episode *episodes;
    uint64_t lead_ns = least_election_ns(fixes->options);
    uint32_t count = measures_episodes(fixes->run->measures, &episodes);
    if (!commands_of(fixes).hand_over && !system_allows_any_option(fixes->scenario->preset))
        return;
    struct fix *fix = fix_add(fixes, &first);
    set_command(fix, commands_of(fixes).hand_over);
    for (uint32_t i = 1; i < count; i++) {
        const struct deed *deed = NULL;
        while ((deed = next_deed(fixes, EFFECT(REMOVES_MEMBER), deed)) &&
               deed->item + 1 != episodes[i].item)
            continue;
        if (!deed || deed->began_ns < lead_ns || !raft_set_has(&deed->hit, episodes[i].lost))
            continue;
        pin_targets(fixes, fix, deed);
        append_item(fixes, fix, deed->began_ns - lead_ns,
                    "\"do\": \"transfer\", \"to\": \"follower\"");
    }
}

/* Proposes a leadership transfer shortly before the leader's state machine stalls. */
static void add_transfer_before_stall(struct fixes *fixes)
{
    static const struct fix_kind before = {
        EFFORT_STEP, MOVES_LEADER | AVOIDS_STALLS,
        .does = "Transfer leadership before maintenance that stalls the leader: a follower can "
                "safely stall while it serves no clients"};
    const struct episode *episodes;
    uint64_t lead_ns = min_u64(least_election_ns(fixes->options), NS_PER_S);
    uint32_t count = measures_episodes(fixes->run->measures, &episodes), at = 0;
    if (!commands_of(fixes).hand_over && !system_allows_any_option(fixes->scenario->preset))
        return;
    struct fix *fix = fix_add(fixes, &before);
    set_command(fix, commands_of(fixes).hand_over);
    for (const struct deed *deed = NULL; (deed = next_deed(fixes, EFFECT(STALLS_APPLY), deed));) {
        const struct item *item = item_of(fixes, deed);
        while (at + 1 < count && episodes[at + 1].begin_ns <= deed->began_ns)
            at++;
        if (deed->began_ns < lead_ns || (item->planned_given && !item->planned) ||
            raft_set_count(&deed->hit) != 1 || !raft_set_has(&deed->hit, episodes[at].leader))
            continue;
        pin_targets(fixes, fix, deed);
        append_item(fixes, fix, deed->began_ns - lead_ns,
                    "\"do\": \"transfer\", \"to\": \"follower\"");
    }
}

/* Proposes other targets for a transfer that failed or led to high latency. After any other
 * transfer, a different leader would help only by dodging later faults. */
static void add_other_transferee(struct fixes *fixes)
{
    enum { TRIED_MAX = 5 };
    static const struct fix_kind other = {EFFORT_STEP, MOVES_LEADER, .does = ""};
    const struct scenario *scenario = fixes->scenario;
    const struct episode *episodes;
    uint32_t item = 0, leader = 0;
    for (uint32_t i = measures_episodes(fixes->run->measures, &episodes); i-- > 1;)
        if (episodes[i].cause == CAUSE_TRANSFER &&
            (episodes[i].outcome != OUTCOME_ELECTED || fixes->goal->gauge == GAUGE_LATENCY)) {
            item = episodes[i].item;
            leader = episodes[i].lost;
        }
    if (!item || !action_does(scenario->items[item - 1].action, EFFECT(TRANSFERS)))
        return;
    for (uint32_t id = 0, tried = 0;
         (id = raft_set_next(&scenario->members.voters, id)) && tried++ < TRIED_MAX;) {
        if (id == leader)
            continue;
        struct fix *fix = fix_add(fixes, &other);
        fix_set(fix, "%s.to=%s", item_path(scenario, &scenario->items[item - 1]).text,
                scenario->nodes[id].name);
        fix_format(fix, does, "Transfer leadership to %s instead", scenario->nodes[id].name);
    }
}

/* ---- during the incident ---- */

/* Proposes to restart failed servers before the next fault. Removing them may not be enough: of
 * three voters, two are needed either way. */
static void add_early_restarts(struct fixes *fixes)
{
    static const struct fix_kind restored = {
        EFFORT_RESCUE, KEEPS_DATA,
        .does = "Start or replace a failed server before another one fails"};
    const struct scenario *scenario = fixes->scenario;
    struct fix *fix = fix_add(fixes, &restored);
    for (uint32_t id = 0; (id = raft_set_next(&scenario->members.voters, id));)
        if (!fixes->run->cluster->nodes[id]->incarnation)
            fix_set(fix, "cluster.overrides%s.start=0s", path_key(scenario->nodes[id].name).text);
    for (const struct deed *deed = NULL; (deed = next_deed(fixes, EFFECT(KEEPS_DOWN), deed));) {
        uint64_t at_ns = reaction_time_ns(fixes, deed->began_ns);
        if (at_ns && at_ns < fault_end_ns(deed) && !action_destroys(deed->action))
            fix_set(fix, "%s.for=%s", path_of(fixes, deed).text,
                    duration_write(round_up(at_ns - deed->began_ns, 2)).text);
    }
}

/* Proposes to replace a lost machine before the next fault. The empty replacement must join as a
 * new member. */
static void add_replacements(struct fixes *fixes)
{
    static const struct fix_kind replaced = {
        EFFORT_RESCUE, KEEPS_DATA,
        .does = "Replace a lost machine before another one fails: remove the old member, then add "
                "the empty machine as a new member"};
    uint64_t step_ns = least_election_ns(fixes->options);
    struct fix *fix = fix_add(fixes, &replaced);
    set_command(fix, commands_of(fixes).remove);
    for (const struct deed *deed = NULL; (deed = next_deed(fixes, EFFECT(ERASES_DISK), deed));) {
        uint64_t at_ns = reaction_time_ns(fixes, deed->began_ns);
        uint32_t id = raft_set_next(&deed->hit, 0);
        if (!at_ns || at_ns >= fault_end_ns(deed) || raft_set_count(&deed->hit) != 1)
            continue;
        pin_targets(fixes, fix, deed);
        fix_set(fix, "%s.for=%s", path_of(fixes, deed).text,
                duration_write(round_up(at_ns + step_ns - deed->began_ns, 3)).text);
        if (!raft_set_has(&fixes->scenario->members.voters, id))
            continue;
        append_action(fixes, fix, at_ns, "remove-node", id);
        append_action(fixes, fix, at_ns + 2 * step_ns, "add-node", id);
    }
}

/* Proposes to stop a faulty node, because a node that hangs may keep sending heartbeats and so
 * remain the leader. */
static void add_stop_faulty_node(struct fixes *fixes)
{
    enum { TRIED_MAX = 3 };
    static const struct fix_kind stopped = {EFFORT_RESCUE, MOVES_LEADER, .does = ""};
    uint64_t alert_ns = fixes->scenario->elector ? 10 * NS_PER_S : settling_ns(fixes->scenario);
    uint32_t tried = 0;
    for (const struct deed *deed = NULL; (deed = next_deed(fixes, 0, deed)) && tried < TRIED_MAX;) {
        uint32_t id = faulty_node(deed);
        if (!id || !action_is_lasting_fault(deed->action) ||
            action_does(deed->action, EFFECTS_ENDING_PROCESS) ||
            fault_end_ns(deed) - deed->began_ns < 2 * alert_ns)
            continue;
        struct fix *fix = fix_add(fixes, &stopped);
        pin_targets(fixes, fix, deed);
        append_action(fixes, fix, deed->began_ns + alert_ns, "crash", id);
        fix_format(fix, does, "Stop the faulty node, %s: the rest of the cluster then carries on",
                   fixes->scenario->nodes[id].name);
        tried++;
    }
}

void propose_procedure_fixes(struct fixes *fixes)
{
    add_rejoin(fixes);
    add_start_with_data_first(fixes);
    add_join_as_learner(fixes);
    add_removals(fixes);
    if (fixes->scenario->elector || usual_node(fixes->scenario)->host.hands_over)
        add_hand_over(fixes, false);
    if (!usual_node(fixes->scenario)->host.hands_over)
        add_hand_over(fixes, true);
    add_one_at_a_time(fixes);
    add_transfer_first(fixes);
    add_transfer_before_stall(fixes);
    add_other_transferee(fixes);
    add_early_restarts(fixes);
    add_replacements(fixes);
    add_stop_faulty_node(fixes);
}
