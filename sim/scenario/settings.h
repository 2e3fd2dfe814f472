/* Changes to a scenario's tree before it is bound: --set PATH=VALUE, and --backend FILE. */
#ifndef SIM_SCENARIO_SETTINGS_H
#define SIM_SCENARIO_SETTINGS_H

#include "sim/base/json.h"
#include "sim/base/str.h"
#include "sim/scenario/deployed.h"
#include "sim/scenario/scenario.h"

/* Makes the changes in their order. PATH is keys and positions, such as timeline[0].for or
 * expect["term.last"]; what is missing on the way is made. VALUE is JSON if it is that, else text;
 * null removes what is there. False: `error` says which change cannot be made, and why. `settings`
 * must outlive the tree. */
bool settings_apply(struct json *json, const struct settings *settings, struct error *error);
/* The same, and reads the settings file and histograms that they name. A settings file without a
 * known setting is refused. */
bool settings_apply_and_read(struct json *json, const struct settings *settings,
                             struct error *error);

/* An empty scenario with the changes that fit it, for commands that generate their scenarios. No
 * file is read and no value is checked. The caller closes `json`. */
void settings_tree(struct json *json, const struct settings *settings);

/* Is `key`, such as "cluster.nodes", the path of this change, however that is spelled? */
bool setting_has_key(const char *item, const char *key);
/* The same, but the change may also be to a part of the key, or to an object that holds it. */
bool setting_affects(const char *item, const char *key);

/* The tree of a scenario's file, with changes (NULL: none). A file that says how many nodes there
 * are and nothing else of the run gets a duration of 30 s. `deployed`: see settings_file_apply.
 * False: `error` says why there is none. Close it whatever came of it; `file` and `settings` must
 * outlive it. */
bool scenario_tree(struct json *json, const char *file, const struct settings *settings,
                   struct deployed_file *deployed, struct error *error);

/* Only parses the file: the files that it names are not read. Close `json` in either case. */
bool scenario_open_file(struct json *json, const char *file, struct error *error);

/* How a change begins that --backend made; what follows is the flag's argument. Any store may hold
 * one, so it only names a library: loading it is up to the command line. */
#define SETTING_BACKEND "--backend="

/* The same for --elector. */
#define SETTING_ELECTOR "--elector="

/* The same for --objective. */
#define SETTING_OBJECTIVE "--objective="
/* The change that --accept makes: it adds to the scenario's rules, whereas "accept=" replaces them.
 */
#define SETTING_ACCEPT "accept[]="
/* Does the change only concern objectives, whether --objective or --set made it? */
bool setting_is_objective(const char *item);
/* Reads the text of `original` with these settings. The caller always closes `scenario`. */
bool scenario_change(struct scenario *scenario, const struct scenario *original,
                     const struct settings *settings, struct error *error);

/* How the change begins that --max-events made. */
#define SETTING_MAX_EVENTS "max_events="

/* The change that --strict made. */
#define SETTING_STRICT "strict=true"

/* Do the changes leave "strict" turned on? */
bool settings_are_strict(const struct settings *settings);
/* Is there a change other than --strict and objectives, which only judge the same run? */
bool settings_change_runs(const struct settings *settings);
/* Does a change name a pipe? A later command that applied it would wait for input. */
bool settings_name_stream(const struct settings *settings);
/* Returns true for a change that --backend or --elector made. */
bool setting_loads_code(const char *item);
bool settings_load_code(const struct settings *settings);
/* Does one of the changes name a library or program? */
bool settings_have_backend(const struct settings *settings);
/* The program that --elector names, or NULL. */
const char *settings_elector(const struct settings *settings);
/* Returns " --backend FILE" or " --elector FILE" for each of these changes, as a shell takes it: a
 * scenario that was written with all changes made needs these flags still. */
const char *settings_backend_flags(const struct settings *settings);
/* Returns " --backend FILE" and " --set PATH=VALUE" for each, as a shell takes them. */
const char *settings_flags(const struct settings *settings);
/* The same for a command whose --strict is missing or means something else. `flag` is "--set" or
 * "--both". */
const char *settings_flags_as(const struct settings *settings, const char *flag);
/* Returns "PROGRAM COMMAND FILE --set PATH=VALUE ..", as a shell takes it. */
const char *settings_command(const struct settings *settings, const char *program,
                             const char *command, const char *file);

#endif
