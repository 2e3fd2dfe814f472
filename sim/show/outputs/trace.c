#include <string.h>

#include "sim/cluster/brokers/state.h"
#include "sim/cluster/user_log.h"
#include "sim/observe/judge/promise.h"
#include "sim/scenario/message_name.h"
#include "sim/show/output.h"

/* A line is made here and handed over whole; names longer than a line's room cannot occur. */
struct line {
    size_t count;
    char text[4096];
};

static void put(struct line *line, const char *text)
{
    size_t size = strlen(text);
    must(line->count + size < sizeof line->text);
    memcpy(line->text + line->count, text, size);
    line->count += size;
}

static void put_number(struct line *line, uint64_t number)
{
    char digits[20];
    size_t at = sizeof digits;
    do {
        digits[--at] = (char)('0' + number % 10);
        number /= 10;
    } while (number);
    must(line->count + sizeof digits < sizeof line->text);
    memcpy(line->text + line->count, digits + at, sizeof digits - at);
    line->count += sizeof digits - at;
}

static void put_key(struct line *line, const char *key)
{
    put(line, line->count > 1 ? ",\"" : "\"");
    put(line, key);
    put(line, "\":");
}

static void field_number(struct line *line, const char *key, uint64_t number)
{
    put_key(line, key);
    put_number(line, number);
}

static void field_text(struct line *line, const char *key, const char *text)
{
    put_key(line, key);
    put(line, "\"");
    put(line, text);
    put(line, "\"");
}

static void field_node(struct line *line, const char *key, const struct scenario *scenario,
                       uint32_t node)
{
    if (node)
        field_text(line, key, scenario->nodes[node].name);
    else {
        put_key(line, key);
        put(line, "null");
    }
}

static void field_switch(struct line *line, const char *key, bool on)
{
    put_key(line, key);
    put(line, on ? "true" : "false");
}

/* What the record's text about itself is called. */
static const char *detail_key(enum record_detail detail)
{
    switch (detail) {
    case DETAIL_NONE:
    case DETAIL_MESSAGE:
        break;
    case DETAIL_LOSS:
        return "reason";
    case DETAIL_ROLE:
        return "was";
    case DETAIL_CRASH:
    case DETAIL_NOTE:
    case DETAIL_REASON:
    case DETAIL_ELECTOR:
    case DETAIL_STALL:
    case DETAIL_DISCONNECT:
    case DETAIL_COORDINATOR:
    case DETAIL_RESULT:
        return "why";
    case DETAIL_START:
        return "how";
    case DETAIL_CALL:
        return "kind";
    case DETAIL_OUTCOME:
        return "outcome";
    }
    return NULL;
}

static void put_detail(struct line *line, const struct scenario *scenario,
                       enum record_detail detail, const struct record *record)
{
    const char *key = detail_key(detail);
    if (detail == DETAIL_MESSAGE || detail == DETAIL_LOSS || detail == DETAIL_STALL) {
        field_text(line, "kind", message_name_in(scenario, record->message));
        field_switch(line, "reject", record->reject);
    }
    if (key)
        field_text(line, key, record_detail_name(record));
    if (detail == DETAIL_NOTE)
        field_switch(line, "prevote", record->prevote);
}

/* Its control characters are escaped already. */
static void put_user_line(struct line *line, const char *text)
{
    put_key(line, "text");
    put(line, "\"");
    for (; *text; text++)
        put(line, *text == '"' ? "\\\"" : *text == '\\' ? "\\\\" : (char[]){*text, '\0'});
    put(line, "\"");
}

static void put_isr(struct line *line, const struct cluster_state *cluster,
                    const struct record *record)
{
    const struct metadata_layout *layout = cluster->brokers->layout;
    uint32_t partition = (uint32_t)record->index;
    const struct metadata_partition *is =
        &cluster->brokers->items[record->node].metadata.partitions[partition];
    const char *before = "\"";
    if (!is->has_isr)
        return;
    put_key(line, "isr");
    put(line, "[");
    for (uint32_t i = 0; i < layout->stride; i++)
        if (is->isr & metadata_at(i) && metadata_replica(layout, partition, i)) {
            put(line, before);
            put(line, node_name(cluster, metadata_replica(layout, partition, i)));
            put(line, "\"");
            before = ",\"";
        }
    put(line, "]");
}

/* Adds the name of the record's partition, as scenarios write it. */
static void put_partition_name(struct line *line, const struct scenario *scenario,
                               uint32_t partition)
{
    const struct str_scope scope = str_scope_begin();
    field_text(line, "partition_name", partition_name(scenario, partition));
    str_scope_end(scope);
}

static void put_appended(struct line *line, const struct cluster_state *cluster,
                         const struct record *record)
{
    const struct replica *replica = broker_replica(cluster, record->node, (uint32_t)record->index);
    field_number(line, "produced", replica_record_at(replica, record->value)->record);
}

static void field_limit(struct line *line, const char *key, uint64_t ns)
{
    put_key(line, key);
    if (ns == NS_MAX)
        put(line, "null");
    else
        put_number(line, ns);
}

