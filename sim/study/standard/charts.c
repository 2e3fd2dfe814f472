/* Draws bar charts with one bar per fault: the clients' longest wait, and each objective. */
#include <math.h>

#include "sim/show/objectives.h"
#include "sim/study/compare/limit_charts.h"
#include "sim/study/standard/compare.h"
#include "sim/study/standard/parts.h"
#include "sim/study/standard/print.h"

#define WAITS_NAME "waits"
#define OBJECTIVE_NAME "objective-%u"
/* The bar of a time that did not end by itself is this much longer than the longest other. */
#define ENDLESS_BAR 1.2

struct canvas {
    const struct standard *standard;
    const struct fault_comparison *comparison; /* may be NULL */
    const char *folder;
    struct doc *page;
    struct error *error;
};

/* Registers the charts' file names with the output folder, which uses them to delete stale
 * output. */
void declare_fault_chart_files(struct out_folder *folder)
{
    draw_file_names(&folder->declared, WAITS_NAME);
    for (uint32_t i = 1; i <= OBJECTIVES_MAX; i++)
        draw_file_names(&folder->declared, str(OBJECTIVE_NAME, i));
}

/* Waits are not judged under a fault that exceeds the redundancy. */
static bool has_lane(const struct standard_row *row)
{
    return is_tested(row) && !row->fault.exceeds_redundancy;
}

static uint32_t count_lanes(const struct standard *standard, const struct standard_row *end)
{
    uint32_t lanes = 0;
    for (const struct standard_row *row = standard->rows; row < end; row++)
        lanes += has_lane(row);
    return lanes;
}

/* Returns an empty bar chart with one lane per fault. */
static struct diagram new_fault_diagram(const struct standard *standard, struct axis x)
{
    enum { LANE_PIXELS = 36 };
    uint32_t lanes = count_lanes(standard, standard->end);
    struct diagram diagram = {
        .x = x, .y = {.label = "", .lanes = true, .to = lanes}, .height = lanes * LANE_PIXELS};
    text_add(&diagram.note, "%s; faults last %s", standard->cluster->preset->name,
             str_span(STANDARD_FAULT_NS));
    return diagram;
}

struct bar {
    struct value value;
    const char *value_text;
    enum light light;
    const char *meaning; /* what the colour means, for the legend */
};

/* Adds the labelled bar of one fault, and a legend entry if the bar's colour is new. */
static void add_bar(struct diagram *diagram, const struct standard *standard,
                    const struct standard_row *row, struct bar bar)
{
    static const enum colour colours[] = {
        [LIGHT_GREEN] = GREEN, [LIGHT_AMBER] = ORANGE, [LIGHT_RED] = VERMILION};
    bool in_key = false;
    for (size_t i = 0; i < diagram->count; i++)
        in_key |= diagram->series[i].name && diagram->series[i].colour == colours[bar.light];
    if (!in_key)
        diagram_add(diagram, SERIES_BOXES, colours[bar.light], bar.meaning);
    const char *words = str("%s: %s", row->fault.title, bar.value_text);
    bar_add(diagram, diagram->y.to - count_lanes(standard, row), bar.value, colours[bar.light],
            words);
}

/* Draws the diagram, adds it to the page, and closes it. */
static enum drawn draw_chart(const struct canvas *canvas, struct diagram *diagram, const char *name,
                             const char *caption)
{
    diagram->x.to = diagram->x.to > 0 ? diagram->x.to * 1.06 : 1;
    enum drawn drawn = diagram_draw(diagram, canvas->folder, name, canvas->error);
    web_figure(canvas->page,
               &(struct web_figure){canvas->folder, name, text_of(&diagram->title), caption});
    diagram_close(diagram);
    return drawn;
}

/* Returns NULL unless the page is that of a comparison, which has this row. */
static const struct compared_fault *compared_fault_of(const struct canvas *canvas,
                                                      const struct standard_row *row)
{
    const struct fault_comparison *all = canvas->comparison;
    for (size_t i = 0; all && all->faults + i < all->end; i++)
        if (all->faults[i].b == row)
            return &all->faults[i];
    return NULL;
}

