#include "sim/observe/measure/partition_episode.h"

#include "sim/cluster/brokers/state.h"
#include "sim/observe/judge/health.h"
#include "sim/observe/measure/service.h"

/* ---- episodes ---- */

static struct partition_episode *last(struct partition_episodes *episodes, uint32_t partition)
{
    return &episodes->items[episodes->states[partition].episode];
}

static void init(struct partition_episodes *episodes, uint32_t partition,
                 enum partition_cause cause, uint64_t begin_ns)
{
    struct partition_state *state = &episodes->states[partition];
    episodes->items[state->episode] = (struct partition_episode){
        .begin_ns = begin_ns,
        .decided_ns = UINT64_MAX,
        .elected_ns = UINT64_MAX,
        .published_ns = UINT64_MAX,
        .stopped_ns = UINT64_MAX,
        .struck_ns = UINT64_MAX,
        .end_ns = UINT64_MAX,
        .produced_ns = UINT64_MAX,
        .acked_ns = UINT64_MAX,
        .partition = partition,
        .lost = state->leader,
        .cause = (uint8_t)cause,
        .outcome = PARTITION_OPEN,
    };
    state->open = true;
}

static void begin(struct partition_episodes *episodes, uint32_t partition,
                  enum partition_cause cause, uint64_t begin_ns)
{
    episodes->items =
        make_room(episodes->items, &episodes->room, episodes->count + 1, sizeof *episodes->items);
    episodes->states[partition].episode = episodes->count++;
    init(episodes, partition, cause, begin_ns);
}

static void reopen(struct partition_episodes *episodes, uint32_t partition)
{
    struct partition_episode *episode = last(episodes, partition);
    episode->outcome = PARTITION_OPEN;
    episode->end_ns = UINT64_MAX;
    episode->leader = 0;
    episodes->states[partition].open = true;
}

/* Returns the offset up to which the leader has answered produce requests, or 0 if that is unknown.
 */
static uint64_t answered_offset(const struct partition_episodes *episodes, uint32_t partition)
{
    const struct cluster_state *cluster = episodes->service ? episodes->service->cluster : NULL;
    uint32_t leader = episodes->states[partition].leader;
    const struct replica *replica = cluster && leader && cluster_knows(cluster, KNOWS_REPLICAS)
                                        ? broker_replica(cluster, leader, partition)
                                        : NULL;
    if (!replica)
        return 0;
    bool acks_all = episodes->health.acks_all[cluster->scenario->layout.topic_of[partition]];
    return acks_all ? replica->high_watermark : replica->end;
}

/* Returns true if the leader resumed a moment ago, and has answered none of the waiting producers.
 */
static bool is_unrecovered(const struct partition_episodes *episodes, uint32_t partition,
                           uint64_t resumed_ns, uint64_t now_ns)
{
    const struct flow_id records = {partition, FLOW_PARTITION};
    return episodes->service &&
           has_waited_through(episodes->service, records, resumed_ns, now_ns) &&
           answered_offset(episodes, partition) == episodes->states[partition].resumed_offset;
}

/* A fault takes the leader away. If it had not recovered, its last episode goes on. */
static void lose(struct partition_episodes *episodes, uint32_t partition,
                 enum partition_cause cause, uint64_t now_ns)
{
    const struct partition_episode *before = last(episodes, partition);
    if (before->outcome == PARTITION_RESUMED &&
        is_unrecovered(episodes, partition, before->end_ns, now_ns))
        reopen(episodes, partition);
    else
        begin(episodes, partition, cause, now_ns);
}

/* Returns true if the leader came back after the decision to replace it, and has served no write.
 */
static bool has_resumed_in_vain(struct partition_episodes *episodes,
                                const struct cluster_state *cluster, uint32_t partition)
{
    const struct partition_state *state = &episodes->states[partition];
    const struct partition_episode *episode = last(episodes, partition);
    if (episode->outcome != PARTITION_RESUMED || episode->elected_ns != UINT64_MAX ||
        state->agreed == state->leader)
        return false;
    uint64_t decided_ns = state->decided_ns == UINT64_MAX ? episode->decided_ns : state->decided_ns;
    bool acks_all = episodes->health.acks_all[cluster->scenario->layout.topic_of[partition]];
    return decided_ns <= episode->end_ns && state->awaits_ack && (acks_all || state->awaits_record);
}

