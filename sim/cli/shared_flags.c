#include "sim/cli/shared_flags.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/backends/backend.h"
#include "sim/backends/library.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"
#include "sim/base/terminal.h"
#include "sim/cli/command.h"
#include "sim/observe/measure/measure.h"
#include "sim/observe/measure/metric.h"
#include "sim/scenario/deployed.h"
#include "sim/scenario/settings.h"
#include "sim/study/batch/batch.h"
#include "sim/study/sweep/page.h"

void print_errors(const struct scenario *scenario, const struct error *error)
{
    struct text lines = {0};
    scenario_errors(scenario, error, &lines);
    fputs(str_take(&lines), stderr);
}

int scenario_command(const struct scenario_command *about, int argc, char **argv)
{
    struct scenario scenario;
    struct error error;
    int operands, status = STATUS_USAGE;
    enum flags_end end = flags_read(about->command, argc, argv, about->flags, &operands);
    if (end != FLAGS_GO)
        return flags_status(end);
    if (variant_read(&scenario, argv[operands], NULL, about->settings, &error))
        status = about->work(argv[0], &scenario, about->flags);
    else
        print_errors(&scenario, &error);
    scenario_close(&scenario);
    return status;
}

bool take_switch(void *field, const char *argument, struct error *error)
{
    (void)argument, (void)error;
    *(bool *)field = true;
    return true;
}

bool take_text_or_json_format(void *field, const char *argument, struct error *error)
{
    *(bool *)field = strcmp(argument, "json") == 0;
    return strcmp(argument, "json") == 0 || strcmp(argument, "text") == 0 ||
           refuse(error, "expected text or json, got '%.60s'", argument);
}

bool take_colour(void *field, const char *argument, struct error *error)
{
    static const char *const names[] = {
        [COLOUR_AUTO] = "auto", [COLOUR_ALWAYS] = "always", [COLOUR_NEVER] = "never"};
    for (size_t i = 0; i < countof(names); i++)
        if (strcmp(argument, names[i]) == 0) {
            *(enum colour_mode *)field = (enum colour_mode)i;
            return true;
        }
    return refuse(error, "expected auto, always or never, got '%.60s'", argument);
}

bool colour_wanted(enum colour_mode mode)
{
    return mode == COLOUR_AUTO ? terminal_has_colours() : mode == COLOUR_ALWAYS;
}

bool take_sweep_format(void *field, const char *argument, struct error *error)
{
    static const char *const names[] = {
        [SWEEP_TEXT] = "text", [SWEEP_JSON] = "json", [SWEEP_CSV] = "csv"};
    for (size_t i = 0; i < countof(names); i++)
        if (strcmp(argument, names[i]) == 0) {
            *(enum sweep_format *)field = (enum sweep_format)i;
            return true;
        }
    return refuse(error, "expected text, json or csv, got '%.60s'", argument);
}

bool take_count(void *field, const char *argument, struct error *error)
{
    int64_t count;
    if (!whole_parse(argument, &count) || count < 1)
        return refuse(error, "expected a whole number of at least 1, got '%.60s'", argument);
    *(uint64_t *)field = (uint64_t)count;
    return true;
}

bool take_seeds(void *field, const char *argument, struct error *error)
{
    struct seeds_flag *flag = field;
    if (flag->given && flag->by == SEEDS_RUNS)
        return refuse(error, "expected --seeds or --runs, got both");
    flag->given = seeds_parse(argument, &flag->first, &flag->last);
    flag->by = strstr(argument, "..") ? SEEDS_RANGE : SEEDS_ONE;
    /* "--seeds 1000" runs only seed 1000, but users often mean a thousand runs, so print a note. */
    if (flag->given && flag->by == SEEDS_ONE && flag->last > 1)
        fprintf(stderr,
                "note: --seeds %" PRIu64 " runs only that seed; use --runs %" PRIu64
                " for seeds 1 to %" PRIu64 "\n",
                flag->last, flag->last, flag->last);
    return flag->given ||
           refuse(error, "expected seeds such as 1..10000, all below 2^53, got '%.60s'", argument);
}

