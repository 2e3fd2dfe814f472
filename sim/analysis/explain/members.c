/* Cures for a lost quorum: who votes, and where. */
#include <string.h>

#include "sim/analysis/explain/cause.h"
#include "sim/analysis/explain/gist.h"
#include "sim/analysis/explain/ideas.h"
#include "sim/base/quantity.h"

const struct no_quorum *lost_quorum(const struct usual *usual)
{
    const struct explain *explain = usual->explain;
    uint32_t longest = longest_episode(explain);
    const struct no_quorum *found = longest ? quorum_missing(explain, longest) : NULL;
    for (uint32_t i = 1; i < explain->page.episode_count && !found; i++)
        found = quorum_missing(explain, i);
    return found;
}

/* ---- changes of members ---- */

/* The next item of the timeline after `last` (NULL: the first) that changed the members with just
 * this effect before the quorum was lost, and named one of these nodes; NULL: none. */
static const struct deed *next_change(const struct usual *usual, uint64_t effect,
                                      const struct raft_set *nodes, const struct deed *last)
{
    const struct cluster_state *cluster = usual->explain->cluster;
    const struct fault_query query = {.during = timespan_until(lost_quorum(usual)->from_ns)};
    for (const struct deed *deed = last; (deed = fault_next(cluster, &query, deed));) {
        if (deed->action->effects != effect || usual->scenario->items[deed->item].chaos)
            continue;
        for (uint32_t id = raft_set_next(&deed->hit, 0); id; id = raft_set_next(&deed->hit, id))
            if (raft_set_has(nodes, id))
                return deed;
    }
    return NULL;
}

static struct short_text path_of(const struct usual *usual, const struct deed *change)
{
    return item_path(usual, &usual->scenario->items[change->item]);
}

/* Sets `as` of each item that added one of these nodes. */
static bool add_as(const struct usual *usual, const struct raft_set *nodes, const char *as,
                   struct advice *advice)
{
    const struct deed *change = NULL;
    while ((change = next_change(usual, EFFECT(ADDS_MEMBER), nodes, change)))
        idea_set(advice, "%s.as=%s", path_of(usual, change).text, as);
    return advice->set_count > 0;
}

/* With more voters the same faults may leave a quorum. */
bool idea_learners_vote(const struct usual *usual, struct advice *advice)
{
    const struct no_quorum *missing = lost_quorum(usual);
    return missing && add_as(usual, &missing->members.learners, "voter", advice);
}

/* A new voter that cannot be reached counts all the same; a learner does not. */
bool idea_join_as_learner(const struct usual *usual, struct advice *advice)
{
    const struct no_quorum *missing = lost_quorum(usual);
    if (!missing)
        return false;
    struct raft_set absent = missing->members.voters;
    for (uint32_t id = raft_set_next(&missing->most, 0); id; id = raft_set_next(&missing->most, id))
        raft_set_remove(&absent, id);
    return add_as(usual, &absent, "learner", advice);
}

/* A voter that ran was removed while others were down: one of those should have been. */
bool idea_remove_dead(const struct usual *usual, struct advice *advice)
{
    const struct no_quorum *missing = lost_quorum(usual);
    const struct deed *change = NULL;
    uint32_t dead = 0;
    while (missing && (change = next_change(usual, EFFECT(REMOVES_MEMBER), &missing->up, change))) {
        do
            dead = raft_set_next(&missing->members.voters, dead);
        while (dead && raft_set_has(&missing->up, dead));
        if (!dead)
            break;
        idea_set(advice, "%s.node=%s", path_of(usual, change).text,
                 usual->scenario->nodes[dead].name);
    }
    return advice->set_count > 0;
}

/* ---- voters that are gone ---- */

/* The last deed that had taken the voter away when the quorum was lost; NULL: none had. */
static const struct deed *gone_by(const struct usual *usual, const struct no_quorum *missing,
                                  uint32_t voter)
{
    const struct cluster_state *cluster = usual->explain->cluster;
    const struct fault_query query = {.during = timespan_at(missing->from_ns), .node = voter};
    for (const struct deed *deed = NULL; (deed = fault_previous(cluster, &query, deed));)
        if (action_does(deed->action, EFFECT(KEEPS_DOWN)) ||
            (deed->action->cause == CAUSE_ISOLATE && deed->running))
            return deed;
    return NULL;
}

static bool never_ran(const struct usual *usual, const struct no_quorum *missing, uint32_t voter)
{
    return usual->scenario->nodes[voter].start == NODE_NEVER &&
           !raft_set_has(&missing->up, voter) &&
           raft_set_has(&usual->scenario->members.voters, voter);
}

