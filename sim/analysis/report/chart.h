/* The table of a report's charts: one file in sim/charts/ and one row of
 * sim/analysis/report/charts.def each. */
#ifndef SIM_ANALYSIS_REPORT_CHART_H
#define SIM_ANALYSIS_REPORT_CHART_H

#include "sim/analysis/report/study.h"

struct chart {
    const char *name;    /* of its files */
    const char *caption; /* how to read it: one or two sentences */
    /* Fills the diagram; adds no series where the study has nothing to show. */
    void (*fill)(const struct study *study, struct diagram *diagram);
    /* Instead of that, for what is no diagram: draws it, and says in `words` what it shows. */
    enum drawn (*draw)(const struct study *study, struct text *words, struct error *error);
};

#define ROW(name) extern const struct chart chart_##name;
#include "sim/analysis/report/charts.def"
#undef ROW

size_t chart_count(void);
const struct chart *chart_at(size_t index);

/* ---- what several of them need ---- */

/* Adds "leader-crash, seeds 1..10000" to the diagram's note. */
void chart_note(const struct study *study, struct diagram *diagram);

/* Distributions that are drawn together. */
enum { CURVES_MAX = OTHERS_MAX + 1 };
struct curves {
    struct drawn_samples samples[CURVES_MAX];
    struct text names[CURVES_MAX]; /* with their number of samples */
    uint32_t count;
};
/* Adds all samples of the metric, if there are some: "words: n = 10,000". */
void curves_add(struct curves *curves, const struct source *source, const char *metric,
                const char *words);
/* Adds a curve for each of what took leaders away, of the cluster or of partitions. */
void curves_add_groups(struct curves *curves, const struct study *study, bool partitions);
/* Adds the main group of the study, and that of each store it is compared with. */
void curves_add_sources(struct curves *curves, const struct study *study);
/* Draws the shares that are at or below each x. */
void curves_draw(const struct curves *curves, struct diagram *diagram);
/* Draws the quantiles over a tail axis, with their intervals; of the first few. */
void curves_draw_tail(const struct curves *curves, struct diagram *diagram);
void curves_close(struct curves *curves);

#endif
