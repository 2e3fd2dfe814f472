#include "sim/live/servers/kafka_partitions.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/logs/kafka_line.h"
#include "sim/scenario/groups.h"

/* A position in the metadata log. */
struct position {
    uint64_t epoch, offset;
};

/* A metadata change that the controller logged. `record` is a BROKER_FENCED, BROKER_UNFENCED or
 * PARTITION_CHANGED trace event, with only the fields that the controller set. */
struct kafka_change {
    struct record record;
    /* The controller writes changes in batches, one per operation, such as fencing a broker. This
     * is the end of this change's batch in the metadata log. */
    struct position written;
    bool sets_leader, sets_isr, unclean;
};

struct leadership {
    uint64_t epoch;
    bool leads;
};

struct kafka_partition {
    struct record agreed;                     /* its last committed PARTITION_CHANGED event */
    struct leadership led[LAB_HOSTS_MAX + 1]; /* each broker's own view of whether it leads */
};

/* Maps a controller operation, such as "handleBrokerFenced", to the reason that raftsim reports for
 * its partition changes. `name` is a prefix of the logged name of the operation or of one of its
 * steps. */
struct kafka_cause {
    const char *name;
    enum metadata_reason reason;
};

static const struct kafka_cause causes[] = {
    {"createTopics", METADATA_INITIAL},
    {"handleBrokerFenced", METADATA_FENCED},
    {"handleBrokerUnfenced", METADATA_UNFENCED},
    {"enterControlledShutdown", METADATA_SHUTDOWN},
    {"registerBroker", METADATA_REGISTERED},
    {"maybeBalancePartitionLeaders", METADATA_PREFERRED}, /* the name in Kafka 3.9 */
    {"electPreferred", METADATA_PREFERRED},
    {"maybeElectUncleanLeaders", METADATA_UNCLEAN}, /* the name in Kafka 3.9 */
    {"electUnclean", METADATA_UNCLEAN},
};

static const struct kafka_cause *find_cause_by_prefix(const char *text)
{
    for (size_t i = 0; i < countof(causes); i++)
        if (starts_with(text, causes[i].name))
            return &causes[i];
    return NULL;
}

static void add_change(struct kafka_changes *changes, const struct kafka_change *change)
{
    changes->items =
        make_room(changes->items, &changes->room, changes->count + 1, sizeof *changes->items);
    changes->items[changes->count++] = *change;
}

/* ---- values ---- */

/* Parses a Kafka partition name such as "t1-0" at the start of `text` into the scenario's partition
 * number. */
static bool parse_partition_name(const struct deployment *deployment, const char *text,
                                 uint64_t *partition)
{
    const struct scenario *scenario = deployment->scenario;
    const struct metadata_topic *topic = NULL;
    uint64_t number, within;
    if (text && starts_with(text, OFFSETS_TOPIC "-"))
        topic = scenario->offsets;
    else if (text && *text == 't' && kafka_number_after(text, "t", &number) &&
             number < scenario->layout.topic_count)
        topic = &scenario->layout.topics[number];
    if (!topic || !kafka_number_after(text, "-", &within) || within >= topic->count)
        return false;
    *partition = topic->first + within;
    return true;
}

static uint32_t node_of_broker(const struct deployment *deployment, int32_t broker)
{
    return broker > 0 && (uint32_t)broker <= deployment->scenario->node_count ? (uint32_t)broker
                                                                              : RAFT_NONE;
}

static uint64_t broker_bitmask(const struct deployment *deployment,
                               const struct kafka_brokers *brokers)
{
    uint64_t set = 0;
    for (int32_t i = 0; i < brokers->count; i++) {
        uint32_t node = node_of_broker(deployment, brokers->ids[i]);
        set |= node ? UINT64_C(1) << (node - 1) : 0;
    }
    return set;
}

/* ---- changes take effect ---- */

/* Emits the trace event for a committed metadata change: a broker's fencing or unfencing, or a
 * partition's new leader or ISR. Fields that a partition change omits keep their previous
 * values. */
static void emit_committed_metadata_change(struct kafka_partitions *partitions,
                                           const struct deployment *deployment, uint32_t id,
                                           const struct kafka_change *change)
{
    struct record record = change->record;
    record.node = id;
    if (record.kind == RECORD_PARTITION_CHANGED) {
        struct record *agreed = &partitions->items[record.index].agreed;
        if (!change->sets_leader) {
            record.peer = agreed->peer;
            record.term = max_u64(record.term, agreed->term);
        }
        if (!change->sets_isr)
            record.value = agreed->value;
        /* If the ISR changed for no known reason, the partition's leader requested it: label the
         * change as a shrink or an expansion. */
        if (record.detail == METADATA_ISR_KEPT && record.value != agreed->value)
            record.detail =
                agreed->value & ~record.value ? METADATA_ISR_SHRINK : METADATA_ISR_EXPAND;
        *agreed = record;
    }
    deployment->emit(deployment->context, record);
}

