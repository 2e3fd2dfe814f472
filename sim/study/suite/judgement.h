/* Finds the verdict of a test case and of a whole suite, with the reason that decided it. */
#ifndef SIM_STUDY_SUITE_JUDGEMENT_H
#define SIM_STUDY_SUITE_JUDGEMENT_H

#include "sim/show/judgement.h"
#include "sim/study/suite/cases.h"

/* Returns the word of the case's judgement, or "skipped". */
const char *suite_case_word(const struct suite *suite, const struct suite_case *one);
/* Returns why a finished case has its verdict. */
const char *suite_outcome_reason(const struct suite_case *one);
/* The reason begins with the case's name. */
struct judgement suite_case_judgement(const struct suite *suite, const struct suite_case *one);
/* The same as one line. */
const char *suite_case_line(const struct suite *suite, const struct suite_case *one);
/* Returns the case that gives the suite its verdict, or NULL if none fails or warns. */
const struct suite_case *suite_deciding_case(const struct suite *suite);
/* `status` is the command's exit status. */
struct judgement suite_judgement(const struct suite *suite, int status);

#endif
