#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/input.h"
#include "sim/cli/cluster_flags.h"
#include "sim/cli/command.h"
#include "sim/scenario/settings.h"
#include "sim/show/document.h"

struct new_flags {
    struct cluster_flags cluster;
    const char *fault, *name, *also_for; /* NULL: not given */
    bool follow, as_saved;
    struct settings_flag settings; /* --settings and --objective */
};

#define AT(member) offsetof(struct new_flags, member)

static const struct flag flags[] = {
    FLAG_PRESET(AT(cluster), "the system and its settings; default: etcd"),
    {"fault", "NAME", "the fault to inject (--help lists them); default: a brief crash", take_text,
     .offset = AT(fault)},
    FLAGS_CLUSTER(AT(cluster)),
    FLAG_CLUSTER_METRICS(AT(cluster)),
    FLAG_SEVERAL_SETTINGS(AT(settings)),
    FLAG_ROW("set", "PATH=VALUE",
             "change FILE, or give the servers' version, as in cluster.raft.version=3.6.4",
             take_setting, AT(settings), REPEAT_BY_KEY),
    {"follow", NULL,
     "make the scenario read the --settings file on every run, instead of copying its values",
     take_switch, .offset = AT(follow)},
    {"as-saved", NULL, "with FILE, take the cluster that its baseline was saved with", take_switch,
     .offset = AT(as_saved)},
    {"also-for", "FILE",
     "the other file of `compare --preset`; the --settings file may then be without settings",
     take_text, .offset = AT(also_for)},
    FLAG_OBJECTIVE(AT(settings)),
    {"name", "NAME", "the scenario's name; default: preset and fault, such as etcd-3.7-crash",
     take_text, .offset = AT(name)},
    {0},
};

static void print_note(const char *words)
{
    if (words && *words)
        fprintf(stderr, "raftsim new: %s\n", words);
}

/* Prints what the user should know before the first run. */
static void print_notes(const struct cluster_spec *given, const struct cluster_fault *row)
{
    print_note(preset_alias_describe_newer(given->alias));
    print_note(IF(starts_with(row->name, "zone") && row->loses_quorum,
                  "zone %s holds %" PRIu64 " of %s, so no quorum is left without it.\n"
                  "The run will fail: each zone must hold fewer than half of the voters.",
                  given->zones.names[row->instance], count_voters_in_zone(given, row->instance),
                  str_counted(count_spec_voters(given), "voter")));
    bool stops_voter =
        strcmp(row->name, "rolling-restart") == 0 ||
        (strcmp(row->name, "crash") == 0 && !given->brokers && !given->changes.count);
    if (stops_voter && given->nodes < 3)
        print_note("with fewer than 3 voters, no quorum is left while one is down.\n"
                   "Such a cluster cannot fail over: it waits until that voter is back.");
    print_note(describe_majority_writes(given));
    const struct raft_options *options = &given->setup.options.raft;
    uint64_t timeout_ns = raft_longest_timeout(options) * timer_unit_ns(options);
    if (given->zones.longest_ns >= 60 * NS_PER_S)
        print_note(str("--rtt is %s; for milliseconds, write a time as in 30ms.\n"
                       "On such a slow network, connections time out and each run takes seconds.",
                       str_duration(given->zones.longest_ns)));
    else if (given->zones.longest_ns >= timeout_ns / 2)
        print_note(
            str("--rtt is %s, but the election timeout is at most %s.\n"
                "This cluster may never elect a leader; `raftsim tune` recommends a timeout.",
                str_duration(given->zones.longest_ns), str_duration(timeout_ns)));
    uint64_t limit_ns = suggested_failover_limit_ns(given, row);
    print_note(IF(limit_ns > 60 * NS_PER_S,
                  "with these timeouts, the objectives allow a failover of %s.\n"
                  "Edit \"objectives\" to say how long your clients can wait.",
                  str_span(limit_ns)));
    print_note(
        IF(given->changes.count && !given->changes.over_ns,
           "the metrics show %s, but not over what period.\n"
           "Save the whole page with `curl -si`, or set measured.over to the member's uptime.",
           str_counted(given->changes.count, "leader change")));
}

static bool follow_file(struct resolved_cluster *cluster, const struct cluster_flags *given,
                        struct error *error)
{
    struct cluster_spec *spec = &cluster->cluster_spec;
    if (*given->more_files)
        return refuse(error, "--follow takes one --settings; put the files into a folder");
    if (cluster->models.count)
        return refuse(error,
                      "--follow: the file's image selects the model; pass --set to each run");
    if (!spec->file || input_is_stream(spec->file))
        return refuse(error, "--follow needs --settings with a file that can be read again");
    if (spec->origins[SPEC_TIMERS].kind == SPEC_FROM_FLAG || given->group_size.value)
        return refuse(error, "--follow: put the system's own flags into the settings file");
    spec->follows = true;
    return true;
}

