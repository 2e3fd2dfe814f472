/* Formats the fourth result, which says what clients saw. Runs, sweeps, comparisons, reports and
 * charts all take their words from here. */
#ifndef SIM_SHOW_CLIENTS_H
#define SIM_SHOW_CLIENTS_H

#include "sim/show/results.h"

/* Returns the lines of the result: requests and failures, latencies, and the longest wait. There
 * are none if the runs had no client. */
struct strs clients_lines(const struct results *results);
/* Returns them as one line, or "". */
const char *clients_text(const struct results *results);
/* Returns "3.9 % of requests failed", or "" if none did. */
const char *clients_failures_text(const struct results *results);
/* These give the title and caption of the report's summary box for client waits. results->waits
 * must not be empty. */
const char *clients_wait_name(const struct results *results);
const char *clients_wait_caption(const struct results *results);

/* Gives the same figures as rows of a table. A figure that the runs lack is "". */
enum { CLIENT_ROWS = 8 };
struct client_row {
    const char *name, *value;
};
void clients_rows(const struct results *results, bool with_p99,
                  struct client_row rows[CLIENT_ROWS]);

/* If an objective on client.wait_ms is met although a successful request took longer than its
 * limit, returns a sentence that says so. Otherwise returns "". */
const char *clients_slow_request_text(const struct results *results,
                                      const struct objective_answers *answers);

#endif
