/* Writes a report's page. The sections follow in the page's order. */
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/html.h"
#include "sim/scenario/defaults.h"
#include "sim/scenario/settings.h"
#include "sim/show/clients.h"
#include "sim/show/default_limit.h"
#include "sim/show/gnuplot/terms.h"
#include "sim/show/notes.h"
#include "sim/show/objectives.h"
#include "sim/show/setup.h"
#include "sim/show/system.h"
#include "sim/show/terminal/page.h"
#include "sim/show/transport.h"
#include "sim/study/compare/cards.h"
#include "sim/study/report/chart.h"

#define ROW(name) &chart_##name,
static const struct chart *const charts[] = {
#include "sim/study/report/charts.def"
};
#undef ROW

struct picture {
    const struct chart *chart;
    enum chart_place place;
    const char *words; /* what it shows */
    struct chart_words about;
};

struct report_page {
    const struct study *study;
    struct site *site;
    struct picture pictures[countof(charts)]; /* the charts that have something to show */
    size_t picture_count;
    bool drawn;                      /* else gnuplot is missing */
    const char *run_files[KEPT_MAX]; /* the addresses of the pages of study->kept */
};

/* Adds "seed 7", as a link if that run has a page. */
static void add_seed(const struct report_page *page, uint64_t seed, struct doc *doc)
{
    const char *words = str("seed %" PRIu64, seed);
    for (uint32_t i = 0; i < page->study->kept_count; i++)
        if (page->study->kept[i] == seed)
            words = html_link(page->run_files[i], words);
    doc_print(doc, "%s", words);
}

/* ---- charts ---- */

/* Returns what the chart shows, or "" if it is empty. */
static const char *draw_one(const struct report_page *page, struct picture *picture)
{
    const struct chart *chart = picture->chart;
    struct diagram diagram = {.count = 0};
    if (chart->draw)
        return chart->draw(page->study, page->site);
    picture->about = chart->fill(page->study, &diagram);
    diagram_prefix_title(&diagram, page->study->title);
    struct strs words =
        STRS(IF(diagram.count, "%s: %s", text_of(&diagram.title), text_of(&diagram.note)));
    for (size_t i = 0; i < diagram.count; i++)
        strs_add(&words, IF(diagram.series[i].kind == SERIES_MARK, "%s", diagram.series[i].name));
    site_add_chart(page->site, &diagram, chart->name, NULL);
    return strs_join(words, ", ");
}

static const char *describe_longest_failover(const struct study *study)
{
    const struct results *results = &study->sweep->results;
    if (!results_main_failover(results))
        return IF(!results->raft.unconverged && !results->partitions.unconverged,
                  "No run lost a leader.");
    const char *whose = "";
    if (results->topics && !results->partitions.cause_count)
        whose = str(" of the %s", chart_raft_leader_name(study));
    else if (results->topics && !results->raft.cause_count)
        whose = " of a partition";
    return str("The longest failover%s lasted %s.", whose,
               result_time_text(results_longest_failover(results)));
}

/* The verdict states its own subject. Returns a sentence on the one that the page chose instead. */
static const char *describe_subject(const struct study *study)
{
    const struct results *results = &study->sweep->results;
    if (study->subject.kind != SUBJECT_METRIC)
        return "";
    const struct worst *worst = study->sweep->worst_count ? study->sweep->worst : NULL;
    bool has_only_stall =
        worst && worst->of_partition && !results_main_failover(results) && !results->waits.count;
    return SENTENCES(
        describe_longest_failover(study),
        IF(has_only_stall, "At worst, a partition was unavailable for writes for %s%s.",
           IF(worst->open, "at least "), str_span_ms(worst->ms)),
        IF(strcmp(study->subject.measure, RESULTS_WAIT) == 0, "The longest wait of a %s was %s.",
           results->producers ? "producer" : "client", result_time_text(results->waits.longest)));
}

/* Begins the first text below the cards with the subject. A paragraph of its own would push the
 * chart off the first screen. */
