/* Describes the result of a case in text, for the terminal, JUnit and Markdown. */
#ifndef SIM_ANALYSIS_SUITE_WORDS_H
#define SIM_ANALYSIS_SUITE_WORDS_H

#include "sim/analysis/suite/cases.h"

/* Adds the seeds of the most serious failure, or of all runs if the case passed, such as "seed 7"
 * or "12 of 1,000 seeds". The caller closes the text. */
void suite_describe_seeds(const struct suite_case *one, struct text *text);
/* Returns the name of the case's kind, or of the harm that fails it under "strict". */
const char *suite_outcome_name(const struct suite_case *one);
/* Returns the scenario whose notes are shown, or NULL if it has none, was refused, or is random. */
const struct scenario *suite_scenario_with_notes(const struct suite_case *one);
/* Adds the harms of a case, if any, the most serious first. */
void suite_describe_harms(const struct suite_case *one, struct text *text);
/* Returns the name of the rule, harm, expectation, item or metric that failed, or "". */
const char *suite_failure_key(const struct suite_case *one);
/* Adds the full details of a case that is not green, as lines indented by 4 spaces. */
void suite_detail(const struct suite *suite, const struct suite_case *one, struct text *text);
/* Adds the command that replays the most serious failure, or else the most serious harm. */
void suite_add_replay_command(const struct suite *suite, const struct suite_case *one,
                              struct text *text);
/* Returns the line of the scenario's file that the failure refers to, or 1. */
uint32_t suite_failure_line(const struct suite_case *one);
/* Returns the scenario's name, or its file if it has no name. */
const char *suite_plain_name(const struct suite_case *one);
/* Returns the scenario's name, followed by its file if another case has the same name. */
const char *suite_name(const struct suite_case *one);
/* Adds, after `before`, sentences on the options that the library ignores, and on what was read
 * from settings files. */
void suite_describe_ignored(const struct suite *suite, const char *before, struct text *text);
/* Adds, after `before`, sentences on the files that were found by name, on added seeds, and on the
 * sweeps and baselines that --quick leaves out. */
void suite_describe_scope(const struct suite *suite, const char *before, struct text *text);

#endif
