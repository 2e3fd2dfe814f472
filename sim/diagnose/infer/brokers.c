/* Reconstructs the history and last state of brokers and partitions from Kafka's log lines.
 *
 * The lines are read twice: first for the fencings, then for the partitions. A handover is one
 * occasion on which a broker stopped leading partitions, because it was fenced or otherwise. */
#include "sim/diagnose/infer/brokers.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/quantity.h"

/* The longest time between two nodes' log lines about the same change. Either line may come
 * first. */
#define NEAR_NS (3 * NS_PER_S)

/* What is known of a broker up to the line that is being read. */
struct broker {
    /* The next four fields refer to handovers, the occasions on which this broker stopped leading
     * partitions. Each holds 1 + an index into logged_brokers.handovers, or 0 for none. */
    size_t latest_fencing;
    /* The fencing that belongs to the partition line being read. All fencings are found first, and
     * the partition lines are read afterwards. */
    size_t current_fencing;
    /* The latest handover in which the broker's partitions got new leaders with no fencing
     * logged. */
    size_t latest_move;
    /* Equals `latest_move` until the broker logs its next line, and is then 0. If that next line is
     * a start, a crash may explain the move. */
    size_t unexplained_move;
    bool is_fenced; /* fenced, or shutting down */
    /* Its latest line of each kind since it was last unfenced or became a leader, or NULL. */
    const struct fact *started, *stopped, *disk_failed, *heartbeat_failed;
};

/* The working state while Kafka's log lines are read. */
struct reading {
    struct logged_brokers *brokers;
    const struct logs *logs;
    struct broker *items;
    size_t count, room;
    struct map positions;  /* maps a broker id to its index in `items` */
    struct map partitions; /* maps the hash of a name to 1 + the partition's index */
    /* A set of obsolete topic ids. The key is (partition, topic id) if the topic was recreated with
     * a new id, and (0, topic id) if it was deleted. */
    struct map topic_ids;
    struct map min_isrs; /* min.insync.replicas by topic; key 0 is the cluster's default */
    struct map starts;   /* maps a controller to the time of its last start */
    /* The set of controllers whose logs contain controller events, such as the decision to fence a
     * broker or a replayed metadata record. */
    struct map logging_controllers;
    int32_t static_min_isr;
    const struct fact *last_resignation; /* the last active controller's resignation, or NULL */
    /* The standby controller whose log is used if the active controller's is missing. */
    uint64_t standby;
    /* The controller that last logged a decision, such as to fence or unfence a broker. */
    uint64_t deciding_controller;
    /* 1 + the index of the fencing that was just read, or 0. The controller's next line may say how
     * many partitions that fencing changed. */
    size_t new_fencing;
};

static struct broker *find_or_add_broker(struct reading *reading, int32_t id)
{
    size_t position = *map_put(&reading->positions, (uint64_t)id, 0, reading->count);
    if (position == reading->count) {
        reading->items =
            make_room(reading->items, &reading->room, reading->count + 1, sizeof *reading->items);
        reading->items[reading->count++] = (struct broker){0};
    }
    return &reading->items[position];
}

/* Returns the handover at index `number` - 1, or NULL if `number` is 0. */
static struct handover *handover_by_number(const struct reading *reading, size_t number)
{
    return number ? &reading->brokers->handovers[number - 1] : NULL;
}

/* Records that `broker` stopped leading partitions, as the log line `fact` shows. Returns 1 + the
 * index of the new handover. */
static size_t add_partition_handover(struct logged_brokers *brokers, int32_t broker,
                                     const struct fact *fact)
{
    brokers->handovers = make_room(brokers->handovers, &brokers->handover_room,
                                   brokers->handover_count + 1, sizeof *brokers->handovers);
    brokers->handovers[brokers->handover_count++] = (struct handover){
        .broker = broker, .at = fact, .cause = HANDOVER_UNKNOWN, .changed = KAFKA_NOT_LOGGED};
    return brokers->handover_count;
}

uint64_t active_controller(const struct incident *incident, uint64_t at_ns)
{
    size_t low = 0;
    for (size_t high = incident->leadership_count; low < high;) {
        size_t middle = low + (high - low) / 2;
        if (incident->logs->facts[incident->leaderships[middle].at].low_ns <= at_ns)
            low = middle + 1;
        else
            high = middle;
    }
    return low ? incident->leaderships[low - 1].leader : 0;
}

/* ---- fencing ---- */

