/* The table of settings that may help: each says whether this scenario leaves room for it. */
#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

#include "sim/analysis/batch/batch.h"
#include "sim/analysis/explain/cause.h"
#include "sim/analysis/explain/gist.h"
#include "sim/analysis/explain/ideas.h"
#include "sim/base/quantity.h"
#include "sim/scenario/system_settings.h"

void idea_set(struct advice *advice, const char *format, ...)
{
    va_list arguments;
    if (advice->set_count == ADVICE_SETS_MAX) {
        advice->too_long = true;
        return;
    }
    va_start(arguments, format);
    int size = vsnprintf(advice->sets[advice->set_count++], ADVICE_TEXT, format, arguments);
    va_end(arguments);
    advice->too_long |= size >= ADVICE_TEXT;
}

void idea_say(struct advice *advice, const char *why)
{
    if (strlen(why) < sizeof advice->why)
        snprintf(advice->why, sizeof advice->why, "%s", why);
}

/* ---- items ---- */

uint32_t timeline_count(const struct scenario *scenario)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++)
        count += !scenario->items[i].chaos;
    return count;
}

static const char *list_of(const struct item *item)
{
    return item->chaos ? "chaos" : "timeline";
}

static uint32_t position_of(const struct scenario *scenario, const struct item *item)
{
    return (uint32_t)(item - scenario->items) - (item->chaos ? timeline_count(scenario) : 0);
}

struct short_text item_path(const struct usual *usual, const struct item *item)
{
    struct short_text path;
    snprintf(path.text, sizeof path.text, "%s[%u]", list_of(item),
             position_of(usual->scenario, item));
    return path;
}

const cJSON *item_tree(const struct usual *usual, const struct item *item)
{
    return cJSON_GetArrayItem(json_member(usual->tree, list_of(item)),
                              (int)position_of(usual->scenario, item));
}

bool deed_is_suspect(const struct usual *usual, const struct deed *deed)
{
    const struct page *page = &usual->explain->page;
    uint64_t until_ns = fault_end_ns(deed) + settling_ns(usual->scenario);
    for (uint32_t i = 0; i < page->episode_count; i++) {
        const struct episode *episode = &page->episodes[i];
        bool smooth = i == 0 && episode->terms <= 1 && episode->outcome == OUTCOME_ELECTED;
        if (!smooth && episode->begin_ns <= until_ns &&
            deed->began_ns <= episode->begin_ns + lasted_ns(page->report->run, episode))
            return true;
    }
    return page->episode_count == 1 || measures_of_topics(page->report->run->measures);
}

bool cause_is_suspect(const struct usual *usual, enum cause cause)
{
    const struct cluster_state *cluster = usual->explain->cluster;
    const struct fault_query query = {.causes = 1u << cause};
    for (const struct deed *deed = NULL; (deed = fault_next(cluster, &query, deed));)
        if (deed_is_suspect(usual, deed))
            return true;
    return false;
}

/* ---- how elections go ---- */

static bool pre_vote(const struct usual *usual, struct advice *advice)
{
    idea_set(advice, "cluster.raft.pre_vote=true");
    return !usual->options->pre_vote && !idea_operation(usual, OPERATION_UPGRADE, advice);
}

static bool full_timeout(const struct usual *usual, struct advice *advice)
{
    idea_set(advice, "cluster.raft.skip_first_ticks=false");
    return usual->scenario->nodes[1].host.skip_first_ticks &&
           (!usual->explain || cause_is_suspect(usual, CAUSE_CRASH));
}

static bool check_quorum(const struct usual *usual, struct advice *advice)
{
    idea_set(advice, "cluster.raft.check_quorum=true");
    return !usual->options->check_quorum;
}

static bool both(const struct usual *usual, struct advice *advice)
{
    idea_set(advice, "cluster.raft.pre_vote=true");
    idea_set(advice, "cluster.raft.check_quorum=true");
    return !usual->options->pre_vote && !usual->options->check_quorum;
}

static bool no_check_quorum(const struct usual *usual, struct advice *advice)
{
    idea_set(advice, "cluster.raft.check_quorum=false");
    return usual->options->check_quorum && usual->options->read != RAFT_READ_LEASE;
}