/* Applies the uncommitted changes up to log position `to`, and discards those of earlier epochs.
 * Controllers log every commit in order, so a change from an earlier epoch that is still
 * uncommitted must have been truncated. */
static void commit_up_to(struct kafka_partitions *partitions, const struct deployment *deployment,
                         uint32_t id, struct position to)
{
    struct kafka_changes *changes = &partitions->uncommitted;
    size_t kept = 0;
    for (size_t i = 0; i < changes->count; i++) {
        const struct kafka_change *change = &changes->items[i];
        if (change->written.epoch == to.epoch && change->written.offset <= to.offset)
            emit_committed_metadata_change(partitions, deployment, id, change);
        else if (change->written.epoch >= to.epoch)
            changes->items[kept++] = *change;
    }
    changes->count = kept;
}

/* ---- controllers ---- */

/* Adds a logged partition creation or change to the controller's current operation. */
static void read_partition_change(struct kafka_controller *controller,
                                  const struct deployment *deployment,
                                  const struct kafka_line *line)
{
    struct kafka_change change = {.record.kind = RECORD_PARTITION_CHANGED};
    if (!parse_partition_name(deployment, line->name, &change.record.index))
        return;
    change.sets_leader = line->leader != KAFKA_NOT_LOGGED;
    change.sets_isr = line->isr.count != KAFKA_NOT_LOGGED;
    change.record.peer = node_of_broker(deployment, line->leader);
    change.record.value = broker_bitmask(deployment, &line->isr);
    change.record.term = line->leader_epoch > 0 ? (uint64_t)line->leader_epoch : 0;
    change.unclean = line->unclean && change.record.peer;
    add_change(&controller->operation, &change);
}

/* Adds a logged fencing or unfencing of a broker to the controller's current operation. */
static void read_fencing(struct kafka_controller *controller, const struct deployment *deployment,
                         const struct kafka_line *line)
{
    bool fenced = line->event == KAFKA_FENCED;
    struct kafka_change change = {
        .record = {.kind = fenced ? RECORD_BROKER_FENCED : RECORD_BROKER_UNFENCED,
                   .peer = node_of_broker(deployment, line->broker)}};
    if (change.record.peer)
        add_change(&controller->operation, &change);
}

/* Handles the log line that ends a controller operation, such as fencing a broker. The metadata
 * changes of that operation now have an offset, so they move to `partitions->uncommitted` to wait
 * for its commit. Also emits the controller's leader decisions. `text` has the form "NAME(HASH)
 * will be completed when the log reaches offset N". */
static void queue_operation_changes(struct kafka_partitions *partitions,
                                    const struct deployment *deployment, uint32_t id,
                                    const char *text)
{
    struct kafka_controller *controller = &partitions->controllers[id];
    const struct kafka_cause *cause =
        controller->cause ? controller->cause : find_cause_by_prefix(text);
    struct position written = {.epoch = controller->epoch};
    size_t count = controller->operation.count;
    controller->operation.count = 0;
    controller->cause = NULL;
    if (count == 0 || !kafka_number_after(text, " reaches offset ", &written.offset))
        return;
    partitions->operations++;
    for (size_t i = 0; i < count; i++) {
        struct kafka_change *change = &controller->operation.items[i];
        change->written = written;
        if (change->record.kind == RECORD_PARTITION_CHANGED)
            change->record.detail = (uint8_t)(change->unclean ? METADATA_UNCLEAN
                                              : cause         ? cause->reason
                                                              : METADATA_ISR_KEPT);
        add_change(&partitions->uncommitted, change);
        if (!change->sets_leader || (!cause && !change->unclean))
            continue;
        deployment->emit(deployment->context, (struct record){.kind = RECORD_PARTITION_DECIDED,
                                                              .node = id,
                                                              .peer = change->record.peer,
                                                              .index = change->record.index,
                                                              .value = partitions->operations,
                                                              .detail = change->record.detail});
    }
}

/* Collects the metadata changes and the cause of the controller's current operation from a log
 * line. At the operation's last line, queues the changes to wait for their commit. */
static void read_active_controller_line(struct kafka_partitions *partitions,
                                        const struct deployment *deployment, uint32_t id,
                                        const char *text)
{
    struct kafka_controller *controller = &partitions->controllers[id];
    const struct kafka_line line = kafka_line_read(text);
    if (line.event == KAFKA_PARTITION_CREATED || line.event == KAFKA_PARTITION_CHANGED)
        read_partition_change(controller, deployment, &line);
    else if (line.event == KAFKA_FENCED || line.event == KAFKA_UNFENCED)
        read_fencing(controller, deployment, &line);
    else if (starts_with(text, "Read-write operation "))
        queue_operation_changes(partitions, deployment, id, kafka_text_after(text, " operation "));
    else if (strstr(text, ": changing partition(s): "))
        controller->cause = find_cause_by_prefix(text);
}

