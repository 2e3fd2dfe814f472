#include "sim/analysis/report/verdict.h"

#include <inttypes.h>
#include <string.h>

#include "sim/analysis/report/parts.h"
#include "sim/show/terminal/page.h"
#include "sim/show/transport.h"

/* "12 broke safety, 3 missed an expectation": runs, the gravest first. */
static void add_failures(const struct study *study, struct text *text)
{
    static const struct {
        uint32_t verdict;
        const char *words;
    } kinds[] = {{VERDICT_DIED, "crashed raftsim"},
                 {VERDICT_NONDETERMINISTIC, "gave two different runs"},
                 {VERDICT_SAFETY, "broke safety"},
                 {VERDICT_LIVENESS, "elected no leader although a healthy quorum was connected"},
                 {VERDICT_EXPECTATION, "missed an expectation"},
                 {VERDICT_UNDECIDED, "could not be decided"}};
    for (size_t i = 0; i < countof(kinds); i++) {
        uint64_t runs = study->sweep.verdicts[kinds[i].verdict];
        if (runs > 0)
            text_add(text, "%s%s %s", text->count ? ", " : "", short_count(runs).text,
                     kinds[i].words);
    }
}

static uint32_t count_missed(const struct study *study)
{
    uint32_t missed = 0;
    for (uint32_t i = 0; i < study->report.finding_count; i++)
        missed += !study->findings[i].held;
    return missed;
}

bool report_verdict(const struct study *study, struct text *words)
{
    const struct sweep *sweep = &study->sweep;
    struct text failures = {0}, incomplete = {0};
    uint32_t missed = count_missed(study);
    struct short_text runs = short_count(sweep->runs);
    add_failures(study, &failures);
    sweep_incomplete_text(sweep, &incomplete);
    bool held = !failures.count && !missed, whole = !incomplete.count;
    text_add(words, "%s ", !held ? "Failed." : !whole ? "Incomplete." : "Passed.");
    if (sweep->verdicts[VERDICT_SAFETY])
        text_add(words, "SAFETY BROKEN. ");
    if (!whole)
        text_add(words, "The sweep has only %s. ", text_of(&incomplete));
    if (missed)
        text_add(words, "%u expectation%s of all runs together %s missed. ", missed,
                 missed == 1 ? "" : "s", missed == 1 ? "was" : "were");
    if (failures.count)
        text_add(words, "Of %s runs %s.", runs.text, text_of(&failures));
    else if (sweep->unsafe + sweep->absent > 0)
        text_add(words, "All %s runs failed as the scenario expects.", runs.text);
    else
        text_add(words, "All %s runs were safe%s and met every expectation%s.", runs.text,
                 sweep->live < sweep->runs ? "" : ", elected a leader when they could,",
                 missed ? " of a single run" : "");
    text_add(words, " Outages: ");
    sweep_outages_text(sweep, words);
    text_add(words, ".");
    until_caveat(sweep->scenario, words);
    text_close(&incomplete);
    text_close(&failures);
    return held && whole;
}

void part_verdict(const struct leaf *leaf, struct doc *doc)
{
    struct text words = {0};
    bool passed = report_verdict(leaf->study, &words);
    size_t first = strcspn(text_of(&words), " ");
    doc_print(doc, "<p class=\"verdict %s\"><strong>%.*s</strong> <span>",
              passed ? "held" : "missed", (int)first, text_of(&words));
    html_words(doc_text(doc), text_of(&words) + first + 1);
    doc_print(doc, "</span></p>");
    text_close(&words);
}

/* ---- expectations ---- */

void part_expected(const struct leaf *leaf, struct doc *doc)
{
    const struct study *study = leaf->study;
    const struct sweep *sweep = &study->sweep;
    doc_print(doc, "<p>%s of %s runs met every expectation of a single run.</p>\n",
              short_count(sweep->verdicts[VERDICT_PASS]).text, short_count(sweep->runs).text);
    sweep_expected(&study->report, doc);
}

/* ---- failures ---- */