bool take_runs(void *field, const char *argument, struct error *error)
{
    struct seeds_flag *flag = field;
    if (flag->given && flag->by != SEEDS_RUNS)
        return refuse(error, "expected --seeds or --runs, got both");
    *flag = (struct seeds_flag){.given = true, .first = 1, .by = SEEDS_RUNS};
    return take_count(&flag->last, argument, error);
}

bool take_seed(void *field, const char *argument, struct error *error)
{
    struct seed_flag *flag = field;
    flag->given = true;
    return seed_parse(argument, &flag->seed) ||
           refuse(error, "expected a number below 2^53 or a commit hash, got '%.60s'", argument);
}

bool take_duration(void *field, const char *argument, struct error *error)
{
    uint64_t *ns = field;
    return duration_read(argument, ns, error) &&
           (*ns > 0 || refuse(error, "expected a duration above 0"));
}

uint64_t seed_of(const struct seed_flag *flag, const struct scenario *scenario)
{
    return flag->given ? flag->seed : scenario->seed;
}

struct seeds_flag seed_range_of(const struct seeds_flag *flag, const struct scenario *scenario)
{
    if (flag->given)
        return *flag;
    if (scenario->seeds_given)
        return (struct seeds_flag){true, scenario->sweep_first, scenario->sweep_last, SEEDS_RANGE};
    return (struct seeds_flag){true, 1, objectives_default_runs(scenario, SWEEP_DEFAULT_SEEDS),
                               SEEDS_RANGE};
}

static bool add_scenario_override(struct settings_flag *flag, const char *override,
                                  struct error *error)
{
    if (flag->settings.count == SETTINGS_MAX)
        return refuse(error, "at most %d changes", SETTINGS_MAX);
    flag->items[flag->settings.count++] = override;
    flag->settings.items = flag->items;
    return true;
}

/* Checks that `argument` has the form KEY=VALUE, and adds it to the scenario overrides. `form` is
 * how the error message describes the expected form. */
static bool add_key_value_override(void *field, const char *argument, const char *form,
                                   struct error *error)
{
    const char *equals = strchr(argument, '=');
    if (!equals || equals == argument)
        return refuse(error, "expected %s, got '%.60s'", form, argument);
    return add_scenario_override(field, argument, error);
}

/* Warns that a later flag overrides an earlier one, when both --settings and --set name the
 * settings file. flags_read warns only about repeats of the same flag, so it misses this case. */
static void warn_of_override(const char *later, const char *earlier)
{
    struct error note;
    refuse(&note, "%.200s overrides the earlier %.200s", later, earlier);
    if (strcmp(later, earlier) != 0)
        fprintf(stderr, "note: %s\n", note.text);
}

/* Parses --set PATH=VALUE, and adds it to the scenario overrides. */
bool take_setting(void *field, const char *argument, struct error *error)
{
    const struct settings_flag *flag = field;
    if (*flag->deployed_item && setting_has_key(argument, DEPLOYED_KEY))
        warn_of_override(argument, flag->deployed_item);
    return add_key_value_override(field, argument, "PATH=VALUE", error);
}

/* Refuses a metric of single requests, and names the flag that does compare and plot it. */
static bool refuse_request_metric(struct error *error, const char *name, const char *statistic)
{
    bool is_percentile = statistic && *statistic == 'p';
    return refuse(error,
                  "'%.80s' has no value per run; to compare or plot it, replace this flag with a "
                  "limit, such as --objective '%.80s.%.20s<=500ms'",
                  name, name, is_percentile ? statistic : "p50");
}

bool take_metric(void *field, const char *argument, struct error *error)
{
    struct metric_ref ref;
    struct suggestion nearest;
    if (!metric_resolve(argument, &ref, &nearest)) {
        const char *dot = strrchr(argument, '.');
        const char *name = dot ? str("%.*s", (int)(dot - argument), argument) : "";
        if (dot && statistic_known(dot + 1) && metric_resolve(name, &ref, NULL) &&
            ref.metric->kind == METRIC_REQUEST)
            return refuse_request_metric(error, name, dot + 1);
        return refuse(error, "unknown metric '%.80s'%s", argument, suggest_hint(&nearest).text);
    }
    if (ref.metric->kind == METRIC_REQUEST)
        return refuse_request_metric(error, argument, NULL);
    return take_text(field, argument, error);
}

