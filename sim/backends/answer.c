#include "sim/backends/answer.h"

#include <cjson/cJSON.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "raft/raft.h"
#include "sim/base/paths.h"
#include "sim/base/scan.h"
#include "sim/base/suggest.h"

enum { DEPTH_MAX = 64 };

struct cursor {
    const char *line, *at, *end;
    struct error *error;
};

/* ---- names ---- */

typedef const char *name_of(uint32_t number);

const char *call_name(uint32_t input)
{
    static const char *const calls[] = {
        [RAFTSIM_TIME] = "time",
        [RAFTSIM_RECEIVE] = "receive",
        [RAFTSIM_STORED] = "stored",
        [RAFTSIM_PROPOSE] = "propose",
        [RAFTSIM_CAMPAIGN] = "campaign",
        [RAFTSIM_TRANSFER] = "transfer",
        [RAFTSIM_READ] = "read",
        [RAFTSIM_CHANGE] = "change",
        [RAFTSIM_JOINT_CHANGE] = "joint_change",
    };
    return input < countof(calls) ? calls[input] : NULL;
}

/* Returns the name of optional feature `number`, or NULL past the last one. Optional calls such as
 * "campaign" come first, then settings such as "pre_vote". */
static const char *ability_name(uint32_t number)
{
    enum { INPUTS = RAFTSIM_JOINT_CHANGE + 1 - RAFTSIM_CAMPAIGN };
    static const char *const settings[] = {"pre_vote",      "check_quorum",         "snapshot",
                                           "append_limits", "step_down_on_removal", "apply",
                                           "packed_terms"};
    if (number < INPUTS)
        return call_name(RAFTSIM_CAMPAIGN + number);
    return number < INPUTS + countof(settings) ? settings[number - INPUTS] : NULL;
}

/* Returns the bit that marks optional feature `number` as supported in raftsim_library.takes.
 * Features are numbered as in ability_name. */
static uint32_t ability_bit(uint32_t number)
{
    uint32_t input = RAFTSIM_CAMPAIGN + number;
    return 1u << (input <= RAFTSIM_JOINT_CHANGE
                      ? input
                      : input - RAFTSIM_JOINT_CHANGE - 1 + RAFTSIM_PRE_VOTE);
}

/* Returns the JSON name of something that a program may list in "needs", or NULL past the last
 * one. */
static const char *requirement_name(uint32_t need)
{
    static const char *const needs[] = {[RAFTSIM_TCP] = "tcp",
                                        [RAFTSIM_WAIT_FOR_DISK] = "wait_for_disk",
                                        [RAFTSIM_NO_LEARNERS] = "no_learners",
                                        [RAFTSIM_NO_SINGLE_NODE] = "no_single_node",
                                        [RAFTSIM_JOIN_ROLE] = "join_role"};
    return need < countof(needs) ? needs[need] : NULL;
}

/* Returns the JSON name of a kind of membership change, or NULL if there is no such kind. */
const char *change_name(uint32_t kind)
{
    static const char *const changes[] = {
        [RAFTSIM_ADD_VOTER] = "add_voter",
        [RAFTSIM_ADD_LEARNER] = "add_learner",
        [RAFTSIM_REMOVE] = "remove",
    };
    return kind < countof(changes) ? changes[kind] : NULL;
}

const char *message_name(uint32_t kind)
{
    return kind == RAFTSIM_OTHER_MESSAGE  ? "other"
           : kind < RAFTSIM_OTHER_MESSAGE ? raft_message_name((enum raft_message_kind)kind)
                                          : NULL;
}

static const char *role_name(uint32_t role)
{
    return role <= RAFTSIM_LEADER ? raft_role_name((enum raft_role)role) : NULL;
}

/* ---- JSON ---- */

/* Sets the cursor's error to a JSON syntax error at the current column, and returns false. */
static bool syntax_error(const struct cursor *cursor, const char *why)
{
    return refuse(cursor->error, "its answer:1:%zu: not JSON: %s",
                  (size_t)(cursor->at - cursor->line) + 1, why);
}

