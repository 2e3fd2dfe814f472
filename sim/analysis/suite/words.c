#include "sim/analysis/suite/words.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/baseline/baseline.h"
#include "sim/analysis/suite/parts.h"
#include "sim/scenario/find.h"
#include "sim/scenario/settings.h"
#include "sim/show/default_limit.h"
#include "sim/show/notes.h"
#include "sim/show/objectives.h"
#include "sim/show/terminal/page.h"

/* `sweep` lists the other failures of a scenario, but not those of the swarm. */
enum { FAILURES_SHOWN = 3, SWARM_FAILURES_SHOWN = 30 };

void suite_command(const struct suite *suite, const struct suite_case *one, const char *command,
                   struct text *text)
{
    bool of_baseline = strncmp(command, "baseline", strlen("baseline")) == 0;
    text_add(text, "%s",
             settings_command(of_baseline ? &suite->lenient : suite->settings, suite->program,
                              command, one->scenario.file));
    if (strcmp(command, "baseline check") == 0 &&
        (suite->tolerance < BASELINE_TOLERANCE || suite->tolerance > BASELINE_TOLERANCE))
        text_add(text, " --tolerance %g%%", 100 * suite->tolerance);
    if (suite->runs == 0 || strcmp(command, "sweep") != 0)
        return;
    if (suite->first_seed == 1)
        text_add(text, " --runs %" PRIu64, suite->runs);
    else
        text_add(text, " --seeds %" PRIu64 "..%" PRIu64, suite->first_seed,
                 suite->first_seed + suite->runs - 1);
}

void suite_seed_command(const struct suite *suite, const struct suite_case *one, uint64_t seed,
                        struct text *text)
{
    if (one->swarm) {
        text_shell(text, suite->program);
        text_add(text, " test --schedule %" PRIu64, seed);
        text_add(text, "%s", settings_flags(suite->settings));
    } else {
        suite_command(suite, one, "run", text);
        text_add(text, " --seed %" PRIu64, seed);
    }
}

struct text *suite_seed_line(const struct suite *suite, const struct suite_case *one, uint64_t seed,
                             const char *label, struct doc *doc)
{
    struct text *text = suite_command_line(label, doc);
    suite_seed_command(suite, one, seed, text);
    return text;
}

void suite_add_replay_command(const struct suite *suite, const struct suite_case *one,
                              struct text *text)
{
    static const char *const commands[] = {"run", "sweep", "baseline check"};
    const struct suite_failure *failure = one->failure_count ? &one->failures[0] : NULL;
    if (one->left_out) /* nothing ran */
        return;
    if (failure && failure->source == SUITE_OF_RUNS) {
        suite_seed_command(suite, one, failure->seed, text);
        return;
    }
    enum suite_source source = failure ? failure->source
                               : one->kind == SUITE_VETOED || one->kind == SUITE_UPGRADED
                                   ? SUITE_OF_BASELINE
                                   : SUITE_OF_RUNS;
    suite_command(suite, one, commands[source], text);
    if (source == SUITE_OF_RUNS && one->harms)
        text_add(text, " --seed %" PRIu64,
                 one->harm[harms_most_serious(one->unexpected ? one->unexpected : one->harms,
                                              one->outweighed)]
                     .seed);
}

static const char *name_of(const struct suite_failure *failure)
{
    return failure->kind == SUITE_HARM ? failure->key : suite_kind_name(failure->kind);
}

const char *suite_outcome_name(const struct suite_case *one)
{
    if (one->kind == SUITE_LIBRARY && only_elector_is_user_code(&one->scenario))
        return "elector failed";
    return one->kind == SUITE_HARM ? suite_failure_key(one) : suite_kind_name(one->kind);
}

void suite_describe_harms(const struct suite_case *one, struct text *text)
{
    const char *gap = "";
    for (uint32_t left = one->harms; left; gap = "; ")
        text_add(text, "%s%s", gap,
                 one->harm[harms_pop_most_serious(&left, one->outweighed)].words);
}

