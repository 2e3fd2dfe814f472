#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/paths.h"
#include "sim/base/terminal.h"
#include "sim/cli/command.h"
#include "sim/cli/outputs.h"
#include "sim/cli/shared_flags.h"
#include "sim/diagnose/dates.h"
#include "sim/diagnose/diagnose.h"
#include "sim/show/terminal/page.h"

enum { ADVICE_SEEDS = 200 };

struct diagnose_flags {
    const char *scenario, *page, *settings;
    const char *folder; /* the only operand, if it is a folder */
    struct stamp since, until;
    uint64_t advice_seeds;
    bool json, gone;
    bool verbose;
    enum colour_mode colour;
};

/* Parses the argument of --since or --until into a struct stamp. */
static bool parse_time_flag(void *field, const char *argument, struct error *error)
{
    return stamp_parse_user_time(argument, field) ||
           refuse(error, "expected a time, such as '2026-03-04 02:10' or 02:10, got '%.60s'",
                  argument);
}

static bool take_one_settings_file(void *field, const char *argument, struct error *error)
{
    if (*(const char **)field)
        return refuse(error, "expected one file or folder, because a scenario can follow only one");
    return *argument ? take_text(field, argument, error) : refuse(error, "expected a path, got ''");
}

#define AT(member) offsetof(struct diagnose_flags, member)

static const struct flag flags[] = {
    {"since", "TIME", "ignore events before this time, such as '2026-03-04 02:10' or 02:10",
     parse_time_flag, .offset = AT(since)},
    {"until", "TIME", "ignore events after this time", parse_time_flag, .offset = AT(until)},
    {"gone", NULL, "give recovery advice assuming that unreachable members are permanently lost",
     take_switch, .offset = AT(gone)},
    {"out", "FILE", "also write an HTML timeline of the incident", take_output, .offset = AT(page)},
    {"page", "FILE", "same as --out", take_output, .offset = AT(page)},
    {"scenario", "FILE",
     "also write a scenario that replays the incident, and fails `raftsim test` until you apply "
     "the "
     "advised settings",
     take_scenario_output, .offset = AT(scenario)},
    {"settings", "FILE",
     "check your configuration file or folder against the logs, and let the scenario follow it",
     take_one_settings_file, .offset = AT(settings)},
    {"runs", "N", "test each recommendation by simulating N seeds (default: 200)", take_count,
     .offset = AT(advice_seeds)},
    {"advice-seeds", "N", "same as --runs", take_count, .offset = AT(advice_seeds)},
    FLAG_JSON(AT(json)),
    FLAG_VERBOSE(AT(verbose)),
    FLAG_COLOR(AT(colour)),
    {0},
};

static const struct exit_row exits[] = {
    {0, "the logs end with a leader, and every outage is explained"},
    {2, "the input is invalid, or no log could be read"},
    {6, "the logs show no leader at the end, or raftsim cannot explain everything in them"},
    {0},
};

/* Prints how the settings file compares with the logs, and a summary of the scenario that was
 * written, with the commands that use it. */
static void print_settings_and_scenario(const char *program, const struct diagnosis *diagnosis)
{
    struct doc doc = doc_terminal();
    const struct replay_file *replay = diagnosis->replay;
    if (diagnosis->settings)
        DOC_SAY(&doc, describe_settings_file(diagnosis->settings), .label = "settings",
                .indent = 11, .gap = true);
    if (replay) {
        const char *path = str_shell(replay->path);
        DOC_SAY(&doc, replay->match, .label = "scenario", .indent = 11, .gap = true);
        DOC_SAY(&doc, describe_incident_objective(&replay->objective), .label = "objective",
                .indent = 11);
        if (replay->objective.result == INCIDENT_SEPARATED ||
            replay->objective.result == INCIDENT_NO_LEADER)
            DOC_COMMAND(&doc, str("%s test %s", program, path), .label = "test", .indent = 11);
        DOC_COMMAND(&doc, str("%s explain %s", program, path), .label = "explain", .indent = 11);
    }
    doc_write(&doc, stdout);
}

/* Returns the path relative to `folder`, or the whole path if `folder` is NULL or does not contain
 * it. */