static void skip_space(struct cursor *cursor)
{
    while (cursor->at < cursor->end &&
           (*cursor->at == ' ' || *cursor->at == '\t' || *cursor->at == '\r'))
        cursor->at++;
}

/* Skips white space and returns the next character without consuming it, or 0 at the end. */
static char peek_char(struct cursor *cursor)
{
    skip_space(cursor);
    return cursor->at < cursor->end ? *cursor->at : '\0';
}

/* Skips white space. Then consumes the next character and returns true if it is `character`. */
static bool skip_char(struct cursor *cursor, char character)
{
    if (peek_char(cursor) != character)
        return false;
    cursor->at++;
    return true;
}

static size_t skip_digits(struct cursor *cursor)
{
    const char *begin = cursor->at;
    while (cursor->at < cursor->end && *cursor->at >= '0' && *cursor->at <= '9')
        cursor->at++;
    return (size_t)(cursor->at - begin);
}

static bool skip_string(struct cursor *cursor)
{
    for (cursor->at++; cursor->at < cursor->end; cursor->at++) {
        if (*cursor->at == '"') {
            cursor->at++;
            return true;
        }
        if ((unsigned char)*cursor->at < ' ')
            return syntax_error(cursor, "a control character in a string");
        if (*cursor->at != '\\')
            continue;
        cursor->at++;
        if (cursor->at == cursor->end || !strchr("\"\\/bfnrtu", *cursor->at))
            return syntax_error(cursor, "an unknown escape in a string");
        for (int i = 0; *cursor->at == 'u' && i < 4; i++)
            if (cursor->end - cursor->at < 5 ||
                !strchr("0123456789abcdefABCDEF", cursor->at[i + 1]))
                return syntax_error(cursor, "expected 4 hexadecimal digits");
    }
    return syntax_error(cursor, "a string does not end");
}

static bool skip_number(struct cursor *cursor)
{
    if (*cursor->at == '-')
        cursor->at++;
    bool zero = cursor->at < cursor->end && *cursor->at == '0';
    size_t whole = skip_digits(cursor);
    if (whole == 0 || (zero && whole > 1))
        return syntax_error(cursor, "expected a value");
    if (cursor->at < cursor->end && *cursor->at == '.') {
        cursor->at++;
        if (skip_digits(cursor) == 0)
            return syntax_error(cursor, "expected a digit");
    }
    if (cursor->at < cursor->end && (*cursor->at == 'e' || *cursor->at == 'E')) {
        cursor->at++;
        if (cursor->at < cursor->end && (*cursor->at == '-' || *cursor->at == '+'))
            cursor->at++;
        if (skip_digits(cursor) == 0)
            return syntax_error(cursor, "expected a digit");
    }
    return true;
}

static bool skip_literal(struct cursor *cursor)
{
    static const char *const words[] = {"true", "false", "null"};
    for (size_t i = 0; i < countof(words); i++) {
        size_t size = strlen(words[i]);
        if ((size_t)(cursor->end - cursor->at) >= size && memcmp(cursor->at, words[i], size) == 0) {
            cursor->at += size;
            return true;
        }
    }
    return syntax_error(cursor, "expected a value");
}

static bool skip_value(struct cursor *cursor, int depth);

/* Skips a list or an object, with everything in it. */
static bool skip_container(struct cursor *cursor, int depth)
{
    bool object = *cursor->at == '{';
    char end = object ? '}' : ']';
    cursor->at++;
    if (skip_char(cursor, end))
        return true;
    do {
        if (object && (peek_char(cursor) != '"' || !skip_string(cursor) || !skip_char(cursor, ':')))
            return syntax_error(cursor, "expected a key and a colon");
        if (!skip_value(cursor, depth + 1))
            return false;
    } while (skip_char(cursor, ','));
    return skip_char(cursor, end) ||
           syntax_error(cursor, "expected a comma or the end of a list or object");
}

