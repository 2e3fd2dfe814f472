#include "sim/scenario/read.h"

#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "sim/base/input.h"
#include "sim/base/quantity.h"
#include "sim/scenario/find.h"
#include "sim/scenario/groups.h"
#include "sim/scenario/measurement.h"
#include "sim/scenario/settings.h"
#include "sim/scenario/time_scale.h"

static bool read_schema(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    return cJSON_IsString(value) || refuse_got(reader, value, "a string");
}

/* What begins within it is checked later, and relies on its being above 0. */
static bool read_duration(struct reader *reader, const cJSON *value, void *member)
{
    return bind_duration(reader, value, member) &&
           (*(uint64_t *)member > 0 || refuse_value(reader, value, "expected a duration above 0"));
}

/* Only checks the value: scenario_tree applies and removes a valid one. */
static bool read_time_scale(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    uint64_t ns;
    return read_duration(reader, value, &ns);
}

/* One name, or a list. */
static bool read_names(struct reader *reader, const cJSON *value, void *member)
{
    struct given_names *names = member;
    const cJSON *name = cJSON_IsArray(value) ? value->child : value;
    names->items = allocate((size_t)cJSON_GetArraySize(value) + 1, sizeof *names->items);
    bool ok = true;
    for (; name && should_continue(reader, ok); name = cJSON_IsArray(value) ? name->next : NULL) {
        struct given_name *given = &names->items[names->count];
        json_place(reader->json, name, false, &given->place);
        ok &= bind_text(reader, name, &given->name);
        names->count += given->name != NULL;
    }
    return ok;
}

static void close_names(struct given_names *names)
{
    for (uint32_t i = 0; i < names->count; i++)
        deallocate(names->items[i].name);
    deallocate(names->items);
}

#define AT(member) .offset = offsetof(struct scenario, member)

const struct field measured_fields[] = {
    {.name = "leader_changes",
     .kind = FIELD_COUNT,
     AT(measured.leader_changes),
     .high = UINT32_MAX,
     .required = true,
     .help = "number of elections in the real cluster, not counting the first"},
    {PART("over", read_duration, "duration",
          "the period over which the elections were counted; default: unknown"),
     AT(measured.over_ns)},
    {0},
};

static bool read_measured(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    return bind_fields(reader, value, measured_fields, reader->scenario);
}

const struct field no_repair_fields[] = {
    {PART("from", read_duration, "duration",
          "from this time on, no fault or operation begins or ends, and no client stops"),
     AT(no_repair.from_ns), .required = true},
    {PART("until", read_duration, "duration",
          "the run lasts at least until this time; default: it ends as usual"),
     AT(no_repair.until_ns)},
    {.name = "only_until_repaired",
     .kind = FIELD_BOOL,
     AT(no_repair.only_marked),
     .help = "keeps only the active faults with \"until_repaired\", and lets the rest of the "
             "timeline go on; default: false"},
    {0},
};

static bool read_no_repair(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    return bind_fields(reader, value, no_repair_fields, reader->scenario);
}

const char *no_repair_flags(struct no_repair change)
{
    return str("--set without_repair.from=%s --set without_repair.until=%s%s",
               duration_write(change.from_ns).text,
               duration_write((change.until_ns / NS_PER_S + 1) * NS_PER_S).text,
               IF(change.only_marked, " --set without_repair.only_until_repaired=true"));
}

void scenario_keep_clients_sending(struct scenario *scenario)
{
    uint64_t from_ns = scenario->no_repair.from_ns;
    for (uint32_t i = 0; from_ns && i < scenario->client_count; i++) {
        struct client_plan *plan = &scenario->clients[i];
        plan->until_ns = plan->until_ns >= from_ns ? NS_MAX : plan->until_ns;
        plan->read.until_ns = plan->read.until_ns >= from_ns ? NS_MAX : plan->read.until_ns;
    }
}

