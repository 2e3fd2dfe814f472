/* What a sweep has to say: to a person at 80 columns, to a program as JSON. */
#ifndef SIM_STUDY_SWEEP_PAGE_H
#define SIM_STUDY_SWEEP_PAGE_H

#include <cjson/cJSON.h>
#include <stdio.h>

#include "sim/show/grid.h"
#include "sim/show/judgement.h"
#include "sim/study/sweep/replays.h"
#include "sim/study/sweep/sweep.h"

struct sweep_report {
    const struct sweep *sweep;
    const char *program, *file; /* as commands that are printed name them */
    const struct settings *settings;
    struct replays *replays; /* NULL unless the runs come from a results file */
    double elapsed_s;
    uint64_t made;     /* runs made in that time; the others were there */
    uint64_t reused;   /* runs from a --store file that were not run again */
    const char *ended; /* why some runs were not made: "interrupted"; or NULL */
    int signal_status; /* the exit status if a signal ended the sweep, or 0 */
    bool verbose;
    struct store *store; /* has the runs; only CSV needs it */
};

/* "raftsim-sweep/1". The caller owns it. */
cJSON *sweep_tree(const struct sweep_report *report);
/* Returns "raftsim-curves/1": the sweep's percentiles and worst seeds. The caller owns it. */
cJSON *sweep_curves_json(const struct sweep *sweep);
/* "PROGRAM COMMAND FILE --set ..": a seed or more may follow. */
const char *sweep_command(const struct sweep_report *report, const char *command);
/* Returns NULL if the command would not give the stored run. */
const char *sweep_seed_command(const struct sweep_report *report, const char *command,
                               uint64_t seed);

/* May run a seed again for an example. */
struct head sweep_head(const struct sweep_report *report);
void sweep_print_head(const struct sweep_report *report, struct doc *doc);
/* For each harm that is no mere consequence of another, the command that replays a run with it. */
void sweep_harm_commands(const struct sweep_report *report, struct doc *doc);
/* Returns the rule or the harm that the runs of a group share, after ": "; or nothing. */
const char *sweep_group_text(const struct failure_group *group);
/* Returns a heading such as "A check failed in 3 runs". */
const char *sweep_group_title(const struct failure_group *group);
/* Prints each rule that broke after a run's first violation, with a command that isolates it. */
void sweep_print_later_rules(const struct sweep_report *report, struct doc *doc);

/* "3.1 s, 2 terms" or "at least 25 s". */
const char *sweep_worst_text(const struct worst *worst);
/* Terms of all runs that elected nobody, for that reason. */
uint64_t sweep_failed_terms(const struct sweep *sweep, enum failure failure);
/* "split vote (12), lease (3)", or "none". */
const char *sweep_failed_terms_text(const struct sweep *sweep);
/* The table of what was expected of all runs together, the missed first. */
void sweep_expected(const struct sweep_report *report, struct doc *doc);
/* Elections that nothing called for, as a rate with its interval. */
const char *sweep_unplanned(const struct sweep *sweep);
/* What the three main results omit. Each text may be "", and has no full stop at its end. */
struct outage_notes {
    const char *lost; /* "7,960 acknowledged records, up to 240 per run" */
    const char *snapshots, *partitions;
};
/* Unless `verbose`, leaves out partition outages that the failover accounts for. */
struct outage_notes sweep_outage_notes(const struct sweep *sweep, bool verbose);

enum sweep_format { SWEEP_TEXT, SWEEP_JSON, SWEEP_CSV };
/* For these three, `report` points to a struct sweep_report. With -v, the JSON has the text too. */
void sweep_print_text(const void *report, struct doc *doc);
cJSON *sweep_to_json(const void *report);
void sweep_print_csv(const void *report, FILE *out);
/* A row for each stored run of the range. If the store fails, store_close says so. */
void sweep_write_csv(const struct columns *columns, struct store *store,
                     const struct seed_range *range, FILE *out);

/* ---- judgement.c ---- */

/* What decided the verdict. At most one pointer is set. A PASS has the objective that its reason
 * quotes, if any. */
struct sweep_grounds {
    const struct objective_answer *objective;
    const struct expectation_result *check; /* of sweep.expect */
    const struct failure_group *group;
    enum harm_id harm; /* or HARM_COUNT */
};
struct sweep_grounds sweep_grounds(const struct sweep *sweep);
/* Finds a run that shows what decided the verdict. Returns false if no run can be shown. */
bool sweep_deciding_seed(const struct sweep *sweep, uint64_t *seed);
/* Names the failure that the runs of a group share, such as "liveness was violated". */
const char *sweep_group_failure(const struct sweep *sweep, const struct failure_group *group);
struct judgement sweep_judgement(const struct sweep_report *report);
/* Names the failure of a run with this verdict, such as "liveness was violated". */
const char *sweep_failure_words(uint32_t verdict);
/* Returns why a check failed or is undecided, with its value and its limit. */
const char *sweep_check_reason(const struct expectation_result *finding);

/* ---- tables.c: parts of the page ---- */

/* A table for each group of episodes that occurred. */
void sweep_tables(const struct sweep *sweep, struct doc *doc);
/* Only the table of the failover that the results name first, or else of the start. */
void sweep_main_table(const struct sweep *sweep, struct doc *doc);
/* The quantiles of each phase of a group that occurred, such as "failover[crash]". `brief` omits
 * intervals, and the phases that never took any time. */
void sweep_phases_table(const struct sweep *sweep, const char *group, const char *caption,
                        bool brief, struct doc *doc);
/* A cell with the estimate, and its interval if it has one. */
struct grid_cell sweep_grid_cell(struct estimate estimate, const struct doc *doc);
/* Returns the name of a group of episodes, such as "failover[crash]". */
const char *sweep_cause_group(bool of_partitions, const char *cause);
/* The summary of a phase ("detect_ms") of a group of episodes; NULL: there is none. */
const struct summary *sweep_phase(const struct sweep *sweep, const char *group, const char *phase);
/* A quantile as every page shows it: p99.9 only where the samples bound it, and no interval for
 * outages of partitions, because those of one run are not independent samples. */
struct estimate sweep_quantile(const struct summary *summary, size_t which);
struct estimate sweep_max(const struct summary *summary);
/* "1,083", "6.4": three digits and no more than one decimal. */
const char *sweep_number(double number);

#endif