static void introduce_subject(struct report_page *page)
{
    const char **first = NULL;
    for (size_t i = 0; i < page->picture_count; i++) {
        struct picture *one = &page->pictures[i];
        if (one->place == PLACE_LEAD && one->about.sentence && *one->about.sentence) {
            first = &one->about.sentence;
            break;
        }
        if (one->place == PLACE_LEAD && !one->about.sentence && !first)
            first = &one->about.caption;
    }
    if (first)
        *first = SENTENCES(describe_subject(page->study), *first);
}

static void pictures_draw(struct report_page *page)
{
    bool passed = sweep_judgement(&page->study->report).word == JUDGED_PASS;
    bool answered[ANSWER_KINDS] = {[ANSWERS_DETAIL] = true, [ANSWERS_WHEN] = !passed};
    for (size_t i = 0; i < countof(charts); i++) {
        const struct chart *chart = charts[i];
        struct picture one = {chart, answered[chart->answers] ? chart->place : PLACE_LEAD,
                              .about.caption = chart->caption};
        one.words = draw_one(page, &one);
        if (!*one.words)
            continue;
        page->pictures[page->picture_count++] = one;
        /* On a PASS, the next chart takes the place of one that became a sentence. */
        answered[chart->answers] |= !passed || !one.about.sentence;
        answered[ANSWERS_HOW] |= passed && answered[ANSWERS_WHEN];
    }
    introduce_subject(page);
    page->drawn = page->site->drawn <= DRAWN_NO_PNG;
}

static void add_figures(const struct report_page *page, enum chart_place place)
{
    for (size_t i = 0; i < page->picture_count && page->drawn; i++) {
        const struct picture *picture = &page->pictures[i];
        if (picture->place == place && !picture->about.sentence)
            site_add_figure(page->site, picture->chart->name, picture->words,
                            picture->about.caption);
    }
}

static const char *sentences_for_charts(const struct report_page *page, enum chart_place place)
{
    struct strs sentences = {0};
    for (size_t i = 0; i < page->picture_count; i++)
        if (page->pictures[i].place == place && page->pictures[i].about.sentence)
            strs_add(&sentences, page->pictures[i].about.sentence);
    return strs_join(sentences, " ");
}

static void add_pictures(const struct report_page *page, enum chart_place place, struct doc *doc)
{
    DOC_SAY(doc, sentences_for_charts(page, place));
    doc_print(doc, "<div class=\"figures\">\n");
    add_figures(page, place);
    doc_print(doc, "</div>\n");
}

/* ---- other results files ---- */

static void add_source(const struct study *study, const struct source *source,
                       const struct doc *doc, struct grid *grid)
{
    enum { TOLD = 2 }; /* p50, p90 */
    const struct sweep *sweep = &source->sweep;
    const struct summary *summary = sweep_find(sweep, study->compared);
    must(summary != NULL);
    const char *failure =
        sweep_only_library_failed(sweep) ? "your code failed" : sweep_failure_words(VERDICT_SAFETY);
    const char *unsafe = IF(sweep->unsafe, "%s in %s", failure, str_counted(sweep->unsafe, "run"));
    GRID_ROW(grid, JOIN(": ", source->name, unsafe), str_count(summary->count + summary->unended));
    for (size_t i = 0; i < TOLD; i++)
        grid_add_cell(grid, sweep_grid_cell(sweep_quantile(summary, i), doc));
    const struct results *results = &sweep->results;
    grid_add_cell(grid, sweep_grid_cell(sweep_max(summary), doc));
    GRID_CELL(grid, results_main_failover(results)
                        ? result_time_text(results_longest_failover(results))
                        : "none");
    bool is_alike = study_shares_definitions(study, sweep);
    GRID_CELL(grid, is_alike ? result_time_text(results->waits.longest) : "not comparable");
    GRID_CELL(grid, source == study->own
                        ? "this scenario"
                        : plan_difference(&study->own->scenario, &source->scenario));
    bool harmless = !sweep_harms(sweep) && !sweep->harms_unknown;
    GRID_CELL(
        grid,
        str("%s%s", harmless ? "none" : sweep_harms_text(sweep),
            IF(!is_alike && sweep->scenario->client_count, " (by the rules of another version)")),
        .paint = harmless ? PAINT_GOOD : PAINT_WARN);
}

