#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/show/gnuplot/labels.h"
#include "sim/show/lanes.h"
#include "sim/show/names.h"
#include "sim/show/plot/data.h"
#include "sim/show/plot/plot.h"
#include "sim/show/run_judgement.h"
#include "sim/show/system.h"

/* Pixels of the PNG, from its top and its left. */
enum {
    WIDTH = 1000,
    MARGIN = 20,
    TITLE = 24,
    SUBTITLE = 48,
    SUBTITLE_ROW = 20,
    HEAD = 68, /* without the subtitle */
    LINE = 22,
    FOCUS_BAR = 12, /* below the words of the focus */
    LANE = 40,
    GAP = 12,
    HEADING = 22, /* above a panel of partitions */
    GAUGE = HEADING + 38,
    LED_LANE = LED_LANE_PIXELS,
    BROKERS_LANE = 22, /* in place of LANE, where partitions need the room */
    CLIENTS_AXIS = 26,
    TERMS = 90,
    AXIS = 64,
    LEGEND_ROW = 26,
    SWATCH = 26,
    FOOT_ROW = 15
};

enum { TITLE_COLUMNS = 80, COMMAND_COLUMNS = 130, NAME_COLUMNS = 9 };
enum { TEXT_COLUMNS = 600 }; /* of a verdict or the focus, in all their lines */

#define FAULT_COLOUR "#d55e00"
#define FAULT_FILLING "solid 0.28"
#define SYMPTOM_COLOUR "#f5d69f"
#define SHORT_SYMPTOM_COLOUR "#a63c00"
#define GREY "#555555"

/* Campaigns are last: one of a pixel's width is not covered by what follows it. */
static const enum look order[] = {LOOK_LEADER, LOOK_CUT_LEADER, LOOK_FOLLOWER,     LOOK_ISOLATED,
                                  LOOK_DOWN,   LOOK_HELD,       LOOK_PRECANDIDATE, LOOK_CANDIDATE};

/* One drawing on its way, and where its parts begin. */
struct sheet {
    const struct plot *plot;
    FILE *out;
    struct text foot; /* the command that draws this run again */
    uint32_t head;    /* where the titles end */
    uint32_t faults, symptoms, clients, gauges, led, lanes, terms, legend, end;
    uint32_t lane; /* the height of one */
};

/* ---- places and words ---- */

/* gnuplot counts from the bottom of the page, which is 1 high. */
static double across(double x)
{
    return x / WIDTH;
}

static double above(const struct sheet *sheet, double y)
{
    return 1 - y / sheet->end;
}

/* Words on the page; `how`: alignment, font, colour. */
static void put(const struct sheet *sheet, double x, double y, const char *words, const char *how)
{
    fprintf(sheet->out, "set label %s at screen %.4f, screen %.4f %s\n", draw_quoted(words),
            across(x), above(sheet, y), how);
}

static struct strs wrapped(const char *words, double width)
{
    struct text clipped = {0};
    draw_clipped(words, TEXT_COLUMNS, &clipped);
    return label_lines(str_take(&clipped), LABEL_POINTS, width);
}

/* Writes a node's name left of its lane, shortened so that it clears the lanes' caption. */
static void put_node_name(const struct sheet *sheet, uint32_t node, double y)
{
    enum { POINTS = 11, RIGHT = PLOT_LEFT - 8 };
    const struct scenario *scenario = sheet->plot->report->run->scenario;
    uint32_t columns = NAME_COLUMNS;
    while (label_width(short_node_name(scenario, node, columns).text, POINTS) > RIGHT - MARGIN - 4)
        columns--;
    put(sheet, RIGHT, y, short_node_name(scenario, node, columns).text,
        str("right font ',%d'", POINTS));
}

/* The next diagram lies between these heights. */
static void begin_panel(const struct sheet *sheet, uint32_t top, uint32_t bottom)
{
    fprintf(sheet->out, "set tmargin at screen %.4f\nset bmargin at screen %.4f\n",
            above(sheet, top), above(sheet, bottom));
}

