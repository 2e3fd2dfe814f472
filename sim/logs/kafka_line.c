#include "sim/logs/kafka_line.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/text.h"

const char *kafka_text_after(const char *text, const char *label)
{
    const char *at = text ? strstr(text, label) : NULL;
    return at ? at + strlen(label) : NULL;
}

bool kafka_number_after(const char *text, const char *label, uint64_t *number)
{
    const char *at = kafka_text_after(text, label);
    if (!at || !isdigit((unsigned char)*at))
        return false;
    *number = strtoull(at, NULL, 10);
    return true;
}

/* ---- values ---- */

/* Parses a non-negative number. Returns KAFKA_NOBODY for "-1", and KAFKA_NOT_LOGGED if `at` is NULL
 * or holds no such number. */
static int32_t parse_int_at(const char *at)
{
    uint64_t number;
    if (at && starts_with(at, "-1"))
        return KAFKA_NOBODY;
    return kafka_number_after(at, "", &number) && number <= INT32_MAX ? (int32_t)number
                                                                      : KAFKA_NOT_LOGGED;
}

static int32_t parse_int_after(const char *text, const char *label)
{
    return parse_int_at(kafka_text_after(text, label));
}

/* Parses a list of brokers such as "[1, 3]", "[1,3]" or "1,3 ". A truncated list counts as
 * missing. */
static struct kafka_brokers parse_broker_list(const char *at)
{
    struct kafka_brokers brokers = {0};
    for (at = at ? at + (*at == '[') : ""; parse_int_at(at) >= 0;) {
        if (brokers.count == KAFKA_REPLICAS_MAX)
            return (struct kafka_brokers){.count = KAFKA_NOT_LOGGED};
        brokers.ids[brokers.count++] = parse_int_at(at);
        at += strspn(at, "0123456789");
        at += *at == ',' ? strspn(at, ", ") : 0;
    }
    return *at == ']' || *at == ' ' ? brokers : (struct kafka_brokers){.count = KAFKA_NOT_LOGGED};
}

/* Returns a field's new value, or NULL. A whole partition is logged as "name=VALUE" for each field,
 * and a change as "name: OLD -> VALUE". */
static const char *find_new_field_value(const char *text, const char *name)
{
    for (const char *at = kafka_text_after(text, name); at; at = kafka_text_after(at, name))
        if (*at == '=' || *at == ':')
            return *at == '=' ? at + 1 : kafka_text_after(at, " -> ");
    return NULL;
}