bool take_metrics(void *field, const char *argument, struct error *error)
{
    enum { ASKED_MAX = 6 };
    struct settings_flag *flag = field;
    const char *name;
    if (!take_metric(&name, argument, error))
        return false;
    if (strncmp(argument, "messages.", 9) == 0 && strchr(argument + 9, '.'))
        return refuse(error, "'%.80s' is measured only in single runs", argument);
    if (flag->settings.count == ASKED_MAX)
        return refuse(error, "at most %d metrics are allowed", ASKED_MAX);
    return add_scenario_override(flag, name, error);
}

bool check_metrics_are_measured(const char *command, const struct settings *names,
                                const struct scenario *scenario, struct error *error)
{
    struct metric_ref ref;
    for (uint32_t i = 0; i < names->count; i++)
        if (metric_resolve(names->items[i], &ref, NULL) &&
            !metric_is_measured(ref.metric, scenario))
            return refuse(error, "raftsim %s: runs that stop at their failover do not measure %s",
                          command, names->items[i]);
    return true;
}

/* Parses --matrix PATH=VALUES, which lists the values to try for one scenario key. */
bool take_matrix(void *field, const char *argument, struct error *error)
{
    return add_key_value_override(field, argument, "PATH=VALUES, such as cluster.nodes=3,5,7",
                                  error);
}

/* Parses --max-events N, and adds that limit to the scenario overrides. */
bool take_max_events(void *field, const char *argument, struct error *error)
{
    struct settings_flag *flag = field;
    bool again = flag->max_events > 0;
    if (!take_count(&flag->max_events, argument, error))
        return false;
    snprintf(flag->max_events_item, sizeof flag->max_events_item, SETTING_MAX_EVENTS "%" PRIu64,
             flag->max_events);
    return again || add_scenario_override(flag, flag->max_events_item, error);
}

/* Parses --settings FILE, and adds a scenario override that names the file. The file is read later,
 * with the scenario. */
bool take_settings_file(void *field, const char *argument, struct error *error)
{
    struct settings_flag *flag = field;
    int room = sizeof flag->deployed_item;
    if (*flag->deployed_item)
        return refuse(error, "expected one file; `raftsim compare` takes two");
    if (!*argument ||
        snprintf(flag->deployed_item, (size_t)room, SETTING_DEPLOYED "%s", argument) >= room)
        return refuse(error, "expected a path, got '%.60s'", argument);
    for (uint32_t i = 0; i < flag->settings.count; i++)
        if (setting_has_key(flag->items[i], DEPLOYED_KEY))
            warn_of_override(flag->deployed_item, flag->items[i]);
    return add_scenario_override(flag, flag->deployed_item, error);
}

bool take_settings_files(void *field, const char *argument, struct error *error)
{
    struct settings_flag *flag = field;
    if (!*flag->deployed_item)
        return take_settings_file(field, argument, error);
    for (size_t i = 0; i + 1 < countof(flag->more_files); i++)
        if (!flag->more_files[i]) {
            flag->more_files[i] = argument;
            return true;
        }
    return refuse(error, "expected at most %zu files; give their folder",
                  countof(flag->more_files));
}

/* Handles --strict, by adding it to the scenario overrides. */
bool take_strict_flag(void *field, const char *argument, struct error *error)
{
    (void)argument;
    return add_scenario_override(field, SETTING_STRICT, error);
}

/* Handles --objective LIMIT, by adding it to the scenario overrides. LIMIT is parsed later, with
 * the scenario. */
