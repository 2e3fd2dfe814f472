#include "sim/analysis/suite/swarm.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "raft/chance.h"
#include "sim/analysis/batch/batch.h"
#include "sim/analysis/explore/swarm.h"
#include "sim/backends/ability.h"
#include "sim/backends/library.h"
#include "sim/base/file.h"
#include "sim/base/quantity.h"
#include "sim/scenario/settings.h"
#include "sim/show/json/tree.h"

enum {
    LIBRARY_SCHEDULES = 2000,
    PROGRAM_SCHEDULES = 200, /* a call of a program takes some 50 times as long */
    EVENTS_MAX = 300000,     /* ends a flood of messages; a sound run has a tenth of it */
    ATTEMPTS = 50,           /* to draw a cluster that fits the changes by --set */
    CHOICES_MAX = 10
};
#define STORM_NS (3 * NS_PER_S) /* after the heal */
#define CALM_NS (10 * NS_PER_S) /* after all faults */
#define NEEDS(ability) (1u << (ability))

/* ---- what is drawn ---- */

/* One of the choices is drawn if the library has what the row needs. They are JSON with ' for ";
 * "" leaves the part out. */
struct row {
    uint32_t needs; /* bits of raft_backend.lacks */
    const char *choices[CHOICES_MAX + 1];
};

/* All that raftsim_node.h passes to a library, each with its edge values. The election timeouts
 * stay near those of the paper, which the times of faults are made for. A removed leader always
 * steps down: without that, a sound library has no working leader (etcd issue 11038). */
static const struct row options[] = {
    {0,
     {"", "", "'heartbeat': '30ms'", "'election_timeout': ['200ms', '260ms'], 'heartbeat': '50ms'",
      "'tick': '30ms', 'election_ticks': 6, 'heartbeat_ticks': 1"}},
    {NEEDS(ABILITY_PRE_VOTE), {"", "'pre_vote': true"}},
    {NEEDS(ABILITY_CHECK_QUORUM), {"", "'check_quorum': true"}},
    {NEEDS(ABILITY_APPEND_LIMITS),
     {"", "", "'max_entries': 1", "'max_entries': 1", "'max_entries': 2", "'max_entries': 5"}},
    {NEEDS(ABILITY_APPEND_LIMITS), {"", "", "", "'max_inflight': 1", "'max_inflight': 2"}},
    {NEEDS(ABILITY_SNAPSHOTS),
     {"", "", "", "'snapshot': {'every': 1, 'keep': 0}", "'snapshot': {'every': 1, 'keep': 1}",
      "'snapshot': {'every': 2, 'keep': 0}", "'snapshot': {'every': 3, 'keep': 5}",
      "'snapshot': {'every': 10, 'keep': 0}"}},
};

static const struct row surroundings[] = {
    {0,
     {"'network': {'latency': '1ms'}", "'network': {'latency': {'uniform': ['1ms', '15ms']}}",
      "'network': {'latency': {'uniform': ['1ms', '15ms']}, 'order': 'fifo'}"}},
    {0,
     {"'disk': {'fsync': '0ms'}", "'disk': {'fsync': {'uniform': ['1ms', '4ms']}}",
      "'disk': {'fsync': {'uniform': ['2ms', '12ms']}}"}},
};

static const struct row clients[] = {
    {0,
     {"", "{'propose': {'every': '700ms'}}", "{'propose': {'every': '100ms'}}",
      "{'propose': {'every': {'exponential': '40ms'}}}"}},
    {0, {"", "", "{'propose': {'every': {'exponential': '100ms'}}, 'timeout': '500ms'}"}},
    {NEEDS(RAFT_READ),
     {"", "", "{'read': {'every': {'exponential': '50ms'}}}",
      "{'read': {'every': {'exponential': '50ms'}, 'ask': 'any'}}"}},
};

#define EVERY(time, rest) "{'every': {'exponential': '" time "'}, " rest "}"
#define UP_TO(time) "'for': {'uniform': ['10ms', '" time "']}"

/* Faults that come again and again: logs diverge only after several changes of the leader. */
static const struct row storm[] = {
    {0,
     {EVERY("400ms", "'do': 'isolate', 'node': 'leader', " UP_TO("700ms")),
      EVERY("800ms", "'do': 'isolate', 'node': 'leader', " UP_TO("1s")),
      EVERY("600ms", "'do': 'crash', 'node': 'leader', " UP_TO("500ms"))}},
    {0, {"", EVERY("800ms", "'do': 'crash', 'node': 'random', " UP_TO("600ms"))}},
    {0, {"", "", EVERY("1s", "'do': 'isolate', 'node': 'random', " UP_TO("1s"))}},
    {NEEDS(RAFT_TRANSFER), {"", "", "", EVERY("500ms", "'do': 'transfer', 'to': 'follower'")}},
    {NEEDS(RAFT_CONFIGURE),
     {"", "",
      EVERY("400ms", "'do': 'add-node', 'node': 'random'") ", " EVERY(
          "600ms", "'do': 'remove-node', 'node': 'random'")}},
};

/* ---- drawing ---- */

