/* The results of the standard faults. Functions that take a document work in all its formats. */
#ifndef SIM_ANALYSIS_STANDARD_PRINT_H
#define SIM_ANALYSIS_STANDARD_PRINT_H

#include "sim/analysis/standard/standard.h"

/* Adds "FAILED: kubeadm with 2 voters failed 7 of 11 faults." */
void standard_headline(const struct standard *standard, struct text *text);
/* Paragraphs on the rows that did not simply pass, on the objectives, and on assumptions that a
 * pass depends on. */
void standard_print_findings(const struct standard *standard, struct doc *doc);
/* Paragraphs on what was read, given, assumed and not tested. */
void standard_print_facts(const struct standard *standard, struct doc *doc);
/* The tested rows and a legend. In HTML, a verdict links to the `link` of its row in `table`. */
void standard_print_table(const struct standard *standard, struct doc *doc);
/* The reason, objectives and command of a tested row. */
void standard_print_details(const struct standard_row *row, struct doc *doc);
/* All of these, for the terminal. */
void standard_print(const struct standard *standard, bool verbose, struct doc *doc);
/* The caller owns the tree. */
struct cJSON *standard_tree(const struct standard *standard);

#endif
