#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/cli/command.h"
#include "sim/cli/flags.h"
#include "sim/scenario/bind.h"
#include "sim/scenario/histogram.h"
#include "sim/scenario/leader_changes.h"
#include "sim/scenario/system_settings.h"

enum { NODES_MAX = RAFT_VOTERS_MAX, ZONES_MAX = 26, BROKERS_MAX = 100 };
/* Between two writes of the client, unless metrics say how often the real log was synced. */
#define EVERY_NS (100 * NS_PER_MS)

struct new_flags {
    const struct preset *preset;
    uint64_t nodes, brokers, zones, rtt_ns; /* brokers: 0 unless the preset is Kafka's */
    const char *name, *metrics;
    struct text rtt, fsync;        /* buckets from `metrics` */
    struct leader_changes changes; /* from `metrics`; with any, the scenario is a long run */
    struct system_value values[SYSTEM_SETTINGS_MAX]; /* of the system's own flags */
    bool has_values;
    struct system_setup setup; /* the preset's options, with these values */
};

static bool take_preset(void *field, const char *argument, struct error *error)
{
    struct suggestion suggestion = {.word = argument};
    preset_suggest(&suggestion);
    *(const struct preset **)field = preset_find(argument);
    return preset_find(argument) ||
           refuse(error, "expected a preset (see raftsim list presets), got '%.60s'%s", argument,
                  suggest_hint(&suggestion).text);
}

static bool take_rtt(void *field, const char *argument, struct error *error)
{
    uint64_t *ns = field;
    return duration_read(argument, ns, error) &&
           (*ns % 2 == 0 || refuse(error, "expected an even number of nanoseconds"));
}

static const struct flag flags[] = {
    {"preset", "NAME", "whose settings; default: etcd", take_preset,
     offsetof(struct new_flags, preset)},
    {"nodes", "N", "how many vote; default: 5, of Kafka 3 controllers", take_count,
     offsetof(struct new_flags, nodes)},
    {"brokers", "N", "of Kafka: how many brokers; default: 3", take_count,
     offsetof(struct new_flags, brokers)},
    {"zones", "N", "spread over so many zones; default: none", take_count,
     offsetof(struct new_flags, zones)},
    {"rtt", "TIME", "median round trip between zones, or of the network; default: 2ms", take_rtt,
     offsetof(struct new_flags, rtt_ns)},
    {"metrics", "FILE",
     "take round trips, disk times and leader changes from etcd's /metrics, saved as FILE",
     take_text, offsetof(struct new_flags, metrics)},
    {"name", "NAME", "of the scenario; default: my-cluster", take_text,
     offsetof(struct new_flags, name)},
    {0},
};

/* ---- times that suit the preset ---- */

struct timing {
    uint64_t heartbeat_ns;
    uint64_t phase_ns;   /* how late in it the crash comes decides how long the election takes: the
                            time between heartbeats, or a timeout that heartbeats do not restart */
    uint64_t slowest_ns; /* the greatest timeout of followers and candidates */
    uint64_t first_ns;   /* the greatest first timeout of a node that starts again */
};

static struct timing timing_of(const struct node_options *options)
{
    /* etcd skips all but two ticks of its shortest timeout, and takes up to one more to connect. */
    enum { TICKS_LEFT = 3 };
    const struct raft_options *raft = &options->raft;
    uint64_t unit = timer_unit_ns(raft);
    uint64_t slowest = max_u64(raft->candidate_max, raft->election_max);
    bool restarts = raft->election_timer == RAFT_TIMER_RESTART;
    bool skips = options->host.skip_first_ticks && raft->election_min > TICKS_LEFT;
    return (struct timing){.heartbeat_ns = raft->heartbeat * unit,
                           .phase_ns = (restarts ? raft->heartbeat : raft->election_max) * unit,
                           .slowest_ns = slowest * unit,
                           .first_ns =
                               (slowest - (skips ? raft->election_min - TICKS_LEFT : 0)) * unit};
}

static uint64_t whole_seconds(uint64_t ns)
{
    return (ns + NS_PER_S - 1) / NS_PER_S * NS_PER_S;
}

/* ---- the file ---- */

