#include "sim/cli/catalogue.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/backends/backend.h"
#include "sim/base/object.h"
#include "sim/observe/harms/harm.h"
#include "sim/observe/judge/observer.h"
#include "sim/observe/measure/measure.h"
#include "sim/scenario/behaviour.h"
#include "sim/scenario/bind.h"
#include "sim/scenario/find.h"
#include "sim/scenario/folder.h"
#include "sim/scenario/settings.h"
#include "sim/scenario/system_settings.h"
#include "sim/show/evidence.h"

static cJSON *new_row(const char *name, const char *help)
{
    return OBJECT(KEY("name", name), KEY_IF(help, "help", help));
}
#define ROW(name, help, ...) ADD_KEYS(new_row(name, help), __VA_ARGS__)

/* These two leave out a key whose value is empty. */
static cJSON *if_text(const char *text)
{
    return text && *text ? tree_of_text(text) : NULL;
}

static cJSON *if_any(struct strs texts)
{
    return texts.count ? tree_of_texts(texts) : NULL;
}

/* ---- actions ---- */

/* "required; a node, ..." */
static cJSON *parameter_row(const struct field *field)
{
    struct strs choices = {0};
    for (size_t i = 0; field->choices && field->choices[i]; i++)
        strs_add(&choices, field->choices[i]);
    return ROW(field->name, field->help, KEY_IF(field->required, "required", cJSON_CreateTrue()),
               KEY("type", if_text(field_kind_info(field->kind)->name)),
               KEY("choices", if_any(choices)));
}

/* The action's example as a whole item of a timeline. */
static cJSON *example_item(const struct action *action)
{
    return OBJECT(KEY("at", "5s"), KEY("do", action->name), KEYS_OF(cJSON_Parse(action->example)));
}

static cJSON *action_row(size_t index)
{
    const struct action *action = action_at(index);
    cJSON *parameters = cJSON_CreateArray();
    for (const struct field *field = action->fields; field && field->name; field++)
        ADD_ITEM(parameters, parameter_row(field));
    return ROW(action->name, action->help, KEY("ends_by", if_text(action->ends_by)),
               KEY("parameters", parameters), KEY("example", example_item(action)));
}

/* ---- what is measured and judged ---- */

/* "messages.vote.sent" is one of "messages.KIND.sent", as a list shows them. */
static const char *group_of(const char *name)
{
    static const char messages[] = "messages.";
    const char *last = strrchr(name, '.');
    return IF(starts_with(name, messages) && last >= name + strlen(messages), "%sKIND%s", messages,
              last);
}

static const char *worse_name(enum worse worse)
{
    return worse == WORSE_HIGHER ? "higher" : worse == WORSE_LOWER ? "lower" : "neither";
}

/* The metrics that most people need, which the list shows first. */
static const char *const main_metrics[] = {"failover_ms",    "convergence_ms", "terms.begun",
                                           "leader_changes", "client.wait_ms", "data.lost"};
enum { MAIN_METRIC_COUNT = sizeof main_metrics / sizeof *main_metrics };

/* Returns MAIN_METRIC_COUNT for any other metric. */
static size_t main_metric_place(const struct metric *metric)
{
    for (size_t i = 0; i < MAIN_METRIC_COUNT; i++)
        if (metric->kind == METRIC_RUN && strcmp(metric->name, main_metrics[i]) == 0)
            return i;
    return MAIN_METRIC_COUNT;
}

static const struct metric *listed_metric(size_t index)
{
    size_t next_other = MAIN_METRIC_COUNT;
    for (size_t i = 0;; i++) {
        must(i < metric_count());
        size_t place = main_metric_place(metric_at(i));
        if (place == MAIN_METRIC_COUNT)
            place = next_other++;
        if (place == index)
            return metric_at(i);
    }
}

