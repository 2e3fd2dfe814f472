/* The parts "topics" and "elector": partitions, and who chooses their leaders. */
#include <string.h>

#include "sim/backends/backend.h"
#include "sim/backends/library.h"
#include "sim/base/hint.h"
#include "sim/base/sentence.h"
#include "sim/scenario/groups.h"
#include "sim/scenario/read.h"

/* What exercises the settings. */
static const struct exercise broker_loss = {"a crash of a broker that leads a partition", NULL};
static const struct exercise lagging = {
    "a broker that is slow or cut off from a partition's leader, but keeps its session", NULL};
static const struct exercise returning = {
    "a broker that crashes and comes back, in a run longer than the rebalance interval", NULL};
static const struct exercise few_replicas = {
    "enough broker crashes to shrink the ISR below that minimum", NULL};
static const struct exercise last_replica = {
    "a crash of the last in-sync replica while another replica is up", NULL};
static const struct exercise power_loss = {
    "a power loss on all replicas of a partition (crash with \"power\": true)", NULL};

/* ---- topics ---- */

/* One topic as it is given. */
struct topic {
    char *name;
    uint64_t partitions, replication_factor, min_insync;
    bool unclean, flushes;
};

const struct field topic_fields[] = {
    {.name = "name",
     .kind = FIELD_TEXT,
     .offset = offsetof(struct topic, name),
     .required = true,
     .help = "topic name"},
    {.name = "partitions",
     .kind = FIELD_COUNT,
     .offset = offsetof(struct topic, partitions),
     .required = true,
     .low = 1,
     .high = PARTITIONS_MAX,
     .help = "number of partitions, which are assigned to the brokers round-robin"},
    {.name = "replication_factor",
     .kind = FIELD_COUNT,
     .offset = offsetof(struct topic, replication_factor),
     .low = 1,
     .high = METADATA_REPLICAS_MAX,
     .help = "number of replicas per partition; default: 3, or the number of brokers if that is "
             "smaller"},
    {.name = "min_insync_replicas",
     .kind = FIELD_COUNT,
     .offset = offsetof(struct topic, min_insync),
     .low = 1,
     .high = METADATA_REPLICAS_MAX,
     .help = "number of in-sync replicas that a write with acks=all needs, capped at the "
             "replication factor; default: 1",
     .exercise = &few_replicas},
    {.name = "unclean_leader_election",
     .kind = FIELD_BOOL,
     .offset = offsetof(struct topic, unclean),
     .help = "allows an out-of-sync replica to become leader if no in-sync replica is available; "
             "default: false",
     .exercise = &last_replica},
    {.name = "flush_each_record",
     .kind = FIELD_BOOL,
     .offset = offsetof(struct topic, flushes),
     .help = "flushes each record to disk before acknowledging it (flush.messages=1 in Kafka). "
             "Partition log writes on these brokers then take disk.fsync; default: false",
     .exercise = &power_loss},
    {0},
};

bool check_kafka_name(const struct reader *reader, const cJSON *value, const char *name)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
                                "_-.";
    size_t size = strlen(name);
    if (size > TOPIC_NAME_MAX || strspn(name, plain) != size)
        return refuse_value(
            reader, value,
            "expected a name of at most %d letters, digits, \".\", \"_\" and \"-\", got %s",
            TOPIC_NAME_MAX, text_shown(name).text);
    return true;
}

static bool check_topic_name(const struct reader *reader, const cJSON *value, const char *name)
{
    if (!check_kafka_name(reader, value, name))
        return false;
    if (scenario_topic(reader->scenario, name) == reader->scenario->layout.topic_count)
        return true;
    /* raftsim adds the offsets topic if a misspelt key hides the declared one. */
    return !(value->type & cJSON_IsReference) &&
           refuse_value(reader, value, "duplicate topic name %s", text_shown(name).text);
}

static bool check_topic(const struct reader *reader, const cJSON *value, const struct topic *topic)
{
    const struct scenario *scenario = reader->scenario;
    uint32_t before = scenario->layout.partition_count;
    uint32_t brokers = members_are_usable(reader) ? raft_set_count(&scenario->brokers) : UINT32_MAX;
    if (topic->replication_factor > brokers && topic->name &&
        strcmp(topic->name, OFFSETS_TOPIC) == 0)
        return refuse_value(
            reader, json_member(value, "replication_factor"),
            "Kafka cannot create " OFFSETS_TOPIC " with %u replicas on %s, so no group could read; "
            "lower offsets.topic.replication.factor, or list that topic with its "
            "\"replication_factor\"",
            (unsigned)topic->replication_factor, short_counted(brokers, "broker").text);
    if (topic->replication_factor > brokers)
        return refuse_value(reader, json_member(value, "replication_factor"),
                            "expected at most %u (the number of %s), got %u", brokers,
                            brokers < scenario->node_count ? "brokers" : "nodes",
                            (unsigned)topic->replication_factor);
    return before + topic->partitions <= PARTITIONS_MAX ||
           refuse_value(reader, json_member(value, "partitions"),
                        "expected at most %d partitions across all topics, got %u", PARTITIONS_MAX,
                        before + (unsigned)topic->partitions);
}