/* Stores why the broker lost its partitions. `sign` is the log line that shows it, or NULL. */
static void set_handover_cause(struct handover *handover, enum handover_cause cause,
                               const struct fact *sign)
{
    handover->cause = cause;
    handover->sign = sign;
}

/* A broker's log line can explain the broker's fencing only if the line is at most this many
 * seconds older than the fencing. A broker session lasts 9 s by default. */
enum { SESSION_MOST_S = 60 };

/* Returns true if the log line `sign` exists, and is at most SESSION_MOST_S older than `fact`. */
static bool is_recent_enough(const struct fact *sign, const struct fact *fact)
{
    return sign && sign->low_ns + SESSION_MOST_S * NS_PER_S > fact->low_ns;
}

/* Infers why the broker lost its partitions from what it logged itself shortly before. */
static void set_cause_from_broker_log(const struct broker *broker, struct handover *handover)
{
    enum { HEARTBEAT_FAILS_S = 15 }; /* an isolated broker logs the failure at least this often */
    const struct fact *failed = broker->heartbeat_failed;
    if (is_recent_enough(broker->disk_failed, handover->at))
        set_handover_cause(handover, HANDOVER_DISK, broker->disk_failed);
    else if (is_recent_enough(broker->stopped, handover->at))
        set_handover_cause(handover, HANDOVER_STOP, broker->stopped);
    else if (is_recent_enough(broker->started, handover->at))
        set_handover_cause(handover, HANDOVER_EXIT, broker->started);
    else if (failed && failed->low_ns + HEARTBEAT_FAILS_S * NS_PER_S > handover->at->low_ns)
        set_handover_cause(handover, HANDOVER_ISOLATE, broker->heartbeat_failed);
}

/* Marks the broker as fenced, and records the loss of its partitions with the cause, if known. Does
 * nothing if the broker is fenced already. */
static void apply_broker_fencing(struct reading *reading, const struct fact *fact,
                                 const struct kafka_line *line)
{
    struct broker *broker = find_or_add_broker(reading, line->broker);
    if (broker->is_fenced)
        return;
    size_t number = add_partition_handover(reading->brokers, line->broker, fact);
    struct handover *handover = handover_by_number(reading, number);
    if (broker->latest_fencing)
        handover_by_number(reading, broker->latest_fencing)->next = number;
    else
        broker->current_fencing = number;
    reading->new_fencing = broker->latest_fencing = number;
    broker->is_fenced = handover->fenced = true;
    handover->timed_out = line->event == KAFKA_SESSION_ENDED;
    if (line->event == KAFKA_SHUTDOWN_GRANTED || line->event == KAFKA_EXIT_GRANTED ||
        line->event == KAFKA_SHUTTING_DOWN)
        set_handover_cause(handover, HANDOVER_STOP, NULL);
    else if (line->event == KAFKA_FENCING_GRANTED)
        set_handover_cause(handover, HANDOVER_REQUEST, NULL);
    else
        set_cause_from_broker_log(broker, handover);
}

/* Forgets the broker's lines about its start, stop and failures, so that they are not taken as the
 * cause if it loses its partitions later. */
static void forget_start_stop_failure_lines(struct broker *broker)
{
    broker->started = broker->stopped = broker->disk_failed = broker->heartbeat_failed = NULL;
}

/* Marks the broker as unfenced. If its session had expired for an unknown reason, also infers the
 * reason: a restart, a pause, or some other fault that the process survived. */
static void apply_broker_unfencing(struct reading *reading, const struct fact *fact, int32_t id)
{
    struct broker *broker = find_or_add_broker(reading, id);
    struct handover *handover =
        broker->is_fenced ? handover_by_number(reading, broker->latest_fencing) : NULL;
    broker->is_fenced = false;
    forget_start_stop_failure_lines(broker);
    if (!handover)
        return;
    handover->back = fact;
    if (handover->cause != HANDOVER_UNKNOWN || !handover->timed_out)
        return;
    if (handover->registered)
        handover->cause = HANDOVER_RESTARTED;
    else if (member_log_covers(reading->logs, member_of_broker(id), handover->at->low_ns - NEAR_NS,
                               handover->at->low_ns))
        handover->cause = HANDOVER_PAUSE;
    else
        handover->cause = HANDOVER_SURVIVED;
}

/* Returns true if the last active controller made this decision after losing its quorum, so that
 * the decision was never committed. A controller resigns when no majority has fetched for 1.5
 * fetch timeouts. Only a later leader could commit the decisions from that period, and there is
 * none. */