/* Behind everything else of a diagram: when a fault was in force. */
static void begin_plot(const struct sheet *sheet, const char *bottom, const char *top)
{
    fputs("plot ", sheet->out);
    if (sheet->plot->fault_count)
        fprintf(sheet->out,
                "data index %d using 1:(%s):1:2:(%s):(%s) with boxxyerror lc rgb '" FAULT_COLOUR
                "' fs transparent solid 0.10 border lc rgb '#f0c4a8', \\\n     ",
                BLOCK_BANDS, bottom, bottom, top);
}

/* How boxes of a look are filled, in the words of gnuplot. */
static const char *filling(const struct look_style *style)
{
    return style->pattern ? str("pattern %d", style->pattern) : "solid";
}

/* ---- its parts, from top to bottom ---- */

/* The verdict, then the harms, in as many lines as they need. A brief plot has none, because it
 * stands below the verdict of a page. */
static struct strs subtitle_lines(const struct report *report)
{
    const struct run *run = report->run;
    if (report->brief)
        return (struct strs){0};
    struct judgement judgement = run_judgement(run);
    const struct findings further = run_further_harms(run);
    struct strs harms = {0};
    for (size_t i = 0; i < further.count; i++)
        strs_add(&harms, further.items[i].words);
    const char *all = caption_with_short_names(
        run->scenario, JOIN("; ", judgement_line(&judgement), strs_join(harms, "; ")));
    return wrapped(all, PLOT_RIGHT - MARGIN);
}

static void subtitle(const struct sheet *sheet)
{
    static const char *const styles[] = {
        [LIGHT_GREEN] = "left font ',10' tc rgb '#00694e'",
        [LIGHT_AMBER] = "left font ',10' tc rgb '#a86400'",
        [LIGHT_RED] = "left font ',10' tc rgb '#b3261e'",
    };
    const struct run *run = sheet->plot->report->run;
    struct strs lines = subtitle_lines(sheet->plot->report);
    for (uint32_t i = 0; i < lines.count; i++)
        put(sheet, MARGIN, SUBTITLE + i * SUBTITLE_ROW, lines.items[i],
            styles[run_verdict_colour(run)]);
}

static void title(const struct sheet *sheet)
{
    const struct run *run = sheet->plot->report->run;
    const struct scenario *scenario = run->scenario;
    const char *name = str_shortened(scenario->name, TITLE_COLUMNS - 24);
    put(sheet, MARGIN, TITLE, str("%s, seed %" PRIu64, name, run->seed), "left font ',14'");
    subtitle(sheet);
    const char *needed = str("%s simulated; %s%s%s", str_span(run->simulated_ns),
                             str_counted(scenario->node_count, "node"),
                             IF(scenario->preset, ", preset %s", scenario->preset),
                             IF(scenario->elector, ", %s", describe_elector(scenario->elector)));
    const char *all =
        str("%s, %s events, trace %016" PRIx64, needed, str_count(run->events), run->trace_hash);
    put(sheet, MARGIN, sheet->head - SUBTITLE_ROW,
        label_width(all, LABEL_POINTS) > PLOT_RIGHT - MARGIN ? needed : all,
        "left font ',10' tc rgb '" GREY "'");
}

static void faults(const struct sheet *sheet)
{
    const struct plot *plot = sheet->plot;
    if (!plot->fault_count)
        return;
    begin_panel(sheet, sheet->faults, sheet->symptoms);
    fprintf(sheet->out, "set yrange [%u:0]\nunset border\nunset tics\nunset grid\n",
            plot_rows(plot));
    if (sheet->faults > sheet->head)
        fputs("set x2range [0:end]\nset x2tics out scale 0.4 offset 0,-0.4 font ',10' format '%g "
              "s'\n",
              sheet->out);
    fprintf(sheet->out,
            "plot data index %d using 1:3:1:2:($3+$4):($3+0.92) with boxxyerror lc rgb "
            "'" FAULT_COLOUR "' fs " FAULT_FILLING " border lc rgb '" FAULT_COLOUR "'",
            BLOCK_BARS);
    fprintf(sheet->out, ", \\\n     data index %d using 1:2:3 with labels left font ',10'",
            BLOCK_LABELS);
    fputs("\nunset label\n", sheet->out);
}

