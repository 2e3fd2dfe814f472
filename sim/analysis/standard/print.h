/* The results of the standard faults. Functions that take a document work in all its formats. */
#ifndef SIM_ANALYSIS_STANDARD_PRINT_H
#define SIM_ANALYSIS_STANDARD_PRINT_H

#include "sim/analysis/standard/standard.h"

/* Adds "FAILED: kubeadm with 2 voters failed 7 of 11 faults." */
void standard_headline(const struct standard *standard, struct text *text);
/* Paragraphs on why rows have this verdict. Rows with the same cause share one. */
void standard_print_reasons(const struct standard *standard, enum standard_verdict verdict,
                            struct doc *doc);
/* Paragraphs on what was read, given and assumed. */
void standard_print_facts(const struct standard *standard, struct doc *doc);
/* The tested rows and a legend. In HTML, a verdict links to the `link` of its row in `table`. */
void standard_print_table(const struct standard *standard, struct doc *doc);
/* All of these, for the terminal. */
void standard_print(const struct standard *standard, bool verbose, struct doc *doc);
/* The caller owns the tree. */
struct cJSON *standard_tree(const struct standard *standard);

#endif
