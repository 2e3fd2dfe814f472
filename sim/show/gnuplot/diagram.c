#include "sim/show/gnuplot/diagram.h"

#include <math.h>
#include <stdlib.h>

/* Pixels of the SVG. Title, note and key stand above the diagram, where they cover nothing, and so
 * does what the y axis counts: nobody has to turn the head. */
enum {
    WIDTH = 560,
    LEFT = 66,
    RIGHT = 538,
    TITLE = 20,
    NOTE = 43,
    HEAD = 62,
    KEY_ROW = 20,
    Y_LABEL = 34,
    PANEL = 260,
    FOOT = 56,
    TITLE_COLUMNS = 58,
    NOTE_COLUMNS = 76,
    NAME_COLUMNS = 68,
    PNG_SCALE = 2,
    WHOLE_TICKS = 15,
};

static const char *const colours[] = {
    [BLUE] = "#0072b2",   [VERMILION] = "#d55e00", [GREEN] = "#009e73", [PURPLE] = "#cc79a7",
    [ORANGE] = "#e69f00", [SKY] = "#56b4e9",       [BLACK] = "#000000"};
_Static_assert(countof(colours) == COLOURS, "every colour has its number");

/* ---- series ---- */

struct series *diagram_add(struct diagram *diagram, enum series_kind kind, enum colour colour,
                           const char *name)
{
    diagram->series =
        make_room(diagram->series, &diagram->room, diagram->count + 1, sizeof *diagram->series);
    struct series *series = &diagram->series[diagram->count++];
    *series = (struct series){kind, colour, name ? copy_text(name) : NULL, {0}};
    return series;
}