static void put_box(const struct sheet *sheet, struct pixel_box box, const char *colour)
{
    fprintf(sheet->out,
            "set object rectangle from screen %.4f, screen %.4f to screen %.4f, screen %.4f back "
            "fc rgb '%s' fs solid noborder\n",
            across(box.left), above(sheet, box.bottom), across(box.right), above(sheet, box.top),
            colour);
}

static struct strs focus_lines(const struct plot *plot)
{
    if (!plot->focus.words)
        return (struct strs){0};
    return wrapped(caption_with_short_names(plot->report->run->scenario, plot->focus.words),
                   PLOT_RIGHT - PLOT_LEFT);
}

static uint32_t focus_height(const struct plot *plot)
{
    uint32_t lines = (uint32_t)focus_lines(plot).count;
    return lines ? lines * LINE + FOCUS_BAR : 0;
}

/* Marks the period that the verdict is about. */
static void draw_focus(const struct sheet *sheet)
{
    const struct focus *focus = &sheet->plot->focus;
    struct strs lines = focus_lines(sheet->plot);
    if (!lines.count)
        return;
    const char *colour = focus->passed ? "#00694e" : "#b3261e";
    double from = plot_column(sheet->plot, focus->from_ns), left = from, y = sheet->symptoms;
    for (size_t i = 0; i < lines.count; i++)
        left = fmin(left, PLOT_RIGHT - label_width(lines.items[i], LABEL_POINTS));
    for (size_t i = 0; i < lines.count; i++, y += LINE)
        put(sheet, left, y + LINE / 2.0, lines.items[i],
            str("left font ',10' tc rgb '%s'", colour));
    double to = plot_column(sheet->plot, focus->to_ns);
    put_box(sheet, (struct pixel_box){from - 1, y, to + 2, y + FOCUS_BAR - 5}, colour);
}

static uint32_t limit_height(const struct plot *plot)
{
    return plot->limit.words ? LINE + FOCUS_BAR : 0;
}

/* Draws the time that the limit allows as a bracket, which is open if the run ends first. */
static void draw_limit(const struct sheet *sheet)
{
    const struct plot *plot = sheet->plot;
    if (!plot->limit.words)
        return;
    double top = sheet->symptoms + focus_height(plot), y = top + 4;
    double from = plot_column(plot, plot->limit.time.from_ns);
    double to = plot_column(plot, plot->limit.time.to_ns);
    put(sheet, PLOT_LEFT - 8, y, "limit", "right font ',10'");
    put_box(sheet, (struct pixel_box){from - 1, y - 1, fmin(to, PLOT_RIGHT), y + 1}, "#000000");
    put_box(sheet, (struct pixel_box){from - 1, top, from + 1, y + 4}, "#000000");
    if (to <= PLOT_RIGHT)
        put_box(sheet, (struct pixel_box){to - 1, top, to + 1, y + 4}, "#000000");
    const char *words = wrapped(plot->limit.words, PLOT_RIGHT - PLOT_LEFT).items[0];
    put(sheet, fmin(from, PLOT_RIGHT - label_width(words, LABEL_POINTS)), top + 8 + LINE / 2.0,
        words, "left font ',10'");
}

/* Places the bars and labels of a row of waits, outages or events, from left to right. */
struct row_layout {
    const struct plot *plot;
    const struct symptom *next, *end;
    bool is_alone;
    double drawn_to, taken_to;
    /* The latest bar. */
    struct pixel_range bar;
    struct bar_label label;
    const char *words;
};

/* Returns false after the last bar. A label is omitted if it would reach another shape. */
static bool place_next_bar(struct row_layout *row)
{
    const struct plot *plot = row->plot;
    while (row->next < row->end && floor(plot_column(plot, row->next->to_ns)) + 2 <= row->drawn_to)
        row->next++;
    if (row->next == row->end)
        return false;
    const struct symptom *own = row->next++;
    const struct pixel_range bar = {floor(plot_column(plot, own->from_ns)),
                                    floor(plot_column(plot, own->to_ns)) + 2};
    double next = row->next < row->end ? floor(plot_column(plot, row->next->from_ns)) : WIDTH;
    row->bar = bar;
    row->words = caption_with_short_names(plot->report->run->scenario, own->words);
    row->label = place_bar_label(
        row->words, (struct pixel_range){fmax(bar.from, row->drawn_to), fmin(bar.to, next)},
        (struct pixel_range){row->taken_to, next});
    /* Above a mere tick, the label would seem to belong to a neighbour. */
    if (row->label.side == LABEL_ABOVE && !row->is_alone && bar.to - bar.from < LINE)
        row->label.side = LABEL_NOWHERE;
    /* The words of the focus already describe its own bar. */
    if (plot->focus.words && own->from_ns == plot->focus.from_ns &&
        own->to_ns == plot->focus.to_ns && own->count == 1 && plot->focus.kinds == 1U << own->kind)
        row->label.side = LABEL_NOWHERE;
    row->drawn_to = bar.to;
    row->taken_to =
        fmax(bar.to, row->label.side == LABEL_NOWHERE ? row->taken_to : row->label.right);
    return true;
}

