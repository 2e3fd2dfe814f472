/* Fills the head of a test suite, and of each of its cases. */
#ifndef SIM_STUDY_SUITE_HEAD_H
#define SIM_STUDY_SUITE_HEAD_H

#include "sim/show/head.h"
#include "sim/study/suite/cases.h"

/* A suite of one case has that case's head. A larger one counts its scenarios. */
struct head suite_head(const struct suite *suite, struct judgement judgement,
                       enum doc_format format);
struct head suite_case_head(const struct suite *suite, const struct suite_case *one,
                            enum doc_format format);
/* Returns all that a terminal shows below the verdict of a case. */
const char *suite_detail(const struct suite *suite, const struct suite_case *one);
bool suite_case_improved(const struct suite_case *one);

#endif