static bool no_priority(const struct usual *usual, struct advice *advice)
{
    bool any = false;
    for (uint32_t id = 1; id <= usual->scenario->node_count; id++) {
        if (!usual->scenario->nodes[id].options.priority)
            continue;
        idea_set(advice, "cluster.overrides.%s.priority=0", usual->scenario->nodes[id].name);
        any = true;
    }
    return any;
}

static bool candidates_grant(const struct usual *usual, struct advice *advice)
{
    idea_set(advice, "cluster.raft.candidates_refuse=false");
    return usual->options->candidates_refuse;
}

static bool removes_nodes(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if (scenario->items[i].action->cause == CAUSE_REMOVAL)
            return true;
    return false;
}

static bool step_down(const struct usual *usual, struct advice *advice)
{
    idea_set(advice, "cluster.raft.step_down_on_removal=true");
    return removes_nodes(usual->scenario) && usual->options->flavor != RAFT_PAPER &&
           !usual->options->step_down_on_removal;
}

static bool stop_removed(const struct usual *usual, struct advice *advice)
{
    idea_set(advice, "cluster.raft.exit_on_removal=0s");
    return removes_nodes(usual->scenario) && !usual->scenario->nodes[1].host.exits;
}

static bool checked_changes(const struct usual *usual, struct advice *advice)
{
    idea_set(advice, "cluster.raft.unchecked_changes=false");
    return usual->options->unchecked_changes;
}

/* ---- reads ---- */

static bool read_index(const struct usual *usual, struct advice *advice)
{
    idea_set(advice, "cluster.raft.read=index");
    return usual->scenario->any_reads && usual->options->read != RAFT_READ_INDEX;
}

/* A leader must stop trusting its lease before any voter may elect another: a tenth is for clocks
 * that drift apart. */
static bool read_lease(const struct usual *usual, struct advice *advice)
{
    const struct raft_options *options = usual->options;
    uint64_t lease_ns = options->election_base * timer_unit_ns(options) / 10 * 9;
    if (options->read != RAFT_READ_LEASE)
        idea_set(advice, "cluster.raft.read=lease");
    if (!options->check_quorum)
        idea_set(advice, "cluster.raft.check_quorum=true");
    idea_set(advice, "cluster.raft.read_lease=%s", duration_write(lease_ns).text);
    return usual->scenario->any_reads && options->read != RAFT_READ_INDEX &&
           (!options->read_lease_ns || options->read_lease_ns > lease_ns);
}

/* ---- disks and hosts ---- */

/* Only the author of the program around the protocol decides whether a write blocks the whole node.
 */
static bool owns_host(const struct usual *usual)
{
    struct raft_options other = *usual->options;
    other.async_storage = !other.async_storage;
    return system_can_set(usual->scenario->preset, usual->options, &other);
}

static bool disk_apart(const struct usual *usual, struct advice *advice)
{
    const struct scenario *scenario = usual->scenario;
    bool any = sync_blocks_of(scenario, &scenario->nodes[1].host) != SYNC_BLOCKS_WRITES;
    idea_set(advice, "disk.blocks=writes");
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *item = &scenario->items[i];
        if (!action_does(item->action, EFFECT(HANGS_WRITES)) ||
            !field_find(item->action->fields, "blocks"))
            continue;
        idea_set(advice, "%s.blocks=writes", item_path(usual, item).text);
        any = true;
    }
    return any && owns_host(usual);
}

static bool async_storage(const struct usual *usual, struct advice *advice)
{
    idea_set(advice, "cluster.raft.async_storage=true");
    return !usual->options->async_storage && distribution_high(&usual->scenario->fsync) > 0;
}

static bool sound_host(const struct usual *usual, struct advice *advice)
{
    uint32_t faults = 0;
    for (uint32_t id = 1; id <= usual->scenario->node_count; id++)
        faults |= usual->scenario->nodes[id].host.faults;
    for (enum host_fault fault = 0; fault < HOST_FAULT_COUNT; fault++)
        if (faults >> fault & 1)
            idea_set(advice, "cluster.raft.%s=false", host_fault_key(fault));
    return faults != 0;
}

