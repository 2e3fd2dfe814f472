/* Builds the HTML page's JSON for partitions: their outages, their leaders and their in-sync
 * replicas. */
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/explain/page/picture/parts.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/partition_outage.h"
#include "sim/observe/measure/service.h"
#include "sim/show/ending.h"
#include "sim/show/json/tree.h"

enum { ROWS_MAX = 8, NAMES_MAX = 3 };

static uint64_t episode_length_ns(const struct run *run, const struct partition_episode *episode)
{
    uint64_t end_ns = episode->outcome == PARTITION_OPEN ? run->simulated_ns : episode->end_ns;
    return end_ns - episode->begin_ns;
}

/* Returns true if the partition really lost a leader, unlike at startup or when the same leader was
 * re-elected. */
static bool is_leader_loss(const struct partition_episode *episode)
{
    return episode->cause != PARTITION_LOST_START && episode->outcome != PARTITION_KEPT;
}

/* ---- outages ---- */

/* Returns the number of recorded events up to `at_ns`. */
static size_t count_events_until(const struct recording *recording, uint64_t at_ns)
{
    size_t low = 0, high = recording->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (recording->recorded_events[middle].record.at_ns <= at_ns)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* Returns when the controller last heard from the lost leader. Returns NS_MAX if no heartbeat
 * arrived in the two session timeouts before the controller's decision. */
static uint64_t last_heartbeat_ns(const struct facts *facts,
                                  const struct partition_episode *episode)
{
    uint64_t session_ns = facts->report->run->scenario->elector_options.timeout_ns;
    const struct recorded_event *recorded_events = facts->recording->recorded_events;
    for (size_t i = count_events_until(facts->recording, episode->decided_ns); i-- > 0;) {
        const struct record *record = &recorded_events[i].record;
        if (record->at_ns + 2 * session_ns < episode->decided_ns)
            break;
        if (record->kind == RECORD_DELIVERED && record->message == RAFT_MSG_BROKER_HEARTBEAT &&
            record->peer == episode->lost)
            return record->at_ns;
    }
    return NS_MAX;
}

/* Adds "session" as [broker, from, to] if the election had to wait for the lost leader's session to
 * expire. Returns false otherwise. */
static bool add_session_expiry_span(const struct facts *facts,
                                    const struct partition_episode *episode, cJSON *item)
{
    static const uint32_t losses = 1u << PARTITION_LOST_CRASH | 1u << PARTITION_LOST_PAUSE |
                                   1u << PARTITION_LOST_ISOLATE | 1u << PARTITION_LOST_SESSION;
    bool waits = facts->report->run->scenario->elector->controller && losses >> episode->cause & 1;
    uint64_t from_ns =
        waits && episode->decided_ns < NS_MAX ? last_heartbeat_ns(facts, episode) : NS_MAX;
    if (from_ns >= NS_MAX)
        return false;
    cJSON *session = cJSON_AddArrayToObject(item, "session");
    cJSON_AddItemToArray(session, cJSON_CreateNumber(episode->lost));
    cJSON_AddItemToArray(session, microseconds_json(from_ns));
    cJSON_AddItemToArray(session, microseconds_json(episode->decided_ns));
    return true;
}

static void add_failover_phases_json(const struct facts *facts,
                                     const struct partition_episode *episode, cJSON *item)
{
    bool session = add_session_expiry_span(facts, episode, item);
    cJSON *parts = cJSON_AddArrayToObject(item, "parts");
    struct text words = {0};
    if (episode->outcome != PARTITION_ELECTED || episode->decided_ns <= episode->begin_ns ||
        episode->elected_ns < episode->decided_ns || episode->end_ns < episode->elected_ns)
        return;
    if (session)
        text_add(&words, "until %s's session expires",
                 facts->report->run->scenario->nodes[episode->lost].name);
    else
        text_add(&words, "until a leader is chosen");
    add_outage_phase(parts, text_of(&words), episode->decided_ns);
    add_outage_phase(parts, "to commit the change", episode->elected_ns);
    add_outage_phase(parts, "until the new leader takes over", episode->end_ns);
    text_close(&words);
}

/* Attaches the outage's explanation, which exists only for the worst outages. */
static void attach_outage_explanation(const struct facts *facts,
                                      const struct partition_episode *episode, const cJSON *told,
                                      cJSON *item)
{
    struct partition_outage outages[PARTITION_OUTAGES_MAX];
    uint32_t count = run_partition_outages(facts->report->run, outages);
    for (uint32_t i = 0; i < count && i < (uint32_t)cJSON_GetArraySize(told); i++)
        if (outages[i].episode && outages[i].from_ns == episode->begin_ns) {
            cJSON_AddItemToObject(item, "told",
                                  cJSON_Duplicate(cJSON_GetArrayItem(told, (int)i), true));
            return;
        }
}

/* Adds the cause, such as "its leader's broker crashed". For several partitions, "its" becomes
 * "their". */
static void append_leader_loss_cause(const struct run *run, const struct partition_episode *episode,
                                     bool several, struct text *text)
{
    struct text cause = {0};
    partition_loss_text(run->cluster, episode, &cause);
    if (several && strncmp(text_of(&cause), "its ", 4) == 0)
        text_add(text, ": their %s", text_of(&cause) + 4);
    else
        text_add(text, ": %s", text_of(&cause));
    text_close(&cause);
}

/* Returns a single JSON outage for a group of partitions that lost their leaders at the same
 * instant for the same reason. */
static cJSON *grouped_outage_json(const struct facts *facts, const struct partition_episode *items,
                                  uint32_t count, const cJSON *told)
{
    const struct run *run = facts->report->run;
    const struct partition_episode *longest = items;
    struct text names = {0};
    for (uint32_t i = 0; i < count; i++) {
        if (i < NAMES_MAX)
            text_add(&names, "%s%s", i ? ", " : "",
                     partition_name(run->scenario, items[i].partition).text);
        if (episode_length_ns(run, &items[i]) > episode_length_ns(run, longest))
            longest = &items[i];
    }
    if (count > NAMES_MAX)
        text_add(&names, " and %u more", count - NAMES_MAX);
    append_leader_loss_cause(run, items, count > 1, &names);
    cJSON *item = cJSON_CreateObject();
    cJSON_AddNumberToObject(item, "partitions", count);
    cJSON_AddItemToObject(item, "at", microseconds_json(items->begin_ns));
    cJSON_AddItemToObject(
        item, "end",
        microseconds_json(longest->outcome == PARTITION_OPEN ? NS_MAX : longest->end_ns));
    cJSON_AddStringToObject(item, "cause", text_of(&names));
    cJSON_AddNumberToObject(item, "leader", longest->leader);
    add_failover_phases_json(facts, longest, item);
    attach_outage_explanation(facts, items, told, item);
    text_close(&names);
    return item;
}

/* Adds the periods in which producers waited although their partition had a leader most of the
 * time. */
static void add_write_stalls_json(const struct facts *facts, const cJSON *told, cJSON *outages)
{
    const struct run *run = facts->report->run;
    struct partition_outage stalls[PARTITION_OUTAGES_MAX];
    uint32_t count = run_partition_outages(run, stalls);
    for (uint32_t i = 0; i < count; i++) {
        const struct partition_outage *stall = &stalls[i];
        struct text cause = {0};
        if (stall->episode)
            continue;
        text_add(&cause, "writes stalled on %s",
                 partition_name(run->scenario, stall->partition).text);
        if (stall->alike)
            text_add(&cause, " and %u more", stall->alike);
        cJSON *item = cJSON_CreateObject();
        cJSON_AddBoolToObject(item, "stall", true);
        cJSON_AddNumberToObject(item, "partitions", stall->alike + 1);
        cJSON_AddItemToObject(item, "at", microseconds_json(stall->from_ns));
        cJSON_AddItemToObject(item, "end", microseconds_json(stall->open ? NS_MAX : stall->to_ns));
        cJSON_AddStringToObject(item, "cause", text_of(&cause));
        cJSON_AddArrayToObject(item, "parts");
        if (i < (uint32_t)cJSON_GetArraySize(told))
            cJSON_AddItemToObject(item, "told",
                                  cJSON_Duplicate(cJSON_GetArrayItem(told, (int)i), true));
        cJSON_AddItemToArray(outages, item);
        text_close(&cause);
    }
}

static void add_partition_outages(const struct facts *facts, cJSON *outages)
{
    const struct partition_episode *items;
    uint32_t count = measures_partitions(facts->report->run->measures, &items);
    cJSON *told = partition_outage_paragraphs(&(struct explained_run){facts->report, facts->watch});
    for (uint32_t first = 0, end; first < count; first = end) {
        end = first + 1;
        while (end < count && items[end].begin_ns == items[first].begin_ns &&
               items[end].cause == items[first].cause && is_leader_loss(&items[end]))
            end++;
        if (is_leader_loss(&items[first]))
            cJSON_AddItemToArray(outages,
                                 grouped_outage_json(facts, &items[first], end - first, told));
    }
    add_write_stalls_json(facts, told, outages);
    cJSON_Delete(told);
}

/* ---- one chart row per partition ---- */

/* Returns the longest wait of the partition's producers, or 0 if it is below LONG_WAIT_NS. */
static uint64_t longest_write_stall_ns(const struct run *run, uint32_t partition)
{
    struct stall stall = partition_longest_wait(run->measures, partition);
    return stall.to_ns - stall.from_ns >= LONG_WAIT_NS ? stall.to_ns - stall.from_ns : 0;
}

/* Chooses up to ROWS_MAX partitions to draw in the chart, preferring those with the longest outages
 * or write stalls. Returns a flag per partition, in an array that the caller frees. */
static bool *choose_partition_rows(const struct facts *facts)
{
    const struct run *run = facts->report->run;
    const struct partition_episode *items;
    uint32_t count = run->scenario->layout.partition_count;
    uint32_t episodes = measures_partitions(run->measures, &items);
    uint64_t *outage_ns = allocate(count, sizeof *outage_ns);
    bool *chosen = allocate(count, sizeof *chosen);
    for (uint32_t i = 0; i < count; i++)
        outage_ns[i] = longest_write_stall_ns(run, i);
    for (uint32_t i = 0; i < episodes; i++) {
        uint64_t *most = &outage_ns[items[i].partition];
        if (is_leader_loss(&items[i]) && episode_length_ns(run, &items[i]) > *most)
            *most = episode_length_ns(run, &items[i]);
    }
    for (uint32_t row = 0; row < ROWS_MAX && row < data_partition_count(run->scenario); row++) {
        uint32_t best = UINT32_MAX;
        for (uint32_t i = 0; i < count; i++)
            if (!chosen[i] && !is_offsets_partition(run->scenario, i) &&
                (best == UINT32_MAX || outage_ns[i] > outage_ns[best]))
                best = i;
        chosen[best] = true;
    }
    free(outage_ns);
    return chosen;
}

/* Returns a partition's state as [from, leader, in-sync replicas...]. It holds until the next
 * change. */
static cJSON *partition_state_json(const struct facts *facts, const struct partition_move *move)
{
    const struct metadata_layout *layout = &facts->report->run->scenario->layout;
    cJSON *item = cJSON_CreateArray();
    cJSON_AddItemToArray(item, microseconds_json(move->at_ns));
    cJSON_AddItemToArray(item, cJSON_CreateNumber(move->node));
    for (uint32_t position = 0; position < layout->stride; position++)
        if (move->isr & metadata_at(position))
            cJSON_AddItemToArray(
                item, cJSON_CreateNumber(metadata_replica(layout, move->partition, position)));
    return item;
}

static cJSON *partition_history_json(const struct facts *facts, uint32_t partition)
{
    const struct run *run = facts->report->run;
    const struct partition_episode *items;
    uint32_t count = measures_partitions(run->measures, &items);
    cJSON *row = cJSON_CreateObject();
    cJSON_AddStringToObject(row, "name", partition_name(run->scenario, partition).text);
    cJSON *changes = cJSON_AddArrayToObject(row, "changes");
    for (size_t i = 0; i < facts->recording->move_count; i++) {
        const struct partition_move *move = &facts->recording->moves[i];
        if (move->partition == partition && move->kind == RECORD_PARTITION_CHANGED)
            cJSON_AddItemToArray(changes, partition_state_json(facts, move));
    }
    if (longest_write_stall_ns(run, partition)) {
        struct stall longest = partition_longest_wait(run->measures, partition);
        cJSON *stall = cJSON_AddArrayToObject(row, "stall");
        cJSON_AddItemToArray(stall, microseconds_json(longest.from_ns));
        cJSON_AddItemToArray(stall, microseconds_json(longest.to_ns));
    }
    cJSON *without = cJSON_AddArrayToObject(row, "without");
    for (uint32_t i = 0; i < count; i++) {
        if (items[i].partition != partition || items[i].outcome == PARTITION_KEPT)
            continue;
        cJSON *times = cJSON_CreateArray();
        cJSON_AddItemToArray(times, microseconds_json(items[i].begin_ns));
        cJSON_AddItemToArray(
            times,
            microseconds_json(items[i].outcome == PARTITION_OPEN ? NS_MAX : items[i].end_ns));
        cJSON_AddItemToArray(without, times);
    }
    return row;
}

void add_partitions_json(const struct facts *facts, cJSON *tree, cJSON *outages)
{
    uint32_t count = facts->report->run->scenario->layout.partition_count;
    struct explained_run told = {facts->report, facts->watch};
    if (!count)
        return;
    add_partition_outages(facts, outages);
    cJSON *partitions = cJSON_AddObjectToObject(tree, "partitions");
    tree_add_count(partitions, "count", data_partition_count(facts->report->run->scenario));
    cJSON_AddBoolToObject(partitions, "controller",
                          facts->report->run->scenario->elector->controller);
    cJSON_AddItemToObject(partitions, "told", partition_paragraphs(&told));
    cJSON *rows = cJSON_AddArrayToObject(partitions, "rows");
    bool *chosen = choose_partition_rows(facts);
    for (uint32_t i = 0; i < count; i++)
        if (chosen[i])
            cJSON_AddItemToArray(rows, partition_history_json(facts, i));
    free(chosen);
}

/* ---- brokers ---- */

static void append_led_partition_count(cJSON *list, uint64_t at_ns, uint32_t count)
{
    cJSON *item = cJSON_CreateArray();
    cJSON_AddItemToArray(item, microseconds_json(at_ns));
    cJSON_AddItemToArray(item, cJSON_CreateNumber(count));
    cJSON_AddItemToArray(list, item);
}

cJSON *led_partition_counts_json(const struct recording *recording, uint32_t node)
{
    cJSON *list = cJSON_CreateArray();
    uint64_t since_ns = 0;
    uint32_t count = 0, told = 0;
    /* Keep a flag per partition to avoid counting it twice: a leader reports the partition again in
     * each new epoch, without giving it up first. */
    bool *leads = allocate(recording->run->scenario->layout.partition_count + 1, sizeof *leads);
    for (size_t i = 0; i < recording->move_count; i++) {
        const struct partition_move *move = &recording->moves[i];
        if (move->node != node || move->kind == RECORD_PARTITION_CHANGED)
            continue;
        if (move->at_ns != since_ns && count != told) { /* merge all changes at the same instant */
            append_led_partition_count(list, since_ns, count);
            told = count;
        }
        since_ns = move->at_ns;
        count -= leads[move->partition];
        leads[move->partition] = move->kind == RECORD_PARTITION_LED;
        count += leads[move->partition];
    }
    free(leads);
    if (count != told)
        append_led_partition_count(list, since_ns, count);
    return list;
}
