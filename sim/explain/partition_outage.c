/* Describes the worst partition outages: which replicas were in sync, which session had to expire
 * before another replica could lead, and why clients waited although there was a leader. */

#include "sim/observe/measure/partition_outage.h"
#include "sim/explain/blame.h"
#include "sim/explain/connections.h"
#include "sim/explain/partitions.h"
#include "sim/explain/summary.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/service.h"
#include "sim/show/ending.h"

#define HEARTBEATS_LOST "was still up, but its heartbeats no longer reached the controller"

/* The context shared by the functions that describe one outage. */
struct outage_context {
    const struct explain *explain;
    const struct partition_outage *outage;
    const struct metadata_topic *topic;
    const struct isr_history *isr;
    /* the partition's leader and ISR just before the outage; NULL if it had none yet */
    const struct isr_change *before;
    /* the fault that the text blamed most recently, so that it is not blamed twice in a row */
    const struct deed *last_named;
    uint16_t replicas; /* the positions of all replicas, as a bit mask */
};

const char *setting_name(const struct explain *explain, const char *kafka, const char *own)
{
    return explain->page.scenario->elector == &elector_kraft ? kafka : own;
}

static uint32_t broker_at_position(const struct outage_context *ctx, uint32_t position)
{
    return metadata_replica(&ctx->explain->page.scenario->layout, ctx->outage->partition, position);
}

struct raft_set replicas_of(const struct explain *explain, uint32_t partition, uint16_t positions)
{
    struct raft_set nodes = {0};
    for (; positions; positions &= (uint16_t)(positions - 1))
        raft_set_add(&nodes, metadata_replica(&explain->page.scenario->layout, partition,
                                              (uint32_t)__builtin_ctz(positions)));
    return nodes;
}

/* Lists the brokers in a bit mask of replicas, as in "b1, b2 and b3". */
static const char *replica_names_text(const struct outage_context *ctx, uint16_t set)
{
    struct raft_set nodes = replicas_of(ctx->explain, ctx->outage->partition, set);
    return names_text(ctx->explain, &nodes);
}

static const char *was_or_were(uint16_t set)
{
    return metadata_count(set) == 1 ? "was" : "were";
}

/* ---- faults of the scenario ---- */

/* Returns the broker's last fencing at or before `at_ns`, or NULL. */
static const struct fencing *last_fencing(const struct outage_context *ctx, uint32_t broker,
                                          uint64_t at_ns)
{
    const struct brokers_seen *seen = &ctx->explain->watch->brokers;
    for (size_t i = seen->fencing_count; i-- > 0;)
        if (seen->fencings[i].broker == broker && seen->fencings[i].at_ns <= at_ns)
            return &seen->fencings[i];
    return NULL;
}

static uint32_t controller_that_fenced(const struct outage_context *ctx, uint32_t broker,
                                       uint64_t at_ns)
{
    const struct fencing *fencing = last_fencing(ctx, broker, at_ns);
    return fencing ? fencing->controller : 0;
}

/* Returns a sentence that names the fault as the likely cause, unless it would repeat the previous
 * such sentence. */
static const char *blame_fault_once(struct outage_context *ctx, struct blamed_fault blamed)
{
    if (!blamed.fault || blamed.fault == ctx->last_named)
        return "";
    ctx->last_named = blamed.fault;
    return blame_sentence(ctx->explain, &blamed);
}

/* ---- connections ---- */

/* Returns a filter for the broker's heartbeats to the controller during the session timeout before
 * `at_ns`. */
static struct message_filter select_heartbeats_before(const struct outage_context *ctx,
                                                      uint32_t broker, uint64_t at_ns)
{
    uint64_t session_ns = min_u64(at_ns, ctx->explain->page.scenario->elector_options.timeout_ns);
    return select_broker_heartbeats(broker, controller_that_fenced(ctx, broker, at_ns),
                                    timespan(at_ns - session_ns, at_ns));
}

/* Explains why a broker that could reach the controller was fenced by `at_ns` all the same. */
static const char *why_heartbeat_was_not_sent_text(const struct outage_context *ctx,
                                                   uint32_t broker, uint64_t at_ns)
{
    const struct explain *explain = ctx->explain;
    const struct fencing *fencing = last_fencing(ctx, broker, at_ns);
    if (!fencing || !fencing->ran ||
        fault_delaying_messages(explain, select_broker_heartbeats(broker, fencing->controller,
                                                                  timespan_at(fencing->at_ns)))
            .fault)
        return "";
    if (fencing->old_controller)
        return str(
            "When its session expired, %s's heartbeat was still waiting for the old controller %s.",
            name_of(explain, broker), name_of(explain, fencing->old_controller));
    return IF(fencing->backoff_ns,
              "When its session expired, %s was backing off for %s after a failed heartbeat.",
              name_of(explain, broker), str_duration(fencing->backoff_ns));
}

/* Explains why no heartbeat of the broker arrived before its session expired at `at_ns`. */
static const char *why_heartbeat_was_missing_text(const struct outage_context *ctx, uint32_t broker,
                                                  uint64_t at_ns)
{
    const struct explain *explain = ctx->explain;
    const struct message_wait *wait = find_worst_message_delay(
        &explain->watch->waits, select_heartbeats_before(ctx, broker, at_ns));
    if (is_brief(explain))
        wait = ignore_delay_if_partitioned(explain, wait, at_ns);
    return SENTENCES(delayed_message_text(explain, wait),
                     why_heartbeat_was_not_sent_text(ctx, broker, at_ns));
}

/* ---- the ISR ---- */

/* Names those of the replicas (a bit mask) that waited for their old sessions during `when`. */
static const char *old_session_waits_text(const struct outage_context *ctx, uint16_t replicas,
                                          struct timespan when)
{
    for (uint16_t set = replicas; set; set &= (uint16_t)(set - 1)) {
        uint32_t position = (uint32_t)__builtin_ctz(set);
        if (!find_broker_wait(&ctx->explain->watch->brokers, AWAITS_OLD_SESSION,
                              broker_at_position(ctx, position), when.from_ns, when.to_ns))
            replicas &= (uint16_t)~metadata_at(position);
    }
    bool keeps_session =
        ctx->explain->page.scenario->elector_options.kafka_rules & KAFKA_FENCED_KEEPS_SESSION;
    return IF(
        replicas,
        "%s had restarted, but a broker cannot register until its old session has expired%s (%s).",
        replica_names_text(ctx, replicas), IF(keeps_session, ", even after a clean shutdown"),
        setting_name(ctx->explain, "broker.session.timeout.ms", "elector.timeout"));
}

/* Searches backwards from `change` for the change in which the replica last joined or left the
 * ISR. */
static const struct isr_change *last_isr_transition(const struct outage_context *ctx,
                                                    const struct isr_change *change,
                                                    uint32_t position)
{
    uint16_t bit = metadata_at(position);
    const struct isr_change *before = isr_previous_change(ctx->isr, change);
    while (before && (before->isr & bit) == (change->isr & bit)) {
        change = before;
        before = isr_previous_change(ctx->isr, change);
    }
    return change;
}

/* Returns a clause that follows "because", such as "it was shutting down". */
static const char *why_replica_left_isr_text(const struct explain *explain,
                                             const struct isr_change *change)
{
    if (change->reason == METADATA_FENCED)
        return "its broker session had expired";
    if (change->reason == METADATA_SHUTDOWN)
        return "it was shutting down";
    if (change->reason == METADATA_ISR_SHRINK)
        return str("it had not caught up with the leader for %s (%s)",
                   str_duration(explain->page.scenario->elector_options.lag_ns),
                   setting_name(explain, "replica.lag.time.max.ms", "elector.replica_lag"));
    if (metadata_reason_unclean(change->reason))
        return "an out-of-sync replica had been elected";
    return str("of a metadata change (%s)", metadata_reason_name(change->reason));
}

