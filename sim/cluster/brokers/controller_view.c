#include "sim/cluster/brokers/controller_view.h"

#include <string.h>

void view_reset(struct controller_view *view, const struct metadata *applied,
                const struct elector_options *options, enum elector_liveness liveness, uint32_t id)
{
    const struct metadata_layout *layout = applied->layout;
    deallocate(view->brokers);
    deallocate(view->partitions);
    *view = (struct controller_view){
        .applied = applied,
        .options = options,
        .liveness = liveness,
        .id = id,
        .intended = view->intended,
        .brokers = allocate(layout->broker_count + 1, sizeof *view->brokers),
        .partitions = allocate(layout->partition_count, sizeof *view->partitions),
        .wake_ns = UINT64_MAX,
        .round = view->round + 1};
    metadata_open(&view->intended, layout);
}

void view_close(struct controller_view *view)
{
    metadata_close(&view->intended);
    deallocate(view->brokers);
    deallocate(view->partitions);
}

/* ---- sessions ---- */

struct view_session view_session_of(const struct controller_view *view, uint32_t broker)
{
    uint64_t incarnation = view->intended.brokers[broker].incarnation;
    struct view_session session = view->brokers[broker].sessions[incarnation % VIEW_INCARNATIONS];
    return session.incarnation == incarnation ? session : (struct view_session){0};
}

static uint64_t elapsed_ns(const struct controller_view *view, uint64_t at_ns)
{
    return view->now_ns - min_u64(at_ns, view->now_ns);
}

uint64_t view_longest_silence_ns(const struct controller_view *view, uint32_t broker)
{
    /* The longest time is measured by an elector that starts sessions at its election, and ignores
     * heartbeats that arrive out of order or before it is active. */
    return elapsed_ns(view, max_u64(view_session_of(view, broker).renewed_ns, view->elected_ns));
}

/* Returns the shortest time without a heartbeat that a correct elector could measure for the
 * broker. Such an elector counts every heartbeat, starts sessions as late as allowed, and restarts
 * a session when the broker is unfenced. */
uint64_t view_shortest_silence_ns(const struct controller_view *view, uint32_t broker)
{
    uint64_t start_ns = max_u64(view->sessions_ns, view->brokers[broker].unfenced_ns);
    return elapsed_ns(view, max_u64(view_session_of(view, broker).heard_ns, start_ns));
}

bool view_is_stream_silent(const struct controller_view *view, uint32_t broker)
{
    return view->liveness == ELECTOR_BY_STREAM && view->options->heartbeat_ns &&
           broker != view->id && view_shortest_silence_ns(view, broker) > view->options->timeout_ns;
}

/* Without sessions, an elector knows that its own node is alive, and so is a broker with a recent
 * heartbeat. Heartbeats reach every node, so a new controller need not restart the timeout. */
static bool is_known_alive(const struct controller_view *view, uint32_t broker)
{
    uint64_t renewed_ns = view_session_of(view, broker).renewed_ns;
    return broker == view->id ||
           (renewed_ns && elapsed_ns(view, renewed_ns) + NS_PER_MS < view->options->timeout_ns);
}

/* Returns true if the broker's session has timed out, it has asked to shut down, or it has
 * restarted. The timeout has 1 ms of slack, because an elector may round times to milliseconds. */
static bool has_reason_to_fence(const struct controller_view *view, uint32_t broker)
{
    if (!view_has_sessions(view))
        return !is_known_alive(view, broker);
    return view_longest_silence_ns(view, broker) + NS_PER_MS >= view->options->timeout_ns ||
           view_session_of(view, broker).has_stopped ||
           view->brokers[broker].newest > view->intended.brokers[broker].incarnation;
}

/* Returns true if the registered broker's heartbeats are recent, show that it has applied its own
 * registration, and do not now ask for a shutdown. */
static bool has_reason_to_unfence(const struct controller_view *view, uint32_t broker)
{
    const struct metadata_broker *registered = &view->applied->brokers[broker];
    struct view_session session = view_session_of(view, broker);
    return registered->epoch && registered->incarnation == session.incarnation &&
           session.applied >= registered->epoch && !session.stops &&
           elapsed_ns(view, session.heard_ns) <= view->options->timeout_ns;
}

/* Returns true if the elector may fence the broker: it has a reason now, or had one recently. */
bool view_allows_fencing(const struct controller_view *view, uint32_t broker)
{
    return view_is_permit_valid(view, view->brokers[broker].fence) ||
           has_reason_to_fence(view, broker);
}

/* Returns true if the elector may unfence the broker: it has a reason now, or had one recently. */
bool view_allows_unfencing(const struct controller_view *view, uint32_t broker)
{
    return view_is_permit_valid(view, view->brokers[broker].unfence) ||
           has_reason_to_unfence(view, broker);
}

