#include "sim/scenario/deployed.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "sim/base/input.h"
#include "sim/base/quantity.h"
#include "sim/scenario/bind.h"
#include "sim/scenario/system_settings.h"

enum { FILE_MAX = 1 << 20, WORD_MAX = 100 };

struct word {
    char text[WORD_MAX];
};

/* A setting as the file has it. */
struct hit {
    uint32_t line; /* 0: not there */
    struct word value;
    double number;
};

static const struct broker_setting {
    const char *name, *part, *key;
    enum { VALUE_MS, VALUE_SECONDS, VALUE_COUNT, VALUE_SWITCH, VALUE_IS_ONE } kind;
} broker_settings[] = {
#define ROW(name, part, key, kind) {name, part, key, VALUE_##kind},
#include "sim/scenario/deployed_kafka.def"
#undef ROW
};

struct deployment {
    struct json *json;
    cJSON *raft, *settings; /* the options, and the file's name among them */
    const char *preset, *file;
    const char *text; /* its comments are blank */
    struct hit hits[SYSTEM_SETTINGS_MAX];
    struct system_value values[SYSTEM_SETTINGS_MAX];
    struct hit broker_hits[countof(broker_settings)];
    struct text overridden; /* keys of the scenario that win over the file */
    struct text left_out;   /* names of settings that raftsim does not have */
};

static bool is_word(char c)
{
    return isalnum((unsigned char)c) || c == '_' || c == '-' || c == '.';
}

/* ---- the file ---- */

/* How long the comment is that begins at `at`; 0: none does. */
static size_t comment_size(const char *at)
{
    if (*at == '#' || *at == ';' || strncmp(at, "//", 2) == 0)
        return strcspn(at, "\n");
    const char *mark = strncmp(at, "/*", 2) == 0     ? "*/"
                       : strncmp(at, "<!--", 4) == 0 ? "-->"
                                                     : NULL;
    const char *end = mark ? strstr(at + 2, mark) : NULL;
    return end ? (size_t)(end - at) + strlen(mark) : 0;
}

/* Blanks comments, so that only settings that are in force are found. A mark within a word, as in a
 * URL, begins none. */
static void blank_comments(char *text)
{
    for (char *at = text; *at; at++) {
        size_t size = at == text || isspace((unsigned char)at[-1]) ? comment_size(at) : 0;
        for (size_t i = 0; i < size; i++)
            at[i] = at[i] == '\n' ? '\n' : ' ';
    }
}

static const char *skip(const char *at, const char *characters)
{
    return at + strspn(at, characters);
}

/* What stands between a name and its value: `: `, ` = `, `", "` of a list of arguments, a space
 * after a flag, `>` of an XML element, or "value:" on the next line of a container's environment.
 * NULL: no value. */
static const char *value_after(const char *at, bool flag, bool element)
{
    if (element && *at == '>')
        return skip(at + 1, " \t\r\n");
    if (strncmp(at, "</name>", 7) == 0) { /* <name>..</name><value>..</value>, as Hadoop has it */
        at = skip(at + 7, " \t\r\n");
        return strncmp(at, "<value>", 7) == 0 ? skip(at + 7, " \t\r\n") : NULL;
    }
    at = skip(at, "\"'`");
    const char *sign = skip(at, " \t");
    if (*sign == ':' || *sign == '=')
        return skip(sign, ":= \t\"'`");
    if (flag && (sign > at || *sign == ','))
        return skip(sign, ", \t\n\r\"'-");
    const char *next = skip(at, " \t\r\n,\"'");
    if (next > at && strncmp(next, "value", 5) == 0 && strchr(":=\"' ", next[5]))
        return skip(next + 5, ":= \t\"'`");
    return NULL;
}

static uint32_t line_of(const char *text, const char *at)
{
    uint32_t line = 1;
    for (; text < at; text++)
        line += *text == '\n';
    return line;
}

/* The word at `at`, as far as there is room. */
static struct word word_at(const char *at)
{
    struct word word = {""};
    for (size_t i = 0; is_word(at[i]) && i + 1 < WORD_MAX; i++)
        word.text[i] = at[i];
    return word;
}

