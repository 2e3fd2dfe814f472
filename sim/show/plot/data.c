#include "sim/show/plot/data.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/observe/measure/outage.h"
#include "sim/show/gnuplot/draw.h"
#include "sim/show/gnuplot/labels.h"
#include "sim/show/names.h"
#include "sim/show/terminal/page.h"

enum { ROWS_MAX = 4 };

/* Colours of Okabe and Ito, which most eyes distinguish; heights and hatches distinguish the looks
 * without them. */
static const struct look_style styles[] = {
    [LOOK_ABSENT] = {"#ffffff", "#ffffff", 0.02, 0},
    [LOOK_FOLLOWER] = {"#bdbdbd", "#bdbdbd", 0.16, 0},
    [LOOK_ISOLATED] = {"#555555", "#555555", 0.22, 4},
    [LOOK_PRECANDIDATE] = {"#f0e442", "#a89c00", 0.42, 0},
    [LOOK_CANDIDATE] = {"#e69f00", "#b87a00", 0.60, 0},
    [LOOK_LEADER] = {"#0072b2", "#0072b2", 0.80, 0},
    [LOOK_CUT_LEADER] = {"#56b4e9", "#2f93cc", 0.80, 5},
    [LOOK_HELD] = {"#cc79a7", "#cc79a7", 0.32, 2},
    [LOOK_DOWN] = {"#000000", "#000000", 0.08, 0},
};
_Static_assert(countof(styles) == LOOK_COUNT, "every look has a style");

const struct look_style *look_style(enum look look)
{
    return &styles[look];
}

double plot_column(const struct plot *plot, uint64_t at_ns)
{
    return PLOT_LEFT + (PLOT_RIGHT - PLOT_LEFT) * plot_seconds(at_ns) / plot_duration(plot);
}

/* ---- what is drawn ---- */

static void add_stretch(struct plot *plot, struct look_stretch stretch)
{
    plot->stretches =
        make_room(plot->stretches, &plot->stretch_room, plot->stretch_count + 1, sizeof stretch);
    plot->stretches[plot->stretch_count++] = stretch;
    plot->looks |= 1U << stretch.look;
}

/* A leader is not effective during an outage. Only the list of outages can tell, because a stall is
 * recognised some time after it began. The usual short wait for a new leader's first commit is not
 * marked. `passed` is the last outage that ended before the stretch. */
static void add_leadership(struct plot *plot, struct look_stretch rest, struct outage *passed)
{
    const struct measures *measures = plot->report->run->measures;
    for (struct outage one = *passed;
         outage_next(measures, OUTAGES_OF(LEADER), &one) && one.from_ns < rest.to_ns;) {
        bool ended = one.ending != ENDED_NEVER && one.to_ns <= rest.to_ns;
        if (ended)
            *passed = one;
        bool is_first_commit = ended && one.ending == ENDED_REPLACED &&
                               one.from_ns <= rest.from_ns &&
                               one.to_ns < rest.from_ns + LONG_WAIT_NS;
        if (one.to_ns <= rest.from_ns || is_first_commit)
            continue;
        uint64_t from_ns = max_u64(one.from_ns, rest.from_ns),
                 to_ns = min_u64(one.to_ns, rest.to_ns);
        if (from_ns > rest.from_ns)
            add_stretch(plot, (struct look_stretch){rest.from_ns, from_ns, rest.lane, LOOK_LEADER});
        add_stretch(plot, (struct look_stretch){from_ns, to_ns, rest.lane, LOOK_CUT_LEADER});
        if (to_ns == rest.to_ns)
            return;
        rest.from_ns = to_ns;
    }
    add_stretch(plot, rest);
}

static void add_stretches(struct plot *plot, uint32_t position, const struct lane *lane)
{
    struct outage passed = {0};
    for (size_t i = 0, next; i < lane->count; i = next) {
        for (next = i + 1; next < lane->count && lane->items[next].look == lane->items[i].look;)
            next++;
        uint64_t to_ns =
            next < lane->count ? lane->items[next].at_ns : plot->report->run->simulated_ns;
        const struct look_stretch stretch = {lane->items[i].at_ns, to_ns, position,
                                             lane->items[i].look};
        if (stretch.look == LOOK_LEADER)
            add_leadership(plot, stretch, &passed);
        else
            add_stretch(plot, stretch);
    }
}

