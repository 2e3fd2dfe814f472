/* Builds the list of fixes that a system's users could apply, described with that system's setting
 * names. */
#include "sim/explain/advice/fix.h"

#include <ctype.h>
#include <string.h>

#include "sim/cluster/sets.h"
#include "sim/observe/measure/outage.h"
#include "sim/scenario/edits.h"
#include "sim/scenario/system_settings.h"
#include "sim/study/needless/fault_effect.h"
#include "sim/study/needless/shorter.h"

/* Fixes with the same effort are listed in the order of these functions. */
typedef void fix_proposer(struct fixes *fixes);
static fix_proposer *const makers[] = {
    propose_raft_option_fixes,  propose_timer_fixes,      propose_procedure_fixes,
    propose_membership_fixes,   propose_topic_fixes,      propose_client_fixes,
    propose_client_retry_fixes, propose_fault_removals,   propose_snapshot_fixes,
    extend_fixes_to_all_nodes,  propose_undoing_settings,
};

struct fix *fix_add(struct fixes *fixes, const struct fix_kind *kind)
{
    fixes->items = str_scope_grow(fixes->items, fixes->count, sizeof *fixes->items);
    struct fix *fix = &fixes->items[fixes->count++];
    *fix = (struct fix){.kind = kind, .effort = kind->effort, .traits = kind->traits, .own = ""};
    fix->does = kind->does;
    fix->condition = kind->condition;
    return fix;
}

const char *fix_instruction(const struct fix *fix)
{
    return fix->second ? fix->does : str("%.*s", (int)strcspn(fix->does, ":"), fix->does);
}

const char *fix_reason(const struct fix *fix)
{
    const char *colon = strchr(fix->does, ':');
    return colon && !fix->second ? str_capital(colon + 2) : "";
}

struct fix pair_of_fixes(const struct fix *first, const struct fix *second)
{
    /* Describe a change to the cluster before an operation that moves its leader. But an "If"
     * comes first, because the gain needs both fixes. */
    bool swaps = first->assumes_plan != second->assumes_plan
                     ? second->assumes_plan
                     : first->traits & MOVES_LEADER && !(second->traits & MOVES_LEADER);
    const struct fix *const both[] = {swaps ? second : first, swaps ? first : second};
    const char *does[countof(both)];
    for (size_t i = 0; i < countof(both); i++)
        does[i] = JOIN(" ", fix_instruction(both[i]), IF(*both[i]->own, "(%s)", both[i]->own));
    struct fix pair = {
        first->kind,
        second->kind,
        .does = str("%s, and %c%s", does[0], tolower((unsigned char)*does[1]), does[1] + 1),
        .own = JOIN(", ", both[0]->own, both[1]->own),
        .effort = first->effort > second->effort ? first->effort : second->effort,
        .traits = first->traits | second->traits,
        .waited_ns = max_u64(first->waited_ns, second->waited_ns),
        .shortens = first->shortens || second->shortens,
        .changes_layout = first->changes_layout || second->changes_layout,
        .is_setting = first->is_setting || second->is_setting};
    variant_append_changes(&pair.variant, &first->variant);
    variant_append_changes(&pair.variant, &second->variant);
    if (first->late.sets.count || second->late.sets.count) {
        variant_append_changes(&pair.late, first->late.sets.count ? &first->late : &first->variant);
        variant_append_changes(&pair.late,
                               second->late.sets.count ? &second->late : &second->variant);
    }
    return pair;
}

bool fixes_set_same_key(const struct fix *first, const struct fix *second)
{
    for (size_t i = 0; i < first->variant.sets.count; i++) {
        const char *set = first->variant.sets.items[i];
        /* A deleted entry leaves its index to the next one, and both fixes may extend the run. */
        if (strstr(set, "]=null") || strstr(set, "duration=") == set)
            continue;
        for (size_t k = 0; k < second->variant.sets.count; k++)
            if (strncmp(set, second->variant.sets.items[k], strcspn(set, "=") + 1) == 0)
                return true;
    }
    return false;
}

const char *node_list_json(const struct scenario *scenario, const struct raft_set *nodes)
{
    struct strs names = {0};
    for (uint32_t id = 0; (id = raft_set_next(nodes, id));) {
        const char *name = id <= scenario->node_count ? scenario->nodes[id].name : str("n%u", id);
        while (id > scenario->node_count && scenario_node(scenario, name))
            name = str("%sb", name);
        strs_add(&names, str("\"%s\"", name));
    }
    return str("[%s]", strs_join(names, ","));
}

uint32_t count_common(const struct raft_set *set, const struct raft_set *other)
{
    struct raft_set common = *set;
    set_intersect(&common, other);
    return raft_set_count(&common);
}

/* ---- the scenario ---- */

