/* Fills the head of a test suite, and of each of its cases. */
#include <inttypes.h>

#include "sim/base/json.h"
#include "sim/scenario/edits.h"
#include "sim/scenario/settings.h"
#include "sim/show/clients.h"
#include "sim/show/fault_words.h"
#include "sim/show/run_judgement.h"
#include "sim/show/settings_words.h"
#include "sim/study/suite/faults.h"
#include "sim/study/suite/parts.h"
#include "sim/study/suite/report.h"

enum { OTHER_FAILURES_MAX = 2 };

/* ---- one case ---- */

static struct findings case_findings(const struct suite_case *one)
{
    struct findings findings = {0};
    findings_add_caveat(&findings,
                        IF(suite_case_improved(one), "better than the %s: %s",
                           baseline_side_name(&one->baseline, one->baseline.before).label,
                           one->change_words));
    if (one->kind != SUITE_OVERTAKEN)
        findings_add_caveat(&findings, overtaken_fault_warning(&one->objectives));
    findings_add_caveat(&findings, clients_slow_request_text(&one->results, &one->objectives));
    if (one->kind == SUITE_AMBER)
        findings_add_caveat(&findings, one->missed_elsewhere);
    uint32_t named = one->kind == SUITE_SAFETY || one->kind == SUITE_LIBRARY ? HARM_BIT(safety) : 0;
    named |= one->seeds ? 0 : one->stated;
    bool is_about_own_run = !one->seeds || (one->failure_count && one->failures[0].own);
    for (uint32_t left = one->harms & ~named; left;) {
        enum harm_id id = harms_pop_most_serious(&left, one->outweighed);
        bool is_restated = is_about_own_run && harms_have(one->restated, id);
        findings_add(&findings, subject_of_harm(NULL, id),
                     is_restated ? harm_without_figure(id) : one->harm[id].words);
    }
    return findings;
}

struct head suite_case_head(const struct suite *suite, const struct suite_case *one,
                            enum doc_format format)
{
    struct head head = {.judgement = suite_case_judgement(suite, one),
                        .findings = case_findings(one),
                        .indented = true};
    if (!one->refusal && !one->swarm && (suite->count == 1 || one->kind < SUITE_AS_EXPECTED)) {
        head.ran = format == DOC_HTML && one->seeds ? str_counted(one->results.runs, "seed") : "";
        head.setup_of = &one->scenario;
        head.faults_of = fails_standard_faults(one) ? NULL : &one->scenario;
    }
    /* A terminal lists the other failures right below. */
    for (uint32_t i = 1; format != DOC_TEXT && i < one->failure_count && i <= OTHER_FAILURES_MAX;
         i++) {
        const struct suite_failure *other = &one->failures[i];
        if (other->source == SUITE_OF_RUNS && other->kind != SUITE_HARM && other->runs &&
            other->reason)
            findings_add_caveat(
                &head.findings,
                str("on %s, %s", str_counted(other->runs, "other seed"), other->reason));
    }
    objective_rows_add(&head.objectives, &one->objectives, NULL);
    if (one->kind == SUITE_UNDECIDED && one->failure_count && one->failures->runs_needed) {
        head.command = str("%s --runs %" PRIu64, suite_command(suite, one, "test"),
                           one->failures->runs_needed);
        head.command_label = "decide";
    } else if (one->failure_count ? format != DOC_TEXT : one->harms != 0) {
        /* In a terminal, the commands of a failure follow its details. */
        head.command = suite_replay_command(suite, one);
        head.command_label = "again";
    } else if (suite_case_has_gain_to_keep(one)) {
        head.command = suite_save_command(suite, one);
        head.command_label = "save";
    }
    return head;
}

const char *suite_detail(const struct suite *suite, const struct suite_case *one)
{
    struct doc doc = doc_terminal();
    const struct head head = suite_case_head(suite, one, doc.format);
    head_print_rows(&head, &doc);
    return str("%s%s", str_take(doc_text(&doc)), suite_case_body(suite, one));
}

/* ---- what changed ---- */