void series_row(struct series *series, const double *numbers, size_t count)
{
    for (size_t i = 0; i < count; i++)
        text_add(&series->data, "%s%.7g", i ? " " : "", numbers[i]);
    text_add(&series->data, "\n");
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

static void write_data(const void *of, FILE *out)
{
    static const char *const columns[] = {[SERIES_LINE] = "x, y",
                                          [SERIES_STEPS] = "x, y",
                                          [SERIES_AREA] = "x, y",
                                          [SERIES_POINTS] = "x, y, low, high",
                                          [SERIES_BOXES] = "from x, to x, from y, to y",
                                          [SERIES_WORDS] = "x, y, words"};
    const struct diagram *diagram = of;
    fprintf(out, "# %s\n# x: %s; y: %s\n", text_of(&diagram->title), diagram->x.label,
            diagram->y.label);
    for (size_t i = 0; i < diagram->count; i++) {
        const struct series *series = &diagram->series[i];
        fprintf(out, "%s# ", i ? "\n\n" : "");
        draw_words(series->name ? series->name : "", out);
        fprintf(out, ": %s\n%s", columns[series->kind], text_of(&series->data));
    }
}

/* ---- script ---- */

static uint32_t top_of(const struct diagram *diagram)
{
    uint32_t rows = 0;
    for (size_t i = 0; i < diagram->count; i++)
        rows += diagram->series[i].name != NULL;
    return HEAD + rows * KEY_ROW + Y_LABEL;
}

static uint32_t height_of(const struct diagram *diagram)
{
    return top_of(diagram) + PANEL + FOOT;
}

/* gnuplot counts from the bottom of the page, which is 1 high. */
static double above(const struct diagram *diagram, uint32_t y)
{
    return 1 - (double)y / height_of(diagram);
}

static void write_label(const struct diagram *diagram, const char *words, uint32_t y, FILE *out)
{
    struct text clipped = {0}, quoted = {0};
    draw_clipped(words, y == TITLE ? TITLE_COLUMNS : NOTE_COLUMNS, &clipped);
    draw_quoted(text_of(&clipped), &quoted);
    fprintf(out, "set label %s at screen 0.02, screen %.4f left font '%s\n", text_of(&quoted),
            above(diagram, y), y == TITLE ? ",13'" : ",10' tc rgb '#555555'");
    text_close(&clipped);
    text_close(&quoted);
}

double tick_step(double length)
{
    double power = pow(10, floor(log10(length / 10)));
    double digit = length / 10 / power;
    return power * (digit >= 5 ? 5 : digit >= 2 ? 2 : 1);
}

/* Long times in ms are numbers that nobody reads. */
static bool in_seconds(const struct axis *axis)
{
    enum { LONG_MS = 100000 };
    return axis->time && axis->to >= LONG_MS;
}

static struct text label_of(const struct axis *axis)
{
    struct text label = {0};
    text_add(&label, "%s%s", axis->label, !axis->time ? "" : in_seconds(axis) ? " (s)" : " (ms)");
    return label;
}

static void write_ticks(const struct axis *axis, FILE *out)
{
    if (axis->whole && axis->to - axis->from < WHOLE_TICKS)
        fputs(" 1", out);
    if (axis->ticks.count)
        fprintf(out, " (%s)", text_of(&axis->ticks));
    if (!in_seconds(axis))
        return;
    double step = 2 * tick_step(axis->to - axis->from);
    const char *join = " (";
    for (double at = ceil(axis->from / step) * step; at <= axis->to; at += step, join = ", ")
        fprintf(out, "%s'%.7g' %.7g", join, at / 1000, at);
    fputc(')', out);
}

static void write_axis(const struct axis *axis, const char *name, FILE *out)
{
    if (axis->log)
        fprintf(out, "set logscale %s\nset format %s '%%g'\n", name, name);
    if (axis->from < axis->to)
        fprintf(out, "set %srange [%.7g:%.7g]\n", name, axis->from, axis->to);
    fprintf(out, "set %stics nomirror out scale 0.6 font ',10'", name);
    write_ticks(axis, out);
    fputc('\n', out);
}

static void write_series(const struct series *series, size_t index, FILE *out)
{
    /* Each ends in what the colour is for. */
    static const char *const how[] = {
        [SERIES_LINE] = "using 1:2 with lines lw 2.5 lc",
        [SERIES_STEPS] = "using 1:2 with steps lw 2.5 lc",
        [SERIES_AREA] = "using 1:2 with filledcurves closed fs transparent solid 0.2 noborder lc",
        [SERIES_POINTS] = "using 1:2:3:4 with yerrorlines pt 7 ps 0.7 lw 1.5 lc",
        [SERIES_BOXES] = "using 1:3:1:2:3:4 with boxxyerror fs solid 0.9 noborder lc",
        [SERIES_WORDS] = "using 1:2:3 with labels left offset 0.6,0.4 font ',10' tc"};
    struct text name = {0}, clipped = {0};
    if (series->name) {
        draw_clipped(series->name, NAME_COLUMNS, &clipped);
        draw_quoted(text_of(&clipped), &name);
    }
    fprintf(out, "%sdata index %zu %s rgb '%s' %s%s", index ? ", \\\n     " : "plot ", index,
            how[series->kind], colours[series->colour], series->name ? "title " : "notitle",
            text_of(&name));
    text_close(&name);
    text_close(&clipped);
}

static void write_labels(const struct diagram *diagram, FILE *out)
{
    struct text x = label_of(&diagram->x), y = label_of(&diagram->y), quoted = {0};
    draw_quoted(text_of(&x), &quoted);
    fprintf(out, "set xlabel %s offset 0,0.4 font ',10' tc rgb '#555555'\n", text_of(&quoted));
    write_label(diagram, text_of(&y), top_of(diagram) - Y_LABEL / 2 - 2, out);
    text_close(&x);
    text_close(&y);
    text_close(&quoted);
}

static void write_script(const void *of, FILE *out)
{
    const struct diagram *diagram = of;
    fputs("set encoding utf8\nset border 3 lc rgb '#555555'\nset grid lc rgb '#dddddd' lt 1 lw 1\n"
          "unset label\n",
          out);
    fprintf(out,
            "set lmargin at screen %.4f\nset rmargin at screen %.4f\nset tmargin at screen "
            "%.4f\nset bmargin at screen %.4f\n",
            (double)LEFT / WIDTH, (double)RIGHT / WIDTH, above(diagram, top_of(diagram)),
            above(diagram, top_of(diagram) + PANEL));
    fprintf(out,
            "set key at screen 0.02, screen %.4f top left Left reverse vertical samplen 2 "
            "spacing 1.15 font ',10'\n",
            above(diagram, HEAD - 6));
    write_label(diagram, text_of(&diagram->title), TITLE, out);
    write_label(diagram, text_of(&diagram->note), NOTE, out);
    write_labels(diagram, out);
    write_axis(&diagram->x, "x", out);
    write_axis(&diagram->y, "y", out);
    for (size_t i = 0; i < diagram->count; i++)
        write_series(&diagram->series[i], i, out);
    fputc('\n', out);
}

static const char *title_of(const void *of, size_t part)
{
    const struct diagram *diagram = of;
    if (!part)
        return text_of(&diagram->title);
    return part <= diagram->count ? diagram->series[part - 1].name : NULL;
}

enum drawn diagram_draw(const struct diagram *diagram, const char *folder, const char *name,
                        struct error *error)
{
    must(diagram->count > 0);
    return draw(&(struct drawing){.folder = folder,
                                  .name = name,
                                  .of = diagram,
                                  .data = write_data,
                                  .script = write_script,
                                  .title = title_of,
                                  .width = WIDTH,
                                  .height = height_of(diagram),
                                  .png_scale = PNG_SCALE},
                error);
}