/* What was bound is the scenario's, so that it is freed after a refusal too. */
static void keep_topic(struct scenario *scenario, const struct topic *topic)
{
    struct metadata_layout *layout = &scenario->layout;
    scenario->topics[layout->topic_count] =
        (struct metadata_topic){.first = layout->partition_count,
                                .count = (uint32_t)topic->partitions,
                                .replication_factor = (uint32_t)topic->replication_factor,
                                .min_insync = (uint32_t)topic->min_insync,
                                .unclean = topic->unclean,
                                .flushes = topic->flushes};
    scenario->topic_names[layout->topic_count++] = topic->name;
    layout->partition_count += (uint32_t)topic->partitions;
    if (topic->replication_factor > layout->stride)
        layout->stride = (uint32_t)topic->replication_factor;
}

static bool read_topic(struct reader *reader, const cJSON *value)
{
    uint32_t brokers = raft_set_count(&reader->scenario->brokers);
    struct topic topic = {.replication_factor = brokers < 3 ? brokers : 3, .min_insync = 1};
    bool ok = bind_fields(reader, value, topic_fields, &topic);
    ok &= topic.name && check_topic_name(reader, json_member(value, "name"), topic.name);
    /* A count that was refused has kept its default. */
    if (check_topic(reader, value, &topic) && ok) {
        keep_topic(reader->scenario, &topic);
        return true;
    }
    bind_close(topic_fields, &topic);
    return false;
}

bool read_topics(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    struct scenario *scenario = reader->scenario;
    uint32_t count;
    correct_missing_list(reader, value, topic_fields);
    if (!bind_list(reader, value, TOPICS_MAX, &count))
        return false;
    scenario->topics = allocate(count, sizeof *scenario->topics);
    scenario->topic_names = allocate(count, sizeof *scenario->topic_names);
    bool ok = true;
    for (const cJSON *topic = value->child; topic && should_continue(reader, ok);
         topic = topic->next)
        ok &= read_topic(reader, topic);
    uint32_t offsets = scenario_topic(scenario, OFFSETS_TOPIC);
    if (offsets < scenario->layout.topic_count)
        scenario->offsets = &scenario->topics[offsets];
    return ok;
}

void topics_close(struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->layout.topic_count; i++)
        deallocate(scenario->topic_names[i]);
    deallocate(scenario->topic_names);
    deallocate(scenario->topics);
    deallocate(scenario->topic_of);
    deallocate(scenario->replicas);
    deallocate(scenario->targets);
}

/* ---- elector ---- */

static bool read_rules(struct reader *reader, const cJSON *value, void *member)
{
    struct scenario *scenario = member;
    struct suggestion suggestion = {.word = cJSON_IsString(value) ? value->valuestring : ""};
    const struct elector_rules *rules = elector_find(suggestion.word);
    static const struct elector_rules stand_in = {.name = "of your own", .build = 1};
    if (backend_is_file(suggestion.word) && scenario->user_code == USER_CODE_ABSENT)
        rules = &stand_in;
    else if (backend_is_file(suggestion.word) && !(rules = library_find_elector(suggestion.word)))
        return refuse_value(reader, value,
                            "a scenario cannot start a program" TERMINAL_HINT(
                                "; pass --elector FILE on the command line"));
    for (size_t i = 0; i < elector_count() && !rules; i++)
        suggest_try(&suggestion, elector_at(i)->name);
    if (!rules)
        return refuse_value(
            reader, value, "unknown rule set %s" TERMINAL_HINT(" (see raftsim list electors)") "%s",
            json_shown(value).text, suggest_hint(&suggestion).text);
    scenario->elector = rules;
    scenario->elector_given = true;
    scenario->elector_options = rules->options;
    return true;
}