static void print_settings_note(const struct cluster_spec *cluster_spec,
                                const struct cluster_fault *row)
{
    print_note(str("settings from %s", cluster_spec->settings_read));
    struct doc doc = doc_terminal();
    print_table_of_facts(cluster_spec, &doc);
    doc_write(&doc, stderr);
    print_note(cluster_spec->contradiction);
    const char *unknown = describe_unknown_facts(cluster_spec, NULL);
    print_note(IF(*unknown, "assumed what the settings do not give: %s.", unknown));
    if (!cluster_spec->follows) {
        fputs("The values were copied: the scenario does not read that file again.\n"
              "To refer to the file instead, add --follow.\n",
              stderr);
        return;
    }
    bool states_nodes = cluster_spec->brokers || strcmp(row->name, "replace") == 0 ||
                        cluster_spec->origins[SPEC_VOTERS].kind != SPEC_FROM_FILE;
    fprintf(stderr,
            "The scenario reads that file on every run%s.\nThe fault's times%s stay as written.\n",
            *cluster_spec->file == '/'
                ? ".\nTo use it on another machine, give --settings a relative path"
                : ", so save it in the current folder",
            states_nodes ? " and the number of nodes" : "");
}

static bool print_scenario(const struct new_flags *given, struct cluster_spec *cluster_spec,
                           struct error *error)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
                                "_-.";
    if (given->name && strspn(given->name, plain) != strlen(given->name))
        return refuse(error, "--name: expected letters, digits, '.', '_' and '-'");
    cluster_spec->name = given->name;
    if (given->cluster.metrics && !cluster_spec->brokers && !given->fault &&
        !leader_changes_read(given->cluster.metrics, &cluster_spec->changes, error))
        return false;
    /* A standard fault uses the brokers' defaults, as in `test`. */
    const struct cluster_spec written = cluster_with_topic(
        cluster_spec, given->fault ? NULL : find_declared_topic(cluster_spec, EXAMPLE_TOPIC));
    struct cluster_fault row;
    struct text text = {0};
    bool ok = find_standard_fault(cluster_spec, given->fault, &row, error) &&
              write_fault_scenario(&text, &written, &row, SCENARIO_TO_EDIT, error);
    if (ok)
        fputs(text_of(&text), stdout);
    text_close(&text);
    if (ok && cluster_spec->file)
        print_settings_note(cluster_spec, &row);
    if (ok)
        print_notes(cluster_spec, &row);
    return ok;
}

static bool check_set_flags(const struct settings_flag *given, struct error *error)
{
    for (uint32_t i = 0; i < given->settings.count; i++) {
        const char *item = given->settings.items[i];
        bool is_of_other_flag =
            starts_with(item, SETTING_OBJECTIVE) || starts_with(item, SETTING_DEPLOYED);
        if (!is_of_other_flag && !setting_chooses_model(item))
            return refuse(error, "--set only chooses the servers' version here: edit the "
                                 "scenario, or pass --set to `raftsim run`");
    }
    return true;
}

/* The client's name is all that a flag may add, because a library needs it. */
static bool check_flags_with_file(const struct new_flags *given, struct error *error)
{
    struct cluster_flags others = given->cluster;
    others.client = NULL;
    if (given->cluster.preset || given->follow || given->also_for)
        return refuse(error, "expected a scenario or %s, got both",
                      given->cluster.preset ? "--preset"
                      : given->follow       ? "--follow"
                                            : "--also-for");
    for (size_t i = 0; i < system_setting_count(); i++)
        if (given->cluster.own[i])
            return refuse(error, "--%s needs --preset; to change a scenario, use --set",
                          system_setting_name("etcd", i));
    return check_cluster_flags_have_preset(&others, error);
}

static int make_from_scenario(const struct new_flags *given, const char *file)
{
    struct resolved_cluster cluster = {0};
    struct error error;
    bool ok =
        check_flags_with_file(given, &error) &&
        cluster_read_scenario(&cluster, file, given->as_saved, &given->settings.settings, &error) &&
        cluster_resolve_client(&cluster.cluster_spec, &given->cluster, &error) &&
        print_scenario(given, &cluster.cluster_spec, &error);
    resolved_cluster_close(&cluster);
    if (ok && !given->fault)
        fputs("raftsim new: took only the cluster from that scenario, not its faults or limits.\n"
              "To choose those, add --fault and --objective.\n",
              stderr);
    return ok ? STATUS_HELD : command_fail("new", STATUS_USAGE, error.text);
}