/* Says when and why the broker left the ISR. If it lagged and a controller outage delayed its
 * removal, also says so. */
static const char *left_isr_text(const struct outage_context *ctx, uint32_t broker,
                                 const struct isr_change *change)
{
    const struct explain *explain = ctx->explain;
    const char *left = str("%s left the ISR at %s because %s.", name_of(explain, broker),
                           str_at(change->at_ns), why_replica_left_isr_text(explain, change));
    uint64_t lag_ns = explain->page.scenario->elector_options.lag_ns;
    if (change->reason != METADATA_ISR_SHRINK)
        return left;
    for (uint32_t i = 1; i < explain->page.episode_count; i++) {
        uint64_t end_ns = explain->page.episodes[i].end_ns;
        if (end_ns > ctx->outage->from_ns + lag_ns && end_ns <= change->at_ns &&
            change->at_ns - end_ns < lag_ns)
            return str("%s The ISR could not shrink until a controller was available, at %s.", left,
                       str_at(end_ns));
    }
    return left;
}

/* Describes when and why each out-of-sync replica left the ISR. */
static const char *out_of_sync_replicas_text(struct outage_context *ctx,
                                             const struct isr_change *change)
{
    struct strs sentences = {0};
    for (uint16_t out = (uint16_t)(ctx->replicas & ~change->isr); out; out &= (uint16_t)(out - 1)) {
        uint32_t position = (uint32_t)__builtin_ctz(out),
                 broker = broker_at_position(ctx, position);
        const struct isr_change *left = last_isr_transition(ctx, change, position);
        strs_add(&sentences, left_isr_text(ctx, broker, left));
        uint64_t lag_ns = min_u64(left->at_ns, ctx->explain->page.scenario->elector_options.lag_ns);
        struct message_filter missed = {
            .node = broker, .from_ns = left->at_ns, .to_ns = left->at_ns};
        if (left->reason == METADATA_FENCED)
            missed = select_heartbeats_before(ctx, broker, left->at_ns);
        else if (left->reason == METADATA_ISR_SHRINK)
            missed = select_replication_messages(broker, left->agreed,
                                                 timespan(left->at_ns - lag_ns, left->at_ns));
        strs_add(&sentences,
                 delayed_message_text(
                     ctx->explain, find_worst_message_delay(&ctx->explain->watch->waits, missed)));
        strs_add(&sentences, blame_fault_once(ctx, fault_delaying_messages(ctx->explain, missed)));
        if (left->reason == METADATA_FENCED)
            strs_add(&sentences, why_heartbeat_was_not_sent_text(ctx, broker, left->at_ns));
    }
    return strs_join(sentences, " ");
}

/* Says which replicas were in sync when the leader was lost, and why the others were not. */
static const char *isr_text(struct outage_context *ctx)
{
    const struct isr_change *change = ctx->before;
    uint16_t out = (uint16_t)(ctx->replicas & ~change->isr);
    uint64_t latest_ns = 0;
    for (uint16_t set = change->isr; set; set &= (uint16_t)(set - 1)) {
        uint64_t at_ns = last_isr_transition(ctx, change, (uint32_t)__builtin_ctz(set))->at_ns;
        latest_ns = at_ns > latest_ns ? at_ns : latest_ns;
    }
    if (!out && metadata_count(ctx->replicas) == 1)
        return str("%s was the only replica (replication factor 1).",
                   replica_names_text(ctx, ctx->replicas));
    if (!out)
        return str("All replicas (%s) had been in sync since %s.",
                   replica_names_text(ctx, ctx->replicas), str_at(latest_ns));
    return str("Of the replicas %s, %s %s in sync. %s", replica_names_text(ctx, ctx->replicas),
               change->isr ? str("only %s", replica_names_text(ctx, change->isr)) : "none",
               was_or_were(change->isr), out_of_sync_replicas_text(ctx, change));
}

/* ---- a partition without a leader ---- */

/* Returns a bit mask of the replicas that were down or shutting down at `at_ns`. */
static uint16_t replicas_down_at(const struct outage_context *ctx, uint64_t at_ns)
{
    uint16_t down = 0;
    for (uint16_t set = ctx->replicas; set; set &= (uint16_t)(set - 1)) {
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
                                        const struct partition_episode *failover)
{
    const struct isr_history *isr = explain->watch->brokers.isr;
    const struct isr_change *first = NULL;
    for (const struct isr_change *change =
             isr_at(isr, failover->partition, min_u64(failover->end_ns, NS_MAX));
         change && change->at_ns >= failover->begin_ns; change = isr_previous_change(isr, change))
        first = change->agreed != failover->lost ? change : first;
    return first && first->agreed && first->reason == METADATA_SHUTDOWN;
}

/* Returns why the partition was not handed over on shutdown, without a full stop, or "". */
static const char *handover_obstacle_text(const struct outage_context *ctx)
{
    const struct explain *explain = ctx->explain;
    const struct partition_episode *failover = ctx->outage->episode;
    if (was_handed_over_on_shutdown(explain, failover) || !ctx->before)
        return "";
    uint16_t others =
        ctx->before->isr & (uint16_t)~metadata_bit(&explain->page.scenario->layout,
                                                   failover->partition, failover->lost);
    const char *name = partition_name_of(explain, failover->partition);
    if (!others && ctx->topic->replication_factor == 1)
        return str("%s has no other replica (replication factor 1)", name);
    if (!others)
        return str("No other replica of %s was in sync", name);
    return IF(!(others & ~replicas_down_at(ctx, failover->begin_ns)),
              "The other in-sync replicas of %s were down or shutting down", name);
}

/* Says how many of its partitions a broker handed over after SIGTERM. */
static const char *shutdown_handover_text(const struct outage_context *ctx)
{
    const struct explain *explain = ctx->explain;
    const struct partition_episode *failover = ctx->outage->episode, *all;
    const struct deed *stop =
        fault_that_ended_process(explain->cluster, failover->lost, failover->begin_ns);
    uint32_t count = measures_partitions(explain->run->measures, &all), led = 0, moved = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (all[i].lost != failover->lost || all[i].cause == PARTITION_LOST_START ||
            fault_that_ended_process(explain->cluster, all[i].lost, all[i].begin_ns) != stop)
            continue;
        led++;
        moved += was_handed_over_on_shutdown(explain, &all[i]);
    }
    const struct fault_query sigterm = {timespan_until(failover->begin_ns), .node = failover->lost,
                                        .effects = EFFECT(SHUTS_DOWN)};
    const struct deed *signal = fault_find(explain->cluster, sigterm);
    uint64_t stopping_ns = signal ? failover->begin_ns - signal->began_ns : 0;
    const char *began = stopping_ns >= LONG_WAIT_NS
                            ? str("had been shutting down for %s", str_span(stopping_ns))
                            : "got SIGTERM";
    const char *result =
        moved == led ? "and handed over the partitions that it led"
        : moved      ? str("and handed over %u of the %u partitions that it led", moved, led)
                     : "but could not hand over any partition";
    return JOIN(". ", str("%s %s", began, result), handover_obstacle_text(ctx));
}

/* Returns the fault that made the broker's disk hang at `at_ns`, if any. A stuck leader without
 * such a fault is cut off from its followers. */
static struct blamed_fault fault_hanging_disk(const struct outage_context *ctx, uint32_t broker,
                                              uint64_t at_ns)
{
    const struct fault_query query = {
        .during = timespan_at(at_ns), .node = broker, .effects = EFFECT(HANGS_WRITES)};
    return (struct blamed_fault){.fault = fault_find(ctx->explain->cluster, query), .query = query};
}