/* The store keeps the first that was missed: all of them, and what came instead, the run tells. */
static void add_missed(const struct study *study, uint64_t seed, struct doc *doc)
{
    static const struct doc_column columns[] = {
        {.title = ""}, {.title = "what"}, {.title = "wanted"}, {.title = "got"}, {0}};
    struct run *run = run_new();
    run_execute(run, &study->own.scenario, seed, NULL);
    text_add(doc_table(doc, columns), "Missed with seed %" PRIu64, seed);
    for (uint32_t i = 0; i < run->finding_count; i++)
        if (!run->findings[i].held)
            finding_cells(&run->findings[i], doc);
    run_free(run);
}

static void add_failure(const struct leaf *leaf, const struct failure_group *group, struct doc *doc)
{
    static const char *const kinds[] = {[VERDICT_NONDETERMINISTIC] =
                                            "Two different runs of one seed",
                                        [VERDICT_SAFETY] = "Safety broken",
                                        [VERDICT_LIVENESS] = "No leader",
                                        [VERDICT_EXPECTATION] = "Expectation missed",
                                        [VERDICT_UNDECIDED] = "Undecided",
                                        [VERDICT_DIED] = "A fault of raftsim itself"};
    struct text words = {0};
    text_add(&words, "%s in %s run%s", kinds[group->verdict], short_count(group->runs).text,
             group->runs == 1 ? "" : "s");
    if (group->rule)
        text_add(&words, ": %s", group->rule);
    html_element(doc_text(doc), "h3", text_of(&words));
    if (group->verdict == VERDICT_EXPECTATION)
        add_missed(leaf->study, group->seed, doc);
    else
        html_element(doc_text(doc), "p", group->detail);
    doc_print(doc, "<p>The first such run: ");
    add_seed(leaf, group->seed, doc);
    doc_print(doc, "</p>\n");
    sweep_seed_command(&leaf->study->report, "run", group->seed, doc_command(doc, "", 0));
    text_close(&words);
}

static void add_later_rule(const struct leaf *leaf, const struct later_rule *later, struct doc *doc)
{
    struct text words = {0};
    text_add(&words, "After the first rule, in %s run%s: %s", short_count(later->runs).text,
             later->runs == 1 ? "" : "s", later->rule);
    html_element(doc_text(doc), "h3", text_of(&words));
    sweep_seed_command(&leaf->study->report, "run", later->seed, doc_command(doc, "", 0));
    text_close(&words);
}

void part_failures(const struct leaf *leaf, struct doc *doc)
{
    const struct sweep *sweep = &leaf->study->sweep;
    if (sweep->group_count == 0)
        return;
    doc_print(doc, "<section id=\"failures\">\n"
                   "<h2>What failed</h2>\n"
                   "<p>Runs that failed in the same way are listed once, with the lowest seed that "
                   "shows it. Each command works as printed.</p>\n");
    for (size_t i = 0; i < sweep->group_count; i++)
        add_failure(leaf, &sweep->groups[i], doc);
    for (size_t i = 0; i < sweep->later_count; i++)
        add_later_rule(leaf, &sweep->later[i], doc);
    doc_print(doc, "</section>");
}

/* ---- the worst ---- */

void part_worst(const struct leaf *leaf, struct doc *doc)
{
    const struct sweep *sweep = &leaf->study->sweep;
    if (sweep->worst_count > 0)
        doc_print(doc, "<p>Those with the longest outages:</p>\n<ul>\n");
    for (uint32_t i = 0; i < sweep->worst_count; i++) {
        doc_print(doc, "<li>");
        add_seed(leaf, sweep->worst[i].seed, doc);
        doc_print(doc, ": ");
        sweep_worst_text(&sweep->worst[i], doc_text(doc));
        doc_print(doc, "</li>\n");
    }
    if (sweep->worst_count > 0)
        doc_print(doc, "</ul>\n");
    sweep_seed_command(&leaf->study->report, "explain", study_worst_seed(leaf->study),
                       doc_command(doc, "", 0));
    add_pictures(leaf, PLACE_WORST, doc);
}