static cJSON *metric_row(size_t index)
{
    static const char *const units[] = {[UNIT_MS] = "ms",
                                        [UNIT_COUNT] = "count",
                                        [UNIT_FRACTION] = "fraction",
                                        [UNIT_PER_MINUTE] = "a minute",
                                        [UNIT_PER_SECOND] = "a second"};
    const struct metric *metric = listed_metric(index);
    static const char *const ahead[] = {[METRIC_RUN] = "",
                                        [METRIC_EPISODE] = "failover.",
                                        [METRIC_PARTITION] = "partition.",
                                        [METRIC_REQUEST] = ""};
    static const char *const of[] = {[METRIC_RUN] = "the run",
                                     [METRIC_EPISODE] = "each episode",
                                     [METRIC_PARTITION] = "each episode of a partition",
                                     [METRIC_REQUEST] = "each request"};
    static const char *const also[][3] = {[METRIC_RUN] = {NULL},
                                          [METRIC_EPISODE] = {"startup", "failover[CAUSE]"},
                                          [METRIC_PARTITION] = {"partition[CAUSE]"},
                                          [METRIC_REQUEST] = {NULL}};
    const char *name = str("%s%s", ahead[metric->kind], metric->name);
    struct strs other_names = {0};
    for (size_t i = 0; also[metric->kind][i]; i++)
        strs_add(&other_names, str("%s.%s", also[metric->kind][i], metric->name));
    return ROW(name, metric->help, KEY("group", if_text(group_of(name))),
               KEY("unit", if_text(units[metric->unit])), KEY("of", of[metric->kind]),
               KEY("worse", worse_name(metric->worse)), KEY("also_as", if_any(other_names)));
}

static cJSON *cause_row(size_t index)
{
    return new_row(cause_name((enum cause)index), cause_info((enum cause)index)->help);
}

static cJSON *harm_row(size_t index)
{
    const struct harm *harm = harm_at((enum harm_id)index);
    return ROW(harm->name, harm->help, KEY("title", harm->title), KEY("predicate", harm->predicate),
               KEY("metric", if_text(harm->metric)));
}

static cJSON *invariant_row(size_t index)
{
    const struct invariant *invariant = invariant_at(index);
    return ROW(invariant->name, invariant->help, KEY("source", if_text(invariant->source)));
}

static cJSON *backend_row(size_t index)
{
    return new_row(backend_at(index)->name, backend_at(index)->help);
}

/* ---- connections ---- */

static struct strs channels_of(const struct channel_rule *rules, size_t most)
{
    struct strs lines = {0};
    for (size_t i = 0; i < most && rules[i].name; i++)
        strs_add(&lines, str("%s: %s", rules[i].name, rules[i].source));
    return lines;
}

static size_t connection_count(void)
{
    return connection_style_count() + 1;
}

static cJSON *connection_row(size_t index)
{
    if (index == connection_style_count())
        return ROW("common",
                   "the connections of clients and brokers, which are the same for all systems",
                   KEY("channels", channels_of(common_channels, COMMON_CHANNELS)));
    const struct connection_style *style = connection_style_at(index);
    return ROW(style->name, style->help,
               KEY("systems", if_text(preset_family_text(style->systems))),
               KEY("channels", channels_of(style->channels, STYLE_CHANNELS_MAX)));
}

/* ---- raft options and presets ---- */

static cJSON *option_row(size_t index)
{
    struct field field = *option_at(index);
    field.help = option_describe(index);
    struct strs flavors = {0};
    for (enum flavor flavor = 0; flavor < FLAVOR_COUNT; flavor++)
        if (flavor_has_option(flavor, index))
            strs_add(&flavors, flavor_name(flavor));
    return ADD_KEYS(parameter_row(&field), KEY("flavors", flavors));
}

static struct strs lines_of(const char *text)
{
    struct strs lines = {0};
    while (*text) {
        size_t size = strcspn(text, "\n");
        strs_add(&lines, str("%.*s", (int)size, text));
        text += size + (text[size] == '\n');
    }
    return lines;
}