/* Returns why the leader was stuck at `at_ns`, to follow its name. */
static const char *why_stuck_text(const struct outage_context *ctx, uint32_t leader, uint64_t at_ns)
{
    return str("was the leader, but it %s", fault_hanging_disk(ctx, leader, at_ns).fault
                                                ? "could not store records"
                                                : "was cut off from its followers");
}

/* Returns why the broker stopped leading, to follow its name: for example, "crashed" or "gave
 * leadership back to the preferred replica". */
static const char *why_leadership_ended_text(const struct outage_context *ctx)
{
    static const char *const words[PARTITION_CAUSE_COUNT] = {
        [PARTITION_LOST_START] = "had no leader yet",
        [PARTITION_LOST_PAUSE] = "no longer counted as the leader because its process was stalled",
        [PARTITION_LOST_ISOLATE] = "could no longer exchange messages with the controller",
        [PARTITION_LOST_SESSION] = HEARTBEATS_LOST,
        [PARTITION_LOST_SPURIOUS] = "was replaced although it was healthy",
        [PARTITION_LOST_PREFERRED] = "gave leadership back to the preferred replica",
        [PARTITION_LOST_UNCLEAN] = "was replaced by an out-of-sync replica",
        [PARTITION_LOST_MANUAL] = "was replaced at the request of an operator",
        [PARTITION_LOST_UNPLANNED] = "stepped down",
    };
    const struct cluster_state *cluster = ctx->explain->cluster;
    const struct partition_episode *failover = ctx->outage->episode;
    const struct fault_query pause = {.during = timespan_at(failover->begin_ns),
                                      .node = failover->lost,
                                      .effects = EFFECT(PAUSES)};
    if (failover->cause == PARTITION_LOST_STOP)
        return shutdown_handover_text(ctx);
    if (failover->cause == PARTITION_LOST_STUCK)
        return why_stuck_text(ctx, failover->lost, failover->begin_ns);
    if (failover->cause == PARTITION_LOST_CRASH)
        return ending_words(how_broker_process_ended(cluster, failover))->past;
    if (failover->cause == PARTITION_LOST_PAUSE && fault_find(cluster, pause))
        return "was paused";
    if (failover->outcome == PARTITION_KEPT)
        return "was re-elected while it was still the leader";
    return words[failover->cause];
}

const char *no_controller_text(const struct explain *explain,
                               const struct partition_episode *failover)
{
    const struct episode *last = &explain->page.episodes[explain->page.episode_count - 1];
    bool decided = failover->decided_ns != UINT64_MAX && failover->decided_ns >= failover->begin_ns;
    if (failover->outcome != PARTITION_OPEN || decided || last->outcome != OUTCOME_OPEN ||
        !has_controller(explain->run))
        return "";
    return str(
        "Partition leaders are elected by the controller, and there was no controller after %s.",
        str_at(last->begin_ns));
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

static const char *hung_disk_remedy_text(const struct explain *explain, uint32_t leader)
{
    return str("The controller did not notice the problem, because broker heartbeats do not use "
               "the data disk. The controller will not elect another replica until %s is stopped.",
               name_of(explain, leader));
}

/* Names the fault that made the leader stuck at `at_ns`, and says why no election followed. */
static const char *blame_stuck_leader(struct outage_context *ctx, uint32_t leader, uint64_t at_ns)
{
    const struct explain *explain = ctx->explain;
    const struct raft_set replicas = replicas_of(explain, ctx->outage->partition, ctx->replicas);
    struct blamed_fault disk = fault_hanging_disk(ctx, leader, at_ns), link = {0};
    for (uint32_t id = 0; (id = raft_set_next(&replicas, id));)
        link = likelier_fault(link, fault_of_link(explain, select_replication_messages(
                                                               id, leader, timespan_at(at_ns))));
    return SENTENCES(
        blame_fault_once(ctx, disk.fault ? disk : link),
        disk.fault && has_controller(explain->run) ? hung_disk_remedy_text(explain, leader) : "");
}

/* Describes the later fault, if any, that cost a stuck leader its leadership. */
static const char *how_stuck_leader_was_lost_text(struct outage_context *ctx)
{
    const struct explain *explain = ctx->explain;
    const struct partition_outage *outage = ctx->outage;
    const struct fencing *fencing = fencing_of_lost_leader(ctx);
    uint32_t leader = outage->episode->lost;
    const struct fault_query down = {.during = timespan(outage->from_ns, outage->to_ns),
                                     .node = leader,
                                     .effects = EFFECTS_ENDING_PROCESS | EFFECT(KEEPS_DOWN)};
    const struct deed *ended = fault_next(explain->cluster, &down, NULL);
    if (ended && (!fencing || ended->began_ns <= fencing->at_ns))
        return str("%s remained the leader until %s.", name_of(explain, leader),
                   fault_with_times_text(explain, ended, &down));
    if (!fencing || fencing->reason != METADATA_FENCED)
        return "";
    const struct blamed_fault blamed =
        fault_delaying_messages(explain, select_heartbeats_before(ctx, leader, fencing->at_ns));
    if (!blamed.fault || blamed.fault->began_ns <= outage->from_ns)
        return "";
    return SENTENCES(str("At %s %s " HEARTBEATS_LOST ".", str_at(blamed.fault->began_ns),
                         name_of(explain, leader)),
                     blame_fault_once(ctx, blamed));
}

/* Returns the last change in which a broker took over without ending the outage, because that
 * broker was stuck too. Returns NULL if there is none. */
static const struct isr_change *stuck_successor(const struct explain *explain,
                                                const struct partition_outage *outage)
{
    const struct isr_history *isr = explain->watch->brokers.isr;
    for (const struct isr_change *change = isr_at(isr, outage->partition, outage->to_ns), *before;
         change && change->at_ns > outage->to_ns - outage->length_ns; change = before) {
        before = isr_previous_change(isr, change);
        if (change->at_ns < outage->to_ns && change->leader && change->leader == change->agreed &&
            before && before->leader != change->leader)
            return change;
    }
    return NULL;
}

/* Names the fault that made the lost leader stuck, and the one that cost it its leadership. */
static const char *stuck_leader_text(struct outage_context *ctx)
{
    const struct partition_episode *failover = ctx->outage->episode;
    const char *blame = blame_stuck_leader(ctx, failover->lost, failover->begin_ns);
    return SENTENCES(blame, how_stuck_leader_was_lost_text(ctx));
}

static const char *stuck_successor_text(struct outage_context *ctx,
                                        const struct isr_change *successor)
{
    return SENTENCES(str("From %s %s %s.", str_at(successor->at_ns),
                         name_of(ctx->explain, successor->leader),
                         why_stuck_text(ctx, successor->leader, successor->at_ns)),
                     blame_stuck_leader(ctx, successor->leader, successor->at_ns));
}

/* Returns what the partition lacked, such as "had no leader". */
static const char *outage_phrase(const struct explain *explain,
                                 const struct partition_outage *outage)
{
    if (!outage->episode)
        return "acknowledged no writes";
    return outage->episode->cause == PARTITION_LOST_STUCK || stuck_successor(explain, outage)
               ? "had no working leader"
               : "had no leader";
}

/* Says when and why the broker stopped leading. Cites the line of `fault`, unless it is NULL. */
static const char *leadership_end_text(const struct outage_context *ctx, const struct deed *fault)
{
    const struct partition_episode *failover = ctx->outage->episode;
    return IF(failover->lost, "At %s %s %s%s.", str_at(failover->begin_ns),
              name_of(ctx->explain, failover->lost), why_leadership_ended_text(ctx),
              scenario_line_text(ctx->explain, fault));
}

/* Says since when the old leader had led, when and why it stopped, and which fault was the likely
 * cause. */
static const char *lost_leader_text(struct outage_context *ctx)
{
    const struct explain *explain = ctx->explain;
    const struct partition_episode *failover = ctx->outage->episode;
    const struct isr_change *change = ctx->before, *before = change;
    if (!failover->lost)
        return "The partition never had a leader.";
    while (before && before->leader != failover->lost)
        before = isr_previous_change(ctx->isr, before);
    for (; before && before->leader == failover->lost;
         before = isr_previous_change(ctx->isr, before))
        change = before;
    const char *since = IF(change, "%s had been the leader since %s.",
                           name_of(explain, failover->lost), str_at(change->at_ns));
    if (failover->cause == PARTITION_LOST_STUCK)
        return SENTENCES(since, leadership_end_text(ctx, NULL), stuck_leader_text(ctx));
    uint64_t seen_ns = partition_cause_is_fault(failover->cause) && failover->elected_ns < NS_MAX
                           ? failover->elected_ns
                           : failover->begin_ns;
    struct blamed_fault blamed = fault_delaying_messages(
        explain, select_broker_heartbeats(failover->lost,
                                          controller_that_fenced(ctx, failover->lost, seen_ns),
                                          timespan_at(failover->begin_ns)));
    if (failover->cause == PARTITION_LOST_CRASH || failover->cause == PARTITION_LOST_STOP)
        blamed = (struct blamed_fault){
            .fault = fault_that_ended_process(explain->cluster, failover->lost, failover->begin_ns),
            .query = {.node = failover->lost}};
    const struct deed *crash = failover->cause == PARTITION_LOST_CRASH ? blamed.fault : NULL;
    if (crash)
        ctx->last_named = crash;
    return SENTENCES(since, leadership_end_text(ctx, crash), blame_fault_once(ctx, blamed),
                     IF(partition_failover_exceeds_outage(ctx->outage),
                        "%s kept working as leader until at least %s.",
                        name_of(explain, failover->lost),
                        str_at(ctx->outage->to_ns - ctx->outage->length_ns)));
}

/* Returns a hint to check the controller, if the controller fenced all other brokers at once
 * although they were running. */
static const char *hint_if_all_fenced(const struct explain *explain, const struct fencing *fencing)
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
    return IF(fencing->heard_ns < NS_MAX && count > 1 && count >= others,
              "The controller fenced all %u other brokers at about the same time although they "
              "were up, so check the controller and its network.",
              count);
}