/* What was decided while the leader led is being done now. If it is replaced, the episode counts
 * from the fault. It never begins before the previous one ended: a decision can stay uncommitted
 * while the leader is cut off or paused, and that time belongs to the earlier episode. */
static void begin_decided(struct partition_episodes *episodes, const struct cluster_state *cluster,
                          uint32_t partition)
{
    struct partition_state *state = &episodes->states[partition];
    if (has_resumed_in_vain(episodes, cluster, partition)) {
        reopen(episodes, partition);
        last(episodes, partition)->produced_ns = UINT64_MAX;
        return;
    }
    if (state->decided_ns == UINT64_MAX) {
        begin(episodes, partition, PARTITION_LOST_UNPLANNED, cluster->now_ns);
        return;
    }
    uint64_t earliest_ns = last(episodes, partition)->end_ns;
    uint64_t decided_ns = max_u64(state->decided_ns, earliest_ns);
    uint64_t fault_ns = max_u64(state->fault_ns, earliest_ns);
    begin(episodes, partition, (enum partition_cause)state->decided_cause,
          state->agreed == state->leader ? decided_ns : min_u64(fault_ns, decided_ns));
    last(episodes, partition)->decided_ns = decided_ns;
    last(episodes, partition)->elector = state->elector;
    last(episodes, partition)->silence = state->silence;
    state->decided_ns = UINT64_MAX;
}

static void stop(struct partition_episodes *episodes, uint32_t partition)
{
    struct partition_state *state = &episodes->states[partition];
    if (state->stopped)
        return;
    state->stopped = true;
    state->spurious_ns = UINT64_MAX;
    episodes->tally.now[COUNT_LEADERLESS]++;
}

static void go_on(struct partition_episodes *episodes, uint32_t partition)
{
    episodes->tally.now[COUNT_LEADERLESS] -= episodes->states[partition].stopped;
    episodes->states[partition].stopped = false;
}

static void end(struct partition_episodes *episodes, uint32_t partition, uint64_t now_ns,
                enum partition_outcome outcome)
{
    struct partition_state *state = &episodes->states[partition];
    struct partition_episode *episode = last(episodes, partition);
    go_on(episodes, partition);
    state->open = state->stuck = false;
    state->awaits_record = state->awaits_ack = true;
    state->resumed_offset = answered_offset(episodes, partition);
    episode->end_ns = now_ns;
    episode->leader = state->leader;
    episode->outcome = (uint8_t)outcome;
}

/* ---- gaps ---- */

static struct replica_group group_of(const struct partition_episodes *episodes, uint32_t partition)
{
    const struct partition_state *state = &episodes->states[partition];
    return (struct replica_group){partition,  state->leader,     state->replicas,
                                  state->isr, state->min_insync, state->elr};
}

/* A leader that was given up may not know it, but its followers turn to the next one. If it is
 * elected again, it works once it takes over in the new epoch. */
static bool is_leader_gone(struct partition_episodes *episodes, const struct cluster_state *cluster,
                           uint32_t partition)
{
    const struct partition_state *state = &episodes->states[partition];
    bool deposed =
        state->agreed != state->leader || (state->deposed && cluster->scenario->elector->epochs);
    return state->stopped ||
           (state->open && deposed && partition_cause_is_fault(last(episodes, partition)->cause));
}

/* Keeps an episode open for as long as the leader cannot acknowledge. An election that leaves the
 * partition with such a leader has not ended the outage. */