/* Adds every step-th name from the first on: "n1", "n4". */
static void add_names(struct text *text, char letter, uint64_t first, uint64_t step, uint64_t count)
{
    for (uint64_t id = first; id <= count; id += step)
        text_add(text, "%s\"%c%" PRIu64 "\"", text->data[text->count - 1] == '[' ? "" : ", ",
                 letter, id);
}

/* The brokers, then the voters. */
static void add_nodes(struct text *text, const struct new_flags *given, uint64_t first,
                      uint64_t step)
{
    text_add(text, "[");
    add_names(text, 'b', first, step, given->brokers);
    add_names(text, given->brokers ? 'c' : 'n', first, step, given->nodes);
    text_add(text, "]");
}

static void add_members(struct text *text, const struct new_flags *given)
{
    if (!given->brokers) {
        text_add(text, "    \"nodes\": %" PRIu64 ",\n", given->nodes);
        return;
    }
    text_add(text, "    \"nodes\": ");
    add_nodes(text, given, 1, 1);
    text_add(text, ",\n    \"controllers\": [");
    add_names(text, 'c', 1, 1, given->nodes);
    text_add(text, "],\n");
}

static void add_zones(struct text *text, const struct new_flags *given)
{
    if (!given->zones)
        return;
    text_add(text, "    \"zones\": {");
    for (uint64_t zone = 0; zone < given->zones; zone++) {
        text_add(text, "%s\"%c\": ", zone ? ", " : "", (char)('a' + zone));
        add_nodes(text, given, zone + 1, given->zones);
    }
    text_add(text, "},\n");
}

/* Latency has a tail, as on any real network: one message in a hundred takes about 1.6 times the
 * median. Without it and without loss every timeout above a round trip would do. */
static void add_latency(struct text *text, uint64_t rtt_ns)
{
    text_add(text, "\"latency\": {\"lognormal\": [\"%s\", 0.2]}", duration_write(rtt_ns / 2).text);
}

/* As many buckets a line as there is room for. */
static void add_histogram(struct text *text, const char *buckets)
{
    enum { LINE_MAX_SIZE = 90 };
    size_t column = 0;
    text_add(text, "{\"histogram\":\n    ");
    for (const char *at = buckets; *at;) {
        size_t size = strcspn(at, ",") + 1;
        size = size > strlen(at) ? strlen(at) : size;
        if (column + size > LINE_MAX_SIZE) {
            text_add(text, "\n    ");
            column = 0;
            at += *at == ' ';
            size = size > strlen(at) ? strlen(at) : size;
        }
        text_bytes(text, at, size);
        column += size;
        at += size;
    }
    text_add(text, "}");
}

/* Within a zone messages take a tenth of what they take between zones. */
static void add_network(struct text *text, const struct new_flags *given)
{
    bool first = true;
    bool real = strcmp(given->preset->name, "paper") != 0;
    text_add(text, "  \"network\": {%s, ", real ? "\"transport\": \"tcp\"" : "\"order\": \"fifo\"");
    if (given->metrics) {
        text_add(text, "\"rtt\": ");
        add_histogram(text, text_of(&given->rtt));
    } else {
        add_latency(text, given->rtt_ns);
    }
    if (!given->changes.count) /* an invented loss must not explain measured elections */
        text_add(text, ", \"loss\": 0.001");
    for (uint64_t zone = 0; zone < given->zones && !given->metrics; zone++) {
        char name = (char)('a' + zone);
        if (zone + 1 + given->zones > given->nodes && zone >= given->brokers)
            continue; /* one node has no links within its zone */
        text_add(text, "%s{\"from\": \"zone:%c\", \"to\": \"zone:%c\", ",
                 first ? ",\n              \"links\": [" : ",\n                        ", name,
                 name);
        add_latency(text, given->rtt_ns / 20 * 2);
        text_add(text, "}");
        first = false;
    }
    text_add(text, "%s},\n", first ? "" : "]");
}

static void add_disk(struct text *text, const struct new_flags *given)
{
    text_add(text, "  \"disk\": {\"fsync\": ");
    if (given->metrics)
        add_histogram(text, text_of(&given->fsync));
    else
        text_add(text, "{\"uniform\": [\"1ms\", \"4ms\"]}");
    text_add(text, "},\n");
}

