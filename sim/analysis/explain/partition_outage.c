/* Describes the worst partition outages: which replicas were in sync, which session had to expire
 * before another replica could lead, and why clients waited although there was a leader. */
#include <string.h>

#include "sim/analysis/explain/blame.h"
#include "sim/analysis/explain/connections.h"
#include "sim/analysis/explain/partitions.h"
#include "sim/analysis/explain/summary.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/partition_outage.h"
#include "sim/observe/measure/service.h"
#include "sim/show/ending.h"

/* The context shared by the functions that describe one outage. */
struct outage_context {
    const struct explain *explain;
    const struct partition_outage *outage;
    const struct metadata_topic *topic;
    const struct isr_history *isr;
    /* the partition's leader and ISR just before the outage; NULL if it had none yet */
    const struct isr_change *before;
    const struct deed *last_named; /* the fault that was named last */
};

/* Returns Kafka's name for a setting if the scenario uses KRaft's rules, and otherwise raftsim's
 * `own` name. */
const char *setting_name(const struct explain *explain, const char *kafka, const char *own)
{
    return explain->page.scenario->elector == &elector_kraft ? kafka : own;
}

static uint32_t broker_at_position(const struct outage_context *ctx, uint32_t position)
{
    return metadata_replica(&ctx->explain->page.scenario->layout, ctx->outage->partition, position);
}

/* Returns the brokers at these positions (a bit mask) in the partition's replica list. */
struct raft_set replicas_of(const struct explain *explain, uint32_t partition, uint16_t positions)
{
    struct raft_set nodes = {0};
    for (; positions; positions &= (uint16_t)(positions - 1))
        raft_set_add(&nodes, metadata_replica(&explain->page.scenario->layout, partition,
                                              (uint32_t)__builtin_ctz(positions)));
    return nodes;
}

/* Lists the brokers in a bit mask of replicas, as in "b1, b2 and b3". */
static void replica_names_text(const struct outage_context *ctx, uint16_t set, struct text *text)
{
    struct raft_set nodes = replicas_of(ctx->explain, ctx->outage->partition, set);
    names_text(ctx->explain, &nodes, text);
}

static const char *was_or_were(uint16_t set)
{
    return metadata_count(set) == 1 ? "was" : "were";
}

/* ---- faults of the scenario ---- */

/* Returns the controller that last fenced the broker at or before `at_ns`, or 0. */
static uint32_t controller_that_fenced(const struct outage_context *ctx, uint32_t broker,
                                       uint64_t at_ns)
{
    const struct brokers_seen *seen = &ctx->explain->watch->brokers;
    for (size_t i = seen->fencing_count; i-- > 0;)
        if (seen->fencings[i].broker == broker && seen->fencings[i].at_ns <= at_ns)
            return seen->fencings[i].controller;
    return 0;
}

/* Adds a sentence that names the fault as the likely cause, unless it would repeat the previous
 * such sentence. */
static void blame_fault_once(struct outage_context *ctx, struct node_fault fault, struct text *text)
{
    if (!fault.deed || fault.deed == ctx->last_named)
        return;
    ctx->last_named = fault.deed;
    node_fault_text(ctx->explain, &fault, text);
}

/* ---- connections ---- */

/* Selects the broker's heartbeats to the controller during the session timeout before `at_ns`. */
static struct exchange heartbeats_before(const struct outage_context *ctx, uint32_t broker,
                                         uint64_t at_ns)
{
    uint64_t session_ns = min_u64(at_ns, ctx->explain->page.scenario->elector_options.timeout_ns);
    return heartbeat_exchange(broker, controller_that_fenced(ctx, broker, at_ns),
                              timespan(at_ns - session_ns, at_ns));
}

/* Explains why no heartbeat of the broker arrived before its session expired at `at_ns`. */
static void missing_heartbeat_text(const struct outage_context *ctx, uint32_t broker,
                                   uint64_t at_ns, struct text *text)
{
    const struct explain *explain = ctx->explain;
    const struct message_wait *wait =
        find_delay_in_exchange(&explain->watch->waits, heartbeats_before(ctx, broker, at_ns));
    delayed_message_text(explain,
                         is_brief(explain) ? unless_partitioned(explain, wait, at_ns) : wait, text);
}

/* ---- the ISR ---- */

/* Searches backwards from `change` for the change in which the replica last joined or left the
 * ISR. */
static const struct isr_change *last_isr_transition(const struct outage_context *ctx,
                                                    const struct isr_change *change,
                                                    uint32_t position)
{
    uint16_t bit = metadata_at(position);
    const struct isr_change *before = isr_before(ctx->isr, change);
    while (before && (before->isr & bit) == (change->isr & bit)) {
        change = before;
        before = isr_before(ctx->isr, change);
    }
    return change;
}

/* Adds the reason why a replica left the ISR in this change. */
static void isr_exit_reason_text(const struct outage_context *ctx, const struct isr_change *change,
                                 struct text *text)
{
    const struct explain *explain = ctx->explain;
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
        if (episode->end_ns > ctx->outage->from_ns + lag_ns && episode->end_ns <= change->at_ns &&
            change->at_ns - episode->end_ns < lag_ns) {
            text_add(text, ". The ISR could not shrink until a controller was available, at %s",
                     short_at(episode->end_ns).text);
            return;
        }
    }
}