const struct field scenario_fields[] = {
    {PART("$schema", read_schema, "text",
          "location of the JSON Schema, for editors; raftsim ignores it"),
     .role = KEY_LABEL},
    {.name = "name",
     .kind = FIELD_TEXT,
     AT(name),
     .help = "name of the scenario; default: the file name",
     .role = KEY_LABEL},
    {.name = "description",
     .kind = FIELD_TEXT,
     AT(description),
     .help = "a summary of the scenario; lists of scenarios show its first sentence",
     .role = KEY_LABEL},
    {PART("seed", bind_seed, "seed", "random seed; default: 1"), AT(seed), .role = KEY_SEED},
    {PART("duration", read_duration, "duration",
          "how much time to simulate; default: until the run reaches a limit, or 30s if the file "
          "gives only a number of nodes"),
     AT(duration_ns), .given = offsetof(struct scenario, duration_given), .role = KEY_LENGTH},
    {PART(TIME_SCALE_KEY, read_time_scale, "duration",
          "scales the file's times outside \"cluster\" and \"objectives\" by the nodes' longest "
          "election timeout divided by this; default: no scaling"),
     .role = KEY_LENGTH},
    {.name = "max_events",
     .kind = FIELD_COUNT,
     AT(max_events),
     .help = "stops the run as undecided after this many events; default: "
             "0, which stops only runs that make no progress",
     .role = KEY_LENGTH},
    {PART("cluster", read_cluster, "cluster", "the nodes and their settings"),
     .example = "{\"nodes\": 3, \"raft\": {\"preset\": \"etcd\"}}", .required = true,
     .role = KEY_CLUSTER},
    {PART("network", read_network, "network", "transport, latency, loss and bandwidth"),
     .example = "{\"latency\": \"5ms\", \"loss\": \"1%\"}", .role = KEY_CLUSTER},
    {PART("disk", read_disk, "disk", "disk write latency"), .example = "{\"fsync\": \"2ms\"}",
     .role = KEY_CLUSTER},
    {.name = "invented_delays",
     .kind = FIELD_BOOL,
     AT(invented_delays),
     .help = "marks the network and disk latencies as guesses, so that raftsim does not recommend "
             "shorter timeouts; default: false",
     .role = KEY_CLUSTER},
    {PART("measured", read_measured, "measured",
          "leader changes counted in a real cluster; `run` and `sweep` print their rate next to "
          "the simulated rate"),
     .example = "{\"leader_changes\": 4, \"over\": \"24h\"}",
     .given = offsetof(struct scenario, measured.given), .role = KEY_REFERENCE},
    {PART("clock", read_clock, "clocks", "clock drift and offset per node"),
     .example = "{\"n1\": {\"drift_ppm\": 500, \"offset\": \"50ms\"}}", .role = KEY_CLUSTER},
    {PART("topics", read_topics, "topics", "the topics that brokers store"),
     .example = "[{\"name\": \"orders\", \"partitions\": 6, \"replication_factor\": 3}]",
     .role = KEY_CLUSTER},
    {PART("elector", read_elector, "elector", "how partition leaders are chosen"),
     .example = "{\"timeout\": \"9s\"}", .role = KEY_CLUSTER},
    {PART("clients", read_clients, "clients",
          "clients that propose commands, read, or produce or consume records"),
     .example = "[{\"propose\": {\"every\": \"10ms\"}}, {\"read\": {\"every\": \"100ms\"}}]",
     .role = KEY_LOAD},
    {PART("timeline", read_timeline, "timeline", "faults and operations that happen once"),
     .example = "[{\"at\": \"5s\", \"do\": \"crash\", \"node\": \"leader\", \"for\": \"2s\"}]",
     .role = KEY_FAULT},
    {PART("chaos", read_chaos, "chaos", "faults and operations that repeat"),
     .example = "[{\"every\": \"10s\", \"do\": \"crash\", \"node\": \"random\", \"for\": \"2s\"}]",
     .role = KEY_FAULT},
    {PART("without_repair", read_no_repair, "without_repair",
          "repeats a rerun without the repair; the details of a run give the values"),
     .example = "{\"from\": \"7s\"}", .role = KEY_FAULT},
    {PART("until", read_until, "until",
          "ends the run early, at a given record, after the \"failover\", or once the cluster has "
          "\"recovered\""),
     .role = KEY_STOP},
    {PART("windows", read_windows, "windows", "named time ranges for use in \"expect\""),
     .example = "{\"late\": [\"10s\", \"20s\"]}", .role = KEY_CHECK},
    {PART(OBJECTIVES_KEY, read_objectives, "objectives",
          "what you require of the cluster over all runs, such as {\"client.wait_ms.p99\": \"<= "
          "5s\"}"),
     .example = "{\"client.wait_ms.p99\": \"<= 5s\"}", AT(objectives), .role = KEY_REQUIREMENT},
    {PART("expect", read_expect, "expect", "checks that each run must pass"),
     .example = "{\"safety\": \"holds\", \"leader_changes\": \"<= 1\"}", AT(expect),
     .role = KEY_CHECK},
    {PART("continue_after", read_names, "safety_rules",
          "safety rules whose violation does not stop the run, so that you can see the "
          "consequences. until-loss selects all rules except those that detect data loss"),
     AT(continue_after), .role = KEY_SAFETY},
    {PART("accept", read_names, "safety_rules",
          "safety rules with known violations, which are reported but do not stop or fail the run"),
     AT(accept), .role = KEY_SAFETY},
    {PART("expected_harms", read_names, "harms",
          "harms that are expected in this scenario, such as no-leader"),
     AT(expected_harms), .role = KEY_EXCUSE},
    {.name = STRICT_KEY,
     .kind = FIELD_BOOL,
     AT(strict),
     .help = "fails the run on any unexpected harm; default: false",
     .role = KEY_REQUIREMENT},
    {PART("sweep", read_sweep, "sweep", "the seeds to sweep, and checks on their combined results"),
     .example = "{\"seeds\": \"1..100\"}", .role = KEY_SWEEP},
    {0},
};

