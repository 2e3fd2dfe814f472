/* Declares the steps of a comparison of designs, in the order in which they are taken. */
#ifndef SIM_STUDY_DESIGNS_PARTS_H
#define SIM_STUDY_DESIGNS_PARTS_H

#include "sim/study/designs/designs.h"

#define NOTABLE_FAILED_SHARE 0.05

static inline const struct design_row *rows_end(const struct design_comparison *all)
{
    return all->row_count ? all->rows + all->row_count : all->rows;
}

static inline uint64_t runs_per_fault(const struct design_comparison *all)
{
    return all->request.runs ? all->request.runs : DESIGN_SEEDS;
}

/* ---- sample.c ---- */

/* Also clears the padding, because workers send the struct as bytes. */
void sample_fault(const struct run *run, const struct design_trial *trial,
                  struct fault_sample *sample);

/* One acknowledged write. The zones are the design's, and 0 if it has none. */
struct write_sample {
    uint32_t client_zone, leader_zone;
    uint64_t took_ns;
};
/* Makes the run, and appends a struct write_sample for each write that went to the row's leader. */
void sample_writes(struct run *run, const struct design_trial *trial, uint64_t seed,
                   struct bytes *samples);

/* The runs of one scenario of one design. */
struct design_trial {
    size_t design;
    const struct cluster_spec *cluster;
    struct standard_row *row;
    uint64_t first_job, runs;
    struct fault_sample *samples; /* one for each seed, unless the row measures latency */
    struct bytes writes;          /* otherwise its struct write_sample, in any order */
    struct runs *objective_runs;  /* NULL if the scenario has no objective */
};

/* ---- cells.c ---- */

/* Fills in the rows and the write latencies from the trials. */
void fill_design_rows(struct design_comparison *all);
/* Returns the index of a design's zone among the sites of the comparison. */
size_t site_of_zone(const struct design_comparison *all, const struct cluster_spec *cluster,
                    uint64_t zone);
const char *wait_text(double ms);
/* Returns the most serious state of the cell's objectives; OBJECTIVE_MET if it has none. */
enum objective_state cell_objective_state(const struct design_cell *cell);

/* ---- fold.c ---- */

void fold_design_rows(struct design_comparison *all);
/* Returns true if the fault stops the writes of every design in every run. */
bool is_always_down(const struct design_comparison *all, const struct design_row *row);
bool is_worse_cell(const struct design_cell *one, const struct design_cell *other);
/* Returns the fault of a single leader or broker, or NULL if it was not run. */
const struct design_row *crash_row(const struct design_comparison *all);

/* ---- facts.c ---- */

/* Fills in the sites, the machines, the heading and the facts. */
bool describe_designs(struct design_comparison *all, struct error *error);
/* Returns the property of each design, and "-" where one lacks it. The name is NULL if all do. */
struct design_fact property_of_designs(const struct design_comparison *all,
                                       enum spec_property property, bool marks_assumed);
bool values_differ(const struct design_comparison *all, const struct design_fact *fact);
/* Adds the notes on the table's words, and on what was assumed. */
void add_design_notes(struct design_comparison *all);
/* Returns true if one of several sites holds min ISR replicas of some partition. */
bool acknowledges_in_one_site(const struct design_comparison *all, size_t design);

/* ---- gaps.c ---- */

/* Returns sentences on how many faults have a result, or "" if all have. */
const char *designs_describe_coverage(const struct design_comparison *all);
/* Returns "?" for an unknown cell with this note, and the note's number if there are several. */
const char *gap_mark(const struct design_comparison *all, const char *note);
/* Prints each reason for an unknown cell, and the faults that it applies to. */
void print_gaps(const struct design_comparison *all, struct doc *doc);

/* ---- print.c ---- */

/* Returns true if the table has one row of write latency for all sites, unless it is verbose. */
bool has_one_latency_row(const struct design_comparison *all);
/* Returns the latency that this table shows for a client in that site. */
struct write_latency shown_latency(const struct design_comparison *all, size_t design, size_t site);
struct write_latency latency_from_any_site(const struct design_comparison *all, size_t design);
size_t count_designs_with_client(const struct design_comparison *all, size_t site);
enum paint paint_of_cell(const struct design_cell *cell);
/* Prints the table and its notes. `describes` says below each row's title what happens. */
void designs_print_table(const struct design_comparison *all, bool describes, struct doc *doc);
/* Returns the rows in which the designs end differently, lose data or do not meet an objective. */
struct grid designs_differing_rows(const struct design_comparison *all);

/* ---- chart.c and drawing.c ---- */

/* Fills the empty diagram, and returns its caption. Adds no series if no write was measured. */
const char *designs_chart_latency(const struct design_comparison *all, struct diagram *diagram);
/* Adds a figure for each design to the HTML page, and a key to their symbols. */
void designs_draw_layouts(const struct design_comparison *all, struct doc *doc);

/* ---- verdict.c ---- */

void judge_designs(struct design_comparison *all);

#endif