static void review_stuck(struct partition_episodes *episodes, uint32_t partition, bool failed,
                         uint64_t now_ns)
{
    struct partition_state *state = &episodes->states[partition];
    struct partition_episode *episode = last(episodes, partition);
    if (!failed && state->stuck && state->agreed == state->leader)
        end(episodes, partition, now_ns,
            episode->lost == state->leader ? PARTITION_RESUMED : PARTITION_ELECTED);
    if (!failed || state->open)
        return;
    if (partition_open_gap(episodes, partition))
        reopen(episodes, partition);
    else
        lose(episodes, partition, PARTITION_LOST_STUCK, now_ns);
    state->stuck = true;
}

/* The leader is lost to a fault that began at `fault_ns`. If that fault had made it stuck, the open
 * episode is an ordinary failover after all. */
static void name_cause(struct partition_episodes *episodes, uint32_t partition,
                       enum partition_cause cause, uint64_t fault_ns)
{
    struct partition_episode *episode = last(episodes, partition);
    episode->struck_ns = min_u64(episode->struck_ns, fault_ns);
    if (episode->cause == PARTITION_LOST_STUCK && fault_ns <= episode->begin_ns)
        episode->cause = (uint8_t)cause;
}

/* Ends the partition's gap, begins one, or both. `by_fault`: a fault began or ended, and no
 * leader, ISR or process is new. */
static void review(struct partition_episodes *episodes, const struct cluster_state *cluster,
                   uint32_t partition, bool by_fault)
{
    struct partition_state *state = &episodes->states[partition];
    if (!state->leader)
        return;
    const struct replica_group group = group_of(episodes, partition);
    bool is_gone = is_leader_gone(episodes, cluster, partition);
    enum leader_state leader =
        is_gone ? LEADER_FAILED : leader_state(&episodes->health, cluster, &group);
    review_stuck(episodes, partition, leader == LEADER_FAILED, cluster->now_ns);
    struct partition_gap next = {.from_ns = cluster->now_ns,
                                 .to_ns = NS_MAX,
                                 .since_ns = cluster->now_ns,
                                 .alone_ns = NS_MAX,
                                 .partition = partition,
                                 .waits = leader == LEADER_WAITS};
    struct partition_gap *latest = state->last_gap ? &episodes->gaps[state->last_gap - 1] : NULL;
    if (latest && !state->gap && !latest->waits && leader == LEADER_FAILED &&
        last(episodes, partition)->begin_ns < latest->to_ns && /* its episode has reopened */
        is_unrecovered(episodes, partition, latest->to_ns, cluster->now_ns)) {
        latest->to_ns = NS_MAX;
        latest->ended_with_fault = false;
        state->gap = state->last_gap;
    }
    struct partition_gap *gap = state->gap ? latest : NULL;
    if (gap && (leader == LEADER_WORKS || gap->waits != next.waits)) {
        gap->to_ns = cluster->now_ns;
        gap->continued = leader != LEADER_WORKS;
        gap->ended_with_fault = by_fault && !gap->continued;
        next.since_ns = gap->since_ns;
        next.too_few = gap->too_few;
        state->gap = 0;
        gap = NULL;
    }
    if (leader == LEADER_WORKS)
        return;
    if (!gap) {
        episodes->gaps = make_room(episodes->gaps, &episodes->gap_room, episodes->gap_count + 1,
                                   sizeof *episodes->gaps);
        gap = &episodes->gaps[episodes->gap_count++];
        *gap = next;
        state->gap = state->last_gap = (uint32_t)episodes->gap_count;
    }
    /* Kafka never replaces a leader whose disk hangs, however many replicas are in sync. */
    bool is_hung = !is_gone && raft_set_has(&episodes->health.hung, state->leader);
    bool is_alone = leader == LEADER_FAILED && !is_gone && !is_hung;
    gap->alone_ns = is_alone ? min_u64(gap->alone_ns, cluster->now_ns) : NS_MAX;
    stopwatch_set(&gap->too_few,
                  (state->offline && state->stopped) ||
                      (!is_hung && !partition_can_fail_over(&episodes->health, cluster, &group)),
                  cluster->now_ns);
    struct partition_episode *episode = last(episodes, partition);
    if (!state->open || leader != LEADER_FAILED || episode->stopped_ns != UINT64_MAX)
        return;
    episode->stopped_ns = max_u64(episode->begin_ns, gap->since_ns);
    must(episode->stopped_ns <= cluster->now_ns);
    bool acks_all = episodes->health.acks_all[cluster->scenario->layout.topic_of[partition]];
    episode->written_ns =
        min_u64(max_u64(state->acked_ns, acks_all ? 0 : state->stored_ns), episode->stopped_ns);
}

