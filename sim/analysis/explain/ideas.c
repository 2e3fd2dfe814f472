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
    must(advice->set_count < ADVICE_SETS_MAX);
    va_start(arguments, format);
    vsnprintf(advice->sets[advice->set_count++], ADVICE_TEXT, format, arguments);
    va_end(arguments);
}

/* ---- timers ---- */

/* The timers that differ from the present ones, as options. */
static bool set_timers(const struct usual *usual, const struct raft_options *wanted,
                       struct advice *advice)
{
    struct option_text was[TIMER_OPTIONS_MAX], is[TIMER_OPTIONS_MAX];
    uint32_t before = timer_options(usual->options, was), count = timer_options(wanted, is);
    for (uint32_t i = 0; i < count; i++) {
        const char *value = is[i].value.text;
        size_t size = strlen(value);
        bool quoted = *value == '"', same = false;
        for (uint32_t k = 0; k < before; k++)
            same |= strcmp(was[k].key, is[i].key) == 0 && strcmp(was[k].value.text, value) == 0;
        if (!same)
            idea_set(advice, "cluster.raft.%s=%.*s", is[i].key, (int)(size - 2 * quoted),
                     value + quoted);
    }
    return advice->set_count > 0;
}

/* Heartbeats must come well within the least timeout. */
static bool set_scaled(const struct usual *usual, uint64_t by, uint64_t of, struct advice *advice)
{
    struct raft_options wanted = *usual->options;
    if (!system_scale_elections(usual->scenario->preset, &wanted, by, of) ||
        wanted.election_min * timer_unit_ns(&wanted) < NS_PER_MS)
        return false;
    if (wanted.heartbeat * 2 > wanted.election_min)
        wanted.heartbeat = wanted.election_min > 5 ? wanted.election_min / 5 : 1;
    return set_timers(usual, &wanted, advice);
}

static bool shorter(const struct usual *usual, struct advice *advice)
{
    return set_scaled(usual, 1, 2, advice);
}

/* The longest time for which a fault or a write held a leader that then went on; 0: none did. */
static uint64_t longest_hold_ns(const struct explain *explain)
{
    uint64_t longest_ns = 0;
    for (uint32_t i = 1; i < explain->page.episode_count; i++) {
        const struct episode *episode = &explain->page.episodes[i];
        const struct scene *scene = &explain->watch->scenes[i];
        const struct deed *deed = deed_behind(explain, episode);
        uint64_t held_ns = 0;
        if (episode->cause == CAUSE_DISK && scene->write_to_ns != NONE_NS)
            held_ns = scene->write_to_ns - scene->write_from_ns;
        else if (episode->cause == CAUSE_PAUSE && deed && deed->end_ns < NS_MAX)
            held_ns = deed->end_ns - deed->began_ns;
        longest_ns = held_ns > longest_ns ? held_ns : longest_ns;
    }
    return longest_ns;
}

/* Twice as long, plus a logged stall; then as long as the slowest link and disk need, for broadcast
 * time must be far below the election timeout (paper, section 5.6); then longer than the leader's
 * longest pause. */
static bool longer(const struct usual *usual, struct advice *advice)
{
    uint64_t least_ns = usual->options->election_min * timer_unit_ns(usual->options), most_ns = 0;
    if (usual->turn == 0)
        return set_scaled(usual, usual->stalled + 2, 1, advice);
    for (uint32_t i = 0; i < usual->scenario->class_count; i++) {
        uint64_t high_ns = distribution_high(&usual->scenario->classes[i].latency);
        most_ns = high_ns > most_ns ? high_ns : most_ns;
    }
    uint64_t wanted_ns = 2 * (2 * most_ns + distribution_high(&usual->scenario->fsync));
    if (usual->turn == 2) { /* and than the time after which a leader without answers steps down */
        uint64_t quorum_ns = usual->options->quorum_timeout * timer_unit_ns(usual->options);
        wanted_ns = longest_hold_ns(usual->explain) + least_ns;
        least_ns = quorum_ns && quorum_ns < least_ns ? quorum_ns : least_ns;
    }
    uint64_t by = (wanted_ns + least_ns - 1) / least_ns;
    return by > 2 && by < 10000 && set_scaled(usual, by, 1, advice);
}

