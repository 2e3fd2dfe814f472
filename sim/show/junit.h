/* Writes a JUnit XML report that follows the schemas of Ant and of the Jenkins plugin. Start with
 * {0}, add properties and cases, then write it. All text is escaped. */
#ifndef SIM_SHOW_JUNIT_H
#define SIM_SHOW_JUNIT_H

#include <stdio.h>

#include "sim/base/text.h"
#include "sim/show/objectives.h"

enum junit_outcome { JUNIT_PASSED, JUNIT_FAILURE, JUNIT_ERROR, JUNIT_SKIPPED, JUNIT_OUTCOMES };

struct junit_case {
    const char *class, *name;
    /* Neither schema defines `file` and `line`, but GitLab and others use them for links. */
    const char *file;
    uint32_t line;
    uint64_t work_ns;
    enum junit_outcome outcome;
    const char *message;       /* one line; not used if the case passed */
    const char *type, *detail; /* for a failure or an error */
};

struct junit {
    struct text properties, cases;
    struct text output; /* callers append plain text here; it is written inside <system-out> */
    uint32_t counts[JUNIT_OUTCOMES];
};

struct junit_times {
    char timestamp[32]; /* when the tests began, in UTC: "2026-11-25T15:30:00" */
    double elapsed_s;
};

void junit_add_property(struct junit *junit, const char *name, const char *value);
/* Adds properties such as name="objective.met" value="WHOSE: failover_ms: 3 s, limit <= 5s". */
void junit_add_objectives(struct junit *junit, const char *whose,
                          const struct objective_answers *answers);
void junit_add_case(struct junit *junit, const struct junit_case *one);
/* Writes the report and frees what it holds. */
void junit_write(struct junit *junit, struct junit_times times, FILE *out);
void junit_close(struct junit *junit);

#endif