static bool skip_value(struct cursor *cursor, int depth)
{
    char next = peek_char(cursor);
    if (depth > DEPTH_MAX)
        return syntax_error(cursor, "nested too deeply");
    if (next == '{' || next == '[')
        return skip_container(cursor, depth);
    if (next == '"')
        return skip_string(cursor);
    return next == '-' || (next >= '0' && next <= '9') ? skip_number(cursor) : skip_literal(cursor);
}

/* Skips the next JSON value, and sets `piece` to its unparsed text. */
static bool read_raw_value(struct cursor *cursor, struct piece *piece)
{
    peek_char(cursor);
    piece->at = cursor->at;
    if (!skip_value(cursor, 0))
        return false;
    piece->size = (size_t)(cursor->at - piece->at);
    return true;
}

/* ---- typed values ---- */

/* Reports that the next value has the wrong type for `key`, and quotes the value. Always returns
 * false. */
static bool type_error(struct cursor *cursor, const char *key, const char *expected)
{
    struct piece got;
    return read_raw_value(cursor, &got) &&
           refuse(cursor->error, "answered with \"%s\": expected %s, got %.*s%s", key, expected,
                  got.size > 60 ? 60 : (int)got.size, got.at, got.size > 60 ? "..." : "");
}

static bool parse_u64(struct piece piece, uint64_t *whole)
{
    uint64_t value = 0;
    for (size_t i = 0; i < piece.size; i++) {
        uint64_t digit = (uint64_t)(piece.at[i] - '0');
        if (piece.at[i] < '0' || piece.at[i] > '9' || value > (UINT64_MAX - digit) / 10)
            return false;
        value = value * 10 + digit;
    }
    *whole = value;
    return true;
}

/* Reads a whole number. Also accepts true as 1 and false as 0. */
static bool read_u64(struct cursor *cursor, const char *key, uint64_t *whole)
{
    struct piece piece;
    peek_char(cursor);
    struct cursor before = *cursor;
    if (!read_raw_value(cursor, &piece))
        return false;
    if (*piece.at == 't' || *piece.at == 'f')
        *whole = *piece.at == 't';
    else if (!parse_u64(piece, whole))
        return type_error(&before, key, "a whole number");
    return true;
}

static bool read_u32(struct cursor *cursor, const char *key, uint32_t *small)
{
    uint64_t whole = 0;
    if (!read_u64(cursor, key, &whole))
        return false;
    *small = (uint32_t)whole;
    return whole <= UINT32_MAX ||
           refuse(cursor->error, "answered with \"%s\": %" PRIu64 " is too large", key, whole);
}

static bool piece_equals(struct piece piece, const char *name)
{
    return strlen(name) == piece.size && memcmp(name, piece.at, piece.size) == 0;
}

static struct piece strip_quotes(struct piece string)
{
    return (struct piece){string.at + 1, string.size - 2};
}

/* Reads a string, and sets `number` to the enum value that has that name. */
static bool read_enum_name(struct cursor *cursor, const char *key, name_of *name, uint32_t *number)
{
    struct piece piece;
    if (peek_char(cursor) != '"')
        return type_error(cursor, key, "a name");
    if (!read_raw_value(cursor, &piece))
        return false;
    piece = strip_quotes(piece);
    for (uint32_t i = 0; name(i); i++)
        if (piece_equals(piece, name(i))) {
            *number = i;
            return true;
        }
    char word[40];
    snprintf(word, sizeof word, "%.*s", piece.size < 39 ? (int)piece.size : 39, piece.at);
    struct suggestion nearest = {.word = word};
    for (uint32_t i = 0; name(i); i++)
        suggest_try(&nearest, name(i));
    return refuse(cursor->error, "answered with \"%s\": \"%s\" is none%s", key, word,
                  suggest_hint(&nearest).text);
}

