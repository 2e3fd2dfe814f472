/* Quantiles, rates and counts, each with its interval. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/show/clients.h"
#include "sim/show/setup.h"
#include "sim/study/compare/cards.h"
#include "sim/study/report/parts.h"

/* ---- the three results ---- */

void part_tiles(const struct report_page *report_page, struct doc *doc)
{
    const struct card_side side = card_side_of_sweep(&report_page->study->sweep);
    add_result_cards(&report_page->study->subject, NULL, &side, 1, doc);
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

/* ---- all times in one table ---- */

static void add_times(struct grid *grid, const char *title, const struct result_times *times)
{
    if (times->count)
        GRID_ROW(grid, title, str_count(times->count), result_time_text(times->p50),
                 result_time_text(times->p99), result_time_text(times->longest));
    grid->columns[3].hidden &= !times->p99.known;
}

static void add_causes(struct grid *grid, const struct study *study, bool partitions)
{
    const struct results *results = &study->sweep.results;
    const struct leader_results *leaders = partitions ? &results->partitions : &results->raft;
    const char *whose = partitions        ? "Partition failover"
                        : results->topics ? str("Failover of the %s", chart_raft_leader_name(study))
                                          : "Failover";
    for (uint32_t i = 0; i < leaders->cause_count; i++) {
        const struct result_cause *cause = &leaders->failover[i];
        const char *name = str("%s[%s]", partitions ? "partition" : "failover", cause->name);
        const char *when = str("(%s)", cause->words.text);
        for (uint32_t k = 0; k < study->group_count; k++)
            if (strcmp(study->groups[k].name, name) == 0)
                when = study->groups[k].words;
        add_times(grid, str("%s %s", whose, when), &cause->times);
    }
}

/* A partition can also be unable to commit while it has a leader. */
static const char *describe_longer_stall(const struct sweep *sweep)
{
    const struct summary *stall = sweep_find(sweep, "partition.longest_outage_ms");
    bool is_longer = stall && stall->max.known &&
                     stall->max.number > 1.05 * results_longest_failover(&sweep->results).ms;
    return IF(is_longer,
              "At worst, a partition could not commit writes for %s%s, including the time that "
              "its leader waited for followers.",
              IF(stall->max_at_least, "at least "), str_span_ms(stall->max.number));
}

static void add_all_times(const struct study *study, struct doc *doc)
{
    const struct results *results = &study->sweep.results;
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
    const char *early_stop = describe_early_client_stop(study->sweep.scenario);
    DOC_SAY(doc, IF(results->waits.count && *early_stop, "About the wait: %s.", early_stop));
    uint64_t unconverged = results->raft.unconverged + results->partitions.unconverged;
    DOC_SAY(doc,
            SENTENCES(IF(unconverged, "%s did not converge.", str_counted(unconverged, "election")),
                      describe_longer_stall(&study->sweep)));
}

/* Lost writes and snapshots. Only text keeps the labels of these lines. */
static void add_outage_lines(const struct study *study, struct doc *doc)
{
    struct doc lines = {.columns = COLUMNS_USUAL};
    sweep_print_outages(&study->sweep, true, &lines);
    const char *text = str_take(doc_text(&lines));
    if (*text)
        html_element(doc_text(doc), "pre", text);
}

/* ---- phases and quantiles ---- */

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
        DOC_SAY(doc, describe_partition_phases(&study->sweep, group));
    else
        sweep_phases_table(&study->sweep, group->name,
                           str("%s %s, in ms", group->what, group->words), false, doc);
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
    if (!results_main_failover(&study->sweep.results) &&
        (study->subject.kind != SUBJECT_METRIC || !report_page->drawn))
        DOC_SAY(doc, describe_longest_failover(study));
    add_all_times(study, doc);
    if (!study->sweep.results.topics)
        add_outage_lines(study, doc);
    if (study->omits_cold_start) {
        DOC_SAY(doc, IF(results_main_failover(&study->sweep.results),
                        "No outage ended in an election, so there are no phases to show."));
        add_pictures(report_page, PLACE_TIMES, doc);
        return;
    }
    DOC_SAY(doc, sentences_for_charts(report_page, PLACE_TIMES));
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
    add_figures(report_page, PLACE_TIMES);
    doc_print(doc, "</div>\n</div>\n");
}

/* ---- terms ---- */

/* Leaves out a cause whose elections were all won at the first attempt. */
static void add_terms(struct grid *grid, const struct study *study, const struct group *group)
{
    const struct pool *pool = study->sweep.pool;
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

void part_terms(const struct report_page *report_page, struct doc *doc)
{
    struct grid grid = {.columns = {{.title = "elections"},
                                    {"n", .right = true},
                                    {"more than one term", .right = true},
                                    {"a split vote", .right = true},
                                    {"most terms", .right = true}}};
    const struct study *study = report_page->study;
    DOC_SAY(doc, str("%s.", str_capital(results_text(&study->sweep.results, RESULT_CHURN))));
    add_pictures(report_page, PLACE_TERMS, doc);
    for (uint32_t i = 0; i < study->group_count; i++)
        if (!study->groups[i].partitions)
            add_terms(&grid, study, &study->groups[i]);
    doc_grid(doc, &grid);
    DOC_SAY(doc, IF(!report_page->drawn, "Terms with no winner, across all runs: %s.",
                    sweep_failed_terms_text(&study->sweep)));
    if (!study->sweep.scenario->until_failover)
        DOC_SAY(
            doc,
            study->sweep.unplanned.hits
                ? str("Elections that replaced a healthy leader: %s.",
                      sweep_unplanned(&study->sweep))
                : str("No unplanned election replaced a healthy leader in %s of simulated time.",
                      str_span_ms(study->sweep.simulated_ms)));
}