/* Sets the epoch in which the controller is active (0 for a standby), and discards the metadata
 * changes that it has logged but not yet given an offset. */
static void set_active_epoch(struct kafka_controller *controller, uint64_t epoch)
{
    controller->epoch = epoch;
    controller->operation.count = 0;
    controller->cause = NULL;
}

/* Follows a controller's log: tracks whether it is active, collects its metadata changes while it
 * is, and emits queued changes when the line shows their commit. */
static void read_controller_line(struct kafka_partitions *partitions,
                                 const struct deployment *deployment, uint32_t id, const char *text)
{
    struct kafka_controller *controller = &partitions->controllers[id];
    struct position at;
    /* Track whether this controller is active or a standby: both log the same lines about
     * changes, but only the active one's are read. */
    bool replays = starts_with(text, "Replaying commits from the active node ");
    if (replays || starts_with(text, "Starting to load snapshot "))
        set_active_epoch(controller, 0);
    if (replays || starts_with(text, "Completing purgatory items ")) {
        if (kafka_number_after(text, " offset ", &at.offset) &&
            kafka_number_after(text, " epoch ", &at.epoch))
            commit_up_to(partitions, deployment, id, at);
    } else if (kafka_number_after(text, "Becoming the active controller at epoch ", &at.epoch))
        set_active_epoch(controller, at.epoch);
    else if (controller->epoch)
        read_active_controller_line(partitions, deployment, id, text);
}

/* ---- brokers ---- */

/* Treats the metadata change that made this broker the partition's leader as committed. That is
 * needed because the broker may log that it leads before any controller logs the commit. */
static void commit_leader_change(struct kafka_partitions *partitions,
                                 const struct deployment *deployment, const struct record *led)
{
    for (size_t i = partitions->uncommitted.count; i-- > 0;) {
        const struct kafka_change *change = &partitions->uncommitted.items[i];
        if (change->sets_leader && change->record.index == led->index &&
            change->record.peer == led->node && change->record.term == led->term) {
            commit_up_to(partitions, deployment, led->node, change->written);
            return;
        }
    }
}

/* Emits an event when a broker's log shows that it gained or lost a partition's leadership. To
 * detect a loss, this function remembers whether the broker led. The "follower" line cannot be
 * trusted for that: Kafka 3.9 logs the new leader as "Previous leader". */
static void read_broker_line(struct kafka_partitions *partitions,
                             const struct deployment *deployment, uint32_t id, const char *text)
{
    const struct kafka_line line = kafka_line_read(text);
    bool leads = line.event == KAFKA_LEADS && !partitions->unregistered[id];
    bool follows = line.event == KAFKA_FOLLOWS;
    struct record record = {.node = id};
    if (!(leads || follows || line.event == KAFKA_OPENS) ||
        !parse_partition_name(deployment, line.name, &record.index))
        return;
    struct leadership *led = &partitions->items[record.index].led[id];
    kafka_number_after(text, " from offset ", &record.value);
    if (leads && line.leader_epoch >= 0) {
        record.term = (uint64_t)line.leader_epoch;
        record.kind = RECORD_PARTITION_LED;
        commit_leader_change(partitions, deployment, &record);
        deployment->emit(deployment->context, record);
    } else if (follows && led->leads) {
        record.kind = RECORD_PARTITION_LEFT;
        record.term = led->epoch;
        deployment->emit(deployment->context, record);
    }
    /* Remember whether the broker leads. When a restarted broker reopens the partition, this
     * clears the leadership of its previous process. */
    *led = (struct leadership){.epoch = record.term, .leads = leads};
}

/* Reads broker fencing and partition leadership from one log line of node `id`. */
void kafka_partitions_read_log_line(struct kafka_partitions *partitions,
                                    const struct deployment *deployment, uint32_t id,
                                    const char *line)
{
    if (!partitions->items)
        partitions->items =
            allocate(deployment->scenario->layout.partition_count, sizeof *partitions->items);
    const char *controller =
        kafka_text_after(kafka_text_after(line, " [QuorumController id="), "] ");
    const char *broker = kafka_text_after(kafka_text_after(line, " [Broker id="), "] ");
    if (controller)
        read_controller_line(partitions, deployment, id, controller);
    else if (broker)
        read_broker_line(partitions, deployment, id, broker);
    else if (strstr(line, " [BrokerServer id=") && strstr(line, " from SHUTDOWN to STARTING"))
        partitions->unregistered[id] = true;
    else if (strstr(line, "] Successfully registered broker "))
        partitions->unregistered[id] = false;
}

void kafka_partitions_close(struct kafka_partitions *partitions)
{
    for (size_t id = 0; id < countof(partitions->controllers); id++)
        free(partitions->controllers[id].operation.items);
    free(partitions->uncommitted.items);
    free(partitions->items);
    *partitions = (struct kafka_partitions){0};
}
