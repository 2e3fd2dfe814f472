/* Counts a run's requests by when they were sent, in columns of equal width. Neighbouring columns
 * are merged as the run grows, so memory is bounded. */
#ifndef SIM_SHOW_PLOT_REQUEST_COLUMNS_H
#define SIM_SHOW_PLOT_REQUEST_COLUMNS_H

#include "sim/base/str.h"
#include "sim/base/time_counts.h"
#include "sim/observe/requests/request.h"

enum { REQUEST_COLUMNS_MAX = 250 };

/* Each request is in one class: its enum request_result, unless one of these applies. */
enum {
    CLASS_OVERDUE = REQUEST_RESULT_COUNT, /* under way at the end, for over LONG_WAIT_NS */
    CLASS_SLOW,                           /* succeeded after over LONG_WAIT_NS */
    CLASS_COLD, /* sent in a cold start, unless no request ever succeeded */
    CLASS_COUNT
};
const char *request_class_name(uint32_t id);

struct request_column {
    uint64_t counts[CLASS_COUNT];
    uint64_t
        cold_counts[CLASS_COUNT]; /* by outcome; request_columns_finish adds them to `counts` */
    /* These cover the successes after the cold start. */
    struct time_counts latencies;
    uint64_t fastest_ns, slowest_ns;
};

/* {0} is empty. */
struct request_columns {
    struct request_column *items; /* NULL until the first request */
    uint64_t width_ns, total;
    bool any_succeeded; /* even in a cold start */
    /* These are set by request_columns_finish. */
    uint32_t count;
    uint64_t end_ns;
};

/* Returns the value for run_options.requests. */
struct request_watcher request_columns_watcher(struct request_columns *columns);
/* Call it after the run. The last column ends with the run, so its width may differ by half. */
void request_columns_finish(struct request_columns *columns, uint64_t end_ns);
void request_columns_close(struct request_columns *columns);

uint64_t request_column_end_ns(const struct request_columns *columns, uint32_t index);
/* The column must have a success. */
uint64_t request_column_median_ns(const struct request_column *column);

/* Returns a table with a row per column. It has no text from users, so no cell needs quotes. */
const char *request_columns_csv(const struct request_columns *columns);
/* Returns NAME.clients.csv, the name of that table beside the chart NAME. */
const char *request_columns_file_name(const char *name);
/* Writes that file, unless the run had no request. */
bool request_columns_write(const struct request_columns *columns, const char *folder,
                           const char *name, struct error *error);

#endif
