/* The worst outages of partitions in words: who was in sync, which session had to end before
 * another replica could lead, and why clients had to wait although there was a leader. */
#include <string.h>

#include "sim/analysis/explain/blame.h"
#include "sim/analysis/explain/connections.h"
#include "sim/analysis/explain/gist.h"
#include "sim/analysis/explain/partitions.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/partition_outage.h"
#include "sim/observe/measure/service.h"
#include "sim/show/ending.h"

/* One outage, and what the sentences about it share. */
struct loss {
    const struct explain *explain;
    const struct partition_outage *outage;
    const struct metadata_topic *topic;
    const struct isr_history *isr;
    const struct isr_change *before; /* in force when it began; NULL: nothing was agreed yet */
    const struct deed *told;         /* the fault that was named last */
};

const char *setting_name(const struct explain *explain, const char *kafka, const char *own)
{
    return explain->page.scenario->elector == &elector_kraft ? kafka : own;
}

static uint32_t replica_of(const struct loss *loss, uint32_t position)
{
    return metadata_replica(&loss->explain->page.scenario->layout, loss->outage->partition,
                            position);
}

struct raft_set replicas_of(const struct explain *explain, uint32_t partition, uint16_t positions)
{
    struct raft_set nodes = {0};
    for (; positions; positions &= (uint16_t)(positions - 1))
        raft_set_add(&nodes, metadata_replica(&explain->page.scenario->layout, partition,
                                              (uint32_t)__builtin_ctz(positions)));
    return nodes;
}

/* "b1, b2 and b3" */
static void set_text(const struct loss *loss, uint16_t set, struct text *text)
{
    struct raft_set nodes = replicas_of(loss->explain, loss->outage->partition, set);
    names_text(loss->explain, &nodes, text);
}

static const char *was(uint16_t set)
{
    return metadata_count(set) == 1 ? "was" : "were";
}

/* ---- faults of the scenario ---- */

/* The controller that ended the broker's session last before that time; 0: none did. */
static uint32_t fenced_by(const struct loss *loss, uint32_t broker, uint64_t at_ns)
{
    const struct brokers_seen *seen = &loss->explain->watch->brokers;
    for (size_t i = seen->fencing_count; i-- > 0;)
        if (seen->fencings[i].broker == broker && seen->fencings[i].at_ns <= at_ns)
            return seen->fencings[i].controller;
    return 0;
}

/* Each fault is told once. */
static void fault_text(struct loss *loss, struct node_fault fault, struct text *text)
{
    if (!fault.deed || fault.deed == loss->told)
        return;
    loss->told = fault.deed;
    node_fault_text(loss->explain, &fault, text);
}

/* ---- connections ---- */

static struct exchange heartbeats_before(const struct loss *loss, uint32_t broker, uint64_t at_ns)
{
    uint64_t session_ns = min_u64(at_ns, loss->explain->page.scenario->elector_options.timeout_ns);
    return heartbeats_between(broker, fenced_by(loss, broker, at_ns),
                              timespan(at_ns - session_ns, at_ns));
}

/* Why no heartbeat of the broker arrived in the session that ended then. */
static void heartbeat_text(const struct loss *loss, uint32_t broker, uint64_t at_ns,
                           struct text *text)
{
    const struct explain *explain = loss->explain;
    const struct message_wait *wait =
        waits_find(&explain->watch->waits, heartbeats_before(loss, broker, at_ns));
    wait_text(explain, is_brief(explain) ? unless_partitioned(explain, wait, at_ns) : wait, text);
}

/* ---- the ISR ---- */

/* The change that brought the replica into the ISR, or out of it, where it is in `change`. */
static const struct isr_change *since(const struct loss *loss, const struct isr_change *change,
                                      uint32_t position)
{
    uint16_t bit = metadata_at(position);
    const struct isr_change *before = isr_before(loss->isr, change);
    while (before && (before->isr & bit) == (change->isr & bit)) {
        change = before;
        before = isr_before(loss->isr, change);
    }
    return change;
}

/* Why a replica left the ISR with that change. */
static void reason_text(const struct loss *loss, const struct isr_change *change, struct text *text)
{
    const struct explain *explain = loss->explain;
    if (change->reason == METADATA_FENCED)
        text_add(text, "its broker session had expired");
    else if (change->reason == METADATA_SHUTDOWN)
        text_add(text, "it was shutting down");
    else if (change->reason == METADATA_ISR_SHRINK)
        text_add(text, "it had not caught up with the leader for %s (%s)",
                 short_duration(explain->page.scenario->elector_options.lag_ns).text,
                 setting_name(explain, "replica.lag.time.max.ms", "elector.replica_lag"));
    else if (metadata_reason_unclean(change->reason))
        text_add(text, "an out-of-sync replica had been elected");
    else
        text_add(text, "of a metadata change (%s)", metadata_reason_name(change->reason));
    if (change->reason != METADATA_ISR_SHRINK)
        return;
    uint64_t lag_ns = explain->page.scenario->elector_options.lag_ns;
    for (uint32_t i = 1; i < explain->page.episode_count; i++) {
        const struct episode *episode = &explain->page.episodes[i];
        if (episode->end_ns > loss->outage->from_ns + lag_ns && episode->end_ns <= change->at_ns &&
            change->at_ns - episode->end_ns < lag_ns) {
            text_add(text, ". The ISR could not shrink until a controller was available, at %s",
                     short_at(episode->end_ns).text);
            return;
        }
    }
}

/* When and why each replica that is not in the ISR left it. */
static void left_before_text(struct loss *loss, const struct isr_change *change, struct text *text)
{
    uint16_t all = metadata_all(&loss->explain->page.scenario->layout, loss->outage->partition);
    for (uint16_t out = (uint16_t)(all & ~change->isr); out; out &= (uint16_t)(out - 1)) {
        uint32_t position = (uint32_t)__builtin_ctz(out), broker = replica_of(loss, position);
        const struct isr_change *left = since(loss, change, position);
        text_add(text, " %s left the ISR at %s because ", name_of(loss->explain, broker),
                 short_at(left->at_ns).text);
        reason_text(loss, left, text);
        text_add(text, ".");
        uint64_t lag_ns =
            min_u64(left->at_ns, loss->explain->page.scenario->elector_options.lag_ns);
        struct exchange missed = {.node = broker, .from_ns = left->at_ns, .to_ns = left->at_ns};
        if (left->reason == METADATA_FENCED)
            missed = heartbeats_before(loss, broker, left->at_ns);
        else if (left->reason == METADATA_ISR_SHRINK)
            missed = replication_between(broker, left->agreed,
                                         timespan(left->at_ns - lag_ns, left->at_ns));
        wait_text(loss->explain, waits_find(&loss->explain->watch->waits, missed), text);
        fault_text(loss, fault_of(loss->explain, missed), text);
    }
}