static void part_compared(const struct report_page *page, struct doc *doc)
{
    const struct study *study = page->study;
    if (!study->compared)
        return;
    bool is_by_wait = strcmp(study->compared, RESULTS_WAIT) == 0;
    struct grid grid = {.caption = str("Compared: %s", study->compared_words),
                        .columns = {{.title = ""},
                                    {"n", .right = true},
                                    {"p50 (ms)", .right = true},
                                    {"p90 (ms)", .right = true},
                                    {"max (ms)", .right = true},
                                    {"longest failover", .right = true},
                                    {"longest wait", .right = true,
                                     .hidden = is_by_wait || !study->sweep->results.waits.count},
                                    {.title = "settings that differ"},
                                    {.title = "harms"}}};
    for (uint32_t i = 0; i < study->source_count; i++)
        add_source(study, &study->sources[i], doc, &grid);
    DOC_SECTION(doc, "Compared with other runs", .anchor = "compared");
    doc_grid(doc, &grid);
    add_pictures(page, PLACE_COMPARED, doc);
}

/* ---- harms and failures ---- */

/* A results file has only the harm's name, so the run is repeated to describe it. */
static void add_harm(const struct report_page *page, enum harm_id id, struct run *run,
                     struct doc *doc)
{
    const struct study *study = page->study;
    uint64_t seed = study->sweep->news[id].worst.seed;
    bool repeats = replays_can_draw(study->report.replays, seed);
    if (repeats && (run->scenario == NULL || run->seed != seed))
        run_execute(run, &study->own->scenario, seed, NULL);
    const char *words = repeats && harms_have(run->account.harms, id) ? account_harm_text(run, id)
                                                                      : harm_at(id)->title;
    doc_print(doc, "<li>");
    add_seed(page, seed, doc);
    doc_print(doc, ": %s", str_html(words));
    DOC_COMMAND(doc, sweep_seed_command(&study->report, "run", seed));
    doc_print(doc, "</li>\n");
}

static void part_harms(const struct report_page *page, struct doc *doc)
{
    const struct sweep *sweep = page->study->sweep;
    if (!sweep_harms(sweep))
        return;
    struct run *run = run_new();
    DOC_SECTION(doc, "Harms", .anchor = "harms");
    doc_print(doc, "<ul class=\"harms\">\n");
    for (uint32_t left = sweep_primary_harms(sweep); left;)
        add_harm(page, harms_pop_most_serious(&left, sweep->outweighed), run, doc);
    doc_print(doc, "</ul>\n");
    run_free(run);
}

/* A results file names only the first failed check, so the run is repeated to list them all. */
static void add_missed(const struct study *study, uint64_t seed, struct doc *doc)
{
    struct grid grid = {
        str("Failed with seed %" PRIu64, seed),
        .columns = {{.title = ""}, {.title = "what"}, {.title = "wanted"}, {.title = "got"}}};
    struct run *run = run_new();
    run_execute(run, &study->own->scenario, seed, NULL);
    for (uint32_t i = 0; i < run->finding_count; i++)
        if (!run->findings[i].held)
            finding_cells(&run->findings[i], &grid);
    doc_grid(doc, &grid);
    suggest_objectives_if_no_failover(run->findings, run->finding_count, doc);
    run_free(run);
}

static void add_failure(const struct report_page *page, const struct failure_group *group,
                        struct doc *doc)
{
    html_element(doc_text(doc), "h3", sweep_group_title(group));
    if (group->verdict == VERDICT_EXPECTATION && !starts_with(group->detail, HARM_DETAIL) &&
        replays_can_draw(page->study->report.replays, group->seed))
        add_missed(page->study, group->seed, doc);
    else if (group->harm == HARM_COUNT)
        html_element(doc_text(doc), "p", group->detail);
    last_output_print(group->last_output.text, doc);
    doc_print(doc, "<p>The first such run: ");
    add_seed(page, group->seed, doc);
    doc_print(doc, "</p>\n");
    DOC_COMMAND(doc, sweep_seed_command(&page->study->report, "run", group->seed));
}

