#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/compare/report.h"
#include "sim/base/file.h"
#include "sim/base/interrupt.h"
#include "sim/cli/command.h"
#include "sim/cli/flags.h"
#include "sim/observe/measure/metric.h"
#include "sim/scenario/deployed.h"

enum { ASKED_MAX = 6 };

/* --matrix PATH=V1,V2: the values that one key takes. */
struct axis {
    char *path;
    char *settings[SIDES_MAX]; /* "PATH=V1" */
    uint32_t count;
};

struct compare_flags {
    struct seeds_flag seeds;
    struct settings_flag settings, both, matrix, metrics;
    struct deployed_flag {
        uint32_t count;
        char *items[2]; /* "cluster.raft.settings=FILE" */
    } deployed;
    const char *with, *summary, *folder;
    void (*format)(const struct compare_report *report, FILE *out);
    double tolerance;
    uint64_t jobs;
    bool strict;
};

/* --metric NAME, as often as wanted. */
static bool take_metric(void *field, const char *argument, struct error *error)
{
    struct settings_flag *flag = field;
    struct metric_ref ref;
    struct suggestion nearest;
    if (!metric_resolve(argument, &ref, &nearest))
        return refuse(error, "no metric has the name '%.80s'%s", argument,
                      suggest_hint(&nearest).text);
    if (strncmp(argument, "messages.", 9) == 0 && strchr(argument + 9, '.'))
        return refuse(error, "messages by kind are measured in single runs only, got '%.80s'",
                      argument);
    if (flag->settings.count == ASKED_MAX)
        return refuse(error, "at most %d metrics", ASKED_MAX);
    flag->items[flag->settings.count++] = argument;
    return true;
}

/* --settings FILE, once or twice. */
static bool take_deployed(void *field, const char *argument, struct error *error)
{
    struct deployed_flag *flag = field;
    struct text text = {0};
    if (flag->count == countof(flag->items))
        return refuse(error, "at most 2: what is deployed, and what would be");
    text_add(&text, "cluster.raft.settings=%s", argument);
    flag->items[flag->count++] = text.data;
    return true;
}

static bool take_format(void *field, const char *argument, struct error *error)
{
    static const struct {
        const char *name;
        void (*write)(const struct compare_report *report, FILE *out);
    } formats[] = {{"text", compare_page}, {"json", compare_json}, {"csv", compare_csv}};
    for (size_t i = 0; i < countof(formats); i++)
        if (strcmp(argument, formats[i].name) == 0) {
            memcpy(field, &formats[i].write, sizeof formats[i].write);
            return true;
        }
    return refuse(error, "expected text, json or csv, got '%.60s'", argument);
}

static const struct flag flags[] = {
    {"set", "PATH=VALUE", "what B changes, such as cluster.raft.pre_vote=true", take_setting,
     offsetof(struct compare_flags, settings)},
    {"with-backend", "FILE", "B runs your own Raft, a library or a program; see --backend",
     take_backend, offsetof(struct compare_flags, settings)},
    {"with", "FILE", "B is this scenario", take_text, offsetof(struct compare_flags, with)},
    {"matrix", "PATH=V1,V2",
     "compare each of these values with A; given several times, all combinations", take_setting,
     offsetof(struct compare_flags, matrix)},
    {"settings", "FILE",
     "B takes its Raft settings from this file, with which the system is deployed; given twice, A "
     "from the first; implies --strict",
     take_deployed, offsetof(struct compare_flags, deployed)},
    {"strict", NULL, "exit with 1 if B is worse, and with 6 if the result is mixed or undecided",
     take_switch, offsetof(struct compare_flags, strict)},
    {"both", "PATH=VALUE", "change a key of A and of B alike", take_setting,
     offsetof(struct compare_flags, both)},
    FLAG_UNTIL_FAILOVER(struct compare_flags, both),
    FLAG_BACKEND(struct compare_flags, both),
    FLAG_MAX_EVENTS(struct compare_flags, both),
    {"seeds", "A..B", "these seeds (default: the scenario's sweep.seeds, or 1..1000)", take_seeds,
     offsetof(struct compare_flags, seeds)},
    FLAG_RUNS(struct compare_flags, seeds),
    {"metric", "NAME",
     "compare only this metric; up to 6 (default: client wait, failover, term churn, convergence "
     "and catch-up)",
     take_metric, offsetof(struct compare_flags, metrics)},
    {"tolerance", "SHARE", "changes of times up to this share, such as 5%, are no verdict (1%)",
     take_tolerance, offsetof(struct compare_flags, tolerance)},
    {"jobs", "N", "workers (one for each processor)", take_count,
     offsetof(struct compare_flags, jobs)},
    {"summary", "FILE", "also write a summary in Markdown there, for a pull request", take_text,
     offsetof(struct compare_flags, summary)},
    {"out", "DIR", "write a page there, index.html, and its charts as SVG and PNG", take_text,
     offsetof(struct compare_flags, folder)},
    {"format", "NAME", "text (the default), json, or csv with a row for each run", take_format,
     offsetof(struct compare_flags, format)},
    {0},
};