/* When an operator could have acted on a voter that was gone well before the quorum was lost;
 * NONE_NS: it was not. */
static uint64_t noticed_gone_ns(const struct usual *usual, const struct no_quorum *missing,
                                uint32_t voter)
{
    const struct deed *deed = gone_by(usual, missing, voter);
    uint64_t gone_ns = deed ? deed->began_ns : 0, half_ns = (missing->from_ns - gone_ns) / 2;
    uint64_t wait_ns = settling_ns(usual->scenario);
    if ((!deed && !never_ran(usual, missing, voter)) || half_ns < least_election_ns(usual->options))
        return NONE_NS;
    return round_up(gone_ns + (half_ns < wait_ns ? half_ns : wait_ns), 3);
}

static void remove_at(const struct usual *usual, uint32_t voter, uint64_t at_ns,
                      struct advice *advice)
{
    idea_set(advice, "timeline[%u]={\"at\": \"%s\", \"do\": \"remove-node\", \"node\": \"%s\"}",
             timeline_count(usual->scenario) + advice->set_count, duration_write(at_ns).text,
             usual->scenario->nodes[voter].name);
}

/* Voters that went one after the other could have been removed one after the other. */
bool idea_remove_gone(const struct usual *usual, struct advice *advice)
{
    const struct no_quorum *missing = lost_quorum(usual);
    if (!missing)
        return false;
    const struct raft_set *voters = &missing->members.voters;
    for (uint32_t id = raft_set_next(voters, 0); id; id = raft_set_next(voters, id)) {
        const struct deed *deed = gone_by(usual, missing, id);
        uint64_t at_ns = noticed_gone_ns(usual, missing, id);
        if (at_ns != NONE_NS && (!deed || deed->running))
            remove_at(usual, id, at_ns, advice);
    }
    idea_operation(usual, OPERATION_REMOVE, advice);
    return advice->set_count > 0;
}

/* Of three voters, two are needed whether or not the dead one is removed. */
bool idea_restore_gone(const struct usual *usual, struct advice *advice)
{
    const struct no_quorum *missing = lost_quorum(usual);
    if (!missing)
        return false;
    const struct raft_set *voters = &missing->members.voters;
    for (uint32_t id = raft_set_next(voters, 0); id; id = raft_set_next(voters, id)) {
        const struct deed *deed = gone_by(usual, missing, id);
        if (noticed_gone_ns(usual, missing, id) == NONE_NS ||
            (deed && deed->began_ns + settling_ns(usual->scenario) > missing->from_ns))
            continue;
        if (!deed)
            idea_set(advice, "cluster.overrides.%s.start=0s", usual->scenario->nodes[id].name);
        else if ((action_crashes(deed->action) ||
                  (action_does(deed->action, EFFECT(SHUTS_DOWN)) && deed->running)) &&
                 id == raft_set_next(&deed->hit, 0))
            idea_set(advice, "%s.for=%s", path_of(usual, deed).text,
                     duration_write(round_up(least_election_ns(usual->options), 2)).text);
    }
    return advice->set_count > 0;
}

/* When the last server joined before the quorum was lost; 0: none did. */
static uint64_t last_joined_ns(const struct usual *usual, const struct no_quorum *missing)
{
    uint64_t joined_ns = 0;
    for (const struct deed *change = NULL;
         (change = next_change(usual, EFFECT(ADDS_MEMBER), &missing->members.voters, change));)
        joined_ns = change->began_ns;
    return joined_ns;
}

/* A server is retired if it is stopped for good, or goes down for good after others have joined.
 * Such servers leave one after the other, in the time before they stop. */
bool idea_leave_first(const struct usual *usual, struct advice *advice)
{
    const struct no_quorum *missing = lost_quorum(usual);
    if (!missing)
        return false;
    const struct raft_set *voters = &missing->members.voters;
    uint64_t joined_ns = last_joined_ns(usual, missing);
    bool sudden = false; /* some could not have been removed after they stopped */
    for (uint32_t id = raft_set_next(voters, 0); id; id = raft_set_next(voters, id)) {
        const struct deed *deed = gone_by(usual, missing, id);
        if (!deed || !deed->running || !action_does(deed->action, EFFECT(KEEPS_DOWN)) ||
            (action_crashes(deed->action) && !joined_ns))
            continue;
        sudden |= noticed_gone_ns(usual, missing, id) == NONE_NS;
        uint64_t since_ns = joined_ns < deed->began_ns ? joined_ns : 0;
        uint64_t lead_ns = (deed->began_ns - since_ns) / 2;
        lead_ns = lead_ns < settling_ns(usual->scenario) ? lead_ns : settling_ns(usual->scenario);
        remove_at(usual, id, round_down(deed->began_ns - lead_ns, 3), advice);
    }
    idea_operation(usual, OPERATION_LEAVE, advice);
    return sudden && advice->set_count < raft_set_count(voters);
}

