#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/cli/command.h"
#include "sim/cli/shared_flags.h"
#include "sim/cli/starter.h"
#include "sim/scenario/bind.h"
#include "sim/scenario/deployed.h"
#include "sim/scenario/histogram.h"

enum { NODES_MAX = RAFT_VOTERS_MAX, BROKERS_MAX = 100 };

struct new_flags {
    struct starter starter;
    const char *fault, *zones, *rtt;                 /* as given; NULL: not given */
    struct system_value values[SYSTEM_SETTINGS_MAX]; /* of the system's own flags */
    bool has_values;
    struct settings_flag settings; /* only --settings */
    struct json deployed;          /* a small scenario with that file's settings */
    struct deployed_file found;    /* what was read from the file */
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

#define AT(member) offsetof(struct new_flags, member)

static const struct flag flags[] = {
    {"preset", "NAME", "the system and its settings; default: etcd", take_preset,
     .offset = AT(starter.preset)},
    {"fault", "NAME", "the fault to inject, as listed below; default: crash", take_text,
     .offset = AT(fault)},
    {"nodes", "N", "number of voters; default: 5, or 3 controllers for Kafka", take_count,
     .offset = AT(starter.nodes)},
    {"brokers", "N", "number of Kafka brokers; default: 3", take_count,
     .offset = AT(starter.brokers)},
    {"zones", "N|NAMES",
     "spread the nodes over N zones, or over named ones such as us-east,eu-west,ap-south; default: "
     "none, or 3 with --fault zone",
     take_text, .offset = AT(zones)},
    {"rtt", "TIMES",
     "median round-trip time between nodes or zones; default: 2ms. To give one per pair of zones, "
     "list them in the order a-b, a-c, b-c, or name them, as in a:b=30ms,b:c=100ms,a:c=70ms",
     take_text, .offset = AT(rtt)},
    {"metrics", "FILE",
     "take round trips, disk times and leader changes from etcd's /metrics, saved as FILE",
     take_text, .offset = AT(starter.metrics)},
    FLAG_SETTINGS(AT(settings)),
    {"name", "NAME", "the scenario's name; default: preset and fault, such as etcd-3.7-crash",
     take_text, .offset = AT(starter.name)},
    {0},
};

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
        if (strcmp(argv[i], "--set") == 0) /* getopt would take it for --settings */
            return refuse(error,
                          "unknown flag --set: edit the scenario, or pass --set to `raftsim run`");
        if (position == system_setting_count()) {
            argv[left++] = argv[i];
            continue;
        }
        const char *equals = strchr(argv[i], '='), *name = argv[i];
        bool bare = system_setting_is_switch(position) && (i + 1 == *argc || *argv[i + 1] == '-');
        const char *value = equals ? equals + 1 : bare ? "true" : i + 1 < *argc ? argv[++i] : "";
        if (!system_value_parse(position, value, &given->values[position]))
            return refuse(error, "%.60s: expected a valid value for %s, got '%.60s'", name,
                          system_setting_at(preset, position), value);
        given->has_values = true;
    }
    *argc = left;
    argv[left] = NULL;
    return true;
}

static bool take_fault(struct new_flags *given, struct error *error)
{
    if (!given->fault)
        return true;
    for (enum starter_fault fault = 0; fault < STARTER_FAULTS; fault++)
        if (strcmp(given->fault, starter_fault_name(fault)) == 0) {
            given->starter.fault = fault;
            return true;
        }
    return refuse(
        error,
        "--fault: expected crash, partition, loss, slow-disk, zone or rolling-restart, got '%.60s'",
        given->fault);
}

/* Fills in the sizes that were not given. */
static bool take_sizes(struct starter *given, const char *zones, struct error *error)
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
    if (!zones && given->fault == STARTER_ZONE)
        zones = "3";
    return !zones || zones_read(&given->zones, zones, error);
}

/* What cannot be a scenario of this shape. */
static bool check(const struct starter *given, struct error *error)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
                                "_-.";
    if (given->nodes > NODES_MAX)
        return refuse(error, "--nodes: expected at most %d, got %" PRIu64, NODES_MAX, given->nodes);
    if (given->zones.count > given->nodes)
        return refuse(error,
                      "--zones: %" PRIu64 " zones need at least as many --nodes, got %" PRIu64,
                      given->zones.count, given->nodes);
    if (given->fault == STARTER_PARTITION && given->nodes + given->brokers == 1)
        return refuse(error, "--fault: a partition needs at least 2 --nodes");
    if (given->name && strspn(given->name, plain) != strlen(given->name))
        return refuse(error, "--name: expected letters, digits, '.', '_' and '-'");
    return true;
}