/* Who was in sync when the leader was lost, and why the others were not. */
static void isr_line(struct loss *loss, struct lines *lines)
{
    const struct isr_change *change = loss->before;
    struct text *text = lines_add(lines, "ISR");
    uint16_t all = metadata_all(&loss->explain->page.scenario->layout, loss->outage->partition);
    uint16_t out = (uint16_t)(all & ~change->isr);
    uint64_t latest_ns = 0;
    for (uint16_t set = change->isr; set; set &= (uint16_t)(set - 1)) {
        uint64_t at_ns = since(loss, change, (uint32_t)__builtin_ctz(set))->at_ns;
        latest_ns = at_ns > latest_ns ? at_ns : latest_ns;
    }
    if (!out && metadata_count(all) == 1) {
        set_text(loss, all, text);
        text_add(text, " was the only replica (replication factor 1).");
        return;
    }
    if (!out) {
        text_add(text, "All replicas (");
        set_text(loss, all, text);
        text_add(text, ") had been in sync since %s.", short_at(latest_ns).text);
        return;
    }
    text_add(text, "Of the replicas ");
    set_text(loss, all, text);
    text_add(text, change->isr ? ", only " : ", none");
    set_text(loss, change->isr, text);
    text_add(text, " %s in sync.", was(change->isr));
    left_before_text(loss, change, text);
}

/* ---- a partition without a leader ---- */

/* The replicas that were down, or shutting down, at that time. */
static uint16_t down_at(const struct loss *loss, uint64_t at_ns)
{
    uint16_t down = 0;
    for (uint16_t set =
             metadata_all(&loss->explain->page.scenario->layout, loss->outage->partition);
         set; set &= (uint16_t)(set - 1)) {
        uint32_t position = (uint32_t)__builtin_ctz(set);
        const struct fault_query query = {.during = timespan_at(at_ns),
                                          .node = replica_of(loss, position),
                                          .effects = EFFECT(KEEPS_DOWN)};
        if (fault_find(loss->explain->cluster, query))
            down |= metadata_at(position);
    }
    return down;
}

/* Did the controller give the partition to another broker, because its leader shut down? */
static bool was_moved(const struct explain *explain, const struct partition_episode *episode)
{
    const struct isr_history *isr = explain->watch->brokers.isr;
    const struct isr_change *first = NULL;
    for (const struct isr_change *change =
             isr_at(isr, episode->partition, min_u64(episode->end_ns, NS_MAX));
         change && change->at_ns >= episode->begin_ns; change = isr_before(isr, change))
        first = change->agreed != episode->lost ? change : first;
    return first && first->agreed && first->reason == METADATA_SHUTDOWN;
}

/* What a broker that got SIGTERM did with its leaderships. */
static void shutdown_text(const struct loss *loss, struct text *text)
{
    const struct explain *explain = loss->explain;
    const struct partition_episode *episode = loss->outage->episode, *all;
    const struct deed *stop = deed_ending(explain->cluster, episode->lost, episode->begin_ns);
    uint32_t count = measures_partitions(explain->run->measures, &all), led = 0, moved = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (all[i].lost != episode->lost || all[i].cause == PARTITION_LOST_START ||
            deed_ending(explain->cluster, all[i].lost, all[i].begin_ns) != stop)
            continue;
        led++;
        moved += was_moved(explain, &all[i]);
    }
    if (moved == led)
        text_add(text, "got SIGTERM and handed over the partitions that it led");
    else if (moved)
        text_add(text, "got SIGTERM and handed over %u of the %u partitions that it led", moved,
                 led);
    else
        text_add(text, "got SIGTERM but could not hand over any partition");
    if (was_moved(explain, episode) || !loss->before)
        return;
    uint16_t others =
        loss->before->isr &
        (uint16_t)~metadata_bit(&explain->page.scenario->layout, episode->partition, episode->lost);
    struct short_text name = partition_name(explain->page.scenario, episode->partition);
    if (!others && loss->topic->replication_factor == 1)
        text_add(text, ". %s has no other replica (replication factor 1)", name.text);
    else if (!others)
        text_add(text, ". No other replica of %s was in sync", name.text);
    else if (!(others & ~down_at(loss, episode->begin_ns)))
        text_add(text, ". The other in-sync replicas of %s were down or shutting down", name.text);
}

/* What became of the leader, after its name. */
static void fate_text(const struct loss *loss, struct text *text)
{
    static const char *const words[PARTITION_CAUSE_COUNT] = {
        [PARTITION_LOST_START] = "had no leader yet",
        [PARTITION_LOST_PAUSE] = "no longer counted as the leader because its process was stalled",
        [PARTITION_LOST_ISOLATE] = "could no longer exchange messages with the controller",
        [PARTITION_LOST_SESSION] =
            "was still up, but its heartbeats no longer reached the controller",
        [PARTITION_LOST_SPURIOUS] = "was replaced although it was healthy",
        [PARTITION_LOST_PREFERRED] = "gave leadership back to the preferred replica",
        [PARTITION_LOST_UNCLEAN] = "was replaced by an out-of-sync replica",
        [PARTITION_LOST_MANUAL] = "was replaced at the request of an operator",
        [PARTITION_LOST_UNPLANNED] = "stepped down",
    };
    const struct cluster_state *cluster = loss->explain->cluster;
    const struct partition_episode *episode = loss->outage->episode;
    const struct fault_query pause = {
        .during = timespan_at(episode->begin_ns), .node = episode->lost, .effects = EFFECT(PAUSES)};
    if (episode->cause == PARTITION_LOST_STOP)
        shutdown_text(loss, text);
    else if (episode->cause == PARTITION_LOST_CRASH)
        text_add(text, "%s", ending_words(ending_of_broker(cluster, episode))->past);
    else if (episode->cause == PARTITION_LOST_PAUSE && fault_find(cluster, pause))
        text_add(text, "was paused");
    else if (episode->outcome == PARTITION_KEPT)
        text_add(text, "was re-elected while it was still the leader");
    else
        text_add(text, "%s", words[episode->cause]);
}

