#define _XOPEN_SOURCE 700 /* for realpath; NOLINT */
#include "sim/diagnose/settings.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/input.h"
#include "sim/base/paths.h"
#include "sim/explain/advice/fix.h"
#include "sim/scenario/preset.h"
#include "sim/scenario/settings.h"
#include "sim/scenario/system_tools.h"
#include "sim/scenario/versions.h"

/* ---- cluster.raft ---- */

static const char *raft_json(const char *preset, const char *file, struct strs keys)
{
    struct strs members = STRS(str("\"preset\": \"%s\"", preset));
    if (file)
        strs_add(&members, str("\"settings\": %s", json_quoted(file)));
    return str("{%s}", JOIN(", ", strs_join(members, ", "), strs_join(keys, ", ")));
}

/* Returns the absolute folder of `path` with a final slash, or NULL if there is no such folder. */
static const char *real_folder_of(const char *path)
{
    char real[PATH_MAX];
    if (!realpath(str("%.*s.", (int)(path_basename(path) - path), path), real))
        return NULL;
    return str("%s%s", real, IF(real[1], "/"));
}

/* Returns the path by which a scenario finds `file`. The path is relative, so that a project can be
 * moved, unless the two share only the root folder or the scenario goes to a stream. A symbolic
 * link at the end is kept, because the user may point it at another file. */
static const char *path_from_scenario(const char *file, const char *scenario_path)
{
    const char *to = real_folder_of(file), *from = real_folder_of(scenario_path);
    if (!to)
        return file;
    bool has_folder =
        from && !input_is_descriptor(scenario_path) && !input_is_stream(scenario_path);
    size_t common = 0;
    for (size_t i = 0; has_folder && to[i] && to[i] == from[i]; i++)
        common = to[i] == '/' ? i + 1 : common;
    if (common <= 1)
        return str("%s%s", to, path_basename(file));
    const char *path = str("%s%s", to + common, path_basename(file));
    for (const char *at = from + common; (at = strchr(at, '/')); at++)
        path = str("../%s", path);
    return *path ? path : ".";
}

const char *raft_as_logged(const struct logged_settings *settings)
{
    return raft_json(settings->preset, settings->file, settings->logged_keys);
}

const char *raft_following_file(const struct logged_settings *settings, const char *scenario_path)
{
    must(settings->file != NULL);
    return raft_json(settings->preset,
                     scenario_path ? path_from_scenario(settings->file, scenario_path)
                                   : settings->file,
                     (struct strs){0});
}

/* ---- what the preset and the file give ---- */

struct configured {
    const char *preset; /* the servers' image in the file may have selected it */
    struct node_options options;
    uint32_t voters; /* 0 if no file states them */
};

static bool read_configured(const char *preset, const char *file, struct configured *configured,
                            struct error *error)
{
    *configured = (struct configured){preset, preset_options(preset_find(preset)), 0};
    if (!file)
        return true;
    const char *text = str("{\"cluster\": {\"nodes\": 3, \"raft\": %s}}",
                           raft_json(preset, file, (struct strs){0}));
    struct json json;
    struct scenario scenario = {0};
    struct deployed_file *found = allocate(1, sizeof *found);
    bool ok = json_open(&json, "--settings", text, strlen(text), error) &&
              settings_file_apply(&json, found, error) &&
              scenario_build(&scenario, "--settings", json.root, error);
    if (ok) {
        const struct node_plan *node = typical_node(&scenario);
        const struct shape_count *voters = &found->shape.facts[SHAPE_VOTERS];
        *configured = (struct configured){preset_find(scenario.preset)->name,
                                          {.raft = node->options, .host = node->host},
                                          voters->state == SHAPE_STATED ? voters->value : 0};
    } else if (error->reason_at) {
        /* Leave out the place in the scenario above, which the user has never seen. */
        refuse(error, "%s", str("%s", error->text + error->reason_at));
    }
    text_close(&found->summary);
    free(found);
    scenario_close(&scenario);
    json_close(&json);
    return ok;
}

/* ---- what the logs show ---- */

/* Returns true if the logs state whether pre-vote is on, or have a campaign in the candidate's own
 * log, which shows its pre-votes too. A leadership transfer skips the pre-vote. */
static bool logs_show_pre_vote_setting(const struct incident *incident)
{
    for (size_t i = 0; i < incident->campaign_count; i++)
        if (incident->campaigns[i].seen && incident->campaigns[i].trigger != TRIGGER_TRANSFER)
            return true;
    return incident->logs->prevote_known;
}

static bool has_early_campaign(const struct incident *incident)
{
    for (size_t i = 0; i < incident->outage_count; i++)
        if (outage_sole_possible_cause(&incident->outages[i]) == LOST_STARTER)
            return true;
    return false;
}

/* Notes a disagreement if the two values differ. Returns true if they do. */
static bool compare_setting(struct logged_settings *settings, const char *setting,
                            const char *in_file, const char *in_logs)
{
    bool differs = strcmp(in_file, in_logs) != 0;
    if (differs && settings->file) {
        must(settings->disagreement_count < DISAGREEMENTS_MAX);
        settings->disagreements[settings->disagreement_count++] =
            (struct disagreement){setting, in_file, in_logs};
    }
    return differs;
}

static const char *ms_text(uint64_t ns)
{
    return str("%" PRIu64 " ms", ns / NS_PER_MS);
}

static const char *on_or_off(bool on)
{
    return on ? "on" : "off";
}