/* Describes when and why each out-of-sync replica left the ISR. */
static void out_of_sync_replicas_text(struct outage_context *ctx, const struct isr_change *change,
                                      struct text *text)
{
    uint16_t all = metadata_all(&ctx->explain->page.scenario->layout, ctx->outage->partition);
    for (uint16_t out = (uint16_t)(all & ~change->isr); out; out &= (uint16_t)(out - 1)) {
        uint32_t position = (uint32_t)__builtin_ctz(out),
                 broker = broker_at_position(ctx, position);
        const struct isr_change *left = last_isr_transition(ctx, change, position);
        text_add(text, " %s left the ISR at %s because ", name_of(ctx->explain, broker),
                 short_at(left->at_ns).text);
        isr_exit_reason_text(ctx, left, text);
        text_add(text, ".");
        uint64_t lag_ns = min_u64(left->at_ns, ctx->explain->page.scenario->elector_options.lag_ns);
        struct exchange missed = {.node = broker, .from_ns = left->at_ns, .to_ns = left->at_ns};
        if (left->reason == METADATA_FENCED)
            missed = heartbeats_before(ctx, broker, left->at_ns);
        else if (left->reason == METADATA_ISR_SHRINK)
            missed = replication_exchange(broker, left->agreed,
                                          timespan(left->at_ns - lag_ns, left->at_ns));
        delayed_message_text(ctx->explain,
                             find_delay_in_exchange(&ctx->explain->watch->waits, missed), text);
        blame_fault_once(ctx, fault_delaying_exchange(ctx->explain, missed), text);
    }
}

/* Adds a line that says which replicas were in sync when the leader was lost, and why the others
 * were not. */
static void add_isr_line(struct outage_context *ctx, struct lines *lines)
{
    const struct isr_change *change = ctx->before;
    struct text *text = lines_add(lines, "ISR");
    uint16_t all = metadata_all(&ctx->explain->page.scenario->layout, ctx->outage->partition);
    uint16_t out = (uint16_t)(all & ~change->isr);
    uint64_t latest_ns = 0;
    for (uint16_t set = change->isr; set; set &= (uint16_t)(set - 1)) {
        uint64_t at_ns = last_isr_transition(ctx, change, (uint32_t)__builtin_ctz(set))->at_ns;
        latest_ns = at_ns > latest_ns ? at_ns : latest_ns;
    }
    if (!out && metadata_count(all) == 1) {
        replica_names_text(ctx, all, text);
        text_add(text, " was the only replica (replication factor 1).");
        return;
    }
    if (!out) {
        text_add(text, "All replicas (");
        replica_names_text(ctx, all, text);
        text_add(text, ") had been in sync since %s.", short_at(latest_ns).text);
        return;
    }
    text_add(text, "Of the replicas ");
    replica_names_text(ctx, all, text);
    text_add(text, change->isr ? ", only " : ", none");
    replica_names_text(ctx, change->isr, text);
    text_add(text, " %s in sync.", was_or_were(change->isr));
    out_of_sync_replicas_text(ctx, change, text);
}

/* ---- a partition without a leader ---- */

/* Returns a bit mask of the replicas that were down or shutting down at `at_ns`. */
static uint16_t replicas_down_at(const struct outage_context *ctx, uint64_t at_ns)
{
    uint16_t down = 0;
    for (uint16_t set = metadata_all(&ctx->explain->page.scenario->layout, ctx->outage->partition);
         set; set &= (uint16_t)(set - 1)) {
        uint32_t position = (uint32_t)__builtin_ctz(set);
        const struct fault_query query = {.during = timespan_at(at_ns),
                                          .node = broker_at_position(ctx, position),
                                          .effects = EFFECT(KEEPS_DOWN)};
        if (fault_find(ctx->explain->cluster, query))
            down |= metadata_at(position);
    }
    return down;
}

/* Returns true if the controller moved the partition to another broker because its leader was
 * shutting down. */
static bool was_handed_over_on_shutdown(const struct explain *explain,
                                        const struct partition_episode *episode)
{
    const struct isr_history *isr = explain->watch->brokers.isr;
    const struct isr_change *first = NULL;
    for (const struct isr_change *change =
             isr_at(isr, episode->partition, min_u64(episode->end_ns, NS_MAX));
         change && change->at_ns >= episode->begin_ns; change = isr_before(isr, change))
        first = change->agreed != episode->lost ? change : first;
    return first && first->agreed && first->reason == METADATA_SHUTDOWN;
}

/* Describes how many of its partitions a broker handed over after SIGTERM. */
static void shutdown_text(const struct outage_context *ctx, struct text *text)
{
    const struct explain *explain = ctx->explain;
    const struct partition_episode *episode = ctx->outage->episode, *all;
    const struct deed *stop =
        fault_that_ended_process(explain->cluster, episode->lost, episode->begin_ns);
    uint32_t count = measures_partitions(explain->run->measures, &all), led = 0, moved = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (all[i].lost != episode->lost || all[i].cause == PARTITION_LOST_START ||
            fault_that_ended_process(explain->cluster, all[i].lost, all[i].begin_ns) != stop)
            continue;
        led++;
        moved += was_handed_over_on_shutdown(explain, &all[i]);
    }
    if (moved == led)
        text_add(text, "got SIGTERM and handed over the partitions that it led");
    else if (moved)
        text_add(text, "got SIGTERM and handed over %u of the %u partitions that it led", moved,
                 led);
    else
        text_add(text, "got SIGTERM but could not hand over any partition");
    if (was_handed_over_on_shutdown(explain, episode) || !ctx->before)
        return;
    uint16_t others = ctx->before->isr & (uint16_t)~metadata_bit(&explain->page.scenario->layout,
                                                                 episode->partition, episode->lost);
    struct short_text name = partition_name(explain->page.scenario, episode->partition);
    if (!others && ctx->topic->replication_factor == 1)
        text_add(text, ". %s has no other replica (replication factor 1)", name.text);
    else if (!others)
        text_add(text, ". No other replica of %s was in sync", name.text);
    else if (!(others & ~replicas_down_at(ctx, episode->begin_ns)))
        text_add(text, ". The other in-sync replicas of %s were down or shutting down", name.text);
}

/* Adds what happened to the leader. The caller has already added the leader's name. */
static void leader_failure_text(const struct outage_context *ctx, struct text *text)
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
    const struct cluster_state *cluster = ctx->explain->cluster;
    const struct partition_episode *episode = ctx->outage->episode;
    const struct fault_query pause = {
        .during = timespan_at(episode->begin_ns), .node = episode->lost, .effects = EFFECT(PAUSES)};
    if (episode->cause == PARTITION_LOST_STOP)
        shutdown_text(ctx, text);
    else if (episode->cause == PARTITION_LOST_CRASH)
        text_add(text, "%s", ending_words(ending_of_broker(cluster, episode))->past);
    else if (episode->cause == PARTITION_LOST_PAUSE && fault_find(cluster, pause))
        text_add(text, "was paused");
    else if (episode->outcome == PARTITION_KEPT)
        text_add(text, "was re-elected while it was still the leader");
    else
        text_add(text, "%s", words[episode->cause]);
}

