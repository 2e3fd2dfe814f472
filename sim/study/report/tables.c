/* Quantiles, rates and counts, each with its interval. */
#include <math.h>
#include <stdlib.h>

#include "sim/base/share.h"
#include "sim/study/compare/cards.h"
#include "sim/study/report/parts.h"

/* ---- the three results ---- */

void part_tiles(const struct report_page *report_page, struct doc *doc)
{
    const struct card_side side = card_side_of_sweep(&report_page->study->sweep);
    add_result_cards(&report_page->study->subject, NULL, &side, 1, doc);
}

/* All that the terminal says of a result. */
static void add_result(const struct study *study, enum result_kind kind, struct doc *doc)
{
    DOC_SAY(doc, str("%s: %s.", result_name(kind), results_text(&study->sweep.results, kind)));
}

/* Lost records, snapshots and outages of partitions. Only text keeps the labels of these lines. */
static void add_outage_lines(const struct study *study, struct doc *doc)
{
    struct doc lines = {.columns = COLUMNS_USUAL};
    sweep_print_outages(&study->sweep, true, &lines);
    const char *text = str_take(doc_text(&lines));
    if (*text)
        html_element(doc_text(doc), "pre", text);
}

const char *describe_longest_failover(const struct study *study)
{
    const struct results *results = &study->sweep.results;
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

/* ---- phases and quantiles ---- */

static void add_table(const struct study *study, const struct group *group, struct doc *doc)
{
    const char *caption = str("%s %s", group->what, group->words);
    sweep_phases_table(&study->sweep, group->name, caption, false, doc);
}

/* Rare beside the usual, or never over: a sentence says it all. */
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

void part_times(const struct report_page *report_page, struct doc *doc)
{
    const struct study *study = report_page->study;
    bool is_told_above = study->subject.kind == SUBJECT_METRIC && report_page->drawn;
    DOC_SAY(doc, is_told_above ? "" : describe_longest_failover(study));
    add_result(study, RESULT_FAILOVER, doc);
    add_result(study, RESULT_CONVERGENCE, doc);
    add_outage_lines(study, doc);
    if (study->omits_cold_start) {
        DOC_SAY(doc, IF(results_main_failover(&study->sweep.results),
                        "No outage ended in an election, so there are no phases to show."));
        sweep_watched_table(&study->sweep, doc);
        add_pictures(report_page, PLACE_TIMES, doc);
        return;
    }
    DOC_SAY(doc, sentences_for_charts(report_page, PLACE_TIMES));
    doc_print(doc,
              "<p>The tables are in ms, with the 95 %% confidence interval below each figure. An "
              "outage that has not ended counts as longer than all others.</p>\n"
              "<div class=\"figures\">\n<div class=\"tables\">\n");
    for (uint32_t i = 0; i < study->group_count; i++)
        if (has_table(study, &study->groups[i]))
            add_table(study, &study->groups[i], doc);
    sweep_watched_table(&study->sweep, doc);
    for (uint32_t i = 0; i < study->group_count; i++)
        if (!has_table(study, &study->groups[i]))
            add_sentence(&study->groups[i], doc);
    doc_print(doc, "</div>\n<div class=\"beside\">\n");
    add_figures(report_page, PLACE_TIMES, doc);
    doc_print(doc, "</div>\n</div>\n");
}

void part_download(const struct report_page *report_page, struct doc *doc)
{
    (void)report_page;
    web_csv_link(doc, "these figures, and those of every other metric,");
}

/* ---- terms ---- */

static void add_rate(struct grid *grid, const struct run_hits *sums, const struct doc *doc)
{
    struct confidence rate = hit_rate_interval(sums);
    GRID_CELL(
        grid, str_percent((double)sums->hits / (double)sums->count),
        .below = grid_interval(doc, str_number(100 * rate.low, 2), str_number(100 * rate.high, 2)));
}

static void add_terms(struct grid *grid, const struct study *study, const struct group *group,
                      const struct doc *doc)
{
    const struct pool *pool = study->sweep.pool;
    const struct metric_ref ref = metric_beside(&group->total->ref, "terms"),
                            split = metric_beside(&ref, "split_votes");
    double *terms = pool_values(pool, &ref), *splits = pool_values(pool, &split);
    double *runs = pool_field(pool, &ref, POOL_RUN),
           *outcomes = pool_field(pool, &ref, POOL_OUTCOME);
    struct run_hits rates[2] = {{0}};
    double most = 0;
    for (size_t first = 0, i = 0, rows = pool_rows(pool, &ref); first < rows; first = i) {
        uint64_t elections = 0, retried = 0, with_split = 0;
        for (; i < rows && runs[i] == runs[first]; i++) {
            if (outcomes[i] != OUTCOME_ELECTED)
                continue;
            elections++;
            retried += terms[i] > 1;
            with_split += splits[i] > 0;
            most = fmax(most, terms[i]);
        }
        run_hits_add(&rates[0], retried, elections);
        run_hits_add(&rates[1], with_split, elections);
    }
    if (rates[0].count > 0) {
        GRID_ROW(grid, group->words, str_count(rates[0].count));
        add_rate(grid, &rates[0], doc);
        add_rate(grid, &rates[1], doc);
        GRID_CELL(grid, str_number(most, 0));
    }
    free(terms);
    free(splits);
    free(runs);
    free(outcomes);
}

void part_terms(const struct report_page *report_page, struct doc *doc)
{
    struct grid grid = {.columns = {{.title = "elections"},
                                    {"n", .right = true},
                                    {"more than one term", .right = true},
                                    {"a split vote", .right = true},
                                    {"most terms", .right = true}}};
    const struct study *study = report_page->study;
    add_result(study, RESULT_CHURN, doc);
    add_pictures(report_page, PLACE_TERMS, doc);
    for (uint32_t i = 0; i < study->group_count; i++)
        if (!study->groups[i].partitions)
            add_terms(&grid, study, &study->groups[i], doc);
    doc_grid(doc, &grid);
    DOC_SAY(doc, IF(!report_page->drawn, "Terms with no winner, across all runs: %s.",
                    sweep_failed_terms_text(&study->sweep)));
    DOC_SAY(doc,
            str("Elections that replaced a healthy leader: %s.", sweep_unplanned(&study->sweep)));
}