/* Appends a JSON string to `text`, decoded. A string that cannot be decoded, such as half of a
 * surrogate pair, is appended as it is. */
static void add_decoded(struct text *text, struct piece string)
{
    cJSON *decoded = cJSON_ParseWithLength(string.at, string.size);
    if (decoded)
        text_add(text, "%s", decoded->valuestring);
    else
        text_bytes(text, strip_quotes(string).at, strip_quotes(string).size);
    cJSON_Delete(decoded);
}

static bool read_string(struct cursor *cursor, const char *key, struct piece *string)
{
    return peek_char(cursor) == '"' ? read_raw_value(cursor, string)
                                    : type_error(cursor, key, "a string");
}

/* Appends the value of "fail" to `failure`, with spaces for line breaks, tabs and NUL. A line break
 * could forge a line of raftsim's output, and NUL would cut off what tells two failures apart. */
static bool read_failure_text(struct cursor *cursor, struct text *failure)
{
    struct piece string = {0};
    struct text copy = {0};
    if (!read_string(cursor, "fail", &string))
        return false;
    text_bytes(&copy, string.at, string.size);
    for (char *at = copy.data; (at = strchr(at, '\\')); at += 2)
        if (starts_with(at, "\\u0000"))
            at[4] = '2';
    add_decoded(failure, (struct piece){copy.data, copy.count});
    text_close(&copy);
    for (size_t i = 0; i < failure->count; i++)
        if (strchr("\n\r\t", failure->data[i]))
            failure->data[i] = ' ';
    return true;
}

/* ---- objects whose keys are known ---- */

typedef bool value_reader(struct cursor *cursor, void *context);

/* A key of an object. Exactly one of `u64`, `u32`, `each` and `read` is set. */
struct known_key {
    const char *name;
    uint64_t *u64;
    uint32_t *u32;
    name_of *names;     /* with `u32`: the value is one of these names */
    value_reader *each; /* reads each element of a list */
    value_reader *read;
    bool *present; /* optional: set if the object has the key */
};

/* Reads a JSON list, and calls `read_element` for each of its values. */
static bool read_list(struct cursor *cursor, const char *key, value_reader *read_element,
                      void *context)
{
    if (!skip_char(cursor, '['))
        return type_error(cursor, key, "a list");
    if (skip_char(cursor, ']'))
        return true;
    do
        if (!read_element(cursor, context))
            return false;
    while (skip_char(cursor, ','));
    return skip_char(cursor, ']') || syntax_error(cursor, "expected a comma or ]");
}

static bool read_value(struct cursor *cursor, const struct known_key *key, void *context)
{
    if (key->present)
        *key->present = true;
    return key->u64     ? read_u64(cursor, key->name, key->u64)
           : key->names ? read_enum_name(cursor, key->name, key->names, key->u32)
           : key->u32   ? read_u32(cursor, key->name, key->u32)
           : key->each  ? read_list(cursor, key->name, key->each, context)
                        : key->read(cursor, context);
}

static bool unknown_key_error(struct cursor *cursor, struct piece key, const struct known_key *keys)
{
    char word[40];
    snprintf(word, sizeof word, "%.*s", key.size < 39 ? (int)key.size : 39, key.at);
    struct suggestion nearest = {.word = word};
    for (; keys->name; keys++)
        suggest_try(&nearest, keys->name);
    return refuse(cursor->error, "answered with the unknown key \"%s\"%s", word,
                  suggest_hint(&nearest).text);
}

/* Reads an object whose keys are in the zero-terminated list `keys`. Rejects any other key, because
 * a misspelt key would otherwise be ignored silently. */