/* ---- a leader that hangs ---- */

/* Its heartbeats keep the followers quiet, so an operator has to stop it. */
static bool stop_leader(const struct usual *usual, struct advice *advice)
{
    const struct explain *explain = usual->explain;
    uint32_t at = longest_episode(explain);
    const struct episode *episode = &explain->page.episodes[at];
    if (!at || !explain->watch->lost_leaders[at].leads || episode->campaign_count)
        return false;
    uint64_t seen_ns = episode->begin_ns + settling_ns(usual->scenario);
    seen_ns += NS_PER_S - seen_ns % NS_PER_S;
    idea_set(advice, "timeline[%u]={\"at\": \"%s\", \"do\": \"crash\", \"node\": \"leader\"}",
             timeline_count(usual->scenario), duration_write(seen_ns).text);
    return true;
}

/* ---- leadership transfers ---- */

static bool handed_badly(const struct usual *usual)
{
    const struct page *page = &usual->explain->page;
    for (uint32_t i = 1; i < page->episode_count; i++)
        if (page->episodes[i].cause == CAUSE_TRANSFER &&
            page->episodes[i].outcome != OUTCOME_ELECTED)
            return true;
    return latency_missed(page->report->run) != UINT32_MAX;
}

/* A hand-over of the timeline to another voter: one that answers, or is nearer to the clients. */
static bool other_transferee(const struct usual *usual, struct advice *advice)
{
    const struct scenario *scenario = usual->scenario;
    uint32_t turn = usual->turn;
    if (!handed_badly(usual))
        return false;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *item = &scenario->items[i];
        const struct targets *to = item->subject;
        if (item->chaos || !action_does(item->action, EFFECT(TRANSFERS)) || !to || to->count != 1 ||
            to->items[0].kind != TARGET_NODES)
            continue;
        for (uint32_t id = 1; id <= scenario->node_count; id++) {
            if (raft_set_has(&to->items[0].nodes, id) ||
                !raft_set_has(&scenario->members.voters, id) || turn--)
                continue;
            idea_set(advice, "%s.to=%s", item_path(usual, item).text, scenario->nodes[id].name);
            return true;
        }
    }
    return false;
}

/* ---- partitions ---- */

static bool rules_fixed(const struct usual *usual, struct advice *advice)
{
    idea_set(advice, "elector.rules=fixed");
    return usual->scenario->elector && !usual->scenario->elector->controller;
}

static bool rules_kraft(const struct usual *usual, struct advice *advice)
{
    idea_set(advice, "elector.rules=kraft");
    return usual->scenario->elector && strcmp(usual->scenario->elector->name, "kraft") != 0;
}

/* ---- the table ---- */

/* The idea shortens a wait. Any wait does well on invented delays, so it needs real ones. */
enum { NEEDS_DELAYS = 1 << 16 };
/* The idea is not for KRaft's quorum, or only for it. */
enum { NOT_KRAFT = 1 << 17, ONLY_KRAFT = 1 << 18 };
/* Other nodes lead because of the idea, so later faults may hit or spare the leader. */
enum { MOVES_LEADER = 1 << 19 };
/* The idea guards against faults. Where there are none, it does not remove the cause. */
enum { GUARDS = 1 << 20 };

struct idea {
    bool (*apply)(const struct usual *usual, struct advice *advice); /* false: no room for it */
    uint32_t turns;                                                  /* how many forms it has */
    uint32_t traits; /* enum cures, and those above */
    enum remedy remedy;
    const char *why, *price;
};

#define TOO_SHORT                                                                                  \
    "a slow disk or network replaces a healthy leader sooner: check with `raftsim tune`"
#define TOO_LONG "a crash of the leader is detected later: check with `raftsim tune`"

/* Of cures that remove as much of an outage, the earlier row comes first. So a slow disk is mended
 * before all else, and a network only if no setting or procedure does as well. */