const struct node_plan *typical_node(const struct scenario *scenario)
{
    const struct node_plan *best = &scenario->nodes[1];
    uint32_t best_count = 0;
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct raft_options *a = &scenario->nodes[id].options;
        uint32_t count = 0;
        for (uint32_t other = 1; other <= scenario->node_count; other++) {
            const struct raft_options *b = &scenario->nodes[other].options;
            count += min_election_timeout_ns(a) == min_election_timeout_ns(b) &&
                     a->election_max == b->election_max && a->pre_vote == b->pre_vote &&
                     a->check_quorum == b->check_quorum;
        }
        if (count <= best_count)
            continue;
        best = &scenario->nodes[id];
        best_count = count;
    }
    return best;
}

const char *system_of(const struct scenario *scenario)
{
    return scenario->nodes[1].backend.build ? NULL : scenario->preset;
}

const char *path_key(const char *name)
{
    return str(strchr(name, '.') ? "[\"%s\"]" : ".%s", name);
}

/* Returns true if the fault cuts all links to and from node `id`, and no other links. */
static bool isolates_only_this_node(const struct cluster_state *cluster, const struct deed *fault,
                                    uint32_t id)
{
    for (uint32_t from = 1; from <= cluster->node_count; from++)
        for (uint32_t to = 1; to <= cluster->node_count; to++) {
            const struct fault_query link = {.from = from, .to = to};
            if (from != to && fault_matches(cluster, fault, &link) != (from == id || to == id))
                return false;
        }
    return true;
}

uint32_t isolated_node(const struct fixes *fixes, const struct deed *fault)
{
    const struct scenario *scenario = fixes->scenario;
    /* With two nodes, a cut link isolates both equally, so neither can be singled out. */
    if (scenario->node_count < 3 ||
        !fault_has_effect(&scenario->items[fault->item], EFFECT(CUTS_LINKS)))
        return 0;
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (isolates_only_this_node(fixes->run->cluster, fault, id))
            return id;
    return 0;
}

struct raft_set nodes_hit_together(const struct fixes *fixes, const struct deed *fault)
{
    const struct fault_query now = {.during = timespan_at(fault->began_ns)};
    struct raft_set nodes = fault->hit;
    for (const struct deed *other = NULL; (other = fault_next(fixes->run->cluster, &now, other));)
        if (other->action == fault->action && other->began_ns == fault->began_ns)
            set_add_all(&nodes, &other->hit);
    return nodes;
}

uint64_t longest_outage_ns(const struct fixes *fixes, uint64_t from_ns, uint64_t to_ns)
{
    uint64_t longest_ns = 0;
    for (struct outage one = {0}; outage_next(fixes->run->measures, OUTAGES_OF_ALL, &one);)
        if (!one.cold_start && one.from_ns < to_ns && one.to_ns > from_ns)
            longest_ns = max_u64(longest_ns, min_u64(one.to_ns, to_ns) - one.from_ns);
    return longest_ns;
}

const cJSON *timeline_entry_json(const struct fixes *fixes, const struct item *entry)
{
    return cJSON_GetArrayItem(json_member(fixes->tree, entry->chaos ? "chaos" : "timeline"),
                              (int)entry_index(fixes->scenario, entry));
}

/* ---- which fixes are possible ---- */

/* Returns true if the real system, such as etcd, has settings for the fix's change to each node,
 * and if its servers would still start with those settings. */
static bool system_allows_fix(const struct scenario *before, const struct scenario *after,
                              const struct fix *fix)
{
    for (uint32_t id = 1; id <= before->node_count; id++) {
        struct node_options from = node_options_of(&before->nodes[id]),
                            to = node_options_of(&after->nodes[id]);
        if (fix->by_command) {
            to.host.hands_over = from.host.hands_over;
            to.host.dead_after_ns = from.host.dead_after_ns;
        }
        if (!system_can_change(after->preset, &from, &to))
            return false;
    }
    return true;
}

/* Returns true if the fix just changes settings, as opposed to hardware, procedures or the version.
 * Risky settings that give up a protection do not count. */
static bool is_configuration_change(const struct fix *fix)
{
    const uint32_t settings = 1U << EFFORT_SETTING | 1U << EFFORT_DEFAULTS | 1U << EFFORT_NUMBER |
                              1U << EFFORT_LONGER | 1U << EFFORT_SHORTER;
    if (fix->traits & REMOVES_FAULTS || fix->names_version)
        return false;
    return settings >> fix->effort & 1 || (fix->effort == EFFORT_VERSION && *fix->own);
}

/* Sets the fix's flags, such as `shortens`, by comparing the scenario without the fix (`before`)
 * and with it (`after`). If fix->own is empty, stores there the real system's settings that apply
 * the fix, such as "pre-vote = true" for etcd. */
