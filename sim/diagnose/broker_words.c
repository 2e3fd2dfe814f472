/* Describes Kafka's brokers and partitions for `raftsim diagnose`: in the opening summary, in the
 * sections PARTITIONS and BROKERS of the text output, and in JSON. A "handover" is any event in
 * which a broker loses the leadership of its partitions, such as being fenced or shut down. */
#include <inttypes.h>

#include "sim/base/quantity.h"
#include "sim/diagnose/broker_words.h"
#include "sim/diagnose/dates.h"
#include "sim/diagnose/infer/brokers.h"
#include "sim/diagnose/parts.h"

enum { TEXT_COLUMN = 16, HANDOVERS_SHOWN = 8, PARTITIONS_SHOWN = 3, NAMES_SHOWN = 4 };

static const struct {
    const char *name, *sentence;
} causes[] = {
#define X(id, name, sentence) {name, sentence},
    HANDOVER_CAUSES(X)
#undef X
};

static const char *const health_names[] = {
#define X(id, name) name,
    HEALTHS(X)
#undef X
};

static const char *log_line_time_text(const struct logs *logs, const struct fact *fact)
{
    return time_text(logs, log_line_time_range(fact));
}

/* Returns how many partitions exist at the end of the logs. HEALTH_COUNT marks the others. */
static size_t count_existing_partitions(const struct logged_brokers *brokers)
{
    return brokers->partition_count - brokers->healths[HEALTH_COUNT];
}

/* ---- what is missing ---- */

/* Returns true if a known broker lost its partitions and the logs do not show why. */
static bool has_unknown_cause(const struct handover *handover)
{
    return handover->broker != KAFKA_NOBODY && !causes[handover->cause].name;
}

/* Returns true if the logs show partition leaders. Brokers log them, but a controller does so only
 * at level DEBUG. */
static bool logs_show_partition_leaders(const struct logged_brokers *brokers)
{
    for (size_t i = 0; i < brokers->handover_count; i++)
        if (brokers->handovers[i].led)
            return true;
    return count_existing_partitions(brokers) >
           brokers->healths[HEALTH_UNKNOWN] + brokers->healths[HEALTH_LEADERLESS];
}

static bool ends_without_controller(const struct logged_brokers *brokers)
{
    const struct incident *incident = brokers->incident;
    return incident->outage_count && !incident->outages[incident->outage_count - 1].after;
}

bool brokers_have_trouble(const struct logged_brokers *brokers)
{
    for (size_t i = 0; brokers && i < brokers->handover_count; i++)
        if (brokers->handovers[i].cause != HANDOVER_MOVE)
            return true;
    return brokers && count_existing_partitions(brokers) >
                          brokers->healths[HEALTH_HEALTHY] + brokers->healths[HEALTH_UNKNOWN];
}

bool brokers_need_more_logs(const struct logged_brokers *brokers)
{
    for (size_t i = 0; brokers && i < brokers->handover_count; i++)
        if (has_unknown_cause(&brokers->handovers[i]))
            return true;
    return brokers && brokers_have_trouble(brokers) &&
           (!count_existing_partitions(brokers) || brokers->healths[HEALTH_UNKNOWN]);
}

/* ---- handovers: a broker loses the leadership of its partitions ---- */

/* Returns which brokers took over the lost partitions, such as "orders-0 moved to broker 2". */
static const char *describe_partition_moves(const struct handover *handover)
{
    size_t shown = min_u64(handover->successor_count, NAMES_SHOWN), rest = handover->led;
    const char *partitions =
        handover->led == 1 ? handover->example : str_counted(handover->led, "partition");
    if (handover->successor_count == 1 && handover->successors[0].broker == KAFKA_NOBODY)
        return str("%s %s left without a leader", partitions, handover->led == 1 ? "was" : "were");
    struct strs brokers = {0};
    for (size_t i = 0; i < shown; i++) {
        const struct successor *successor = &handover->successors[i];
        const char *name = successor->broker == KAFKA_NOBODY
                               ? "no broker"
                               : str("broker %" PRId32, successor->broker);
        const char *share = str(i ? "(%s)" : "(%s of them)", str_count(successor->count));
        strs_add(&brokers, JOIN(" ", name, handover->successor_count > 1 ? share : ""));
        rest -= successor->count;
    }
    strs_add(&brokers, IF(rest, "others (%s)", str_count(rest)));
    return str("%s moved to %s", partitions, strs_and(brokers));
}

