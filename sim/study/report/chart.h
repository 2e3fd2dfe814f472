/* The table of a report's charts: one file in charts/ and one row of charts.def each. */
#ifndef SIM_STUDY_REPORT_CHART_H
#define SIM_STUDY_REPORT_CHART_H

#include "sim/study/report/study.h"

enum chart_place {
    PLACE_LEAD,
    PLACE_TIMES,
    PLACE_COMPARED,
    PLACE_TERMS,
    PLACE_SCATTER,
    PLACE_WORST,
    PLACE_NONE /* only its files are written */
};

/* A page opens with the first chart that answers each of these questions: what was measured, and
 * when it happened. The run's timeline answers the second if no other chart does, or if the sweep
 * did not pass. */
enum chart_answer { ANSWERS_DETAIL, ANSWERS_WHAT, ANSWERS_WHEN, ANSWERS_HOW, ANSWER_KINDS };

/* What a page says about a chart. */
struct chart_words {
    const char *caption; /* how to read it: one or two sentences */
    /* If the chart has only one value, the page has this instead. It is "" if the page needs
     * neither, and NULL if the chart is shown. */
    const char *sentence;
};

struct chart {
    const char *name;       /* of its files */
    enum chart_place place; /* unless it opens the page */
    enum chart_answer answers;
    /* Fills the diagram; adds no series where the study has nothing to show. */
    struct chart_words (*fill)(const struct study *study, struct diagram *diagram);
    /* Instead of `fill`, for what is no diagram: draws it, and returns what it shows, or "". */
    const char *(*draw)(const struct study *study, struct site *site);
    const char *caption; /* for `draw` */
};

#define ROW(name) extern const struct chart chart_##name;
#include "sim/study/report/charts.def"
#undef ROW

/* ---- what several of them need ---- */

/* Adds "leader-crash, seeds 1..10000" to the diagram's note. */
void chart_note(const struct study *study, struct diagram *diagram);
/* Returns "controller" or "Raft leader". */
const char *chart_raft_leader_name(const struct study *study);
/* Returns ": controller" or ": Raft leader" for a title, if there are partitions too. */
const char *chart_raft_suffix(const struct study *study);
/* Returns the samples that an objective was judged by, or evenly spaced quantiles if they are many.
 * The caller frees `items`. */
struct drawn_samples objective_points(const struct study *study,
                                      const struct objective_answer *answer);
/* Marks the percentile that a verdict names. Returns false if `statistic`, which may be NULL, is no
 * percentile or has no value. */
bool chart_mark_percentile(struct diagram *diagram, const char *statistic, struct value value,
                           const char *value_text, enum colour colour);
/* Returns true if the curve of these samples would be one vertical line on this axis. */
bool is_vertical_line(const struct drawn_samples *samples, const struct axis *x);
/* Returns "1.2 s" or "between 1.2 s and 1.21 s", for samples that would be drawn on this axis. */
const char *sample_range_text(const struct drawn_samples *samples, const struct axis *x);
/* An axis that holds all times from `least` to `most` ms. It is logarithmic if the longest would
 * squeeze the usual ones into a corner. */
struct axis time_axis(const char *label, double least, double usual, double most);
/* Shades the times in which the worst run had a fault, over the whole y axis. */
void chart_faults(const struct study *study, struct diagram *diagram);

/* The times that the report is about: those of the Failover tile, or without any the cold start. */
struct latency {
    struct drawn_samples samples; /* the caller frees the items */
    const char *title, *metric;
    const char *name; /* in a key: "cause: crash" */
    struct axis axis;
};
struct latency chart_latency(const struct study *study);
/* Returns the samples of a metric, by its full name. The caller frees `items`. */
struct drawn_samples chart_samples(const struct sweep *sweep, const char *metric);

/* All failovers of one cause, as sim/show/results.h counts them. */
struct drawn_samples failover_samples(const struct study *study, const char *cause,
                                      bool partitions);
/* The sample at that percentile; NaN if it has not ended. */
double sample_at(const struct drawn_samples *samples, uint64_t percent);

/* Names the curve of a source, with the settings that differ if the key has room for them. */
const char *compared_curve_name(const struct study *study, const struct source *source);
const char *compared_axis_label(const struct study *study);

#endif
