/* Prints how changed clusters compare with their baselines under the standard faults. */
#include <string.h>

#include "sim/base/object.h"
#include "sim/study/change/exercise.h"
#include "sim/study/suite/faults.h"
#include "sim/study/suite/parts.h"

enum { NAMES_SHOWN = 3 };

#define SIDES "A is the cluster of the baseline, and B the current one."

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