/* With a timeout the client waits for its answers, as a real one does, and as that of `live`. */
static void add_client(struct text *text, const struct node_options *options, uint64_t every_ns)
{
    text_add(text, "  \"clients\": [{\"propose\": {\"every\": \"%s\"}, \"timeout\": \"%s\"}],\n",
             duration_write(every_ns).text,
             duration_write(client_timeout_ns(&options->host, &options->raft)).text);
}

/* The run is as short as its question allows. The leader crashes soon after it first works, and
 * returns once its successor works: the third "serving" record, as the second tells of the loss.
 * The run goes on for the old leader's first timeout, after which it could disturb the new one.
 * Only a run that does not recover lasts for its duration, which is long enough to judge liveness.
 */
static void add_plan(struct text *text, const struct timing *timing)
{
    uint64_t crash_ns = 3 * timing->heartbeat_ns;
    text_add(
        text,
        "  \"timeline\": [\n"
        "    {\"when\": {\"record\": \"serving\"}, \"after\": {\"uniform\": [\"%s\", \"%s\"]},\n"
        "     \"do\": \"crash\", \"node\": \"leader\", \"for\": \"%s\"},\n"
        "    {\"id\": \"return after the failover\", \"do\": \"heal\",\n"
        "     \"when\": {\"record\": \"serving\", \"count\": 3}, \"after\": \"%s\"}\n"
        "  ],\n"
        "  \"until\": {\"recovered\": \"%s\"},\n",
        duration_write(crash_ns).text, duration_write(crash_ns + timing->phase_ns).text,
        duration_write(whole_seconds(3 * timing->slowest_ns)).text,
        duration_write(timing->heartbeat_ns).text, duration_write(timing->first_ns).text);
    text_add(text,
             "  \"expect\": {\n"
             "    \"safety\": \"holds\",\n"
             "    \"liveness\": \"holds\",\n"
             "    \"failover[crash].total_ms.max\": \"<= %s\"\n"
             "  },\n",
             duration_write(whole_seconds(5 * timing->slowest_ns)).text);
    text_add(text,
             "  \"sweep\": {\"seeds\": \"1..1000\",\n"
             "            \"expect\": {\"failover[crash].total_ms.p99\": \"<= %s\"}}\n"
             "}\n",
             duration_write(whole_seconds(3 * timing->slowest_ns)).text);
}

/* A run without faults, to compare its leader changes with the measured ones. */
struct long_run {
    uint64_t every_ns, end_ns, seeds;
};

/* Each sync can be a slow one, so the client writes as often as the real log was synced. The run
 * lasts for CHANGES changes at the measured rate, unless that takes more than EVENTS events, which
 * are about a second of work. The sweep makes up for a run that is too short. */
static struct long_run long_run_of(const struct new_flags *given, const struct timing *timing)
{
    enum { CHANGES = 30, EVENTS = 3000000, SEEDS_MIN = 10, SEEDS_MAX = 100 };
    enum { HEARTBEAT_EVENTS = 2, WRITE_EVENTS = 5 }; /* for each node */
    const uint64_t minute_ns = 60 * NS_PER_S;
    const struct leader_changes *changes = &given->changes;
    uint64_t every_ns = EVERY_NS, wanted_ns = 60 * minute_ns;
    if (changes->over_ns && changes->syncs)
        every_ns = round_near(max_u64(changes->over_ns / changes->syncs, NS_PER_MS), 2);
    if (changes->over_ns)
        wanted_ns = min_u64(changes->over_ns / changes->count, NS_MAX / CHANGES) * CHANGES;
    every_ns = min_u64(every_ns, minute_ns);
    double events_a_ns =
        HEARTBEAT_EVENTS / (double)timing->heartbeat_ns + WRITE_EVENTS / (double)every_ns;
    uint64_t most_ns = (uint64_t)(EVENTS / (events_a_ns * (double)given->nodes));
    uint64_t end_ns = min_u64(max_u64(wanted_ns, 10 * minute_ns), most_ns);
    end_ns = whole_seconds(max_u64(end_ns, 15 * timing->slowest_ns));
    if (end_ns > minute_ns)
        end_ns = round_down(end_ns / minute_ns, 2) * minute_ns;
    return (struct long_run){every_ns, end_ns,
                             min_u64(max_u64(wanted_ns / end_ns, SEEDS_MIN), SEEDS_MAX)};
}

