/* Implements `test --preset`: runs the standard faults on one cluster, and gives a row with a
 * verdict for each. `compare --preset` and the table of designs are made of such tests. */
#ifndef SIM_STUDY_STANDARD_STANDARD_H
#define SIM_STUDY_STANDARD_STANDARD_H

#include "sim/base/selection.h"
#include "sim/show/table.h"
#include "sim/study/site/site.h"
#include "sim/study/standard/outcome.h"
#include "sim/study/starter/starter.h"
#include "sim/study/table/table.h"

/* Verdicts are ordered from the most serious to the least. */
enum standard_verdict {
    STANDARD_FAILED,
    STANDARD_UNDECIDED, /* also if an interrupt stopped the runs */
    STANDARD_WEAKNESS,  /* the harms also occur with default settings and enough nodes */
    STANDARD_SURVIVED,
    STANDARD_NOT_TESTED,
    STANDARD_VERDICTS
};

struct standard_row {
    struct cluster_fault fault;
    struct text text;         /* the generated scenario; empty if the fault does not apply */
    struct settings changes;  /* the overrides that apply to it */
    struct scenario scenario; /* the text with these overrides */
    struct fault_outcome outcome;
    bool was_missing; /* the old settings of a comparison also lack fault.missing */
    uint64_t work_ns;
    enum standard_verdict verdict; /* undecided until the row is judged, unless it is not tested */
    bool skipped;                  /* it is not tested because of --only or --skip */
    bool never_started;            /* `seed` gives no working cluster even without the fault */
    /* The harm, objective or failure behind the verdict, or why the fault is not tested. NULL if
     * the cluster survived. */
    const char *cause;
    struct subject subject; /* of that cause */
    const char *reason;     /* whole sentences; empty if the cluster survived */
    uint64_t seed;          /* a seed that shows `reason`; if possible, one with the longest wait */
    /* The pages of that run, and of the runs that give the row's wait and failed requests. Each is
     * NULL unless it has been written. */
    const char *page, *wait_page, *failed_page;
    const char *command; /* the `explain` command for that seed; empty if not tested */
};

static inline bool is_tested(const struct standard_row *row)
{
    return row->verdict != STANDARD_NOT_TESTED;
}

/* A row that survived still warns if it needs an operator, or if its runs had expected harms. */
static inline bool is_plain_pass(const struct standard_row *row)
{
    return row->verdict == STANDARD_SURVIVED && !row->fault.missing && !row->outcome.sweep.harmed;
}

/* Under a fault that no cluster survives, the wait that counts begins with the repair. */
static inline bool shows_wait_after_repair(const struct standard_row *row)
{
    return row->fault.exceeds_redundancy && row->outcome.sweep.results.waits.longest.until_repaired;
}

/* Returns the run whose wait the table shows. The outcome must be complete. */
static inline const struct worst_run *run_of_shown_wait(const struct standard_row *row)
{
    return shows_wait_after_repair(row) ? &row->outcome.of_recovery : &row->outcome.of_wait;
}

/* What the user asked for, apart from the cluster. */
struct standard_request {
    const char *program;
    const struct settings *settings; /* --set, --objective and --strict */
    const struct selection *selection;
    uint64_t first_seed, runs; /* if `runs` is 0, each row has its own number */
    uint32_t jobs;
    bool needs_sizes; /* an assumed size forbids a pass, even if `settings` lack --strict */
    bool is_gate;     /* the cluster is one side of a change */
    struct stability_request stability; /* only the limits of a gate */
    bool of_design;                     /* list_design_faults gives the rows */
    struct memo *shared;                /* as in struct runs */
};

/* Why the simulated cluster may not be the one that the user's files deploy. */
struct cluster_doubt {
    const char *reason; /* whole sentences; empty if there is no doubt */
    bool forbids_pass;  /* otherwise it is a warning */
};

/* A test of one cluster against all standard faults. */
struct standard {
    const struct cluster_spec *cluster;
    struct standard_request request;
    struct standard_row *rows, *end; /* in the order of the table of faults */
    struct results_table table;      /* one table row per fault, with statistics and colour */
    struct differences untested;     /* the cluster's settings whose effect no row shows */
    struct cluster_doubt doubt;
    struct stability stability;
    const struct fault_comparison *comparison; /* of which this is side B, or NULL */
    bool strict;                               /* a weakness fails too */
    struct settings changes;                   /* overrides such as --set */
    struct strs change_flags;                  /* `changes` as shell flags, without --objective */
};