/* A row is higher if a label stands above its bar. */
static uint32_t symptom_row_height(struct row_layout row)
{
    while (place_next_bar(&row))
        if (row.label.side == LABEL_ABOVE)
            return LINE + LABEL_HEIGHT;
    return LINE;
}

static void draw_symptom_row(const struct sheet *sheet, struct row_layout row, uint32_t bottom)
{
    double middle = bottom - LINE / 2.0;
    put(sheet, PLOT_LEFT - 8, middle, symptom_row_name(row.next->kind), "right font ',10'");
    while (place_next_bar(&row)) {
        put_box(sheet, (struct pixel_box){row.bar.from, bottom - LINE + 2, row.bar.to, bottom - 2},
                row.bar.to - row.bar.from > 4 ? SYMPTOM_COLOUR : SHORT_SYMPTOM_COLOUR);
        if (row.label.side != LABEL_NOWHERE)
            put(sheet, row.label.left,
                middle - (row.label.side == LABEL_ABOVE ? LABEL_HEIGHT + 3 : 0), row.words,
                "left front font ',10'");
    }
}

static size_t symptom_row_end(const struct symptoms *all, size_t first)
{
    size_t end = first;
    while (end < all->count && all->items[end].kind == all->items[first].kind)
        end++;
    return end;
}

static struct row_layout row_from(const struct plot *plot, size_t first)
{
    size_t count = symptom_row_end(&plot->symptoms, first) - first;
    const struct symptom *row = &plot->symptoms.items[first];
    return (struct row_layout){plot, row, row + count, count == 1, .taken_to = PLOT_LEFT};
}

static void draw_symptoms(const struct sheet *sheet)
{
    const struct plot *plot = sheet->plot;
    uint32_t y = sheet->symptoms + focus_height(plot) + limit_height(plot);
    for (size_t i = 0; i < plot->symptoms.count; i = symptom_row_end(&plot->symptoms, i)) {
        y += symptom_row_height(row_from(plot, i));
        draw_symptom_row(sheet, row_from(plot, i), y);
    }
}

static uint32_t symptoms_height(const struct plot *plot)
{
    uint32_t height = focus_height(plot) + limit_height(plot);
    for (size_t i = 0; i < plot->symptoms.count; i = symptom_row_end(&plot->symptoms, i))
        height += symptom_row_height(row_from(plot, i));
    return height;
}

static void lanes(const struct sheet *sheet)
{
    const struct plot *plot = sheet->plot;
    const struct scenario *scenario = plot->report->run->scenario;
    begin_panel(sheet, sheet->lanes, sheet->terms - GAP);
    const char *caption =
        str("%s%s", scenario->layout.partition_count ? "role in the quorum" : "node",
            IF(plot->lane_count < scenario->node_count, " (the %u of %u with the most changes)",
               plot->lane_count, scenario->node_count));
    if (label_width(caption, LABEL_POINTS) > sheet->terms - sheet->lanes &&
        plot->lane_count == scenario->node_count)
        caption = "role";
    put(sheet, MARGIN - 4, (sheet->lanes + sheet->terms - GAP) / 2.0, caption,
        "center rotate font ',10'");
    for (uint32_t i = 0; i < plot->lane_count; i++)
        put_node_name(sheet, plot->lanes[i], sheet->lanes + (i + .5) * sheet->lane);
    const char *top = str("%u.5", plot->lane_count);
    fprintf(sheet->out, "set yrange [0.5:%s]\nunset ytics\n", top);
    begin_plot(sheet, "0.5", top);
    const char *join = "";
    for (size_t i = 0; i < countof(order); i++) {
        const struct look_style *style = look_style(order[i]);
        if (!(plot->looks & 1u << order[i]))
            continue;
        fprintf(sheet->out,
                "%sdata index %d using 1:3:1:2:3:4 with boxxyerror lc rgb '%s' fs %s border lc "
                "rgb '%s'",
                join, (int)order[i], style->colour, filling(style), style->border);
        join = ", \\\n     ";
    }
    fprintf(sheet->out, "%s\nunset label\n", *join ? "" : "NaN");
}