/* What was read from each settings file, and which of its settings were not used. */
static void add_deployed(const struct suite *suite, const char *before, struct text *text)
{
    for (uint32_t i = 0; i < suite->count; i++) {
        const char *deployed = suite->cases[i].refusal ? NULL : suite->cases[i].scenario.deployed;
        if (deployed && !strstr(text_of(text), deployed))
            text_add(text, "%sUsing settings from %s.", text->count ? " " : before, deployed);
    }
}

static void add_declared_timeouts(const struct suite *suite, const char *before, struct text *text)
{
    for (uint32_t i = 0; i < suite->count; i++) {
        struct text note = {0};
        text_add(&note, "%s", settings_declared_timeouts(&suite->cases[i].scenario));
        if (!strstr(text_of(text), text_of(&note)))
            text_add(text, "%s%s", text->count ? " " : before, text_of(&note));
        text_close(&note);
    }
}

void suite_describe_ignored(const struct suite *suite, const char *before, struct text *text)
{
    struct ignored_options all = {.bits = {0}};
    struct text names = {0};
    for (uint32_t i = 0; i < suite->count; i++)
        for (size_t option = 0; option < option_count(); option++)
            if (ignored_options_have(&suite->cases[i].scenario.ignored, option))
                ignored_options_add(&all, option);
    text_add(&names, "%s", ignored_options_text(&all, ""));
    if (names.count > 0)
        text_add(text, "%sThese options were not tested, because the library ignores them: %s.",
                 before, text_of(&names));
    text_close(&names);
    add_declared_timeouts(suite, before, text);
    add_deployed(suite, before, text);
}

/* Returns true if any scenario was left out by --only or --skip. */
static bool add_deselected(const struct suite *suite, const char *before, struct text *text)
{
    enum { NAMES_MAX = 20 };
    uint32_t count = 0;
    for (const struct suite_case *one = suite->cases; one < suite->cases + suite->count; one++) {
        if (!one->deselected || ++count > NAMES_MAX)
            continue;
        text_add(text, "%s%s", count > 1 ? "" : before, count > 1 ? ", " : "Skipped on request: ");
        text_escape(text, path_basename(one->scenario.file));
    }
    if (count > NAMES_MAX)
        text_add(text, " and %u more, which -v lists", count - NAMES_MAX);
    text_add(text, "%s", count ? "." : "");
    return count > 0;
}

const char *suite_describe_scope(const struct suite *suite, const char *before)
{
    struct text *text = &(struct text){0};
    uint32_t sweeps = 0, baselines = 0;
    if (add_deselected(suite, before, text))
        before = " ";
    for (size_t i = 0; i < suite->found_by_name.count; i++, before = " ") {
        const char *path = suite->found_by_name.items[i];
        text_add(text, "%sTested %s", before, scenario_is_shipped(path) ? "raftsim's own " : "");
        text_escape(text, path);
        text_add(text, ".");
    }
    for (uint32_t i = 0; i < suite->count; i++)
        if (suite->cases[i].swarm && suite->cases[i].scenario.objectives.count) {
            text_add(text, "%sObjectives were not checked in the swarm.", before);
            before = " ";
        }
    uint64_t added = 0;
    for (uint32_t i = 0; i < suite->count; i++)
        added += suite->cases[i].added_seeds;
    if (added)
        text_add(text, "%sAdded %s where a change or an objective was too close to call.", before,
                 short_counted(added, "seed").text);
    for (uint32_t i = 0; suite->quick && i < suite->count; i++) {
        const struct suite_case *one = &suite->cases[i];
        if (one->refusal)
            continue;
        sweeps += one->swarm || one->scenario.seeds_given || one->scenario.sweep_expect.count > 0 ||
                  one->scenario.objectives.count > 0;
        baselines += !one->swarm && baseline_exists(one->scenario.file);
    }
    if (sweeps || baselines)
        text_add(text, "%sBecause of --quick, raftsim skipped ", before);
    if (sweeps)
        text_add(text, "%s%s", short_counted(sweeps, "sweep").text, baselines ? " and " : ".");
    if (baselines)
        text_add(text, "%s.", short_counted(baselines, "baseline").text);
    return str_take(text);
}

