/* The parts "windows", "expect", "objectives" and "sweep": what must hold. */
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/scenario/read.h"

static bool read_seeds(struct reader *reader, const cJSON *value, void *member);
static bool check_objective(struct reader *reader, const cJSON *value,
                            const struct expectation *objective);

const struct field sweep_fields[] = {
    {PART("seeds", read_seeds, "seeds", "range of seeds to run, such as \"1..10000\"")},
    {PART("expect", read_expect, "expect", "checks on the combined results of all runs"),
     .example = "{\"failover.total_ms.p99\": \"<= 2s\"}",
     .offset = offsetof(struct scenario, sweep_expect)},
    {0},
};

/* ---- windows ---- */

static bool read_window(struct reader *reader, const cJSON *value, struct window *window)
{
    static const struct field field = {.kind = FIELD_RANGE};
    const struct scenario *scenario = reader->scenario;
    uint64_t range[2];
    window->name = copy_text(value->string);
    if (!check_name(reader, value, value->string) || !bind_value(reader, &field, value, range))
        return false;
    if (range[0] == range[1])
        return refuse_value(reader, value, "the window must end after it begins");
    if (scenario->duration_given && range[1] > scenario->duration_ns)
        return refuse_value(reader, value, "the window must end within the run (see \"duration\")");
    window->from_ns = range[0];
    window->to_ns = range[1];
    return true;
}

bool read_windows(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    struct scenario *scenario = reader->scenario;
    if (!cJSON_IsObject(value))
        return refuse_got(reader, value, "an object {name: [from, to]}");
    if (cJSON_GetArraySize(value) > WINDOWS_MAX)
        return refuse_value(reader, value, "expected at most %d windows", WINDOWS_MAX);
    scenario->windows = allocate((size_t)cJSON_GetArraySize(value), sizeof *scenario->windows);
    bool ok = true;
    for (const cJSON *window = value->child; window && should_continue(reader, ok);
         window = window->next)
        ok &= read_window(reader, window, &scenario->windows[scenario->window_count++]);
    return ok;
}

/* ---- bounds ---- */

static const struct {
    const char *text;
    enum bound_op op;
} operators[] = {{"<=", BOUND_LE}, {">=", BOUND_GE}, {"==", BOUND_EQ},
                 {"!=", BOUND_NE}, {"<", BOUND_LT},  {">", BOUND_GT}};

static bool parse_bound(const char *text, struct bound *bound)
{
    size_t i = 0;
    if (strlen(text) >= sizeof bound->text)
        return false;
    while (i < countof(operators) &&
           strncmp(text, operators[i].text, strlen(operators[i].text)) != 0)
        i++;
    if (i == countof(operators))
        return false;
    bound->op = operators[i].op;
    memcpy(bound->text, text, strlen(text) + 1);
    text += strlen(operators[i].text);
    text += strspn(text, " ");
    if (bound->op == BOUND_EQ && strcmp(text, "null") == 0) {
        bound->op = BOUND_NULL;
        return true;
    }
    bound->share = is_percent(text);
    return measure_parse(text, &bound->number, &bound->time);
}

static bool add_bound(struct reader *reader, const cJSON *value, struct expectation *expectation)
{
    if (expectation->bound_count == countof(expectation->bounds))
        return refuse_value(reader, value, "expected at most %zu bounds",
                            countof(expectation->bounds));
    struct bound *bound = &expectation->bounds[expectation->bound_count++];
    const char *bare = cJSON_IsString(value) ? value->valuestring : json_number(value);
    if (json_number(value) || (bare && measure_parse(bare, &bound->number, &bound->time)))
        return refuse_value(reader, value,
                            "expected a bound such as \"%s %.60s\" or \"<= %.60s\", got %s",
                            json_number(value) ? "==" : ">=", bare, bare, json_shown(value).text);
    return (cJSON_IsString(value) && parse_bound(value->valuestring, bound)) ||
           refuse_got(reader, value, "a bound such as \"<= 500ms\", \">= 1\" or \"== null\"");
}