bool no_controller_text(const struct explain *explain, const struct partition_episode *episode,
                        struct text *text)
{
    const struct episode *last = &explain->page.episodes[explain->page.episode_count - 1];
    bool decided = episode->decided_ns != UINT64_MAX && episode->decided_ns >= episode->begin_ns;
    if (episode->outcome != PARTITION_OPEN || decided || last->outcome != OUTCOME_OPEN ||
        !has_controller(explain->run))
        return false;
    text_add(
        text,
        " Partition leaders are elected by the controller, and there was no controller after %s.",
        short_at(last->begin_ns).text);
    return true;
}

static void lost_line(struct loss *loss, struct lines *lines)
{
    const struct explain *explain = loss->explain;
    const struct partition_episode *episode = loss->outage->episode;
    const struct isr_change *change = loss->before, *before = change;
    struct text *text = lines_add(lines, episode->lost ? "lost" : "at first");
    if (!episode->lost) {
        text_add(text, "The partition never had a leader.");
        return;
    }
    while (before && before->leader != episode->lost)
        before = isr_before(loss->isr, before);
    for (; before && before->leader == episode->lost; before = isr_before(loss->isr, before))
        change = before;
    if (change)
        text_add(text, "%s had been the leader since %s. ", name_of(explain, episode->lost),
                 short_at(change->at_ns).text);
    text_add(text, "At %s %s ", short_at(episode->begin_ns).text, name_of(explain, episode->lost));
    fate_text(loss, text);
    text_add(text, ".");
    uint64_t seen_ns = partition_cause_is_fault(episode->cause) && episode->elected_ns < NS_MAX
                           ? episode->elected_ns
                           : episode->begin_ns;
    struct node_fault fault =
        fault_of(explain, heartbeats_between(episode->lost, fenced_by(loss, episode->lost, seen_ns),
                                             timespan_at(episode->begin_ns)));
    if (episode->cause == PARTITION_LOST_CRASH || episode->cause == PARTITION_LOST_STOP)
        fault = (struct node_fault){
            .deed = deed_ending(explain->cluster, episode->lost, episode->begin_ns),
            .query = {.node = episode->lost}};
    if (fault.deed && episode->cause == PARTITION_LOST_CRASH) {
        loss->told = fault.deed;
        cite_deed(explain, fault.deed, text);
    }
    fault_text(loss, fault, text);
    if (partition_outage_is_late(loss->outage))
        text_add(text, " %s kept working as leader until at least %s.",
                 name_of(explain, episode->lost),
                 short_at(loss->outage->to_ns - loss->outage->length_ns).text);
}

/* The end of the lost leader's session within the outage; NULL: it did not end. */
static const struct fencing *fencing_of(const struct loss *loss)
{
    const struct brokers_seen *seen = &loss->explain->watch->brokers;
    const struct partition_outage *outage = loss->outage;
    for (size_t i = 0; i < seen->fencing_count; i++)
        if (seen->fencings[i].broker == outage->episode->lost &&
            seen->fencings[i].at_ns >= outage->from_ns && seen->fencings[i].at_ns <= outage->to_ns)
            return &seen->fencings[i];
    return NULL;
}

/* A controller that ends the sessions of all brokers at once has a fault of its own. */
static void all_fenced_text(const struct explain *explain, const struct fencing *fencing,
                            struct text *text)
{
    const struct brokers_seen *seen = &explain->watch->brokers;
    uint64_t near_ns = explain->page.scenario->elector_options.heartbeat_ns;
    struct raft_set fenced = {0};
    for (size_t i = 0; i < seen->fencing_count; i++) {
        const struct fencing *other = &seen->fencings[i];
        if (other->controller == fencing->controller && other->at_ns + near_ns >= fencing->at_ns &&
            other->at_ns <= fencing->at_ns + near_ns && other->reason == METADATA_FENCED &&
            other->ran)
            raft_set_add(&fenced, other->broker);
    }
    uint32_t count = raft_set_count(&fenced);
    uint32_t others = raft_set_count(&explain->page.scenario->brokers) -
                      raft_set_has(&explain->page.scenario->brokers, fencing->controller);
    if (fencing->heard_ns < NS_MAX && count > 1 && count >= others)
        text_add(text,
                 " The controller fenced all %u other brokers at about the same time although they "
                 "were up, so check the controller and its network.",
                 count);
}

static void session_line(const struct loss *loss, const struct fencing *fencing,
                         struct lines *lines)
{
    const struct explain *explain = loss->explain;
    const char *controller = name_of(explain, fencing->controller);
    const char *broker = name_of(explain, fencing->broker);
    if (fencing->reason != METADATA_FENCED)
        return;
    struct text *text = lines_add(lines, "session");
    if (fencing->heard_ns < NS_MAX)
        text_add(text, "The controller %s last received a heartbeat from %s at %s.", controller,
                 broker, short_at(fencing->heard_ns).text);
    else
        text_add(text,
                 "%s became the controller at %s, which restarted every broker's session timeout.",
                 controller, short_at(fencing->office_ns).text);
    heartbeat_text(loss, fencing->broker, fencing->at_ns, text);
    const struct elector_options *options = &explain->page.scenario->elector_options;
    text_add(text, " A broker session expires after %s (%s)",
             short_duration(options->timeout_ns).text,
             setting_name(explain, "broker.session.timeout.ms", "elector.timeout"));
    if (options->check_ns)
        text_add(text, ", and the controller checks for expired sessions every %s",
                 short_duration(options->check_ns).text);
    text_add(text, ". The controller fenced %s at %s and then looked for a new leader.", broker,
             short_at(fencing->at_ns).text);
    if (fencing->started_ns > loss->outage->from_ns)
        text_add(text,
                 " %s had restarted at %s, but a broker cannot register until its old session has "
                 "expired.",
                 broker, short_at(fencing->started_ns).text);
    all_fenced_text(explain, fencing, text);
}

