#include "sim/show/plot/client_view.h"

#include <math.h>

#include "sim/observe/measure/metric.h"
#include "sim/show/clients.h"
#include "sim/show/gnuplot/diagram.h"
#include "sim/show/tally.h"

/* Heights in pixels. No class is drawn lower than LEAST, so that one failure among many shows. */
enum { ROW = 20, BRACKET = 8, GAP = 10, LATENCY_PANEL = 112, RATE_PANEL = 84, LEAST = 3 };

static const struct view_colour ink = {"#000000", "ink"}, grey = {"#777777", "quiet"},
                                grid = {"#e0e0e0", "line"}, tint = {"#fbefe6", "part-2"},
                                edge = {"#e8b08a", "other"}, range = {"#a9c9ea", "range"},
                                median = {"#12467f", "tell"};

/* The classes from the bottom up. Requests that were sent just before the end are not drawn. */
static const struct {
    uint32_t id;
    struct view_colour colour;
} stack[] = {
    {REQUEST_TIMEOUT, {"#7b2d9b", NULL}},
    {REQUEST_NO_CONNECTION, {"#d1232a", NULL}},
    {REQUEST_NO_LEADER, {"#e86fb0", NULL}},
    {REQUEST_NOT_LEADER, {"#3f5fd0", NULL}},
    {REQUEST_TOO_FEW_REPLICAS, {"#96551e", NULL}},
    {REQUEST_BUFFER_FULL, {"#00808a", NULL}},
    {REQUEST_REJECTED, {"#f2694b", NULL}},
    {REQUEST_LOST, {"#000000", "ink"}},
    {REQUEST_NEEDED_REPAIR, {"#a98be0", NULL}},
    {CLASS_OVERDUE, {"#9b1b4d", NULL}},
    {CLASS_SLOW, {"#f0a830", NULL}},
    {REQUEST_OK, {"#b5d6c2", "led"}},
    {CLASS_COLD, {"#d9dde1", "follower"}},
};
_Static_assert(countof(stack) == CLASS_COUNT - 1, "every other class has a colour");

struct layout {
    const struct run *run;
    const struct request_columns *columns;
    struct results results;
    struct client_view view; /* its height grows with each part */
};

static void add_box(struct layout *layout, struct view_box box)
{
    struct client_view *view = &layout->view;
    view->boxes = str_scope_grow(view->boxes, view->box_count, sizeof box);
    view->boxes[view->box_count++] = box;
}

static void add_label(struct layout *layout, struct view_label label)
{
    struct client_view *view = &layout->view;
    view->labels = str_scope_grow(view->labels, view->label_count, sizeof label);
    view->labels[view->label_count++] = label;
}

static void add_key(struct layout *layout, const char *name, struct view_colour colour)
{
    layout->view.keys[layout->view.key_count++] = (struct view_key){name, colour};
}

static void add_heading(struct layout *layout, const char *words)
{
    add_label(
        layout, (struct view_label) {
            0, layout->view.height + ROW
            / 2.0, words, VIEW_HEADING
        });
    layout->view.height += ROW;
}

/* Adds a row of words, and below it a bracket over the period. */
static void add_bracket(struct layout *layout, struct interval time, const char *words,
                        struct view_colour colour)
{
    double y = layout->view.height, top = y + ROW
    -2, middle = top + BRACKET / 2.0;
    add_label(
        layout, (struct view_label) {
            time.from_ns, y + ROW
            / 2.0 - 2, words, VIEW_NOTE
        });
    add_box(layout, (struct view_box){time, middle - .5, middle + .5, colour});
    add_box(layout, (struct view_box){{time.from_ns, time.from_ns}, top, top + BRACKET, colour});
    add_box(layout, (struct view_box){{time.to_ns, time.to_ns}, top, top + BRACKET, colour});
    layout->view.height += ROW
    +BRACKET;
}

