#include "sim/logs/warning_table.h"

#include <stdlib.h>
#include <string.h>

#include "raft/chance.h"
#include "sim/base/map.h"
#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/text.h"
#include "sim/logs/log.h"

enum {
    GROUPS_MAX = 2000,
    HASHED_WORDS = 60,
    TRACE_MAX = 500, /* in a large file, the most lines of one stack trace that are decoded */
    HEAD_SIZE = 190, /* a long text is quoted by its beginning and its end */
    TAIL_SIZE = 130,
};

/* Groups of similar errors and warnings, and the pending message: the latest error or warning,
 * which is not in a group yet because a stack trace may still follow. */
struct warning_table {
    struct unrecognised *groups;
    size_t count, room;
    struct map by_key;

    /* The kind of the latest line that was not part of a stack trace. */
    enum { AFTER_NOTHING, AFTER_INFO, AFTER_RECOGNISED, AFTER_UNRECOGNISED } after;
    /* The first line of the pending message. Its `entry` is NULL, because the reader reuses that
     * buffer. */
    struct decoded_line line;
    struct line_writer writer;
    uint64_t number, group_key, trace_count;
    struct text text, cause;
    bool has_detail, is_about_election;
    struct line_classification result;
};

struct warning_table *warning_table_new(void)
{
    return allocate(1, sizeof(struct warning_table));
}

/* ---- the words of a line ---- */

/* Besides letters and digits, "-./_:@" count, so that an address or a path is one word. */
static bool is_word_character(char c)
{
    return is_digit(c) || ((c | ' ') >= 'a' && (c | ' ') <= 'z') || (c >= '-' && c <= '/') ||
           c == '_' || c == ':' || c == '@';
}

/* Returns true for words that vary between repeats of a message: numbers, ids, addresses, times,
 * paths, and values after "=" other than errors and constants. */