static bool read_object(struct cursor *cursor, const struct known_key *keys, void *context)
{
    uint64_t seen = 0;
    if (!skip_char(cursor, '{'))
        return type_error(cursor, "this", "an object");
    if (skip_char(cursor, '}'))
        return true;
    do {
        struct piece key;
        uint32_t number = 0;
        if (peek_char(cursor) != '"')
            return syntax_error(cursor, "expected a key");
        if (!read_raw_value(cursor, &key))
            return false;
        key = strip_quotes(key);
        while (keys[number].name && !piece_equals(key, keys[number].name))
            number++;
        if (!keys[number].name)
            return unknown_key_error(cursor, key, keys);
        if (seen >> number & 1)
            return refuse(cursor->error, "answered with \"%s\" twice", keys[number].name);
        seen |= UINT64_C(1) << number;
        if (!skip_char(cursor, ':'))
            return syntax_error(cursor, "expected a colon");
        if (!read_value(cursor, &keys[number], context))
            return false;
    } while (skip_char(cursor, ','));
    return skip_char(cursor, '}') || syntax_error(cursor, "expected a comma or }");
}

/* Reads a line that must consist of exactly one object. */
static bool read_object_line(struct cursor *cursor, const struct known_key *keys, void *context)
{
    return read_object(cursor, keys, context) &&
           (peek_char(cursor) == '\0' || syntax_error(cursor, "expected the end of the line"));
}

/* ---- the answer to the "hello" call ---- */

static bool read_supported_feature(struct cursor *cursor, void *context)
{
    struct program_hello *hello = context;
    uint32_t number = 0;
    if (!read_enum_name(cursor, "takes", ability_name, &number))
        return false;
    hello->takes |= ability_bit(number);
    return true;
}

static bool read_requirement(struct cursor *cursor, void *context)
{
    struct program_hello *hello = context;
    uint32_t need = 0;
    if (!read_enum_name(cursor, "needs", requirement_name, &need))
        return false;
    hello->needs |= 1u << need;
    return true;
}

static bool read_program_name(struct cursor *cursor, void *context)
{
    struct program_hello *hello = context;
    struct piece name;
    if (peek_char(cursor) != '"')
        return type_error(cursor, "name", "a name");
    if (!read_raw_value(cursor, &name))
        return false;
    name = strip_quotes(name);
    snprintf(hello->name, sizeof hello->name, "%.*s", name.size < 63 ? (int)name.size : 63,
             name.at);
    return scan_is_utf8(hello->name) || syntax_error(cursor, "the name is not UTF-8, or too long");
}

/* Makes the program's own text the error, so this always returns false. */
static bool read_failure_at_hello(struct cursor *cursor, void *context)
{
    struct text failure = {0};
    (void)context;
    if (read_failure_text(cursor, &failure))
        refuse(cursor->error, "cannot start: %s", text_of(&failure));
    text_close(&failure);
    return false;
}

/* Parses the line with which the user's Raft program answers the "hello" call. */
bool hello_answer_parse(struct program_hello *hello, const char *line, size_t size,
                        struct error *error)
{
    const struct known_key keys[] = {{"version", .u64 = &hello->version},
                                     {"name", .read = read_program_name},
                                     {"takes", .each = read_supported_feature},
                                     {"one_node", .u32 = &hello->one_node},
                                     {"needs", .each = read_requirement},
                                     {"election_min", .u64 = &hello->election_min_ns},
                                     {"election_max", .u64 = &hello->election_max_ns},
                                     {"heartbeat", .u64 = &hello->heartbeat_ns},
                                     {"round_trip_max", .u64 = &hello->round_trip_max_ns},
                                     {"fail", .read = read_failure_at_hello},
                                     {0}};
    struct cursor cursor = {line, line, line + size, error};
    *hello = (struct program_hello){0};
    return read_object_line(&cursor, keys, hello);
}

/* ---- an answer ---- */