/* The change with which the metadata named no leader, since the session had ended; or NULL. */
static const struct isr_change *nobody_since(const struct loss *loss, const struct fencing *fencing)
{
    const struct isr_change *change =
        isr_at(loss->isr, loss->outage->partition, loss->outage->to_ns);
    while (change && change->at_ns >= fencing->at_ns && (!change->metadata || change->agreed))
        change = isr_before(loss->isr, change);
    return change && change->at_ns >= fencing->at_ns ? change : NULL;
}

/* The first start of a replica from then to the end of the outage; NULL: none. */
static const struct record *first_start(const struct loss *loss, uint64_t from_ns)
{
    const struct brokers_seen *seen = &loss->explain->watch->brokers;
    const struct metadata_layout *layout = &loss->explain->page.scenario->layout;
    uint32_t partition = loss->outage->partition;
    struct raft_set replicas =
        replicas_of(loss->explain, partition, metadata_all(layout, partition));
    for (size_t i = 0; i < seen->start_count && seen->starts[i].at_ns < loss->outage->to_ns; i++)
        if (seen->starts[i].at_ns >= from_ns && raft_set_has(&replicas, seen->starts[i].node))
            return &seen->starts[i];
    return NULL;
}

/* Adds a sentence if the partition has several replicas, and all were down then. */
static bool all_down_text(const struct loss *loss, uint64_t at_ns, struct text *text)
{
    uint16_t all = metadata_all(&loss->explain->page.scenario->layout, loss->outage->partition);
    if (metadata_count(all) == 1 || down_at(loss, at_ns) != all)
        return false;
    const struct record *back = first_start(loss, at_ns);
    if (!back) {
        text_add(text, " All replicas were down: ");
        set_text(loss, all, text);
        text_add(text, ".");
        return true;
    }
    const struct isr_change *then = isr_at(loss->isr, loss->outage->partition, back->at_ns);
    uint16_t bit = metadata_bit(&loss->explain->page.scenario->layout, then->partition, back->node);
    text_add(text, " All replicas were down until %s restarted at %s%s.",
             name_of(loss->explain, back->node), short_at(back->at_ns).text,
             (then->isr | then->elr) & bit ? "" : ", but that broker was no longer in the ISR");
    return true;
}

static void nobody_line(const struct loss *loss, const struct fencing *fencing, struct lines *lines)
{
    const struct isr_change *after = nobody_since(loss, fencing);
    const struct metadata_layout *layout = &loss->explain->page.scenario->layout;
    if (!after || metadata_count(metadata_all(layout, loss->outage->partition)) == 1)
        return;
    uint16_t may = after->isr | after->elr;
    struct text *text = lines_add(lines, "nobody");
    text_add(text, "No replica could take over.");
    if (all_down_text(loss, after->at_ns, text))
        return;
    if (may) {
        bool itself = may == metadata_bit(layout, loss->outage->partition, fencing->broker);
        text_add(text, " Only ");
        set_text(loss, may, text);
        text_add(text, "%s %s in the ISR%s%s.", itself ? " itself" : "", was(may),
                 after->elr ? " or among the eligible leader replicas (ELR)" : "",
                 itself ? "" : ", but had no broker session");
    } else {
        text_add(text, " The ISR was empty.");
    }
    if (may != metadata_all(layout, loss->outage->partition) && !loss->topic->unclean)
        text_add(text,
                 " The other replicas may lack acknowledged records, and cannot be elected while "
                 "%s is false.",
                 setting_name(loss->explain, "unclean.leader.election.enable",
                              "unclean_leader_election"));
}

static void ended_line(const struct loss *loss, struct lines *lines)
{
    const struct explain *explain = loss->explain;
    const struct partition_episode *episode = loss->outage->episode;
    struct text *text = lines_add(lines, "ended");
    const char *leader = name_of(explain, episode->leader);
    if (episode->outcome == PARTITION_OPEN) {
        bool decided =
            episode->decided_ns != UINT64_MAX && episode->decided_ns >= episode->begin_ns;
        text_add(text, "The outage lasted until the end of the run.");
        if (!no_controller_text(explain, episode, text) && !decided && !fencing_of(loss))
            text_add(text, has_controller(explain->run) && partition_cause_is_fault(episode->cause)
                               ? " The controller had not yet fenced the old leader."
                               : " No new leader was chosen.");
        return;
    }
    if (episode->outcome == PARTITION_RESUMED) {
        text_add(text, "%s resumed as leader before a replacement was chosen.", leader);
        return;
    }
    const struct isr_change *is = isr_at(loss->isr, loss->outage->partition, episode->end_ns);
    const struct isr_change *elected = is;
    for (; is && is->agreed == episode->leader; is = isr_before(loss->isr, is))
        elected = is->metadata ? is : elected;
    if (!elected)
        return;
    text_add(text, "%s was elected at %s", leader, short_at(elected->at_ns).text);
    if (metadata_reason_unclean(elected->reason))
        text_add(text, " although it was not in the ISR");
    else if (elected->reason == METADATA_UNFENCED)
        text_add(text, ", as soon as it was back");
    text_add(text, ".");
    if (episode->end_ns > elected->at_ns + NS_PER_MS)
        text_add(text, " %s took over at %s, when it received the metadata update.", leader,
                 short_at(episode->end_ns).text);
}

/* ---- a leader, but no acknowledgements ---- */

/* The broker that the others take for the leader: also one whose process is blocked; 0: none. */
static uint32_t leader_of(const struct loss *loss, const struct isr_change *change)
{
    const struct metadata_layout *layout = &loss->explain->page.scenario->layout;
    if (change->leader || !change->agreed)
        return change->leader;
    bool leads = change->leading & metadata_bit(layout, change->partition, change->agreed);
    return leads ? change->agreed : 0;
}

static bool has_too_few(const struct loss *loss, const struct isr_change *change)
{
    return metadata_count(change->isr) < loss->topic->min_insync;
}