static bool refuse_setting(const struct deployment *deployment, const char *name, const char *at,
                           struct error *error)
{
    struct word given = word_at(at);
    if (!*given.text) /* such as the placeholder of a template */
        snprintf(given.text, sizeof given.text, "%.*s", (int)strcspn(at, "\r\n"), at);
    return refuse(error, "%s:%u: expected the value of %s, got %s", deployment->file,
                  line_of(deployment->text, at), name, text_shown(given.text).text);
}

/* Keeps the first place of a setting. False: an earlier one has another value. */
static bool keep_hit(const struct deployment *deployment, const char *name, struct hit *hit,
                     const struct hit *found, struct error *error)
{
    if (!hit->line)
        *hit = *found;
    return hit->number == found->number ||
           refuse(error, "%s:%u: %s is %s here, and %s in line %u", deployment->file, found->line,
                  name, found->value.text, hit->value.text, hit->line);
}

/* `bare`: the end of a flag without "=", which turns a switch on by itself; else NULL. */
static bool take(struct deployment *deployment, size_t position, const char *at, const char *bare,
                 struct error *error)
{
    const char *name = system_setting_at(deployment->preset, position);
    struct system_value value;
    struct hit found = {0};
    if (at)
        found = (struct hit){.line = line_of(deployment->text, at), .value = word_at(at)};
    if (bare && system_setting_is_switch(position) &&
        !system_value_parse(position, found.value.text, &value))
        found = (struct hit){.line = line_of(deployment->text, bare), .value = {"true"}};
    if (!system_value_parse(position, found.value.text, &value))
        return !at || refuse_setting(deployment, name, at, error);
    deployment->values[position] = value;
    found.number = value.number;
    return keep_hit(deployment, name, &deployment->hits[position], &found, error);
}

static bool take_of_broker(struct deployment *deployment, size_t position, const char *at,
                           struct error *error)
{
    const struct broker_setting *setting = &broker_settings[position];
    struct hit found = {.line = line_of(deployment->text, at), .value = word_at(at)};
    const char *given = found.value.text;
    bool on = strcasecmp(given, "true") == 0;
    found.number = on ? 1 : (double)strtoull(given, NULL, 10);
    if (setting->kind == VALUE_SWITCH ? !on && strcasecmp(given, "false") != 0
                                      : *skip(given, "0123456789") || found.number < 1)
        return refuse_setting(deployment, setting->name, at, error);
    return keep_hit(deployment, setting->name, &deployment->broker_hits[position], &found, error);
}

/* Names what seems to change elections, by its name and a value that is a number, a time or a
 * switch, and is none of the settings that raftsim knows. */
static void leave_out(struct deployment *deployment, const char *name, const char *at)
{
    static const char *const stems[] = {"elect",     "heart",     "vote",           "raft",
                                        "quorum",    "snapshot",  "broker.session", "replica",
                                        "rebalance", "controlled"};
    struct word word = word_at(name), value = word_at(at), lower = word;
    bool time, about = false;
    double number;
    for (char *c = lower.text; *c; c++)
        *c = (char)tolower((unsigned char)*c);
    for (size_t i = 0; i < countof(stems); i++)
        about = about || strstr(lower.text, stems[i]);
    if (!about || strchr("@:/", at[strlen(value.text)]) ||
        !(measure_parse(value.text, &number, &time) || strcmp(value.text, "true") == 0 ||
          strcmp(value.text, "false") == 0))
        return;
    text_add(&deployment->left_out, "%s%s (line %u)", deployment->left_out.count ? ", " : "",
             word.text, line_of(deployment->text, name));
}

static bool search(struct deployment *deployment, struct error *error)
{
    bool brokers =
        preset_is_of("kraft", deployment->preset) && json_member(deployment->json->root, "topics");
    for (const char *at = deployment->text; *at;) {
        size_t size = 0, dashes = strspn(at, "-");
        while (is_word(at[size]))
            size++;
        bool element = at > deployment->text && at[-1] == '<', known = false;
        const char *value = size > dashes ? value_after(at + size, dashes > 0, element) : NULL;
        const char *bare = dashes && size > dashes && at[size] != '=' ? at + size : NULL;
        for (size_t i = 0; brokers && value && i < countof(broker_settings); i++)
            if (setting_has_name(at + dashes, size - dashes, broker_settings[i].name)) {
                known = true;
                if (!take_of_broker(deployment, i, value, error))
                    return false;
            }
        for (size_t i = 0; (value || bare) && i < system_setting_count(); i++)
            if (system_setting_is(deployment->preset, i, at + dashes, size - dashes)) {
                known = true;
                if (!take(deployment, i, value, bare, error))
                    return false;
            }
        if (value && !known)
            leave_out(deployment, at + dashes, value);
        at += size ? size : 1;
    }
    return true;
}