static bool is_never_committed(const struct reading *reading, const struct fact *decision)
{
    const struct fact *resigns = reading->last_resignation;
    return resigns && decision->node == resigns->node &&
           decision->low_ns + reading->brokers->incident->election_ns * 3 / 2 > resigns->low_ns;
}

/* Returns the line in which the last leader resigned for lack of a quorum, or NULL. Searches the
 * first `fact_count` log lines. */
static const struct fact *find_last_resignation(const struct incident *incident, size_t fact_count)
{
    if (!incident->leadership_count)
        return NULL;
    const struct logged_leadership *last = &incident->leaderships[incident->leadership_count - 1];
    return search_first(incident->logs, &(struct search){.kinds = KIND(QUORUM_LOST),
                                                         .node = last->leader,
                                                         .from = last->at,
                                                         .to = fact_count});
}

/* Updates the brokers' history from a line in which the controller decides to fence or unfence a
 * broker, or reports a related change. */
static void apply_controller_decision(struct reading *reading, const struct fact *fact,
                                      const struct kafka_line *line)
{
    if (is_never_committed(reading, fact))
        return;
    /* Ignore decisions of a deposed controller: after a pause it may still log them, but it cannot
     * commit them. */
    uint64_t active = active_controller(reading->brokers->incident, fact->low_ns);
    if (active && active != fact->node &&
        active_controller(reading->brokers->incident, fact->low_ns + NEAR_NS) != fact->node &&
        member_log_covers(reading->logs, active, fact->low_ns - NEAR_NS, fact->low_ns - NEAR_NS))
        return;
    struct handover *new_fencing = handover_by_number(reading, reading->new_fencing);
    reading->deciding_controller = fact->node;
    reading->new_fencing = 0;
    if (line->event == KAFKA_PARTITIONS_CHANGE) {
        if (new_fencing && fact->low_ns < new_fencing->at->high_ns + NEAR_NS)
            new_fencing->changed = line->number;
    } else if (line->event == KAFKA_UNFENCING_GRANTED) {
        apply_broker_unfencing(reading, fact, line->broker);
    } else if (line->event == KAFKA_EXIT_GRANTED) {
        apply_broker_fencing(reading, fact, line);
        handover_by_number(reading, find_or_add_broker(reading, line->broker)->latest_fencing)
            ->exit = fact;
    } else if (line->event != KAFKA_REGISTERED_AGAIN) {
        apply_broker_fencing(reading, fact, line);
    } else if (find_or_add_broker(reading, line->broker)->is_fenced) {
        handover_by_number(reading, find_or_add_broker(reading, line->broker)->latest_fencing)
            ->registered = true;
    }
}

/* Applies a replayed metadata record that fences or unfences a broker. Every controller logs each
 * record, at its own pace and again when it starts. To avoid duplicates, use only one standby
 * controller's records, and only where the active controller's decisions are missing. */
static void apply_metadata_record(struct reading *reading, const struct fact *fact,
                                  const struct kafka_line *line)
{
    enum { CATCH_UP_S = 10 };
    const struct logs *logs = reading->logs;
    uint64_t active = active_controller(reading->brokers->incident, fact->low_ns);
    const uint64_t *started_ns = map_find(&reading->starts, fact->node, 0);
    active = active ? active : reading->deciding_controller;
    if (map_find(&reading->logging_controllers, active, 0) &&
        member_log_covers(logs, active, fact->low_ns - NEAR_NS, fact->low_ns - NEAR_NS))
        return;
    if (!reading->standby || !member_log_covers(logs, reading->standby, fact->low_ns, fact->low_ns))
        reading->standby = fact->node;
    if (line->event == KAFKA_UNFENCED && fact->node == reading->standby)
        apply_broker_unfencing(reading, fact, line->broker);
    else if (fact->node == reading->standby &&
             (!started_ns || *started_ns + CATCH_UP_S * NS_PER_S < fact->low_ns))
        apply_broker_fencing(reading, fact, line);
}

/* Returns true for a broker's own report of a start, a stop, a failed heartbeat or a failed
 * disk. */
static bool is_broker_lifecycle_event(enum kafka_event event)
{
    return event >= KAFKA_STARTS && event <= KAFKA_DISK_FAILED;
}

static struct broker *broker_that_logged(struct reading *reading, const struct fact *fact)
{
    return find_or_add_broker(reading, (int32_t)(fact->node - 1));
}

/* Stores a broker's own log line about a stop, a failure or a start. A start can show that the
 * broker lost its partitions earlier because it had crashed. `handover_number` is 1 + the index of
 * the handover that records this earlier loss, or 0 if there is none. */