static bool spread(const struct usual *usual, struct advice *advice)
{
    struct raft_options wanted = *usual->options;
    uint64_t width = wanted.election_max - wanted.election_min;
    width = width > wanted.election_min / 4 ? width : wanted.election_min / 4;
    wanted.election_max = wanted.election_min + 3 * width;
    return set_timers(usual, &wanted, advice);
}

/* Where a heartbeat is one tick, ticks become shorter and timeouts have more of them. */
static bool heartbeat(const struct usual *usual, struct advice *advice)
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
    return set_timers(usual, &wanted, advice);
}

/* ---- how elections go ---- */

static bool pre_vote(const struct usual *usual, struct advice *advice)
{
    idea_set(advice, "cluster.raft.pre_vote=true");
    return !usual->options->pre_vote;
}

static bool full_timeout(const struct usual *usual, struct advice *advice)
{
    idea_set(advice, "cluster.raft.skip_first_ticks=false");
    return usual->scenario->nodes[1].host.skip_first_ticks;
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
        if (advice->set_count < ADVICE_SETS_MAX)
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

static bool step_down(const struct usual *usual, struct advice *advice)
{
    bool removes = false;
    for (uint32_t i = 0; i < usual->scenario->item_count; i++) {
        const struct action *action = usual->scenario->items[i].action;
        removes |= action == &action_remove_node || action == &action_replace_node;
    }
    idea_set(advice, "cluster.raft.step_down_on_removal=true");
    return removes && usual->options->flavor == RAFT_ETCD && !usual->options->step_down_on_removal;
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
        if (item->action != &action_disk_stall || advice->set_count == ADVICE_SETS_MAX ||
            strncmp(item->place.path, "$.", 2) != 0)
            continue;
        idea_set(advice, "%s.blocks=writes", item->place.path + 2);
        any = true;
    }
    return any && owns_host(usual);
}

static bool async_storage(const struct usual *usual, struct advice *advice)
{
    idea_set(advice, "cluster.raft.async_storage=true");
    return !usual->options->async_storage && distribution_high(&usual->scenario->fsync) > 0;
}

/* Writes that now and then take as long as half an election timeout: others use the disk too. */
static bool disk_alone(const struct usual *usual, struct advice *advice)
{
    enum { FSYNC_DIGITS = 2 };
    const struct distribution *fsync = &usual->scenario->fsync;
    uint64_t least_ns = usual->options->election_min * timer_unit_ns(usual->options);
    idea_set(advice, "disk.fsync=%s",
             duration_write(round_near(distribution_median(fsync), FSYNC_DIGITS)).text);
    return distribution_high(fsync) * 2 >= least_ns &&
           distribution_median(fsync) * 10 < distribution_high(fsync);
}

/* Votes that are stored only after the election timeout elect nobody. */
static bool faster_disk(const struct usual *usual, struct advice *advice)
{
    const struct scenario *scenario = usual->scenario;
    uint64_t least_ns = usual->options->election_min * timer_unit_ns(usual->options);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *item = &scenario->items[i];
        if (item->action == &action_disk_slow && advice->set_count < ADVICE_SETS_MAX &&
            strncmp(item->place.path, "$.", 2) == 0)
            idea_set(advice, "%s.fsync=%s", item->place.path + 2,
                     duration_write(round_near(least_ns / 10, 1)).text);
    }
    return advice->set_count > 0 && usual->explain->watch->slow_write_count > 0;
}

