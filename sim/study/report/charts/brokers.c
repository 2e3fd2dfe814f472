/* Charts how many partitions each broker led during the worst run, with one lane per broker. */
#include <inttypes.h>

#include "sim/show/names.h"
#include "sim/show/plot/led.h"
#include "sim/study/report/chart.h"

enum { NAME_COLUMNS = 5, LANES_MAX = 10 };

static void add_broker_lanes(const struct study *study, const struct led *led,
                             struct diagram *diagram)
{
    struct series *boxes = diagram_add(diagram, SERIES_BOXES, SKY, "leads partitions");
    struct text counts = {0};
    for (size_t i = 0; i < led->count; i++) {
        const struct led_stretch *stretch = &led->stretches[i];
        double from = value_ms(stretch->from_ns).number,
               bottom = led->lane_count - stretch->lane - 1;
        series_add_row(boxes,
                       (double[]){from, value_ms(stretch->to_ns).number, bottom,
                                  bottom + led_bar_height(led, stretch)},
                       4);
        if (stretch->labelled)
            text_add(&counts, "%.10g %.2f \"%u\"\n", from, bottom + led_count_height(led, stretch),
                     stretch->partitions);
    }
    if (counts.count)
        diagram_add(diagram, SERIES_WORDS, BLACK, NULL)->data = counts;
    for (uint32_t i = 0; i < led->lane_count; i++) {
        struct short_text name =
            short_node_name(&study->own->scenario, led->brokers[i], NAME_COLUMNS);
        axis_add_named_tick(&diagram->y, led->lane_count - i - .55, name.text);
    }
}

/* Returns true if every bar lasts until the end of the run, or until a higher one follows it. */
static bool has_only_gains(const struct led *led, uint64_t end_ns)
{
    const struct led_stretch *end = led->stretches + led->count;
    for (const struct led_stretch *one = led->stretches; one < end; one++) {
        const struct led_stretch *next = one + 1;
        bool grows = next < end && next->lane == one->lane && next->from_ns == one->to_ns &&
                     next->partitions > one->partitions;
        if (!grows && one->to_ns < end_ns)
            return false;
    }
    return true;
}

static const char *describe_unmoved_partitions(const struct study *study)
{
    return study->sweep->results.partitions.changes.total
               ? str("No partition changed its leader with seed %" PRIu64 ".", study->worst->seed)
               : "No partition changed its leader in any run.";
}

static struct chart_words fill_partitions_per_broker_chart(const struct study *study,
                                                           struct diagram *diagram)
{
    if (!study->worst)
        return (struct chart_words){0};
    struct led led = compute_led_partitions(study->worst, study->strip, LANES_MAX);
    const char *sentence = NULL;
    if (led.count) {
        if (has_only_gains(&led, study->worst->simulated_ns))
            sentence = describe_unmoved_partitions(study);
        text_add(&diagram->title, "Partitions led by each broker");
        text_add(&diagram->note, "%s, seed %" PRIu64, study->worst_name, study->worst->seed);
        if (led.omitted)
            text_add(&diagram->note, "; %u with fewer changes omitted", led.omitted);
        diagram->x = (struct axis){.label = "simulated time",
                                   .time = true,
                                   .to = value_ms(study->worst->simulated_ns).number};
        diagram->y = (struct axis){
            .label = "partitions led by each broker (count)", .lanes = true, .to = led.lane_count};
        diagram->height = (uint32_t)max_u64(diagram_panel(false).height,
                                            (uint64_t)led.lane_count * LED_LANE_PIXELS);
        chart_faults(study, diagram);
        add_broker_lanes(study, &led, diagram);
    }
    free_led_partitions(&led);
    return (struct chart_words){
        "The height of a bar is the number of partitions that the broker leads.", sentence};
}

const struct chart chart_brokers = {
    .name = "brokers",
    .place = PLACE_TIMES,
    .answers = ANSWERS_WHEN,
    .fill = fill_partitions_per_broker_chart,
};
