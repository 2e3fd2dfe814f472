#include "sim/show/gnuplot/diagram.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/show/results.h"

/* Sizes in SVG pixels. The title, note, legend and marker labels go above the plot area (the
 * panel), where they cover no data. The y axis label goes there too, so that it need not be
 * rotated. */
enum {
    WIDTH = 560,
    NARROW_WIDTH = 360,
    MARGIN = 4,
    LEFT = 58,
    RIGHT = 22,
    ROW = 19,
    PANEL = 230,
    FOOT = 52,
    SWATCH = 20,
    SPACE = 14,
    TITLE_POINTS = 12,
    POINTS = 10,
    TEXT_COLUMNS = 120,
    PNG_SCALE = 2,
    CROWD_BYTES = 16000, /* above this much data (about 1,000 dots), dots are drawn smaller */
    X_TICK = 48,         /* the least distance between ticks */
    Y_TICK = 34,
};
#define GREY "#555555"

static const char *const colours[] = {
    [BLUE] = "#0072b2",   [VERMILION] = "#d55e00", [GREEN] = "#009e73", [PURPLE] = "#cc79a7",
    [ORANGE] = "#e69f00", [SKY] = "#56b4e9",       [BLACK] = "#000000"};
_Static_assert(countof(colours) == COLOURS, "every colour has its number");

/* A diagram laid out for one width. The header is laid out twice: first with `out` NULL, only to
 * measure its height. */
struct layout {
    const struct diagram *diagram;
    uint32_t width, height;
    uint32_t left, panel; /* the left margin, and the plot area's height */
    uint32_t y;           /* the centre of the next row of text, from the top */
    FILE *out;
};

/* ---- series ---- */

struct series *diagram_add(struct diagram *diagram, enum series_kind kind, enum colour colour,
                           const char *name)
{
    diagram->series =
        make_room(diagram->series, &diagram->room, diagram->count + 1, sizeof *diagram->series);
    struct series *series = &diagram->series[diagram->count++];
    *series = (struct series){kind, colour, name ? copy_text(name) : NULL, {0}, 0};
    return series;
}

void series_add_row(struct series *series, const double *numbers, size_t count)
{
    for (size_t i = 0; i < count; i++)
        text_add(&series->data, "%s%.10g", i ? " " : "", numbers[i]);
    text_add(&series->data, "\n");
}

void series_add_label(struct series *series, const double place[2], const char *words)
{
    text_add(&series->data, "%.10g %.10g %s\n", place[0], place[1], draw_column(words));
}

void axis_add_named_tick(struct axis *axis, double at, const char *name)
{
    /* Each % is doubled, because gnuplot treats a label as a format string. */
    struct text format = {0};
    for (; *name; name++)
        text_add(&format, *name == '%' ? "%%%c" : "%c", *name);
    text_add(&axis->ticks, "%s%s %.10g", axis->ticks.count ? ", " : "",
             draw_quoted(str_take(&format)), at);
}

void diagram_mark(struct diagram *diagram, const double point[2], enum colour colour,
                  const char *words)
{
    struct series *series = diagram_add(diagram, SERIES_MARK, colour, words);
    series->at = point[0];
    series_add_row(series, point, 2);
    /* Keep the marks in order from left to right, as their labels are laid out. */
    for (size_t i = diagram->count - 1; i-- > 0;) {
        const struct series other = diagram->series[i];
        if (other.kind != SERIES_MARK || other.at <= series->at)
            continue;
        diagram->series[i] = *series;
        *series = other;
        series = &diagram->series[i];
    }
}

void diagram_close(struct diagram *diagram)
{
    for (size_t i = 0; i < diagram->count; i++) {
        free(diagram->series[i].name);
        text_close(&diagram->series[i].data);
    }
    free(diagram->series);
    text_close(&diagram->title);
    text_close(&diagram->note);
    text_close(&diagram->x.ticks);
    text_close(&diagram->y.ticks);
    *diagram = (struct diagram){.count = 0};
}

/* ---- data ---- */