static struct strs edits_by_flags(const struct suite *suite, const struct scenario *scenario)
{
    struct scenario written = {0};
    struct strs edits = {0};
    struct error ignored;
    if (settings_change_runs(suite->settings) && path_is_regular(scenario->file) &&
        variant_read(&written, scenario->file, NULL, NULL, &ignored))
        edits = describe_scenario_changes(&written, scenario, suite->settings);
    scenario_close(&written);
    return edits;
}

/* Lists each edit once, with the scenarios that have it. A scenario without a baseline is compared
 * with its file, but not for the terminal, where the flags were just typed. */
static void add_changes(const struct suite *suite, enum doc_format format, struct head *head)
{
    cJSON *names_of = cJSON_CreateObject();
    bool since_baseline = false, by_flags = false;
    for (const struct suite_case *one = suite->cases; one < suite->cases + suite->count; one++) {
        if (one->refusal || one->swarm || (!one->has_baseline && format == DOC_TEXT))
            continue;
        const struct strs edits = one->has_baseline
                                      ? baseline_edits(&one->scenario, suite->settings)
                                      : edits_by_flags(suite, &one->scenario);
        since_baseline |= edits.count && one->has_baseline;
        by_flags |= edits.count && !one->has_baseline;
        for (size_t i = 0; i < edits.count; i++) {
            if (!json_member(names_of, edits.items[i]))
                cJSON_AddArrayToObject(names_of, edits.items[i]);
            cJSON_AddItemToArray(json_member(names_of, edits.items[i]),
                                 cJSON_CreateString(suite_name(one)));
        }
    }
    for (const cJSON *edit = names_of->child; edit; edit = edit->next) {
        uint32_t count = (uint32_t)cJSON_GetArraySize(edit);
        const char *where = count == 1 ? edit->child->valuestring : str_counted(count, "scenario");
        strs_add(&head->changes,
                 str("%s%s", edit->string, IF(count < suite->count, " (in %s)", where)));
    }
    head->changes_title = str("Changed %s", JOIN(" or ", IF(since_baseline, "since the baseline"),
                                                 IF(by_flags, "by flags")));
    cJSON_Delete(names_of);
}

/* ---- the whole suite ---- */

/* A terminal lists the cases right below. Other formats describe the deciding one here. */
static struct head head_of_many(const struct suite *suite, enum doc_format format)
{
    const struct suite_case *deciding = suite_deciding_case(suite);
    struct head head = {.command_label = "again", .indented = true};
    if (deciding && !deciding->refusal)
        head.command = suite_replay_command(suite, deciding);
    if (format == DOC_TEXT)
        return head;
    if (deciding)
        head.faults_of = suite_case_head(suite, deciding, format).faults_of;
    head.ran = str("%s%s", str_counted(suite->count, "scenario"),
                   IF(head.faults_of, ", including %s", scenario_title(head.faults_of)));
    if (format == DOC_MARKDOWN) /* it lists the cases too */
        return head;
    for (uint32_t i = 0; i < suite->count && head.findings.count < OTHER_FAILURES_MAX; i++) {
        const struct suite_case *one = suite->sorted[i];
        if (one != deciding && one->failure_count && !one->swarm)
            findings_add_caveat(&head.findings,
                                str("%s did not pass either (faults: %s)", suite_name(one),
                                    fails_standard_faults(one)
                                        ? "the standard ones"
                                        : planned_faults_text(&one->scenario)));
    }
    struct strs harms = {0};
    for (enum harm_id id = 0; id < HARM_COUNT; id++) {
        uint32_t count = suite_count_harm(suite, id);
        strs_add(&harms, IF(count, "%s: %s", harm_at(id)->title, str_counted(count, "scenario")));
    }
    findings_add_caveat(&head.findings, strs_join(harms, "; "));
    return head;
}

struct head suite_head(const struct suite *suite, struct judgement judgement,
                       enum doc_format format)
{
    struct head head = suite->count == 1 ? suite_case_head(suite, suite->cases, format)
                                         : head_of_many(suite, format);
    if (format == DOC_TEXT && suite_blocks_of(suite).count)
        head = (struct head){.indented = true}; /* the blocks follow */
    head.judgement = judgement;
    add_changes(suite, format, &head);
    return head;
}
