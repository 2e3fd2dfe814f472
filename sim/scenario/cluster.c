/* The part "cluster": its table, raft options and starts; sim/scenario/nodes.c has the nodes. */
#include <stdio.h>
#include <string.h>

#include "sim/backends/ability.h"
#include "sim/backends/backend.h"
#include "sim/base/hint.h"
#include "sim/base/quantity.h"
#include "sim/scenario/read.h"
#include "sim/scenario/setting_names.h"
#include "sim/scenario/versions.h"

static bool read_all(struct reader *reader, const cJSON *value, void *member);
static bool read_backend(struct reader *reader, const cJSON *value, void *member);
static bool read_own_backend(struct reader *reader, const cJSON *value, void *member);
static bool read_raft(struct reader *reader, const cJSON *value, void *member);
static bool read_overrides(struct reader *reader, const cJSON *value, void *member);
static bool read_start(struct reader *reader, const cJSON *value, void *member);
static bool read_log(struct reader *reader, const cJSON *value, void *member);

static const char *const step_scopes[] = {
    [STEPS_ALL] = "all", [STEPS_OF_ELECTIONS] = "elections", NULL};

const struct field cluster_fields[] = {
    {PART("nodes", read_all, "nodes_plan",
          "number of nodes, named n1, n2 and so on, or a list of names"),
     .example = "3", .required = true},
    {PART("zones", read_zones, "zones",
          "a list of zone names, to spread the nodes over them in turn, or the nodes in each zone, "
          "as {name: nodes}; refer to a zone as zone:NAME"),
     .example = "{\"east\": [\"n1\", \"n2\"], \"west\": [\"n3\"]}"},
    {PART("voters", read_voters, "members",
          "the voting nodes, as a list or a number N for the first N nodes; default: all nodes "
          "without another role")},
    {PART("controllers", read_controllers, "members",
          "the nodes that vote and manage the brokers, as a list or a number N for the last N "
          "nodes. The other nodes are brokers")},
    {PART("learners", read_learners, "members", "the non-voting members, as a list or a number")},
    {PART("never_lead", read_never_lead, "node_list",
          "the voters that store the log but never lead, such as MongoDB's priority 0"),
     .example = "[\"n3\"]"},
    {PART("arbiters", read_arbiters, "node_list",
          "the voters that store no log and never lead. A commit needs as many copies as a "
          "majority of all voters, or all voters with a log if those are fewer"),
     .example = "[\"n3\"]"},
    {PART("delayed", read_delayed, "node_list",
          "the voters that never lead, and store entries too late for any write, such as MongoDB's "
          "delayed members. Unlike arbiters, they count as voters with a log"),
     .example = "[\"n3\"]"},
    {PART("brokers", read_brokers, "members",
          "the nodes that store partitions, as a list or a number N for the first N nodes. The "
          "other nodes are controllers; default: all nodes")},
    {PART("backend", read_backend, "text",
          "the Raft implementation to run; default: raft (built in)")},
    {.name = "step",
     .kind = FIELD_DISTRIBUTION,
     .offset = offsetof(struct scenario, step_time),
     .help = "time that a node takes to process one input (a step); default: 0s, or the preset's "
             "value over TCP"},
    {.name = "step_in",
     .kind = FIELD_CHOICE,
     .offset = offsetof(struct scenario, step_in),
     .choices = step_scopes,
     .help = "which steps the \"step\" time applies to; default: all, or elections if the time "
             "comes from the preset"},
    {.name = "startup",
     .kind = FIELD_DISTRIBUTION,
     .offset = offsetof(struct scenario, startup),
     .help = "time that a process takes to start, during which incoming messages queue up; "
             "default: from the preset, or 0s"},
    {.name = "warm_start",
     .kind = FIELD_BOOL,
     .offset = offsetof(struct scenario, warm_start),
     .help = "the run begins with the processes already started; default: false, or true if "
             "\"startup\" comes from the preset"},
    {.name = "backend_jitter",
     .kind = FIELD_DURATION,
     .offset = offsetof(struct scenario, backend_jitter_ns),
     .help = "delays each start of a node that runs your own Raft by a random time up to "
             "this, so that the nodes' timers are out of step; default: 0s"},
    {.name = "shutdown",
     .kind = FIELD_DISTRIBUTION,
     .offset = offsetof(struct scenario, shutdown),
     .help =
         "time that a process takes to exit after its handover; default: from the preset, or 0s"},
    {.name = "restart_after",
     .kind = FIELD_DURATION,
     .offset = offsetof(struct scenario, restart_after_ns),
     .given = offsetof(struct scenario, restarts_exited),
     .help = "time after which a process that exited by itself is started again, as by systemd or "
             "Kubernetes. Does not apply to nodes that the scenario stopped or removed; default: "
             "never"},
    {PART("raft", read_raft, "raft", "Raft options for all nodes; default: the \"paper\" preset"),
     .example = "{\"preset\": \"etcd\", \"pre_vote\": true}"},
    {PART(BY_PRESET_KEY, read_raft_by_preset, "raft_by_preset",
          "what replaces \"raft\" on a node that gets another preset, as {preset: options}. "
          "raftsim writes it if a system's own settings mean other options under that preset")},
    {PART("overrides", read_overrides, "overrides",
          "per-node Raft options, start and backend, as {node: options}"),
     .example = "{\"n1\": {\"pre_vote\": false}}"},
    {0},
};