/* ---- what happens ---- */

/* A decision about a leader that serves. */
static enum partition_cause cause_of_decision(const struct cluster_state *cluster, uint32_t leader,
                                              const struct record *decided)
{
    bool reached = linked_both_ways(cluster, leader, decided->node);
    switch ((enum metadata_reason)decided->detail) {
    case METADATA_PREFERRED:
        return PARTITION_LOST_PREFERRED;
    case METADATA_REASSIGNED:
    case METADATA_MANUAL:
    case METADATA_FORCED:
        return PARTITION_LOST_MANUAL;
    case METADATA_SHUTDOWN:
        return PARTITION_LOST_STOP;
    case METADATA_UNCLEAN:
        return reached ? PARTITION_LOST_UNCLEAN : PARTITION_LOST_ISOLATE;
    case METADATA_FENCED:
        return reached ? PARTITION_LOST_SESSION : PARTITION_LOST_ISOLATE;
    case METADATA_INITIAL:
        return PARTITION_LOST_START;
    case METADATA_NO_LEADER:
    case METADATA_NO_RECORD:
    case METADATA_TIMEOUT:
    case METADATA_STREAM:
    case METADATA_UNFENCED:
    case METADATA_REGISTERED:
    case METADATA_ISR_SHRINK:
    case METADATA_ISR_EXPAND:
    case METADATA_ISR_KEPT:
    case METADATA_REASON_COUNT:
        break;
    }
    return reached ? PARTITION_LOST_SPURIOUS : PARTITION_LOST_ISOLATE;
}

/* The leader serves and can be reached, and nobody asked for another. */
static bool is_spurious(enum partition_cause cause)
{
    return cause == PARTITION_LOST_SPURIOUS || cause == PARTITION_LOST_SESSION ||
           cause == PARTITION_LOST_UNCLEAN;
}

static bool is_handover(enum partition_cause cause)
{
    return !partition_cause_is_fault(cause) && !is_spurious(cause);
}

static void count_spurious(struct partition_episodes *episodes, struct partition_state *state,
                           uint64_t now_ns)
{
    struct spurious *spurious = &episodes->spurious;
    episodes->tally.now[COUNT_SPURIOUS]++;
    spurious->count++;
    if (state->spurious_ns != UINT64_MAX) {
        spurious->gaps++;
        spurious->gaps_ns += now_ns - state->spurious_ns;
    }
    state->spurious_ns = now_ns;
}

/* An elector decides on all partitions of a broker at once, so they share one answer. */
static const struct broker_silence *silence_of(struct partition_episodes *episodes,
                                               const struct cluster_state *cluster, uint32_t broker,
                                               uint32_t elector)
{
    struct last_timeout *timeout = &episodes->last_timeout;
    if (timeout->at_ns != cluster->now_ns || timeout->broker != broker ||
        timeout->elector != elector)
        *timeout = (struct last_timeout){
            cluster->now_ns, broker, elector,
            cause_of_broker_silence(&episodes->health, cluster, broker, elector)};
    return &timeout->silence;
}

