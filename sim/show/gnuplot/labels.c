#include "sim/show/gnuplot/labels.h"

#include <math.h>
#include <string.h>

#include "sim/show/gnuplot/draw.h"

/* ---- measuring ---- */

static size_t character_size(const char *at)
{
    size_t size = 1;
    while (((unsigned char)at[size] & 0xc0) == 0x80)
        size++;
    return size;
}

static double character_width(const char *at, int points)
{
    /* The widths of the characters from ' ' to '~', in hundredths of the font's size. */
    static const uint8_t widths[] = {
        32, 40, 46, 84, 64, 95, 78, 27, 39, 39, 50, 84, 32, 36,  32, 34, 64, 64, 64,
        64, 64, 64, 64, 64, 64, 64, 34, 34, 84, 84, 84, 53, 100, 68, 69, 70, 77, 63,
        58, 77, 75, 29, 29, 66, 56, 86, 75, 79, 60, 79, 69, 63,  61, 73, 68, 99, 69,
        61, 69, 39, 34, 39, 84, 50, 50, 61, 63, 55, 63, 62, 35,  63, 63, 28, 28, 58,
        28, 97, 63, 61, 63, 63, 41, 52, 39, 63, 59, 82, 59, 59,  52, 64, 34, 64, 84};
    enum { OTHER = 70 }; /* for each terminal column of any other character */
    size_t hundredths =
        *at >= ' ' && *at <= '~'
            ? widths[*at - ' ']
            : OTHER * text_width(str_escaped(str("%.*s", (int)character_size(at), at)));
    return (double)hundredths / 100 * points * 4 / 3;
}

double label_width(const char *words, int points)
{
    double width = 0;
    for (; *words; words += character_size(words))
        width += character_width(words, points);
    return width;
}

/* Returns the size in bytes of the text's first line, which has at least one character. */
static size_t first_line_size(const char *words, int points, double width)
{
    size_t size = 0, blank = 0;
    for (; words[size]; size += character_size(words + size)) {
        blank = words[size] == ' ' ? size : blank;
        width -= character_width(words + size, points);
        if (size && width < 0)
            return blank ? blank : size;
    }
    return size;
}

struct strs label_lines(const char *words, int points, double width)
{
    struct strs lines = {0};
    while (*words) {
        size_t size = first_line_size(words, points, width);
        strs_add(&lines, str("%.*s", (int)size, words));
        words += size + (words[size] == ' ');
    }
    return lines;
}

/* ---- writing ---- */

const char *label_screen_position(const struct label_sheet *sheet, struct pixel at)
{
    return str("screen %.4f, screen %.4f", at.x / sheet->width, 1 - at.y / sheet->height);
}

void label_write(struct label_sheet *sheet, struct pixel at, struct label label)
{
    enum { PADDING = 2, CLEARANCE = 2 };
    if (!sheet->out)
        return;
    double width = label_width(label.words, label.points);
    double left = label.centred ? at.x - width / 2 : at.x;
    double half = LABEL_HEIGHT / 2.0 * label.points / LABEL_POINTS;
    struct pixel_box box = {left - PADDING, at.y - half, left + width + PADDING, at.y + half};
    sheet->labels = str_scope_grow(sheet->labels, sheet->label_count, sizeof box);
    sheet->labels[sheet->label_count++] =
        (struct pixel_box){box.left, box.top - CLEARANCE, box.right, box.bottom + CLEARANCE};
    if (label.backed)
        fprintf(sheet->out,
                "set object rectangle from %s to %s front fc rgb '#ffffff' fs solid noborder\n",
                label_screen_position(sheet, (struct pixel){box.left, box.bottom}),
                label_screen_position(sheet, (struct pixel){box.right, box.top}));
    fprintf(sheet->out, "set label %s at %s %s front font ',%d' tc rgb '%s'\n",
            draw_quoted(label.words), label_screen_position(sheet, at),
            label.centred ? "center" : "left", label.points, label.colour);
}

static struct pixel point_at_height(struct pixel top, struct pixel bottom, double y)
{
    return (struct pixel){top.x + (bottom.x - top.x) * (y - top.y) / (bottom.y - top.y), y};
}

/* Returns the highest label that the line passes below the height `y`, or NULL. */
static const struct pixel_box *next_label_on_line(const struct label_sheet *sheet, struct pixel top,
                                                  struct pixel bottom, double y)
{
    const struct pixel_box *next = NULL;
    for (size_t i = 0; i < sheet->label_count; i++) {
        const struct pixel_box *box = &sheet->labels[i];
        double enters = point_at_height(top, bottom, fmax(box->top, y)).x,
               leaves = point_at_height(top, bottom, fmin(box->bottom, bottom.y)).x;
        if (box->bottom > y && box->top < bottom.y && fmax(enters, leaves) > box->left &&
            fmin(enters, leaves) < box->right && (!next || box->top < next->top))
            next = box;
    }
    return next;
}

void label_write_line_between(const struct label_sheet *sheet, struct pixel top,
                              struct pixel bottom, const char *style)
{
    for (double y = top.y; sheet->out && y < bottom.y;) {
        const struct pixel_box *label = next_label_on_line(sheet, top, bottom, y);
        double end = label ? label->top : bottom.y;
        if (end > y)
            fprintf(sheet->out, "set arrow from %s to %s nohead %s\n",
                    label_screen_position(sheet, point_at_height(top, bottom, y)),
                    label_screen_position(sheet, point_at_height(top, bottom, end)), style);
        y = label ? label->bottom : bottom.y;
    }
}