static const struct usage usage = {
    .command = "compare",
    .operands = "FILE",
    .help = "Runs the same seeds under two or more settings and prints what changed, by how much, "
            "and whether that is significant.",
    .examples = "example: raftsim compare scenarios/leader-crash.json \\\n"
                "             --set cluster.raft.pre_vote=false --seeds 1..10000\n"
                "         raftsim compare scenarios/leader-crash.json --seeds 1..2000 \\\n"
                "             --matrix cluster.raft.pre_vote=false,true \\\n"
                "             --matrix cluster.raft.check_quorum=false,true\n"
                "         raftsim compare mine.json --settings old/etcd.yaml \\\n"
                "             --settings deploy/etcd.yaml --summary comment.md\n",
    .flags = flags,
    .least = 1,
    .most = 1,
};

/* ---- sides ---- */

/* Up to a comma that is in no brackets and no quotes. */
static size_t value_size(const char *text)
{
    int depth = 0;
    bool quoted = false;
    size_t at = 0;
    for (; text[at] && (quoted || depth > 0 || text[at] != ','); at++) {
        if (text[at] == '"')
            quoted = !quoted;
        else if (!quoted)
            depth += (text[at] == '[' || text[at] == '{') - (text[at] == ']' || text[at] == '}');
    }
    return at;
}

static bool read_axis(struct axis *axis, const char *text, struct error *error)
{
    size_t head = (size_t)(strchr(text, '=') - text);
    const char *value = text + head + 1;
    axis->path = copy_text(text);
    axis->path[head] = '\0';
    do {
        size_t size = value_size(value);
        if (size == 0 || axis->count == SIDES_MAX)
            return refuse(error, "--matrix %.200s: expected 1 to %d values separated by commas",
                          text, SIDES_MAX);
        char *setting = axis->settings[axis->count++] = allocate(head + size + 2, 1);
        memcpy(setting, text, head + 1);
        memcpy(setting + head + 1, value, size);
        value += size;
    } while (*value++ == ',');
    return true;
}

static void close_axes(struct axis *axes)
{
    for (uint32_t i = 0; i < AXES_MAX; i++) {
        for (uint32_t at = 0; at < axes[i].count; at++)
            free(axes[i].settings[at]);
        free(axes[i].path);
    }
}

static bool add_items(struct variant *variant, const struct settings_flag *flag,
                      struct error *error)
{
    if (variant->settings.count + flag->settings.count + AXES_MAX + 1 > CHANGES_MAX)
        return refuse(error, "at most %d changes", CHANGES_MAX - AXES_MAX - 1);
    for (uint32_t i = 0; i < flag->settings.count; i++)
        variant->items[variant->settings.count++] = flag->items[i];
    variant->settings.items = variant->items;
    return true;
}

/* Where side `side` of a matrix stands on each axis: the last one changes fastest. */
static void choose(struct variant *variant, const struct axis *axes, uint32_t axis_count,
                   uint32_t side)
{
    uint32_t rest = side - 1;
    for (uint32_t i = axis_count; i-- > 0; rest /= axes[i].count) {
        const char *setting = axes[i].settings[rest % axes[i].count];
        variant->items[variant->settings.count++] = setting;
        variant->values[i] = strchr(setting, '=') + 1;
    }
}

