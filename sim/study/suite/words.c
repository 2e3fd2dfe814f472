/* Describes a test case and the scope of a suite in text, for all formats. */
#include <inttypes.h>
#include <string.h>

#include "sim/scenario/find.h"
#include "sim/scenario/settings.h"
#include "sim/scenario/time_scale.h"
#include "sim/search/schedule/schedule.h"
#include "sim/show/default_limit.h"
#include "sim/show/notes.h"
#include "sim/show/settings_words.h"
#include "sim/study/suite/faults.h"
#include "sim/study/suite/parts.h"
#include "sim/study/suite/report.h"

/* `sweep` lists the other failures of a scenario, but not the swarm's. */
enum { FAILURES_SHOWN = 3, SWARM_FAILURES_SHOWN = 30 };

const char *suite_command(const struct suite *suite, const struct suite_case *one,
                          const char *command)
{
    const char *line =
        settings_command(starts_with(command, "baseline") ? &suite->lenient : suite->settings,
                         suite->program, command, one->scenario.file);
    if (strcmp(command, "baseline check") == 0 &&
        (suite->tolerance < BASELINE_TOLERANCE || suite->tolerance > BASELINE_TOLERANCE))
        return str("%s --tolerance %g%%", line, 100 * suite->tolerance);
    if (suite->runs == 0 || strcmp(command, "sweep") != 0)
        return line;
    if (suite->first_seed == 1)
        return str("%s --runs %" PRIu64, line, suite->runs);
    return str("%s --seeds %" PRIu64 "..%" PRIu64, line, suite->first_seed,
               suite->first_seed + suite->runs - 1);
}

void suite_print_accept_flags(struct strs arguments, struct doc *doc)
{
    for (size_t i = 0; i < arguments.count; i++) {
        const char *flag = str("--accept %s", str_shell(arguments.items[i]));
        if (i == 0)
            doc_print(doc, "%-*s%s", SUITE_COMMAND_COLUMN, "    known", flag);
        else if (doc_cursor(doc) + strlen(flag) + strlen("  \\") <= doc->columns)
            doc_print(doc, " %s", flag);
        else
            doc_print(doc, " \\\n%*s%s", SUITE_COMMAND_COLUMN, "", flag);
    }
    doc_print(doc, "%s", IF(arguments.count, "\n"));
}

const char *suite_seed_command(const struct suite *suite, const struct suite_case *one,
                               uint64_t seed)
{
    if (one->swarm)
        return str("%s test --schedule %" PRIu64 "%s", str_shell(suite->program), seed,
                   settings_flags(suite->settings));
    return str("%s --seed %" PRIu64, suite_command(suite, one, "run"), seed);
}

const char *suite_replay_command(const struct suite *suite, const struct suite_case *one)
{
    const struct suite_failure *failure = one->failure_count ? &one->failures[0] : NULL;
    uint32_t harms = one->unexpected ? one->unexpected : one->harms;
    if (one->left_out) /* nothing ran */
        return "";
    if (failure && failure->source == SUITE_OF_RUNS)
        return suite_seed_command(suite, one, failure->seed);
    if (failure && failure->source == SUITE_OF_SWEEP)
        return suite_command(suite, one, "sweep");
    if (failure ? failure->source == SUITE_OF_FAULTS : one->kind == SUITE_CLUSTER_OPEN) {
        const struct fault_comparison *all = one->cluster_change->comparison;
        return all && all->leading ? compared_fault_command(all, all->leading)
                                   : suite_command(suite, one, "test");
    }
    if (failure || one->kind == SUITE_MISSED_ELSEWHERE || one->kind == SUITE_VETOED ||
        one->kind == SUITE_UPGRADED)
        return suite_command(suite, one, "baseline check");
    if (one->kind == SUITE_PARTLY_CHECKED) /* no run went wrong */
        return "";
    if (!harms)
        return suite_command(suite, one, "run");
    return suite_seed_command(suite, one,
                              one->harm[harms_most_serious(harms, one->outweighed)].seed);
}

const char *suite_outcome_name(const struct suite_case *one)
{
    if (one->kind == SUITE_LIBRARY && only_elector_is_user_code(&one->scenario))
        return "elector failed";
    return one->kind == SUITE_HARM ? one->failures->key : suite_kind_name(one->kind);
}

const char *suite_describe_harms(const struct suite_case *one)
{
    struct strs harms = {0};
    for (uint32_t left = one->harms; left;)
        strs_add(&harms, one->harm[harms_pop_most_serious(&left, one->outweighed)].words);
    return strs_join(harms, "; ");
}

