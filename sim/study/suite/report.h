/* Presents the results of a suite: in the terminal, as JSON and CSV, on a page, and for CI. */
#ifndef SIM_STUDY_SUITE_REPORT_H
#define SIM_STUDY_SUITE_REPORT_H

#include "sim/show/head.h"
#include "sim/show/table.h"
#include "sim/study/site/site.h"
#include "sim/study/suite/cases.h"

/* ---- judgement.c ---- */

struct suite_outcome {
    enum suite_kind kind;
    const char *reason;
    struct subject subject; /* of `reason` */
};
/* Returns the most serious failure or warning of a case that ran, or else why it passed. */
struct suite_outcome suite_outcome_of(const struct suite_case *one);
/* The reason begins with the case's name. */
struct judgement suite_case_judgement(const struct suite *suite, const struct suite_case *one);
/* The same as one line. */
const char *suite_case_line(const struct suite *suite, const struct suite_case *one);
/* Returns the case that gives the suite its verdict, or NULL if none fails or warns. */
const struct suite_case *suite_deciding_case(const struct suite *suite);
/* `status` is the command's exit status. */
struct judgement suite_judgement(const struct suite *suite, int status);

/* ---- words.c ---- */

/* Returns the seeds of the most serious failure, or of all runs if the test case passed, such as
 * "seed 7" or "12 of 1,000 seeds". */
const char *suite_describe_seeds(const struct suite_case *one);
/* Returns the name of the test case's outcome, such as "passed". If the test case fails only
 * because of a harm, returns that harm's name. */
const char *suite_outcome_name(const struct suite_case *one);
/* Returns the test case's scenario if it has notes to show. Returns NULL if it has none, is
 * invalid, or is randomly generated. */
const struct scenario *suite_scenario_with_notes(const struct suite_case *one);
/* Returns the harms of a test case, if any, the most serious first. */
const char *suite_describe_harms(const struct suite_case *one);
/* Returns the lines below the head of a case: notes, failures and their commands. */
const char *suite_case_body(const struct suite *suite, const struct suite_case *one);
/* Returns the command that replays the most serious failure, or else the most serious harm. */
const char *suite_replay_command(const struct suite *suite, const struct suite_case *one);
/* Returns sentences that say which options the library ignores, and what was read from settings
 * files. */
const char *suite_describe_ignored(const struct suite *suite);
/* Returns a clause that names the checks which the case's timers ruled out, or "". */
const char *suite_describe_unchecked(const struct suite_case *one);
/* Returns sentences that say what was tested: which files an argument such as "library" stood for,
 * how their times were scaled, how many extra seeds the baseline checks needed, and what the
 * timers, --quick, --only and --skip left out. */
const char *suite_describe_scope(const struct suite *suite);
/* Returns a clause such as "log-matching was violated in 3 runs". */
const char *suite_describe_acceptance(const struct suite_accepted *accepted);
/* Returns a sentence that names the accepted causes that did not occur, or "". */
const char *suite_describe_unused_acceptances(const struct suite *suite);
/* Returns sentences on all accepted causes. */
struct strs suite_describe_accepted(const struct suite *suite);

/* Prints the notes of all scenarios, each under its name. */
void suite_print_notes(const struct suite *suite, struct doc *doc);
/* Prints the limits of the scenarios that passed without objectives. */
void suite_default_limits(const struct suite *suite, struct doc *doc);

/* ---- baseline.c ---- */

/* Returns one word for the change from the baseline, or "" if the two were not compared. */
const char *suite_change_word(const struct suite_case *one);
/* Returns true if the case is better than its baseline, and no worse under the standard faults. */
bool suite_case_improved(const struct suite_case *one);

/* ---- head.c ---- */

/* A suite of one case has that case's head. A larger one counts its scenarios. */
struct head suite_head(const struct suite *suite, struct judgement judgement,
                       enum doc_format format);
struct head suite_case_head(const struct suite *suite, const struct suite_case *one,
                            enum doc_format format);
/* Returns all that a terminal shows below the verdict of a case. */
const char *suite_detail(const struct suite *suite, const struct suite_case *one);

/* ---- blocks.c: the failures of a user's Raft library by cause, across all scenarios ---- */

struct suite_block {
    const struct suite_case *one;        /* the test case of `failure` */
    const struct suite_failure *failure; /* the most serious, with the shortest failing run */
    uint64_t runs;
    struct strs scenarios, arguments; /* names, and the arguments of --accept */
};

/* Belongs to the string scope. */
struct suite_blocks {
    struct suite_block *items; /* lost data first, then the most serious */
    size_t count;
};

/* Returns no blocks unless the suite tests a Raft library with the swarm or several scenarios. */
struct suite_blocks suite_blocks_of(const struct suite *suite);
/* Returns true if the blocks cover all failures of the test case. */
bool suite_blocks_cover(struct suite_blocks blocks, const struct suite_case *one);
/* Prints a list of the causes, and their blocks. The first blocks have all details, as long as the
 * whole fits into `lines` lines. */
void suite_print_blocks(const struct suite *suite, struct suite_blocks blocks, size_t lines,
                        struct doc *doc);
cJSON *suite_blocks_to_json(const struct suite *suite, struct suite_blocks blocks);

/* ---- overview.c ---- */

struct overview {
    const struct suite *suite;
    struct judgement judgement;
    struct results_table table; /* most serious first; the caller closes it */
    size_t noted;               /* the first `noted` rows failed, or passed with a warning */
};

/* `status` is the command's exit status. */
struct overview overview_open(const struct suite *suite, int status);
/* Returns sentences on what was not run or not checked. */
const char *overview_caveats(const struct suite *suite);
/* Returns the overview as JSON, which the caller owns. */
cJSON *overview_to_json(const struct overview *overview);
/* Prints the first `rows` rows of the table, and its legend. */
void overview_print_table(const struct overview *overview, size_t rows, struct doc *doc);
/* Prints one table of the objectives of all cases, if there are several cases. */
void suite_objectives_table(const struct suite *suite, struct doc *doc);

/* ---- web.c ---- */

/* Writes index.html, results.csv, results.json and the pictures in runs/, and links the rows to the
 * pictures. */
void overview_write(const void *overview, struct site *site);
/* The output folder uses these names to delete stale files. */
void overview_declare_files(struct out_folder *folder);

/* ---- ci.c ---- */

/* The caller adds the head, and closes `junit`. */
struct study_table suite_table(const struct suite *suite);
/* Prints the folded part of the summary: the figures of all scenarios, then the failures. */
void suite_print_summary_details(const void *overview, struct doc *doc);

/* ---- page.c ---- */

/* The terminal's output ends with the time taken, the files written and "N passed, N failed". */
struct suite_end {
    double elapsed_s;
    bool verbose, colour;
    bool as_table;     /* the table of results stands for the cases */
    int signal;        /* that ended it early, or 0 */
    struct strs files; /* that were written */
};
/* Prints the verdict, a library's failures by cause, and the other cases that need a look, or all
 * if `verbose`. A single cause is followed by a shrunk scenario. */
void suite_print(const struct overview *overview, const struct suite_end *end, FILE *out);

/* ---- smallest.c ---- */

/* Spends a few seconds shrinking the suite's most serious failed run, and prints a command that
 * replays the result. Prints nothing if no failure can be shrunk. */
void suite_print_shrunk_failure(const struct suite *suite, FILE *out);

#endif
