/* Detects outages in which the cluster waited for a fault to end instead of failing over. The
 * limits are constants, so that a longer timeout cannot hide such an outage. */
#include "sim/cluster/sets.h"
#include "sim/observe/harms/outages.h"
#include "sim/observe/measure/partition_episode.h"
#include "sim/observe/measure/stuck_leader.h"

/* A cluster may lack a quorum, or a partition enough replicas, for this long without a harm. */
#define NO_FAILOVER_MAX_NS (2 * NS_PER_S)

/* Why no failover happened. harm_sign.subject holds reason + REASONS * who. `who` is a node id, or
 * a client or partition as packed by encode_client_or_partition. */
enum reason { NO_QUORUM, LEADER_STUCK, TOO_FEW_REPLICAS, REQUESTS_STUCK, REASONS };

/* Stores this outage in `result` if it is too long for its reason and is the longest so far. */
static void keep_longest_over_limit(struct harm_sign *result, enum reason reason, uint32_t who,
                                    uint64_t length_ns)
{
    uint64_t limit_ns =
        reason == NO_QUORUM || reason == TOO_FEW_REPLICAS ? NO_FAILOVER_MAX_NS : STALL_MAX_NS;
    if (length_ns > limit_ns && length_ns > result->length_ns)
        *result = (struct harm_sign){.count = 1,
                                     .length_ns = length_ns,
                                     .subject = who * REASONS + reason,
                                     .limit_ns = limit_ns};
}

/* Returns the longest overlap of the outage with a fault that ended before the outage did.
 * `action_number` selects the faults of one scenario action, counted from 1. If it is 0, all faults
 * count. */
static uint64_t ended_fault_overlap_ns(const struct cluster_state *cluster, struct interval outage,
                                       uint32_t action_number)
{
    const struct fault_query query = {.during = timespan(outage.from_ns, outage.to_ns),
                                      .item = action_number};
    uint64_t longest_ns = 0;
    for (const struct deed *fault = NULL; (fault = fault_next(cluster, &query, fault));)
        if (fault_end_ns(fault) <= outage.to_ns)
            longest_ns =
                max_u64(longest_ns, fault_end_ns(fault) - max_u64(fault->began_ns, outage.from_ns));
    return longest_ns;
}

/* Returns true if a fault kept `peer` from working with node `id` at the start of `interval`, which
 * ends with the outage. A fault that keeps the peer down always counts. Any other fault, on the
 * peer or on the link between the two nodes, counts only if it ended within the interval. If the
 * outage ended first, that fault evidently did not prevent the recovery. */
static bool is_peer_impaired(const struct cluster_state *cluster, uint32_t id, uint32_t peer,
                             struct interval interval)
{
    const struct fault_query of_node = {.during = timespan_at(interval.from_ns), .node = peer};
    const struct fault_query of_link = {.during = of_node.during,
                                        .from = id,
                                        .to = peer,
                                        .both = true,
                                        .kinds = raft_peer_message_mask()};
    for (const struct deed *fault = NULL; (fault = fault_next(cluster, &of_node, fault));)
        if (action_does(fault->action, EFFECT(KEEPS_DOWN)) ||
            (set_empty(&fault->from) && !action_does(fault->action, EFFECT(PARTITIONS)) &&
             fault_end_ns(fault) <= interval.to_ns))
            return true;
    for (const struct deed *fault = NULL;
         id != peer && (fault = fault_next(cluster, &of_link, fault));)
        if (fault_end_ns(fault) <= interval.to_ns)
            return true;
    return false;
}

/* Returns true if some voter could work with a quorum that no fault impaired at the start of
 * `interval`. is_peer_impaired decides which faults count. */
static bool has_unaffected_quorum(const struct cluster_state *cluster, struct interval interval)
{
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        struct raft_set spared = {{0}};
        for (uint32_t peer = 1; is_voter(cluster, id) && peer <= cluster->node_count; peer++)
            if (!is_peer_impaired(cluster, id, peer, interval))
                raft_set_add(&spared, peer);
        if (raft_set_has(&spared, id) && members_quorum(&cluster->members, &spared))
            return true;
    }
    return false;
}

/* Returns how long faults left no usable quorum during the outage. A voter may be up and connected
 * but unusable, because its disk hangs or its messages are delayed. `action_number` is the scenario
 * action that caused the outage, counted from 1. Returns 0 if there is no such action, if the
 * outage ended before the faults did, or if some quorum had no affected voter. */