const char *suite_describe_ignored(const struct suite *suite)
{
    struct ignored_options all = {.bits = {0}};
    struct strs timeouts = {0}, deployed = {0};
    for (uint32_t i = 0; i < suite->count; i++) {
        const struct scenario *scenario = &suite->cases[i].scenario;
        for (size_t option = 0; option < option_count(); option++)
            if (ignored_options_have(&scenario->ignored, option))
                ignored_options_add(&all, option);
        strs_add_once(&timeouts, settings_declared_timeouts(scenario));
        if (!suite->cases[i].refusal && scenario->deployed)
            strs_add_once(&deployed, str("Using settings from %s.", scenario->deployed));
    }
    const char *names = ignored_options_text(&all, "");
    return SENTENCES(
        IF(*names, "These options were not tested, because the library ignores them: %s.", names),
        strs_join(timeouts, " "), strs_join(deployed, " "));
}

/* Names the scenarios that were left out by --only or --skip. */
static const char *describe_deselected(const struct suite *suite)
{
    enum { NAMES_MAX = 20 };
    struct strs names = {0};
    uint32_t count = 0;
    for (uint32_t i = 0; i < suite->count; i++)
        if (suite->cases[i].deselected && ++count <= NAMES_MAX)
            strs_add(&names, str_escaped(path_basename(suite->cases[i].scenario.file)));
    return IF(count, "Skipped on request: %s%s.", strs_join(names, ", "),
              IF(count > NAMES_MAX, " and %u more, which -v lists", count - NAMES_MAX));
}

static const char *describe_quick(const struct suite *suite)
{
    uint32_t sweeps = 0, baselines = 0;
    for (uint32_t i = 0; suite->quick && i < suite->count; i++) {
        const struct suite_case *one = &suite->cases[i];
        if (one->refusal)
            continue;
        sweeps += one->swarm || one->scenario.seeds_given || one->scenario.sweep_expect.count > 0 ||
                  one->scenario.objectives.count > 0 || !one->scenario.seed_given;
        baselines += !one->swarm && baseline_exists(one->scenario.file);
    }
    struct strs skipped = STRS(sweeps ? str_counted(sweeps, "sweep") : "",
                               baselines ? str_counted(baselines, "baseline") : "");
    return IF(skipped.count, "Because of --quick, raftsim skipped %s.", strs_and(skipped));
}

static const char *scale_factor(const struct suite_case *one)
{
    return one->refusal ? "" : time_scale_factor(one->scenario.description);
}

/* Gives the factors, the round trips that libraries declare, and the times that all runs had. */
static const char *describe_scaling(const struct suite *suite)
{
    struct strs factors = {0}, limits = {0}, sentences = {0};
    struct round_trip longest = {0};
    for (const struct suite_case *one = suite->cases; one < suite->cases + suite->count; one++) {
        if (one->refusal)
            continue;
        strs_add_once(&factors, scale_factor(one));
        strs_add_once(&limits, round_trip_limit_text(round_trip_strictest_library(&one->scenario)));
        longest = round_trip_max(longest, one->round_trip);
    }
    for (size_t i = 0; i < factors.count; i++) {
        uint64_t count = 0;
        for (uint32_t k = 0; k < suite->count; k++)
            count += strcmp(scale_factor(&suite->cases[k]), factors.items[i]) == 0;
        strs_add(&sentences,
                 str("The times of %s were multiplied by %s to suit the election timeout.",
                     str_counted(count, "scenario"), factors.items[i]));
    }
    strs_add(&sentences, strs_join(limits, " "));
    if (limits.count && longest.total_ns)
        strs_add(&sentences, str("Apart from faults, they take up to %s in this test.",
                                 str_span(longest.total_ns)));
    else if (factors.count && longest.total_ns)
        strs_add(&sentences,
                 str("In this test, apart from faults, %s.", round_trip_and_sync_text(longest)));
    return strs_join(sentences, " ");
}

const char *suite_describe_unchecked(const struct suite_case *one)
{
    static const char *const names[] = {
        [TIMED_RECOVERY] = "recovery (catching up, writes, reads, transfers and joins)",
        [TIMED_LIVENESS] = "liveness"};
    struct strs checks = {0};
    const char *why = NULL;
    for (enum timed_check check = 0; check < TIMED_CHECK_COUNT; check++) {
        const struct suite_unchecked *unchecked = &one->unchecked[check];
        if (!unchecked->why || one->refusal)
            continue;
        why = why ? why : unchecked->why;
        strs_add(&checks, str("%s%s", names[check],
                              IF(unchecked->runs < one->seeds, " in %s",
                                 str_counted(max_u64(unchecked->runs, 1), "run"))));
    }
    return IF(why, "%s %s not checked, because %s", strs_and(checks),
              checks.count == 1 ? "was" : "were", why);
}