static void add_tick(struct layout *layout, double y, const char *words)
{
    add_box(layout, (struct view_box){{0, layout->columns->end_ns}, y, y, grid});
    add_label(layout, (struct view_label){0, y, words, VIEW_TICK});
}

/* Begins a panel, and returns its bottom. Faults are shaded, except that one which lasts to the end
 * would shade everything after it: only its start is marked. */
static double add_panel(struct layout *layout, uint32_t height)
{
    const struct cluster_state *cluster = layout->run->cluster;
    double top = layout->view.height + GAP / 2.0, bottom = top + height;
    for (size_t i = 0; i < cluster->deed_count; i++) {
        const struct deed *deed = &cluster->deeds[i];
        const struct interval time = {deed->began_ns,
                                      deed->running ? deed->began_ns : deed->ended_ns};
        add_box(layout,
                (struct view_box){time, top, bottom, interval_length_ns(time) ? tint : edge});
    }
    layout->view.height += GAP / 2 + height;
    return bottom;
}

static struct interval time_of_column(const struct request_columns *columns, uint32_t index)
{
    return (struct interval){index * columns->width_ns, request_column_end_ns(columns, index)};
}

/* ---- latency ---- */

/* Names no partition: a wait on one that kept its leader would seem to contradict the outage. */
static const char *waiter_text(const struct scenario *scenario, struct run_part part)
{
    bool consumes = part.client && scenario->clients[part.client - 1].kind == CLIENT_CONSUMES;
    return IF(part.client && scenario->client_count > 1, " (client %u%s)", part.client,
              IF(consumes, ", a consumer"));
}

static void add_longest_wait(struct layout *layout)
{
    const struct run *run = layout->run;
    const struct metric_ref metric = metric_named(RESULTS_WAIT);
    const struct run_part part = measure_part(run->measures, &metric, 0, (struct value){0});
    const char *length = result_time_text(layout->results.waits.longest);
    if (part.kind)
        add_bracket(layout, part.time,
                    str("longest wait: %s%s", length, waiter_text(run->scenario, part)), ink);
}

/* The axis spans whole powers of ten. It includes 1 s, so that healthy latencies look low. */
static struct axis latency_axis(const struct request_columns *columns)
{
    struct axis axis = {.log = true, .from = 10 * NS_PER_MS, .to = LONG_WAIT_NS};
    for (uint32_t i = 0; i < columns->count; i++) {
        const struct request_column *column = &columns->items[i];
        while (column->latencies.total && (double)column->fastest_ns < 1.2 * axis.from &&
               axis.from > 100 * NS_PER_US)
            axis.from /= 10;
        while ((double)column->slowest_ns > axis.to)
            axis.to *= 10;
    }
    return axis;
}

static double latency_height(const struct axis *axis, uint64_t ns)
{
    return LATENCY_PANEL * axis_relative_position(axis, (double)ns);
}

static void add_latencies(struct layout *layout)
{
    const struct request_columns *columns = layout->columns;
    const struct axis axis = latency_axis(columns);
    add_heading(layout,
                columns->any_succeeded ? "Latency of successful requests" : "No request succeeded");
    add_longest_wait(layout);
    if (!columns->any_succeeded)
        return;
    double bottom = add_panel(layout, LATENCY_PANEL);
    for (uint64_t ns = (uint64_t)axis.from; (double)ns <= axis.to; ns *= 10)
        add_tick(layout, bottom - latency_height(&axis, ns), str_span(ns));
    for (uint32_t i = 0; i < columns->count; i++) {
        const struct request_column *column = &columns->items[i];
        if (!column->latencies.total)
            continue;
        const struct interval time = time_of_column(columns, i);
        double y = bottom - latency_height(&axis, request_column_median_ns(column));
        add_box(layout,
                (struct view_box){time, bottom - latency_height(&axis, column->slowest_ns),
                                  bottom - latency_height(&axis, column->fastest_ns), range});
        add_box(layout, (struct view_box){time, y - .5, y + .5, median});
    }
    add_key(layout, "median", median);
    add_key(layout, "fastest to slowest", range);
    layout->view.height += GAP;
}

