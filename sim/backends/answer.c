#include "sim/backends/answer.h"

#include <cjson/cJSON.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "raft/raft.h"
#include "sim/base/scan.h"
#include "sim/base/suggest.h"

enum { DEPTH_MAX = 64 };

struct cursor {
    const char *line, *at, *end;
    struct error *error;
};

/* A part of the line. */
struct piece {
    const char *at;
    size_t size;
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

/* What a program need not support: inputs, then settings. */
static const char *ability_name(uint32_t number)
{
    enum { INPUTS = RAFTSIM_JOINT_CHANGE + 1 - RAFTSIM_CAMPAIGN };
    static const char *const settings[] = {"pre_vote",      "check_quorum",         "snapshot",
                                           "append_limits", "step_down_on_removal", "apply"};
    if (number < INPUTS)
        return call_name(RAFTSIM_CAMPAIGN + number);
    return number < INPUTS + countof(settings) ? settings[number - INPUTS] : NULL;
}

static uint32_t ability_bit(uint32_t number)
{
    uint32_t input = RAFTSIM_CAMPAIGN + number;
    return 1u << (input <= RAFTSIM_JOINT_CHANGE
                      ? input
                      : input - RAFTSIM_JOINT_CHANGE - 1 + RAFTSIM_PRE_VOTE);
}

static const char *need_name(uint32_t need)
{
    static const char *const needs[] = {
        [RAFTSIM_TCP] = "tcp", [RAFTSIM_WAIT_FOR_DISK] = "wait_for_disk"};
    return need < countof(needs) ? needs[need] : NULL;
}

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

static bool wrong(const struct cursor *cursor, const char *why)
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

/* The next character that is no space; 0 at the end. */
static char peek(struct cursor *cursor)
{
    skip_space(cursor);
    return cursor->at < cursor->end ? *cursor->at : '\0';
}

static bool skip(struct cursor *cursor, char character)
{
    if (peek(cursor) != character)
        return false;
    cursor->at++;
    return true;
}

static size_t digits(struct cursor *cursor)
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
            return wrong(cursor, "a control character in a string");
        if (*cursor->at != '\\')
            continue;
        cursor->at++;
        if (cursor->at == cursor->end || !strchr("\"\\/bfnrtu", *cursor->at))
            return wrong(cursor, "an unknown escape in a string");
        for (int i = 0; *cursor->at == 'u' && i < 4; i++)
            if (cursor->end - cursor->at < 5 ||
                !strchr("0123456789abcdefABCDEF", cursor->at[i + 1]))
                return wrong(cursor, "expected 4 hexadecimal digits");
    }
    return wrong(cursor, "a string does not end");
}

static bool skip_number(struct cursor *cursor)
{
    if (*cursor->at == '-')
        cursor->at++;
    bool zero = cursor->at < cursor->end && *cursor->at == '0';
    size_t whole = digits(cursor);
    if (whole == 0 || (zero && whole > 1))
        return wrong(cursor, "expected a value");
    if (cursor->at < cursor->end && *cursor->at == '.') {
        cursor->at++;
        if (digits(cursor) == 0)
            return wrong(cursor, "expected a digit");
    }
    if (cursor->at < cursor->end && (*cursor->at == 'e' || *cursor->at == 'E')) {
        cursor->at++;
        if (cursor->at < cursor->end && (*cursor->at == '-' || *cursor->at == '+'))
            cursor->at++;
        if (digits(cursor) == 0)
            return wrong(cursor, "expected a digit");
    }
    return true;
}

static bool skip_word(struct cursor *cursor)
{
    static const char *const words[] = {"true", "false", "null"};
    for (size_t i = 0; i < countof(words); i++) {
        size_t size = strlen(words[i]);
        if ((size_t)(cursor->end - cursor->at) >= size && memcmp(cursor->at, words[i], size) == 0) {
            cursor->at += size;
            return true;
        }
    }
    return wrong(cursor, "expected a value");
}

static bool skip_value(struct cursor *cursor, int depth);

