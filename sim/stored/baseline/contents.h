/* What a baseline holds, in today's form, whichever format its file has. */
#ifndef SIM_STORED_BASELINE_CONTENTS_H
#define SIM_STORED_BASELINE_CONTENTS_H

#include "sim/base/json.h"
#include "sim/observe/harms/harm.h"
#include "sim/observe/pool/pool.h"

enum { GATED_MAX = 12, KEPT_MAX = 256 };
/* A set of outcomes has a bit for each enum harm_id, and then one for a failed check. */
enum { OUTCOME_MISSED = HARM_COUNT, OUTCOME_COUNT };

struct baseline_run {
    bool done, broken, absent;
    uint32_t outcomes;
    uint32_t unplanned;       /* Raft's elections */
    uint32_t partition_churn; /* the worst partition's unplanned elections; 0 if none has churn */
    /* How much of each harm in `outcomes` the run had. NaN is unknown. */
    struct baseline_amount {
        float metric, size;
    } amounts[HARM_COUNT];
};

/* It owns all that it points to. */
struct baseline {
    char *program;        /* the version that ran it */
    uint64_t plan;        /* the scenario's digest */
    char *text;           /* the scenario in one line, or NULL if it is unknown */
    bool lacks_samples;   /* that text names a file of samples, whose content then is unknown */
    cJSON *defaults;      /* see sim/stored/defaults.h */
    cJSON *guards;        /* see guards_to_record; NULL if the settings file is unknown */
    cJSON *stability;     /* see stability_to_json; NULL if it was not recorded */
    uint64_t trace_hash;  /* of all runs */
    uint64_t first, last; /* seeds */
    char *gated[GATED_MAX];
    uint32_t gated_count;
    char *kept[KEPT_MAX]; /* the metrics that have values */
    uint32_t kept_count;
    uint32_t unknown_outcomes;
    uint32_t unknown_in_partitions; /* the harms that are known only for Raft */
    uint32_t redefined_outcomes; /* the same run may have these today, although it had none then */
    bool has_old_figures;        /* see metric_was_redefined */
    struct baseline_run *runs;   /* [seed - first] */
    uint64_t simulated_ns;       /* of all runs */
    /* One for each kept metric. NaN did not happen, and infinity never ended. */
    struct values_by_seed values[KEPT_MAX];
};

static inline uint64_t baseline_seeds(const struct baseline *baseline)
{
    return baseline->last - baseline->first + 1;
}

void baseline_close(struct baseline *baseline);

/* Returns a harm's name, or "expectations". */
const char *outcome_name(uint32_t outcome);
/* Values are kept in steps of a microsecond, of 1, or of a millionth. Returns the steps in 1. */
double baseline_steps(const struct metric *metric);
/* Returns the value as a baseline keeps it. */
double baseline_rounded(double value, const struct metric *metric);

/* The statistics by which a gate judges a metric. */
enum figure_id { FIGURE_P50, FIGURE_P90, FIGURE_P99, FIGURE_P999, FIGURE_MEAN, FIGURES };
const char *figure_name(enum figure_id figure);
/* Returns NaN if the metric has no values, and for p99.9 if it has fewer than 1,000. */
double baseline_figure(const struct baseline *baseline, const char *metric, enum figure_id figure);
uint64_t baseline_runs_with(const struct baseline *baseline, uint32_t outcome);

#endif