const char *describe_lost_partitions(const struct logs *logs, const struct handover *handover,
                                     bool dated)
{
    const char *sentence = causes[handover->cause].sentence;
    bool stopped = handover->cause == HANDOVER_STOP && !handover->timed_out;
    bool has_broker = handover->broker != KAFKA_NOBODY;
    const char *broker = str("Broker %" PRId32, handover->broker);
    const char *what = stopped            ? "was shut down"
                       : handover->fenced ? "was fenced"
                                          : "lost its leadership";
    const char *when =
        IF(dated, " %s %s", handover->fenced ? "at" : "by", log_line_time_text(logs, handover->at));
    const char *loss = has_broker ? str("%s %s%s%s.%s", broker, what, when,
                                        IF(handover->timed_out, " when its session timed out"),
                                        IF(sentence && !stopped, " It %s.", sentence))
                                  : str("After a period without a leader, %s.",
                                        describe_partition_moves(handover));
    const char *effect = handover->led && has_broker
                             ? str("%s.", describe_partition_moves(handover))
                             : IF(handover->changed > 0, "The leader or ISR of %s changed.",
                                  str_counted((uint64_t)handover->changed, "partition"));
    return SENTENCES(
        loss, effect,
        IF(handover->unclean, "Acknowledged records may have been lost in %s.",
           str_counted(handover->unclean, "unclean election")),
        IF(handover->exit, "%s was fenced at %s.", broker,
           log_line_time_text(logs, handover->exit)),
        IF(handover->back, "%s was unfenced at %s.", broker,
           log_line_time_text(logs, handover->back)),
        IF(handover->fenced && !handover->back, "%s is still fenced at the end.", broker));
}

/* If it is unknown why the broker lost its partitions, returns which log would show the cause. */
static const char *suggest_logs_for_lost_partitions(const struct logged_brokers *brokers,
                                                    const struct handover *handover)
{
    const struct incident *incident = brokers->incident;
    uint64_t at_ns = handover->at->low_ns, active = active_controller(incident, at_ns);
    if (!has_unknown_cause(handover))
        return "";
    if (!handover->timed_out)
        return str("Collect controller.log from the active controller%s to see whether and why a "
                   "broker was fenced.",
                   IF(active, " (node %" PRIu64 ")", active - 1));
    if (handover->cause == HANDOVER_SILENT ||
        member_log_covers(incident->logs, member_of_broker(handover->broker), at_ns, at_ns))
        return str("Check the system journal and the GC log on broker %" PRId32
                   " to see whether its process exited or hung.",
                   handover->broker);
    return str(
        "Collect server.log from broker %" PRId32
        ". Look for a restart (a crash) or \"Unable to send a heartbeat\" (a network fault).",
        handover->broker);
}

/* ---- the opening summary ---- */

static const struct logged_partition *
next_partition_with_health(const struct logged_brokers *brokers, enum logged_health health,
                           const struct logged_partition *after)
{
    size_t i = after ? (size_t)(after - brokers->partitions) + 1 : 0;
    while (i < brokers->partition_count && brokers->partitions[i].health != health)
        i++;
    return i < brokers->partition_count ? &brokers->partitions[i] : NULL;
}

/* Returns the start of a sentence about the partitions in that state, such as "7 of 50 partitions
 * have". */