/* Cases with the same checks and reason share a sentence. */
static const char *describe_all_unchecked(const struct suite *suite)
{
    enum { NAMES_MAX = 3 };
    struct strs distinct = {0}, sentences = {0};
    if (suite->count == 1 && suite->cases->kind == SUITE_PARTLY_CHECKED) /* the verdict says it */
        return "";
    for (uint32_t i = 0; i < suite->count; i++)
        strs_add_once(&distinct, suite_describe_unchecked(&suite->cases[i]));
    for (size_t k = 0; k < distinct.count; k++) {
        struct strs names = {0};
        for (uint32_t i = 0; i < suite->count; i++)
            if (strcmp(suite_describe_unchecked(&suite->cases[i]), distinct.items[k]) == 0)
                strs_add(&names, str_escaped(suite_name(&suite->cases[i])));
        strs_add(&sentences, str("In %s, %s.",
                                 names.count > NAMES_MAX ? str_counted(names.count, "scenario")
                                                         : strs_and(names),
                                 distinct.items[k]));
    }
    return strs_join(sentences, " ");
}

const char *suite_describe_scope(const struct suite *suite)
{
    struct strs tested = {0};
    uint64_t added = 0;
    for (size_t i = 0; i < suite->found_by_name.count; i++) {
        const char *path = suite->found_by_name.items[i];
        strs_add(&tested, str("Tested %s%s.", IF(scenario_is_shipped(path), "raftsim's own "),
                              str_escaped(path)));
    }
    for (uint32_t i = 0; i < suite->count; i++) {
        added += suite->cases[i].added_seeds;
        if (suite->cases[i].swarm && suite->cases[i].scenario.objectives.count)
            strs_add(&tested, "Objectives were not checked in the swarm.");
    }
    return SENTENCES(describe_deselected(suite), strs_join(tested, " "), describe_scaling(suite),
                     IF(added, "Added %s where a change or an objective was too close to call.",
                        str_counted(added, "seed")),
                     describe_quick(suite), suite_faults_describe(suite),
                     describe_all_unchecked(suite));
}

const char *suite_describe_acceptance(const struct suite_accepted *accepted)
{
    return str("%s %s in %s", accepted->argument,
               invariant_find(accepted->argument) ? "was violated" : "occurred",
               str_counted(accepted->runs, "run"));
}

const char *suite_describe_unused_acceptances(const struct suite *suite)
{
    struct strs unused = {0};
    for (size_t i = 0; i < suite->acceptance_count; i++)
        if (!suite->acceptances[i].runs)
            strs_add(&unused, str_shell(suite->acceptances[i].argument));
    return IF(unused.count, "Accepted, but did not occur in this test: %s.", strs_and(unused));
}

struct strs suite_describe_accepted(const struct suite *suite)
{
    struct strs sentences = {0};
    for (size_t i = 0; i < suite->acceptance_count; i++) {
        const struct suite_accepted *accepted = &suite->acceptances[i];
        strs_add(&sentences, IF(accepted->runs, "The accepted %s %s.",
                                invariant_find(accepted->argument) ? "rule" : "cause",
                                suite_describe_acceptance(accepted)));
        if (accepted->runs)
            strs_add(&sentences, suite_warn_of_wide_acceptance(accepted->argument));
    }
    strs_add(&sentences, suite_describe_unused_acceptances(suite));
    return sentences;
}

static const char *failed_seeds(const struct suite_case *one, const struct suite_failure *failure)
{
    if (failure->source == SUITE_OF_FAULTS)
        return "standard faults";
    if (failure->source == SUITE_OF_BASELINE && failure->runs && one->seeds > failure->runs)
        return str("%s of %s", str_counted(failure->runs, "saved seed"), str_count(one->seeds));
    if (failure->source == SUITE_OF_BASELINE)
        return failure->runs ? str_counted(failure->runs, "seed") : "baseline";
    if (failure->source == SUITE_OF_SWEEP)
        return str_counted(one->seeds, "seed");
    if (failure->runs)
        return str("%s of %s", str_count(failure->runs), str_counted(one->seeds, "seed"));
    return str("seed %" PRIu64, failure->seed);
}

