#include "sim/study/report/chart.h"

enum { LANE_PIXELS = 46 };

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
        if (!reason.count)
            continue;
        for (; at > 0 && reasons[at - 1].count < reason.count; at--)
            reasons[at] = reasons[at - 1];
        reasons[at] = reason;
        count++;
    }
    return count;
}

static struct chart_words fill_failed_terms_chart(const struct study *study,
                                                  struct diagram *diagram)
{
    struct reason reasons[FAILURE_COUNT] = {{0}};
    uint32_t count = rank_reasons(study->sweep, reasons);
    bool epochs = study->sweep->results.epochs;
    struct text words = {0};
    if (!count)
        return (struct chart_words){0};
    struct series *bars = diagram_add(diagram, SERIES_BOXES, VERMILION, NULL);
    for (uint32_t i = 0; i < count; i++) {
        double middle = count - i - 0.5;
        series_add_row(bars, (double[]){0, (double)reasons[i].count, middle - .4, middle - .05}, 4);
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
    diagram->y = (struct axis){.label = "", .lanes = true, .to = count};
    diagram->height = count * LANE_PIXELS;
    return (struct chart_words){
        str("%s fails if a candidate requests votes and no candidate wins.",
            epochs ? "An epoch" : "A term"),
        count > 1 ? NULL
                  : str("All runs together had %s without a winner, for one reason: %s.",
                        str_counted(reasons[0].count, epochs ? "epoch" : "term"),
                        failure_name(reasons[0].failure))};
}

const struct chart chart_failed_terms = {
    .name = "failed-terms",
    .place = PLACE_TERMS,
    .fill = fill_failed_terms_chart,
};