/* Reads the file of --settings. The system's own flags override it. */
static bool take_deployed(struct new_flags *given, struct error *error)
{
    struct starter *starter = &given->starter;
    if (!given->settings.settings.count)
        return true;
    cJSON *root = cJSON_Parse(starter->brokers ? "{\"topics\": [{\"name\": \"orders\"}]}" : "{}");
    cJSON *raft = cJSON_AddObjectToObject(cJSON_AddObjectToObject(root, "cluster"), "raft");
    cJSON_AddStringToObject(raft, "preset", starter->preset->name);
    cJSON_AddStringToObject(raft, "settings", given->settings.items[0] + strlen(SETTING_DEPLOYED));
    given->deployed = (struct json){.file = "new", .root = root};
    json_adopt(&given->deployed, root, &(struct json_mark){0});
    given->has_values = true;
    if (!deployed_read_values(&given->deployed, given->values, &given->found, error))
        return false;
    starter->topic = cJSON_GetArrayItem(json_member(root, "topics"), 0);
    starter->elector = json_member(root, "elector");
    return true;
}

/* What was measured, or the default. */
static bool take_times(struct new_flags *given, struct error *error)
{
    static const struct histogram_name rtt = {HISTOGRAM_RTT, false};
    static const struct histogram_name fsync = {HISTOGRAM_FSYNC, false};
    struct starter *starter = &given->starter;
    if (starter->metrics && given->rtt)
        return refuse(error, "expected --rtt or --metrics, got both");
    if (given->rtt && !zones_read_rtts(&starter->zones, given->rtt, error))
        return false;
    if (!starter->zones.longest_ns)
        starter->zones.shortest_ns = starter->zones.longest_ns = 2 * NS_PER_MS;
    return !starter->metrics || (histogram_read(starter->metrics, &rtt, &starter->rtt, error) &&
                                 histogram_read(starter->metrics, &fsync, &starter->fsync, error) &&
                                 (starter->brokers || given->fault ||
                                  leader_changes_read(starter->metrics, &starter->changes, error)));
}

/* What the user should know before the first run. */
static void print_notes(const struct starter *given)
{
    uint64_t lost = starter_zone_voters(given);
    if (given->fault == STARTER_ZONE && 2 * lost >= given->nodes)
        fprintf(stderr,
                "raftsim new: zone %s holds %" PRIu64 " of %s, so no quorum is left without it.\n"
                "The run will fail: each zone must hold fewer than half of the voters.\n",
                given->zones.names[0], lost, short_counted(given->nodes, "voter").text);
    bool stops_voter = given->fault == STARTER_ROLLING_RESTART ||
                       (given->fault == STARTER_CRASH && !given->brokers && !given->changes.count);
    if (stops_voter && given->nodes < 3)
        fprintf(stderr,
                "raftsim new: with fewer than 3 voters, no quorum is left while one is down.\n"
                "Such a cluster cannot fail over: it waits until that voter is back.\n");
    const struct raft_options *options = &given->setup.options.raft;
    uint64_t timeout_ns = raft_longest_timeout(options) * timer_unit_ns(options);
    if (given->zones.longest_ns >= 60 * NS_PER_S)
        fprintf(stderr,
                "raftsim new: --rtt is %s; for milliseconds, write a time as in 30ms.\n"
                "On such a slow network, connections time out and each run takes seconds.\n",
                short_duration(given->zones.longest_ns).text);
    else if (given->zones.longest_ns >= timeout_ns / 2)
        fprintf(stderr,
                "raftsim new: --rtt is %s, but the election timeout is at most %s.\n"
                "This cluster may never elect a leader; `raftsim tune` recommends a timeout.\n",
                short_duration(given->zones.longest_ns).text, short_duration(timeout_ns).text);
    uint64_t limit_ns = starter_failover_limit_ns(given);
    if (limit_ns > 60 * NS_PER_S)
        fprintf(stderr,
                "raftsim new: with these timeouts, the objectives allow a failover of %s.\n"
                "Edit \"objectives\" to say how long your clients can wait.\n",
                short_span(limit_ns).text);
    if (given->changes.count && !given->changes.over_ns)
        fprintf(
            stderr,
            "raftsim new: the metrics show %s leader change%s, but not over what period.\n"
            "Save the whole page with `curl -si`, or set measured.over to the member's uptime.\n",
            short_count(given->changes.count).text, given->changes.count == 1 ? "" : "s");
}