/* Explains how the broker's session expired, and when the controller fenced it. */
static const char *session_expiry_text(const struct outage_context *ctx,
                                       const struct fencing *fencing)
{
    const struct explain *explain = ctx->explain;
    const char *controller = name_of(explain, fencing->controller);
    const char *broker = name_of(explain, fencing->broker);
    const struct elector_options *options = &explain->page.scenario->elector_options;
    bool restarted = fencing->started_ns > ctx->outage->from_ns &&
                     !find_broker_wait(&explain->watch->brokers, AWAITS_RESTART, fencing->broker,
                                       fencing->at_ns, fencing->at_ns);
    return SENTENCES(
        fencing->heard_ns < NS_MAX
            ? str("The controller %s last received a heartbeat from %s at %s.", controller, broker,
                  str_at(fencing->heard_ns))
            : str("%s became the controller at %s, which restarted every broker's session timeout.",
                  controller, str_at(fencing->controller_elected_ns)),
        why_heartbeat_was_missing_text(ctx, fencing->broker, fencing->at_ns),
        str("A broker session expires after %s (%s)%s.", str_duration(options->timeout_ns),
            setting_name(explain, "broker.session.timeout.ms", "elector.timeout"),
            IF(options->check_ns, ", and the controller checks for expired sessions every %s",
               str_duration(options->check_ns))),
        str("The controller fenced %s at %s and then looked for a new leader.", broker,
            str_at(fencing->at_ns)),
        IF(restarted,
           "%s had restarted at %s, but a broker cannot register until its old session has "
           "expired.",
           broker, str_at(fencing->started_ns)),
        hint_if_all_fenced(explain, fencing));
}

/* Returns the metadata change that left the partition without a leader after the fencing, or
 * NULL. */
static const struct isr_change *leaderless_change_after(const struct outage_context *ctx,
                                                        const struct fencing *fencing)
{
    const struct isr_change *change = isr_at(ctx->isr, ctx->outage->partition, ctx->outage->to_ns);
    while (change && change->at_ns >= fencing->at_ns && (!change->metadata || change->agreed))
        change = isr_previous_change(ctx->isr, change);
    return change && change->at_ns >= fencing->at_ns ? change : NULL;
}

/* Returns the first start of a replica's process between `from_ns` and the end of the outage, or
 * NULL. */
static const struct record *first_replica_start(const struct outage_context *ctx, uint64_t from_ns)
{
    const struct brokers_seen *seen = &ctx->explain->watch->brokers;
    struct raft_set replicas = replicas_of(ctx->explain, ctx->outage->partition, ctx->replicas);
    for (size_t i = 0; i < seen->start_count && seen->starts[i].at_ns < ctx->outage->to_ns; i++)
        if (seen->starts[i].at_ns >= from_ns && raft_set_has(&replicas, seen->starts[i].node))
            return &seen->starts[i];
    return NULL;
}

/* Returns a sentence if the partition has several replicas and all were down at `at_ns`. */
static const char *all_replicas_down_text(const struct outage_context *ctx, uint64_t at_ns)
{
    if (metadata_count(ctx->replicas) == 1 || replicas_down_at(ctx, at_ns) != ctx->replicas)
        return "";
    const struct record *back = first_replica_start(ctx, at_ns);
    if (!back)
        return str("All replicas were down: %s.", replica_names_text(ctx, ctx->replicas));
    const struct isr_change *then = isr_at(ctx->isr, ctx->outage->partition, back->at_ns);
    uint16_t bit = metadata_bit(&ctx->explain->page.scenario->layout, then->partition, back->node);
    return str("All replicas were down until %s restarted at %s%s.",
               name_of(ctx->explain, back->node), str_at(back->at_ns),
               (then->isr | then->elr) & bit ? "" : ", but that broker was no longer in the ISR");
}

/* Says which replicas could be elected after the broker was fenced, and why no others could. */
static const char *eligible_replicas_text(const struct outage_context *ctx,
                                          const struct fencing *fencing,
                                          const struct isr_change *after)
{
    const struct metadata_layout *layout = &ctx->explain->page.scenario->layout;
    uint16_t may = after->isr | after->elr;
    bool itself = may == metadata_bit(layout, ctx->outage->partition, fencing->broker);
    return SENTENCES(may ? str("Only %s%s %s in the ISR%s%s.", replica_names_text(ctx, may),
                               IF(itself, " itself"), was_or_were(may),
                               IF(after->elr, " or among the eligible leader replicas (ELR)"),
                               IF(!itself, ", but had no broker session"))
                         : "The ISR was empty.",
                     IF(may != ctx->replicas && !ctx->topic->unclean,
                        "The other replicas may lack acknowledged records, and cannot be elected "
                        "while %s is false.",
                        setting_name(ctx->explain, "unclean.leader.election.enable",
                                     "unclean_leader_election")));
}

/* Explains why no replica could take over after the leader was fenced. Adds nothing if one
 * could. */
static void add_no_successor_line(const struct outage_context *ctx, const struct fencing *fencing,
                                  struct lines *lines)
{
    const struct isr_change *after = leaderless_change_after(ctx, fencing);
    if (!after || metadata_count(ctx->replicas) == 1)
        return;
    const char *down = all_replicas_down_text(ctx, after->at_ns);
    lines_add(lines, "nobody",
              SENTENCES("No replica could take over.",
                        *down ? down : eligible_replicas_text(ctx, fencing, after)));
}

/* Explains what kept a running replica from being elected: its old session after a shutdown, or the
 * wait for an unclean election. */