static const char *partitions_have_phrase(const struct logged_brokers *brokers,
                                          enum logged_health health)
{
    if (brokers->healths[health] == 1)
        return str("partition %s has", next_partition_with_health(brokers, health, NULL)->name);
    return str("%s of %s partitions have", str_count(brokers->healths[health]),
               str_count(count_existing_partitions(brokers)));
}

/* Returns how many partitions lack a leader or in-sync replicas at the end of the logs. */
static const char *describe_partition_health(const struct logged_brokers *brokers)
{
    static const char *const lacks[] = {
        [HEALTH_LEADERLESS] = "no leader",
        [HEALTH_UNDER_MIN_ISR] = "too few in-sync replicas for writes with acks=all",
        [HEALTH_UNDER_REPLICATED] = "an out-of-sync replica",
        [HEALTH_UNKNOWN] = "a leader or ISR that these logs do not show",
    };
    struct strs problems = {0};
    for (enum logged_health health = 0; health < HEALTH_HEALTHY; health++)
        if (brokers->healths[health])
            strs_add(&problems, JOIN(" ", partitions_have_phrase(brokers, health), lacks[health]));
    size_t existing = count_existing_partitions(brokers);
    bool none_known = existing == brokers->healths[HEALTH_UNKNOWN];
    if ((!problems.count || none_known) && ends_without_controller(brokers))
        return "Some partitions may be offline, because they cannot fail over without an "
               "active controller.";
    if (none_known)
        return "These logs do not show whether the partitions have leaders and enough in-sync "
               "replicas at the end. To find out, add state-change.log from all brokers.";
    if (!problems.count && brokers->incident->logs->forgotten_ns)
        return "The most recently logged partitions are healthy, but these logs are too "
               "long for raftsim to track every partition.";
    const char *state =
        problems.count ? strs_and(problems)
        : existing == 1
            ? str("%s, the only partition in these logs, has a leader and all replicas in sync",
                  next_partition_with_health(brokers, HEALTH_HEALTHY, NULL)->name)
            : str("all %s partitions in these logs have a leader and all replicas in sync",
                  str_count(existing));
    return str("At the end, %s%s.", state,
               IF(!brokers->has_decisions,
                  ", unless a broker was fenced after its log ends. To rule that out, add "
                  "controller.log from the active controller"));
}

static bool is_still_fenced(const struct handover *handover)
{
    return handover->fenced && !handover->back;
}

static const char *describe_still_fenced(const struct logged_brokers *brokers)
{
    struct strs ids = {0};
    for (size_t i = 0; i < brokers->handover_count; i++)
        if (is_still_fenced(&brokers->handovers[i]))
            strs_add(&ids, str("%" PRId32, brokers->handovers[i].broker));
    return str(ids.count == 1 ? "Broker %s is still fenced." : "Brokers %s are still fenced.",
               strs_and(strs_first(ids, NAMES_SHOWN)));
}

/* Returns how often brokers were fenced or lost partitions, and describes the latest such event. */
static const char *describe_broker_history(const struct logged_brokers *brokers)
{
    size_t fenced = 0, out = 0, moves = 0;
    const struct handover *last = NULL;
    for (size_t i = 0; i < brokers->handover_count; i++) {
        const struct handover *handover = &brokers->handovers[i];
        fenced += handover->fenced;
        out += is_still_fenced(handover);
        moves += handover->led && handover->broker >= 0 && handover->cause != HANDOVER_MOVE;
        if (handover->fenced ||
            (!fenced && handover->cause != HANDOVER_MOVE && handover->broker >= 0))
            last = handover;
    }
    if (!last)
        return "";
    const char *how_often =
        fenced > 1 ? str("Brokers were fenced %s%s.", str_times(fenced),
                         IF(moves, ", and partitions lost their leader %s", str_times(moves)))
                   : IF(!fenced && moves > 1, "Partitions lost their leader %s.", str_times(moves));
    const char *latest = describe_lost_partitions(brokers->incident->logs, last, true);
    return SENTENCES(out > (size_t)is_still_fenced(last) ? describe_still_fenced(brokers) : "",
                     *how_often ? str("%s Most recently, %s", how_often, str_lower_initial(latest))
                                : latest,
                     IF(last->cause == HANDOVER_UNKNOWN, "These logs do not show why."));
}

