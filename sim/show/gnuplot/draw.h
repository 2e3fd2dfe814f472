/* Pictures by gnuplot: NAME.dat and NAME.gp in a folder, and beside them NAME.svg, .png and .pdf.
 *
 * Data and script are always left: whoever has them can draw the pictures again, or others. */
#ifndef SIM_SHOW_GNUPLOT_DRAW_H
#define SIM_SHOW_GNUPLOT_DRAW_H

#include <stdio.h>

#include "sim/base/str.h"
#include "sim/show/folder/writer.h"

struct drawing {
    const char *folder; /* from out_folder_begin */
    const char *name;   /* of the files, without folder and ending */
    const void *of;     /* what is drawn: handed to the next two */
    void (*data)(const void *of, FILE *out);
    /* Commands that are the same for all formats. They find the data in `data`. */
    void (*script)(const void *of, FILE *out);
    /* What browsers show beside the pointer: of the picture (part 0), of the plots in it (from 1
     * on). NULL: nothing. */
    const char *(*title)(const void *of, size_t part);
    /* Adds the text of the SVG's <metadata>, for a page's script; NULL: there is none. */
    void (*values)(const void *of, struct text *xml);
    uint32_t width, height; /* of the SVG, in pixels */
    uint32_t png_scale;     /* the PNG is so many times as large */
    /* The same laid out for phones, as NAME.narrow.svg; NULL: there is no such layout. */
    const void *narrow;
    uint32_t narrow_width, narrow_height;
};

/* From best to worst. */
enum drawn {
    DRAWN,
    DRAWN_NO_PNG,      /* gnuplot was built without cairo: there is only the SVG */
    DRAWN_NO_PICTURES, /* gnuplot is not installed */
    DRAWN_FAILED,
};

/* Writes the files and runs gnuplot. DRAWN_FAILED: `error` names the file and the reason. */
enum drawn gnuplot_draw(const struct drawing *drawing, struct error *error);
/* Adds the names of a chart's files. */
void draw_file_names(struct paths *names, const char *name);

/* A command's charts and pages. `of_folder` writes them; the charts' names begin with `name`. */
struct drawing_wanted {
    const char *command;
    struct out_folder *folder;
    const char *name;
    const void *of;
    enum drawn (*of_folder)(const void *of, const char *folder, const char *name,
                            struct error *error);
};
/* Writes all files or none. DRAWN_FAILED: the command was interrupted or a file could not be
 * written, and the reason was printed on stderr. */
enum drawn draw_staged(const struct drawing_wanted *wanted);
/* The same, and says on stderr if gnuplot is missing. Returns whether the files were written. */
bool draw_wanted(const struct drawing_wanted *wanted);
/* Returns which pictures are missing and how to get them, if gnuplot or its cairo is missing.
 * `script` is a name or a pattern such as "*.gp". */
const char *draw_advice(enum drawn drawn, const char *folder, const char *script);

/* Words as a text of gnuplot's language, quoted. */
const char *draw_quoted(const char *words);
/* Words as one column of its data, quoted. */
const char *draw_column(const char *words);
/* At most `width` characters of the words; ".." stands for the rest. */
void draw_clipped(const char *words, size_t width, struct text *text);

#endif
