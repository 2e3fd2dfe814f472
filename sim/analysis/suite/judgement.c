#include "sim/analysis/suite/judgement.h"

#include <stdlib.h>

#include "sim/analysis/suite/words.h"
#include "sim/scenario/settings.h"
#include "sim/show/objectives.h"
#include "sim/show/run_judgement.h"

/* ---- one case ---- */

/* The expected harms of a library's scenarios come from their faults, so they are no warning. */
static enum judgement_word word_of(const struct suite *suite, const struct suite_case *one)
{
    if (one->kind == SUITE_NOT_RUN)
        return JUDGED_UNDECIDED;
    bool is_library_test =
        settings_have_backend(suite->settings) && (one->swarm || one->for_user_code);
    bool warns = one->kind < SUITE_AS_EXPECTED || (one->left_out && !one->deselected) ||
                 (one->kind < SUITE_PASSED && !is_library_test);
    return judgement_word_for(suite_kind_status(one->kind), light_of(true, warns));
}

const char *suite_case_word(const struct suite *suite, const struct suite_case *one)
{
    return one->kind == SUITE_SKIPPED ? "skipped" : judgement_word_name(word_of(suite, one));
}

static void add_failure(const struct suite_case *one, struct text *text)
{
    const struct suite_failure *failure = one->failures;
    if (failure->reason.count)
        text_add(text, "%s", text_of(&failure->reason));
    else if (failure->kind == SUITE_OBJECTIVE)
        text_add(text, "%s", objective_reason_text(deciding_objective(&one->objectives)));
    else
        text_add(text, "%s%s%s", suite_kind_name(failure->kind), *failure->key ? ": " : "",
                 failure->key);
}

static void add_outcome(const struct suite_case *one, struct text *text)
{
    if (one->failure_count)
        add_failure(one, text);
    else if (one->kind == SUITE_AMBER)
        text_add(text, "%s", one->harm[harms_most_serious(one->unexpected, one->outweighed)].words);
    else if (one->kind == SUITE_AS_EXPECTED)
        text_add(text, "as expected, %s",
                 one->harm[harms_most_serious(one->harms, one->outweighed)].words);
    else if (one->kind == SUITE_EXCUSED)
        text_add(text, "it " EXCUSED_PREDICATE);
    else if (one->kind == SUITE_VETOED)
        text_add(text, "a timeout is shorter than in the baseline, which is not advised");
    else if (one->kind == SUITE_UPGRADED)
        text_add(text, "the upgrade of raftsim changed the results, so the baseline is outdated");
    else if (objectives_find(&one->objectives, OBJECTIVE_MET) ||
             objectives_amber_reason(&one->objectives))
        text_add(text, "%s", objective_reason_text(deciding_objective(&one->objectives)));
    else
        text_add(text, "no check failed%s", one->swarm ? "" : ", and no harm was found");
    if (one->kind == SUITE_PASSED)
        text_add(text, "%s", unjudged_objective_text(&one->objectives));
}

static void add_case(const struct suite_case *one, struct text *text)
{
    if (one->refusal && starts_with(one->refusal, suite_name(one))) {
        text_add(text, "%s", one->refusal);
        return;
    }
    text_escape(text, suite_name(one));
    if (one->refusal || !one->over) {
        text_add(text, ": %s", one->refusal ? one->refusal : "the test stopped before it finished");
        return;
    }
    text_add(text, " (");
    suite_describe_seeds(one, text);
    text_add(text, "): ");
    add_outcome(one, text);
}

struct judgement suite_case_judgement(const struct suite *suite, const struct suite_case *one)
{
    struct judgement judgement = {.word = word_of(suite, one)};
    add_case(one, &judgement.reason);
    return judgement;
}

/* ---- the whole suite ---- */

const struct suite_case *suite_deciding_case(const struct suite *suite)
{
    uint32_t *order = suite_most_serious_first(suite);
    const struct suite_case *found = NULL;
    for (uint32_t i = 0; i < suite->count; i++) {
        const struct suite_case *one = &suite->cases[order[i]];
        if (one->kind != SUITE_NOT_RUN && word_of(suite, one) != JUDGED_PASS &&
            (!found || one->kind < found->kind))
            found = one;
    }
    free(order);
    return found;
}

static uint32_t count_cases(const struct suite *suite, enum judgement_word word)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < suite->count; i++)
        count += word_of(suite, &suite->cases[i]) == word;
    return count;
}

/* Adds how many cases have the same verdict as `deciding`, and how many more would fail CI. */
static void add_count(const struct suite *suite, const struct suite_case *deciding,
                      struct text *text)
{
    enum judgement_word word = word_of(suite, deciding);
    uint32_t count = count_cases(suite, word), undecided = count_cases(suite, JUDGED_UNDECIDED);
    text_add(text, "%u of %u scenarios ", count, suite->count);
    if (word == JUDGED_FAIL && undecided)
        text_add(text, "failed, and %u more %s undecided; ", undecided,
                 undecided == 1 ? "is" : "are");
    else if (word == JUDGED_FAIL)
        text_add(text, "failed; ");
    else if (word == JUDGED_WARN)
        text_add(text, "%s a warning; ", count == 1 ? "has" : "have");
    else
        text_add(text, "%s undecided; ", count == 1 ? "is" : "are");
}

static void add_pass(const struct suite *suite, struct text *text)
{
    uint32_t skipped = suite_count(suite, SUITE_SKIPPED);
    bool deselected = false;
    for (uint32_t i = 0; i < suite->count; i++)
        deselected |= suite->cases[i].deselected;
    if (suite->accepted_count)
        text_add(text, "no check failed, but the accepted rule %s was violated in %s",
                 suite->accepted->rule, short_counted(suite->accepted->runs, "run").text);
    else if (suite->count == 1)
        add_case(suite->cases, text);
    else if (settings_have_backend(suite->settings) && !deselected)
        text_add(text, "your library passed every scenario%s", skipped ? " that it supports" : "");
    else if (skipped)
        text_add(text, "%u of %u scenarios passed, and %u %s skipped", suite_count_passed(suite),
                 suite->count, skipped, skipped == 1 ? "was" : "were");
    else
        text_add(text, "all %u scenarios passed their checks, and no harm was found", suite->count);
    size_t length = text->count;
    for (uint32_t i = 0; suite->count > 1 && i < suite->count && text->count == length; i++)
        text_add(text, "%s", unjudged_objective_text(&suite->cases[i].objectives));
}

struct judgement suite_judgement(const struct suite *suite, int status)
{
    const struct suite_case *deciding = suite_deciding_case(suite);
    struct judgement judgement = {.word =
                                      judgement_word_for(status, light_of(true, deciding != NULL))};
    struct text *reason = &judgement.reason;
    if (status != suite_kind_status(suite_most_serious(suite)))
        text_add(reason, "%s%s",
                 judgement.word == JUDGED_UNDECIDED ? "the test was interrupted"
                                                    : "raftsim could not write its results",
                 deciding ? "; " : "");
    else if (!deciding)
        add_pass(suite, reason);
    if (deciding && suite->count > 1)
        add_count(suite, deciding, reason);
    if (deciding)
        add_case(deciding, reason);
    return judgement;
}
