/* The parts that a report's page is made of; private to this folder. */
#ifndef SIM_STUDY_REPORT_PARTS_H
#define SIM_STUDY_REPORT_PARTS_H

#include "sim/base/html.h"
#include "sim/show/gnuplot/web.h"
#include "sim/study/report/chart.h"
#include "sim/study/report/study.h"

struct picture {
    const struct chart *chart;
    enum chart_place place;
    const char *words; /* what it shows */
    struct chart_words about;
};

/* What the parts of the page are about. */
struct report_page {
    const struct study *study;
    struct site *site;
    struct picture *pictures; /* those that have something to show; in the scope of str.h */
    size_t picture_count;
    bool drawn;                      /* else gnuplot is missing */
    const char *run_files[KEPT_MAX]; /* the addresses of the pages of study->kept */
};

void pictures_draw(struct report_page *page);
/* The sentences that replace charts of that place. */
const char *sentences_for_charts(const struct report_page *report_page, enum chart_place place);
/* The charts of that place, one after the other; or side by side. */
void add_figures(const struct report_page *report_page, enum chart_place place);
void add_pictures(const struct report_page *report_page, enum chart_place place, struct doc *doc);

/* "seed 7", as a link if that run has a page. */
void add_seed(const struct report_page *report_page, uint64_t seed, struct doc *doc);

const char *describe_longest_failover(const struct study *study);

/* Parts of the page; report.c has their order. */
void part_remarks(const struct report_page *report_page, struct doc *doc);
void part_lead(const struct report_page *report_page, struct doc *doc);
void part_harms(const struct report_page *report_page, struct doc *doc);
void part_tiles(const struct report_page *report_page, struct doc *doc);
void part_plan(const struct report_page *report_page, struct doc *doc);
void part_expected(const struct report_page *report_page, struct doc *doc);
void part_times(const struct report_page *report_page, struct doc *doc);
void part_compared(const struct report_page *report_page, struct doc *doc);
void part_terms(const struct report_page *report_page, struct doc *doc);
void part_failures(const struct report_page *report_page, struct doc *doc);
void part_runs(const struct report_page *report_page, struct doc *doc);
void part_again(const struct report_page *report_page, struct doc *doc);

#endif
