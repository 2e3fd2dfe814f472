/* Cures for a lost quorum: who votes, and where. */
#include <string.h>

#include "sim/analysis/explain/cause.h"
#include "sim/analysis/explain/gist.h"
#include "sim/analysis/explain/ideas.h"
#include "sim/base/quantity.h"

/* The time without a quorum in the longest outage that has one; NULL: none has. */
static const struct no_quorum *lost_quorum(const struct usual *usual)
{
    const struct explain *explain = usual->explain;
    uint32_t longest = longest_episode(explain);
    const struct no_quorum *found = longest ? quorum_missing(explain, longest) : NULL;
    for (uint32_t i = 1; i < explain->page.episode_count && !found; i++)
        found = quorum_missing(explain, i);
    return found;
}

/* ---- changes of members ---- */

/* The next item of the timeline after `last` (NULL: the first) that changed the members by this
 * action before the quorum was lost, and named one of these nodes; NULL: none. */
static const struct deed *next_change(const struct usual *usual, const struct action *action,
                                      const struct raft_set *nodes, const struct deed *last)
{
    const struct cluster_state *cluster = usual->explain->page.report->run->cluster;
    uint64_t lost_ns = lost_quorum(usual)->from_ns;
    for (uint32_t i = last ? last->number + 1 : 0; i < cluster->deed_count; i++) {
        const struct deed *deed = &cluster->deeds[i];
        const struct item *item = &usual->scenario->items[deed->item];
        if (deed->action != action || deed->began_ns > lost_ns || item->chaos ||
            strncmp(item->place.path, "$.", 2) != 0)
            continue;
        for (uint32_t id = raft_set_next(&deed->nodes, 0); id; id = raft_set_next(&deed->nodes, id))
            if (raft_set_has(nodes, id))
                return deed;
    }
    return NULL;
}

static const char *path_of(const struct usual *usual, const struct deed *change)
{
    return usual->scenario->items[change->item].place.path + 2;
}

/* Sets `as` of each item that added one of these nodes. */
static bool add_as(const struct usual *usual, const struct raft_set *nodes, const char *as,
                   struct advice *advice)
{
    const struct deed *change = NULL;
    while (advice->set_count < ADVICE_SETS_MAX &&
           (change = next_change(usual, &action_add_node, nodes, change)))
        idea_set(advice, "%s.as=%s", path_of(usual, change), as);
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
    while (missing && advice->set_count < ADVICE_SETS_MAX &&
           (change = next_change(usual, &action_remove_node, &missing->up, change))) {
        do
            dead = raft_set_next(&missing->members.voters, dead);
        while (dead && raft_set_has(&missing->up, dead));
        if (!dead)
            break;
        idea_set(advice, "%s.node=%s", path_of(usual, change), usual->scenario->nodes[dead].name);
    }
    return advice->set_count > 0;
}

/* The last deed that took the node down for good, well before the quorum was lost; NULL: none. */
static const struct deed *gone_by(const struct usual *usual, uint32_t node, uint64_t before_ns)
{
    const struct cluster_state *cluster = usual->explain->page.report->run->cluster;
    for (uint32_t i = cluster->deed_count; i-- > 0;) {
        const struct deed *deed = &cluster->deeds[i];
        if (deed->action == &action_crash && raft_set_has(&deed->nodes, node) &&
            deed->began_ns < before_ns && deed->end_ns > before_ns)
            return deed;
    }
    return NULL;
}

/* Voters that went one after the other could have been removed one after the other. */
bool idea_remove_gone(const struct usual *usual, struct advice *advice)
{
    const struct no_quorum *missing = lost_quorum(usual);
    uint32_t next = timeline_count(usual->scenario);
    uint64_t wait_ns = 2 * longest_timeout_ns(usual->scenario);
    if (!missing)
        return false;
    const struct raft_set *voters = &missing->members.voters;
    for (uint32_t id = raft_set_next(voters, 0); id && advice->set_count < ADVICE_SETS_MAX;
         id = raft_set_next(voters, id)) {
        const struct deed *deed = gone_by(usual, id, missing->from_ns);
        if (raft_set_has(&missing->up, id) || !deed || deed->began_ns + wait_ns > missing->from_ns)
            continue;
        idea_set(advice, "timeline[%u]={\"at\": \"%s\", \"do\": \"remove-node\", \"node\": \"%s\"}",
                 next++, duration_write(round_up(deed->began_ns + wait_ns, 3)).text,
                 usual->scenario->nodes[id].name);
    }
    return advice->set_count > 0;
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

static bool set_list(struct advice *advice, const char *path, const struct text *list)
{
    bool fits = strlen(path) + 1 + list->count < ADVICE_TEXT;
    if (fits)
        idea_set(advice, "%s=%s", path, text_of(list));
    return fits;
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

static bool put_in_zone(const struct scenario *scenario, uint32_t zone, const char *name,
                        struct advice *advice)
{
    char path[ADVICE_TEXT];
    struct text list = {0};
    snprintf(path, sizeof path, "cluster.zones.%s", scenario->zones[zone - 1].name);
    names_json(scenario, &scenario->zones[zone - 1].nodes, 0, name, &list);
    bool fits = set_list(advice, path, &list);
    text_close(&list);
    return fits;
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
    bool fits = true;
    snprintf(last, sizeof last, "n%u", count);
    if (!lost_quorum(usual) || strcmp(scenario->nodes[count].name, last) != 0 ||
        (more > 1 && scenario->zone_count))
        return false;
    idea_set(advice, "cluster.nodes=%u", count + more);
    if (raft_set_count(voters) < count && more == 1) {
        snprintf(name, sizeof name, "n%u", count + 1);
        names_json(scenario, voters, 0, name, &list);
        fits = set_list(advice, "cluster.voters", &list);
    } else if (raft_set_count(voters) < count) {
        fits = false;
    }
    text_close(&list);
    snprintf(name, sizeof name, "n%u", count + 1);
    return fits && (!zone || put_in_zone(scenario, zone, name, advice));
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
        bool fits = set_list(advice, path, &list);
        text_close(&list);
        if (scenario->zone_count == 2)
            advice->why = "a voter on a third site: then no site holds a majority";
        return lost_quorum(usual) && fits &&
               (!other || put_in_zone(scenario, other, scenario->nodes[last].name, advice));
    }
    return false;
}