/* Writes the diagram's gnuplot data file, with one block per series. `of` is a struct layout. */
static void write_data_file(const void *of, FILE *out)
{
    static const char *const columns[] = {[SERIES_LINE] = "x, y",
                                          [SERIES_STEPS] = "x, y",
                                          [SERIES_AREA] = "x, y",
                                          [SERIES_POINTS] = "x, y, low, high",
                                          [SERIES_BOXES] = "from x, to x, from y, to y",
                                          [SERIES_WORDS] = "x, y, words",
                                          [SERIES_TRACE] = "x, y",
                                          [SERIES_DOTS] = "x, y",
                                          [SERIES_RINGS] = "x, y",
                                          [SERIES_MARK] = "x, y",
                                          [SERIES_CURVE] = "x, y, low, high",
                                          [SERIES_SPANS] = "x, y, low, high, ends of the bar",
                                          [SERIES_CELLS] = "x, y, value, colour",
                                          [SERIES_FRAMES] = "x, y",
                                          [SERIES_FLOORS] = "x, y",
                                          [SERIES_LABELS] = "x, y, words"};
    const struct diagram *diagram = ((const struct layout *)of)->diagram;
    fprintf(out, "# %s\n# x: %s%s; y: %s%s\n", str_escaped(text_of(&diagram->title)),
            str_escaped(diagram->x.label), IF(diagram->x.time, " (ms)"),
            str_escaped(diagram->y.label), IF(diagram->y.time, " (ms)"));
    for (size_t i = 0; i < diagram->count; i++) {
        const struct series *series = &diagram->series[i];
        fprintf(out, "%s# %s: %s\n%s", i ? "\n\n" : "",
                draw_column(series->name ? series->name : ""), columns[series->kind],
                text_of(&series->data));
    }
}

/* ---- axes ---- */

double tick_step(double length)
{
    double power = pow(10, floor(log10(length / 10)));
    double digit = length / 10 / power;
    return power * (digit >= 5 ? 5 : digit >= 2 ? 2 : 1);
}

double axis_relative_position(const struct axis *axis, double value)
{
    return axis->log ? log(fmax(value, axis->from) / axis->from) / log(axis->to / axis->from)
                     : (value - axis->from) / (axis->to - axis->from);
}

static bool is_shown_in_seconds(const struct axis *axis)
{
    return axis->time && axis->to > 1000;
}

static const char *axis_label(const struct axis *axis)
{
    const char *scale = IF(axis->log, ", log scale");
    if (axis->time)
        return str("%s (%s%s)", axis->label, is_shown_in_seconds(axis) ? "s" : "ms", scale);
    return strstr(axis->label, "log scale") ? axis->label : str("%s%s", axis->label, scale);
}

/* Appends a labelled tick at `at` to a gnuplot tick list, unless it lies outside the axis. */
static void add_tick(const struct axis *axis, double at, struct text *ticks)
{
    double shown = is_shown_in_seconds(axis) ? at / 1000 : at;
    if (at < axis->from || at > axis->to || (axis->whole && (at < 0 || at >= 0x1p63)))
        return;
    text_add(ticks, "%s'%s' %.10g", ticks->count ? ", " : "",
             axis->whole ? str_count((uint64_t)shown) : str("%.7g", shown), at);
}

/* Adds ticks at powers of ten, such as 0.1, 1 and 10, and skips some if there are too many. If
 * there is room, also adds ticks at 2 and 5 times each power. */
static void add_log_ticks(const struct axis *axis, double most, struct text *ticks)
{
    static const double digits[] = {1, 2, 5};
    double decades = log10(axis->to / axis->from);
    size_t used = decades * 3 <= most + 1 ? countof(digits) : 1;
    int step = (int)ceil(decades / (most + 1));
    for (int power = (int)floor(log10(axis->from)); pow(10, power) <= axis->to; power += step)
        for (size_t i = 0; i < used; i++)
            add_tick(axis, digits[i] * pow(10, power), ticks);
}

