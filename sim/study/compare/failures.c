/* Reports the runs that failed in any compared scenario, whatever the comparison shows. */
#include "sim/cluster/stream.h"
#include "sim/study/compare/report.h"
#include "sim/study/sweep/page.h"

struct side_failure side_failure(const struct runs *runs, uint32_t side, enum verdict verdict)
{
    const struct sweep *sweep = &runs->sides[side].sweep;
    struct side_failure failure = {sweep->verdicts[verdict], sweep->first_seeds[verdict]};
    if (verdict != VERDICT_SAFETY)
        return failure;
    /* A violation counts even if the scenario expects it. */
    return (struct side_failure){sweep->unsafe,
                                 failure.runs ? failure.seed : sweep->harms[HARM_safety].seed};
}

enum verdict compare_worst_run(const struct runs *runs)
{
    enum verdict worst = VERDICT_PASS;
    for (uint32_t side = 0; side < runs->side_count; side++)
        if (runs_verdict(runs, side) < worst)
            worst = runs_verdict(runs, side);
    return worst;
}

const char *compare_unsafe_words(const struct runs *runs)
{
    const struct scenario *failed = runs_failed_library(runs);
    if (!failed)
        return "a safety rule was violated";
    return only_elector_is_user_code(failed) ? "the elector failed" : "the library failed";
}

/* Returns the first side other than A with runs of this verdict, or else A. */
static uint32_t example_side(const struct runs *runs, enum verdict verdict)
{
    for (uint32_t side = 1; side < runs->side_count; side++)
        if (side_failure(runs, side, verdict).runs)
            return side;
    return 0;
}

static const char *failed_runs_text(const struct compare_report *report, enum verdict verdict)
{
    const struct runs *runs = report->runs;
    const char *words = verdict == VERDICT_SAFETY      ? compare_unsafe_words(runs)
                        : verdict == VERDICT_LIVENESS  ? "a healthy, connected quorum had no leader"
                        : verdict == VERDICT_UNDECIDED ? "the result is undecided"
                                                       : sweep_failure_words(verdict);
    struct strs sides = {0};
    for (uint32_t side = 0; side < runs->side_count; side++) {
        uint64_t count = side_failure(runs, side, verdict).runs;
        const char *rule = *runs->sides[side].rule ? runs->sides[side].rule : "as expected";
        strs_add(&sides, IF(count, "under %s in %s%s%s", side_name(report, side), str_count(count),
                            IF(!sides.count, " of %s", str_counted(runs->done, "run")),
                            IF(verdict == VERDICT_SAFETY, " (%s)", rule)));
    }
    return SENTENCES(
        str("%s %s.", words, strs_join(sides, ", and ")),
        IF(verdict == VERDICT_NONDETERMINISTIC, "Your code may keep state between runs."),
        IF(verdict == VERDICT_UNDECIDED,
           "These runs had no leader, reached a limit, or had a fault that hit nothing."));
}

struct judgement judge_failed_runs(const struct compare_report *report, enum verdict verdict)
{
    const char *rule = report->runs->sides[example_side(report->runs, verdict)].rule;
    return judgement_about(subject_of_failed_runs(verdict, rule),
                           judgement_word_for(verdict_status(verdict), LIGHT_RED),
                           failed_runs_text(report, verdict));
}

void compare_print_failures(const struct compare_report *report, enum verdict stated,
                            struct doc *doc)
{
    static const enum verdict kinds[] = {VERDICT_NONDETERMINISTIC, VERDICT_SAFETY, VERDICT_LIVENESS,
                                         VERDICT_UNDECIDED};
    const struct runs *runs = report->runs;
    for (size_t i = 0; i < countof(kinds); i++) {
        uint32_t side = example_side(runs, kinds[i]);
        struct side_failure failure = side_failure(runs, side, kinds[i]);
        if (!failure.runs)
            continue;
        DOC_SAY(doc, IF(kinds[i] != stated, "Note: %s", failed_runs_text(report, kinds[i])));
        if (kinds[i] == VERDICT_SAFETY)
            side_print_user_failure(&runs->sides[side], doc);
        DOC_COMMAND(doc, compare_seed_command(report, side, failure.seed), .indent = 2);
        doc_print(doc, "\n");
    }
}

bool compare_is_unsafe(const struct runs *runs)
{
    return runs->sides[example_side(runs, VERDICT_SAFETY)].sweep.unsafe > 0;
}