static bool read_term_and_vote(struct cursor *cursor, void *context)
{
    struct program_answer *answer = context;
    struct piece save;
    uint64_t vote = 0;
    peek_char(cursor);
    struct cursor before = *cursor, inner = *cursor;
    if (!read_raw_value(cursor, &save))
        return false;
    struct piece numbers[2];
    bool two = skip_char(&inner, '[') && read_raw_value(&inner, &numbers[0]) &&
               skip_char(&inner, ',') && read_raw_value(&inner, &numbers[1]) &&
               skip_char(&inner, ']');
    if (!two || !parse_u64(numbers[0], &answer->term) || !parse_u64(numbers[1], &vote) ||
        vote > UINT32_MAX)
        return type_error(&before, "save", "[term, vote]");
    answer->vote = (uint32_t)vote;
    return true;
}

/* Reads one membership change, such as ["add_voter", 4]. */
static bool read_change(struct cursor *cursor, void *context)
{
    struct program_answer *answer = context;
    uint32_t number = answer->change_count++;
    answer->changes =
        make_room(answer->changes, &answer->change_room, number + 1, sizeof *answer->changes);
    struct raftsim_change *change = &answer->changes[number];
    return (skip_char(cursor, '[') || type_error(cursor, "members", "[\"add_voter\", 4]")) &&
           read_enum_name(cursor, "members", change_name, &change->kind) &&
           (skip_char(cursor, ',') || syntax_error(cursor, "expected a node")) &&
           read_u32(cursor, "members", &change->node) &&
           (skip_char(cursor, ']') || syntax_error(cursor, "expected ]"));
}

/* Appends the membership changes of entry `number` to answer->changes, and stores their start index
 * in commands[number]. A pointer would not do, because answer->changes may still be reallocated. */
static bool read_members(struct cursor *cursor, struct program_answer *answer, uint32_t number)
{
    uint32_t before = answer->change_count;
    if (!read_list(cursor, "members", read_change, answer))
        return false;
    answer->entries[number].kind = RAFTSIM_MEMBERS;
    answer->entries[number].size =
        (answer->change_count - before) * (uint32_t)sizeof *answer->changes;
    answer->commands[number] = before;
    return true;
}

/* Reads one log entry: [term, command number], [term, null] for an empty entry, [term, "members",
 * changes], or [term, any other value] for the program's own data. */
static bool read_entry(struct cursor *cursor, void *context)
{
    struct program_answer *answer = context;
    struct piece term, value;
    uint32_t number = answer->entry_count++;
    answer->entries =
        make_room(answer->entries, &answer->entry_room, number + 1, sizeof *answer->entries);
    answer->commands =
        make_room(answer->commands, &answer->command_room, number + 1, sizeof *answer->commands);
    struct raftsim_entry *entry = &answer->entries[number];
    *entry = (struct raftsim_entry){.kind = RAFTSIM_OWN};
    peek_char(cursor);
    struct cursor before = *cursor;
    if (!skip_char(cursor, '[') || !read_raw_value(cursor, &term) ||
        !parse_u64(term, &entry->term) || !skip_char(cursor, ',') ||
        !read_raw_value(cursor, &value))
        return type_error(&before, "append", "[term, value]");
    if (piece_equals(value, "\"members\"") && skip_char(cursor, ',')) {
        if (!read_members(cursor, answer, number))
            return false;
    } else if (*value.at == 'n') {
        entry->kind = RAFTSIM_EMPTY;
    } else if (parse_u64(value, &answer->commands[number])) {
        entry->kind = RAFTSIM_COMMAND;
    } else if (*value.at == '-' || (*value.at >= '0' && *value.at <= '9')) {
        return type_error(&before, "append", "whole numbers as commands");
    } else {
        entry->data = value.at;
        entry->size = (uint32_t)value.size;
    }
    return skip_char(cursor, ']') || type_error(&before, "append", "[term, value]");
}