const char *suite_plain_name(const struct suite_case *one)
{
    return one->refusal || one->swarm ? one->scenario.file : one->scenario.name;
}

const char *suite_name(const struct suite_case *one)
{
    return one->qualified.count ? text_of(&one->qualified) : suite_plain_name(one);
}

const char *suite_failure_key(const struct suite_case *one)
{
    return one->failure_count > 0 ? one->failures[0].key : "";
}

uint32_t suite_failure_line(const struct suite_case *one)
{
    uint32_t line = one->failure_count > 0 ? one->failures[0].line : 0;
    return line ? line : 1;
}

static void add_seeds(const struct suite_case *one, const struct suite_failure *failure,
                      struct text *text)
{
    if (failure->source == SUITE_OF_BASELINE && failure->runs > 0)
        text_add(text, "%s", short_counted(failure->runs, "seed").text);
    else if (failure->source == SUITE_OF_BASELINE)
        text_add(text, "baseline");
    else if (failure->source == SUITE_OF_SWEEP)
        text_add(text, "%s", short_counted(one->seeds, "seed").text);
    else if (failure->runs > 0)
        text_add(text, "%s of %s", short_count(failure->runs).text,
                 short_counted(one->seeds, "seed").text);
    else
        text_add(text, "seed %" PRIu64, failure->seed);
}

void suite_describe_seeds(const struct suite_case *one, struct text *text)
{
    if (one->refusal)
        return;
    if (one->failure_count > 0) {
        add_seeds(one, &one->failures[0], text);
        text_add(text, "%s", one->sweep_dropped ? ", sweep skipped" : "");
        return;
    }
    if (one->seeds > 0)
        text_add(text, "%s", short_counted(one->seeds, "seed").text);
    else
        text_add(text, "seed %" PRIu64, one->scenario.seed);
    text_add(text, "%s", one->has_baseline ? ", baseline" : "");
}

/* The headline names the most serious failure; this one came with it. */
static void add_heading(const struct suite_case *one, const struct suite_failure *failure,
                        struct text *text)
{
    if (failure->source == SUITE_OF_SWEEP) {
        text_add(text, "    Checks over all seeds (%s):\n", name_of(failure));
        return;
    }
    text_add(text, "    Another failure (%s) on ", name_of(failure));
    text_add(text, "%s", failure->source == SUITE_OF_BASELINE && !failure->runs ? "the " : "");
    add_seeds(one, failure, text);
    text_add(text, ":\n");
}

/* Harms that one seed shows share its command. */
static void write_replays(const struct suite *suite, const struct suite_case *one, struct doc *doc)
{
    for (uint32_t left = one->harms; left;) {
        const struct suite_harm *harm = &one->harm[harms_pop_most_serious(&left, one->outweighed)];
        text_add(doc_paragraph(doc, "", 4), "%s", harm->words);
        if (!left || one->harm[harms_most_serious(left, one->outweighed)].seed != harm->seed)
            suite_seed_line(suite, one, harm->seed, "again", doc);
    }
}

/* Leaves out a violation that the verdict names. */
static void write_harm_list(const struct suite_case *one, struct doc *doc)
{
    const char *label = "    harms";
    uint32_t named = one->kind == SUITE_SAFETY || one->kind == SUITE_LIBRARY ? HARM_BIT(safety) : 0;
    for (uint32_t left = one->harms & ~named; left; label = "")
        text_add(doc_paragraph(doc, label, 11), "%s",
                 one->harm[harms_pop_most_serious(&left, one->outweighed)].words);
}

