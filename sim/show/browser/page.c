/* Fills the template from sim/show/pages/picture/ with a run's data, and writes the page. */
#include <stdlib.h>
#include <zlib.h>

#include "sim/base/base64.h"
#include "sim/base/html.h"
#include "sim/base/json.h"
#include "sim/base/object.h"
#include "sim/show/browser/picture.h"

/* scripts/compile/embed generates these from sim/show/pages/picture/. The hashes allow a browser to
 * run only this script and apply only this style. */
extern const char picture_template[], picture_style[], picture_script[];
extern const char picture_style_hash[], picture_script_hash[];

/* ---- data ---- */

#define X(id, glyph, name) #id,
void picture_add_names(cJSON *metadata)
{
    static const char *const ids[] = {LOOKS(X)};
    cJSON *looks = cJSON_AddArrayToObject(metadata, "looks");
    cJSON *names = cJSON_AddArrayToObject(metadata, "lookNames");
    cJSON *kinds = cJSON_AddArrayToObject(metadata, "kinds");
    cJSON *messages = cJSON_AddArrayToObject(metadata, "messages");
    for (enum look look = 0; look < LOOK_COUNT; look++) {
        ADD_ITEM(looks, ids[look]);
        ADD_ITEM(names, look_name(look));
    }
    for (enum record_kind kind = 0; kind < RECORD_KINDS; kind++)
        ADD_ITEM(kinds, record_info(kind)->name);
    for (enum raft_message_kind kind = 0; kind < RAFT_MSG_KINDS; kind++)
        ADD_ITEM(messages, raft_message_name(kind));
}

#undef X

static void add_varint(struct text *bytes, uint64_t number)
{
    unsigned char digits[10];
    size_t count = 0;
    for (; number > 127; number >>= 7)
        digits[count++] = (unsigned char)(number | 128);
    digits[count++] = (unsigned char)number;
    text_bytes(bytes, (const char *)digits, count);
}

/* Returns |a - b| shifted left by one, with the sign in the lowest bit. */
static uint64_t encode_difference(uint64_t a, uint64_t b)
{
    return a >= b ? (a - b) << 1 : (b - a) << 1 | 1;
}

/* Encodes the position of a causing event relative to the event at index `at`; 0 means no cause. */
static uint64_t encode_cause(uint32_t cause, size_t at)
{
    return cause ? encode_difference(at + 1, cause) : 0;
}

enum { COLUMNS = 12 }; /* at most */

static void append_to_columns(struct text columns[COLUMNS], const uint64_t *numbers, size_t count)
{
    must(count <= COLUMNS);
    for (size_t column = 0; column < count; column++)
        add_varint(&columns[column], numbers[column]);
}

/* Appends the columns to `bytes`, one after another, and frees them. */
static void flush_columns(struct text columns[COLUMNS], struct text *bytes)
{
    for (size_t column = 0; column < COLUMNS; column++) {
        text_bytes(bytes, text_of(&columns[column]), columns[column].count);
        text_close(&columns[column]);
    }
}

/* Encodes the trace events as columns of numbers, in the format that
 * sim/show/pages/picture/data.js reads. */
static void encode_trace_events(const struct picture_page *page, struct text *bytes)
{
    struct text columns[COLUMNS] = {{0}};
    uint64_t before_us = 0;
    for (size_t i = 0; i < page->count; i++) {
        const struct picture_record *record = &page->records[i];
        const uint64_t numbers[] = {
            record->at_us - before_us,
            record->kind,
            record->node,
            record->peer,
            record->message,
            record->term,
            record->flags,
            record->word,
            record->sentence,
            encode_cause(record->cause, i),
            encode_cause(record->besides, i),
            record->entry,
        };
        append_to_columns(columns, numbers, countof(numbers));
        before_us = record->at_us;
    }
    flush_columns(columns, bytes);
}

/* Encodes the states of one node as small numbers, which compress well. Each time is relative to
 * the latest trace event, and so is nearly always 0. Term, timer and log position are differences
 * from the previous state. */
static void encode_node_states(const struct picture_page *page, uint32_t node, struct text *columns)
{
    struct picture_state before = {.node = node};
    size_t records = 0;
    for (size_t i = 0; i < page->state_count; i++) {
        const struct picture_state *state = &page->states[i];
        size_t from = records;
        if (state->node != node)
            continue;
        while (records < page->count && page->records[records].at_us <= state->at_us)
            records++;
        const uint64_t numbers[] = {
            node,
            records - from,
            state->at_us - (records ? page->records[records - 1].at_us : 0),
            (uint64_t)(state->process | state->member << 2 | state->left_out << 4),
            state->role,
            state->vote,
            state->lead,
            encode_difference(state->term, before.term),
            encode_difference(state->due_us, before.due_us),
            encode_difference(state->last, before.last),
            encode_difference(state->last_term, before.last_term),
            encode_difference(state->commit, before.commit),
        };
        append_to_columns(columns, numbers, countof(numbers));
        before = *state;
    }
}

static void add_base64(struct text *html, const unsigned char *bytes, size_t count)
{
    enum { BYTES_PER_LINE = 57 };
    for (size_t i = 0; i < count; i += BYTES_PER_LINE) {
        base64_encode(html, bytes + i, (size_t)min_u64(BYTES_PER_LINE, count - i));
        text_add(html, "\n");
    }
}

/* Adds the bytes deflated and in base64, which also keeps them from being parsed as HTML. */
static void add_compressed_base64(struct text *html, const struct text *bytes)
{
    uLongf size = compressBound(bytes->count);
    unsigned char *packed = allocate(size, 1);
    must(compress2(packed, &size, (const unsigned char *)text_of(bytes), bytes->count,
                   Z_DEFAULT_COMPRESSION) == Z_OK);
    add_base64(html, packed, size);
    free(packed);
}

/* Appends the run's JSON facts, trace events and node states, compressed and in base64. */
static void add_encoded_run_data(const struct picture_page *page, struct text *html)
{
    struct text bytes = {0}, states[COLUMNS] = {{0}};
    char *json = json_text(page->facts);
    text_add(&bytes, "%s\n", json); /* a newline separates the JSON from the binary data */
    encode_trace_events(page, &bytes);
    int nodes = cJSON_GetArraySize(cJSON_GetObjectItem(page->facts, "nodes"));
    for (int node = 1; node <= nodes; node++)
        encode_node_states(page, (uint32_t)node, states);
    flush_columns(states, &bytes);
    add_compressed_base64(html, &bytes);
    cJSON_free(json);
    text_close(&bytes);
}

/* ---- the template ---- */

bool picture_write_page(const struct picture_page *page, const char *path, struct error *error)
{
    struct text data = {0};
    add_encoded_run_data(page, &data);
    const struct placeholder values[] = {
        {"{{name}}", str_html(page->name)},     {"{{description}}", str_html(page->description)},
        {"{{style}}", picture_style},           {"{{script}}", picture_script},
        {"{{style-hash}}", picture_style_hash}, {"{{script-hash}}", picture_script_hash},
        {"{{data}}", text_of(&data)},           {"{{steps}}", page->steps},
        {"{{sections}}", page->sections},       {0}};
    bool ok = html_write_page(path, picture_template, values, error);
    text_close(&data);
    return ok;
}