static void apply_broker_event(struct reading *reading, const struct fact *fact,
                               enum kafka_event event, size_t handover_number)
{
    struct broker *broker = broker_that_logged(reading, fact);
    struct handover *handover = handover_by_number(reading, handover_number);
    if (event == KAFKA_STOPS)
        broker->stopped = fact;
    if (event == KAFKA_DISK_FAILED)
        broker->disk_failed = fact;
    if (event == KAFKA_HEARTBEAT_FAILED)
        broker->heartbeat_failed = fact;
    /* Ignore a start at the very beginning of a log: it does not show how the previous process
     * ended. */
    if (event != KAFKA_STARTS ||
        !member_log_covers(reading->logs, fact->node, fact->low_ns - 2 * NEAR_NS, fact->low_ns))
        return;
    broker->started = fact;
    if (handover && handover->cause == HANDOVER_UNKNOWN && !broker->stopped &&
        member_log_covers(reading->logs, fact->node, handover->at->low_ns, fact->low_ns))
        set_handover_cause(handover, HANDOVER_EXIT, fact);
}

/* First pass: applies a log line about a broker's fencing, unfencing, start, stop or failure. */
static void read_broker_line(struct reading *reading, const struct fact *fact)
{
    const struct kafka_line line = kafka_line_from_stored(fact);
    if (line.event >= KAFKA_SESSION_ENDED && line.event <= KAFKA_TOPIC_REMOVED)
        map_put(&reading->logging_controllers, fact->node, 0, 1);
    if (fact->kind == FACT_START && fact->count)
        *map_put(&reading->starts, fact->node, 0, 0) = fact->low_ns;
    if (line.event >= KAFKA_SESSION_ENDED && line.event <= KAFKA_PARTITIONS_CHANGE)
        apply_controller_decision(reading, fact, &line);
    else if (line.event >= KAFKA_FENCED && line.event <= KAFKA_SHUTTING_DOWN)
        apply_metadata_record(reading, fact, &line);
    else if (is_broker_lifecycle_event(line.event))
        apply_broker_event(reading, fact, line.event,
                           broker_that_logged(reading, fact)->is_fenced
                               ? broker_that_logged(reading, fact)->latest_fencing
                               : 0);
}

/* ---- partitions ---- */

static uint64_t hash_name_bytes(const char *name, size_t size)
{
    char copy[256] = "";
    memcpy(copy, name, min_u64(size, sizeof copy - 1));
    return name_hash(copy);
}

/* Forgets everything about the partition except its name and topic. */
static void reset_partition_state(struct logged_partition *partition)
{
    *partition = (struct logged_partition){.name = partition->name,
                                           .topic = partition->topic,
                                           .leader = KAFKA_NOT_LOGGED,
                                           .leader_epoch = KAFKA_NOT_LOGGED,
                                           .partition_epoch = KAFKA_NOT_LOGGED,
                                           .isr.count = KAFKA_NOT_LOGGED};
}

/* Returns the line's partition, adding it if it is new. Returns NULL if the line is about an
 * earlier topic of the same name. */
static struct logged_partition *find_or_add_partition(struct reading *reading,
                                                      const struct kafka_line *line)
{
    struct logged_brokers *brokers = reading->brokers;
    uint64_t *number =
        map_put(&reading->partitions, hash_name_bytes(line->name, line->name_size), 0, 0);
    if (!*number) {
        struct text name = {0};
        text_bytes(&name, line->name, line->name_size);
        brokers->partitions = make_room(brokers->partitions, &brokers->partition_room,
                                        brokers->partition_count + 1, sizeof *brokers->partitions);
        *number = ++brokers->partition_count;
        brokers->partitions[*number - 1] =
            (struct logged_partition){.name = copy_text(text_of(&name)),
                                      .topic = hash_name_bytes(line->name, line->topic_size)};
        reset_partition_state(&brokers->partitions[*number - 1]);
        text_close(&name);
    }
    struct logged_partition *partition = &brokers->partitions[*number - 1];
    if (!line->topic_id || line->topic_id == partition->topic_id)
        return partition;
    if (map_find(&reading->topic_ids, *number, line->topic_id))
        return NULL;
    if (partition->topic_id) {
        map_put(&reading->topic_ids, *number, partition->topic_id, 1);
        reset_partition_state(partition);
    }
    partition->topic_id = line->topic_id;
    return partition;
}