static const struct idea ideas[] = {
    {sound_host, 1, SAFETY | OUTAGES | PARTITIONS | RECORDS, REMEDY_REMOVES,
     "the host loop repaired", NULL},
    {idea_mend_disks, 1, OUTAGES | PARTITIONS | MOVES_LEADER, REMEDY_REMOVES,
     "faster, sound disks: every write ends well within the election timeout",
     "other disks, or less that writes to them at once"},
    {step_down, 1, SAFETY | OUTAGES | NOT_KRAFT, REMEDY_REMOVES,
     "a leader that is removed steps down", NULL},
    {checked_changes, 1, SAFETY | OUTAGES, REMEDY_REMOVES, "one membership change at a time", NULL},
    {candidates_grant, 1, SAFETY | OUTAGES, REMEDY_REMOVES,
     "a candidate may vote for another in a higher term", NULL},
    {read_index, 1, SAFETY | OUTAGES, REMEDY_REMOVES,
     "the leader confirms with a quorum that it still leads before it answers a read",
     "each read waits for a round trip"},
    {read_lease, 1, SAFETY | OUTAGES, REMEDY_REMOVES,
     "the lease of the leader ends before the election timeout",
     "clocks must not drift apart by more than a tenth"},
    {no_priority, 1, OUTAGES, REMEDY_REMOVES, "no voter refuses a candidate for its priority",
     "any server may lead"},
    {idea_equal_timers, 2, OUTAGES, REMEDY_REMOVES, "the same timers on every server", NULL},
    {idea_random_enough, 1, OUTAGES | NOT_KRAFT, REMEDY_REMOVES,
     "timeouts drawn from a wider range: these are so alike that the votes split",
     "some elections begin later"},
    {idea_long_enough, 2, OUTAGES, REMEDY_REMOVES,
     "longer election timeouts: these are too short for the round trips and disk writes", TOO_LONG},
    {pre_vote, 1, GUARDS | SAFETY | OUTAGES | TERMS | REJOIN, REMEDY_REMOVES,
     "a node campaigns only if a majority would vote for it", NULL},
    {idea_upgrade, 1, GUARDS | OUTAGES | TERMS, REMEDY_REMOVES,
     "a version with pre-vote: a node campaigns only if a majority would vote for it", NULL},
    {check_quorum, 1, GUARDS | SAFETY | OUTAGES | NOT_KRAFT, REMEDY_REMOVES,
     "a leader without a quorum steps down, and a voter that hears a leader grants no votes", NULL},
    {both, 1, GUARDS | SAFETY | OUTAGES | NOT_KRAFT, REMEDY_REMOVES,
     "both protections together, as in etcd", NULL},
    {full_timeout, 1, OUTAGES | EARLY_CAMPAIGN, REMEDY_REMOVES,
     "a node that starts waits a whole election timeout", "a cold start takes longer"},
    {stop_removed, 1, OUTAGES | TERMS, REMEDY_REMOVES,
     "a server that was removed is stopped, so that it cannot campaign", NULL},
    {idea_join_as_learner, 1, OUTAGES, REMEDY_REMOVES,
     "a new server joins as a learner: it counts for the quorum only once it is made a voter",
     NULL},
    {idea_remove_dead, 1, OUTAGES, REMEDY_REMOVES,
     "a voter that is gone is removed, not one that runs", NULL},
    {idea_learners_vote, 1, OUTAGES, REMEDY_REMOVES,
     "the learners vote, so that more voters may fail", "each commit waits for more of them"},
    {idea_one_at_a_time, 2, OUTAGES | MOVES_LEADER, REMEDY_REMOVES,
     "servers restart one at a time: each is back and has caught up before the next stops",
     "a rolling restart takes longer"},
    {idea_remove_gone, 1, OUTAGES, REMEDY_REMOVES, "each voter is removed once it is gone for good",
     NULL},
    {idea_clean_up_dead, 1, OUTAGES, REMEDY_REMOVES,
     "the leader removes dead servers, so that they no longer count for the quorum",
     "a server that is away for long is removed too"},
    {idea_leave_on_stop, 1, OUTAGES | MOVES_LEADER, REMEDY_REMOVES,
     "a server leaves the cluster when it is stopped, and joins anew when it starts",
     "while it is away, fewer servers may fail"},
    {idea_leave_first, 1, OUTAGES | MOVES_LEADER, REMEDY_REMOVES,
     "servers that stop for good leave the cluster first, so that they no longer count for the "
     "quorum",
     NULL},
    {idea_restore_gone, 1, OUTAGES | MOVES_LEADER, REMEDY_REMOVES,
     "a voter that is down is started or replaced before another one stops", NULL},
    {idea_hand_over, 1, OUTAGES | MOVES_LEADER, REMEDY_REMOVES,
     "the leader transfers its leadership before it is stopped, so that no timeout has to run out",
     NULL},
    {idea_hand_over_removed, 1, OUTAGES | MOVES_LEADER, REMEDY_REMOVES,
     "the leader transfers its leadership before it is removed", NULL},
    {idea_voter_elsewhere, 1, OUTAGES, REMEDY_REMOVES,
     "one voter moves out of a zone whose loss costs the quorum",
     "commits may wait for the other zone"},
    {other_transferee, 4, OUTAGES, REMEDY_REMOVES, "leadership is transferred to another voter",
     NULL},
    {idea_default_timers, 1, OUTAGES, REMEDY_REMOVES,
     "the system's default timeouts: the shortened ones are too short for these servers", TOO_LONG},
    {idea_mend_cpu, 1, OUTAGES | PARTITIONS | MOVES_LEADER, REMEDY_REMOVES,
     "servers that never stand still: enough CPU and memory, and no long pause for garbage "
     "collection or a snapshot of the machine",
     NULL},
    {idea_mend_links, 1, OUTAGES | TERMS | PARTITIONS | MOVES_LEADER, REMEDY_REMOVES,
     "the network mended: all servers reach each other, both ways and in time", NULL},
    {idea_keep_more, 2, CATCH_UP, REMEDY_REMOVES,
     "the leader's log still has the entries after a snapshot when the follower has restored it",
     "a longer log on every server"},
    {idea_mend_bandwidth, 1, OUTAGES | PARTITIONS, REMEDY_REMOVES,
     "more bandwidth, or smaller transfers: no heartbeat waits behind data", NULL},
    {idea_mend_bandwidth, 1, CATCH_UP, REMEDY_REMOVES, "more bandwidth: a snapshot arrives sooner",
     NULL},
    {idea_smaller_snapshots, 2, OUTAGES | CATCH_UP, REMEDY_REMOVES,
     "less state, so that a snapshot is sent and restored sooner",
     "data must be deleted, or moved to another cluster"},
    {idea_mend_clocks, 1, OUTAGES | PARTITIONS | MOVES_LEADER, REMEDY_REMOVES,
     "clocks that neither jump nor drift", NULL},
    {idea_stop_cleanly, 1, PARTITIONS | RECORDS, REMEDY_REMOVES,
     "brokers that are restarted get SIGTERM and time to move their leaderships away "
     "(controlled.shutdown.enable)",
     NULL},
    {rules_fixed, 1, SAFETY | PARTITIONS | RECORDS, REMEDY_REMOVES,
     "brokers have sessions, and the first live replica in sync is elected", NULL},
    {rules_kraft, 1, SAFETY | PARTITIONS | RECORDS, REMEDY_REMOVES,
     "Kafka's controller: sessions, fencing, in-sync replicas that change", NULL},
    {idea_acks_all, 1, RECORDS, REMEDY_REMOVES,
     "a record is acknowledged only when every replica in the ISR has it",
     "each record waits for the followers"},
    {idea_clean, 1, RECORDS, REMEDY_REMOVES,
     "only a replica that has all acknowledged records may lead",
     "the partition has no leader until one of those is back"},
    {idea_flush, 1, RECORDS, REMEDY_REMOVES,
     "a record is on the disk of a replica before that acknowledges it",
     "each record waits for the disks of all replicas in the ISR"},

    {stop_leader, 1, OUTAGES, REMEDY_SOFTENS,
     "an operator stops or restarts the leader that hangs, and the others elect a new one", NULL},
    {idea_longer, 3, OUTAGES | STALL | NOT_KRAFT, REMEDY_SOFTENS,
     "longer election timeouts: a late heartbeat starts no election", TOO_LONG},
    {idea_longer, 3, OUTAGES | STALL | ONLY_KRAFT, REMEDY_SOFTENS,
     "longer fetch and election timeouts: a late fetch reply starts no election", TOO_LONG},
    {idea_spread, 1, OUTAGES | NOT_KRAFT, REMEDY_SOFTENS,
     "timeouts drawn from a wider range: fewer split votes", "some elections begin later"},
    {idea_shorter, 1, OUTAGES, REMEDY_SOFTENS,
     "shorter election timeouts: the loss of a leader is detected sooner", TOO_SHORT},
    {idea_heartbeat, 1, OUTAGES | NOT_KRAFT, REMEDY_SOFTENS,
     "heartbeats twice as often: a lost one starts no election", "twice as many messages"},
    {idea_compact_less, 1, CATCH_UP, REMEDY_SOFTENS,
     "the log is compacted less often, so seldom while a snapshot is on its way",
     "a longer log, and a slower restart"},
    {disk_apart, 1, OUTAGES, REMEDY_SOFTENS,
     "a slow write delays what waits for it, not the whole node", NULL},
    {async_storage, 1, SAFETY | OUTAGES | NOT_KRAFT, REMEDY_SOFTENS,
     "only votes and acknowledgements wait for disks", NULL},
    {no_check_quorum, 1, SAFETY | OUTAGES, REMEDY_SOFTENS,
     "voters grant votes at once, and leaders never step down by themselves",
     "a leader that is cut off takes commands that it cannot commit"},
    {idea_more_in_sync, 1, RECORDS, REMEDY_SOFTENS, "an acknowledged record is on more replicas",
     "records are refused while fewer are in the ISR"},
    {idea_more_replicas, 1, PARTITIONS | RECORDS, REMEDY_SOFTENS,
     "one more replica, so that another broker may fail",
     "more disk space, and one more replica for acknowledgements to wait for"},
    {idea_stop_hung, 1, PARTITIONS, REMEDY_SOFTENS,
     "an operator kills the broker whose disk hangs, and another replica leads when its session "
     "has ended",
     NULL},
    {idea_session_shorter, 1, PARTITIONS, REMEDY_SOFTENS,
     "a silent broker or stream counts as lost in half the time",
     "a slow broker loses its partitions sooner"},
    {idea_timeout_shorter, 1, PARTITIONS | NEEDS_DELAYS, REMEDY_SOFTENS,
     "clients that get no answer look for another leader sooner",
     "a slow broker gets records twice"},
    {idea_lag_shorter, 1, PARTITIONS | NEEDS_DELAYS, REMEDY_SOFTENS,
     "a follower that does not keep up leaves the ISR sooner, and acknowledgements no longer wait "
     "for it",
     "a follower that is slow for a moment leaves too, and the partition has fewer copies"},

    {idea_more_voters, 2, OUTAGES, REMEDY_REBUILDS,
     "more voters, so that those left are still a quorum",
     "more servers, and each commit waits for more of them"},
    {idea_mend_distance, 1, OUTAGES | PARTITIONS | MOVES_LEADER, REMEDY_REBUILDS,
     "servers that are nearer to each other", "other sites, or a faster network"},
    {idea_fewer_in_sync, 1, PARTITIONS, REMEDY_RISKS_RECORDS,
     "records are accepted with fewer replicas in the ISR",
     "an acknowledged record may be on so few replicas, and is lost with them"},
    {idea_unclean, 1, PARTITIONS, REMEDY_RISKS_RECORDS,
     "a replica that is not in sync leads rather than none",
     "acknowledged records that it lacks are lost"},
};

