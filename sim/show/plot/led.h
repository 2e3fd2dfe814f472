/* How many partitions each broker led at any time of a run, as lanes for a chart. */
#ifndef SIM_SHOW_PLOT_LED_H
#define SIM_SHOW_PLOT_LED_H

#include "sim/observe/run/run.h"
#include "sim/observe/timeline/strip.h"

enum { LED_LANES_MAX = 12 };

struct led {
    uint32_t brokers[LED_LANES_MAX]; /* of each lane, counted from 1 */
    uint32_t lane_count;
    uint32_t omitted; /* brokers that led something and have no lane: they changed least */
    uint32_t most;    /* partitions that one broker led at one time */
    /* Times in which a broker led the same number of partitions, more than none. */
    struct led_stretch {
        uint64_t from_ns, to_ns;
        uint32_t lane, partitions;
        bool labelled; /* long enough to hold its number */
    } * stretches;
    size_t count, room;
};

/* Without topics it has no stretches. */
struct led led_read(const struct run *run, const struct strip *strip, uint32_t lanes_max);
void led_close(struct led *led);

#endif
