/* Reduces a finding to one number for A and one for B, to show in a tile, a bar chart or a table
 * row. */
#ifndef SIM_ANALYSIS_COMPARE_FIGURES_H
#define SIM_ANALYSIS_COMPARE_FIGURES_H

#include "sim/analysis/compare/report.h"

struct pair_figure {
    enum { FIGURE_OF_TIMES, FIGURE_OF_AMOUNT, FIGURE_OF_OBJECTIVE } kind;
    char title[160];
    const char *unit; /* label for a chart axis */
    bool is_time;
    struct value values[2];
    struct short_text texts[2];
    uint64_t totals[2]; /* denominators if the values are counts, else 0 */
    const char *result; /* the verdict, such as "better" or "missed" */
    uint32_t objective; /* index into B's objectives, for FIGURE_OF_OBJECTIVE */
};

struct pair_figure value_pair_of_harm(const struct harm_comparison *harms, uint32_t row);
struct pair_figure value_pair_of_acks(const struct harm_comparison *harms);
/* Returns A's and B's values of the statistic or rate that best shows how this metric
 * changed. */
struct pair_figure value_pair_of_comparison(const struct comparison *c);
/* Returns A's and B's values of the objective, harm or metric that the headline names first. */
struct pair_figure value_pair_of_headline(const struct compare_report *report);

/* Rewrites counts such as "3 of 20" as percentages such as "15 %". */
void value_pair_to_percentages(struct pair_figure *figure);
/* Capitalises the title, unless the title is a metric's key. */
void value_pair_capitalise_title(struct pair_figure *figure);
/* Returns the name of the metric for use in charts. */
const char *chart_metric_name(const struct comparison *c);
/* Returns true if an objective or check that B misses would come first in the headline. */
bool compare_missed_limit_comes_first(const struct compare_report *report);

#endif