/* Is what held up acknowledgements another thing than before? */
static bool differs(const struct loss *loss, const struct isr_change *a, const struct isr_change *b)
{
    if (!a || !b)
        return a != b;
    return leader_of(loss, a) != leader_of(loss, b) || a->leader != b->leader ||
           has_too_few(loss, a) != has_too_few(loss, b);
}

/* How a replica that the leader waited for left the ISR in the end. */
static void left_text(const struct loss *loss, uint32_t position, uint64_t to_ns, struct text *text)
{
    const struct isr_change *change = isr_at(loss->isr, loss->outage->partition, to_ns);
    if (!change || change->isr & metadata_at(position))
        return;
    change = since(loss, change, position);
    text_add(text, " %s left the ISR at %s because ",
             name_of(loss->explain, replica_of(loss, position)), short_at(change->at_ns).text);
    reason_text(loss, change, text);
    text_add(text, ".");
}

/* Why nothing was acknowledged in a stretch of an outage. */
struct held {
    uint64_t from_ns, to_ns;
    const struct isr_change *change; /* in force then */
    uint32_t leader;                 /* 0: none */
    struct delivery delivery;        /* where records were stuck longest */
    uint64_t length_ns;              /* for how long */
    bool too_few;                    /* the ISR was too small for them */
    struct node_fault fault;
    const char *leader_state; /* if that is a fault of the leader itself */
};

static struct exchange fetches_of(const struct loss *loss, const struct held *held,
                                  uint32_t position)
{
    return replication_between(replica_of(loss, position), held->leader,
                               timespan(held->delivery.from_ns, held->delivery.to_ns));
}

/* The fault of the messages that the record waited for. */
static struct node_fault fault_of_messages(const struct loss *loss, const struct held *held)
{
    const struct explain *explain = loss->explain;
    const struct delivery *stuck = &held->delivery;
    struct node_fault fault = {0};
    struct exchange exchange = {
        .node = stuck->broker,
        .there = stuck->stage == DELIVERY_REPLIED ? RAFT_MSG_BIT(PRODUCE_REPLY) : 0,
        .back = stuck->stage == DELIVERY_SENT ? RAFT_MSG_BIT(PRODUCE) : 0,
        .from_ns = min_u64(stuck->from_ns, stuck->sent_ns),
        .to_ns = stuck->to_ns};
    if (stuck->broker)
        fault = fault_of_client(explain, stuck->client, exchange);
    if (stuck->follower)
        fault = node_fault_heavier(
            fault, fault_of(explain, replication_between(stuck->follower, stuck->broker,
                                                         timespan(stuck->from_ns, stuck->to_ns))));
    if (stuck->broker == held->leader) {
        for (uint16_t set = stuck->behind; set; set &= (uint16_t)(set - 1))
            fault = node_fault_heavier(
                fault, fault_of(explain, fetches_of(loss, held, (uint32_t)__builtin_ctz(set))));
    } else if (stuck->stage == DELIVERY_UNSENT || stuck->stage == DELIVERY_REFUSED) {
        exchange = (struct exchange){
            0,           0, RAFT_MSG_BIT(METADATA_REPLY), RAFT_MSG_BIT(METADATA), stuck->from_ns,
            stuck->to_ns};
        while ((exchange.node = raft_set_next(&explain->page.scenario->brokers, exchange.node)))
            fault = node_fault_heavier(fault, fault_of_client(explain, stuck->client, exchange));
    }
    return fault;
}

/* The words for a leader that this fault of its own held up; NULL: it did not. */
static const char *state_words(const struct held *held, const struct deed *fault)
{
    bool is_blocked = !held->change->leader;
    if (action_does(fault->action, EFFECT(SLOWS_STEPS)) && held->delivery.stage != DELIVERY_REPLIED)
        return "it was slow";
    if (is_blocked && action_does(fault->action, EFFECT(PAUSES)))
        return "it was paused";
    return is_blocked && action_does(fault->action, EFFECTS_DELAYING_WRITES)
               ? "it could not store records"
               : NULL;
}

static struct held held_by(const struct loss *loss, uint64_t from_ns, uint64_t to_ns)
{
    uint32_t partition = loss->outage->partition;
    struct held held = {.from_ns = from_ns,
                        .to_ns = to_ns,
                        .change = isr_at(loss->isr, partition, from_ns),
                        .length_ns = to_ns - from_ns};
    held.leader = held.change ? leader_of(loss, held.change) : 0;
    if (!held.leader)
        return held;
    held.delivery = deliveries_longest(&loss->explain->watch->brokers.deliveries, partition,
                                       from_ns, to_ns, &held.length_ns);
    const struct delivery *stuck = &held.delivery;
    held.too_few = stuck->broker == held.leader && has_too_few(loss, held.change) &&
                   loss->explain->page.scenario->clients[stuck->client - 1].acks == ACKS_ALL &&
                   (stuck->stage == DELIVERY_REFUSED || stuck->stage == DELIVERY_RECEIVED ||
                    stuck->stage == DELIVERY_QUEUED);
    if (held.too_few || !stuck->stage) {
        held.length_ns = to_ns - from_ns;
        return held;
    }
    held.fault = fault_of_messages(loss, &held);
    struct node_fault own = fault_of(
        loss->explain,
        (struct exchange){.node = stuck->broker, .from_ns = stuck->from_ns, .to_ns = stuck->to_ns});
    if (!own.deed || own.weight <= held.fault.weight)
        return held;
    if (stuck->broker == held.leader)
        held.leader_state = state_words(&held, own.deed);
    bool is_on_disk = action_does(own.deed->action, EFFECTS_DELAYING_WRITES);
    if (held.leader_state ||
        (is_on_disk ? stuck->stage == DELIVERY_STORING : stuck->broker != held.leader))
        held.fault = own;
    return held;
}

static void stale_leader_text(const struct explain *explain, const struct delivery *stuck,
                              struct text *text)
{
    uint64_t timeout_ns = explain->page.scenario->clients[stuck->client - 1].timeout_ns;
    if (stuck->stage != DELIVERY_REFUSED && stuck->sent_ns <= stuck->from_ns &&
        stuck->to_ns - stuck->sent_ns <= timeout_ns + LONG_WAIT_NS)
        text_add(text, "the producer was still waiting for a reply from %s (%s)",
                 name_of(explain, stuck->broker),
                 setting_name(explain, "request.timeout.ms", "produce.timeout"));
    else
        text_add(text, "the producer had not yet switched over from %s",
                 name_of(explain, stuck->broker));
}