/* Adds evenly spaced ticks, with at most `most` steps. A step is 1, 2 or 5 times a power of ten. */
static void add_linear_ticks(const struct axis *axis, double most, struct text *ticks)
{
    double least = (axis->to - axis->from) / most, power = pow(10, floor(log10(least)));
    double digit = least / power;
    double step = power * (digit > 5 ? 10 : digit > 2 ? 5 : digit > 1 ? 2 : 1);
    step = axis->whole ? fmax(step, 1) : step;
    for (int i = 0; i <= (int)most + 1; i++)
        add_tick(axis, (ceil(axis->from / step) + i) * step + 0.0, ticks);
}

/* Writes the gnuplot commands for the scale, range, grid and ticks of axis `name` ("x" or "y"). */
static void write_axis(const struct axis *axis, const char *name, double most_ticks, FILE *out)
{
    struct text ticks = {0};
    if (axis->log)
        fprintf(out, "set logscale %s\nset format %s '%%g'\n", name, name);
    if (axis->from < axis->to)
        fprintf(out, "set %srange [%.10g:%.10g]\n", name, axis->from, axis->to);
    if (axis->ticks.count)
        text_add(&ticks, "%s", text_of(&axis->ticks));
    else if (axis->from < axis->to)
        (axis->log ? add_log_ticks : add_linear_ticks)(axis, most_ticks, &ticks);
    fprintf(out, "set grid %s%stics\nset %stics nomirror out scale %s font ',%d'",
            axis->lanes ? "no" : "", name, name, axis->lanes ? "0" : "0.5", POINTS);
    fprintf(out, "%s\n", IF(ticks.count, " (%s)", str_take(&ticks)));
}

/* ---- text above the plot area ---- */

/* Returns the position and size of a diagram's plot area, in SVG pixels. */
struct panel diagram_panel(bool narrow)
{
    return (struct panel){LEFT, (narrow ? NARROW_WIDTH : WIDTH) - LEFT - RIGHT, FOOT, PANEL};
}

/* Estimates the text's width in pixels in DejaVu Sans, which is wider than its fallback fonts. */
static double estimate_text_width(const char *words, size_t size, int points)
{
    double ems = 0;
    for (size_t i = 0; i < size; i++)
        ems += strchr(" ijlftr.,:;'()[]", words[i]) ? .37 : strchr("mwMW%=", words[i]) ? .95 : .64;
    return ems * points * 4 / 3;
}

/* Converts pixels to gnuplot's screen coordinates, which run from 0 to 1 from the bottom left. */
static const char *screen_position(const struct layout *layout, double x, double y)
{
    return str("screen %.4f, screen %.4f", x / layout->width, 1 - y / layout->height);
}

struct words {
    const char *text, *colour;
    int points;
};

/* Writes a gnuplot label at `x` in the current row. Writes nothing if layout->out is NULL. */
static void write_label(const struct layout *layout, double x, struct words words)
{
    if (layout->out)
        fprintf(layout->out, "set label %s at %s left font ',%d' tc rgb '%s'\n",
                draw_quoted(words.text), screen_position(layout, x, layout->y), words.points,
                words.colour);
}

/* Returns how many bytes fit into the width. Breaks between words if possible, and always takes at
 * least one character. */
static size_t bytes_that_fit(struct words words, double width)
{
    size_t size = 0, blank = 0;
    for (; words.text[size]; size++) {
        bool begins = ((unsigned char)words.text[size] & 0xc0) != 0x80;
        blank = words.text[size] == ' ' ? size : blank;
        if (size && begins && estimate_text_width(words.text, size + 1, words.points) > width)
            return blank ? blank : size;
    }
    return size;
}

/* Writes the text starting at `x`, wrapped into as many rows as it needs. */
static void write_wrapped_text(struct layout *layout, double x, struct words words)
{
    struct text all = {0};
    draw_clipped(words.text, TEXT_COLUMNS, &all);
    for (words.text = str_take(&all); *words.text; layout->y += ROW) {
        size_t size = bytes_that_fit(words, layout->width - MARGIN - x);
        write_label(layout, x,
                    (struct words){str("%.*s", (int)size, words.text), words.colour, words.points});
        words.text += size + (words.text[size] == ' ');
    }
}

