/* Unit tests. A test registers itself, and joins the suite NAME of its file, test_NAME.c.
 *
 * CK_RUN_SUITE=NAME runs one suite, CK_FORK=no stays in one process (for a debugger), and
 * CK_DEFAULT_TIMEOUT=0 removes the time limit. */
#ifndef TESTS_UNIT_UNIT_H
#define TESTS_UNIT_UNIT_H

#include <check.h>

/* Returns the test case for a source file. The first call for a file creates its suite. */
TCase *unit_case_of(const char *file);

/* Begins a test that runs once for each value of _i from `first` to `end` - 1. */
#define TEST_EACH(name, first, end)                                                                \
    static const TTest *name;                                                                      \
    __attribute__((constructor)) static void register_##name(void)                                 \
    {                                                                                              \
        tcase_add_loop_test(unit_case_of(__FILE__), name, (int)(first), (int)(end));               \
    }                                                                                              \
    START_TEST(name)

#define TEST(name) TEST_EACH(name, 0, 1)

/* Calls these functions before and after each test of the file. */
#define FIXTURE(set_up, tear_down)                                                                 \
    __attribute__((constructor)) static void register_fixture(void)                                \
    {                                                                                              \
        tcase_add_checked_fixture(unit_case_of(__FILE__), set_up, tear_down);                      \
    }

/* For inner loops: a ck_assert that holds still writes its place to a file. */
#define assert_quietly(condition) ((condition) ? (void)0 : ck_abort_msg("%s", #condition))

#endif
