/* Reports the runs that failed in any compared scenario, whatever the comparison shows. Every
 * output format begins with these failures. */
#include <inttypes.h>

#include "sim/analysis/compare/report.h"

struct side_failure side_failure(const struct runs *runs, uint32_t side, enum verdict verdict)
{
    struct side_failure failure = {0};
    for (uint64_t i = runs->last - runs->first + 1; i-- > 0;) {
        const struct run_facts *facts = &runs->sides[side].facts[i];
        if (verdict == VERDICT_SAFETY ? facts->broken : facts->done && facts->verdict == verdict) {
            failure.runs++;
            failure.seed = runs->first + i;
        }
    }
    if (verdict == VERDICT_SAFETY && runs->sides[side].rule[0])
        failure.seed = runs->sides[side].broken_seed;
    return failure;
}

/* Appends a sentence such as "SAFETY BROKEN under A in 3 of 20 runs (RULE), and under B in 20
 * (RULE)". Returns the index of the first failing scenario other than A (the original scenario), or
 * 0 if only A fails, or UINT32_MAX if no run has this verdict. */
static uint32_t describe_failed_scenarios(const struct compare_report *report, enum verdict verdict,
                                          const char *words, struct text *text)
{
    const struct runs *runs = report->runs;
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
    return shown;
}

void compare_print_failures(const struct compare_report *report, struct doc *doc)
{
    const struct {
        enum verdict verdict;
        const char *words, *meaning;
    } kinds[] = {
        {VERDICT_SAFETY, runs_unsafe_headline(report->runs), ""},
        {VERDICT_LIVENESS, "NO LEADER", " A healthy quorum was connected in these runs."},
        {VERDICT_UNDECIDED, "UNDECIDED",
         " These runs had no leader, reached a limit, or had a fault that hit nothing."},
    };
    const struct runs *runs = report->runs;
    for (size_t i = 0; i < countof(kinds); i++) {
        struct text words = {0};
        uint32_t side = describe_failed_scenarios(report, kinds[i].verdict, kinds[i].words, &words);
        if (side != UINT32_MAX) {
            text_add(doc_paragraph(doc, "", 0), "%s.%s", text_of(&words), kinds[i].meaning);
            if (kinds[i].verdict == VERDICT_SAFETY)
                side_print_user_failure(&runs->sides[side], doc);
            add_seed_command(report, side, side_failure(runs, side, kinds[i].verdict).seed,
                             doc_command(doc, "", 2));
            doc_print(doc, "\n");
        }
        text_close(&words);
    }
    if (runs->lost)
        text_add(doc_paragraph(doc, "", 0),
                 "raftsim crashed on %s of the seeds, first on seed %" PRIu64 " (%s)",
                 short_count(runs->lost).text, runs->lost_seed, runs->lost_why);
    uint64_t all = runs->last - runs->first + 1;
    if (runs->done < all)
        text_add(doc_paragraph(doc, "", 0), "INCOMPLETE: %s of %s%s", short_count(runs->done).text,
                 short_counted(all, "seed").text,
                 runs->done + runs->lost < all ? ", interrupted" : "");
}

bool compare_is_unsafe(const struct runs *runs)
{
    for (uint32_t side = 0; side < runs->side_count; side++)
        if (side_failure(runs, side, VERDICT_SAFETY).runs > 0)
            return true;
    return false;
}
