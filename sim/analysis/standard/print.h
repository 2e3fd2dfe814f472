/* Prints the results of the standard faults. Functions that take a `doc` support all its
 * formats. */
#ifndef SIM_ANALYSIS_STANDARD_PRINT_H
#define SIM_ANALYSIS_STANDARD_PRINT_H

#include "sim/analysis/standard/standard.h"

/* Adds a headline such as "FAILED: kubeadm with 2 voters failed under 7 of 11 faults." */
void standard_headline(const struct standard *standard, struct text *text);
/* Prints paragraphs on the rows that did not simply pass, on the objectives, and on assumptions
 * that a pass depends on. */
void standard_print_findings(const struct standard *standard, struct doc *doc);
/* Prints which properties of the cluster were read, given or assumed, and what was not tested. */
void standard_print_facts(const struct standard *standard, struct doc *doc);
/* Prints the tested rows and a legend. In HTML, a verdict links to its row's `link` in `table`. */
void standard_print_table(const struct standard *standard, struct doc *doc);
/* Prints the reason, objectives and replay command of a tested row. */
void standard_print_details(const struct standard_row *row, struct doc *doc);
/* Prints the whole report for the terminal. */
void standard_print(const struct standard *standard, bool verbose, struct doc *doc);
/* Returns the results as JSON, which the caller owns. */
struct cJSON *standard_tree(const struct standard *standard);

#endif
