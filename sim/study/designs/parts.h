/* Declares the steps of a comparison of designs, in the order in which they are taken. */
#ifndef SIM_STUDY_DESIGNS_PARTS_H
#define SIM_STUDY_DESIGNS_PARTS_H

#include "sim/study/designs/designs.h"
#include "sim/study/standard/standard.h"

#define NOTABLE_FAILED_SHARE 0.05

static inline const struct design_row *rows_end(const struct design_comparison *all)
{
    return all->row_count ? all->rows + all->row_count : all->rows;
}

/* ---- sample.c ---- */

/* What one run of a fault shows. */
struct fault_sample {
    enum cell_state state;
    uint32_t zones_down; /* for CELL_SITES_DOWN, a bit for each of the design's zones */
    bool lacks_controller, only_consumers, is_unsafe, is_wrong_model;
    bool has_stuck_client; /* it waited for the repair, although all partitions worked */
    bool done;
    double wait_ms, failed_share;
};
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
bool is_worse_cell(const struct design_cell *one, const struct design_cell *other);
/* Returns the fault of a single leader or broker, or NULL if it was not run. */
const struct design_row *crash_row(const struct design_comparison *all);

/* ---- facts.c ---- */

/* Fills in the sites, the machines, the heading and the facts. */
bool describe_designs(struct design_comparison *all, struct error *error);
/* Adds the notes on the table's words, and on what was assumed. */
void add_design_notes(struct design_comparison *all);
/* Returns true if one of several sites holds min ISR replicas of some partition. */
bool acknowledges_in_one_site(const struct design_comparison *all, size_t design);

/* ---- print.c ---- */

/* Returns true if the table has one row of write latency for all sites, unless it is verbose. */
bool has_one_latency_row(const struct design_comparison *all);
/* Returns the latency that this table shows for a client in that site. */
struct write_latency shown_latency(const struct design_comparison *all, size_t design, size_t site);

/* ---- verdict.c ---- */

void judge_designs(struct design_comparison *all);

#endif