static void compare_ticks(struct logged_settings *settings, const struct logs *logs,
                          const struct raft_options *configured)
{
    uint64_t ticks = logs->election_ns / logs->heartbeat_ns;
    bool differs = compare_setting(settings, "heartbeat interval",
                                   ms_text(configured->heartbeat * timer_unit_ns(configured)),
                                   ms_text(logs->heartbeat_ns));
    differs |=
        compare_setting(settings, "election timeout", ms_text(min_election_timeout_ns(configured)),
                        ms_text(ticks * logs->heartbeat_ns));
    if (differs)
        strs_add(&settings->logged_keys,
                 str("\"tick\": \"%" PRIu64 "ms\", \"election_ticks\": %" PRIu64,
                     logs->heartbeat_ns / NS_PER_MS, ticks));
}

/* For logs that show only the election timeout. The other timers follow it as the system's setting,
 * such as a multiplier, makes them. */
static void compare_timeout(struct logged_settings *settings, const struct logs *logs,
                            const struct configured *configured)
{
    if (!compare_setting(settings, "election timeout",
                         ms_text(min_election_timeout_ns(&configured->options.raft)),
                         ms_text(logs->election_ns)))
        return;
    struct raft_options logged = preset_options(preset_find(configured->preset)).raft;
    if (min_election_timeout_ns(&logged) != logs->election_ns)
        system_scale_election_timeouts(configured->preset, &logged, logs->election_ns,
                                       min_election_timeout_ns(&logged));
    struct option_text timers[TIMER_OPTIONS_MAX];
    uint32_t count = timer_options(&logged, timers);
    for (uint32_t i = 0; i < count; i++)
        strs_add(&settings->logged_keys, str("\"%s\": %s", timers[i].key, timers[i].value.text));
}

static void compare_with_logs(struct logged_settings *settings, const struct incident *incident,
                              const struct configured *configured)
{
    const struct logs *logs = incident->logs;
    const struct node_options *options = &configured->options;
    if (*logs->version)
        compare_setting(settings, "version", configured->preset, settings->preset);
    if (configured->voters && incident->voters_known)
        compare_setting(settings, "voters", str_count(configured->voters),
                        str_count(incident->voters));
    if (logs->heartbeat_ns && logs->election_ns)
        compare_ticks(settings, logs, &options->raft);
    else if (logs->election_ns)
        compare_timeout(settings, logs, configured);
    if (logs_show_pre_vote_setting(incident) &&
        compare_setting(settings, "pre-vote", on_or_off(options->raft.pre_vote),
                        on_or_off(logs->prevote)))
        strs_add(&settings->logged_keys, str("\"pre_vote\": %s", logs->prevote ? "true" : "false"));
    if (settings->file && logs->format->full_timeout && has_early_campaign(incident) &&
        compare_setting(settings, "initial tick advance", on_or_off(options->host.skip_first_ticks),
                        on_or_off(true)))
        strs_add(&settings->logged_keys, "\"skip_first_ticks\": true");
}

/* Logs without a version get a recent preset, in which pre-vote is on. If they show no pre-vote and
 * the file does not turn it off, the servers must be older. With the recent preset, the scenario
 * would pass although nothing was corrected. */
static void guess_older_version(struct logged_settings *settings, struct configured *configured)
{
    const struct preset *recent = preset_find(settings->preset);
    for (size_t i = preset_count(); i-- > 0 && configured->options.raft.pre_vote;) {
        const struct preset *preset = preset_at(i);
        struct configured older;
        if (presets_are_of_one_system(preset, recent) && !preset_options(preset).raft.pre_vote &&
            read_configured(preset->name, settings->file, &older, &(struct error){0}) &&
            !older.options.raft.pre_vote) {
            *configured = older;
            settings->preset = preset->name;
            settings->guesses_version = true;
        }
    }
}

bool logged_settings_read(struct logged_settings *settings, const struct incident *incident,
                          const char *file, struct error *error)
{
    const struct logs *logs = incident->logs;
    const struct system_logs *writer = system_logs(logs->format->name, logs->program->name);
    struct configured configured;
    *settings = (struct logged_settings){file, preset_of_version(writer->preset, logs->version),
                                         .election_ns = incident->election_ns};
    if (file && (input_is_descriptor(file) || input_is_stream(file)))
        return refuse(error, "--settings: expected a file or folder that can be read again, got %s",
                      text_shown(file).text);
    if (!read_configured(settings->preset, file, &configured, error))
        return false;
    if (file && !*logs->version && logs_show_pre_vote_setting(incident) && !logs->prevote)
        guess_older_version(settings, &configured);
    if (file && !logs->election_ns)
        settings->election_ns = min_election_timeout_ns(&configured.options.raft);
    compare_with_logs(settings, incident, &configured);
    return true;
}

/* ---- output ---- */

const char *describe_settings_file(const struct logged_settings *settings)
{
    struct strs parts = {0};
    for (uint32_t i = 0; i < settings->disagreement_count; i++) {
        const struct disagreement *one = &settings->disagreements[i];
        strs_add(&parts, str("%s %s in the file, %s in the logs", one->setting, one->in_file,
                             one->in_logs));
    }
    const char *file = str_escaped(settings->file);
    return SENTENCES(
        parts.count ? str("%s disagrees with the logs: %s.", file, strs_join(parts, "; "))
                    : str("Nothing in the logs contradicts %s.", file),
        IF(settings->guesses_version, "The logs show no version and no pre-vote, so %s is assumed.",
           settings->preset));
}

cJSON *settings_file_to_json(const struct logged_settings *settings)
{
    cJSON *list = cJSON_CreateArray();
    for (uint32_t i = 0; i < settings->disagreement_count; i++) {
        const struct disagreement *one = &settings->disagreements[i];
        ADD_ITEM(list, OBJECT(KEY("setting", one->setting), KEY("in_file", one->in_file),
                              KEY("in_logs", one->in_logs)));
    }
    return OBJECT(KEY("file", settings->file), KEY("preset", settings->preset),
                  KEY("disagreements", list));
}