static bool contains_broker(const struct kafka_brokers *brokers, int32_t id)
{
    for (int32_t i = 0; i < brokers->count; i++)
        if (brokers->ids[i] == id)
            return true;
    return false;
}

/* Adds a broker that a line names to the partition's replicas, unless their full list is known. */
static void add_seen_replica(struct logged_partition *partition, int32_t id)
{
    struct kafka_brokers *replicas = &partition->replicas;
    if (!partition->has_replicas && id >= 0 && !contains_broker(replicas, id) &&
        replicas->count < KAFKA_REPLICAS_MAX)
        replicas->ids[replicas->count++] = id;
}

/* Returns true if a broker's fencing just before `at_ns` would appear in the given logs. That needs
 * a log of the active controller that contains controller events. The controller's server.log does
 * not contain them. */
static bool logs_would_show_fencing(const struct reading *reading, uint64_t at_ns)
{
    uint64_t active = active_controller(reading->brokers->incident, at_ns);
    active = active ? active : reading->deciding_controller;
    return map_find(&reading->logging_controllers, active, 0) &&
           member_log_covers(reading->logs, active, at_ns - NEAR_NS, at_ns);
}

/* Returns the handover under which to count a partition's leader change away from broker `from`. A
 * handover groups the partitions that a broker lost on one occasion. If the broker was fenced at
 * the time, all changes during that fencing form one group. Otherwise changes at most NEAR_NS apart
 * form one group, and a new handover is added if needed. */
static struct handover *find_or_add_handover(struct reading *reading, int32_t from,
                                             const struct fact *fact)
{
    struct broker *broker = find_or_add_broker(reading, from);
    struct handover *fencing = handover_by_number(reading, broker->current_fencing);
    while (fencing && fencing->next &&
           handover_by_number(reading, fencing->next)->at->low_ns < fact->low_ns + NEAR_NS)
        fencing = handover_by_number(reading, broker->current_fencing = fencing->next);
    if (fencing && fencing->at->low_ns < fact->low_ns + NEAR_NS &&
        (!fencing->back || fact->low_ns < fencing->back->high_ns + NEAR_NS))
        return fencing;
    struct handover *latest_move = handover_by_number(reading, broker->latest_move);
    if (latest_move && latest_move->last->high_ns + NEAR_NS >= fact->low_ns)
        return latest_move;
    broker->unexplained_move = broker->latest_move =
        add_partition_handover(reading->brokers, from, fact);
    latest_move = handover_by_number(reading, broker->latest_move);
    if (from >= 0 && logs_would_show_fencing(reading, fact->low_ns))
        latest_move->cause = HANDOVER_MOVE;
    else
        set_cause_from_broker_log(broker, latest_move);
    return latest_move;
}

/* Counts one more partition that the handover's broker lost to the new leader `to`. */
static void count_partition_move(struct handover *handover, const struct fact *fact, int32_t to,
                                 const char *partition)
{
    size_t i = 0;
    while (i < handover->successor_count && handover->successors[i].broker != to)
        i++;
    if (i == handover->successor_count) {
        handover->successors = make_room(handover->successors, &handover->successor_room, i + 1,
                                         sizeof *handover->successors);
        handover->successors[handover->successor_count++] = (struct successor){.broker = to};
    }
    handover->successors[i].count++;
    handover->last = fact;
    if (handover->led++ == 0)
        handover->example = partition;
}

/* Stores the partition's new leader and leader epoch. If the previous leader is known and differs,
 * also counts the partition as one that the previous leader lost. */
static void apply_leader_change(struct reading *reading, struct logged_partition *partition,
                                const struct fact *fact, const struct kafka_line *line)
{
    int32_t from = line->old_leader;
    if (partition->leader_epoch != KAFKA_NOT_LOGGED &&
        (from == KAFKA_NOT_LOGGED || line->leader_epoch - 1 == partition->leader_epoch))
        from = partition->leader;
    if (from != KAFKA_NOT_LOGGED && from != line->leader) {
        struct handover *handover = find_or_add_handover(reading, from, fact);
        count_partition_move(handover, fact, line->leader, partition->name);
        partition->moved = (size_t)(handover - reading->brokers->handovers) + 1;
    }
    partition->leader = line->leader;
    partition->leader_epoch = line->leader_epoch;
}

/* Updates a partition from a line about its state. Replicas log the same state at different times,
 * so the epochs decide which state is the latest. */
