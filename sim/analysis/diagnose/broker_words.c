/* Describes Kafka's brokers and partitions for `raftsim diagnose`: in the opening summary, in the
 * sections PARTITIONS and BROKERS of the text output, and in JSON. A "handover" is any event in
 * which a broker loses the leadership of its partitions, such as being fenced or shut down. */
#include <inttypes.h>
#include <stdio.h>

#include "sim/analysis/diagnose/broker_words.h"
#include "sim/analysis/diagnose/dates.h"
#include "sim/analysis/diagnose/infer/brokers.h"
#include "sim/analysis/diagnose/parts.h"
#include "sim/base/quantity.h"
#include "sim/logs/stamp.h"
#include "sim/show/json/tree.h"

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

static struct short_text log_line_time_text(const struct logs *logs, const struct fact *fact)
{
    return time_text(logs, log_line_time_range(fact));
}

/* Returns how many partitions exist at the end of the logs. HEALTH_COUNT marks the others. */
static size_t count_existing_partitions(const struct logged_brokers *brokers)
{
    return brokers->partition_count - brokers->healths[HEALTH_COUNT];
}

static const char *list_separator(size_t position, size_t count)
{
    return position == 0 ? "" : position + 1 == count ? " and " : ", ";
}

/* Appends a space, unless `text` is empty. */
static void begin_sentence(struct text *text)
{
    if (text->count)
        text_add(text, " ");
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

static void add_partition_name_or_count(const struct handover *handover, struct text *text)
{
    if (handover->led == 1)
        text_add(text, "%s", handover->example);
    else
        text_add(text, "%s partitions", short_count(handover->led).text);
}

/* Appends which brokers took over the lost partitions, such as "orders-0 moved to broker 2". */
static void describe_partition_moves(const struct handover *handover, struct text *text)
{
    size_t shown = min_u64(handover->successor_count, NAMES_SHOWN), rest = handover->led;
    size_t count = shown + (shown < handover->successor_count);
    add_partition_name_or_count(handover, text);
    if (handover->successor_count == 1 && handover->successors[0].broker == KAFKA_NOBODY) {
        text_add(text, " %s left without a leader", handover->led == 1 ? "was" : "were");
        return;
    }
    text_add(text, " moved to ");
    for (size_t i = 0; i < shown; i++) {
        const struct successor *successor = &handover->successors[i];
        text_add(text, "%s", list_separator(i, count));
        if (successor->broker == KAFKA_NOBODY)
            text_add(text, "no broker");
        else
            text_add(text, "broker %" PRId32, successor->broker);
        if (count > 1)
            text_add(text, i ? " (%s)" : " (%s of them)", short_count(successor->count).text);
        rest -= successor->count;
    }
    if (rest)
        text_add(text, " and others (%s)", short_count(rest).text);
}

/* Appends how a broker lost its partitions and who took them over. The time is included if `dated`
 * is true. */
static void describe_lost_partitions(const struct logs *logs, const struct handover *handover,
                                     bool dated, struct text *text)
{
    const char *sentence = causes[handover->cause].sentence;
    bool stopped = handover->cause == HANDOVER_STOP && !handover->timed_out;
    if (handover->broker == KAFKA_NOBODY) {
        text_add(text, "After a period without a leader, ");
        describe_partition_moves(handover, text);
        text_add(text, ".");
    } else {
        text_add(text, "Broker %" PRId32 " %s", handover->broker,
                 stopped            ? "was shut down"
                 : handover->fenced ? "was fenced"
                                    : "lost its leadership");
        if (dated)
            text_add(text, " %s %s", handover->fenced ? "at" : "by",
                     log_line_time_text(logs, handover->at).text);
        if (handover->timed_out)
            text_add(text, " when its session timed out");
        if (sentence && !stopped)
            text_add(text, ". It %s", sentence);
        text_add(text, handover->led ? ". " : ".");
    }
    if (handover->led && handover->broker != KAFKA_NOBODY) {
        describe_partition_moves(handover, text);
        text_add(text, ".");
    } else if (handover->changed > 0) {
        text_add(text, " The leader or ISR of %s partition%s changed.",
                 short_count((uint64_t)handover->changed).text, handover->changed == 1 ? "" : "s");
    }
    if (handover->unclean)
        text_add(text, " Acknowledged records may have been lost in %s unclean election%s.",
                 short_count(handover->unclean).text, handover->unclean == 1 ? "" : "s");
    if (handover->exit)
        text_add(text, " Broker %" PRId32 " was fenced at %s.", handover->broker,
                 log_line_time_text(logs, handover->exit).text);
    if (handover->back)
        text_add(text, " Broker %" PRId32 " was unfenced at %s.", handover->broker,
                 log_line_time_text(logs, handover->back).text);
    else if (handover->fenced)
        text_add(text, " Broker %" PRId32 " is still fenced at the end.", handover->broker);
}

/* If it is unknown why the broker lost its partitions, appends which log would show the cause. */
static void suggest_logs_for_lost_partitions(const struct logged_brokers *brokers,
                                             const struct handover *handover, struct text *text)
{
    const struct incident *incident = brokers->incident;
    uint64_t at_ns = handover->at->low_ns, active = active_controller(incident, at_ns);
    if (!has_unknown_cause(handover))
        return;
    if (!handover->timed_out) {
        text_add(text, "Collect controller.log from the active controller");
        if (active)
            text_add(text, " (node %" PRIu64 ")", active - 1);
        text_add(text, " to see whether and why a broker was fenced.");
    } else if (handover->cause == HANDOVER_SILENT ||
               member_log_covers(incident->logs, member_of_broker(handover->broker), at_ns,
                                 at_ns)) {
        text_add(text,
                 "Check the system journal and the GC log on broker %" PRId32
                 " to see whether its process exited or hung.",
                 handover->broker);
    } else {
        text_add(
            text,
            "Collect server.log from broker %" PRId32
            ". Look for a restart (a crash) or \"Unable to send a heartbeat\" (a network fault).",
            handover->broker);
    }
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

/* Appends the start of a sentence about the partitions in that state, such as "7 of 50 partitions
 * have". */
static void add_partitions_have_phrase(const struct logged_brokers *brokers,
                                       enum logged_health health, struct text *text)
{
    if (brokers->healths[health] == 1)
        text_add(text, "partition %s has", next_partition_with_health(brokers, health, NULL)->name);
    else
        text_add(text, "%s of %s partitions have", short_count(brokers->healths[health]).text,
                 short_count(count_existing_partitions(brokers)).text);
}

/* Appends how many partitions lack a leader or in-sync replicas at the end of the logs. */
static void describe_partition_health(const struct logged_brokers *brokers, struct text *text)
{
    static const char *const lacks[] = {
        [HEALTH_LEADERLESS] = "no leader",
        [HEALTH_UNDER_MIN_ISR] = "too few in-sync replicas for writes with acks=all",
        [HEALTH_UNDER_REPLICATED] = "an out-of-sync replica",
        [HEALTH_UNKNOWN] = "a leader or ISR that these logs do not show",
    };
    size_t count = 0, position = 0;
    for (enum logged_health health = 0; health < HEALTH_HEALTHY; health++)
        count += brokers->healths[health] > 0;
    bool none_known = count_existing_partitions(brokers) == brokers->healths[HEALTH_UNKNOWN];
    if ((count == 0 || none_known) && ends_without_controller(brokers)) {
        text_add(text, "Some partitions may be offline, because they cannot fail over without an "
                       "active controller.");
        return;
    }
    if (none_known) {
        text_add(text,
                 "These logs do not show whether the partitions have leaders and enough in-sync "
                 "replicas at the end. To find out, add state-change.log from all brokers.");
        return;
    }
    if (count == 0 && brokers->incident->logs->forgotten_ns) {
        text_add(text, "The most recently logged partitions are healthy, but these logs are too "
                       "long for raftsim to track every partition.");
        return;
    }
    text_add(text, "At the end, ");
    if (count == 0 && count_existing_partitions(brokers) == 1)
        text_add(text,
                 "%s, the only partition in these logs, has a leader and all replicas in sync",
                 next_partition_with_health(brokers, HEALTH_HEALTHY, NULL)->name);
    else if (count == 0)
        text_add(text, "all %s partitions in these logs have a leader and all replicas in sync",
                 short_count(count_existing_partitions(brokers)).text);
    for (enum logged_health health = 0; health < HEALTH_HEALTHY; health++) {
        if (!brokers->healths[health])
            continue;
        text_add(text, "%s", list_separator(position++, count));
        add_partitions_have_phrase(brokers, health, text);
        text_add(text, " %s", lacks[health]);
    }
    text_add(text, brokers->has_decisions
                       ? "."
                       : ", unless a broker was fenced after its log ends. To rule that out, add "
                         "controller.log from the active controller.");
}

static bool is_still_fenced(const struct handover *handover)
{
    return handover->fenced && !handover->back;
}

static void add_still_fenced_brokers(const struct logged_brokers *brokers, size_t count,
                                     struct text *text)
{
    size_t position = 0, shown = min_u64(count, NAMES_SHOWN);
    text_add(text, count == 1 ? " Broker " : " Brokers ");
    for (size_t i = 0; i < brokers->handover_count && position < shown; i++)
        if (is_still_fenced(&brokers->handovers[i]))
            text_add(text, "%s%" PRId32, list_separator(position++, shown + (shown < count)),
                     brokers->handovers[i].broker);
    if (shown < count)
        text_add(text, " and %s more", short_count(count - shown).text);
    text_add(text, " %s still fenced.", count == 1 ? "is" : "are");
}

/* Appends how often brokers were fenced or lost partitions, and describes the latest such event. */
static void describe_broker_history(const struct logged_brokers *brokers, struct text *text)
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
        return;
    if (out > (size_t)is_still_fenced(last))
        add_still_fenced_brokers(brokers, out, text);
    if (fenced > 1)
        text_add(text, " Brokers were fenced %s", short_times(fenced).text);
    if (fenced > 1 && moves)
        text_add(text, ", and partitions lost their leader %s", short_times(moves).text);
    if (!fenced && moves > 1)
        text_add(text, " Partitions lost their leader %s", short_times(moves).text);
    bool are_several = fenced > 1 || (!fenced && moves > 1);
    text_add(text, are_several ? ". Most recently, " : " ");
    size_t start = text->count;
    describe_lost_partitions(brokers->incident->logs, last, true, text);
    if (are_several)
        lower_initial(text, start);
    if (last->cause == HANDOVER_UNKNOWN)
        text_add(text, " These logs do not show why.");
}

void append_brokers_summary(const struct logged_brokers *brokers, struct text *text)
{
    if (!brokers)
        return;
    begin_sentence(text);
    describe_partition_health(brokers, text);
    describe_broker_history(brokers, text);
}

/* ---- the sections of the text output ---- */

static void add_broker_ids(const struct kafka_brokers *brokers, struct text *text)
{
    for (int32_t i = 0; i < brokers->count; i++)
        text_add(text, "%s%" PRId32, i ? "," : "", brokers->ids[i]);
}

/* Appends the partition's name, replicas, leader and ISR, and which log line shows them. */
static void describe_partition_state(const struct logs *logs,
                                     const struct logged_partition *partition, struct text *text)
{
    text_add(text, "%s: replicas ", partition->name);
    add_broker_ids(&partition->replicas, text);
    if (!partition->has_replicas)
        text_add(text, "%s", partition->replicas.count ? " at least" : "unknown");
    if (partition->leader >= 0)
        text_add(text, ", leader %" PRId32, partition->leader);
    if (partition->isr.count > 0) {
        text_add(text, ", ISR ");
        add_broker_ids(&partition->isr, text);
    }
    if (partition->min_isr && partition->health != HEALTH_LEADERLESS)
        text_add(text, ", min.insync.replicas %" PRId32, partition->min_isr);
    text_add(text, " (");
    append_file_and_line(logs, partition->at, text);
    text_add(text, ")");
}

/* Prints how to recover unhealthy partitions, which logs to collect for unknown ones, and a command
 * that checks their state. */
static void print_partition_advice(struct doc *doc, const struct logged_brokers *brokers)
{
    bool leaderless = brokers->healths[HEALTH_LEADERLESS];
    if (leaderless)
        text_add(doc_paragraph(doc, "  advice", TEXT_COLUMN),
                 "Start or reconnect the replica that was last in sync, because no other is "
                 "guaranteed to have all records. An unclean election (kafka-leader-election.sh "
                 "--election-type unclean) can lose acknowledged records permanently.");
    else if (brokers->healths[HEALTH_UNDER_MIN_ISR])
        text_add(
            doc_paragraph(doc, "  advice", TEXT_COLUMN),
            "Start or reconnect the replicas that are not in sync. Lowering min.insync.replicas "
            "allows writes again, but one more failure can then lose those writes.");
    if (brokers->healths[HEALTH_UNKNOWN] || !count_existing_partitions(brokers))
        text_add(doc_paragraph(doc, "  next", TEXT_COLUMN),
                 "Collect state-change.log from %s. At INFO level, only the replicas log a "
                 "partition's leader and ISR.",
                 logs_show_partition_leaders(brokers) ? "these partitions' other replicas"
                                                      : "the brokers");
    text_add(doc_command(doc, "  check", TEXT_COLUMN),
             "kafka-topics.sh --bootstrap-server HOST:PORT --describe --%s-partitions",
             leaderless ? "unavailable" : "under-replicated");
}

/* Prints the PARTITIONS section: examples of each unhealthy or unknown state, then advice. Prints
 * nothing if there are partitions and all are healthy. */
static void print_unhealthy_partitions(struct doc *doc, const struct logged_brokers *brokers,
                                       bool verbose)
{
    static const char *const labels[] = {"  no leader", "  under min ISR", "  out of sync",
                                         "  unknown"};
    if (count_existing_partitions(brokers) &&
        count_existing_partitions(brokers) == brokers->healths[HEALTH_HEALTHY])
        return;
    doc_heading(doc, "PARTITIONS");
    doc_print(doc, " at the end\n");
    for (enum logged_health health = 0; health < HEALTH_HEALTHY; health++) {
        const struct logged_partition *partition = NULL;
        size_t shown = min_u64(brokers->healths[health], verbose ? PARTITIONS_SHOWN : 1);
        for (size_t i = 0; i < shown; i++) {
            partition = next_partition_with_health(brokers, health, partition);
            describe_partition_state(brokers->incident->logs, partition,
                                     doc_paragraph(doc, i ? "" : labels[health], TEXT_COLUMN));
        }
        if (shown < brokers->healths[health])
            text_add(doc_paragraph(doc, "", TEXT_COLUMN),
                     ".. %s more; --format json lists them all",
                     short_count(brokers->healths[health] - shown).text);
    }
    print_partition_advice(doc, brokers);
}

/* Appends the file and line number of the log lines that show the broker's loss of its partitions
 * and the cause. */
static void add_line_references(const struct logs *logs, const struct handover *handover,
                                struct text *text)
{
    text_add(text, " (");
    append_file_and_line(logs, handover->at, text);
    if (handover->sign) {
        text_add(text, ", ");
        append_file_and_line(logs, handover->sign, text);
    }
    text_add(text, ")");
}

/* Prints the BROKERS section: the latest events in which a broker lost its partitions. Then
 * suggests logs to collect for unknown causes. */
static void print_broker_events(struct doc *doc, const struct logged_brokers *brokers)
{
    size_t count = brokers->handover_count, first = count - min_u64(count, HANDOVERS_SHOWN);
    struct map already_printed = {0};
    doc_heading(doc, "BROKERS");
    if (first)
        doc_print(doc, ": the last %d of %s events; --format json lists them all", HANDOVERS_SHOWN,
                  short_count(count).text);
    doc_print(doc, "\n");
    struct short_text day = {""};
    for (size_t i = first; i < count; i++) {
        struct time_range at = log_line_time_range(brokers->handovers[i].at);
        if (update_day_heading(brokers->incident->logs, at, &day))
            doc_print(doc, "  %s\n", day.text);
        char label[sizeof(struct short_text) + 2];
        snprintf(label, sizeof label, "  %s", clock_text(at).text);
        struct text *text = doc_paragraph(doc, label, TEXT_COLUMN);
        describe_lost_partitions(brokers->incident->logs, &brokers->handovers[i], false, text);
        add_line_references(brokers->incident->logs, &brokers->handovers[i], text);
    }
    for (size_t i = first; i < count; i++) {
        struct text text = {0};
        suggest_logs_for_lost_partitions(brokers, &brokers->handovers[i], &text);
        if (text.count && (*map_put(&already_printed, name_hash(text_of(&text)), 0, 0))++ == 0)
            text_add(doc_paragraph(doc, "  next", TEXT_COLUMN), "%s", text_of(&text));
        text_close(&text);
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
    if (is_needed)
        print_broker_events(doc, brokers);
}

/* ---- JSON ---- */

/* Adds null if the value is negative. */
static void json_add_int_or_null(cJSON *object, const char *name, int32_t value)
{
    cJSON_AddItemToObject(object, name, value < 0 ? cJSON_CreateNull() : cJSON_CreateNumber(value));
}

static void json_add_broker_ids(cJSON *object, const char *name,
                                const struct kafka_brokers *brokers)
{
    cJSON_AddItemToObject(object, name,
                          brokers->count < 0 ? cJSON_CreateNull()
                                             : cJSON_CreateIntArray(brokers->ids, brokers->count));
}

static void json_add_line_reference(cJSON *object, const char *name, const struct logs *logs,
                                    const struct fact *fact)
{
    if (!fact) {
        cJSON_AddNullToObject(object, name);
        return;
    }
    cJSON *line = cJSON_AddObjectToObject(object, name);
    struct text at = {0};
    text_add(&at, "%sT%sZ", date_text((struct time_range){fact->low_ns, fact->low_ns}).text,
             clock_text((struct time_range){fact->low_ns, fact->low_ns}).text);
    cJSON_AddStringToObject(line, "at", text_of(&at));
    cJSON_AddStringToObject(line, "file", logs->sources[fact->source].path);
    tree_add_count(line, "line", fact->line);
    text_close(&at);
}

/* Returns JSON for one event in which a broker lost its partitions. */
static cJSON *lost_partitions_to_json(const struct logged_brokers *brokers,
                                      const struct handover *handover)
{
    const struct logs *logs = brokers->incident->logs;
    cJSON *tree = cJSON_CreateObject();
    struct text text = {0};
    json_add_int_or_null(tree, "broker", handover->broker);
    json_add_line_reference(tree, "began", logs, handover->at);
    if (handover->fenced || handover->cause == HANDOVER_MOVE)
        cJSON_AddBoolToObject(tree, "fenced", handover->fenced);
    else
        cJSON_AddNullToObject(tree, "fenced");
    tree_add_text(tree, "cause", causes[handover->cause].name);
    json_add_line_reference(tree, "evidence", logs, handover->sign);
    json_add_line_reference(tree, "unfenced", logs, handover->back);
    cJSON *successors = cJSON_AddArrayToObject(tree, "new_leaders");
    for (size_t i = 0; i < handover->successor_count; i++) {
        cJSON *successor = cJSON_CreateObject();
        json_add_int_or_null(successor, "broker", handover->successors[i].broker);
        tree_add_count(successor, "partitions", handover->successors[i].count);
        cJSON_AddItemToArray(successors, successor);
    }
    tree_add_count(tree, "unclean", handover->unclean);
    describe_lost_partitions(brokers->incident->logs, handover, true, &text);
    tree_add_text(tree, "text", text_of(&text));
    text_clear(&text);
    suggest_logs_for_lost_partitions(brokers, handover, &text);
    tree_add_text(tree, "fetch", text.count ? text_of(&text) : NULL);
    text_close(&text);
    return tree;
}

void json_add_brokers(cJSON *object, const struct logged_brokers *brokers)
{
    if (!brokers)
        return;
    cJSON *partitions = cJSON_AddArrayToObject(object, "partitions");
    for (size_t i = 0; i < brokers->partition_count; i++) {
        const struct logged_partition *partition = &brokers->partitions[i];
        if (partition->health == HEALTH_COUNT)
            continue;
        cJSON *tree = cJSON_CreateObject();
        cJSON_AddStringToObject(tree, "name", partition->name);
        cJSON_AddStringToObject(tree, "state", health_names[partition->health]);
        json_add_int_or_null(tree, "leader", partition->leader);
        json_add_broker_ids(tree, "isr", &partition->isr);
        json_add_broker_ids(tree, "replicas", &partition->replicas);
        json_add_int_or_null(tree, "min_isr",
                             partition->min_isr ? partition->min_isr : KAFKA_NOT_LOGGED);
        cJSON_AddItemToArray(partitions, tree);
    }
    cJSON *handovers = cJSON_AddArrayToObject(object, "handovers");
    for (size_t i = 0; i < brokers->handover_count; i++)
        cJSON_AddItemToArray(handovers, lost_partitions_to_json(brokers, &brokers->handovers[i]));
}