/* Generates the scenarios, and decides which to run. Even on failure, the caller must close
 * `standard`. */
bool standard_faults_open(struct standard *standard, const struct cluster_spec *cluster,
                          const struct standard_request *request, struct error *error);
/* Fails if --only or --skip names an unknown fault, or leaves nothing to test or to judge. */
bool standard_faults_check_selection(const struct standard *standard, struct error *error);
typedef void row_listener(const struct standard *standard, const struct standard_row *row);
/* `on_row`, which may be NULL, is called for each row in order, as soon as its verdict is final. */
void standard_faults_run(struct standard *standard, row_listener *on_row);
void standard_faults_close(struct standard *standard);

/* Decides objectives that a row has too few samples for, or that the preset cannot support. */
void review_objectives(struct standard *standard);
/* Returns the shell command that explains one run of the row. */
const char *explain_pipeline(const struct standard *standard, const struct standard_row *row,
                             uint64_t seed);
/* Returns sentences that name the unknown facts and how to give them, or "". */
const char *describe_missing_facts(const struct cluster_spec *cluster);
/* Asks for no figures if the faults run only once, or --only or --skip leaves stability out. */
struct stability_request stability_request_of(const struct standard *standard);
/* Returns "survived", "weakness", "failed", "undecided" or "not tested". */
const char *standard_verdict_name(enum standard_verdict verdict);
uint32_t count_faults_with_verdict(const struct standard *standard, enum standard_verdict verdict);
uint32_t count_tested_faults(const struct standard *standard);
/* These return the verdict that gives the exit status, unless raftsim crashed. */
enum verdict standard_row_gate(const struct standard_row *row);
enum verdict standard_faults_gate(const struct standard *standard);
bool standard_faults_crashed(const struct standard *standard);
/* Returns the first tested row's scenario, whose notes are about the whole cluster. */
const struct scenario *scenario_for_notes(const struct standard *standard);
/* Returns the names of the user's library and elector, or "" if neither is tested. */
const char *describe_tested_code(const struct standard *standard);
/* Like list_spec_properties, but shows if the user's code brings its own timers, and adds how the
 * cluster is operated. */
struct spec_values list_tested_properties(const struct standard *standard);
/* Returns why the preset cannot tell whether this fault loses data, or NULL. */
const char *why_durability_is_unknown(const struct standard_row *row);
/* Returns the row's answer to the objective that another row answered, or NULL if it has none. */
const struct objective_answer *row_answer(const struct standard_row *row,
                                          const struct objective_answer *other);
/* Returns the answers of the first row that judged all objectives. */
const struct objective_answers *standard_faults_objectives(const struct standard *standard);

/* ---- the results; for side B of a comparison, they are the comparison's ---- */

/* Prints the whole report for the terminal, or the folded part of a summary. */
void standard_faults_print(const void *standard, struct doc *doc);
/* Prints which properties of the cluster were read, given or assumed, and what was not tested. */
void standard_faults_print_cluster(const struct standard *standard, struct doc *doc);
/* The caller owns the result. */
struct cJSON *standard_faults_results_json(const void *standard);
/* Registers the web page's file names with the output folder. */
void standard_faults_declare_files(struct out_folder *folder);
void standard_faults_write_page(const void *standard, struct site *site);
void standard_faults_write_csv(const void *standard, FILE *out);
struct study_table standard_faults_table(const struct standard *standard);

/* These print lines of JSON to stdout while the faults run, for programs such as the playground.
 * Each "page" has the terminal's words; see doc_json.
 *
 * The event "begin" has a page with the table's head, and the titles of the faults to test. */
void fault_lines_begin(const struct standard *standard);
/* The event "row" is a row of raftsim-faults/1. If it was tested, it also has a page with its
 * cells, and the "scenario" of the run that its "replay" explains. */
void fault_lines_row(const struct standard *standard, const struct standard_row *row);
/* The event "end" has the other members of raftsim-faults/1, and a page of three sections: the
 * findings, the legend and the cluster. */
void fault_lines_end(const struct standard *standard);

#endif
