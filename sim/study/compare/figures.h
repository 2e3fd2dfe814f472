/* Summarises one result of a comparison, such as a harm or a metric, as two numbers: one for A (the
 * original scenario) and one for B (the changed one). Reports show the numbers in a summary box, a
 * bar chart or a table row. */
#ifndef SIM_STUDY_COMPARE_FIGURES_H
#define SIM_STUDY_COMPARE_FIGURES_H

#include "sim/study/compare/limit_charts.h"
#include "sim/study/compare/report.h"

struct result_summary {
    enum { SUMMARY_OF_TIMES, SUMMARY_OF_AMOUNT, SUMMARY_OF_OBJECTIVE } kind;
    const char *title;
    const char *unit; /* label for a chart axis */
    bool is_time, is_share;
    struct value values[2];
    const char *texts[2];
    const char *result;  /* the verdict, such as "better" or "missed" */
    bool is_metric_name; /* the title begins with a metric's name, which must keep its case */
    bool is_main_result; /* the table of convergence, term churn and failover has it already */
};

struct result_summary summarise_harm(const struct harm_comparison *harms, uint32_t row);
struct result_summary summarise_riskier_ack_runs(const struct harm_comparison *harms);
/* Returns both scenarios' values of the statistic or rate that best shows how this metric
 * changed. */
struct result_summary summarise_metric_change(const struct comparison *c);
/* Returns both scenarios' values of the judgement's subject. */
struct result_summary summarise_main_result(const struct compare_report *report);
/* Fills a card with the two figures that the verdict quotes. Returns false if the subject has a
 * card of its own, as an objective or a harm does. */
bool find_quoted_figures(const struct compare_report *report, const struct subject *subject,
                         struct web_tile *card);
/* Returns the main result without objectives: the change's overriding reason, else its main harm,
 * else `metric`.
 */
struct result_summary summarise_change(const struct change_verdict *change, bool harms_first,
                                       const struct comparison *metric);

/* In draw.c. Adds both scenarios' percentile curves, and marks their p99 or p50. `names` are short,
 * for the marks; `labels` are for the legend. */
void chart_both_curves(const struct comparison *c, const char *const names[2],
                       const char *const labels[2], struct diagram *diagram);
/* Returns true for a harm, a broken rule, liveness and failed checks. */
bool is_counted_in_runs(const struct subject *subject);
/* Returns each side's runs with such a subject. If those counts are all equal, or only none and
 * all, the bars show how much of the harm a run had. */
struct bar_chart bars_of_runs_with_subject(const struct compare_report *report,
                                           const struct subject *subject);
/* Returns no bars unless the summary is of an amount. */
struct bar_chart bars_of_summary(const struct result_summary *summary, const char *const names[2]);
/* Adds a bar for each scenario, if the summary is of an amount. */
void chart_both_amounts(const struct result_summary *summary, const char *const names[2],
                        struct diagram *diagram);

/* Returns the title with a capital letter, unless it is a metric's key. */
const char *result_summary_heading(const struct result_summary *summary);
/* Returns the name of the metric for use in charts. */
const char *chart_metric_name(const struct comparison *c);

#endif
