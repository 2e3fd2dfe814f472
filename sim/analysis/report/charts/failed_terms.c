#include "sim/analysis/report/chart.h"

struct reason {
    enum failure failure;
    uint64_t count;
};

/* The most frequent first. */
static uint32_t rank_reasons(const struct sweep *sweep, struct reason *reasons)
{
    uint32_t count = 0;
    for (enum failure failure = FAILURE_NONE; failure < FAILURE_COUNT; failure++) {
        struct reason reason = {failure, sweep_failed_terms(sweep, failure)};
        uint32_t at = count;
        if (reason.count == 0)
            continue;
        for (; at > 0 && reasons[at - 1].count < reason.count; at--)
            reasons[at] = reasons[at - 1];
        reasons[at] = reason;
        count++;
    }
    return count;
}

static void fill(const struct study *study, struct diagram *diagram)
{
    enum { ROWS = 5, FEWEST = 2 };
    struct reason reasons[FAILURE_COUNT];
    uint32_t count = rank_reasons(&study->sweep, reasons), rows = count < ROWS ? ROWS : count;
    struct text words = {0};
    if (count < FEWEST)
        return;
    struct series *bars = diagram_add(diagram, SERIES_BOXES, VERMILION, NULL);
    for (uint32_t i = 0; i < count; i++) {
        double length = (double)reasons[i].count, middle = rows - i - 0.5;
        series_row(bars, (double[]){0, length, middle - .4, middle}, 4);
        text_add(&words, "0 %.2f \"%s: %s\"\n", middle + .1, failure_name(reasons[i].failure),
                 short_count(reasons[i].count).text);
    }
    diagram_add(diagram, SERIES_WORDS, BLACK, NULL)->data = words;
    text_add(&diagram->title, "Why terms elected no leader");
    chart_note(study, diagram);
    text_add(&diagram->note, ", %s runs", short_count(study->sweep.runs).text);
    diagram->x = (struct axis){.label = "terms that failed", .to = (double)reasons[0].count};
    diagram->y = (struct axis){.label = "", .to = rows};
    text_add(&diagram->x.ticks, "'0' 0");
    text_add(&diagram->y.ticks, "'' 0");
}

const struct chart chart_failed_terms = {
    .name = "failed-terms",
    .caption = "All terms of all runs in which a candidate asked for votes and none won.",
    .fill = fill,
};
