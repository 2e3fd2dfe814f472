/* Draws the chart of the designs' write latency. */
#include <math.h>

#include "sim/study/compare/limit_charts.h"
#include "sim/study/designs/parts.h"

enum { LANE_PIXELS = 24, BAR_PIXELS = 46, NAME_COLUMNS = 16 };

static const char *fill_bars(const struct design_comparison *all, struct diagram *diagram)
{
    size_t lanes = count_designs_with_client(all, 0);
    diagram->y.to = (double)lanes;
    diagram->height = (uint32_t)lanes * BAR_PIXELS;
    for (const struct design *design = all->designs; design < all->designs + all->count; design++)
        if (design->latencies->measured)
            bar_add(diagram, (double)lanes--, value_of(design->latencies->worst_ms), BLUE,
                    str("%s: %s", design->name, str_span_ms(design->latencies->worst_ms)));
    diagram->x.to *= 1.06;
    return "The time from sending a write until it is acknowledged.";
}

/* The series of the chart. Its first ones are the dots for a leader in each site. */
struct lanes {
    struct diagram *diagram;
    size_t site_count, colours;
    struct series *ranges, *dots, *headings;
    double y; /* the middle of the last lane, counted down from 0 */
};

/* Dots of one lane differ a little in height, so that equal times do not hide each other. */
static void add_lane(struct lanes *lanes, const char *name, const struct write_latency *latency)
{
    double y = --lanes->y, half = .04, spread = .36;
    axis_add_named_tick(&lanes->diagram->y, y, str_shortened(str_escaped(name), NAME_COLUMNS));
    series_add_row(lanes->ranges,
                   (double[]){latency->best_ms, latency->worst_ms, y - half, y + half}, 4);
    for (size_t leader = 0; leader < lanes->site_count; leader++) {
        double ms = latency->by_leader_ms[leader], shift = 0;
        for (size_t other = 0; other < lanes->site_count; other++)
            if (latency->by_leader_ms[other] > 0 && other != leader &&
                fabs(latency->by_leader_ms[other] - ms) < lanes->diagram->x.to / 50)
                shift += other < leader ? -spread / 2 : spread / 2;
        if (ms > 0)
            series_add_row(&lanes->dots[leader % lanes->colours],
                           (double[]){ms, y + fmax(-spread, fmin(spread, shift))}, 2);
    }
}

static double longest_ms(const struct design_comparison *all)
{
    double longest = 0;
    for (size_t i = 0; i < all->count; i++)
        longest = fmax(longest, latency_from_any_site(all, i).worst_ms);
    return longest;
}

static bool can_lead(const struct design_comparison *all, size_t leader)
{
    for (size_t i = 0; i < all->count; i++)
        for (size_t site = 0; site < all->site_count; site++)
            if (all->designs[i].latencies[site].by_leader_ms[leader] > 0)
                return true;
    return false;
}

static const char *site_name(const struct design_comparison *all, size_t site)
{
    return *all->sites[site] ? all->sites[site] : "an unnamed site";
}

static const char *fill_lanes(const struct design_comparison *all, struct diagram *diagram)
{
    bool has_colours = all->site_count <= COLOURS;
    struct lanes lanes = {diagram, all->site_count, .colours = has_colours ? all->site_count : 1};
    diagram->x.to = longest_ms(all) * 1.06;
    diagram_add(diagram, SERIES_BOXES, BLACK, NULL);
    for (size_t site = 0; site < lanes.colours; site++)
        diagram_add(diagram, SERIES_DISCS, (enum colour)site,
                    IF(has_colours && can_lead(all, site), "leader in %s", site_name(all, site)));
    lanes.headings = diagram_add(diagram, SERIES_WORDS, BLACK, NULL);
    lanes.ranges = diagram->series;
    lanes.dots = diagram->series + 1;
    for (size_t site = 0; site < all->site_count; site++) {
        if (!count_designs_with_client(all, site))
            continue;
        lanes.y -= lanes.y < 0 ? 1.4 : .6;
        series_add_label(lanes.headings, (double[]){0, lanes.y},
                         str("A client in %s", site_name(all, site)));
        for (size_t i = 0; i < all->count; i++)
            if (all->designs[i].latencies[site].measured)
                add_lane(&lanes, all->designs[i].name, &all->designs[i].latencies[site]);
    }
    diagram->y.from = lanes.y - .7;
    diagram->height = (uint32_t)(-diagram->y.from * LANE_PIXELS);
    return "Each dot is the time of a write with the leader in one site; further left is faster.";
}

const char *designs_chart_latency(const struct design_comparison *all, struct diagram *diagram)
{
    if (!(longest_ms(all) > 0))
        return NULL;
    text_add(&diagram->title, "Write latency without faults");
    diagram->x = (struct axis){.label = "median time of a write", .time = true};
    diagram->y = (struct axis){.label = "", .lanes = true};
    return all->site_count > 1 ? fill_lanes(all, diagram) : fill_bars(all, diagram);
}
