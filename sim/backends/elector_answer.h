/* Parses and validates the answers of a user's elector. The checks are strict, so that no answer
 * can break the simulation. */
#ifndef SIM_BACKENDS_ELECTOR_ANSWER_H
#define SIM_BACKENDS_ELECTOR_ANSWER_H

#include "raft/electors/elector.h"
#include "sim/backends/link.h"

enum { ELECTOR_PROTOCOL = 1 };

struct elector_greeting {
    struct elector_rules rules; /* filled in except for the function pointers */
    char name[40];
    bool takes_log_ends;
};

bool elector_greeting_read(struct elector_greeting *greeting, const struct answer_line *line,
                           struct error *error);

struct elector_answer {
    const struct elector_config *config;
    const struct elector_input *input;
    struct elector_output *output; /* receives the commands; empty if the answer is invalid */
    uint64_t *wake_ns;             /* changes only if the answer has "wake" */
    struct text *log;              /* receives the answer's log lines */
};

bool elector_answer_read(const struct elector_answer *answer, const struct answer_line *line,
                         struct error *error);

#endif
