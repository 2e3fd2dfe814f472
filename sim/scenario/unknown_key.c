/* Refuses unknown keys with a hint. If the hint names the key that was meant, it is also applied to
 * the parsed JSON. So the errors that the user would meet after following it are reported at once,
 * and the correct key is not reported as missing. */
#include <stdio.h>
#include <string.h>

#include "sim/base/hint.h"
#include "sim/base/json_yaml.h"
#include "sim/base/str.h"
#include "sim/scenario/deployed.h"
#include "sim/scenario/guesses.h"
#include "sim/scenario/options.h"
#include "sim/scenario/read.h"
#include "sim/scenario/setting_names.h"

/* Returns true if `name` is one of the valid keys. */
bool keys_have(const struct keys *keys, const char *name)
{
    if (field_find(keys->tables[0], name) || field_find(keys->tables[1], name))
        return true;
    return keys->options && (option_find(name) || strcmp(name, "preset") == 0);
}

/* Returns true if `name` is similar to `word` and missing from the object. Similarity is tested
 * first, because the object may be huge. */
static bool is_similar_and_absent(const cJSON *object, const char *word, const char *name)
{
    return nearest_of(word, &name, 1) && !json_member(object, name);
}

void suggest_keys(const cJSON *object, const struct keys *keys, struct suggestion *nearest)
{
    for (int present = 0; present < 2; present++)
        for (size_t i = 0; i < BINDINGS_MAX; i++)
            for (const struct field *field = keys->tables[i]; field && field->name; field++)
                if (present || is_similar_and_absent(object, nearest->word, field->name))
                    suggest_try(nearest, field->name);
    if (keys->options)
        suggest_try(nearest, "preset");
    for (size_t i = 0; keys->options && i < option_count(); i++)
        suggest_try(nearest, option_at(i)->name);
}

static const char *valid_keys_hint(const struct reader *reader, const struct keys *keys)
{
    if (keys->options)
        return TERMINAL_HINT(" (see raftsim list options)");
    struct strs names = {0};
    for (size_t i = 0; i < BINDINGS_MAX; i++)
        for (const struct field *field = keys->tables[i]; field && field->name; field++)
            strs_add(&names, field->name);
    return str("%s%s", IF(names.count, "; expected one of %s", strs_join(names, ", ")),
               example_hint(reader));
}

/* Returns a hint for each required key that the object lacks. The unknown key may have been meant
 * as one of them. */
static const char *required_keys_hint(const cJSON *object, const struct keys *keys)
{
    struct strs hints = {0};
    for (size_t i = 0; i < BINDINGS_MAX; i++)
        for (const struct field *field = keys->tables[i]; field && field->name; field++)
            if (field->required && !json_member(object, field->name))
                strs_add(&hints, str("; \"%s\" is required", field->name));
    return strs_join(hints, "");
}

/* Returns the valid key that the user most likely meant, or NULL. A key under six characters must
 * be within one edit, because two edits can turn it into almost any word. In an action, a key that
 * is already present is not suggested. Neither restriction applies to a key from --set. */
static const char *likely_intended_key(const struct reader *reader, const cJSON *object,
                                       const cJSON *value, const struct suggestion *suggestion)
{
    const char *nearest = suggest_nearest(suggestion);
    if (!nearest || reader->json->marks[value->valueint].setting)
        return nearest;
    bool far = suggestion->distance > 1 && strlen(suggestion->word) < 6;
    return far || (reader->action && json_member(object, nearest)) ? NULL : nearest;
}

/* Returns the client's operation that takes this key, or NULL. */
static const struct field *client_operation_with_key(const char *key)
{
    const char *name = field_find(propose_fields, key)   ? "propose"
                       : field_find(produce_fields, key) ? "produce"
                       : field_find(consume_fields, key) ? "consume"
                       : field_find(read_fields, key)    ? "read"
                                                         : "";
    return field_find(client_fields, name);
}

static bool is_action_key(const char *key)
{
    for (size_t i = 0; i < action_count(); i++)
        if (field_find(action_at(i)->fields, key))
            return true;
    return field_find(timeline_fields, key) != NULL;
}

