/* Cures that change timers. */
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/batch/batch.h"
#include "sim/analysis/explain/cause.h"
#include "sim/analysis/explain/ideas.h"
#include "sim/base/quantity.h"
#include "sim/scenario/bind.h"
#include "sim/scenario/system_settings.h"

/* Sets the timers of `wanted` that differ from `present`, as options of the cluster. */
static bool set_timers(const struct raft_options *present, const struct raft_options *wanted,
                       struct advice *advice)
{
    struct option_text was[TIMER_OPTIONS_MAX], is[TIMER_OPTIONS_MAX];
    uint32_t before = timer_options(present, was), count = timer_options(wanted, is);
    for (uint32_t i = 0; i < count; i++) {
        const char *value = is[i].value.text;
        size_t size = strlen(value);
        bool quoted = *value == '"', same = false;
        for (uint32_t k = 0; k < before; k++)
            same |= strcmp(was[k].key, is[i].key) == 0 && strcmp(was[k].value.text, value) == 0;
        if (!same)
            idea_set(advice, "cluster.raft.%s=%.*s", is[i].key, (int)size - 2 * quoted,
                     value + quoted);
    }
    return advice->set_count > 0;
}

/* Heartbeats must come well within the least timeout. */
static bool set_scaled(const struct usual *usual, uint64_t by, uint64_t of, struct advice *advice)
{
    struct raft_options wanted = *usual->options;
    if (!system_scale_elections(usual->scenario->preset, &wanted, by, of) ||
        least_election_ns(&wanted) < NS_PER_MS)
        return false;
    if (wanted.heartbeat * 2 > wanted.election_min)
        wanted.heartbeat = wanted.election_min > 5 ? wanted.election_min / 5 : 1;
    return set_timers(usual->options, &wanted, advice);
}

/* An election timeout stays at least ten round trips long, as etcd's documentation asks. */
bool idea_shorter(const struct usual *usual, struct advice *advice)
{
    enum { ROUND_TRIPS = 10 };
    for (uint32_t i = 0; i < usual->scenario->class_count; i++)
        if (2 * distribution_median(&usual->scenario->classes[i].latency) * ROUND_TRIPS >
            least_election_ns(usual->options) / 2)
            return false;
    return set_scaled(usual, 1, 2, advice);
}

bool idea_default_timers(const struct usual *usual, struct advice *advice)
{
    if (system_is_free(usual->scenario->preset))
        return false;
    const struct raft_options preset = preset_options(preset_find(usual->scenario->preset)).raft;
    return least_election_ns(&preset) > least_election_ns(usual->options) &&
           set_timers(usual->options, &preset, advice);
}

/* ---- longer ---- */

/* The longest time that a distribution among the parameters of a deed gives; 0: it has none. */
static uint64_t parameter_high_ns(const struct deed *deed, const char *name)
{
    const struct field *field = field_find(deed->action->fields, name);
    return field && field->kind == FIELD_DISTRIBUTION
               ? distribution_high((const void *)((const char *)deed->params + field->offset))
               : 0;
}

/* The longest silence of a node that then went on: a write, a pause, or links that held messages.
 * A silent follower counts too, for it may campaign when it wakes. 0: there was none. */
static uint64_t longest_silence_ns(const struct usual *usual)
{
    const struct explain *explain = usual->explain;
    const struct cluster_state *cluster = explain->cluster;
    uint64_t longest_ns = 0;
    for (uint32_t i = 1; i < explain->page.episode_count; i++) {
        const struct lost_leader *former = &explain->watch->lost_leaders[i];
        if (explain->page.episodes[i].cause == CAUSE_DISK && former->write_to_ns != NONE_NS)
            longest_ns = max_u64(longest_ns, former->write_to_ns - former->write_from_ns);
    }
    const struct fault_query lasting = {.lasting = true};
    for (const struct deed *deed = NULL; (deed = fault_next(cluster, &lasting, deed));) {
        if (!deed_is_suspect(usual, deed))
            continue;
        if (action_does(deed->action, EFFECT(PAUSES) | EFFECT(HOLDS_MESSAGES)) &&
            fault_end_ns(deed) < NS_MAX)
            longest_ns = max_u64(longest_ns, fault_end_ns(deed) - deed->began_ns);
        else if (action_does(deed->action, EFFECT(SLOWS_STEPS)))
            longest_ns = max_u64(longest_ns, parameter_high_ns(deed, "add"));
        else if (action_does(deed->action, EFFECT(FLAPS_LINKS)))
            longest_ns = max_u64(longest_ns, parameter_high_ns(deed, "down"));
    }
    return longest_ns;
}

/* A round trip on the slowest link, and a write. */
static uint64_t broadcast_ns(const struct usual *usual)
{
    const struct cluster_state *cluster = usual->explain->cluster;
    uint64_t link_ns = 0, added_ns = 0;
    for (uint32_t i = 0; i < usual->scenario->class_count; i++)
        link_ns = max_u64(link_ns, distribution_high(&usual->scenario->classes[i].latency));
    const struct fault_query delays = {.effects = EFFECT(DELAYS)};
    for (const struct deed *deed = NULL; (deed = fault_next(cluster, &delays, deed));)
        added_ns = max_u64(added_ns, parameter_high_ns(deed, "add"));
    return 2 * (link_ns + added_ns) + distribution_high(&usual->scenario->fsync);
}

/* Twice as long, plus a logged stall; then twice the broadcast time, which must be far below the
 * election timeout (paper, section 5.6); then longer than the longest silence. The last two hold
 * for the time after which a leader without answers steps down, too. */
