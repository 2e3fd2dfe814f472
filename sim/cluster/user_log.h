/* The lines that a user's code logs during a run. Nothing prints them as they come: pages show the
 * last ones beside a failure, and in the picture. */
#ifndef SIM_CLUSTER_USER_LOG_H
#define SIM_CLUSTER_USER_LOG_H

#include "sim/cluster/state.h"

enum { USER_LINE_SIZE = 240, USER_LINES_SHOWN = 5 };

struct user_line {
    uint64_t at_ns;
    uint32_t node;
    char text[USER_LINE_SIZE]; /* one line, with control characters escaped */
};

/* Keeps the line, cut to size, and emits RECORD_USER_LOG with its number. */
void cluster_log(const struct cluster_state *cluster, uint32_t node, const char *text);
/* The line of that number; NULL: later lines have replaced it. */
const struct user_line *user_log_line(const struct cluster_state *cluster, uint64_t number);
/* The last lines before the first broken rule, oldest first: those of the nodes that it names, or
 * else of all. Without a broken rule, the last lines of the run. Returns how many. */
size_t user_log_last(const struct cluster_state *cluster,
                     const struct user_line *found[USER_LINES_SHOWN]);

#endif