/* In a comparison, a bar is B's wait, and has the colour of the change. */
static enum drawn draw_wait_chart(const struct canvas *canvas)
{
    static const char *const meanings[] = {
        [LIGHT_GREEN] = "PASS", [LIGHT_AMBER] = "WARN", [LIGHT_RED] = "FAIL or UNDECIDED"};
    static const char *const meanings_of_change[] = {[LIGHT_GREEN] = "the change passes",
                                                     [LIGHT_AMBER] = "warning",
                                                     [LIGHT_RED] = "the change does not pass"};
    const struct standard *standard = canvas->standard;
    struct diagram diagram =
        new_fault_diagram(standard, (struct axis){.label = "wait", .time = true});
    text_add(&diagram.title, "Longest wait of a client");
    double widest_ms = 0;
    bool has_endless = false;
    for (const struct standard_row *row = standard->rows; row < standard->end; row++)
        if (has_lane(row) && !row->outcome.sweep.results.waits.unended)
            widest_ms = fmax(widest_ms, row->outcome.sweep.results.waits.longest.ms);
    for (uint32_t i = 0; i < standard->table.count; i++) {
        const struct standard_row *row = &standard->rows[i];
        if (!has_lane(row))
            continue;
        struct result_time wait = row->outcome.sweep.results.waits.longest;
        const struct compared_fault *compared = compared_fault_of(canvas, row);
        has_endless |= wait.at_least;
        enum light light =
            compared ? traffic_light_of_fault(compared) : standard->table.rows[i].light;
        const char *before = IF(compared && compared->a && compared->a != row, " (A had %s)",
                                result_time_text(compared->a->outcome.sweep.results.waits.longest));
        add_bar(&diagram, standard, row,
                (struct bar){
                    {.known = wait.known,
                     .number = wait.at_least && widest_ms > 0 ? ENDLESS_BAR * widest_ms : wait.ms},
                    str("%s%s", result_time_text(wait), before),
                    light,
                    (compared ? meanings_of_change : meanings)[light]});
    }
    return draw_chart(
        canvas, &diagram, WAITS_NAME,
        SENTENCES("Each bar is the longest wait in any run.",
                  IF(has_endless, "One that did not end by itself may not be to scale.")));
}

static enum drawn draw_objective_chart(const struct canvas *canvas, uint32_t position)
{
    static const enum light lights[] = {[OBJECTIVE_MET] = LIGHT_GREEN,
                                        [OBJECTIVE_UNDECIDED] = LIGHT_AMBER,
                                        [OBJECTIVE_MISSED] = LIGHT_RED};
    const struct standard *standard = canvas->standard;
    const struct objective_answer *first = &standard_faults_objectives(standard)->items[position];
    const struct bound *limit = first->limit;
    struct diagram diagram = new_fault_diagram(
        standard, (struct axis){.label = "value", .time = limit->time, .to = limit->number});
    text_add(&diagram.title, "%s", objective_name_text(first));
    double widest = limit->number;
    bool has_endless = false;
    for (const struct standard_row *row = standard->rows; row < standard->end; row++) {
        const struct objective_answer *answer = row_answer(row, first);
        if (answer && answer->value.known && isfinite(answer->value.number))
            widest = fmax(widest, answer->value.number);
    }
    for (const struct standard_row *row = standard->rows; row < standard->end; row++) {
        const struct objective_answer *answer = row_answer(row, first);
        if (!answer)
            continue;
        struct value value = answer->value;
        if (limit->time && answer->state == OBJECTIVE_MISSED &&
            (!value.known || !isfinite(value.number))) {
            value = (struct value){.known = true, .number = ENDLESS_BAR * widest};
            has_endless = true;
        }
        add_bar(&diagram, standard, row,
                (struct bar){value, answer->value_text, lights[answer->state],
                             objective_state_name(answer->state)});
    }
    diagram_mark(&diagram, (double[]){limit->number, diagram.y.to}, BLACK, "limit");
    return draw_chart(
        canvas, &diagram, str(OBJECTIVE_NAME, position + 1),
        SENTENCES("The vertical line is the objective's limit.",
                  IF(has_endless, "A time that did not end by itself is not to scale.")));
}

enum drawn draw_fault_charts(const struct standard *standard,
                             const struct fault_comparison *comparison, const char *folder,
                             struct doc *page, struct error *error)
{
    const struct canvas canvas = {standard, comparison, folder, page, error};
    enum drawn drawn = DRAWN;
    const struct objective_answers *objectives = standard_faults_objectives(standard);
    const struct subject subject = comparison ? fault_comparison_judgement(comparison).subject
                                              : standard_faults_judgement(standard).subject;
    const struct objective_answer *first = answer_of_subject(objectives, &subject);
    bool has_waits = count_lanes(standard, standard->end) > 0;
    bool waits_lead = subject.kind != SUBJECT_NONE && !first;
    doc_print(page, "<div class=\"figures\">\n");
    if (has_waits && waits_lead)
        drawn = draw_wait_chart(&canvas);
    for (uint32_t i = 0; drawn != DRAWN_FAILED && i < objectives->count; i++)
        drawn = draw_objective_chart(
            &canvas, ((first ? (uint32_t)(first - objectives->items) : 0) + i) % objectives->count);
    if (drawn != DRAWN_FAILED && has_waits && !waits_lead)
        drawn = draw_wait_chart(&canvas);
    doc_print(page, "</div>\n");
    return drawn;
}