/* How many partitions lacked a leader or replicas: a panel for each kind that occurred. */
static void gauges(const struct sheet *sheet)
{
    static const char *const colours[ISR_GAUGE_COUNT] = {[GAUGE_NO_ACKS] = "#d55e00",
                                                         [GAUGE_NO_LEADER] = "#000000",
                                                         [GAUGE_UNDER_MIN_ISR] = "#cc79a7",
                                                         [GAUGE_UNDER_REPLICATED] = "#e69f00"};
    uint32_t y = sheet->gauges;
    for (enum isr_gauge gauge = 0; gauge < ISR_GAUGE_COUNT; gauge++) {
        uint32_t most = sheet->plot->most[gauge];
        if (!most)
            continue;
        begin_panel(sheet, y + HEADING, y + GAUGE - GAP / 2);
        put(sheet, PLOT_LEFT, y + HEADING / 2.0, str("%s (partitions)", isr_gauge_words(gauge)),
            "left front font ',10'");
        const char *top = str("%.2f", most * 1.1);
        fprintf(sheet->out,
                "set yrange [0:%s]\nset ytics (0, %" PRIu32 ") nomirror out font ',10'\n", top,
                most);
        begin_plot(sheet, "0", top);
        const char *counts = str("data index %d using 1:%d", BLOCK_PARTITIONS, (int)gauge + 2);
        /* The outline keeps a period visible that is narrower than a pixel. */
        fprintf(
            sheet->out,
            "%s with fillsteps fs solid 0.6 lc rgb '%s', %s with steps lc rgb '%s'\nunset label\n",
            counts, colours[gauge], counts, colours[gauge]);
        y += GAUGE;
    }
}

/* Writes the count of a broker's period as far left as it can stand clear of the faults' edges. */
static void put_led_count(const struct sheet *sheet, const struct led_stretch *stretch)
{
    enum { PADDING = 4 };
    const struct plot *plot = sheet->plot;
    const char *count = str("%u", stretch->partitions);
    double height = led_count_height(&plot->led, stretch);
    double width = label_width(count, LABEL_POINTS) + 2 * PADDING;
    double left = plot_column(plot, stretch->from_ns);
    bool is_above = height > led_bar_height(&plot->led, stretch);
    for (size_t i = 0; is_above && i < plot->band_count; i++) {
        double edges[] = {plot_column(plot, plot->bands[i].begin_ns),
                          plot_column(plot, plot->bands[i].end_ns)};
        for (size_t k = 0; k < countof(edges); k++)
            left = edges[k] > left && edges[k] < left + width ? edges[k] : left;
    }
    if (left + width > plot_column(plot, stretch->to_ns))
        return;
    label_write(&(struct label_sheet){.out = sheet->out, .width = WIDTH, .height = sheet->end},
                (struct pixel){left + PADDING,
                               sheet->led + HEADING + (stretch->lane + 1 - height) * LED_LANE},
                (struct label){count, "#000000", LABEL_POINTS, .backed = is_above});
}

