/* Reads what a user's elector answers, strictly: nothing in it may break the simulation. */
#ifndef SIM_BACKENDS_ELECTOR_ANSWER_H
#define SIM_BACKENDS_ELECTOR_ANSWER_H

#include "raft/electors/elector.h"
#include "sim/backends/link.h"

enum { ELECTOR_PROTOCOL = 1 };

struct elector_greeting {
    struct elector_rules rules; /* all but its functions */
    char name[40];
    bool takes_log_ends;
};

bool elector_greeting_read(struct elector_greeting *greeting, const struct answer_line *line,
                           struct error *error);

struct elector_answer {
    const struct elector_config *config;
    const struct elector_input *input;
    struct elector_output *output; /* gets the commands; none after a refusal */
    uint64_t *wake_ns;             /* changes only if the answer has "wake" */
    struct text *log;              /* gets its lines */
};

bool elector_answer_read(const struct elector_answer *answer, const struct answer_line *line,
                         struct error *error);

#endif
