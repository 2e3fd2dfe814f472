/* Charts one dot per run. sim/show/pages/report/page.js lets the reader select a dot. */
#include "sim/study/report/chart.h"

static const struct layer {
    enum series_kind kind;
    enum colour colour;
    const char *name;
    bool failed;
} layers[] = {{SERIES_DOTS, BLUE, "passed", false},
              {SERIES_DOTS, VERMILION, "did not pass", true},
              {SERIES_RINGS, BLACK, "has a timeline", false}};

/* Adds one series of the scatter plot: the passed runs, the failed runs, or rings around the runs
 * that have a timeline. */
static void add_layer(struct diagram *diagram, const struct study *study, const struct layer *layer)
{
    struct series *series = NULL;
    for (size_t i = 0; i < study->scatter.count; i++) {
        const struct dot *dot = &study->scatter.dots[i];
        if (layer->kind == SERIES_RINGS ? !study_keeps(study, dot->seed)
                                        : dot->failed != layer->failed)
            continue;
        series = series ? series : diagram_add(diagram, layer->kind, layer->colour, layer->name);
        series_add_row(series, (double[]){(double)dot->seed, dot->ms}, 2);
    }
}

static struct chart_words fill_scatter_plot_of_runs(const struct study *study,
                                                    struct diagram *diagram)
{
    const struct scatter scatter = study->scatter;
    text_add(&diagram->title, "Every run");
    chart_note(study, diagram);
    if (scatter.hidden)
        text_add(&diagram->note, "; %s hidden behind other dots", short_count(scatter.hidden).text);
    diagram->x = scatter.x;
    diagram->y = scatter.y;
    for (size_t i = 0; i < countof(layers); i++)
        add_layer(diagram, study, &layers[i]);
    if (!replays_can_offer_any(study->report.replays))
        return (struct chart_words){.caption = "Each dot is one run."};
    return (struct chart_words){
        .caption = "Click a ring to open the picture of that run, or a dot to copy the command "
                   "that plots it. Use the arrow keys to step from the slowest run to the fastest, "
                   "and Enter to select."};
}

const struct chart chart_runs = {
    .name = "runs",
    .place = PLACE_SCATTER,
    .fill = fill_scatter_plot_of_runs,
};