/* A lane for each broker, whose bar is as high as the number of partitions that it leads. */
static void brokers(const struct sheet *sheet)
{
    const struct led *led = &sheet->plot->led;
    uint32_t top = sheet->led + HEADING;
    if (!led->count)
        return;
    begin_panel(sheet, top, top + led->lane_count * LED_LANE);
    const char *words = str("led by each broker, unless it is paused or blocked (partitions)%s",
                            IF(led->omitted, ", %u with fewer changes omitted", led->omitted));
    put(sheet, PLOT_LEFT, sheet->led + HEADING / 2.0, words, "left font ',10'");
    for (uint32_t i = 0; i < led->lane_count; i++)
        put_node_name(sheet, led->brokers[i], top + (i + .5) * LED_LANE);
    for (size_t i = 0; i < led->count; i++)
        if (led->stretches[i].labelled)
            put_led_count(sheet, &led->stretches[i]);
    fprintf(sheet->out, "set yrange [%u:0]\nunset ytics\n", led->lane_count);
    begin_plot(sheet, "0", str("%u", led->lane_count));
    fprintf(sheet->out,
            "data index %d using 1:3:1:2:($3+1):($3+1-0.85*$4/%u) with boxxyerror lc rgb '#8fd3bf' "
            "fs solid noborder\nunset label\nunset object\n",
            BLOCK_LED, led->most);
}

static uint64_t highest_term(const struct plot *plot)
{
    const struct term_change *changes;
    size_t count = strip_terms(plot->report->strip, &changes);
    return count > 0 ? changes[count - 1].term : 0;
}

/* The least of 1, 2, 5, 10, .. with which a few numbers reach the term. */
static uint64_t term_step(uint64_t term)
{
    enum { NUMBERS = 4 };
    return round_up_to_1_2_5((term + NUMBERS - 1) / NUMBERS);
}

static void terms(const struct sheet *sheet)
{
    uint64_t highest = highest_term(sheet->plot);
    begin_panel(sheet, sheet->terms, sheet->terms + TERMS);
    put(sheet, MARGIN - 4, sheet->terms + TERMS / 2.0,
        scenario_is_kraft(sheet->plot->report->run->scenario) ? "highest epoch" : "highest term",
        "center rotate font ',10'");
    const char *top = str("%.3f", (double)(highest ? highest : 1) * 1.12);
    fprintf(sheet->out,
            "set yrange [0:%s]\nset ytics 0,%" PRIu64 " nomirror out scale 0.6 font ',10'\n"
            "set xtics nomirror out scale 0.6 font ',10' format '%%g'\n"
            "set xlabel 'simulated time (s)' offset 0,0.5 font ',10'\n",
            top, term_step(highest));
    begin_plot(sheet, "0", top);
    fprintf(sheet->out, "data index %d using 1:2 with steps lw 2 lc rgb '#009e73'\n", BLOCK_TERMS);
}

/* ---- the legend: only what occurs ---- */

struct entry {
    const char *name, *colour, *border;
    double height;
    const char *filling;
};

static struct entry entry_of(enum look look)
{
    const struct look_style *style = look_style(look);
    return (struct entry){look_name(look), style->colour, style->border, style->height,
                          filling(style)};
}

static uint32_t legend_entries(const struct plot *plot, struct entry *entries)
{
    uint32_t count = 0;
    for (size_t i = 0; i < countof(order); i++)
        if (plot->looks & 1u << order[i])
            entries[count++] = entry_of(order[i]);
    if (plot->fault_count)
        entries[count++] =
            (struct entry){"scenario action", FAULT_COLOUR, FAULT_COLOUR, 0.8, FAULT_FILLING};
    if (plot->symptoms.count)
        entries[count++] = (struct entry){"outage, wait or event (dark if short)", SYMPTOM_COLOUR,
                                          SHORT_SYMPTOM_COLOUR, 0.8, "solid"};
    return count;
}

/* A swatch as high as its look is in a lane, and its name. */
static void put_entry(const struct sheet *sheet, uint32_t x, uint32_t y, const struct entry *entry)
{
    const double lane = LANE * 0.6;
    double bottom = above(sheet, y) - lane / 2 / sheet->end;
    fprintf(sheet->out,
            "set object rectangle from screen %.4f, screen %.4f to screen %.4f, screen %.4f front "
            "fc rgb '%s' fs %s border lc rgb '%s'\n",
            across(x), bottom, across(x + SWATCH), bottom + entry->height * lane / sheet->end,
            entry->colour, entry->filling, entry->border);
    put(sheet, x + SWATCH + 6, y, entry->name, "left font ',10'");
}