static bool read_initialise(struct reader *reader, const cJSON *value, void *member)
{
    static const char *const choices[] = {"with-leader", "at-start", NULL};
    static const struct field field = {.kind = FIELD_CHOICE, .choices = choices};
    uint32_t choice = 0;
    bool ok = bind_value(reader, &field, value, &choice);
    *(bool *)member = choice;
    return ok;
}

/* Each kind of liveness gives an elector more information than the one before. */
static const char *const needs[] = {[ELECTOR_BY_PRODUCE] = "nothing",
                                    [ELECTOR_BY_STREAM] = "heartbeats",
                                    [ELECTOR_BY_HEARTBEAT] = "sessions",
                                    NULL};

#define TIME(key, member, ...)                                                                     \
    {                                                                                              \
        .name = key, .kind = FIELD_DURATION,                                                       \
        .offset = offsetof(struct scenario, elector_options.member), .help = __VA_ARGS__           \
    }

const struct field elector_fields[] = {
    {PART("rules", read_rules, "rules",
          "the rule set that elects partition leaders; default: the preset's own, otherwise "
          "kraft")},
    TIME("check", check_ns,
         "time between checks for failed leaders. 0s disables them; kraft and fixed then fence a "
         "broker as soon as its session expires; default: from the rule set, or timeout / 8 for "
         "kraft with a Kafka 4 preset",
         .exercise = &broker_loss),
    TIME("timeout", timeout_ns,
         "how long a partition, stream or broker can be silent before it counts as failed; "
         "default: from the rule set",
         .exercise = &broker_loss),
    TIME("heartbeat", heartbeat_ns,
         "time between broker or stream heartbeats (0s disables them); default: from the rule set",
         .exercise = &broker_loss),
    TIME("replica_lag", lag_ns,
         "how long a follower can lag before it is removed from the ISR (0s means no limit); "
         "default: from the rule set",
         .exercise = &lagging),
    TIME("rebalance", rebalance_ns,
         "time between preferred leader checks (0s disables them); default: from the rule set",
         .exercise = &returning),
    TIME("retry", retry_ns,
         "time before the elector retries a proposal that was not accepted (0s disables retries); "
         "default: from the rule set",
         .exercise = &broker_loss),
    TIME("registration", registration_ns,
         "how long a starting broker tries to register before it exits, if brokers have sessions; "
         "default: 60s",
         .exercise = &broker_loss),
    {.name = "elr",
     .kind = FIELD_BOOL,
     .offset = offsetof(struct scenario, elector_options.elr),
     .help = "enables eligible leader replicas (KIP-966); default: true for kraft with the preset "
             "kraft-4.1 or later",
     .exercise = &last_replica},
    {PART("initialise", read_initialise, "initialise",
          "whether an elector proposes new partitions as soon as it starts, or waits for a Raft "
          "leader; default: from the rule set"),
     .offset = offsetof(struct scenario, elector_options.at_start)},
    {.name = "needs",
     .kind = FIELD_CHOICE,
     .offset = offsetof(struct scenario, elector_needs),
     .choices = needs,
     .help = "what your own elector's brokers must have, or else `test` skips the scenario; "
             "default: nothing"},
    {0},
};