/* The timers that most nodes have: an override of one node is not what the cluster's key sets. */
const struct node_plan *usual_node(const struct scenario *scenario)
{
    const struct node_plan *best = &scenario->nodes[1];
    uint32_t best_count = 0;
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct raft_options *a = &scenario->nodes[id].options;
        uint32_t count = 0;
        for (uint32_t other = 1; other <= scenario->node_count; other++) {
            const struct raft_options *b = &scenario->nodes[other].options;
            count += a->election_min == b->election_min && a->election_max == b->election_max &&
                     a->pre_vote == b->pre_vote && a->check_quorum == b->check_quorum;
        }
        if (count <= best_count)
            continue;
        best = &scenario->nodes[id];
        best_count = count;
    }
    return best;
}

static uint32_t wanted_cures(const struct explain *explain, const struct advices *advices)
{
    if (advices->here.broken)
        return SAFETY;
    if (advices->aim.focus == FOCUS_LOST)
        return RECORDS;
    if (advices->aim.focus == FOCUS_TERMS)
        return TERMS;
    if (advices->aim.focus == FOCUS_CATCH_UP)
        return CATCH_UP;
    if (!is_about_partitions(&advices->aim))
        return OUTAGES;
    return PARTITIONS | (explain->page.episode_count > 1 ? OUTAGES : 0);
}