static const char *why_election_waited_text(const struct outage_context *ctx)
{
    const struct partition_outage *outage = ctx->outage;
    const struct isr_change *change = isr_at(ctx->isr, outage->partition, outage->to_ns);
    while (change && change->agreed)
        change = isr_previous_change(ctx->isr, change);
    if (!change || change->at_ns < outage->from_ns)
        return "";
    struct strs sentences = {0};
    if (outage->episode->cause == PARTITION_LOST_STOP)
        strs_add(&sentences, old_session_waits_text(ctx, change->isr | change->elr,
                                                    timespan(outage->from_ns, outage->to_ns)));
    if (change->reason == METADATA_REASSIGNED && ctx->topic->unclean &&
        ctx->explain->page.scenario->elector == &elector_kraft)
        strs_add(&sentences, str("The topic allows an unclean election, but a reassignment does "
                                 "not start one. The controller checks for such partitions every "
                                 "%s (unclean.leader.election.interval.ms).",
                                 str_duration(elector_kraft.unclean_check_ns)));
    return strs_join(sentences, " ");
}

/* Says why the partition had no new leader when the run ended, if that is known. */
static const char *why_outage_lasted_text(const struct outage_context *ctx)
{
    const struct explain *explain = ctx->explain;
    const struct partition_episode *failover = ctx->outage->episode;
    bool decided = failover->decided_ns != UINT64_MAX && failover->decided_ns >= failover->begin_ns;
    const char *no_controller = no_controller_text(explain, failover);
    if (*no_controller || decided || fencing_of_lost_leader(ctx))
        return no_controller;
    return has_controller(explain->run) && partition_cause_is_fault(failover->cause) &&
                   failover->cause != PARTITION_LOST_STUCK
               ? "The controller had not yet fenced the old leader."
               : "No new leader was chosen.";
}

static const char *outage_end_text(const struct outage_context *ctx)
{
    const struct explain *explain = ctx->explain;
    const struct partition_episode *failover = ctx->outage->episode;
    const char *leader = name_of(explain, failover->leader);
    const struct isr_change *successor = stuck_successor(explain, ctx->outage);
    if (failover->outcome == PARTITION_OPEN)
        return SENTENCES("The outage lasted until the end of the run.",
                         why_outage_lasted_text(ctx));
    if (successor
            ? successor->leader == failover->leader
            : failover->cause == PARTITION_LOST_STUCK && failover->outcome == PARTITION_RESUMED)
        return str("%s recovered at %s, and remained the leader.", leader,
                   str_at(failover->end_ns));
    if (failover->outcome == PARTITION_RESUMED)
        return str("%s resumed as leader before a replacement was chosen.", leader);
    const struct isr_change *is = isr_at(ctx->isr, ctx->outage->partition, failover->end_ns);
    const struct isr_change *elected = is;
    for (; is && is->agreed == failover->leader; is = isr_previous_change(ctx->isr, is))
        elected = is->metadata ? is : elected;
    if (!elected)
        return "";
    const char *how = metadata_reason_unclean(elected->reason)
                          ? " although it was not in the ISR"
                          : IF(elected->reason == METADATA_UNFENCED, ", as soon as it was back");
    return SENTENCES(str("%s was elected at %s%s.", leader, str_at(elected->at_ns), how),
                     why_election_waited_text(ctx),
                     IF(failover->end_ns > elected->at_ns + NS_PER_MS,
                        "%s took over at %s, when it received the metadata update.", leader,
                        str_at(failover->end_ns)));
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
static const char *when_replica_left_isr_text(const struct outage_context *ctx, uint32_t position,
                                              uint64_t to_ns)
{
    const struct isr_change *change = isr_at(ctx->isr, ctx->outage->partition, to_ns);
    if (!change || change->isr & metadata_at(position))
        return "";
    change = last_isr_transition(ctx, change, position);
    return left_isr_text(ctx, broker_at_position(ctx, position), change);
}

/* A period within a partition outage, and the reason why no write was acknowledged during it. */
struct stall_period {
    uint64_t from_ns, to_ns;
    const struct isr_change *change; /* the partition's state at from_ns */
    uint32_t leader;                 /* 0 if there was no leader */
    struct delivery delivery;        /* where records were stuck longest */
    uint64_t length_ns;              /* how long they were stuck there */
    bool too_few;                    /* the ISR was below its minimum size */
    struct blamed_fault blamed;
    const char *leader_state; /* describes the fault if it is on the leader itself; else NULL */
};

/* Returns a filter for the replication messages between the leader and the follower at `position`
 * in the replica list, while the Kafka record was stuck. */
static struct message_filter select_follower_messages(const struct outage_context *ctx,
                                                      const struct stall_period *period,
                                                      uint32_t position)
{
    return select_replication_messages(broker_at_position(ctx, position), period->leader,
                                       timespan(period->delivery.from_ns, period->delivery.to_ns));
}

/* Returns the fault that most likely delayed the messages that the stuck Kafka record was waiting
 * for. */
static struct blamed_fault fault_delaying_stuck_record(const struct outage_context *ctx,
                                                       const struct stall_period *period)
{
    const struct explain *explain = ctx->explain;
    const struct delivery *stuck = &period->delivery;
    struct blamed_fault blamed = {0};
    struct message_filter messages = {
        .node = stuck->broker,
        .there = stuck->stage == DELIVERY_REPLIED ? RAFT_MSG_BIT(PRODUCE_REPLY) : 0,
        .back = stuck->stage == DELIVERY_SENT ? RAFT_MSG_BIT(PRODUCE) : 0,
        .from_ns = min_u64(stuck->from_ns, stuck->sent_ns),
        .to_ns = stuck->to_ns};
    if (stuck->broker)
        blamed = fault_delaying_client(explain, stuck->client, messages);
    if (stuck->follower)
        blamed = likelier_fault(
            blamed, fault_delaying_messages(explain, select_replication_messages(
                                                         stuck->follower, stuck->broker,
                                                         timespan(stuck->from_ns, stuck->to_ns))));
    if (stuck->broker == period->leader) {
        for (uint16_t set = stuck->behind; set; set &= (uint16_t)(set - 1))
            blamed = likelier_fault(
                blamed,
                fault_delaying_messages(
                    explain, select_follower_messages(ctx, period, (uint32_t)__builtin_ctz(set))));
    } else if (stuck->stage == DELIVERY_UNSENT || stuck->stage == DELIVERY_REFUSED) {
        messages = (struct message_filter){
            0,           0, RAFT_MSG_BIT(METADATA_REPLY), RAFT_MSG_BIT(METADATA), stuck->from_ns,
            stuck->to_ns};
        while ((messages.node = raft_set_next(&explain->page.scenario->brokers, messages.node)))
            blamed =
                likelier_fault(blamed, fault_delaying_client(explain, stuck->client, messages));
    }
    return blamed;
}

/* Returns a phrase for how a fault on the leader delayed its work, such as "it was paused". Returns
 * NULL if the fault does not explain the delay. */
static const char *leader_fault_phrase(const struct stall_period *period, const struct deed *fault)
{
    bool is_blocked = !period->change->leader;
    if (action_does(fault->action, EFFECT(SLOWS_STEPS)) &&
        period->delivery.stage != DELIVERY_REPLIED)
        return "it was slow";
    if (is_blocked && action_does(fault->action, EFFECT(PAUSES)))
        return "it was paused";
    return is_blocked && action_does(fault->action, EFFECTS_DELAYING_WRITES)
               ? "it could not store records"
               : NULL;
}

/* Works out why the partition acknowledged no writes in this period, and which fault is to
 * blame. */
static struct stall_period find_stall_reason(const struct outage_context *ctx, uint64_t from_ns,
                                             uint64_t to_ns)
{
    uint32_t partition = ctx->outage->partition;
    struct stall_period period = {.from_ns = from_ns,
                                  .to_ns = to_ns,
                                  .change = isr_at(ctx->isr, partition, from_ns),
                                  .length_ns = to_ns - from_ns};
    period.leader = period.change ? acting_leader(ctx, period.change) : 0;
    if (!period.leader)
        return period;
    period.delivery = find_where_records_stuck_longest(
        &ctx->explain->watch->brokers.deliveries, partition, from_ns, to_ns, &period.length_ns);
    const struct delivery *stuck = &period.delivery;
    period.too_few = stuck->broker == period.leader && is_under_min_isr(ctx, period.change) &&
                     ctx->explain->page.scenario->clients[stuck->client - 1].acks == ACKS_ALL &&
                     (stuck->stage == DELIVERY_REFUSED || stuck->stage == DELIVERY_RECEIVED ||
                      stuck->stage == DELIVERY_QUEUED);
    if (period.too_few || !stuck->stage) {
        period.length_ns = to_ns - from_ns;
        return period;
    }
    period.blamed = fault_delaying_stuck_record(ctx, &period);
    struct blamed_fault own = fault_delaying_messages(
        ctx->explain, (struct message_filter){
                          .node = stuck->broker, .from_ns = stuck->from_ns, .to_ns = stuck->to_ns});
    if (!own.fault || own.weight <= period.blamed.weight)
        return period;
    if (stuck->broker == period.leader)
        period.leader_state = leader_fault_phrase(&period, own.fault);
    bool is_on_disk = action_does(own.fault->action, EFFECTS_DELAYING_WRITES);
    if (period.leader_state ||
        (is_on_disk ? stuck->stage == DELIVERY_STORING : stuck->broker != period.leader))
        period.blamed = own;
    return period;
}

/* Returns a clause saying that the producer was still using a broker that is not the leader. */
static const char *client_on_stale_leader_text(const struct explain *explain,
                                               const struct delivery *stuck)
{
    uint64_t timeout_ns = explain->page.scenario->clients[stuck->client - 1].timeout_ns;
    if (stuck->stage != DELIVERY_REFUSED && stuck->sent_ns <= stuck->from_ns &&
        stuck->to_ns - stuck->sent_ns <= timeout_ns + LONG_WAIT_NS)
        return str("the producer was still waiting for a reply from %s (%s)",
                   name_of(explain, stuck->broker),
                   setting_name(explain, "request.timeout.ms", "produce.timeout"));
    return str("the producer had not yet switched over from %s", name_of(explain, stuck->broker));
}

/* Explains what delayed the ISR change that would have ended the stall. */
static const char *why_isr_change_waited_text(const struct outage_context *ctx,
                                              const struct stall_period *period)
{
    const struct explain *explain = ctx->explain;
    uint16_t missing = period->too_few ? ctx->replicas & (uint16_t)~period->change->isr : 0;
    struct strs sentences = {0};
    /* The full report says this where it lists the replicas that left the ISR. */
    for (uint16_t set = missing; set && is_brief(explain); set &= (uint16_t)(set - 1)) {
        uint32_t position = (uint32_t)__builtin_ctz(set);
        const struct isr_change *left = last_isr_transition(ctx, period->change, position);
        if (left->reason == METADATA_FENCED)
            strs_add(&sentences, why_heartbeat_was_not_sent_text(
                                     ctx, broker_at_position(ctx, position), left->at_ns));
    }
    strs_add(&sentences,
             old_session_waits_text(ctx, missing, timespan(period->from_ns, period->to_ns)));
    const struct broker_wait *wait =
        find_broker_wait(&explain->watch->brokers, AWAITS_OLD_CONTROLLER, period->leader,
                         period->from_ns, period->to_ns);
    if (!wait)
        return strs_join(sentences, " ");
    uint64_t length_ns =
        min_u64(wait->to_ns, period->to_ns) - max_u64(wait->from_ns, period->from_ns);
    if (length_ns >= LONG_WAIT_NS)
        strs_add(&sentences,
                 str("%s's request to change the ISR waited %s for the old controller %s. A broker "
                     "tries the new controller only after a request fails.",
                     name_of(explain, period->leader), str_span(length_ns),
                     name_of(explain, wait->controller)));
    return strs_join(sentences, " ");
}

/* Returns a clause that says what held up the records, such as "it could not store records". */
static const char *stall_clause(const struct outage_context *ctx, const struct stall_period *period)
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
    const struct delivery *stuck = &period->delivery;
    if (!period->leader)
        return "there was no leader";
    if (period->too_few)
        return str("only %s %s in the ISR, and %s is %u",
                   replica_names_text(ctx, period->change->isr), was_or_were(period->change->isr),
                   setting_name(explain, "min.insync.replicas", "min_insync_replicas"),
                   ctx->topic->min_insync);
    if (period->leader_state)
        return period->leader_state;
    if (stuck->broker && stuck->broker != period->leader)
        return client_on_stale_leader_text(explain, stuck);
    if (stuck->stage == DELIVERY_QUEUED)
        return str("the producer's connection to it was held up by %s%s",
                   partition_name_of(explain, stuck->ahead),
                   IF(stuck->follower, ", which waited for %s", name_of(explain, stuck->follower)));
    if (stuck->behind & ~period->change->isr)
        return str("it waited for %s, which it counted as in sync",
                   replica_names_text(ctx, stuck->behind));
    if (stuck->behind)
        return str("it waited for %s, which %s still in the ISR",
                   replica_names_text(ctx, stuck->behind), was_or_were(stuck->behind));
    return words[stuck->stage];
}

