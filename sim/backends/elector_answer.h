/* Parses and validates the answers of a user's elector. The checks are strict, so that no answer
 * can break the simulation. */
#ifndef SIM_BACKENDS_ELECTOR_ANSWER_H
#define SIM_BACKENDS_ELECTOR_ANSWER_H

#include "raft/electors/elector.h"
#include "sim/backends/link.h"

enum { ELECTOR_PROTOCOL = 1 };

/* The elector program's answer to the "hello" call, which is the first call that it gets. */
struct elector_hello {
    struct elector_rules rules; /* filled in except for the function pointers */
    char name[40];
    bool takes_log_ends;
};

bool elector_hello_parse(struct elector_hello *hello, const struct answer_line *line,
                         struct error *error);

/* The context for parsing one answer of the elector program, and where to store the results. */
struct elector_answer {
    const struct elector_config *config;
    struct elector_output *output; /* receives the commands; empty if the answer is invalid */
    uint64_t *wake_ns;             /* changes only if the answer has "wake" */
    struct text *log;              /* receives the answer's log lines */
};

bool elector_answer_parse(const struct elector_answer *answer, const struct answer_line *line,
                          struct error *error);

#endif