/* Reads the answer to one read request: [read, index]. */
static bool read_client_read_result(struct cursor *cursor, void *context)
{
    struct program_answer *answer = context;
    uint32_t number = answer->read_count++;
    answer->reads = make_room(answer->reads, &answer->read_room, number + 1, sizeof *answer->reads);
    return (skip_char(cursor, '[') || type_error(cursor, "reads", "[read, index]")) &&
           read_u64(cursor, "reads", &answer->reads[number].read) &&
           (skip_char(cursor, ',') || syntax_error(cursor, "expected an index")) &&
           read_u64(cursor, "reads", &answer->reads[number].index) &&
           (skip_char(cursor, ']') || syntax_error(cursor, "expected ]"));
}

/* Reads one follower's progress: [node, next, match]. */
static bool read_progress(struct cursor *cursor, void *context)
{
    struct program_answer *answer = context;
    uint32_t number = answer->progress_count++;
    answer->progress =
        make_room(answer->progress, &answer->progress_room, number + 1, sizeof *answer->progress);
    struct raftsim_progress *progress = &answer->progress[number];
    return (skip_char(cursor, '[') || type_error(cursor, "progress", "[node, next, match]")) &&
           read_u32(cursor, "progress", &progress->node) &&
           (skip_char(cursor, ',') || syntax_error(cursor, "expected a next index")) &&
           read_u64(cursor, "progress", &progress->next) &&
           (skip_char(cursor, ',') || syntax_error(cursor, "expected a match index")) &&
           read_u64(cursor, "progress", &progress->match) &&
           (skip_char(cursor, ']') || syntax_error(cursor, "expected ]"));
}

/* Reads one applied entry: [index, value]. */
static bool read_applied_entry(struct cursor *cursor, void *context)
{
    struct program_answer *answer = context;
    answer->applies = make_room(answer->applies, &answer->apply_room, answer->apply_count + 1,
                                sizeof *answer->applies);
    struct applied_entry *entry = &answer->applies[answer->apply_count++];
    entry->value = 0;
    return (skip_char(cursor, '[') || type_error(cursor, "apply", "[index, value]")) &&
           read_u64(cursor, "apply", &entry->index) &&
           (skip_char(cursor, ',') || syntax_error(cursor, "expected a command or null")) &&
           (peek_char(cursor) == 'n' ? skip_literal(cursor)
                                     : read_u64(cursor, "apply", &entry->value)) &&
           (skip_char(cursor, ']') || syntax_error(cursor, "expected ]"));
}

static bool read_voter(struct cursor *cursor, void *context)
{
    struct program_answer *answer = context;
    answer->voters = make_room(answer->voters, &answer->voter_room, answer->voter_count + 1,
                               sizeof *answer->voters);
    return read_u32(cursor, "voters", &answer->voters[answer->voter_count++]);
}

/* Reads one string of the answer's "log" list, and appends it to its diagnostic lines. */
static bool read_log_line(struct cursor *cursor, void *context)
{
    struct text *lines = &((struct program_answer *)context)->lines;
    struct piece string = {0};
    if (!read_string(cursor, "log", &string))
        return false;
    add_decoded(lines, string);
    text_bytes(lines, "", 1);
    return true;
}

static bool read_failure(struct cursor *cursor, void *context)
{
    struct program_answer *answer = context;
    return read_failure_text(cursor, &answer->failure);
}

static bool read_append(struct cursor *cursor, void *context)
{
    struct program_answer *answer = context;
    const struct known_key keys[] = {
        {"from", .u64 = &answer->from}, {"entries", .each = read_entry}, {0}};
    return read_object(cursor, keys, answer);
}

static bool read_body(struct cursor *cursor, void *context)
{
    struct raftsim_message *message = context;
    struct piece body;
    if (!read_raw_value(cursor, &body))
        return false;
    message->body = body.at;
    message->size = (uint32_t)body.size;
    return true;
}