static bool read_bounds(struct reader *reader, const cJSON *value, struct expectation *expectation)
{
    uint32_t count;
    if (!cJSON_IsArray(value))
        return add_bound(reader, value, expectation);
    if (!bind_list(reader, value, 0, &count))
        return false;
    for (const cJSON *bound = value->child; bound; bound = bound->next)
        if (!add_bound(reader, bound, expectation))
            return false;
    return true;
}

/* ---- expectations ---- */

static bool read_word(struct reader *reader, const cJSON *value, struct expectation *expectation)
{
    static const char broken[] = "broken:";
    const char *word = cJSON_IsString(value) ? value->valuestring : "";
    bool safety = strcmp(expectation->text, "safety") == 0;
    bool linearizable = strcmp(expectation->text, "linearizable") == 0;
    bool known = strcmp(word, "holds") == 0;
    if (linearizable && !reader->scenario->any_reads)
        return is_usable(reader, NULL, "clients") &&
               refuse_key(reader, value, "this key requires a client with \"read\"");
    if (linearizable)
        known = known || strcmp(word, "broken") == 0;
    else if (safety)
        known = known || (strncmp(word, broken, strlen(broken)) == 0 && word[strlen(broken)]);
    else
        known = strs_contain(STRS("holds", "absent", "holds:outsiders", "absent:outsiders"), word);
    if (!known)
        return refuse_got(reader, value,
                          linearizable ? "\"holds\" or \"broken\""
                          : safety
                              ? "\"holds\" or \"broken:RULE\""
                              : "\"holds\" or \"absent\", optionally followed by \":outsiders\"");
    expectation->metric = copy_text(expectation->text);
    expectation->word = copy_text(word);
    return true;
}

static bool is_statistic(const char *name)
{
    if (strs_contain(STRS("min", "max", "mean", "count", "first", "last"), name))
        return true;
    size_t digits = name[0] == 'p' ? strspn(name + 1, "0123456789") : 0;
    return digits >= 1 && name[1 + digits] == '\0';
}

static bool find_window(struct reader *reader, const cJSON *value, const char *name,
                        struct expectation *expectation)
{
    const struct scenario *scenario = reader->scenario;
    struct suggestion suggestion = {.word = name};
    for (uint32_t i = 0; i < scenario->window_count; i++) {
        suggest_try(&suggestion, scenario->windows[i].name);
        if (strcmp(scenario->windows[i].name, name) == 0)
            expectation->window = i + 1;
    }
    const char *dot = strrchr(name, '.');
    if (!expectation->window && dot && is_statistic(dot + 1))
        return refuse_key(reader, value,
                          "the statistic goes before the window, as in METRIC.STATISTIC@WINDOW");
    if (expectation->window)
        return true;
    /* A window keeps its name even if its times are refused. */
    return (scenario->window_count || is_usable(reader, NULL, "windows")) &&
           refuse_key(reader, value, "unknown window %s%s", text_shown(name).text,
                      suggest_hint(&suggestion).text);
}

/* METRIC[.STATISTIC][@WINDOW] */
static bool split_name(struct reader *reader, const cJSON *value, struct expectation *expectation)
{
    char *metric = expectation->metric = copy_text(value->string);
    char *at = strrchr(metric, '@');
    if (at && !find_window(reader, value, at + 1, expectation))
        return false;
    if (at)
        *at = '\0';
    char *dot = strrchr(metric, '.');
    if (dot && dot != metric && is_statistic(dot + 1)) {
        expectation->statistic = copy_text(dot + 1);
        *dot = '\0';
    }
    return *metric || refuse_key(reader, value, "expected the name of a metric");
}

/* Returns the key of a check that takes a word instead of a bound, or NULL. A similar key counts
 * if the value is not a bound. */
static const char *word_key(const struct reader *reader, const cJSON *value)
{
    static const char *const keys[] = {"safety", "liveness", "linearizable"};
    struct bound bound;
    for (size_t i = 0; i < countof(keys); i++)
        if (strcmp(value->string, keys[i]) == 0)
            return keys[i];
    if (!reader->errors || !(cJSON_IsBool(value) ||
                             (cJSON_IsString(value) && !parse_bound(value->valuestring, &bound))))
        return NULL;
    const char *nearest = nearest_of(value->string, keys, countof(keys));
    if (nearest)
        refuse_key(reader, value, "unknown check %s; did you mean \"%s\": \"holds\"?",
                   text_shown(value->string).text, nearest);
    return nearest;
}