/* Draws the entries from `top` down, unless the sheet is only measured. Returns their height. */
static uint32_t put_entries(const struct sheet *sheet, uint32_t top, const struct entry *entries,
                            size_t count)
{
    uint32_t rows = count > 0;
    for (uint32_t i = 0, x = MARGIN; i < count; i++) {
        uint32_t width = SWATCH + 6 + (uint32_t)label_width(entries[i].name, LABEL_POINTS) + 18;
        if (x > MARGIN && x + width > PLOT_RIGHT) {
            x = MARGIN;
            rows++;
        }
        if (sheet->out)
            put_entry(sheet, x, top + (rows - 1) * LEGEND_ROW + LEGEND_ROW / 2, &entries[i]);
        x += width;
    }
    return rows * LEGEND_ROW;
}

static uint32_t legend(const struct sheet *sheet)
{
    struct entry entries[countof(order) + 2];
    return put_entries(sheet, sheet->legend, entries, legend_entries(sheet->plot, entries));
}

/* ---- what clients saw ---- */

static uint32_t clients_legend(const struct sheet *sheet, uint32_t top)
{
    const struct client_view *view = &sheet->plot->clients;
    struct entry entries[VIEW_KEYS_MAX];
    for (size_t i = 0; i < view->key_count; i++) {
        const char *rgb = view->keys[i].colour.rgb;
        entries[i] = (struct entry){view->keys[i].name, rgb, rgb, 0.8, "solid"};
    }
    return put_entries(sheet, top, entries, view->key_count);
}

static void put_view_label(const struct sheet *sheet, const struct view_label *label, uint32_t top)
{
    static const char *const styles[] = {[VIEW_HEADING] = "left front font 'DejaVu Sans:Bold,10'",
                                         [VIEW_NOTE] = "left front font ',10'",
                                         [VIEW_TICK] = "right font ',10'"};
    const char *words = wrapped(label->words, PLOT_RIGHT - PLOT_LEFT).items[0];
    double x =
        fmin(plot_column(sheet->plot, label->at_ns), PLOT_RIGHT - label_width(words, LABEL_POINTS));
    put(sheet, label->kind == VIEW_TICK ? PLOT_LEFT - 8 : x, top + label->y, words,
        styles[label->kind]);
}

/* Draws the clients' view, unless the sheet is only measured. Returns its height. */
static uint32_t clients(const struct sheet *sheet)
{
    const struct client_view *view = &sheet->plot->clients;
    if (!view->height)
        return 0;
    const struct strs summary = wrapped(view->summary, PLOT_RIGHT - PLOT_LEFT);
    uint32_t top = sheet->clients + GAP + (uint32_t)summary.count * LINE;
    uint32_t end = top + view->height + CLIENTS_AXIS;
    end += clients_legend(sheet, end) + GAP;
    if (!sheet->out)
        return end - sheet->clients;
    for (size_t i = 0; i < summary.count; i++)
        put(sheet, PLOT_LEFT, top - ((double)(summary.count - i) - .5) * LINE, summary.items[i],
            "left font ',10'");
    for (size_t i = 0; i < view->label_count; i++)
        put_view_label(sheet, &view->labels[i], top);
    put(sheet, PLOT_LEFT - 16, top + view->height + 18, "sent at (s)",
        "right font ',10' tc rgb '" GREY "'");
    begin_panel(sheet, top, top + view->height);
    fprintf(sheet->out,
            "set yrange [%u:0]\nunset ytics\nset border 1 lc rgb '" GREY "'\n"
            "set xtics nomirror out scale 0.6 offset 0,0.3 font ',10' format '%%g'\n"
            "plot data index %d using 1:3:1:2:3:4:5 with boxxyerror lc rgb variable fs solid\n"
            "unset label\nunset object\n",
            view->height, BLOCK_CLIENTS);
    return end - sheet->clients;
}

/* ---- the command that gives this run again ---- */

static uint32_t foot_rows(const struct sheet *sheet)
{
    uint32_t rows = 0;
    for (const char *at = text_of(&sheet->foot); *at; at++)
        rows += *at == '\n';
    return rows;
}