/* False: a scenario cannot have these values or names. */
static bool print_new(const struct starter *given, struct error *error)
{
    struct text text = {0};
    struct scenario scenario;
    starter_write(&text, given);
    struct error why;
    bool valid = scenario_parse(&scenario, "new", text.data, text.count, &why);
    scenario_close(&scenario);
    if (valid)
        fputs(text_of(&text), stdout);
    text_close(&text);
    if (valid)
        return true;
    /* Skip "file:line:column: $.path: ", because the user never saw that file. */
    const char *path = strstr(why.text, "$"), *reason = path ? strstr(path, ": ") : NULL;
    return refuse(error, "cannot simulate these settings: %s", reason ? reason + 2 : why.text);
}

static const struct usage usage = {
    .command = "new",
    .operands = "",
    .help =
        "Prints a starter scenario: a cluster, one fault, and objectives to edit. If you omit "
        "--fault and the --metrics file shows leader changes, you get a long run without faults. "
        "You "
        "can also pass the system's own settings as flags, such as etcd's --election-timeout. "
        "\"$schema\" points editors to the schema on this machine; raftsim ignores it.",
    .examples = "faults:  crash            the leader crashes (for Kafka, a broker)\n"
                "         partition        the leader (for Kafka, a broker) is cut off\n"
                "         loss             all links lose 5 % of their packets\n"
                "         slow-disk        the leader's syncs take 200 ms (hashicorp/raft: 40)\n"
                "         zone             the leader's zone loses power (Kafka: the first zone)\n"
                "         rolling-restart  each node in turn gets SIGTERM and starts again\n"
                "\n"
                "example: raftsim new --preset etcd-3.5 --nodes 5 --fault partition > a.json\n"
                "         raftsim new --preset kubeadm --zones us,eu,ap --rtt 70ms,190ms,120ms\n"
                "         raftsim new --preset etcd --election-timeout 5000\n"
                "         raftsim new --preset kraft --brokers 6 --fault zone\n"
                "         raftsim new --preset consul --raft-multiplier 1\n"
                "         curl -si http://localhost:2379/metrics > metrics.txt\n"
                "         raftsim new --preset etcd-3.5 --nodes 3 --metrics metrics.txt\n",
    .flags = flags,
};

static int make_new(int argc, char **argv)
{
    struct new_flags given = {.starter.preset = preset_find("etcd")};
    struct starter *starter = &given.starter;
    struct error error;
    int operands;
    const char *word = preset_word(argc, argv);
    const struct preset *preset = word ? preset_find(word) : starter->preset;
    if (preset && !take_own(&given, preset->name, &argc, argv, &error)) {
        fprintf(stderr, "raftsim new: %s\n", error.text);
        return STATUS_USAGE;
    }
    enum flags_end end = flags_read(&usage, argc, argv, &given, &operands);
    if (end != FLAGS_GO)
        return flags_status(end);
    starter->setup.options = preset_options(starter->preset);
    bool ok = take_fault(&given, &error) && take_sizes(starter, given.zones, &error) &&
              check(starter, &error) && take_times(&given, &error) &&
              take_deployed(&given, &error) &&
              (!given.has_values ||
               system_set_up(starter->preset->name, given.values, &starter->setup, &error)) &&
              print_new(starter, &error);
    if (ok && given.found.summary.count)
        fprintf(stderr,
                "raftsim new: settings from %s\n"
                "The values were copied: the scenario does not read that file again.\n"
                "To test later changes to it, pass the same --settings to `raftsim test`.\n",
                text_of(&given.found.summary));
    if (ok)
        print_notes(starter);
    else
        fprintf(stderr, "raftsim new: %s\n", error.text);
    json_close(&given.deployed);
    text_close(&given.found.summary);
    text_close(&starter->rtt);
    text_close(&starter->fsync);
    return ok ? STATUS_HELD : STATUS_USAGE;
}

const struct command command_new = {
    .name = "new",
    .help = "print a starter scenario",
    .usage = &usage,
    .run = make_new,
};