/* ---- a whole file ---- */

/* "scenarios/split-vote.json" -> "split-vote" */
static char *name_of_file(const char *file)
{
    const char *slash = strrchr(file, '/');
    char *name = copy_text(strcmp(file, INPUT_STANDARD) == 0 ? "stdin" : slash ? slash + 1 : file);
    char *end = name + scenario_stem_size(name);
    if (!*end)
        end = strrchr(name, '.');
    if (end && end != name)
        *end = '\0';
    return name;
}

static char *escaped(const char *words)
{
    struct text text = {0};
    text_escape(&text, words);
    return text.data;
}

static bool check_overrides(struct reader *reader, const cJSON *overrides)
{
    for (const cJSON *own = overrides ? overrides->child : NULL; own; own = own->next) {
        struct raft_set nodes;
        if (!bind_name(reader, own, own->string, &nodes))
            return false;
        for (uint32_t id = raft_set_next(&nodes, 0); id; id = raft_set_next(&nodes, id))
            if (!check_settings(reader, own, id))
                return false;
    }
    return true;
}

/* The core reads the bodies of messages as its own. */
static bool check_backends(struct reader *reader, const cJSON *cluster)
{
    const struct scenario *scenario = reader->scenario;
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (!check_settings(reader, json_member(cluster, "raft"), id))
            return false;
    for (uint32_t id = 2; id <= scenario->node_count; id++)
        if (!scenario->nodes[id].backend.build != !scenario->nodes[1].backend.build)
            return refuse_value(reader, cluster,
                                "%s runs the built-in Raft and %s runs a library, but their "
                                "messages are not compatible",
                                scenario->nodes[scenario->nodes[1].backend.build ? id : 1].name,
                                scenario->nodes[scenario->nodes[1].backend.build ? 1 : id].name);
    return check_overrides(reader, json_member(cluster, "overrides"));
}

static bool check_elector(struct reader *reader)
{
    const struct scenario *scenario = reader->scenario;
    const struct elector_rules *rules = scenario->elector;
    for (uint32_t i = 0; rules && rules->build && i < scenario->item_count; i++) {
        const struct action *action = scenario->items[i].action;
        if (action_does(action,
                        EFFECT(REASSIGNS) | (rules->ignores_operators ? EFFECT(ELECTS) : 0)))
            return refuse_unsupported(
                reader,
                json_member(reader->json->root, scenario->items[i].chaos ? "chaos" : "timeline"),
                true, "the elector %s does not support \"%s\"", rules->name, action->name);
    }
    return true;
}

/* A command of a client that does not listen is served once it is committed. That would hide a
 * state machine that stalls, so in such a scenario all clients wait for their answers. */
static void listen_for_stalls(struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++)
        scenario->stalls_apply |= action_does(scenario->items[i].action, EFFECT(STALLS_APPLY));
    scenario->any_calls |= scenario->stalls_apply;
    for (uint32_t i = 0; scenario->stalls_apply && i < scenario->client_count; i++) {
        struct client_plan *client = &scenario->clients[i];
        if (client_uses_topic(client) || client->listens)
            continue;
        client->listens = true;
        if (!client->expiry_given)
            client->timeout_ns =
                client_timeout_ns(&scenario->nodes[1].host, &scenario->nodes[1].options);
    }
}