static int make_new(int argc, char **argv)
{
    struct new_flags given = {.cluster = {.preset = preset_find("etcd"), .to_edit = true}};
    struct error error;
    int operands;
    if (!cluster_flags_extract_system_flags(&given.cluster, &argc, argv, &error))
        return command_fail("new", STATUS_USAGE, error.text);
    const struct preset *usual = given.cluster.preset;
    given.cluster.preset = NULL;
    enum flags_end end = flags_read(&command_new, argc, argv, &given, &operands);
    if (end != FLAGS_GO)
        return flags_status(end);
    given.cluster.more_files = given.settings.more_files;
    if (operands < argc)
        return make_from_scenario(&given, argv[operands]);
    if (given.as_saved)
        return command_fail("new", STATUS_USAGE, "--as-saved needs a scenario");
    given.cluster.preset = given.cluster.preset ? given.cluster.preset : usual;
    if (!check_set_flags(&given.settings, &error))
        return command_fail("new", STATUS_USAGE, error.text);
    given.cluster.changes = &given.settings.settings;
    given.cluster.needs_zones = given.fault && starts_with(given.fault, "zone");
    given.cluster.has_two_files = given.also_for != NULL;
    struct resolved_cluster cluster;
    bool ok =
        cluster_resolve_from_flags(&cluster, &given.cluster, settings_flag_file(&given.settings),
                                   &given.settings.settings, &error) &&
        (!given.follow || follow_file(&cluster, &given.cluster, &error)) &&
        print_scenario(&given, &cluster.cluster_spec, &error);
    resolved_cluster_close(&cluster);
    return ok ? STATUS_HELD : command_fail("new", STATUS_USAGE, error.text);
}

const struct command command_new = {
    .name = "new",
    .summary = "print a starter scenario",
    .operands = "[FILE]",
    .help = "Prints a starter scenario: a cluster, one fault, and objectives to edit, which "
            "--objective replaces. With a scenario FILE, the cluster is that scenario's. "
            "Unless flags or --settings say otherwise, the cluster has 5 "
            "voters, or 3 controllers and 3 brokers. If you omit --fault and the --metrics file "
            "shows leader changes, you get a long run without faults. You "
            "can also pass the system's own settings as flags, such as etcd's --election-timeout. "
            "For completion in an editor, save the output of `raftsim schema` beside the scenario, "
            "and name that file in a \"$schema\" key.",
    .examples = {"raftsim new --preset etcd-3.5 --nodes 5 --fault partition > a.json",
                 "raftsim new --preset kubeadm --zones us,eu,ap --rtt 70ms,190ms,120ms",
                 "raftsim new --preset etcd --election-timeout 5000",
                 "raftsim new --preset kraft --brokers 6 --fault zone",
                 "raftsim new --preset consul --raft-multiplier 1",
                 "curl -si http://localhost:2379/metrics > metrics.txt",
                 "raftsim new --preset etcd-3.5 --nodes 3 --metrics metrics.txt"},
    .notes = "faults:  crash, power     the leader (or a broker) crashes, or loses power\n"
             "         pause, hung-disk it freezes, or its disk hangs\n"
             "         partition        it is cut off; one-way: in one direction only\n"
             "         rejoin           a follower is cut off and returns (without brokers)\n"
             "         loss             all links lose 5 % of their packets\n"
             "         slow-disk        the leader's syncs take 200 ms\n"
             "         zone, zone:NAME  a zone loses power; 3 zones are assumed\n"
             "         rolling-restart  each node gets SIGTERM and restarts, the leader last\n"
             "         replace          a new node replaces a dead one (without brokers)\n"
             "         full-restart     all nodes are killed at once, and restart\n"
             "         second-failure   a broker fails while another is down\n"
             "         follower-hung-disk\n"
             "         controller-crash, controller-partition, controller-hung-disk (brokers)\n"
             "         together, brokers-together, lost-disks, topic-crash:RF-ISR and\n"
             "         topic-second-failure:RF-ISR, if your files call for them\n"
             "         follower-power, two-nodes, maintenance, two-replicas, two-controllers,\n"
             "         site:NAME and cut:NAME:NAME, the further rows of `compare` for designs\n",
    .main_flags = {"preset", "fault", "nodes", "brokers", "zones", "rtt", "settings", "objective"},
    .flags = flags,
    .most = 1,
    .run = make_new,
};
