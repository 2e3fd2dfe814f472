/* Reports the runs that failed in any compared scenario, whatever the comparison shows. */
#include <inttypes.h>

#include "sim/analysis/compare/report.h"
#include "sim/base/interrupt.h"
#include "sim/cluster/stream.h"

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

uint32_t describe_failed_runs(const struct compare_report *report, enum verdict verdict,
                              struct text *text)
{
    const struct runs *runs = report->runs;
    const char *words = verdict == VERDICT_SAFETY     ? compare_unsafe_words(runs)
                        : verdict == VERDICT_LIVENESS ? "a healthy, connected quorum had no leader"
                                                      : "the result is undecided";
    uint32_t shown = UINT32_MAX;
    for (uint32_t side = 0; side < runs->side_count; side++) {
        struct side_failure failure = side_failure(runs, side, verdict);
        if (failure.runs == 0)
            continue;
        text_add(text, "%s under %s in %s", shown == UINT32_MAX ? words : ", and",
                 side_name(report, side).text, short_count(failure.runs).text);
        if (shown == UINT32_MAX)
            text_add(text, " of %s", short_counted(runs->done, "run").text);
        if (verdict == VERDICT_SAFETY)
            text_add(text, " (%s)",
                     runs->sides[side].rule[0] ? runs->sides[side].rule : "as expected");
        if (shown == UINT32_MAX || shown == 0)
            shown = side;
    }
    text_add(text, ".");
    if (verdict == VERDICT_UNDECIDED)
        text_add(text,
                 " These runs had no leader, reached a limit, or had a fault that hit nothing.");
    return shown;
}

void describe_unfinished_runs(const struct runs *runs, struct text *text)
{
    text_add(text, "%s of %s finished", short_count(runs->done).text,
             short_counted(runs->last - runs->first + 1, "seed").text);
    if (interrupt_signal())
        text_add(text, " before raftsim was interrupted");
    if (runs->lost)
        text_add(text, "; raftsim crashed on %s of the seeds, first on seed %" PRIu64 " (%s)",
                 short_count(runs->lost).text, runs->lost_seed, runs->lost_why);
    text_add(text, ".");
}

void compare_print_failures(const struct compare_report *report, enum verdict stated,
                            struct doc *doc)
{
    static const enum verdict kinds[] = {VERDICT_SAFETY, VERDICT_LIVENESS, VERDICT_UNDECIDED};
    const struct runs *runs = report->runs;
    for (size_t i = 0; i < countof(kinds); i++) {
        struct text words = {0};
        uint32_t side = describe_failed_runs(report, kinds[i], &words);
        if (side != UINT32_MAX) {
            if (kinds[i] != stated)
                text_add(doc_paragraph(doc, "", 0), "Note: %s", text_of(&words));
            if (kinds[i] == VERDICT_SAFETY)
                side_print_user_failure(&runs->sides[side], doc);
            text_add(doc_command(doc, "", 2), "%s",
                     compare_seed_command(report, side, side_failure(runs, side, kinds[i]).seed));
            doc_print(doc, "\n");
        }
        text_close(&words);
    }
}

bool compare_is_unsafe(const struct runs *runs)
{
    for (uint32_t side = 0; side < runs->side_count; side++)
        if (side_failure(runs, side, VERDICT_SAFETY).runs > 0)
            return true;
    return false;
}