static bool is_variable_word(const char *text, const char *word, size_t size)
{
    bool is_hex = size >= 8, is_constant = true;
    size_t dots = 0;
    for (size_t i = 0; i < size; i++) {
        if (is_digit(word[i]) || word[i] == '/')
            return true;
        is_hex &= word[i] >= 'a' && word[i] <= 'f';
        is_constant &= word[i] < 'a';
        dots += word[i] == '.' && i + 1 < size;
    }
    bool is_value = word > text && word[-1] == '=';
    bool is_error = word - text >= 6 && memcmp(word - 6, "error=", 6) == 0;
    bool is_host = dots && strcspn(word, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") >= size;
    return is_hex || is_host || (is_value && !is_constant && !is_error);
}

/* Mixes the text's words into the hash `group_key`, and returns the result. Skips words that vary
 * between repeats of a message, such as numbers and addresses. */
static uint64_t hash_message_words(uint64_t group_key, const char *text, const char *end)
{
    size_t words = 0;
    for (const char *at = text; at < end && words < HASHED_WORDS; at++) {
        const char *word = at;
        uint64_t hash = 0;
        for (; at < end && is_word_character(*at); at++)
            hash = hash * 131 + (unsigned char)*at;
        if (at > word && !is_variable_word(text, word, (size_t)(at - word))) {
            group_key = chance_mix(group_key ^ hash);
            words++;
        }
    }
    return group_key;
}

/* Returns the end of a JSON string value. The text is already unescaped, so a lone quote may be
 * part of the value. */
static const char *json_string_end(const char *value)
{
    const char *end = strstr(value, "\",\"");
    return end ? end : value + strlen(value);
}

/* Returns the text after `key` and any spaces and quotes, or NULL if the line lacks the key. */
static const char *json_value_after_key(const char *line, const char *key)
{
    const char *found = strstr(line, key);
    return found ? found + strlen(key) + strspn(found + strlen(key), " \"") : NULL;
}

static bool is_utf8_continuation(char c)
{
    return ((unsigned char)c & 0xc0) == 0x80;
}

/* Appends [begin, end). The middle of a long text is replaced by " .. ". */
static void append_excerpt(struct text *text, const char *begin, const char *end)
{
    if (end - begin > HEAD_SIZE + TAIL_SIZE) {
        size_t size = HEAD_SIZE;
        while (size && is_utf8_continuation(begin[size]))
            size--;
        text_bytes(text, begin, size);
        text_add(text, " .. ");
        for (begin = end - TAIL_SIZE; begin < end && is_utf8_continuation(*begin);)
            begin++;
    }
    text_bytes(text, begin, (size_t)(end - begin));
}

/* Stores an excerpt of the line's message, and the hash by which similar messages are grouped. For
 * JSON, the hash covers only the message and error fields. */
static void store_message(struct warning_table *table, const char *line, struct level_mark mark)
{
    const char *message = json_value_after_key(line, "\"msg\":"), *end;
    message = message ? message : json_value_after_key(line, "\"message\":");
    if (message) {
        const char *error = json_value_after_key(line, "\"error\":");
        end = strstr(message, ",\"stacktrace\":");
        end = end ? end - (end > message && end[-1] == '"') : message + strlen(message);
        table->group_key = hash_message_words(mark.level, message, json_string_end(message));
        table->group_key = error
                               ? hash_message_words(table->group_key, error, json_string_end(error))
                               : table->group_key;
    } else {
        message = line + mark.end + strspn(line + mark.end, "]\":| \t");
        end = message + strlen(message);
        table->group_key = hash_message_words(mark.level, message, end);
    }
    text_clear(&table->text);
    append_excerpt(&table->text, message, end);
}

static bool contains_any(const char *text, const char *const *words)
{
    while (words && *words && !strstr(text, *words))
        words++;
    return words && *words;
}

/* Returns what the message is about: certificates, authorisation, a disk, or none of these. */
static enum topic topic_of(const char *text)
{
    static const char *const words[][16] = {
        [TOPIC_CERTIFICATES] = {"ertificate", "x509", "tls: ", "TLS handshake", "SSL", "SslAuth",
                                "PKIX", "eystore", "ruststore"},
        [TOPIC_AUTHORISATION] = {"uthoriz", "uthoris", "uthentication", "uthenticate", "UTHORIZ",
                                 "UTHENTICAT", "ermission denied", "ccess denied", "AccessDenied",
                                 "orbidden", "SASL", "Sasl", "ACL not found", "credentials"},
        [TOPIC_DISK] = {"o space left", "nput/output error", "I/O error", "ead-only file system",
                        "quota exceeded", "space exceeded", "NOSPACE", "orrupt", "checksum",
                        "StorageException", "disk full", "disk is full", "disk error",
                        "disk failure"},
    };
    /* Ignore fields such as securityProtocol=SSL, which appear whatever the problem is. */
    struct text prose = {0};
    for (size_t size; *text; text += size) {
        size_t key = strcspn(text, "= ");
        size = strcspn(text, " ");
        size += text[size] == ' ';
        const char *error = strstr(text, "rr");
        if (text[key] != '=' || text[key + 1] == '"' || (error && error < text + key))
            text_bytes(&prose, text, size);
    }
    enum topic topic = TOPIC_DISK;
    while (topic && !contains_any(text_of(&prose), words[topic]))
        topic--;
    text_close(&prose);
    return topic;
}

/* Ignores names, such as service=campaign-api or /jobs/candidates. */
static bool mentions_election(const char *text)
{
    for (const char *const *phrase = election_phrases; *phrase; phrase++)
        for (const char *at = text; (at = strstr(at, *phrase)) != NULL; at++) {
            const char *word = at;
            while (word > text && word[-1] != ' ' && word[-1] != '"')
                word--;
            if (word + strcspn(word, "=/_-") >= at + strcspn(at, " \"("))
                return true;
        }
    return false;
}

static bool is_routine_warning(const char *text)
{
    for (size_t i = 0; i < log_format_count(); i++)
        if (contains_any(text, log_format_at(i)->routine))
            return true;
    return false;
}

/* ---- groups ---- */

/* Returns a score that is higher for more important groups: fatal errors, then the cluster's errors
 * and its warnings, then those of other programs. Routine warnings come last. */
static int importance_of(const struct unrecognised *group)
{
    bool is_error =
        group->level == LEVEL_ERROR || group->topic || reason_is_specific(group->reason);
    if (group->is_routine)
        return -1;
    return 2 * (group->level == LEVEL_FATAL ? 4 : is_error) + (group->is_foreign ? 0 : 3);
}

static int by_importance(const void *a, const void *b)
{
    const struct unrecognised *one = a, *other = b;
    int order = importance_of(other) - importance_of(one);
    order = order ? order : compare_numbers(&other->count, &one->count);
    order = order ? order : compare_numbers(&one->first.at_ns, &other->first.at_ns);
    order = order ? order : compare_numbers(&one->line, &other->line);
    return order ? order : compare_numbers(&one->group_key, &other->group_key);
}

void warning_groups_sort(struct unrecognised *groups, size_t count)
{
    stable_sort(groups, count, sizeof *groups, by_importance);
}

/* Frees space by dropping the least important groups. Each log level has its own quota, so a flood
 * of warnings cannot evict the errors. */
static void evict_groups(struct warning_table *table)
{
    size_t kept[LEVEL_FATAL + 1] = {0}, count = 0;
    warning_groups_sort(table->groups, table->count);
    map_clear(&table->by_key);
    for (struct unrecognised *group = table->groups; group < table->groups + table->count; group++)
        if (kept[group->level]++ < GROUPS_MAX / (countof(kept) + 1)) {
            map_put(&table->by_key, group->group_key, 0, count);
            table->groups[count++] = *group;
        } else {
            free(group->text);
            free(group->path);
        }
    table->count = count;
}

/* Returns the group of similar messages that has this key, or NULL. */
static struct unrecognised *group_of(struct warning_table *table, uint64_t group_key)
{
    const uint64_t *found = map_find(&table->by_key, group_key, 0);
    return found ? &table->groups[*found] : NULL;
}

/* Adds a copy of the group and returns it. If the table is full, first evicts the least important
 * groups. */
static struct unrecognised *insert_group(struct warning_table *table,
                                         const struct unrecognised *group)
{
    if (table->count == GROUPS_MAX)
        evict_groups(table);
    table->groups = make_room(table->groups, &table->room, table->count + 1, sizeof *group);
    map_put(&table->by_key, group->group_key, 0, table->count);
    table->groups[table->count] = *group;
    return &table->groups[table->count++];
}

/* Starts a new group of similar messages with the latest error or warning. A routine warning, which
 * healthy clusters log too, gets a group only if it shows a failed connection; otherwise this
 * returns NULL. */
static struct unrecognised *add_group_for_pending_message(struct warning_table *table)
{
    static const char *const fatal[] = {"fatal", "Fatal", "OutOfMemoryError", NULL};
    const char *text = text_of(&table->text);
    struct unrecognised group = {.group_key = table->group_key,
                                 .level = table->line.mark.level,
                                 .topic = topic_of(text),
                                 .is_about_election = table->is_about_election,
                                 .reason = table->line.reason};
    if (group.level == LEVEL_ERROR && contains_any(text, fatal) && !strstr(text, "on-fatal"))
        group.level = LEVEL_FATAL;
    group.is_routine = group.level != LEVEL_FATAL && !group.topic &&
                       !reason_is_specific(group.reason) && is_routine_warning(text);
    if (group.is_routine && !group.reason && !strstr(text, "could not be established"))
        return NULL;
    return insert_group(table, &group);
}

static bool is_same_writer(const struct line_writer *one, const struct line_writer *other)
{
    return one->file == other->file && one->label == other->label && one->unit == other->unit;
}

/* Counts the table's pending message in the group, and records its writer and time. If it is the
 * group's first or earliest message, it becomes the example that is quoted. */
static void count_line_in_group(struct unrecognised *group, const struct warning_table *table)
{
    const struct stamp *stamp = &table->line.stamp;
    size_t i = 0;
    while (i < group->writer_count && (!is_same_writer(&group->writers[i], &table->writer) ||
                                       group->writers[i].kafka_node != table->writer.kafka_node))
        i++;
    if (i == group->writer_count && i < WRITERS_MAX)
        group->writers[group->writer_count++] = table->writer;
    if (i < WRITERS_MAX)
        group->writers[i].last_ns = max_u64(group->writers[i].last_ns, stamp->at_ns);
    group->has_later_lines &= stamp->at_ns <= group->last_ns;
    group->last_ns = max_u64(group->last_ns, stamp->at_ns);
    if (group->count++ &&
        (!stamp->grain_ns || (group->first.grain_ns && stamp->at_ns >= group->first.at_ns)))
        return;
    free(group->text);
    free(group->path);
    group->text = copy_text(text_of(&table->text));
    group->path = copy_text(table->line.path);
    group->line = table->number;
    group->first = *stamp;
    const uint64_t last_ns = i < WRITERS_MAX ? group->writers[i].last_ns : stamp->at_ns;
    group->writers[min_u64(i, WRITERS_MAX - 1)] = group->writers[0];
    group->writers[0] = table->writer;
    group->writers[0].last_ns = last_ns;
}

/* Appends an excerpt of `detail` to the pending message, and mixes its words into the hash by which
 * the message is grouped. */
static void append_detail_line(struct warning_table *table, const char *detail)
{
    const char *end = detail + strlen(detail);
    /* An exception's message often names topics, keys or clients, so hash only its class. */
    const char *class = strstr(detail, "Exception: ");
    table->group_key = hash_message_words(table->group_key, detail, class ? class : end);
    text_add(&table->text, " | ");
    append_excerpt(&table->text, detail, end);
}

struct line_classification warning_table_flush_pending(struct warning_table *table)
{
    if (table->after == AFTER_UNRECOGNISED) {
        if (table->cause.count)
            append_detail_line(table, text_of(&table->cause));
        table->group_key += table->line.reason;
        struct unrecognised *group = group_of(table, table->group_key);
        group = group ? group : add_group_for_pending_message(table);
        if (group)
            count_line_in_group(group, table);
        table->result.fate = !group || group->is_routine     ? FATE_ROUTINE
                             : only_mentions_election(group) ? FATE_UNKNOWN
                                                             : FATE_PROBLEM;
        table->result.group_key = group ? group->group_key : 0;
        table->line.line_counts[table->result.fate]++;
    }
    table->after = AFTER_NOTHING;
    return table->result;
}

bool warning_table_accepts_continuation(const struct warning_table *table)
{
    return table->after == AFTER_UNRECOGNISED && table->trace_count < TRACE_MAX;
}

/* Counts one more line in the group of similar messages that has this key. */
void warning_table_count_repeat(struct warning_table *table, uint64_t group_key)
{
    struct unrecognised *group = group_of(table, group_key);
    if (!group)
        return;
    group->count++;
    group->has_later_lines = true;
}

/* ---- lines and their traces ---- */

/* Returns true for a Java exception such as "java.io.IOException: ..", also after "Caused by: ". */
static bool is_exception(const char *text)
{
    text += starts_with(text, "Caused by: ") ? strlen("Caused by: ") : 0;
    size_t size = strcspn(text, ": \t\"{");
    return *text >= 'a' && *text <= 'z' && (!text[size] || text[size] == ':') &&
           memchr(text, '.', size) && size > 9 &&
           (starts_with(text + size - 9, "Exception") || starts_with(text + size - 5, "Error"));
}

static bool is_stack_frame(const char *text)
{
    return starts_with(text, "at ") || starts_with(text, "... ") ||
           starts_with(text, "Suppressed: ");
}

/* Adds a continuation line to the pending message. From a stack trace, only the exception and the
 * last "Caused by" are kept. If the message ends in ':' or '=', the line is appended, because it
 * completes the message. */
static void add_continuation_line(struct warning_table *table, const char *text)
{
    const char *before = table->text.count ? &table->text.data[table->text.count - 1] : "";
    bool is_announced = (*before == ':' || *before == '=') && table->trace_count < 3;
    text += strspn(text, "|* \t");
    if (starts_with(text, "Caused by")) {
        text_clear(&table->cause);
        text_add(&table->cause, "%s", text);
    } else if (*text && !is_stack_frame(text) &&
               (is_announced || (!table->has_detail && is_exception(text)))) {
        table->has_detail = true;
        append_detail_line(table, text);
    }
}

/* Returns true if the line continues the previous message, as a stack trace does. */
static bool is_continuation(const struct warning_table *table, const struct decoded_line *line,
                            const char *text)
{
    struct stamp own;
    /* An unmatched line that names a specific error, such as "no such host", starts a new message,
     * so that an unrelated message does not hide it. But an exception after an unrecognised error
     * belongs to that error. */
    if (reason_is_specific(line->reason) && !line->is_recognised &&
        (table->after != AFTER_UNRECOGNISED || !is_exception(text)))
        return false;
    /* An exception normally continues the line before it. But after a recognised error, an
     * unrecognised exception starts a new message, so that it is reported. */
    if (is_exception(text))
        return table->after == AFTER_UNRECOGNISED || table->after == AFTER_INFO ||
               line->is_recognised;
    return is_stack_frame(text) ||
           (table->after >= AFTER_RECOGNISED &&
            (table->after == AFTER_RECOGNISED || table->line.mark.level) && !line->mark.level &&
            !stamp_find(text, &(struct date){1971, 1, 1}, &own));
}

/* Returns where and when the line was logged: its file, pod or host, program and time. */
static struct line_writer origin_and_time_of(const struct decoded_line *line)
{
    return (struct line_writer){.file = line->file,
                                .label = name_hash(line->entry->origin.label),
                                .unit = name_hash(line->entry->origin.unit),
                                .at_ns = line->stamp.at_ns};
}

/* Returns 1 + the node id in a Kafka log prefix such as "[BrokerServer id=2]", or 0 if the line has
 * no such prefix. */
static uint64_t kafka_node_of(const char *line)
{
    for (const char *at = strchr(line, '['); at; at = strchr(at + 1, '[')) {
        const char *key = at + 1 + strcspn(at + 1, " []");
        if (!starts_with(key, " id=") && !starts_with(key, " nodeId=") &&
            !starts_with(key, " broker="))
            continue;
        const char *id = strchr(key, '=') + 1;
        size_t digits = strspn(id, "0123456789");
        if (digits && strspn(id + digits, "], "))
            return strtoull(id, NULL, 10) + 1;
    }
    return 0;
}

/* Stores the line's text, writer and grouping hash as the table's pending message, which later
 * lines such as a stack trace may extend. */
static void begin_pending_message(struct warning_table *table, const struct decoded_line *line,
                                  struct level_mark mark)
{
    table->line = *line;
    table->line.entry = NULL;
    table->line.mark = mark;
    table->writer = origin_and_time_of(line);
    table->writer.kafka_node = kafka_node_of(line->entry->line);
    table->number = line->entry->number;
    table->trace_count = 0;
    table->has_detail = false;
    text_clear(&table->cause);
    store_message(table, line->entry->line, mark);
}

bool warning_table_add_unrecognised(struct warning_table *table, const struct decoded_line *line)
{
    const struct log_entry *entry = line->entry;
    const char *text = entry->line + strspn(entry->line, " \t");
    struct level_mark mark = line->mark;
    bool is_about_election =
        !line->is_recognised && mentions_election(text) && !is_routine_warning(text);
    bool is_notable = is_about_election || (line->reason && !line->is_recognised);
    if ((mark.level == LEVEL_INFO && !is_notable) ||
        (mark.level && (line->is_recognised || line->is_outside))) {
        warning_table_flush_pending(table);
        table->after = mark.level == LEVEL_INFO || line->is_outside ? AFTER_INFO : AFTER_RECOGNISED;
        table->result = (struct line_classification){FATE_UNKNOWN, 0};
        return false;
    }
    const struct line_writer writer = origin_and_time_of(line);
    if (table->after == AFTER_UNRECOGNISED && !is_same_writer(&writer, &table->writer))
        warning_table_flush_pending(table);
    if (is_continuation(table, line, text)) {
        /* A line such as "join failed:" and the indented reason below it are one message. The
         * reason was recognised, so count the first line as recognised too. */
        if (table->after == AFTER_UNRECOGNISED && line->is_recognised && table->trace_count < 3 &&
            !is_exception(text) && text > entry->line) {
            table->line.line_counts[FATE_READ]++;
            table->after = AFTER_RECOGNISED;
        }
        if (table->after == AFTER_UNRECOGNISED)
            add_continuation_line(table, text);
        if (line->reason && !reason_is_specific(table->line.reason))
            table->line.reason = line->reason;
        table->trace_count++;
        line->line_counts[FATE_CONTINUED] += !line->is_recognised;
        return !line->is_recognised;
    }
    warning_table_flush_pending(table);
    table->result = (struct line_classification){FATE_UNKNOWN, 0};
    if (is_exception(text))
        mark = (struct level_mark){LEVEL_ERROR, 0, 0};
    if ((!mark.level && !is_notable) || line->is_outside)
        return false;
    table->after = AFTER_UNRECOGNISED;
    table->is_about_election = is_about_election;
    begin_pending_message(table, line, mark);
    return true;
}

/* Returns what a warning with this kind of line is about: a connection, a late heartbeat, a slow
 * disk sync or a fatal exit. Other kinds give WARNING_OTHER. */
enum warning_subject warning_subject_of(const struct fact *fact)
{
    static const enum warning_subject subjects[FACT_COUNT] = {[FACT_DISCONNECTED] = WARNING_LINK,
                                                              [FACT_DENIED] = WARNING_LINK,
                                                              [FACT_JOIN_FAILED] = WARNING_LINK,
                                                              [FACT_UNANSWERED] = WARNING_LINK,
                                                              [FACT_HEARTBEAT_LATE] =
                                                                  WARNING_HEARTBEAT,
                                                              [FACT_SYNC_SLOW] = WARNING_SYNC,
                                                              [FACT_FATAL] = WARNING_EXIT};
    return subjects[fact->kind];
}

void warning_table_add_recognised(struct warning_table *table, const struct decoded_line *line,
                                  const struct fact *fact)
{
    struct unrecognised key = {.subject = warning_subject_of(fact), .level = line->mark.level};
    key.reason = reason_is_specific(fact->reason)   ? (enum reason)fact->reason
                 : reason_is_specific(line->reason) ? line->reason
                                                    : REASON_OTHER;
    key.group_key = 1 + (uint64_t)key.subject * REASON_COUNT + key.reason;
    bool is_problem = key.reason || key.level >= LEVEL_WARNING || (!key.level && key.subject);
    if (!is_problem || line->is_outside)
        return;
    struct unrecognised *group = group_of(table, key.group_key);
    group = group ? group : insert_group(table, &key);
    if (key.subject == WARNING_HEARTBEAT || key.subject == WARNING_SYNC)
        group->longest_ns = max_u64(group->longest_ns, fact->took_ns);
    begin_pending_message(table, line, line->mark);
    count_line_in_group(group, table);
}

struct unrecognised *warning_table_take_groups(struct warning_table *table, size_t *count)
{
    struct unrecognised *groups = table->groups;
    *count = table->count;
    map_close(&table->by_key);
    text_close(&table->text);
    text_close(&table->cause);
    free(table);
    return groups;
}

void warning_groups_free(struct unrecognised *groups, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        free(groups[i].text);
        free(groups[i].path);
    }
    free(groups);
}
