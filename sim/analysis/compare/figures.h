/* A finding as one number under A and one under B, for a tile, a bar chart or a row of a table. */
#ifndef SIM_ANALYSIS_COMPARE_FIGURES_H
#define SIM_ANALYSIS_COMPARE_FIGURES_H

#include "sim/analysis/compare/report.h"

struct pair_figure {
    enum { FIGURE_OF_TIMES, FIGURE_OF_AMOUNT, FIGURE_OF_OBJECTIVE } kind;
    char title[160];
    const char *unit; /* for an axis */
    bool is_time;
    struct value values[2];
    struct short_text texts[2];
    uint64_t totals[2]; /* what the values are counted out of; 0 if they are not counts */
    const char *result; /* "better", "missed" and so on */
    uint32_t objective; /* its position among B's answers */
};

struct pair_figure figure_of_harm(const struct harm_comparison *harms, uint32_t row);
struct pair_figure figure_of_acks(const struct harm_comparison *harms);
/* The statistic or rate that the sentence about this comparison names first. */
struct pair_figure figure_of_comparison(const struct comparison *c);
/* The objective, harm or criterion that the headline begins with. */
struct pair_figure figure_of_headline(const struct compare_report *report);

/* Replaces "3 of 20" by the shorter "15 %". */
void figure_as_shares(struct pair_figure *figure);
/* Begins its title with a capital, unless the title is a metric's key. */
void figure_capitalise(struct pair_figure *figure);
/* What a chart calls the metric. */
const char *figure_metric_name(const struct comparison *c);
/* Does the headline begin with an objective or check that B does not meet, if there is one? */
bool compare_limit_leads(const struct compare_report *report);

#endif