static void choose_lanes(struct plot *plot)
{
    uint32_t nodes = plot->report->run->scenario->node_count;
    for (uint32_t node = 1; node <= nodes; node++) {
        const struct lane *lane = strip_lane(plot->report->strip, node);
        uint32_t better = 0;
        for (uint32_t other = 1; other <= nodes; other++) {
            size_t theirs = strip_lane(plot->report->strip, other)->count;
            better += theirs > lane->count || (theirs == lane->count && other < node);
        }
        if (better >= PLOT_LANES_MAX)
            continue;
        plot->lanes[plot->lane_count++] = node;
        add_stretches(plot, plot->lane_count - 1, lane);
    }
}

/* Adds the action at `first` and those that join it; returns how many they are. */
static size_t add_fault(struct plot *plot, size_t first)
{
    struct page page = {.report = plot->report, .scenario = plot->report->run->scenario};
    struct deed joined;
    size_t used = deeds_join(plot->report->run->cluster, first, &joined);
    uint64_t end_ns = deed_bar_end_ns(&joined);
    plot->faults = str_scope_grow(plot->faults, plot->fault_count, sizeof *plot->faults);
    plot->faults[plot->fault_count++] = (struct plot_fault){
        .begin_ns = joined.began_ns,
        .end_ns = min_u64(end_ns, plot->report->run->simulated_ns),
        .label = caption_with_short_names(page.scenario, deed_text(&page, &joined))};
    return used;
}

struct bar_label place_bar_label(const char *words, struct pixel_range bar, struct pixel_range room)
{
    enum { PADDING = 5 };
    double width = label_width(words, LABEL_POINTS), padded = width + 2 * PADDING;
    if (bar.from + padded <= bar.to)
        return (struct bar_label){LABEL_INSIDE, bar.from + PADDING, bar.from + padded};
    if (bar.to + padded <= room.to)
        return (struct bar_label){LABEL_AFTER, bar.to + PADDING, bar.to + padded};
    if (bar.from - padded >= room.from)
        return (struct bar_label){LABEL_BEFORE, bar.from - padded + PADDING, bar.from};
    double left = fmin(bar.from, room.to - padded);
    return (struct bar_label){left >= room.from ? LABEL_ABOVE : LABEL_NOWHERE, left, left + padded};
}

/* Each in the highest row with room for its bar and, if `named`, its label; false: a row more
 * would be needed for some, which share the last, or a label is wider than the plot. */
static bool place_faults(struct plot *plot, bool named)
{
    double taken[ROWS_MAX] = {0};
    bool fits = true;
    plot->rows = 0;
    plot->named = named;
    for (size_t i = 0; i < plot->fault_count; i++) {
        struct plot_fault *fault = &plot->faults[i];
        double from = plot_column(plot, fault->begin_ns), to = plot_column(plot, fault->end_ns) + 2;
        fault->place = (struct bar_label){LABEL_NOWHERE, 0, 0};
        if (named) {
            fault->place = place_bar_label(fault->label, (struct pixel_range){from, to},
                                           (struct pixel_range){PLOT_LEFT, PLOT_RIGHT});
            fits = fits && fault->place.side != LABEL_NOWHERE;
            from = fmin(from, fault->place.left - 4);
            to = fmax(to, fault->place.right);
        }
        for (fault->row = 0; fault->row < ROWS_MAX && taken[fault->row] > from; fault->row++)
            continue;
        fits = fits && fault->row < ROWS_MAX;
        if (fault->row == ROWS_MAX)
            fault->row--;
        if (taken[fault->row] < to)
            taken[fault->row] = to;
        if (plot->rows <= fault->row)
            plot->rows = fault->row + 1;
    }
    return fits;
}

struct rank {
    const struct action *action;
    uint32_t count; /* how often it was done */
};

/* Those that were done, the most frequent first. */
static uint32_t rank_actions(const struct plot *plot, struct rank *ranks)
{
    const struct cluster_state *cluster = plot->report->run->cluster;
    uint32_t ranked = 0;
    for (size_t i = 0; i < action_count(); i++) {
        struct rank rank = {action_at(i), 0};
        for (size_t k = 0; k < cluster->deed_count; k++)
            rank.count += strcmp(cluster->deeds[k].action->name, rank.action->name) == 0;
        if (!rank.count)
            continue;
        uint32_t at = ranked++;
        for (; at > 0 && ranks[at - 1].count < rank.count; at--)
            ranks[at] = ranks[at - 1];
        ranks[at] = rank;
    }
    return ranked;
}