static void part_failures(const struct report_page *page, struct doc *doc)
{
    const struct sweep *sweep = page->study->sweep;
    if (sweep->group_count == 0)
        return;
    doc_print(doc,
              "<section id=\"failures\">\n"
              "<h2>What failed</h2>\n"
              "<p>Runs that failed in the same way are listed once, by their lowest seed.</p>\n");
    for (size_t i = 0; i < sweep->group_count; i++)
        add_failure(page, &sweep->groups[i], doc);
    sweep_print_later_rules(&page->study->report, doc);
    doc_print(doc, "</section>");
}

/* ---- times ---- */

static void add_times(struct grid *grid, const char *title, const struct result_times *times)
{
    if (times->count)
        GRID_ROW(grid, title, str_count(times->count), result_time_text(times->p50),
                 result_time_text(times->p99), result_time_text(times->longest));
    grid->columns[3].hidden &= !times->p99.known;
}

static void add_causes(struct grid *grid, const struct study *study, bool partitions)
{
    const struct results *results = &study->sweep->results;
    const struct leader_results *leaders = partitions ? &results->partitions : &results->raft;
    const char *whose = partitions        ? "Partition failover"
                        : results->topics ? str("Failover of the %s", chart_raft_leader_name(study))
                                          : "Failover";
    for (uint32_t i = 0; i < leaders->cause_count; i++) {
        const struct result_cause *cause = &leaders->failover[i];
        const char *name = sweep_cause_group(partitions, cause->name);
        const char *when = str("(%s)", cause->words.text);
        for (uint32_t k = 0; k < study->group_count; k++)
            if (strcmp(study->groups[k].name, name) == 0)
                when = study->groups[k].words;
        add_times(grid, str("%s %s", whose, when), &cause->times);
    }
}

static void add_all_times(const struct study *study, struct doc *doc)
{
    const struct results *results = &study->sweep->results;
    struct grid grid = {.columns = {{.title = ""},
                                    {"n", .right = true},
                                    {"p50", .right = true},
                                    {"p99", .right = true, .hidden = true},
                                    {"longest", .right = true}}};
    add_causes(&grid, study, true);
    add_causes(&grid, study, false);
    if (grid.count > 1 ||
        (grid.count && results_main_failover(results)->times.count != results->run_failover.count))
        add_times(&grid, "Longest failover of each run", &results->run_failover);
    if (results_main_failover(results))
        add_times(&grid, "Longest convergence of each run", &results->run_convergence);
    add_times(&grid, str("Longest %s wait of each run", results->producers ? "producer" : "client"),
              &results->waits);
    add_times(&grid, "First election, when the cluster starts", &results->cold_starts);
    doc_grid(doc, &grid);
    const char *clients = clients_text(results);
    DOC_SAY(doc, IF(*clients, RESULT_CLIENTS_NAME ": %s.", clients));
    const char *early_stop = describe_early_client_stop(study->sweep->scenario);
    DOC_SAY(doc, IF(results->waits.count && *early_stop, "About the wait: %s.", early_stop));
    uint64_t unconverged = results->raft.unconverged + results->partitions.unconverged;
    DOC_SAY(doc, IF(unconverged, "%s did not converge.", str_counted(unconverged, "election")));
    const struct outage_notes notes = sweep_outage_notes(study->sweep, false);
    DOC_SAY(doc, IF(*notes.lost, "Lost: %s.", notes.lost));
    DOC_SAY(doc, IF(*notes.snapshots, "Snapshots: %s.", notes.snapshots));
    DOC_SAY(doc, IF(*notes.partitions, "%s.", notes.partitions));
}

/* No metric has the last phase, in which the new leader learns of its election. It is the rest of
 * the total, provided that all means are of the same failovers. */