/* "SIGTERM of a leader transfers its leadership -> stop_hands_over = true" */
static struct strs host_lines(const char *preset)
{
    struct strs lines = {0};
    for (const struct preset_host *host = NULL; (host = preset_host_next(preset, host));)
        strs_add(&lines, str("%s -> %s = %s", host->what, host->option, host->value));
    return lines;
}

/* "durability: the log is synced unless ..." */
static struct strs checked_defaults(const char *preset)
{
    struct strs lines = {0};
    for (enum behaviour behaviour = 0; behaviour < BEHAVIOURS; behaviour++) {
        const char *source = preset_source_of_default(preset, behaviour);
        strs_add(&lines, IF(source, "%s: %s", behaviour_name(behaviour), source));
    }
    return lines;
}

/* "cluster.startup = ..." */
static struct strs time_lines(const struct preset_times *times)
{
    return STRS(IF(times->step, "cluster.step = %s", times->step),
                IF(times->startup, "cluster.startup = %s", times->startup),
                IF(times->shutdown, "cluster.shutdown = %s", times->shutdown));
}

/* "election-timeout: etcd 3.5.33, embed/config.go" */
static struct strs checked_settings(const char *preset)
{
    static const char unchecked[] =
        "not checked against the source, so raftsim never recommends changing it";
    struct strs lines = {0};
    for (size_t i = 0; i < system_setting_count(); i++) {
        const char *name = system_setting_name(preset, i), *source = system_setting_source(i);
        strs_add(&lines, IF(name, "%s: %s", name, source ? source : unchecked));
    }
    return lines;
}

static const char *describe_bytes(uint64_t bytes)
{
    if (bytes % (1 << 20) == 0)
        return str("%" PRIu64 " MiB", bytes >> 20);
    return bytes % (1 << 10) == 0 ? str("%" PRIu64 " KiB", bytes >> 10)
                                  : str("%" PRIu64 " bytes", bytes);
}

/* "at most 256 KiB and 512 entries (maxBatch ..)", or NULL for a preset without an APPENDS row. */
static const char *describe_appends(const char *preset)
{
    const struct preset_appends *row = preset_appends_of(preset);
    if (!row)
        return NULL;
    struct strs limits = STRS(IF(row->limit.bytes, "%s", describe_bytes(row->limit.bytes)),
                              IF(row->limit.entries, "%" PRIu64 " entries", row->limit.entries));
    if (!row->limit.bytes && !row->limit.entries)
        return str("no limit (%s)", row->source);
    return str("at most %s (%s)", strs_join(limits, " and "), row->source);
}

/* "alias" is the last of a preset's aliases. */
static void add_aliases(cJSON *row, const char *preset)
{
    struct strs others = {0};
    const char *last = NULL;
    for (size_t i = 0; i < preset_alias_count(); i++)
        if (strcmp(preset_alias_at(i)->preset, preset) == 0) {
            strs_add(&others, last);
            last = preset_alias_at(i)->name;
        }
    ADD_KEYS(row, KEY_IF(last, "alias", last), KEY_IF(others.count, "other_aliases", others));
}

static cJSON *preset_row(size_t index)
{
    const struct preset *preset = preset_at(index);
    const struct preset_times *times = preset_times_of(preset->name);
    const struct connection_style *style = connection_style_of(preset->name);
    cJSON *row = new_row(preset->name, preset->help);
    add_aliases(row, preset->name);
    preset_evidence_add_json(row, preset);
    return ADD_KEYS(row, KEY("settings", cJSON_Parse(preset->settings)),
                    KEY("its_own_options", lines_of(preset->names)),
                    KEY("its_host", if_any(host_lines(preset->name))),
                    KEY("defaults_checked", if_any(checked_defaults(preset->name))),
                    KEY("its_times", if_any(time_lines(times))),
                    KEY("times_measured_on", if_text(times->measured)),
                    KEY("source", if_text(preset->source)),
                    KEY("one_append", if_text(describe_appends(preset->name))),
                    KEY("settings_checked_in", if_any(checked_settings(preset->name))),
                    KEY("connections", style->name), KEY("over_tcp", style->help),
                    KEY("channels", channels_of(style->channels, STYLE_CHANNELS_MAX)));
}

