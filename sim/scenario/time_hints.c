#include "sim/scenario/time_hints.h"

#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/scenario/item_hints.h"

/* The times at which the user wants an action. */
struct series {
    uint64_t first_ns, every_ns;
    uint64_t until_ns; /* after the last time; NS_MAX if there is none */
};

static bool time_of(const cJSON *value, uint64_t *ns)
{
    return cJSON_IsString(value) && duration_parse(value->valuestring, ns);
}

/* Returns the member with one of these keys, unless it is a parameter of the action. */
static cJSON *stray_member(const struct reader *reader, const cJSON *item, const char *words)
{
    cJSON *member = member_among(item, words);
    return member && !field_find(reader->action->fields, member->string) ? member : NULL;
}

static cJSON *count_member(const struct reader *reader, const cJSON *item)
{
    return stray_member(reader, item, "count times repeat repeats repetitions");
}

static cJSON *end_member(const struct reader *reader, const cJSON *item)
{
    return stray_member(
        reader, item, "until end ends end-at end-time stop stop-at recover-at restart-at heal-at");
}

/* Ends the series after `count` times, if that is a number and the series is longer. */
static void limit_series(struct series *series, const cJSON *count)
{
    int64_t times;
    if (json_number(count) && whole_parse(json_number(count), &times) && times > 0 &&
        (uint64_t)times <= (NS_MAX - series->first_ns) / series->every_ns)
        series->until_ns =
            min_u64(series->until_ns, series->first_ns + (uint64_t)times * series->every_ns);
}

static bool has_node_in_from(const cJSON *item)
{
    uint64_t ns;
    return json_member(item, "from") && !time_of(json_member(item, "from"), &ns);
}

/* Returns how to make the item act at the times of the series. `move` is the hint's first words if
 * that takes a chaos item. Chaos first acts at "from" + "every", so an earlier first time needs an
 * item in the timeline. */
static const char *series_hint(const struct reader *reader, const cJSON *item,
                               const struct series *series, const char *move)
{
    const struct scenario *scenario = reader->scenario;
    const cJSON *count = count_member(reader, item);
    bool early = series->first_ns < series->every_ns;
    bool once = series->until_ns <= series->first_ns + series->every_ns;
    uint64_t from_ns = early ? series->first_ns : series->first_ns - series->every_ns;
    if (once || (from_ns && has_node_in_from(item)))
        return str(
            "%s in \"timeline\"%s \"at\": \"%s\", without the keys that repeat it",
            once ? "it acts only once, so put it"
                 : "\"chaos\" cannot have a start time if \"from\" is a node, so put one copy",
            once ? " with" : " for each time, the first with",
            duration_write(series->first_ns).text);
    bool ends = series->until_ns < NS_MAX &&
                (!scenario->duration_given || series->until_ns <= scenario->duration_ns);
    const char *times =
        JOIN(", ", IF(!has_node_in_from(item), "\"from\": \"%s\"", duration_write(from_ns).text),
             str("\"every\": \"%s\"", duration_write(series->every_ns).text),
             IF(ends, "\"until\": \"%s\"", duration_write(series->until_ns).text));
    return str(
        "%s %s as its only times%s%s; chaos first acts after one \"every\"%s", move, times,
        IF(json_member(item, "for"), " besides \"for\""),
        IF(count, ", and remove %s", text_shown(count->string).text),
        IF(early,
           ", so also put a copy in \"timeline\" with \"at\": \"%s\" in place of those times",
           duration_write(series->first_ns).text));
}

/* Reads the times that the item asks for. Returns false if they are not plain durations. */
static bool read_series(const struct reader *reader, const cJSON *item, const cJSON *at,
                        struct series *series)
{
    uint64_t from_ns = 0;
    *series = (struct series){.until_ns = NS_MAX};
    if (!time_of(member_meaning(item, "every"), &series->every_ns) || !series->every_ns ||
        (at && !time_of(at, &series->first_ns)))
        return false;
    time_of(json_member(item, "from"), &from_ns);
    if (!at)
        series->first_ns = min_u64(from_ns + series->every_ns, NS_MAX);
    time_of(end_member(reader, item), &series->until_ns);
    limit_series(series, count_member(reader, item));
    return true;
}