static bool read_message(struct cursor *cursor, void *context)
{
    struct program_answer *answer = context;
    answer->messages = make_room(answer->messages, &answer->message_room, answer->message_count + 1,
                                 sizeof *answer->messages);
    struct raftsim_message *message = &answer->messages[answer->message_count++];
    *message = (struct raftsim_message){.kind = RAFTSIM_OTHER_MESSAGE + 1};
    const struct known_key keys[] = {{"to", .u32 = &message->peer},
                                     {"kind", .u32 = &message->kind, .names = message_name},
                                     {"term", .u64 = &message->term},
                                     {"index", .u64 = &message->index},
                                     {"reject", .u32 = &message->reject},
                                     {"after_append", .u32 = &message->after_append},
                                     {"entries", .u32 = &message->entry_count},
                                     {"body", .read = read_body},
                                     {0}};
    return read_object(cursor, keys, message) &&
           (message->kind <= RAFTSIM_OTHER_MESSAGE ||
            refuse(cursor->error, "answered with a message that has no \"kind\""));
}

static bool read_store(struct cursor *cursor, void *context)
{
    struct program_answer *answer = context;
    return read_raw_value(cursor, &answer->store);
}

bool answer_parse(struct program_answer *answer, const char *line, size_t size,
                  struct raftsim_state *state, struct error *error)
{
    const struct known_key keys[] = {
        {"save", .read = read_term_and_vote, .present = &answer->saves},
        {"append", .read = read_append, .present = &answer->appends},
        {"send", .each = read_message},
        {"wake", .u64 = &answer->wake},
        {"role", .u32 = &state->role, .names = role_name},
        {"term", .u64 = &state->term},
        {"vote", .u32 = &state->vote},
        {"leader", .u32 = &state->leader},
        {"commit", .u64 = &state->commit},
        {"applied", .u64 = &state->applied, .present = &answer->shows_applied},
        {"refused", .u32 = &state->refused},
        {"timeout", .u64 = &state->timeout_ns},
        {"members", .u64 = &state->members_index},
        {"transferee", .u32 = &state->transferee},
        {"reads", .each = read_client_read_result},
        {"compact", .u64 = &answer->compact},
        {"save_commit", .u64 = &answer->commit, .present = &answer->saves_commit},
        {"sync_commit", .u64 = &answer->commit, .present = &answer->syncs_commit},
        {"progress", .each = read_progress, .present = &answer->shows_progress},
        {"apply", .each = read_applied_entry},
        {"voters", .each = read_voter, .present = &answer->shows_voters},
        {"log", .each = read_log_line},
        {"store", .read = read_store},
        {"restore", .u32 = &answer->restores},
        {"fail", .read = read_failure, .present = &answer->fails},
        {0}};
    struct cursor cursor = {line, line, line + size, error};
    answer->saves = answer->saves_commit = answer->appends = answer->shows_progress = false;
    answer->entry_count = answer->message_count = answer->change_count = answer->read_count = 0;
    answer->from = answer->wake = answer->compact = 0;
    answer->restores = answer->progress_count = answer->apply_count = answer->voter_count = 0;
    answer->shows_applied = answer->shows_voters = answer->syncs_commit = answer->fails = false;
    answer->store.size = 0;
    text_clear(&answer->lines);
    text_clear(&answer->failure);
    state->refused = 0;
    if (!read_object_line(&cursor, keys, answer))
        return false;
    for (uint32_t i = 0; i < answer->entry_count; i++) {
        struct raftsim_entry *entry = &answer->entries[i];
        if (entry->kind == RAFTSIM_COMMAND) {
            entry->data = &answer->commands[i];
            entry->size = sizeof answer->commands[i];
        } else if (entry->kind == RAFTSIM_MEMBERS) {
            entry->data = answer->changes + answer->commands[i];
        }
    }
    return true;
}

void answer_close(struct program_answer *answer)
{
    free(answer->entries);
    free(answer->commands);
    free(answer->messages);
    free(answer->changes);
    free(answer->reads);
    free(answer->progress);
    free(answer->applies);
    free(answer->voters);
    text_close(&answer->lines);
    text_close(&answer->failure);
    *answer = (struct program_answer){0};
}
