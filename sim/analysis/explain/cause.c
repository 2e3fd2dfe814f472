/* What took a leader away, in words. */
#include <inttypes.h>

#include "sim/analysis/explain/cause.h"

/* A write may outlast the action that slowed it. */
static const struct deed *deed_on_write(const struct explain *explain, uint32_t node,
                                        uint64_t from_ns)
{
    const struct cluster_state *cluster = explain->page.report->run->cluster;
    for (uint32_t i = cluster->deed_count; from_ns != NONE_NS && i-- > 0;) {
        const struct deed *deed = &cluster->deeds[i];
        if (deed->action->traits & ACTION_OF_DISK && raft_set_has(&deed->nodes, node) &&
            deed->began_ns <= from_ns && deed->end_ns > from_ns)
            return deed;
    }
    return NULL;
}

/* The deed that did it: the item's last before the loss. If that was over, its next: a fault may
 * hit a leader that is already waiting. */
const struct deed *deed_behind(const struct explain *explain, const struct episode *episode)
{
    const struct cluster_state *cluster = explain->page.report->run->cluster;
    size_t at = (size_t)(episode - explain->page.episodes);
    if (!episode->item && episode->cause == CAUSE_DISK)
        return deed_on_write(explain, episode->lost, explain->watch->scenes[at].write_from_ns);
    const struct deed *found = NULL;
    for (uint32_t i = cluster->deed_count; i-- > 0;) {
        const struct deed *deed = &cluster->deeds[i];
        if (deed->item + 1 != episode->item || deed->began_ns > episode->noticed_ns)
            continue;
        if (deed->began_ns <= episode->begin_ns)
            return !found || deed->running || deed->ended_ns > episode->begin_ns ? deed : found;
        found = deed;
    }
    return found;
}

/* How long the write blocked the leader: up to the run's end if it never ended. */
static uint64_t write_ns(const struct explain *explain, const struct scene *scene)
{
    uint64_t end_ns = scene->write_to_ns == NONE_NS ? explain->page.report->run->simulated_ns
                                                    : scene->write_to_ns;
    return scene->write_from_ns == NONE_NS ? 0 : end_ns - scene->write_from_ns;
}

static bool is_by(const struct deed *deed, const struct action *action)
{
    return deed && deed->action == action;
}

static void write_text(const struct explain *explain, const struct episode *episode,
                       const struct scene *scene, struct text *text)
{
    uint64_t usual_ns = distribution_median(&explain->page.scenario->fsync);
    const char *lost = name_of(explain, episode->lost);
    if (is_by(deed_behind(explain, episode), &action_disk_full)) {
        text_add(text, "a disk write of %s failed, and %s stopped", lost, lost);
        return;
    }
    if (scene->leads && raft_set_count(&scene->hung) > 1) {
        text_add(text, "disk writes of ");
        names_text(explain, &scene->hung, text);
        text_add(text, " hung, so %s commits nothing", lost);
        return;
    }
    if (scene->write_from_ns == NONE_NS) {
        text_add(text, "%s was blocked by its disk", lost);
        return;
    }
    text_add(text, "a disk write of %s %s %s", lost,
             scene->write_to_ns == NONE_NS ? "has hung for" : "took",
             length_text(write_ns(explain, scene)).text);
    if (usual_ns)
        text_add(text, " instead of %s", length_text(usual_ns).text);
    text_add(text, scene->leads ? ", so it commits nothing" : " and blocked it");
}

static void transfer_text(const struct explain *explain, const struct episode *episode,
                          const struct scene *scene, struct text *text)
{
    const char *lost = name_of(explain, episode->lost), *heir = name_of(explain, scene->heir);
    if (scene->heir && scenario_is_kraft(explain->page.scenario))
        text_add(text, "%s %sresigned, with %s as its first successor", lost,
                 is_by(deed_behind(explain, episode), &action_stop) ? "was shut down and " : "",
                 heir);
    else if (!scene->heir)
        text_add(text, "%s transferred its leadership", lost);
    else if (episode->outcome == OUTCOME_ELECTED && episode->leader == scene->heir)
        text_add(text, "%s transferred leadership to %s", lost, heir);
    else
        text_add(text,
                 "%s began to transfer leadership to %s, and took no commands until it aborted "
                 "the transfer",
                 lost, heir);
}

void heir_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct cluster_state *cluster = explain->page.report->run->cluster;
    const struct episode *episode = &explain->page.episodes[at];
    uint32_t dropped = 0;
    if (episode->cause != CAUSE_TRANSFER)
        return;
    uint32_t heir = explain->watch->scenes[at].heir;
    if (!heir || episode->leader == heir)
        return;
    for (uint32_t i = cluster->deed_count; i-- > 0;) {
        const struct deed *deed = &cluster->deeds[i];
        if (!deed->action->end || deed->began_ns > episode->begin_ns ||
            deed->end_ns <= episode->begin_ns ||
            !(raft_set_has(&deed->nodes, heir) || deed_covers(deed, episode->lost, heir)))
            continue;
        text_add(text, " %s could not take over: ", name_of(explain, heir));
        deed_words(explain, deed, text);
        text_add(text, ".");
        break;
    }
    for (uint64_t i = 0; i < explain->watch->seen_count; i++) {
        const struct seen *seen = watch_seen(explain->watch, i);
        dropped += seen && seen->record.kind == RECORD_PROPOSAL_DROPPED &&
                   seen->record.at_ns >= episode->begin_ns && seen->record.at_ns <= episode->end_ns;
    }
    if (dropped)
        text_add(text, " %s commands were dropped.", short_count(dropped).text);
}