/* ---- more voters, and elsewhere ---- */

/* Adds ["n1","n2"]; `without` is left out, `more` added at the end (NULL: none). */
static void names_json(const struct scenario *scenario, const struct raft_set *set,
                       uint32_t without, const char *more, struct text *text)
{
    const char *comma = "";
    text_add(text, "[");
    for (uint32_t id = raft_set_next(set, 0); id; id = raft_set_next(set, id)) {
        if (id == without)
            continue;
        text_add(text, "%s\"%s\"", comma, scenario->nodes[id].name);
        comma = ",";
    }
    if (more)
        text_add(text, "%s\"%s\"", comma, more);
    text_add(text, "]");
}

/* The zone with the fewest nodes; `but` is no candidate. 0: there are too few to choose from, so
 * that a place of its own is better. */
static uint32_t smallest_zone(const struct scenario *scenario, uint32_t but)
{
    uint32_t found = 0;
    for (uint32_t zone = 1; zone <= scenario->zone_count && scenario->zone_count > 2; zone++)
        if (zone != but && (!found || raft_set_count(&scenario->zones[zone - 1].nodes) <
                                          raft_set_count(&scenario->zones[found - 1].nodes)))
            found = zone;
    return found;
}

static void put_in_zone(const struct scenario *scenario, uint32_t zone, const char *name,
                        struct advice *advice)
{
    char path[ADVICE_TEXT];
    struct text list = {0};
    snprintf(path, sizeof path, "cluster.zones.%s", scenario->zones[zone - 1].name);
    names_json(scenario, &scenario->zones[zone - 1].nodes, 0, name, &list);
    idea_set(advice, "%s=%s", path, text_of(&list));
    text_close(&list);
}

/* One more, or two. Nodes that do not vote keep their names, for the faults may mean them. */
bool idea_more_voters(const struct usual *usual, struct advice *advice)
{
    const struct scenario *scenario = usual->scenario;
    uint32_t count = scenario->node_count, more = usual->turn + 1;
    const struct raft_set *voters = &scenario->members.voters;
    uint32_t zone = smallest_zone(scenario, 0);
    struct text list = {0};
    char name[16], last[16];
    snprintf(last, sizeof last, "n%u", count);
    if (!lost_quorum(usual) || strcmp(scenario->nodes[count].name, last) != 0 ||
        (more > 1 && (scenario->zone_count || raft_set_count(voters) < count)))
        return false;
    idea_set(advice, "cluster.nodes=%u", count + more);
    snprintf(name, sizeof name, "n%u", count + 1);
    if (raft_set_count(voters) < count) {
        names_json(scenario, voters, 0, name, &list);
        idea_set(advice, "cluster.voters=%s", text_of(&list));
    }
    text_close(&list);
    if (zone)
        put_in_zone(scenario, zone, name, advice);
    return true;
}

/* The last voter of a zone without which there is no quorum goes to another zone, or to a place of
 * its own. */
bool idea_voter_elsewhere(const struct usual *usual, struct advice *advice)
{
    const struct scenario *scenario = usual->scenario;
    uint32_t voters = raft_set_count(&scenario->members.voters);
    for (uint32_t zone = 1; zone <= scenario->zone_count; zone++) {
        const struct raft_set *nodes = &scenario->zones[zone - 1].nodes;
        uint32_t inside = 0, last = 0, other = smallest_zone(scenario, zone);
        for (uint32_t id = raft_set_next(nodes, 0); id; id = raft_set_next(nodes, id))
            if (raft_set_has(&scenario->members.voters, id)) {
                inside++;
                last = id;
            }
        if (inside < 2 || (voters - inside) * 2 > voters)
            continue;
        char path[ADVICE_TEXT];
        struct text list = {0};
        snprintf(path, sizeof path, "cluster.zones.%s", scenario->zones[zone - 1].name);
        names_json(scenario, nodes, last, NULL, &list);
        idea_set(advice, "%s=%s", path, text_of(&list));
        text_close(&list);
        if (scenario->zone_count == 2)
            idea_say(advice, "a voter on a third site: then no site holds a majority");
        if (other)
            put_in_zone(scenario, other, scenario->nodes[last].name, advice);
        return lost_quorum(usual) != NULL;
    }
    return false;
}