struct drawing {
    const struct raft_backend *library;
    uint64_t key, count;
};

static uint32_t draw_below(struct drawing *drawing, size_t limit)
{
    return (uint32_t)chance_between(chance_draw(drawing->key, drawing->count++), 0, limit - 1);
}

/* Adds a choice of each row, with commas between them. A row that the library lacks takes its draw
 * too, so that a new ability changes nothing else in a schedule. */
static void add_choices(struct drawing *drawing, const struct row *rows, size_t count,
                        struct text *text)
{
    for (const struct row *row = rows; row < rows + count; row++) {
        size_t choices = 1;
        while (row->choices[choices])
            choices++;
        const char *choice = row->choices[draw_below(drawing, choices)];
        if (!*choice || drawing->library->lacks & row->needs)
            continue;
        text_add(text, "%s%s", strchr("[{", text->data[text->count - 1]) ? "" : ", ", choice);
    }
}

/* 1 to 7 voters; beside them nodes that may join, or learners. */
static void add_nodes(struct drawing *drawing, struct text *text)
{
    static const uint8_t sizes[] = {1, 1, 2, 2, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 6, 7};
    uint32_t voters = sizes[draw_below(drawing, countof(sizes))];
    uint32_t more = 1 + draw_below(drawing, 2), way = draw_below(drawing, 8);
    if (way > 2 || drawing->library->lacks & NEEDS(RAFT_CONFIGURE))
        text_add(text, "'nodes': %u", voters);
    else if (way > 0)
        text_add(text, "'nodes': %u, 'voters': %u", voters + more, voters);
    else
        text_add(text, "'nodes': %u, 'learners': %u", voters + more, more);
}

/* The tree of JSON with ' for ", with the settings applied if there are any; or NULL. */
static cJSON *tree_of(struct text *text, const struct settings *settings, struct error *error)
{
    struct json json;
    for (char *quote = text->data; (quote = strchr(quote, '\'')) != NULL;)
        *quote = '"';
    bool read = json_open(&json, SUITE_SWARM, text->data, text->count, error);
    must(read);
    bool applied = !settings || settings_apply(&json, settings, error);
    cJSON *tree = applied ? cJSON_Duplicate(json.root, true) : NULL;
    json_close(&json);
    text_close(text);
    return tree;
}

/* Cluster, network, disks and clients; NULL: the settings do not fit them. */
static cJSON *draw_base(struct drawing *drawing, const struct settings *settings, uint64_t seed,
                        struct error *error)
{
    struct text cluster = {0}, text = {0};
    struct scenario trial = {0};
    add_nodes(drawing, &cluster);
    text_add(&cluster, ", 'raft': {'preset': 'paper'");
    add_choices(drawing, options, countof(options), &cluster);
    text_add(&cluster, "}");
    text_add(&text, "{'description': 'Schedule %" PRIu64 ": ", seed);
    for (const char *at = cluster.data; *at; at++)
        text_bytes(&text, at, *at != '\'');
    text_add(&text, "', 'max_events': %d, 'cluster': {%s}", EVENTS_MAX, cluster.data);
    text_close(&cluster);
    add_choices(drawing, surroundings, countof(surroundings), &text);
    text_add(&text, ", 'clients': [");
    add_choices(drawing, clients, countof(clients), &text);
    text_add(&text, "], 'continue_after': 'until-loss'}");
    cJSON *plan = tree_of(&text, settings, error), *base = plan ? swarm_base(plan) : NULL;
    if (base && !scenario_build(&trial, SUITE_SWARM, base, error)) {
        cJSON_Delete(base);
        base = NULL;
    }
    scenario_close(&trial);
    cJSON_Delete(plan);
    return base;
}

static void put(cJSON *object, const char *name, cJSON *value)
{
    cJSON_DeleteItemFromObjectCaseSensitive(object, name);
    cJSON_AddItemToObject(object, name, value);
}

static void put_duration(cJSON *object, const char *name, uint64_t ns)
{
    put(object, name, cJSON_CreateString(duration_write(ns).text));
}

static void put_json(cJSON *object, const char *name, struct text *text)
{
    struct error error;
    put(object, name, tree_of(text, NULL, &error));
}

/* Heals everything, and goes on with faults that end by themselves. An item that waits for a
 * record might begin at any later time, so it is left out. */
static void add_storm(struct drawing *drawing, cJSON *plan, uint64_t until_ns)
{
    struct text text = {0};
    cJSON *timeline = json_member(plan, "timeline");
    cJSON_DeleteItemFromObjectCaseSensitive(swarm_heal(plan), "node");
    for (cJSON *item = timeline->child, *next; item; item = next) {
        next = item->next;
        if (json_member(item, "when"))
            cJSON_Delete(cJSON_DetachItemViaPointer(timeline, item));
    }
    text_add(&text, "[");
    add_choices(drawing, storm, countof(storm), &text);
    text_add(&text, "]");
    put_json(plan, "chaos", &text);
    for (cJSON *item = json_member(plan, "chaos")->child; item; item = item->next)
        put_duration(item, "until", until_ns);
}