const char *suite_describe_seeds(const struct suite_case *one)
{
    if (one->refusal)
        return "";
    if (one->failure_count)
        return JOIN(", ", failed_seeds(one, one->failures),
                    IF(one->sweep_dropped, "sweep skipped"));
    const char *seeds =
        one->seeds ? str_counted(one->seeds, "seed") : str("seed %" PRIu64, one->scenario.seed);
    return JOIN(", ", seeds, IF(one->has_baseline, "baseline"));
}

/* The headline names the most serious failure; this one came with it. */
static const char *heading_of(const struct suite_case *one, const struct suite_failure *failure)
{
    const char *name = failure->kind == SUITE_HARM ? failure->key : suite_kind_name(failure->kind);
    if (failure->source == SUITE_OF_SWEEP)
        return str("Checks over all seeds (%s)", name);
    return str("Another failure (%s) on %s%s", name,
               IF(failure->source >= SUITE_OF_BASELINE && !failure->runs, "the "),
               failed_seeds(one, failure));
}

/* The head has the command for the most serious harm. A failure has commands of its own. */
static void write_other_replays(const struct suite *suite, const struct suite_case *one,
                                struct doc *doc)
{
    const char *printed = suite_replay_command(suite, one);
    for (uint32_t left = one->failure_count ? 0 : one->harms; left;) {
        enum harm_id id = harms_pop_most_serious(&left, one->outweighed);
        const char *command = suite_seed_command(suite, one, one->harm[id].seed);
        if (strcmp(command, printed) != 0)
            suite_command_line(harm_at(id)->name, command, doc);
    }
}

/* Names the first failing seeds, which no other command lists. The printed commands replay the
 * first. */
static void write_schedules(const struct suite_failure *failure, struct doc *doc)
{
    struct strs seeds = {0};
    for (uint64_t i = 0; i < min_u64(failure->runs, SUITE_SEEDS_KEPT); i++)
        strs_add(&seeds, str("%" PRIu64, failure->least[i]));
    uint64_t more = failure->runs - seeds.count;
    doc_print(doc, "    seeds  %s%s\n", strs_join(seeds, ", "),
              IF(more, " and %s more", str_count(more)));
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

void suite_print_notes(const struct suite *suite, struct doc *doc)
{
    for (uint32_t i = 0; i < suite->count; i++)
        notes_print(suite_scenario_with_notes(&suite->cases[i]), suite_name(&suite->cases[i]), doc);
}

/* The reason of the first failure is the verdict. */
static void write_failures(const struct suite_case *one, struct doc *doc)
{
    uint32_t runs = 0, shown = one->swarm ? SWARM_FAILURES_SHOWN : FAILURES_SHOWN;
    for (uint32_t i = 0; i < one->failure_count; i++) {
        const struct suite_failure *failure = &one->failures[i];
        if (failure->source == SUITE_OF_RUNS && runs++ >= shown)
            continue;
        doc_print(doc, "%s", IF(i, "    %s:\n", heading_of(one, failure)));
        if (i)
            DOC_SAY(doc, failure->reason, .indent = 4);
        doc_print(doc, "%s", failure->detail);
        if (one->swarm && failure->runs > 1)
            write_schedules(failure, doc);
        if (scenario_runs_user_code(&one->scenario))
            suite_print_accept_flags(
                STRS(suite_accept_argument(one, failure->cause, failure->cause_name)), doc);
    }
    if (runs > shown)
        doc_print(doc, "    and %s of failure\n", str_counted(runs - shown, "other kind"));
}

const char *suite_case_body(const struct suite *suite, const struct suite_case *one)
{
    struct str_scope scope = str_scope_begin();
    struct doc doc = doc_terminal();
    notes_print(suite_scenario_with_notes(one), NULL, &doc);
    if (one->left_out)
        DOC_SAY(&doc, one->refusal, .indent = 4);
    doc.columns = COLUMNS_USUAL; /* as wide as the failures, which workers have laid out */
    write_other_replays(suite, one, &doc);
    if (suite_case_has_open_cluster(one) && !one->failure_count)
        doc_print(&doc, "%s", cluster_change_detail(suite, one));
    if (one->is_compared)
        baseline_write_warnings(&one->baseline, &doc);
    if (one->kind != SUITE_GOLDEN_OUTDATED) /* otherwise it is the verdict */
        DOC_SAY(&doc, one->golden_warning, .indent = 4);
    for (const char *line = one->errors; line && *line; line += strcspn(line, "\n") + 1)
        doc_print(&doc, "    %.*s\n", (int)strcspn(line, "\n"), line);
    if (one->refusal && !one->left_out && !one->errors)
        doc_print(&doc, "    %s\n", one->refusal);
    write_failures(one, &doc);
    str_scope_end(scope);
    return str_take(doc_text(&doc));
}