/* What a new cluster of each version of Kafka does under the rules kraft. */
static const struct controller_row {
    const char *systems;
    bool no_rebootstrap; /* clients have metadata.recovery.strategy=none (before KIP-1102) */
    uint32_t checks;     /* for stale brokers in a session timeout; 0: a timer for each session */
    bool elr;
    bool short_heartbeats; /* a heartbeat times out after one interval, not half a session */
    uint8_t rules;         /* bits of enum kafka_rule */
} controllers[] = {
#define CONTROLLER(...) {.systems = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

static const struct controller_row *controller_row_of(const char *preset)
{
    return preset ? preset_row_in(controllers, preset, INHERITS_BEHAVIOUR) : NULL;
}

struct elector_options kafka_elector_options(const char *preset, uint64_t timeout_ns)
{
    const struct controller_row *row = controller_row_of(preset);
    struct elector_options options = elector_kraft.options;
    options.timeout_ns = timeout_ns;
    if (row) {
        options.check_ns = row->checks ? max_u64(timeout_ns / row->checks, NS_PER_MS) : 0;
        options.elr = row->elr;
        options.kafka_rules = row->rules;
    }
    return options;
}

bool broker_heartbeats_back_off(const struct scenario *scenario)
{
    const struct controller_row *row = controller_row_of(scenario->preset);
    return row && (!row->short_heartbeats || scenario->release.long_heartbeats);
}

uint64_t broker_heartbeat_timeout_ns(const struct scenario *scenario)
{
    const struct elector_options *options = &scenario->elector_options;
    return scenario->elector == &elector_kraft && !broker_heartbeats_back_off(scenario)
               ? options->heartbeat_ns
               : options->timeout_ns / 2;
}

bool kafka_clients_rebootstrap(const struct scenario *scenario)
{
    const struct controller_row *row = controller_row_of(scenario->preset);
    return !row || !row->no_rebootstrap;
}

static void default_by_version(struct scenario *scenario, const cJSON *elector)
{
    struct elector_options *options = &scenario->elector_options;
    struct elector_options kafka = kafka_elector_options(scenario->preset, options->timeout_ns);
    options->kafka_rules = kafka.kafka_rules;
    if (!json_member(elector, "check"))
        options->check_ns = kafka.check_ns;
    if (!json_member(elector, "elr"))
        options->elr = kafka.elr;
    /* A scenario without "rules" may have a timeout that was chosen for the heartbeats of fixed.
     * With Kafka's, healthy brokers would lose their sessions. */
    if (!json_member(elector, "rules") && !json_member(elector, "heartbeat") &&
        options->timeout_ns < elector_fixed.options.timeout_ns)
        options->heartbeat_ns = elector_fixed.options.heartbeat_ns;
}

void elector_default(struct scenario *scenario)
{
    const char *own = scenario->preset ? preset_find(scenario->preset)->elector : NULL;
    scenario->elector = own ? elector_find(own) : &elector_kraft;
    must(scenario->elector != NULL);
    scenario->elector_options =
        scenario->elector == &elector_kraft
            ? kafka_elector_options(scenario->preset, elector_kraft.options.timeout_ns)
            : scenario->elector->options;
}

/* systemd's default pause before a restart. Much faster loops would use up a run's events. */
#define RESTART_CYCLE_MIN_NS (100 * NS_PER_MS)

/* Returns how often a supervisor restarts a broker that cannot register. */
static uint64_t restart_cycle_ns(const struct scenario *scenario)
{
    return scenario->restart_after_ns + distribution_median(&scenario->startup) +
           broker_registration_ns(&scenario->elector_options);
}

bool read_elector(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    struct scenario *scenario = reader->scenario;
    bool ok = scenario->layout.partition_count ||
              (topics_are_usable(reader) &&
               refuse_key(reader, value,
                          "\"elector\" requires \"topics\", because it elects partition leaders"));
    elector_default(scenario);
    if (!bind_fields(reader, value, elector_fields, scenario) || !ok)
        return false;
    if (scenario->elector->build && scenario->user_code == USER_CODE_ABSENT)
        return true; /* a stand-in has no abilities to check */
    if (scenario->elector->build && scenario->elector->liveness < scenario->elector_needs)
        return refuse_unsupported(
            reader, json_member(value, "needs"), false,
            "the elector %s has no broker %s; to run anyway, use --set elector.needs=nothing",
            scenario->elector->name, needs[scenario->elector_needs]);
    if (scenario->elector->build && scenario->elector_options.elr)
        return refuse_unsupported(
            reader, json_member(value, "elr"), false,
            "a custom elector does not support eligible leader replicas; remove \"elr\"");
    const struct elector_options *times = &scenario->elector_options;
    if (scenario->elector->build && scenario->elector->liveness == ELECTOR_BY_HEARTBEAT &&
        (!times->heartbeat_ns || times->heartbeat_ns >= times->timeout_ns))
        return refuse_value(reader, value,
                            "raftsim can check a custom elector only if the heartbeat is above 0 "
                            "and shorter than the timeout (%s), but it is %s",
                            short_duration(times->timeout_ns).text,
                            short_duration(times->heartbeat_ns).text);
    if (scenario->elector == &elector_kraft)
        default_by_version(scenario, value);
    if (!times->registration_ns && json_member(value, "registration"))
        return refuse_value(reader, json_member(value, "registration"), "expected a time above 0");
    if (scenario->restarts_exited && restart_cycle_ns(scenario) < RESTART_CYCLE_MIN_NS)
        return refuse_value(reader, json_member(value, "registration"),
                            "a broker would exit and restart every %s; raise this or "
                            "cluster.restart_after to at least %s",
                            short_duration(restart_cycle_ns(scenario)).text,
                            short_duration(RESTART_CYCLE_MIN_NS).text);
    return scenario->elector_options.timeout_ns > 0 || !json_member(value, "timeout") ||
           refuse_value(reader, json_member(value, "timeout"), "expected a time above 0");
}
