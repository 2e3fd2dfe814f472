/* Detects outages in which the cluster waited for a fault to end instead of failing over. The
 * limits are constants, so that a longer timeout cannot hide such an outage. */
#include "sim/cluster/sets.h"
#include "sim/observe/harms/outages.h"
#include "sim/observe/measure/partition_episode.h"
#include "sim/observe/measure/stuck_leader.h"

/* A cluster may lack a quorum, or a partition enough replicas, for this long without a harm. */
#define NO_FAILOVER_MAX_NS (2 * NS_PER_S)

/* Why no failover happened. harm_sign.subject holds reason + REASONS * who, where `who` is a node
 * id or the result of flow_id_encode. */
enum reason { NO_QUORUM, LEADER_STUCK, TOO_FEW_REPLICAS, FLOW_STUCK, REASONS };

/* Stores this outage in `sign` if it is too long for its reason and is the longest so far. */
static void keep_longest_over_limit(struct harm_sign *sign, enum reason reason, uint32_t who,
                                    uint64_t length_ns)
{
    uint64_t limit_ns =
        reason == NO_QUORUM || reason == TOO_FEW_REPLICAS ? NO_FAILOVER_MAX_NS : STALL_MAX_NS;
    if (length_ns > limit_ns && length_ns > sign->length_ns)
        *sign = (struct harm_sign){.count = 1,
                                   .length_ns = length_ns,
                                   .subject = who * REASONS + reason,
                                   .limit_ns = limit_ns};
}

/* Returns the longest overlap of the outage with a fault that ended before the outage did. If
 * `item` is 0, all faults count. Otherwise only the scenario's action at index `item` - 1
 * counts. */
static uint64_t ended_fault_overlap_ns(const struct cluster_state *cluster, struct interval outage,
                                       uint32_t item)
{
    const struct fault_query query = {.during = timespan(outage.from_ns, outage.to_ns),
                                      .item = item};
    uint64_t longest_ns = 0;
    for (const struct deed *deed = NULL; (deed = fault_next(cluster, &query, deed));)
        if (fault_end_ns(deed) <= outage.to_ns)
            longest_ns =
                max_u64(longest_ns, fault_end_ns(deed) - max_u64(deed->began_ns, outage.from_ns));
    return longest_ns;
}

/* Returns true if a fault kept `peer` from working with node `id` at the start of `interval`. A
 * fault that keeps the peer down always counts. Any other fault, on the peer or on the link between
 * the two nodes, counts only if it ended within the interval. */
static bool is_peer_impaired(const struct cluster_state *cluster, uint32_t id, uint32_t peer,
                             struct interval interval)
{
    const struct fault_query of_node = {.during = timespan_at(interval.from_ns), .node = peer};
    const struct fault_query of_link = {.during = of_node.during,
                                        .from = id,
                                        .to = peer,
                                        .both = true,
                                        .kinds = raft_message_kinds()};
    for (const struct deed *deed = NULL; (deed = fault_next(cluster, &of_node, deed));)
        if (action_does(deed->action, EFFECT(KEEPS_DOWN)) ||
            (set_empty(&deed->from) && !action_does(deed->action, EFFECT(PARTITIONS)) &&
             fault_end_ns(deed) <= interval.to_ns))
            return true;
    for (const struct deed *deed = NULL;
         id != peer && (deed = fault_next(cluster, &of_link, deed));)
        if (fault_end_ns(deed) <= interval.to_ns)
            return true;
    return false;
}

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

/* Returns how long faults left no usable quorum during the outage, or 0. A voter may be up and
 * connected but unusable, because its disk hangs or its messages are delayed. Two conditions must
 * hold: every possible quorum included an affected voter, and the outage lasted until the fault had
 * ended. */
static uint64_t quorum_impaired_ns(const struct cluster_state *cluster, struct interval outage,
                                   uint32_t item)
{
    const struct interval interval = {outage.from_ns + NO_FAILOVER_MAX_NS, outage.to_ns};
    uint64_t length_ns = item ? ended_fault_overlap_ns(cluster, outage, item) : 0;
    /* Also consider the other faults: one may have kept the remaining voters from electing a
     * leader. */
    uint64_t any_ns = item ? ended_fault_overlap_ns(cluster, outage, 0) : 0;
    if (any_ns > STALL_MAX_NS)
        length_ns = any_ns;
    /* Links that lose only some packets still allow a failover, so tolerate up to STALL_MAX_NS. */
    if (item && length_ns <= STALL_MAX_NS &&
        action_does(cluster->scenario->items[item - 1].action, EFFECT(LOSES_PACKETS)))
        return 0;
    if (length_ns <= NO_FAILOVER_MAX_NS || has_unaffected_quorum(cluster, interval))
        return 0;
    /* Ignore a short outage if a quorum was unaffected when the outage began. The faults then
     * blocked every quorum for only part of the outage. */
    return length_ns <= STALL_MAX_NS && has_unaffected_quorum(cluster, outage) ? 0 : length_ns;
}

/* Returns how long a hung leader kept its leadership: until it recovered, or until another fault
 * took it down. A leader that is down or cut off does not count as hung, because its followers will
 * time out and replace it. */
static uint64_t leader_stuck_ns(const struct cluster_state *cluster, const struct episode *episode,
                                struct interval outage)
{
    if (episode->outcome == OUTCOME_RESUMED && episode->cause != CAUSE_UNPLANNED)
        return outage.to_ns - outage.from_ns;
    if (!episode->item || !episode->lost)
        return 0;
    const struct fault_query removal = {
        .during = timespan(outage.from_ns, min_u64(episode->detect_ns, outage.to_ns)),
        .node = episode->lost,
        .effects = EFFECT(KEEPS_DOWN) | EFFECT(PARTITIONS)};
    const struct deed *deed = fault_next(cluster, &removal, NULL);
    return deed && deed->began_ns > outage.from_ns ? deed->began_ns - outage.from_ns : 0;
}