static void complete(struct scenario *scenario)
{
    char *description = scenario->description;
    scenario->given_name = scenario->name ? scenario->name : name_of_file(scenario->file);
    scenario->name = escaped(scenario->given_name);
    scenario->description = escaped(description ? description : "");
    deallocate(description);
    /* Runs of two builds of a library are runs of two scenarios. */
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (scenario->nodes[id].backend.build)
            scenario->digest =
                chance_draw(scenario->digest ^ id, scenario->nodes[id].backend.build);
    if (scenario->elector && scenario->elector->build)
        scenario->digest = chance_draw(scenario->digest, scenario->elector->build);
    for (uint32_t i = 0; i < scenario->item_count; i++)
        scenario->delays_writes |= action_does(scenario->items[i].action, EFFECTS_DELAYING_WRITES);
    listen_for_stalls(scenario);
    scenario_keep_clients_sending(scenario);
    if (!scenario->class_count)
        network_default(scenario);
    if (scenario->tcp)
        connections_build_channels(scenario);
    upgrades_complete(scenario);
}

static void expect_no_harm(struct reader *reader, const cJSON *key)
{
    struct expectations *expect = &reader->scenario->expect;
    size_t room = expect->count;
    expect->items = make_room(expect->items, &room, expect->count + 1U, sizeof *expect->items);
    struct expectation *strict = &expect->items[expect->count++];
    *strict = (struct expectation){.text = copy_text(STRICT_KEY),
                                   .metric = copy_text(STRICT_KEY),
                                   .word = copy_text("no unexpected harm")};
    json_place(reader->json, key, false, &strict->place);
}

bool expectation_is_strict(const struct expectation *expectation)
{
    return expectation->word && strcmp(expectation->metric, STRICT_KEY) == 0;
}

/* Without "$schema": it is a path of one machine, and stores and baselines travel to others. */
static char *portable_text(const cJSON *root)
{
    if (!cJSON_IsString(json_member(root, "$schema")))
        return json_text(root);
    cJSON *copy = cJSON_Duplicate(root, true);
    cJSON_DeleteItemFromObjectCaseSensitive(copy, "$schema");
    char *text = json_text(copy);
    cJSON_Delete(copy);
    return text;
}

static bool bind_scenario(struct scenario *scenario, struct json *json, struct error *error)
{
    struct reader reader = {
        .json = json, .scenario = scenario, .error = error, .errors = &scenario->errors};
    offsets_topic_fill_defaults(json);
    scenario->seed = 1;
    scenario->seed_given = json_member(json->root, "seed") != NULL;
    scenario->text = portable_text(json->root);
    scenario->digest = XXH3_64bits(scenario->text, strlen(scenario->text));
    bind_keys_of_parts(&reader);
    bool ok = bind_fields(&reader, json->root, scenario_fields, scenario);
    const cJSON *cluster = json_member(json->root, "cluster");
    bool has_cluster =
        cluster && is_usable(&reader, NULL, "cluster") && check_backends(&reader, cluster);
    bool has_items = is_usable(&reader, NULL, "timeline chaos");
    ok &= is_usable(&reader, NULL, "elector") && check_elector(&reader);
    ok &= has_cluster && has_items && upgrades_read(&reader) &&
          check_restrictions(&reader, cluster) && choose_protocol(&reader, cluster);
    if (scenario->errors.count) {
        if (has_cluster && has_items && is_usable(&reader, NULL, "topics elector"))
            lay_out(&reader);
        return false;
    }
    must(ok); /* Only an earlier error makes a check fail without a message. */
    complete_times(&reader, cluster);
    if (scenario->strict)
        expect_no_harm(&reader, json_member(json->root, STRICT_KEY));
    complete(scenario);
    return lay_out(&reader);
}

const struct expectation *expectation_find(const struct scenario *scenario, const char *text)
{
    for (uint32_t i = 0; i < scenario->expect.count; i++)
        if (strcmp(scenario->expect.items[i].text, text) == 0)
            return &scenario->expect.items[i];
    return NULL;
}

static bool bind_text_of_scenario(struct scenario *scenario, const char *text, size_t size,
                                  struct error *error)
{
    struct json json;
    bool ok = json_open(&json, scenario->file, text, size, error) &&
              bind_scenario(scenario, &json, error);
    json_close(&json);
    return ok;
}

bool scenario_parse(struct scenario *scenario, const char *file, const char *text, size_t size,
                    struct error *error)
{
    *scenario = (struct scenario){.file = copy_text(file)};
    return bind_text_of_scenario(scenario, text, size, error);
}