static const char *describe_partition_phases(const struct sweep *sweep, const struct group *group)
{
    static const char *const phases[] = {"detect", "elect"};
    const struct summary *total = group->total;
    struct strs parts = {0};
    double rest = total->mean.number;
    for (size_t i = 0; i < countof(phases); i++) {
        const struct summary *phase = sweep_phase(sweep, group->name, str("%s_ms", phases[i]));
        if (!phase)
            continue;
        if (!phase->mean.known || phase->count != total->count)
            return "";
        rest -= phase->mean.number;
        strs_add(&parts, str("%s to %s", str_span_ms(phase->mean.number), phases[i]));
    }
    return IF(parts.count && total->mean.known && !total->unended && rest >= 0,
              "%s %s took %s on average: %s, and %s for the new leader to take over.", group->what,
              group->words, str_span_ms(total->mean.number), strs_join(parts, ", "),
              str_span_ms(rest));
}

static void add_table(const struct study *study, const struct group *group, struct doc *doc)
{
    if (group->partitions)
        DOC_SAY(doc, describe_partition_phases(study->sweep, group));
    else
        sweep_phases_table(study->sweep, group->name,
                           str("%s %s, in ms", group->what, group->words), false, doc);
}

/* A group that is rare, or whose outages never ended, gets only a sentence. */
static bool has_table(const struct study *study, const struct group *group)
{
    enum { RARE = 100 };
    const struct group *usual = study_group(study, group->partitions);
    return group->total->count > 0 && (!usual || group->count * RARE >= usual->count);
}

static void add_sentence(const struct group *group, struct doc *doc)
{
    const struct summary *total = group->total;
    const char *length = total->count ? str("shortest %s", str_span_ms(total->min.number))
                                      : "all unfinished at the end of the run";
    DOC_SAY(doc,
            str("%s %s: n = %s, %s.", group->what, group->words, str_count(group->count), length));
}

static void part_times(const struct report_page *page, struct doc *doc)
{
    const struct study *study = page->study;
    if (!results_main_failover(&study->sweep->results) &&
        (study->subject.kind != SUBJECT_METRIC || !page->drawn))
        DOC_SAY(doc, describe_longest_failover(study));
    add_all_times(study, doc);
    if (study->omits_cold_start) {
        DOC_SAY(doc, IF(results_main_failover(&study->sweep->results),
                        "No outage ended in an election, so there are no phases to show."));
        add_pictures(page, PLACE_TIMES, doc);
        return;
    }
    DOC_SAY(doc, sentences_for_charts(page, PLACE_TIMES));
    doc_print(doc, "<div class=\"figures\">\n<div class=\"tables\">\n");
    bool has_phases = false;
    for (uint32_t i = 0; i < study->group_count; i++)
        if (has_table(study, &study->groups[i])) {
            add_table(study, &study->groups[i], doc);
            has_phases |= !study->groups[i].partitions;
        }
    for (uint32_t i = 0; i < study->group_count; i++)
        if (!has_table(study, &study->groups[i]))
            add_sentence(&study->groups[i], doc);
    DOC_SAY(doc, IF(has_phases, "The means of the phases add up to the total; their percentiles do "
                                "not. Small figures are 95 %% confidence intervals."));
    doc_print(doc, "</div>\n<div class=\"beside\">\n");
    add_figures(page, PLACE_TIMES);
    doc_print(doc, "</div>\n</div>\n");
}

/* ---- terms ---- */

/* Leaves out a cause whose elections were all won at the first attempt. */
static void add_terms(struct grid *grid, const struct study *study, const struct group *group)
{
    const struct pool *pool = study->sweep->pool;
    const struct metric_ref ref = metric_beside(&group->total->ref, "terms"),
                            split = metric_beside(&ref, "split_votes");
    double *terms = pool_values(pool, &ref), *splits = pool_values(pool, &split);
    double *outcomes = pool_field(pool, &ref, POOL_OUTCOME);
    uint64_t elections = 0, retried = 0, with_split = 0;
    double most = 0;
    for (size_t i = 0, rows = pool_rows(pool, &ref); i < rows; i++) {
        if (outcomes[i] != OUTCOME_ELECTED)
            continue;
        elections++;
        retried += terms[i] > 1;
        with_split += splits[i] > 0;
        most = fmax(most, terms[i]);
    }
    if (retried || with_split)
        GRID_ROW(grid, group->words, str_count(elections), str_count(retried),
                 str_count(with_split), str_number(most, 0));
    free(terms);
    free(splits);
    free(outcomes);
}

