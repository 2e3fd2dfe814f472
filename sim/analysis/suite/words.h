/* The result of a case in words, for the page, JUnit and Markdown. */
#ifndef SIM_ANALYSIS_SUITE_WORDS_H
#define SIM_ANALYSIS_SUITE_WORDS_H

#include "sim/analysis/suite/cases.h"

/* Which seeds it was run with, such as "seed 7" or "12 of 1,000 seeds"; of the gravest failure, or
 * of all runs when it passed. The caller closes the text. */
void suite_seeds(const struct suite_case *one, struct text *text);
/* The name of its kind; under "strict", that of the harm which fails it. */
const char *suite_what(const struct suite_case *one);
/* The scenario whose notes are shown; NULL: it has none, was refused, or is a random one. */
const struct scenario *suite_noted(const struct suite_case *one);
/* Adds the harms of a case, the gravest first; or nothing. */
void suite_harms(const struct suite_case *one, struct text *text);
/* What is wrong in a word: the rule, harm, expectation, item or metric; or "". */
const char *suite_key(const struct suite_case *one);
/* All that there is to say of a case that is not green: lines indented by 4. */
void suite_detail(const struct suite *suite, const struct suite_case *one, struct text *text);
/* The command that shows its gravest failure again, or else its gravest harm. */
void suite_replay(const struct suite *suite, const struct suite_case *one, struct text *text);
/* The line of the scenario's file where what is wrong stands, or 1. */
uint32_t suite_line(const struct suite_case *one);
/* The scenario's name, or the file of one that has none. */
const char *suite_plain_name(const struct suite_case *one);
/* The same, followed by the file if another case has that name. */
const char *suite_name(const struct suite_case *one);
/* Adds, after `before`, sentences on the options that the library ignores, and on what was read
 * from settings files. */
void suite_ignored(const struct suite *suite, const char *before, struct text *text);
/* Adds, after `before`, sentences on the files that were found by name, on added seeds, and on the
 * sweeps and baselines that --quick leaves out. */
void suite_scope(const struct suite *suite, const char *before, struct text *text);

#endif