static void add_long_plan(struct text *text, const struct leader_changes *changes,
                          const struct long_run *run)
{
    text_add(text, "  \"measured\": {\"leader_changes\": %" PRIu64, changes->count);
    if (changes->over_ns)
        text_add(text, ", \"over\": \"%s\"", duration_write(changes->over_ns).text);
    text_add(text,
             "},\n"
             "  \"expect\": {\"safety\": \"holds\"},\n"
             "  \"sweep\": {\"seeds\": \"1..%" PRIu64 "\"}\n"
             "}\n",
             run->seeds);
}

/* The producer begins when the cluster is up. The broker crashes at any instant between two of its
 * heartbeats, stays away for longer than its session, and has time to join the ISR again. */
struct kafka_timing {
    uint64_t up_ns, crash_ns, failover_ns, down_ns, end_ns;
};

static struct kafka_timing kafka_timing_of(const struct timing *timing, uint64_t rtt_ns)
{
    const struct elector_options *kafka = &elector_kraft.options;
    struct kafka_timing at = {.up_ns = whole_seconds(5 * timing->slowest_ns)};
    at.crash_ns = at.up_ns + kafka->heartbeat_ns;
    at.failover_ns = whole_seconds(kafka->timeout_ns + kafka->heartbeat_ns + 5 * rtt_ns);
    at.down_ns = at.failover_ns + NS_PER_S;
    at.end_ns = at.crash_ns + at.down_ns + whole_seconds(4 * kafka->heartbeat_ns + 10 * rtt_ns);
    return at;
}

static void add_kafka_plan(struct text *text, const struct new_flags *given,
                           const struct kafka_timing *at)
{
    const struct elector_options *kafka = &elector_kraft.options;
    uint64_t replicas = min_u64(given->brokers, 3);
    text_add(text,
             "  \"topics\": [{\"name\": \"orders\", \"partitions\": %" PRIu64 ", "
             "\"replication_factor\": %" PRIu64 ", \"min_insync_replicas\": %" PRIu64 "}],\n"
             "  \"elector\": {\"rules\": \"kraft\"},\n"
             "  \"clients\": [{\"produce\": {\"topic\": \"orders\", \"every\": \"50ms\", "
             "\"acks\": \"all\", \"from\": \"%s\"}}],\n",
             given->brokers, replicas, replicas - 1, duration_write(at->up_ns).text);
    text_add(text,
             "  \"timeline\": [\n"
             "    {\"at\": {\"uniform\": [\"%s\", \"%s\"]}, \"do\": \"crash\", \"node\": "
             "\"partition-leader:orders/0\", \"for\": \"%s\"}\n"
             "  ],\n",
             duration_write(at->crash_ns).text,
             duration_write(at->crash_ns + kafka->heartbeat_ns).text,
             duration_write(at->down_ns).text);
    text_add(text,
             "  \"expect\": {\n"
             "    \"safety\": \"holds\",\n"
             "    \"liveness\": \"holds\",\n"
             "    \"partition[crash].total_ms.max\": \"<= %s\",\n"
             "    \"produce.stall_ms\": \"<= %s\",\n"
             "    \"produce.lost\": \"== 0\"\n"
             "  },\n",
             duration_write(at->failover_ns + NS_PER_S).text,
             duration_write(at->failover_ns + 3 * NS_PER_S).text);
    text_add(text,
             "  \"sweep\": {\"seeds\": \"1..200\",\n"
             "            \"expect\": {\"partition[crash].total_ms.p99\": \"<= %s\"}}\n"
             "}\n",
             duration_write(at->failover_ns).text);
}

static void add_raft(struct text *text, const struct new_flags *given)
{
    const struct option_text *options = given->setup.texts;
    text_add(text, "    \"raft\": {\"preset\": \"%s\"", given->preset->name);
    struct text snapshot = {0};
    for (uint32_t i = 0, told = 0; i < given->setup.count; i++) {
        const char *dot = strchr(options[i].key, '.');
        if (dot)
            text_add(&snapshot, "%s\"%s\": %s", snapshot.count ? ", " : "", dot + 1,
                     options[i].value.text);
        else
            text_add(text, "%s\"%s\": %s", told++ % 3 ? ", " : ",\n             ", options[i].key,
                     options[i].value.text);
    }
    if (snapshot.count)
        text_add(text, ",\n             \"snapshot\": {%s}", text_of(&snapshot));
    text_close(&snapshot);
    text_add(text, "}\n  },\n");
}