void host_text(const struct explain *explain, uint32_t node, struct text *text)
{
    static const char *const helps[] = {
#define X(id, key, help) help,
        HOST_FAULTS(X)
#undef X
    };
    uint32_t faults = explain->page.scenario->nodes[node].host.faults;
    for (enum host_fault fault = 0; fault < HOST_FAULT_COUNT; fault++)
        if (faults >> fault & 1)
            text_add(text, " The program that runs Raft has %s: %s.", host_fault_key(fault),
                     helps[fault]);
}

static void quorum_cause_text(const struct explain *explain, const struct episode *episode,
                              const struct scene *scene, struct text *text)
{
    const char *lost = name_of(explain, episode->lost);
    const struct deed *deed = deed_behind(explain, episode);
    if (deed && deed->action->of_members)
        text_add(text, "%s lost its quorum when the members changed", lost);
    else if (!episode->by)
        text_add(text, "%s lost its quorum", lost);
    else if (is_by(deed, &action_new_address))
        text_add(text, "%s lost its quorum when %s restarted under a new address", lost,
                 name_of(explain, episode->by));
    else if (is_by(deed, &action_isolate))
        text_add(text, "%s lost its quorum when %s was cut off", lost,
                 name_of(explain, episode->by));
    else if (episode->awaited && scene->by_up && deed)
        text_add(text, "%s lost its quorum when %s %s", lost, name_of(explain, episode->by),
                 deed->action->cause == CAUSE_DISK ? "waited for its disk" : "stopped responding");
    else
        text_add(text, "%s lost its quorum when %s %s", lost, name_of(explain, episode->by),
                 !scene->by_up    ? "crashed"
                 : scene->by_held ? "stopped responding"
                                  : "could not write to its disk");
}

void cause_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct episode *episode = &explain->page.episodes[at];
    const char *lost = name_of(explain, episode->lost);
    if (episode->cause == CAUSE_START) {
        text_add(text, "%s", cause_info(CAUSE_START)->clause);
        return;
    }
    const struct scene *scene = &explain->watch->scenes[at];
    bool apart = episode->cause == CAUSE_LINK || episode->cause == CAUSE_UNPLANNED;
    if (episode->cause == CAUSE_DISK)
        write_text(explain, episode, scene, text);
    else if (episode->awaited == AWAITED_ANSWERS && apart)
        text_add(text, "%s stopped getting answers from a quorum", lost);
    else if (episode->awaited && episode->cause == CAUSE_CRASH)
        text_add(text, "%s began to wait for a quorum, and later went down", lost);
    else if (episode->cause == CAUSE_PAUSE && !is_by(deed_behind(explain, episode), &action_pause))
        text_add(text, "%s was blocked by a step that took too long", lost);
    else if (episode->cause == CAUSE_CRASH && is_by(deed_behind(explain, episode), &action_stop))
        text_add(text, "%s was shut down", lost);
    else if (episode->cause == CAUSE_CRASH &&
             is_by(deed_behind(explain, episode), &action_new_address))
        text_add(text, "%s restarted under a new address", lost);
    else if (scene->leads && apart)
        text_add(text, "%s stopped committing, though it leads", lost);
    else if (episode->cause == CAUSE_TRANSFER)
        transfer_text(explain, episode, scene, text);
    else if (episode->cause == CAUSE_QUORUM)
        quorum_cause_text(explain, episode, scene, text);
    else
        text_add(text, "%s %s", lost, cause_info(episode->cause)->verb);
}

/* ---- many of them ---- */

void causes_text(const struct explain *explain, struct text *text)
{
    enum { MANY = 3 };
    uint32_t counts[CAUSE_COUNT] = {0}, most = CAUSE_START;
    uint64_t longest_ns = 0;
    for (uint32_t i = 1; i < explain->page.episode_count; i++) {
        uint32_t cause = explain->page.episodes[i].cause;
        uint64_t held_ns = cause == CAUSE_DISK ? write_ns(explain, &explain->watch->scenes[i]) : 0;
        most = ++counts[cause] > counts[most] ? cause : most;
        longest_ns = held_ns > longest_ns ? held_ns : longest_ns;
    }
    if (counts[most] < MANY)
        return;
    text_add(text, "Most often (%s times) %s", short_count(counts[most]).text,
             cause_info(most)->clause);
    if (most == CAUSE_DISK)
        text_add(text, ", for up to %s", length_text(longest_ns).text);
    text_add(text, ". ");
}