/* Returns a permit, which makes the safety rules accept a command for view_grace_ns from now. Only
 * time in which the elector is free to act (view->idle_ns) counts toward the permit's expiry. */
static struct view_permit new_permit(const struct controller_view *view)
{
    return (struct view_permit){view->idle_ns + view_grace_ns(view) + 1};
}

/* Renews the permit to fence or unfence each broker for which the elector now has a reason. A
 * permit makes the safety rules accept that command for a while after the reason has gone. */
static void renew_fencing_permits(struct controller_view *view)
{
    for (uint32_t id = 1; view->active && id <= view->applied->layout->broker_count; id++) {
        struct view_broker *broker = &view->brokers[id];
        if (has_reason_to_fence(view, id))
            broker->fence = new_permit(view);
        if (has_reason_to_unfence(view, id))
            broker->unfence = new_permit(view);
    }
}

static void receive_heartbeat(struct controller_view *view, const struct elector_input *input)
{
    struct view_broker *broker = &view->brokers[input->broker];
    struct view_session *session = &broker->sessions[input->incarnation % VIEW_INCARNATIONS];
    broker->heartbeat = *input;
    broker->newest = max_u64(broker->newest, input->incarnation);
    if (input->incarnation < session->incarnation)
        return;
    if (input->incarnation > session->incarnation)
        *session = (struct view_session){.incarnation = input->incarnation};
    if (view->active && input->applied >= session->applied) /* else a reordered heartbeat */
        session->renewed_ns = view->now_ns;
    session->applied = max_u64(session->applied, input->applied);
    session->heard_ns = view->now_ns;
    session->stops = input->stops;
    session->has_stopped |= input->stops;
}

static void receive_stream(struct controller_view *view, const struct elector_input *input)
{
    struct view_session *session = &view->brokers[input->broker].sessions[0];
    session->heard_ns = view->now_ns;
    if (input->partition == ELECTOR_ALL) /* records may count for their partition only */
        session->renewed_ns = view->now_ns;
}

/* ---- partitions ---- */

uint16_t view_unfenced_replicas(const struct controller_view *view, uint32_t partition)
{
    const struct metadata_layout *layout = view->applied->layout;
    uint16_t set = 0;
    for (uint32_t i = 0; i < metadata_topic(layout, partition)->replication_factor; i++)
        set |= view_is_unfenced(view, metadata_replica(layout, partition, i)) ? metadata_at(i) : 0;
    return set;
}

/* Returns a mask of the replicas whose brokers are unfenced, and which the elector has had no
 * recent reason to fence. */
uint16_t view_healthy_replicas(const struct controller_view *view, uint32_t partition)
{
    const struct metadata_layout *layout = view->applied->layout;
    uint16_t set = view_unfenced_replicas(view, partition);
    for (uint32_t i = 0; i < layout->stride; i++)
        if (set & metadata_at(i) &&
            view_allows_fencing(view, metadata_replica(layout, partition, i)))
            set &= (uint16_t)~metadata_at(i);
    return set;
}

/* Adds an ISR change request to the front of the partition's list. An identical earlier request is
 * removed. Otherwise, if the list is full, the request with the oldest epoch is removed. */
static void receive_isr_request(struct controller_view *view, const struct elector_input *input)
{
    struct view_isr_request *requests = view->partitions[input->partition].requests;
    const struct view_isr_request request = {input->partition_epoch, (uint16_t)input->broker,
                                             input->isr};
    size_t replaced = 0;
    for (size_t i = 0; i < VIEW_ISR_REQUESTS; i++) {
        if (!requests[i].isr || memcmp(&requests[i], &request, sizeof request) == 0) {
            replaced = i;
            break;
        }
        if (requests[i].partition_epoch <= requests[replaced].partition_epoch)
            replaced = i;
    }
    memmove(&requests[1], &requests[0], replaced * sizeof *requests);
    requests[0] = request;
}

/* Gives the elector more time for the partition elections that operators have requested, by
 * renewing those permits that have not expired. Called when Raft has dropped the elector's
 * commands, because the elector then cannot work through its queue. */
static void renew_election_permits(struct controller_view *view)
{
    for (uint32_t i = 0; i < view->applied->layout->partition_count; i++) {
        struct view_partition *partition = &view->partitions[i];
        if (view_is_permit_valid(view, partition->preferred))
            partition->preferred = new_permit(view);
        if (view_is_permit_valid(view, partition->unclean))
            partition->unclean = new_permit(view);
    }
}

/* ---- calls and commands ---- */

