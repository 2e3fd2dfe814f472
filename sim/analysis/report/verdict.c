#include "sim/analysis/report/verdict.h"

#include <inttypes.h>
#include <string.h>

#include "sim/analysis/report/parts.h"
#include "sim/show/default_limit.h"
#include "sim/show/notes.h"
#include "sim/show/terminal/page.h"
#include "sim/show/transport.h"

/* "12 broke safety, 3 failed a check": runs, the gravest first. */
static void add_failures(const struct study *study, struct text *text)
{
    static const struct {
        uint32_t verdict;
        const char *words;
    } kinds[] = {{VERDICT_DIED, "crashed raftsim"},
                 {VERDICT_NONDETERMINISTIC, "could not be reproduced"},
                 {VERDICT_SAFETY, "broke safety"},
                 {VERDICT_LIVENESS, "elected no leader although a healthy quorum was connected"},
                 {VERDICT_EXPECTATION, "failed a check"},
                 {VERDICT_UNDECIDED, "could not be decided"}};
    uint64_t harmed = sweep_count_strict_failures(&study->sweep);
    for (size_t i = 0; i < countof(kinds); i++) {
        uint64_t runs = study->sweep.verdicts[kinds[i].verdict] -
                        (kinds[i].verdict == VERDICT_EXPECTATION ? harmed : 0);
        if (runs > 0)
            text_add(text, "%s%s %s", text->count ? ", " : "", short_count(runs).text,
                     kinds[i].words);
    }
    if (harmed)
        text_add(text, "%s%s had an unexpected harm", text->count ? ", " : "",
                 short_count(harmed).text);
}

static int status_of(const struct study *study)
{
    return sweep_status(&study->sweep, study->findings, study->report.finding_count);
}

static void add_unmet(uint32_t count, const char *what, struct text *words)
{
    if (count)
        text_add(words, " %u check%s of the whole sweep %s.", count, count == 1 ? "" : "s", what);
}

/* How the runs met their expectations. Only a green sweep is called safe and live. */
static void add_expectations(const struct study *study, enum light light, struct text *words)
{
    const struct sweep *sweep = &study->sweep;
    struct unmet unmet = sweep_unmet(&study->report);
    struct short_text runs = short_counted(sweep->runs, "run");
    struct text failures = {0};
    add_failures(study, &failures);
    add_unmet(unmet.missed, "failed", words);
    add_unmet(unmet.in_doubt, "could not be judged", words);
    if (failures.count)
        text_add(words, " Of %s, %s.", runs.text, text_of(&failures));
    else if (first_unmet_objective(&sweep->objectives))
        text_add(words, " No run failed a check of its own.");
    else if (sweep->runs == 1)
        text_add(words, " The run passed its checks.");
    else if (light != LIGHT_GREEN)
        text_add(words, " All %s passed their checks.", runs.text);
    else
        text_add(words, " All %s were %s%s and passed their checks.", runs.text,
                 sweep_safe_word(sweep),
                 sweep->live < sweep->runs ? "" : ", elected a leader when they could,");
    text_close(&failures);
}

/* The first word is the verdict. An incomplete sweep has not passed, so it is red. */
static enum light add_headline(const struct study *study, struct text *words)
{
    const struct sweep *sweep = &study->sweep;
    struct text harms = {0}, lost = {0}, incomplete = {0};
    enum light light = sweep_light(sweep, status_of(study));
    sweep_describe_lost_records(sweep, &lost);
    sweep_incomplete_text(sweep, &incomplete);
    bool whole = !incomplete.count, says_but = light == LIGHT_AMBER && whole;
    (says_but ? sweep_describe_pass_warning : sweep_harms_text)(sweep, &harms);
    if (says_but)
        text_add(words, "Passed%s%s.", sweep_pass_warning_prefix(sweep), text_of(&harms));
    else if (light != LIGHT_RED)
        text_add(words, whole ? "Passed." : "Incomplete.");
    else
        text_add(words,
                 status_of(study) == verdict_status(VERDICT_UNDECIDED) ? "Undecided." : "Failed.");
    if (sweep->verdicts[VERDICT_SAFETY])
        text_add(words, " %s.", sweep_unsafe_headline(sweep));
    const struct objective_answer *answer = first_unmet_objective(&sweep->objectives);
    if (answer)
        text_add(words, " The objective %s %s.", answer->objective->text,
                 answer->state == OBJECTIVE_MISSED ? "was missed" : "is undecided");
    if (!whole)
        text_add(words, " The sweep has only %s.", text_of(&incomplete));
    if (harms.count && !says_but)
        text_add(words, " Harms: %s.", text_of(&harms));
    if (lost.count)
        text_add(words, " Lost: %s.", text_of(&lost));
    add_expectations(study, light, words);
    sweep_describe_liveness_checks(sweep, words);
    text_close(&incomplete);
    text_close(&lost);
    text_close(&harms);
    return whole ? light : LIGHT_RED;
}

enum light report_verdict(const struct study *study, struct text *words)
{
    return add_headline(study, words);
}

/* The store has only the harm's name; the run itself has its size. A run of an older store may be
 * another run today, and then gets no words. */