static void decided(struct partition_episodes *episodes, const struct cluster_state *cluster,
                    const struct record *record)
{
    uint32_t partition = (uint32_t)record->index;
    struct partition_state *state = &episodes->states[partition];
    if (state->ignored)
        return;
    episodes->tally.now[COUNT_ELECTIONS]++;
    episodes->tally.now[COUNT_UNCLEAN] += metadata_reason_unclean(record->detail);
    if (state->stopped) {
        struct partition_episode *episode = last(episodes, partition);
        /* A stopped leader that has not left its partition is paused. */
        if (state->stuck && state->led &&
            !is_handover(cause_of_decision(cluster, state->leader, record)))
            name_cause(episodes, partition, PARTITION_LOST_PAUSE,
                       cluster->nodes[state->leader]->held_since_ns);
        if (episode->decided_ns == UINT64_MAX) {
            episode->decided_ns = cluster->now_ns;
            episode->elector = (uint16_t)record->node;
            if (episode->cause != PARTITION_LOST_CRASH && episode->lost)
                episode->silence =
                    silence_of(episodes, cluster, episode->lost, record->node)->longest;
        }
        return;
    }
    enum partition_cause cause = cause_of_decision(cluster, state->leader, record);
    struct broker_silence silence = {.since_ns = cluster->now_ns};
    if (partition_cause_is_fault(cause) || cause == PARTITION_LOST_UNCLEAN)
        silence = *silence_of(episodes, cluster, state->leader, record->node);
    uint64_t fault_ns = partition_cause_is_fault(cause) ? silence.since_ns : cluster->now_ns;
    if (partition_cause_is_fault(cause) && silence.cut)
        cause = PARTITION_LOST_ISOLATE;
    if (is_spurious(cause))
        count_spurious(episodes, state, cluster->now_ns);
    if (state->stuck && partition_cause_is_fault(cause))
        name_cause(episodes, partition, cause, fault_ns);
    if (state->open && !state->stuck)
        return;
    state->decided_ns = cluster->now_ns;
    state->elector = (uint16_t)record->node;
    state->fault_ns = fault_ns;
    state->silence = silence.longest;
    state->decided_cause = (uint8_t)cause;
}

/* A leader that serves and is elected again goes on, in another leader epoch if there are any. */
static bool is_kept(const struct partition_state *state, uint32_t agreed)
{
    return !state->stopped && state->leader == agreed;
}

/* A partition enters a state, or leaves it. `total_ns` is the time of all in it, but for the
 * present instant once for each that is in it still: it wraps around until that is added. */
static void turn(bool *is, bool now, uint64_t *count, uint64_t *total_ns, uint64_t now_ns)
{
    if (*is == now)
        return;
    *is = now;
    *count += now ? 1 : UINT64_MAX;
    *total_ns += now ? -now_ns : now_ns;
}

static void metadata_changed(struct partition_episodes *episodes,
                             const struct cluster_state *cluster, const struct record *record)
{
    uint32_t partition = (uint32_t)record->index;
    const struct brokers *brokers = brokers_of(cluster);
    const struct metadata_partition *is =
        &brokers->items[record->node].metadata.partitions[partition];
    uint32_t count = metadata_count(is->isr), factor = metadata_factor(is);
    uint32_t least = metadata_min_insync(brokers->layout, partition, factor);
    struct partition_state *state = &episodes->states[partition];
    uint64_t *now = episodes->tally.now;
    state->replicas = is->replicas;
    state->isr = is->isr;
    state->elr = is->elr;
    state->min_insync = (uint16_t)least;
    now[COUNT_ISR_SHRINKS] += record->detail == METADATA_ISR_SHRINK;
    now[COUNT_ISR_EXPANDS] += record->detail == METADATA_ISR_EXPAND;
    if (!state->under_replicated)
        state->shrunk_ns = cluster->now_ns;
    turn(&state->under_replicated, count < factor, &episodes->under_replicated,
         &now[COUNT_UNDER_REPLICATED_NS], cluster->now_ns);
    turn(&state->under_min_isr, count < least, &episodes->under_min_isr,
         &now[COUNT_UNDER_MIN_ISR_NS], cluster->now_ns);
    turn(&state->offline, record->peer == 0, &episodes->offline, &now[COUNT_OFFLINE_NS],
         cluster->now_ns);
}