static void apply_partition_state(struct reading *reading, const struct fact *fact,
                                  const struct kafka_line *line)
{
    struct logged_partition *partition = find_or_add_partition(reading, line);
    if (!partition || line->partition_epoch < 0 ||
        line->partition_epoch < partition->partition_epoch)
        return;
    if (line->partition_epoch > partition->partition_epoch) {
        bool keeps_isr = line->event == KAFKA_PARTITION_CHANGED &&
                         line->partition_epoch - 1 == partition->partition_epoch;
        partition->isr.count = keeps_isr ? partition->isr.count : KAFKA_NOT_LOGGED;
        partition->partition_epoch = line->partition_epoch;
        partition->under_min_isr = false;
        partition->at = fact;
    }
    if (line->leader != KAFKA_NOT_LOGGED && line->leader_epoch > partition->leader_epoch)
        apply_leader_change(reading, partition, fact, line);
    else if (line->event == KAFKA_ISR_UPDATED && partition->leader == KAFKA_NOT_LOGGED)
        partition->leader = line->leader;
    if (line->unclean && line->leader >= 0 && partition->moved) {
        handover_by_number(reading, partition->moved)->unclean++;
        partition->moved = 0;
    }
    partition->under_min_isr |= line->under_min_isr;
    partition->is_tracked_by_logs |= line->event != KAFKA_PARTITION_CREATED && !line->unclean;
    if (line->isr.count != KAFKA_NOT_LOGGED)
        partition->isr = line->isr;
    if (line->replicas.count > 0) {
        partition->replicas = line->replicas;
        partition->has_replicas = true;
    }
    for (int32_t i = 0; i < line->isr.count; i++)
        add_seen_replica(partition, line->isr.ids[i]);
    add_seen_replica(partition,
                     line->event == KAFKA_FOLLOWS ? (int32_t)(fact->node - 1) : line->leader);
}

/* Second pass: applies a log line about a partition or a topic. Brokers' starts, stops and failures
 * are applied again, because they can explain leader changes. */
static void read_partition_line(struct reading *reading, const struct fact *fact)
{
    const struct kafka_line line = kafka_line_from_stored(fact);
    uint64_t topic = line.name ? hash_name_bytes(line.name, line.topic_size) : 0;
    if (line.event == KAFKA_MIN_ISR)
        *map_put(&reading->min_isrs, topic, 0, 0) = (uint64_t)line.number;
    else if (line.event == KAFKA_STATIC_MIN_ISR && line.number > reading->static_min_isr)
        reading->static_min_isr = line.number;
    else if (line.event == KAFKA_TOPIC_REMOVED && line.topic_id)
        map_put(&reading->topic_ids, 0, line.topic_id, 1);
    else if (line.event != KAFKA_TOPIC_REMOVED && line.name)
        apply_partition_state(reading, fact, &line);
    else if (is_broker_lifecycle_event(line.event))
        apply_broker_event(reading, fact, line.event,
                           broker_that_logged(reading, fact)->unexplained_move);
    if (line.event == KAFKA_LEADS)
        forget_start_stop_failure_lines(broker_that_logged(reading, fact));
    if (line.event >= KAFKA_STARTS && line.event <= KAFKA_ISR_UPDATED)
        broker_that_logged(reading, fact)->unexplained_move = 0;
}

/* ---- the state at the end of the logs ---- */

/* Returns the topic's min.insync.replicas, or 0 if no line gives it. */
static int32_t min_isr_of(const struct reading *reading, uint64_t topic)
{
    const uint64_t *own = map_find(&reading->min_isrs, topic, 0);
    const uint64_t *all = map_find(&reading->min_isrs, 0, 0);
    return own && *own ? (int32_t)*own : all && *all ? (int32_t)*all : reading->static_min_isr;
}

static struct kafka_brokers filter_unfenced_brokers(struct reading *reading,
                                                    const struct kafka_brokers *all)
{
    struct kafka_brokers unfenced = {.count = all->count < 0 ? KAFKA_NOT_LOGGED : 0};
    for (int32_t i = 0; i < all->count; i++)
        if (!find_or_add_broker(reading, all->ids[i])->is_fenced)
            unfenced.ids[unfenced.count++] = all->ids[i];
    return unfenced;
}

/* Returns true if one of these brokers was fenced after the partition's state was last logged. If
 * `unfenced` is true, it checks for an unfencing instead. */
static bool fencing_changed_later(struct reading *reading, const struct logged_partition *partition,
                                  const struct kafka_brokers *brokers, bool unfenced)
{
    for (int32_t i = 0; i < brokers->count; i++) {
        const struct handover *fencing = handover_by_number(
            reading, find_or_add_broker(reading, brokers->ids[i])->latest_fencing);
        const struct fact *change = !fencing ? NULL : unfenced ? fencing->back : fencing->at;
        if (change && change->low_ns > partition->at->high_ns + NEAR_NS)
            return true;
    }
    return false;
}

