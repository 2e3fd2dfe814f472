#include "sim/study/report/chart.h"

struct reason {
    enum failure failure;
    uint64_t count;
};

/* Fills `reasons` with the reasons why terms failed, most frequent first, and returns their
 * number. */
static uint32_t rank_reasons(const struct sweep *sweep, struct reason *reasons)
{
    uint32_t count = 0;
    for (enum failure failure = FAILURE_SPLIT; failure < FAILURE_ANOTHER; failure++) {
        struct reason reason = {failure, sweep_failed_terms(sweep, failure)};
        uint32_t at = count;
        for (; at > 0 && reasons[at - 1].count < reason.count; at--)
            reasons[at] = reasons[at - 1];
        reasons[at] = reason;
        count++;
    }
    return count;
}

static void fill_failed_terms_chart(const struct study *study, struct diagram *diagram)
{
    struct reason reasons[FAILURE_COUNT] = {{0}};
    uint32_t count = rank_reasons(&study->sweep, reasons);
    bool epochs = study->sweep.results.epochs;
    struct text words = {0};
    if (reasons[0].count == 0)
        return;
    struct series *bars = diagram_add(diagram, SERIES_BOXES, VERMILION, NULL);
    for (uint32_t i = 0; i < count; i++) {
        double middle = count - i - 0.5;
        if (reasons[i].count)
            series_add_row(bars, (double[]){0, (double)reasons[i].count, middle - .4, middle - .05},
                           4);
        text_add(&words, "0 %.2f \"%s: %s\"\n", middle + .22, failure_name(reasons[i].failure),
                 short_count(reasons[i].count).text);
    }
    diagram_add(diagram, SERIES_WORDS, BLACK, NULL)->data = words;
    text_add(&diagram->title, "Why %s had no winner%s", epochs ? "epochs" : "terms",
             chart_raft_suffix(study));
    chart_note(study, diagram);
    diagram->x = (struct axis){.label = epochs ? "failed epochs in all runs (count)"
                                               : "failed terms in all runs (count)",
                               .whole = true,
                               .to = (double)reasons[0].count * 1.05};
    diagram->y = (struct axis){.label = "reason", .lanes = true, .to = count};
}

const struct chart chart_failed_terms = {
    .name = "failed-terms",
    .caption = "A term fails if a candidate sends RequestVote and no candidate wins.",
    .place = PLACE_TERMS,
    .fill = fill_failed_terms_chart,
};