/* ---- records, messages, distributions, targets ---- */

static cJSON *record_row(size_t index)
{
    static const char *const details[] = {[DETAIL_NONE] = "",
                                          [DETAIL_MESSAGE] = "",
                                          [DETAIL_LOSS] = "why it was lost",
                                          [DETAIL_ROLE] = "the role before",
                                          [DETAIL_NOTE] = "why",
                                          [DETAIL_START] = "how it started",
                                          [DETAIL_REASON] = "why",
                                          [DETAIL_ELECTOR] = "why",
                                          [DETAIL_CALL] = "a command, or a read",
                                          [DETAIL_OUTCOME] = "how it ended",
                                          [DETAIL_STALL] = "why it waited",
                                          [DETAIL_DISCONNECT] = "why",
                                          [DETAIL_COORDINATOR] = "why",
                                          [DETAIL_RESULT] = "why"};
    const struct record_info *info = record_info((enum record_kind)index);
    return ROW(info->name, info->help, KEY("peer", if_text(info->peer)),
               KEY("index", if_text(info->index)), KEY("value", if_text(info->value)),
               KEY("detail", if_text(details[info->detail])), KEY("hashed", info->hashed));
}

static cJSON *message_row(size_t index)
{
    static const char *const help[] = {
        [RAFT_MSG_APPEND] = "replicates log entries and the commit index",
        [RAFT_MSG_APPEND_REPLY] = "accepts entries up to an index, or rejects them",
        [RAFT_MSG_HEARTBEAT] = "shows that the leader is alive (an empty append in the Raft paper)",
        [RAFT_MSG_HEARTBEAT_REPLY] = "acknowledges a heartbeat",
        [RAFT_MSG_VOTE] = "asks for a vote",
        [RAFT_MSG_VOTE_REPLY] = "grants or refuses a vote",
        [RAFT_MSG_PREVOTE] = "asks whether a vote would be granted",
        [RAFT_MSG_PREVOTE_REPLY] = "grants or refuses a pre-vote",
        [RAFT_MSG_SNAPSHOT] = "sends a snapshot in place of compacted entries",
        [RAFT_MSG_SNAPSHOT_REPLY] =
            "confirms that a snapshot was stored; in KRaft, asks for the next chunk",
        [RAFT_MSG_TIMEOUT_NOW] = "tells a follower to campaign at once, to transfer leadership",
        [RAFT_MSG_PROPOSE] = "forwards a command to the leader",
        [RAFT_MSG_READ_INDEX] = "asks the leader for its commit index, in order to serve a read",
        [RAFT_MSG_REPLICATE] = ("sends a partition's records to a follower. A fault on this type "
                                "also affects fetch_reply"),
        [RAFT_MSG_REPLICATE_REPLY] =
            "reports the follower's log end offset. A fault on this type also affects fetch",
        [RAFT_MSG_PRODUCE] = "sends a producer's record to the partition leader",
        [RAFT_MSG_PRODUCE_REPLY] = "acknowledges or rejects a record",
        [RAFT_MSG_BROKER_HEARTBEAT] = "tells the controller that a broker is alive",
        [RAFT_MSG_READ_INDEX_REPLY] =
            "returns the commit index after a quorum has confirmed the leader",
        [RAFT_MSG_CALL] = "carries a client's command or read to a node",
        [RAFT_MSG_CALL_REPLY] = "answers a client's command or read",
        [RAFT_MSG_FETCH] = "a follower asks the leader of its partitions for records",
        [RAFT_MSG_FETCH_REPLY] =
            "returns the fetched records, after waiting at most 500 ms for new ones",
        [RAFT_MSG_ALTER_PARTITION] = "a partition's leader asks the controller to change the ISR",
        [RAFT_MSG_ALTER_PARTITION_REPLY] = "returns the ISR that the controller committed",
        [RAFT_MSG_METADATA_FETCH] =
            "KRaft: asks the leader for records, and acknowledges earlier ones",
        [RAFT_MSG_METADATA_FETCH_REPLY] =
            "returns records, the point where the logs diverge, or the current leader",
        [RAFT_MSG_BEGIN_EPOCH] = "KRaft: a leader announces its epoch (BeginQuorumEpoch)",
        [RAFT_MSG_BEGIN_EPOCH_REPLY] = "acknowledges the new epoch, or reports a later epoch",
        [RAFT_MSG_END_EPOCH] = "KRaft: a leader resigns and ranks its successors (EndQuorumEpoch)",
        [RAFT_MSG_END_EPOCH_REPLY] = "acknowledges a resignation",
        [RAFT_MSG_METADATA] = "a client asks a broker for the partition leaders",
        [RAFT_MSG_METADATA_REPLY] = "returns the partition leaders that the broker knows of",
        [RAFT_MSG_CONSUME] = "a consumer fetches records, or validates its position",
        [RAFT_MSG_CONSUME_REPLY] = "returns records, or the valid position",
        [RAFT_MSG_GROUP] = "a consumer's coordinator lookup, join, heartbeat or commit",
        [RAFT_MSG_GROUP_REPLY] = "answers a consumer's request about its group",
        [RAFT_MSG_BROKER_HEARTBEAT_REPLY] = "tells a Kafka broker if it is fenced or may exit",
        [RAFT_MSG_BROKER_VERSIONS] = "ApiVersions, which opens a connection for heartbeats",
        [RAFT_MSG_BROKER_VERSIONS_REPLY] = "lets the broker send heartbeats on that connection",
    };
    return new_row(raft_message_name((enum raft_message_kind)index), help[index]);
}