static void add_scenario(struct text *text, const struct new_flags *given)
{
    struct timing timing = timing_of(&given->setup.options);
    text_add(text, "{\n  \"name\": \"%s\",\n", given->name);
    struct kafka_timing kafka = kafka_timing_of(&timing, given->rtt_ns);
    uint64_t end_ns = given->brokers ? kafka.end_ns : whole_seconds(15 * timing.slowest_ns);
    struct long_run run = {.every_ns = EVERY_NS};
    if (given->changes.count) {
        run = long_run_of(given, &timing);
        end_ns = run.end_ns;
        text_add(text, "  \"description\": \"no faults: do the measured disks and network cause "
                       "the leader changes?\",\n");
    } else {
        text_add(text, "  \"description\": \"%s crashes at a random instant\",\n",
                 given->brokers ? "a broker that leads a partition" : "the leader");
    }
    text_add(text, "  \"seed\": 1,\n  \"duration\": \"%s\",\n", duration_write(end_ns).text);
    text_add(text, "  \"strict\": true,\n");
    text_add(text, "  \"cluster\": {\n");
    add_members(text, given);
    add_zones(text, given);
    add_raft(text, given);
    add_network(text, given);
    add_disk(text, given);
    if (!given->brokers)
        add_client(text, &given->setup.options, run.every_ns);
    if (given->brokers)
        add_kafka_plan(text, given, &kafka);
    else if (given->changes.count)
        add_long_plan(text, &given->changes, &run);
    else
        add_plan(text, &timing);
}

/* ---- the system's own flags: --election-timeout 5000, --raft-multiplier=1 ---- */

/* The value of --preset, before all flags are read; NULL: not given. */
static const char *preset_word(int argc, char **argv)
{
    const char *word = NULL;
    for (int i = 1; i < argc; i++)
        if (strncmp(argv[i], "--preset=", strlen("--preset=")) == 0)
            word = strchr(argv[i], '=') + 1;
        else if (strcmp(argv[i], "--preset") == 0 && i + 1 < argc)
            word = argv[i + 1];
    return word;
}

static size_t find_setting(const char *preset, const char *word)
{
    const char *name = word + strspn(word, "-");
    size_t position = 0;
    while (position < system_setting_count() &&
           (*word != '-' || !system_setting_is(preset, position, name, strcspn(name, "="))))
        position++;
    return position;
}

/* Takes them out of argv, since which there are depends on the preset. False: `error` says which
 * value is none. */
static bool take_own(struct new_flags *given, const char *preset, int *argc, char **argv,
                     struct error *error)
{
    int left = 1;
    for (int i = 1; i < *argc; i++) {
        size_t position = find_setting(preset, argv[i]);
        if (position == system_setting_count()) {
            argv[left++] = argv[i];
            continue;
        }
        const char *equals = strchr(argv[i], '='), *name = argv[i];
        bool bare = system_setting_is_switch(position) && (i + 1 == *argc || *argv[i + 1] == '-');
        const char *value = equals ? equals + 1 : bare ? "true" : i + 1 < *argc ? argv[++i] : "";
        if (!system_value_parse(position, value, &given->values[position]))
            return refuse(error, "%.60s: expected the value of %s, got '%.60s'", name,
                          system_setting_at(preset, position), value);
        given->has_values = true;
    }
    *argc = left;
    argv[left] = NULL;
    return true;
}

/* Fills in the sizes that were not given. */
static bool take_sizes(struct new_flags *given, struct error *error)
{
    bool kafka = preset_is_of("kraft", given->preset->name);
    if (given->brokers && !kafka)
        return refuse(error, "--brokers: only Kafka has brokers; add --preset kraft");
    if (given->brokers == 1 || given->brokers > BROKERS_MAX)
        return refuse(error, "--brokers: expected 2 to %d, got %" PRIu64, BROKERS_MAX,
                      given->brokers);
    if (!given->nodes)
        given->nodes = kafka ? 3 : 5;
    if (kafka && !given->brokers)
        given->brokers = 3;
    return true;
}