bool idea_longer(const struct usual *usual, struct advice *advice)
{
    uint64_t least_ns = least_election_ns(usual->options);
    uint64_t quorum_ns = usual->options->quorum_timeout * timer_unit_ns(usual->options);
    if (usual->turn == 0)
        return set_scaled(usual, usual->stalled + 2, 1, advice);
    uint64_t wanted_ns =
        usual->turn == 1 ? 2 * broadcast_ns(usual) : longest_silence_ns(usual) + least_ns;
    least_ns = quorum_ns && quorum_ns < least_ns ? quorum_ns : least_ns;
    uint64_t by = (wanted_ns + least_ns - 1) / least_ns;
    return by > 2 && by < 10000 && set_scaled(usual, by, 1, advice);
}

/* Where no fault explains the outage, the timeouts are its cause. */
bool idea_long_enough(const struct usual *usual, struct advice *advice)
{
    return is_faultless(usual) && idea_longer(usual, advice);
}

static bool widen(const struct usual *usual, struct advice *advice)
{
    struct raft_options wanted = *usual->options;
    uint64_t width = max_u64(wanted.election_max - wanted.election_min, wanted.election_min / 4);
    wanted.election_max = wanted.election_min + 3 * width;
    return set_timers(usual->options, &wanted, advice);
}

/* Followers that time out within one broadcast time of each other split their votes. */
static bool is_range_too_narrow(const struct usual *usual)
{
    const struct raft_options *options = usual->options;
    return usual->explain &&
           options->election_max - options->election_min < options->election_min / 4 &&
           (options->election_max - options->election_min) * timer_unit_ns(options) <
               broadcast_ns(usual);
}

bool idea_random_enough(const struct usual *usual, struct advice *advice)
{
    return is_range_too_narrow(usual) && widen(usual, advice);
}

bool idea_spread(const struct usual *usual, struct advice *advice)
{
    return !is_range_too_narrow(usual) && widen(usual, advice);
}

/* Where a heartbeat is one tick, ticks become shorter and timeouts have more of them. */
bool idea_heartbeat(const struct usual *usual, struct advice *advice)
{
    struct raft_options wanted = *usual->options;
    if (wanted.heartbeat * timer_unit_ns(&wanted) < 2 * NS_PER_MS)
        return false;
    if (wanted.tick_ns && wanted.heartbeat == 1) {
        wanted.tick_ns /= 2;
        wanted.election_base *= 2;
        wanted.election_min *= 2;
        wanted.election_max = 2 * wanted.election_max + 1;
        wanted.candidate_min *= 2;
        wanted.candidate_max *= 2;
    } else {
        wanted.heartbeat /= 2;
    }
    return set_timers(usual->options, &wanted, advice);
}

/* ---- equal ---- */

/* Sets the options at `path` to what they say besides timers, if they have any timer. */
static void drop_timers(const cJSON *options, const char *path, struct advice *advice)
{
    static const char *const timers[] = {"preset",           "tick",
                                         "election_ticks",   "min_election_ticks",
                                         "heartbeat_ticks",  "max_election_ticks",
                                         "election_timeout", "heartbeat",
                                         "quorum_timeout",   "candidate_timeout"};
    cJSON *rest = cJSON_Duplicate(options, true);
    for (size_t i = 0; rest && i < countof(timers); i++)
        cJSON_DeleteItemFromObjectCaseSensitive(rest, timers[i]);
    if (cJSON_GetArraySize(rest) < cJSON_GetArraySize(options)) {
        char *text = json_text(rest);
        idea_set(advice, "%s=%s", path, text);
        free(text);
    }
    cJSON_Delete(rest);
}

static void drop_own_timers(const struct usual *usual, struct advice *advice)
{
    const cJSON *overrides = json_member(json_member(usual->tree, "cluster"), "overrides");
    char path[ADVICE_TEXT];
    for (const cJSON *one = overrides ? overrides->child : NULL; one; one = one->next) {
        snprintf(path, sizeof path, "cluster.overrides.%s", one->string);
        drop_timers(one, path, advice);
    }
    for (uint32_t i = 0; i < usual->scenario->item_count; i++) {
        const struct item *item = &usual->scenario->items[i];
        snprintf(path, sizeof path, "%s.set", item_path(usual, item).text);
        drop_timers(json_member(item_tree(usual, item), "set"), path, advice);
    }
}

/* The options with the longest election timeout that a node started with or ended with. */
static const struct raft_options *slowest_options(const struct usual *usual)
{
    const struct cluster_state *cluster = usual->explain->cluster;
    const struct raft_options *slowest = usual->options;
    for (uint32_t id = 1; id <= usual->scenario->node_count; id++) {
        const struct raft_options *both[] = {&usual->scenario->nodes[id].options,
                                             &cluster->nodes[id]->options};
        for (size_t i = 0; i < countof(both); i++)
            if (least_election_ns(both[i]) > least_election_ns(slowest))
                slowest = both[i];
    }
    return slowest;
}

/* All nodes get the timers of the slowest; then those of most nodes. */
bool idea_equal_timers(const struct usual *usual, struct advice *advice)
{
    const struct raft_options *slowest = slowest_options(usual);
    const struct raft_options *wanted = usual->turn == 0 ? slowest : usual->options;
    struct scenario alike = {0};
    struct text own = {0};
    drop_own_timers(usual, advice);
    bool ok = advice->set_count > 0 && advice_read(usual->explain, advice, &alike);
    if (ok)
        set_timers(usual_options(&alike), wanted, advice);
    scenario_close(&alike);
    advice->shortens = wanted != slowest;
    system_add_settings(usual->scenario->preset, NULL, wanted, &own);
    snprintf(advice->own, sizeof advice->own, "%s", text_of(&own));
    text_close(&own);
    return ok;
}