/* Beside the raft options; deployed.h has replaced "settings" when they are read. */
const struct field raft_fields[] = {
    {PART("settings", NULL, "text",
          "reads the options from this configuration file of the real system")},
    {PART(VERSION_KEY, NULL, "text",
          "the servers' release, such as \"3.6.4\"; default: from the image in \"settings\", or "
          "the preset's latest")},
    {.name = "uncapped_heartbeat",
     .kind = FIELD_DURATION,
     .help = "the interval that CommitTimeout would give with a longer HeartbeatTimeout"},
    {0},
};

const struct field override_fields[] = {
    {PART("start", read_start, "start", "the node's start time and initial state; default: 0s")},
    {PART("backend", read_own_backend, "text",
          "the Raft implementation that this node runs; default: cluster.backend")},
    {0},
};

const struct field start_fields[] = {
    {.name = "at",
     .kind = FIELD_DURATION,
     .offset = offsetof(struct node_plan, start_ns),
     .help = "when the node starts; default: 0s"},
    {.name = "term",
     .kind = FIELD_COUNT,
     .offset = offsetof(struct node_plan, first_term),
     .high = UINT32_MAX,
     .help = "the term on the node's disk at startup; default: the term of its last entry"},
    {PART("log", read_log, "log",
          "the log on the node's disk at startup, given as the term of each entry")},
    {0},
};

struct node_options node_options_of(const struct node_plan *node)
{
    return (struct node_options){node->options, node->burst, node->tick_phase_given,
                                 node->tick_phase_ns, node->host};
}

static void keep_options(struct node_plan *node, const struct node_options *options)
{
    node->options = options->raft;
    node->burst = options->burst;
    node->tick_phase_given = options->tick_phase_given;
    node->tick_phase_ns = options->tick_phase_ns;
    node->host = options->host;
}

/* A library runs without these options, so the pages name them. */
static void note_ignored(struct scenario *scenario, const cJSON *options,
                         const struct raft_backend *library)
{
    static const struct {
        const char *name;
        enum ability ability;
    } optional[] = {{"max_entries", ABILITY_APPEND_LIMITS},
                    {"max_inflight", ABILITY_APPEND_LIMITS},
                    {"step_down_on_removal", ABILITY_STEP_DOWN_ON_REMOVAL}};
    for (size_t i = 0; i < option_count(); i++) {
        const char *name = option_at(i)->name;
        bool ignores = option_is_built_in_only(i) ||
                       (library->declared.heartbeat_ns && option_yields_to_declared_timeouts(i));
        for (size_t k = 0; k < countof(optional); k++)
            if (strcmp(optional[k].name, name) == 0)
                ignores = library->lacks >> optional[k].ability & 1;
        if (ignores && json_member(options, name))
            ignored_options_add(&scenario->ignored, i);
    }
}

bool check_settings(const struct reader *reader, const cJSON *options, uint32_t id)
{
    static const struct {
        const char *name;
        uint32_t ability; /* a bit of raft_backend.lacks */
    } settings[] = {{"pre_vote", ABILITY_PRE_VOTE},    {"check_quorum", ABILITY_CHECK_QUORUM},
                    {"stop_leaves", RAFT_CONFIGURE},   {"remove_dead_after", RAFT_CONFIGURE},
                    {"target_voters", RAFT_CONFIGURE}, {"target_voters", ABILITY_LEARNERS},
                    {"snapshot", ABILITY_SNAPSHOTS}};
    const struct raft_backend *backend = &reader->scenario->nodes[id].backend;
    for (size_t i = 0; i < countof(settings); i++) {
        const cJSON *value = json_member(options, settings[i].name);
        if (value && !cJSON_IsFalse(value) && backend->lacks >> settings[i].ability & 1)
            return refuse_unsupported(reader, value, true,
                                      "the Raft library %s does not support \"%s\"", backend->name,
                                      settings[i].name);
    }
    if (!(backend->lacks >> RAFT_COMPACT & 1))
        return true;
    note_ignored(reader->scenario, options, backend);
    /* The other keys describe the snapshots that raftsim makes; a library makes its own. */
    const cJSON *snapshot = json_member(options, "snapshot");
    for (const cJSON *key = snapshot ? snapshot->child : NULL; key; key = key->next)
        if (strcmp(key->string, "every") != 0 && strcmp(key->string, "keep") != 0)
            return refuse_unsupported(
                reader, key, true,
                "the Raft library %s supports only \"every\" and \"keep\" in \"snapshot\"",
                backend->name);
    return true;
}