bool scenario_parse_without_code(struct scenario *scenario, const char *file, const char *text,
                                 struct error *error)
{
    *scenario = (struct scenario){.file = copy_text(file), .user_code = USER_CODE_ABSENT};
    return bind_text_of_scenario(scenario, text, strlen(text), error);
}

bool scenario_change(struct scenario *scenario, const struct scenario *original,
                     const struct settings *settings, struct error *error)
{
    struct json json;
    *scenario =
        (struct scenario){.file = copy_text(original->file), .user_code = original->user_code};
    bool ok = json_open(&json, scenario->file, original->text, strlen(original->text), error) &&
              settings_apply_and_read(&json, settings, error) &&
              bind_scenario(scenario, &json, error);
    json_close(&json);
    return ok;
}

bool scenario_build(struct scenario *scenario, const char *file, const cJSON *tree,
                    struct error *error)
{
    struct json json = {.file = file, .root = cJSON_Duplicate(tree, true)};
    *scenario = (struct scenario){.file = copy_text(file)};
    json_adopt(&json, json.root, &(struct json_mark){0});
    bool ok = bind_scenario(scenario, &json, error);
    json_close(&json);
    return ok;
}

bool scenario_read(struct scenario *scenario, const char *file, const struct settings *settings,
                   struct error *error)
{
    struct json json = {.file = file};
    struct deployed_file deployed = {0};
    *scenario = (struct scenario){.file = NULL};
    bool ok = scenario_find(file, &scenario->file, error) &&
              scenario_tree(&json, scenario->file, settings, &deployed, error) &&
              bind_scenario(scenario, &json, error);
    scenario->deployed = deployed.summary.data;
    scenario->unknown_facts = deployed.unknown.data;
    text_close(&deployed.settings);
    scenario->deployed_is_empty = deployed.is_empty;
    scenario->group_size_key = deployed.group_size_key;
    if (scenario->deployed) {
        scenario->deployed_shape = allocate(1, sizeof deployed.shape);
        *scenario->deployed_shape = deployed.shape;
        scenario->deployed_values = allocate(1, sizeof deployed.values);
        memcpy(scenario->deployed_values, deployed.values, sizeof deployed.values);
    }
    json_close(&json);
    return ok;
}

/* ---- the end ---- */

static void close_nodes(struct scenario *scenario)
{
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        deallocate(scenario->nodes[id].name);
        deallocate(scenario->nodes[id].first_terms);
        deallocate(scenario->nodes[id].upgrades);
    }
    for (uint32_t i = 0; i < scenario->zone_count; i++)
        deallocate(scenario->zones[i].name);
    deallocate(scenario->nodes);
    deallocate(scenario->zones);
}

static void close_network(struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->class_count; i++)
        distribution_close(&scenario->classes[i].latency);
    deallocate(scenario->classes);
    deallocate(scenario->link_classes);
}

static void close_rest(struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        distribution_close(&scenario->clients[i].every);
        distribution_close(&scenario->clients[i].read.every);
        distribution_close(&scenario->clients[i].retry_after);
        deallocate(scenario->clients[i].group);
    }
    for (uint32_t i = 0; i < scenario->window_count; i++)
        deallocate(scenario->windows[i].name);
    close_names(&scenario->continue_after);
    close_names(&scenario->accept);
    close_names(&scenario->expected_harms);
    deallocate(scenario->clients);
    deallocate(scenario->windows);
    distribution_close(&scenario->fsync);
    distribution_close(&scenario->step_time);
    distribution_close(&scenario->election_step);
    distribution_close(&scenario->startup);
    distribution_close(&scenario->shutdown);
    expectations_close(&scenario->expect);
    expectations_close(&scenario->sweep_expect);
    expectations_close(&scenario->objectives);
}

void scenario_close(struct scenario *scenario)
{
    close_nodes(scenario);
    close_network(scenario);
    topics_close(scenario);
    items_close(scenario);
    close_rest(scenario);
    measurements_close(scenario);
    error_list_close(&scenario->errors);
    deallocate(scenario->text);
    deallocate(scenario->file);
    deallocate(scenario->name);
    deallocate(scenario->given_name);
    deallocate(scenario->description);
    deallocate(scenario->preset);
    deallocate(scenario->deployed);
    deallocate(scenario->unknown_facts);
    deallocate(scenario->deployed_shape);
    deallocate(scenario->deployed_values);
    *scenario = (struct scenario){0};
}