/* "n1 was the leader, but it could not store records." With the time, if well below `whole_ns`. */
static void held_text(const struct loss *loss, const struct held *held, uint64_t whole_ns,
                      struct text *text)
{
    static const char *const words[] = {
        [DELIVERY_NONE] = "no record was acknowledged",
        [DELIVERY_UNSENT] = "the producer did not send its records",
        [DELIVERY_BLOCKED] = "the producer's buffer was full of records for other partitions",
        [DELIVERY_SENT] = "the producer's requests did not reach it",
        [DELIVERY_RECEIVED] = "it did not reply to the producer",
        [DELIVERY_STORING] = "it could not store records",
        [DELIVERY_REPLICATING] = "it waited for the in-sync replicas",
        [DELIVERY_REPLIED] = "its replies did not reach the producer",
        [DELIVERY_REFUSED] = "it had rejected the producer's last request",
    };
    const struct explain *explain = loss->explain;
    const struct delivery *stuck = &held->delivery;
    if (held->leader && loss->outage->alike)
        text_add(text, "%s was the leader of %s, but ", name_of(explain, held->leader),
                 partition_name(explain->page.scenario, loss->outage->partition).text);
    else if (held->leader)
        text_add(text, "%s was the leader, but ", name_of(explain, held->leader));
    if (held->length_ns < whole_ns - whole_ns / 10)
        text_add(text, "for %s of that time ", short_span(held->length_ns).text);
    if (!held->leader) {
        text_add(text, "there was no leader");
    } else if (held->too_few) {
        text_add(text, "only ");
        set_text(loss, held->change->isr, text);
        text_add(text, " %s in the ISR, and %s is %u", was(held->change->isr),
                 setting_name(explain, "min.insync.replicas", "min_insync_replicas"),
                 loss->topic->min_insync);
    } else if (held->leader_state) {
        text_add(text, "%s", held->leader_state);
    } else if (stuck->broker && stuck->broker != held->leader) {
        stale_leader_text(explain, stuck, text);
    } else if (stuck->stage == DELIVERY_QUEUED) {
        text_add(text, "the producer's connection to it was held up by %s",
                 partition_name(explain->page.scenario, stuck->ahead).text);
        if (stuck->follower)
            text_add(text, ", which waited for %s", name_of(explain, stuck->follower));
    } else if (stuck->behind) {
        text_add(text, "it waited for ");
        set_text(loss, stuck->behind, text);
        if (stuck->behind & ~held->change->isr)
            text_add(text, ", which it counted as in sync");
        else
            text_add(text, ", which %s still in the ISR", was(stuck->behind));
    } else {
        text_add(text, "%s", words[stuck->stage]);
    }
    text_add(text, ".");
}

static uint16_t awaited_followers(const struct held *held)
{
    return held->delivery.broker == held->leader && !held->leader_state ? held->delivery.behind : 0;
}

/* The longest wait of a fetch among the replicas that the leader waited for. */
static void fetch_text(const struct loss *loss, const struct held *held, struct text *text)
{
    const struct message_wait *longest = NULL;
    for (uint16_t set = awaited_followers(held); set; set &= (uint16_t)(set - 1))
        longest =
            longer_wait(longest, waits_find(&loss->explain->watch->waits,
                                            fetches_of(loss, held, (uint32_t)__builtin_ctz(set))));
    wait_text(loss->explain, longest, text);
}

static void hung_disk_text(const struct loss *loss, const struct held *held, struct text *text)
{
    if (held->delivery.stage == DELIVERY_STORING && held->delivery.broker == held->change->leader)
        text_add(text,
                 " The controller did not notice the problem, because broker heartbeats do not use "
                 "the data "
                 "disk. The controller will not elect another replica until %s is stopped.",
                 name_of(loss->explain, held->leader));
}

/* A second timeout: the broker that the producer asked for the new leader did not answer either. */
static void lookup_text(const struct loss *loss, const struct held *held, struct text *text)
{
    const struct explain *explain = loss->explain;
    const struct delivery *stuck = &held->delivery;
    const struct leader_lookup *lookup =
        deliveries_failed_lookup(&explain->watch->brokers.deliveries, stuck);
    if (!lookup || stuck->broker == held->leader)
        return;
    text_add(text,
             " The producer looks up the leader after a request fails or times out. At %s it asked "
             "%s and got no reply, so it waited another %s (%s).",
             short_at(lookup->from_ns).text, name_of(explain, lookup->broker),
             short_duration(explain->page.scenario->clients[stuck->client - 1].timeout_ns).text,
             setting_name(explain, "request.timeout.ms", "produce.timeout"));
}

/* Names one partition that, for most of the stretch, only waited behind others. */
static void bystander_text(const struct loss *loss, const struct held *held, struct text *text)
{
    const struct scenario *scenario = loss->explain->page.scenario;
    const struct deliveries *all = &loss->explain->watch->brokers.deliveries;
    for (size_t i = 0; loss->outage->alike && i < all->count; i++) {
        const struct delivery *one = &all->items[i];
        if ((one->stage != DELIVERY_QUEUED && one->stage != DELIVERY_BLOCKED) ||
            one->stage == held->delivery.stage || one->partition == loss->outage->partition ||
            min_u64(one->to_ns, held->to_ns) <=
                max_u64(one->from_ns, held->from_ns) + (held->to_ns - held->from_ns) / 2)
            continue;
        text_add(text, " Meanwhile %s waited ", partition_name(scenario, one->partition).text);
        if (one->stage == DELIVERY_BLOCKED)
            text_add(text, "because the producer's buffer was full (%s).",
                     setting_name(loss->explain, "buffer.memory", "produce.buffer"));
        else
            text_add(text, "behind %s on the producer's connection to %s.",
                     partition_name(scenario, one->ahead).text,
                     name_of(loss->explain, one->broker));
        return;
    }
}

