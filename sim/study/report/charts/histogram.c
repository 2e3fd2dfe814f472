/* Charts a histogram of the failover times or, if no run had a failover, of the times to elect the
 * first leader. */
#include <math.h>
#include <stdlib.h>

#include "sim/study/report/chart.h"

enum { BINS_MAX = 48 };

/* Returns the lower edge of a bin. Linear bins have a round width, and begin at a multiple of
 * it. */
static double bin_edge(const struct axis *axis, uint32_t bins, uint32_t bin)
{
    if (axis->log)
        return axis->from * pow(axis->to / axis->from, (double)bin / bins);
    double width = tick_step((axis->to - axis->from) * 14 / bins);
    return (floor(axis->from / width) + bin) * width;
}

static void add_bins_and_set_axes(struct diagram *diagram, const struct latency *latency)
{
    const struct drawn_samples *samples = &latency->samples;
    uint32_t bins = (uint32_t)fmin(BINS_MAX, 12 + sqrt((double)samples->count));
    struct series *boxes = diagram_add(diagram, SERIES_BOXES, BLUE, latency->name);
    double most = 0;
    size_t next = 0;
    diagram->x = latency->axis;
    for (uint32_t bin = 0; next < samples->count; bin++) {
        double from = bin_edge(&latency->axis, bins, bin),
               to = bin_edge(&latency->axis, bins, bin + 1);
        size_t first = next;
        must(from < to);
        while (next < samples->count && samples->items[next] < to)
            next++;
        if (next == first)
            continue;
        series_add_row(boxes, (double[]){from, to, 0, (double)(next - first)}, 4);
        most = fmax(most, (double)(next - first));
        diagram->x.from = fmin(diagram->x.from, from);
        diagram->x.to = fmax(diagram->x.to, to);
    }
    diagram->y = (struct axis){.label = "cases (count)", .whole = true, .to = most * 1.05};
}

static struct chart_words fill_latency_histogram(const struct study *study, struct diagram *diagram)
{
    struct latency latency = chart_latency(study);
    const struct drawn_samples *samples = &latency.samples;
    if (!samples->count)
        return (struct chart_words){0};
    text_add(&diagram->title, "%s: histogram", latency.title);
    chart_note(study, diagram);
    text_add(&diagram->note, ", n = %s", short_count(samples->count).text);
    add_bins_and_set_axes(diagram, &latency);
    /* Mark the longest time, because the last bar is often too low to see. */
    double longest = samples->items[samples->count - 1];
    const char *which = samples->count < samples->all ? "longest that ended" : "longest";
    diagram_mark(diagram, (double[]){longest, 0}, BLUE, str("%s %s", which, str_span_ms(longest)));
    free(samples->items);
    return (struct chart_words){0};
}

const struct chart chart_histogram = {
    .name = "histogram",
    .place = PLACE_NONE,
    .fill = fill_latency_histogram,
};