/* What cannot be a scenario of this shape. */
static bool check(const struct new_flags *given, struct error *error)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
                                "_-.";
    if (given->nodes > NODES_MAX)
        return refuse(error, "--nodes: expected at most %d, got %" PRIu64, NODES_MAX, given->nodes);
    if (given->zones > ZONES_MAX || given->zones > given->nodes)
        return refuse(error, "--zones: expected at most %d and no more than nodes", ZONES_MAX);
    if (strspn(given->name, plain) != strlen(given->name))
        return refuse(error, "--name: expected letters, digits, '.', '_' and '-'");
    return true;
}

/* What was measured, or the default. */
static bool take_times(struct new_flags *given, struct error *error)
{
    static const struct histogram_name rtt = {HISTOGRAM_RTT, false};
    static const struct histogram_name fsync = {HISTOGRAM_FSYNC, false};
    if (given->metrics && given->rtt_ns)
        return refuse(error, "expected --rtt or --metrics, got both");
    if (!given->rtt_ns)
        given->rtt_ns = 2 * NS_PER_MS;
    return !given->metrics ||
           (histogram_read(given->metrics, &rtt, &given->rtt, error) &&
            histogram_read(given->metrics, &fsync, &given->fsync, error) &&
            (given->brokers || leader_changes_read(given->metrics, &given->changes, error)));
}

/* False: the system takes the values, but they cannot be simulated. */
static bool print_new(const struct new_flags *given, struct error *error)
{
    struct text text = {0};
    struct scenario scenario;
    add_scenario(&text, given);
    struct error why;
    bool valid = scenario_parse(&scenario, "new", text.data, text.count, &why);
    must(valid || given->has_values);
    scenario_close(&scenario);
    if (valid)
        fputs(text_of(&text), stdout);
    text_close(&text);
    const char *expected = valid ? NULL : strstr(why.text, "expected"); /* after the position */
    return valid ||
           refuse(error, "cannot simulate these settings: %s", expected ? expected : why.text);
}

static int make_new(int argc, char **argv)
{
    static const struct usage usage = {
        .command = "new",
        .operands = "",
        .help = "Prints a starter scenario: the leader crashes, or of Kafka a broker, and what is "
                "expected of the failover. If --metrics counts leader changes, it is a long run "
                "without a crash instead. "
                "The settings of the preset's system are flags too, under its own names.",
        .examples =
            "example: raftsim new --preset etcd-3.5 --nodes 5 --zones 3 --rtt 2ms > a.json\n"
            "         raftsim new --preset etcd --election-timeout 5000\n"
            "         raftsim new --preset kraft --brokers 6 --zones 3\n"
            "         raftsim new --preset consul --raft-multiplier 1\n"
            "         curl -si http://localhost:2379/metrics > metrics.txt\n"
            "         raftsim new --preset etcd-3.5 --nodes 3 --metrics metrics.txt\n",
        .flags = flags,
    };
    struct new_flags given = {.preset = preset_find("etcd"), .name = "my-cluster"};
    struct error error;
    int operands;
    const char *word = preset_word(argc, argv);
    const struct preset *preset = word ? preset_find(word) : given.preset;
    if (preset && !take_own(&given, preset->name, &argc, argv, &error)) {
        fprintf(stderr, "raftsim new: %s\n", error.text);
        return STATUS_USAGE;
    }
    enum flags_end end = flags_read(&usage, argc, argv, &given, &operands);
    if (end != FLAGS_GO)
        return flags_status(end);
    given.setup.options = preset_options(given.preset);
    bool ok = take_sizes(&given, &error) && check(&given, &error) && take_times(&given, &error) &&
              (!given.has_values ||
               system_set_up(given.preset->name, given.values, &given.setup, &error)) &&
              print_new(&given, &error);
    if (!ok)
        fprintf(stderr, "raftsim new: %s\n", error.text);
    else if (given.changes.count && !given.changes.over_ns)
        fprintf(stderr,
                "raftsim new: the metrics count %s of leader, but not in what time.\n"
                "Save the whole page with `curl -si`, or write the member's uptime as \"over\" in "
                "\"measured\".\n",
                short_counted(given.changes.count, "change").text);
    text_close(&given.rtt);
    text_close(&given.fsync);
    return ok ? STATUS_HELD : STATUS_USAGE;
}

const struct command command_new = {
    .name = "new",
    .help = "print a starter scenario",
    .run = make_new,
};