static void write_legend_swatch(const struct layout *layout, double x, const struct series *series)
{
    const char *colour = colours[series->colour];
    bool faint = series->kind == SERIES_AREA || series->kind == SERIES_TRACE;
    bool area = series->kind == SERIES_AREA || series->kind == SERIES_BOXES ||
                series->kind == SERIES_FRAMES;
    double half = area ? 5 : 1.3;
    if (!layout->out)
        return;
    if (series->kind == SERIES_DOTS || series->kind == SERIES_RINGS)
        fprintf(layout->out, "set label '' at %s point %s lc rgb '%s'\n",
                screen_position(layout, x + SWATCH / 2.0, layout->y),
                series->kind == SERIES_DOTS ? "pt 7 ps 0.6" : "pt 6 ps 1.1 lw 1.5", colour);
    else
        fprintf(layout->out, "set object rectangle from %s to %s front fc rgb '%s' fs %s\n",
                screen_position(layout, x, layout->y - half),
                screen_position(layout, x + SWATCH - 5, layout->y + half), colour,
                series->kind == SERIES_FRAMES ? "empty lw 2"
                : faint                       ? "transparent solid 0.3 noborder"
                                              : "solid noborder");
}

/* Writes the legend. Its entries run from left to right, and wrap like words in a paragraph. */
static void write_legend(struct layout *layout)
{
    double x = MARGIN;
    uint32_t end = layout->y;
    for (size_t i = 0; i < layout->diagram->count; i++) {
        const struct series *series = &layout->diagram->series[i];
        if (!series->name || !*series->name || series->kind == SERIES_MARK)
            continue;
        double width = SWATCH + estimate_text_width(series->name, strlen(series->name), POINTS);
        if (x + width > layout->width - MARGIN) {
            x = MARGIN;
            layout->y = end;
        }
        uint32_t row = layout->y;
        write_legend_swatch(layout, x, series);
        write_wrapped_text(layout, x + SWATCH, (struct words){series->name, "#000000", POINTS});
        end = layout->y;
        layout->y = row;
        x += width + SPACE;
    }
    layout->y = end;
}

static double mark_label_width(const struct series *series)
{
    return series->kind == SERIES_MARK
               ? estimate_text_width(series->name, strlen(series->name), POINTS) + SPACE / 2.0
               : 0;
}

/* Writes one row of labels for the vertical marker lines. Each label goes as near to its line as
 * its neighbours allow, with a connector. Returns the index of the first series that did not fit in
 * the row. */
static size_t write_mark_labels(struct layout *layout, size_t first)
{
    const struct diagram *diagram = layout->diagram;
    double rest = 0, free_from = MARGIN, room = layout->width - MARGIN;
    size_t end = first;
    for (; end < diagram->count &&
           (rest <= 0 || rest + mark_label_width(&diagram->series[end]) <= room);
         end++)
        rest += mark_label_width(&diagram->series[end]);
    uint32_t rows = rest > 0;
    for (size_t i = first; i < end; i++) {
        const struct series *mark = &diagram->series[i];
        if (mark->kind != SERIES_MARK)
            continue;
        double width = mark_label_width(mark),
               rule = layout->left + axis_relative_position(&diagram->x, mark->at) *
                                         (layout->width - layout->left - RIGHT);
        double x = fmax(free_from, fmin(rule - width / 2, layout->width - rest));
        write_label(layout, x, (struct words){mark->name, colours[mark->colour], POINTS});
        if (layout->out)
            fprintf(layout->out, "set arrow from %s to %s nohead lw 0.8 lc rgb '" GREY "'\n",
                    screen_position(layout, fmax(x + SPACE, fmin(rule, x + width - 2 * SPACE)),
                                    layout->y + ROW / 2.0),
                    screen_position(layout, rule, layout->height - FOOT - layout->panel));
        free_from = x + width;
        rest -= width;
    }
    layout->y += rows * (ROW + MARGIN);
    return end;
}

/* Writes the title, note, legend, y axis label and marker labels above the plot area, and advances
 * layout->y past them. If layout->out is NULL, only measures their height. */