static size_t topic_name_length(const char *at)
{
    return strspn(at, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-");
}

/* Returns 0 if the text gives no topic id. */
static uint64_t hash_of_topic_id_in(const char *text)
{
    enum { ID_SIZE = 22 };
    char id[ID_SIZE + 1] = "";
    const char *at = kafka_text_after(text, " with topic ");
    at = at ? at : kafka_text_after(text, " with ");
    if (!at || !(starts_with(at, "id ") || starts_with(at, "ID ")))
        return 0;
    at += strlen(starts_with(at + 3, "Some(") ? "id Some(" : "id ");
    if (topic_name_length(at) < ID_SIZE)
        return 0;
    memcpy(id, at, ID_SIZE);
    return name_hash(id);
}

/* ---- lines ---- */

enum line_subject { OF_NOTHING, OF_BROKER, OF_TOPIC, OF_PARTITION };

/* The known kinds of line. A line must start with the text in `begins` and contain the text in
 * `holds`. The line's broker, topic or partition comes right after `begins`. The first match
 * wins. */
static const struct form {
    const char *begins, *holds;
    enum kafka_event event;
    enum line_subject subject;
} forms[] = {
#define CHANGE "Replayed BrokerRegistrationChangeRecord modifying the registration for broker "
#define CONFIG "Replayed ConfigRecord for ConfigResource(type="
    {"Leader ", " starts at leader epoch ", KAFKA_LEADS, OF_PARTITION},
    {"Follower ", " starts at leader epoch ", KAFKA_FOLLOWS, OF_PARTITION},
    {"Skipped the become-leader state change for ", "", KAFKA_KEEPS_ROLE, OF_PARTITION},
    {"Skipped the become-follower state change for ", "", KAFKA_KEEPS_ROLE, OF_PARTITION},
    {"Creating new partition ", "", KAFKA_OPENS, OF_PARTITION},
    {"[Partition ", "] ISR updated to ", KAFKA_ISR_UPDATED, OF_PARTITION},
    {"partition change for ", "", KAFKA_PARTITION_CHANGED, OF_PARTITION},
    {"UNCLEAN partition change for ", "", KAFKA_PARTITION_CHANGED, OF_PARTITION},
    {"Replayed PartitionRecord for new partition ", "", KAFKA_PARTITION_CREATED, OF_PARTITION},
    {"Replayed RemoveTopicRecord for topic ", "", KAFKA_TOPIC_REMOVED, OF_TOPIC},
    {"Fencing broker ", " session has timed out", KAFKA_SESSION_ENDED, OF_BROKER},
    {"Unfenced broker ", " shutdown", KAFKA_SHUTDOWN_GRANTED, OF_BROKER},
    {"Unfenced broker ", " granted fencing", KAFKA_FENCING_GRANTED, OF_BROKER},
    {"The request from broker ", " to unfence has been", KAFKA_UNFENCING_GRANTED, OF_BROKER},
    {"The request from broker ", " to shut down has been", KAFKA_EXIT_GRANTED, OF_BROKER},
    {"Registering a new incarnation of broker ", "", KAFKA_REGISTERED_AGAIN, OF_BROKER},
    {"handleBrokerFenced", ": changing ", KAFKA_PARTITIONS_CHANGE, OF_NOTHING},
    {"enterControlledShutdown", ": changing ", KAFKA_PARTITIONS_CHANGE, OF_NOTHING},
    {CHANGE, " fenced=1,", KAFKA_FENCED, OF_BROKER},
    {CHANGE, " fenced=-1,", KAFKA_UNFENCED, OF_BROKER},
    {CHANGE, " inControlledShutdown=1", KAFKA_SHUTTING_DOWN, OF_BROKER},
    {"Transition from SHUTDOWN to STARTING", "", KAFKA_STARTS, OF_NOTHING},
    {"Transition from STARTED to SHUTTING_DOWN", "", KAFKA_STOPS, OF_NOTHING},
    {"Unable to send a heartbeat ", "", KAFKA_HEARTBEAT_FAILED, OF_NOTHING},
    {"Stopping serving replicas in dir ", "", KAFKA_DISK_FAILED, OF_NOTHING},
    {CONFIG "TOPIC, name='", " min.insync.replicas", KAFKA_MIN_ISR, OF_TOPIC},
    {CONFIG "BROKER, name='')", " min.insync.replicas", KAFKA_MIN_ISR, OF_NOTHING},
    {"Updating topic ", " min.insync.replicas", KAFKA_MIN_ISR, OF_TOPIC},
    {"Updating cluster configuration ", " min.insync.replicas", KAFKA_MIN_ISR, OF_NOTHING},
    {"min.insync.replicas = ", "", KAFKA_STATIC_MIN_ISR, OF_NOTHING},
#undef CHANGE
#undef CONFIG
};

/* Reads the broker, topic or partition at `at`. Returns false if there is none. */
static bool read_subject(enum line_subject subject, const char *at, struct kafka_line *line)
{
    if (subject == OF_NOTHING)
        return true;
    if (subject == OF_BROKER)
        return (line->broker = parse_int_at(at)) >= 0;
    line->name = at;
    line->topic_size = line->name_size = topic_name_length(at);
    line->topic_id = hash_of_topic_id_in(at);
    if (subject == OF_TOPIC)
        return line->name_size > 0;
    size_t dash = line->name_size;
    while (dash > 0 && isdigit((unsigned char)at[dash - 1]))
        dash--;
    line->topic_size = dash - 1;
    return dash > 1 && dash < line->name_size && at[dash - 1] == '-';
}

static void read_partition_fields(const char *text, struct kafka_line *line)
{
    const char *replicas = find_new_field_value(text, "(replicas");
    line->leader = parse_int_at(find_new_field_value(text, " leader"));
    line->old_leader = parse_int_after(text, " leader: ");
    line->leader_epoch = parse_int_at(find_new_field_value(text, " leaderEpoch"));
    line->partition_epoch = parse_int_at(find_new_field_value(text, " partitionEpoch"));
    line->isr = parse_broker_list(find_new_field_value(text, " isr"));
    line->replicas =
        parse_broker_list(replicas ? replicas : find_new_field_value(text, " replicas"));
}

static void read_role_change(const char *text, struct kafka_line *line)
{
    line->leader = parse_int_after(text, " Current leader is ");
    line->old_leader = parse_int_after(text, " Previous leader Some(");
    line->leader_epoch = parse_int_after(text, " starts at leader epoch ");
    line->partition_epoch = parse_int_after(text, " with partition epoch ");
    line->isr = parse_broker_list(kafka_text_after(text, " ISR "));
    /* Kafka 3.9 followers log the new leader as "Previous leader", so ignore that value. */
    if (line->old_leader == line->leader)
        line->old_leader = KAFKA_NOT_LOGGED;
}

static void parse_values_for_event(const char *text, struct kafka_line *line)
{
    const char *setting = kafka_text_after(text, "min.insync.replicas ");
    switch ((int)line->event) {
    case KAFKA_PARTITION_CREATED:
    case KAFKA_PARTITION_CHANGED:
    case KAFKA_KEEPS_ROLE:
        read_partition_fields(text, line);
        break;
    case KAFKA_LEADS:
    case KAFKA_FOLLOWS:
        read_role_change(text, line);
        break;
    case KAFKA_ISR_UPDATED:
        line->leader = parse_int_after(text, " broker=");
        line->isr = parse_broker_list(kafka_text_after(text, " updated to "));
        line->partition_epoch = parse_int_after(text, " version updated to ");
        break;
    case KAFKA_PARTITIONS_CHANGE:
        line->number = parse_int_after(text, ": changing ");
        break;
    case KAFKA_MIN_ISR:
    case KAFKA_STATIC_MIN_ISR: /* "to 2", "-> 2" or "= 2" */
        line->number = parse_int_after(setting, " ") > 0 ? parse_int_after(setting, " ") : 0;
        break;
    default:
        break;
    }
    line->unclean = starts_with(text, "UNCLEAN ");
    line->under_min_isr = strstr(text, "(under-min-isr)") != NULL;
}

static const struct kafka_line empty_line = {.broker = KAFKA_NOT_LOGGED,
                                             .leader = KAFKA_NOT_LOGGED,
                                             .old_leader = KAFKA_NOT_LOGGED,
                                             .leader_epoch = KAFKA_NOT_LOGGED,
                                             .partition_epoch = KAFKA_NOT_LOGGED,
                                             .number = KAFKA_NOT_LOGGED,
                                             .isr.count = KAFKA_NOT_LOGGED,
                                             .replicas.count = KAFKA_NOT_LOGGED};

struct kafka_line kafka_line_read(const char *message)
{
    for (const struct form *form = forms; message && form < forms + countof(forms); form++) {
        if (!starts_with(message, form->begins) || !strstr(message, form->holds))
            continue;
        struct kafka_line line = empty_line;
        line.event = form->event;
        if (!read_subject(form->subject, message + strlen(form->begins), &line))
            break;
        parse_values_for_event(message, &line);
        return line;
    }
    return empty_line;
}

/* ---- compact storage of lines ---- */

/* A compacted line is a readable phrase such as "leads orders-0", then a zero byte, then the
 * values. These are the verbs for that phrase. The hash of the topic's id is stored in
 * fact->count. */
static const char *const verbs[] = {
    [KAFKA_PARTITION_CREATED] = "creates",
    [KAFKA_PARTITION_CHANGED] = "changes",
    [KAFKA_TOPIC_REMOVED] = "removes topic",
    [KAFKA_OPENS] = "opens",
    [KAFKA_LEADS] = "leads",
    [KAFKA_FOLLOWS] = "follows",
    [KAFKA_KEEPS_ROLE] = "keeps its role in",
    [KAFKA_ISR_UPDATED] = "updates the ISR of",
    [KAFKA_MIN_ISR] = "applies min.insync.replicas of",
};

/* A number is packed by subtracting KAFKA_NOT_LOGGED, which makes it non-negative, and writing a
 * varint: base 128, lowest digit first, with the high bit set in all but the last byte. Most
 * numbers take one byte. */
enum { BASE = 128 };

static void pack_number(struct text *text, int32_t number)
{
    int64_t rest = (int64_t)number - KAFKA_NOT_LOGGED;
    do {
        unsigned char digit = (unsigned char)(rest < BASE ? rest : BASE + rest % BASE);
        text_bytes(text, (const char *)&digit, 1);
        rest /= BASE;
    } while (rest);
}

static int32_t unpack_number(const char **at)
{
    int64_t number = KAFKA_NOT_LOGGED;
    for (int64_t weight = 1;; weight *= BASE) {
        unsigned char digit = (unsigned char)*(*at)++;
        number += digit % BASE * weight;
        if (digit < BASE)
            return (int32_t)number;
    }
}

static void pack_brokers(struct text *text, const struct kafka_brokers *brokers)
{
    pack_number(text, brokers->count);
    for (int32_t i = 0; i < brokers->count; i++)
        pack_number(text, brokers->ids[i]);
}

static struct kafka_brokers unpack_brokers(const char **at)
{
    struct kafka_brokers brokers = {.count = unpack_number(at)};
    must(brokers.count <= KAFKA_REPLICAS_MAX);
    for (int32_t i = 0; i < brokers.count; i++)
        brokers.ids[i] = unpack_number(at);
    return brokers;
}

bool kafka_compact_stored_line(struct fact *fact)
{
    enum { NAME_MOST = 260 }; /* room for a topic, a dash and a number */
    const struct kafka_line line = kafka_line_from_stored(fact);
    struct text text = {0};
    if (!line.name || line.name_size > NAME_MOST)
        return false;
    must(line.event < countof(verbs) && verbs[line.event]);
    text_add(&text, "%s %.*s", verbs[line.event], (int)line.name_size, line.name);
    text_bytes(&text, "", 1);
    pack_number(&text, (int32_t)line.event);
    pack_number(&text, (int32_t)(line.name_size - line.topic_size));
    pack_number(&text, line.leader);
    pack_number(&text, line.old_leader);
    pack_number(&text, line.leader_epoch);
    pack_number(&text, line.partition_epoch);
    pack_number(&text, line.number);
    pack_number(&text, line.unclean | line.under_min_isr << 1);
    pack_brokers(&text, &line.isr);
    pack_brokers(&text, &line.replicas);
    free(fact->text);
    fact->text = memcpy(allocate(text.count, 1), text.data, text.count);
    fact->packed = true;
    fact->count = line.topic_id;
    text_close(&text);
    return true;
}

static struct kafka_line unpack_line(const struct fact *fact)
{
    struct kafka_line line = empty_line;
    line.name = strrchr(fact->text, ' ') + 1;
    line.name_size = strlen(line.name);
    line.topic_id = fact->count;
    const char *at = line.name + line.name_size + 1;
    line.event = (enum kafka_event)unpack_number(&at);
    line.topic_size = line.name_size - (size_t)unpack_number(&at);
    line.leader = unpack_number(&at);
    line.old_leader = unpack_number(&at);
    line.leader_epoch = unpack_number(&at);
    line.partition_epoch = unpack_number(&at);
    line.number = unpack_number(&at);
    int32_t flags = unpack_number(&at);
    line.unclean = flags & 1;
    line.under_min_isr = flags & 2;
    line.isr = unpack_brokers(&at);
    line.replicas = unpack_brokers(&at);
    return line;
}

struct kafka_line kafka_line_from_stored(const struct fact *fact)
{
    if (fact->kind != FACT_KAFKA)
        return empty_line;
    if (fact->packed)
        return unpack_line(fact);
    bool has_prefix = (*fact->text >= '0' && *fact->text <= '9') || *fact->text == '=' ||
                      starts_with(fact->text, "Broker");
    struct kafka_line line =
        kafka_line_read(has_prefix ? kafka_text_after(fact->text, "] ") : fact->text);
    if (line.event == KAFKA_LEADS && fact->node - 1 <= INT32_MAX)
        line.leader = (int32_t)(fact->node - 1);
    return line;
}
