/* Refuses unknown keys with a hint. A misspelt or misplaced key is also corrected in the parsed
 * JSON, so that its value is still validated and the correct key is not reported as missing. The
 * value of any other unknown key is not validated, because the hint may be wrong. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/json_yaml.h"
#include "sim/scenario/options.h"
#include "sim/scenario/read.h"
#include "sim/scenario/setting_names.h"

/* Lists keys that users often guess, with advice on what to write instead. */
static const struct {
    const char *keys, *advice;
} key_advice[] = {
    {"jitter variance stddev min-latency max-latency",
     "for a delay that varies, give a distribution as the value, such as {\"normal\": [\"20ms\", "
     "\"5ms\"]} or {\"uniform\": [\"15ms\", \"25ms\"]}"},
    {"clock-drift clock-skew clock-offset drift skew",
     "clocks are set at the top level, as in \"clock\": {\"n3\": {\"drift_ppm\": 100000, "
     "\"offset\": \"50ms\"}} (100000 is 10 % fast)"},
    {"writes-per-second requests-per-second ops-per-second rate write-rate rps qps throughput",
     "a client's rate is the time between its requests, as in \"clients\": [{\"propose\": "
     "{\"every\": \"10ms\"}}]"},
    {"producer producers consumer consumers",
     "these are clients, as in \"clients\": [{\"produce\": {\"topic\": \"orders\", \"every\": "
     "\"10ms\"}}, {\"consume\": {\"topic\": \"orders\", \"group\": \"g1\"}}]"},
    {"between link pair", "a link is written as \"from\": \"n1\", \"to\": \"n2\", \"both\": true"},
    {"repeat repeats times repetitions",
     "to repeat an action, put it in \"chaos\" with \"every\" and, to stop it, \"until\""},
    {"zone rack region datacenter",
     "zones are declared in \"cluster\", as in \"zones\": {\"east\": [\"n1\", \"n2\"]}, and used "
     "as in \"node\": \"zone:east\""},
    {"intra-zone inter-zone cross-zone",
     "set this in network.links, as in [{\"from\": \"zone:east\", \"to\": \"zone:west\", \"both\": "
     "true, \"latency\": \"30ms\"}]"},
    {"vary matrix", "to try several values, use raftsim compare FILE --matrix PATH=A,B"},
    {"partition partitions",
     "to split the network, put {\"at\": \"5s\", \"do\": \"partition\", \"sides\": [\"n1\", "
     "\"others\"]} in \"timeline\"; a topic's partitions are set in topics[0].partitions"},
    {"kafka", "Kafka needs \"preset\": \"kafka\" in cluster.raft, and at the top level \"topics\": "
              "[{\"name\": \"orders\", \"partitions\": 6}]"},
};

static const char *advice_for_key(const char *key)
{
    for (size_t i = 0; i < countof(key_advice); i++)
        if (is_word_of(key, key_advice[i].keys))
            return key_advice[i].advice;
    return NULL;
}

/* Returns true if `name` is one of the valid keys. */
bool keys_have(const struct keys *keys, const char *name)
{
    if (field_find(keys->tables[0], name) || field_find(keys->tables[1], name))
        return true;
    for (size_t i = 0; keys->options && i < option_count(); i++)
        if (strcmp(option_at(i)->name, name) == 0)
            return true;
    return keys->options && strcmp(name, "preset") == 0;
}

/* Returns true if `name` is similar to `word` and missing from the object. Similarity is tested
 * first, because the object may be huge. */
static bool is_similar_and_absent(const cJSON *object, const char *word, const char *name)
{
    return nearest_of(word, &name, 1) && !json_member(object, name);
}

/* Offers all valid keys as suggestions. Among equally similar keys, one that the object lacks
 * wins. */
static void suggest_keys(const cJSON *object, const struct keys *keys, struct suggestion *nearest)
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

static void append_valid_keys(struct text *text, const struct reader *reader,
                              const struct keys *keys)
{
    const char *before = "; expected one of ";
    if (keys->options) {
        text_add(text, " (see raftsim list options)");
        return;
    }
    for (size_t i = 0; i < BINDINGS_MAX; i++)
        for (const struct field *field = keys->tables[i]; field && field->name; field++) {
            text_add(text, "%s%s", before, field->name);
            before = ", ";
        }
    text_add(text, "%s", example_hint(reader).text);
}