static void foot(const struct sheet *sheet)
{
    uint32_t y = sheet->end - foot_rows(sheet) * FOOT_ROW - FOOT_ROW / 2;
    for (const char *line = text_of(&sheet->foot), *end; *line; line = end + 1, y += FOOT_ROW) {
        end = strchr(line, '\n');
        put(sheet, MARGIN, y, str("%.*s", (int)(end - line), line),
            "left font 'DejaVu Sans Mono,9' tc rgb '" GREY "'");
    }
}

/* ---- all of it ---- */

static void arrange(struct sheet *sheet)
{
    if (!sheet->plot->report->brief) /* the page has the command */
        add_command(&sheet->foot, "again  ", report_replay(sheet->plot->report), COMMAND_COLUMNS);
    uint32_t rows = plot_rows(sheet->plot);
    sheet->head = HEAD + (uint32_t)subtitle_lines(sheet->plot->report).count * SUBTITLE_ROW;
    /* A page's first screen may end above the time axis, so a brief plot repeats it at the top. */
    sheet->faults = sheet->head + (rows && sheet->plot->report->brief ? SUBTITLE_ROW : 0);
    sheet->symptoms = sheet->faults + (rows ? rows * LINE + 4 : 0);
    sheet->clients = sheet->symptoms + symptoms_height(sheet->plot);
    sheet->gauges = sheet->lanes = sheet->clients + clients(sheet);
    for (uint32_t gauge = 0; gauge < ISR_GAUGE_COUNT; gauge++)
        sheet->lanes += sheet->plot->most[gauge] ? GAUGE : 0;
    sheet->led = sheet->lanes;
    sheet->lane = sheet->plot->led.count && sheet->plot->lane_count > 5 ? BROKERS_LANE : LANE;
    if (sheet->plot->led.count)
        sheet->lanes += HEADING + sheet->plot->led.lane_count * LED_LANE + 2 * GAP;
    sheet->terms = sheet->lanes + sheet->plot->lane_count * sheet->lane + GAP;
    sheet->legend = sheet->terms + TERMS + AXIS;
    sheet->end = sheet->legend + legend(sheet) + GAP + foot_rows(sheet) * FOOT_ROW + FOOT_ROW;
}

static void write_script(const void *of, FILE *out)
{
    struct sheet copy = *(const struct sheet *)of, *sheet = &copy;
    sheet->out = out;
    fprintf(out,
            "end = %.9f\nset encoding utf8\nset multiplot\nunset key\n"
            "set lmargin at screen %.4f\nset rmargin at screen %.4f\nset xrange [0:end]\nset tics "
            "scale 0.6\n"
            "set xtics nomirror out format ''\n",
            plot_duration(sheet->plot), across(PLOT_LEFT), across(PLOT_RIGHT));
    title(sheet);
    faults(sheet);
    fputs("unset x2tics\n", out);
    clients(sheet);
    fputs("set xtics nomirror out scale 0.6 offset 0,0 format ''\nset border 3 lc rgb '" GREY "'\n"
          "set grid xtics lc rgb '#dddddd' lt 1\n",
          out);
    gauges(sheet);
    brokers(sheet);
    lanes(sheet);
    draw_focus(sheet);
    draw_limit(sheet);
    draw_symptoms(sheet);
    legend(sheet);
    foot(sheet);
    terms(sheet);
    fputs("unset multiplot\nunset label\nunset object\nunset xlabel\n", out);
}

static void write_data(const void *of, FILE *out)
{
    plot_data(((const struct sheet *)of)->plot, out);
}

static const char *title_of(const void *of, size_t part)
{
    return part ? NULL : ((const struct sheet *)of)->plot->report->run->scenario->name;
}

enum drawn plot_draw(const struct report *report, const struct request_columns *requests,
                     const char *folder, const char *name, struct error *error)
{
    struct plot plot;
    struct sheet sheet = {.plot = &plot};
    plot_open(&plot, report, requests);
    arrange(&sheet);
    enum drawn drawn = gnuplot_draw(&(struct drawing){.folder = folder,
                                                      .name = name,
                                                      .of = &sheet,
                                                      .data = write_data,
                                                      .script = write_script,
                                                      .title = title_of,
                                                      .width = WIDTH,
                                                      .height = sheet.end,
                                                      .png_scale = 1},
                                    error);
    text_close(&sheet.foot);
    plot_close(&plot);
    return drawn;
}
