/* Detects faults and operator actions that tested nothing, because they never began or changed
 * nothing. Each action reports the latter itself: see sim/cluster/world/effect.h. */
#include "sim/cluster/faults.h"
#include "sim/observe/harms/fault_name.h"
#include "sim/observe/harms/harm.h"
#include "sim/observe/metrics/items.h"

static const struct action_outcomes *outcomes_of(const struct harm_view *view)
{
    return measures_state(view->measures, &family_items);
}

static bool is_single_target_of_kind(const struct targets *targets, enum target_kind kind)
{
    return targets && targets->count == 1 && targets->items[0].kind == kind;
}

/* Returns why a random fault never started, or NULL if that may have been chance. */
static const char *why_never_started(const struct harm_view *view, const struct item *entry,
                                     uint32_t index)
{
    const struct scenario *scenario = view->cluster->scenario;
    uint64_t first_ns = entry->from_ns + distribution_min(&entry->every);
    if (first_ns >= entry->until_ns ||
        (scenario->duration_given && first_ns > lengthened_duration_ns(view->cluster)))
        return "its \"every\" is longer than its time window";
    /* Do not report a missing candidate: even in a healthy cluster, whether one
     * exists at a given time depends on the timing of elections. */
    if (is_single_target_of_kind(entry->subject, TARGET_CANDIDATE) &&
        outcomes_of(view)->campaign_ns > entry->from_ns)
        return NULL;
    if (!outcomes_of(view)->items[index].missed_when_calm)
        return NULL;
    return entry->max_down ? "it never found a target within its max_down"
                           : "it never found a target";
}

/* Returns true if an action that visits its targets in turn has not yet reached them all. */
static bool has_unvisited_targets(const struct cluster_state *cluster, uint32_t index)
{
    const struct fault_query query = {.item = index + 1};
    uint32_t left = cluster->scenario->items[index].turns;
    for (const struct deed *fault = NULL; left && (fault = fault_next(cluster, &query, fault));)
        left--;
    return left > 0;
}

/* Returns why the scenario's action at `index` had no effect, "" if it is a timeline entry that
 * never began, or NULL if there is nothing to report. */
static const char *why_no_effect(const struct harm_view *view, uint32_t index)
{
    const struct item *entry = &view->cluster->scenario->items[index];
    const struct health_wait *wait = &view->cluster->health_wait;
    if (wait->is_overdue && wait->item == index + 1)
        return roll_blocked_itself(view->cluster) ? NULL : "";
    /* Items behind a blocked roll are part of that harm, step-unfinished. */
    if (entry->waits_for_health && index >= wait->item && roll_blocked_itself(view->cluster))
        return NULL;
    if (entry->optional || action_does(entry->action, EFFECT(HEALS)))
        return NULL;
    if (!outcomes_of(view)->items[index].first)
        return entry->chaos ? why_never_started(view, entry, index) : "";
    if (outcomes_of(view)->items[index].exited_broker)
        return "could not register and had exited before any fault";
    if (has_unvisited_targets(view->cluster, index))
        return "the run ended before their turn";
    if (judge_item_effect(outcomes_of(view), view->cluster, index) != ITEM_NOT_TESTED)
        return NULL;
    return no_effect_info(view->cluster->deeds[outcomes_of(view)->items[index].first - 1].no_effect)
        ->words;
}

bool action_tested_nothing(const struct harm_view *view, uint32_t index)
{
    return why_no_effect(view, index) != NULL;
}

/* Counts the scenario's actions that had no effect. Reports none if a safety violation, an event
 * limit or a missing target stopped the run, which already explains why later actions did not
 * fire. */
static struct harm_sign detect_unfired_faults(const struct harm_view *view)
{
    const struct cluster_state *cluster = view->cluster;
    struct harm_sign result = {0};
    if (cluster->missed_item || cluster->popped >= cluster->event_limit ||
        (cluster->stream->judge.broken && cluster->stream->stopped))
        return result;
    for (uint32_t i = 0; i < cluster->scenario->item_count; i++)
        if (why_no_effect(view, i) && result.count++ == 0)
            result.subject = i;
    if (cluster->health_wait.is_overdue && !roll_blocked_itself(cluster))
        result.subject = cluster->health_wait.item - 1;
    return result;
}

/* Returns true if the action adds a node that has been a member since the run began. Marking it
 * "optional" would let the run pass without any membership change. */
static bool adds_initial_member(const struct cluster_state *cluster, const struct deed *deed)
{
    const struct fault_query earlier = {.node = raft_set_next(&deed->hit, 0)};
    return deed->no_effect == NO_EFFECT_ALREADY_MEMBER &&
           members_vote(&cluster->scenario->members, earlier.node) &&
           !fault_previous(cluster, &earlier, deed);
}

static const char *describe_unfired_faults(const struct harm_view *view,
                                           const struct harm_sign *result)
{
    const struct item *entry = &view->cluster->scenario->items[result->subject];
    const char *why = why_no_effect(view, result->subject);
    const char *fault = str("the %s in %s", entry->action->name, entry_path(entry));
    const char *others =
        IF(result->count > 1, "; %s more also had no effect", str_count(result->count - 1));
    if (view->cluster->health_wait.is_overdue &&
        view->cluster->health_wait.item == result->subject + 1)
        return str("%s%s", stopped_roll_text(view->cluster), others);
    if (!*why)
        return str("%s never fired%s%s", fault,
                   IF(entry->when.given, " (its trigger is %s event number %u)",
                      record_info(entry->when.kind)->name,
                      entry->when.count ? entry->when.count : 1),
                   others);
    uint32_t exited = outcomes_of(view)->items[result->subject].exited_broker;
    if (exited)
        return str("%s had no effect on %s, which %s%s", fault, node_name(view->cluster, exited),
                   why, others);
    if (has_unvisited_targets(view->cluster, result->subject))
        return str("%s had no effect on some nodes because %s%s", fault, why, others);
    uint32_t first = outcomes_of(view)->items[result->subject].first;
    const struct deed *deed = first ? &view->cluster->deeds[first - 1] : NULL;
    if (deed && adds_initial_member(view->cluster, deed))
        return str("%s had no effect because %s was a voter from the start; count a spare node in "
                   "cluster.nodes, but not in cluster.voters%s",
                   fault, node_name(view->cluster, raft_set_next(&deed->hit, 0)), others);
    return str("%s had no effect because %s%s%s", fault, why,
               IF(!entry->chaos, "; mark it \"optional\" if that may happen"), others);
}

const struct harm harm_fault_not_fired = {
    .name = "fault-not-fired",
    .title = "a fault never fired",
    .predicate = "had a fault that never fired",
    .help = "a fault or operation in the scenario never started or changed nothing, so the run "
            "did not test it. Optional actions, repairs, and random faults that miss by chance, do "
            "not count",
    .metric = "timeline.not_fired",
    .kind = HARM_EVENT,
    .counts_in = "timeline.not_fired",
    .expected_through = {.high = "timeline.not_fired"},
    .find = detect_unfired_faults,
    .text = describe_unfired_faults,
};