static bool is_settings_block(const cJSON *value)
{
    for (const cJSON *inner = value->child; inner && inner->string; inner = inner->next)
        if (strchr(inner->string, '.') && is_setting_name(inner->string))
            return true;
    return strcmp(value->string, "settings") == 0;
}

static bool is_lower(char c)
{
    return c >= 'a' && c <= 'z';
}

/* Copies a key with gaps between its words, and without the unit that it may end in: "latency_ms"
 * and "latencyMs" both become "latency". Returns that unit as a duration spells it, or "". */
static const char *copy_plain_key(const char *key, char word[SUGGEST_MAX + 2])
{
    size_t size = 0;
    for (; *key && size < SUGGEST_MAX; key++) {
        if (size && is_lower(key[-1]) && *key >= 'A' && *key <= 'Z' && is_lower(key[1]))
            word[size++] = '_';
        word[size++] = *key;
    }
    word[size] = '\0';
    char *gap = strrchr(word, '_');
    if (!gap || gap == word || !is_word_of(gap + 1, "us ms millis s sec secs seconds"))
        return "";
    *gap = '\0';
    return is_word_of(gap + 1, "us") ? "us" : is_word_of(gap + 1, "ms millis") ? "ms" : "s";
}

static bool are_outer_keys(const struct keys *keys)
{
    return keys->tables[0] == scenario_fields || keys->tables[0] == cluster_fields;
}

static const struct guess *guess_for_key(const struct keys *keys, const char *word)
{
    const struct guess *guess = are_outer_keys(keys) ? guess_find(GUESS_OUTER_KEY, word) : NULL;
    return guess ? guess : guess_find(GUESS_KEY, word);
}

/* Returns the key of another part that a key at the top level or in "cluster" evidently stands for,
 * or NULL. Users mix up the keys of these levels most. */
static const char *guess_key_elsewhere(const struct keys *keys, struct suggestion *suggestion)
{
    if (!are_outer_keys(keys))
        return NULL;
    suggest_keys_of_parts(suggestion);
    return suggestion->is_synonym || suggest_is_spelling(suggestion) ? suggest_nearest(suggestion)
                                                                     : NULL;
}

/* The settings file is read before binding, so its key is left only if "raft" was misplaced. */
static bool is_unread_settings_file(const struct reader *reader, const cJSON *object,
                                    const char *key)
{
    return reader->errors && reader->errors->count && field_find(raft_fields, key) &&
           object == json_member(json_member(reader->json->root, "cluster"), "raft");
}

static bool is_count_option(const char *key)
{
    const struct field *option = option_find(key);
    return option && option->kind == FIELD_COUNT;
}

/* Beside an unknown action, reports a key that would be wrong with every action. */
static void report_key_of_no_action(struct reader *reader, const cJSON *value, const char *word)
{
    struct suggestion suggestion = {.word = word};
    for (size_t i = 0; i < action_count(); i++)
        for (const struct field *field = action_at(i)->fields; field && field->name; field++)
            suggest_try(&suggestion, field->name);
    bool is_likely = suggestion.is_synonym || suggest_is_spelling(&suggestion);
    refuse_key(reader, value, "unknown key %s%s", text_shown(value->string).text,
               is_likely ? suggest_hint(&suggestion).text : "; no action has this key");
}