/* Advances the clock, and counts the time in which the elector was free to act as idle time. A gap
 * between two calls counts for at most one heartbeat interval, because the node may have been
 * paused. */
static void advance_clock(struct controller_view *view, uint64_t now_ns)
{
    uint64_t end_ns =
        min_u64(min_u64(now_ns, view->wake_ns), view->now_ns + view->options->heartbeat_ns);
    if (view_is_idle(view) && end_ns > view->now_ns)
        view->idle_ns += end_ns - view->now_ns;
    view->now_ns = now_ns;
}

/* Updates the view from the metadata that the node has applied: activates a leader that has caught
 * up, resets view->intended if no command is in flight, and notes when brokers were unfenced. */
static void sync_with_applied_metadata(struct controller_view *view)
{
    if (view->leads && !view->active && view->applied->applied >= view->index) {
        view->active = true;
        view->sessions_ns = view->now_ns;
    }
    if (!view->in_flight && view->intended.digest != view->applied->digest)
        metadata_copy(&view->intended, view->applied);
    for (uint32_t id = 1; id <= view->applied->layout->broker_count; id++) {
        uint64_t *unfenced_ns = &view->brokers[id].unfenced_ns;
        *unfenced_ns =
            view->applied->brokers[id].fenced ? NS_MAX : min_u64(*unfenced_ns, view->now_ns);
    }
}

void view_receive(struct controller_view *view, const struct elector_input *input)
{
    advance_clock(view, input->now_ns);
    if (view->has_landed)
        view->in_flight = 0;
    view->has_landed = false;
    if (input->kind == ELECTOR_ROLE || input->kind == ELECTOR_DROPPED) {
        view->in_flight = 0;
        view->round++;
        view->was_dropped = input->kind == ELECTOR_DROPPED;
    }
    if (input->kind == ELECTOR_ROLE) {
        view->leads = input->leads;
        view->active = false;
        view->index = input->applied;
        view->elected_ns = view->now_ns;
        for (uint32_t id = 1; id <= view->applied->layout->broker_count; id++)
            view->brokers[id].fence = view->brokers[id].unfence = (struct view_permit){0};
    } else if (input->kind == ELECTOR_DROPPED) {
        /* Raft dropped a command. The elector may now restart its brokers' sessions, as it does
         * after its own election. */
        view->sessions_ns = view->now_ns + view_grace_ns(view);
        renew_election_permits(view);
    }
    sync_with_applied_metadata(view);
    renew_fencing_permits(view);
    if (input->kind == ELECTOR_HEARTBEAT) {
        receive_heartbeat(view, input);
        renew_fencing_permits(view);
    } else if (input->kind == ELECTOR_STREAM) {
        receive_stream(view, input);
    } else if (input->kind == ELECTOR_ALTER_ISR) {
        receive_isr_request(view, input);
    } else if (input->kind == ELECTOR_ELECT) {
        struct view_partition *partition = &view->partitions[input->partition];
        partition->preferred = input->prefers ? new_permit(view) : partition->preferred;
        partition->unclean = input->unclean ? new_permit(view) : partition->unclean;
    }
}

/* Applies the command to view->intended, the metadata that includes commands in flight. Returns how
 * many partitions it changed. */
static uint32_t apply_to_intended_metadata(struct controller_view *view,
                                           const struct metadata_command *command)
{
    return metadata_apply(&view->intended, command, view->intended.applied + 1, NULL, NULL);
}

void view_apply_write(struct controller_view *view, const struct metadata_command *command)
{
    apply_to_intended_metadata(view, command);
}

void view_apply_broker_state(struct controller_view *view, const struct metadata_command *command)
{
    /* Besides updating the broker, cancel the permits that would let the elector reverse the
     * command for an outdated reason. Fencing cancels the permit to unfence, unfencing cancels the
     * permit to fence, and registering cancels both. */
    if (command->kind == METADATA_CHANGE)
        return;
    struct view_broker *broker = &view->brokers[command->broker];
    if (command->kind != METADATA_FENCE)
        broker->fence = (struct view_permit){0};
    if (command->kind != METADATA_UNFENCE)
        broker->unfence = (struct view_permit){0};
    apply_to_intended_metadata(view,
                               &(struct metadata_command){.kind = command->kind,
                                                          .broker = command->broker,
                                                          .incarnation = command->incarnation});
}

/* Applies one partition change to view->intended, the metadata that includes commands in flight.
 * Returns false if the change has no effect. */
bool view_apply_change(struct controller_view *view, const struct metadata_change *change)
{
    struct metadata_change copy = *change;
    return apply_to_intended_metadata(view, &(struct metadata_command){.kind = METADATA_CHANGE,
                                                                       .change_count = 1,
                                                                       .changes = &copy}) > 0;
}