/* As many kinds as the line has room for. */
static void sum_up(struct plot *plot, size_t count)
{
    enum { COLUMNS = 90 };
    struct rank *ranks = allocate(action_count(), sizeof *ranks);
    uint32_t ranked = rank_actions(plot, ranks), named = 0;
    struct text *line = &plot->summary;
    text_add(line, "%s scenario actions: ", short_count(count).text);
    for (; named < ranked && text_width(text_of(line)) < COLUMNS; named++)
        text_add(line, "%s%s %s", named ? ", " : "", short_count(ranks[named].count).text,
                 ranks[named].action->name);
    if (named < ranked)
        text_add(line, " and %u other kind%s", ranked - named, ranked - named == 1 ? "" : "s");
    free(ranks);
}

static void read_gauges(struct plot *plot)
{
    plot->reading_count = isr_readings(strip_isr(plot->report->strip), plot->report->run->scenario,
                                       plot->report->run->measures, &plot->readings);
    for (size_t i = 0; i < plot->reading_count; i++)
        for (uint32_t gauge = 0; gauge < ISR_GAUGE_COUNT; gauge++)
            if (plot->readings[i].counts[gauge] > plot->most[gauge])
                plot->most[gauge] = plot->readings[i].counts[gauge];
}

/* Faults that overlap are one band: a tint that deepens with their number would hide the lanes.
 * They are in order of their begin. */
static void find_bands(struct plot *plot)
{
    for (size_t i = 0; i < plot->fault_count;) {
        uint64_t begin_ns = plot->faults[i].begin_ns, end_ns = plot->faults[i].end_ns;
        for (i++; i < plot->fault_count && plot->faults[i].begin_ns <= end_ns; i++)
            if (plot->faults[i].end_ns > end_ns)
                end_ns = plot->faults[i].end_ns;
        plot->bands = str_scope_grow(plot->bands, plot->band_count, sizeof *plot->bands);
        plot->bands[plot->band_count++] = (struct plot_band){begin_ns, end_ns};
    }
}

static void choose_symptoms(struct plot *plot)
{
    const struct run *run = plot->report->run;
    uint64_t pixel_ns = run->simulated_ns / (PLOT_RIGHT - PLOT_LEFT);
    const struct symptoms all = symptoms_to_draw(run, plot->focus.kinds, 2 * pixel_ns);
    plot->symptoms.items = all.items;
    for (size_t i = 0; i < all.count; i++)
        if (!client_view_shows(all.items[i].kind))
            plot->symptoms.items[plot->symptoms.count++] = all.items[i];
}

void plot_open(struct plot *plot, const struct report *report,
               const struct request_columns *requests)
{
    size_t count = report->run->cluster->deed_count;
    *plot = (struct plot){.report = report, .focus = run_focus(report->run)};
    plot->limit = limit_of_focus(report->run, &plot->focus);
    plot->clients = lay_out_client_view(report->run, requests);
    choose_symptoms(plot);
    choose_lanes(plot);
    read_gauges(plot);
    plot->led = compute_led_partitions(report->run, report->strip, LED_LANES_MAX);
    for (size_t i = 0; i < count;)
        i += add_fault(plot, i);
    find_bands(plot);
    if (place_faults(plot, true))
        return;
    place_faults(plot, false);
    sum_up(plot, count);
}

void plot_close(struct plot *plot)
{
    free(plot->symptoms.items);
    free(plot->stretches);
    free(plot->readings);
    free_led_partitions(&plot->led);
    text_close(&plot->summary);
}

/* ---- its data ---- */

/* The stretches of one look: from, to, bottom, top. */
static void look_data(const struct plot *plot, enum look look, FILE *out)
{
    for (size_t i = 0; i < plot->stretch_count; i++) {
        const struct look_stretch *one = &plot->stretches[i];
        double bottom = plot->lane_count - one->lane - 0.4;
        if (one->look == look)
            fprintf(out, "%.9f %.9f %.2f %.2f\n", plot_seconds(one->from_ns),
                    plot_seconds(one->to_ns), bottom, bottom + styles[look].height);
    }
}

static void term_data(const struct plot *plot, FILE *out)
{
    const struct term_change *terms;
    size_t count = strip_terms(plot->report->strip, &terms);
    uint64_t last = 0;
    fputs("0 0\n", out);
    for (size_t i = 0; i < count; i++) {
        fprintf(out, "%.9f %" PRIu64 "\n", plot_seconds(terms[i].at_ns), terms[i].term);
        last = terms[i].term;
    }
    fprintf(out, "%.9f %" PRIu64 "\n", plot_seconds(plot->report->run->simulated_ns), last);
}