/* What all nodes run until "raft" and "overrides" say more. */
static bool read_all(struct reader *reader, const cJSON *value, void *member)
{
    struct scenario *scenario = reader->scenario;
    const struct node_options options = preset_options(preset_find("paper"));
    bool ok = read_nodes(reader, value, member);
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        keep_options(&scenario->nodes[id], &options);
    scenario->preset = copy_text("paper");
    return ok;
}

/* ---- raft options ---- */

static bool find_backend(struct reader *reader, const cJSON *value, struct raft_backend *backend)
{
    struct suggestion suggestion = {.word = cJSON_IsString(value) ? value->valuestring : ""};
    static const struct raft_backend stand_in = {.name = "your library", .build = 1};
    const struct raft_backend *found = backend_find(suggestion.word);
    if (reader->scenario->user_code == USER_CODE_ABSENT && (!found || found->build))
        found = &stand_in;
    if (found) {
        *backend = *found;
        return true;
    }
    if (backend_is_file(suggestion.word))
        return refuse_value(reader, value,
                            "a scenario cannot load a library" TERMINAL_HINT(
                                "; pass --backend FILE on the command line"));
    for (size_t i = 0; i < backend_count(); i++)
        suggest_try(&suggestion, backend_at(i)->name);
    return refuse_value(reader, value, "unknown backend %s%s", json_shown(value).text,
                        suggest_nearest(&suggestion)
                            ? suggest_hint(&suggestion).text
                            : TERMINAL_HINT("; to load a library, use --backend NAME=FILE"));
}

static bool read_backend(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    struct raft_backend backend;
    if (!find_backend(reader, value, &backend))
        return false;
    for (uint32_t id = 1; id <= reader->scenario->node_count; id++)
        reader->scenario->nodes[id].backend = backend;
    return true;
}

/* `member` is the node's plan. */
static bool read_own_backend(struct reader *reader, const cJSON *value, void *member)
{
    return find_backend(reader, value, &((struct node_plan *)member)->backend);
}

/* Whether other timers are in force than those of the preset before. */
static bool timers_differ(const struct raft_options *a, const struct raft_options *b)
{
    return a->tick_ns != b->tick_ns || a->heartbeat != b->heartbeat ||
           a->election_min != b->election_min || a->election_max != b->election_max;
}

static bool read_raft(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    struct scenario *scenario = reader->scenario;
    struct option_changes changes = {0};
    struct node_options options = scenario->node_count ? node_options_of(&scenario->nodes[1])
                                                       : preset_options(preset_find("paper"));
    struct node_options before = options;
    const cJSON *interval = json_member(value, "uncapped_heartbeat");
    bool ok = bind_changes(reader, value, RAFT_BOUND_FIELDS, &changes) &&
              read_version(reader, value, &scenario->release) &&
              (!interval || bind_duration(reader, interval, &(uint64_t){0})) &&
              bind_applied(reader, value, &changes, &options);
    if (releases_of_raft(value).never_resigns && !json_member(value, "quorum_timeout"))
        options.raft.quorum_timeout = 0;
    for (uint32_t id = 1; id <= scenario->node_count && ok; id++)
        keep_options(&scenario->nodes[id], &options);
    if (ok && (changes.preset || timers_differ(&options.raft, &before.raft))) {
        deallocate(scenario->preset);
        scenario->preset = changes.preset ? copy_text(changes.preset->name) : NULL;
        scenario->preset_alias =
            preset_alias_find(cJSON_GetStringValue(json_member(value, "preset")));
    }
    options_close(&changes);
    return ok;
}

static bool override_options(struct reader *reader, const cJSON *value,
                             const struct option_changes *changes, uint32_t id)
{
    struct node_plan *node = &reader->scenario->nodes[id];
    struct node_options options = node_options_of(node);
    if (changes->count && (!is_usable(reader, NULL, "cluster.raft cluster." BY_PRESET_KEY) ||
                           !(changes->preset ? upgrade_by_override(reader, value, id, &options)
                                             : bind_applied(reader, value, changes, &options))))
        return false;
    keep_options(node, &options);
    node->overridden |= changes->count > 0;
    return true;
}