static void changed(struct partition_episodes *episodes, const struct cluster_state *cluster,
                    const struct record *record)
{
    uint32_t partition = (uint32_t)record->index;
    struct partition_state *state = &episodes->states[partition];
    metadata_changed(episodes, cluster, record);
    if (record->term == state->agreed_epoch && record->peer == state->agreed)
        return;
    state->agreed_epoch = (uint32_t)record->term;
    state->agreed = (uint16_t)record->peer;
    state->deposed |= state->agreed != state->leader;
    if (!state->open)
        begin_decided(episodes, cluster, partition);
    struct partition_episode *episode = last(episodes, partition);
    if (episode->decided_ns == UINT64_MAX && state->decided_ns != UINT64_MAX) {
        episode->decided_ns = state->decided_ns;
        episode->elector = state->elector;
        episode->silence = state->silence;
    }
    state->decided_ns = UINT64_MAX;
    if (!record->peer)
        return;
    bool first = episode->elected_ns == UINT64_MAX;
    if (first)
        episode->elected_ns = cluster->now_ns;
    if (is_kept(state, record->peer)) {
        state->epoch = state->agreed_epoch;
        /* A leader that had failed or was deposed has had an outage. It ends when that leader
         * takes over in the new epoch or, without epochs, as soon as it works. */
        if (episode->stopped_ns == UINT64_MAX)
            end(episodes, partition, cluster->now_ns, PARTITION_KEPT);
        else if (!cluster->scenario->elector->epochs)
            state->stuck = true;
    }
    if (first && cluster_knows(cluster, KNOWS_REPLICAS))
        partition_publish(episodes, cluster, state->episode);
}

/* A broker that takes over in an epoch that is past is not the leader. */
static void led(struct partition_episodes *episodes, const struct cluster_state *cluster,
                const struct record *record)
{
    uint32_t partition = (uint32_t)record->index;
    struct partition_state *state = &episodes->states[partition];
    if (state->leader && record->term < state->epoch)
        return;
    bool same = state->leader == record->node;
    episodes->tally.now[COUNT_LEADER_CHANGES] += state->leader && !same;
    state->leader = (uint16_t)record->node;
    state->epoch = (uint32_t)record->term;
    state->led = episodes->any_led = true;
    state->deposed = state->agreed != state->leader && state->agreed_epoch > state->epoch;
    if (!state->open)
        return;
    last(episodes, partition)->brokers_unseen = !cluster_knows(cluster, KNOWS_REPLICAS);
    bool resumed = same && last(episodes, partition)->elected_ns == UINT64_MAX;
    end(episodes, partition, cluster->now_ns, resumed ? PARTITION_RESUMED : PARTITION_ELECTED);
}

static void left(struct partition_episodes *episodes, const struct cluster_state *cluster,
                 const struct record *record)
{
    uint32_t partition = (uint32_t)record->index;
    struct partition_state *state = &episodes->states[partition];
    if (!state->led || state->leader != record->node)
        return;
    state->led = false;
    if (!state->open && !cluster->nodes[record->node]->running)
        lose(episodes, partition, PARTITION_LOST_CRASH, cluster->now_ns);
    else if (!state->open)
        begin_decided(episodes, cluster, partition);
    else if (!cluster->nodes[record->node]->running)
        name_cause(episodes, partition, PARTITION_LOST_CRASH, cluster->now_ns);
    stop(episodes, partition);
}

static void paused(struct partition_episodes *episodes, const struct cluster_state *cluster,
                   uint32_t node)
{
    for (uint32_t partition = 0; partition < episodes->partition_count; partition++) {
        struct partition_state *state = &episodes->states[partition];
        if (state->leader != node || !state->led || state->stopped)
            continue;
        if (!state->open)
            lose(episodes, partition, PARTITION_LOST_PAUSE, cluster->now_ns);
        stop(episodes, partition);
    }
}

/* It leads on until it hears that another was agreed on. */
static void resumed(struct partition_episodes *episodes, const struct cluster_state *cluster,
                    uint32_t node)
{
    for (uint32_t partition = 0; partition < episodes->partition_count; partition++) {
        struct partition_state *state = &episodes->states[partition];
        if (state->leader != node || !state->led || !state->stopped)
            continue;
        if (state->agreed == node)
            end(episodes, partition, cluster->now_ns, PARTITION_RESUMED);
        else
            go_on(episodes, partition);
    }
}