/* A row wherever a gauge changes, and one for the run's end. */
static void partition_data(const struct plot *plot, FILE *out)
{
    static const struct isr_reading none = {0};
    const struct isr_reading *last = &none;
    for (size_t i = 0; i <= plot->reading_count; i++) {
        bool over = i == plot->reading_count;
        last = over ? last : &plot->readings[i];
        fprintf(out, "%.9f", plot_seconds(over ? plot->report->run->simulated_ns : last->at_ns));
        for (uint32_t gauge = 0; gauge < ISR_GAUGE_COUNT; gauge++)
            fprintf(out, " %" PRIu32, last->counts[gauge]);
        fputc('\n', out);
    }
}

static void led_data(const struct plot *plot, FILE *out)
{
    if (!plot->led.count)
        fputs("0 0 0 0 0\n", out);
    for (size_t i = 0; i < plot->led.count; i++) {
        const struct led_stretch *stretch = &plot->led.stretches[i];
        fprintf(out, "%.9f %.9f %u %u %d\n", plot_seconds(stretch->from_ns),
                plot_seconds(stretch->to_ns), stretch->lane, stretch->partitions,
                stretch->labelled);
    }
}

static void client_data(const struct client_view *view, FILE *out)
{
    if (!view->box_count)
        fputs("0 0 0 0 0\n", out);
    for (size_t i = 0; i < view->box_count; i++) {
        const struct view_box *box = &view->boxes[i];
        fprintf(out, "%.9f %.9f %.1f %.1f 0x%s\n", plot_seconds(box->time.from_ns),
                plot_seconds(box->time.to_ns), box->top, box->bottom, box->colour.rgb + 1);
    }
}

static void fault_data(const struct plot *plot, bool labels, FILE *out)
{
    for (size_t i = 0; i < plot->fault_count; i++) {
        const struct plot_fault *fault = &plot->faults[i];
        double from = plot_seconds(fault->begin_ns), to = plot_seconds(fault->end_ns);
        uint32_t row = fault->row + !plot->named;
        double label =
            (fault->place.left - PLOT_LEFT) / (PLOT_RIGHT - PLOT_LEFT) * plot_duration(plot);
        bool thin = fault->place.side == LABEL_ABOVE;
        if (!labels)
            fprintf(out, "%.9f %.9f %u %.2f\n", from, to, row, thin ? .78 : .08);
        else if (plot->named)
            fprintf(out, "%.9f %.2f %s\n", label, row + (thin ? .38 : .5),
                    draw_column(fault->label));
    }
    if (labels && !plot->named)
        fprintf(out, "0 0.5 %s\n", draw_column(text_of(&plot->summary)));
}

void plot_data(const struct plot *plot, FILE *out)
{
    fputs("# Two empty lines separate the blocks. Columns for each role: from s, to s, bottom, "
          "top.\n",
          out);
    for (enum look look = 0; look < LOOK_COUNT; look++) {
        fprintf(out, "# %s\n%s", look_name(look), plot->looks & 1u << look ? "" : "0 0 0 0\n");
        look_data(plot, look, out);
        fputs("\n\n", out);
    }
    fputs("# terms: s, term\n", out);
    term_data(plot, out);
    fputs("\n\n# partitions: s", out);
    for (enum isr_gauge gauge = 0; gauge < ISR_GAUGE_COUNT; gauge++)
        fprintf(out, ", %s", isr_gauge_words(gauge));
    fputc('\n', out);
    partition_data(plot, out);
    fputs("\n\n# partitions led: from s, to s, lane from the top, partitions, 1: labelled\n", out);
    led_data(plot, out);
    fputs("\n\n# what clients saw: from s, to s, top and bottom in pixels, colour\n", out);
    client_data(&plot->clients, out);
    if (!plot->fault_count)
        return;
    fputs("\n\n# times with a fault: from s, to s\n", out);
    for (size_t i = 0; i < plot->band_count; i++)
        fprintf(out, "%.9f %.9f\n", plot_seconds(plot->bands[i].begin_ns),
                plot_seconds(plot->bands[i].end_ns));
    fputs("\n\n# faults: from s, to s, row, top within the row\n", out);
    fault_data(plot, false, out);
    fputs("\n\n# their names: s, row, words\n", out);
    fault_data(plot, true, out);
}