static const char *path_within(const char *path, const char *folder)
{
    if (!folder || !starts_with(path, folder))
        return path;
    path += strlen(folder);
    return path + strspn(path, "/");
}

/* Lists the log files that were skipped, relative to `folder`, and counts the lines that could not
 * be attributed to a member. */
static void print_skipped(const struct logs *logs, const char *folder, FILE *out)
{
    enum { NAMED_MAX = 10 };
    struct doc doc = doc_terminal();
    struct strs names = {0}; /* of consecutive files with the same reason */
    const char *label = "skipped";
    size_t count = min_u64(logs->skipped_count, NAMED_MAX);
    for (size_t i = 0; i < count; i++) {
        const struct skipped *file = &logs->skipped[i];
        strs_add(&names, str_escaped(path_within(file->path, folder)));
        if (i + 1 < count && strcmp(file->why, file[1].why) == 0)
            continue;
        DOC_SAY(&doc, str("%s: %s", strs_join(names, ", "), file->why), .label = label,
                .indent = 11);
        names = (struct strs){0};
        label = "";
    }
    if (logs->skipped_count > NAMED_MAX)
        DOC_SAY(&doc, str("and %s more", str_count(logs->skipped_count - NAMED_MAX)), .indent = 11);
    if (logs->unowned_count)
        DOC_SAY(&doc,
                str("%s could not be attributed to a member. Use one file per member, or "
                    "prefix each line with the member's name.",
                    str_counted(logs->unowned_count, "line")),
                .label = "left out", .indent = 11, .gap = true);
    doc_write(&doc, out);
}

static bool write_html_timeline(const struct incident *incident, const char *path, char **argv,
                                struct error *error)
{
    struct strs command = STRS(str_shell(argv[0]), "diagnose");
    for (char **word = argv + 1; *word; word++)
        strs_add(&command, str_shell(*word));
    return write_diagnosis_html(incident, strs_join(command, " "), path, error);
}

/* Returns true if neither --since nor --until was given, or if a logged event falls between
 * them. */
static bool has_events_in_window(const struct incident *incident)
{
    const struct logs *logs = incident->logs;
    for (size_t i = 0; i < logs->count; i++)
        if (logs->facts[i].point_ns >= incident->from_ns &&
            logs->facts[i].point_ns <= incident->to_ns)
            return true;
    return !logs->since.grain_ns && !logs->until.grain_ns;
}

/* Sets `error` to say that no election event falls between --since and --until. Returns false. */
static bool refuse_empty_window(const struct logs *logs, struct error *error)
{
    return refuse(error, "no election events were logged%s (--since, --until); the logs cover %s",
                  since_and_until_flags(logs), date_range_text(logs));
}

/* Prepares the advice, writes the requested files, and prints the diagnosis, even if a file
 * could not be written. Returns the exit status. */
static int report_incident(const struct diagnose_flags *given, char **argv,
                           struct incident *incident)
{
    struct logged_settings settings;
    struct error error;
    uint32_t seeds = (uint32_t)min_u64(given->advice_seeds, UINT32_MAX);
    struct replay_file replay = {given->scenario, .most_seeds = seeds};
    if ((!has_events_in_window(incident) && !refuse_empty_window(incident->logs, &error)) ||
        !logged_settings_read(&settings, incident, given->settings, &error))
        return command_fail("diagnose", STATUS_USAGE, error.text);
    const struct advised_settings advised = prepare_outage_advice(incident, &settings, seeds);
    int failure = 0;
    if (replay.path && !prepare_replay_file(&replay, incident, &settings, advised, &error))
        failure = STATUS_USAGE;
    else if (replay.path && !write_scenario_output(replay.path, replay.text, &error))
        failure = STATUS_OUTPUT;
    bool has_scenario = replay.path && !failure;
    bool has_page = given->page && write_html_timeline(incident, given->page, argv, &error);
    if (given->page && !has_page)
        failure = STATUS_OUTPUT;
    const struct diagnosis diagnosis = {incident,
                                        terminal_columns(),
                                        colour_wanted(given->colour),
                                        stdout,
                                        given->verbose,
                                        .settings = settings.file ? &settings : NULL,
                                        .replay = has_scenario ? &replay : NULL};
    (given->json ? print_diagnosis_json : print_diagnosis_text)(&diagnosis);
    print_skipped(incident->logs, given->folder, given->json ? stderr : stdout);
    if (!given->json)
        print_settings_and_scenario(argv[0], &diagnosis);
    if (has_page && !given->json)
        printf("\npage       %s\n", str_escaped(given->page));
    fflush(stdout);
    if (failure)
        return command_fail("diagnose", failure, error.text);
    return verdict_status(diagnosis_is_inconclusive(incident) ? VERDICT_UNDECIDED : VERDICT_PASS);
}