/* The jitter and the disk that `raftsim new` writes where it has no metrics. */
static bool has_starter_delays(const struct scenario *scenario)
{
    const struct distribution *latency = &scenario->classes[0].latency, *fsync = &scenario->fsync;
    uint64_t sigma = 0, loss = 0;
    return factor_parse("0.2", &sigma) && probability_parse("0.001", &loss) &&
           latency->kind == DISTRIBUTION_LOGNORMAL && latency->b == sigma &&
           scenario->classes[0].loss == loss && fsync->kind == DISTRIBUTION_UNIFORM &&
           fsync->a == NS_PER_MS && fsync->b == 4 * NS_PER_MS;
}

/* Has the scenario delays that it calls invented, a starter's, or only the default latency? */
static bool has_invented_delays(const struct usual *usual)
{
    const cJSON *network = json_member(usual->tree, "network");
    return usual->scenario->invented_delays || has_starter_delays(usual->scenario) ||
           !(json_member(network, "latency") || json_member(network, "rtt") ||
             json_member(network, "links"));
}

static bool may_cure(const struct idea *idea, const struct scenario *scenario, uint32_t cures)
{
    return idea->traits & cures &&
           !(idea->traits & (scenario_is_kraft(scenario) ? NOT_KRAFT : ONLY_KRAFT));
}