/* Appends to the error message each required key that the object lacks. The unknown key may have
 * been meant as one of them. */
static void append_missing_required_keys(struct text *text, const cJSON *object,
                                         const struct keys *keys)
{
    for (size_t i = 0; i < BINDINGS_MAX; i++)
        for (const struct field *field = keys->tables[i]; field && field->name; field++)
            if (field->required && !json_member(object, field->name))
                text_add(text, "; \"%s\" is required", field->name);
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
    bool far = suggestion->distance > 1 && strlen(value->string) < 6;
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

/* Appends a hint that `key` is a real system's setting, and how to pass it to raftsim. */
static void add_setting_hint(struct text *text, const struct reader *reader, const char *key)
{
    const cJSON *raft = json_member(json_member(reader->json->root, "cluster"), "raft");
    text_add(text,
             "; this is a real system's setting, so %suse --set %s=VALUE, or put it in the "
             "cluster.raft.settings file",
             json_member(raft, "preset") ? "" : "choose that system's preset and ", key);
}

/* Reports an unknown key. Returns true if the key could also be corrected. */
static bool report_and_fix_unknown_key(struct reader *reader, const cJSON *object, cJSON *value,
                                       const struct keys *keys)
{
    const char *key = value->string, *advice = advice_for_key(key);
    struct suggestion suggestion = {.word = key};
    struct text rest = {0};
    suggest_keys(object, keys, &suggestion);
    const char *nearest = likely_intended_key(reader, object, value, &suggestion), *meant = NULL;
    bool moved = false;
    bool close = nearest && suggestion.distance <= 1;
    const struct field *inner =
        keys->tables[0] == client_fields ? client_operation_with_key(key) : NULL;
    /* `setting` selects the hint that the key belongs in a real system's configuration, as etcd's
     * election-timeout does. Suggesting a similar valid key usually takes priority. But in a Raft
     * options object, it does so only for a boolean or string value: a bare number, for example,
     * may have another unit under the suggested key. */
    bool setting = is_setting_name(key) &&
                   !(nearest && (!keys->options || cJSON_IsBool(value) || cJSON_IsString(value)));
    if (keys->open && !(close && !json_member(object, nearest) &&
                        (suggestion.distance == 0 || !is_action_key(key))))
        return note_usable(reader, value, false);
    if (yaml_key_lacks_space(key))
        text_add(&rest, "; in YAML, " YAML_NEEDS_BLANK);
    else if (!close && !advice && key_elsewhere(reader, value, &rest))
        moved = true;
    else if (inner)
        text_add(&rest, " here; put it inside the client's operation, as in {\"%s\": %s}",
                 inner->name, inner->example);
    else if (setting)
        add_setting_hint(&rest, reader, key);
    else if (advice && !close)
        text_add(&rest, "; %s", advice);
    else if ((meant = nearest))
        text_add(&rest, "%s", suggest_hint(&suggestion).text);
    else
        append_valid_keys(&rest, reader, keys);
    if (!meant && !moved)
        append_missing_required_keys(&rest, object, keys);
    refuse_key(reader, value, "unknown %s %s%s", keys->options && !moved ? "Raft option" : "key",
               text_shown(key).text, text_of(&rest));
    text_close(&rest);
    if (!should_continue(reader, false))
        return false;
    if (!meant || !suggest_is_spelling(&suggestion) || json_member(object, meant))
        return moved && key_move(reader, value);
    json_rename(value, meant);
    return true;
}

bool check_for_unknown_keys(struct reader *reader, const cJSON *object, const struct keys *keys)
{
    struct json_mark *mark = &reader->json->marks[object->valueint];
    bool ok = true;
    if (mark->keys_checked)
        return !mark->has_unknown_key;
    for (cJSON *value = object->child, *next; value && should_continue(reader, ok); value = next) {
        next = value->next;
        if (!keys_have(keys, value->string))
            ok &= report_and_fix_unknown_key(reader, object, value, keys);
    }
    mark->keys_checked = !keys->open;
    mark->has_unknown_key |= !ok;
    return ok;
}