static void expectation_close(struct expectation *expectation)
{
    deallocate(expectation->text);
    deallocate(expectation->metric);
    deallocate(expectation->statistic);
    deallocate(expectation->word);
    *expectation = (struct expectation){0};
}

/* Adds the expectation to the list if its key is valid, so that its metric is looked up even if
 * its bounds are refused. */
static bool read_expectation(struct reader *reader, const cJSON *value, struct expectations *list)
{
    struct expectation *expectation = &list->items[list->count];
    const char *key = word_key(reader, value);
    json_place(reader->json, value, false, &expectation->place);
    expectation->text = copy_text(value->string);
    bool kept = key ? strcmp(key, value->string) == 0 && read_word(reader, value, expectation)
                    : split_name(reader, value, expectation);
    bool ok = key || read_bounds(reader, value, expectation);
    if (!ok)
        expectation->bound_count = 0;
    if (kept && ok && list == &reader->scenario->objectives)
        kept = check_objective(reader, value, expectation);
    if (kept)
        list->count++;
    else
        expectation_close(expectation);
    return kept && ok;
}

bool read_expect(struct reader *reader, const cJSON *value, void *member)
{
    struct expectations *expectations = member;
    if (!cJSON_IsObject(value))
        return refuse_got(reader, value, "an object {metric: bound}");
    expectations->items = allocate((size_t)cJSON_GetArraySize(value), sizeof *expectations->items);
    bool ok = true;
    for (const cJSON *child = value->child; child && should_continue(reader, ok);
         child = child->next)
        ok &= read_expectation(reader, child, expectations);
    return ok;
}

void expectations_close(struct expectations *expectations)
{
    for (uint32_t i = 0; i < expectations->count; i++)
        expectation_close(&expectations->items[i]);
    deallocate(expectations->items);
    *expectations = (struct expectations){0};
}

/* ---- objectives ---- */

bool objective_is_needless(const struct expectation *objective)
{
    return strcmp(objective->metric, NEEDLESS_OBJECTIVE) == 0;
}

static bool check_objective(struct reader *reader, const cJSON *value,
                            const struct expectation *objective)
{
    const struct bound *bounds = objective->bounds;
    if (objective->word)
        return refuse_key(reader, value, "an objective limits a metric; move \"%s\" to \"expect\"",
                          objective->text);
    for (uint32_t i = 0; i < objective->bound_count; i++)
        if (bounds[i].op == BOUND_NULL)
            return refuse_got(reader, value, "a limit with a number, such as \"<= 5s\"");
    if (strstr(objective->metric, ".p99."))
        return refuse_key(reader, value,
                          "write a percentile without its dot, such as p999 for p99.9");
    if (!objective_is_needless(objective))
        return true;
    if (objective->statistic || objective->window)
        return refuse_key(reader, value, NEEDLESS_OBJECTIVE " takes no statistic or window");
    return (objective->bound_count == 1 && (bounds->op == BOUND_LE || bounds->op == BOUND_LT) &&
            bounds->number > 0 && !bounds->time && !bounds->share) ||
           refuse_got(reader, value, "one upper limit above 0, such as \"<= 1\"");
}

bool read_objectives(struct reader *reader, const cJSON *value, void *member)
{
    const struct expectations *objectives = member;
    if (!read_expect(reader, value, member))
        return false;
    uint32_t limits = 0, i = 0;
    for (const cJSON *child = value->child; child; child = child->next, i++) {
        limits += objectives->items[i].bound_count;
        if (limits > OBJECTIVES_MAX)
            return refuse_key(reader, child, "expected at most %d objectives", OBJECTIVES_MAX);
    }
    return true;
}

/* ---- sweep ---- */

static bool read_seeds(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    struct scenario *scenario = reader->scenario;
    if (!cJSON_IsString(value) ||
        !seeds_parse(value->valuestring, &scenario->sweep_first, &scenario->sweep_last))
        return refuse_got(reader, value, "seeds such as \"1..10000\"");
    return scenario->seeds_given = true;
}

bool read_sweep(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    return bind_fields(reader, value, sweep_fields, reader->scenario);
}