const char *brokers_summary(const struct logged_brokers *brokers)
{
    return brokers ? SENTENCES(describe_partition_health(brokers), describe_broker_history(brokers))
                   : "";
}

static bool is_in_handover(const struct logged_brokers *brokers, uint64_t member)
{
    bool found = false;
    for (size_t i = 0; i < brokers->handover_count; i++) {
        const struct handover *handover = &brokers->handovers[i];
        found |= member_of_broker(handover->broker) == member;
        for (size_t k = 0; k < handover->successor_count; k++)
            found |= member_of_broker(handover->successors[k].broker) == member;
    }
    return found;
}

const char *describe_broker_names(const struct logged_brokers *brokers)
{
    struct strs names = {0};
    for (size_t i = 0; brokers && i < brokers->incident->logs->member_count; i++) {
        const struct member *member = &brokers->incident->logs->members[i];
        strs_add(&names, IF(*member->name && is_in_handover(brokers, member->id),
                            "broker %" PRIu64 " is %s", member->id - 1, member->name));
    }
    return IF(names.count, "%s.", str_capital(strs_and(names)));
}

/* ---- the sections of the text output ---- */

static const char *broker_ids(const struct kafka_brokers *brokers)
{
    struct strs ids = {0};
    for (int32_t i = 0; i < brokers->count; i++)
        strs_add(&ids, str("%" PRId32, brokers->ids[i]));
    return strs_join(ids, ",");
}

/* Returns the partition's name, replicas, leader and ISR, and which log line shows them. */
static const char *describe_partition_state(const struct logs *logs,
                                            const struct logged_partition *partition)
{
    const char *doubt = partition->replicas.count ? " at least" : "unknown";
    return str("%s: replicas %s%s%s%s%s (%s)", partition->name, broker_ids(&partition->replicas),
               partition->has_replicas ? "" : doubt,
               IF(partition->leader >= 0, ", leader %" PRId32, partition->leader),
               IF(partition->isr.count > 0, ", ISR %s", broker_ids(&partition->isr)),
               IF(partition->min_isr && partition->health != HEALTH_LEADERLESS,
                  ", min.insync.replicas %" PRId32, partition->min_isr),
               file_and_line(logs, partition->at));
}

/* Prints how to recover unhealthy partitions, which logs to collect for unknown ones, and a command
 * that checks their state. */
static void print_partition_advice(struct doc *doc, const struct logged_brokers *brokers)
{
    bool leaderless = brokers->healths[HEALTH_LEADERLESS];
    if (leaderless)
        DOC_SAY(doc,
                "Start or reconnect the replica that was last in sync, because no other is "
                "guaranteed to have all records. An unclean election (kafka-leader-election.sh "
                "--election-type unclean) can lose acknowledged records permanently.",
                .label = "  advice", .indent = TEXT_COLUMN);
    else if (brokers->healths[HEALTH_UNDER_MIN_ISR])
        DOC_SAY(
            doc,
            "Start or reconnect the replicas that are not in sync. Lowering min.insync.replicas "
            "allows writes again, but one more failure can then lose those writes.",
            .label = "  advice", .indent = TEXT_COLUMN);
    if (brokers->healths[HEALTH_UNKNOWN] || !count_existing_partitions(brokers))
        DOC_SAY(doc,
                str("Collect state-change.log from %s. At INFO level, only the replicas log a "
                    "partition's leader and ISR.",
                    logs_show_partition_leaders(brokers) ? "these partitions' other replicas"
                                                         : "the brokers"),
                .label = "  next", .indent = TEXT_COLUMN);
    DOC_SAY(doc, IF(doc->format == DOC_HTML, "To check their present state:"));
    DOC_COMMAND(doc,
                str("kafka-topics.sh --bootstrap-server HOST:PORT --describe --%s-partitions",
                    leaderless ? "unavailable" : "under-replicated"),
                .label = "  check", .indent = TEXT_COLUMN);
}

