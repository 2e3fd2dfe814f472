#include "sim/study/suite/faults.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/interrupt.h"
#include "sim/base/object.h"
#include "sim/scenario/settings.h"
#include "sim/study/change/exercise.h"
#include "sim/study/suite/parts.h"

enum { NAMES_SHOWN = 3 };

#define SIDES "A is the cluster of the baseline, and B the current one."

/* ---- the two clusters ---- */

static bool describe_sides(struct cluster_change *change, const struct suite *suite,
                           const struct suite_case *one)
{
    struct described_cluster *saved = &change->sides[0], *now = &change->sides[1];
    const char *file = one->scenario.file;
    struct error error;
    describe_cluster(now, &one->gated, one->gated.deployed_shape);
    bool ok = describe_saved_cluster(saved, &one->baseline, &error) &&
              (!saved->spec.brokers == !now->spec.brokers ||
               refuse(&error, "only one of the two clusters has brokers"));
    if (!ok) {
        change->reason = with_full_stop(str_capital(str("%s", error.text)));
        return false;
    }
    const struct settings changes = split_cluster_changes(&suite->lenient).of_cluster;
    now->spec.flags = str(" %s%s", str_shell(file), settings_flags_as(&changes, "--set"));
    saved->spec.flags = str("%s --as-saved", now->spec.flags);
    return true;
}

/* A scenario puts its clients where its own fault needs them, which makes no other cluster. */
static const char *identity_of_cluster(const struct described_cluster *cluster)
{
    struct spec_source source = cluster->source;
    struct cluster_spec spec = cluster->spec;
    source.keys = cJSON_Duplicate(source.keys, true);
    spec.settings_source = &source;
    for (cJSON *client = cJSON_GetArrayItem(json_member(source.keys, "clients"), 0); client;
         client = client->next)
        cJSON_DeleteItemFromObjectCaseSensitive(client, "at");
    struct cluster_fault rows[CLUSTER_FAULTS_MAX];
    struct text text = {0};
    size_t count = list_standard_faults(&spec, rows);
    write_fault_scenario(&text, &spec, rows, SCENARIO_TO_TEST, &(struct error){0});
    for (size_t i = 0; i < count; i++)
        text_add(&text, " %s:%" PRIu64, rows[i].name, rows[i].topic ? rows[i].topic->count : 0);
    text_add(&text, " %" PRIu64 " %" PRIu64 " %d %d", spec.voters_together, spec.brokers_together,
             spec.voters_lose_disks, spec.brokers_lose_disks);
    cJSON_Delete(source.keys);
    return str_take(&text);
}

static void cluster_change_free(struct cluster_change *change)
{
    if (change->comparison)
        fault_comparison_close(change->comparison);
    free(change->comparison);
    described_cluster_close(&change->sides[0]);
    described_cluster_close(&change->sides[1]);
    free(change);
}

/* Returns the suite's entry for this case's change, and adds it if it is new. */
static struct cluster_change *find_or_add_change(struct suite *suite, const struct suite_case *one)
{
    struct cluster_change *change = allocate(1, sizeof *change), **end = &suite->cluster_changes;
    change->first = one;
    change->result = CLUSTER_UNDECIDED;
    change->identity = describe_sides(change, suite, one)
                           ? str("%s\n%s", identity_of_cluster(&change->sides[0]),
                                 identity_of_cluster(&change->sides[1]))
                           : change->reason;
    while (*end && strcmp((*end)->identity, change->identity) != 0)
        end = &(*end)->next;
    if (*end)
        cluster_change_free(change);
    else
        *end = change;
    return *end;
}

/* ---- the comparison ---- */

/* A comparison stops a safety violation even if the old cluster had it too, but `test` does not. */
static bool is_worse(const struct compared_fault *fault)
{
    bool was_as_bad = fault->a && fault->result.rating != RATING_WORSE &&
                      standard_row_gate(fault->b) <= VERDICT_SAFETY &&
                      standard_row_gate(fault->a) <= standard_row_gate(fault->b);
    return fault->result.gate < VERDICT_UNDECIDED && !was_as_bad;
}

static void judge_change_of_cluster(struct cluster_change *change)
{
    struct fault_comparison *all = change->comparison;
    change->result = all->gate == VERDICT_PASS ? CLUSTER_NO_WORSE : CLUSTER_UNDECIDED;
    for (const struct compared_fault *fault = all->faults; all->complete && fault < all->end;
         fault++) {
        if (!is_worse(fault))
            continue;
        change->result = CLUSTER_WORSE;
        all->leading = is_worse(all->leading) ? all->leading : fault;
    }
    if (all->stability.gate <= VERDICT_EXPECTATION &&
        all->stability.gate < stability_verdict(all->stability.sides))
        change->result = CLUSTER_WORSE;
    change->reason = with_full_stop(fault_comparison_judgement(all).reason);
}