static cJSON *law_row(size_t index)
{
    static const struct {
        const char *name, *help;
    } laws[] = {
#define X(id, name, help) {name, help},
        DISTRIBUTIONS(X)
#undef X
    };
    return new_row(laws[index].name, laws[index].help);
}

/* Targets that are no words: what stands in capitals is a name. */
static const struct {
    const char *form, *help;
} target_forms[] = {
    {"zone:NAME", "the nodes of the zone"},
    {"same-as:ID", "the nodes that the earlier timeline item with this id hit"},
};

static size_t target_count(void)
{
    return target_word_count() + partition_role_count() + countof(target_forms);
}

static cJSON *target_row(size_t index)
{
    size_t words = target_word_count(), forms = words + countof(target_forms);
    if (index >= forms) {
        const struct target_word *role = partition_role_at(index - forms);
        return new_row(str("%s:TOPIC/NUMBER", role->word), role->help);
    }
    if (index >= words)
        return new_row(target_forms[index - words].form, target_forms[index - words].help);
    return new_row(target_word_at(index)->word, target_word_at(index)->help);
}

/* ---- partition electors ---- */

static const char *time_or_never(uint64_t ns)
{
    return ns ? str_duration(ns) : "never";
}

static cJSON *elector_row(size_t index)
{
    const struct elector_rules *rules = elector_at(index);
    const struct elector_options *options = &rules->options;
    return ROW(rules->name, rules->help, KEY("check", time_or_never(options->check_ns)),
               KEY("timeout", time_or_never(options->timeout_ns)),
               KEY("heartbeat", time_or_never(options->heartbeat_ns)),
               KEY("replica_lag", time_or_never(options->lag_ns)),
               KEY("rebalance", time_or_never(options->rebalance_ns)),
               KEY("retry", time_or_never(options->retry_ns)),
               KEY("elr", options->elr ? "true" : "false"),
               KEY("initialise", options->at_start ? "at-start" : "with-leader"),
               KEY("source", if_text(rules->source)));
}

/* ---- scenarios ---- */

/* A scenario comes before its variants: "bridge.json" before "bridge-both.json". */
static int by_name(const void *one, const void *other)
{
    const char *a = *(char *const *)one, *b = *(char *const *)other;
    while (*a && *a == *b)
        a++, b++;
    return (*a == '.' ? 1 : (unsigned char)*a) - (*b == '.' ? 1 : (unsigned char)*b);
}