static void stretch_line(struct loss *loss, const struct held *held, struct lines *lines)
{
    struct text *text = lines_add(lines, short_at(held->from_ns).text);
    text_add(text, "For %s, ", short_span(held->to_ns - held->from_ns).text);
    held_text(loss, held, held->to_ns - held->from_ns, text);
    lookup_text(loss, held, text);
    if (is_brief(loss->explain))
        return;
    if (held->too_few)
        left_before_text(loss, held->change, text);
    else if (!awaited_followers(held))
        fault_text(loss, held->fault, text);
    hung_disk_text(loss, held, text);
    fetch_text(loss, held, text);
    for (uint16_t set = awaited_followers(held); set; set &= (uint16_t)(set - 1)) {
        uint32_t position = (uint32_t)__builtin_ctz(set);
        fault_text(loss, fault_of(loss->explain, fetches_of(loss, held, position)), text);
        left_text(loss, position, held->to_ns, text);
    }
    bystander_text(loss, held, text);
}

/* Shorter stretches are left out. */
static uint64_t least_stretch_ns(const struct partition_outage *outage)
{
    return (outage->to_ns - outage->from_ns) / 20;
}

/* When records began to be stuck somewhere else than at first; at most `to_ns`. */
static uint64_t stage_end(const struct loss *loss, uint64_t from_ns, uint64_t to_ns)
{
    const struct deliveries *all = &loss->explain->watch->brokers.deliveries;
    const struct delivery *first = NULL;
    uint64_t least_ns = max_u64(least_stretch_ns(loss->outage), LONG_WAIT_NS / 2);
    for (size_t i = 0; i < all->count; i++) {
        const struct delivery *one = &all->items[i];
        if (one->partition != loss->outage->partition ||
            min_u64(one->to_ns, to_ns) < max_u64(one->from_ns, from_ns) + least_ns)
            continue;
        if (first && !deliveries_alike(first, one))
            return one->from_ns;
        first = one;
    }
    return to_ns;
}

/* Where the stretch with one reason ends that begins there. */
static uint64_t stretch_end(const struct loss *loss, uint64_t from_ns)
{
    const struct partition_outage *outage = loss->outage;
    const struct isr_change *first = isr_at(loss->isr, outage->partition, from_ns);
    const struct isr_change *last = isr_at(loss->isr, outage->partition, outage->to_ns);
    uint64_t to_ns = outage->to_ns;
    for (; last && last->at_ns > from_ns; last = isr_before(loss->isr, last))
        if (differs(loss, last, first))
            to_ns = last->at_ns;
    return first && first->leader ? stage_end(loss, from_ns, to_ns) : to_ns;
}

/* A leader whose disk hangs is soon blocked altogether, which is no new reason. */
static bool has_same_reason(const struct held *a, const struct held *b)
{
    if (a->leader != b->leader || a->too_few != b->too_few || a->fault.deed != b->fault.deed)
        return false;
    return b->leader_state || deliveries_alike(&a->delivery, &b->delivery);
}

static struct held stretch_from(const struct loss *loss, uint64_t from_ns)
{
    struct held held = held_by(loss, from_ns, stretch_end(loss, from_ns));
    while (held.to_ns < loss->outage->to_ns) {
        struct held next = held_by(loss, held.to_ns, stretch_end(loss, held.to_ns));
        if (!has_same_reason(&held, &next))
            break;
        held.to_ns = next.to_ns;
        held.length_ns += next.length_ns;
    }
    return held;
}

static void stalled_lines(struct loss *loss, struct lines *lines)
{
    for (struct held held = {.to_ns = loss->outage->from_ns}; held.to_ns < loss->outage->to_ns;) {
        held = stretch_from(loss, held.to_ns);
        if (held.to_ns - held.from_ns >= least_stretch_ns(loss->outage))
            stretch_line(loss, &held, lines);
    }
}

static struct held longest_stretch(const struct loss *loss)
{
    struct held longest = stretch_from(loss, loss->outage->from_ns);
    for (struct held held = longest; held.to_ns < loss->outage->to_ns;) {
        held = stretch_from(loss, held.to_ns);
        if (held.length_ns > longest.length_ns)
            longest = held;
    }
    return longest;
}

/* ---- one outage ---- */

/* "orders/3 and 3 other partitions" */
static void who_text(const struct explain *explain, const struct partition_outage *outage,
                     struct text *text)
{
    text_add(text, "%s", partition_name(explain->page.scenario, outage->partition).text);
    if (outage->alike)
        text_add(text, " and %s", short_others(outage->alike, "partition").text);
}

/* "orders/3 had no leader for 7.96 s" */
static void outage_text(const struct explain *explain, const struct partition_outage *outage,
                        struct text *text)
{
    who_text(explain, outage, text);
    if (partition_outage_is_late(outage) && !outage->open)
        text_add(text, " got a new leader after %s",
                 short_span(outage->to_ns - outage->from_ns).text);
    else if (outage->length_ns)
        text_add(text, " %s for %s", outage->episode ? "had no leader" : "acknowledged no writes",
                 short_span(outage->length_ns).text);
    else
        text_add(text, " changed leader without downtime");
}

static void outage_lines(struct loss *loss, struct lines *lines)
{
    if (!loss->outage->episode) {
        stalled_lines(loss, lines);
        return;
    }
    lost_line(loss, lines);
    if (loss->before)
        isr_line(loss, lines);
    const struct fencing *fencing = fencing_of(loss);
    if (fencing) {
        session_line(loss, fencing, lines);
        nobody_line(loss, fencing, lines);
    }
    ended_line(loss, lines);
}

static struct loss loss_of(const struct explain *explain, const struct partition_outage *outage)
{
    const struct isr_history *isr = explain->watch->brokers.isr;
    return (struct loss){
        .explain = explain,
        .outage = outage,
        .topic = metadata_topic(&explain->page.scenario->layout, outage->partition),
        .isr = isr,
        .before = isr_at(isr, outage->partition, outage->from_ns ? outage->from_ns - 1 : 0)};
}