/* Prints the PARTITIONS section: examples of each unhealthy or unknown state, then advice. Prints
 * nothing if there are partitions and all are healthy. */
static void print_unhealthy_partitions(struct doc *doc, const struct logged_brokers *brokers,
                                       bool verbose)
{
    static const char *const labels[] = {"no leader", "under min ISR", "out of sync", "unknown"};
    if (count_existing_partitions(brokers) &&
        count_existing_partitions(brokers) == brokers->healths[HEALTH_HEALTHY])
        return;
    DOC_SECTION(doc, "PARTITIONS", .note = " at the end");
    for (enum logged_health health = 0; health < HEALTH_HEALTHY; health++) {
        const struct logged_partition *partition = NULL;
        size_t shown = min_u64(brokers->healths[health], verbose ? PARTITIONS_SHOWN : 1);
        for (size_t i = 0; i < shown; i++) {
            partition = next_partition_with_health(brokers, health, partition);
            DOC_SAY(doc,
                    JOIN(": ", doc->format == DOC_HTML ? str_capital(labels[health]) : "",
                         describe_partition_state(brokers->incident->logs, partition)),
                    .label = IF(!i, "  %s", labels[health]), .indent = TEXT_COLUMN);
        }
        size_t more = brokers->healths[health] - shown;
        DOC_SAY(doc, IF(more, ".. %s more; --format json lists them all", str_count(more)),
                .indent = TEXT_COLUMN);
    }
    print_partition_advice(doc, brokers);
}

/* Returns the file and line number of the log lines that show the broker's loss of its partitions
 * and the cause. */
static const char *line_references(const struct logs *logs, const struct handover *handover)
{
    return str("(%s%s)", file_and_line(logs, handover->at),
               IF(handover->sign, ", %s", file_and_line(logs, handover->sign)));
}

/* Prints the BROKERS section: the latest events in which a broker lost its partitions. Then
 * suggests logs to collect for unknown causes. */
static void print_broker_events(struct doc *doc, const struct logged_brokers *brokers)
{
    const struct logs *logs = brokers->incident->logs;
    size_t count = brokers->handover_count, first = count - min_u64(count, HANDOVERS_SHOWN);
    struct map already_printed = {0};
    DOC_SECTION(doc, "BROKERS",
                .note = IF(first, ": the last %d of %s events; --format json lists them all",
                           HANDOVERS_SHOWN, str_count(count)));
    const char *day = "";
    for (size_t i = first; i < count; i++) {
        const struct handover *handover = &brokers->handovers[i];
        struct time_range at = log_line_time_range(handover->at);
        if (update_day_heading(logs, at, &day))
            DOC_SAY(doc, day, .indent = 2);
        DOC_SAY(doc,
                SENTENCES(describe_lost_partitions(logs, handover, false),
                          line_references(logs, handover)),
                .label = str("  %s", clock_text(at)), .indent = TEXT_COLUMN);
    }
    for (size_t i = first; i < count; i++) {
        const char *next = suggest_logs_for_lost_partitions(brokers, &brokers->handovers[i]);
        if ((*map_put(&already_printed, name_hash(next), 0, 0))++ == 0)
            DOC_SAY(doc, next, .label = "  next", .indent = TEXT_COLUMN);
    }
    map_close(&already_printed);
}

