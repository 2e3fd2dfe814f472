/* Stores the lines that a user's code logs during a run. They are not printed immediately: failure
 * reports and the run's diagram show them later. */
#ifndef SIM_CLUSTER_USER_LOG_H
#define SIM_CLUSTER_USER_LOG_H

#include "sim/cluster/state.h"

enum { USER_LINE_SIZE = 240, USER_LINES_SHOWN = 5 };

struct user_line {
    uint64_t at_ns;
    uint32_t node;
    char text[USER_LINE_SIZE]; /* one line, with control characters escaped */
};

/* Stores the line, truncated to fit, and emits RECORD_USER_LOG with its number. */
void cluster_log(const struct cluster_state *cluster, uint32_t node, const char *text);
/* Returns the line with this number, or NULL if later lines have overwritten it. */
const struct user_line *user_log_line(const struct cluster_state *cluster, uint64_t number);
/* Fills `found` with the last log lines before the first broken rule, or before the end of the run.
 * Returns their count; the oldest comes first. Only the nodes involved in the broken rule are
 * included, unless they logged nothing. */
size_t user_log_last(const struct cluster_state *cluster,
                     const struct user_line *found[USER_LINES_SHOWN]);

#endif