static void write_header(struct layout *layout)
{
    const struct diagram *diagram = layout->diagram;
    layout->y = ROW
    / 2 + MARGIN;
    write_wrapped_text(layout, MARGIN,
                       (struct words){text_of(&diagram->title), "#000000", TITLE_POINTS});
    layout->y += 2;
    write_wrapped_text(layout, MARGIN, (struct words){text_of(&diagram->note), GREY, POINTS});
    write_legend(layout);
    layout->y += MARGIN;
    write_wrapped_text(layout, MARGIN, (struct words){axis_label(&diagram->y), GREY, POINTS});
    for (size_t next = 0; next < diagram->count;)
        next = write_mark_labels(layout, next);
}

/* ---- script ---- */

/* Writes the series' clause of the gnuplot "plot" command. `index` is its position among the
 * series, and `block` is its block in the data file. */
static void write_series(const struct series *series, size_t index, size_t block, FILE *out)
{
    /* The plot clause for each kind; the series' colour is appended to it. A dot is drawn as a
     * short round line, which takes a quarter of the bytes of a point in SVG. */
    static const char *const how[] = {
        [SERIES_LINE] = "using 1:2 with lines lw 2.5 lc rgb '#",
        [SERIES_STEPS] = "using 1:2 with steps lw 2.5 lc rgb '#",
        [SERIES_AREA] =
            "using 1:2 with filledcurves closed fs transparent solid 0.15 noborder lc rgb '#",
        [SERIES_POINTS] = "using 1:2:3:4 with yerrorlines pt 7 ps 0.7 lw 1.5 lc rgb '#",
        [SERIES_BOXES] = "using 1:3:1:2:3:4 with boxxyerror fs solid 0.9 noborder lc rgb '#",
        [SERIES_WORDS] = "using 1:2:3 with labels left offset 0.3,0 font ',10' tc rgb '#",
        [SERIES_TRACE] = "using 1:2 with steps lw 1.5 lc rgb '#b8",
        [SERIES_DOTS] = "using 1:2:(dot):(0) with vectors nohead lw dot_size lc rgb '#50",
        [SERIES_RINGS] = "using 1:2 with points pt 6 ps 1.1 lw 1.5 lc rgb '#",
        [SERIES_MARK] = "using 1:2 with points pt 7 ps 0.8 lc rgb '#",
        [SERIES_CURVE] = "using 1:2 with linespoints pt 7 ps 0.5 lw 2 lc rgb '#",
        [SERIES_SPANS] = "using 1:2:5:6 with xerrorbars pt 7 ps 0.7 lw 1.5 lc rgb '#",
        [SERIES_CELLS] =
            "using 1:2:(0.5):(0.5):4 with boxxyerror fs solid noborder lc rgb variable",
        [SERIES_FRAMES] = "using 1:2:(0.47):(0.45) with boxxyerror fs empty lw 2.5 lc rgb '#",
        [SERIES_FLOORS] = "using 1:2 with points pt 9 ps 0.9 lc rgb '#",
        [SERIES_LABELS] = "using 1:2:3 with labels center font ',10' tc rgb '#"};
    fputs(index ? ", \\\n     " : "plot ", out);
    if (!series->data.count) { /* gnuplot warns about a block without data */
        fputs("NaN", out);
        return;
    }
    fprintf(out, "data index %zu %s", block, how[series->kind]);
    if (series->kind != SERIES_CELLS)
        fprintf(out, "%s'", colours[series->colour] + 1);
}

/* Named lines after the first get ever shorter dashes, so that a line beneath shows through. */
static void write_dashes(const struct series *series, uint32_t *lines, FILE *out)
{
    enum { LONGEST = 12, GAP = 8 };
    if (series->kind != SERIES_LINE || !series->name || !series->data.count)
        return;
    if (*lines)
        fprintf(out, " dt (%u,%d)", 1 + LONGEST / *lines, GAP);
    ++*lines;
}

static bool has_many_data_points(const struct diagram *diagram)
{
    size_t bytes = 0;
    for (size_t i = 0; i < diagram->count; i++)
        bytes += diagram->series[i].data.count;
    return bytes > CROWD_BYTES;
}