/* A failure has commands of its own. That of a single strict run also names its harms. */
static void add_harms(const struct suite *suite, const struct suite_case *one, struct text *text)
{
    struct doc doc = {.columns = COLUMNS_USUAL};
    if (one->failure_count == 0)
        write_replays(suite, one, &doc);
    else if (one->kind != SUITE_HARM || one->seeds > 0)
        write_harm_list(one, &doc);
    char *lines = doc_take(&doc);
    text_add(text, "%s", lines);
    free(lines);
}

static void add_baseline_warnings(const struct suite_case *one, struct text *text)
{
    struct doc doc = {.columns = COLUMNS_USUAL};
    text_add(doc_paragraph(&doc, "", 4), "%s", text_of(&one->veto));
    text_add(doc_paragraph(&doc, "", 4), "%s", text_of(&one->upgrade));
    char *lines = doc_take(&doc);
    text_add(text, "%s", lines);
    free(lines);
}

/* Names the first failing seeds, which no other command lists. The printed commands replay the
 * first. */
static void add_schedules(const struct suite_failure *failure, struct text *text)
{
    uint64_t kept = min_u64(failure->runs, SUITE_SEEDS_KEPT);
    for (uint64_t i = 0; i < kept; i++)
        text_add(text, "%s%" PRIu64, i == 0 ? "    seeds  " : ", ", failure->least[i]);
    if (failure->runs > kept)
        text_add(text, " and %s more", short_count(failure->runs - kept).text);
    text_add(text, "\n");
}

const struct scenario *suite_scenario_with_notes(const struct suite_case *one)
{
    return !one->refusal && !one->swarm && scenario_has_notes(&one->scenario) ? &one->scenario
                                                                              : NULL;
}

void suite_default_limits(const struct suite *suite, struct doc *doc)
{
    struct default_limits limits = {0};
    for (uint32_t i = 0; i < suite->count; i++)
        if (suite->cases[i].kind == SUITE_PASSED && !suite->cases[i].swarm)
            default_limits_add(&limits, &suite->cases[i].scenario, &suite->cases[i].results);
    default_limits_print(limits, doc);
}

void suite_detail(const struct suite *suite, const struct suite_case *one, struct text *text)
{
    uint32_t runs = 0, shown = one->swarm ? SWARM_FAILURES_SHOWN : FAILURES_SHOWN;
    struct doc notes = doc_terminal();
    objectives_write(&one->objectives, " ", &notes);
    notes_print(suite_scenario_with_notes(one), NULL, &notes);
    if (one->left_out)
        text_add(doc_paragraph(&notes, "", 4), "%s", one->refusal);
    char *lines = doc_take(&notes);
    text_add(text, "%s", lines);
    free(lines);
    if (one->harms)
        add_harms(suite, one, text);
    if (one->veto.count || one->upgrade.count)
        add_baseline_warnings(one, text);
    for (const char *line = one->errors; line && *line; line += strcspn(line, "\n") + 1)
        text_add(text, "    %.*s\n", (int)strcspn(line, "\n"), line);
    if (one->refusal && !one->left_out && !one->errors)
        text_add(text, "    %s\n", one->refusal);
    for (uint32_t i = 0; i < one->failure_count; i++) {
        const struct suite_failure *failure = &one->failures[i];
        if (failure->source == SUITE_OF_RUNS && runs++ >= shown)
            continue;
        if (i > 0)
            add_heading(one, failure, text);
        text_add(text, "%s", failure->detail);
        if (one->swarm && failure->runs > 1)
            add_schedules(failure, text);
    }
    if (runs > shown)
        text_add(text, "    and %s of failure\n", short_counted(runs - shown, "other kind").text);
}

char *suite_words_of_death(const struct suite *suite, const struct suite_case *one, uint64_t seed,
                           const char *why)
{
    struct doc doc = {.columns = COLUMNS_USUAL};
    doc_print(&doc, "    raftsim crashed on seed %" PRIu64 ": %s\n", seed, why);
    suite_seed_line(suite, one, seed, "again", &doc);
    return doc_take(&doc);
}