static void add_harm(const struct report_page *report_page, enum harm_id id, struct run *run,
                     struct doc *doc)
{
    const struct study *study = report_page->study;
    uint64_t seed = study->sweep.news[id].seed;
    struct text words = {0};
    if (run->scenario == NULL || run->seed != seed)
        run_execute(run, &study->own.scenario, seed, NULL);
    if (harms_have(run->account.harms, id))
        account_harm_text(run, id, &words);
    else
        text_add(&words, "%s", harm_at(id)->title);
    doc_print(doc, "<li>");
    add_seed(report_page, seed, doc);
    doc_print(doc, ": ");
    html_add_escaped(doc_text(doc), text_of(&words));
    sweep_seed_command(&study->report, "run", seed, doc_command(doc, "", 0));
    doc_print(doc, "</li>\n");
    text_close(&words);
}

void part_harms(const struct report_page *report_page, struct doc *doc)
{
    const struct sweep *sweep = &report_page->study->sweep;
    if (!sweep_harms(sweep))
        return;
    struct run *run = run_new();
    web_section(doc, "harms", "Harms");
    doc_print(doc, "<ul class=\"harms\">\n");
    for (uint32_t left = sweep_primary_harms(sweep); left;)
        add_harm(report_page, harms_pop_most_serious(&left, sweep->outweighed), run, doc);
    doc_print(doc, "</ul>\n");
    run_free(run);
}

void part_verdict(const struct report_page *report_page, struct doc *doc)
{
    struct text words = {0};
    enum light light = add_headline(report_page->study, &words);
    char *blank = strchr(words.data, ' ');
    must(blank != NULL);
    *blank = '\0';
    web_verdict(doc, light, words.data, blank + 1);
    objectives_write(&report_page->study->sweep.objectives, NULL, doc);
    notes_print(&report_page->study->own.scenario, NULL, doc);
    text_close(&words);
}

void part_limit(const struct report_page *report_page, struct doc *doc)
{
    struct text words = {0};
    print_default_limit_if_green(&report_page->study->own.scenario,
                                 &report_page->study->sweep.results,
                                 add_headline(report_page->study, &words), doc);
    text_close(&words);
}

/* ---- expectations ---- */

void part_expected(const struct report_page *report_page, struct doc *doc)
{
    const struct study *study = report_page->study;
    const struct sweep *sweep = &study->sweep;
    doc_print(doc, "<p>%s of %s passed their checks.</p>\n",
              short_count(sweep->verdicts[VERDICT_PASS]).text,
              short_counted(sweep->runs, "run").text);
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
    text_add(doc_table(doc, columns), "Failed with seed %" PRIu64, seed);
    for (uint32_t i = 0; i < run->finding_count; i++)
        if (!run->findings[i].held)
            finding_cells(&run->findings[i], doc);
    suggest_objectives_if_no_failover(run->findings, run->finding_count, doc);
    run_free(run);
}

static void add_failure(const struct report_page *report_page, const struct failure_group *group,
                        struct doc *doc)
{
    static const char *const kinds[] = {[VERDICT_NONDETERMINISTIC] = "Nondeterminism",
                                        [VERDICT_SAFETY] = "Safety broken",
                                        [VERDICT_LIVENESS] = "No leader",
                                        [VERDICT_EXPECTATION] = "A check failed",
                                        [VERDICT_UNDECIDED] = "Undecided",
                                        [VERDICT_DIED] = "raftsim crashed"};
    struct text words = {0};
    bool own_code = group->rule && strcmp(group->rule, LIBRARY_FAILED) == 0;
    text_add(&words, "%s in %s run%s", own_code ? "Your code failed" : kinds[group->verdict],
             short_count(group->runs).text, group->runs == 1 ? "" : "s");
    sweep_group_text(group, &words);
    html_element(doc_text(doc), "h3", text_of(&words));
    if (group->verdict == VERDICT_EXPECTATION)
        add_missed(report_page->study, group->seed, doc);
    else
        html_element(doc_text(doc), "p", group->detail);
    last_output_print(group->last_output.text, doc);
    doc_print(doc, "<p>The first such run: ");
    add_seed(report_page, group->seed, doc);
    doc_print(doc, "</p>\n");
    sweep_seed_command(&report_page->study->report, "run", group->seed, doc_command(doc, "", 0));
    text_close(&words);
}

static void add_later_rule(const struct report_page *report_page, const struct later_rule *later,
                           struct doc *doc)
{
    struct text words = {0};
    text_add(&words, "Also violated later in %s run%s: %s", short_count(later->runs).text,
             later->runs == 1 ? "" : "s", later->rule);
    html_element(doc_text(doc), "h3", text_of(&words));
    sweep_seed_command(&report_page->study->report, "run", later->seed, doc_command(doc, "", 0));
    text_close(&words);
}

void part_failures(const struct report_page *report_page, struct doc *doc)
{
    const struct sweep *sweep = &report_page->study->sweep;
    if (sweep->group_count == 0)
        return;
    doc_print(doc,
              "<section id=\"failures\">\n"
              "<h2>What failed</h2>\n"
              "<p>Runs that failed in the same way are listed once, by their lowest seed.</p>\n");
    for (size_t i = 0; i < sweep->group_count; i++)
        add_failure(report_page, &sweep->groups[i], doc);
    for (size_t i = 0; i < sweep->later_count; i++)
        add_later_rule(report_page, &sweep->later[i], doc);
    doc_print(doc, "</section>");
}