/* Adds a sentence, and returns true, if the partition stayed leaderless because there was no
 * controller. */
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

static void add_lost_leader_line(struct outage_context *ctx, struct lines *lines)
{
    const struct explain *explain = ctx->explain;
    const struct partition_episode *episode = ctx->outage->episode;
    const struct isr_change *change = ctx->before, *before = change;
    struct text *text = lines_add(lines, episode->lost ? "lost" : "at first");
    if (!episode->lost) {
        text_add(text, "The partition never had a leader.");
        return;
    }
    while (before && before->leader != episode->lost)
        before = isr_before(ctx->isr, before);
    for (; before && before->leader == episode->lost; before = isr_before(ctx->isr, before))
        change = before;
    if (change)
        text_add(text, "%s had been the leader since %s. ", name_of(explain, episode->lost),
                 short_at(change->at_ns).text);
    text_add(text, "At %s %s ", short_at(episode->begin_ns).text, name_of(explain, episode->lost));
    leader_failure_text(ctx, text);
    text_add(text, ".");
    uint64_t seen_ns = partition_cause_is_fault(episode->cause) && episode->elected_ns < NS_MAX
                           ? episode->elected_ns
                           : episode->begin_ns;
    struct node_fault fault = fault_delaying_exchange(
        explain,
        heartbeat_exchange(episode->lost, controller_that_fenced(ctx, episode->lost, seen_ns),
                           timespan_at(episode->begin_ns)));
    if (episode->cause == PARTITION_LOST_CRASH || episode->cause == PARTITION_LOST_STOP)
        fault = (struct node_fault){
            .deed = fault_that_ended_process(explain->cluster, episode->lost, episode->begin_ns),
            .query = {.node = episode->lost}};
    if (fault.deed && episode->cause == PARTITION_LOST_CRASH) {
        ctx->last_named = fault.deed;
        cite_fault_line(explain, fault.deed, text);
    }
    blame_fault_once(ctx, fault, text);
    if (partition_failover_exceeds_outage(ctx->outage))
        text_add(text, " %s kept working as leader until at least %s.",
                 name_of(explain, episode->lost),
                 short_at(ctx->outage->to_ns - ctx->outage->length_ns).text);
}

/* Returns the fencing of the lost leader during the outage, or NULL. */
static const struct fencing *fencing_of_lost_leader(const struct outage_context *ctx)
{
    const struct brokers_seen *seen = &ctx->explain->watch->brokers;
    const struct partition_outage *outage = ctx->outage;
    for (size_t i = 0; i < seen->fencing_count; i++)
        if (seen->fencings[i].broker == outage->episode->lost &&
            seen->fencings[i].at_ns >= outage->from_ns && seen->fencings[i].at_ns <= outage->to_ns)
            return &seen->fencings[i];
    return NULL;
}

/* Adds a hint to check the controller, if the controller fenced all other brokers at once although
 * they were running. */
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

static void add_session_expiry_line(const struct outage_context *ctx, const struct fencing *fencing,
                                    struct lines *lines)
{
    const struct explain *explain = ctx->explain;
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
                 controller, short_at(fencing->controller_elected_ns).text);
    missing_heartbeat_text(ctx, fencing->broker, fencing->at_ns, text);
    const struct elector_options *options = &explain->page.scenario->elector_options;
    text_add(text, " A broker session expires after %s (%s)",
             short_duration(options->timeout_ns).text,
             setting_name(explain, "broker.session.timeout.ms", "elector.timeout"));
    if (options->check_ns)
        text_add(text, ", and the controller checks for expired sessions every %s",
                 short_duration(options->check_ns).text);
    text_add(text, ". The controller fenced %s at %s and then looked for a new leader.", broker,
             short_at(fencing->at_ns).text);
    if (fencing->started_ns > ctx->outage->from_ns)
        text_add(text,
                 " %s had restarted at %s, but a broker cannot register until its old session has "
                 "expired.",
                 broker, short_at(fencing->started_ns).text);
    all_fenced_text(explain, fencing, text);
}

/* Returns the metadata change that left the partition without a leader after the fencing, or
 * NULL. */
static const struct isr_change *leaderless_change_after(const struct outage_context *ctx,
                                                        const struct fencing *fencing)
{
    const struct isr_change *change = isr_at(ctx->isr, ctx->outage->partition, ctx->outage->to_ns);
    while (change && change->at_ns >= fencing->at_ns && (!change->metadata || change->agreed))
        change = isr_before(ctx->isr, change);
    return change && change->at_ns >= fencing->at_ns ? change : NULL;
}

/* Returns the first start of a replica's process between `from_ns` and the end of the outage, or
 * NULL. */
static const struct record *first_replica_start(const struct outage_context *ctx, uint64_t from_ns)
{
    const struct brokers_seen *seen = &ctx->explain->watch->brokers;
    const struct metadata_layout *layout = &ctx->explain->page.scenario->layout;
    uint32_t partition = ctx->outage->partition;
    struct raft_set replicas =
        replicas_of(ctx->explain, partition, metadata_all(layout, partition));
    for (size_t i = 0; i < seen->start_count && seen->starts[i].at_ns < ctx->outage->to_ns; i++)
        if (seen->starts[i].at_ns >= from_ns && raft_set_has(&replicas, seen->starts[i].node))
            return &seen->starts[i];
    return NULL;
}

/* Adds a sentence and returns true if the partition has several replicas and all were down at
 * `at_ns`. */