/* Gives the reason for a write stall, as in "n1 was the leader, but it could not store records." If
 * that reason covers less than 90 % of `whole_ns`, also says how long it applied. */
static const char *write_stall_reason_text(const struct outage_context *ctx,
                                           const struct stall_period *period, uint64_t whole_ns)
{
    const struct explain *explain = ctx->explain;
    const struct delivery *stuck = &period->delivery;
    bool awaits_isr = period->too_few || (stuck->behind && stuck->broker == period->leader);
    return JOIN(
        " ",
        IF(period->leader, "%s was the leader%s, but", name_of(explain, period->leader),
           IF(ctx->outage->alike, " of %s", partition_name_of(explain, ctx->outage->partition))),
        IF(period->length_ns < whole_ns - whole_ns / 10, "for %s of that time",
           str_span(period->length_ns)),
        str("%s.", stall_clause(ctx, period)),
        awaits_isr ? why_isr_change_waited_text(ctx, period) : "");
}

/* Returns a bit mask of the followers that the leader was waiting for during this stall. */
static uint16_t awaited_followers(const struct stall_period *period)
{
    return period->delivery.broker == period->leader && !period->leader_state
               ? period->delivery.behind
               : 0;
}

/* Returns a sentence on the longest message delay between the leader and the followers that it
 * waited for. */
static const char *longest_replication_delay_text(const struct outage_context *ctx,
                                                  const struct stall_period *period)
{
    const struct message_wait *longest = NULL;
    for (uint16_t set = awaited_followers(period); set; set &= (uint16_t)(set - 1))
        longest = longer_wait(
            longest, find_worst_message_delay(
                         &ctx->explain->watch->waits,
                         select_follower_messages(ctx, period, (uint32_t)__builtin_ctz(set))));
    return delayed_message_text(ctx->explain, longest);
}

/* If records were waiting for the leader's disk, explains why the controller did not react. */
static const char *explain_unnoticed_hung_disk(const struct outage_context *ctx,
                                               const struct stall_period *period)
{
    if (period->delivery.stage == DELIVERY_STORING &&
        period->delivery.broker == period->change->leader)
        return hung_disk_remedy_text(ctx->explain, period->leader);
    return "";
}

/* Returns a sentence if the producer's metadata request for the new leader also timed out, which
 * cost the producer a second timeout. */