/* ---- requests per second ---- */

static double per_second(const struct request_columns *columns, uint32_t index, uint32_t id)
{
    return (double)columns->items[index].counts[id] * NS_PER_S /
           (double)interval_length_ns(time_of_column(columns, index));
}

static double highest_rate(const struct request_columns *columns)
{
    double most = 0;
    for (uint32_t i = 0; i < columns->count; i++) {
        double rate = 0;
        for (uint32_t id = 0; id < CLASS_COUNT; id++)
            rate += per_second(columns, i, id);
        most = fmax(most, rate);
    }
    return most;
}

/* Returns the set of the positions in `stack` that were drawn. */
static uint32_t add_stack(struct layout *layout, uint32_t index, double bottom, double most)
{
    uint32_t drawn = 0;
    double rate = 0, y = bottom;
    for (uint32_t k = 0; k < countof(stack); k++) {
        double own = per_second(layout->columns, index, stack[k].id);
        if (own == 0)
            continue;
        rate += own;
        double top = fmin(bottom - RATE_PANEL * rate / most, y - LEAST);
        add_box(layout,
                (struct view_box){time_of_column(layout->columns, index), top, y, stack[k].colour});
        drawn |= 1U << k;
        y = top;
    }
    return drawn;
}

static void add_rates(struct layout *layout)
{
    add_heading(layout, "Requests sent per second, by outcome");
    double bottom = add_panel(layout, RATE_PANEL), most = highest_rate(layout->columns);
    double step = tick_step(5 * most);
    uint32_t drawn = 0;
    for (int i = 0; i * step <= most; i++)
        add_tick(layout, bottom - RATE_PANEL * i * step / most, str("%g", i * step));
    for (uint32_t i = 0; i < layout->columns->count; i++)
        drawn |= add_stack(layout, i, bottom, most);
    for (uint32_t k = countof(stack); k-- > 0;) {
        bool failed = stack[k].id > REQUEST_UNDER_WAY && stack[k].id < REQUEST_RESULT_COUNT;
        if (drawn >> k & 1)
            add_key(layout, str("%s%s", IF(failed, "failed: "), request_class_name(stack[k].id)),
                    stack[k].colour);
    }
}

/* Leaves out the wait, which has a bracket: beside the slowest latency it would seem to contradict
 * that. The percentiles are rounded up, so one may be just above the slowest. */
static const char *summary_text(struct results results)
{
    struct request_results *requests = &results.requests;
    double excess = requests->p99.p50.ms / requests->slowest.p50.ms;
    if (excess > 1 && excess <= 1.05)
        requests->p99 = requests->slowest;
    results.waits = (struct result_times){0};
    return clients_text(&results);
}

/* A run that stops early may have only requests that are still under way. */
static bool has_requests_to_draw(const struct request_columns *columns)
{
    for (uint32_t i = 0; i < columns->count; i++)
        for (size_t k = 0; k < countof(stack); k++)
            if (columns->items[i].counts[stack[k].id])
                return true;
    return false;
}

struct client_view lay_out_client_view(const struct run *run, const struct request_columns *columns)
{
    if (!has_requests_to_draw(columns))
        return (struct client_view){0};
    struct layout layout = {run, columns, .results = results_of_run(run)};
    layout.view.summary = summary_text(layout.results);
    if (run_extra_time_ns(run) >= columns->width_ns)
        add_bracket(&layout, (struct interval){run->duration_ns, run->simulated_ns}, "extra time",
                    grey);
    add_latencies(&layout);
    add_rates(&layout);
    return layout.view;
}

bool client_view_shows(enum symptom_kind kind)
{
    return kind == SYMPTOM_CLIENT || kind == SYMPTOM_FAILURE;
}