static void part_terms(const struct report_page *page, struct doc *doc)
{
    struct grid grid = {.columns = {{.title = "elections"},
                                    {"n", .right = true},
                                    {"more than one term", .right = true},
                                    {"a split vote", .right = true},
                                    {"most terms", .right = true}}};
    const struct study *study = page->study;
    DOC_SAY(doc, str("%s.", str_capital(results_text(&study->sweep->results, RESULT_CHURN))));
    add_pictures(page, PLACE_TERMS, doc);
    for (uint32_t i = 0; i < study->group_count; i++)
        if (!study->groups[i].partitions)
            add_terms(&grid, study, &study->groups[i]);
    doc_grid(doc, &grid);
    DOC_SAY(doc, IF(!page->drawn, "Terms with no winner, across all runs: %s.",
                    sweep_failed_terms_text(study->sweep)));
    if (!study->sweep->scenario->until_failover)
        DOC_SAY(
            doc,
            study->sweep->unplanned.hits
                ? str("Elections that replaced a healthy leader: %s.",
                      sweep_unplanned(study->sweep))
                : str("No unplanned election replaced a healthy leader in %s of simulated time.",
                      str_span_ms(study->sweep->simulated_ms)));
}

/* ---- individual runs ---- */

/* Appends the JSON that sim/show/pages/report/page.js needs to locate the dots. */
static void add_scatter_json(const struct scatter *scatter, struct text *html)
{
    text_add(html, "{\"x\":[%.17g,%.17g],\"y\":[%.7g,%.7g],\"log\":%d,\"runs\":[", scatter->x.from,
             scatter->x.to, scatter->y.from, scatter->y.to, scatter->y.log);
    for (size_t i = 0; i < scatter->count; i++)
        text_add(html, "%s[\"%" PRIu64 "\",%.7g]", i ? "," : "", scatter->dots[i].seed,
                 scatter->dots[i].ms);
    text_add(html, "]}");
}

/* Adds the clickable scatter plot of all runs, and a command that plots a seed. Leaves two <div>
 * elements open for the caller to close. */
static void add_run_picker(const struct report_page *page, const struct scatter *scatter,
                           struct doc *doc)
{
    doc_print(doc, "<div class=\"scatter\" data-chart='");
    add_scatter_json(scatter, doc_text(doc));
    doc_print(doc, "'>\n");
    add_figures(page, PLACE_SCATTER);
    doc_print(doc, "<div class=\"cursor\" hidden></div>\n<div>\n"
                   "<p role=\"status\">This command plots any seed:</p>\n");
    DOC_COMMAND(doc, sweep_seed_command(&page->study->report, "plot", page->study->worst_seed));
}

static void add_outage_length(const struct worst *worst, struct doc *doc)
{
    doc_print(doc, ": %s %s",
              result_time_text((struct result_time){true, worst->open, .ms = worst->ms}),
              worst->of_partition ? str("of partition outage or %s wait",
                                        worst->with_consumers ? "client" : "producer")
                                  : "without a working leader");
}

static void list_timelines(const struct report_page *page, struct doc *doc)
{
    const struct study *study = page->study;
    doc_print(doc, "<h3>Runs with a timeline</h3>\n<ul>\n");
    for (uint32_t i = 0; i < study->kept_count; i++) {
        doc_print(doc, "<li>");
        add_seed(page, study->kept[i], doc);
        for (uint32_t k = 0; k < study->sweep->worst_count; k++)
            if (study->sweep->worst[k].seed == study->kept[i])
                add_outage_length(&study->sweep->worst[k], doc);
        doc_print(doc, "%s",
                  IF(study->kept[i] == study->worst_seed, " (the %s)", study->worst_name));
        doc_print(doc, "</li>\n");
    }
    doc_print(doc, "</ul>\n");
}

/* Writes the report's section on individual runs: the scatter plot, links to the runs that have a
 * timeline, and a command that explains the worst run. */