static bool changes_members(const cJSON *items)
{
    for (const cJSON *item = items->child; item; item = item->next)
        if (action_does(action_find(json_member(item, "do")->valuestring), EFFECTS_ON_MEMBERS))
            return true;
    return false;
}

/* Safety and liveness are judged in any run. A cluster that is healed must also have recovered in
 * the end, unless its members change: a removed node may disrupt the rest. */
static void expect(cJSON *plan, bool healed, uint64_t end_ns)
{
    struct text text = {0};
    text_add(&text, "{'safety': 'holds'");
    if (healed && !changes_members(json_member(plan, "timeline")) &&
        !changes_members(json_member(plan, "chaos"))) {
        struct text windows = {0};
        text_add(&windows, "{'calm': ['%s', '%s']}", duration_write(end_ns - 2 * NS_PER_S).text,
                 duration_write(end_ns).text);
        put_json(plan, "windows", &windows);
        text_add(&text, ", 'followers.behind': '== 0', 'leaders.disrupted@calm': '== 0', "
                        "'availability@calm': '>= 99%%'");
    }
    text_add(&text, "}");
    put_json(plan, "expect", &text);
    text_add(&text, "['no-leader', 'clients-unserved', 'followers-behind', 'long-outage', "
                    "'term-churn']");
    put_json(plan, "expected_harms", &text);
}

/* Clients stop soon after the faults, so that a library that sends one entry at a time can catch
 * up. */
static void end_clients(cJSON *plan, uint64_t until_ns)
{
    const cJSON *all = json_member(plan, "clients");
    for (cJSON *client = all ? all->child : NULL; client; client = client->next)
        for (cJSON *part = client->child; part; part = part->next)
            if (json_member(part, "every"))
                put_duration(part, "until", until_ns);
}

/* Half of the schedules leave a minority broken, as those of `explore` do; half have a storm. */
static void add_schedule(struct drawing *drawing, const cJSON *base, uint64_t seed,
                         struct text *text)
{
    cJSON *plan = swarm_draw(&(struct swarm){.file = SUITE_SWARM, .base = base}, seed);
    bool storms = draw_below(drawing, 2);
    uint64_t calm_ns = 0;
    duration_parse(json_member(swarm_heal(plan), "at")->valuestring, &calm_ns);
    if (storms) {
        calm_ns += STORM_NS;
        add_storm(drawing, plan, calm_ns);
    }
    put_duration(plan, "duration", calm_ns + CALM_NS);
    end_clients(plan, calm_ns + NS_PER_S);
    expect(plan, storms, calm_ns + CALM_NS);
    cJSON_DeleteItemFromObjectCaseSensitive(json_member(plan, "cluster"), "backend");
    tree_write_plan(plan, text);
    text_add(text, "\n");
    cJSON_Delete(plan);
}

static bool draw(const struct settings *settings, uint64_t seed, struct text *text,
                 struct error *error)
{
    struct drawing drawing = {suite_swarm_library(settings), chance_draw(seed, 0), 0};
    cJSON *base = NULL;
    if (!drawing.library)
        return refuse(error, "the swarm tests a library: give --backend FILE");
    for (uint32_t attempt = 0; !base && attempt < ATTEMPTS; attempt++)
        base = draw_base(&drawing, settings, seed, error);
    if (!base)
        return false;
    add_schedule(&drawing, base, seed, text);
    cJSON_Delete(base);
    return true;
}

/* ---- schedules ---- */

const struct raft_backend *suite_swarm_library(const struct settings *settings)
{
    const struct raft_backend *library = NULL;
    for (uint32_t i = 0; i < settings->count; i++) {
        if (strncmp(settings->items[i], SETTING_BACKEND, strlen(SETTING_BACKEND)) != 0)
            continue;
        const struct raft_backend *named =
            library_find(settings->items[i] + strlen(SETTING_BACKEND));
        library = named ? named : library;
    }
    return library;
}

uint64_t suite_swarm_size(const struct scenario *first)
{
    return library_shares_process(&first->nodes[1].backend) ? LIBRARY_SCHEDULES : PROGRAM_SCHEDULES;
}

struct short_text suite_swarm_file(uint64_t seed)
{
    struct short_text file;
    snprintf(file.text, sizeof file.text, SUITE_SWARM "-%" PRIu64 ".json", seed);
    return file;
}

bool suite_swarm_read(const struct settings *settings, uint64_t seed, struct scenario *scenario,
                      struct error *error)
{
    struct text text = {0};
    *scenario = (struct scenario){0};
    bool read = draw(settings, seed, &text, error) &&
                variant_read(scenario, suite_swarm_file(seed).text, text.data, settings, error);
    text_close(&text);
    return read;
}

bool suite_swarm_write(const struct settings *settings, uint64_t seed, struct error *error)
{
    struct text text = {0};
    struct file_out file = {0};
    bool opened = draw(settings, seed, &text, error) &&
                  file_out_open(&file, suite_swarm_file(seed).text, error);
    if (opened)
        fputs(text_of(&text), file.stream);
    text_close(&text);
    return opened && file_out_keep(&file, error);
}