struct request {
    const struct compare_flags *given;
    struct axis axes[AXES_MAX];
    uint32_t axis_count, sides;
};

/* Side 0 is A. */
static bool read_side(const struct request *request, struct variant *variant, uint32_t side,
                      struct error *error)
{
    const struct compare_flags *given = request->given;
    if (!add_items(variant, &given->both, error))
        return false;
    if (side > 0 && !add_items(variant, &given->settings, error))
        return false;
    if (given->deployed.count > 0 && (side > 0 || given->deployed.count > 1))
        variant->items[variant->settings.count++] =
            given->deployed.items[side > 0 ? given->deployed.count - 1 : 0];
    variant->settings.items = variant->items;
    if (side > 0)
        choose(variant, request->axes, request->axis_count, side);
    return variant_read(&variant->scenario, variant->file, NULL, &variant->settings, error);
}

/* Whole runs cannot be compared with runs that stop at their failover, nor can those be compared in
 * what they do not measure. */
static bool check_ends(const struct request *request, const struct variant *variants,
                       struct error *error)
{
    const struct settings_flag *names = &request->given->metrics;
    struct metric_ref ref;
    for (uint32_t side = 1; side < request->sides; side++)
        if (variants[side].scenario.until_failover != variants[0].scenario.until_failover)
            return refuse(error, "raftsim compare: only one side stops at its failover; "
                                 "--until-failover stops all");
    for (uint32_t i = 0; i < names->settings.count; i++)
        if (metric_resolve(names->items[i], &ref, NULL) &&
            !metric_is_measured(ref.metric, &variants[0].scenario))
            return refuse(error,
                          "raftsim compare: runs that stop at their failover do not measure %s",
                          names->items[i]);
    return true;
}

static bool has_deployed(const struct variant *variant)
{
    return variant->scenario.deployed && !strstr(variant->scenario.deployed, DEPLOYED_NOTHING);
}

static bool read_request(struct request *request, struct error *error)
{
    const struct settings_flag *matrix = &request->given->matrix;
    request->sides = 1;
    if (matrix->settings.count > AXES_MAX)
        return refuse(error, "--matrix: at most %d", AXES_MAX);
    if (matrix->settings.count + request->given->settings.settings.count == 0 &&
        !request->given->with && !request->given->deployed.count)
        return refuse(error, "nothing to compare with: give --set, --settings, --with, "
                             "--with-backend or --matrix");
    for (uint32_t i = 0; i < matrix->settings.count; i++) {
        request->axis_count++;
        if (!read_axis(&request->axes[i], matrix->items[i], error))
            return false;
        request->sides *= request->axes[i].count;
        if (request->sides >= SIDES_MAX)
            return refuse(error, "--matrix: at most %d combinations", SIDES_MAX - 1);
    }
    request->sides++;
    return true;
}

/* ---- runs ---- */

/* Named metrics replace the table of criteria. */
static void request_criteria(struct criteria *criteria, struct runs *runs,
                             const struct settings_flag *names)
{
    for (uint32_t i = 0; i < names->settings.count; i++)
        criteria_add_named(criteria, runs, names->items[i]);
    if (!criteria->count)
        criteria_add_usual(criteria, runs);
}

/* Broken safety has its own exit status, unless the scenario expects it. */
static int status_of(const struct request *request, const struct compare_report *report)
{
    const struct runs *runs = report->runs;
    bool is_gate = request->given->strict || request->given->deployed.count;
    enum verdict worst = VERDICT_PASS;
    if (interrupt_signal())
        return STATUS_SIGNAL + interrupt_signal();
    if (runs->lost)
        return STATUS_OWN_FAULT;
    for (uint32_t side = 1; is_gate && side < runs->side_count; side++)
        if (change_gate(&report->variants[side].change) < worst)
            worst = change_gate(&report->variants[side].change);
    for (uint32_t side = 0; side < runs->side_count; side++)
        if (runs_verdict(runs, side) < worst)
            worst = runs_verdict(runs, side);
    return verdict_status(worst);
}