static void part_runs(const struct report_page *page, struct doc *doc)
{
    const struct study *study = page->study;
    const struct scatter scatter = study->scatter;
    bool drawn = page->drawn && scatter.count && !scatter.sentence;
    bool has_picker = drawn && replays_can_offer_any(study->report.replays);
    if (has_picker)
        add_run_picker(page, &scatter, doc);
    else if (drawn)
        add_figures(page, PLACE_SCATTER);
    DOC_SAY(doc, scatter.sentence);
    if (study->kept_count)
        list_timelines(page, doc);
    const char *command = sweep_seed_command(&study->report, "explain", study->worst_seed);
    DOC_SAY(doc, IF(command, "This command explains the %s:", study->worst_name));
    DOC_COMMAND(doc, command);
    DOC_SAY(doc, replays_describe_refusals(study->report.replays));
    doc_print(doc, "%s", has_picker ? "</div>\n</div>\n" : "");
    add_pictures(page, PLACE_WORST, doc);
}

/* ---- the scenario, and how to reproduce the page ---- */

static const char *describe_defaults(const struct scenario *scenario)
{
    enum { SHOWN = 8 };
    cJSON *defaults = scenario_defaults(scenario);
    struct strs items = {0};
    /* A library that is not loaded may have asked for TCP. */
    if (scenario->user_code == USER_CODE_ABSENT && scenario->nodes[1].backend.build)
        cJSON_DeleteItemFromObjectCaseSensitive(defaults, "network.transport");
    for (const cJSON *one = defaults->child; one; one = one->next)
        strs_add(&items, str("%s=%s", one->string, one->valuestring));
    cJSON_Delete(defaults);
    return IF(items.count, "By default: %s.", strs_join(strs_first(items, SHOWN), ", "));
}

static void part_plan(const struct report_page *page, struct doc *doc)
{
    const struct scenario *scenario = &page->study->own->scenario;
    const struct grid settings = plan_settings(scenario);
    DOC_SAY(doc, early_stop_warning(scenario));
    DOC_SAY(doc, system_start_warning(scenario));
    DOC_SAY(doc, slow_reconnect_warning(scenario, "--set"));
    doc_print(doc,
              "<details class=\"settings\">\n<summary>All settings of the scenario</summary>\n");
    doc_grid(doc, &settings);
    DOC_SAY(doc, describe_defaults(scenario));
    doc_print(doc, "</details>");
}

static void part_again(const struct report_page *page, struct doc *doc)
{
    const struct study *study = page->study;
    const struct replays *replays = study->report.replays;
    const char *hash =
        str("The combined hash of all runs is <code>%016" PRIx64 "</code> (raftsim %s).",
            study->sweep->hash, str_html(replays ? replays->version : RAFTSIM_VERSION));
    const char *flags =
        str(" --seeds %" PRIu64 "..%" PRIu64, study->own->range.first, study->own->range.last);
    for (uint32_t i = 1; i < study->source_count; i++)
        flags = str("%s --with %s", flags, str_shell(shown_path(study->sources[i].path)));
    flags = str("%s%s", flags, IF(study->title, " --title %s", str_shell(study->title)));
    if (replays_can_offer_any(replays)) {
        doc_print(doc,
                  "<p>The same scenario and seeds give the same runs and the same page on every "
                  "machine. %s</p>\n",
                  hash);
        DOC_COMMAND(doc, str("%s%s", sweep_command(&study->report, "report"), flags));
    } else {
        doc_print(doc, "<p>This page shows the runs in a results file. %s</p>\n", hash);
        DOC_COMMAND(doc, str("%s report %s%s", study->report.program,
                             str_shell(shown_path(study->own->path)), flags));
    }
    for (uint32_t i = 1; i < study->source_count; i++) {
        const struct source *other = &study->sources[i];
        DOC_SAY(doc, str("This command produced the runs used for comparison, with raftsim %s:",
                         str_escaped(other->plan.version)));
        const char *sweep = settings_command(&other->plan.settings, study->report.program, "sweep",
                                             other->scenario.file);
        DOC_COMMAND(doc, str("%s --seeds %" PRIu64 "..%" PRIu64 " --store %s", sweep,
                             other->range.first, other->range.last, str_shell(other->path)));
    }
    doc_print(doc, "<p>This page's folder also has the charts as image files, with their data and "
                   "gnuplot scripts.</p>");
}