static uint64_t quorum_impaired_ns(const struct cluster_state *cluster, struct interval outage,
                                   uint32_t action_number)
{
    const struct interval interval = {outage.from_ns + NO_FAILOVER_MAX_NS, outage.to_ns};
    uint64_t length_ns = action_number ? ended_fault_overlap_ns(cluster, outage, action_number) : 0;
    /* Also consider the other faults: one may have kept the remaining voters from electing a
     * leader. */
    uint64_t any_ns = action_number ? ended_fault_overlap_ns(cluster, outage, 0) : 0;
    if (any_ns > STALL_MAX_NS)
        length_ns = any_ns;
    /* Links that lose only some packets still allow a failover, so tolerate up to STALL_MAX_NS. */
    if (action_number && length_ns <= STALL_MAX_NS &&
        action_does(cluster->scenario->items[action_number - 1].action, EFFECT(LOSES_PACKETS)))
        return 0;
    if (length_ns <= NO_FAILOVER_MAX_NS || has_unaffected_quorum(cluster, interval))
        return 0;
    /* Ignore a short outage if some quorum was still unaffected when the outage began. In that
     * case, faults blocked every quorum for only part of the outage. */
    return length_ns <= STALL_MAX_NS && has_unaffected_quorum(cluster, outage) ? 0 : length_ns;
}

/* Returns how long a hung leader kept its leadership: until it recovered, or until another fault
 * took it down. A leader that is down or cut off does not count as hung, because its followers will
 * time out and replace it. */
static uint64_t leader_stuck_ns(const struct cluster_state *cluster,
                                const struct episode *leaderless, struct interval outage)
{
    if (leaderless->outcome == OUTCOME_RESUMED && leaderless->cause != CAUSE_UNPLANNED)
        return outage.to_ns - outage.from_ns;
    if (!leaderless->item || !leaderless->lost)
        return 0;
    const struct fault_query removal = {
        .during = timespan(outage.from_ns, min_u64(leaderless->detect_ns, outage.to_ns)),
        .node = leaderless->lost,
        .effects = EFFECT(KEEPS_DOWN) | EFFECT(PARTITIONS)};
    const struct deed *fault = fault_next(cluster, &removal, NULL);
    return fault && fault->began_ns > outage.from_ns ? fault->began_ns - outage.from_ns : 0;
}

/* Checks each outage of the Raft leader for a missing quorum or a hung leader. Keeps the longest
 * case that exceeds its limit in `result`. */
static void check_leader_outages(const struct harm_view *view, struct harm_sign *result)
{
    const struct cluster_state *cluster = view->cluster;
    const struct episode *outages;
    for (uint32_t i = measures_episodes(view->measures, &outages); i-- > 0;) {
        const struct episode *leaderless = &outages[i];
        struct interval outage = {leaderless->begin_ns,
                                  min_u64(leaderless->end_ns, cluster->now_ns)};
        if (outage.to_ns - outage.from_ns <= NO_FAILOVER_MAX_NS)
            continue;
        uint64_t without_ns = stopwatch_ns(&leaderless->no_quorum, outage.to_ns);
        const struct fault_query so_far = {.during = timespan_until(outage.to_ns), .lasting = true};
        bool has_fault = leaderless->item || fault_find(cluster, so_far);
        /* Outage 0 is the startup. Subtract the time until a quorum had started, because no fault
         * caused that wait. Without any fault, subtract all of the time. */
        if (i == 0)
            without_ns -=
                has_fault ? min_u64(without_ns, quorum_start_ns(cluster->scenario)) : without_ns;
        /* If the quorum was missing for no longer than the limit, check instead whether its voters
         * were unable to work, for example because their disks hung. Before the run's first fault,
         * the limit is STALL_MAX_NS, because a slow disk write can look like a lost node. */
        if (without_ns <= (has_fault ? NO_FAILOVER_MAX_NS : STALL_MAX_NS))
            without_ns = quorum_impaired_ns(cluster, outage, leaderless->item);
        if (without_ns > NO_FAILOVER_MAX_NS)
            keep_longest_over_limit(result, NO_QUORUM, 0, without_ns);
        else
            keep_longest_over_limit(result, LEADER_STUCK, leaderless->lost,
                                    leader_stuck_ns(cluster, leaderless, outage));
    }
}