/* Reports an unknown key. Returns true if the key could also be corrected. */
static bool report_and_fix_unknown_key(struct reader *reader, const cJSON *object, cJSON *value,
                                       const struct keys *keys)
{
    char word[SUGGEST_MAX + 2];
    const char *key = value->string;
    struct json_mark *mark = &reader->json->marks[value->valueint];
    snprintf(mark->unit, sizeof mark->unit, "%s", copy_plain_key(key, word));
    const struct guess *guess = guess_for_key(keys, word);
    struct suggestion suggestion = {.word = word}, anywhere = suggestion;
    const char *hint = "";
    suggest_keys(object, keys, &suggestion);
    const char *nearest = likely_intended_key(reader, object, value, &suggestion), *meant = NULL;
    const char *moved = NULL, *other = guess_key_elsewhere(keys, &anywhere);
    bool close = nearest && suggestion.distance <= 1;
    const struct field *inner =
        keys->tables[0] == client_fields ? client_operation_with_key(key) : NULL;
    /* `setting` selects the hint that the key belongs in a real system's configuration, as etcd's
     * election-timeout does. Suggesting a similar valid key usually takes priority. But in a Raft
     * options object, it does so only for a boolean or string value: a bare number, for example,
     * may have another unit under the suggested key, unless the key names its unit, as
     * "election_tick" does too. */
    bool names_unit =
        (strlen(word) < strlen(key) && (close || other)) || (close && is_count_option(nearest));
    bool setting = is_setting_name(key) && !names_unit &&
                   !(nearest && (!keys->options || cJSON_IsBool(value) || cJSON_IsString(value)));
    if (keys->open && !(close && !json_member(object, nearest) &&
                        (suggestion.distance == 0 || !is_action_key(key)))) {
        if (keys_have(keys, "at") && json_member(object, "do") && !is_action_key(key))
            report_key_of_no_action(reader, value, word);
        return note_usable(reader, value, false);
    }
    if (is_unread_settings_file(reader, object, key))
        return note_usable(reader, value, false);
    if (yaml_key_lacks_space(key))
        hint = "; in YAML, " YAML_NEEDS_BLANK;
    else if (!close && !guess && key_elsewhere(reader, value, key))
        moved = key;
    else if (inner)
        hint = str(" here; put it inside the client's operation, as in {\"%s\": %s}", inner->name,
                   inner->example);
    else if (setting)
        hint = setting_hint(reader->json->root, key);
    else if (!close && is_settings_block(value))
        hint = settings_block_hint(value);
    else if (keys->tables[0] == topic_fields && value->child &&
             is_word_of(word, "replicas brokers assignment assignments replica-assignment"))
        hint = "; replicas are placed automatically, so to choose the brokers, add {\"at\": "
               "\"0s\", \"do\": \"reassign\", \"topic\": NAME, \"partition\": 0, \"to\": "
               "[BROKERS]} to \"timeline\"";
    else if (guess && !close)
        hint = str("; %s", guess->advice);
    else if (!close && other && !keys_have(keys, other) && key_elsewhere(reader, value, other))
        moved = other;
    else if ((meant = nearest))
        hint = str("%s", suggest_hint(&suggestion).text);
    else if (reader->action && !keys->options && action_find(key))
        hint = str("; this is an action, so it needs an item of its own with \"do\": \"%s\"", key);
    else
        hint = valid_keys_hint(reader, keys);
    refuse_key(reader, value, "unknown %s %s%s%s", keys->options && !moved ? "Raft option" : "key",
               text_shown(key).text, moved ? key_elsewhere(reader, value, moved) : hint,
               meant || moved ? "" : required_keys_hint(object, keys));
    if (!should_continue(reader, false))
        return false;
    if (moved)
        return key_move(reader, value, moved);
    if (!meant || !(suggestion.is_synonym || suggest_is_spelling(&suggestion)) ||
        json_member(object, meant))
        return false;
    json_rename(value, meant);
    return true;
}

bool check_for_unknown_keys(struct reader *reader, const cJSON *object, const struct keys *keys)
{
    const struct json_mark before = reader->json->marks[object->valueint];
    bool ok = true;
    if (before.keys_checked)
        return !before.has_unknown_key;
    /* Objects come first, so that a misplaced "raft" is in place when "preset" is moved into it. */
    for (int objects = 1; objects >= 0; objects--)
        for (cJSON *value = object->child, *next; value && should_continue(reader, ok);
             value = next) {
            next = value->next;
            if (cJSON_IsObject(value) == objects && !keys_have(keys, value->string))
                ok &= report_and_fix_unknown_key(reader, object, value, keys);
        }
    struct json_mark *mark = &reader->json->marks[object->valueint];
    mark->keys_checked = !keys->open;
    mark->has_unknown_key |= !ok;
    return ok;
}