/* Returns the partition's health at the end of the logs, and updates its leader and ISR. Fenced
 * brokers are removed from the ISR, because Kafka does so even if no replica is left to log the
 * change. If the logged state is outdated, the leader and ISR become unknown. */
static enum logged_health resolve_partition_health(struct reading *reading,
                                                   struct logged_partition *partition)
{
    const struct kafka_brokers running = filter_unfenced_brokers(reading, &partition->replicas);
    const struct kafka_brokers leader = {{partition->leader}, partition->leader >= 0};
    const struct kafka_brokers in_sync = filter_unfenced_brokers(reading, &partition->isr);
    bool no_leader = partition->leader == KAFKA_NOBODY;
    /* The logged state is outdated if the logs would miss later changes, or if a later fencing or
     * unfencing must have changed it. It is also outdated once the last active controller has
     * resigned: nobody fences brokers then, so a dead broker stays in every ISR. */
    bool outdated = !partition->is_tracked_by_logs || reading->last_resignation ||
                    fencing_changed_later(reading, partition, &in_sync, false) ||
                    fencing_changed_later(reading, partition, &leader, false) ||
                    (no_leader && fencing_changed_later(reading, partition, &running, true)) ||
                    filter_unfenced_brokers(reading, &leader).count < leader.count;
    partition->isr = outdated ? (struct kafka_brokers){.count = KAFKA_NOT_LOGGED} : in_sync;
    if (outdated)
        partition->leader = KAFKA_NOT_LOGGED;
    if ((partition->has_replicas && running.count == 0) || (no_leader && !outdated)) {
        partition->leader = KAFKA_NOBODY;
        return HEALTH_LEADERLESS;
    }
    int32_t most = partition->isr.count >= 0 ? partition->isr.count
                   : partition->has_replicas ? running.count
                                             : INT32_MAX;
    /* Cap min.insync.replicas at the number of replicas, as Kafka does. */
    int32_t least = partition->min_isr < partition->replicas.count ? partition->min_isr
                                                                   : partition->replicas.count;
    if (most < least || (partition->under_min_isr && !outdated))
        return HEALTH_UNDER_MIN_ISR;
    if (partition->leader == KAFKA_NOT_LOGGED || partition->isr.count == KAFKA_NOT_LOGGED)
        return HEALTH_UNKNOWN;
    return most < partition->replicas.count ? HEALTH_UNDER_REPLICATED : HEALTH_HEALTHY;
}

/* Returns the first failed attempt to connect to the broker between its own last line and its
 * fencing, or NULL. Such a failure indicates a crash, because a hung process still accepts
 * connections. */
static const struct fact *find_failed_connection(const struct logs *logs,
                                                 const struct handover *fencing)
{
    const uint64_t at_ns = fencing->at->low_ns;
    const struct search links = {
        .kinds = KIND(KAFKA) | KIND(DISCONNECTED),
        .peer = member_of_broker(fencing->broker),
        .from = search_position_after(logs, at_ns - min_u64(at_ns, SESSION_MOST_S * NS_PER_S)),
        .to = (size_t)(fencing->at - logs->facts)};
    for (const struct fact *fact = NULL; (fact = search_next(logs, &links, fact));)
        if ((fact->reason == REASON_FAILED || fact->reason == REASON_REFUSED) &&
            !member_log_covers(logs, links.peer, fact->low_ns, fact->low_ns))
            return fact;
    return NULL;
}

/* If it is still unknown why the broker lost its partitions, infers whether the broker restarted,
 * stopped logging, or also stopped accepting connections. */
static void infer_missing_handover_cause(struct reading *reading, struct handover *handover)
{
    const struct logs *logs = reading->logs;
    uint64_t at_ns = handover->at->low_ns, member = member_of_broker(handover->broker);
    const struct search own = {
        .kinds = KIND(KAFKA), .node = member, .to = (size_t)(handover->at - logs->facts)};
    if (handover->cause != HANDOVER_UNKNOWN || handover->broker == KAFKA_NOBODY)
        return;
    if (handover->registered)
        handover->cause = HANDOVER_RESTARTED;
    else if (handover->fenced && !handover->back && search_first(logs, &own) &&
             !member_log_covers(logs, member, at_ns, at_ns))
        handover->cause = HANDOVER_SILENT;
    if (handover->cause == HANDOVER_SILENT && handover->timed_out &&
        (handover->sign = find_failed_connection(logs, handover)) != NULL)
        handover->cause = HANDOVER_GONE;
}