static bool all_replicas_down_text(const struct outage_context *ctx, uint64_t at_ns,
                                   struct text *text)
{
    uint16_t all = metadata_all(&ctx->explain->page.scenario->layout, ctx->outage->partition);
    if (metadata_count(all) == 1 || replicas_down_at(ctx, at_ns) != all)
        return false;
    const struct record *back = first_replica_start(ctx, at_ns);
    if (!back) {
        text_add(text, " All replicas were down: ");
        replica_names_text(ctx, all, text);
        text_add(text, ".");
        return true;
    }
    const struct isr_change *then = isr_at(ctx->isr, ctx->outage->partition, back->at_ns);
    uint16_t bit = metadata_bit(&ctx->explain->page.scenario->layout, then->partition, back->node);
    text_add(text, " All replicas were down until %s restarted at %s%s.",
             name_of(ctx->explain, back->node), short_at(back->at_ns).text,
             (then->isr | then->elr) & bit ? "" : ", but that broker was no longer in the ISR");
    return true;
}

/* Explains why no replica could take over after the leader was fenced. Adds nothing if one
 * could. */
static void add_no_successor_line(const struct outage_context *ctx, const struct fencing *fencing,
                                  struct lines *lines)
{
    const struct isr_change *after = leaderless_change_after(ctx, fencing);
    const struct metadata_layout *layout = &ctx->explain->page.scenario->layout;
    if (!after || metadata_count(metadata_all(layout, ctx->outage->partition)) == 1)
        return;
    uint16_t may = after->isr | after->elr;
    struct text *text = lines_add(lines, "nobody");
    text_add(text, "No replica could take over.");
    if (all_replicas_down_text(ctx, after->at_ns, text))
        return;
    if (may) {
        bool itself = may == metadata_bit(layout, ctx->outage->partition, fencing->broker);
        text_add(text, " Only ");
        replica_names_text(ctx, may, text);
        text_add(text, "%s %s in the ISR%s%s.", itself ? " itself" : "", was_or_were(may),
                 after->elr ? " or among the eligible leader replicas (ELR)" : "",
                 itself ? "" : ", but had no broker session");
    } else {
        text_add(text, " The ISR was empty.");
    }
    if (may != metadata_all(layout, ctx->outage->partition) && !ctx->topic->unclean)
        text_add(text,
                 " The other replicas may lack acknowledged records, and cannot be elected while "
                 "%s is false.",
                 setting_name(ctx->explain, "unclean.leader.election.enable",
                              "unclean_leader_election"));
}