bool take_objective(void *field, const char *argument, struct error *error)
{
    struct settings_flag *flag = field;
    int room = sizeof flag->objectives[0];
    if (flag->objective_count == OBJECTIVES_MAX)
        return refuse(error, "expected at most %d objectives", OBJECTIVES_MAX);
    char *override = flag->objectives[flag->objective_count++];
    if (snprintf(override, (size_t)room, SETTING_OBJECTIVE "%s", argument) >= room)
        return refuse(error, "the objective is too long: '%.60s...'", argument);
    return add_scenario_override(flag, override, error);
}

/* Parses --accept RULE, a safety rule that may break without failing the run. All such flags form
 * one scenario override, which adds to the scenario's `accept` list. */
bool take_accepted_rule(void *field, const char *argument, struct error *error)
{
    struct settings_flag *flag = field;
    char *override = flag->accept_item;
    size_t size = strlen(override), end = size ? size - 1 : 0,
           room = sizeof flag->accept_item - end;
    if (!invariant_find(argument))
        return refuse(error, "expected a safety rule (see raftsim list rules), got '%.60s'",
                      argument);
    if ((size_t)snprintf(override + end, room, "%s\"%s\"]", size ? "," : SETTING_ACCEPT "[",
                         argument) >= room)
        return refuse(error, "too many rules");
    return size || add_scenario_override(flag, override, error);
}

/* Handles --until-failover, which ends each run after its failover. */
bool take_until_failover(void *field, const char *argument, struct error *error)
{
    (void)argument;
    return add_scenario_override(field, "until=failover", error);
}

/* Checks the path of the user's Raft backend or elector. Then selects that code by adding a
 * scenario override, which is `prefix` followed by `argument`. */
static bool add_user_code_setting(struct settings_flag *flag, const char *prefix,
                                  const char *argument, const char *file, struct error *error)
{
    if (flag->backend_count == BACKENDS_MAX)
        return refuse(error, "at most %d", BACKENDS_MAX);
    char *override = flag->backends[flag->backend_count++];
    if (snprintf(override, BACKEND_SIZE, "%s%s", prefix, argument) >= BACKEND_SIZE)
        return refuse(error, "the path is too long: '%.60s...'", argument);
    if (strchr(file, ' ') && access(file, F_OK) != 0)
        return refuse(
            error,
            "no such file '%.100s'; to run a command with arguments, pass a wrapper script "
            "with the lines '#!/bin/sh' and 'exec %.100s'",
            file, file);
    if (!backend_is_file(file))
        return refuse(error, "expected a path, got '%.60s'; did you mean ./%.60s?", file, file);
    return add_scenario_override(flag, override, error);
}

bool take_backend(void *field, const char *argument, struct error *error)
{
    const char *equals = strchr(argument, '=');
    bool named = equals && !memchr(argument, '/', (size_t)(equals - argument));
    const char *file = named ? equals + 1 : argument;
    char name[BACKEND_SIZE];
    if (!add_user_code_setting(field, SETTING_BACKEND, argument, file, error))
        return false;
    snprintf(name, sizeof name, "%.*s", (int)(named ? equals - argument : BACKEND_SIZE), argument);
    if (named && backend_find(name) && !library_find(name))
        return refuse(error, "%.60s is the name of a built-in backend", name);
    return library_load(name, file, error);
}

/* Parses --elector FILE, and loads the user's code that elects partition leaders. */
bool take_elector(void *field, const char *argument, struct error *error)
{
    struct settings_flag *flag = field;
    if (settings_elector(&flag->settings))
        return refuse(error, "a cluster has only one elector");
    if (elector_find(argument))
        return refuse(error, "%.60s is built in: use --set elector.rules=%.60s", argument,
                      argument);
    return add_user_code_setting(flag, SETTING_ELECTOR, argument, argument, error) &&
           library_load_elector(argument, error);
}

bool take_tolerance(void *field, const char *argument, struct error *error)
{
    char *end;
    double percent = strtod(argument, &end);
    if (end == argument || strcmp(end + strspn(end, " "), "%") != 0 ||
        !(percent >= 0 && percent <= 1000))
        return refuse(error, "expected a percentage such as 5%%, got '%.60s'", argument);
    *(double *)field = percent / 100;
    return true;
}