static void find_leader_outages(const struct harm_view *view, struct harm_sign *sign)
{
    const struct cluster_state *cluster = view->cluster;
    const struct episode *episodes;
    for (uint32_t i = measures_episodes(view->measures, &episodes); i-- > 0;) {
        const struct episode *episode = &episodes[i];
        struct interval outage = {episode->begin_ns, min_u64(episode->end_ns, cluster->now_ns)};
        if (outage.to_ns - outage.from_ns <= NO_FAILOVER_MAX_NS)
            continue;
        uint64_t without_ns = stopwatch_ns(&episode->no_quorum, outage.to_ns);
        const struct fault_query so_far = {.during = timespan_until(outage.to_ns), .lasting = true};
        bool has_fault = episode->item || fault_find(cluster, so_far);
        /* At startup, do not count the time before a quorum had started: no fault caused it. */
        if (i == 0)
            without_ns -=
                has_fault ? min_u64(without_ns, quorum_start_ns(cluster->scenario)) : without_ns;
        /* If the quorum was missing only briefly, look for unusable voters instead. In a run
         * without a fault so far, allow up to STALL_MAX_NS, because a slow disk write may look like
         * a lost node. */
        if (without_ns <= (has_fault ? NO_FAILOVER_MAX_NS : STALL_MAX_NS))
            without_ns = quorum_impaired_ns(cluster, outage, episode->item);
        if (without_ns > NO_FAILOVER_MAX_NS)
            keep_longest_over_limit(sign, NO_QUORUM, 0, without_ns);
        else
            keep_longest_over_limit(sign, LEADER_STUCK, episode->lost,
                                    leader_stuck_ns(cluster, episode, outage));
    }
}

static void find_partition_outages(const struct harm_view *view, const struct family *family,
                                   struct harm_sign *sign)
{
    const struct partition_episodes *all = measures_state(view->measures, family);
    const struct partition_gap *gaps = all->gaps;
    for (size_t i = 0; i < all->gap_count; i++) {
        uint32_t flow = flow_id_encode((struct flow_id){gaps[i].partition, FLOW_PARTITION});
        uint64_t to_ns = min_u64(gaps[i].to_ns, view->cluster->now_ns);
        keep_longest_over_limit(sign, TOO_FEW_REPLICAS, flow,
                                stopwatch_ns(&gaps[i].too_few, to_ns));
        /* Skip stalls of the offsets topic: they are reported as waits of the consumers. */
        if (gaps[i].ended_with_fault && !all->of_offsets)
            keep_longest_over_limit(sign, FLOW_STUCK, flow, to_ns - gaps[i].from_ns);
    }
}

/* Finds long client waits that no leader outage explains, such as on a stalled state machine. */
static void find_client_stalls(const struct harm_view *view, struct harm_sign *sign)
{
    const struct service *service = measures_service(view->measures);
    for (size_t i = 0; i < service->wait_count; i++) {
        const struct service_wait *wait = &service->waits[i];
        struct interval during = {wait->from_ns, wait->to_ns};
        if (wait_length_ns(wait) > STALL_MAX_NS &&
            ended_fault_overlap_ns(view->cluster, during, 0) >
                STALL_MAX_NS + wait_explained_ns(view, wait))
            keep_longest_over_limit(sign, FLOW_STUCK, flow_id_encode(wait->flow),
                                    wait_length_ns(wait));
    }
}

static struct harm_sign detect_outage_without_failover(const struct harm_view *view)
{
    struct harm_sign sign = {0};
    find_leader_outages(view, &sign);
    if (view->cluster->brokers)
        find_partition_outages(view, &family_partitions, &sign);
    if (view->cluster->scenario->consumer_count)
        find_partition_outages(view, &family_consume, &sign);
    if (view->cluster->scenario->client_count)
        find_client_stalls(view, &sign);
    return sign;
}

static void describe_outage_without_failover(const struct harm_view *view,
                                             const struct harm_sign *sign, struct text *text)
{
    enum reason reason = sign->subject % REASONS;
    uint32_t who = sign->subject / REASONS;
    text_add(text, "the cluster did not survive the fault: ");
    if (reason == NO_QUORUM) {
        text_add(text, "it had no working quorum");
    } else if (reason == LEADER_STUCK) {
        text_add(text, "%s stayed %s although it was stuck", node_name(view->cluster, who),
                 harm_leader_noun(view));
    } else if (reason == TOO_FEW_REPLICAS &&
               is_offsets_partition(view->cluster->scenario, flow_id_decode(who).number)) {
        text_add(text, "part of the offsets topic had too few replicas, so any group stored there "
                       "could not commit");
    } else {
        flow_text(view->cluster->scenario, flow_id_decode(who), text);
        text_add(text, reason == FLOW_STUCK ? " was stalled, without a failover,"
                                            : " had too few replicas to accept writes");
    }
    text_add(text, " for %s", short_span(sign->length_ns).text);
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
    .admitted_by = {.word = "liveness=absent",
                    .zero = "command.acked produce.acked",
                    .low = "availability",
                    .high = OUTAGE_TIMES " " CLIENT_WAITS
                                         " partition.under_min_isr_ms partition.offline_ms"},
    .find = detect_outage_without_failover,
    .text = describe_outage_without_failover,
};