static bool read_override(struct reader *reader, const cJSON *value)
{
    struct raft_set nodes;
    struct option_changes changes = {0};
    struct node_plan *plans = reader->scenario->nodes, unnamed = {0};
    if (!cJSON_IsObject(value) && is_setting_name(value->string))
        return refuse_key(reader, value, "expected a node's name%s",
                          setting_hint(reader->json->root, value->string));
    bool named = bind_name(reader, value, value->string, &nodes);
    bool ok = bind_changes(reader, value, override_fields, &changes) && named, own = true;
    for (uint32_t id = raft_set_next(&nodes, 0); id && own; id = raft_set_next(&nodes, id)) {
        ok = ok && override_options(reader, value, &changes, id);
        own = bind_members(reader, value, &(struct binding){override_fields, &plans[id]}, 1);
    }
    if (!named)
        bind_members(reader, value, &(struct binding){override_fields, &unnamed}, 1);
    deallocate(unnamed.first_terms);
    options_close(&changes);
    return ok && own;
}

static bool read_overrides(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    if (!cJSON_IsObject(value))
        return refuse_got(reader, value, "an object {node: Raft options}");
    bool ok = true;
    for (const cJSON *override = value->child; override && should_continue(reader, ok);
         override = override->next)
        ok &= read_override(reader, override);
    return ok;
}

/* ---- starts ---- */

static bool read_log(struct reader *reader, const cJSON *value, void *member)
{
    static const struct field field = {.kind = FIELD_COUNT, .low = 1, .high = UINT32_MAX};
    struct node_plan *node = member;
    uint32_t count;
    if (!bind_any_list(reader, value, LOG_MAX, &count))
        return false;
    node->first_terms = allocate(count, sizeof *node->first_terms);
    uint64_t before = 0;
    for (const cJSON *term = value->child; term; term = term->next) {
        uint64_t *next = &node->first_terms[node->first_count++];
        if (!bind_value(reader, &field, term, next))
            return false;
        if (*next < before)
            return refuse_value(reader, term,
                                "expected a term of at least %llu, the term of the previous entry",
                                (unsigned long long)before);
        before = *next;
    }
    return true;
}

static bool check_start(struct reader *reader, const cJSON *value, struct node_plan *node)
{
    const struct scenario *scenario = reader->scenario;
    uint64_t last = node->first_count ? node->first_terms[node->first_count - 1] : 0;
    const cJSON *term = json_member(value, "term");
    if (term && node->first_term < last)
        return refuse_value(reader, term,
                            "expected a term of at least %llu, the term of the node's last entry",
                            (unsigned long long)last);
    if (!term)
        node->first_term = last;
    if (scenario->duration_given && node->start_ns >= scenario->duration_ns)
        return refuse_value(reader, value,
                            "the node must start before the run ends (see \"duration\")");
    return true;
}

static bool read_start(struct reader *reader, const cJSON *value, void *member)
{
    struct node_plan *node = member;
    deallocate(node->first_terms);
    node->first_terms = NULL;
    node->first_count = 0;
    node->first_term = node->start_ns = 0;
    node->start = NODE_STARTS;
    if (cJSON_IsString(value) && strcmp(value->valuestring, "never") == 0) {
        node->start = NODE_NEVER;
        return true;
    }
    if (cJSON_IsObject(value))
        return bind_fields(reader, value, start_fields, node) && check_start(reader, value, node);
    if (means_duration(value))
        return bind_duration(reader, value, &node->start_ns) && check_start(reader, value, node);
    return refuse_got(
        reader, value,
        "\"never\", a duration such as \"2s\", or {\"at\": .., \"term\": .., \"log\": [..]}");
}

/* ---- how long processes take ---- */

/* Returns whether the preset has supplied it. */
static bool take_preset_time(struct reader *reader, const cJSON *given, const char *preset_value,
                             struct distribution *time)
{
    if (given || !preset_value)
        return false;
    struct json json;
    struct reader own = {.json = &json, .scenario = reader->scenario, .error = reader->error};
    bool bound = json_open(&json, "preset", preset_value, strlen(preset_value), reader->error) &&
                 bind_distribution(&own, json.root, time);
    must(bound);
    json_close(&json);
    return true;
}

/* A preset's step needs connections. Between real servers it is the dial that breaks ties, and
 * steps without it would split far more votes than they do. */
