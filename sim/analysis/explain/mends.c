/* Cures that take a fault away: faster disks, more processor time, a mended network or clock. Each
 * mends all faults of its kind, because another seed has another leader. */
#include <string.h>

#include "sim/analysis/explain/ideas.h"
#include "sim/base/quantity.h"

/* etcd's documentation asks for syncs within 10 ms. */
#define FAST_WRITE_NS (10 * NS_PER_MS)
#define FAST_STEP_NS (NS_PER_MS / 10)

enum mended { MENDS_NOTHING, MENDS_DISK, MENDS_CPU, MENDS_LINK, MENDS_DISTANCE, MENDS_CLOCK };

/* A delay without an end is the distance between servers, not a fault of the network. */
static enum mended mended_by(const struct item *item)
{
    const struct action *action = item->action;
    if (action_does(action, EFFECT(DELAYS)) && !item->for_given)
        return MENDS_DISTANCE;
    if (action_does(action, EFFECT(CHANGES_CLOCK)))
        return MENDS_CLOCK;
    if (action_does(action, EFFECTS_DELAYING_WRITES | EFFECT(FAILS_WRITES)) && action->ends_by)
        return MENDS_DISK;
    if (action->cause == CAUSE_PAUSE)
        return MENDS_CPU;
    bool parts = action->cause == CAUSE_LINK || action->cause == CAUSE_ISOLATE ||
                 action->cause == CAUSE_PARTITION || action_does(action, EFFECT(CHANGES_ADDRESS));
    return parts && action->ends_by ? MENDS_LINK : MENDS_NOTHING;
}

static uint64_t fast_write_ns(const struct usual *usual)
{
    uint64_t tenth_ns = round_near(least_election_ns(usual->options) / 10, 1);
    return tenth_ns < FAST_WRITE_NS ? tenth_ns : FAST_WRITE_NS;
}

static void mend_item(const struct usual *usual, const struct item *item, struct advice *advice)
{
    const struct short_text path = item_path(usual, item);
    if (field_find(item->action->fields, "fsync"))
        idea_set(advice, "%s.fsync=%s", path.text, duration_write(fast_write_ns(usual)).text);
    else if (!item->action->ends_by)
        idea_set(advice, "%s.by=0s", path.text);
    else
        idea_set(advice, "%s.for=0s", path.text);
}

/* Mends the items of a kind, if one of them came before an outage, and names the first such. */
static void mend_items(const struct usual *usual, enum mended kind, struct advice *advice)
{
    const struct scenario *scenario = usual->scenario;
    const struct cluster_state *cluster = usual->explain->cluster;
    const struct deed *first = NULL;
    uint32_t count = 0;
    const struct fault_query any = {0};
    for (const struct deed *deed = NULL; (deed = fault_next(cluster, &any, deed));) {
        if (mended_by(&scenario->items[deed->item]) != kind || !deed_is_suspect(usual, deed))
            continue;
        first = first ? first : deed;
        count++;
    }
    if (!first)
        return;
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if (mended_by(&scenario->items[i]) == kind)
            mend_item(usual, &scenario->items[i], advice);
    struct text text = {0};
    if (action_does(first->action, EFFECT(CHANGES_ADDRESS)))
        idea_say(advice, "servers keep their addresses, or their peers learn the new ones at once");
    text_add(&text, "%s. The fault%s: ", advice->why, count > 1 ? "s" : "");
    deed_words(usual->explain, first, &text);
    if (count > 1)
        text_add(&text, " and %s more", short_count(count - 1).text);
    idea_say(advice, text_of(&text));
    text_close(&text);
}

/* Does the delay take a quarter of an election timeout or more, if only now and then? */
static bool is_slow(const struct usual *usual, const struct distribution *delay)
{
    return distribution_high(delay) * 4 >= least_election_ns(usual->options);
}

/* Slow only now and then: others use the disk or the link too. */
static bool has_spikes(const struct usual *usual, const struct distribution *delay)
{
    return is_slow(usual, delay) &&
           distribution_median(delay) * 10 <= least_election_ns(usual->options) &&
           distribution_median(delay) * 10 < distribution_high(delay);
}

static struct short_text median_text(const struct distribution *delay)
{
    return duration_write(round_near(distribution_median(delay), 2));
}