static void appended(struct partition_episodes *episodes, const struct cluster_state *cluster,
                     const struct record *record)
{
    uint32_t partition = (uint32_t)record->index;
    struct partition_state *state = &episodes->states[partition];
    state->stored_ns = cluster->now_ns;
    if (!state->awaits_record || state->open || state->leader != record->node)
        return;
    state->awaits_record = false;
    struct partition_episode *episode = last(episodes, partition);
    episode->produced_ns = min_u64(episode->produced_ns, cluster->now_ns);
}

/* Returns the LATE_ACK_* bit of an acknowledgement that arrives during a gap. Returns 0 for a reply
 * that was only still in flight when the gap began. */
static uint8_t late_ack_bit(const struct partition_state *state, const struct partition_gap *gap,
                            const struct cluster_state *cluster, const struct record *ack)
{
    if (!ack->node || (ack->node == state->leader && !state->led))
        return 0;
    if (ack->node != state->leader || state->deposed)
        return LATE_ACK_DEPOSED;
    const struct produced *produced = produced_at(cluster->brokers, ack->value);
    if (state->under_min_isr && produced->acks != ACKS_LEADER)
        return LATE_ACK_SMALL_ISR;
    return !gap->waits && produced->first_ns > gap->from_ns ? LATE_ACK_CUT_OFF : 0;
}

static void acked(struct partition_episodes *episodes, const struct cluster_state *cluster,
                  const struct record *record)
{
    struct partition_state *state = &episodes->states[record->index];
    state->acked_ns = record->at_ns;
    if (state->gap) {
        struct partition_gap *gap = &episodes->gaps[state->gap - 1];
        gap->late_acks |= late_ack_bit(state, gap, cluster, record);
    }
    if (!state->awaits_ack || state->open)
        return;
    state->awaits_ack = false;
    struct partition_episode *episode = last(episodes, (uint32_t)record->index);
    episode->acked_ns = min_u64(episode->acked_ns, record->at_ns);
}

/* Something happened to nodes, links or disks. */
static void cluster_changed(struct partition_episodes *episodes,
                            const struct cluster_state *cluster, const struct record *record)
{
    if (record->kind == RECORD_PAUSED && !broker_runs(cluster, record->node))
        paused(episodes, cluster, record->node);
    else if (record->kind == RECORD_RESUMED)
        resumed(episodes, cluster, record->node);
    if (!partition_health_observe(&episodes->health, cluster, record) || !episodes->any_led)
        return;
    bool by_fault = record->kind != RECORD_STARTED && record->kind != RECORD_EFFECTIVE;
    if (record->kind == RECORD_LINKS || record->kind == RECORD_ACTION_BEGIN ||
        record->kind == RECORD_ACTION_END || episodes->health.any_cut) {
        for (uint32_t partition = 0; partition < episodes->partition_count; partition++)
            review(episodes, cluster, partition, by_fault);
        return;
    }
    const struct replica_list *held = &brokers_of(cluster)->items[record->node].held;
    for (size_t i = 0; i < held->count; i++)
        review(episodes, cluster, held->items[i]->partition, by_fault);
}

static void leader_changed(struct partition_episodes *episodes, const struct cluster_state *cluster,
                           const struct record *record)
{
    if (episodes->states[record->index].ignored)
        return;
    if (record->kind == RECORD_PARTITION_CHANGED)
        changed(episodes, cluster, record);
    else if (record->kind == RECORD_PARTITION_LED)
        led(episodes, cluster, record);
    else
        left(episodes, cluster, record);
    review(episodes, cluster, (uint32_t)record->index, false);
}