void partition_outages_told(const struct explain *explain,
                            void (*tell)(void *context, const char *title, struct lines *lines),
                            void *context)
{
    struct partition_outage outages[PARTITION_OUTAGES_MAX];
    uint32_t count = run_partition_outages(explain->run, outages);
    for (uint32_t i = 0; i < count && i < PARTITION_OUTAGES_TOLD; i++) {
        const struct partition_outage *outage = &outages[i];
        struct loss loss = loss_of(explain, outage);
        struct lines lines = {0};
        struct text title = {0};
        outage_text(explain, outage, &title);
        text_add(&title, " (%s to %s)", short_at(outage->from_ns).text,
                 short_at(outage->to_ns).text);
        outage_lines(&loss, &lines);
        tell(context, text_of(&title), &lines);
        lines_close(&lines);
        text_close(&title);
    }
}

void partition_timeline(const struct explain *explain, const struct partition_outage *outage,
                        struct lines *lines)
{
    struct loss loss = loss_of(explain, outage);
    const struct partition_episode *episode = outage->episode;
    if (!episode) {
        stalled_lines(&loss, lines);
        if (lines->count == 1) /* the gist has it */
            lines_close(lines);
        return;
    }
    const struct fencing *fencing = fencing_of(&loss);
    if (!fencing || fencing->reason != METADATA_FENCED)
        return;
    const char *controller = name_of(explain, fencing->controller);
    const char *broker = name_of(explain, fencing->broker);
    if (fencing->heard_ns < NS_MAX)
        text_add(lines_add(lines, short_at(fencing->heard_ns).text),
                 "The controller %s received the last heartbeat from %s.", controller, broker);
    else
        text_add(lines_add(lines, short_at(fencing->office_ns).text), "%s became the controller.",
                 controller);
    struct text *text = lines_add(lines, short_at(fencing->at_ns).text);
    text_add(text, "%s fenced %s, whose session had expired.", controller, broker);
    all_fenced_text(explain, fencing, text);
    if (episode->outcome != PARTITION_OPEN)
        text_add(lines_add(lines, short_at(episode->end_ns).text), "%s %s as leader of %s.",
                 name_of(explain, episode->leader),
                 episode->leader == episode->lost ? "resumed" : "took over",
                 partition_name(explain->page.scenario, outage->partition).text);
}

bool partition_headline(const struct explain *explain, uint64_t least_ns, struct text *text)
{
    struct partition_outage outages[PARTITION_OUTAGES_MAX];
    uint32_t count = run_partition_outages(explain->run, outages);
    if (!count || outages[0].length_ns <= least_ns)
        return false;
    if (text)
        outage_text(explain, &outages[0], text);
    return true;
}

/* "At 20.105 s n2 crashed, and orders/1 and 1 more had no leader for 7.819 s." */
static void lost_gist(const struct loss *loss, struct text *text)
{
    const struct explain *explain = loss->explain;
    const struct partition_outage *outage = loss->outage;
    const struct partition_episode *episode = outage->episode;
    const struct fencing *fencing = episode->lost ? fencing_of(loss) : NULL;
    if (episode->lost) {
        text_add(text, "At %s %s ", short_at(episode->begin_ns).text,
                 name_of(explain, episode->lost));
        fate_text(loss, text);
        text_add(text, ". ");
    }
    who_text(explain, outage, text);
    if (partition_outage_is_late(outage) && !outage->open)
        text_add(text, " got a new leader after %s, including %s without a working leader.",
                 short_span(outage->to_ns - outage->from_ns).text,
                 short_span(outage->length_ns).text);
    else
        text_add(text, " had no leader for %s%s.", short_span(outage->length_ns).text,
                 outage->open ? ", until the end of the run" : "");
    no_controller_text(explain, episode, text);
    if (!fencing || fencing->reason != METADATA_FENCED)
        return;
    const char *timeout = setting_name(explain, "broker.session.timeout.ms", "elector.timeout");
    struct short_text length = short_duration(explain->page.scenario->elector_options.timeout_ns);
    const struct isr_change *nobody = nobody_since(loss, fencing);
    if (nobody && all_down_text(loss, nobody->at_ns, text))
        return;
    if (nobody)
        text_add(text, loss->topic->replication_factor == 1
                           ? " There is no other replica (replication factor 1)."
                           : " No in-sync replica was left to take over.");
    else if (fencing->heard_ns == NS_MAX)
        text_add(
            text,
            " %s had just become the controller, which restarted %s's session timeout of %s (%s).",
            name_of(explain, fencing->controller), name_of(explain, episode->lost), length.text,
            timeout);
    else
        text_add(text,
                 " The controller could not elect a new leader until %s's session expired, %s "
                 "after its last heartbeat (%s).",
                 name_of(explain, episode->lost),
                 short_span(fencing->at_ns - fencing->heard_ns).text, timeout);
    heartbeat_text(loss, fencing->broker, fencing->at_ns, text);
}

uint32_t partition_outage_gist(const struct explain *explain, uint64_t least_ns, struct text *text)
{
    struct partition_outage outages[PARTITION_OUTAGES_MAX];
    uint32_t count = run_partition_outages(explain->run, outages);
    if (!count || outages[0].length_ns <= least_ns)
        return UINT32_MAX;
    struct loss loss = loss_of(explain, &outages[0]);
    if (outages[0].episode) {
        lost_gist(&loss, text);
        return outages[0].alike + 1;
    }
    struct held held = longest_stretch(&loss);
    text_add(text, "Writes to ");
    who_text(explain, &outages[0], text);
    struct lines timeline = {0};
    if (is_brief(explain) && partitions_are_worst(explain))
        partition_timeline(explain, &outages[0], &timeline);
    if (timeline.count) { /* it has the reasons */
        text_add(text, " stalled from %s to %s.", short_at(outages[0].from_ns).text,
                 short_at(outages[0].to_ns).text);
    } else {
        text_add(text, held.leader ? " stalled for %s. " : " stalled for %s: ",
                 short_span(outages[0].length_ns).text);
        held_text(&loss, &held, outages[0].length_ns, text);
        lookup_text(&loss, &held, text);
    }
    lines_close(&timeline);
    fault_text(&loss, held.fault, text);
    if (is_brief(explain))
        hung_disk_text(&loss, &held, text);
    fetch_text(&loss, &held, text);
    return 0;
}