static bool sound_host(const struct usual *usual, struct advice *advice)
{
    uint32_t faults = 0;
    for (uint32_t id = 1; id <= usual->scenario->node_count; id++)
        faults |= usual->scenario->nodes[id].host.faults;
    for (enum host_fault fault = 0; fault < HOST_FAULT_COUNT; fault++)
        if (faults >> fault & 1 && advice->set_count < ADVICE_SETS_MAX)
            idea_set(advice, "cluster.raft.%s=false", host_fault_key(fault));
    return faults != 0;
}

/* ---- a leader that hangs ---- */

uint32_t timeline_count(const struct scenario *scenario)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++)
        count += !scenario->items[i].chaos;
    return count;
}

/* Its heartbeats keep the followers quiet, so an operator has to stop it. */
static bool stop_leader(const struct usual *usual, struct advice *advice)
{
    const struct explain *explain = usual->explain;
    uint32_t at = longest_episode(explain);
    const struct episode *episode = &explain->page.episodes[at];
    if (!at || !explain->watch->scenes[at].leads || episode->campaign_count)
        return false;
    uint64_t seen_ns = episode->begin_ns + 2 * longest_timeout_ns(usual->scenario);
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
static bool other_heir(const struct usual *usual, struct advice *advice)
{
    const struct scenario *scenario = usual->scenario;
    uint32_t turn = usual->turn;
    if (!handed_badly(usual))
        return false;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *item = &scenario->items[i];
        const struct targets *to = item->subject;
        if (item->chaos || item->action != &action_transfer || !to || to->count != 1 ||
            to->items[0].kind != TARGET_NODES || strncmp(item->place.path, "$.", 2) != 0)
            continue;
        for (uint32_t id = 1; id <= scenario->node_count; id++) {
            if (raft_set_has(&to->items[0].nodes, id) ||
                !raft_set_has(&scenario->members.voters, id) || turn--)
                continue;
            idea_set(advice, "%s.to=%s", item->place.path + 2, scenario->nodes[id].name);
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

/* The idea shortens a timeout. Any timeout does well on invented delays, so it needs real ones. */
enum { NEEDS_DELAYS = 1 << 16 };
/* The idea is not for KRaft's quorum, or only for it. */
enum { NOT_KRAFT = 1 << 17, ONLY_KRAFT = 1 << 18 };

struct idea {
    bool (*apply)(const struct usual *usual, struct advice *advice); /* false: no room for it */
    uint32_t turns;                                                  /* how many forms it has */
    uint32_t traits; /* enum cures, and those above */
    const char *why, *price;
};

#define TOO_SHORT                                                                                  \
    "a slow disk or network replaces a healthy leader sooner: check with `raftsim tune`"
#define TOO_LONG "a crash of the leader is detected later: check with `raftsim tune`"

static const struct idea ideas[] = {
    {sound_host, 1, SAFETY | OUTAGES | PARTITIONS | RECORDS, "the host loop repaired", NULL},
    {step_down, 1, SAFETY | OUTAGES | NOT_KRAFT, "a leader that is removed steps down", NULL},
    {checked_changes, 1, SAFETY | OUTAGES, "one membership change at a time", NULL},
    {candidates_grant, 1, SAFETY | OUTAGES, "a candidate may vote for another in a higher term",
     NULL},
    {read_index, 1, SAFETY | OUTAGES,
     "the leader confirms with a quorum that it still leads before it answers a read",
     "each read waits for a round trip"},
    {read_lease, 1, SAFETY | OUTAGES, "the lease of the leader ends before the election timeout",
     "clocks must not drift apart by more than a tenth"},
    {pre_vote, 1, SAFETY | OUTAGES | REJOIN,
     "a node campaigns only if a majority would vote for it", NULL},
    {check_quorum, 1, SAFETY | OUTAGES | NOT_KRAFT,
     "a leader without a quorum steps down, and a voter that hears a leader grants no votes", NULL},
    {both, 1, SAFETY | OUTAGES | NOT_KRAFT, "both protections together, as in etcd", NULL},
    {full_timeout, 1, EARLY_CAMPAIGN, "a node that starts waits a whole election timeout", NULL},
    {stop_leader, 1, OUTAGES,
     "an operator stops or restarts the leader that hangs, and the others elect a new one", NULL},
    {idea_join_as_learner, 1, OUTAGES,
     "a new server joins as a learner: it counts for the quorum only once it is made a voter",
     NULL},
    {idea_remove_dead, 1, OUTAGES, "a voter that is gone is removed, not one that runs", NULL},
    {idea_remove_gone, 1, OUTAGES, "each voter is removed once it is gone for good", NULL},
    {idea_learners_vote, 1, OUTAGES, "the learners vote, so that more voters may fail",
     "each commit waits for more of them"},
    {idea_more_voters, 2, OUTAGES, "more voters, so that those left are still a quorum",
     "more servers, and each commit waits for more of them"},
    {idea_voter_elsewhere, 1, OUTAGES, "one voter moves out of a zone whose loss costs the quorum",
     "commits may wait for the other zone"},
    {other_heir, 4, OUTAGES, "leadership is transferred to another voter", NULL},
    {longer, 3, OUTAGES | STALL | NOT_KRAFT,
     "longer election timeouts: a late heartbeat starts no election", TOO_LONG},
    {longer, 3, OUTAGES | STALL | ONLY_KRAFT,
     "longer fetch and election timeouts: a late fetch reply starts no election", TOO_LONG},
    {spread, 1, OUTAGES | NOT_KRAFT,
     "timeouts drawn from a range three times as wide: fewer split votes",
     "some elections begin later"},
    {shorter, 1, OUTAGES | NEEDS_DELAYS,
     "shorter election timeouts: the loss of a leader is detected sooner", TOO_SHORT},
    {heartbeat, 1, OUTAGES | NOT_KRAFT, "heartbeats twice as often: a lost one starts no election",
     "twice as many messages"},
    {faster_disk, 1, OUTAGES,
     "disk writes that end well within the election timeout, so that votes are stored in time",
     "faster disks, or less that writes to them at once"},
    {disk_alone, 1, OUTAGES, "a dedicated disk: every write takes the usual time", "another disk"},
    {disk_apart, 1, OUTAGES, "a slow write delays what waits for it, not the whole node", NULL},
    {async_storage, 1, SAFETY | OUTAGES | NOT_KRAFT,
     "only votes and acknowledgements wait for disks", NULL},
    {no_priority, 1, OUTAGES, "no voter refuses a candidate for its priority",
     "any server may lead"},
    {no_check_quorum, 1, SAFETY | OUTAGES,
     "voters grant votes at once, and leaders never step down by themselves",
     "a leader that is cut off takes commands that it cannot commit"},
    {rules_fixed, 1, SAFETY | PARTITIONS | RECORDS,
     "brokers have sessions, and the first live replica in sync is elected", NULL},
    {rules_kraft, 1, SAFETY | PARTITIONS | RECORDS,
     "Kafka's controller: sessions, fencing, in-sync replicas that change", NULL},
    {idea_acks_all, 1, RECORDS,
     "a record is acknowledged only when every replica in the ISR has it",
     "each record waits for the followers"},
    {idea_flush, 1, RECORDS, "a record is on the disk of a replica before that acknowledges it",
     "each record waits for the disks of all replicas in the ISR"},
    {idea_clean, 1, RECORDS, "only a replica that has all acknowledged records may lead",
     "the partition has no leader until one of those is back"},
    {idea_more_in_sync, 1, RECORDS, "an acknowledged record is on more replicas",
     "records are refused while fewer are in the ISR"},
    {idea_more_replicas, 1, PARTITIONS | RECORDS,
     "one more replica, so that another broker may fail",
     "more disk space, and one more replica for acknowledgements to wait for"},
    {idea_stop_cleanly, 1, PARTITIONS | RECORDS,
     "brokers that are restarted get SIGTERM and time to move their leaderships away "
     "(controlled.shutdown.enable)",
     NULL},
    {idea_stop_hung, 1, PARTITIONS,
     "an operator kills the broker whose disk hangs, and another replica leads when its session "
     "has ended",
     NULL},
    {idea_session_shorter, 1, PARTITIONS | NEEDS_DELAYS,
     "a silent broker or stream counts as lost in half the time",
     "a slow broker loses its partitions sooner"},
    {idea_timeout_shorter, 1, PARTITIONS | NEEDS_DELAYS,
     "clients that get no answer look for another leader sooner",
     "a slow broker gets records twice"},
    {idea_lag_shorter, 1, PARTITIONS | NEEDS_DELAYS,
     "a follower that does not keep up leaves the ISR sooner, and acknowledgements no longer wait "
     "for it",
     "a follower that is slow for a moment leaves too, and the partition has fewer copies"},
    {idea_fewer_in_sync, 1, PARTITIONS, "records are accepted with fewer replicas in the ISR",
     "an acknowledged record may be on so few replicas, and is lost with them"},
    {idea_unclean, 1, PARTITIONS, "a replica that is not in sync leads rather than none",
     "acknowledged records that it lacks are lost"},
};

/* The timers that most nodes have: an override of one node is not what the cluster's key sets. */
const struct raft_options *usual_options(const struct scenario *scenario)
{
    const struct raft_options *best = &scenario->nodes[1].options;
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
        best = a;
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
    if (!is_about_partitions(&advices->aim))
        return OUTAGES;
    return PARTITIONS | (explain->page.episode_count > 1 ? OUTAGES : 0);
}

static bool lacks_delays(const struct idea *idea, const struct scenario *scenario)
{
    return idea->traits & NEEDS_DELAYS && scenario->invented_delays;
}

static bool may_cure(const struct idea *idea, const struct scenario *scenario, uint32_t cures)
{
    return idea->traits & cures &&
           !(idea->traits & (scenario_is_kraft(scenario) ? NOT_KRAFT : ONLY_KRAFT));
}

bool idea_against(enum cures cause, const struct scenario *scenario, uint64_t stalled,
                  struct scenario *changed)
{
    const struct usual usual = {NULL, scenario, usual_options(scenario), .stalled = stalled};
    struct advice advice = {0};
    const char *items[ADVICE_SETS_MAX];
    struct error error;
    for (uint32_t i = 0; i < ADVICE_SETS_MAX; i++)
        items[i] = advice.sets[i];
    for (uint32_t i = 0; i < countof(ideas); i++)
        if (may_cure(&ideas[i], scenario, cause) && !lacks_delays(&ideas[i], scenario))
            return ideas[i].apply(&usual, &advice) &&
                   variant_read(changed, scenario->file, scenario->text,
                                &(struct settings){advice.set_count, items}, &error);
    return false;
}

void advices_list(const struct explain *explain, struct advices *advices)
{
    struct usual usual = {.explain = explain,
                          .scenario = explain->page.scenario,
                          .options = usual_options(explain->page.scenario)};
    uint32_t wanted = wanted_cures(explain, advices);
    for (uint32_t i = 0; i < countof(ideas); i++) {
        if (!may_cure(&ideas[i], usual.scenario, wanted))
            continue;
        if (lacks_delays(&ideas[i], usual.scenario)) {
            advices->lacks_delays = true;
            continue;
        }
        for (usual.turn = 0; usual.turn < ideas[i].turns; usual.turn++) {
            must(advices->count < ADVICE_MAX);
            struct advice *advice = &advices->items[advices->count];
            *advice = (struct advice){
                .idea = i, .turn = usual.turn, .why = ideas[i].why, .price = ideas[i].price};
            advices->count += ideas[i].apply(&usual, advice);
        }
    }
}