static const char *metadata_request_timeout_text(const struct outage_context *ctx,
                                                 const struct stall_period *period)
{
    const struct explain *explain = ctx->explain;
    const struct delivery *stuck = &period->delivery;
    const struct metadata_request *lookup =
        find_timed_out_metadata_request(&explain->watch->brokers.deliveries, stuck);
    if (!lookup || stuck->broker == period->leader)
        return "";
    return str("The producer looks up the leader after a request fails or times out. At %s it "
               "asked %s and got no reply, so it waited another %s (%s).",
               str_at(lookup->from_ns), name_of(explain, lookup->broker),
               str_duration(explain->page.scenario->clients[stuck->client - 1].timeout_ns),
               setting_name(explain, "request.timeout.ms", "produce.timeout"));
}

/* Returns a sentence about one more partition, if any, that stalled only as a side effect. For most
 * of this period, that partition's records were waiting for space in the producer's buffer or for a
 * shared connection. */
static const char *side_effect_stall_text(const struct outage_context *ctx,
                                          const struct stall_period *period)
{
    const struct explain *explain = ctx->explain;
    const struct deliveries *all = &ctx->explain->watch->brokers.deliveries;
    for (size_t i = 0; ctx->outage->alike && i < all->count; i++) {
        const struct delivery *one = &all->items[i];
        if ((one->stage != DELIVERY_QUEUED && one->stage != DELIVERY_BLOCKED) ||
            one->stage == period->delivery.stage || one->partition == ctx->outage->partition ||
            min_u64(one->to_ns, period->to_ns) <=
                max_u64(one->from_ns, period->from_ns) + (period->to_ns - period->from_ns) / 2)
            continue;
        if (one->stage == DELIVERY_BLOCKED)
            return str("Meanwhile %s waited because the producer's buffer was full (%s).",
                       partition_name_of(explain, one->partition),
                       setting_name(ctx->explain, "buffer.memory", "produce.buffer"));
        return str("Meanwhile %s waited behind %s on the producer's connection to %s.",
                   partition_name_of(explain, one->partition),
                   partition_name_of(explain, one->ahead), name_of(explain, one->broker));
    }
    return "";
}

/* Says how long and why writes stalled in this period. Unless the report is brief, also names the
 * faults, delayed messages and ISR changes involved. */
static const char *stall_period_text(struct outage_context *ctx, const struct stall_period *period)
{
    uint64_t length_ns = period->to_ns - period->from_ns;
    struct strs sentences = {0};
    strs_add(&sentences, str("For %s, %s", str_span(length_ns),
                             write_stall_reason_text(ctx, period, length_ns)));
    strs_add(&sentences, metadata_request_timeout_text(ctx, period));
    if (is_brief(ctx->explain))
        return strs_join(sentences, " ");
    if (period->too_few)
        strs_add(&sentences, out_of_sync_replicas_text(ctx, period->change));
    else if (!awaited_followers(period))
        strs_add(&sentences, blame_fault_once(ctx, period->blamed));
    strs_add(&sentences, explain_unnoticed_hung_disk(ctx, period));
    strs_add(&sentences, longest_replication_delay_text(ctx, period));
    for (uint16_t set = awaited_followers(period); set; set &= (uint16_t)(set - 1)) {
        uint32_t position = (uint32_t)__builtin_ctz(set);
        strs_add(&sentences, blame_fault_once(ctx, fault_delaying_messages(
                                                       ctx->explain, select_follower_messages(
                                                                         ctx, period, position))));
        strs_add(&sentences, when_replica_left_isr_text(ctx, position, period->to_ns));
    }
    strs_add(&sentences, side_effect_stall_text(ctx, period));
    return strs_join(sentences, " ");
}

/* Returns how long a period within the outage must be to get its own description: 5 % of the
 * outage. */
static uint64_t min_described_duration_ns(const struct partition_outage *outage)
{
    return (outage->to_ns - outage->from_ns) / 20;
}

/* Returns the first time after `from_ns` at which the partition's records got stuck at a new place,
 * such as at a follower instead of the leader's disk. Returns `to_ns` if the place never changed.
 * Ignores brief waits. */
static uint64_t next_stuck_place_change_ns(const struct outage_context *ctx, uint64_t from_ns,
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
    for (; last && last->at_ns > from_ns; last = isr_previous_change(ctx->isr, last))
        if (leader_or_min_isr_differs(ctx, last, first))
            to_ns = last->at_ns;
    return first && first->leader ? next_stuck_place_change_ns(ctx, from_ns, to_ns) : to_ns;
}

/* Returns true if two consecutive periods of an outage have the same cause and can be merged. For
 * example, a hung disk first delays the leader's writes and later blocks the whole leader; both
 * periods have the same cause. */
static bool has_same_reason(const struct stall_period *a, const struct stall_period *b)
{
    if (a->leader != b->leader || a->too_few != b->too_few || a->blamed.fault != b->blamed.fault)
        return false;
    return b->leader_state || is_same_delivery_stage(&a->delivery, &b->delivery);
}

/* Returns the period of the outage that begins at `from_ns` and lasts until the cause changes. */
static struct stall_period stall_period_starting_at(const struct outage_context *ctx,
                                                    uint64_t from_ns)
{
    struct stall_period period = find_stall_reason(ctx, from_ns, stall_reason_end_ns(ctx, from_ns));
    while (period.to_ns < ctx->outage->to_ns) {
        struct stall_period next =
            find_stall_reason(ctx, period.to_ns, stall_reason_end_ns(ctx, period.to_ns));
        if (!has_same_reason(&period, &next))
            break;
        period.to_ns = next.to_ns;
        period.length_ns += next.length_ns;
    }
    return period;
}

/* Splits the outage into periods that each have one cause, and adds a line for each that lasted at
 * least 5 % of the outage. */
static struct lines write_stall_lines(struct outage_context *ctx)
{
    struct lines lines = {0};
    for (struct stall_period period = {.to_ns = ctx->outage->from_ns};
         period.to_ns < ctx->outage->to_ns;) {
        period = stall_period_starting_at(ctx, period.to_ns);
        if (period.to_ns - period.from_ns >= min_described_duration_ns(ctx->outage))
            lines_add(&lines, str_at(period.from_ns), stall_period_text(ctx, &period));
    }
    return lines;
}

/* Splits the outage into periods that each have one cause, and returns the period in which records
 * were stuck longest. */
static struct stall_period longest_stall_period(const struct outage_context *ctx)
{
    struct stall_period longest = stall_period_starting_at(ctx, ctx->outage->from_ns);
    for (struct stall_period period = longest; period.to_ns < ctx->outage->to_ns;) {
        period = stall_period_starting_at(ctx, period.to_ns);
        if (period.length_ns > longest.length_ns)
            longest = period;
    }
    return longest;
}

/* ---- one outage ---- */

/* Names the affected partitions, as in "orders/3 and 3 other partitions". */
static const char *partition_names_text(const struct explain *explain,
                                        const struct partition_outage *outage)
{
    return JOIN(" and ", partition_name_of(explain, outage->partition),
                outage->alike ? format_count_of_others(outage->alike, "partition") : "");
}

const char *partition_outage_title(const struct explain *explain,
                                   const struct partition_outage *outage)
{
    const char *names = partition_names_text(explain, outage);
    if (partition_failover_exceeds_outage(outage) && !outage->open)
        return str("%s got a new leader after %s", names,
                   str_span(outage->to_ns - outage->from_ns));
    if (outage->length_ns)
        return str("%s %s for %s", names, outage_phrase(explain, outage),
                   str_span(outage->length_ns));
    return str("%s changed leader without downtime", names);
}