static void compare_sides_under_faults(struct cluster_change *change, const struct suite *suite)
{
    static const struct settings no_changes = {0};
    static const struct selection all_faults = {0};
    struct fault_comparison *all = allocate(1, sizeof *all);
    for (int side = 0; side < 2; side++) {
        all->clusters[side] = &change->sides[side].spec;
        all->filed[side] = &change->sides[side].spec.setup;
        all->shapes[side] = change->sides[side].shape;
    }
    all->request =
        (struct standard_request){suite->program, &no_changes, &all_faults, .jobs = suite->workers,
                                  .stability.stall_ns = suite->stall_ns};
    all->overrides_of_a = &no_changes;
    all->tolerance = suite->tolerance;
    all->leaves_files_unjudged = true;
    struct error error;
    if (!fault_comparison_prepare(all, &error)) {
        change->reason = with_full_stop(str_capital(str("%s", error.text)));
    } else if (all->a == all->b) {
        change->result = CLUSTER_UNCHANGED;
    } else {
        fault_comparison_run(all);
        change->comparison = all;
        judge_change_of_cluster(change);
        return;
    }
    fault_comparison_close(all);
    free(all);
}

/* A comparison that could not be made is undecided. */
static void add_failure(const struct suite *suite, struct suite_case *one)
{
    const struct fault_comparison *all = one->cluster_change->comparison;
    const struct compared_fault *leading = all ? all->leading : NULL;
    suite_add_failure(one,
                      (struct suite_failure){
                          !all           ? SUITE_UNDECIDED
                          : all->crashed ? SUITE_FAULT
                                         : SUITE_WORSE,
                          SUITE_OF_FAULTS, leading ? leading->b->fault.name : STANDARD_FAULTS_NAME,
                          cluster_change_text(one->cluster_change), fault_result_subject(leading),
                          .detail = cluster_change_detail(suite, one), .seed = UINT64_MAX});
}

static uint64_t count_runs(const struct fault_comparison *all)
{
    uint64_t runs = 0;
    for (const struct compared_fault *fault = all->faults; fault < all->end; fault++)
        runs += (fault->report.runs ? 2 : 1) * fault->b->outcome.sweep.runs;
    return runs;
}

void suite_faults_run(struct suite *suite)
{
    struct suite_case *const end = suite->cases + suite->count;
    for (struct suite_case *one = suite->cases; !suite->skips_faults && one < end; one++) {
        if (!one->cluster_may_differ)
            continue;
        struct cluster_change *change = find_or_add_change(suite, one);
        strs_add(&change->scenarios, str_escaped(suite_name(one)));
        one->cluster_change = change;
    }
    for (struct cluster_change *change = suite->cluster_changes; change; change = change->next)
        if (!change->reason && interrupt_signal())
            change->reason = "The test was interrupted.";
        else if (!change->reason)
            compare_sides_under_faults(change, suite);
    for (struct suite_case *one = suite->cases; one < end; one++) {
        const struct cluster_change *change = one->cluster_change;
        if (suite_case_has_open_cluster(one) && !change->comparison && !interrupt_signal())
            add_failure(suite, one);
        if (!change || !change->comparison)
            continue;
        /* A baseline's check that still waits may lack only a run that exercises a setting. */
        if (!one->over && change->comparison->complete && change->result != CLUSTER_UNDECIDED)
            mark_settings_tested(one->baseline.runs, NOW, &one->baseline.change.unexercised);
        if (one == change->first)
            suite->ended += count_runs(change->comparison);
        if (change->result == CLUSTER_WORSE || change->comparison->crashed)
            add_failure(suite, one);
    }
}

void suite_faults_close(struct suite *suite)
{
    for (struct cluster_change *change = suite->cluster_changes, *next; change; change = next) {
        next = change->next;
        cluster_change_free(change);
    }
}

/* ---- the results in words and JSON ---- */

static struct strs faults_that_stop(const struct fault_comparison *all)
{
    struct strs names = {0};
    for (const struct compared_fault *fault = all->faults; fault < all->end; fault++)
        if (fault->result.gate < VERDICT_UNDECIDED)
            strs_add(&names, fault->b->fault.name);
    return names;
}

static const char *without_full_stop(const char *words)
{
    return str("%.*s", (int)strlen(words) - ends_with(words, "."), words);
}