void print_broker_sections(struct doc *doc, const struct logged_brokers *brokers, bool verbose)
{
    if (!brokers || (!brokers_have_trouble(brokers) && !logs_show_partition_leaders(brokers)))
        return;
    print_unhealthy_partitions(doc, brokers, verbose);
    /* The summary already describes the latest broker event. Print the list of events only in
     * verbose mode, or if one involves possible data loss, a failed disk or an unknown cause. */
    bool is_needed = false;
    for (size_t i = 0; i < brokers->handover_count; i++)
        is_needed |= verbose || brokers->handovers[i].unclean ||
                     brokers->handovers[i].cause == HANDOVER_DISK ||
                     has_unknown_cause(&brokers->handovers[i]);
    if (is_needed && doc->format != DOC_HTML) /* a page's timeline has them */
        print_broker_events(doc, brokers);
}

/* ---- JSON ---- */

/* Returns null if the value is negative. */
static cJSON *int_or_null(int32_t value)
{
    return value < 0 ? cJSON_CreateNull() : cJSON_CreateNumber(value);
}

static cJSON *broker_ids_to_json(const struct kafka_brokers *brokers)
{
    return brokers->count < 0 ? cJSON_CreateNull()
                              : cJSON_CreateIntArray(brokers->ids, brokers->count);
}

static cJSON *line_reference_to_json(const struct logs *logs, const struct fact *fact)
{
    if (!fact)
        return cJSON_CreateNull();
    return OBJECT(KEY("at", timestamp_text(fact->low_ns)),
                  KEY("file", logs->sources[fact->source].path), KEY("line", fact->line));
}

/* Returns JSON for one event in which a broker lost its partitions. */
static cJSON *lost_partitions_to_json(const struct logged_brokers *brokers,
                                      const struct handover *handover)
{
    const struct logs *logs = brokers->incident->logs;
    struct str_scope scope = str_scope_begin();
    cJSON *successors = cJSON_CreateArray();
    for (size_t i = 0; i < handover->successor_count; i++)
        ADD_ITEM(successors, OBJECT(KEY("broker", int_or_null(handover->successors[i].broker)),
                                    KEY("partitions", handover->successors[i].count)));
    cJSON *tree =
        OBJECT(KEY("broker", int_or_null(handover->broker)),
               KEY("began", line_reference_to_json(logs, handover->at)),
               KEY_OR_NULL(handover->fenced || handover->cause == HANDOVER_MOVE, "fenced",
                           handover->fenced),
               KEY("cause", causes[handover->cause].name),
               KEY("evidence", line_reference_to_json(logs, handover->sign)),
               KEY("unfenced", line_reference_to_json(logs, handover->back)),
               KEY("new_leaders", successors), KEY("unclean", handover->unclean),
               KEY("text", describe_lost_partitions(logs, handover, true)),
               KEY("fetch", null_if_empty(suggest_logs_for_lost_partitions(brokers, handover))));
    str_scope_end(scope);
    return tree;
}

static cJSON *partition_to_json(const struct logged_partition *partition)
{
    return OBJECT(KEY("name", partition->name), KEY("state", health_names[partition->health]),
                  KEY("leader", int_or_null(partition->leader)),
                  KEY("isr", broker_ids_to_json(&partition->isr)),
                  KEY("replicas", broker_ids_to_json(&partition->replicas)),
                  KEY_OR_NULL(partition->min_isr, "min_isr", int_or_null(partition->min_isr)));
}

cJSON *brokers_to_json(const struct logged_brokers *brokers)
{
    if (!brokers)
        return NULL;
    cJSON *partitions = cJSON_CreateArray(), *handovers = cJSON_CreateArray();
    for (size_t i = 0; i < brokers->partition_count; i++)
        if (brokers->partitions[i].health != HEALTH_COUNT)
            ADD_ITEM(partitions, partition_to_json(&brokers->partitions[i]));
    for (size_t i = 0; i < brokers->handover_count; i++)
        ADD_ITEM(handovers, lost_partitions_to_json(brokers, &brokers->handovers[i]));
    return OBJECT(KEY("partitions", partitions), KEY("handovers", handovers));
}
