#include "sim/show/gnuplot/diagram.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/share.h"
#include "sim/show/gnuplot/labels.h"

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
    POINTS = LABEL_POINTS,
    TEXT_COLUMNS = 400,
    PNG_SCALE = 2,
    CROWD_BYTES = 16000, /* above this much data (about 1,000 dots), dots are drawn smaller */
    X_TICK = 48,         /* the least distance between ticks */
    Y_TICK = 34,
    TICK_GAP = 16, /* between the y axis and the names of its ticks, with the margin */
};
#define GREY "#555555"
#define MARK_LINE "front lw 0.8 lc rgb '" GREY "'"

static const char *const colours[] = {
    [BLUE] = "#0072b2",   [VERMILION] = "#d55e00", [GREEN] = "#009e73", [PURPLE] = "#cc79a7",
    [ORANGE] = "#e69f00", [SKY] = "#56b4e9",       [BLACK] = "#000000"};
_Static_assert(countof(colours) == COLOURS, "every colour has its number");

/* A diagram laid out for one width. The header is laid out twice: first with `sheet.out` NULL, only
 * to measure its height. */
struct layout {
    const struct diagram *diagram;
    struct label_sheet sheet;
    uint32_t left, panel; /* the left margin, and the plot area's height */
    uint32_t foot;        /* the space below the plot area */
    uint32_t y;           /* the centre of the next row of text, from the top */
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

void diagram_prefix_title(struct diagram *diagram, const char *title)
{
    if (!title || !*title)
        return;
    const char *separator = strchr(".:?!", title[strlen(title) - 1]) ? " " : ". ";
    const char *own = str_capital(str_take(&diagram->title));
    text_add(&diagram->title, "%s", JOIN(separator, str_escaped(title), own));
}

void series_add_row(struct series *series, const double *numbers, size_t count)
{
    for (size_t i = 0; i < count; i++)
        text_add(&series->data, "%s%.10g", i ? " " : "", numbers[i]);
    text_add(&series->data, "\n");
}

const char *series_read_row(const char *line, double numbers[4], const char **words)
{
    for (size_t i = 0; i < 4; i++) {
        char *end = NULL;
        line += strspn(line, " ");
        numbers[i] = *line == '\n' || *line == '"' ? NAN : strtod(line, &end);
        line = end ? end : line;
    }
    if (words)
        *words = IF(*line == '"', "%.*s", (int)strcspn(line + 1, "\""), line + 1);
    return strchr(line, '\n') + 1;
}

void series_add_label(struct series *series, const double place[2], const char *words)
{
    text_add(&series->data, "%.10g %.10g %s\n", place[0], place[1], draw_column(words));
}

void axis_add_named_tick(struct axis *axis, double at, const char *name)
{
    axis->ticks =
        make_room(axis->ticks, &axis->tick_room, axis->tick_count + 1, sizeof *axis->ticks);
    axis->ticks[axis->tick_count++] = (struct tick){at, copy_text(name)};
}

static void free_ticks(struct axis *axis)
{
    for (size_t i = 0; i < axis->tick_count; i++)
        free(axis->ticks[i].name);
    free(axis->ticks);
}

void diagram_mark(struct diagram *diagram, const double point[2], enum colour colour,
                  const char *words)
{
    struct series *series = diagram_add(diagram, SERIES_MARK, colour, words);
    series->at = point[0];
    if (!isnan(point[1]))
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
    free_ticks(&diagram->x);
    free_ticks(&diagram->y);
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
                                          [SERIES_DISCS] = "x, y",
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

const char *axis_value_text(const struct axis *axis, double value)
{
    return axis->time    ? str_span_ms(value)
           : axis->share ? str_percent(value)
                         : str_number(value, 4);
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
    if (axis->share)
        return str("%s (%%%s)", axis->label, scale);
    return axis->tail ? axis->label : str("%s%s", axis->label, scale);
}

/* Adds a tick that is named by its number, unless it lies outside the axis. */
static void add_tick(struct axis *axis, double at)
{
    double shown = is_shown_in_seconds(axis) ? at / 1000 : axis->share ? 100 * at : at;
    if (at < axis->from || at > axis->to || (axis->whole && (at < 0 || at >= 0x1p63)))
        return;
    axis_add_named_tick(axis, at, axis->whole ? str_count((uint64_t)shown) : str("%.7g", shown));
}

/* Adds ticks at powers of ten, such as 0.1, 1 and 10, and skips some if there are too many. If
 * there is room, also adds ticks at 2 and 5 times each power. */
static void add_log_ticks(struct axis *axis, double most)
{
    static const double digits[] = {1, 2, 5};
    double decades = log10(axis->to / axis->from);
    size_t used = decades * 3 <= most + 1 ? countof(digits) : 1;
    int step = (int)ceil(decades / (most + 1));
    for (int power = (int)floor(log10(axis->from)); pow(10, power) <= axis->to; power += step)
        for (size_t i = 0; i < used; i++)
            add_tick(axis, digits[i] * pow(10, power));
}

/* Adds evenly spaced ticks, with at most `most` steps. A step is 1, 2 or 5 times a power of ten. */
static void add_linear_ticks(struct axis *axis, double most)
{
    double least = (axis->to - axis->from) / most, power = pow(10, floor(log10(least)));
    double digit = least / power;
    double step = power * (digit > 5 ? 10 : digit > 2 ? 5 : digit > 1 ? 2 : 1);
    step = axis->whole ? fmax(step, 1) : step;
    for (int i = 0; i <= (int)most + 1; i++)
        add_tick(axis, (ceil(axis->from / step) + i) * step + 0.0);
}

/* Returns a copy of the axis with its named ticks, or else with at most `most` round steps. A
 * narrow logarithmic axis gets equal steps. The caller frees the ticks. */
static struct axis axis_with_ticks(const struct axis *axis, double most)
{
    struct axis copy = *axis;
    copy.ticks = NULL;
    copy.tick_count = copy.tick_room = 0;
    for (size_t i = 0; i < axis->tick_count; i++)
        axis_add_named_tick(&copy, axis->ticks[i].at, axis->ticks[i].name);
    if (!axis->tick_count && !axis->lanes && axis->from < axis->to)
        (axis->log && axis->to >= 5 * axis->from ? add_log_ticks : add_linear_ticks)(&copy, most);
    return copy;
}

static uint32_t panel_width(const struct layout *layout)
{
    return layout->sheet.width - layout->left - RIGHT;
}

static double panel_top(const struct layout *layout)
{
    return (double)layout->sheet.height - layout->foot - layout->panel;
}

static double pixel_x(const struct layout *layout, double value)
{
    const struct axis *x = &layout->diagram->x;
    return layout->left +
           (x->from < x->to ? axis_relative_position(x, value) : 0) * panel_width(layout);
}

static double pixel_y(const struct layout *layout, double value)
{
    return panel_top(layout) +
           (1 - axis_relative_position(&layout->diagram->y, value)) * layout->panel;
}

/* Returns the x axis with its ticks. A tick has no name if that would touch the previous name, or
 * leave the chart. */
static struct axis x_axis_with_ticks(const struct layout *layout)
{
    const struct axis *own = &layout->diagram->x;
    double digits = own->whole ? log10(fmax(own->to, 1)) : 0, free_from = 0;
    struct axis x = axis_with_ticks(own, panel_width(layout) / fmax(X_TICK, SPACE * digits));
    for (size_t i = 0; i < x.tick_count; i++) {
        double at = pixel_x(layout, x.ticks[i].at), half = label_width(x.ticks[i].name, POINTS) / 2;
        if (at - half < free_from || at + half > layout->sheet.width)
            x.ticks[i].name[0] = '\0';
        else
            free_from = at + half + MARGIN / 2.0;
    }
    return x;
}

static struct axis y_axis_with_ticks(const struct layout *layout)
{
    return axis_with_ticks(&layout->diagram->y, (double)layout->panel / Y_TICK);
}

static const char *quoted_tick(const struct tick *tick)
{
    /* Each % is doubled, because gnuplot treats a label as a format string. */
    struct text format = {0};
    for (const char *at = tick->name; *at; at++)
        text_add(&format, *at == '%' ? "%%%c" : "%c", *at);
    return str("%s %.10g", draw_quoted(str_take(&format)), tick->at);
}

/* Writes the gnuplot commands for the scale, range, grid and ticks of axis `name` ("x" or "y").
 * Frees the ticks. */
static void write_axis(struct axis axis, const char *name, FILE *out)
{
    struct strs ticks = {0};
    if (axis.log)
        fprintf(out, "set logscale %s\nset format %s '%%g'\n", name, name);
    if (axis.from < axis.to)
        fprintf(out, "set %srange [%.10g:%.10g]\n", name, axis.from, axis.to);
    for (size_t i = 0; i < axis.tick_count; i++)
        strs_add(&ticks, quoted_tick(&axis.ticks[i]));
    fprintf(out, "set grid %s%stics\n", axis.lanes ? "no" : "", name);
    if (axis.lanes && !ticks.count)
        fprintf(out, "unset %stics\n", name);
    else
        fprintf(out, "set %stics nomirror out scale %s font ',%d'%s\n", name,
                axis.lanes ? "0" : "0.5", POINTS, IF(ticks.count, " (%s)", strs_join(ticks, ", ")));
    free_ticks(&axis);
}

/* ---- text above and below the plot area ---- */

struct panel diagram_panel(bool narrow)
{
    return (struct panel){LEFT, (narrow ? NARROW_WIDTH : WIDTH) - LEFT - RIGHT, FOOT, PANEL};
}

static const char *screen_position(const struct layout *layout, double x, double y)
{
    return label_screen_position(&layout->sheet, (struct pixel){x, y});
}

static struct label plain_label(const char *words, const char *colour)
{
    return (struct label){.words = words, .colour = colour, .points = POINTS};
}

/* Writes the text starting at `x`, wrapped into as many rows as it needs. */
static void write_wrapped_text(struct layout *layout, double x, struct label label)
{
    struct text all = {0};
    draw_clipped(label.words, TEXT_COLUMNS, &all);
    struct strs lines = label_lines(str_take(&all), label.points, layout->sheet.width - MARGIN - x);
    for (size_t i = 0; i < lines.count; i++, layout->y += ROW) {
        label.words = lines.items[i];
        label_write(&layout->sheet, (struct pixel){x, layout->y}, label);
    }
}

static struct strs x_label_lines(const struct layout *layout)
{
    return label_lines(axis_label(&layout->diagram->x), POINTS, layout->sheet.width - 2 * MARGIN);
}

/* Writes the label of the x axis below its middle, or as near to that as the label's width allows.
 */
static void write_x_label(struct layout *layout)
{
    struct strs lines = x_label_lines(layout);
    double y = layout->sheet.height - layout->foot + FOOT - (ROW + MARGIN) / 2.0;
    for (size_t i = 0; i < lines.count; i++, y += LABEL_HEIGHT) {
        struct label label = plain_label(lines.items[i], GREY);
        double x = fmin(layout->left + panel_width(layout) / 2.0,
                        layout->sheet.width - MARGIN - label_width(label.words, POINTS) / 2);
        label.centred = true;
        label_write(&layout->sheet, (struct pixel){x, y}, label);
    }
}

static void write_legend_swatch(const struct layout *layout, double x, const struct series *series)
{
    const char *colour = colours[series->colour];
    bool faint = series->kind == SERIES_AREA || series->kind == SERIES_TRACE;
    bool area = series->kind == SERIES_AREA || series->kind == SERIES_BOXES ||
                series->kind == SERIES_FRAMES;
    double half = area ? 5 : 1.3;
    if (!layout->sheet.out)
        return;
    if (series->kind == SERIES_DOTS || series->kind == SERIES_RINGS || series->kind == SERIES_DISCS)
        fprintf(layout->sheet.out, "set label '' at %s point %s lc rgb '%s'\n",
                screen_position(layout, x + SWATCH / 2.0, layout->y),
                series->kind == SERIES_DOTS    ? "pt 7 ps 0.6"
                : series->kind == SERIES_DISCS ? "pt 7 ps 0.95"
                                               : "pt 6 ps 1.1 lw 1.5",
                colour);
    else
        fprintf(layout->sheet.out, "set object rectangle from %s to %s front fc rgb '%s' fs %s\n",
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
        double width = SWATCH + label_width(series->name, POINTS);
        if (x + width > layout->sheet.width - MARGIN) {
            x = MARGIN;
            layout->y = end;
        }
        uint32_t row = layout->y;
        write_legend_swatch(layout, x, series);
        write_wrapped_text(layout, x + SWATCH, plain_label(series->name, colours[BLACK]));
        end = layout->y;
        layout->y = row;
        x += width + SPACE;
    }
    layout->y = end;
}

static double mark_label_width(const struct series *series)
{
    return series->kind == SERIES_MARK ? label_width(series->name, POINTS) + SPACE : 0;
}

/* Writes one row of labels for the vertical marker lines. Each label goes as near to its line as
 * its neighbours allow. Stores in `starts` where each label's connector begins. Returns the index
 * of the first series that did not fit in the row. */
static size_t write_row_of_marks(struct layout *layout, size_t first, struct pixel *starts)
{
    const struct diagram *diagram = layout->diagram;
    double rest = 0, free_from = MARGIN, right = layout->sheet.width - MARGIN + SPACE - 1;
    size_t end = first;
    for (; end < diagram->count; end++) {
        double width = mark_label_width(&diagram->series[end]);
        if (rest > 0 && MARGIN + rest + width > right)
            break;
        rest += width;
    }
    uint32_t row = layout->y, next_row = row;
    for (size_t i = first; i < end; i++) {
        const struct series *mark = &diagram->series[i];
        if (mark->kind != SERIES_MARK)
            continue;
        double width = mark_label_width(mark), rule = pixel_x(layout, mark->at);
        double x = fmax(free_from, fmin(rule - (width - SPACE) / 2, right - rest));
        layout->y = row;
        write_wrapped_text(layout, x, plain_label(mark->name, colours[mark->colour]));
        starts[i].x = fmax(x + MARGIN, fmin(rule, x + width - SPACE - MARGIN));
        starts[i].y = layout->y - .5 * ROW;
        next_row = layout->y + MARGIN;
        free_from = x + width;
        rest -= width;
    }
    layout->y = next_row;
    return end;
}

/* Writes the labels of the marks, and a connector from each to the top of its line. */
static void write_mark_labels(struct layout *layout)
{
    const struct diagram *diagram = layout->diagram;
    struct pixel *starts = allocate(diagram->count, sizeof *starts);
    for (size_t next = 0; next < diagram->count;)
        next = write_row_of_marks(layout, next, starts);
    for (size_t i = 0; i < diagram->count; i++)
        if (diagram->series[i].kind == SERIES_MARK)
            label_write_line_between(
                &layout->sheet, starts[i],
                (struct pixel){pixel_x(layout, diagram->series[i].at), panel_top(layout)},
                MARK_LINE);
    free(starts);
}

/* Writes the title, note, legend, y axis label and marker labels above the plot area, and advances
 * layout->y past them. */
static void write_header(struct layout *layout)
{
    const struct diagram *diagram = layout->diagram;
    struct label title = plain_label(text_of(&diagram->title), colours[BLACK]);
    title.points = TITLE_POINTS;
    layout->y = (ROW + 2 * MARGIN) / 2;
    write_wrapped_text(layout, MARGIN, title);
    layout->y += 2;
    write_wrapped_text(layout, MARGIN, plain_label(text_of(&diagram->note), GREY));
    write_legend(layout);
    layout->y += MARGIN;
    write_wrapped_text(layout, MARGIN, plain_label(axis_label(&diagram->y), GREY));
    write_mark_labels(layout);
}

/* ---- text in the plot area ---- */

static bool is_on_a_bar(const struct diagram *diagram, const double point[2])
{
    for (const struct series *one = diagram->series; one < diagram->series + diagram->count; one++)
        for (const char *line = text_of(&one->data); one->kind == SERIES_BOXES && *line;) {
            double bar[4];
            line = series_read_row(line, bar, NULL);
            if (point[0] >= bar[0] && point[0] < bar[1] && point[1] > bar[2] && point[1] < bar[3])
                return true;
        }
    return false;
}

/* Writes a label of SERIES_WORDS, wrapped at the chart's edge. Returns its number of lines. */
static size_t write_words(struct layout *layout, const double point[2], struct label label)
{
    struct pixel at = {pixel_x(layout, point[0]) + MARGIN, pixel_y(layout, point[1])};
    struct strs lines = label_lines(label.words, POINTS, layout->sheet.width - at.x);
    label.backed = !is_on_a_bar(layout->diagram, point);
    at.y -= ((double)lines.count - 1) * LABEL_HEIGHT / 2;
    for (size_t i = 0; i < lines.count; i++, at.y += LABEL_HEIGHT) {
        label.words = lines.items[i];
        label_write(&layout->sheet, at, label);
    }
    return lines.count;
}

/* Writes the label of a heat map's square, unless it would touch the square's frame even in smaller
 * letters. The colour then still shows the value. */
static void write_cell_label(struct layout *layout, const double point[2], struct label label)
{
    double room = .94 * (pixel_x(layout, point[0] + 1) - pixel_x(layout, point[0])) - MARGIN / 2.0;
    label.centred = true;
    label.points -= label_width(label.words, label.points) > room;
    if (label_width(label.words, label.points) <= room)
        label_write(&layout->sheet,
                    (struct pixel){pixel_x(layout, point[0]), pixel_y(layout, point[1])}, label);
}

static bool is_text(const struct series *series)
{
    return series->kind == SERIES_WORDS || series->kind == SERIES_LABELS;
}

/* Writes the labels of all series of text. Returns the most lines that one of them takes. */
static uint32_t write_panel_labels(struct layout *layout)
{
    const struct diagram *diagram = layout->diagram;
    size_t most = 1;
    for (const struct series *one = diagram->series; one < diagram->series + diagram->count; one++)
        for (const char *line = text_of(&one->data); is_text(one) && *line;) {
            struct label label = plain_label(NULL, colours[one->colour]);
            double point[4];
            line = series_read_row(line, point, &label.words);
            if (one->kind == SERIES_LABELS)
                write_cell_label(layout, point, label);
            else
                most = max_u64(most, write_words(layout, point, label));
        }
    return (uint32_t)most;
}

/* ---- script ---- */

/* Writes the series' clause of the gnuplot "plot" command. `index` is its position among the
 * series, and `block` is its block in the data file. */
static void write_series(const struct diagram *diagram, size_t index, size_t block, FILE *out)
{
    const struct series *series = &diagram->series[index];
    /* The plot clause for each kind; the series' colour is appended to it. A dot is drawn as a
     * short round line, which takes a quarter of the bytes of a point in SVG. */
    static const char *const how[] = {
        [SERIES_LINE] = "using 1:2 with lines lw 2.5 lc rgb '#",
        [SERIES_STEPS] = "using 1:2 with steps lw 2.5 lc rgb '#",
        [SERIES_AREA] =
            "using 1:2 with filledcurves closed fs transparent solid 0.15 noborder lc rgb '#",
        [SERIES_POINTS] = "using 1:2:3:4 with yerrorlines pt 7 ps 0.7 lw 1.5 lc rgb '#",
        [SERIES_BOXES] = "using 1:3:1:2:3:4 with boxxyerror fs solid 0.9 noborder lc rgb '#",
        [SERIES_TRACE] = "using 1:2 with steps lw 1.5 lc rgb '#b8",
        [SERIES_DOTS] = "using 1:2:(dot):(0) with vectors nohead lw dot_size lc rgb '#50",
        [SERIES_RINGS] = "using 1:2 with points pt 6 ps 1.1 lw 1.5 lc rgb '#",
        [SERIES_DISCS] = "using 1:2 with points pt 7 ps 0.95 lc rgb '#",
        [SERIES_MARK] = "using 1:2 with points pt 7 ps 0.8 lc rgb '#",
        [SERIES_CURVE] = "using 1:2 with linespoints pt 7 ps 0.5 lw 2 lc rgb '#",
        [SERIES_SPANS] = "using 1:2:5:6 with xerrorbars pt 7 ps 0.7 lw 1.5 lc rgb '#",
        [SERIES_CELLS] =
            "using 1:2:(0.5):(0.5):4 with boxxyerror fs solid noborder lc rgb variable",
        [SERIES_FRAMES] = "using 1:2:(0.47):(0.45) with boxxyerror fs empty lw 2.5 lc rgb '#",
        [SERIES_FLOORS] = "using 1:2 with points pt 9 ps 0.9 lc rgb '#"};
    fputs(index ? ", \\\n     " : "plot ", out);
    /* gnuplot warns about a block without data. Among lanes, a mark is only its line. */
    if (!series->data.count || is_text(series) ||
        (series->kind == SERIES_MARK && diagram->y.lanes)) {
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
    if ((series->kind != SERIES_LINE && series->kind != SERIES_CURVE) || !series->name ||
        !series->data.count)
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
    double width = layout.sheet.width, height = layout.sheet.height;
    layout.sheet.out = out;
    fputs("set encoding utf8\nset border 3 lc rgb '" GREY "'\nset grid lc rgb '#e4e4e4' lt 1 lw 1\n"
          "unset label\nunset arrow\nunset object\nunset key\n",
          out);
    fprintf(out,
            "set lmargin at screen %.4f\nset rmargin at screen %.4f\nset tmargin at screen "
            "%.4f\nset bmargin at screen %.4f\ndot = %.4g\n",
            layout.left / width, 1 - RIGHT / width, (layout.foot + layout.panel) / height,
            layout.foot / height, (diagram->x.to - diagram->x.from) / 2000);
    fprintf(out, "dot_size = %d\n", has_many_data_points(diagram) ? 3 : 6);
    write_header(&layout);
    write_x_label(&layout);
    write_panel_labels(&layout);
    write_axis(x_axis_with_ticks(&layout), "x", out);
    write_axis(y_axis_with_ticks(&layout), "y", out);
    for (const struct series *one = diagram->series; one < diagram->series + diagram->count; one++)
        if (one->kind == SERIES_MARK)
            label_write_line_between(
                &layout.sheet, (struct pixel){pixel_x(&layout, one->at), panel_top(&layout)},
                (struct pixel){pixel_x(&layout, one->at), height - layout.foot}, MARK_LINE);
    uint32_t lines = 0;
    for (size_t i = 0, block = 0; i < diagram->count; i++) {
        write_series(diagram, i, block, out);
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
    text_add(xml, "%u %u %u %u", layout->left, panel_width(layout), layout->foot, layout->panel);
    if (layout->sheet.width == WIDTH)
        diagram_add_tooltips(layout->diagram, xml);
}

/* Returns a left margin that has room for the names of the y axis's ticks. */
static uint32_t left_margin(const struct layout *layout)
{
    struct axis y = y_axis_with_ticks(layout);
    double left = fmax(layout->diagram->left, y.lanes && !y.tick_count ? RIGHT : LEFT);
    for (size_t i = 0; i < y.tick_count; i++)
        left = fmax(left, label_width(y.ticks[i].name, POINTS) + TICK_GAP);
    free_ticks(&y);
    return (uint32_t)ceil(left);
}

static struct layout compute_layout(const struct diagram *diagram, uint32_t width)
{
    struct layout layout = {.diagram = diagram,
                            .sheet.width = width,
                            .panel = diagram->height ? diagram->height : PANEL};
    layout.left = left_margin(&layout);
    layout.panel *= write_panel_labels(&layout); /* a lane has room for one line of its label */
    layout.foot = FOOT + (uint32_t)(max_u64(x_label_lines(&layout).count, 1) - 1) * LABEL_HEIGHT;
    write_header(&layout);
    layout.sheet.height = layout.y + layout.panel + layout.foot;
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
                                          .width = wide.sheet.width,
                                          .height = wide.sheet.height,
                                          .png_scale = PNG_SCALE,
                                          .narrow = &narrow,
                                          .narrow_width = narrow.sheet.width,
                                          .narrow_height = narrow.sheet.height},
                        error);
}