/* Checks each period in which a partition could not acknowledge writes, for too few replicas or for
 * a stall that only the end of a fault resolved. Keeps the longest case that exceeds its limit in
 * `result`. */
static void check_partition_outages(const struct harm_view *view, const struct family *family,
                                    struct harm_sign *result)
{
    const struct partition_episodes *all = measures_state(view->measures, family);
    const struct partition_gap *gaps = all->gaps;
    for (size_t i = 0; i < all->gap_count; i++) {
        uint32_t who =
            encode_client_or_partition((struct flow_id){gaps[i].partition, FLOW_PARTITION});
        uint64_t to_ns = min_u64(gaps[i].to_ns, view->cluster->now_ns);
        keep_longest_over_limit(result, TOO_FEW_REPLICAS, who,
                                stopwatch_ns(&gaps[i].too_few, to_ns));
        /* Skip stalls of the offsets topic: they are reported as waits of the consumers. */
        if (gaps[i].ended_with_fault && !all->of_offsets)
            keep_longest_over_limit(result, REQUESTS_STUCK, who, to_ns - gaps[i].from_ns);
    }
}

/* Checks for long client waits that no leader outage explains, such as on a stalled state machine.
 * Keeps the longest in `result`. */
static void check_client_stalls(const struct harm_view *view, struct harm_sign *result)
{
    const struct service *service = measures_service(view->measures);
    for (size_t i = 0; i < service->wait_count; i++) {
        const struct service_wait *wait = &service->waits[i];
        struct interval during = {wait->from_ns, wait->to_ns};
        if (wait_length_ns(wait) > STALL_MAX_NS &&
            ended_fault_overlap_ns(view->cluster, during, 0) >
                STALL_MAX_NS + wait_explained_ns(view, wait))
            keep_longest_over_limit(result, REQUESTS_STUCK, encode_client_or_partition(wait->flow),
                                    wait_length_ns(wait));
    }
}

/* Returns the longest outage in which the cluster, a partition or a client waited too long for a
 * fault to end instead of failing over. */
static struct harm_sign detect_outage_without_failover(const struct harm_view *view)
{
    struct harm_sign result = {0};
    check_leader_outages(view, &result);
    if (view->cluster->brokers)
        check_partition_outages(view, &family_partitions, &result);
    if (view->cluster->scenario->consumer_count)
        check_partition_outages(view, &family_consume, &result);
    if (view->cluster->scenario->client_count)
        check_client_stalls(view, &result);
    return result;
}

static void describe_outage_without_failover(const struct harm_view *view,
                                             const struct harm_sign *result, struct text *text)
{
    enum reason reason = result->subject % REASONS;
    uint32_t who = result->subject / REASONS;
    text_add(text, "the cluster did not survive the fault: ");
    if (reason == NO_QUORUM) {
        text_add(text, "it had no working quorum");
    } else if (reason == LEADER_STUCK) {
        text_add(text, "%s stayed %s although it was stuck", node_name(view->cluster, who),
                 leader_or_controller_noun(view));
    } else if (reason == TOO_FEW_REPLICAS &&
               is_offsets_partition(view->cluster->scenario,
                                    decode_client_or_partition(who).number)) {
        text_add(text, "part of the offsets topic had too few replicas, so any group stored there "
                       "could not commit");
    } else {
        client_or_partition_text(view->cluster->scenario, decode_client_or_partition(who), text);
        text_add(text, reason == REQUESTS_STUCK ? " was stalled, without a failover,"
                                                : " had too few replicas to accept writes");
    }
    text_add(text, " for %s", short_span(result->length_ns).text);
}

const struct harm harm_not_survived = {
    .name = "not-survived",
    .title = "did not survive the fault",
    .predicate = "did not survive the fault",
    .help = "the cluster waited for a fault to end instead of failing over: for more than 2 s "
            "without a quorum or with too few replicas, or for more than 5 s behind a stuck node "
            "that was not replaced",
    .metric = "outage.longest_ms",
    .kind = HARM_EXCESS,
    .counts_in = OUTAGE_TIMES " " CLIENT_WAITS,
    .expected_through = {.word = "liveness=absent",
                         .zero = "command.acked produce.acked",
                         .low = "availability",
                         .high = OUTAGE_TIMES " " CLIENT_WAITS
                                              " partition.under_min_isr_ms partition.offline_ms"},
    .find = detect_outage_without_failover,
    .text = describe_outage_without_failover,
};