/* "scenarios/incidents/x.json" is called incidents/x. */
static cJSON *scenario_rows(void)
{
    static const char folder[] = "scenarios/";
    cJSON *rows = cJSON_CreateArray();
    struct paths paths = {0};
    char *place = scenario_folder();
    if (place)
        list_folder_scenarios(place, NULL, &paths, &(struct error){0});
    free(place);
    stable_sort((void *)paths.items, paths.count, sizeof *paths.items, by_name);
    for (size_t i = 0; i < paths.count; i++) {
        const char *path = paths.items[i], *begin = path;
        for (const char *next; (next = strstr(begin, folder)) != NULL;)
            begin = next + strlen(folder);
        const char *name = str("%.*s", (int)scenario_stem_size(begin), begin);
        ADD_ITEM(rows, ROW(name, "", KEY("file", path)));
    }
    paths_close(&paths);
    return rows;
}

/* A file that is not JSON has no description. */
static void describe_scenario(cJSON *row)
{
    struct json json;
    struct error error;
    const char *path = json_member(row, "file")->valuestring;
    const cJSON *help = scenario_tree(&json, path, NULL, NULL, &error)
                            ? json_member(json.root, "description")
                            : NULL;
    if (help && cJSON_IsString(help))
        cJSON_ReplaceItemInObjectCaseSensitive(row, "help", cJSON_CreateString(help->valuestring));
    json_close(&json);
}

static const struct catalogue catalogues[] = {
    {.name = "scenarios",
     .help = "example scenarios; add words to search them",
     .rows = scenario_rows,
     .describe = describe_scenario},
    {.name = "actions",
     .help = "faults and operations for a timeline",
     .count = action_count,
     .row = action_row},
    {.name = "metrics",
     .help = "measurements taken in each run",
     .count = metric_count,
     .row = metric_row},
    {.name = "causes",
     .help = "reasons for losing a leader, as in failover[CAUSE]",
     .size = CAUSE_COUNT,
     .row = cause_row},
    {.name = "harms",
     .help = "problems that raftsim detects, the most serious first",
     .size = HARM_COUNT,
     .row = harm_row},
    {.name = "invariants",
     .help = "safety rules that raftsim checks (also: list rules)",
     .count = invariant_count,
     .row = invariant_row},
    {.name = "backends",
     .help = "Raft implementations that can be simulated",
     .count = backend_count,
     .row = backend_row},
    {.name = "presets",
     .help = "the settings of real systems",
     .count = preset_count,
     .row = preset_row},
    {.name = "connections",
     .help = "how each system uses TCP connections",
     .count = connection_count,
     .row = connection_row},
    {.name = "options",
     .help = "Raft options for a cluster or a node",
     .count = option_count,
     .row = option_row},
    {.name = "records",
     .help = "events that appear in traces and can trigger an action",
     .size = RECORD_KINDS,
     .row = record_row},
    {.name = "distributions",
     .help = "probability distributions for random delays",
     .size = DISTRIBUTION_HISTOGRAM + 1,
     .row = law_row},
    {.name = "messages", .help = "message types", .size = RAFT_MSG_KINDS, .row = message_row},
    {.name = "targets",
     .help = "ways to select nodes, such as leader",
     .count = target_count,
     .row = target_row},
    {.name = "electors",
     .help = "rules for electing partition leaders",
     .count = elector_count,
     .row = elector_row},
};

size_t catalogue_count(void)
{
    return countof(catalogues);
}

const struct catalogue *catalogue_at(size_t index)
{
    must(index < countof(catalogues));
    return &catalogues[index];
}

cJSON *catalogue_rows(const struct catalogue *catalogue)
{
    if (catalogue->rows)
        return catalogue->rows();
    cJSON *rows = cJSON_CreateArray();
    size_t count = catalogue->count ? catalogue->count() : catalogue->size;
    for (size_t i = 0; i < count; i++)
        ADD_ITEM(rows, catalogue->row(i));
    return rows;
}
