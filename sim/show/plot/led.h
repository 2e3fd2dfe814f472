/* Computes how many partitions each broker led over the course of a run, for a chart that has one
 * row (a lane) per broker. */
#ifndef SIM_SHOW_PLOT_LED_H
#define SIM_SHOW_PLOT_LED_H

#include "sim/observe/run/run.h"
#include "sim/observe/timeline/strip.h"

enum { LED_LANES_MAX = 12 };
enum { LED_LANE_PIXELS = 28 }; /* the least height that has room for a count above a low bar */

/* How many partitions each broker led, over time. */
struct led {
    uint32_t brokers[LED_LANES_MAX]; /* the broker id of each lane; ids start at 1 */
    uint32_t lane_count;
    uint32_t omitted; /* brokers that led partitions but changed too little to get a lane */
    uint32_t most;    /* the most partitions that one broker led at once */
    /* A period in which a broker led a constant, nonzero number of partitions. */
    struct led_stretch {
        uint64_t from_ns, to_ns;
        uint32_t lane, partitions;
        bool labelled; /* long enough to be labelled with its count */
    } * stretches;
    size_t count, room;
};

/* Computes how many partitions each broker led over time, for at most `lanes_max` brokers. The
 * result is empty if the run has no topics. */
struct led compute_led_partitions(const struct run *run, const struct strip *strip,
                                  uint32_t lanes_max);
/* Returns the height of a period's bar, as a share of its lane. */
double led_bar_height(const struct led *led, const struct led_stretch *stretch);
/* Returns the height of the middle of a period's count, as a share of its lane. The count is inside
 * the bar if it fits, and otherwise above it. */
double led_count_height(const struct led *led, const struct led_stretch *stretch);
void free_led_partitions(struct led *led);

#endif