/* Lists and objects. */
static bool skip_all(struct cursor *cursor, int depth)
{
    bool object = *cursor->at == '{';
    char end = object ? '}' : ']';
    cursor->at++;
    if (skip(cursor, end))
        return true;
    do {
        if (object && (peek(cursor) != '"' || !skip_string(cursor) || !skip(cursor, ':')))
            return wrong(cursor, "expected a key and a colon");
        if (!skip_value(cursor, depth + 1))
            return false;
    } while (skip(cursor, ','));
    return skip(cursor, end) || wrong(cursor, "expected a comma or the end of a list or object");
}

static bool skip_value(struct cursor *cursor, int depth)
{
    char next = peek(cursor);
    if (depth > DEPTH_MAX)
        return wrong(cursor, "nested too deeply");
    if (next == '{' || next == '[')
        return skip_all(cursor, depth);
    if (next == '"')
        return skip_string(cursor);
    return next == '-' || (next >= '0' && next <= '9') ? skip_number(cursor) : skip_word(cursor);
}

static bool take_value(struct cursor *cursor, struct piece *piece)
{
    peek(cursor);
    piece->at = cursor->at;
    if (!skip_value(cursor, 0))
        return false;
    piece->size = (size_t)(cursor->at - piece->at);
    return true;
}

/* ---- values of a kind ---- */

/* "answered with "wake": expected a whole number, got "soon"" */
static bool unexpected(struct cursor *cursor, const char *key, const char *expected)
{
    struct piece got;
    return take_value(cursor, &got) &&
           refuse(cursor->error, "answered with \"%s\": expected %s, got %.*s%s", key, expected,
                  got.size > 60 ? 60 : (int)got.size, got.at, got.size > 60 ? "..." : "");
}

static bool is_whole(struct piece piece, uint64_t *whole)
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

/* A whole number, or true or false for 1 or 0. */
static bool take_whole(struct cursor *cursor, const char *key, uint64_t *whole)
{
    struct piece piece;
    peek(cursor);
    struct cursor before = *cursor;
    if (!take_value(cursor, &piece))
        return false;
    if (*piece.at == 't' || *piece.at == 'f')
        *whole = *piece.at == 't';
    else if (!is_whole(piece, whole))
        return unexpected(&before, key, "a whole number");
    return true;
}

static bool take_small(struct cursor *cursor, const char *key, uint32_t *small)
{
    uint64_t whole = 0;
    if (!take_whole(cursor, key, &whole))
        return false;
    *small = (uint32_t)whole;
    return whole <= UINT32_MAX ||
           refuse(cursor->error, "answered with \"%s\": %" PRIu64 " is too large", key, whole);
}

static bool is_name(struct piece piece, const char *name)
{
    return strlen(name) == piece.size && memcmp(name, piece.at, piece.size) == 0;
}

/* Of a string, without its quotes. */
static struct piece inside(struct piece string)
{
    return (struct piece){string.at + 1, string.size - 2};
}