void complete_times(struct reader *reader, const cJSON *cluster)
{
    struct scenario *scenario = reader->scenario;
    const struct preset_times *times = preset_times_of(scenario->preset);
    if (take_preset_time(reader, json_member(cluster, "step"), scenario->tcp ? times->step : NULL,
                         &scenario->step_time) &&
        !json_member(cluster, "step_in"))
        scenario->step_in = STEPS_OF_ELECTIONS;
    scenario->startup_of_preset = take_preset_time(reader, json_member(cluster, "startup"),
                                                   times->startup, &scenario->startup);
    scenario->warm_start |= scenario->startup_of_preset && !json_member(cluster, "warm_start");
    take_preset_time(reader, json_member(cluster, "shutdown"), times->shutdown,
                     &scenario->shutdown);
    if (scenario->step_in != STEPS_OF_ELECTIONS)
        return;
    scenario->election_step = scenario->step_time;
    scenario->step_time = (struct distribution){0};
    scenario->has_election_step = distribution_high(&scenario->election_step) > 0;
}

/* Kafka's users count brokers and controllers, but not their sum. Refuses that, and adds the sum so
 * that the names of nodes can be checked. */
static void correct_missing_nodes(struct reader *reader, const cJSON *cluster)
{
    const cJSON *given = json_member(cluster, "brokers");
    const char *controllers_text = json_number(json_member(cluster, "controllers"));
    int64_t brokers, controllers = 0;
    if (json_member(cluster, "nodes") || !is_usable(reader, cluster, "nodes") ||
        !json_number(given) || !whole_parse(json_number(given), &brokers) || brokers < 1 ||
        (controllers_text && (!whole_parse(controllers_text, &controllers) || controllers < 1)))
        return;
    const char *sum = str("%lld", (long long)(brokers + controllers));
    refuse_value(reader, cluster,
                 "missing key \"nodes\", which counts brokers and controllers together; write "
                 "\"nodes\": %s%s",
                 sum,
                 controllers ? " if they are separate machines"
                             : " if the brokers are also the controllers");
    json_add(reader->json, reader->json->marks[cluster->valueint].node, "nodes",
             cJSON_CreateRaw(sum), given);
}

const char *backend_lacking(const struct scenario *scenario, uint32_t abilities)
{
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (scenario->nodes[id].backend.lacks & abilities)
            return scenario->nodes[id].backend.name;
    return NULL;
}

static bool check_members_supported(const struct reader *reader, const cJSON *value)
{
    const struct raft_members *members = &reader->scenario->members;
    const char *library = backend_lacking(reader->scenario, 1U << ABILITY_LEARNERS);
    if (library && raft_set_count(&members->learners))
        return refuse_unsupported(reader, value, false,
                                  "the Raft library %s does not support learners", library);
    library = backend_lacking(reader->scenario, 1U << ABILITY_SINGLE_NODE);
    return !library || raft_set_count(&members->voters) > 1 ||
           refuse_unsupported(reader, value, false, "the Raft library %s needs at least two voters",
                              library);
}

/* "elector" is read after "network" and "clients", whose defaults depend on the answer. */
static bool will_run_user_code(const struct reader *reader)
{
    const struct scenario *scenario = reader->scenario;
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (scenario->nodes[id].backend.build)
            return true;
    const char *rules =
        cJSON_GetStringValue(json_member(json_member(reader->json->root, "elector"), "rules"));
    return rules && backend_is_file(rules);
}

void adapt_options_to_backend(struct node_options *options, const struct raft_backend *backend)
{
    if (backend->lacks >> ABILITY_INPUT_WHILE_WRITING & 1)
        options->host.sync_blocks = SYNC_BLOCKS_NODE;
    options_fit_backend(options, backend);
}

bool read_cluster(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    struct scenario *scenario = reader->scenario;
    correct_missing_nodes(reader, value);
    bool ok = bind_fields(reader, value, cluster_fields, scenario);
    scenario->needs_tcp = backend_lacking(scenario, 1U << ABILITY_DISORDER);
    scenario->is_real_system =
        preset_is_real_system(scenario->preset) && !will_run_user_code(reader);
    scenario->tcp = scenario->any_fifo = scenario->needs_tcp || scenario->is_real_system;
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        struct node_options options = node_options_of(&scenario->nodes[id]);
        adapt_options_to_backend(&options, &scenario->nodes[id].backend);
        keep_options(&scenario->nodes[id], &options);
    }
    reader->lacks_members = !nodes_are_usable(reader) ||
                            !is_usable(reader, value, "voters controllers learners brokers") ||
                            !complete_members(reader, value);
    return ok && !reader->lacks_members && check_members_supported(reader, value);
}