static void fill_in_flags_and_real_settings(const struct scenario *before,
                                            const struct scenario *after, struct fix *fix)
{
    const struct node_options from = node_options_of(typical_node(before)),
                              to = node_options_of(typical_node(after));
    if (!*fix->own)
        fix->own = system_describe_changes(after->preset, &from, &to);
    for (size_t i = 0;
         before->elector == &elector_kraft && !*fix->own && i < fix->variant.sets.count; i++)
        fix->own = kafka_timer_text(after, fix->variant.sets.items[i]);
    if (fix->undone && *fix->own) { /* `own` has the system's name and its default value */
        fix->does = "Go back to the default of a setting";
        fix->condition = str("a setting other than the default %s", fix->own);
    }
    if (fix->assumes_plan) { /* the operator's procedure is then no certain cause either */
        fix->does = str("If the downtime was planned, %c%s", tolower((unsigned char)*fix->does),
                        fix->does + 1);
        fix->condition = NULL;
    }
    fix->is_setting = is_configuration_change(fix);
    fix->changes_layout = fix->effort == EFFORT_SERVERS || fix->effort == EFFORT_SHAPE;
    fix->shortens |= shortens_timeouts(before, after);
    fix->lengthens = min_election_timeout_ns(&to.raft) > min_election_timeout_ns(&from.raft);
}

/* Returns true if the goal's measure ignores a node that is down, however far behind that is. */
static bool counts_only_running_nodes(const struct goal *goal)
{
    if (!goal->measure.check)
        return goal->harm == HARM_followers_behind || goal->harm == HARM_replica_out_of_sync;
    return metric_list_contains(harm_at(HARM_followers_behind)->expected_through.high,
                                goal->measure.ref.metric->name);
}

/* Returns false if this type of fix cannot cure the run's harm. For example, a change of timing
 * cannot cure data loss. */
static bool can_address_harm(const struct fix *fix, const struct fixes *fixes)
{
    const struct goal *goal = fixes->goal;
    if (fix->traits & LOSES_SERVER && counts_only_running_nodes(goal))
        return false;
    if (goal->harm == HARM_apply_stalled && !goal->measure.check)
        return fix->traits & (REMOVES_FAULTS | AVOIDS_STALLS);
    if (goal->harm == HARM_safety || goal->harm == HARM_data_lost)
        return fix->traits & (goal->harm == HARM_safety ? KEEPS_SAFE : KEEPS_DATA);
    return true;
}

/* Returns true if the fix is worth trying: it suits the harm, the real system allows it, it changes
 * the scenario, and it differs from the `kept` fixes. If so, also fills in the fix's flags
 * and real settings. */
static bool check_and_fill_in_fix(const struct fixes *fixes, const struct fixes *kept,
                                  struct fix *fix)
{
    struct scenario changed = {0};
    bool ok = fix->variant.sets.count > 0 && can_address_harm(fix, fixes);
    for (size_t i = 0; ok && i < kept->count; i++)
        ok = !variant_equals(&kept->items[i].variant, &fix->variant);
    ok = ok && apply_variant(&fix->variant, fixes->scenario, &changed) &&
         changed.digest != fixes->scenario->digest &&
         !flavor_lacks_more(&changed, fixes->scenario) &&
         system_allows_fix(fixes->scenario, &changed, fix);
    /* A client that no longer waits for replies would only hide the harm. */
    for (uint32_t i = 0; ok && i < fixes->scenario->client_count; i++)
        ok = changed.clients[i].listens || !fixes->scenario->clients[i].listens;
    if (ok)
        fill_in_flags_and_real_settings(fixes->scenario, &changed, fix);
    /* Halving a timeout may be the same setting as going back to its default. */
    for (size_t i = 0; ok && fix->is_setting && *fix->own && i < kept->count; i++)
        ok = !kept->items[i].is_setting || strcmp(kept->items[i].own, fix->own) != 0;
    scenario_close(&changed);
    return ok;
}

/* Returns the fixes that are worth a rerun, easiest first. */
static struct fixes fixes_worth_trying(const struct fixes *all)
{
    struct fixes kept = {0};
    for (enum effort effort = 0; effort <= EFFORT_RISKY; effort++)
        for (size_t i = 0; i < all->count; i++)
            if (all->items[i].effort == effort && check_and_fill_in_fix(all, &kept, &all->items[i]))
                *fix_add(&kept, all->items[i].kind) = all->items[i];
    return kept;
}

struct fixes list_candidate_fixes(const struct run *run, const struct goal *goal)
{
    const struct scenario *scenario = run->scenario;
    struct json json;
    struct error error;
    bool ok = json_open(&json, scenario->file, scenario->text, strlen(scenario->text), &error);
    struct fixes all = {scenario, &typical_node(scenario)->options, json.root, run, .goal = goal};
    list_settings_objects(&all);
    for (size_t i = 0; ok && i < countof(makers); i++)
        makers[i](&all);
    const struct fixes kept = fixes_worth_trying(&all);
    json_close(&json);
    return kept;
}
