/* Converts a run's trace events for its HTML page. Each distinct sentence is stored once, and
 * events refer to it by index. */

#include "sim/base/map.h"
#include "sim/cluster/user_log.h"
#include "sim/explain/page/picture/parts.h"
#include "sim/explain/sections.h"

/* A table of texts that many trace events share, such as "n1 votes for n2 in term 3". Text 0 is
 * empty. */
struct text_table {
    cJSON *list;
    struct map known;
    uint32_t count;
};

/* Adds an array called `name` to `tree`, and returns a table over it whose text 0 is empty. */
static struct text_table create_text_table(cJSON *tree, const char *name)
{
    struct text_table table = {.list = cJSON_AddArrayToObject(tree, name), .count = 1};
    cJSON_AddItemToArray(table.list, cJSON_CreateString(""));
    return table;
}

/* Appends a copy of the text, and returns its index in the table. */
static uint32_t append_to_text_table(struct text_table *table, const char *text)
{
    cJSON_AddItemToArray(table->list, cJSON_CreateString(text));
    return table->count++;
}

/* ---- sentences ---- */

/* Describes the event. The frequent disk events omit their numbers, to share one text. */
static const char *event_sentence(const struct page_source *source, const struct record *record)
{
    const struct run *run = source->report->run;
    const char *node = run->scenario->nodes[record->node].name;
    if (record->kind == RECORD_WRITE)
        return str("%s writes to its disk", node);
    if (record->kind == RECORD_DURABLE)
        return str("%s finishes a disk write", node);
    if (record->kind == RECORD_USER_LOG)
        return str("%s logs: %s", node, user_log_line(run->cluster, record->value)->text);
    return trace_event_text(source->explain, record);
}

/* Hashes an event's index and value, so that events with different numbers get different sentences.
 * Returns 0 for the kinds of event whose sentence does not depend on these numbers. */
static uint64_t hash_of_index_and_value(const struct record *record)
{
    const uint8_t *plain = KINDS(RECORD_SENT, RECORD_DELIVERED, RECORD_LOST, RECORD_WRITE,
                                 RECORD_DURABLE, RECORD_PROPOSED, RECORD_CALLED, RECORD_ANSWERED,
                                 RECORD_BECAME_LEADER, RECORD_SERVING, RECORD_PROPOSAL_FORWARDED);
    return kinds_have(plain, record->kind)
               ? 0
               : (record->index + 1) * UINT64_C(0x9e3779b97f4a7c15) + record->value;
}

/* Returns the index of the event's sentence in the text table, adding the sentence if it is new. */
static uint32_t intern_event_sentence(const struct page_source *source, struct text_table *table,
                                      const struct recorded_event *recorded)
{
    const struct record *record = &recorded->record;
    uint64_t who = (uint64_t)record->node << 48 | (uint64_t)(record->peer & 0xffff) << 32 |
                   (uint64_t)record->kind << 24 | (uint64_t)record->message << 16 |
                   (uint64_t)record->detail << 8 |
                   (recorded->flags & (RECORDED_REJECT | RECORDED_PREVOTE));
    uint64_t *known =
        map_put(&table->known, who, record->term ^ hash_of_index_and_value(record) << 20, 0);
    if (*known)
        return (uint32_t)*known;
    struct str_scope scope = str_scope_begin();
    *known = append_to_text_table(table, event_sentence(source, record));
    str_scope_end(scope);
    return (uint32_t)*known;
}

/* ---- labels ---- */

/* Returns the trace event that supplies this event's label, or NULL. Usually that is the event
 * itself. For a reply that refuses a vote, it is the voter's refusal event, which has the
 * reason. */
static const struct record *event_supplying_label(const struct recording *recording,
                                                  const struct recorded_event *recorded)
{
    if (recorded->record.kind != RECORD_SENT)
        return &recorded->record;
    return recorded->flags & RECORDED_REJECT && recorded->besides
               ? &recording->recorded_events[recorded->besides - 1].record
               : NULL;
}

/* Returns the table index of the name of the event's detail, such as a refusal's reason, adding it
 * if it is new. Returns 0 if `record` is NULL or has no such name. */
static uint32_t intern_event_label(struct text_table *table, const struct record *record)
{
    const char *word = record ? record_detail_name(record) : NULL;
    if (!word)
        return 0;
    uint64_t *known = map_put(&table->known, record_info(record->kind)->detail, record->detail, 0);
    if (!*known)
        *known = append_to_text_table(table, word);
    return (uint32_t)*known;
}

/* ---- the list of events ---- */

struct picture_record *build_page_events(const struct page_source *source, cJSON *tree)
{
    const struct recording *recording = source->recording;
    struct text_table sentences = create_text_table(tree, "sentences"),
                      words = create_text_table(tree, "words");
    struct picture_record *records = allocate(recording->count + 1, sizeof *records);
    for (size_t i = 0; i < recording->count; i++) {
        const struct recorded_event *recorded = &recording->recorded_events[i];
        records[i] = (struct picture_record){
            .at_us = ns_to_us_rounded_up(recorded->record.at_ns),
            .term = recorded->record.term,
            .entry = recorded->entry,
            .node = recorded->record.node,
            .peer = recorded->record.peer,
            .word = intern_event_label(&words, event_supplying_label(recording, recorded)),
            .sentence = intern_event_sentence(source, &sentences, recorded),
            .cause = recorded->cause,
            .besides = recorded->besides,
            .kind = recorded->record.kind,
            .message = recorded->record.message,
            .flags = recorded->flags,
        };
    }
    map_close(&sentences.known);
    map_close(&words.known);
    return records;
}