/* ---- the whole ---- */

void report_declare_files(struct out_folder *folder, const struct scenario *scenario)
{
    out_folder_declare(folder, "index.html");
    web_declare_csv(folder);
    out_folder_declare(folder, request_columns_file_name(chart_timeline.name));
    out_folder_declare(folder, str("runs/%s-seed[0-9]*.html", str_file_name(scenario->given_name)));
    for (size_t i = 0; i < countof(charts); i++)
        draw_file_names(&folder->declared, charts[i]->name);
}

static void add_parts(const struct report_page *page, struct doc *doc)
{
    const struct study *study = page->study;
    sweep_print_head(&study->report, doc);
    notes_print(&study->own->scenario, NULL, doc);
    const struct card_side side = card_side_of_sweep(study->sweep);
    add_result_cards(&study->subject, NULL, &side, 1, doc);
    if (page->drawn)
        add_pictures(page, PLACE_LEAD, doc);
    else
        doc_print(doc,
                  "<p class=\"missed\">The charts are missing: gnuplot is not installed. Install "
                  "it, and run the command at the end of this page.</p>");
    DOC_SAY(doc, sweep_describe_liveness_checks(study->sweep));
    print_default_limit_if_green(&study->own->scenario, &study->sweep->results,
                                 judgement_word_light(sweep_judgement(&study->report).word), doc);
    part_compared(page, doc);
    part_harms(page, doc);
    part_failures(page, doc);
    DOC_SECTION(doc, "Checks", .anchor = "expected");
    DOC_SAY(doc, sweep_describe_passed_runs(study->sweep));
    objectives_write(&study->sweep->objectives, NULL, doc);
    sweep_expected(&study->report, doc);
    DOC_SECTION(doc, "Failover in detail", .anchor = "times");
    part_times(page, doc);
    web_csv_link(doc, "the figures for all metrics");
    DOC_SECTION(doc, "Term churn in detail", .anchor = "terms");
    part_terms(page, doc);
    DOC_SECTION(doc, "Individual runs", .anchor = "worst");
    part_runs(page, doc);
    DOC_SECTION(doc, "The scenario", .anchor = "plan");
    part_plan(page, doc);
    DOC_SECTION(doc, "How to reproduce this page", .anchor = "again");
    part_again(page, doc);
    web_terms(TERMS_RESULTS | TERMS_PHASES, &study->own->scenario, doc);
}

void report_write_page(const void *of, struct site *site)
{
    const struct study *study = of;
    const struct scenario *scenario = &study->own->scenario;
    const char *title = study->title ? study->title : scenario->name;
    struct report_page page = {.study = study, .site = site};
    pictures_draw(&page);
    for (uint32_t i = 0; i < study->kept_count; i++)
        page.run_files[i] = site_add_run(
            site, (struct picture_plan){scenario, study->kept[i], study->report.program,
                                        study->report.settings, .name = scenario->given_name,
                                        .origin = {.title = title, .remark = ""}});
    add_parts(&page, &site->page);
    site_add_index(site, "report", title, scenario->description);
    site_add_results(site, report_write_csv, study, NULL);
    for (uint32_t i = 0; i < study->source_count; i++) {
        const char *why = store_error(study->sources[i].store);
        if (*why && !refuse(&site->error, "%s", why))
            site->drawn = DRAWN_FAILED;
    }
}

void report_print(const void *of, struct doc *doc)
{
    const struct study *study = of;
    const struct sweep *sweep = study->sweep;
    const char *lost = sweep_outage_notes(sweep, false).lost;
    sweep_print_head(&study->report, doc);
    DOC_SAY(doc, IF(*lost, "Lost: %s.", lost));
    DOC_SAY(doc, sweep_describe_liveness_checks(sweep));
    notes_print(sweep->scenario, NULL, doc);
    doc_print(doc, "\n");
    DOC_SAY(doc, settings_caveat(sweep->scenario));
    print_results_briefly(sweep->results, sweep_harms(sweep), doc);
    sweep_harm_commands(&study->report, doc);
    sweep_expected(&study->report, doc);
    DOC_SAY(doc, replays_describe_refusals(study->report.replays));
}