static bool take_name(struct cursor *cursor, const char *key, name_of *name, uint32_t *number)
{
    struct piece piece;
    if (peek(cursor) != '"')
        return unexpected(cursor, key, "a name");
    if (!take_value(cursor, &piece))
        return false;
    piece = inside(piece);
    for (uint32_t i = 0; name(i); i++)
        if (is_name(piece, name(i))) {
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

/* ---- objects whose keys are known ---- */

/* Takes the value of the key of that number. */
typedef bool take_key(struct cursor *cursor, uint32_t key, void *context);

static bool unknown(struct cursor *cursor, struct piece key, const char *const *keys)
{
    char word[40];
    snprintf(word, sizeof word, "%.*s", key.size < 39 ? (int)key.size : 39, key.at);
    struct suggestion nearest = {.word = word};
    for (; *keys; keys++)
        suggest_try(&nearest, *keys);
    return refuse(cursor->error, "answered with the unknown key \"%s\"%s", word,
                  suggest_hint(&nearest).text);
}

/* `keys` ends with NULL. An unknown key is refused, for a misspelt one would have no effect. */
static bool take_object(struct cursor *cursor, const char *const *keys, take_key *take,
                        void *context)
{
    uint64_t seen = 0;
    if (!skip(cursor, '{'))
        return unexpected(cursor, "this", "an object");
    if (skip(cursor, '}'))
        return true;
    do {
        struct piece key;
        uint32_t number = 0;
        if (peek(cursor) != '"')
            return wrong(cursor, "expected a key");
        if (!take_value(cursor, &key))
            return false;
        key = inside(key);
        while (keys[number] && !is_name(key, keys[number]))
            number++;
        if (!keys[number])
            return unknown(cursor, key, keys);
        if (seen >> number & 1)
            return refuse(cursor->error, "answered with \"%s\" twice", keys[number]);
        seen |= UINT64_C(1) << number;
        if (!skip(cursor, ':'))
            return wrong(cursor, "expected a colon");
        if (!take(cursor, number, context))
            return false;
    } while (skip(cursor, ','));
    return skip(cursor, '}') || wrong(cursor, "expected a comma or }");
}

/* Calls `item` for each value of a list. */
static bool take_list(struct cursor *cursor, const char *key,
                      bool (*item)(struct cursor *cursor, void *context), void *context)
{
    if (!skip(cursor, '['))
        return unexpected(cursor, key, "a list");
    if (skip(cursor, ']'))
        return true;
    do
        if (!item(cursor, context))
            return false;
    while (skip(cursor, ','));
    return skip(cursor, ']') || wrong(cursor, "expected a comma or ]");
}

/* The whole line is one object. */
static bool take_line(struct cursor *cursor, const char *const *keys, take_key *take, void *context)
{
    return take_object(cursor, keys, take, context) &&
           (peek(cursor) == '\0' || wrong(cursor, "expected the end of the line"));
}

/* ---- the greeting ---- */

static bool take_optional(struct cursor *cursor, void *context)
{
    struct program_greeting *greeting = context;
    uint32_t number = 0;
    if (!take_name(cursor, "takes", ability_name, &number))
        return false;
    greeting->takes |= ability_bit(number);
    return true;
}

static bool take_need(struct cursor *cursor, void *context)
{
    struct program_greeting *greeting = context;
    uint32_t need = 0;
    if (!take_name(cursor, "needs", need_name, &need))
        return false;
    greeting->needs |= 1u << need;
    return true;
}

static bool take_greeting(struct cursor *cursor, uint32_t key, void *context)
{
    struct program_greeting *greeting = context;
    struct piece name;
    if (key == 0)
        return take_whole(cursor, "version", &greeting->version);
    if (key == 2)
        return take_list(cursor, "takes", take_optional, greeting);
    if (key == 3)
        return take_small(cursor, "one_node", &greeting->one_node);
    if (key == 4)
        return take_list(cursor, "needs", take_need, greeting);
    if (peek(cursor) != '"')
        return unexpected(cursor, "name", "a name");
    if (!take_value(cursor, &name))
        return false;
    name = inside(name);
    snprintf(greeting->name, sizeof greeting->name, "%.*s", name.size < 63 ? (int)name.size : 63,
             name.at);
    return scan_is_utf8(greeting->name) || wrong(cursor, "the name is not UTF-8, or too long");
}

bool greeting_read(struct program_greeting *greeting, const char *line, size_t size,
                   struct error *error)
{
    static const char *const keys[] = {"version", "name", "takes", "one_node", "needs", NULL};
    struct cursor cursor = {line, line, line + size, error};
    *greeting = (struct program_greeting){0};
    return take_line(&cursor, keys, take_greeting, greeting);
}

/* ---- an answer ---- */

struct reading {
    struct program_answer *answer;
    struct raftsim_state *state;
};

static bool take_save(struct cursor *cursor, struct program_answer *answer)
{
    struct piece save;
    uint64_t vote = 0;
    peek(cursor);
    struct cursor before = *cursor, inner = *cursor;
    if (!take_value(cursor, &save))
        return false;
    struct piece numbers[2];
    bool two = skip(&inner, '[') && take_value(&inner, &numbers[0]) && skip(&inner, ',') &&
               take_value(&inner, &numbers[1]) && skip(&inner, ']');
    answer->saves = true;
    if (!two || !is_whole(numbers[0], &answer->term) || !is_whole(numbers[1], &vote) ||
        vote > UINT32_MAX)
        return unexpected(&before, "save", "[term, vote]");
    answer->vote = (uint32_t)vote;
    return true;
}

/* ["add_voter", 4] */
static bool take_change(struct cursor *cursor, void *context)
{
    struct program_answer *answer = context;
    uint32_t number = answer->change_count++;
    answer->changes =
        make_room(answer->changes, &answer->change_room, number + 1, sizeof *answer->changes);
    struct raftsim_change *change = &answer->changes[number];
    return (skip(cursor, '[') || unexpected(cursor, "members", "[\"add_voter\", 4]")) &&
           take_name(cursor, "members", change_name, &change->kind) &&
           (skip(cursor, ',') || wrong(cursor, "expected a node")) &&
           take_small(cursor, "members", &change->node) &&
           (skip(cursor, ']') || wrong(cursor, "expected ]"));
}

/* Its data will stand in `changes`, from commands[number] on. */
static bool take_members(struct cursor *cursor, struct program_answer *answer, uint32_t number)
{
    uint32_t before = answer->change_count;
    if (!take_list(cursor, "members", take_change, answer))
        return false;
    answer->entries[number].kind = RAFTSIM_MEMBERS;
    answer->entries[number].size =
        (answer->change_count - before) * (uint32_t)sizeof *answer->changes;
    answer->commands[number] = before;
    return true;
}

/* [term, 17], [term, null], [term, anything else] or [term, "members", changes] */
static bool take_entry(struct cursor *cursor, void *context)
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
    peek(cursor);
    struct cursor before = *cursor;
    if (!skip(cursor, '[') || !take_value(cursor, &term) || !is_whole(term, &entry->term) ||
        !skip(cursor, ',') || !take_value(cursor, &value))
        return unexpected(&before, "append", "[term, value]");
    if (is_name(value, "\"members\"") && skip(cursor, ',')) {
        if (!take_members(cursor, answer, number))
            return false;
    } else if (*value.at == 'n') {
        entry->kind = RAFTSIM_EMPTY;
    } else if (is_whole(value, &answer->commands[number])) {
        entry->kind = RAFTSIM_COMMAND;
    } else if (*value.at == '-' || (*value.at >= '0' && *value.at <= '9')) {
        return unexpected(&before, "append", "whole numbers as commands");
    } else {
        entry->data = value.at;
        entry->size = (uint32_t)value.size;
    }
    return skip(cursor, ']') || unexpected(&before, "append", "[term, value]");
}

/* [read, index] */
static bool take_read(struct cursor *cursor, void *context)
{
    struct program_answer *answer = context;
    uint32_t number = answer->read_count++;
    answer->reads = make_room(answer->reads, &answer->read_room, number + 1, sizeof *answer->reads);
    return (skip(cursor, '[') || unexpected(cursor, "reads", "[read, index]")) &&
           take_whole(cursor, "reads", &answer->reads[number].read) &&
           (skip(cursor, ',') || wrong(cursor, "expected an index")) &&
           take_whole(cursor, "reads", &answer->reads[number].index) &&
           (skip(cursor, ']') || wrong(cursor, "expected ]"));
}

/* [node, next, match] */
static bool take_progress(struct cursor *cursor, void *context)
{
    struct program_answer *answer = context;
    uint32_t number = answer->progress_count++;
    answer->progress =
        make_room(answer->progress, &answer->progress_room, number + 1, sizeof *answer->progress);
    struct raftsim_progress *progress = &answer->progress[number];
    return (skip(cursor, '[') || unexpected(cursor, "progress", "[node, next, match]")) &&
           take_small(cursor, "progress", &progress->node) &&
           (skip(cursor, ',') || wrong(cursor, "expected a next index")) &&
           take_whole(cursor, "progress", &progress->next) &&
           (skip(cursor, ',') || wrong(cursor, "expected a match index")) &&
           take_whole(cursor, "progress", &progress->match) &&
           (skip(cursor, ']') || wrong(cursor, "expected ]"));
}

/* [index, value] */
static bool take_apply(struct cursor *cursor, void *context)
{
    struct program_answer *answer = context;
    answer->applies = make_room(answer->applies, &answer->apply_room, answer->apply_count + 1,
                                sizeof *answer->applies);
    struct applied_entry *entry = &answer->applies[answer->apply_count++];
    entry->value = 0;
    return (skip(cursor, '[') || unexpected(cursor, "apply", "[index, value]")) &&
           take_whole(cursor, "apply", &entry->index) &&
           (skip(cursor, ',') || wrong(cursor, "expected a command or null")) &&
           (peek(cursor) == 'n' ? skip_word(cursor) : take_whole(cursor, "apply", &entry->value)) &&
           (skip(cursor, ']') || wrong(cursor, "expected ]"));
}

static bool take_voter(struct cursor *cursor, void *context)
{
    struct program_answer *answer = context;
    answer->voters = make_room(answer->voters, &answer->voter_room, answer->voter_count + 1,
                               sizeof *answer->voters);
    return take_small(cursor, "voters", &answer->voters[answer->voter_count++]);
}

/* A string that cannot be decoded, such as half of a surrogate pair, is logged as it stands. */
static bool take_log_line(struct cursor *cursor, void *context)
{
    struct text *lines = context;
    struct piece string;
    if (peek(cursor) != '"')
        return unexpected(cursor, "log", "a string");
    if (!take_value(cursor, &string))
        return false;
    cJSON *decoded = cJSON_ParseWithLength(string.at, string.size);
    if (decoded)
        text_add(lines, "%s", decoded->valuestring);
    else
        text_bytes(lines, inside(string).at, inside(string).size);
    text_bytes(lines, "", 1);
    cJSON_Delete(decoded);
    return true;
}

static bool take_append(struct cursor *cursor, uint32_t key, void *context)
{
    struct program_answer *answer = context;
    return key == 0 ? take_whole(cursor, "from", &answer->from)
                    : take_list(cursor, "entries", take_entry, answer);
}

enum { TO, KIND, TERM, INDEX, REJECT, AFTER_APPEND, ENTRIES, BODY };

static bool take_field(struct cursor *cursor, uint32_t key, void *context)
{
    struct raftsim_message *message = context;
    struct piece body;
    switch (key) {
    case TO:
        return take_small(cursor, "to", &message->peer);
    case KIND:
        return take_name(cursor, "kind", message_name, &message->kind);
    case TERM:
        return take_whole(cursor, "term", &message->term);
    case INDEX:
        return take_whole(cursor, "index", &message->index);
    case REJECT:
        return take_small(cursor, "reject", &message->reject);
    case AFTER_APPEND:
        return take_small(cursor, "after_append", &message->after_append);
    case ENTRIES:
        return take_small(cursor, "entries", &message->entry_count);
    default:
        if (!take_value(cursor, &body))
            return false;
        message->body = body.at;
        message->size = (uint32_t)body.size;
        return true;
    }
}

static bool take_message(struct cursor *cursor, void *context)
{
    static const char *const keys[] = {
        [TO] = "to",           [KIND] = "kind",     [TERM] = "term",
        [INDEX] = "index",     [REJECT] = "reject", [AFTER_APPEND] = "after_append",
        [ENTRIES] = "entries", [BODY] = "body",     NULL};
    struct program_answer *answer = context;
    answer->messages = make_room(answer->messages, &answer->message_room, answer->message_count + 1,
                                 sizeof *answer->messages);
    struct raftsim_message *message = &answer->messages[answer->message_count++];
    *message = (struct raftsim_message){.kind = RAFTSIM_OTHER_MESSAGE + 1};
    return take_object(cursor, keys, take_field, message) &&
           (message->kind <= RAFTSIM_OTHER_MESSAGE ||
            refuse(cursor->error, "answered with a message that has no \"kind\""));
}

enum {
    SAVE,
    APPEND,
    SEND,
    WAKE,
    ROLE,
    STATE_TERM,
    VOTE,
    LEADER,
    COMMIT,
    APPLIED,
    REFUSED,
    TIMEOUT,
    MEMBERS,
    TRANSFEREE,
    READS,
    COMPACT,
    SAVE_COMMIT,
    PROGRESS,
    APPLY,
    VOTERS,
    LOG,
    RESTORE
};

static bool take_member(struct cursor *cursor, uint32_t key, void *context)
{
    static const char *const append_keys[] = {"from", "entries", NULL};
    struct reading *reading = context;
    struct program_answer *answer = reading->answer;
    struct raftsim_state *state = reading->state;
    switch (key) {
    case SAVE:
        return take_save(cursor, answer);
    case APPEND:
        answer->appends = true;
        return take_object(cursor, append_keys, take_append, answer);
    case SEND:
        return take_list(cursor, "send", take_message, answer);
    case WAKE:
        return take_whole(cursor, "wake", &answer->wake);
    case ROLE:
        return take_name(cursor, "role", role_name, &state->role);
    case STATE_TERM:
        return take_whole(cursor, "term", &state->term);
    case VOTE:
        return take_small(cursor, "vote", &state->vote);
    case LEADER:
        return take_small(cursor, "leader", &state->leader);
    case COMMIT:
        return take_whole(cursor, "commit", &state->commit);
    case APPLIED:
        answer->shows_applied = true;
        return take_whole(cursor, "applied", &state->applied);
    case REFUSED:
        return take_small(cursor, "refused", &state->refused);
    case TIMEOUT:
        return take_whole(cursor, "timeout", &state->timeout_ns);
    case MEMBERS:
        return take_whole(cursor, "members", &state->members_index);
    case TRANSFEREE:
        return take_small(cursor, "transferee", &state->transferee);
    case READS:
        return take_list(cursor, "reads", take_read, answer);
    case COMPACT:
        return take_whole(cursor, "compact", &answer->compact);
    case SAVE_COMMIT:
        answer->saves_commit = true;
        return take_whole(cursor, "save_commit", &answer->commit);
    case PROGRESS:
        answer->shows_progress = true;
        return take_list(cursor, "progress", take_progress, answer);
    case APPLY:
        return take_list(cursor, "apply", take_apply, answer);
    case VOTERS:
        answer->shows_voters = true;
        return take_list(cursor, "voters", take_voter, answer);
    case LOG:
        return take_list(cursor, "log", take_log_line, &answer->lines);
    default:
        return take_small(cursor, "restore", &answer->restores);
    }
}

bool answer_read(struct program_answer *answer, const char *line, size_t size,
                 struct raftsim_state *state, struct error *error)
{
    static const char *const keys[] = {[SAVE] = "save",
                                       [APPEND] = "append",
                                       [SEND] = "send",
                                       [WAKE] = "wake",
                                       [ROLE] = "role",
                                       [STATE_TERM] = "term",
                                       [VOTE] = "vote",
                                       [LEADER] = "leader",
                                       [COMMIT] = "commit",
                                       [APPLIED] = "applied",
                                       [REFUSED] = "refused",
                                       [TIMEOUT] = "timeout",
                                       [MEMBERS] = "members",
                                       [TRANSFEREE] = "transferee",
                                       [READS] = "reads",
                                       [COMPACT] = "compact",
                                       [SAVE_COMMIT] = "save_commit",
                                       [PROGRESS] = "progress",
                                       [APPLY] = "apply",
                                       [VOTERS] = "voters",
                                       [LOG] = "log",
                                       [RESTORE] = "restore",
                                       NULL};
    struct cursor cursor = {line, line, line + size, error};
    struct reading reading = {answer, state};
    answer->saves = answer->saves_commit = answer->appends = answer->shows_progress = false;
    answer->entry_count = answer->message_count = answer->change_count = answer->read_count = 0;
    answer->from = answer->wake = answer->compact = 0;
    answer->restores = answer->progress_count = answer->apply_count = answer->voter_count = 0;
    answer->shows_applied = answer->shows_voters = false;
    text_clear(&answer->lines);
    state->refused = 0;
    if (!take_line(&cursor, keys, take_member, &reading))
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
    *answer = (struct program_answer){0};
}