/* Writes the gnuplot commands that draw the diagram. `of` is a struct layout. */
static void write_script(const void *of, FILE *out)
{
    struct layout layout = *(const struct layout *)of;
    const struct diagram *diagram = layout.diagram;
    double width = layout.width, height = layout.height;
    layout.out = out;
    fputs("set encoding utf8\nset border 3 lc rgb '" GREY "'\nset grid lc rgb '#e4e4e4' lt 1 lw 1\n"
          "unset label\nunset arrow\nunset object\nunset key\n",
          out);
    fprintf(out,
            "set lmargin at screen %.4f\nset rmargin at screen %.4f\nset tmargin at screen "
            "%.4f\nset bmargin at screen %.4f\ndot = %.4g\n",
            layout.left / width, 1 - RIGHT / width, (FOOT + layout.panel) / height, FOOT / height,
            (diagram->x.to - diagram->x.from) / 2000);
    fprintf(out, "dot_size = %d\n", has_many_data_points(diagram) ? 3 : 6);
    write_header(&layout);
    fprintf(out, "set label %s at %s center font ',%d' tc rgb '" GREY "'\n",
            draw_quoted(axis_label(&diagram->x)),
            screen_position(&layout, (width + layout.left - RIGHT) / 2, height - ROW / 2.0 - 2),
            POINTS);
    double digits = diagram->x.whole ? log10(fmax(diagram->x.to, 1)) : 0;
    write_axis(&diagram->x, "x", (width - layout.left - RIGHT) / fmax(X_TICK, SPACE * digits), out);
    write_axis(&diagram->y, "y", (double)layout.panel / Y_TICK, out);
    for (size_t i = 0; i < diagram->count; i++)
        if (diagram->series[i].kind == SERIES_MARK)
            fprintf(out,
                    "set arrow from first %.10g, graph 0 to first %.10g, graph 1 nohead "
                    "lw 0.8 lc rgb '" GREY "'\n",
                    diagram->series[i].at, diagram->series[i].at);
    uint32_t lines = 0;
    for (size_t i = 0, block = 0; i < diagram->count; i++) {
        write_series(&diagram->series[i], i, block, out);
        write_dashes(&diagram->series[i], &lines, out);
        block += diagram->series[i].data.count > 0; /* gnuplot does not count empty blocks */
    }
    fputc('\n', out);
}

/* Returns the title of the whole diagram if `part` is 0, or else the name of series number `part`,
 * counted from 1. Returns NULL if there is none. */
static const char *diagram_or_series_title(const void *of, size_t part)
{
    const struct diagram *diagram = ((const struct layout *)of)->diagram;
    if (!part)
        return text_of(&diagram->title);
    return part <= diagram->count ? diagram->series[part - 1].name : NULL;
}

/* Adds the data for tooltips. Its first line gives the position and size of the plot area. In the
 * wide layout, a line for each data point follows. */
static void add_tooltip_data(const void *of, struct text *xml)
{
    const struct layout *layout = of;
    text_add(xml, "%u %u %u %u", layout->left, layout->width - layout->left - RIGHT, FOOT,
             layout->panel);
    if (layout->width == WIDTH)
        diagram_add_tooltips(layout->diagram, xml);
}

static struct layout compute_layout(const struct diagram *diagram, uint32_t width)
{
    struct layout layout = {.diagram = diagram,
                            .width = width,
                            .left = diagram->left > LEFT ? diagram->left : LEFT,
                            .panel = diagram->height ? diagram->height : PANEL};
    write_header(&layout);
    layout.height = layout.y + layout.panel + FOOT;
    return layout;
}

enum drawn diagram_draw(const struct diagram *diagram, const char *folder, const char *name,
                        struct error *error)
{
    must(diagram->count > 0);
    struct layout wide = compute_layout(diagram, WIDTH),
                  narrow = compute_layout(diagram, NARROW_WIDTH);
    return gnuplot_draw(&(struct drawing){.folder = folder,
                                          .name = name,
                                          .of = &wide,
                                          .data = write_data_file,
                                          .script = write_script,
                                          .title = diagram_or_series_title,
                                          .values = add_tooltip_data,
                                          .width = wide.width,
                                          .height = wide.height,
                                          .png_scale = PNG_SCALE,
                                          .narrow = &narrow,
                                          .narrow_width = narrow.width,
                                          .narrow_height = narrow.height},
                        error);
}