static struct lines partition_outage_lines(struct outage_context *ctx)
{
    struct lines lines = {0};
    if (!ctx->outage->episode)
        return write_stall_lines(ctx);
    lines_add(&lines, ctx->outage->episode->lost ? "lost" : "at first", lost_leader_text(ctx));
    if (ctx->before)
        lines_add(&lines, "ISR", isr_text(ctx));
    const struct fencing *fencing = fencing_of_lost_leader(ctx);
    if (fencing) {
        if (fencing->reason == METADATA_FENCED)
            lines_add(&lines, "session", session_expiry_text(ctx, fencing));
        add_no_successor_line(ctx, fencing, &lines);
    }
    const struct isr_change *successor = stuck_successor(ctx->explain, ctx->outage);
    if (successor)
        lines_add(&lines, "stuck", stuck_successor_text(ctx, successor));
    lines_add(&lines, "ended", outage_end_text(ctx));
    return lines;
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
        .replicas = metadata_all(&explain->page.scenario->layout, outage->partition),
        .before = isr_at(isr, outage->partition, outage->from_ns ? outage->from_ns - 1 : 0)};
}

struct outage_sections describe_partition_outages(const struct explain *explain)
{
    struct outage_sections all = {0};
    all.count = run_partition_outages(explain->run, all.outages);
    all.described = (uint32_t)min_u64(all.count, PARTITION_OUTAGES_SHOWN);
    for (uint32_t i = 0; i < all.described; i++) {
        const struct partition_outage *outage = &all.outages[i];
        struct outage_context ctx = outage_context_of(explain, outage);
        all.titles[i] = str("%s (%s to %s)", partition_outage_title(explain, outage),
                            str_at(outage->from_ns), str_at(outage->to_ns));
        all.lines[i] = partition_outage_lines(&ctx);
    }
    return all;
}

struct lines partition_timeline_lines(const struct explain *explain,
                                      const struct partition_outage *outage)
{
    struct lines lines = {0};
    struct outage_context ctx = outage_context_of(explain, outage);
    const struct partition_episode *failover = outage->episode;
    if (!failover) {
        lines = write_stall_lines(&ctx);
        /* Drop a one-line timeline: it would repeat the summary. */
        return lines.count == 1 ? (struct lines){0} : lines;
    }
    const struct fencing *fencing = fencing_of_lost_leader(&ctx);
    if (!fencing || fencing->reason != METADATA_FENCED)
        return lines;
    const char *controller = name_of(explain, fencing->controller);
    const char *broker = name_of(explain, fencing->broker);
    if (fencing->heard_ns < NS_MAX)
        lines_add(
            &lines, str_at(fencing->heard_ns),
            str("The controller %s received the last heartbeat from %s.", controller, broker));
    else
        lines_add(&lines, str_at(fencing->controller_elected_ns),
                  str("%s became the controller.", controller));
    lines_add(&lines, str_at(fencing->at_ns),
              SENTENCES(str("%s fenced %s, whose session had expired.", controller, broker),
                        hint_if_all_fenced(explain, fencing)));
    const struct isr_change *successor = stuck_successor(explain, outage);
    if (failover->outcome != PARTITION_OPEN)
        lines_add(&lines, str_at(failover->end_ns),
                  str("%s %s as leader of %s.", name_of(explain, failover->leader),
                      failover->leader == (successor ? successor->leader : failover->lost)
                          ? "resumed"
                          : "took over",
                      partition_name(explain->page.scenario, outage->partition)));
    return lines;
}

bool find_worst_partition_outage(const struct explain *explain, uint64_t least_ns,
                                 struct partition_outage *worst)
{
    struct partition_outage outages[PARTITION_OUTAGES_MAX];
    uint32_t count = run_partition_outages(explain->run, outages);
    if (!count || outages[0].length_ns <= least_ns)
        return false;
    if (worst)
        *worst = outages[0];
    return true;
}

/* If the lost leader's session had to expire, says why that delayed or prevented an election. */
static const char *session_summary(const struct outage_context *ctx)
{
    const struct explain *explain = ctx->explain;
    const struct partition_episode *failover = ctx->outage->episode;
    const struct fencing *fencing = failover->lost ? fencing_of_lost_leader(ctx) : NULL;
    if (!fencing || fencing->reason != METADATA_FENCED)
        return "";
    const char *timeout = setting_name(explain, "broker.session.timeout.ms", "elector.timeout");
    const struct isr_change *nobody = leaderless_change_after(ctx, fencing);
    const char *why = nobody ? all_replicas_down_text(ctx, nobody->at_ns) : "";
    if (*why)
        return why;
    if (nobody)
        why = ctx->topic->replication_factor == 1
                  ? "There is no other replica (replication factor 1)."
                  : "No in-sync replica was left to take over.";
    else if (fencing->heard_ns == NS_MAX)
        why = str(
            "%s had just become the controller, which restarted %s's session timeout of %s (%s).",
            name_of(explain, fencing->controller), name_of(explain, failover->lost),
            str_duration(explain->page.scenario->elector_options.timeout_ns), timeout);
    else
        why = str("The controller could not elect a new leader until %s's session expired, %s "
                  "after its last heartbeat (%s).",
                  name_of(explain, failover->lost), str_span(fencing->at_ns - fencing->heard_ns),
                  timeout);
    return SENTENCES(why, why_heartbeat_was_missing_text(ctx, fencing->broker, fencing->at_ns));
}

/* Summarizes the loss of a partition leader and its cause, beginning like "At 20.105 s n2 crashed.
 * orders/1 had no leader for 7.819 s." */
static const char *leader_loss_summary(struct outage_context *ctx)
{
    const struct explain *explain = ctx->explain;
    const struct partition_outage *outage = ctx->outage;
    const struct partition_episode *failover = outage->episode;
    const struct isr_change *successor = stuck_successor(explain, outage);
    const char *names = partition_names_text(explain, outage);
    struct strs sentences = {0};
    strs_add(&sentences, leadership_end_text(ctx, NULL));
    if (partition_failover_exceeds_outage(outage) && !outage->open)
        strs_add(&sentences,
                 str("%s got a new leader after %s, including %s without a working leader.", names,
                     str_span(outage->to_ns - outage->from_ns), str_span(outage->length_ns)));
    else
        strs_add(&sentences, str("%s %s for %s%s.", names, outage_phrase(explain, outage),
                                 str_span(outage->length_ns),
                                 outage->open ? ", until the end of the run" : ""));
    if (failover->cause == PARTITION_LOST_STUCK && is_brief(explain))
        strs_add(&sentences, stuck_leader_text(ctx));
    strs_add(&sentences, SENTENCES(no_controller_text(explain, failover), session_summary(ctx),
                                   why_election_waited_text(ctx)));
    if (successor)
        strs_add(&sentences, stuck_successor_text(ctx, successor));
    return strs_join(sentences, " ");
}

const char *partition_outage_summary(const struct explain *explain,
                                     const struct partition_outage *outage)
{
    struct outage_context ctx = outage_context_of(explain, outage);
    if (outage->episode)
        return leader_loss_summary(&ctx);
    struct stall_period period = longest_stall_period(&ctx);
    const char *names = partition_names_text(explain, outage);
    /* Leave out the reasons if the timeline gives them. */
    bool has_timeline = is_brief(explain) && partitions_are_worst(explain) &&
                        partition_timeline_lines(explain, outage).count;
    const char *stall = has_timeline
                            ? str("Writes to %s stalled from %s to %s.", names,
                                  str_at(outage->from_ns), str_at(outage->to_ns))
                            : str("Writes to %s stalled for %s%s %s", names,
                                  str_span(outage->length_ns), period.leader ? "." : ":",
                                  write_stall_reason_text(&ctx, &period, outage->length_ns));
    return SENTENCES(stall, has_timeline ? "" : metadata_request_timeout_text(&ctx, &period),
                     blame_fault_once(&ctx, period.blamed),
                     is_brief(explain) ? explain_unnoticed_hung_disk(&ctx, &period) : "",
                     longest_replication_delay_text(&ctx, &period));
}
