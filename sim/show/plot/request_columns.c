#include "sim/show/plot/request_columns.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

#include "sim/base/file.h"

/* Doubling this width reaches 1 s exactly, so that columns begin at round times. */
#define FIRST_WIDTH_NS (NS_PER_S / 512)

const char *request_class_name(uint32_t id)
{
    static const char *const names[CLASS_COUNT] = {[CLASS_OVERDUE] = "still waiting after over 1 s",
                                                   [CLASS_SLOW] = "succeeded after over 1 s",
                                                   [CLASS_COLD] = "sent in the cold start"};
    return names[id] ? names[id] : request_result_name(id);
}

static uint32_t class_of(const struct client_request *request)
{
    if (request_failed(request) || request_latency_ns(request) <= LONG_WAIT_NS)
        return request->outcome;
    return request->outcome == REQUEST_OK ? CLASS_SLOW : CLASS_OVERDUE;
}

static void widen_range(struct request_column *column, uint64_t fastest_ns, uint64_t slowest_ns)
{
    if (!column->latencies.total || fastest_ns < column->fastest_ns)
        column->fastest_ns = fastest_ns;
    column->slowest_ns = max_u64(column->slowest_ns, slowest_ns);
}

/* Moves all requests of one column to another. */
static void move_requests(struct request_column *from, struct request_column *to)
{
    for (uint32_t id = 0; id < CLASS_COUNT; id++) {
        to->counts[id] += from->counts[id];
        to->cold_counts[id] += from->cold_counts[id];
    }
    if (from->latencies.total)
        widen_range(to, from->fastest_ns, from->slowest_ns);
    for (size_t i = 0; i < from->latencies.size; i++)
        if (from->latencies.counts[i])
            time_counts_add_ms(&to->latencies, time_counts_bucket_ms(i), from->latencies.counts[i]);
    free(from->latencies.counts);
    *from = (struct request_column){0};
}

static void double_width(struct request_columns *columns)
{
    for (uint32_t i = 1; i < REQUEST_COLUMNS_MAX; i++)
        move_requests(&columns->items[i], &columns->items[i / 2]);
    columns->width_ns *= 2;
}

static struct request_column *column_at(struct request_columns *columns, uint64_t at_ns)
{
    while (at_ns / columns->width_ns >= REQUEST_COLUMNS_MAX)
        double_width(columns);
    return &columns->items[at_ns / columns->width_ns];
}

static void add_request(void *state, const struct client_request *request)
{
    struct request_columns *columns = state;
    if (!columns->items) {
        columns->items = allocate(REQUEST_COLUMNS_MAX, sizeof *columns->items);
        columns->width_ns = FIRST_WIDTH_NS;
    }
    struct request_column *column = column_at(columns, request->sent_ns);
    columns->total++;
    columns->any_succeeded |= request->outcome == REQUEST_OK;
    (request->is_cold ? column->cold_counts : column->counts)[class_of(request)]++;
    if (request->outcome != REQUEST_OK || request->is_cold)
        return;
    widen_range(column, request_latency_ns(request), request_latency_ns(request));
    time_counts_add(&column->latencies, request_latency_ns(request), 1);
}

struct request_watcher request_columns_watcher(struct request_columns *columns)
{
    return (struct request_watcher){add_request, columns};
}

void request_columns_finish(struct request_columns *columns, uint64_t end_ns)
{
    /* With fewer requests per column, the pauses between them would look like outages. */
    enum { REQUESTS_PER_COLUMN = 8, COLUMNS_MIN = 30 };
    if (!columns->items || !end_ns)
        return;
    column_at(columns, end_ns);
    while (end_ns / columns->width_ns >
           max_u64(columns->total / REQUESTS_PER_COLUMN, 2 * (uint64_t)COLUMNS_MIN))
        double_width(columns);
    columns->end_ns = end_ns;
    columns->count = (uint32_t)max_u64((end_ns + columns->width_ns / 2) / columns->width_ns, 1);
    if (columns->count < REQUEST_COLUMNS_MAX)
        move_requests(&columns->items[columns->count], &columns->items[columns->count - 1]);
    for (uint32_t i = 0; i < columns->count; i++)
        for (uint32_t id = 0; id < CLASS_COUNT; id++)
            columns->items[i].counts[columns->any_succeeded ? CLASS_COLD : id] +=
                columns->items[i].cold_counts[id];
}

void request_columns_close(struct request_columns *columns)
{
    for (uint32_t i = 0; columns->items && i < REQUEST_COLUMNS_MAX; i++)
        free(columns->items[i].latencies.counts);
    free(columns->items);
}

uint64_t request_column_end_ns(const struct request_columns *columns, uint32_t index)
{
    return index + 1 < columns->count ? (index + 1) * columns->width_ns : columns->end_ns;
}

uint64_t request_column_median_ns(const struct request_column *column)
{
    double ms = time_counts_at_ms(&column->latencies, (column->latencies.total + 1) / 2);
    return min_u64((uint64_t)round(ms * NS_PER_MS), column->slowest_ns); /* `ms` is rounded up */
}

/* ---- CSV ---- */

static const char *in_unit(uint64_t ns, uint64_t unit_ns)
{
    return str("%.12g", (double)ns / (double)unit_ns);
}

const char *request_columns_csv(const struct request_columns *columns)
{
    struct text csv = {0};
    text_add(&csv, "sent_from_s,sent_to_s,fastest_ms,median_ms,slowest_ms");
    for (uint32_t id = 0; id < CLASS_COUNT; id++)
        text_add(&csv, ",%s", request_class_name(id));
    for (uint32_t i = 0; i < columns->count; i++) {
        const struct request_column *column = &columns->items[i];
        text_add(&csv, "\r\n%s,%s,%s", in_unit(i * columns->width_ns, NS_PER_S),
                 in_unit(request_column_end_ns(columns, i), NS_PER_S),
                 column->latencies.total ? str("%s,%s,%s", in_unit(column->fastest_ns, NS_PER_MS),
                                               in_unit(request_column_median_ns(column), NS_PER_MS),
                                               in_unit(column->slowest_ns, NS_PER_MS))
                                         : ",,");
        for (uint32_t id = 0; id < CLASS_COUNT; id++)
            text_add(&csv, ",%" PRIu64, column->counts[id]);
    }
    text_add(&csv, "\r\n");
    return str_take(&csv);
}

const char *request_columns_file_name(const char *name)
{
    return str("%s.clients.csv", name);
}

bool request_columns_write(const struct request_columns *columns, const char *folder,
                           const char *name, struct error *error)
{
    return !columns->count || file_write(str("%s/%s", folder, request_columns_file_name(name)),
                                         request_columns_csv(columns), error);
}