/* False: it was said on stderr what cannot be written. */
static bool write_summary(const struct compare_report *report, const char *path)
{
    struct error error;
    struct file_out file = {0};
    bool ok = file_out_open(&file, path, &error);
    if (ok) {
        compare_markdown(report, file.stream);
        ok = file_out_keep(&file, &error);
    }
    if (!ok)
        fprintf(stderr, "raftsim compare: %s\n", error.text);
    return ok;
}

static bool draw_into(const struct compare_report *report, const struct compare_flags *given)
{
    bool drawn = draw_wanted(&(struct drawing_wanted){"compare", given->folder,
                                                      report->variants[0].scenario.given_name,
                                                      "-compared", report, compare_web});
    if (drawn && given->format == compare_page)
        print_page_path(given->folder);
    return drawn;
}

/* Returns the exit status. */
static int print_result(const struct request *request, struct compare_report *report)
{
    compare_judge(report, request->given->tolerance);
    request->given->format(report, stdout);
    bool written = !request->given->summary || write_summary(report, request->given->summary);
    written = (!request->given->folder || draw_into(report, request->given)) && written;
    int status = status_with_files(status_of(request, report), written);
    for (uint32_t side = 1; side < report->runs->side_count; side++)
        change_close(&report->variants[side].change);
    return status;
}

static int compare(const char *program, const struct request *request, struct variant *variants)
{
    const struct compare_flags *given = request->given;
    struct runs *runs = allocate(1, sizeof *runs);
    struct seeds_flag seeds = range_of(&given->seeds, &variants[0].scenario);
    struct compare_report report = {.program = program,
                                    .why = command_find("explain") ? "explain" : "run",
                                    .runs = runs,
                                    .variants = variants,
                                    .both = given->both.settings.count,
                                    .axis_count = request->axis_count};
    for (uint32_t i = 0; i < request->axis_count; i++)
        report.axes[i] = request->axes[i].path;
    interrupt_watch();
    runs_open(runs, seeds.first, seeds.last);
    for (uint32_t side = 0; side < request->sides; side++)
        runs_add_side(runs, &variants[side].scenario);
    runs->with_results = true;
    request_criteria(&report.criteria, runs, &given->metrics);
    if (given->format == compare_csv)
        compare_csv_ask(runs);
    runs_execute(runs, (uint32_t)given->jobs, "seeds");
    criteria_settle(&report.criteria, runs);
    int status = print_result(request, &report);
    runs_close(runs);
    free(runs);
    return status;
}

static int command(int argc, char **argv)
{
    struct compare_flags given = {.format = compare_page};
    struct request request = {.given = &given};
    struct error error;
    int operands, status = STATUS_USAGE;
    enum flags_end end = flags_read(&usage, argc, argv, &given, &operands);
    if (end != FLAGS_GO)
        return flags_status(end);
    bool asked = read_request(&request, &error), good = asked;
    struct variant *variants = allocate(good ? request.sides : 0, sizeof *variants);
    uint32_t side = 0;
    for (; good && side < request.sides; side++) {
        variants[side].file = side > 0 && given.with ? given.with : argv[operands];
        good = read_side(&request, &variants[side], side, &error);
    }
    good = good && check_ends(&request, variants, &error);
    if (good && given.deployed.count && !has_deployed(&variants[0]) && !has_deployed(&variants[1]))
        good = refuse(&error, "%.500s", variants[1].scenario.deployed);
    if (good) {
        struct seeds_flag seeds = range_of(&given.seeds, &variants[0].scenario);
        good = runs_can_hold(seeds.first, seeds.last, &error);
    }
    if (good)
        status = compare(argv[0], &request, variants);
    else
        fprintf(stderr, "%s%s\n", asked ? "" : "raftsim compare: ", error.text);
    while (side > 0)
        scenario_close(&variants[--side].scenario);
    free(variants);
    close_axes(request.axes);
    for (uint32_t i = 0; i < given.deployed.count; i++)
        free(given.deployed.items[i]);
    return status;
}

const struct command command_compare = {
    .name = "compare",
    .help = "is this setting better? the same seeds under both",
    .run = command,
};