bool idea_against(enum cures cause, const struct scenario *scenario, uint64_t stalled,
                  struct scenario *changed)
{
    const struct usual usual = {
        .scenario = scenario, .options = usual_options(scenario), .stalled = stalled};
    struct advice advice = {0};
    const char *items[ADVICE_SETS_MAX];
    struct error error;
    for (uint32_t i = 0; i < ADVICE_SETS_MAX; i++)
        items[i] = advice.sets[i];
    for (uint32_t i = 0; i < countof(ideas); i++)
        if (may_cure(&ideas[i], scenario, cause))
            return ideas[i].apply(&usual, &advice) &&
                   variant_read(changed, scenario->file, scenario->text,
                                &(struct settings){advice.set_count, items}, &error);
    return false;
}

static void list_forms(struct usual *usual, uint32_t row, struct advices *advices)
{
    const struct idea *idea = &ideas[row];
    bool idle = idea->traits & GUARDS && !advices->here.broken && is_faultless(usual);
    for (usual->turn = 0; usual->turn < idea->turns; usual->turn++) {
        must(advices->count < ADVICE_MAX);
        struct advice *advice = &advices->items[advices->count];
        *advice = (struct advice){.idea = row,
                                  .turn = usual->turn,
                                  .remedy = idle ? REMEDY_SOFTENS : idea->remedy,
                                  .moves_leader = idea->traits & MOVES_LEADER,
                                  .needs_delays = idea->traits & NEEDS_DELAYS,
                                  .price = idea->price};
        idea_say(advice, idea->why);
        advices->count += idea->apply(usual, advice) && !advice->too_long;
    }
}

void advices_list(const struct explain *explain, struct advices *advices)
{
    const struct scenario *scenario = explain->page.scenario;
    struct json json;
    struct error error;
    bool ok = json_open(&json, scenario->file, scenario->text, strlen(scenario->text), &error);
    struct usual usual = {explain, scenario, usual_options(scenario), .tree = json.root};
    uint32_t wanted = wanted_cures(explain, advices);
    advices->invented = has_invented_delays(&usual);
    for (uint32_t i = 0; ok && i < countof(ideas); i++)
        if (may_cure(&ideas[i], scenario, wanted))
            list_forms(&usual, i, advices);
    json_close(&json);
}