void partition_episodes_observe(void *state, const struct cluster_state *cluster,
                                const struct record *record)
{
    struct partition_episodes *episodes = state;
    uint64_t *now = episodes->tally.now;
    switch (record->kind) {
    case RECORD_APPLIED:
        break;
    case RECORD_APPENDED:
        appended(episodes, cluster, record);
        break;
    case RECORD_ACKED:
        acked(episodes, cluster, record);
        break;
    case RECORD_PARTITION_DECIDED:
        decided(episodes, cluster, record);
        break;
    case RECORD_PARTITION_CHANGED:
    case RECORD_PARTITION_LED:
    case RECORD_PARTITION_LEFT:
        leader_changed(episodes, cluster, record);
        break;
    case RECORD_METADATA_PROPOSED:
        now[COUNT_PROPOSALS]++;
        break;
    case RECORD_BROKER_FENCED:
        now[COUNT_FENCED]++;
        break;
    case RECORD_ELECTOR_NOTE:
        now[COUNT_REFUSED] +=
            record->detail == ELECTOR_NOTE_REFUSED || record->detail == ELECTOR_NOTE_NOT_PROPOSED;
        break;
    default:
        cluster_changed(episodes, cluster, record);
    }
    if (episodes->queue_count > 0)
        partition_publish_review(episodes, cluster);
}

void partition_episodes_mark(void *state, const struct cluster_state *cluster, uint32_t mark)
{
    struct partition_episodes *episodes = state;
    uint64_t *now = episodes->tally.now;
    uint64_t replicated_ns = episodes->under_replicated * cluster->now_ns;
    uint64_t min_isr_ns = episodes->under_min_isr * cluster->now_ns;
    uint64_t offline_ns = episodes->offline * cluster->now_ns;
    now[COUNT_UNDER_REPLICATED_NS] += replicated_ns;
    now[COUNT_UNDER_MIN_ISR_NS] += min_isr_ns;
    now[COUNT_OFFLINE_NS] += offline_ns;
    tally_mark(&episodes->tally, mark);
    now[COUNT_UNDER_REPLICATED_NS] -= replicated_ns;
    now[COUNT_UNDER_MIN_ISR_NS] -= min_isr_ns;
    now[COUNT_OFFLINE_NS] -= offline_ns;
}

/* Every partition is in its first episode: it has no leader yet. */
void partition_episodes_open(void *state, const struct cluster_state *cluster)
{
    struct partition_episodes *episodes = state;
    uint32_t partitions = cluster->scenario->layout.partition_count;
    tally_open(&episodes->tally, PARTITION_COUNTS);
    episodes->states =
        make_room(episodes->states, &episodes->state_room, partitions, sizeof *episodes->states);
    episodes->items =
        make_room(episodes->items, &episodes->room, partitions, sizeof *episodes->items);
    episodes->partition_count = partitions;
    episodes->count = 0;
    episodes->queue_first = episodes->queue_count = 0;
    episodes->witness = RAFT_NONE;
    episodes->spurious = (struct spurious){0};
    episodes->gap_count = 0;
    episodes->last_timeout = (struct last_timeout){0};
    episodes->any_led = false;
    partition_health_open(&episodes->health, cluster);
    episodes->under_replicated = episodes->under_min_isr = episodes->offline = 0;
    const struct partition_state fresh = {
        .decided_ns = UINT64_MAX, .spurious_ns = UINT64_MAX, .stopped = true};
    for (uint32_t partition = 0; partition < partitions; partition++) {
        struct partition_state *own = &episodes->states[partition];
        *own = fresh;
        own->ignored = is_offsets_partition(cluster->scenario, partition) != episodes->of_offsets;
        if (own->ignored)
            continue;
        own->episode = episodes->count++;
        init(episodes, partition, PARTITION_LOST_START, 0);
    }
    episodes->tally.now[COUNT_LEADERLESS] = episodes->count;
}

void partition_episodes_close(void *state)
{
    struct partition_episodes *episodes = state;
    tally_close(&episodes->tally);
    deallocate(episodes->states);
    deallocate(episodes->items);
    deallocate(episodes->queue);
    deallocate(episodes->gaps);
    partition_health_close(&episodes->health);
    *episodes = (struct partition_episodes){0};
}