static void put_client(struct line *line, const struct scenario *scenario,
                       const struct client_plan *plan)
{
    static const char *const kinds[] = {[CLIENT_PROPOSES] = "propose",
                                        [CLIENT_PRODUCES] = "produce",
                                        [CLIENT_READS] = "read",
                                        [CLIENT_CONSUMES] = "consume"};
    static const char *const acks[] = {[ACKS_NONE] = "0", [ACKS_LEADER] = "1", [ACKS_ALL] = "all"};
    bool produces = plan->kind == CLIENT_PRODUCES;
    bool replies = produces ? plan->acks != ACKS_NONE
                            : plan->kind == CLIENT_CONSUMES || client_needs_replies(plan);
    field_text(line, "kind", kinds[plan->kind]);
    field_switch(line, "replies", replies);
    field_limit(line, "timeout_ns", replies ? plan->timeout_ns : NS_MAX);
    if (client_uses_topic(plan))
        field_text(line, "topic", scenario->topic_names[plan->topic]);
    if (produces) {
        field_text(line, "acks", acks[plan->acks]);
        field_limit(line, "give_up_ns", plan->give_up_ns);
    }
    if (produces || plan->kind == CLIENT_PROPOSES)
        field_number(line, "every_ns", distribution_median(&plan->every));
    if (plan->kind != CLIENT_READS) {
        field_number(line, "from_ns", plan->from_ns);
        field_limit(line, "until_ns", plan->until_ns ? plan->until_ns : NS_MAX);
    }
    if (plan->read.given) {
        field_number(line, "read_every_ns", distribution_median(&plan->read.every));
        field_number(line, "read_from_ns", plan->read.from_ns);
        field_limit(line, "read_until_ns", plan->read.until_ns);
    }
}

static void flush(struct line *line, FILE *out)
{
    fwrite(line->text, 1, line->count, out);
    line->count = 0;
}

/* Without replies, only a commit shows that a client's command succeeded. */
static bool lists_commands(const struct cluster_state *cluster)
{
    const struct scenario *scenario = cluster->scenario;
    bool needs_commits = !cluster->calls;
    for (uint32_t i = 0; i < scenario->client_count && !needs_commits; i++)
        needs_commits = !client_needs_replies(&scenario->clients[i]);
    return needs_commits && !scenario->layout.partition_count && cluster_knows(cluster, KNOWS_LOGS);
}

/* Lists the commands among the newly committed entries that are still in the node's log. The list
 * has no upper limit, so the line is written in parts. */
static void put_commands(struct line *line, const struct cluster_state *cluster,
                         const struct record *record, FILE *out)
{
    const struct node_state *node = cluster->nodes[record->node];
    const char *before = "";
    put_key(line, "commands");
    put(line, "[");
    for (uint64_t index = max_u64(record->value + 1, node->view->first);
         index <= min_u64(record->index, node->view->last); index++) {
        uint64_t command = node_entry(node, index).id;
        if (command == 0 || command > cluster->commands)
            continue;
        flush(line, out);
        put(line, before);
        put_number(line, command);
        before = ",";
    }
    put(line, "]");
}

static void write_record(const struct cluster_state *cluster, const struct record *record,
                         FILE *out)
{
    const struct scenario *scenario = cluster->scenario;
    const struct record_info *info = record_info(record->kind);
    struct line line;
    line.count = 0;
    put(&line, "{");
    field_number(&line, "at_ns", record->at_ns);
    field_text(&line, "record", info->name);
    field_node(&line, "node", scenario, record->node);
    field_number(&line, "term", record->term);
    if (*info->peer)
        field_node(&line, info->peer, scenario, record->peer);
    if (*info->index)
        field_number(&line, info->index, record->index);
    if (*info->value)
        field_number(&line, info->value, record->value);
    put_detail(&line, scenario, info->detail, record);
    if (record->kind == RECORD_CLIENT)
        put_client(&line, scenario, &scenario->clients[record->index - 1]);
    if (record->kind == RECORD_END) {
        field_number(&line, "duration_ns", record->value);
        field_number(&line, "lengthened_ns", cluster->health_wait.added_ns);
    }
    if (record->kind == RECORD_USER_LOG)
        put_user_line(&line, user_log_line(cluster, record->value)->text);
    if (record->kind == RECORD_PARTITION_CHANGED)
        put_isr(&line, cluster, record);
    if (record->kind == RECORD_PRODUCED)
        field_number(&line, "client", produced_at(cluster->brokers, record->value)->client);
    if (record->kind == RECORD_APPENDED)
        put_appended(&line, cluster, record);
    if (record->kind == RECORD_COMMITTED && lists_commands(cluster))
        put_commands(&line, cluster, record, out);
    if (strcmp(info->index, "partition") == 0 && record->index < scenario->layout.partition_count)
        put_partition_name(&line, scenario, (uint32_t)record->index);
    put(&line, "}\n");
    flush(&line, out);
}

const struct output output_trace = {
    .name = "trace",
    .help = "every record as a line of JSON, as it happens",
    .record = write_record,
};
