/* Whether it held, and what failed. */
#include <inttypes.h>
#include <string.h>

#include "sim/analysis/report/parts.h"
#include "sim/analysis/report/report.h"

void add_box(const struct study *study, const char *command, const char *rest, struct text *html)
{
    struct text words = {0};
    sweep_command(&study->report, command, &words);
    text_add(&words, "%s", rest);
    text_add(html, "<pre><code>");
    html_words(html, text_of(&words));
    text_add(html, "</code></pre>\n");
    text_close(&words);
}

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
        text_add(words,
                 "All %s runs were safe, elected a leader when they could, and met every "
                 "expectation%s.",
                 runs.text, missed ? " of a single run" : "");
    text_add(words, " Outages: ");
    sweep_outages_text(sweep, words);
    text_add(words, ".");
    text_close(&incomplete);
    text_close(&failures);
    return held && whole;
}

void part_verdict(const struct leaf *leaf, struct text *html)
{
    struct text words = {0};
    bool passed = report_verdict(leaf->study, &words);
    size_t first = strcspn(text_of(&words), " ");
    text_add(html, "<p class=\"verdict %s\"><strong>%.*s</strong> <span>",
             passed ? "held" : "missed", (int)first, text_of(&words));
    html_words(html, text_of(&words) + first + 1);
    text_add(html, "</span></p>");
    text_close(&words);
}

/* ---- expectations ---- */

static void add_finding(const struct finding *finding, struct text *html)
{
    const char *wanted = finding->bound ? finding->bound->text : finding->expectation->word;
    text_add(html, "<tr><td class=\"%s\">%s</td>", finding->held ? "held" : "missed",
             finding->held ? "held" : "missed");
    html_element(html, "td", finding->expectation->text);
    html_element(html, "td", wanted);
    html_element(html, "td", finding->got_text);
    text_add(html, "</tr>\n");
}

/* The missed ones first; of `held_too`, the others after them. */
static void add_findings(const char *caption, const struct finding *findings, uint32_t count,
                         bool held_too, struct text *html)
{
    text_add(html,
             "<div class=\"scroll\"><table>\n<caption>%s</caption>\n"
             "<thead><tr><th scope=\"col\"></th><th scope=\"col\">what</th><th "
             "scope=\"col\">wanted</th><th scope=\"col\">got</th></tr></thead>\n<tbody>\n",
             caption);
    for (int held = 0; held <= held_too; held++)
        for (uint32_t i = 0; i < count; i++)
            if (findings[i].held == (held == 1))
                add_finding(&findings[i], html);
    text_add(html, "</tbody></table></div>");
}

void part_expected(const struct leaf *leaf, struct text *html)
{
    const struct study *study = leaf->study;
    const struct sweep *sweep = &study->sweep;
    text_add(html, "<p>%s of %s runs met every expectation of a single run.</p>\n",
             short_count(sweep->verdicts[VERDICT_PASS]).text, short_count(sweep->runs).text);
    if (study->report.finding_count > 0)
        add_findings("Of all runs together", study->findings, study->report.finding_count, true,
                     html);
}

/* ---- failures ---- */

/* The store keeps the first that was missed: all of them, and what came instead, the run tells. */
static void add_missed(const struct study *study, uint64_t seed, struct text *html)
{
    struct run *run = run_new();
    struct text caption = {0};
    run_execute(run, &study->own.scenario, seed, NULL);
    text_add(&caption, "Missed with seed %" PRIu64, seed);
    add_findings(text_of(&caption), run->findings, run->finding_count, false, html);
    text_add(html, "\n");
    text_close(&caption);
    run_free(run);
}

static void add_failure(const struct leaf *leaf, const struct failure_group *group,
                        struct text *html)
{
    static const char *const kinds[] = {[VERDICT_NONDETERMINISTIC] =
                                            "Two different runs of one seed",
                                        [VERDICT_SAFETY] = "Safety broken",
                                        [VERDICT_LIVENESS] = "No leader",
                                        [VERDICT_EXPECTATION] = "Expectation missed",
                                        [VERDICT_UNDECIDED] = "Undecided",
                                        [VERDICT_DIED] = "A fault of raftsim itself"};
    struct text words = {0}, seed = {0};
    text_add(&words, "%s in %s run%s", kinds[group->verdict], short_count(group->runs).text,
             group->runs == 1 ? "" : "s");
    if (group->rule)
        text_add(&words, ": %s", group->rule);
    html_element(html, "h3", text_of(&words));
    if (group->verdict == VERDICT_EXPECTATION)
        add_missed(leaf->study, group->seed, html);
    else
        html_element(html, "p", group->detail);
    text_add(&seed, " --seed %" PRIu64, group->seed);
    text_add(html, "<p>The first such run: ");
    add_seed(leaf, group->seed, html);
    text_add(html, "</p>\n");
    add_box(leaf->study, "run", text_of(&seed), html);
    text_close(&words);
    text_close(&seed);
}

void part_failures(const struct leaf *leaf, struct text *html)
{
    const struct sweep *sweep = &leaf->study->sweep;
    if (sweep->group_count == 0)
        return;
    text_add(html, "<section id=\"failures\">\n"
                   "<h2>What failed</h2>\n"
                   "<p>Runs that failed in the same way are listed once, with the lowest seed that "
                   "shows it. Each command works as printed.</p>\n");
    for (size_t i = 0; i < sweep->group_count; i++)
        add_failure(leaf, &sweep->groups[i], html);
    text_add(html, "</section>");
}

/* ---- the worst ---- */

void part_worst(const struct leaf *leaf, struct text *html)
{
    const struct sweep *sweep = &leaf->study->sweep;
    if (sweep->worst_count > 0)
        text_add(html, "<p>Those with the longest outages:</p>\n<ul>\n");
    for (uint32_t i = 0; i < sweep->worst_count; i++) {
        text_add(html, "<li>");
        add_seed(leaf, sweep->worst[i].seed, html);
        text_add(html, ": ");
        sweep_worst_text(&sweep->worst[i], html);
        text_add(html, "</li>\n");
    }
    if (sweep->worst_count > 0)
        text_add(html, "</ul>\n");
    struct text seed = {0};
    text_add(&seed, " --seed %" PRIu64, study_worst_seed(leaf->study));
    add_box(leaf->study, "explain", text_of(&seed), html);
    text_close(&seed);
    add_pictures(leaf, true, html);
}
