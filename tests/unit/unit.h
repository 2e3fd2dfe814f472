/* Unit tests: a file tests/unit/test_NAME.c defines `Suite *suite_NAME(void)` and has a row here.
 *
 * CK_RUN_SUITE=NAME runs one suite, CK_FORK=no stays in one process (for a debugger). */
#ifndef TESTS_UNIT_UNIT_H
#define TESTS_UNIT_UNIT_H

#include <check.h>

/* For inner loops: a ck_assert that holds still writes its place to a file. */
#define assert_quietly(condition) ((condition) ? (void)0 : ck_abort_msg("%s", #condition))

#define ROW(name) Suite *suite_##name(void);
#include "tests/unit/tests.def"
#undef ROW

#endif