static void add_outage_end_line(const struct outage_context *ctx, struct lines *lines)
{
    const struct explain *explain = ctx->explain;
    const struct partition_episode *episode = ctx->outage->episode;
    struct text *text = lines_add(lines, "ended");
    const char *leader = name_of(explain, episode->leader);
    if (episode->outcome == PARTITION_OPEN) {
        bool decided =
            episode->decided_ns != UINT64_MAX && episode->decided_ns >= episode->begin_ns;
        text_add(text, "The outage lasted until the end of the run.");
        if (!no_controller_text(explain, episode, text) && !decided && !fencing_of_lost_leader(ctx))
            text_add(text, has_controller(explain->run) && partition_cause_is_fault(episode->cause)
                               ? " The controller had not yet fenced the old leader."
                               : " No new leader was chosen.");
        return;
    }
    if (episode->outcome == PARTITION_RESUMED) {
        text_add(text, "%s resumed as leader before a replacement was chosen.", leader);
        return;
    }
    const struct isr_change *is = isr_at(ctx->isr, ctx->outage->partition, episode->end_ns);
    const struct isr_change *elected = is;
    for (; is && is->agreed == episode->leader; is = isr_before(ctx->isr, is))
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

/* Returns the broker that the other nodes regard as the leader, even if its process is blocked, or
 * 0. */
static uint32_t acting_leader(const struct outage_context *ctx, const struct isr_change *change)
{
    const struct metadata_layout *layout = &ctx->explain->page.scenario->layout;
    if (change->leader || !change->agreed)
        return change->leader;
    bool leads = change->leading & metadata_bit(layout, change->partition, change->agreed);
    return leads ? change->agreed : 0;
}

static bool is_under_min_isr(const struct outage_context *ctx, const struct isr_change *change)
{
    return metadata_count(change->isr) < ctx->topic->min_insync;
}

/* Returns true if the two partition states have different leaders, or if the ISR is below its
 * minimum size in only one of them. */
static bool leader_or_min_isr_differs(const struct outage_context *ctx, const struct isr_change *a,
                                      const struct isr_change *b)
{
    if (!a || !b)
        return a != b;
    return acting_leader(ctx, a) != acting_leader(ctx, b) || a->leader != b->leader ||
           is_under_min_isr(ctx, a) != is_under_min_isr(ctx, b);
}

/* Describes when and why the replica left the ISR, if it had left by `to_ns`. */
static void left_isr_text(const struct outage_context *ctx, uint32_t position, uint64_t to_ns,
                          struct text *text)
{
    const struct isr_change *change = isr_at(ctx->isr, ctx->outage->partition, to_ns);
    if (!change || change->isr & metadata_at(position))
        return;
    change = last_isr_transition(ctx, change, position);
    text_add(text, " %s left the ISR at %s because ",
             name_of(ctx->explain, broker_at_position(ctx, position)),
             short_at(change->at_ns).text);
    isr_exit_reason_text(ctx, change, text);
    text_add(text, ".");
}

/* A part of an outage, with the reason why nothing was acknowledged during it. */
struct outage_stretch {
    uint64_t from_ns, to_ns;
    const struct isr_change *change; /* the partition's state at from_ns */
    uint32_t leader;                 /* 0 if there was no leader */
    struct delivery delivery;        /* where records were stuck longest */
    uint64_t length_ns;              /* how long they were stuck there */
    bool too_few;                    /* the ISR was below its minimum size */
    struct node_fault fault;
    const char *leader_state; /* describes the fault if it is on the leader itself; else NULL */
};

static struct exchange replica_fetch_exchange(const struct outage_context *ctx,
                                              const struct outage_stretch *stretch,
                                              uint32_t position)
{
    return replication_exchange(broker_at_position(ctx, position), stretch->leader,
                                timespan(stretch->delivery.from_ns, stretch->delivery.to_ns));
}

/* Returns the fault that most likely delayed the messages that the stuck Kafka record was waiting
 * for. */
static struct node_fault fault_delaying_stuck_record(const struct outage_context *ctx,
                                                     const struct outage_stretch *stretch)
{
    const struct explain *explain = ctx->explain;
    const struct delivery *stuck = &stretch->delivery;
    struct node_fault fault = {0};
    struct exchange exchange = {
        .node = stuck->broker,
        .there = stuck->stage == DELIVERY_REPLIED ? RAFT_MSG_BIT(PRODUCE_REPLY) : 0,
        .back = stuck->stage == DELIVERY_SENT ? RAFT_MSG_BIT(PRODUCE) : 0,
        .from_ns = min_u64(stuck->from_ns, stuck->sent_ns),
        .to_ns = stuck->to_ns};
    if (stuck->broker)
        fault = fault_delaying_client(explain, stuck->client, exchange);
    if (stuck->follower)
        fault = likelier_fault(
            fault, fault_delaying_exchange(
                       explain, replication_exchange(stuck->follower, stuck->broker,
                                                     timespan(stuck->from_ns, stuck->to_ns))));
    if (stuck->broker == stretch->leader) {
        for (uint16_t set = stuck->behind; set; set &= (uint16_t)(set - 1))
            fault = likelier_fault(
                fault,
                fault_delaying_exchange(
                    explain, replica_fetch_exchange(ctx, stretch, (uint32_t)__builtin_ctz(set))));
    } else if (stuck->stage == DELIVERY_UNSENT || stuck->stage == DELIVERY_REFUSED) {
        exchange = (struct exchange){
            0,           0, RAFT_MSG_BIT(METADATA_REPLY), RAFT_MSG_BIT(METADATA), stuck->from_ns,
            stuck->to_ns};
        while ((exchange.node = raft_set_next(&explain->page.scenario->brokers, exchange.node)))
            fault = likelier_fault(fault, fault_delaying_client(explain, stuck->client, exchange));
    }
    return fault;
}

/* Returns a phrase for how a fault on the leader delayed its work, such as "it was paused". Returns
 * NULL if the fault does not explain the delay. */
static const char *leader_fault_phrase(const struct outage_stretch *stretch,
                                       const struct deed *fault)
{
    bool is_blocked = !stretch->change->leader;
    if (action_does(fault->action, EFFECT(SLOWS_STEPS)) &&
        stretch->delivery.stage != DELIVERY_REPLIED)
        return "it was slow";
    if (is_blocked && action_does(fault->action, EFFECT(PAUSES)))
        return "it was paused";
    return is_blocked && action_does(fault->action, EFFECTS_DELAYING_WRITES)
               ? "it could not store records"
               : NULL;
}

/* Works out why the partition acknowledged no writes in this period, and which fault is to
 * blame. */
static struct outage_stretch find_stall_reason(const struct outage_context *ctx, uint64_t from_ns,
                                               uint64_t to_ns)
{
    uint32_t partition = ctx->outage->partition;
    struct outage_stretch stretch = {.from_ns = from_ns,
                                     .to_ns = to_ns,
                                     .change = isr_at(ctx->isr, partition, from_ns),
                                     .length_ns = to_ns - from_ns};
    stretch.leader = stretch.change ? acting_leader(ctx, stretch.change) : 0;
    if (!stretch.leader)
        return stretch;
    stretch.delivery = longest_delivery_stage(&ctx->explain->watch->brokers.deliveries, partition,
                                              from_ns, to_ns, &stretch.length_ns);
    const struct delivery *stuck = &stretch.delivery;
    stretch.too_few = stuck->broker == stretch.leader && is_under_min_isr(ctx, stretch.change) &&
                      ctx->explain->page.scenario->clients[stuck->client - 1].acks == ACKS_ALL &&
                      (stuck->stage == DELIVERY_REFUSED || stuck->stage == DELIVERY_RECEIVED ||
                       stuck->stage == DELIVERY_QUEUED);
    if (stretch.too_few || !stuck->stage) {
        stretch.length_ns = to_ns - from_ns;
        return stretch;
    }
    stretch.fault = fault_delaying_stuck_record(ctx, &stretch);
    struct node_fault own = fault_delaying_exchange(
        ctx->explain,
        (struct exchange){.node = stuck->broker, .from_ns = stuck->from_ns, .to_ns = stuck->to_ns});
    if (!own.deed || own.weight <= stretch.fault.weight)
        return stretch;
    if (stuck->broker == stretch.leader)
        stretch.leader_state = leader_fault_phrase(&stretch, own.deed);
    bool is_on_disk = action_does(own.deed->action, EFFECTS_DELAYING_WRITES);
    if (stretch.leader_state ||
        (is_on_disk ? stuck->stage == DELIVERY_STORING : stuck->broker != stretch.leader))
        stretch.fault = own;
    return stretch;
}

/* Adds a clause saying that the producer was still using a broker that is not the leader. */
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

/* Gives the reason for a write stall, as in "n1 was the leader, but it could not store records." If
 * that reason covers less than 90 % of `whole_ns`, also says how long it applied. */
static void write_stall_reason_text(const struct outage_context *ctx,
                                    const struct outage_stretch *stretch, uint64_t whole_ns,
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
    const struct explain *explain = ctx->explain;
    const struct delivery *stuck = &stretch->delivery;
    if (stretch->leader && ctx->outage->alike)
        text_add(text, "%s was the leader of %s, but ", name_of(explain, stretch->leader),
                 partition_name(explain->page.scenario, ctx->outage->partition).text);
    else if (stretch->leader)
        text_add(text, "%s was the leader, but ", name_of(explain, stretch->leader));
    if (stretch->length_ns < whole_ns - whole_ns / 10)
        text_add(text, "for %s of that time ", short_span(stretch->length_ns).text);
    if (!stretch->leader) {
        text_add(text, "there was no leader");
    } else if (stretch->too_few) {
        text_add(text, "only ");
        replica_names_text(ctx, stretch->change->isr, text);
        text_add(text, " %s in the ISR, and %s is %u", was_or_were(stretch->change->isr),
                 setting_name(explain, "min.insync.replicas", "min_insync_replicas"),
                 ctx->topic->min_insync);
    } else if (stretch->leader_state) {
        text_add(text, "%s", stretch->leader_state);
    } else if (stuck->broker && stuck->broker != stretch->leader) {
        stale_leader_text(explain, stuck, text);
    } else if (stuck->stage == DELIVERY_QUEUED) {
        text_add(text, "the producer's connection to it was held up by %s",
                 partition_name(explain->page.scenario, stuck->ahead).text);
        if (stuck->follower)
            text_add(text, ", which waited for %s", name_of(explain, stuck->follower));
    } else if (stuck->behind) {
        text_add(text, "it waited for ");
        replica_names_text(ctx, stuck->behind, text);
        if (stuck->behind & ~stretch->change->isr)
            text_add(text, ", which it counted as in sync");
        else
            text_add(text, ", which %s still in the ISR", was_or_were(stuck->behind));
    } else {
        text_add(text, "%s", words[stuck->stage]);
    }
    text_add(text, ".");
}

/* Returns a bit mask of the followers that the leader was waiting for during this stall. */
static uint16_t awaited_followers(const struct outage_stretch *stretch)
{
    return stretch->delivery.broker == stretch->leader && !stretch->leader_state
               ? stretch->delivery.behind
               : 0;
}

/* Describes the longest message delay between the leader and the followers that it waited for. */
static void fetch_delay_text(const struct outage_context *ctx, const struct outage_stretch *stretch,
                             struct text *text)
{
    const struct message_wait *longest = NULL;
    for (uint16_t set = awaited_followers(stretch); set; set &= (uint16_t)(set - 1))
        longest = longer_wait(
            longest, find_delay_in_exchange(
                         &ctx->explain->watch->waits,
                         replica_fetch_exchange(ctx, stretch, (uint32_t)__builtin_ctz(set))));
    delayed_message_text(ctx->explain, longest, text);
}

/* If records were waiting for the leader's disk, explains why the controller did not react. */
static void hung_disk_text(const struct outage_context *ctx, const struct outage_stretch *stretch,
                           struct text *text)
{
    if (stretch->delivery.stage == DELIVERY_STORING &&
        stretch->delivery.broker == stretch->change->leader)
        text_add(text,
                 " The controller did not notice the problem, because broker heartbeats do not use "
                 "the data "
                 "disk. The controller will not elect another replica until %s is stopped.",
                 name_of(ctx->explain, stretch->leader));
}

/* Adds a sentence if the producer's metadata request for the new leader also timed out, which cost
 * it a second timeout. */
static void failed_lookup_text(const struct outage_context *ctx,
                               const struct outage_stretch *stretch, struct text *text)
{
    const struct explain *explain = ctx->explain;
    const struct delivery *stuck = &stretch->delivery;
    const struct leader_lookup *lookup =
        find_timed_out_lookup(&explain->watch->brokers.deliveries, stuck);
    if (!lookup || stuck->broker == stretch->leader)
        return;
    text_add(text,
             " The producer looks up the leader after a request fails or times out. At %s it asked "
             "%s and got no reply, so it waited another %s (%s).",
             short_at(lookup->from_ns).text, name_of(explain, lookup->broker),
             short_duration(explain->page.scenario->clients[stuck->client - 1].timeout_ns).text,
             setting_name(explain, "request.timeout.ms", "produce.timeout"));
}

/* Names one other partition that stalled only as a side effect: its records were queued behind
 * other partitions' records for most of this period. */
static void indirectly_stalled_text(const struct outage_context *ctx,
                                    const struct outage_stretch *stretch, struct text *text)
{
    const struct scenario *scenario = ctx->explain->page.scenario;
    const struct deliveries *all = &ctx->explain->watch->brokers.deliveries;
    for (size_t i = 0; ctx->outage->alike && i < all->count; i++) {
        const struct delivery *one = &all->items[i];
        if ((one->stage != DELIVERY_QUEUED && one->stage != DELIVERY_BLOCKED) ||
            one->stage == stretch->delivery.stage || one->partition == ctx->outage->partition ||
            min_u64(one->to_ns, stretch->to_ns) <=
                max_u64(one->from_ns, stretch->from_ns) + (stretch->to_ns - stretch->from_ns) / 2)
            continue;
        text_add(text, " Meanwhile %s waited ", partition_name(scenario, one->partition).text);
        if (one->stage == DELIVERY_BLOCKED)
            text_add(text, "because the producer's buffer was full (%s).",
                     setting_name(ctx->explain, "buffer.memory", "produce.buffer"));
        else
            text_add(text, "behind %s on the producer's connection to %s.",
                     partition_name(scenario, one->ahead).text, name_of(ctx->explain, one->broker));
        return;
    }
}

static void add_stall_period_line(struct outage_context *ctx, const struct outage_stretch *stretch,
                                  struct lines *lines)
{
    struct text *text = lines_add(lines, short_at(stretch->from_ns).text);
    text_add(text, "For %s, ", short_span(stretch->to_ns - stretch->from_ns).text);
    write_stall_reason_text(ctx, stretch, stretch->to_ns - stretch->from_ns, text);
    failed_lookup_text(ctx, stretch, text);
    if (is_brief(ctx->explain))
        return;
    if (stretch->too_few)
        out_of_sync_replicas_text(ctx, stretch->change, text);
    else if (!awaited_followers(stretch))
        blame_fault_once(ctx, stretch->fault, text);
    hung_disk_text(ctx, stretch, text);
    fetch_delay_text(ctx, stretch, text);
    for (uint16_t set = awaited_followers(stretch); set; set &= (uint16_t)(set - 1)) {
        uint32_t position = (uint32_t)__builtin_ctz(set);
        blame_fault_once(
            ctx,
            fault_delaying_exchange(ctx->explain, replica_fetch_exchange(ctx, stretch, position)),
            text);
        left_isr_text(ctx, position, stretch->to_ns, text);
    }
    indirectly_stalled_text(ctx, stretch, text);
}

/* Returns how long a part of the outage must be to get its own description: 5 % of the outage. */
static uint64_t min_described_duration_ns(const struct partition_outage *outage)
{
    return (outage->to_ns - outage->from_ns) / 20;
}

/* Returns when the partition's records began to wait at a different delivery stage, or `to_ns` if
 * they never did. Ignores brief stages. */
static uint64_t delivery_stage_end_ns(const struct outage_context *ctx, uint64_t from_ns,
                                      uint64_t to_ns)
{
    const struct deliveries *all = &ctx->explain->watch->brokers.deliveries;
    const struct delivery *first = NULL;
    uint64_t least_ns = max_u64(min_described_duration_ns(ctx->outage), LONG_WAIT_NS / 2);
    for (size_t i = 0; i < all->count; i++) {
        const struct delivery *one = &all->items[i];
        if (one->partition != ctx->outage->partition ||
            min_u64(one->to_ns, to_ns) < max_u64(one->from_ns, from_ns) + least_ns)
            continue;
        if (first && !is_same_delivery_stage(first, one))
            return one->from_ns;
        first = one;
    }
    return to_ns;
}

/* Returns the first time after `from_ns` at which the reason for the stall changes, or the end of
 * the outage. */
static uint64_t stall_reason_end_ns(const struct outage_context *ctx, uint64_t from_ns)
{
    const struct partition_outage *outage = ctx->outage;
    const struct isr_change *first = isr_at(ctx->isr, outage->partition, from_ns);
    const struct isr_change *last = isr_at(ctx->isr, outage->partition, outage->to_ns);
    uint64_t to_ns = outage->to_ns;
    for (; last && last->at_ns > from_ns; last = isr_before(ctx->isr, last))
        if (leader_or_min_isr_differs(ctx, last, first))
            to_ns = last->at_ns;
    return first && first->leader ? delivery_stage_end_ns(ctx, from_ns, to_ns) : to_ns;
}

/* Returns true if two consecutive parts of an outage have the same cause and can be merged. A
 * leader whose disk hangs soon blocks completely; that is still the same cause. */
static bool has_same_reason(const struct outage_stretch *a, const struct outage_stretch *b)
{
    if (a->leader != b->leader || a->too_few != b->too_few || a->fault.deed != b->fault.deed)
        return false;
    return b->leader_state || is_same_delivery_stage(&a->delivery, &b->delivery);
}

/* Returns the part of the outage that begins at `from_ns` and lasts until the cause changes. */
static struct outage_stretch same_cause_period_from(const struct outage_context *ctx,
                                                    uint64_t from_ns)
{
    struct outage_stretch stretch =
        find_stall_reason(ctx, from_ns, stall_reason_end_ns(ctx, from_ns));
    while (stretch.to_ns < ctx->outage->to_ns) {
        struct outage_stretch next =
            find_stall_reason(ctx, stretch.to_ns, stall_reason_end_ns(ctx, stretch.to_ns));
        if (!has_same_reason(&stretch, &next))
            break;
        stretch.to_ns = next.to_ns;
        stretch.length_ns += next.length_ns;
    }
    return stretch;
}

static void add_write_stall_lines(struct outage_context *ctx, struct lines *lines)
{
    for (struct outage_stretch stretch = {.to_ns = ctx->outage->from_ns};
         stretch.to_ns < ctx->outage->to_ns;) {
        stretch = same_cause_period_from(ctx, stretch.to_ns);
        if (stretch.to_ns - stretch.from_ns >= min_described_duration_ns(ctx->outage))
            add_stall_period_line(ctx, &stretch, lines);
    }
}

static struct outage_stretch longest_stall_period(const struct outage_context *ctx)
{
    struct outage_stretch longest = same_cause_period_from(ctx, ctx->outage->from_ns);
    for (struct outage_stretch stretch = longest; stretch.to_ns < ctx->outage->to_ns;) {
        stretch = same_cause_period_from(ctx, stretch.to_ns);
        if (stretch.length_ns > longest.length_ns)
            longest = stretch;
    }
    return longest;
}

/* ---- one outage ---- */

/* Names the affected partitions, as in "orders/3 and 3 other partitions". */
static void partition_names_text(const struct explain *explain,
                                 const struct partition_outage *outage, struct text *text)
{
    text_add(text, "%s", partition_name(explain->page.scenario, outage->partition).text);
    if (outage->alike)
        text_add(text, " and %s", format_count_of_others(outage->alike, "partition").text);
}

/* Adds a title for the outage, such as "orders/3 had no leader for 7.96 s". */
static void outage_title_text(const struct explain *explain, const struct partition_outage *outage,
                              struct text *text)
{
    partition_names_text(explain, outage, text);
    if (partition_failover_exceeds_outage(outage) && !outage->open)
        text_add(text, " got a new leader after %s",
                 short_span(outage->to_ns - outage->from_ns).text);
    else if (outage->length_ns)
        text_add(text, " %s for %s", outage->episode ? "had no leader" : "acknowledged no writes",
                 short_span(outage->length_ns).text);
    else
        text_add(text, " changed leader without downtime");
}

static void add_partition_outage_lines(struct outage_context *ctx, struct lines *lines)
{
    if (!ctx->outage->episode) {
        add_write_stall_lines(ctx, lines);
        return;
    }
    add_lost_leader_line(ctx, lines);
    if (ctx->before)
        add_isr_line(ctx, lines);
    const struct fencing *fencing = fencing_of_lost_leader(ctx);
    if (fencing) {
        add_session_expiry_line(ctx, fencing, lines);
        add_no_successor_line(ctx, fencing, lines);
    }
    add_outage_end_line(ctx, lines);
}

static struct outage_context outage_context_of(const struct explain *explain,
                                               const struct partition_outage *outage)
{
    const struct isr_history *isr = explain->watch->brokers.isr;
    return (struct outage_context){
        .explain = explain,
        .outage = outage,
        .topic = metadata_topic(&explain->page.scenario->layout, outage->partition),
        .isr = isr,
        .before = isr_at(isr, outage->partition, outage->from_ns ? outage->from_ns - 1 : 0)};
}

void describe_partition_outages(const struct explain *explain,
                                void (*tell)(void *context, const char *title, struct lines *lines),
                                void *context)
{
    struct partition_outage outages[PARTITION_OUTAGES_MAX];
    uint32_t count = run_partition_outages(explain->run, outages);
    for (uint32_t i = 0; i < count && i < PARTITION_OUTAGES_SHOWN; i++) {
        const struct partition_outage *outage = &outages[i];
        struct outage_context ctx = outage_context_of(explain, outage);
        struct lines lines = {0};
        struct text title = {0};
        outage_title_text(explain, outage, &title);
        text_add(&title, " (%s to %s)", short_at(outage->from_ns).text,
                 short_at(outage->to_ns).text);
        add_partition_outage_lines(&ctx, &lines);
        tell(context, text_of(&title), &lines);
        lines_close(&lines);
        text_close(&title);
    }
}

/* Lists the few events that determined the length of a partition outage. */
void partition_timeline(const struct explain *explain, const struct partition_outage *outage,
                        struct lines *lines)
{
    struct outage_context ctx = outage_context_of(explain, outage);
    const struct partition_episode *episode = outage->episode;
    if (!episode) {
        add_write_stall_lines(&ctx, lines);
        if (lines->count == 1) /* drop a one-line timeline: it would repeat the summary */
            lines_close(lines);
        return;
    }
    const struct fencing *fencing = fencing_of_lost_leader(&ctx);
    if (!fencing || fencing->reason != METADATA_FENCED)
        return;
    const char *controller = name_of(explain, fencing->controller);
    const char *broker = name_of(explain, fencing->broker);
    if (fencing->heard_ns < NS_MAX)
        text_add(lines_add(lines, short_at(fencing->heard_ns).text),
                 "The controller %s received the last heartbeat from %s.", controller, broker);
    else
        text_add(lines_add(lines, short_at(fencing->controller_elected_ns).text),
                 "%s became the controller.", controller);
    struct text *text = lines_add(lines, short_at(fencing->at_ns).text);
    text_add(text, "%s fenced %s, whose session had expired.", controller, broker);
    all_fenced_text(explain, fencing, text);
    if (episode->outcome != PARTITION_OPEN)
        text_add(lines_add(lines, short_at(episode->end_ns).text), "%s %s as leader of %s.",
                 name_of(explain, episode->leader),
                 episode->leader == episode->lost ? "resumed" : "took over",
                 partition_name(explain->page.scenario, outage->partition).text);
}

/* Returns true if the worst partition outage lasted longer than `least_ns`. If so, also adds a
 * headline for it, unless `text` is NULL. */
bool partition_headline(const struct explain *explain, uint64_t least_ns, struct text *text)
{
    struct partition_outage outages[PARTITION_OUTAGES_MAX];
    uint32_t count = run_partition_outages(explain->run, outages);
    if (!count || outages[0].length_ns <= least_ns)
        return false;
    if (text)
        outage_title_text(explain, &outages[0], text);
    return true;
}

/* Summarizes the loss of a partition leader and its cause, beginning like "At 20.105 s n2 crashed.
 * orders/1 had no leader for 7.819 s." */
static void lost_leader_summary(const struct outage_context *ctx, struct text *text)
{
    const struct explain *explain = ctx->explain;
    const struct partition_outage *outage = ctx->outage;
    const struct partition_episode *episode = outage->episode;
    const struct fencing *fencing = episode->lost ? fencing_of_lost_leader(ctx) : NULL;
    if (episode->lost) {
        text_add(text, "At %s %s ", short_at(episode->begin_ns).text,
                 name_of(explain, episode->lost));
        leader_failure_text(ctx, text);
        text_add(text, ". ");
    }
    partition_names_text(explain, outage, text);
    if (partition_failover_exceeds_outage(outage) && !outage->open)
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
    const struct isr_change *nobody = leaderless_change_after(ctx, fencing);
    if (nobody && all_replicas_down_text(ctx, nobody->at_ns, text))
        return;
    if (nobody)
        text_add(text, ctx->topic->replication_factor == 1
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
    missing_heartbeat_text(ctx, fencing->broker, fencing->at_ns, text);
}

/* Describes the worst partition outage. Returns how many partitions lost their leader in it, or
 * UINT32_MAX if no outage lasted longer than `least_ns`. */
uint32_t partition_outage_summary(const struct explain *explain, uint64_t least_ns,
                                  struct text *text)
{
    struct partition_outage outages[PARTITION_OUTAGES_MAX];
    uint32_t count = run_partition_outages(explain->run, outages);
    if (!count || outages[0].length_ns <= least_ns)
        return UINT32_MAX;
    struct outage_context ctx = outage_context_of(explain, &outages[0]);
    if (outages[0].episode) {
        lost_leader_summary(&ctx, text);
        return outages[0].alike + 1;
    }
    struct outage_stretch stretch = longest_stall_period(&ctx);
    text_add(text, "Writes to ");
    partition_names_text(explain, &outages[0], text);
    struct lines timeline = {0};
    if (is_brief(explain) && partitions_are_worst(explain))
        partition_timeline(explain, &outages[0], &timeline);
    if (timeline.count) { /* leave out the reasons here, because the timeline gives them */
        text_add(text, " stalled from %s to %s.", short_at(outages[0].from_ns).text,
                 short_at(outages[0].to_ns).text);
    } else {
        text_add(text, stretch.leader ? " stalled for %s. " : " stalled for %s: ",
                 short_span(outages[0].length_ns).text);
        write_stall_reason_text(&ctx, &stretch, outages[0].length_ns, text);
        failed_lookup_text(&ctx, &stretch, text);
    }
    lines_close(&timeline);
    blame_fault_once(&ctx, stretch.fault, text);
    if (is_brief(explain))
        hung_disk_text(&ctx, &stretch, text);
    fetch_delay_text(&ctx, &stretch, text);
    return 0;
}
