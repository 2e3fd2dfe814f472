#include "tests/unit/unit.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { SUITES_MAX = 256 };

/* Tests register themselves before main runs, so this table must be global. */
static struct {
    const char *file;
    char name[64];
    Suite *suite;
    TCase *tests;
} suites[SUITES_MAX];
static size_t suite_count;

TCase *unit_case_of(const char *file)
{
    for (size_t i = 0; i < suite_count; i++)
        if (strcmp(suites[i].file, file) == 0)
            return suites[i].tests;
    if (suite_count == SUITES_MAX) {
        fputs("unit: too many test files; raise SUITES_MAX\n", stderr);
        exit(EXIT_FAILURE);
    }
    const char *name = strrchr(file, '/') + 1;
    name += strncmp(name, "test_", 5) == 0 ? 5 : 0;
    size_t i = suite_count++;
    snprintf(suites[i].name, sizeof suites[i].name, "%.*s", (int)strcspn(name, "."), name);
    setenv("CK_DEFAULT_TIMEOUT", "300", 0); /* seconds; a busy machine must not fail a test */
    suites[i].file = file;
    suites[i].suite = suite_create(suites[i].name);
    suites[i].tests = tcase_create(suites[i].name);
    suite_add_tcase(suites[i].suite, suites[i].tests);
    return suites[i].tests;
}

static bool is_named(const char *file, char **names)
{
    while (*names && strcmp(*names, file) != 0)
        names++;
    return *names != NULL;
}

static bool is_built_in(const char *file)
{
    for (size_t i = 0; i < suite_count; i++)
        if (strcmp(suites[i].file, file) == 0)
            return true;
    return false;
}

/* Runs the tests of the given source files, or all tests. */
int main(int argc, char **argv)
{
    for (int i = 1; i < argc; i++)
        if (!is_built_in(argv[i])) {
            fprintf(stderr, "unit: no tests of %s are built in\n", argv[i]);
            return EXIT_FAILURE;
        }
    setenv("RAFTSIM_CHECK_LAWS", "1", 1);
    SRunner *runner = srunner_create(NULL);
    for (size_t i = 0; i < suite_count; i++)
        if (argc == 1 || is_named(suites[i].file, argv + 1))
            srunner_add_suite(runner, suites[i].suite);
    srunner_run_all(runner, CK_ENV);
    int run = srunner_ntests_run(runner);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    printf("%d passed, %d failed\n", run - failed, failed);
    return failed || !run ? EXIT_FAILURE : EXIT_SUCCESS;
}
