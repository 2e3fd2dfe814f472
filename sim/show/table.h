/* The table of results: a row for each scenario or setting, with its verdict and the figures of
 * its runs. Parameter studies and regression runs print it, in every format. */
#ifndef SIM_SHOW_TABLE_H
#define SIM_SHOW_TABLE_H

#include "sim/show/light.h"
#include "sim/show/results.h"

enum { TABLE_KEYS_MAX = 4 };

/* A statistic with its interval; times are in ms. */
struct table_figure {
    bool known;
    bool at_least; /* it is a time that had not ended */
    double value;
    struct result_bounds bounds;
};

/* The figures of one result. A count has only the first, its mean per run. */
enum { FIGURE_TYPICAL, FIGURE_TAIL, TABLE_FIGURES };

enum quantity {
    QUANTITY_CONVERGENCE,
    QUANTITY_CHURN,
    QUANTITY_FAILOVER,
    QUANTITY_WAIT,
    QUANTITIES
};

/* "term_churn": in JSON, CSV and the names of files. */
const char *quantity_key(enum quantity quantity);
/* "term churn" */
const char *quantity_title(enum quantity quantity);
/* "p50", "p99" or "mean"; NULL: it has no such figure. */
const char *figure_name(enum quantity quantity, int figure);
/* "1.23 s", ">=30 s", "2.04" or "-" */
struct short_text figure_text(struct table_figure figure, bool is_time);
/* Opens a cell with that text, and the interval below it. */
void figure_cell(struct table_figure figure, bool is_time, struct doc *doc);

/* The row owns its texts. Those that stay empty in all rows get no column. */
struct table_row {
    struct text keys[TABLE_KEYS_MAX]; /* the scenario's name, or the value of each parameter */
    enum light light;
    struct text verdict; /* in a few words */
    struct text change;  /* the verdict of the change against a baseline, or against A */
    struct text details; /* what changed, and the harms */
    struct text command; /* replays what is wrong */
    struct text link;    /* to the picture of that run */
    uint64_t runs, unconverged;
    const char *cause;  /* of the failovers; NULL: there were none */
    bool of_producers;  /* the waits are of producers only */
    bool of_partitions; /* they are failovers of partitions, and churn counts their new leaders */
    struct table_figure figures[QUANTITIES][TABLE_FIGURES];
};

struct results_table {
    const char *keys[TABLE_KEYS_MAX];   /* "scenario", or the names of the parameters */
    struct text titles[TABLE_KEYS_MAX]; /* if not empty, replaces the key's name for people */
    uint32_t key_count;
    const char *change_title; /* "baseline" */
    struct table_row *rows;
    size_t count, room;
};

/* Adds a row with the figures of these results. Its failover is `failover`, which is one of theirs
 * or NULL. The row is a loan until the next is added. */
struct table_row *table_add(struct results_table *table, const struct results *results,
                            const struct result_cause *failover);
/* Opens the next part of a row's details. */
struct text *table_detail(struct table_row *row);
/* For people: "election-timeout (ms)". */
const char *table_key_title(const struct results_table *table, uint32_t key);
/* Rows `first` up to `end`. In HTML they can be sorted, and filtered if there are many. */
void table_print(const struct results_table *table, size_t first, size_t end, struct doc *doc);
/* Explains the columns and marks that the table has. */
void table_legend(const struct results_table *table, struct doc *doc);
void table_csv(const struct results_table *table, FILE *out);
void table_close(struct results_table *table);

#endif