static int by_time(const void *a, const void *b)
{
    const struct handover *one = a, *other = b;
    return (one->at > other->at) - (one->at < other->at);
}

/* Orders partitions by topic and then by number, so that "orders-2" comes before "orders-10". */
static int by_name(const void *a, const void *b)
{
    const struct logged_partition *one = a, *other = b;
    size_t size = strlen(one->name), other_size = strlen(other->name);
    if (one->topic == other->topic && size != other_size)
        return size < other_size ? -1 : 1;
    size_t topic = (size_t)(strrchr(one->name, '-') - one->name);
    size_t other_topic = (size_t)(strrchr(other->name, '-') - other->name);
    int order = strncmp(one->name, other->name, min_u64(topic, other_topic));
    if (order || topic == other_topic)
        return order ? order : strcmp(one->name, other->name);
    return topic < other_topic ? -1 : 1;
}

/* Completes the result after all lines are read. Computes each partition's health, and infers the
 * missing causes of handovers. Drops the handovers that ended before --since, and sorts both
 * lists. */
static void compute_health_and_sort_results(struct reading *reading)
{
    struct logged_brokers *brokers = reading->brokers;
    for (size_t i = 0; i < brokers->partition_count; i++) {
        struct logged_partition *partition = &brokers->partitions[i];
        bool exists = partition->at && !map_find(&reading->topic_ids, 0, partition->topic_id);
        partition->min_isr = min_isr_of(reading, partition->topic);
        partition->health = exists ? resolve_partition_health(reading, partition) : HEALTH_COUNT;
        brokers->healths[partition->health]++;
    }
    uint64_t active = active_controller(brokers->incident, UINT64_MAX);
    brokers->has_decisions =
        map_find(&reading->logging_controllers, active ? active : reading->deciding_controller, 0);
    size_t kept = 0;
    for (size_t i = 0; i < brokers->handover_count; i++) {
        struct handover handover = brokers->handovers[i];
        const struct fact *end = handover.fenced ? handover.back : handover.last;
        infer_missing_handover_cause(reading, &handover);
        if (end && end->low_ns < brokers->incident->logs->since.at_ns)
            free(handover.successors);
        else
            brokers->handovers[kept++] = handover;
    }
    brokers->handover_count = kept;
    stable_sort(brokers->handovers, kept, sizeof *brokers->handovers, by_time);
    stable_sort(brokers->partitions, brokers->partition_count, sizeof *brokers->partitions,
                by_name);
}

struct logged_brokers *brokers_open(const struct incident *incident)
{
    const struct logs *logs = incident->logs;
    if (!logs->format->has_brokers)
        return NULL;
    struct logged_brokers *brokers = allocate(1, sizeof *brokers);
    struct reading reading = {.brokers = brokers, .logs = logs};
    size_t count = logs->count;
    while (count > 0 && logs->until.grain_ns && logs->facts[count - 1].low_ns > logs->until.at_ns)
        count--;
    brokers->incident = incident;
    reading.last_resignation = find_last_resignation(incident, count);
    /* Read the fencings first: with clock skew, a broker may log that it leads before the
     * controller logs the decision. */
    for (size_t i = 0; i < count; i++)
        read_broker_line(&reading, &logs->facts[i]);
    for (size_t i = 0; i < reading.count; i++)
        forget_start_stop_failure_lines(&reading.items[i]);
    for (size_t i = 0; i < count; i++)
        read_partition_line(&reading, &logs->facts[i]);
    compute_health_and_sort_results(&reading);
    free(reading.items);
    map_close(&reading.positions);
    map_close(&reading.partitions);
    map_close(&reading.topic_ids);
    map_close(&reading.min_isrs);
    map_close(&reading.starts);
    map_close(&reading.logging_controllers);
    if (brokers->handover_count || brokers->partition_count > brokers->healths[HEALTH_COUNT])
        return brokers;
    brokers_close(brokers);
    return NULL;
}

void brokers_close(struct logged_brokers *brokers)
{
    if (!brokers)
        return;
    for (size_t i = 0; i < brokers->handover_count; i++)
        free(brokers->handovers[i].successors);
    for (size_t i = 0; i < brokers->partition_count; i++)
        free(brokers->partitions[i].name);
    free(brokers->handovers);
    free(brokers->partitions);
    free(brokers);
}