/* ---- the scenario ---- */

static bool is_from_flag(const struct deployment *deployment, const cJSON *value)
{
    return deployment->json->marks[value->valueint].setting != 0;
}

/* Sets a key, from the place of "settings". The scenario's own value wins over a file that the
 * scenario names. A file that the command line names wins over the scenario: else a change of that
 * file would pass any comparison. */
static void set_key(struct deployment *deployment, cJSON *object, const char *key,
                    const char *value)
{
    struct json *json = deployment->json, text;
    const cJSON *own = json_member(object, key);
    if (own && (is_from_flag(deployment, own) || !is_from_flag(deployment, deployment->settings))) {
        if (!strstr(text_of(&deployment->overridden), key))
            text_add(&deployment->overridden, "%s%s", deployment->overridden.count ? ", " : "",
                     key);
        return;
    }
    struct error ignored;
    must(json_open(&text, "", value, strlen(value), &ignored));
    struct json_mark mark = json->marks[deployment->settings->valueint];
    mark.parent = (uint32_t)object->valueint;
    cJSON_DeleteItemFromObjectCaseSensitive(object, key);
    must(cJSON_AddItemToObject(object, key, text.root));
    json_adopt(json, text.root, &mark);
    text.root = NULL;
    json_close(&text);
}

static struct option_text switch_text(const char *key, bool on)
{
    static const struct short_text off = {"false"}, yes = {"true"};
    return (struct option_text){key, on ? yes : off};
}

uint32_t deployed_options(const char *preset, const struct raft_options *options,
                          struct option_text texts[DEPLOYED_OPTIONS_MAX])
{
    const struct raft_options was = preset_options(preset_find(preset)).raft;
    uint32_t count = timer_options(options, texts);
    if (options->pre_vote != was.pre_vote)
        texts[count++] = switch_text("pre_vote", options->pre_vote);
    if (options->check_quorum != was.check_quorum)
        texts[count++] = switch_text("check_quorum", options->check_quorum);
    return count;
}

/* A switch that is set as in the preset still wins over the scenario's option. */
static void add_switch(struct deployment *deployment, size_t position,
                       const struct raft_options *options)
{
    struct raft_options flipped;
    struct error ignored;
    double *number = &deployment->values[position].number;
    *number = 1 - *number;
    must(system_options(deployment->preset, deployment->values, &flipped, &ignored));
    *number = 1 - *number;
    if (flipped.pre_vote != options->pre_vote)
        set_key(deployment, deployment->raft, "pre_vote", options->pre_vote ? "true" : "false");
    if (flipped.check_quorum != options->check_quorum)
        set_key(deployment, deployment->raft, "check_quorum",
                options->check_quorum ? "true" : "false");
}

static void add_options(struct deployment *deployment, const struct raft_options *options)
{
    struct option_text texts[TIMER_OPTIONS_MAX];
    uint32_t count = timer_options(options, texts);
    for (uint32_t i = 0; i < count; i++)
        set_key(deployment, deployment->raft, texts[i].key, texts[i].value.text);
    for (size_t i = 0; i < system_setting_count(); i++)
        if (deployment->hits[i].line && system_setting_is_switch(i))
            add_switch(deployment, i, options);
}

/* Into the elector, or into each topic. Parts of a wrong type are refused when they are read. */
static void add_of_broker(struct deployment *deployment, const struct broker_setting *setting,
                          double number)
{
    cJSON *root = deployment->json->root;
    struct text value = {0};
    if (setting->kind == VALUE_MS || setting->kind == VALUE_SECONDS)
        text_add(&value, "\"%.0f%s\"", number, setting->kind == VALUE_MS ? "ms" : "s");
    else if (setting->kind == VALUE_COUNT)
        text_add(&value, "%.0f", number);
    else
        text_add(&value, "%s", number == 1 ? "true" : "false");
    if (!json_member(root, setting->part))
        set_key(deployment, root, setting->part, "{}");
    cJSON *part = json_member(root, setting->part);
    if (cJSON_IsObject(part))
        set_key(deployment, part, setting->key, text_of(&value));
    for (cJSON *topic = cJSON_IsArray(part) ? part->child : NULL; topic; topic = topic->next)
        if (cJSON_IsObject(topic))
            set_key(deployment, topic, setting->key, text_of(&value));
    text_close(&value);
}