/* Returns the member that gives the first time, or NULL. "from" has other meanings. */
static cJSON *start_member(const cJSON *item)
{
    cJSON *at = member_meaning(item, "at");
    return at && strcmp(at->string, "from") != 0 ? at : NULL;
}

static void correct_repetition_in_timeline(struct reader *reader, const cJSON *item, cJSON *every)
{
    static const char move[] = "move it to \"chaos\", a top-level list, with";
    const cJSON *at = start_member(item);
    struct series series;
    const char *example =
        has_node_in_from(item)
            ? "\"every\": \"10s\", \"until\": \"35s\", which acts at 10s, 20s and 30s"
            : "\"from\": \"5s\", \"every\": \"10s\", \"until\": \"40s\", "
              "which acts at 15s, 25s and 35s";
    const char *hint = read_series(reader, item, at, &series)
                           ? series_hint(reader, item, &series, move)
                           : str("%s times such as %s", move, example);
    refuse_key(reader, every, "%s does not repeat an item of the timeline; %s",
               text_shown(every->string).text, hint);
    if (!at && !json_member(item, "when"))
        json_add(reader->json, json_parent(reader->json, every), "at", cJSON_CreateString("0s"),
                 every);
    if (!has_node_in_from(item))
        drop_member(reader, item, json_member(item, "from"));
    drop_member(reader, item, every);
    drop_member(reader, item, count_member(reader, item));
    drop_member(reader, item, end_member(reader, item));
}

static void correct_repetition_in_chaos(struct reader *reader, const cJSON *item)
{
    cJSON *at = start_member(item), *count = count_member(reader, item);
    struct series series;
    if ((!at && !count) || !read_series(reader, item, at, &series))
        return;
    refuse_key(reader, at ? at : count, "unknown key %s; %s",
               text_shown((at ? at : count)->string).text,
               series_hint(reader, item, &series, "give this item"));
    drop_member(reader, item, at);
    drop_member(reader, item, count);
}

/* Handles "at": "5s", "until": "8s". */
static void correct_end(struct reader *reader, const cJSON *item, cJSON *end)
{
    uint64_t at_ns, end_ns;
    bool known =
        time_of(member_meaning(item, "at"), &at_ns) && time_of(end, &end_ns) && end_ns > at_ns;
    bool instant = *reader->action->name && !reader->action->ends_by;
    if (instant && !action_restarts(reader->action))
        return;
    refuse_key(
        reader, end, "unknown key %s; %s \"for\": \"%s\"", text_shown(end->string).text,
        instant
            ? "this action is instantaneous; to keep a node down, use \"crash\" or \"stop\" with"
            : "give the length of the fault, as in",
        duration_write(known ? end_ns - at_ns : 3 * NS_PER_S).text);
    drop_member(reader, item, end);
}

/* Is "every" the time between the turns of the nodes, or may it have been meant so? */
static bool may_take_turns(const struct reader *reader, const cJSON *item)
{
    const cJSON *node = member_meaning(item, "node");
    if (!*reader->action->name) /* An unknown action, such as "rolling-restart", may take turns. */
        return true;
    if (cJSON_IsArray(node))
        node = node->child;
    if (cJSON_IsString(node))
        return starts_with(node->valuestring, "each") || is_word_of(node->valuestring, "all");
    return !json_number(node) && field_find(reader->action->fields, "node");
}

void correct_times(struct reader *reader, const cJSON *item, bool chaos)
{
    if (chaos) {
        correct_repetition_in_chaos(reader, item);
        return;
    }
    cJSON *every = member_meaning(item, "every"), *end = end_member(reader, item);
    uint64_t ns;
    /* Without a time in "from", "to" may be a new value, as in "disk-slow" to "500ms". */
    if (!end && time_of(json_member(item, "from"), &ns) &&
        time_of(stray_member(reader, item, "to"), &ns))
        end = stray_member(reader, item, "to");
    if (every && !may_take_turns(reader, item))
        correct_repetition_in_timeline(reader, item, every);
    else if (end && !every)
        correct_end(reader, item, end);
}