bool idea_mend_disks(const struct usual *usual, struct advice *advice)
{
    const struct distribution *fsync = &usual->scenario->fsync;
    if (has_spikes(usual, fsync)) {
        idea_set(advice, "disk.fsync=%s", median_text(fsync).text);
        idea_say(advice, "a dedicated disk: every write takes the usual time");
    } else if (is_slow(usual, fsync)) {
        idea_set(advice, "disk.fsync=%s", duration_write(fast_write_ns(usual)).text);
    }
    mend_items(usual, MENDS_DISK, advice);
    return advice->set_count > 0;
}

bool idea_mend_cpu(const struct usual *usual, struct advice *advice)
{
    const struct distribution *step = &usual->scenario->step_time;
    /* A leader takes a step for each message, so short steps add up. */
    if (distribution_high(step) * 100 >= least_election_ns(usual->options))
        idea_set(advice, "cluster.step=%s", duration_write(FAST_STEP_NS).text);
    mend_items(usual, MENDS_CPU, advice);
    return advice->set_count > 0;
}

/* Calls `mend` with the network, and with each entry of its `links` and `interfaces`. */
static void mend_rules(const struct usual *usual,
                       void (*mend)(const cJSON *rule, const char *path, struct advice *advice),
                       struct advice *advice)
{
    static const char *const lists[] = {"links", "interfaces"};
    const cJSON *network = json_member(usual->tree, "network");
    mend(network, "network", advice);
    for (size_t i = 0; i < countof(lists); i++) {
        const cJSON *list = json_member(network, lists[i]);
        uint32_t position = 0;
        for (const cJSON *rule = list ? list->child : NULL; rule; rule = rule->next) {
            char path[ADVICE_TEXT];
            snprintf(path, sizeof path, "network.%s[%u]", lists[i], position++);
            mend(rule, path, advice);
        }
    }
}

/* A loss of about 1 % or more is a fault. */
static void mend_loss(const cJSON *rule, const char *path, struct advice *advice)
{
    const cJSON *loss = json_member(rule, "loss");
    uint64_t share = 0;
    if (loss && probability_parse(loss->valuestring, &share) && share >= UINT64_MAX / 101)
        idea_set(advice, "%s.loss=0", path);
}

static void mend_bandwidth(const cJSON *rule, const char *path, struct advice *advice)
{
    if (json_member(rule, "bandwidth"))
        idea_set(advice, "%s.bandwidth=10Gbit/s", path);
}

bool idea_mend_bandwidth(const struct usual *usual, struct advice *advice)
{
    mend_rules(usual, mend_bandwidth, advice);
    return advice->set_count > 0;
}

bool idea_mend_links(const struct usual *usual, struct advice *advice)
{
    const struct distribution *latency = &usual->scenario->classes[0].latency;
    const cJSON *network = json_member(usual->tree, "network");
    mend_rules(usual, mend_loss, advice);
    if (has_spikes(usual, latency) && json_member(network, "rtt"))
        idea_set(advice, "network.rtt=%s",
                 duration_write(round_near(2 * distribution_median(latency), 2)).text);
    else if (has_spikes(usual, latency))
        idea_set(advice, "network.latency=%s", median_text(latency).text);
    mend_items(usual, MENDS_LINK, advice);
    return advice->set_count > 0;
}

bool idea_mend_distance(const struct usual *usual, struct advice *advice)
{
    mend_items(usual, MENDS_DISTANCE, advice);
    return advice->set_count > 0;
}

bool idea_mend_clocks(const struct usual *usual, struct advice *advice)
{
    for (uint32_t id = 1; id <= usual->scenario->node_count; id++)
        if (usual->scenario->nodes[id].drift_ppm)
            idea_set(advice, "clocks.%s.drift_ppm=0", usual->scenario->nodes[id].name);
    mend_items(usual, MENDS_CLOCK, advice);
    return advice->set_count > 0;
}

bool is_faultless(const struct usual *usual)
{
    struct advice mends = {0};
    return !idea_mend_cpu(usual, &mends) && !idea_mend_links(usual, &mends) &&
           !idea_mend_bandwidth(usual, &mends) && !idea_mend_clocks(usual, &mends) &&
           !cause_is_suspect(usual, CAUSE_DISK) && !cause_is_suspect(usual, CAUSE_CRASH) &&
           !cause_is_suspect(usual, CAUSE_REMOVAL);
}