/* ---- what was read ---- */

static void add_hit(const char *name, const struct hit *hit, struct text *text)
{
    if (hit->line)
        text_add(text, "%s%s = %s (line %u)", text->count ? ", " : "", name, hit->value.text,
                 hit->line);
}

/* False: the file has no setting, and the text says which were looked for. */
static bool hits_text(const struct deployment *deployment, struct text *text)
{
    const char *before = "; raftsim looks for ";
    for (size_t i = 0; i < system_setting_count(); i++)
        add_hit(system_setting_at(deployment->preset, i), &deployment->hits[i], text);
    for (size_t i = 0; i < countof(broker_settings); i++)
        add_hit(broker_settings[i].name, &deployment->broker_hits[i], text);
    if (text->count)
        return true;
    text_add(text, DEPLOYED_NOTHING "%s found", deployment->preset);
    for (size_t i = 0; i < system_setting_count(); i++)
        if (system_setting_at(deployment->preset, i)) {
            text_add(text, "%s%s", before, system_setting_at(deployment->preset, i));
            before = ", ";
        }
    if (*before == ';')
        text_add(text, ": its users can change none");
    return false;
}

static bool read_file(struct deployment *deployment, struct text *found, struct error *error)
{
    struct raft_options options;
    struct text text = {0}, hits = {0};
    bool ok = input_read(deployment->file, FILE_MAX, &text, error);
    if (ok && strlen(text_of(&text)) < text.count)
        ok = refuse(error, "%s: expected text, got a zero byte", deployment->file);
    if (ok && text.count)
        blank_comments(text.data);
    deployment->text = text_of(&text);
    ok = ok && search(deployment, error);
    /* A pull request may add the first setting to a file, or remove the last. */
    if (ok && !hits_text(deployment, &hits) && !is_from_flag(deployment, deployment->settings))
        ok = refuse(error, "%s: %.400s", deployment->file, text_of(&hits));
    if (ok && !system_options(deployment->preset, deployment->values, &options, error)) {
        struct error why = *error;
        ok = refuse(error, "%s: %s", deployment->file, why.text);
    }
    if (ok)
        add_options(deployment, &options);
    for (size_t i = 0; ok && i < countof(broker_settings); i++)
        if (deployment->broker_hits[i].line)
            add_of_broker(deployment, &broker_settings[i], deployment->broker_hits[i].number);
    if (ok && found) {
        text_escape(found, deployment->file);
        text_add(found, ": %s", text_of(&hits));
        if (deployment->overridden.count)
            text_add(found, "; overridden by the scenario: %s", text_of(&deployment->overridden));
        if (deployment->left_out.count)
            text_add(found, "; not used: %s", text_of(&deployment->left_out));
    }
    text_close(&hits);
    text_close(&text);
    return ok;
}

bool deployed_read(struct json *json, struct text *found, struct error *error)
{
    cJSON *raft = json_member(json_member(json->root, "cluster"), "raft");
    cJSON *settings = json_member(raft, "settings"), *preset = json_member(raft, "preset");
    struct reader reader = {json, NULL, error};
    if (!settings)
        return true;
    if (!cJSON_IsString(settings))
        return refuse_got(&reader, settings, "the file that the system is deployed with");
    const struct preset *system =
        preset && cJSON_IsString(preset) ? preset_find(preset->valuestring) : NULL;
    if (!system)
        return refuse_value(&reader, settings,
                            "expected a \"preset\" beside it: it says whose settings these are");
    char *path = path_given(json, settings);
    struct deployment *deployment = allocate(1, sizeof *deployment);
    *deployment = (struct deployment){
        .json = json, .raft = raft, .settings = settings, .preset = system->name, .file = path};
    bool ok = read_file(deployment, found, error);
    if (ok)
        cJSON_DeleteItemFromObjectCaseSensitive(raft, "settings");
    text_close(&deployment->left_out);
    text_close(&deployment->overridden);
    free(deployment);
    free(path);
    return ok;
}