/* Reconstructs the cluster's history from the logs, and reports it. Returns the exit status. */
static int explain_logs(const struct diagnose_flags *given, char **argv, struct logs *logs)
{
    struct incident incident;
    logs_order(logs);
    incident_reconstruct_from_logs(&incident, logs);
    incident.declared_gone = given->gone;
    downgrade_contradicted_causes(&incident);
    int status = report_incident(given, argv, &incident);
    incident_close(&incident);
    return status;
}

/* Refuses to overwrite a log file. This guards against `diagnose --out *.log`, where the shell
 * would make the first log the output file. */
static bool check_output_is_not_log(const char *path, struct error *error)
{
    struct stat file;
    if (!path || stat(path, &file) != 0 || !S_ISREG(file.st_mode))
        return true;
    struct logs logs = {0};
    struct log_reader *reader = log_reader_new(&logs);
    log_reader_read(reader, path, error);
    bool is_log = log_reader_finish(reader, error);
    logs_close(&logs);
    return !is_log ||
           refuse(error, "the output file %.200s is a log, and would be overwritten", path);
}

/* Returns true if the scenario has the name that `diagnose --scenario` gives to its output. */
static bool is_written_by_diagnose(const cJSON *scenario)
{
    const char *name = cJSON_GetStringValue(json_member(scenario, "name"));
    return name && strcmp(name, REPLAY_NAME) == 0;
}

static int run_diagnose_command(int argc, char **argv)
{
    struct diagnose_flags given = {.advice_seeds = ADVICE_SEEDS};
    int operands;
    enum flags_end end = flags_read(&command_diagnose, argc, argv, &given, &operands);
    if (end != FLAGS_GO)
        return flags_status(end);
    struct error error;
    if (!check_output_is_not_log(given.page, &error) ||
        !check_output_is_not_log(given.scenario, &error) ||
        (given.scenario && !check_scenario_output(given.scenario, is_written_by_diagnose, &error)))
        return command_fail("diagnose", STATUS_USAGE, error.text);
    if (operands + 1 == argc && path_is_folder(argv[operands]))
        given.folder = argv[operands];
    struct logs logs = {.since = given.since, .until = given.until};
    struct log_reader *reader = log_reader_new(&logs);
    bool read = true;
    for (int i = operands; read && i < argc; i++)
        read = log_reader_read(reader, argv[i], &error);
    bool has_parsed_lines = log_reader_finish(reader, read ? &error : &(struct error){0});
    if (!read || !has_parsed_lines) {
        if (read && logs.unrecognised_count)
            (given.json ? print_only_log_errors_json : print_only_log_errors)(&logs, stdout);
        fflush(stdout);
        logs_close(&logs);
        return command_fail("diagnose", STATUS_USAGE, error.text);
    }
    int status = explain_logs(&given, argv, &logs);
    logs_close(&logs);
    return status;
}

const struct command command_diagnose = {
    .name = "diagnose",
    .summary = "explain a real cluster's elections from its logs",
    .operands = "LOG...",
    .help =
        "Reads the logs of a real cluster and reports whether it has a leader, and if not, why. "
        "For each lost leader it gives the cause, the log lines that show it, and what would have "
        "helped. Give the logs of all members if you can. A LOG may be a file, a folder, an "
        "archive or an export from a log store such as Loki. Use - to read standard input.",
    .exits = exits,
    .examples = {"raftsim diagnose logs/", "raftsim diagnose logs/*.log --out incident.html",
                 "journalctl -u etcd -o short-iso-precise | raftsim diagnose -"},
    .main_flags = {"since", "until", "gone", "out", "scenario", "settings", "format", "v"},
    .flags = flags,
    .least = 1,
    .most = 1000,
    .run = run_diagnose_command,
};