/* Returns what follows "the cluster" if the comparison is undecided. */
static const char *describe_doubt(const struct fault_comparison *all)
{
    if (!all->complete)
        return "was not compared with its baseline under all standard faults";
    if (all->leading && all->leading->result.gate < VERDICT_UNDECIDED)
        return str("fails the standard fault \"%s\", as its baseline does",
                   all->leading->b->fault.title);
    if (all->leading)
        return str("may be worse than its baseline under the standard fault \"%s\"",
                   all->leading->b->fault.title);
    if (*all->lost_reserve)
        return "tolerates fewer simultaneous failures than its baseline";
    if (all->unexercised.count)
        return str("is not fully tested: %s", without_full_stop(describe_untested_changes(all)));
    return str("cannot be judged against its baseline. %s",
               without_full_stop(SENTENCES(all->stability.words, all->unjudged)));
}

/* Returns what follows "the cluster". */
static const char *describe_result(const struct cluster_change *change)
{
    const struct fault_comparison *all = change->comparison;
    if (!all)
        return "could not be compared with its baseline under the standard faults";
    const char *faults = str_counted(count_tested_faults(all->b), "standard fault");
    if (change->result == CLUSTER_WORSE && !all->leading)
        return "has less stable leaders than its baseline";
    if (change->result == CLUSTER_WORSE)
        return str("is worse than its baseline under %zu of %s", faults_that_stop(all).count,
                   faults);
    return change->result == CLUSTER_NO_WORSE
               ? str("passes the comparison with its baseline under %s", faults)
               : describe_doubt(all);
}

const char *cluster_change_text(const struct cluster_change *change)
{
    const struct fault_comparison *all = change->comparison;
    const char *text = str("the changed cluster %s", describe_result(change));
    if (change->result != CLUSTER_WORSE || !all->leading)
        return text;
    return str("%s, such as \"%s\"", text, all->leading->b->fault.title);
}

const char *cluster_change_detail(const struct suite *suite, const struct suite_case *one)
{
    const struct cluster_change *change = one->cluster_change;
    const struct fault_comparison *all = change->comparison;
    struct doc doc = {.columns = COLUMNS_USUAL};
    if (one != change->first) {
        DOC_SAY(&doc, str("The details are under %s.", change->scenarios.items[0]), .indent = 4);
    } else {
        DOC_SAY(&doc, SENTENCES(IF(all, SIDES), str_capital(change->reason)), .indent = 4);
        if (change->result == CLUSTER_WORSE && all->leading)
            DOC_SAY(&doc, str("Worse under: %s.", strs_join(faults_that_stop(all), ", ")),
                    .indent = 4);
        if (all && all->leading)
            suite_command_line("why", compared_fault_command(all, all->leading), &doc);
    }
    suite_command_line("accept", suite_save_command(suite, one), &doc);
    return str_take(doc_text(&doc));
}

static const char *describe_change(const struct cluster_change *change)
{
    return str("The changed cluster of %s %s.",
               strs_and(strs_first(change->scenarios, NAMES_SHOWN)), describe_result(change));
}

const char *suite_faults_describe(const struct suite *suite)
{
    struct strs sentences = {0};
    for (const struct cluster_change *change = suite->cluster_changes; change;
         change = change->next)
        if (change->result != CLUSTER_UNCHANGED)
            strs_add(&sentences, describe_change(change));
    for (uint32_t i = 0; suite->skips_faults && i < suite->count; i++)
        if (suite->cases[i].cluster_may_differ)
            strs_add_once(&sentences, "Skipped on request: the standard faults.");
    return strs_join(sentences, " ");
}

void suite_faults_print_tables(const struct suite *suite, struct doc *doc)
{
    for (const struct cluster_change *change = suite->cluster_changes; change;
         change = change->next) {
        if (!change->comparison)
            continue;
        if (doc->format != DOC_TEXT)
            DOC_SECTION(doc, str("Standard faults for %s", change->scenarios.items[0]));
        DOC_SAY(doc, SENTENCES(describe_change(change), SIDES, str_capital(change->reason)),
                .gap = true);
        fault_comparison_print_table(change->comparison, doc);
    }
}

cJSON *suite_faults_to_json(const struct suite *suite)
{
    static const char *const results[] = {[CLUSTER_WORSE] = "worse",
                                          [CLUSTER_UNDECIDED] = "undecided",
                                          [CLUSTER_NO_WORSE] = "passed"};
    cJSON *list = NULL;
    for (const struct cluster_change *change = suite->cluster_changes; change;
         change = change->next) {
        if (change->result == CLUSTER_UNCHANGED)
            continue;
        list = list ? list : cJSON_CreateArray();
        ADD_ITEM(list, OBJECT(KEY("scenarios", change->scenarios),
                              KEY("result", results[change->result]), KEY("reason", change->reason),
                              KEY_OR_NULL(change->comparison, "comparison",
                                          fault_comparison_to_json(change->comparison))));
    }
    return list;
}
